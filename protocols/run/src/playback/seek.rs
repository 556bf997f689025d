//! Moving through a run: incremental seeking, playing, single-stepping and jumping to significant events.

use super::{Playback, ShownMomentCache};
use sim::ids::EventId;
use sim::lab::{Simulation, StopReason};
use sim::time::{RunPosition, Time};
use sim::trace::{EventKind, HistoryStep, TraceRecorder};

/// The progress reported by [`Playback::advance_seek_and_checks`].
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum PlaybackProgress {
    /// All requested work has finished.
    Done,
    /// Seeking or checking is unfinished, so [`Playback::advance_seek_and_checks`] must be called again.
    Working {
        /// The fraction completed, from 0 to 1.
        share: f32,
    },
}

/// The kind of significant event at which [`Playback::seek_next_significant_event`] stopped.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SignificantEventKind {
    /// An actor reported something that the lab marks as significant, such as becoming leader. Holds the record's index in
    /// [`sim::Trace::facts`].
    Fact(u32),
    /// A command ran. Holds its index in [`sim::TimelineData::marks`].
    Command(u32),
    /// An operation got a response or was abandoned. Holds its index in [`sim::Trace::history`].
    Answer(u32),
    /// An invariant was violated. Holds its index in [`sim::Trace::violations`].
    Violation(u32),
}

/// The maximum number of events simulated in one search for the next significant event.
const MAX_EVENTS_TO_SEARCH_AHEAD: u64 = 1_000_000;
/// The budget of search steps that [`Playback::run_until`] gives the consistency checkers after each simulated event.
const CHECKER_STEP_BUDGET_PER_EVENT: u64 = 100_000;

impl Playback {
    // --- incremental seeking ---

    /// Starts seeking to `to`. [`Playback::advance_seek_and_checks`] does the seeking, and the state shown changes only on arrival.
    pub fn seek(&mut self, to: RunPosition) {
        self.seek_target = Some(self.clamp_to_end(to));
        self.seeking_simulation = None;
    }

    /// The target of the seek in progress, if any.
    pub fn seek_target(&self) -> Option<RunPosition> {
        self.seek_target
    }

    /// Continues the seek in progress, if any, for about `max_events` events at most. Whatever is left of that budget goes to
    /// checking the history and finding a counterexample. Call it until it returns [`PlaybackProgress::Done`].
    pub fn advance_seek_and_checks(&mut self, max_events: u64) -> PlaybackProgress {
        let mut budget = max_events;
        if self.latest_simulated_moment < self.resimulation_target && self.stop_reason.is_none() {
            let to = self.clamp_to_end(self.resimulation_target);
            self.fork_displayed_simulation();
            if !self.simulate_within_event_budget(to, &mut budget) {
                return self.progress_towards(to);
            }
        }
        self.resimulation_target = RunPosition::START;
        if let Some(to) = self.seek_target
            && !self.seek_within_event_budget(to, &mut budget, true)
        {
            return self.progress_towards(to);
        }
        self.checker.feed_new_history_steps(&self.trace);
        if self.checker.poll_for_new_result(budget.max(1)) {
            self.shown_moment_cache.verdict.take();
            self.shown_moment_cache.guarantee_statuses.take();
            self.shown_moment_cache.counterexample.take();
            self.shown_moment_cache.whiteboard.take();
            self.shown_moment_cache.harm.take();
        }
        if self.checker.is_finished() {
            PlaybackProgress::Done
        } else {
            PlaybackProgress::Working { share: 1.0 }
        }
    }

    fn progress_towards(&self, to: RunPosition) -> PlaybackProgress {
        let (done, all) = match &self.seeking_simulation {
            Some(replaying) => (replaying.events().0, self.event_count_until(to)),
            None => (self.latest_simulation.moment().at.0, to.at.0),
        };
        let share = if all == 0 { 0.0 } else { (done as f64 / all as f64).min(1.0) as f32 };
        PlaybackProgress::Working { share }
    }

    /// The number of recorded events at or before the time of `to`.
    fn event_count_until(&self, to: RunPosition) -> u64 {
        self.trace.events.partition_point(|event| event.at <= to.at) as u64
    }

    fn clamp_to_end(&self, to: RunPosition) -> RunPosition {
        to.min(RunPosition::end_of(self.run.end))
    }

    // --- blocking seeks ---

    /// Moves to `to` immediately, however long the simulation takes.
    pub fn jump_to(&mut self, to: RunPosition) {
        let to = self.clamp_to_end(to);
        self.seeking_simulation = None;
        let mut unlimited = u64::MAX;
        self.seek_within_event_budget(to, &mut unlimited, false);
        self.checker.feed_new_history_steps(&self.trace);
    }

    /// Moves to the moment after all events at `time`.
    pub fn advance_to(&mut self, time: Time) {
        self.jump_to(RunPosition::end_of(time));
    }

    /// Brings the displayed state up to date after an edit, by finishing the pending seek at once. Does nothing if the displayed
    /// state already reflects the edit.
    pub(super) fn finish_seek_after_edit(&mut self) {
        if self.shown_state_predates_edit {
            self.jump_to(self.seek_target.unwrap_or(self.shown_moment));
        }
    }

    /// Moves towards `to`, simulating at most `budget` events and subtracting those used. Returns true if the seek finished. Set
    /// `keep_shown_state` if the state on display must stay valid when the budget runs out first.
    fn seek_within_event_budget(
        &mut self,
        to: RunPosition,
        budget: &mut u64,
        keep_shown_state: bool,
    ) -> bool {
        self.seek_target = Some(to);
        if to >= self.latest_simulated_moment && self.seeking_simulation.is_none() {
            if keep_shown_state {
                self.fork_displayed_simulation();
            }
            if !self.simulate_within_event_budget(to, budget) {
                return false;
            }
            self.forked_shown_simulation = None;
            self.finish_seek(self.latest_simulated_moment);
            return true;
        }
        let mut replaying = match self.seeking_simulation.take() {
            Some(replaying) => replaying,
            None => self.nearest_state_to_replay_from(to, keep_shown_state),
        };
        let before = replaying.events().0;
        let stop = replaying.advance(to, *budget, &mut TraceRecorder::discarding());
        if stop == StopReason::EventLimitReached {
            *budget = 0;
            self.seeking_simulation = Some(replaying);
            return false;
        }
        *budget = budget.saturating_sub(replaying.events().0 - before);
        self.forked_shown_simulation = Some(replaying);
        self.finish_seek(to);
        true
    }

    /// Returns the simulation state from which `to` is quickest to reach by replaying. This is the displayed state if it reflects
    /// all edits and lies between `to` and the last snapshot (keyframe) at or before `to`, and otherwise a copy of that snapshot.
    /// The displayed state is copied if `keep_shown_state` is true, and moved out otherwise.
    fn nearest_state_to_replay_from(
        &mut self,
        to: RunPosition,
        keep_shown_state: bool,
    ) -> Box<dyn Simulation> {
        let (events, frame) = self.keyframes.latest_at_or_before(to);
        if !self.shown_state_predates_edit
            && self.shown_moment <= to
            && self
                .forked_shown_simulation
                .as_ref()
                .is_some_and(|shown_state| shown_state.events().0 >= events)
        {
            let shown_state = if keep_shown_state {
                self.forked_shown_simulation.as_ref().map(|shown_state| shown_state.fork())
            } else {
                self.forked_shown_simulation.take()
            };
            if let Some(mut shown_state) = shown_state {
                shown_state.set_commands(self.enabled_commands.clone());
                return shown_state;
            }
        }
        let mut start = frame.fork();
        start.set_commands(self.enabled_commands.clone());
        start
    }

    /// If the user is looking at the latest simulated state, gives the display its own copy, so that the simulation can advance
    /// without changing what is shown.
    fn fork_displayed_simulation(&mut self) {
        if self.forked_shown_simulation.is_none() {
            self.forked_shown_simulation = Some(self.latest_simulation.fork());
        }
    }

    fn finish_seek(&mut self, at: RunPosition) {
        self.shown_moment = at;
        self.shown_state_predates_edit = false;
        self.seek_target = None;
        self.shown_moment_cache = ShownMomentCache::default();
        self.warn_if_replay_diverged();
    }

    /// Simulates towards `to`, recording the trace, saving keyframes and subtracting the events from `budget`. Returns true if
    /// the simulation reached `to` or cannot continue, and false if the budget ran out first.
    pub(super) fn simulate_within_event_budget(&mut self, to: RunPosition, budget: &mut u64) -> bool {
        while to > self.latest_simulated_moment || self.latest_simulation.events().0 == 0 {
            if self.stop_reason.is_some() {
                return true;
            }
            let events = self.latest_simulation.events().0;
            let left = self.max_events.saturating_sub(events);
            if left == 0 {
                self.stop_reason = Some(
                    format!("stopped after {events} events, because the trace reached its memory limit")
                        .into(),
                );
                return true;
            }
            if *budget == 0 {
                return false;
            }
            let slice = self.keyframes.events_until_next_keyframe(events).min(left).min(*budget);
            let done = self.simulate_event_batch(to, slice);
            // If the slice ran out, charge all of it: slow handlers count as several events.
            let used = if done { self.latest_simulation.events().0 - events } else { slice };
            *budget = budget.saturating_sub(used);
            if done {
                return true;
            }
        }
        true
    }

    /// Simulates at most `events` events towards `to`, recording the trace, and saves a keyframe if one is due. Returns true if
    /// the simulation reached `to` or cannot continue.
    pub(super) fn simulate_event_batch(&mut self, to: RunPosition, events: u64) -> bool {
        let stop = self.latest_simulation.advance(to, events, &mut TraceRecorder::for_trace(&mut self.trace));
        self.keyframes.count_extra_cost(self.latest_simulation.as_ref());
        let done = match stop {
            // Time stands still after the last move.
            StopReason::NoMoreEvents if self.latest_simulation.is_taking_moves() => {
                self.latest_simulated_moment = self.position_after_events(self.latest_simulation.events().0);
                true
            }
            StopReason::ReachedTargetTime | StopReason::NoMoreEvents => {
                self.latest_simulated_moment = to;
                true
            }
            StopReason::EventLimitReached => {
                self.finish_commands_at_current_instant();
                false
            }
            StopReason::Stuck(reason) => {
                self.stop_reason = Some(reason);
                self.latest_simulated_moment = self.position_after_events(self.latest_simulation.events().0);
                true
            }
        };
        self.keyframes.save_if_due(self.latest_simulation.as_ref(), self.latest_simulated_moment);
        self.trace.timeline.end = self.latest_simulation.moment().at;
        done
    }

    /// Runs any commands that are still due at the position where the event limit stopped `latest_simulation`. Afterwards,
    /// everything scheduled at that position has happened.
    fn finish_commands_at_current_instant(&mut self) {
        let bound = self.position_after_events(self.latest_simulation.events().0);
        self.latest_simulation.advance(bound, u64::MAX, &mut TraceRecorder::for_trace(&mut self.trace));
        self.latest_simulated_moment = self.latest_simulated_moment.max(bound);
    }

    // --- moments of events ---

    /// Returns the earliest position in the run at which the first `event_count` events have happened.
    pub(crate) fn position_after_events(&self, event_count: u64) -> RunPosition {
        position_after_events(
            &self.trace,
            &self.enabled_commands,
            self.latest_simulation.chaos(),
            event_count,
        )
    }

    /// The moment just after `event`, or `None` if the event has not been computed.
    pub fn position_after_event(&self, event: EventId) -> Option<RunPosition> {
        ((event.0 as usize) < self.trace.events.len()).then(|| self.position_after_events(event.0 + 1))
    }

    /// The last moment before `event`.
    pub fn position_before_event(&self, event: EventId) -> RunPosition {
        let Some(own) = self.position_after_event(event) else { return self.latest_simulated_moment };
        // A command and the events that it triggers happen atomically, so go back to before all of them.
        let earlier =
            (0..=event.0).rev().map(|events| self.position_after_events(events)).find(|moment| *moment < own);
        match (earlier, own.at.0.checked_sub(1)) {
            (Some(earlier), _) if earlier.at == own.at => earlier,
            (_, Some(before)) => RunPosition::end_of(Time(before)),
            (_, None) => RunPosition::START,
        }
    }

    // --- stepping ---

    /// The time of the first event after the moment shown, if there is one before the run ends.
    pub fn next_event_time(&mut self) -> Option<Time> {
        self.finish_seek_after_edit();
        let end = self.run.end;
        self.shown_simulation_mut().next().map(|next| next.at).filter(|at| *at <= end)
    }

    /// Moves to just after the next event. Returns false if there is none.
    pub fn try_step_one_event(&mut self) -> bool {
        let stepped = self.step_without_checkers();
        self.checker.feed_new_history_steps(&self.trace);
        stepped
    }

    fn step_without_checkers(&mut self) -> bool {
        self.finish_seek_after_edit();
        let events = self.shown_event_count().0;
        if events < self.latest_simulation.events().0 {
            let to = self.position_after_events(events + 1);
            self.seeking_simulation = None;
            let mut unlimited = u64::MAX;
            self.seek_within_event_budget(to, &mut unlimited, false);
            return true;
        }
        if self.stop_reason.is_some() || events >= self.max_events {
            return false;
        }
        match self.latest_simulation.next() {
            Some(next) if next.at <= self.run.end => {}
            _ => return false,
        }
        self.simulate_event_batch(RunPosition::end_of(self.run.end), 1);
        let stepped = self.latest_simulation.events().0 > events;
        self.forked_shown_simulation = None;
        self.seeking_simulation = None;
        self.finish_seek(self.latest_simulated_moment);
        stepped
    }

    /// Moves back one event. From a time between two events, moves to just after the earlier one. Returns false if
    /// there is nothing to go back to.
    pub fn step_back(&mut self) -> bool {
        self.finish_seek_after_edit();
        let events = self.shown_event_count().0;
        let last = self.position_after_events(events);
        if last.at < self.shown_moment.at {
            self.jump_to(last);
            return true;
        }
        // A command and the events that it triggers happen atomically, so keep going until the state changes.
        for before in (0..events).rev() {
            let to = self.position_after_events(before);
            if to < self.shown_moment {
                self.jump_to(to);
            }
            if self.shown_event_count().0 < events {
                return true;
            }
        }
        false
    }

    /// Returns the first significant event at or after `from`, and its kind.
    fn first_significant_event(&self, from: EventId) -> Option<(EventId, SignificantEventKind)> {
        let trace = &self.trace;
        let fact = trace.facts.next_significant_fact_index(trace.facts.first_fact_index_from_event(from));
        let fact =
            fact.and_then(|at| Some((trace.facts.get(at)?.event, SignificantEventKind::Fact(at as u32))));
        let marks = trace.timeline.marks.partition_point(|mark| mark.event < from);
        let mark = trace
            .timeline
            .marks
            .get(marks)
            .map(|mark| (mark.event, SignificantEventKind::Command(marks as u32)));
        let steps = trace.history.partition_point(|(event, _)| *event < from);
        let answer =
            trace.history[steps..].iter().position(|(_, step)| matches!(step, HistoryStep::Completed(_)));
        let answer =
            answer.map(|at| (trace.history[steps + at].0, SignificantEventKind::Answer((steps + at) as u32)));
        let broken = trace.violations.partition_point(|violation| violation.event < from);
        let violation = trace
            .violations
            .get(broken)
            .map(|violation| (violation.event, SignificantEventKind::Violation(broken as u32)));
        [violation, fact, mark, answer].into_iter().flatten().min_by_key(|(event, _)| *event)
    }

    /// Returns the last significant event before `before`.
    fn last_significant_event(&self, before: EventId) -> Option<EventId> {
        let trace = &self.trace;
        let fact =
            trace.facts.previous_significant_fact_index(trace.facts.first_fact_index_from_event(before));
        let fact = fact.and_then(|at| trace.facts.get(at)).map(|fact| fact.event);
        let marks = &trace.timeline.marks[..trace.timeline.marks.partition_point(|mark| mark.event < before)];
        let history = &trace.history[..trace.history.partition_point(|(event, _)| *event < before)];
        let answer = history.iter().rev().find(|(_, step)| matches!(step, HistoryStep::Completed(_)));
        let violations = &trace.violations[..trace.violations.partition_point(|v| v.event < before)];
        [
            fact,
            marks.last().map(|m| m.event),
            answer.map(|(event, _)| *event),
            violations.last().map(|v| v.event),
        ]
        .into_iter()
        .flatten()
        .max()
    }

    /// Moves to just after the next significant event and returns its kind, or `None` if none was found. An event is significant
    /// if it runs a command, completes an operation, violates an invariant or reports something that the lab marks as
    /// significant, such as a new leader.
    pub fn seek_next_significant_event(&mut self) -> Option<SignificantEventKind> {
        self.finish_seek_after_edit();
        let from = self.shown_event_count();
        if let Some((event, what)) = self.first_significant_event(from) {
            self.jump_to(self.position_after_events(event.0 + 1));
            return Some(what);
        }
        self.jump_to(self.latest_simulated_moment);
        let mut from = self.shown_event_count();
        for _ in 0..MAX_EVENTS_TO_SEARCH_AHEAD {
            if !self.step_without_checkers() {
                break;
            }
            if let Some((_, what)) = self.first_significant_event(from) {
                self.checker.feed_new_history_steps(&self.trace);
                return Some(what);
            }
            from = self.shown_event_count();
        }
        self.checker.feed_new_history_steps(&self.trace);
        None
    }

    /// Moves to just after the next significant event, as [`Playback::seek_next_significant_event`] does. Returns true if there
    /// was one.
    pub fn try_seek_next_significant_event(&mut self) -> bool {
        self.seek_next_significant_event().is_some()
    }

    /// Moves back to just after the previous significant event. Returns false if there is none.
    pub fn try_seek_previous_significant_event(&mut self) -> bool {
        self.finish_seek_after_edit();
        let mut before = self.shown_event_count();
        while let Some(event) = self.last_significant_event(before) {
            let to = self.position_after_events(event.0 + 1);
            if to < self.shown_moment {
                self.jump_to(to);
                return true;
            }
            before = event;
        }
        false
    }

    /// Steps event by event until `condition` holds, and returns whether it does. Also stops at `limit`, at the end of
    /// the run, or after `max_events` events, in which case it can be called again.
    pub fn run_until(&mut self, condition: &dyn Fn(&Playback) -> bool, limit: Time, max_events: u64) -> bool {
        for _ in 0..max_events {
            // The condition may depend on a verdict that the checkers are still searching for.
            if self.checker.has_pending_work() {
                self.advance_seek_and_checks(CHECKER_STEP_BUDGET_PER_EVENT);
            }
            if condition(self) {
                return true;
            }
            match self.next_event_time() {
                Some(at) if at <= limit => {}
                _ => {
                    self.jump_to(RunPosition::end_of(limit).max(self.shown_moment));
                    return condition(self);
                }
            }
            if !self.try_step_one_event() {
                return condition(self);
            }
        }
        condition(self)
    }
}

/// Returns the earliest position in the run at which the first `event_count` events have happened.
///
/// This is normally the last event's time, with the number of events other than commands at that time. A command can be
/// scheduled after more events than occur at its time, such as after the fifth when there are only three. If such a command
/// has run, the result is its scheduled position.
pub(crate) fn position_after_events(
    trace: &sim::Trace,
    scripted: &[sim::TimedCommand],
    chaos: &[sim::TimedCommand],
    event_count: u64,
) -> RunPosition {
    let records = &trace.events;
    let count = (event_count as usize).min(records.len());
    let Some(last) = records.range(..count).next_back() else { return RunPosition::START };
    let instant = records.range(..count).rev().take_while(|record| record.at == last.at);
    let after = instant.filter(|record| !matches!(record.kind, EventKind::Command(_))).count();
    let raw = RunPosition { at: last.at, after: after as u32 };
    let marks = &trace.timeline.marks;
    let ran = marks.partition_point(|mark| mark.event.0 < count as u64);
    if ran == 0 || marks[ran - 1].at != last.at {
        return raw;
    }
    let by_chaos = marks[..ran].iter().filter(|mark| mark.by_chaos).count();
    let at = |commands: &[sim::TimedCommand], ran: usize| {
        ran.checked_sub(1)
            .and_then(|last| commands.get(last))
            .map_or(RunPosition::START, |command| command.at)
    };
    let hand = at(scripted, ran - by_chaos);
    raw.max(hand).max(at(chaos, by_chaos))
}
