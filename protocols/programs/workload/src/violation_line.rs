//! The line `violation NAME: text`, with which a program reports a broken guarantee on standard error.

use text::shorten;

/// The length at which a guarantee's name is cut, in characters.
const MAX_NAME_CHARS: usize = 60;

/// Returns the name and the text, or `None` for an ordinary log line. The date and time that Go's `log` adds may come first.
pub fn parse_violation(line: &str) -> Option<(&str, &str)> {
    let line = match line.starts_with(|c: char| c.is_ascii_digit())
        && line.split(' ').next()?.contains(['/', ':'])
    {
        true => line.trim_start_matches(|c: char| c.is_ascii_digit() || "/:. ".contains(c)),
        false => line,
    };
    let (name, text) = line.strip_prefix("violation ")?.split_once(':')?;
    let name = shorten::prefix(name.trim(), MAX_NAME_CHARS);
    (!name.is_empty()).then(|| (name, text.trim()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_named_violation_at_the_start_of_a_line_counts() {
        for line in ["violation One vote: a: b\r", "2025/01/01 00:00:01.5 violation One vote: a: b"] {
            assert_eq!(parse_violation(line), Some(("One vote", "a: b")));
        }
        for line in ["no violation found: good", "0 violation reports: good", "violation : x", "violation x"]
        {
            assert_eq!(parse_violation(line), None, "{line}");
        }
    }

    #[test]
    fn a_long_name_is_cut_and_still_counts() {
        let name = "é".repeat(MAX_NAME_CHARS);
        assert_eq!(parse_violation(&format!("violation {name}é: text")), Some((&*name, "text")));
    }
}
