//! The code editor's commands, which come from shortcuts or from its context menu.

use std::ops::Range;

use eframe::egui::{Button, Context, Id, Key, KeyboardShortcut, Modifiers, Response, Ui};
use sim::lab::code::Language;

use super::cursor::{select, selection};
use crate::shortcuts::format_shortcut;

const TOGGLE_COMMENT: KeyboardShortcut = KeyboardShortcut::new(Modifiers::COMMAND, Key::Slash);
const FIND: KeyboardShortcut = KeyboardShortcut::new(Modifiers::COMMAND, Key::F);
/// Browsers use most of the other function keys.
const LIST_RUNS: KeyboardShortcut = KeyboardShortcut::new(Modifiers::NONE, Key::F8);
const GO_TO_DEFINITION: KeyboardShortcut = KeyboardShortcut::new(Modifiers::NONE, Key::F12);
/// Alt+Left would leave the page in a browser.
const GO_BACK: KeyboardShortcut = KeyboardShortcut::new(Modifiers::SHIFT, Key::F12);

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum EditCommand {
    Cut,
    Copy,
    SelectAll,
    ToggleComment,
    Find,
    /// Asks when the cursor's line ran.
    ListRuns,
    GoToDefinition,
    GoBack,
}

impl EditCommand {
    /// Consumes a shortcut that egui's text field does not handle itself.
    pub fn take_shortcut(ui: &Ui) -> Option<Self> {
        let shortcuts = [
            (TOGGLE_COMMENT, Self::ToggleComment),
            (FIND, Self::Find),
            (LIST_RUNS, Self::ListRuns),
            (GO_BACK, Self::GoBack),
            (GO_TO_DEFINITION, Self::GoToDefinition),
        ];
        let pressed =
            shortcuts.into_iter().find(|(keys, _)| ui.input_mut(|input| input.consume_shortcut(keys)));
        pressed.map(|(_, command)| command)
    }

    /// Attaches the context menu to the editor. It has no Paste, because a web page may not read the clipboard.
    pub fn pick_from_menu(editor: &Response, is_offered: impl Fn(Self) -> bool) -> Option<Self> {
        let command = |key| KeyboardShortcut::new(Modifiers::COMMAND, key);
        let mut picked = None;
        editor.context_menu(|ui| {
            for (entry, label, keys) in [
                (Self::Cut, "Cut", command(Key::X)),
                (Self::Copy, "Copy", command(Key::C)),
                (Self::SelectAll, "Select all", command(Key::A)),
                (Self::ToggleComment, "Toggle comment", TOGGLE_COMMENT),
                (Self::Find, "Find and replace", FIND),
                (Self::GoToDefinition, "Go to definition", GO_TO_DEFINITION),
                (Self::ListRuns, "When did this line run?", LIST_RUNS),
            ] {
                if !is_offered(entry) {
                    continue;
                }
                if ui.add(Button::new(label).shortcut_text(format_shortcut(ui.ctx(), &keys))).clicked() {
                    picked = Some(entry);
                }
            }
        });
        picked
    }

    /// Carries out the command in the editor `id`. Returns whether it changed `text`.
    pub fn apply(self, context: &Context, id: Id, text: &mut String, language: Language) -> bool {
        let selected = selection(context, id, text);
        let new_selection = match self {
            Self::Find => {
                super::find::open(context, id, text[selected].lines().next());
                return false;
            }
            Self::ListRuns | Self::GoToDefinition | Self::GoBack => return false,
            Self::Copy | Self::Cut if selected.is_empty() => selected.clone(),
            Self::Copy => {
                context.copy_text(text[selected.clone()].to_owned());
                selected.clone()
            }
            Self::Cut => {
                context.copy_text(text.drain(selected.clone()).collect());
                selected.start..selected.start
            }
            Self::SelectAll => 0..text.len(),
            Self::ToggleComment => {
                toggle_comment(text, selected.clone(), if language == Language::Python { "#" } else { "//" })
            }
        };
        select(context, id, text, new_selection);
        context.memory_mut(|memory| memory.request_focus(id));
        self == Self::ToggleComment || self == Self::Cut && !selected.is_empty()
    }
}

/// Comments out the lines that `selected` touches, or uncomments them if all are comments. Returns the new selection.
fn toggle_comment(text: &mut String, selected: Range<usize>, marker: &str) -> Range<usize> {
    let start = text[..selected.start].rfind('\n').map_or(0, |newline| newline + 1);
    // A selection that ends at the start of a line does not include that line.
    let last = selected.end - usize::from(text[selected.clone()].ends_with('\n'));
    let end = text[last..].find('\n').map_or(text.len(), |rest| last + rest);
    let code = || text[start..end].split('\n').filter(|line| !line.trim().is_empty());
    let indentation = |line: &str| line.len() - line.trim_start_matches([' ', '\t']).len();
    let is_commented = code().all(|line| line[indentation(line)..].starts_with(marker));
    let column = code().map(indentation).min().unwrap_or(0);
    let toggle = |line: &str| match line.split_once(marker) {
        _ if line.trim().is_empty() => line.to_owned(),
        Some((before, after)) if is_commented => [before, after.strip_prefix(' ').unwrap_or(after)].concat(),
        _ => format!("{}{marker} {}", &line[..column], &line[column..]),
    };
    let toggled = text[start..end].split('\n').map(toggle).collect::<Vec<_>>().join("\n");
    text.replace_range(start..end, &toggled);
    let end = start + toggled.len();
    if selected.is_empty() { end..end } else { start..end }
}

#[cfg(test)]
mod tests {
    use super::toggle_comment;

    #[test]
    fn commenting_twice_restores_the_lines() {
        let original = "if é:\n    a = 1  # one\n\n      b()\nc\n";
        let mut text = original.to_owned();
        let selected = toggle_comment(&mut text, 9..original.len() - 2, "#");
        assert_eq!(text, "if é:\n    # a = 1  # one\n\n    #   b()\nc\n");
        toggle_comment(&mut text, selected, "#");
        assert_eq!(text, original);
    }
}
