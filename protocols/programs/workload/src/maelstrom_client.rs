//! A client that behaves like Maelstrom's: what it sends next, which flaws in a response it tolerates, and its final reads.
//!
//! `potholes node` uses it in both real and virtual time. The caller decides when to send.

use std::borrow::Cow;
use std::collections::BTreeSet;
use std::time::Duration;

use rand::Rng;
use serde_json::{Value, json};

use crate::{
    KafkaConsumer, KafkaGenerator, RequestOutcome, Workload, WorkloadClient, WorkloadOptions, WorkloadRequest,
};

/// The state of one client. Only the `kafka` workload uses the generator that some methods take.
#[derive(Clone, Debug)]
pub struct MaelstromClient {
    workload: Workload,
    generator: WorkloadClient,
    consumer: KafkaConsumer,
    has_started_final_polls: bool,
}

/// A flaw in a response that Maelstrom accepts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ToleratedFlaw {
    /// A read of a set returns an element twice.
    DuplicateElement,
    /// A transaction reads 0 from an unwritten register. No client writes 0, so this is unambiguous.
    ZeroForNull,
}

impl ToleratedFlaw {
    pub const ALL: [Self; 2] = [Self::DuplicateElement, Self::ZeroForNull];

    /// The `kind` of its warning in a JSON report.
    pub fn kind(self) -> &'static str {
        match self {
            Self::DuplicateElement => "duplicate",
            Self::ZeroForNull => "null",
        }
    }

    /// What the node did, to follow its name.
    pub fn warning(self) -> &'static str {
        match self {
            Self::DuplicateElement => {
                "returned an element more than once in a read. The checker ignored the duplicates"
            }
            Self::ZeroForNull => {
                "returned 0, which no client writes. The checker treated 0 as null, the value of an unwritten key"
            }
        }
    }
}

impl MaelstromClient {
    /// How long a client lets its node catch up after a final poll that returned nothing.
    pub const FINAL_POLL_RETRY_DELAY: Duration = Duration::from_millis(100);

    /// Creates client number `index`, counting from 0, out of `count` clients.
    pub fn new(workload: Workload, index: u16, count: u16, options: WorkloadOptions) -> Self {
        Self {
            workload,
            generator: WorkloadClient::with_options(workload, index, count, options)
                .never_writing_value_zero(),
            consumer: KafkaConsumer::default(),
            has_started_final_polls: false,
        }
    }

    /// Generates the next random request.
    pub fn next_request(&mut self, logs: &mut KafkaGenerator, rng: &mut impl Rng) -> WorkloadRequest {
        match self.workload {
            Workload::Kafka => logs.next_request(&self.consumer, rng),
            _ => self.generator.next_request_or_failing_cas(rng),
        }
    }

    /// Returns the next final read, or `None` when there are no more.
    pub fn next_final_read(&mut self, logs: &KafkaGenerator) -> Option<WorkloadRequest> {
        if self.workload == Workload::Kafka && !self.has_started_final_polls {
            (self.consumer, self.has_started_final_polls) = (logs.consumer_for_final_polls(), true);
        }
        match self.workload {
            Workload::Kafka => self.consumer.next_final_poll(),
            _ => self.generator.next_final_read(),
        }
    }

    /// Whether the client's final polls, if it has started any, have reached the end of every log.
    pub fn has_caught_up(&self) -> bool {
        self.consumer.has_caught_up()
    }

    /// Forgets the assigned logs and their offsets, unless the final polls have started.
    pub fn restart(&mut self) {
        if !self.has_started_final_polls {
            self.consumer = KafkaConsumer::default();
        }
    }

    /// Interprets a response's body, and returns its outcome with any flaw that had to be repaired.
    ///
    /// # Errors
    /// If the response is malformed.
    pub fn interpret(
        &mut self,
        request: &WorkloadRequest,
        body: &Value,
    ) -> Result<(RequestOutcome, Option<ToleratedFlaw>), String> {
        let (mut body, mut flaw) = (Cow::Borrowed(body), None);
        match (self.workload, request.function) {
            (Workload::Broadcast | Workload::GSet, "read") => {
                let field = if self.workload == Workload::Broadcast { "messages" } else { "value" };
                if let Some(distinct) = body[field].as_array().and_then(|all| without_duplicates(all)) {
                    body.to_mut()[field] = distinct.into();
                    flaw = Some(ToleratedFlaw::DuplicateElement);
                }
            }
            (_, "poll") if body.get("msgs") == Some(&Value::Null) && request.body["offsets"] == json!({}) => {
                body.to_mut()["msgs"] = json!({});
            }
            _ => {}
        }
        let mut outcome = self.generator.handle_response(request, &body)?;
        if let (Workload::TxnRwRegister, RequestOutcome::Ok(steps)) = (self.workload, &mut outcome) {
            for step in steps.iter_mut().filter(|step| step[0] == "r" && step[2] == 0) {
                step[2] = Value::Null;
                flaw = Some(ToleratedFlaw::ZeroForNull);
            }
        }
        Ok((outcome, flaw))
    }

    /// The outcome of a request whose response [`Self::interpret`] rejects.
    pub fn malformed_outcome() -> RequestOutcome {
        RequestOutcome::Unknown(0, "malformed response".to_owned())
    }

    /// Records how a request ended. Returns the request that must follow at once, which is the commit after a poll.
    pub fn complete(
        &mut self,
        logs: &mut KafkaGenerator,
        request: &WorkloadRequest,
        outcome: &RequestOutcome,
    ) -> Option<WorkloadRequest> {
        match outcome {
            RequestOutcome::Ok(output) if self.workload == Workload::Kafka => {
                return logs.record_result_returning_offset_commit(&mut self.consumer, request, output);
            }
            RequestOutcome::Unknown(..) => self.restart(),
            _ => {}
        }
        None
    }
}

/// Returns `elements` with only the first occurrence of each integer, or `None` if no integer is repeated.
fn without_duplicates(elements: &[Value]) -> Option<Vec<Value>> {
    let mut seen = BTreeSet::new();
    let distinct: Vec<&Value> =
        elements.iter().filter(|element| element.as_i64().is_none_or(|number| seen.insert(number))).collect();
    (distinct.len() < elements.len()).then(|| distinct.into_iter().cloned().collect())
}
