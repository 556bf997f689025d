//! The data model: each tenant has one document per subject.

use sim::client::excerpt;
use sim::prelude::*;
use sim::timeline_data::ToValue;
use std::fmt;
use std::sync::Arc;

/// Tenant names. No tenant may see another tenant's documents.
const TENANT_NAMES: [&str; 4] = ["cafe", "club", "shop", "zoo"];
/// The names of the documents that each tenant can have. A name is also the subject that the assistant is asked about.
pub const SUBJECT_NAMES: [&str; 4] = ["menu", "offer", "rules", "hours"];

/// Identifies a document by the indices of its tenant (`customer`) and its subject. It is displayed as `cafe/menu`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, sim::Display, sim::ToValue)]
#[display("{}/{}", self.tenant_name(), self.subject_name())]
pub struct DocumentId {
    /// The index of the tenant that owns the document.
    pub customer: u8,
    /// The index of the document's name in [`SUBJECT_NAMES`].
    pub subject: u8,
}

impl DocumentId {
    pub fn tenant_name(self) -> &'static str {
        TENANT_NAMES.get(usize::from(self.customer)).copied().unwrap_or("nobody")
    }

    pub fn subject_name(self) -> &'static str {
        subject_name(self.subject)
    }
}

pub fn subject_name(subject: u8) -> &'static str {
    SUBJECT_NAMES.get(usize::from(subject)).copied().unwrap_or("nothing")
}

pub fn parse_subject_index(name: &str) -> Result<u8, String> {
    let index = SUBJECT_NAMES.iter().position(|subject| *subject == name);
    index.and_then(|index| u8::try_from(index).ok()).ok_or_else(|| {
        let known = SUBJECT_NAMES.join(", ");
        format!("there is no document “{}”; each tenant's documents are {known}", excerpt(name))
    })
}

/// A toy embedding: returns the direction of `subject`'s vector under `model`. All models use the same directions in a different
/// order, so vectors from different models can be compared but the result is meaningless.
pub fn subject_embedding(model: u64, subject: u8) -> u8 {
    let turn = model % SUBJECT_NAMES.len() as u64;
    ((u64::from(subject) + turn) % SUBJECT_NAMES.len() as u64) as u8
}

/// One version of a document. The default, version 0, means that the document was never written.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct VersionedRow {
    /// The document's version: the position in the store's change log of the write that created it. 0 means never
    /// written.
    pub version: u64,
    /// The document's text. A deletion stores a unique placeholder, so that the consistency checker can tell deletions
    /// apart.
    pub text: Arc<str>,
    /// True if this version records the document's deletion (a tombstone).
    pub gone: bool,
}

impl VersionedRow {
    /// Returns true if the document was never written or has been deleted.
    pub fn is_absent_or_deleted(&self) -> bool {
        self.version == 0 || self.gone
    }
}

impl ToValue for VersionedRow {
    fn to_value(&self) -> Value {
        if self.version == 0 { Value::Nil } else { self.text.to_value() }
    }
}

impl fmt::Display for VersionedRow {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            VersionedRow { version: 0, .. } => "nothing",
            VersionedRow { gone: true, .. } => "deleted",
            VersionedRow { text, .. } => text,
        })
    }
}

crate::deprecated::aliases!(derived::document);

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn embeddings_differ_between_subjects_and_consecutive_models() {
        for model in 1..6 {
            let mut directions: Vec<u8> = (0..4).map(|subject| subject_embedding(model, subject)).collect();
            assert!((0..4).all(|subject| subject_embedding(model, subject)
                != subject_embedding(model + 1, subject)));
            directions.sort_unstable();
            assert_eq!(directions, [0, 1, 2, 3]);
        }
    }

    #[test]
    fn subjects_are_parsed_by_name() {
        assert_eq!(parse_subject_index("offer").map(subject_name), Ok("offer"));
        assert!(parse_subject_index("offers").unwrap_err().contains("menu, offer, rules, hours"));
    }
}
