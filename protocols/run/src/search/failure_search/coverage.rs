//! Says what a search has covered: the kinds of fault that it injected, and the lines of the program that never ran.

use crate::run::Run;
use serde::{Deserialize, Serialize};
use sim::lab::code::files::{self, FileSpan};
use sim::prelude::{join_as_prose_list, pluralize};
use sim::trace::coverage::{Coverage, FaultKind};
use std::fmt;

/// Each kind of fault, with its ID in JSON and its name in a sentence.
const FAULT_NAMES: [(FaultKind, &str, &str); 18] = [
    (FaultKind::Crash, "crash", "crashes"),
    (FaultKind::Partition, "partition", "partitions"),
    (FaultKind::OneWayPartition, "one-way-partition", "one-way partitions"),
    (FaultKind::Loss, "loss", "message loss"),
    (FaultKind::Duplication, "duplication", "duplicates"),
    (FaultKind::Reordering, "reordering", "reordering"),
    (FaultKind::Delay, "delay", "delays"),
    (FaultKind::Pause, "pause", "pauses"),
    (FaultKind::SlowNode, "slow-node", "slow nodes"),
    (FaultKind::EarlyTimer, "early-timer", "early timeouts"),
    (FaultKind::ClockDrift, "clock-drift", "clock drift"),
    (FaultKind::ClockStep, "clock-step", "clock steps"),
    (FaultKind::SlowDisk, "slow-disk", "slow disks"),
    (FaultKind::FailingDisk, "failing-disk", "failing disks"),
    (FaultKind::FullDisk, "full-disk", "full disks"),
    (FaultKind::WipedDisk, "wiped-disk", "wiped disks"),
    (FaultKind::CorruptDisk, "corrupt-disk", "disk corruption"),
    (FaultKind::Byzantine, "byzantine", "Byzantine faults"),
];
/// A sentence names at most this many ranges of lines.
const MAX_LISTED_RANGES: usize = 12;

/// What the runs of a search have covered between them. It is displayed as one or two sentences.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct CoverageReport {
    /// The IDs of the kinds of fault that took effect.
    pub faults: Vec<String>,
    /// The lines that have code but never ran, in order. `None` if the nodes run no interpreted program.
    pub never_ran: Option<Vec<LineRange>>,
}

/// Consecutive lines of the program's whole text, counted from 1. Both ends are included. It is displayed and serialised with the
/// numbers that the lines have in their file.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(from = "RangeInFile", into = "RangeInFile")]
pub struct LineRange {
    pub first_line: u32,
    pub last_line: u32,
    /// `None` in a single-file program.
    pub file: Option<String>,
    /// The number of lines that precede that file.
    pub lines_before: u32,
}

#[derive(Serialize, Deserialize)]
struct RangeInFile {
    first_line: u32,
    last_line: u32,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    file: Option<String>,
}

impl From<LineRange> for RangeInFile {
    fn from(LineRange { first_line, last_line, file, lines_before }: LineRange) -> Self {
        Self { first_line: first_line - lines_before, last_line: last_line - lines_before, file }
    }
}

impl From<RangeInFile> for LineRange {
    fn from(RangeInFile { first_line, last_line, file }: RangeInFile) -> Self {
        Self { first_line, last_line, file, lines_before: 0 }
    }
}

impl CoverageReport {
    /// Interprets `coverage`, which comes from variations of `run`.
    pub fn new(run: &Run, coverage: &Coverage) -> Self {
        // Asking a simulation, rather than the lab, keeps the interpreters out of the page's first load.
        let simulation = (!coverage.reached.is_empty()).then(|| run.lab().start(run.simulator_setup()));
        let lines = simulation.and_then(|it| it.lines_never_reached(&coverage.reached));
        let injected = FAULT_NAMES.iter().filter(|(kind, ..)| coverage.faults.contains(*kind));
        let files = files::spans(run.parameters.code().map_or("", |code| code.text()));
        Self {
            faults: injected.map(|(_, id, _)| (*id).to_owned()).collect(),
            never_ran: lines.map(|lines| LineRange::group(&lines, &files)),
        }
    }

    /// The sentence about faults.
    pub fn describe_faults(&self) -> String {
        let injected = FAULT_NAMES.iter().filter(|(_, id, _)| self.faults.iter().any(|it| it == id));
        match join_as_prose_list(injected.map(|(.., name)| name)).as_str() {
            "" => "No faults were injected.".to_owned(),
            faults => format!("The runs included {faults}."),
        }
    }

    /// The sentence about the program, if the nodes run one.
    fn describe_lines(&self) -> Option<String> {
        Some(match self.never_ran.as_deref()? {
            [] => "Every line of the program ran.".to_owned(),
            [only] if only.line_count() == 1 => {
                format!("Line {only}{} never ran, so it is untested.", only.of_file())
            }
            ranges => {
                let rest: u64 = ranges.iter().skip(MAX_LISTED_RANGES).map(LineRange::line_count).sum();
                let mut listed = Vec::new();
                for same in ranges[..ranges.len().min(MAX_LISTED_RANGES)].chunk_by(|a, b| a.file == b.file) {
                    let numbers = same.iter().map(LineRange::to_string);
                    match same[0].file {
                        Some(_) => listed.push([join_as_prose_list(numbers), same[0].of_file()].concat()),
                        None => listed.extend(numbers),
                    }
                }
                listed.extend((rest > 0).then(|| pluralize(rest, "other")));
                let lines = join_as_prose_list(listed.iter());
                format!("Lines {lines} never ran, so they are untested.")
            }
        })
    }
}

impl fmt::Display for CoverageReport {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.describe_faults())?;
        self.describe_lines().map_or(Ok(()), |lines| write!(f, " {lines}"))
    }
}

impl LineRange {
    /// Leaves out supplied files, which are not the learner's to test. A header ends a range, because it has no code.
    fn group(sorted_lines: &[u32], files: &[FileSpan<'_>]) -> Vec<Self> {
        let range = |lines: &[u32]| {
            let file =
                files.iter().rfind(|file| file.lines_before < lines[0]).filter(|file| !file.is_supplied)?;
            Some(Self {
                first_line: lines[0],
                last_line: lines[lines.len() - 1],
                file: (file.lines_before > 0).then(|| file.name.to_owned()),
                lines_before: file.lines_before,
            })
        };
        sorted_lines.chunk_by(|line, next| line + 1 == *next).filter_map(range).collect()
    }

    fn of_file(&self) -> String {
        self.file.as_ref().map(|file| format!(" of {file}")).unwrap_or_default()
    }

    fn line_count(&self) -> u64 {
        u64::from(self.last_line - self.first_line) + 1
    }
}

impl fmt::Display for LineRange {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (first, last) = (self.first_line - self.lines_before, self.last_line - self.lines_before);
        match self.line_count() {
            1 => write!(f, "{first}"),
            _ => write!(f, "{first}–{last}"),
        }
    }
}
