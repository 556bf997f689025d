//! The panels around the canvas. Each paints the state it is given and reports user input as actions. None modifies the run.
//!
//! `workbench`, `failures`, `debugger`, `learning`, `problems` and [`pages`] each show the part of [`state`] that has the same
//! name, and [`code`] shows `programs`. The other modules, such as [`top_bar`], belong to the whole window.

pub(crate) mod code;
pub(crate) mod command_palette;
pub(crate) mod debugger;
pub(crate) mod export;
pub(crate) mod failures;
pub(crate) mod history_editor;
pub(crate) mod learning;
pub(crate) mod loading;
pub mod pages;
pub(crate) mod problems;
pub(crate) mod toasts;
pub(crate) mod top_bar;
pub(crate) mod workbench;
