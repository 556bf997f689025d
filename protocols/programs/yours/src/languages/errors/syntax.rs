//! Hints for syntax errors that come from Python and JavaScript habits.
//!
//! A hint is chosen by the tokens at the position where the parser gave up. Strings are single tokens and comments are
//! skipped, so their contents cannot trigger one. The exception is `//` meant as division, which is a comment by definition.

use sim::lab::code::{ProgramError, TokenKind, tokenize};

const MAP_LITERAL_HINT: &str = "a map starts with #{, as in #{ type: \"hello\" }";
const CLOSURE_HINT: &str = "write an anonymous function as |x| x + 1, or as |a, b| a + b";
const BLOCK_NEEDS_BRACES_HINT: &str =
    "a block always needs braces and has no colon, as in if x > 0 { … } else { … }";
const FOR_LOOP_HINT: &str =
    "write a loop without parentheses, as for x in items { … }, for i in 0..n { … } or loop { … }";
const NO_TUPLES_HINT: &str = "Rhai has no tuples or unpacking. Use an array, and assign one variable at a time, as in \
                             let a = pair[0];";

/// Each rule has a part of the parser's message, a pattern of tokens and a hint. The first rule that matches is used.
///
/// In a pattern, `^` is the position of the error, `NL` is a line break, `…` is any run of tokens on one line, and `a|b` is
/// either token. `NAME`, `NUMBER` and `STRING` match any token of that kind.
#[rustfmt::skip]
const SYNTAX_HINT_RULES: &[(&str, &str, &str)] = &[
    ("", "^ #", "a comment starts with //, not #"),
    ("", "f ^ STRING", "Rhai has no f-strings. Use backticks and ${…}, as in `term ${this.term}`"),
    ("Invalid character", "^ STRING", "a string needs double quotes, as in \"all\". Single quotes hold one character"),
    ("", "^ “|”|‘|’", "a string needs straight double quotes, as in \"all\""),
    ("';'", "NAME ^ , NAME =", NO_TUPLES_HINT),
    ("';'", "{ NAME|STRING ^ :|,", MAP_LITERAL_HINT),
    ("';'", "{ NL NAME|STRING ^ :|,", MAP_LITERAL_HINT),
    ("':' to follow", "^ ,|}|=", "each entry of a map needs a key, a colon and a value, as in #{ term: term }"),
    ("map literal", "#{|, ^ NUMBER|[", "a key in a map literal must be a name or a string. Set other keys with map[`${key}`] = value"),
    ("", "def|function ^ NAME", "declare a function with fn, as in fn request(r) { … }"),
    ("", "class ^ NAME", "Rhai has no classes. Declare functions with fn, and keep the node's state in “this”"),
    ("reserved", "^ import", "a program cannot import anything. Functions such as random(6) and now() are built in"),
    ("", "from ^ NAME … import", "a program cannot import anything. Functions such as random(6) and now() are built in"),
    ("", "^ async|await", "a handler cannot wait. Send a message, and handle the response in fn message(m)"),
    ("", "^ var NAME", "declare a variable with let, not var"),
    ("", "^ new NAME", "Rhai has no “new”. Write [] for an array or a set, and #{} for a map"),
    ("", "^ null|nil", super::runtime::MISSING_VALUE_SYNTAX_HINT),
    ("", "elif … ^", "write “else if”, not “elif”"),
    ("", "^ not in", "write “!in”, not “not in”"),
    ("", "^ and|or", super::runtime::LOGICAL_OPERATOR_HINT),
    ("", "not ^", super::runtime::LOGICAL_OPERATOR_HINT),
    ("", "^ is", "compare with == or !=. To test for a missing value, write x == ()"),
    ("", "^ ===|!==", "compare with == or !=, not === or !=="),
    ("", "^ ++|--", "Rhai has no ++ or --. Write x += 1 or x -= 1"),
    ("", "^ ...", "Rhai has no spread operator. Join two arrays or two maps with a + b"),
    ("", "^ ?", "Rhai has no “? :” operator. Write if condition { a } else { b }, which has a value"),
    ("'{'", "^ =>", "write >= for “greater than or equal to”"),
    ("", "^ =>", CLOSURE_HINT),
    ("", "( NAME ^ , … =>", CLOSURE_HINT),
    ("", "lambda ^ NAME|:", CLOSURE_HINT),
    ("", "function ( … ^ {", CLOSURE_HINT),
    ("", "for ( ^", FOR_LOOP_HINT),
    ("", "for ( NAME ^", FOR_LOOP_HINT),
    ("", "for NAME ^ of", FOR_LOOP_HINT),
    ("", "for ^ let|const", FOR_LOOP_HINT),
    ("", "for NAME ^ ,", "loop over a map with for key in map.keys() { … }, or over an array with for (item, index) in items { … }"),
    ("", "[ ^ :", super::runtime::SLICE_HINT),
    ("']'", "^ :", super::runtime::SLICE_HINT),
    ("','", "[|( … ^ for", "Rhai has no comprehensions. Write items.filter(|x| x > 0).map(|x| x * 2)"),
    ("", "=|return|(|:|, … ^ if … else", "write a conditional value as if condition { a } else { b }"),
    ("", "NUMBER . ^ NUMBER", "programs have only integers. Scale the value instead, as in x * 3 / 2 for 1.5 times x"),
    ("','", "(|, NAME ^ =", "Rhai has no keyword or default arguments. Pass arguments by position, and fields as a map, as in #{ value: 7 }"),
    ("", "let|const ^ [|{|(", NO_TUPLES_HINT),
    ("';'", "let|return NAME ^ ,", NO_TUPLES_HINT),
    ("matching (", "^ ,", NO_TUPLES_HINT),
    ("", "del|delete ^ NAME|this", "remove an entry with map.remove(key), or an item with items.remove(index)"),
    ("", "raise|assert ^", "to stop with an error, write throw \"reason\";"),
    ("", "global ^ NAME", "keep state that outlives an event in “this”, as in this.count = 0"),
    ("", "pass NL ^", super::runtime::PASS_KEYWORD_HINT),
    ("", "^ except", "write try { … } catch (error) { … }"),
    ("", "^ case NAME|NUMBER|STRING", "write the arms of a switch as \"read\" => { … }, and the default as _ => { … }"),
    ("'{'", "^ :", BLOCK_NEEDS_BRACES_HINT),
    ("", "^ : NL", BLOCK_NEEDS_BRACES_HINT),
    ("'{'", ")|else ^", BLOCK_NEEDS_BRACES_HINT),
    ("'{'", ")|else NL ^", BLOCK_NEEDS_BRACES_HINT),
];

/// The multi-character symbols that [`SYNTAX_HINT_RULES`] must see as single tokens, longest first.
const MULTI_CHAR_SYMBOLS: &[&str] =
    &["===", "!==", "...", "#{", "==", "!=", "<=", ">=", "=>", "++", "--", "??", "?.", "::", ".."];

/// A token's text and kind.
type Token<'a> = (&'a str, TokenKind);
const LINE_BREAK: Token<'_> = ("NL", TokenKind::Comment);

/// If the syntax error matches a common mistake, such as Python or JavaScript syntax, returns an error whose text explains how to
/// write it in Rhai.
pub(super) fn error_with_hint(source: &str, error: &ProgramError) -> Option<ProgramError> {
    let with_hint = |at: &ProgramError, hint: &str| Some(ProgramError { text: hint.to_owned(), ..*at });
    let line = source.lines().nth((error.line as usize).checked_sub(1)?).unwrap_or_default();
    if error.text.contains("not terminated") && line.trim_start().starts_with("\"\"\"") {
        return with_hint(error, "Rhai has no docstrings. Start a comment with //");
    }
    // Elsewhere such a space is accepted, so this one is inside `${…}`.
    if error.text.starts_with("Unexpected '")
        && error.text.contains(|c: char| !c.is_ascii() && c.is_whitespace())
    {
        return with_hint(
            error,
            "this is a no-break space or a similar character. Replace it with an ordinary space",
        );
    }
    // These errors point into a string.
    if ["escape sequence", "not terminated"].iter().any(|part| error.text.contains(part)) {
        return None;
    }
    // The parser reports a missing token at the end of the one before it, but the rules are about the one that it found instead.
    let (prefix, tail) =
        source.split_at_checked(next_token_offset(source, error_byte_offset(source, error)?))?;
    let error = &ProgramError {
        line: u32::try_from(prefix.split('\n').count()).ok()?,
        column: u32::try_from(prefix.rsplit('\n').next()?.chars().count() + 1).ok()?,
        text: error.text.clone(),
    };
    if let Some(error) =
        relocate_error_to_unfinished_line(prefix, error).filter(|_| ends_in_floor_division(prefix))
    {
        let text =
            "“//” starts a comment, so the rest of this line is ignored. To divide integers, write a / b";
        return with_hint(&error, text);
    }
    let mut all = split_into_tokens(prefix);
    let at = all.len();
    all.extend(split_into_tokens(tail));
    // The parser blames a literal operand for an operator that it does not know, as in `if "a" not in map`.
    let at = if error.text.starts_with("Expecting a boolean") { at + 1 } else { at };
    let (before, after) = all.split_at_checked(at)?;
    let before: Vec<Token<'_>> = before.iter().rev().copied().collect();
    let rule = SYNTAX_HINT_RULES.iter().find(|(message, pattern, _)| {
        let (left, right) = pattern.split_once('^').unwrap_or_default();
        error.text.contains(message)
            && starts_with_pattern(&before, &left.split_whitespace().rev().collect::<Vec<_>>())
            && starts_with_pattern(after, &right.split_whitespace().collect::<Vec<_>>())
    });
    if let Some((_, _, hint)) = rule {
        return with_hint(error, hint);
    }
    let unfinished = relocate_error_to_unfinished_line(prefix, error)
        .filter(|_| error.text.starts_with("Expecting ';'"))?;
    with_hint(&unfinished, "this statement needs a semicolon (;) at its end")
}

/// Converts the error's line and column, which counts characters, to a byte offset in `source`. Returns `None` if the line or
/// column is 0.
fn error_byte_offset(source: &str, error: &ProgramError) -> Option<usize> {
    let (line, column) = (error.line.checked_sub(1)?, error.column.checked_sub(1)?);
    let start: usize = source.split_inclusive('\n').take(line as usize).map(str::len).sum();
    Some(source[start..].char_indices().nth(column as usize).map_or(source.len(), |(index, _)| start + index))
}

/// Skips any white space and comments at `offset`.
fn next_token_offset(source: &str, offset: usize) -> usize {
    let rest = &source[offset..];
    let mut code = tokenize(rest).filter(|(_, kind)| *kind != TokenKind::Comment);
    let start =
        code.find_map(|(range, _)| Some(range.start + rest[range].find(|c: char| !c.is_whitespace())?));
    offset + start.unwrap_or(rest.len())
}

/// Returns the length of `text` in bytes, excluding trailing comments and white space.
fn len_without_trailing_comments(text: &str) -> usize {
    let code = tokenize(text)
        .filter(|(range, piece)| *piece != TokenKind::Comment && !text[range.clone()].trim().is_empty());
    code.last().map_or(0, |(range, _)| text[..range.end].trim_end().len())
}

/// Moves a syntax error such as a missing `;` back to the earlier line that lacks the token. The returned error has no text,
/// which the caller supplies. Returns `None` unless `error` says that a token was expected and the preceding code is on an
/// earlier line. `prefix` is the source before the position of `error`.
fn relocate_error_to_unfinished_line(prefix: &str, error: &ProgramError) -> Option<ProgramError> {
    let line = u32::try_from(prefix[..len_without_trailing_comments(prefix)].split('\n').count()).ok()?;
    let is_unfinished = line < error.line && error.text.starts_with("Expecting");
    is_unfinished.then(|| ProgramError { line, column: 0, text: String::new() })
}

/// Whether the last line of code in `prefix` seems to use Python's `//` for division, as in `n // 2 + 1;`. Rhai reads that as a
/// comment.
fn ends_in_floor_division(prefix: &str) -> bool {
    use TokenKind::{Identifier, Number, Punctuation};
    let (code, rest) = prefix.split_at(len_without_trailing_comments(prefix));
    let comment = rest.lines().next().and_then(|line| line.trim().strip_prefix("//")).unwrap_or_default();
    let words = split_into_tokens(comment);
    let is_prose = words.windows(2).any(|pair| pair.iter().all(|(_, piece)| *piece != Punctuation));
    let is_divisor = match words[..] {
        [(_, Identifier), (";" | "{", _)] | [(_, Number), .., (";" | "{" | ":", _)] => true,
        [(_, Number), ..] => !comment.contains(char::is_alphabetic),
        _ => false,
    };
    is_divisor && !is_prose && code.ends_with(|c: char| c.is_alphanumeric() || matches!(c, ')' | ']'))
}

/// Splits a text into tokens, with one [`LINE_BREAK`] between lines.
fn split_into_tokens(text: &str) -> Vec<Token<'_>> {
    let mut tokens = Vec::new();
    for (range, piece) in tokenize(text) {
        let mut rest = &text[range];
        match piece {
            TokenKind::Comment => {}
            TokenKind::Punctuation => {
                while let Some(first) = rest.chars().next() {
                    let symbol = MULTI_CHAR_SYMBOLS.iter().find(|symbol| rest.starts_with(**symbol));
                    let (token, tail) = rest.split_at(symbol.map_or(first.len_utf8(), |symbol| symbol.len()));
                    if !first.is_whitespace() {
                        tokens.push((token, piece));
                    } else if first == '\n' && tokens.last() != Some(&LINE_BREAK) {
                        tokens.push(LINE_BREAK);
                    }
                    rest = tail;
                }
            }
            _ => tokens.push((rest, piece)),
        }
    }
    tokens
}

/// Whether `tokens` starts with a match for `pattern`, whose syntax is described at [`SYNTAX_HINT_RULES`].
fn starts_with_pattern(tokens: &[Token<'_>], pattern: &[&str]) -> bool {
    let Some((expected, pattern)) = pattern.split_first() else { return true };
    if *expected == "…" {
        let line = tokens.iter().take_while(|token| **token != LINE_BREAK).count();
        return (0..=line).any(|skipped| starts_with_pattern(&tokens[skipped..], pattern));
    }
    let Some((&(text, piece), tokens)) = tokens.split_first() else { return false };
    let kind = match piece {
        TokenKind::Identifier => "NAME",
        TokenKind::Number => "NUMBER",
        TokenKind::StringLiteral => "STRING",
        _ => text,
    };
    expected.split('|').any(|choice| choice == text || choice == kind) && starts_with_pattern(tokens, pattern)
}
