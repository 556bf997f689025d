//! The "Run until" dialog, which takes a condition in the same language that lessons use.

use actions::Action;
use drawing::theme::{self, spacing};
use drawing::widgets::{self, Button};
use eframe::egui::{Id, Key, Modal, Ui};
use state::State;
use state::workbench::condition;

/// The state of the "Run until" dialog.
#[derive(Default)]
pub struct RunUntilDialog {
    is_open: bool,
    wants_focus: bool,
    condition_text: String,
    error: Option<String>,
}

impl RunUntilDialog {
    /// Opens the dialog with the previous condition still in the field.
    pub fn open(&mut self) {
        (self.is_open, self.wants_focus, self.error) = (true, true, None);
    }

    /// Shows the dialog if it is open.
    pub fn show(&mut self, ui: &mut Ui, state: &State, actions: &mut Vec<Action>) {
        if !self.is_open {
            return;
        }
        let mut done = false;
        let modal = Modal::new(Id::unique("run until")).show(ui.ctx(), |ui| {
            ui.set_max_width(440.0_f32.min(ui.content_rect().width() - 2.0 * spacing::WIDE_GAP));
            widgets::heading(ui, 2, theme::title_text("Run until"));
            ui.label(theme::secondary_text(ui, "Play the run until this condition is true or the run ends."));
            ui.add_space(spacing::TIGHT_GAP);
            let field = widgets::text_field(
                ui,
                &mut self.condition_text,
                condition::EXAMPLE_CONDITIONS[0],
                "Condition",
            );
            if std::mem::take(&mut self.wants_focus) {
                field.request_focus();
            }
            let entered = field.lost_focus() && ui.input(|input| input.key_pressed(Key::Enter));
            if let Some(wrong) = &self.error {
                ui.label(theme::body_text(wrong.as_str()));
            }
            ui.horizontal_wrapped(|ui| {
                ui.label(theme::secondary_text(ui, "Examples:"));
                for example in condition::EXAMPLE_CONDITIONS {
                    if widgets::text_link(ui, example).clicked() {
                        self.condition_text = (*example).to_owned();
                    }
                }
            });
            ui.add_space(spacing::STANDARD_GAP);
            ui.horizontal(|ui| {
                if Button::primary("Run").show(ui).clicked() || entered {
                    match condition::parse_condition(&self.condition_text, state.playback.run()) {
                        Ok(_) => {
                            actions.push(Action::RunUntil(self.condition_text.clone()));
                            done = true;
                        }
                        // Refocus the field so that the user can fix the condition.
                        Err(error) => (self.error, self.wants_focus) = (Some(error), true),
                    }
                }
                done |= Button::secondary("Cancel").show(ui).clicked();
            });
        });
        if modal.should_close() || done {
            self.is_open = false;
        }
    }
}
