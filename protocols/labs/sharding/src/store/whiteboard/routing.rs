//! The clients' cached shard maps below the real one, and the servers that the latest misrouted request tried.

use super::{WhiteboardInputs, server_colour};
use crate::store::{Actor, Fact, Settings, Shard, ShardMap, ShardStatus, client};
use sim::prelude::drawing::*;
use sim::whiteboard::ItemStyle::{Down, Faint, Pending, PendingSeriesColour, Plain, SeriesColour, Violation};

/// The maximum number of clients whose maps are shown.
const MAX_SHOWN_CLIENTS: usize = 4;
/// The maximum number of attempts of a request that are shown, unless a scene asks for another number.
const MAX_SHOWN_ATTEMPTS: usize = 2;
/// With more shards than this, only those near the request's shard are shown.
const MAX_COLUMNS: usize = 8;
/// How long a misrouted request stays in the picture.
const ROUTE_LOOKBACK: Span = Span::secs(10);

/// The servers to which a client sent one request.
struct Route {
    request: OperationRecord,
    /// Each server in turn, with its response once that has arrived.
    attempts: Vec<(ActorId, Option<Outcome>)>,
}

#[derive(Clone, Copy)]
enum Outcome {
    Rejected,
    Served,
}

impl WhiteboardInputs<'_> {
    pub(super) fn draw_maps_panel(&self, focused_index: usize) -> Panel {
        let past = self.trace_so_far;
        let chosen =
            self.map.shards.iter().find(|shard| past.subject("shard") == Some(shard.id.to_string().as_str()));
        let shards = chosen.map_or(&self.map.shards[..], std::slice::from_ref);
        let mut grid = Grid::with_columns("shard", shards.iter().map(|shard| self.column_heading(shard)));

        let heading = DiagramItem::new("current map", Plain).selecting(Settings::METADATA_SERVICE);
        grid.push_row(heading, shards.iter().map(entry_cell));

        let route = self.latest_misrouted_request();
        let routed_client = route.as_ref().map(|route| route.request.client);
        let mut caches =
            Vec::from_iter(self.cluster.actors.iter().filter_map(|(id, state, _)| match state {
                Some(Actor::Client(client)) => Some((*id, client.memory.cached_shard_map())),
                _ => None,
            }));
        caches.sort_by_key(|(id, _)| Some(*id) != routed_client);
        caches.truncate(MAX_SHOWN_CLIENTS);
        caches.sort_by_key(|(id, _)| *id);
        for (id, cache) in caches {
            let heading = DiagramItem::new(&format!("{id}'s map"), Plain).selecting(id);
            grid.push_row(heading, shards.iter().map(|shard| cached_entry_cell(cache, shard)));
        }

        let max_attempts =
            past.subject("attempts").and_then(|count| count.parse().ok()).unwrap_or(MAX_SHOWN_ATTEMPTS);
        let routed_column =
            route.and_then(|route| self.add_route_rows(&mut grid, shards, &route, max_attempts));
        grid.focused_column = (shards.len() > MAX_COLUMNS).then_some(routed_column.unwrap_or(focused_index));

        // Outside a scene, the grid of shards shows the servers.
        if past.is_requested("maps") {
            for server in self.cluster.settings.server_ids() {
                let heading = DiagramItem::new(&format!("{server} stores"), server_colour(server));
                let cells = shards.iter().map(|shard| self.contents_cell(server, shard));
                grid.push_row(heading.selecting(server), cells);
            }
        }

        Panel::new("Each shard's owner, according to each map", Diagram::Grid(grid))
            .with_id("maps")
            .with_subject("attempts", &max_attempts)
            .with_subject("shard", &chosen.map_or("all".to_owned(), |shard| shard.id.to_string()))
    }

    /// Messages name a shard by its ID, so a range of keys shows that too.
    fn column_heading(&self, shard: &Shard) -> String {
        match self.cluster.settings.is_range_partitioned() {
            true => format!("{}: {}", shard.id, self.shard_name(shard)),
            false => shard.id.to_string(),
        }
    }

    fn latest_misrouted_request(&self) -> Option<Route> {
        let past = self.trace_so_far;
        let recent = (Time(past.now().0.saturating_sub(ROUTE_LOOKBACK.0)), past.now());
        let mut facts = past.facts::<Fact>(recent);
        let (rejected_at, client, _) = facts.rfind(|(.., fact)| matches!(fact, Fact::Misrouted { .. }))?;
        let requests = past.operations((recent.0, rejected_at));
        let request = requests.into_iter().rfind(|request| request.client == client)?;

        let mut attempts: Vec<(ActorId, Option<Outcome>)> = Vec::new();
        let facts =
            past.facts_with_events::<Fact>((request.invoked, request.completed.unwrap_or(past.now())));
        for (.., fact) in
            facts.filter(|(_, actor, event, _)| *actor == client && *event >= request.invoked_by)
        {
            let (server, outcome) = match fact {
                // The client has begun its next request.
                Fact::RequestSent { .. } if !attempts.is_empty() => break,
                Fact::RequestSent { node, .. } | Fact::Retried { node, .. } => (*node, None),
                Fact::Misrouted { node, .. } => (*node, Some(Outcome::Rejected)),
                Fact::ResponseReceived { node, .. } if !attempts.is_empty() => (*node, Some(Outcome::Served)),
                _ => continue,
            };

            // Repeated attempts at one server share a row.
            match attempts.last_mut() {
                Some((last, known)) if *last == server => *known = outcome.or(*known),
                _ => attempts.push((server, outcome)),
            }
        }
        Some(Route { request, attempts })
    }

    /// Adds a row for each of the last attempts, and returns the column of the request's shard.
    fn add_route_rows(
        &self,
        grid: &mut Grid,
        shards: &[Shard],
        route: &Route,
        max_attempts: usize,
    ) -> Option<usize> {
        let request = &route.request;
        let position = self.cluster.settings.key_position(client::parse_key(&request.key).ok()?);
        let column = shards.iter().position(|shard| shard.contains_key_position(position))?;

        let skipped = route.attempts.len().saturating_sub(max_attempts);
        for (index, (server, outcome)) in route.attempts.iter().enumerate().skip(skipped) {
            let (result, style) = match outcome {
                Some(Outcome::Rejected) => ("rejected", Down),
                Some(Outcome::Served) => ("served", server_colour(*server)),
                None => ("no reply", Pending),
            };
            let cell = DiagramItem::new(&format!("{server}\n{result}"), style);

            let attempt = if index == 0 { "first try" } else { "retry" };
            let text = format!("{}'s {attempt}\n{}", request.client, request.label);
            let cells = std::iter::repeat_n(None, column).chain([Some(cell)]);
            grid.push_row(DiagramItem::new(&text, Plain).selecting(request.client), cells);
        }
        Some(column)
    }

    /// What a server stores for a shard, or `None` if it has never held the shard.
    fn contents_cell(&self, server: ActorId, shard: &Shard) -> Option<DiagramItem> {
        let stored = self.stored_state_of(server)?.stored_shard(shard.id)?;
        let contents = match stored.values_by_key.iter().next() {
            None => "no data".to_owned(),
            Some((key, value)) if stored.values_by_key.len() == 1 => format!("k{key}={value}"),
            Some(_) => pluralize(stored.values_by_key.len() as u64, "value"),
        };

        let is_empty = stored.values_by_key.is_empty();
        Some(match stored.status {
            ShardStatus::Serving if is_empty => DiagramItem::new(&contents, Faint),
            ShardStatus::Serving => DiagramItem::new(&contents, server_colour(server)),
            ShardStatus::HandingOff { .. } => DiagramItem::new(&format!("{contents}\nhanding off"), Pending),
            ShardStatus::Deleted if is_empty => DiagramItem::new("copy deleted", Down),
            ShardStatus::Deleted => DiagramItem::new(&format!("{contents}\nnot the owner"), Violation),
        })
    }
}

fn entry_cell(entry: &Shard) -> DiagramItem {
    DiagramItem::new(&format!("{}\nepoch {}", entry.owner, entry.epoch), server_colour(entry.owner))
}

/// The server to which a client with this cached map would send a request for `shard`.
fn cached_entry_cell(cache: &ShardMap, shard: &Shard) -> Option<DiagramItem> {
    let entry = cache.shard_at_position(shard.low)?;
    Some(match server_colour(entry.owner) {
        SeriesColour(colour) if entry.epoch != shard.epoch => {
            let text = format!("{} (stale)\nepoch {}", entry.owner, entry.epoch);
            DiagramItem::new(&text, PendingSeriesColour(colour))
        }
        _ => entry_cell(entry),
    })
}
