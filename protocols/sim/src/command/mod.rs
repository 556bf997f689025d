//! Commands: the faults, requests and setting changes that a user, script, lesson, search or chaos applies to a run. The
//! syntax of [`parse_command`] is their only written form, shared by the UI, lessons and links.
//!
//! Commands use selectors that are resolved at run time (`drop n1→n3 append #2`, `crash @leader`). A selector that matches
//! nothing is recorded as "nothing to do" rather than as an error, so a command list stays valid when it is edited, shrunk or
//! replayed side by side with another run.

pub mod chaos;
mod describe;
mod error;
mod limits;
pub mod moves;
pub(crate) mod parse;
pub(crate) mod progress;
pub(crate) mod syntax;
mod validate;
mod word_cursor;
mod write;

pub use describe::describe_command;
pub(crate) use describe::describe_command_with_names;
pub use error::CommandError;
pub use limits::{
    MAX_ACTORS_PER_COMMAND, MAX_ARG_CHARS, MAX_COMMAND_BYTES, MAX_COUNT_ARGUMENT, MAX_LAB_COMMAND_ARGS,
    MAX_LINK_BYTES_PER_SECOND, MAX_PARTITION_GROUPS, MAX_SLOWDOWN_FACTOR,
};
pub use parse::{parse_command, parse_timed_command};
pub use progress::{CommandGoal, GoalOutcome};
pub(crate) use syntax::resolve_roles_in_args;
pub use syntax::{
    ActorSelector, ClockChange, Command, DiskFaultOrRepair, KERNEL_COMMAND_IDS, LinkQualityOverrides,
    LinkSelector, MessageSelector, TimedCommand,
};
pub(crate) use validate::built_in_program_refusal;
pub use validate::{validate_command, validate_command_in_run};
pub(crate) use word_cursor::is_valid_name;
