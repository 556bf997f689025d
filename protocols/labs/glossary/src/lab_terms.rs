//! Selects a lab's terms at compile time.

use crate::Term;
use crate::terms::TERMS_BY_TOPIC;

/// The names and definitions of a lab's terms, as a `&'static [(&'static str, &'static str)]` that is built at compile time.
///
/// A lab ID that no term names is a compile error, so a misspelt ID cannot give an empty glossary:
///
/// ```compile_fail
/// const TERMS: &[(&str, &str)] = glossary::of_lab!("rafts");
/// ```
#[macro_export]
macro_rules! of_lab {
    ($lab:expr) => {{
        const TERMS: &[(&str, &str)] =
            &$crate::term_definitions_for_lab::<{ $crate::count_terms_for_lab($lab) }>($lab);
        TERMS
    }};
}

/// The number of terms that belong to a lab.
pub const fn count_terms_for_lab(lab: &str) -> usize {
    fill_term_definitions_for_lab(lab, &mut [])
}

/// The name and definition of each glossary term that belongs to `lab`. `COUNT` must be [`count_terms_for_lab`] of that lab.
pub const fn term_definitions_for_lab<const COUNT: usize>(
    lab: &str,
) -> [(&'static str, &'static str); COUNT] {
    assert!(COUNT > 0, "no term in the glossary names this lab");
    let mut selected = [("", ""); COUNT];
    fill_term_definitions_for_lab(lab, &mut selected);
    selected
}

/// Fills `selected` with the name and definition of as many of a lab's terms as fit. Returns the lab's total number of terms,
/// including those that did not fit.
const fn fill_term_definitions_for_lab(lab: &str, selected: &mut [(&'static str, &'static str)]) -> usize {
    let mut count = 0;
    let mut topics = TERMS_BY_TOPIC;
    while let [topic, later_topics @ ..] = topics {
        let mut terms: &[Term] = topic;
        while let [term, later_terms @ ..] = terms {
            if list_contains_word(term.lab_ids.as_bytes(), lab.as_bytes()) {
                if count < selected.len() {
                    selected[count] = (term.name, term.definition);
                }
                count += 1;
            }
            terms = later_terms;
        }
        topics = later_topics;
    }
    count
}

/// Whether a list of words separated by spaces contains `word`. It reads each byte of the list once.
const fn list_contains_word(mut list: &[u8], word: &[u8]) -> bool {
    // The part of `word` that is still to be matched, or `None` once the list's current word differs from it.
    let mut unmatched = Some(word);
    while let [byte, rest @ ..] = list {
        unmatched = match (*byte, unmatched) {
            (b' ', Some([])) => return true,
            (b' ', _) => Some(word),
            (byte, Some([expected, tail @ ..])) if byte == *expected => Some(tail),
            _ => None,
        };
        list = rest;
    }
    matches!(unmatched, Some([]))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_macro_selects_exactly_the_terms_of_a_lab() {
        for (lab, selected) in [("raft", of_lab!("raft")), ("2pc", of_lab!("2pc")), ("log", of_lab!("log"))] {
            let terms = crate::all_terms().filter(|term| term.lab_ids().any(|id| id == lab));
            let expected: Vec<_> = terms.map(|term| (term.name(), term.definition())).collect();
            assert_eq!(selected, expected);
        }
    }

    #[test]
    fn only_whole_ids_match() {
        let has = |word: &str| list_contains_word(b"blocks clocks lock", word.as_bytes());
        assert_eq!(["blocks", "clocks", "lock"].map(has), [true; 3]);
        assert_eq!(["block", "locks", "loc", "clocks lock"].map(has), [false; 4]);
    }

    /// The compiler rejects a constant that takes too many steps, so this test fails to build if the glossary comes within a
    /// factor of 20 of that limit.
    #[test]
    fn selection_stays_far_below_the_limit_of_const_evaluation() {
        const ROUNDS: usize = 20;
        const TOTAL: usize = {
            let (mut round, mut total) = (0, 0);
            while round < ROUNDS {
                total += count_terms_for_lab("raft");
                round += 1;
            }
            total
        };
        assert_eq!(TOTAL, ROUNDS * count_terms_for_lab("raft"));
    }
}
