//! A step that the learner solves by hand: its goal, its controls, and the way to start again.

use sim::kit::capitalized;
use std::sync::Arc;

use actions::icon::Icon;
use actions::{Action, LessonAction};
use drawing::icons;
use drawing::theme::{self, FontWeight, spacing};
use drawing::widgets::{self, Button};
use eframe::egui::{Color32, CornerRadius, Frame, Id, Label, Margin, Pos2, Sense, Stroke, Ui, vec2};
use lessons::StepPhase;
use lessons::task::Task;
use state::State;
use state::learning::lesson::ActiveLesson;

use super::announcement::{Announcement, Part};
use super::controls;
use super::keyboard_focus::{focus_on_first_tab_press, request_focus_after_keyboard_press};
use super::prose::ProseStyle;

const CIRCLE_RADIUS: f32 = 8.0;
const SUCCESS: &str = "Goal reached";
pub(super) const RUN_ENDED: &str = "The run has ended.";

/// The current step's goal, and how far the learner has got.
pub(super) struct Goal {
    text: String,
    task: Arc<Task>,
    /// Whether the learner has changed the run in this step.
    pub has_begun: bool,
    /// Whether they have changed the run or moved in it. Merely waiting can put a goal out of reach.
    can_restart: bool,
    has_run_ended: bool,
}

impl Goal {
    /// Returns `None` unless the learner has to reach the step's goal by acting on the run.
    pub(super) fn of(ui: &Ui, state: &State, lesson: &ActiveLesson) -> Option<Self> {
        let step = lesson.current_step();
        let has_solution = !step.solution.is_empty() || step.history_task().is_some();
        if !step.button.is_empty() || !has_solution || state.is_program_challenge() {
            return None;
        }

        let text = match (step.goal.as_deref(), step.waiting.as_str()) {
            (Some(goal), _) => goal.to_owned(),
            (None, "") => step.title.clone(),
            (None, waiting) if lesson.phase() == StepPhase::Done => capitalized(waiting),
            (None, waiting) => format!("Goal: {waiting}"),
        };
        let is_open = lesson.phase() == StepPhase::AwaitingLearnerAction;
        Some(Self {
            text,
            task: if is_open { cached_task(ui, state, lesson) } else { Arc::default() },
            has_begun: is_open && !lesson.session().is_run_unchanged_this_step(&state.playback),
            can_restart: is_open && !lesson.session().is_at_question(&state.playback),
            has_run_ended: is_open && state.is_playback_at_end(),
        })
    }

    /// Why the learner has to start again, if they do.
    pub(super) fn miss(&self) -> Option<&str> {
        self.task.miss.as_deref().or(self.has_run_ended.then_some(RUN_ENDED))
    }

    /// Shows the goal beside an empty circle, and then its controls or why it has been missed.
    pub(super) fn show_open(
        &self,
        ui: &mut Ui,
        style: ProseStyle,
        announcement: &mut Announcement,
        actions: &mut Vec<Action>,
    ) {
        let palette = theme::palette(ui);
        ui.horizontal_top(|ui| {
            let centre = allocate_circle(ui);
            ui.painter().circle_stroke(centre, CIRCLE_RADIUS, Stroke::new(spacing::LINE_WIDTH, palette.soft));
            ui.add(Label::new(style.text(ui, &self.text, FontWeight::Semibold)).wrap());
        });
        announcement.add(Part::Goal, &self.text);
        ui.add_space(spacing::TIGHT_GAP);

        if let Some(reason) = self.miss() {
            show_banner(ui, Icon::Close, (palette.broken, palette.broken_background), |ui| {
                ui.label(style.text(ui, reason, FontWeight::Regular));
            });
            announcement.add(Part::Miss, format!("{reason} Start again."));
        } else if !self.task.controls.is_empty() {
            run::on_demand::call(|| controls::show(ui, &self.task.controls, !self.has_begun, actions));
        }
    }

    /// Shows the goal as reached.
    pub(super) fn show_success(&self, ui: &mut Ui, style: ProseStyle, announcement: &mut Announcement) {
        let palette = theme::palette(ui);
        show_banner(ui, Icon::Check, (palette.holds, palette.holds_background), |ui| {
            widgets::heading(ui, 4, style.text(ui, SUCCESS, FontWeight::Semibold).color(palette.holds));
            ui.label(theme::body_text(&self.text));
        });
        announcement.add(Part::Success, SUCCESS);
    }

    /// Shows “Start again” once there is something to undo. It is the primary button if nothing else can help.
    pub(super) fn show_restart_button(&self, ui: &mut Ui, actions: &mut Vec<Action>) {
        if self.can_restart || self.miss().is_some() {
            show_restart_button(ui, self.miss().is_some(), actions);
        }
    }
}

pub(super) fn show_restart_button(ui: &mut Ui, is_primary: bool, actions: &mut Vec<Action>) {
    let label = "Start again";
    let button = if is_primary { Button::primary(label) } else { Button::secondary(label) };
    let tip = "Rewind to the start of this step. Your attempt is kept as a branch.";
    let response = ui.push_id(label, |ui| button.icon(Icon::Undo).tooltip(tip).show(ui)).inner;

    // The controls have gone, and one of them may have had the focus.
    if is_primary {
        focus_on_first_tab_press(ui, &response);
    }
    if response.clicked() {
        request_focus_after_keyboard_press(ui, &response);
        actions.push(Action::Lesson(LessonAction::RestartStep));
    }
}

/// The step's task, which is computed again only when the step or the run has changed.
fn cached_task(ui: &Ui, state: &State, lesson: &ActiveLesson) -> Arc<Task> {
    let playback = &state.playback;
    let moment = playback.shown_moment().at.0;
    let run =
        (state.run_navigation_index(), playback.trace_version(), playback.shown_event_count().0, moment);
    // A lesson file that is loaded again has new steps, at other addresses.
    let step = std::ptr::from_ref(lesson.current_step());
    let inputs = Id::unique((run, playback.run().commands.len(), step));

    let id = Id::unique("lesson task");
    match ui.data(|data| data.get_temp::<(Id, Arc<Task>)>(id)) {
        Some((known, task)) if known == inputs => task,
        _ => {
            let task = Arc::new(lesson.session().task(playback));
            ui.data_mut(|data| data.insert_temp(id, (inputs, Arc::clone(&task))));
            task
        }
    }
}

/// Makes room for a circle beside a first line of text, and returns its centre.
fn allocate_circle(ui: &mut Ui) -> Pos2 {
    let size = vec2(2.0 * CIRCLE_RADIUS + 2.0, spacing::LARGE_ICON_SIZE + 2.0);
    ui.allocate_exact_size(size, Sense::hover()).0.center()
}

/// Shows `contents` in a coloured box, beside a disc with `icon`.
fn show_banner(
    ui: &mut Ui,
    icon: Icon,
    (colour, ground): (Color32, Color32),
    contents: impl FnOnce(&mut Ui),
) {
    let frame = Frame::new()
        .fill(ground)
        .corner_radius(CornerRadius::same(spacing::CARD_CORNER_RADIUS))
        .inner_margin(Margin::symmetric(10, 8));
    frame.show(ui, |ui| {
        ui.set_width(ui.available_width());
        ui.horizontal_top(|ui| {
            let centre = allocate_circle(ui);
            ui.painter().circle_filled(centre, CIRCLE_RADIUS + 1.0, colour);
            icons::paint_icon(ui.painter(), icon, centre, spacing::SMALL_ICON_SIZE, ground);
            ui.vertical(|ui| {
                ui.spacing_mut().item_spacing.y = 0.0;
                contents(ui);
            });
        });
    });
    ui.add_space(spacing::STANDARD_GAP);
}
