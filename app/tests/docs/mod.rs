//! Tests that the manual and the README show what the product does.

pub(crate) mod pages;
pub(crate) mod recording;
pub(crate) mod tour;
