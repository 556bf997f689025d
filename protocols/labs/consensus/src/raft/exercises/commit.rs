//! The exercise on advancing the leader's commit index.

use super::harms::{COMMITS_STALL, FIGURE_8, MINORITY_TRUSTED};
use super::pictures::{self, card, changing_variable, heading, variable};
use super::runs::{self, Delivery};
use crate::raft::message::AppendEntriesOk;
use crate::raft::node::Role;
use crate::raft::{EntryId, LAB, LogIndex, RaftNode};
use sim::lab::cases::{Call, Harm, NodeExercise, Question, Situation};
use sim::prelude::drawing::*;

const COMMIT: usize = 0;
const WAIT: usize = 1;

/// The shortest log to ask about. Without a minimum, most cases would be the first write of the first term.
const MIN_ENTRIES: u64 = 3;

const RULE: &str = "The rule (§5.4.2): commit an entry once a majority has it, but only if it is from your own term. \
     That commits all earlier entries too.";

pub(super) const EXERCISE: NodeExercise = NodeExercise {
    id: "raft-commit",
    title: "Be the leader",
    lab: &LAB,
    rule: "commit",
    situations: &[
        situation(
            |call| is_reply(call, |reply| !reply.has_majority() && reply.is_from_own_term(reply.entry.index)),
            &[(COMMIT, &MINORITY_TRUSTED)],
        ),
        situation(
            |call| is_reply(call, |reply| reply.has_majority() && !reply.is_from_own_term(reply.entry.index)),
            &[(COMMIT, &FIGURE_8)],
        ),
        situation(
            |call| {
                is_reply(call, |reply| {
                    reply.has_majority() && reply.is_from_own_term(reply.first_uncommitted())
                })
            },
            &[(WAIT, &COMMITS_STALL)],
        ),
        situation(
            |call| {
                is_reply(call, |reply| {
                    let has_older = !reply.is_from_own_term(reply.first_uncommitted());
                    reply.has_majority() && reply.is_from_own_term(reply.entry.index) && has_older
                })
            },
            &[(WAIT, &COMMITS_STALL)],
        ),
    ],
    outcome,
    describe,
};

const fn situation(matches: fn(&Call<'_>) -> bool, mistakes: &'static [(usize, &'static Harm)]) -> Situation {
    Situation { script: runs::single_entries, matches, mistakes }
}

/// The delivery of a follower's first acknowledgement of an uncommitted entry.
struct Reply<'a> {
    delivery: Delivery<'a>,
    entry: EntryId,
}

/// Each follower's matchIndex.
fn match_indexes(node: &RaftNode) -> Vec<(ActorId, LogIndex)> {
    let Role::Leader(leader) = node.role() else { return Vec::new() };
    leader.progress.iter().map(|(id, progress)| (*id, progress.match_index())).collect()
}

impl<'a> Reply<'a> {
    fn of(call: &Call<'a>) -> Option<Self> {
        let delivery = Delivery::of(call)?;
        let Delivery { from, message, before, .. } = delivery;
        let AppendEntriesOk { index, .. } = message.body else { return None };

        let is_new = match_indexes(before).iter().any(|(id, matched)| *id == from && *matched < index);
        // The picture does not show the leader's disk.
        let is_durable = before.durable_index() == before.last_log_index();
        let entry = before.log().id_at(index)?;
        let is_varied = before.log().len() >= MIN_ENTRIES;
        (message.term == before.term() && is_varied && is_new && is_durable && index > before.commit_index())
            .then_some(Self { delivery, entry })
    }

    /// The leader, and the followers that it now knows to have the entry.
    fn holders(&self) -> Vec<ActorId> {
        let after = self.delivery.after;
        let followers = match_indexes(after).into_iter().filter(|(_, matched)| *matched >= self.entry.index);
        [after.id].into_iter().chain(followers.map(|(id, _)| id)).collect()
    }

    fn has_majority(&self) -> bool {
        self.holders().len() >= self.delivery.after.configuration().majority_size()
    }

    fn is_from_own_term(&self, index: LogIndex) -> bool {
        let leader = self.delivery.before;
        leader.log().term_at(index) == Some(leader.term())
    }

    fn first_uncommitted(&self) -> LogIndex {
        self.delivery.before.commit_index().next()
    }
}

fn is_reply(call: &Call<'_>, has_property: fn(&Reply<'_>) -> bool) -> bool {
    Reply::of(call).is_some_and(|reply| has_property(&reply))
}

fn outcome(call: &Call<'_>) -> Option<usize> {
    let Reply { delivery: Delivery { before, after, .. }, entry } = Reply::of(call)?;
    [(COMMIT, entry.index), (WAIT, before.commit_index())]
        .into_iter()
        .find_map(|(choice, index)| (after.commit_index() == index).then_some(choice))
}

fn describe(call: &Call<'_>) -> Question {
    let reply = Reply::of(call).expect("every situation is such a delivery");
    let Delivery { from, before, .. } = reply.delivery;
    let me = call.actor;
    let index = reply.entry.index;
    let servers = before.configuration().voters().len();

    // No rule fires while the leader is still counting.
    let explanation = if reply.has_majority() {
        runs::explain(call, &["commit"])
    } else {
        let holders = join_as_prose_list(SortedSet::from_iter(reply.holders()).iter());
        format!(
            "{me} waits, because only {holders} are known to have entry {index}. That is not a majority of {servers}."
        )
    };
    Question {
        prompt: format!(
            "You are {me}, the leader of {servers} servers. {from} replies that its log matches yours up to index \
             {index}. What do you do?"
        ),
        before: draw(&reply, before),
        choices: vec![
            format!("Raise commitIndex to {index}"),
            format!("Leave commitIndex at {}", before.commit_index()),
        ],
        after: draw_answer(&reply),
        explanation: format!("{explanation}\n{RULE}"),
    }
}

/// Draws the leader after its decision, and points out the copies that it counted.
fn draw_answer(reply: &Reply<'_>) -> Vec<Panel> {
    let leader = reply.delivery.after;
    let mut panels = draw(reply, leader);
    let servers = leader.configuration().voters().len();
    let index = reply.entry.index;
    let mut count = format!("Entry {index} is on {} of {servers} servers", reply.holders().len());
    if reply.has_majority() {
        pictures::highlight(&mut panels[0], &["currentTerm"]);
        count.push_str(if reply.is_from_own_term(index) {
            ", and is from your term"
        } else {
            ", but is from an earlier term"
        });
    }
    panels[1].notes = vec![DiagramItem::new(&format!("{count}."), ItemStyle::Leader)];
    panels
}

/// Draws the reply, and the leader in the state `shown`.
fn draw(reply: &Reply<'_>, shown: &RaftNode) -> Vec<Panel> {
    let Delivery { from, message, before, .. } = reply.delivery;
    let fields = vec![variable("term", message.term), variable("matches up to", reply.entry.index)];
    let state = vec![
        variable("currentTerm", shown.term()),
        changing_variable("commitIndex", before.commit_index(), shown.commit_index()),
    ];
    let cards = pictures::message_and_state(
        card(&format!("Success from {from}"), fields),
        card(&format!("You, {}", shown.id), state),
    );

    let mut grid = pictures::log_grid(shown.last_log_index());
    grid.push_row(heading("your log"), pictures::log_cells(shown.log()));
    for (follower, matched) in match_indexes(shown) {
        let cells = shown.log().iter().map(|(id, _)| match id.index {
            index if index <= matched => Some(pictures::entry_cell(id.term)),
            index if index <= reply.entry.index && follower == from => Some(pictures::message_cell(id.term)),
            _ => None,
        });
        grid.push_row(heading(&follower.to_string()), cells);
    }
    grid.column_markers
        .push((shown.commit_index().0 as usize, DiagramItem::new("commitIndex", ItemStyle::Leader)));

    let key = "A follower's row shows the entries that it has acknowledged.";
    vec![
        cards,
        Panel::new("The entries that each server has", Diagram::Grid(grid)).with_note(key, ItemStyle::Plain),
    ]
}
