//! Gives a new assignment its teacher's key.

use lessons::assignment::marking::key::Key;

/// Returns the `text` of an assignment that has no key, with a key from the system's source of randomness.
pub fn with_new_key(text: &str) -> Result<String, String> {
    let mut key = Key(Default::default());
    getrandom::fill(&mut key.0).map_err(|error| format!("cannot generate a teacher's key: {error}"))?;
    Ok(key.add_to(text))
}
