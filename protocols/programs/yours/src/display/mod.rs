//! What the app shows of a learner's program: names, state, pictures and measures.

pub(crate) mod measure;
pub(crate) mod names;
pub(crate) mod tree;
pub(crate) mod view;
pub(crate) mod whiteboard;
