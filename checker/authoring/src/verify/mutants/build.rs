//! Builds one batch per design, with its mutants and its probe.

use simulator::Random;

use super::Options;
use super::design::Design;
use super::operators::Change;
use super::sample::{Origin, represents, spread};
use super::syntax::edited;
use crate::variants::{self, Program, Sharing};
use course::error::{Error, Result};
use course::model::Course;

/// How many mutants are built beyond a sample, because some will not compile.
const SPARE: usize = 16;

/// A change to a design.
#[derive(Clone, Copy)]
pub struct Mutant<'d> {
    /// The place of the design among all.
    pub design: usize,
    /// The place of the change among those of the design.
    pub number: usize,
    /// The change.
    pub change: &'d Change,
}

impl Mutant<'_> {
    fn origin(&self) -> Origin {
        (self.change.operator, self.design)
    }
}

/// The programs of an exercise.
pub struct Built<'d> {
    /// Each design without a change.
    pub originals: Vec<Program<'d>>,
    /// The probe of each design.
    pub probes: Vec<Program<'d>>,
    /// The mutants that compile, by design and line.
    pub mutants: Vec<(Mutant<'d>, Program<'d>)>,
    /// The design and the number of each that does not.
    rejected: Vec<(usize, usize)>,
}

/// Builds all mutants that compile, or a sample of them.
///
/// # Errors
/// If a design itself does not compile, or if cargo cannot be used.
pub fn build<'d>(course: &Course, designs: &'d [Design], options: Options) -> Result<Built<'d>> {
    let mut all = Vec::new();
    for (design, it) in designs.iter().enumerate() {
        all.extend(
            it.changes
                .iter()
                .enumerate()
                .map(|(number, change)| Mutant {
                    design,
                    number,
                    change,
                }),
        );
    }
    Random::from_seed(options.seed).shuffle(&mut all);
    let size = options.sample.unwrap_or(all.len());
    let mut tried = size.saturating_add(SPARE);
    loop {
        let candidates = spread(all.clone(), tried, Mutant::origin);
        let mut built = compile(course, designs, candidates)?;
        let origins: Vec<Origin> = built.mutants.iter().map(|it| it.0.origin()).collect();
        // An operator or a design can be missing only if none of its mutants compiles.
        let is_covered = |it: &Mutant| {
            let place = (it.design, it.number);
            built.rejected.contains(&place) || represents(&origins, it.origin())
        };
        if tried >= all.len() || (origins.len() >= size && all.iter().all(is_covered)) {
            built.mutants = spread(built.mutants, size, |it| it.0.origin());
            built.mutants.sort_by_key(|(it, _)| (it.design, it.number));
            return Ok(built);
        }
        tried *= 2;
    }
}

fn compile<'d>(
    course: &Course,
    designs: &'d [Design],
    mutants: Vec<Mutant<'d>>,
) -> Result<Built<'d>> {
    // The others are woven into the first implementation of their batch.
    let originals = designs.iter().map(|it| it.mutant("none", &it.variant.code));
    let probes = designs.iter().map(|it| it.mutant("probe", &it.probe.code));
    let changed = mutants.iter().map(|mutant| {
        let design = &designs[mutant.design];
        let code = edited(&design.variant.code, &mutant.change.edits);
        design.mutant(&mutant.number.to_string(), &code)
    });
    let all = originals.chain(probes).chain(changed).collect();
    let mut programs = variants::build(course, all, Sharing::Batched)?.into_iter();
    let mut one_per_design = || -> Result<Vec<Program>> {
        let pairs = designs.iter().zip(&mut programs);
        let checked = pairs.map(|(it, built)| built.map_err(|_| unsound(it, "compile")));
        checked.collect()
    };
    let mut built = Built {
        originals: one_per_design()?,
        probes: one_per_design()?,
        mutants: Vec::new(),
        rejected: Vec::new(),
    };
    for (mutant, program) in mutants.into_iter().zip(programs) {
        match program {
            Ok(program) => built.mutants.push((mutant, program)),
            Err(_) => built.rejected.push((mutant.design, mutant.number)),
        }
    }
    Ok(built)
}

/// The error for a design that does not do this.
pub fn unsound(design: &Design, verb: &str) -> Error {
    let (name, id) = (design.variant.name(), &design.variant.exercise.id);
    Error::Usage(format!(
        "`{name}` of `{id}` does not {verb}\nRun `cargo checker verify {id}` to see why."
    ))
}
