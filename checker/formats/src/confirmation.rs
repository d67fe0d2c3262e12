//! The environment variables that tell a judge how to start the processes of submitted code.

/// The path of the program.
pub const PROGRAM_VARIABLE: &str = "FAULTLINE_NODE_PROGRAM";
/// The number of the user and of the group that it runs as. Default: the judge's.
pub const USER_VARIABLE: &str = "FAULTLINE_NODE_USER";
/// Its limit on address space, in bytes. Default: the judge's.
pub const MEMORY_VARIABLE: &str = "FAULTLINE_NODE_MEMORY";
/// Its seccomp filter: a JSON list of instructions, each `[code, jt, jf, k]`. Default: none.
pub const FILTER_VARIABLE: &str = "FAULTLINE_NODE_FILTER";
/// How many seconds the judge waits for all responses together. Default: no limit.
pub const SECONDS_VARIABLE: &str = "FAULTLINE_NODE_SECONDS";
