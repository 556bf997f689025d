//! The commands that run, test and debug a learner's program.

pub(crate) mod adapt;
pub(crate) mod assignment_source;
pub(crate) mod debug;
pub(crate) mod every_order;
pub(crate) mod external;
pub(crate) mod hint;
pub(crate) mod init;
pub(crate) mod interleavings;
pub(crate) mod missing_module;
pub(crate) mod node;
pub(crate) mod test;
