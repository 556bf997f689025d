//! Replays the runs that show why a proof needs each of its assumptions.

use run::Playback;
use sim::Span;

use crate::check::{LessonProblem, check_referenced_names};
use crate::condition::{Condition, ConditionEventWindow};
use crate::format::file::{Lesson, LessonStep, StepAction};
use crate::format::notes::problem;
use crate::format::prose::Paragraph;
use crate::session::{CONDITION_WAIT_EVENT_BUDGET, LessonSession, make_room_to_wait};

/// How long to wait for a condition, in simulated time.
const MAX_WAIT: Span = Span::secs(10);

/// A run in which a proof's conclusion fails because one assumption has been removed.
#[derive(Clone, Debug, PartialEq)]
pub struct Counterexample {
    line: usize,
    /// The settings or the action that remove the assumption, as written.
    unless: String,
    /// The action that `unless` names, if it does not name settings.
    fault: Option<StepAction>,
    actions: Vec<StepAction>,
    fails: Condition,
    /// The failure in words.
    pub then: Paragraph,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Assumption {
    Removed,
    Kept,
}

impl Counterexample {
    pub(crate) fn new(
        line: usize,
        unless: &str,
        actions: Vec<StepAction>,
        fails: Condition,
        then: Paragraph,
    ) -> Result<Self, LessonProblem> {
        let fault = match crate::format::file::parse_setup_actions(unless).as_deref() {
            Ok([action]) if actions.contains(action) => Some(action.clone()),
            _ if !unless.is_empty() && unless.split_whitespace().all(|word| word.contains('=')) => None,
            _ => {
                return Err(problem(
                    line,
                    "“unless:” needs settings, such as “nodes=4”, or one of the actions in the “run:” line",
                ));
            }
        };
        Ok(Self { line, unless: unless.to_owned(), fault, actions, fails, then })
    }

    /// What removes the assumption, in words, such as "Pothole: Vote not persisted".
    pub fn cause(&self, lesson: &Lesson) -> String {
        let lab = match self.actions.first() {
            Some(StepAction::Lab(spec)) => catalog::lab(&spec.lab_id),
            _ => catalog::lab(&lesson.lab),
        };
        let Some(lab) = lab.filter(|_| self.fault.is_none()) else {
            return format!("Action: {}", self.unless);
        };
        let describe = |(name, value)| {
            let id = lab.names().current_id(sim::names::NameKind::Setting, name);
            match lab.potholes().iter().find(|pothole| pothole.id == id) {
                Some(pothole) => format!("Pothole: {}", pothole.title),
                None => lab.names().setting_heading(id, lab.names().current_choice(id, value)),
            }
        };
        self.unless
            .split_whitespace()
            .filter_map(|word| word.split_once('='))
            .map(describe)
            .collect::<Vec<_>>()
            .join("; ")
    }

    /// Plays the run up to its failure.
    ///
    /// # Errors
    /// Says which action cannot be performed, or that the failure does not happen.
    pub fn play(&self, lesson: &Lesson) -> Result<Playback, String> {
        self.replay(lesson, Assumption::Removed)?
            .ok_or_else(|| format!("“{}” never becomes true", self.fails))
    }

    /// The run as a lesson of one step, which has the actions as its setup and the failure as its goal.
    fn scene(&self, lesson: &Lesson) -> Lesson {
        let step = LessonStep {
            id: "proof".to_owned(),
            setup: self.actions.clone(),
            until: Some(self.fails.clone()),
            ..LessonStep::default()
        };
        let whole = Lesson { steps: vec![step], next: Vec::new(), ..lesson.clone() };
        crate::session::multi_lab::split_by_lab(&whole).pop().unwrap_or(whole)
    }

    /// Returns the playback at the failure, or `None` if the run does not fail.
    fn replay(&self, lesson: &Lesson, assumption: Assumption) -> Result<Option<Playback>, String> {
        let mut scene = self.scene(lesson);
        let mut actions = std::mem::take(&mut scene.steps[0].setup);
        match (&self.fault, assumption) {
            (None, Assumption::Removed) => {
                scene.set.extend(self.unless.split_whitespace().map(str::to_owned))
            }
            (Some(fault), Assumption::Kept) => actions.retain(|action| action != fault),
            _ => {}
        }
        let (mut session, mut playback) = LessonSession::begin(scene)?;
        for action in &actions {
            if let StepAction::Until(condition) = action {
                // The assumption may be exactly what keeps an intermediate event from happening.
                if !wait_for(condition, &mut playback) && assumption == Assumption::Removed {
                    return Err(format!("“{action}” is not met within {MAX_WAIT}"));
                }
            } else {
                session
                    .perform_action(action, &mut playback)
                    .map_err(|e| format!("“{action}” fails: {}", e.reason))?;
            }
        }
        Ok(wait_for(&self.fails, &mut playback).then_some(playback))
    }

    fn check(&self, lesson: &Lesson) -> Result<(), String> {
        if let Some(unknown) = check_referenced_names(&self.scene(lesson)).pop() {
            return Err(unknown.reason);
        }
        let Self { unless, fails, .. } = self;
        self.play(lesson).map_err(|reason| format!("with “{unless}”, {reason}"))?;
        match self
            .replay(lesson, Assumption::Kept)
            .map_err(|reason| format!("without “{unless}”, {reason}"))?
        {
            Some(_) => Err(format!("“{fails}” becomes true even without “{unless}”")),
            None => Ok(()),
        }
    }
}

fn wait_for(condition: &Condition, playback: &mut Playback) -> bool {
    let limit = make_room_to_wait(MAX_WAIT, playback);
    playback.run_until(
        &|playback| condition.holds(playback, ConditionEventWindow::default()),
        limit,
        CONDITION_WAIT_EVENT_BUDGET,
    )
}

/// Checks that each counterexample in a lesson's proofs fails without its assumption, and does not fail with it.
pub(crate) fn check_proofs(lesson: &Lesson) -> Vec<LessonProblem> {
    let all =
        lesson.notes().flat_map(|(_, note)| &note.blocks).filter_map(|block| block.counterexample.as_ref());
    all.filter_map(|it| Some(problem(it.line, it.check(lesson).err()?))).collect()
}
