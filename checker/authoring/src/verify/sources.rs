//! Reads what several checks need to know from an exercise's Rust files.

use std::fs;

use course::model::Exercise;
use course::rust_source::modules;

/// The variants of the enum `Request` in a contract.
pub fn requests(contract: &str) -> Vec<String> {
    let items = syn::parse_file(contract)
        .into_iter()
        .flat_map(|file| file.items);
    let mut variants = Vec::new();
    for item in items {
        if let syn::Item::Enum(item) = item
            && item.ident == "Request"
        {
            variants.extend(item.variants.iter().map(|it| it.ident.to_string()));
        }
    }
    variants
}

/// The text of all modules of a suite, including those that it shares. The compiler reports any that cannot be read.
pub fn suite_modules(exercise: &Exercise) -> String {
    let root = exercise
        .folder
        .ancestors()
        .nth(3)
        .unwrap_or(&exercise.folder);
    let suite = exercise.relative(root, &exercise.folder.join("tests/grade.rs"));
    let files = modules::below(root, &suite).into_iter();
    let texts = files.flat_map(|file| fs::read_to_string(root.join(file)));
    texts.map(|text| text + "\n").collect()
}
