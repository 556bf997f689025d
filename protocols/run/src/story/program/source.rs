//! Quotes lines of a learner's program.

use crate::run::Run;
use crate::sorting::SharedSort;
use sim::lab::code::Language;
use text::shorten;

const MAX_LINE_CHARS: usize = 150;

pub(super) struct Source<'a> {
    lines: Vec<&'a str>,
    pub language: Language,
}

impl<'a> Source<'a> {
    /// The program that the nodes of `run` execute. It is empty for an external one.
    pub fn of(run: &'a Run) -> Self {
        let text = run.parameters.code().map(|code| code.text()).or(run.lab().code(&run.parameters));
        let text = text.filter(|_| !run.has_external_program()).unwrap_or_default();
        let language = if text.is_empty() { Language::Python } else { Language::of(text) };
        Self { lines: text.lines().collect(), language }
    }

    /// Whether the debugger can say where the program's values come from.
    pub fn has_dataflow(&self) -> bool {
        self.language == Language::Python && !self.lines.is_empty()
    }

    /// The line with this number, counted from 1.
    pub fn line(&self, number: u32) -> &'a str {
        self.lines.get((number as usize).wrapping_sub(1)).copied().unwrap_or_default()
    }

    /// The line without its comment.
    pub fn code(&self, number: u32) -> &'a str {
        self.line(number).split('#').next().unwrap_or_default()
    }

    /// The lines after this one in the innermost function that contains it.
    pub fn rest_of_function(&self, number: u32) -> impl Iterator<Item = u32> {
        let is_header = |line: &u32| matches!(self.first_word(*line), "def" | "async");
        let header = (1..number).rev().filter(is_header).find(|line| self.encloses(*line, number));
        let outer = header.and_then(|line| self.indent(line));
        (number + 1..=self.lines.len() as u32)
            .take_while(move |line| outer.is_some() && self.indent(*line).is_none_or(|it| Some(it) > outer))
    }

    /// It is `None` for a line without code.
    fn indent(&self, number: u32) -> Option<usize> {
        self.code(number).find(|letter: char| !letter.is_whitespace())
    }

    pub fn first_word(&self, number: u32) -> &'a str {
        let code = self.line(number).trim_start();
        code.split(|it: char| !it.is_alphanumeric() && it != '_').next().unwrap_or_default()
    }

    pub fn is_loop(&self, number: u32) -> bool {
        self.first_word(number) == "for"
    }

    /// Whether the line is a `for` loop, or has a comprehension.
    pub fn has_loop(&self, number: u32) -> bool {
        self.code(number).contains(" for ")
    }

    /// Whether the line begins a statement that chooses between blocks by a condition or an exception.
    pub fn is_branch(&self, number: u32) -> bool {
        matches!(self.first_word(number), "if" | "elif" | "while" | "except")
    }

    /// Whether line `inner` is in the block that line `outer` opens.
    fn encloses(&self, outer: u32, inner: u32) -> bool {
        let indent = |number| self.indent(number);
        outer < inner && (outer + 1..=inner).filter_map(indent).all(|it| Some(it) > indent(outer))
    }

    /// Quotes numbered lines in order, each with a comment unless that is empty. A line is indented by two spaces for every quoted line
    /// that encloses it.
    pub fn excerpt(&self, mut lines: Vec<(u32, String)>) -> Vec<(u32, String)> {
        lines.order_by(|(number, _)| *number);
        let quote = |(number, comment): &(u32, String)| {
            let depth = lines.iter().filter(|(outer, _)| self.encloses(*outer, *number)).count();
            let code = shorten::after(self.line(*number).trim(), MAX_LINE_CHARS);
            let separator = if comment.is_empty() { "" } else { "  # " };
            (*number, format!("{}{code}{separator}{comment}", "  ".repeat(depth)))
        };
        lines.iter().map(quote).collect()
    }
}
