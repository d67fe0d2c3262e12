//! Random terms of a reader: whatever they do, `update` loses nothing that they wrote, and never takes an older course.
//!
//! `FAULTLINE_TERMS=N` plays N terms with each kind of copy.

#![cfg(unix)]

mod updating;

use std::collections::BTreeSet;
use std::{env, fs};

use updating::{Folder, World, code, file, kill_before, told};

const STEPS: usize = 30;
const PAGE: &str = "book/page.md";
/// Every line that the reader writes starts like this, and is unique.
const MINE: &str = "// mine ";

#[derive(Clone, Copy, Debug, PartialEq)]
enum Layout {
    Clone,
    Fork,
    Template,
    Zip,
}

struct Term {
    world: World,
    computers: Vec<Folder>,
    version: usize,
    lines: usize,
    state: u64,
    /// What has happened, for the message of a failure.
    log: Vec<String>,
}

impl Drop for Term {
    fn drop(&mut self) {
        if std::thread::panicking() {
            eprintln!("{}", self.log.join("\n"));
        }
    }
}

fn own_lines(text: &str) -> BTreeSet<String> {
    let lines = text.lines().filter(|line| line.starts_with(MINE));
    lines.map(str::to_owned).collect()
}

fn version(reader: &Folder) -> usize {
    reader.read("version").parse().unwrap()
}

impl Term {
    fn new(layout: Layout, seed: u64) -> Term {
        let mut term = Term {
            world: World::new(),
            computers: Vec::new(),
            version: 0,
            lines: 0,
            state: seed * 4 + layout as u64,
            log: vec![format!("{layout:?}, seed {seed}")],
        };
        term.world.course.write(PAGE, "A page.\n");
        term.world.course.init();
        term.release();
        let world = &term.world;
        term.computers = match layout {
            Layout::Clone => vec![world.clone("a")],
            Layout::Fork => vec![world.fork("a"), world.second_computer("b")],
            Layout::Template => vec![world.template("a"), world.second_computer("b")],
            Layout::Zip => vec![world.archive("a")],
        };
        term
    }

    /// A random number below `limit`.
    fn below(&mut self, limit: usize) -> usize {
        self.state = self.state.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mixed = (self.state ^ self.state >> 30).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        (mixed >> 33) as usize % limit
    }

    /// Publishes a version, and keeps a zip and a mirror of it.
    fn release(&mut self) {
        self.version += 1;
        let (number, changes) = (self.version, self.below(16));
        let course = &self.world.course;
        course.write("version", &number.to_string());
        course.exercise(&format!("week{number}"), "first");
        if changes & 1 > 0 {
            course.exercise("one", &format!("version {number}"));
        }
        if changes & 2 > 0 {
            course.write(PAGE, &format!("Version {number}.\n"));
        }
        if changes & 4 > 0 {
            course.append(&file("two", "src/api.rs"), "//! Stricter.\n");
        }
        if changes & 8 > 0 && number > 1 {
            course.remove(&file(&format!("week{}", number - 1), ""));
        }
        let mut ids: Vec<String> = fs::read_dir(course.0.join("exercises/basics"))
            .unwrap()
            .map(|entry| entry.unwrap().file_name().into_string().unwrap())
            .collect();
        ids.sort();
        course.list(&Vec::from_iter(ids.iter().map(String::as_str)));
        course.commit();
        self.world.archive(&format!("zip{number}"));
        self.world.clone(&format!("mirror{number}"));
        self.log.push(format!("release {number}: {changes:04b}"));
    }

    fn write(&mut self, computer: usize) {
        self.lines += 1;
        let line = format!("{MINE}{}\n", self.lines);
        let week = format!("week{}", version(&self.computers[computer]));
        let own = format!("own{}", self.lines);
        let names = [
            code("one"),
            code(&week),
            file("two", "src/extra.rs"),
            PAGE.to_owned(),
            format!("notes/{own}.md"),
            format!("checker/tests/{own}.rs"),
            file(&own, "src/api.rs"),
        ];
        let name = &names[self.below(names.len())];
        let reader = &self.computers[computer];
        if *name == file(&own, "src/api.rs") {
            reader.exercise(&own, "own");
        }
        if reader.has(name) {
            reader.append(name, &line);
        } else {
            reader.write(name, &line);
        }
        self.log.push(format!("{computer}: write {name}"));
    }

    fn git(&mut self, computer: usize, command: &str) {
        let reader = &self.computers[computer];
        let has_own_remote = self.computers.len() > 1;
        if !reader.has(".git") {
            return;
        }
        reader.git(&["add", "-A"]);
        reader.try_git(&["commit", "-qm", "Work"]);
        if has_own_remote && command != "commit" {
            if reader.try_git(&["pull", "--no-rebase", "--no-edit"]).0 != 0 {
                reader.git(&["merge", "--abort"]);
            } else if command == "push" {
                reader.git(&["push", "-q"]);
            }
        }
        self.log.push(format!("{computer}: {command}"));
    }

    /// Runs `update` from a random source, perhaps killing it once, and checks its promises.
    fn update(&mut self, computer: usize) {
        let number = [self.version, 1 + self.below(self.version)][self.below(2)];
        let from = match self.below(5) {
            0 => Some((self.world.course.url(), self.version)),
            1 => Some((format!("../zip{number}"), number)),
            2 => Some((self.world.at(&format!("mirror{number}")).url(), number)),
            _ => None,
        };
        let arguments = Vec::from_iter(from.iter().flat_map(|(from, _)| ["--from", from]));
        let (is_killed, step) = (self.below(4) == 0, self.below(8));
        let reader = &self.computers[computer];
        let (files, had) = (reader.files(), version(reader));
        let committed = || {
            own_lines(
                &reader
                    .try_git(&["grep", "-h", MINE, "HEAD", "--", ":!book", ":!*/week*"])
                    .1,
            )
        };
        let (was_committed, head) = (committed(), reader.try_git(&["rev-parse", "HEAD"]));
        let was_killed = is_killed && kill_before(step, reader, &arguments);
        let (exit, text) = told(&mut reader.updater(&arguments));
        let entry = format!("{computer}: update {arguments:?}, killed: {was_killed}\n{text}");
        self.log.push(entry);

        let now = reader.files();
        let kept = own_lines(&Vec::from_iter(now.values().cloned()).join("\n"));
        for (name, text) in &files {
            assert!(own_lines(text).is_subset(&kept), "{name} is lost");
            let may_move = name == PAGE || name.contains("/week");
            if name.contains("/own") || !may_move && !own_lines(text).is_empty() {
                assert_eq!(now.get(name), Some(text), "{name} has changed");
            }
        }
        assert!(version(reader) >= had, "the course went backward");
        assert!(was_committed.is_subset(&committed()), "git has lost work");
        let record = now.get(".faultline/course.json");
        assert!(record.is_none_or(|it| !it.contains("/own")), "{record:?}");
        // A reader's own exercise is not listed, which an update that brings nothing has to report.
        let loads = course::read(&reader.0).is_ok();
        assert!(loads || !text.contains("is updated") && !text.contains("up to date"));
        let exit = if exit == 4 && !loads { 0 } else { exit };
        match (exit, from) {
            (0, Some((_, offered))) => assert_eq!(version(reader), had.max(offered)),
            (0, None) => {}
            (2, from) => {
                assert!(from.is_none_or(|(_, offered)| offered < had));
                assert!(was_killed || now == files, "a refusal has changed files");
            }
            _ => panic!("exit code {exit}"),
        }
        let is_new = reader.try_git(&["rev-parse", "HEAD"]) != head;
        if is_new && reader.try_git(&["rev-parse", "--verify", "HEAD^2"]).0 == 0 {
            let merged = reader.git(&["merge-tree", "--write-tree", "HEAD^1", "HEAD^2"]);
            assert_eq!(merged, reader.git(&["rev-parse", "HEAD^{tree}"]));
        }
    }
}

fn play(layout: Layout) {
    let terms = env::var("FAULTLINE_TERMS").map_or(2, |it| it.parse().unwrap());
    for seed in 0..terms {
        let mut term = Term::new(layout, seed);
        for _ in 0..STEPS {
            let computer = term.below(term.computers.len());
            match term.below(12) {
                0..3 => term.write(computer),
                3 => term.git(computer, "commit"),
                4 | 5 => term.git(computer, "push"),
                6 => term.git(computer, "pull"),
                7 | 8 => term.release(),
                _ => term.update(computer),
            }
        }
    }
}

#[test]
#[ignore = "needs git"]
fn in_a_clone() {
    play(Layout::Clone);
}

#[test]
#[ignore = "needs git"]
fn in_a_fork_on_two_computers() {
    play(Layout::Fork);
}

#[test]
#[ignore = "needs git"]
fn in_a_template_repository_on_two_computers() {
    play(Layout::Template);
}

#[test]
#[ignore = "needs git"]
fn in_a_zip() {
    play(Layout::Zip);
}
