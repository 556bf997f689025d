//! What a submitted run must achieve: an assignment's `goal:`, `breaks:` and `keeps:` lines.

use super::replay::{MAX_EVENTS_PER_RUN, Replay, guarantee_holds};
use super::test_result::{TestFailure, TestOutcome};
use super::unmet;
use crate::assignment::Assignment;
use crate::assignment::format::scenarios::{Requirement, RequirementTest};
use crate::condition::{Condition, ConditionEventWindow};
use run::{Playback, Run};
use sim::{EventId, RunPosition};

#[derive(Clone, Debug, Default)]
pub(crate) struct Goal {
    /// What must hold at the submitted position or at the end of the run, and how students read it.
    condition: Option<(Condition, String)>,
    breaks: Vec<Guarantee>,
    keeps: Vec<Guarantee>,
}

#[derive(Clone, Debug)]
struct Guarantee {
    id: &'static str,
    title: String,
}

/// The parts of a goal that a run misses, and those that could not be decided, as one clause each.
#[derive(Default)]
pub(crate) struct Shortfalls {
    pub unmet: Vec<String>,
    pub undecided: Vec<String>,
}

impl Shortfalls {
    pub fn is_empty(&self) -> bool {
        self.unmet.is_empty() && self.undecided.is_empty()
    }
}

impl Goal {
    /// Returns `None` if the assignment asks nothing of the submitted run.
    pub fn of(assignment: &Assignment) -> Option<Self> {
        let titled = |ids: &[&'static str]| {
            Vec::from_iter(ids.iter().map(|id| Guarantee { id, title: assignment.guarantee_title(id) }))
        };
        let goal = Self {
            condition: assignment.goal.clone().zip(assignment.goal_text()),
            breaks: titled(&assignment.breaks),
            keeps: titled(&assignment.keeps),
        };
        (goal.condition.is_some() || goal.lists_guarantees()).then_some(goal)
    }

    pub fn from_condition(condition: &Condition, text: &str) -> Self {
        Self { condition: Some((condition.clone(), text.to_owned())), ..Self::default() }
    }

    /// Describes the goal, one sentence for each part.
    pub fn describe(&self) -> Vec<String> {
        let label = if self.breaks.is_empty() { "Goal" } else { "Also required" };
        let breaks = self.breaks.iter().map(|guarantee| format!("The run violates “{}”", guarantee.title));
        let condition = self.condition.iter().map(|(_, text)| format!("{label}: {text}"));
        let keeps = self
            .keeps
            .iter()
            .map(|guarantee| format!("“{}” holds until the end of the run", guarantee.title));
        breaks.chain(condition).chain(keeps).collect()
    }

    fn lists_guarantees(&self) -> bool {
        !self.breaks.is_empty() || !self.keeps.is_empty()
    }

    fn condition_holds(&self, playback: &Playback) -> bool {
        self.condition.as_ref().is_none_or(|(it, _)| it.holds(playback, ConditionEventWindow::default()))
    }

    /// Guarantees are judged at the playback's position, but the condition may have been met earlier.
    fn shortfalls(&self, playback: &Playback, is_condition_met: bool) -> Shortfalls {
        // The goal might have been met in the rest of the run.
        if let Some(error) = playback.lab_error() {
            return Shortfalls { unmet: Vec::new(), undecided: vec![error.description.clone()] };
        }

        let Shortfalls { mut unmet, mut undecided } = Shortfalls::default();
        if let Some((_, text)) = self.condition.as_ref().filter(|_| !is_condition_met) {
            unmet.push(format!(
                "the goal was not met. It requires the following, at submission or at the end of the run: {text}"
            ));
        }

        for Guarantee { id, title } in &self.breaks {
            match guarantee_holds(playback, id) {
                Ok(Some(false)) => {}
                // A guarantee that cannot be checked yet is not violated.
                Ok(Some(true)) | Err(_) => unmet.push(format!("“{title}” is not violated")),
                Ok(None) => {
                    undecided.push(format!("the checker could not tell whether “{title}” is violated"))
                }
            }
        }

        for Guarantee { id, title } in &self.keeps {
            match guarantee_holds(playback, id) {
                Ok(Some(true)) => {}
                Ok(Some(false)) => unmet.push(format!("“{title}” is violated")),
                Ok(None) => undecided.push(format!("the checker could not tell whether “{title}” holds")),
                Err(reason) => unmet.push(format!("“{title}” cannot be checked, because {reason}")),
            }
        }

        undecided.extend(playback.stop_reason().map(str::to_owned));
        Shortfalls { unmet, undecided }
    }
}

/// The check of one run against a goal, in progress.
pub(crate) struct GoalCheck {
    goal: Goal,
    replay: Replay,
    submitted_at: RunPosition,
    /// `None` until the replay has reached the submitted position.
    was_met_at_submission: Option<bool>,
}

impl GoalCheck {
    pub fn new(goal: Goal, run: Run, submitted_at: RunPosition) -> Self {
        let replay = Replay::new(run, submitted_at, MAX_EVENTS_PER_RUN);
        Self { goal, replay, submitted_at, was_met_at_submission: None }
    }

    pub fn playback(&self) -> &Playback {
        self.replay.playback()
    }

    /// Simulates about `events` more events. Returns what the run misses, once that is known.
    pub fn advance(&mut self, events: u64) -> Option<Shortfalls> {
        if !self.replay.advance(events) {
            return None;
        }
        let is_met = self.was_met_at_submission == Some(true) || self.goal.condition_holds(self.playback());

        // The condition gets a second chance at the end, which is also where guarantees are judged.
        let is_at_submission = self.was_met_at_submission.replace(is_met).is_none();
        let has_more = self.submitted_at < RunPosition::end_of(self.playback().run().end);
        if is_at_submission && has_more && (!is_met || self.goal.lists_guarantees()) {
            self.replay.continue_to_end();
            return None;
        }
        Some(self.goal.shortfalls(self.playback(), is_met))
    }

    /// Explains a missed goal as a named test explains a `require:` line, or returns `None` if only `breaks:` is missed.
    pub fn explain(&self) -> Option<TestFailure> {
        let condition = self.goal.condition.iter().filter(|_| self.was_met_at_submission != Some(true));
        let condition = condition.map(|(condition, text)| Requirement {
            text: text.clone(),
            test: RequirementTest::Condition(condition.clone()),
        });
        let keeps = self.goal.keeps.iter().map(|guarantee| Requirement {
            text: guarantee.title.clone(),
            test: RequirementTest::Guarantee(guarantee.id),
        });

        match unmet::check(&Vec::from_iter(condition.chain(keeps)), self.playback()) {
            TestOutcome::Failed(failure) => Some(failure),
            TestOutcome::Passed | TestOutcome::Undecided(_) => None,
        }
    }
}

impl Assignment {
    /// A cheap pre-check for grading: whether the run appears to meet the requirements and rules at the playback's current
    /// position. It uses only results that are already computed, so a full grading can still fail.
    pub fn appears_to_meet_requirements(&self, playback: &Playback) -> bool {
        let broken = |name: &&str| playback.violation_time_and_event(name).is_some();
        !self.has_scenarios()
            && !self.has_named_tests()
            && self
                .goal
                .as_ref()
                .is_none_or(|goal| goal.holds(playback, ConditionEventWindow { since: EventId(0) }))
            && self.breaks.iter().all(&broken)
            && !self.keeps.iter().any(broken)
            && playback.violation_free_search_run_count() >= self.survives
            && self.check_submission_rules(&self.run_to_submit(playback.run())).broken_rules.is_empty()
    }

    /// Returns `(current, target)` for a numeric goal that has not been reached yet.
    pub fn goal_progress(&self, playback: &Playback) -> Option<(i64, i64)> {
        self.goal.as_ref()?.progress(playback)
    }

    /// What keeps the run from passing at the playback's current position, one clause each.
    pub fn describe_shortfalls(&self, playback: &Playback) -> Vec<String> {
        let is_unmet =
            self.goal.as_ref().is_some_and(|goal| !goal.holds(playback, ConditionEventWindow::default()));
        let goal = is_unmet.then(|| match self.goal_progress(playback) {
            _ if self.goal.as_ref().is_some_and(|goal| goal.has_exceeded_a_count(playback)) => {
                "the run has more requests or other events than the goal allows. Press “Undo” or start again"
                    .to_owned()
            }
            Some((number, target)) if let Some(text) = self.goal_text() => {
                format!("this goal is not met: “{text}” (you have reached {number} of {target})")
            }
            Some((number, target)) => format!("the goal is not met: you have reached {number} of {target}"),
            None if let Some(text) = self.goal_text().filter(|_| !self.breaks.is_empty()) => {
                format!("this goal is not met: “{text}”")
            }
            None => "the goal is not met".to_owned(),
        });
        let intact = self.breaks.iter().filter(|id| playback.violation_time_and_event(id).is_none());
        let intact = intact.map(|id| format!("“{}” has not been violated", self.guarantee_title(id)));
        self.broken_rules(playback.run()).into_iter().chain(goal).chain(intact).collect()
    }

    /// Replays `run` and returns the first position at which the assignment's goal holds. Returns `None` if there is no goal, or
    /// if it is not reached by the end of the run or within `MAX_EVENTS_PER_RUN` events.
    pub(crate) fn goal_reached_at(&self, run: &Run) -> Option<RunPosition> {
        let goal = self.goal.as_ref()?;
        let mut playback = Playback::new(run.clone());
        let is_met = playback.run_until(
            &|now| goal.holds(now, ConditionEventWindow::default()),
            run.end,
            MAX_EVENTS_PER_RUN,
        );
        is_met.then(|| playback.shown_moment())
    }
}
