//! Splits Rust code into just enough tokens to find its paths.

/// The words, literals, `::` and single punctuation marks of code that compiles, without its comments.
pub fn tokenize(mut code: &str) -> Vec<&str> {
    let mut tokens = Vec::new();
    loop {
        code = code.trim_start();
        if code.is_empty() {
            return tokens;
        }
        let (token, rest) = code.split_at(token_length(code).unwrap_or(code.len()));
        if !token.starts_with("//") && !token.starts_with("/*") {
            tokens.push(token);
        }
        code = rest;
    }
}

pub fn is_word(token: &str) -> bool {
    token.chars().all(is_word_character)
}

fn is_word_character(character: char) -> bool {
    character.is_alphanumeric() || character == '_'
}

/// `None` if the first token reaches the end of `code`.
fn token_length(code: &str) -> Option<usize> {
    let through = |from: usize, end: &str| Some(from + code[from..].find(end)? + end.len());
    let mut characters = code.chars();
    match (characters.next()?, characters.next()?, characters.next()) {
        ('/', '/', _) => through(2, "\n"),
        ('/', '*', _) => through(2, "*/"),
        (':', ':', _) => Some(2),
        ('\'', '\\', _) => through(3, "'"),
        ('\'', _, Some('\'')) => through(1, "'"),
        ('"', ..) => {
            let mut at = 1;
            loop {
                match code.as_bytes().get(at)? {
                    b'"' => return Some(at + 1),
                    b'\\' => at += 2,
                    _ => at += 1,
                }
            }
        }
        (first, ..) if is_word_character(first) => {
            let (word, rest) = code.split_at(code.find(|it| !is_word_character(it))?);
            let (hashes, rest) = rest.split_at(rest.find(|it| it != '#')?);
            if matches!(word, "r" | "br" | "cr") && rest.starts_with('"') {
                through(word.len() + hashes.len() + 1, &format!("\"{hashes}"))
            } else {
                Some(word.len())
            }
        }
        (first, ..) => Some(first.len_utf8()),
    }
}

/// Splits off the first item, field or statement, or whatever is left before a closing bracket.
pub fn split_item<'a, 'b>(tokens: &'a [&'b str]) -> (&'a [&'b str], &'a [&'b str]) {
    let (mut depth, mut ends_at_comma) = (0, true);
    for (at, token) in tokens.iter().enumerate() {
        match (*token, depth) {
            ("}", 1) | (";", 0) => return tokens.split_at(at + 1),
            (",", 0) if ends_at_comma => return tokens.split_at(at + 1),
            (")" | "]" | "}", 0) => return tokens.split_at(at),
            ("(" | "[" | "{", _) => depth += 1,
            (")" | "]" | "}", _) => depth -= 1,
            ("fn" | "impl" | "struct" | "type", 0) => ends_at_comma = false,
            _ => {}
        }
    }
    (tokens, &[])
}
