//! “Check every order”: the scope, the progress, the answer and the outcomes.
//!
//! The same panel is a dialog over the workbench, the column beside the board, and a lesson's figure.

mod outcomes;
mod scope;

use actions::Action;
use actions::OrderAction;
use actions::icon::Icon;
use actions::number_format::format_grouped_digits;
use actions::orders::TITLE;
use actions::text_format::format_count_with_noun;
use actions::verdict::Verdict;
use drawing::theme::{self, spacing};
use drawing::widgets::{self, Button};
use eframe::egui::accesskit::Live;
use eframe::egui::{Align, Frame, Id, Layout, Margin, Modal, Rect, Role, ScrollArea, Sense, Ui, Vec2};
use run::search::every_order::MAX_BYTES;
use run::search::order_check::{OrderCheck, Report, Status};
use state::State;

use crate::panels::failures::tested_program;
use scope::ScopeForm;
use sim::kit::capitalized;

const MAX_DIALOG_WIDTH: f32 = 440.0;
/// A figure's lines would be hard to follow across a whole stage.
const MAX_FIGURE_WIDTH: f32 = 560.0;
const GUIDE_LABEL: &str = "Guide my moves";

#[derive(Default)]
pub(crate) struct OrderPanel {
    form: ScopeForm,
    /// Whether the form is open although there is a check.
    is_editing: bool,
}

impl OrderPanel {
    pub(crate) fn show_dialog(&mut self, ui: &Ui, state: &State, actions: &mut Vec<Action>) {
        let screen = ui.ctx().content_rect();
        let frame = Frame::popup(ui.style()).inner_margin(spacing::PANEL_MARGIN);
        let modal = Modal::new(Id::unique("every order")).frame(frame).show(ui.ctx(), |ui| {
            ui.set_width(MAX_DIALOG_WIDTH.min(screen.width() - 2.0 * spacing::SECTION_GAP));
            show_title(ui, actions);

            let height = screen.height() - 6.0 * spacing::SECTION_GAP;
            let body = ScrollArea::vertical().max_height(height).min_scrolled_height(height);
            body.auto_shrink([false, true]).show(ui, |ui| self.show(ui, state, true, actions));
        });
        if modal.should_close() {
            actions.push(OrderAction::ClosePanel.into());
        }
    }

    pub(crate) fn show_column(&mut self, ui: &mut Ui, state: &State, actions: &mut Vec<Action>) {
        theme::keep_scroll_bars_visible(ui);
        ScrollArea::vertical().id_salt("every order").auto_shrink(false).min_scrolled_height(0.0).show(
            ui,
            |ui| {
                show_title(ui, actions);
                self.show(ui, state, true, actions);
                super::moves::show_played_moves(ui, state, actions);
            },
        );
    }

    pub(crate) fn show_figure(
        &mut self,
        ui: &mut Ui,
        state: &State,
        is_editable: bool,
        actions: &mut Vec<Action>,
    ) {
        theme::keep_scroll_bars_visible(ui);
        ScrollArea::vertical().id_salt("every order").auto_shrink(false).min_scrolled_height(0.0).show(
            ui,
            |ui| {
                let margin = if theme::is_touch_mode(ui) { spacing::STANDARD_GAP as i8 } else { 0 };
                Frame::new().inner_margin(Margin::symmetric(margin, 4)).show(ui, |ui| {
                    ui.set_max_width(ui.available_width().min(MAX_FIGURE_WIDTH));
                    self.show(ui, state, is_editable, actions);
                });
            },
        );
    }

    fn show(&mut self, ui: &mut Ui, state: &State, is_editable: bool, actions: &mut Vec<Action>) {
        ui.spacing_mut().item_spacing = Vec2::splat(spacing::STANDARD_GAP);
        let check = state.playback.order_check();
        announce(ui, state);

        match check {
            _ if is_editable && (check.is_none() || self.is_editing) => self.show_form(ui, state, actions),
            // A phone has room for little more than what changes with each move.
            Some(check) if check.request.is_guided && theme::is_touch_mode(ui) => {
                show_check(ui, state, check, actions);
                ui.separator();
                self.show_scope(ui, state, check, is_editable, actions);
            }
            Some(check) => {
                self.show_scope(ui, state, check, is_editable, actions);
                ui.separator();
                show_check(ui, state, check, actions);
            }
            None => drop(ui.label(theme::muted_text(ui, "No check has run yet."))),
        }
    }

    fn show_form(&mut self, ui: &mut Ui, state: &State, actions: &mut Vec<Action>) {
        if state.lesson.is_none() {
            let start = if state.is_on_free_board() { "this move" } else { "the start of a run" };
            ui.label(theme::muted_text(
                ui,
                format!("Tries every order of moves from {start}, within this scope."),
            ));
        }
        let is_submitted = self.form.show(ui, state);

        let is_guided = state.playback.order_check().is_some_and(|check| check.request.is_guided);
        let mut wanted = is_submitted.then_some(is_guided);
        ui.horizontal_wrapped(|ui| {
            if Button::primary("Check").show(ui).clicked() {
                wanted = Some(is_guided && state.lesson.is_some());
            }
            let guide = Button::secondary(GUIDE_LABEL)
                .tooltip("Mark each move as safe or not, and list the outcomes");
            if state.mode_switch().is_some() && guide.show(ui).clicked() {
                wanted = Some(true);
            }
            if self.is_editing && Button::secondary("Cancel").show(ui).clicked() {
                self.is_editing = false;
            }
        });
        ui.label(theme::secondary_text(ui, format!("A check stops at {} MiB of memory.", MAX_BYTES >> 20)));

        if let Some(is_guided) = wanted
            && let Some(scope) = self.form.submit()
        {
            self.is_editing = false;
            actions.push(OrderAction::Check { scope, is_guided }.into());
        }
    }

    fn show_scope(
        &mut self,
        ui: &mut Ui,
        state: &State,
        check: &OrderCheck,
        is_editable: bool,
        actions: &mut Vec<Action>,
    ) {
        let scope = &check.request.scope;
        scope::show_summary(ui, scope);
        if !is_editable {
            return;
        }

        ui.horizontal(|ui| {
            if widgets::text_link(ui, "Change the scope").clicked() {
                self.form.load(scope, &state.playback);
                self.is_editing = true;
            }
            ui.add_space(spacing::STANDARD_GAP);

            let is_guided = check.request.is_guided;
            if state.mode_switch().is_some() && widgets::checkbox_row(ui, is_guided, GUIDE_LABEL).clicked() {
                let scope = state.playback.remaining_order_scope().unwrap_or_else(|| scope.clone());
                actions.push(OrderAction::Check { scope, is_guided: !is_guided }.into());
            }
        });
    }
}

fn show_title(ui: &mut Ui, actions: &mut Vec<Action>) {
    ui.horizontal(|ui| {
        widgets::heading(ui, 2, theme::title_text(TITLE));
        ui.with_layout(Layout::right_to_left(Align::Center), |ui| {
            if widgets::icon_button(ui, Icon::Close, "Close the check", "").clicked() {
                actions.push(OrderAction::ClosePanel.into());
            }
        });
    });
}

fn show_check(ui: &mut Ui, state: &State, check: &OrderCheck, actions: &mut Vec<Action>) {
    let report = state.playback.order_report();
    let is_guided = check.request.is_guided;

    let tested = state.program_of_order_check();
    if let Some(tested) = tested.filter(|tested| !tested.is_current) {
        if tested_program::show_out_of_date(ui, state, tested, "Check this version") {
            let scope = state.playback.remaining_order_scope().unwrap_or_else(|| check.request.scope.clone());
            actions.push(OrderAction::Check { scope, is_guided }.into());
        }
        return;
    }

    // The answer changes with each move, so it keeps its height and the outcomes stay in place.
    let top = ui.cursor().top();
    match report {
        Some(report) => show_answer(ui, report, is_guided, actions),
        None => show_progress(ui, state, actions),
    }
    if let Some(report) = report.filter(|_| is_guided) {
        show_requests(ui, state, report, actions);
    }
    if is_guided {
        let id = ui.scope_id().with(("answer height", std::sync::Arc::as_ptr(&check.request) as usize));
        let height = ui.cursor().top() - top;
        let tallest = ui.data_mut(|data| {
            let tallest = data.get_temp_mut_or(id, height);
            *tallest = tallest.max(height);
            *tallest
        });
        ui.add_space(tallest - height);
    }

    outcomes::show(ui, state, check, actions);
    if let Some(report) = report.filter(|report| is_guided && !report.summary.is_empty()) {
        ui.label(theme::secondary_text(ui, report.summary.as_str()));
    }
    // A lesson's text says which of its programs is checked.
    if let Some(tested) = tested.filter(|_| state.lesson.is_none()) {
        tested_program::show_version(ui, state, tested);
    }
}

fn show_progress(ui: &mut Ui, state: &State, actions: &mut Vec<Action>) {
    widgets::verdict_heading(ui, Verdict::Undecided, "Checking…");
    let (states, depth, bytes) =
        state.order_progress().map_or((0, 0, 0), |counts| (counts.states, counts.depth, counts.bytes));

    let states = format_grouped_digits(states as i64);
    let moves = format_count_with_noun(depth.into(), "move");
    ui.label(theme::body_text(format!("{states} states, and every order of up to {moves}")));
    ui.horizontal(|ui| {
        if Button::secondary("Stop").show(ui).clicked() {
            actions.push(OrderAction::Stop.into());
        }
        ui.label(theme::secondary_text(ui, format!("{} of {} MiB of memory", bytes >> 20, MAX_BYTES >> 20)));
    });
}

fn show_answer(ui: &mut Ui, report: &Report, is_guided: bool, actions: &mut Vec<Action>) {
    let verdict = match report.status {
        Status::Fails => Verdict::Violated,
        Status::Passes => Verdict::Holds,
        Status::Unfinished => Verdict::Undecided,
        Status::Refused => {
            widgets::verdict_heading(ui, Verdict::NotGuaranteed, "Every order cannot be checked");
            ui.label(theme::body_text(report.headline.as_str()));
            return;
        }
    };
    widgets::verdict_heading(ui, verdict, &report.headline);
    if is_guided {
        return;
    }

    ui.label(theme::muted_text(ui, report.summary.as_str()));
    if let Some(path) = &report.failure
        && Button::primary("Open the failing run").show(ui).clicked()
    {
        actions.push(OrderAction::OpenPath { path: path.clone(), is_failure: true }.into());
    }
}

/// Offers the next request of each client. One that is still waiting for a response has to wait.
fn show_requests(ui: &mut Ui, state: &State, report: &Report, actions: &mut Vec<Action>) {
    for request in &report.next_requests {
        let Some((client, words)) = scope::split_request(request) else { continue };
        let is_idle = state.playback.view().actor(client).is_none_or(|actor| actor.waiting.is_none());
        let label = format!("Send {client}'s {words}");

        ui.horizontal(|ui| {
            let button = ui.add_enabled_ui(is_idle, |ui| Button::secondary(&label).show(ui)).inner;
            actions.extend(button.clicked().then(|| Action::Do(request.clone())));
            if let Some(outlook) = report.outlook(request) {
                let description = capitalized(&outlook.to_string());
                ui.ctx().accesskit_node_builder(button.id, |node| node.set_description(description));
                drawing::board::outlook::show(ui, outlook);
            }
        });
    }
}

/// Has a screen reader say the answer when it arrives or changes.
fn announce(ui: &Ui, state: &State) {
    let mut words = String::new();
    if state.program_of_order_check().is_some_and(|tested| !tested.is_current) {
        words.push_str("The check is out of date.");
    } else if let Some((check, report)) = state.playback.order_check().zip(state.playback.order_report()) {
        words.clone_from(&report.headline);
        if report.has_every_outcome {
            let count = check.possible_outcomes().count() as u64;
            words += &format!(" {}.", format_count_with_noun(count, "possible outcome"));
        }
    }

    let region = ui.interact(
        Rect::from_min_size(ui.max_rect().min, Vec2::ZERO),
        Id::unique("order answer"),
        Sense::hover(),
    );
    ui.ctx().accesskit_node_builder(region.id, |node| {
        node.set_role(Role::Status);
        node.set_label(words);
        node.set_live(Live::Polite);
    });
}
