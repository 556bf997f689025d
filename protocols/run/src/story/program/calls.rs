//! Records every call of a handler before the harm: what it was given, which lines ran, and what it changed and sent.

use super::super::failure::Failure;
use super::super::replay::Replay;
use super::super::reruns::Meter;
use super::super::steps::Narrator;
use super::changes::{Change, State, changes, items};
use super::source::Source;
use serde_json::Value as Json;
use sim::ids::{ActorId, EventId, MessageId};
use sim::ordered::{SortedMap, SortedSet};
use sim::rules::ProgramTest;
use sim::timeline_data::MessageArrow;
use sim::trace::{EventKind, EventRecord};
use std::collections::VecDeque;
use std::sync::Arc;

/// The state is followed through at most this many events before the harm.
const MAX_FOLLOWED_EVENTS: u64 = 6_000;
/// The states of the oldest calls are forgotten once those of all calls have this many bytes of JSON.
const MAX_STATE_BYTES: usize = 4_000_000;
/// Reading this many bytes of state counts as one event.
const STATE_BYTES_PER_EVENT: usize = 100;
/// The name of the fact that records a line of a program's log.
pub(super) const LOG_FACT: &str = "says";

pub(super) struct Message {
    pub arrow: MessageArrow,
    /// It is null if the message is too long.
    pub body: Json,
    /// For one of a call's `sends`, the line that sends it, if the source is known.
    pub line: Option<u32>,
}

impl Message {
    /// Whether it is a successful response with no fields of its own.
    pub fn is_plain_ack(&self) -> bool {
        self.body.as_object().is_some_and(|it| it.len() <= 2 && it.contains_key("in_reply_to"))
            && self.body["type"] != "error"
    }
}

pub(super) enum Input {
    Start,
    Restart,
    Message(Message),
    Timer,
    /// A handler continues after a sleep.
    Alarm,
    /// A handler catches the timeout of a request, which is this one of those that its cause has sent.
    Timeout(usize),
    /// A handler continues after a flush.
    Synced,
}

/// One call of a handler. A service, such as lin-kv, has calls too, and its state has an entry for each key.
pub(super) struct Call {
    pub event: EventId,
    pub node: ActorId,
    pub input: Input,
    /// The index of the call that sent its message or that it continues.
    pub cause: Option<usize>,
    /// The index of the first call in that chain, which usually handles a client's request.
    pub root: usize,
    pub lines: Vec<u32>,
    pub tests: Vec<ProgramTest>,
    pub changes: Vec<Change>,
    pub sends: Vec<Message>,
    /// The first line that it logs.
    pub log: Option<String>,
    /// The node's state afterwards.
    pub state: Arc<State>,
}

impl Call {
    pub fn message(&self) -> Option<&Message> {
        if let Input::Message(message) = &self.input { Some(message) } else { None }
    }

    /// Whether it continues a handler that had been waiting.
    pub fn is_resumed(&self) -> bool {
        matches!(self.input, Input::Alarm | Input::Timeout(_) | Input::Synced)
            || self.message().is_some_and(|it| !it.arrow.asks)
    }

    /// The tests in `line` whose values say more than their outcome. A comparison of two names does not, and neither does a value that is merely true.
    pub fn telling_tests(&self, line: u32) -> impl Iterator<Item = &ProgramTest> {
        self.tests.iter().filter(move |test| {
            test.line == line
                && match &test.right {
                    Some(("==" | "!=", _)) => !test.is_of_text,
                    Some(_) => true,
                    None => !test.holds,
                }
        })
    }

    /// Whether `line` only tests the type of the call's message.
    pub fn dispatches(&self, line: u32) -> bool {
        let kind = self.message().map(|it| it.body["type"].to_string());
        let mut tests = self.tests.iter().filter(|it| it.line == line).peekable();
        tests.peek().is_some() && tests.all(|it| kind.as_ref() == Some(&it.left))
    }

    /// The message of this call that `receiver` handles.
    pub fn sent_to(&self, receiver: &Self) -> Option<&Message> {
        let arrow = receiver.message()?.arrow;
        self.sends.iter().find(|it| it.arrow == arrow)
    }

    /// Whether `json` contains a client's request to which this call responds.
    pub fn answers(&self, json: &Json) -> bool {
        let is_answered =
            |it: &Message| json["src"] == it.arrow.to.to_string() && json["msg_id"] == it.body["in_reply_to"];
        self.response().is_some_and(is_answered) || items(json).iter().any(|it| self.answers(it))
    }

    pub fn response(&self) -> Option<&Message> {
        self.sends.iter().find(|it| it.arrow.to.is_client() && !it.arrow.asks)
    }
}

/// The calls of a run, in order.
#[derive(Default)]
pub(super) struct Calls {
    pub all: Vec<Call>,
    /// The index of the call that sent each message.
    pub senders: SortedMap<MessageId, usize>,
    /// For each node, the call and the line that sent each message that is waiting for the disk.
    held: SortedMap<ActorId, VecDeque<(usize, Option<u32>)>>,
    /// The requests that have neither a response nor a timeout yet, each as the index of a call and of one of its messages.
    unanswered: Vec<(usize, usize)>,
}

impl Calls {
    pub async fn record(narrator: &Narrator<'_>, source: &Source<'_>, meter: &Meter) -> Self {
        let Failure { run, trace, harm, .. } = narrator.failure;
        let (mut calls, mut replay) = (Self::default(), Replay::new(run, meter));
        let mut states = SortedMap::<ActorId, (String, Arc<State>)>::new();
        // An external program may report its first state some time after it has started.
        let mut silent = SortedSet::new();
        let (mut sizes, mut bytes) = (VecDeque::new(), 0);
        for event in (harm.event.0.saturating_sub(MAX_FOLLOWED_EVENTS)..=harm.event.0).map(EventId) {
            let Some(mut call) = trace.event(event).and_then(|it| calls.begin(narrator, source, event, it))
            else {
                continue;
            };
            replay.skip_to(EventId(event.0 + 1)).await;
            let known = states.get(&call.node);
            let text =
                replay.simulation.program_state(call.node).or_else(|| service_state(narrator, &call, known));
            call.state = known.map(|(_, state)| state.clone()).unwrap_or_default();
            if text.as_deref() == Some("{}") && run.has_external_program() {
                silent.insert(call.node);
            } else if let Some(text) = text {
                meter.charge_for_reading((text.len() / STATE_BYTES_PER_EVENT).max(1) as u64).await;
                if silent.contains(&call.node) && known.is_some() {
                    call.input = Input::Restart;
                }
                silent.remove(&call.node);
                if known.is_none_or(|(old, _)| *old != text) {
                    let state = Arc::new(serde_json::from_str(&text).unwrap_or_default());
                    if known.is_some() || call.node.is_client() {
                        call.changes = changes(&[], &call.state, &state);
                    }
                    bytes += text.len();
                    sizes.push_back((calls.all.len(), text.len()));
                    call.state = Arc::clone(&state);
                    states.insert(call.node, (text, state));
                }
            }
            // An external program does not wait for a flush. Only its output does.
            if let (Input::Synced, Some(cause), true) = (&call.input, call.cause, run.has_external_program())
            {
                let cause = &mut calls.all[cause];
                cause.changes.append(&mut call.changes);
                (cause.state, cause.log) = (call.state.clone(), cause.log.take().or(call.log.take()));
            }
            calls.finish(narrator, call);
            while let Some((index, size)) = sizes.pop_front_if(|_| bytes > MAX_STATE_BYTES) {
                bytes -= size;
                let stale = calls.all[index].state.clone();
                calls.all[index..]
                    .iter_mut()
                    .filter(|it| Arc::ptr_eq(&it.state, &stale))
                    .for_each(|it| it.state = Arc::default());
            }
        }
        calls
    }

    /// The index of the call in `event`, or of the one that began a flush if the end of that flush runs no code.
    pub fn at(&self, event: EventId) -> Option<usize> {
        let index = self.all.binary_search_by_key(&event, |call| call.event).ok()?;
        let Call { input, lines, changes, cause, .. } = &self.all[index];
        cause
            .filter(|_| matches!(input, Input::Synced) && lines.is_empty() && changes.is_empty())
            .or(Some(index))
    }

    /// Describes the input of `event`, if a node or a service handles it.
    fn begin(
        &self,
        narrator: &Narrator<'_>,
        source: &Source<'_>,
        event: EventId,
        record: EventRecord,
    ) -> Option<Call> {
        let (node, failure) = (record.actor?, narrator.failure);
        let firings = narrator.evidence.rules_in(event).iter();
        let tests = firings.clone().flat_map(|it| &it.tests).cloned().collect();
        let lines =
            SortedSet::from_iter(firings.flat_map(|it| it.executed_program_line_numbers.iter().copied()));
        let is_in_timer = |line: &u32| source.function_of(*line).is_some_and(|(_, name)| name == "timer");
        let (input, cause) = match (record.kind, failure.delivered(event)) {
            (_, Some((id, arrow))) if node.is_node() || arrow.asks => {
                (Input::Message(message(narrator, id, arrow)), self.senders.get(&id).copied())
            }
            _ if !node.is_node() => return None,
            (EventKind::ActorStarted, _) => {
                (if record.at.0 > 0 { Input::Restart } else { Input::Start }, None)
            }
            (EventKind::Timer(_), _) if lines.is_empty() || lines.iter().any(is_in_timer) => {
                (Input::Timer, None)
            }
            (EventKind::Timer(_), _) => self.find_wait(node, &lines, source),
            (EventKind::DiskSynced, _) => (Input::Synced, self.at(record.trigger)),
            _ => return None,
        };
        let mut facts = failure.trace.facts.iter_for_event(event);
        Some(Call {
            event,
            node,
            input,
            cause,
            root: cause.map_or(self.all.len(), |cause| self.all[cause].root),
            lines: lines.into_iter().collect(),
            tests,
            changes: Vec::new(),
            sends: Vec::new(),
            log: facts.find(|it| it.name == LOG_FACT).and_then(|it| Some(it.values.first()?.to_string())),
            state: Arc::default(),
        })
    }

    /// Finds what a handler of `node` was waiting for when it woke up and ran `lines`, and the call in which it began to wait.
    fn find_wait(
        &self,
        node: ActorId,
        lines: &SortedSet<u32>,
        source: &Source<'_>,
    ) -> (Input, Option<usize>) {
        let waits_here = |call: &Call| {
            call.node == node
                && call.lines.iter().any(|it| lines.contains(it) && source.line(*it).contains("await "))
        };
        let has_caught = lines.iter().any(|it| source.line(*it).starts_with("except"));
        match self.unanswered.iter().find(|(call, _)| has_caught && waits_here(&self.all[*call])) {
            Some(&(call, request)) => (Input::Timeout(request), Some(call)),
            None => (Input::Alarm, self.all.iter().rposition(waits_here)),
        }
    }

    /// Adds `call`, and credits the messages that leave in its event to the calls that sent them.
    fn finish(&mut self, narrator: &Narrator<'_>, call: Call) {
        let (index, event, failure) = (self.all.len(), call.event, narrator.failure);
        let held = self.held.entry(call.node).or_default();
        held.retain(|_| !matches!(call.input, Input::Restart));
        let sends = narrator.evidence.rules_in(event).iter().filter(|it| it.rule_id == "send");
        held.extend(sends.map(|it| (index, it.executed_program_line_numbers.first().copied())));
        self.unanswered.retain(|&(asker, request)| match &call.input {
            _ if self.all[asker].node != call.node => true,
            Input::Message(it) => it.body["in_reply_to"] != self.all[asker].sends[request].body["msg_id"],
            Input::Timeout(which) => (call.cause, *which) != (Some(asker), request),
            other => !matches!(other, Input::Restart),
        });
        self.all.push(call);
        let mut previous: Option<(MessageArrow, (usize, Option<u32>))> = None;
        let count = failure.sent_in(event).count();
        for (done, (id, arrow)) in failure.sent_in(event).enumerate() {
            let sent = message(narrator, id, arrow);
            // The network may have duplicated the previous message, but a node may also send the same one twice.
            let is_copy = |(other, (sender, line)): &(MessageArrow, (usize, _))| {
                other.to == arrow.to
                    && self.all[*sender].sends.last().is_some_and(|it| it.body == sent.body)
                    && (count - done > held.len()
                        || held.front().is_some_and(|next| next.1 != *line) && failure.has_duplicates())
            };
            let (sender, line) =
                previous.filter(is_copy).map(|it| it.1).or_else(|| held.pop_front()).unwrap_or((index, None));
            self.senders.insert(id, sender);
            self.unanswered.extend(sent.body.get("msg_id").map(|_| (sender, self.all[sender].sends.len())));
            self.all[sender].sends.push(Message { line, ..sent });
            previous = Some((arrow, (sender, line)));
        }
    }
}

fn message(narrator: &Narrator<'_>, id: MessageId, arrow: MessageArrow) -> Message {
    let body = narrator.evidence.message(id).and_then(super::body_of).unwrap_or_default();
    Message { arrow, body, line: None }
}

/// The state of a key-value service after `call`, if that stores a value.
fn service_state(
    narrator: &Narrator<'_>,
    call: &Call,
    known: Option<&(String, Arc<State>)>,
) -> Option<String> {
    let (request, (id, arrow)) = (&call.message()?.body, narrator.failure.sent_in(call.event).next()?);
    let value = request
        .get("to")
        .or(request.get("value"))
        .filter(|_| message(narrator, id, arrow).body["type"] != "error")?;
    let mut state = known.map(|(_, state)| State::clone(state)).unwrap_or_default();
    state.insert(request["key"].to_string().trim_matches('"').to_owned(), value.clone());
    Some(Json::Object(state).to_string())
}
