//! Runs `gitlab-ci.yml` as GitLab documents it: each job on an empty machine, with artifacts and caches between them.

use std::collections::BTreeSet;

use yaml_rust2::{Yaml, YamlLoader};

use crate::lab::{Lab, STOPPED, exit_code, recipe};
use crate::situations::{Assignment, Engine, WEEK_1, class, situations};
use crate::submissions_repository::{add_to_term, push, push_late_upload};

/// After this many minutes, a hosted runner ends a job, and uploads nothing.
const JOB_LIMIT: u32 = 180;

#[derive(Default)]
struct GitLab {
    is_public: bool,
    pipeline: u32,
    /// The jobs of this pipeline that a retry skips, with their index.
    succeeded: BTreeSet<(String, u32)>,
}

/// One of the parallel copies of a job.
struct Job<'a> {
    name: &'a str,
    keys: &'a Yaml,
    index: u32,
    total: u32,
}

impl Engine for GitLab {
    fn start(&mut self, lab: &Lab, assignment: Assignment) -> i32 {
        push(lab, assignment);
        self.pipeline += 1;
        self.succeeded.clear();
        lab.succeeds("rm -rf artifacts; mkdir -p artifacts caches");
        self.run_failed_jobs(lab, assignment)
    }

    fn resume(&mut self, lab: &Lab, assignment: Assignment) -> i32 {
        push_late_upload(lab, assignment);
        self.run_failed_jobs(lab, assignment)
    }
}

situations!(GitLab);

#[test]
fn a_public_project_gets_no_submission_or_grade() {
    let lab = class();
    let mut gitlab = GitLab {
        is_public: true,
        ..GitLab::default()
    };
    assert_eq!(gitlab.start(&lab, WEEK_1), 2);
    lab.succeeds("rmdir artifacts caches");
}

/// The texts in a list, joined.
fn joined(list: &Yaml, separator: &str) -> String {
    let items = list.as_vec().into_iter().flatten();
    Vec::from_iter(items.map(|item| item.as_str().unwrap())).join(separator)
}

/// A duration such as `3h` or `160m`.
fn minutes(duration: &Yaml) -> Option<u32> {
    let text = duration.as_str()?;
    let (number, unit) = text.split_at(text.len() - 1);
    Some(number.parse::<u32>().unwrap() * if unit == "h" { 60 } else { 1 })
}

impl GitLab {
    fn run_failed_jobs(&mut self, lab: &Lab, assignment: Assignment) -> i32 {
        let pipeline = &YamlLoader::load_from_str(&recipe("gitlab-ci.yml")).unwrap()[0];

        let mut code = 0;
        // Each stage has one job, of the same name.
        for name in joined(&pipeline["stages"], " ").split(' ') {
            if code != 0 {
                break;
            }
            let keys = &pipeline[name];
            let is_parallel = keys["parallel"].as_i64().is_some();
            let total = if is_parallel { assignment.shards } else { 1 };
            for index in 1..=total {
                let job = Job {
                    name,
                    keys,
                    index,
                    total,
                };
                if !self.succeeded.contains(&(name.to_owned(), index)) {
                    match self.run_with_retries(lab, &job, assignment) {
                        0 => _ = self.succeeded.insert((name.to_owned(), index)),
                        failure => code = failure,
                    }
                }
            }
        }

        if lab.path("artifacts/merge-1").exists() {
            add_to_term(lab, "artifacts/merge-1/grades", code);
        }
        code
    }

    fn run_with_retries(&self, lab: &Lab, job: &Job, assignment: Assignment) -> i32 {
        let mut code = self.run_job(lab, job, assignment);
        for _ in 0..job.keys["retry"].as_i64().unwrap_or(0) {
            if code != 0 {
                code = self.run_job(lab, job, assignment);
            }
        }
        code
    }

    fn run_job(&self, lab: &Lab, job: &Job, assignment: Assignment) -> i32 {
        lab.succeeds("rm -rf runner; mkdir -p runner/project; install -m 666 secret runner");
        let visibility = if self.is_public { "public" } else { "private" };
        let run = |script: &str| {
            let mut command = lab.shell(script);
            command
                .current_dir(lab.path("runner/project"))
                .env("CI_PROJECT_VISIBILITY", visibility)
                .env("CI_PIPELINE_ID", self.pipeline.to_string())
                .env("CI_NODE_TOTAL", job.total.to_string())
                .env("COURSE_SECRET", lab.path("runner/secret"))
                .env("SUBMISSIONS", lab.path("submissions"))
                .env("CLASS", assignment.folder)
                .env("EXERCISES", assignment.exercise);
            // For a single shard, the instructor may have removed `parallel`.
            if job.total > 1 {
                command.env("CI_NODE_INDEX", job.index.to_string());
            } else {
                command.env_remove("CI_NODE_INDEX");
            }
            exit_code(&mut command)
        };
        let (cache, artifacts) = (&job.keys["cache"], &job.keys["artifacts"]);

        let cache_file = cache["key"]
            .as_str()
            .map(|key| format!("../../caches/{key}"));
        if let Some(file) = &cache_file {
            run(&format!("[ ! -f {file} ] || tar -xf {file}"));
        }
        for needed in joined(&job.keys["needs"], " ").split_whitespace() {
            run(&format!("cp -R ../../artifacts/{needed}-*/* ."));
        }

        let code = run(&joined(&job.keys["script"], "\n"));
        let job_limit = minutes(&job.keys["timeout"]).unwrap_or(60).min(JOB_LIMIT);
        let script_limit = minutes(&job.keys["variables"]["RUNNER_SCRIPT_TIMEOUT"]);
        if code == STOPPED && script_limit.is_none_or(|limit| limit >= job_limit) {
            return code;
        }
        run(&joined(&job.keys["after_script"], "\n"));
        assert!(!lab.path("runner/project/secret").exists());

        let is_saved = |keys: &Yaml| code == 0 || keys["when"].as_str() == Some("always");
        if let Some(file) = cache_file.filter(|_| is_saved(cache)) {
            run(&format!("tar -cf {file} {}", joined(&cache["paths"], " ")));
        }
        if is_saved(artifacts) {
            assert_eq!(artifacts["access"].as_str(), Some("developer"));
            let folder = format!("../../artifacts/{}-{}", job.name, job.index);
            let paths = joined(&artifacts["paths"], " ");
            run(&format!("mkdir -p {folder}; cp -R {paths} {folder}"));
        }
        code
    }
}
