//! The panels that inspect and change the open run.

pub(crate) mod branches;
pub(crate) mod chips;
pub(crate) mod client;
pub(crate) mod code_figure;
pub(crate) mod commands;
mod fault_buttons;
pub(crate) mod inspector;
pub(crate) mod messages;
pub(crate) mod mode_switch;
pub(crate) mod moves;
pub(crate) mod orders;
pub(crate) mod rules;
pub(crate) mod run_until;
pub(crate) mod scene_bar;
pub(crate) mod selection_card;
pub(crate) mod settings;
pub(crate) mod source;
pub(crate) mod things_to_try;
pub(crate) mod time_controls;
