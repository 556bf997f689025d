//! The lab's picture: which server holds which shard, beside the hash ring or the history of one shard's ownership, and
//! the clients' cached maps.

mod load;
mod placement;
mod routing;

use super::tokens::MovedTokens;
use super::{Actor, DurableShards, Fact, Invariant, Settings, Shard, ShardMap, ShardStatus, ShardingLab};
use super::{client, view};
use placement::Placement;
use sim::prelude::drawing::*;
use sim::whiteboard::ItemStyle::{Down, Faint, InTransition, Leader, Pending, Plain, Violation};

/// The length of virtual time that a shard's ownership timeline normally shows.
const TIMELINE_SPAN: Span = Span::secs(4);
/// The number of columns, one per shard, that fit in the whiteboard's grid of shards. With more shards, the grid shows only those
/// near the focused one.
const MAX_SHARD_COLUMNS: usize = 22;
/// Replaces [`MAX_SHARD_COLUMNS`] while the whiteboard shows a violation, when the grid of shards has to leave room for the
/// ownership timeline.
const MAX_SHARD_COLUMNS_BESIDE_TIMELINE: usize = 13;

/// The cluster state, trace and shard map from which the whiteboard's panels are drawn.
struct WhiteboardInputs<'a> {
    cluster: &'a Cluster<'a, ShardingLab>,
    trace_so_far: &'a TraceSoFar<'a>,
    map: ShardMap,
    moved_tokens: MovedTokens,
    /// The ID of the guarantee whose violation the whiteboard is showing, or an empty string if there is none.
    violated_guarantee: &'static str,
}

pub(super) fn draw(cluster: &Cluster<'_, ShardingLab>, past: &TraceSoFar<'_>) -> Whiteboard {
    let violated_guarantee = past.shown_violation().map_or("", |it| it.id);
    let map = view::authoritative_map(cluster);
    let moved_tokens = view::moved_tokens(cluster);
    let scene = WhiteboardInputs { cluster, trace_so_far: past, map, moved_tokens, violated_guarantee };
    let named = past
        .subject("shard")
        .and_then(|name| scene.map.shards.iter().position(|shard| *scene.shard_name(shard) == *name));
    let focus = named.or_else(|| scene.focused_shard_index()).unwrap_or(0);
    let has_ring = cluster.settings.uses_hash_ring();
    let shows_ring = has_ring && violated_guarantee.is_empty();
    let placement = || {
        let previous_owners = scene.owners_before_rebalance().into_iter().map(|(owner, _)| owner).collect();
        Placement {
            settings: cluster.settings,
            map: &scene.map,
            moved_tokens: &scene.moved_tokens.current,
            previous_owners,
        }
    };

    let mut panels = vec![scene.draw_shards_panel(focus)];
    if shows_ring || has_ring && past.is_requested("ring") {
        let baseline = past.subject("baseline").and_then(|tokens| tokens.parse().ok());
        let names_all = past.subject("names") != Some("moved");
        panels.push(placement().ring_panel(baseline.filter(|tokens| (1..=256).contains(tokens)), names_all));
    }
    if !shows_ring || past.is_requested("ownership") {
        panels.extend(scene.map.shards.get(focus).map(|shard| scene.draw_ownership_timeline(shard)));
    }
    panels.push(scene.draw_maps_panel(focus));
    panels.extend(past.is_requested("placement").then(|| placement().table_panel()));
    panels.extend(past.is_requested(load::ID).then(|| scene.draw_load_panel()));
    Whiteboard { panels }
}

/// Returns the colour that identifies a server on the whiteboard. From the seventh server on, the hues repeat with higher
/// numbers, which the hash ring draws in another pattern.
fn server_colour(server: ActorId) -> ItemStyle {
    // The dullest hue comes last.
    const HUES: [u8; 6] = [1, 2, 3, 4, 0, 5];

    let index = usize::from(server.number().saturating_sub(2));
    let is_repeat = index >= HUES.len();
    ItemStyle::SeriesColour(HUES[index % HUES.len()] + if is_repeat { 6 } else { 0 })
}

fn labelled_row(heading: &str, cells: impl Iterator<Item = Option<DiagramItem>>) -> GridRow {
    GridRow { cells: cells.collect(), ..GridRow::new(DiagramItem::new(heading, Plain)) }
}

impl WhiteboardInputs<'_> {
    fn is_violated(&self, invariant: Invariant) -> bool {
        self.violated_guarantee == invariant.name()
    }

    fn shard_name(&self, shard: &Shard) -> std::sync::Arc<str> {
        self.cluster.settings.range_name(shard.low, shard.high)
    }

    /// Returns a server's shard state: from its memory while it is running, or from its disk while it is down.
    fn stored_state_of(&self, server: ActorId) -> Option<&DurableShards> {
        self.cluster.latest_durable_state(server, |actor| Some(actor.server()?.state_including_unsynced()))
    }

    fn is_serving(&self, server: ActorId, shard: &Shard) -> bool {
        self.stored_state_of(server)
            .is_some_and(|it| it.serving_shards().any(|held| held.serves_key_position(shard.low)))
    }

    /// Picks the shard to highlight, and returns its index in the shard map. This is the shard involved in the violation being
    /// shown or, without one, the shard that most recently moved or became hot.
    fn focused_shard_index(&self) -> Option<usize> {
        use Invariant::{OnlyOwnerServes, SingleOwner};
        let (shards, is_safe) = (&self.map.shards, self.violated_guarantee.is_empty());
        let containing = |position| shards.iter().position(|shard| shard.contains_key_position(position));
        if let Some(operation) = self.trace_so_far.counterexample_operations().last().filter(|_| !is_safe) {
            return containing(self.cluster.settings.key_position(client::parse_key(&operation.key).ok()?));
        }
        let mut facts = self.trace_so_far.facts::<Fact>((Time::ZERO, self.trace_so_far.time_in_view())).rev();
        let culprit =
            facts.clone().next().map(|(_, actor, _)| actor).filter(|_| self.is_violated(SingleOwner));
        let served_unowned = self.is_violated(OnlyOwnerServes);
        let index_of = |id| shards.iter().position(|shard| shard.id == id);
        let latest = facts.find_map(|(_, actor, fact)| match fact {
            Fact::Serving { position, .. } if served_unowned => containing(*position),
            Fact::TookOver { shard, .. } | Fact::HandsOver { shard, .. } if Some(actor) == culprit => {
                index_of(shard.id)
            }
            Fact::Hot { shard, .. } if !self.is_violated(SingleOwner) => index_of(shard.id),
            Fact::Moving { shard, .. } if is_safe => index_of(shard.id),
            _ => None,
        });
        latest.or_else(|| self.owners_before_rebalance().iter().position(|(_, needless)| *needless))
    }

    /// Returns (previous owner, moved needlessly) for each shard, comparing the placements before and after the last join or
    /// leave. A move is needless if both servers were members before and after. The list is empty with range placement, or if
    /// neither the members nor their tokens have changed.
    fn owners_before_rebalance(&self) -> Vec<(ActorId, bool)> {
        let (map, settings) = (&self.map, self.cluster.settings);
        let has_same_tokens = self.moved_tokens.before == self.moved_tokens.current;
        if settings.is_range_partitioned() || map.before == map.members && has_same_tokens {
            return Vec::new();
        }
        let before =
            settings.owners_with_tokens(map.shards.len() as u16, &map.before, &self.moved_tokens.before);
        let is_needless = |old, new| {
            has_same_tokens && old != new && map.members.contains(&old) && map.before.contains(&new)
        };
        before.into_iter().zip(&map.shards).map(|(old, new)| (old, is_needless(old, new.wanted))).collect()
    }

    /// Draws a grid with one column per shard. The rows show the shard's owner in the shard map, its load and each server's copy
    /// of it. If not all columns fit, the one at `focused_index` is kept in view.
    fn draw_shards_panel(&self, focused_index: usize) -> Panel {
        let (map, settings) = (&self.map, self.cluster.settings);
        let (mut rows, mut notes) = (Vec::new(), Vec::new());
        self.add_shard_map_rows(&mut rows, &mut notes);
        if let Some(Actor::Keeper(keeper)) = self.cluster.actor_state(Settings::METADATA_SERVICE) {
            let total = keeper.requests_by_key_position().values().sum::<u32>();
            let mut cell = |(index, shard): (usize, &Shard)| {
                let share = (keeper.shard_load(shard) * 100).checked_div(total);
                let Some(share) = share else { return Some(DiagramItem::new("–", Faint)) };
                let mut style = if share > settings.split_threshold { Leader } else { Faint };
                if index == focused_index && self.is_violated(Invariant::HotRangeSplit) {
                    style = Violation;
                    let (name, hot) = (self.shard_name(shard), settings.split_threshold);
                    let text = format!(
                        "Hot shard: {name} receives {share} % of all requests, but it is never split (the threshold is {hot} %)."
                    );
                    notes.push(DiagramItem::new(&text, style));
                }
                Some(DiagramItem::new(&format!("{share}%"), style))
            };
            rows.push(labelled_row("share of requests", map.shards.iter().enumerate().map(&mut cell)));
        }
        for server in settings.server_ids() {
            let cells = map.shards.iter().map(|shard| self.stored_shard_cell(server, shard));
            let mut row = labelled_row(&format!("server {server}"), cells);
            row.heading = row.heading.selecting(server);
            if self.cluster.actor_state(server).is_none() {
                row.heading.style = Down;
                row.heading.text.push_str(if map.members.contains(&server) { " (down)" } else { " (spare)" });
            }
            rows.push(row);
        }
        let column_headings =
            map.shards.iter().map(|it| settings.range_name(it.low, it.low).to_string()).collect();
        let corner = if settings.is_range_partitioned() { "shard's first key" } else { "hash bucket" };
        let is_safe = self.violated_guarantee.is_empty();
        let fit = if is_safe { MAX_SHARD_COLUMNS } else { MAX_SHARD_COLUMNS_BESIDE_TIMELINE };
        let focused_column = (map.shards.len() > fit).then_some(focused_index);
        let grid =
            Grid { corner_label: corner.into(), column_headings, rows, focused_column, ..Grid::default() };
        let mut panel = Panel::new("Shards and their servers", Diagram::Grid(grid)).with_id("shards");
        let legend = "“e1” means that the server has owned the shard since epoch 1. Dashed cells are moving.";
        panel.notes = if notes.is_empty() { vec![DiagramItem::new(legend, Faint)] } else { notes };
        panel
    }

    /// Appends to `rows` the grid row that shows each shard's assigned server. With hash placement, it first appends a row with
    /// the owners before the last join or leave. Appends a note to `notes` if that membership change moved shards needlessly.
    fn add_shard_map_rows(&self, rows: &mut Vec<GridRow>, notes: &mut Vec<DiagramItem>) {
        let map = &self.map;
        let moves = self.owners_before_rebalance();
        let is_violation = self.is_violated(Invariant::MinimalMovementJoin)
            || self.is_violated(Invariant::MinimalMovementLeave);
        let joined = map.members.iter().find(|it| !map.before.contains(it)).map(|it| format!("{it} joined"));
        let left = || map.before.iter().find(|it| !map.members.contains(it)).map(|it| format!("{it} left"));
        if let Some(change) = joined.or_else(left).filter(|_| !moves.is_empty()) {
            let old = moves.iter().map(|(it, _)| Some(DiagramItem::new(&it.to_string(), server_colour(*it))));
            rows.push(labelled_row(&format!("before {change}"), old));
            let moved = moves.iter().zip(&map.shards).filter(|((old, _), new)| *old != new.wanted).count();
            let needless = moves.iter().filter(|(_, needless)| *needless).count();
            let text = format!(
                "When {change}, {} placement reassigned {moved} of {}, {needless} of them between servers that stayed.",
                self.cluster.settings.effective_placement_scheme().name(),
                pluralize(moves.len() as u64, "shard")
            );
            let style = if is_violation { Violation } else { Faint };
            notes.extend((needless > 0).then(|| DiagramItem::new(&text, style)));
        }
        let cell = |(index, shard): (usize, &Shard)| {
            let style = match moves.get(index) {
                Some((_, true)) if is_violation => Violation,
                _ if shard.is_settled_on_planned_owner() => server_colour(shard.wanted),
                _ => Pending,
            };
            let (name, Shard { wanted, epoch, owner, .. }) = (self.shard_name(shard), shard);
            let detail =
                format!("The map assigns {name} to {wanted}. Its owner as of epoch {epoch} is {owner}.");
            Some(DiagramItem::new(&shard.wanted.to_string(), style).tooltip(&detail))
        };
        let cells = map.shards.iter().enumerate().map(cell);
        let mut plan = labelled_row(&format!("map, epoch {}", map.epoch), cells);
        plan.heading = plan.heading.selecting(Settings::METADATA_SERVICE);
        rows.push(plan);
    }

    /// Returns the grid cell that shows a server's copy of a shard, or `None` if it has none and is not receiving one.
    fn stored_shard_cell(&self, server: ActorId, shard: &Shard) -> Option<DiagramItem> {
        let copies = self.stored_state_of(server)?.shards.values();
        let mut copies = copies.filter(|it| it.status != ShardStatus::Deleted);
        let Some(held) = copies.find(|it| (it.low_position..it.high_position).contains(&shard.low)) else {
            let detail = "The shard is moving to this server.";
            return shard.is_moving_to(server).then(|| DiagramItem::new("next", Pending).tooltip(detail));
        };
        let is_up = |server| self.cluster.actor_state(server).is_some();
        let is_rival = |other| other != server && is_up(other) && self.is_serving(other, shard);
        let (epoch, mut servers) = (held.epoch, self.cluster.settings.server_ids());
        let (text, style) = match held.status {
            ShardStatus::HandingOff { new_owner } => (format!("→{new_owner}"), Pending),
            _ if !is_up(server) => (format!("e{epoch}"), Down),
            _ if servers.any(is_rival) => (format!("e{epoch}"), Violation),
            _ => (format!("e{epoch}"), server_colour(server)),
        };
        let values = pluralize(held.values_by_key.len() as u64, "value");
        let detail = format!("{server} holds {} in epoch {epoch}, with {values}.", self.shard_name(shard));
        Some(DiagramItem::new(&text, style).tooltip(&detail))
    }

    /// Returns the `(start, end)` periods between `from` and now during which `server` was serving `shard`.
    fn ownership_periods(&self, server: ActorId, shard: &Shard, from: Time) -> Vec<(Time, Time)> {
        let now = self.trace_so_far.now();
        let keeps_serving = self.cluster.settings.potholes.serve_while_moving;
        let (mut tenures, mut since, mut is_first, mut is_handing) = (Vec::new(), None, true, false);
        let facts = self.trace_so_far.facts::<Fact>((from, now));
        for (at, _, fact) in facts.filter(|(_, actor, _)| *actor == server) {
            match fact {
                Fact::TookOver { shard: it, .. } | Fact::ShardSplit { upper: it, .. }
                    if it.id == shard.id =>
                {
                    since = Some(at)
                }
                // A crash has undone the handoff.
                Fact::ServerStarted { handing: false, .. } if is_handing => since = Some(at),
                Fact::HandsOver { shard: it, .. } | Fact::Dropped { shard: it } if it.id == shard.id => {
                    is_handing = matches!(fact, Fact::HandsOver { .. });
                    let start = since.take().or((is_first && (is_handing || keeps_serving)).then_some(from));
                    tenures.extend(start.map(|start| (start, at)));
                }
                _ => continue,
            }
            is_first = false;
        }
        if self.is_serving(server, shard) {
            tenures.push((since.unwrap_or(from), now));
        }
        tenures
    }

    /// A timeline of the servers that owned a shard and of the requests that they served for it.
    fn draw_ownership_timeline(&self, shard: &Shard) -> Panel {
        let (past, name) = (self.trace_so_far, self.shard_name(shard));
        let has_two_owners = self.is_violated(Invariant::SingleOwner);
        let length = if has_two_owners { Span::secs(2) } else { TIMELINE_SPAN };
        // On a slow network, a handoff and the requests around it take longer.
        let length = length.max(self.cluster.settings.latency_max * 15);
        let (period, focus) = (past.timeline_window(length), past.time_in_view());
        let (mut lanes, mut owners, mut note) = (Swimlanes::new(period), Vec::new(), None);
        let proof = past.counterexample_operations();
        for server in self.cluster.settings.server_ids() {
            let mut lane = past.lane_with_downtime(&format!("server {server}"), server, period);
            let tenures = self.ownership_periods(server, shard, period.0);
            for (from, to) in &tenures {
                let is_contested = has_two_owners && (*from..=*to).contains(&focus);
                owners.extend(is_contested.then_some(server));
                let style = if is_contested { Violation } else { server_colour(server) };
                lane.add_bar(*from, *to, DiagramItem::new("owner", style));
            }
            note = self.add_request_markers(&mut lane, server, shard, period).or(note);
            let answered = proof.iter().filter(|it| it.answered_by == Some(server));
            for operation in answered.filter(|_| !self.violated_guarantee.is_empty()) {
                let mark = DiagramItem::new(&operation.result_label(), Violation);
                let response = operation.completed_by.and_then(|event| past.message_handled_in(event));
                let served = response.and_then(|id| past.message(id)).map(|message| message.sent);
                lane.points.push((served.unwrap_or(operation.invoked), mark));
                // The first of them may be too early for the timeline.
                let all = join_as_prose_list(
                    proof.iter().rev().take(3).rev().map(|it| format!("“{}”", it.result_label())),
                );
                note = Some(format!(
                    "No single copy of {} could have given the responses {all}.",
                    operation.key
                ));
            }
            if !tenures.is_empty() || !lane.points.is_empty() || server == shard.wanted {
                lanes.lanes.push(lane);
            }
        }
        self.add_handoffs(&mut lanes, shard, period);
        if owners.len() > 1 {
            note = Some(format!(
                "{} both owned {name} at {focus}, so each could accept writes that the other never sees.",
                join_as_prose_list(&owners)
            ));
        }
        let has_requests = lanes.lanes.iter().any(|lane| !lane.points.is_empty());
        let panel = Panel::new(&format!("Ownership of shard {name}"), Diagram::Lanes(lanes))
            .with_id("ownership")
            .with_subject("shard", &name);
        match note {
            Some(note) => panel.with_note(&note, Violation),
            None if has_requests => panel.with_note("Dots are requests that the server served.", Faint),
            None => panel,
        }
    }

    /// Marks on the timeline `lane` the requests that `server` served for `shard` during `period`, at most about one per 80 ms.
    /// If the whiteboard is showing that the server served a shard it no longer owned, that request is highlighted. Returns a
    /// sentence that explains this violation, or `None` if there is none.
    fn add_request_markers(
        &self,
        lane: &mut Lane,
        server: ActorId,
        shard: &Shard,
        period: (Time, Time),
    ) -> Option<String> {
        let mut note = None;
        for (at, actor, fact) in self.trace_so_far.facts::<Fact>(period) {
            let Fact::Serving { client, text, position, .. } = fact else { continue };
            if actor != server || !shard.contains_key_position(*position) {
                continue;
            }
            if at == self.trace_so_far.time_in_view() && self.is_violated(Invariant::OnlyOwnerServes) {
                note = Some(format!(
                    "{server} served “{text}” for client {client}, although it no longer owned that shard."
                ));
                lane.points.push((at, DiagramItem::new(&format!("serves “{text}”"), Violation)));
            } else if lane.points.last().is_none_or(|(last, _)| at.since(*last) > Span::millis(80)) {
                let detail = format!("{server} serves “{text}”");
                lane.points.push((at, DiagramItem::new("", Faint).tooltip(&detail)));
            }
        }
        note
    }

    /// Draws each message that handed `shard` to a new owner during `period`.
    fn add_handoffs(&self, lanes: &mut Swimlanes, shard: &Shard, period: (Time, Time)) {
        let past = self.trace_so_far;
        for (_, _, event, fact) in past.facts_with_events::<Fact>(period) {
            if matches!(fact, Fact::TookOver { shard: taken, .. } if taken.id == shard.id)
                && let Some(id) = past.message_handled_in(event)
            {
                past.add_message(lanes, id, DiagramItem::new("handoff", InTransition));
            }
        }
    }
}
