//! Finds the code that runs only because of the faults. If a program works without faults, its bug is often there.

use super::super::conditions::without_faults;
use super::super::replay::{MAX_EXPLAINED_EVENTS, Replay};
use super::super::reruns::Meter;
use super::super::steps::Narrator;
use super::inquiry::Inquiry;
use super::source::writes_field;
use sim::ids::{ActorId, EventId};
use sim::ordered::SortedSet;
use sim::timeline_data::OperationRecord;

const MAX_LINES_QUOTED: usize = 3;

/// The lines that run when the failing run's faults are removed, or `None` if that comparison would say nothing.
pub(super) async fn fault_free_lines(meter: &Meter, narrator: &Narrator<'_>) -> Option<SortedSet<u32>> {
    let (failure, run) = (narrator.failure, without_faults(&narrator.failure.run));
    if failure.fault_count() == 0 || failure.is_busy() || run.has_external_program() {
        return None;
    }
    let firings = Replay::new(&run, meter).rules_up_to(EventId(MAX_EXPLAINED_EVENTS), failure.harm.at).await;
    Some(firings.iter().flat_map(|it| it.executed_program_line_numbers.iter().copied()).collect())
}

impl Inquiry<'_> {
    /// Flags one call whose code runs only under faults, preferably between the nodes that the failure involves.
    pub(super) fn find_fault_handling(&mut self, victim: Option<&OperationRecord>) -> Option<()> {
        let (usual, narrator) = (self.fault_free_lines.take()?, self.narrator);
        let unusual = |event| {
            self.lines_run(event)
                .filter(|line| !usual.contains(line) && !self.source.line(*line).contains("def "))
        };
        let reader = narrator.witnesses.last().and_then(|it| it.answered_by);
        let is_involved = |node: ActorId| {
            narrator.topic.actors.contains(&node) || victim.is_some_and(|it| it.answered_by == Some(node))
        };
        let relevance = |event: &EventId| {
            let (node, peer) = (self.node_of(*event), self.peer_of(*event));
            let ends = [node, peer].into_iter().flatten().filter(|it| is_involved(*it)).count();
            (node == reader, self.suspects.get(event).is_some(), ends, std::cmp::Reverse(*event))
        };
        // A restart's step already shows what the node recovers.
        let events = narrator
            .evidence
            .firings
            .iter()
            .map(|it| it.event)
            .filter(|it| *it <= narrator.failure.harm.event);
        let event =
            events.filter(|it| unusual(*it).next().is_some() && !self.is_start(*it)).max_by_key(relevance)?;
        let lines = Vec::from_iter(unusual(event).take(MAX_LINES_QUOTED));
        // A call that is already suspect is quoted for that reason.
        if self.suspects.get(&event).is_none() {
            self.flag(event, 9, None);
            self.suspects.entry(event).or_default().lines.extend(lines);
        }
        Some(())
    }

    /// If the failure needs a restart that seems to lose nothing, quotes how it recovers the fields that a suspect call then reads. The
    /// recorded states do not show that a tuple has come back as a list, or a number as a string.
    pub(super) fn find_recovery(&mut self) -> Option<()> {
        let failure = self.narrator.failure;
        let restart = failure
            .trace
            .facts_by_name_up_to(failure.harm.event, "started")
            .find(|it| it.at > sim::Time::ZERO && it.actor.is_node())?;
        let mut later = self.suspects.iter().map(|(event, _)| *event).filter(|it| *it >= restart.event);
        let reader = later
            .find(|it| self.node_of(*it) == Some(restart.actor))
            .filter(|it| *it != restart.event && !failure.is_busy())?;
        let before = self.before(restart.event).rfind(|call| call.node == restart.actor)?;
        let is_read = |line: &u32| {
            before
                .changes()
                .any(|(field, ..)| self.reads(reader, field) && writes_field(self.source.line(*line), field))
        };
        let lines = Vec::from_iter(self.lines_run(restart.event).filter(is_read).take(MAX_LINES_QUOTED));
        lines.first()?;
        self.flag(restart.event, 10, None);
        self.suspects.entry(restart.event).or_default().lines.extend(lines);
        Some(())
    }

    /// The sender of the message that `event` delivers or, for a timeout, the receiver of the request.
    fn peer_of(&self, event: EventId) -> Option<ActorId> {
        let failure = self.narrator.failure;
        let asked = || Some(failure.sent_in(failure.trace.event(event)?.trigger).next()?.1.to);
        failure.delivered(event).map(|(_, arrow)| arrow.from).or_else(asked)
    }
}
