//! The home page, the gallery and the other pages that cover the run.

pub(crate) mod address;
pub(crate) mod consistency_models;
pub mod core_course;
pub mod figures;
pub mod gallery;
pub mod history;
pub(crate) mod history_check;
pub mod home;
pub mod lineup;
pub mod pothole_demos;
pub mod routes;
