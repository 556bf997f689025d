//! The lab's whiteboard: the chain, or the primary and its standbys, with each replica's latest writes, next to the clients'
//! requests and the leader changes.

mod exchanges;
mod replicas;

use super::view::{log_and_commit_position, newest_config};
use super::{ChainConfig, ChainLab, Fact, WriteId};
use crate::whiteboard_helpers::{RequestTimeline, anomaly_search_period, draw_leadership_lane, victim_first};
use sim::prelude::drawing::*;

/// The ID and request text of an acknowledged write that the head or primary lacks, or `None` if there is no such write.
type LostAckedWrite<'a> = Option<(WriteId, &'a str)>;

pub(super) fn draw(cluster: &Cluster<'_, ChainLab>, past: &TraceSoFar<'_>) -> Whiteboard {
    let settings = cluster.settings;
    let config = newest_config(cluster).cloned().unwrap_or_else(|| settings.initial_config());
    let mut requests = RequestTimeline::new(past, settings.load);
    let lost_write =
        past.violation().and_then(|_| mark_lost_write_on_timeline(cluster, past, &config, &mut requests));
    if past.violation().is_some() && lost_write.is_none() {
        requests.mark_stale_read(Span::ZERO);
    }
    let lane = |id| draw_leadership_lane(past, &format!("replica {id}"), id, requests.shown_period, "config");
    let lanes = settings.server_ids().map(lane).filter(|lane| !lane.bars.is_empty()).collect();
    let requests = requests.draw_panel(past, "Requests and failovers", lanes, &|id| format!("client {id}"));
    Whiteboard { panels: vec![replicas::panel(cluster, past, &config, lost_write), requests] }
}

fn mark_lost_write_on_timeline<'a>(
    cluster: &Cluster<'_, ChainLab>,
    past: &TraceSoFar<'a>,
    config: &ChainConfig,
    requests: &mut RequestTimeline,
) -> LostAckedWrite<'a> {
    let first = config.head_or_primary()?;
    let (history, _) = log_and_commit_position(cluster, first)?;
    let mut facts = victim_first(past, past.facts::<Fact>(anomaly_search_period(past)), |fact| {
        if let Fact::ResponseReceived { text, .. } = fact { Some(text) } else { None }
    });
    facts.find_map(|(at, client, fact)| {
        let Fact::ResponseReceived { text, node, wrote, .. } = fact else { return None };
        if history.write_id_at(wrote.place) == Some(*wrote) {
        return None;
        }
        let role = config.role_of(first, cluster.settings.topology).display_name();
        requests.anomaly_caption = Some(format!(
            "Lost write: {node} acknowledged {client}'s “{text}”, but it is not in the log of the current {role}, {first}."
        ));
        requests.mark_lost_write(client, at);
        Some((*wrote, &**text))
    })
}
