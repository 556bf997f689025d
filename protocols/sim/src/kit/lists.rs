//! Formats a sequence as a plain list, such as `n1, n3`. For a list in prose, use [`join_as_prose_list`](super::join_as_prose_list).

/// The items with `separator` between them.
pub fn join_with(items: impl IntoIterator<Item = impl ToString>, separator: &str) -> String {
    items.into_iter().map(|item| item.to_string()).collect::<Vec<_>>().join(separator)
}

/// Like [`join_with`], but returns `fallback` if there are no items.
pub fn join_or_fallback(
    items: impl IntoIterator<Item = impl ToString>,
    separator: &str,
    fallback: &str,
) -> String {
    let mut items = items.into_iter().peekable();
    if items.peek().is_some() { join_with(items, separator) } else { fallback.to_owned() }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_an_empty_list_gives_the_fallback() {
        assert_eq!(join_or_fallback([1, 2], ", ", "none"), "1, 2");
        assert_eq!(join_or_fallback([""], ", ", "none"), "");
        assert_eq!(join_or_fallback([0; 0], ", ", "none"), "none");
    }
}
