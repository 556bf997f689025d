//! Plays a run for judging, a slice at a time. The checkers get the same allowance whoever asks, and however large the slices are.

use run::report::DEFAULT_CHECKER_STEP_BUDGET;
use run::verdict::guarantee_status::GuaranteeOfferStatus;
use run::{Playback, PlaybackProgress, Run};
use sim::RunPosition;
use sim::lab::InvariantMode;

/// A submitted or scripted run is stopped after this many events.
pub(crate) const MAX_EVENTS_PER_RUN: u64 = 3_000_000;
/// The work is done in steps of a fixed size, so that a verdict cannot depend on the size of the caller's slices.
const EVENTS_PER_STEP: u64 = 200;
const CHECKER_STEPS_PER_STEP: u64 = 40_000;
/// One event takes about as long as this many steps of a checker.
const CHECKER_STEPS_PER_EVENT: u64 = 20;

/// A run that is played forwards to a position, and then checked.
pub(crate) struct Replay {
    playback: Playback,
    /// The steps that the checkers have had at the target position.
    checker_steps: u64,
    progress: f32,
}

impl Replay {
    /// Starts playing `run` to `target`. It is stopped after `max_events` events.
    pub fn new(run: Run, target: RunPosition, max_events: u64) -> Self {
        let mut playback = Playback::new(run);
        playback.set_max_events(max_events);
        // Nothing rewinds this playback, so it needs no keyframes.
        playback.set_events_per_keyframe(max_events);
        playback.seek(target);
        Self { playback, checker_steps: 0, progress: 0.0 }
    }

    /// Starts playing the whole of `run`.
    pub fn whole(run: Run, max_events: u64) -> Self {
        let end = RunPosition::end_of(run.end);
        Self::new(run, end, max_events)
    }

    pub fn playback(&self) -> &Playback {
        &self.playback
    }

    /// The share of the way to the target that has been played, from 0 to 1.
    pub fn progress(&self) -> f32 {
        self.progress
    }

    /// Moves the target to the end of the run.
    pub fn continue_to_end(&mut self) {
        self.checker_steps = 0;
        self.playback.seek(RunPosition::end_of(self.playback.run().end));
    }

    /// Does about as much work as simulating `events` events. Returns true once the run can be judged.
    pub fn advance(&mut self, events: u64) -> bool {
        self.advance_unless(events, |_| false)
    }

    /// Like [`Self::advance`], but the run can also be judged as soon as `is_decided` holds.
    pub fn advance_unless(&mut self, events: u64, is_decided: impl Fn(&Playback) -> bool) -> bool {
        let mut work = 0;
        while work < events {
            let budget = if self.playback.seek_target().is_some() {
                work += EVENTS_PER_STEP;
                EVENTS_PER_STEP
            } else {
                work += CHECKER_STEPS_PER_STEP / CHECKER_STEPS_PER_EVENT;
                self.checker_steps += CHECKER_STEPS_PER_STEP;
                CHECKER_STEPS_PER_STEP
            };

            match self.playback.advance_seek_and_checks(budget) {
                PlaybackProgress::Working { share } => self.progress = share,
                PlaybackProgress::Done => return true,
            }
            if self.checker_steps >= DEFAULT_CHECKER_STEP_BUDGET || is_decided(&self.playback) {
                return true;
            }
        }
        false
    }
}

/// Returns whether the guarantee or invariant with the ID `name` holds, or `Ok(None)` if that is undecided. Some guarantees
/// can be checked only after all faults are healed. For those, it returns `Err` with an explanation if a fault is still
/// active.
pub(crate) fn guarantee_holds(playback: &Playback, name: &str) -> Result<Option<bool>, String> {
    let promise = playback.guarantee_statuses().iter().find(|promise| promise.guarantee == name);
    if let Some(promise) = promise {
        return match (&promise.promised, promise.holds) {
            (GuaranteeOfferStatus::OfferedOnceFaultsHeal, None) => {
                Err("a fault is still active at the end of the run".to_owned())
            }
            // The stall of a request that liveness does not cover is no violation.
            (_, Some(false)) if name == "progress" => {
                Ok(Some(playback.violation_time_and_event(name).is_none()))
            }
            (_, holds) => Ok(holds),
        };
    }
    let standings = playback.invariant_statuses();
    let standing = standings.iter().find(|(invariant, _)| invariant.name == name);
    let Some((invariant, standing)) = standing else { return Ok(None) };
    Ok(match invariant.mode {
        InvariantMode::Always => Some(standing.broken.is_none()),
        InvariantMode::Sometimes => Some(standing.reached.is_some()),
    })
}
