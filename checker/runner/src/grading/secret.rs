//! Random words that nobody can guess.

use std::io;

use course::error::Result;

use crate::processes::failed;

/// A new secret, for seeds that nobody has seen.
///
/// # Errors
/// If the system has no random numbers.
pub fn fresh_secret() -> Result<String> {
    token().map_err(|error| failed("get a random number from the system", error))
}

/// A token that a valid record must contain: 32 hexadecimal digits.
pub fn token() -> io::Result<String> {
    let mut bytes = [0; 16];
    getrandom::fill(&mut bytes)?;
    Ok(format!("{:032x}", u128::from_ne_bytes(bytes)))
}
