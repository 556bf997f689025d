//! PBFT's picture: the phases of the latest request (figure 1 of the paper) or view change, beside the order of requests
//! at each replica and the votes for one sequence number.

mod equivocation;
mod histories;
mod quorums;
mod request_colours;

use crate::pbft::{Digest, Fact, Pbft, SequenceNumber, Settings, View};
use crate::whiteboard_helpers::{self, MAX_FACTS_SCANNED_PER_DIAGRAM, last_log_positions};
use quorums::QuorumFigure;
use request_colours::RequestColours;
use sim::command::{ActorSelector, Command};
use sim::ids::EventId;
use sim::prelude::drawing::*;
use sim::trace::timeline_data::TimelineActorState;
use sim::whiteboard::ItemStyle::{Down, Faint, InTransition, Leader, Pending, Plain, Violation};

/// The maximum number of sequence numbers (columns) in the grid that shows each replica's order of requests.
const MAX_SHOWN_SLOTS: u64 = 8;
/// The names of the phases in the sequence diagram, in order. Each is the kind ID of the messages in that phase, except
/// "request", which covers every message from a client.
const PHASE_NAMES: [&str; 7] =
    ["request", "pre-prepare", "prepare", "commit", "reply", "view-change", "new-view"];

/// The most recent facts (events that actors reported), newest first, each with its time and the actor that reported it.
type RecentFacts<'a> = [(Time, ActorId, &'a Fact)];

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum RequestStage {
    PrePrepared,
    Prepared,
    Executed,
}

/// A record that one replica has pre-prepared, prepared or executed a request at a sequence number.
#[derive(Clone, Copy)]
struct SlotProgress<'a> {
    replica: ActorId,
    number: SequenceNumber,
    stage: RequestStage,
    view: View,
    digest: Option<Digest>,
    label: &'a str,
}

impl SlotProgress<'_> {
    /// Whether `self` and `other` violate safety by having different requests at the same sequence number. If `self` is prepared,
    /// they do when `other` is prepared in the same view. If `self` is executed, they do when `other` is executed too, or is from
    /// the same or a later view.
    fn conflicts_with(&self, other: &Self) -> bool {
        let binds = match self.stage {
            RequestStage::Executed => other.stage == RequestStage::Executed || other.view >= self.view,
            RequestStage::Prepared => other.stage == RequestStage::Prepared && other.view == self.view,
            RequestStage::PrePrepared => false,
        };
        binds && self.number == other.number && other.digest.is_some() && other.digest != self.digest
    }

    /// Whether this request was executed, and `replica` has entered a later view that leaves its sequence number out.
    fn is_omitted_by(&self, replica: ActorId, facts: &RecentFacts<'_>) -> bool {
        let omits = |fact: &Fact| {
            matches!(fact, Fact::Entered { view, from, order }
                if *view > self.view && *from < self.number && order.iter().all(|it| it.0 != self.number))
        };
        self.stage == RequestStage::Executed
            && facts.iter().any(|(_, actor, fact)| *actor == replica && omits(fact))
    }
}

pub(crate) fn draw(cluster: &Cluster<'_, Pbft>, past: &TraceSoFar<'_>) -> Whiteboard {
    let facts: Vec<_> =
        past.facts((Time::ZERO, past.time_in_view())).rev().take(MAX_FACTS_SCANNED_PER_DIAGRAM).collect();
    let mut phases = phases_panel(cluster, past, &facts);
    let queued: u64 = cluster.backlog.iter().map(|(.., bytes)| bytes).sum();
    if cluster.settings.link > 0 && queued > cluster.settings.link {
        let (queued, rate) = (queued / 1_000, cluster.settings.link / 1_000);
        let text = format!(
            "The network is saturated: {queued} kB of messages are queued for links that carry {rate} kB/s."
        );
        let style = if past.violation().is_some() { Violation } else { InTransition };
        phases.add_note(&text, style);
    }

    let order = request_order_panel(cluster.settings, past, &facts);

    // The votes go on after a violation, and show whether the replicas recover from it.
    let facts: Vec<_> =
        past.facts((Time::ZERO, past.now())).rev().take(MAX_FACTS_SCANNED_PER_DIAGRAM).collect();
    let progress = replica_slot_progress(&facts);
    let chosen_number = past.subject("number").and_then(|number| number.parse().ok()).map(SequenceNumber);
    let number = chosen_number.unwrap_or_else(|| most_telling_number(&progress));
    let colours = RequestColours::new(cluster, &facts, number);
    let quorums = QuorumFigure { cluster, past, facts: &facts, colours: &colours, number }.panel();

    let mut panels = vec![phases, order, quorums];
    panels.extend(
        past.is_requested("histories").then(|| histories::panel(cluster.settings, &progress, &colours)),
    );
    panels.extend(past.is_requested("queues").then(|| send_queues_panel(cluster)));
    Whiteboard { panels }
}

/// Shows how much each running replica has yet to transmit on its busiest link.
fn send_queues_panel(cluster: &Cluster<'_, Pbft>) -> Panel {
    let meter = |replica: ActorId| {
        let links = cluster.backlog.iter().filter(|(from, ..)| *from == replica);
        let bytes = links.map(|(.., bytes)| *bytes).max().unwrap_or(0);
        let seconds = bytes as f64 / cluster.settings.link.max(1) as f64;
        let amount = format!("{} kB, or {seconds:.1} s", bytes / 1_000);
        MeterBar {
            heading: DiagramItem::new(&replica.to_string(), Plain).selecting(replica),
            segments: vec![(bytes as f64, DiagramItem::new("queued", InTransition))],
            capacity: None,
            value_label: DiagramItem::new(&amount, Plain),
        }
    };

    let running = cluster.settings.replica_ids().filter(|replica| cluster.actor_state(*replica).is_some());
    let meters = Diagram::MeterBars(running.map(meter).collect());
    Panel::new("Waiting to be sent on the busiest link", meters).with_id("queues")
}

/// The first of the recent sequence numbers at which replicas executed different requests, or else the highest one.
fn most_telling_number(progress: &[SlotProgress<'_>]) -> SequenceNumber {
    let mut executed = SortedMap::new();
    let executions = progress.iter().filter(|entry| entry.stage == RequestStage::Executed);
    let disputed =
        executions.filter(|entry| *executed.entry(entry.number).or_insert(entry.digest) != entry.digest);

    let highest = || progress.iter().map(|entry| entry.number).max();
    disputed.map(|entry| entry.number).min().or_else(highest).unwrap_or(SequenceNumber(1))
}

/// Whether a `lie` command, which makes a node misbehave, is in effect for `replica` at the time `at`. Only recent commands are
/// searched.
fn is_byzantine_at(past: &TraceSoFar<'_>, replica: ActorId, at: Time) -> bool {
    let marks = &past.trace().timeline.marks;
    let count = marks.partition_point(|mark| mark.event < past.next_event_id() && mark.at <= at);
    let recent = marks[..count]
        .iter()
        .rev()
        .take(100)
        .take_while(|mark| mark.command != Some(Command::Heal(Vec::new())));
    let mut lies = recent.filter(|mark| matches!(mark.command, Some(Command::Byzantine { .. })));
    let is_lying = lies.find_map(|mark| match mark.command.as_ref()? {
        Command::Byzantine { who: ActorSelector::Actor(who), how, span, .. } if *who == replica => {
            Some(&**how != "off" && span.is_none_or(|span| at <= mark.at + span))
        }
        _ => None,
    });
    is_lying == Some(true)
}

/// Builds the heading of a replica's row in the table of requests by sequence number. It gives the replica's role and view at the
/// time that the diagram shows.
fn replica_heading(past: &TraceSoFar<'_>, id: ActorId) -> DiagramItem {
    let (role, state, style) = match past.actor_states(id, (past.time_in_view(), past.time_in_view())).last()
    {
        Some((.., TimelineActorState::Role(Role { rank, version, .. }))) => match rank {
            RoleCategory::Leader => ("primary", format!("view {version}"), Leader),
            RoleCategory::Candidate => ("replica", format!("changing to view {version}"), InTransition),
            _ => ("backup", format!("view {version}"), Plain),
        },
        Some((.., TimelineActorState::Paused)) => ("replica", "paused".to_owned(), Down),
        Some((.., TimelineActorState::Down)) => ("replica", "down".to_owned(), Down),
        _ => ("replica", "starting".to_owned(), Plain),
    };
    let text = match is_byzantine_at(past, id, past.time_in_view()) {
        true => format!("Byzantine {id}\n{role}, {state}"),
        false => format!("{role} {id}\n{state}"),
    };
    DiagramItem::new(&text, style).selecting(id)
}

/// Returns a record for each time that a replica pre-prepared, prepared or executed a request in `facts`, newest first.
fn replica_slot_progress<'a>(facts: &RecentFacts<'a>) -> Vec<SlotProgress<'a>> {
    use RequestStage::*;
    let mut entries = Vec::new();
    for &(_, replica, fact) in facts {
        let mut add = |number, stage, view, digest, label: &'a str| {
            entries.push(SlotProgress { replica, number, stage, view, digest, label });
        };
        match *fact {
            Fact::PrePrepared { view, number, ref text } => add(number, PrePrepared, view, None, text),
            Fact::Prepared { view, number, digest, ref text } => {
                add(number, Prepared, view, Some(digest), text)
            }
            Fact::Executed { number, view, digest, ref done } => {
                add(number, Executed, view, Some(digest), done.as_ref().map_or("null", |done| &done.text));
            }
            Fact::Entered { view, ref order, .. } => {
                for (number, digest, text) in order.iter().rev().take(4 * MAX_SHOWN_SLOTS as usize) {
                    add(*number, PrePrepared, view, Some(*digest), text);
                }
            }
            _ => {}
        }
    }
    entries
}

fn request_order_panel(settings: &Settings, past: &TraceSoFar<'_>, facts: &RecentFacts<'_>) -> Panel {
    let mut entries = replica_slot_progress(facts);
    let last = entries.iter().map(|entry| entry.number.0).max().unwrap_or(0);
    let on_violation = past.shown_violation().is_some();
    let mut suspects = entries.iter().take(if on_violation { 4 * MAX_SHOWN_SLOTS as usize } else { 0 });
    let conflict = suspects.find_map(|new| Some([*entries.iter().find(|it| it.conflicts_with(new))?, *new]));
    let focus = conflict.map_or(last, |[entry, _]| entry.number.0);
    let columns = last_log_positions(last.min(focus + MAX_SHOWN_SLOTS / 3), MAX_SHOWN_SLOTS);
    let mut grid = whiteboard_helpers::empty_log_grid("sequence no.", &columns, focus);
    entries.retain(|entry| columns.contains(&entry.number.0));
    // Several replicas may enter the view that drops an executed request at the same time.
    let dropped = conflict.filter(|[_, new]| new.stage == RequestStage::PrePrepared).map(|[old, _]| old);
    let is_request_lost =
        past.shown_violation().is_some_and(|it| it.id == crate::pbft::Invariant::ViewChangeSafety.name());
    for replica in settings.replica_ids() {
        let cell = |number: u64| {
            let is_here = |entry: &&SlotProgress<'_>| (entry.replica, entry.number.0) == (replica, number);
            if let Some(old) = dropped
                && let Some(new) = entries.iter().filter(is_here).find(|it| old.conflicts_with(it))
            {
                let detail =
                    format!("In view {}, this replaces the executed request “{}”.", new.view, old.label);
                return Some(
                    DiagramItem::new(&format!("{}\nwas {}", new.label, old.label), Violation)
                        .tooltip(&detail),
                );
            }
            if is_request_lost
                && let Some(old) =
                    entries.iter().find(|it| it.number.0 == number && it.is_omitted_by(replica, facts))
            {
                let item = DiagramItem::new(&format!("omitted\nwas {}", old.label), Violation);
                return Some(item.tooltip("The new view has no request at this sequence number."));
            }
            let wrong = conflict.iter().flatten().rfind(is_here).filter(|_| dropped.is_none());
            let executed = || entries.iter().filter(is_here).find(|it| it.stage == RequestStage::Executed);
            let entry = wrong.or_else(executed).or_else(|| entries.iter().find(is_here))?;
            let (stage, style) = match entry.stage {
                RequestStage::PrePrepared => ("pre-prepared", Pending),
                RequestStage::Prepared => ("prepared", InTransition),
                RequestStage::Executed => ("executed", Plain),
            };
            let style = if wrong.is_some() { Violation } else { style };
            let item = DiagramItem::new(&format!("{}\n{stage}", entry.label), style);
            Some(item.tooltip(&format!("{replica} {stage} this request in view {}.", entry.view)))
        };
        grid.push_row(replica_heading(past, replica), columns.clone().map(cell));
    }
    let when = if on_violation { format!(" at {}", past.time_in_view()) } else { String::new() };
    let mut panel = Panel::new(&format!("Order of requests{when}"), Diagram::Grid(grid)).with_id("order");
    let (replicas, f, quorum) = (settings.replica_count(), settings.f, settings.quorum_size());
    let faults = sim::kit::pluralize(f.into(), "Byzantine fault");
    let text = format!("{replicas} replicas use quorums of {quorum} to tolerate {faults}.");
    panel.add_note(&text, Faint);
    whiteboard_helpers::add_violation_note(&mut panel, past);
    panel
}

/// Builds the panel with a sequence diagram of the messages for the latest request, or for the latest view change if that is more
/// recent.
fn phases_panel(cluster: &Cluster<'_, Pbft>, past: &TraceSoFar<'_>, facts: &RecentFacts<'_>) -> Panel {
    let settings = cluster.settings;
    let step = settings.latency_max + settings.sync_max + Span::millis(1);
    let latest = facts.iter().find_map(|(at, actor, fact)| match fact {
        Fact::PrePrepared { view, number, text } if *actor == settings.primary(*view) => {
            let title = format!("Request {} at sequence number {number}", crate::pbft::fact::format_quoted_request_label(text));
            Some((title, (Time(at.0.saturating_sub(step.0)), *at + step * 4), Some((*at, *number))))
        }
        Fact::Changing { view, .. } => {
            let is_same = |it: &&(Time, ActorId, &Fact)| matches!(it.2, Fact::Changing { view: other, .. } if other == view);
            let first = facts.iter().rfind(is_same).map_or(*at, |it| it.0);
            Some((format!("View changes up to view {view}"), (Time(first.0.saturating_sub(step.0)), *at + step * 4), None))
        }
        _ => None,
    });
    let (title, period, request) =
        latest.unwrap_or_else(|| ("No recent request".to_owned(), past.timeline_window(step * 5), None));
    let mut lanes = message_lanes(settings, past, period, request);

    let disputed = request
        .map(|(_, number)| number)
        .filter(|number| equivocation::colour_by_request(&mut lanes, cluster, past, facts, *number));
    let Some(number) = disputed else { return Panel::new(&title, Diagram::Lanes(lanes)).with_id("phases") };
    Panel::new(&format!("Conflicting requests at sequence number {number}"), Diagram::Lanes(lanes))
        .with_id("phases")
        .with_note(
            "Colours show which request a message supports. Grey: from a client, or a Byzantine vote.",
            Faint,
        )
}

/// Builds a sequence diagram of the messages sent during `period`. With `request` set to `(time of the pre-prepare, sequence
/// number)`, it shows the messages for that request. With `None`, it shows view-change messages.
fn message_lanes(
    settings: &Settings,
    past: &TraceSoFar<'_>,
    period: (Time, Time),
    request: Option<(Time, SequenceNumber)>,
) -> Swimlanes {
    let mut lanes = Swimlanes::new(period);
    let mut actors: Vec<ActorId> = settings.replica_ids().collect();
    let mut starts = [None; PHASE_NAMES.len()];
    let cause_of = |(at, actor, fact)| Some((at, actor, sent_message_kind(fact, request?.1)?));
    let causes: Vec<(Time, ActorId, &str)> = past.facts(period).filter_map(cause_of).collect();
    for (id, message, kind) in past.messages_with_ids(period) {
        let phase =
            if message.from.is_client() { Some(0) } else { PHASE_NAMES.iter().position(|id| *id == kind) };
        let cause = (time_of_send_decision(past, message.sent_by), message.from);
        let belongs = |phase: &usize| match request {
            Some((at, _)) if *phase == 0 => {
                message.ended <= at && at.since(message.ended) <= settings.processing_time * 8
            }
            Some(_) => causes.iter().any(|it| (Some(it.0), it.1) == cause && kind.ends_with(it.2)),
            None => *phase > 4,
        };
        let Some(phase) = phase.filter(belongs) else { continue };
        for actor in [message.from, message.to] {
            whiteboard_helpers::find_or_append_index(&mut actors, actor);
        }
        let item =
            DiagramItem::new("", ItemStyle::series_colour_for(phase as u64)).tooltip(PHASE_NAMES[phase]);
        let lane_of = |actor| actors.iter().position(|other| *other == actor);
        let Some(arrow) = past.message_arrow(id, &lane_of, item) else { continue };
        let is_repeat = |old: &LaneArrow| {
            (old.from.0, old.to.0, &old.item.tooltip) == (arrow.from.0, arrow.to.0, &arrow.item.tooltip)
        };
        if !lanes.arrows.iter().any(is_repeat) {
            lanes.end_time = lanes.end_time.max(arrow.to.1);
            lanes.arrows.push(arrow);
        }
        starts[phase].get_or_insert(message.sent);
    }
    for (phase, start) in starts.iter().enumerate() {
        let marker = || DiagramItem::new(PHASE_NAMES[phase], ItemStyle::series_colour_for(phase as u64));
        lanes.time_markers.extend(start.map(|at| (at, marker())));
    }
    let name = |id: ActorId| format!("{} {id}", if id.is_client() { "client" } else { "replica" });
    lanes.lanes = actors.iter().map(|id| past.lane_with_downtime(&name(*id), *id, period)).collect();
    lanes
}

/// The time at which a replica decided to send the messages that it sent during `event`. If the event is the completion of an
/// fsync that held them back, this is when the fsync was requested; otherwise it is the time of the event.
fn time_of_send_decision(past: &TraceSoFar<'_>, event: EventId) -> Option<Time> {
    past.sync_request(event).or_else(|| past.trace().event(event)).map(|record| record.at)
}

/// Returns the kind of message that a replica sends on reaching the step that `fact` reports for sequence number `wanted_number`.
/// Pre-prepared gives "prepare" (which also stands for the primary's pre-prepare), prepared gives "commit", and executed gives
/// "reply". Any other fact gives `None`.
fn sent_message_kind(fact: &Fact, wanted_number: SequenceNumber) -> Option<&'static str> {
    match fact {
        Fact::PrePrepared { number, .. } if *number == wanted_number => Some("prepare"),
        Fact::Prepared { number, .. } if *number == wanted_number => Some("commit"),
        Fact::Executed { number, .. } if *number == wanted_number => Some("reply"),
        _ => None,
    }
}
