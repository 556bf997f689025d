//! A client that sends each request to a random storage server, and picks again if the request is rejected or times out.

use super::{Context, Fact, Message, MetadataOutageLab, Settings, Timer};
use sim::prelude::*;

/// The client's behaviour. It has no state, because all its requests are the same.
#[derive(Clone, Debug, Serialize)]
pub struct StatelessClient;

impl Requests for StatelessClient {
    type Protocol = MetadataOutageLab;
    type Request = ();

    const GIVEN_UP: OperationOutcome = OperationOutcome::Failed;
    sim::default_pacing!(Timer, Settings, |settings| settings.requests);

    fn read(_: &str, arguments: &[Arc<str>]) -> Result<(), String> {
        if arguments.is_empty() { Ok(()) } else { Err("use “get c1”".to_owned()) }
    }

    fn choose(_: &mut Client<Self>, _: &mut Context<'_>) -> Option<()> {
        Some(())
    }

    fn begin(&mut self, (): &(), context: &mut Context<'_>) -> (OperationId, ActorId) {
        (context.invoke_operation("get", "", None, "get".to_owned()), Settings::CONSOLE_NODE)
    }

    /// Sends the request to a randomly chosen storage server.
    fn send(
        &mut self,
        pending: &mut OutstandingRequest<()>,
        _: bool,
        context: &mut Context<'_>,
    ) -> Option<Span> {
        let node = random_server(context.settings().storage_server_ids(), context);
        pending.node = node;
        context.report_fact(Fact::RequestSent { node });
        context.rule("request", || format!("sends its request to {node}, a randomly chosen storage server"));
        context.send(node, Message::Get { number: pending.number });
        Some(context.settings().client_retry_timeout())
    }

    fn gave_up(&mut self, _: &OutstandingRequest<()>, context: &mut Context<'_>) {
        context.report_fact(Fact::Failed);
        let limit = context.settings().client_deadline;
        context.rule("request", || format!("gives up, because no storage server served it within {limit}"));
    }

    fn on_message(client: &mut Client<Self>, from: ActorId, message: Message, context: &mut Context<'_>) {
        match message {
            Message::Here { number } => {
                let Some(pending) = client.take_request_for_response(number, context) else { return };
                context.report_fact(Fact::ResponseReceived { node: from });
                client.complete_request(pending.id, OperationOutcome::Ok, None, from, context);
            }
            Message::OutOfService { number } => {
                let Some(pending) = client.outstanding_request_for_response(number, context) else { return };
                context.describe_response(pending.id, format_args!("{from} is out of service"));
                context.report_fact(Fact::TurnedAway { node: from });
                // Pause briefly, so that a client that every server rejects does not retry in a tight loop.
                context.set_timer(Timer::Retry, Span::millis(50));
            }
            _ => {}
        }
    }
}

/// Picks one of `servers` uniformly at random.
pub(super) fn random_server(servers: impl Iterator<Item = ActorId>, context: &mut Context<'_>) -> ActorId {
    let servers: Vec<ActorId> = servers.collect();
    servers[context.new_rng().random_range(0..servers.len() as u64) as usize]
}
