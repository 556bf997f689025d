//! The open assignment and its grading.
//!
//! The run is graded exactly as the teacher's command line grades it, but incrementally, with a little work in each frame.

use actions::{CHARTS_TAB_ID, MESSAGES_TAB_ID, Overlay, ProblemAction, SidePanelTab};
use lessons::Assignment;
use lessons::assignment::Grader;
use lessons::assignment::format::scheme::{MESSAGES_FIGURE, Scheme};
use lessons::assignment::format::variants::personalize;
use lessons::exercise::Exercise;
use run::{Playback, Run};
use sim::{ProgramSource, RunPosition};

use super::attempt::Attempt;
use super::choices::WorkTracker;
use super::handout::{self, Block};
use super::record::Fact;
use super::test_suite::{DebuggedFailure, TestSuite};
use crate::State;
use crate::failures::run_summary::RunOrigin;
pub use crate::links::assignment_params::assignment_link_params;
use crate::storage::saved_state::SavedState;
use actions::ProblemKind;

/// The number of simulation events that the assignment grader may process per frame.
const GRADING_EVENTS_PER_FRAME: u64 = 20_000;

/// An assignment that the learner is working on.
pub struct ActiveAssignment {
    pub(super) definition: Assignment,
    pub scheme: Scheme,
    /// [`Assignment::is_repair`], which reads the header and so is too slow for every frame.
    is_repair: bool,
    pub handout: Vec<Block>,
    /// The named tests, if there are any. They take the place of the grader.
    pub suite: Option<TestSuite>,
    pub(super) debugged_failure: Option<DebuggedFailure>,
    /// The student's exercises, each with its points.
    pub exercises: Vec<(f64, Exercise)>,
    status: GradingStatus,
    /// The last run that failed grading, so that it is not graded again.
    last_failed_run: Option<Run>,
    unmet_requirements: Vec<String>,
    /// Once the assignment is passed, the number of commands in the run or, if it has scenarios, the number of attempts.
    pub(super) score: Option<usize>,
    /// Whether the learner has just won a brief or an incident that they had won before.
    pub is_repeat: bool,
    /// The work on a design brief or an incident.
    pub attempt: Option<Attempt>,
    /// The name on the submission form.
    pub submitter: String,
    pub(super) work: WorkTracker,
}

/// The progress of grading the learner's solution to an assignment.
enum GradingStatus {
    /// No run has passed, and none is being graded.
    Unsolved,
    /// This run appeared to meet the assignment's goal at this playback position, and the grader is now verifying it.
    Grading(Run, RunPosition, Box<Grader>),
    /// This run passed grading. The learner's submission link opens it at this playback position.
    Passed(Run, RunPosition),
}

impl ActiveAssignment {
    /// Starts the assignment.
    pub fn new(assignment: Assignment) -> ActiveAssignment {
        let scheme = assignment.scheme();
        ActiveAssignment {
            is_repair: assignment.is_repair(),
            exercises: scheme.exercises(),
            attempt: Attempt::new(&assignment, &scheme),
            handout: run::on_demand::call(|| handout::parse(&assignment.handout())),
            suite: TestSuite::new(scheme.tests.clone()),
            debugged_failure: None,
            scheme,
            definition: assignment,
            status: GradingStatus::Unsolved,
            last_failed_run: None,
            unmet_requirements: Vec::new(),
            score: None,
            is_repeat: false,
            submitter: String::new(),
            work: WorkTracker::default(),
        }
    }

    /// The assignment's definition.
    pub fn definition(&self) -> &Assignment {
        &self.definition
    }

    /// Starts the assignment on `run`, which was saved or shared with it.
    pub(crate) fn resumed(assignment: Assignment, run: &Run) -> Self {
        let mut open = Self::new(assignment);
        open.attempt.iter_mut().for_each(|attempt| attempt.adopt_design(&open.definition, run));
        open
    }

    /// Replaces `previous`. If only the answers to exercises differ, a run that has passed stays passed.
    pub(crate) fn replacing(previous: Option<Self>, assignment: Assignment, run: &Run) -> Self {
        let new = Self::resumed(assignment, run);
        let blank =
            |open: &Self| Some(personalize(&open.definition.text, open.scheme.student.as_ref()?, &[]));
        match previous.filter(|previous| blank(previous).is_some_and(|text| Some(text) == blank(&new))) {
            Some(previous) => Self { definition: new.definition, scheme: new.scheme, ..previous },
            None => new,
        }
    }

    /// Whether the student has yet to enter the ID that selects a variant.
    pub fn needs_student(&self) -> bool {
        self.scheme.is_personal() && self.scheme.student.is_none()
    }

    /// If this is a practice problem that has been won, its score, which is better when lower.
    pub fn winning_score(&self) -> Option<usize> {
        self.score.filter(|_| self.scheme.practice.is_problem())
    }

    /// Whether a submission could earn any points.
    pub fn can_submit(&self) -> bool {
        self.is_passed() && self.winning_score().is_none() || self.scheme.has_parts() && !self.needs_student()
    }

    /// The number of exercises without an answer.
    pub fn unanswered_count(&self) -> usize {
        self.scheme.answers.iter().filter(|answer| answer.trim().is_empty()).count()
    }

    /// The link parameter that opens this assignment as the copy of `student`, with these answers.
    pub fn link_param_for(&self, student: &str, answers: &[String]) -> String {
        format!(
            "assignment={}",
            lessons::format::link_encoding::encode_text_for_url(&personalize(
                &self.definition.text,
                student,
                answers
            ))
        )
    }

    /// Whether the starting run waits for the learner's moves.
    pub fn takes_moves(&self) -> bool {
        self.definition
            .given
            .as_ref()
            .is_some_and(|given| sim::command::moves::ends_in_mode(&given.run.commands))
    }

    /// Whether its title takes the place of the lab's in the top bar.
    pub fn is_named_in_top_bar(&self) -> bool {
        self.scheme.practice.is_problem() || self.stage().is_some()
    }

    /// Whether the assignment's text is divided into sections.
    pub fn has_long_handout(&self) -> bool {
        self.handout.iter().any(|block| matches!(block, Block::Heading(..)))
    }

    pub fn kind(&self) -> ProblemKind {
        ProblemKind::of(&self.definition, &self.scheme)
    }

    pub fn is_being_graded(&self) -> bool {
        matches!(self.status, GradingStatus::Grading(..))
            || self.suite.as_ref().is_some_and(TestSuite::is_running)
    }

    /// Whether a run has passed, or the current program has passed every named test.
    pub fn is_passed(&self) -> bool {
        matches!(self.status, GradingStatus::Passed(..))
            || self.suite.as_ref().is_some_and(TestSuite::is_passed)
    }

    /// Whether the run, if one is asked for, has passed, and every exercise has an answer.
    pub fn is_complete(&self) -> bool {
        (self.is_passed() || !self.definition.has_run_task()) && self.unanswered_count() == 0
    }

    /// Whether the learner's next step is on the task's page: their ID, an exercise or the debrief.
    pub(crate) fn is_task_page_next(&self) -> bool {
        self.needs_student()
            || self.winning_score().is_some()
            || !self.exercises.is_empty() && (self.is_passed() || !self.definition.has_run_task())
    }

    pub(super) fn passed_run(&self) -> Option<(&Run, RunPosition)> {
        if let GradingStatus::Passed(run, shown) = &self.status { Some((run, *shown)) } else { None }
    }

    pub(super) fn pass(&mut self, run: Run, shown: RunPosition, saved: &SavedState) {
        self.score = Some(if self.attempt.is_some() {
            saved
                .best_score(&self.definition)
                .unwrap_or_else(|| saved.fact_count(&self.work_name(), Fact::Failure) + 1)
        } else {
            self.command_count(&run)
        });
        self.status = GradingStatus::Passed(run, shown);
        self.unmet_requirements.clear();
    }

    /// The reasons why the most recently graded run failed, as messages for the learner. Empty if it passed or no run has been
    /// graded.
    pub fn unmet_requirements(&self) -> &[String] {
        &self.unmet_requirements
    }

    /// The link parameters that describe the assignment.
    pub fn link_params(&self) -> String {
        assignment_link_params(&self.definition)
    }

    /// A link to the assignment with the run that passed, or with the current run if none has.
    fn submission_link(&self, playback: &Playback) -> String {
        let current = self.definition.run_to_submit(playback.run());
        let link = match &self.status {
            GradingStatus::Passed(run, shown) => run.to_link(*shown, None),
            _ if current != *playback.run() => current.to_link(RunPosition::end_of(current.end), None),
            _ => playback.shareable_link(),
        };
        link + self.link_params().as_str()
    }

    /// A link to the assignment with `program` in its starting run. Named tests take nothing else from a submission.
    fn program_submission_link(&self, program: &str) -> Option<String> {
        let mut run = self.definition.given.as_ref().filter(|_| self.suite.is_some())?.run.clone();
        run.parameters.set_code(Some(ProgramSource::new(program)));
        Some(run.to_link(RunPosition::START, None) + self.link_params().as_str())
    }

    /// Whether this is a practice problem that asks only for a repaired program.
    pub fn is_repair(&self) -> bool {
        self.is_repair
    }

    /// The number of commands for which `run` is scored.
    pub fn command_count(&self, run: &Run) -> usize {
        self.definition.learner_command_count(run) + super::practice::timed_fault_count(&self.definition, run)
    }

    /// Does one frame's work: grades the run if it appears to meet the goal. Returns whether the assignment was passed in this
    /// call, and whether more work remains. If `has_survived` is true, the grader skips its search, which already passed.
    fn poll_assignment_grading(
        &mut self,
        playback: &Playback,
        saved: &SavedState,
        has_survived: bool,
    ) -> (bool, bool) {
        let was_passed = self.is_passed();
        if let Some(attempt) = &mut self.attempt {
            let is_busy = attempt.poll();
            if was_passed || !attempt.is_passed() {
                return (false, is_busy);
            }
            let design = attempt.design.clone();
            self.pass(design, RunPosition::START, saved);
            return (true, true);
        }
        if was_passed || self.needs_student() || !self.definition.has_run_task() {
            return (false, false);
        }
        // The test of a repair is all that grading would do.
        if self.is_repair() {
            if has_survived {
                let run = self.definition.run_to_submit(playback.run());
                let end = RunPosition::end_of(run.end);
                self.pass(run, end, saved);
            }
            return (has_survived, false);
        }
        match std::mem::replace(&mut self.status, GradingStatus::Unsolved) {
            GradingStatus::Grading(run, shown, mut grader) if run == *playback.run() => {
                if !grader.advance(GRADING_EVENTS_PER_FRAME) {
                    self.status = GradingStatus::Grading(run, shown, grader);
                    return (false, true);
                }
                let mark = grader.grade();
                if mark.done == Some(true) {
                    self.pass(self.definition.run_to_submit(&run), shown, saved);
                    return (true, false);
                }
                self.unmet_requirements.clone_from(&mark.why);
                self.last_failed_run = Some(run);
                (false, false)
            }
            _ if self.last_failed_run.as_ref() == Some(playback.run()) => (false, false),
            _ if !self.definition.appears_to_meet_requirements(playback) => (false, false),
            _ => {
                let (run, shown) = (playback.run().clone(), playback.shown_moment());
                let mut grader = Grader::new(&self.definition, &self.definition.run_to_submit(&run), shown);
                if has_survived {
                    grader.skip_search();
                }
                self.status = GradingStatus::Grading(run, shown, Box::new(grader));
                (false, true)
            }
        }
    }
}

impl State {
    /// Opens an assignment where the learner left it, or else at its starting run, and shows its instructions.
    pub fn open_assignment(&mut self, assignment: Assignment) {
        self.start_assignment(assignment);
        self.resume_work();
        self.introduce_assignment();
    }

    /// Like [`State::open_assignment`], for a link without a run. It may still bring a student's answers.
    pub(crate) fn open_linked_assignment(&mut self, assignment: Assignment) {
        self.start_assignment(assignment);
        self.resume_work_unless_linked(false);
        self.introduce_assignment();
    }

    fn start_assignment(&mut self, assignment: Assignment) {
        let open = ActiveAssignment::new(assignment);
        self.show_starting_run(&open);
        self.linked_work = None;
        self.assignment = Some(open);
    }

    fn introduce_assignment(&mut self) {
        if let Some(open) = self.assignment.as_ref().filter(|open| !open.shows_outside_work()) {
            self.saved.remember_student(open);
        }
        // The board has the task beside it.
        if self.assignment.as_ref().is_none_or(|open| !open.takes_moves() || open.is_task_page_next()) {
            self.show_assignment_task();
        }
    }

    pub(super) fn show_starting_run(&mut self, open: &ActiveAssignment) {
        if let Some(given) = &open.definition.given {
            // An incident's settings are part of its answer.
            let run =
                if open.scheme.incident.is_defined() { Run::new(given.run.lab()) } else { given.run.clone() };
            // By the end of time zero the nodes have started, so they can be crashed.
            let shown = RunPosition::end_of(if open.takes_moves() {
                run.end
            } else {
                open.scheme.practice.opens_at.min(run.end)
            });
            self.show_opened_run(run::ParsedRun { run, shown, digest: None, warning: None });
            if open.suite.is_some() {
                self.saved.layout.open_side_panel(SidePanelTab::ViolationSearch);
            } else if open.scheme.practice.is_problem() && open.kind() == ProblemKind::Puzzle {
                self.pace.factor = self.pace.factor.min(1.0);
                // A puzzle is solved on the cluster, even if the lab has a program.
                self.collapse_editor();
            }
            if open.scheme.figure() == Some(MESSAGES_FIGURE) {
                self.show_view(MESSAGES_TAB_ID);
            }
        }
    }

    /// Shows the open assignment's instructions or debrief: in a dialog, or on the problem page if it has one.
    pub(crate) fn show_assignment_task(&mut self) {
        self.pause_playback();
        self.overlay = Some(Overlay::AssignmentInstructions);
        let open = self.assignment.as_mut().filter(|open| !open.needs_student());
        if let Some(attempt) = open.and_then(|open| open.attempt.as_mut()) {
            (attempt.is_run_shown, self.overlay) = (false, None);
        }
    }

    /// The design brief or incident whose page takes the place of the workbench, if any.
    pub fn shown_problem(&self) -> Option<(&ActiveAssignment, &Attempt)> {
        let open = self.assignment.as_ref()?;
        Some((open, open.attempt.as_ref().filter(|attempt| !attempt.is_run_shown)?))
    }

    pub fn is_problem_page_shown(&self) -> bool {
        self.shown_problem().is_some()
    }

    /// Whether the workbench shows, unchanged, a run that failed the test of a design or a remedy.
    pub fn is_showing_missed_requirement(&self) -> bool {
        self.assignment.as_ref().is_some_and(|open| open.attempt.is_some() && !open.is_passed())
            && self.visible_summary().is_some_and(|it| it.is_summary_of(self.playback.run()))
    }

    /// Whether the workbench shows, unchanged, a run from a passed test.
    pub fn is_showing_passing_sample(&self) -> bool {
        self.visible_summary()
            .is_some_and(|it| it.origin == RunOrigin::PassedTest && it.is_summary_of(self.playback.run()))
    }

    pub fn apply_problem_action(&mut self, action: ProblemAction) {
        let Some(mut open) = self.assignment.take() else { return };
        let is_passed = open.is_passed();
        if let Some(attempt) = &mut open.attempt {
            if let ProblemAction::OpenRun { run, shown, caption, missed } = action {
                let origin = match missed {
                    Some(quantity) => RunOrigin::MissedLimit(quantity),
                    // The replay of a solved incident has the original settings.
                    None if is_passed && run.parameters == attempt.design.parameters => RunOrigin::PassedTest,
                    None => RunOrigin::Other,
                };
                attempt.missed_measure = missed.and_then(|it| it.measure());
                attempt.is_run_shown = true;
                // The run is part of the problem, so Back does not stop at it.
                self.playback = Playback::new(*run);
                self.playback.seek(shown);
                self.reset_for_new_run();
                self.saved.layout.reveal_all_panels();
                self.show_default_figure();
                self.start_summarizing_test_run(shown, &caption, origin);
                // A run that misses a limit on a measure has no violation to picture.
                if shown.at == self.playback.run().end {
                    self.saved.layout.logs = true;
                    self.show_view(CHARTS_TAB_ID);
                    self.linkable_view_state.timeline_range = Some((sim::Time::ZERO, shown.at));
                    self.linkable_view_state.is_timeline_range_unapplied = true;
                }
            } else {
                attempt.apply(action, &open.definition, &open.scheme);
                // Links and the saved state get a brief's design from the open run.
                if attempt.investigation.is_none()
                    && self.playback.run().parameters != attempt.design.parameters
                {
                    self.playback = Playback::new(attempt.design.clone());
                }
            }
        }
        self.assignment = Some(open);
        self.save_work();
    }

    /// Continues grading, and announces a pass once. Returns whether more work remains.
    pub(crate) fn poll_assignment_grading(&mut self) -> bool {
        let has_survived = self.assignment.is_some() && self.has_passed_conclusively();
        let tested = self.test_suite().is_some().then(|| run::on_demand::call(|| self.poll_named_tests()));
        let Some(open) = &mut self.assignment else { return false };
        let was_being_graded = open.is_being_graded();
        let (done, working) =
            tested.unwrap_or_else(|| open.poll_assignment_grading(&self.playback, &self.saved, has_survived));
        if let Some(score) = open.winning_score().filter(|_| done) {
            // The debrief gives the answer away, so only the first win's attempts count.
            open.is_repeat = open.attempt.is_some() && self.saved.best_score(&open.definition).is_some();
            if !open.is_repeat && !open.shows_outside_work() {
                self.saved.record_win(&open.definition, score);
            }
            self.is_selected_by_user = false;
            self.show_assignment_task();
        } else if done && self.overlay != Some(Overlay::SubmitAssignment) {
            let message = match open.unanswered_count() {
                _ if open.shows_outside_work() => "The work in this link passes",
                0 if open.stage().is_some() => "Stage complete. Your program passes every test",
                0 => "Assignment complete. Press “Submit” when you are ready",
                _ => "Your run passes. Press “Show task” to answer the exercises",
            };
            self.pause_playback();
            self.toasts.show_message(message);
        } else if was_being_graded
            && open.last_failed_run.as_ref() == Some(self.playback.run())
            && let Some(reason) = open.unmet_requirements.first()
        {
            self.toasts.show_message(format!("Not solved yet: {reason}"));
        }
        if done {
            self.save_pass();
        }
        self.save_work_after_frame();
        working
    }

    /// The link that a learner submits: the assignment with the run that passed, or with the current run if none has. If it has
    /// named tests, the link carries every file as it is in the editor.
    pub fn submission_link(&self) -> String {
        let Some(open) = &self.assignment else { return self.playback.shareable_link() };
        open.program_submission_link(self.edited_program())
            .unwrap_or_else(|| open.submission_link(&self.playback))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use actions::Action;
    use actions::command::MenuCommand;

    fn wait(state: &mut State) {
        while state.tick(0.1) {}
    }

    fn lab() -> State {
        let mut state =
            State::new(Playback::new(Run::new(catalog::lab("raft").unwrap())), SavedState::default());
        state.saved.layout.reveal_all_panels();
        state.playback.jump_to(RunPosition::end_of(sim::Time::millis(2_000)));
        state
    }

    fn done(state: &State) -> bool {
        state.assignment.as_ref().unwrap().is_passed()
    }

    #[test]
    fn a_brief_that_is_opened_again_keeps_its_design() {
        let (mut state, brief) = (lab(), super::super::practice::find("design-config-store").unwrap());
        state.apply_action(brief.open_action());
        state.apply_problem_action(ProblemAction::Set("heartbeat", "70ms".to_owned()));
        let design = state.shown_problem().unwrap().1.design.clone();
        state.apply_action(Action::Assign(None));
        state.apply_action(brief.open_action());
        assert_eq!(state.shown_problem().unwrap().1.design, design);
    }

    /// Opens the run in which a small Raft brief misses `requirement`.
    fn opened_miss(requirement: &str) -> State {
        let text = format!(
            "---\ntitle: T\nlab: raft nodes=3\nfor: 5s\nseeds: 1\ncharts: latency\n\
             scenario: S | 2s crash n3; 4s restart n3\nrequire: {requirement} | R\n---\n"
        );
        let mut state = lab();
        state.open_assignment(Assignment::parse("b.md", &text).unwrap());
        state.apply_problem_action(ProblemAction::Test);
        state.run_frames_until_idle();
        let test = state.assignment.as_ref().unwrap().attempt.as_ref().unwrap().test.as_ref().unwrap();
        let result = test.misses().next().unwrap().1.clone();
        let ((run, shown), missed) = (result.miss.unwrap(), result.quantity);
        state.apply_problem_action(ProblemAction::OpenRun {
            run: Box::new(run),
            shown,
            caption: result.text,
            missed,
        });
        state.run_frames_until_idle();
        state
    }

    #[test]
    fn a_missed_count_opens_at_the_first_counted_fact_with_the_briefs_charts() {
        let state = opened_miss("count(crashed, n3) <= 0");
        assert_eq!(state.playback.shown_moment().at, sim::Time::millis(2_000));
        assert_eq!(state.selected_chart_ids(), ["latency"]);
    }

    #[test]
    fn a_passing_designs_run_is_not_told_as_a_failure() {
        let text = "---\ntitle: T\nlab: raft nodes=3\nfor: 8s\nseeds: 1\n\
            scenario: S | 1s crash n1; 1s crash n2\nrequire: linearizable\n---\n";
        let mut state = lab();
        state.open_assignment(Assignment::parse("b.md", text).unwrap());
        state.apply_problem_action(ProblemAction::Test);
        state.run_frames_until_idle();
        let (open, attempt) = state.shown_problem().unwrap();
        let run = Box::new(open.scheme.scenarios.all()[0].run(&attempt.design, 0).unwrap());
        let shown = RunPosition::end_of(run.end);
        state.apply_problem_action(ProblemAction::OpenRun {
            run,
            shown,
            caption: "Met".to_owned(),
            missed: None,
        });
        state.run_frames_until_idle();
        assert!(state.playback.harm().is_some());
        assert!(state.visible_summary().unwrap().story().is_none());
        assert_eq!(state.verdict_headline().words, "Requirements met");
    }

    #[test]
    fn a_missed_message_budget_lists_the_most_frequent_messages() {
        let state = opened_miss("messages_per_request() <= 0");
        let steps = &state.visible_summary().unwrap().generated_summary().chapters;
        assert!(
            steps.iter().any(
                |it| it.description.contains("between nodes") && it.description.contains("AppendEntries")
            ),
            "{steps:?}"
        );
    }

    #[test]
    fn an_assignment_passes_when_its_goal_holds_within_the_fault_limit() {
        let mut state = lab();
        let link = state.playback.shareable_link();
        state
            .open_link_or_run_text(&format!("#{link}&task=Crash%20the%20second&goal=down(n2)&faults=1"))
            .unwrap();
        wait(&mut state);
        assert!(!done(&state));
        state.apply_action(Action::Do(sim::command::parse_command("crash n1").unwrap()));
        state.apply_action(Action::Do(sim::command::parse_command("crash n2").unwrap()));
        wait(&mut state);
        assert!(!done(&state), "with two faults it does not count");
        state.apply_action(Action::Menu(MenuCommand::Undo));
        state.apply_action(Action::Menu(MenuCommand::Undo));
        state.apply_action(Action::Do(sim::command::parse_command("crash n2").unwrap()));
        wait(&mut state);
        assert!(done(&state));
        // Later commands do not change the submission.
        let handed_in = state.submission_link();
        state.apply_action(Action::Do(sim::command::parse_command("restart n2").unwrap()));
        wait(&mut state);
        assert_eq!(state.submission_link(), handed_in);
        let mut teacher = State::restore(SavedState::default());
        teacher.open_link_or_run_text(&format!("#{handed_in}")).unwrap();
        wait(&mut teacher);
        assert!(done(&teacher), "what is handed in is graded where it is opened");
    }

    #[test]
    fn an_assignment_from_a_file_opens_its_run_and_survives_a_reload() {
        let text = "---\ntitle: Break it # & \nlab: raft seed=7 nodes=3\nfor: 10s\ngoal: down(n2)\n---\nCrash **n2**.\n";
        let asked = Assignment::parse("x.md", text).unwrap();
        let mut state = State::at_welcome_screen(SavedState::default());
        state
            .open_link_or_run_text(&format!("#{}", assignment_link_params(&asked).trim_start_matches('&')))
            .unwrap();
        assert_eq!(state.playback.run(), &asked.given.as_ref().unwrap().run);
        wait(&mut state);
        assert!(
            state.playback.view().actors.iter().all(|actor| actor.status == sim::view::ActorStatus::Up),
            "nodes can be crashed at once"
        );
        state.playback.jump_to(RunPosition::end_of(sim::Time::millis(2_000)));
        state.apply_action(Action::Do(sim::command::parse_command("put c1 list=milk").unwrap()));
        let saved = SavedState::from_json(&state.to_saved_state().to_json()).unwrap();
        let again = State::restore(saved);
        assert_eq!(again.assignment.as_ref().map(ActiveAssignment::definition), Some(&asked));
        assert_eq!(again.playback.run(), state.playback.run());
        assert!(state.url_fragment().unwrap().contains("&assignment="));
    }
}
