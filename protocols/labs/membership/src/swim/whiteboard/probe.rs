//! One probe whose direct ping failed, like figure 1 of the SWIM paper.

use super::super::{Fact, Settings};
use super::{ALIVE_STYLE, member_lanes};
use sim::prelude::drawing::*;

/// Draws the scene's first indirect probe of the subject `target`, without the other members' probes.
pub(super) fn panel(settings: &Settings, past: &TraceSoFar<'_>) -> Panel {
    let target = past.subject("target").unwrap_or("any");
    let empty = || member_lanes(settings, past, (past.now(), past.now() + settings.period));
    let lanes = first_indirect_probe(settings, past, target).unwrap_or_else(empty);
    Panel::new("One probe", Diagram::Lanes(lanes)).with_id("probe").with_subject("target", &target)
}

fn first_indirect_probe(settings: &Settings, past: &TraceSoFar<'_>, target: &str) -> Option<Swimlanes> {
    let start = past.scene_start().unwrap_or(Time::ZERO);
    let (timed_out, prober, timeout_event, about) = past
        .facts_with_events::<Fact>((start, past.now()))
        .find_map(|(at, member, event, fact)| match fact {
            Fact::ProbesIndirectly { about } if target == "any" || about.to_string() == target => {
                Some((at, member, event, *about))
            }
            _ => None,
        })?;
    let (pinged, _, ping_event, _) = past
        .facts_with_events::<Fact>((Time::ZERO, timed_out))
        .rfind(|(_, member, _, fact)| *member == prober && **fact == Fact::Pings { about })?;

    let margin = Span(settings.period.0 / 10);
    let period = (Time(pinged.0.saturating_sub(margin.0)), pinged + settings.period + margin * 2);
    let mut lanes = member_lanes(settings, past, period);

    // A message belongs to the probe if the prober sent it then, or if it responds to one that does.
    let mut probe_messages = Vec::new();
    for (id, message, kind) in past.messages_with_ids(period) {
        let is_response =
            past.message_handled_in(message.sent_by).is_some_and(|cause| probe_messages.contains(&cause));
        let (label, style) = match kind {
            "ping" if message.sent_by == ping_event => ("direct ping", ItemStyle::SeriesColour(0)),
            "ping-req" if message.sent_by == timeout_event => ("ping it for me", ItemStyle::InTransition),
            "ping" if is_response => ("indirect ping", ItemStyle::SeriesColour(0)),
            "ack" if is_response => ("ack", ALIVE_STYLE),
            "indirect-ack" if is_response => ("relayed ack", ALIVE_STYLE),
            _ => continue,
        };
        probe_messages.push(id);

        // One label per kind is enough, and it is the one that a mark finds.
        let is_repeat = lanes.arrows.iter().any(|arrow| arrow.item.text == label);
        past.add_message(
            &mut lanes,
            id,
            DiagramItem::new(if is_repeat { "" } else { label }, style).tooltip(label),
        );
    }

    let lane = lanes.lane_of(prober)?;
    let is_suspicion =
        |fact: &Fact| matches!(fact, Fact::Suspects { about: suspect, .. } if *suspect == about);
    let suspicion =
        past.facts::<Fact>(period).find(|(_, member, fact)| *member == prober && is_suspicion(fact));
    let label = DiagramItem::new(&format!("suspects {about}"), ItemStyle::InTransition);
    lanes.lanes[lane].points.extend(suspicion.map(|(at, ..)| (at, label)));
    Some(lanes)
}
