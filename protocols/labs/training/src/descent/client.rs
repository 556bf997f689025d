//! The clients' requests: training for more steps, and reading how many steps are saved.

use super::message::ClientRequest;
use super::settings::MAX_STEPS_PER_REQUEST;
use super::{Context, DistributedTraining, Fact, Message, ServerResponse, Settings, Timer};
use sim::client::excerpt;
use sim::prelude::*;

type PendingRequest = OutstandingRequest<ClientRequest>;

/// The client's behaviour: it asks the parameter server to train for more steps, or how many steps are saved.
#[derive(Clone, Debug, Serialize)]
pub struct TrainingClient;

impl Requests for TrainingClient {
    type Protocol = DistributedTraining;
    type Request = ClientRequest;

    sim::default_pacing!(Timer, Settings);

    fn read(verb: &str, args: &[Arc<str>]) -> Result<ClientRequest, String> {
        match (verb, args) {
            ("read", []) => Ok(ClientRequest::Read),
            ("read", _) => Err("expected a command such as “read c1”".to_owned()),
            (_, [word]) => match word.parse() {
                Ok(steps @ 1..=MAX_STEPS_PER_REQUEST) => Ok(ClientRequest::Train { steps }),
                _ => Err(format!(
                    "“{}” is not a valid number of steps. Use a number from 1 to {MAX_STEPS_PER_REQUEST}.",
                    excerpt(word)
                )),
            },
            _ => Err("expected a command such as “train c1 5”".to_owned()),
        }
    }

    fn choose(_: &mut Client<Self>, context: &mut Context<'_>) -> Option<ClientRequest> {
        let mut draw = context.new_rng();
        if draw.random_range(0..100) < context.settings().reads_share {
            return Some(ClientRequest::Read);
        }
        Some(ClientRequest::Train { steps: draw.random_range(1..=MAX_STEPS_PER_REQUEST) })
    }

    /// The history models progress as a counter: training adds steps, and a read returns the total.
    fn begin(&mut self, ask: &ClientRequest, context: &mut Context<'_>) -> (OperationId, ActorId) {
        let (function, input) = match ask {
            ClientRequest::Train { steps } => ("add", Some(Value::from(*steps))),
            ClientRequest::Read => ("read", None),
        };
        let label = ask.operation_label();
        (context.invoke_operation(function, "", input, label), Settings::SERVER_NODE)
    }

    fn send(&mut self, open: &mut PendingRequest, is_retry: bool, context: &mut Context<'_>) -> Option<Span> {
        let (text, node) = (open.request.operation_label().into(), open.node);
        context.report_fact(if is_retry {
            Fact::Retried { text, node }
        } else {
            Fact::RequestSent { text, node }
        });
        context.rule("request", || {
            let verb = if is_retry { "resends" } else { "sends" };
            format!("{verb} request {} to the parameter server", open.number)
        });
        context.send(node, Message::Request { number: open.number, ask: open.request.clone() });
        Some(context.settings().timeout)
    }

    fn gave_up(&mut self, open: &PendingRequest, context: &mut Context<'_>) {
        context.report_fact(Fact::GaveUp { text: open.request.operation_label().into() });
    }

    fn on_message(client: &mut Client<Self>, from: ActorId, message: Message, context: &mut Context<'_>) {
        let Message::Reply { number, answer } = message else { return };
        let Some(open) = client.take_request_for_response(number, context) else { return };
        let (text, told) = (open.request.operation_label().into(), answer.detail().into());
        let (outcome, step) = match answer {
            ServerResponse::Saved { step, .. } => (OperationOutcome::Ok, step),
            ServerResponse::TooManyPendingSteps => {
                context.describe_response(open.id, "too many steps are pending");
                (OperationOutcome::Failed, 0)
            }
        };
        context.report_fact(Fact::ResponseReceived { text, answer: told, node: from, step });
        let output = (open.request == ClientRequest::Read).then(|| Value::from(step));
        client.complete_request(open.id, outcome, output, from, context);
    }
}

/// Returns the command that a user would type to issue the same operation.
pub(super) fn to_user_command(operation: &OperationRecord) -> Option<String> {
    let client = operation.client;
    let [steps] = &operation.input[..] else { return Some(format!("read {client}")) };
    Some(format!("train {client} {steps}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn commands_are_parsed_and_invalid_ones_rejected() {
        let request = |verb: &str, words: &str| {
            TrainingClient::read(verb, &words.split_whitespace().map(Into::into).collect::<Vec<_>>())
        };
        assert_eq!(request("train", "5"), Ok(ClientRequest::Train { steps: 5 }));
        assert_eq!(request("read", ""), Ok(ClientRequest::Read));
        for (verb, words) in [("train", ""), ("train", "0"), ("train", "6"), ("train", "x"), ("read", "5")] {
            assert!(request(verb, words).is_err(), "{verb} {words}");
        }
    }
}
