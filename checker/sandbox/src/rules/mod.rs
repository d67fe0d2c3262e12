//! What a submission must not do, even if it is correct: reach the machine, the suite's source or the
//! contract.
//!
//! The rules judge what the compiler reports: the code after macros and `cfg`, and the files that it
//! read. Each returns the reason to refuse the file. They do not protect the verdict: see
//! [`crate::confirmation`].
//!
//! The rules inspect expanded code, which rustc provides only through an unstable option. `grade`
//! therefore sets `RUSTC_BOOTSTRAP`, but allows no unstable features in submissions.

mod code;

pub use code::Code;
use course::paths::forward_slashes;
use course::rust_source::modules::joined;

/// The result of a rule: fine, or the reason to refuse the file.
type Ruling<T = ()> = Result<T, String>;

/// Assembly and `#[link]` can read the suite's source while the suite is compiled. The unsafe
/// attributes, such as `link_section` and `no_mangle`, can run code before the suite gives up threads.
const BEYOND_RUST: [(&[&str], &str); 5] = [
    (&["asm", "!", "("], "assembly"),
    (&["global_asm", "!"], "assembly"),
    (&["naked_asm", "!"], "assembly"),
    (&["#", "[", "link", "("], "`#[link]`"),
    (&["#", "[", "unsafe", "("], "an attribute `#[unsafe(…)]`"),
];

const OWN_CONTRACT: &str = "it replaces or changes the contract: keep `pub mod api;` as in the original file, and define \
    macros only after it";

/// Splits an expanded crate into the contents of its module `api`, and the rest.
pub fn split(mut code: Code) -> Ruling<(Code, Code)> {
    let head = ["pub", "mod", "api", "{"].map(str::to_owned);
    let found = code.top_level().find(|(_, rest)| rest.starts_with(&head));
    let inside = found.ok_or(OWN_CONTRACT)?.0 + head.len();
    let end = code.after(inside - 1) - 1;
    Ok((Code(code.0.drain(inside..end).collect()), code))
}

/// The contract is the course's. With another, a file could answer with types that equal everything.
pub fn same_contract(found: &Code, contract: &Code) -> Ruling {
    match found == contract {
        true => Ok(()),
        false => Err(OWN_CONTRACT.to_owned()),
    }
}

/// The code gives the assembler and the linker no orders. `own` is the expanded code without the contract.
pub fn stays_in_rust(own: &Code) -> Ruling {
    match BEYOND_RUST.iter().find(|(tokens, _)| own.has(tokens)) {
        Some((_, name)) => Err(format!(
            "it uses {name}, which reaches beyond its own code: remove that"
        )),
        None => Ok(()),
    }
}

/// The compiler has read only the exercise's `given` files and the student's `own`. `read` is its list of dependencies, in
/// which each file has a line `PATH:`.
pub fn files(read: &str, given: &[String], own: &[String]) -> Ruling {
    let is_own = |file: &str| {
        let path = joined("", &file.replace("\\ ", " "));
        !file.starts_with('/') && path.is_some_and(|path| own.contains(&path))
    };
    let mut files = read.lines().filter_map(|line| line.strip_suffix(':'));
    match files.all(|file| given.contains(&forward_slashes(file)) || is_own(file)) {
        true => Ok(()),
        false => Err("it includes a file that is not the student's own: write everything you need in `src/lib.rs` and its modules".to_owned()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn code(text: &str) -> Code {
        Code::read(text).unwrap()
    }

    #[test]
    fn what_cannot_be_read_is_refused() {
        assert!(Code::read("fn f( {").is_err());
    }

    #[test]
    fn only_orders_to_the_assembler_and_the_linker_are_refused() {
        let honest = "static mut N: u8 = 0; fn f(asm: u8, link: u8) { [unsafe { N }, link(1)]; asm != (3); }";
        assert_eq!(stays_in_rust(&code(honest)), Ok(()));
        for hostile in [
            "fn f() { unsafe { asm!(\".incbin x\") } }",
            "#[link(name = \"x\")] unsafe extern {}",
            "#[unsafe(link_section = \".init_array\")] static F: fn() = f;",
        ] {
            assert!(stays_in_rust(&code(hostile)).is_err(), "{hostile}");
        }
    }

    #[test]
    fn the_contract_is_the_module_at_the_top_level() {
        let decoy = "mod inner { pub mod api { struct Decoy; } }";
        assert!(split(code(decoy)).is_err());
        let (api, own) = split(code(&format!("{decoy} pub mod api {{ fn f() {{}} }}"))).unwrap();
        assert_eq!(api, code("fn f() {}"));
        assert_eq!(own, code(&format!("{decoy} pub mod api {{}}")));
    }
}
