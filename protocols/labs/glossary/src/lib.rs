//! The glossary that all labs share.
//!
//! Each [`Term`] is defined once, in words that make sense without any lab. It lists its synonyms, the labs that it belongs to
//! and the lesson that teaches it. A lab takes its own terms from here with [`of_lab!`].
//!
//! ```
//! let term = glossary::find_term("ISR").expect("a synonym");
//! assert_eq!((term.name(), term.lab_ids().next()), ("in-sync replicas", Some("log")));
//!
//! const RAFT: &[(&str, &str)] = glossary::of_lab!("raft");
//! assert!(RAFT.iter().any(|(name, _)| *name == "election timeout"));
//! ```

mod lab_terms;
mod terms;

pub use lab_terms::{count_terms_for_lab, term_definitions_for_lab};
pub use terms::REAL_WORLD_SYSTEM_TERMS;

/// One entry of the glossary.
///
/// Each list, such as the synonyms, is stored as one delimited string, to keep the source short and the web app small.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Term {
    name: &'static str,
    definition: &'static str,
    synonyms: &'static str,
    informal_names: &'static str,
    lab_ids: &'static str,
    lesson_id: &'static str,
}

/// Creates a glossary entry. `lab_ids` holds lab IDs separated by spaces, starting with the lab that shows the term best.
const fn define_term(name: &'static str, lab_ids: &'static str, definition: &'static str) -> Term {
    let definition = if cfg!(target_arch = "wasm32") { "" } else { definition };
    Term { name, definition, synonyms: "", informal_names: "", lab_ids, lesson_id: "" }
}

impl Term {
    /// Adds synonyms, separated by commas.
    const fn with_synonyms(self, synonyms: &'static str) -> Self {
        Self { synonyms, ..self }
    }

    /// Adds the everyday words that lessons use for the term, separated by commas.
    const fn with_informal_names(self, informal_names: &'static str) -> Self {
        Self { informal_names, ..self }
    }

    /// Names the lesson that teaches the term.
    const fn with_lesson(self, lesson_id: &'static str) -> Self {
        Self { lesson_id, ..self }
    }

    /// The standard name, in lower case unless it is a proper name or an abbreviation.
    pub const fn name(&self) -> &'static str {
        self.name
    }

    /// The definition, in one or two sentences. It is empty in WebAssembly builds, because the web app downloads definitions.
    pub const fn definition(&self) -> &'static str {
        self.definition
    }

    /// Synonyms and closely related names from papers and products.
    pub fn synonyms(&self) -> impl Iterator<Item = &'static str> + use<> {
        self.synonyms.split_terminator(", ")
    }

    /// The everyday words that some lessons use instead of the standard name.
    pub fn informal_names(&self) -> impl Iterator<Item = &'static str> + use<> {
        self.informal_names.split_terminator(", ")
    }

    /// The standard name, then the synonyms, then the informal names.
    pub fn all_names(&self) -> impl Iterator<Item = &'static str> + use<> {
        std::iter::once(self.name).chain(self.synonyms()).chain(self.informal_names())
    }

    /// The IDs of the labs that the term belongs to, starting with the one that shows it best. Words about Potholes itself
    /// belong to no lab.
    pub fn lab_ids(&self) -> impl Iterator<Item = &'static str> + use<> {
        self.lab_ids.split_terminator(' ')
    }

    /// The ID of the lesson that teaches the term, if there is one.
    pub fn lesson_id(&self) -> Option<&'static str> {
        (!self.lesson_id.is_empty()).then_some(self.lesson_id)
    }
}

/// Every term, topic by topic.
pub fn all_terms() -> impl Iterator<Item = &'static Term> {
    terms::TERMS_BY_TOPIC.iter().copied().flatten()
}

/// The term that has this name, synonym or informal name, ignoring case.
pub fn find_term(name: &str) -> Option<&'static Term> {
    all_terms().find(|term| term.all_names().any(|known| known.eq_ignore_ascii_case(name)))
}

/// Whether any term belongs to the lab with this ID.
pub fn has_terms_for(lab: &str) -> bool {
    count_terms_for_lab(lab) > 0
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use super::*;

    #[test]
    fn no_name_or_synonym_is_defined_twice() {
        let mut owners = BTreeMap::new();
        for term in all_terms() {
            for name in term.all_names() {
                let earlier = owners.insert(name.to_lowercase(), term.name);
                assert_eq!(earlier, None, "“{name}” is also listed under “{}”", term.name);
            }
        }
    }

    #[test]
    fn a_definition_is_one_or_two_sentences() {
        for Term { name, definition, .. } in all_terms() {
            assert!(definition.starts_with(char::is_uppercase) && definition.ends_with('.'), "{name}");
            assert!(definition.matches(". ").count() <= 1 && definition.len() <= 220, "{name}");
        }
    }

    #[test]
    fn the_text_is_small_enough_for_the_web_page() {
        // The names are part of the first load. The definitions are downloaded later, with the lessons.
        let names: usize = all_terms().flat_map(Term::all_names).map(str::len).sum();
        let definitions: usize = all_terms().map(|term| term.definition.len()).sum();
        assert!(names < 20_000 && definitions < 75_000, "{names} and {definitions} bytes");
    }

    #[test]
    fn a_term_is_found_by_any_of_its_names() {
        for name in ["Fencing Token", "sequencer", "fencing number"] {
            assert_eq!(find_term(name).map(Term::name), Some("fencing token"));
        }
        assert_eq!(find_term(""), None);
    }
}
