//! How a run is written and read: files, links, requests and exports.

pub mod api;
pub mod export;
pub mod history;
pub mod link;
pub mod pasted_link;
pub mod request_types;
pub mod text_format;
