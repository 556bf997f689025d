//! Nodes that run an external program: any executable that speaks Maelstrom's protocol.
//!
//! A process cannot be cloned, but its state is a function of its seed and its inputs. A node therefore holds only its `history`,
//! and outputs are memoised by the history's hash. Moving back and forth in a run starts no program, and a branch rebuilds a
//! process by replaying its inputs.
//!
//! This crate starts no process itself. The caller supplies a [`Launcher`] to [`register_program`]. A run that comes from a file or a link
//! never names a launcher: it plays from its [recording](with_recording), and stops where that ends.
//!
//! | file | contents |
//! |-|-|
//! | `process` | the traits that the caller implements, and a process's inputs and outputs |
//! | `description` | the text that stands for the program in a run |
//! | `history` | a process's steps since it started |
//! | `live` | memoised outputs and the pool of running processes |
//! | `recording` | the outputs that a saved run carries |
//! | `node` | the actor: Maelstrom's protocol, alarms and the `disk` service |
//! | `connections` | connections like TCP |
//! | `report`, `state` | the lines on standard error that have a meaning, and the state that they build up |
//! | `monitor`, `raft` | named violations, and Raft's checks across nodes |
//! | `stack_trace` | the file and line of a panic |
//! | `label` | the labels of messages |

pub(crate) mod connections;
mod description;
mod history;
pub(crate) mod label;
mod live;
pub(crate) mod monitor;
pub(crate) mod node;
mod process;
mod raft;
mod recording;
pub(crate) mod report;
mod stack_trace;
pub(crate) mod state;

pub use description::ProgramDescription;
pub use live::MAX_PARALLEL_RUNS;
pub use process::{Launcher, Process, ProcessInput, ProcessOutput};
pub use recording::MAX_RECORDING_BYTES;
pub use report::doubt_in_real_time;

use history::ProcessHistory;
use live::LiveProgram;
use recording::Recording;
use sim::lab::RunSetup;
use sim::trace::TraceRecorder;
use sim::{ActorId, Lab as _, ProgramSource, RunPosition, Time, Trace};
use std::fmt;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError, Weak};

/// The maximum number of events that [`replay_incarnations`] simulates before it gives up.
const MAX_REPLAYED_EVENTS: u64 = 1_000_000_000;

/// The registered programs, by their description. An entry lasts as long as a run refers to it.
static REGISTERED_PROGRAMS: Mutex<Vec<(String, Weak<LiveProgram>)>> = Mutex::new(Vec::new());

fn lock_ignoring_poison<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Registers `launcher` as the way to start an external program's processes, and returns the [`ProgramSource`] to put in a run's
/// parameters. `options` are the command-line options that select the program.
///
/// While the returned value exists, any run with the same description and no recording uses this launcher too. A link to a run
/// cannot carry a launcher, so this is how the app finds the program when it opens such a link.
pub fn register_program(
    description: &ProgramDescription,
    options: Vec<String>,
    launcher: Box<dyn Launcher>,
) -> ProgramSource {
    register(description, description.to_text(), options, launcher, None)
}

/// Like [`register_program`], for the fix of a program whose output `original` has recorded. A recording that is then made with
/// [`with_recording`] has both builds, and the setting `build` chooses between them.
pub fn register_fixed_program(
    original: &ProgramSource,
    description: &ProgramDescription,
    options: Vec<String>,
    launcher: Box<dyn Launcher>,
) -> ProgramSource {
    let text = ProgramDescription::from_source(original).unwrap_or_default().to_text_with_fix(description);
    let recording = original.recorded_output().and_then(|it| it.split(recording::BUILD_SEPARATOR).next());
    register(description, text, options, launcher, recording)
}

fn register(
    description: &ProgramDescription,
    text: String,
    options: Vec<String>,
    launcher: Box<dyn Launcher>,
    original_recording: Option<&str>,
) -> ProgramSource {
    let live = Arc::new(LiveProgram::new(launcher));
    let mut registered = lock_ignoring_poison(&REGISTERED_PROGRAMS);
    registered.retain(|(_, program)| program.strong_count() > 0);
    registered.push((text.clone(), Arc::downgrade(&live)));
    let source = ProgramSource::for_external_program(&text, options, original_recording);
    source.parse_cached(|_| ExternalProgram::new(description, OutputSource::Live(Arc::clone(&live))));
    source
}

/// Whether `source` describes an external program that has no registered launcher. Such a run can at most play back recorded
/// output.
pub fn is_program_missing(source: &ProgramSource) -> bool {
    ExternalProgram::from_source(source).is_some_and(|it| !matches!(it.output_source, OutputSource::Live(_)))
}

/// Which of a recording's two builds the nodes run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, sim::Choice)]
pub enum Build {
    #[default]
    Original,
    Fixed,
}

/// Where an external program's outputs come from: live processes or a recording.
#[derive(Clone)]
enum OutputSource {
    Live(Arc<LiveProgram>),
    Recorded(Arc<Recording>),
    /// There is neither a live program nor a usable recording. Holds the reason.
    Unavailable(&'static str),
}

/// An external program's description and the source of its outputs. All nodes of a run share it.
#[derive(Clone)]
pub(crate) struct ExternalProgram {
    description: ProgramDescription,
    output_source: OutputSource,
    /// The list into which each process's latest history is written while [`replay_incarnations`] replays a run. It is `None` in
    /// a normal run.
    incarnations_collected_in_replay: Option<Arc<Mutex<Vec<ProcessIncarnation>>>>,
}

impl fmt::Debug for ExternalProgram {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.description.fmt(f)
    }
}

impl ExternalProgram {
    fn new(description: &ProgramDescription, output_source: OutputSource) -> Self {
        Self { description: description.clone(), output_source, incarnations_collected_in_replay: None }
    }

    /// The program that `source` describes, or `None` if it is a Rhai program.
    pub(crate) fn from_source(source: &ProgramSource) -> Option<Arc<Self>> {
        let description = ProgramDescription::from_source(source)?;
        Some(source.parse_cached(|text| {
            use OutputSource::{Live, Recorded, Unavailable};
            let output_source = match source.recorded_output().map(Recording::decode) {
                Some(Some(recording)) => Recorded(Arc::new(recording)),
                Some(None) => Unavailable("the program's recorded output is damaged"),
                None => lock_ignoring_poison(&REGISTERED_PROGRAMS)
                    .iter()
                    .find_map(|(known, program)| program.upgrade().filter(|_| known == text))
                    .map_or(Unavailable("the run does not include its program's output"), Live),
            };
            Self::new(&description, output_source)
        }))
    }

    /// This program as `build` selects it. Only a recording has two builds.
    pub(crate) fn built_as(self: Arc<Self>, build: Build) -> Arc<Self> {
        let (OutputSource::Recorded(recording), Build::Fixed) = (&self.output_source, build) else {
            return self;
        };
        let missing = OutputSource::Unavailable("the run has no recording of a fixed build");
        let output_source = recording.fixed.clone().map_or(missing, OutputSource::Recorded);
        Arc::new(Self { output_source, ..(*self).clone() })
    }

    /// Whether lines such as `state {…}` have a meaning. In a recording from before they had one, they remain log lines, so that
    /// the run keeps its hash.
    fn makes_reports(&self) -> bool {
        !matches!(&self.output_source, OutputSource::Recorded(recording) if !recording.has_reports)
    }

    /// Gives `input` to the process whose past is `history`, and returns the history extended by that step. The output comes from
    /// the live program or from a recording. Fails with a reason if neither is available, or if the recording does not contain
    /// this step.
    fn feed_input(
        &self,
        node: ActorId,
        history: &ProcessHistory,
        input: ProcessInput,
    ) -> Result<ProcessHistory, &'static str> {
        let output = match &self.output_source {
            OutputSource::Live(program) => program.output_for(history, &input),
            OutputSource::Recorded(recording) => recording
                .output_for(history, &input)
                .ok_or("the run has left the path on which its program's output was recorded")?,
            OutputSource::Unavailable(reason) => return Err(reason),
        };
        let history = history.with_step(input, output);
        if let Some(observed) = &self.incarnations_collected_in_replay {
            let mut observed = lock_ignoring_poison(observed);
            match observed.iter_mut().rev().find(|known| known.history.seed() == history.seed()) {
                Some(known) => known.history = history.clone(),
                None => observed.push(ProcessIncarnation { node, history: history.clone() }),
            }
        }
        Ok(history)
    }
}

/// The process that a node ran from one start until its next crash or the end of the run, with its inputs and outputs.
#[derive(Clone, Debug)]
pub struct ProcessIncarnation {
    node: ActorId,
    history: ProcessHistory,
}

impl ProcessIncarnation {
    /// The node that ran the process.
    pub fn node(&self) -> ActorId {
        self.node
    }

    /// Whether the process received at least one response from the `disk` service.
    pub fn uses_disk(&self) -> bool {
        let parse = |(_, line)| serde_json::from_str::<serde_json::Value>(line);
        self.input_lines().into_iter().flat_map(parse).any(|it| it["src"] == node::DISK_SERVICE_NAME)
    }

    /// Each line of the process's standard input, with the time on the node's monotonic clock.
    pub fn input_lines(&self) -> Vec<(Time, &str)> {
        let inputs = self.history.steps().into_iter().map(|step| &step.input);
        inputs.filter_map(|input| Some((Time(input.monotonic_ns), input.stdin_line.as_deref()?))).collect()
    }
}

/// Replays a run and returns the external program's processes, in the order in which they started. The list is empty for a Rhai
/// program.
///
/// # Errors
/// Says why the run stopped early, for example because the program is not available and its output was not recorded.
pub fn replay_incarnations(setup: &RunSetup) -> Result<Vec<ProcessIncarnation>, String> {
    let Some(source) = setup.parameters.code() else { return Ok(Vec::new()) };
    let Some(program) = ExternalProgram::from_source(source) else { return Ok(Vec::new()) };
    let observed = Arc::new(Mutex::new(Vec::new()));
    let observing = ProgramSource::new(source.text());
    let observer = ExternalProgram {
        incarnations_collected_in_replay: Some(Arc::clone(&observed)),
        ..(*program).clone()
    };
    observing.parse_cached(|_| observer.clone());
    let mut setup = setup.clone();
    setup.parameters.set_code(Some(observing));
    let end = RunPosition::end_of(setup.end);
    let mut trace = Trace::default();
    let mut run = crate::LAB.start(setup);
    match run.advance(end, MAX_REPLAYED_EVENTS, &mut TraceRecorder::for_trace(&mut trace)) {
        sim::lab::StopReason::Stuck(reason) => Err(reason.to_string()),
        sim::lab::StopReason::EventLimitReached => Err("the run is too long to replay".to_owned()),
        _ => Ok(std::mem::take(&mut *lock_ignoring_poison(&observed))),
    }
}

/// Returns a copy of `source` that includes a recording of these processes' outputs. Their run can then be played back on a
/// machine that does not have the program. Returns `None` if the recording would exceed [`MAX_RECORDING_BYTES`].
pub fn with_recording(source: &ProgramSource, incarnations: &[ProcessIncarnation]) -> Option<ProgramSource> {
    let makes_reports = ExternalProgram::from_source(source).is_some_and(|program| program.makes_reports());
    let mut recording =
        recording::encode_histories(incarnations.iter().map(|it| &it.history), makes_reports)?;
    if let Some(original) = source.recorded_output().filter(|_| !is_program_missing(source)) {
        recording = format!("{original}{}{recording}", recording::BUILD_SEPARATOR);
    }
    (recording.len() <= MAX_RECORDING_BYTES)
        .then(|| ProgramSource::for_external_program(source.text(), Vec::new(), Some(&recording)))
}

/// Checks that the program is deterministic by replaying each incarnation's inputs to a new process. Returns a description of the
/// first output that differs, or `None` if all match or the program is not available.
pub fn find_nondeterminism(source: &ProgramSource, incarnations: &[ProcessIncarnation]) -> Option<String> {
    let program = ExternalProgram::from_source(source)?;
    let OutputSource::Live(live) = &program.output_source else { return None };
    incarnations.iter().find_map(|ProcessIncarnation { node, history }| {
        live.replay_in_new_process(history).err().map(|difference| format!("{node}: {difference}"))
    })
}
