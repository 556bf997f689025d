//! The lab `own`, which an assignment defines with a header and a workload.
//!
//! Its definition travels with every run as one text: the header, a line of `---`, and the workload. Any link can bring such a text, and
//! a lab lasts as long as the process, so each text is loaded once and both their size and their number are limited.

use super::definition::{self, Header};
use super::{Algorithm, Files};
use crate::languages::python::WorkloadScript;
use check::names::{DataModelName, Guarantee};
use sim::lab::parameter::ParameterKind;
use sim::prelude::*;
use std::sync::{Mutex, PoisonError};
use text::shorten;

const SEPARATOR: &str = "---";
const MAX_HEADER_LINES: usize = 100;
const MAX_PART_BYTES: usize = 64 * 1024;
/// A line must fit on a line of a run's text.
const MAX_LINE_BYTES: usize = 4_000;
const MAX_DEFINITIONS: usize = 200;
/// The largest bound of an integer setting.
const MAX_COUNT: u64 = 1_000_000_000;
/// The largest bound of a duration, and the latest time in a `try:` line.
const MAX_SPAN: Span = Span::secs(3_600);

/// What the nodes run until they get the learner's program.
const PLACEHOLDER_PROGRAM: &str = "class Node:\n    def request(self, r: dict) -> None:\n        pass\n";

type Loaded = Result<&'static Algorithm, OwnLabError>;

/// Invalid definitions are kept too, because reading one also leaks its text.
static BY_DEFINITION: Mutex<Vec<(&'static str, Loaded)>> = Mutex::new(Vec::new());

/// A mistake in the header or the workload of an assignment's lab.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OwnLabError {
    pub is_in_workload: bool,
    /// The line within the header or the workload, from 1.
    pub line: Option<u32>,
    pub message: String,
}

impl OwnLabError {
    fn in_header(line: Option<u32>, message: String) -> Self {
        Self { is_in_workload: false, line, message }
    }
}

impl std::fmt::Display for OwnLabError {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let part = if self.is_in_workload { "workload" } else { "lab's definition" };
        match self.line {
            Some(line) => write!(f, "line {line} of the {part}: {}", self.message),
            None => f.write_str(&self.message),
        }
    }
}

impl std::error::Error for OwnLabError {}

/// Returns the lab with this header and this workload. The same texts always give the same lab.
///
/// # Errors
/// Gives the first mistake in either text.
pub fn load(header: &str, workload: &str) -> Result<&'static Algorithm, OwnLabError> {
    let (header, workload) = (normalized(header, false)?, normalized(workload, true)?);
    if let Some((line, _)) = (1..).zip(header.lines()).find(|(_, line)| *line == SEPARATOR) {
        let message = format!("this definition has no “{SEPARATOR}” lines and no rule card. Remove them");
        return Err(OwnLabError::in_header(Some(line), message));
    }
    if header.lines().count() > MAX_HEADER_LINES {
        let message = format!("a lab's definition is limited to {MAX_HEADER_LINES} lines");
        return Err(OwnLabError::in_header(None, message));
    }
    let text = format!("{header}{SEPARATOR}\n{workload}");
    let mut known = BY_DEFINITION.lock().unwrap_or_else(PoisonError::into_inner);
    if let Some((_, loaded)) = known.iter().find(|(other, _)| *other == text) {
        return loaded.clone();
    }
    if known.len() >= MAX_DEFINITIONS {
        let message = format!(
            "Potholes has already read {MAX_DEFINITIONS} definitions of labs. Restart it to read more"
        );
        return Err(OwnLabError::in_header(None, message));
    }
    let text: &'static str = text.leak();
    let (definition, workload) = (&text[..header.len()], &text[text.len() - workload.len()..]);
    let loaded = read(text, Files { definition, program: PLACEHOLDER_PROGRAM, workload });
    known.push((text, loaded.clone()));
    loaded
}

/// Like [`load`], given the text that travels with a run.
pub(super) fn load_whole(text: &str) -> Loaded {
    let header: String = text.split_inclusive('\n').take_while(|line| line.trim_end() != SEPARATOR).collect();
    load(&header, text[header.len()..].split_once('\n').map_or("", |(_, workload)| workload))
}

/// Removes what editors add, so that a text keeps its identity in a file and in a link. Line numbers stay the same.
fn normalized(text: &str, is_in_workload: bool) -> Result<String, OwnLabError> {
    let part = if is_in_workload { "a workload" } else { "a lab's definition" };
    let error = |line: Option<u32>, message: String| OwnLabError { is_in_workload, line, message };
    let mut clean = String::new();
    for (number, line) in (1..).zip(text.trim_start_matches('\u{feff}').trim_end().lines()) {
        if line.len() > MAX_LINE_BYTES {
            return Err(error(Some(number), format!("a line is limited to {MAX_LINE_BYTES} bytes")));
        }
        clean.extend([line.trim_end(), "\n"]);
        if clean.len() > MAX_PART_BYTES {
            return Err(error(None, format!("{part} is limited to {} kB", MAX_PART_BYTES / 1024)));
        }
    }
    Ok(clean)
}

fn read(text: &'static str, files: Files) -> Loaded {
    let algorithm = definition::parse_own(text, files, check_latest_line)
        .map_err(|(line, message)| OwnLabError::in_header(line, message))?;
    if let Some(history) = algorithm.header.history
        && !algorithm.header.guarantees.iter().any(|it| it.is_of_history)
    {
        let is_transactional = history.model().parse().is_ok_and(DataModelName::is_transactional);
        let usual = if is_transactional { "strict-serializable" } else { "linearizable" };
        let message = format!("the history is never checked. Add a line such as “safety: {usual}”");
        return Err(OwnLabError::in_header(None, message));
    }
    if let Err(error) = &*algorithm.workload.parse_cached(WorkloadScript::load) {
        let line = Some(error.line).filter(|line| *line > 0);
        return Err(OwnLabError { is_in_workload: true, line, message: error.text.clone() });
    }
    Ok(algorithm.register())
}

/// Checks what the latest line has added to `header`. No test vouches for this definition, and a mistake in it could let every program pass.
fn check_latest_line(key: &str, header: &Header) -> Result<(), String> {
    match key {
        "workload" | "lesson" => Err(format!("an assignment's lab has no “{key}:” line. Remove it")),
        "safety" | "liveness" => check_guarantee(header),
        "request" | "admin" => check_request(header),
        "pothole" => header.bugs.last().map_or(Ok(()), |bug| check_word(bug.pothole.id)),
        "setting" => header.settings.last().map_or(Ok(()), check_setting),
        "try" if header.scripts.iter().flatten().any(|timed| timed.at.at > Time::ZERO + MAX_SPAN) => {
            Err(format!("a scenario must end within {MAX_SPAN}"))
        }
        "columns" if matches!(&header.layout, ClusterLayout::Columns(all) if all.iter().any(|it| it.is_empty())) => {
            Err("every column needs a node or a client".to_owned())
        }
        _ => Ok(()),
    }
}

fn check_guarantee(header: &Header) -> Result<(), String> {
    let Some((latest, earlier)) = header.guarantees.split_last() else { return Ok(()) };
    let id = latest.id;
    check_word(id)?;
    if earlier.iter().any(|other| other.id == id) || definition::SHARED_GUARANTEES.contains(&id) {
        return Err(format!("there is already a guarantee named “{id}”"));
    }
    let Some(history) = header.history.filter(|_| latest.is_of_history) else { return Ok(()) };
    let model = history.model().parse::<DataModelName>().ok();
    let is_decided =
        |it: &&Guarantee| model.is_some_and(|model| check::live::can_check_incrementally(model, **it));
    let known = Vec::from_iter(Guarantee::ALL.iter().filter(is_decided).map(|it| it.name()));
    if known.contains(&id) {
        return Ok(());
    }
    let choices = if known.is_empty() { "none".to_owned() } else { known.join(", ") };
    Err(format!(
        "the checkers cannot decide “{id}” for this history; they decide {choices}. If the workload checks it, write \
         “id | title | name of a violation | definition”"
    ))
}

fn check_request(header: &Header) -> Result<(), String> {
    let Some((latest, earlier)) = header.requests.split_last() else { return Ok(()) };
    let name = latest.spec.name;
    if earlier.iter().any(|other| other.spec.name == name) {
        return Err(format!("there is already a request named “{name}”"));
    }
    if let Some(field) =
        latest.fields.iter().find(|it| ["type", "src", "msg_id", "in_reply_to"].contains(*it))
    {
        return Err(format!("every message has a field “{field}”. Choose another name"));
    }
    let Some(history) = header.history.filter(|_| !latest.is_admin) else { return Ok(()) };
    match history.parse_request(name, &latest.example) {
        Ok(_) => Ok(()),
        Err(error) => Err(format!("{error}. Use “admin:” for a request that is not part of the history")),
    }
}

fn check_setting(setting: &sim::Parameter) -> Result<(), String> {
    check_word(setting.id)?;
    match setting.kind {
        ParameterKind::Choice(words) if words.len() > 20 => {
            Err("a setting has at most 20 choices".to_owned())
        }
        ParameterKind::Choice(words) => words.iter().try_for_each(|word| check_word(word)),
        ParameterKind::Count { min, max } if min.unsigned_abs().max(max.unsigned_abs()) > MAX_COUNT => {
            Err(format!("a range can reach at most {MAX_COUNT}"))
        }
        ParameterKind::Span { max, .. } if max > MAX_SPAN => {
            Err(format!("a range can reach at most {MAX_SPAN}"))
        }
        _ => Ok(()),
    }
}

/// Checks that `word` can be written in a command and in a run's text.
fn check_word(word: &str) -> Result<(), String> {
    if (1..=40).contains(&word.len())
        && word.bytes().all(|it| it.is_ascii_alphanumeric() || b"-_".contains(&it))
    {
        return Ok(());
    }
    Err(format!("“{}” should be one word of up to 40 letters, digits, “-” or “_”", shorten::to_fit(word, 40)))
}
