//! Writes every wrong implementation to a folder, as a file that rustc can compile.
//!
//! Run it in the course: `cargo run --package authoring --example wrong_implementations FOLDER`.

use std::error::Error;
use std::path::PathBuf;
use std::{env, fs};

use authoring::variants::Variant;

fn main() -> Result<(), Box<dyn Error>> {
    let folder = PathBuf::from(env::args_os().nth(1).ok_or("name a folder to write to")?);
    let course = course::read(&env::current_dir()?).map_err(|error| error.to_string())?;
    fs::create_dir_all(&folder)?;

    for exercise in course.exercises() {
        let contract = format!("\n#[path = {:?}] pub mod api;", exercise.api_file());
        for wrong in Variant::all_wrong(&course, exercise).map_err(|error| error.to_string())? {
            let code = wrong.code.replace("\npub mod api;", &contract);
            fs::write(folder.join(format!("{}.rs", wrong.package)), code)?;
        }
    }
    Ok(())
}
