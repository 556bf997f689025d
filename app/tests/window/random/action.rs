//! What the random learner can do. An action names its control, so a list of actions can be replayed with some left out.

use std::fmt;

use actions::command::MenuCommand;
use eframe::egui::accesskit::Role;

/// A control, as a screen reader would name it.
#[derive(Clone, Debug, PartialEq)]
pub struct Control {
    pub role: Role,
    pub name: String,
    /// The number of earlier controls with the same role and name.
    pub twin: usize,
}

impl Control {
    pub fn button(name: &str) -> Self {
        Self { role: Role::Button, name: name.to_owned(), twin: 0 }
    }
}

/// A point in the window, in percent of its width and height.
pub type Point = (u8, u8);

/// A change to the program in the editor. Each adds a comment with a number, by which the rules recognise the text later.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Edit {
    AddComment,
    AddSyntaxError,
    /// Replaces the program with one that raises an exception on every request.
    Raise,
}

#[derive(Clone, Debug, PartialEq)]
pub enum Input {
    Click(Control),
    /// Moves a slider by one notch, upwards if the flag is set.
    Nudge(Control, bool),
    /// Replaces the contents of a text field, and presses Enter.
    Fill(Control, &'static str),
    Type(Edit, usize),
    Shortcut(MenuCommand),
    Escape,
    /// Drags the pointer. Equal points make it a click.
    Drag(Point, Point),
    /// Waits for this many tenths of a second, or until nothing moves any more.
    Wait(usize),
    /// Plays on at high speed for this many tenths of a second.
    FastForward(usize),
    Back,
    Forward,
    Reload,
    /// Copies the page's address, and sends it to someone who has never used Potholes.
    SendLink,
    /// Opens a link that was sent earlier, counted from the latest.
    OpenSentLink(usize),
    /// Opens a link to the same task from a classmate, whose program has the comment with this number.
    OpenClassmatesLink(usize),
}

impl fmt::Display for Input {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Click(control) => write!(formatter, "Click “{}”", control.name),
            Self::Nudge(control, is_up) => {
                write!(formatter, "{} “{}”", if *is_up { "Raise" } else { "Lower" }, control.name)
            }
            Self::Fill(control, text) => write!(formatter, "Enter “{text}” in “{}”", control.name),
            other => write!(formatter, "{other:?}"),
        }
    }
}

/// The words of the comment that identifies an edit.
pub fn note(number: usize) -> String {
    format!("note no. {number}.")
}

/// The numbers of the notes in `text`.
pub fn notes_in(text: &str) -> Vec<usize> {
    text.split("note no. ").skip(1).filter_map(|rest| rest.split_once('.')?.0.parse().ok()).collect()
}
