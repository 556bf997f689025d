//! Records every call of a handler before the harm: what it was given, which lines ran, and what it changed and sent.

use super::super::failure::Failure;
use super::super::replay::Replay;
use super::super::reruns::Meter;
use super::super::steps::Narrator;
use super::changes::{Change, compare, contents, field, parse_json};
use crate::debug::{Recording, Root, Tree, read};
use crate::run::Run;
use sim::collections::ordered::{SortedMap, SortedSet};
use sim::ids::{ActorId, EventId, MessageId};
use sim::lab::Simulation;
use sim::trace::timeline_data::MessageArrow;
use sim::trace::{EventKind, EventRecord, Trace};
use std::collections::VecDeque;

/// The state is followed through at most this many events before the harm.
const MAX_FOLLOWED_EVENTS: u64 = 6_000;
/// Reading and comparing a state takes about as long as this many events.
const STATE_COST: u64 = 4;
/// The followed events get at most this many checkpoints, and so do the earlier ones.
const MAX_CHECKPOINTS: u64 = 100;
const MIN_CHECKPOINT_INTERVAL: u64 = 8;
/// The name of the fact that records a line of a program's log.
pub(super) const LOG_FACT: &str = "logs";

pub(super) struct Message {
    pub id: MessageId,
    pub arrow: MessageArrow,
    /// It is null if the message is too long.
    pub body: Tree,
}

impl Message {
    pub fn new(narrator: &Narrator<'_>, (id, arrow): (MessageId, MessageArrow)) -> Self {
        let body = narrator.evidence.message(id).and_then(|it| parse_json(it.body.as_deref()?));
        Self { id, arrow, body: body.unwrap_or(Tree::Null) }
    }

    /// Whether it is a successful response with no fields of its own.
    pub fn is_plain_ack(&self) -> bool {
        field(&self.body, "in_reply_to").is_some() && contents(&self.body).next().is_none()
    }

    pub fn expects_response(&self) -> bool {
        self.arrow.is_request && field(&self.body, "msg_id").is_some()
    }

    pub fn answers(&self, request: &Self) -> bool {
        field(&self.body, "in_reply_to").is_some_and(|id| field(&request.body, "msg_id") == Some(id))
            && self.arrow.to == request.arrow.from
    }
}

pub(super) enum Input {
    Start,
    Restart,
    Message(Message),
    /// A timer fires, or a handler continues after a sleep or a timeout.
    Timer,
    /// A handler continues after a flush.
    Synced,
}

/// One call of a handler. A service, such as lin-kv, has calls too, and its state has an entry for each key.
pub(super) struct Call {
    pub event: EventId,
    pub node: ActorId,
    pub input: Input,
    /// The index of the call that sent its message or began its flush.
    pub cause: Option<usize>,
    /// The index of the first call in that chain, which usually handles a client's request.
    pub root: usize,
    pub lines: Vec<u32>,
    pub changes: Vec<Change>,
    /// Whether the states before and after it are both known. Otherwise `changes` is empty, whatever it changed.
    pub is_compared: bool,
    pub sends: Vec<Message>,
    /// The first line that it logs.
    pub log: Option<String>,
}

impl Call {
    pub fn message(&self) -> Option<&Message> {
        if let Input::Message(message) = &self.input { Some(message) } else { None }
    }

    pub fn changes_same_field_as(&self, other: &Self) -> bool {
        self.changes.iter().any(|own| other.changes.iter().any(|it| it.field() == own.field()))
    }

    pub fn sender(&self) -> Option<ActorId> {
        Some(self.message()?.arrow.from)
    }
}

/// The failing run, as the debugger's queries need it.
pub(super) struct Checkpoints<'a> {
    failure: &'a Failure,
    /// In order. The first is the start of the run.
    simulations: Vec<Box<dyn Simulation>>,
}

impl Recording for Checkpoints<'_> {
    fn run(&self) -> &Run {
        &self.failure.run
    }

    fn trace(&self) -> &Trace {
        &self.failure.trace
    }

    fn checkpoint_before(&self, event: EventId) -> &dyn Simulation {
        &*self.simulations[self.simulations.partition_point(|it| it.events() <= event).saturating_sub(1)]
    }
}

impl Checkpoints<'_> {
    /// Advances `replay` to `event`, and saves a checkpoint whenever `interval` events have passed since the last one.
    async fn advance(&mut self, replay: &mut Replay<'_>, event: EventId, interval: u64) {
        while let Some(due) = self.simulations.last().map(|it| it.events().0.saturating_add(interval))
            && due < event.0
        {
            replay.skip_to(EventId(due)).await;
            if replay.simulation.events().0 < due {
                break;
            }
            self.simulations.push(replay.simulation.fork());
        }
        replay.skip_to(event).await;
    }
}

/// The calls of a run, in order.
#[derive(Default)]
pub(super) struct Calls {
    pub all: Vec<Call>,
    /// The index of the call that sent each message.
    pub senders: SortedMap<MessageId, usize>,
    /// The state of each node and service after its last call, if it exposes one.
    pub states: SortedMap<ActorId, Tree>,
    /// For each node, the call and the line that sent each message that is waiting for the disk.
    held: SortedMap<ActorId, VecDeque<(usize, Option<u32>)>>,
}

impl Calls {
    /// Replays the failure once. It saves checkpoints only if `needs_checkpoints` is set.
    pub async fn record<'a>(
        narrator: &Narrator<'a>,
        meter: &Meter,
        needs_checkpoints: bool,
    ) -> (Self, Checkpoints<'a>) {
        let failure @ Failure { run, trace, harm, .. } = narrator.failure;
        let (mut calls, mut replay) = (Self::default(), Replay::new(run, meter));
        let simulations = Vec::from_iter(needs_checkpoints.then(|| replay.simulation.fork()));
        let mut checkpoints = Checkpoints { failure, simulations };
        let interval = |events: u64| (events / MAX_CHECKPOINTS).max(MIN_CHECKPOINT_INTERVAL);
        let first = harm.event.0.saturating_sub(MAX_FOLLOWED_EVENTS);
        checkpoints.advance(&mut replay, EventId(first), interval(first)).await;
        // An external program may report its first state some time after it has started.
        let mut silent = SortedSet::new();
        for event in (first..=harm.event.0).map(EventId) {
            let Some(mut call) = trace.event(event).and_then(|it| calls.begin(narrator, event, it)) else {
                continue;
            };
            checkpoints.advance(&mut replay, EventId(event.0 + 1), interval(harm.event.0 - first)).await;
            meter.charge_for_reading(STATE_COST).await;
            let known = calls.states.get(&call.node);
            let is_external = run.has_external_program() && call.node.is_node();
            match read(&*replay.simulation, Root::State(call.node), &[], known) {
                Some(state) if is_external && state.parts().next().is_none() => _ = silent.insert(call.node),
                Some(state) => {
                    if silent.remove(&call.node) && known.is_some() {
                        call.input = Input::Restart;
                    }
                    let empty = Tree::Map(Default::default());
                    if let Some(known) = known.or((call.node.is_client() && first == 0).then_some(&empty)) {
                        compare(&mut Vec::new(), Some(known), Some(&state), &mut call.changes);
                        call.is_compared = true;
                    }
                    calls.states.insert(call.node, state);
                }
                None => {}
            }
            // An external program does not wait for a flush. Only its output does.
            if let Some(cause) = call.cause.filter(|_| is_external && matches!(call.input, Input::Synced)) {
                let cause = &mut calls.all[cause];
                cause.changes.append(&mut call.changes);
                cause.log = cause.log.take().or(call.log.take());
            }
            calls.finish(narrator, call);
        }
        (calls, checkpoints)
    }

    /// The index of the call in `event`, or of the one that began a flush if the end of that flush runs no code.
    pub fn at(&self, event: EventId) -> Option<usize> {
        let index = self.all.binary_search_by_key(&event, |call| call.event).ok()?;
        let Call { input, lines, changes, cause, .. } = &self.all[index];
        let is_idle_flush = matches!(input, Input::Synced) && lines.is_empty() && changes.is_empty();
        cause.filter(|_| is_idle_flush).or(Some(index))
    }

    /// The index of the last call before the one at `end` that meets a condition.
    pub fn last_before(&self, end: usize, is_wanted: &dyn Fn(&Call) -> bool) -> Option<usize> {
        self.all[..end.min(self.all.len())].iter().rposition(is_wanted)
    }

    pub fn last(&self, is_wanted: &dyn Fn(&Call) -> bool) -> Option<usize> {
        self.all.iter().rposition(is_wanted)
    }

    /// Describes the input of `event`, if a node or a service handles it.
    fn begin(&self, narrator: &Narrator<'_>, event: EventId, record: EventRecord) -> Option<Call> {
        let (node, failure) = (record.actor?, narrator.failure);
        let (input, cause) = match (record.kind, failure.trace.delivered(event)) {
            (_, Some((id, arrow))) if node.is_node() || arrow.is_request => {
                (Input::Message(Message::new(narrator, (id, arrow))), self.senders.get(&id).copied())
            }
            _ if !node.is_node() => return None,
            (EventKind::ActorStarted, _) if record.at.0 > 0 => (Input::Restart, None),
            (EventKind::ActorStarted, _) => (Input::Start, None),
            (EventKind::Timer(_), _) => (Input::Timer, None),
            (EventKind::DiskSynced, _) => (Input::Synced, self.at(record.trigger)),
            _ => return None,
        };
        let lines = narrator.evidence.rules_in(event).iter().flat_map(|it| &it.executed_program_line_numbers);
        let mut facts = failure.trace.facts.iter_for_event(event);
        Some(Call {
            event,
            node,
            input,
            cause,
            root: cause.map_or(self.all.len(), |cause| self.all[cause].root),
            lines: SortedSet::from_iter(lines.copied()).into_iter().collect(),
            changes: Vec::new(),
            is_compared: false,
            sends: Vec::new(),
            log: facts.find(|it| it.name == LOG_FACT).and_then(|it| Some(it.values.first()?.to_string())),
        })
    }

    /// Adds `call`, and credits the messages that leave in its event to the calls that sent them.
    fn finish(&mut self, narrator: &Narrator<'_>, call: Call) {
        let (index, event, failure) = (self.all.len(), call.event, narrator.failure);
        let held = self.held.entry(call.node).or_default();
        held.retain(|_| !matches!(call.input, Input::Restart));
        let sends = narrator.evidence.rules_in(event).iter().filter(|it| it.rule_id == "send");
        held.extend(sends.map(|it| (index, it.executed_program_line_numbers.first().copied())));
        self.all.push(call);
        let mut previous: Option<(MessageArrow, (usize, Option<u32>))> = None;
        let count = failure.trace.sent_in(event).count();
        for (done, (id, arrow)) in failure.trace.sent_in(event).enumerate() {
            let sent = Message::new(narrator, (id, arrow));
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
            self.all[sender].sends.push(sent);
            previous = Some((arrow, (sender, line)));
        }
    }
}
