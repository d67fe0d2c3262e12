//! `update` keeps a project's milestones in one chain, whatever an instructor has done to the course.

#![cfg(unix)]

mod updating;

use std::fs;

use updating::{Folder, World, assert_has, file};

/// Writes a `course.toml` for authors. Each chapter is its id, followed by its exercises.
fn list(folder: &Folder, chapters: &[&str]) {
    let mut text = "format = 1\ntitle = \"Small\"\n".to_owned();
    for chapter in chapters {
        let (id, exercises) = chapter.split_once(' ').unwrap();
        let exercises = Vec::from_iter(exercises.split(' '));
        text += &format!("\n[[chapter]]\nid = {id:?}\ntitle = {id:?}\nexercises = {exercises:?}\n");
    }
    folder.write("course.toml", &text);
}

fn move_exercise(folder: &Folder, id: &str, to: &str) {
    let exercises = folder.0.join("exercises");
    fs::create_dir_all(exercises.join(to).parent().unwrap()).unwrap();
    fs::rename(exercises.join("basics").join(id), exercises.join(to)).unwrap();
}

/// Adds a milestone of the project `store` to the chapter `basics`.
fn milestone(folder: &Folder, id: &str, previous: Option<&str>) {
    folder.exercise(id, "first");
    folder.write(&file(id, "contract.md"), "- A promise.\n");
    let manifest = file(id, "exercise.toml");
    let text = folder.append(&manifest, "[milestone]\nproject = \"store\"\n");
    if let Some(previous) = previous {
        folder.write(&manifest, &format!("continues = {previous:?}\n{text}"));
        folder.remove(&file(id, "src"));
    }
}

/// Lets an instructor change the course, and then update to one with two more milestones. Returns the exercises.
fn updated(customize: impl Fn(&Folder), report: &str) -> String {
    let world = World::new();
    let course = &world.course;
    course.remove("exercises");
    course.exercise("one", "first");
    course.exercise("two", "first");
    move_exercise(course, "two", "later/two");
    milestone(course, "store", None);
    milestone(course, "copies", Some("store"));
    list(course, &["basics one store copies", "later two"]);

    let instructor = world.clone("instructor");
    customize(&instructor);
    instructor.commit();

    course.write("README.md", "Second.\n");
    for (id, previous) in [("shards", "copies"), ("locks", "shards")] {
        milestone(course, id, Some(previous));
        move_exercise(course, id, &format!("later/{id}"));
    }
    list(
        course,
        &["basics one store copies", "later two shards locks"],
    );
    course.commit();

    let exercises = || {
        let read = course::read(&instructor.0).unwrap_or_else(|error| panic!("{error}"));
        Vec::from_iter(read.exercises().map(|it| it.id.as_str())).join(" ")
    };
    assert_has(&instructor.update(&["--from", "origin"]), report);
    let after_the_first = exercises();

    course.append("exercises/later/shards/exercise.toml", "# Newer.\n");
    course.commit();
    instructor.update(&["--from", "origin"]);
    assert_eq!(exercises(), after_the_first);
    after_the_first
}

#[test]
#[ignore = "needs git"]
fn new_milestones_go_with_a_removed_one() {
    let remove = |own: &Folder| {
        own.remove("exercises/basics/copies");
        list(own, &["basics one store", "later two"]);
    };
    assert_eq!(
        updated(remove, "locks is removed, like shards"),
        "one store two"
    );
}

#[test]
#[ignore = "needs git"]
fn new_milestones_stay_in_order_if_chapters_are_swapped() {
    let swap = |own: &Folder| list(own, &["later two", "basics one store copies"]);
    assert_eq!(
        updated(swap, "shards is in basics"),
        "two one store copies shards locks"
    );
}

#[test]
#[ignore = "needs git"]
fn milestones_from_both_sides_form_one_chain() {
    let extend = |own: &Folder| {
        milestone(own, "mine", Some("copies"));
        list(own, &["basics one store copies mine", "later two"]);
    };
    assert_eq!(
        updated(extend, "shards/exercise.toml"),
        "one store copies mine two shards locks"
    );
}

#[test]
#[ignore = "needs git"]
fn new_milestones_join_a_renamed_and_edited_project() {
    let rename = |own: &Folder| {
        for name in [
            file("store", "exercise.toml"),
            file("store", "Cargo.toml"),
            file("copies", "exercise.toml"),
            "course.toml".to_owned(),
        ] {
            own.write(&name, &own.read(&name).replace("\"store\"", "\"vault\""));
        }
        own.append(&file("store", "contract.md"), "- Another.\n");
        move_exercise(own, "store", "basics/vault");
    };
    assert_eq!(
        updated(rename, "store is called vault"),
        "one vault copies two shards locks"
    );
}
