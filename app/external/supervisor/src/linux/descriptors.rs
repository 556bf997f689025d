//! Finds out what a file descriptor refers to, and caches the answer until the descriptor is closed or replaced.

use std::collections::BTreeMap;
use std::os::unix::fs::{FileTypeExt, MetadataExt};

use nix::libc;
use nix::unistd::Pid;

use super::streams::StdioStreams;
use super::tracee::Tracee;
use crate::output::OutputStream;

/// The device numbers of `/dev/random` and `/dev/urandom`.
const RANDOM_DEVICES: [libc::dev_t; 2] = [libc::makedev(1, 8), libc::makedev(1, 9)];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum DescriptorKind {
    Stdin,
    Output(OutputStream),
    RandomDevice,
    /// A regular file or a directory, which never blocks.
    File,
    Pipe {
        inode: u64,
    },
    /// Anything else that may block, such as an eventfd or a socket pair.
    Other,
}

#[derive(Default)]
pub(super) struct DescriptorTable(BTreeMap<(Pid, i32), DescriptorKind>);

impl DescriptorTable {
    pub fn classify(
        &mut self,
        process: Pid,
        thread: Tracee,
        fd: i32,
        streams: &StdioStreams,
    ) -> DescriptorKind {
        if let Some(&known) = self.0.get(&(process, fd)) {
            return known;
        }
        let Ok(file) = std::fs::metadata(format!("/proc/{}/fd/{fd}", thread.0)) else {
            return DescriptorKind::Other;
        };
        let descriptor = if file.file_type().is_fifo() {
            match file.ino() {
                inode if inode == streams.stdin.inode => DescriptorKind::Stdin,
                inode if inode == streams.stdout.inode => DescriptorKind::Output(OutputStream::Stdout),
                inode if inode == streams.stderr.inode => DescriptorKind::Output(OutputStream::Stderr),
                inode => DescriptorKind::Pipe { inode },
            }
        } else if file.file_type().is_char_device() && RANDOM_DEVICES.contains(&file.rdev()) {
            DescriptorKind::RandomDevice
        } else if (file.is_file() || file.is_dir()) && !has_no_file_path(thread, fd) {
            DescriptorKind::File
        } else {
            DescriptorKind::Other
        };
        self.0.insert((process, fd), descriptor);
        descriptor
    }

    /// Removes a descriptor from the cache, and returns its kind if it was cached.
    pub fn remove_cached(&mut self, process: Pid, fd: i32) -> Option<DescriptorKind> {
        self.0.remove(&(process, fd))
    }

    pub fn forget_process(&mut self, process: Pid) {
        self.0.retain(|&(owner, _), _| owner != process);
    }
}

/// Returns true if the descriptor has no file system path. This identifies an eventfd or a signalfd, which some kernels report as
/// a regular file.
fn has_no_file_path(thread: Tracee, fd: i32) -> bool {
    !std::fs::read_link(format!("/proc/{}/fd/{fd}", thread.0)).is_ok_and(|target| target.is_absolute())
}

/// How many of a thread's descriptors refer to the pipe with this inode.
pub(super) fn count_pipe_references(thread: Tracee, inode: u64) -> usize {
    let entries = std::fs::read_dir(format!("/proc/{}/fd", thread.0)).into_iter().flatten().flatten();
    let files = entries.filter_map(|entry| std::fs::metadata(entry.path()).ok());
    files.filter(|file| file.file_type().is_fifo() && file.ino() == inode).count()
}
