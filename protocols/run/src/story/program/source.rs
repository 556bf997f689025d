//! Reads a learner's source text for hints on how its fields are used. A wrong hint costs a less telling story, never a false
//! claim about the run.

use crate::run::Run;
use sim::code::Language;
use sim::ordered::SortedSet;

const MAX_LINE_CHARS: usize = 150;

/// A list whose entries the program executes in order, and the counter that says how far it has got.
pub(in crate::story) struct Cursor {
    pub list: String,
    pub counter: String,
    /// 1 if the counter is the index of the last executed entry, and 0 if it is that of the next one.
    pub offset: u64,
}

pub(in crate::story) struct Source<'a> {
    lines: Vec<&'a str>,
    indents: Vec<usize>,
    pub language: Language,
}

impl<'a> Source<'a> {
    /// The program that the nodes of `run` execute. It is empty for an external one.
    pub fn of(run: &'a Run) -> Self {
        let text = run.parameters.code().map(|code| code.text()).or(run.lab().code(&run.parameters));
        let text = text.filter(|_| !run.has_external_program()).unwrap_or_default();
        let indents =
            text.lines().map(|line| line.chars().take_while(|it| it.is_whitespace()).count()).collect();
        Self {
            lines: text.lines().map(str::trim).collect(),
            indents,
            language: if text.is_empty() { Language::Python } else { Language::of(text) },
        }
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

    /// Quotes lines with their numbers. Each level of indentation among those of one function becomes two spaces.
    pub fn excerpt(&self, numbers: &[u32]) -> Vec<(u32, String)> {
        let quote = |number: &u32| {
            let neighbours =
                numbers.iter().filter(|other| self.function_of(**other) == self.function_of(*number));
            let levels = SortedSet::from_iter(neighbours.map(|other| self.indent(*other)));
            let depth = levels.iter().filter(|level| **level < self.indent(*number)).count();
            (*number, format!("{}{}", "  ".repeat(depth), shorten::after(self.line(*number), MAX_LINE_CHARS)))
        };
        numbers.iter().map(quote).collect()
    }

    /// The number of the line that starts the function around line `number`, and the function's name.
    pub fn function_of(&self, number: u32) -> Option<(u32, &'a str)> {
        let mut indent = self.indent(number);
        let earlier = (1..number).rev().filter(|other| self.line(*other).starts_with(char::is_alphabetic));
        // Only the lines that open the blocks around it count, and not an earlier function outside its class.
        let mut outer = earlier.filter(|other| {
            let is_outer = self.indent(*other) < indent;
            indent = indent.min(self.indent(*other));
            is_outer
        });
        outer.find_map(|other| {
            let rest =
                ["fn ", "def ", "async def "].iter().find_map(|it| self.line(other).strip_prefix(it))?;
            Some((other, rest.split('(').next()?))
        })
    }

    /// Whether line `number` appears to call `reply` or `fail`.
    pub fn responds(&self, number: u32) -> bool {
        self.line(number).split(' ').any(|word| word.starts_with("reply(") || word.starts_with("fail("))
    }

    /// Whether line `number` appears to send a request or a message.
    pub fn sends(&self, number: u32) -> bool {
        self.line(number).split(' ').any(|word| word.starts_with("send(") || word.starts_with("rpc("))
    }

    pub fn is_condition(&self, number: u32) -> bool {
        ["if ", "elif ", "} else if "].iter().any(|it| self.line(number).starts_with(it))
    }

    /// Whether line `number` tests nothing but a message's type.
    pub fn is_dispatch(&self, number: u32) -> bool {
        let has_any = |parts: &[&str]| parts.iter().any(|it| self.line(number).contains(it));
        has_any(&["\"type\"] ==", "'type'] ==", ".type =="]) && !has_any(&[" and ", " or ", "&&", "||"])
    }

    /// Sorts `numbers`, and adds the lines without which an excerpt would mislead: the `else` or `except` that a line is under, and the `return` of a guard.
    pub fn with_structure(&self, numbers: &[u32]) -> Vec<u32> {
        let mut all = SortedSet::from_iter(numbers.iter().copied());
        for &number in numbers {
            let opener =
                (1..number).rfind(|it| !self.line(*it).is_empty() && self.indent(*it) < self.indent(number));
            let is_after_decision = |opener: u32| {
                numbers.iter().any(|it| {
                    *it < opener
                        && self.is_condition(*it)
                        && (self.indent(*it) >= self.indent(opener) || !self.line(opener).contains("else"))
                        && self.function_of(*it) == self.function_of(opener)
                })
            };
            all.extend(opener.filter(|it| is_after_decision(*it) || self.line(*it).starts_with("except")));
            let is_guard = self.is_condition(number)
                && ["return", "continue", "break"]
                    .iter()
                    .any(|it| self.line(number + 1).split([' ', ';']).next() == Some(it));
            all.extend(is_guard.then_some(number + 1));
        }
        all.into_iter().collect()
    }

    /// Whether the program writes a field to disk anywhere.
    pub fn stores(&self, field: &str) -> bool {
        self.lines.iter().any(|line| stores_field(line, field))
    }

    /// Finds a line such as `this.log[this.lastApplied]` next to one that increments the counter.
    pub fn cursor(&self) -> Option<Cursor> {
        const NEARBY_LINES: usize = 3;
        let state = self.language.state_variable();
        self.lines.iter().enumerate().find_map(|(index, line)| {
            let (before, after) = line.split_once(&format!("[{state}."))?;
            let (list, counter) = (before.rsplit_once(&format!("{state}."))?.1, after.split_once(']')?.0);
            let increments = |line: &&str| line.starts_with(&format!("{state}.{counter} += 1"));
            let (earlier, later) = self.lines.split_at(index);
            let offset = match earlier.iter().rev().take(NEARBY_LINES).any(increments) {
                true => 1,
                false => later.iter().take(NEARBY_LINES).any(increments).then_some(0)?,
            };
            Some(Cursor { list: list.to_owned(), counter: counter.to_owned(), offset })
        })
    }
}

/// The rest of `line` after each use of a field of the node's state.
fn after_field<'a>(line: &'a str, field: &str) -> Vec<&'a str> {
    let rests = ["this.", "self."]
        .into_iter()
        .flat_map(|state| line.split(state).skip(1))
        .filter_map(|rest| rest.strip_prefix(field));
    rests.filter(|rest| !rest.starts_with(|letter: char| letter.is_alphanumeric() || letter == '_')).collect()
}

pub(super) fn uses_field(line: &str, field: &str) -> bool {
    !after_field(line, field).is_empty()
}

/// Whether `line` assigns or adds to a local variable that `user` mentions.
pub(super) fn changes_local_of(line: &str, user: &str) -> bool {
    let is_separator = |it: char| !it.is_alphanumeric() && it != '_';
    let line = line.trim_start_matches("let ");
    let (name, rest) = line.split_at(line.find(is_separator).unwrap_or(0));
    let is_change = [" = ", " += ", "[", ".append(", ".push("].iter().any(|it| rest.starts_with(it));
    // A mere alias, such as `peer = m["src"]`, explains nothing.
    let is_alias = rest.strip_prefix(" = ").is_some_and(|value| !value.contains([' ', '(']));
    is_change && !is_alias && !name.is_empty() && user.split(is_separator).any(|word| word == name)
}

/// Whether a line looks as if it assigns to a field or changes it in place.
pub(super) fn writes_field(line: &str, field: &str) -> bool {
    const CHANGES: &str = "= ,+= ,-= ,|= ,.push(,.pop(,.append(,.insert(,.remove(,.truncate(,.clear(,.shift(,.pad(,\
        .add(,.discard(,.extend(,.update(,.popleft(,.setdefault(";
    // Python also has `del self.log[index:]` and `self.term, self.vote = term, None`.
    let deleted = line.strip_prefix("del ").and_then(|rest| rest.split('[').next());
    let targets = deleted.or(line.split_once(" = ").map(|(targets, _)| targets)).unwrap_or_default();
    targets.split([',', ':']).any(|target| target.trim().strip_prefix("self.") == Some(field))
        || after_field(line, field).into_iter().any(|rest| {
            // Skip the subscripts, as in `self.pending[m["src"]].clear()`.
            let mut depth = 0;
            let rest = rest.trim_start_matches(|letter| {
                depth += i32::from(letter == '[');
                let is_subscript = depth > 0;
                depth -= i32::from(letter == ']');
                is_subscript
            });
            CHANGES.split(',').any(|change| rest.trim_start().starts_with(change))
        })
}

/// Whether a line looks as if it writes a field to disk.
pub(super) fn stores_field(line: &str, field: &str) -> bool {
    let is_named = || [format!("(\"{field}\""), format!("('{field}'")].iter().any(|it| line.contains(it));
    (line.contains("write(") || line.contains("disk_append(")) && (uses_field(line, field) || is_named())
}
