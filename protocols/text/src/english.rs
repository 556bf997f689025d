//! Helpers for building grammatical sentences.

use std::fmt::Display;

/// A count with its noun: "1 key", "3 keys", "2 entries", "4 batches". The noun must have a regular plural.
pub fn pluralize(count: u64, noun: &str) -> String {
    if count == 1 { format!("1 {noun}") } else { format!("{count} {}", plural_form(noun)) }
}

/// The regular plural of a noun.
pub fn plural_form(noun: &str) -> String {
    match noun.strip_suffix('y') {
        Some(stem) if !stem.ends_with(['a', 'e', 'o', 'u']) => format!("{stem}ies"),
        _ if noun.ends_with(['s', 'x'])
            || noun.ends_with("tch")
            || noun.ends_with("nch")
            || noun.ends_with("rch")
            || noun.ends_with("sh") =>
        {
            format!("{noun}es")
        }
        _ => format!("{noun}s"),
    }
}

/// A list in prose: "n1", "n1 and n2", "n1, n2 and n3". Empty if there are no items.
pub fn join_as_prose_list(items: impl IntoIterator<Item = impl Display>) -> String {
    join_strings_with_and(items.into_iter().map(|item| item.to_string()).collect())
}

fn join_strings_with_and(items: Vec<String>) -> String {
    match items.split_last() {
        None => String::new(),
        Some((last, [])) => last.clone(),
        Some((last, rest)) => format!("{} and {last}", rest.join(", ")),
    }
}

/// An ordinal number: "first", "second", "third", "4th", "21st".
pub fn ordinal(number: u64) -> String {
    match (number, number % 10, number % 100) {
        (1, ..) => "first".to_owned(),
        (2, ..) => "second".to_owned(),
        (3, ..) => "third".to_owned(),
        (_, _, 11..=13) | (_, 0 | 4.., _) => format!("{number}th"),
        (_, 1, _) => format!("{number}st"),
        (_, 2, _) => format!("{number}nd"),
        _ => format!("{number}rd"),
    }
}

/// A noun with its indefinite article, chosen by its first letter: "a follower", "an acceptor".
pub fn with_indefinite_article(noun: &str) -> String {
    let word = noun.trim_start_matches('“');
    let starts_with_vowel =
        word.starts_with(['a', 'e', 'i', 'o', 'A', 'E', 'I', 'O']) || word.starts_with("up");
    format!("{} {noun}", if starts_with_vowel { "an" } else { "a" })
}

/// Formats the result that a client received for use in a sentence, by putting it in quotation marks. The text `nothing` stands
/// for an absent value and becomes "an empty result".
pub fn quote_client_result(text: &str) -> String {
    if text == "nothing" { "an empty result".to_owned() } else { format!("“{text}”") }
}

/// Capitalises the first word of a sentence, unless that word is an ID such as `c1`.
pub fn capitalized(sentence: &str) -> String {
    let word = sentence.split(' ').next().unwrap_or_default();
    let mut letters = sentence.chars();
    match letters.next() {
        Some(first) if !word.contains(char::is_numeric) => first.to_uppercase().chain(letters).collect(),
        _ => sentence.to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn nouns_agree_with_their_counts() {
        let counts = [(1, "key"), (2, "key"), (0, "entry"), (2, "batch"), (2, "epoch"), (3, "process")];
        let expected = ["1 key", "2 keys", "0 entries", "2 batches", "2 epochs", "3 processes"];
        assert_eq!(counts.map(|(count, noun)| pluralize(count, noun)), expected);
    }

    #[test]
    fn lists_ordinals_articles_and_capitals() {
        assert_eq!(
            [join_as_prose_list([1]), join_as_prose_list([1, 2]), join_as_prose_list([1, 2, 3])],
            ["1", "1 and 2", "1, 2 and 3"]
        );
        assert_eq!([2, 4, 11, 21, 22, 103].map(ordinal), ["second", "4th", "11th", "21st", "22nd", "103rd"]);
        assert_eq!(["acceptor", "user"].map(with_indefinite_article), ["an acceptor", "a user"]);
        assert_eq!(["the leader", "n1 leads", ""].map(capitalized), ["The leader", "n1 leads", ""]);
    }
}
