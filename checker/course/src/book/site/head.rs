//! The description and preview image of each page. They belong in its `<head>`, because crawlers
//! run no scripts.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

use serde_json::Value;

use super::{Page, description, is_standalone, partial, setting};
use crate::book::sidebar::html_file;

/// How the template of release 0.1.4 inserts the elements. An instructor may have an edited copy.
const UNESCAPED_TITLE: &str = "{{{ title }}}";

/// The settings that all heads share.
pub(super) struct Heads<'c> {
    /// The folder of the pages.
    folder: PathBuf,
    book_title: &'c str,
    /// Where the book is published, without a slash at the end.
    address: Option<&'c str>,
    /// Whether the template has [`UNESCAPED_TITLE`].
    are_in_title: bool,
}

/// What fills the heads. One of the two fields is empty.
#[derive(Default)]
pub(super) struct Elements {
    /// The text for `head.hbs`.
    pub sections: String,
    /// A `{{#title …}}` with all elements for the end of each page, by the page's path.
    pub directives: BTreeMap<String, String>,
}

impl<'c> Heads<'c> {
    pub fn new(context: &'c Value) -> Heads<'c> {
        let setting = |pointer| setting(context, pointer);
        let book = Path::new(setting("/root").unwrap_or("."));
        let theme = book.join(setting("/config/output/html/theme").unwrap_or("theme"));
        let template = fs::read_to_string(theme.join("index.hbs")).unwrap_or_default();

        let address = setting("/config/output/html/site-url").filter(|it| it.contains("://"));
        Heads {
            folder: book.join(setting("/config/book/src").unwrap_or("src")),
            book_title: setting("/config/book/title").unwrap_or("Faultline"),
            address: address.map(|it| it.trim_end_matches('/')),
            are_in_title: template.contains(UNESCAPED_TITLE),
        }
    }

    /// The elements of all pages, in the form that the book's template takes.
    pub fn of(&self, pages: &[Page]) -> Elements {
        let openings = Vec::from_iter(pages.iter().map(|page| description::of_page(page.text)));
        let mut uses = BTreeMap::<&str, usize>::new();
        for opening in openings.iter().flatten() {
            *uses.entry(opening).or_default() += 1;
        }

        let mut all = Elements::default();
        for (number, (page, opening)) in pages.iter().zip(&openings).enumerate() {
            let description = match opening.as_deref() {
                Some(opening) if uses[opening] == 1 => opening.to_owned(),
                Some(opening) => format!("{}. {opening}", full_name(page)),
                None => format!("{}. A page of {}.", full_name(page), self.book_title),
            };
            let elements = self.elements(page, &description);

            if self.are_in_title {
                all.directives
                    .insert(page.path.clone(), self.directive(page, &elements));
            } else {
                all.sections += &partial::section(page.native_path, number == 0, &elements);
            }
        }
        all
    }

    fn directive(&self, page: &Page, elements: &str) -> String {
        let default_title = format!("{} - {}", page.name, self.book_title);
        let title = escaped(own_title(page.text).unwrap_or(&default_title));
        format!("\n\n{{{{#title <title>{title}</title>{elements}}}}}\n")
    }

    fn elements(&self, page: &Page, description: &str) -> String {
        let mut html = String::new();
        let mut meta = |key: &str, content: &str| {
            let kind = if key.starts_with("og:") {
                "property"
            } else {
                "name"
            };
            html += &format!("<meta {kind}=\"{key}\" content=\"{}\">", escaped(content));
        };
        meta("description", description);
        meta("og:type", "website");
        meta("og:site_name", self.book_title);
        meta("og:title", own_title(page.text).unwrap_or(page.name));
        meta("og:description", description);
        // There is no `og:url`: a site that links to it would drop the settings from a shared address.
        if let Some(image) = self.preview(page) {
            meta("og:image", &self.link(page, &image));
            meta("twitter:card", "summary_large_image");
        }
        if is_standalone(page.text) {
            // The styles can then hide the sidebar before the page is first drawn.
            meta("faultline-layout", "standalone");
        }
        html
    }

    /// The path of the page's own image, or else that of the nearest `index` page.
    fn preview(&self, page: &Page) -> Option<String> {
        let file = html_file(&page.path);
        let (folder, name) = file.split_at(file.rfind('/').map_or(0, |slash| slash + 1));
        let own = format!("{folder}previews/{}.png", name.trim_end_matches(".html"));

        let folders = folder.rmatch_indices('/').map(|(at, _)| &folder[..=at]);
        let shared = folders
            .chain([""])
            .map(|it| format!("{it}previews/index.png"));
        let mut candidates = std::iter::once(own).chain(shared);
        candidates.find(|image| self.folder.join(image).is_file())
    }

    /// The address of a file of the book: absolute if the book's own is known, or else relative to the page.
    fn link(&self, page: &Page, file: &str) -> String {
        let mut link = match self.address {
            Some(address) => format!("{address}/"),
            None => "../".repeat(page.path.matches('/').count()),
        };
        for byte in file.bytes() {
            if byte.is_ascii_alphanumeric() || b"/-_.".contains(&byte) {
                link.push(char::from(byte));
            } else {
                link += &format!("%{byte:02X}");
            }
        }
        link
    }
}

fn full_name(page: &Page) -> String {
    match page.parent {
        Some(parent) => format!("{parent}: {}", page.name),
        None => page.name.to_owned(),
    }
}

/// The text of the page's own `{{#title …}}`.
fn own_title(text: &str) -> Option<&str> {
    const DIRECTIVE: &str = "{{#title ";
    // Without optimizations, `contains` is much faster than a search for the position.
    if !text.contains(DIRECTIVE) {
        return None;
    }
    let (before, rest) = text.split_once(DIRECTIVE)?;
    let (title, _) = rest.split_once("}}")?;
    (!before.ends_with('\\')).then_some(title.trim())
}

/// A brace would end the directive.
fn escaped(text: &str) -> String {
    story::escape::html(text).replace('}', "&#125;")
}
