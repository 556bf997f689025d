//! The data model: each tenant has one document per subject.

use sim::client::excerpt;
use sim::prelude::*;
use sim::timeline_data::ToValue;
use std::fmt;
use std::sync::Arc;

/// The names of the tenants, the organisations that share the store, indexed by [`DocumentId::customer`].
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
    /// Returns the name of the tenant that owns the document, such as `cafe`, or `nobody` if there is no such tenant.
    pub fn tenant_name(self) -> &'static str {
        TENANT_NAMES.get(usize::from(self.customer)).copied().unwrap_or("nobody")
    }

    /// Returns the document's name without its tenant: `menu` for `cafe/menu`.
    pub fn subject_name(self) -> &'static str {
        subject_name(self.subject)
    }
}

/// Returns the document name, such as `menu`, at index `subject` of [`SUBJECT_NAMES`], or `nothing` if the index is out
/// of range.
pub fn subject_name(subject: u8) -> &'static str {
    SUBJECT_NAMES.get(usize::from(subject)).copied().unwrap_or("nothing")
}

/// Looks up a document name that the user typed, such as `offer`, and returns its position in [`SUBJECT_NAMES`],
/// counted from 0, for use as [`DocumentId::subject`]. For any other name, returns an error message that lists the
/// valid ones.
pub fn parse_subject_index(name: &str) -> Result<u8, String> {
    let index = SUBJECT_NAMES.iter().position(|subject| *subject == name);
    index.and_then(|index| u8::try_from(index).ok()).ok_or_else(|| {
        let known = SUBJECT_NAMES.join(", ");
        format!("there is no document “{}”; each tenant's documents are {known}", excerpt(name))
    })
}

/// Returns a number from 0 to 3 that stands for the search vector (embedding) of the document name at index `subject`.
/// `model` is the version of the embedding model, which turns text into vectors. Each upgrade rotates the numbers, so
/// comparing vectors from two consecutive versions matches the wrong document.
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
