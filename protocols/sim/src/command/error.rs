//! Errors in commands. Each says where the error is and what was expected, quoting the user's own input.

use super::limits::MAX_COMMAND_BYTES;
use crate::ids::ActorId;
use crate::lab::parameter::ParameterError;
use text::shorten;
use text::spelling::did_you_mean_suffix;

/// A command that cannot be parsed, or that is invalid in this lab.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum CommandError {
    /// The input is blank.
    #[error("the command is empty. Enter a command, such as “crash n1”")]
    Empty,
    /// The input, of this many bytes, exceeds [`MAX_COMMAND_BYTES`].
    #[error("the command is too long: it has {0} bytes, and the limit is {MAX_COMMAND_BYTES}")]
    TooLong(usize),
    /// The first word is not one of the simulator's built-in commands, and is not a well-formed name for a lab-specific command
    /// either.
    #[error("unknown command “{word}”{}. A lab's own commands have the form COMMAND NODE or COMMAND CLIENT", did_you_mean_suffix(.near))]
    Unknown {
        /// The unrecognised word.
        word: String,
        /// The built-in command with the closest spelling, if the word looks like a typo of one.
        near: Option<String>,
    },
    /// A lab-specific command is not followed by the node or client that it applies to. Any first word that is not a built-in
    /// command is assumed to be lab-specific, so this may also mean a misspelt built-in command.
    #[error("{word}: expected a node or a client next, as in “{word} n1” or “{word} c1”{}", did_you_mean_suffix(.near))]
    Whom {
        /// The command's first word.
        word: String,
        /// The built-in command with the closest spelling, if the word looks like a typo of one.
        near: Option<String>,
    },
    /// A word is invalid at its position.
    #[error("{command}: word {place}, “{found}”, should be {expected}{}", did_you_mean_suffix(.near))]
    Word {
        /// The command's first word.
        command: String,
        /// The word's position, from 1.
        place: u16,
        /// The invalid word.
        found: String,
        /// A description of what was expected.
        expected: &'static str,
        /// The valid word with the closest spelling, if `found` looks like a typo of one.
        near: Option<String>,
    },
    /// The command ends too early.
    #[error("{command}: after word {place}, expected {expected}")]
    Missing {
        /// The command's first word.
        command: String,
        /// The position of the last word, from 1.
        place: u16,
        /// A description of what must follow.
        expected: &'static str,
    },
    /// There is input after the end of the command.
    #[error("{command}: unexpected “{found}” (word {place}) after the end of the command")]
    Left {
        /// The command's first word.
        command: String,
        /// The position of the first extra word, from 1.
        place: u16,
        /// The first extra word.
        found: String,
    },
    /// The command lists more actors, groups, sites or words than the limit allows.
    #[error("{command}: too many {what}; the limit is {most}")]
    TooMany {
        /// The command's first word.
        command: String,
        /// What there are too many of, as a plural noun.
        what: &'static str,
        /// The maximum number that is allowed.
        most: usize,
    },
    /// The line does not start with a valid time.
    #[error(
        "“{0}” is not a valid time. Start the line with a time, as in “1.5s crash n1”; “1.5s+3” means after three events at \
         that instant"
    )]
    Time(String),
    /// The command names a node or client that does not exist in this run.
    #[error("there is no {} {who} ({there})", if .who.is_client() { "client" } else { "node" })]
    Nobody {
        /// The unknown actor.
        who: ActorId,
        /// The nodes or clients that exist: `this run has n1 to n5`.
        there: String,
    },
    /// A command for nodes names a client, or the reverse.
    #[error("{command} applies only to {}, but {who} is {}",
        if .who.is_client() { "nodes" } else { "clients" }, if .who.is_client() { "a client" } else { "a node" })]
    WrongKind {
        /// The command's first word.
        command: String,
        /// The actor of the wrong kind.
        who: ActorId,
    },
    /// The lab has no role, timer, Byzantine behaviour or command with this name.
    #[error("unknown {what} “{name}”{}; {known}", did_you_mean_suffix(.near))]
    NoSuch {
        /// The kind of name, such as `role` or `timer`.
        what: &'static str,
        /// The unknown name.
        name: String,
        /// A phrase for the error message that lists the valid names of this kind, such as `this lab has add, remove`.
        known: String,
        /// The existing name with the closest spelling, if `name` looks like a typo of one.
        near: Option<String>,
    },
    /// The command names a site (a group of nodes in one location) that does not exist. Where an actor is expected, any word that
    /// is neither an actor ID nor an `@role` is read as a site name.
    #[error("unknown name “{name}”{}. Use a node (n1), a client (c1), a role (@leader) or a site ({known})", did_you_mean_suffix(.near))]
    NoSite {
        /// The unknown name.
        name: String,
        /// The sites that exist: `this lab has east, west`.
        known: String,
        /// The existing site with the closest spelling, if `name` looks like a typo of one.
        near: Option<String>,
    },
    /// A parameter is unknown, its value is invalid, or it cannot change during a run.
    #[error("set: {0}")]
    Parameter(#[from] ParameterError),
    /// The lab rejects the arguments of one of its own commands.
    #[error("{verb}: {reason}")]
    Verb {
        /// The command's first word.
        verb: String,
        /// Why the arguments are invalid, and what was expected.
        reason: String,
    },
}

/// Truncates user input to 40 characters for an error message.
pub(super) fn excerpt(text: &str) -> String {
    shorten::after(text, 40)
}
