//! Routes, and the map that the book draws of a course.

use course::book::links::{self, read_pages};
use course::book::outline::Outline;
use course::book::{contents, guides};
use course::diagnostics::source::Source;
use course::error::render_all;
use pages::expand::Expansion;
use pages::preprocess;
use serde_json::{Value, json};
use testkit::{Course, root};

fn route(id: &str, exercises: &str) -> String {
    format!(
        "\n[[route]]\nid = \"{id}\"\ntitle = \"The {id} way\"\nsummary = \"For you.\"\n{exercises}\n"
    )
}

fn add(course: &Course, routes: &[String]) {
    course.write("course.toml", course.read("course.toml") + &routes.concat());
}

#[test]
fn a_route_has_what_it_lists_and_what_that_continues_in_the_order_of_the_course() {
    let course = Course::in_parts();
    add(
        &course,
        &[
            route("last", "exercises = [\"tripling\"]"),
            route("backward", "exercises = [\"doubts\", \"doubling\"]"),
            route("whole", ""),
        ],
    );
    let routes = course::read(&course.path("")).unwrap().routes;
    let routes: Vec<String> = routes.iter().map(|it| it.exercises.join(" ")).collect();
    assert_eq!(
        routes,
        [
            "doubling tripling",
            "doubling doubts",
            "doubling doubts tripling"
        ]
    );
}

#[test]
fn every_mistake_in_a_route_is_told_with_its_remedy() {
    let course = Course::new();
    add(
        &course,
        &[
            route("all", ""),
            route("Short", "exercises = []"),
            route(
                "twice",
                "exercises = [\"doublign\", \"basics\", \"doubts\", \"doubts\"]",
            ),
            route("twice", "exercises = \"doubts\""),
            "\n[[route]]\nid = \"bare\"\nexercise = []\n".to_owned(),
        ],
    );
    let told = course::read(&course.path("")).unwrap_err();
    insta::assert_snapshot!("route-errors", told.to_string());
}

#[test]
fn a_route_is_not_blamed_for_a_malformed_chapter() {
    let course = Course::new();
    add(&course, &[route("short", "exercises = [\"doubts\"]")]);
    course.replace("course.toml", "title = \"Basics\"\n", "");
    let told = course::read(&course.path("")).unwrap_err().to_string();
    assert!(
        told.contains("`title`") && !told.contains("no chapter has"),
        "{told}"
    );
}

const SUMMARY: &str = "\
[Map](map.md)
- [Basics](basics/index.md)
  - [Why](basics/why.md)
  - [How | when](basics/how.md)
  - [Doubling](basics/doubling.md)
  - [Doubts](basics/doubts.md)
- [Tripling](beyond/tripling.md)
";

/// The small course with a book. Its exercises take 10, 20 and 100 minutes, and its pages 10, 20, 40 and 5.
fn course() -> Course {
    let course = Course::new();
    add(
        &course,
        &[
            route("short", "exercises = [\"doubling\", \"doubts\"]"),
            route("whole", ""),
        ],
    );
    for (exercise, minutes) in [
        ("basics/doubling", 10),
        ("basics/doubts", 20),
        ("beyond/tripling", 100),
    ] {
        let file = format!("exercises/{exercise}/exercise.toml");
        let text = course.read(&file);
        let rest = text.split_inclusive('\n');
        let rest: String = rest
            .filter(|line| !line.starts_with("minutes") && !line.starts_with("page"))
            .collect();
        course.write(
            &file,
            format!("minutes = {minutes}\npage = \"{exercise}.md\"\n{rest}"),
        );
    }
    for (page, text) in [
        ("SUMMARY", SUMMARY),
        ("map", "Not in a chapter. **99 minutes.**"),
        ("basics/index", &"word ".repeat(500)),
        ("basics/why", "Reasons. **20\r\nminutes.**"),
        ("basics/how", "**40 minutes.**"),
        (
            "basics/doubling",
            "**Prerequisites.** [Why](why.md).\n\nNot [how](how.md).\n\n## A\n\n**7 minutes.**",
        ),
        (
            "basics/doubts",
            "*5 minutes to read.* [A](why.md), [b](doubling.md#a), [later](../beyond/tripling.md).",
        ),
        (
            "beyond/tripling",
            "**Prerequisites.** [How](../basics/how.md), [that](../basics/doubling.md).",
        ),
    ] {
        course.write(&format!("book/src/{page}.md"), text);
    }
    course
}

fn expand(course: &Course, text: &str) -> String {
    let page = Source::new("book/src/basics/index.md", text);
    let expanded = Expansion::new(&course.path("")).page(&page);
    expanded.unwrap_or_else(|problems| render_all(&problems, false))
}

#[test]
fn the_figures_add_up_pages_and_exercises() {
    let text = "{{#map total}}\n\n{{#map hours}}\n\n{{#map routes}}\n\n{{#map exercises}}\n";
    insta::assert_snapshot!("figures", expand(&course(), text));
}

#[test]
fn a_route_counts_only_the_sections_that_are_read_when_it_breaks() {
    let course = course();
    let lesson = format!(
        "**40 minutes.**\n\n## Short\n\nA.\n\n## Long\n\n{}\n\n## Other\n\n{0}",
        "word ".repeat(500)
    );
    let page = "**Prerequisites.** None.\n\n**Read now.** [A](how.md#short).\n\n\
        Follow [this](../paths/easy-1.md) or [that](../paths/hard-1.md).";
    course
        .write("book/src/basics/how.md", lesson)
        .write("book/src/basics/doubling.md", page)
        .write(
            "book/src/paths/easy-1.md",
            "**Read now.** [A](../basics/how.md#long), [b](../basics/how.md#long).",
        )
        .write(
            "book/src/paths/hard-1.md",
            "**Read now.** [A](../basics/why.md).",
        );
    add(&course, &[route("tiny", "exercises = [\"doubling\"]")]);

    let outline = Outline::read(&course.path("")).unwrap();
    let tiny = outline.course.routes.last().unwrap();
    assert_eq!(outline.time_of_route(tiny).reading, 10);

    let map = expand(&course, "{{#map routes}}");
    let (_, table) = map.rsplit_once("--route tiny").unwrap();
    assert!(table.contains("| solve | when it breaks, read parts of | minutes |"));
    assert!(
        table.contains("how.md") && !table.contains("why.md"),
        "{table}"
    );
}

#[test]
fn the_drawing_has_a_line_for_each_prerequisite_and_a_dot_for_each_route() {
    let drawing = expand(&course(), "{{#map drawing}}");
    let lines = drawing
        .lines()
        .filter_map(|line| line.strip_prefix("<path ")?.split(" d=").next());
    assert_eq!(
        Vec::from_iter(lines),
        [
            "data-from=\"doubling\" data-to=\"doubts\"",
            "data-from=\"doubling\" data-to=\"tripling\""
        ]
    );
    let rows = drawing.lines().filter(|line| line.starts_with("<g "));
    assert_eq!(
        Vec::from_iter(rows.map(|row| row.matches("<title>").count())),
        [2, 2, 1]
    );
    assert!(!drawing.contains("\n\n"), "{drawing}");
}

#[test]
fn an_elective_is_marked_in_the_drawing_the_table_and_the_whole_route() {
    let course = course();
    course
        .write(
            "book/src/basics/doubts.md",
            "A.\r\n\r\n**Elective.** B.\r\n",
        )
        .write("book/src/basics/doubling.md", "Not an **Elective.**");
    for (part, mark) in [
        ("drawing", "<title>Elective"),
        ("exercises", "(elective)"),
        ("routes", "skip the electives"),
    ] {
        let text = expand(&course, &format!("{{{{#map {part}}}}}"));
        let marked = text.lines().filter(|line| line.contains(mark));
        let are_right = marked.map(|line| line.contains("doubts.md"));
        assert_eq!(Vec::from_iter(are_right), [true], "{text}");
    }
}

#[test]
fn nothing_in_this_course_builds_on_an_elective() {
    let outline = Outline::read(&root()).unwrap();
    let all = || outline.course.exercises();
    let needed: Vec<_> = all().flat_map(|it| outline.needs(it)).collect();
    for elective in all().filter(|it| outline.is_elective(it)) {
        let id = Some(&elective.id);
        assert!(needed.iter().all(|it| it.exercise.as_ref() != id), "{id:?}");
    }
}

#[test]
fn only_a_broken_course_file_breaks_the_map() {
    let course = course();
    course
        .write("exercises/basics/doubts/exercise.toml", "= nothing")
        .write("exercises/basics/doubling copy/Cargo.toml", "")
        .remove("exercises/beyond/tripling/src/api.rs");
    assert!(expand(&course, "{{#map total}}").starts_with("The whole course, 2 exercises"));
    course.write("course.toml", "= nothing");
    let text = "{{#map total}}\n\n{{#map}}\n\n{{#map route weekend}}\n";
    insta::assert_snapshot!("map-errors", expand(&course, text));
}

#[test]
fn the_routes_of_this_course_skip_no_prerequisite_and_the_weekend_fits_one() {
    let outline = Outline::read(&root()).unwrap();
    for route in &outline.course.routes {
        for exercise in outline.exercises(route) {
            for id in outline
                .needs(exercise)
                .iter()
                .filter_map(|page| page.exercise.as_ref())
            {
                assert!(
                    route.exercises.contains(id),
                    "`{}` has `{}` without `{id}`",
                    route.id,
                    exercise.id
                );
            }
        }
    }
    let weekend = outline.course.routes.iter().find(|it| it.id == "weekend");
    let time = outline.time_of_route(weekend.unwrap());
    assert!(time.total() <= 13 * 60, "{time:?}");
}

/// The small course, whose first chapter has an opener for `doubling`.
fn course_with_opener() -> Course {
    let course = course();
    course
        .write(
            "book/src/basics/index.md",
            "# Basics\n\nSee [this](doubts.md).\n\n<!-- enough for: removed, quick -->\r\n\n\
             **Exercise.** Solve [that](doubling.md).",
        )
        .write(
            "book/src/basics/doubts.md",
            "**Prerequisites.** [How](how.md).",
        );
    course
}

#[test]
fn a_route_reads_an_opener_before_its_lessons_or_in_their_place() {
    let course = course_with_opener();
    let exercises = "exercises = [\"doubling\", \"doubts\"]";
    add(&course, &[route("quick", exercises)]);

    let outline = Outline::read(&course.path("")).unwrap();
    let reading = |id: &str| {
        let route = outline.course.routes.iter().find(|it| it.id == id);
        let steps = outline.steps(route.unwrap()).into_iter();
        Vec::from_iter(steps.map(|(pages, _)| Vec::from_iter(pages.iter().map(|it| &*it.title))))
    };
    assert_eq!(
        reading("short"),
        [vec!["Basics", "Why"], vec!["How | when"]]
    );
    assert_eq!(reading("quick"), [["Basics"], ["How | when"]]);
}

#[test]
fn an_opener_links_to_the_next_opener_first() {
    let course = course_with_opener();
    let summary = SUMMARY.replace(
        "- [Tripling]",
        "- [Beyond](beyond/index.md)\n  - [Tripling]",
    );
    course
        .write("book/src/SUMMARY.md", summary)
        .write("book/src/beyond/index.md", "**Exercise.** None yet.");

    let mut links = next_links(&course);
    links.retain(|link| link.contains("index.md N"));
    assert_eq!(
        links,
        [
            "basics/index.md Next chapter: [Beyond](<../beyond/index.md>)",
            "basics/index.md Next in this chapter: [Why](<../basics/why.md>)",
            "beyond/index.md Next in this chapter: [Tripling](<../beyond/tripling.md>)",
        ]
    );
}

#[test]
fn only_a_lesson_that_states_no_time_shows_the_computed_one() {
    let course = course();
    let items = ["index", "why", "doubling"].map(|name| {
        json!({"Chapter": {"path": format!("basics/{name}.md"), "content": "# Title\n\nText."}})
    });
    let sent = json!([{"root": course.path("book")}, {"items": items}]);
    let book: Value = preprocess(&sent.to_string()).unwrap().parse().unwrap();

    let text = |index: usize| book["items"][index]["Chapter"]["content"].as_str().unwrap();
    let start = "# Title\n\n<div class=\"reading-time\">About 10 minutes</div>\n\n\nText.";
    assert!(text(0).starts_with(start), "{}", text(0));
    assert!(!text(1).contains("reading-time") && !text(2).contains("reading-time"));
}

#[test]
fn the_fundamentals_of_this_course_are_its_openers_and_the_weekend_has_them() {
    let outline = Outline::read(&root()).unwrap();
    let route = |id| outline.course.routes.iter().find(|it| it.id == id).unwrap();
    let reading = |id| {
        let steps = outline.steps(route(id)).into_iter();
        Vec::from_iter(steps.flat_map(|(pages, _)| pages).map(|page| &page.path))
    };

    let openers = Vec::from_iter(outline.openers().map(|page| &page.path));
    assert_eq!(openers.len(), 7);
    assert_eq!(reading("fundamentals"), openers);
    assert!(openers.iter().all(|it| reading("weekend").contains(it)));

    let mut exercises = route("fundamentals").exercises.iter();
    assert!(exercises.all(|id| route("weekend").exercises.contains(id)));
}

#[test]
#[ignore = "would also judge the lessons of instructors"]
fn each_lesson_of_this_course_has_a_link_from_its_opener_and_a_computed_time() {
    let outline = Outline::read(&root()).unwrap();
    let sources = read_pages(&root(), &mut Vec::new());
    let mut linked = Vec::new();
    for opener in outline.openers() {
        let links = links::of_page(&opener.path, &sources[&opener.path]);
        linked.extend(links.into_iter().map(|link| link.path));
    }

    for page in outline.pages.iter().filter(|page| page.exercise.is_none()) {
        let is_lesson = !page.is_opener() && !page.path.ends_with("/summary.md");
        assert!(!is_lesson || linked.contains(&page.path), "{}", page.path);
        assert!(!page.states_minutes, "{}", page.path);
    }
}

#[test]
fn every_chapter_of_this_course_ends_with_its_quiz() {
    let (outline, sources) = (
        Outline::read(&root()).unwrap(),
        read_pages(&root(), &mut Vec::new()),
    );
    // A chapter that an instructor has just added has no quiz yet.
    let has_quiz = |id: &&String| root().join(course::quiz::model::file(id)).exists();
    for id in outline
        .course
        .chapters
        .iter()
        .map(|it| &it.id)
        .filter(has_quiz)
    {
        let last = outline
            .pages
            .iter()
            .rfind(|page| page.path.starts_with(&format!("{id}/")));
        let text = &sources[&last.unwrap().path].text;
        assert!(text.contains(&format!("{{{{#quiz {id}}}}}")), "{id}");
    }
}

/// The links that a build adds to the ends of the pages, each after the path of its page.
fn next_links(course: &Course) -> Vec<String> {
    let pages = contents::read(&course.path(""));
    let items = pages
        .iter()
        .map(|page| json!({"Chapter": {"path": page.path, "content": ""}}));
    let sent = json!([{"root": course.path("book")}, {"items": Vec::from_iter(items)}]);
    let book: Value = preprocess(&sent.to_string()).unwrap().parse().unwrap();

    let mut links = Vec::new();
    for (index, page) in pages.iter().enumerate() {
        let text = book["items"][index]["Chapter"]["content"].as_str().unwrap();
        let found = text.lines().filter(|line| line.contains("](<"));
        links.extend(found.map(|link| format!("{} {link}", page.path)));
    }
    links
}

#[test]
fn each_page_links_to_the_next_in_the_book_and_on_each_route_that_differs() {
    let course = course();
    add(&course, &[route("tiny", "exercises = [\"doubling\"]")]);
    course.write(
        "book/src/SUMMARY.md",
        format!("{SUMMARY}\n[The end](closing.md)\n"),
    );
    assert_eq!(
        next_links(&course),
        [
            "basics/index.md Next: [Why](<../basics/why.md>)",
            "basics/why.md Next: [How | when](<../basics/how.md>)",
            "basics/why.md Next on the routes “The short way” and “The tiny way”: [Doubling](<../basics/doubling.md>)",
            "basics/how.md Next: [Doubling](<../basics/doubling.md>)",
            "basics/doubling.md Next: [Doubts](<../basics/doubts.md>)",
            "basics/doubling.md Next on the route “The tiny way”: [The end](<../closing.md>)",
            "basics/doubts.md Next: [Tripling](<../beyond/tripling.md>)",
            "basics/doubts.md Next on the route “The short way”: [The end](<../closing.md>)",
            "beyond/tripling.md Next: [The end](<../closing.md>)",
        ]
    );
}

#[test]
fn skipping_an_elective_skips_no_lesson() {
    let course = course();
    let lesson = "  - [Mine](basics/mine.md)\n";
    let summary = SUMMARY.replace("doubts.md)\n", &format!("doubts.md)\n{lesson}"));
    course
        .write("book/src/SUMMARY.md", summary)
        .write("book/src/basics/mine.md", "# Mine")
        .write("book/src/basics/doubts.md", "**Elective.** A.");

    let mut links = next_links(&course);
    links.retain(|link| link.starts_with("basics/doubling.md"));
    assert_eq!(
        links,
        [
            "basics/doubling.md Next, an elective: [Doubts](<../basics/doubts.md>)",
            "basics/doubling.md Or skip to: [Mine](<../basics/mine.md>)",
        ]
    );
}

#[test]
fn no_page_of_this_course_writes_its_own_next_link() {
    for (path, page) in read_pages(&root(), &mut Vec::new()) {
        for paragraph in page.text.replace("\r\n", "\n").split("\n\n") {
            let first_line = paragraph.lines().next().unwrap_or_default();
            let is_next = ["Next:", "Next, "].map(|start| first_line.starts_with(start));
            assert!(
                !(is_next.contains(&true) && first_line.contains(".md)")),
                "every build adds this link to `{path}`, so remove it: {first_line}"
            );
        }
    }
}

#[test]
fn the_pages_of_this_course_give_the_project_the_hours_of_the_map() {
    let outline = Outline::read(&root()).unwrap();
    let sources = read_pages(&root(), &mut Vec::new());
    let project = outline.course.routes.iter().find(|it| it.id == "project");
    let hours = (outline.time_of_route(project.unwrap()).total() + 30) / 60;
    for path in ["welcome.md", "database/index.md"] {
        let estimate = format!("about {hours} hours");
        assert!(sources[path].text.contains(&estimate), "{path}: {estimate}");
    }

    for guide in guides::read(&outline.course) {
        let page = &outline.page(guide.milestone).unwrap().path;
        let hours = f64::from(guide.milestone.minutes) / 60.0;
        let cells = format!("(../{page}) | {hours} |");
        assert!(
            sources["database/index.md"].text.contains(&cells),
            "{cells}"
        );
    }
}

#[test]
fn the_paths_of_this_course_belong_to_milestones_and_add_no_hours() {
    let outline = Outline::read(&root()).unwrap();
    let guides = guides::read(&outline.course);
    for (path, milestone) in [
        ("database/index.md", "database"),
        ("database/leader-2.md", "database-replicated"),
        ("database/quorums-7.md", "database-transactions"),
    ] {
        let guide = guides.iter().find(|guide| guide.page.path == path);
        assert_eq!(guide.map(|guide| &*guide.milestone.id), Some(milestone));
        assert!(outline.pages.iter().all(|page| page.path != path));
    }
}
