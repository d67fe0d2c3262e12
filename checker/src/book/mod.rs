//! Builds the book, serves it on loopback, and opens its pages.

mod build;
pub(crate) mod mdbook;
mod neighbors;
pub(crate) mod page_names;
mod preprocessor;
mod server;
mod site;
mod text;

pub(crate) use neighbors::Neighbors;
pub use preprocessor::preprocess_if_asked;
pub(crate) use text::{LoadedPage, TextPage};

use std::env;
use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};

use course::book::sidebar::html_file;
use course::error::{Error, Result};
use course::model::{Chapter, Course, Exercise};

use crate::opener::{self, Opened};
use server::Place;

/// Where the book is built. `mdbook serve` has another folder, because its pages ask its own server when to reload.
const FOLDER: &str = "target/book/served";

/// Opens the page of `exercise` in a browser, and returns what to tell the reader. The first call builds the book and starts
/// a server that ends with this process. It may print and ask, so the terminal must not be in raw mode.
///
/// # Errors
/// If the book cannot be built or served.
pub fn show(course: &Course, exercise: &Exercise, anchor: Option<&str>) -> Result<String> {
    Ok(Book::serve(course, None)?.visit_at(Page::Exercise(exercise), anchor, true))
}

/// A page to open.
#[derive(Clone, Copy, Debug)]
pub enum Page<'c> {
    /// The book's first page.
    Front,
    /// The first page of a chapter.
    Chapter(&'c Chapter),
    /// The page of an exercise.
    Exercise(&'c Exercise),
}

/// A book that is up to date, and is being served.
#[derive(Debug)]
pub struct Book {
    html: PathBuf,
    port: u16,
    /// Whether this process serves it. If not, another checker in the same course does.
    pub is_ours: bool,
}

impl Book {
    /// Builds the book if it is stale, and serves it unless it is being served already, on `port` if one is given.
    ///
    /// # Errors
    /// If the course has no book, if the book cannot be built, or if the port cannot be opened.
    pub fn serve(course: &Course, port: Option<u16>) -> Result<Book> {
        let root = &course.root;
        if !root.join("book/book.toml").is_file() {
            return Err(Error::Usage(NO_BOOK.to_owned()));
        }
        let folder = root.join(FOLDER);
        fs::create_dir_all(&folder).map_err(cannot_write)?;
        let _turn = build::wait_for_turn(&folder)?;
        // First the port: a reader should not wait for the build only to learn that it is in use.
        let place = Place::find(&folder, port)?;
        let html = build::refresh(root, &folder)?;
        let is_ours = !matches!(place, Place::Theirs(_));
        let port = place.serve(root, &html)?;
        Ok(Book {
            html,
            port,
            is_ours,
        })
    }

    /// Opens `page` in a browser if `opens` is set. Returns what to tell the reader; the last line is the address.
    pub fn visit(&self, page: Page, opens: bool) -> String {
        self.visit_at(page, None, opens)
    }

    fn visit_at(&self, page: Page, anchor: Option<&str>, opens: bool) -> String {
        let (file, remark) = match self.file(page) {
            Ok(file) => (file, String::new()),
            Err(id) => {
                let remark = format!("`{id}` has no page, so this is the start of the book.\n");
                (String::new(), remark)
            }
        };
        let port = self.port;
        let mut url = format!("http://127.0.0.1:{port}/{}", site::encode(&file));
        if let Some(anchor) = anchor {
            url += &format!("#{}", site::encode(anchor));
        }
        let lead = match opens.then(|| opener::open(Path::new(&url))) {
            None => "Open this page in a browser:".to_owned(),
            Some(Opened::Yes) => "Opened this page in your browser:".to_owned(),
            Some(Opened::NoDisplay) if env::var_os("SSH_CONNECTION").is_some() => {
                format!("Connect with `ssh -L {port}:127.0.0.1:{port}`, then open this page:")
            }
            Some(Opened::NoDisplay) => {
                "No display found. Open this page in a browser on this machine:".to_owned()
            }
            Some(Opened::No(why)) => {
                format!("Could not start a browser ({why}).\nOpen this page yourself:")
            }
        };
        format!("{remark}{lead}\n{url}")
    }

    /// The HTML file of a page, or the id of the exercise or chapter that has none.
    fn file<'c>(&self, page: Page<'c>) -> Result<String, &'c str> {
        let of = |exercise: &Exercise| Some(html_file(exercise.page.as_ref()?.to_str()?));
        let is_built = |file: &String| self.html.join(file).is_file();
        match page {
            Page::Front => Ok(String::new()),
            Page::Exercise(exercise) => of(exercise).filter(is_built).ok_or(&exercise.id),
            Page::Chapter(chapter) => {
                let index = [format!("{}/index.html", chapter.id)].into_iter();
                let mut files = index.chain(chapter.exercises.iter().filter_map(of));
                files.find(is_built).ok_or(&chapter.id)
            }
        }
    }
}

/// Opens a file that exists only to be locked.
fn lock_file(path: &Path) -> Result<File> {
    let file = File::options()
        .create(true)
        .append(true)
        .read(true)
        .open(path);
    file.map_err(cannot_write)
}

fn cannot_write(error: io::Error) -> Error {
    let advice = "Check that you can write to the folder and that the disk is not full.";
    Error::system(format!("write to `{FOLDER}`"), error, advice)
}

const NO_BOOK: &str = "\
this course has no book: `book/book.toml` does not exist
Each exercise states its task in its `src/api.rs` and `src/lib.rs`.";
