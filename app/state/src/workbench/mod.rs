//! The open run as the user works on it: the selection, commands, playback and the views beside the cluster.

mod commands;
pub mod condition;
pub(super) mod dragging;
pub mod faults;
pub(super) mod focus;
pub(super) mod isolated_leader;
pub(super) mod narration;
pub(crate) mod opening_figure;
pub mod playback_speed;
mod selection;
pub mod things_to_try;
pub(crate) mod view_tabs;
