//! Looks ahead to how a lesson's step will end, so that its figures can be laid out for that and stay still while they grow.
//!
//! When a step begins, its solution is replayed on a fork, and each figure takes the zoom, spacing and position that its ending
//! needs. A figure that outgrows them is fitted afresh.

use lessons::StepPhase;
use run::Playback;
use run::pictures::scene::Scene;
use state::State;

/// A run, and a step of its lesson.
pub(super) type StepKey = (u32, usize);

pub(super) fn step_key(state: &State) -> Option<StepKey> {
    Some((state.run_navigation_index(), state.lesson.as_ref()?.step_index()))
}

/// The run and the scene that the open step's own solution leads to. There is none if the learner's program, moves or drags
/// decide the picture, or if the step is over.
pub(super) fn of_open_step(state: &State) -> Option<(Playback, Scene)> {
    let open = state.lesson.as_ref().filter(|open| open.phase() != StepPhase::Done)?;
    let step = open.current_step();
    if step.is_programming_exercise() || step.offers_handles() || state.playback.is_taking_moves() {
        return None;
    }

    let mut session = open.session().clone();
    let mut playback = state.playback.fork();
    session.skip_step(&mut playback);
    let scene = session.scene(&playback)?;
    Some((playback, scene))
}
