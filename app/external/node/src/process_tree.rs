//! A child process that is killed together with its descendants: as a process group on Unix, and as a job object on Windows.

use std::io;
use std::process::{Child, Command};

/// A running process, which is killed with its descendants when dropped.
pub(crate) struct ProcessTree {
    pub root: Child,
    /// Windows kills the job's processes when this handle closes, even if Potholes itself is killed.
    #[cfg(windows)]
    _job: Option<win32job::Job>,
}

impl ProcessTree {
    /// Starts `command` in a group of its own, which Ctrl-C does not reach.
    #[cfg(unix)]
    pub(crate) fn spawn(command: &mut Command) -> io::Result<Self> {
        use std::os::unix::process::CommandExt;
        Ok(Self { root: command.process_group(0).spawn()? })
    }

    #[cfg(windows)]
    pub(crate) fn spawn(command: &mut Command) -> io::Result<Self> {
        use std::os::windows::process::CommandExt;
        const CREATE_NEW_PROCESS_GROUP: u32 = 0x200;
        let root = command.creation_flags(CREATE_NEW_PROCESS_GROUP).spawn()?;
        Ok(Self { _job: kill_on_close(&root), root })
    }
}

impl Drop for ProcessTree {
    fn drop(&mut self) {
        // The process and its group may be gone already.
        #[cfg(unix)]
        if let Ok(group) = i32::try_from(self.root.id()) {
            use nix::sys::signal::{Signal, killpg};
            let _ = killpg(nix::unistd::Pid::from_raw(group), Signal::SIGKILL);
        }
        let _ = self.root.kill();
        let _ = self.root.wait();
    }
}

/// Puts `child` and its future descendants in a job that ends when the returned handle is closed. Returns `None` if Windows
/// refuses, as it does for a child that has already exited.
#[cfg(windows)]
pub fn kill_on_close(child: &Child) -> Option<win32job::Job> {
    use std::os::windows::io::AsRawHandle;
    let job =
        win32job::Job::create_with_limit_info(win32job::ExtendedLimitInfo::new().limit_kill_on_job_close())
            .ok()?;
    job.assign_process(child.as_raw_handle() as isize).ok()?;
    Some(job)
}
