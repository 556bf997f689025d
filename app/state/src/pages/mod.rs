//! The home page, the gallery and the other pages that cover the run.

pub mod address;
pub mod consistency_models;
pub mod core_course;
pub mod figures;
pub mod gallery;
pub mod history;
pub mod history_check;
pub mod home;
pub mod pothole_demos;
pub mod routes;
