//! Offers and shows the hints about the failure of a learner's own program.

use actions::{Action, SidePanelTab};
use drawing::theme::{self, spacing};
use drawing::widgets::{self, Button};
use eframe::egui::{Label, ProgressBar, Ui, accesskit};
use run::story::hints::{HintStage, Hints};
use state::State;

use super::story::plain;
use crate::panels::debugger::wording::short_location;

pub(super) fn show_hints(ui: &mut Ui, state: &State, actions: &mut Vec<Action>) {
    if let Some(open) = state.problem_with_own_hints() {
        crate::panels::problems::practice::show_clues(ui, &state.saved, open, actions);
        return ui.add_space(spacing::STANDARD_GAP);
    }
    if let Some(given) = state.hints() {
        ui.label(theme::heading_text("Hints"));
        match given.ready() {
            Some(hints) => show_stages(ui, state, hints, given.stage, actions),
            None => {
                if let Some(hints) = given.builder.hints_up_to(HintStage::Question) {
                    show_stages(ui, state, hints, HintStage::Question, actions);
                }
                ui.label(theme::muted_text(ui, "Rerunning your program to find where it first goes wrong…"));
                ui.add(ProgressBar::new(given.builder.share_done()).desired_width(ui.available_width()));
            }
        }
        ui.add_space(spacing::STANDARD_GAP);
    }
    let label = match state.next_hint_stage() {
        None => return,
        Some(HintStage::Question) => "Help me find my bug",
        Some(HintStage::Function) => "Which function?",
        Some(HintStage::Lines) => "Which lines?",
    };
    if Button::secondary(label).tooltip("A hint never shows the repair").full_width().show(ui).clicked() {
        actions.push(Action::NextHint);
    }
}

fn show_stages(ui: &mut Ui, state: &State, hints: &Hints, stage: HintStage, actions: &mut Vec<Action>) {
    announce(ui, plain(&hints.question));
    if stage >= HintStage::Function {
        announce(ui, plain(&hints.describe_function()));
    }
    if stage < HintStage::Lines {
        return;
    }
    for suspect in &hints.lines {
        let place = short_location(state.locate_line(suspect.line));
        ui.add(Label::new(theme::mono_text(format!("{place}  {}", suspect.text))).wrap());
        ui.label(theme::secondary_text(ui, plain(&suspect.evidence)));
        ui.add_space(spacing::TIGHT_GAP);
    }
    if widgets::text_link(ui, "Show these lines in the editor").clicked() {
        if let Some(first) = hints.lines.first() {
            crate::panels::code::scroll_to_line(ui, first.line);
        }
        actions.push(Action::ShowTab(SidePanelTab::CodeEditor));
    }
}

/// Shows a paragraph that a screen reader reads out when it appears.
fn announce(ui: &mut Ui, text: String) {
    let label = ui.label(theme::body_text(text));
    ui.ctx().accesskit_node_builder(label.id, |node| node.set_live(accesskit::Live::Polite));
    ui.add_space(spacing::TIGHT_GAP);
}
