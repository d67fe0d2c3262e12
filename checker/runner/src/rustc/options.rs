//! The options with which suites are compiled without cargo. They need `RUSTC_BOOTSTRAP=1`.

/// The options of every call. They are the same for all, so that no `cfg` can show the rules of a class other code than is
/// built.
pub const OPTIONS: [&str; 11] = [
    "--edition=2024",
    "-Ccodegen-units=1",
    "-Cdebuginfo=0",
    "-Cembed-bitcode=no",
    "-Cdebug-assertions=on",
    "-Coverflow-checks=on",
    // These checks only find misuse of `unsafe` functions, and make unoptimized code much larger.
    "-Zub-checks=no",
    // `RUSTC_BOOTSTRAP` unlocks the `-Z` options. The code gets no unstable features from it.
    "-Zallow-features=",
    "-Awarnings",
    "--color=never",
    "--error-format=human",
];

/// The options of a quick build. It inlines small functions and keeps values in registers, which gives most of the speed of
/// an optimized build for a fraction of its time.
pub const QUICK: &[&str] = &[
    "-Copt-level=0",
    "-Zinline-mir",
    "-Zmir-opt-level=2",
    "-Cpasses=function(sroa),cgscc(inline,function(sroa,early-cse,simplifycfg)),globaldce",
];

/// The options of an optimized build, as cargo makes it for a reader.
pub const OPTIMIZED: &[&str] = &["-Copt-level=1"];
