//! Keeps a click in the editor ahead of the keys that follow it.
//!
//! egui's text field handles a frame's keys before its clicks. After a slow frame, text that was typed after a click would
//! appear at the old cursor position, or trigger shortcuts if the editor did not have the focus yet. Such keys wait for one frame.

use eframe::egui::{Context, Event, Rect};

#[derive(Default)]
pub(super) struct DeferredKeyBuffer {
    /// Where the editor's text was in the last frame, if it was visible.
    editor_rect: Option<Rect>,
    deferred_events: Vec<Event>,
}

impl DeferredKeyBuffer {
    /// Records where the editor's text is in this frame.
    pub fn set_editor_rect(&mut self, editor: Rect) {
        self.editor_rect = Some(editor);
    }

    /// Delays by one frame any typing that follows a click in the editor, so that it applies at the new cursor position. Also
    /// puts the typing that was delayed in the previous frame back into the input.
    pub fn delay_keys_typed_after_click(&mut self, context: &Context) {
        let editor = self.editor_rect.take().unwrap_or(Rect::NOTHING);
        let is_click = |event: &Event| matches!(event, Event::PointerButton { pos, pressed: true, .. } if editor.contains(*pos));
        let is_typing = |event: &Event| {
            matches!(
                event,
                Event::Key { .. }
                    | Event::Text(_)
                    | Event::Paste(_)
                    | Event::Cut
                    | Event::Copy
                    | Event::Ime(_)
            )
        };
        context.input_mut(|input| {
            input.events.splice(..0, self.deferred_events.drain(..));
            if let Some(click) = input.events.iter().position(is_click) {
                self.deferred_events.extend(input.events.extract_if(click.., |event| is_typing(event)));
            }
        });
        if !self.deferred_events.is_empty() {
            context.request_repaint();
        }
    }
}
