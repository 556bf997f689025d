//! Checks a history incrementally, a little in each frame, against every guarantee and consistency model.

use check::check::model_map::ModelStatusMap;
use check::check::{GuaranteeResult, HistoryCheck, HistoryCheckOptions};
use check::read::ImportedHistory;

/// The number of steps that the consistency checker may perform per frame. This many steps take a few milliseconds.
const CHECKER_STEPS_PER_FRAME: u64 = 60_000;
/// The maximum number of checker steps spent on one history, which is about a minute of work. Some checks would otherwise never
/// finish.
const MAX_CHECKER_STEPS: u64 = 1_200_000_000;

/// A consistency check of a history, which may still be in progress.
pub struct IncrementalHistoryCheck {
    checker: HistoryCheck,
    is_done: bool,
    remaining_step_budget: u64,
    progress_fraction: f32,
    guarantee_results: Vec<GuaranteeResult>,
    model_status_map: ModelStatusMap,
}

impl IncrementalHistoryCheck {
    /// Starts the check.
    ///
    /// # Errors
    /// A message for the user, if the history cannot be checked.
    pub fn new(imported: ImportedHistory) -> Result<Self, String> {
        Self::of_file(imported.into())
    }

    /// Like [`Self::new`], but applies the time limits that the file states.
    pub(crate) fn of_file(file: check::read::HistoryFile) -> Result<Self, String> {
        let request =
            HistoryCheckOptions { steps: Some(MAX_CHECKER_STEPS), ..HistoryCheckOptions::default() };
        let checker = HistoryCheck::new(file.history, &file.limits.applied_to(request))
            .map_err(|error| error.to_string())?;
        let (guarantee_results, model_status_map) =
            (checker.guarantee_results(), checker.consistency_model_statuses());
        Ok(Self {
            checker,
            is_done: false,
            remaining_step_budget: MAX_CHECKER_STEPS,
            progress_fraction: 0.0,
            guarantee_results,
            model_status_map,
        })
    }

    /// Runs the checker for one UI frame's budget of steps, and updates the results. Returns whether more work remains.
    pub fn advance_one_frame(&mut self) -> bool {
        if self.is_done {
            return false;
        }
        self.is_done = self.checker.advance(CHECKER_STEPS_PER_FRAME);
        self.remaining_step_budget = self.remaining_step_budget.saturating_sub(CHECKER_STEPS_PER_FRAME);
        self.is_done |= self.remaining_step_budget == 0;
        let share = self.checker.progress_fraction();
        if self.is_done || share != self.progress_fraction {
            self.progress_fraction = share;
            self.guarantee_results = self.checker.guarantee_results();
            self.model_status_map = self.checker.consistency_model_statuses();
        }
        !self.is_done
    }

    /// Blocks until the check has finished.
    pub fn run_to_completion(&mut self) {
        while self.advance_one_frame() {}
    }

    /// Whether the check has finished or has used up its steps.
    pub fn is_done(&self) -> bool {
        self.is_done
    }

    /// The check's progress, from 0 to 1.
    pub fn progress_fraction(&self) -> f32 {
        if self.is_done { 1.0 } else { self.progress_fraction }
    }

    /// The results so far, one per guarantee.
    pub fn guarantee_results(&self) -> &[GuaranteeResult] {
        &self.guarantee_results
    }

    /// The status of each consistency model for this history, as far as the check has got.
    pub fn model_status_map(&self) -> &ModelStatusMap {
        &self.model_status_map
    }

    /// The history that is being checked.
    pub fn imported_history(&self) -> &ImportedHistory {
        self.checker.imported_history()
    }
}
