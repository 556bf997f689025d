//! The export dialog: file format, time range and file name.

use actions::Action;
use drawing::theme::{self, spacing};
use drawing::widgets::{self, Button};
use eframe::egui::{Id, Key, Modal, Ui};
use run::Playback;
use run::format::export::{ExportFormat, TimeRange};
use sim::{Span, Time};
use state::State;

use crate::files;

/// The state of the export dialog.
#[derive(Default)]
pub struct ExportDialog {
    is_open: bool,
    /// The index of the chosen format in [`ExportFormat::ALL`].
    format_index: usize,
    time_range_text: String,
    only_causally_related_events: bool,
    file_name: String,
    /// The time range that was visible on the timeline when the dialog opened, formatted like `1s..2.5s`. `None` if no range was
    /// given or it was empty.
    visible_time_range_text: Option<String>,
    error: Option<String>,
}

/// Formats a time range, such as `1s..2.5s`.
fn format_time_range(from: Time, to: Time) -> String {
    format!("{}..{}", Span(from.0).to_command_syntax(), Span(to.0).to_command_syntax())
}

impl ExportDialog {
    /// Opens the dialog with the whole run selected. `visible_range` is the time range visible on the timeline.
    pub fn open(&mut self, state: &State, visible_range: Option<(Time, Time)>) {
        let end = state.playback.timeline().end;
        self.is_open = true;
        self.error = None;
        self.time_range_text = format_time_range(Time::ZERO, end);
        self.visible_time_range_text = visible_range
            .filter(|(from, to)| from < to)
            .map(|(from, to)| format_time_range(from, to.min(end)));
        self.only_causally_related_events = state.highlighted_causal_cone().is_some();
        self.reset_file_name(&state.playback);
    }

    fn format(&self) -> ExportFormat {
        ExportFormat::ALL[self.format_index.min(ExportFormat::ALL.len() - 1)]
    }

    /// Resets the file name to the lab's ID and the seed, in the downloads directory.
    fn reset_file_name(&mut self, playback: &Playback) {
        let run = playback.run();
        let name = format!("{}-{}{}", run.lab_id(), run.seed, self.format().file_extension());
        self.file_name = files::download_folder().join(name).to_string_lossy().into_owned();
    }

    /// Shows the dialog if it is open.
    pub fn show(&mut self, ui: &mut Ui, state: &State, actions: &mut Vec<Action>) {
        if !self.is_open {
            return;
        }
        let mut done = false;
        let modal = Modal::new(Id::unique("export")).show(ui.ctx(), |ui| {
            ui.set_max_width(480.0_f32.min(ui.content_rect().width() - 2.0 * spacing::WIDE_GAP));
            widgets::heading(ui, 2, theme::title_text("Export"));
            self.show_format_choices(ui, &state.playback);
            self.show_time_range_field(ui, state);
            ui.add_space(spacing::TIGHT_GAP);
            widgets::heading(ui, 3, theme::heading_text("File"));
            let field = widgets::text_field(ui, &mut self.file_name, "raft.svg", "File");
            let entered = field.lost_focus() && ui.input(|input| input.key_pressed(Key::Enter));
            if let Some(error) = &self.error {
                ui.label(theme::body_text(error.as_str()));
            }
            ui.add_space(spacing::STANDARD_GAP);
            ui.horizontal(|ui| {
                if Button::primary("Save").show(ui).clicked() || entered {
                    match self.build_export_action() {
                        Ok(export) => {
                            actions.push(Action::Export(export));
                            done = true;
                        }
                        Err(error) => self.error = Some(error),
                    }
                }
                done |= Button::secondary("Cancel").show(ui).clicked();
            });
        });
        if modal.should_close() || done {
            self.is_open = false;
        }
    }

    fn show_format_choices(&mut self, ui: &mut Ui, playback: &Playback) {
        ui.add_space(spacing::TIGHT_GAP);
        for (index, format) in ExportFormat::ALL.iter().enumerate() {
            if widgets::radio_row(ui, index == self.format_index, format.display_name()).clicked() {
                self.format_index = index;
                self.reset_file_name(playback);
            }
        }
    }

    fn show_time_range_field(&mut self, ui: &mut Ui, state: &State) {
        ui.add_space(spacing::TIGHT_GAP);
        widgets::heading(ui, 3, theme::heading_text("Time range"));
        widgets::text_field(ui, &mut self.time_range_text, "1s..2.5s", "Time range");
        ui.horizontal_wrapped(|ui| {
            let playback = &state.playback;
            let (end, now) = (playback.timeline().end, playback.shown_moment().at);
            let second = 1_000_000_000;
            let around = format_time_range(Time(now.0.saturating_sub(second)), Time(now.0 + second).min(end));
            let whole = format_time_range(Time::ZERO, end);
            let seen = self.visible_time_range_text.clone().map(|seen| ("Visible range", seen));
            for (label, window) in
                [Some(("Whole run", whole)), seen, Some(("Current time ± 1 s", around))].into_iter().flatten()
            {
                if Button::secondary(label).show(ui).clicked() {
                    self.time_range_text = window;
                }
            }
        });
        if state.highlighted_causal_cone().is_some()
            && widgets::checkbox_row(
                ui,
                self.only_causally_related_events,
                "Only the causes and effects of the selection",
            )
            .clicked()
        {
            self.only_causally_related_events = !self.only_causally_related_events;
        }
    }

    fn build_export_action(&self) -> Result<actions::ExportRequest, String> {
        self.time_range_text.parse::<TimeRange>().map_err(|error| error.to_string())?;
        let name = self.file_name.trim();
        if name.is_empty() {
            return Err("Enter a file name.".to_owned());
        }
        // Add the chosen format's extension if the name does not already have it.
        let named = ExportFormat::from_file_name(name).is_ok_and(|format| format == self.format());
        let name = if named { name.to_owned() } else { format!("{name}{}", self.format().file_extension()) };
        let window = self.time_range_text.clone();
        Ok(actions::ExportRequest {
            format: self.format(),
            window,
            causes: self.only_causally_related_events,
            name,
        })
    }
}
