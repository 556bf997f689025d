//! Exercises that are generated from a seed and marked by a checker.
//!
//! An answer is one line of text, so the window, a hand-in and the grader all share one marker. Assignments are graded by
//! generating the student's exercise again, so a released seed must always give the same exercise.

pub mod answer;
pub mod election;
pub mod events;
pub mod history;
pub mod node;
pub mod quorums;
pub mod schedule;

use std::fmt;
use std::str::FromStr;

use rand_xoshiro::rand_core::{Rng, SeedableRng};
use rand_xoshiro::{SplitMix64, Xoshiro256PlusPlus};
use sim::environment::random::{finalize_hash, mix_u64};

use crate::unknown_word_message;
use election::Election;
use events::{Clock, Cut, Execution};
use history::History;
use quorums::Quorums;
use schedule::Schedule;

/// What an exercise asks for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Kind {
    Lamport,
    Vector,
    Cut,
    Linearizable,
    Election,
    Schedule,
    Majority,
    Quorum,
    Byzantine,
}

impl Kind {
    pub const ALL: [Kind; 9] = [
        Kind::Lamport,
        Kind::Vector,
        Kind::Cut,
        Kind::Linearizable,
        Kind::Election,
        Kind::Schedule,
        Kind::Majority,
        Kind::Quorum,
        Kind::Byzantine,
    ];

    /// The kind that an `exercise:` line's value begins with.
    pub(crate) fn named(text: &str) -> Option<Self> {
        let id = text.split_whitespace().next()?;
        Kind::ALL.into_iter().find(|kind| kind.id().eq_ignore_ascii_case(id))
    }

    /// The kind's name in an `exercise:` line.
    pub fn id(self) -> &'static str {
        match self {
            Kind::Lamport => "lamport",
            Kind::Vector => "vector",
            Kind::Cut => "cut",
            Kind::Linearizable => "linearizable",
            Kind::Election => "election",
            Kind::Schedule => "schedule",
            Kind::Majority => "majority",
            Kind::Quorum => "quorum",
            Kind::Byzantine => "byzantine",
        }
    }
}

/// The value of an `exercise:` line, such as `lamport seed=7`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Spec {
    pub kind: Kind,
    pub seed: u64,
}

impl FromStr for Spec {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let mut words = text.split_whitespace();
        let id = words.next().unwrap_or_default();
        let kind =
            Kind::named(id).ok_or_else(|| unknown_word_message("exercise", id, &Kind::ALL.map(Kind::id)))?;
        let seed = match (words.next().map(|word| word.strip_prefix("seed=")), words.next()) {
            (None, _) => 1,
            (Some(Some(seed)), None) => {
                run::format::text_format::parse_seed(seed).map_err(|e| e.to_string())?
            }
            _ => return Err(format!("only a seed may follow the kind of exercise, as in “{id} seed=7”")),
        };
        Ok(Spec { kind, seed })
    }
}

impl fmt::Display for Spec {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} seed={}", self.kind.id(), self.seed)
    }
}

/// Why an answer was not accepted.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Mistake {
    /// A counterexample to the answer, or what is wrong with its form.
    pub reason: String,
    /// Whether the answer is malformed or incomplete, rather than wrong.
    pub is_unreadable: bool,
    /// Whether it has a word that the marker does not know, so that a person might find it correct.
    pub has_unknown_word: bool,
    /// The indexes of the events, operations or nodes that the counterexample is about.
    pub items: Vec<usize>,
}

impl Mistake {
    fn new(reason: impl Into<String>, items: impl IntoIterator<Item = usize>) -> Self {
        Mistake {
            reason: reason.into(),
            is_unreadable: false,
            has_unknown_word: false,
            items: items.into_iter().collect(),
        }
    }

    fn unreadable(reason: impl Into<String>) -> Self {
        Mistake { is_unreadable: true, ..Mistake::new(reason, []) }
    }

    fn unknown_word(reason: impl Into<String>) -> Self {
        Mistake { has_unknown_word: true, ..Mistake::unreadable(reason) }
    }
}

/// One generated exercise.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Exercise {
    Timestamps(Execution, Clock),
    Cut(Cut),
    History(History),
    Election(Election),
    Schedule(Schedule),
    Quorums(Quorums),
}

impl Exercise {
    /// Generates an exercise, which is the same on every platform.
    pub fn generate(kind: Kind, seed: u64) -> Self {
        Self::draw(kind, &mut Dice::new(finalize_hash(mix_u64(finalize_hash(seed), kind as u64))))
    }

    /// Generates an exercise of an assignment that has a teacher's key. It uses another generator than [`Self::generate`], so
    /// that no `seed=` in a lesson, which would show the answer, stands for this `seed`.
    pub(crate) fn generate_keyed(kind: Kind, seed: [u8; 32]) -> Self {
        Self::draw(kind, &mut Dice::Keyed(Xoshiro256PlusPlus::from_seed(seed)))
    }

    fn draw(kind: Kind, dice: &mut Dice) -> Self {
        match kind {
            Kind::Lamport => Self::Timestamps(Execution::for_lamport(dice), Clock::Lamport),
            Kind::Vector => Self::Timestamps(Execution::for_vectors(dice), Clock::Vector),
            Kind::Cut => Self::Cut(Cut::generate(dice)),
            Kind::Linearizable => Self::History(History::generate(dice)),
            Kind::Election => Self::Election(Election::generate(dice)),
            Kind::Schedule => Self::Schedule(Schedule::generate(dice)),
            Kind::Majority => Self::Quorums(Quorums::Majority { nodes: 3 + dice.below(12) }),
            Kind::Byzantine => Self::Quorums(Quorums::Byzantine { nodes: 4 + dice.below(11) }),
            Kind::Quorum => {
                let nodes = 4 + dice.below(9);
                Self::Quorums(Quorums::ReadWrite { nodes, write: 2 + dice.below(nodes - 1) })
            }
        }
    }

    /// What the learner has to do.
    pub fn task(&self) -> String {
        match self {
            Self::Timestamps(_, clock) => clock.task().to_owned(),
            Self::Cut(cut) => cut.task(),
            Self::History(_) => History::TASK.to_owned(),
            Self::Election(_) => Election::TASK.to_owned(),
            Self::Schedule(_) => Schedule::TASK.to_owned(),
            Self::Quorums(quorums) => quorums.task(),
        }
    }

    /// The diagram in words, with one line for each event, operation or node.
    pub fn facts(&self) -> Vec<String> {
        match self {
            Self::Timestamps(execution, _) | Self::Cut(Cut { execution, .. }) => execution.facts(),
            Self::History(history) => history.facts(),
            Self::Election(election) => election.facts(),
            Self::Schedule(schedule) => schedule.facts(),
            Self::Quorums(_) => Vec::new(),
        }
    }

    /// How to type an answer.
    pub fn answer_format(&self) -> &'static str {
        match self {
            Self::Timestamps(_, Clock::Lamport) => "a=1 b=2 …",
            Self::Timestamps(_, Clock::Vector) => "a=1,0,0 b=1,1,0 …",
            Self::Cut(_) => "each node's last event in the cut: a b …",
            Self::History(_) => "order A B … or refute A B …",
            Self::Election(_) => "n1 n2 …",
            Self::Schedule(_) => "T1 T2 …",
            Self::Quorums(Quorums::ReadWrite { .. }) => "r=… f=…",
            Self::Quorums(_) => "q=… f=…",
        }
    }

    /// The whole exercise as lines of plain text.
    pub fn question(&self) -> String {
        [vec![self.task()], self.facts(), vec![format!("Answer format: {}", self.answer_format())]]
            .concat()
            .join("\n")
    }

    /// The names that an answer may use, in the order of the items that they name.
    pub fn names(&self) -> Vec<String> {
        match self {
            Self::Timestamps(execution, _) | Self::Cut(Cut { execution, .. }) => {
                (0..execution.events.len()).map(events::name).collect()
            }
            Self::History(history) => (0..history.operations.len()).map(history::name).collect(),
            Self::Election(election) => (0..election.logs.len()).map(node_name).collect(),
            Self::Schedule(_) => (0..schedule::TRANSACTIONS).map(schedule::name).collect(),
            Self::Quorums(Quorums::ReadWrite { .. }) => vec!["r".to_owned(), "f".to_owned()],
            Self::Quorums(_) => vec!["q".to_owned(), "f".to_owned()],
        }
    }

    /// Marks an answer.
    ///
    /// # Errors
    /// Returns a counterexample, or says why the answer cannot be read.
    pub fn mark(&self, text: &str) -> Result<(), Mistake> {
        if text.trim().is_empty() {
            return Err(Mistake::unreadable("The answer is empty."));
        }
        let names = self.names();
        match self {
            Self::Timestamps(execution, clock) => {
                execution.mark(*clock, &answer::complete_values(text, &names, clock.width())?)
            }
            Self::Cut(cut) => cut.mark(&answer::list(text, &names)?),
            Self::History(history) => {
                let (claim, rest) = history::Claim::split(text).ok_or_else(|| {
                    Mistake::unreadable(
                        "Start with “order” if the history is linearizable, or with “refute” if it is not.",
                    )
                })?;
                history.mark(claim, &answer::distinct(answer::list(rest, &names)?, &names)?)
            }
            Self::Election(election) => election.mark(&answer::list(text, &names)?),
            Self::Schedule(schedule) => {
                let mut cycle = answer::list(text, &names)?;
                if cycle.len() > 1 && cycle.first() == cycle.last() {
                    cycle.pop();
                }
                schedule.mark(&answer::distinct(cycle, &names)?)
            }
            Self::Quorums(quorums) => {
                let values = answer::complete_values(text, &names, 1)?;
                quorums.mark(values[0][0], values[1][0])
            }
        }
    }

    /// One correct answer.
    pub fn solution(&self) -> String {
        let names = self.names();
        match self {
            Self::Timestamps(execution, clock) => {
                answer::format_values(&execution.timestamps(*clock), &names)
            }
            Self::Cut(cut) => answer::format_list(&cut.solution(), &names),
            Self::History(history) => {
                let (claim, operations) = history.solution();
                format!("{} {}", claim.word(), answer::format_list(&operations, &names))
            }
            Self::Election(election) => answer::format_list(&election.winners(), &names),
            Self::Schedule(schedule) => answer::format_list(&schedule.shortest_cycle(), &names),
            Self::Quorums(quorums) => {
                answer::format_values(&[vec![quorums.size()], vec![quorums.faults()]], &names)
            }
        }
    }
}

/// The name of the node with this index: `n1` for 0.
pub fn node_name(index: usize) -> String {
    format!("n{}", index + 1)
}

/// Joins names as in a sentence: "a, b and c".
fn enumerate(items: &[usize], name: fn(usize) -> String) -> String {
    let mut names: Vec<String> = items.iter().copied().map(name).collect();
    let last = names.pop().unwrap_or_default();
    if names.is_empty() { last } else { format!("{} and {last}", names.join(", ")) }
}

enum Dice {
    Seeded(SplitMix64),
    Keyed(Xoshiro256PlusPlus),
}

impl Dice {
    fn new(seed: u64) -> Self {
        Self::Seeded(SplitMix64::seed_from_u64(seed))
    }

    fn below(&mut self, bound: usize) -> usize {
        let number = match self {
            Self::Seeded(generator) => generator.next_u64(),
            Self::Keyed(generator) => generator.next_u64(),
        };
        (number % bound as u64) as usize
    }
}
