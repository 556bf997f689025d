//! Someone who knows each step's solution, but can only press, drag and type in what the window shows.
//!
//! The learner reads the window's state to decide what to press, and never changes it directly.

use eframe::egui::accesskit::{self, ActionRequest};
use egui_kittest::kittest::NodeT;
use lessons::condition::ConditionEventWindow;
use lessons::exercise::Exercise;
use lessons::exercise::node::NodeSpec;
use lessons::history_editor::{Operation, Task};
use lessons::task::{Control, Offer};
use run::moves::Move;
use run::pictures::scene::FigureContent;
use sim::Span;
use sim::whiteboard::Handle;

use super::*;

/// More frames than any step plays for.
const MAX_FRAMES: usize = 20_000;
/// More presses of a step's control for waiting than any learner would try.
const MAX_WAITS: usize = 60;

pub(super) struct Learner {
    window: Harness<'static, App>,
    /// The events since the current task was set.
    task_events: ConditionEventWindow,
}

/// The error says what the learner could not do.
type Outcome = Result<(), String>;

impl Learner {
    pub fn begin(lesson: &Lesson) -> Self {
        let mut state = State::restore(SavedState::default());
        state.apply_action(Action::Pace(16.0));
        state.apply_action(Action::Lesson(LessonAction::Begin(lesson.id.clone())));
        Self { window: harness(LAPTOP, state), task_events: ConditionEventWindow::default() }
    }

    pub fn finish(mut self) -> Outcome {
        // A review opens with the summary of its path.
        if self.lesson().lesson().is_review_lesson() {
            self.watch()?;
            self.press("Go to the questions")?;
        }

        loop {
            let place = self.lesson().step_permalink_id();
            self.do_step().map_err(|reason| format!("{place}: {reason}"))?;
            if self.lesson().session().is_finished() {
                break;
            }
            self.press("Continue").map_err(|reason| format!("{place}: {reason}"))?;
        }

        let id = self.lesson().lesson_id();
        self.state().saved.progress[id]
            .finished
            .then_some(())
            .ok_or(format!("{id} does not count as finished"))
    }

    fn state(&self) -> &State {
        self.window.state().state()
    }

    fn lesson(&self) -> &ActiveLesson {
        self.state().lesson.as_ref().expect("the lesson is open")
    }

    fn is_done(&self) -> bool {
        is_done(&self.window)
    }

    fn do_step(&mut self) -> Outcome {
        self.watch()?;
        let step = self.lesson().current_step().clone();

        if let Some(question) = step.predict.as_ref().filter(|_| self.lesson().is_prediction_pending()) {
            self.click(Role::RadioButton, &question.choices[0].text)?;
            self.press(if step.button.is_empty() { "Confirm my prediction" } else { &step.button })?;
        } else if !step.button.is_empty() {
            self.press(&step.button)?;
        }

        if !step.button.is_empty() {
            // The goal may come some time after the button's last action.
            self.watch_until_done();
        } else if !self.is_done() {
            self.do_task(&step)?;
        }

        let still_open = || format!("the step is still open in {}", self.state().playback.shareable_link());
        self.is_done().then_some(()).ok_or_else(still_open)?;

        let unexplained =
            || format!("the step has no explanation in {}", self.state().playback.shareable_link());
        self.state().is_explanation_shown().then_some(()).ok_or_else(unexplained)
    }

    fn do_task(&mut self, step: &LessonStep) -> Outcome {
        if let Some(spec) = step.exercise() {
            self.type_into(Role::TextInput, &Exercise::generate(spec.kind, spec.seed).solution())?;
            self.press("Check")
        } else if let Some(spec) = step.node_exercise() {
            self.be_the_node(spec)
        } else if let Some(task) = step.history_task() {
            self.edit_history(task)
        } else if step.solution.is_empty() {
            // The run plays on by itself after the prediction.
            self.watch_until_done();
            Ok(())
        } else if is_debugging(step) {
            // `debugger::lesson` follows these steps click by click.
            self.give_up()
        } else if let [StepAction::Program(name)] = &step.solution[..] {
            self.run_program(name)
        } else {
            self.task_events.since = self.state().playback.shown_event_count();
            self.follow(&step.solution)
        }
    }

    fn be_the_node(&mut self, first: NodeSpec) -> Outcome {
        for seed in (first.seed..).take(first.required as usize) {
            let case = NodeSpec { seed, ..first }.case()?;
            self.click_any(&case.question.choices[case.answer])?;
            if !self.is_done() {
                self.press("Another case")?;
            }
        }
        Ok(())
    }

    fn edit_history(&mut self, task: &Task) -> Outcome {
        for (before, after) in task.setup.history.operations().iter().zip(task.solution.operations()) {
            let mut operation = before.clone();
            self.shift(&mut operation, after.start, Modifiers::NONE)?;
            self.shift(&mut operation, after.end, Modifiers::SHIFT)?;

            if operation.call != after.call && !self.is_done() {
                self.click_any(&name_of(&operation))?;
                self.click(Role::RadioButton, after.value().unwrap_or(lessons::history_editor::NOTHING))?;
            }
        }
        Ok(())
    }

    /// Moves an operation with the arrow keys until it starts at `time`. With Shift, only its end moves, until it is at `time`.
    fn shift(&mut self, operation: &mut Operation, time: usize, modifiers: Modifiers) -> Outcome {
        let moves_start = !modifiers.shift;
        while !self.is_done() {
            let present = if moves_start { operation.start } else { operation.end };
            let (key, distance) = match present.cmp(&time) {
                std::cmp::Ordering::Less => (Key::ArrowRight, 1),
                std::cmp::Ordering::Greater => (Key::ArrowLeft, -1),
                std::cmp::Ordering::Equal => break,
            };

            let name = name_of(operation);
            self.window.query_by_label(&name).ok_or_else(|| missing(&name))?.focus();
            pass(&mut self.window, 2);
            self.window.key_press_modifiers(modifiers, key);
            pass(&mut self.window, 3);

            operation.end = operation.end.saturating_add_signed(distance);
            operation.start = operation.start.saturating_add_signed(if moves_start { distance } else { 0 });
        }
        Ok(())
    }

    /// Performs a step's solution, and then waits for its goal.
    fn follow(&mut self, mut actions: &[StepAction]) -> Outcome {
        while !actions.is_empty() && !self.is_done() {
            let count = match self.control_for(actions) {
                Some((control, index)) => self.use_control(&control, index)?,
                None => self.perform(&actions[0]).map(|()| 1)?,
            };
            actions = &actions[count.min(actions.len())..];
        }
        self.wait_until(&|_| false)
    }

    fn controls(&self) -> Vec<Control> {
        self.lesson().session().task(&self.state().playback).controls
    }

    /// The control that performs most of the first few `actions`, and the index of that offer among all of its offers.
    fn control_for(&self, actions: &[StepAction]) -> Option<(Control, usize)> {
        let playback = &self.state().playback;
        let is_same = |(one, other): (&StepAction, &StepAction)| match one.command_in(playback) {
            Some(command) => Some(command) == other.command_in(playback),
            None => one.to_string() == other.to_string(),
        };
        let fits = |offer: &Offer| {
            let mut unmatched = offer.actions.iter().skip(actions.len());
            unmatched.all(|action| matches!(action, StepAction::Until(_)))
                && offer.actions.iter().zip(actions).all(is_same)
        };

        let mut fitting = Vec::new();
        for control in self.controls() {
            for (index, offer) in control.clone().all_offers().enumerate().filter(|(_, offer)| fits(offer)) {
                fitting.push((offer.actions.len(), control.clone(), index));
            }
        }
        fitting.into_iter().max_by_key(|(length, ..)| *length).map(|(_, control, index)| (control, index))
    }

    /// Selects the control's earlier words, and presses the offer. Returns how many actions that performed.
    fn use_control(&mut self, control: &Control, index: usize) -> Result<usize, String> {
        let mut span = control.offers.len();
        let earlier = control.choices.split_last().map_or(&[][..], |(_, earlier)| earlier);
        for captions in earlier.iter().filter(|_| index < control.offers.len()) {
            span /= captions.len();
            self.click(Role::RadioButton, &captions[index / span % captions.len()])?;
        }

        let offer = control.clone().all_offers().nth(index).expect("the index is that of an offer");
        self.press(&offer.name).map(|()| offer.actions.len())
    }

    fn perform(&mut self, action: &StepAction) -> Outcome {
        let playback = &self.state().playback;
        match action {
            StepAction::Wait(span) => {
                let end = playback.shown_moment().at + *span;
                self.wait_until(&|playback| playback.shown_moment().at >= end)
            }
            StepAction::Until(condition) => {
                let events = self.task_events;
                self.wait_until(&|playback| condition.holds(playback, events))
            }
            StepAction::Program(name) => {
                let source = self.program_source(name)?;

                // Like most learners, this one tests the starter first, which puts a failure on screen.
                self.test_program()?;
                self.type_into(Role::MultilineTextInput, &source)
            }
            StepAction::Search(_) => {
                self.test_program()?;

                // The marks describe the run in which the recorded solution ends.
                let session = self.lesson().session();
                let solved = scenes::at_step(session.lesson().clone().into(), session.step_index(), true);
                let is_own = solved.playback.run().commands == self.state().playback.run().commands;
                is_own.then_some(()).ok_or("the scene shows an earlier failure".to_owned())
            }
            StepAction::Drag { handle, value } => self.drag(handle, value),
            _ => {
                let command = action.command_in(playback).filter(|_| playback.is_taking_moves());
                self.make_move(&command.ok_or(format!("nothing on screen does “{action}”"))?)
            }
        }
    }

    fn wait_until(&mut self, is_over: &dyn Fn(&Playback) -> bool) -> Outcome {
        let mut offers = self.controls().into_iter().flat_map(Control::all_offers);
        let Some(wait) = offers.find(|offer| matches!(offer.actions[..], [StepAction::Wait(_)])) else {
            return Ok(());
        };

        for _ in 0..MAX_WAITS {
            if self.is_done() || is_over(&self.state().playback) {
                break;
            }
            self.press(&wait.name)?;
        }
        Ok(())
    }

    /// The name of the board's move that has the same effect as `command`, and the actor whose card has it.
    fn find_move(&self, command: &sim::Command) -> Result<(ActorId, String), String> {
        let playback = &self.state().playback;
        let message_of =
            |command: &sim::Command| playback.preview_move(command).and_then(|preview| preview.message);
        let wanted = playback.move_for(command.clone());
        let is_wanted = |offer: &Move| match message_of(command) {
            Some(message) => offer.kind == wanted.kind && message_of(&offer.command) == Some(message),
            None => offer.sentence == wanted.sentence,
        };

        let cards = playback.board().into_iter().flat_map(|board| &board.actors);
        let mut offers = cards.flat_map(|card| card.moves().map(|offer| (card.id, offer)));
        let (actor, chosen) =
            offers.find(|(_, offer)| is_wanted(offer)).ok_or_else(|| missing(&wanted.sentence))?;
        Ok((actor, chosen.sentence.clone()))
    }

    fn make_move(&mut self, command: &sim::Command) -> Outcome {
        let (actor, name) = self.find_move(command)?;
        for fold in [format!("Show more messages for {actor}"), format!("More moves of {actor}")] {
            if self.move_label(&name).is_none() && self.has(Role::Button, &fold) {
                self.press(&fold)?;
            }
        }
        let label = self.move_label(&name).ok_or_else(|| missing(&name))?;
        self.press(&label)
    }

    /// The label of a move's button. A check of every order adds its verdict to the name, in brackets.
    fn move_label(&self, name: &str) -> Option<String> {
        let with_verdict = format!("{name} (");
        let buttons = self.window.query_all_by_role(Role::Button);
        buttons
            .filter_map(|button| button.accesskit_node().label())
            .find(|label| label == name || label.starts_with(&with_verdict))
    }

    /// Moves a handle one notch at a time, as the arrow keys do. `drag` is like `timeout=2s`.
    fn drag(&mut self, id: &str, value: &str) -> Outcome {
        let (sign, size) = value.strip_prefix('-').map_or((1, value), |size| (-1, size));
        let size = size.parse().or_else(|_| size.parse::<Span>().map(|span| span.0 as i64));
        let target = sign * size.expect("`lesson check` has parsed it");

        let mut handle = self.handle(id)?;
        while handle.value != target && !self.is_done() {
            let action = if handle.value < target {
                accesskit::Action::Increment
            } else {
                accesskit::Action::Decrement
            };
            let slider = self.window.query_by_role_and_label(Role::Slider, &handle.name);
            let (target_node, target_tree) =
                slider.ok_or_else(|| missing(&handle.name))?.accesskit_node().locate();
            let request = ActionRequest { action, target_node, target_tree, data: None };
            self.window.event(Event::AccessKitActionRequest(request));
            self.watch()?;

            let before = std::mem::replace(&mut handle, self.handle(id)?);
            if handle.value == before.value {
                return Err(format!("“{}” is stuck at {}", handle.name, handle.value));
            }
        }
        Ok(())
    }

    fn handle(&self, id: &str) -> Result<Handle, String> {
        let figures = self.state().scene().into_iter().flat_map(|scene| &scene.figures);
        let mut panels = figures.filter_map(|figure| match &figure.content {
            FigureContent::Panel(spec) => self.state().playback.panel(spec).ok(),
            _ => None,
        });
        panels
            .find_map(|panel| panel.handles().find(|handle| handle.id == id).cloned())
            .ok_or_else(|| missing(id))
    }

    fn program_source(&self, name: &str) -> Result<String, String> {
        let playback = &self.state().playback;
        let own = || playback.lab().code(playback.parameters());
        let source = self.lesson().lesson().node_program_source(name).or_else(own);
        Ok(source.ok_or("the solution has no program")?.to_owned())
    }

    /// Solves an exercise that is judged by the run on screen instead of by trials.
    fn run_program(&mut self, name: &str) -> Outcome {
        let source = self.program_source(name)?;
        self.type_into(Role::MultilineTextInput, &source)?;
        self.press("Run it")?;

        if !self.is_done() && !self.state().pace.is_playing() {
            self.press("Play")?;
        }
        self.watch_until_done();
        Ok(())
    }

    /// Reveals every hint, and accepts the offer to solve the step.
    fn give_up(&mut self) -> Outcome {
        self.click_any("Show a hint")?;
        while !self.has(Role::Button, "Do it for me") {
            self.click_any("Show another hint")?;
        }
        self.press("Do it for me")
    }

    fn test_program(&mut self) -> Outcome {
        self.press("Test")?;

        // The search runs on other threads.
        while !self.is_done() && self.state().search.latest_search().is_some_and(|search| search.is_running())
        {
            std::thread::sleep(std::time::Duration::from_millis(50));
            pass(&mut self.window, 1);
        }
        self.watch()
    }

    /// Replaces the contents of the window's only text field of this kind.
    fn type_into(&mut self, role: Role, text: &str) -> Outcome {
        self.window.query_by_role(role).ok_or("there is nowhere to type")?.focus();
        pass(&mut self.window, 2);
        self.window.key_press_modifiers(Modifiers::COMMAND, Key::A);
        self.window.event(Event::Paste(text.to_owned()));
        self.watch()
    }

    fn has(&self, role: Role, name: &str) -> bool {
        self.window.query_all_by_role_and_label(role, name).next().is_some()
    }

    fn press(&mut self, name: &str) -> Outcome {
        self.click(Role::Button, name)
    }

    fn click(&mut self, role: Role, name: &str) -> Outcome {
        self.window
            .query_all_by_role_and_label(role, name)
            .next()
            .ok_or_else(|| missing(name))?
            .click_accesskit();
        self.watch()
    }

    fn click_any(&mut self, name: &str) -> Outcome {
        self.window.query_all_by_label(name).last().ok_or_else(|| missing(name))?.click_accesskit();
        self.watch()
    }

    fn watch_until_done(&mut self) {
        for _ in 0..MAX_FRAMES {
            if self.is_done() {
                break;
            }
            pass(&mut self.window, 1);
        }
    }

    /// Lets the run play until it needs the learner again.
    fn watch(&mut self) -> Outcome {
        pass(&mut self.window, 3);
        for _ in 0..MAX_FRAMES {
            if !self.lesson().is_waiting_on_simulation() {
                pass(&mut self.window, 3);
                return Ok(());
            }
            pass(&mut self.window, 1);
        }
        Err("the run never stops for the learner".to_owned())
    }
}

fn name_of(operation: &Operation) -> String {
    format!("{}, from {} to {}", operation.describe(), operation.start, operation.end)
}

fn missing(name: &str) -> String {
    format!("the window has no control “{name}”")
}
