//! Phrases for log entries, shared by facts, messages, notes and the monitor.

use crate::raft::EntryId;

/// Names one entry: "entry 2 of term 1".
pub(crate) fn describe_entry(id: EntryId) -> String {
    format!("entry {} of term {}", id.index, id.term)
}

/// Names a range of entries: "entry 2 of term 1", "entries 2–4 (term 1)", "entries 2–4 (terms 1–3)".
pub(crate) fn describe_entry_range(from: EntryId, to: EntryId) -> String {
    if from.index == to.index {
        describe_entry(to)
    } else if from.term == to.term {
        format!("entries {}–{} (term {})", from.index, to.index, to.term)
    } else {
        format!("entries {}–{} (terms {}–{})", from.index, to.index, from.term, to.term)
    }
}

/// Completes a sentence about a log whose last entry is `last`: "is empty", "ends with entry 2 of term 1".
pub(crate) fn describe_log_end(last: EntryId) -> String {
    if last == EntryId::ZERO { "is empty".to_owned() } else { format!("ends with {}", describe_entry(last)) }
}
