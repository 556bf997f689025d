//! What a link or the page's JSON says about the state.

pub(super) mod assignment_params;
pub(super) mod crash_link;
pub(super) mod json;
pub(super) mod lab_address;
mod lesson_step;
pub mod link_params;
pub(super) mod percent_encoding;
pub(super) mod problem_address;
pub(super) mod view;
pub(super) mod view_params;
