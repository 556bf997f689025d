//! Splits a program into statements and tokens, and finds patterns in them. It has no grammar, so it may misread unusual code.

use sim::lab::code::{Language, TokenKind};
use std::ops::Range;

const LONG_OPERATORS: [&str; 12] = ["<=", ">=", "==", "!=", "+=", "-=", "|=", "&=", "&&", "||", "//", "->"];
const CHANGING_METHODS: &str = ". push|pop|append|appendleft|insert|remove|truncate|clear|shift|add|discard|extend|update|popleft|\
    setdefault|sort|difference_update|intersection_update (";
/// Patterns are not looked for in a longer statement, such as a table of constants.
const MAX_TOKENS: usize = 120;

#[derive(Clone, Copy)]
pub(super) struct Token<'a> {
    pub text: &'a str,
    pub kind: TokenKind,
    pub line: u32,
    /// Its byte offset in the program.
    start: usize,
    /// The number of brackets that are open after it.
    depth: u32,
}

/// A simple statement or the header of a block, which may continue over several lines.
pub(super) struct Statement<'a> {
    program: &'a str,
    pub indent: &'a str,
    pub tokens: Vec<Token<'a>>,
}

/// Where a pattern occurs, as ranges of tokens.
pub(super) struct Match {
    pub whole: Range<usize>,
    pub holes: Vec<Range<usize>>,
}

pub(super) fn statements(program: &str, language: Language) -> Vec<Statement<'_>> {
    let (mut all, mut start, mut line) = (Vec::<Statement<'_>>::new(), 0, 1);
    for (range, kind) in language.tokenize(program) {
        while start < range.end {
            let rest = &program[start..];
            let text = match LONG_OPERATORS.into_iter().find(|it| rest.starts_with(it)) {
                _ if kind != TokenKind::Punctuation => &program[start..range.end],
                Some(operator) => operator,
                None => &rest[..rest.ceil_char_boundary(1)],
            };
            if kind != TokenKind::Comment && !text.trim().is_empty() {
                let previous = all.last().and_then(|it| it.tokens.last());
                let previous = previous.filter(|it| it.line == line || it.depth > 0 || it.text == "\\");
                // In Rhai, most braces enclose a block.
                let is_bracket = language == Language::Python || !matches!(text, "{" | "}");
                let depth = match (previous.map_or(0, |it| it.depth), text) {
                    (depth, "(" | "[" | "{") if is_bracket => depth + 1,
                    (depth, ")" | "]" | "}") if is_bracket => depth.saturating_sub(1),
                    (depth, _) => depth,
                };
                if previous.is_none() {
                    let indent = &program[program[..start].trim_end_matches([' ', '\t']).len()..start];
                    all.push(Statement { program, indent, tokens: Vec::new() });
                }
                let token = Token { text, kind, line, start, depth };
                all.last_mut().into_iter().for_each(|it| it.tokens.push(token));
            }
            start += text.len();
            line += text.matches('\n').count() as u32;
        }
    }
    all
}

impl<'a> Statement<'a> {
    pub fn line(&self) -> u32 {
        self.tokens[0].line
    }

    /// The text of the token at `index`, which is empty past the end.
    pub fn word(&self, index: usize) -> &'a str {
        self.tokens.get(index).map_or("", |it| it.text)
    }

    pub fn all(&self) -> Range<usize> {
        0..self.tokens.len()
    }

    /// Where these tokens, of which there is at least one, are in the program.
    pub fn bytes(&self, tokens: Range<usize>) -> Range<usize> {
        let last = self.tokens[tokens.end - 1];
        self.tokens[tokens.start].start..last.start + last.text.len()
    }

    pub fn text(&self, tokens: Range<usize>) -> &'a str {
        &self.program[self.bytes(tokens)]
    }

    pub fn code(&self) -> &'a str {
        self.text(self.all())
    }

    /// Whether this is a simple statement, as opposed to a block header, a closing brace, a decorator or a docstring.
    pub fn is_simple(&self) -> bool {
        !matches!(self.word(self.tokens.len() - 1), ":" | "{")
            && !matches!(self.word(0), "}" | "@")
            && self.tokens[0].kind != TokenKind::StringLiteral
    }

    /// Finds a pattern, whose tokens are separated by spaces. `a|b` is either token, `_` is the shortest possible run of tokens
    /// with balanced brackets, and `^` and `$` are the ends of the statement.
    pub fn find(&self, pattern: &str) -> impl Iterator<Item = Match> {
        let parts = Vec::from_iter(pattern.split(' '));
        self.all().filter(|_| self.tokens.len() <= MAX_TOKENS).filter_map(move |start| {
            self.match_from(start, &parts).map(|it| Match { whole: start..it.whole.end, ..it })
        })
    }

    pub fn has(&self, pattern: &str) -> bool {
        self.find(pattern).next().is_some()
    }

    fn match_from(&self, at: usize, parts: &[&str]) -> Option<Match> {
        let Some((part, rest)) = parts.split_first() else {
            return Some(Match { whole: at..at, holes: Vec::new() });
        };
        match *part {
            "^" if at == 0 => self.match_from(at, rest),
            "$" if matches!(self.word(at), "" | ";") => self.match_from(at, rest),
            "^" | "$" => None,
            "_" => self.balanced_ends(at).find_map(|end| {
                let mut found = self.match_from(end, rest)?;
                found.holes.insert(0, at..end);
                Some(found)
            }),
            _ => {
                let word = self.tokens.get(at)?.text.replace('\'', "\"");
                let is_match = *part == word || part.split('|').any(|it| it == word);
                is_match.then(|| self.match_from(at + 1, rest))?
            }
        }
    }

    /// The ends of the runs of tokens that begin at `start` and have balanced brackets.
    fn balanced_ends(&self, start: usize) -> impl Iterator<Item = usize> {
        let depth = start.checked_sub(1).map_or(0, |before| self.tokens[before].depth);
        let inside = (start..self.tokens.len()).take_while(move |at| self.tokens[*at].depth >= depth);
        inside.filter(move |at| self.tokens[*at].depth == depth).map(|at| at + 1)
    }

    /// Splits `range` at the `operators` that are outside its brackets.
    pub fn split(&self, range: Range<usize>, operators: &[&str]) -> Vec<Range<usize>> {
        let ends = self.balanced_ends(range.start).take_while(|end| end + 1 < range.end);
        match ends.into_iter().find(|end| operators.contains(&self.word(*end))) {
            Some(end) => {
                std::iter::once(range.start..end).chain(self.split(end + 1..range.end, operators)).collect()
            }
            None => vec![range],
        }
    }

    /// The condition of an `if` or a `while`, or the result that a predicate returns.
    pub fn condition(&self) -> Option<Range<usize>> {
        let predicate = self.find("^ return _ $").filter(|_| self.has("<|<=|==|!=|>=|>|and|or"));
        let headers = ["^ if|elif|while _ :|{", "^ } else if _ {"].into_iter().flat_map(|it| self.find(it));
        headers.chain(predicate).next()?.holes.pop()
    }

    /// What it assigns to, deletes or changes in place, such as `self.log[index]`.
    pub fn target(&self) -> Option<Range<usize>> {
        if self.word(0) == "del" && self.tokens.len() > 1 {
            return Some(1..self.tokens.len());
        }
        let assignments =
            self.balanced_ends(0).filter(|end| ["=", "+=", "-=", "|=", "&="].contains(&self.word(*end)));
        let end = assignments.chain(self.find(CHANGING_METHODS).map(|it| it.whole.start)).max()?;
        (end > 0).then_some(0..end)
    }

    /// The variables that it uses, each with its attributes and subscripts, as in `self.log[index]` or `me()`.
    pub fn operands(&self) -> impl Iterator<Item = Range<usize>> {
        let is_variable = |at: &usize| {
            (self.tokens[*at].kind == TokenKind::Identifier || self.word(*at) == "this")
                && self.word(at.wrapping_sub(1)) != "."
        };
        self.all().take(MAX_TOKENS).filter(is_variable).filter_map(|start| {
            let mut end = start + 1;
            let is_call = |at: usize| self.word(at) == "(" && self.word(at + 1) != ")";
            loop {
                end = match self.word(end) {
                    _ if is_call(end) => return None,
                    "." if !is_call(end + 2) && end + 2 <= self.tokens.len() => end + 2,
                    "[" | "(" => self.balanced_ends(end).next()?,
                    _ => {
                        return Some(start..end)
                            .filter(|it| !matches!(self.text(it.clone()), "self" | "this"));
                    }
                }
            }
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn spacing_quotes_and_line_breaks_do_not_matter() {
        let program = "\tif a>=m['x'] and (b or  # é\n\t\tc): f(self.log[i], '# y')\r\n\tg()";
        let [first, second] = &statements(program, Language::Python)[..] else { panic!() };
        assert_eq!((second.line(), second.indent, second.code()), (3, "\t", "g()"));
        assert!(first.has("a >= _ \"x\"|and") && first.has("[ \"x\" ]") && !first.has("^ a"));
        assert_eq!(first.split(first.condition().unwrap(), &["and", "or"]).len(), 2);
        let operands = Vec::from_iter(first.operands().map(|it| first.text(it)));
        assert_eq!(operands, ["a", "m['x']", "b", "c", "self.log[i]", "i"]);
    }

    #[test]
    fn a_rhai_block_has_statements_of_its_own() {
        let all = statements("if this.x==1 {\n  y(#{a: 1});\n}", Language::Rhai);
        assert_eq!(all[0].text(all[0].condition().unwrap()), "this.x==1");
        assert_eq!(Vec::from_iter(all.iter().map(Statement::is_simple)), [false, true, false]);
    }
}
