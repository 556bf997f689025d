//! Runs a lab once, without chaos, to compute the points of a figure.

use crate::command::chaos::ChaosLevel;
use crate::command::{TimedCommand, parse_timed_command};
use crate::lab::parameter::Parameters;
use crate::lab::{Lab, RunSetup, Simulation};
use crate::time::{RunPosition, Span, Time};
use crate::trace::{Trace, TraceRecorder};

/// One run of a lab, described by its settings and timed commands. It starts from the lab's defaults and seed 1.
///
/// ```
/// # use sim::{Lab, Span, Trace, kit::Experiment};
/// # fn example(lab: &'static dyn Lab) -> Trace {
/// Experiment::new(lab).set("load=off nodes=3").command("1s crash n1").run(Span::secs(5))
/// # }
/// ```
///
/// The settings and commands are part of the lab's source code, so an invalid one is a bug in the lab. It fails a debug
/// assertion, as does a command that has no effect. Release builds ignore it.
#[derive(Clone)]
#[must_use]
pub struct Experiment {
    lab: &'static dyn Lab,
    parameters: Parameters,
    seed: u64,
    commands: Vec<TimedCommand>,
}

impl Experiment {
    /// An experiment with the lab's default settings and no commands.
    pub fn new(lab: &'static dyn Lab) -> Self {
        Self { lab, parameters: Parameters::defaults(lab.parameters()), seed: 1, commands: Vec::new() }
    }

    /// Applies assignments that are separated by white space: `load=off nodes=3`.
    pub fn set(mut self, assignments: &str) -> Self {
        for assignment in assignments.split_whitespace() {
            let assigned = self.parameters.assign(assignment);
            debug_assert!(assigned.is_ok(), "{assignment}: {assigned:?}");
        }
        self
    }

    /// Uses another random seed.
    pub fn seed(self, seed: u64) -> Self {
        Self { seed, ..self }
    }

    /// Adds a command with its time: `1s crash n1`. Commands with the same time run in the order in which they were added.
    pub fn command(mut self, text: &str) -> Self {
        let parsed = parse_timed_command(text);
        debug_assert!(parsed.is_ok(), "{text}: {parsed:?}");
        if let Ok(timed) = parsed {
            self.commands.insert(self.commands.partition_point(|other| other.at <= timed.at), timed);
        }
        self
    }

    /// Adds several commands, as [`Experiment::command`] does.
    pub fn commands(self, texts: impl IntoIterator<Item = impl AsRef<str>>) -> Self {
        texts.into_iter().fold(self, |experiment, text| experiment.command(text.as_ref()))
    }

    /// The parameter values: the lab's defaults, with the assignments made so far.
    pub fn parameters(&self) -> &Parameters {
        &self.parameters
    }

    /// Simulates the run and returns its trace.
    pub fn run(self, duration: Span) -> Trace {
        Self::record_trace(&mut *self.lab.start(self.into_setup(duration)))
    }

    /// Simulates the run for `length`, and returns the result of calling `measure` with its trace and end time.
    pub fn measure<M>(self, length: Span, measure: fn(&Trace, Time) -> M) -> M {
        measure(&self.run(length), Time::ZERO + length)
    }

    /// Returns the setup for a run that lasts `duration`, without running it. Use this to inspect the cluster's state: pass the
    /// setup to [`Lab::start`], and the resulting cluster to [`Experiment::record_trace`].
    pub fn into_setup(self, duration: Span) -> RunSetup {
        let Self { lab, parameters, seed, commands } = self;
        for timed in &commands {
            debug_assert!(lab.check(&timed.command, &parameters).is_ok(), "the lab rejects {timed:?}");
        }
        RunSetup {
            parameters,
            seed,
            chaos: ChaosLevel::None,
            end: Time::ZERO + duration,
            commands: commands.into(),
        }
    }

    /// Simulates a newly started cluster to the end of its run, and returns the trace.
    pub fn record_trace(cluster: &mut dyn Simulation) -> Trace {
        let mut trace = Trace::default();
        cluster.advance(
            RunPosition::end_of(cluster.setup().end),
            u64::MAX,
            &mut TraceRecorder::for_trace(&mut trace),
        );
        // No actor has started at time zero, for example, so a crash at that time has no effect.
        debug_assert!(
            trace.timeline.marks.iter().all(|mark| !mark.nothing_to_do),
            "{:?}",
            trace.timeline.marks
        );
        trace
    }
}
