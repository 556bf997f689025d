//! The wording in which users see the errors about malformed responses.
//!
//! The simulator hashes the errors that [`crate::response`] produces, so their text must never change. This table translates
//! them for display.

/// Pairs of an error's fixed internal text and the wording that users see. Each `{}` in the internal text matches any substring,
/// which the wording can insert as `{1}`, `{2}` and so on. The first pair that matches is used.
#[rustfmt::skip]
const ERROR_REWORDINGS: &[(&str, &str)] = &[
    ("a reply's body is an object, not {}", "the body must be a JSON object, but it is {1}"),
    ("a reply's body has a type, a text; this one has none: {}", "the body {1} needs a “type” field that holds a string"),
    ("an error has a code, a whole number; this one has none: {}", "the error {1} needs a “code” field that holds an integer"),
    ("leader_ok has “leader”, a node or null, and “term”, a whole number: {}",
        "leader_ok must have exactly two fields, “leader” (a node ID or null) and “term” (an integer), but the body is {1}"),
    ("the step {} is answered by {}", "the result {2} does not match the requested operation {1}"),
    ("“{}” in {} is a whole number, not {}", "“{1}” in {2} must be an integer, but it is {3}"),
    ("“{}” in {} is a list, not {}", "“{1}” in {2} must be an array, but it is {3}"),
    ("“{}” in {} is a list of steps, not {}", "“{1}” in {2} must be an array of operations, but it is {3}"),
    ("“{}” in {} is an object of whole numbers, not {}", "“{1}” in {2} must map each log to an integer offset, but it is {3}"),
    ("“{}” in {} is an object that has, of each log, pairs of an offset and a message, not {}",
        "“{1}” in {2} must map each log to an array of [offset, message] pairs, but it is {3}"),
    ("“{}” in {} has {} more than once", "“{1}” in {2} contains {3} more than once"),
    ("{} has nothing but its type, and no “{}”: {}",
        "a response of type {1} takes no extra fields, but {3} has the unexpected field “{2}”"),
    ("{} has “{}”, and no “{}”: {}",
        "a response of type {1} takes only the field “{2}”, but {4} has the unexpected field “{3}”"),
    ("{} has “{}”; this one has not: {}", "{1} needs the field “{2}”, which is missing from {3}"),
    ("{} is answered by {} or error, not by {}", "the type must be “{2}” or “error”, but it is “{3}”"),
    ("{} was to be echoed, {} came back", "the response must echo {1}, but it contains {2}"),
    ("{} steps were asked for, {} are answered",
        "“txn” must have the same number of operations as the request ({1}), but it has {2}"),
];

/// Returns the display wording of an error from [`WorkloadClient::handle_response_with_stable_errors`](crate::WorkloadClient::handle_response_with_stable_errors).
/// Any other text is returned unchanged.
pub fn stable_error_to_display_text(text: &str) -> String {
    let reworded = ERROR_REWORDINGS
        .iter()
        .find_map(|(stable, shown)| fill_template(shown, &match_pattern_placeholders(text, stable)?));
    reworded.unwrap_or_else(|| text.to_owned())
}

/// The parts of `text` that each `{}` in `pattern` stands for, or `None` if the text does not match.
fn match_pattern_placeholders<'a>(text: &'a str, pattern: &str) -> Option<Vec<&'a str>> {
    let literals: Vec<&str> = pattern.split("{}").collect();
    let [first, between @ .., last] = literals.as_slice() else { return None };
    let mut rest = text.strip_prefix(first)?.strip_suffix(last)?;
    let mut found = Vec::new();
    for literal in between {
        let (capture, after) = rest.split_once(literal)?;
        found.push(capture);
        rest = after;
    }
    found.push(rest);
    Some(found)
}

/// Replaces `{1}`, `{2}` and so on in `template` with the corresponding `captures`. Returns `None` if a placeholder is malformed
/// or out of range.
fn fill_template(template: &str, captures: &[&str]) -> Option<String> {
    let mut parts = template.split('{');
    let mut filled = parts.next()?.to_owned();
    for part in parts {
        let (number, literal) = part.split_once('}')?;
        filled.push_str(captures.get(number.parse::<usize>().ok()?.checked_sub(1)?)?);
        filled.push_str(literal);
    }
    Some(filled)
}
