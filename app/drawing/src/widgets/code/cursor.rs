//! Reads and sets the code editor's selection.

use std::ops::Range;

use eframe::egui::text::{CCursor, CCursorRange};
use eframe::egui::text_edit::TextEditState;
use eframe::egui::{Context, Id};

/// The bytes of `text` that are selected in the editor `id`.
pub fn selection(context: &Context, id: Id, text: &str) -> Range<usize> {
    let cursors = TextEditState::load(context, id).and_then(|state| state.cursor.char_range());
    let offset =
        |cursor: CCursor| text.char_indices().nth(cursor.index.0).map_or(text.len(), |(offset, _)| offset);
    let [start, end] = cursors.map_or([0; 2], |cursors| cursors.sorted_cursors().map(offset));
    start..end
}

/// Selects these bytes of `text` in the editor `id`.
pub(super) fn select(context: &Context, id: Id, text: &str, range: Range<usize>) {
    let [start, end] = [range.start, range.end].map(|offset| CCursor::new(text[..offset].chars().count()));
    let mut state = TextEditState::load(context, id).unwrap_or_default();
    state.cursor.set_char_range(Some(CCursorRange::two(start, end)));
    state.store(context, id);
}

/// Moves the cursor to the byte `offset`, and marks its line for as long as the cursor stays there.
pub fn jump(context: &Context, id: Id, text: &str, offset: usize) {
    select(context, id, text, offset..offset);
    context.data_mut(|data| data.insert_temp(id.with("jump"), offset));
}

/// The line that [`jump`] has marked, from 1.
pub(super) fn jump_line(context: &Context, id: Id, text: &str) -> Option<u32> {
    let offset: usize = context.data(|data| data.get_temp(id.with("jump")))?;
    if selection(context, id, text) != (offset..offset) {
        context.data_mut(|data| data.remove::<usize>(id.with("jump")));
        return None;
    }
    Some(text[..offset].matches('\n').count() as u32 + 1)
}
