//! “Be the node” exercises in lessons: the `exercise:` line that names one, and the runs that show a mistake's harm.
//!
//! The exercises belong to the labs (see [`sim::lab::cases`]), so everything here reaches them through [`run::on_demand`].
//!
//! A seed picks a situation, and seeded runs are played until a handler is called in it. The answer is read from what that
//! handler did. The situation separately lists the wrong choices, each with a run that shows its harm, so
//! `tests/node_exercises.rs` can compare the two.

use std::fmt;
use std::str::FromStr;

use run::{Playback, PlaybackProgress, Run};
use sim::RunPosition;
use sim::lab::cases::{Case, Harm, NodeExercise};

use super::Kind;
use crate::format::suggestions::{suggestion, unknown_word_message};

/// The most correct answers that a step may ask for.
const MAX_REQUIRED_ANSWERS: u32 = 10;

/// The value of an `exercise:` line that names a “be the node” exercise, such as `raft-vote seed=7 correct=3`.
#[derive(Clone, Copy)]
pub struct NodeSpec {
    pub exercise: &'static NodeExercise,
    /// The seed of the first case.
    pub seed: u64,
    /// How many cases the learner must answer correctly.
    pub required: u32,
}

impl PartialEq for NodeSpec {
    fn eq(&self, other: &Self) -> bool {
        (self.exercise.id, self.seed, self.required) == (other.exercise.id, other.seed, other.required)
    }
}

impl FromStr for NodeSpec {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let mut words = text.split_whitespace();
        let id = words.next().unwrap_or_default();
        let mut spec = NodeSpec { exercise: run::on_demand::call(|| find(id))?, seed: 1, required: 1 };

        for word in words {
            match word.split_once('=') {
                Some(("seed", seed)) => {
                    spec.seed =
                        run::format::text_format::parse_seed(seed).map_err(|error| error.to_string())?;
                }
                Some(("correct", count)) => {
                    let count = count.parse().ok().filter(|count| (1..=MAX_REQUIRED_ANSWERS).contains(count));
                    spec.required = count.ok_or_else(|| {
                        format!("“correct=” needs a number from 1 to {MAX_REQUIRED_ANSWERS}")
                    })?;
                }
                _ => {
                    let advice = suggestion(word.split('=').next().unwrap_or_default(), ["seed", "correct"]);
                    return Err(format!(
                        "“{word}” is not an option of this exercise. Write “{id} seed=7 correct=3”{advice}"
                    ));
                }
            }
        }
        Ok(spec)
    }
}

fn find(id: &str) -> Result<&'static NodeExercise, String> {
    catalog::node_exercises().find(|exercise| exercise.id.eq_ignore_ascii_case(id)).ok_or_else(|| {
        let ids =
            Kind::ALL.map(Kind::id).into_iter().chain(catalog::node_exercises().map(|exercise| exercise.id));
        unknown_word_message("exercise", id, &Vec::from_iter(ids))
    })
}

impl fmt::Display for NodeSpec {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} seed={} correct={}", self.exercise.id, self.seed, self.required)
    }
}

impl fmt::Debug for NodeSpec {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

impl NodeSpec {
    /// Generates the case for this seed.
    ///
    /// # Errors
    /// Says that the seed has no case.
    pub fn case(&self) -> Result<Case, String> {
        run::on_demand::call(|| self.exercise.case(self.seed))
    }
}

/// Plays the run of `harm` to its end, with or without the mistake.
///
/// # Errors
/// Names a setting or command that the lab does not accept.
pub fn play(exercise: &NodeExercise, harm: &Harm, makes_mistake: bool) -> Result<Playback, String> {
    let setup = harm.script(makes_mistake).setup(exercise.lab)?;
    let mut run = Run::new(exercise.lab);
    run.parameters = setup.parameters;
    run.commands = setup.commands.to_vec();
    run.seed = setup.seed;
    run.end = setup.end;

    let mut playback = Playback::new(run);
    playback.advance_to(setup.end);
    while playback.advance_seek_and_checks(u64::MAX) != PlaybackProgress::Done {}
    Ok(playback)
}

/// Plays the run of `harm`, and shows the moment of its violation.
///
/// # Errors
/// Says what is wrong with the run.
pub fn play_to_violation(exercise: &NodeExercise, harm: &Harm) -> Result<Playback, String> {
    let mut playback = play(exercise, harm, true)?;
    let violation = playback.violation_time_and_event(harm.violates);
    let (at, _) = violation.ok_or_else(|| format!("“{}” is not violated", harm.violates))?;
    playback.jump_to(RunPosition::end_of(at));
    Ok(playback)
}
