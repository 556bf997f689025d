//! The manager, which decides the configuration. It receives heartbeats, removes servers that stop sending them, replaces a
//! failed head or primary, and adds returning servers at the end.
//!
//! The papers assume a manager that never fails, replicated by consensus (van Renesse and Schneider 2004, section 3). Here it is
//! a single node with a disk, and no server is removed while it is down.

use super::settings::PromotionPolicy;
use super::{ChainConfig, Context, DiskRecord, Durable, Event, Fact, Message, Timer, Topology};
use sim::command::GoalOutcome;
use sim::prelude::*;

/// The goal of a `promote` command: this standby takes over.
pub(super) struct Promotion(pub ActorId);

/// A server's latest heartbeat.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
struct ReceivedHeartbeat {
    received_at: Time,
    /// The length of the server's log.
    log_position: u64,
}

#[derive(Clone, Debug, Default, Serialize)]
pub struct ConfigManager {
    config: ChainConfig,
    unsynced_writes: UnsyncedWrites,
    /// When the manager started. All times here are on the manager's clock.
    started_at: Time,
    last_heartbeat_by_server: SortedMap<ActorId, ReceivedHeartbeat>,
}

impl ConfigManager {
    pub fn start(durable: &Durable, context: &mut Context<'_>) -> Self {
        let config = durable.config.clone();
        let mut manager = Self { config, started_at: context.monotonic_time(), ..Self::default() };
        if manager.config.number == 0 {
            manager.config = context.settings().initial_config();
            manager.persist_config(context);
        }
        context.report_fact(Fact::Configures { config: manager.config.clone() });
        context.set_timer(Timer::Heartbeat, context.settings().heartbeat_interval);
        manager
    }

    pub fn config(&self) -> &ChainConfig {
        &self.config
    }

    /// Returns the log position that each server last reported.
    pub fn reported_log_positions(&self) -> impl Iterator<Item = (ActorId, u64)> {
        self.last_heartbeat_by_server.iter().map(|(node, told)| (*node, told.log_position))
    }

    fn reported_position(&self, node: ActorId) -> u64 {
        self.last_heartbeat_by_server.get(&node).map_or(0, |told| told.log_position)
    }

    fn persist_config(&mut self, context: &mut Context<'_>) {
        let config = self.config.clone();
        self.unsynced_writes.write_and_sync(DiskRecord::Config { config, whole: false }, context);
    }

    pub fn handle(&mut self, event: Event, context: &mut Context<'_>) {
        match event {
            Event::Message {
                from,
                message: Message::Heartbeat { config, has: log_position, whole, sent },
            } => {
                self.last_heartbeat_by_server
                    .insert(from, ReceivedHeartbeat { received_at: context.monotonic_time(), log_position });
                if whole && config == self.config.number && self.config.fresh == Some(from) {
                    context.rule("rejoin", || format!("learns that {from} has finished copying the data"));
                    self.config.fresh = None;
                    self.persist_config(context);
                }
                self.send_config(from, Some(sent), context);
            }
            Event::Timer(Timer::Heartbeat) => {
                self.reconfigure_if_needed(context);
                context.set_timer(Timer::Heartbeat, context.settings().heartbeat_interval);
            }
            Event::Synced(sync) => self.unsynced_writes.on_synced(sync),
            Event::LabCommand { words, .. } => {
                if let Some(Ok(node)) = words.first().map(|word| word.parse()) {
                    self.on_promote_command(node, context);
                }
            }
            _ => {}
        }
    }

    /// Makes `node` the primary in a manual failover, or reports why it cannot. The old primary becomes a standby. If writes wait
    /// for all standbys (`sync_standbys=all`), the new primary therefore commits nothing until the old one has stepped down.
    fn on_promote_command(&mut self, node: ActorId, context: &mut Context<'_>) {
        let Some(old_leader) = self.config.head_or_primary() else { return };
        let reason = if context.settings().topology == Topology::Chain {
            "a chain has no standby to promote; set topology=primary".to_owned()
        } else if node == context.me() {
            format!("{node} is the manager and has no copy of the data")
        } else if node == old_leader {
            format!("{node} is already the primary")
        } else if !self.config.has_member(node) {
            format!("{node} was removed from the configuration and has not rejoined")
        } else if self.config.fresh == Some(node) {
            format!("{node} has just rejoined and is still copying the data")
        } else {
            self.report_promotion(node, old_leader, context);
            let others = self.config.members.iter().copied().filter(|member| *member != node);
            let members = [node].into_iter().chain(others).collect();
            context.await_goal(Promotion(node), format!("{node} has not taken over as the primary"));
            return self.install_config(members, self.config.fresh, context);
        };
        context.report_fact(Fact::Declined { reason: reason.into() });
    }

    /// Sends the configuration to `node`. If `heartbeat_sent_at` echoes a heartbeat's send time, this also renews the server's read lease.
    fn send_config(&self, node: ActorId, heartbeat_sent_at: Option<Time>, context: &mut Context<'_>) {
        let message = Message::Members { config: self.config.clone(), since: heartbeat_sent_at };
        self.unsynced_writes.send_after_sync(node, message, context);
    }

    /// Returns true if the manager has had no heartbeat from `node` for longer than the failure timeout. If none has arrived
    /// since the manager started, the timeout counts from that start, because one may have arrived just before a restart.
    fn has_timed_out(&self, node: ActorId, context: &Context<'_>) -> bool {
        let heard = self.last_heartbeat_by_server.get(&node).map_or(self.started_at, |told| told.received_at);
        context.monotonic_time().since(heard) > context.settings().failure_timeout
    }

    fn reconfigure_if_needed(&mut self, context: &mut Context<'_>) {
        let (silent, alive): (Vec<ActorId>, Vec<ActorId>) =
            self.config.members.iter().partition(|node| self.has_timed_out(**node, context));
        let was_heard = |node: &ActorId| self.last_heartbeat_by_server.contains_key(node);
        if !silent.is_empty() {
            // At least one remaining server must have every committed write.
            if alive.iter().any(|node| Some(*node) != self.config.fresh && was_heard(node)) {
                self.remove_failed_servers(&silent, alive, context);
            }
            return;
        }
        let mut removed = context.settings().server_ids().filter(|node| !self.config.has_member(*node));
        if self.config.fresh.is_none()
            && let Some(node) = removed.find(|it| was_heard(it) && !self.has_timed_out(*it, context))
        {
            context.report_fact(Fact::Adds { node });
            context.rule("rejoin", || format!("lets {node} rejoin, because it is sending heartbeats again and no member is silent or copying"));
            let members = self.config.members.iter().copied().chain([node]).collect();
            self.install_config(members, Some(node), context);
        }
    }

    fn remove_failed_servers(
        &mut self,
        failed: &[ActorId],
        mut remaining: Vec<ActorId>,
        context: &mut Context<'_>,
    ) {
        let (topology, timeout) = (context.settings().topology, context.settings().failure_timeout);
        for node in failed {
            context.report_fact(Fact::Removes { node: *node, post: self.config.role_of(*node, topology) });
            context.rule("remove", || {
                format!("treats {node} as failed, because it has sent no heartbeat for more than {timeout}")
            });
        }
        if let Some(old_leader) = self.config.head_or_primary().filter(|first| failed.contains(first)) {
            let promote = context.settings().promote;
            let by_log = topology == Topology::Primary && promote == PromotionPolicy::Newest;
            let candidates = (0..remaining.len()).filter(|at| Some(remaining[*at]) != self.config.fresh);
            let position = |at: &usize| self.reported_position(remaining[*at]);
            // In a chain, the next server has everything that its successors have.
            let next = if by_log { candidates.rev().max_by_key(position) } else { candidates.min() };
            let node = remaining.remove(next.unwrap_or_default());
            remaining.insert(0, node);
            self.report_promotion(node, old_leader, context);
            context.rule("remove", || {
                let why =
                    if by_log { "it reported the longest log" } else { "it is next in the configuration" };
                let [new, old] = [node, old_leader].map(|it| self.reported_position(it));
                format!("chooses {node}, because {why} (position {new}; {old_leader} last reported {old})")
            });
        }
        let rejoining = self.config.fresh.filter(|rejoining| remaining.contains(rejoining));
        self.install_config(remaining, rejoining, context);
    }

    fn report_promotion(&self, node: ActorId, old_leader: ActorId, context: &mut Context<'_>) {
        let lacks = self.reported_position(old_leader).saturating_sub(self.reported_position(node));
        context.report_fact(Fact::Promotes { node, before: old_leader, lacks });
    }

    fn install_config(&mut self, members: Vec<ActorId>, fresh: Option<ActorId>, context: &mut Context<'_>) {
        self.config = ChainConfig { number: self.config.number + 1, members: members.into(), fresh };
        context.settle_goals(|&Promotion(node): &Promotion| {
            let primary = self.config.head_or_primary().filter(|primary| *primary != node)?;
            Some(GoalOutcome::Failed(format!("the manager chose {primary} before {node} had taken over")))
        });
        self.persist_config(context);
        context.report_fact(Fact::Configures { config: self.config.clone() });
        context.settings().server_ids().for_each(|node| self.send_config(node, None, context));
    }
}
