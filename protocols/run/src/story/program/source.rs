//! Reads a learner's source text for hints on how its fields are used. A wrong hint costs a less telling story, never a false
//! claim about the run.

use super::calls::Call;
use super::syntax::{Statement, statements};
use crate::run::Run;
use sim::code::Language;
use sim::ordered::{SortedMap, SortedSet};
use sim::rules::ProgramTest;

const MAX_LINE_CHARS: usize = 150;
const MAX_TESTS_SHOWN: usize = 3;

pub(in crate::story) struct Source<'a> {
    lines: Vec<&'a str>,
    indents: Vec<usize>,
    pub statements: Vec<Statement<'a>>,
    /// The target of the statement that starts in each line, if it has one.
    targets: SortedMap<u32, &'a str>,
    pub language: Language,
}

impl<'a> Source<'a> {
    /// The program that the nodes of `run` execute. It is empty for an external one.
    pub fn of(run: &'a Run) -> Self {
        let text = run.parameters.code().map(|code| code.text()).or(run.lab().code(&run.parameters));
        let text = text.filter(|_| !run.has_external_program()).unwrap_or_default();
        let indents =
            text.lines().map(|line| line.chars().take_while(|it| it.is_whitespace()).count()).collect();
        let language = if text.is_empty() { Language::Python } else { Language::of(text) };
        let statements = statements(text, language);
        let targets = statements.iter().filter_map(|it| Some((it.line(), it.text(it.target()?)))).collect();
        Self { lines: text.lines().map(str::trim).collect(), indents, statements, targets, language }
    }

    /// The line with this number, counted from 1.
    pub fn line(&self, number: u32) -> &'a str {
        self.lines.get((number as usize).wrapping_sub(1)).copied().unwrap_or_default()
    }

    pub fn line_count(&self) -> u32 {
        self.lines.len() as u32
    }

    /// How far the line with this number is indented.
    pub fn indent(&self, number: u32) -> usize {
        self.indents.get((number as usize).wrapping_sub(1)).copied().unwrap_or(0)
    }

    /// Quotes lines of `call` with their numbers. Each is indented by two spaces for every quoted line that encloses it.
    pub(super) fn excerpt(&self, numbers: &[u32], call: &Call) -> Vec<(u32, String)> {
        let quote = |number: &u32| {
            let depth = self.openers(*number).filter(|it| numbers.contains(it)).count();
            let code = shorten::after(self.line(*number), MAX_LINE_CHARS);
            (*number, format!("{}{code}{}", "  ".repeat(depth), self.comment(*number, call)))
        };
        numbers.iter().map(quote).collect()
    }

    /// A comment with the values that line `number` tests in `call`. Failing that, it marks a condition that does not hold.
    fn comment(&self, number: u32, call: &Call) -> String {
        let tests = Vec::from_iter(call.telling_tests(number).take(MAX_TESTS_SHOWN).map(describe_test));
        match self.language {
            _ if !tests.is_empty() => format!("  # {}", tests.join("; ")),
            // A condition that waits has no outcome yet, and a pothole's step says what its condition does.
            _ if words(self.line(number)).any(|it| it == "await" || it == "pothole") => String::new(),
            _ if !self.is_skipped(number, &call.lines) => String::new(),
            Language::Python => "  # False".to_owned(),
            _ => "  // false".to_owned(),
        }
    }

    /// The lines that open the blocks around line `number`, innermost first.
    fn openers(&self, number: u32) -> impl Iterator<Item = u32> {
        let mut indent = self.indent(number);
        let earlier = &self.statements[..self.statements.partition_point(|it| it.line() < number)];
        earlier.iter().rev().map(Statement::line).filter(move |other| {
            let is_outer = self.indent(*other) < indent;
            indent = indent.min(self.indent(*other));
            is_outer
        })
    }

    /// The number of the line that starts the function around line `number`, and the function's name.
    pub fn function_of(&self, number: u32) -> Option<(u32, &'a str)> {
        self.openers(number).find_map(|other| {
            let rest =
                ["fn ", "def ", "async def "].iter().find_map(|it| self.line(other).strip_prefix(it))?;
            Some((other, rest.split('(').next()?))
        })
    }

    /// Whether line `number` appears to call one of these functions.
    pub fn calls(&self, number: u32, functions: &[&str]) -> bool {
        let line = self.line(number);
        let is_called =
            |(at, _): (usize, _)| words(&line[..at]).next_back().is_some_and(|it| functions.contains(&it));
        !line.contains("def ") && !line.starts_with("fn ") && line.match_indices('(').any(is_called)
    }

    /// Whether line `number` appears to call the function around line `callee`.
    pub fn calls_function_of(&self, number: u32, callee: u32) -> bool {
        self.function_of(callee).is_some_and(|(_, name)| self.calls(number, &[name]))
    }

    pub fn returns_variable(&self, number: u32) -> bool {
        self.line(number).starts_with("return ") && words(self.line(number)).count() == 2
    }

    /// The part of line `number` that names what it assigns to or changes in place, such as `self.log[index]`.
    pub fn target(&self, number: u32) -> &'a str {
        self.targets.get(&number).copied().unwrap_or_default()
    }

    /// Whether line `number` appears to use the value of `name`, instead of only assigning to it.
    pub fn reads(&self, number: u32, name: &str) -> bool {
        let line = self.line(number);
        let value = line.split_once(" = ").filter(|_| !self.is_condition(number)).map_or(line, |it| it.1);
        words(value).any(|word| word == name)
    }

    /// Whether line `number` would tell a reader nothing, because it only opens a block, tests a message's type, copies a field of
    /// a message or passes a message on.
    pub fn is_boilerplate(&self, number: u32) -> bool {
        let line = self.line(number);
        let has_any = |parts: &[&str]| parts.iter().any(|it| line.contains(it));
        let is_dispatch = has_any(&["\"type\"] ==", "'type'] ==", ".type ==", "kind ==", "name == \""]);
        let is_alias = line.split_once(" = ").is_some_and(|(target, value)| {
            !target.contains(['.', '[']) && !value.contains(['(', '.', '+', '-']) && !value.contains("msg_id")
        });
        let is_plain_call = line.ends_with("(r)") || line.ends_with("(m)");
        has_any(&["def ", "fn ", "match ", "case "])
            || words(line).count() < 2
            || is_plain_call && !self.is_condition(number)
            || is_alias
            || line == "while True:"
            || is_dispatch && line.ends_with([':', '{']) && !has_any(&[" and ", " or ", "&&", "||"])
    }

    fn is_jump(&self, number: u32) -> bool {
        matches!(self.line(number).split([' ', ';']).next(), Some("return" | "continue" | "break"))
    }

    pub fn is_condition(&self, number: u32) -> bool {
        ["if ", "elif ", "while ", "} else if "].iter().any(|it| self.line(number).starts_with(it))
    }

    /// The lines of the block that line `number` opens.
    pub fn block(&self, number: u32) -> impl Iterator<Item = u32> {
        let is_inside = move |it: &u32| self.line(*it).is_empty() || self.indent(*it) > self.indent(number);
        (number + 1..=self.line_count()).take_while(is_inside)
    }

    /// Whether line `number` is a condition whose block is not among the `executed` lines.
    pub fn is_skipped(&self, number: u32, executed: &[u32]) -> bool {
        let mut block = self.block(number).peekable();
        self.is_condition(number) && block.peek().is_some() && block.all(|it| !executed.contains(&it))
    }

    /// Sorts `numbers`, and adds the lines without which an excerpt would mislead: the `else` or `except` that a line is under,
    /// the `return` of a guard or of an `except`, and an `executed` `flush()` between two of them.
    pub fn with_structure(&self, numbers: &[u32], executed: &[u32]) -> Vec<u32> {
        let mut all = SortedSet::from_iter(numbers.iter().copied());
        for &number in numbers {
            let opener = self.openers(number).next();
            let is_after_decision = |opener: u32| {
                numbers.iter().any(|it| {
                    *it < opener
                        && self.is_condition(*it)
                        && (self.indent(*it) >= self.indent(opener) || !self.line(opener).contains("else"))
                        && self.function_of(*it) == self.function_of(opener)
                })
            };
            all.extend(opener.filter(|it| is_after_decision(*it) || self.line(*it).starts_with("except")));
            // A condition that waits gets no comment to say that its block was skipped.
            let is_guard = self.is_condition(number)
                && (executed.contains(&(number + 1)) || !self.line(number).contains("await "))
                && self.is_jump(number + 1);
            all.extend(is_guard.then_some(number + 1));
            let handlers =
                opener.into_iter().chain([number]).filter(|it| self.line(*it).starts_with("except"));
            all.extend(
                handlers
                    .flat_map(|it| self.block(it))
                    .filter(|it| self.is_jump(*it) && executed.contains(it)),
            );
            let next = numbers
                .iter()
                .filter(|it| **it > number && self.function_of(**it) == self.function_of(number))
                .min();
            all.extend(
                (number..*next.unwrap_or(&number))
                    .filter(|it| executed.contains(it) && self.calls(*it, &["flush"])),
            );
        }
        all.into_iter().collect()
    }
}

pub(super) fn describe_test(ProgramTest { left, right, holds, .. }: &ProgramTest) -> String {
    match right {
        Some((operator, right)) => {
            format!("{left} {operator} {right} → {}", if *holds { "True" } else { "False" })
        }
        // An arrow would suggest the outcome of the whole condition, which may have a `not`.
        None => format!("the value is {left}"),
    }
}

pub(super) fn words(text: &str) -> impl DoubleEndedIterator<Item = &str> + Clone {
    text.split(|letter: char| !letter.is_alphanumeric() && letter != '_').filter(|word| !word.is_empty())
}
