//! The panels that inspect and change the open run.

pub mod branches;
pub mod chips;
pub mod client;
pub(crate) mod code_figure;
pub mod commands;
mod fault_buttons;
pub mod inspector;
pub(crate) mod messages;
pub(crate) mod mode_switch;
pub(crate) mod moves;
pub(crate) mod orders;
pub mod rules;
pub mod run_until;
pub(crate) mod scene_bar;
pub(crate) mod selection_card;
pub mod settings;
pub mod source;
pub(crate) mod things_to_try;
pub(crate) mod time_controls;
