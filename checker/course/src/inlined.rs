//! Reads a solution or another design as one text, with a `mod` block for each of its files.
//!
//! Patches, mutants and scratch packages all work on that text, so they do not depend on how a
//! design is divided into files, or on which milestone stores a module. A single file is unchanged.

use std::ops::Range;
use std::path::Path;

use crate::diagnostics::problem::{Code, Problem};
use crate::diagnostics::source::{Source, TEXT_LIMIT};
use crate::model::Exercise;
use crate::rust_source::lexer::{Kind, tokens};
use crate::rust_source::markers::{self, Earlier};
use crate::rust_source::modules::{Module, candidates, declared};

const INDENT: &str = "    ";

/// A design as one text.
#[derive(Debug)]
pub struct Inlined {
    /// The text, under the name of the root file.
    pub source: Source,
    /// The root file, as it is stored.
    pub root: Source,
    /// The other files, each before those of its submodules.
    pub modules: Vec<ModuleFile>,
    /// One for each line of `source`.
    locations: Vec<Location>,
}

/// The file of a module that was inlined.
#[derive(Debug)]
pub struct ModuleFile {
    /// The module's name.
    pub name: String,
    /// The file, as it is stored.
    pub source: Source,
    /// The file that declares it.
    pub parent: String,
    /// The indices of the declaration's lines there, including its attributes.
    pub declaration: Range<usize>,
}

impl ModuleFile {
    /// Gives its declaration this `#[path]`, among the lines of its parent. Their indices stay.
    pub fn set_path(&self, lines: &mut [String], path: &str) {
        let Some((item, attributes)) = lines[self.declaration.clone()].split_last_mut() else {
            return;
        };
        for old_path in attributes.iter_mut().filter(|line| is_path(line)) {
            old_path.clear();
        }
        item.insert_str(0, &format!("#[path = \"{path}\"]\n"));
    }

    /// Whether its declaration has a `#[path]`, among the lines of its parent.
    pub fn has_path(&self, lines: &[String]) -> bool {
        lines[self.declaration.clone()]
            .iter()
            .any(|line| is_path(line))
    }
}

fn is_path(attribute: &str) -> bool {
    attribute.starts_with("#[path")
}

/// Where a line is stored.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Location {
    /// The file, relative to the course's folder.
    pub file: String,
    /// The line, counted from one.
    pub line: usize,
    /// By how many columns inlining has indented it.
    pub indent: usize,
}

/// Reads a file by its path in the course.
pub type ReadFile<'a> = &'a dyn Fn(&str) -> Result<Source, Problem>;

impl Inlined {
    /// Reads the design of `exercise` whose root is `file`, which is absolute or relative to the
    /// course's folder.
    ///
    /// # Errors
    /// If a file cannot be read. A missing module stays a declaration, for the compiler to report.
    pub fn read(exercise: &Exercise, file: &Path) -> Result<Inlined, Problem> {
        Inlined::read_with(exercise, file, &|name| read_from_disk(exercise, name))
    }

    /// Reads the annotated solution.
    ///
    /// # Errors
    /// Like [`Inlined::read`].
    pub fn solution(exercise: &Exercise) -> Result<Inlined, Problem> {
        Inlined::read(exercise, &exercise.solution_file())
    }

    /// Like [`Inlined::read`], for files that are somewhere else, such as in a commit.
    ///
    /// # Errors
    /// Those of `read`, except [`Code::FileMissing`] for a module.
    pub fn read_with(exercise: &Exercise, file: &Path, read: ReadFile) -> Result<Inlined, Problem> {
        let root = read(&exercise.relative(course_folder(exercise), file))?;
        let mut inliner = Inliner {
            read,
            given: given_modules(exercise),
            ancestors: Vec::new(),
            modules: Vec::new(),
        };
        let lines = inliner.inline(&root, true)?;

        let text = String::from_iter(lines.iter().map(|line| line.text.as_str()));
        Ok(Inlined {
            source: Source::new(&root.name, &text),
            root,
            modules: inliner.modules,
            locations: lines.into_iter().map(|line| line.location).collect(),
        })
    }

    /// All its files, starting with the root.
    pub fn files(&self) -> impl Iterator<Item = &Source> {
        let modules = self.modules.iter().map(|module| &module.source);
        [&self.root].into_iter().chain(modules)
    }

    /// Where this line of the text, counted from one, is stored.
    pub fn locate(&self, line: usize) -> Option<&Location> {
        self.locations.get(line.checked_sub(1)?)
    }
}

#[derive(Clone)]
struct Line {
    /// With its line break.
    text: String,
    location: Location,
    /// Whether it begins inside a string literal, which indenting would change.
    is_in_string: bool,
}

struct Inliner<'a> {
    read: ReadFile<'a>,
    /// The top-level modules that stay declarations.
    given: Vec<String>,
    /// The files that are being inlined, so that a cycle of `#[path]`s ends.
    ancestors: Vec<String>,
    modules: Vec<ModuleFile>,
}

impl Inliner<'_> {
    /// `owns_folder` says that the file's modules are beside it, whatever its name is.
    fn inline(&mut self, file: &Source, owns_folder: bool) -> Result<Vec<Line>, Problem> {
        self.ancestors.push(file.name.to_string());
        let (mut result, mut end) = (Vec::new(), 0);

        // Each chunk is one line, with the attributes and comments above it.
        let is_prefix = |line: &Line| line.text.starts_with("#[") || line.text.starts_with("//");
        for chunk in lines_of(file).split_inclusive(|line| !is_prefix(line)) {
            let declaration = end..end + chunk.len();
            end = declaration.end;

            if let Some(module) = declared_by(chunk)
                && let Some(source) = self.file_of(&module, &file.name, owns_folder)?
            {
                self.modules.push(ModuleFile {
                    name: module.name,
                    source: source.clone(),
                    parent: file.name.to_string(),
                    declaration,
                });
                let body = self.inline(&source, module.path.is_some())?;
                result.extend(block(chunk, body));
            } else {
                result.extend_from_slice(chunk);
            }
        }

        self.ancestors.pop();
        Ok(result)
    }

    /// The file of a module, if it is part of the design.
    fn file_of(
        &self,
        module: &Module,
        parent: &str,
        owns_folder: bool,
    ) -> Result<Option<Source>, Problem> {
        if self.ancestors.len() == 1 && self.given.contains(&module.name) {
            return Ok(None);
        }

        let parent = match parent.rsplit_once('/') {
            Some((folder, _)) if owns_folder => &format!("{folder}/mod.rs"),
            _ => parent,
        };
        for name in candidates(parent, module).into_iter().flatten() {
            if !name.starts_with("solutions/") || self.ancestors.contains(&name) {
                continue;
            }
            match (self.read)(&name) {
                Err(problem) if problem.code == Code::FileMissing => {}
                found => return found.map(Some),
            }
        }
        Ok(None)
    }
}

fn lines_of(file: &Source) -> Vec<Line> {
    let strings = Vec::from_iter(tokens(&file.text).filter(|token| token.kind == Kind::Text));
    let (mut lines, mut start) = (Vec::new(), 0);
    for text in file.text.split_inclusive('\n') {
        lines.push(Line {
            text: text.to_owned(),
            location: Location {
                file: file.name.to_string(),
                line: lines.len() + 1,
                indent: 0,
            },
            is_in_string: strings.iter().any(|string| string.span.contains(&start)),
        });
        start += text.len();
    }
    lines
}

/// The module that the last of these lines declares, unless it is inside a block or a string.
fn declared_by(chunk: &[Line]) -> Option<Module> {
    let last = chunk.last()?;
    let is_top_level = !last.is_in_string && !last.text.starts_with(char::is_whitespace);
    if !is_top_level || declared(&last.text).is_empty() {
        return None;
    }
    let text = String::from_iter(chunk.iter().map(|line| line.text.as_str()));
    declared(&text).pop()
}

/// The `mod` block that replaces a declaration. The file's documentation goes above it.
fn block(declaration: &[Line], body: Vec<Line>) -> Vec<Line> {
    let Some((item, prefix)) = declaration.split_last() else {
        return body;
    };
    let in_place_of_item = |text: String| Line {
        text,
        ..item.clone()
    };
    let mut body = body.into_iter().peekable();

    // A comment above the declaration may be a marker, whose region must include the whole block.
    let comments = prefix.iter().take_while(|line| line.text.starts_with("//"));
    let mut lines = Vec::from_iter(comments.cloned());
    let attributes = prefix[lines.len()..].iter();
    while let Some(mut line) = body.next_if(|line| line.text.starts_with("//!")) {
        line.text = line.text.replacen("//!", "///", 1);
        lines.push(line);
    }
    body.next_if(|line| line.text.trim().is_empty());
    let attributes = attributes.filter(|line| !is_path(&line.text));
    lines.extend(attributes.cloned());

    lines.push(in_place_of_item(item.text.replacen(';', " {", 1)));
    for mut line in body {
        if !line.is_in_string && !line.text.trim().is_empty() {
            line.text.insert_str(0, INDENT);
            line.location.indent += INDENT.len();
        }
        lines.push(line);
    }
    lines.push(in_place_of_item("}".to_owned()));

    for line in lines.iter_mut().filter(|line| !line.text.ends_with('\n')) {
        line.text.push('\n');
    }
    lines
}

/// The modules that the stub declares. The exercise has their files, even if a design has copies.
fn given_modules(exercise: &Exercise) -> Vec<String> {
    let name = |path: &Path| exercise.relative(course_folder(exercise), path);
    let stub = if let Some(service) = exercise.given_file() {
        let service = read_from_disk(exercise, &name(&service)).ok();
        service.map(|service| markers::given(&service))
    } else {
        let annotated = name(&exercise.learner_file()).replacen("exercises", "solutions", 1);
        let annotated = read_from_disk(exercise, &annotated).ok();
        annotated.and_then(|solution| markers::stub(&solution, Some(Earlier::Kept)).ok())
    };

    let modules = declared(&stub.unwrap_or_default()).into_iter();
    let names = modules.map(|module| module.name);
    names.chain(["api".to_owned()]).collect()
}

fn read_from_disk(exercise: &Exercise, name: &str) -> Result<Source, Problem> {
    Source::read(&course_folder(exercise).join(name), name, TEXT_LIMIT)
}

fn course_folder(exercise: &Exercise) -> &Path {
    let folder = exercise.solution.ancestors().nth(3);
    folder.unwrap_or(Path::new(""))
}
