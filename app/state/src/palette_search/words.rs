//! Splits text into words, and reduces the words to forms that can be compared.

/// Words that search ignores because they say nothing about a topic, such as "the". The list must stay sorted, for binary search.
#[rustfmt::skip]
const STOP_WORDS: &[&str] = &[
    "a", "about", "algorithm", "am", "an", "and", "are", "as", "at", "be", "been", "being", "between", "by", "can", "could",
    "did", "didn", "difference", "do", "does", "doesn", "don", "example", "explain", "explained", "for", "from", "had",
    "has", "have", "how", "i", "if", "in", "is", "isn", "it", "its", "me", "might", "must", "my", "of", "on", "or", "our",
    "pattern", "problem", "s", "should", "so", "t", "than", "that", "the", "their", "them", "then", "there", "these",
    "they", "this", "those", "to", "tutorial", "us", "versus", "vs", "was", "we", "were", "what", "when", "where", "which",
    "who", "why", "will", "with", "work", "works", "would", "you", "your",
];

/// Generic words, such as "distributed" and "system", that could describe almost any search entry. They get a low weight in a
/// query.
#[rustfmt::skip]
const LOW_IMPORTANCE_WORDS: &[&str] = &[
    "after", "always", "any", "avoid", "distributed", "ever", "get", "go", "goe", "got", "handle", "happen", "just", "make",
    "need", "never", "not", "prevent", "protocol", "really", "some", "still", "system", "use", "want", "went",
];

/// Everyday words, and the terms that the lessons use for them. A query's word in any inflection also matches those terms.
const EVERYDAY_WORDS: &[(&str, &str)] = &[
    ("again twice", "duplicate retry repeat"),
    ("answer reply", "response"),
    ("ask call question", "request"),
    ("away broken dead gone", "crash fail unavailable"),
    ("behind", "lag"),
    ("boss master", "leader primary"),
    ("cheat liar lie", "byzantine attack"),
    ("computer machine server", "node server"),
    ("copy", "replica"),
    ("cut disconnect", "partition"),
    ("disagree inconsistent", "diverge differ conflict"),
    ("disappear forget gone missing vanish", "lose"),
    ("finish", "terminate livelock"),
    ("freeze frozen sleep", "pause stall"),
    ("job", "task"),
    ("mistake", "bug"),
    ("old outdated", "stale"),
    ("save", "persist durable"),
    ("undo", "compensate abort"),
    ("update", "write"),
];

/// The suffixes that [`stem`] removes. It uses the first match, so a longer suffix such as "ation" must come before a shorter one
/// such as "ion".
#[rustfmt::skip]
const STEM_SUFFIXES: &[&str] = &[
    "ability", "able", "ation", "ating", "ated", "ator", "ate", "ence", "ency", "ent", "ance", "ant", "ness", "ion", "ing",
    "ity", "ure", "ed", "ly", "or", "er",
];

/// The words of a text, in lower case. Any character that is not a letter or a digit separates words.
pub(super) fn split_lowercase_words(text: &str) -> impl Iterator<Item = String> {
    text.split(|character: char| !character.is_alphanumeric())
        .filter(|word| !word.is_empty())
        .map(str::to_lowercase)
}

pub(super) fn is_stop_word(word: &str) -> bool {
    STOP_WORDS.binary_search(&word).is_ok()
}

/// Whether `word` is too generic to count much in a query, such as "system". It must already have been through
/// [`normalize_word`].
pub(super) fn is_low_importance_word(word: &str) -> bool {
    LOW_IMPORTANCE_WORDS.contains(&word)
}

/// The stems of the terms that the everyday word with this stem stands for.
pub(super) fn term_stems(everyday_stem: &str) -> Vec<&'static str> {
    let rows =
        EVERYDAY_WORDS.iter().filter(|(words, _)| words.split(' ').any(|word| stem(word) == everyday_stem));
    rows.flat_map(|(_, terms)| terms.split(' ').map(stem)).collect()
}

/// Whether `query` is a question or describes a symptom, rather than naming something.
pub(super) fn is_sentence(query: &str) -> bool {
    let is_filler = |word: String| is_stop_word(&word) || is_low_importance_word(&normalize_word(word));
    split_lowercase_words(query).count() > 2 && split_lowercase_words(query).any(is_filler)
}

/// The difficulty of practice problems that a lower-case word asks for, if any.
pub(super) fn difficulty(word: &str) -> Option<&'static str> {
    match word {
        "easy" | "easier" | "easiest" => Some("Easy"),
        "medium" => Some("Medium"),
        "hard" | "harder" | "hardest" | "difficult" => Some("Hard"),
        _ => None,
    }
}

/// A lower-case word in the singular and with American spelling: "retries" gives "retry", "linearisable" gives "linearizable".
pub(super) fn normalize_word(mut word: String) -> String {
    if let Some(difficulty) = difficulty(&word) {
        return difficulty.to_lowercase();
    }
    if word.len() > 4 && word.ends_with("ies") {
        word.replace_range(word.len() - 3.., "y");
    } else if word.ends_with("sses") {
        word.truncate(word.len() - 2);
    } else if word.len() > 3
        && word.ends_with('s')
        && !["ss", "us", "is"].iter().any(|end| word.ends_with(end))
    {
        word.pop();
    }
    let british = ["ise", "ised", "ising", "isation", "isable", "isability"];
    if let Some(start) = british.iter().find_map(|end| word.strip_suffix(end)).map(str::len)
        && start > 4
    {
        word.replace_range(start..start + 2, "iz");
    }
    word
}

/// The part of a normalised word that its inflections share: "replic" for "replica", "replicated" and "replication".
pub(super) fn stem(word: &str) -> &str {
    let word = match word {
        "lost" | "loss" => "lose",
        "written" | "wrote" => "write",
        "die" | "died" | "dying" => "crash",
        "chosen" => "choose",
        _ => word,
    };
    let strip = |ending: &&str| {
        let shortest = if matches!(*ending, "ing" | "ed") { 3 } else { 4 };
        word.strip_suffix(ending).filter(|stem| stem.len() >= shortest)
    };
    let mut stem = match STEM_SUFFIXES.iter().find_map(strip) {
        // "committed", "lagging"
        Some(stem)
            if ["tt", "gg", "pp", "nn", "dd"].iter().any(|end| stem.ends_with(end)) && stem.len() > 3 =>
        {
            &stem[..stem.len() - 1]
        }
        Some(stem) => stem,
        None => word,
    };
    while stem.len() > 3 && stem.ends_with(['a', 'e', 'i', 'y']) {
        stem = &stem[..stem.len() - 1];
    }
    stem
}

/// A name reduced to a key, so that "Vector clocks" and "vector-clock" are equal.
pub(super) fn normalized_name_key(name: &str) -> String {
    split_lowercase_words(name).map(normalize_word).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn stem_of(word: &str) -> String {
        stem(&normalize_word(word.to_owned())).to_owned()
    }

    #[test]
    fn inflections_share_a_stem() {
        for family in [
            "replica replicas replicate replicated replication",
            "retry retries retried retrying",
            "commit commits committed",
            "linearizable linearisable linearizability",
            "cache caches caching",
            "elect elected elections",
            "lose lost losing loss",
            "batch batches batching",
            "fail failed failures",
        ] {
            let stems: Vec<String> = family.split(' ').map(stem_of).collect();
            assert!(stems.iter().all(|stem| *stem == stems[0]), "{stems:?}");
        }
    }

    #[test]
    fn different_words_stay_apart() {
        for (a, b) in [("lock", "log"), ("lease", "least"), ("redis", "read"), ("stale", "stall")] {
            assert_ne!(stem_of(a), stem_of(b));
        }
        assert_eq!(stem_of("größe"), "größ");
    }

    #[test]
    fn fillers_are_sorted_for_binary_search() {
        assert!(STOP_WORDS.is_sorted());
    }
}
