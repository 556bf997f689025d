//! Shows a failure's [`Story`](run::story::Story): its steps, its conclusions, and the buttons that act on it.

use actions::{Action, CodeAction, ComparisonAction};
use drawing::theme::{self, spacing};
use drawing::widgets::{self, Button};
use eframe::egui::{Label, Ui};
use run::Playback;
use run::story::{Step, StoryBuilder};
use sim::lab::code::files::Location;
use sim::{RunPosition, Span};
use state::State;
use state::failures::fix_check::FixOutcome;

/// Aligns a link with the text of a numbered step.
const STEP_TEXT_INDENT: f32 = 30.0;

/// The window has no style for inline code.
pub(in crate::panels) fn plain(text: &str) -> String {
    // Quoted data must not wrap between a key and its value.
    let parts = text.split('`').zip([false, true].into_iter().cycle());
    parts
        .map(|(part, is_code)| if is_code { part.replace(": ", ":\u{a0}") } else { part.to_owned() })
        .collect()
}

/// The index of the latest of the steps at `moments` that playback has reached, unless the run has ended long after it.
pub(super) fn current_step(playback: &Playback, moments: impl Iterator<Item = RunPosition>) -> Option<usize> {
    let shown = playback.shown_moment();
    let (index, moment) = moments.enumerate().filter(|(_, it)| *it <= shown).last()?;
    (shown.at < playback.run().end || shown.at < moment.at + Span::secs(1)).then_some(index)
}

/// Shows the steps, with the badges of their marks if the story has a scene, and highlights the latest that playback has reached.
/// Clicking a step goes there, in the debugger if the nodes run a program and no scene is shown.
pub(super) fn show_steps(ui: &mut Ui, state: &State, builder: &StoryBuilder, actions: &mut Vec<Action>) {
    let (story, playback) = (builder.story(), &state.playback);
    if !builder.is_done() {
        ui.label(theme::muted_text(ui, "Rerunning it to find the causes…"));
        ui.add(eframe::egui::ProgressBar::new(builder.share_done()).desired_width(ui.available_width()));
    }
    if let Some(settings) = story.settings.as_ref().filter(|_| !state.is_showing_missed_requirement()) {
        ui.label(theme::secondary_text(ui, plain(settings)));
    }
    if let Some(smaller) = &story.smaller_run {
        ui.label(theme::secondary_text(ui, format!("{} Select a step to open that run.", smaller.sentence)));
    }
    let current = current_step(playback, story.steps.iter().map(|it| it.moment))
        .filter(|_| story.smaller_run.is_none());
    // A lesson or a comparison keeps its own layout, and the story of a built-in lab refers to that lab's picture.
    let can_open = state.can_debug() && state.lesson.is_none() && state.beside.is_none();
    let is_about_code = state.program_text().is_some() && state.shown_scene().is_none();
    let opens_debugger = state.is_debugging() || can_open && is_about_code;
    let debug = |step: &Step| {
        Action::from(CodeAction::OpenStoryStep { moment: step.moment, position: step.position() })
    };
    for (index, step) in story.steps.iter().enumerate() {
        let (is_current, text) = (current == Some(index), plain(&step.text));
        let row = match story.scene().map(|scene| scene.marks.iter().find(|mark| mark.index == index)) {
            Some(Some(mark)) => {
                run::on_demand::call(|| widgets::marked_step_row(ui, mark, is_current, &text))
            }
            // It only says what the story omits, so the diagram has nothing to mark.
            Some(None) => {
                ui.label(theme::secondary_text(ui, text));
                continue;
            }
            None => widgets::numbered_step_row(ui, index + 1, is_current, &text),
        };
        let commands = step.faults.iter().map(|timed| format!("\nCommand: {}", timed.command));
        if row.on_hover_text(format!("Jump to {}{}", step.moment.at, commands.collect::<String>())).clicked()
        {
            match story.smaller_run {
                _ if opens_debugger => actions.push(debug(step)),
                Some(_) => actions.push(Action::OpenRerun(step.moment)),
                None => actions.push(Action::Seek(step.moment)),
            }
        }
        if can_open && !opens_debugger && current == Some(index) {
            ui.horizontal(|ui| {
                ui.add_space(STEP_TEXT_INDENT);
                if widgets::text_link(ui, "Debug this step").clicked() {
                    actions.push(debug(step));
                }
            });
        }
        let mut named_file = None;
        for (line, text) in step.code.iter().filter(|_| current == Some(index)) {
            let Location { file, line } = state.locate_line(*line);
            if let Some(file) = file.filter(|file| named_file.replace(*file) != Some(*file)) {
                ui.label(theme::secondary_text(ui, format!("In {file}")));
            }
            ui.horizontal_top(|ui| {
                ui.label(theme::mono_text(format!("{line:>4}")).color(theme::palette(ui).soft));
                ui.add(Label::new(theme::mono_text(text)).wrap());
            });
        }
    }
    ui.add_space(spacing::STANDARD_GAP);

    let is_offered = state.is_scene_covered() && state.lesson.is_none() && !state.is_debugging();
    if is_offered && widgets::text_link(ui, "Show the steps on a diagram").clicked() {
        actions.push(Action::OpenScene);
    }
}

/// Shows the cause, the necessary conditions, the fix and what is still unknown.
pub(super) fn show_conclusions(ui: &mut Ui, builder: &StoryBuilder) {
    for paragraph in builder.story().conclusions_beside_scene() {
        ui.label(theme::body_text(actions::text_format::bind_units(&plain(paragraph))));
        ui.add_space(spacing::TIGHT_GAP);
    }
    ui.add_space(spacing::TIGHT_GAP);
}

/// Says why a story's fix is not offered. Returns `None` if it fixes the run.
fn describe_shortfall(outcome: &FixOutcome) -> Option<String> {
    const LEAD: &str = "This change alone does not fix the run";
    Some(match outcome {
        FixOutcome::Fixes => return None,
        FixOutcome::StillFails { anomaly, at } => format!("{LEAD}, which then fails at {at}: {anomaly}."),
        FixOutcome::WithdrawsGuarantee => format!("{LEAD}, because the guarantee is then not checked."),
        FixOutcome::Undecided => {
            "A replay could not confirm that this change fixes the whole run.".to_owned()
        }
    })
}

/// Offers to run the fix beside the failing run, once it has been checked, and guides that comparison.
pub(super) fn show_fix_button(ui: &mut Ui, state: &State, builder: &StoryBuilder, actions: &mut Vec<Action>) {
    if state.is_showing_missed_requirement() {
        return;
    }
    let Some((fix, variation)) = builder.story().fix.as_ref().zip(state.fix_variation()) else { return };
    let Some(outcome) = state.fix_outcome() else { return };
    if let Some(shortfall) = describe_shortfall(outcome) {
        ui.label(theme::body_text(shortfall));
        return ui.add_space(spacing::TIGHT_GAP);
    }

    if state.beside.is_none() && Button::secondary("Run the fix side by side").full_width().show(ui).clicked()
    {
        actions.push(Action::Comparison(ComparisonAction::Compare(variation)));
        actions.push(Action::Comparison(ComparisonAction::ToDifference(builder.harm().at)));
    }
    let Some(comparison) = state.beside.as_ref().filter(|_| state.is_comparing_with_fix()) else { return };
    let [before, after] = comparison.run_titles();
    let at = fix.diverges_at;
    ui.label(theme::body_text(format!(
        "The fix changes “{before}” to “{after}”. The two runs first differ at {at}."
    )));
    ui.add_space(spacing::TIGHT_GAP);
    let (label, target) = match state.playback.shown_moment().at < builder.harm().at {
        true => ("Compare the outcomes", builder.harm().at),
        false => ("Go to the first difference", at),
    };
    if Button::primary(label).full_width().show(ui).clicked() {
        actions.push(Action::Comparison(ComparisonAction::ToDifference(target)));
    }
    if Button::secondary("Stop comparing").full_width().show(ui).clicked() {
        actions.push(Action::Comparison(ComparisonAction::EndComparison));
    }
}

/// Offers to copy the finished story.
pub(super) fn show_copy_button(ui: &mut Ui, builder: &StoryBuilder, actions: &mut Vec<Action>) {
    if builder.is_done() && Button::secondary("Copy as Markdown").full_width().show(ui).clicked() {
        actions.push(Action::Copy(builder.story().to_markdown(builder.run())));
    }
}
