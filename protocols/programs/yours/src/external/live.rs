//! Computes outputs with real processes. It memoises every output, and keeps recent processes so that a run can continue without
//! a replay.

use super::history::{HistoryStep, ProcessHistory};
use super::lock_ignoring_poison;
use super::process::{Launcher, Process, ProcessInput, ProcessOutput};
use sim::Time;
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, Weak};
use text::shorten;

/// The maximum number of concurrent runs whose processes all fit in the pool of idle processes. More runs would keep evicting
/// each other's processes.
pub const MAX_PARALLEL_RUNS: usize = 12;
/// The maximum number of idle processes kept alive, each of which holds a thread and six file descriptors. That is enough for
/// [`MAX_PARALLEL_RUNS`] runs of nine nodes.
const MAX_IDLE_PROCESSES: usize = 9 * MAX_PARALLEL_RUNS;
/// The size in bytes at which the output cache starts a new generation and drops its oldest. The cache holds two generations.
const CACHE_GENERATION_BYTES: usize = 64 << 20;

/// Caches process outputs by the hash of the inputs that led to them. It holds two generations of entries, and drops the older
/// one when the newer one is full.
#[derive(Default)]
struct OutputCache {
    recent_outputs: BTreeMap<u64, Arc<ProcessOutput>>,
    recent_output_bytes: usize,
    older_outputs: BTreeMap<u64, Arc<ProcessOutput>>,
}

impl OutputCache {
    fn get(&self, input_history_hash: u64) -> Option<Arc<ProcessOutput>> {
        let recent = self.recent_outputs.get(&input_history_hash);
        recent.or_else(|| self.older_outputs.get(&input_history_hash)).cloned()
    }

    /// Caches `output` under `input_history_hash` and returns the cached value. If another thread has already stored an output for `input_history_hash`, that
    /// one is kept and returned, so that all runs agree.
    fn insert(&mut self, input_history_hash: u64, output: ProcessOutput) -> Arc<ProcessOutput> {
        if self.recent_output_bytes > CACHE_GENERATION_BYTES {
            (self.older_outputs, self.recent_output_bytes) = (std::mem::take(&mut self.recent_outputs), 0);
        }
        self.recent_output_bytes += output.size_bytes();
        Arc::clone(self.recent_outputs.entry(input_history_hash).or_insert_with(|| Arc::new(output)))
    }
}

/// A process that is waiting for its next input.
struct IdleProcess {
    /// The hash of the process's seed and of all inputs that it has received.
    input_history_hash: u64,
    /// A weak reference to the step before the process's latest input, or `None` if that input was its first. The reference
    /// expires when no run's history contains that step any more. No run can then continue with this process, so it can be ended.
    step_before_latest_input: Option<Weak<HistoryStep>>,
    process: Box<dyn Process>,
}

pub(super) struct LiveProgram {
    launcher: Box<dyn Launcher>,
    output_cache: Mutex<OutputCache>,
    /// The running processes that are waiting for input, least recently used first.
    idle_processes: Mutex<Vec<IdleProcess>>,
}

impl LiveProgram {
    pub fn new(launcher: Box<dyn Launcher>) -> Self {
        Self { launcher, output_cache: Mutex::default(), idle_processes: Mutex::default() }
    }

    /// The output of a process with this history when it is given `input`.
    pub fn output_for(&self, history: &ProcessHistory, input: &ProcessInput) -> Arc<ProcessOutput> {
        let input_history_hash = history.input_history_hash_after(input);
        if let Some(output) = lock_ignoring_poison(&self.output_cache).get(input_history_hash) {
            return output;
        }
        let output = match self.process_with_history(history) {
            Ok(mut process) => {
                let output = process.step(input);
                if output.failure.is_none() {
                    let step_before_latest_input = history.weak_latest_step();
                    let idle = IdleProcess { input_history_hash, step_before_latest_input, process };
                    self.return_to_idle_pool(idle);
                }
                output
            }
            Err(reason) => ProcessOutput::failed(reason),
        };
        lock_ignoring_poison(&self.output_cache).insert(input_history_hash, output)
    }

    /// Starts a process and replays a history to it. The error describes the first output that differs.
    pub fn replay_in_new_process(&self, history: &ProcessHistory) -> Result<Box<dyn Process>, String> {
        let mut steps = history.steps();
        // A failure may not have come from the process, and a limit on CPU time need not be reached at the same point twice.
        steps.pop_if(|step| step.output.failure.is_some());
        replay_steps(self.launcher.launch(history.seed())?, steps)
    }

    /// Returns a process that has received exactly the inputs in `history`. It replays the missing inputs to the idle process
    /// that is furthest along that history, or else to a new process.
    fn process_with_history(&self, history: &ProcessHistory) -> Result<Box<dyn Process>, String> {
        let mut missed_steps = Vec::new();
        for step in history.steps_newest_first() {
            if let Some(process) = self.take_idle_process(step.input_history_hash) {
                missed_steps.reverse();
                return replay_steps(process, missed_steps);
            }
            missed_steps.push(step);
        }
        self.replay_in_new_process(history)
    }

    fn take_idle_process(&self, input_history_hash: u64) -> Option<Box<dyn Process>> {
        let mut pool = lock_ignoring_poison(&self.idle_processes);
        let index = pool.iter().rposition(|idle| idle.input_history_hash == input_history_hash)?;
        Some(pool.remove(index).process)
    }

    /// Adds `process` to the idle pool. Ends any pooled process that no run can continue with, and the least recently used one if
    /// the pool is full.
    fn return_to_idle_pool(&self, process: IdleProcess) {
        let mut pool = lock_ignoring_poison(&self.idle_processes);
        let is_freed = |step: &Weak<HistoryStep>| step.strong_count() == 0;
        let is_stale = |idle: &mut IdleProcess| idle.step_before_latest_input.as_ref().is_some_and(is_freed);
        let mut evicted = Vec::from_iter(pool.extract_if(.., is_stale));
        if pool.len() >= MAX_IDLE_PROCESSES {
            evicted.push(pool.remove(0));
        }
        pool.push(process);
        // Ending a process takes time, so other threads must not wait for it.
        drop(pool);
        drop(evicted);
    }
}

fn replay_steps(mut process: Box<dyn Process>, steps: Vec<&HistoryStep>) -> Result<Box<dyn Process>, String> {
    for step in steps {
        let output = process.step(&step.input);
        if output != *step.output {
            return Err(describe_replay_divergence(step, &output));
        }
    }
    Ok(process)
}

fn describe_replay_divergence(step: &HistoryStep, replayed: &ProcessOutput) -> String {
    let actions = |output: &ProcessOutput| -> Vec<String> {
        let printed = output.stdout_lines.iter().map(|line| format!("printed {line}"));
        let logged = output.stderr.iter().map(|line| format!("logged “{line}”"));
        let failed = output.failure.iter().map(|reason| format!("failed ({reason})"));
        let slept = output.alarm_after_ns.map(|ns| format!("slept for {}", Time(ns)));
        printed.chain(logged).chain(failed).chain([slept.unwrap_or("waited for input".to_owned())]).collect()
    };
    let mut pairs = actions(&step.output).into_iter().zip(actions(replayed));
    let (first, second) = pairs.find(|(first, second)| first != second).unwrap_or_default();
    let line = step.input.stdin_line.as_ref();
    let cause = line.map_or("a timer".to_owned(), |line| format!("the input {}", shorten::to_fit(line, 160)));
    format!(
        "The program is not deterministic. After {cause} at {}, it first {}, but in a replay it {}. Check whether it was \
         rebuilt, or depends on files or hardware random numbers.",
        Time(step.input.monotonic_ns),
        shorten::to_fit(&first, 200),
        shorten::to_fit(&second, 200),
    )
}
