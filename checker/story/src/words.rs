//! Phrases with numbers and nouns.

use formats::plan::Fault;
use formats::record::{Run, Story};

use crate::operations::Operations;

const NUMBERS: [&str; 11] = [
    "no", "one", "two", "three", "four", "five", "six", "seven", "eight", "nine", "ten",
];

/// `no fault`, `one fault`, `two faults`, … `11 faults`.
pub fn counted(number: usize, noun: &str) -> String {
    let word = NUMBERS
        .get(number)
        .map_or_else(|| number.to_string(), |word| (*word).to_owned());
    if number < 2 {
        format!("{word} {noun}")
    } else {
        format!("{word} {}", plural(noun))
    }
}

/// The sentence before a story's list of faults and operations.
pub fn lead_in(story: &Story, faults_are_possible: bool) -> String {
    let faults = story.fault_count;
    let operations = Operations::of(story).count;
    match story.run {
        Run::Answer => "Your answer:".to_owned(),
        Run::Written => plan(faults),
        Run::Example => "No single run shows this. Here is a short one, as an example:".to_owned(),
        // Such a run is not shrunk, so less may be enough.
        _ if story.chart().is_some() && faults == 0 => {
            "The load is enough, without any fault.".to_owned()
        }
        _ if story.chart().is_some() => "In this run:".to_owned(),
        _ if has_unlisted_delays(story) => with_delays(faults, operations, &story.operation_noun),
        _ => enough(
            faults,
            operations,
            &story.operation_noun,
            faults_are_possible,
        ),
    }
}

/// Whether more messages are late than the plan delays. A script that slows a link does that, and
/// no list of faults has it.
fn has_unlisted_delays(story: &Story) -> bool {
    let messages = story.trace.iter().flat_map(|trace| &trace.messages);
    let late = messages.filter(|message| message.delayed.is_some() && message.copy_of.is_none());
    let faults = story.plan.faults.iter();
    let planned =
        faults.filter(|fault| matches!(fault, Fault::Delay { .. } | Fault::SlowLink { .. }));
    late.count() > planned.count()
}

/// Like [`enough`], for a run with [unlisted delays](has_unlisted_delays).
fn with_delays(faults: usize, operations: usize, noun: &str) -> String {
    if faults + operations == 0 {
        return "The scenario delays messages; nothing else is needed.".to_owned();
    }

    let sentence = enough(faults, operations, noun, false);
    let sentence = sentence.trim_end_matches(':');
    format!("{sentence}, while the scenario delays messages:")
}

/// A sentence that says how many faults and operations are enough to break a promise. It ends in a colon if a list follows.
fn enough(faults: usize, operations: usize, noun: &str, faults_are_possible: bool) -> String {
    let verb = if faults + operations == 1 {
        "is"
    } else {
        "are"
    };
    let sentence = match (faults, operations) {
        (0, 0) => return "It happens by itself; nothing else is needed.".to_owned(),
        (0, _) if faults_are_possible => {
            format!(
                "{} {verb} enough, without any fault:",
                counted(operations, noun)
            )
        }
        (0, _) => format!("{} {verb} enough:", counted(operations, noun)),
        (_, 0) => format!("{} {verb} enough:", counted(faults, "fault")),
        _ => format!(
            "{} and {} {verb} enough:",
            counted(faults, "fault"),
            counted(operations, noun)
        ),
    };
    capitalized(&sentence)
}

/// A sentence that says how many faults a learner's plan has. It ends in a colon if a list follows.
fn plan(faults: usize) -> String {
    match faults {
        0 => "The plan has no faults.".to_owned(),
        _ => format!("The plan has {}:", counted(faults, "fault")),
    }
}

/// `text` with a capital first letter.
pub fn capitalized(text: &str) -> String {
    let mut letters = text.chars();
    letters.next().map_or_else(String::new, |first| {
        first.to_uppercase().chain(letters).collect()
    })
}

/// Removes the escape sequences for color (ECMA-48, `SGR`) that compilers put into their messages.
pub fn uncolored(text: &str) -> String {
    let mut kept = String::with_capacity(text.len());
    let mut letters = text.chars().peekable();
    while let Some(letter) = letters.next() {
        if letter == '\u{1b}' && letters.next_if_eq(&'[').is_some() {
            while letters
                .next_if(|letter| letter.is_ascii_digit() || *letter == ';')
                .is_some()
            {}
            letters.next_if(char::is_ascii_alphabetic);
        } else {
            kept.push(letter);
        }
    }
    kept
}

fn plural(noun: &str) -> String {
    let vowel_before_y = ["ay", "ey", "oy", "uy"]
        .iter()
        .any(|end| noun.ends_with(end));
    match noun.strip_suffix('y') {
        Some(stem) if !vowel_before_y => format!("{stem}ies"),
        _ if ["s", "x", "ch", "sh"].iter().any(|end| noun.ends_with(end)) => format!("{noun}es"),
        _ => format!("{noun}s"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn small_numbers_are_words_and_nouns_agree() {
        let said: Vec<String> = [0, 1, 2, 10, 11]
            .map(|number| counted(number, "write"))
            .into();
        assert_eq!(
            said,
            [
                "no write",
                "one write",
                "two writes",
                "ten writes",
                "11 writes"
            ]
        );
        assert_eq!(counted(2, "query"), "two queries");
        assert_eq!(counted(2, "key"), "two keys");
        assert_eq!(counted(2, "push"), "two pushes");
        assert_eq!(counted(2, "crash"), "two crashes");
    }

    #[test]
    fn a_run_with_a_scripted_delay_is_not_said_to_have_no_fault() {
        let file = concat!(
            env!("CARGO_MANIFEST_DIR"),
            "/../tests/fixtures/traces/delay.json"
        );
        let text = std::fs::read_to_string(file).unwrap();
        let stored: serde_json::Value = serde_json::from_str(&text).unwrap();
        let mut story: Story = serde_json::from_value(stored["story"].clone()).unwrap();
        assert!(!lead_in(&story, true).contains("delays"));

        story.fault_count = 0;
        story.plan.faults.clear();
        assert!(lead_in(&story, true).ends_with(" enough, while the scenario delays messages:"));
    }

    #[test]
    fn what_is_enough_is_a_sentence() {
        for (faults, operations, possible, sentence) in [
            (1, 2, true, "One fault and two writes are enough:"),
            (1, 1, true, "One fault and one write are enough:"),
            (0, 2, true, "Two writes are enough, without any fault:"),
            (0, 1, true, "One write is enough, without any fault:"),
            (1, 0, true, "One fault is enough:"),
            (3, 0, true, "Three faults are enough:"),
            (0, 2, false, "Two writes are enough:"),
            (0, 1, false, "One write is enough:"),
            (0, 0, true, "It happens by itself; nothing else is needed."),
            (12, 11, true, "12 faults and 11 writes are enough:"),
        ] {
            assert_eq!(enough(faults, operations, "write", possible), sentence);
        }
    }
}
