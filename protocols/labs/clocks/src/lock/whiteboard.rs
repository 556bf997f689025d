//! The whiteboard: leases, pauses and fencing tokens over time (after Kleppmann 2016), beside the store's
//! contents.

use super::Invariant::*;
use super::{
    Actor, DistributedLock, Fact, Invariant, LockAlgorithm, RejectionReason, SHOPPING_LIST_DAYS, Settings,
    StoreTokenCheck,
};
use sim::command::{ClockChange, Command};
use sim::ids::EventId;
use sim::prelude::drawing::*;
use sim::trace::timeline_data::MessageOutcome;
use sim::whiteboard::ItemStyle::{Down, Faint, InTransition, Pending, Plain, Violation};

/// The maximum number of recent leases that the timeline shows. After an invariant violation the timeline may show more, because
/// the cause can lie in an earlier lease.
const MAX_SHOWN_LEASES: usize = 8;

pub(super) fn draw(cluster: &Cluster<'_, DistributedLock>, past: &TraceSoFar<'_>) -> Whiteboard {
    let settings = cluster.settings;
    let mut period = past.timeline_window(Span(settings.lock_ttl.0 / 4 * 11).max(Span::secs(1)));
    // A busy run shows only its latest leases, unless there is a violation, whose cause may be a whole lease earlier.
    let mut acquired = past.facts(period).rev().filter(|(.., fact)| matches!(fact, Fact::Holds { .. }));
    if let Some((at, ..)) = acquired.nth(MAX_SHOWN_LEASES).filter(|_| past.violation().is_none()) {
        period = past.timeline_window(past.now().since(at).max(Span::millis(100)));
    }
    let mut sketch = LeaseTimeline::new(settings, past, period);
    // A lease that is in view may have been granted before the period.
    let earlier = Time(period.0.0.saturating_sub(settings.lock_ttl.0 * 2));
    for (at, actor, event, fact) in past.facts_with_events::<Fact>((earlier, period.1)) {
        sketch.add_fact(at, actor, event, fact);
    }
    // The node's clock may also drift, so it knows best when a key that is still valid will expire.
    for (id, node) in cluster.running(Actor::voter) {
        let lane = sketch.lease_activity_by_lane.iter_mut().find(|(actor, ..)| *actor == id);
        if let (Some((_, Some(lease))), Some(key), Some((_, wall))) =
            (lane, node.held_lock(), cluster.clock_readings(id))
        {
            lease.expires_at = match key.until.0.checked_sub(wall.on_wall_clock().0) {
                Some(left) => past.now() + Span(left),
                None => lease.expires_at.min(past.now()),
            };
        }
    }
    let store = store_panel(cluster, sketch.entries_lost_to_stale_write);
    Whiteboard { panels: vec![sketch.into_panel(), store] }
}

/// A lease in progress, as a lock node or a client sees it.
#[derive(Clone, Copy)]
struct LeaseInterval {
    client: ActorId,
    token: u64,
    started_at: Time,
    expires_at: Time,
}

struct LeaseTimeline<'a> {
    settings: &'a Settings,
    trace_so_far: &'a TraceSoFar<'a>,
    diagram: Swimlanes,
    /// For each lane of the diagram: its actor, and that actor's current lease.
    lease_activity_by_lane: Vec<(ActorId, Option<LeaseInterval>)>,
    max_token: u64,
    /// The shopping list entries that were erased when a client wrote back an outdated copy of the list. Each is a day and a
    /// value, as in `tue tea`.
    entries_lost_to_stale_write: &'a str,
    explanatory_note: Option<DiagramItem>,
}

impl<'a> LeaseTimeline<'a> {
    fn new(settings: &'a Settings, past: &'a TraceSoFar<'a>, period: (Time, Time)) -> Self {
        let cast = super::lab::actor_roles(settings);
        let (mut diagram, mut lease_activity_by_lane) = (Swimlanes::new(period), Vec::new());
        for actor in settings.lock_nodes().chain(client_ids(settings.clients)).chain([Settings::STORE_NODE]) {
            diagram.lanes.push(past.lane_with_downtime(&cast.kind_prefixed_id(actor), actor, period));
            lease_activity_by_lane.push((actor, None));
        }
        Self {
            settings,
            trace_so_far: past,
            diagram,
            lease_activity_by_lane,
            max_token: 0,
            entries_lost_to_stale_write: "",
            explanatory_note: None,
        }
    }

    fn lane_index(&self, actor: ActorId) -> usize {
        self.lease_activity_by_lane.iter().position(|(id, ..)| *id == actor).unwrap_or(0)
    }

    /// How long the Redlock key that `node` grants at `start` lasts, given the steps of its clock so far.
    fn key_lifetime(&self, node: ActorId, start: Time) -> Span {
        let (past, mut end) = (self.trace_so_far, start + self.settings.lock_ttl);
        let marks = &past.trace().timeline.marks;
        for mark in &marks[marks.partition_point(|it| it.at < start)..] {
            if mark.at >= end || mark.event >= past.next_event_id() {
                break;
            }
            if let Some(Command::Clock { who, change: ClockChange::Step(by), .. }) = mark.command.as_ref()
                && who.actor() == Some(node)
            {
                end = Time(end.0.saturating_sub_signed(*by)).max(mark.at);
            }
        }
        end.since(start)
    }

    fn add_fact(&mut self, at: Time, actor: ActorId, event: EventId, fact: &'a Fact) {
        let (lane, ttl) = (self.lane_index(actor), self.settings.lock_ttl);
        let lease = |client: &ActorId, token: u64, length: Span| {
            Some(LeaseInterval { client: *client, token, started_at: at, expires_at: at + length })
        };
        match fact {
            Fact::Granted { client, lock } | Fact::Recovers { client, lock } => {
                self.switch_lane_lease(lane, at, lease(client, *lock, ttl));
                let note = format!(
                    "The lock service granted the lock to {client}, whose request had already outlived a whole lease."
                );
                self.mark_violation(NoExpiredGrants, lane, at, "expired grant", &note);
            }
            Fact::Votes { client } => {
                self.switch_lane_lease(lane, at, lease(client, 0, self.key_lifetime(actor, at)))
            }
            Fact::Holds { lock, left } => {
                self.switch_lane_lease(lane, at, lease(&actor, *lock, *left));
                let note = format!(
                    "{actor} acquired the lock while another client's lease was still valid, so two clients hold it."
                );
                self.mark_violation(MutualExclusion, lane, at, "second holder", &note);
            }
            Fact::Expired { client } => {
                self.switch_lane_lease(lane, at, None);
                let item = DiagramItem::new("", InTransition).tooltip(&format!("{client}'s lease expires"));
                self.diagram.lanes[lane].points.push((at, item));
            }
            Fact::Freed { by, client } => {
                self.switch_lane_lease(lane, at, None);
                let note = format!("{by} released a lock that {client} held.");
                self.mark_violation(OnlyHolderUnlocks, lane, at, "wrong unlock", &note);
            }
            Fact::Released | Fact::GaveUp { .. } | Fact::ExpiryNoticed => {
                self.switch_lane_lease(lane, at, None)
            }
            Fact::Blocked { span } => {
                self.switch_lane_lease(lane, at, None);
                self.diagram.lanes[lane].add_bar(at, at + *span, DiagramItem::new("grants nothing", Pending));
            }
            Fact::Sends { .. } => self.add_undelivered_write(at, event),
            _ => self.add_store_fact(at, lane, event, fact),
        }
    }

    /// Draws the write that a client sent in `event`, if it is lost or still in flight.
    fn add_undelivered_write(&mut self, at: Time, event: EventId) {
        let past = self.trace_so_far;
        for (id, message, _) in past.messages_with_ids((at, at)) {
            if message.sent_by == event && message.end != MessageOutcome::Delivered {
                past.add_message(&mut self.diagram, id, DiagramItem::new("write", Plain));
            }
        }
    }

    /// Whether the lease under which `client` sent the request that the store handles in `event` has ended by then.
    fn arrives_after_lease(&self, client: ActorId, at: Time, event: EventId) -> bool {
        let past = self.trace_so_far;
        let sent =
            past.message_handled_in(event).and_then(|id| past.message(id)).map_or(at, |request| request.sent);
        let (_, lease) = self.lease_activity_by_lane[self.lane_index(client)];
        lease.is_none_or(|lease| lease.started_at > sent || lease.expires_at <= at)
    }

    /// Draws an event at the store, such as an accepted write, a rejected request or a lost update. `lane` is the index of the
    /// store's row in the timeline. Facts of other kinds are ignored.
    fn add_store_fact(&mut self, at: Time, lane: usize, event: EventId, fact: &'a Fact) {
        let (client, item) = match fact {
            Fact::WriteAccepted { client, text, lock } => {
                let is_late = self.arrives_after_lease(*client, at, event);
                (*client, self.record_accepted_write(*client, text, *lock, is_late))
            }
            Fact::Refused { client, why: RejectionReason::Newer(token) } => {
                let note = format!(
                    "The store rejected {client}'s request, because it had already seen fencing token {token}."
                );
                self.explanatory_note.get_or_insert(DiagramItem::new(&note, InTransition));
                (*client, DiagramItem::new(&format!("rejects {client}: token < {token}"), InTransition))
            }
            Fact::LostUpdate { client, text } => {
                self.entries_lost_to_stale_write = text;
                let lost = text.replace(", ", ",").replace(' ', "=");
                let note = match self.arrives_after_lease(*client, at, event) {
                    true => format!(
                        "{client}'s write arrived after its lease had ended, and the store accepted it, erasing {lost}."
                    ),
                    false => format!(
                        "Another write reached the store after {client} had read the list, so {client}'s write erased {lost}."
                    ),
                };
                self.explanatory_note = Some(DiagramItem::new(&note, Violation));
                if let Some((_, item)) = self.diagram.lanes[lane].points.last_mut() {
                    *item = DiagramItem::new(&format!("{client}'s write erases {lost}"), Violation)
                        .for_event(event);
                }
                // The store has just reported that it took this write, so the last arrow is the write's.
                if let Some(arrow) = self.diagram.arrows.last_mut() {
                    arrow.item.style = Violation;
                }
                return;
            }
            Fact::ListRead { client, lock } => {
                self.max_token = self.max_token.max(*lock);
                let note = format!("The store served {client} with a token that was never issued.");
                self.mark_violation(Authorisation, lane, at, "forged token", &note);
                let note =
                    format!("The store let {client} read with token {lock} after it had seen a higher one.");
                return self.mark_violation(Fencing, lane, at, "stale read", &note);
            }
            _ => return,
        };
        if let Some(id) = self.trace_so_far.message_handled_in(event) {
            self.trace_so_far.add_message(&mut self.diagram, id, DiagramItem::new("", item.style));
        }
        self.diagram.lanes[lane].points.push((at, item.for_event(event)));
        let note = format!("The store accepted a write that {client}'s token does not allow.");
        self.mark_violation(Authorisation, lane, at, "not authorised", &note);
    }

    fn record_accepted_write(
        &mut self,
        client: ActorId,
        entry: &str,
        token: u64,
        is_late: bool,
    ) -> DiagramItem {
        let (entry, highest) = (entry.replace(' ', "="), self.max_token);
        self.max_token = highest.max(token);
        if token >= highest {
            let item = match is_late {
                true => DiagramItem::new(&format!("{client}'s late write"), InTransition),
                false => DiagramItem::new(&entry, Plain),
            };
            return item.tooltip(&format!("{client} writes {entry}"));
        }
        let note = format!(
            "The store accepted {client}'s write with fencing token {token} after it had seen token {highest}."
        );
        self.explanatory_note = Some(DiagramItem::new(&note, Violation));
        DiagramItem::new(&format!("stale token {token} accepted"), Violation)
    }

    /// If the run violated `invariant` at exactly `at`, adds a marker with `label` to the lane and sets `note` as the diagram's
    /// note. Otherwise does nothing.
    fn mark_violation(&mut self, invariant: Invariant, lane: usize, at: Time, label: &str, note: &str) {
        if self.trace_so_far.violation().is_some_and(|it| it.at == at && it.id == invariant.name()) {
            self.diagram.lanes[lane].points.push((at, DiagramItem::new(label, Violation)));
            self.explanatory_note = Some(DiagramItem::new(note, Violation));
        }
    }

    /// Sets the current lease of timeline row `lane` to `next`. If the row already had a lease, draws that lease as ending at
    /// `at`.
    fn switch_lane_lease(&mut self, lane: usize, at: Time, next: Option<LeaseInterval>) {
        let (actor, lease) = &mut self.lease_activity_by_lane[lane];
        if let Some(lease) = std::mem::replace(lease, next) {
            draw_lease(&mut self.diagram.lanes[lane], *actor, lease, at);
        }
    }

    fn into_panel(mut self) -> Panel {
        let now = self.trace_so_far.now();
        for ((actor, lease), lane) in self.lease_activity_by_lane.iter().zip(&mut self.diagram.lanes) {
            let Some(lease) = *lease else { continue };
            draw_lease(lane, *actor, lease, now);
            if lease.expires_at > now {
                lane.add_bar(now, lease.expires_at, DiagramItem::new("until expiry", Pending));
            }
        }
        let mut panel = Panel::new("Who holds the lock", Diagram::Lanes(self.diagram)).with_id("leases");
        panel.notes.extend(self.explanatory_note);
        panel
    }
}

fn draw_lease(lane: &mut Lane, actor: ActorId, lease: LeaseInterval, end: Time) {
    let LeaseInterval { client, token, started_at, expires_at } = lease;
    let holder = if actor == client { "lease".to_owned() } else { format!("{client}'s lease") };
    let token = if token > 0 { format!(", token {token}") } else { String::new() };
    let expired = if actor != client && end >= expires_at { ", expired" } else { "" };
    let label = format!("{holder}{token}{expired}");
    let style = ItemStyle::series_colour_for(client.number().into());
    // In a busy run there is no room for labels, and the colour tells the holders apart.
    let is_brief = end.since(started_at).0 * 4 < expires_at.since(started_at).0 && actor != client;
    let item = DiagramItem::new(if is_brief { "" } else { &label }, style).tooltip(&label);
    lane.bars.insert(0, IntervalBar { from: started_at, to: end.min(expires_at), item });
    if actor == client && end > expires_at + Span::millis(50) {
        lane.add_bar(expires_at, end, DiagramItem::new("lease expired", InTransition));
    }
}

fn store_panel(cluster: &Cluster<'_, DistributedLock>, erased: &str) -> Panel {
    let mut card = GraphCard::new(DiagramItem::new("store n1", Plain).selecting(Settings::STORE_NODE));
    let settings = cluster.settings;
    if let Some(Actor::Store(store)) = cluster.actor_state(Settings::STORE_NODE) {
        for (day, name) in (0..).zip(SHOPPING_LIST_DAYS) {
            let lost = erased.split(", ").find_map(|entry| entry.strip_prefix(name));
            card.lines.push(match (store.state().list.get(day), lost) {
                (_, Some(lost)) => DiagramItem::new(&format!("{name}:{lost} was lost"), Violation),
                (Some(value), _) => DiagramItem::new(&format!("{name}: {value}"), Plain),
                (None, _) => DiagramItem::new(&format!("{name}: empty"), Faint),
            });
        }
        let has_tokens = settings.lock == LockAlgorithm::Service && !settings.potholes.no_fencing;
        let is_fenced = has_tokens && settings.store != StoreTokenCheck::Unchecked;
        let check = format!("needs token ≥ {}", store.state().newest);
        card.lines.push(DiagramItem::new(if is_fenced { &check } else { "no fencing check" }, Pending));
    } else {
        card.heading = DiagramItem::new("store n1 is down", Down).selecting(Settings::STORE_NODE);
    }
    Panel::new("Protected data", Diagram::Graph(Graph { cards: vec![card], ..Graph::default() }))
        .with_id("store")
}
