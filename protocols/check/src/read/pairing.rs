//! Matches each completion with its invocation.
//!
//! A process runs one operation at a time, so a completion belongs to its process's last invocation. Some
//! hand-written files name no process. Such an anonymous completion matches the oldest pending anonymous operation
//! with the same function, preferring one with the same value. An operation without a completion stays pending, and
//! one that completes with `info` is indeterminate. Both may take effect at any later time, or never.
//!
//! Some histories list only completions. A process must have all its invocations in the file or none, so an extra
//! completion, or an invocation after an unmatched completion, is an error.

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

use crate::value::Value;

use super::error::{ReadError, ReadErrorCause};

/// An event's process, as the file identifies it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum ProcessIdInFile {
    Anonymous,
    Number(i64),
    Name(Arc<str>),
}

impl ProcessIdInFile {
    fn display_name(&self) -> String {
        match self {
            ProcessIdInFile::Anonymous => "(unnamed)".to_owned(),
            ProcessIdInFile::Number(number) => number.to_string(),
            ProcessIdInFile::Name(name) => name.to_string(),
        }
    }
}

/// What is remembered about one process in order to match its completions with its invocations.
#[derive(Clone, Debug)]
struct ProcessInvocationState {
    /// The index of this process's pending operation, and the line on which it was invoked.
    pending_index_and_line: Option<(u32, u64)>,
    /// Where this process's last completion is, as `(line in the file, index among the history's events)`.
    last_completion_location: Option<(u64, u64)>,
    /// Whether the file has no invocation for this process's last completion.
    last_completion_lacked_invocation: bool,
    lane_index: u32,
}

/// The index of an event's process, and of the timeline lane (the row for one client) on which its operations are drawn.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct ProcessIndices {
    pub process_index: u32,
    pub lane_index: u32,
}

/// A function name and a value, used to pair a completion with its invocation when the events name no process.
pub(crate) type ProcesslessPairingKey = (Arc<str>, Value);

/// Pairs each completion event in a file with its invocation, by tracking every process's pending operation. It also assigns each
/// process an index and a timeline row (lane).
#[derive(Debug, Default)]
pub(crate) struct InvocationMatcher {
    processes: Vec<ProcessInvocationState>,
    process_index_by_number: BTreeMap<i64, u32>,
    process_index_by_name: BTreeMap<Arc<str>, u32>,
    lane_names: Vec<Arc<str>>,
    lane_index_by_client_name: BTreeMap<Arc<str>, u32>,
    pending_anonymous_operations: BTreeMap<ProcesslessPairingKey, VecDeque<u32>>,
}

impl InvocationMatcher {
    /// Returns the name of each timeline lane, such as `process 3`, ordered by lane index.
    pub(crate) fn into_lane_names(self) -> Vec<Arc<str>> {
        self.lane_names
    }

    /// Returns the index of a process and of the timeline row (lane) that shows its operations, allocating both on first use.
    /// `client` is the row's name, if the file gives one.
    pub(crate) fn assign_process_indices(
        &mut self,
        process_id: &ProcessIdInFile,
        client: Option<&Arc<str>>,
    ) -> ProcessIndices {
        let new = self.processes.len() as u32;
        let known = match process_id {
            ProcessIdInFile::Anonymous => new,
            ProcessIdInFile::Number(number) => *self.process_index_by_number.entry(*number).or_insert(new),
            ProcessIdInFile::Name(name) => match self.process_index_by_name.get(name) {
                Some(process) => *process,
                None => *self.process_index_by_name.entry(Arc::clone(name)).or_insert(new),
            },
        };
        if known < new {
            return ProcessIndices {
                process_index: known,
                lane_index: self.processes[known as usize].lane_index,
            };
        }
        let lane: Arc<str> = match (client, process_id) {
            (Some(client), _) => Arc::clone(client),
            (None, ProcessIdInFile::Number(number)) => Arc::from(format!("process {number}")),
            (None, ProcessIdInFile::Name(name)) => Arc::clone(name),
            (None, ProcessIdInFile::Anonymous) => Arc::from("somebody"),
        };
        let Self { lane_names, lane_index_by_client_name, .. } = self;
        let lane_index = *lane_index_by_client_name.entry(lane).or_insert_with_key(|name| {
            lane_names.push(Arc::clone(name));
            lane_names.len() as u32 - 1
        });
        self.processes.push(ProcessInvocationState {
            pending_index_and_line: None,
            last_completion_location: None,
            last_completion_lacked_invocation: false,
            lane_index,
        });
        ProcessIndices { process_index: new, lane_index }
    }

    /// Records that `process_id` invoked operation `op_index` on `line`, so that its completion can be paired with it. Events
    /// that name no process are paired by function name and value instead, which `match_key` supplies.
    ///
    /// # Errors
    /// If the process already has a pending operation, or has had a completion without an invocation.
    pub(crate) fn record_invocation(
        &mut self,
        process_id: &ProcessIdInFile,
        indices: ProcessIndices,
        line: u64,
        op_index: u32,
        match_key: impl FnOnce() -> ProcesslessPairingKey,
    ) -> Result<(), ReadError> {
        if *process_id == ProcessIdInFile::Anonymous {
            self.pending_anonymous_operations.entry(match_key()).or_default().push_back(op_index);
            return Ok(());
        }
        let process = &mut self.processes[indices.process_index as usize];
        if let Some((_, since)) = process.pending_index_and_line {
            return Err(ReadError::on_line(
                line,
                ReadErrorCause::Busy { process: process_id.display_name(), since },
            ));
        }
        if let Some((since, _)) =
            process.last_completion_location.filter(|_| process.last_completion_lacked_invocation)
        {
            return Err(ReadError::on_line(
                line,
                ReadErrorCause::CompletedBefore { process: process_id.display_name(), since },
            ));
        }
        process.pending_index_and_line = Some((op_index, line));
        Ok(())
    }

    /// Pairs a completion event with the pending invocation of its process. Returns the `op_index` that was passed to
    /// [`Self::record_invocation`], or `None` if the file has no such invocation. `position` is the completion's index among the
    /// history's events.
    ///
    /// # Errors
    /// If the process completes an operation twice: nothing is pending, and its previous completion had an invocation.
    pub(crate) fn match_completion(
        &mut self,
        process_id: &ProcessIdInFile,
        indices: ProcessIndices,
        line: u64,
        position: u64,
        match_key: impl FnOnce() -> ProcesslessPairingKey,
    ) -> Result<Option<u32>, ReadError> {
        if *process_id == ProcessIdInFile::Anonymous {
            return Ok(self.take_pending_op_without_process(match_key()));
        }
        let process = &mut self.processes[indices.process_index as usize];
        let open = process.pending_index_and_line.take();
        if let (None, Some((since, _))) =
            (open, process.last_completion_location.filter(|_| !process.last_completion_lacked_invocation))
        {
            return Err(ReadError::on_line(
                line,
                ReadErrorCause::CompletedTwice { process: process_id.display_name(), since },
            ));
        }
        process.last_completion_lacked_invocation = open.is_none();
        process.last_completion_location = Some((line, position));
        Ok(open.map(|(number, _)| number))
    }

    /// The position, in the history's event order, of the last completion by the process in `indices`, if there was one.
    pub(crate) fn last_completion_position(&self, indices: ProcessIndices) -> Option<u64> {
        self.processes[indices.process_index as usize].last_completion_location.map(|(_, position)| position)
    }

    fn take_pending_op_without_process(&mut self, match_key: ProcesslessPairingKey) -> Option<u32> {
        let key = if self.pending_anonymous_operations.contains_key(&match_key) {
            match_key
        } else {
            // Nil sorts first, so this prefers an operation without an argument.
            let from = (Arc::clone(&match_key.0), Value::Nil);
            let (found, _) = self
                .pending_anonymous_operations
                .range(from..)
                .next()
                .filter(|((name, _), _)| *name == match_key.0)?;
            found.clone()
        };
        let waiting = self.pending_anonymous_operations.get_mut(&key)?;
        let number = waiting.pop_front();
        if waiting.is_empty() {
            self.pending_anonymous_operations.remove(&key);
        }
        number
    }
}

/// The error for a completion whose function differs from its invocation's.
pub(crate) fn function_mismatch_error(
    process_id: &ProcessIdInFile,
    line: u64,
    completed_function: &str,
    invoked_function: &str,
    invocation_line: u64,
) -> ReadError {
    let cause = ReadErrorCause::OtherFunction {
        process: process_id.display_name(),
        found: completed_function.to_owned(),
        began: invoked_function.to_owned(),
        since: invocation_line,
    };
    ReadError::on_line(line, cause)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn none() -> ProcesslessPairingKey {
        (Arc::from(""), Value::Nil)
    }

    #[test]
    fn a_process_does_one_thing_at_a_time() {
        let mut pairing = InvocationMatcher::default();
        let actor = ProcessIdInFile::Number(3);
        let who = pairing.assign_process_indices(&actor, None);
        pairing.record_invocation(&actor, who, 1, 0, none).unwrap();
        let busy = pairing.record_invocation(&actor, who, 2, 1, none).unwrap_err();
        assert_eq!(busy.cause, ReadErrorCause::Busy { process: "3".into(), since: 1 });
        assert_eq!(pairing.match_completion(&actor, who, 3, 2, none), Ok(Some(0)));
        let twice = pairing.match_completion(&actor, who, 4, 3, none).unwrap_err();
        assert_eq!(twice.cause, ReadErrorCause::CompletedTwice { process: "3".into(), since: 3 });
        assert_eq!(&*pairing.into_lane_names()[0], "process 3");
    }

    #[test]
    fn a_process_may_omit_all_invocations_but_not_some() {
        let mut pairing = InvocationMatcher::default();
        let actor = ProcessIdInFile::Name("a".into());
        let who = pairing.assign_process_indices(&actor, None);
        assert_eq!(pairing.match_completion(&actor, who, 1, 0, none), Ok(None));
        assert_eq!(pairing.match_completion(&actor, who, 2, 1, none), Ok(None));
        assert_eq!(pairing.last_completion_position(who), Some(1));
        let late = pairing.record_invocation(&actor, who, 3, 0, none).unwrap_err();
        assert_eq!(late.cause, ReadErrorCause::CompletedBefore { process: "a".into(), since: 2 });
    }

    #[test]
    fn anonymous_events_are_matched_by_function_and_value() {
        let mut pairing = InvocationMatcher::default();
        fn match_key(name: &str, value: Value) -> impl FnOnce() -> ProcesslessPairingKey {
            let match_key = (Arc::from(name), value);
            move || match_key
        }
        let begin = |pairing: &mut InvocationMatcher, number, name: &str, value: Value| {
            let who = pairing.assign_process_indices(&ProcessIdInFile::Anonymous, None);
            pairing
                .record_invocation(&ProcessIdInFile::Anonymous, who, 1, number, match_key(name, value))
                .unwrap();
        };
        begin(&mut pairing, 0, "read", Value::Nil);
        begin(&mut pairing, 1, "write", 1.into());
        begin(&mut pairing, 2, "write", 2.into());
        let mut complete = |name: &str, value: Value| {
            let who = pairing.assign_process_indices(&ProcessIdInFile::Anonymous, None);
            pairing.match_completion(&ProcessIdInFile::Anonymous, who, 1, 9, match_key(name, value)).unwrap()
        };
        assert_eq!(complete("write", 2.into()), Some(2));
        assert_eq!(complete("read", 7.into()), Some(0));
        assert_eq!(complete("write", 9.into()), Some(1));
        assert_eq!(complete("write", 9.into()), None);
    }
}
