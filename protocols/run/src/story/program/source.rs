//! Reads a learner's source text for hints on how its fields are used. A wrong hint costs a less telling story, never a false
//! claim about the run.

use super::calls::shorten;
use sim::code::Language;
use sim::ordered::SortedSet;

/// A list whose entries the program executes in order, and the counter that says how far it has got.
pub(super) struct Cursor {
    pub list: String,
    pub counter: String,
    /// 1 if the counter is the index of the last executed entry, and 0 if it is that of the next one.
    pub offset: u64,
}

pub(super) struct Source<'a> {
    lines: Vec<&'a str>,
    indents: Vec<usize>,
    language: Language,
}

impl<'a> Source<'a> {
    pub fn new(text: &'a str) -> Self {
        let indents =
            text.lines().map(|line| line.chars().take_while(|it| it.is_whitespace()).count()).collect();
        Self { lines: text.lines().map(str::trim).collect(), indents, language: Language::of(text) }
    }

    /// Rewrites each `()` that stands for a missing value in `sentence` as the program's language spells it.
    pub fn spell_missing_values(&self, sentence: String) -> String {
        match self.language {
            Language::Rhai => sentence,
            Language::Python => {
                sentence.replace("`()", "`None").replace(" ()", " None").replace("[()", "[None")
            }
        }
    }

    /// The line with this number, counted from 1.
    pub fn line(&self, number: u32) -> &'a str {
        self.lines.get((number as usize).wrapping_sub(1)).copied().unwrap_or_default()
    }

    /// Quotes lines with their numbers. Each level of indentation among them becomes two spaces.
    pub fn excerpt(&self, numbers: &[u32]) -> Vec<(u32, String)> {
        let indent = |number: &u32| self.indents.get((*number as usize).wrapping_sub(1)).copied();
        let levels: SortedSet<_> = numbers.iter().map(indent).collect();
        let quote = |number: &u32| {
            let depth = levels.iter().filter(|level| **level < indent(number)).count();
            (*number, format!("{}{}", "  ".repeat(depth), shorten(self.line(*number))))
        };
        numbers.iter().map(quote).collect()
    }

    /// The number of the line that starts the function around line `number`.
    pub fn function_of(&self, number: u32) -> Option<u32> {
        (1..=number)
            .rev()
            .find(|number| ["fn ", "def ", "async def "].iter().any(|it| self.line(*number).starts_with(it)))
    }

    /// Whether the program writes a field to disk anywhere.
    pub fn stores(&self, field: &str) -> bool {
        let under_its_name = [format!("(\"{field}\""), format!("('{field}'")];
        let mut writes =
            self.lines.iter().filter(|line| line.contains("write(") || line.contains("disk_append("));
        writes.any(|line| uses_field(line, field) || under_its_name.iter().any(|it| line.contains(it)))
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

/// Whether a line looks as if it assigns to a field or changes it in place.
pub(super) fn writes_field(line: &str, field: &str) -> bool {
    const CHANGES: &str = "= ,+= ,-= ,|= ,.push(,.pop(,.append(,.insert(,.remove(,.truncate(,.clear(,.shift(,.pad(,\
        .add(,.discard(,.extend(,.update(,.popleft(,.setdefault(";
    // Python also has `del self.log[index:]` and `self.term, self.vote = term, None`.
    let deleted = line.strip_prefix("del ").and_then(|rest| rest.split('[').next());
    let targets = deleted.or(line.split_once(" = ").map(|(targets, _)| targets)).unwrap_or_default();
    targets.split([',', ':']).any(|target| target.trim().strip_prefix("self.") == Some(field))
        || after_field(line, field).into_iter().any(|rest| {
            let rest =
                rest.strip_prefix('[').and_then(|rest| rest.split_once(']')).map_or(rest, |(_, rest)| rest);
            CHANGES.split(',').any(|change| rest.trim_start().starts_with(change))
        })
}
