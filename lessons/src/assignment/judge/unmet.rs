//! Checks a finished run against its requirements, and explains one that is not met.
//!
//! A run does not contain its test's requirements, so the link to a failure has the unmet one as an option: `&require=` and the value
//! of its line. Whatever opens the link checks that requirement again, on whichever program the run has by then.

mod requests;

pub use requests::NamedRequest;

use super::replay::{MAX_EVENTS_PER_RUN, Replay, guarantee_holds};
use super::test_result::{FailureReason, TestFailure, TestOutcome};
use crate::assignment::format::scenarios::{MeasureLimit, Requirement, RequirementTest, with_unit};
use crate::condition::ConditionEventWindow;
use crate::condition::explanation::Explanation;
use crate::condition::requests::failure_test;
use crate::format::link_encoding::percent_decode;
use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};
use run::{Playback, Run};
use sim::kit::pluralize;
use sim::names::{Name, NameKind};
use sim::trace::timeline_data::{OperationOutcome, OperationRecord};
use sim::{ActorId, OperationId, RunPosition};
use std::collections::BTreeSet;

/// The key of the link option that holds a requirement.
pub const LINK_KEY: &str = "require";
/// A test's message names this many requests.
const MAX_REQUESTS_IN_MESSAGE: usize = 3;

/// How one run did on one requirement.
#[derive(Clone, Debug, PartialEq)]
pub enum RequirementStatus {
    Met,
    Unmet(Unmet),
    /// The run or a checker reached a limit. The clause says which.
    Undecided(String),
}

/// Why a run does not meet a requirement.
#[derive(Clone, Debug, PartialEq)]
pub struct Unmet {
    /// What the run does instead, as a clause: “3 requests fail (expected 0)”.
    pub headline: String,
    /// The first requests that account for it. Those that reached a node come first, because only they can show a program's mistake.
    pub requests: Vec<NamedRequest>,
    /// All such requests, including those that are not described.
    pub operations: Vec<OperationId>,
    /// Where the debugger opens: at the event that decides the requirement, or else at the first request, or else at the end.
    pub moment: RunPosition,
    /// The node on which it opens.
    pub node: Option<ActorId>,
}

impl Unmet {
    fn new(explanation: Explanation, playback: &Playback) -> Self {
        let headline = explanation.to_clause();
        let operations = Vec::from_iter(BTreeSet::from_iter(explanation.requests));
        let requests = requests::name_first(&operations, playback);

        let (moment, node) = match (
            explanation.event.and_then(|event| playback.position_after_event(event)),
            requests.first(),
        ) {
            (Some(moment), _) => (moment, explanation.node),
            (None, Some(first)) => (first.moment, first.node),
            (None, None) => (RunPosition::end_of(playback.run().end), explanation.node),
        };
        Self { headline, requests, operations, moment, node }
    }

    /// Says how many requests come after the first `listed`, if any do.
    pub fn describe_rest(&self, listed: usize) -> Option<String> {
        let rest = self.operations.len().checked_sub(listed).filter(|rest| *rest > 0)?;
        Some(format!("Not shown: {}", pluralize(rest as u64, "more request")))
    }

    fn to_failure(&self, requirement: &Requirement, run: &Run) -> TestFailure {
        let named = self.requests.iter().take(MAX_REQUESTS_IN_MESSAGE);
        let mut sentences = vec![self.headline.clone()];
        sentences.extend(named.map(|request| format!("At {}, {}", request.at, request.clause)));
        sentences.extend(self.describe_rest(MAX_REQUESTS_IN_MESSAGE));
        let reason = FailureReason::Requirement {
            text: requirement.text.clone(),
            measured: Some(sentences.join(". ")),
        };

        let mut link = run.to_link(self.moment, None) + "&panel=verdict";
        link.extend(self.node.map(|node| format!("&select={node}")));
        // An assignment's goal may be a condition that a `require:` line cannot express.
        let line = requirement.to_line(run.lab());
        if Requirement::parse(&line, run).is_ok() {
            link += &format!("&{LINK_KEY}={}", utf8_percent_encode(&line, NON_ALPHANUMERIC));
        }
        TestFailure { reason, link: Some(link) }
    }
}

impl Requirement {
    /// Reads the requirement in the options of a link to `run`, if there is one.
    ///
    /// # Errors
    /// Returns a message if the requirement is not valid in that run.
    pub fn from_link(link: &str, run: &Run) -> Result<Option<Self>, String> {
        let mut options =
            run::format::link::url_payload(link).split('&').filter_map(|option| option.split_once('='));
        options
            .find(|(key, _)| *key == LINK_KEY)
            .map(|(_, line)| Self::parse(&percent_decode(line), run))
            .transpose()
    }

    /// Judges the run in `playback`, which has gone as far as it can.
    fn status(&self, playback: &Playback) -> RequirementStatus {
        if let Some(reason) = playback.stop_reason() {
            let seed = playback.run().seed;
            return RequirementStatus::Undecided(format!(
                "the run with seed {seed} did not finish: {reason}"
            ));
        }
        let explanation = match &self.test {
            RequirementTest::Condition(condition) => (!condition
                .holds(playback, ConditionEventWindow::default()))
            .then(|| condition.explain(playback)),
            RequirementTest::Limit(limit) => explain_missed_limit(*limit, playback),
            RequirementTest::Guarantee(id) => match guarantee_holds(playback, id) {
                Ok(Some(true)) => None,
                Ok(Some(false)) => Some(Explanation::of_guarantee(id, playback)),
                Ok(None) => return RequirementStatus::Undecided(describe_doubt(id, playback.run())),
                Err(reason) => Some(Explanation::new(reason)),
            },
        };
        explanation.map_or(RequirementStatus::Met, |explanation| {
            RequirementStatus::Unmet(Unmet::new(explanation, playback))
        })
    }
}

/// Replays a run to check one requirement, a slice at a time.
pub struct RequirementCheck {
    run: Run,
    requirement: Requirement,
    /// It is dropped once there is a result.
    replay: Option<Box<Replay>>,
    status: Option<RequirementStatus>,
}

impl RequirementCheck {
    pub fn new(requirement: Requirement, run: &Run) -> Self {
        let replay = Some(Box::new(Replay::whole(run.clone(), MAX_EVENTS_PER_RUN)));
        Self { run: run.clone(), requirement, replay, status: None }
    }

    pub fn run(&self) -> &Run {
        &self.run
    }

    pub fn requirement(&self) -> &Requirement {
        &self.requirement
    }

    /// The result, once there is one.
    pub fn status(&self) -> Option<&RequirementStatus> {
        self.status.as_ref()
    }

    /// Simulates about `events` more events. Returns the result once there is one.
    pub fn advance(&mut self, events: u64) -> Option<&RequirementStatus> {
        if let Some(replay) = self.replay.take_if(|replay| replay.advance(events)) {
            self.status = Some(self.requirement.status(replay.playback()));
        }
        self.status()
    }
}

/// Judges the run in `playback`, which has reached its end.
pub(crate) fn check(requirements: &[Requirement], playback: &Playback) -> TestOutcome {
    let mut statuses = playback.guarantee_statuses().iter();
    let undecided = statuses.find(|status| status.counts_toward_run_failure() && status.holds.is_none());
    let mut doubt = undecided.map(|status| describe_doubt(status.guarantee, playback.run()));

    for requirement in requirements {
        match requirement.status(playback) {
            RequirementStatus::Met => {}
            RequirementStatus::Unmet(unmet) => {
                return TestOutcome::Failed(unmet.to_failure(requirement, playback.run()));
            }
            RequirementStatus::Undecided(reason) => doubt = Some(reason),
        }
    }
    doubt.map_or(TestOutcome::Passed, TestOutcome::Undecided)
}

fn describe_doubt(guarantee: &str, run: &Run) -> String {
    let title = run::verdict::guarantees::describe_guarantee(run.lab(), guarantee).title;
    format!("the checker could not tell whether “{title}” holds with seed {}", run.seed)
}

/// Returns `None` if the measure is within its limit.
fn explain_missed_limit(limit: MeasureLimit, playback: &Playback) -> Option<Explanation> {
    let (measure, value) = playback.measure_values()[limit.index];
    if limit.excess(value) <= 0.0 {
        return None;
    }

    let names = playback.lab().names();
    let title = names.title(NameKind::Measure, measure.id);
    let clause = if value.is_finite() {
        // Rounding must not move the value to the right side of its bound.
        let hundredths =
            if limit.is_upper { (value * 100.0 - 1e-6).ceil() } else { (value * 100.0 + 1e-6).floor() };
        let amount = with_unit(&(hundredths / 100.0), measure.unit);
        let side = if limit.is_upper { "most" } else { "least" };
        format!("“{title}” is {amount} (expected at {side} {})", with_unit(&limit.bound, measure.unit))
    } else {
        format!("“{title}” has no value, because what it measures never completes")
    };

    let has_failed = failure_test(playback);
    let counts_errors = names.get(NameKind::Measure, measure.id).is_some_and(Name::is_success_rate);
    let accounts_for_it = |request: &&OperationRecord| match (measure.unit, limit.is_upper) {
        _ if !value.is_finite() => has_failed(request),
        ("ms", true) => request.latency().is_some_and(|latency| latency.milliseconds() > limit.bound),
        ("%" | "1/s", false) => {
            has_failed(request) && (counts_errors || request.outcome != OperationOutcome::Failed)
        }
        _ => false,
    };
    let requests = playback.timeline().operations.iter().filter(accounts_for_it).map(|request| request.id);
    Some(Explanation { requests: requests.collect(), ..Explanation::new(clause) })
}
