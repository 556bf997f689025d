//! The panels around the canvas. Each paints the state it is given and reports user input as actions. None modifies the run.
//!
//! `workbench`, `failures`, `debugger`, `learning`, `problems` and [`pages`] each show the part of [`state`](crate::state) that has the same
//! name, and [`code`] shows `programs`. The other modules, such as [`top_bar`], belong to the whole window.

pub mod code;
pub mod command_palette;
pub(crate) mod debugger;
pub mod export;
pub(crate) mod failures;
pub(crate) mod history_editor;
pub(crate) mod learning;
pub mod loading;
pub mod pages;
pub(crate) mod problems;
pub mod toasts;
pub mod top_bar;
pub(crate) mod workbench;

// The released paths of modules that have moved.
pub use failures::{comparison, failure_forecast, run_summary, verdict, violation_search};
pub use learning::{lecture, lesson, shopping_lists};
pub use problems::{assignment, submission};
pub use workbench::{branches, chips, client, commands, inspector, rules, run_until, settings, source};
pub mod consistency_models {
    pub use super::pages::consistency_models::*;
}
pub mod figures {
    pub use super::pages::figures::*;
}
pub mod history {
    pub use super::pages::history::*;
}
pub mod home {
    pub use super::pages::home::*;
}
pub mod welcome {
    pub use super::pages::welcome::*;
}

crate::deprecated::aliases!(panels);
