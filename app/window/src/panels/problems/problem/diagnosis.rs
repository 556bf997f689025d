//! The two questions of an incident: what caused it, and what to do about it.

use actions::ProblemAction;
use actions::verdict::Verdict;
use drawing::theme::{self, spacing};
use drawing::widgets::{self, Button};
use eframe::egui::Ui;
use lessons::assignment::format::incident::{DiagnosisVerdict, Incident};
use state::problems::investigation::Investigation;

use super::{announce, show_step_heading};

pub(super) fn show_form(
    ui: &mut Ui,
    incident: &Incident,
    investigation: &Investigation,
    actions: &mut Vec<ProblemAction>,
) {
    show_step_heading(ui, "What is the cause?");
    for (index, cause) in incident.causes.iter().enumerate() {
        if widgets::radio_row(ui, investigation.cause == Some(index), &cause.text).clicked() {
            actions.push(ProblemAction::ChooseCause(index));
        }
    }
}

/// Shows the chosen evidence, the reply to the last diagnosis, and the button that submits another.
pub(super) fn show_submission(ui: &mut Ui, investigation: &Investigation, actions: &mut Vec<ProblemAction>) {
    show_step_heading(ui, "Which line shows it?");
    ui.label(match &investigation.evidence {
        Some(line) => theme::body_text(format!("{}  {}", line.at, line.text)),
        None => theme::muted_text(
            ui,
            "Under “Clients” or “Logs”, choose any line in which the cause is at work. “Nodes” shows each node's state at any time, and lets you experiment. A remedy comes next.",
        ),
    });
    ui.add_space(spacing::STANDARD_GAP);
    // The button comes last, so that it stays in place when the reply comes and goes.
    ui.scope(|ui| match &investigation.verdict {
        Some(DiagnosisVerdict::WrongEvidence) => announce(
            ui,
            Verdict::Violated,
            "That line does not show the cause",
            "Look for the line in which things go wrong, which may come well before anyone notices. Your choice of \
             cause is checked once the line is right.",
        ),
        Some(DiagnosisVerdict::WrongCause(rebuttal)) => {
            announce(ui, Verdict::Violated, "Right line, wrong cause", rebuttal)
        }
        Some(DiagnosisVerdict::Correct) | None => {}
    });
    let is_complete = investigation.cause.is_some() && investigation.evidence.is_some();
    if ui.add_enabled_ui(is_complete, |ui| Button::primary("Submit the diagnosis").show(ui)).inner.clicked() {
        actions.push(ProblemAction::SubmitDiagnosis);
    }
}

pub(super) fn show_remedies(
    ui: &mut Ui,
    incident: &Incident,
    investigation: &Investigation,
    actions: &mut Vec<ProblemAction>,
) {
    let cause = investigation.cause.and_then(|index| incident.causes.get(index));
    announce(ui, Verdict::Holds, "Correct diagnosis", cause.map_or("", |cause| &cause.text));
    show_step_heading(ui, "How do you keep it from happening again?");
    ui.label(theme::muted_text(ui, "To finish, choose a remedy that meets the requirements below."));
    for (index, remedy) in incident.remedies.iter().enumerate() {
        if widgets::radio_row(ui, investigation.remedy == Some(index), &remedy.text).clicked() {
            actions.push(ProblemAction::ChooseRemedy(index));
        }
    }
}
