//! Checks a run's history incrementally as the run grows. Each step goes to [`check::LiveCheckers`] with its index in
//! [`sim::Trace::history`]. The index at which a guarantee is first violated then gives the verdict for every prefix.
//!
//! Every guarantee that the lab claims and that can be decided from the history is checked. The first is the lab's
//! *main* guarantee, whose verdict the UI shows.

use crate::explain::explanation::ExplanationStep;
use crate::format::history;
use crate::verdict::lost_writes::LostWriteDetector;
use crate::verdict::offered_guarantees::{self, GuaranteeToCheck};
use check::consistency::{ConsistencyOptions, EventTimestampsByPosition, StalenessBound};
use check::live::{LiveCheckers, LiveCounterexampleSearch};
use check::names::{DataModelName, Guarantee};
use check::{LinearizabilityVerdict, ViolationExplanation};
use serde::Serialize;
use sim::ids::{EventId, OperationId};
use sim::lab::Lab;
use sim::lab::parameter::Parameters;
use sim::time::{Span, Time};
use sim::trace::timeline_data::OperationOutcome;
use sim::trace::{HistoryStep, Trace};
use std::sync::Arc;

/// The verdict on a guarantee for the history up to some moment.
#[derive(Clone, Debug, PartialEq)]
pub enum LiveVerdict {
    /// The guarantee holds so far.
    Holds {
        /// The number of operations that have got a response.
        answered: u64,
        /// The number of operations with an unknown outcome, either pending or abandoned.
        open: u64,
    },
    /// The guarantee is violated.
    Broken {
        /// The time of the violation.
        at: Time,
        /// The event that caused the violation.
        event: EventId,
        /// The affected key, if the model has keys.
        key: Option<Arc<str>>,
    },
    /// There is no verdict. Either the checker has not finished, and [`crate::Playback::advance_seek_and_checks`] will continue it,
    /// or no checker supports the lab's data model.
    NotDecided {
        /// The number of operations that have got a response.
        answered: u64,
        /// The number of operations with an unknown outcome.
        open: u64,
    },
}

/// One operation of a counterexample, prepared for display.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct CounterexampleOperation {
    /// The operation's ID.
    #[serde(serialize_with = "serialize_operation_id")]
    pub operation: OperationId,
    /// The client that issued it, such as `c1`.
    pub client: String,
    /// The operation and its result, such as `read: milk`.
    pub label: String,
    /// The invocation time, serialised in nanoseconds.
    #[serde(serialize_with = "serialize_nanos")]
    pub invoked: Time,
    /// The response time. `None` if the operation is pending or its outcome is unknown.
    #[serde(serialize_with = "serialize_optional_nanos")]
    pub answered: Option<Time>,
    /// Whether the operation is included only because it wrote a value that another one read.
    pub source: bool,
}

fn serialize_operation_id<S: serde::Serializer>(id: &OperationId, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.serialize_u64(id.0)
}

fn serialize_nanos<S: serde::Serializer>(time: &Time, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.serialize_u64(time.0)
}

fn serialize_optional_nanos<S: serde::Serializer>(
    time: &Option<Time>,
    serializer: S,
) -> Result<S::Ok, S::Error> {
    time.map(|time| time.0).serialize(serializer)
}

/// A counterexample that shows why the history has no valid order. The UI builds its explanation and highlights from
/// it.
#[derive(Clone, Debug, PartialEq)]
pub struct Counterexample {
    /// The time of the violation.
    pub at: Time,
    /// The event that caused the violation.
    pub event: EventId,
    /// What happened, in one sentence.
    pub headline: String,
    /// A sentence about the counterexample's size, such as `The minimal proof uses 3 of 5 operations`.
    pub counted: String,
    /// The operations of the counterexample, in invocation order.
    pub proof: Vec<CounterexampleOperation>,
    /// The IDs of the operations in `proof`.
    pub operations: Vec<OperationId>,
    /// A caption that tells the user that the counterexample's operations did not overlap in time. `None` if they do overlap, if
    /// there are fewer than two, or if the guarantee is not linearizability.
    pub between: Option<String>,
    /// The argument for why no valid order exists, line by line.
    pub lines: Vec<String>,
    /// The chain of events that led to the violation, each with a sentence that describes it. The user can jump to each event.
    pub moments: Vec<ExplanationStep>,
}

/// A search in progress for the counterexample to a violated guarantee.
struct CounterexampleSearch {
    guarantee: Guarantee,
    /// The index in [`Trace::history`] of the step at which the guarantee was first violated.
    violation_history_index: u64,
    live_search: LiveCounterexampleSearch,
    /// The steps after which the search is abandoned.
    steps_left: u64,
}

/// The search steps per history event that may go into deciding guarantees that the lab does not offer. Those are only of
/// interest, so they must not delay the verdict.
const UNOFFERED_STEPS_PER_EVENT: u64 = 10;
/// The search steps that may go into the counterexample to such a guarantee. The violation is reported even without one.
const UNOFFERED_PROOF_STEPS: u64 = 30_000;

/// The incremental history checkers of one run.
pub struct LiveChecker {
    lab: &'static dyn Lab,
    /// The name of the data model, such as a register or a key-value store, that gives the history's operations their meaning.
    model_name: &'static str,
    /// The guarantees that can be decided from the history of client operations, without looking at the nodes' state. The first
    /// is the one that [`Self::main`] returns.
    checked_guarantees: Vec<Guarantee>,
    /// Those of `checked_guarantees` that the lab promises with the run's settings.
    offered_guarantees: Vec<Guarantee>,
    checkers: Option<LiveCheckers>,
    /// The number of history steps passed to the checkers.
    history_steps_fed: usize,
    /// The running total of operations that have got a response. Entry `i` is the total after step `i` of [`Trace::history`].
    response_count_by_history_index: Vec<u32>,
    /// The error message if the checkers could not accept an operation, for example because it is not valid for the data model.
    /// No verdict is possible after that.
    data_model_error: Option<String>,
    /// Whether the checkers have unfinished work.
    has_pending_work: bool,
    current_counterexample_search: Option<CounterexampleSearch>,
    /// Finished counterexample searches: the guarantee, the history index of its violation, and the explanation if one
    /// was found.
    finished_counterexample_searches: Vec<(Guarantee, u64, Option<ViolationExplanation>)>,
    pub(crate) lost_write_detector: LostWriteDetector,
}

/// Chooses which guarantees to check against the history of client operations. Returns `(guarantees, those of them that the lab
/// promises, the checkers' time limits)`, with the promised guarantees first. A register or key-value lab that has no such
/// guarantee is checked for linearizability anyway.
fn choose_guarantees_to_check(
    lab: &dyn Lab,
    parameters: &Parameters,
) -> (Vec<Guarantee>, Vec<Guarantee>, ConsistencyOptions) {
    let nothing = || (Vec::new(), Vec::new(), ConsistencyOptions::default());
    let Ok(model) = lab.model(parameters).parse::<DataModelName>() else { return nothing() };
    let is_known = |guarantee: &Guarantee| {
        let own = lab.invariants().iter().any(|invariant| invariant.name == guarantee.name());
        // Detecting lost writes requires knowing which node responded, so it is done separately. See `lost_writes`.
        !own && *guarantee != Guarantee::NoLostWrite
            && check::live::can_check_incrementally(model, *guarantee)
    };
    let of = |term: &GuaranteeToCheck| {
        Some((term.claimed_by_lab.guarantee.parse::<Guarantee>().ok()?, term.not_guaranteed_reason.is_none()))
    };
    let terms = offered_guarantees::initial_guarantees(lab, parameters);
    let known: Vec<(Guarantee, bool)> =
        terms.iter().filter_map(of).filter(|(guarantee, _)| is_known(guarantee)).collect();
    let promised = known.iter().filter(|(_, claimed)| *claimed).map(|(guarantee, _)| *guarantee).collect();
    let mut judged: Vec<Guarantee> = known.into_iter().map(|(guarantee, _)| guarantee).collect();
    let is_register = matches!(
        model,
        DataModelName::Register | DataModelName::CasRegister | DataModelName::Kv | DataModelName::MvRegister
    );
    if judged.is_empty() && is_register {
        judged.push(Guarantee::Linearizable);
    }
    let within = |guarantee: Guarantee| {
        let term = terms.iter().find(|term| term.claimed_by_lab.guarantee == guarantee.name());
        term.and_then(|term| term.claimed_by_lab.within).map(|Span(most)| most)
    };
    let (age, settle) = (within(Guarantee::BoundedStaleness), within(Guarantee::Convergent));
    let setting = ConsistencyOptions {
        bound: StalenessBound { time: age, versions: None },
        settle: settle.unwrap_or_default(),
        times: if age.or(settle).is_some() {
            EventTimestampsByPosition::from_timestamps([])
        } else {
            EventTimestampsByPosition::default()
        },
        ..ConsistencyOptions::default()
    };
    (judged, promised, setting)
}

impl LiveChecker {
    /// Creates the checkers for an empty history of this lab.
    pub fn new(lab: &'static dyn Lab, parameters: &Parameters) -> Self {
        let (checked_guarantees, offered_guarantees, setting) = choose_guarantees_to_check(lab, parameters);
        let name = lab.model(parameters);
        let model = name.parse::<DataModelName>().ok().filter(|_| !checked_guarantees.is_empty());
        let mut checkers =
            model.and_then(|model| LiveCheckers::with_options(model, &checked_guarantees, &setting));
        if let Some(checkers) = &mut checkers {
            checkers.limit_search(UNOFFERED_STEPS_PER_EVENT, &offered_guarantees);
        }
        Self {
            lab,
            model_name: name,
            checked_guarantees,
            offered_guarantees,
            checkers,
            history_steps_fed: 0,
            response_count_by_history_index: Vec::new(),
            data_model_error: None,
            has_pending_work: false,
            current_counterexample_search: None,
            finished_counterexample_searches: Vec::new(),
            lost_write_detector: LostWriteDetector::default(),
        }
    }

    /// Returns the main guarantee, which is the first one that the history is checked against, or linearizability if none is
    /// checked. [`Self::main_guarantee_verdict`] reports on it.
    pub fn main(&self) -> Guarantee {
        self.checked_guarantees.first().copied().unwrap_or(Guarantee::Linearizable)
    }

    /// Whether the lab promises [`Self::main`], the first guarantee that is checked, with the run's settings. The history is
    /// checked against it either way.
    pub fn is_main_guarantee_claimed(&self) -> bool {
        self.offered_guarantees.contains(&self.main())
    }

    /// The guarantees that this checker decides from the history of client operations alone. The first is the main guarantee.
    pub(crate) fn checked_guarantees(&self) -> &[Guarantee] {
        &self.checked_guarantees
    }

    /// Whether `guarantee` is checked from the history.
    pub(crate) fn is_checking(&self, guarantee: Guarantee) -> bool {
        self.checked_guarantees.contains(&guarantee)
    }

    /// Gives the checkers the invocations and completions that `trace` has gained since the last call.
    pub fn feed_new_history_steps(&mut self, trace: &Trace) {
        for at in self.history_steps_fed..trace.history.len() {
            let (_, step) = trace.history[at];
            let mut answered = self.response_count_by_history_index.last().copied().unwrap_or(0);
            if let HistoryStep::Completed(id) = step {
                let outcome = history::find_operation(trace, id).map(|operation| operation.outcome);
                answered +=
                    u32::from(matches!(outcome, Some(OperationOutcome::Ok | OperationOutcome::Failed)));
            }
            self.response_count_by_history_index.push(answered);
            if let Some(judges) = self.checkers.as_mut().filter(|_| self.data_model_error.is_none()) {
                if let Err(error) = history::feed_step_to_checkers(judges, trace, at) {
                    self.data_model_error = Some(error.to_string());
                }
                self.has_pending_work = true;
            }
            self.lost_write_detector.process_history_step(trace, at);
        }
        self.history_steps_fed = trace.history.len();
    }

    /// Rebuilds the checkers after the trace has been truncated.
    pub fn rebuild_after_truncation(&mut self, trace: &Trace, parameters: &Parameters) {
        // Truncation may remove responses of operations that remain, so even a history of the same length may differ.
        *self = Self::new(self.lab, parameters);
        self.feed_new_history_steps(trace);
    }

    /// Runs the checkers for at most `max_steps` search steps. Returns the number of steps left over and whether any verdict
    /// changed.
    pub fn run_checkers_within_budget(&mut self, max_steps: u64) -> (u64, bool) {
        let Some(judges) =
            self.checkers.as_mut().filter(|_| self.data_model_error.is_none() && self.has_pending_work)
        else {
            return (max_steps, false);
        };
        let verdicts = |judges: &LiveCheckers| -> Vec<LinearizabilityVerdict> {
            self.checked_guarantees.iter().map(|one| judges.verdict_at(*one, u64::MAX)).collect()
        };
        let before = verdicts(judges);
        let left = judges.advance(max_steps);
        self.has_pending_work = left == 0;
        (left, before != verdicts(judges))
    }

    /// Runs the checkers for at most `max_steps` search steps, and spends any that are left on finding a counterexample. Returns
    /// true if a verdict changed or a counterexample search finished.
    pub fn poll_for_new_result(&mut self, max_steps: u64) -> bool {
        let (left, found) = self.run_checkers_within_budget(max_steps);
        let Some(judges) = self.checkers.as_mut().filter(|_| self.data_model_error.is_none()) else {
            return found;
        };
        if self.current_counterexample_search.is_none() {
            let unproven = self.checked_guarantees.iter().find_map(|one| {
                let LinearizabilityVerdict::Broken { at: violation_history_index, .. } =
                    judges.verdict_at(*one, u64::MAX)
                else {
                    return None;
                };
                let is_known = self
                    .finished_counterexample_searches
                    .iter()
                    .any(|(other, since, _)| other == one && *since == violation_history_index);
                (!is_known).then_some((*one, violation_history_index))
            });
            if let Some((guarantee, violation_history_index)) = unproven {
                match judges.start_counterexample_search(guarantee) {
                    Some(live_search) => {
                        let is_offered = self.offered_guarantees.contains(&guarantee);
                        let steps_left = if is_offered { u64::MAX } else { UNOFFERED_PROOF_STEPS };
                        self.current_counterexample_search = Some(CounterexampleSearch {
                            guarantee,
                            violation_history_index,
                            live_search,
                            steps_left,
                        })
                    }
                    None => {
                        self.finished_counterexample_searches.push((guarantee, violation_history_index, None))
                    }
                }
            }
        }
        let Some(proving) = &mut self.current_counterexample_search else { return found };
        let steps = left.min(proving.steps_left).max(1);
        proving.steps_left -= steps;
        if proving.live_search.advance(judges, steps) || proving.steps_left == 0 {
            self.finished_counterexample_searches.push((
                proving.guarantee,
                proving.violation_history_index,
                proving.live_search.explanation(judges),
            ));
            self.current_counterexample_search = None;
            return true;
        }
        found
    }

    /// Whether the checkers have unfinished work.
    pub(crate) fn has_pending_work(&self) -> bool {
        self.has_pending_work
    }

    /// Whether all checking and all counterexample searches have finished.
    pub fn is_finished(&self) -> bool {
        let Some(judges) = self.checkers.as_ref().filter(|_| self.data_model_error.is_none()) else {
            return true;
        };
        let is_settled = |one: &Guarantee| match judges.verdict_at(*one, u64::MAX) {
            LinearizabilityVerdict::Holds | LinearizabilityVerdict::NotDecided => true,
            LinearizabilityVerdict::Broken { at, .. } => self
                .finished_counterexample_searches
                .iter()
                .any(|(other, since, _)| other == one && *since == at),
        };
        !self.has_pending_work
            && self.current_counterexample_search.is_none()
            && self.checked_guarantees.iter().all(is_settled)
    }

    /// Whether the UI should show the verdict on [`Self::main`], the first guarantee that is checked, as the run's overall
    /// result. False if the lab's data model is transactional or no checker supports it. All the guarantees together then make up
    /// the result.
    pub fn is_verdict_overall_result(&self) -> bool {
        let model = self.model_name.parse::<DataModelName>();
        let of_transactions =
            model.is_ok_and(|model| model.is_transactional() || model == DataModelName::Bank);
        self.checkers.is_some() && !of_transactions
    }

    /// The reason why the history cannot be checked, if there is one.
    pub fn uncheckable_reason(&self) -> Option<String> {
        match &self.checkers {
            None => Some(format!("there is no checker for the model “{}”", self.model_name)),
            Some(judges) => self.data_model_error.clone().or_else(|| judges.undecided_reason(self.main())),
        }
    }

    /// The reason why `guarantee` cannot be decided, if a checker gives one.
    pub(crate) fn undecided_reason(&self, guarantee: Guarantee) -> Option<String> {
        self.data_model_error.clone().or_else(|| self.checkers.as_ref()?.undecided_reason(guarantee))
    }

    /// Returns the verdict on [`Self::main`], the first guarantee that is checked, after the first `event_count` events.
    pub fn main_guarantee_verdict(&self, trace: &Trace, event_count: EventId) -> LiveVerdict {
        self.verdict_on(self.main(), trace, event_count)
    }

    /// Returns the verdict on `guarantee` after the first `event_count` events.
    pub(crate) fn verdict_on(
        &self,
        guarantee: Guarantee,
        trace: &Trace,
        event_count: EventId,
    ) -> LiveVerdict {
        let steps = history::history_event_count(trace, event_count);
        let answered = steps
            .checked_sub(1)
            .and_then(|last| self.response_count_by_history_index.get(last))
            .copied()
            .unwrap_or(0);
        let invoked =
            trace.timeline.operations.partition_point(|operation| operation.invoked_by < event_count);
        let (answered, open) =
            (u64::from(answered), invoked as u64 - u64::from(answered).min(invoked as u64));
        let judges = self
            .checkers
            .as_ref()
            .filter(|_| self.data_model_error.is_none() && steps <= self.history_steps_fed);
        let Some(judges) = judges else { return LiveVerdict::NotDecided { answered, open } };
        let Some(last) = steps.checked_sub(1) else { return LiveVerdict::Holds { answered, open } };
        match judges.verdict_at(guarantee, last as u64) {
            LinearizabilityVerdict::Holds => LiveVerdict::Holds { answered, open },
            // No two reads can be compared since writes stopped, so nothing contradicts convergence yet.
            LinearizabilityVerdict::NotDecided if guarantee == Guarantee::Convergent => {
                LiveVerdict::Holds { answered, open }
            }
            LinearizabilityVerdict::NotDecided => LiveVerdict::NotDecided { answered, open },
            LinearizabilityVerdict::Broken { at, key } => {
                let event = trace.history.get(at as usize).map_or(EventId(0), |(event, _)| *event);
                let at = trace.event(event).map_or(Time::ZERO, |record| record.at);
                LiveVerdict::Broken { at, event, key }
            }
        }
    }

    /// Returns the counterexample to the first guarantee that is checked ([`Self::main`]), if one has been found.
    pub fn first_checked_guarantee_counterexample(&self, trace: &Trace) -> Option<Counterexample> {
        self.counterexample_for(self.main(), trace)
    }

    /// Returns the most recently found counterexample to `guarantee`.
    pub(crate) fn counterexample_for(&self, guarantee: Guarantee, trace: &Trace) -> Option<Counterexample> {
        let of = |(one, ..): &&(Guarantee, u64, Option<ViolationExplanation>)| *one == guarantee;
        let (_, since, story) = self.finished_counterexample_searches.iter().rev().find(of)?;
        let story = story.as_ref()?;
        let event_at = |position: u64| trace.history.get(position as usize).map(|(event, _)| *event);
        let time = |position: u64| {
            event_at(position).and_then(|event| trace.event(event)).map_or(Time::ZERO, |record| record.at)
        };
        let operations = story
            .proof
            .iter()
            .filter_map(|proof| crate::format::history::find_operation(trace, OperationId(proof.id)));
        let tombstones: Vec<String> = operations.filter_map(value_written_as_tombstone).collect();
        let worded = |text: &String| {
            tombstones.iter().fold(text.clone(), |text, value| {
                text.replace(&format!("write of {value}"), "delete")
                    .replace(&format!("write {value}"), "delete")
            })
        };
        let proof = story.proof.iter().map(|proof| CounterexampleOperation {
            operation: OperationId(proof.id),
            client: format!("c{}", proof.lane),
            label: worded(&proof.label),
            invoked: time(proof.invoked),
            answered: proof.answered.map(time),
            source: proof.source,
        });
        Some(Counterexample {
            at: time(*since),
            event: event_at(*since).unwrap_or_default(),
            headline: worded(&story.headline),
            counted: story.counted.clone(),
            operations: story.proof.iter().map(|proof| OperationId(proof.id)).collect(),
            proof: proof.collect(),
            between: story.between.clone(),
            lines: story.because.iter().map(worded).collect(),
            moments: Vec::new(),
        })
    }
}

/// If `operation` is a delete that the lab recorded as a write of a unique value (a tombstone), returns that value.
/// Counterexamples use it to display the write as a delete.
fn value_written_as_tombstone(operation: &sim::trace::timeline_data::OperationRecord) -> Option<String> {
    let is_delete = operation.function == "write" && operation.label.starts_with("delete ");
    operation.input.first().filter(|_| is_delete).map(ToString::to_string)
}
