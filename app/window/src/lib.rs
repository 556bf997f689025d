//! The window. [`App`] lays it out, shows the [`panels`], and passes their actions to the [`state`].
//!
//! This is the only crate that sees both the state and the screen.
pub mod files;
pub mod panels;
pub mod screenshot;
pub mod shell;

pub use shell::App;
