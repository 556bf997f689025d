//! Compares sentences by their words and by what they refer to, such as “slot 5” or “transaction n1.23”.
//!
//! Labs describe facts, rules and violations only as text, so this is how a story tells which events are about the same thing.

use sim::ids::ActorId;
use sim::ordered::SortedSet;

/// Nouns for the places where data lives. An event about another such place has nothing to do with the failure, whereas
/// another term or ballot often does.
const PLACES: [&str; 11] = [
    "slot",
    "entry",
    "offset",
    "number",
    "transaction",
    "workflow",
    "order",
    "block",
    "snapshot",
    "p",
    "account",
];
const STOP_WORDS: [&str; 30] = [
    "the", "and", "but", "for", "has", "had", "was", "its", "not", "that", "with", "from", "because",
    "although", "which", "after", "before", "been", "already", "have", "there", "their", "only", "than",
    "until", "within", "while", "when", "does", "still",
];
/// Words that begin with the same letters, up to this many, count as forms of one word.
const STEM_LETTERS: usize = 4;

/// What a sentence is about.
#[derive(Clone, Debug, Default)]
pub(super) struct Terms {
    /// The stems of its words, and the IDs of its actors.
    pub words: SortedSet<String>,
    /// The things that it identifies, each as a noun and an ID.
    pub references: SortedSet<(String, String)>,
}

impl Terms {
    pub fn of(text: &str) -> Self {
        let (mut terms, mut noun, mut is_quoted) = (Self::default(), String::new(), false);
        let mut tokens = text.split_whitespace().peekable();
        while let Some(token) = tokens.next() {
            let word = token.trim_matches(|letter: char| !letter.is_alphanumeric());
            let word = word.strip_suffix("'s").unwrap_or(word).to_lowercase();
            let is_duration =
                tokens.peek().is_some_and(|unit| matches!(unit.trim_end_matches([',', '.']), "s" | "ms"));
            let is_id = word.contains(char::is_numeric) && word.parse::<ActorId>().is_err() && !is_duration;
            let is_in_quotation = is_quoted || token.starts_with('“');
            is_quoted = is_in_quotation && !token.contains('”');
            if !is_in_quotation && is_partition(&word) {
                terms.references.insert(("p".to_owned(), word.clone()));
            } else if !noun.is_empty() && (is_id || token.starts_with('“') && PLACES.contains(&&*noun)) {
                terms
                    .references
                    .insert((if noun == "index" { "entry".to_owned() } else { noun }, word.clone()));
            }
            let mut is_noun = false;
            for part in word.split(|letter: char| !letter.is_alphanumeric()) {
                is_noun =
                    part.len() > 2 && part.chars().all(char::is_alphabetic) && !STOP_WORDS.contains(&part);
                if is_noun {
                    terms.words.insert(part.chars().take(STEM_LETTERS).collect());
                } else if part.starts_with(char::is_alphabetic)
                    && part.contains(char::is_numeric)
                    && !word.contains('.')
                {
                    terms.words.insert(part.to_owned());
                }
            }
            noun = if is_noun && token.ends_with(char::is_alphabetic) { word } else { String::new() };
        }
        terms
    }

    /// The words that name a key, such as “k24”.
    pub fn keys(&self) -> Vec<String> {
        let is_key = |word: &&String| {
            word.contains(char::is_numeric) && word.parse::<ActorId>().is_err() && !is_partition(word)
        };
        self.words.iter().filter(is_key).cloned().collect()
    }

    /// Whether both identify one and the same thing.
    pub fn shares_reference(&self, other: &Self) -> bool {
        !self.references.is_disjoint(&other.references)
    }

    /// Whether both name the same slot, transaction or other place.
    pub fn shares_place(&self, other: &Self) -> bool {
        self.references.intersection(&other.references).any(|(noun, _)| PLACES.contains(&&**noun))
    }

    /// Whether it names a kind of place that `topic` names too, but only other ones: slot 7 where the topic is slot 5.
    pub fn strays_from(&self, topic: &Self) -> bool {
        PLACES.iter().any(|place| {
            let of = |terms: &'_ Self| terms.references.iter().any(|(noun, _)| noun == place);
            of(self)
                && of(topic)
                && self.references.intersection(&topic.references).all(|(noun, _)| noun != place)
        })
    }
}

fn is_partition(word: &str) -> bool {
    word.strip_prefix('p').is_some_and(|number| number.parse::<u16>().is_ok())
}

/// Whether `text` contains `word`, and not just as a part of a longer word or number.
pub(super) fn mentions(text: &str, word: &str) -> bool {
    text.match_indices(word).any(|(at, _)| {
        !text[..at].ends_with(char::is_alphanumeric)
            && !text[at + word.len()..].starts_with(char::is_alphanumeric)
    })
}

/// The share of the words of `text` that `other` also has, in percent.
pub(super) fn overlap(text: &str, other: &str) -> usize {
    let (text, other) = (Terms::of(text), Terms::of(other));
    let shared = text.words.intersection(&other.words).count()
        + text.references.intersection(&other.references).count();
    shared * 100 / (text.words.len() + text.references.len()).max(1)
}

/// Whether `text` adds nothing to `other`: it has nearly the same words, and identifies nothing else.
pub(super) fn restates(text: &str, other: &str) -> bool {
    let (ours, theirs) = (Terms::of(text), Terms::of(other));
    let has_same_actors = ours.words.difference(&theirs.words).all(|word| word.parse::<ActorId>().is_err());
    let has_same_quotes =
        text.split('“').skip(1).filter_map(|it| it.split('”').next()).all(|it| other.contains(it));
    overlap(text, other) >= 75
        && has_same_quotes
        && has_same_actors
        && ours.references.is_subset(&theirs.references)
}

/// The words that follow the first actor of a sentence.
fn predicate(text: &str) -> impl Iterator<Item = &str> {
    text.split(' ').skip_while(|word| word.trim_end_matches(',').parse::<ActorId>().is_err()).skip(1)
}

/// The level that a fact such as "n1 has 12 requests in its queue" reports.
pub(super) fn level(text: &str) -> Option<u64> {
    let mut words = predicate(text);
    words.next().filter(|verb| matches!(*verb, "has" | "holds")).and(words.next())?.parse().ok()
}

/// Whether a fact only reports a level or a routine state, as in "n1 becomes idle".
pub(super) fn is_gauge(text: &str) -> bool {
    let is_state = matches!(predicate(text).take(3).collect::<Vec<_>>()[..], ["is" | "becomes", _]);
    is_state || level(text).is_some() || text.contains(" and considers ")
}

/// The letters of a sentence outside quotation marks, except for the “s” of plurals. They identify the branch of a rule, whatever values it compared.
pub(super) fn wording(sentence: &str) -> String {
    let mut is_quoted = false;
    let is_kept = |letter: &char| {
        is_quoted ^= matches!(letter, '“' | '”');
        !is_quoted && letter.is_alphabetic() && *letter != 's'
    };
    sentence.chars().filter(is_kept).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn another_slot_is_off_topic_but_another_ballot_is_not() {
        let topic = Terms::of("“tea” was chosen for slot 5, but a majority accepted “oats” in ballot 12");
        assert!(Terms::of("n2 learns that “tea” is chosen for slot 7").strays_from(&topic));
        let earlier = Terms::of("n2 accepts “tea” for slot 5 in ballot 3, after 12 ms");
        assert!(!earlier.strays_from(&topic) && earlier.shares_place(&topic));
    }

    #[test]
    fn a_sentence_with_the_same_numbers_in_other_roles_is_news() {
        let told = "n2 accepts “milk” for slot 1, because ballot 8 is not below its promise, 8";
        assert!(restates("n2 accepts “milk” for slot 1 in ballot 8", told));
        assert!(!restates("n2 accepts “milk” for slot 1 in ballot 1", told));
        assert!(!restates("n3 accepts “milk” for slot 1 in ballot 8", told));
    }
}
