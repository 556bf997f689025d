//! The lab's picture: the connections side by side, the versions of each row, the dependencies, and every interleaving.

mod connections;
mod dependencies;
mod interleavings;
mod versions;

use super::wording::{Narrator, anomaly_title};
use super::{Actor, DATABASE, Isolation, Store};
use sim::prelude::drawing::*;
use sql::checker::Verdict;
use sql::observation::ConnectionId;

pub(super) fn draw(cluster: &Cluster<'_, Isolation>, past: &TraceSoFar<'_>) -> Whiteboard {
    let on_disk = || cluster.disk(DATABASE);
    let Some(store): Option<&Store> =
        cluster.actor_state(DATABASE).and_then(Actor::server).map(|server| &server.store).or_else(on_disk)
    else {
        return Whiteboard::default();
    };
    let mut history = cluster.settings.workload().setup.clone();
    store.record_since(0, &mut history);
    let narrator = Narrator { history: &history, database: &store.database };

    let mut connections = connections::draw(cluster, store, past);
    let mut dependencies = dependencies::draw(&narrator);
    if let Verdict::Anomalies(anomalies) = history.check() {
        let note =
            format!("{}: {}.", anomaly_title(anomalies[0].kind), narrator.describe_anomaly(&anomalies[0]));

        // The overview tells it once. A scene that shows the connections may be about to ask what went wrong.
        if past.is_requested(dependencies::ID) {
            dependencies.add_note(&note, ItemStyle::Violation);
        } else if !past.is_requested(connections::ID) {
            connections.add_note(&note, ItemStyle::Violation);
        }
    }

    let mut panels = vec![connections, versions::draw(store), dependencies];
    panels.extend(past.is_requested(interleavings::ID).then(|| interleavings::draw(cluster.settings)));
    Whiteboard { panels }
}

/// A connection has the same colour in every panel.
fn colour_of(connection: ConnectionId) -> u8 {
    connection.saturating_sub(1)
}
