//! The limits that a worker subprocess puts on its own time and memory.

use serde::{Deserialize, Serialize};

/// The exit code of a worker that has seen itself exceed its memory limit.
pub(super) const EXIT_OUT_OF_MEMORY: i32 = 12;

#[derive(Clone, Copy, Serialize, Deserialize)]
pub(crate) struct ResourceLimits {
    /// The time limit in seconds: CPU time on Unix, and elapsed time elsewhere.
    #[serde(rename = "seconds")]
    pub cpu_seconds: u32,
    /// Whether the time limit applies to elapsed time too, on every system.
    pub counts_elapsed_time: bool,
    /// The memory limit in bytes: address space on Linux, and resident memory on Windows and macOS.
    #[serde(rename = "bytes")]
    pub memory_bytes: u64,
}

impl ResourceLimits {
    pub(super) fn apply_to_this_process(self) {
        #[cfg(unix)]
        self.set_rlimits();
        #[cfg(any(windows, target_os = "macos"))]
        self.watch_memory();
    }

    #[cfg(unix)]
    fn set_rlimits(self) {
        use nix::sys::resource::{Resource, getrlimit, setrlimit};
        let wanted = [
            (Resource::RLIMIT_CPU, self.cpu_seconds.into()),
            (Resource::RLIMIT_AS, self.memory_bytes),
            (Resource::RLIMIT_CORE, 0),
        ];
        for (resource, limit) in wanted {
            // A lower limit that was inherited stays. macOS refuses to limit the address space.
            let _ = getrlimit(resource).and_then(|(soft, hard)| setrlimit(resource, soft.min(limit), hard));
        }
    }

    /// Exits as soon as this process is seen to exceed the limit.
    #[cfg(any(windows, target_os = "macos"))]
    fn watch_memory(self) {
        const POLL_INTERVAL: std::time::Duration = std::time::Duration::from_millis(20);
        let check = move || {
            if memory_stats::memory_stats().is_some_and(|used| used.physical_mem as u64 > self.memory_bytes) {
                std::process::exit(EXIT_OUT_OF_MEMORY);
            }
        };
        check();
        std::thread::spawn(move || {
            loop {
                std::thread::sleep(POLL_INTERVAL);
                check();
            }
        });
    }
}
