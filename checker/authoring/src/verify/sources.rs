//! Reads what several checks need to know from an exercise's Rust files.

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
