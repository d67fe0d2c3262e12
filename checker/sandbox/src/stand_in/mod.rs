//! Generates both sides of a confirmation from an exercise's stub.
//!
//! The *stand-in* replaces the student's crate in the judge. It has the stub's public names, and
//! each of its functions calls the student's function of that name in another process. The *node
//! program* is linked against the student's crate, and makes those calls. The package
//! `faultline-boundary` carries them.
//!
//! Only the course's files are parsed here, never a student's.

mod contract;
mod function;
mod judge_side;
mod node_side;
mod stub;
#[cfg(test)]
mod tests;

use std::collections::BTreeSet;

use self::contract::Contract;
use self::function::KEY_START;
use self::stub::Stub;
use crate::rules::Code;

/// The name of the crate `faultline-boundary`.
pub const BOUNDARY: &str = "faultline_boundary";

/// What a stand-in's nodes send.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Messages {
    /// Whatever the student likes.
    Free,
    /// The types that the stub names. A suite with nodes of its own compiles only with these.
    AsInStub,
}

/// The public items of a stub.
pub struct StandIn {
    stub: Stub,
    contract: Contract,
}

impl StandIn {
    /// Reads a stub, the files of its contract, and all the code of its suite.
    ///
    /// # Errors
    /// Why the exercise cannot have a stand-in.
    pub fn new(stub: &str, contract: &[(String, Vec<u8>)], suite: &str) -> Result<StandIn, String> {
        let contract = Contract::read(contract);
        let callers = Code::read(&format!("{suite}\n{}", contract.text()))?;
        let stub = Stub::read(stub, &contract, &callers)?;
        Ok(StandIn { stub, contract })
    }

    /// The stand-in's `src/lib.rs`.
    pub fn library(&self, messages: Messages) -> String {
        judge_side::library(&self.stub, messages)
    }

    /// The functions that the suite seems to call, but that a stand-in cannot have, and why.
    pub fn omissions(&self) -> &[String] {
        &self.stub.omissions
    }

    /// The contract for both sides, in which every type that crosses can be serialized.
    pub fn contract(&self) -> Vec<(String, Vec<u8>)> {
        let functions = self.stub.functions();
        self.contract
            .serializing(functions.flat_map(|function| function.copied_types.clone()))
    }

    /// The node program for this compiled `judge`. The student's crate is called `work` in it.
    ///
    /// It has only the functions that the suite uses, because students may change all others. The
    /// compiler knows which those are: it has put no other function's key into the judge.
    pub fn node_program(&self, judge: &[u8]) -> String {
        let text = String::from_utf8_lossy(judge);
        let keys = text.match_indices(KEY_START).filter_map(|(start, _)| {
            let end = start + text[start..].find('>')?;
            Some(&text[start..=end])
        });
        node_side::program(&self.stub, &BTreeSet::from_iter(keys))
    }
}
