//! Checks the invariants incrementally, from the facts that nodes report and from their disks after a restart.

use super::Invariant::{self, *};
use super::tally::AcceptorVoteTally;
use super::{Actor, Ballot, Fact, PaxosStore, Settings, Slot, SlotValue};
use sim::prelude::*;

#[derive(Clone, Debug, Default)]
pub struct Monitor {
    node_count: u16,
    /// The first value reported as chosen for each slot, starting at slot 1.
    chosen_by_slot: ChunkedVec<Option<SlotValue>>,
    vote_tally: AcceptorVoteTally,
    /// For each acceptor, the highest ballot that it has promised, counting only promises that have reached a proposer.
    highest_promise_by_node: SortedMap<ActorId, Ballot>,
    current_leaders: SortedSet<ActorId>,
    crashed_nodes: SortedSet<ActorId>,
    /// The node that most recently became leader, and when. If that node learns of a chosen value at the same instant, the value
    /// came from the acceptors' promises. That reaches the coverage goal `SometimesLeaderCatchUp`.
    latest_elected_leader: Option<(ActorId, Time)>,
}

impl sim::Monitor<PaxosStore> for Monitor {
    fn new(settings: &Settings, _parameters: &Parameters) -> Self {
        Self { node_count: settings.nodes, ..Self::default() }
    }

    fn on_fact(&mut self, at: Time, id: ActorId, fact: &Fact, _: Option<&Actor>, report: &mut MonitorReport) {
        Invariant::report_coverage(fact, report);
        match fact {
            // A promise is binding once a proposer has received it. A crash may harmlessly undo one that was never sent.
            Fact::Granted { ballot, by } => {
                let known = self.highest_promise_by_node.entry(*by).or_default();
                *known = (*known).max(*ballot);
            }
            Fact::Promised { ballot, .. } => self.check_promise_kept(id, *ballot, "promised", fact, report),
            // A proposer accepts its own proposal.
            Fact::Accepts { payload, slot, ballot } | Fact::Proposes { payload, slot, ballot } => {
                self.check_promise_kept(id, *ballot, "accepted a value in", fact, report);
                self.vote_tally.record_vote(id, *slot, *ballot, payload);
                self.check_majorities_agree(*slot, report);
            }
            Fact::Chosen { payload, slot, counted, .. } => {
                self.check_learned_value(id, *slot, payload, report);
                self.check_majorities_agree(*slot, report);
                let is_chosen =
                    self.vote_tally.chosen_values(*slot, self.node_count).any(|(_, value)| value == payload);
                report.violation_if(!is_chosen, Invariant::LearnedValuesAreChosen, || {
                    format!(
                        "{id} learned {} for slot {slot}, although no majority had accepted it in one ballot",
                        payload.quoted_label()
                    )
                });
                report.concerns(&(id, fact));
                let is_new_leader = self.latest_elected_leader == Some((id, at));
                report.goal_reached_if(!counted && is_new_leader, LeaderStartsWithIncompleteLog);
            }
            Fact::Leads { .. } => {
                self.latest_elected_leader = Some((id, at));
                self.current_leaders.insert(id);
                report.goal_reached_if(self.current_leaders.len() > 1, TwoLeaders);
            }
            Fact::Preempted { .. } => {
                report.goal_reached_if(self.current_leaders.remove(&id), LeaderPreempted)
            }
            Fact::Adopts { before, slot, .. } => {
                let was_chosen = self.chosen_by_slot.get(slot.0 - 1).is_some_and(Option::is_some);
                let has_crashed = self.crashed_nodes.contains(&before.owner(self.node_count));
                report.goal_reached_if(!was_chosen && has_crashed, ValueRecovered);
            }
            _ => {}
        }
    }

    fn on_start(&mut self, _: Time, actor: ActorId, state: Option<&Actor>, _: &mut MonitorReport) {
        self.crashed_nodes.remove(&actor);
        if let Some(Actor::Server(node)) = state {
            let stored_ballot = |slot| node.durable_state().vote_in_slot(slot).map(|vote| vote.ballot);
            self.vote_tally.drop_unsynced_votes(actor, stored_ballot);
        }
    }

    fn on_crash(&mut self, actor: ActorId) {
        self.current_leaders.remove(&actor);
        self.crashed_nodes.insert(actor);
    }
}

/// Labels two different values. If they look alike, as two reads do, each label says whose request it is.
fn distinct_labels(first: &SlotValue, second: &SlotValue) -> (String, String) {
    let label = |value: &SlotValue| match value {
        SlotValue::Command(command) if first.quoted_label() == second.quoted_label() => {
            format!("{}'s request {} ({})", command.client, command.sequence, value.quoted_label())
        }
        _ => value.quoted_label(),
    };
    (label(first), label(second))
}

impl Monitor {
    /// Reports a violation if `node` has just acted in `ballot` although a proposer has received its promise for a higher one.
    /// `action` is the verb phrase for the report, such as “promised”, and `fact` is the event that reported the action.
    fn check_promise_kept(
        &self,
        node: ActorId,
        ballot: Ballot,
        action: &str,
        fact: &Fact,
        report: &mut MonitorReport,
    ) {
        let Some(&promised) = self.highest_promise_by_node.get(&node) else { return };
        if promised > ballot {
            let sentence = format!(
                "{node} {action} ballot {ballot}, although it had already promised ballot {promised}"
            );
            report.violation(PromisesKept, sentence);
            report.concerns(&(node, fact, promised, promised.owner(self.node_count)));
        }
    }

    /// Reports a violation if majorities of acceptors have accepted different values for `slot`, or if a majority has accepted a
    /// value other than the one that a node learned.
    fn check_majorities_agree(&self, slot: Slot, report: &mut MonitorReport) {
        let learned = self.chosen_by_slot.get(slot.0 - 1).and_then(Option::as_ref);
        let accepted = || self.vote_tally.chosen_values(slot, self.node_count);
        let Some(first) = learned.or_else(|| Some(accepted().next()?.1)) else { return };
        if let Some((ballot, other)) = accepted().find(|(_, other)| *other != first) {
            // If no replica has learned the first value, no event shows that it was chosen.
            let how = accepted().next().filter(|_| learned.is_none()).map_or_else(String::new, |proposal| {
                let acceptors =
                    join_as_prose_list(self.vote_tally.acceptors(slot, proposal, self.node_count));
                format!(" when {acceptors} accepted it in ballot {}", proposal.0)
            });
            let first_proposal = accepted().find(|(_, value)| *value == first);
            let named_acceptors = first_proposal
                .filter(|_| learned.is_none())
                .map(|proposal| self.vote_tally.acceptors(slot, proposal, self.node_count));
            let subjects = (slot, first, other, first_proposal.map(|it| it.0), ballot, named_acceptors);
            let (first, other) = distinct_labels(first, other);
            let sentence = format!(
                "{first} was chosen for slot {slot}{how}, but a majority accepted {other} in ballot {ballot}"
            );
            report.violation(Agreement, sentence);
            report.concerns(&subjects);
        }
    }

    fn check_learned_value(
        &mut self,
        node: ActorId,
        slot: Slot,
        payload: &SlotValue,
        report: &mut MonitorReport,
    ) {
        self.chosen_by_slot.pad_to(slot.0);
        let Some(Some(known)) = self.chosen_by_slot.get(slot.0 - 1) else {
            self.chosen_by_slot.set(slot.0 - 1, Some(payload.clone()));
            return;
        };
        report.violation_if(known != payload, Agreement, || {
            let (chosen, learned) = distinct_labels(known, payload);
            format!("{chosen} was chosen for slot {slot}, but {node} learned {learned}")
        });
        report.concerns(&(node, slot, known, payload));
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::store::{ClientCommand, Operation};
    use sim::Monitor as _;
    use sim::protocol::MonitorEvent;

    const N1: ActorId = ActorId::node(1);
    const N2: ActorId = ActorId::node(2);

    /// The invariants that the monitor reports as violated after these facts.
    fn violations_after(facts: &[(ActorId, Fact)]) -> Vec<&'static str> {
        let parameters = Parameters::defaults(Settings::PARAMETERS);
        let mut monitor = Monitor::new(&Settings::of(&parameters), &parameters);
        let mut report = MonitorReport::default();
        for (actor, fact) in facts {
            monitor.observe(Time::ZERO, *actor, &MonitorEvent::Fact(fact), None, &mut report);
        }
        report.all_violations().map(|(index, _)| Invariant::ALL[index].name).collect()
    }

    fn chosen(sequence: u64) -> Fact {
        let operation = Operation::Put { key: "x".into(), value: "1".into() };
        let command = ClientCommand { client: ActorId::client(1), sequence, operation };
        Fact::Chosen {
            payload: SlotValue::Command(command.into()),
            slot: Slot(3),
            ballot: Ballot(1),
            counted: true,
        }
    }

    #[test]
    fn a_slot_has_one_value() {
        let majority = [1, 2, 3].map(|node| accepts(node, 1, 1));
        let learn =
            |second| violations_after(&[&majority[..], &[(N1, chosen(1)), (N2, chosen(second))]].concat());
        assert!(learn(1).is_empty());
        // Two requests are different values even if they have the same operation.
        assert_eq!(learn(2), ["agreement", "learned-values-are-chosen"]);
    }

    fn accepts(node: u16, ballot: u64, sequence: u64) -> (ActorId, Fact) {
        let Fact::Chosen { payload, slot, .. } = chosen(sequence) else { unreachable!() };
        (ActorId::node(node), Fact::Accepts { payload, slot, ballot: Ballot(ballot) })
    }

    #[test]
    fn votes_in_different_ballots_do_not_choose_a_value() {
        let facts = [accepts(1, 1, 1), accepts(2, 1, 1), accepts(3, 2, 1), (N1, chosen(1))];
        assert_eq!(violations_after(&facts), ["learned-values-are-chosen"]);
    }

    #[test]
    fn two_values_are_chosen_although_no_node_learns_of_either() {
        let first = [1, 2, 3].map(|node| accepts(node, 1, 1));
        let same = [3, 4, 5].map(|node| accepts(node, 2, 1));
        let other = [3, 4, 5].map(|node| accepts(node, 2, 2));
        assert!(violations_after(&[&first[..], &same].concat()).is_empty());
        assert!(violations_after(&[&first[..2], &other].concat()).is_empty(), "two of five are no majority");
        assert_eq!(violations_after(&[&first[..], &other].concat()), ["agreement"]);
    }

    #[test]
    fn a_promise_binds_once_it_was_heard() {
        let promised = |ballot| (N1, Fact::Promised { ballot: Ballot(ballot), to: N2 });
        let granted = (N2, Fact::Granted { ballot: Ballot(7), by: N1 });
        assert!(violations_after(&[promised(7), promised(2)]).is_empty());
        assert_eq!(violations_after(&[promised(7), granted.clone(), promised(2)]), ["promises-kept"]);
        assert!(violations_after(&[promised(7), granted, promised(12)]).is_empty());
    }
}
