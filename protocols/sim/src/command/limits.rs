//! The limits on every number and list in a command, which keep a malicious link from exhausting resources.

/// The maximum length of a command, in bytes.
pub const MAX_COMMAND_BYTES: usize = 16_384;
/// The maximum number of actors named in a command.
pub const MAX_ACTORS_PER_COMMAND: usize = 1_000;
/// The maximum number of groups in a partition. It also limits the number of sites in an `apart` command, which adds latency
/// between sites.
pub const MAX_PARTITION_GROUPS: usize = 64;
/// The maximum number of arguments that follow the target actor in a lab-specific command. `put c1 x=1` has one.
pub const MAX_LAB_COMMAND_ARGS: usize = 16;
/// The maximum length of a lab-specific command's argument or of a value in `set`, in characters.
pub const MAX_ARG_CHARS: usize = 64;
/// The maximum length of the statement in a `sql` command, in characters.
pub const MAX_STATEMENT_CHARS: usize = 1_000;
/// The largest factor by which a command can slow down an actor or a disk, as in `slow n1 10000x`.
pub const MAX_SLOWDOWN_FACTOR: u32 = 10_000;
/// The upper limit for the counts in a command: the number of messages in `drop next`, the `#N` of a message selector and the
/// number of writes in `crash n1 keep N`.
pub const MAX_COUNT_ARGUMENT: u32 = 1_000_000;
/// The maximum bandwidth of a link, in bytes per second.
pub const MAX_LINK_BYTES_PER_SECOND: u64 = 1_000_000_000_000;
