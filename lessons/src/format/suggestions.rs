//! "Did you mean …?" suggestions for unknown words.

use run::Run;
use sim::names::NameKind;
use text::spelling::closest_match;

/// The sentence to append to an error about `word` if it is a typo of a known word, with the full stop before it. Otherwise empty.
pub(crate) fn suggestion<'a>(word: &str, known: impl IntoIterator<Item = &'a str>) -> String {
    let meant = closest_match(word, known).filter(|meant| *meant != word);
    meant.map(|meant| format!(". Did you mean “{meant}”?")).unwrap_or_default()
}

/// An error message for an unknown word, such as `unknown setting “node”; did you mean “nodes”?`. If no known word is close, it
/// lists them all.
pub fn unknown_word_message(noun: &str, word: &str, known: &[&str]) -> String {
    let word: String = word.chars().take(40).collect();
    match closest_match(&word, known.iter().copied()) {
        Some(meant) => format!("unknown {noun} “{word}”; did you mean “{meant}”?"),
        None => format!("unknown {noun} “{word}”; use one of {}", known.join(", ")),
    }
}

/// Checks that `word` is one of `ids`, or a former name of one of them. Otherwise returns an error message
/// that suggests a correction. `noun` says what was expected, such as `setting`.
pub(crate) fn validate_id(
    run: &Run,
    kind: NameKind,
    noun: &str,
    word: &str,
    ids: &[&str],
) -> Result<(), String> {
    let names = run.lab().names();
    if ids.contains(&names.current_id(kind, word)) {
        return Ok(());
    }
    Err(unknown_word_message(noun, word, ids))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn typos_get_a_suggestion_and_other_words_do_not() {
        let known = ["broken", "holds", "down", "up"];
        assert!(unknown_word_message("word", "brokn", &known).ends_with("did you mean “broken”?"));
        assert!(
            unknown_word_message("word", "banana", &known).ends_with("use one of broken, holds, down, up")
        );
    }
}
