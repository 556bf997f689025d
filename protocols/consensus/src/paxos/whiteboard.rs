//! The picture of Paxos: the votes of each ballot for one slot, beside the slots that each acceptor holds.

use super::{Actor, Ballot, Fact, PaxosNode, PaxosStore, ProposerRole, Settings, Slot, SlotValue};
use crate::whiteboard_helpers::{self, MAX_FACTS_SCANNED};
use sim::prelude::drawing::*;

/// The maximum number of slots shown for each acceptor.
const MAX_SHOWN_SLOTS: u64 = 10;
/// The maximum number of ballots shown.
const MAX_SHOWN_BALLOTS: usize = 5;

/// What the acceptors did in one ballot, for one slot.
struct BallotRound<'a> {
    ballot: Ballot,
    value: Option<&'a SlotValue>,
    promised_by: Vec<ActorId>,
    accepted_by: Vec<ActorId>,
    /// Acceptors whose promise for another ballot was counted towards this one, each with that ballot.
    miscounted_promises: Vec<(ActorId, Ballot)>,
}

pub(super) fn draw(cluster: &Cluster<'_, PaxosStore>, past: &TraceSoFar<'_>) -> Whiteboard {
    let mut facts: Vec<(Time, ActorId, &Fact)> =
        past.facts((Time::ZERO, past.focus_time())).rev().take(MAX_FACTS_SCANNED).collect();
    facts.reverse();
    let on_violation = past.shown_violation().is_some();
    let slot = facts.iter().rev().find_map(|(.., fact)| match fact {
        Fact::Proposes { slot, .. } => Some(*slot),
        Fact::Accepts { slot, .. } | Fact::Chosen { slot, .. } if on_violation => Some(*slot),
        _ => None,
    });
    let slot = slot.unwrap_or(Slot(1));
    let mut ballots = ballots_panel(cluster.settings, &recent_rounds(&facts, slot), slot, on_violation);
    whiteboard_helpers::explain_violation(&mut ballots, past);
    Whiteboard { panels: vec![ballots, slots_panel(cluster, on_violation.then_some(slot))] }
}

/// The last ballots that concern a slot, lowest first.
fn recent_rounds<'a>(facts: &[(Time, ActorId, &'a Fact)], wanted_slot: Slot) -> Vec<BallotRound<'a>> {
    let mut rounds: Vec<BallotRound<'a>> = Vec::new();
    let mut begun: Vec<(ActorId, Ballot)> = Vec::new();
    for (_, actor, fact) in facts {
        let ballot = match fact {
            Fact::Begins { ballot } => {
                begun.retain(|(proposer, _)| proposer != actor);
                begun.push((*actor, *ballot));
                *ballot
            }
            Fact::Granted { ballot, .. } => {
                begun.iter().find(|(id, _)| id == actor).map_or(*ballot, |it| it.1)
            }
            Fact::Promised { ballot, .. } => *ballot,
            Fact::Proposes { slot, ballot, .. } | Fact::Accepts { slot, ballot, .. }
                if *slot == wanted_slot =>
            {
                *ballot
            }
            _ => continue,
        };
        let value = match fact {
            Fact::Proposes { payload, .. } | Fact::Accepts { payload, .. } => Some(payload),
            _ => None,
        };
        // A proposer that forgets its ballot can reuse it for another value, which then gets a row of its own.
        let fits = |round: &BallotRound<'_>| {
            round.ballot == ballot && round.value.zip(value).is_none_or(|(old, new)| old == new)
        };
        let index = rounds.iter().rposition(fits).unwrap_or_else(|| {
            let index = rounds.partition_point(|round| round.ballot <= ballot);
            let (promised_by, accepted_by, miscounted_promises) = Default::default();
            rounds
                .insert(index, BallotRound { ballot, value, promised_by, accepted_by, miscounted_promises });
            index
        });
        let round = &mut rounds[index];
        match fact {
            Fact::Granted { ballot: old, by } if *old != ballot => {
                round.miscounted_promises.push((*by, *old))
            }
            Fact::Granted { .. } => {}
            _ if value.is_some() => {
                round.value = value;
                round.accepted_by.retain(|other| other != actor);
                round.accepted_by.push(*actor);
            }
            _ => round.promised_by.push(*actor),
        }
    }
    rounds.drain(..rounds.iter().position(|round| round.value.is_some()).unwrap_or(0));
    while rounds.len() > MAX_SHOWN_BALLOTS {
        rounds.remove(rounds[..rounds.len() - 1].iter().position(|round| round.value.is_none()).unwrap_or(0));
    }
    rounds
}

fn ballots_panel(settings: &Settings, rounds: &[BallotRound<'_>], slot: Slot, on_violation: bool) -> Panel {
    let acceptors = settings.node_ids().map(|id| id.to_string());
    let mut grid = Grid::with_columns("", ["result".to_owned()].into_iter().chain(acceptors));
    let is_chosen = |round: &BallotRound<'_>| round.accepted_by.len() >= settings.majority();
    for (index, round) in rounds.iter().enumerate() {
        let proposer = round.ballot.owner(settings.nodes);
        let head =
            DiagramItem::new(&format!("ballot {}\nproposer {proposer}", round.ballot), ItemStyle::Plain);

        let conflicts =
            on_violation && rounds.iter().any(|other| is_chosen(other) && other.value != round.value);
        let (votes, majority) = (round.accepted_by.len(), settings.majority());
        let result = match round.value {
            Some(value) if is_chosen(round) => {
                let style = if conflicts { ItemStyle::Violation } else { ItemStyle::Leader };
                DiagramItem::new(&format!("{}\nchosen", value.short_label()), style)
            }
            _ if index + 1 < rounds.len() => DiagramItem::new("preempted", ItemStyle::Down),
            Some(_) => DiagramItem::new(&format!("{votes} of {majority}\nvotes"), ItemStyle::Pending),
            None => DiagramItem::new("phase 1", ItemStyle::Pending),
        };
        let votes = settings.node_ids().map(|id| vote_cell(round, id));
        grid.push_row(head.selecting(proposer), [Some(result)].into_iter().chain(votes));
    }
    let mut panel = Panel::new(&format!("Acceptors' votes for slot {slot}"), Diagram::Grid(grid));
    let key = match rounds {
        [] => "No ballot has started recently.",
        _ => "A value is chosen once a majority of the acceptors accept it in one ballot.",
    };
    panel.add_note(key, ItemStyle::Faint);
    if let Some((round, (acceptor, old))) =
        rounds.iter().find_map(|round| Some((round, round.miscounted_promises.first()?)))
    {
        let text =
            format!("{acceptor}'s promise for ballot {old} was counted towards ballot {}.", round.ballot);
        panel.add_note(&text, ItemStyle::Violation);
    }
    panel
}

/// What one acceptor did in a ballot.
fn vote_cell(round: &BallotRound<'_>, acceptor: ActorId) -> Option<DiagramItem> {
    let is_stale = round.miscounted_promises.iter().any(|(id, _)| *id == acceptor);
    match round.value.filter(|_| round.accepted_by.contains(&acceptor)) {
        Some(value) if is_stale => {
            Some(DiagramItem::new(&format!("{}\nold promise", value.short_label()), ItemStyle::Violation))
        }
        None if is_stale => Some(DiagramItem::new("old promise", ItemStyle::Violation)),
        Some(value) => Some(DiagramItem::new(
            &format!("{}\naccepted", value.short_label()),
            ItemStyle::series_colour_for(round.ballot.0),
        )),
        None => round.promised_by.contains(&acceptor).then(|| DiagramItem::new("promised", ItemStyle::Faint)),
    }
}

/// Each acceptor's promise and slots, around the slot of a recent violation if there is one.
fn slots_panel(cluster: &Cluster<'_, PaxosStore>, focus: Option<Slot>) -> Panel {
    let nodes = cluster.nodes_with_disks(Actor::server);
    let nodes =
        nodes.map(|(id, paxos, durable)| (id, paxos, paxos.map_or(durable, PaxosNode::durable_state)));
    let last = nodes.clone().map(|(.., disk)| disk.last_slot().0).max().unwrap_or(0);
    let focus = focus.map_or(last, |slot| slot.0.min(last));
    let columns =
        whiteboard_helpers::last_log_positions(last.min(focus + MAX_SHOWN_SLOTS / 3), MAX_SHOWN_SLOTS);
    let mut grid = whiteboard_helpers::empty_log_grid("slot", &columns, focus);
    for (id, paxos, disk) in nodes {
        let (role, style) = match paxos.map(|paxos| &paxos.role) {
            Some(ProposerRole::Leading(_)) => ("leader", ItemStyle::Leader),
            Some(ProposerRole::Preparing(_)) => ("proposer", ItemStyle::InTransition),
            Some(ProposerRole::Acceptor) => ("acceptor", ItemStyle::Plain),
            None => ("crashed", ItemStyle::Down),
        };
        let promise = if disk.promised.0 == 0 {
            "no promise".to_owned()
        } else {
            format!("promised {}", disk.promised)
        };
        let cell = |slot| {
            let vote = disk.vote_in_slot(Slot(slot))?;
            let style =
                if vote.chosen { ItemStyle::series_colour_for(vote.ballot.0) } else { ItemStyle::Pending };
            Some(DiagramItem::new(&format!("{}\nballot {}", vote.payload.short_label(), vote.ballot), style))
        };
        grid.push_row(
            DiagramItem::new(&format!("{role} {id}\n{promise}"), style).selecting(id),
            columns.clone().map(cell),
        );
    }
    let key = "Dashed: accepted, but not known to be chosen.";
    Panel::new("Each replica's log", Diagram::Grid(grid)).with_note(key, ItemStyle::Faint)
}
