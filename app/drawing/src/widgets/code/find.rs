//! The code editor's bar for finding and replacing text.

use std::ops::Range;

use actions::icon::Icon;
use eframe::egui::{Context, Id, Key, Ui, accesskit, vec2};

use super::cursor::{select, selection};
use crate::theme::{self, spacing};
use crate::widgets::{self, Button};

/// The width that each field leaves for the controls beside it, in points.
const CONTROLS_WIDTH: f32 = 210.0;

/// The open bar. It is kept in egui's memory under the editor's ID.
#[derive(Clone, Default)]
struct FindBar {
    query: String,
    replacement: String,
    wants_focus: bool,
}

/// What the bar did in one frame.
#[derive(Default)]
pub(super) struct FindOutcome {
    /// The bytes of every match.
    pub matches: Vec<Range<usize>>,
    /// The line of the selected match, from 1.
    pub current_line: Option<u32>,
    pub has_moved: bool,
    pub has_changed_text: bool,
}

/// Opens the bar of the editor `id`, and searches for `query` if there is one.
pub fn open(context: &Context, id: Id, query: Option<&str>) {
    context.data_mut(|data| {
        let bar = data.get_temp_mut_or_default::<FindBar>(id);
        bar.wants_focus = true;
        query.into_iter().for_each(|query| query.clone_into(&mut bar.query));
    });
}

/// Shows the bar of the editor `id`, if it is open.
pub(super) fn show(ui: &mut Ui, id: Id, text: &mut String) -> FindOutcome {
    let mut outcome = FindOutcome::default();
    let Some(mut bar) = ui.data(|data| data.get_temp::<FindBar>(id)) else { return outcome };
    let (mut selected, mut is_closed) = (selection(ui.ctx(), id, text), false);
    let field = |ui: &mut Ui, text: &mut String, name: &str| {
        let size = vec2((ui.available_width() - CONTROLS_WIDTH).max(60.0), theme::control_height(ui));
        ui.allocate_ui(size, |ui| widgets::text_field(ui, text, name, name)).inner
    };
    // The offset from which to look for the next match.
    let mut from = None;
    let mut is_escaped = false;
    ui.horizontal(|ui| {
        let query = field(ui, &mut bar.query, "Find");
        let is_entered = query.lost_focus() && ui.input(|input| input.key_pressed(Key::Enter));
        is_escaped |= query.lost_focus();
        if is_entered || std::mem::take(&mut bar.wants_focus) {
            query.request_focus();
        }
        if Button::secondary("Next").shortcut("Enter").show(ui).clicked() || is_entered {
            from = Some(selected.end);
        } else if query.changed() {
            from = Some(selected.start);
        }
        is_closed = widgets::icon_button(ui, Icon::Close, "Close the search", "Esc").clicked();
        let count = match find_all(text, &bar.query).len() {
            1 => "1 match".to_owned(),
            count => format!("{count} matches"),
        };
        let count = ui.label(theme::secondary_text(ui, count));
        ui.ctx().accesskit_node_builder(count.id, |node| node.set_live(accesskit::Live::Polite));
    });
    ui.horizontal(|ui| {
        is_escaped |= field(ui, &mut bar.replacement, "Replace with").lost_focus();
        if Button::secondary("Replace").show(ui).clicked() && !bar.query.is_empty() {
            if text[selected.clone()] == bar.query {
                text.replace_range(selected.clone(), &bar.replacement);
                selected.start += bar.replacement.len();
                (selected.end, outcome.has_changed_text) = (selected.start, true);
            }
            from = Some(selected.start);
        }
        if Button::secondary("Replace all").show(ui).clicked() && !find_all(text, &bar.query).is_empty() {
            *text = text.replace(&bar.query, &bar.replacement);
            (selected, outcome.has_changed_text) = (0..0, true);
        }
    });
    ui.add_space(spacing::TIGHT_GAP);
    outcome.matches = find_all(text, &bar.query);
    let next =
        from.and_then(|from| outcome.matches.iter().find(|it| it.start >= from).or(outcome.matches.first()));
    outcome.has_moved = next.is_some();
    selected = next.cloned().unwrap_or(selected);
    if outcome.has_moved || outcome.has_changed_text {
        select(ui.ctx(), id, text, selected.clone());
    }
    if outcome.matches.contains(&selected) {
        outcome.current_line = u32::try_from(text[..selected.start].matches('\n').count() + 1).ok();
    }
    if is_closed || is_escaped && ui.input(|input| input.key_pressed(Key::Escape)) {
        ui.data_mut(|data| data.remove::<FindBar>(id));
        ui.memory_mut(|memory| memory.request_focus(id));
    } else {
        ui.data_mut(|data| data.insert_temp(id, bar));
    }
    outcome
}

fn find_all(text: &str, query: &str) -> Vec<Range<usize>> {
    if query.is_empty() {
        return Vec::new();
    }
    text.match_indices(query).map(|(start, _)| start..start + query.len()).collect()
}
