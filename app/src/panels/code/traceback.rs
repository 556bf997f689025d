//! Finds the traceback in the text of a Python error, so that the editor can link to each call.

/// Splits `MESSAGE (in f, called from g at line 3, from h at line 9)` into the message and the callers with their lines,
/// innermost first. Any other text is returned whole.
pub(super) fn split(text: &str) -> (&str, Vec<(&str, u32)>) {
    try_split(text).unwrap_or((text, Vec::new()))
}

fn try_split(text: &str) -> Option<(&str, Vec<(&str, u32)>)> {
    let (message, traceback) = text.strip_suffix(')')?.rsplit_once(" (in ")?;
    let callers = traceback.split_once(", called ")?.1.split(", ").map(|caller| {
        let (function, line) = caller.strip_prefix("from ")?.split_once(" at line ")?;
        Some((function, line.parse().ok()?))
    });
    Some((message, callers.collect::<Option<_>>()?))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_traceback_is_split_off() {
        let text = "KeyError: ' (in ' (in f, called from g at line 3, from h at line 9)";
        assert_eq!(split(text), ("KeyError: ' (in '", vec![("g", 3), ("h", 9)]));
        let text = "ValueError: late (in ms, called twice)";
        assert_eq!(split(text), (text, vec![]));
    }
}
