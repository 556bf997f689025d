//! Scores documents against a query.
//!
//! A document is a list of weighted phrases: its names weigh most, and its description least. The text is split into words once,
//! when a document is added. A query is then compared with the vocabulary, and the rest of the work is on word numbers.

use std::collections::HashMap;

use super::words;

/// The maximum number of words of a query that are matched. The rest are ignored.
const MAX_QUERY_WORDS: usize = 12;
/// The minimum weight at which a phrase is treated as a name of the document, rather than as a keyword or description. A query
/// that contains all the words of a name matches the document even if the query's other words do not.
const MIN_WEIGHT_COUNTED_AS_NAME: f32 = 0.8;
/// A small score bonus that breaks ties in favour of a document whose title matches the query.
const TITLE_MATCH_SCORE_BONUS: f32 = 0.02;

/// How well a word of a query matches a word of a document, from 0 to 1.
mod quality {
    pub const EXACT_MATCH_SCORE: f32 = 1.0;
    /// The match score for a query word that is the numeric part of a node's or client's ID, such as "2" for "n2".
    pub const ACTOR_ID_DIGITS_MATCH_SCORE: f32 = 0.9;
    /// The match score for an unfinished query word that is a prefix of a longer word, such as "replic" for "replica". A word
    /// counts as unfinished if it occurs nowhere in the indexed text.
    pub const PARTIAL_WORD_MATCH_SCORE: f32 = 0.9;
    pub const STEM_MATCH_SCORE: f32 = 0.85;
    pub const MISSPELT_MATCH_SCORE: f32 = 0.8;
    /// The match score for the term that an everyday word stands for, such as "stale" for "outdated".
    pub const TERM_MATCH_SCORE: f32 = 0.8;
    /// The match score for a complete query word that is a prefix of a longer word, such as "log" for "logical". A word counts as
    /// complete if it occurs in the indexed text. The score is low because the user probably meant the word as typed. A word of a
    /// name, such as "CAP", is not matched as a prefix at all.
    pub const PREFIX_MATCH_SCORE: f32 = 0.5;
}

struct WeightedPhrase {
    /// The phrase's words, as indices into the vocabulary.
    word_indices_in_vocabulary: Vec<usize>,
    weight: f32,
}

struct WordWithStem {
    text: String,
    stem: String,
    /// Whether the word occurs in some document's name.
    is_in_a_name: bool,
}

/// How well one document matches a query.
#[derive(Clone, Copy, Default)]
pub(super) struct Match {
    /// From 0 (no match) to about 2 (the query equals a full-weight phrase, such as the title).
    pub score: f32,
    /// The share of the query's words that the document has, by importance, from 0 to 1.
    pub share: f32,
}

#[derive(Default)]
pub(super) struct QueryMatcher {
    vocabulary: Vec<WordWithStem>,
    vocabulary_index_by_word: HashMap<String, usize>,
    phrases_per_document: Vec<Vec<WeightedPhrase>>,
}

impl QueryMatcher {
    /// Adds a document, given as phrases with weights from 0 to 1. The first phrase is its title.
    pub fn add_document<'a>(&mut self, phrases: impl IntoIterator<Item = (&'a str, f32)>) {
        let phrase = |(text, weight)| {
            let words = words::split_lowercase_words(text).filter(|word| !words::is_stop_word(word));
            WeightedPhrase {
                word_indices_in_vocabulary: words
                    .map(|word| self.intern_word(words::normalize_word(word), weight))
                    .collect(),
                weight,
            }
        };
        let phrases = phrases.into_iter().map(phrase).collect();
        self.phrases_per_document.push(phrases);
    }

    fn intern_word(&mut self, word: String, weight: f32) -> usize {
        let index = *self.vocabulary_index_by_word.entry(word).or_insert_with_key(|text| {
            let stem = words::stem(text).to_owned();
            self.vocabulary.push(WordWithStem { text: text.clone(), stem, is_in_a_name: false });
            self.vocabulary.len() - 1
        });
        self.vocabulary[index].is_in_a_name |= weight >= MIN_WEIGHT_COUNTED_AS_NAME;
        index
    }

    /// Whether `word` is a whole word of some document's name. One or two letters are taken for the start of a longer word.
    pub fn is_in_a_name(&self, word: &str) -> bool {
        let index = self.vocabulary_index_by_word.get(word);
        word.len() > 2 && index.is_some_and(|index| self.vocabulary[*index].is_in_a_name)
    }

    fn is_in_vocabulary(&self, word: &str) -> bool {
        self.vocabulary_index_by_word.contains_key(&words::normalize_word(word.to_owned()))
    }

    /// Scores how well each document matches `query`, in the order of the [`Self::add_document`] calls.
    pub fn score_documents(&self, query: &str) -> Vec<f32> {
        self.match_documents(query).iter().map(|found| found.score).collect()
    }

    pub fn match_documents(&self, query: &str) -> Vec<Match> {
        let typed: Vec<String> = words::split_lowercase_words(query).take(MAX_QUERY_WORDS).collect();
        let mut matches = self.score_query_words(&typed);
        if let Some(respaced) = self.join_or_split_query_words(&typed) {
            for (found, other) in matches.iter_mut().zip(self.score_query_words(&respaced)) {
                if other.score > found.score {
                    *found = other;
                }
            }
        }
        matches
    }

    /// Tries to fix the query's spacing by joining two words ("fail over") or splitting one ("splitbrain"). Returns the corrected
    /// words, or `None` if neither gives known words.
    fn join_or_split_query_words(&self, query_words: &[String]) -> Option<Vec<String>> {
        let replaced = |start: usize, count: usize, words: &[&str]| {
            let mut query_words = query_words.to_vec();
            query_words.splice(start..start + count, words.iter().map(|word| (*word).to_owned()));
            query_words
        };
        let joined = query_words.windows(2).enumerate().find_map(|(index, pair)| {
            let word = pair.concat();
            (pair[1].len() > 1 && self.is_in_vocabulary(&word)).then(|| replaced(index, 2, &[&word]))
        });
        joined.or_else(|| {
            let mut unknown = query_words
                .iter()
                .enumerate()
                .filter(|(_, word)| word.len() < 30 && !self.is_in_vocabulary(word));
            unknown.find_map(|(index, word)| {
                let mut halves =
                    (3..word.len().saturating_sub(2)).filter_map(|mid| word.split_at_checked(mid));
                let (first, second) = halves
                    .find(|(first, second)| self.is_in_vocabulary(first) && self.is_in_vocabulary(second))?;
                Some(replaced(index, 1, &[first, second]))
            })
        })
    }

    fn score_query_words(&self, query_words: &[String]) -> Vec<Match> {
        // A query that has only fillers may be the beginning of a word: "to" of "tombstone".
        let only_fillers = query_words.iter().all(|word| words::is_stop_word(word));
        let kept =
            query_words.iter().enumerate().filter(|(_, word)| only_fillers || !words::is_stop_word(word));
        let mut query: Vec<QueryWord> =
            kept.map(|(index, word)| self.analyze_query_word(word, index + 1 == query_words.len())).collect();
        let total: f32 = query.iter().map(|word| word.importance).sum();
        query.iter_mut().for_each(|word| word.importance /= total);
        self.phrases_per_document.iter().map(|phrases| score_document(&query, phrases)).collect()
    }

    fn analyze_query_word(&self, typed_word: &str, is_last: bool) -> QueryWord {
        let word_match_scores = self.word_match_scores(typed_word, is_last);
        let is_in_vocabulary = |phrase: &WeightedPhrase| {
            phrase
                .word_indices_in_vocabulary
                .iter()
                .any(|word| word_match_scores[*word] > quality::PREFIX_MATCH_SCORE)
        };
        let frequency =
            self.phrases_per_document.iter().filter(|phrases| phrases.iter().any(is_in_vocabulary)).count();
        // Rare words say more about what the user wants. The constant keeps a very rare word from outweighing all others.
        let importance = (1.0 + self.phrases_per_document.len() as f32 / (frequency as f32 + 10.0)).ln();
        let is_vague = words::is_low_importance_word(&words::normalize_word(typed_word.to_owned()));
        QueryWord { word_match_scores, importance: if is_vague { importance / 4.0 } else { importance } }
    }

    fn word_match_scores(&self, typed_word: &str, is_last: bool) -> Vec<f32> {
        let text = words::normalize_word(typed_word.to_owned());
        let stem = words::stem(&text);
        let term_stems = words::term_stems(stem);
        let is_number = typed_word.parse::<u16>().is_ok();
        let prefix = match self.vocabulary_index_by_word.contains_key(&text) {
            _ if !is_last && typed_word.len() < 3 => 0.0,
            _ if self.is_in_a_name(&text) => 0.0,
            true => quality::PREFIX_MATCH_SCORE,
            false => quality::PARTIAL_WORD_MATCH_SCORE,
        };
        let quality = |word: &WordWithStem| match &word.text {
            other if *other == text => quality::EXACT_MATCH_SCORE,
            other if is_number && other.strip_prefix(['n', 'c']) == Some(typed_word) => {
                quality::ACTOR_ID_DIGITS_MATCH_SCORE
            }
            other if word.stem == stem && other.starts_with(typed_word) => {
                prefix.max(quality::STEM_MATCH_SCORE)
            }
            _ if word.stem == stem => quality::STEM_MATCH_SCORE,
            _ if term_stems.contains(&word.stem.as_str()) => quality::TERM_MATCH_SCORE,
            other if other.starts_with(typed_word) => prefix,
            _ => 0.0,
        };
        let qualities: Vec<f32> = self.vocabulary.iter().map(quality).collect();
        if qualities.iter().any(|quality| *quality > 0.0) {
            qualities
        } else {
            self.misspelling_match_scores(&text)
        }
    }

    /// Treats `text`, which matches no known word, as a typo, and returns a score for each vocabulary word: nonzero if `text`
    /// could be a misspelling of it. Longer words may have more typing errors.
    fn misspelling_match_scores(&self, text: &str) -> Vec<f32> {
        let errors = usize::from(text.len() > 4) + usize::from(text.len() > 8);
        let is_near = |word: &WordWithStem| {
            word.text.len().abs_diff(text.len()) <= errors
                && word.text.chars().next() == text.chars().next()
                && strsim::osa_distance(&word.text, text) <= errors
        };
        self.vocabulary
            .iter()
            .map(|word| if is_near(word) { quality::MISSPELT_MATCH_SCORE } else { 0.0 })
            .collect()
    }
}

struct QueryWord {
    /// How well this query word matches each vocabulary word, from 0 to 1, in vocabulary order.
    word_match_scores: Vec<f32>,
    /// The word's weight within the query. The weights of a query's words add up to 1.
    importance: f32,
}

/// Scores how well a document's `phrases` match `query`, from 0 (no match) to about 2. The score mainly adds two parts, each from
/// 0 to 1: how much of the query the document covers, and how close its best phrase is to the query.
fn score_document(query: &[QueryWord], phrases: &[WeightedPhrase]) -> Match {
    let mut best_matches = [0.0_f32; MAX_QUERY_WORDS + 1];
    let mut closest = 0.0_f32;
    let mut query_has_a_name = false;
    let mut title_share = 0.0;
    for (index, phrase) in
        phrases.iter().enumerate().filter(|(_, phrase)| !phrase.word_indices_in_vocabulary.is_empty())
    {
        let (mut matched_words, mut share) = (0, 0.0);
        for (word, best) in query.iter().zip(&mut best_matches) {
            let quality = phrase
                .word_indices_in_vocabulary
                .iter()
                .map(|index| word.word_match_scores[*index])
                .fold(0.0, f32::max);
            *best = best.max(quality * phrase.weight);
            matched_words += usize::from(quality > 0.0);
            share += quality * word.importance;
        }
        if index == 0 {
            title_share = share;
        }
        let completeness = (matched_words as f32 / phrase.word_indices_in_vocabulary.len() as f32).min(1.0);
        closest = closest.max(phrase.weight * share * completeness);
        query_has_a_name |= matched_words >= phrase.word_indices_in_vocabulary.len()
            && phrase.weight >= MIN_WEIGHT_COUNTED_AS_NAME;
    }
    let matches = || query.iter().zip(best_matches).filter(|(_, best)| *best > 0.0);
    let matched_share: f32 = matches().map(|(word, _)| word.importance).sum();
    if matched_share < 0.6 && !query_has_a_name {
        return Match::default();
    }
    let coverage: f32 = matches().map(|(word, best)| word.importance * best).sum();
    let score = (coverage + closest + TITLE_MATCH_SCORE_BONUS * title_share) * (1.0 + matched_share) / 2.0;
    Match { score, share: matched_share }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn best(query: &str) -> Option<usize> {
        let mut matcher = QueryMatcher::default();
        matcher.add_document([("vector clock", 1.0), ("One counter per node.", 0.3)]);
        matcher.add_document([("wall clock", 1.0)]);
        matcher.add_document([("failover", 1.0), ("split brain", 0.9)]);
        matcher.add_document([("counter", 1.0)]);
        let scores = matcher.score_documents(query);
        (0..scores.len()).filter(|at| scores[*at] > 0.0).max_by(|a, b| scores[*a].total_cmp(&scores[*b]))
    }

    #[test]
    fn order_inflection_spacing_and_typing_errors_do_not_matter() {
        for query in ["clocks vector", "what is a vector clock?", "vect", "vectro clock", "vectorclock"] {
            assert_eq!(best(query), Some(0), "{query}");
        }
        for query in ["fail over", "splitbrain", "failover in production"] {
            assert_eq!(best(query), Some(2), "{query}");
        }
    }

    #[test]
    fn a_name_beats_a_description() {
        assert_eq!(best("counters"), Some(3));
    }

    #[test]
    fn odd_queries_find_nothing() {
        for query in ["", "?!", "zzzz", "grüße 日本語日本語", &"zz ".repeat(500), &"z".repeat(100_000)]
        {
            assert_eq!(best(query), None, "{query}");
        }
    }
}
