//! Pictures of which server each shard belongs to, and of what the latest join or leave moved.

use super::server_colour;
use crate::placement::PlacementScheme;
use crate::placement::hash::splitmix;
use crate::placement::ring::HashRing;
use crate::store::tokens::{POSITIONS_PER_DEGREE, Token};
use crate::store::{Settings, Shard, ShardMap};
use sim::command::{ActorSelector, Command};
use sim::prelude::drawing::*;
use sim::whiteboard::ItemStyle::{Faint, InTransition, Plain};

/// The number of servers that can have a hue of their own.
const HUES: usize = 6;

pub(super) struct Placement<'a> {
    pub settings: &'a Settings,
    pub map: &'a ShardMap,
    pub moved_tokens: &'a [Token],
    /// Each shard's owner before the latest join or leave. Empty if there has been none.
    pub previous_owners: Vec<ActorId>,
}

fn server_item(server: ActorId) -> DiagramItem {
    DiagramItem::new(&server.to_string(), server_colour(server)).selecting(server)
}

fn ring_position(shard: &Shard) -> u64 {
    splitmix(u64::from(shard.low))
}

impl Placement<'_> {
    /// Each shard with its previous owner, if it has moved.
    fn moves(&self) -> impl Iterator<Item = (&Shard, Option<ActorId>)> {
        let shards = self.map.shards.iter().enumerate();
        shards.map(|(index, shard)| {
            (shard, self.previous_owners.get(index).copied().filter(|old| *old != shard.wanted))
        })
    }

    /// The servers from before and after the latest join or leave, in order.
    fn servers(&self) -> Vec<ActorId> {
        Vec::from_iter(SortedSet::from_iter(self.map.members.iter().chain(&self.map.before).copied()))
    }

    fn count_owned(&self, server: ActorId) -> usize {
        self.map.shards.iter().filter(|shard| shard.wanted == server).count()
    }

    fn name(&self, shard: &Shard) -> Arc<str> {
        self.settings.range_name(shard.low, shard.high)
    }

    fn shard_item(&self, text: &str, shard: &Shard, moved_from: Option<ActorId>) -> DiagramItem {
        let name = self.name(shard);
        let owner = shard.wanted;
        let (fate, detail) = match moved_from {
            Some(old) => ("moved", format!("Shard {name} moves from {old} to {owner}.")),
            None => ("stayed", format!("Shard {name} belongs to {owner}.")),
        };
        DiagramItem::new(text, server_colour(owner))
            .tooltip(&detail)
            .with_words(&format!("shard {fate} {owner}"))
    }

    fn summary(&self) -> String {
        let shards = pluralize(self.map.shards.len() as u64, "shard");
        if self.previous_owners.is_empty() {
            return format!("{shards} on {}", pluralize(self.map.members.len() as u64, "server"));
        }

        let moved = self.moves().filter(|(_, old)| old.is_some()).count();
        let is_done = self.map.shards.iter().all(Shard::is_settled_on_planned_owner);
        format!("{moved} of {shards} {}", if is_done { "moved" } else { "change owner" })
    }

    /// A column for each shard, with its owner before and after.
    pub fn table_panel(&self) -> Panel {
        let has_changed = !self.previous_owners.is_empty();
        // Two servers of one colour would suggest that a shard had stayed, so in a large cluster colour only means “moved”.
        let has_enough_hues = self.servers().len() <= HUES;
        let style = |server: ActorId, has_moved: bool| match (has_changed, has_moved) {
            (true, false) => Faint,
            _ if has_enough_hues => server_colour(server),
            (_, true) => InTransition,
            (_, false) => Plain,
        };

        let heading = |name: &str, members: &[ActorId]| match self.settings.effective_placement_scheme() {
            PlacementScheme::Modulo => {
                DiagramItem::new(&format!("{name}\nhash mod {}", members.len()), Plain)
            }
            _ => DiagramItem::new(name, Plain),
        };

        let mut grid = Grid::with_columns("shard", self.map.shards.iter().map(|shard| self.name(shard)));
        if has_changed {
            let before = self.moves().map(|(shard, old)| {
                let owner = old.unwrap_or(shard.wanted);
                DiagramItem::new(&owner.to_string(), style(owner, old.is_some()))
            });
            grid.push_row(heading("before", &self.map.before), before);
        }

        let after = self.moves().map(|(shard, old)| {
            let mut cell = self.shard_item(&shard.wanted.to_string(), shard, old);
            cell.style = style(shard.wanted, old.is_some());
            cell
        });
        grid.push_row(heading(if has_changed { "after" } else { "server" }, &self.map.members), after);
        Panel::new(&self.summary(), Diagram::Grid(grid)).with_id("placement")
    }

    /// With a `baseline`, the table compares the shards per server with what that many tokens per server would give.
    /// Unless `names_all` is set, a shard that has not moved is only a dot.
    pub fn ring_panel(&self, baseline: Option<u32>, names_all: bool) -> Panel {
        let key = |(shard, old): (&Shard, Option<ActorId>)| RingKey {
            position: (ring_position(shard) >> 32) as u32,
            item: match names_all || old.is_some() {
                true => self.shard_item(&self.name(shard), shard, old),
                false => self.shard_item("", shard, old).with_words(&self.name(shard)),
            },
            caption: old.map_or(String::new(), |old| format!("{old} → {}", shard.wanted)),
        };
        let mut keys = Vec::from_iter(self.moves().map(key));
        keys.sort_by_key(|key| key.position);

        let servers = self.servers();
        let (heading, table) = match baseline.filter(|tokens| *tokens != self.settings.virtual_nodes) {
            Some(tokens) => ("Shards per server".to_owned(), self.comparison(tokens)),
            None => (self.summary(), self.shard_counts(&servers)),
        };
        let summary = DiagramItem::new(&heading, Plain).with_words("summary");
        let ring = TokenRing { tokens: self.tokens(&servers), keys, summary, table, shows_walk: false };

        let key = match self.settings.effective_placement_scheme() {
            PlacementScheme::Bounded => {
                "Each dot is a shard, and belongs to the next server clockwise that has room."
            }
            _ => "Each dot is a shard, and belongs to the next token clockwise.",
        };
        Panel::new("Hash ring", Diagram::TokenRing(ring))
            .with_id("ring")
            .with_subject("baseline", &baseline.unwrap_or(self.settings.virtual_nodes))
            .with_subject("names", &if names_all { "all" } else { "moved" })
            .with_note(key, Faint)
    }

    /// The shards that each server would own with `baseline` tokens per server, beside those that it does own.
    fn comparison(&self, baseline: u32) -> Grid {
        let members = &self.map.members;
        let ring = HashRing::new(members.iter().map(|server| u32::from(server.number())), baseline);
        let headings =
            [baseline, self.settings.virtual_nodes].map(|tokens| pluralize(u64::from(tokens), "token"));
        let mut grid = Grid::with_columns("", headings);
        for server in members {
            let number = Some(u32::from(server.number()));
            let would_own = self.map.shards.iter().filter(|shard| ring.owner(ring_position(shard)) == number);
            let cells = [(would_own.count(), "baseline"), (self.count_owned(*server), "after")]
                .map(|(count, word)| DiagramItem::new(&count.to_string(), Plain).with_words(word));
            grid.push_row(server_item(*server), cells);
        }
        grid
    }

    fn tokens(&self, servers: &[ActorId]) -> Vec<RingToken> {
        let mut counts: SortedMap<ActorId, u32> = SortedMap::new();
        let token = |token: Token| {
            let server = token.server;
            let change = match (self.map.before.contains(&server), self.map.members.contains(&server)) {
                (false, _) => TokenChange::Added,
                (_, false) => TokenChange::Removed,
                _ => TokenChange::Unchanged,
            };
            let ordinal = counts.get(&server).map_or(1, |count| count + 1);
            counts.insert(server, ordinal);

            let mut item = server_item(server).with_words(&format!("token {ordinal}"));
            if change != TokenChange::Removed && self.settings.can_move_tokens() {
                item = item.with_handle(self.token_handle(token));
            }
            RingToken { position: (token.position >> 32) as u32, item, change }
        };
        self.settings.ring_tokens(servers, self.moved_tokens).into_iter().map(token).collect()
    }

    fn token_handle(&self, Token { position, server, number }: Token) -> Handle {
        let name = match self.settings.virtual_nodes {
            1 => format!("Token of {server}"),
            _ => format!("Token {number} of {server}"),
        };
        let words = vec![number.to_string().into()];
        Handle {
            id: format!("token-{server}-{number}"),
            name,
            unit: HandleUnit::Degrees,
            value: (position / POSITIONS_PER_DEGREE).cast_signed(),
            range: 0..=359,
            step: 2,
            edit: HandleEdit::LastWordOf(Command::LabCommand {
                verb: "token".into(),
                who: ActorSelector::Actor(server),
                words,
            }),
        }
    }

    fn shard_counts(&self, servers: &[ActorId]) -> Grid {
        let has_changed = !self.previous_owners.is_empty();
        let mut grid =
            Grid::with_columns("", if has_changed { &["before", "after"][..] } else { &["shards"] });
        for server in servers {
            let before = self.previous_owners.iter().filter(|owner| *owner == server).count();
            let after = self.count_owned(*server);

            let cell = |count: usize, members: &[ActorId], style| match members.contains(server) {
                true => DiagramItem::new(&count.to_string(), style),
                false => DiagramItem::new("–", Faint),
            };
            let style = if has_changed && before == after { Faint } else { Plain };
            let cells = has_changed.then(|| cell(before, &self.map.before, Faint)).into_iter();
            grid.push_row(server_item(*server), cells.chain([cell(after, &self.map.members, style)]));
        }
        grid
    }
}
