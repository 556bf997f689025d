//! Small text formatting helpers: plurals, rounding and truncation.

use crate::number_format::format_number;
use text::shorten;

/// Formats a count with its noun, pluralised as needed: `1 run`, `12 400 runs`.
pub fn format_count_with_noun(count: u64, noun: &str) -> String {
    let plural = if count == 1 { "" } else { "s" };
    format!("{} {noun}{plural}", format_number(count as f64))
}

/// Truncates every number in `text` to at most three decimal places.
pub fn truncate_numbers_to_three_decimals(text: &str) -> String {
    let round = |word: &str| match word.split_once('.') {
        Some((whole, part)) if part.len() > 3 && word.parse::<f64>().is_ok() => {
            format!("{whole}.{}", &part[..3])
        }
        _ => word.to_owned(),
    };
    text.split(' ').map(round).collect::<Vec<_>>().join(" ")
}

/// Returns the start of `text` followed by an ellipsis, at most `max_chars` characters in all.
pub fn truncate_with_ellipsis(text: &str, max_chars: usize) -> String {
    format!("{}…", shorten::prefix(text, max_chars.saturating_sub(1)))
}

/// Names the anomaly that violates a checked guarantee, such as `Fractured read`.
pub fn violation_name(result: &check::check::GuaranteeResult) -> String {
    if is_read_of_unwritten_value(result) {
        return "Read of unwritten value".to_owned();
    }
    let basic =
        result.evidence.as_ref().and_then(|proof| run::verdict::guarantees::basic_anomaly(&proof.sentence));
    let usual = || {
        run::verdict::guarantees::describe_standard_guarantee(result.guarantee.name())
            .violation_name
            .into_owned()
    };
    basic.map_or_else(usual, str::to_owned)
}

/// It takes two reads to go back in time, so a single read violates monotonic reads only if nobody wrote its value.
pub fn is_read_of_unwritten_value(result: &check::check::GuaranteeResult) -> bool {
    result.guarantee == check::names::Guarantee::MonotonicReads
        && result.evidence.as_ref().is_some_and(|proof| proof.operations.len() == 1)
}

/// Splits `text` into its `https://` addresses and the text between them.
pub fn split_at_addresses(mut text: &str) -> Vec<&str> {
    let mut pieces = Vec::new();
    while let Some(start) = text.find("https://") {
        let end = text[start..].find([' ', ';']).map_or(text.len(), |length| start + length);
        pieces.extend([text[..start].trim_end(), text[start..end].trim_end_matches(['.', ',', ')'])]);
        text = text[end..].trim_start_matches([' ', ';']);
    }
    pieces.push(text);
    pieces.retain(|piece| !piece.is_empty());
    pieces
}

/// Keeps each time on the same line as its unit, and each formula such as “R + W > N” on one line.
pub fn bind_units(text: &str) -> String {
    const OPERATORS: [&str; 6] = ["+", "−", "×", ">", "≥", "≤"];
    let (mut bound, mut previous) = (String::with_capacity(text.len()), "");
    for (index, word) in text.split(' ').enumerate() {
        let is_unit = matches!(word.trim_end_matches(|it: char| !it.is_alphanumeric()), "s" | "ms")
            && bound.ends_with(|it: char| it.is_ascii_digit());
        let is_formula = OPERATORS.contains(&word) || OPERATORS.contains(&previous);
        previous = word;
        bound.extend((index > 0).then_some(if is_unit || is_formula { '\u{a0}' } else { ' ' }));
        bound += word;
    }
    bound
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_unit_is_bound_to_its_number() {
        assert_eq!(bind_units("1 s, 2 servers and 5 ms"), "1\u{a0}s, 2 servers and 5\u{a0}ms");
    }

    #[test]
    fn a_formula_stays_on_one_line() {
        assert_eq!(bind_units("so R + W > N holds").split(' ').count(), 3);
    }

    #[test]
    fn addresses_are_split_from_the_text() {
        assert_eq!(
            split_at_addresses("A, https://a.org/1; b https://b.org."),
            ["A,", "https://a.org/1", "b", "https://b.org"]
        );
        assert_eq!(split_at_addresses("A paper; a book"), ["A paper; a book"]);
    }

    #[test]
    fn text_helpers_format_as_documented() {
        assert_eq!(
            (format_count_with_noun(1, "run"), format_count_with_noun(12_400, "run")),
            ("1 run".to_owned(), "12 400 runs".to_owned())
        );
        assert_eq!(truncate_with_ellipsis("shopping", 4), "sho…");
        assert_eq!(
            truncate_numbers_to_three_decimals("n1.12345 waits for 5.413010954 s, not 5.4 s"),
            "n1.12345 waits for 5.413 s, not 5.4 s"
        );
    }
}
