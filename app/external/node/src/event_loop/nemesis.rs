//! The nemesis, which injects and heals the faults of the run's schedule.

use std::cmp::Reverse;

use super::{EventLoop, RunPhase, ScheduledAction};
use crate::daemons;
use crate::faults::{FaultTargets, ScheduledFault};
use crate::network::ParticipantIndex;

impl EventLoop<'_> {
    pub(super) fn inject_or_heal_fault(&mut self) {
        if self.phase != RunPhase::RunningWorkload {
            return;
        }
        let next_at = if self.active_fault.is_some() {
            self.heal_fault();
            self.fault_schedule.peek().map(|fault| fault.start_ns)
        } else {
            let Some(fault) = self.fault_schedule.next() else { return };
            self.inject_fault(&fault);
            Some(self.active_fault.insert(fault).end_ns)
        };
        self.scheduled_actions.extend(next_at.map(|at| Reverse((at, ScheduledAction::InjectOrHealFault))));
    }

    fn inject_fault(&mut self, fault: &ScheduledFault) {
        let now = self.elapsed_ns();
        self.injected_faults.push(fault.injected_at(now, &self.config.nodes));
        let [(action, targets), _] = fault.nemesis_actions(&self.config.nodes);
        self.history.record_nemesis_action(now, action, &targets);
        match &fault.targets {
            FaultTargets::Partition(links, _) => self.network.set_blocked_links(links.clone()),
            FaultTargets::Kill(nodes) => {
                for &index in nodes {
                    let tag = self.node_cleanup_tag(index);
                    let node = &mut self.nodes[index as usize];
                    (node.program, node.awaited_setup_reply) = (None, None);
                    // Ignore any output still queued from this incarnation.
                    node.incarnation += 1;
                    daemons::kill_tagged_processes(&tag);
                }
            }
        }
    }

    /// Heals the active fault, if there is one, by ending the partition or restarting the nodes that are down.
    pub(super) fn heal_fault(&mut self) {
        let Some(fault) = self.active_fault.take() else { return };
        let now = self.elapsed_ns();
        if let Some(injected) = self.injected_faults.last_mut() {
            injected.healed_at = Some(now as f64 / 1e9);
        }
        let [_, (action, targets)] = fault.nemesis_actions(&self.config.nodes);
        self.history.record_nemesis_action(now, action, &targets);
        if matches!(fault.targets, FaultTargets::Partition(..)) {
            return self.network.set_blocked_links(Default::default());
        }
        for node in 0..self.nodes.len() as ParticipantIndex {
            if self.nodes[node as usize].program.is_none()
                && let Err(error) = self.start_node(node)
            {
                self.record_finding("exit", Some(node), format!("could not be restarted: {error}"), None);
            }
        }
    }
}
