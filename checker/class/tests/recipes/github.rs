//! Runs `github-actions.yml` as GitHub documents it: each job on an empty machine, with artifacts and caches between them.

use std::collections::{BTreeMap, BTreeSet};

use yaml_rust2::{Yaml, YamlLoader};

use crate::lab::{Lab, STOPPED, exit_code, recipe};
use crate::situations::{Assignment, Engine, WEEK_1, class, situations};
use crate::submissions_repository::{add_to_term, push, push_late_upload};

/// After this many minutes, a hosted runner ends a job.
const JOB_LIMIT: i64 = 360;

#[derive(Default)]
struct GitHub {
    is_public: bool,
    run: u32,
    attempt: u32,
    /// The value of each expression.
    context: BTreeMap<String, String>,
    /// The jobs of this run that a rerun skips, with their index in the matrix.
    succeeded: BTreeSet<(String, u32)>,
    /// The keys of the caches, oldest first.
    caches: Vec<String>,
}

impl Engine for GitHub {
    fn start(&mut self, lab: &Lab, assignment: Assignment) -> i32 {
        push(lab, assignment);
        (self.run, self.attempt) = (self.run + 1, 0);
        self.succeeded.clear();
        lab.succeeds("rm -rf artifacts; mkdir -p artifacts caches");

        self.set("github.run_id", self.run);
        let visibility = if self.is_public { "public" } else { "private" };
        self.set("github.event.repository.visibility", visibility);
        self.set("inputs.class", assignment.folder);
        self.set("inputs.exercises", assignment.exercise);
        self.set("secrets.COURSE_SECRET", lab.read("secret"));
        self.run_failed_jobs(lab, assignment)
    }

    fn resume(&mut self, lab: &Lab, assignment: Assignment) -> i32 {
        push_late_upload(lab, assignment);
        self.run_failed_jobs(lab, assignment)
    }
}

situations!(GitHub);

#[test]
fn a_public_repository_gets_no_submission_or_grade() {
    let lab = class();
    let mut github = GitHub {
        is_public: true,
        ..GitHub::default()
    };
    assert_eq!(github.start(&lab, WEEK_1), 2);
    lab.succeeds("rmdir artifacts caches");
}

impl GitHub {
    fn set(&mut self, expression: &str, value: impl ToString) {
        self.context.insert(expression.into(), value.to_string());
    }

    /// The value of a key, with its expressions replaced.
    fn expand(&self, value: &Yaml) -> String {
        let mut text = value.as_str().unwrap_or_default().to_owned();
        for (expression, value) in &self.context {
            text = text.replace(&format!("${{{{ {expression} }}}}"), value);
        }
        assert!(!text.contains("${{"), "unknown expression in {text}");
        text
    }

    fn run_failed_jobs(&mut self, lab: &Lab, assignment: Assignment) -> i32 {
        self.attempt += 1;
        self.set("github.run_attempt", self.attempt);
        let workflow = &YamlLoader::load_from_str(&recipe("github-actions.yml")).unwrap()[0];

        let mut code = 0;
        for (name, job) in workflow["jobs"].as_hash().unwrap() {
            let name = name.as_str().unwrap();
            // Each job needs the one before it.
            if code != 0 {
                break;
            }
            let has_matrix = job["strategy"]["matrix"]["shard"].is_array();
            let total = if has_matrix { assignment.shards } else { 1 };
            self.set("strategy.job-total", total);
            for index in 1..=total {
                if !self.succeeded.contains(&(name.to_owned(), index)) {
                    self.set("matrix.shard", index);
                    match self.run_job(lab, name, job) {
                        0 => _ = self.succeeded.insert((name.to_owned(), index)),
                        failure => code = failure,
                    }
                }
            }
        }

        if lab.path("artifacts/grades").exists() {
            add_to_term(lab, "artifacts/grades", code);
        }
        code
    }

    fn run_job(&mut self, lab: &Lab, name: &str, job: &Yaml) -> i32 {
        lab.succeeds("rm -rf runner; mkdir -p runner/workspace runner/temp");
        self.context.retain(|key, _| !key.starts_with("steps."));
        let job_limit = job["timeout-minutes"].as_i64().unwrap_or(JOB_LIMIT);

        let mut code = 0;
        for step in job["steps"].as_vec().unwrap() {
            let runs = match step["if"].as_str() {
                None => code == 0,
                Some("always()") => true,
                Some(output) => code == 0 && self.context.contains_key(output),
            };
            if !runs {
                continue;
            }

            lab.write("runner/output", "");
            let result = match step["uses"].as_str() {
                Some(action) => self.run_action(lab, action, &step["with"]),
                None => self.run_script(lab, step),
            };
            let step_limit = step["timeout-minutes"].as_i64().unwrap_or(i64::MAX);
            if result == STOPPED && step_limit >= job_limit.min(JOB_LIMIT) {
                return result;
            }
            code = code.max(result);

            let id = step["id"].as_str().unwrap_or_default();
            for line in lab.read("runner/output").lines() {
                let (key, value) = line.split_once('=').unwrap();
                self.set(&format!("steps.{id}.outputs.{key}"), value);
            }
        }

        if code == 0 {
            for (key, value) in job["outputs"].as_hash().into_iter().flatten() {
                let key = key.as_str().unwrap();
                self.set(&format!("needs.{name}.outputs.{key}"), self.expand(value));
            }
        }
        code
    }

    fn run_script(&self, lab: &Lab, step: &Yaml) -> i32 {
        let script = step["run"].as_str().unwrap();
        assert!(!script.contains("${{"), "an input could become code");
        let mut command = lab.shell(script);
        command
            .current_dir(lab.path("runner/workspace"))
            .env("RUNNER_TEMP", lab.path("runner/temp"))
            .env("GITHUB_OUTPUT", lab.path("runner/output"));
        for (name, value) in step["env"].as_hash().into_iter().flatten() {
            command.env(name.as_str().unwrap(), self.expand(value));
        }
        exit_code(&mut command)
    }

    fn run_action(&mut self, lab: &Lab, action: &str, with: &Yaml) -> i32 {
        let [path, name, key] = ["path", "name", "key"].map(|input| self.expand(&with[input]));
        let script = match action.split_once('@').unwrap().0 {
            // The stand-in for cargo finds the course by itself.
            "actions/checkout" if with["repository"].is_badvalue() => String::new(),
            "actions/checkout" => format!(
                "git clone -q ../../submissions {path}
                 echo commit=$(git -C {path} rev-parse HEAD) >../output"
            ),
            "actions/cache/restore" => {
                let prefix = self.expand(&with["restore-keys"]);
                let newest = self.caches.iter().rfind(|key| key.starts_with(&prefix));
                newest.map_or(String::new(), |key| format!("tar -xf ../../caches/{key}"))
            }
            "actions/cache/save" if self.caches.contains(&key) => String::new(),
            "actions/cache/save" => {
                self.caches.push(key.clone());
                format!("mkdir -p {path}; tar -cf ../../caches/{key} {path}")
            }
            "actions/upload-artifact" => upload(&name, &path, with),
            "actions/download-artifact" => download(&(name + &self.expand(&with["pattern"])), with),
            other => panic!("no stand-in for {other}"),
        };
        exit_code(lab.shell(&script).current_dir(lab.path("runner/workspace")))
    }
}

/// An artifact has the contents of a folder. It follows links, and loses permissions and hidden files.
fn upload(name: &str, path: &str, with: &Yaml) -> String {
    let is_set = |input: &str| with[input].as_bool() == Some(true);
    let (overwrite, hidden) = (is_set("overwrite"), is_set("include-hidden-files"));
    format!(
        "artifact=../../artifacts/{name}
         if {overwrite}; then rm -rf $artifact; fi
         mkdir $artifact
         if [ -d {path} ]; then cp -RL {path}/. $artifact; else cp {path} $artifact; fi
         chmod -R a+rX $artifact
         {hidden} || find $artifact -name '.*' -prune -exec rm -r {{}} +"
    )
}

/// Each artifact gets a folder, unless they are merged or only one matches.
fn download(pattern: &str, with: &Yaml) -> String {
    let path = with["path"].as_str().unwrap_or(".");
    let merges = with["merge-multiple"].as_bool() == Some(true);
    format!(
        "mkdir -p {path}
         set -- ../../artifacts/{pattern}
         for artifact; do
           if {merges} || [ $# = 1 ]; then cp -R $artifact/. {path}; else cp -R $artifact {path}; fi
         done"
    )
}
