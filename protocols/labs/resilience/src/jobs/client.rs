//! The clients' requests: placing an order, which starts a workflow, and reading the payment ledger.

use super::job::{JobId, LedgerPage, WorkflowOutcome};
use super::message::{describe_outcome, describe_payments};
use super::{Context, Fact, JobsLab, Message, Settings, Timer, WORKFLOW_SERVICE_NODE};
use sim::client::UniqueValueGenerator;
use sim::prelude::*;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub enum JobsClientRequest {
    PlaceOrder,
    /// Reads one page of the payment service's record of payments. `None` means the page that covers the client's latest order.
    Books(Option<LedgerPage>),
}

/// What a client remembers between requests: the ID of its latest workflow, and a generator for new IDs.
#[derive(Clone, Debug, Default, Serialize)]
pub struct ClientState {
    job_id_source: UniqueValueGenerator,
    last_job_id: JobId,
}

impl ClientState {
    /// The label of a request, such as `order milk`.
    pub fn request_label(&self, request: JobsClientRequest) -> String {
        match request {
            JobsClientRequest::PlaceOrder => format!("order {}", self.last_job_id),
            JobsClientRequest::Books(page) => format!("read ledger {}", self.page_or_latest(page)),
        }
    }

    fn page_or_latest(&self, page: Option<LedgerPage>) -> LedgerPage {
        page.unwrap_or(self.last_job_id.ledger_page())
    }
}

impl Requests for ClientState {
    type Protocol = JobsLab;
    type Request = JobsClientRequest;

    sim::default_pacing!(Timer, Settings);

    fn read(verb: &str, args: &[Arc<str>]) -> Result<JobsClientRequest, String> {
        match (verb, args) {
            ("order", []) => Ok(JobsClientRequest::PlaceOrder),
            ("order", _) => Err("order takes only a client, as in “order c1”".to_owned()),
            ("ledger", []) => Ok(JobsClientRequest::Books(None)),
            ("ledger", [page]) => Ok(JobsClientRequest::Books(Some(LedgerPage::parse(page)?))),
            _ => Err("ledger takes a client and an optional page, as in “ledger c1 page1”".to_owned()),
        }
    }

    fn choose(client: &mut Client<Self>, context: &mut Context<'_>) -> Option<JobsClientRequest> {
        let (mut draw, last) = (context.new_rng(), client.memory.last_job_id.ledger_page());
        if draw.random_range(0..100) >= context.settings().reads_share {
            return Some(JobsClientRequest::PlaceOrder);
        }
        // Sometimes read the previous page, where a late payment may have landed.
        let page = LedgerPage(last.0.saturating_sub(draw.random_range(0..2)).max(1));
        Some(JobsClientRequest::Books(Some(page)))
    }

    fn begin(&mut self, request: &JobsClientRequest, context: &mut Context<'_>) -> (OperationId, ActorId) {
        match request {
            JobsClientRequest::PlaceOrder => {
                let number = self.job_id_source.next_number(context.me(), context.settings().clients);
                self.last_job_id = JobId(number);
                let page = self.last_job_id.ledger_page().to_string();
                let (input, label) = ([self.last_job_id.to_value()], self.request_label(*request));
                (context.invoke_operation("append", &page, input, label), WORKFLOW_SERVICE_NODE)
            }
            JobsClientRequest::Books(page) => {
                let page = self.page_or_latest(*page).to_string();
                let label = self.request_label(*request);
                let id = context.invoke_operation("read", &page, None, label);
                (id, context.settings().external_service_node(true))
            }
        }
    }

    fn send(
        &mut self,
        open: &mut OutstandingRequest<JobsClientRequest>,
        is_retry: bool,
        context: &mut Context<'_>,
    ) -> Option<Span> {
        if is_retry {
            context.report_fact(Fact::Retried { what: self.request_label(open.request).into() });
        }
        let number = open.number;
        let message = match open.request {
            JobsClientRequest::PlaceOrder => Message::Order { number, job: self.last_job_id },
            JobsClientRequest::Books(page) => Message::Ledger { number, page: self.page_or_latest(page) },
        };
        context.send(open.node, message);
        Some(context.settings().timeout)
    }

    fn gave_up(&mut self, open: &OutstandingRequest<JobsClientRequest>, context: &mut Context<'_>) {
        context.report_fact(Fact::GivesUp { what: self.request_label(open.request).into() });
    }

    fn on_message(client: &mut Client<Self>, from: ActorId, message: Message, context: &mut Context<'_>) {
        let mut failure = None;
        let (number, outcome, output) = match message {
            Message::Reply { number, end, paid } => {
                let outcome = match (end, paid) {
                    (WorkflowOutcome::Completed, _) => OperationOutcome::Ok,
                    (_, None) => OperationOutcome::Failed,
                    // The job may have been paid for, so it has neither succeeded nor failed cleanly.
                    (_, Some(_)) => OperationOutcome::Unknown,
                };
                context.rule("order", || format!("learns that {}", describe_outcome(end, paid)));
                failure = (outcome != OperationOutcome::Ok).then(|| describe_outcome(end, paid));
                // A clean failure is a definite result: nothing was appended to the ledger.
                (number, outcome, (outcome == OperationOutcome::Failed).then_some(Value::Nil))
            }
            Message::LedgerPage { number, jobs } => {
                context.note_decision(|| format!("learns that {}", describe_payments(&jobs)));
                (number, OperationOutcome::Ok, Some(jobs.to_value()))
            }
            _ => return,
        };
        if let Some(open) = client.take_request_for_response(number, context) {
            if let Some(reason) = failure {
                context.describe_response(open.id, reason);
            }
            client.complete_request(open.id, outcome, output, from, context);
        }
    }
}

/// Returns the command that a user would type to issue the same operation.
pub(super) fn to_user_command(operation: &OperationRecord) -> Option<String> {
    let OperationRecord { client, key, function, .. } = operation;
    Some(if *function == "append" { format!("order {client}") } else { format!("ledger {client} {key}") })
}

/// Validates a user command for a client or for the workflow service.
///
/// # Errors
/// Returns a message that describes the expected arguments.
pub(super) fn validate_command(verb: &str, args: &[Arc<str>]) -> Result<(), String> {
    match (verb, args) {
        ("deploy" | "blank", []) => Ok(()),
        ("deploy" | "blank", _) => Err(format!("{verb} takes only the workflow service, as in “{verb} n1”")),
        _ => ClientState::read(verb, args).map(|_| ()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn commands_are_validated() {
        let read = |verb: &str, words: &str| {
            validate_command(verb, &words.split_whitespace().map(Into::into).collect::<Vec<_>>())
        };
        for (verb, words) in
            [("order", ""), ("ledger", ""), ("ledger", "page7"), ("deploy", ""), ("blank", "")]
        {
            assert_eq!(read(verb, words), Ok(()), "{verb} {words}");
        }
        for (verb, words) in [("order", "milk"), ("ledger", "7"), ("ledger", "page1 page2"), ("deploy", "v2")]
        {
            assert!(read(verb, words).is_err(), "{verb} {words}");
        }
    }

    #[test]
    fn a_ledger_read_defaults_to_the_page_of_the_latest_order() {
        let customer = ClientState { last_job_id: JobId(9), ..ClientState::default() };
        assert_eq!(customer.request_label(JobsClientRequest::Books(None)), "read ledger page2");
    }
}
