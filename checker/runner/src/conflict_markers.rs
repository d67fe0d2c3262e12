//! Recognizes build errors that git's conflict markers cause, and says what to do.

/// What follows an error that conflict markers have caused.
const ADVICE: &str = "\
These are git's conflict markers. If `git pull` wrote them, undo it with
`git merge --abort` (or `git rebase --abort`), and run `cargo checker update`,
which never merges your files. Otherwise, keep one side of each conflict, and
delete the lines with <<<<<<<, ======= and >>>>>>>.";

/// The messages of the compiler or of cargo, followed by advice if they show a conflict marker.
pub fn with_advice(messages: String) -> String {
    if messages.contains("<<<<<<< ") || messages.contains(">>>>>>> ") {
        format!("{}\n\n{ADVICE}\n\n", messages.trim_end())
    } else {
        messages
    }
}
