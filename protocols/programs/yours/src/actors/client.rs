//! The lab's clients. They send each of the workload's requests to a single node, and never retry.

use super::fact::{Fact, SharedRequest};
use super::message::Message;
use super::node::INTERPRETER_STEPS_PER_COST_UNIT;
use crate::algorithms::client::Generator;
use crate::algorithms::errors::{WorkloadError, describe_response};
use crate::algorithms::history::ADMIN_KEY;
use crate::checks::maelstrom::{self, TimedClient};
use crate::languages::value_conversion::summarize_json_for_trace;
use crate::settings::Settings;
use crate::{Context, Timer, UserProgramProtocol};
use serde_json::Value as Json;
use sim::client::{ClientTimers, RequestPacing, excerpt};
use sim::debug::{Container, TreeWriter};
use sim::prelude::*;
use workload::{RequestOutcome, Workload, WorkloadOptions, WorkloadRequest};

/// Roughly how many values all clients together write before they switch to only reading, in the workloads that limit writes.
/// This keeps lists readable and cheap to copy.
const APPROX_MAX_WRITES_PER_RUN: u64 = 600;

/// The requests that a user can send manually. The workload determines which of them apply.
pub(crate) const USER_COMMANDS: &[CommandSpec] = &[
    CommandSpec::request(
        "broadcast",
        "broadcast c1 7",
        "The client asks its node to broadcast a value to all nodes.",
    ),
    CommandSpec::request(
        "add",
        "add c1 5",
        "The client adds an element to the set, or an amount to the counter.",
    ),
    CommandSpec::request(
        "read",
        "read c1 [KEY]",
        "The client reads the whole set or counter, or the value of one key.",
    ),
    CommandSpec::request("write", "write c1 KEY VALUE", "The client writes a value to a key."),
    CommandSpec::request(
        "cas",
        "cas c1 KEY FROM TO",
        "The client sets the key to TO, but only if its current value is FROM (compare-and-set).",
    ),
    CommandSpec::request(
        "echo",
        "echo c1 WORDS",
        "The client sends some text and expects the same text in the response.",
    ),
    CommandSpec::request("generate", "generate c1", "The client requests a globally unique ID."),
    CommandSpec::request("acquire", "acquire c1", "The client requests the lock."),
    CommandSpec::request("release", "release c1", "The client releases the lock."),
    CommandSpec::request("leader", "leader c1", "The client asks which node is the leader."),
    CommandSpec::request(
        "send",
        "send c1 LOG MESSAGE",
        "The client appends a message to a log and gets back the message's offset.",
    ),
    CommandSpec::request(
        "poll",
        "poll c1 LOG OFFSET",
        "The client fetches a log's messages, starting at the given offset.",
    ),
    CommandSpec::request(
        "txn",
        "txn c1 append KEY VALUE r KEY",
        "The client runs a transaction. Each operation is “r KEY” (read), “w KEY VALUE” (write) or “append KEY \
         VALUE”.",
    ),
];

/// A request that a client is to send.
#[derive(Clone, Debug, Serialize)]
pub enum PlannedRequest {
    /// A request that the workload generated, as opposed to one that the user entered.
    Own(SharedRequest),
    /// A request that the user typed, as a command name (`verb`) and its arguments (`words`).
    Words { verb: &'static str, words: Arc<[Arc<str>]> },
}

impl PlannedRequest {
    /// The request as a user would write it, such as `put milk 3`.
    pub(crate) fn label(&self) -> String {
        match self {
            Self::Own(request) => displayed_label(&request_label(request), request),
            Self::Words { verb, words } => format!("{verb} {}", words.join(" ")).trim_end().to_owned(),
        }
    }
}

/// A client's workload generator and its pending request.
#[derive(Clone, Debug, Serialize)]
pub struct WorkloadClient {
    generator: workload::WorkloadClient,
    /// The request that the client has sent and is still waiting on, if any.
    pending_request: Option<SharedRequest>,
    /// The [`request_label`] of the latest request.
    #[serde(skip)]
    label: Arc<str>,
    /// The latest request as it was planned and as it was sent, for the debugger.
    #[serde(skip)]
    latest: Option<(PlannedRequest, SharedRequest, ActorId)>,
    /// Whether the client has just committed offsets, and should now list them.
    must_list_commits: bool,
    /// The latest response that this client received. The monitor reads it here, because the events that the client reports
    /// ([`Fact`]) do not carry the whole body.
    #[serde(skip)]
    pub(crate) last_reply: Option<ReceivedReply>,
    /// Replaces `generator` in a test like Maelstrom's.
    #[serde(skip)]
    timed: Option<Box<TimedClient>>,
    /// Replaces `generator` in a textbook algorithm's lab.
    #[serde(skip)]
    scripted: Generator,
}

/// A reply as its client received it.
#[derive(Clone, Debug)]
pub(crate) struct ReceivedReply {
    pub body: Arc<serde_json::Map<String, Json>>,
    /// Whether it is an error, such as a timeout or a crash, that leaves open whether the request took effect.
    pub is_indefinite: bool,
}

impl WorkloadClient {
    pub fn start(context: &Context<'_>) -> Self {
        let settings = context.settings();
        let (workload, index) = (settings.workload.workload(), context.me().number() - 1);
        let generator =
            workload::WorkloadClient::new(workload, index, settings.clients).with_mix(settings.request_mix);
        Self {
            generator,
            pending_request: None,
            label: Arc::default(),
            latest: None,
            must_list_commits: false,
            last_reply: None,
            timed: TimedClient::start(context),
            scripted: Generator::default(),
        }
    }

    /// Asks a textbook algorithm's workload for the next request.
    fn choose_scripted(
        &mut self,
        context: &mut Context<'_>,
    ) -> Result<Option<PlannedRequest>, WorkloadError> {
        let moment = (context.monotonic_time(), context.new_rng());
        let (settings, response) =
            (context.event_settings(), self.last_reply.as_ref().map(|reply| &*reply.body));
        let Some(algorithm) = settings.algorithm() else { return Ok(None) };
        let (words, steps) =
            self.scripted.next_words((settings, algorithm), context.me(), response, moment)?;
        context.report_real_cpu_cost(steps / INTERPRETER_STEPS_PER_COST_UNIT);
        if let [verb, words @ ..] = &words[..] {
            return Self::read_under(settings, verb, words).map(Some).map_err(WorkloadError::of_class);
        }
        context.set_timer(Timer::Think, context.settings().think_time.max(Span::millis(10)));
        Ok(None)
    }

    /// Starts an operation if the lab is a textbook algorithm's. Its label has the words that would repeat it.
    fn begin_scripted(
        &mut self,
        planned: &PlannedRequest,
        context: &mut Context<'_>,
    ) -> Option<(OperationId, ActorId)> {
        let (algorithm, PlannedRequest::Words { verb, words }) = (context.settings().algorithm()?, planned)
        else {
            return None;
        };
        let parsed = algorithm.parse_request(verb, words).ok()?;
        let (node, request) = (parsed.target.unwrap_or(algorithm.contact(context.me())), parsed.request);
        let input: Vec<Value> = request.input.iter().map(json_to_value).collect();
        let key = if parsed.is_admin { ADMIN_KEY } else { request.key.as_str() };
        let id = context.invoke_operation(request.function, key, input, planned.label());
        self.scripted.last_request = Some((request.body.clone(), node));
        self.label = request_label(&request).into();
        self.pending_request = Some(Arc::new(request));
        Some((id, node))
    }
}

/// Describes a client to the debugger: its latest request, the bodies of that request and its response, and its queue.
pub(crate) fn write_state(client: &Client<WorkloadClient>, writer: &mut TreeWriter<'_>) {
    let WorkloadClient { latest, pending_request, last_reply, .. } = &client.memory;
    writer.open(Container::Record("Client"));
    if let Some((planned, request, node)) = latest {
        if writer.field("request") {
            writer.symbol(&planned.label());
        }
        if writer.field("to") {
            writer.symbol(&node.to_string());
        }
        if writer.field("body") {
            writer.serialize(&request.body);
        }
        if writer.field("response") {
            match last_reply {
                _ if client.outstanding_request().is_some() => writer.symbol("waiting"),
                Some(reply) if pending_request.is_none() => writer.serialize(&*reply.body),
                _ => writer.symbol("timed out"),
            }
        }
    }

    if writer.field("queued") {
        writer.open(Container::List);
        for request in client.queued_requests() {
            if writer.item() {
                writer.symbol(&request.label());
            }
        }
        writer.close();
    }
    writer.close();
}

/// The node to which `client` sends its requests. Clients are spread across the nodes.
pub(crate) fn node_of(client: ActorId, node_count: u16) -> ActorId {
    ActorId::node((client.number() - 1) % node_count.max(1) + 1)
}

/// The `type` of a request's message, which is the name that the program sees.
pub(crate) fn request_type(request: &WorkloadRequest) -> &str {
    request.body["type"].as_str().unwrap_or(request.function)
}

/// A short label for a request, such as `write 1 2` or `send 0 7`.
pub(crate) fn request_label(request: &WorkloadRequest) -> String {
    let mut label = String::with_capacity(32) + request.function;
    let mut add = |word: &str| label.extend([" ", word]);
    if !request.key.is_empty() {
        add(&request.key);
    }
    match (request.function, request.input.as_slice()) {
        // The history records these requests as steps. Skip each step's first element, which names the operation.
        ("send" | "poll", [Json::Array(steps)]) => {
            let parts = steps.iter().filter_map(Json::as_array).flatten().skip(1);
            parts.for_each(|part| add(&summarize_json_for_trace(part)));
        }
        ("assign" | "commit_offsets", _) => {}
        // A read has no value yet, so only its key is shown.
        ("txn", steps) => add(&format_txn(steps)),
        (_, input) => input.iter().for_each(|value| add(&summarize_json_for_trace(value))),
    }
    label
}

/// The wording that users see for `label`, which the trace records for `request`. The trace calls a broadcast an addition.
pub(crate) fn displayed_label(label: &str, request: &WorkloadRequest) -> String {
    match (request.function, request_type(request), &request.input[..]) {
        ("add", "broadcast", [message]) => format!("broadcast {}", summarize_json_for_trace(message)),
        ("assign", request_type, _) => request_type.to_owned(),
        _ => label.to_owned(),
    }
}

/// Formats the steps of a transaction, as in `append 1 7, r 2, r 1 [7]`.
fn format_txn(steps: &[Json]) -> String {
    let mut text = String::with_capacity(16 * steps.len());
    for (index, step) in steps.iter().enumerate() {
        text += if index > 0 { ", " } else { "" };
        for (index, part) in step.as_array().into_iter().flatten().filter(|part| !part.is_null()).enumerate()
        {
            text += if index > 0 { " " } else { "" };
            text += &summarize_json_for_trace(part);
        }
    }
    text
}

/// Returns a short label for a successful response, such as `ok`, the value read (`7`), or the offset that a Kafka `send`
/// received (`at 3`).
fn response_label(request: &WorkloadRequest, output: &[Json]) -> String {
    match (request.function, output.first()) {
        ("assign", _) | (_, None) => "ok".to_owned(),
        ("send", Some(step)) => format!("at {}", step[0][2][0]),
        ("poll", Some(step)) => {
            let logs = step[0][1].as_object().into_iter().flatten();
            let count: usize = logs.filter_map(|(_, log)| log.as_array()).map(Vec::len).sum();
            pluralize(count as u64, "message")
        }
        ("txn", _) => format_txn(output),
        (_, Some(value)) => summarize_json_for_trace(value),
    }
}

/// Describes a successful response that the history's form of `output` would obscure. `is_standard` is whether the request
/// belongs to one of Maelstrom's workloads.
fn describe_result(function: &str, output: &[Json], is_standard: bool) -> Option<String> {
    let result = output.first()?;
    match function {
        "send" if is_standard => Some(format!("offset {}", result[0][2][0])),
        "poll" if is_standard => Some(describe_polled_messages(&result[0][1])),
        "txn" => None,
        _ => is_altered_in_history(result).then(|| result.to_string()),
    }
}

/// Lists the first few messages in `logs`, which maps each log to its `[offset, message]` pairs.
fn describe_polled_messages(logs: &Json) -> String {
    const MAX_LISTED: usize = 5;
    let mut messages = logs.as_object().into_iter().flatten().flat_map(|(log, entries)| {
        entries.as_array().into_iter().flatten().map(move |entry| (log, &entry[0], &entry[1]))
    });
    let describe = |(log, offset, message)| format!("{message} (log {log}, offset {offset})");
    let listed = Vec::from_iter(messages.by_ref().take(MAX_LISTED).map(describe));
    match messages.count() {
        _ if listed.is_empty() => "no messages".to_owned(),
        0 => listed.join(", "),
        more => format!("{} and {more} more", listed.join(", ")),
    }
}

/// Whether [`json_to_value`] turns a part of `json` into something that reads differently, such as `true` into 1.
fn is_altered_in_history(json: &Json) -> bool {
    match json {
        Json::Null | Json::String(_) => false,
        Json::Number(number) => !number.is_i64(),
        Json::Array(list) => list.iter().any(is_altered_in_history),
        Json::Bool(_) | Json::Object(_) => true,
    }
}

fn json_to_value(json: &Json) -> Value {
    let pair = |(key, item): (&String, _)| Value::List([key.as_str().into(), json_to_value(item)].into());
    match json {
        Json::Null => Value::Nil,
        Json::Bool(flag) => Value::Int((*flag).into()),
        Json::Number(number) => {
            number.as_i64().map_or_else(|| Value::Text(number.to_string().into()), Value::Int)
        }
        Json::String(text) => Value::Text(text.as_str().into()),
        Json::Array(list) => Value::List(list.iter().map(json_to_value).collect()),
        Json::Object(map) => Value::List(map.iter().map(pair).collect()),
    }
}

impl Requests for WorkloadClient {
    type Protocol = UserProgramProtocol;
    type Request = PlannedRequest;

    const TIMERS: ClientTimers<Timer> =
        ClientTimers { think: Timer::Think, retry: Timer::Retry, give_up: Timer::GiveUp };

    fn pace(settings: &Settings) -> RequestPacing {
        // A timed client sets its own timer.
        let think = if maelstrom::is_selected(settings) { Span::ZERO } else { settings.think_time };
        RequestPacing { think: settings.load.then_some(think), give_up: settings.timeout }
    }

    fn read(verb: &str, words: &[Arc<str>]) -> Result<PlannedRequest, String> {
        let known = USER_COMMANDS.iter().find(|known| known.name == verb);
        let known =
            known.ok_or_else(|| format!("“{}” is not a client request in this lab", excerpt(verb)))?;
        if let Some(long) = words.iter().find(|word| word.len() > 200) {
            return Err(format!("“{}…” is too long. An argument can be at most 200 bytes", excerpt(long)));
        }
        let counts = match verb {
            "generate" | "acquire" | "release" | "leader" => 0..=0,
            "read" => 0..=1,
            "write" | "send" => 2..=2,
            "cas" => 3..=3,
            "echo" => 1..=20,
            "poll" | "txn" => 2..=20,
            _ => 1..=1,
        };
        if counts.contains(&words.len()) {
            Ok(PlannedRequest::Words { verb: known.name, words: words.into() })
        } else {
            Err(format!("wrong number of arguments. The command has the form “{}”", known.usage))
        }
    }

    fn read_under(settings: &Settings, verb: &str, words: &[Arc<str>]) -> Result<PlannedRequest, String> {
        let Some(algorithm) = settings.algorithm() else { return Self::read(verb, words) };
        Ok(PlannedRequest::Words { verb: algorithm.parse_request(verb, words)?.verb, words: words.into() })
    }

    fn choose(client: &mut Client<Self>, context: &mut Context<'_>) -> Option<PlannedRequest> {
        if let Some(configured) = context.event_settings().algorithm() {
            return client.memory.choose_scripted(context).unwrap_or_else(|error| {
                let response = client
                    .memory
                    .last_reply
                    .as_ref()
                    .map(|reply| describe_response(context.me(), &reply.body));
                context.halt_for(configured.algorithm.lab_error("Client", &error, response));
                None
            });
        }
        if let Some(timed) = &mut client.memory.timed {
            return timed.next_request(context).map(|request| PlannedRequest::Own(Arc::new(request)));
        }
        let (settings, generator) = (context.settings(), &mut client.memory.generator);
        if context.me().number() > settings.clients {
            return generator.next_read_only_request().map(|read| PlannedRequest::Own(Arc::new(read)));
        }
        if std::mem::take(&mut client.memory.must_list_commits) {
            let logs = (0..WorkloadOptions::default_for(Workload::Kafka).keys).map(|log| log.to_string());
            let logs: Vec<String> = logs.collect();
            let logs: Vec<&str> = logs.iter().map(String::as_str).collect();
            let list = WorkloadRequest::parse(Workload::Kafka, "list_committed_offsets", &logs).ok()?;
            return Some(PlannedRequest::Own(Arc::new(list)));
        }
        // Switch to reads after enough writes, so that lists stay readable and cheap to copy at every event.
        let is_enough =
            client.last_request_number() * u64::from(settings.clients) >= 2 * APPROX_MAX_WRITES_PER_RUN;
        // A course's command reaches that number within seconds, and only a set's replies keep growing.
        let is_limited = settings.program.external.is_none() || settings.workload.is_set_workload();
        let own = match settings.workload.read_only_command_words() {
            [verb, words @ ..] if is_enough && is_limited => {
                WorkloadRequest::parse(settings.workload.workload(), verb, words).ok()?
            }
            _ => client.memory.generator.next_request(&mut context.new_rng()),
        };
        Some(PlannedRequest::Own(Arc::new(own)))
    }

    /// Starts an operation, and returns its ID and the node to send it to.
    fn begin(&mut self, planned: &PlannedRequest, context: &mut Context<'_>) -> (OperationId, ActorId) {
        if let Some(begun) = self.begin_scripted(planned, context) {
            return begun;
        }
        let workload = context.settings().workload.workload();
        let question = match planned {
            PlannedRequest::Own(question) => Arc::clone(question),
            PlannedRequest::Words { verb, words } => {
                let given: Vec<&str> = words.iter().map(|word| &**word).collect();
                // Send a request even if the workload does not recognise it, because the program might.
                let unknown = |_| WorkloadRequest {
                    function: verb,
                    key: String::new(),
                    input: given.iter().map(|word| Json::from(*word)).collect(),
                    body: serde_json::json!({ "type": verb, "words": given }),
                };
                Arc::new(WorkloadRequest::parse(workload, verb, &given).unwrap_or_else(unknown))
            }
        };
        // An exported history needs a poll's offsets to tell a seek from a consumer that goes backwards.
        let offsets = question.body.get("offsets").filter(|_| question.function == "poll");
        let input: Vec<Value> = question.input.iter().chain(offsets).map(json_to_value).collect();
        self.label = request_label(&question).into();
        let shown = displayed_label(&self.label, &question);
        let id = context.invoke_operation(question.function, &question.key, input, shown);
        self.must_list_commits = question.function == "commit_offsets" && context.settings().list_commits;
        self.pending_request = Some(question);
        (id, node_of(context.me(), context.node_count()))
    }

    fn send(
        &mut self,
        open: &mut OutstandingRequest<PlannedRequest>,
        _: bool,
        context: &mut Context<'_>,
    ) -> Option<Span> {
        let question = self.pending_request.clone()?;
        let message = Message::client_request(question.function, &question.body, open.number);
        self.latest = Some((open.request.clone(), Arc::clone(&question), open.node));
        context.report_fact(Fact::RequestSent { text: Arc::clone(&self.label), node: open.node, question });
        context.rule("client", || format!("sends its request {} to {}", open.number, open.node));
        context.send(open.node, message);
        None
    }

    fn gave_up(&mut self, _: &OutstandingRequest<PlannedRequest>, context: &mut Context<'_>) {
        self.last_reply = None;
        let Some(request) = &self.pending_request else { return };
        if let Some(timed) = &mut self.timed {
            timed.complete(request, &request.timeout_outcome());
        }
        context
            .report_fact(Fact::GaveUp { text: request_label(request).into(), question: Arc::clone(request) });
    }

    fn on_message(client: &mut Client<Self>, node: ActorId, message: Message, context: &mut Context<'_>) {
        let Some(number) = message.in_reply_to() else { return };
        let Some(open) = client.take_request_for_response(number, context) else { return };
        let Some(question) = client.memory.pending_request.take() else { return };
        let algorithm = context.event_settings().algorithm();
        let scripted = algorithm.and_then(|it| it.interpret_response(question.function, &message.body));
        let body = Json::Object(Arc::unwrap_or_clone(message.body));
        let answer = match scripted {
            Some(outcome) => outcome,
            None => match &mut client.memory.timed {
                Some(timed) => timed.on_response(node, &question, &body, context),
                None => client.memory.generator.handle_response(&question, &body),
            },
        };
        let is_indefinite = matches!(answer, Ok(RequestOutcome::Unknown(..)));
        if let Json::Object(body) = body {
            client.memory.last_reply = Some(ReceivedReply { body: Arc::new(body), is_indefinite });
        }
        let (outcome, output) = match answer {
            Ok(RequestOutcome::Ok(output)) => {
                let (text, answer) =
                    (Arc::clone(&client.memory.label), response_label(&question, &output).into());
                let to_value = |result: &Json| match algorithm {
                    Some(it) if it.is_unwritten_list(question.function, result) => Value::Nil,
                    _ => json_to_value(result),
                };
                let values: Vec<Value> = output.iter().map(to_value).collect();
                if let Some(result) = describe_result(question.function, &output, algorithm.is_none()) {
                    context.describe_response(open.id, result);
                }
                context.report_fact(Fact::ResponseReceived {
                    text,
                    answer,
                    node,
                    question,
                    output: output.into(),
                });
                (OperationOutcome::Ok, values)
            }
            Ok(RequestOutcome::Failed(code, why)) => {
                let why = error_text(code, &why);
                context.describe_response(open.id, &why);
                // "The lock is taken" is a meaningful result. A failed compare-and-set does not reveal the value that it saw.
                let output = (question.function != "cas").then(|| Value::Text(Arc::clone(&why)));
                context.report_fact(Fact::Refused {
                    text: request_label(&question).into(),
                    why: why.clone(),
                    node,
                    question: Arc::clone(&question),
                });
                (OperationOutcome::Failed, output.into_iter().collect())
            }
            Ok(RequestOutcome::Unknown(code, why)) => {
                context.describe_response(open.id, error_text(code, &why));
                context.report_fact(Fact::Refused {
                    text: request_label(&question).into(),
                    why: error_text(code, &why),
                    node,
                    question: Arc::clone(&question),
                });
                (OperationOutcome::Unknown, Vec::new())
            }
            Err(why) => {
                context.describe_response(open.id, format_args!("invalid response: {why}"));
                context.report_fact(Fact::InvalidResponse {
                    text: request_label(&question).into(),
                    why: why.as_str().into(),
                    node,
                    question: Arc::clone(&question),
                });
                (OperationOutcome::Unknown, Vec::new())
            }
        };
        client.complete_request(open.id, outcome, output, node, context);
        if let Some(timed) = client.memory.timed.as_ref().filter(|_| context.settings().load) {
            timed.set_timer(context);
        }
    }
}

fn error_text(code: u32, message: &str) -> Arc<str> {
    if message.is_empty() { format!("error {code}").into() } else { message.into() }
}

/// Returns the command that a user could type to repeat `operation`, such as `broadcast c1 7`, or `None` if there is no such
/// command.
pub(crate) fn to_user_command(operation: &OperationRecord) -> Option<String> {
    let mut verb = USER_COMMANDS.iter().find(|verb| verb.name == operation.function)?.name;
    let mut words = Vec::from_iter(Some(operation.key.to_string()).filter(|key| !key.is_empty()));
    operation.input.iter().for_each(|value| push_command_arguments(value, &mut words));
    match verb {
        // A poll of many logs has more arguments than a command allows.
        "poll" => return None,
        // The history records a broadcast as an addition. Its label keeps the command's name.
        "add" if operation.label.starts_with("broadcast") => verb = "broadcast",
        "send" => drop(words.remove(0)),
        _ => {}
    }
    Some(format!("{verb} {} {}", operation.client, words.join(" ")).trim_end().to_owned())
}

/// Appends `value` to `words` as command arguments. Lists are flattened, and `Nil`, which stands for the unknown result of a
/// read, is skipped.
fn push_command_arguments(value: &Value, words: &mut Vec<String>) {
    match value {
        Value::List(items) => items.iter().for_each(|item| push_command_arguments(item, words)),
        Value::Nil => {}
        value => words.push(value.to_string()),
    }
}
