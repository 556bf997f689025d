//! The lab's picture: load and goodput against capacity, the queue at each tier, and each caller's breakers and retries.

mod breaker_states;

use super::settings::{FRONT_END_NODE, INITIAL_RETRIES_IN_BUDGET, OverloadGuardKind, Settings};
use super::{Actor, BreakerState, Fact, Invariant, OverloadLab, Tier};
use crate::charts::{ChartTimeWindow, CurvePoints, violation_style_if};
use sim::prelude::drawing::*;

type Cluster<'a> = sim::protocol::Cluster<'a, OverloadLab>;
type TimedFacts<'a> = crate::charts::TimedFacts<'a, Fact>;

pub(super) fn draw(cluster: &Cluster<'_>, past: &TraceSoFar<'_>) -> Whiteboard {
    let recent = ChartTimeWindow::for_scene(past, Span::secs(16));
    let facts = recent.facts::<Fact>();
    let panels = [load_panel, queues_panel, callers_panel].map(|panel| panel(cluster, &recent, &facts));
    let mut panels = Vec::from(panels);
    if past.is_requested(breaker_states::ID) {
        panels.push(breaker_states::panel(cluster, &recent, &facts));
    }
    Whiteboard { panels }
}

fn actor_label(id: ActorId, settings: &Settings) -> String {
    super::lab::actor_roles(settings).kind_prefixed_id(id)
}

fn load_panel(cluster: &Cluster<'_>, recent: &ChartTimeWindow<'_>, facts: &TimedFacts<'_>) -> Panel {
    let settings = cluster.settings;
    let [mut calls, mut attempts, mut reads] = [const { Vec::new() }; 3];
    for second in recent.one_second_periods() {
        calls.extend(recent.trace_so_far.operations(second).iter().map(|call| call.invoked));
        let messages = recent.trace_so_far.messages(second);
        for (arrow, _) in messages.iter().filter(|(arrow, _)| arrow.is_request && arrow.from.is_node()) {
            if arrow.from == FRONT_END_NODE { &mut attempts } else { &mut reads }.push(arrow.sent);
        }
    }
    let answered = facts.iter().filter(|(.., fact)| matches!(fact, Fact::ResponseReceived { .. }));
    let times = [calls, attempts, reads, answered.map(|(at, ..)| *at).collect()];
    let [calls, attempts, reads, answers] = times.map(|times| recent.events_per_second_curve(&times));
    let peak = |points: &CurvePoints| points.iter().fold(0.0, |peak, point| point.1.max(peak));
    let mut chart = recent.empty_chart("1/s");
    // The chart shows the load on the tier that is more overloaded.
    let services = f64::from(settings.services) / settings.service_time.seconds();
    let store = 1.0 / settings.store_time.seconds();
    let chosen_tier = recent.trace_so_far.subject("tier");
    let is_store_worse = peak(&reads) / store > (peak(&attempts) / services).max(1.0);
    let shows_load = chosen_tier != Some("none");
    let (tier, capacity, load) = match chosen_tier.map_or(is_store_worse, |tier| tier == "store") {
        true => ("store", store, reads),
        false => ("service", services, attempts),
    };
    if shows_load
        && capacity <= 4.0 * peak(&load).max(settings.offered_requests_per_kilosecond() as f64 / 1_000.0)
    {
        chart.limit_lines.push((capacity, DiagramItem::new(&format!("{tier} capacity"), ItemStyle::Plain)));
    }
    for node in (1..=settings.services + 2).map(ActorId::node) {
        recent.shade_outages(&mut chart, node);
    }
    // A lesson chooses a tier. It shows the breakers in a panel of their own, and caches do not change the services' load.
    if chosen_tier != Some("service") {
        shade_disruptions(&mut chart, recent.trace_so_far.now(), facts, chosen_tier.is_none());
    }
    if chosen_tier.is_some() {
        shade_slowdowns(&mut chart, recent);
    }
    let collapse = recent
        .trace_so_far
        .violation()
        .filter(|_| chosen_tier.is_none())
        .and_then(|_| find_goodput_collapse_indices(&calls, &answers));
    let note = collapse.map(|(from, to)| {
        let label = DiagramItem::new("goodput collapses", ItemStyle::Violation);
        chart.labelled_x_ranges.push((calls[from].0, calls[to].0, label));
        let sum = |points: &CurvePoints| points[from..=to].iter().map(|point| point.1).sum::<f64>();
        let [good, all] = [&answers, &calls].map(|points| sum(points) / (to + 1 - from) as f64);
        let peak = peak(&load);
        format!(
            "Of {all:.0} calls per second, {good:.0} completed in time. Load on the {tier} tier peaked at \
             {peak:.0} requests per second, against a capacity of {capacity:.0}."
        )
    });
    chart.add_curve(DiagramItem::new("calls", ItemStyle::Plain), SeriesStyle::Dashed, calls);
    let label = DiagramItem::new(&format!("{tier} load"), ItemStyle::SeriesColour(1));
    if shows_load {
        chart.add_curve(label, SeriesStyle::Line, load);
    }
    let goodput = DiagramItem::new("goodput", ItemStyle::SeriesColour(0))
        .tooltip("Calls that completed before their deadline.");
    chart.add_curve(goodput, SeriesStyle::Line, answers);
    Panel::new("Load and goodput", Diagram::Chart(chart))
        .with_id("load")
        .with_subject("tier", &if shows_load { tier } else { "none" })
        .with_violation_note(note)
}

/// Shades the periods in which nodes were slow. Nodes that were slow for the same period share a range.
fn shade_slowdowns(chart: &mut Chart, recent: &ChartTimeWindow<'_>) {
    for together in recent.slowdowns().chunk_by(|one, next| (one.0, one.1) == (next.0, next.1)) {
        let (from, to, _) = together[0];
        let nodes = sim::kit::join_as_prose_list(together.iter().map(|(.., node)| node));
        let label = DiagramItem::new(&format!("{nodes} slow"), ItemStyle::Down);
        chart.labelled_x_ranges.push((from.seconds(), to.seconds(), label));
    }
}

/// Shades the time ranges on `chart` in which any circuit breaker was open or half-open, if it `shows_breakers`, and marks
/// the times at which a cache was emptied.
fn shade_disruptions(chart: &mut Chart, now: Time, facts: &TimedFacts<'_>, shows_breakers: bool) {
    let ranges = &mut chart.labelled_x_ranges;
    let (mut breakers, mut since, mut emptied) = (Vec::new(), None, Vec::new());
    // Only the first of these ranges is labelled.
    let mut name = "breaker open";
    let tooltip = "A circuit breaker is open or half-open.";
    let mut open = || DiagramItem::new(std::mem::take(&mut name), ItemStyle::InTransition).tooltip(tooltip);
    for &(at, actor, fact) in facts {
        match *fact {
            Fact::Breaker { target, open: true } if shows_breakers => breakers.push((actor, target)),
            Fact::Breaker { target, .. } => breakers.retain(|breaker| *breaker != (actor, target)),
            Fact::Serves { .. } => breakers.retain(|(caller, _)| *caller != actor),
            Fact::CacheEmpty => emptied.push(at.seconds()),
            _ => continue,
        }
        if !breakers.is_empty() {
            since.get_or_insert(at.seconds());
        } else if let Some(from) = since.take() {
            ranges.push((from, at.seconds(), open()));
        }
    }
    ranges.extend(since.map(|from| (from, now.seconds(), open())));

    // Caches that were emptied together share a range, and a node's first start empties nothing.
    emptied.dedup_by(|later, first| *later - *first < 0.2);
    let flush = |at: f64| (at, at + 0.2, DiagramItem::new("cache emptied", ItemStyle::Leader));
    ranges.extend(emptied.into_iter().filter(|at| *at > 0.0).map(flush));
}

/// Finds the longest period, of at least a second, in which the rate of successful calls (`answers`) stays below 60 % of the rate
/// of new `calls`. Returns the indices of its first and last points in those curves.
fn find_goodput_collapse_indices(calls: &CurvePoints, answers: &CurvePoints) -> Option<(usize, usize)> {
    let (mut start, mut longest) = (0, (0, 0));
    for (index, (call, answer)) in calls.iter().zip(answers).enumerate() {
        if answer.1 >= call.1 * 0.6 {
            start = index + 1;
        } else if index - start >= longest.1 - longest.0 {
            longest = (start, index);
        }
    }
    Some(longest).filter(|(from, to)| to - from >= 4)
}

fn queues_panel(cluster: &Cluster<'_>, recent: &ChartTimeWindow<'_>, facts: &TimedFacts<'_>) -> Panel {
    let settings = cluster.settings;
    let (mut meters, mut backlog) = (Vec::new(), None);
    for (id, actor, _) in cluster.actors.iter().filter(|(id, ..)| id.is_node()) {
        let mut name = actor_label(*id, settings);
        let value_label = DiagramItem::new("down", ItemStyle::Down);
        let mut meter = MeterBar { value_label, ..MeterBar::default() };
        if let Some(Actor::Node(node)) = actor {
            let (waiting, held) =
                (node.request_processor().queue_len(), node.requests_awaiting_callee_count());
            let work = node.tier().request_processing_config(settings).work;
            let wait = (work * u64::from(waiting)).rounded();
            let is_hopeless = wait > settings.deadline && recent.trace_so_far.violation().is_some();
            backlog = backlog.or(is_hopeless.then_some((*id, wait)));
            let style = violation_style_if(is_hopeless, ItemStyle::Plain);
            let segment = |count: u32, style| (count.into(), DiagramItem::new(&count.to_string(), style));
            meter.segments = vec![segment(waiting, style), segment(held, ItemStyle::Pending)];
            meter.value_label = DiagramItem::new(&format!("{waiting} queued"), style);
            if node.tier() == Tier::Service {
                name += &format!("\n{} of {} cached", node.cache().cached_key_count(), settings.keys);
                let fits_deadline = settings.deadline.0.checked_div(work.0);
                meter.capacity = fits_deadline.map(|count| count.min(settings.queue_limit.into()) as f64);
            }
        }
        meters.push(MeterBar { heading: DiagramItem::new(&name, ItemStyle::Plain).selecting(*id), ..meter });
    }
    let backlog = backlog.map(|(id, wait)| {
        let (name, deadline) = (actor_label(id, settings), settings.deadline);
        format!("The queue at {name} is {wait} long, but devices give up after {deadline}.")
    });
    let is_late = recent.is_first_violation_of(Invariant::NoExpiredWork.name());
    let served_late = is_late.then(|| "A node served a request after its device had given up.".to_owned());
    let legend = "Outline: what a service can serve within the deadline. Dashed: waiting for the next tier.";
    Panel::new("Request queues", Diagram::MeterBars(meters))
        .with_id("queues")
        .with_violation_note(describe_cache_stampede(settings, facts).or(backlog).or(served_late))
        .with_note(legend, ItemStyle::Faint)
}

/// Returns a chart caption that describes a cache stampede, giving the most store reads that one service had in flight at once.
/// Returns `None` unless the `cache_stampede` bug is injected and that peak exceeded the limit on concurrent reads.
fn describe_cache_stampede(settings: &Settings, facts: &TimedFacts<'_>) -> Option<String> {
    let bursts = facts.iter().filter_map(|&(at, service, fact)| match *fact {
        Fact::Fetches { on_way, .. } if on_way > settings.bulkhead => Some((on_way, at.seconds(), service)),
        _ => None,
    });
    let first_peak = bursts.min_by_key(|(reads, ..)| std::cmp::Reverse(*reads));
    let (reads, at, service) = first_peak.filter(|_| settings.potholes.cache_stampede)?;
    Some(format!(
        "Cache stampede: every miss goes to the store. At {at:.1}\u{a0}s, service {service} had {reads} reads in flight instead of {}.",
        settings.bulkhead
    ))
}

/// If the run's first violation is a circuit breaker that closed before its cooldown ended, returns that breaker's caller, its
/// callee and how long it had been open.
fn find_premature_breaker_close(
    past: &TraceSoFar<'_>,
    facts: &TimedFacts<'_>,
) -> Option<(ActorId, ActorId, Span)> {
    let violation = past.violation().filter(|it| it.id == Invariant::BreakerStaysOpen.name())?;
    let mut changes = facts.iter().rev().filter_map(|&(at, caller, fact)| match *fact {
        Fact::Breaker { target, .. } if at <= violation.at => Some((caller, target, at)),
        _ => None,
    });
    let (caller, callee, closed): (_, _, Time) = changes.next()?;
    let (.., opened) = changes.find(|change| (change.0, change.1) == (caller, callee))?;
    Some((caller, callee, closed.since(opened).rounded()))
}

fn callers_panel(cluster: &Cluster<'_>, recent: &ChartTimeWindow<'_>, facts: &TimedFacts<'_>) -> Panel {
    let (settings, early) = (cluster.settings, find_premature_breaker_close(&recent.trace_so_far, facts));
    let guard = settings.effective_overload_guard();
    let heading = if guard == OverloadGuardKind::Throttle { "throttle" } else { "breaker" };
    let (mut grid, mut overspent) = (Grid::with_columns("", [heading, "retry budget used"]), None);
    let nodes = (1..=settings.services + 1).map(ActorId::node);
    for id in (1..=settings.clients).map(ActorId::client).chain(nodes) {
        let caller = cluster.actor_state(id).map(Actor::outbound_calls);
        let mut retries = caller.map(|caller| {
            let made = caller.retry_budget().retry_count();
            let allowed =
                INITIAL_RETRIES_IN_BUDGET + caller.started_call_count() * settings.retry_budget / 100;
            if made > allowed && overspent.is_none_or(|(_, most, _)| made > most) {
                overspent = Some((id, made, allowed));
            }
            let style = violation_style_if(made > allowed, ItemStyle::Plain);
            DiagramItem::new(&format!("{made} of {allowed}"), style)
        });
        for callee in settings.callees(id) {
            let is_early = early.is_some_and(|(from, to, _)| (from, to) == (id, callee));
            let breaker = match (caller.map(|caller| caller.breaker_state(callee)), guard) {
                _ if is_early => DiagramItem::new("closed early", ItemStyle::Violation),
                (None, _) => DiagramItem::new("down", ItemStyle::Down),
                (_, OverloadGuardKind::Off) => DiagramItem::new("none", ItemStyle::Faint),
                (_, OverloadGuardKind::Throttle) => {
                    let gate =
                        caller.and_then(|it| it.callee_overload_guards().find(|(to, _)| *to == callee));
                    let percent = gate.map_or(0, |(_, gate)| gate.throttle_basis_points() / 100);
                    let style = if percent > 0 { ItemStyle::InTransition } else { ItemStyle::Plain };
                    DiagramItem::new(&format!("drops {percent} %"), style)
                }
                (Some(BreakerState::Closed), _) => DiagramItem::new("closed", ItemStyle::Plain),
                (Some(state), _) => DiagramItem::new(state.label(), ItemStyle::InTransition),
            };
            let link = format!("{} → {callee}", actor_label(id, settings));
            let head = DiagramItem::new(&link, ItemStyle::Plain).selecting(id);
            grid.push_row(head, [Some(breaker), retries.take()]);
        }
    }
    let early = early.map(|(caller, callee, open)| {
        let expected = settings.breaker_open_time;
        format!("A late response closed {caller}'s breaker for {callee} after {open} instead of {expected}.")
    });
    let storm = overspent.map(|(id, made, allowed)| {
        let (caller, retries) = (actor_label(id, settings), pluralize(made, "retry"));
        format!("Retry storm: {caller} made {retries}, but its budget allows {allowed}.")
    });
    let panel = Panel::new("Circuit breakers and retries", Diagram::Grid(grid)).with_id("breakers");
    panel.with_violation_note(early).with_violation_note(storm)
}
