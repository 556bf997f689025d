//! The state of one supervised program, and the outline of a step.

use std::sync::Arc;

use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;

use super::clock::VirtualClock;
use super::descriptors::DescriptorTable;
use super::ids::VirtualPidMap;
use super::streams::StdioStreams;
use super::thread::Thread;
use super::timers::Timer;
use super::tracee::{Result, Tracee, TraceeError, TraceeEvent, next_event};
use super::watchdog::WatchdogState;
use super::{exec, spawn};
use crate::random::{Random, RngPurpose};
use crate::{ClockReadings, Error, LaunchConfig, ProcessExit, ProcessLimits, StepOutput};

/// Controls one supervised program through ptrace and holds all of its state. It must stay on the thread that attached to the
/// program. Between steps, all of the program's threads are stopped.
pub(super) struct Tracer {
    /// The live threads of all processes, in order of creation.
    pub threads: Vec<Thread>,
    /// New threads whose first stop arrived before their parent reported them.
    pub threads_stopped_before_clone_event: Vec<Pid>,
    /// Processes that have lost a thread to a fatal signal or `exit_group`, and have not been reaped yet.
    pub dying_processes: Vec<Pid>,
    /// Whether a signal may have been sent since the waiting threads were last checked for one.
    pub signals_may_be_pending: bool,
    /// The first process. The program ends when this process does.
    pub root_pid: Pid,
    pub root_exit: Option<ProcessExit>,
    pub clock: VirtualClock,
    /// Identifies the latest `ClockLease`, the batch of clock readings given to a vDSO: its process, and the virtual time of its
    /// last reading. The scheduler writes a new batch if another process is about to run or the clock has moved since.
    pub last_vdso_clock_lease: Option<(Pid, u64)>,
    pub timers: Vec<Timer>,
    pub pid_map: VirtualPidMap,
    pub streams: StdioStreams,
    pub descriptors: DescriptorTable,
    pub entropy_rng: Random,
    pub scheduler_rng: Random,
    pub last_futex_arrival_order: u64,
    pub limits: ProcessLimits,
    pub ptrace_stops_in_step: u64,
    /// The virtual time since which the program has left input unanswered. It is set when input arrives, unless it is already
    /// set, and cleared when the program writes a line to standard output.
    pub awaiting_output_since: Option<u64>,
    pub watchdog_state: Arc<WatchdogState>,
}

impl Tracer {
    pub fn start(
        launch: &LaunchConfig,
        watchdog_state: Arc<WatchdogState>,
    ) -> std::result::Result<Self, Error> {
        let mut streams = StdioStreams::new(launch.limits).map_err(|error| Error::CannotStart {
            program: launch.program.clone(),
            reason: error.to_string(),
        })?;
        let root = spawn::spawn(launch, &mut streams)?;
        let mut tracer = Self {
            threads: vec![Thread::new(root, root.0, 0)],
            threads_stopped_before_clone_event: Vec::new(),
            dying_processes: Vec::new(),
            signals_may_be_pending: false,
            root_pid: root.0,
            root_exit: None,
            clock: VirtualClock::new(launch.seed),
            last_vdso_clock_lease: None,
            timers: Vec::new(),
            pid_map: VirtualPidMap::new(launch.seed),
            streams,
            descriptors: DescriptorTable::default(),
            entropy_rng: Random::new(launch.seed, RngPurpose::Entropy),
            scheduler_rng: Random::new(launch.seed, RngPurpose::Scheduling),
            last_futex_arrival_order: 0,
            limits: launch.limits,
            ptrace_stops_in_step: 0,
            awaiting_output_since: None,
            watchdog_state,
        };
        tracer.pid_map.assign(root.0);
        tracer.threads[0].vdso_clock_lease_address = exec::patch_exec_image(root, &mut tracer.entropy_rng)?;
        Ok(tracer)
    }

    pub fn step(
        &mut self,
        clocks: ClockReadings,
        input: Option<&str>,
    ) -> std::result::Result<StepOutput, Error> {
        self.clock.sync_to(clocks);
        self.last_vdso_clock_lease = None;
        self.ptrace_stops_in_step = 0;
        if let Some(line) = input {
            self.streams.queue_input(line)?;
            self.awaiting_output_since.get_or_insert(self.clock.now_ns());
        }
        let alarm = self.run_until_blocked()?;
        let (stdout_lines, stderr) = self.streams.output.take_output(self.root_exit.is_some());
        if !stdout_lines.is_empty() {
            self.awaiting_output_since = None;
        }
        let next_wakeup_ns = self.streams.output.next_wakeup_or_line_timeout(self.clock.now_ns(), alarm)?;
        Ok(StepOutput { stdout_lines, stderr, next_wakeup_ns, exit: self.root_exit })
    }

    pub fn thread_mut(&mut self, tracee: Tracee) -> Result<&mut Thread> {
        self.threads.iter_mut().find(|thread| thread.tracee == tracee).ok_or(TraceeError::ThreadEnded)
    }
}

impl Drop for Tracer {
    /// Kills and reaps every process. If the supervisor dies instead, the kernel kills them (`PTRACE_O_EXITKILL`).
    fn drop(&mut self) {
        for pid in self
            .threads
            .iter()
            .map(|thread| thread.process)
            .chain(self.threads_stopped_before_clone_event.iter().copied())
        {
            let _ = kill(pid, Signal::SIGKILL);
        }
        while let Ok((tid, event)) = next_event() {
            if !matches!(event, TraceeEvent::Ended(_)) {
                let _ = kill(tid, Signal::SIGKILL);
            }
        }
    }
}
