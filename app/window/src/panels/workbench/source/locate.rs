//! Finds the lines of a lab's source code that implement a rule or a pothole.
//!
//! A pothole, or a rule that has not fired, is located by searching the source for its ID. The web app fetches that source on
//! demand, as `source-LAB.txt`.

use sim::lab::code::TokenKind;
use sim::rules::{RuleFiring, SourceFile};

use super::syntax;

/// Space-separated path fragments of the files to skip when searching a lab's source code for a rule or a pothole. By convention,
/// these files only observe or describe the protocol and do not implement it.
const PATH_FRAGMENTS_EXCLUDED_FROM_SEARCH: &str =
    "/figure /invariants. /lab. /measure. /monitor. /names. /narrate. /notes. /scan. /view. /whiteboard";
/// The maximum distance, in lines, from a string literal with a rule's ID to the `Context::rule` call that uses it.
const RULE_ID_LOOKBACK_LINES: usize = 10;

/// The position of a line in a lab's source code.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SourcePosition {
    /// The file's index among the lab's files.
    pub file_index: usize,
    /// The line's index in the file, counted from 0.
    pub line_index: usize,
}

/// Finds the source line that recorded `firing`. Returns `None` if that line is not in `files` or is not a `rule` call. The
/// latter can happen when the site is updated during a visit, so that `files` come from another version of the web app.
pub fn find_rule_firing_line(files: &[SourceFile], firing: &RuleFiring) -> Option<SourcePosition> {
    let file_index = files.iter().position(|file| file.contains(firing.source_location))?;
    let line_index = (firing.source_location.line() as usize).checked_sub(1)?;
    files[file_index]
        .text
        .lines()
        .nth(line_index)?
        .contains("rule(")
        .then_some(SourcePosition { file_index, line_index })
}

/// Finds the source lines that record the protocol rule `id`, which are normally calls of the form `rule("id")`. If there are
/// none, the ID may be passed in a variable. The result is then the lines where the literal `"id"` appears shortly before such a
/// `Context::rule` call.
pub fn find_rule_lines(files: &[SourceFile], id: &str) -> Vec<SourcePosition> {
    let (literal, call) = (format!("\"{id}\""), format!("rule(\"{id}\""));
    let mut calls = find_protocol_implementation_lines(files, &call, None);
    if let Some(&first) = calls.first() {
        // The lab's own files come first. If they apply the rule, a shared file's rule with this ID belongs to another lab.
        let folder = |position: SourcePosition| {
            files[position.file_index].path.rsplit_once('/').map(|(folder, _)| folder)
        };
        calls.retain(|call| folder(*call) == folder(first));
        return calls;
    }
    let mut mentions = find_protocol_implementation_lines(files, &literal, Some(TokenKind::StringLiteral));
    mentions.retain(|position| {
        let mut following =
            files[position.file_index].text.lines().skip(position.line_index).take(RULE_ID_LOOKBACK_LINES);
        following.any(|line| line.contains(".rule(") && !line.contains(".rule(\""))
    });
    mentions
}

/// Finds the source lines that use the boolean field that enables the pothole (planted bug) `id`. Lines in the protocol's code
/// come first. Lines in `settings.rs`, which derive other settings from the field, come last.
pub fn find_pothole_lines(files: &[SourceFile], id: &str) -> Vec<SourcePosition> {
    let (declaration, field) = (format!("pub {id}: bool"), format!(".{id}"));
    let uses = find_protocol_implementation_lines(files, id, Some(TokenKind::Identifier));
    let mut by_rank: [Vec<SourcePosition>; 3] = Default::default();
    for position in uses {
        let file = files[position.file_index];
        let line = file.text.lines().nth(position.line_index).unwrap_or_default();
        let only_names_it = line.contains(&declaration) || line.contains("Potholes {");
        let rank = match (file.path.ends_with("/settings.rs"), line.contains(&field)) {
            _ if only_names_it => continue,
            // In such a file, the same word is some other variable.
            _ if !file.text.contains("potholes") => continue,
            (false, _) => 0,
            (true, true) => 1,
            (true, false) => 2,
        };
        by_rank[rank].push(position);
    }
    by_rank.concat()
}

/// Finds the lines of protocol code that contain `text`, leaving out tests. If `kind` is given, `text` must be a whole token of
/// that kind.
fn find_protocol_implementation_lines(
    files: &[SourceFile],
    text: &str,
    kind: Option<TokenKind>,
) -> Vec<SourcePosition> {
    let mut found = Vec::new();
    for (file_index, source) in files.iter().enumerate() {
        if PATH_FRAGMENTS_EXCLUDED_FROM_SEARCH.split(' ').any(|name| source.path.contains(name))
            || !source.text.contains(text)
        {
            continue;
        }
        let tokenized = kind.map(|kind| (kind, syntax::tokenize_lines(source.text)));
        let code = source.text.lines().take_while(|line| !line.ends_with("mod tests {")).enumerate();
        let matching = code.filter(|(index, line)| match &tokenized {
            Some((kind, lines)) => lines[*index].tokens.contains(&(text, *kind)),
            None => line.contains(text),
        });
        found.extend(matching.map(|(line_index, _)| SourcePosition { file_index, line_index }));
    }
    found
}
