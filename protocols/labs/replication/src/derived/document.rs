//! The data model: each tenant has one document per title.

use sim::client::excerpt;
use sim::prelude::*;
use sim::trace::timeline_data::ToValue;
use std::fmt;

/// The names of the tenants, the organisations that share the store, indexed by [`DocumentId::customer`].
const TENANT_NAMES: [&str; 4] = ["cafe", "club", "shop", "zoo"];
/// The titles that a tenant's documents can have. Every request, including a question to the AI assistant, names a document by
/// its title.
pub const DOCUMENT_TITLES: [&str; 4] = ["menu", "offer", "rules", "hours"];

/// Identifies a document by its tenant, the organisation that owns it, and its title. It is displayed as `cafe/menu`, where
/// `cafe` is the tenant and `menu` is the title.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, sim::Display, sim::ToValue)]
#[display("{}/{}", self.tenant_name(), self.title())]
pub struct DocumentId {
    /// The index of the tenant that owns the document.
    pub customer: u8,
    /// The index of the document's title in [`DOCUMENT_TITLES`].
    pub subject: u8,
}

impl DocumentId {
    /// Returns the name of the tenant that owns the document, such as `cafe`, or `nobody` if there is no such tenant.
    pub fn tenant_name(self) -> &'static str {
        TENANT_NAMES.get(usize::from(self.customer)).copied().unwrap_or("nobody")
    }

    /// Returns the document's title: `menu` for `cafe/menu`.
    pub fn title(self) -> &'static str {
        document_title(self.subject)
    }
}

/// Returns the entry of [`DOCUMENT_TITLES`] at `title_index`, such as `menu`, or `nothing` if the index is out of range.
pub fn document_title(title_index: u8) -> &'static str {
    DOCUMENT_TITLES.get(usize::from(title_index)).copied().unwrap_or("nothing")
}

/// Returns the index in [`DOCUMENT_TITLES`] of a title that the user typed, such as `offer`. For an unknown title, returns an
/// error message that lists the valid ones.
pub fn parse_title_index(title: &str) -> Result<u8, String> {
    let index = DOCUMENT_TITLES.iter().position(|known_title| *known_title == title);
    index.and_then(|index| u8::try_from(index).ok()).ok_or_else(|| {
        let known = DOCUMENT_TITLES.join(", ");
        format!("there is no document “{}”; each tenant's documents are {known}", excerpt(title))
    })
}

/// Returns a number from 0 to 3 that stands in for the search vector (embedding) of the title at `title_index` in
/// [`DOCUMENT_TITLES`]. Consecutive versions of the embedding model give the same title different numbers, so a search that mixes
/// them finds the wrong document.
pub fn toy_title_embedding(model_version: u64, title_index: u8) -> u8 {
    let turn = model_version % DOCUMENT_TITLES.len() as u64;
    ((u64::from(title_index) + turn) % DOCUMENT_TITLES.len() as u64) as u8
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn embeddings_differ_between_titles_and_consecutive_models() {
        for model in 1..6 {
            let mut directions: Vec<u8> = (0..4).map(|title| toy_title_embedding(model, title)).collect();
            assert!(
                (0..4)
                    .all(|title| toy_title_embedding(model, title) != toy_title_embedding(model + 1, title))
            );
            directions.sort_unstable();
            assert_eq!(directions, [0, 1, 2, 3]);
        }
    }

    #[test]
    fn titles_are_parsed() {
        assert_eq!(parse_title_index("offer").map(document_title), Ok("offer"));
        assert!(parse_title_index("offers").unwrap_err().contains("menu, offer, rules, hours"));
    }
}
