//! Reads and writes the formats as JSON. Serde's code is large, and would otherwise be compiled in every package that calls it.
//!
//! This package is optimized, which takes several times as long, so it has only the functions that suites need.

use serde_json::{Result, Value};

use crate::analysis::Analysis;
use crate::migrations::migrate_plan;
use crate::plan::Plan;
use crate::record::Line;
use crate::sample::SampledRun;
use crate::trace::Trace;

/// Parses any JSON.
#[inline(never)]
pub fn read_value(text: &str) -> Result<Value> {
    serde_json::from_str(text)
}

/// Parses a plan, and migrates it if its format is an earlier one. The caller checks for a later one.
#[inline(never)]
pub fn read_plan(text: &str) -> Result<Plan> {
    let mut plan = serde_json::from_str(text)?;
    migrate_plan(&mut plan);
    Ok(plan)
}

/// The text of a plan's file.
#[inline(never)]
pub fn write_plan(plan: &Plan) -> Result<String> {
    serde_json::to_string_pretty(&plan.for_file())
}

/// A line of a record, without its line break.
#[inline(never)]
pub fn write_line(line: &Line) -> Result<String> {
    serde_json::to_string(line)
}

/// The text of a trace's file.
#[inline(never)]
pub fn write_trace(trace: &Trace) -> Result<String> {
    serde_json::to_string(trace)
}

/// The text of an analysis.
#[inline(never)]
pub fn write_analysis(analysis: &Analysis) -> Result<String> {
    serde_json::to_string(analysis)
}

/// A sampled run, as a line of a record.
#[inline(never)]
pub fn write_sample(run: &SampledRun) -> Result<String> {
    serde_json::to_string(run)
}
