//! Reads the trace of a recorded run.

use formats::trace::{TRACE_FORMAT, Trace};

use super::migrations::{TRACE_FORMAT_2, format_of, migrate_trace, migrated};
use crate::diagnostics::problem::{Code, Problem};
use crate::diagnostics::source::Source;

/// Reads the trace in a file.
///
/// # Errors
/// If it is not a trace that this version can draw.
pub fn read_trace(file: &Source) -> Result<Trace, Problem> {
    const HELP: &str = "record it again with `cargo checker record`";
    // A file of the current format is parsed only once.
    let error = match serde_json::from_str::<Trace>(&file.text) {
        Ok(trace) if trace.format == TRACE_FORMAT => return Ok(trace),
        parsed => parsed.err(),
    };

    let problem = match (format_of(&file.text), error) {
        (Some(TRACE_FORMAT_2), _) => {
            let text = migrated(&file.text, migrate_trace).unwrap_or_default();
            match serde_json::from_str(&text) {
                Ok(trace) => return Ok(trace),
                Err(error) => not_a_trace(&error).in_file(&*file.name),
            }
        }
        (format, Some(error)) if format.is_none_or(|it| it == u64::from(TRACE_FORMAT)) => {
            not_a_trace(&error).at(file, file.line_span(error.line().max(1)), "")
        }
        (format, _) => {
            let message = format!(
                "format {} of traces is not supported; this checker reads formats {TRACE_FORMAT_2} and {TRACE_FORMAT}",
                format.unwrap_or_default()
            );
            Problem::new(Code::Format, message).in_file(&*file.name)
        }
    };
    Err(problem.help(HELP))
}

fn not_a_trace(error: &serde_json::Error) -> Problem {
    let words = error.to_string();
    let words = words
        .rsplit_once(" at line ")
        .map_or(words.as_str(), |(words, _)| words);
    Problem::new(Code::Json, format!("this is not a trace: {words}"))
}
