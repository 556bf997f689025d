//! Divides a search's jobs into tests.
//!
//! The first test is the base run. Each later one has short runs (small cases and explorations), then drills, and finally one
//! candidate. Drills are independent samples, while explorations build on each other, so a long search stops drilling.
//! In a search that is aimed at a [`Situation`], an aimed drill takes the place of every short run.

use super::{SearchBudget, Situation, scenario};
use crate::run::Run;
use serde::{Deserialize, Serialize};

/// The number of short runs in a test of a learner's program.
const SHORT_RUNS_OF_PROGRAM: u64 = 63;
/// The same for a built-in protocol. Those model many faults that only candidates inject, and their candidates are cheap.
const SHORT_RUNS_OF_LAB: u64 = 11;
/// The same for an external program, each of whose events is a step of a real process.
const SHORT_RUNS_OF_EXTERNAL_PROGRAM: u64 = 3;
/// The number of ordinary drills in a test of a learner's program, and of the aimed drills that follow them.
const ORDINARY_DRILLS: u64 = 16;
const AIMED_DRILLS: u64 = 2;
const DRILLS_OF_PROGRAM: u64 = ORDINARY_DRILLS + AIMED_DRILLS;
/// The number of tests after the first that have drills.
const TESTS_WITH_DRILLS: u64 = 19;

/// The strategy of a job, and the number that determines its random choices.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Slot {
    Candidate(u64),
    ShortRun(u64),
    Drill(u64),
}

#[derive(Clone, Copy, Serialize, Deserialize)]
pub(super) struct Schedule {
    short_runs: u64,
    drills: u64,
    /// How many tests after the first the budget pays for. Any others exist only to run a fault script, and have no other job.
    full_tests: u64,
    /// The situation that the whole search is aimed at.
    pub aim: Option<Situation>,
}

impl Schedule {
    pub fn new(base: &Run, budget: SearchBudget) -> Self {
        // A drill decides when every request is sent.
        let is_scripted = base.commands.iter().any(|it| !it.disabled) || !scenario::has_automatic_load(base);
        let (short_runs, drills) = match base.lab().code(&base.parameters) {
            _ if base.has_external_program() => (SHORT_RUNS_OF_EXTERNAL_PROGRAM, 0),
            Some(_) => (SHORT_RUNS_OF_PROGRAM, if is_scripted { 0 } else { DRILLS_OF_PROGRAM }),
            None => (SHORT_RUNS_OF_LAB, 0),
        };
        let tests = if let SearchBudget::Tests(tests) = budget { tests } else { u64::MAX };
        Self { short_runs, drills, full_tests: tests.saturating_sub(1), aim: None }
    }

    /// Spends the search on `situation`. A search without drills cannot be aimed, and stays as it is.
    pub fn aimed_at(self, situation: Situation) -> Self {
        if self.drills == 0 { self } else { Self { drills: 0, aim: Some(situation), ..self } }
    }

    /// The aim of a general search's drill with this number, and its number among the ordinary or the aimed drills.
    pub fn aim_of_drill(number: u64) -> (Option<Situation>, u64) {
        let test = number / DRILLS_OF_PROGRAM;
        let index = number % DRILLS_OF_PROGRAM;
        let Some(aimed_index) = index.checked_sub(ORDINARY_DRILLS) else {
            return (None, test * ORDINARY_DRILLS + index);
        };
        let aimed_number = test * AIMED_DRILLS + aimed_index;
        (Some(Situation::ALL[aimed_number as usize % Situation::ALL.len()]), aimed_number)
    }

    /// The number of jobs in the second test. No test has more.
    pub fn runs_per_test(self) -> u64 {
        self.short_runs + self.drills + 1
    }

    /// The number of drills in the first `tests` tests.
    fn drills_in(self, tests: u64) -> u64 {
        tests.saturating_sub(1).min(self.full_tests).min(TESTS_WITH_DRILLS) * self.drills
    }

    /// The number of jobs in the first `tests` tests.
    pub fn runs_in(self, tests: u64) -> u64 {
        let short_runs = tests.saturating_sub(1).min(self.full_tests).saturating_mul(self.short_runs);
        short_runs.saturating_add(self.drills_in(tests)).saturating_add(tests)
    }

    /// The number of tests that the first `runs` jobs complete.
    pub fn tests_in(self, runs: u64) -> u64 {
        let scripts = runs.saturating_sub(self.runs_in(self.full_tests.saturating_add(1)));
        let undrilled = (runs - scripts).saturating_sub(self.runs_in(TESTS_WITH_DRILLS + 1));
        (runs - scripts - undrilled).div_ceil(self.runs_per_test())
            + undrilled / (self.short_runs + 1)
            + scripts
    }

    pub fn is_candidate(self, job: u64) -> bool {
        self.tests_in(job + 1) > self.tests_in(job)
    }

    pub fn slot(self, job: u64) -> Slot {
        let tests = self.tests_in(job);
        let earlier_drills = self.drills_in(tests);
        match (job - self.runs_in(tests)).checked_sub(self.short_runs) {
            _ if self.is_candidate(job) => Slot::Candidate(tests),
            Some(drill) => Slot::Drill(earlier_drills + drill),
            None => Slot::ShortRun(job - earlier_drills),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::Slot::*;
    use super::*;

    #[test]
    fn a_test_beyond_the_budget_is_only_its_candidate() {
        let schedule = Schedule { short_runs: 1, drills: 1, full_tests: 2, aim: None };
        let slots = Vec::from_iter((0..schedule.runs_in(5)).map(|job| schedule.slot(job)));
        assert_eq!(slots[..4], [Candidate(0), ShortRun(1), Drill(0), Candidate(1)]);
        assert_eq!(slots[4..], [ShortRun(3), Drill(1), Candidate(2), Candidate(3), Candidate(4)]);
        assert!((0..6).all(|tests| schedule.tests_in(schedule.runs_in(tests)) == tests));
    }

    #[test]
    fn a_general_search_aims_at_every_situation_and_skips_no_ordinary_drill() {
        let drills = Vec::from_iter((0..3 * DRILLS_OF_PROGRAM).map(Schedule::aim_of_drill));
        let ordinary = drills.iter().filter(|(aim, _)| aim.is_none()).map(|(_, number)| *number);
        assert!(ordinary.eq(0..3 * ORDINARY_DRILLS));
        assert!(
            Situation::ALL.iter().all(|situation| drills.iter().any(|(aim, _)| *aim == Some(*situation)))
        );
    }

    #[test]
    fn a_long_search_stops_drilling_and_skips_no_short_run() {
        let schedule = Schedule { short_runs: 3, drills: 2, full_tests: 70, aim: None };
        let slots = (0..schedule.runs_in(71)).map(|job| schedule.slot(job));
        let (drills, others): (Vec<_>, Vec<_>) = slots.partition(|it| matches!(it, Drill(_)));
        assert_eq!(drills, Vec::from_iter((0..2 * TESTS_WITH_DRILLS).map(Drill)));
        let expected = (0..=280).map(|it| if it % 4 == 0 { Candidate(it / 4) } else { ShortRun(it) });
        assert_eq!(others, Vec::from_iter(expected));
        assert!((0..80).all(|tests| schedule.tests_in(schedule.runs_in(tests)) == tests));
    }
}
