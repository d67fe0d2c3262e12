//! A thin generic layer between a [`Model`] and the search, which only knows numbers.

use std::collections::HashMap;
use std::hash::{BuildHasher, Hash};

use super::Model;
use super::fixed_hash::FixedState;
use super::search::{Object, Step};

/// Assigns small numbers to values, in order of first appearance. Equal values get equal numbers.
pub(super) struct Interner<T> {
    /// The number of each value, under its hash, or under the next free one. So a value, which may be long, is stored
    /// once and hashed once.
    numbers: HashMap<u64, u32, FixedState>,
    values: Vec<T>,
}

impl<T: Clone + Eq + Hash> Interner<T> {
    pub(super) fn new() -> Interner<T> {
        Interner {
            // Most histories are short, and growing to this size would be much of their cost.
            numbers: HashMap::with_capacity_and_hasher(14, FixedState::default()),
            values: Vec::with_capacity(14),
        }
    }

    pub(super) fn number(&mut self, value: &T) -> u32 {
        self.find(value)
            .unwrap_or_else(|free| self.add(free, value.clone()))
    }

    /// The same as [`number`](Interner::number), without a copy.
    fn keep(&mut self, value: T) -> u32 {
        self.find(&value)
            .unwrap_or_else(|free| self.add(free, value))
    }

    /// Returns the value's number, or else the hash under which to store it.
    fn find(&self, value: &T) -> Result<u32, u64> {
        let mut hash = self.numbers.hasher().hash_one(value);
        while let Some(&number) = self.numbers.get(&hash) {
            if self.value(number) == value {
                return Ok(number);
            }
            hash = hash.wrapping_add(1);
        }
        Err(hash)
    }

    fn add(&mut self, hash: u64, value: T) -> u32 {
        let number = self.values.len() as u32;
        self.numbers.insert(hash, number);
        self.values.push(value);
        number
    }

    pub(super) fn value(&self, number: u32) -> &T {
        &self.values[number as usize]
    }
}

/// One part of a model's object, with its operations, answers and states numbered.
pub(super) struct Erased<'m, M: Model> {
    model: &'m M,
    pub(super) operations: Interner<M::Operation>,
    pub(super) answers: Interner<M::Answer>,
    states: Interner<M::State>,
    /// What overwriting operations did when they were first tried.
    overwriting: HashMap<u32, Step, FixedState>,
}

impl<'m, M: Model> Erased<'m, M> {
    /// Numbers the part under this key. State 0 is its starting state.
    pub(super) fn new(model: &'m M, key: &M::Key) -> Erased<'m, M> {
        let mut states = Interner::new();
        states.number(&model.start(key));
        Erased {
            model,
            operations: Interner::new(),
            answers: Interner::new(),
            states,
            overwriting: HashMap::default(),
        }
    }
}

impl<M: Model> Object for Erased<'_, M> {
    fn step(&mut self, state: u32, operation: u32) -> Step {
        let what = self.operations.value(operation);
        let overwrites = self.model.overwrites(what);
        let (answer, next) = self.model.step(self.states.value(state), what);
        let step = Step {
            state: if next == *self.states.value(state) {
                state
            } else {
                self.states.keep(next)
            },
            answer: self.answers.keep(answer),
        };
        if overwrites {
            assert!(
                *self.overwriting.entry(operation).or_insert(step) == step,
                "`Model::overwrites` says that an operation does the same in every state, but \
                 `Model::step` does not: correct one of them",
            );
        }
        step
    }
}
