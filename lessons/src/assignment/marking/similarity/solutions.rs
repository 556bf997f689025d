//! Recognises the project's published solutions without containing them.
//!
//! A program is reduced to its *shapes*: hashes of short runs of tokens, in which every name and string is replaced by the position
//! of its first occurrence in the run. Renaming therefore changes no shape. `solutions.txt` holds each solution's shapes, sorted,
//! so it has neither the solution's names nor the order of its code.

use crate::Assignment;
use crate::library::project;
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use sim::collections::ordered::SortedSet;
use sim::lab::code::{Language, TokenKind, files};

/// One line per solution: what it is, a tab, and its shapes in Base64. The web app does not compare submissions.
const TABLE: &str = if cfg!(target_arch = "wasm32") { "" } else { include_str!("solutions.txt") };
const TOKENS_PER_SHAPE: usize = 12;
/// Two programs match if the smaller has at least this many shapes, and the other has this percentage of them. Independent
/// solutions share up to 40%. A short answer leaves less room for differences, so it must match more closely.
const THRESHOLDS: [(usize, usize); 2] = [(120, 60), (40, 90)];

/// A program is a copy of a solution with at least this many shapes if it has this percentage of them. The hints for a short
/// answer dictate much of it, so honest work can have 80% of one.
const COPY_THRESHOLDS: [(usize, usize); 2] = [(250, 70), (40, 85)];
/// What each of the lessons that set a stage's task calls its solution.
const LESSON_SOLUTION: &str = "model";

/// The hash of a run of tokens.
pub(super) type Shape = [u8; 3];

/// The fingerprint of an answer that anyone can read: a solution in Potholes' repository, or the Raft that the project supplies.
#[derive(Clone, Debug)]
pub struct PublishedSolution {
    /// What it is, as in “the published solution to stage 7”.
    pub origin: String,
    shapes: SortedSet<Shape>,
    /// Whether it does what the assignment asks. An earlier stage's solution does not, and nor does one that students were given.
    is_answer: bool,
}

impl PublishedSolution {
    /// Every published solution, without the code that the students of `assignment` were given.
    pub fn all_for(assignment: &Assignment) -> Vec<Self> {
        let given = shapes_of_all(&super::given_programs(assignment));
        let first_stage = assignment.project_stage().map_or(1, |stage| stage.number);
        let without_given = |(stage, origin, all): (u32, String, SortedSet<Shape>)| {
            let shapes = &all - &given;
            Self { origin, is_answer: stage >= first_stage && 2 * shapes.len() > all.len(), shapes }
        };

        // The supplied Raft comes first, and is the answer to no one stage.
        let in_table = TABLE.lines().zip(0..).filter_map(|(line, stage)| {
            let (origin, encoded) = line.split_once('\t')?;
            let bytes = STANDARD.decode(encoded).ok()?;
            let shapes = bytes.chunks(size_of::<Shape>()).filter_map(|chunk| Shape::try_from(chunk).ok());
            Some((stage, origin.to_owned(), shapes.collect()))
        });
        let in_lessons = super::FORMER_STARTERS.iter().filter_map(|(id, earlier_lesson, name)| {
            let lesson = crate::find(&format!("build-raft-{id}"))?;
            let starter = shapes_of(crate::find(earlier_lesson)?.node_program_source(name)?);
            let added = &shapes_of(lesson.node_program_source(LESSON_SOLUTION)?) - &starter;
            Some((project::find(id)?.number, format!("the solution in the lesson “{}”", lesson.title), added))
        });
        in_table.chain(in_lessons).map(without_given).collect()
    }

    /// The percentage of this solution that `own` has, if it answers the assignment and that much makes `own` a copy.
    pub(super) fn percent_copied_into(&self, own: &SortedSet<Shape>) -> Option<usize> {
        let size = self.shapes.len();
        let percent = self.shapes.intersection(own).count() * 100 / size.max(1);
        let is_copy = COPY_THRESHOLDS.iter().any(|&(shapes, share)| size >= shapes && percent >= share);
        (self.is_answer && is_copy).then_some(percent)
    }

    /// The percentage of the smaller of this solution and `own` that the other has too, unless that much could be chance.
    pub(super) fn percent_shared_with(&self, own: &SortedSet<Shape>) -> Option<usize> {
        let smaller = self.shapes.len().min(own.len());
        let percent = self.shapes.intersection(own).count() * 100 / smaller.max(1);
        let is_match = THRESHOLDS.iter().any(|&(shapes, share)| smaller >= shapes && percent >= share);
        is_match.then_some(percent)
    }
}

/// Computes the text of `solutions.txt` from the supplied Raft and the teacher's copies of the stages, in order.
pub fn fingerprint_table(raft: &str, stages: &[Assignment]) -> String {
    let line = |origin: &str, shapes: &SortedSet<Shape>| {
        let bytes = Vec::from_iter(shapes.iter().flatten().copied());
        format!("{origin}\t{}\n", STANDARD.encode(bytes))
    };
    let shapes_in = |run: Option<&run::Run>| {
        run.and_then(|run| run.parameters.code()).map(|code| shapes_of(code.text())).unwrap_or_default()
    };

    let mut table = line("the project's supplied Raft", &shapes_of(raft));
    let mut previous = SortedSet::default();
    for (stage, number) in stages.iter().zip(1..) {
        let starter = shapes_in(stage.given.as_ref().map(|given| &given.run));
        let solution = shapes_in(stage.solution.as_ref().map(|solution| &solution.run));

        // Only what the stage adds counts, so that a copy of it shows even on top of the student's own earlier work.
        let added = &(&solution - &starter) - &previous;
        table += &line(&format!("the published solution to stage {number}"), &added);
        previous = solution;
    }
    table
}

pub(super) fn shapes_of_all(programs: &[String]) -> SortedSet<Shape> {
    programs.iter().flat_map(|program| shapes_of(program)).collect()
}

/// The shapes of a Python program. None spans two files, and a program in another language has none.
pub(super) fn shapes_of(program: &str) -> SortedSet<Shape> {
    if Language::of(program) != Language::Python {
        return SortedSet::default();
    }
    let mut shapes = Vec::new();
    for file in files::spans(program) {
        shapes.extend(tokens(file.text).windows(TOKENS_PER_SHAPE).map(shape));
    }
    shapes.into_iter().collect()
}

#[derive(PartialEq)]
enum Token<'a> {
    /// A keyword or a punctuation mark.
    Fixed(&'a str),
    Variable(&'a str),
    Attribute(&'a str),
    Text(&'a str),
}

fn shape(run: &[Token<'_>]) -> Shape {
    let anonymized = run.iter().map(|token| {
        let first = run.iter().position(|other| other == token).unwrap_or_default() as u64;
        match token {
            Token::Fixed(text) => (*text, 0),
            Token::Variable(_) | Token::Attribute(_) => ("name", first),
            Token::Text(_) => ("text", first),
        }
    });
    let [first, second, third, ..] = sim::trace::digest::hash_of(&Vec::from_iter(anonymized)).to_le_bytes();
    [first, second, third]
}

/// The tokens of a file, without what is easy to change: comments, docstrings, imports, signatures, calls of `print`, the types
/// of attributes, the values of numbers and trailing commas.
fn tokens(file: &str) -> Vec<Token<'_>> {
    let mut tokens = Vec::new();
    let mut depth = 0_usize;
    // The character that ends what is being skipped.
    let mut skip_until = None;
    for (range, kind) in Language::Python.tokenize(file) {
        let text = &file[range.clone()];
        let is_closing = matches!(text, ")" | "]" | "}");
        depth = (depth + usize::from(matches!(text, "(" | "[" | "{"))).saturating_sub(is_closing.into());
        if let Some(end) = skip_until {
            if depth == 0 && kind == TokenKind::Punctuation && text.contains(end) {
                skip_until = None;
            }
            continue;
        }

        if is_closing && tokens.last() == Some(&Token::Fixed(",")) {
            tokens.pop();
        }
        match kind {
            TokenKind::Comment => {}
            _ if text.trim().is_empty() || text.starts_with("\"\"\"") || text.starts_with("'''") => {}
            _ if matches!(text, "import" | "from") => skip_until = Some('\n'),
            _ if text == "print" && file[range.end..].starts_with('(') => skip_until = Some(')'),
            _ if text == ":" && depth == 0 && is_attribute_annotation(file, range.start) => {
                tokens.push(Token::Fixed("="));
                skip_until = Some('=');
            }
            _ if text == "def" => {
                tokens.push(Token::Fixed(text));
                skip_until = Some(':');
            }
            TokenKind::Number => tokens.push(Token::Fixed("0")),
            TokenKind::StringLiteral => tokens.push(Token::Text(text.trim_matches(['"', '\'']))),
            TokenKind::Identifier if tokens.last() == Some(&Token::Fixed(".")) => {
                tokens.push(Token::Attribute(text));
            }
            TokenKind::Identifier => tokens.push(Token::Variable(text)),
            TokenKind::Keyword | TokenKind::Punctuation => tokens.push(Token::Fixed(text)),
        }
    }
    tokens
}

/// Whether the colon at `offset` is the one in a statement such as `self.term: int = 0`.
fn is_attribute_annotation(file: &str, offset: usize) -> bool {
    let (before, after) = file.split_at(offset);
    let target = before.rsplit('\n').next().unwrap_or_default().trim_start();
    target.contains('.')
        && target.chars().all(|c| c.is_alphanumeric() || "_.".contains(c))
        && after.lines().next().is_some_and(|rest| rest.contains('='))
}
