//! Points in earlier runs from which new runs branch off.

use super::novelty::Tenure;
use crate::report::{ExecutionSnapshot, RunExecution};
use crate::run::Run;
use sim::time::RunPosition;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

/// A moment in a run from which new runs can branch off. The simulation state at that moment is computed on first use and then
/// cached.
pub(super) struct BranchPoint {
    pub run: Run,
    pub at: RunPosition,
    /// The nodes' states in the roles that they have left by then.
    pub tenures: Vec<Tenure>,
    state_source: Mutex<BranchPointSource>,
}

/// How to obtain the simulation state at a branch point: by replaying, or from a cached snapshot.
enum BranchPointSource {
    /// A replay from the start of the run.
    ReplayFromStart,
    /// Replay from the given earlier branch point. Both branch points' runs are identical up to the earlier one.
    ReplayFromEarlierBranchPoint(Arc<BranchPoint>),
    CachedSnapshot(Box<ExecutionSnapshot>),
}

impl BranchPoint {
    pub fn new(
        run: Run,
        at: RunPosition,
        tenures: Vec<Tenure>,
        earlier: Option<Arc<BranchPoint>>,
    ) -> Arc<Self> {
        Arc::new(Self {
            run,
            at,
            tenures,
            state_source: Mutex::new(
                earlier.map_or(
                    BranchPointSource::ReplayFromStart,
                    BranchPointSource::ReplayFromEarlierBranchPoint,
                ),
            ),
        })
    }

    fn lock_state_source(&self) -> MutexGuard<'_, BranchPointSource> {
        self.state_source.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Resumes the run from the latest cached snapshot at or before [`BranchPoint::at`].
    pub fn resume_from_nearest_snapshot(&self) -> RunExecution {
        let mut execution = match &*self.lock_state_source() {
            BranchPointSource::ReplayFromStart => return RunExecution::new(&self.run),
            BranchPointSource::ReplayFromEarlierBranchPoint(earlier) => {
                earlier.resume_from_nearest_snapshot()
            }
            BranchPointSource::CachedSnapshot(keyframe) => keyframe.resume(),
        };
        execution.set_commands(self.run.commands.clone());
        execution
    }

    /// Replays `execution`, which must come from [`BranchPoint::resume_from_nearest_snapshot`], for about `max_events`
    /// more events. Returns true once it has reached this branch point, whose state is then cached.
    pub fn replay_towards_branch_point(&self, execution: &mut RunExecution, max_events: u64) -> bool {
        if !execution.poll_reached(self.at, max_events) {
            return false;
        }
        let mut source = self.lock_state_source();
        if !matches!(*source, BranchPointSource::CachedSnapshot(_)) {
            *source = BranchPointSource::CachedSnapshot(Box::new(execution.snapshot()));
        }
        true
    }
}
