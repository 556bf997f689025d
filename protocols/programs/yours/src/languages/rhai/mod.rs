//! Evaluates Rhai programs under exact, deterministic limits.
//!
//! The `rhai` crate parses the program and supplies the built-ins for numbers, strings and blobs. Control flow, arrays and maps
//! are evaluated here, because Rhai's own evaluator cannot contain an untrusted program: it does not count what it copies, its
//! size limits rescan the whole state after each change, and it sleeps or panics when a closure touches a variable in use.
//!
//! Arrays and maps are copied on write and know their own size, so checking a limit takes constant time. `tests/language.rs`
//! compares this evaluator with Rhai's. The known differences are that values have no `tag`, and that `parse_json` accepts
//! only JSON, whereas Rhai evaluates its argument as a program.

mod access_chain;
mod arrays;
mod binary_operator;
mod builtins;
mod callbacks;
mod calls;
mod chunked_array;
mod engine;
mod error;
mod evaluator;
mod format;
mod function_names;
mod maps;
mod meter;
mod operators;
mod rhai_builtins;
mod syntax;
mod value;

pub use error::{EvalInterrupt, EvalResult, throw_text};
pub use evaluator::{Evaluator, Globals, Host, LineRecorder};
pub use format::abbreviated_text;
pub use meter::{PerEventLimits, ResourceMeter, format_bytes, limit_exceeded_error};
pub use rhai_builtins::{from_dynamic, to_dynamic};
pub use syntax::Script;
pub use value::{Map, Value};
