//! The client workload: reading, writing, deleting, and writing back the union of siblings. A request that is not pinned to a
//! node is retried on another node after a timeout.
//!
//! A client keeps a causal context for each key: the versions that it has read or written, which its next put replaces (§4.4). A
//! put from a client that has read nothing replaces nothing, and becomes a sibling of the existing versions.
//!
//! A retry reuses its request ID, so the node that coordinated the request recognises it. Another node does not, but the client
//! assigns the write's ID, and two versions with the same ID are one version. The paper has no way to tell a retried put from a
//! new one.

use super::display::narrate;
use super::message::{self, KeyOperation};
use super::node::ring_from_members;
use super::ring::key_ring_position;
use super::settings::Workload;
use super::{ClientResponse, Context, Dot, Fact, Key, Message, ResponseVersionInfo, Timer, VectorClock};
use super::{ConflictResolution, DynamoLab, MembershipView, QuorumGuarantees, Settings};
use crate::arguments::{parse_key_value, require_non_empty, split_off_target_node};
use sim::client::{UniqueValueGenerator, next_node, random_actor_among};
use sim::prelude::*;

pub use super::store::DEFAULT_KEY;

pub(super) use sim::client::key_value_operation_to_command as to_user_command;

/// The maximum number of items that a client keeps when it merges siblings into one value, so that repeated merging cannot grow a
/// value forever.
const MAX_ITEMS_IN_MERGED_VALUE: usize = 8;

type Pending = OutstandingRequest<ClientRequest>;

/// An operation that a command or the workload asks a client to perform.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct ClientRequest {
    pub key: Key,
    /// The operation to perform on the key.
    pub what: ClientOperation,
    /// If set, the request goes to this node and no other.
    pub only: Option<ActorId>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub enum ClientOperation {
    /// Reads the key. With `merge`, the client then writes back the union of any siblings.
    Get { merge: bool },
    /// Writes a value or, given `None`, deletes the key.
    Put(Option<Arc<str>>),
}

impl ClientRequest {
    /// Returns whether the request is a read, and the value that it writes (`None` for a read or a deletion).
    fn read_flag_and_value(&self) -> (bool, Option<&Arc<str>>) {
        match &self.what {
            ClientOperation::Get { .. } => (true, None),
            ClientOperation::Put(value) => (false, value.as_ref()),
        }
    }

    pub fn label(&self) -> String {
        let (reads, value) = self.read_flag_and_value();
        message::request_label(&self.key, reads, value)
    }
}

/// The values that a client's next write to a key will replace. They are recorded with the write in the operation history,
/// because consistency checkers see only values, not version IDs.
#[derive(Clone, Debug, Default, Serialize)]
struct ValuesToOverwrite {
    /// The values that the latest read returned.
    last_read_values: Arc<[Arc<str>]>,
    /// The value of the client's latest acknowledged write to the key, and every value that it has tried to write since.
    own_written_values: Vec<Arc<str>>,
}

impl ValuesToOverwrite {
    fn record_write(&mut self, value: Option<&Arc<str>>) {
        if let Some(value) = value.filter(|value| !self.own_written_values.contains(value)) {
            self.own_written_values.push(Arc::clone(value));
        }
    }

    /// Records that the client's write of `value` was acknowledged (`None` for a deletion). That write replaced everything that
    /// the client had read or written, so only `value` is left to overwrite.
    fn on_write_acked(&mut self, value: Option<&Arc<str>>) {
        self.last_read_values = Arc::default();
        self.own_written_values.retain(|written| Some(written) == value);
    }

    fn to_history_values(&self) -> [Value; 2] {
        [&self.last_read_values[..], &self.own_written_values[..]]
            .map(|values| Value::List(values.iter().cloned().map(Value::Text).collect()))
    }
}

/// What a client remembers between requests, such as its causal context and write counter for each key.
#[derive(Clone, Debug, Default, Serialize)]
pub struct ClientState {
    /// The causal context of each key: the versions that the client has read or written.
    pub contexts: SortedMap<Key, VectorClock>,
    /// For each key, the values that the client's next write will replace.
    values_to_overwrite_per_key: SortedMap<Key, ValuesToOverwrite>,
    /// The number of write IDs that the client has assigned for each key.
    write_counter_by_key: SortedMap<Key, u64>,
    /// The IDs of the client's acknowledged writes.
    pub acknowledged: SortedMap<Key, VectorClock>,
    value_generator: UniqueValueGenerator,
}

impl ClientState {
    /// Assigns the ID of the next write to `key`. That write supersedes all the client's earlier writes, including abandoned ones
    /// whose outcome is unknown.
    fn assign_write_id(&mut self, key: &Key, me: ActorId) {
        let count = self.write_counter_by_key.entry(Arc::clone(key)).or_default();
        *count += 1;
        self.contexts.entry(Arc::clone(key)).or_default().fill_gaps_before(Dot { who: me, count: *count });
    }

    /// Adds an acknowledged write to the client's causal context.
    fn record_ack(&mut self, request: &ClientRequest, dot: Dot) {
        for clocks in [&mut self.contexts, &mut self.acknowledged] {
            clocks.entry(Arc::clone(&request.key)).or_default().insert(dot);
        }
        if let Some(known) = self.values_to_overwrite_per_key.get_mut(&request.key) {
            known.on_write_acked(request.read_flag_and_value().1);
        }
    }

    /// Adds the result of a read to the client's causal context.
    fn record_read(&mut self, key: &Key, values: &Arc<[Arc<str>]>, clock: &VectorClock) {
        self.contexts.entry(Arc::clone(key)).or_default().merge(clock);
        let known = self.values_to_overwrite_per_key.entry(Arc::clone(key)).or_default();
        known.last_read_values = Arc::clone(values);
    }

    /// Builds the operation to send. A write's ID and context stay the same across retries.
    fn build_operation(&self, me: ActorId, request: &ClientRequest) -> KeyOperation {
        let ClientOperation::Put(value) = &request.what else { return KeyOperation::Get };
        let count = self.write_counter_by_key.get(&request.key).copied().unwrap_or_default();
        let past = self.contexts.get(&request.key).cloned().unwrap_or_default();
        KeyOperation::Put { value: value.clone(), name: Dot { who: me, count }, past }
    }

    /// Returns a write's arguments for the operation history, starting with its `value` unless it is a deletion. If reads return
    /// siblings, the values that the write replaces follow, because it may replace only some of them. In that mode `value` is
    /// also remembered, for the client's next write to replace.
    fn record_write_arguments(
        &mut self,
        key: &Key,
        value: Option<&Arc<str>>,
        settings: &Settings,
    ) -> Vec<Value> {
        let mut input: Vec<Value> = value.cloned().map(Value::Text).into_iter().collect();
        if settings.conflicts == ConflictResolution::Siblings {
            let known = self.values_to_overwrite_per_key.entry(Arc::clone(key)).or_default();
            input.extend(known.to_history_values());
            known.record_write(value);
        }
        input
    }
}

impl Requests for ClientState {
    type Protocol = DynamoLab;
    type Request = ClientRequest;

    sim::default_pacing!(Timer, Settings, |settings| settings.load != Workload::Off);

    fn read(verb: &str, arguments: &[Arc<str>]) -> Result<ClientRequest, String> {
        parse_request(verb, arguments)
    }

    /// Picks a random request. A write is preceded by a read, as the interface intends (§4.4), so the put replaces what was read.
    /// Every value is unique, which makes histories easy to check.
    fn choose(client: &mut Client<Self>, context: &mut Context<'_>) -> Option<ClientRequest> {
        let mut draw = context.new_rng();
        let settings = context.settings();
        let (kind, key) = (draw.random_range(0..100), draw.random_range(0..u64::from(settings.keys)));
        let probes = settings.load == Workload::Probe;
        let key = if probes { staleness_probe_key(context.me()) } else { settings.workload_key(key).into() };
        let request = |operation| ClientRequest { key: Arc::clone(&key), what: operation, only: None };
        if !probes && kind < settings.reads_share {
            return Some(request(ClientOperation::Get { merge: settings.reconcile }));
        }
        let deletes = !probes && kind < settings.reads_share + settings.deletes_share;
        let next_value = || client.memory.value_generator.next_value(context.me(), settings.clients);
        let put = request(ClientOperation::Put((!deletes).then(next_value)));
        if probes {
            return Some(put);
        }
        client.push_request_to_front(put);
        Some(request(ClientOperation::Get { merge: false }))
    }

    fn begin(&mut self, request: &ClientRequest, context: &mut Context<'_>) -> (OperationId, ActorId) {
        let (key, (reads, value)) = (&request.key, request.read_flag_and_value());
        let (function, input) = if reads {
            ("get", Vec::new())
        } else {
            self.assign_write_id(key, context.me());
            let input = self.record_write_arguments(key, value, context.settings());
            (if value.is_some() { "put" } else { "delete" }, input)
        };
        let id = context.invoke_operation(function, key, input, request.label());
        (id, request.only.unwrap_or_else(|| pick_contact_node(key, context)))
    }

    /// Sends the pending request. A retry goes to the next node, unless the request is pinned to one.
    fn send(&mut self, pending: &mut Pending, is_retry: bool, context: &mut Context<'_>) -> Option<Span> {
        let request = &pending.request;
        let (key, text) = (Arc::clone(&request.key), request.label().into());
        if is_retry {
            if request.only.is_none() {
                pending.node = next_node(pending.node, context.settings().nodes);
            }
            context.report_fact(Fact::Retried { text, node: pending.node });
            context.rule("request", narrate::retries_request(pending.node));
        } else {
            let (key, (reads, value)) = (Arc::clone(&key), request.read_flag_and_value());
            context.report_fact(Fact::RequestSent {
                text,
                node: pending.node,
                key,
                reads,
                value: value.cloned(),
            });
        }
        let (number, ask) = (pending.number, self.build_operation(context.me(), request));
        context.send(pending.node, Message::Request(message::KeyRequest { number, key, ask }));
        Some(context.settings().timeout)
    }

    /// Abandons a request. A read has had no effect, but a write may have reached any node.
    fn gave_up(&mut self, pending: &Pending, context: &mut Context<'_>) {
        context.report_fact(Fact::GaveUp { text: pending.request.label().into() });
    }

    fn on_message(client: &mut Client<Self>, from: ActorId, message: Message, context: &mut Context<'_>) {
        let Message::Reply { number, answer } = message else { return };
        if let ClientResponse::Unavailable { .. } = answer {
            let Some(pending) = client.outstanding_request_for_response(number, context) else { return };
            context.report_fact(Fact::Refused { text: pending.request.label().into(), node: from });
            context.describe_response(pending.id, answer.detail());
            // Some nodes may have stored the write, so it has not definitely failed. Retry on another node.
            return context.set_timer(Timer::Retry, context.settings().replica_timeout);
        }
        let Some(pending) = client.take_request_for_response(number, context) else { return };
        let (text, key) = (pending.request.label().into(), Arc::clone(&pending.request.key));
        let (label, promised) = (answer.label().into(), QuorumGuarantees::from_settings(context.settings()));
        let answered =
            |learned| Fact::ResponseReceived { text, answer: label, node: from, key, learned, promised };
        match answer {
            ClientResponse::Stored { dot } => {
                context.report_fact(answered(ResponseVersionInfo::Wrote(dot)));
                client.memory.record_ack(&pending.request, dot);
                on_write_acked(client, pending.id, from, context);
            }
            ClientResponse::Found { values, clock } => {
                context.report_fact(answered(ResponseVersionInfo::Saw(clock.clone(), Arc::clone(&values))));
                if context.settings().conflicts != ConflictResolution::Siblings {
                    context.annotate(super::checks::freshness::SingleWinner);
                }
                client.memory.record_read(&pending.request.key, &values, &clock);
                if pending.request.what == (ClientOperation::Get { merge: true }) && values.len() > 1 {
                    let write = build_sibling_merge_write(&pending.request.key, &values, context);
                    client.push_request_to_front(write);
                }
                let output = [to_history_read_output(&values)];
                client.complete_request(pending.id, OperationOutcome::Ok, output, from, context);
            }
            ClientResponse::Unavailable { .. } => {}
        }
    }
}

/// Completes the client's write `id`, which the node `coordinator` acknowledged. With `Workload::Probe`, it also
/// schedules a read of the same key, unless another request is queued.
fn on_write_acked(
    client: &mut Client<ClientState>,
    id: OperationId,
    coordinator: ActorId,
    context: &mut Context<'_>,
) {
    if context.settings().load != Workload::Probe || client.next_queued_request().is_some() {
        return client.complete_request(id, OperationOutcome::Ok, None, coordinator, context);
    }
    // A probe skips its think time, and reads its write back after the probe delay.
    context.complete_operation(id, OperationOutcome::Ok, None, Some(coordinator));
    context.cancel_timer(Timer::Retry);
    context.cancel_timer(Timer::GiveUp);
    context.set_timer(Timer::ProbeRead, context.settings().probe_delay);
}

/// Returns the request that writes back the union of the siblings that a read returned.
fn build_sibling_merge_write(key: &Key, siblings: &[Arc<str>], context: &mut Context<'_>) -> ClientRequest {
    let text = union_of_siblings(siblings);
    context.report_fact(Fact::Reconciled { key: Arc::clone(key), text: Arc::clone(&text) });
    context.rule("request", narrate::reconciles(siblings));
    ClientRequest { key: Arc::clone(key), what: ClientOperation::Put(Some(text)), only: None }
}

/// Starts a read of the key that the client has just written, for the write-then-read-back workload. Does nothing if the client
/// has a request in progress.
pub(super) fn read_back_own_write(client: &mut Client<ClientState>, context: &mut Context<'_>) {
    if client.outstanding_request().is_none() {
        let (key, what) = (staleness_probe_key(context.me()), ClientOperation::Get { merge: false });
        client.start_request(ClientRequest { key, what, only: None }, context);
    }
}

/// Converts a read's values into its output in the operation history: nil, one value, or a sorted list of siblings. A list shows
/// that the store did not behave like a single copy of the data.
fn to_history_read_output(values: &[Arc<str>]) -> Value {
    let mut values: Vec<Value> = values.iter().cloned().map(Value::Text).collect();
    values.sort();
    if values.len() > 1 { Value::List(values.into()) } else { values.pop().unwrap_or(Value::Nil) }
}

/// Merges siblings into their distinct items, sorted and joined by `+`, so that no “add to cart” is lost (§4.4).
fn union_of_siblings(values: &[Arc<str>]) -> Arc<str> {
    let mut items: Vec<&str> = Vec::new();
    for item in values.iter().flat_map(|value| value.split('+')) {
        if !items.contains(&item) && items.len() < MAX_ITEMS_IN_MERGED_VALUE {
            items.push(item);
        }
    }
    items.sort_unstable();
    items.join("+").into()
}

fn staleness_probe_key(client: ActorId) -> Key {
    format!("probe{}", client.number()).into()
}

/// Picks a random node to send a request for `key` to. Under the write-then-read-back workload it avoids the key's replicas if it
/// can, so that every replica is one network hop from the contacted node.
fn pick_contact_node(key: &str, context: &mut Context<'_>) -> ActorId {
    let settings = context.settings();
    let mut nodes = node_ids(1, settings.nodes);
    if settings.load == Workload::Probe {
        let ring = ring_from_members(&MembershipView::initial(settings.nodes), settings.vnodes);
        let owners = ring.replicas_at(key_ring_position(key), settings.n);
        if nodes.len() > owners.len() {
            nodes.retain(|node| !owners.contains(node));
        }
    }
    random_actor_among(&nodes, context.new_rng())
}

/// Parses the arguments of a client command. `put` takes `KEY=VALUE`, while `get`, `merge` and `del` take an optional key. Any of
/// them may end with a node to contact, as in `to n1`.
fn parse_request(verb: &str, arguments: &[Arc<str>]) -> Result<ClientRequest, String> {
    use ClientOperation::{Get, Put};
    let (arguments, only) = split_off_target_node(arguments)?;
    let key = || match arguments {
        [] => Ok(DEFAULT_KEY.into()),
        [key] => require_non_empty(key),
        _ => Err(format!("expected at most one key, as in “{verb} c1 list” or “{verb} c1 list to n1”")),
    };
    let (key, what) = match (verb, arguments) {
        ("get" | "merge", _) => (key()?, Get { merge: verb == "merge" }),
        ("del", _) => (key()?, Put(None)),
        ("put", [word]) => parse_key_value(word).map(|(key, value)| (key, Put(Some(value))))?,
        _ => Err("expected one KEY=VALUE, as in “put c1 list=milk” or “put c1 list=milk to n1”")?,
    };
    Ok(ClientRequest { key, what, only })
}

#[cfg(test)]
mod tests {
    use super::*;
    use sim::client::unique_value;

    fn request(verb: &str, words: &str) -> Result<ClientRequest, String> {
        parse_request(verb, &words.split_whitespace().map(Into::into).collect::<Vec<_>>())
    }

    #[test]
    fn manual_requests_are_parsed() {
        let put = ClientRequest { key: "x".into(), what: ClientOperation::Put(Some("1".into())), only: None };
        assert_eq!(request("put", "x=1"), Ok(put.clone()));
        let only = Some(ActorId::node(1));
        for words in ["x=1 to n1", "x=1 @n1", "x=1 @ n1"] {
            assert_eq!(request("put", words), Ok(ClientRequest { only, ..put.clone() }), "{words}");
        }
        assert_eq!(
            request("del", "").map(|it| (it.key, it.what)),
            Ok((DEFAULT_KEY.into(), ClientOperation::Put(None)))
        );
        assert_eq!(request("merge", "x").map(|it| it.what), Ok(ClientOperation::Get { merge: true }));
    }

    #[test]
    fn invalid_requests_are_rejected() {
        let long = format!("x={}", "y".repeat(crate::arguments::MAX_ARGUMENT_BYTES));
        for (verb, words) in [
            ("put", "x"),
            ("put", ""),
            ("put", "=1"),
            ("put", "x="),
            ("get", "x y"),
            ("del", "x y"),
            ("put", "x=1 to c1"),
            ("put", "x=1 to nowhere"),
            ("put", long.as_str()),
        ] {
            assert!(request(verb, words).is_err(), "{verb} {words}");
        }
    }

    #[test]
    fn a_union_is_deduplicated_and_bounded() {
        let values = |words: &[&str]| -> Vec<Arc<str>> { words.iter().map(|&word| word.into()).collect() };
        assert_eq!(&*union_of_siblings(&values(&["milk", "tea"])), "milk+tea");
        assert_eq!(&*union_of_siblings(&values(&["tea+milk", "milk+salt"])), "milk+salt+tea");
        let many: Vec<Arc<str>> = (0..30).map(unique_value).collect();
        assert_eq!(union_of_siblings(&many).split('+').count(), MAX_ITEMS_IN_MERGED_VALUE);
    }

    #[test]
    fn siblings_are_a_list_in_the_history() {
        assert_eq!(to_history_read_output(&[]), Value::Nil);
        assert_eq!(to_history_read_output(&["milk".into()]), Value::from("milk"));
        let list = Value::List([Value::from("milk"), Value::from("tea")].into());
        assert_eq!(to_history_read_output(&["tea".into(), "milk".into()]), list);
    }
}
