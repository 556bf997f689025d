//! Checks each client's session: its polls must continue where the previous ones ended, and its sends must get
//! increasing offsets.

use std::collections::BTreeMap;

use super::{KafkaChecker, KafkaSessionAction, MessageObservation, SendOrPollOperation};
use crate::history::Outcome;
use crate::names::Guarantee as G;

impl KafkaChecker<'_> {
    /// Reports the anomalies within one operation: a poll of its own uncommitted message, polls that skip messages or go
    /// backwards, and sends whose offsets do not increase.
    pub(super) fn check_order_within_operation(&mut self, step: &SendOrPollOperation) {
        let SendOrPollOperation { op_index, sends, polls, rebalanced_logs, .. } = step;
        let log = |judge: &Self, occurrence: &MessageObservation| {
            judge.messages[occurrence.message_index].log_index
        };
        for polled in polls {
            let own = self.messages[polled.message_index].attempted_send_ops == [*op_index];
            if own {
                self.report_anomaly(G::NoPrecommittedRead, &[*op_index], |judge| {
                    let (client, what) = (judge.client_name(*op_index), judge.describe_message(*polled));
                    format!("{client} polled {what} in the same transaction that sent it, before that transaction committed.")
                });
            }
        }
        for (all, polls) in [(polls, true), (sends, false)] {
            let mut last: BTreeMap<usize, MessageObservation> = BTreeMap::new();
            for occurrence in all {
                let log = log(self, occurrence);
                let before =
                    last.insert(log, *occurrence).filter(|_| !(polls && rebalanced_logs.contains(&log)));
                if let Some(before) = before {
                    let (skip, back) = if polls {
                        (Some(G::NoInternalPollSkip), G::NoInternalNonmonotonicPoll)
                    } else {
                        (None, G::NoInternalNonmonotonicSend)
                    };
                    self.check_successive_offsets(skip, back, (*op_index, before), (*op_index, *occurrence));
                }
            }
        }
    }

    /// Checks that two messages that a client sent or polled in succession from one log are in order. Each comes with the history
    /// index of its operation.
    ///
    /// `monotonic_guarantee` is reported as violated unless `to` has a higher offset than `from`. `skip_guarantee`, when present,
    /// is reported if a known message lies between them.
    fn check_successive_offsets(
        &mut self,
        skip_guarantee: Option<G>,
        monotonic_guarantee: G,
        (earlier, from): (u32, MessageObservation),
        (later, to): (u32, MessageObservation),
    ) {
        let Some(distance) = self.distance_in_known_messages(from, to) else { return };
        let sent_or_polled =
            if matches!(monotonic_guarantee, G::NoNonmonotonicSend | G::NoInternalNonmonotonicSend) {
                "sent"
            } else {
                "polled"
            };
        if distance == 1 {
            return;
        }
        let mut op_indexes = vec![earlier, later];
        op_indexes.extend([from, to].into_iter().filter_map(|it| self.witness_of_missing_offset(it)));
        let told = move |judge: &Self| {
            let (client, first_message, second_message) =
                (judge.client_name(later), judge.describe_message(from), judge.describe_message(to));
            format!("{client} {sent_or_polled} {first_message} and then {second_message}")
        };
        if distance < 1 {
            self.report_anomaly(monotonic_guarantee, &op_indexes, |judge| {
                let how = if distance == 0 { "at the same offset" } else { "at an earlier offset" };
                format!("{}, {how}.", told(judge))
            });
        } else if let Some(skip_guarantee) = skip_guarantee {
            let log = self.messages[from.message_index].log_index;
            let after = self.known_offset(from).unwrap_or_default() + 1;
            let Some(skipped) = self.first_message_from(log, after) else { return };
            op_indexes.extend(self.offset_witness(skipped));
            self.report_anomaly(skip_guarantee, &op_indexes, |judge| {
                let value = &judge.messages[skipped.message_index].value;
                let offset = skipped.offset.unwrap_or_default();
                format!("{}, skipping message {value} at offset {offset}.", told(judge))
            });
        }
    }

    /// The first known message of `log` at or after `offset`.
    fn first_message_from(&self, log: usize, offset: i64) -> Option<MessageObservation> {
        let (offset, messages) = self.messages_by_log_and_offset[log].range(offset..).next()?;
        Some(MessageObservation { message_index: messages[0], offset: Some(*offset) })
    }

    /// Reports polls that skip messages or go backwards, and sends whose offsets do not increase, from one of a client's
    /// operations to the next. `actions` is that client's session and holds indexes into `steps`.
    pub(super) fn check_client_session_order(
        &mut self,
        steps: &[SendOrPollOperation],
        actions: &[KafkaSessionAction],
    ) {
        // For each log, the last message and the operation that handled it.
        let mut polled: BTreeMap<usize, (u32, MessageObservation)> = BTreeMap::new();
        let mut sent: BTreeMap<usize, (u32, MessageObservation)> = BTreeMap::new();
        for action in actions {
            let step = match action {
                KafkaSessionAction::SendOrPollAtIndex(step) => &steps[*step],
                KafkaSessionAction::AssignLogs(logs) => {
                    polled.retain(|log, _| logs.contains(log));
                    sent.retain(|log, _| logs.contains(log));
                    continue;
                }
            };
            let outcome = self.history.operations()[step.op_index as usize].outcome;
            // A poll that names its starting offset does not depend on the consumer's position.
            for (log, offset) in &step.requested_start_offsets {
                polled.remove(log);
                let first = step
                    .polls
                    .iter()
                    .find(|occurrence| self.messages[occurrence.message_index].log_index == *log);
                if let (Some(first), Some(expected)) =
                    (first.copied(), self.first_message_from(*log, *offset))
                {
                    self.check_poll_start_offset(step.op_index, *offset, expected, first);
                }
            }
            for (all, last, skip, back) in [
                (&step.polls, &mut polled, Some(G::NoPollSkip), G::NoNonmonotonicPoll),
                (&step.sends, &mut sent, None, G::NoNonmonotonicSend),
            ] {
                let mut ends: BTreeMap<usize, (u32, MessageObservation)> = BTreeMap::new();
                for occurrence in all {
                    let log = self.messages[occurrence.message_index].log_index;
                    let is_first = ends.insert(log, (step.op_index, *occurrence)).is_none();
                    if let Some(before) = last.get(&log).filter(|_| is_first) {
                        self.check_successive_offsets(skip, back, *before, (step.op_index, *occurrence));
                    }
                }
                // After a poll that may not have taken effect, the consumer resumes from its previous position.
                if outcome == Outcome::Ok || skip.is_none() && outcome != Outcome::Failed {
                    last.extend(ends);
                }
            }
        }
    }

    /// Checks that a poll from `requested_offset` starts with `expected`, the first known message at or after that offset.
    /// `first` is the message that the poll returned first.
    fn check_poll_start_offset(
        &mut self,
        op_index: u32,
        requested_offset: i64,
        expected: MessageObservation,
        first: MessageObservation,
    ) {
        let Some(distance) =
            self.distance_in_known_messages(expected, first).filter(|distance| *distance != 0)
        else {
            return;
        };
        let broken = if distance < 0 { G::NoNonmonotonicPoll } else { G::NoPollSkip };
        let mut op_indexes = vec![op_index];
        op_indexes
            .extend(self.offset_witness(expected).into_iter().chain(self.witness_of_missing_offset(first)));
        self.report_anomaly(broken, &op_indexes, |judge| {
            let (client, first, expected) =
                (judge.client_name(op_index), judge.describe_message(first), judge.describe_message(expected));
            format!(
                "{client} polled from offset {requested_offset}, but the first result was {first} instead of {expected}."
            )
        });
    }
}
