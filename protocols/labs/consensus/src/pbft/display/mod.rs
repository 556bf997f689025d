//! What the app shows of the lab: names, sentences, pictures and measures. None of it is part of the protocol.

pub(crate) mod figures;
pub(crate) mod measure;
pub(crate) mod names;
pub(crate) mod notes;
pub(crate) mod raft_comparison;
pub(crate) mod view;
pub(crate) mod whiteboard;
