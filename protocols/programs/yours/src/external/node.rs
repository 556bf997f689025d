//! The actor that runs an external program. It translates events into lines of Maelstrom's protocol, and the program's output
//! into messages, timers and disk writes.

use super::ExternalProgram;
use super::connections::{Arrival, Connections};
use super::history::ProcessHistory;
use super::process::ProcessInput;
use super::report::{Report, Reported};
use crate::actors::budgets::RunBudgets;
use crate::actors::message::Message;
use crate::settings::WorkloadKind;
use crate::{Context, Event, Fact, Timer, WriteRecord};
use serde_json::{Map, Value as Json, json};
use sim::prelude::*;
use text::shorten;

/// A message's fields, as JSON.
type MessageBody = Map<String, Json>;

/// The timer that wakes the external program when it has asked to sleep. If several sleeps are in progress, it fires when the
/// first one ends.
const ALARM_TIMER: Timer = Timer::Timer(0);
/// How long a program has to answer `init` and `topology`. It is the same as in Maelstrom.
const SETUP_TIMEOUT: Span = Span::secs(10);
/// The longest sleep that a program can schedule. Longer sleeps are capped at this, which still outlasts any run.
const MAX_PROGRAM_SLEEP: Span = Span::secs(100_000);
/// The client ID that appears as the sender of `init` and `topology`, Maelstrom's two setup requests.
const SETUP_CLIENT_NAME: &str = "c0";
/// The address to which a program sends `save` and `load` requests. It is also the disk key under which the saved data is stored.
pub(super) const DISK_SERVICE_NAME: &str = "disk";
/// The maximum number of `save` requests, with which a program writes to its node's disk, that may be waiting for the disk to
/// sync.
const MAX_UNSYNCED_SAVE_REQUESTS: usize = 1_000;
/// The wall-clock time at which every run starts: 1 January 2025, in nanoseconds since the Unix epoch.
const RUN_START_UNIX_NS: u64 = 1_735_689_600_000_000_000;
/// The CPU cost reported for one step of an external process, as the number of events that a built-in lab handles in about the
/// same real time.
const PROCESS_STEP_COST_IN_EVENTS: u64 = 40;
/// The maximum number of message types per process that get their own label on the timeline. It is limited because the labels'
/// memory is never freed.
const MAX_MESSAGE_KINDS: usize = 24;
/// The length at which a line of standard error is cut, unless it is a report.
const MAX_LOG_LINE_CHARS: usize = 1_000;

/// Why a node cannot continue.
enum NodeHaltReason {
    /// The program crashed or misbehaved. Holds the explanation to show to the user.
    Failure(String),
    /// The program is not available to run, and no recording holds its output for this step. Holds the reason.
    OutputUnavailable(&'static str),
}

impl From<String> for NodeHaltReason {
    fn from(sentence: String) -> Self {
        Self::Failure(sentence)
    }
}

/// A request that the program must answer before it serves clients. The discriminant is the request's `msg_id`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum SetupRequest {
    Init = 1,
    Topology = 2,
}

impl SetupRequest {
    fn message_type(self) -> &'static str {
        match self {
            Self::Init => "init",
            Self::Topology => "topology",
        }
    }
}

#[derive(Clone, Debug)]
pub(crate) struct ExternalNode {
    program: Arc<ExternalProgram>,
    history: ProcessHistory,
    pending_setup: Option<SetupRequest>,
    /// The time on the monotonic clock by which setup must be complete.
    setup_deadline_ns: u64,
    /// Whether the program has sent a message to anyone but its disk. That shows that it has read `init`, the request that tells
    /// it its node ID.
    has_sent_message: bool,
    /// The lines queued for the program's standard input, all of which are delivered during the current event.
    queued_stdin_lines: VecDeque<String>,
    /// Messages from other nodes, held back until the program's first message shows that it has read `init`, which tells it its
    /// node ID.
    deferred_peer_messages: Vec<String>,
    /// Client requests, held until setup is complete.
    deferred_client_requests: Vec<String>,
    /// The replies to the program's `save` requests that are held back until the data is durable, oldest first. Each holds the
    /// disk sync that it waits for and the `save_ok` message to write to the program's standard input.
    replies_awaiting_disk_sync: VecDeque<(SyncId, String)>,
    message_kinds: Vec<&'static str>,
    connections: Connections,
    pub reported: Reported,
    /// Whether the program has stopped after reporting a violation. The node then ignores events instead of crashing, so that the
    /// state which broke the rule stays in view.
    is_frozen: bool,
}

impl ExternalNode {
    /// Starts a process of the external program, and sends it Maelstrom's `init` request with its node ID and the IDs of all
    /// nodes.
    pub fn start(program: Arc<ExternalProgram>, context: &mut Context<'_>) -> Self {
        let mut node = Self {
            program,
            history: ProcessHistory::new(context.new_rng().random_u64()),
            pending_setup: None,
            setup_deadline_ns: context.monotonic_time().0.saturating_add(SETUP_TIMEOUT.0),
            has_sent_message: false,
            queued_stdin_lines: VecDeque::new(),
            deferred_peer_messages: Vec::new(),
            deferred_client_requests: Vec::new(),
            replies_awaiting_disk_sync: VecDeque::new(),
            message_kinds: Vec::new(),
            connections: Connections::default(),
            reported: Reported::default(),
            is_frozen: false,
        };
        context.rule("start", || "starts its program and sends it “init”".to_owned());
        let (me, nodes) = (node.program_visible_id(context.me(), context), node.node_names(context));
        let init = json!({"type": "init", "node_id": me, "node_ids": nodes});
        node.send_setup_request(SetupRequest::Init, init, context);
        node.run_pending_steps(false, context);
        node
    }

    pub fn handle(&mut self, event: Event, context: &mut Context<'_>) {
        if self.is_frozen {
            return;
        }
        let is_alarm = matches!(event, Event::Timer(_));
        match event {
            Event::Message { from, message } => self.receive(from, &message, context),
            Event::Timer(_) => context.rule("timer", || "wakes its program from a sleep".to_owned()),
            Event::Synced(sync) => {
                let replies = &mut self.replies_awaiting_disk_sync;
                while let Some((_, line)) = replies.pop_front_if(|(id, _)| id.0 <= sync.0) {
                    self.queued_stdin_lines.push_back(line);
                }
            }
            Event::DiskFailed { full } => return sim::kit::abort_on_disk_failure(full, context),
            Event::LabCommand { .. } => {}
        }
        self.run_pending_steps(is_alarm, context);
    }

    /// The ID by which the program knows an actor.
    fn program_visible_id(&self, actor: ActorId, context: &Context<'_>) -> String {
        if self.program.description.has_zero_based_ids && actor == ActorId::node(context.node_count()) {
            return "n0".to_owned();
        }
        context.settings().service_name_of(actor).map_or_else(|| actor.to_string(), str::to_owned)
    }

    fn node_names(&self, context: &Context<'_>) -> Vec<String> {
        let first = u16::from(!self.program.description.has_zero_based_ids);
        (first..first + context.node_count()).map(|number| format!("n{number}")).collect()
    }

    fn actor_named(&self, name: &str, context: &Context<'_>) -> Option<ActorId> {
        let settings = context.settings();
        let actor = match name {
            "n0" => ActorId::node(context.node_count()),
            _ => settings.service_actor(name).or_else(|| name.parse().ok())?,
        };
        let count = if actor.is_node() { context.node_count() } else { settings.total_clients() };
        let exists = (1..=count).contains(&actor.number()) || settings.service_name_of(actor).is_some();
        (exists && self.program_visible_id(actor, context) == name).then_some(actor)
    }

    fn format_input_line(&self, sender: &str, body: &Json, context: &Context<'_>) -> String {
        let (sender, me) = (Json::from(sender), self.program_visible_id(context.me(), context));
        format!(r#"{{"id":{},"src":{sender},"dest":"{me}","body":{body}}}"#, self.history.step_count())
    }

    fn send_setup_request(&mut self, request: SetupRequest, mut body: Json, context: &Context<'_>) {
        body["msg_id"] = (request as u64).into();
        self.pending_setup = Some(request);
        self.queued_stdin_lines.push_back(self.format_input_line(SETUP_CLIENT_NAME, &body, context));
    }

    fn receive(&mut self, from: ActorId, message: &Message, context: &mut Context<'_>) {
        let sender = self.program_visible_id(message.forwarded_from.unwrap_or(from), context);
        let mut lines =
            vec![self.format_input_line(&sender, &Json::Object((*message.body).clone()), context)];
        match message.sequence.map(|sequence| self.connections.receive(from, sequence, context)) {
            Some(Arrival::Stale) => {
                let label = || message.long_label();
                return context.rule("message", || {
                    format!("discards “{}” from {from}, because its connection has ended", label())
                });
            }
            Some(Arrival::Reconnected) => {
                let peer = self.program_visible_id(from, context);
                lines.insert(0, self.format_input_line(&peer, &json!({"type": "reconnected"}), context));
            }
            Some(Arrival::InOrder) | None => {}
        }
        let is_request = context.settings().is_workload_client(from);
        context.rule(if is_request { "request" } else { "message" }, || {
            format!("gives its program “{}” from {from}", message.long_label())
        });
        if is_request && self.pending_setup.is_some() {
            self.deferred_client_requests.extend(lines);
        } else if from.is_node() && !self.has_sent_message {
            self.deferred_peer_messages.extend(lines);
        } else {
            self.queued_stdin_lines.extend(lines);
        }
    }

    /// Runs the program once for each queued input line. If `has_alarm_fired` is set, a sleep has ended, so it first runs the
    /// program once without input. If the program fails, only this node stops; if its output is unavailable, the whole run halts.
    fn run_pending_steps(&mut self, has_alarm_fired: bool, context: &mut Context<'_>) {
        context.simulate_processing_time(context.settings().processing_time);
        let mut outcome = if has_alarm_fired { self.run_program_step(None, context) } else { Ok(()) };
        while outcome.is_ok()
            && let Some(line) = self.queued_stdin_lines.pop_front()
        {
            outcome = self.run_program_step(Some(line), context);
        }
        match outcome {
            Ok(()) => {}
            Err(NodeHaltReason::Failure(_)) if self.reported.has_violation => {
                self.is_frozen = true;
                context.cancel_timer(ALARM_TIMER);
                context.report_fact(Fact::Logs { text: "(the program has stopped)".into(), line: 0 });
            }
            Err(NodeHaltReason::Failure(sentence)) => {
                let sentence = sentence.trim_end_matches('.');
                let location = self.panic_location().unwrap_or_default();
                context.rule("error", || format!("stops, because its program failed{location}"));
                // A story quotes this reason after "because".
                context.assert_or_abort(false, || {
                    sentence.strip_prefix("The ").map_or_else(|| sentence.to_owned(), |rest| format!("the {rest}"))
                });
                context.report_fact(Fact::Fails { line: 0, text: sentence.into() });
            }
            Err(NodeHaltReason::OutputUnavailable(reason)) => context.halt_run(&format!(
                "the program is needed to continue, because {reason}. Open the run with “potholes FILE --bin PROGRAM”"
            )),
        }
    }

    /// Where the program panicked in its latest step, as a phrase such as " at line 12 of raft.go".
    pub fn panic_location(&self) -> Option<String> {
        let output = &self.history.latest()?.output;
        let (file, line) = super::stack_trace::locate(&output.stderr, output.failure.as_ref()?)?;
        Some(format!(" at line {line} of {file}"))
    }

    fn run_program_step(
        &mut self,
        stdin_line: Option<String>,
        context: &mut Context<'_>,
    ) -> Result<(), NodeHaltReason> {
        context.report_real_cpu_cost(PROCESS_STEP_COST_IN_EVENTS);
        let now_ns = context.monotonic_time().0;
        let wall_ns = RUN_START_UNIX_NS.saturating_add_signed(context.wall_clock().signed_nanos() as i64);
        let input = ProcessInput { monotonic_ns: now_ns, wall_ns, stdin_line };
        let stepped = self.program.feed_input(context.me(), &self.history, input);
        self.history = stepped.map_err(NodeHaltReason::OutputUnavailable)?;
        let Some(output) = self.history.latest().map(|step| Arc::clone(&step.output)) else { return Ok(()) };
        let budgets = RunBudgets::new(context.settings());
        for line in &output.stderr {
            self.read_stderr_line(line, &budgets, context);
        }
        for stdin_line in output.stdout_lines.iter().filter(|stdin_line| !stdin_line.trim().is_empty()) {
            self.route_output_line(stdin_line, &budgets, context)?;
        }
        if let Some(sentence) = &output.failure {
            return Err(sentence.clone().into());
        }
        if let Some(request) = self.pending_setup.filter(|_| now_ns >= self.setup_deadline_ns) {
            let request = request.message_type();
            return Err(format!(
                "The program did not answer “{request}” within {SETUP_TIMEOUT}. Reply with “{request}_ok”, and flush standard output"
            )
            .into());
        }
        let until_deadline = self.pending_setup.map(|_| self.setup_deadline_ns - now_ns);
        match output.alarm_after_ns.into_iter().chain(until_deadline).min() {
            Some(ns) => context.set_timer(ALARM_TIMER, Span(ns.clamp(1, MAX_PROGRAM_SLEEP.0))),
            None => context.cancel_timer(ALARM_TIMER),
        }
        Ok(())
    }

    fn read_stderr_line(&mut self, line: &str, budgets: &RunBudgets, context: &mut Context<'_>) {
        let had_violation = self.reported.has_violation;
        let report = Report::parse(line).filter(|_| self.program.makes_reports());
        let text = match report {
            Some(report) => self.reported.read(report),
            None => Some(line.chars().take(MAX_LOG_LINE_CHARS).collect()),
        };
        // Verbose logging is no error in a real program, so lines beyond the budget are only dropped. The first violation never
        // is, because the monitor learns of it from the log.
        if let Some(text) = text
            && (budgets.charge_log_line(&text, context).is_ok()
                || self.reported.has_violation != had_violation)
        {
            context.record_output(0, || if report.is_some() { text.clone() } else { line.to_owned() });
            context.report_fact(Fact::Logs { text: text.into(), line: 0 });
        }
    }

    /// Parses one line of the program's standard output as a message, and handles it according to its destination. It may be a
    /// request to the node's disk, a reply to `init` or `topology`, or a message to send over the network. Fails if the message
    /// is invalid or exceeds a budget.
    fn route_output_line(
        &mut self,
        line: &str,
        budgets: &RunBudgets,
        context: &mut Context<'_>,
    ) -> Result<(), String> {
        let (source, destination, body) = parse_envelope(line).ok_or_else(|| {
            format!(
                "The program printed “{}”, which is not a JSON message with “src”, “dest” and “body”. Write logs to standard error",
                shorten::to_fit(line, 120)
            )
        })?;
        budgets.charge_message(line.len() as u64, context)?;
        if destination == DISK_SERVICE_NAME {
            return self.serve_disk_request(body, context);
        }
        self.has_sent_message = true;
        self.queued_stdin_lines.extend(self.deferred_peer_messages.drain(..));
        if destination == SETUP_CLIENT_NAME {
            return self.handle_setup_reply(&body, context);
        }
        let to = self.actor_named(&destination, context).ok_or_else(|| {
            let advice = match destination.as_str() {
                "n0" => "If it expects IDs from n0, add --zero-based-ids",
                _ => "Use the IDs in “init”",
            };
            let name = shorten::to_fit(&destination, 40);
            format!("The program sent a message to “{name}”, which does not exist. {advice}")
        })?;
        let kind = self.intern_message_kind(&body);
        // Maelstrom lets a node forward a request under its original sender, who then gets the reply directly.
        let forwarded_from = self.actor_named(&source, context).filter(|sender| *sender != context.me());
        let mut message = Message::new(kind, body).mark_sent_by_external_program(forwarded_from);
        message.sequence = self.connections.send(to, context);
        if context.settings().is_workload_client(to) {
            budgets.charge_reply(message.heap_bytes().into(), context)?;
        }
        context.rule("send", || format!("sends “{}” to {to}", message.long_label()));
        context.send(to, message);
        Ok(())
    }

    /// Returns the `type` field of `body`, such as `AppendEntries`, as a `'static` string that names the message on the timeline
    /// and in commands. Returns `None` if the type is not a short identifier, or if the process has already used
    /// [`MAX_MESSAGE_KINDS`] other types.
    fn intern_message_kind(&mut self, body: &MessageBody) -> Option<&'static str> {
        // The type of an RPC may be qualified, as in `Raft.AppendEntries`.
        let word = body.get("type")?.as_str()?.rsplit('.').next()?;
        if let Some(known) = self.message_kinds.iter().find(|known| **known == word) {
            return Some(known);
        }
        let is_plain = word.len() <= 24
            && word.starts_with(|c: char| c.is_ascii_alphabetic())
            && word.chars().all(|c| c.is_ascii_alphanumeric() || c == '_' || c == '-');
        let kind = (is_plain && self.message_kinds.len() < MAX_MESSAGE_KINDS)
            .then(|| crate::languages::program::intern_static(word))?;
        self.message_kinds.push(kind);
        Some(kind)
    }

    fn handle_setup_reply(&mut self, body: &MessageBody, context: &Context<'_>) -> Result<(), String> {
        let in_reply_to = body.get("in_reply_to").and_then(Json::as_u64);
        let Some(request) = self.pending_setup.take_if(|request| in_reply_to == Some(*request as u64)) else {
            return Ok(());
        };
        let name = request.message_type();
        if body.get("type").and_then(Json::as_str) != Some(&format!("{name}_ok")) {
            let reply = shorten::to_fit(&Json::Object(body.clone()).to_string(), 160);
            return Err(format!("The program answered “{name}” with {reply} instead of “{name}_ok”"));
        }
        if request == SetupRequest::Init && context.settings().workload == WorkloadKind::Broadcast {
            let body = self.program.description.topology.topology_message_body(&self.node_names(context));
            self.send_setup_request(SetupRequest::Topology, body, context);
        } else {
            self.queued_stdin_lines.extend(self.deferred_client_requests.drain(..));
        }
        Ok(())
    }

    fn serve_disk_request(
        &mut self,
        mut request: MessageBody,
        context: &mut Context<'_>,
    ) -> Result<(), String> {
        let id = request.remove("msg_id");
        match request.get("type").and_then(Json::as_str) {
            Some("load") => {
                let stored = context.disk_contents().get_str(DISK_SERVICE_NAME);
                let data = stored.and_then(|text| serde_json::from_str::<Json>(text).ok());
                let reply = json!({"type": "load_ok", "in_reply_to": id, "data": data});
                self.queued_stdin_lines.push_back(self.format_input_line(DISK_SERVICE_NAME, &reply, context));
            }
            Some("save") if self.replies_awaiting_disk_sync.len() >= MAX_UNSYNCED_SAVE_REQUESTS => {
                return Err(format!(
                    "More than {MAX_UNSYNCED_SAVE_REQUESTS} saves are waiting for the disk. Wait for “save_ok”"
                ));
            }
            Some("save") => {
                let data = request.remove("data").unwrap_or_default();
                context.rule("flush", || "starts to sync its program's data to disk".to_owned());
                context.write(WriteRecord::replace_with_text(DISK_SERVICE_NAME, &data.to_string()));
                let reply = json!({"type": "save_ok", "in_reply_to": id});
                let reply = self.format_input_line(DISK_SERVICE_NAME, &reply, context);
                self.replies_awaiting_disk_sync.push_back((context.sync(), reply));
            }
            _ => return Err("The program sent “disk” a request that is neither “save” nor “load”".to_owned()),
        }
        Ok(())
    }
}

/// Splits a message into its source, destination and body.
fn parse_envelope(line: &str) -> Option<(String, String, MessageBody)> {
    let Json::Object(mut envelope) = serde_json::from_str(line).ok()? else { return None };
    match (envelope.remove("src")?, envelope.remove("dest")?, envelope.remove("body")?) {
        (Json::String(from), Json::String(to), Json::Object(body)) => Some((from, to, body)),
        _ => None,
    }
}
