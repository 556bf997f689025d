//! Judges a run that took place in virtual time, with the same history, checks and statistics as a run in real time.
//!
//! Times are in nanoseconds since the start of the run. Participants are numbered from 0: nodes first, then clients, then services.

use std::collections::BTreeMap;
use std::sync::atomic::AtomicBool;

use serde_json::Value;
use workload::{RequestOutcome, ToleratedFlaw, WorkloadRequest};

use crate::config::RunConfig;
use crate::event_loop::RawRunResults;
use crate::faults::ScheduledFault;
use crate::findings::{FindingList, MisbehaviourFinding};
use crate::history_recorder::{ClientIdentity, HistoryRecorder};
use crate::message_log::{MessageLog, MessageOutcome};
use crate::network::Message;
use crate::report::FinishedRun;
use crate::stderr_log::StderrLog;

/// The record of a simulated run, to which the caller adds the events in order.
pub struct SimulatedRun<'a> {
    config: &'a RunConfig,
    results: RawRunResults,
    clients: BTreeMap<u32, Client<'a>>,
    stderr: Vec<StderrLog>,
    warnings: FindingList,
    /// The starts and ends of faults that the history does not have yet, latest first.
    nemesis_actions: Vec<(u64, &'static str, String)>,
}

struct Client<'a> {
    identity: ClientIdentity,
    /// The open request, and its index in the history.
    pending: Option<(&'a WorkloadRequest, usize)>,
}

impl<'a> SimulatedRun<'a> {
    /// Starts the record of a run that lasted `duration_ns`.
    pub fn new(
        config: &'a RunConfig,
        (clients, services): (Vec<String>, Vec<String>),
        faults: &[ScheduledFault],
        duration_ns: u64,
    ) -> Self {
        let identities =
            (0..).zip(&clients).map(|(index, name)| ClientIdentity::new(name, index, clients.len() as u32));
        let mut run = Self {
            config,
            clients: (config.nodes.len() as u32..)
                .zip(identities.map(|identity| Client { identity, pending: None }))
                .collect(),
            stderr: config.nodes.iter().map(|_| StderrLog::default()).collect(),
            warnings: FindingList::default(),
            nemesis_actions: Vec::new(),
            results: RawRunResults {
                history: HistoryRecorder::new(config.workload),
                message_log: MessageLog::new(config.limits.messages),
                faults: Vec::new(),
                misbehaviour_findings: Vec::new(),
                warnings: Vec::new(),
                participant_names: [config.nodes.clone(), clients, services].concat(),
                stderr_by_node: Vec::new(),
                duration_ns,
                early_end_reason: None,
            },
        };
        for fault in faults.iter().filter(|fault| fault.start_ns <= duration_ns) {
            let mut injected = fault.injected_at(fault.start_ns, &config.nodes);
            injected.healed_at = (fault.end_ns <= duration_ns).then(|| fault.end_ns as f64 / 1e9);
            run.results.faults.push(injected);
            let [start, end] = fault.nemesis_actions(&config.nodes);
            run.nemesis_actions.extend([(fault.start_ns, start.0, start.1), (fault.end_ns, end.0, end.1)]);
        }
        run.nemesis_actions.reverse();
        run
    }

    fn record_faults_until(&mut self, now: u64) {
        while let Some((at, name, targets)) = self.nemesis_actions.pop_if(|(at, ..)| *at <= now) {
            self.results.history.record_nemesis_action(at, name, &targets);
        }
    }

    /// Records that a client sent a request to a node.
    pub fn invoke(
        &mut self,
        at: u64,
        (client, node): (u32, u32),
        request: &'a WorkloadRequest,
        is_final: bool,
    ) {
        self.record_faults_until(at);
        let Some(state) = self.clients.get_mut(&client) else { return };
        let index = self.results.history.record_invocation(at, &mut state.identity, node, request, is_final);
        state.pending = Some((request, index));
    }

    /// Records the outcome of a client's open request.
    pub fn complete(&mut self, at: u64, client: u32, outcome: &RequestOutcome) {
        self.record_faults_until(at);
        let Some(state) = self.clients.get_mut(&client) else { return };
        let Some((request, index)) = state.pending.take() else { return };
        self.results.history.record_completion(at, &mut state.identity, index, request, outcome);
    }

    /// Records a message of the type `kind`.
    pub fn message(
        &mut self,
        (from, to): (u32, u32),
        kind: &str,
        (sent, ended): (u64, u64),
        outcome: MessageOutcome,
    ) {
        let log = &mut self.results.message_log;
        let id = log.traffic_counts.all.sent;
        let involves_client = self.clients.contains_key(&from) || self.clients.contains_key(&to);
        log.record_send(sent, id, from, to, Some(kind), involves_client);
        log.record_outcome(ended, &Message { id, from, to, body: Value::Null }, outcome, involves_client);
    }

    /// Records a line of a node's standard error, or a client's warning about a node's response.
    pub fn log(&mut self, at: u64, participant: u32, line: &str) {
        if let Some(log) = self.stderr.get_mut(participant as usize) {
            log.push(at, line.to_owned());
        } else if let Some((node, sentence)) = line.split_once(' ')
            && let Some(flaw) = ToleratedFlaw::ALL.into_iter().find(|flaw| flaw.warning() == sentence)
        {
            self.warnings.add(MisbehaviourFinding {
                kind: flaw.kind(),
                node: Some(node.to_owned()),
                at: at as f64 / 1e9,
                sentence: sentence.to_owned(),
                line: None,
                times: 1,
            });
        }
    }

    /// Checks the history. `findings` are the failures that the simulator has already found.
    pub fn judge(
        mut self,
        findings: Vec<MisbehaviourFinding>,
        early_end_reason: Option<&'static str>,
    ) -> FinishedRun {
        self.record_faults_until(self.results.duration_ns);
        let results = RawRunResults {
            misbehaviour_findings: findings,
            warnings: self.warnings.0,
            early_end_reason,
            stderr_by_node: self.stderr.into_iter().map(StderrLog::into_lines).collect(),
            ..self.results
        };
        FinishedRun::new(self.config, results, &AtomicBool::new(false), &mut |_| {})
    }
}
