//! “Be the node” exercises: a real run stops before a handler, the learner says what the node does, and the handler marks it.
//!
//! A lab lists the [`Situation`]s that are worth asking about. A seed picks one, and [`NodeExercise::case`] plays seeded runs
//! until a handler is called in that situation. The answer is read from what the handler then did.

use crate::command::chaos::ChaosLevel;
use crate::command::{TimedCommand, parse_timed_command};
use crate::environment::random::{KeyedRng, RandomPurpose};
use crate::ids::{ActorId, EventId};
use crate::lab::parameter::Parameters;
use crate::lab::{Lab, RunSetup, Simulation, StopReason};
use crate::protocol::Fact;
use crate::rules::RuleFiring;
use crate::time::{RunPosition, Time};
use crate::trace::{EventKind, Trace, TraceRecorder};
use crate::whiteboard::Panel;

/// The search for a case gives up after this many events, so that a click never hangs the window.
const MAX_SEARCH_EVENTS: u64 = 100_000;

/// An exercise about one of a lab's rules.
pub struct NodeExercise {
    /// The name in an `exercise:` line, such as `raft-vote`. It never changes.
    pub id: &'static str,
    /// The heading, such as “Be the voter”.
    pub title: &'static str,
    /// The lab whose runs supply the cases.
    pub lab: &'static dyn Lab,
    /// The ID of the rule on the lab's card.
    pub rule: &'static str,
    /// The kinds of case, which are equally likely.
    pub situations: &'static [Situation],
    /// Reads what the handler did, as an index into [`Question::choices`]. `None` if it did none of those things.
    pub outcome: fn(&Call<'_>) -> Option<usize>,
    /// Describes a call to the learner.
    pub describe: fn(&Call<'_>) -> Question,
}

/// A kind of case, such as a candidate whose log is longer but older.
pub struct Situation {
    /// Draws a run in which the situation is likely to arise.
    pub script: fn(&mut KeyedRng) -> Script,
    /// Whether a call is in this situation, and small enough to draw. It is asked about every call, so it must be quick.
    pub matches: fn(&Call<'_>) -> bool,
    /// Each wrong choice, with the run in which that mistake does harm.
    pub mistakes: &'static [(usize, &'static Harm)],
}

/// A run without random faults.
#[derive(Clone, Debug)]
pub struct Script {
    /// Assignments separated by spaces, such as `nodes=3 load=off`.
    pub settings: String,
    /// Timed commands separated by semicolons, such as `1s crash n1; 2s restart n1`.
    pub commands: String,
    /// The run's seed, below 2^53.
    pub seed: u64,
    /// When the run ends.
    pub end: Time,
}

/// A recorded run that violates a guarantee if its nodes make one mistake, and does not otherwise.
#[derive(Debug)]
pub struct Harm {
    /// The assignment that makes the nodes err, such as `vote_twice=on`.
    pub mistake: &'static str,
    /// The other settings, as in [`Script::settings`].
    pub settings: &'static str,
    /// As in [`Script::commands`].
    pub commands: &'static str,
    /// The run's seed.
    pub seed: u64,
    /// When the run ends.
    pub end: Time,
    /// The ID of the guarantee or invariant that is violated, such as `progress`.
    pub violates: &'static str,
    /// What happens in this run, in two or three sentences.
    pub story: &'static str,
}

/// One call of a handler, with the cluster on either side of it.
pub struct Call<'a> {
    /// The actor whose handler runs.
    pub actor: ActorId,
    /// The call's event in `trace`.
    pub event: EventId,
    /// What the handler is called for.
    pub kind: EventKind,
    /// The cluster just before the call.
    pub before: &'a dyn Simulation,
    /// The cluster just after it.
    pub after: &'a dyn Simulation,
    /// The run up to and including the call.
    pub trace: &'a Trace,
}

/// What the learner sees of a call.
#[derive(Clone, Debug, PartialEq)]
pub struct Question {
    /// Who the learner is, what has just happened, and the question.
    pub prompt: String,
    /// The node's state and its input. Nothing here may reveal the answer.
    pub before: Vec<Panel>,
    /// The rule's outcomes, parallel in form and always in the same order.
    pub choices: Vec<String>,
    /// The same panels after the handler, with the compared values marked.
    pub after: Vec<Panel>,
    /// Why the node did what it did, with the values that it compared.
    pub explanation: String,
}

/// One generated case.
#[derive(Clone, Debug)]
pub struct Case {
    /// What the learner sees.
    pub question: Question,
    /// The index of the choice that the handler made.
    pub answer: usize,
    /// See [`Situation::mistakes`].
    pub mistakes: &'static [(usize, &'static Harm)],
    /// How many events were simulated to find the case.
    pub search_events: u64,
}

impl Case {
    /// The run in which this choice does harm, or `None` for the right choice.
    pub fn harm(&self, choice: usize) -> Option<&'static Harm> {
        self.mistakes.iter().find(|(wrong, _)| *wrong == choice).map(|(_, harm)| *harm)
    }
}

impl NodeExercise {
    /// Generates the case for `seed`, which is the same on every platform.
    ///
    /// # Errors
    /// Says what is wrong with the lab's script, or that the situation did not arise.
    pub fn case(&self, seed: u64) -> Result<Case, String> {
        let mut rng = KeyedRng::new(seed, RandomPurpose::RandomFaultInjection, 0, 0, 0);
        let index = rng.random_below(self.situations.len() as u64) as usize;
        let situation =
            self.situations.get(index).ok_or_else(|| format!("“{}” has no situations", self.id))?;

        let mut search_events = 0;
        while search_events < MAX_SEARCH_EVENTS {
            let setup = (situation.script)(&mut rng).setup(self.lab)?;
            if let Some(case) = self.search_run(situation, setup, &mut search_events) {
                return Ok(case);
            }
        }
        Err(format!(
            "“{}” has no case for seed {seed}, because situation {index} did not arise. Try another seed",
            self.id
        ))
    }

    /// Plays one run up to its first call in `situation`.
    fn search_run(&self, situation: &Situation, setup: RunSetup, search_events: &mut u64) -> Option<Case> {
        let end = RunPosition::end_of(setup.end);
        let mut cluster = self.lab.start(setup);
        let mut trace = Trace::default();
        while *search_events < MAX_SEARCH_EVENTS {
            *search_events += 1;
            let before = cluster.fork();
            if cluster.advance(end, 1, &mut TraceRecorder::for_trace(&mut trace))
                != StopReason::EventLimitReached
            {
                break;
            }

            // One step can record several events, such as a command and the restart that it causes.
            let handled = (before.events().0..cluster.events().0).map(EventId).find_map(|event| {
                let record = trace.event(event)?;
                let is_call = !matches!(
                    record.kind,
                    EventKind::Command(_) | EventKind::Lost(_) | EventKind::FaultEnded
                );
                is_call.then_some((event, record.actor?, record.kind))
            });
            let Some((event, actor, kind)) = handled else { continue };

            let call = Call { actor, event, kind, before: &*before, after: &*cluster, trace: &trace };
            if (situation.matches)(&call)
                && let Some(answer) = (self.outcome)(&call)
            {
                let question = (self.describe)(&call);
                return Some(Case {
                    question,
                    answer,
                    mistakes: situation.mistakes,
                    search_events: *search_events,
                });
            }
        }
        None
    }
}

impl Script {
    /// The inputs of this run in `lab`.
    ///
    /// # Errors
    /// Names the setting or command that the lab does not accept.
    pub fn setup(&self, lab: &dyn Lab) -> Result<RunSetup, String> {
        let mut parameters = Parameters::defaults(lab.parameters()).with_names(lab.names());
        for assignment in self.settings.split_whitespace() {
            parameters.assign(assignment).map_err(|error| format!("“{assignment}”: {error}"))?;
        }

        let mut commands = Vec::new();
        for text in self.commands.split(';').map(str::trim).filter(|text| !text.is_empty()) {
            let mut timed = parse_timed_command(text).map_err(|error| format!("“{text}”: {error}"))?;
            lab.names().update_names(&mut timed.command);
            lab.check(&timed.command, &parameters).map_err(|error| format!("“{text}”: {error}"))?;
            commands.push(timed);
        }
        TimedCommand::sort(&mut commands);

        Ok(RunSetup {
            parameters,
            seed: self.seed,
            chaos: ChaosLevel::None,
            end: self.end,
            commands: commands.into(),
        })
    }
}

impl Harm {
    /// The run, with or without the mistake.
    pub fn script(&self, makes_mistake: bool) -> Script {
        let mistake = if makes_mistake { self.mistake } else { "" };
        let settings = format!("{} {mistake}", self.settings);
        Script { settings, commands: self.commands.to_owned(), seed: self.seed, end: self.end }
    }
}

impl<'a> Call<'a> {
    /// The actor's state before the call, or `None` if it was down. `A` is the lab's `Protocol::Actor`.
    pub fn state_before<A: 'static>(&self) -> Option<&'a A> {
        self.before.actor_state(self.actor)?.downcast_ref()
    }

    /// The actor's state after the call.
    pub fn state_after<A: 'static>(&self) -> Option<&'a A> {
        self.after.actor_state(self.actor)?.downcast_ref()
    }

    /// The actor's durable state before the call. `D` is the lab's `Protocol::Durable`.
    pub fn disk_before<D: 'static>(&self) -> Option<&'a D> {
        self.before.durable_state(self.actor)?.downcast_ref()
    }

    /// The sender and the contents of the message being handled, if there is one. `M` is the lab's `Protocol::Message`.
    pub fn message<M: 'static>(&self) -> Option<(ActorId, &'a M)> {
        let EventKind::Deliver(id) = self.kind else { return None };
        let message = self.before.message_in_flight(id)?.downcast_ref()?;
        Some((self.trace.timeline.arrow(id)?.from, message))
    }

    /// The messages that the call put in flight, with their receivers. Those that wait for an fsync have not left yet.
    pub fn sent<M: 'static>(&self) -> Vec<(ActorId, &'a M)> {
        let sent =
            |id| Some((self.trace.timeline.arrow(id)?.to, self.after.message_in_flight(id)?.downcast_ref()?));
        (self.before.messages().0..self.after.messages().0).map(crate::MessageId).filter_map(sent).collect()
    }

    /// The facts that the handler reported. `F` is the lab's `Protocol::Fact`.
    pub fn facts<F: Fact>(&self) -> impl Iterator<Item = &'a F> + use<'a, F> {
        self.trace.facts.iter_for_event(self.event).filter_map(|record| record.downcast())
    }

    /// The rules that the handler applied. This replays the call, so test cheaper things first.
    pub fn rules(&self) -> Vec<RuleFiring> {
        self.before.fork().advance_collecting_rules(RunPosition::end_of(self.before.setup().end), 1)
    }
}
