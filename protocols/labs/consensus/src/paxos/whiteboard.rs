//! The picture of Paxos: the votes of each ballot for one slot, beside the slots that each acceptor holds.

use super::log::{AcceptedValue, Ballot, Slot, SlotValue};
use super::{Actor, Fact, PaxosNode, PaxosStore, ProposerRole, Settings};
use crate::whiteboard_helpers::{self, MAX_FACTS_SCANNED_PER_DIAGRAM, last_log_positions};
use sim::ids::EventId;
use sim::prelude::drawing::*;

/// The maximum number of slots shown for each acceptor.
const MAX_SHOWN_SLOTS: u64 = 10;
/// The maximum number of ballots, one per row, in the whiteboard's table of votes.
const MAX_SHOWN_BALLOTS: usize = 5;

/// A fact, with its time, its node and its event.
type TracedFact<'a> = (Time, ActorId, EventId, &'a Fact);

/// One row of the diagram's table of votes, which covers a single log slot. The row shows which acceptors promised a ballot, and
/// which accepted that ballot's value for the slot.
#[derive(Default)]
struct BallotRound<'a> {
    ballot: Ballot,
    value: Option<&'a SlotValue>,
    promised_by: Vec<ActorId>,
    /// What each acceptor held for the slot when it promised, if anything, and the ballot in which it had accepted that.
    held_at_promise: SortedMap<ActorId, (&'a SlotValue, Ballot)>,
    accepted_by: Vec<ActorId>,
    /// The acceptors whose promise for another ballot the proposer wrongly counted towards this one, each with the ballot that it
    /// really promised.
    promises_counted_from_other_ballots: Vec<(ActorId, Ballot)>,
    /// When the ballot was first mentioned.
    began: Time,
    rejected_by: Vec<ActorId>,
    /// The acceptors that have since replaced this ballot's value with that of a lower ballot, which only a bug allows.
    overwritten_at: Vec<ActorId>,
    /// The event of each acceptor's latest promise or vote.
    events: SortedMap<ActorId, EventId>,
    chosen_in: Option<EventId>,
}

impl BallotRound<'_> {
    fn is_chosen(&self, settings: &Settings) -> bool {
        self.accepted_by.len() >= settings.majority()
    }

    /// Whether the `higher` ballots have taken so many acceptors that this one can no longer reach a majority.
    fn is_preempted(&self, higher: &[Self], settings: &Settings) -> bool {
        let has_moved_on = |id: &ActorId| {
            higher.iter().any(|round| round.promised_by.contains(id) || round.accepted_by.contains(id))
        };
        let available = settings.node_ids().filter(|id| self.accepted_by.contains(id) || !has_moved_on(id));
        available.count() < settings.majority()
    }
}

pub(super) fn draw(cluster: &Cluster<'_, PaxosStore>, past: &TraceSoFar<'_>) -> Whiteboard {
    let chosen_slot =
        past.subject("slot").and_then(|slot| slot.parse().ok()).filter(|slot| *slot > 0).map(Slot);
    let end = if chosen_slot.is_some() { past.now() } else { past.time_in_view() };
    let mut facts: Vec<_> =
        past.facts_with_events((Time::ZERO, end)).rev().take(MAX_FACTS_SCANNED_PER_DIAGRAM).collect();
    facts.reverse();

    let on_violation = past.shown_violation().is_some();
    let slot = facts.iter().rev().find_map(|(.., fact)| match fact {
        Fact::Proposes { slot, .. } => Some(*slot),
        Fact::Accepts { slot, .. } | Fact::Chosen { slot, .. } if on_violation => Some(*slot),
        _ => None,
    });
    let slot = chosen_slot.or(slot).unwrap_or(Slot(1));

    let mut rounds = recent_rounds(&facts, slot, past.scene_start());
    add_rejections(&mut rounds, &facts, past, end);
    let max_ballots = past.subject("ballots").and_then(|count| count.parse().ok());
    let max_ballots = max_ballots.unwrap_or(MAX_SHOWN_BALLOTS).clamp(1, MAX_SHOWN_BALLOTS);
    rounds.drain(..rounds.len().saturating_sub(max_ballots));

    let expanded = past.subject("promises").and_then(|ballot| ballot.parse().ok()).map(Ballot);
    let mut ballots = ballots_panel(cluster.settings, &rounds, slot, expanded, on_violation);
    let shows_majorities = past.subject("majorities") == Some("outlined");
    if shows_majorities {
        outline_majorities(&mut ballots, cluster.settings, &rounds, expanded);
    }
    ballots = ballots.with_subject("majorities", &if shows_majorities { "outlined" } else { "plain" });
    ballots = ballots.with_subject("ballots", &max_ballots);
    whiteboard_helpers::add_violation_note(&mut ballots, past);

    let logs = slots_panel(cluster, chosen_slot.or(on_violation.then_some(slot))).with_subject("slot", &slot);
    Whiteboard { panels: vec![logs, ballots] }
}

/// Summarises from `facts` how the acceptors voted on `shown_slot` in recent ballots. Returns at most [`MAX_SHOWN_BALLOTS`]
/// rounds, lowest ballot first. The ballots before the first proposal are left out, unless they began in a scene.
fn recent_rounds<'a>(
    facts: &[TracedFact<'a>],
    shown_slot: Slot,
    scene_start: Option<Time>,
) -> Vec<BallotRound<'a>> {
    let mut rounds: Vec<BallotRound<'a>> = Vec::new();
    let mut ballot_by_proposer = SortedMap::new();
    let mut held = SortedMap::new();

    for (at, actor, event, fact) in facts {
        if let Fact::Proposes { slot, ballot, payload }
        | Fact::Accepts { slot, ballot, payload }
        | Fact::Chosen { slot, ballot, payload, .. } = *fact
            && *slot == shown_slot
        {
            held.insert(*actor, (payload, *ballot));
        }

        let (ballot, value) = match fact {
            Fact::BallotStarted { ballot } => {
                ballot_by_proposer.insert(*actor, *ballot);
                (*ballot, None)
            }
            Fact::Granted { ballot, .. } => (*ballot_by_proposer.get(actor).unwrap_or(ballot), None),
            Fact::Promised { ballot, .. } => (*ballot, None),
            Fact::Proposes { slot, ballot, payload } if *slot == shown_slot => (*ballot, Some(payload)),
            Fact::Accepts { slot, ballot, payload } if *slot == shown_slot => (*ballot, Some(payload)),
            Fact::Chosen { slot, ballot, counted: true, .. } if *slot == shown_slot => {
                if let Some(round) = rounds.iter_mut().rfind(|round| round.ballot == *ballot) {
                    round.chosen_in.get_or_insert(*event);
                }
                continue;
            }
            _ => continue,
        };

        // A proposer that forgets its ballot can reuse it for another value, which then gets a row of its own.
        let fits = |round: &BallotRound<'_>| {
            round.ballot == ballot && round.value.zip(value).is_none_or(|(old, new)| old == new)
        };
        let index = rounds.iter().rposition(fits).unwrap_or_else(|| {
            let index = rounds.partition_point(|round| round.ballot <= ballot);
            rounds.insert(index, BallotRound { ballot, value, began: *at, ..BallotRound::default() });
            index
        });
        for higher in rounds.iter_mut().filter(|round| value.is_some() && round.ballot > ballot) {
            if higher.accepted_by.contains(actor) && higher.value != value {
                higher.overwritten_at.push(*actor);
            }
        }

        let round = &mut rounds[index];
        if !matches!(fact, Fact::Granted { .. }) {
            round.events.insert(*actor, *event);
        }
        match fact {
            Fact::Granted { ballot: old, .. } if *old == ballot => {}
            Fact::Granted { ballot: old, by } => round.promises_counted_from_other_ballots.push((*by, *old)),
            _ if value.is_some() => {
                round.value = value;
                round.accepted_by.retain(|other| other != actor);
                round.accepted_by.push(*actor);
            }
            _ if round.promised_by.contains(actor) => {}
            _ => {
                round.promised_by.push(*actor);
                if let Some(vote) = held.get(actor) {
                    round.held_at_promise.insert(*actor, *vote);
                }
            }
        }
    }

    let matters = |round: &BallotRound<'_>| {
        round.value.is_some() || scene_start.is_some_and(|start| round.began >= start)
    };
    rounds.drain(..rounds.iter().position(matters).unwrap_or(0));
    while rounds.len() > MAX_SHOWN_BALLOTS {
        rounds.remove(rounds[..rounds.len() - 1].iter().position(|round| round.value.is_none()).unwrap_or(0));
    }
    rounds
}

/// Notes which acceptors have refused a message of each ballot by `end`. They report no fact then, so this reads their responses.
fn add_rejections(
    rounds: &mut [BallotRound<'_>],
    facts: &[TracedFact<'_>],
    past: &TraceSoFar<'_>,
    end: Time,
) {
    let Some(start) = rounds.iter().map(|round| round.began).min() else { return };
    let begun = Vec::from_iter(facts.iter().filter_map(|(at, proposer, _, fact)| match fact {
        Fact::BallotStarted { ballot } => Some((*at, *proposer, *ballot)),
        _ => None,
    }));

    let messages = past.messages((start, end));
    for (refusal, _) in messages.iter().filter(|(_, kind)| *kind == "rejected") {
        let Some(request) = past.message_handled_in(refusal.sent_by).and_then(|id| past.message(id)) else {
            continue;
        };
        let latest = begun.iter().rfind(|(at, proposer, _)| *proposer == request.from && *at <= request.sent);
        let Some((.., ballot)) = latest else { continue };

        for round in rounds.iter_mut().filter(|round| round.ballot == *ballot) {
            round.rejected_by.push(refusal.from);
        }
    }
}

/// A ballot has its proposer's colour.
fn ballot_colour(ballot: Ballot, settings: &Settings) -> u8 {
    (ballot.owner(settings.nodes).number().saturating_sub(1) % 6) as u8
}

/// Builds the table of votes. The promises for the ballot `expanded` get a row of their own, and the other rows then show
/// only votes. No proposer owns ballot 0, so expanding it just hides the promises.
fn ballots_panel(
    settings: &Settings,
    rounds: &[BallotRound<'_>],
    slot: Slot,
    expanded: Option<Ballot>,
    on_violation: bool,
) -> Panel {
    let acceptors = settings.node_ids().map(|id| id.to_string());
    let mut grid = Grid::with_columns("", acceptors.chain(["result".to_owned()]));

    for (index, round) in rounds.iter().enumerate() {
        let proposer = round.ballot.owner(settings.nodes);
        let colour = ballot_colour(round.ballot, settings);
        let heading = |remark: &str| {
            let text = format!("ballot {}\n{remark}", round.ballot);
            DiagramItem::new(&text, ItemStyle::SeriesColour(colour)).selecting(proposer)
        };

        let is_expanded = expanded == Some(round.ballot);
        if is_expanded {
            let promises = settings.node_ids().map(|id| promise_cell(round, id, colour));
            let count = format!("{} of {}\npromises", round.promised_by.len(), settings.nodes);
            let count = DiagramItem::new(&count, ItemStyle::Pending).bare();
            grid.push_row(heading(&format!("{proposer}'s phase 1")), promises.chain([Some(count)]));
            if round.value.is_none() {
                continue;
            }
        }

        let result = result_cell(settings, rounds, index, on_violation);
        // Beside a row of promises, other promises would be mistaken for them.
        let shows_promises = expanded.is_none() || round.value.is_none();
        let votes = settings.node_ids().map(|id| {
            vote_cell(round, id, colour)
                .filter(|cell| shows_promises || cell.style != ItemStyle::PendingSeriesColour(colour))
        });
        let remark = if is_expanded { format!("{proposer}'s phase 2") } else { format!("led by {proposer}") };
        grid.push_row(heading(&remark), votes.chain([Some(result)]));
    }

    let mut panel = Panel::new(&format!("Acceptors' votes for slot {slot}"), Diagram::Grid(grid))
        .with_id("votes")
        .with_subject("slot", &slot)
        .with_subject("promises", &expanded.map_or(0, |ballot| ballot.0));
    let key = match rounds {
        [] => "No ballot has started recently.",
        _ => "A value is chosen once a majority of the acceptors accept it in one ballot.",
    };
    panel.add_note(key, ItemStyle::Faint);

    let miscounted = rounds
        .iter()
        .find_map(|round| Some((round.ballot, round.promises_counted_from_other_ballots.first()?)));
    if let Some((ballot, (acceptor, old))) = miscounted {
        let text = format!("{acceptor}'s promise for ballot {old} was counted towards ballot {ballot}.");
        panel.add_note(&text, ItemStyle::Violation);
    }
    panel
}

/// Outlines the votes that chose a value, and the promises for the ballot `expanded` if they are a majority.
fn outline_majorities(
    panel: &mut Panel,
    settings: &Settings,
    rounds: &[BallotRound<'_>],
    expanded: Option<Ballot>,
) {
    for round in rounds {
        let style = ItemStyle::SeriesColour(ballot_colour(round.ballot, settings));
        if round.is_chosen(settings) {
            panel.add_outline(
                &format!("votes{}", round.ballot),
                DiagramItem::new("a majority accepted", style),
            );
        }
        if expanded == Some(round.ballot) && round.promised_by.len() >= settings.majority() {
            panel.add_outline("report", DiagramItem::new("a majority promised", style));
        }
    }
}

/// Returns the table cell that shows what became of the ballot at `index`.
fn result_cell(
    settings: &Settings,
    rounds: &[BallotRound<'_>],
    index: usize,
    on_violation: bool,
) -> DiagramItem {
    let round = &rounds[index];
    let votes = format!("{} of {}", round.accepted_by.len(), settings.nodes);

    // A promise that can be forgotten settles nothing.
    let mut higher = (index + 1..rounds.len()).filter(|_| !settings.potholes.forget_promise);
    let rival = higher.find(|last| round.is_preempted(&rounds[index + 1..=*last], settings));

    let mut cell = match (round.value, rival) {
        (Some(value), _) if round.is_chosen(settings) => {
            let conflicts =
                rounds.iter().any(|other| other.is_chosen(settings) && other.value != round.value);
            let style = if on_violation && conflicts { ItemStyle::Violation } else { ItemStyle::Leader };
            DiagramItem::new(&format!("{} chosen\nby {votes}", value.short_label()), style)
        }
        (_, Some(rival)) => {
            DiagramItem::new(&format!("preempted\nby ballot {}", rounds[rival].ballot), ItemStyle::Down)
                .bare()
        }
        (Some(_), None) => DiagramItem::new(&format!("{votes}\nvotes"), ItemStyle::Pending).bare(),
        (None, None) => DiagramItem::new("phase 1", ItemStyle::Pending).bare(),
    };
    cell.event = round.chosen_in;
    cell
}

/// Returns the table cell that shows what `acceptor` held when it promised the ballot of `round`, or `None` if it has not promised.
fn promise_cell(round: &BallotRound<'_>, acceptor: ActorId, colour: u8) -> Option<DiagramItem> {
    let held = match round.held_at_promise.get(&acceptor) {
        Some((value, ballot)) => format!("had {} ({ballot})", value.short_label()),
        None => "had no value".to_owned(),
    };
    let text = format!("promised {}\n{held}", round.ballot);
    let cell = DiagramItem::new(&text, ItemStyle::PendingSeriesColour(colour)).with_words("report");
    round.promised_by.contains(&acceptor).then_some(cell)
}

/// Returns the table cell that shows how `acceptor` responded in `round`, or `None` if it has not.
fn vote_cell(round: &BallotRound<'_>, acceptor: ActorId, colour: u8) -> Option<DiagramItem> {
    let is_stale = round.promises_counted_from_other_ballots.iter().any(|(id, _)| *id == acceptor);
    let vote = round.value.filter(|_| round.accepted_by.contains(&acceptor)).map(SlotValue::short_label);
    let has_promised = round.promised_by.contains(&acceptor);
    let has_rejected = round.rejected_by.contains(&acceptor);

    let (text, style) = match vote {
        Some(value) if is_stale => (format!("{value}\nold promise"), ItemStyle::Violation),
        Some(value) if round.overwritten_at.contains(&acceptor) => {
            (format!("{value}, until\noverwritten"), ItemStyle::SeriesColour(colour))
        }
        Some(value) => (format!("{value}\naccepted"), ItemStyle::SeriesColour(colour)),
        None if is_stale => ("old promise".to_owned(), ItemStyle::Violation),
        None if has_promised && has_rejected => ("promised\nthen rejected".to_owned(), ItemStyle::Faint),
        None if has_rejected => ("rejected".to_owned(), ItemStyle::Faint),
        None if has_promised => {
            (format!("promised {}", round.ballot), ItemStyle::PendingSeriesColour(colour))
        }
        None => return None,
    };

    let mut cell = DiagramItem::new(&text, style);
    if round.accepted_by.contains(&acceptor) {
        cell = cell.with_words(&format!("vote votes{}", round.ballot));
    }
    cell.event = round.events.get(&acceptor).copied();
    Some(cell)
}

/// Builds the diagram panel that shows each acceptor's promised ballot and log. `focus` is the slot of an invariant violation,
/// and the panel shows the slots around it. If `focus` is `None`, the panel shows the newest slots.
fn slots_panel(cluster: &Cluster<'_, PaxosStore>, focus: Option<Slot>) -> Panel {
    let nodes = cluster.nodes_with_disks(Actor::server);
    let nodes = nodes.map(|(id, paxos, disk)| (id, paxos, paxos.map_or(disk, PaxosNode::durable_state)));
    let last = nodes.clone().map(|(.., disk)| disk.last_slot().0).max().unwrap_or(0);
    let focus = focus.map_or(last, |slot| slot.0.min(last));
    let columns = last_log_positions(last.min(focus + MAX_SHOWN_SLOTS / 3), MAX_SHOWN_SLOTS);
    let mut grid = whiteboard_helpers::empty_log_grid("slot", &columns, focus);
    for (id, paxos, disk) in nodes {
        let (role, style) = match paxos.map(|paxos| &paxos.role) {
            Some(ProposerRole::Leading(_)) => ("leader", ItemStyle::Leader),
            Some(ProposerRole::Preparing(_)) => ("proposer", ItemStyle::InTransition),
            Some(ProposerRole::Acceptor) => ("acceptor", ItemStyle::Plain),
            None => ("crashed", ItemStyle::Down),
        };
        let promised = disk.promised;
        let promise = if promised.0 == 0 { "no promise".to_owned() } else { format!("promised {promised}") };
        let cell = |slot| {
            let AcceptedValue { ballot, payload, chosen } = disk.vote_in_slot(Slot(slot))?;
            let style = if *chosen {
                ItemStyle::SeriesColour(ballot_colour(*ballot, cluster.settings))
            } else {
                ItemStyle::Pending
            };
            Some(DiagramItem::new(&format!("{}\nballot {ballot}", payload.short_label()), style))
        };
        let heading = DiagramItem::new(&format!("{role} {id}\n{promise}"), style).selecting(id);
        grid.push_row(heading, columns.clone().map(cell));
    }
    let key = "Dashed: accepted, but not known to be chosen.";
    Panel::new("Each replica's log", Diagram::Grid(grid)).with_id("logs").with_note(key, ItemStyle::Faint)
}
