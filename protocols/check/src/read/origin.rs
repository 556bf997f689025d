//! Records where each operation came from in a history file, so that errors and proofs can cite its lines.

/// An operation's location in its file, and its timestamps if the file has them.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct OperationFileMetadata {
    pub(crate) invocation_line: u32,
    pub(crate) completion_line: u32,
    pub(crate) jepsen_index: i64,
    pub(crate) invoked_nanos: i64,
    pub(crate) completed_nanos: i64,
    pub(crate) has_input_field: bool,
    pub(crate) has_output_field: bool,
    pub(crate) ran_after_faults_healed: bool,
    /// The checkers treat a broadcast as an addition to a set, but proofs keep its name.
    pub(crate) is_broadcast: bool,
    /// Whether the file has only the operation's completion.
    pub(crate) lacks_invocation: bool,
    /// Whether the events name no process, so that the completion may belong to another invocation of the same function.
    pub(crate) is_pairing_guessed: bool,
}

impl OperationFileMetadata {
    pub(crate) fn new(line: u64, index: Option<i64>, time: Option<i64>) -> Self {
        Self {
            invocation_line: u32::try_from(line).unwrap_or(u32::MAX),
            completion_line: 0,
            jepsen_index: index.unwrap_or(-1),
            invoked_nanos: time.unwrap_or(i64::MIN),
            completed_nanos: i64::MIN,
            has_input_field: false,
            has_output_field: false,
            ran_after_faults_healed: false,
            is_broadcast: false,
            lacks_invocation: false,
            is_pairing_guessed: false,
        }
    }

    /// Creates the metadata of an operation whose invocation and completion are both on `line` and have no timestamps.
    pub(crate) fn for_single_line(line: u64) -> Self {
        let mut origin = Self::new(line, None, None);
        origin.record_completion(line, None);
        origin
    }

    pub(crate) fn record_completion(&mut self, line: u64, time: Option<i64>) {
        self.completion_line = u32::try_from(line).unwrap_or(u32::MAX);
        self.completed_nanos = time.unwrap_or(i64::MIN);
    }

    /// The 1-based line of the operation's invocation, or of its completion if the file has no invocation.
    pub fn invocation_line(&self) -> u64 {
        u64::from(self.invocation_line)
    }

    /// The 1-based line of the operation's completion, if it has one.
    pub fn completion_line(&self) -> Option<u64> {
        (self.completion_line > 0).then_some(u64::from(self.completion_line))
    }

    /// Whether the operation ran at the end of the test, after all faults had healed. The file marks this with `:final? true`.
    pub fn ran_after_faults_healed(&self) -> bool {
        self.ran_after_faults_healed
    }

    /// The `:index` field of the operation's invocation, if the file has one.
    pub fn jepsen_index(&self) -> Option<i64> {
        (self.jepsen_index >= 0).then_some(self.jepsen_index)
    }

    /// When the operation was invoked, in nanoseconds by the file's clock.
    pub fn invoked_nanos(&self) -> Option<i64> {
        (self.invoked_nanos != i64::MIN).then_some(self.invoked_nanos)
    }

    /// When the operation completed, in nanoseconds by the file's clock.
    pub fn completed_nanos(&self) -> Option<i64> {
        (self.completed_nanos != i64::MIN).then_some(self.completed_nanos)
    }
}
