//! What the trace says about one key: its requests with their quorums, and what each node held when.

use crate::dynamo::{Fact, Key};
use sim::EventId;
use sim::prelude::drawing::*;

/// The number of latest requests that are kept.
const MAX_REQUESTS: usize = 8;

pub(super) struct LoggedFact<'a> {
    pub at: Time,
    pub actor: ActorId,
    pub event: EventId,
    pub fact: &'a Fact,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Outcome<'a> {
    Waiting,
    /// The coordinator has reported that it has no quorum, and the client goes on retrying.
    Refused,
    GaveUp,
    Answered(&'a str),
}

pub(super) struct Request<'a> {
    pub client: ActorId,
    pub contacted: ActorId,
    pub is_read: bool,
    /// The value that it writes, unless it is a read or a deletion.
    pub value: Option<&'a str>,
    pub started: Time,
    /// The position of its first fact in the log.
    pub start: usize,
    /// The position at which its coordinator had a quorum, and that quorum's members.
    pub quorum: Option<(usize, &'a [ActorId])>,
    pub outcome: Outcome<'a>,
    /// The latest event in which its client learned something about it.
    pub event: EventId,
}

impl Request<'_> {
    /// Such as `write dark`.
    pub fn call(&self) -> String {
        match self.value {
            _ if self.is_read => "read".to_owned(),
            Some(value) => format!("write {value}"),
            None => "delete".to_owned(),
        }
    }
}

pub(super) struct KeyLog<'a> {
    pub key: Key,
    /// The latest facts, which are about any key.
    pub facts: Vec<LoggedFact<'a>>,
    pub requests: Vec<Request<'a>>,
    /// The values that clients have written to any key, in order.
    written: Vec<&'a str>,
}

impl<'a> KeyLog<'a> {
    pub fn new(past: &TraceSoFar<'a>, key: &Key) -> Self {
        let facts = past.facts_with_events::<Fact>((Time::ZERO, past.now()));
        let facts =
            Vec::from_iter(facts.map(|(at, actor, event, fact)| LoggedFact { at, actor, event, fact }));

        let mut written = Vec::new();
        let mut starts = Vec::new();
        for (position, logged) in facts.iter().enumerate() {
            if let Fact::RequestSent { key: other, value, .. } = logged.fact {
                written.extend(value.as_deref());
                starts.extend((other == key).then_some(position));
            }
        }

        let latest = &starts[starts.len().saturating_sub(MAX_REQUESTS)..];
        let requests = latest.iter().filter_map(|start| follow_request(&facts, *start)).collect();
        Self { key: key.clone(), facts, requests, written }
    }

    /// The requests that the picture is about: those of the scene, or else all.
    pub fn shown_requests(&self, past: &TraceSoFar<'_>) -> &[Request<'a>] {
        let start = past.scene_start().unwrap_or(Time::ZERO);
        &self.requests[self.requests.partition_point(|request| request.started < start)..]
    }

    /// What a node held just before the fact at `position`, either as a replica or in place of one.
    pub fn held_before(&self, node: ActorId, position: usize) -> Option<&'a str> {
        let own = self.facts[..position].iter().rev().filter(|logged| logged.actor == node);
        let mut changes = own.filter_map(|logged| match logged.fact {
            Fact::Stored { key, text } | Fact::Hinted { key, text, .. } if *key == self.key => {
                Some(Some(&**text))
            }
            Fact::Purged { key, .. } | Fact::HandedOver { key } if *key == self.key => Some(None),
            Fact::Recovered { keys: 0, .. } => Some(None),
            _ => None,
        });
        changes.next().flatten()
    }

    /// A value's colour, which is the same in every figure.
    pub fn style_of(&self, value: &str) -> ItemStyle {
        let index = self.written.iter().position(|written| *written == value);
        index.map_or(ItemStyle::Plain, |index| ItemStyle::series_colour_for(index as u64))
    }
}

/// Follows the request whose first fact is at `start`, until it ends.
fn follow_request<'a>(facts: &[LoggedFact<'a>], start: usize) -> Option<Request<'a>> {
    let LoggedFact { at, actor: client, event, fact } = facts[start];
    let Fact::RequestSent { node, reads, value, text: label, .. } = fact else { return None };
    let mut request = Request {
        client,
        contacted: *node,
        is_read: *reads,
        value: value.as_deref(),
        started: at,
        start,
        quorum: None,
        outcome: Outcome::Waiting,
        event,
    };

    for (position, logged) in facts.iter().enumerate().skip(start + 1) {
        request.outcome = match logged.fact {
            Fact::Read { client: other, by, .. } if *other == client && *reads => {
                request.quorum = Some((position, &by[..]));
                continue;
            }
            Fact::Acknowledged { client: other, by, text, .. } if *other == client && text == label => {
                request.quorum = Some((position, &by[..]));
                continue;
            }
            _ if logged.actor != client => continue,
            Fact::Refused { .. } => Outcome::Refused,
            Fact::ResponseReceived { answer, .. } => Outcome::Answered(answer),
            // A client that has crashed starts its next request without ending this one.
            Fact::GaveUp { .. } | Fact::RequestSent { .. } => Outcome::GaveUp,
            _ => continue,
        };
        request.event = logged.event;
        if request.outcome != Outcome::Refused {
            break;
        }
    }
    Some(request)
}
