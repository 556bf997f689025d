//! Byzantine behaviours (“lies”). Raft guarantees nothing against them, because nodes trust the terms, votes and entries that
//! they receive. One Byzantine node out of five can violate its guarantees, which is reported as outside its fault model. PBFT
//! tolerates such a node.
//!
//! A Byzantine node runs the honest code, and its outgoing messages are tampered with.
//!
//! | lie | what the node does |
//! |-|-|
//! | `equivocate` | sends odd-numbered nodes forged values instead of those that clients wrote |
//! | `forge-entries` | sends those forged values to all of its targets |
//! | `vote-twice` | grants every request for a vote |
//! | `higher-term` | claims a term far above its real one |
//! | `silent` | sends nothing |

use super::{Entry, EntryPayload, Message, MessageBody, Term};
use crate::store::{ClientCommand, Operation};
use sim::prelude::*;

pub(super) const BYZANTINE_BEHAVIOURS: &[&str] =
    &["equivocate", "forge-entries", "vote-twice", "higher-term", "silent"];

/// How much a Byzantine node with the `higher-term` behaviour adds to the term in its outgoing messages.
const FORGED_TERM_INCREMENT: u64 = 10;

/// Returns the message that a node with the Byzantine behaviour named `behaviour` sends to `to` in place of `message`, or `None` if
/// that behaviour leaves it unchanged.
pub(super) fn tamper_with_message(message: &Message, behaviour: &str, to: ActorId) -> Option<Message> {
    use MessageBody::{AppendEntries, PreVoteReply, RequestVoteReply};
    let with = |body| Some(Message { term: message.term, body });
    match (behaviour, &message.body) {
        ("equivocate", _) if !(to.is_node() && to.number() % 2 == 1) => None,
        ("equivocate" | "forge-entries", &AppendEntries { previous, ref entries, committed, round }) => {
            with(AppendEntries {
                previous,
                entries: entries.iter().map(forged_entry).collect(),
                committed,
                round,
            })
        }
        ("vote-twice", RequestVoteReply { granted: false }) => with(RequestVoteReply { granted: true }),
        ("vote-twice", &PreVoteReply { about, granted: false }) => {
            with(PreVoteReply { about, granted: true })
        }
        // Messages to clients carry no term.
        ("higher-term", _) if message.term > Term(0) => {
            Some(Message { term: Term(message.term.0 + FORGED_TERM_INCREMENT), body: message.body.clone() })
        }
        _ => None,
    }
}

/// Whether a node with the Byzantine behaviour named `behaviour` drops its outgoing messages. Only "silent" does.
pub(super) fn should_withhold_message(behaviour: &str) -> bool {
    behaviour == "silent"
}

/// Replaces the value that a client wrote with a forged one, such as `no-milk` for `milk`.
fn forged_entry(entry: &Entry) -> Entry {
    let EntryPayload::Command(command) = &entry.payload else { return entry.clone() };
    let other = |value: &Arc<str>| format!("no-{value}").into();
    let operation = match command.operation.clone() {
        Operation::Put { key, value } => Operation::Put { key, value: other(&value) },
        Operation::AppendRequest { key, value } => Operation::AppendRequest { key, value: other(&value) },
        Operation::Cas { key, from, to } => Operation::Cas { key, from, to: other(&to) },
        Operation::Get { key } => Operation::Get { key },
    };
    let payload = EntryPayload::Command(Arc::new(ClientCommand { operation, ..**command }));
    Entry { term: entry.term, payload }
}

#[cfg(test)]
mod tests {
    use super::super::log::{EntryId, LogIndex};
    use super::*;

    fn append() -> Message {
        let operation = Operation::Put { key: "list".into(), value: "milk".into() };
        let command = ClientCommand { client: ActorId::client(1), sequence: 1, operation };
        let entries = Arc::from([Entry { term: Term(1), payload: EntryPayload::Command(Arc::new(command)) }]);
        let body = MessageBody::AppendEntries {
            previous: EntryId::new(1, 1),
            entries,
            committed: LogIndex(1),
            round: 3,
        };
        Message { term: Term(1), body }
    }

    #[test]
    fn lies_change_what_they_are_about_and_nothing_else() {
        use sim::Message as _;
        let n3 = ActorId::node(3);
        let bent = tamper_with_message(&append(), "equivocate", n3).unwrap();
        assert_eq!((bent.term, bent.label()), (Term(1), "AppendEntries no-milk".to_owned()));
        assert!(tamper_with_message(&append(), "equivocate", ActorId::node(2)).is_none());
        assert!(tamper_with_message(&append(), "forge-entries", ActorId::node(2)).is_some());
        let denied = Message { term: Term(4), body: MessageBody::RequestVoteReply { granted: false } };
        assert_eq!(tamper_with_message(&denied, "vote-twice", n3).unwrap().label(), "granted");
        assert_eq!(tamper_with_message(&denied, "higher-term", n3).unwrap().term, Term(14));
        assert!(
            tamper_with_message(&denied, "equivocate", n3).is_none()
                && tamper_with_message(&append(), "vote-twice", n3).is_none()
        );
        assert!(should_withhold_message("silent") && !should_withhold_message("equivocate"));
    }
}
