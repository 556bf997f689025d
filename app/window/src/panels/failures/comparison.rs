//! The "Side by side" panel: chooses a second run to compare with, and shows both runs' guarantees and their first difference.

use actions::command::MenuCommand;
use actions::{Action, ComparisonVariation, SidePanelTab};
use drawing::theme::{self, spacing};
use drawing::widgets::{self, Button};
use eframe::egui::{self, Popup, Ui};
use run::Playback;
use sim::Lab;
use state::State;
use state::failures::comparison::{FirstDifferenceBetweenRuns, SideBySideComparison};
use state::failures::headline::VerdictHeadline;
use state::palette_search;

use super::guarantees;

/// The state of the comparison panel's text fields.
#[derive(Default)]
pub struct ComparisonPanel {
    setting_override_input: String,
    lab_search_query: String,
    /// The labs that match the query, cached until the query changes.
    labs_matching_query: Option<Vec<&'static dyn Lab>>,
}

impl ComparisonPanel {
    /// Shows the "Side by side" panel, which chooses a second run and compares it with the open one.
    pub fn show(&mut self, ui: &mut Ui, state: &State, actions: &mut Vec<Action>) {
        widgets::heading(ui, 2, theme::title_text("Side by side"));
        ui.label(theme::secondary_text(
            ui,
            "Compare this run with a second one that has the same seed and faults but differs in one respect. \
             Your actions apply to both runs.",
        ));
        ui.add_space(spacing::STANDARD_GAP);
        if let Some(comparison) = &state.beside {
            show_active_comparison(ui, &state.playback, comparison, actions);
            widgets::full_width_separator(ui);
        }
        self.show_comparison_form(ui, &state.playback, actions);
    }

    fn show_comparison_form(&mut self, ui: &mut Ui, playback: &Playback, actions: &mut Vec<Action>) {
        let mut compare =
            |change| actions.push(Action::Comparison(actions::ComparisonAction::Compare(change)));
        widgets::heading(ui, 3, theme::heading_text("Change one setting in the second run"));
        let picker = widgets::dropdown_button(ui, "Toggle a planted bug", "");
        Popup::menu(&picker).show(|ui| {
            for pothole in playback.lab().potholes() {
                if ui.button(pothole.title).clicked() {
                    compare(ComparisonVariation::Setting(setting_that_toggles_pothole(
                        playback,
                        pothole.set,
                    )));
                    ui.close();
                }
            }
        });
        ui.add_space(spacing::TIGHT_GAP);
        let field = widgets::text_field(
            ui,
            &mut self.setting_override_input,
            "nodes=7",
            "Setting to change, as name=value",
        );
        let entered = field.lost_focus() && ui.input(|input| input.key_pressed(egui::Key::Enter));
        if entered && self.setting_override_input.contains('=') {
            compare(ComparisonVariation::Setting(self.setting_override_input.trim().to_owned()));
        }
        ui.add_space(spacing::STANDARD_GAP);
        widgets::heading(ui, 3, theme::heading_text("Compare with another lab"));
        let field = widgets::text_field(ui, &mut self.lab_search_query, "Find a lab", "Find a lab");
        let entered = field.lost_focus() && ui.input(|input| input.key_pressed(egui::Key::Enter));
        if field.changed() {
            self.labs_matching_query = None;
        }
        let here = playback.lab().about().id;
        let labs = self
            .labs_matching_query
            .get_or_insert_with(|| palette_search::matching_labs(&self.lab_search_query));
        let labs: Vec<_> = labs.iter().filter(|lab| lab.about().id != here).collect();
        if labs.is_empty() {
            ui.label(theme::secondary_text(ui, "No other lab matches your search."));
        }
        if entered
            && !self.lab_search_query.trim().is_empty()
            && let Some(first) = labs.first()
        {
            compare(ComparisonVariation::Lab(first.about().id));
        }
        for lab in labs {
            if Button::secondary(lab.about().title).full_width().show(ui).clicked() {
                compare(ComparisonVariation::Lab(lab.about().id));
            }
        }
    }
}

/// Returns the `name=value` setting that toggles a pothole (a planted bug). `pothole_setting` is the setting that enables it; if
/// the open run already has that value, the result restores the default instead.
fn setting_that_toggles_pothole(playback: &Playback, pothole_setting: &str) -> String {
    let Some((id, value)) = pothole_setting.split_once('=') else { return pothole_setting.to_owned() };
    let parameters = &playback.run().parameters;
    let Some(parameter) = playback.lab().parameters().iter().find(|parameter| parameter.id == id) else {
        return pothole_setting.to_owned();
    };
    let on = parameters.get(id).is_some_and(|now| parameter.format_value(now) == value);
    if on {
        format!("{id}={}", parameter.format_value(parameter.default))
    } else {
        pothole_setting.to_owned()
    }
}

fn show_active_comparison(
    ui: &mut Ui,
    playback: &Playback,
    comparison: &SideBySideComparison,
    actions: &mut Vec<Action>,
) {
    let same_lab = matches!(comparison.difference_from_original(), ComparisonVariation::Setting(_));
    if same_lab {
        show_first_difference(
            ui,
            "First difference",
            comparison,
            comparison.first_trace_difference(),
            actions,
        );
    }
    show_first_difference(
        ui,
        "First difference visible to clients",
        comparison,
        comparison.first_client_difference(),
        actions,
    );
    if comparison.unsupported_command_count() > 0 {
        let commands = actions::text_format::format_count_with_noun(
            comparison.unsupported_command_count() as u64,
            "command",
        );
        let text = format!("The second run skips {commands} that its lab does not support.");
        ui.label(theme::secondary_text(ui, text));
    }
    ui.add_space(spacing::STANDARD_GAP);
    if same_lab && Button::secondary("Change settings in both runs").full_width().show(ui).clicked() {
        actions.push(Action::ShowTab(SidePanelTab::Settings));
    }
    if Button::secondary("Copy link to this comparison").full_width().show(ui).clicked() {
        actions.push(Action::Menu(MenuCommand::CopyLink));
    }
    if Button::secondary("Save a picture of both runs").full_width().show(ui).clicked() {
        actions.push(Action::Comparison(actions::ComparisonAction::SavePicture));
    }
    if Button::secondary("Stop comparing").full_width().show(ui).clicked() {
        actions.push(Action::Comparison(actions::ComparisonAction::EndComparison));
    }
    let [left, right] = comparison.run_titles();
    show_run_guarantees(ui, &format!("{left} (left)"), playback);
    show_run_guarantees(ui, &format!("{right} (right)"), comparison.compared_run_playback());
}

/// Shows one run's name and the status of each of its guarantees.
fn show_run_guarantees(ui: &mut Ui, run_name: &str, playback: &Playback) {
    ui.add_space(spacing::STANDARD_GAP);
    ui.label(theme::heading_text(run_name));
    for row in guarantees::guarantee_rows(playback) {
        row.show_name_and_status(ui).on_hover_text(row.details_text());
    }
}

fn show_first_difference(
    ui: &mut Ui,
    heading: &str,
    comparison: &SideBySideComparison,
    difference: Option<&FirstDifferenceBetweenRuns>,
    actions: &mut Vec<Action>,
) {
    ui.label(theme::heading_text(heading));
    let Some(difference) = difference else {
        ui.label(theme::secondary_text(ui, "No difference so far."));
        return;
    };
    for (title, event) in comparison.run_titles().into_iter().zip([&difference.here, &difference.there]) {
        let event = match comparison.difference_from_original() {
            ComparisonVariation::Setting(_) | ComparisonVariation::LateSetting(_, _) => {
                comparison.compared_run_playback().actor_roles().label_ids_with_actor_kinds(event)
            }
            ComparisonVariation::Lab(_) => event.clone(),
        };
        if widgets::timed_event_row(ui, &difference.at.to_string(), &format!("{title}: {event}")).clicked() {
            actions.push(Action::Comparison(actions::ComparisonAction::ToDifference(difference.at)));
        }
    }
}

/// Shows the header above one run's canvas: its name and its verdict.
pub fn show_run_header(ui: &mut Ui, run_name: &str, playback: &Playback) {
    ui.horizontal(|ui| {
        let headline = VerdictHeadline::for_playback(playback);
        let available_width = ui.available_width();
        ui.scope(|ui| {
            ui.set_max_width(
                (available_width - widgets::verdict_badge_width(ui, &headline.short))
                    .max(available_width / 2.0),
            );
            ui.add(egui::Label::new(theme::subtitle_text(run_name)).truncate());
        });
        let fits = widgets::verdict_badge_width(ui, &headline.words) <= ui.available_width();
        widgets::elided_verdict_heading(
            ui,
            headline.verdict,
            if fits { &headline.words } else { &headline.short },
        );
    });
}
