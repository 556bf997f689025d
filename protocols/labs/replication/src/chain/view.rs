//! The lab's views: each server's role and log position, the logs in chain order, and a table of replication lag.
//!
//! Conditions can refer to these fields: `post`, `config`, `has`, `committed` and `asking` on a server; `config`, `members` and
//! `told` on the manager; `asks`, `waits`, `queue` and `wrote` on a client.

use super::{Actor, ChainConfig, ChainLab, ConfigManager, Durable, ReplicaRole, Server, WriteLog, fact};
use sim::kit::inspector::*;

pub(super) fn describe_actor(_: ActorId, state: Option<&Actor>, durable: &Durable, view: &mut ActorView) {
    match state {
        Some(Actor::Server(server)) => describe_server(server, view),
        Some(Actor::Manager(manager)) => describe_manager(manager, view),
        Some(Actor::Client(client)) => {
            client.fill_view(view, |request| request.ask.label());
            let wrote = Some(client.memory.wrote.place).filter(|place| *place > 0);
            view.add_field_if_some("wrote", "last acknowledged write", wrote, "response-received");
        }
        None if durable.config.number > 0 => {
            view.add_field("config", "configuration on disk", durable.config.number, "");
            view.add_field("writes", "writes on disk", durable.history.last_write_id().place, "");
        }
        None => {}
    }
}

fn describe_server(server: &Server, view: &mut ActorView) {
    let (config, has, post) = (server.config(), server.log().last_write_id().place, server.role());
    view.role = Some(post.display_role(config.number));
    view.badge = post.display_name().to_owned();
    let name = if post == ReplicaRole::Middle { "middle replica" } else { post.display_name() };
    view.headline = sim::kit::capitalized(name);
    view.subline = match (post, has - server.commit_position().min(has)) {
        (ReplicaRole::Removed, _) => "No longer in the configuration".to_owned(),
        _ if !server.is_caught_up() => "Rejoined and copying the writes that it missed".to_owned(),
        (_, 0) => "All its writes are committed".to_owned(),
        (_, 1) => "1 write is not yet known to be committed".to_owned(),
        (_, some) => format!("{some} writes are not yet known to be committed"),
    };
    view.add_field("role", "role", post.display_name(), "role-assigned");
    view.add_field("config", "configuration", format!("{} ({config})", config.number), "role-assigned");
    view.add_field("writes", "writes in the log", has, "appended");
    view.add_field("committed", "commit position", server.commit_position(), "committed");
    if !server.pending_reads.is_empty() {
        view.add_field(
            "waiting-reads",
            "reads waiting for a version query",
            server.pending_reads.len(),
            "version-query",
        );
    }
}

fn describe_manager(manager: &ConfigManager, view: &mut ActorView) {
    let config = manager.config();
    view.set_heading(fact::manager_role(config.number), "Failover manager");
    view.subline =
        format!("Configuration {} consists of {}", config.number, join_as_prose_list(&*config.members));
    view.add_field("config", "configuration", config.number, "configures");
    view.add_field("members", "replicas", config, "configures");
    let told = manager.reported_log_positions().map(|(node, has)| format!("{node} {has}"));
    view.add_field("reported", "reported log positions", join_with(told, ", "), "");
}

// --- strips ---

pub(super) fn state_panels(cluster: &Cluster<'_, ChainLab>) -> Vec<StatePanel> {
    let order = servers_in_chain_order(cluster);
    vec![logs_panel(cluster, &order), replication_lag_panel(cluster, &order)]
}

/// Returns the newest configuration that any node has, in memory or on disk.
pub(super) fn newest_config<'a>(cluster: &'a Cluster<'_, ChainLab>) -> Option<&'a ChainConfig> {
    let configs = cluster.actors.iter().map(|(_, state, durable)| match state {
        Some(Actor::Server(server)) => server.config(),
        Some(Actor::Manager(manager)) => manager.config(),
        _ => &durable.config,
    });
    configs.max_by_key(|config| config.number).filter(|config| config.number > 0)
}

/// Returns all servers: the members in configuration order, then the removed ones.
fn servers_in_chain_order(cluster: &Cluster<'_, ChainLab>) -> Vec<ActorId> {
    let members = newest_config(cluster).map_or(&[][..], |config| &config.members);
    let removed = cluster.settings.server_ids().filter(|server| !members.contains(server));
    members.iter().copied().chain(removed).collect()
}

/// Returns the log and commit position of server `id`. If the server is down, returns the log on its disk and the last compacted
/// position, which is known to be committed.
pub(super) fn log_and_commit_position<'a>(
    cluster: &'a Cluster<'_, ChainLab>,
    id: ActorId,
) -> Option<(&'a WriteLog, u64)> {
    let disk = &cluster.disk(id)?.history;
    let server = cluster.actor_state(id).and_then(Actor::server);
    Some(server.map_or((disk, disk.last_compacted().place), |it| (it.log(), it.commit_position())))
}

fn logs_panel(cluster: &Cluster<'_, ChainLab>, ordered_servers: &[ActorId]) -> StatePanel {
    let row = |id: &ActorId| {
        let (history, committed) = log_and_commit_position(cluster, *id)?;
        Some(history.to_view_row(*id, committed, &cluster.disk(*id)?.history))
    };
    let legend = "The number and colour show the configuration in which a write was made. Filled writes are known to \
                  be committed.";
    StatePanel::cell_rows("Histories", legend, ordered_servers.iter().filter_map(row))
}

fn replication_lag_panel(cluster: &Cluster<'_, ChainLab>, order: &[ActorId]) -> StatePanel {
    let leader_log = order.first().and_then(|first| log_and_commit_position(cluster, *first));
    let leader_position = leader_log.map_or(0, |(history, _)| history.last_write_id().place);
    let row = |id: &ActorId| {
        let (history, committed) = log_and_commit_position(cluster, *id)?;
        let server = cluster.actor_state(*id).and_then(Actor::server);
        let role = server.map_or("down", |server| server.role().display_name());
        let has = history.last_write_id().place;
        let behind = leader_position.saturating_sub(has);
        let tone = if behind > 0 { Emphasis::InTransition } else { Emphasis::Plain };
        let count = |writes: u64| TableEntry::new(writes.to_string());
        let entries = [TableEntry::new(role), count(has), count(behind).emphasised(tone), count(committed)];
        Some(TableRow::for_actor(*id, entries))
    };
    let legend = "Lag is the number of writes that a replica is behind the head or primary. The last column counts \
                  the writes that it knows are committed.";
    StatePanel::table("Copies", legend, ["role", "writes", "lag", "committed"], order.iter().filter_map(row))
}
