//! The debugger's commands for the keyboard and the command palette. The released [`Command`](crate::command::MenuCommand) is exhaustive,
//! so it cannot list them.

use super::LineMotion;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DebugCommand {
    Toggle,
    GoToFailure,
    NewWatch,
    ShowOutput,
    Step(LineMotion),
}

/// A command with its names.
pub struct DebugCommandInfo {
    pub command: DebugCommand,
    /// The text that runs the command when it is opened as a link, which is how a palette entry runs it.
    pub address: &'static str,
    pub label: &'static str,
    pub tooltip: &'static str,
}

pub const DEBUG_COMMANDS: [DebugCommandInfo; 10] = [
    DebugCommandInfo {
        command: DebugCommand::Toggle,
        address: "#debugger/toggle",
        label: "Debugger",
        tooltip: "Open or close the debugger, which shows every value, its history and the lines that ran",
    },
    DebugCommandInfo {
        command: DebugCommand::GoToFailure,
        address: "#debugger/failure",
        label: "Debug the failure",
        tooltip: "Open the debugger at the moment of the failure",
    },
    DebugCommandInfo {
        command: DebugCommand::NewWatch,
        address: "#debugger/watch",
        label: "Watch an expression",
        tooltip: "Show an expression's value on each node, and when it changed",
    },
    DebugCommandInfo {
        command: DebugCommand::ShowOutput,
        address: "#debugger/output",
        label: "Printed output",
        tooltip: "Show what the program has printed, and its errors",
    },
    DebugCommandInfo {
        command: DebugCommand::Step(LineMotion::Into),
        address: "#debugger/into",
        label: "Step into",
        tooltip: "Go to the next line, entering a call",
    },
    DebugCommandInfo {
        command: DebugCommand::Step(LineMotion::Out),
        address: "#debugger/out",
        label: "Step out",
        tooltip: "Go to the line after the current call",
    },
    DebugCommandInfo {
        command: DebugCommand::Step(LineMotion::BackInto),
        address: "#debugger/back-into",
        label: "Step back into",
        tooltip: "Go to the previous line, entering a call",
    },
    DebugCommandInfo {
        command: DebugCommand::Step(LineMotion::BackOut),
        address: "#debugger/back-out",
        label: "Step back out",
        tooltip: "Go back to the line that made the current call",
    },
    DebugCommandInfo {
        command: DebugCommand::Step(LineMotion::Back),
        address: "#debugger/back",
        label: "Step back a line",
        tooltip: "Go to the previous line, without entering calls",
    },
    DebugCommandInfo {
        command: DebugCommand::Step(LineMotion::Over),
        address: "#debugger/over",
        label: "Step over",
        tooltip: "Go to the next line, without entering calls",
    },
];

impl DebugCommandInfo {
    pub const TOGGLE: &Self = &DEBUG_COMMANDS[0];

    pub fn from_address(address: &str) -> Option<&'static Self> {
        DEBUG_COMMANDS.iter().find(|info| info.address == address)
    }
}
