//! Maps the kernel's process and thread IDs, which differ in every run, to stable virtual IDs.

use std::collections::BTreeMap;

use nix::unistd::Pid;

use crate::random::{Random, RngPurpose};

/// Virtual IDs start above the largest real ID (2^22), so one that escapes translation cannot name an unrelated process.
const MIN_VIRTUAL_PID: i32 = 5_000_000;

pub(super) struct VirtualPidMap {
    /// The single virtual ID that stands for every process outside the supervised program, such as the root process's parent.
    pid_for_unsupervised_processes: i32,
    last_assigned: i32,
    virtual_by_real: BTreeMap<Pid, i32>,
    real_by_virtual: BTreeMap<i32, Pid>,
}

impl VirtualPidMap {
    /// Creates an empty map whose first virtual ID depends on `seed`. Programs often build unique IDs from their process ID, so
    /// nodes with different seeds should get different process IDs.
    pub fn new(seed: u64) -> Self {
        let pid_for_unsupervised_processes =
            MIN_VIRTUAL_PID + Random::new(seed, RngPurpose::ProcessIds).next_below(4_000_000) as i32;
        Self {
            pid_for_unsupervised_processes,
            last_assigned: pid_for_unsupervised_processes,
            virtual_by_real: BTreeMap::new(),
            real_by_virtual: BTreeMap::new(),
        }
    }

    pub fn assign(&mut self, real: Pid) -> i32 {
        self.last_assigned += 1;
        if let Some(stale) = self.virtual_by_real.insert(real, self.last_assigned) {
            self.real_by_virtual.remove(&stale);
        }
        self.real_by_virtual.insert(self.last_assigned, real);
        self.last_assigned
    }

    pub fn to_virtual(&self, real: Pid) -> i32 {
        self.virtual_by_real.get(&real).copied().unwrap_or(self.pid_for_unsupervised_processes)
    }

    /// Translates a virtual ID in a system call's argument to the real ID, or returns `None` if it is unknown. The wildcards 0
    /// and -1 are unchanged, and other negative IDs, which name process groups, keep their sign.
    pub fn to_real(&self, id: i32) -> Option<i32> {
        match id {
            0 | -1 => Some(id),
            _ => Some(self.real_by_virtual.get(&id.checked_abs()?)?.as_raw() * id.signum()),
        }
    }
}
