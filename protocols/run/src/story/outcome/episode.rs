//! Divides a run's faults into episodes, each of which has an outcome of its own.

use super::Observed;
use super::requests::{Baseline, RequestStatus, ended, sent_by};
use crate::story::faults::is_repair;
use sim::command::Command;
use sim::ids::EventId;
use sim::time::{Span, Time};
use sim::trace::Trace;
use sim::trace::timeline_data::ExecutedCommand;

/// A fault begins a new episode if nothing has been injected or repaired, and no client has been held up, for this long.
const QUIET: Span = Span::secs(2);
/// How many requests before a fault are searched for one that was held up.
const MAX_RECENT_REQUESTS: usize = 1_000;

/// Faults that overlap in their effects.
pub(super) struct Episode<'a> {
    /// There is at least one. A fault that had nothing to act on counts too.
    pub faults: Vec<&'a ExecutedCommand>,
    /// The commands that repaired them.
    pub repairs: Vec<&'a ExecutedCommand>,
    pub earlier_faults: usize,
    /// When no fault was active any longer, if that has happened.
    pub healed: Option<(EventId, Time)>,
    /// The present, or the last moment before the next episode.
    pub as_of: Time,
    /// The first event after that.
    pub end_event: EventId,
}

/// Whether `mark` records a fault. Random faults include some of the lab's own commands.
pub fn is_fault(mark: &ExecutedCommand) -> bool {
    let is_lab_fault = |command: &Command| mark.by_chaos && matches!(command, Command::LabCommand { .. });
    mark.command.as_ref().is_some_and(|command| command.is_fault() || is_lab_fault(command))
}

fn is_effective_repair(mark: &ExecutedCommand) -> bool {
    let restores = |command: &Command| {
        matches!(
            command,
            Command::Link { .. } | Command::Disk { .. } | Command::Slow { .. } | Command::Byzantine { .. }
        )
    };
    !mark.nothing_to_do
        && !is_fault(mark)
        && mark.command.as_ref().is_some_and(|command| is_repair(command) || restores(command))
}

/// The first fault among the first `event_count` events.
pub fn first_fault(trace: &Trace, event_count: EventId) -> Option<&ExecutedCommand> {
    trace.timeline.marks.iter().take_while(|mark| mark.event < event_count).find(|mark| is_fault(mark))
}

/// The episodes so far, in order.
pub(super) fn split<'a>(observed: &Observed<'a>, baseline: &Baseline) -> Vec<Episode<'a>> {
    let timeline = &observed.trace.timeline;
    let mut episodes: Vec<Episode<'a>> = Vec::new();
    let mut last_change = Time::ZERO;

    for mark in timeline.marks.iter().take_while(|mark| mark.event < observed.event_count) {
        if is_effective_repair(mark) {
            episodes.last_mut().into_iter().for_each(|episode| episode.repairs.push(mark));
            last_change = mark.at;
        }
        if !is_fault(mark) {
            continue;
        }

        let expiries = &timeline.whole[..timeline.whole.partition_point(|(event, _)| *event < mark.event)];
        let quiet_since = expiries.last().map_or(last_change, |(_, at)| last_change.max(*at));
        let is_new = mark.at.since(quiet_since) >= QUIET && !was_held_up(observed.trace, baseline, mark.at);
        last_change = mark.at;
        if let Some(current) = episodes.last_mut().filter(|_| !is_new) {
            current.faults.push(mark);
            continue;
        }

        let earlier_faults = episodes.last_mut().map_or(0, |previous| {
            previous.as_of = Time(mark.at.0 - 1);
            previous.end_event = mark.event;
            previous.earlier_faults + previous.faults.len()
        });
        episodes.push(Episode {
            faults: vec![mark],
            repairs: Vec::new(),
            earlier_faults,
            healed: None,
            as_of: observed.now,
            end_event: observed.event_count,
        });
    }

    for episode in &mut episodes {
        episode.healed = episode.find_healing(observed.trace);
    }
    episodes
}

/// Whether a request was overdue or failed to get a result shortly before `now`.
fn was_held_up(trace: &Trace, baseline: &Baseline, now: Time) -> bool {
    sent_by(trace, now).iter().rev().take(MAX_RECENT_REQUESTS).any(|request| {
        ended(request, now).is_none_or(|end| now.since(end) < QUIET)
            && baseline.status(request, now) >= RequestStatus::Slow
    })
}

impl Episode<'_> {
    pub fn start(&self) -> Time {
        self.faults[0].at
    }

    pub fn has_effect(&self) -> bool {
        self.faults.iter().any(|fault| !fault.nothing_to_do)
    }

    fn find_healing(&self, trace: &Trace) -> Option<(EventId, Time)> {
        let last_fault = self.faults.iter().rfind(|fault| !fault.nothing_to_do)?.event;
        let heals_all =
            |mark: &&&ExecutedCommand| matches!(&mark.command, Some(Command::Heal(only)) if only.is_empty());
        let heals = self.repairs.iter().filter(heals_all).map(|mark| (mark.event, mark.at));

        let all = trace.timeline.whole.iter().copied().chain(heals);
        all.filter(|(event, _)| (last_fault..self.end_event).contains(event)).min()
    }
}
