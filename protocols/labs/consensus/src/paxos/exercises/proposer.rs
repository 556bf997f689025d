//! “Be the proposer”: the promise that completes a majority arrives, and the proposer must pick a value.

use super::super::{AcceptedValue, Actor, Ballot, Fact, Message, ProposerRole, SlotValue};
use super::harms::{ADOPTS_COMMONEST, ADOPTS_OLDER, PROPOSES_OWN, WAITS_FOR_REPORT};
use super::scripts::split_votes;
use super::{NODES, SLOT, actor_heading, node_before, vote_cells, vote_of};
use sim::lab::cases::{Call, Harm, Question, Situation};
use sim::prelude::drawing::*;

/// The choices are the proposer's own value, and then each reported value, or to wait if there is none.
const OWN: usize = 0;

pub(super) const SITUATIONS: &[Situation] = &[
    situation(|call| has_reports(call, 0, 0), &[(1, &WAITS_FOR_REPORT)]),
    // A single report outweighs two acceptors that have accepted nothing.
    situation(|call| has_reports(call, 1, 1), &[(OWN, &PROPOSES_OWN)]),
    situation(
        |call| has_reports(call, 2, 2) && outcome(call) == Some(1),
        &[(OWN, &PROPOSES_OWN), (2, &ADOPTS_OLDER)],
    ),
    situation(
        |call| has_reports(call, 2, 2) && outcome(call) == Some(2),
        &[(OWN, &PROPOSES_OWN), (1, &ADOPTS_OLDER)],
    ),
    situation(
        |call| is_adopted_value_outnumbered(call) && outcome(call) == Some(1),
        &[(OWN, &PROPOSES_OWN), (2, &ADOPTS_COMMONEST)],
    ),
    situation(
        |call| is_adopted_value_outnumbered(call) && outcome(call) == Some(2),
        &[(OWN, &PROPOSES_OWN), (1, &ADOPTS_COMMONEST)],
    ),
];

const fn situation(matches: fn(&Call<'_>) -> bool, mistakes: &'static [(usize, &'static Harm)]) -> Situation {
    Situation { script: split_votes, matches, mistakes }
}

/// Whether a majority has just promised, with this many reports of this many different values.
fn has_reports(call: &Call<'_>, reports: usize, values: usize) -> bool {
    Promises::of(call)
        .is_some_and(|promises| promises.votes().count() == reports && promises.values().len() == values)
}

fn is_adopted_value_outnumbered(call: &Call<'_>) -> bool {
    let reports_of_adopted = || Some(Promises::of(call)?.count_reports(proposed_value(call)?));
    has_reports(call, 3, 2) && reports_of_adopted() == Some(1)
}

/// The promises of a majority, including the one that is being delivered.
struct Promises<'a> {
    ballot: Ballot,
    own_value: SlotValue,
    /// Each acceptor of the majority in order, with the value that it reported.
    reports: Vec<(ActorId, Option<&'a AcceptedValue>)>,
}

impl<'a> Promises<'a> {
    fn of(call: &Call<'a>) -> Option<Self> {
        let (sender, &Message::Promise { ballot, .. }) = call.message::<Message>()? else { return None };
        let proposer = node_before(call)?;
        let ProposerRole::Preparing(preparing) = &proposer.role else { return None };
        let has_promised = |node: &ActorId| *node == sender || preparing.promised.contains(node);
        let majority: Vec<ActorId> = node_ids(1, NODES).into_iter().filter(has_promised).collect();
        if preparing.ballot != ballot || preparing.from != SLOT || majority.len() <= usize::from(NODES / 2) {
            return None;
        }

        // The proposer does not keep the reports. An acceptor still holds what it reported, unless it has promised again since.
        let report = |acceptor: ActorId| {
            let node = call.before.actor_state(acceptor)?.downcast_ref::<Actor>()?.server()?;
            let vote = vote_of(node);
            let is_usable = node.durable_state.promised == ballot && !vote.is_some_and(|vote| vote.chosen);
            is_usable.then_some((acceptor, vote))
        };
        let reports = majority.into_iter().map(report).collect::<Option<_>>()?;
        let own_value = SlotValue::Command(Arc::clone(&proposer.pending_requests.values().next()?.command));
        Some(Self { ballot, own_value, reports })
    }

    fn votes(&self) -> impl Iterator<Item = &'a AcceptedValue> {
        self.reports.iter().filter_map(|(_, vote)| *vote)
    }

    fn count_reports(&self, value: &SlotValue) -> usize {
        self.votes().filter(|vote| vote.payload == *value).count()
    }

    /// The different reported values, in the order of the table.
    fn values(&self) -> Vec<&'a SlotValue> {
        let mut values = Vec::new();
        for vote in self.votes() {
            if !values.contains(&&vote.payload) {
                values.push(&vote.payload);
            }
        }
        values
    }

    fn choices(&self) -> Vec<String> {
        let values = [&self.own_value].into_iter().chain(self.values());
        let proposals = values.map(|value| format!("Propose the {}", value.short_label()));
        let wait = self.votes().next().is_none().then(|| "Wait to hear of a value".to_owned());
        proposals.chain(wait).collect()
    }

    /// The table of reports. Those of any value but `kept` are dimmed.
    fn grid(&self, kept: Option<&SlotValue>) -> Grid {
        let mut grid = Grid::with_columns("", ["ballot", "value"]);
        for (acceptor, vote) in &self.reports {
            let mut cells = vote_cells(*vote);
            if kept.is_some() && kept != vote.map(|vote| &vote.payload) {
                cells.iter_mut().flatten().for_each(|cell| cell.style = ItemStyle::Faint);
            }
            grid.push_row(actor_heading(&format!("{acceptor} accepted"), *acceptor), cells);
        }
        grid
    }

    fn explanation(&self, proposer: ActorId, proposed: &SlotValue) -> String {
        let value = proposed.short_label();
        let Some(adopted) = self.votes().find(|vote| vote.payload == *proposed) else {
            return format!(
                "No acceptor of this majority has accepted a value, so no lower ballot has chosen one, or ever will. \
                 {proposer} is free to propose the {value}."
            );
        };

        let ballot = adopted.ballot;
        let reason = match self.votes().find(|vote| vote.payload != *proposed) {
            Some(older) => format!(
                "Ballot {ballot} is the highest one reported, and the number of reports does not matter. Had ballot {} \
                 chosen the {}, ballot {ballot} would have carried it too.",
                older.ballot,
                older.payload.short_label()
            ),
            None => "One report is enough.".to_owned(),
        };
        format!(
            "{reason} The two silent acceptors may have accepted the {value} as well, so it may have been chosen. \
             {proposer} must propose it."
        )
    }
}

fn proposed_value<'a>(call: &Call<'a>) -> Option<&'a SlotValue> {
    call.facts().find_map(|fact| match fact {
        Fact::Proposes { payload, slot: SLOT, .. } => Some(payload),
        _ => None,
    })
}

pub(super) fn outcome(call: &Call<'_>) -> Option<usize> {
    let promises = Promises::of(call)?;
    let values: Vec<&SlotValue> = [&promises.own_value].into_iter().chain(promises.values()).collect();
    match proposed_value(call) {
        Some(proposed) => values.iter().position(|value| *value == proposed),
        None => Some(values.len()),
    }
}

pub(super) fn describe(call: &Call<'_>) -> Option<Question> {
    let proposer = call.actor;
    let promises = Promises::of(call)?;
    let proposed = proposed_value(call)?;
    let ballot = promises.ballot;

    let panel =
        |kept| Panel::new(&format!("The promises for ballot {ballot}"), Diagram::Grid(promises.grid(kept)));
    let proposal = format!("{proposer} proposes the {} in ballot {ballot}", proposed.short_label());
    Some(Question {
        prompt: format!(
            "You are the proposer {proposer}, and your client wants the {}. Three of the five acceptors have promised \
             your ballot, {ballot}. What do you do?",
            promises.own_value.short_label()
        ),
        before: vec![panel(None)],
        choices: promises.choices(),
        after: vec![panel(Some(proposed)).with_note(&proposal, ItemStyle::Leader)],
        explanation: promises.explanation(proposer, proposed),
    })
}
