//! Draws the cluster, the timeline, a lab's pictures and charts, and provides the theme and the widgets that panels are built from.
//!
//! Everything here paints what it is given, and reports input as [`actions`]. This crate does not know the window's state.
pub mod board;
pub mod canvas;
pub mod diagram;
mod geometry;
pub mod icons;
pub mod plot;
pub mod raster;
pub mod requests;
pub mod shortcuts;
pub mod theme;
pub mod timeline;
pub mod whiteboard;
pub mod widgets;
