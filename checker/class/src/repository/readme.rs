//! The repository's README. Each function returns paragraphs of Markdown.

use checker::origin::Origin;
use checker::progress::Day;
use course::error::Result;
use course::manifest::read_experiments;
use course::recordings::debrief::LEGEND;
use runner::debrief::needs_assumption;
use runner::grading::{Outcome, ScenarioResult};
use runner::stub::{read, stubs_of};

use super::project::{EXPERIMENTS, Project, SUPPLIED, supplied_path};
use super::results::{Measurements, SuiteResult};

/// Describes the program and these results.
pub fn readme(
    project: &Project,
    suites: &[SuiteResult],
    measurements: &Measurements,
) -> Result<String> {
    // Only the first paragraph comes before the results, so that a long description cannot bury a failure.
    let description = description(project).unwrap_or_default();
    let mut description = description.splitn(2, "\n\n").filter(|it| !it.is_empty());

    let mut paragraphs = vec![format!("# {}", project.first.id)];
    paragraphs.extend(description.next().map(str::to_owned));
    paragraphs.extend(overview(project, suites)?);

    paragraphs.push("## Try it".to_owned());
    if project.runs_live() {
        paragraphs.push(template(include_str!("templates/run.txt")));
    }
    paragraphs.push(template(include_str!("templates/test.txt")));
    paragraphs.extend(description.next().map(design));
    paragraphs.extend(costs(project, measurements));

    paragraphs.push(template(include_str!("templates/promises.txt")));
    for (number, suite) in (1..).zip(suites) {
        paragraphs.extend(milestone(project, number, suite)?);
    }

    paragraphs.push(template(include_str!("templates/limits.txt")));
    paragraphs.extend(what_ifs(measurements));
    paragraphs.extend(credits(project));
    Ok(paragraphs.join("\n\n").replace("\r\n", "\n") + "\n")
}

fn template(text: &str) -> String {
    text.trim_end().to_owned()
}

/// The documentation at the top of `lib.rs`, without the stub's instructions.
fn description(project: &Project) -> Option<String> {
    let Project { course, first, .. } = project;
    let code = read(course, first, &first.learner_file()).ok()?.text;
    let stub = stubs_of(course, first).concat();

    let top = code
        .lines()
        .take_while(|it| it.is_empty() || it.starts_with("//") || it.starts_with("#!"));
    let own = top.filter(|line| *line == "//!" || stub.lines().all(|it| it != *line));
    let lines = own.filter_map(|line| line.strip_prefix("//!"));
    let text = Vec::from_iter(lines.map(|it| it.strip_prefix(' ').unwrap_or(it))).join("\n");
    Some(text.trim().to_owned()).filter(|it| !it.is_empty())
}

/// The rest of the description, with its headings two levels lower.
fn design(text: &str) -> String {
    let mut section = "## Design\n".to_owned();
    let mut is_code = false;
    for line in text.lines() {
        if line.starts_with("```") {
            is_code = !is_code;
        }
        let levels = if line.starts_with('#') && !is_code {
            "##"
        } else {
            ""
        };
        section += &format!("\n{levels}{line}");
    }
    section
}

fn overview(project: &Project, suites: &[SuiteResult]) -> Result<Vec<String>> {
    let scenarios = || suites.iter().flat_map(|it| &it.scenarios);
    let total = scenarios().count();
    let verdict = match total - suites.iter().map(SuiteResult::passed).sum::<usize>() {
        0 => format!(
            "**All {total} test scenarios pass**, in {} simulated runs with {} messages.",
            with_commas(scenarios().map(runs).sum()),
            with_commas(scenarios().map(|it| it.effort.messages).sum()),
        ),
        failed => format!(
            "**This code does not pass {failed} of its {total} test scenarios.** Do not rely on the promises below."
        ),
    };

    let rows = (1..).zip(suites).map(|(number, suite)| {
        format!(
            "| [{number}. {}](#milestone-{number}) | {} | {} |",
            cell(topic(&suite.milestone.title)),
            status(suite),
            with_commas(suite.scenarios.iter().map(runs).sum()),
        )
    });

    let origin = Origin::of(project.first).map(|it| format!(" The code started from {it}."));
    let context = format!(
        "This is a project from the course {}, through {}.{}\n\
         The results were measured on {}, for the code as it was exported. They do not cover later changes.",
        project.course.title,
        project.extent(),
        origin.unwrap_or_default(),
        Day::today()?,
    );
    Ok(vec![
        verdict,
        table("| milestone | result | runs |\n|---|---|--:|", rows),
        context,
    ])
}

/// A title like `Your queue 2: ordering`, without the part that names the project.
fn topic(title: &str) -> &str {
    title.split_once(": ").map_or(title, |(_, topic)| topic)
}

fn status(suite: &SuiteResult) -> String {
    if suite.passes() {
        format!("✓ {}", suite.score())
    } else {
        format!("✗ not passed: {}", suite.score())
    }
}

fn milestone(project: &Project, number: usize, suite: &SuiteResult) -> Result<Vec<String>> {
    let milestone = suite.milestone;
    let contract = read(project.course, milestone, &milestone.contract_file())?;
    let rows = suite.scenarios.iter().map(|result| {
        let kind = result.outcome.kind();
        format!(
            "| {} | {} {} | {} |",
            cell(&result.title),
            kind.mark(),
            kind.words(),
            with_commas(runs(result))
        )
    });

    // A failure is never folded away.
    let open = if suite.passes() { "" } else { " open" };
    Ok(vec![
        format!("<a name=\"milestone-{number}\"></a>"),
        format!("### Milestone {number}: {}", topic(&milestone.title)),
        contract.text.trim().to_owned(),
        format!("<details{open}><summary>{}</summary>", status(suite)),
        table("| scenario | result | runs |\n|---|---|--:|", rows),
        format!(
            "Run [this suite]({}) with `cargo test --test milestone-{number}`.",
            supplied_path(&project.suite(milestone))
        ),
        "</details>".to_owned(),
    ])
}

fn costs(project: &Project, measurements: &Measurements) -> Vec<String> {
    let Some(costs) = read_experiments(project.last).costs else {
        return Vec::new();
    };
    let heading = "## Costs".to_owned();
    let Some(figures) = &measurements.costs else {
        let reason =
            "Not measured. The code must first pass every scenario, and finish the workload.";
        return vec![heading, reason.to_owned()];
    };

    let rows = figures
        .iter()
        .map(|it| format!("| {} | {it} |", cell(&it.column)));
    vec![
        heading,
        format!(
            "These figures come from the simulator. {}\n{LEGEND}",
            costs.workload
        ),
        table("| cost | measured |\n|---|--:|", rows),
        format!(
            "To print the figures of each run: `cargo test --test {EXPERIMENTS} costs -- --nocapture`."
        ),
    ]
}

fn what_ifs(measurements: &Measurements) -> Vec<String> {
    if measurements.what_ifs.is_empty() {
        return Vec::new();
    }

    let rows = measurements.what_ifs.iter().map(|(what_if, outcome)| {
        let result = match outcome {
            Outcome::Passed => "no failure was found".to_owned(),
            failure if needs_assumption(failure) => "the code fails".to_owned(),
            other => format!("{}, for another reason", other.kind().words()),
        };
        format!("| {} | {result} |", cell(&what_if.title))
    });
    vec![
        format!("`cargo test --test {EXPERIMENTS}` deliberately goes beyond the contract:"),
        table("| experiment | result |\n|---|---|", rows),
    ]
}

fn credits(project: &Project) -> Vec<String> {
    let source = match Origin::of(project.first) {
        Some(origin) => format!("{origin}, with any changes by this repository's author"),
        None => "this repository's author".to_owned(),
    };

    let mut rows = vec![
        format!(
            "| [`src/`](src), except `api.rs` | the design and its implementation | {source} |"
        ),
        "| [`src/api.rs`](src/api.rs) | requests and responses | the course |".to_owned(),
        format!("| [`{SUPPLIED}/`]({SUPPLIED}) | the simulator and the fault tests | the course |"),
    ];
    if project.runs_live() {
        rows.push(format!(
            "| [`{SUPPLIED}/checker/live/`]({SUPPLIED}/checker/live) | networking, storage on disk, the Redis protocol and the dashboard | the course |"
        ));
    }
    vec![
        "## What the course supplied".to_owned(),
        table(
            "| files | contents | source |\n|---|---|---|",
            rows.into_iter(),
        ),
        format!(
            "The course also wrote the promises, and generated this README. The licenses in `{SUPPLIED}/` cover all that it supplied."
        ),
    ]
}

fn runs(result: &ScenarioResult) -> u64 {
    result.effort.schedules + result.effort.seeds + result.effort.detours
}

fn table(header: &str, rows: impl Iterator<Item = String>) -> String {
    format!("{header}\n{}", Vec::from_iter(rows).join("\n"))
}

fn cell(text: &str) -> String {
    text.replace('|', "\\|").replace('\n', " ")
}

fn with_commas(number: u64) -> String {
    if number < 1_000 {
        number.to_string()
    } else {
        format!("{},{:03}", with_commas(number / 1_000), number % 1_000)
    }
}
