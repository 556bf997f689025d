//! A student's two assignment pages: the task and the submission form.

use eframe::egui::Ui;
use qrcodegen::QrCode;

use super::lesson::show_paragraph;
use crate::action::{AppPage, UiAction};
use crate::state::State;
use crate::theme::{self, spacing};
use crate::widgets::{self, Button};
use crate::within::Within;
use lessons::condition::ConditionEventWindow;

/// Shows the open assignment: its task, its requirements and a list of the requirements that are not met yet.
pub fn show_assignment_task(ui: &mut Ui, state: &State, actions: &mut Vec<UiAction>) {
    let Some(open) = &state.assignment else { return };
    ui.label(theme::heading_text(open.definition().title.as_str()));
    for paragraph in &open.definition().task {
        show_paragraph(ui, &paragraph.render(&state.playback, ConditionEventWindow::default()));
    }
    ui.add_space(spacing::TIGHT_GAP);
    widgets::heading(ui, 3, theme::heading_text("Requirements"));
    for asked in open.definition().describe_requirements() {
        ui.label(theme::body_text(asked));
    }
    if !open.unmet_requirements().is_empty() {
        ui.add_space(spacing::TIGHT_GAP);
        widgets::heading(ui, 3, theme::heading_text("Not met yet"));
        for missing in open.unmet_requirements() {
            ui.label(theme::body_text(missing.as_str()));
        }
    }
    ui.add_space(spacing::STANDARD_GAP);
    ui.horizontal(|ui| {
        if Button::primary(if open.is_passed() { "Submit" } else { "Start" }).show(ui).clicked() {
            actions.push(UiAction::Open(open.is_passed().then_some(AppPage::SubmitAssignment)));
        }
    });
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
    pub fn show(&mut self, ui: &mut Ui, state: &State, actions: &mut Vec<UiAction>) {
        let link = state.full_url_for_link(&state.submission_link());
        if state.collects {
            widgets::heading(ui, 3, theme::heading_text("Your name"));
            widgets::text_field(
                ui,
                &mut self.student_name,
                "The name your teacher knows you by",
                "Your name",
            );
            ui.add_space(spacing::TIGHT_GAP);
            let named = !self.student_name.trim().is_empty();
            let send = ui.add_enabled_ui(named, |ui| Button::primary("Send to your teacher").show(ui)).inner;
            if send.clicked() {
                actions.push(UiAction::HandIn(self.student_name.trim().to_owned()));
            }
            widgets::full_width_separator(ui);
        }
        ui.label(theme::muted_text(
            ui,
            "This link replays your solution, so anyone who opens it can verify your work.",
        ));
        let mut shown = link.clone();
        widgets::text_field(ui, &mut shown, "", "Submission link");
        if Button::secondary("Copy submission link").show(ui).clicked() {
            actions.push(UiAction::Copy(link.clone()));
            actions.push(UiAction::Copied("Link copied. Paste it wherever you submit your work."));
        }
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

crate::deprecated::aliases!(panels::submission);
