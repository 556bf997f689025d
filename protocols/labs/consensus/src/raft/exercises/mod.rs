//! Raft's “be the node” exercises. Nothing here is part of the algorithm.

mod append;
mod commit;
mod harms;
mod pictures;
mod runs;
mod vote;

use sim::lab::cases::NodeExercise;

/// The exercises on voting, AppendEntries and committing.
pub static NODE_EXERCISES: &[NodeExercise] = &[vote::EXERCISE, append::EXERCISE, commit::EXERCISE];
