//! The summary panel for a shared run: a headline, the steps that led to the failure, why it was possible, and an invitation to
//! prevent it.

use actions::command::MenuCommand;
use actions::icon::Icon;
use actions::verdict::Verdict;
use actions::{Action, RunSummaryAction};
use drawing::theme::{self, FontWeight, TextSize, spacing};
use drawing::widgets::{self, Button};
use eframe::egui::{Align, Label, Layout, RichText, Ui};
use state::State;
use state::failures::headline::VerdictHeadline;
use state::failures::run_summary::{EditedRunOutcome, RunSummaryState};

use super::story;

/// Shows the panel that summarises a run that is shared by link: what happened, what led to the failure and why it was possible.
/// It goes in the desktop's left column or in a phone's bottom sheet.
pub fn show_run_summary_panel(
    ui: &mut Ui,
    state: &State,
    summary: &RunSummaryState,
    actions: &mut Vec<Action>,
) {
    ui.horizontal(|ui| {
        let head = match summary.writes {
            true => "Preview of your link",
            false if !summary.is_summary_of(state.playback.run()) => "Before your change",
            false if state.pace.is_playing() => "What is about to happen",
            false => "What happened",
        };
        ui.label(theme::uppercase_label_text(ui, head));
        ui.with_layout(Layout::right_to_left(Align::Center), |ui| {
            if widgets::icon_button(ui, Icon::Close, "Close the story", "").clicked() {
                actions.push(Action::RunSummary(RunSummaryAction::Close));
            }
        });
    });
    if summary.writes {
        show_summary_editor(ui, summary, actions);
    } else {
        let heading = widgets::heading(ui, 2, theme::title_text(summary.headline()));
        ui.ctx()
            .accesskit_node_builder(heading.id, |node| node.set_live(eframe::egui::accesskit::Live::Polite));
    }
    ui.add_space(spacing::STANDARD_GAP);
    if summary.tries.is_some() || !summary.is_summary_of(state.playback.run()) {
        return show_prevent_failure_challenge(ui, state, summary, actions);
    }
    for line in summary.caption_lines() {
        ui.label(theme::secondary_text(ui, actions::text_format::bind_units(line)));
        ui.add_space(spacing::TIGHT_GAP);
    }
    // The caption has taken the headline's place.
    let sentence = &summary.generated_summary().sentence;
    if !sentence.is_empty()
        && !summary.headline().contains(sentence)
        && summary.caption_lines().all(|it| it != sentence)
    {
        if state.is_showing_missed_requirement() {
            ui.label(theme::secondary_text(ui, "The steps explain the run's most serious failure:"));
        }
        ui.label(theme::heading_text(sentence));
    }
    // The steps often fill the column, so what to do next comes before them.
    if !summary.writes {
        // A design is changed on its problem's page.
        if !state.is_comparing_with_fix()
            && !state.is_showing_missed_requirement()
            && (state.assignment.is_none() || summary.story().is_some())
            && Button::primary("Try it yourself").full_width().show(ui).clicked()
        {
            actions.push(Action::RunSummary(RunSummaryAction::RewindBeforeFailureCause));
        }
        if let Some(story) = state.story().filter(|_| state.program_text().is_some()) {
            crate::panels::debugger::failure::show_debug_button(ui, state, actions);
            crate::panels::debugger::origin::show_trail_starts(ui, state, &story.harm().witnesses, actions);
        }
        summary.story().inspect(|builder| story::show_fix_button(ui, state, builder, actions));
        ui.add_space(spacing::STANDARD_GAP);
    }
    show_steps_to_failure(ui, state, summary, actions);
    // The conclusions would name the setting that the learner is meant to find.
    let Some(builder) = summary.story().filter(|_| !state.is_showing_missed_requirement()) else { return };
    story::show_conclusions(ui, builder);
    super::hints::show_hints(ui, state, actions);
    if !summary.writes {
        story::show_copy_button(ui, builder, actions);
    }
}

/// Shows the run summary's list of what led to the failure, numbered as on the timeline. Highlights the latest entry that
/// playback has reached. Clicking an entry seeks to it.
fn show_steps_to_failure(ui: &mut Ui, state: &State, summary: &RunSummaryState, actions: &mut Vec<Action>) {
    if let Some(builder) = summary.story() {
        return story::show_steps(ui, state, builder, actions);
    }
    let chapters = &summary.generated_summary().chapters;
    let current = story::current_step(&state.playback, chapters.iter().map(|it| it.moment));
    for (index, chapter) in chapters.iter().enumerate() {
        let row = widgets::numbered_step_row(ui, index + 1, current == Some(index), &chapter.description);
        let mut tooltip = format!("Jump to {}", chapter.moment.at);
        if let Some(command) = summary.generated_summary().command_for_step(chapter) {
            tooltip = format!("{tooltip}\nCommand: {command}");
        }
        if row.on_hover_text(tooltip).clicked() {
            actions.push(Action::Seek(chapter.moment));
        }
    }
    ui.add_space(spacing::STANDARD_GAP);
}

/// Shows the challenge that asks the user to prevent the run's failure, with some suggested changes. Once the user has changed
/// the run, shows whether the failure still happens.
fn show_prevent_failure_challenge(
    ui: &mut Ui,
    state: &State,
    summary: &RunSummaryState,
    actions: &mut Vec<Action>,
) {
    let playback = &state.playback;
    if summary.is_summary_of(playback.run()) {
        show_steps_to_failure(ui, state, summary, actions);
        widgets::heading(ui, 3, theme::heading_text("Your turn: what would have prevented this?"));
        for (index, other) in summary.what_if_alternatives().into_iter().enumerate() {
            if Button::secondary(&other.words).full_width().show(ui).clicked() {
                actions.push(Action::RunSummary(RunSummaryAction::Otherwise(index)));
            }
        }
        ui.add_space(spacing::TIGHT_GAP);
        let text = "Or try your own idea: select a node, choose an action and resume the run.";
        ui.label(theme::muted_text(ui, text));
        return;
    }
    widgets::heading(ui, 3, theme::heading_text("With your change"));
    match summary.outcome_of_edited_run(playback) {
        EditedRunOutcome::Pending => {
            drop(ui.label(theme::muted_text(ui, "Resume the run to see whether the failure happens again.")))
        }
        EditedRunOutcome::SameFailure => {
            let headline = VerdictHeadline::for_playback(playback);
            widgets::verdict_heading(ui, headline.verdict, &headline.words);
        }
        EditedRunOutcome::FailureAvoided => {
            drop(widgets::verdict_heading(ui, Verdict::Holds, "The failure did not happen this time"))
        }
    }
    ui.add_space(spacing::TIGHT_GAP);
    if Button::secondary("Undo and try something else").full_width().show(ui).clicked() {
        actions.push(Action::Menu(MenuCommand::Undo));
    }
}

/// Shows the text field in which the sender of a shared link summarises the run, and the "Copy link" button. The generated
/// summary is the field's placeholder.
fn show_summary_editor(ui: &mut Ui, summary: &RunSummaryState, actions: &mut Vec<Action>) {
    let mut caption = summary.link_caption().to_owned();
    let found = summary.generated_summary().sentence.as_str();
    let hint = if found.is_empty() { "Writes were blocked for two seconds" } else { found };
    if widgets::text_field(ui, &mut caption, hint, "One-sentence summary of what happened").changed() {
        actions.push(Action::RunSummary(RunSummaryAction::Say(caption)));
    }
    ui.add_space(spacing::TIGHT_GAP);
    if Button::primary("Copy link").full_width().show(ui).clicked() {
        actions.push(Action::Menu(MenuCommand::CopyLink));
    }
}

/// Shows only the headline of the run's summary. It is used in the top bar when the app is embedded in another page or in
/// presentation mode.
pub fn show_summary_headline(ui: &mut Ui, summary: &RunSummaryState) {
    ui.horizontal_centered(|ui| {
        let text =
            RichText::new(summary.headline()).font(theme::text_font(TextSize::Title, FontWeight::Semibold));
        ui.add(Label::new(text).truncate());
    });
}
