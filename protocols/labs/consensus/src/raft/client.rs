//! The Raft client. It remembers the leader, follows redirects, and tries the nodes in turn after a timeout.

use super::message::AdminCommand;
use super::{ClientResponse, Context, Fact, Message, MessageBody, RaftStore, Settings, Timer};
use crate::requests::{self, StoreRequest, WorkloadGenerator};
use crate::store::{Response, format_optional_value};
use sim::client::{LeaderSearch, random_node};
use sim::prelude::*;

#[derive(Clone, Debug, Default, Serialize)]
pub struct RaftClient {
    /// The node that the client believes to be the leader.
    pub leader: Option<ActorId>,
    leader_search: LeaderSearch,
    workload: WorkloadGenerator,
}

impl RaftClient {
    /// Handles a `NotLeader` response by resending the request to `leader`, the node that the response suggests. The client
    /// instead retries after a heartbeat interval if no other node is suggested, the request is only for one node, or there have
    /// been too many redirects.
    fn on_redirect(client: &mut Client<Self>, leader: Option<ActorId>, context: &mut Context<'_>) {
        let Some(open) = client.outstanding_request() else { return };
        let from = open.node;
        let leader = leader.filter(|leader| *leader != from);
        context.describe_response(open.id, format_args!("{from} is not the leader"));
        context.report_fact(Fact::Redirected { node: from, text: open.request.label(), leader });
        let leader = leader.filter(|_| open.request.only.is_none());
        match client.memory.leader_search.follow_redirect(leader) {
            Some(leader) => {
                context.rule("client", || format!("follows {from}'s redirect to {leader}"));
                client.memory.leader = Some(leader);
                client.redirect_request(leader, context);
            }
            None => context.set_timer(Timer::Retry, context.settings().heartbeat),
        }
    }
}

type OpenRequest = OutstandingRequest<StoreRequest>;

impl Requests for RaftClient {
    type Protocol = RaftStore;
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
        let id = request.record_invocation(context);
        let known = request.only.or(self.leader);
        let node = known.unwrap_or_else(|| random_node(context.settings().nodes, context.new_rng()));
        (id, self.leader_search.restart_from_node(node))
    }

    /// A retry goes to the next node, unless the request is pinned to one.
    fn send(&mut self, open: &mut OpenRequest, is_retry: bool, context: &mut Context<'_>) -> Option<Span> {
        if is_retry && open.request.only.is_none() {
            self.leader = None;
            open.node = self.leader_search.next_node(context.node_count());
        }
        let (text, node) = (open.request.label(), open.node);
        if is_retry {
            context.rule("client", || {
                format!("retries request {} at {node}, because it has no result yet", open.number)
            });
            context.report_fact(Fact::Retried { text, node });
        } else if !self.leader_search.was_redirected() {
            context.report_fact(Fact::RequestSent { text, node });
        }
        let body = MessageBody::Request { sequence: open.number, operation: open.request.operation.clone() };
        context.send(node, Message::new_without_term(body));
        Some(context.settings().timeout)
    }

    fn gave_up(&mut self, open: &OpenRequest, context: &mut Context<'_>) {
        context.report_fact(Fact::GaveUp { text: open.request.label() });
        self.leader = None;
    }

    fn on_message(client: &mut Client<Self>, from: ActorId, message: Message, context: &mut Context<'_>) {
        let MessageBody::Reply { sequence, answer } = message.body else { return };
        let response = match answer {
            ClientResponse::NotLeader { leader } => {
                let open = client.outstanding_request_for_response(sequence, context);
                if open.is_some_and(|open| open.node == from) {
                    Self::on_redirect(client, leader, context);
                }
                return;
            }
            // A session returns `Superseded` only for a request that the client has already given up on.
            ClientResponse::Response(Response::Superseded) => return,
            ClientResponse::Response(response) => response,
        };
        let Some(open) = client.take_request_for_response(sequence, context) else { return };
        let (outcome, output) = client.memory.workload.record_response(&open.request.operation, &response);
        if open.request.only.is_none() {
            client.memory.leader = Some(from);
        }
        let answer = match response {
            Response::Done | Response::Superseded => "ok".into(),
            Response::Value(seen) => format_optional_value(&seen).into(),
            Response::Mismatch(seen) => {
                format!("failed, the value is {}", format_optional_value(&seen)).into()
            }
        };
        context.report_fact(Fact::ResponseReceived { text: open.request.label(), answer, node: from });
        client.complete_request(open.id, outcome, output, from, context);
    }
}

// --- the operator ---

/// Sets the timer for the next random membership change, if the `churn` interval is not zero. Only the first client does so,
/// because it plays the cluster's operator.
pub(super) fn schedule_membership_change(context: &mut Context<'_>) {
    let Span(churn) = context.settings().membership_churn;
    if context.me() == ActorId::client(1) && churn > 0 {
        let span = Span(churn / 2 + context.new_rng().random_range(0..churn));
        context.set_timer(Timer::Reconfigure, span);
    }
}

/// Starts a random membership change, and schedules the next one. The client picks a server to add or remove and sends that
/// command to every node, but only the leader acts on it.
pub(super) fn request_membership_change(context: &mut Context<'_>) {
    let nodes = context.node_count();
    let mut draw = context.new_rng();
    let node = ActorId::node(1 + u16::try_from(draw.random_range(0..u64::from(nodes))).unwrap_or_default());
    // Favour additions, because a larger cluster can be partitioned in more ways.
    let verb = if draw.random_ratio(3, 4) { AdminCommand::AddServer } else { AdminCommand::RemoveServer };
    let order = Message::new_without_term(MessageBody::Order { verb, node });
    context.broadcast((1..=nodes).map(ActorId::node), &order);
    schedule_membership_change(context);
}
