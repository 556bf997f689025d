//! Finds and kills daemons that node programs have spawned. A daemon leaves its process group, so signalling the group misses
//! it, but it inherits a marker in its environment. Without `/proc`, daemons are left running.

use std::sync::atomic::{AtomicU64, Ordering};

/// The environment variable that tags a node's process with its run and node. Descendants inherit it, so even daemons can be
/// found and killed.
pub(crate) const CLEANUP_TAG_ENV_VAR: &str = "POTHOLES_NODE";

/// Returns a new prefix for the environment markers that tag one run's processes. It has the form `PID.RUN.`, where `PID` is this
/// process's ID and `RUN` is a counter.
pub(crate) fn new_cleanup_tag_prefix() -> String {
    static RUN_MARKER_COUNTER: AtomicU64 = AtomicU64::new(0);
    format!("{}.{}.", std::process::id(), RUN_MARKER_COUNTER.fetch_add(1, Ordering::Relaxed))
}

/// Kills every node program started by this process, in any run, and every process that they spawned. Call it before exiting
/// abruptly. It does nothing except on Linux.
pub fn kill_all_daemons() {
    kill_tagged_processes(&format!("{}.", std::process::id()));
}

/// Kills all processes whose [`CLEANUP_TAG_ENV_VAR`] starts with `marker_prefix`, and returns how many there were.
#[cfg(target_os = "linux")]
pub(crate) fn kill_tagged_processes(marker_prefix: &str) -> u64 {
    use std::collections::BTreeSet;

    use nix::sys::signal::{Signal, kill};
    use nix::unistd::Pid;

    /// Give up on a process that forks faster than it can be killed.
    const MAX_DAEMON_KILL_ATTEMPTS: u64 = 200;

    let mut killed = BTreeSet::new();
    for _ in 0..MAX_DAEMON_KILL_ATTEMPTS {
        let found = find_tagged_pids(marker_prefix);
        if found.is_empty() {
            break;
        }
        for process in found {
            // The process may have exited already.
            let _ = kill(Pid::from_raw(process), Signal::SIGKILL);
            killed.insert(process);
        }
        std::thread::yield_now();
    }
    killed.len() as u64
}

#[cfg(not(target_os = "linux"))]
pub(crate) fn kill_tagged_processes(_marker_prefix: &str) -> u64 {
    0
}

/// Returns the IDs of the processes whose [`CLEANUP_TAG_ENV_VAR`] starts with `marker_prefix`. Zombies have no environment,
/// so they are skipped.
#[cfg(target_os = "linux")]
fn find_tagged_pids(marker_prefix: &str) -> Vec<i32> {
    let wanted = format!("{CLEANUP_TAG_ENV_VAR}={marker_prefix}");
    let is_marked = |process: &i32| {
        let environment = std::fs::read(format!("/proc/{process}/environ")).unwrap_or_default();
        environment.split(|byte| *byte == 0).any(|variable| variable.starts_with(wanted.as_bytes()))
    };
    let folders = std::fs::read_dir("/proc").into_iter().flatten().flatten();
    folders.filter_map(|folder| folder.file_name().to_str()?.parse().ok()).filter(is_marked).collect()
}
