//! Ranks the entries for a query.

use actions::Action;
use run::sorting::SharedSort;
use std::panic::AssertUnwindSafe;
use std::sync::OnceLock;

use sim::Lab;

use super::matcher::{Match, QueryMatcher};
use super::{SearchEntry, SearchEntryAction, SearchEntryKind, phrases, words};
use crate::State;
use crate::downloads;

/// The most results that a search returns.
pub const MAX_SEARCH_RESULTS: usize = 40;
/// Results that score less than this fraction of the best one are left out.
const MIN_FRACTION_OF_BEST_SCORE: f32 = 0.15;
/// The penalty for search results of a category that has already appeared. A category's second result has its score multiplied by
/// this factor, its third by the square, and so on down to a floor. This keeps the top results a mix of lessons, labs and
/// failures.
const REPEATED_KIND_SCORE_FACTOR: f32 = 0.75;
/// The score that is added when the query equals an entry's label.
const EXACT_LABEL_BONUS: f32 = 0.2;
/// The minimum search score of an app command when the query abbreviates its label, such as "cl" for "Copy link".
const INITIALS_MATCH_SCORE: f32 = 0.9;

/// The share of a query that an entry must match if it acts on the run. It leaves room for a vague word.
const MIN_SHARE_FOR_ACTION: f32 = 0.85;

/// A search index over the command palette's entries, for running many queries. The entries' text is split into words once, at
/// the first search.
pub struct SearchIndex {
    entries: Vec<SearchEntry>,
    /// The lab that was open when the entries were made.
    /// A lab is immutable, so a panic cannot leave it inconsistent. The wrapper keeps the command palette unwind-safe.
    open_lab: AssertUnwindSafe<&'static dyn Lab>,
    matcher: OnceLock<QueryMatcher>,
    /// Whether the downloadable texts (lessons, failure gallery and glossary definitions) were available when the index was
    /// built. If not, the index lacks their entries and goes stale when they arrive.
    was_built_after_downloads: bool,
}

impl SearchIndex {
    /// Creates a search index over `entries`, which must have been built for the lab that is open in `state`.
    pub fn new(state: &State, entries: Vec<SearchEntry>) -> Self {
        Self {
            entries,
            open_lab: AssertUnwindSafe(state.lab()),
            matcher: OnceLock::new(),
            was_built_after_downloads: downloads::are_downloaded_texts_ready(),
        }
    }

    /// Whether the index must be rebuilt because the lessons and other downloadable texts have arrived since it was built.
    pub fn is_stale(&self) -> bool {
        !self.was_built_after_downloads && downloads::are_downloaded_texts_ready()
    }

    /// The results for a query, best first. If the query is a link or a valid command, that is the first result.
    pub fn search(&self, state: &State, query: &str) -> Vec<SearchEntry> {
        let query = query.trim();
        if looks_like_a_link(query) {
            let chosen = SearchEntryAction::Opens(query.to_owned());
            return vec![SearchEntry {
                chosen,
                ..SearchEntry::new(SearchEntryKind::Link, "Open this run", Vec::new())
            }];
        }
        let ranked =
            if query.is_empty() { self.entries.iter().collect() } else { self.ranked_entries(query) };
        typed_command_entry(state, query)
            .into_iter()
            .chain(ranked.into_iter().cloned())
            .take(MAX_SEARCH_RESULTS)
            .collect()
    }

    fn ranked_entries(&self, query: &str) -> Vec<&SearchEntry> {
        let matcher = self.matcher.get_or_init(|| build_matcher(&self.entries, self.open_lab.0));
        let query_letters: String = words::split_lowercase_words(query).collect();
        // "CAP" names a topic, so it must not match as an abbreviation of a command.
        let abbreviation = if matcher.is_in_a_name(&query_letters) { "" } else { &query_letters };
        let difficulty = words::split_lowercase_words(query).find_map(|word| words::difficulty(&word));
        let has_difficulty = |entry: &SearchEntry| {
            difficulty
                .is_none_or(|wanted| entry.problem().is_none_or(|problem| problem.difficulty() == wanted))
        };

        let is_sentence = words::is_sentence(query)
            && !self.entries.iter().any(|entry| entry.label.eq_ignore_ascii_case(query));

        let scored = matcher.match_documents(query).into_iter().zip(&self.entries);
        let mut results: Vec<(f32, &SearchEntry)> = scored
            .filter(|(_, entry)| has_difficulty(entry))
            .map(|(found, entry)| {
                let score = relevance(found, entry, is_sentence);
                (ranking_score(score, entry, query, abbreviation), entry)
            })
            .collect();
        let best = results.iter().map(|(score, _)| *score).fold(0.0, f32::max);
        results.retain(|(score, _)| *score > best * MIN_FRACTION_OF_BEST_SCORE);
        sort_by_score(&mut results);
        let mut factors = std::collections::BTreeMap::new();
        for (score, entry) in &mut results {
            if !matches!(
                entry.kind,
                SearchEntryKind::AppCommand
                    | SearchEntryKind::Page
                    | SearchEntryKind::SelectActor
                    | SearchEntryKind::Fault
            ) {
                let factor = factors.entry(entry.kind.display_name()).or_insert(1.0_f32);
                *score *= *factor;
                *factor = (*factor * REPEATED_KIND_SCORE_FACTOR).max(0.4);
            }
        }
        sort_by_score(&mut results);
        results.into_iter().map(|(_, entry)| entry).collect()
    }
}

pub(super) fn build_matcher(entries: &[SearchEntry], open_lab: &'static dyn Lab) -> QueryMatcher {
    let mut matcher = QueryMatcher::default();
    entries.iter().for_each(|entry| matcher.add_document(phrases::searchable_phrases(entry, open_lab)));
    matcher
}

fn sort_by_score(results: &mut [(f32, &SearchEntry)]) {
    results.order_with(|(a_score, a), (b_score, b)| b_score.total_cmp(a_score).then(a.kind.cmp(&b.kind)));
}

/// Adjusts a match for what the user is after. An action must be asked for in full, so “crash recovery” does not offer to crash a
/// node. A sentence calls for a lesson, rather than for a setting or a fault that shares its words.
fn relevance(found: Match, entry: &SearchEntry, is_sentence: bool) -> f32 {
    let is_action = matches!(
        entry.kind,
        SearchEntryKind::AppCommand | SearchEntryKind::SelectActor | SearchEntryKind::Fault
    );
    if is_action && found.share < MIN_SHARE_FOR_ACTION {
        return 0.0;
    }
    if !is_sentence {
        return found.score;
    }

    let weight = match entry.kind {
        SearchEntryKind::Lesson | SearchEntryKind::Problem => 1.3,
        SearchEntryKind::Setting | SearchEntryKind::Pothole | SearchEntryKind::Guarantee => 0.7,
        SearchEntryKind::Fault => 0.4,
        _ => 1.0,
    };
    found.score * weight
}

/// Adjusts the text-match `score` of `entry` for ranking: weights it by the entry's kind, and rewards a query that equals the
/// label or abbreviates a command. `query_letters` is the query without spaces and punctuation.
fn ranking_score(score: f32, entry: &SearchEntry, query: &str, query_letters: &str) -> f32 {
    if entry.kind == SearchEntryKind::AppCommand
        && score < INITIALS_MATCH_SCORE
        && matches_initials(query_letters, &entry.label)
    {
        return INITIALS_MATCH_SCORE;
    }
    let names_a_topic = matches!(
        entry.kind,
        SearchEntryKind::GlossaryTerm | SearchEntryKind::Guarantee | SearchEntryKind::Lab
    );
    let bonus =
        if !names_a_topic && entry.label.eq_ignore_ascii_case(query) { EXACT_LABEL_BONUS } else { 0.0 };
    let is_a_detail = matches!(
        entry.kind,
        SearchEntryKind::Setting | SearchEntryKind::Pothole | SearchEntryKind::Guarantee
    );
    let weight = match entry.kind {
        _ if is_a_detail && entry.of.is_empty() => 0.85,
        _ if is_a_detail => 0.8,
        SearchEntryKind::SelectActor => 0.9,
        // A week on a topic comes after the topic's own lessons and lab.
        SearchEntryKind::Page => 0.9,
        // Each fault is listed once per node, which would crowd out everything else on its topic.
        SearchEntryKind::Fault => 0.75,
        // A run that shows a failure comes just before its definition.
        SearchEntryKind::FailureGalleryEntry => 1.015,
        _ => 1.0,
    };
    (score + bonus) * weight
}

/// Whether `query_letters` abbreviates `label` by the beginnings of its words, in order: "cl" and "coli" both match "Copy link".
pub(super) fn matches_initials(query_letters: &str, label: &str) -> bool {
    let first = |text: &str| text.chars().next().map(|letter| letter.to_ascii_lowercase());
    if first(query_letters) != first(label) {
        return false;
    }

    let mut left = query_letters;
    for word in label.split(' ') {
        let same =
            left.chars().zip(word.chars()).take_while(|(typed, letter)| typed.eq_ignore_ascii_case(letter));
        let taken: usize = same.map(|(typed, _)| typed.len_utf8()).sum();
        left = &left[taken..];
    }
    left.is_empty() && !query_letters.is_empty()
}

fn looks_like_a_link(text: &str) -> bool {
    let holds_a_link = || {
        run::format::pasted_link::extract_link(text)
            != Err(run::format::pasted_link::ExtractLinkError::NoLinkFound)
    };
    let is_a_run =
        text.strip_prefix("potholes ").is_some_and(|rest| rest.starts_with(|c: char| c.is_ascii_digit()));
    ["#", "http://", "https://"].iter().any(|start| text.starts_with(start)) || is_a_run || holds_a_link()
}

/// The entry that runs the query as a command, if it is a valid one.
fn typed_command_entry(state: &State, query: &str) -> Option<SearchEntry> {
    let names = state.lab().names();
    let mut command = sim::command::parse_command(query).ok()?;
    names.update_names(&mut command);
    state.playback.validate_command(&command).ok()?;
    let label = format!("Run “{command}”");
    let effect = run::moves::describe_command(names, &command, state.playback.is_taking_moves());
    let effect = format!("{}.", sim::kit::capitalized(&effect));
    Some(
        SearchEntry::new(SearchEntryKind::TypedCommand, label, vec![Action::Do(command)])
            .with_description(effect),
    )
}
