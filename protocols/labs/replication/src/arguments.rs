//! Parses the keys and values in the user's requests to the key-value stores.

use sim::client::{excerpt, strip_target_node_argument};
use sim::prelude::*;

/// The maximum length of a key or value, in bytes.
pub(crate) const MAX_ARGUMENT_BYTES: usize = 200;

/// Splits a trailing target such as `to n2` off a request's arguments. Returns the remaining arguments and the target node, if
/// any. Fails if the target is not a node ID or a remaining argument exceeds `MAX_ARGUMENT_BYTES`.
pub(crate) fn split_off_target_node(
    arguments: &[Arc<str>],
) -> Result<(&[Arc<str>], Option<ActorId>), String> {
    let (arguments, target) = strip_target_node_argument(arguments)?;
    if let Some(long) = arguments.iter().find(|argument| argument.len() > MAX_ARGUMENT_BYTES) {
        let start = excerpt(long);
        return Err(format!(
            "“{start}…” is too long; keys and values can have at most {MAX_ARGUMENT_BYTES} bytes"
        ));
    }
    Ok((arguments, target))
}

/// Parses an argument such as `list=milk` into its key and value. Fails if there is no `=` or either side is empty.
pub(crate) fn parse_key_value(argument: &str) -> Result<(Arc<str>, Arc<str>), String> {
    let (key, value) = argument.split_once('=').ok_or("expected KEY=VALUE, as in “put c1 list=milk”")?;
    Ok((require_non_empty(key)?, require_non_empty(value)?))
}

pub(crate) fn require_non_empty(argument: &str) -> Result<Arc<str>, String> {
    if argument.is_empty() { Err("the key or the value is missing".to_owned()) } else { Ok(argument.into()) }
}
