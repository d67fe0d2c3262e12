//! The patterns in which platforms name the files and folders of a download.

use unicode_normalization::UnicodeNormalization;

use super::{Platform, Sender};
use crate::file_names::stem;
use crate::time::{self, Round};

/// What a student's feedback is called on a platform.
pub const FEEDBACK: &str = "feedback.html";

/// A name in a platform's pattern.
pub struct Named {
    pub sender: Sender,
    /// What the student called the file; empty for a folder of the platform.
    pub file: String,
    /// The path under which the platform's bulk upload takes feedback, if it has one.
    pub feedback: Option<String>,
    /// On Blackboard, what comes before the username: the assignment's title, and perhaps the start of a username with `_`.
    pub lead: Option<String>,
}

/// Reads a name of any platform. Each puts the student's own file name last, so the first match counts, and no student can
/// pass for another.
pub fn named(name: &str) -> Option<Named> {
    let name: String = name.nfc().collect();
    match brightspace(&name) {
        Some(named) if named.sender.attempt.is_some() => Some(named),
        untimed => with_underscores(&name)
            .or(untimed)
            .or_else(|| autolab(&name)),
    }
}

fn with_underscores(name: &str) -> Option<Named> {
    let all = [moodle(name), blackboard(name), canvas(name)];
    let (last, others) = all.split_last()?;
    // The others' names can have two numbers in a row by chance, but Canvas's start is a single word.
    let is_first = |one: &Named| {
        let mut others = others.iter().flatten();
        others.all(|other| one.file.len() > other.file.len() + "_attempt_".len() + 19)
    };
    let is_canvas = last.as_ref().is_some_and(is_first);
    let mut found = all.into_iter().flatten();
    if is_canvas {
        found.last()
    } else {
        found.next()
    }
}

pub fn sender(platform: Platform, name: &str, id: &str) -> Sender {
    Sender {
        platform,
        name: name.to_owned(),
        id: id.to_owned(),
        attempt: None,
        late: None,
    }
}

pub fn is_number(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit())
}

/// `Ada Quill_2001_assignsubmission_file`, followed by `_lib.rs` if the download has no folders.
fn moodle(name: &str) -> Option<Named> {
    let (who, rest) = name.split_once("_assignsubmission_")?;
    let numbered = who.rsplit_once('_').filter(|(_, id)| is_number(id));
    let (person, id) = numbered.unwrap_or((who, who));
    // Before 4.1, Moodle wrote and expected one more `_`.
    let end = if rest.contains('_') { "_" } else { "" };
    Some(Named {
        feedback: numbered.map(|_| format!("{who}_assignsubmission_file{end}/{FEEDBACK}")),
        sender: sender(Platform::Moodle, person, id),
        file: rest.split_once('_').unwrap_or_default().1.to_owned(),
        lead: None,
    })
}

/// `Lab 1_aquill_attempt_2026-10-01-12-00-00_lib.rs`. The word `attempt` is in the instructor's language.
fn blackboard(name: &str) -> Option<Named> {
    const TIME: &str = "_0000-00-00-00-00-00";
    let is_time = |text: &[u8]| {
        let mut signs = text.iter().zip(TIME.bytes());
        signs.all(|(&byte, sign)| byte == sign || (sign == b'0' && byte.is_ascii_digit()))
    };
    let at = name.as_bytes().windows(TIME.len()).position(is_time)?;
    let (time, rest) = name[at + 1..].split_at(TIME.len() - 1);
    let (who, word) = name[..at].rsplit_once('_')?;
    let (lead, user) = who.rsplit_once('_')?;
    let file = match rest {
        ".txt" | "" => "",
        rest => rest.strip_prefix('_')?,
    };
    let mut sender = sender(Platform::Blackboard, user, user);
    sender.attempt = Some(format!("{} {}", &time[..10], time[11..].replace('-', ":")));
    let file = file.to_owned();
    let is_word = word.chars().all(char::is_alphabetic);
    is_word.then_some(Named {
        feedback: None,
        sender,
        file,
        lead: Some(lead.to_owned()),
    })
}

/// `quillada_LATE_1001_50001_lib.rs`, `quillada_1001_text.html`, or `anon_Ab3xZ_50001_lib.rs` with anonymous grading.
fn canvas(name: &str) -> Option<Named> {
    let words: Vec<&str> = name.split('_').collect();
    let is_late = |word: &str| word.eq_ignore_ascii_case("late");
    let anonymous = match words[..] {
        ["anon", id, ..] if !is_number(id) && !is_late(id) => Some(1),
        ["LATE", "anon", ..] => Some(2),
        _ => None,
    };
    let at = anonymous.or_else(|| (1..words.len()).find(|&at| is_number(words[at])))?;
    let (attempt, file) = match words.get(at + 1..)? {
        [entry @ ("text.html" | "link.html")] => (None, (*entry).to_owned()),
        [number, file @ ..] if is_number(number) && !file.is_empty() => {
            (Some((*number).to_owned()), file.join("_"))
        }
        _ => return None,
    };
    let mut person = words[..at].to_vec();
    let late = match anonymous {
        Some(at) => at == 2 && is_late(person.remove(0)),
        None => at > 1 && person.pop_if(|word| is_late(word)).is_some(),
    };
    let person = person.join("_");
    let is_squashed = |letter: char| !letter.is_whitespace() && !letter.is_uppercase();
    let mut sender = sender(Platform::Canvas, &person, words[at]);
    // Canvas takes feedback only on a file.
    let start = name.strip_suffix(&file).filter(|_| attempt.is_some());
    (sender.attempt, sender.late) = (attempt, Some(late));
    let is_canvas = person.chars().all(is_squashed);
    is_canvas.then_some(Named {
        feedback: start.map(|start| format!("{start}{FEEDBACK}")),
        sender,
        file,
        lead: None,
    })
}

/// `101-5001 - Ada Quill - Oct 1, 2026 902 AM`, followed by ` - lib.rs` if the download has no folders. The numbers are the
/// user's and the assignment's.
fn brightspace(name: &str) -> Option<Named> {
    let (numbers, rest) = name.split_once(" - ")?;
    let (user, _) = numbers
        .split_once('-')
        .filter(|(user, task)| is_number(user) && is_number(task))?;
    let (person, rest) = rest.split_once(" - ")?;
    let (when, after) = rest.split_once(" - ").unwrap_or((rest, ""));
    let mut sender = sender(Platform::Brightspace, person, user);
    sender.attempt = time::read(when, Round::Down).ok();
    let file = if sender.attempt.is_some() {
        after
    } else {
        rest
    };
    let feedback = match name.strip_suffix(file).filter(|_| stem(file).is_some()) {
        Some(start) => format!("{start}{FEEDBACK}"),
        None => format!("{name}/{FEEDBACK}"),
    };
    Some(Named {
        sender,
        file: file.to_owned(),
        feedback: Some(feedback),
        lead: None,
    })
}

/// `aquill@example.edu_2_handin.rs`.
fn autolab(name: &str) -> Option<Named> {
    let at = name.find('@')?;
    let (address, rest) = name.split_at(at + name[at..].find('_')?);
    let (version, file) = rest[1..].split_once('_')?;
    let mut sender = sender(Platform::Autolab, address, address);
    sender.attempt = Some(version.to_owned());
    (is_number(version) && !address.contains(' ')).then(|| Named {
        sender,
        file: file.to_owned(),
        feedback: None,
        lead: None,
    })
}
