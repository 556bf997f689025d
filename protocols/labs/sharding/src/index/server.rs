//! An index server, which loads its index and then answers lookups one at a time.
//!
//! Lookups are queued, and each takes its full processing time even if its sender has given up. Once the queueing delay exceeds
//! the lookup timeout, all of that work is wasted and every sender retries.
//!
//! A restart command is persisted before it is executed. Otherwise the server could execute it again after a crash, when the
//! console has already moved on to the next server.

use super::Message::{Lookup, LookupResult, Report, Restart};
use super::console::PlannedRestart;
use super::console::STATUS_REPORT_INTERVAL;
use super::{Context, DurableRestartState, Event, Fact, RestartCommand, Settings, Timer};
use sim::command::GoalOutcome;
use sim::prelude::*;

/// A storage server's lookup that an index server has received but not yet answered.
#[derive(Clone, Copy, Debug, Serialize)]
struct QueuedLookup {
    requester: ActorId,
    lookup_id: u64,
    /// The arrival time, on this server's clock.
    arrived_at: Time,
}

#[derive(Clone, Debug, Default, Serialize)]
pub struct IndexServer {
    /// Whether the index is in memory.
    is_index_loaded: bool,
    /// Whether the latest reload was a planned restart, as opposed to crash recovery.
    was_last_reload_planned: bool,
    /// The sequence number of the last restart command that this server executed, or 0 if there was none.
    last_executed_restart_number: u64,
    /// The restart command that is waiting to become durable, as (the ID of its fsync, its sequence number).
    restart_command_awaiting_fsync: Option<(SyncId, u64)>,
    /// The queue of lookups. The first is being processed.
    lookup_queue: VecDeque<QueuedLookup>,
}

impl IndexServer {
    /// Starts the server. The index is already loaded at the start of a run, and must be reloaded after a crash.
    pub fn start(durable: &DurableRestartState, incarnation: u32, context: &mut Context<'_>) -> Self {
        context.set_timer(Timer::Status, STATUS_REPORT_INTERVAL);
        let last_executed_restart_number = durable.last_command.map_or(0, |command| command.command_number);
        let mut server =
            Self { is_index_loaded: incarnation == 0, last_executed_restart_number, ..Self::default() };
        if server.is_index_loaded {
            context.report_fact(Fact::IndexLoaded);
        } else {
            server.start_loading(false, context);
        }
        server
    }

    pub fn is_loaded(&self) -> bool {
        self.is_index_loaded
    }

    /// Whether the server is reloading its index because of a restart command, rather than after a crash.
    pub fn is_in_planned_restart(&self) -> bool {
        !self.is_index_loaded && self.was_last_reload_planned
    }

    /// The number of queued lookups, including the one being processed.
    pub fn queue_length(&self) -> u64 {
        self.lookup_queue.len() as u64
    }

    pub fn handle(&mut self, event: Event, context: &mut Context<'_>) {
        match event {
            Event::Message { from, message: Lookup { number } } => self.on_lookup(from, number, context),
            Event::Message { message: Restart { order }, .. } => self.on_restart_command(order, context),
            Event::Synced(sync) => self.on_synced(sync, context),
            Event::Timer(Timer::Load) => {
                self.is_index_loaded = true;
                context.report_fact(Fact::IndexLoaded);
                self.send_status_report(context);
            }
            Event::Timer(Timer::Status) => {
                self.send_status_report(context);
                context.set_timer(Timer::Status, STATUS_REPORT_INTERVAL);
            }
            Event::Timer(Timer::LookupDone) => self.finish_lookup(context),
            _ => {}
        }
    }

    fn start_loading(&mut self, is_planned: bool, context: &mut Context<'_>) {
        (self.is_index_loaded, self.was_last_reload_planned) = (false, is_planned);
        if !self.lookup_queue.is_empty() {
            self.lookup_queue.clear();
            context.report_fact(Fact::Queue { length: 0 });
        }
        context.cancel_timer(Timer::LookupDone);
        let load = context.settings().load_time;
        context.set_timer(Timer::Load, load);
        context.report_fact(Fact::Loads { ordered: is_planned });
        context.rule("restart", || format!("reloads its index, and cannot serve lookups for {load}"));
    }

    /// Handles the console's restart command with the sequence number `number`. A new command is written to disk, and the restart
    /// begins once that write is durable. Duplicate and older commands are ignored.
    fn on_restart_command(&mut self, number: u64, context: &mut Context<'_>) {
        let unsynced = self.restart_command_awaiting_fsync;
        let last = unsynced.map_or(self.last_executed_restart_number, |(_, number)| number);
        if number <= last {
            return context.rule("restart", || format!("ignores a duplicate of restart command {number}"));
        }
        context.write(RestartCommand { command_number: number, target_server: context.me() });
        self.restart_command_awaiting_fsync = Some((context.sync(), number));
    }

    /// Executes the restart command once it is durable.
    fn on_synced(&mut self, sync: SyncId, context: &mut Context<'_>) {
        let synced = self.restart_command_awaiting_fsync.take_if(|(id, _)| *id == sync);
        let Some((_, number)) = synced else { return };
        self.last_executed_restart_number = number;
        self.start_loading(true, context);
        let me = context.me();
        context.settle_goals(|goal: &PlannedRestart| (goal.0 == me).then_some(GoalOutcome::Reached));
        self.send_status_report(context);
    }

    fn send_status_report(&self, context: &mut Context<'_>) {
        let (serving, order) = (self.is_index_loaded, self.last_executed_restart_number);
        let sent = context.monotonic_time();
        context.send(Settings::CONSOLE_NODE, Report { serving, order, sent });
    }

    /// Queues a lookup, or drops it if the index is loading or the queue is full.
    fn on_lookup(&mut self, requester: ActorId, lookup_id: u64, context: &mut Context<'_>) {
        if !self.is_index_loaded {
            return context.rule("enqueue", || {
                format!("drops a lookup from storage server {requester} because the index is still loading")
            });
        }
        let limit = context.settings().queue_limit;
        if self.lookup_queue.len() >= usize::from(limit) {
            context.rule("enqueue", || {
                format!("drops {requester}'s lookup, because its queue has reached the limit of {limit}")
            });
            return context.report_fact(Fact::Full { node: requester });
        }
        context.rule("enqueue", || {
            let position = self.queue_length() + 1;
            format!("queues {requester}'s lookup at position {position} (the limit is {limit})")
        });
        let arrived_at = context.monotonic_time();
        self.lookup_queue.push_back(QueuedLookup { requester, lookup_id, arrived_at });
        context.report_fact(Fact::Queue { length: self.queue_length() });
        if self.lookup_queue.len() == 1 {
            context.set_timer(Timer::LookupDone, context.settings().lookup_time);
        }
    }

    fn finish_lookup(&mut self, context: &mut Context<'_>) {
        if let Some(QueuedLookup { requester, lookup_id, arrived_at }) = self.lookup_queue.pop_front() {
            let (age, timeout) = (context.monotonic_time().since(arrived_at), context.settings().timeout);
            context.rule("respond", || {
                let (id, age) = (requester, age.rounded());
                format!("responds to {id}'s lookup {age} after it arrived (the lookup timeout is {timeout})")
            });
            context.send(requester, LookupResult { number: lookup_id });
        }
        if context.settings().load_shedding {
            self.shed_expired_lookups(context);
        }
        context.report_fact(Fact::Queue { length: self.queue_length() });
        if !self.lookup_queue.is_empty() {
            context.set_timer(Timer::LookupDone, context.settings().lookup_time);
        }
    }

    /// Drops queued lookups whose responses would arrive after their timeout.
    fn shed_expired_lookups(&mut self, context: &mut Context<'_>) {
        let (now, timeout) = (context.monotonic_time(), context.settings().timeout);
        let remaining_time = context.settings().lookup_time + context.settings().latency_max * 2;

        while let Some(&QueuedLookup { requester: id, arrived_at, .. }) = self.lookup_queue.front() {
            if now.since(arrived_at) + remaining_time <= timeout {
                break;
            }
            self.lookup_queue.pop_front();
            context.report_fact(Fact::Sheds { node: id });
            context.rule("shed", || {
                let age = now.since(arrived_at).rounded();
                format!("drops {id}'s lookup, which has waited {age} and would miss its timeout of {timeout}")
            });
        }
    }
}
