//! Time slicing for the web app: runs long computations a piece at a time between frames.
//!
//! Each slice lasts about as long as the rest of the frame took, so the work gets roughly half the time on both fast and slow
//! machines. Timing affects only how soon the work finishes, never its result.

use actions::within::Within;

/// The minimum and maximum time spent on background work per frame, in milliseconds.
const FRAME_BUDGET_RANGE_MS: [f64; 2] = [6.0, 60.0];

/// Limits how long background work runs in each browser frame. A slice of work lasts about as long as the time since the previous
/// slice ended, so the work and the UI share the thread about equally.
pub struct TimeSlicer {
    /// When the previous slice ended, in milliseconds since the Unix epoch.
    last_work_ended_at_ms: f64,
    /// How many times longer than the rest of the frame a slice lasts.
    work_ratio: f64,
}

impl Default for TimeSlicer {
    fn default() -> Self {
        Self { last_work_ended_at_ms: js_sys::Date::now(), work_ratio: 1.0 }
    }
}

impl TimeSlicer {
    /// For work that the user is waiting for. It gets three quarters of the time, as far as the frame's budget allows.
    pub(super) fn favouring_work() -> Self {
        Self { work_ratio: 3.0, ..Self::default() }
    }

    /// Runs background work until it is finished or this frame's time budget is used up. Each call of `advance_and_check_done`
    /// does one step and returns true if no work remains.
    pub fn run_slice(&mut self, mut advance_and_check_done: impl FnMut() -> bool) {
        let began = js_sys::Date::now();
        let slice_ms = ((began - self.last_work_ended_at_ms) * self.work_ratio)
            .within(FRAME_BUDGET_RANGE_MS[0], FRAME_BUDGET_RANGE_MS[1]);
        while !advance_and_check_done() && js_sys::Date::now() - began < slice_ms {}
        self.last_work_ended_at_ms = js_sys::Date::now();
    }
}
