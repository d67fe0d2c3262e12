//! The keys of `quiz.toml`: those of mdbook-quiz 0.5, and our own.

use std::ops::RangeInclusive;

use crate::manifest::form::{Form, ID, Value, optional, required};

/// The type of a question with choices.
pub const CHOICE: &str = "MultipleChoice";
/// The type of a question with a short written answer.
pub const SHORT: &str = "ShortAnswer";
/// The type of a question about what a program does.
pub const TRACING: &str = "Tracing";

/// The range of positions for the right choice.
pub const ANSWER_INDEX: RangeInclusive<u64> = 0..=1_000;
/// The range of lines where a program can fail to compile.
pub const LINE_NUMBER: RangeInclusive<u64> = 1..=10_000;
/// The sizes of the field that mdbook-quiz shows for a short answer.
pub const RESPONSES: [&str; 3] = ["short", "long", "code"];

/// The whole file.
pub static QUIZ: Form = Form {
    keys: &[
        optional(
            "multipart",
            Value::TextsByKey,
            "Introductions that several questions share, each under a name that the questions refer to.",
        ),
        required(
            "questions",
            Value::Tables(1, &QUESTION),
            "The questions, in order.",
        ),
    ],
};

/// A question.
pub static QUESTION: Form = Form {
    keys: &[
        required(
            "id",
            Value::Like(ID),
            "Its id, in kebab-case, unique in the course. The reader's progress is stored under it.",
        ),
        optional(
            "lesson",
            Value::Text,
            "The page that shows it, relative to `book/src`: \"replication/quorums.md\".",
        ),
        optional(
            "formerly",
            Value::Texts,
            "The stamps of earlier wordings that meant the same, as `question` in `.faultline/progress.toml` shows them. \
             Readers who answered one of those keep their schedule.",
        ),
        required(
            "type",
            Value::Word(&[CHOICE, SHORT, TRACING]),
            "The type of answer: a choice, a few words, or the output of a program.",
        ),
        optional(
            "multipart",
            Value::Text,
            "The name of its introduction in [multipart].",
        ),
        required(
            "prompt",
            Value::TableBy(
                "type",
                &[
                    (CHOICE, &CHOICE_PROMPT),
                    (SHORT, &SHORT_PROMPT),
                    (TRACING, &TRACING_PROMPT),
                ],
            ),
            "The question.",
        ),
        required(
            "answer",
            Value::TableBy(
                "type",
                &[
                    (CHOICE, &CHOICE_ANSWER),
                    (SHORT, &SHORT_ANSWER),
                    (TRACING, &TRACING_ANSWER),
                ],
            ),
            "The right answer.",
        ),
        optional(
            "why",
            Value::TextsOrTextsByKey,
            "What is wrong with each distractor: a list in the same order, or a table under the texts of the \
             distractors. For a short answer: a table under the texts of expected wrong answers.",
        ),
        optional(
            "hint",
            Value::Text,
            "A nudge for readers who ask for a hint.",
        ),
        required(
            "tags",
            Value::Ids,
            "Its topics, in kebab-case. The summary lists weak spots by tag.",
        ),
        optional(
            "trace",
            Value::Text,
            "A recorded run, drawn with the prompt: \"exercise/scenario wrong=slug\".",
        ),
        required(
            "context",
            Value::Text,
            "The explanation, shown after every answer.",
        ),
        optional(
            "promptExplanation",
            Value::Flag,
            "A key of mdbook-quiz that has no effect here.",
        ),
    ],
};

/// The prompt of a question with choices.
pub static CHOICE_PROMPT: Form = Form {
    keys: &[
        required("prompt", Value::Text, "The question, in Markdown."),
        required(
            "distractors",
            Value::Texts,
            "The wrong choices: plausible mistakes.",
        ),
        optional(
            "answerIndex",
            Value::Number(ANSWER_INDEX),
            "The position of the right choice, counted from 0. This fixes the order of the choices.",
        ),
        optional(
            "sortAnswers",
            Value::Flag,
            "Whether to sort the choices alphabetically instead of shuffling them.",
        ),
    ],
};

/// The answer to a question with choices.
pub static CHOICE_ANSWER: Form = Form {
    keys: &[required(
        "answer",
        Value::TextOrTexts,
        "The right choice, or a list of right choices that must all be chosen.",
    )],
};

/// The prompt of a question with a short answer.
pub static SHORT_PROMPT: Form = Form {
    keys: &[
        required("prompt", Value::Text, "The question, in Markdown."),
        optional(
            "response",
            Value::Word(&RESPONSES),
            "A key of mdbook-quiz: the size of the field for the answer.",
        ),
    ],
};

/// The answer to a question with a short answer.
pub static SHORT_ANSWER: Form = Form {
    keys: &[
        required(
            "answer",
            Value::Text,
            "The right answer. Case, spaces, quotes and a period at the end do not matter.",
        ),
        optional("alternatives", Value::Texts, "Other right answers."),
    ],
};

/// The prompt of a question about a program.
pub static TRACING_PROMPT: Form = Form {
    keys: &[required("program", Value::Text, "The program, in Rust.")],
};

/// The answer to a question about a program.
pub static TRACING_ANSWER: Form = Form {
    keys: &[
        required("doesCompile", Value::Flag, "Whether it compiles."),
        optional("stdout", Value::Text, "What it prints, if it compiles."),
        optional(
            "lineNumber",
            Value::Number(LINE_NUMBER),
            "A key of mdbook-quiz: the line that does not compile.",
        ),
    ],
};
