//! A client that routes each request by its cached copy of the shard map.
//!
//! It refreshes the map after a “wrong server” response or a timeout. While its map is correct, it never waits for the metadata
//! service.

use super::message::{KeyOperation, ServerResponse};
use super::settings::KeyDistribution;
use super::{Context, Fact, Message, Settings, Shard, ShardMap, ShardingLab, Timer};
use sim::client::{UniqueValueGenerator, excerpt, strip_target_node_argument, unique_value};
use sim::prelude::*;
use sim::trace::timeline_data::ToValue;

pub(super) use sim::client::key_value_operation_to_command as to_user_command;

/// The maximum length of a value, in bytes.
const MAX_VALUE_BYTES: usize = 200;

/// A read or write that a client performs, with an optional server to send it to. Without one, the client picks the key's owner
/// from its cached shard map.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct ClientRequest {
    pub ask: KeyOperation,
    pub node: Option<ActorId>,
}

/// A client's cached shard map and routing state.
#[derive(Clone, Debug, Serialize)]
pub struct ClientState {
    cached_shard_map: Arc<ShardMap>,
    unique_write_values: UniqueValueGenerator,
    /// Whether the current request has been sent at least once.
    has_sent_request: bool,
    /// Whether the latest attempt at the current request was rejected with `WrongServer`. If so, the client resends the request
    /// as soon as it receives a newer shard map.
    got_wrong_server_response: bool,
}

impl ClientState {
    /// Creates a client's state, with the run's initial shard map in its cache.
    pub fn new(settings: &Settings) -> Self {
        let (unique_write_values, has_sent_request, got_wrong_server_response) = Default::default();
        let cached_shard_map = settings.initial_shard_map().into();
        Self { cached_shard_map, unique_write_values, has_sent_request, got_wrong_server_response }
    }

    pub fn cached_shard_map(&self) -> &ShardMap {
        &self.cached_shard_map
    }
}

impl Requests for ClientState {
    type Protocol = ShardingLab;
    type Request = ClientRequest;

    sim::default_pacing!(Timer, Settings, |settings| settings.load != KeyDistribution::Off);

    fn read(verb: &str, arguments: &[Arc<str>]) -> Result<ClientRequest, String> {
        let (arguments, node) = strip_target_node_argument(arguments)?;
        let (key, value_to_put) = match (verb, arguments) {
            ("get", [key]) => (&**key, None),
            ("put", [pair]) => match pair.split_once('=').ok_or("use “put c1 k3=milk”")? {
                (key, value) if (1..=MAX_VALUE_BYTES).contains(&value.len()) => (key, Some(value.into())),
                _ => return Err(format!("a value must be 1 to {MAX_VALUE_BYTES} bytes long")),
            },
            ("put", _) => return Err("use “put c1 k3=milk” or “put c1 k3=milk to n2”".to_owned()),
            _ => return Err("use “get c1 k3” or “get c1 k3 to n2”".to_owned()),
        };
        Ok(ClientRequest { ask: KeyOperation { key: parse_key(key)?, value_to_put }, node })
    }

    /// Generates a random request. Every written value is unique, which makes histories easy to check.
    fn choose(client: &mut Client<Self>, context: &mut Context<'_>) -> Option<ClientRequest> {
        let mut draw = context.new_rng();
        let settings = context.settings();
        let key = settings.pick_random_key(&mut draw)?;
        let writes = draw.random_range(0..100) >= settings.reads_share;
        let value_to_put = writes.then(|| {
            let number = client.memory.unique_write_values.next_number(context.me(), settings.clients);
            // Use only the first 16 of `unique_value`'s 24 words, so that runs that people have shared stay the same.
            unique_value(number / 16 * 24 + number % 16)
        });
        Some(ClientRequest { ask: KeyOperation { key, value_to_put }, node: None })
    }

    fn begin(&mut self, request: &ClientRequest, context: &mut Context<'_>) -> (OperationId, ActorId) {
        let ClientRequest { ask, node } = request;
        (self.has_sent_request, self.got_wrong_server_response) = (false, false);
        let function = if ask.value_to_put.is_some() { "put" } else { "get" };
        let input = ask.value_to_put.as_ref().map(ToValue::to_value);
        let id = context.invoke_operation(function, &format!("k{}", ask.key), input, ask.to_string());
        (id, node.unwrap_or(Settings::METADATA_SERVICE))
    }

    /// Routes the request by the cached map. After a timeout it also fetches the map, without waiting for it.
    fn send(
        &mut self,
        pending: &mut OutstandingRequest<ClientRequest>,
        is_retry: bool,
        context: &mut Context<'_>,
    ) -> Option<Span> {
        if is_retry {
            context.send(Settings::METADATA_SERVICE, Message::Fetch);
        }
        let ClientRequest { ask, node } = pending.request.clone();
        let shard = self.cached_shard_map.shard_at_position(context.settings().key_position(ask.key))?;
        let (text, node) = (ask.to_string().into(), node.unwrap_or(shard.owner));
        let fact = if self.has_sent_request {
            Fact::Retried { text, node }
        } else {
            Fact::RequestSent { text, node }
        };
        context.report_fact(fact);
        (pending.node, self.has_sent_request, self.got_wrong_server_response) = (node, true, false);
        let (number, &Shard { id, owner, epoch, .. }) = (pending.number, shard);
        context.rule("route", || {
            format!(
                "sends “{ask}” to {node}; its map says that {owner} owns the key's shard ({id}) in epoch {epoch}"
            )
        });
        context.send(node, Message::Request { number, shard: shard.id, epoch, ask });
        Some(context.settings().timeout)
    }

    fn gave_up(&mut self, pending: &OutstandingRequest<ClientRequest>, context: &mut Context<'_>) {
        context.report_fact(Fact::GaveUp { text: pending.request.ask.to_string().into() });
    }

    fn on_message(client: &mut Client<Self>, from: ActorId, message: Message, context: &mut Context<'_>) {
        match message {
            Message::Map(map) => on_shard_map(client, map, context),
            Message::Reply { number, answer: ServerResponse::WrongServer { .. } } => {
                // This attempt had no effect, but an earlier one may have, so retry with a newer map instead of failing.
                let Some(pending) = client.outstanding_request_for_response(number, context) else { return };
                let text = pending.request.ask.to_string().into();
                context.describe_response(pending.id, format_args!("{from} does not own the shard"));
                context.report_fact(Fact::Misrouted { text, node: from });
                client.memory.got_wrong_server_response = true;
                context.rule("refresh", || {
                    format!("fetches the shard map, because {from} said that it is the wrong server")
                });
                context.send(Settings::METADATA_SERVICE, Message::Fetch);
                let retry_delay = context.settings().latency_max * 2 + context.settings().resend_interval;
                context.set_timer(Timer::Retry, retry_delay.min(context.settings().timeout));
            }
            Message::Reply { number, answer } => {
                let Some(pending) = client.take_request_for_response(number, context) else { return };
                let (text, answer_label) = (pending.request.ask.to_string().into(), answer.label());
                context.report_fact(Fact::ResponseReceived { text, answer: answer_label.into(), node: from });
                let output = if let ServerResponse::Found(it) = answer { Some(it.to_value()) } else { None };
                client.complete_request(pending.id, OperationOutcome::Ok, output, from, context);
            }
            _ => {}
        }
    }
}

fn on_shard_map(client: &mut Client<ClientState>, map: Arc<ShardMap>, context: &mut Context<'_>) {
    let (epoch, mine) = (map.epoch, client.memory.cached_shard_map.epoch);
    if epoch <= mine {
        return context.rule("refresh", || {
            format!("ignores the shard map for epoch {epoch} because it already has epoch {mine}")
        });
    }
    client.memory.cached_shard_map = map;
    context.report_fact(Fact::Learned { epoch });
    context.rule("refresh", || {
        format!("adopts the shard map for epoch {epoch}, which is newer than its own (epoch {mine})")
    });
    if client.memory.got_wrong_server_response {
        client.send_outstanding_request(false, context);
    }
}

impl Settings {
    /// Picks the key for a generated request from the configured distribution. Returns `None` if the settings turn generated
    /// requests off.
    fn pick_random_key(&self, draw: &mut KeyedRng) -> Option<u16> {
        let keys = u64::from(self.keys.max(1));
        let key = match self.load {
            KeyDistribution::Off => return None,
            KeyDistribution::HotKey if draw.random_ratio(1, 2) => keys / 2,
            KeyDistribution::Uniform | KeyDistribution::HotKey => draw.random_range(0..keys),
            KeyDistribution::Zipf => {
                let weight = |key: u64| 1_000_000_000 / (key + 1);
                let mut left = draw.random_range(0..(0..keys).map(weight).sum::<u64>());
                (0..keys).find(|key| {
                    let hit = left < weight(*key);
                    left = left.saturating_sub(weight(*key));
                    hit
                })?
            }
        };
        Some(key as u16)
    }
}

/// Parses a key such as `k3`.
///
/// # Errors
/// Returns a message that gives the valid range.
pub fn parse_key(word: &str) -> Result<u16, String> {
    let number = word.strip_prefix('k').and_then(|number| number.parse::<u16>().ok());
    let wrong = || format!("“{}” is not a valid key. Use a key from k0 to k511", excerpt(word));
    number.filter(|key| *key < 512).ok_or_else(wrong)
}

#[cfg(test)]
mod tests {
    use super::super::settings::tests::settings;
    use super::*;
    use sim::environment::random::RandomPurpose;

    fn read(verb: &str, words: &str) -> Result<ClientRequest, String> {
        ClientState::read(verb, &words.split_whitespace().map(Into::into).collect::<Vec<_>>())
    }

    #[test]
    fn commands_are_parsed() {
        let ask = KeyOperation { key: 3, value_to_put: Some("milk".into()) };
        assert_eq!(read("put", "k3=milk"), Ok(ClientRequest { ask: ask.clone(), node: None }));
        assert_eq!(read("put", "k3=milk to n2"), Ok(ClientRequest { ask, node: Some(ActorId::node(2)) }));
        assert_eq!(read("get", "k0").map(|request| request.ask.to_string()), Ok("get k0".to_owned()));
        for (verb, words) in [
            ("put", "k3"),
            ("put", ""),
            ("put", "k3="),
            ("put", "x=1"),
            ("get", ""),
            ("get", "k512"),
            ("get", "k3 k4"),
            ("get", "k3 to c1"),
        ] {
            assert!(read(verb, words).is_err(), "{verb} {words}");
        }
    }

    fn key_counts(load: &str) -> Vec<u32> {
        let settings = settings(&[load]);
        let mut counts = vec![0; usize::from(settings.keys)];
        for time in 0..20_000 {
            let mut draw = KeyedRng::new(1, RandomPurpose::Workload, 1, time, 0);
            if let Some(key) = settings.pick_random_key(&mut draw) {
                counts[usize::from(key)] += 1;
            }
        }
        counts
    }

    #[test]
    fn keys_follow_the_configured_distribution() {
        let zipf = key_counts("load=zipf");
        // k0 gets 1 / (1 + 1/2 + … + 1/48) of all requests, k1 half as many, k2 a third, and so on.
        let first = 20_000.0 / (1..=48).map(|k| 1.0 / f64::from(k)).sum::<f64>();
        for (key, share) in [(0, 1.0), (1, 0.5), (2, 1.0 / 3.0), (9, 0.1)] {
            let expected = first * share;
            assert!((f64::from(zipf[key]) / expected - 1.0).abs() < 0.15, "k{key}: {}", zipf[key]);
        }
        assert!(key_counts("load=uniform").iter().all(|count| (300..550).contains(count)));
        let celebrity = key_counts("load=hot-key");
        assert!((9_700..10_800).contains(&celebrity[24]), "{}", celebrity[24]);
        assert_eq!(key_counts("load=off").iter().sum::<u32>(), 0);
    }
}
