//! The event loop of a run, which connects the programs, the network, the services and the clients.
//!
//! Other threads only read and write lines ([`crate::program`]). Everything else happens sequentially here.

mod clients;
mod delivery;
mod kafka;
mod nemesis;
mod nodes;
mod setup;

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet, BinaryHeap};
use std::iter::Peekable;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{self, Receiver, SyncSender};
use std::time::{Duration, Instant};

use serde_json::Value;
use workload::{KafkaGenerator, KafkaLogChecker, LeaderByTerm, LogAnomaly, MaelstromService, Workload};

use crate::config::RunConfig;
use crate::daemons;
use crate::faults::{FaultSchedule, InjectedFault, ScheduledFault};
use crate::findings::{FindingList, MisbehaviourFinding};
use crate::history_recorder::{ClientIdentity, HistoryRecorder};
use crate::line_reader::StdoutMessage;
use crate::message_log::MessageLog;
use crate::network::{Network, ParticipantIndex};
use crate::program::{ProgramEvent, ProgramOutput, RunningProgram};
use crate::rng::SplitMix64;
use crate::stderr_log::StderrLog;
use clients::ClientState;
use setup::AwaitedSetupReply;

/// The capacity of the channel for program output. When it is full, the programs block on writing.
const PROGRAM_EVENT_CHANNEL_CAPACITY: usize = 4_096;
/// The interval for polling child processes and the stop signal, in nanoseconds.
const PROCESS_POLL_INTERVAL_NS: u64 = 50_000_000;
/// The longest that one iteration of the event loop can plausibly take, in nanoseconds. After a longer one, the loop assumes that
/// this process was suspended (by Ctrl-Z, for example). It then leaves that time out of the run's clock, so that the nodes are
/// not blamed for it.
const PROCESS_SUSPENSION_THRESHOLD_NS: u64 = 1_000_000_000;
/// How long to drain standard error after killing the programs, in nanoseconds.
const STDERR_DRAIN_TIMEOUT_NS: u64 = 2_000_000_000;
/// How many queued outputs of the programs the event loop handles before it checks its timers again.
const PROGRAM_EVENT_BATCH_SIZE: usize = 256;

/// A progress notification during a run.
pub enum RunProgressEvent<'a> {
    /// A line on a node's standard error.
    Said {
        /// The name of the node that wrote the line.
        node: &'a str,
        /// The time since the start of the run.
        at: Duration,
        /// The text of the line, without its newline.
        line: &'a str,
    },
    /// A node, service or client sent or received a message. This event is emitted only if tracing is turned on in
    /// [`RunConfig::overhears`].
    Message {
        /// True if the message was sent, and false if it was received.
        sent: bool,
        /// The time since the start of the run.
        at: Duration,
        /// The message as a line of JSON.
        line: &'a str,
    },
    /// A description of the current phase, and the time since the start of the run.
    Phase(&'static str, Duration),
}

/// The phase of a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum RunPhase {
    /// Nodes receive `init`.
    SendingInit,
    /// Nodes receive `topology`.
    SendingTopology,
    RunningWorkload,
    /// Faults have healed and clients are idle, so that the nodes can converge.
    AwaitingConvergence,
    FinalReads,
    Finished,
}

/// Something that the event loop does when a timer expires.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum ScheduledAction {
    /// Send the next client request.
    SendRequest,
    /// A request times out. Holds the client's index and the message ID.
    RequestTimeout(usize, u64),
    /// Start or heal a fault.
    InjectOrHealFault,
    /// Move on to the next `RunPhase`, such as from running the workload to waiting for convergence.
    NextPhase,
    /// Restart a random Kafka client.
    RestartClient,
    /// The Kafka client with this index polls again, because its last poll at the end of the run returned nothing.
    RetryFinalReadOfClient(usize),
}

/// Returns a message body, truncated for display.
fn truncated_body(body: &Value) -> String {
    crate::line_reader::truncate_for_display(body.to_string().as_bytes())
}

/// The event loop's state for one node.
#[derive(Default)]
struct NodeState {
    program: Option<RunningProgram>,
    incarnation: u32,
    awaited_setup_reply: Option<AwaitedSetupReply>,
    /// The text of the node's first message, if the node has written it without a terminating newline. It is kept to explain why
    /// setup is stuck.
    first_message_without_newline: Option<String>,
    stderr: StderrLog,
    /// The number of messages that the node has sent.
    sent_message_count: u64,
    /// The number of messages from this node to clients that matched no pending request.
    unexpected_message_count: u64,
    /// When the node last sent a message, in nanoseconds since the start of the run.
    last_sent_at: u64,
    /// The number of requests to this node that have timed out since the node last sent a message.
    timed_out_request_count: u64,
}

/// The raw results of a run, before checking.
pub(crate) struct RawRunResults {
    pub history: HistoryRecorder,
    pub message_log: MessageLog,
    pub faults: Vec<InjectedFault>,
    pub misbehaviour_findings: Vec<MisbehaviourFinding>,
    pub warnings: Vec<MisbehaviourFinding>,
    pub participant_names: Vec<String>,
    /// The lines that each node wrote to standard error, each with its time in nanoseconds since the start of the run.
    pub stderr_by_node: Vec<Vec<(u64, String)>>,
    /// The run's duration, in nanoseconds.
    pub duration_ns: u64,
    /// Why the run ended early, if it did.
    pub early_end_reason: Option<&'static str>,
}

pub(crate) struct EventLoop<'a> {
    config: &'a RunConfig,
    started_at: Instant,
    /// The names of the nodes, services and clients, followed by the client that initialises the nodes.
    participant_names: Vec<String>,
    participant_by_name: BTreeMap<String, ParticipantIndex>,
    nodes: Vec<NodeState>,
    built_in_services: [MaelstromService; 4],
    clients: Vec<ClientState>,
    network: Network,
    scheduled_actions: BinaryHeap<Reverse<(u64, ScheduledAction)>>,
    phase: RunPhase,
    /// Since when the next request has been waiting for an idle client, in nanoseconds since the start of the run. It is the time
    /// at which the request was due, or `None` if no request is waiting.
    all_clients_busy_since: Option<u64>,
    /// The total time for which all clients were busy while a request was due, in nanoseconds.
    delay_from_busy_clients_ns: u64,
    /// The number of operations that clients started while the workload was running, excluding final reads. It is used to compute
    /// the achieved request rate.
    started_operation_count: u64,
    /// The fault that is in effect, or `None` between faults.
    active_fault: Option<ScheduledFault>,
    injected_faults: Vec<InjectedFault>,
    /// The faults that have not started yet.
    fault_schedule: Peekable<FaultSchedule<'a>>,
    rng: SplitMix64,
    /// For the election workload, the reported leader of each term.
    leader_by_term: LeaderByTerm,
    kafka_log_checker: KafkaLogChecker,
    /// The kinds of Kafka log anomaly that already have a finding, so that each kind is reported only once.
    reported_kafka_anomalies: BTreeSet<LogAnomaly>,
    kafka_generator: KafkaGenerator,
    history: HistoryRecorder,
    message_log: MessageLog,
    findings: FindingList,
    /// Warnings about unusual behaviour that does not fail the run.
    warnings: FindingList,
    /// Traced messages that have not been passed to the progress callback yet. Each holds whether it was sent (true) or received
    /// (false), its time in nanoseconds since the start of the run, and its JSON line.
    message_traces_to_flush: Vec<(bool, u64, String)>,
    /// The prefix shared by this run's cleanup tags. A cleanup tag is the value of an environment variable that a node's
    /// processes inherit, so that leftover ones can be found and killed.
    cleanup_tag_prefix: String,
    early_end_reason: Option<&'static str>,
    program_event_channel: (SyncSender<ProgramEvent>, Receiver<ProgramEvent>),
}

impl<'a> EventLoop<'a> {
    /// Starts the programs.
    ///
    /// # Errors
    /// If a program cannot be started.
    pub(crate) fn new(config: &'a RunConfig) -> std::io::Result<Self> {
        let built_in_services = MaelstromService::all_services();
        let mut participant_names = config.nodes.clone();
        participant_names.extend(built_in_services.iter().map(|service| service.name().to_owned()));
        // Every node gets final reads, if necessary from a client that does nothing else.
        let readers = if config.workload.has_final_reads() { config.nodes.len() as u32 } else { 0 };
        let clients = config.clients.max(readers);
        participant_names.extend((0..=clients).map(|client| format!("c{client}")));
        let participant_by_name = participant_names.iter().cloned().zip(0..).collect();
        let first_client = (config.nodes.len() + built_in_services.len()) as ParticipantIndex;
        let workers = (0..clients)
            .map(|index| {
                let name = &participant_names[(first_client + index) as usize];
                ClientState::new(
                    config,
                    index,
                    first_client + index,
                    ClientIdentity::new(name, index, clients),
                )
            })
            .collect();
        let mut hub = Self {
            config,
            started_at: Instant::now(),
            participant_names,
            participant_by_name,
            nodes: config.nodes.iter().map(|_| NodeState::default()).collect(),
            built_in_services,
            clients: workers,
            network: Network::new(config.latency, config.loss, config.seed ^ 1),
            scheduled_actions: BinaryHeap::new(),
            phase: RunPhase::SendingInit,
            all_clients_busy_since: None,
            delay_from_busy_clients_ns: 0,
            started_operation_count: 0,
            active_fault: None,
            injected_faults: Vec::new(),
            fault_schedule: FaultSchedule::new(config, 0).peekable(),
            rng: SplitMix64::new(config.seed),
            leader_by_term: LeaderByTerm::default(),
            kafka_log_checker: KafkaLogChecker::default(),
            reported_kafka_anomalies: BTreeSet::new(),
            kafka_generator: KafkaGenerator::with_one_long_log(config.asked),
            history: HistoryRecorder::new(config.workload),
            message_log: MessageLog::new(config.limits.messages),
            findings: FindingList::default(),
            warnings: FindingList::default(),
            message_traces_to_flush: Vec::new(),
            cleanup_tag_prefix: daemons::new_cleanup_tag_prefix(),
            early_end_reason: None,
            program_event_channel: mpsc::sync_channel(PROGRAM_EVENT_CHANNEL_CAPACITY),
        };
        for node in 0..hub.nodes.len() as ParticipantIndex {
            hub.start_node(node)?;
        }
        Ok(hub)
    }

    fn elapsed_ns(&self) -> u64 {
        u64::try_from(self.started_at.elapsed().as_nanos()).unwrap_or(u64::MAX)
    }

    fn schedule(&mut self, delay: Duration, action: ScheduledAction) {
        let at = self.elapsed_ns().saturating_add(u64::try_from(delay.as_nanos()).unwrap_or(u64::MAX));
        self.scheduled_actions.push(Reverse((at, action)));
    }

    /// Runs until the last phase ends or `interrupted` is set.
    pub(crate) fn run(
        mut self,
        interrupted: &AtomicBool,
        on_progress: &mut dyn FnMut(RunProgressEvent<'_>),
    ) -> RawRunResults {
        let (mut next_poll, mut last) = (0, self.elapsed_ns());
        while self.phase != RunPhase::Finished {
            let mut now = self.elapsed_ns();
            if now - last > PROCESS_SUSPENSION_THRESHOLD_NS {
                // This process was suspended, by Ctrl-Z or an overloaded machine. Do not count that time against the nodes.
                self.started_at += Duration::from_nanos(now - last);
                now = last;
            }
            last = now;
            if now >= next_poll {
                next_poll = now + PROCESS_POLL_INTERVAL_NS;
                self.detect_exited_programs(on_progress);
                if self.phase != RunPhase::Finished {
                    self.detect_failed_setup(on_progress);
                }
                on_progress(RunProgressEvent::Phase(self.phase_description(), Duration::from_nanos(now)));
                if interrupted.load(Ordering::Relaxed) {
                    self.end_run_early("it was interrupted");
                }
            }
            while let Some((message, fate)) = self.network.pop_due(now) {
                self.deliver_or_drop_due_message(now, message, fate);
            }
            // Deliver messages before firing timeouts.
            while let Some(Reverse((at, action))) =
                self.scheduled_actions.peek().copied().filter(|Reverse((at, _))| *at <= now)
            {
                self.scheduled_actions.pop();
                self.on_scheduled_action(at, action);
            }
            self.flush_traced_messages(on_progress);
            let next = self
                .scheduled_actions
                .peek()
                .map(|Reverse((at, _))| *at)
                .into_iter()
                .chain(self.network.next_arrival_time());
            let wait = next.min().unwrap_or(next_poll).min(next_poll).saturating_sub(self.elapsed_ns());
            let first = self.program_event_channel.1.recv_timeout(Duration::from_nanos(wait));
            let more = || self.program_event_channel.1.try_recv().ok();
            let events: Vec<ProgramEvent> =
                first.into_iter().chain(std::iter::from_fn(more).take(PROGRAM_EVENT_BATCH_SIZE)).collect();
            events.into_iter().for_each(|event| self.on_program_event(event, on_progress));
        }
        self.shut_down(on_progress)
    }

    fn flush_traced_messages(&mut self, on_progress: &mut dyn FnMut(RunProgressEvent<'_>)) {
        for (sent, at, line) in self.message_traces_to_flush.drain(..) {
            on_progress(RunProgressEvent::Message { sent, at: Duration::from_nanos(at), line: &line });
        }
    }

    /// Kills all programs, drains their standard error and returns the results.
    fn shut_down(mut self, on_progress: &mut dyn FnMut(RunProgressEvent<'_>)) -> RawRunResults {
        self.flush_traced_messages(on_progress);
        let duration_ns = self.elapsed_ns();
        self.warn_of_hung_nodes();
        self.nodes.iter_mut().for_each(|node| drop(node.program.take()));
        let left = daemons::kill_tagged_processes(&self.cleanup_tag_prefix);
        if left > 0 {
            let sentence = format!(
                "the programs left {} running in the background, which Potholes killed",
                if left == 1 { "1 process".to_owned() } else { format!("{left} processes") }
            );
            self.record_warning("left", None, sentence, None);
        }
        let end = self.elapsed_ns() + STDERR_DRAIN_TIMEOUT_NS;
        while let Ok(event) = self.program_event_channel.1.recv_timeout(Duration::from_millis(20)) {
            if let ProgramOutput::StderrLine(line) = event.output {
                self.on_stderr_line(event.node, line, on_progress);
            }
            if self.elapsed_ns() > end {
                break;
            }
        }
        self.warn_of_truncated_stderr();
        self.warn_of_low_request_rate();
        if let Some(sentence) = self.message_log.describe_unlogged_messages() {
            self.record_warning("log", None, sentence, None);
        }
        RawRunResults {
            faults: self.injected_faults,
            history: self.history,
            message_log: self.message_log,
            misbehaviour_findings: self.findings.0,
            warnings: self.warnings.0,
            participant_names: self.participant_names,
            stderr_by_node: self.nodes.into_iter().map(|node| node.stderr.into_lines()).collect(),
            duration_ns,
            early_end_reason: self.early_end_reason,
        }
    }

    fn phase_description(&self) -> &'static str {
        match self.phase {
            RunPhase::SendingInit | RunPhase::SendingTopology => "starting",
            RunPhase::RunningWorkload => "running",
            RunPhase::AwaitingConvergence => "waiting for the nodes to settle",
            RunPhase::FinalReads | RunPhase::Finished => "performing the final reads",
        }
    }

    /// Stops the run without going through its remaining phases. `reason` appears in the report after "the run ended early: ".
    fn end_run_early(&mut self, reason: &'static str) {
        self.early_end_reason = Some(reason);
        self.phase = RunPhase::Finished;
    }

    /// Records misbehaviour that fails the run. `kind` is its category, `sentence` says what `node` did, and `quoted_output`
    /// is the program output to quote.
    fn record_finding(
        &mut self,
        kind: &'static str,
        node: Option<ParticipantIndex>,
        sentence: String,
        quoted_output: Option<String>,
    ) {
        let finding = self.new_misbehaviour_finding(kind, node, sentence, quoted_output);
        self.findings.add(finding);
    }

    /// Records unusual behaviour that does not fail the run. `kind` is its category, `sentence` says what `node` did, and
    /// `quoted_output` is the program output to quote.
    fn record_warning(
        &mut self,
        kind: &'static str,
        node: Option<ParticipantIndex>,
        sentence: String,
        quoted_output: Option<String>,
    ) {
        let finding = self.new_misbehaviour_finding(kind, node, sentence, quoted_output);
        self.warnings.add(finding);
    }

    fn new_misbehaviour_finding(
        &self,
        kind: &'static str,
        node: Option<ParticipantIndex>,
        sentence: String,
        quoted_output: Option<String>,
    ) -> MisbehaviourFinding {
        let node = node.map(|node| self.participant_names[node as usize].clone());
        MisbehaviourFinding {
            kind,
            node,
            at: self.elapsed_ns() as f64 / 1e9,
            sentence,
            line: quoted_output,
            times: 1,
        }
    }

    fn on_program_event(&mut self, event: ProgramEvent, on_progress: &mut dyn FnMut(RunProgressEvent<'_>)) {
        let ProgramEvent { node, incarnation, output } = event;
        if let ProgramOutput::StderrLine(line) = output {
            return self.on_stderr_line(node, line, on_progress);
        }
        if self.nodes[node as usize].incarnation != incarnation {
            // The event is from an incarnation that has been killed.
            return;
        }
        if matches!(output, ProgramOutput::StdoutLine(_)) {
            self.nodes[node as usize].first_message_without_newline = None;
        }
        match output {
            ProgramOutput::MessageWithoutNewline(text) => {
                self.nodes[node as usize].first_message_without_newline = Some(text)
            }
            ProgramOutput::StdoutLine(Ok(StdoutMessage { from, to, body })) => {
                let now = self.elapsed_ns();
                let writer = &mut self.nodes[node as usize];
                (writer.last_sent_at, writer.timed_out_request_count) = (now, 0);
                if let Some(program) = &mut writer.program {
                    program.release_messages_awaiting_init();
                }
                match (self.participant_by_name.get(&from), self.participant_by_name.get(&to)) {
                    (Some(from), Some(to)) => {
                        let (from, to) = (*from, *to);
                        self.nodes[node as usize].sent_message_count += 1;
                        self.send_message(from, to, body);
                    }
                    _ => {
                        let because =
                            "sent a message whose “src” or “dest” is not a known node, client or service"
                                .to_owned();
                        self.record_finding(
                            "noise",
                            Some(node),
                            because,
                            Some(format!("{from} to {to}: {}", truncated_body(&body))),
                        );
                        if self.phase == RunPhase::SendingInit && body["type"] == "init_ok" {
                            self.end_run_early("a node failed to start");
                        }
                    }
                }
            }
            ProgramOutput::StdoutLine(Err(invalid)) => {
                self.record_finding("noise", Some(node), invalid.reason, Some(invalid.line))
            }
            // The next poll detects the exit.
            ProgramOutput::StdoutClosed | ProgramOutput::StderrLine(_) => {}
        }
    }

    fn on_scheduled_action(&mut self, scheduled_at: u64, action: ScheduledAction) {
        match action {
            ScheduledAction::SendRequest => self.send_next_request(scheduled_at),
            ScheduledAction::RetryFinalReadOfClient(worker) => self.send_final_read(worker),
            ScheduledAction::RequestTimeout(worker, message) => self.on_request_timeout(worker, message),
            ScheduledAction::InjectOrHealFault => self.inject_or_heal_fault(),
            ScheduledAction::NextPhase => self.enter_next_phase(),
            ScheduledAction::RestartClient => self.restart_random_client(),
        }
    }

    fn enter_next_phase(&mut self) {
        match self.phase {
            RunPhase::SendingInit if self.config.workload == Workload::Broadcast => {
                self.phase = RunPhase::SendingTopology;
                (0..self.nodes.len() as ParticipantIndex).for_each(|node| self.send_topology(node));
            }
            RunPhase::SendingInit | RunPhase::SendingTopology => {
                self.phase = RunPhase::RunningWorkload;
                self.fault_schedule = FaultSchedule::new(self.config, self.elapsed_ns()).peekable();
                self.inject_or_heal_fault();
                if self.config.rate > 0.0 {
                    self.schedule(Duration::ZERO, ScheduledAction::SendRequest);
                }
                if self.config.workload == Workload::Kafka {
                    self.schedule_client_restart();
                }
                self.schedule(self.config.time, ScheduledAction::NextPhase);
            }
            RunPhase::RunningWorkload => {
                self.heal_fault();
                self.end_all_clients_busy_period();
                self.phase = RunPhase::AwaitingConvergence;
                // Without last reads there is nothing to settle, but open requests may still be answered.
                let reads = self.config.workload.has_final_reads();
                self.schedule(
                    if reads { self.config.rest } else { self.config.client_timeout() },
                    ScheduledAction::NextPhase,
                );
                self.end_run_if_clients_finished();
            }
            RunPhase::AwaitingConvergence => {
                self.phase = RunPhase::FinalReads;
                self.schedule(self.config.client_timeout() * 2, ScheduledAction::NextPhase);
                (0..self.clients.len()).for_each(|worker| self.send_final_read(worker));
                self.end_run_if_clients_finished();
            }
            RunPhase::FinalReads | RunPhase::Finished => self.phase = RunPhase::Finished,
        }
    }
}
