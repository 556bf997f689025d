//! The interface of a check that tries every order of [moves](crate::command::moves) within a scope.
//!
//! Only a lab whose nodes run a Python program can search. `run::search::every_order` starts a search and puts its answer into words.

mod scope;

pub use scope::{Allowance, Request, Scope};

use crate::command::Command;
use crate::command::moves::Granularity;
use crate::ids::ActorId;
use crate::trace::timeline_data::OperationRecord;
use std::fmt;

/// The memory that a search may use by default.
pub const MAX_BYTES: u64 = 256 << 20;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Goal {
    #[default]
    FirstFailure,
    /// Goes on past failures, to learn every [`Outcome`] and the [`Outlook`] of each first move.
    Guide,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Options {
    pub goal: Goal,
    pub max_bytes: u64,
}

impl Default for Options {
    fn default() -> Self {
        Self { goal: Goal::default(), max_bytes: MAX_BYTES }
    }
}

/// What a search needs to know besides the cluster, which is between two moves.
pub struct Task {
    pub scope: Scope,
    pub options: Options,
    /// If the actors have done nothing but start, the granularity at which they did so.
    pub boot: Option<Granularity>,
    /// The ID of each of the lab's invariants, if it is to be checked.
    pub invariants: Vec<Option<&'static str>>,
    /// The operations that are waiting for a response.
    pub pending: Vec<OperationRecord>,
    pub history_checker: HistoryChecker,
}

/// Returns the guarantee that the run's history violates if it continues with these invocations and completions.
pub type HistoryChecker = Box<dyn Fn(&[&OperationRecord]) -> Result<Option<&'static str>, Refusal> + Send>;

pub type Started = Result<Box<dyn Search>, Refusal>;

/// A search in progress.
pub trait Search: Send {
    /// Explores about `work` more states, unless there is an answer already.
    fn advance(&mut self, work: u64);
    fn stop(&mut self);
    fn counts(&self) -> Counts;
    fn answer(&self) -> Option<&Answer>;
    /// The outcomes so far, in the order in which they were found.
    fn outcomes(&self) -> Vec<Outcome>;
    fn has_explored_everything(&self) -> bool;
    /// What can follow each first move, as far as that is known.
    fn outlooks(&self) -> &[(Command, Outlook)];
    /// Each request with the best response that it gets in any order so far. A success is better than an error.
    fn best_results(&self) -> Vec<RequestResult>;
    /// That of the moves. It is finer than the cluster's if syncs have turned out to matter.
    fn granularity(&self) -> Granularity;
    /// Whether a timed run can have orders that need [`Granularity::All`], as far as the search has seen.
    fn needs_finer_moves(&self) -> bool;
    /// The moves of `route`. They stop early if the simulator does not offer the next one.
    fn commands(&self, route: Route) -> Vec<Command>;
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Counts {
    pub states: u64,
    /// The moves that were tried, including those that led to a known state.
    pub moves: u64,
    /// Every order of this many moves has been tried.
    pub depth: u32,
    /// How often an actor's code really ran.
    pub handler_calls: u64,
    /// An estimate of the search's memory, which is the same on every platform.
    pub bytes: u64,
}

#[derive(Clone, Debug, PartialEq)]
pub enum Answer {
    Fails(Failure),
    NoOrderFails,
    Unfinished(Limit),
    Refused(Refusal),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Limit {
    Memory,
    Stopped,
    /// Every order was tried, but no request succeeded in any, so the clients' guarantees were not put to the test.
    NoSuccess,
}

/// A shortest way to violate a guarantee.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Failure {
    pub guarantee: &'static str,
    pub route: Route,
}

/// Why a search cannot give a sound answer.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{reason}")]
pub struct Refusal {
    /// The line of the program that is to blame, counted over all its files.
    pub line: Option<u32>,
    /// One or more sentences, which name that line.
    pub reason: String,
}

impl Refusal {
    pub fn new(reason: impl Into<String>) -> Self {
        Self { line: None, reason: reason.into() }
    }
}

/// A shortest sequence of moves to one of a search's states.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Route {
    pub state: u32,
    pub moves: u32,
}

impl Route {
    pub fn length(self) -> u32 {
        self.moves
    }
}

/// What the clients have seen at the end of some orders.
#[derive(Clone, Debug, PartialEq)]
pub struct Outcome {
    /// By client, and then in the order of the client's requests.
    pub results: Vec<RequestResult>,
    pub ending: Ending,
    pub route: Route,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct RequestResult {
    pub client: ActorId,
    /// Such as `read 1`.
    pub request: String,
    pub response: Response,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Response {
    NotSent,
    Waiting,
    TimedOut,
    Answered(String),
    Failed(String),
}

impl Response {
    /// What `operation` has returned so far. `trace` holds the event that completed it, if any.
    pub fn of(operation: &OperationRecord, trace: &crate::Trace) -> Self {
        use crate::trace::timeline_data::OperationOutcome;
        let Some(event) = operation.completed_by else { return Self::Waiting };
        let mut notes =
            trace.annotations_in::<crate::client::ResponseNote>(event..crate::EventId(event.0 + 1));
        let note = notes.rfind(|(_, note)| note.operation == operation.id).map(|(_, note)| note.text.clone());

        match operation.outcome {
            OperationOutcome::Ok => {
                let result = note.or_else(|| operation.result_text());
                Self::Answered(result.filter(|text| !text.is_empty()).unwrap_or_else(|| "ok".to_owned()))
            }
            _ if operation.answered_by.is_none() => Self::TimedOut,
            _ => Self::Failed(note.unwrap_or_default()),
        }
    }
}

impl fmt::Display for Response {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::NotSent => f.write_str("not sent"),
            Self::Waiting => f.write_str("no response"),
            Self::TimedOut => f.write_str("timed out"),
            Self::Answered(result) => f.write_str(result),
            Self::Failed(reason) if reason.is_empty() => f.write_str("failed"),
            Self::Failed(reason) => write!(f, "failed ({reason})"),
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Ending {
    /// Every request has had a response, or has timed out.
    Answered,
    /// A request is unanswered, and only faults are left to choose from. That violates no safety guarantee.
    Stuck {
        /// Whether a node's timer is waiting, which the scope does not allow to fire.
        needs_timeout: bool,
    },
    /// The guarantee with this ID is violated.
    Fails(&'static str),
}

/// What can follow a move within the scope.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Outlook {
    Safe,
    /// The shortest failure takes this many moves, including this one.
    CanFail {
        moves: u32,
    },
}

impl fmt::Display for Outlook {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        const NUMBERS: [&str; 8] = ["two", "three", "four", "five", "six", "seven", "eight", "nine"];
        match *self {
            Self::Safe => f.write_str("safe from here"),
            Self::CanFail { moves: ..2 } => f.write_str("fails"),
            Self::CanFail { moves: moves @ 2..10 } => {
                write!(f, "can fail in {} moves", NUMBERS[moves as usize - 2])
            }
            Self::CanFail { moves } => write!(f, "can fail in {moves} moves"),
        }
    }
}
