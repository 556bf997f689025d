//! A test like Maelstrom's, which the `time_limit` setting selects for an external program.
//!
//! Clients send at a steady rate until the time limit, stay quiet while the nodes converge, and then make their final reads. Only
//! those reads must be up to date. `potholes node --virtual-time` sets up such a run.

use crate::settings::Settings;
use crate::{Context, Fact, Timer};
use serde_json::Value as Json;
use sim::environment::network::{LatencyModel, LinkProfile, Network};
use sim::prelude::*;
use sim::trace::FactRecord;
use workload::{KafkaGenerator, MaelstromClient, RequestOutcome, WorkloadOptions, WorkloadRequest};

/// When clients start to send. The nodes have until then to initialise.
pub const WORKLOAD_START: Time = Time::millis(1_000);
/// The latency of a message that Maelstrom does not delay. Virtual time would stand still if nodes could exchange messages instantly.
pub const MIN_LATENCY: Span = Span::micros(50);
/// The number of requests by which a client may fall behind its rate and still catch up.
const MAX_BACKLOG: u64 = 8;

/// When the final reads start, or `None` if the run is not a test like Maelstrom's.
pub fn final_reads_start(settings: &Settings) -> Option<Time> {
    is_selected(settings).then(|| WORKLOAD_START + settings.time_limit + settings.convergence_time)
}

pub(crate) fn is_selected(settings: &Settings) -> bool {
    settings.time_limit > Span::ZERO && settings.program.external.is_some()
}

fn server_latency(settings: &Settings) -> LatencyModel {
    let (min, max) = (settings.latency_min, settings.latency_max.max(settings.latency_min));
    match settings.exponential_latency {
        true => LatencyModel::Exponential { min, mean: Span((max.0 - min.0) / 2) },
        false => LatencyModel::Uniform(min, max),
    }
}

/// The network of such a test, in which clients sit next to their nodes.
pub(crate) fn network(settings: &Settings) -> Option<Network> {
    let clients = LinkProfile::lossless(LatencyModel::Fixed(MIN_LATENCY));
    is_selected(settings)
        .then(|| Network::full_mesh(LinkProfile::lossless(server_latency(settings)), clients))
}

/// How long a service holds a request. Its links are as fast as a client's, but a round trip must take as long as one to a node.
pub(crate) fn service_delay(context: &mut Context<'_>) -> Span {
    if !is_selected(context.settings()) {
        return Span::ZERO;
    }
    let latency = server_latency(context.settings());
    let round_trip = latency.sample(context.new_rng()) + latency.sample(context.new_rng());
    Span(round_trip.0.saturating_sub(2 * MIN_LATENCY.0))
}

/// The error behind a [`Fact::Refused`], which holds only a description of it.
struct ErrorResponse {
    code: u32,
    text: String,
}

/// The outcome of `request` that a client's fact reports, if it reports one.
pub fn reported_outcome(
    trace: &sim::Trace,
    fact: &FactRecord<'_>,
    request: &WorkloadRequest,
) -> Option<RequestOutcome> {
    Some(match fact.downcast()? {
        Fact::ResponseReceived { output, .. } => RequestOutcome::Ok(output.to_vec()),
        Fact::Refused { .. } => {
            let ErrorResponse { code, text } = trace.annotation(fact.event)?;
            request.error_outcome(*code, text.clone())
        }
        Fact::InvalidResponse { .. } => MaelstromClient::malformed_outcome(),
        Fact::GaveUp { .. } => request.timeout_outcome(),
        _ => return None,
    })
}

/// A [`MaelstromClient`], and the time at which it sends next.
#[derive(Clone, Debug)]
pub(crate) struct TimedClient {
    client: MaelstromClient,
    logs: KafkaGenerator,
    /// When the next request is due, on the client's monotonic clock.
    due: Time,
    /// The commit that must follow the latest poll.
    commit: Option<WorkloadRequest>,
}

impl TimedClient {
    pub fn start(context: &Context<'_>) -> Option<Box<Self>> {
        let settings = Some(context.settings()).filter(|settings| is_selected(settings))?;
        let workload = settings.workload.workload();
        let index = context.me().number() - 1;
        let usual = WorkloadOptions::maelstrom_default_for(workload);
        let or = |chosen, usual| if chosen == 0 { usual } else { chosen };
        let options = WorkloadOptions {
            keys: or(settings.key_count, usual.keys),
            writes: or(settings.max_writes_per_key, usual.writes),
            steps: or(settings.max_txn_length, usual.steps),
        };
        let offset = match index < settings.clients {
            true => Span(settings.think_time.0 * u64::from(index) / u64::from(settings.clients))
                .min(settings.time_limit),
            // This client only makes final reads.
            false => settings.time_limit,
        };
        Some(Box::new(Self {
            client: MaelstromClient::new(workload, index, settings.clients, options),
            logs: KafkaGenerator::with_one_long_log(options).owned_by(index, settings.clients),
            due: WORKLOAD_START + offset,
            commit: None,
        }))
    }

    /// Returns the request that is due now. Otherwise it sets the timer for the next one, if there is one.
    pub fn next_request(&mut self, context: &mut Context<'_>) -> Option<WorkloadRequest> {
        let (now, settings) = (context.monotonic_time(), context.settings());
        let (think, clients, final_reads) =
            (settings.think_time, settings.clients, final_reads_start(settings)?);
        if self.commit.is_some() {
            return self.commit.take();
        }
        if (WORKLOAD_START + settings.time_limit..final_reads).contains(&now) {
            self.due = final_reads;
        }
        if now < self.due {
            self.set_timer(context);
            return None;
        }
        if now >= final_reads {
            self.due = now + Span(MaelstromClient::FINAL_POLL_RETRY_DELAY.as_nanos() as u64);
            return self.client.next_final_read(&self.logs);
        }
        let mut rng = context.new_rng();
        let earliest = Time(now.0.saturating_sub(think.0 * MAX_BACKLOG));
        self.due = (self.due.max(earliest) + Span(rng.random_below(2 * think.0))).min(final_reads);
        self.logs.advance_to(now.since(WORKLOAD_START).0 * u64::from(clients) / think.0);
        Some(self.client.next_request(&mut self.logs, &mut rng))
    }

    pub fn set_timer(&self, context: &mut Context<'_>) {
        let wait =
            if self.commit.is_some() { 0 } else { self.due.0.saturating_sub(context.monotonic_time().0) };
        context.set_timer(Timer::Think, Span(wait).max(Span::micros(1)));
    }

    /// Interprets a response, and logs any flaw that Maelstrom tolerates.
    pub fn on_response(
        &mut self,
        node: ActorId,
        request: &WorkloadRequest,
        body: &Json,
        context: &mut Context<'_>,
    ) -> Result<RequestOutcome, String> {
        let mut outcome = self.client.interpret(request, body).map(|(outcome, flaw)| {
            if let Some(flaw) = flaw {
                context
                    .report_fact(Fact::Logs { text: format!("{node} {}", flaw.warning()).into(), line: 0 });
            }
            outcome
        });
        self.complete(request, outcome.as_ref().unwrap_or(&MaelstromClient::malformed_outcome()));
        if let Ok(RequestOutcome::Failed(code, text) | RequestOutcome::Unknown(code, text)) = &mut outcome {
            context.annotate(ErrorResponse { code: *code, text: text.clone() });
            *text = format!("{text} (code {code})");
        }
        outcome
    }

    pub fn complete(&mut self, request: &WorkloadRequest, outcome: &RequestOutcome) {
        self.commit = self.client.complete(&mut self.logs, request, outcome);
        // Only a final poll that returned nothing waits before the next one.
        if self.commit.is_some() && !self.client.has_caught_up() {
            self.due = Time::ZERO;
        }
    }
}
