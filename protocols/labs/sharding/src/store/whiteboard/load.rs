//! Each server's request rate, beside the key ranges or hash buckets that cause it.

use super::{WhiteboardInputs, server_colour};
use crate::store::{Actor, Fact};
use sim::prelude::drawing::*;
use sim::whiteboard::ItemStyle::{Faint, Plain};

pub(super) const ID: &str = "load";

impl WhiteboardInputs<'_> {
    pub(super) fn draw_load_panel(&self) -> Panel {
        let (past, settings) = (self.trace_so_far, self.cluster.settings);
        let compares = past.subject("before") == Some("on");
        let start = past.scene_start().unwrap_or(Time::ZERO);
        let earlier = past.facts::<Fact>((Time::ZERO, start));

        let mut meters = Vec::new();
        for id in settings.server_ids().filter(|id| self.map.members.contains(id)) {
            let rate = self
                .cluster
                .actor_state(id)
                .and_then(Actor::server)
                .map(|server| server.requests_per_second());
            let before = earlier.clone().rev().find_map(|(_, actor, fact)| match fact {
                Fact::Load { rate } if actor == id => Some(*rate),
                _ => None,
            });

            // Adjacent shards stay apart, so that a split is visible.
            let owned = self.map.shards.iter().filter(|shard| shard.owner == id);
            let names = Vec::from_iter(owned.map(|shard| self.shard_name(shard).to_string()));
            let heading = DiagramItem::new(&format!("server {id}\n{}", names.join(", ")), Plain);
            let bar = DiagramItem::new("", server_colour(id)).with_words(&format!("{id} rate"));
            let value = match (rate, before.filter(|_| compares)) {
                (None, _) => "down".to_owned(),
                (Some(rate), Some(before)) => format!("{before} → {rate}"),
                (Some(rate), None) => rate.to_string(),
            };
            meters.push(MeterBar {
                heading: heading.selecting(id),
                segments: vec![(rate.unwrap_or(0) as f64, bar)],
                capacity: None,
                value_label: DiagramItem::new(&value, Plain),
            });
        }

        let mut panel = Panel::new("Requests per second at each server", Diagram::MeterBars(meters));
        if compares {
            panel.add_note("The numbers compare the start of the step with now.", Faint);
        }
        panel.with_id(ID).with_subject("before", &if compares { "on" } else { "off" })
    }
}
