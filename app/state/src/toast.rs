//! Toasts: short, temporary messages that report an action's result or why it failed. Screen readers announce them too.

use actions::Action;

/// A short notification that disappears after a while.
#[derive(Clone, Debug, PartialEq)]
pub struct Toast {
    /// The message's text.
    pub text: String,
    /// The message's buttons, each with a label and an action.
    pub buttons: Vec<(&'static str, Action)>,
    /// The number of seconds until it disappears.
    pub left: f64,
}

/// The visible toasts, oldest first.
#[derive(Clone, Debug, Default)]
pub struct ToastQueue {
    visible_toasts: Vec<Toast>,
    /// The latest message for screen readers only, about a change that the screen shows without words. It may be empty.
    pub announcement: String,
}

/// The fixed part of a toast's display time, in seconds, which lets the user notice it. Reading time is added for each character.
const BASE_DISPLAY_SECONDS: f64 = 3.0;
const DISPLAY_SECONDS_PER_CHARACTER: f64 = 0.06;
/// How long a toast with buttons stays visible unless the user closes it, in seconds.
const DISPLAY_SECONDS_WITH_BUTTONS: f64 = 120.0;
/// The maximum number of toasts visible at once. Nobody would read more.
const MAX_TOASTS: usize = 3;

impl ToastQueue {
    /// Shows a message. It replaces any toast with the same text, and an empty message is ignored.
    pub fn show_message(&mut self, text: impl Into<String>) {
        self.show_with_buttons(text, Vec::new());
    }

    /// Shows a message and removes the earlier ones that have no buttons.
    pub(super) fn replace_messages(&mut self, text: String) {
        self.visible_toasts.retain(|toast| !toast.buttons.is_empty());
        self.show_message(text);
    }

    /// Shows a message with buttons, each given as a label and an action.
    pub fn show_with_buttons(&mut self, text: impl Into<String>, buttons: Vec<(&'static str, Action)>) {
        let text = text.into();
        if text.is_empty() {
            return;
        }
        self.visible_toasts.retain(|toast| toast.text != text);
        let read = BASE_DISPLAY_SECONDS + DISPLAY_SECONDS_PER_CHARACTER * text.chars().count() as f64;
        let seconds_left = if buttons.is_empty() { read } else { DISPLAY_SECONDS_WITH_BUTTONS };
        self.visible_toasts.push(Toast { text, buttons, left: seconds_left });
        while self.visible_toasts.len() > MAX_TOASTS {
            // Toasts without buttons are dropped first.
            let oldest = self.visible_toasts.iter().position(|toast| toast.buttons.is_empty()).unwrap_or(0);
            self.visible_toasts.remove(oldest);
        }
    }

    /// Counts every toast down by `seconds` of real time and removes the expired ones. Returns the seconds until the next one
    /// expires, or `None` if none remain.
    pub fn count_down_toasts(&mut self, seconds: f64) -> Option<f64> {
        for toast in &mut self.visible_toasts {
            toast.left -= seconds;
        }
        self.visible_toasts.retain(|toast| toast.left > 0.0);
        self.visible_toasts.iter().map(|toast| toast.left).reduce(f64::min)
    }

    /// Removes the toast with this index.
    pub fn dismiss(&mut self, index: usize) {
        if index < self.visible_toasts.len() {
            self.visible_toasts.remove(index);
        }
    }

    /// The visible toasts, oldest first.
    pub fn visible_toasts(&self) -> &[Toast] {
        &self.visible_toasts
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_toast_expires_and_is_not_duplicated() {
        let mut toasts = ToastQueue::default();
        toasts.show_message("n1 is down");
        toasts.show_message("n1 is down");
        toasts.show_message("");
        assert_eq!(toasts.visible_toasts().len(), 1);
        let left = toasts.count_down_toasts(1.0).unwrap();
        assert!(left > 1.0, "{left}");
        assert_eq!(toasts.count_down_toasts(left + 0.1), None);
        (0..9).for_each(|n| toasts.show_message(format!("{n}")));
        assert_eq!(toasts.visible_toasts().len(), MAX_TOASTS);
    }
}
