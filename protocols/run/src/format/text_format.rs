//! The text format of a run, used in run files, scripts and (compressed) links. Each line holds one statement:
//!
//! ```text
//! potholes 2                      the format version; must come first
//! lab raft 2                      the lab and its revision
//! > history: lists                the lab's definition, if an assignment brought it
//! set nodes=3                     the initial value of a parameter
//! seed 7
//! chaos none
//! for 30s
//! at 1.5s partition n1 | n2 n3    a command; `off at …` marks a disabled command
//! | fn request(r) {               the program that the nodes run, if the lab accepts one
//! |   reply(r);
//! | }
//! recording 7Vxdc9s2                part of an external program's saved output
//! digest 1a2b3c4d                 the short trace digest at the moment shown
//! shown 2.69s+4
//! ```
//!
//! Tabs count as spaces. Empty lines and lines that start with `#` are ignored. Everything has a limit, so untrusted
//! text can neither exhaust memory nor describe a run that never ends. Errors include the line number.
//!
//! Potholes ends every file and link with the `shown` line. [`Run::parse_checking_truncation`] warns when that line is missing.

use crate::run::{MAX_COMMANDS, MAX_RUN_LENGTH, ParsedRun, Run, SEED_UPPER_BOUND, short_digest};
use sim::command::{self, CommandError, TimedCommand};
use sim::lab::code::{self, ProgramSource};
use sim::lab::parameter::{ParameterError, Parameters};
use sim::lab::{Lab, LabList};
use sim::time::{ParseSpanError, RunPosition, Time};
use text::shorten;

/// The version of the text format.
pub const FORMAT_VERSION: u32 = 2;
/// The first version of the text format. It has the same statements, but former names, and a digest that is no longer computed.
const FIRST_FORMAT_VERSION: u32 = 1;
/// The maximum size of a run's text, in bytes. It leaves room for the largest program and its commands.
pub const MAX_RUN_TEXT_BYTES: usize = 512 * 1024;
/// The maximum length of a line in a run's text, in bytes. It leaves room for the longest command and its time. That includes the
/// spaces that saving may add to a command, as when `a|b` becomes `a | b`.
pub const MAX_LINE_BYTES: usize = 20 * 1024;

/// The maximum number of bytes of data on one `recording` line of a run file. These lines store an external program's output, so
/// that the run can be replayed without the program.
const PROGRAM_OUTPUT_BYTES_PER_LINE: usize = 4_000;

/// An error in the text of a run, with its line number.
#[derive(Clone, Debug, PartialEq, thiserror::Error)]
#[error("line {line}: {cause}")]
pub struct ParseRunError {
    /// The line number, starting at 1.
    pub line: u32,
    /// What is wrong with the line.
    pub cause: ParseRunErrorKind,
}

/// The kinds of error in the text of a run.
#[derive(Clone, Debug, PartialEq, thiserror::Error)]
pub enum ParseRunErrorKind {
    /// The text is not a run file, because its first statement is not a header such as `potholes 2`. Holds the start of the line
    /// that was found instead.
    #[error("a run file must start with “potholes {FORMAT_VERSION}”, but {}", describe_first_line(.0))]
    NotARun(String),
    /// The format version is not supported.
    #[error(
        "this file uses format {0}, but this version reads only formats up to {FORMAT_VERSION}. Try a newer version of Potholes"
    )]
    Format(String),
    /// The `lab` line is missing.
    #[error("the file does not name a lab. Add a line “lab NAME REVISION”")]
    MissingLab,
    /// The lab is unknown. Holds the given name and the list of valid names.
    #[error("unknown lab “{0}”; the labs are {1}")]
    UnknownLab(String, String),
    /// A line starts with an unknown keyword.
    #[error("a line cannot start with “{0}”. Use set, seed, chaos, for, at, off at, digest or shown")]
    UnknownWord(String),
    /// A statement that may appear only once is repeated.
    #[error("“{0}” is given twice. Remove one of the lines")]
    Twice(&'static str),
    /// A number is malformed or out of range.
    #[error("{what} must be {range}, not “{given}”")]
    Number {
        /// The name of the value, such as `the seed`.
        what: &'static str,
        /// The text that was given.
        given: String,
        /// A description of the valid values.
        range: &'static str,
    },
    /// The chaos level is unknown.
    #[error("“{0}” is not a chaos level. Use none, low, medium or high")]
    Chaos(String),
    /// A duration is malformed.
    #[error(transparent)]
    Span(#[from] ParseSpanError),
    /// The run's length is zero or exceeds the maximum.
    #[error("a run must be longer than zero and at most ten hours, not {0}")]
    Length(String),
    /// A time is too late. Either the saved playback position (the `shown` line) is after the end of the run, or a command is
    /// scheduled after the maximum run length.
    #[error("{0} is after the end of the run")]
    AfterEnd(RunPosition),
    /// A parameter is unknown or its value is invalid.
    #[error(transparent)]
    Parameter(#[from] ParameterError),
    /// A command is malformed or not supported by this lab.
    #[error(transparent)]
    Command(#[from] CommandError),
    /// Several commands were given where only one is allowed.
    #[error(
        "only one command is allowed here. Put the part after the “;” on its own line, or in another --at"
    )]
    MultipleCommands,
    /// A program was given for a lab that does not run user programs.
    #[error("the lab “{0}” does not run user programs. Lines that start with | belong to the lab “yours”")]
    NoCode(&'static str),
    /// The user's program, given in the lines that start with `|`, is invalid.
    #[error(transparent)]
    Code(#[from] code::ProgramError),
    /// The program exceeds its size limit.
    #[error("a program is limited to {} kB", code::MAX_PROGRAM_BYTES / 1024)]
    ProgramTooLong,
    /// The run has too many commands.
    #[error("a run is limited to {MAX_COMMANDS} commands")]
    TooManyCommands,
    /// The text or one of its lines exceeds the size limit.
    #[error("a run file is limited to {} kB, and each line to {} kB", MAX_RUN_TEXT_BYTES / 1024, MAX_LINE_BYTES / 1024)]
    TextTooLong,
}

/// Truncates user input so that it can be quoted in an error message.
fn truncate_for_error(text: &str) -> String {
    shorten::prefix(text, 40).to_owned()
}

fn describe_first_line(first_line: &str) -> String {
    if first_line.is_empty() {
        "this file is empty".to_owned()
    } else {
        format!("this file starts with “{first_line}”")
    }
}

/// Splits `text` into its first word and the trimmed remainder.
pub fn split_first_word(text: &str) -> (&str, &str) {
    let (word, rest) = text.split_once(char::is_whitespace).unwrap_or((text, ""));
    (word, rest.trim())
}

/// Parses a decimal integer that consists only of digits, with no sign or spaces.
fn parse_unsigned(text: &str) -> Option<u64> {
    (!text.is_empty() && text.bytes().all(|b| b.is_ascii_digit())).then(|| text.parse().ok()).flatten()
}

/// Parses the name of a chaos level, such as `low`.
pub fn parse_chaos_level(text: &str) -> Option<sim::command::chaos::ChaosLevel> {
    text.parse().ok()
}

/// Parses a seed.
///
/// # Errors
/// Fails unless the text is an integer below 2^53.
pub fn parse_seed(text: &str) -> Result<u64, ParseRunErrorKind> {
    parse_unsigned(text).filter(|seed| *seed < SEED_UPPER_BOUND).ok_or_else(|| ParseRunErrorKind::Number {
        what: "the seed",
        given: truncate_for_error(text),
        range: "an integer below 2^53",
    })
}

/// Parses the length of a run.
///
/// # Errors
/// Fails if the text is not a duration, or if the duration is zero or exceeds [`MAX_RUN_LENGTH`].
pub fn parse_run_length(text: &str) -> Result<Time, ParseRunErrorKind> {
    let time: Time = text.parse()?;
    if time == Time::ZERO || time > MAX_RUN_LENGTH {
        Err(ParseRunErrorKind::Length(truncate_for_error(text)))
    } else {
        Ok(time)
    }
}

/// Whether `text` starts like a run file: its first line that is not empty or a comment is `potholes` and a number.
pub fn has_run_header(text: &str) -> bool {
    let mut lines = text.trim_start_matches('\u{feff}').lines().map(str::trim);
    let first = lines.find(|line| !line.is_empty() && !line.starts_with('#')).unwrap_or_default();
    matches!(split_first_word(first), ("potholes", format) if format.bytes().all(|byte| byte.is_ascii_digit()))
}

/// Whether the text of a run has a `shown` line, which records the playback position at the time of saving. That line ends every
/// saved file and link, so a text without it may be truncated.
pub(crate) fn has_saved_playhead_line(text: &str) -> bool {
    text.lines().any(|line| split_first_word(line.trim()).0 == "shown")
}

/// Whether `text` may be a saved run whose end was cut off. Saving always ends a run with a `shown` line (the playback position),
/// so this is true if that line is missing.
///
/// Handwritten runs need no `shown` line and are exempt. A run counts as handwritten if its `lab` line has no revision number
/// (`lab raft` rather than `lab raft 2`) and is not the last line, because saving always writes the revision.
fn may_be_truncated(text: &str) -> bool {
    let mut lines = text.lines().map(str::trim).filter(|line| !line.is_empty());
    let lab = lines.find(|line| split_first_word(line).0 == "lab").unwrap_or_default();
    let by_hand = lab.split_whitespace().count() == 2 && lines.next().is_some();
    !by_hand && !has_saved_playhead_line(text)
}

/// The warning that a run's text may be truncated. It is given when the `shown` line, which ends every saved run and holds the
/// playback position, is missing.
const TRUNCATION_WARNING: &str = "this run may be truncated: a saved run ends with a “shown” line, and this one has none. Copy it again, or \
     add “shown 0s” if you wrote it by hand";

impl ParsedRun {
    /// Whether [`Run::parse_checking_truncation`] found that the end of the text may be missing.
    pub fn may_be_truncated(&self) -> bool {
        self.warning.as_ref().is_some_and(|warning| warning.starts_with(TRUNCATION_WARNING))
    }
}

/// Parser state: the statements read so far.
struct RunTextParser {
    run: Option<Run>,
    /// The text of all `>` lines.
    lab_definition: String,
    lab_revision_warning: Option<String>,
    has_seed_line: bool,
    has_chaos_line: bool,
    has_run_length_line: bool,
    format_version: u32,
    expected_digest: Option<u64>,
    shown_moment: Option<RunPosition>,
    /// The source of the user's program, joined from the `|` lines read so far.
    program_source: Option<String>,
    /// The recorded output of an external program, joined from the `recording` lines read so far.
    external_program_recording: Option<String>,
    /// The line number of each command. Commands are validated at the end, once all parameters are known.
    command_line_numbers: Vec<u32>,
}

impl RunTextParser {
    fn run_mut(&mut self) -> Result<&mut Run, ParseRunErrorKind> {
        self.run.as_mut().ok_or(ParseRunErrorKind::MissingLab)
    }

    fn parse_lab_line(&mut self, rest: &str, labs: &LabList) -> Result<(), ParseRunErrorKind> {
        reject_duplicate_statement(self.run.is_none(), "lab")?;
        let (id, revision) = split_first_word(rest);
        let lab = match self.lab_definition.as_str() {
            "" if id == "own" && find_lab(id, labs).is_err() => {
                let reason =
                    "“own” needs its definition, on lines that start with >. Copy the whole run".to_owned();
                return Err(CommandError::Verb { verb: "lab".into(), reason }.into());
            }
            "" => find_lab(id, labs)?,
            definition => define_lab(id, definition, labs)?,
        };
        let here = lab.about().revision;
        let mut run = Run::new(lab);
        if !revision.is_empty() {
            let error = || ParseRunErrorKind::Number {
                what: "the lab's revision",
                given: truncate_for_error(revision),
                range: "an integer",
            };
            let revision = parse_unsigned(revision).ok_or_else(error)?;
            if revision != u64::from(here) {
                // Parameters that the file does not set take the defaults of the saved revision.
                let then = u32::try_from(revision).unwrap_or(u32::MAX);
                run.parameters =
                    Parameters::defaults_at_revision(lab.parameters(), then).with_names(lab.names());
                self.lab_revision_warning = Some(format!(
                    "this run was saved with another version of the lab ({id} revision {revision}, now {here}), \
                     so it may replay differently"
                ));
            }
        }
        self.run = Some(run);
        Ok(())
    }

    fn parse_timed_command_line(
        &mut self,
        rest: &str,
        disabled: bool,
        line: u32,
    ) -> Result<(), ParseRunErrorKind> {
        let run = self.run_mut()?;
        if run.commands.len() >= MAX_COMMANDS {
            return Err(ParseRunErrorKind::TooManyCommands);
        }
        let mut timed = parse_timed_command(rest)?;
        timed.disabled = disabled;
        run.commands.push(timed);
        self.command_line_numbers.push(line);
        Ok(())
    }

    /// Appends a line to the program. Indentation is preserved, except for the single space after the `|`.
    fn append_program_line(&mut self, text: &str) -> Result<(), ParseRunErrorKind> {
        let run = self.run_mut()?;
        if run.lab().code(&run.parameters).is_none() {
            return Err(ParseRunErrorKind::NoCode(run.lab().about().id));
        }
        let text = text.strip_prefix(' ').unwrap_or(text);
        match &mut self.program_source {
            Some(code) => {
                code.push('\n');
                code.push_str(text);
            }
            None => self.program_source = Some(text.to_owned()),
        }
        let is_long = self.program_source.as_ref().is_some_and(|code| code.len() > code::MAX_PROGRAM_BYTES);
        if is_long { Err(ParseRunErrorKind::ProgramTooLong) } else { Ok(()) }
    }

    fn parse_statement(&mut self, text: &str, line: u32, labs: &LabList) -> Result<(), ParseRunErrorKind> {
        let (word, rest) = split_first_word(text);
        match word {
            "lab" => self.parse_lab_line(rest, labs)?,
            "set" => self.run_mut()?.parameters.assign(rest)?,
            "seed" => {
                reject_duplicate_statement(!std::mem::replace(&mut self.has_seed_line, true), "seed")?;
                self.run_mut()?.seed = parse_seed(rest)?;
            }
            "chaos" => {
                reject_duplicate_statement(!std::mem::replace(&mut self.has_chaos_line, true), "chaos")?;
                self.run_mut()?.chaos = parse_chaos_level(rest)
                    .ok_or_else(|| ParseRunErrorKind::Chaos(truncate_for_error(rest)))?;
            }
            "for" => {
                reject_duplicate_statement(!std::mem::replace(&mut self.has_run_length_line, true), "for")?;
                self.run_mut()?.end = parse_run_length(rest)?;
            }
            "recording"
                if rest.is_ascii()
                    && self
                        .program_source
                        .as_ref()
                        .is_some_and(|text| text.starts_with(code::EXTERNAL_PROGRAM_HEADER)) =>
            {
                self.external_program_recording.get_or_insert_default().push_str(rest);
            }
            "at" => self.parse_timed_command_line(rest, false, line)?,
            "off" => match split_first_word(rest) {
                ("at", rest) if !rest.is_empty() => self.parse_timed_command_line(rest, true, line)?,
                _ => return Err(ParseRunErrorKind::UnknownWord(truncate_for_error(text))),
            },
            "digest" => {
                reject_duplicate_statement(self.expected_digest.is_none(), "digest")?;
                let hex = rest.len() == 8 && rest.bytes().all(|b| b.is_ascii_hexdigit());
                let digest = hex.then(|| u64::from_str_radix(rest, 16).ok()).flatten();
                self.expected_digest = Some(digest.ok_or_else(|| ParseRunErrorKind::Number {
                    what: "the digest",
                    given: truncate_for_error(rest),
                    range: "eight hexadecimal digits",
                })?);
            }
            "shown" => {
                reject_duplicate_statement(self.shown_moment.is_none(), "shown")?;
                self.shown_moment = Some(rest.parse()?);
            }
            _ => return Err(ParseRunErrorKind::UnknownWord(truncate_for_error(text))),
        }
        Ok(())
    }

    /// Builds the parsed run after the last line, with the checks that need the whole text: commands must be valid for the lab,
    /// and times must be in range. An error that concerns the whole text is reported at `last_line_number`.
    fn finish(self, last_line_number: u32) -> Result<ParsedRun, ParseRunError> {
        let at_end = |cause| ParseRunError { line: last_line_number, cause };
        let mut run = self.run.ok_or_else(|| at_end(ParseRunErrorKind::MissingLab))?;
        run.parameters.set_code(self.program_source.as_deref().map(|text| {
            match &self.external_program_recording {
                Some(recording) => ProgramSource::for_external_program(text, Vec::new(), Some(recording)),
                None => ProgramSource::new(text),
            }
        }));
        for (timed, line) in run.commands.iter().zip(&self.command_line_numbers) {
            let at_line = |cause| ParseRunError { line: *line, cause };
            if timed.at.at > MAX_RUN_LENGTH {
                return Err(at_line(ParseRunErrorKind::AfterEnd(timed.at)));
            }
            run.lab().check(&timed.command, &run.parameters).map_err(|error| at_line(error.into()))?;
        }
        run.update_command_names();
        run.sort_commands();
        let shown = self.shown_moment.unwrap_or(RunPosition::START);
        if shown.at > run.end {
            return Err(at_end(ParseRunErrorKind::AfterEnd(shown)));
        }
        if !run.has_room_for_command(0) {
            return Err(at_end(ParseRunErrorKind::TextTooLong));
        }
        let digest = self.expected_digest.filter(|_| self.format_version != FIRST_FORMAT_VERSION);
        Ok(ParsedRun { run, shown, digest, warning: self.lab_revision_warning })
    }
}

fn reject_duplicate_statement(
    is_first_occurrence: bool,
    keyword: &'static str,
) -> Result<(), ParseRunErrorKind> {
    if is_first_occurrence { Ok(()) } else { Err(ParseRunErrorKind::Twice(keyword)) }
}

/// Parses a time (a [`RunPosition`]) followed by a command, such as `1.5s partition n1 | n2`.
///
/// # Errors
/// Fails if the time or the command is malformed.
pub fn parse_timed_command(text: &str) -> Result<TimedCommand, ParseRunErrorKind> {
    let (moment, words) = split_first_word(text.trim());
    let moment: RunPosition = moment.parse()?;
    let command = command::parse_command(words).map_err(|error| match words.split_once(';') {
        Some((first, _)) if command::parse_command(first).is_ok() => ParseRunErrorKind::MultipleCommands,
        _ => error.into(),
    })?;
    Ok(TimedCommand::new(moment, command))
}

/// Finds the lab with this ID.
///
/// # Errors
/// Fails if `labs` has no such lab. The error lists the valid IDs.
pub fn find_lab(id: &str, labs: &LabList) -> Result<&'static dyn Lab, ParseRunErrorKind> {
    let names = || labs.iter().map(|lab| lab.about().id).collect::<Vec<_>>().join(", ");
    let found = labs.iter().find(|lab| lab.about().id == id);
    found.copied().ok_or_else(|| ParseRunErrorKind::UnknownLab(truncate_for_error(id), names()))
}

/// Returns the lab that `definition` describes, which one of `labs` must be able to read.
fn define_lab(id: &str, definition: &str, labs: &LabList) -> Result<&'static dyn Lab, ParseRunErrorKind> {
    let reason = match labs.iter().find_map(|lab| lab.with_definition(definition)) {
        Some(Ok(lab)) if lab.about().id == id => return Ok(lab),
        Some(Err(error)) if labs.iter().all(|lab| lab.about().id != id) => error,
        _ => {
            find_lab(id, labs)?;
            format!("“{id}” takes no definition. Remove the lines that start with >")
        }
    };
    Err(CommandError::Verb { verb: "lab".into(), reason }.into())
}

/// The text of a line that belongs to the lab's definition.
fn definition_line(line: &str) -> Option<&str> {
    let text = line.trim_start().strip_prefix('>')?;
    Some(text.strip_prefix(' ').unwrap_or(text))
}

impl Run {
    /// Parses the text of a run of one of `labs`.
    ///
    /// # Errors
    /// Says which line is wrong, and why.
    pub fn parse(text: &str, labs: &LabList) -> Result<ParsedRun, ParseRunError> {
        parse(text, labs)
    }

    /// Like [`Run::parse`], but also sets [`ParsedRun::warning`] if the text may be truncated. Use it for text that was saved or
    /// sent: a truncated run usually still parses, but as a different run.
    ///
    /// # Errors
    /// Says which line is wrong, and why.
    pub fn parse_checking_truncation(text: &str, labs: &LabList) -> Result<ParsedRun, ParseRunError> {
        let mut opened = parse(text, labs)?;
        if may_be_truncated(text) {
            opened.warning = Some(match opened.warning {
                Some(other) => format!("{TRUNCATION_WARNING}; {other}"),
                None => TRUNCATION_WARNING.to_owned(),
            });
        }
        Ok(opened)
    }

    /// Whether the run's text would stay within [`MAX_RUN_TEXT_BYTES`] after adding a command of `extra_bytes` bytes. Pass the
    /// length of its whole line as saved, including its time.
    pub fn has_room_for_command(&self, extra_bytes: usize) -> bool {
        // Space for the `shown` and `digest` lines.
        const BYTES_RESERVED_FOR_FINAL_LINES: usize = 200;
        self.to_text(None, None).len() + extra_bytes + BYTES_RESERVED_FOR_FINAL_LINES <= MAX_RUN_TEXT_BYTES
    }

    /// Serialises the run in the text format. `shown_moment` is the playback position to save, and `trace_digest` is the hash of
    /// the run's trace at that position; both are optional. The same inputs always produce the same text.
    pub fn to_text(&self, shown_moment: Option<RunPosition>, trace_digest: Option<u64>) -> String {
        let commands = self.commands.iter().map(|timed| timed.command.to_string()).collect();
        let mut text = self.statements(FORMAT_VERSION, self.parameters.non_default_assignments(), commands);
        if let Some(digest) = trace_digest {
            text.push_str(&format!("digest {:08x}\n", short_digest(digest)));
        }
        if let Some(shown) = shown_moment {
            text.push_str(&format!("shown {shown}\n"));
        }
        text
    }

    /// A text that identifies this run in every release, because it has the first format and the original names. Saved work
    /// contains digests of it.
    pub fn identity(&self) -> String {
        self.statements(FIRST_FORMAT_VERSION, self.original_assignments(), self.original_commands())
    }

    /// The settings that differ from their defaults, with [their original names](sim::names::DisplayNames::original_id).
    pub fn original_assignments(&self) -> Vec<String> {
        let names = self.lab().names();
        let changed = self.parameters.changed();
        changed.map(|(spec, value)| names.original_assignment(spec.id, &spec.format_value(value))).collect()
    }

    /// The text of each command, with [its original names](sim::names::DisplayNames::original_id).
    pub fn original_commands(&self) -> Vec<String> {
        let names = self.lab().names();
        self.commands.iter().map(|timed| names.original_command_text(&timed.command)).collect()
    }

    /// All lines that define the run, given the texts of its changed settings and of its commands.
    fn statements(&self, format_version: u32, assignments: Vec<String>, commands: Vec<String>) -> String {
        let about = self.lab().about();
        let mut text = format!("potholes {format_version}\nlab {} {}\n", about.id, about.revision);
        let mut line = |words: String| {
            text.push_str(&words);
            text.push('\n');
        };
        for definition in self.lab().definition().unwrap_or_default().lines() {
            line(format!("> {definition}"));
        }
        for set in assignments {
            line(format!("set {set}"));
        }
        line(format!("seed {}", self.seed));
        line(format!("chaos {}", self.chaos));
        line(format!("for {}", RunPosition::at(self.end)));
        for code in self.parameters.code().into_iter().flat_map(|code| code.text().split('\n')) {
            line(format!("| {code}"));
        }
        for (timed, command) in self.commands.iter().zip(commands) {
            let off = if timed.disabled { "off " } else { "" };
            line(format!("{off}at {} {command}", timed.at));
        }
        let recording = self.parameters.code().and_then(ProgramSource::recorded_output).unwrap_or_default();
        for part in recording.as_bytes().chunks(PROGRAM_OUTPUT_BYTES_PER_LINE) {
            line(format!("recording {}", String::from_utf8_lossy(part)));
        }
        text
    }
}

fn parse(text: &str, labs: &LabList) -> Result<ParsedRun, ParseRunError> {
    if text.len() > MAX_RUN_TEXT_BYTES {
        return Err(ParseRunError { line: 1, cause: ParseRunErrorKind::TextTooLong });
    }
    let text = text.strip_prefix('\u{feff}').unwrap_or(text);
    let mut parser = RunTextParser {
        run: None,
        lab_definition: text.lines().filter_map(definition_line).flat_map(|line| [line, "\n"]).collect(),
        lab_revision_warning: None,
        has_seed_line: false,
        has_chaos_line: false,
        has_run_length_line: false,
        format_version: FORMAT_VERSION,
        expected_digest: None,
        shown_moment: None,
        program_source: None,
        external_program_recording: None,
        command_line_numbers: Vec::new(),
    };
    let mut has_header = false;
    // The lab determines the meaning of all other lines, so read its line first, wherever it is.
    let names_lab = |(_, words): &(u32, &str)| split_first_word(words.trim()).0 == "lab";
    let lab = (1..).zip(text.lines()).find(names_lab);
    let mut last = 1;
    for (line, words) in (1..).zip(text.lines()) {
        last = line;
        let at_line = |cause| ParseRunError { line, cause };
        if words.len() > MAX_LINE_BYTES {
            return Err(at_line(ParseRunErrorKind::TextTooLong));
        }
        if let Some(code) = words.trim_start().strip_prefix('|').filter(|_| has_header) {
            parser.append_program_line(code).map_err(at_line)?;
            continue;
        }
        let words = words.trim();
        let is_of_lab = lab.is_some_and(|(at, _)| at == line) || definition_line(words).is_some();
        if words.is_empty() || words.starts_with('#') || has_header && is_of_lab {
            continue;
        }
        if has_header {
            parser.parse_statement(words, line, labs).map_err(at_line)?;
        } else {
            parser.format_version = parse_header_line(words).map_err(at_line)?;
            has_header = true;
            if let Some((line, words)) = lab {
                parser
                    .parse_lab_line(split_first_word(words.trim()).1, labs)
                    .map_err(|cause| ParseRunError { line, cause })?;
            }
        }
    }
    if !has_header {
        return Err(ParseRunError { line: last, cause: ParseRunErrorKind::NotARun(String::new()) });
    }
    parser.finish(last)
}

/// Reads the header of a run file, which is the word `potholes` and a supported format version. Returns that version.
fn parse_header_line(line: &str) -> Result<u32, ParseRunErrorKind> {
    let (name, format) = split_first_word(line);
    if name != "potholes" {
        return Err(ParseRunErrorKind::NotARun(truncate_for_error(line)));
    }
    (FIRST_FORMAT_VERSION..=FORMAT_VERSION)
        .find(|version| parse_unsigned(format) == Some(u64::from(*version)))
        .ok_or_else(|| ParseRunErrorKind::Format(truncate_for_error(format)))
}
