//! Leads a reader from crates for random numbers to the simulator's, which every replay repeats.

use course::model::{Exercise, Kind};

use course::rust_source::syntax::file::words;

/// The crates that readers know for random numbers and ids.
const CRATES: [&str; 15] = [
    "cuid2",
    "fastrand",
    "getrandom",
    "nanoid",
    "nanorand",
    "oorandom",
    "rand",
    "rand_chacha",
    "rand_core",
    "rand_distr",
    "rand_pcg",
    "rand_xoshiro",
    "tinyrand",
    "ulid",
    "uuid",
];

/// The items that use the system's randomness, with their crates.
const UNSEEDED_ITEMS: [(&str, &str); 10] = [
    ("OsRng", "rand"),
    ("SysRng", "rand"),
    ("ThreadRng", "rand"),
    ("from_entropy", "rand"),
    ("from_os_rng", "rand"),
    ("thread_rng", "rand"),
    ("new_v4", "uuid"),
    ("new_v7", "uuid"),
    ("now_v7", "uuid"),
    ("nanoid", "nanoid"),
];

/// The crate whose unseeded random numbers the code that begins with these tokens draws. A generator
/// with a seed is harmless.
pub fn unseeded_use(tokens: &[&str]) -> Option<&'static str> {
    match tokens {
        ["rand", ":", ":", item, ..] if is_rand_function(item) => Some("rand"),
        ["rand", ":", ":", "{", rest @ ..] => {
            let mut imports = rest.iter().take_while(|it| **it != ";");
            imports.any(|it| is_rand_function(it)).then_some("rand")
        }
        ["fastrand", ":", ":", "Rng", ":", ":", "new", ..] => Some("fastrand"),
        ["fastrand", ":", ":", item, ..] if *item != "Rng" => Some("fastrand"),
        ["getrandom", ":", ":", ..] => Some("getrandom"),
        ["Ulid", ":", ":", "new", ..] => Some("ulid"),
        [item, ..] => UNSEEDED_ITEMS
            .iter()
            .find(|it| it.0 == *item)
            .map(|it| it.1),
        [] => None,
    }
}

pub(super) fn is_crate(name: &str) -> bool {
    CRATES.contains(&name)
}

fn is_rand_function(item: &str) -> bool {
    item.starts_with("random") || ["fill", "make_rng", "rng"].contains(&item)
}

/// The crate for random numbers that the compiler's `errors` are about.
pub(super) fn crate_in(errors: &str) -> Option<&'static str> {
    let titles = errors.lines().filter(|line| line.starts_with("error"));
    let titles = String::from_iter(titles);

    let is_named = |name: &&str| {
        let signs = ["crate `NAME`", "module `NAME`", "import `NAME`", "`NAME::"];
        signs
            .iter()
            .any(|it| titles.contains(&it.replace("NAME", name)))
    };
    let by_item = || {
        let mut items = UNSEEDED_ITEMS.into_iter().chain([("Uuid", "uuid")]);
        let is_missing = [" found", " find ", "undeclared"]
            .iter()
            .any(|it| titles.contains(it));
        let (_, name) = items.find(|(item, _)| titles.contains(&format!("`{item}`")))?;
        is_missing.then_some(name)
    };
    CRATES.into_iter().find(is_named).or_else(by_item)
}

/// What to use instead of a crate, in the exercise as the reader has written it.
pub fn alternative(exercise: &Exercise) -> &'static str {
    alternative_for(exercise.kind, &super::own_text(exercise))
}

fn alternative_for(kind: Kind, code: &str) -> &'static str {
    let words = words(code);
    if kind.has_nodes() && words.contains(&"Context") {
        "Use `ctx.random()`: `ctx.random().below(100)` gives a number, and \
         `ctx.random().below(u64::MAX)` an id."
    } else if kind == Kind::Scenario {
        "Use the `random()` of the workload or the simulation, as in `w.random().below(100)`."
    } else if words.contains(&"Random") {
        "Use the `Random` that your code is given, as in `random.below(100)`."
    } else {
        "This exercise needs no random numbers. For an id, use a counter; for a fixed sequence, \
         use `simulator::Random::from_seed(1)`."
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_crate_is_recognized_before_and_after_it_is_added() {
        for (title, name) in [
            (
                "use of unresolved module or unlinked crate `rand`",
                Some("rand"),
            ),
            ("unresolved import `fastrand`", Some("fastrand")),
            ("unresolved import `rand::thread_rng`", Some("rand")),
            (
                "cannot find function `random` in crate `rand`",
                Some("rand"),
            ),
            (
                "no function or associated item named `new_v4` found",
                Some("uuid"),
            ),
            ("use of undeclared type `Uuid`", Some("uuid")),
            ("use of moved value: `uuid`", None),
            ("unresolved import `operand::Add`", None),
        ] {
            assert_eq!(
                crate_in(&format!("error[E0433]: {title}\n")),
                name,
                "{title}"
            );
        }
    }

    #[test]
    fn only_code_with_a_context_is_led_to_it() {
        for (kind, code, advice) in [
            (
                Kind::Node,
                "fn f(ctx: &mut Context<Self>) {}",
                "`ctx.random()`",
            ),
            (Kind::Incident, "async fn charge() {}", "needs no random"),
            (Kind::Function, "fn f(random: &mut Random) {}", "is given"),
            (Kind::Function, "// Context\nfn f() {}", "needs no random"),
            (Kind::Scenario, "", "w.random()"),
        ] {
            assert!(alternative_for(kind, code).contains(advice), "{code}");
        }
    }
}
