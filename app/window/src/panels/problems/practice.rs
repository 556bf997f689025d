//! The parts that all practice problems share: the clues, and the score and debrief after a win.

use actions::Page;
use actions::ProblemKind;
use actions::verdict::Verdict;
use actions::{Action, LessonAction, WorkAction};
use drawing::theme::{self, spacing};
use drawing::widgets::{self, Button};
use eframe::egui::{Id, Ui, accesskit};
use sim::kit::pluralize;
use state::State;
use state::pages::routes::{self, Route, Stop};
use state::problems::assignment::ActiveAssignment;

use state::problems::record::Fact;
use state::storage::saved_state::SavedState;

use crate::panels::failures::story::plain;

/// Shows whether the open assignment or problem is finished.
pub(super) fn show_status(ui: &mut Ui, saved: &SavedState, open: &ActiveAssignment, is_done: bool) {
    let (verdict, status) = match is_done {
        true => (Verdict::Holds, "Done"),
        false if open.is_being_graded() => (Verdict::Undecided, "Checking"),
        false if saved.best_score(open.definition()).is_some() => (Verdict::Undecided, "Solved before"),
        false => (Verdict::Undecided, "To do"),
    };
    widgets::status_badge(ui, verdict, status);
}

/// Closes the open assignment. A practice problem or a stage gives way to the list that it is on.
pub(in crate::panels) fn leave(open: &ActiveAssignment, actions: &mut Vec<Action>) {
    actions.push(Action::Assign(None));
    if open.scheme.practice.is_problem() {
        actions.push(Action::Navigate(Page::problems(open.kind())));
    } else if open.stage().is_some() {
        actions.push(Action::Navigate(Page::Project));
    }
}

/// Tells a newcomer which controls a problem in the workbench needs.
pub(super) fn show_controls_help(ui: &mut Ui, state: &State, open: &ActiveAssignment) {
    let partition = sim::Command::Partition { groups: Vec::new(), span: None };
    let help = match open.kind() {
        _ if !open.scheme.practice.is_problem() => return,
        ProblemKind::FindTheBug if state.lab().runs_sql() => {
            "Edit the script, and press “Test”. A test that fails can show you its interleaving."
        }
        ProblemKind::FindTheBug => {
            "Press “Test” to find a failing run. You then get an explanation of the failure, and hints if you want them."
        }
        _ if open.takes_moves() => "Nothing happens until you make a move. You can undo any move.",
        _ if open.definition().faults == Some(0) => "Select a client or a node to see what it can do.",
        _ if state.is_forbidden_by_puzzle(&partition) => {
            "Select a node, a client, a link or a message to inject a fault or send a request."
        }
        _ => {
            "Select a node, a client, a link or a message to inject a fault or send a request, or drag across links to partition them."
        }
    };
    let time = if state.unsolved_puzzle().is_some() && !open.takes_moves() {
        " Press Play or “Wait 1 s” to let time pass."
    } else {
        ""
    };
    ui.add_space(spacing::TIGHT_GAP);
    ui.label(theme::muted_text(ui, format!("{help}{time}")));
}

/// Says why an attempt at a puzzle has not won, and offers to continue it or to start again.
pub(super) fn show_puzzle_attempt(
    ui: &mut Ui,
    state: &State,
    open: &ActiveAssignment,
    actions: &mut Vec<Action>,
) {
    if open.is_being_graded() || state.seek_progress.is_some() {
        return drop(ui.label(theme::body_text("Checking …")));
    }
    let (verdict, heading, resume, restart) = match state.is_puzzle_out_of_time() {
        true => (
            Verdict::Violated,
            "Time is up",
            Button::secondary("Look at the run"),
            Button::primary("Start again"),
        ),
        false => (
            Verdict::Undecided,
            "Not solved yet",
            Button::primary("Continue"),
            Button::secondary("Start again"),
        ),
    };
    ui.add_space(spacing::STANDARD_GAP);
    let heading = widgets::verdict_heading(ui, verdict, heading);
    ui.ctx().accesskit_node_builder(heading.id, |node| node.set_live(accesskit::Live::Polite));
    // A run that appears to win may still have failed its grading.
    let shortfalls = open.definition().describe_shortfalls(&state.playback);
    for reason in if shortfalls.is_empty() { open.unmet_requirements() } else { &shortfalls } {
        ui.label(theme::body_text(format!("{}.", sim::kit::capitalized(reason))));
    }
    if let Some(feedback) = state.puzzle_feedback() {
        ui.add_space(spacing::STANDARD_GAP);
        show_feedback(ui, 3, feedback);
    }
    ui.add_space(spacing::STANDARD_GAP);
    ui.horizontal_wrapped(|ui| {
        if resume.show(ui).clicked() {
            actions.push(Action::Close);
        }
        if !open.shows_outside_work() && restart.show(ui).clicked() {
            actions.push(Action::Work(WorkAction::Restart));
        }
    });
    show_clues(ui, &state.saved, open, actions);
}

pub(super) fn show_feedback(ui: &mut Ui, heading_level: usize, text: &str) {
    widgets::heading(ui, heading_level, theme::heading_text("Why this has not worked"));
    let label = ui.label(theme::body_text(actions::text_format::bind_units(text)));
    ui.ctx().accesskit_node_builder(label.id, |node| node.set_live(accesskit::Live::Polite));
}

/// Shows the clues that the learner has asked for, and a link to the next one.
pub(in crate::panels) fn show_clues(
    ui: &mut Ui,
    saved: &SavedState,
    open: &ActiveAssignment,
    actions: &mut Vec<Action>,
) {
    /// Marks that a clue has just been asked for, and should be scrolled into view.
    #[derive(Clone, Default)]
    struct NewClue;
    let practice = &open.scheme.practice;
    let id = Id::unique(("clues", &practice.clues));
    let shown = saved.fact_count(&open.work_name(), Fact::Clue);
    for clue in practice.clues.iter().take(shown) {
        ui.add_space(spacing::STANDARD_GAP);
        let label = ui.label(theme::body_text(format!("Clue: {}", plain(clue))));
        ui.ctx().accesskit_node_builder(label.id, |node| node.set_live(accesskit::Live::Polite));
    }
    if ui.data_mut(|data| data.remove_temp::<NewClue>(id)).is_some() {
        ui.scroll_to_cursor(Some(eframe::egui::Align::Max));
    }
    if shown < practice.clues.len() {
        ui.add_space(spacing::STANDARD_GAP);
        if widgets::text_link(ui, if shown == 0 { "Show a clue" } else { "Show another clue" }).clicked() {
            actions.push(Action::Work(WorkAction::RevealClue(shown)));
            ui.data_mut(|data| {
                data.insert_temp(id, NewClue);
            });
        }
    }
}

pub(super) fn show_restart_link(ui: &mut Ui, actions: &mut Vec<Action>) {
    if widgets::text_link(ui, "Start again").clicked() {
        actions.push(Action::Work(WorkAction::Restart));
    }
}

/// Offers the copies of the learner's work that differ from the open one, such as another tab's.
pub(super) fn show_other_copies(
    ui: &mut Ui,
    saved: &SavedState,
    open: &ActiveAssignment,
    actions: &mut Vec<Action>,
) {
    let copies = run::on_demand::call(|| saved.other_copies(open));
    if copies.is_empty() || open.shows_outside_work() {
        return;
    }
    ui.label(theme::muted_text(
        ui,
        "You have other saved work on this task. Restoring it keeps this copy too.",
    ));
    for (index, copy) in copies.iter().enumerate() {
        if widgets::wrapped_link(ui, &format!("Restore copy {} ({})", index + 1, copy.summary)).clicked() {
            actions.push(Action::Work(WorkAction::Restore(copy.text.to_owned())));
        }
    }
    ui.add_space(spacing::STANDARD_GAP);
}

/// Links to what follows the lesson or problem with this title on each of `routes`.
pub(in crate::panels) fn show_next_stops(
    ui: &mut Ui,
    routes: Vec<Route>,
    title: &str,
    actions: &mut Vec<Action>,
) {
    for (route, stop) in routes::next_stops(routes, title) {
        if widgets::wrapped_link(ui, &format!("Next in “{route}”: {}", stop.title())).clicked() {
            actions.push(stop.open_action());
        }
    }
}

pub(super) fn describe_score(open: &ActiveAssignment, score: usize) -> String {
    let commands = pluralize(score as u64, "command");
    match open.scheme.practice.par {
        _ if open.is_repeat => "Solved again".to_owned(),
        _ if open.attempt.is_some() && score == 1 => "Solved at the first attempt".to_owned(),
        _ if open.attempt.is_some() => format!("Solved in {score} attempts"),
        None => "Solved".to_owned(),
        Some(par) if score == par => format!("Solved at par, with {commands}"),
        Some(par) if score < par => format!("Solved under par, with {commands}"),
        Some(par) => format!("Solved with {commands}. Par is {par}"),
    }
}

pub(super) fn show_debrief(
    ui: &mut Ui,
    saved: &SavedState,
    open: &ActiveAssignment,
    (score, violation): (usize, Option<&str>),
    actions: &mut Vec<Action>,
) {
    let practice = &open.scheme.practice;
    let heading = widgets::verdict_heading(ui, Verdict::Holds, &describe_score(open, score));
    ui.ctx().accesskit_node_builder(heading.id, |node| node.set_live(accesskit::Live::Polite));
    // The dialog covers the board, which also says this.
    if let Some(violation) = violation {
        ui.label(theme::muted_text(ui, violation));
        ui.add_space(spacing::TIGHT_GAP);
    }
    for paragraph in practice.debrief.lines() {
        ui.label(theme::body_text(actions::text_format::bind_units(paragraph)));
        ui.add_space(spacing::TIGHT_GAP);
    }
    if !practice.source.is_empty() {
        crate::panels::learning::recap::show_sources(ui, &format!("Source: {}", practice.source));
    }
    if let Some(lesson) = practice.lesson.as_deref().and_then(lessons::find) {
        ui.add_space(spacing::TIGHT_GAP);
        if widgets::wrapped_link(ui, &format!("Lesson: {}", lesson.title)).clicked() {
            actions.extend([Action::Close, Action::Lesson(LessonAction::Begin(lesson.id.clone()))]);
        }
    }
    let is_begun = |stop: &Stop| matches!(stop, Stop::Lesson(lesson) if saved.progress.get(&lesson.id).is_some_and(|it| !it.done.is_empty()));
    let mut begun = routes::short_routes();
    begun.retain(|route| route.stops.iter().any(is_begun));
    show_next_stops(ui, begun, &open.definition().title, actions);
    if let Some(stage) = saved.next_stage().filter(|_| open.kind() == ProblemKind::FindTheBug)
        && widgets::wrapped_link(ui, &format!("Build a store of your own: {}", stage.title)).clicked()
    {
        actions.push(Action::OpenStage(stage.id));
    }
    ui.add_space(spacing::STANDARD_GAP);
    ui.horizontal_wrapped(|ui| {
        let in_series = open.takes_moves().then(|| saved.next_move_puzzle()).flatten();
        if let Some(next) = in_series.or_else(|| saved.next_problem(Some(open.kind())))
            && Button::primary("Next problem").tooltip(&next.assignment.title).show(ui).clicked()
        {
            actions.push(next.open_action());
        }
        let restart = match open.kind() {
            ProblemKind::Brief => "Try another design",
            _ if practice.par.is_some_and(|par| score > par) => "Try for par",
            _ => "Start again",
        };
        if !open.shows_outside_work() && Button::secondary(restart).show(ui).clicked() {
            actions.push(Action::Work(WorkAction::Restart));
        }
        if Button::secondary("All problems").show(ui).clicked() {
            actions.push(Action::Navigate(Page::problems(open.kind())));
        }
        if open.attempt.is_none() && Button::secondary("Look at the run").show(ui).clicked() {
            actions.push(Action::Close);
        }
    });
}
