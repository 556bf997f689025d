//! The WASI functions. None of them reaches the operating system. The numbers and layouts are those of `wasi_snapshot_preview1`.

use std::collections::VecDeque;

use supervisor::output::{OutputBuffer, OutputStream};
use supervisor::random::{Random, RngPurpose};
use supervisor::{ClockReadings, ProcessLimits};

use crate::memory::GuestMemory;
use crate::{Program, StopReason};

const STDIN: u64 = 0;
const STDOUT: u64 = 1;
const STDERR: u64 = 2;
const WALL_CLOCK: u64 = 0;
const FLAG_NONBLOCKING: u64 = 4;
const FLAG_ABSOLUTE_TIME: u64 = 1;
const RIGHTS_READ_WRITE_POLL: u64 = (1 << 1) | (1 << 6) | (1 << 27);
const EVENT_CLOCK: u64 = 0;
const EVENT_READ: u64 = 1;
const SUBSCRIPTION_BYTES: u64 = 48;
const EVENT_BYTES: u64 = 32;

/// The monotonic clock's reading at virtual time zero. It is large so that a program can subtract a duration from it.
const INITIAL_UPTIME_NS: i128 = 100_000_000_000_000;
/// Each reading advances the clocks by a random time up to this long, so nodes that seed a generator from the time differ.
const MAX_TICK_NS: u64 = 500;
const MAX_INPUT_BACKLOG_BYTES: usize = 64 << 20;

#[derive(Clone, Copy)]
pub(crate) enum Errno {
    Success = 0,
    WouldBlock = 6,
    BadDescriptor = 8,
    InvalidArgument = 28,
    NotImplemented = 52,
}

/// A call to a WASI function.
#[derive(Clone)]
pub(crate) struct Call {
    pub function: std::sync::Arc<str>,
    /// The leading arguments. A 64-bit argument is given as zero, because no function here needs one.
    pub args: [u64; 4],
    /// When the module made the call. Its timeouts count from then, however often the call is retried.
    pub started_ns: u64,
}

pub(crate) enum CallOutcome {
    Returned(Errno),
    /// The call must be retried when input arrives, or at the given time.
    Blocked {
        until_ns: Option<u64>,
    },
    Exited(i32),
}

/// Everything outside a module that it can observe or change.
pub(crate) struct Host {
    args: Vec<String>,
    env: Vec<String>,
    pub now_ns: u64,
    wall_offset_ns: i128,
    ticks: Random,
    entropy: Random,
    stdin: VecDeque<u8>,
    is_stdin_nonblocking: bool,
    pub output: OutputBuffer,
}

impl Host {
    pub fn new(program: &Program, seed: u64) -> Self {
        Self {
            args: program.args.clone(),
            env: program.env.clone(),
            now_ns: 0,
            wall_offset_ns: 0,
            ticks: Random::new(seed, RngPurpose::ClockTickJitter),
            entropy: Random::new(seed, RngPurpose::Entropy),
            stdin: VecDeque::new(),
            // A blocking read would stop all of Go's goroutines and timers. Other languages treat EAGAIN as an error.
            is_stdin_nonblocking: program.is_go,
            output: OutputBuffer::new(ProcessLimits::default()),
        }
    }

    pub fn begin_step(&mut self, clocks: ClockReadings, input: Option<&str>) -> Result<(), StopReason> {
        self.now_ns = self.now_ns.max(clocks.monotonic_ns);
        self.wall_offset_ns = i128::from(clocks.wall_ns) - i128::from(clocks.monotonic_ns);
        if self.stdin.len() > MAX_INPUT_BACKLOG_BYTES {
            return Err(supervisor::Error::StdinBacklogFull { limit: MAX_INPUT_BACKLOG_BYTES }.into());
        }
        if let Some(line) = input {
            self.stdin.extend(line.as_bytes());
            self.stdin.push_back(b'\n');
        }
        Ok(())
    }

    pub fn execute(&mut self, call: &Call, memory: &mut GuestMemory<'_>) -> Result<CallOutcome, StopReason> {
        match (&*call.function, call.args) {
            ("clock_time_get", [clock, _, result, _]) => {
                self.now_ns = self.now_ns.saturating_add(1 + self.ticks.next_below(MAX_TICK_NS));
                memory.write::<8>(result, saturate(i128::from(self.now_ns) + self.clock_offset_ns(clock)))?;
            }
            ("clock_res_get", [_, result, ..]) => memory.write::<8>(result, 1)?,
            ("poll_oneoff", [_, _, 0, _]) => return Ok(CallOutcome::Returned(Errno::InvalidArgument)),
            ("poll_oneoff", _) => return self.poll(call, memory),
            ("fd_read", [STDIN, ..]) if self.stdin.is_empty() => {
                return Ok(match self.is_stdin_nonblocking {
                    true => CallOutcome::Returned(Errno::WouldBlock),
                    false => CallOutcome::Blocked { until_ns: None },
                });
            }
            ("fd_read", [STDIN, buffers, count, result]) => {
                let available = self.stdin.len();
                for index in 0..count {
                    let buffer = memory.io_buffer(buffers, index)?;
                    let input = self.stdin.drain(..buffer.len().min(self.stdin.len()));
                    buffer.iter_mut().zip(input).for_each(|(target, byte)| *target = byte);
                }
                memory.write::<4>(result, (available - self.stdin.len()) as u64)?;
            }
            ("fd_write", [descriptor @ (STDOUT | STDERR), buffers, count, result]) => {
                let stream = if descriptor == STDOUT { OutputStream::Stdout } else { OutputStream::Stderr };
                let mut written = 0;
                for index in 0..count {
                    let buffer = memory.io_buffer(buffers, index)?;
                    self.output.buffer_output(stream, buffer)?;
                    written += buffer.len() as u64;
                }
                memory.write::<4>(result, written)?;
            }
            ("fd_fdstat_get", [descriptor @ STDIN..=STDERR, result, ..]) => {
                memory.slice(result, 24)?.fill(0);
                if descriptor == STDIN && self.is_stdin_nonblocking {
                    memory.write::<2>(result + 2, FLAG_NONBLOCKING)?;
                }
                memory.write::<8>(result + 8, RIGHTS_READ_WRITE_POLL)?;
            }
            ("fd_filestat_get", [STDIN..=STDERR, result, ..]) => memory.slice(result, 64)?.fill(0),
            ("fd_fdstat_set_flags", [STDIN, flags, ..]) => {
                self.is_stdin_nonblocking = flags & FLAG_NONBLOCKING != 0
            }
            ("fd_fdstat_set_flags" | "fd_close" | "fd_sync", [STDIN..=STDERR, ..]) | ("sched_yield", _) => {}
            ("random_get", [address, length, ..]) => {
                for chunk in memory.slice(address, length)?.chunks_mut(4096) {
                    chunk.copy_from_slice(&self.entropy.bytes(chunk.len()));
                }
            }
            ("args_sizes_get", [count, size, ..]) => memory.write_string_sizes(&self.args, count, size)?,
            ("args_get", [pointers, text, ..]) => memory.write_strings(&self.args, pointers, text)?,
            ("environ_sizes_get", [count, size, ..]) => memory.write_string_sizes(&self.env, count, size)?,
            ("environ_get", [pointers, text, ..]) => memory.write_strings(&self.env, pointers, text)?,
            ("proc_exit", [status, ..]) => return Ok(CallOutcome::Exited(status as i32)),
            // This is also how `fd_prestat_get` says that no directory is open.
            (name, _) if name.starts_with("fd_") => return Ok(CallOutcome::Returned(Errno::BadDescriptor)),
            _ => return Ok(CallOutcome::Returned(Errno::NotImplemented)),
        }
        Ok(CallOutcome::Returned(Errno::Success))
    }

    /// A clock's reading minus the virtual time.
    fn clock_offset_ns(&self, clock: u64) -> i128 {
        if clock == WALL_CLOCK { self.wall_offset_ns } else { INITIAL_UPTIME_NS }
    }

    /// Reports an event for each subscription that is ready, or blocks until the earliest timeout if none is.
    fn poll(&self, call: &Call, memory: &mut GuestMemory<'_>) -> Result<CallOutcome, StopReason> {
        let [subscriptions, events, count, result] = call.args;
        let (mut ready_count, mut earliest_ns) = (0, u64::MAX);
        for subscription in (0..count).map(|index| subscriptions + SUBSCRIPTION_BYTES * index) {
            let (user_data, kind) = (memory.read::<8>(subscription)?, memory.read::<1>(subscription + 8)?);
            let errno = match (kind, memory.read::<4>(subscription + 16)?) {
                (EVENT_CLOCK, clock) => {
                    let is_absolute = memory.read::<2>(subscription + 40)? & FLAG_ABSOLUTE_TIME != 0;
                    let origin_ns =
                        if is_absolute { -self.clock_offset_ns(clock) } else { call.started_ns.into() };
                    let due_ns = saturate(origin_ns + i128::from(memory.read::<8>(subscription + 24)?));
                    if due_ns > self.now_ns {
                        earliest_ns = earliest_ns.min(due_ns);
                        continue;
                    }
                    Errno::Success
                }
                (EVENT_READ, STDIN) if self.stdin.is_empty() => continue,
                (_, STDIN..=STDERR) => Errno::Success,
                _ => Errno::BadDescriptor,
            };
            let event = events + EVENT_BYTES * ready_count;
            memory.slice(event, EVENT_BYTES)?.fill(0);
            memory.write::<8>(event, user_data)?;
            memory.write::<2>(event + 8, errno as u64)?;
            memory.write::<1>(event + 10, kind)?;
            if kind == EVENT_READ {
                memory.write::<8>(event + 16, self.stdin.len() as u64)?;
            }
            ready_count += 1;
        }
        if ready_count == 0 {
            // A timeout of centuries means “forever”, and would overflow the caller's clock.
            return Ok(CallOutcome::Blocked {
                until_ns: (earliest_ns < u64::MAX / 4).then_some(earliest_ns),
            });
        }
        memory.write::<4>(result, ready_count)?;
        Ok(CallOutcome::Returned(Errno::Success))
    }
}

fn saturate(nanoseconds: i128) -> u64 {
    u64::try_from(nanoseconds.max(0)).unwrap_or(u64::MAX)
}
