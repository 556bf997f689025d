//! Paces the run while a learner works on a goal by hand.
//!
//! A goal may take several commands, and idle time passes quickly, so a run that simply played on would be over before the
//! second command. Instead it follows the rhythm of the step's recorded solution: after the learner's nth command, time passes
//! as it does after the solution's nth command, and then the run pauses. The learner can still play and pause at any time.

use lessons::condition::ConditionEventWindow;
use lessons::format::file::StepAction;
use lessons::{Condition, LessonStep};
use run::Playback;
use sim::Time;

/// Decides when a lesson's run pauses to wait for the learner's next command. It pauses wherever the step's reference solution
/// (its `do:` line) gives a command.
#[derive(Clone, Debug, Default)]
pub(crate) struct LessonPauseScheduler {
    /// How many commands the learner has given in this step.
    learner_commands_in_step: usize,
    pending_pause: Option<ScheduledPlaybackPause>,
}

/// A pause that will stop a lesson's run so that the learner can give the next command. It is due once playback has reached
/// `earliest_pause_at` and `pause_condition`, if set, holds.
#[derive(Clone, Debug)]
struct ScheduledPlaybackPause {
    earliest_pause_at: Time,
    pause_condition: Option<(Condition, ConditionEventWindow)>,
}

impl LessonPauseScheduler {
    /// Schedules the next pause after the learner has given a command in `step`. The pause comes where the step's reference
    /// solution gives its next command, so that the learner can give it at the same point. Returns true if the run should play
    /// now, and false if that pause is already due.
    pub fn schedule_pause_after_command(&mut self, step: &LessonStep, playback: &Playback) -> bool {
        self.learner_commands_in_step += 1;
        self.pending_pause = None;
        let is_command = |action: &StepAction| {
            matches!(action, StepAction::Command { .. } | StepAction::Drag { .. } | StepAction::Orders(_))
        };
        // The waits before the first command, between each two, and after the last.
        let gaps: Vec<&[StepAction]> = step.solution.split(is_command).collect();
        if !step.button.is_empty() || self.learner_commands_in_step + 1 >= gaps.len() {
            return true;
        }
        let mut pause =
            ScheduledPlaybackPause { earliest_pause_at: playback.shown_moment().at, pause_condition: None };
        for action in gaps[self.learner_commands_in_step] {
            match action {
                StepAction::Wait(span) => pause.earliest_pause_at += *span,
                StepAction::Until(condition) => {
                    pause.pause_condition = Some((
                        condition.clone(),
                        ConditionEventWindow { since: playback.shown_event_count() },
                    ))
                }
                _ => {}
            }
        }
        self.pending_pause = Some(pause);
        !self.take_due_pause(playback)
    }

    /// Caps the time that playback is about to advance to, so that it does not pass the pending pause.
    pub fn clamp_to_pending_pause(&self, playback: &Playback, target: Time) -> Time {
        let pause =
            self.pending_pause.as_ref().filter(|pause| pause.earliest_pause_at > playback.shown_moment().at);
        pause.map_or(target, |pause| target.min(pause.earliest_pause_at))
    }

    /// Returns true if the scheduled pause is due, and then clears it, so that each pause happens only once.
    pub fn take_due_pause(&mut self, playback: &Playback) -> bool {
        let is_due = |pause: &mut ScheduledPlaybackPause| {
            playback.shown_moment().at >= pause.earliest_pause_at
                && pause
                    .pause_condition
                    .as_ref()
                    .is_none_or(|(condition, scope)| condition.holds(playback, *scope))
        };
        self.pending_pause.take_if(is_due).is_some()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use lessons::{Lesson, LessonSession};
    use sim::Span;

    #[test]
    fn the_run_pauses_where_the_solution_gives_its_next_command() {
        let text = "---\ntitle: T\nlab: raft 2 load=off\n---\n## Goal {#goal}\nfirst: wait 1s\n\
            do: crash n1; crash n2; wait 2s; restart n1; until up(n1); restart n2\nuntil: up(n2)\n";
        let lesson = Lesson::parse("t.md", text).unwrap();
        let (_, mut playback) = LessonSession::begin(lesson.clone()).unwrap();
        let (mut pace, step) = (LessonPauseScheduler::default(), &lesson.steps[0]);
        playback.issue_command(sim::command::parse_command("crash n1").unwrap()).unwrap();
        assert!(!pace.schedule_pause_after_command(step, &playback), "the next command follows at once");
        assert!(pace.schedule_pause_after_command(step, &playback) && !pace.take_due_pause(&playback));
        let due = pace.clamp_to_pending_pause(&playback, Time::millis(20_000));
        assert_eq!(due, playback.shown_moment().at + Span::secs(2));
        playback.advance_to(due);
        assert!(pace.take_due_pause(&playback) && !pace.take_due_pause(&playback));
        assert!(
            pace.schedule_pause_after_command(step, &playback) && !pace.take_due_pause(&playback),
            "n1 is still down"
        );
        playback.issue_command(sim::command::parse_command("restart n1").unwrap()).unwrap();
        playback.advance_to(due + Span::secs(1));
        assert!(pace.take_due_pause(&playback));
        assert!(
            pace.schedule_pause_after_command(step, &playback) && !pace.take_due_pause(&playback),
            "after the last, the run plays on"
        );
    }
}
