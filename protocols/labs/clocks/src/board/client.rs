//! The client: sends one request at a time to a server, retries it, and eventually gives up.
//!
//! A post is retried at the same server, which deduplicates it by request number. Reads and pins move on to
//! the next server. A client attaches the timestamps that it has seen to its posts, whichever server they go
//! to. Out-of-band communication between clients carries no timestamps, so no logical clock can capture a
//! telephone call (Lamport 1978, “Anomalous Behavior”).

use super::message::{ClientRequest, Response};
use super::{Context, Fact, MaxSeenTimestamps, Message, MessageBoard, Settings, Timer, Timestamps};
use sim::client::excerpt;
use sim::prelude::*;

/// The words used in generated posts.
const SAMPLE_POST_WORDS: [&str; 8] = ["tea", "milk", "salt", "bread", "rice", "soap", "figs", "mint"];
/// The maximum length of a post, in characters.
const MAX_POST_CHARS: usize = 40;

/// An operation and the server to send it to. If `target_server` is `None`, the client chooses.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct RequestAndServer {
    pub request: ClientRequest,
    pub target_server: Option<ActorId>,
}

/// A request that awaits its response.
type OutstandingBoardRequest = OutstandingRequest<RequestAndServer>;

/// What a message board client remembers between requests: the last known leaseholder and the highest timestamps that it has
/// seen.
#[derive(Clone, Debug, Default, Serialize)]
pub struct BoardClient {
    /// The last known leaseholder.
    known_leaseholder: Option<ActorId>,
    /// The highest timestamps of the posts that this client has seen.
    seen_timestamps: Option<Arc<MaxSeenTimestamps>>,
}

impl BoardClient {
    /// The highest timestamps of the posts that this client has seen, or `None` if it has seen no post.
    pub fn seen_timestamps(&self) -> Option<&MaxSeenTimestamps> {
        self.seen_timestamps.as_deref()
    }

    /// Merges the timestamps of a post that the client has just seen into the highest ones that it has seen so far. This also
    /// accounts for every post that happened before that one.
    fn merge_timestamps(&mut self, stamps: &Timestamps) {
        let first = || Arc::new(MaxSeenTimestamps::from_timestamps(stamps));
        Arc::make_mut(self.seen_timestamps.get_or_insert_with(first)).merge(stamps);
    }
}

impl Requests for BoardClient {
    type Protocol = MessageBoard;
    type Request = RequestAndServer;

    sim::default_pacing!(Timer, Settings);

    /// Parses `milk to n2` for a post or pin, or `from n3` for a read.
    fn read(verb: &str, args: &[Arc<str>]) -> Result<RequestAndServer, String> {
        const READ_USAGE: &str = "read takes only a client and an optional server, as in “read c1 from n3”";
        let (args, target_server) = match args {
            [rest @ .., way, node] if matches!(&**way, "to" | "from") => (rest, Some(parse_server(node)?)),
            all => (all, None),
        };
        let text = args.join(" ");
        if text.chars().count() > MAX_POST_CHARS {
            return Err(format!("a post can have at most {MAX_POST_CHARS} characters"));
        }
        let request = match (verb, args.is_empty()) {
            ("read", true) => ClientRequest::Read,
            ("read", false) => return Err(READ_USAGE.to_owned()),
            (verb, true) => return Err(format!("{verb} needs some text, as in “{verb} c1 milk to n2”")),
            ("pin", false) => ClientRequest::Pin(text.into()),
            (_, false) => ClientRequest::Post(text.into()),
        };
        Ok(RequestAndServer { request, target_server })
    }

    fn choose(client: &mut Client<Self>, context: &mut Context<'_>) -> Option<RequestAndServer> {
        let (reads, pins) = (context.settings().reads, context.settings().pins);
        let mut draw = context.new_rng();
        let (kind, word) = (draw.random_range(0..100), draw.random_below(SAMPLE_POST_WORDS.len() as u64));
        let word = SAMPLE_POST_WORDS[word as usize];
        let text = || format!("{word} {}.{}", context.me().number(), client.last_request_number() + 1).into();
        let request = match kind {
            _ if kind < reads => ClientRequest::Read,
            _ if kind < reads + pins => ClientRequest::Pin(text()),
            _ => ClientRequest::Post(text()),
        };
        Some(RequestAndServer { request, target_server: None })
    }

    fn begin(&mut self, request: &RequestAndServer, context: &mut Context<'_>) -> (OperationId, ActorId) {
        let ask = &request.request;
        let input = match ask {
            ClientRequest::Post(text) | ClientRequest::Pin(text) => Some(Value::Text(Arc::clone(text))),
            ClientRequest::Read => None,
        };
        let id = context.invoke_operation(ask.kind(), "", input, ask.label());
        let servers = u64::from(context.settings().servers.max(1));
        let random_server = Settings::server_id(context.new_rng().random_range(0..servers) as u16);
        let likely = if matches!(ask, ClientRequest::Pin(_)) { self.known_leaseholder } else { None };
        let named = request.target_server.filter(|to| context.settings().is_board_server(*to));
        (id, named.or(likely).unwrap_or(random_server))
    }

    /// Sends the open request. A post is retried at the same server, and any other request at the next one.
    fn send(
        &mut self,
        open: &mut OutstandingBoardRequest,
        is_retry: bool,
        context: &mut Context<'_>,
    ) -> Option<Span> {
        let (ask, number) = (open.request.request.clone(), open.number);
        let posts = matches!(ask, ClientRequest::Post(_));
        if is_retry && !posts {
            open.node = nth_next_server(open.node, 1, context.settings());
        }
        let (text, node) = (ask.label().into(), open.node);
        let sent =
            if is_retry { Fact::Retried { text, node } } else { Fact::RequestSent { number, text, node } };
        context.report_fact(sent);
        let stamped = posts && !context.settings().potholes.clients_drop_timestamps;
        let seen_timestamps = self.seen_timestamps.clone().filter(|_| stamped);
        if posts {
            context.rule("request", || match seen_timestamps.as_deref() {
                Some(MaxSeenTimestamps { lamport, vector, .. }) => {
                    format!("attaches Lamport timestamp {lamport} and vector {vector} to its post")
                }
                None if let Some(MaxSeenTimestamps { lamport, vector, .. }) = self.seen_timestamps() => format!("attaches no timestamps to its post, although it has seen Lamport timestamp {lamport} and \
                     vector {vector}"),
None => "attaches no timestamps to its post".to_owned(),
            });
            context.concerns(&ask);
        }
        context.send(node, Message::Request { number, ask, told: seen_timestamps });
        Some(context.settings().timeout)
    }

    fn gave_up(&mut self, open: &OutstandingBoardRequest, context: &mut Context<'_>) {
        self.known_leaseholder = None;
        context.report_fact(Fact::GaveUp { text: open.request.request.label().into() });
    }

    fn on_message(client: &mut Client<Self>, from: ActorId, message: Message, context: &mut Context<'_>) {
        let Message::Reply { number, answer } = message else { return };
        if let Response::NotMine(holder) = answer {
            let Some(open) = client.outstanding_request_for_response(number, context) else { return };
            context.describe_response(open.id, format_args!("{from} does not hold the lease"));
            if open.node == from {
                retry_at_leaseholder(open, holder, context);
            }
            client.memory.known_leaseholder = holder;
            return;
        }
        let Some(open) = client.take_request_for_response(number, context) else { return };
        let text = open.request.request.label().into();
        let (output, post) = match answer {
            Response::Last(Some(post)) => (Some(Value::Text(Arc::clone(&post.text))), Some(post)),
            Response::Last(None) => (Some(Value::Nil), None),
            Response::Pinned(epoch) => {
                client.memory.known_leaseholder = Some(from);
                (Some(epoch.into()), None)
            }
            Response::Posted(post) => (None, Some(post)),
            Response::TimestampTooFarAhead => {
                context.report_fact(Fact::Rejected { text, node: from });
                let reason = Some(Value::from("too far ahead"));
                return client.complete_request(open.id, OperationOutcome::Failed, reason, from, context);
            }
            Response::NotMine(_) => (None, None),
        };
        context.report_fact(Fact::ResponseReceived {
            text,
            node: from,
            post: post.as_ref().map(|post| post.id),
        });
        if let Some(post) = post {
            context.rule("request", || {
                format!("sees the post “{}” and its timestamps in {from}'s response", post.text)
            });
            client.memory.merge_timestamps(&post.stamps);
        }
        client.complete_request(open.id, OperationOutcome::Ok, output, from, context);
    }
}

/// Parses the ID of any node but the time server.
fn parse_server(word: &str) -> Result<ActorId, String> {
    let server = word.parse().ok().filter(|node: &ActorId| node.is_node() && *node != Settings::TIME_SERVER);
    server.ok_or_else(|| format!("“{}” is not a server. Use a server's ID, such as n2", excerpt(word)))
}

/// The server `steps` places after `node`, wrapping around.
fn nth_next_server(node: ActorId, steps: u16, settings: &Settings) -> ActorId {
    Settings::server_id((Settings::server_index(node) + steps) % settings.servers.max(1))
}

/// Schedules an early retry of a request that a server refused because it does not hold the lease. The retry goes to `holder` if
/// that is known, and otherwise to the next server.
fn retry_at_leaseholder(
    request: &mut OutstandingBoardRequest,
    holder: Option<ActorId>,
    context: &mut Context<'_>,
) {
    if let Some(holder) = holder {
        // Select the server before the holder, because the retry advances to the next one.
        request.node = nth_next_server(holder, context.settings().servers.max(1) - 1, context.settings());
    }
    context.set_timer(Timer::Retry, Span(context.settings().timeout.0 / 8 + 1));
}

/// Returns the user command that would repeat `operation`, such as `post c1 milk to n2`. The command names the server that
/// responded, because the choice of server matters in this lab.
pub(super) fn to_user_command(operation: &OperationRecord) -> Option<String> {
    let client = operation.client;
    let by = |way: &str| operation.answered_by.map(|node| format!(" {way} {node}")).unwrap_or_default();
    match (operation.function, operation.input.first()) {
        ("read", _) => Some(format!("read {client}{}", by("from"))),
        (verb, Some(Value::Text(text))) => Some(format!("{verb} {client} {text}{}", by("to"))),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn request(verb: &str, words: &str) -> Result<RequestAndServer, String> {
        BoardClient::read(verb, &words.split_whitespace().map(Into::into).collect::<Vec<_>>())
    }

    #[test]
    fn commands_are_parsed() {
        let n2 = Some(ActorId::node(2));
        assert_eq!(
            request("post", "milk to n2"),
            Ok(RequestAndServer { request: ClientRequest::Post("milk".into()), target_server: n2 })
        );
        assert_eq!(
            request("post", "more milk"),
            Ok(RequestAndServer { request: ClientRequest::Post("more milk".into()), target_server: None })
        );
        assert_eq!(
            request("read", "from n2"),
            Ok(RequestAndServer { request: ClientRequest::Read, target_server: n2 })
        );
        assert_eq!(
            request("pin", "milk"),
            Ok(RequestAndServer { request: ClientRequest::Pin("milk".into()), target_server: None })
        );
    }

    #[test]
    fn invalid_commands_are_rejected() {
        let long = "m".repeat(MAX_POST_CHARS + 1);
        for (verb, words) in [
            ("post", ""),
            ("post", "to n2"),
            ("post", "milk to n1"),
            ("post", "milk to c1"),
            ("read", "milk"),
            ("pin", &long),
        ] {
            assert!(request(verb, words).is_err(), "{verb} {words}");
        }
    }
}
