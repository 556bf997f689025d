//! The requirement of the test whose failing run is open. It is checked again whenever that run gets another program.

use lessons::assignment::format::scenarios::Requirement;
use lessons::assignment::judge::test_result::TestFailure;
use lessons::assignment::judge::unmet::{RequirementCheck, RequirementStatus, Unmet};
use run::story::Harm;

use crate::State;
use crate::failures::search::with_program_of;

const EVENTS_PER_FRAME: u64 = 2_000;

impl State {
    /// The check of the open run's requirement. There is none once the run's commands or settings differ from the test's.
    pub fn requirement_check(&self) -> Option<&RequirementCheck> {
        self.debugger.requirement.as_ref().filter(|check| check.run() == self.playback.run())
    }

    /// Why the open run does not meet its requirement. As in a test, a violation takes its place.
    pub fn unmet_requirement(&self) -> Option<&Unmet> {
        let RequirementStatus::Unmet(unmet) = self.requirement_check()?.status()? else { return None };
        let harm = self.story().map(|story| story.harm()).or(self.playback.harm());
        (!harm.is_some_and(Harm::is_failure)).then_some(unmet)
    }

    /// Starts to check the open run against `line`, the value of a `require:` line. Returns `None` if that is not valid.
    pub(crate) fn require(&mut self, line: &str) -> Option<()> {
        run::on_demand::call(|| {
            self.check_requirement(Requirement::parse(line, self.playback.run()).ok()?);
            Some(())
        })
    }

    /// Starts to check the open run against the requirement that `failure` has missed, if a `require:` line can express it.
    pub(crate) fn require_missed(&mut self, failure: &TestFailure) {
        let Some(link) = &failure.link else { return };
        run::on_demand::call(|| {
            if let Ok(Some(requirement)) = Requirement::from_link(link, self.playback.run()) {
                self.check_requirement(requirement);
            }
        });
    }

    fn check_requirement(&mut self, requirement: Requirement) {
        self.debugger.requirement = Some(RequirementCheck::new(requirement, self.playback.run()));
        // The summary knows only about guarantees.
        self.narration.summary_of_linked_run = None;
        // The card of the node that the link selects would cover the explanation.
        self.is_selected_by_user = false;
        // What becomes of a request lies after the playhead, and the timeline and the debugger's answers should cover it.
        self.look_for_failure(self.playback.run().end);
    }

    /// The open run's requirement, as the value of a `require:` line.
    pub(crate) fn requirement_line(&self) -> Option<String> {
        self.requirement_check().map(|check| check.requirement().to_line(self.lab()))
    }

    /// Does one frame's work on the check. Returns whether another frame is needed immediately.
    pub(super) fn poll_requirement(&mut self) -> bool {
        let (Some(check), open) = (&mut self.debugger.requirement, self.playback.run()) else { return false };
        run::on_demand::call(|| {
            if check.run() != open {
                if with_program_of(open, check.run()) != *open {
                    return false;
                }
                *check = RequirementCheck::new(check.requirement().clone(), open);
            }
            let is_pending = check.status().is_none();
            check.advance(EVENTS_PER_FRAME);
            is_pending
        })
    }
}
