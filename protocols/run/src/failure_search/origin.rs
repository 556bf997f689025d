//! Points in earlier runs from which new runs branch off.

use crate::report::{ExecutionSnapshot, RunExecution};
use crate::run::Run;
use sim::time::RunPosition;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

/// A run and a moment in it. The state at that moment is computed on first use and then kept as a keyframe.
pub(super) struct ExplorationBranchPoint {
    pub run: Run,
    pub at: RunPosition,
    state_source: Mutex<StartPointStateSource>,
}

/// Where an origin's state comes from.
enum StartPointStateSource {
    /// A replay from the start of the run.
    ReplayFromStart,
    /// A replay from an earlier origin, up to which the two runs are the same.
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

    /// Replays about `max_events` more events of an execution that [`ExplorationBranchPoint::resume_from_nearest_keyframe`] returned. Returns whether it has arrived.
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
