//! A student's two assignment pages: the task and the submission form.

use actions::text_format::bind_units;
use actions::within::Within;
use actions::{Action, Overlay, WorkAction};
use drawing::theme::{self, spacing};
use drawing::widgets::{self, Button};
use eframe::egui::{Id, Key, Ui};
use qrcodegen::QrCode;
use state::State;
use state::problems::assignment::ActiveAssignment;

use super::linked_work::show_assignment_notice;
use lessons::assignment::format::scheme::describe_points;

/// Shows the open assignment: its task, its requirements and a list of the requirements that are not met yet.
pub fn show_assignment_task(ui: &mut Ui, state: &State, actions: &mut Vec<Action>) {
    let Some(open) = &state.assignment else { return };
    let style = if open.has_long_handout() { theme::title_text } else { theme::heading_text };
    ui.label(style(open.definition().title.as_str()));
    if open.needs_student() {
        return ask_for_student(ui, state, open, actions);
    }
    show_assignment_notice(ui, &state.saved, open, actions);
    super::practice::show_other_copies(ui, &state.saved, open, actions);
    if let Some(score) = open.winning_score() {
        let violation = state.last_move().and_then(|effects| effects.violation.as_deref());
        super::practice::show_debrief(ui, &state.saved, open, (score, violation), actions);
        return crate::panels::code::coverage::show_report(ui, state, actions);
    }
    if let Some(student) = &open.scheme.student {
        ui.label(theme::muted_text(ui, format!("This is the variant for {student}.")));
        let id = Id::unique(("changes ID", state.run_navigation_index(), student));
        if ui.data(|data| data.get_temp::<bool>(id)).is_some() {
            ask_for_student(ui, state, open, actions);
        } else if widgets::text_link(ui, "Use another ID").clicked() {
            ui.data_mut(|data| {
                data.insert_temp(id, true);
            });
        }
    }
    let is_run_done = open.is_passed() || !open.definition().has_run_task();
    // A handout may go on for pages.
    let starts_at_top = open.has_long_handout();
    if starts_at_top {
        ui.add_space(spacing::TIGHT_GAP);
        show_start_buttons(ui, state, actions);
        show_restart_link(ui, state, actions);
        ui.add_space(spacing::STANDARD_GAP);
    }
    show_task_text(ui, open, &state.playback);
    show_requirements(ui, open, state.playback.run());
    super::practice::show_controls_help(ui, state, open);
    if state.is_puzzle_out_of_time()
        || state.unsolved_puzzle().is_some() && open.command_count(state.playback.run()) > 0
    {
        return super::practice::show_puzzle_attempt(ui, state, open, actions);
    }
    if !open.unmet_requirements().is_empty() {
        ui.add_space(spacing::TIGHT_GAP);
        widgets::heading(ui, 3, theme::heading_text("Not met yet"));
        for missing in open.unmet_requirements() {
            ui.label(theme::body_text(missing.as_str()));
        }
    }
    ui.add_space(spacing::STANDARD_GAP);
    if !is_run_done && !starts_at_top {
        show_start_buttons(ui, state, actions);
    }
    super::practice::show_clues(ui, &state.saved, open, actions);
    if !starts_at_top {
        show_restart_link(ui, state, actions);
    }
    show_exercises(ui, open, actions);
    if is_run_done && Button::primary("Submit").show(ui).clicked() {
        actions.push(Action::Open(Overlay::SubmitAssignment));
    }
}

fn show_restart_link(ui: &mut Ui, state: &State, actions: &mut Vec<Action>) {
    if state.can_restart_work() {
        super::practice::show_restart_link(ui, actions);
    }
}

/// Shows “Start”, and offers a stage of the project the learner's files from the stage before it.
fn show_start_buttons(ui: &mut Ui, state: &State, actions: &mut Vec<Action>) {
    let Some(carried) = run::on_demand::call(|| state.files_to_carry_forward()) else {
        return actions.extend(Button::primary("Start").show(ui).clicked().then_some(Action::Close));
    };
    let (names, number) = (sim::kit::join_as_prose_list(&carried.names), carried.from.number);
    ui.label(theme::muted_text(ui, format!("You can continue with your {names} from stage {number}.")));
    ui.horizontal_wrapped(|ui| {
        if Button::primary("Start from my files").show(ui).clicked() {
            actions.push(Action::Work(WorkAction::CarryFilesForward));
        }
        if Button::secondary("Use the starter code").show(ui).clicked() {
            actions.push(Action::Close);
        }
    });
}

pub(super) fn show_requirements(ui: &mut Ui, open: &ActiveAssignment, run: &run::Run) {
    ui.add_space(spacing::TIGHT_GAP);
    let requirements = [open.definition().describe_requirements(), open.scheme.describe()].concat();
    if !requirements.is_empty() {
        widgets::heading(ui, 3, theme::heading_text("Requirements"));
    }
    for asked in requirements {
        ui.label(theme::body_text(bind_units(&asked)));
    }
    if let Some(par) = open.scheme.practice.par.filter(|_| open.takes_moves()) {
        ui.label(theme::body_text(format!("Par is {par}. Every move counts as one command.")));
    } else if let Some(par) = open.scheme.practice.par {
        let end = sim::Span(run.end.0).seconds();
        ui.label(theme::body_text(format!("Finish before the run ends, at {end} s")));
        ui.label(theme::body_text(format!(
            "Par is {par}. Every fault, repair and request counts as one command."
        )));
    }
}

/// Shows the assignment's own text, which may quote values from `playback`.
pub(super) fn show_task_text(ui: &mut Ui, open: &ActiveAssignment, playback: &run::Playback) {
    run::on_demand::call(|| super::handout::show(ui, &open.handout, playback));
}

/// Asks for the ID that selects the student's variant.
fn ask_for_student(ui: &mut Ui, state: &State, open: &ActiveAssignment, actions: &mut Vec<Action>) {
    ui.label(theme::body_text(
        "Your ID selects your variant of this assignment. Enter the username or email address that your course knows you \
         by. Only work on your own variant counts, so check the spelling.",
    ));
    let id = Id::unique("student ID");
    let last = state.saved.last_student(open.definition()).unwrap_or_default();
    let mut student: String = ui.data(|data| data.get_temp(id)).unwrap_or_else(|| last.to_owned());
    let field = widgets::text_field(ui, &mut student, "ada@example.edu", "Username or email address");
    let is_entered = field.lost_focus() && ui.input(|input| input.key_pressed(Key::Enter));
    ui.add_space(spacing::STANDARD_GAP);
    let is_valid = student.split_whitespace().count() == 1;
    let button = ui.add_enabled_ui(is_valid, |ui| Button::primary("Open my variant").show(ui)).inner;
    if is_valid && (button.clicked() || is_entered) {
        actions.push(Action::OpenText(format!("#{}", open.link_param_for(&student, &[]))));
    }
    ui.data_mut(|data| data.insert_temp(id, student));
}

/// Shows the exercises without marking them, because a student could otherwise try every answer.
fn show_exercises(ui: &mut Ui, open: &ActiveAssignment, actions: &mut Vec<Action>) {
    let Some(student) = &open.scheme.student else { return };
    let mut answers = open.scheme.answers.clone();
    for (number, ((points, exercise), answer)) in (1..).zip(open.exercises.iter().zip(&mut answers)) {
        widgets::full_width_separator(ui);
        widgets::heading(
            ui,
            3,
            theme::heading_text(format!("Exercise {number} ({})", describe_points(*points))),
        );
        ui.push_id(number, |ui| crate::panels::learning::exercise::show_graded_form(ui, exercise, answer));
        // This reveals nothing about whether the answer is right.
        if let Some(mistake) =
            exercise.mark(answer).err().filter(|it| it.is_unreadable && !answer.trim().is_empty())
        {
            let warning = format!("This answer cannot be marked as it is. {}", mistake.reason);
            ui.label(theme::body_text(warning));
        }
    }
    if !answers.is_empty() {
        ui.label(theme::muted_text(
            ui,
            "Your answers are part of your submission, and are marked after you submit.",
        ));
    }
    if answers != open.scheme.answers {
        actions.push(Action::Assign(Some(open.link_param_for(student, &answers))));
    }
}

/// Warns about the parts of the assignment that a submission would leave out.
fn show_unfinished_parts(ui: &mut Ui, open: &ActiveAssignment) {
    if open.suite.is_none() && open.definition().has_run_task() && !open.is_passed() {
        ui.label(theme::body_text(
            "Your run does not meet every requirement yet, so it can earn only partial credit.",
        ));
    }
    if open.unanswered_count() > 0 {
        let exercises = sim::kit::pluralize(open.unanswered_count() as u64, "exercise");
        ui.label(theme::body_text(format!("You have {exercises} left to answer under “Show task”.")));
    }
}

fn show_marks(ui: &mut Ui, state: &State) {
    if let Some(suite) = state.test_suite() {
        widgets::full_width_separator(ui);
        run::on_demand::call(|| super::named_tests::show_marks(ui, suite, state.is_work_from_link()));
    }
}

/// Shows the submission link, and says what to do with it.
fn show_link(ui: &mut Ui, state: &State, link: &str, actions: &mut Vec<Action>) {
    let label = "Copy submission link";
    let (instruction, copy) = if state.collects {
        ("You can also copy this link, and hand it in yourself.", Button::secondary(label))
    } else {
        (
            "Nothing is sent from here. Copy this link, and paste it where your teacher collects work.",
            Button::primary(label),
        )
    };
    ui.label(theme::body_text(instruction));
    widgets::text_field(ui, &mut link.to_owned(), "", "Submission link");
    if copy.show(ui).clicked() {
        actions.push(Action::Copy(link.to_owned()));
        actions.push(Action::Copied("Link copied. Paste it wherever you submit your work."));
    }

    let note = match state.test_suite() {
        Some(_) => "The link carries every file of your program, as it is in the editor now.",
        None => "The link replays your solution, so anyone who opens it can verify your work.",
    };
    ui.label(theme::muted_text(ui, note));
}

/// The state of the submission page.
#[derive(Default)]
pub struct SubmissionPage {
    student_name: String,
    /// The submission link and its QR code, cached because encoding is too slow to repeat every frame. The code is `None` if the
    /// link is too long to encode.
    cached_link_and_qr_code: Option<(String, Option<QrCode>)>,
}

impl SubmissionPage {
    /// Shows the page on which a student submits an assignment. It gives a link that replays the student's solution, as text and
    /// as a QR code. It also has a send button if the teacher's server accepts submissions.
    pub fn show(&mut self, ui: &mut Ui, state: &State, actions: &mut Vec<Action>) {
        if let Some(open) = &state.assignment {
            if open.shows_outside_work() {
                show_assignment_notice(ui, &state.saved, open, actions);
                ui.label(theme::muted_text(ui, "You can submit only your own work."));
                return show_marks(ui, state);
            }
            show_unfinished_parts(ui, open);
            self.student_name.clone_from(&open.submitter);
        }

        let link = state.full_url_for_link(&state.submission_link());
        self.show_send_form(ui, state, actions);
        show_link(ui, state, &link, actions);
        show_marks(ui, state);
        self.show_qr_code(ui, link);
    }

    fn show_send_form(&mut self, ui: &mut Ui, state: &State, actions: &mut Vec<Action>) {
        let student = state.assignment.as_ref().and_then(|open| open.scheme.student.as_ref());
        if let Some(student) = student.filter(|_| state.collects) {
            if Button::primary("Send to your teacher").show(ui).clicked() {
                actions.push(Action::HandIn(student.clone()));
            }
            widgets::full_width_separator(ui);
        } else if state.collects {
            widgets::heading(ui, 3, theme::heading_text("Your name"));
            widgets::text_field(
                ui,
                &mut self.student_name,
                "Your full name, and your email address or student number",
                "Your name",
            );
            if state.assignment.as_ref().is_some_and(|open| open.submitter != self.student_name) {
                actions.push(Action::Work(WorkAction::SetSubmitter(self.student_name.clone())));
            }
            ui.add_space(spacing::TIGHT_GAP);
            let named = !self.student_name.trim().is_empty();
            let send = ui.add_enabled_ui(named, |ui| Button::primary("Send to your teacher").show(ui)).inner;
            if send.clicked() {
                actions.push(Action::HandIn(self.student_name.trim().to_owned()));
            }
            widgets::full_width_separator(ui);
        }
    }

    fn show_qr_code(&mut self, ui: &mut Ui, link: String) {
        ui.add_space(spacing::STANDARD_GAP);
        if self.cached_link_and_qr_code.as_ref().is_none_or(|(known, _)| *known != link) {
            let code = widgets::qr::encode_qr(&link);
            self.cached_link_and_qr_code = Some((link, code));
        }
        match self.cached_link_and_qr_code.as_ref().and_then(|(_, code)| code.as_ref()) {
            Some(code) => {
                let side = ui.available_width().within(120.0, 360.0);
                widgets::qr::show_qr_code(ui, code, side, "QR code of the submission link");
            }
            None => {
                ui.label(theme::muted_text(ui, "The link is too long for a QR code."));
            }
        }
    }
}
