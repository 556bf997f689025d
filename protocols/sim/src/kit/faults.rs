//! The standard fault model, and the ways in which labs adjust it.

use crate::lab::FaultClass;
use std::ops::Deref;

/// The faults that a lab tolerates. It dereferences to a slice, so it can be passed to [`GuaranteeClaim`](crate::lab::GuaranteeClaim).
///
/// Random fault injection picks from the list by position, so changing its order changes a lab's trace hashes.
#[derive(Clone, Debug, PartialEq, Eq)]
#[must_use]
pub struct ToleratedFaults(Vec<FaultClass>);

impl ToleratedFaults {
    /// The crash-recovery model: crashes, every network fault, paused and slow nodes, clocks that jump or drift by up to
    /// 20 %, and slow, failing or full disks. It excludes wiped disks and Byzantine nodes.
    pub fn standard() -> Self {
        Self(vec![
            FaultClass::Crash,
            FaultClass::Partition,
            FaultClass::OneWayPartition,
            FaultClass::Loss,
            FaultClass::Duplication,
            FaultClass::Reordering,
            FaultClass::Delay,
            FaultClass::Pause,
            FaultClass::SlowNode,
            FaultClass::ClockDrift { limit_ppb: 200_000_000 },
            FaultClass::ClockStep,
            FaultClass::SlowDisk,
            FaultClass::FailingDisk,
            FaultClass::FullDisk,
        ])
    }

    /// Sets the largest clock drift, in parts per billion.
    pub fn with_max_drift_ppb(mut self, ppb: i64) -> Self {
        for fault in &mut self.0 {
            if let FaultClass::ClockDrift { limit_ppb } = fault {
                *limit_ppb = ppb;
            }
        }
        self
    }

    /// Adds `faults` to the end of the list, for example a [`FaultClass::Verb`] that runs one of the lab's own commands.
    pub fn with(mut self, faults: &[FaultClass]) -> Self {
        self.0.extend_from_slice(faults);
        self
    }

    /// Removes faults, keeping the order of the rest.
    pub fn without(mut self, faults: &[FaultClass]) -> Self {
        self.0.retain(|fault| !faults.contains(fault));
        self
    }

    /// Removes slow, failing and full disks.
    pub fn without_disk_faults(self) -> Self {
        self.without(&[FaultClass::SlowDisk, FaultClass::FailingDisk, FaultClass::FullDisk])
    }

    /// Removes clock drift and clock steps.
    pub fn without_clock_faults(mut self) -> Self {
        self.0.retain(|fault| !matches!(fault, FaultClass::ClockDrift { .. } | FaultClass::ClockStep));
        self
    }
}

impl Deref for ToleratedFaults {
    type Target = [FaultClass];

    fn deref(&self) -> &[FaultClass] {
        &self.0
    }
}

#[cfg(test)]
mod tests {
    use super::FaultClass::*;
    use super::*;

    #[test]
    fn adjustments_keep_the_order() {
        let network = [Partition, OneWayPartition, Loss, Duplication, Reordering, Delay];
        let faults =
            ToleratedFaults::standard().without(&network).without_disk_faults().with_max_drift_ppb(5);
        assert_eq!(*faults, [Crash, Pause, SlowNode, ClockDrift { limit_ppb: 5 }, ClockStep]);
        assert_eq!(*faults.without_clock_faults().with(&[WipedDisk]), [Crash, Pause, SlowNode, WipedDisk]);
    }
}
