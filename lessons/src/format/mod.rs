//! The lesson file format, and the syntax that lessons and assignments share.

pub mod draft;
pub mod file;
pub(crate) mod header;
pub mod link_encoding;
pub(crate) mod markdown;
pub mod notes;
pub mod prose;
pub(crate) mod suggestions;
pub mod text_decoding;
