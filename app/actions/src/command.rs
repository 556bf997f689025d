//! The UI commands that buttons, menus, keyboard shortcuts and the command palette invoke. Each command's label, tooltip
//! and icon are defined here once.

use crate::LineMotion;
use crate::icon::Icon;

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
    /// Commands that open the debugger or step through a program.
    Debugging,
}

impl CommandCategory {
    /// Every command category, in the order in which the shortcuts page lists them.
    pub const ALL: &'static [CommandCategory] = &[
        CommandCategory::Playback,
        CommandCategory::Faults,
        CommandCategory::RunActions,
        CommandCategory::Window,
        CommandCategory::Debugging,
    ];

    /// Returns the heading under which this category's commands are listed.
    pub const fn display_name(self) -> &'static str {
        match self {
            CommandCategory::Playback => "Time",
            CommandCategory::Faults => "Faults",
            CommandCategory::RunActions => "Run",
            CommandCategory::Window => "Window",
            CommandCategory::Debugging => "Debugging",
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
    /// The command's icon, if it has one.
    pub icon: Option<Icon>,
}

macro_rules! commands {
    ($($name:ident: $id:literal, $label:literal, $tooltip:literal, $topic:ident, $icon:expr;)*) => {
        /// A UI command that the user can invoke.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
        pub enum MenuCommand {
            $(#[doc = $tooltip] $name,)*
        }

        impl MenuCommand {
            /// Every command, in the order of the palette.
            pub const ALL: &'static [MenuCommand] = &[$(MenuCommand::$name,)*];

            /// Returns the command's label, tooltip and icon.
            pub const fn entry(self) -> &'static CommandInfo {
                match self {
                    $(MenuCommand::$name => {
                        const ENTRY: CommandInfo = CommandInfo {
                            id: $id,
                            label: $label,
                            tooltip: $tooltip,
                            topic: CommandCategory::$topic,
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
    PlayOrPause: "play_or_pause", "Play or pause", "Play or pause the run", Playback, Some(Icon::Play);
    PlayBackwards: "play_back", "Play backwards", "Play the run in reverse", Playback, None;
    Pause: "pause", "Pause", "Pause the run at this moment", Playback, Some(Icon::Pause);
    Play: "play", "Play", "Play the run. Press again to double the speed", Playback, Some(Icon::Play);
    StepBack: "step_back", "Step back", "Go back one event", Playback, Some(Icon::StepBack);
    StepForward: "step", "Step forward", "Go forward one event", Playback, Some(Icon::StepForward);
    PreviousKeyEvent: "previous_event", "Previous key event", "Go back to the previous key event, skipping routine ones", Playback, Some(Icon::PreviousEvent);
    NextKeyEvent: "next_event", "Next key event", "Go to the next key event, skipping routine ones", Playback, Some(Icon::NextEvent);
    GoToStart: "to_start", "Go to start", "Go to the start of the run", Playback, Some(Icon::ToStart);
    GoToEnd: "to_end", "Go to end", "Go to the latest moment played so far", Playback, Some(Icon::ToEnd);
    PlaySlower: "slower", "Slower", "Halve the playback speed", Playback, Some(Icon::Minus);
    PlayFaster: "faster", "Faster", "Double the playback speed", Playback, Some(Icon::Plus);

    CrashNode: "crash", "Crash", "Crash the node, which may lose its unsynced writes. Press again to restart it", Faults, Some(Icon::Lightning);
    PauseNode: "pause_node", "Pause", "Freeze the node while its messages queue up, as in a long garbage collection pause", Faults, Some(Icon::Pause);
    PartitionNodes: "cut_off", "Partition", "Partition the selected nodes from the rest of the cluster", Faults, Some(Icon::Scissors);
    SlowDownNode: "slow", "Slow down", "Make the node run 10 times slower", Faults, Some(Icon::Snail);
    InjectClockFault: "clock", "Clock", "Make the node's clock jump or drift", Faults, Some(Icon::Clock);
    InjectDiskFault: "disk", "Disk", "Slow down, fail, fill or wipe the node's disk", Faults, Some(Icon::Disk);
    FireTimer: "fire_timer", "Fire timer", "Make the node's timer fire now", Faults, Some(Icon::Flag);
    HealAllFaults: "heal", "Heal everything", "End all partitions and other faults, and restart crashed nodes", Faults, Some(Icon::Restart);

    Undo: "undo", "Undo", "Undo the last change and keep its outcome as a branch", RunActions, Some(Icon::Undo);
    Redo: "redo", "Redo", "Redo the last change that you undid", RunActions, Some(Icon::Redo);
    CopyLink: "copy_link", "Copy link", "Copy a link that opens this run at this moment", RunActions, Some(Icon::Link);
    AddCaption: "tell", "Add a caption …", "Write the caption that people see when they open a link to this run", RunActions, None;
    Export: "export", "Export …", "Save the space-time diagram, or a log for another viewer, as a file", RunActions, None;
    RunUntil: "run_until", "Run until …", "Play the run until a condition is true", RunActions, Some(Icon::Flag);
    ShowCommandList: "commands", "Commands", "View and edit the commands in this run", RunActions, None;
    ShowLabSettings: "parameters", "Settings and planted bugs", "Change the lab's settings, potholes (planted bugs) and seed", RunActions, Some(Icon::Gear);
    SearchForViolation: "break_it", "Break something",
        "Open a ready-made failure, or search for a run that violates a guarantee", RunActions, Some(Icon::Lightning);
    EditProgram: "program", "Your program", "Edit the program that the nodes run", RunActions, None;
    CompareSideBySide: "beside", "Side by side", "Compare this run with another lab or setting under the same faults", RunActions, None;
    SendRequest: "client", "Send a request", "Send a client request manually", RunActions, Some(Icon::Hand);

    OpenCommandPalette: "palette", "Search", "Search labs, lessons, faults and commands", Window, Some(Icon::Search);
    GoHome: "home", "Home", "Continue where you left off, or browse lessons, labs and failures", Window, None;
    BrowseLessons: "lessons", "Lessons", "Browse the lessons and see your progress", Window, None;
    BrowseLabs: "labs", "Labs", "Browse all labs", Window, None;
    ShowCausedFailures: "field_guide", "Field guide", "Revisit the failures that you have caused", Window, None;
    ShowFigures: "figures", "Figures", "Reproduce figures from papers, or chart any measure across many runs", Window, None;
    ShowConsistencyModels: "models", "Consistency models", "See which consistency models this run satisfies", Window, None;
    ShowFailureGallery: "gallery", "Gallery of failures", "Replay well-known failures", Window, None;
    CreateAssignment: "assignment", "Create an assignment", "Create a link that opens this run with a task for students", Window, None;
    StartPresentation: "present", "Present", "Show a large, uncluttered view for an audience. Press Esc to leave", Window, None;
    NextLabView: "next_strip", "Next view", "Switch to the next view below the canvas", Window, None;
    ToggleNodePointOfView: "knowledge", "Node's point of view", "Show only what the selected node or client can know. Press again to show everything",
        Window, None;
    ShowGlossary: "words", "Glossary", "Look up the terms used in this lab", Window, Some(Icon::Question);
    ToggleInspector: "inspector", "Inspector", "Show or hide the details of the selection", Window, None;
    ToggleTheme: "theme", "Switch theme", "Switch between the dark and light themes", Window, Some(Icon::Theme);
    ShowPreferences: "settings", "Shortcuts and preferences", "See keyboard shortcuts, and change the theme, motion and text size", Window, Some(Icon::Gear);
    ShowWelcomeScreen: "first", "Welcome screen", "Return to the welcome screen", Window, None;
    ShowRhaiReference: "reference", "Language reference: Python, Rhai and SQL",
        "Open the reference for the programming languages in which you write your own protocol", Window, None;

    ToggleDebugger: "toggle_debugger", "Debugger", "Open or close the debugger, which shows every value, its history and the lines that ran", Debugging, None;
    DebugFailure: "debug_failure", "Debug the failure", "Open the debugger at the moment of the failure", Debugging, None;
    NewWatch: "new_watch", "Watch an expression", "Show an expression's value on each node, and when it changed", Debugging, None;
    ShowOutput: "show_output", "Printed output", "Show what the program has printed, and its errors", Debugging, None;
    StepInto: "step_into", "Step into", "Go to the next line, entering a call", Debugging, None;
    StepOut: "step_out", "Step out", "Go to the line after the current call", Debugging, None;
    StepBackInto: "step_back_into", "Step back into", "Go to the previous line, entering a call", Debugging, None;
    StepBackOut: "step_back_out", "Step back out", "Go back to the line that made the current call", Debugging, None;
    StepBackOver: "step_back_over", "Step back a line", "Go to the previous line, without entering calls", Debugging, None;
    StepOver: "step_over", "Step over", "Go to the next line, without entering calls", Debugging, None;
}

impl MenuCommand {
    /// Looks up a command by its ID.
    pub fn from_id(id: &str) -> Option<MenuCommand> {
        MenuCommand::ALL.iter().copied().find(|command| command.entry().id == id)
    }

    /// How the command moves through a program's lines, if it is one of the debugger's steps.
    pub const fn line_motion(self) -> Option<LineMotion> {
        match self {
            Self::StepInto => Some(LineMotion::Into),
            Self::StepOut => Some(LineMotion::Out),
            Self::StepBackInto => Some(LineMotion::BackInto),
            Self::StepBackOut => Some(LineMotion::BackOut),
            Self::StepBackOver => Some(LineMotion::Back),
            Self::StepOver => Some(LineMotion::Over),
            _ => None,
        }
    }

    /// Whether the command is a fault that needs a selected node or client.
    pub const fn needs_selected_actor(self) -> bool {
        matches!(
            self,
            MenuCommand::CrashNode
                | MenuCommand::PauseNode
                | MenuCommand::PartitionNodes
                | MenuCommand::SlowDownNode
                | MenuCommand::InjectClockFault
                | MenuCommand::InjectDiskFault
                | MenuCommand::FireTimer
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_command_has_its_own_id() {
        for command in MenuCommand::ALL {
            assert_eq!(MenuCommand::from_id(command.entry().id), Some(*command));
        }
    }
}
