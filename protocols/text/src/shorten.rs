//! Shortens text for messages and labels. Lengths are in characters, and text that fits is returned unchanged.

/// The first `count` characters.
pub fn prefix(text: &str, count: usize) -> &str {
    text.char_indices().nth(count).map_or(text, |(end, _)| &text[..end])
}

/// The first `count` characters, followed by an ellipsis if there are more.
pub fn after(text: &str, count: usize) -> String {
    let start = prefix(text, count);
    [start, if start.len() < text.len() { "…" } else { "" }].concat()
}

/// Like [`after`], but the ellipsis counts towards `width`.
pub fn to_fit(text: &str, width: usize) -> String {
    let fits = prefix(text, width).len() == text.len();
    if fits { text.to_owned() } else { after(text, width.saturating_sub(1)) }
}

/// Keeps `count` characters, half from each end, and puts `gap` in place of the rest.
pub fn middle(text: &str, count: usize, gap: &str) -> String {
    let length = text.chars().count();
    if length <= count {
        return text.to_owned();
    }
    let end = &text[prefix(text, length - count / 2).len()..];
    [prefix(text, count / 2), gap, end].concat()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn text_is_cut_between_characters_and_only_if_it_is_too_long() {
        let all =
            |text, n| [prefix(text, n).to_owned(), after(text, n), to_fit(text, n), middle(text, n, "~")];
        assert_eq!(all("é→abü", 5), ["é→abü"; 4]);
        assert_eq!(all("é→abü", 4), ["é→ab", "é→ab…", "é→a…", "é→~bü"]);
        assert_eq!(all("é→abü", 0), ["", "…", "…", "~"]);
        assert_eq!(all("", 0), [""; 4]);
    }
}
