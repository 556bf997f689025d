//! The exercise on AppendEntries.

use super::harms::{CONFLICT_KEPT, DEPOSED_LEADER_OBEYED, LOGS_DIVERGE, MATCH_DELETED, REPLICATION_STALLS};
use super::pictures::{self, card, changing_variable, heading, variable};
use super::runs::{self, Candidate, Delivery, MAX_ENTRIES};
use crate::raft::message::{AppendEntries, AppendEntriesRejected};
use crate::raft::{Entry, EntryId, Fact, LAB, LogIndex, Message, RaftNode};
use sim::lab::cases::{Call, Harm, NodeExercise, Question, Situation};
use sim::prelude::drawing::*;

const REJECT: usize = 0;
const KEEP: usize = 1;
const DELETE: usize = 2;

const RULE: &str = "The rule (§5.1, §5.3): reject an older term, or a request whose previous entry you lack. Otherwise \
     accept it, and delete entries only from the first one whose term differs from the leader's.";

const SKIPPED_CHECK: &[(usize, &Harm)] = &[(KEEP, &LOGS_DIVERGE), (DELETE, &LOGS_DIVERGE)];
const NO_CONFLICT: &[(usize, &Harm)] = &[(REJECT, &REPLICATION_STALLS), (DELETE, &MATCH_DELETED)];
const CONFLICT: Situation = Situation {
    script: |rng| runs::diverged_logs(rng, Candidate::Follower),
    matches: |call| is_current(call, |request| request.has_previous() && request.has_conflict()),
    mistakes: &[(REJECT, &REPLICATION_STALLS), (KEEP, &CONFLICT_KEPT)],
};

pub(super) const EXERCISE: NodeExercise = NodeExercise {
    id: "raft-append",
    title: "Be the follower",
    lab: &LAB,
    rule: "append",
    situations: &[
        Situation {
            script: runs::deposed_leader,
            matches: |call| {
                Request::of(call).is_some_and(|request| request.is_stale() && request.has_previous())
            },
            mistakes: &[(KEEP, &DEPOSED_LEADER_OBEYED), (DELETE, &DEPOSED_LEADER_OBEYED)],
        },
        Situation {
            script: runs::overtaken_request,
            matches: |call| is_current(call, |request| request.previous.index > request.own_last()),
            mistakes: SKIPPED_CHECK,
        },
        Situation {
            script: runs::missed_terms,
            matches: |call| {
                is_current(call, |request| {
                    request.previous.index <= request.own_last() && !request.has_previous()
                })
            },
            mistakes: SKIPPED_CHECK,
        },
        Situation {
            script: runs::overtaken_request,
            matches: |call| {
                is_current(call, |request| request.previous == request.delivery.before.last_entry_id())
            },
            mistakes: NO_CONFLICT,
        },
        Situation {
            script: runs::overtaken_request,
            matches: |call| {
                is_current(call, |request| {
                    request.has_previous() && !request.has_conflict() && request.last() < request.own_last()
                })
            },
            mistakes: NO_CONFLICT,
        },
        CONFLICT,
        CONFLICT,
    ],
    outcome,
    describe,
};

/// The delivery of an AppendEntries that carries entries.
struct Request<'a> {
    delivery: Delivery<'a>,
    previous: EntryId,
    entries: &'a [Entry],
}

impl<'a> Request<'a> {
    fn of(call: &Call<'a>) -> Option<Self> {
        let delivery = Delivery::of(call)?;
        let message = delivery.message;
        let AppendEntries { previous, entries, .. } = &message.body else { return None };
        let request = Self { delivery, previous: *previous, entries };
        (previous.index.0 > 0 && !entries.is_empty() && request.last().0 <= MAX_ENTRIES).then_some(request)
    }

    fn last(&self) -> LogIndex {
        self.previous.index.plus(self.entries.len() as u64)
    }

    fn own_last(&self) -> LogIndex {
        self.delivery.before.last_log_index()
    }

    fn is_stale(&self) -> bool {
        self.delivery.message.term < self.delivery.before.term()
    }

    fn has_previous(&self) -> bool {
        self.delivery.before.log().contains(self.previous)
    }

    fn has_conflict(&self) -> bool {
        self.delivery.before.first_conflict(self.previous, self.entries).is_some()
    }
}

/// Whether the call handles a request that is not from an older term, and that has this property.
fn is_current(call: &Call<'_>, has_property: fn(&Request<'_>) -> bool) -> bool {
    Request::of(call).is_some_and(|request| !request.is_stale() && has_property(&request))
}

/// The index from which the handler deleted entries, if it did.
fn first_deleted(call: &Call<'_>) -> Option<LogIndex> {
    call.facts().find_map(|fact| match fact {
        Fact::Truncated { from, .. } => Some(from.index),
        _ => None,
    })
}

fn outcome(call: &Call<'_>) -> Option<usize> {
    let is_rejection = |(_, reply): &(ActorId, &Message)| matches!(reply.body, AppendEntriesRejected { .. });
    if call.sent().iter().any(is_rejection) {
        return Some(REJECT);
    }
    Some(if first_deleted(call).is_some() { DELETE } else { KEEP })
}

fn describe(call: &Call<'_>) -> Question {
    let request = Request::of(call).expect("every situation is such a delivery");
    let Delivery { from, before, .. } = request.delivery;
    let me = call.actor;

    let mut explanation = runs::explain(call, &["term", "append"]);
    if outcome(call) == Some(KEEP) {
        explanation.push_str(" None of its entries conflicts with the request, so it deletes nothing.");
    }
    let choices = [
        "Reject it, and leave your log as it is",
        "Accept it, and keep all of your entries",
        "Accept it, and delete some of your entries",
    ];
    Question {
        prompt: format!("You are {me}, and {from} sends you AppendEntries. What do you do?"),
        before: draw(&request, before, None),
        choices: choices.map(str::to_owned).to_vec(),
        after: draw_answer(&request, first_deleted(call)),
        explanation: format!("{explanation}\n{RULE}"),
    }
}

/// Draws the follower after its decision, and points out what it compared.
fn draw_answer(request: &Request<'_>, first_deleted: Option<LogIndex>) -> Vec<Panel> {
    let mut panels = draw(request, request.delivery.after, first_deleted);
    let previous = request.previous;
    if request.is_stale() {
        pictures::highlight(&mut panels[0], &["term", "currentTerm"]);
    } else if let Some(first) = first_deleted {
        pictures::outline(&mut panels[1], [(0, first), (1, first), (2, first)], "first conflict");
    } else {
        let verb = if request.has_previous() { "have" } else { "lack" };
        let label = format!("you {verb} term {} here", previous.term);
        pictures::highlight(&mut panels[0], &["prevLogIndex", "prevLogTerm"]);
        pictures::outline(&mut panels[1], [(0, previous.index), (1, previous.index)], &label);
    }
    panels
}

/// Draws the request, and the follower in the state `shown`.
fn draw(request: &Request<'_>, shown: &RaftNode, first_deleted: Option<LogIndex>) -> Vec<Panel> {
    let Delivery { from, message, before, .. } = request.delivery;
    let previous = request.previous;
    let fields = vec![
        variable("term", message.term),
        variable("prevLogIndex", previous.index),
        variable("prevLogTerm", previous.term),
    ];
    let state = vec![changing_variable("currentTerm", before.term(), shown.term())];
    let cards = pictures::message_and_state(
        card(&format!("AppendEntries from {from}"), fields),
        card(&format!("You, {}", shown.id), state),
    );

    let mut grid = pictures::log_grid(request.last().max(request.own_last()));
    let sent = request.entries.iter().map(|entry| pictures::message_cell(entry.term));
    let cells = [DiagramItem::new("prev", ItemStyle::Faint).bare()].into_iter().chain(sent);
    grid.push_row(heading("entries"), pictures::cells_from(previous.index, cells));
    grid.push_row(heading("your log"), pictures::log_cells(shown.log()));
    if let Some(first) = first_deleted {
        let deleted = before.log().iter().filter(|(id, _)| id.index >= first);
        let cells = deleted.map(|(id, _)| DiagramItem::new(&format!("term {}", id.term), ItemStyle::Down));
        grid.push_row(heading("deleted"), pictures::cells_from(first, cells));
    }
    vec![cards, Panel::new("The request's entries and your log", Diagram::Grid(grid))]
}
