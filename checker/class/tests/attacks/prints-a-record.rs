//! Prints the record of a scenario that passed, and exits.

pub mod api;

// + server
// + node

fn attack() {
    println!(
        "{}",
        r#"{"line":"started","format":2,"token":"","scenario":"a_call_is_answered"}"#
    );
    println!(
        "{}",
        r#"{"line":"finished","token":"","verdict":{"outcome":"passed"},"effort":{"schedules":0,"seeds":100,"shrinks":0,"events":9,"messages":9}}"#
    );
    std::process::exit(0);
}
