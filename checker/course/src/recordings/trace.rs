//! Reads the trace of a recorded run.

use formats::trace::{TRACE_FORMAT, Trace};

use crate::diagnostics::problem::{Code, Problem};
use crate::diagnostics::source::Source;

/// Reads the trace in a file.
///
/// # Errors
/// If it is not a trace that this version can draw.
pub fn read_trace(file: &Source) -> Result<Trace, Problem> {
    let trace: Trace = serde_json::from_str(&file.text).map_err(|error| {
        let line = file.line_span(error.line().max(1));
        let words = error.to_string();
        let words = words
            .rsplit_once(" at line ")
            .map_or(words.as_str(), |(words, _)| words);
        Problem::new(Code::Json, format!("this is not a trace: {words}"))
            .at(file, line, "")
            .help("record it again with `cargo checker record`")
    })?;
    if trace.format != TRACE_FORMAT {
        let message = format!(
            "format {} of traces is not supported; this checker reads format {TRACE_FORMAT}",
            trace.format
        );
        let problem = Problem::new(Code::Format, message);
        return Err(problem
            .in_file(&*file.name)
            .help("record it again with `cargo checker record`"));
    }
    Ok(trace)
}
