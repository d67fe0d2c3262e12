//! `verify --only confirmation` compiles and runs the stand-ins of all exercises. These tests are
//! about the choices that no verdict there would show.

use super::*;

const CONTRACT: &str = "
pub struct Policy {
    pub mode: Mode,
}

#[derive(Debug, serde::Serialize)]
pub enum Mode { Fast }

pub struct Unrelated(std::rc::Rc<u8>);
";

const STUB: &str = "
pub mod api;
pub struct Clock;
pub struct Counter;

impl Clock {
    pub fn new() -> Clock { todo!() }
    pub fn merge(&mut self, other: &Clock) { todo!() }
}

impl Counter {
    pub fn new(policy: api::Policy) -> Self { todo!() }
    pub fn add<T: Into<u64>>(&mut self, amount: T) { todo!() }
    pub fn helper(&self) { todo!() }
}

#[cfg(test)]
mod tests;
";

fn stand_in(suite: &str) -> StandIn {
    let contract = [("src/api.rs".to_owned(), CONTRACT.into())];
    StandIn::new(STUB, &contract, suite).unwrap()
}

fn line_of<'t>(library: &'t str, key: &str) -> &'t str {
    library.lines().find(|line| line.contains(key)).unwrap()
}

#[test]
fn only_values_that_meet_share_a_process() {
    let library = stand_in("Clock::new().merge(a); Counter::new(p);").library(Messages::Free);
    assert!(line_of(&library, "Clock::new>").contains("in_common_process"));
    assert!(line_of(&library, "Counter::new>").contains("in_new_process"));

    let library = stand_in("Clock::new();").library(Messages::Free);
    assert!(line_of(&library, "Clock::new>").contains("in_new_process"));
}

#[test]
fn the_node_program_needs_only_what_the_judge_calls() {
    let stand_in = stand_in("Clock::new(); Counter::new(p); other.helper();");
    let judge = b"\xff<stand-in for Clock::new><stand-in for Counter::new>\0";
    let program = stand_in.node_program(judge);

    assert!(program.contains("work :: Clock :: new") && program.contains("work :: Counter :: new"));
    assert!(
        !program.contains("helper") && !program.contains("Clone"),
        "{program}"
    );
}

#[test]
fn types_that_cross_get_the_derives_that_they_lack_on_their_own_lines() {
    let (_, bytes) = stand_in("Counter::new(p);").contract().remove(0);
    let expected = CONTRACT
        .replace(
            "pub struct Policy",
            "#[derive(::serde::Serialize, ::serde::Deserialize)] pub struct Policy",
        )
        .replace(
            "pub enum Mode",
            "#[derive(::serde::Deserialize)] pub enum Mode",
        );
    assert_eq!(String::from_utf8(bytes).unwrap(), expected);
}

#[test]
fn a_function_that_cannot_cross_is_named_only_if_the_suite_calls_it() {
    assert_eq!(
        stand_in("it.add(1);").omissions(),
        ["`Counter::add` is generic"]
    );
    assert!(stand_in("let add = 1;").omissions().is_empty());
}
