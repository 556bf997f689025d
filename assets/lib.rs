//! The app's fonts and icon.
//!
//! This crate is internal to Potholes, and a lab does not need it. A lab chooses its icons with `sim::lab::roster`, and draws with
//! `sim::whiteboard`.
//!
//! `fonts/make.py` subsets the fonts to the characters in use. They are licensed under the SIL Open Font License, which is
//! included in the same folder.

/// Inter, in all its weights.
pub static INTER: &[u8] = include_bytes!("fonts/Inter.ttf");
/// JetBrains Mono.
pub static JETBRAINS: &[u8] = include_bytes!("fonts/JetBrainsMono-Regular.ttf");
/// JetBrains Mono, medium weight.
pub static JETBRAINS_MEDIUM: &[u8] = include_bytes!("fonts/JetBrainsMono-Medium.ttf");
/// The icon as a 256 by 256 pixel PNG, rendered from `web/page/icon.svg`.
pub static ICON: &[u8] = include_bytes!("icon.png");
