//! Reads the table of jobs, whose first comment explains its keys.

use super::patterns::{Files, Patterns};
use super::tools::Tool;
use anyhow::{Context, Result, ensure};
use serde::Deserialize;
use std::collections::{BTreeMap, BTreeSet};

pub const FILE: &str = ".ci/jobs.toml";

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Table {
    pub budget: Budget,
    #[serde(default)]
    pub tools: BTreeMap<String, Tool>,
    #[serde(default)]
    sets: BTreeMap<String, Vec<String>>,
    #[serde(rename = "job")]
    pub jobs: Vec<Job>,
    #[serde(default, rename = "exercise-job")]
    exercise_jobs: Vec<Job>,
    #[serde(default, rename = "chapter-job")]
    chapter_jobs: Vec<Job>,
    #[serde(default, rename = "exercise-costs")]
    exercise_costs: BTreeMap<String, BTreeMap<String, u64>>,
}

/// The limits of a run without options, in seconds.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Budget {
    pub core: u64,
    pub recent: u64,
    pub rotation: u64,
    pub deadline: u64,
}

#[derive(Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Job {
    pub name: String,
    pub stages: Vec<String>,
    #[serde(default)]
    pub core: bool,
    /// Whether a run with a budget leaves it out.
    #[serde(default, rename = "on-request")]
    pub is_on_request: bool,
    pub cost: u64,
    #[serde(default)]
    pub needs: Vec<String>,
    pub run: Vec<String>,
    pub expect: Option<String>,
    #[serde(rename = "inputs")]
    input_patterns: Vec<String>,
    #[serde(default, rename = "reads")]
    read_patterns: Vec<String>,
    /// The files whose changes select the job.
    #[serde(skip)]
    pub inputs: Files,
    /// All files that its result depends on, including the inputs.
    #[serde(skip)]
    pub reads: Files,
}

impl Job {
    /// Whether this is its name, a part of its name, or one of its stages. The core counts as a stage.
    pub fn is_called(&self, name: &str) -> bool {
        self.name == name
            || self.core && name == "core"
            || self.name.split('/').any(|part| part == name)
            || self.stages.iter().any(|stage| stage == name)
    }

    fn with_id(&self, id: &str, cost: Option<u64>) -> Job {
        let fill = |texts: &[String]| texts.iter().map(|it| it.replace("{id}", id)).collect();
        Job {
            name: format!("{}/{id}", self.name),
            cost: cost.unwrap_or(self.cost),
            run: fill(&self.run),
            input_patterns: fill(&self.input_patterns),
            read_patterns: fill(&self.read_patterns),
            ..self.clone()
        }
    }
}

impl Table {
    /// Adds the jobs of every exercise and chapter, and finds the files of every job. Each of the `existing` files must be claimed.
    pub fn parse(text: &str, mut patterns: Patterns, existing: &Files) -> Result<Table> {
        let mut table: Table = toml::from_str(text)?;
        for id in patterns.exercises() {
            for job in &table.exercise_jobs {
                let costs = table.exercise_costs.get(id);
                let cost = costs.and_then(|costs| costs.get(&job.name)).copied();
                table.jobs.push(job.with_id(id, cost));
            }
        }
        let pages = existing.iter().filter(|file| file.ends_with(".md"));
        let chapters = pages.filter_map(|page| page.strip_prefix("book/src/")?.split_once('/'));
        for id in BTreeSet::from_iter(chapters.map(|(id, _)| id)) {
            let jobs = table.chapter_jobs.iter().map(|job| job.with_id(id, None));
            table.jobs.extend(jobs);
        }
        patterns.sets.append(&mut table.sets);
        let mut unclaimed = existing.clone();
        for job in &mut table.jobs {
            let mut find = |list: &[String]| {
                let found = patterns.find(list);
                found.with_context(|| format!("in the job `{}`", job.name))
            };
            job.inputs = find(&job.input_patterns)?;
            job.reads = &job.inputs | &find(&job.read_patterns)?;
            // Otherwise the spelling check would claim every file.
            job.input_patterns.retain(|it| !it.starts_with("**"));
            unclaimed = &unclaimed - &find(&job.input_patterns)?;
        }
        ensure!(
            unclaimed.is_empty(),
            "no job claims these files:\n  {}\nAdd each to the `inputs` of a job that checks it.",
            Vec::from_iter(unclaimed).join("\n  ")
        );
        table.validate()?;
        Ok(table)
    }

    fn validate(&self) -> Result<()> {
        let Budget { core, rotation, .. } = self.budget;
        let cost = total_cost(self.jobs.iter().filter(|job| job.core));
        ensure!(
            cost <= core,
            "the core costs {cost} s, but its budget is {core} s; move a check to another job"
        );
        let mut names = BTreeSet::new();
        for job @ Job { name, .. } in &self.jobs {
            ensure!(names.insert(name), "two jobs are called `{name}`");
            ensure!(
                job.core || job.is_on_request || job.cost <= rotation,
                "`{name}` does not fit into the rotation's {rotation} s; split it"
            );
            for tool in &job.needs {
                ensure!(
                    self.tools.contains_key(tool),
                    "`{name}` needs `{tool}`; add it to `[tools]`"
                );
            }
        }
        Ok(())
    }
}

fn total_cost<'a>(jobs: impl IntoIterator<Item = &'a Job>) -> u64 {
    jobs.into_iter().map(|job| job.cost).sum()
}
