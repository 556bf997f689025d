//! The client workload: withdrawals, deposits, transfers and reads. Each client is assigned to one worker.

use super::message::WorkerResponse::{Done, New, NotEnough};
use super::{Context, Fact, Message, Percolator, Settings, Timer};
use crate::bank::phrases::operation_label;
use crate::bank::{self, ClientFact};
use crate::household::{HouseholdWorkload, TransactionRequest, transaction_name};
use sim::client::strip_target_node_argument;
use sim::prelude::*;

type WorkerRequest = bank::AddressedRequest<TransactionRequest>;

/// The state of a Percolator client, which generates transactions on household accounts and sends them to workers.
#[derive(Clone, Debug, Default, Serialize)]
pub struct HouseholdClient {
    workload: HouseholdWorkload,
    /// The latest known incarnation of each worker. A worker without an entry is assumed to be in its first.
    incarnation_by_worker: SortedMap<ActorId, u32>,
    /// The worker incarnation that the open request was first sent to. Retries must name the same one, or a
    /// later incarnation would execute the request again.
    target_worker_incarnation: u32,
}

impl HouseholdClient {
    fn record_incarnation(&mut self, worker: ActorId, incarnation: u32) {
        let known = self.incarnation_by_worker.entry(worker).or_insert(incarnation);
        *known = incarnation.max(*known);
    }
}

impl Requests for HouseholdClient {
    type Protocol = Percolator;
    type Request = WorkerRequest;

    sim::default_pacing!(Timer, Settings);

    /// Parses `ann 60`, `ann→bob 20` or `ann`, with an optional `to n2`.
    fn read(verb: &str, args: &[Arc<str>]) -> Result<WorkerRequest, String> {
        let (args, node) = strip_target_node_argument(args)?;
        Ok(WorkerRequest { ask: TransactionRequest::parse(verb, args)?, node })
    }

    fn choose(client: &mut Client<Self>, context: &mut Context<'_>) -> Option<WorkerRequest> {
        let (mix, draw) = (context.settings().workload_mix(), context.new_rng());
        Some(WorkerRequest { ask: client.memory.workload.random_transaction(mix, draw), node: None })
    }

    fn begin(&mut self, request: &WorkerRequest, context: &mut Context<'_>) -> (OperationId, ActorId) {
        let (me, settings) = (u64::from(context.me().number()), context.settings());
        self.workload.name_next_transaction(context.me(), settings.workload_mix());
        let own = u16::try_from((me - 1) % u64::from(settings.workers.max(1))).unwrap_or_default();
        let node = request.node.unwrap_or(ActorId::node(2 + own));
        self.target_worker_incarnation = self.incarnation_by_worker.get(&node).copied().unwrap_or(1);
        let (text, steps) = (request.ask.to_string(), request.ask.to_history_ops(&self.workload.what, None));
        let id = context.invoke_operation("txn", "", steps, operation_label(&text));
        context.report_fact(Fact::Client(ClientFact::RequestSent { text: text.into(), node }));
        (id, node)
    }

    fn send(
        &mut self,
        open: &mut OutstandingRequest<WorkerRequest>,
        is_retry: bool,
        context: &mut Context<'_>,
    ) -> Option<Span> {
        let (node, order) = (open.node, open.request.ask.clone());
        if is_retry {
            context.report_fact(Fact::Client(ClientFact::Retried { text: order.to_string().into(), node }));
        }
        let (life, what) = (self.target_worker_incarnation, Arc::clone(&self.workload.what));
        context.rule("request", || {
            let verb = if is_retry { "resends" } else { "sends" };
            format!(
                "{verb} transaction {what} to incarnation {life} of worker {node}",
                what = transaction_name(&what)
            )
        });
        context.send(node, Message::Request { number: open.number, life, what, order });
        Some(context.settings().timeout)
    }

    fn gave_up(&mut self, open: &OutstandingRequest<WorkerRequest>, context: &mut Context<'_>) {
        context.report_fact(Fact::Client(ClientFact::GaveUp { text: open.request.ask.to_string().into() }));
    }

    fn on_message(client: &mut Client<Self>, from: ActorId, message: Message, context: &mut Context<'_>) {
        let (number, answer) = match message {
            Message::Reply { number, answer } => (number, answer),
            Message::Restarted { life } => return client.memory.record_incarnation(from, life),
            _ => return,
        };
        let Some(open) = client.take_request_for_response(number, context) else { return };
        let order = &open.request.ask;
        if let New { life } = answer {
            // The worker has restarted, so the outcome of the request is unknown.
            client.memory.record_incarnation(from, life);
            client.memory.gave_up(&open, context);
            context.describe_response(open.id, format_args!("{from} has restarted"));
            return client.complete_request(open.id, OperationOutcome::Unknown, None, from, context);
        }
        let (workload, mix) = (&mut client.memory.workload, context.settings().workload_mix());
        let (outcome, (output, response)) = match &answer {
            Done { seen } => {
                context.describe_response(open.id, mix.format_balances(seen));
                (OperationOutcome::Ok, workload.record_success(order, seen, mix))
            }
            NotEnough { left, seen } => {
                (OperationOutcome::Failed, workload.record_insufficient_funds(order, *left, seen, mix))
            }
            conflict => (OperationOutcome::Failed, (vec![conflict.detail().to_value()], conflict.detail())),
        };
        let (text, answer) = (order.to_string().into(), response.into());
        context.report_fact(Fact::Client(ClientFact::ResponseReceived { text, answer, node: from }));
        client.complete_request(open.id, outcome, output, from, context);
    }
}
