//! A replica's log of writes, in the order assigned by the head or primary. Old committed writes are compacted (*folded*) into a
//! key-value map; uncommitted and recent writes remain as log entries.

use sim::prelude::*;
use sim::view::{LogCell, LogCellState, LogRow};

/// The maximum number of configurations whose first write a [`WriteLog`] remembers. The IDs of writes from older configurations
/// can no longer be looked up.
const MAX_CONFIGS_IN_WRITE_INDEX: usize = 64;
/// How many entries compaction leaves in the log, for display and for slightly lagging followers.
const MIN_RETAINED_LOG_ENTRIES: usize = 12;

/// The number of log entries above which a leader compacts committed entries even if a follower still lacks them. That follower
/// then gets a snapshot.
pub(crate) const MAX_RETAINED_LOG_ENTRIES: usize = 200;

/// Identifies a write by its log position, counted from 1, and the configuration in which it was ordered.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct WriteId {
    /// The write's log position, counted from 1. Position 0 stands for no write.
    pub place: u64,
    /// The number of the configuration in which the leader gave the write its log position. The `regions` lab, which shares this
    /// type, stores its epoch here.
    pub config: u64,
}

/// A log entry that sets one key.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct LogEntry {
    pub id: WriteId,
    /// The client that requested the write.
    pub client: ActorId,
    /// The ID of that client's request, for deduplication.
    pub number: u64,
    pub key: Arc<str>,
    pub value: Arc<str>,
}

/// A replica's log of writes: the recent entries, and a key-value map into which older ones have been compacted.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct WriteLog {
    /// The last write that has been compacted into `compacted_values`.
    last_compacted: WriteId,
    compacted_values: Arc<SortedMap<Arc<str>, Arc<str>>>,
    /// The log entries after `last_compacted`.
    entries: VecDeque<LogEntry>,
    /// For deduplication: the ID and log position of each client's latest request.
    last_request_position_by_client: SortedMap<ActorId, (u64, u64)>,
    /// The ID of the first write made in each configuration, oldest first. It is used to look up which configuration a log
    /// position was written in, even after compaction.
    first_write_per_config: Vec<WriteId>,
}

impl WriteLog {
    pub fn last_write_id(&self) -> WriteId {
        self.entries.back().map_or(self.last_compacted, |update| update.id)
    }

    pub fn last_compacted(&self) -> WriteId {
        self.last_compacted
    }

    pub fn entries(&self) -> impl DoubleEndedIterator<Item = &LogEntry> + ExactSizeIterator {
        self.entries.iter()
    }

    /// Returns the ID of the write at log position `position`, or `None` if it is past the end or no longer known.
    pub fn write_id_at(&self, position: u64) -> Option<WriteId> {
        if position == 0 {
            return Some(WriteId::default());
        }
        let start = self.first_write_per_config.iter().rev().find(|start| start.place <= position)?;
        (position <= self.last_write_id().place).then_some(WriteId { place: position, config: start.config })
    }

    /// Returns how many of this log's writes come after the last write that it shares with `other`.
    pub fn count_writes_not_in(&self, other: &WriteLog) -> u64 {
        let last = self.last_write_id().place;
        let common = (0..=last).rev().find(|at| other.write_id_at(*at) == self.write_id_at(*at));
        last - common.unwrap_or_default()
    }

    pub fn append(&mut self, update: LogEntry) {
        if self.last_write_id().config != update.id.config {
            if self.first_write_per_config.len() == MAX_CONFIGS_IN_WRITE_INDEX {
                self.first_write_per_config.remove(0);
            }
            self.first_write_per_config.push(update.id);
        }
        self.last_request_position_by_client.insert(update.client, (update.number, update.id.place));
        self.entries.push_back(update);
    }

    /// Compacts the writes up to position `max_position` into the key-value map, but leaves the most recent entries in the log.
    pub fn compact_through(&mut self, max_position: u64) {
        while self.entries.len() > MIN_RETAINED_LOG_ENTRIES
            && let Some(update) = self.entries.pop_front_if(|update| update.id.place <= max_position)
        {
            self.last_compacted = update.id;
            Arc::make_mut(&mut self.compacted_values).insert(update.key, update.value);
        }
    }

    /// Returns true if compacting up to position `max_position` would remove enough entries to justify a disk write.
    pub fn has_enough_entries_to_compact(&self, max_position: u64) -> bool {
        self.entries.len() > 2 * MIN_RETAINED_LOG_ENTRIES
            && self.entries[MIN_RETAINED_LOG_ENTRIES].id.place <= max_position
    }

    /// Returns the position up to which a leader should compact its log now, if any. It retains the entries that its slowest
    /// follower lacks, unless that follower lags so far that it will get a snapshot instead.
    pub(crate) fn compaction_point(&self, committed: u64, slowest_follower_position: u64) -> Option<u64> {
        let is_too_long = self.entries.len() > MAX_RETAINED_LOG_ENTRIES;
        let position = if is_too_long { committed } else { slowest_follower_position.min(committed) };
        self.has_enough_entries_to_compact(position).then_some(position)
    }

    /// Returns the writes after position `position`, or `None` if some of them have been compacted.
    pub fn entries_after(&self, position: u64) -> Option<Arc<[LogEntry]>> {
        let first = self.entries.partition_point(|update| update.id.place <= position);
        (position >= self.last_compacted.place).then(|| self.entries.range(first..).cloned().collect())
    }

    /// Returns the value of `key` as of position `max_position`, or as of the compaction point if that is later.
    pub fn value_as_of(&self, key: &str, max_position: u64) -> Option<&Arc<str>> {
        let newest = self.entries.iter().rfind(|it| &*it.key == key && it.id.place <= max_position);
        newest.map(|update| &update.value).or_else(|| self.compacted_values.get(key))
    }

    /// Returns the position of the latest write to `key`, or 0 if there is none or it has been compacted.
    pub fn last_write_position(&self, key: &str) -> u64 {
        self.entries.iter().rfind(|it| &*it.key == key).map_or(0, |it| it.id.place)
    }

    /// Builds `actor`'s row for the panel that shows the replicas' logs. Each entry is marked as committed (up to
    /// `commit_position`), durable (present in the on-disk `durable_log`) or merely written.
    pub fn to_view_row(&self, actor: ActorId, commit_position: u64, durable_log: &WriteLog) -> LogRow {
        let state = |update: &LogEntry| match update.id {
            it if it.place <= commit_position => LogCellState::Committed,
            it if durable_log.write_id_at(it.place) == Some(it) => LogCellState::Durable,
            _ => LogCellState::Written,
        };
        let cells = self.entries().map(|it| {
            let WriteId { place: column, config: version } = it.id;
            LogCell { column, version, text: it.value.clone(), state: state(it) }
        });
        LogRow { actor, cells: cells.collect(), first: self.last_compacted().place + 1 }
    }

    /// Returns the request ID and log position of `client`'s latest write in this log, or `None` if it has none.
    pub fn last_request_id_with_position(&self, client: ActorId) -> Option<(u64, u64)> {
        self.last_request_position_by_client.get(&client).copied()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn history(ids: &[(u64, u64)]) -> WriteLog {
        let mut history = WriteLog::default();
        for (place, config) in ids.iter().copied() {
            let (client, value) = (ActorId::client(1), format!("v{place}").into());
            let id = WriteId { place, config };
            history.append(LogEntry { id, client, number: place, key: "x".into(), value });
        }
        history
    }

    #[test]
    fn compacted_writes_keep_their_ids_and_values() {
        let mut long = history(&(1..=40).map(|place| (place, place / 10)).collect::<Vec<_>>());
        let whole = long.clone();
        long.compact_through(35);
        assert_eq!((long.last_compacted().place, long.last_write_id().place), (28, 40));
        assert!((0..=41).all(|place| long.write_id_at(place) == whole.write_id_at(place)));
        assert_eq!(long.value_as_of("x", 30).map(|value| &**value), Some("v30"));
        assert_eq!(long.value_as_of("x", 7).map(|value| &**value), Some("v28"), "what is folded is newer");
        assert_eq!(
            (long.entries_after(27), long.entries_after(38).map(|after| after.len())),
            (None, Some(2))
        );
    }

    #[test]
    fn surplus_counts_the_writes_that_another_history_lacks() {
        let old = history(&[(1, 1), (2, 1), (3, 1), (4, 1)]);
        let new = history(&[(1, 1), (2, 1), (3, 2)]);
        assert_eq!(
            (old.count_writes_not_in(&new), new.count_writes_not_in(&old), old.count_writes_not_in(&old)),
            (2, 1, 0)
        );
    }
}
