//! The front end's circuit breakers over time, above the requests that each one let through.

use super::{Cluster, TimedFacts};
use crate::calls::Fact;
use crate::calls::settings::{FRONT_END_NODE, OverloadGuardKind};
use crate::charts::ChartTimeWindow;
use sim::prelude::drawing::*;
use sim::whiteboard::ItemStyle::{Down, InTransition, Leader, Plain, SeriesColour, Violation};

pub(super) const ID: &str = "breaker-states";
/// More requests than this would merge into a line anyway.
const MAX_REQUESTS_PER_LANE: usize = 200;

pub(super) fn panel(cluster: &Cluster<'_>, recent: &ChartTimeWindow<'_>, facts: &TimedFacts<'_>) -> Panel {
    let (settings, past) = (cluster.settings, &recent.trace_so_far);
    let period = (recent.starts_at, past.now().max(recent.starts_at + Span::secs(1)));
    let messages = past.messages(period);
    let mut lanes = Swimlanes::new(period);

    for service in settings.callees(FRONT_END_NODE) {
        let name = service.to_string();
        let heading = |text: &str| DiagramItem::new(text, Plain).selecting(service);

        // Each bar ends with a change, so the state after the last change needs one more.
        let changes = facts.iter().filter_map(|&(at, caller, fact)| match *fact {
            Fact::Breaker { target, open } if (caller, target) == (FRONT_END_NODE, service) => {
                Some((at, open))
            }
            _ => None,
        });
        let mut states = Lane::new(heading(&format!("breaker for {service}")));
        let mut open_periods = Vec::new();
        let mut since = Time::ZERO;
        let mut is_open = false;
        let mut closed_early = false;
        for (at, opens) in changes.chain([(past.now(), false)]) {
            let item = match (is_open, closed_early) {
                (true, _) => DiagramItem::new("open", InTransition),
                (_, true) => DiagramItem::new("closed early", Violation),
                _ if since > Time::ZERO => DiagramItem::new("closed", SeriesColour(3)).with_words("again"),
                _ => DiagramItem::new("closed", SeriesColour(3)),
            };
            states.add_bar(since, at, item.with_words(&name));
            open_periods.extend(is_open.then_some((since, at)));
            closed_early = is_open && at.since(since) < settings.breaker_open_time;
            (since, is_open) = (at, opens);
        }

        let mut requests = past.lane_with_downtime(&format!("requests to {service}"), service, period);
        for (from, to, _) in recent.slowdowns().into_iter().filter(|(.., node)| *node == service) {
            requests.add_bar(from, to, DiagramItem::new(&format!("{service} is slow"), Down));
        }
        let sent = messages.iter().map(|(arrow, _)| arrow);
        let sent = sent.filter(|arrow| (arrow.from, arrow.to) == (FRONT_END_NODE, service));
        for arrow in sent.rev().take(MAX_REQUESTS_PER_LANE).collect::<Vec<_>>().into_iter().rev() {
            let is_trial = open_periods.iter().any(|(from, to)| *from < arrow.sent && arrow.sent < *to);
            let item = match is_trial {
                true => DiagramItem::new("trial", Leader),
                false => DiagramItem::new("", Plain).tooltip("A request."),
            };
            requests.points.push((arrow.sent, item.with_words(&name)));
        }

        if settings.effective_overload_guard() == OverloadGuardKind::Breaker {
            lanes.lanes.push(states);
        }
        lanes.lanes.push(requests);
    }
    Panel::new("The front end's breakers over time", Diagram::Lanes(lanes)).with_id(ID)
}
