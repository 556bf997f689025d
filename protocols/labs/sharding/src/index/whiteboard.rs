//! The lab's picture: the load on the metadata service, the state of each tier, and the course of an outage.

use super::{Actor, Fact, Invariant, MetadataOutageLab, Settings, fact};
use sim::Command;
use sim::prelude::drawing::*;
use sim::trace::timeline_data::TimelineActorState;
use sim::whiteboard::ItemStyle::{Down, Faint, InTransition, Plain, SeriesColour, Violation};

/// The length of virtual time that the whiteboard's load chart and outage timeline show. Early in a run they show 8 s instead, so
/// that the events do not crowd at the left edge.
const TIMELINE_SPAN: Span = Span::secs(16);
const HEALTHY_STYLE: ItemStyle = SeriesColour(3);
const LOAD_SERIES_STYLE: ItemStyle = SeriesColour(0);

pub(super) fn draw(cluster: &Cluster<'_, MetadataOutageLab>, past: &TraceSoFar<'_>) -> Whiteboard {
    let violated = past.shown_violation().map_or("", |it| it.id);
    // Early in a run, a shorter period keeps the events from crowding at the left edge.
    let is_early = past.time_in_view() < Time::millis(7_000);
    let period = past.timeline_window(if is_early { Span::secs(8) } else { TIMELINE_SPAN });
    let load = lookup_load_panel(cluster.settings, past, period, violated);
    let outages = outages_panel(cluster.settings, past, period, violated);
    let mut panels = vec![load, servers_panel(cluster), outages];
    panels.extend(past.is_requested("leases").then(|| leases_panel(cluster.settings, past, period)));
    Whiteboard { panels }
}

/// Draws a chart of two rates per second: lookups sent, and lookups answered before their timeout. It compares them with the
/// capacity of the index servers. `violated` is the ID of the violated guarantee or invariant to highlight, or empty.
fn lookup_load_panel(
    settings: &Settings,
    past: &TraceSoFar<'_>,
    (from, to): (Time, Time),
    violated: &str,
) -> Panel {
    let capacity = f64::from(settings.index_servers) / settings.lookup_time.seconds();
    let (mut sent, mut useful, mut latest) = (Vec::new(), Vec::new(), (0, 0));
    let second = Span::secs(1).0;
    let is_useful = |fact: &&Fact| {
        matches!((fact, settings.on_path), (Fact::Leased { .. }, _) | (Fact::Served { .. }, true))
    };
    for end in from.0 / second + 1..=to.min(past.now()).0 / second {
        let facts =
            past.facts::<Fact>((Time((end - 1) * second + 1), Time(end * second))).map(|(.., fact)| fact);
        let asked = facts.clone().filter(|fact| matches!(fact, Fact::LookupSent { .. }));
        let counts = (asked.count() as u32, facts.filter(is_useful).count() as u32);
        sent.push((end as f64, counts.0.into()));
        useful.push((end as f64, counts.1.into()));
        if Time(end * second) <= past.time_in_view() {
            latest = counts;
        }
    }
    let is_overloaded = violated == "progress" && f64::from(latest.0) > capacity;
    let mut chart = Chart::over_time("per second");
    chart.x_axis.range = Some((from.seconds(), to.seconds()));
    let style = if is_overloaded { Violation } else { LOAD_SERIES_STYLE };
    chart.add_curve(DiagramItem::new("sent", style), SeriesStyle::Line, sent);
    chart.add_curve(DiagramItem::new("answered in time", HEALTHY_STYLE), SeriesStyle::Line, useful);
    // A capacity far above the load would flatten the curves.
    if chart.series[0].points.iter().any(|(_, rate)| rate * 12.0 > capacity) {
        chart.limit_lines.push((capacity, DiagramItem::new("capacity", Plain)));
    }
    for (from, to) in partitions(past) {
        chart.labelled_x_ranges.push((from.seconds(), to.seconds(), DiagramItem::new("partition", Down)));
    }
    let mut panel = Panel::new("Lookups at the metadata service", Diagram::Chart(chart)).with_id("lookups");
    if is_overloaded {
        let text = format!(
            "Retry storm: storage servers send {} per second, against a capacity of {capacity:.0}. Goodput has fallen to {} per second.",
            pluralize(latest.0.into(), "lookup"),
            latest.1
        );
        panel.add_note(&text, Violation);
    }
    panel
}

/// Returns the periods between a command that partitions the network and the next that heals it.
fn partitions(past: &TraceSoFar<'_>) -> Vec<(Time, Time)> {
    let commands = past.trace().timeline.marks.iter().take_while(|mark| mark.event < past.next_event_id());
    let mut periods: Vec<(Time, Time)> = Vec::new();
    for mark in commands {
        if let Some(sim::command::Command::Partition { span, .. }) = mark.command.as_ref() {
            periods.push((mark.at, span.map_or(past.now(), |span| past.now().min(mark.at + span))));
        } else if matches!(mark.command, Some(Command::Reconnect(_) | Command::Heal(_))) {
            periods.iter_mut().for_each(|(_, end)| *end = mark.at.min(*end));
        }
    }
    periods
}

/// Draws a chart of how many storage servers were in service.
fn leases_panel(settings: &Settings, past: &TraceSoFar<'_>, (from, to): (Time, Time)) -> Panel {
    let servers = Vec::from_iter(settings.storage_server_ids().map(|id| past.actor_states(id, (from, to))));
    let count_at = |at: Time| {
        let states = servers.iter().filter_map(|states| states.iter().rfind(|(start, ..)| *start <= at));
        states.filter(|(.., state)| *state == TimelineActorState::Role(fact::IN_SERVICE_ROLE)).count()
    };

    let end = to.min(past.now());
    let step = (to.since(from).0 / 200).max(1);
    let times = (from.0 / step + 1..=end.0 / step).map(|index| Time(index * step)).chain([end]);
    let points = times.map(|at| (at.seconds(), count_at(at) as f64)).collect();

    let mut chart = Chart::over_time("servers");
    chart.x_axis.range = Some((from.seconds(), to.seconds()));
    chart.y_axis.range = Some((0.0, f64::from(settings.storage_servers) * 1.1));
    chart.add_curve(DiagramItem::new("holding a lease", HEALTHY_STYLE), SeriesStyle::Staircase, points);
    Panel::new("Storage servers in service", Diagram::Chart(chart)).with_id("leases")
}

/// Draws the panel that shows each index server's lookup queue, and how many storage servers can serve clients.
fn servers_panel(cluster: &Cluster<'_, MetadataOutageLab>) -> Panel {
    let settings = cluster.settings;
    let meter = |heading, segments, value: &str| MeterBar {
        heading,
        segments,
        capacity: Some(1.0),
        value_label: DiagramItem::new(value, Plain),
    };
    let limit = f64::from(settings.queue_limit);
    let in_time = super::view::max_lookups_within_timeout(settings).floor();
    let mut meters = Vec::new();
    for id in settings.index_server_ids() {
        let heading = DiagramItem::new(&format!("index server {id}\nlookup queue"), Plain).selecting(id);
        meters.push(match cluster.actor_state(id) {
            Some(Actor::Index(server)) if server.is_loaded() => {
                let queued = server.queue_length() as f64;
                let late = DiagramItem::new("too late", InTransition)
                    .tooltip("These lookups will time out before they are answered.");
                let early = (queued.min(in_time) / limit, DiagramItem::new("in time", LOAD_SERIES_STYLE));
                let segments = vec![early, ((queued - in_time).max(0.0) / limit, late)];
                meter(heading, segments, &format!("{} of {}", server.queue_length(), settings.queue_limit))
            }
            Some(_) => meter(heading, vec![(1.0, DiagramItem::new("reloading", Down))], ""),
            None => meter(heading, vec![(1.0, DiagramItem::new("down", Down))], ""),
        });
    }
    let mut counts = [0_u16; 3];
    for id in settings.storage_server_ids() {
        let storage = cluster.actor_state(id).and_then(Actor::storage);
        counts[storage.map_or(2, |storage| usize::from(!storage.is_in_service()))] += 1;
    }
    let healthy = if settings.on_path { "running" } else { "serving" };
    let states = [(healthy, HEALTHY_STYLE), ("no lease", InTransition), ("down", Down)];
    let share = |count: u16| f64::from(count) / f64::from(settings.storage_servers);
    let segments =
        counts.map(share).into_iter().zip(states.map(|(text, style)| DiagramItem::new(text, style)));
    let heading = DiagramItem::new("storage servers", Plain);
    meters.push(meter(
        heading,
        segments.collect(),
        &format!("{} of {}", counts[0], settings.storage_servers),
    ));
    let dependency = match settings.on_path {
        true => "A storage server needs a lookup at an index server for every client request.",
        false => "Each storage server renews its lease with a lookup.",
    };
    Panel::new("Servers now", Diagram::MeterBars(meters)).with_id("servers").with_note(dependency, Faint)
}

/// Draws the timeline of index server restarts, one storage server's lease and the clients' outcomes during `period`. `violated`
/// is the ID of the violated guarantee or invariant to highlight, or empty.
fn outages_panel(settings: &Settings, past: &TraceSoFar<'_>, period: (Time, Time), violated: &str) -> Panel {
    let (focus, loading) = (past.time_in_view(), TimelineActorState::Role(fact::LOADING_ROLE));
    let mut lanes = Swimlanes::new(period);
    let (mut restarting, mut note) = (Vec::new(), None);
    for id in settings.index_server_ids() {
        let mut lane = past.lane_with_downtime(&format!("index server {id}"), id, period);
        for (from, to, _) in past.actor_states(id, period).into_iter().filter(|it| it.2 == loading) {
            let is_at_focus = from <= focus + Span::millis(50) && focus <= to;
            let overlaps = violated == Invariant::RollingRestart.name() && is_at_focus;
            restarting.extend(overlaps.then_some(id));
            let style = if overlaps { Violation } else { InTransition };
            lane.add_bar(from, to, DiagramItem::new("restarting", style).with_words("reload"));
        }
        let serving = TimelineActorState::Role(fact::INDEX_SERVER_ROLE);
        for (from, to, _) in past.actor_states(id, period).into_iter().filter(|state| state.2 == serving) {
            lane.add_bar(from, to, DiagramItem::new("up", Faint));
        }
        lanes.lanes.push(lane);
    }
    if !restarting.is_empty() {
        let servers = join_as_prose_list(&restarting);
        note = Some(format!("The operator console restarted {servers} together, instead of one at a time."));
    }
    let served_late = violated == Invariant::ValidLease.name();
    let mut at_focus = past.facts::<Fact>((focus, focus)).filter(|_| served_late);
    let offender = at_focus.find_map(|(_, id, fact)| matches!(fact, Fact::Served { .. }).then_some(id));
    if let Some(id) = offender.or(settings.storage_server_ids().next()).filter(|_| !settings.on_path) {
        let mut lane = lease_lane(settings, past, id, period);
        if offender.is_some() {
            lane.points.push((focus, DiagramItem::new("serves a client", Violation)));
            note = Some(format!("Storage server {id} served a client after its lease had expired."));
        }
        lanes.lanes.push(lane);
    }
    past.add_partition_bars(&mut lanes);
    lanes.lanes.push(client_lane(past, period, violated == "progress"));
    let mut panel = Panel::new("Outages", Diagram::Lanes(lanes)).with_id("outages");
    if violated == "progress" {
        note = Some("Client requests keep failing, although all faults have healed.".to_owned());
    }
    panel.notes.extend(note.map(|note| DiagramItem::new(&note, Violation)));
    panel
}

/// Draws the timeline lane that shows when storage server `id` held a lease. It uses the simulation's true time, not the server's
/// own clock.
fn lease_lane(settings: &Settings, past: &TraceSoFar<'_>, id: ActorId, period: (Time, Time)) -> Lane {
    let mut lane = past.lane_with_downtime(&format!("storage server {id}"), id, period);
    let earliest = Time(period.0.0.saturating_sub(settings.lease.0));
    let (mut leases, mut sent): (Vec<(Time, Time)>, _) = (Vec::new(), earliest);
    let middle = Time(earliest.0.midpoint(period.1.0));
    // An overload produces more facts than one query returns.
    let facts = past.facts::<Fact>((earliest, middle)).chain(past.facts((middle, period.1)));
    for (at, _, fact) in facts.filter(|(_, actor, _)| *actor == id) {
        match (fact, leases.last_mut()) {
            (Fact::LookupSent { .. }, _) => sent = at,
            (Fact::InService, _) => leases.push((at, at + settings.lease)),
            (Fact::OutOfService, Some((_, expiry))) => *expiry = at.min(*expiry),
            (Fact::Leased { .. }, Some((_, expiry))) if at <= *expiry => *expiry = sent + settings.lease,
            (Fact::Leased { .. }, _) => leases.push((at, sent + settings.lease)),
            _ => {}
        }
    }
    for (index, (from, expiry)) in leases.iter().enumerate() {
        lane.add_bar(*from, *expiry, DiagramItem::new("lease", HEALTHY_STYLE));
        let next = leases.get(index + 1).map_or(past.now(), |(from, _)| *from);
        if next > *expiry {
            lane.add_bar(*expiry, next, DiagramItem::new("expired", InTransition));
        }
    }
    lane
}

/// Draws the clients' timeline lane, which marks each period as "served", "failing" or "no replies" by what became of most requests.
/// `highlight_failures` highlights the failing periods as a violation.
fn client_lane(past: &TraceSoFar<'_>, (from, to): (Time, Time), highlight_failures: bool) -> Lane {
    let mut lane = Lane::new(DiagramItem::new("clients", Plain));
    let step = Span::millis(500).0;
    let failing = if highlight_failures { Violation } else { InTransition };
    let requests = past.operations((Time(from.0.saturating_sub(step)), to));
    for slot in from.0 / step..=to.min(past.now()).0 / step {
        let (start, end) = (Time(slot * step), Time((slot + 1) * step).min(past.now()));
        let facts = past.facts::<Fact>((start, end)).map(|(.., fact)| fact);
        let served = facts.clone().filter(|fact| matches!(fact, Fact::ResponseReceived { .. })).count();
        let failed = facts.filter(|fact| matches!(fact, Fact::Failed)).count();
        let is_waiting = |request: &sim::trace::timeline_data::OperationRecord| {
            request.invoked <= start && request.completed.is_none_or(|at| at > end)
        };
        let (text, style) = if served > failed {
            ("served", HEALTHY_STYLE)
        } else if failed > 0 {
            ("failing", failing)
        } else if end.since(start).0 == step && requests.iter().any(is_waiting) {
            ("no replies", InTransition)
        } else {
            continue;
        };
        let item = DiagramItem::new(text, style);
        match lane.bars.last_mut() {
            Some(bar) if bar.item == item => bar.to = end,
            _ => lane.add_bar(start, end, item),
        }
    }
    lane
}
