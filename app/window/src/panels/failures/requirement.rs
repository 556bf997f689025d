//! How the open run does on the requirement of the test that it comes from.

use actions::command::MenuCommand;
use actions::text_format::bind_units;
use actions::verdict::Verdict;
use actions::{Action, Selection};
use drawing::theme::{self, spacing};
use drawing::widgets;
use eframe::egui::Ui;
use lessons::assignment::judge::unmet::{RequirementStatus, Unmet};
use sim::kit::capitalized;
use state::State;

use super::story::plain;
use crate::panels::debugger::{failure, origin};

/// Shows the result, if the run has a requirement. Returns whether that takes the place of the run's own verdict.
pub(in crate::panels) fn show(ui: &mut Ui, state: &State, actions: &mut Vec<Action>) -> bool {
    let Some(check) = state.requirement_check() else { return false };
    let text = bind_units(plain(&check.requirement().text).trim_end_matches('.'));
    if let Some(unmet) = state.unmet_requirement() {
        widgets::verdict_heading(ui, Verdict::Violated, &format!("Requirement not met: {text}"));
        run::on_demand::call(|| show_unmet(ui, state, unmet, actions));
        return true;
    }

    let result = match check.status() {
        None => "is being checked…".to_owned(),
        Some(RequirementStatus::Met) => "is met in this run.".to_owned(),
        Some(RequirementStatus::Unmet(_)) => "is not met either.".to_owned(),
        Some(RequirementStatus::Undecided(reason)) => format!("is undecided: {reason}."),
    };
    ui.label(theme::secondary_text(ui, format!("The requirement “{text}” {result}")));
    check.status().is_none()
}

fn show_unmet(ui: &mut Ui, state: &State, unmet: &Unmet, actions: &mut Vec<Action>) {
    let headline = state.add_actor_kinds_to_sentence(&unmet.headline);
    ui.label(theme::body_text(bind_units(&format!("{}.", capitalized(&headline)))));
    ui.add_space(spacing::TIGHT_GAP);
    failure::show_debug_button(ui, state, actions);

    for request in &unmet.requests {
        let row = widgets::timed_event_row(ui, &request.at.to_string(), &bind_units(&request.clause));
        let target =
            request.node.map_or_else(|| "the client sends".to_owned(), |node| format!("{node} receives"));
        if row.on_hover_text(format!("Go to where {target} this request")).clicked() {
            actions.push(Action::Seek(request.moment));
            // Outside the debugger, the node's card would cover this list.
            if state.is_debugging() {
                actions.push(Action::Select(request.node.map_or(Selection::None, Selection::Actor)));
            }
        }
    }
    if let Some(rest) = unmet.describe_rest(unmet.requests.len()) {
        ui.label(theme::muted_text(ui, format!("{rest}.")));
    }
    if let Some(first) = unmet.requests.first() {
        origin::show_trail_starts(ui, state, &[first.operation], actions);
    }

    let is_at_request = unmet.requests.first().is_some_and(|first| first.moment == unmet.moment);
    if state.is_debugging()
        && !is_at_request
        && widgets::text_link(ui, &format!("Go to {}", unmet.moment.at)).clicked()
    {
        actions.push(Action::Menu(MenuCommand::DebugFailure));
    }
}
