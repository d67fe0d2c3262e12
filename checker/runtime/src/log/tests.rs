use serde_json::{Value, json};
use simulator::Random;

use super::recovery::recover;
use super::*;

fn write(value: Value) -> Changes {
    [("x".to_owned(), Unsynced::Written(value))].into()
}

/// The file after these commits, without its zeros.
fn file_after(commits: Vec<Vec<Changes>>) -> String {
    let folder = tempfile::tempdir().unwrap();
    let mut state = State::default();
    let mut log = Log::create(folder.path().join("disk"), &state).unwrap();
    for syncs in commits {
        for (key, change) in syncs.iter().flatten() {
            state.values.apply(key, change);
        }
        log.commit(syncs).unwrap();
        if log.is_full() {
            log.compact(&state.values).unwrap();
        }
    }
    fs::read_to_string(log.path).unwrap().replace('\0', "")
}

fn recover_padded(records: impl AsRef<[u8]>) -> io::Result<State> {
    recover(&[records.as_ref(), &vec![0; ROOM + 100]].concat())
}

fn two_commits() -> String {
    file_after(vec![
        vec![write(json!("old"))],
        vec![write(json!(2)), write(json!("new"))],
    ])
}

/// Where a record that is added to this file belongs.
fn end_of(file: &str) -> Place {
    let first_json = record::checked(record::first_line(file.as_bytes())).unwrap();
    let first: Value = serde_json::from_str(first_json).unwrap();
    Place {
        file: first["file"].as_u64().unwrap(),
        offset: file.len(),
    }
}

#[test]
fn a_torn_commit_is_lost_as_a_whole() {
    let file = two_commits();
    let ends = file.trim_end().rfind('\n').unwrap() + 2..file.len();
    let with_gap = file.replace("new", "\0\0\0");
    for torn in ends.map(|end| &file[..end]).chain([&*with_gap]) {
        let state = recover_padded(torn).unwrap();
        assert_eq!(state.values.get("x"), Some(json!("old")));
        assert_eq!(state.revision, 1);
        assert!(state.dropped.unwrap().is_cut_short);
    }
}

#[test]
fn garbage_and_stale_blocks_behind_the_last_record_are_dropped() {
    let file = two_commits();
    let older = file.split_inclusive('\n').nth(1).unwrap();
    let commit = json!([write(json!("stale"))]).to_string();
    let in_earlier_file = Place {
        file: end_of(&two_commits()).file,
        ..end_of(&file)
    };
    let mut tails = vec![
        older.into(),
        file.clone().into(),
        format!("\0\0\0\n{older}").into(),
        record::encode(commit.clone()),
        record::encode_at(in_earlier_file, commit),
    ];
    tails.extend((0..50).map(|seed| {
        let mut random = Random::from_seed(seed);
        let garbage = (0..4_096).map(|_| random.below(256) as u8);
        Vec::from_iter(garbage.chain(*b"\n"))
    }));

    for tail in tails {
        let state = recover_padded([file.as_bytes(), &tail].concat()).unwrap();
        assert_eq!(state.values.get("x"), Some(json!("new")));
        assert_eq!(state.revision, 3);
        assert_eq!(state.dropped.unwrap().bytes, tail.len());
    }
}

#[test]
fn damage_to_any_byte_before_the_last_record_is_noticed() {
    let file = two_commits();
    let last_record = file.trim_end().rfind('\n').unwrap() + 1;
    for (index, byte) in (0..last_record).flat_map(|index| [(index, 0), (index, b'~')]) {
        let mut damaged = file.clone().into_bytes();
        damaged[index] = byte;
        let line = 1 + file[..index].matches('\n').count();
        assert_eq!(
            recover_padded(damaged).err().unwrap().to_string(),
            format!("line {line} is damaged")
        );
    }
}

#[test]
fn a_shortened_file_or_a_changed_last_line_is_not_mistaken_for_a_torn_commit() {
    let file = two_commits();
    let changed = recover_padded(file.replace("new", "now")).unwrap();
    for (error, problem) in [
        (changed.check_tail_is_cut_short().err(), "line 3 is damaged"),
        (
            recover(&file.as_bytes()[..file.len() - 5]).err(),
            "the end of the file is missing",
        ),
        (recover(b"").err(), "line 1 is damaged"),
    ] {
        assert_eq!(error.unwrap().to_string(), problem);
    }
}

#[test]
fn in_format_1_garbage_is_dropped_unless_a_record_follows_it() {
    let [first, commit] = [
        json!({ "format": 1, "revision": 0, "values": {} }),
        json!([write(json!("kept"))]),
    ]
    .map(|json| record::encode(json.to_string()));
    let garbage = b"\xff\n\xfe\n";

    let state = recover_padded([&first[..], &commit, garbage].concat()).unwrap();
    assert_eq!(state.values.get("x"), Some(json!("kept")));
    assert!(recover_padded([&first[..], garbage, &commit].concat()).is_err());
}

#[test]
fn a_whole_record_that_cannot_be_read_is_not_dropped_as_torn() {
    for json in [json!([7]), json!({ "unknown": 7 })] {
        let file = file_after(vec![]);
        let record = record::encode_at(end_of(&file), json.to_string());
        let error = recover_padded([file.into_bytes(), record].concat()).err();
        assert_eq!(error.unwrap().kind(), io::ErrorKind::InvalidData);
    }
}

#[test]
fn nothing_is_lost_when_the_room_runs_out_or_syncs_are_grouped() {
    let append = |kept, item| {
        let added = vec![json!(item)];
        [("x".to_owned(), Unsynced::Changed { kept, added })].into()
    };
    let large: Changes = [("y".to_owned(), Unsynced::Written(json!("y".repeat(ROOM))))].into();
    let file = file_after(vec![
        vec![large],
        vec![append(0, 9), write(json!([1])), append(1, 2), append(2, 3)],
    ]);
    let state = recover_padded(&file).unwrap();
    assert_eq!(
        (state.values.get("x"), state.values.key_count()),
        (Some(json!([1, 2, 3])), 2)
    );
    assert_eq!(
        (file.lines().count(), state.revision, state.dropped),
        (2, 5, None)
    );
}
