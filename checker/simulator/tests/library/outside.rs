//! A workspace of somebody else's, with its own allocator. Every command that it prints is pasted into a shell.

use std::fs;
use std::path::Path;
use std::process::Command;

use crate::field;

const FAILING: &str = include_str!("failing.rs");

const LIBRARY: &str = "\
#[global_allocator]
static ALLOCATOR: std::alloc::System = std::alloc::System;

#[cfg(all(test, feature = \"extra\"))]
#[path = \"../tests/other.rs\"]
mod inner;
";

#[test]
#[ignore = "slow: builds the simulator twice more"]
fn a_crate_with_its_own_allocator_gets_plans_pictures_and_commands() {
    // The package `simulator-tests` runs this test, too.
    let above = Path::new(env!("CARGO_MANIFEST_DIR")).ancestors();
    let mut folders = above.map(|folder| folder.join("simulator"));
    let simulator = folders.find(|folder| folder.is_dir()).unwrap();
    let root = Path::new(env!("CARGO_TARGET_TMPDIR")).join("Jo's work");
    let write = |file: &str, text: &str| {
        fs::create_dir_all(root.join(file).parent().unwrap()).unwrap();
        fs::write(root.join(file), text).unwrap();
    };
    let lock = fs::read_to_string(simulator.join("../../Cargo.lock")).unwrap();
    write("Cargo.lock", &lock);
    write(
        "Cargo.toml",
        "workspace = { members = [\"mine\"], resolver = \"3\" }\n\
         profile.dev = { debug = false, incremental = false }\n",
    );
    write(
        "mine/Cargo.toml",
        &format!(
            "package = {{ name = \"my-protocol\", edition = \"2024\" }}\n\
             features = {{ extra = [], picture = [\"simulator/picture\"] }}\n\
             dependencies.simulator = {{ path = {simulator:?}, default-features = false }}\n"
        ),
    );
    write("mine/src/lib.rs", LIBRARY);
    write(
        "mine/tests/one-file.rs",
        &format!("{FAILING}\nuse my_protocol as _;\n"),
    );
    write("mine/tests/other.rs", &FAILING.replace("<differ>", "part"));

    let target = root.join("built");
    let _ = fs::remove_dir_all(target.join("faultline"));
    let shell = |command: &str| {
        let output = Command::new("sh")
            .args(["-c", command])
            .current_dir(&root)
            .env("CARGO_TARGET_DIR", "built")
            .env("CARGO_NET_OFFLINE", "true")
            .output()
            .unwrap();
        assert_eq!(output.status.code(), Some(101), "{output:?}");
        String::from_utf8([output.stdout, output.stderr].concat()).unwrap()
    };
    let output = shell("cargo test --features extra --no-fail-fast -- --ignored");
    assert!(
        output.contains("(its `Debug` text, and its disk)"),
        "{output}"
    );
    assert!(output.contains("note: grows: without the simulator's feature `allocator`"));

    let failures = Vec::from_iter(output.split("\n---- ").skip(1));
    assert_eq!(failures.len(), 3 * FAILING.matches("#[test]").count());
    for failure in failures {
        let again = shell(field(failure, "Replay").expect(failure));
        assert_eq!(again.matches("running 1 test").count(), 1, "{again}");
        for label in ["Broken", "Picture", "Replay"] {
            assert_eq!(field(&again, label), field(failure, label), "{again}");
        }
    }
    let picture =
        |file: &str| fs::read_to_string(target.join("faultline/my-protocol").join(file)).unwrap();
    assert!(picture("one-file/seed.html").contains("the counts &lt;differ"));
    assert!(picture("other/seed.html").contains("the counts part"));
    assert!(picture("lib/inner.seed.html").contains("Every event"));

    shell("cargo test --features picture --test other -- --ignored");
    let page = picture("other/seed.html");
    assert!(page.contains("<svg") && page.contains("FAULTLINE_PLAN="));
}
