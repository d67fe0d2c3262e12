//! Release 0.1.4 had its own page template, which an instructor may have edited.

use crate::folder::{Copy, copies};
use crate::updater::Updater;

const RELEASE: &str = "4ebeeb5";
const TEMPLATE: &str = "book/theme/index.hbs";

#[test]
#[ignore = "needs git and the project's history"]
fn an_unedited_template_is_removed() {
    for copy in [Copy::Clone, Copy::Zip] {
        let (_scratch, upstream, instructor) = copies(RELEASE, copy);
        assert!(instructor.has(TEMPLATE));

        let (code, text) = instructor.update(&upstream, Updater::Today);
        assert_eq!(code, 0, "{text}");
        assert!(!instructor.has(TEMPLATE), "{copy:?}");
    }
}

#[test]
#[ignore = "needs git, the project's history and mdBook"]
fn an_edited_template_is_kept_and_still_builds() {
    for copy in [Copy::Clone, Copy::Zip] {
        let (_scratch, upstream, instructor) = copies(RELEASE, copy);
        instructor.replace(TEMPLATE, "</main>", "</main><footer>CS 451</footer>");
        instructor.commit();
        let edited = instructor.read(TEMPLATE);

        let (code, text) = instructor.update(&upstream, Updater::Today);
        assert_eq!(code, 0, "{text}");
        assert_eq!(instructor.read(TEMPLATE), edited, "{copy:?}");

        instructor.write("book/src/SUMMARY.md", "[Gallery](gallery.md)\n");
        instructor.build_book();
        let page = instructor.read("target/book/html/gallery.html");
        for part in ["<footer>CS 451", "og:image"] {
            assert_eq!(page.matches(part).count(), 1, "{copy:?}: {part}");
        }
    }
}
