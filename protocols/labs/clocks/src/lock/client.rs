//! The client: acquires the lock, reads the list, edits one entry, writes the list back and releases the
//! lock.
//!
//! It measures its lease on its monotonic clock from when it sent the request, and checks it before editing.
//! It does not check again before writing, because a pause could always fall between the last check and the
//! send (Kleppmann, “How to do distributed locking”, 2016). A client whose fencing token is rejected starts
//! over. A client that does not know the outcome of its write lets the lease expire instead of releasing it,
//! because the write may still be in flight.

use self::ClientPhase::{AcquiringLock, EditingList, Idle, ReadingList, WritingList};
use super::message::StoreResponse;
use super::shopping_list::{DayIndex, day_name};
use super::{
    Caveat, Context, DistributedLock, Fact, LockAlgorithm, LockCredential, Message, RejectionReason,
    SHOPPING_LIST_DAYS, Settings, ShoppingList, StoreRequest, Timer,
};
use sim::client::{UniqueValueGenerator, excerpt};
use sim::prelude::*;

use std::fmt;

pub(super) use sim::client::key_value_operation_to_command as to_user_command;

/// The maximum length of a shopping list entry in a `put` command, in bytes.
const MAX_VALUE_BYTES: usize = 200;

/// A client operation: sets a day's entry to `put`, or reads the entry if `put` is `None`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct ListOperation {
    pub day: DayIndex,
    /// The value to write, or `None` for a read.
    pub put: Option<Arc<str>>,
}

/// A client that edits the shopping list.
type ShoppingListClient = Client<LockClient>;
type OutstandingListOperation = OutstandingRequest<ListOperation>;

impl fmt::Display for ListOperation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.put {
            None => write!(f, "read {}", day_name(self.day)),
            Some(value) => write!(f, "write {}={value}", day_name(self.day)),
        }
    }
}

/// A client's progress through one operation.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub enum ClientPhase {
    /// Idle, or backing off before the next lock request.
    #[default]
    Idle,
    AcquiringLock,
    ReadingList,
    EditingList,
    WritingList,
}

/// A lease on the lock, as its holder sees it.
#[derive(Clone, Debug, Serialize)]
pub struct Lease {
    /// When the lock was requested, on the client's monotonic clock. This also identifies the lease.
    requested_at: Time,
    /// When the lease expires, on the client's monotonic clock.
    pub until: Time,
    /// The fencing token to present to the store.
    pub pass: LockCredential,
}

/// A lock client's protocol state, including its phase, its lease and its copy of the list. The operation in progress is kept in
/// the enclosing `Client`.
#[derive(Clone, Debug, Default, Serialize)]
pub struct LockClient {
    unique_write_values: UniqueValueGenerator,
    /// The sequence number of the latest request to the store.
    store_request_number: u64,
    /// How far the current operation has got.
    pub step: ClientPhase,
    /// When the current attempt to acquire the lock began.
    lock_attempt_started_at: Time,
    /// When the latest lock request was sent, on the client's monotonic clock.
    last_lock_requested_at: Time,
    /// The lock nodes that have granted the lock in this client's current attempt to acquire it.
    granting_lock_nodes: SortedSet<ActorId>,
    /// The lock nodes that have refused this client's current attempt to acquire the lock.
    refusing_lock_nodes: SortedSet<ActorId>,
    pub lease: Option<Lease>,
    /// The ID (request time) of a lease that the client must not release. The client gave up on a write under that lease, and the
    /// write may still be in flight, so the lease is left to expire.
    unreleased_lease_id: Option<Time>,
    /// The list as last read from the store.
    pub list: ShoppingList,
}

impl LockClient {
    /// Whether the lease has more than `span` left, on the client's clock.
    fn lease_outlasts(&self, span: Span, context: &Context<'_>) -> bool {
        self.lease.as_ref().is_some_and(|lease| lease.until > context.monotonic_time() + span)
    }

    /// Sends a lock request to every lock node and returns how long to wait before retrying. With Redlock, each request is a new
    /// attempt. With the lock service, a retry keeps the client's position in the queue.
    fn request_lock(&mut self, context: &mut Context<'_>) -> Span {
        // The time identifies the request, so keep it unique even if no time has passed.
        self.last_lock_requested_at = context.monotonic_time().max(self.last_lock_requested_at + Span(1));
        if self.step == Idle {
            self.lock_attempt_started_at = self.last_lock_requested_at;
        }
        self.step = AcquiringLock;
        self.granting_lock_nodes.clear();
        self.refusing_lock_nodes.clear();
        context.rule("acquire", || "requests the lock, and counts its lease from now".to_owned());
        let asked = self.last_lock_requested_at;
        context.broadcast(context.settings().lock_nodes(), &Message::Lock { asked });
        context.settings().timeout
    }

    /// Releases the lock, or withdraws the request for it.
    fn release_lock(&mut self, context: &mut Context<'_>) {
        let requested_at = self.lease.as_ref().map_or(self.last_lock_requested_at, |it| it.requested_at);
        if self.lease.take().is_some() {
            context.report_fact(Fact::Released);
        }
        context.broadcast(context.settings().lock_nodes(), &Message::Unlock { asked: requested_at });
        self.reset_to_idle(context);
    }

    fn reset_to_idle(&mut self, context: &mut Context<'_>) {
        self.step = Idle;
        context.cancel_timer(Timer::Edit);
        context.cancel_timer(Timer::Lease);
    }

    /// Releases the lock and schedules a new attempt after a random backoff. `reason` says why, and is recorded in the trace.
    fn retry_after_backoff(&mut self, reason: &str, context: &mut Context<'_>) {
        let pause = self.release_lock_for_retry(reason, context);
        context.set_timer(Timer::Retry, pause);
    }

    /// Releases the lock so that the operation can start over, and records `reason` in the trace. Returns a random delay to wait
    /// before retrying.
    fn release_lock_for_retry(&mut self, reason: &str, context: &mut Context<'_>) -> Span {
        context.report_fact(Fact::StartsOver { why: reason.to_owned() });
        self.release_lock(context);
        Span(1_000 + context.new_rng().random_below(context.settings().timeout.0))
    }

    /// Starts editing the list that was read, or starts over if too little of the lease is left.
    fn start_editing(&mut self, list: ShoppingList, context: &mut Context<'_>) {
        let need = context.settings().edit_time + context.settings().max_store_request_delay();
        if !self.lease_outlasts(need, context) {
            context.rule("check", || {
                format!("starts over, because its lease has less than the {} that it needs", need.rounded())
            });
            return self.retry_after_backoff("too little time is left on its lease", context);
        }
        let left = self.lease.as_ref().map_or(Time::ZERO, |it| it.until).since(context.monotonic_time());
        context.rule("check", || {
            let (left, need) = (left.rounded(), need.rounded());
            format!("starts editing, because its lease has {left} left and it needs {need}")
        });
        context.report_fact(Fact::Checked { left });
        (self.list, self.step) = (list, EditingList);
        context.cancel_timer(Timer::Retry);
        context.set_timer(Timer::Edit, context.settings().edit_time);
    }
}

impl Requests for LockClient {
    type Protocol = DistributedLock;
    type Request = ListOperation;

    sim::default_pacing!(Timer, Settings);

    fn read(verb: &str, args: &[Arc<str>]) -> Result<ListOperation, String> {
        const PUT_USAGE: &str = "put needs a day and a value, as in “put c1 tue=milk”";
        let (day, put) = match (verb, args) {
            ("get", [day]) => (&**day, None),
            ("put", [pair]) => match pair.split_once('=').ok_or(PUT_USAGE)? {
                (day, value) if (1..=MAX_VALUE_BYTES).contains(&value.len()) => (day, Some(value.into())),
                _ => return Err(format!("a value must be 1 to {MAX_VALUE_BYTES} bytes long")),
            },
            ("put", _) => return Err(PUT_USAGE.to_owned()),
            _ => return Err("get needs a day, as in “get c1 tue”".to_owned()),
        };
        let known = (0..).zip(SHOPPING_LIST_DAYS).find(|(_, known)| *known == day);
        let Some((day, _)) = known else {
            let (day, days) = (excerpt(day), SHOPPING_LIST_DAYS.join(", "));
            return Err(format!("“{day}” is not a day on the shopping list. Use one of {days}"));
        };
        Ok(ListOperation { day, put })
    }

    /// Picks a random operation. Every written value is unique, which makes histories easy to check.
    fn choose(client: &mut Client<Self>, context: &mut Context<'_>) -> Option<ListOperation> {
        let mut draw = context.new_rng();
        let settings = context.settings();
        let day = draw.random_range(0..SHOPPING_LIST_DAYS.len() as u64) as DayIndex;
        let writes = draw.random_range(0..100) >= settings.reads_share;
        let put =
            writes.then(|| client.memory.unique_write_values.next_value(context.me(), settings.clients));
        Some(ListOperation { day, put })
    }

    fn begin(&mut self, operation: &ListOperation, context: &mut Context<'_>) -> (OperationId, ActorId) {
        let function = if operation.put.is_some() { "put" } else { "get" };
        let input = operation.put.as_ref().map(|value| value.to_value());
        let text = operation.to_string();
        context.report_fact(Fact::RequestSent { text: text.as_str().into() });
        (context.invoke_operation(function, day_name(operation.day), input, text), ActorId::node(2))
    }

    fn send(
        &mut self,
        open: &mut OutstandingListOperation,
        is_retry: bool,
        context: &mut Context<'_>,
    ) -> Option<Span> {
        use LockCredential::Token;
        let settings = context.settings();
        let is_redlock = settings.lock == LockAlgorithm::Redlock;
        let has_time = || self.lease_outlasts(settings.max_store_request_delay(), context);
        let ask = match self.step {
            AcquiringLock if is_redlock => {
                return Some(self.release_lock_for_retry("too few Redlock nodes have responded", context));
            }
            Idle | AcquiringLock => {
                open.node = ActorId::node(2);
                return Some(self.request_lock(context));
            }
            EditingList => return None,
            ReadingList if is_retry && !self.lease_outlasts(Span::ZERO, context) => {
                return Some(self.release_lock_for_retry("its lease has expired", context));
            }
            ReadingList => StoreRequest::Read,
            // Without fencing, a late retry could be applied after the next holder's write.
            WritingList if is_retry && settings.safety_relies_on_timing() && !has_time() => return None,
            WritingList => {
                let day = open.request.day;
                let list = open.request.put.as_ref().map(|value| self.list.with_entry(day, value));
                StoreRequest::Write { day, list: list.unwrap_or_default() }
            }
        };
        let pass = match (&self.lease.as_ref()?.pass, &ask) {
            // Attenuate the token, so that an eavesdropper could only read with it.
            (Token(token), StoreRequest::Read) if !token.caveats().contains(&Caveat::ReadOnly) => {
                Token((**token).clone().with_caveat(Caveat::ReadOnly).into())
            }
            (pass, _) => pass.clone(),
        };
        if is_retry && self.step == WritingList {
            let lease =
                if self.lease_outlasts(Span::ZERO, context) { "" } else { " after its lease expired" };
            context.rule("write", || format!("resends its unacknowledged write{lease}"));
        }
        if is_retry && self.step == ReadingList {
            context.rule("hold", || "keeps the lock and resends its unacknowledged read".to_owned());
        }
        open.node = Settings::STORE_NODE;
        context.send(open.node, Message::Request { number: self.store_request_number, pass, ask });
        Some(context.settings().timeout)
    }

    fn gave_up(&mut self, open: &OutstandingListOperation, context: &mut Context<'_>) {
        if self.step == WritingList {
            self.unreleased_lease_id = self.lease.take().map(|lease| lease.requested_at);
            self.reset_to_idle(context);
        } else {
            self.release_lock(context);
        }
        context.report_fact(Fact::GaveUp { text: open.request.to_string().into() });
    }

    fn on_message(client: &mut Client<Self>, from: ActorId, message: Message, context: &mut Context<'_>) {
        match message {
            Message::Granted { asked, pass } => on_grant(client, from, asked, pass, context),
            Message::Taken { asked } => {
                let operation = client.outstanding_request().map(|open| open.id);
                let (memory, settings) = (&mut client.memory, context.settings());
                let max_refusals = settings.lock_nodes().count() - settings.lock_quorum_size();
                if memory.step == AcquiringLock && asked == memory.last_lock_requested_at {
                    memory.refusing_lock_nodes.insert(from);
                    if memory.refusing_lock_nodes.len() > max_refusals {
                        if let Some(operation) = operation {
                            context.describe_response(operation, "the lock is taken");
                        }
                        memory.retry_after_backoff("other clients hold the lock", context);
                    }
                }
            }
            Message::Reply { number, answer } if number == client.memory.store_request_number => {
                on_store_response(client, from, answer, context)
            }
            _ => context.note_decision(|| "ignores a late response to an earlier request".to_owned()),
        }
    }
}

fn on_grant(
    client: &mut ShoppingListClient,
    from: ActorId,
    requested_at: Time,
    credential: LockCredential,
    context: &mut Context<'_>,
) {
    let memory = &mut client.memory;
    if memory.step != AcquiringLock || requested_at < memory.lock_attempt_started_at {
        let known = memory.lease.as_ref().map(|lease| lease.requested_at);
        if ![known, memory.unreleased_lease_id].contains(&Some(requested_at)) {
            context.rule("hold", || {
                format!("releases the lock in reply to a grant from {from} that it no longer wants")
            });
            context.send(from, Message::Unlock { asked: requested_at });
        }
        return;
    }
    memory.granting_lock_nodes.insert(from);
    if memory.granting_lock_nodes.len() < context.settings().lock_quorum_size() {
        return;
    }
    memory.last_lock_requested_at = requested_at;
    let until = requested_at + context.settings().client_lease_duration();
    let left = until.since(context.monotonic_time());
    if left == Span::ZERO {
        context.rule("hold", || {
            "gives the lock back, because the lease expired before the grant arrived".to_owned()
        });
        return memory.retry_after_backoff("its lease expired before the grant arrived", context);
    }
    context.rule("hold", || format!("holds the lock for another {} by its own clock", left.rounded()));
    context.report_fact(Fact::Holds { lock: credential.fencing_token(), left });
    context.set_timer(Timer::Lease, left);
    memory.lease = Some(Lease { requested_at, until, pass: credential });
    memory.step = ReadingList;
    memory.store_request_number += 1;
    client.send_outstanding_request(false, context);
}

fn on_store_response(
    client: &mut ShoppingListClient,
    from: ActorId,
    answer: StoreResponse,
    context: &mut Context<'_>,
) {
    use StoreResponse::{Refused, Shown, Stored};
    let Some(&OutstandingRequest { ref request, id, .. }) = client.outstanding_request() else { return };
    let (day, writes) = (request.day, request.put.is_some());
    let memory = &mut client.memory;
    let (outcome, output, result) = match (memory.step, answer) {
        (ReadingList, Shown(list)) if writes => return memory.start_editing(list, context),
        (ReadingList, Shown(list)) => {
            let line = list.get(day).cloned();
            (OperationOutcome::Ok, Some(line.to_value()), line.as_deref().unwrap_or("nothing").to_owned())
        }
        (WritingList, Stored) => (OperationOutcome::Ok, None, "ok".to_owned()),
        (ReadingList | WritingList, Refused(refusal @ RejectionReason::Newer(_))) => {
            context.describe_response(id, refusal);
            return memory.retry_after_backoff(&refusal.to_string(), context);
        }
        (ReadingList | WritingList, Refused(refusal)) => {
            (OperationOutcome::Failed, Some(refusal.to_string().to_value()), refusal.to_string())
        }
        _ => return,
    };
    let Some(open) = client.take_outstanding_request() else { return };
    context
        .report_fact(Fact::ResponseReceived { text: open.request.to_string().into(), answer: result.into() });
    client.memory.release_lock(context);
    client.complete_request(open.id, outcome, output, from, context);
}

/// Sends the write once editing has finished, without checking the lease again.
pub(super) fn on_edit_finished(client: &mut ShoppingListClient, context: &mut Context<'_>) {
    let Some(open) = client.outstanding_request() else { return };
    let ListOperation { day, put: Some(value) } = &open.request else { return };
    if client.memory.step == EditingList {
        let is_valid = client.memory.lease_outlasts(Span::ZERO, context);
        context.rule("write", || match is_valid {
            true => "sends its write without checking its lease again".to_owned(),
            false => {
                "writes back the list that it read earlier, unaware that its lease has expired".to_owned()
            }
        });
        context.report_fact(Fact::Sends { text: format!("{} {value}", day_name(*day)).into() });
        client.memory.step = WritingList;
        client.memory.store_request_number += 1;
        client.send_outstanding_request(false, context);
    }
}

/// Handles the expiry of the client's lease. A request that was already sent is left for the store to accept
/// or reject.
pub(super) fn on_lease_expired(client: &mut ShoppingListClient, context: &mut Context<'_>) {
    context.report_fact(Fact::ExpiryNoticed);
    if client.memory.step == EditingList {
        client.memory.retry_after_backoff("its lease expired before it could write", context);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn commands_are_parsed() {
        let read = |verb, words: &str| {
            LockClient::read(verb, &words.split_whitespace().map(Into::into).collect::<Vec<_>>())
        };
        assert_eq!(read("put", "tue=milk"), Ok(ListOperation { day: 1, put: Some("milk".into()) }));
        assert_eq!(read("get", "wed"), Ok(ListOperation { day: 2, put: None }));
        for (verb, words) in [
            ("put", "tue"),
            ("put", ""),
            ("put", "tue="),
            ("put", "sun=tea"),
            ("get", ""),
            ("get", "tue wed"),
        ] {
            assert!(read(verb, words).is_err(), "{verb} {words}");
        }
    }
}
