//! Random classes with namesakes, strangers, groups and attempts, over two weeks, in every layout.
//!
//! `FAULTLINE_CLASSES` gives the seeds, as in `10..50`. The last digit of a seed chooses the layout.

use std::collections::BTreeMap;

use sandbox::text::digest;

use super::*;

const WEEKS: [&str; 2] = ["ask-again", "vector-clocks"];

/// First name, last name and username. Each pair is easily confused.
const PEOPLE: [[&str; 3]; 8] = [
    ["Li", "Wei", "lwei"],
    ["Li", "Wei", "lwei2"],
    ["Lina", "Li", "lli"],
    ["Lin", "Ali", "lali"],
    ["Ada", "Quill", "a_quill"],
    ["Bo", "Quill", "quill"],
    ["Zoë", "Book", "book"],
    ["Book", "Zoë", "zoe-book"],
];

#[derive(Clone, Copy, Debug, PartialEq)]
enum Layout {
    Folders,
    Canvas,
    Moodle,
    Blackboard,
    Gradescope,
    Classroom,
    Classroom50,
    Brightspace,
    Ilias,
    Autolab,
}

use Layout::*;

const LAYOUTS: [Layout; 10] = [
    Folders,
    Canvas,
    Moodle,
    Blackboard,
    Gradescope,
    Classroom,
    Classroom50,
    Brightspace,
    Ilias,
    Autolab,
];

struct Random(String);

impl Random {
    fn one_in(&mut self, number: u64) -> bool {
        self.0 = digest(self.0.as_bytes());
        u64::from_str_radix(&self.0[..8], 16)
            .unwrap()
            .is_multiple_of(number)
    }
}

/// One week's download.
#[derive(Default)]
struct Week {
    files: Vec<(String, String)>,
    /// The people whose work lies at each path.
    owners: Vec<(String, Vec<usize>)>,
    /// The work that counts for each person, and whether it is right.
    works: BTreeMap<usize, (String, bool)>,
    /// Each person's group.
    groups: BTreeMap<usize, String>,
}

fn week(layout: Layout, number: usize, random: &mut Random) -> Week {
    let (mut week, mut list) = (Week::default(), String::new());
    let mut waiting: Vec<usize> = (0..PEOPLE.len()).filter(|_| !random.one_in(3)).collect();
    while let Some(person) = waiting.pop() {
        let mut members = vec![person];
        if matches!(layout, Moodle | Gradescope | Ilias) && waiting.len() > 2 && random.one_in(3) {
            members.push(waiting.remove(0));
        }
        let has_attempts =
            matches!(layout, Canvas | Blackboard | Brightspace | Autolab) && random.one_in(2);
        // Of two who are easily confused, one is right and one is wrong.
        let is_right = (person + number).is_multiple_of(2) && person < 6;
        let work = match is_right {
            true => format!("{}// {person}\n", solved(WEEKS[number])),
            false => broken(&format!("{person} {number}")),
        };
        let group = (members.len() > 1).then(|| format!("Team {person}"));
        for (attempt, code) in [(9, broken("earlier")), (10, work.clone())]
            .into_iter()
            .skip(usize::from(!has_attempts))
        {
            let ([first, last, user], id) = (PEOPLE[person], 100 + person);
            let ilias = |person: usize| {
                format!(
                    "{1}_{0}_{2}_{3}",
                    PEOPLE[person][0],
                    PEOPLE[person][1],
                    PEOPLE[person][2],
                    100 + person
                )
            };
            let (path, inside) = match (layout, &group) {
                (Folders, _) => (user.to_owned(), "/src/lib.rs".to_owned()),
                (Canvas, _) => (
                    format!(
                        "{last}{first}_{id}_{}_lib.rs",
                        id * 1000 + number * 100 + attempt
                    )
                    .to_lowercase(),
                    String::new(),
                ),
                (Moodle, Some(group)) => (
                    format!(
                        "{group}_{}_assignsubmission_file",
                        participant(members[1] + 1, number)
                    ),
                    "/lib.rs".to_owned(),
                ),
                (Moodle, None) => (
                    format!(
                        "{first} {last}_{}_assignsubmission_file",
                        participant(person, number)
                    ),
                    "/lib.rs".to_owned(),
                ),
                (Blackboard, _) => (
                    format!(
                        "Lab_{user}_attempt_2026-10-0{}-{attempt:02}-00-00_lib.rs",
                        number + 1
                    ),
                    String::new(),
                ),
                (Gradescope, _) => (
                    format!("submission_{}", week.owners.len()),
                    "/lib.rs".to_owned(),
                ),
                (Classroom | Classroom50, _) => {
                    (format!("ds-lab-{number}-{user}"), "/src/lib.rs".to_owned())
                }
                (Brightspace, _) => (
                    format!("{id}-500{number} - {first} {last} - Oct 1, 2026 {attempt}05 AM"),
                    "/lib.rs".to_owned(),
                ),
                (Ilias, Some(group)) => (group.clone(), format!("/{}/lib.rs", ilias(person))),
                (Ilias, None) => (ilias(person), "/lib.rs".to_owned()),
                (Autolab, _) => (
                    format!("{user}@example.edu_{attempt}_handin.rs"),
                    String::new(),
                ),
            };
            list += &format!("{path}:\n  :submitters:\n");
            for member in &members {
                let [first, last, user] = PEOPLE[*member];
                list += &format!(
                    "  - :name: {first} {last}\n    :sid: '700{member}'\n    :email: {user}@example.edu\n"
                );
                week.works
                    .insert(*member, (digest(work.as_bytes()), is_right));
                week.groups
                    .extend(group.clone().map(|group| (*member, group)));
                if layout == Ilias && *member != person {
                    week.files.push((
                        format!("{path}/{}/notes.txt", ilias(*member)),
                        String::new(),
                    ));
                }
            }
            week.files.push((format!("{path}{inside}"), code));
            week.owners.push((path, members.clone()));
        }
    }
    match layout {
        Gradescope => week
            .files
            .push(("submission_metadata.yml".to_owned(), list)),
        Classroom50 => week
            .files
            .push(("scores.csv".to_owned(), "username,score\n".to_owned())),
        _ => {}
    }
    week
}

fn participant(person: usize, week: usize) -> usize {
    2000 + 100 * week + person
}

/// The platform's own roster, or else a list, and the header of the column that gets the points.
fn roster(
    layout: Option<Layout>,
    people: &[usize],
    week: &Week,
    number: usize,
) -> (String, &'static str) {
    let rows = |row: &dyn Fn(usize, [&str; 3]) -> String| {
        people
            .iter()
            .map(|person| row(*person, PEOPLE[*person]))
            .collect::<Vec<_>>()
    };
    let table =
        |header: &str, rows: Vec<String>| (format!("{header}\n{}\n", rows.join("\n")), "Lab 1");
    match layout {
        Some(Canvas) => {
            let rows = rows(&|at, [first, last, user]| {
                format!(
                    "\"{last}, {first}\",{},700{at},{user}@example.edu,A,",
                    100 + at
                )
            });
            (
                canvas(&rows.iter().map(String::as_str).collect::<Vec<_>>()),
                "Lab 1",
            )
        }
        Some(Moodle) => {
            let group = |at| week.groups.get(&at).cloned().unwrap_or_default();
            (
                worksheet(&rows(&|at, [first, last, user]| {
                    format!(
                        "{},{first} {last},{user}@example.edu,{}",
                        participant(at, number),
                        group(at)
                    )
                })),
                "Grade",
            )
        }
        Some(Blackboard) => table(
            "Last Name,First Name,Username,Student ID,Email,Lab 1 [Total Pts: 10 Score] |71",
            rows(&|at, [first, last, user]| {
                format!("{last},{first},{user},700{at},{user}@example.edu,")
            }),
        ),
        Some(Brightspace) => table(
            "OrgDefinedId,Username,Last Name,First Name,Email,Lab 1 Points Grade <Numeric MaxPoints:10>,End-of-Line Indicator",
            rows(&|at, [first, last, user]| {
                format!("#700{at},#{user},{last},{first},{user}@example.edu,,#")
            }),
        ),
        Some(Classroom | Classroom50) => table(
            "username,first_name,last_name,email,section,github_id,role",
            rows(&|at, [first, last, user]| {
                format!("{user},{first},{last},{user}@example.edu,A,{at},student")
            }),
        ),
        _ => table(
            "name,email,username,sid",
            rows(&|at, [first, last, user]| {
                format!("{first} {last},{user}@example.edu,{user},700{at}")
            }),
        ),
    }
}

/// Checks that each row of the gradebook has only one person's work, and that nobody's is missing or there twice.
fn check_rows(office: &Office, weeks: &[Week], said: &str) {
    let lines = office.lines();
    let work = |person: usize, exercise: &str| {
        let week = &weeks[WEEKS.iter().position(|id| *id == exercise).unwrap()];
        week.works.get(&person).map(|(work, _)| work.clone())
    };
    for (row, own) in class::report::students(&lines) {
        let is_theirs = |person| {
            own.iter().all(|line| {
                line.basis.file.is_some() && line.basis.file == work(person, &line.exercise)
            })
        };
        assert!(
            (0..PEOPLE.len()).any(is_theirs),
            "the row {row} is not one person's: {said}"
        );
    }
    for (week, exercise) in weeks.iter().zip(WEEKS) {
        let column = lines.iter().filter(|line| line.exercise == exercise);
        let mut graded: Vec<_> = column
            .map(|line| line.basis.file.clone().unwrap())
            .collect();
        let mut works: Vec<_> = week.works.values().map(|(work, _)| work.clone()).collect();
        graded.sort();
        works.sort();
        assert!(
            graded == works,
            "{exercise} has not everyone's last attempt once: {said}"
        );
    }
}

/// Checks that each cell to import has that person's result, or is empty with a message. Returns how many are empty so.
fn check_cells(office: &Office, week: &Week, people: &[usize], column: &str, said: &str) -> usize {
    let (cells, lines, mut empty) = (office.imported(column), office.lines(), 0);
    assert_eq!(cells.len(), people.len());
    for (person, cell) in people.iter().zip(cells) {
        match week.works.get(person) {
            None => assert_eq!(
                cell, "",
                "{:?} has handed in nothing: {said}",
                PEOPLE[*person]
            ),
            Some((work, _)) if cell.is_empty() => {
                let unfilled = said.split_once("Held: ").unwrap_or_default().1;
                let mut own = lines
                    .iter()
                    .filter(|line| line.basis.file.as_ref() == Some(work));
                assert!(
                    own.any(|line| unfilled.contains(&line.student)),
                    "{:?} is not named: {said}",
                    PEOPLE[*person]
                );
                empty += 1;
            }
            Some((_, is_right)) => {
                assert_eq!(cell != "0", *is_right, "{:?}: {said}", PEOPLE[*person])
            }
        }
    }
    empty
}

fn term(seed: usize) {
    let (office, layout, mut random) = (
        Office::new(),
        LAYOUTS[seed % LAYOUTS.len()],
        Random(seed.to_string()),
    );
    let own_roster = (layout == Moodle || !random.one_in(3)).then_some(layout);
    let has_ids = layout != Brightspace && (layout != Canvas || own_roster.is_some());
    // Some come from another section. Where a download has only names, nothing could tell them from a namesake on the roster.
    // A plain folder can be named after a person, so the same holds for the username `zoe-book`.
    let is_name = |person: usize| layout == Folders && PEOPLE[person][2] == "zoe-book";
    let people: Vec<usize> = (0..PEOPLE.len())
        .filter(|person| !(has_ids && layout != Moodle && random.one_in(5)) || is_name(*person))
        .collect();
    let mut weeks = Vec::new();
    for (number, exercise) in WEEKS.iter().enumerate() {
        println!("seed {seed}: {layout:?}, {exercise}, on the roster: {people:?}");
        weeks.push(week(layout, number, &mut random));
        let week = &weeks[number];
        let folder = match layout {
            Classroom => format!("ds-lab-{number}-submissions"),
            Ilias => "Abgaben".to_owned(),
            _ => "submissions".to_owned(),
        };
        let files: Vec<_> = week
            .files
            .iter()
            .map(|(path, text)| (format!("{folder}/{path}"), text))
            .collect();
        let (roster, column) = roster(own_roster, &people, week, number);
        office.write("download.zip", zipped(&files));
        office.write("roster.csv", roster);
        let grade = format!(
            "@download.zip --exercise {exercise} --out @grades --roster @roster.csv --column {}",
            column.replace(' ', "~")
        );
        let (code, said) = office.run(&[], &grade);
        check_rows(&office, &weeks, &said);
        let empty_cells = check_cells(&office, week, &people, column, &said);

        let mut senders = weeks.iter().flat_map(|week| week.works.keys());
        let has_strangers = senders.any(|person| !people.contains(person));
        let is_all_matched = empty_cells == 0 && !has_strangers;
        assert_eq!(code, if is_all_matched { 0 } else { 5 }, "{said}");
        if empty_cells == 0 {
            continue;
        }

        // Ids must have decided. Where there are none, the instructor does.
        assert!(!has_ids, "{said}");
        office.edit("owner", |row| {
            let (_, members) = week.owners.iter().find(|(own, _)| *own == row["path"])?;
            let is_open = row["exercise"] == *exercise;
            is_open.then(|| format!("{}@example.edu", PEOPLE[members[0]][2]))
        });
        let said = office.update(0);
        check_rows(&office, &weeks, &said);
        assert_eq!(
            check_cells(&office, week, &people, column, &said),
            0,
            "{said}"
        );
    }
}

#[test]
fn each_cell_holds_that_persons_own_result_or_is_empty_with_a_message() {
    let seeds = std::env::var("FAULTLINE_CLASSES").unwrap_or("0..10".to_owned());
    let (first, end) = seeds.split_once("..").unwrap();
    let seeds = first.parse().unwrap()..end.parse().unwrap();
    let failed: Vec<usize> = seeds
        .filter(|seed| std::panic::catch_unwind(|| term(*seed)).is_err())
        .collect();
    assert!(failed.is_empty(), "{failed:?}");
}
