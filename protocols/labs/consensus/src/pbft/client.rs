//! The PBFT client (section 4.1). It signs each request, sends it to the primary, and accepts a result once f+1 replicas report
//! it, because at least one of them is honest. After a timeout, it resends the request to all replicas.

use super::{Context, Fact, Message, Pbft, Reply, Settings, Timer, View, keys, signed_messages};
use crate::requests::{self, StoreRequest, WorkloadGenerator};
use crate::store::Response;
use sim::prelude::*;

type OpenRequest = OutstandingRequest<StoreRequest>;

/// A client's state, including the replies to its outstanding request.
#[derive(Clone, Debug, Serialize)]
pub struct PbftClient {
    /// The current view, as learned from replies.
    pub view: View,
    /// Whether the request is a direct read, which replicas answer without ordering it.
    is_unordered_read: bool,
    /// Whether the request goes to all replicas rather than only the primary.
    sends_to_all_replicas: bool,
    /// The latest reply from each replica.
    pub replies: SortedMap<ActorId, ReceivedReply>,
    /// Whether conflicting replies have already been reported for this request.
    has_reported_reply_conflict: bool,
    workload: WorkloadGenerator,
}

/// A reply that the client has received from one replica.
#[derive(Clone, Debug, Serialize)]
pub struct ReceivedReply {
    pub response: Response,
    /// For a direct read (one that skips consensus), the sequence number at which the key was last written. It tells two writes
    /// of the same value apart. It is 0 for other requests.
    last_write_sequence_number: u64,
    /// The view number that the replica reported in its reply, from which the client works out the current primary.
    view: View,
}

impl Default for PbftClient {
    fn default() -> Self {
        Self {
            view: View(1),
            is_unordered_read: false,
            sends_to_all_replicas: false,
            replies: SortedMap::new(),
            has_reported_reply_conflict: false,
            workload: WorkloadGenerator::default(),
        }
    }
}

impl PbftClient {
    /// Returns the replies received so far that carry `response` and report `written` as the sequence number of the key's last
    /// write. `written` is 0 unless the request is a read that skips consensus.
    fn matching_replies(&self, response: &Response, written: u64) -> impl Iterator<Item = &ReceivedReply> {
        let replies = self.replies.values();
        replies.filter(move |one| (&one.response, one.last_write_sequence_number) == (response, written))
    }

    /// The largest number of replicas whose replies to the current request agree with each other.
    pub fn max_matching_reply_count(&self) -> usize {
        let replies = self.replies.values();
        let groups = replies.map(|it| self.matching_replies(&it.response, it.last_write_sequence_number));
        groups.map(Iterator::count).max().unwrap_or(0)
    }

    /// Completes the client's outstanding request with the result in `reply`. Call it once enough replicas have sent that result;
    /// `replies` is how many have.
    fn accept_result(client: &mut Client<Self>, reply: &Reply, replies: u16, context: &mut Context<'_>) {
        let Some(open) = client.take_request_for_response(reply.timestamp, context) else { return };
        let memory = &mut client.memory;
        let (outcome, output) = memory.workload.record_response(&open.request.operation, &reply.response);
        // At least one of the matching replies is honest, so the lowest of their views is not inflated.
        let views = memory.matching_replies(&reply.response, reply.written).map(|one| one.view);
        memory.view = memory.view.max(views.min().unwrap_or(memory.view));
        let (text, response) = (open.request.label(), reply.response.clone());
        let timestamp = (!memory.is_unordered_read).then_some(open.number);
        context.report_fact(Fact::ResponseReceived { text, response, timestamp, replies });
        client.complete_request(open.id, outcome, output, reply.by, context);
    }
}

impl Requests for PbftClient {
    type Protocol = Pbft;
    type Request = StoreRequest;

    sim::default_pacing!(Timer, Settings);

    fn read(verb: &str, args: &[Arc<str>]) -> Result<StoreRequest, String> {
        requests::parse_request(verb, args)
    }

    fn choose(client: &mut Client<Self>, context: &mut Context<'_>) -> Option<StoreRequest> {
        let mix = context.settings().workload_mix();
        Some(client.memory.workload.next_request(mix, context.me(), context.new_rng()))
    }

    fn begin(&mut self, request: &StoreRequest, context: &mut Context<'_>) -> (OperationId, ActorId) {
        self.is_unordered_read = context.settings().uses_unordered_reads() && request.operation.is_read();
        self.sends_to_all_replicas = self.is_unordered_read && request.only.is_none();
        self.replies.clear();
        self.has_reported_reply_conflict = false;
        (request.record_invocation(context), request.only.unwrap_or(context.settings().primary(self.view)))
    }

    /// A retry goes to all replicas (section 4.1), unless the request is pinned to one. A direct read is retried as an ordered request (section 5.1).
    fn send(&mut self, open: &mut OpenRequest, is_retry: bool, context: &mut Context<'_>) -> Option<Span> {
        let text = open.request.label();
        if is_retry {
            if std::mem::take(&mut self.is_unordered_read) {
                self.replies.clear();
            }
            self.sends_to_all_replicas = open.request.only.is_none();
            context.report_fact(Fact::Retried { text });
        } else {
            let node = (!self.sends_to_all_replicas).then_some(open.node);
            context.report_fact(Fact::RequestSent { text, node });
        }
        let (client, timestamp, direct) = (context.me(), open.number, self.is_unordered_read);
        let operation = open.request.operation.clone();
        let digest = signed_messages::Request::digest_of(client, timestamp, &operation);
        let statement = signed_messages::Request::statement_to_sign(client, timestamp, digest, direct);
        let signature = keys::sign(&statement, context);
        let request = signed_messages::Request { client, timestamp, operation, direct, signature };
        let message = Message::Request(Arc::new(request));
        if self.sends_to_all_replicas {
            context.broadcast(context.settings().replica_ids(), &message);
        } else {
            context.send(open.node, message);
        }
        Some(context.settings().timeout)
    }

    fn gave_up(&mut self, open: &OpenRequest, context: &mut Context<'_>) {
        context.report_fact(Fact::GaveUp { text: open.request.label() });
    }

    fn on_message(client: &mut Client<Self>, _: ActorId, message: Message, context: &mut Context<'_>) {
        let Message::Reply(reply) = message else { return };
        let settings = context.settings();
        let signed = reply.client == context.me()
            && settings.is_member(reply.by)
            && settings.signers.accepts_signature(reply.by, &reply.signed_statement(), &reply.signature);
        let needed = settings.required_replies();
        let safe = if settings.uses_unordered_reads() {
            settings.quorum_size()
        } else {
            settings.weak_quorum_size()
        };
        let Some(open) = client.outstanding_request() else { return };
        if !signed || (reply.timestamp, reply.direct) != (open.number, client.memory.is_unordered_read) {
            return context.rule("client", || {
                let timestamp = reply.timestamp;
                format!("ignores a reply to request {timestamp} that is late or has an invalid signature")
            });
        }
        let text = open.request.label();
        let memory = &mut client.memory;
        let Reply { by, written, view, .. } = *reply;
        let response = reply.response.clone();
        memory.replies.insert(by, ReceivedReply { response, last_write_sequence_number: written, view });
        let matching = memory.matching_replies(&reply.response, written).count();
        if matching < memory.replies.len() && !memory.has_reported_reply_conflict {
            memory.has_reported_reply_conflict = true;
            context.report_fact(Fact::ConflictingReply { text: Arc::clone(&text), node: by });
        }
        // A session returns `Superseded` only for a request that the client has already given up on.
        if matching >= usize::from(needed) && reply.response != Response::Superseded {
            context.rule("client", || {
                if matching < usize::from(safe) {
                    let agrees = |it: &ReceivedReply| {
                        (&it.response, it.last_write_sequence_number) == (&reply.response, written)
                    };
                    let senders = memory.replies.iter().filter(|(_, it)| agrees(it)).map(|(id, _)| id);
                    return format!(
                        "accepts {} in response to “{text}” from {} alone, instead of waiting for {safe} \
                         matching replies",
                        quote_client_result(&reply.response.detail()),
                        join_as_prose_list(senders)
                    );
                }
                let replies = pluralize(matching as u64, "matching reply");
                format!("accepts the result, because it has {replies} and requires {needed}")
            });
            context.concerns(&reply);
            Self::accept_result(client, &reply, u16::try_from(matching).unwrap_or(u16::MAX), context);
        }
    }
}
