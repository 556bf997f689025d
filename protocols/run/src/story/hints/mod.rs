//! Helps a learner to find the faulty line of their own program, in three stages: a question, the function, and at most three lines.
//!
//! It is mutation-based fault localisation (Papadakis and Le Traon, "Metallaxis-FL", 2015). The program is edited in many small ways
//! (`edits`), and each edit is tried on several failing and passing runs (`suite`, `trials`). A line is suspect if some edit of it prevents the
//! failures and disturbs little else (`ranking`). The edits are never shown, and no correct program is consulted.

mod edits;
mod ranking;
mod suite;
mod trials;

use super::evidence::Evidence;
use super::harm::Harm;
use super::investigation::reproduce;
use super::program::source::Source;
use super::replay::Replay;
use super::reruns::{Meter, Reruns, Task};
use super::steps::{Narrator, polish};
use crate::run::Run;
use serde::Serialize;
use sim::ids::EventId;
use sim::time::{Span, Time};
use std::sync::Arc;

/// The number of events that the reruns for one set of hints may simulate.
const BUDGET: u64 = 3_000_000;
const MAX_LINES: usize = 3;
/// The first difference that an edit makes is looked for in this many events before the harm.
const MAX_EVENTS_COMPARED: u64 = 6_000;

/// How much help a learner has asked for. Each stage includes the earlier ones.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum HintStage {
    /// A question about the first thing that goes wrong.
    Question,
    /// The function in which it goes wrong.
    Function,
    /// The lines that are most likely to be wrong.
    Lines,
}

impl HintStage {
    /// All stages, in order.
    pub const ALL: [Self; 3] = [Self::Question, Self::Function, Self::Lines];

    /// The word for this stage in commands and files.
    pub fn id(self) -> &'static str {
        match self {
            Self::Question => "question",
            Self::Function => "function",
            Self::Lines => "lines",
        }
    }

    /// The stage after this one.
    pub fn next(self) -> Option<Self> {
        Self::ALL.into_iter().find(|other| *other > self)
    }

    /// The stage with this [`id`](Self::id).
    pub fn from_id(id: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|stage| stage.id() == id)
    }
}

/// The hints for one failure of a program.
#[derive(Clone, Debug, Default, PartialEq, Serialize)]
pub struct Hints {
    /// The first stage.
    pub question: String,
    /// The second stage. It is `None` if nothing stands out.
    pub function: Option<SuspectFunction>,
    /// The third stage, most suspect first. It is empty if nothing stands out.
    pub lines: Vec<SuspectLine>,
}

/// The function that contains the most suspect line.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct SuspectFunction {
    /// Its name.
    pub name: String,
    /// The number of its first line.
    pub line: u32,
}

/// A line that may be wrong.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct SuspectLine {
    /// Its number, from 1.
    pub line: u32,
    /// Its text, without indentation.
    pub text: String,
    /// Why it is suspect.
    pub evidence: String,
}

impl Hints {
    /// Whether hints can be given for `run`, which requires the source of a learner's own program.
    pub fn apply_to(run: &Run) -> bool {
        run.parameters.code().is_some_and(|code| !code.is_external())
    }

    /// Finds the hints for `harm`, which happened in `run`.
    pub fn find(run: &Run, harm: &Harm) -> Self {
        let mut builder = HintBuilder::new(run, harm);
        while !builder.advance(u64::MAX) {}
        builder.hints.unwrap_or_default()
    }

    /// These hints without the stages after `stage`.
    pub fn up_to(mut self, stage: HintStage) -> Self {
        self.function.take_if(|_| stage < HintStage::Function);
        self.lines.retain(|_| stage == HintStage::Lines);
        self
    }

    /// The second stage as a sentence.
    pub fn describe_function(&self) -> String {
        match &self.function {
            Some(SuspectFunction { name, line }) => format!("Look at {name}(), which starts at line {line}."),
            None => "No part of the program stands out. A whole step may be missing, or the fix may take more than one line.".to_owned(),
        }
    }
}

/// Finds [`Hints`] incrementally.
pub struct HintBuilder {
    task: Task<Hints>,
    hints: Option<Hints>,
}

impl HintBuilder {
    /// Prepares to look for the cause of `harm`, which happened in `run`.
    pub fn new(run: &Run, harm: &Harm) -> Self {
        Self {
            task: Task::new(run, BUDGET, |meter| {
                crate::on_demand::complete(find_hints(run.clone(), harm.clone(), meter))
            }),
            hints: None,
        }
    }

    /// Simulates about `events` events of reruns. Returns true once the hints are ready.
    pub fn advance(&mut self, events: u64) -> bool {
        self.hints = self.hints.take().or_else(|| self.task.advance(events));
        self.hints.is_some()
    }

    /// The hints, once they are ready.
    pub fn hints(&self) -> Option<&Hints> {
        self.hints.as_ref()
    }

    /// The share of the budget that has been used. The hints are often ready before it is all used.
    pub fn share_done(&self) -> f32 {
        (self.task.events_used() as f32 / BUDGET as f32).min(1.0)
    }
}

async fn find_hints(run: Run, harm: Harm, meter: Arc<Meter>) -> Hints {
    let question =
        format!("{} Which step of the story is the first that a correct node would not take?", harm.sentence);
    let mut hints = Hints { question, ..Hints::default() };
    let mut reruns = Reruns::new(meter.clone(), &harm, run.end.min(harm.at + Span::secs(1)));
    let Some(failure) = reproduce(&mut reruns, &run, &harm).await else { return hints };
    let evidence = Evidence::gather(&reruns, &failure).await;
    let narrator = Narrator::new(&failure, &evidence, &failure.run, None);
    let (source, mut own) = (Source::of(&run), failure.run.clone());
    own.end = reruns.until;
    let suite = suite::Suite::gather(&meter, own).await;
    if suite.own_count == 0 {
        return hints;
    }
    let suspects =
        ranking::rank(&meter, &suite, &source, &super::program::involved_lines(&meter, &narrator).await)
            .await;
    let Some(first) = suspects.first() else { return hints };
    hints.function =
        source.function_of(first.line).map(|(line, name)| SuspectFunction { name: name.to_owned(), line });
    let diverges = match &first.edited_program {
        Some(program) => first_difference(&meter, &narrator, program).await,
        None => None,
    };
    let runs_line =
        evidence.firings.iter().rfind(|it| it.executed_program_line_numbers.contains(&first.line));
    if let Some(event) = diverges.or(runs_line.map(|it| it.event))
        && let Some(call) = super::program::describe_call(&meter, &narrator, event).await
    {
        let clause = format!("at {}, {call}", failure.time_of(event));
        hints.question = format!(
            "{} Is that what a correct node would do?",
            polish(&run.lab().cast(&run.parameters), &clause)
        );
    }
    let line = |it: ranking::Suspect| SuspectLine {
        line: it.line,
        text: source.line(it.line).to_owned(),
        evidence: it.evidence,
    };
    hints.lines = suspects.into_iter().take(MAX_LINES).map(line).collect();
    hints
}

/// The first event of the failing run in which a node of the edited `program` acts differently.
async fn first_difference(
    meter: &Meter,
    narrator: &Narrator<'_>,
    program: &sim::ProgramSource,
) -> Option<EventId> {
    let (failure, mut edited) = (narrator.failure, narrator.failure.run.clone());
    edited.parameters.set_code(Some(program.clone()));
    let (mut ours, mut theirs) = (Replay::new(&failure.run, meter), Replay::new(&edited, meter));
    for event in
        (failure.harm.event.0.saturating_sub(MAX_EVENTS_COMPARED)..=failure.harm.event.0).map(EventId)
    {
        let Some(node) = failure.trace.event(event).and_then(|it| it.actor).filter(|it| it.is_node()) else {
            continue;
        };
        ours.skip_to(EventId(event.0 + 1)).await;
        theirs.skip_to(EventId(event.0 + 1)).await;
        meter.charge_for_reading(4).await;
        if ours.simulation.effect_digest(node) != theirs.simulation.effect_digest(node) {
            // How a node first starts says little about the harm.
            return Some(event).filter(|it| failure.time_of(*it) > Time::ZERO);
        }
    }
    None
}
