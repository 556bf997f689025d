//! Helps a learner to find the faulty line of their own program, in three stages: a question, the function, and at most three lines.
//!
//! The question names a value to follow (`question`). The later stages use mutation-based fault localisation (Papadakis and Le Traon,
//! "Metallaxis-FL", 2015). The program is edited in many small ways (`edits`), and each edit is tried on several failing and passing runs
//! (`suite`). A line is named only if an edit of it repairs the program (`repairs`). The edits are never shown, and no correct program is
//! consulted.
//!
//! A program of several files gets only the question. It has so many edits that one of them is likely to mask the bug, often in another file.

mod edits;
mod question;
mod repairs;
mod suite;
mod syntax;

use super::FileLine;
use super::harm::Harm;
use super::reruns::{Meter, Task};
use crate::on_demand::complete;
use crate::run::Run;
use crate::search::failure_search::expand_random_faults_to_commands;
use serde::Serialize;
use sim::lab::code::{Language, files};
use std::sync::Arc;
use syntax::{Statement, statements};

/// The number of events that the reruns for one set of hints may simulate.
const BUDGET: u64 = 2_000_000;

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
    /// The second stage. It is `None` without strong evidence.
    pub function: Option<SuspectFunction>,
    /// The third stage, most suspect first. It is empty without strong evidence.
    pub lines: Vec<SuspectLine>,
}

/// The function that contains the most suspect line.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct SuspectFunction {
    /// Its name.
    pub name: String,
    /// The number of its first line in the program's whole text.
    #[serde(skip)]
    pub line: u32,
    /// That line's file, and its number there.
    #[serde(flatten)]
    pub location: FileLine,
}

/// A line that may be wrong.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct SuspectLine {
    /// Its number in the program's whole text, from 1.
    #[serde(skip)]
    pub line: u32,
    /// Its file, and its number there.
    #[serde(flatten)]
    pub location: FileLine,
    /// Its text, without indentation.
    pub text: String,
    /// Why it is suspect.
    pub evidence: String,
}

impl Hints {
    /// Whether hints can be given for `run`, which requires the source of a learner's own program.
    pub fn apply_to(run: &Run) -> bool {
        run.has_own_node_program() && !run.has_external_program()
    }

    /// The last stage that can say anything about the program of `run`.
    pub fn last_stage(run: &Run) -> HintStage {
        match run.parameters.code() {
            Some(code) if files::spans(code.text()).len() > 1 => HintStage::Question,
            _ => HintStage::Lines,
        }
    }

    /// Finds the hints for `harm`, which happened in `run`.
    pub fn find(run: &Run, harm: &Harm) -> Self {
        let mut builder = HintBuilder::new(run, harm);
        while !builder.advance(u64::MAX) {}
        builder.hints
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
            Some(SuspectFunction { name, location, .. }) => {
                format!("Look at {name}(), which starts at {}.", location.as_location())
            }
            None => "No part of the program can be blamed with confidence. Follow the value in the debugger instead.".to_owned(),
        }
    }
}

/// Finds [`Hints`] incrementally.
pub struct HintBuilder {
    question: Task<String>,
    suspects: Task<(Option<SuspectFunction>, Vec<SuspectLine>)>,
    hints: Hints,
}

impl HintBuilder {
    /// Prepares to look for the cause of `harm`, which happened in `run`.
    pub fn new(run: &Run, harm: &Harm) -> Self {
        Self {
            question: Task::new(run, BUDGET, |meter| {
                complete(question::ask(run.clone(), harm.clone(), meter))
            }),
            suspects: Task::new(run, BUDGET, |meter| complete(find_suspects(run.clone(), harm.at, meter))),
            hints: Hints::default(),
        }
    }

    /// Simulates about `events` events of reruns. Returns true once all stages are ready.
    pub fn advance(&mut self, events: u64) -> bool {
        self.advance_to(HintStage::Lines, events)
    }

    /// Like [`Self::advance`], but does no work for the stages after `stage`.
    pub fn advance_to(&mut self, stage: HintStage, events: u64) -> bool {
        if let Some(question) = self.question.advance(events) {
            self.hints.question = question;
        } else if self.question.is_done()
            && stage > HintStage::Question
            && let Some(suspects) = self.suspects.advance(events)
        {
            (self.hints.function, self.hints.lines) = suspects;
        }
        self.hints_up_to(stage).is_some()
    }

    /// The hints, once all stages are ready.
    pub fn hints(&self) -> Option<&Hints> {
        self.hints_up_to(HintStage::Lines)
    }

    /// The hints, once `stage` is ready. Later stages may still be empty.
    pub fn hints_up_to(&self, stage: HintStage) -> Option<&Hints> {
        let task_is_done =
            if stage == HintStage::Question { self.question.is_done() } else { self.suspects.is_done() };
        task_is_done.then_some(&self.hints)
    }

    /// The share of the budget that has been used. The hints are often ready before it is all used.
    pub fn share_done(&self) -> f32 {
        self.suspects.share_used()
    }
}

async fn find_suspects(
    run: Run,
    failed_at: sim::Time,
    meter: Arc<Meter>,
) -> (Option<SuspectFunction>, Vec<SuspectLine>) {
    if Hints::last_stage(&run) == HintStage::Question {
        return (None, Vec::new());
    }

    // Random faults depend on the run's length, so they must become commands before it is cut short.
    let mut own = expand_random_faults_to_commands(&run).unwrap_or(run);
    own.end = own.end.min(failed_at + suite::MARGIN);
    let Some(suite) = suite::Suite::gather(&meter, own).await else { return (None, Vec::new()) };

    let (program, language) = (suite.program(), Language::of(suite.program()));
    let statements = statements(program, language);
    let repairs = repairs::find(&meter, &suite, &statements, language).await;
    let runs = sim::kit::pluralize(suite.failing.len() as u64, "failing run");
    let lines = repairs.iter().map(|edit| SuspectLine {
        line: edit.line,
        location: FileLine::of(program, edit.line),
        text: program.lines().nth(edit.line as usize - 1).unwrap_or_default().trim().to_owned(),
        evidence: format!(
            "A small change or addition here fixes {runs}, and a new search then finds no failure."
        ),
    });
    let function = repairs.first().and_then(|edit| function_around(&statements, edit.statement));
    let function = function.map(|(name, line)| SuspectFunction {
        name: name.to_owned(),
        line,
        location: FileLine::of(program, line),
    });
    (function, lines.collect())
}

/// The name and the first line of the innermost function that contains the statement at `index`.
fn function_around<'a>(statements: &[Statement<'a>], index: usize) -> Option<(&'a str, u32)> {
    let mut indent = statements[index].indent.len();
    let mut headers = statements[..index].iter().rev().filter(|it| {
        let is_outer = it.indent.len() < indent;
        indent = indent.min(it.indent.len());
        is_outer
    });
    headers.find_map(|header| {
        let name = header.word(header.find("def|fn").next()?.whole.end);
        Some((name, header.line()))
    })
}
