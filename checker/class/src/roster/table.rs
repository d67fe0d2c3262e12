//! Reads the cells of a CSV file, however a platform or a spreadsheet saved it.

use std::borrow::Cow;

use encoding_rs::{Encoding, UTF_8, UTF_16BE, UTF_16LE, WINDOWS_1252};

/// The cells of a row.
pub type Row = Vec<String>;

/// The rows that are not empty.
pub fn read(bytes: &[u8]) -> Result<Vec<Row>, String> {
    let text = decode(bytes);
    if text.contains('\0') || text.trim_start().starts_with(['<', '{']) {
        return Err(
            "it is not a CSV file\nExport it as CSV or plain text, or save it as \"CSV UTF-8\"."
                .to_owned(),
        );
    }
    // Excel's hint at the delimiter is not a row.
    let text = match text.split_once('\n') {
        Some((hint, rest)) if hint.starts_with("sep=") => rest,
        _ => &text,
    };
    // Names and numbers often contain commas, so a tie goes to the rarer delimiter, which comes later.
    let tables = [b',', b';', b'\t'].map(|delimiter| split(text, delimiter));
    let divided = |rows: &Vec<Row>| rows.iter().filter(|row| row.len() > 1).count();
    let tables = tables.into_iter().enumerate();
    // A single column can still contain quoted commas; then every delimiter gives the same cells.
    let best = tables.max_by_key(|(rarity, rows)| (divided(rows), *rarity));
    Ok(best.map(|(_, rows)| rows).unwrap_or_default())
}

fn decode(bytes: &[u8]) -> Cow<'_, str> {
    let encoding: &'static Encoding = match bytes {
        [0, 1..=255, ..] => UTF_16BE,
        [1..=255, 0, ..] => UTF_16LE,
        _ if str::from_utf8(bytes).is_ok() => UTF_8,
        _ => WINDOWS_1252,
    };
    // A byte order mark overrides the encoding, and is removed.
    encoding.decode(bytes).0
}

fn split(text: &str, delimiter: u8) -> Vec<Row> {
    csv::ReaderBuilder::new()
        .delimiter(delimiter)
        .has_headers(false)
        .flexible(true)
        .from_reader(text.as_bytes())
        .into_records()
        // Reading cannot fail: the text is in memory, is UTF-8, and rows may have any length.
        .flatten()
        .filter(|record| record.iter().any(|cell| !cell.trim().is_empty()))
        .map(|record| record.iter().map(str::to_owned).collect())
        .collect()
}

/// A number with a decimal point or a decimal comma. `1,000` could be either a thousand or one, so it is not read.
pub fn number(cell: &str) -> Option<f64> {
    let cell = cell.trim();
    let (whole, decimals) = cell.rsplit_once(['.', ',']).unwrap_or((cell, ""));
    let whole = whole.replace(['.', ','], "");
    let mut digits = whole.bytes().chain(decimals.bytes());
    let is_number = !whole.is_empty() && digits.all(|digit| digit.is_ascii_digit());
    let parsed = format!("{whole}.{decimals}").parse().ok();
    parsed.filter(|_| is_number && decimals.len() != 3)
}
