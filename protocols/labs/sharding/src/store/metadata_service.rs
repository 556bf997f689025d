//! The metadata service, which maintains the shard map and directs moves and splits.
//!
//! It is not on the request path. Clients fetch the map from it, and servers receive its handoff and split commands and its map
//! updates. Every change to the map is durable before it is published, and unfinished moves and splits are recorded in the map,
//! so after a crash the service recovers by resending its commands.
//!
//! In each reporting interval it sums the servers' request counts. A range with too large a share of the load is split where the
//! load divides most evenly, and the upper half goes to the least loaded server.

use super::client::parse_key;
use super::fact::ShardIdWithRange;
use super::map_change::MapChange;
use super::message::ShardCommand;
use super::settings::MAX_SHARDS;
use super::shard_map::{Reconfiguration, Shard, ShardId, ShardMap};
use super::tokens::{MovedTokens, Token};
use super::{Context, DiskRecord, DurableShards, Event, Fact, Message, Settings, Timer, plan};
use sim::prelude::*;

/// The fewest requests that all servers together must receive in a load reporting interval before any shard can count as hot. A
/// smaller sample is too noisy.
const MIN_REQUESTS_FOR_HOT_RANGE: u32 = 12;

/// The metadata service's state.
#[derive(Clone, Debug, Serialize)]
pub struct MetadataService {
    /// The current shard map, which may not be durable yet.
    shard_map: Arc<ShardMap>,
    unsynced_writes: UnsyncedWrites,
    /// Each server's latest load report, as (key position, request count) pairs. A key position is a key or a hash bucket.
    /// Cleared when the reports are summed at the end of each reporting interval.
    latest_load_report_by_server: SortedMap<ActorId, Arc<[(u16, u32)]>>,
    /// The number of requests for each key position (a key or a hash bucket) in the last load reporting interval, summed over all
    /// servers.
    requests_by_key_position: SortedMap<u16, u32>,
    /// The number of requests that each server received in the last load reporting interval.
    request_count_by_server: SortedMap<ActorId, u32>,
    #[serde(skip_serializing_if = "MovedTokens::is_empty")]
    pub(super) moved_tokens: MovedTokens,
}

impl MetadataService {
    /// Starts with the shard map on disk, or with the initial map if there is none.
    pub fn start(durable: &DurableShards, context: &mut Context<'_>) -> Self {
        let shard_map =
            durable.shard_map.clone().unwrap_or_else(|| context.settings().initial_shard_map().into());
        let keeper = Self {
            shard_map,
            unsynced_writes: UnsyncedWrites::default(),
            latest_load_report_by_server: SortedMap::new(),
            requests_by_key_position: SortedMap::new(),
            request_count_by_server: SortedMap::new(),
            moved_tokens: durable.moved_tokens.clone(),
        };
        keeper.report_shard_map_epoch(context);
        context.settle_goals(|change: &MapChange| {
            change.outcome(&keeper.shard_map, "the metadata service lost the change in a crash")
        });
        context.set_timer(Timer::Resend, context.settings().resend_interval);
        context.set_timer(Timer::Window, context.settings().load_window);
        keeper
    }

    pub fn shard_map(&self) -> &ShardMap {
        &self.shard_map
    }

    /// The number of requests for each key position (a key or a hash bucket) in the last load reporting interval, summed over all
    /// servers.
    pub fn requests_by_key_position(&self) -> &SortedMap<u16, u32> {
        &self.requests_by_key_position
    }

    pub fn handle(&mut self, event: Event, context: &mut Context<'_>) {
        match event {
            Event::Message { from, message } => match message {
                Message::Fetch => self.send_map(from, context),
                Message::Done { shard, epoch } => self.on_move_or_split_done(from, shard, epoch, context),
                Message::Report { counts } => _ = self.latest_load_report_by_server.insert(from, counts),
                _ => {}
            },
            Event::Timer(Timer::Resend) => {
                self.advance_reconfigurations(context);
                self.broadcast_map(context);
                context.set_timer(Timer::Resend, context.settings().resend_interval);
            }
            Event::Timer(Timer::Window) => {
                self.aggregate_load_reports();
                self.split_hottest_range(context);
                context.set_timer(Timer::Window, context.settings().load_window);
            }
            Event::Synced(sync) => {
                self.unsynced_writes.on_synced(sync);
                if self.unsynced_writes.pending_sync().is_none() {
                    context.settle_goals(|change: &MapChange| {
                        change.outcome(&self.shard_map, "a later command reversed it")
                    });
                }
            }
            Event::LabCommand { verb, words: arguments } => self.on_user_command(&verb, &arguments, context),
            _ => {}
        }
    }

    /// Handles a user's `join`, `leave`, `split` or `token` command.
    fn on_user_command(&mut self, verb: &str, arguments: &[Arc<str>], context: &mut Context<'_>) {
        if let ("join" | "leave", [node, ..]) = (verb, arguments)
            && let Ok(node) = node.parse()
        {
            self.on_membership_change(node, verb == "join", context);
        } else if let ("split", [_, key]) = (verb, arguments)
            && let Ok(key) = parse_key(key)
        {
            self.on_split_command(key, context);
        } else if let ("token", [server, rest @ ..]) = (verb, arguments)
            && let (Ok(server), Ok((number, position))) = (server.parse(), Token::parse_arguments(rest))
        {
            self.on_token_command(Token { position, server, number }, context);
        }
    }

    // --- shard map changes ---

    fn report_shard_map_epoch(&self, context: &mut Context<'_>) {
        let (epoch, shards) = (self.shard_map.epoch, self.shard_map.shards.len() as u64);
        context.report_fact(Fact::Epoch { epoch, shards });
    }

    /// Makes `map` the current shard map and writes it to disk. It is sent to all servers once the write is durable.
    fn persist_and_publish_map(&mut self, map: ShardMap, context: &mut Context<'_>) {
        self.shard_map = Arc::new(map);
        let map = Arc::clone(&self.shard_map);
        let record = if self.moved_tokens.is_empty() {
            DiskRecord::SetShardMap(map)
        } else {
            DiskRecord::SetShardMapAndTokens(map, Arc::new(self.moved_tokens.clone()))
        };
        self.unsynced_writes.write_and_sync(record, context);
        self.report_shard_map_epoch(context);
        self.broadcast_map(context);
    }

    fn send_map(&self, to: ActorId, context: &mut Context<'_>) {
        self.unsynced_writes.send_after_sync(to, Message::Map(Arc::clone(&self.shard_map)), context);
    }

    /// Sends the map to all servers, so that former owners can delete their copies.
    fn broadcast_map(&self, context: &mut Context<'_>) {
        context.settings().server_ids().for_each(|server| self.send_map(server, context));
    }

    /// Sends the shard's owner the command for its unfinished move or split, if there is one.
    fn send_shard_command(&self, shard: &Shard, context: &mut Context<'_>) {
        let (epoch, order) = match shard.task {
            Reconfiguration::Idle => return,
            Reconfiguration::Moving { to: new_owner, epoch } => (epoch, ShardCommand::HandOver { new_owner }),
            Reconfiguration::Splitting { at: split_position, upper: upper_shard, epoch } => {
                (epoch, ShardCommand::Split { split_position, upper_shard })
            }
        };
        let command = Message::Order { shard: shard.id, epoch, order };
        self.unsynced_writes.send_after_sync(shard.owner, command, context);
    }

    /// Starts planned shard moves, up to the limit on concurrent moves and splits. Then sends the owner of every shard that is
    /// moving or splitting its command, which retries any that were lost.
    fn advance_reconfigurations(&mut self, context: &mut Context<'_>) {
        let mut map = ShardMap::clone(&self.shard_map);
        if map.begin_moves(usize::from(context.settings().max_moves)) > 0 {
            for shard @ Shard { id, owner, task, .. } in &map.shards {
                if let Reconfiguration::Moving { to, epoch } = *task
                    && epoch == map.epoch
                {
                    let shard = context.settings().shard_id_with_range(shard);
                    context.report_fact(Fact::Moving { shard, to, epoch });
                    context.rule("move", || {
                        format!("tells {owner} to hand off shard {id} to {to} in epoch {epoch}")
                    });
                }
            }
            self.persist_and_publish_map(map, context);
        }
        self.shard_map.shards.iter().for_each(|shard| self.send_shard_command(shard, context));
    }

    fn on_move_or_split_done(&mut self, from: ActorId, id: ShardId, epoch: u64, context: &mut Context<'_>) {
        let Some(shard) = self.shard_map.shard(id).copied() else { return };
        let mut map = ShardMap::clone(&self.shard_map);
        match shard.task {
            Reconfiguration::Moving { to, .. } if map.try_complete_move(id, from, epoch) => {
                let shard = context.settings().shard_id_with_range(&shard);
                context.report_fact(Fact::Moved { shard, to, epoch });
                context.rule("commit", || format!("makes {to} the owner of shard {id}, because {to} has confirmed the move for epoch {epoch}"));
            }
            Reconfiguration::Splitting { at: split_position, upper, .. } => {
                let to = self.least_loaded_server(&map, &shard, split_position);
                if !map.try_complete_split(id, epoch, to) {
                    return;
                }
                let named = |id| map.shard(id).map(|shard| context.settings().shard_id_with_range(shard));
                if let (Some(lower), Some(upper)) = (named(id), named(upper)) {
                    context.report_fact(Fact::Split { lower, upper, to });
                    context.rule("commit", || format!("records the split of shard {id}, and assigns the upper half to the least loaded server, {to}"));
                }
            }
            _ => {
                return context.rule("commit", || {
                    format!("ignores a duplicate confirmation for shard {id} in epoch {epoch}")
                });
            }
        }
        self.persist_and_publish_map(map, context);
        self.advance_reconfigurations(context);
    }

    // --- membership ---

    /// Adds or removes a server on a user's command, and replans the placement.
    fn on_membership_change(&mut self, node: ActorId, is_join: bool, context: &mut Context<'_>) {
        let mut map = ShardMap::clone(&self.shard_map);
        let index = map.members.iter().position(|member| *member == node);
        let problem = match (index, is_join) {
            _ if !context.settings().is_server(node) => "is not a storage server",
            (Some(_), true) => "is already a member",
            (None, false) => "is not a member",
            (Some(_), false) if map.members.len() == 1 => "is the last member",
            _ => "",
        };
        if !problem.is_empty() {
            return context.report_fact(Fact::Declined { reason: format!("{node} {problem}").into() });
        }
        map.before = map.members.clone();
        self.moved_tokens.before = self.moved_tokens.current.clone();
        match index {
            None => map.members.push(node),
            Some(index) => _ = map.members.swap_remove(index),
        }
        let before: Vec<ActorId> = map.shards.iter().map(|shard| shard.wanted).collect();
        plan::replan_owners(&mut map, node, is_join, &self.moved_tokens.current, context.settings());
        let moved = before.iter().zip(&map.shards).filter(|(before, shard)| **before != shard.wanted);
        let moving = moved.clone().map(|(_, shard)| shard.id).collect();
        context.await_goal(
            MapChange::Membership { node, is_join, moving },
            "the shards have not finished moving".to_owned(),
        );
        let is_needless =
            |(old, shard): &(&ActorId, &Shard)| node != if is_join { shard.wanted } else { **old };
        let (moves, needless) = (moved.clone().count() as u64, moved.filter(is_needless).count() as u64);
        context.report_fact(match is_join {
            true => Fact::Joined { node, moves, needless },
            false => Fact::Left { node, moves, needless },
        });
        let scheme = context.settings().effective_placement_scheme();
        context.rule("rebalance", || {
            let (shards, placement) = (pluralize(moves, "shard"), scheme.name());
            let others = (needless > 0).then(|| format!(", including {needless} between other servers"));
            let (others, change) = (others.unwrap_or_default(), if is_join { "joined" } else { "left" });
            format!("uses {placement} placement to reassign {shards}{others}, because {node} {change}")
        });
        context.concerns(&node);
        map.epoch += 1;
        self.persist_and_publish_map(map, context);
        self.advance_reconfigurations(context);
    }

    /// Moves a token on a user's command, and replans the placement.
    fn on_token_command(&mut self, token: Token, context: &mut Context<'_>) {
        let settings = context.settings();
        let Token { server, number, .. } = token;
        if !settings.can_move_tokens() || !settings.is_server(server) || number > settings.virtual_nodes {
            let reason = format!("{server} has no token {number} on a consistent-hashing ring").into();
            return context.report_fact(Fact::Declined { reason });
        }

        self.moved_tokens.insert(token);
        let mut map = ShardMap::clone(&self.shard_map);
        plan::place_by_hash(&mut map, &self.moved_tokens.current, settings);
        context
            .rule("rebalance", || format!("reassigns shards, because token {number} of {server} has moved"));

        map.epoch += 1;
        self.persist_and_publish_map(map, context);
        self.advance_reconfigurations(context);
    }

    // --- load ---

    fn aggregate_load_reports(&mut self) {
        self.requests_by_key_position.clear();
        self.request_count_by_server.clear();
        for (server, counts) in std::mem::take(&mut self.latest_load_report_by_server) {
            for (position, count) in counts.iter() {
                *self.requests_by_key_position.entry(*position).or_default() += count;
                *self.request_count_by_server.entry(server).or_default() += count;
            }
        }
    }

    /// The number of requests for `shard` in the last load reporting interval.
    pub fn shard_load(&self, shard: &Shard) -> u32 {
        self.request_count_in_range(shard.low, shard.high)
    }

    /// The number of requests for the key positions (keys or hash buckets) `low_position..high_position` in the last load
    /// reporting interval.
    fn request_count_in_range(&self, low_position: u16, high_position: u16) -> u32 {
        self.requests_by_key_position.range(low_position..high_position).map(|(_, count)| count).sum()
    }

    /// Splits the busiest shard among those with more than one key, if its share of all requests exceeds the `split_threshold` setting.
    fn split_hottest_range(&mut self, context: &mut Context<'_>) {
        let total: u32 = self.requests_by_key_position.values().sum();
        if total < MIN_REQUESTS_FOR_HOT_RANGE {
            return;
        }
        let wide = self.shard_map.shards.iter().filter(|shard| shard.high - shard.low > 1);
        let Some(&hottest) = wide.max_by_key(|it| (self.shard_load(it), it.low)) else { return };
        let share = self.shard_load(&hottest) * 100 / total;
        let threshold = context.settings().split_threshold;
        if share <= threshold {
            context.rule("hot", || format!("splits no range, because the hottest one that can be split receives {share} % of all requests (the threshold is {threshold} %)"));
            return;
        }
        let shard = context.settings().shard_id_with_range(&hottest);
        let has_room = self.shard_map.shards.len() < MAX_SHARDS;
        context.report_fact(Fact::Hot { shard: shard.clone(), share: u64::from(share), room: has_room });
        if context.settings().potholes.no_split || !has_room {
            context.rule("hot", || format!("does not split shard {shard}, although it receives {share} % of all requests (the threshold is {threshold} %)"));
            return context.concerns(&shard);
        }
        let split_position = self.best_split_position(&hottest);
        context.rule("hot", || format!("decides to split shard {shard} at key k{split_position}, because it receives {share} % of all requests (the threshold is {threshold} %)"));
        context.concerns(&shard);
        self.try_begin_split(hottest.id, split_position, context);
    }

    /// The key at which to split `shard` so that its load is divided as evenly as possible. The upper half starts at that key.
    fn best_split_position(&self, shard: &Shard) -> u16 {
        let all = self.shard_load(shard);
        let loads = (shard.low + 1..shard.high).map(|at| (at, self.request_count_in_range(shard.low, at)));
        loads.min_by_key(|&(_, below)| below.max(all - below)).map_or(shard.low, |(position, _)| position)
    }

    fn try_begin_split(&mut self, id: ShardId, split_position: u16, context: &mut Context<'_>) -> bool {
        let mut map = ShardMap::clone(&self.shard_map);
        if !map.begin_split(id, split_position) {
            context.rule("hot", || format!("cannot split shard {id} at key k{split_position} right now"));
            return false;
        }
        self.persist_and_publish_map(map, context);
        self.advance_reconfigurations(context);
        true
    }

    /// Splits a range at `key` on a user's command.
    fn on_split_command(&mut self, key: u16, context: &mut Context<'_>) {
        let shard = self.shard_map.shard_at_position(key).map(|shard| shard.id);
        let can_split = context.settings().is_range_partitioned() && self.shard_map.shards.len() < MAX_SHARDS;
        if !(can_split && shard.is_some_and(|shard| self.try_begin_split(shard, key, context))) {
            let reason = format!("no range can be split at key k{key} right now").into();
            return context.report_fact(Fact::Declined { reason });
        }
        context
            .await_goal(MapChange::Split { key }, "the range's owner has not confirmed the split".to_owned());
    }

    /// Picks the server that gets the upper half when `shard` is split at `split_position`. It is the server with the fewest
    /// recent requests, after subtracting that half's requests from the current owner's count. A tie goes to the server with
    /// fewer shards, and then to the current owner.
    fn least_loaded_server(&self, map: &ShardMap, shard: &Shard, split_position: u16) -> ActorId {
        let upper = self.request_count_in_range(split_position, shard.high);
        let load = |node: ActorId| {
            let load = self.request_count_by_server.get(&node).copied().unwrap_or(0);
            if node == shard.owner { load.saturating_sub(upper) } else { load }
        };
        let key = |&node: &ActorId| (load(node), map.planned_shard_count(node), node != shard.owner, node);
        map.members.iter().copied().min_by_key(key).unwrap_or(shard.owner)
    }
}

impl Settings {
    fn shard_id_with_range(&self, shard: &Shard) -> ShardIdWithRange {
        ShardIdWithRange { id: shard.id, range: self.range_name(shard.low, shard.high) }
    }
}
