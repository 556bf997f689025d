//! Passes the statements and their responses to the checker, and checks the script's invariant.

use super::fact::ExchangeNumber;
use super::wording::{Narrator, describe_broken_invariant};
use super::{Actor, Fact, Invariant, Isolation, Settings, Store, client_of};
use sim::prelude::*;
use sim::protocol::Doubt;
use sql::checker::{AnomalyKind, History, Verdict};

#[derive(Clone)]
pub struct Monitor {
    settings: Settings,
    history: History,
    /// How many of the server's exchanges the history has.
    recorded: u64,
    is_undecided: bool,
    /// The gravest anomaly so far, with the statements that make it up.
    gravest_anomaly: Option<(AnomalyKind, Vec<ExchangeNumber>)>,
    /// The connections that have statements left in the script.
    unfinished: Vec<ActorId>,
    invariant: InvariantState,
}

/// The script's invariant, in the database as it is now.
#[derive(Clone, PartialEq)]
enum InvariantState {
    /// A transaction is open, or no statement has run.
    Unsettled,
    True,
    False(String),
    /// Why it cannot be evaluated.
    Invalid(String),
}

impl sim::Monitor<Isolation> for Monitor {
    fn new(settings: &Settings, _: &Parameters) -> Self {
        let workload = settings.workload();
        let scripted =
            (1..=workload.connection_count()).filter(|connection| !workload.program(*connection).is_empty());
        Self {
            settings: settings.clone(),
            history: workload.setup.clone(),
            recorded: 0,
            is_undecided: false,
            gravest_anomaly: None,
            unfinished: scripted.map(client_of).collect(),
            invariant: InvariantState::Unsettled,
        }
    }

    /// A crash may have lost the end of the log, so the history starts again from what is left.
    fn on_crash(&mut self, _: ActorId) {
        self.history = self.settings.workload().setup.clone();
        self.recorded = 0;
        self.invariant = InvariantState::Unsettled;
    }

    fn on_start(&mut self, _: Time, _: ActorId, state: Option<&Actor>, report: &mut MonitorReport) {
        self.judge(state, report);
    }

    fn on_fact(
        &mut self,
        _: Time,
        actor: ActorId,
        fact: &Fact,
        state: Option<&Actor>,
        report: &mut MonitorReport,
    ) {
        Invariant::report_coverage(fact, report);
        if *fact == Fact::Finishes {
            self.unfinished.retain(|client| *client != actor);
        }
        self.judge(state, report);
    }

    fn doubts(&self) -> Vec<Doubt> {
        let mut doubts = Vec::new();
        if self.is_undecided {
            let reason =
                "There are too many ways to explain the rows that queries did not match. Use fewer rows.";
            let unsure = [AnomalyKind::Phantom, AnomalyKind::WriteSkew, AnomalyKind::KeyBeyondSnapshot]
                .map(Invariant::against);
            doubts.extend(unsure.map(|invariant| Doubt::unchecked(invariant, reason.to_owned())));
        }

        match &self.invariant {
            InvariantState::Invalid(reason) => {
                doubts.push(Doubt::unchecked(Invariant::ScriptInvariant, reason.clone()))
            }
            _ if self.unfinished.is_empty() && self.invariant != InvariantState::Unsettled => {}
            _ => {
                let reason = "The invariant is checked once every connection has finished the script and ended its transaction.";
                doubts.push(Doubt::premature(Invariant::ScriptInvariant, reason.to_owned()));
            }
        }
        doubts
    }
}

impl Monitor {
    fn judge(&mut self, state: Option<&Actor>, report: &mut MonitorReport) {
        if let Some(server) = state.and_then(Actor::server) {
            self.check_history(&server.store, report);
            self.evaluate_invariant(&server.store);
        }

        if let InvariantState::False(sentence) = &self.invariant
            && self.unfinished.is_empty()
        {
            report.violation(Invariant::ScriptInvariant, sentence.clone());
            report.concerns(&self.gravest_anomaly.as_ref().map(|(_, statements)| statements));
        }
    }

    fn check_history(&mut self, store: &Store, report: &mut MonitorReport) {
        let first = std::mem::replace(&mut self.recorded, store.exchanges.len());
        if first == self.recorded {
            return;
        }
        store.record_since(first, &mut self.history);

        let verdict = self.history.check();
        self.is_undecided = verdict == Verdict::Undecided;
        let Verdict::Anomalies(anomalies) = verdict else { return };

        let narrator = Narrator { history: &self.history, database: &store.database };
        let setup_length = self.settings.workload().setup.now();
        for (index, anomaly) in anomalies.iter().enumerate() {
            let moments = anomaly.evidence.iter().flat_map(|edge| self.history.moments_of(edge));
            let subjects = Vec::from_iter(
                moments.map(|moment| ExchangeNumber(moment.saturating_sub(setup_length).into())),
            );
            for invariant in [Invariant::against(anomaly.kind), Invariant::SerialOrder] {
                report.violation(invariant, narrator.describe_anomaly(anomaly));
                report.concerns(&subjects);
            }
            if index == 0 {
                self.gravest_anomaly = Some((anomaly.kind, subjects));
            }
        }
    }

    fn evaluate_invariant(&mut self, store: &Store) {
        let workload = self.settings.workload();
        let has_nothing_to_judge = store.exchanges.is_empty() && workload.connection_count() == 0;
        if store.database.has_open_transaction() || has_nothing_to_judge {
            self.invariant = InvariantState::Unsettled;
            return;
        }

        self.invariant = match workload.broken_invariant(&store.database) {
            Ok(None) => InvariantState::True,
            Ok(Some(step)) => InvariantState::False(describe_broken_invariant(
                step,
                self.gravest_anomaly.as_ref().map(|(kind, _)| *kind),
            )),
            Err(error) => InvariantState::Invalid(format!("The invariant has an error at {error}.")),
        };
    }
}
