//! The keyboard shortcuts of the commands, and their names on this platform.
//!
//! Single letters are shortcuts unless the learner has disabled them. `J`, `K` and `L` control playback, as in a video editor.
//! `C` and `K` are both taken, so the clock fault is on `T`.

use actions::command::{CommandCategory, MenuCommand};
use eframe::egui::{Context, Event, Key, KeyboardShortcut, ModifierNames, Modifiers, os::OperatingSystem};
use run::sorting::SharedSort;

const fn plain(key: Key) -> KeyboardShortcut {
    KeyboardShortcut::new(Modifiers::NONE, key)
}

const fn shift(key: Key) -> KeyboardShortcut {
    KeyboardShortcut::new(Modifiers::SHIFT, key)
}

const fn ctrl_or_cmd(key: Key) -> KeyboardShortcut {
    KeyboardShortcut::new(Modifiers::COMMAND, key)
}

/// Only a command's first shortcut is displayed.
const SHORTCUTS: &[(MenuCommand, KeyboardShortcut)] = &[
    (MenuCommand::PlayOrPause, plain(Key::Space)),
    (MenuCommand::PlayBackwards, plain(Key::J)),
    (MenuCommand::Pause, plain(Key::K)),
    (MenuCommand::Play, plain(Key::L)),
    (MenuCommand::StepBack, plain(Key::ArrowLeft)),
    (MenuCommand::StepForward, plain(Key::ArrowRight)),
    (MenuCommand::PreviousKeyEvent, shift(Key::ArrowLeft)),
    (MenuCommand::NextKeyEvent, shift(Key::ArrowRight)),
    (MenuCommand::GoToStart, plain(Key::Home)),
    (MenuCommand::GoToEnd, plain(Key::End)),
    (MenuCommand::PlaySlower, plain(Key::Comma)),
    (MenuCommand::PlayFaster, plain(Key::Period)),
    (MenuCommand::CrashNode, plain(Key::C)),
    (MenuCommand::PauseNode, plain(Key::P)),
    (MenuCommand::PartitionNodes, plain(Key::X)),
    (MenuCommand::SlowDownNode, plain(Key::S)),
    (MenuCommand::InjectClockFault, plain(Key::T)),
    (MenuCommand::InjectDiskFault, plain(Key::D)),
    (MenuCommand::FireTimer, plain(Key::F)),
    (MenuCommand::HealAllFaults, plain(Key::H)),
    (MenuCommand::Undo, ctrl_or_cmd(Key::Z)),
    (MenuCommand::Redo, KeyboardShortcut::new(Modifiers::COMMAND.plus(Modifiers::SHIFT), Key::Z)),
    (MenuCommand::Redo, ctrl_or_cmd(Key::Y)),
    (MenuCommand::CopyLink, ctrl_or_cmd(Key::C)),
    (MenuCommand::Export, ctrl_or_cmd(Key::S)),
    (MenuCommand::RunUntil, plain(Key::U)),
    (MenuCommand::ShowCommandList, plain(Key::E)),
    (MenuCommand::ShowLabSettings, plain(Key::O)),
    (MenuCommand::SearchForViolation, plain(Key::B)),
    (MenuCommand::CompareSideBySide, plain(Key::V)),
    (MenuCommand::SendRequest, plain(Key::A)),
    (MenuCommand::OpenCommandPalette, ctrl_or_cmd(Key::P)),
    (MenuCommand::OpenCommandPalette, ctrl_or_cmd(Key::K)),
    (MenuCommand::OpenCommandPalette, plain(Key::Slash)),
    (MenuCommand::GoHome, shift(Key::H)),
    (MenuCommand::ShowFigures, plain(Key::G)),
    (MenuCommand::ShowConsistencyModels, plain(Key::M)),
    (MenuCommand::StartPresentation, shift(Key::P)),
    (MenuCommand::NextLabView, plain(Key::N)),
    (MenuCommand::ToggleNodePointOfView, plain(Key::Q)),
    (MenuCommand::ShowGlossary, plain(Key::W)),
    (MenuCommand::ToggleInspector, plain(Key::I)),
    (MenuCommand::ShowPreferences, ctrl_or_cmd(Key::Comma)),
    (MenuCommand::ShowPreferences, shift(Key::Questionmark)),
    (MenuCommand::ShowPreferences, plain(Key::Questionmark)),
    // A shortcut also matches with further modifiers, so the debugger lists those that have one first.
    (MenuCommand::ToggleDebugger, shift(Key::D)),
    (MenuCommand::DebugFailure, shift(Key::F)),
    (MenuCommand::NewWatch, shift(Key::W)),
    (MenuCommand::StepInto, shift(Key::ArrowDown)),
    (MenuCommand::StepOut, shift(Key::ArrowUp)),
    (MenuCommand::StepBackOver, plain(Key::ArrowUp)),
    (MenuCommand::StepBackOver, shift(Key::F10)),
    (MenuCommand::StepOver, plain(Key::ArrowDown)),
    (MenuCommand::StepOver, plain(Key::F10)),
];

/// The shortcuts of `command`, starting with the one that is displayed.
pub fn shortcuts(command: MenuCommand) -> impl Iterator<Item = KeyboardShortcut> {
    SHORTCUTS.iter().filter(move |(owner, _)| *owner == command).map(|(_, shortcut)| *shortcut)
}

/// The debugger's shortcuts. [`take_pressed_shortcuts`] leaves them alone, because they apply under other conditions.
pub fn debugger_shortcuts() -> impl Iterator<Item = (MenuCommand, KeyboardShortcut)> {
    SHORTCUTS.iter().copied().filter(|(command, _)| command.entry().topic == CommandCategory::Debugging)
}

/// The displayed shortcut, such as `Ctrl+P` or `X`. Empty if the command has none.
pub fn shortcut_label(context: &Context, command: MenuCommand) -> String {
    shortcuts(command).next().map_or_else(String::new, |shortcut| format_shortcut(context, &shortcut))
}

/// Names the key combinations in prose as the user's keyboard does: on a Mac, “Ctrl+K” becomes “Cmd+K” and “Alt” becomes “Option”.
pub fn localize_shortcuts(context: &Context, prose: &str) -> String {
    if !context.os().is_mac() {
        return prose.to_owned();
    }
    let (mut localized, mut rest) = (String::new(), prose);
    for word in prose.split_inclusive(|it: char| !it.is_alphanumeric()) {
        rest = &rest[word.len()..];
        let key = rest.split(|it: char| !it.is_alphanumeric()).next().unwrap_or_default();
        localized += match word {
            "Ctrl+" => "Cmd+",
            "Alt+" => "Option+",
            // Ctrl-C interrupts a program in a Mac's terminal too.
            "Ctrl-" if key != "C" => "Cmd-",
            // A longer word is more likely a name, such as Alt-Svc.
            "Alt-" if key.len() == 1 => "Option-",
            _ => word,
        };
    }
    localized
}

/// Formats a shortcut for the current platform. Uses words rather than symbols, which a font may lack.
pub fn format_shortcut(context: &Context, shortcut: &KeyboardShortcut) -> String {
    let mac = matches!(context.os(), OperatingSystem::Mac | OperatingSystem::IOS);
    let name = match shortcut.logical_key {
        Key::ArrowLeft => "Left",
        Key::ArrowRight => "Right",
        Key::Questionmark => "?",
        Key::Comma => ",",
        Key::Period => ".",
        Key::Slash => "/",
        key => key.name(),
    };
    let held = if shortcut.logical_key == Key::Questionmark { Modifiers::NONE } else { shortcut.modifiers };
    let names = ModifierNames { concat: "+", ..ModifierNames::NAMES };
    match names.format(&held, mac) {
        held if held.is_empty() => name.to_owned(),
        held => format!("{held}+{name}"),
    }
}

/// Whether a shortcut is a character key without Ctrl, Cmd or Alt, such as `U` or `?`. The user can turn such shortcuts off.
/// Space, the left and right arrows, Home and End do not count.
const fn is_letter_shortcut(shortcut: &KeyboardShortcut) -> bool {
    let bare = !shortcut.modifiers.command && !shortcut.modifiers.ctrl && !shortcut.modifiers.alt;
    bare && !matches!(
        shortcut.logical_key,
        Key::Space | Key::ArrowLeft | Key::ArrowRight | Key::Home | Key::End
    )
}

/// The shortcuts pressed since the last frame.
#[derive(Debug, Default)]
pub struct PressedShortcuts {
    /// The commands whose shortcuts were pressed.
    pub commands: Vec<MenuCommand>,
    /// The input events that came after the command palette's shortcut in the same frame. They go to the palette's search field
    /// and trigger no shortcuts.
    pub typed: Vec<Event>,
}

/// Returns the shortcuts pressed since the last frame and removes their keys from the input.
///
/// `letter_shortcuts_enabled` enables single-letter shortcuts. While text is being edited, only the search shortcuts with a modifier apply. A
/// focused control keeps Space and the arrow keys.
pub fn take_pressed_shortcuts(context: &Context, letter_shortcuts_enabled: bool) -> PressedShortcuts {
    let editing = context.text_edit_focused();
    let focused = context.memory(|memory| memory.focused().is_some());
    let mut found = Vec::new();
    let mut all = SHORTCUTS.to_vec();
    all.retain(|(command, _)| command.entry().topic != CommandCategory::Debugging);
    // Match shortcuts with more modifiers first, so that Ctrl+Shift+Z is not mistaken for Ctrl+Z.
    all.order_by(|(_, key)| std::cmp::Reverse(modifier_count(key)));
    let mut typed = Vec::new();
    context.input_mut(|input| {
        let asks = |event: &Event| is_search_shortcut(event, letter_shortcuts_enabled && !editing);
        if let Some(at) = input.events.iter().position(asks) {
            typed = input.events.split_off(at + 1);
            // The slash that opened the search is not part of the query.
            if typed.first() == Some(&Event::Text("/".to_owned())) {
                typed.remove(0);
            }
        }
        for (command, key) in all {
            let opens_search = command == MenuCommand::OpenCommandPalette && !is_letter_shortcut(&key);
            if editing && !opens_search || is_letter_shortcut(&key) && !letter_shortcuts_enabled {
                continue;
            }
            let belongs_to_focused_control =
                matches!(key.logical_key, Key::Space | Key::ArrowLeft | Key::ArrowRight);
            if focused && belongs_to_focused_control && key.modifiers.is_none() {
                continue;
            }
            if input.consume_shortcut(&key) {
                found.push(command);
            }
        }
        let copied = input.events.iter().any(|event| matches!(event, Event::Copy));
        if copied && !editing {
            found.push(MenuCommand::CopyLink);
        }
    });
    PressedShortcuts { commands: found, typed }
}

/// Whether the event is a key press that opens the command palette. Single-character shortcuts count only if
/// `letter_shortcuts_enabled` is true.
fn is_search_shortcut(event: &Event, letter_shortcuts_enabled: bool) -> bool {
    let Event::Key { key, pressed: true, modifiers, .. } = event else { return false };
    shortcuts(MenuCommand::OpenCommandPalette)
        .filter(|shortcut| letter_shortcuts_enabled || !is_letter_shortcut(shortcut))
        .any(|shortcut| shortcut.logical_key == *key && modifiers.matches_logically(shortcut.modifiers))
}

fn modifier_count(key: &KeyboardShortcut) -> u32 {
    let modifiers = key.modifiers;
    [modifiers.shift, modifiers.alt, modifiers.command || modifiers.ctrl].into_iter().map(u32::from).sum()
}

#[cfg(test)]
mod tests {
    use super::*;
    use eframe::egui::RawInput;
    use std::collections::BTreeSet;

    fn press(key: Key, modifiers: Modifiers, letters: bool) -> Vec<MenuCommand> {
        in_one_frame(vec![key_event(key, modifiers)], letters).commands
    }

    fn key_event(key: Key, modifiers: Modifiers) -> Event {
        Event::Key { key, physical_key: None, pressed: true, repeat: false, modifiers }
    }

    fn in_one_frame(events: Vec<Event>, letters: bool) -> PressedShortcuts {
        let context = Context::default();
        let mut found = PressedShortcuts::default();
        let input = RawInput { events, ..RawInput::default() };
        context
            .run_ui(input, |ui| found = take_pressed_shortcuts(ui.ctx(), letters))
            .drop_without_applying_deltas();
        found
    }

    /// After a slow frame, all the keys arrive together. `crash n2` contains the shortcuts for Crash (C) and Heal (H).
    #[test]
    fn text_typed_after_opening_search_triggers_no_commands() {
        let typed = |text: &str| {
            let letter = |sign: char| {
                let key = Key::from_name(&sign.to_uppercase().to_string()).unwrap_or(Key::Space);
                [key_event(key, Modifiers::NONE), Event::Text(sign.to_string())]
            };
            text.chars().flat_map(letter).collect::<Vec<_>>()
        };
        let texts = |pressed: &PressedShortcuts| {
            let text = |event: &Event| if let Event::Text(text) = event { Some(text.clone()) } else { None };
            pressed.typed.iter().filter_map(text).collect::<String>()
        };
        for (opener, modifiers) in [(Key::K, Modifiers::COMMAND), (Key::P, Modifiers::COMMAND)] {
            let mut events = vec![key_event(opener, modifiers)];
            events.extend(typed("crash n2"));
            let pressed = in_one_frame(events, true);
            assert_eq!(
                (&*pressed.commands, &*texts(&pressed)),
                (&[MenuCommand::OpenCommandPalette][..], "crash n2")
            );
        }
        let mut events = vec![key_event(Key::Slash, Modifiers::NONE), Event::Text("/".to_owned())];
        events.extend(typed("heal"));
        let pressed = in_one_frame(events, true);
        assert_eq!((&*pressed.commands, &*texts(&pressed)), (&[MenuCommand::OpenCommandPalette][..], "heal"));
        assert_eq!(
            in_one_frame(typed("h"), true).commands,
            [MenuCommand::HealAllFaults],
            "the check can fail"
        );
    }

    #[test]
    fn no_key_has_two_meanings() {
        let mut seen = BTreeSet::new();
        for (command, key) in SHORTCUTS {
            assert!(seen.insert(format!("{key:?}")), "{key:?} is also {}", command.entry().label);
        }
    }

    #[test]
    fn keys_find_their_commands() {
        assert_eq!(press(Key::C, Modifiers::NONE, true), [MenuCommand::CrashNode]);
        assert_eq!(press(Key::T, Modifiers::NONE, true), [MenuCommand::InjectClockFault]);
        assert_eq!(press(Key::K, Modifiers::NONE, true), [MenuCommand::Pause]);
        assert_eq!(press(Key::K, Modifiers::COMMAND, true), [MenuCommand::OpenCommandPalette]);
        assert_eq!(press(Key::Z, Modifiers::COMMAND, true), [MenuCommand::Undo]);
        assert_eq!(press(Key::Z, Modifiers::COMMAND | Modifiers::SHIFT, true), [MenuCommand::Redo]);
        assert_eq!(press(Key::ArrowRight, Modifiers::SHIFT, true), [MenuCommand::NextKeyEvent]);
    }

    #[test]
    fn letters_can_be_turned_off() {
        assert!(press(Key::C, Modifiers::NONE, false).is_empty());
        assert_eq!(press(Key::Space, Modifiers::NONE, false), [MenuCommand::PlayOrPause]);
        assert_eq!(press(Key::P, Modifiers::COMMAND, false), [MenuCommand::OpenCommandPalette]);
    }

    #[test]
    fn a_label_names_the_first_shortcut() {
        let label = |command| shortcut_label(&Context::default(), command);
        assert_eq!(label(MenuCommand::PartitionNodes), "X");
        assert_eq!(label(MenuCommand::OpenCommandPalette), "Ctrl+P");
        assert_eq!(label(MenuCommand::NextKeyEvent), "Shift+Right");
        assert_eq!(label(MenuCommand::BrowseLabs), "");
    }

    #[test]
    fn only_key_combinations_are_renamed_and_only_on_a_mac() {
        let context = Context::default();
        let prose = "“Search” (Ctrl+P), Ctrl-K, Ctrl+Alt+/ or Alt-X";
        context.set_os(OperatingSystem::Windows);
        assert_eq!(localize_shortcuts(&context, prose), prose);
        context.set_os(OperatingSystem::Mac);
        assert_eq!(localize_shortcuts(&context, prose), "“Search” (Cmd+P), Cmd-K, Cmd+Option+/ or Option-X");
        let others = "Ctrl-C stops ShardCtrl+1. Alt-Svc, Alternatively, Ctrl";
        assert_eq!(localize_shortcuts(&context, others), others);
    }
}
