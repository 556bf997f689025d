//! The assignment bar below the top bar, and the page for creating an assignment.

use actions::Action;
use actions::Overlay as Over;
use drawing::theme::{self, spacing};
use drawing::widgets::{self, Button};
use eframe::egui::{Align, Layout, Response, RichText, TextStyle, TextWrapMode, Ui, WidgetText};
use lessons::Assignment;
use lessons::assignment::fault_count;
use run::Playback;
use sim::kit::pluralize;
use state::State;
use state::problems::assignment::{ActiveAssignment, assignment_link_params};
use state::workbench::condition;

use crate::files::teachers_key;

/// The room for "10 commands (par 4)", in points.
const MIN_WIDTH_FOR_FULL_COUNTER: f32 = 140.0;

/// Shows the assignment bar: the title, the completion status and the buttons.
pub fn show_assignment_bar(
    ui: &mut Ui,
    state: &State,
    active_assignment: &ActiveAssignment,
    actions: &mut Vec<Action>,
) {
    ui.horizontal_centered(|ui| {
        let assignment = active_assignment.definition();
        let done = active_assignment.is_complete();
        let task_label = match active_assignment.winning_score() {
            Some(_) => "Show debrief",
            None if active_assignment.attempt.is_some() => "Back to the problem",
            // A phone has no room for the feedback itself.
            None if theme::is_touch_mode(ui) && state.puzzle_feedback().is_some() => "Feedback",
            None => "Show task",
        };
        super::practice::show_status(ui, &state.saved, active_assignment, done);
        ui.with_layout(Layout::right_to_left(Align::Center), |ui| {
            if widgets::icon_button(ui, actions::icon::Icon::Close, "Leave the assignment", "").clicked() {
                super::practice::leave(active_assignment, actions);
            }
            let submit = if done { Button::primary("Submit") } else { Button::secondary("Submit") };
            if active_assignment.can_submit() && submit.show(ui).clicked() {
                actions.push(Action::Open(Over::SubmitAssignment));
            }
            // Beside a board, the task is always in view.
            let is_task_shown = state.is_board_shown() && !done && !theme::is_touch_mode(ui);
            if !is_task_shown
                && (!active_assignment.handout.is_empty()
                    || active_assignment.scheme.is_personal()
                    || active_assignment.attempt.is_some())
                && Button::secondary(task_label).show(ui).clicked()
            {
                actions.push(Action::Open(Over::AssignmentInstructions));
            }
            show_counters(ui, active_assignment, state.playback.run());
            ui.with_layout(Layout::left_to_right(Align::Center), |ui| {
                if !active_assignment.is_named_in_top_bar()
                    && let Some(title) = label_if_it_fits(ui, theme::body_text(assignment.title.as_str()))
                {
                    title.on_hover_text(assignment.describe_requirements().join("\n"));
                }
            });
        });
    });
}

/// Shows the commands and faults used. A narrow bar keeps the commands, so that its one counter always means the same.
fn show_counters(ui: &mut Ui, open: &ActiveAssignment, run: &run::Run) {
    let is_narrow = ui.available_width() < MIN_WIDTH_FOR_FULL_COUNTER;
    let mut show = |text: String| label_if_it_fits(ui, theme::secondary_text(ui, text)).is_some();
    if let Some(par) = open.scheme.practice.par {
        let score = open.winning_score().filter(|_| !open.is_solved_by_other_run(run));
        let used = score.unwrap_or_else(|| open.command_count(run)) as u64;
        if is_narrow || !show(format!("{} (par {par})", pluralize(used, "command"))) {
            show(format!("{used} used (par {par})"));
            return;
        }
    }
    if let Some(limit) = open.definition().faults.filter(|count| *count > 0) {
        let given = open.definition().given.as_ref().map_or(0, |given| fault_count(&given.run));
        show(format!(
            "{} of {} used{}",
            fault_count(run).saturating_sub(given),
            pluralize(limit.into(), "fault"),
            if open.scheme.practice.par.is_some() { "  ·" } else { "" }
        ));
    }
}

fn label_if_it_fits(ui: &mut Ui, text: RichText) -> Option<Response> {
    let text =
        WidgetText::from(text).into_galley(ui, Some(TextWrapMode::Extend), f32::INFINITY, TextStyle::Body);
    (text.size().x <= ui.available_width()).then(|| ui.label(text))
}

/// The form for creating an assignment.
#[derive(Default)]
pub struct AssignmentForm {
    task_description: String,
    success_condition: String,
    max_faults: u32,
    error: Option<String>,
}

impl AssignmentForm {
    /// Shows the form in which a teacher creates an assignment from the open run.
    pub fn show(&mut self, ui: &mut Ui, state: &State, actions: &mut Vec<Action>) {
        ui.label(theme::muted_text(
            ui,
            "Create a link that opens this run at the current time and sets a task. Students submit a link that \
             replays their solution.",
        ));
        ui.add_space(spacing::STANDARD_GAP);
        widgets::heading(ui, 3, theme::heading_text("Task"));
        widgets::text_field(
            ui,
            &mut self.task_description,
            "Cause a stale read with one fault",
            "Task description",
        );
        widgets::heading(ui, 3, theme::heading_text("Success condition"));
        widgets::text_field(
            ui,
            &mut self.success_condition,
            condition::EXAMPLE_CONDITIONS[2],
            "Condition that completes the task",
        );
        ui.horizontal_wrapped(|ui| {
            ui.label(theme::secondary_text(ui, "Examples:"));
            for example in condition::EXAMPLE_CONDITIONS {
                if widgets::text_link(ui, example).clicked() {
                    self.success_condition = (*example).to_owned();
                }
            }
        });
        widgets::heading(ui, 3, theme::heading_text("Maximum number of faults"));
        let names = ["no limit", "1", "2", "3", "4", "5"];
        if let Some(at) = widgets::responsive_option_picker(ui, &names, self.max_faults as usize) {
            self.max_faults = at as u32;
        }
        if let Some(error) = &self.error {
            ui.label(theme::body_text(error.as_str()));
        }
        ui.add_space(spacing::STANDARD_GAP);
        ui.horizontal_wrapped(|ui| {
            let copies = Button::primary("Copy assignment link").show(ui).clicked();
            let tip = "Use this file to grade submissions: potholes grade --assignment FILE SUBMISSION...";
            let saves = Button::secondary("Save as a file").tooltip(tip).show(ui).clicked();
            if !copies && !saves {
                return;
            }
            match self.build_assignment(&state.playback) {
                Ok(assignment) if copies => {
                    let words = assignment_link_params(&assignment);
                    actions.push(Action::Copy(format!("{}{words}", state.playback.shareable_link())));
                    actions.push(Action::Assign(Some(words)));
                    actions.push(Action::Copied("Link copied to the clipboard"));
                }
                Ok(assignment) => match teachers_key::with_new_key(&assignment.text) {
                    Ok(text) => actions.push(Action::Save("assignment.md".to_owned(), text.into_bytes())),
                    Err(error) => self.error = Some(error),
                },
                Err(error) => self.error = Some(error),
            }
        });
    }

    /// Builds and validates an assignment that starts from the open run.
    fn build_assignment(&mut self, playback: &Playback) -> Result<Assignment, String> {
        self.error = None;
        let faults = (self.max_faults > 0).then_some(self.max_faults);
        let text = Assignment::generate_assignment_file_text(
            playback.run(),
            &self.task_description,
            &self.success_condition,
            faults,
        );
        let assignment = Assignment::parse("assignment.md", &text).map_err(|error| error.reason)?;
        assignment.check_not_already_solved().map(|()| assignment)
    }
}
