//! Computes the geometry of links, partitions, messages and lost messages at one moment, as a pure function of the view, the
//! story and the [`ActorLayout`]. The painting code only reads the result, and tests inspect it as text.
//!
//! A message's position on its link is the fraction of its flight time that has elapsed. A message that a partition will drop
//! travels only as far as the dashed line. With more than a dozen in flight, messages become dots, and those that one sender
//! sent at the same instant are grouped into a fan.

use run::sorting::SharedSort;
use sim::collections::ordered::{SortedMap, SortedSet};

use eframe::egui::{Pos2, Vec2, vec2};
use sim::command::{ActorSelector, Command, LinkSelector};
use sim::trace::timeline_data::{MessageOutcome, RoleCategory};
use sim::view::{ActiveFault, ActorStatus, InFlightMessageView};
use sim::{ActorId, ClusterView, MessageId, Span, Time, TimelineData};

use super::actor_layout::{ActorGroupFrame, ActorLayout, ActorPosition};
pub use super::drawn_link::{DrawnLink, LinkFault};
use super::link_path::LinkPath;
use super::partition::ActorPair;
use super::partition_boundary::cut_mark_fraction;
pub use super::partition_boundary::{PartitionBoundary, is_partition};
use super::row::Row;
use actions::Selection;
use actions::within::Within;

/// With more messages in flight than this, they are drawn as dots instead of labelled pills.
pub const MAX_LABELLED_MESSAGES: usize = 12;
/// With more actors than this, links are drawn straight instead of curving around the actors in their way. The limit does not
/// apply when the actors are laid out in columns.
const MAX_ACTORS_FOR_LINK_DETOURS: usize = 30;
/// With at most this many actors, a link keeps a wide distance from any actor that it curves around. With more, it passes
/// closely, unless the actors are laid out in columns.
const MAX_ACTORS_FOR_WIDE_DETOURS: usize = 4;
/// With at most this many nodes, links between nodes are drawn even when idle. Larger clusters show only the links that carry a
/// message, are selected or lead to a client.
const MAX_NODES_SHOWING_ALL_LINKS: usize = 12;
/// The most links with a message in flight that a large cluster draws. If there are more, the messages are drawn without these
/// links.
const MAX_BUSY_LINKS_DRAWN: usize = 240;
/// The number of links above which a layout in columns hides idle links. A link is then drawn while it carries a message and for
/// `IDLE_LINK_LINGER_DURATION` afterwards. Selected and faulty links stay visible, as may the links that the lab declares between
/// nodes.
const MAX_LINKS_BEFORE_HIDING_IDLE: usize = 28;
/// How long a link stays visible after its last message, in virtual time. It applies only when the actors are laid out in columns
/// and have more than `MAX_LINKS_BEFORE_HIDING_IDLE` links.
const IDLE_LINK_LINGER_DURATION: Span = Span::millis(60);
/// A lost message's cross fades within this much virtual time.
pub const LOSS_MARKER_FADE_DURATION: Span = Span::millis(450);
/// A client stays visibly linked to the node that it most recently sent a message to for about this long, in virtual time.
const CLIENT_LINK_LINGER_DURATION: Span = Span::millis(2_000);
/// The maximum number of messages to examine when looking through the recent history for active links and lost messages. The
/// newest are used.
const MAX_RECENT_MESSAGES_SCANNED: usize = 4_000;
/// One sender must send at least this many messages of one kind at the same instant for them to be drawn as a broadcast.
const MIN_MESSAGES_DRAWN_AS_BROADCAST: usize = 3;
/// The gap between an actor's outline and the end of a link, in points.
const ACTOR_TO_LINK_GAP: f32 = 4.0;

/// Where an undelivered message is: moving along its link, held on the link, or queued at the receiver.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DeliveryState {
    /// Travelling along the link to the receiver.
    InFlight,
    /// Held on the link until the user delivers it.
    Held,
    /// Queued at the receiver, behind this many other messages.
    Waiting(u16),
}

/// How far from its sender a message that has just left is drawn, in scene coordinates.
const MESSAGE_HEAD_START: f32 = 18.0;

/// A message in flight, with the geometry needed to draw it.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct DrawnMessage {
    /// The message's index in the cluster view's list of in-flight messages, [`ClusterView::in_flight`].
    pub flight: usize,
    /// The message's position, in scene coordinates.
    pub at: Pos2,
    /// The message's path, from the edge of the sender to the edge of the receiver.
    pub route: LinkPath,
    /// The fraction of the message's flight time that has elapsed, from 0 to 1. It stops at 0.5 while a `hold` command keeps the
    /// message on its link.
    pub part: f32,
    /// The fraction of `route` that the message will travel. It is 1 unless a partition will drop the message at its boundary
    /// line.
    pub open: f32,
    /// The message's direction of travel, as a unit vector.
    pub heading: Vec2,
    /// The straight-line distance from the start of `route` to the message, in scene coordinates. It limits the length of the
    /// tail drawn behind the message.
    pub flown: f32,
    /// Whether the message is moving, kept on its link by a `hold` command, or queued at the receiver.
    pub place: DeliveryState,
    /// The category of the sender's role, such as leader or follower, when it sent the message. It determines the message's
    /// colour.
    pub rank: RoleCategory,
}

/// A broadcast: messages of one kind that one sender sent at the same instant, drawn as a group.
#[derive(Debug, Clone, PartialEq)]
pub struct BroadcastMessageGroup {
    /// The sender's position.
    pub from: Pos2,
    /// The indices of the broadcast's messages in [`NetworkGeometry::messages`].
    pub messages: std::ops::Range<usize>,
    /// The position of the one label that all the broadcast's messages share, in scene coordinates.
    pub label: Pos2,
}

/// The fading cross that marks where a message was recently lost.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct LostMessageMarker {
    pub message: MessageId,
    /// The position of its cross, in scene coordinates.
    pub at: Pos2,
    /// The time since the loss, as a fraction of [`LOSS_MARKER_FADE_DURATION`].
    pub age: f32,
    /// Why the message was lost.
    pub end: MessageOutcome,
    /// The category of the sender's role, such as leader or follower, when it sent the message.
    pub rank: RoleCategory,
}

/// The geometry of everything on the canvas except the actors and text.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct NetworkGeometry {
    /// The frames of sites and groups, painted under everything else.
    pub regions: Vec<ActorGroupFrame>,
    /// The visible links, with the selected ones last.
    pub links: Vec<DrawnLink>,
    /// The messages in flight.
    pub messages: Vec<DrawnMessage>,
    /// The broadcasts: groups of messages of one kind that one sender sent at the same instant. Each group can share one label.
    /// The list is empty unless `dots` is true.
    pub fans: Vec<BroadcastMessageGroup>,
    /// Whether messages are drawn as dots instead of labelled pills.
    pub dots: bool,
    /// The recently lost messages, drawn as crosses.
    pub losses: Vec<LostMessageMarker>,
}

/// The inputs from which [`NetworkGeometry`] is computed.
#[derive(Clone, Copy)]
pub struct NetworkGeometryInputs<'a> {
    /// The actors' positions.
    pub arrangement: &'a ActorLayout,
    /// Extra circular obstacles that links must curve around, besides the actors. They cover, for example, the lists of stored
    /// items drawn under nodes.
    pub under: &'a [ActorPosition],
    /// The cluster's state at the current moment.
    pub view: &'a ClusterView,
    /// The run's history as the timeline shows it, including every message and its outcome.
    pub timeline: &'a TimelineData,
    pub selection: &'a Selection,
    /// The active partitions.
    pub frontiers: &'a [PartitionBoundary],
    /// The send time of the first message between each pair of actors. When the actors are laid out in columns, it is used to
    /// draw links between those that have communicated so far.
    pub talked: &'a SortedMap<ActorPair, Time>,
}

/// Records when each pair of actors first exchanged a message. It is updated incrementally as the run's history grows.
#[derive(Debug, Clone, Default)]
pub struct FirstMessageTimeByLink {
    /// The send time of the first message between each pair of actors, in either direction. Each key has the lower ID first.
    pub since: SortedMap<ActorPair, Time>,
    scanned_message_count: usize,
}

impl FirstMessageTimeByLink {
    /// Records the first-message times of any messages added to `timeline` since the last call. If `timeline` has fewer messages than
    /// before, it is treated as a new run and scanned from the start.
    pub fn scan_new_messages(&mut self, timeline: &TimelineData) {
        if timeline.arrows.len() < self.scanned_message_count {
            *self = Self::default();
        }
        for arrow in timeline.arrows.range(self.scanned_message_count..timeline.arrows.len()) {
            self.since.entry(ordered_pair(arrow.from, arrow.to)).or_insert(arrow.sent);
        }
        self.scanned_message_count = timeline.arrows.len();
    }
}

impl NetworkGeometry {
    /// Computes the geometry of the scene's links, messages and lost messages.
    pub fn new(scene: &NetworkGeometryInputs<'_>) -> Self {
        let messages = scene.messages_to_draw();
        let moving =
            messages.iter().filter(|message| !matches!(message.place, DeliveryState::Waiting(_))).count();
        let dots = moving > MAX_LABELLED_MESSAGES;
        let fans = if dots { scene.group_broadcasts(&messages) } else { Vec::new() };
        let regions = scene.arrangement.regions.clone();
        let links = scene.visible_links();
        let losses = scene.recent_lost_message_markers(&links);
        Self { regions, links, messages, fans, dots, losses }
    }
}

impl NetworkGeometryInputs<'_> {
    fn now(&self) -> Time {
        self.view.moment.at
    }

    /// The path between two actors. Both directions follow the same curve.
    pub(super) fn route_between(&self, from: ActorId, to: ActorId) -> Option<LinkPath> {
        let (a, b) = (self.arrangement.position_of(from)?, self.arrangement.position_of(to)?);
        if let Some(arch) = self.arrangement.row.as_ref().and_then(|row| arch_over_row(row, a, b)) {
            return Some(arch);
        }

        let port = |of: &ActorPosition, other: &ActorPosition| {
            self.arrangement.link_attachment_point(of.actor).filter(|port| port.x < other.at.x)
        };
        let ports = [port(a, b), port(b, a)];
        let heading = (ports[1].unwrap_or(b.at) - ports[0].unwrap_or(a.at)).normalized();
        let ends = [
            ports[0].unwrap_or(point_on_actor_rim(a, heading)),
            ports[1].unwrap_or(point_on_actor_rim(b, -heading)),
        ];
        let is_crowded =
            self.arrangement.spots.len() > MAX_ACTORS_FOR_LINK_DETOURS && !self.arrangement.columns;
        if is_crowded || self.arrangement.row.is_some() {
            return Some(LinkPath::straight(ends));
        }
        let others = || {
            let all = self.arrangement.spots.iter().chain(self.under);
            all.filter(|position| position.actor != from && position.actor != to)
        };
        // An ellipse has few obstacles and many links, so its links curve as little as possible.
        let wide = self.arrangement.columns || self.arrangement.spots.len() <= MAX_ACTORS_FOR_WIDE_DETOURS;
        let clear = if wide { 12.0 } else { 3.0 };
        if from <= to {
            return Some(LinkPath::around_obstacles(ends, clear, others()));
        }
        let back = LinkPath::around_obstacles([ends[1], ends[0]], clear, others());
        Some(LinkPath { ends, bend: -back.bend })
    }

    /// Returns the messages that were in flight during the last `window` of virtual time, with their IDs. The result may include
    /// other messages too. It is limited to the newest `MAX_RECENT_MESSAGES_SCANNED`.
    fn recent_messages(
        &self,
        window: Span,
    ) -> impl Iterator<Item = (MessageId, sim::trace::timeline_data::MessageArrow)> {
        let now = self.now();
        let range = self.timeline.arrow_indices_between(Time(now.0.saturating_sub(window.0)), now);
        let start = range.start.max(range.end.saturating_sub(MAX_RECENT_MESSAGES_SCANNED));
        let messages = (start..range.end).map(|index| MessageId(index as u64));
        messages.zip(self.timeline.arrows.range(start..range.end))
    }

    /// Returns where `route` first crosses the boundary of a partition that blocks messages from `from` to `to`, as a fraction of
    /// the route from 0 to 1. Returns `None` if it crosses none.
    fn partition_crossing_fraction(&self, from: ActorId, to: ActorId, route: LinkPath) -> Option<f32> {
        let stopping = self.frontiers.iter().filter(|frontier| frontier.blocks_messages(from, to));
        stopping
            .flat_map(|frontier| &frontier.lines)
            .filter_map(|curve| route.first_crossing_fraction(curve))
            .min_by(f32::total_cmp)
    }

    fn visible_links(&self) -> Vec<DrawnLink> {
        let nodes = self.view.actors.iter().filter(|actor| actor.id.is_node()).count();
        let mut busy_links: SortedMap<ActorPair, ()> = SortedMap::new();
        for flight in &self.view.in_flight {
            busy_links.insert(ordered_pair(flight.from, flight.to), ());
        }
        let clients = self.client_links();
        let mut links: Vec<DrawnLink> = Vec::new();
        let mut add = |pair: ActorPair| {
            let Some(route) = self.route_between(pair.0, pair.1) else { return };
            let stops = |from, to| self.frontiers.iter().any(|frontier| frontier.blocks_messages(from, to));
            links.push(DrawnLink {
                pair,
                route,
                cut: [stops(pair.0, pair.1), stops(pair.1, pair.0)],
                trouble: self.link_fault(pair),
                selected: self.is_link_selected(pair),
                busy: busy_links.contains_key(&pair),
            });
        };
        let cast = &self.arrangement.actor_descriptions;
        if self.arrangement.columns {
            let talking = if cast.has_declared_connections() {
                self.declared_or_used_links(&busy_links)
            } else {
                self.communicating_pairs()
            };
            // If there are very many links, show only those in use, or none could be followed by eye.
            let mut used: SortedSet<ActorPair> = SortedSet::new();
            if talking.len() > MAX_LINKS_BEFORE_HIDING_IDLE {
                used.extend(
                    self.recent_messages(IDLE_LINK_LINGER_DURATION)
                        .map(|(_, arrow)| ordered_pair(arrow.from, arrow.to)),
                );
            }
            let many = talking.len() > MAX_LINKS_BEFORE_HIDING_IDLE;
            // If the clients' links are what makes them many, the links between nodes still show the architecture.
            let between_nodes = talking.iter().filter(|pair| pair.1.is_node()).count();
            let is_roomy = self.arrangement.name_plates.len() == self.arrangement.spots.len();
            let has_backbone = is_roomy
                && cast.has_declared_connections()
                && between_nodes <= MAX_LINKS_BEFORE_HIDING_IDLE + MAX_NODES_SHOWING_ALL_LINKS;
            for pair in talking {
                let is_shown = busy_links.contains_key(&pair)
                    || used.contains(&pair)
                    || clients.contains_key(&pair)
                    || has_backbone && pair.1.is_node();
                if !many || is_shown || self.is_link_selected(pair) || self.is_selected_or_faulty(pair) {
                    add(pair);
                }
            }
        } else if nodes <= MAX_NODES_SHOWING_ALL_LINKS {
            for &(a, b) in &self.view.links {
                let pair = ordered_pair(a, b);
                let is_shown = pair.1.is_node() || clients.contains_key(&pair) || self.is_link_selected(pair);
                if is_shown && cast.are_connected(a, b)
                    || busy_links.contains_key(&pair)
                    || self.is_selected_or_faulty(pair)
                {
                    add(pair);
                }
            }
        } else {
            let some = if busy_links.len() > MAX_BUSY_LINKS_DRAWN { 0 } else { MAX_BUSY_LINKS_DRAWN };
            for &pair in busy_links
                .keys()
                .take(some)
                .chain(clients.keys().filter(|pair| some == 0 || !busy_links.contains_key(pair)))
            {
                add(pair);
            }
            for &(a, b) in self.view.links.iter().filter(|(a, b)| self.is_link_selected(ordered_pair(*a, *b)))
            {
                let pair = ordered_pair(a, b);
                if (some == 0 || !busy_links.contains_key(&pair)) && !clients.contains_key(&pair) {
                    add(pair);
                }
            }
        }
        links.order_by(|link| link.selected);
        links
    }

    /// Returns the links between actors that the lab declares as connected. It also includes any link that carries a message
    /// (`busy_links`), is selected, or is the only target of a fault.
    fn declared_or_used_links(&self, busy_links: &SortedMap<ActorPair, ()>) -> SortedSet<ActorPair> {
        let mut pairs: SortedSet<ActorPair> = busy_links.keys().copied().collect();
        let positions = &self.arrangement.spots;
        // Nodes that are about to start have no links in the view yet.
        let has_links =
            |actor| self.view.actor(actor).is_some_and(|actor| actor.status != ActorStatus::NotStarted);
        for (index, a) in positions.iter().enumerate().filter(|(_, position)| position.actor.is_node()) {
            for pair in positions[index + 1..].iter().map(|b| (a.actor, b.actor)) {
                let exists = self.now() == Time::ZERO || has_links(pair.0) && has_links(pair.1);
                if exists && self.arrangement.actor_descriptions.are_connected(pair.0, pair.1)
                    || self.is_selected_or_faulty(pair)
                {
                    pairs.insert(pair);
                }
            }
        }
        pairs
    }

    /// Whether the user has selected this link (not just one of its actors), or an active fault targets this link and no other.
    fn is_selected_or_faulty(&self, pair: ActorPair) -> bool {
        let is_pair = |fault: &ActiveFault| match &fault.mend {
            Command::Release(links) | Command::Link { links, .. } => matches!(
                links,
                LinkSelector::Directed(ActorSelector::Actor(a), ActorSelector::Actor(b)) | LinkSelector::Both(ActorSelector::Actor(a), ActorSelector::Actor(b))
                    if ordered_pair(*a, *b) == pair
            ),
            _ => {
                matches!(&fault.sides[..], [a, b] if a.len() == 1 && b.len() == 1 && ordered_pair(a[0], b[0]) == pair)
            }
        };
        matches!(self.selection, Selection::Link(..)) && self.is_link_selected(pair)
            || self.view.broken.iter().any(is_pair)
    }

    /// Returns the links to draw when the actors are laid out in columns and the lab declares no connections. They are the
    /// selected link and every pair that has exchanged a message so far. An actor with no messages yet is linked to the actors in
    /// the adjacent columns, as its likely peers.
    fn communicating_pairs(&self) -> SortedSet<ActorPair> {
        let mut pairs: SortedSet<ActorPair> = SortedSet::new();
        let now = self.now();
        pairs.extend(self.talked.iter().filter(|(_, since)| **since <= now).map(|(pair, _)| *pair));
        let silent = |actor: ActorId| !pairs.iter().any(|pair| pair.0 == actor || pair.1 == actor);
        let lone: Vec<ActorId> = self
            .arrangement
            .spots
            .iter()
            .map(|position| position.actor)
            .filter(|actor| silent(*actor))
            .collect();
        let column = |actor| self.arrangement.column_index_of(actor);
        for &(a, b) in &self.view.links {
            let beside = (lone.contains(&a) || lone.contains(&b)) && column(a).abs_diff(column(b)) == 1;
            if beside
                || matches!(self.selection, Selection::Link(..)) && self.is_link_selected(ordered_pair(a, b))
            {
                pairs.insert(ordered_pair(a, b));
            }
        }
        pairs
    }

    fn is_link_selected(&self, pair: ActorPair) -> bool {
        match self.selection {
            Selection::Link(a, b) => ordered_pair(*a, *b) == pair,
            Selection::Actor(actor) => *actor == pair.0 || *actor == pair.1,
            _ => false,
        }
    }

    /// Returns the client links to draw. A client is linked to the node that it most recently sent to, and to any actor with
    /// which it has a message in flight. A client with neither is linked to the nearest node on the canvas that the lab says it
    /// talks to.
    fn client_links(&self) -> SortedMap<ActorPair, ()> {
        let mut links = SortedMap::new();
        let clients = || self.arrangement.spots.iter().filter(|position| position.actor.is_client());
        if clients().next().is_none() {
            return links;
        }
        let mut newest: SortedMap<ActorId, ActorId> = SortedMap::new();
        for (_, arrow) in self.recent_messages(CLIENT_LINK_LINGER_DURATION) {
            if arrow.from.is_client() && arrow.sent <= self.now() {
                newest.insert(arrow.from, arrow.to);
            }
        }
        links.extend(newest.into_iter().map(|(client, node)| (ordered_pair(client, node), ())));
        for flight in &self.view.in_flight {
            if flight.from.is_client() || flight.to.is_client() {
                links.insert(ordered_pair(flight.from, flight.to), ());
            }
        }
        for client in clients() {
            if links.keys().any(|pair| pair.1 == client.actor) {
                continue;
            }
            if let Some(node) = self.last_receiver(client.actor) {
                links.insert(ordered_pair(node, client.actor), ());
                continue;
            }
            let serves = |position: &&ActorPosition| {
                position.actor.is_node()
                    && self.arrangement.actor_descriptions.are_connected(position.actor, client.actor)
            };
            let nodes = self.arrangement.spots.iter().filter(serves);
            let nearest = nodes.min_by(|a, b| a.at.distance(client.at).total_cmp(&b.at.distance(client.at)));
            if let Some(nearest) = nearest {
                links.insert(ordered_pair(nearest.actor, client.actor), ());
            }
        }
        links
    }

    /// The receiver of the last message that `sender` sent, unless many others have been sent since.
    fn last_receiver(&self, sender: ActorId) -> Option<ActorId> {
        const MAX_MESSAGES_SEARCHED: usize = 500;
        let sent =
            self.timeline.arrows.range(self.timeline.arrow_indices_between(sim::Time::ZERO, self.now()));
        sent.rev().take(MAX_MESSAGES_SEARCHED).find(|it| it.from == sender).map(|it| it.to)
    }

    fn link_fault(&self, pair: ActorPair) -> Option<LinkFault> {
        let about = |fault: &ActiveFault, links: &LinkSelector| match links {
            LinkSelector::All => true,
            LinkSelector::Of(ActorSelector::Actor(actor)) => *actor == pair.0 || *actor == pair.1,
            LinkSelector::Directed(ActorSelector::Actor(a), ActorSelector::Actor(b))
            | LinkSelector::Both(ActorSelector::Actor(a), ActorSelector::Actor(b)) => {
                ordered_pair(*a, *b) == pair
            }
            _ => match fault.sides.as_slice() {
                [one, other, ..] => {
                    (one.contains(&pair.0) && other.contains(&pair.1))
                        || (one.contains(&pair.1) && other.contains(&pair.0))
                }
                _ => false,
            },
        };
        self.view.broken.iter().find_map(|fault| match &fault.mend {
            Command::Release(links) if about(fault, links) => Some(LinkFault::HoldsMessages),
            Command::Link { links, .. } if about(fault, links) => Some(LinkFault::Degraded),
            _ => None,
        })
    }

    fn messages_to_draw(&self) -> Vec<DrawnMessage> {
        let now = self.now();
        let mut waiting: SortedMap<ActorId, u16> = SortedMap::new();
        let mut messages = Vec::with_capacity(self.view.in_flight.len());
        for (index, flight) in self.view.in_flight.iter().enumerate() {
            let Some(route) = self.route_between(flight.from, flight.to) else { continue };
            let (place, part) = if flight.waiting {
                let before = waiting.entry(flight.to).or_default();
                *before = before.saturating_add(1);
                (DeliveryState::Waiting(*before - 1), 1.0)
            } else if flight.held {
                (DeliveryState::Held, flight_progress(flight, now).min(0.5))
            } else {
                (DeliveryState::InFlight, flight_progress(flight, now))
            };
            let open = if flight.will_be_lost {
                self.partition_crossing_fraction(flight.from, flight.to, route).unwrap_or(1.0)
            } else {
                1.0
            };
            // At the very start of its route, a message would lie within its sender's click target.
            let head_start =
                MESSAGE_HEAD_START / route.ends[0].distance(route.ends[1]).max(4.0 * MESSAGE_HEAD_START);
            let at = route.point_at((part * open).max(head_start.min(open)));
            let (heading, flown) = (route.direction_at(part * open), route.ends[0].distance(at));
            let rank = self.sender_role_category(flight);
            messages.push(DrawnMessage { flight: index, at, route, part, open, heading, flown, place, rank });
        }
        messages
    }

    fn sender_role_category(&self, flight: &InFlightMessageView) -> RoleCategory {
        if flight.from.is_client() {
            return RoleCategory::Client;
        }
        let recorded =
            self.timeline.arrow(flight.id).filter(|arrow| arrow.from == flight.from).map(|arrow| arrow.rank);
        let now = || self.view.actor(flight.from).and_then(|actor| actor.role).map(|role| role.rank);
        recorded.or_else(now).unwrap_or(RoleCategory::Follower)
    }

    fn group_broadcasts(&self, messages: &[DrawnMessage]) -> Vec<BroadcastMessageGroup> {
        let key = |message: &DrawnMessage| {
            let flight = self.view.in_flight.get(message.flight)?;
            (message.place == DeliveryState::InFlight).then_some((flight.from, flight.kind, flight.sent))
        };
        let mut fans = Vec::new();
        let mut start = 0;
        while start < messages.len() {
            let mut end = start + 1;
            let sender = key(&messages[start]);
            while end < messages.len() && key(&messages[end]) == sender {
                end += 1;
            }
            let from = sender.and_then(|(from, ..)| self.arrangement.position_of(from));
            if let Some(from) = from.filter(|_| end - start >= MIN_MESSAGES_DRAWN_AS_BROADCAST) {
                let sum =
                    messages[start..end].iter().fold(Vec2::ZERO, |sum, message| sum + (message.at - from.at));
                let label = from.at + sum / (end - start) as f32;
                fans.push(BroadcastMessageGroup { from: from.at, messages: start..end, label });
            }
            start = end;
        }
        fans
    }

    fn recent_lost_message_markers(&self, links: &[DrawnLink]) -> Vec<LostMessageMarker> {
        let now = self.now();
        let mut losses = Vec::new();
        for (message, arrow) in self.recent_messages(LOSS_MARKER_FADE_DURATION) {
            if !arrow.end.is_lost()
                || arrow.ended > now
                || now.since(arrow.ended) >= LOSS_MARKER_FADE_DURATION
            {
                continue;
            }
            // A spare that has never started is not a fault.
            if self.view.actor(arrow.to).is_some_and(|actor| actor.status == ActorStatus::NotStarted) {
                continue;
            }
            // A cross on a healed link would suggest that it is still partitioned.
            let still_cut =
                || self.frontiers.iter().any(|frontier| frontier.blocks_messages(arrow.from, arrow.to));
            if arrow.end == MessageOutcome::LostToPartition && !still_cut() {
                continue;
            }
            let Some(route) = self.route_between(arrow.from, arrow.to) else { continue };
            let part = match arrow.end {
                MessageOutcome::ReceiverDown | MessageOutcome::QueueFull => 1.0,
                MessageOutcome::NeverSent => 0.0,
                MessageOutcome::LostToPartition => {
                    let crossing = self.partition_crossing_fraction(arrow.from, arrow.to, route);
                    cut_mark_fraction(route, crossing.unwrap_or(0.5), links)
                }
                _ => 0.6,
            };
            let age = now.since(arrow.ended).0 as f32 / LOSS_MARKER_FADE_DURATION.0 as f32;
            losses.push(LostMessageMarker {
                message,
                at: route.point_at(part),
                age,
                end: arrow.end,
                rank: arrow.rank,
            });
        }
        losses
    }
}

/// The fraction of a message's flight time that has elapsed.
fn flight_progress(flight: &InFlightMessageView, now: Time) -> f32 {
    let whole = flight.arrives.since(flight.sent).0;
    if whole == 0 || flight.arrives == Time::MAX {
        return 0.5;
    }
    (now.since(flight.sent).0 as f64 / whole as f64).within(0.0, 1.0) as f32
}

/// The path from one actor of a row to another, or `None` if they are neighbours and so need no arch.
fn arch_over_row(row: &Row, from: &ActorPosition, to: &ActorPosition) -> Option<LinkPath> {
    let height = row.arch_height(from.actor, to.actor)?;
    let direction = (to.at.x - from.at.x).signum();
    let ends = [
        point_on_actor_rim(from, vec2(0.75 * direction, -0.66)),
        point_on_actor_rim(to, vec2(-0.75 * direction, -0.66)),
    ];
    Some(LinkPath { ends, bend: -direction * height })
}

/// The point just outside an actor's outline in the direction `heading`.
fn point_on_actor_rim(position: &ActorPosition, heading: Vec2) -> Pos2 {
    if position.actor.is_node() {
        return position.at + heading * (position.radius + ACTOR_TO_LINK_GAP);
    }
    // For a square, scale by the larger component to reach its side.
    let largest = heading.x.abs().max(heading.y.abs()).max(0.1);
    position.at + heading * (position.radius + ACTOR_TO_LINK_GAP) / largest
}

fn ordered_pair(a: ActorId, b: ActorId) -> ActorPair {
    if a <= b { (a, b) } else { (b, a) }
}
