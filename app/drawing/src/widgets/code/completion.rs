//! Completion of the node API in Python. A list appears under the word that is being typed, and Tab or a click inserts an entry.

use eframe::egui::text::{CCursor, CCursorRange};
use eframe::egui::text_edit::TextEditOutput;
use eframe::egui::{Area, Frame, Id, Key, Modifiers, Order, TextWrapMode, Ui};
use sim::lab::code::{Language, TokenKind};

use crate::theme;

/// A signature, and what it does.
type Entry = (&'static str, &'static str);

const HANDLERS: &[Entry] = &[
    ("start(self, disk: dict) -> None:", "The node starts or restarts."),
    ("request(self, r: dict) -> None:", "A client's request arrives."),
    ("message(self, m: dict) -> None:", "A message from a node or a service arrives."),
    ("timer(self, name: str) -> None:", "A timer fires."),
];

const FUNCTIONS: &[Entry] = &[
    ("send(dest, body)", "Sends a dict that has a \"type\"."),
    ("reply(r, body)", "Responds to a request."),
    ("fail(r, code, text)", "Responds with an error."),
    ("set_timer(name, ms)", "Calls timer(name) once, after ms."),
    ("cancel_timer(name)", "Cancels a pending timer."),
    ("write(key, value)", "Stores a value on disk."),
    ("disk_append(key, item)", "Appends to a list on disk."),
    ("disk_truncate(key, length)", "Shortens a list on disk."),
    ("flush()", "Holds later messages until the disk is synced."),
    ("me()", "This node's ID."),
    ("nodes()", "The IDs of all nodes."),
    ("others()", "The IDs of the other nodes."),
    ("groups()", "The members of each group."),
    ("my_group()", "The name of this node's group."),
    ("now()", "The monotonic clock, in milliseconds."),
    ("wall_clock()", "The time of day, in milliseconds."),
    ("log(*values)", "Adds a line to the log."),
    ("rpc(dest, body, timeout_ms=1000)", "Await it to get the response."),
    ("sleep(ms)", "Await it to pause this handler."),
    ("spawn(coroutine)", "Runs a coroutine in the background."),
    ("gather(*awaitables)", "Await it to get all their results."),
];

/// Shorter words are usually variables, such as `r` and `m`.
const MIN_PREFIX_BYTES: usize = 2;

/// The entries that complete the word that ends at byte `offset`, each with the text that is still to be inserted.
pub(super) fn completions(text: &str, offset: usize) -> Vec<(Entry, &'static str)> {
    let (before, after) = text.split_at(offset);
    let Some((word, TokenKind::Identifier)) = Language::Python.tokenize(before).last() else {
        return Vec::new();
    };
    let (context, prefix) = before.split_at(word.start);
    let is_complete = after.starts_with(|c: char| c.is_alphanumeric() || matches!(c, '_' | '('));
    if prefix.len() < MIN_PREFIX_BYTES || context.ends_with('.') || is_complete {
        return Vec::new();
    }
    let is_handler = context.ends_with("def ");
    let complete = |entry: &Entry| {
        let rest = entry.0.strip_prefix(prefix)?;
        Some((*entry, if is_handler || rest.ends_with("()") { rest } else { &rest[..=rest.find('(')?] }))
    };
    let entries = if is_handler { HANDLERS } else { FUNCTIONS };
    entries.iter().filter_map(complete).collect()
}

/// The state of an editor's list of completions.
#[derive(Clone, Copy, Default)]
pub(super) struct CompletionList {
    /// The cursor's position when the list opened, in characters. The list closes when the cursor moves.
    cursor: usize,
    /// The number of entries, which is zero while the list is closed.
    length: usize,
    pub selected: usize,
}

impl CompletionList {
    /// Loads the list of the editor `id`, and handles the arrow keys and Escape if it is open.
    pub fn begin(ui: &Ui, id: Id) -> Self {
        let mut list: Self = ui.data(|data| data.get_temp(id)).unwrap_or_default();
        let is_pressed = |key| ui.input_mut(|input| input.consume_key(Modifiers::NONE, key));
        if list.length > 0 && is_pressed(Key::Escape) {
            return Self::default();
        }
        if list.length > 1 && is_pressed(Key::ArrowDown) {
            list.selected = (list.selected + 1) % list.length;
        }
        if list.length > 1 && is_pressed(Key::ArrowUp) {
            list.selected = (list.selected + list.length - 1) % list.length;
        }
        list
    }

    /// Opens, shows or closes the list, once the editor has handled this frame's input.
    pub fn end(mut self, ui: &Ui, id: Id, text: &mut String, output: &mut TextEditOutput) {
        let response = &mut output.response.response;
        let cursor =
            output.state.cursor.char_range().filter(CCursorRange::is_empty).map(|it| it.primary.index.0);
        let area = Area::new(id.with("completions")).order(Order::Foreground).fade_in(false);
        // A click on the list takes the focus from the editor.
        let pointer = ui.input(|input| input.pointer.interact_pos());
        let is_pointed_at =
            pointer.is_some_and(|pointer| ui.ctx().layer_id_at(pointer) == Some(area.layer()));
        let stays_open =
            self.length > 0 && cursor == Some(self.cursor) && (response.has_focus() || is_pointed_at);
        let mut entries = Vec::new();
        let mut offset = 0;
        if let Some(cursor) = cursor.filter(|_| response.changed() || stays_open) {
            offset = text.char_indices().nth(cursor).map_or(text.len(), |(offset, _)| offset);
            (self.cursor, entries) = (cursor, completions(text, offset));
        }
        self.length = entries.len();
        if response.changed() || self.selected >= self.length {
            self.selected = 0;
        }
        let caret =
            output.galley.pos_from_cursor(CCursor::new(self.cursor)).translate(output.galley_pos.to_vec2());
        if self.length > 0 && ui.clip_rect().intersects(caret) {
            let shown =
                area.fixed_pos(caret.left_bottom()).show(ui.ctx(), |ui| self.show_entries(ui, &entries));
            if let Some(rest) = shown.inner {
                text.insert_str(offset, rest);
                output
                    .state
                    .cursor
                    .set_char_range(Some(CCursorRange::one(CCursor::new(self.cursor + rest.len()))));
                output.state.clone().store(ui.ctx(), id);
                response.request_focus();
                response.mark_changed();
            }
        }
        ui.data_mut(|data| data.insert_temp(id, self));
    }

    /// Returns the text to insert if an entry was clicked.
    fn show_entries(&self, ui: &mut Ui, entries: &[(Entry, &'static str)]) -> Option<&'static str> {
        let mut clicked = None;
        ui.style_mut().wrap_mode = Some(TextWrapMode::Extend);
        Frame::popup(ui.style()).show(ui, |ui| {
            for (index, ((signature, _), rest)) in entries.iter().enumerate() {
                if ui
                    .selectable_label(
                        index == self.selected,
                        theme::mono_text(*signature).color(theme::palette(ui).text),
                    )
                    .clicked()
                {
                    clicked = Some(*rest);
                }
            }
            let ((_, description), _) = entries[self.selected];
            ui.label(theme::secondary_text(ui, format!("{description} (Tab)")));
        });
        clicked
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_name_in_code_is_completed() {
        for (text, expected) in [
            ("é = se|", "nd( t_timer("),
            ("for peer in ot|:", "hers()"),
            ("async def re|", "quest(self, r: dict) -> None:"),
            ("s|", ""),
            ("self.se|", ""),
            ("# se|", ""),
            ("'se|'", ""),
            ("se|lf", ""),
            ("send|(a, b)", ""),
            ("|", ""),
        ] {
            let found = completions(&text.replace('|', ""), text.find('|').unwrap());
            assert_eq!(found.iter().map(|(_, rest)| *rest).collect::<Vec<_>>().join(" "), expected, "{text}");
        }
    }

    #[test]
    fn the_entries_are_the_functions_in_the_manuals_tables() {
        let page =
            std::fs::read_to_string(concat!(env!("CARGO_MANIFEST_DIR"), "/../../web/manual/python.md"));
        let rows = page.unwrap().leak().lines();
        let cells = rows.filter_map(|row| row.strip_prefix("| ")?.split(" | ").next());
        let name = |call: &'static str| Some(call.trim_start_matches("await ").split_once('(')?.0);
        let documented: std::collections::BTreeSet<_> =
            cells.flat_map(|cell| cell.split('`')).filter_map(name).collect();
        let offered = HANDLERS.iter().chain(FUNCTIONS).filter_map(|(signature, _)| name(signature));
        assert_eq!(documented, offered.chain(["print"]).collect());
    }
}
