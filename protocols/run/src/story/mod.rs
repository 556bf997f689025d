//! Explains a failing run like a postmortem: what a client lost, what had to go wrong, which rule did the damage, and what
//! prevents it. The window, the command line, JSON and Markdown only render the [`Story`].
//!
//! Every causal claim is tested by a rerun. The investigation is written as `async` code that pauses whenever it has used up
//! its slice of events, so [`StoryBuilder::advance`] can run it between frames without a thread.
//!
//! | module | question |
//! |-|-|
//! | `harm`, `anomaly` | Which failure does the story lead with, and what is it called? |
//! | `reruns` | Does a changed run still fail that way? |
//! | `conditions` | Which faults, requests and settings are necessary? |
//! | `fix` | Which setting prevents it? |
//! | `evidence`, `replay` | Which rules fired, and what did the messages carry? |
//! | `topic` | Which events are about the same thing as the harm? |
//! | `mechanism` | Which rule did the damage, and when? |
//! | `faults`, `arrivals` | What did each fault do? |
//! | `links`, `program` | Which facts of a lab, or changes in a program's state, connect the faults with the harm? |
//! | `steps`, `conclusion`, `markdown` | How is it told? |
//! | `scene`, `staging` | How is it drawn? |
//! | `hints` | Which line of a learner's program is likely to be wrong? |
//! | `outcome` | What did a fault do, whether or not it caused a failure? |
//! | `allowed` | Which anomalies do the settings allow? |
//!
//! A lab's sentences are only ever output. Events are chosen by their [subjects](sim::trace::subject), their causal order and the reruns.

pub mod allowed;
pub mod anomaly;
mod arrivals;
mod conclusion;
mod conditions;
mod evidence;
mod failure;
mod faults;
mod file_line;
mod fix;
mod harm;
pub mod hints;
mod investigation;
mod links;
mod markdown;
mod mechanism;
pub mod outcome;
mod program;
mod replay;
mod reruns;
mod scene;
mod staging;
mod steps;
mod topic;

pub use file_line::FileLine;
pub(crate) use harm::Violated;
pub use harm::{Harm, HarmKind};
pub(crate) use reruns::{Meter, Task};

use crate::debug::Position;
use crate::pictures::scene::Scene;
use crate::run::Run;
use serde::Serialize;
use sim::command::chaos::ChaosLevel;
use sim::ids::{ActorId, EventId};
use sim::rules::RuleCard;
use sim::time::{RunPosition, Time};

/// The number of events that all reruns for one story may simulate.
pub const DEFAULT_BUDGET: u64 = 4_000_000;

/// The explanation of one failure.
#[derive(Clone, Debug, Default, PartialEq, Serialize)]
pub struct Story {
    /// One sentence on the harm.
    pub headline: String,
    /// The name of the anomaly, such as "Lost write".
    pub anomaly: String,
    /// The ID of the violated guarantee or invariant. An outage has none.
    pub guarantee: Option<&'static str>,
    /// When the harm was detected.
    #[serde(rename = "at_ns")]
    pub at: Time,
    /// Whether the lab promised that this would not happen.
    pub promised: bool,
    /// See [`Harm::qualifier`].
    #[serde(skip)]
    pub qualifier: &'static str,
    /// A sentence on the settings that matter, with their names in the real system.
    pub settings: Option<String>,
    /// The run that the steps describe, if the original has unnecessary faults that change its course.
    pub smaller_run: Option<SmallerRun>,
    /// What led to the harm, in order.
    pub steps: Vec<Step>,
    /// The bug, setting or fault that is responsible.
    pub cause: String,
    /// The rule that did the damage.
    pub mechanism: Option<Mechanism>,
    /// What the failure needs, if the reruns could settle it.
    pub conditions: Option<Conditions>,
    /// A change that prevented the failure in a rerun.
    pub fix: Option<Fix>,
    /// What the reruns could not settle.
    pub unknown: Vec<String>,
    /// The messages that the steps depend on.
    #[serde(skip)]
    messages: Vec<Message>,
    #[serde(skip)]
    scene: Option<Scene>,
    /// If there is a scene, the conclusions as they read beside it.
    #[serde(skip)]
    lettered_conclusions: Vec<String>,
}

/// One step of a [`Story`].
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Step {
    /// When the step begins.
    #[serde(rename = "at_ns")]
    pub at: Time,
    /// The position just after its last event.
    #[serde(skip)]
    pub moment: RunPosition,
    /// Its last event.
    #[serde(skip)]
    pub event: EventId,
    /// One sentence.
    pub text: String,
    /// The actors that it is about.
    #[serde(serialize_with = "serialize_actors")]
    pub actors: Vec<ActorId>,
    /// The clients' values that it mentions.
    pub values: Vec<String>,
    /// The faults that it injects, as commands, each with its position in the run.
    #[serde(skip)]
    pub faults: Vec<sim::TimedCommand>,
    /// The lines of a learner's program that made its changes, each with its number in the program's whole text.
    #[serde(skip)]
    pub code: Vec<(u32, String)>,
    /// The same lines, each with its number in its file.
    #[serde(flatten, serialize_with = "serialize_listing")]
    listing: Vec<(FileLine, String)>,
    /// For a Python program, the line that the step is mainly about, as an index into its event's steps.
    #[serde(skip)]
    line_step: Option<u32>,
}

impl Step {
    /// Where the debugger shows this step, in the run that the steps describe.
    pub fn position(&self) -> Position {
        Position { event: self.event, step: self.line_step }
    }

    /// The lines of [`Self::code`], each with a [label](FileLine::label) for the margin.
    pub fn labelled_code(&self) -> impl Iterator<Item = (String, &str)> {
        self.listing.iter().map(|(at, text)| (at.label(), text.as_str()))
    }
}

/// Writes the key `code`, a list of `[line, text]`, and for a program of several files `code_files`, with each line's file.
fn serialize_listing<S: serde::Serializer>(
    listing: &[(FileLine, String)],
    serializer: S,
) -> Result<S::Ok, S::Error> {
    #[derive(Serialize)]
    struct Listing<'a> {
        #[serde(skip_serializing_if = "Vec::is_empty")]
        code: Vec<(u32, &'a str)>,
        #[serde(skip_serializing_if = "Vec::is_empty")]
        code_files: Vec<&'a str>,
    }
    let code = listing.iter().map(|(at, text)| (at.line, text.as_str())).collect();
    let code_files = listing.iter().filter_map(|(at, _)| at.file.as_deref()).collect();
    Listing { code, code_files }.serialize(serializer)
}

/// A minimal set of faults, requests and settings that reproduces a failure.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Conditions {
    /// Lists them for the reader.
    pub sentence: String,
    /// The necessary commands, in the syntax of a run file.
    pub commands: Vec<String>,
    /// The necessary settings, as `ID=VALUE`.
    pub settings: Vec<String>,
    /// A run file with only these conditions.
    pub run: String,
    /// How far each rerun was simulated. Nothing is claimed about later times.
    #[serde(rename = "until_ns")]
    pub until: Time,
}

/// The application of a rule that did the damage.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Mechanism {
    /// The ID of the pothole that changes the rule, if one is responsible.
    pub pothole: Option<&'static str>,
    /// The rule's ID on the lab's card.
    pub rule: String,
    /// The rule's title.
    pub title: String,
    /// The number of the step in which it fired, from 1.
    pub step: Option<usize>,
    /// The rule's pseudocode as a diff: `-` marks a correct line, and `+` what the pothole does instead.
    pub pseudocode: Vec<String>,
}

/// A setting that prevents a failure.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Fix {
    /// The setting, as `ID=VALUE`.
    pub set: String,
    /// A setting that the pothole implied, and that must be made explicit when the pothole is turned off.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub keep: Option<String>,
    /// Says what happens with it.
    pub sentence: String,
    /// When the runs with and without it first differ.
    #[serde(rename = "diverges_at_ns")]
    pub diverges_at: Time,
}

/// A rerun with only the necessary faults.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct SmallerRun {
    /// Introduces it and its harm.
    pub sentence: String,
    /// Its run file.
    pub run: String,
}

/// A message in the story's sequence diagram.
#[derive(Clone, Debug, PartialEq)]
struct Message {
    /// The event in which it arrived or was lost.
    event: EventId,
    from: ActorId,
    to: ActorId,
    label: String,
    is_request: bool,
    is_lost: bool,
}

fn serialize_actors<S: serde::Serializer>(actors: &[ActorId], serializer: S) -> Result<S::Ok, S::Error> {
    serializer.collect_seq(actors.iter().map(ToString::to_string))
}

impl Story {
    /// Investigates the failure of `run` to completion. `harm` is what [`Harm`] found at the run's end.
    pub fn tell(run: &Run, harm: Harm) -> Self {
        let card = RuleCard::parse(run.lab().card()).unwrap_or_default();
        let mut builder = StoryBuilder::new(run, harm, card);
        while !builder.advance(u64::MAX) {}
        builder.story
    }

    /// A story that has only its first sentence.
    fn opening(harm: &Harm) -> Self {
        Self {
            headline: harm.sentence.clone(),
            anomaly: harm.name.clone(),
            guarantee: harm.guarantee(),
            at: harm.at,
            promised: harm.promised.not_offered_reason().is_none(),
            qualifier: harm.qualifier(),
            ..Self::default()
        }
    }

    /// The paragraphs that come before the steps: the settings that matter, and which run the steps describe.
    pub fn introduction(&self) -> impl Iterator<Item = &str> {
        self.settings.iter().chain(self.smaller_run.as_ref().map(|it| &it.sentence)).map(String::as_str)
    }

    /// The paragraphs that follow the steps: the cause, the necessary conditions, the fix and what is still unknown.
    pub fn conclusions(&self) -> impl Iterator<Item = &str> {
        let conditions = self.conditions.as_ref().map(|conditions| &conditions.sentence);
        let fix = self.fix.as_ref().map(|fix| &fix.sentence);
        let all = [Some(&self.cause), conditions, fix].into_iter().flatten().chain(&self.unknown);
        all.map(String::as_str).filter(|text| !text.is_empty())
    }

    /// The steps as marks on a message diagram of the run that failed. There is none if the story is not about messages, or if
    /// its steps describe a smaller rerun. A mark has the index of its step.
    pub fn scene(&self) -> Option<&Scene> {
        self.scene.as_ref()
    }

    /// Like [`Self::conclusions`], but if there is a scene they refer to the steps by the letters of its marks.
    pub fn conclusions_beside_scene(&self) -> Vec<&str> {
        match self.scene {
            Some(_) => self.lettered_conclusions.iter().map(String::as_str).collect(),
            None => self.conclusions().collect(),
        }
    }
}

/// Builds a [`Story`] incrementally. The headline is there from the start.
pub struct StoryBuilder {
    run: Run,
    harm: Harm,
    story: Story,
    task: Task<Story>,
}

impl StoryBuilder {
    /// Prepares to investigate `harm`, which happened in `run`. `card` is the lab's rule card.
    pub fn new(run: &Run, harm: Harm, card: RuleCard) -> Self {
        // An anomaly that the settings allow is routine in some labs, and must not hold up their verdicts.
        let budget = match (harm.is_failure(), harm.witnesses.is_empty() && run.chaos != ChaosLevel::None) {
            (true, _) => DEFAULT_BUDGET,
            (false, false) => DEFAULT_BUDGET / 8,
            // Among random faults, one that is too tangled for a short proof rarely repays more reruns.
            (false, true) => DEFAULT_BUDGET / 40,
        };
        Self::with_budget(run, harm, card, budget)
    }

    /// Like [`StoryBuilder::new`], with another limit on the events that the reruns may simulate.
    pub fn with_budget(run: &Run, harm: Harm, card: RuleCard, budget: u64) -> Self {
        Self::with_rewording(run, harm, card, budget, None)
    }

    /// Like [`StoryBuilder::with_budget`], but passes each of the lab's sentences through `rewording` first. Tests use it to show that
    /// wording decides nothing.
    pub fn with_rewording(
        run: &Run,
        harm: Harm,
        card: RuleCard,
        budget: u64,
        rewording: Option<fn(String) -> String>,
    ) -> Self {
        let task = Task::with_rewording(run, budget, rewording, |meter| {
            investigation::investigate(run.clone(), harm.clone(), card, meter)
        });
        Self { run: run.clone(), story: Story::opening(&harm), harm, task }
    }

    /// Simulates about `events` events of reruns. Returns true once the story is complete.
    pub fn advance(&mut self, events: u64) -> bool {
        if let Some(story) = self.task.advance(events) {
            self.story = story;
        }
        self.is_done()
    }

    /// Whether the story is complete.
    pub fn is_done(&self) -> bool {
        self.task.is_done()
    }

    /// The share of the reruns' budget that has been used, from 0 to 1. Most stories are complete before it runs out.
    pub fn share_done(&self) -> f32 {
        self.task.share_used()
    }

    /// The story so far.
    pub fn story(&self) -> &Story {
        &self.story
    }

    /// The run that failed.
    pub fn run(&self) -> &Run {
        &self.run
    }

    /// The failure that is being explained.
    pub fn harm(&self) -> &Harm {
        &self.harm
    }

    /// The number of events that the reruns have simulated.
    pub fn events_used(&self) -> u64 {
        self.task.events_used()
    }
}
