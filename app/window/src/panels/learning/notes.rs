//! A lesson's "Going further" notes and proofs: the links to them, and the page that shows one.

use actions::Action;
use actions::StudyAction;
use drawing::theme::{self, spacing};
use drawing::widgets::{self, Button};
use eframe::egui::accesskit::Live;
use eframe::egui::{Id, ScrollArea, Ui};
use lessons::condition::ConditionEventWindow;
use lessons::format::prose::{Paragraph, RenderedProseSpan};
use state::State;
use state::learning::lesson::ActiveLesson;
use state::learning::study::Reading;

use super::keyboard_focus::{focus_on_first_tab_press, request_focus_after_keyboard_press};
use super::prose::{ProseStyle, show_styled_paragraph};

/// Shows links to the notes that follow the current step or, at the end of the lesson, to all its notes.
pub(in crate::panels) fn show_links(ui: &mut Ui, open: &ActiveLesson, actions: &mut Vec<Action>) {
    let first = if open.session().is_finished() { 0 } else { open.step_index() };
    for note in open.lesson().steps[first..=open.step_index()].iter().flat_map(|step| &step.notes) {
        let link = widgets::wrapped_link(ui, &note.title);
        if link.clicked() {
            request_focus_after_keyboard_press(ui, &link);
            actions.push(Action::Study(StudyAction::OpenNote(note.id().to_owned())));
        }
    }
}

/// Shows a note, and below it the button that returns to the step.
pub(super) fn show_page(ui: &mut Ui, state: &State, reading: &Reading, actions: &mut Vec<Action>) {
    let height = ui.available_height() - theme::control_height(ui) - spacing::WIDE_GAP;
    let area = ScrollArea::vertical().id_salt(&reading.note.title).max_height(height.max(40.0));
    area.auto_shrink([false, true]).show(ui, |ui| show_text(ui, state, reading, actions));
    ui.add_space(spacing::TIGHT_GAP);
    let back = Button::primary("Back to the lesson").show(ui);
    focus_on_first_tab_press(ui, &back);
    if back.clicked() {
        request_focus_after_keyboard_press(ui, &back);
        actions.push(Action::Study(StudyAction::CloseNote));
    }
}

fn show_text(ui: &mut Ui, state: &State, reading: &Reading, actions: &mut Vec<Action>) {
    let Reading { note, shown_block } = reading;
    let render = |text: &Paragraph| text.render(&state.playback, ConditionEventWindow::default());
    let previous = ui.data_mut(|data| {
        std::mem::replace(data.get_temp_mut_or(Id::unique("proof run"), None), *shown_block)
    });
    let heading = widgets::heading(ui, 2, theme::title_text(note.title.as_str()));
    ui.ctx().accesskit_node_builder(heading.id, |node| node.set_live(Live::Polite));
    let style = ProseStyle::reading(ui, false);
    for (index, block) in note.blocks.iter().enumerate() {
        let number = block.number.map(|number| RenderedProseSpan::Strong(format!("{number}. ")));
        show_styled_paragraph(ui, &number.into_iter().chain(render(&block.text)).collect::<Vec<_>>(), style);
        let Some(counterexample) = &block.counterexample else { continue };
        let card = theme::card_frame(ui).show(ui, |ui| {
            ui.set_min_width(ui.available_width());
            if widgets::wrapped_link(ui, &format!("Break step {}", block.number.unwrap_or(0))).clicked() {
                actions.push(Action::Study(StudyAction::OpenCounterexample(index)));
            }
            let cause = state.lesson.as_ref().map(|open| counterexample.cause(open.lesson()));
            ui.label(theme::secondary_text(ui, cause.unwrap_or_default()));
            if *shown_block == Some(index)
                && let Some(label) = show_styled_paragraph(ui, &render(&counterexample.then), style)
            {
                ui.ctx().accesskit_node_builder(label.id, |node| node.set_live(Live::Polite));
            }
        });
        if *shown_block == Some(index) && previous != *shown_block {
            card.response.scroll_to_me(None);
        }
        ui.add_space(spacing::TIGHT_GAP);
    }
}
