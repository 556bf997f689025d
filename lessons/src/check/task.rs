//! Checks a step's `controls:` and `missed:` lines, by performing its solution with only what the learner has on screen.

use run::Playback;
use run::pictures::scene::FigureContent;
use sim::{Command, Span};

use super::LessonProblem;
use crate::condition::validation::ConditionValidator;
use crate::format::file::{LessonStep, StepAction};
use crate::session::{LessonSession, StepPhase};
use crate::task::orders::OrderAction;
use crate::task::{Availability, Control, Offer};

/// How long a learner can be expected to wait for a condition, in simulated time.
const MAX_WAIT: Span = Span::secs(60);

/// Returns the problems of the current step, which must be waiting for the learner to act.
pub(super) fn check_task(session: &LessonSession, playback: &Playback) -> Vec<LessonProblem> {
    let step = session.step();
    let mut learner = Learner { session: session.clone(), playback: playback.fork() };
    let mut problems = Vec::from_iter(learner.follow_solution(step).err());

    // A control may name a node that exists only once the solution has changed a setting.
    let runs = [playback, &learner.playback];
    for controls in step.controls.chunk_by(|one, next| one.line == next.line) {
        let line = controls[0].line;
        let mut actions = controls.iter().flat_map(|control| control.value.actions());
        let error = actions.find_map(|action| {
            let [before, after] = runs.map(|playback| validate(action, playback));
            before.or(after).err().map(|reason| format!("in the control “{action}”: {reason}"))
        });
        problems.extend(error.map(|reason| (line, reason)));
    }

    let names = ConditionValidator::new(Some(playback.run()));
    for miss in &step.misses {
        let error = names.validate_condition(&miss.value.condition).err();
        problems.extend(error.map(|reason| (miss.line, reason)));
    }

    let problem =
        |(line, reason)| LessonProblem { line, reason: format!("step “{}”: {reason}", step.id) };
    problems.into_iter().map(problem).collect()
}

fn validate(action: &StepAction, playback: &Playback) -> Result<(), String> {
    match (action, action.command_in(playback)) {
        (StepAction::Until(condition), _) => {
            ConditionValidator::new(Some(playback.run())).validate_condition(condition)
        }
        (_, Some(Command::Set { parameter, value })) => {
            let mut parameters = playback.parameters().clone();
            parameters.assign(&format!("{parameter}={value}")).map_err(|error| error.to_string())
        }
        (_, Some(command)) => playback.validate_command(&command).map_err(|error| error.to_string()),
        (_, None) => Ok(()),
    }
}

/// A line number and what is wrong there.
type Problem = (usize, String);

/// Someone who knows the solution, but can only use the step's controls and figures.
struct Learner {
    session: LessonSession,
    playback: Playback,
}

impl Learner {
    fn follow_solution(&mut self, step: &LessonStep) -> Result<(), Problem> {
        let in_solution = |reason| (step.lines.solution.max(step.line), reason);
        let mut rest = &step.solution[..];
        while !rest.is_empty() && !self.is_done() {
            self.check_not_missed(step)?;
            let count = self.perform_next(rest).map_err(in_solution)?;
            rest = &rest[count..];
        }

        self.wait_until(&|_| false).map_err(in_solution)?;
        if self.is_done() {
            return Ok(());
        }
        Err(in_solution(
            "with the step's controls, the solution does not reach the goal, because the run plays after each request \
             until the network is quiet. Join actions in one control with “&”, or use “moves on”"
                .to_owned(),
        ))
    }

    fn is_done(&self) -> bool {
        self.session.phase() == StepPhase::Done
    }

    fn check_not_missed(&self, step: &LessonStep) -> Result<(), Problem> {
        let events = self.session.events_visible_to_step_conditions();
        match step.misses.iter().find(|miss| miss.value.condition.holds(&self.playback, events)) {
            Some(miss) => {
                Err((miss.line, "this “missed:” condition holds on the way to the goal".to_owned()))
            }
            None => Ok(()),
        }
    }

    fn offers(&self) -> Vec<Offer> {
        self.session.task(&self.playback).controls.into_iter().flat_map(Control::all_offers).collect()
    }

    /// Performs the first of `actions`, and any that the same control does. Returns how many that is.
    fn perform_next(&mut self, actions: &[StepAction]) -> Result<usize, String> {
        let action = &actions[0];
        let command = action.command_in(&self.playback);
        let is_same = |(one, other): (&StepAction, &StepAction)| match one.command_in(&self.playback) {
            Some(command) => Some(command) == other.command_in(&self.playback),
            None => one.to_string() == other.to_string(),
        };
        // A solution need not end with the control's `until`, because its run plays on anyway.
        let fitting = self.offers().into_iter().filter(|offer| {
            let mut unmatched = offer.actions.iter().skip(actions.len());
            unmatched.all(|action| matches!(action, StepAction::Until(_)))
                && offer.actions.iter().zip(actions).all(is_same)
        });

        let is_drag = matches!(action, StepAction::Drag { .. });
        let has_whole_workbench = !self.session.step().has_controls() && !self.playback.is_taking_moves();
        match (fitting.max_by_key(|offer| offer.actions.len()), action) {
            (Some(Offer { name, availability: Availability::Blocked(reason), .. }), _) => {
                return Err(format!(
                    "the solution needs the control “{name}” while it is disabled: {reason}"
                ));
            }
            (Some(offer), _) => {
                return self.press(&offer.actions).map(|()| offer.actions.len().min(actions.len()));
            }
            (None, StepAction::Wait(span)) => {
                let end = self.playback.shown_moment().at + *span;
                self.wait_until(&|playback| playback.shown_moment().at >= end)?;
            }
            (None, StepAction::Until(condition)) => {
                let events = self.session.events_visible_to_step_conditions();
                self.wait_until(&|playback| condition.holds(playback, events))?;
            }
            (None, _) if command.is_some_and(|command| self.is_offered_by_figure(&command)) => {
                self.press(&actions[..1])?;
            }
            (None, _) if self.is_offered_by_order_figure(action) => self.press(&actions[..1])?,
            // A drag fails by itself if no figure has its handle.
            (None, _) if is_drag || has_whole_workbench => {
                self.session.perform_action(action, &mut self.playback).map_err(|error| error.reason)?;
            }
            (None, _) => {
                return Err(format!(
                    "the solution needs “{action}”, which no control or figure offers. Add it to a “controls:” line"
                ));
            }
        }
        Ok(1)
    }

    /// Whether one of the step's figures has a move for `command`.
    fn is_offered_by_figure(&self, command: &Command) -> bool {
        let figures = self.session.scene(&self.playback).map(|scene| scene.figures).unwrap_or_default();
        figures.iter().any(|figure| match &figure.content {
            FigureContent::Moves(spec) => self.playback.is_taking_moves() && spec.allows(command),
            _ => false,
        })
    }

    /// Whether a `scene: orders` figure has a button for `action`.
    fn is_offered_by_order_figure(&self, action: &StepAction) -> bool {
        let figures = self.session.scene(&self.playback).map(|scene| scene.figures).unwrap_or_default();
        let requests = self.playback.order_report().map_or(&[][..], |report| &report.next_requests);

        figures.iter().any(|figure| match (&figure.content, action) {
            (FigureContent::Orders { is_editable }, StepAction::Orders(action)) => {
                *is_editable || matches!(action, OrderAction::OpenFailure)
            }
            (FigureContent::Orders { .. }, StepAction::Command { command, .. }) => requests.contains(command),
            _ => false,
        })
    }

    fn press(&mut self, actions: &[StepAction]) -> Result<(), String> {
        self.session.press_control(actions, &mut self.playback).map_err(|error| error.reason)?;
        self.playback.finish_order_check();
        self.session.update_phase(&self.playback);
        if self.session.is_control_in_progress() {
            let end = self.playback.run().end;
            self.session.play_until_phase_change(&mut self.playback, end);
        }
        Ok(())
    }

    /// Presses the step's control for waiting until `is_over`, the step is done, or any learner would have given up.
    fn wait_until(&mut self, is_over: &dyn Fn(&Playback) -> bool) -> Result<(), String> {
        let limit = self.playback.shown_moment().at + MAX_WAIT;
        let wait = self.offers().into_iter().find(|offer| matches!(offer.actions[..], [StepAction::Wait(_)]));
        let Some(wait) = wait else {
            // Without controls, the learner plays the run and pauses it at will.
            if !self.playback.is_taking_moves() {
                let events = self.session.events_visible_to_step_conditions();
                let goal = self.session.step().until.as_ref();
                let stops = |run: &Playback| is_over(run) || goal.is_some_and(|goal| goal.holds(run, events));
                self.playback.run_until(&stops, limit, crate::session::CONDITION_WAIT_EVENT_BUDGET);
            }
            self.session.update_phase(&self.playback);
            return Ok(());
        };

        while !is_over(&self.playback) && !self.is_done() {
            let before = self.playback.shown_moment().at;
            self.press(&wait.actions)?;
            if !(before < self.playback.shown_moment().at && before < limit) {
                break;
            }
        }
        Ok(())
    }
}
