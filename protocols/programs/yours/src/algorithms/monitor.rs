//! Judges a run of an algorithm by passing what its clients and applications see to the workload's `Checker`.

use super::definition::OWN_INVARIANTS;
use super::errors::{WorkloadError, describe_response};
use super::{Configured, assumptions};
use crate::actors::budgets::InvariantBudget;
use crate::actors::fact::Fact;
use crate::actors::node::INTERPRETER_STEPS_PER_COST_UNIT;
use crate::checks::invariants::Invariant;
use crate::checks::own_invariants::Failure;
use crate::languages::python::WorkloadScript;
use crate::settings::Settings;
use serde_json::{Map, Value as Json, json};
use sim::command::Command;
use sim::prelude::*;
use sim::protocol::Doubt;

const TICK_INTERVAL: Span = Span::millis(250);
/// Ticks stop this long after the last event, so that an idle run costs nothing.
const MAX_IDLE_TIME: Span = Span::secs(60);

#[derive(Clone, Debug)]
enum Output {
    Response(Arc<Map<String, Json>>),
    Line(Arc<str>),
}

#[derive(Clone, Debug)]
pub(crate) struct AlgorithmMonitor {
    pub configured: Configured,
    /// The checker, or the error that stopped it.
    script: Result<WorkloadScript, WorkloadError>,
    /// The latest response or log line that the checker was given, with the actor that received or logged it.
    latest_output: Option<(ActorId, Output)>,
    budget: InvariantBudget,
    uncharged_steps: u64,
    /// Some of the undeclared guarantees that the workload has reported, and that are known not to be typos.
    ignored_guarantees: Vec<String>,
    down: SortedSet<ActorId>,
    /// Since when no fault has been active and no node has crashed or restarted.
    pub calm_since: Option<Time>,
    last_event_at: Time,
    next_tick: Time,
}

impl AlgorithmMonitor {
    pub fn new(settings: &Settings) -> Option<Self> {
        let configured = settings.algorithm()?.clone();
        Some(Self {
            script: configured.algorithm.script(),
            configured,
            latest_output: None,
            budget: InvariantBudget::new(settings),
            uncharged_steps: 0,
            ignored_guarantees: Vec::new(),
            down: SortedSet::new(),
            calm_since: None,
            last_event_at: Time::ZERO,
            next_tick: Time::ZERO + TICK_INTERVAL,
        })
    }

    /// Observes a fact. `response` is the latest one that `actor` received, if it is a client.
    pub fn on_fact(
        &mut self,
        at: Time,
        actor: ActorId,
        fact: &Fact,
        response: Option<&Map<String, Json>>,
        report: &mut MonitorReport,
    ) {
        self.last_event_at = at;
        let id = actor.to_string();
        let event = match fact {
            Fact::Starts { .. } => {
                self.down.remove(&actor);
                self.calm_since = None;
                json!(["started", id])
            }
            Fact::Logs { text, .. } => {
                self.latest_output = Some((actor, Output::Line(Arc::clone(text))));
                json!(["logged", id, &**text])
            }
            Fact::RequestSent { node, question, .. } => {
                json!(["invoked", id, node.to_string(), question.body])
            }
            Fact::ResponseReceived { .. } | Fact::Refused { .. } => {
                self.latest_output = response.map(|body| (actor, Output::Response(Arc::new(body.clone()))));
                json!(["completed", id, response])
            }
            Fact::GaveUp { .. } | Fact::InvalidResponse { .. } => json!(["completed", id, null]),
            Fact::Becomes { .. } | Fact::Fails { .. } => return,
        };
        self.notify(at, &event, report);
    }

    pub fn on_crash(&mut self, at: Time, actor: ActorId, report: &mut MonitorReport) {
        self.down.insert(actor);
        self.calm_since = None;
        self.notify(at, &json!(["crashed", actor.to_string()]), report);
    }

    pub fn refusal(&self, at: Time, command: &Command) -> Option<String> {
        let calm_for = Span(self.calm_since.map_or(0, |since| at.0.saturating_sub(since.0)));
        let refusal = self.configured.assumptions().refusal(command, self.down.len(), calm_for);
        refusal.filter(|_| self.configured.parameters.get_switch(assumptions::SWITCH))
    }

    pub fn next_tick(&self) -> Option<Time> {
        let latest = self.last_event_at.max(self.calm_since.unwrap_or(Time::ZERO));
        Some(self.next_tick).filter(|tick| *tick <= latest + MAX_IDLE_TIME)
    }

    pub fn tick(&mut self, at: Time, report: &mut MonitorReport) {
        self.next_tick = at + TICK_INTERVAL;
        self.notify(at, &json!(["tick"]), report);
    }

    /// The guarantees of an assignment's lab that neither its workload nor the program's invariants mention.
    pub fn doubts(&self) -> Vec<Doubt> {
        let Configured { algorithm, parameters, .. } = &self.configured;
        if algorithm.own_text.is_none() {
            return Vec::new();
        }

        let doubt = |id: &str| {
            let reason = format!(
                "Nothing checks this guarantee. The lab's workload needs a call of violation(\"{id}\", …), or the program an \
                 invariant named {}.",
                id.replace('-', "_")
            );
            Some(Doubt::unchecked(self.index_of(id)?, reason))
        };
        algorithm.unchecked_guarantees(parameters.code()).filter_map(doubt).collect()
    }

    /// Describes everything that the checker remembers.
    pub fn write_identity(&self, bytes: &mut Vec<u8>) {
        crate::every_order::push_json(bytes, &Vec::from_iter(self.down.iter()));
        if let Ok(script) = &self.script {
            script.write_identity(bytes);
        }
    }

    /// Returns the checker's CPU cost since the last call, as a number of typical events.
    pub fn take_cost(&mut self) -> u64 {
        std::mem::take(&mut self.uncharged_steps) / INTERPRETER_STEPS_PER_COST_UNIT
    }

    /// Reports the failure of one of the program's invariants, as the guarantee of the same name if there is one.
    pub fn report_failure(&self, failure: Failure, node: ActorId, report: &mut MonitorReport) {
        if let Failure::Violated { name, reason, .. } = &failure
            && let Some(index) = self.index_of(&name.replace('_', "-")).filter(|_| !reason.is_empty())
        {
            return report.violation(index, reason.clone());
        }
        failure.report(self.own_invariants_index(), node, report);
    }

    pub fn own_invariants_index(&self) -> usize {
        self.index_of(OWN_INVARIANTS).unwrap_or_default()
    }

    fn index_of(&self, guarantee: &str) -> Option<usize> {
        self.configured.algorithm.invariants.iter().position(|invariant| invariant.name == guarantee)
    }

    fn notify(&mut self, at: Time, event: &Json, report: &mut MonitorReport) {
        let Err(error) = self.call_checker(at, event, report) else { return };
        let output = self.latest_output.as_ref().map(|(actor, output)| match output {
            Output::Response(body) => describe_response(*actor, body),
            Output::Line(text) => format!("{actor}'s log line “{text}”"),
        });
        let algorithm = self.configured.algorithm;
        let lab_error = algorithm.lab_error("Checker", &error, output);

        // Tests vouch for the built-in checkers, so the program has given this one something malformed.
        if algorithm.is_built_in() {
            let (line, text) = (lab_error.line, &error.text);
            let sentence = format!(
                "a response or a logged line could not be checked (the workload, line {line}: {text})"
            );
            report.violation(Invariant::ValidResponses, sentence);
        }
        report.halt_for(lab_error);
        self.script = Err(error);
    }

    fn call_checker(
        &mut self,
        at: Time,
        event: &Json,
        report: &mut MonitorReport,
    ) -> Result<(), WorkloadError> {
        let script = self.script.as_mut().map_err(|error| error.clone())?;
        let down: Vec<String> = self.down.iter().map(ToString::to_string).collect();
        let arguments = json!([down, self.calm_since.map(|since| since.0 / 1_000_000), event]);
        let (violations, steps) =
            script.call(WorkloadScript::OBSERVE, &arguments, &self.configured, at, None)?;
        self.uncharged_steps += steps;
        for violation in violations.as_array().into_iter().flatten() {
            let [guarantee, sentence] =
                [0, 1].map(|index: usize| violation[index].as_str().unwrap_or_default());
            match self.index_of(guarantee) {
                Some(index) => {
                    report.violation(index, sentence.to_owned());
                    for subject in violation[2].as_array().into_iter().flatten().filter_map(Json::as_str) {
                        match subject.parse::<ActorId>() {
                            Ok(actor) => report.concerns(&actor),
                            Err(_) => report.concerns(subject),
                        }
                    }
                }
                None if self.ignored_guarantees.iter().any(|id| id == guarantee) => {}
                None => {
                    self.configured.algorithm.check_undeclared(guarantee)?;
                    self.ignored_guarantees
                        .extend((self.ignored_guarantees.len() < 16).then(|| guarantee.to_owned()));
                }
            }
        }
        // Ticks after a run's last event can be ahead of a command that is added later.
        let is_affordable = self.budget.spend(steps, self.last_event_at);
        if is_affordable {
            Ok(())
        } else {
            Err(WorkloadError::of_class("it has used all the steps that this run allows".to_owned()))
        }
    }
}
