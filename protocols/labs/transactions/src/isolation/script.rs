//! The built-in scripts, and what is computed once for each script.

use super::settings::Level;
use sim::ProgramSource;
use sim::lab::code::{ProgramError, without_markdown_fence};
use sim::prelude::*;
use sql::engine::Potholes;
use sql::interleavings::{self, Tally};
use sql::script::ScriptError;
use sql::workload::Workload;
use std::sync::{LazyLock, OnceLock};

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Choice)]
pub enum Example {
    Locks,
    LostUpdate,
    ReadSkew,
    DoubleBooking,
    WriteSkew,
    Deadlock,
    Blank,
}

impl Example {
    pub fn next(self) -> Self {
        Self::ALL[(self as usize + 1) % Self::ALL.len()]
    }

    pub fn assignment(self) -> String {
        format!("script={}", Self::WORDS[self as usize])
    }

    pub fn text(self) -> &'static str {
        match self {
            Self::Locks => include_str!("examples/locks.sql"),
            Self::LostUpdate => include_str!("examples/lost-update.sql"),
            Self::ReadSkew => include_str!("examples/read-skew.sql"),
            Self::DoubleBooking => include_str!("examples/double-booking.sql"),
            Self::WriteSkew => include_str!("examples/write-skew.sql"),
            Self::Deadlock => include_str!("examples/deadlock.sql"),
            Self::Blank => include_str!("examples/blank.sql"),
        }
    }

    pub fn source(self) -> &'static ProgramSource {
        static SOURCES: LazyLock<Vec<ProgramSource>> =
            LazyLock::new(|| Example::ALL.iter().map(|example| ProgramSource::new(example.text())).collect());
        &SOURCES[self as usize]
    }
}

#[derive(Debug, Default)]
pub struct Script {
    pub workload: Workload,
    pub error: Option<ScriptError>,
    /// The searches so far, for each combination of potholes and each level.
    tallies: [[OnceLock<Result<Tally, ScriptError>>; 3]; 8],
}

impl Script {
    pub fn of(source: &ProgramSource) -> Arc<Self> {
        source.parse_cached(|text| match Workload::parse(&without_markdown_fence(text)) {
            Ok(workload) => Self { workload, ..Self::default() },
            Err(error) => Self { error: Some(error), ..Self::default() },
        })
    }

    pub fn tally(&self, level: Level, potholes: Potholes) -> Result<&Tally, &ScriptError> {
        let Potholes { dirty_reads, skip_recheck, ignore_for_update } = potholes;
        let combination = [dirty_reads, skip_recheck, ignore_for_update]
            .into_iter()
            .fold(0, |bits, is_on| 2 * bits + usize::from(is_on));

        let search = || interleavings::search(&self.workload, level.in_sql(), potholes);
        self.error
            .as_ref()
            .map_or_else(|| self.tallies[combination][level as usize].get_or_init(search).as_ref(), Err)
    }
}

pub fn check(text: &str) -> Result<(), ProgramError> {
    let locate = |ScriptError { line, error }| ProgramError { line, column: 0, text: error.message };
    Workload::parse(&without_markdown_fence(text)).map(drop).map_err(locate)
}
