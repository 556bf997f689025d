//! Maelstrom's error codes, and whether each is definite or indefinite.

use serde::Serialize;

/// An error code of Maelstrom's protocol.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct ErrorCode {
    /// The numeric code.
    pub code: u32,
    /// The name, such as `key-does-not-exist`.
    pub name: &'static str,
    /// Whether the request definitely took no effect and never will.
    pub definite: bool,
}

const fn new_error_code(code: u32, name: &'static str, definite: bool) -> ErrorCode {
    ErrorCode { code, name, definite }
}

const KNOWN_ERROR_CODES: [ErrorCode; 12] = [
    new_error_code(0, "timeout", false),
    new_error_code(1, "node-not-found", true),
    new_error_code(10, "not-supported", true),
    new_error_code(11, "temporarily-unavailable", true),
    new_error_code(12, "malformed-request", true),
    new_error_code(13, "crash", false),
    new_error_code(14, "abort", true),
    new_error_code(20, "key-does-not-exist", true),
    new_error_code(21, "key-already-exists", true),
    new_error_code(22, "precondition-failed", true),
    new_error_code(30, "txn-conflict", true),
    // Codes from 1000 up are defined by the program.
    new_error_code(1000, "error", false),
];

/// Looks up a Maelstrom error code by its number. An unknown code is treated as indefinite, meaning that the request may or may
/// not have taken effect.
pub fn error_code(code: u32) -> ErrorCode {
    let found = KNOWN_ERROR_CODES.iter().find(|entry| entry.code == code);
    found.copied().unwrap_or(new_error_code(code, "error", false))
}
