//! An interpreter for a subset of Python 3.11 that is deterministic, metered and cheap to clone. `web/manual/limits.md` states the subset.
//!
//! `syntax` parses a file, `compiler` turns it into `bytecode`, and `vm` runs that on a `heap`. The standard library is split
//! between `builtins`, written in Rust, and `library`, written in Python. `machine` is the embedder's interface, which only
//! Potholes' own crates use and which may change in any release.

mod builtins;
mod bytecode;
mod compiler;
mod error;
mod expression;
mod fault;
mod heap;
mod identity;
mod library;
mod limits;
mod machine;
mod names;
mod packet;
mod parcel;
mod program;
mod property;
mod reachable;
mod syntax;
pub mod trace;
mod types;
mod undefined;
mod unknown;
mod view;
mod vm;

pub use {
    error::{Error, ErrorKind, TraceEntry},
    expression::{EvaluationError, Expression},
    heap::Value,
    identity::{Dependence, Outside},
    limits::{Limits, Usage},
    machine::{Host, Location, Machine},
    names::Key,
    packet::{Packet, Token},
    parcel::Parcel,
    program::{Environment, Module, Program},
    view::{Entries, View},
};
