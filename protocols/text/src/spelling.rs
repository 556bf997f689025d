//! Suggests corrections for misspelt commands, settings and names.

/// The length, in characters, above which an unknown word gets no "did you mean" suggestion.
const MAX_TYPO_WORD_CHARS: usize = 60;

/// Returns the known word that is closest to `word`, if it is close enough for `word` to be a typo of it.
pub fn closest_match<'a>(word: &str, known: impl IntoIterator<Item = &'a str>) -> Option<&'a str> {
    let word = word.to_lowercase();
    let max_edits = match word.chars().count() {
        0..=2 => 0,
        3..=4 => 1,
        5..=10 => 2,
        11..=MAX_TYPO_WORD_CHARS => 3,
        _ => return None,
    };
    let distance = |known: &str| strsim::osa_distance(&word, &known.to_lowercase());
    let near = known
        .into_iter()
        .map(|known| (distance(known), known))
        .filter(|(distance, _)| *distance <= max_edits);
    near.min_by_key(|(distance, _)| *distance).map(|(_, known)| known)
}

/// Formats a suggested correction as the end of an error message. Empty if there is no suggestion.
pub fn did_you_mean_suffix(suggestion: &Option<String>) -> String {
    suggestion.as_ref().map_or_else(String::new, |word| format!(" (did you mean “{word}”?)"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_typo_is_recognised() {
        let known = ["crash", "cut", "clock", "restart", "up"];
        for (word, meant) in [("crsh", "crash"), ("Crash", "crash"), ("rsetart", "restart"), ("ctu", "cut")] {
            assert_eq!(closest_match(word, known), Some(meant));
        }
        for word in ["banana", "ip", "", &"x".repeat(100_000)] {
            assert_eq!(closest_match(word, known), None, "{word:.20}");
        }
    }
}
