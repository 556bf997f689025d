//! The part of the search's panel that lists the anomalies which the settings allow.

use actions::Action;
use actions::verdict::Verdict;
use drawing::theme::{self, spacing};
use drawing::widgets;
use eframe::egui::{Role, Ui};
use run::Run;
use run::story::allowed::Allowed;
use sim::RunPosition;

use super::story::plain;

pub(super) fn show_anomalies(ui: &mut Ui, allowed: &Allowed, actions: &mut Vec<Action>) {
    if allowed.anomalies.is_empty() {
        return;
    }

    widgets::heading(ui, 3, theme::heading_text("What can go wrong with these settings"));
    for anomaly in &allowed.anomalies {
        theme::card_frame(ui).show(ui, |ui| {
            ui.set_min_width(ui.available_width());
            widgets::guarantee_status_row(ui, Verdict::NotGuaranteed, &anomaly.harm.name);
            ui.label(theme::body_text(&anomaly.harm.sentence));
            ui.label(theme::secondary_text(ui, plain(&anomaly.describe_fix())));

            let link = widgets::text_link(ui, "Show this run");
            widgets::set_accessible_name(
                ui,
                &link,
                Role::Link,
                &format!("Show this run: {}", anomaly.harm.name),
            );
            if link.clicked() {
                actions
                    .push(Action::OpenText(anomaly.run.to_link(RunPosition::end_of(anomaly.harm.at), None)));
            }
        });
    }
    ui.add_space(spacing::STANDARD_GAP);
}

/// Says what a search of `run` that found no violation has left out.
pub(super) fn show_gaps(ui: &mut Ui, allowed: &Allowed, run: &Run) {
    for sentence in allowed.describe_gaps(run) {
        ui.label(theme::secondary_text(ui, sentence));
    }
}
