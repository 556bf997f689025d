//! Optional reading that follows a step: "Going further" notes and short proofs.
//!
//! ```text
//! ### Going further: Title {#id #former-id}
//! Paragraphs.
//! ### Proof: Title {#id}
//! The claim.
//! 1. A step of the argument.
//!    unless: setting=value         what removes its assumption: settings, or one of the run's actions
//!    run: command; wait 1s         a new run, with the actions of a `first:` line
//!    fails: CONDITION              what then goes wrong
//!    then: prose                   that failure in words
//! ```

use crate::check::LessonProblem;
use crate::check::proof::Counterexample;
use crate::format::file::{MAX_PROSE_WORDS_PER_STEP, is_indented, starts_with_instruction};
use crate::format::prose::Paragraph;

const MAX_WORDS: usize = 200;
/// Limits the runs that checking a proof has to replay.
const MAX_PROOF_STEPS: usize = 12;
const COUNTEREXAMPLE_KEYS: [&str; 4] = ["unless", "run", "fails", "then"];

/// A "Going further" note or a proof.
#[derive(Clone, Debug, PartialEq)]
pub struct Note {
    /// At least one ID. A note that replaces several steps keeps all their IDs.
    pub ids: Vec<String>,
    /// The whole heading, such as "Proof: Election Safety".
    pub title: String,
    pub line: usize,
    pub blocks: Vec<Block>,
}

/// A paragraph, or a numbered step of a proof.
#[derive(Clone, Debug, PartialEq)]
pub struct Block {
    pub number: Option<usize>,
    pub text: Paragraph,
    /// The run that fails without this step's assumption.
    pub counterexample: Option<Counterexample>,
}

/// A block whose lines have been joined but not yet parsed.
#[derive(Default)]
struct RawBlock {
    line: usize,
    is_numbered: bool,
    text: String,
    /// The key, line number and value of each line of the counterexample.
    fields: Vec<(&'static str, usize, String)>,
}

pub(crate) fn problem(line: usize, reason: impl Into<String>) -> LessonProblem {
    LessonProblem { line, reason: reason.into() }
}

impl Note {
    /// Parses a note whose heading is the first line of `text`, and line `line` of its file.
    pub(crate) fn parse(line: usize, text: &str) -> Result<Note, LessonProblem> {
        let (heading, body) = text.split_once('\n').unwrap_or((text, ""));
        let (title, ids, is_proof) = parse_heading(heading).ok_or_else(|| {
            problem(line, "expected “### Going further: Title {#id}” or “### Proof: Title {#id}”")
        })?;
        let (mut blocks, mut steps, mut words) = (Vec::new(), 0, 0);
        for raw in split_blocks(line + 1, body, is_proof)? {
            let text = parse_text(raw.line, &raw.text)?;
            if !raw.is_numbered {
                words += text.word_count();
            } else if text.word_count() > MAX_PROSE_WORDS_PER_STEP {
                return Err(problem(
                    raw.line,
                    format!("a step of a proof is limited to {MAX_PROSE_WORDS_PER_STEP} words"),
                ));
            }
            steps += usize::from(raw.is_numbered);
            blocks.push(Block {
                number: raw.is_numbered.then_some(steps),
                text,
                counterexample: raw.counterexample()?,
            });
        }
        let reason = if blocks.is_empty() {
            "the note has no text".to_owned()
        } else if words > MAX_WORDS {
            format!("the note has {words} words; the limit is {MAX_WORDS}")
        } else if steps > MAX_PROOF_STEPS {
            format!("a proof is limited to {MAX_PROOF_STEPS} steps")
        } else if is_proof && blocks.iter().all(|block| block.counterexample.is_none()) {
            "a proof needs a numbered step with “unless:”, “run:”, “fails:” and “then:” lines".to_owned()
        } else {
            return Ok(Note { ids, title, line, blocks });
        };
        Err(problem(line, reason))
    }

    /// The ID that new links use.
    pub fn id(&self) -> &str {
        self.ids.first().map_or("", String::as_str)
    }
}

/// Returns a heading's title, its IDs and whether it starts a proof.
fn parse_heading(heading: &str) -> Option<(String, Vec<String>, bool)> {
    let (title, ids) = heading.strip_prefix("###")?.strip_suffix('}')?.rsplit_once('{')?;
    let title = title.split_whitespace().collect::<Vec<_>>().join(" ");
    let ids =
        ids.split_whitespace().map(|id| id.strip_prefix('#').filter(|id| !id.is_empty()).map(str::to_owned));
    let ids = ids.collect::<Option<Vec<_>>>().filter(|ids| !ids.is_empty())?;
    let kind = title.split(':').next()?.trim().to_lowercase();
    matches!(kind.as_str(), "going further" | "proof").then(|| (title, ids, kind == "proof"))
}

fn split_blocks(first_line: usize, body: &str, is_proof: bool) -> Result<Vec<RawBlock>, LessonProblem> {
    let mut blocks: Vec<RawBlock> = Vec::new();
    let mut follows_blank = true;
    for (line, source) in (first_line..).zip(body.lines()) {
        let text = source.trim();
        let starts_paragraph = std::mem::replace(&mut follows_blank, text.is_empty()) && !is_indented(source);
        let item = text.split_once(['.', ')']).filter(|(number, rest)| {
            is_proof
                && !is_indented(source)
                && number.parse::<u8>().is_ok()
                && rest.starts_with(char::is_whitespace)
        });
        let field = text.split_once(':').and_then(|(key, value)| {
            let key = COUNTEREXAMPLE_KEYS.into_iter().find(|known| known.eq_ignore_ascii_case(key.trim()))?;
            Some((key, line, value.trim().to_owned()))
        });
        match (item, field, blocks.last_mut()) {
            _ if text.is_empty() => {}
            (Some((_, text)), ..) => blocks.push(RawBlock {
                line,
                is_numbered: true,
                text: text.trim().to_owned(),
                ..RawBlock::default()
            }),
            (_, Some(field), Some(block)) if block.is_numbered => block.fields.push(field),
            _ if starts_with_instruction(text) || text.starts_with("unless:") => {
                return Err(problem(
                    line,
                    "this instruction is in a note's text. Move it to the step that it belongs to",
                ));
            }
            (_, _, Some(block)) if !starts_paragraph => {
                let continued = block.fields.last_mut().map_or(&mut block.text, |(_, _, value)| value);
                continued.push(' ');
                continued.push_str(text);
            }
            _ => blocks.push(RawBlock { line, text: text.to_owned(), ..RawBlock::default() }),
        }
    }
    Ok(blocks)
}

fn parse_text(line: usize, text: &str) -> Result<Paragraph, LessonProblem> {
    let paragraph = Paragraph::parse(text).map_err(|reason| problem(line, reason))?;
    if paragraph.embedded_expressions().next().is_some() {
        return Err(problem(line, "a note can be read at any time, so it cannot quote a value from the run"));
    }
    Ok(Paragraph { line, ..paragraph })
}

impl RawBlock {
    fn counterexample(&self) -> Result<Option<Counterexample>, LessonProblem> {
        match &self.fields[..] {
            [] => Ok(None),
            [
                ("unless", line, unless),
                ("run", run_line, run),
                ("fails", fails_line, fails),
                ("then", then_line, then),
            ] => {
                let actions = crate::format::file::parse_setup_actions(run)
                    .map_err(|reason| problem(*run_line, reason))?;
                let fails = crate::Condition::parse(fails)
                    .map_err(|e| problem(*fails_line, format!("in “{fails}”: {e}")))?;
                Counterexample::new(*line, unless, actions, fails, parse_text(*then_line, then)?).map(Some)
            }
            _ => Err(problem(
                self.line,
                "a step of a proof needs “unless:”, “run:”, “fails:” and “then:” in this order, or none of them",
            )),
        }
    }
}
