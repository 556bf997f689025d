//! A storage server, which serves requests for its shards and hands shards off.
//!
//! # Serving requests
//! A server serves a request only if it owns the shard in the request's epoch (`Server::on_request`). Otherwise it responds
//! “wrong server” and changes nothing. A response is sent once all the writes that it reflects are durable.
//!
//! # Handoffs
//! On a handoff command, the owner first persists that it no longer serves the shard. It then sends the whole shard under the new
//! epoch, and resends it whenever the command is repeated. The receiver stores the shard, starts serving it, and confirms to the
//! metadata service once that is durable. In between nobody serves the shard, which is the price of never having two owners. The
//! old owner deletes its copy when the shard map shows the new owner.

use super::durable::{DiskRecord, DurableShards, ShardStatus, StoredShard};
use super::fact::{ShardIdWithRange, describe_wrong_server_rejection};
use super::message::{ServerResponse, ShardCommand};
use super::{Context, Event, Fact, Message, Settings, Shard, ShardId, ShardMap, Timer};
use sim::prelude::*;

#[derive(Clone, Debug, Default, Serialize)]
pub struct Server {
    /// The server's shards as they will be on disk once all pending writes are durable.
    state_including_unsynced: DurableShards,
    unsynced_writes: UnsyncedWrites,
    /// The number of requests received for each key position (a key or a hash bucket) so far in the current load reporting
    /// interval.
    requests_by_key_position: SortedMap<u16, u32>,
    /// The request rate in the last completed load reporting interval.
    requests_per_second: u64,
}

impl Server {
    /// Starts the server from its durable state. If the initial shard map assigns it a shard that is not on its disk, it creates
    /// that shard empty. This is safe because any earlier write or handoff would have left a record of the shard.
    pub fn start(durable: &DurableShards, context: &mut Context<'_>) -> Self {
        let mut server = Self { state_including_unsynced: durable.clone(), ..Self::default() };
        let me = context.me();
        for shard in context.settings().initial_shard_map().shards.iter().filter(|shard| shard.owner == me) {
            if server.state_including_unsynced.stored_shard(shard.id).is_none() {
                let contents = StoredShard::new(shard.low, shard.high, shard.epoch).into();
                server.write_disk_record(DiskRecord::InstallShard { shard: shard.id, contents }, context);
            }
        }
        let state = &server.state_including_unsynced;
        let (shards, epoch) = (state.serving_shards().count() as u64, state.max_served_epoch());
        context.report_fact(Fact::ServerStarted {
            shards,
            epoch,
            handing: state.pending_handoff_count() > 0,
        });
        if context.settings().potholes.handover_before_fsync && shards > 0 {
            let name = |it: &StoredShard| context.settings().range_name(it.low_position, it.high_position);
            let ranges = join_as_prose_list(state.serving_shards().map(name));
            context.rule("handoff", || {
                format!("finds no handoff record for {ranges} on its disk, so it starts serving")
            });
        }
        context.set_timer(Timer::Window, context.settings().load_window);
        server
    }

    /// The server's shard state, including writes that have not been synced to disk yet.
    pub fn state_including_unsynced(&self) -> &DurableShards {
        &self.state_including_unsynced
    }

    /// The requests per second in the last reporting interval.
    pub fn requests_per_second(&self) -> u64 {
        self.requests_per_second
    }

    pub fn handle(&mut self, event: Event, context: &mut Context<'_>) {
        match event {
            Event::Message { from, message } => self.on_message(from, message, context),
            Event::Timer(Timer::Window) => self.on_load_window_end(context),
            Event::Synced(sync) => self.unsynced_writes.on_synced(sync),
            _ => {}
        }
    }

    fn on_message(&mut self, from: ActorId, message: Message, context: &mut Context<'_>) {
        match message {
            Message::Request { .. } => self.on_request(from, message, context),
            Message::Order { shard, epoch, order: ShardCommand::HandOver { new_owner } } => {
                self.hand_off(shard, epoch, new_owner, context);
            }
            Message::Order { shard, epoch, order: ShardCommand::Split { split_position, upper_shard } } => {
                self.split_shard(shard, epoch, split_position, upper_shard, context);
            }
            Message::Install { shard, held } => self.install_shard(from, shard, held, context),
            Message::Map(map) => self.on_shard_map(&map, context),
            _ => {}
        }
    }

    /// Sends the metadata service the load report for the interval that just ended.
    fn on_load_window_end(&mut self, context: &mut Context<'_>) {
        let window = context.settings().load_window;
        let total: u64 = self.requests_by_key_position.values().map(|count| u64::from(*count)).sum();
        let rate = total * 1_000_000_000 / window.0.max(1);
        if rate != self.requests_per_second {
            self.requests_per_second = rate;
            context.report_fact(Fact::Load { rate });
        }
        let counts = std::mem::take(&mut self.requests_by_key_position).into_iter().collect();
        context.send(Settings::METADATA_SERVICE, Message::Report { counts });
        context.set_timer(Timer::Window, window);
    }

    fn write_disk_record(&mut self, write: DiskRecord, context: &mut Context<'_>) {
        self.state_including_unsynced.apply(&write);
        self.unsynced_writes.write_and_sync(write, context);
    }

    fn shard_id_with_range(&self, shard: ShardId, context: &Context<'_>) -> ShardIdWithRange {
        let stored = self.state_including_unsynced.stored_shard(shard);
        let range = stored.map(|it| context.settings().range_name(it.low_position, it.high_position));
        ShardIdWithRange { id: shard, range: range.unwrap_or_default() }
    }

    /// Tells the metadata service that the move or split of `shard` in `epoch` is complete. The message is sent once this
    /// server's pending writes are durable.
    fn confirm_reconfiguration_done(&self, shard: ShardId, epoch: u64, context: &mut Context<'_>) {
        let done = Message::Done { shard, epoch };
        self.unsynced_writes.send_after_sync(Settings::METADATA_SERVICE, done, context);
    }

    fn on_request(&mut self, client: ActorId, message: Message, context: &mut Context<'_>) {
        let Message::Request { number: request_id, shard, epoch, ask } = message else { return };
        context.simulate_processing_time(context.settings().service_time);
        let (key, text) = (ask.key, ask.to_string().into());
        let position = context.settings().key_position(key);
        *self.requests_by_key_position.entry(position).or_default() += 1;
        let stored = self.state_including_unsynced.stored_shard(shard);
        let mine = stored.map_or(0, |stored| stored.epoch);
        let unchecked = context.settings().potholes.epoch_unchecked;
        let answers = |it: &&StoredShard| unchecked || it.serves_key_position(position) && it.epoch == epoch;
        let Some(stored) = stored.filter(answers) else {
            context.report_fact(Fact::WrongServer { client, text, asked: epoch, mine });
            context.rule("serve", || {
                format!(
                    "rejects {client}'s request, because {}",
                    describe_wrong_server_rejection(epoch, mine)
                )
            });
            let answer = ServerResponse::WrongServer { epoch: mine };
            return context.send(client, Message::Reply { number: request_id, answer });
        };
        let last_write = stored.last_request_by_client.get(&client).copied().unwrap_or(0);
        let (answer, last) = match &ask.value_to_put {
            None => (ServerResponse::Found(stored.values_by_key.get(&key).cloned()), 0),
            Some(_) => (ServerResponse::WriteStored, last_write),
        };
        if last > request_id {
            return context.rule("serve", || {
                format!("ignores a stale write because client {client} has already sent request {last}")
            });
        }
        context.report_fact(Fact::Serving { client, text, position, again: last == request_id });
        let stale = (unchecked && epoch != mine).then(|| self.shard_id_with_range(shard, context));
        context.rule("serve", || match (stale, last == request_id) {
            (Some(keys), _) => format!(
                "serves “{ask}” from shard {keys} without comparing the request's epoch ({epoch}) with its own ({mine})"
            ),
            (_, true) => format!("acknowledges “{ask}” without applying it again, because it is a retry"),
            _ => format!("serves “{ask}”, because it owns shard {shard} in the request's epoch, {epoch}"),
        });
        context.concerns(&(shard, client));
        if let Some(value) = ask.value_to_put.filter(|_| last < request_id) {
            self.write_disk_record(DiskRecord::Put { shard, key, value, client, request_id }, context);
        }
        self.unsynced_writes.send_after_sync(client, Message::Reply { number: request_id, answer }, context);
    }

    // --- handoffs and splits ---

    /// Stops serving `shard` and sends it to `new_owner`, as the metadata service commanded. A repeated command sends the shard
    /// again, and a stale one is ignored.
    fn hand_off(&mut self, shard: ShardId, new_epoch: u64, new_owner: ActorId, context: &mut Context<'_>) {
        let Some(stored) = self.state_including_unsynced.stored_shard(shard) else {
            return context.rule("handoff", || {
                format!("ignores the handoff command because it does not have shard {shard}")
            });
        };
        let gives_up = stored.status == ShardStatus::Serving && stored.epoch < new_epoch;
        let sends_again = stored.status == ShardStatus::HandingOff { new_owner } && stored.epoch == new_epoch;
        if !gives_up && !sends_again {
            let known = stored.epoch;
            return context.rule("handoff", || {
                format!(
                    "ignores a stale handoff command for shard {shard} in epoch {new_epoch} because it already \
                 has epoch {known}"
                )
            });
        }
        let mut copy = stored.clone();
        (copy.status, copy.epoch) = (ShardStatus::Serving, new_epoch);
        if gives_up && !context.settings().potholes.serve_while_moving {
            let named = self.shard_id_with_range(shard, context);
            context.report_fact(Fact::HandsOver { shard: named, to: new_owner, epoch: new_epoch });
            self.write_disk_record(DiskRecord::BeginHandoff { shard, new_owner, new_epoch }, context);
        }
        let potholes = context.settings().potholes;
        let keys = self.shard_id_with_range(shard, context);
        context.rule("handoff", || match potholes.serve_while_moving {
            true => format!("sends a copy of shard {keys} to {new_owner} and keeps serving it"),
            _ if sends_again => format!("resends shard {keys} to {new_owner}, because the move has not been confirmed"),
            _ if potholes.handover_before_fsync => format!(
                "stops serving shard {keys} and sends it to {new_owner} before its record of the handoff is durable"
            ),
            _ => format!(
                "stops serving shard {keys}, and will send it to {new_owner} once its record of the handoff is durable"
            ),
        });
        context.concerns(&(shard, new_owner));
        let pending_sync = self.unsynced_writes.pending_sync().filter(|_| !potholes.handover_before_fsync);
        context.send_when_synced(pending_sync, new_owner, Message::Install { shard, held: copy.into() });
    }

    /// Stores and starts serving a shard sent by its old owner, `from`, and confirms this to the metadata service. The transfer
    /// is discarded if this server already has the shard at the same or a later epoch.
    fn install_shard(
        &mut self,
        from: ActorId,
        shard: ShardId,
        stored: Arc<StoredShard>,
        context: &mut Context<'_>,
    ) {
        let epoch = stored.epoch;
        match self.state_including_unsynced.stored_shard(shard).map(|mine| (mine.epoch, mine.status)) {
            Some((known, standing)) if known >= epoch => {
                context.report_fact(Fact::Late { shard, epoch, mine: known });
                context.rule("install", || format!("discards a transfer of shard {shard} for epoch {epoch}, because it already has epoch {known}"));
                if (known, standing) != (epoch, ShardStatus::Serving) {
                    return;
                }
            }
            _ => {
                let values = stored.values_by_key.len() as u64;
                let range = context.settings().range_name(stored.low_position, stored.high_position);
                self.write_disk_record(DiskRecord::InstallShard { shard, contents: stored }, context);
                let named = ShardIdWithRange { id: shard, range };
                context.report_fact(Fact::TookOver { shard: named, from, epoch, values });
                context.rule("install", || format!("starts serving shard {shard} from {from}, because epoch {epoch} is newer than any that it has seen for that shard"));
            }
        }
        self.confirm_reconfiguration_done(shard, epoch, context);
    }

    /// Splits `shard` so that the new shard `upper_shard` starts at `split_position`, and confirms this to the metadata service. A repeated
    /// command is only confirmed again, and a stale one is ignored.
    fn split_shard(
        &mut self,
        shard: ShardId,
        epoch: u64,
        split_position: u16,
        upper_shard: ShardId,
        context: &mut Context<'_>,
    ) {
        let stored = self.state_including_unsynced.stored_shard(shard);
        let Some(stored) = stored.filter(|stored| stored.status == ShardStatus::Serving) else {
            return context.rule("split", || {
                format!("ignores the split command because it does not own shard {shard}")
            });
        };
        if stored.epoch > epoch {
            return context.rule("split", || {
                format!("ignores a stale split command for shard {shard} in epoch {epoch}")
            });
        }
        if stored.epoch < epoch {
            let record = DiskRecord::SplitShard { shard, split_position, upper_shard, new_epoch: epoch };
            self.write_disk_record(record, context);
            let [lower, upper] = [shard, upper_shard].map(|id| self.shard_id_with_range(id, context));
            context.report_fact(Fact::ShardSplit { lower, upper });
            context
                .rule("split", || format!("splits shard {shard} at key k{split_position} in epoch {epoch}"));
        }
        self.confirm_reconfiguration_done(shard, epoch, context);
    }

    /// Deletes the local copies of shards that the map assigns to other servers.
    fn on_shard_map(&mut self, map: &ShardMap, context: &mut Context<'_>) {
        let me = context.me();
        for &Shard { id, owner, epoch, .. } in map.shards.iter().filter(|shard| shard.owner != me) {
            let stored = self.state_including_unsynced.stored_shard(id);
            if stored.is_some_and(|stored| stored.status != ShardStatus::Deleted && stored.epoch <= epoch) {
                context.report_fact(Fact::Dropped { shard: self.shard_id_with_range(id, context) });
                context.rule("drop", || {
                    format!("deletes its copy of shard {id}, because the map says that {owner} owns it as of epoch {epoch}")
                });
                self.write_disk_record(DiskRecord::DeleteShard { shard: id, epoch }, context);
            }
        }
    }
}
