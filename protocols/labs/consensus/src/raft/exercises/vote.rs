//! The exercise on RequestVote.

use super::harms::{DOUBLE_VOTE, NO_LEADER, OLD_TERM_VOTE, STALE_LEADER_ELECTED};
use super::pictures::{self, card, changing_variable, heading, variable};
use super::runs::{self, Candidate, Delivery, MAX_ENTRIES, diverged_logs};
use crate::raft::message::{RequestVote, RequestVoteReply};
use crate::raft::{EntryId, Fact, LAB, Message, RaftNode};
use sim::lab::cases::{Call, Harm, NodeExercise, Question, Situation};
use sim::prelude::drawing::*;

const GRANT: usize = 0;
const DENY: usize = 1;

const RULE: &str = "The rule (§5.1, §5.2, §5.4.1): deny a request from an older term. Grant one vote per term, and only \
     to a candidate whose log is at least as up to date as yours. Compare the last terms, and the lengths only in a tie.";

const DESERVED: &[(usize, &Harm)] = &[(DENY, &NO_LEADER)];
const BEHIND: &[(usize, &Harm)] = &[(GRANT, &STALE_LEADER_ELECTED)];

pub(super) const EXERCISE: NodeExercise = NodeExercise {
    id: "raft-vote",
    title: "Be the voter",
    lab: &LAB,
    rule: "vote",
    situations: &[
        Situation {
            script: |rng| diverged_logs(rng, Candidate::Follower),
            matches: |call| {
                has_free_vote(call, |theirs, own| theirs.term > own.term && theirs.index < own.index)
            },
            mistakes: DESERVED,
        },
        Situation {
            script: |rng| diverged_logs(rng, Candidate::NewLeader),
            matches: |call| {
                has_free_vote(call, |theirs, own| theirs.term > own.term && theirs.index >= own.index)
            },
            mistakes: DESERVED,
        },
        Situation {
            script: |rng| diverged_logs(rng, Candidate::NewLeader),
            matches: |call| {
                has_free_vote(call, |theirs, own| theirs.term == own.term && theirs.index > own.index)
            },
            mistakes: DESERVED,
        },
        Situation {
            script: |rng| diverged_logs(rng, Candidate::Follower),
            matches: |call| has_free_vote(call, |theirs, own| theirs == own),
            mistakes: DESERVED,
        },
        Situation {
            script: |rng| diverged_logs(rng, Candidate::OldLeader),
            matches: |call| {
                has_free_vote(call, |theirs, own| theirs.term < own.term && theirs.index > own.index)
            },
            mistakes: BEHIND,
        },
        Situation {
            script: |rng| diverged_logs(rng, Candidate::Follower),
            matches: |call| {
                has_free_vote(call, |theirs, own| theirs.term == own.term && theirs.index < own.index)
            },
            mistakes: BEHIND,
        },
        Situation {
            script: |rng| diverged_logs(rng, Candidate::Rivals),
            matches: has_voted_for_rival,
            mistakes: &[(GRANT, &DOUBLE_VOTE)],
        },
        Situation {
            script: runs::outdated_candidate,
            matches: is_from_old_term,
            mistakes: &[(GRANT, &OLD_TERM_VOTE)],
        },
    ],
    outcome,
    describe,
};

/// The delivery of a RequestVote, and the candidate's last entry.
fn request<'a>(call: &Call<'a>) -> Option<(Delivery<'a>, EntryId)> {
    let delivery = Delivery::of(call)?;
    let RequestVote { last, .. } = delivery.message.body else { return None };
    (1..=MAX_ENTRIES).contains(&last.index.0).then_some((delivery, last))
}

/// Whether only the logs matter, and the candidate's last entry and the voter's are related in this way.
fn has_free_vote(call: &Call<'_>, are_related: fn(EntryId, EntryId) -> bool) -> bool {
    request(call).is_some_and(|(Delivery { message, before, .. }, last)| {
        message.term > before.term() && are_related(last, before.last_entry_id())
    })
}

fn has_voted_for_rival(call: &Call<'_>) -> bool {
    request(call).is_some_and(|(Delivery { from, message, before, .. }, last)| {
        let has_rival = before.voted_for().is_some_and(|rival| rival != from && rival != call.actor);
        message.term == before.term() && has_rival && last >= before.last_entry_id()
    })
}

fn is_from_old_term(call: &Call<'_>) -> bool {
    request(call).is_some_and(|(Delivery { message, before, .. }, last)| {
        message.term < before.term() && last >= before.last_entry_id()
    })
}

fn outcome(call: &Call<'_>) -> Option<usize> {
    // A granted vote is sent only after its fsync.
    if call.facts().any(|fact| matches!(fact, Fact::Voted { .. })) {
        return Some(GRANT);
    }
    let is_denial =
        |(_, reply): &(ActorId, &Message)| matches!(reply.body, RequestVoteReply { granted: false });
    call.sent().iter().any(is_denial).then_some(DENY)
}

fn describe(call: &Call<'_>) -> Question {
    let (delivery, last) = request(call).expect("every situation is such a delivery");
    let me = call.actor;
    let candidate = delivery.from;
    Question {
        prompt: format!("You are {me}, and {candidate} asks for your vote. What do you do?"),
        before: draw(&delivery, last, delivery.before),
        choices: vec![format!("Grant {candidate} your vote"), format!("Deny {candidate} your vote")],
        after: draw_answer(&delivery, last),
        explanation: format!("{}\n{RULE}", runs::explain(call, &["term", "vote"])),
    }
}

/// Draws the voter after its decision, and points out what it compared.
fn draw_answer(delivery: &Delivery<'_>, last: EntryId) -> Vec<Panel> {
    let Delivery { from, message, before, after, .. } = *delivery;
    let mut panels = draw(delivery, last, after);
    let own = before.last_entry_id();
    if message.term < before.term() {
        pictures::highlight(&mut panels[0], &["term", "currentTerm"]);
    } else if message.term == before.term() && before.voted_for().is_some_and(|vote| vote != from) {
        pictures::highlight(&mut panels[0], &["votedFor"]);
    } else {
        let sign = match last.cmp(&own) {
            std::cmp::Ordering::Less => "<",
            std::cmp::Ordering::Equal => "=",
            std::cmp::Ordering::Greater => ">",
        };
        let label = if last.term == own.term {
            format!("same term, index {} {sign} {}", last.index, own.index)
        } else {
            format!("last term {} {sign} {}", last.term, own.term)
        };
        pictures::outline(&mut panels[1], [(0, last.index), (1, own.index)], &label);
    }
    panels
}

/// Draws the request, and the voter in the state `shown`.
fn draw(
    &Delivery { from, message, before, .. }: &Delivery<'_>,
    last: EntryId,
    shown: &RaftNode,
) -> Vec<Panel> {
    let vote = |node: &RaftNode| node.voted_for().map_or_else(|| "none".to_owned(), |id| id.to_string());
    let fields = vec![
        variable("term", message.term),
        variable("lastLogIndex", last.index),
        variable("lastLogTerm", last.term),
    ];
    let state = vec![
        changing_variable("currentTerm", before.term(), shown.term()),
        changing_variable("votedFor", vote(before), vote(shown)),
    ];
    let cards = pictures::message_and_state(
        card(&format!("RequestVote from {from}"), fields),
        card(&format!("You, {}", shown.id), state),
    );

    // The request says nothing about the candidate's earlier entries.
    let unknown = (1..last.index.0).map(|_| DiagramItem::new("?", ItemStyle::Faint));
    let mut grid = pictures::log_grid(last.index.max(shown.last_log_index()));
    grid.push_row(heading(&format!("{from}'s log")), unknown.chain([pictures::message_cell(last.term)]));
    grid.push_row(heading("your log"), pictures::log_cells(shown.log()));
    vec![cards, Panel::new("The logs", Diagram::Grid(grid))]
}
