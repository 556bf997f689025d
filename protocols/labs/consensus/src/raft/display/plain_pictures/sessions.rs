//! One server's session table: each client's latest request ID, and the response that a retry of it gets (Ongaro 2014, §6.3).
//!
//! Marks find the cells by the word `session`.

use crate::raft::{Actor, RaftNode, RaftStore};
use sim::prelude::drawing::*;

pub(super) const ID: &str = "sessions";

pub(super) fn panel(cluster: &Cluster<'_, RaftStore>) -> Panel {
    let mut grid = Grid::with_columns("", ["latest request ID", "stored response"].map(str::to_owned));

    // Every server builds the same table from its log, and the leader's is the one that answers retries.
    let servers = cluster.running(Actor::server);
    let server = servers.max_by_key(|(_, raft)| (raft.is_leader(), raft.term(), raft.commit_index()));
    let has_sessions = !cluster.settings.potholes.no_sessions;
    let store = server.map(|(_, raft)| RaftNode::store(raft)).filter(|_| has_sessions);

    for client in (1..=cluster.settings.clients).map(ActorId::client) {
        let session = store.and_then(|store| store.sessions().find(|(id, _)| **id == client));
        let [id, response] = match session {
            Some((_, session)) => [format!("ID {}", session.sequence), session.response.label().to_string()]
                .map(|text| DiagramItem::new(&text, ItemStyle::Plain)),
            None => ["none"; 2].map(|text| DiagramItem::new(text, ItemStyle::Faint)),
        };
        let heading = DiagramItem::new(&format!("client {client}"), ItemStyle::Plain).selecting(client);
        grid.push_row(heading, [Some(id.with_words("session")), Some(response.with_words("session"))]);
    }

    let title = server.map_or("Stored responses".to_owned(), |(id, _)| format!("{id}'s stored responses"));
    let mut panel = Panel::new(&title, Diagram::Grid(grid)).with_id(ID);
    if !has_sessions {
        panel
            .add_note("Without client sessions, a server cannot recognise a retry.", ItemStyle::InTransition);
    }
    panel
}
