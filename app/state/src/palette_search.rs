//! Search: everything that can be found in the current state, ranked by how well it fits a few words.
//!
//! Words match in any order and in any inflection. Synonyms and product names come from the [`glossary`], a failure's other
//! names from its `also:` line in `app/state/gallery`, and a lesson's topic from `palette_search/lesson_topics.txt`. A new lab's guarantees,
//! potholes and settings are found without any change here.

mod entries;
mod index;
mod lesson_topics;
mod matcher;
mod phrases;
mod words;

use run::sorting::SharedSort;
use std::sync::OnceLock;

use sim::Lab;

pub use self::entries::all_entries;
pub use self::index::MAX_SEARCH_RESULTS;
pub use self::index::SearchIndex;
use self::matcher::QueryMatcher;
use super::State;
use super::problems::practice::{self, Problem};
use actions::Action;
use actions::command::MenuCommand;

/// The category of a search result. Equally good results are listed in this order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum SearchEntryKind {
    Link,
    TypedCommand,
    FailureGalleryEntry,
    AppCommand,
    Page,
    Lab,
    Lesson,
    /// A practice problem, or a stage of the project.
    Problem,
    GlossaryTerm,
    Guarantee,
    SelectActor,
    Fault,
    Pothole,
    Setting,
}

impl SearchEntryKind {
    /// The category's name in search results, such as "Lesson" or "Glossary".
    pub const fn display_name(self) -> &'static str {
        match self {
            SearchEntryKind::Link => "Link",
            SearchEntryKind::TypedCommand | SearchEntryKind::AppCommand => "Command",
            SearchEntryKind::FailureGalleryEntry => "Failure",
            SearchEntryKind::Lab => "Lab",
            SearchEntryKind::Lesson => "Lesson",
            SearchEntryKind::Page => "Page",
            SearchEntryKind::Problem => "Problem",
            SearchEntryKind::GlossaryTerm => "Glossary",
            SearchEntryKind::Guarantee => "Guarantee",
            SearchEntryKind::SelectActor => "Select",
            SearchEntryKind::Fault => "Fault",
            SearchEntryKind::Pothole => "Pothole",
            SearchEntryKind::Setting => "Setting",
        }
    }
}

/// What choosing an entry does.
#[derive(Clone, Debug, PartialEq)]
pub enum SearchEntryAction {
    /// Applies these actions in order.
    Does(Vec<Action>),
    /// Opens this link or run text.
    Opens(String),
    /// Does nothing, because the entry's text already answers the query. [`all_entries`] never creates such an entry.
    NoAction,
}

/// An item that the search can find, such as a lab, a lesson or a command.
#[derive(Clone, Debug, PartialEq)]
pub struct SearchEntry {
    pub kind: SearchEntryKind,
    pub label: String,
    /// A one-sentence description of the entry, such as a glossary term's definition or a summary of a failure in the gallery.
    pub description: String,
    /// Other names by which search finds the entry, separated by commas. An entry for a setting, pothole or guarantee has its
    /// command-line name here.
    pub also: &'static str,
    /// The title of the lab that the entry belongs to. Empty if that lab is open, or if there is none.
    pub of: &'static str,
    /// The UI command, such as Play or Undo, that the entry runs, if any. It identifies the entry's keyboard shortcut, if there
    /// is one.
    pub key: Option<MenuCommand>,
    /// What choosing the entry does.
    pub chosen: SearchEntryAction,
}

impl SearchEntry {
    fn new(kind: SearchEntryKind, label: impl Into<String>, actions: Vec<Action>) -> Self {
        let chosen = SearchEntryAction::Does(actions);
        Self { kind, label: label.into(), description: String::new(), also: "", of: "", key: None, chosen }
    }

    fn with_description(self, description: impl Into<String>) -> Self {
        Self { description: description.into(), ..self }
    }

    fn actions_when_chosen(&self) -> &[Action] {
        match &self.chosen {
            SearchEntryAction::Does(actions) => actions,
            SearchEntryAction::Opens(_) | SearchEntryAction::NoAction => &[],
        }
    }

    /// The practice problem that the entry opens, if any.
    fn problem(&self) -> Option<&'static Problem> {
        let [Action::OpenProblem(id)] = self.actions_when_chosen() else { return None };
        practice::find(id)
    }
}

/// Returns the `entries` that match `query`, best first. To search the same entries repeatedly, keep a [`SearchIndex`].
pub fn search_entries(state: &State, query: &str, entries: &[SearchEntry]) -> Vec<SearchEntry> {
    SearchIndex::new(state, entries.to_vec()).search(state, query)
}

/// The labs that fit a query, best first, or all labs if the query is empty.
pub fn matching_labs(query: &str) -> Vec<&'static dyn Lab> {
    /// Labs that score less than this fraction of the best one are left out.
    const MIN_FRACTION_OF_BEST_SCORE: f32 = 0.3;
    /// Two cached matchers: one for before the lessons' keywords have been downloaded, and one for afterwards.
    static LAB_MATCHER_CACHE: [OnceLock<QueryMatcher>; 2] = [OnceLock::new(), OnceLock::new()];
    if query.trim().is_empty() {
        return catalog::labs().to_vec();
    }
    let matcher =
        LAB_MATCHER_CACHE[usize::from(crate::downloads::are_downloaded_texts_ready())].get_or_init(|| {
            let entries: Vec<SearchEntry> =
                catalog::labs().iter().map(|lab| entries::lab_entry(*lab)).collect();
            index::build_matcher(&entries, catalog::LABS[0])
        });
    let mut scored: Vec<_> =
        matcher.score_documents(query).into_iter().zip(catalog::labs().iter().copied()).collect();
    scored.order_with(|(a, _), (b, _)| b.total_cmp(a));
    let min_score = scored.first().map_or(0.0, |(best, _)| best * MIN_FRACTION_OF_BEST_SCORE);
    scored.into_iter().filter(|(score, _)| *score > min_score).map(|(_, lab)| lab).collect()
}

#[cfg(test)]
mod tests;
