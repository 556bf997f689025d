//! Durable state: the controller's metadata, or a broker's logs.

use super::{ClusterMetadata, PartitionLog, Record};
use sim::prelude::*;

/// A partition's log on a broker's disk.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct StoredPartition {
    pub records: PartitionLog,
    /// The high watermark at the latest checkpoint.
    pub watermark: u64,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Durable {
    /// The cluster metadata. `None` on brokers, and on the controller until its first change.
    pub map: Option<Arc<ClusterMetadata>>,
    pub logs: SortedMap<u16, StoredPartition>,
}

#[derive(Clone, Debug, Serialize)]
pub enum DiskRecord {
    Map(Arc<ClusterMetadata>),
    Append { partition: u16, records: Arc<[Record]> },
    Cut { partition: u16, end: u64 },
    Checkpoint { partition: u16, watermark: u64 },
}

impl Durable {
    pub fn apply(&mut self, write: &DiskRecord) {
        match write {
            DiskRecord::Map(map) => self.map = Some(Arc::clone(map)),
            DiskRecord::Append { partition, records } => {
                let log = self.logs.entry(*partition).or_default();
                records.iter().cloned().for_each(|record| log.records.push(record));
            }
            DiskRecord::Cut { partition, end } => {
                let log = self.logs.entry(*partition).or_default();
                log.records.truncate(*end);
                log.watermark = log.watermark.min(*end);
            }
            DiskRecord::Checkpoint { partition, watermark } => {
                self.logs.entry(*partition).or_default().watermark = *watermark;
            }
        }
    }

    pub fn partition_log(&self, partition: u16) -> PartitionLog {
        self.logs.get(&partition).map(|log| log.records.clone()).unwrap_or_default()
    }
}
