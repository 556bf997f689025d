//! The Paxos client. It may send a request to any node, and tries the next node after a timeout.

use super::request_label::request_label;
use super::{Context, Fact, Message, PaxosStore, Settings, Timer};
use crate::requests::{self, StoreRequest, WorkloadGenerator};
use crate::store::Response;
use sim::client::next_node;
use sim::prelude::*;

#[derive(Clone, Debug, Serialize)]
pub struct PaxosClient {
    preferred_node: ActorId,
    workload: WorkloadGenerator,
}

impl PaxosClient {
    /// Creates a client's initial state. Clients are spread over the nodes in round-robin order: c1 first contacts n1, c2
    /// contacts n2, and so on.
    pub fn start(context: &Context<'_>) -> Self {
        let preferred_node = ActorId::node((context.me().number() - 1) % context.node_count().max(1) + 1);
        Self { preferred_node, workload: WorkloadGenerator::default() }
    }
}

type OpenRequest = OutstandingRequest<StoreRequest>;

impl Requests for PaxosClient {
    type Protocol = PaxosStore;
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
        let operation = &request.operation;
        let arguments = operation.arguments_in_history();
        let label = request_label(operation);

        let id = context.invoke_operation(operation.name_in_history(), operation.key(), arguments, label);
        (id, request.only.unwrap_or(self.preferred_node))
    }

    fn send(&mut self, open: &mut OpenRequest, is_retry: bool, context: &mut Context<'_>) -> Option<Span> {
        if is_retry && open.request.only.is_none() {
            open.node = next_node(open.node, context.node_count());
            self.preferred_node = open.node;
        }
        let (text, node) = (request_label(&open.request.operation).into(), open.node);
        if is_retry {
            context.rule("client", || {
                format!("retries request {} at {node}, because it has had no response", open.number)
            });
        }
        context.report_fact(if is_retry {
            Fact::Retried { text, node }
        } else {
            Fact::RequestSent { text, node }
        });
        let operation = open.request.operation.clone();
        context.send(node, Message::Request { sequence: open.number, operation });
        Some(context.settings().timeout)
    }

    fn gave_up(&mut self, open: &OpenRequest, context: &mut Context<'_>) {
        context.report_fact(Fact::GaveUp { text: request_label(&open.request.operation).into() });
    }

    fn on_message(client: &mut Client<Self>, from: ActorId, message: Message, context: &mut Context<'_>) {
        // A session returns `Superseded` only for a request that the client has already given up on.
        let Message::Reply { sequence, response } = message else { return };
        if response == Response::Superseded {
            return;
        }
        let Some(open) = client.take_request_for_response(sequence, context) else { return };
        let (outcome, output) = client.memory.workload.record_response(&open.request.operation, &response);
        let (text, answer) = (request_label(&open.request.operation).into(), response.detail().into());
        context.report_fact(Fact::ResponseReceived { text, answer, node: from });
        client.complete_request(open.id, outcome, output, from, context);
    }
}
