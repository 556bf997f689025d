//! The implementation for Linux on x86-64: the handle through which a caller drives a tracer thread.
//!
//! The kernel accepts ptrace requests only from the thread that attached, so each program gets a thread of its own. That also
//! leaves the calling thread free to act as the watchdog.

mod clock;
mod descriptors;
mod exec;
mod filter;
mod ids;
mod lifecycle;
mod runtimes;
mod scheduler;
mod signals;
mod spawn;
mod streams;
mod syscalls;
mod thread;
mod timers;
mod tracee;
mod tracer;
mod vdso;
mod watchdog;

use std::sync::Arc;
use std::sync::mpsc::{self, Receiver, RecvTimeoutError, Sender};
use std::thread::JoinHandle;

use nix::sched::{CpuSet, sched_getcpu, sched_setaffinity};
use nix::unistd::Pid;

use crate::{ClockReadings, Error, LaunchConfig, ProcessLimits, StepOutput};
use tracer::Tracer;
use watchdog::{Watchdog, WatchdogState};

/// Checks that the kernel provides every facility that the supervisor needs. As a test, it spawns the current executable under
/// supervision, which uses each of them. That process is killed before its first instruction.
pub(crate) fn check_platform_support() -> Result<(), Error> {
    Process::spawn(&LaunchConfig::new("/proc/self/exe", 0)).map(drop)
}

type StepRequest = (ClockReadings, Option<String>);

#[derive(Debug)]
pub(crate) struct Process {
    // Fields are dropped in order: closing this channel tells the tracer thread to kill the program and finish.
    requests: Sender<StepRequest>,
    replies: Receiver<Result<StepOutput, Error>>,
    shared_state: Arc<WatchdogState>,
    limits: ProcessLimits,
    /// The result that all later calls to `step` return once the program has exited or failed. `None` while it is running.
    final_result: Option<Result<StepOutput, Error>>,
    _tracer_thread: JoinOnDrop,
}

impl Process {
    pub(crate) fn spawn(launch: &LaunchConfig) -> Result<Self, Error> {
        let (requests, request_receiver) = mpsc::channel();
        let (reply_sender, replies) = mpsc::channel();
        let shared_state = Arc::new(WatchdogState::default());
        let cpu = sched_getcpu().ok();
        let thread = std::thread::Builder::new().name("tracer".to_owned()).spawn({
            let (launch, shared_state) = (launch.clone(), Arc::clone(&shared_state));
            move || {
                if let Some(cpu) = cpu {
                    pin_to_cpu(cpu);
                }
                if let Err(error) =
                    serve_step_requests(&launch, shared_state, &request_receiver, &reply_sender)
                {
                    let _ = reply_sender.send(Err(error));
                }
            }
        });
        let thread = thread.map_err(|error| Error::CannotStart {
            program: launch.program.clone(),
            reason: error.to_string(),
        })?;
        let process = Self {
            requests,
            replies,
            shared_state,
            limits: launch.limits,
            final_result: None,
            _tracer_thread: JoinOnDrop(Some(thread)),
        };
        process.wait_for_step_output()?;
        Ok(process)
    }

    pub(crate) fn step(&mut self, clocks: ClockReadings, input: Option<&str>) -> Result<StepOutput, Error> {
        if let Some(ending) = &self.final_result {
            return ending.clone();
        }
        // If the tracer thread is gone, waiting for its reply reports that.
        let _ = self.requests.send((clocks, input.map(str::to_owned)));
        let reply = self.wait_for_step_output();
        self.final_result = match &reply {
            Ok(step) => step.exit.map(|exit| Ok(StepOutput { exit: Some(exit), ..StepOutput::default() })),
            Err(error) => Some(Err(error.clone())),
        };
        reply
    }

    fn wait_for_step_output(&self) -> Result<StepOutput, Error> {
        let mut watchdog = Watchdog::new(&self.shared_state, self.limits);
        loop {
            match self.replies.recv_timeout(watchdog::WATCHDOG_CHECK_INTERVAL) {
                Ok(reply) => return reply,
                Err(RecvTimeoutError::Timeout) => watchdog.kill_process_if_runaway(),
                Err(RecvTimeoutError::Disconnected) => {
                    return Err(Error::TracingFailed { reason: "the tracer thread ended".to_owned() });
                }
            }
        }
    }
}

/// Runs the tracer thread: starts the program, replies with an empty `StepOutput` to report success, and then runs one step per
/// request. The program is killed when this function returns.
fn serve_step_requests(
    launch: &LaunchConfig,
    shared_state: Arc<WatchdogState>,
    requests: &Receiver<StepRequest>,
    replies: &Sender<Result<StepOutput, Error>>,
) -> Result<(), Error> {
    let mut tracer = Tracer::start(launch, shared_state)?;
    let _ = replies.send(Ok(StepOutput::default()));
    for (clocks, input) in requests {
        let step = tracer.step(clocks, input.as_deref())?;
        if step.exit.is_some() {
            drop(tracer);
            let _ = replies.send(Ok(step));
            break;
        }
        let _ = replies.send(Ok(step));
    }
    Ok(())
}

/// Pins the calling (tracer) thread to `cpu`, so that the program it starts inherits the same CPU. The tracer and the program
/// never run at the same time, and switching between them is several times faster on one CPU. Errors are ignored, because they
/// only cost speed.
fn pin_to_cpu(cpu: usize) {
    let mut cpus = CpuSet::new();
    let _ = cpus.set(cpu).and_then(|()| sched_setaffinity(Pid::from_raw(0), &cpus));
}

#[derive(Debug)]
struct JoinOnDrop(Option<JoinHandle<()>>);

impl Drop for JoinOnDrop {
    fn drop(&mut self) {
        if let Some(thread) = self.0.take() {
            let _ = thread.join();
        }
    }
}
