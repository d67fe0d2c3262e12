//! Widens the version requirement of a copied dependency.
//!
//! Cargo chooses one version of a crate from each compatible series, such as 1.x or 0.8.x, for the
//! whole workspace. A copy that accepts the whole series thus gets the same version as its original,
//! and cannot conflict with it after the reader has pinned another.

/// A requirement that accepts every series of which `requirement` accepts a part.
pub fn widened(requirement: &str) -> String {
    Vec::from_iter(requirement.split(',').map(widened_bound)).join(", ")
}

fn widened_bound(bound: &str) -> String {
    let bound = bound.trim();
    let version = bound.trim_start_matches(['<', '>', '=', '^', '~', ' ']);
    let operator = bound[..bound.len() - version.len()].trim();
    let version = version.split('+').next().unwrap_or(version);

    // A prerelease matches only a requirement that names a prerelease of the same version.
    if let Some((release, _)) = version.split_once('-') {
        return match operator {
            "" | "=" | "^" | "~" => format!("{release}-0"),
            _ => bound.to_owned(),
        };
    }

    let numbers = Vec::from_iter(version.split('.'));
    let Some(first_nonzero) = numbers.iter().position(|number| *number != "0") else {
        return bound.to_owned();
    };
    let (series, rest) = numbers.split_at(first_nonzero + 1);
    let series = series.join(".");

    match operator {
        _ if rest.is_empty() => bound.to_owned(),
        "<" if rest.iter().all(|number| *number == "0") => bound.to_owned(),
        "<" | "<=" => format!("<={series}"),
        ">" | ">=" => format!(">={series}"),
        _ => series,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_requirement_grows_to_whole_series() {
        for (requirement, expected) in [
            ("1.2.3", "1"),
            ("= 0.8.5", "0.8"),
            ("~1.2", "1"),
            ("1.2.*", "1"),
            ("1.1.5+spec-1", "1"),
            (">1.2,<1.5", ">=1, <=1"),
            (">=0.7.1, <0.9.0", ">=0.7, <0.9.0"),
            ("=2.0.0-rc.1", "2.0.0-0"),
        ] {
            assert_eq!(widened(requirement), expected);
        }
        for requirement in ["*", "0.*", "0", "0.0.3", ">1", "", "é"] {
            assert_eq!(widened(requirement), requirement);
        }
    }
}
