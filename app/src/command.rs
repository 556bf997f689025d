//! The UI commands that buttons, menus, keyboard shortcuts and the command palette invoke. Each command's label, tooltip,
//! shortcuts and icon are defined here once.
//!
//! Single letters are shortcuts unless the learner has disabled them. `J`, `K` and `L` control playback, as in a video editor.
//! `C` and `K` are both taken, so the clock fault is on `T`.

use eframe::egui::{Context, Event, Key, KeyboardShortcut, ModifierNames, Modifiers, os::OperatingSystem};
use run::sorting::SharedSort;

use crate::icons::Icon;

const fn unmodified_shortcut(key: Key) -> KeyboardShortcut {
    KeyboardShortcut::new(Modifiers::NONE, key)
}

const fn shift_shortcut(key: Key) -> KeyboardShortcut {
    KeyboardShortcut::new(Modifiers::SHIFT, key)
}

const fn ctrl_or_cmd_shortcut(key: Key) -> KeyboardShortcut {
    KeyboardShortcut::new(Modifiers::COMMAND, key)
}

/// The heading under which the palette and the shortcuts page list a command.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CommandCategory {
    /// Commands that change the playback position or speed.
    Playback,
    /// Commands that inject a fault into the selected node or client, or heal faults.
    Faults,
    /// Commands on the whole run, such as undo, copy link and run until.
    RunActions,
    /// Commands that open pages and panels or change the app's appearance.
    Window,
}

impl CommandCategory {
    /// Every command category, in the order in which the shortcuts page lists them.
    pub const ALL: &'static [CommandCategory] = &[
        CommandCategory::Playback,
        CommandCategory::Faults,
        CommandCategory::RunActions,
        CommandCategory::Window,
    ];

    /// Returns the heading under which this category's commands are listed.
    pub const fn display_name(self) -> &'static str {
        match self {
            CommandCategory::Playback => "Time",
            CommandCategory::Faults => "Faults",
            CommandCategory::RunActions => "Run",
            CommandCategory::Window => "Window",
        }
    }
}

/// The static description of a command.
#[derive(Clone, Copy, Debug)]
pub struct CommandInfo {
    /// The ID used by tests and scripts, such as `play_or_pause`.
    pub id: &'static str,
    /// The text shown on buttons, in menus and in the palette.
    pub label: &'static str,
    /// One sentence that says what the command does.
    pub tooltip: &'static str,
    /// The heading under which the command is listed.
    pub topic: CommandCategory,
    /// The keyboard shortcuts. Only the first is displayed.
    pub keys: &'static [KeyboardShortcut],
    /// The command's icon, if it has one.
    pub icon: Option<Icon>,
}

macro_rules! commands {
    ($($name:ident: $id:literal, $label:literal, $tooltip:literal, $topic:ident, [$($key:expr),*], $icon:expr;)*) => {
        /// A UI command that the user can invoke.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
        pub enum Command {
            $(#[doc = $tooltip] $name,)*
        }

        impl Command {
            /// Every command, in the order of the palette.
            pub const ALL: &'static [Command] = &[$(Command::$name,)*];

            /// Returns the command's label, tooltip, shortcuts and icon.
            pub const fn entry(self) -> &'static CommandInfo {
                match self {
                    $(Command::$name => {
                        const ENTRY: CommandInfo = CommandInfo {
                            id: $id,
                            label: $label,
                            tooltip: $tooltip,
                            topic: CommandCategory::$topic,
                            keys: &[$($key),*],
                            icon: $icon,
                        };
                        &ENTRY
                    })*
                }
            }
        }
    };
}

commands! {
    PlayOrPause: "play_or_pause", "Play or pause", "Play or pause the run", Playback,
        [unmodified_shortcut(Key::Space)], Some(Icon::Play);
    PlayBackwards: "play_back", "Play backwards", "Play the run in reverse", Playback, [unmodified_shortcut(Key::J)], None;
    Pause: "pause", "Pause", "Pause the run at this moment", Playback, [unmodified_shortcut(Key::K)], Some(Icon::Pause);
    Play: "play", "Play", "Play the run. Press again to double the speed", Playback, [unmodified_shortcut(Key::L)], Some(Icon::Play);
    StepBack: "step_back", "Step back", "Go back one event", Playback, [unmodified_shortcut(Key::ArrowLeft)], Some(Icon::StepBack);
    StepForward: "step", "Step forward", "Go forward one event", Playback, [unmodified_shortcut(Key::ArrowRight)], Some(Icon::StepForward);
    PreviousKeyEvent: "previous_event", "Previous key event", "Go back to the previous key event, skipping routine ones", Playback,
        [shift_shortcut(Key::ArrowLeft)], Some(Icon::PreviousEvent);
    NextKeyEvent: "next_event", "Next key event", "Go to the next key event, skipping routine ones", Playback,
        [shift_shortcut(Key::ArrowRight)], Some(Icon::NextEvent);
    GoToStart: "to_start", "Go to start", "Go to the start of the run", Playback, [unmodified_shortcut(Key::Home)], Some(Icon::ToStart);
    GoToEnd: "to_end", "Go to end", "Go to the latest moment played so far", Playback, [unmodified_shortcut(Key::End)], Some(Icon::ToEnd);
    PlaySlower: "slower", "Slower", "Halve the playback speed", Playback, [unmodified_shortcut(Key::Comma)], Some(Icon::Minus);
    PlayFaster: "faster", "Faster", "Double the playback speed", Playback, [unmodified_shortcut(Key::Period)], Some(Icon::Plus);

    CrashNode: "crash", "Crash", "Crash the node, which may lose its unsynced writes. Press again to restart it", Faults,
        [unmodified_shortcut(Key::C)], Some(Icon::Lightning);
    PauseNode: "pause_node", "Pause", "Freeze the node while its messages queue up, as in a long garbage collection pause", Faults,
        [unmodified_shortcut(Key::P)], Some(Icon::Pause);
    PartitionNodes: "cut_off", "Partition", "Partition the selected nodes from the rest of the cluster", Faults,
        [unmodified_shortcut(Key::X)], Some(Icon::Scissors);
    SlowDownNode: "slow", "Slow down", "Make the node run 10 times slower", Faults, [unmodified_shortcut(Key::S)], Some(Icon::Snail);
    InjectClockFault: "clock", "Clock", "Make the node's clock jump or drift", Faults, [unmodified_shortcut(Key::T)], Some(Icon::Clock);
    InjectDiskFault: "disk", "Disk", "Slow down, fail, fill or wipe the node's disk", Faults, [unmodified_shortcut(Key::D)], Some(Icon::Disk);
    FireTimer: "fire_timer", "Fire timer", "Make the node's timer fire now", Faults, [unmodified_shortcut(Key::F)], Some(Icon::Flag);
    HealAllFaults: "heal", "Heal everything", "End all partitions and other faults, and restart crashed nodes", Faults,
        [unmodified_shortcut(Key::H)], Some(Icon::Restart);

    Undo: "undo", "Undo", "Undo the last change and keep its outcome as a branch", RunActions,
        [ctrl_or_cmd_shortcut(Key::Z)], Some(Icon::Undo);
    Redo: "redo", "Redo", "Redo the last change that you undid", RunActions,
        [KeyboardShortcut::new(Modifiers::COMMAND.plus(Modifiers::SHIFT), Key::Z), ctrl_or_cmd_shortcut(Key::Y)], Some(Icon::Redo);
    CopyLink: "copy_link", "Copy link", "Copy a link that opens this run at this moment", RunActions,
        [ctrl_or_cmd_shortcut(Key::C)], Some(Icon::Link);
    AddCaption: "tell", "Add a caption …", "Write the caption that people see when they open a link to this run", RunActions, [], None;
    Export: "export", "Export …", "Save the space-time diagram, or a log for another viewer, as a file", RunActions,
        [ctrl_or_cmd_shortcut(Key::S)], None;
    RunUntil: "run_until", "Run until …", "Play the run until a condition is true", RunActions, [unmodified_shortcut(Key::U)], Some(Icon::Flag);
    ShowCommandList: "commands", "Commands", "View and edit the commands in this run", RunActions,
        [unmodified_shortcut(Key::E)], None;
    ShowLabSettings: "parameters", "Settings and planted bugs", "Change the lab's settings, potholes (planted bugs) and seed", RunActions,
        [unmodified_shortcut(Key::O)], Some(Icon::Gear);
    SearchForViolation: "break_it", "Break something",
        "Open a ready-made failure, or search for a run that violates a guarantee", RunActions,
        [unmodified_shortcut(Key::B)], Some(Icon::Lightning);
    EditProgram: "program", "Your program", "Edit the program that the nodes run", RunActions, [], None;
    CompareSideBySide: "beside", "Side by side", "Compare this run with another lab or setting under the same faults", RunActions,
        [unmodified_shortcut(Key::V)], None;
    SendRequest: "client", "Send a request", "Send a client request manually", RunActions, [unmodified_shortcut(Key::A)], Some(Icon::Hand);

    OpenCommandPalette: "palette", "Search", "Search labs, lessons, faults and commands", Window,
        [ctrl_or_cmd_shortcut(Key::P), ctrl_or_cmd_shortcut(Key::K), unmodified_shortcut(Key::Slash)], Some(Icon::Search);
    GoHome: "home", "Home", "Continue where you left off, or browse lessons, labs and failures", Window,
        [shift_shortcut(Key::H)], None;
    BrowseLessons: "lessons", "Lessons", "Browse the lessons and see your progress", Window, [], None;
    BrowseLabs: "labs", "Labs", "Browse all labs", Window, [], None;
    ShowCausedFailures: "field_guide", "Field guide", "Revisit the failures that you have caused", Window, [], None;
    ShowFigures: "figures", "Figures", "Reproduce figures from papers, or chart any measure across many runs", Window,
        [unmodified_shortcut(Key::G)], None;
    ShowConsistencyModels: "models", "Consistency models", "See which consistency models this run satisfies", Window,
        [unmodified_shortcut(Key::M)], None;
    ShowFailureGallery: "gallery", "Gallery of failures", "Replay well-known failures", Window, [], None;
    CreateAssignment: "assignment", "Create an assignment", "Create a link that opens this run with a task for students", Window, [], None;
    StartPresentation: "present", "Present", "Show a large, uncluttered view for an audience. Press Esc to leave", Window,
        [shift_shortcut(Key::P)], None;
    NextLabView: "next_strip", "Next view", "Switch to the next view below the canvas", Window,
        [unmodified_shortcut(Key::N)], None;
    ToggleNodePointOfView: "knowledge", "Node's point of view", "Show only what the selected node or client can know. Press again to show everything",
        Window, [unmodified_shortcut(Key::Q)], None;
    ShowGlossary: "words", "Glossary", "Look up the terms used in this lab", Window, [unmodified_shortcut(Key::W)], Some(Icon::Question);
    ToggleInspector: "inspector", "Inspector", "Show or hide the details of the selection", Window, [unmodified_shortcut(Key::I)], None;
    ToggleTheme: "theme", "Switch theme", "Switch between the dark and light themes", Window, [], Some(Icon::Theme);
    ShowPreferences: "settings", "Shortcuts and preferences", "See keyboard shortcuts, and change the theme, motion and text size", Window,
        [ctrl_or_cmd_shortcut(Key::Comma), shift_shortcut(Key::Questionmark), unmodified_shortcut(Key::Questionmark)], Some(Icon::Gear);
    ShowWelcomeScreen: "first", "Welcome screen", "Return to the welcome screen", Window, [], None;
    ShowRhaiReference: "reference", "Language reference: Python and Rhai",
        "Open the reference for the programming languages in which you write your own protocol", Window, [], None;
}

impl Command {
    /// Looks up a command by its ID.
    pub fn from_id(id: &str) -> Option<Command> {
        Command::ALL.iter().copied().find(|command| command.entry().id == id)
    }

    /// The displayed shortcut, such as `Ctrl+P` or `X`. Empty if the command has none.
    pub fn shortcut_label(self, context: &Context) -> String {
        self.entry().keys.first().map_or_else(String::new, |key| format_shortcut(context, key))
    }

    /// The tooltip text, followed by the shortcut in parentheses.
    pub fn tooltip_with_shortcut(self, context: &Context) -> String {
        let entry = self.entry();
        match self.shortcut_label(context) {
            key if key.is_empty() => entry.tooltip.to_owned(),
            key => format!("{} ({key})", entry.tooltip),
        }
    }

    /// Whether the command is a fault that needs a selected node or client.
    pub const fn needs_selected_actor(self) -> bool {
        matches!(
            self,
            Command::CrashNode
                | Command::PauseNode
                | Command::PartitionNodes
                | Command::SlowDownNode
                | Command::InjectClockFault
                | Command::InjectDiskFault
                | Command::FireTimer
        )
    }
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
    pub commands: Vec<Command>,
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
    let mut all: Vec<(Command, KeyboardShortcut)> = Command::ALL
        .iter()
        .flat_map(|command| command.entry().keys.iter().map(|key| (*command, *key)))
        .collect();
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
            let opens_search = command == Command::OpenCommandPalette && !is_letter_shortcut(&key);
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
            found.push(Command::CopyLink);
        }
    });
    PressedShortcuts { commands: found, typed }
}

/// Whether the event is a key press that opens the command palette. Single-character shortcuts count only if
/// `letter_shortcuts_enabled` is true.
fn is_search_shortcut(event: &Event, letter_shortcuts_enabled: bool) -> bool {
    let Event::Key { key, pressed: true, modifiers, .. } = event else { return false };
    let keys = Command::OpenCommandPalette
        .entry()
        .keys
        .iter()
        .filter(|shortcut| letter_shortcuts_enabled || !is_letter_shortcut(shortcut));
    keys.into_iter()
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

    fn press(key: Key, modifiers: Modifiers, letters: bool) -> Vec<Command> {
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
                (&[Command::OpenCommandPalette][..], "crash n2")
            );
        }
        let mut events = vec![key_event(Key::Slash, Modifiers::NONE), Event::Text("/".to_owned())];
        events.extend(typed("heal"));
        let pressed = in_one_frame(events, true);
        assert_eq!((&*pressed.commands, &*texts(&pressed)), (&[Command::OpenCommandPalette][..], "heal"));
        assert_eq!(in_one_frame(typed("h"), true).commands, [Command::HealAllFaults], "the check can fail");
    }

    #[test]
    fn no_key_has_two_meanings() {
        let mut seen = BTreeSet::new();
        for command in Command::ALL {
            for key in command.entry().keys {
                assert!(seen.insert(format!("{key:?}")), "{key:?} is also {}", command.entry().label);
            }
        }
        let ids: BTreeSet<&str> = Command::ALL.iter().map(|command| command.entry().id).collect();
        assert_eq!(ids.len(), Command::ALL.len());
        for command in Command::ALL {
            assert_eq!(Command::from_id(command.entry().id), Some(*command));
        }
    }

    #[test]
    fn keys_find_their_commands() {
        assert_eq!(press(Key::C, Modifiers::NONE, true), [Command::CrashNode]);
        assert_eq!(press(Key::T, Modifiers::NONE, true), [Command::InjectClockFault]);
        assert_eq!(press(Key::K, Modifiers::NONE, true), [Command::Pause]);
        assert_eq!(press(Key::K, Modifiers::COMMAND, true), [Command::OpenCommandPalette]);
        assert_eq!(press(Key::Z, Modifiers::COMMAND, true), [Command::Undo]);
        assert_eq!(press(Key::Z, Modifiers::COMMAND | Modifiers::SHIFT, true), [Command::Redo]);
        assert_eq!(press(Key::ArrowRight, Modifiers::SHIFT, true), [Command::NextKeyEvent]);
    }

    #[test]
    fn letters_can_be_turned_off() {
        assert!(press(Key::C, Modifiers::NONE, false).is_empty());
        assert_eq!(press(Key::Space, Modifiers::NONE, false), [Command::PlayOrPause]);
        assert_eq!(press(Key::P, Modifiers::COMMAND, false), [Command::OpenCommandPalette]);
    }

    #[test]
    fn a_tip_names_the_key() {
        let context = Context::default();
        assert_eq!(Command::PartitionNodes.shortcut_label(&context), "X");
        assert!(
            Command::OpenCommandPalette.tooltip_with_shortcut(&context).ends_with("(Ctrl+P)"),
            "{}",
            Command::OpenCommandPalette.tooltip_with_shortcut(&context)
        );
        assert_eq!(Command::NextKeyEvent.shortcut_label(&context), "Shift+Right");
    }
}
