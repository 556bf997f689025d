//! The limits on every number and list in a command, which keep a malicious link from exhausting resources.

/// The maximum length of a command, in bytes.
pub const MAX_COMMAND_BYTES: usize = 16_384;
/// The maximum number of actors named in a command.
pub const MAX_ACTORS_PER_COMMAND: usize = 1_000;
/// The maximum number of groups in a partition, and of sites in `apart`.
pub const MAX_PARTITION_GROUPS: usize = 64;
/// The maximum number of arguments after a verb's target.
pub const MAX_LAB_COMMAND_ARGS: usize = 16;
/// The maximum length of a verb's argument or a parameter's value, in characters.
pub const MAX_ARG_CHARS: usize = 64;
/// The maximum slowdown factor.
pub const MAX_SLOWDOWN_FACTOR: u32 = 10_000;
/// The maximum count in `drop next`, and the maximum `#` in a message selector.
pub const MAX_MESSAGE_COUNT: u32 = 1_000_000;
/// The maximum bandwidth of a link, in bytes per second.
pub const MAX_BYTES_PER_SECOND: u64 = 1_000_000_000_000;
