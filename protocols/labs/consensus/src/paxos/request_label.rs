//! How client requests are named. Setting a value that must not exist yet is the classic use of Paxos, so it is called a proposal.

use crate::store::{DEFAULT_KEY, Operation};
use sim::prelude::*;

/// A request's label, such as `propose milk`, `write milk` or `swap milk→tea`.
pub(super) fn request_label(operation: &Operation) -> String {
    match operation {
        Operation::Cas { key, from: None, to } if &**key == DEFAULT_KEY => format!("propose {to}"),
        other => other.label(),
    }
}
