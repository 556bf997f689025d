//! The client workload. Each client is a user who edits the document on their own device.

use super::message::InsertPosition::{After, End, Start};
use super::message::UserRequest::{self, Add, Count, Delete, Put, Read, Tag, Untag};
use super::{Context, DeviceResponse, DocumentsLab, Fact, Message, Settings, Timer};
use sim::client::{UniqueValueGenerator, excerpt};
use sim::prelude::*;

/// The maximum length of an item, key or value, in characters.
const MAX_ARGUMENT_CHARS: usize = 60;
/// The list length above which users delete items instead of adding them.
const WORKLOAD_TARGET_LIST_LEN: usize = 8;
const WORKLOAD_TAGS: [&str; 3] = ["party", "soon", "cheap"];

type PendingUserRequest = OutstandingRequest<UserRequest>;

/// The state that a simulated user keeps between requests: the list that it last saw, and a generator of unique texts.
#[derive(Clone, Debug, Default, Serialize)]
pub struct UserState {
    /// The texts of the shared list's items, as of the latest response from the user's device.
    last_seen_list: Arc<[Arc<str>]>,
    value_generator: UniqueValueGenerator,
}

impl UserState {
    /// Returns a text that no user has written before.
    fn generate_unique_text(&mut self, context: &Context<'_>) -> Arc<str> {
        self.value_generator.next_value(context.me(), context.settings().nodes)
    }
}

impl Requests for UserState {
    type Protocol = DocumentsLab;
    type Request = UserRequest;

    sim::default_pacing!(Timer, Settings);

    fn read(verb: &str, arguments: &[Arc<str>]) -> Result<UserRequest, String> {
        parse_request(verb, arguments)
    }

    fn choose(client: &mut Client<Self>, context: &mut Context<'_>) -> Option<UserRequest> {
        let (mut draw, person) = (context.new_rng(), &mut client.memory);
        if draw.random_range(0..100) < context.settings().reads_share {
            return Some(Read);
        }
        Some(match draw.random_range(0..20) {
            0 | 1 => Put { key: "shop".into(), value: person.generate_unique_text(context) },
            2 => Tag { tag: WORKLOAD_TAGS[draw.random_range(0..WORKLOAD_TAGS.len())].into() },
            3 => Tag { tag: WORKLOAD_TAGS[0].into() },
            4 => Untag { tag: WORKLOAD_TAGS[0].into() },
            5 => Count { by: 1 },
            kind => {
                let list = &person.last_seen_list;
                let is_long = list.len() > WORKLOAD_TARGET_LIST_LEN;
                let chosen = list.get(draw.random_range(0..list.len().max(1))).cloned();
                let mut new_text = || person.generate_unique_text(context);
                match chosen {
                    Some(text) if is_long || kind < 9 => Delete { text },
                    Some(after) if kind < 11 => Add { text: new_text(), at: After(after) },
                    _ => Add { text: new_text(), at: if kind < 16 { Start } else { End } },
                }
            }
        })
    }

    fn begin(&mut self, ask: &UserRequest, context: &mut Context<'_>) -> (OperationId, ActorId) {
        let (function, key, input): (_, &str, Option<Value>) = match ask {
            Read => ("read", "list", None),
            Add { text, .. } => ("add", "list", Some(text.to_value())),
            Delete { text } => ("delete", "list", Some(text.to_value())),
            Put { key, value } => ("put", key, Some(value.to_value())),
            Tag { tag } => ("tag", "tags", Some(tag.to_value())),
            Untag { tag } => ("untag", "tags", Some(tag.to_value())),
            Count { by } => ("count", "count", Some(by.to_value())),
        };
        let id = context.invoke_operation(function, key, input, ask.label());
        (id, ActorId::node(context.me().number()))
    }

    fn send(
        &mut self,
        pending: &mut PendingUserRequest,
        is_retry: bool,
        context: &mut Context<'_>,
    ) -> Option<Span> {
        let (text, node) = (pending.request.label().into(), pending.node);
        context.report_fact(if is_retry {
            Fact::Retried { text, node }
        } else {
            Fact::RequestSent { text, node }
        });
        context.rule("request", || {
            let verb = if is_retry { "resends" } else { "sends" };
            format!("{verb} “{}” to its own device, {node}", pending.request.label())
        });
        context.send(node, Message::Request { number: pending.number, ask: pending.request.clone() });
        Some(context.settings().timeout)
    }

    fn gave_up(&mut self, pending: &PendingUserRequest, context: &mut Context<'_>) {
        context.report_fact(Fact::GaveUp { text: pending.request.label().into() });
    }

    fn on_message(client: &mut Client<Self>, from: ActorId, message: Message, context: &mut Context<'_>) {
        let Message::Reply { number, answer } = message else { return };
        let Some(pending) = client.take_request_for_response(number, context) else { return };
        client.memory.last_seen_list = Arc::clone(answer.list_items());
        let (text, answer_label): (_, Arc<str>) = (pending.request.label().into(), answer.label().into());
        let (outcome, output) = match answer {
            DeviceResponse::Done { .. } => (OperationOutcome::Ok, None),
            DeviceResponse::Shows { list } => (OperationOutcome::Ok, Some(list.as_ref().to_value())),
            DeviceResponse::Full { .. } => {
                context.describe_response(pending.id, "the list is full");
                (OperationOutcome::Failed, None)
            }
        };
        context.report_fact(Fact::ResponseReceived { text, answer: answer_label, node: from });
        client.complete_request(pending.id, outcome, output, from, context);
    }
}

/// Parses the arguments that follow the client's name in a command such as `add c1 milk`.
fn parse_request(verb: &str, arguments: &[Arc<str>]) -> Result<UserRequest, String> {
    if let Some(long) = arguments.iter().find(|word| word.chars().count() > MAX_ARGUMENT_CHARS) {
        let start = excerpt(long);
        return Err(format!(
            "“{start}…” is too long; a word can have at most {MAX_ARGUMENT_CHARS} characters"
        ));
    }
    let arguments: Vec<&str> = arguments.iter().map(|word| &**word).collect();
    Ok(match (verb, &arguments[..]) {
        ("read", []) => Read,
        ("read", _) => return Err("expected nothing after the client's name, as in “read c1”".to_owned()),
        ("add", [text] | [text, "end"]) => Add { text: require_non_empty(text)?, at: End },
        ("add", [text, "top"]) => Add { text: require_non_empty(text)?, at: Start },
        ("add", [text, "after", other]) => Add { text: require_non_empty(text)?, at: After(require_non_empty(other)?) },
        ("add", _) => return Err("expected an item and an optional position, as in “add c1 milk”, “add c1 milk top” or “add c1 milk \
             after tea”".to_owned()),
        ("delete", [text]) => Delete { text: require_non_empty(text)? },
        ("delete", _) => return Err("expected one item, as in “delete c1 milk”".to_owned()),
        ("put", [pair]) => {
            let (key, value) = pair.split_once('=').ok_or("expected KEY=VALUE, as in “put c1 shop=corner”")?;
            Put { key: require_non_empty(key)?, value: require_non_empty(value)? }
        }
        ("tag", [tag]) => Tag { tag: require_non_empty(tag)? },
        ("untag", [tag]) => Untag { tag: require_non_empty(tag)? },
        ("tag" | "untag", _) => return Err(format!("expected one tag, as in “{verb} c1 party”")),
        ("count", []) => Count { by: 1 },
        ("count", [by]) => match by.parse() {
            Ok(by @ 1..=1_000) => Count { by },
            _ => return Err("expected a number from 1 to 1000, as in “count c1 2”".to_owned()),
        },
        ("count", _) => return Err("expected at most one number, as in “count c1 2”".to_owned()),
        _ => return Err("expected one KEY=VALUE, as in “put c1 shop=corner”".to_owned()),
    })
}

fn require_non_empty(word: &str) -> Result<Arc<str>, String> {
    if word.is_empty() { Err("an item, tag, key or value is missing".to_owned()) } else { Ok(word.into()) }
}

/// Returns the command that a user would type to issue the same operation. The history does not record where an item was added,
/// so the position is omitted.
pub(super) fn to_user_command(operation: &OperationRecord) -> Option<String> {
    let OperationRecord { client, key, function, .. } = operation;
    Some(match (*function, operation.input.first()) {
        ("read", _) => format!("read {client}"),
        ("put", Some(Value::Text(value))) => format!("put {client} {key}={value}"),
        ("count", Some(Value::Int(by))) => format!("count {client} {by}"),
        (_, Some(Value::Text(text))) => format!("{function} {client} {text}"),
        _ => return None,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(verb: &str, words: &str) -> Result<UserRequest, String> {
        parse_request(verb, &words.split_whitespace().map(Into::into).collect::<Vec<_>>())
    }

    #[test]
    fn manual_requests_are_parsed() {
        let (text, at) = ("milk".into(), After("tea".into()));
        assert_eq!(parse("add", "milk after tea"), Ok(UserRequest::Add { text, at }));
        assert_eq!(parse("count", ""), Ok(UserRequest::Count { by: 1 }));
        assert_eq!(parse("put", "a=b"), Ok(UserRequest::Put { key: "a".into(), value: "b".into() }));
    }

    #[test]
    fn invalid_requests_are_rejected() {
        let long = "y".repeat(MAX_ARGUMENT_CHARS + 1);
        for (verb, words) in [
            ("add", ""),
            ("add", "milk below tea"),
            ("add", &long),
            ("delete", "milk tea"),
            ("put", "shop"),
            ("put", "=x"),
            ("tag", ""),
            ("count", "0"),
            ("count", "-1"),
            ("read", "twice"),
        ] {
            assert!(parse(verb, words).is_err(), "{verb} {words}");
        }
    }
}
