//! The viewer for a history imported from a file. It replaces the run and has a timeline, playback controls and the checker's
//! results with their proofs.

use actions::command::MenuCommand;
use actions::icon::Icon;
use actions::text_format::format_count_with_noun;
use actions::verdict::Verdict;
use actions::within::Within;
use actions::{Action, Overlay, Selection};
use check::check::GuaranteeResult;
use drawing::icons;
use drawing::shortcuts::shortcut_label;
use drawing::theme::{self, TextSize, spacing};
use drawing::timeline::{self, Timeline};
use drawing::widgets::{self, Button};
use eframe::egui::{Align, CentralPanel, Frame, Layout, Margin, Panel, ScrollArea, Ui, vec2};
use run::verdict::guarantees::describe_standard_guarantee;
use state::pages::history::ImportedHistorySession;

use super::consistency_models;
use crate::panels::failures::verdict;
use crate::panels::top_bar;

/// The state of the history viewer.
#[derive(Default)]
pub struct HistoryViewer {
    timeline: Timeline,
    history_name: String,
}

impl HistoryViewer {
    /// Shows the viewer for an operation history that was imported from a file. `is_phone` selects a single-column layout.
    pub fn show(
        &mut self,
        ui: &mut Ui,
        history: &ImportedHistorySession,
        is_phone: bool,
        actions: &mut Vec<Action>,
    ) {
        if self.history_name != history.file_name() {
            *self = Self { history_name: history.file_name().to_owned(), ..Self::default() };
        }
        let bar = Frame::new().fill(theme::palette(ui).panel).inner_margin(Margin::symmetric(12, 0));
        let height = if is_phone { 52.0 } else { spacing::TOP_BAR_HEIGHT };
        Panel::top("history top")
            .exact_size(height)
            .frame(bar)
            .show(ui, |ui| show_top_bar(ui, history, is_phone, actions));
        if is_phone {
            let bar = Frame::new().fill(theme::palette(ui).raised).inner_margin(Margin::symmetric(16, 0));
            Panel::bottom("history controls").exact_size(60.0).frame(bar).show(ui, |ui| {
                ui.horizontal_centered(|ui| show_playback_controls(ui, history, actions));
            });
            let told = theme::panel_frame(ui).inner_margin(Margin::symmetric(16, 8));
            let share = ui.available_height() * 0.45;
            Panel::bottom("history claims").exact_size(share).frame(told).show(ui, |ui| {
                show_check_results(ui, history, actions);
            });
        } else {
            let told =
                theme::panel_frame(ui).inner_margin(Margin { left: 16, right: 12, top: 16, bottom: 8 });
            let width = spacing::INSPECTOR_WIDTH + 40.0;
            Panel::right("history claims").exact_size(width).resizable(false).frame(told).show(ui, |ui| {
                show_check_results(ui, history, actions);
            });
        }
        CentralPanel::default()
            .frame(theme::canvas_background_frame(ui))
            .show(ui, |ui| self.show_timeline(ui, history, actions));
    }

    fn show_timeline(&mut self, ui: &mut Ui, history: &ImportedHistorySession, actions: &mut Vec<Action>) {
        let proof = history.counterexample_operation_ids();
        let story = history.timeline_data();
        let shown = timeline::TimelineInputs {
            proof: &proof,
            broken_at: history.violated_at(),
            ..timeline::TimelineInputs::new(
                story,
                history.playhead_position(),
                story.end,
                history.selection(),
            )
        };
        let wanted = timeline::preferred_height(story).within(160.0, ui.available_height().max(160.0));
        let asked =
            ui.allocate_ui(vec2(ui.available_width(), wanted), |ui| self.timeline.show(ui, shown)).inner;
        actions.extend(asked.into_iter().map(|action| match action {
            Action::Seek(moment) => Action::History(actions::ImportedHistoryAction::Seek(moment)),
            Action::Select(selection) => Action::History(actions::ImportedHistoryAction::Select(selection)),
            Action::ShowEvent(event) => Action::History(actions::ImportedHistoryAction::Flag(event.0)),
            other => other,
        }));
    }
}

fn show_top_bar(ui: &mut Ui, history: &ImportedHistorySession, is_phone: bool, actions: &mut Vec<Action>) {
    ui.horizontal_centered(|ui| {
        let (rect, _) = ui.allocate_exact_size(theme::square_control_size(ui), eframe::egui::Sense::hover());
        let colour = theme::palette(ui).leader;
        icons::paint_icon(ui.painter(), Icon::Logo, rect.center(), spacing::LARGE_ICON_SIZE, colour);
        if !is_phone {
            ui.label(theme::subtitle_text(history.file_name()));
            ui.label(theme::secondary_text(ui, history_summary(history)));
            ui.add_space(spacing::WIDE_GAP);
            show_playback_controls(ui, history, actions);
        }
        ui.with_layout(Layout::right_to_left(Align::Center), |ui| {
            if widgets::icon_button(ui, Icon::Close, "Back to the run", "").clicked() {
                actions.push(Action::History(actions::ImportedHistoryAction::Close));
            }
            if widgets::icon_button(ui, Icon::Theme, MenuCommand::ToggleTheme.entry().label, "").clicked() {
                actions.push(Action::Menu(MenuCommand::ToggleTheme));
            }
            show_verdict_badge(ui, history);
            if is_phone {
                ui.add(eframe::egui::Label::new(theme::subtitle_text(history.file_name())).truncate());
            }
        });
    });
}

fn history_summary(history: &ImportedHistorySession) -> String {
    let count = history.timeline_data().operations.len();
    format!("{}, {}", format_count_with_noun(count as u64, "operation"), history.format_name())
}

/// Shows a badge with the consistency verdict for an imported history. A violation is reported as such only once playback has
/// reached it.
fn show_verdict_badge(ui: &mut Ui, history: &ImportedHistorySession) {
    let Some(judged) = history.consistency_check() else { return };
    let broken = history.violated_at().is_some_and(|at| at <= history.playhead_position().at);
    let chosen =
        judged.guarantee_results().iter().find(|claim| Some(claim.guarantee) == history.selected_guarantee());
    let name = chosen.map(actions::text_format::violation_name).unwrap_or_default();
    let (asked, others): (Vec<_>, Vec<_>) =
        judged.guarantee_results().iter().partition(|claim| history.is_expected_to_satisfy(claim.guarantee));
    let violated = asked.iter().find(|claim| claim.holds == Some(false));
    // If nothing that is expected can be checked, only a history that satisfies everything else passes.
    let all_hold =
        if asked.is_empty() { &others } else { &asked }.iter().all(|claim| claim.holds == Some(true));
    let is_asked = history.selected_guarantee().is_none_or(|chosen| history.is_expected_to_satisfy(chosen));
    let (verdict, words) = match (broken, history.violated_at(), judged.is_done()) {
        (true, ..) if !is_asked => (Verdict::NotGuaranteed, format!("{name} (allowed)")),
        (true, ..) => (Verdict::Violated, name),
        (false, Some(at), _) => (Verdict::Holds, format!("No violation before {at}")),
        (false, None, _) if let Some(claim) = violated => {
            (Verdict::Violated, actions::text_format::violation_name(claim))
        }
        (false, None, true) if all_hold => (Verdict::Holds, "All guarantees hold".to_owned()),
        (false, None, true) if asked.is_empty() => {
            (Verdict::Undecided, "No required guarantee can be checked".to_owned())
        }
        (false, None, true) => (Verdict::Undecided, "Some checks undecided".to_owned()),
        (false, None, false) => {
            (Verdict::Undecided, format!("Checking: {:.0} %", judged.progress_fraction() * 100.0))
        }
    };
    widgets::verdict_badge(ui, verdict, &words);
}

fn show_playback_controls(ui: &mut Ui, history: &ImportedHistorySession, actions: &mut Vec<Action>) {
    let mut press = |clicked: bool, key: MenuCommand| {
        if clicked {
            actions.push(Action::Menu(key));
        }
    };
    for key in [MenuCommand::GoToStart, MenuCommand::StepBack] {
        press(top_bar::command_icon_button(ui, key).clicked(), key);
    }
    let (icon, name) = if history.is_playing() { (Icon::Pause, "Pause") } else { (Icon::Play, "Play") };
    let key = MenuCommand::PlayOrPause;
    press(widgets::round_button(ui, icon, name, &shortcut_label(ui.ctx(), key)).clicked(), key);
    for key in [MenuCommand::StepForward, MenuCommand::GoToEnd] {
        press(top_bar::command_icon_button(ui, key).clicked(), key);
    }
    ui.add_space(spacing::STANDARD_GAP);
    let now = history.playhead_position().at.to_string();
    ui.label(eframe::egui::RichText::new(now).font(theme::mono_medium_font(TextSize::Subtitle)));
}

fn show_check_results(ui: &mut Ui, history: &ImportedHistorySession, actions: &mut Vec<Action>) {
    ScrollArea::vertical().auto_shrink([false, false]).show(ui, |ui| {
        show_selected_operation(ui, history);
        if let Some(why_not) = history.uncheckable_reason() {
            widgets::verdict_heading(ui, Verdict::Undecided, "This history cannot be checked");
            ui.label(theme::body_text(why_not));
            return;
        }
        let Some(judged) = history.consistency_check() else { return };
        widgets::heading(ui, 2, theme::title_text("Guarantees"));
        if !judged.is_done() {
            ui.label(theme::secondary_text(
                ui,
                format!("Checking: {:.0} %", judged.progress_fraction() * 100.0),
            ));
        }
        let chosen = history.selected_guarantee();
        let (asked, besides): (Vec<&GuaranteeResult>, Vec<&GuaranteeResult>) = judged
            .guarantee_results()
            .iter()
            .partition(|claim| history.is_expected_to_satisfy(claim.guarantee));
        for claim in asked {
            show_guarantee_check_result(ui, claim, true, chosen == Some(claim.guarantee), actions);
        }
        if !besides.is_empty() {
            ui.add_space(spacing::STANDARD_GAP);
            ui.label(theme::secondary_text(ui, "Also checked, but not required"));
        }
        for claim in besides {
            show_guarantee_check_result(ui, claim, false, chosen == Some(claim.guarantee), actions);
        }
        ui.add_space(spacing::STANDARD_GAP);
        if Button::secondary(MenuCommand::ShowConsistencyModels.entry().label).full_width().show(ui).clicked()
        {
            actions.push(Action::Open(Overlay::ConsistencyModels));
        }
        show_import_notes(ui, history);
    });
}

fn show_guarantee_check_result(
    ui: &mut Ui,
    result: &GuaranteeResult,
    is_required: bool,
    is_selected: bool,
    actions: &mut Vec<Action>,
) {
    let verdict = match result.holds {
        Some(true) => Verdict::Holds,
        Some(false) if !is_required => Verdict::NotGuaranteed,
        Some(false) => Verdict::Violated,
        None => Verdict::Undecided,
    };
    let name = describe_standard_guarantee(result.guarantee.name());
    let status = if verdict == Verdict::Undecided { " (undecided)" } else { "" };
    if widgets::guarantee_status_row(ui, verdict, &format!("{}{status}", name.title))
        .on_hover_text(name.definition)
        .clicked()
    {
        actions.push(Action::History(actions::ImportedHistoryAction::Choose(result.guarantee)));
    }
    if !is_selected {
        return;
    }
    ui.label(theme::secondary_text(ui, name.definition));
    if let Some(evidence) = &result.evidence {
        consistency_models::show_counterexample_text(ui, evidence);
    }
    let witness = result.witness.as_ref().map(|witness| witness.sentence.as_str());
    if let Some(told) = witness.or(result.undecided.as_deref()) {
        ui.label(theme::secondary_text(ui, told));
    }
}

/// Shows the details of the operation selected on the timeline.
fn show_selected_operation(ui: &mut Ui, history: &ImportedHistorySession) {
    let Selection::Operation(id) = history.selection() else { return };
    let operations = &history.timeline_data().operations;
    let Some(operation) = usize::try_from(id.0).ok().and_then(|at| operations.get(at)) else { return };
    let lane = history.timeline_data().lane(operation.client).map_or("", |lane| &*lane.name);
    widgets::heading(ui, 2, theme::title_text(operation.result_label()));
    let told = match operation.completed {
        Some(at) => format!("{lane} sent the request at {} and got a response at {at}.", operation.invoked),
        None => format!("{lane} sent the request at {}. The file contains no response.", operation.invoked),
    };
    ui.label(theme::secondary_text(ui, told));
    widgets::key_value_row(ui, "outcome", verdict::outcome_text(operation.outcome));
    widgets::full_width_separator(ui);
}

fn show_import_notes(ui: &mut Ui, history: &ImportedHistorySession) {
    ui.add_space(spacing::STANDARD_GAP);
    if !history.has_timestamps() {
        ui.label(theme::secondary_text(ui, "The file has no timestamps, so its events are spaced evenly."));
    }
    let Some(judged) = history.consistency_check() else { return };
    let imported = judged.imported_history();
    let guessed = if imported.guessed { ", which was inferred from the operations" } else { "" };
    ui.label(theme::secondary_text(ui, format!("Checked against the “{}” model{guessed}.", imported.model)));
    for note in &imported.notes {
        ui.label(theme::secondary_text(ui, note.as_str()));
    }
}
