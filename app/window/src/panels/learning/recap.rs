//! The recap of the terms and rules that a lesson, or a whole path of lessons, has taught.

use actions::text_format;
use actions::{Action, RULES_TAB_ID};
use drawing::theme::{self, spacing};
use drawing::widgets::{self, Button};
use eframe::egui::{Id, Ui};
use lessons::{Lesson, StepPhase};
use state::downloads;
use state::learning::lesson::ActiveLesson;
use state::storage::saved_state::SavedState;

/// The glossary's synonyms that mean exactly the same as their entry. Others may only be related to it, which is enough for
/// search but not for a definition.
const EXACT_SYNONYMS: &str = "ABD, asynchronous model, Byzantine node, causal+ consistency, causal order, causality, \
    configuration manager, crash-recovery model, deterministic replay, duplicate detection, durable, external consistency, generation, grey failure, \
    idempotent, in flight, leader epoch, linearizable, Merkle proof, null request, phantom, post-quantum, R + W > N, \
    reconfiguration, recovery point objective, recovery time objective, replicated log, rolling deployment, \
    sequentially consistent, serializable, standby, state machine replication, totally available";

/// The glossary entry that defines a lesson's bold term, whether that is singular or plural.
fn defining_entry(term: &str) -> Option<&'static glossary::Term> {
    let endings = [("", ""), ("s", ""), ("es", ""), ("ies", "y"), ("", "s")];
    endings.into_iter().find_map(|(ending, replacement)| {
        let name = format!("{}{replacement}", term.strip_suffix(ending)?);
        glossary::find_term(&name).filter(|entry| {
            EXACT_SYNONYMS.split(", ").chain([entry.name()]).any(|exact| exact.eq_ignore_ascii_case(&name))
        })
    })
}

/// Shows the terms that a lesson introduces, each with its definition if the glossary has one.
fn show_lesson_terms(ui: &mut Ui, lesson: &Lesson) {
    let (mut defined, mut others) = (Vec::new(), Vec::new());
    for term in lesson.introduced_glossary_terms() {
        match defining_entry(term).filter(|_| downloads::are_downloaded_texts_ready()) {
            Some(entry) => {
                defined.push((term, downloads::glossary_definition(entry.name(), entry.definition())))
            }
            None => others.push(term),
        }
    }
    ui.horizontal_wrapped(|ui| {
        for (term, definition) in defined {
            widgets::glossary_term_pill(ui, term, definition);
        }
    });
    if !others.is_empty() {
        ui.label(theme::secondary_text(ui, others.join(" · ")));
    }
}

/// Shows the terms that a finished lesson introduced, and a link to the Rules tab, which summarises the lab's protocol. Shows
/// nothing for the review at the end of a learning path.
pub(super) fn show_lesson_recap(ui: &mut Ui, lesson: &Lesson, actions: &mut Vec<Action>) {
    if lesson.is_review_lesson() {
        return;
    }
    if !lesson.introduced_glossary_terms().is_empty() {
        ui.label(theme::accent_text(ui, "Terms you learned"));
        show_lesson_terms(ui, lesson);
    }
    let has_stage = lesson.steps.last().is_some_and(|step| step.is_about_run());
    if has_stage && widgets::wrapped_link(ui, "Show the protocol's rules").clicked() {
        actions.push(Action::ShowView(RULES_TAB_ID.to_owned()));
    }
}

/// Shows a lesson's sources. An address is a link, and is shown in full because anyone can write a lesson.
pub(in crate::panels) fn show_sources(ui: &mut Ui, sources: &str) {
    for piece in text_format::split_at_addresses(sources) {
        if !piece.starts_with("https://") {
            ui.label(theme::secondary_text(ui, piece));
        } else if widgets::wrapped_link(ui, piece).clicked() {
            ui.ctx().open_url(eframe::egui::OpenUrl::new_tab(piece));
        }
    }
}

fn summary_visibility_id(active_lesson: &ActiveLesson) -> Id {
    Id::unique(("path summary", active_lesson.lesson_id()))
}

/// Whether the open lesson is the review at the end of a learning path, and is showing that path's summary instead of a question.
/// The summary is shown by default until the first question is answered.
pub(super) fn is_learning_path_summary_shown(ui: &Ui, active_lesson: &ActiveLesson) -> bool {
    active_lesson.lesson().is_review_lesson()
        && ui
            .data(|data| data.get_temp(summary_visibility_id(active_lesson)))
            .unwrap_or(active_lesson.step_index() == 0 && active_lesson.phase() != StepPhase::Done)
}

/// Shows the button that switches the review at the end of a learning path between its questions and the summary of that path.
pub(super) fn show_learning_path_summary_toggle(ui: &mut Ui, active_lesson: &ActiveLesson) {
    let is_open = is_learning_path_summary_shown(ui, active_lesson);
    let switch = match is_open {
        true => Button::primary("Go to the questions").show(ui),
        false => widgets::wrapped_link(ui, "Show this path's rules and terms"),
    };
    if switch.clicked() {
        ui.data_mut(|data| data.insert_temp(summary_visibility_id(active_lesson), !is_open));
    }
}

/// Shows the takeaway and the glossary terms of each lesson on the learning path that `review_lesson` revises.
pub(super) fn show_learning_path_summary(ui: &mut Ui, review_lesson: &Lesson, actions: &mut Vec<Action>) {
    for lesson in lessons::lessons_on_learning_path(&review_lesson.path)
        .into_iter()
        .filter(|lesson| !lesson.is_review_lesson())
    {
        if widgets::wrapped_link(ui, &lesson.title).clicked() {
            actions.push(Action::Lesson(actions::LessonAction::Begin(lesson.id.clone())));
        }
        ui.label(theme::body_text(lesson.say.as_str()));
        show_lesson_terms(ui, lesson);
        ui.add_space(spacing::STANDARD_GAP);
    }
}

/// Says which steps keep a lesson from being finished, with a link to the first of them.
pub(super) fn show_steps_left(ui: &mut Ui, saved: &SavedState, lesson: &Lesson, actions: &mut Vec<Action>) {
    let count = (0..lesson.steps.len()).filter(|index| !saved.is_step_done(lesson, *index)).count();
    let steps = text_format::format_count_with_noun(count as u64, "more step");
    ui.label(theme::secondary_text(ui, format!("To finish this lesson, complete {steps}.")));

    let index = saved.step_to_reopen(lesson);
    if widgets::wrapped_link(ui, &format!("Step {}: {}", index + 1, lesson.steps[index].title)).clicked() {
        actions.push(Action::Lesson(actions::LessonAction::Begin(lesson.id.clone())));
    }
    ui.add_space(spacing::STANDARD_GAP);
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_bold_term_has_its_own_definition() {
        let mut undefined = Vec::new();
        for lesson in lessons::all().iter().filter(|lesson| !lesson.is_review_lesson()) {
            let terms =
                lesson.introduced_glossary_terms().into_iter().filter(|term| defining_entry(term).is_none());
            undefined.extend(terms.map(|term| format!("{}: {term}", lesson.id)));
        }
        assert!(undefined.is_empty(), "add these to the glossary, or to EXACT_SYNONYMS: {undefined:#?}");
    }

    #[test]
    fn a_related_term_does_not_lend_its_definition() {
        assert!(glossary::find_term("macaroon").is_some());
        let names =
            ["macaroon", "Witnesses", "standbys"].map(|term| defining_entry(term).map(glossary::Term::name));
        assert_eq!(names, [None, Some("witness"), Some("backup")]);
    }
}
