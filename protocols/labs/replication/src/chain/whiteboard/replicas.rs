//! The chain, or the primary and its standbys: what each replica holds, and the latest messages between them and their clients.

use super::LostAckedWrite;
use super::exchanges::{self, write_style};
use crate::chain::view::log_and_commit_position;
use crate::chain::{Actor, ChainConfig, ChainLab, Fact, LogEntry, ReplicaRole, Topology, WriteLog};
use ItemStyle::{Down, Faint, InTransition, Leader, Plain, Violation};
use sim::prelude::drawing::*;

const MAX_LINES_PER_REPLICA: usize = 3;
/// A card keeps room for this many writes, so that it does not grow when the second one arrives.
const MIN_LINES_PER_REPLICA: usize = 2;
const MAX_CLIENTS_SHOWN: u16 = 3;
/// How long a discarded write stays visible after the replica received it.
const GHOST_DURATION: Span = Span::secs(10);

struct Picture<'a> {
    cluster: &'a Cluster<'a, ChainLab>,
    past: &'a TraceSoFar<'a>,
    config: &'a ChainConfig,
    lost: LostAckedWrite<'a>,
    is_chain: bool,
}

pub(super) fn panel(
    cluster: &Cluster<'_, ChainLab>,
    past: &TraceSoFar<'_>,
    config: &ChainConfig,
    lost: LostAckedWrite<'_>,
) -> Panel {
    let is_chain = cluster.settings.topology == Topology::Chain;
    let picture = Picture { cluster, past, config, lost, is_chain };
    let mut graph = Graph { layout: GraphLayout::FixedGrid, cards: picture.cards(), edges: Vec::new() };

    let shows_acks = past.subject("acks") != Some("off");
    exchanges::add_edges(&mut graph, cluster.settings, past, shows_acks);
    picture.add_idle_links(&mut graph);

    let title = if is_chain { "Replication chain" } else { "Primary and standbys" };
    let mut panel = Panel::new(title, Diagram::Graph(graph))
        .with_id("replicas")
        .with_subject("acks", &if shows_acks { "on" } else { "off" })
        .with_subject("writes", &if exchanges::shows_delivered_writes(past) { "on" } else { "off" })
        .with_subject("status", &if picture.shows_status() { "on" } else { "off" });
    if past.scene_start().is_none() {
        panel.add_note(
            "The latest writes and messages. A dirty write is not yet known to be committed.",
            Faint,
        );
    }
    panel
}

impl Picture<'_> {
    /// Whether writes are labelled as clean or dirty.
    fn shows_status(&self) -> bool {
        self.past.subject("status") != Some("off")
    }

    /// A chain is a row with its clients below. Otherwise every actor keeps its place, whichever replica is the primary.
    fn cards(&self) -> Vec<GraphCard> {
        let settings = self.cluster.settings;
        let mut servers = Vec::from_iter(settings.server_ids());
        if self.is_chain {
            let position = |id: &ActorId| self.config.members.iter().position(|member| member == id);
            servers.sort_by_key(|id| position(id).unwrap_or(usize::MAX));
        }

        let mut cards = Vec::new();
        for (index, id) in (0..).zip(servers) {
            let (column, row) = match index {
                _ if self.is_chain => (index, 0),
                0 => (0, 1),
                _ => (1, index - 1),
            };
            cards.push(self.replica_card(id).placed_at(column, row));
        }

        // Under load, the clients' requests change too fast to read.
        let clients = if settings.load { 0 } else { settings.clients.min(MAX_CLIENTS_SHOWN) };
        for (index, id) in (0..).zip(client_ids(clients)) {
            let (column, row) = match index {
                _ if self.is_chain => (index, 1),
                0 => (0, 0),
                _ => (2, 2 * (index - 1)),
            };
            let heading = DiagramItem::new(&format!("client {id}"), Plain).selecting(id);
            cards.push(GraphCard::new(heading).placed_at(column, row));
        }

        let (column, row) = match clients {
            _ if self.is_chain => (clients, 1),
            0 => (0, 0),
            _ => (2, 1),
        };
        cards.push(self.manager_card().placed_at(column, row));
        cards
    }

    fn manager_card(&self) -> GraphCard {
        let manager = self.cluster.settings.manager_id();
        let style = if self.cluster.actor_state(manager).is_some() { Plain } else { Down };
        let mut card =
            GraphCard::new(DiagramItem::new(&format!("manager {manager}"), style).selecting(manager));
        if self.past.scene_start().is_none() {
            card.lines.push(DiagramItem::new(&format!("configuration {}", self.config.number), Faint));
        }
        card
    }

    fn replica_card(&self, id: ActorId) -> GraphCard {
        let role = self.config.role_of(id, self.cluster.settings.topology);
        let state = self.cluster.actor_state(id);
        let acts_as_leader = matches!(state, Some(Actor::Server(server)) if server.role().is_leader());
        let name = role.display_name();
        let heading = match state {
            None => DiagramItem::new(&format!("{id}, crashed"), Down),
            _ if acts_as_leader && !role.is_leader() => {
                DiagramItem::new(&format!("stale leader {id}"), InTransition).with_icon(ItemIcon::StaleLeader)
            }
            _ if role == ReplicaRole::Removed => DiagramItem::new(&format!("{name} {id}"), Faint),
            _ if self.is_copying(id) => DiagramItem::new(&format!("{name} {id}, copying"), InTransition),
            _ if role.is_leader() && !self.is_chain => {
                DiagramItem::new(&format!("{name} {id}"), Leader).with_icon(ItemIcon::Leader)
            }
            _ => DiagramItem::new(&format!("{name} {id}"), Plain),
        };

        let mut lines = Vec::new();
        if let Some((log, commit_position)) = log_and_commit_position(self.cluster, id) {
            // A crashed replica has forgotten which of its writes are committed.
            let commit_position = (state.is_some() && self.shows_status()).then_some(commit_position);
            let latest = log.entries().rev().take(MAX_LINES_PER_REPLICA).rev();
            lines.extend(latest.map(|entry| self.write_line(log, entry, commit_position)));
            match self.lost.filter(|_| role.is_leader()) {
                Some((_, request)) => {
                    let value = request.trim_start_matches("write ");
                    lines.push(DiagramItem::new(&format!("{value} is missing"), Violation));
                }
                None => lines.extend(self.discarded_write(id, log)),
            }
        }
        if lines.is_empty() {
            lines.push(DiagramItem::new("no data", Faint));
        }

        lines.drain(..lines.len().saturating_sub(MAX_LINES_PER_REPLICA));
        lines.resize(lines.len().max(MIN_LINES_PER_REPLICA), DiagramItem::default());
        GraphCard { lines, ..GraphCard::new(heading.selecting(id)) }
    }

    fn is_copying(&self, id: ActorId) -> bool {
        let server = self.cluster.actor_state(id).and_then(Actor::server);
        self.config.fresh == Some(id) && server.is_some_and(|server| !server.is_caught_up())
    }

    /// The line for a write, which is clean or dirty if there is a `commit_position`.
    fn write_line(&self, log: &WriteLog, entry: &LogEntry, commit_position: Option<u64>) -> DiagramItem {
        let position = entry.id.place;
        let has_one_key = log.entries().all(|other| other.key == entry.key);
        let write =
            if has_one_key { entry.value.to_string() } else { format!("{}={}", entry.key, entry.value) };

        let line = match commit_position {
            Some(committed) if position > committed => {
                DiagramItem::new(&format!("{write}: dirty"), InTransition)
            }
            Some(_) => DiagramItem::new(&format!("{write}: clean"), Plain),
            None => DiagramItem::new(&write, write_style(self.cluster.settings, position)),
        };
        let tooltip =
            format!("Write {position} sets {}. It was made in configuration {}.", entry.key, entry.id.config);
        line.tooltip(&tooltip).with_words("stored")
    }

    /// The ghost of the latest write that a replica has recently appended and no longer has.
    fn discarded_write(&self, replica: ActorId, log: &WriteLog) -> Option<DiagramItem> {
        let now = self.past.now();
        let period = (Time(now.0.saturating_sub(GHOST_DURATION.0)), now);
        self.past.facts::<Fact>(period).rev().find_map(|(_, actor, fact)| match fact {
            Fact::Appended { id, text, .. } if actor == replica && log.write_id_at(id.place) != Some(*id) => {
                let ghost = DiagramItem::new(text, ItemStyle::Pending).struck_out().with_words("discarded");
                Some(ghost.tooltip(&format!("{replica} has discarded this write.")))
            }
            _ => None,
        })
    }

    /// Joins each replica to the one that it replicates from by a plain line, unless a message already joins them.
    fn add_idle_links(&self, graph: &mut Graph) {
        for member in self.config.members.iter() {
            let upstream = self.config.upstream_of(*member, self.cluster.settings.topology);
            let from = upstream.and_then(|upstream| exchanges::card_of(graph, upstream));
            let Some((from, to)) = from.zip(exchanges::card_of(graph, *member)) else { continue };

            let joins_them = |edge: &Edge| [(from, to), (to, from)].contains(&(edge.from_card, edge.to_card));
            if !graph.edges.iter().any(joins_them) {
                graph.add_edge(from, to, DiagramItem::new("", Faint).bare());
            }
        }
    }
}
