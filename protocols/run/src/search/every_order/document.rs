//! The result of a finished check, as `potholes every-order --json` and `window.potholes.run` report it.

use serde::Serialize;
use sim::command::Command;

use super::{
    Answer, Check, Ending, Failure, Goal, Limit, Outcome, Outlook, Refusal, RequestResult, Response, Route,
    Scope,
};
use crate::report::JSON_SCHEMA_VERSION;
use crate::verdict::guarantees;
use crate::{Playback, PlaybackProgress};

/// The fields are the JSON keys, which `web/manual/every-order.md` describes.
#[derive(Serialize)]
pub struct Document {
    schema: u32,
    lab: &'static str,
    pub scope: String,
    pub answer: AnswerKind,
    pub headline: String,
    pub summary: Option<String>,
    counts: Option<CountsEntry>,
    pub failure: Option<FailureEntry>,
    limit: Option<&'static str>,
    refusal: Option<RefusalEntry>,
    pub outcomes: Option<Vec<OutcomeEntry>>,
    pub has_every_outcome: Option<bool>,
    pub first_moves: Option<Vec<FirstMoveEntry>>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum AnswerKind {
    Fails,
    NoOrderFails,
    Unfinished,
    Refused,
}

#[derive(Serialize)]
struct CountsEntry {
    states: u64,
    moves: u64,
    depth: u32,
    handler_calls: u64,
    bytes: u64,
}

#[derive(Serialize)]
struct RefusalEntry {
    line: Option<u32>,
    reason: String,
}

#[derive(Serialize)]
pub struct FailureEntry {
    pub guarantee: &'static str,
    pub title: String,
    pub sentence: Option<String>,
    outside_fault_model: Option<String>,
    pub moves: Vec<MoveEntry>,
    pub link: String,
    /// The failing run, at its last move.
    #[serde(skip)]
    pub playback: Playback,
}

#[derive(Serialize)]
pub struct MoveEntry {
    pub command: String,
    pub sentence: String,
}

#[derive(Serialize)]
pub struct OutcomeEntry {
    pub results: Vec<ResultEntry>,
    pub ending: EndingKind,
    pub guarantee: Option<&'static str>,
    pub moves: Vec<MoveEntry>,
    link: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum EndingKind {
    Answered,
    Stuck,
    NeedsTimeout,
    Fails,
}

#[derive(Serialize)]
pub struct ResultEntry {
    pub client: String,
    pub request: String,
    status: &'static str,
    value: Option<String>,
    /// The status and the value in words.
    #[serde(skip)]
    pub response: String,
}

#[derive(Serialize)]
pub struct FirstMoveEntry {
    pub command: String,
    pub sentence: String,
    pub outlook: String,
    fails_in: Option<u32>,
}

impl Document {
    /// Reports a check that could not start from `start`.
    pub fn refused(start: &Playback, scope: &Scope, refusal: &Refusal) -> Self {
        Self {
            headline: refusal.reason.clone(),
            refusal: Some(RefusalEntry { line: refusal.line, reason: refusal.reason.clone() }),
            ..Self::empty(start, scope, AnswerKind::Refused)
        }
    }

    /// Reports the answer of `check`.
    ///
    /// # Errors
    /// Fails if the check is not over, or a run that it found cannot be replayed.
    pub fn new(check: &Check) -> Result<Self, String> {
        let start = check.start();
        let scope = &check.scope;
        if let Some(refusal) = check.refusal() {
            return Ok(Self::refused(start, scope, &refusal));
        }

        let empty = |answer| Self::empty(start, scope, answer);
        let mut document = match check.answer().ok_or("the check is not over")? {
            Answer::Refused(refusal) => return Ok(Self::refused(start, scope, refusal)),
            Answer::NoOrderFails => empty(AnswerKind::NoOrderFails),
            Answer::Fails(failure) => {
                Self { failure: Some(failure_entry(check, failure)?), ..empty(AnswerKind::Fails) }
            }
            Answer::Unfinished(limit) => {
                let limit = match limit {
                    Limit::Memory => "memory",
                    Limit::Stopped => "stopped",
                    Limit::NoSuccess => "no-success",
                };
                Self { limit: Some(limit), ..empty(AnswerKind::Unfinished) }
            }
        };

        if check.options.goal == Goal::Guide {
            document.add_guidance(check)?;
        }

        let counts = check.counts();
        let counts = CountsEntry {
            states: counts.states,
            moves: counts.moves,
            depth: counts.depth,
            handler_calls: counts.handler_calls,
            bytes: counts.bytes,
        };
        Ok(Self {
            headline: check.headline().unwrap_or_default(),
            summary: Some(check.summary()),
            counts: Some(counts),
            ..document
        })
    }

    /// Adds the outcomes and the outlooks of the first moves, which a check with [`Goal::Guide`] knows.
    fn add_guidance(&mut self, check: &Check) -> Result<(), String> {
        let outcomes = check.outcomes().iter().map(|outcome| outcome_entry(check, outcome));
        self.outcomes = Some(outcomes.collect::<Result<_, _>>()?);
        self.has_every_outcome = Some(check.has_every_outcome());
        self.first_moves = Some(first_moves(check));
        Ok(())
    }

    fn empty(start: &Playback, scope: &Scope, answer: AnswerKind) -> Self {
        Self {
            schema: JSON_SCHEMA_VERSION,
            lab: start.run().lab_id(),
            scope: scope.to_string(),
            answer,
            headline: String::new(),
            summary: None,
            counts: None,
            failure: None,
            limit: None,
            refusal: None,
            outcomes: None,
            has_every_outcome: None,
            first_moves: None,
        }
    }
}

fn failure_entry(check: &Check, failure: &Failure) -> Result<FailureEntry, String> {
    let mut playback = check.replay(failure.route)?;
    while playback.advance_seek_and_checks(u64::MAX) != PlaybackProgress::Done {}

    let sentence = playback.harm().map(|harm| harm.sentence.clone());
    let guarantee = guarantees::describe_violated(
        playback.lab(),
        failure.guarantee,
        sentence.as_deref().unwrap_or_default(),
    );
    Ok(FailureEntry {
        guarantee: failure.guarantee,
        title: guarantee.title.to_string(),
        sentence,
        outside_fault_model: check.outside_fault_model.clone(),
        moves: move_entries(check, failure.route, &playback),
        link: playback.shareable_link(),
        playback,
    })
}

/// The moves of `route`, which `replayed` has just played.
fn move_entries(check: &Check, route: Route, replayed: &Playback) -> Vec<MoveEntry> {
    let commands = check.commands(route);
    // The run may have had moves of its own before the check began.
    let played = replayed.played_moves();
    let played = &played[played.len().saturating_sub(commands.len())..];

    let entries = commands.iter().zip(played).map(|(command, played)| MoveEntry {
        command: command.to_string(),
        sentence: played.sentence.clone(),
    });
    entries.collect()
}

fn outcome_entry(check: &Check, outcome: &Outcome) -> Result<OutcomeEntry, String> {
    let playback = check.replay(outcome.route)?;
    let (ending, guarantee) = match outcome.ending {
        Ending::Answered => (EndingKind::Answered, None),
        Ending::Stuck { needs_timeout: false } => (EndingKind::Stuck, None),
        Ending::Stuck { needs_timeout: true } => (EndingKind::NeedsTimeout, None),
        Ending::Fails(guarantee) => (EndingKind::Fails, Some(guarantee)),
    };

    Ok(OutcomeEntry {
        results: outcome.results.iter().map(result_entry).collect(),
        ending,
        guarantee,
        moves: move_entries(check, outcome.route, &playback),
        link: playback.shareable_link(),
    })
}

fn result_entry(result: &RequestResult) -> ResultEntry {
    let (status, value) = match &result.response {
        Response::NotSent => ("not-sent", None),
        Response::Waiting => ("waiting", None),
        Response::TimedOut => ("timed-out", None),
        Response::Answered(value) => ("answered", Some(value.clone())),
        Response::Failed(reason) => ("failed", Some(reason.clone())),
    };

    ResultEntry {
        client: result.client.to_string(),
        request: result.request.clone(),
        status,
        value,
        response: result.response.to_string(),
    }
}

/// The moves at the check's start whose outlook is known.
fn first_moves(check: &Check) -> Vec<FirstMoveEntry> {
    let entry = |(command, outlook): &(Command, Outlook)| FirstMoveEntry {
        command: command.to_string(),
        sentence: check.start().move_for(command.clone()).sentence,
        outlook: outlook.to_string(),
        fails_in: match *outlook {
            Outlook::Safe => None,
            Outlook::CanFail { moves } => Some(moves),
        },
    };
    check.outlooks().map(entry).collect()
}
