//! The panels around the canvas. Each paints the state it is given and reports user input as actions. None modifies the run.
//!
//! `workbench`, `failures`, `debugger`, `learning`, `problems` and [`pages`] each show the part of [`state`](state) that has the same
//! name, and [`code`] shows `programs`. The other modules, such as [`top_bar`], belong to the whole window.

pub mod code;
pub mod command_palette;
pub(crate) mod debugger;
pub mod export;
pub mod failures;
pub(crate) mod history_editor;
pub mod learning;
pub mod loading;
pub mod pages;
pub mod problems;
pub mod toasts;
pub mod top_bar;
pub mod workbench;
