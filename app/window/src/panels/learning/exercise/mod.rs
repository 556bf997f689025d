//! The form for an exercise: its task, its diagram and the answer.
//!
//! The answer's text is the only state. Pressing a part of the diagram rewrites the text, and typing redraws the diagram.

mod board;
mod diagrams;
mod reasons;

use std::ops::RangeInclusive;

use actions::Action;
use actions::StudyAction;
use actions::verdict::Verdict;
use drawing::theme::{self, FontWeight, TextSize, spacing};
use drawing::widgets::{self, Button};
use eframe::egui::accesskit::Live;
use eframe::egui::{Id, Key, Label, Response, RichText, Sense, Ui, Vec2, vec2};
use lessons::exercise::events::{Clock, Execution};
use lessons::exercise::history::{Claim, History};
use lessons::exercise::quorums::Quorums;
use lessons::exercise::{Exercise, Mistake, answer, node_name};
use state::learning::study::{Attempt, ShownExercise, Status};

use super::prose::ProseStyle;
use board::{Item, Marks};

/// The diagram reflects at most this many characters of an answer.
const MAX_DRAWN_CHARS: usize = 300;
/// With this much room, an exercise is on a stage, where it is enlarged.
const MIN_STAGE_SIZE: Vec2 = vec2(560.0, 520.0);
/// The part of the stage's height that the task, the answer, the buttons and the feedback take.
const TEXT_HEIGHT: f32 = 250.0;
/// The height of a row of controls, with its gap.
const CONTROL_ROW_HEIGHT: f32 = 38.0;

/// The height that is left for an exercise's picture, or `None` in a narrow panel.
pub(super) fn stage_height(ui: &Ui) -> Option<f32> {
    let height = ui.clip_rect().height();
    (ui.available_width() >= MIN_STAGE_SIZE.x && height >= MIN_STAGE_SIZE.y).then_some(height - TEXT_HEIGHT)
}

/// Shows what the learner has to do, and announces it to screen readers.
pub(super) fn show_task(ui: &mut Ui, task: &str) -> Response {
    let points = if stage_height(ui).is_some() { 18.0 } else { TextSize::Subtitle.points() };
    let font = theme::text_font_sized(points, FontWeight::Semibold);
    let label = ui.label(RichText::new(task).font(font).line_height(Some((1.4 * points).round())));
    ui.ctx().accesskit_node_builder(label.id, |node| node.set_live(Live::Polite));
    label
}

/// Shows a lesson's exercise with its buttons and its feedback.
pub(crate) fn show(ui: &mut Ui, exercise: ShownExercise<'_>, actions: &mut Vec<Action>) {
    match exercise {
        ShownExercise::Form(attempt) => show_attempt(ui, attempt, true, actions),
        ShownExercise::Node(attempt) => {
            run::on_demand::call(|| super::node_exercise::show_attempt(ui, attempt, actions));
        }
    }
}

/// Like [`show`], but without “Check”, which the phone's sheet keeps in view below it.
pub(super) fn show_in_sheet(ui: &mut Ui, exercise: ShownExercise<'_>, actions: &mut Vec<Action>) {
    match exercise {
        ShownExercise::Form(attempt) => show_attempt(ui, attempt, false, actions),
        ShownExercise::Node(_) => show(ui, exercise, actions),
    }
}

pub(super) fn show_check_button(ui: &mut Ui, actions: &mut Vec<Action>) {
    if Button::primary("Check").show(ui).clicked() {
        actions.push(Action::Study(StudyAction::CheckAnswer));
    }
}

fn show_attempt(ui: &mut Ui, attempt: &Attempt, has_check_button: bool, actions: &mut Vec<Action>) {
    let mut text = attempt.answer.clone();
    let mistake = if let Status::Wrong(mistake) = &attempt.status { Some(mistake) } else { None };
    let mut is_entered = false;
    if attempt.is_solved() {
        Form::new(&attempt.exercise, &mut text, None, true).show(ui);
    } else {
        let field = Form::new(&attempt.exercise, &mut text, mistake, false).show_with_field(ui);
        is_entered = field.lost_focus() && ui.input(|input| input.key_pressed(Key::Enter));
        if is_entered {
            field.request_focus();
        }
    }
    if text != attempt.answer {
        actions.push(Action::Study(StudyAction::EditAnswer(text)));
    }
    if is_entered {
        actions.push(Action::Study(StudyAction::CheckAnswer));
    }

    // While the learner is still trying, the feedback goes below the buttons, so that they stay in place.
    if attempt.is_solved() {
        ui.add_space(spacing::TIGHT_GAP);
        show_feedback(ui, attempt);
    }
    ui.add_space(spacing::TIGHT_GAP);
    ui.horizontal_wrapped(|ui| {
        if !attempt.is_solved() && has_check_button {
            show_check_button(ui, actions);
        }
        if Button::secondary("Another one").show(ui).clicked() {
            actions.push(Action::Study(StudyAction::AnotherExercise));
        }
        if !attempt.is_solved() && Button::secondary("Solution").show(ui).clicked() {
            actions.push(Action::Study(StudyAction::ShowSolution));
        }
    });
    if !attempt.is_solved() {
        ui.add_space(spacing::TIGHT_GAP);
        show_feedback(ui, attempt);
    }
}

fn show_feedback(ui: &mut Ui, Attempt { status, answer, exercise, .. }: &Attempt) {
    let previous = ui.data_mut(|data| {
        std::mem::replace(data.get_temp_mut_or(Id::unique("exercise status"), Status::Open), status.clone())
    });
    let reason = || reasons::explain(exercise, answer).unwrap_or_default();
    let (verdict, text) = match status {
        Status::Open => return,
        Status::Wrong(mistake) if mistake.is_unreadable => (Verdict::Undecided, mistake.reason.clone()),
        Status::Wrong(mistake) => (Verdict::Violated, format!("Not yet. {}", mistake.reason)),
        Status::Correct => (Verdict::Holds, format!("That is correct. {}", reason())),
        Status::Revealed => {
            (Verdict::Undecided, format!("{} Now try another one yourself.", reason().trim_end()))
        }
    };
    let card = theme::verdict_frame(ui, verdict).show(ui, |ui| {
        ui.set_min_width(ui.available_width());
        let label = ui.label(ProseStyle::reading(ui, false).text(ui, &text, FontWeight::Regular));
        ui.ctx().accesskit_node_builder(label.id, |node| node.set_live(Live::Polite));
    });
    if previous != *status {
        card.response.scroll_to_me(None);
    }
}

/// Shows an assignment's exercise and edits its answer, without any sign of whether that is right.
pub(crate) fn show_graded_form(ui: &mut Ui, exercise: &Exercise, text: &mut String) {
    Form { is_graded: true, ..Form::new(exercise, text, None, false) }.show_with_field(ui);
}

struct Form<'a> {
    exercise: &'a Exercise,
    text: &'a mut String,
    names: Vec<String>,
    marks: Marks<'a>,
    /// Whether it belongs to an assignment, so that the diagram must not show what follows from the answer.
    is_graded: bool,
}

/// Parses as much of a half-typed answer as possible.
fn readable_part<T: Default>(text: &str, parse: impl Fn(&str) -> Result<T, Mistake>) -> T {
    (0..=text.len().min(MAX_DRAWN_CHARS))
        .rev()
        .find_map(|end| parse(text.get(..end)?).ok())
        .unwrap_or_default()
}

impl<'a> Form<'a> {
    fn new(
        exercise: &'a Exercise,
        text: &'a mut String,
        mistake: Option<&'a Mistake>,
        is_solved: bool,
    ) -> Self {
        let wrong = mistake.map_or(&[][..], |mistake| &mistake.items);
        let control_rows = match exercise {
            Exercise::Timestamps(_, clock) => clock.width(),
            Exercise::History(_) | Exercise::Quorums(_) => 2,
            Exercise::Schedule(_) => 1,
            Exercise::Cut(_) | Exercise::Election(_) => 0,
        };
        let controls_height = control_rows as f32 * CONTROL_ROW_HEIGHT;
        Form {
            exercise,
            text,
            names: exercise.names(),
            marks: Marks { facts: exercise.facts(), picked: Vec::new(), wrong, is_solved, controls_height },
            is_graded: false,
        }
    }

    /// Shows the form and, below it, the answer as text. Returns that field.
    fn show_with_field(mut self, ui: &mut Ui) -> Response {
        self.show(ui);
        ui.add_space(spacing::TIGHT_GAP);
        let format = self.exercise.answer_format();
        widgets::text_field(ui, self.text, &format!("Or type {format}"), &format!("Your answer: {format}"))
    }

    fn show(&mut self, ui: &mut Ui) {
        show_task(ui, &self.exercise.task());
        self.marks.picked = readable_part(self.text, |text| answer::list(text, &self.names));
        let pressed = match self.exercise {
            Exercise::Timestamps(execution, clock) => return self.timestamps(ui, execution, *clock),
            Exercise::Quorums(quorums) => return self.quorums(ui, *quorums),
            Exercise::History(history) => return self.history(ui, history),
            Exercise::Cut(cut) => {
                self.instruct(ui, "On each node, select the last event that is in the cut.");
                let events = &cut.execution.events;
                diagrams::cut(ui, &self.marks, cut).inspect(|pressed| {
                    self.marks
                        .picked
                        .retain(|other| other == pressed || events[*other].node != events[*pressed].node);
                })
            }
            Exercise::Election(election) => diagrams::logs(ui, &self.marks, election),
            Exercise::Schedule(schedule) => {
                self.instruct(
                    ui,
                    "Select the transactions in the cycle's order. R is a read, and W is a write.",
                );
                diagrams::schedule(ui, &self.marks, schedule)
            }
        };
        if let Some(item) = pressed {
            *self.text = self.toggle(item);
        }
    }

    fn instruct(&self, ui: &mut Ui, text: &str) {
        // On the stage, the line keeps its room, so that the diagram does not move when it is solved.
        if !self.marks.is_solved || stage_height(ui).is_some() {
            ui.add_visible(!self.marks.is_solved, Label::new(theme::muted_text(ui, text)));
        }
    }

    /// Adds an item to the end of the picked ones, or removes it. Returns the new list as text.
    fn toggle(&mut self, item: usize) -> String {
        let picked = &mut self.marks.picked;
        if picked.contains(&item) {
            picked.retain(|other| *other != item);
        } else {
            picked.push(item);
        }
        answer::format_list(picked, &self.names)
    }

    fn history(&mut self, ui: &mut Ui, history: &History) {
        let (claim, rest) = Claim::split(self.text).unwrap_or((Claim::Order, ""));
        self.marks.picked = readable_part(rest, |text| answer::list(text, &self.names));
        ui.add_space(spacing::STANDARD_GAP);
        if let Some(item) = diagrams::history(ui, &self.marks, history, claim) {
            *self.text = format!("{} {}", claim.word(), self.toggle(item));
        }
        if !self.marks.is_solved {
            for (choice, label) in [
                (Claim::Order, "Linearizable: select the operations in order"),
                (Claim::Refute, "Not linearizable: select those that refute it"),
            ] {
                if widgets::radio_row(ui, claim == choice, label).clicked() {
                    *self.text =
                        format!("{} {}", choice.word(), answer::format_list(&self.marks.picked, &self.names));
                }
            }
        }
    }

    fn timestamps(&mut self, ui: &mut Ui, execution: &Execution, clock: Clock) {
        let mut stamps = readable_part(self.text, |text| answer::values(text, &self.names));
        let id = Id::unique(("selected event", &self.marks.facts));
        let mut event: usize = ui.data(|data| data.get_temp(id)).unwrap_or(0);
        self.marks.picked = if self.marks.is_solved { Vec::new() } else { vec![event] };
        self.instruct(ui, "Select an event, and then set its timestamp below.");
        event = diagrams::timestamps(ui, &self.marks, execution, &stamps).unwrap_or(event);
        for entry in (0..clock.width()).filter(|_| !self.marks.is_solved) {
            let name = &self.names[event];
            let (label, range) = match clock {
                Clock::Lamport => (format!("L({name})"), 1..=stamps.len()),
                Clock::Vector => (format!("V({name})[{}]", node_name(entry)), 0..=4),
            };
            if let Some(number) = number_row(ui, &label, range, stamps[event].get(entry)) {
                stamps[event].resize(clock.width(), 0);
                stamps[event][entry] = number;
                *self.text = answer::format_values(&stamps, &self.names);
                if clock == Clock::Lamport {
                    event = stamps.iter().position(Vec::is_empty).unwrap_or(event);
                }
            }
        }
        ui.data_mut(|data| data.insert_temp(id, event));
    }

    fn quorums(&mut self, ui: &mut Ui, quorums: Quorums) {
        let mut values = readable_part(self.text, |text| answer::values(text, &self.names));
        let drawn = |index: usize| values[index].first().copied().filter(|_| !self.is_graded).unwrap_or(0);
        let [size, faults] = [0, 1].map(drawn);
        diagrams::quorums(ui, &self.marks, quorums, size, faults);
        if self.marks.is_solved {
            return;
        }
        for (index, range) in [1..=quorums.nodes(), 0..=quorums.nodes() - 1].into_iter().enumerate() {
            if let Some(number) = number_row(ui, &self.names[index], range, values[index].first()) {
                values[index] = vec![number];
                *self.text = answer::format_values(&values, &self.names);
            }
        }
    }
}

/// Shows a button for each value that `label` can have, and returns the one pressed.
fn number_row(
    ui: &mut Ui,
    label: &str,
    range: RangeInclusive<usize>,
    current: Option<&usize>,
) -> Option<usize> {
    let (mut pressed, side) = (None, theme::control_height(ui));
    ui.add_space(spacing::TIGHT_GAP);
    ui.horizontal(|ui| {
        ui.set_min_height(side);
        ui.label(theme::mono_text(format!("{label} =")));
        ui.horizontal_wrapped(|ui| {
            ui.spacing_mut().item_spacing = vec2(spacing::TIGHT_GAP, spacing::TIGHT_GAP);
            for number in range {
                let (rect, response) = ui.allocate_exact_size(vec2(side.max(36.0), side), Sense::click());
                let item =
                    Item { is_selected: current == Some(&number), ..Item::new(rect, number.to_string()) };
                item.show(ui, &response, &format!("{label} = {number}"), 1.1);
                pressed = pressed.or(response.clicked().then_some(number));
            }
        });
    });
    pressed
}
