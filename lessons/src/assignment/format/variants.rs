//! Gives each student a variant of an assignment.
//!
//! `vary:` lines declare variables, and the rest of the file uses them as `{name}`. The student's ID selects one of a fixed
//! number of variants, so one link serves a whole class and every variant can be verified in advance.
//!
//! A student's copy of the file has a `student:` line, and an `answer:` line for each exercise. Links and saved state already
//! carry that text, so they carry the student's work too.

use super::header::{header_entries, header_range};
use crate::assignment::LineError;
use crate::assignment::marking::key::{KeyId, KeyLine};
use crate::format::markdown;
use sim::Span;
use sim::environment::random::{finalize_hash, mix_u64};

const DEFAULT_COUNT: u32 = 500;
const MAX_COUNT: u32 = 5_000;
const NANOS_PER_MS: u64 = 1_000_000;

/// Reduces a username, an email address or a student number to the part that selects a variant. The domain is dropped because
/// rosters often list only the username, and leading zeros because spreadsheets remove them.
pub fn normalize_id(id: &str) -> String {
    id.split('@').next().unwrap_or_default().trim().trim_start_matches('0').to_lowercase()
}

/// Returns the text of an assignment as the copy of `student`, with that student's answers to its exercises.
pub fn personalize(text: &str, student: &str, answers: &[String]) -> String {
    // Whatever is typed must stay on its line, and must not open a comment.
    let plain = |text: &str| text.replace(char::is_control, " ").replace("!--", "! -");
    let mut students_lines = format!("student: {}\n", plain(student).trim());
    for (number, answer) in (1..).zip(answers).filter(|(_, answer)| !answer.is_empty()) {
        students_lines.push_str(&format!("answer: {number} \"{}\"\n", plain(answer)));
    }
    with_students_lines(text, &students_lines)
}

/// Returns a student's copy of an assignment without their ID and answers.
pub fn without_student(text: &str) -> String {
    with_students_lines(text, "")
}

/// Replaces the header's lines that hold an ID or an answer.
fn with_students_lines(text: &str, students_lines: &str) -> String {
    let text = markdown::without_comments(text);
    let lines: Vec<&str> = text.lines().collect();
    let header = header_range(&lines);
    let mut copy = String::new();
    for (index, line) in lines.iter().enumerate() {
        if index == header.end {
            copy.push_str(students_lines);
        }
        if !(header.contains(&index) && is_students_line(line)) {
            copy.extend([line, "\n"]);
        }
    }
    copy
}

fn is_students_line(line: &str) -> bool {
    line.split_once(':').is_some_and(|(key, _)| matches!(&*key.trim().to_lowercase(), "student" | "answer"))
}

/// Mixes `text` into a hash, ignoring white space. Changing this would change the variants that students are working on.
pub(crate) fn hash(seed: u64, text: &str) -> u64 {
    finalize_hash(text.chars().filter(|c| !c.is_whitespace()).map(u64::from).fold(seed, mix_u64))
}

/// The variants of one assignment.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Variants {
    variables: Vec<(Vec<String>, Values)>,
    count: u32,
    /// A hash of the `vary:` lines, so that two students who share a variant in one week do not in the next.
    pub(crate) salt: u64,
    /// The ID of the teacher's key, which changes who gets which variant. The variants themselves stay the same.
    pub key_id: Option<KeyId>,
}

#[derive(Clone, Debug, PartialEq)]
enum Values {
    Words(Vec<String>),
    Range { first: Quantity, count: u64 },
}

impl Variants {
    pub(crate) fn parse(text: &str) -> Result<Self, LineError> {
        let key_id = KeyLine::find(text)?.map(|line| line.id);
        let mut variants = Self { count: DEFAULT_COUNT, key_id, ..Self::default() };
        for (line, key, value) in header_entries(text) {
            if key == "vary" {
                variants.declare(value).map_err(|reason| (line, reason))?;
            } else if key == "variants" {
                let count = value.parse().ok().filter(|count| (1..=MAX_COUNT).contains(count));
                variants.count = count
                    .ok_or_else(|| (line, format!("“variants:” must be a number from 1 to {MAX_COUNT}")))?;
            }
        }
        Ok(variants)
    }

    fn declare(&mut self, text: &str) -> Result<(), String> {
        let usage = || {
            format!(
                "“vary: {text}” should look like “vary: a, b = n1 n2 n3”, “vary: amount = 10..99” or “vary: t = 1s..5s”"
            )
        };
        let words = |text: &str| -> Vec<String> {
            text.replace(',', " ").split_whitespace().map(str::to_owned).collect()
        };
        let (names, values) = text.split_once('=').ok_or_else(usage)?;
        let names = words(names);
        if names.is_empty()
            || names.len() > 32
            || !names.iter().all(|name| is_name(name))
            || words(values).iter().any(|word| word.len() > 60)
        {
            return Err(usage());
        }
        for (index, name) in names.iter().enumerate() {
            if names[..index].contains(name) || self.variables.iter().any(|(known, _)| known.contains(name)) {
                return Err(format!("the variable “{name}” is declared twice. Rename one of them"));
            }
        }
        let values = match values.split_once("..") {
            None => Values::Words(words(values)),
            Some((first, last)) => {
                let ends = Quantity::parse(first).zip(Quantity::parse(last));
                let (first, last) =
                    ends.filter(|(a, b)| a.unit == b.unit && a.amount <= b.amount).ok_or_else(usage)?;
                Values::Range { first, count: u64::from(last.amount - first.amount) + 1 }
            }
        };
        if values.count() < names.len() as u64 {
            return Err(format!(
                "“vary: {text}” has more names than values. Each name needs a different value"
            ));
        }
        self.variables.push((names, values));
        self.salt = hash(self.salt, text);
        Ok(())
    }

    /// The number of variants, which is 1 if nothing varies.
    pub fn count(&self) -> u32 {
        if self.variables.is_empty() { 1 } else { self.count }
    }

    pub(crate) fn number_of(&self, student: &str) -> u64 {
        let mut number = hash(self.salt, &normalize_id(student));
        if let Some(key_id) = self.key_id {
            let seed = key_id.derive_seed(number);
            number = u64::from_le_bytes(std::array::from_fn(|index| seed[index]));
        }
        number % u64::from(self.count())
    }

    /// One made-up student ID for each variant.
    pub fn sample_students(&self) -> Vec<String> {
        let mut seen = vec![false; self.count() as usize];
        let is_new = |id: &String| !std::mem::replace(&mut seen[self.number_of(id) as usize], true);
        (1..u32::MAX)
            .map(|number| format!("student{number}"))
            .filter(is_new)
            .take(self.count() as usize)
            .collect()
    }

    /// Each variable's name and its value for `student`.
    pub(crate) fn values_of(&self, student: &str) -> Vec<(&str, String)> {
        let seed = mix_u64(self.salt, self.number_of(student));
        let mut bindings = Vec::new();
        for (names, values) in &self.variables {
            let mut taken: Vec<u64> = Vec::new();
            for name in names {
                let mut index = hash(seed, name) % (values.count() - taken.len() as u64);
                for earlier in &taken {
                    index += u64::from(*earlier <= index);
                }
                taken.insert(taken.partition_point(|earlier| *earlier < index), index);
                bindings.push((name.as_str(), values.get(index)));
            }
        }
        bindings
    }
}

impl Values {
    fn count(&self) -> u64 {
        match self {
            Self::Words(words) => words.len() as u64,
            Self::Range { count, .. } => *count,
        }
    }

    fn get(&self, index: u64) -> String {
        match self {
            Self::Words(words) => words[index as usize].clone(),
            Self::Range { first, .. } => format!("{}{}", u64::from(first.amount) + index, first.unit),
        }
    }
}

/// A whole number, or a duration in whole milliseconds.
#[derive(Clone, Copy, Debug, PartialEq)]
struct Quantity {
    amount: u32,
    unit: &'static str,
}

impl Quantity {
    fn parse(text: &str) -> Option<Self> {
        if let Ok(amount) = text.trim().parse() {
            return Some(Self { amount, unit: "" });
        }
        let span = text.trim().parse::<Span>().ok().filter(|span| span.0.is_multiple_of(NANOS_PER_MS))?;
        Some(Self { amount: u32::try_from(span.0 / NANOS_PER_MS).ok()?, unit: "ms" })
    }
}

fn is_name(word: &str) -> bool {
    word.starts_with(char::is_alphabetic) && word.chars().all(|c| c.is_alphanumeric() || c == '_')
}

/// Replaces the placeholders in `text`, outside fenced blocks, with the values for its `student:` line. Line numbers stay the same.
pub(crate) fn expand(text: &str) -> Result<String, LineError> {
    let variants = Variants::parse(text)?;
    if variants.variables.is_empty() {
        return Ok(text.to_owned());
    }
    let student = header_entries(text).into_iter().find(|(_, key, _)| key == "student");
    let values = variants.values_of(student.map_or("", |(.., id)| id));
    let lines: Vec<&str> = text.lines().collect();
    let blocks = markdown::fenced_blocks(&lines, 0);
    let mut expanded = String::new();
    for (index, line) in lines.iter().enumerate() {
        let mut rest = *line;
        if !is_students_line(line) && !blocks.iter().any(|block| block.line_range.contains(&index)) {
            while let Some((before, after)) = rest.split_once('{')
                && let Some((inner, after)) = after.split_once('}')
            {
                expanded.push_str(before);
                expanded.push_str(&evaluate(inner, &values).map_err(|reason| (index + 1, reason))?);
                rest = after;
            }
        }
        expanded.extend([rest, "\n"]);
    }
    Ok(expanded)
}

/// Evaluates the inside of a placeholder, such as `t+50ms`. Other text in braces, such as JSON, is returned with its braces.
fn evaluate(expression: &str, values: &[(&str, String)]) -> Result<String, String> {
    let mut terms = expression.split(['+', '-']);
    if !terms.clone().any(|term| is_name(term.trim())) {
        return Ok(format!("{{{expression}}}"));
    }
    let value_of = |term: &str| match values.iter().find(|(name, _)| *name == term.trim()) {
        Some((_, value)) => Ok(value.clone()),
        None if is_name(term.trim()) => {
            let names: Vec<&str> = values.iter().map(|(name, _)| *name).collect();
            Err(crate::unknown_word_message("variable", term.trim(), &names))
        }
        None => Ok(term.to_owned()),
    };
    let mut result = value_of(terms.next().unwrap_or_default())?;
    for (operator, term) in expression.matches(['+', '-']).zip(terms) {
        let apply = if operator == "+" { u32::checked_add } else { u32::checked_sub };
        let operands =
            Quantity::parse(&result).zip(Quantity::parse(&value_of(term)?)).filter(|(a, b)| a.unit == b.unit);
        result = operands
            .and_then(|(a, b)| Some(format!("{}{}", apply(a.amount, b.amount)?, a.unit)))
            .ok_or_else(|| format!("cannot compute “{{{expression}}}”. Use only numbers or only durations, and keep the result at 0 or above"))?;
    }
    Ok(result)
}
