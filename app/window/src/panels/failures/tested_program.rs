//! Says which version of a program a result is about.

use actions::verdict::Verdict;
use drawing::theme;
use drawing::widgets::{self, Button};
use eframe::egui::Ui;
use state::State;
use state::failures::search_task::TestedProgram;

/// Names a program by a short digest of its text, so that the same text always has the same name.
fn describe_version(state: &State, text: &str) -> String {
    if state.built_in_program_source() == Some(text) && !state.is_program_challenge() {
        return "the built-in program".to_owned();
    }
    format!("{} of the program", version_name(text))
}

/// A name such as `version 3f2a`.
pub(in crate::panels) fn version_name(text: &str) -> String {
    format!("version {:04x}", sim::trace::digest::hash_of(text) & 0xffff)
}

pub(in crate::panels) fn show_version(ui: &mut Ui, state: &State, tested: TestedProgram<'_>) {
    let version = describe_version(state, tested.text);
    ui.label(theme::secondary_text(ui, format!("This is about {version}, which is in the editor.")));
}

/// Says that the editor's text has changed since `tested`. Returns whether the learner pressed the button called `retry_label`.
pub(in crate::panels) fn show_out_of_date(
    ui: &mut Ui,
    state: &State,
    tested: TestedProgram<'_>,
    retry_label: &str,
) -> bool {
    let edited = state.editor_text().unwrap_or_default();
    let [old, new] = [tested.text, edited].map(|text| describe_version(state, text));

    widgets::verdict_heading(ui, Verdict::Undecided, "Out of date");
    ui.label(theme::body_text(format!("This is about {old}. The editor now has {new}.")));
    Button::secondary(retry_label).full_width().show(ui).clicked()
}
