//! The panels that inspect and change the open run.

pub mod branches;
pub mod chips;
pub mod client;
pub mod commands;
pub mod inspector;
pub mod rules;
pub mod run_until;
pub(crate) mod selection_card;
pub mod settings;
pub mod source;
pub(crate) mod things_to_try;
pub(crate) mod time_controls;
