//! A check has up to two passes. The first makes the moves of the ordinary board, so its failing runs are short and easy to read.
//! If a timed run can have orders that those moves cannot express, the second makes the moves of [`Granularity::All`].
//!
//! The second runs only if a node has sent itself a message, a sync was pending at the start, or a crashed node could miss a
//! message on a FIFO link. Its answer replaces the first only if it has a shorter failure, a new outcome or a worse outlook.

use super::{Answer, Check, Counts, Goal, Options, Outlook, Refusal, Scope, history};
use crate::Playback;
use crate::moves::{Board, Granularity, ModeCommand};
use crate::verdict::guarantee_status::GuaranteeStatus;
use sim::ids::MessageId;
use sim::lab::every_order::{Search, Task};
use sim::time::Time;
use sim::trace::Trace;
use sim::trace::timeline_data::{OperationOutcome, OperationRecord};

/// A search, and the run in move mode at the position from which it starts.
pub(super) struct Pass {
    pub start: Playback,
    pub search: Box<dyn Search>,
}

pub(super) enum SecondPass {
    /// The first pass is running, and the second would start here.
    Possible(Box<Playback>),
    Running(Box<Pass>),
    /// [`Check::pass`] leaves nothing out.
    Unneeded,
    /// It explored this many states, and found nothing new.
    Agreed(u64),
    /// With its counts, if the first pass had found no failure in any of its own orders.
    Unfinished(Option<Counts>),
}

impl Pass {
    pub fn new(
        start: Playback,
        scope: &Scope,
        options: Options,
        guarantees: &[&'static str],
    ) -> Result<Self, Refusal> {
        let has_failed =
            |status: &GuaranteeStatus| status.holds == Some(false) && guarantees.contains(&status.guarantee);
        if start.guarantee_statuses().iter().any(has_failed) {
            return Err(Refusal::new(
                "This run has already violated a guarantee. Rewind to a moment before that.",
            ));
        }

        let lab = start.lab();
        let past = history_so_far(&start);
        let is_pending = |operation: &&OperationRecord| operation.outcome == OperationOutcome::Pending;
        let checked = lab
            .invariants()
            .iter()
            .map(|invariant| Some(invariant.name).filter(|id| guarantees.contains(id)));
        let task = Task {
            scope: scope.clone(),
            options,
            boot: boot_granularity(&start),
            invariants: checked.collect(),
            pending: past.timeline.operations.iter().filter(is_pending).cloned().collect(),
            history_checker: history::checker(lab, start.parameters().clone(), past, guarantees.to_vec()),
        };

        let search = start.simulation_after_move().and_then(|cluster| cluster.every_order(task));
        Ok(Self { search: search.ok_or_else(not_python)??, start })
    }

    /// Whether a pass from `finer_start` can have orders that this one lacks. Merely entering the mode may have finished a sync
    /// or delivered a node's message to itself.
    fn is_too_coarse(&self, finer_start: &Playback) -> bool {
        let pending = |board: &Board| {
            let syncs = board.actors.iter().filter(|card| card.sync.is_some());
            let to_self = board.messages().filter(|waiting| waiting.message.from == waiting.message.to);
            (syncs.count(), to_self.count())
        };
        self.search.granularity() < Granularity::All
            && (self.search.needs_finer_moves()
                || self.start.board().map(pending) != finer_start.board().map(pending))
    }

    fn failure_length(&self) -> Option<u32> {
        match self.search.answer()? {
            Answer::Fails(failure) => Some(failure.route.length()),
            _ => None,
        }
    }

    /// Whether this pass has found a shorter failure than `first`, another outcome, or a failure after a move that seemed safe.
    fn has_found_more_than(&self, first: &Self) -> bool {
        if self
            .failure_length()
            .is_some_and(|length| first.failure_length().is_none_or(|other| length < other))
        {
            return true;
        }
        if !(self.search.has_explored_everything() && first.search.has_explored_everything()) {
            return false;
        }

        let known = first.search.outcomes();
        let has_new_outcome = self.search.outcomes().iter().any(|outcome| {
            known.iter().all(|other| (other.ending, &other.results) != (outcome.ending, &outcome.results))
        });
        let has_new_danger = self.search.outlooks().iter().any(|(command, outlook)| {
            *outlook != Outlook::Safe && first.search.outlooks().contains(&(command.clone(), Outlook::Safe))
        });
        has_new_outcome || has_new_danger
    }
}

impl Check {
    pub(super) fn current_search(&mut self) -> &mut dyn Search {
        match &mut self.second_pass {
            SecondPass::Running(pass) => &mut *pass.search,
            _ => &mut *self.pass.search,
        }
    }

    /// Returns `None` while a pass is running. It starts the second pass when that is due.
    pub(super) fn answer_of_both_passes(&mut self) -> Option<Answer> {
        let first = self.pass.search.answer()?.clone();
        match std::mem::replace(&mut self.second_pass, SecondPass::Unfinished(None)) {
            SecondPass::Possible(start) if self.pass.is_too_coarse(&start) => {
                self.start_second_pass(*start, first)
            }
            SecondPass::Running(second) => self.compare_passes(second, first),
            _ => {
                self.second_pass = SecondPass::Unneeded;
                Some(first)
            }
        }
    }

    fn start_second_pass(&mut self, start: Playback, first: Answer) -> Option<Answer> {
        if matches!(first, Answer::Unfinished(_) | Answer::Refused(_)) {
            return Some(first);
        }

        let max_bytes = self.options.max_bytes.saturating_sub(self.pass.search.counts().bytes);
        match Pass::new(start, &self.scope, Options { max_bytes, ..self.options }, &self.guarantees) {
            Ok(second) => self.compare_passes(Box::new(second), first),
            Err(_) if matches!(first, Answer::Fails(_)) => Some(first),
            Err(refusal) => Some(Answer::Refused(refusal)),
        }
    }

    fn compare_passes(&mut self, mut second: Box<Pass>, first: Answer) -> Option<Answer> {
        // After a failure, only a shorter one is news.
        let length = self.pass.failure_length().filter(|_| self.options.goal == Goal::FirstFailure);
        if length.is_some_and(|length| second.search.counts().depth + 1 >= length) {
            second.search.stop();
        }
        let Some(answer) = second.search.answer().cloned() else {
            self.second_pass = SecondPass::Running(second);
            return None;
        };

        let counts = second.search.counts();
        if second.has_found_more_than(&self.pass) {
            self.pass = *second;
            self.second_pass = SecondPass::Unneeded;
            Some(answer)
        } else if second.search.has_explored_everything() && !matches!(answer, Answer::Refused(_)) {
            self.second_pass = SecondPass::Agreed(counts.states);
            Some(first)
        } else if matches!(first, Answer::Fails(_)) {
            Some(first)
        } else {
            self.second_pass = SecondPass::Unfinished(Some(counts));
            Some(answer)
        }
    }
}

pub(super) fn not_python() -> Refusal {
    Refusal::new(
        "Every order can be checked only for a program in Python that runs without errors at its top level.",
    )
}

/// If the run has waited for moves since it began, and none has been made, the coarsest granularity that it has had.
fn boot_granularity(start: &Playback) -> Option<Granularity> {
    let marks = start.timeline().marks.iter().filter(|mark| mark.event < start.shown_event_count());

    // A command that is issued just after the actors have started gets a later time than zero.
    let start_count = start.view().actors.len() as u64;
    marks.clone().next().filter(|entry| entry.at == Time::ZERO || entry.event.0 <= start_count)?;

    // Any other command gives `None`, which is the minimum.
    let granularities = marks.map(|mark| match ModeCommand::of(mark.command.as_ref()?)? {
        ModeCommand::On(granularity) => Some(granularity),
        ModeCommand::Off | ModeCommand::Sync(_) => None,
    });
    granularities.min().flatten()
}

/// A trace with only the clients' operations up to the moment shown.
fn history_so_far(playback: &Playback) -> Trace {
    let mut past = Trace { history: playback.trace().history.clone(), ..Trace::default() };
    past.timeline.operations.clone_from(&playback.timeline().operations);
    past.truncate(playback.shown_event_count(), MessageId(0), playback.shown_moment().at);
    past
}
