//! The lab-specific fields and strips that the inspector shows.
//!
//! Conditions refer to fields by ID. The metadata service has `epoch`, `members`, `shards`, `moving` and `hottest`. A server has
//! `keeps`, `handing`, `rate` and `values`. A client has `map` (its map's epoch), `asks`, `waits` and `queue`.

use super::durable::{DurableShards, ShardStatus, StoredShard};
use super::shard_map::{Reconfiguration, Shard, ShardMap};
use super::tokens::{MovedTokens, Token};
use super::{Actor, ClientState, MetadataService, Server, Settings, ShardingLab, fact};
use crate::placement::hash::splitmix;
use crate::placement::{PlacementScheme, assign_shards};
use sim::kit::inspector::*;
use sim::view::Emphasis::{Divergent, Faint, InTransition, Leader, Plain};
use sim::view::{Bar, BarChart, HashRingKey, HashRingToken, HashRingView, UnavailablePart};
use std::sync::Arc;

pub(super) fn describe_actor(_: ActorId, state: Option<&Actor>, disk: &DurableShards, view: &mut ActorView) {
    match state {
        Some(Actor::Keeper(keeper)) => fill_metadata_service_view(keeper, view),
        Some(Actor::Server(server)) => fill_server_view(server, view),
        Some(Actor::Client(client)) => fill_client_view(client, view),
        None => match &disk.shard_map {
            Some(map) => view.add_field("epoch", "epoch on disk", map.epoch, ""),
            None => view.add_field("owned", "shards on disk", disk.serving_shards().count(), ""),
        },
    }
}

fn fill_metadata_service_view(service: &MetadataService, view: &mut ActorView) {
    let map = service.shard_map();
    view.role = Some(fact::metadata_service_role(map.epoch));
    view.headline = format!("Metadata service, epoch {}", map.epoch);
    let unsettled = map.shards.iter().filter(|shard| !shard.is_settled_on_planned_owner()).count();
    view.subline = match unsettled {
        0 => "All shards are in place".to_owned(),
        _ => format!("Rebalancing {}", pluralize(unsettled as u64, "shard")),
    };
    view.badge = format!("epoch {}", map.epoch);
    view.add_field("epoch", "shard map epoch", map.epoch, "epoch");
    view.add_field("members", "members", join_with(&map.members, " "), "joined");
    view.add_field("shards", "shards", map.shards.len(), "epoch");
    view.add_field("moving", "shards to move or split", unsettled, "moving");
    let total: u32 = service.requests_by_key_position().values().sum();
    if let Some(load) = map.shards.iter().map(|shard| service.shard_load(shard)).max().filter(|_| total > 0) {
        let share = format!("{} % of all requests", load * 100 / total);
        view.add_field("hottest", "hottest shard", share, "hot");
    }
}

fn fill_server_view(server: &Server, view: &mut ActorView) {
    let (written, rate) = (server.state_including_unsynced(), server.requests_per_second());
    let (keeps, handing) = (written.serving_shards().count(), written.pending_handoff_count());
    view.role = Some(fact::server_role(written.max_served_epoch()));
    view.badge = pluralize(keeps as u64, "shard");
    view.headline = format!("Server with {}", view.badge);
    view.subline = match handing {
        0 => format!("{} per second", pluralize(rate, "request")),
        _ => format!("Handing off {}", pluralize(handing as u64, "shard")),
    };
    view.add_field("owned", "shards", keeps, "took-over");
    view.add_field("handoffs", "shards being handed off", handing, "hands-over");
    let value_count: usize = written.serving_shards().map(|held| held.values_by_key.len()).sum();
    view.add_field("values", "stored values", value_count, "serving");
    view.add_field("rate", "requests per second", rate, "load");
}

fn fill_client_view(client: &Client<ClientState>, view: &mut ActorView) {
    let epoch = client.memory.cached_shard_map().epoch;
    client.fill_view(view, |request| request.ask.to_string());
    view.headline = format!("Client with shard map epoch {epoch}");
    view.add_field("map", "shard map epoch", epoch, "learned");
}

// --- strips ---

/// Returns the metadata service's current shard map. While the service is down, returns the map on its disk, or the initial map
/// if none is stored.
pub(super) fn authoritative_map(cluster: &Cluster<'_, ShardingLab>) -> ShardMap {
    let on_disk = || cluster.actors.iter().find_map(|(_, _, durable)| durable.shard_map.as_deref().cloned());
    match cluster.actor_state(Settings::METADATA_SERVICE) {
        Some(Actor::Keeper(keeper)) => keeper.shard_map().clone(),
        _ => on_disk().unwrap_or_else(|| cluster.settings.initial_shard_map()),
    }
}

/// The shards that the map places on `stopped` servers. A shard that is moving may already be served by its next owner.
pub(super) fn unavailable_shards(
    cluster: &Cluster<'_, ShardingLab>,
    stopped: &[ActorId],
) -> Option<UnavailablePart> {
    let shards = authoritative_map(cluster).shards;
    let is_stranded = |shard: &&Shard| match shard.task {
        Reconfiguration::Moving { to, .. } => stopped.contains(&shard.owner) && stopped.contains(&to),
        _ => stopped.contains(&shard.owner),
    };

    let count = shards.iter().filter(is_stranded).count();
    (count > 0).then_some(UnavailablePart { count, total: shards.len(), noun: "shards" })
}

/// The moved tokens that go with [`authoritative_map`].
pub(super) fn moved_tokens(cluster: &Cluster<'_, ShardingLab>) -> MovedTokens {
    match cluster.actors.iter().find(|(id, ..)| *id == Settings::METADATA_SERVICE) {
        Some((_, Some(Actor::Keeper(keeper)), _)) => keeper.moved_tokens.clone(),
        Some((.., durable)) => durable.moved_tokens.clone(),
        None => MovedTokens::default(),
    }
}

pub(super) fn state_panels(cluster: &Cluster<'_, ShardingLab>) -> Vec<StatePanel> {
    let map = authoritative_map(cluster);
    let placements = placement_comparison_panel(cluster.settings, &map);
    let mut strips = vec![shards_panel(cluster, &map), load_panel(cluster, &map), placements];
    if cluster.settings.uses_hash_ring() {
        let legend = "Each virtual node owns the arc that ends at it. A shard drawn apart has not reached its \
                  new owner yet.";
        let body = StatePanelBody::Ring(hash_ring_view(cluster, &map));
        strips.push(StatePanel { title: "Ring", legend, body });
    }
    strips
}

fn shards_panel(cluster: &Cluster<'_, ShardingLab>, map: &ShardMap) -> StatePanel {
    let columns = map.shards.iter().map(|shard| cluster.settings.range_name(shard.low, shard.high));
    let rows = cluster.actors.iter().filter_map(|(id, state, durable)| {
        let cell = |shard| match state {
            Some(Actor::Keeper(_)) => shard_map_cell(shard),
            Some(Actor::Client(client)) => client_routing_cell(client, shard),
            Some(Actor::Server(server)) => server_cell(*id, server.state_including_unsynced(), shard),
            None if *id == Settings::METADATA_SERVICE => shard_map_cell(shard).emphasised(Faint),
            None => server_cell(*id, durable, shard).emphasised(Faint),
        };
        let is_shown = state.is_some() || *id == Settings::METADATA_SERVICE || !durable.shards.is_empty();
        is_shown.then(|| TableRow::for_actor(*id, map.shards.iter().map(cell)))
    });
    let legend = "Each column is a shard. The rows show the shard map (n1), what each server stores (@ gives the \
                  epoch) and where each client routes. Outlined cells disagree with the map; coloured shards are \
                  moving.";
    StatePanel::table("Shards", legend, columns, rows)
}

/// A table cell for a shard's entry in the authoritative map.
fn shard_map_cell(shard: &Shard) -> TableEntry {
    let (text, tone) = match shard.task {
        Reconfiguration::Idle if shard.owner == shard.wanted => (shard.owner.to_string(), Plain),
        Reconfiguration::Idle => (format!("{}, next {}", shard.owner, shard.wanted), InTransition),
        Reconfiguration::Moving { to, .. } => (format!("{} → {to}", shard.owner), InTransition),
        Reconfiguration::Splitting { .. } => (format!("{}, splitting", shard.owner), InTransition),
    };
    let detail = format!("shard {} is on server {} as of epoch {}", shard.id, shard.owner, shard.epoch);
    TableEntry::new(text).emphasised(tone).with_version(shard.epoch).with_tooltip(detail)
}

/// Returns a table cell that names the owner of `shard` according to the client's cached shard map. The cell is faint if the
/// cached owner and epoch are up to date, and highlighted otherwise.
fn client_routing_cell(client: &Client<ClientState>, shard: &Shard) -> TableEntry {
    let map = client.memory.cached_shard_map();
    let Some(&Shard { id, owner, epoch, .. }) = map.shard_at_position(shard.low) else {
        return TableEntry::default();
    };
    let detail =
        format!("shard {id} at epoch {epoch}, according to the client's map from epoch {}", map.epoch);
    let tone = if (owner, epoch) == (shard.owner, shard.epoch) { Faint } else { Divergent };
    TableEntry::new(owner.to_string()).emphasised(tone).with_version(epoch).with_tooltip(detail)
}

fn server_cell(id: ActorId, durable: &DurableShards, shard: &Shard) -> TableEntry {
    let (low, high) = (shard.low, shard.high);
    let here = |held: &&Arc<StoredShard>| {
        held.low_position < high && low < held.high_position && held.status != ShardStatus::Deleted
    };
    let Some(held) = durable.shards.values().filter(here).max_by_key(|held| held.epoch) else {
        let Some(gone) = durable.stored_shard(shard.id) else { return TableEntry::default() };
        let detail = format!("handed off in epoch {}", gone.epoch);
        return TableEntry::new("gone").emphasised(Faint).with_tooltip(detail);
    };
    let values = held.values_by_key.range(low..high).map(|(key, value)| format!("k{key}={value}"));
    let detail = format!("epoch {}: {}", held.epoch, join_or_fallback(values, " ", "empty"));
    let (text, tone) = match (held.status, format!("@{}", held.epoch)) {
        (ShardStatus::HandingOff { new_owner }, _) => (format!("→ {new_owner}"), InTransition),
        (_, epoch) if shard.owner == id => (epoch, Leader),
        (_, epoch) if shard.is_moving_to(id) => (epoch, InTransition),
        (_, epoch) => (epoch, Divergent),
    };
    TableEntry::new(text).emphasised(tone).with_version(held.epoch).with_tooltip(detail)
}

fn load_panel(cluster: &Cluster<'_, ShardingLab>, map: &ShardMap) -> StatePanel {
    let keeper = cluster.actor_state(Settings::METADATA_SERVICE).and_then(Actor::keeper);
    let window = cluster.settings.load_window.seconds();
    let bar = |(id, server): (ActorId, &Server)| {
        let rate = server.requests_per_second() as f64;
        let mine = map.shards.iter().filter(|shard| shard.owner == id);
        let hottest = mine.filter_map(|it| Some((keeper?.shard_load(it), it))).max_by_key(|(load, _)| *load);
        let hot = hottest.map_or(0.0, |(count, _)| f64::from(count) / window).min(rate);
        let mut detail = format!("{} per second", pluralize(server.requests_per_second(), "request"));
        if let Some((1.., shard)) = hottest {
            let name = cluster.settings.range_name(shard.low, shard.high);
            detail += &format!(", including about {hot:.0} for shard {name}");
        }
        let parts = [(hot, Leader), (rate - hot, Plain)];
        Bar::stacked(Some(id), &id.to_string(), parts, &detail)
    };
    let bars: Vec<Bar> = cluster.running(Actor::server).map(bar).collect();
    let members = map.members.len().max(1) as f64;
    let average = bars.iter().flat_map(|bar| &bar.parts).map(|(amount, _)| amount).sum::<f64>() / members;
    let bars = BarChart { unit: "requests per second", bars, line: Some((average, "average")) };
    let legend = "Requests per second at each server. The highlighted part is the load on its hottest shard.";
    StatePanel { title: "Load", legend, body: StatePanelBody::Bars(bars) }
}

/// Builds a table that compares the placement schemes: where each would put the same shards, and which shards it would have moved
/// at the last join or leave.
fn placement_comparison_panel(settings: &Settings, map: &ShardMap) -> StatePanel {
    let shards = u32::from(settings.shards);
    let numbers = |nodes: &[ActorId]| nodes.iter().map(|node| u32::from(node.number())).collect::<Vec<u32>>();
    let (before, after) = (numbers(&map.before), numbers(&map.members));
    let rows = PlacementScheme::DISPLAY_ORDER.into_iter().map(|scheme| {
        let old = assign_shards(scheme, shards, &before, settings.placement_parameters());
        let new = assign_shards(scheme, shards, &after, settings.placement_parameters());
        let pairs: Vec<(u32, u32)> = old.into_iter().zip(new).collect();
        let moved = pairs.iter().filter(|(old, new)| old != new).count();
        // This row splits the ranges again evenly, whereas the lab's own range placement moves only what it must.
        let chosen = match () {
            () if scheme == PlacementScheme::Range => " (re-split)",
            () if scheme == settings.effective_placement_scheme() => " ←",
            () => "",
        };
        let entry = |(old, new): &(u32, u32)| {
            let cell = TableEntry::new(format!("n{new}"));
            if old == new {
                return cell.emphasised(Plain).with_tooltip(String::new());
            }
            let is_needless = after.contains(old) && before.contains(new);
            let tone = if is_needless { Divergent } else { InTransition };
            cell.emphasised(tone).with_tooltip(format!("moved from n{old}"))
        };
        let label = format!("{}{chosen}: {moved} moved", scheme.name());
        TableRow::with_label(None, label, pairs.iter().map(entry))
    });
    let legend = "Seven placement schemes for the same shards and servers. Coloured shards moved at the last join \
                  or leave; outlined shards moved unnecessarily.";
    StatePanel::table("Placements", legend, (0..shards).map(|at| format!("s{at}")), rows)
}

fn hash_ring_view(cluster: &Cluster<'_, ShardingLab>, map: &ShardMap) -> HashRingView {
    let tokens = cluster.settings.ring_tokens(&map.members, &moved_tokens(cluster).current);
    let shown = |place: u64| (place >> 32) as u32;
    let point = |&Token { position, server: actor, .. }: &Token| HashRingToken {
        at: shown(position),
        actor,
        up: cluster.actor_state(actor).is_some(),
    };
    let key = |shard: &Shard| HashRingKey {
        at: shown(splitmix(u64::from(shard.low))),
        name: cluster.settings.range_name(shard.low, shard.high),
        owners: vec![shard.wanted],
        strays: if shard.owner == shard.wanted { Vec::new() } else { vec![shard.owner] },
    };
    let mut keys: Vec<HashRingKey> = map.shards.iter().map(key).collect();
    keys.sort_by_key(|key| key.at);
    HashRingView { points: tokens.iter().map(point).collect(), keys }
}
