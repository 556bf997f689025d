//! The teacher's key, without which Potholes neither prints nor marks the answers to an assignment's exercises.
//!
//! The teacher's file has a `key:` line. In the students' copy, a `key-id:` line takes its place, with a one-way hash of the key.
//! Variants and exercises are drawn from that ID, so both files ask the same questions, but only the key unlocks the answers.
//!
//! The hash is an HMAC under the key, and it seeds a generator that no lesson or unkeyed file uses. `Scheme` gives or marks
//! answers only if the file's key derives the ID from which it drew the questions.

use crate::assignment::LineError;
use crate::assignment::format::header::{header_entries, header_range};
use crate::format::markdown;
use hmac::{Hmac, KeyInit, Mac};
use sha2::Sha256;
use std::fmt;

/// A key starts with this, so that it is recognised anywhere in a file, and is not mistaken for its ID.
const KEY_PREFIX: &str = "secret-";
const BYTES: usize = 16;

/// A teacher's key. It must be random, because anyone who has its ID can test guesses.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Key(pub [u8; BYTES]);

/// The public name of a [`Key`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct KeyId([u8; BYTES]);

impl Key {
    fn parse(text: &str) -> Option<Self> {
        parse_hex(text.strip_prefix(KEY_PREFIX)?).map(Self)
    }

    pub(crate) fn id(self) -> KeyId {
        let hash = hmac(&self.0, b"potholes key ID");
        KeyId(std::array::from_fn(|index| hash[index]))
    }

    /// Returns the `text` of an assignment that has no key, with this key on the first line of its header.
    pub fn add_to(self, text: &str) -> String {
        // Both have the same lines, and a comment may contain “---”.
        let uncommented = markdown::without_comments(text);
        let header = header_range(&Vec::from_iter(uncommented.lines()));

        let line = format!("key: {KEY_PREFIX}{}\n", format_hex(&self.0));
        let mut lines = Vec::from_iter(text.split_inclusive('\n'));
        lines.insert(header.start, &line);
        lines.concat()
    }
}

impl KeyId {
    /// Derives a seed from `seed` that no assignment with another key, or with none, can have.
    pub(crate) fn derive_seed(self, seed: u64) -> [u8; 32] {
        hmac(&self.0, &seed.to_le_bytes())
    }
}

impl fmt::Display for KeyId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&format_hex(&self.0))
    }
}

/// A header's `key:` or `key-id:` line.
pub(crate) struct KeyLine {
    number: usize,
    key: Option<Key>,
    pub id: KeyId,
}

impl KeyLine {
    pub fn find(text: &str) -> Result<Option<Self>, LineError> {
        let entries = header_entries(text);
        let mut lines = entries.iter().filter(|(_, name, _)| name == "key" || name == "key-id");
        let Some((number, name, value)) = lines.next() else { return Ok(None) };
        if let Some((second, ..)) = lines.next() {
            let reason = "a file can have only one “key:” or “key-id:” line. Remove one";
            return Err((*second, reason.to_owned()));
        }

        let value = crate::format::header::unquote(value).to_ascii_lowercase();
        let (key, id, reason) = if name == "key" {
            let key = Key::parse(&value);
            let reason = "this is not a key that Potholes wrote. Restore the original line or, for a new \
                          assignment, remove it and run `potholes add-key FILE`";
            (key, key.map(Key::id), reason)
        } else {
            (None, parse_hex(&value).map(KeyId), "this “key-id:” line is damaged. Get the assignment again")
        };
        let id = id.ok_or_else(|| (*number, reason.to_owned()))?;
        Ok(Some(Self { number: *number, key, id }))
    }
}

/// Replaces the key in an assignment's `text` with its ID, and returns that text and the key. Line numbers stay the same.
///
/// # Errors
/// Fails if the key is invalid, or if there is one anywhere else in the text.
pub(crate) fn conceal(text: &str) -> Result<(String, Option<Key>), LineError> {
    let found = KeyLine::find(text)?;
    let mut concealed = String::new();
    for (number, line) in (1..).zip(text.split_inclusive('\n')) {
        match &found {
            Some(found) if found.number == number => concealed.push_str(&format!("key-id: {}\n", found.id)),
            _ if contains_key(line) => {
                let reason = "students would see the teacher's key on this line. It belongs only in the \
                              header, on an unindented “key:” line of its own";
                return Err((number, reason.to_owned()));
            }
            _ => concealed.push_str(line),
        }
    }
    Ok((concealed, found.and_then(|found| found.key)))
}

fn contains_key(line: &str) -> bool {
    let line = line.to_ascii_lowercase();
    line.split(KEY_PREFIX).skip(1).any(|rest| rest.get(..2 * BYTES).and_then(parse_hex).is_some())
}

fn hmac(key: &[u8; BYTES], message: &[u8]) -> [u8; 32] {
    run::on_demand::call(|| {
        let mac = Hmac::<Sha256>::new_from_slice(key).expect("HMAC takes a key of any length");
        mac.chain_update(message).finalize().into_bytes().into()
    })
}

fn parse_hex(text: &str) -> Option<[u8; BYTES]> {
    let is_valid = text.len() == 2 * BYTES && text.bytes().all(|byte| byte.is_ascii_hexdigit());
    u128::from_str_radix(text, 16).ok().filter(|_| is_valid).map(u128::to_be_bytes)
}

fn format_hex(bytes: &[u8; BYTES]) -> String {
    format!("{:032x}", u128::from_be_bytes(*bytes))
}
