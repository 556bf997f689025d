//! Answers questions about a Python program from its text.

use sim::lab::code::{Language, TokenKind, files};
use std::collections::BTreeSet;

/// A logical line, without comments and white space. Brackets can extend it over several lines of the file.
struct Statement<'a> {
    line: u32,
    indent: usize,
    tokens: Vec<&'a str>,
}

impl<'a> Statement<'a> {
    /// The name of the function that this line defines, and whether it is `async`.
    fn defined_function(&self) -> Option<(&'a str, bool)> {
        match self.tokens[..] {
            ["def", name, ..] => Some((name, false)),
            ["async", "def", name, ..] => Some((name, true)),
            _ => None,
        }
    }

    /// The name of the function that this line calls, if it is just `name(…)` or `self.name(…)`, and whether it is a method.
    fn called_function(&self) -> Option<(&'a str, bool)> {
        let (["self", ".", name, "(", rest @ .., ")"] | [name, "(", rest @ .., ")"]) = &self.tokens[..]
        else {
            return None;
        };
        rest.iter().try_fold(0_usize, |depth, token| depth.checked_add_signed(bracket_change(token)))?;
        Some((name, self.tokens[0] == "self"))
    }
}

fn bracket_change(token: &str) -> isize {
    isize::from(matches!(token, "(" | "[" | "{")) - isize::from(matches!(token, ")" | "]" | "}"))
}

fn statements(source: &str) -> Vec<Statement<'_>> {
    let mut statements: Vec<Statement<'_>> = Vec::new();
    let (mut line, mut depth, mut next_indent, mut previous) = (1, 0, Some(0), "");
    for (range, kind) in Language::Python.tokenize(source) {
        let token = &source[range];
        if token.trim().is_empty() {
            let indent = token.rsplit_once('\n').filter(|_| depth == 0 && previous != "\\");
            next_indent = indent.map(|(_, indent)| indent.chars().count()).or(next_indent);
        } else if kind != TokenKind::Comment {
            depth += bracket_change(token);
            match (next_indent.take(), statements.last_mut()) {
                (None, Some(last)) => last.tokens.push(token),
                (indent, _) => {
                    statements.push(Statement { line, indent: indent.unwrap_or(0), tokens: vec![token] })
                }
            }
        }
        line += token.matches('\n').count() as u32;
        previous = token;
    }
    statements
}

/// The words of `text`, including those inside strings, because f-strings contain code.
fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split(|c: char| !c.is_alphanumeric() && c != '_').filter(|word| !word.is_empty())
}

pub(super) fn count_word(source: &str, word: &str) -> usize {
    words(source).filter(|found| *found == word).count()
}

pub(super) fn first_line_with(source: &str, text: &str) -> u32 {
    (1..).zip(source.lines()).find(|(_, line)| line.contains(text)).map_or(1, |(number, _)| number)
}

/// Whether `line` defines the function `name`, without `*args`.
pub(super) fn has_plain_def(source: &str, line: u32, name: &str) -> bool {
    statements(source).iter().any(|it| {
        it.line == line
            && it.defined_function().is_some_and(|(found, _)| found == name)
            && !it.tokens.contains(&"*")
    })
}

/// Finds a statement that calls `sleep` or an `async` function and discards the result. Returns its line and the name.
pub(super) fn find_missing_await(source: &str) -> Option<(u32, &str)> {
    let statements = statements(source);
    let (mut asynchronous, mut ordinary) = (BTreeSet::from([("sleep", false)]), BTreeSet::new());
    // A decorator may start the coroutine itself.
    let mut is_decorated = false;
    for statement in &statements {
        if let Some((name, is_async)) = statement.defined_function() {
            let set = if is_async && !is_decorated { &mut asynchronous } else { &mut ordinary };
            set.insert((name, statement.tokens.contains(&"self")));
        }
        is_decorated = statement.tokens[0] == "@";
    }
    let files = files::spans(source);
    let file_of = |line: u32| files::locate_in(&files, line).file;
    let mut in_scope = BTreeSet::new();
    for statement in &statements {
        let imported = statement.tokens.iter().skip(3).filter(|_| statement.tokens[0] == "from");
        let names = imported.copied().chain(statement.defined_function().map(|(name, _)| name));
        in_scope.extend(names.map(|name| (file_of(statement.line), name)));
    }
    statements.iter().find_map(|statement| {
        let call @ (name, is_method) = statement.called_function()?;
        // Another file's `async def send` says nothing about the built-in `send` in this one.
        let is_visible = is_method || name == "sleep" || in_scope.contains(&(file_of(statement.line), name));
        (is_visible && asynchronous.contains(&call) && !ordinary.contains(&call))
            .then_some((statement.line, name))
    })
}

/// The words in the code that the functions called `roots` can reach: their own bodies, those of the functions that they mention,
/// special methods such as `__eq__`, and everything outside functions.
pub(super) fn reachable_words<'a>(source: &'a str, roots: &[&'a str]) -> BTreeSet<&'a str> {
    let mut reached = BTreeSet::from_iter(roots.iter().copied());
    let mut functions: Vec<(&str, Vec<&str>)> = Vec::new();
    let mut function_indent = None;
    for statement in statements(source) {
        function_indent = function_indent.filter(|indent| statement.indent > *indent);
        if let (None, Some((name, _))) = (function_indent, statement.defined_function()) {
            function_indent = Some(statement.indent);
            functions.push((name, Vec::new()));
        }
        // A docstring is prose, and an import uses nothing. A renamed function cannot be followed, so it counts as used.
        let is_plain_import = statement.tokens[0] == "from" && !statement.tokens.contains(&"as");
        if statement.tokens.len() == 1 || statement.tokens[0] == "import" || is_plain_import {
            continue;
        }
        // Declaring a field, as in `log: list[Entry]`, does not read it.
        let declared = usize::from(statement.tokens[1] == ":");
        let found = statement.tokens.into_iter().skip(declared).flat_map(words);
        match function_indent.and(functions.last_mut()) {
            Some((_, body)) => body.extend(found),
            None => reached.extend(found),
        }
    }
    let is_special = |name: &str| name.starts_with("__") && name != "__init__";
    while let Some(index) = functions.iter().position(|(name, _)| reached.contains(name) || is_special(name))
    {
        reached.extend(functions.swap_remove(index).1);
    }
    reached
}
