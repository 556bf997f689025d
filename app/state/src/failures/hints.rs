//! The hints that a learner has asked for about the failure of their own program.

use run::story::hints::{HintBuilder, HintStage, Hints};
use run::{Run, story::StoryBuilder};

use crate::State;
use crate::problems::assignment::ActiveAssignment;
use crate::problems::record::Fact;

/// The number of events that the hints' reruns simulate per frame.
const HINT_EVENTS_PER_FRAME: u64 = 6_000;

/// The hints about one failing run.
pub struct GivenHints {
    run: Run,
    pub builder: HintBuilder,
    /// The last stage that the learner has asked for.
    pub stage: HintStage,
}

impl GivenHints {
    /// The hints, once the stage that was asked for is ready.
    pub fn ready(&self) -> Option<&Hints> {
        self.builder.hints_up_to(self.stage)
    }
}

/// The subject of the [`Fact::Hint`] for `stage`.
fn hint_subject(run: &Run, stage: HintStage) -> String {
    run.identity() + stage.id()
}

impl State {
    /// The hints about the open run's failure, if the learner has asked for any.
    pub fn hints(&self) -> Option<&GivenHints> {
        self.narration.hints.as_ref().filter(|given| given.run == *self.playback.run())
    }

    /// The open problem, if its author's clues are the only hints for its program.
    pub fn problem_with_own_hints(&self) -> Option<&ActiveAssignment> {
        self.assignment.as_ref().filter(|open| open.is_repair() && open.scheme.practice.has_own_hints())
    }

    /// The stage that the learner can ask for now, if any.
    pub fn next_hint_stage(&self) -> Option<HintStage> {
        if self.problem_with_own_hints().is_some() {
            return None;
        }
        let next = match self.hints() {
            None => Some(HintStage::Question),
            Some(given) => {
                let hints = given.ready()?;
                given.stage.next().filter(|_| given.stage == HintStage::Question || hints.function.is_some())
            }
        };
        let last =
            self.assignment.as_ref().and_then(|open| open.scheme.last_hint).unwrap_or(HintStage::Lines);
        let last = last.min(Hints::last_stage(self.playback.run()));
        let has_failed = self.story().is_some_and(|story| story.harm().is_failure());
        next.filter(|stage| *stage <= last && has_failed && Hints::apply_to(self.playback.run()))
    }

    /// Moves on to [`Self::next_hint_stage`].
    pub(crate) fn give_next_hint(&mut self) {
        let harm = self.story().map(StoryBuilder::harm).cloned();
        let Some((stage, harm)) = self.next_hint_stage().zip(harm) else { return };
        let run = self.playback.run();
        if let Some(open) = &self.assignment {
            self.saved.record_fact(&open.work_name(), Fact::Hint, &hint_subject(run, stage));
        }
        let earlier = self.narration.hints.take().filter(|given| given.run == *run);
        let builder = earlier.map_or_else(|| HintBuilder::new(run, &harm), |given| given.builder);
        self.narration.hints = Some(GivenHints { run: run.clone(), builder, stage });
    }

    /// The lines of the running program that the last stage has named.
    pub fn suspect_lines(&self) -> Vec<u32> {
        let given = self.narration.hints.as_ref().filter(|given| given.stage == HintStage::Lines);
        let given =
            given.filter(|given| given.run.parameters.code() == self.playback.run().parameters.code());
        given.and_then(GivenHints::ready).iter().flat_map(|hints| &hints.lines).map(|it| it.line).collect()
    }

    /// Does one frame's work on the hints. Returns whether more work remains.
    pub(super) fn continue_hints(&mut self) -> bool {
        // The learner may have asked for this hint on an earlier visit.
        if let Some((open, stage)) = self.assignment.as_ref().zip(self.next_hint_stage())
            && self.saved.has_fact(&open.work_name(), Fact::Hint, &hint_subject(self.playback.run(), stage))
        {
            self.give_next_hint();
            return true;
        }
        let given =
            self.narration.hints.as_mut().filter(|it| it.ready().is_none() && it.run == *self.playback.run());
        // One more frame is needed to draw the finished hints.
        given.map(|given| given.builder.advance_to(given.stage, HINT_EVENTS_PER_FRAME)).is_some()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::storage::saved_state::SavedState;
    use actions::{Action, SidePanelTab};

    const REPEATS_IDS: &str = "class Node:\n    def request(self, r):\n        number = r['msg_id'] * 0\n        \
                               reply(r, {'id': f'{r[\"src\"]}-{number}'})\n";

    fn failing_program() -> State {
        failing(REPEATS_IDS)
    }

    fn failing(program: &str) -> State {
        let mut run = Run::new(catalog::lab("yours").unwrap());
        run.parameters.assign("workload=unique-ids").unwrap();
        run.parameters.set_code(Some(sim::ProgramSource::new(program)));
        run.end = sim::Time::millis(2_000);
        let mut saved = SavedState::default();
        saved.layout.reveal_all_panels();
        let mut state = State::new(run::Playback::new(run), saved);
        state.playback.jump_to(sim::RunPosition::end_of(sim::Time::millis(2_000)));
        state.apply_action(Action::ShowTab(SidePanelTab::Verdict));
        state.finish_story();
        state
    }

    fn ask(state: &mut State) {
        state.give_next_hint();
        while state.continue_hints() {}
    }

    #[test]
    fn each_request_reveals_one_stage_and_only_the_last_marks_lines() {
        let mut state = failing_program();
        assert!(!state.continue_hints() && state.hints().is_none());
        for stage in HintStage::ALL {
            assert_eq!((state.next_hint_stage(), state.suspect_lines()), (Some(stage), Vec::new()));
            ask(&mut state);
        }
        assert_eq!((state.next_hint_stage(), state.suspect_lines().first()), (None, Some(&3)));
    }

    #[test]
    fn a_program_of_several_files_is_offered_only_the_question() {
        let mut state = failing(&format!("# ==> main.py <==\n{REPEATS_IDS}# ==> other.py <==\nLIMIT = 1\n"));
        ask(&mut state);
        assert_eq!((state.hints().unwrap().stage, state.next_hint_stage()), (HintStage::Question, None));
    }

    #[test]
    fn a_problem_with_clues_starts_no_reruns_for_hints() {
        let problem = |clue: &str| {
            let header = format!("title: IDs\nlab: yours workload=unique-ids\nsurvives: 2\n{clue}debrief: D");
            let text = format!("---\n{header}\n---\n```program\n{REPEATS_IDS}```\nFix it.\n");
            let mut state = failing_program();
            state.assignment =
                Some(ActiveAssignment::new(lessons::Assignment::parse("p.md", &text).unwrap()));
            state.give_next_hint();
            (state.problem_with_own_hints().is_some(), state.hints().is_some())
        };
        assert_eq!(problem("clue: Follow the number.\n"), (true, false));
        assert_eq!(problem(""), (false, true));
    }

    #[test]
    fn an_assignment_can_switch_the_later_stages_off_and_remembers_those_given() {
        let mut state = failing_program();
        let text =
            "---\ntitle: IDs\nlab: yours workload=unique-ids\nsurvives: 2\nhints: question\n---\nMake IDs.\n";
        state.assignment = Some(ActiveAssignment::new(lessons::Assignment::parse("ids.md", text).unwrap()));
        ask(&mut state);
        ask(&mut state);
        assert_eq!((state.hints().unwrap().stage, state.next_hint_stage()), (HintStage::Question, None));

        let mut reloaded = State { saved: state.saved, assignment: state.assignment, ..failing_program() };
        while reloaded.continue_hints() {}
        assert_eq!(reloaded.hints().unwrap().stage, HintStage::Question);
    }
}
