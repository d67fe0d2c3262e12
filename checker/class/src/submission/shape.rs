//! Tells a whole class from one student's submission.

use std::collections::BTreeSet;
use std::slice;

use super::clues::{Clues, is_backup};
use super::gradescope;
use super::names::{stem, uncopied};
use super::parcel::Part;
use super::platform::{self, names};
use super::unpack::Contents;

/// What a folder or a zip archive is, inside the folders that only wrap it.
pub enum Shape {
    /// A platform's download: its name and its contents.
    Download(String, Vec<Part>),
    /// A folder with work in several of its parts.
    Class(String, Vec<Part>),
    /// The same, but it also has work of its own.
    Doubtful,
    Student,
}

/// Without `clues`, this recognizes only downloads, and reads no file.
pub fn shape(part: &Part, clues: Option<&Clues<'_>>) -> Shape {
    let mut part = part.clone();
    for _ in 0..4 {
        let (None, Ok(parts)) = (platform::named(&part.name), part.parcel.children()) else {
            break;
        };
        let name = stem(&part.name).unwrap_or(&part.name).to_owned();
        let is_repository = |part: &Part| platform::classroom(&name, &part.name).is_some();
        if names(&parts).iter().flatten().count() * 2 > parts.len()
            || parts.iter().any(|part| part.name == gradescope::FILE)
            || (name.ends_with("-submissions") && parts.iter().any(is_repository))
        {
            return Shape::Download(name, parts);
        }
        if let [only] = &parts[..] {
            part = only.clone();
            continue;
        }
        let Some(clues) = clues else { break };
        let (own, others): (Vec<&Part>, _) =
            parts.iter().partition(|part| is_piece(clues, &part.name));
        if !has_two_with_code(&others) {
            break;
        }
        let has_work = |part: &&Part| {
            let contents = Contents::of(slice::from_ref(part));
            contents.code().any(|text| !clues.is_any_stub(text))
        };
        return match own.iter().take(20).any(has_work) {
            true => Shape::Doubtful,
            false => Shape::Class(name, parts),
        };
    }
    Shape::Student
}

/// Whether a zip archive or a folder is a platform's download with several students.
pub fn is_download(part: &Part) -> bool {
    let Shape::Download(_, parts) = shape(part, None) else {
        return false;
    };
    let names = names(&parts).into_iter().flatten();
    let people: BTreeSet<String> = names.map(|named| named.sender.id).collect();
    people.len() > 1 || parts.iter().any(|part| part.name == gradescope::FILE)
}

/// Whether a name is that of a piece of someone's work, and not of a person.
pub fn is_piece(clues: &Clues<'_>, name: &str) -> bool {
    const PIECES: &str = "assignment attempt code draft ex exercise exercises faultline faultlinecopy faultlinemain final \
                          hw lab lib main part problem q question solution solutions src task v version week";
    let plain = uncopied(name);
    let word: String = stem(&plain)
        .unwrap_or(&plain)
        .chars()
        .filter(|letter| letter.is_alphabetic())
        .collect();
    PIECES.split(' ').any(|piece| piece == word) || clues.is_topic(name) || is_backup(name)
}

/// Looks only at a few, because each part has its own limits, and all of them could be one student's bomb.
fn has_two_with_code(parts: &[&Part]) -> bool {
    let (mut with_code, mut in_trouble) = (0, 0);
    let likely = parts
        .iter()
        .filter(|part| part.parcel.is_folder() || stem(&part.name).is_some());
    for part in likely.take(20) {
        let contents = Contents::of(slice::from_ref(part));
        with_code += usize::from(contents.has_code());
        in_trouble += usize::from(contents.trouble.is_some());
        if with_code == 2 || in_trouble == 2 {
            break;
        }
    }
    with_code == 2
}
