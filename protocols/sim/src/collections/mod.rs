//! Collections that keep a run deterministic, and cheap to copy.

pub(crate) mod chunked_vec;
pub mod ordered;
pub mod paged_vec;
