//! The folded list of the glossary terms that a lesson's step uses.

use actions::icon::Icon;
use drawing::icons;
use drawing::theme::{self, spacing};
use drawing::widgets;
use eframe::egui::{CursorIcon, Id, Label, Role, Sense, Ui, vec2};
use lessons::StepPhase;
use run::Playback;
use state::downloads;
use state::learning::lesson::ActiveLesson;

/// Shows the glossary terms that this step uses, each with its definition.
pub(super) fn show(ui: &mut Ui, playback: &Playback, active_lesson: &ActiveLesson) {
    let step = active_lesson.current_step();
    // Terms from the outcome text stay hidden until the step is done, like the text itself.
    let then = if active_lesson.phase() == StepPhase::Done { step.then.as_slice() } else { &[] };
    let mut page: String =
        step.prose.iter().chain(then).map(|paragraph| paragraph.plain_text() + " ").collect();
    page.make_ascii_lowercase();
    let on_page = |word: &str| {
        let at = page.find(&word.to_lowercase());
        at.is_some_and(|at| at == 0 || !page.as_bytes()[at - 1].is_ascii_alphanumeric())
    };
    // Searching the page for every term takes a tenth of a frame, so the result is kept while the page stays the same.
    let key = Id::unique((playback.lab().about().id, &page));
    let cache = Id::unique("lesson terms used");
    let cached = ui.data(|data| data.get_temp::<(Id, Vec<(&str, &str)>)>(cache));
    let words = cached.filter(|(known, _)| *known == key).map(|(_, words)| words).unwrap_or_else(|| {
        let informal = glossary::all_terms().filter(|term| term.informal_names().any(on_page));
        let informal: Vec<&str> = informal.map(glossary::Term::name).collect();
        let is_used = |word: &str| on_page(word) || informal.contains(&word);
        let words =
            Vec::from_iter(playback.lab().glossary().iter().copied().filter(|(word, _)| is_used(word)));
        ui.data_mut(|data| data.insert_temp(cache, (key, words.clone())));
        words
    });
    if words.is_empty() || !downloads::are_downloaded_texts_ready() {
        return;
    }

    // The terms stay folded until the learner asks for them, and then stay open from step to step.
    let id = Id::unique("lesson terms shown");
    let is_open = ui.data(|data| data.get_temp(id)).unwrap_or(false);
    let label =
        Label::new(theme::secondary_text(ui, "Terms on this page")).selectable(false).sense(Sense::click());
    ui.add_space(spacing::TIGHT_GAP);
    let toggle = ui.add(label).on_hover_cursor(CursorIcon::PointingHand);
    let chevron = if is_open { Icon::ChevronUp } else { Icon::ChevronDown };
    let centre = toggle.rect.right_center() + vec2(spacing::SMALL_ICON_SIZE - spacing::TIGHT_GAP, -1.0);
    icons::paint_icon(ui.painter(), chevron, centre, spacing::SMALL_ICON_SIZE, theme::palette(ui).soft);
    widgets::set_accessible_selection(ui, &toggle, Role::Button, is_open, "Terms on this page");
    widgets::paint_focus_ring(ui, &toggle, toggle.rect, 2);
    if toggle.clicked() {
        ui.data_mut(|data| data.insert_temp(id, !is_open));
    }
    if !is_open {
        return;
    }
    ui.horizontal_wrapped(|ui| {
        for (word, meaning) in words {
            widgets::glossary_term_pill(ui, word, downloads::glossary_definition(word, meaning));
        }
    });
}
