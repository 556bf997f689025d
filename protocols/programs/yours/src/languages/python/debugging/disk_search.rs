//! Finds the write that put a value on a node's disk, among those that no crash has lost.
//!
//! Each write is numbered by how many the disk holds before it. A crash loses the latest writes, whose numbers are then used again. So
//! a write has survived if the disk's count has been above its number ever since.

use crate::actors::storage::{Storage, WriteKind};
use crate::languages::host::HostEffect;
use crate::languages::rhai::Value;
use sim::EventId;
use sim::debug::{Key, Path};

/// A call of `write`, `disk_append` or `disk_truncate` that stored the value at some path.
#[derive(Clone)]
pub(super) struct Write {
    pub number: u64,
    /// The rest of the path, within the call's argument.
    pub path: Path,
}

pub(super) struct DiskSearch {
    path: Path,
    /// The writes with this number or a higher one are lost after the stretch that is being replayed.
    limit: u64,
    /// The lowest count in that stretch.
    min_count: u64,
    /// The stretch's writes to the path that have survived so far.
    candidates: Vec<(EventId, Write)>,
    found: Option<Write>,
}

impl DiskSearch {
    /// Looks for the value at `path` on a disk that holds `write_count` writes.
    pub fn new(path: &[Key], write_count: u64) -> Self {
        Self {
            path: path.to_vec(),
            limit: write_count,
            min_count: u64::MAX,
            candidates: Vec::new(),
            found: None,
        }
    }

    /// Takes note of a handler's effects. `disk` is from before the handler.
    pub fn observe(&mut self, event: EventId, disk: &Storage, effects: &[(u32, HostEffect)]) {
        self.min_count = self.min_count.min(disk.write_count());
        self.drop_candidates_from(disk.write_count());
        self.candidates.extend(writes_to(&self.path, disk, effects).into_iter().map(|write| (event, write)));
    }

    /// Returns the event of the write if it is in this stretch, and prepares for the preceding stretch otherwise.
    pub fn end_stretch(&mut self) -> Option<EventId> {
        self.drop_candidates_from(self.limit);
        self.limit = self.limit.min(self.min_count);
        let (event, write) = std::mem::take(&mut self.candidates).pop()?;
        self.found = Some(write);
        Some(event)
    }

    pub fn found(&self) -> Option<&Write> {
        self.found.as_ref()
    }

    fn drop_candidates_from(&mut self, number: u64) {
        self.candidates.truncate(self.candidates.partition_point(|(_, write)| write.number < number));
    }
}

/// Those of a handler's writes that store the value at `path` or change its items, in order. `disk` is from before the handler.
pub(super) fn writes_to(path: &[Key], disk: &Storage, effects: &[(u32, HostEffect)]) -> Vec<Write> {
    let length_of = |value: &Value| if let Value::Array(items) = value { items.len() as u64 } else { 0 };
    let records = effects.iter().filter_map(|(_, effect)| match effect {
        HostEffect::Write(record) => Some(record),
        _ => None,
    });
    let (mut writes, mut length) = (Vec::new(), None);
    for (number, record) in (disk.write_count()..).zip(records) {
        let rest = match path {
            [] => path,
            [key, rest @ ..] if *key == Key::text(&record.key) => rest,
            _ => continue,
        };
        let length = length.get_or_insert_with(|| disk.get(&record.key).map_or(0, length_of));
        let within = match (record.kind, rest) {
            (WriteKind::Replace, _) | (_, []) => Some(rest),
            (WriteKind::Append, [Key::Index(index), within @ ..]) if index == length => Some(within),
            _ => None,
        };
        *length = match record.kind {
            WriteKind::Replace => length_of(&record.value.0),
            WriteKind::Append => *length + 1,
            WriteKind::Truncate(kept) => kept.min(*length),
        };
        writes.extend(within.map(|within| Write { number, path: within.to_vec() }));
    }
    writes
}
