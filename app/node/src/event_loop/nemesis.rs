//! The nemesis, which alternates between injecting a fault and healing it.
//!
//! As in Jepsen, the first fault starts at once, and each later step follows after a random time between zero and twice the
//! interval.

use std::cmp::Reverse;

use rand::RngExt;

use super::{EventLoop, RunPhase, ScheduledAction};
use crate::config::FaultKind;
use crate::daemons;
use crate::faults::{self, InjectedFault};
use crate::network::ParticipantIndex;

impl EventLoop<'_> {
    pub(super) fn inject_or_heal_fault(&mut self, scheduled_at: u64) {
        if self.phase != RunPhase::RunningWorkload {
            return;
        }
        if self.active_fault.is_some() {
            self.heal_fault();
        } else {
            self.inject_fault();
        }
        let gap_ns = self.config.interval.as_nanos() as f64 * self.nemesis_rng.random_range(0.0..2.0);
        let next_at = scheduled_at.saturating_add((gap_ns as u64).max(1));
        self.scheduled_actions.push(Reverse((next_at, ScheduledAction::InjectOrHealFault)));
    }

    fn inject_fault(&mut self) {
        let faults = &self.config.faults;
        let fault = faults[self.injected_faults.len() % faults.len()];
        self.active_fault = Some(fault);
        let (now, nodes) = (self.elapsed_ns(), self.nodes.len() as u32);
        match fault {
            FaultKind::Partition => {
                let (cuts, name) = faults::pick_partition(nodes, &mut self.nemesis_rng);
                let description = faults::describe_partition(&cuts, &self.config.nodes);
                self.injected_faults.push(InjectedFault::new("partition", now, description));
                let describe_blocked = |node: ParticipantIndex| {
                    let to = self.join_participant_names(
                        cuts.range((node, 0)..=(node, ParticipantIndex::MAX)).map(|(_, from)| *from),
                    );
                    (!to.is_empty()).then(|| {
                        format!("{} cannot receive messages from {to}", self.participant_names[node as usize])
                    })
                };
                let descriptions: Vec<String> = (0..nodes).filter_map(describe_blocked).collect();
                self.history.record_nemesis_action(
                    now,
                    "start-partition",
                    &format!("{name}: {}", descriptions.join(", ")),
                );
                self.network.set_blocked_links(cuts);
            }
            FaultKind::Kill => {
                let targets = faults::pick_fault_targets(nodes, &mut self.nemesis_rng);
                let description = format!("killed {}", self.join_participant_names(targets.iter().copied()));
                self.injected_faults.push(InjectedFault::new("kill", now, description));
                self.history.record_nemesis_action(
                    now,
                    "kill",
                    &self.join_participant_names(targets.iter().copied()),
                );
                for who in targets {
                    let mark = self.node_cleanup_tag(who);
                    let node = &mut self.nodes[who as usize];
                    (node.program, node.awaited_setup_reply) = (None, None);
                    // Ignore any output still queued from this incarnation.
                    node.incarnation += 1;
                    daemons::kill_tagged_processes(&mark);
                }
            }
        }
    }

    /// Heals the active fault, if there is one, by ending the partition or restarting the nodes that are down.
    pub(super) fn heal_fault(&mut self) {
        let now = self.elapsed_ns();
        if let Some(fault) = self.injected_faults.last_mut() {
            fault.healed_at.get_or_insert(now as f64 / 1e9);
        }
        match self.active_fault.take() {
            None => {}
            Some(FaultKind::Partition) => {
                self.network.set_blocked_links(Default::default());
                self.history.record_nemesis_action(now, "stop-partition", "");
            }
            Some(FaultKind::Kill) => {
                let is_down = |node: &ParticipantIndex| self.nodes[*node as usize].program.is_none();
                let down: Vec<ParticipantIndex> =
                    (0..self.nodes.len() as ParticipantIndex).filter(is_down).collect();
                self.history.record_nemesis_action(
                    now,
                    "start",
                    &self.join_participant_names(down.iter().copied()),
                );
                for node in down {
                    if let Err(error) = self.start_node(node) {
                        self.record_finding(
                            "exit",
                            Some(node),
                            format!("could not be restarted: {error}"),
                            None,
                        );
                    }
                }
            }
        }
    }

    fn join_participant_names(&self, participants: impl Iterator<Item = ParticipantIndex>) -> String {
        participants
            .map(|participants| self.participant_names[participants as usize].as_str())
            .collect::<Vec<_>>()
            .join(" ")
    }
}
