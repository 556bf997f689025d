//! Points in earlier runs from which new runs branch off.

use crate::report::{ExecutionSnapshot, RunExecution};
use crate::run::Run;
use sim::time::RunPosition;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

/// A moment in a run from which new runs can branch off. The simulation state at that moment is computed on first use and then
/// cached.
pub(super) struct ExplorationBranchPoint {
    pub run: Run,
    pub at: RunPosition,
    state_source: Mutex<StartPointStateSource>,
}

/// How to obtain the simulation state at a branch point: by replaying, or from a cached snapshot.
enum StartPointStateSource {
    /// A replay from the start of the run.
    ReplayFromStart,
    /// Replay from this earlier branch point. Its run is identical to ours up to that point.
    ReplayFromEarlierStartPoint(Arc<ExplorationBranchPoint>),
    Keyframe(Box<ExecutionSnapshot>),
}

impl ExplorationBranchPoint {
    pub fn new(run: Run, at: RunPosition, earlier: Option<Arc<ExplorationBranchPoint>>) -> Arc<Self> {
        Arc::new(Self {
            run,
            at,
            state_source: Mutex::new(earlier.map_or(
                StartPointStateSource::ReplayFromStart,
                StartPointStateSource::ReplayFromEarlierStartPoint,
            )),
        })
    }

    fn lock_state_source(&self) -> MutexGuard<'_, StartPointStateSource> {
        self.state_source.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Resumes the run from the latest keyframe at or before [`ExplorationBranchPoint::at`].
    pub fn resume_from_nearest_keyframe(&self) -> RunExecution {
        let mut execution = match &*self.lock_state_source() {
            StartPointStateSource::ReplayFromStart => return RunExecution::new(&self.run),
            StartPointStateSource::ReplayFromEarlierStartPoint(earlier) => {
                earlier.resume_from_nearest_keyframe()
            }
            StartPointStateSource::Keyframe(keyframe) => keyframe.resume(),
        };
        execution.set_commands(self.run.commands.clone());
        execution
    }

    /// Replays `execution`, which must come from [`ExplorationBranchPoint::resume_from_nearest_keyframe`], for about `max_events`
    /// more events. Returns true once it has reached this branch point, whose state is then cached.
    pub fn replay_towards_start_point(&self, execution: &mut RunExecution, max_events: u64) -> bool {
        if !execution.advance_to(self.at, max_events) {
            return false;
        }
        let mut source = self.lock_state_source();
        if !matches!(*source, StartPointStateSource::Keyframe(_)) {
            *source = StartPointStateSource::Keyframe(Box::new(execution.snapshot()));
        }
        true
    }
}
