//! Finds the lines of an assignment's header, before variables are expanded or any value is checked.

use std::ops::Range;

pub(crate) fn header_range(lines: &[&str]) -> Range<usize> {
    let mut fences = (0..lines.len()).filter(|index| lines[*index].trim_end() == "---");
    fences.next().zip(fences.next()).map_or(0..0, |(open, close)| open + 1..close)
}

/// A well-formed line of the header.
pub(crate) struct HeaderLine<'a> {
    /// The line number, from 1.
    pub number: usize,
    /// The key, in lower case.
    pub key: String,
    pub value: &'a str,
    /// Whether it is one of the indented lines after a `test:` line.
    pub is_in_test: bool,
}

pub(crate) fn header_lines(text: &str) -> Vec<HeaderLine<'_>> {
    let lines: Vec<&str> = text.lines().collect();
    let mut follows_test = false;
    let entry = |index: usize| {
        let (key, value) = lines[index].split_once(':')?;
        let is_in_test = follows_test && key.starts_with(char::is_whitespace);
        let key = key.trim().to_lowercase();
        follows_test = is_in_test || key == "test";
        Some(HeaderLine { number: index + 1, key, value: value.trim(), is_in_test })
    };
    header_range(&lines).filter_map(entry).collect()
}

/// The line number, key and value of each well-formed line of the header, apart from a test's own lines.
pub(crate) fn header_entries(text: &str) -> Vec<(usize, String, &str)> {
    let lines = header_lines(text).into_iter().filter(|line| !line.is_in_test);
    lines.map(|line| (line.number, line.key, line.value)).collect()
}
