//! Explains both sides of a conflict between two nodes, such as two leaders of one term.
//!
//! A trail starts at whichever side revealed the conflict. The other side came about in the same way, so it is found by the lines that ran.

use super::super::topic::actor_of;
use super::calls::{Call, Input};
use super::changes::field;
use super::inquiry::{Inquiry, Lead, MAX_CALLS};
use sim::ids::ActorId;
use sim::trace::subject::Subject;
use std::cmp::Reverse;

impl Inquiry<'_> {
    /// The two nodes in conflict, if the violation is about them rather than about a value or a deadline.
    fn rivals(&self) -> Option<[ActorId; 2]> {
        let failure = self.narrator.failure;
        let is_about_value = failure.subjects_of_harm().any(|it| matches!(it, Subject::Text(_)));
        if is_about_value || failure.has_proof() || failure.is_deadline() {
            return None;
        }
        let nodes = failure.subjects_of_harm().filter_map(actor_of).filter(|actor| actor.is_node());
        <[ActorId; 2]>::try_from(Vec::from_iter(nodes)).ok().filter(|[one, other]| one != other)
    }

    /// If `own` is a change on one of two rivals, finds the other's last change that runs the rarest of the lines that both run. Returns
    /// how many calls run that line, and the index of that change's call.
    pub(super) fn counterpart(&self, own: &Call) -> Option<(usize, usize)> {
        let [one, other] = self.rivals().filter(|rivals| rivals.contains(&own.node))?;
        let rival = if own.node == one { other } else { one };
        if own.changes.is_empty() || matches!(own.input, Input::Start) {
            return None;
        }

        let by_line = own.lines.iter().filter_map(|line| {
            let runs_line = |call: &Call| call.lines.binary_search(line).is_ok();
            let is_alike =
                |call: &Call| call.node == rival && runs_line(call) && call.changes_same_field_as(own);
            Some((self.calls.all.iter().filter(|call| runs_line(call)).count(), self.calls.last(&is_alike)?))
        });
        by_line.min()
    }

    /// Notes how the side that the story lacks came about, and the messages of a node that helped both sides. Returns `None` if the harm
    /// is no such conflict.
    pub(super) fn follow_rivals(&mut self) -> Option<()> {
        let pairs =
            self.notes.iter().filter_map(|note| Some((note.call, self.counterpart(self.call(note.call))?)));
        let (own, (_, other)) = pairs.min_by_key(|&(own, (count, _))| (count, Reverse(own)))?;
        let is_changed = |path: &_| self.call(other).changes.iter().any(|change| change.path == *path);
        let paths = self.notes.iter().filter(|note| note.call == own).flat_map(|note| note.paths.clone());
        let paths = Vec::from_iter(paths.filter(is_changed));
        self.note(other).paths.extend(paths);
        self.follow(Some(other), Lead::Changes);
        self.note(own).leads.push((Lead::Changes, false));
        self.follow_common_supporter([own, other]);

        // Make room by leaving out the least relevant of the calls that a trail has only passed through.
        while self.notes.len() > MAX_CALLS
            && let Some(at) = self
                .notes
                .iter()
                .rposition(|note| note.leads.is_empty() && !self.follows_fault(self.call(note.call)))
        {
            self.notes.remove(at);
        }
        Some(())
    }

    /// Any two quorums share a node. Notes the calls in which such a node supports each of the calls at `sides`.
    fn follow_common_supporter(&mut self, sides: [usize; 2]) -> Option<()> {
        let both = |node: &ActorId| Some([self.support(sides[0], *node)?, self.support(sides[1], *node)?]);
        let mut receipts = self.calls.states.keys().find_map(both)?.map(|index| self.call(index));
        receipts.sort_unstable_by_key(|receipt| receipt.cause);
        for receipt in receipts {
            self.follow(receipt.cause, Lead::Response(receipt.message()?.id));
        }

        let [first, second] = receipts;
        let kind = self.printer().show(field(&second.message()?.body, "type")?);
        let remark =
            format!("{} has now sent {kind} to both {} and {}", second.sender()?, first.node, second.node);
        self.note(second.cause?).remark = Some(remark);
        Some(())
    }

    /// The call that counts a message from `supporter` towards the decision in the call at `decision`. That message is of the same type as
    /// the deciding one, and follows the timer that began the count.
    fn support(&self, decision: usize, supporter: ActorId) -> Option<usize> {
        let own = self.call(decision);
        let kind = field(&own.message()?.body, "type")?;
        let index = self.calls.last_before(decision + 1, &|call| {
            call.node == own.node
                && call.sender() == Some(supporter)
                && call.changes_same_field_as(own)
                && call.message().is_some_and(|message| field(&message.body, "type") == Some(kind))
        })?;

        let restarts_count = |call: &Call| {
            call.node == own.node && call.message().is_none() && call.changes_same_field_as(self.call(index))
        };
        (supporter.is_node() && self.calls.last_before(decision, &restarts_count) < Some(index))
            .then_some(index)
    }
}
