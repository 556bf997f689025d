//! Opening, reading, writing and closing descriptors.

use nix::errno::Errno;
use nix::libc;

use super::{Syscall, SyscallOutcome, host};
use crate::linux::descriptors::{DescriptorKind, count_pipe_references};
use crate::linux::thread::WakeCondition;
use crate::linux::tracee::Result;
use crate::linux::tracer::Tracer;
use crate::output::OutputStream;

/// The most bytes that are copied to or from the program at once.
const MAX_COPY_CHUNK_BYTES: u64 = 1 << 20;
/// The number of bytes of a path to read when a file is opened. It is enough to recognise the paths that are hidden from the
/// program, such as `/proc/cpuinfo`.
const MAX_PATH_BYTES_TO_INSPECT: usize = 48;

/// The address and length of a buffer in the program's memory.
type TraceeBufferSpan = (u64, u64);

impl Tracer {
    pub(super) fn descriptor_kind_of_first_arg(&mut self, call: &Syscall) -> DescriptorKind {
        self.descriptors.classify(call.process, call.tracee, call.args[0] as i32, &self.streams)
    }

    pub(super) fn handle_open(&mut self, call: &Syscall, path_address: u64) -> Result<SyscallOutcome> {
        if host::is_hidden_path(&call.tracee.read_string(path_address, MAX_PATH_BYTES_TO_INSPECT)?) {
            return Err(Errno::ENOENT.into());
        }
        self.thread_mut(call.tracee)?.consecutive_busy_polls = 0;
        Ok(SyscallOutcome::PassToKernel)
    }

    /// Handles `close`, `dup2` and `dup3`, which close `fd` or make it refer to another file.
    pub(super) fn handle_close(&mut self, call: &Syscall, fd: i32) -> Result<SyscallOutcome> {
        match self.descriptors.remove_cached(call.process, fd) {
            Some(DescriptorKind::File) => return Ok(SyscallOutcome::PassToKernel),
            Some(DescriptorKind::Pipe { inode }) => self.timers.retain(|timer| {
                !(timer.notifies_timerfd_pipe(inode)
                    && timer.owner == call.process
                    && count_pipe_references(call.tracee, inode) == 1)
            }),
            _ => {}
        }
        self.pass_through_waking_io_waiters()
    }

    pub(super) fn handle_read(&mut self, call: &Syscall) -> Result<SyscallOutcome> {
        match self.descriptor_kind_of_first_arg(call) {
            DescriptorKind::File => {
                self.thread_mut(call.tracee)?.consecutive_busy_polls = 0;
                Ok(SyscallOutcome::PassToKernel)
            }
            DescriptorKind::RandomDevice => self.fill_with_entropy(call, &io_buffers(call)?),
            DescriptorKind::Stdin => {
                Ok(self.try_without_blocking(call, call.args)?.into_syscall_outcome(WakeCondition::Stdin))
            }
            _ => {
                let attempt = self.try_without_blocking(call, call.args)?;
                if attempt.has_succeeded() {
                    self.retry_blocked_writes();
                }
                Ok(attempt.into_syscall_outcome(WakeCondition::Readable))
            }
        }
    }

    pub(super) fn handle_write(&mut self, call: &Syscall) -> Result<SyscallOutcome> {
        match self.descriptor_kind_of_first_arg(call) {
            DescriptorKind::File => Ok(SyscallOutcome::PassToKernel),
            DescriptorKind::Output(output) => self.capture_output(call, output),
            _ => {
                let attempt = self.try_without_blocking(call, call.args)?;
                if attempt.has_succeeded() {
                    self.retry_blocked_io();
                }
                Ok(attempt.into_syscall_outcome(WakeCondition::ReadableOrWritable))
            }
        }
    }

    /// Copies output straight from the program's memory, so that a write is never partial and never blocks.
    fn capture_output(&mut self, call: &Syscall, output: OutputStream) -> Result<SyscallOutcome> {
        let mut written = 0;
        for (address, len) in io_buffers(call)? {
            for offset in (0..len).step_by(MAX_COPY_CHUNK_BYTES as usize) {
                let mut chunk = vec![0; (len - offset).min(MAX_COPY_CHUNK_BYTES) as usize];
                call.tracee.read(address.wrapping_add(offset), &mut chunk)?;
                self.streams.output.buffer_output(output, &chunk)?;
                written += chunk.len() as i64;
            }
        }
        self.thread_mut(call.tracee)?.consecutive_busy_polls = 0;
        Ok(SyscallOutcome::ReturnAndMaybePreempt(written))
    }

    /// Fills buffers with bytes that the seed determines. Like the kernel, it may fill only the start of a huge buffer.
    pub(super) fn fill_with_entropy(
        &mut self,
        call: &Syscall,
        buffers: &[TraceeBufferSpan],
    ) -> Result<SyscallOutcome> {
        let mut filled = 0;
        for &(address, len) in buffers {
            let count = len.min(MAX_COPY_CHUNK_BYTES - filled);
            call.tracee.write(address, &self.entropy_rng.bytes(count as usize))?;
            filled += count;
        }
        Ok(SyscallOutcome::Return(filled as i64))
    }
}

/// The buffers of a `read`, `write`, `readv` or `writev`.
fn io_buffers(call: &Syscall) -> Result<Vec<TraceeBufferSpan>> {
    let [_, address, count, ..] = call.args;
    match call.number {
        libc::SYS_read | libc::SYS_write => Ok(vec![(address, count)]),
        _ if count > libc::UIO_MAXIOV as u64 => Err(Errno::EINVAL.into()),
        _ => (0..count).map(|index| call.tracee.read_word_pair(address.wrapping_add(16 * index))).collect(),
    }
}
