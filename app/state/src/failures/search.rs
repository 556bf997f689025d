//! The automatic search for a run that violates a guarantee.
//!
//! The search runs in the background. Its first failure is described at once, and can be opened while it is being shrunk. Otherwise
//! the shrunk run opens at the moment of the violation. The learner's own run is kept as a branch, and Undo returns to it.

use std::sync::{Mutex, PoisonError};

use actions::command::MenuCommand;
use actions::text_format::format_count_with_noun;
use actions::{Answer, Selection, SidePanelTab};
use lessons::assignment::judge::test_result::{TestFailure, TestOutcome};
use lessons::assignment::judge::{Judge, Status};
use run::search::failure_search::{
    CoverageReport, FailureSearch, FoundViolation, SearchBudget, SearchGoal, SearchProgress, ShrinkStats,
    Variation, describe_coverage, relevant_potholes,
};
use run::story::allowed::{Allowed, AllowedSearch};
use run::verdict::guarantees;
use run::{Playback, Run};
use sim::lab::InvariantMode;
use sim::{Lab, RunPosition, Span, Time};

use crate::State;
use crate::background::{self, FailureSearchStatus};
use crate::programs::challenge::ExerciseFailingRuns;

/// When a failing run that the search found is played, playback starts this long before the run's first fault or other command.
const PLAYBACK_MARGIN_BEFORE_FIRST_COMMAND: Span = Span::millis(300);
/// The interval for polling a background search, in seconds.
pub(crate) const POLL_INTERVAL_SECONDS: f64 = 0.1;
/// The number of events that a challenge's judge simulates per frame.
const JUDGED_EVENTS_PER_FRAME: u64 = 4_000;
/// The same for the search for allowed anomalies.
const ALLOWED_EVENTS_PER_FRAME: u64 = 8_000;

/// A built-in protocol without potholes is unlikely to fail, so its search budget is divided by this to give a quick answer.
const CORRECT_LAB_BUDGET_DIVISOR: u64 = 10;
/// Repeating a search that found nothing makes it this many times longer.
const LONGER_SEARCH_FACTOR: u64 = 10;

/// A background search for a run that violates a guarantee. It keeps its result after it has ended.
pub struct ViolationSearch {
    base_run: Run,
    /// The setup of the task when the search started. A change to it, or to the program, puts the result out of date.
    task_setup: Run,
    /// The text of the nodes' program, if they run one.
    program: Option<String>,
    goal: SearchGoal,
    budget: SearchBudget,
    /// What the search has tried exhaustively. It is set when the search ends.
    exhaustive_coverage: Option<String>,
    /// It is set when the search ends without a failure.
    coverage_report: Option<CoverageReport>,
    /// The background task, or `None` once it has ended.
    background_task: Option<background::BackgroundFailureSearch>,
    status: FailureSearchStatus,
    was_stopped: bool,
    /// In a challenge, the judge whose search this is, until it has a verdict. The mutex is never contended. It is there because
    /// a running simulation is not `Sync`, and this type must be.
    judge: Option<Mutex<Judge>>,
    /// Whether the judge has yet to finish the checks that come before its search.
    is_judge_busy: bool,
    has_earlier_failures: bool,
    /// The judge's verdict, unless a run has violated a guarantee.
    outcome: Option<TestOutcome>,
    coverage: background::SearchAttemptCounts,
    /// Why some run could not be checked, once the search has ended.
    doubt: Option<String>,
    /// The failure that the learner was first told of.
    announced_failure: Option<(Run, FoundViolation, ShrinkStats)>,
    /// Whether the learner opened that failure while it was being shrunk, and has not asked for the shrunk run since.
    was_opened_early: bool,
    /// In free play, the search for the anomalies that the settings allow. The mutex is there for the same reason as the judge's.
    allowed_search: Option<Mutex<AllowedSearch>>,
    allowed: Option<Allowed>,
}

impl ViolationSearch {
    fn start_in_background(
        state: &State,
        search: FailureSearch,
        base_run: Run,
        budget: SearchBudget,
    ) -> Self {
        let mut background_task = background::BackgroundFailureSearch::run(search, None);
        // Only a poll may end the search, because a judge may have other checks to make first.
        let status = FailureSearchStatus { ended: false, ..background_task.poll_status() };
        let background_task = Some(background_task);
        Self {
            base_run,
            task_setup: state.task_setup(),
            program: state.program_text().map(str::to_owned),
            goal: state.search_goal(),
            budget,
            exhaustive_coverage: None,
            coverage_report: None,
            background_task,
            status,
            was_stopped: false,
            judge: None,
            is_judge_busy: false,
            has_earlier_failures: false,
            outcome: None,
            coverage: background::SearchAttemptCounts::default(),
            doubt: None,
            announced_failure: None,
            was_opened_early: false,
            allowed_search: None,
            allowed: None,
        }
    }

    pub fn is_running(&self) -> bool {
        self.background_task.is_some()
    }

    pub fn lab(&self) -> &'static dyn Lab {
        self.base_run.lab()
    }

    /// The run that the search varies.
    pub fn base_run(&self) -> &Run {
        &self.base_run
    }

    pub fn program(&self) -> Option<&str> {
        self.program.as_deref()
    }

    pub fn goal(&self) -> SearchGoal {
        self.goal
    }

    /// Whether the learner stopped the search before it had finished.
    pub fn was_stopped(&self) -> bool {
        self.was_stopped
    }

    /// The smallest failing run so far, with its violation and how much it has been shrunk.
    pub fn smallest_failing_run(&self) -> Option<(&Run, &FoundViolation, ShrinkStats)> {
        self.status.best.as_ref().map(|(run, violation, shrink_stats)| (run, violation, *shrink_stats))
    }

    /// The failure to describe and open. It stays the same while shrinking goes on, and while the learner has it open.
    pub fn shown_failure(&self, open_run: &Run) -> Option<(&Run, &FoundViolation, ShrinkStats)> {
        match &self.announced_failure {
            Some((run, violation, stats)) if self.is_running() || self.is_open_early(open_run) => {
                Some((run, violation, *stats))
            }
            _ => self.smallest_failing_run(),
        }
    }

    fn is_open_early(&self, open_run: &Run) -> bool {
        self.was_opened_early && self.announced_failure.as_ref().is_some_and(|(run, ..)| run == open_run)
    }

    /// Whether the search has used its whole budget without finding a failure, and its runs had requests and could be checked.
    pub fn has_passed(&self) -> bool {
        let is_conclusive = !self.is_idle() && self.doubt.is_none();
        self.coverage.has_used_budget && is_conclusive && self.status.best.is_none() && !self.is_judge_busy
    }

    /// What the settings allow, once that is known.
    pub fn allowed(&self) -> Option<&Allowed> {
        self.allowed.as_ref()
    }

    pub fn doubt(&self) -> Option<&str> {
        self.doubt.as_deref()
    }

    /// Whether the search has tried some runs, and no client sent a request in any of them.
    pub fn is_idle(&self) -> bool {
        self.coverage.is_idle && self.status.tried.0 > 0
    }

    /// Whether the search is the set of trials that a lesson or an assignment asks for.
    pub fn is_test(&self) -> bool {
        matches!(self.budget, SearchBudget::Tests(_))
    }

    /// Whether the program passes the runs in which its earlier versions failed, and has failed no other yet.
    pub fn passes_earlier_failures(&self) -> bool {
        self.has_earlier_failures && !self.is_judge_busy && self.status.best.is_none()
    }

    /// The fraction of the budget that has been used.
    pub fn share_done(&self) -> Option<f32> {
        self.coverage.share_of_budget()
    }

    /// The verdict on a challenge, once there is one, unless a run has violated a guarantee.
    pub fn outcome(&self) -> Option<&TestOutcome> {
        self.outcome.as_ref()
    }

    /// Says what the search has tried exhaustively, once it has ended.
    pub fn exhaustive_coverage(&self) -> Option<&str> {
        self.exhaustive_coverage.as_deref()
    }

    /// Describes the search's progress in a sentence.
    pub fn describe_progress(&self) -> String {
        if let Some((passed, all)) =
            self.coverage.budget_used.filter(|_| self.is_test() && self.status.best.is_none())
        {
            let so_far = if passed < all { " so far" } else { "" };
            return format!("Passed {passed} of {}{so_far}", format_count_with_noun(all, "trial"));
        }
        let (attempts, events) = self.status.tried;
        let tried = format!(
            "{} ({})",
            format_count_with_noun(attempts, "run"),
            format_count_with_noun(events, "event")
        );
        match (&self.status.progress, self.is_running()) {
            (SearchProgress::Hunting { found: 0, .. }, true) => {
                format!("Tried {tried} without finding a violation yet")
            }
            (SearchProgress::Hunting { found, .. }, true) => {
                format!(
                    "Tried {tried} and found {}. Trying a few more to find the simplest",
                    format_count_with_noun(*found as u64, "failure")
                )
            }
            // Several failures are shrunk in turn, so the count of the current one would jump about.
            (SearchProgress::Shrinking { .. }, true) => {
                "Found a failure. Shrinking it to the fewest commands".to_owned()
            }
            // A search that begins with a failure has counted no runs.
            _ if attempts == 0 && self.status.best.is_some() => "The first run failed".to_owned(),
            _ => format!("Tried {tried}"),
        }
    }

    /// Polls the background search and updates `status`. Returns true only from the call that sees the search end.
    fn poll_for_completion(&mut self) -> bool {
        if !self.is_running() {
            return false;
        }
        if self.is_judge_busy && !self.was_stopped {
            self.poll_judge();
        }
        if !self.status.ended && (!self.is_judge_busy || self.was_stopped) {
            self.poll_background_task();
        }
        if self.status.ended {
            (self.background_task, self.judge) = (None, None);
        }
        self.status.ended
    }

    /// Does one frame's work on the checks that come before the search. If one of them fails, the search ends.
    fn poll_judge(&mut self) {
        let Some(judge) = &mut self.judge else { return };
        let judge = judge.get_mut().unwrap_or_else(PoisonError::into_inner);
        let status = judge.advance(JUDGED_EVENTS_PER_FRAME);
        self.is_judge_busy = status == Status::Working;
        if status != Status::Done {
            return;
        }

        let best = judge.verdict().counterexample().map(|(run, violation)| {
            let stats = ShrinkStats { before: run.commands.len(), after: run.commands.len(), attempts: 1 };
            (run.clone(), violation.clone(), stats)
        });
        self.outcome = best.is_none().then(|| judge.verdict().outcome.clone());
        self.status =
            FailureSearchStatus { progress: SearchProgress::Done, best, ended: true, ..self.status };
    }

    fn poll_background_task(&mut self) {
        let Some(running) = &mut self.background_task else { return };
        // Read first, so that it never counts a run whose failure the status does not show yet.
        self.coverage = running.coverage();
        self.doubt = running.doubt();
        self.status = running.poll_status();
        if !self.status.ended {
            return;
        }

        self.coverage = running.coverage();
        self.doubt = running.doubt();
        self.exhaustive_coverage = describe_coverage(&self.base_run, &running.covered_cases());
        if self.status.best.is_some() {
            return;
        }
        let mut exercised = running.exercised();
        if let Some(judge) =
            self.judge.take().filter(|_| self.coverage.has_used_budget && !self.is_judge_busy)
        {
            let mut judge = judge.into_inner().unwrap_or_else(PoisonError::into_inner);
            judge.finish_search(running.outcome(&self.status));
            let verdict = judge.finish();
            (self.outcome, exercised) = (Some(verdict.outcome), verdict.coverage);
        }
        self.coverage_report = Some(CoverageReport::new(&self.base_run, &exercised));
    }

    fn stop(&mut self) {
        if let Some(running) = &mut self.background_task {
            running.stop();
            self.was_stopped = true;
        }
    }
}

/// A lab's ID and definition. The labs that assignments define share one ID.
type LabKey = (&'static str, Option<&'static str>);

fn lab_key(lab: &dyn Lab) -> LabKey {
    (lab.about().id, lab.definition())
}

/// The state of the panel that searches for violations: the options that the user has chosen, and the latest search.
#[derive(Default)]
pub struct SearchPanelState {
    selected_goal: Option<(LabKey, SearchGoal)>,
    keeps_existing_commands: bool,
    latest_search: Option<ViolationSearch>,
    earlier_exercise_failures: ExerciseFailingRuns,
    max_events: Option<u64>,
}

impl SearchPanelState {
    /// Limits the events of each search in free play, for tests.
    pub fn limit_events(&mut self, max_events: u64) {
        self.max_events = Some(max_events);
    }

    /// The search goal that the user has selected for `lab`, or [`SearchGoal::AnyViolation`] if their last selection was for
    /// another lab or they have made none.
    pub fn selected_goal(&self, lab: &dyn Lab) -> SearchGoal {
        self.selected_goal
            .filter(|(of, _)| *of == lab_key(lab))
            .map_or(SearchGoal::AnyViolation, |(_, goal)| goal)
    }

    /// Whether the search keeps the open run's commands in every run that it tries, instead of starting from a run without
    /// commands.
    pub fn includes_open_run_commands(&self) -> bool {
        self.keeps_existing_commands
    }

    pub fn latest_search(&self) -> Option<&ViolationSearch> {
        self.latest_search.as_ref()
    }

    pub fn is_running(&self) -> bool {
        self.latest_search.as_ref().is_some_and(ViolationSearch::is_running)
    }

    /// The number of seconds until the next poll, while a search is running.
    pub fn seconds_until_next_poll(&self) -> Option<f64> {
        self.is_running().then_some(POLL_INTERVAL_SECONDS)
    }
}

/// Lists the properties that a search in this run can try to violate, as `(goal, ID, one-line definition)`. The first entry is
/// "any guarantee". Next come the guarantees that the lab promises with the run's settings, and then its other safety invariants.
pub fn available_search_goals(run: &Run) -> Vec<(SearchGoal, &'static str, &'static str)> {
    let lab = run.lab();
    let mut goals =
        vec![(SearchGoal::AnyViolation, "any guarantee", "Stop at the first violation of any guarantee")];
    let claims = lab.claims(&run.parameters);
    let claimed = |id: &'static str| {
        (SearchGoal::Guarantee(id), id, guarantees::describe_guarantee(lab, id).definition)
    };
    goals.extend(claims.iter().map(|claim| claimed(claim.guarantee)));
    let is_claimed = |name: &str| claims.iter().any(|claim| claim.guarantee == name);
    for (at, invariant) in lab.invariants().iter().enumerate() {
        let is_watched = !lab.only_claimed().contains(&invariant.name);
        if invariant.mode == InvariantMode::Always && is_watched && !is_claimed(invariant.name) {
            goals.push((SearchGoal::Invariant(at), invariant.name, invariant.doc));
        }
    }
    goals
}

/// A short title for a violation that the search found, used in toasts and as the name of the failing run's branch.
fn violation_headline(lab: &'static dyn Lab, violation: &FoundViolation) -> String {
    guarantees::violation_headline(lab, violation.goal.guarantee_id(lab), &violation.sentence)
}

/// Returns `found` with the program that `open` runs, which the learner may have edited since the search.
pub fn with_program_of(open: &Run, found: &Run) -> Run {
    let mut run = found.clone();
    if open.has_same_lab(&run) && open.parameters.code() != run.parameters.code() {
        run.parameters.set_code(open.parameters.code().cloned());
        // The program determines which services exist.
        run.commands.retain(|timed| found.lab().check(&timed.command, &run.parameters).is_ok());
    }
    run
}

impl State {
    pub(crate) fn apply_search_action(&mut self, action: actions::ViolationSearchAction) {
        match action {
            actions::ViolationSearchAction::Choose(goal) => {
                self.search.selected_goal = Some((lab_key(self.lab()), goal))
            }
            actions::ViolationSearchAction::Keep(keep) => self.search.keeps_existing_commands = keep,
            actions::ViolationSearchAction::StartSearch => self.search_edited_program(),
            actions::ViolationSearchAction::BeginWith(name) => {
                if let Ok(goal) = SearchGoal::parse(&self.base_run_for_search(), name) {
                    self.search.selected_goal = Some((lab_key(self.lab()), goal));
                }
                self.show_tab(SidePanelTab::ViolationSearch);
                self.search_edited_program();
            }
            actions::ViolationSearchAction::StopSearch => {
                if let Some(search) = &mut self.search.latest_search {
                    search.stop();
                }
            }
            actions::ViolationSearchAction::Ready(at) => self.open_injected_bug_demo(at),
            actions::ViolationSearchAction::OpenFoundRun => self.open_found_run(false),
            actions::ViolationSearchAction::PlayFoundRun => self.open_found_run(true),
        }
    }

    /// Does one frame's work on the search for allowed anomalies. Returns whether there was any.
    pub(crate) fn poll_allowed_search(&mut self) -> bool {
        let Some(search) = self.search.latest_search.as_mut().filter(|search| !search.was_stopped) else {
            return false;
        };
        let Some(running) = &mut search.allowed_search else { return false };

        let running = running.get_mut().unwrap_or_else(PoisonError::into_inner);
        search.allowed = running.advance(ALLOWED_EVENTS_PER_FRAME).cloned();
        search.allowed_search.take_if(|_| search.allowed.is_some());
        true
    }

    fn search_edited_program(&mut self) {
        // Named tests read the editor themselves, and report a syntax error as their result.
        if self.test_suite().is_some() || self.run_edited_program() {
            self.start_violation_search_if_allowed();
        }
    }

    fn start_violation_search_if_allowed(&mut self) {
        if self.is_prediction_pending() {
            return self.toasts.show_message(crate::MAKE_PREDICTION_FIRST_MESSAGE);
        }
        if self.test_suite().is_some() {
            return run::on_demand::call(|| self.apply_test_action(actions::TestAction::RunAll));
        }
        if self.warn_if_external_program_missing() {
            return;
        }
        // An assignment allows the search only for testing a program. Otherwise the learner must find the failure.
        if self.assignment.as_ref().is_some_and(|open| open.definition().survives == 0) {
            return self
                .toasts
                .show_message("Automatic search is disabled during this assignment. Find the failure yourself, or leave the \
                     assignment");
        }
        self.start_violation_search();
    }

    fn start_violation_search(&mut self) {
        let (base_run, goal, budget) = (self.base_run_for_search(), self.search_goal(), self.search_budget());
        let Some(task) = self.challenge_task(&base_run, budget) else {
            let budget = self.search.max_events.map_or(budget, SearchBudget::Events);
            let search = FailureSearch::within(&base_run, goal, Variation::around(&base_run, &[]), budget);
            let allowed = run::on_demand::call(|| {
                AllowedSearch::new(&base_run, goal, Variation::around(&base_run, &[]))
            });
            self.search.latest_search = Some(ViolationSearch {
                allowed_search: Some(Mutex::new(allowed)),
                ..ViolationSearch::start_in_background(self, search, base_run, budget)
            });
            return;
        };

        // The search starts at once, while the judge makes its other checks.
        let earlier_failures = self.earlier_failures(&self.search.earlier_exercise_failures);
        let has_earlier_failures = !earlier_failures.is_empty();
        let mut judge = Judge::new(task.with_earlier_failures(earlier_failures));
        self.search.latest_search = judge.take_search().map(|search| ViolationSearch {
            judge: Some(Mutex::new(judge)),
            is_judge_busy: true,
            has_earlier_failures,
            ..ViolationSearch::start_in_background(self, search, base_run, budget)
        });
    }

    fn search_budget(&self) -> SearchBudget {
        if let Some(tests) = self.required_test_count() {
            return SearchBudget::Tests(tests);
        }
        let (run, goal) = (self.base_run_for_search(), self.search_goal());
        let has_pothole =
            run.lab().potholes().iter().any(|it| relevant_potholes::is_pothole_enabled(&run, it));
        match (
            self.passed_search().filter(|it| it.goal == goal).map(|it| it.budget),
            SearchBudget::default_for(&run),
        ) {
            _ if self.is_program_challenge() => SearchBudget::Unlimited,
            (Some(SearchBudget::Events(events)), _) => {
                SearchBudget::Events(events.saturating_mul(LONGER_SEARCH_FACTOR))
            }
            (_, SearchBudget::Events(events)) if !has_pothole && run.parameters.code().is_none() => {
                SearchBudget::Events(events / CORRECT_LAB_BUDGET_DIVISOR)
            }
            (_, usual) => usual,
        }
    }

    /// Whether `search` used the current settings and program.
    fn is_search_current(&self, search: &ViolationSearch) -> bool {
        search.base_run == self.base_run_for_search()
    }

    /// Whether the learner has changed a setting, the seed, the chaos level or the length since `search` started.
    pub fn has_task_changed_since(&self, search: &ViolationSearch) -> bool {
        search.task_setup != self.task_setup()
    }

    /// The latest search, if it used the current settings and program, and found no failure within its budget.
    pub fn passed_search(&self) -> Option<&ViolationSearch> {
        self.search.latest_search.as_ref().filter(|it| it.has_passed() && self.is_search_current(it))
    }

    /// What the latest search covered, if it used the current settings and program, and ended without a failure.
    pub fn coverage_report(&self) -> Option<&CoverageReport> {
        let search = self.search.latest_search.as_ref()?;
        search.coverage_report.as_ref().filter(|_| self.is_search_current(search))
    }

    /// Whether the judge has passed the current program.
    pub(crate) fn has_passed_conclusively(&self) -> bool {
        self.passed_search().is_some_and(|it| it.outcome == Some(TestOutcome::Passed))
    }

    /// The guarantee that a search tries to violate. In a challenge that is any guarantee, whatever the learner has selected.
    fn search_goal(&self) -> SearchGoal {
        if self.base_run_for_violation_search().is_some() {
            SearchGoal::AnyViolation
        } else {
            self.search.selected_goal(self.lab())
        }
    }

    /// Returns the run to which the violation search adds faults. In free play it has the learner's own settings and potholes, and
    /// the open run's commands only if the learner has chosen to keep them. In a programming exercise, it is the exercise's own run
    /// with the learner's program.
    fn base_run_for_search(&self) -> Run {
        match self.base_run_for_violation_search() {
            Some(challenge) => challenge,
            None if self.search.keeps_existing_commands => self.playback.own_run(),
            None => self.playback.chosen_run(),
        }
    }

    /// Restarts the running violation search if the user has changed the run's settings, potholes or faults, or the search goal,
    /// since it started.
    fn restart_search_if_inputs_changed(&mut self) {
        let Some(search) = self.search.latest_search.as_ref().filter(|search| search.is_running()) else {
            return;
        };
        if !search.base_run.has_same_lab(self.playback.run()) || search.is_open_early(self.playback.run()) {
            return;
        }
        if search.base_run != self.base_run_for_search() || search.goal != self.search_goal() {
            self.start_violation_search();
        }
    }

    /// Starts a search for violations if that is the open lesson's next action and no search is running.
    pub(crate) fn start_lesson_violation_search(&mut self) {
        if self.lesson.as_ref().is_some_and(|course| course.session().is_waiting_for_program_tests())
            && !self.search.is_running()
        {
            self.start_violation_search_if_allowed();
        }
    }

    /// Polls the running search. If the search panel is visible, the shrunk run opens when the search ends, unless the learner has
    /// already opened the failure. If the learner has moved on to something else, a toast announces the failure instead.
    pub(crate) fn poll_search(&mut self) {
        self.restart_search_if_inputs_changed();
        let ended = self
            .search
            .latest_search
            .as_mut()
            .is_some_and(|search| search.is_running() && search.poll_for_completion());
        self.record_passing_run_count();
        let is_first = (self.search.latest_search.as_mut()).is_some_and(|search| {
            let is_first = search.announced_failure.is_none() && search.status.best.is_some();
            if is_first {
                search.announced_failure = search.status.best.clone();
            }
            is_first
        });
        let Some(search) = self.search.latest_search.as_ref().filter(|_| ended || is_first) else { return };
        if let Some(tested) = search.has_passed().then(|| search.base_run.clone())
            && self.base_run_for_violation_search().as_ref() == Some(&tested)
        {
            return self.show_passed_program(tested);
        }
        if let Some(TestOutcome::Failed(failure)) = search.outcome().cloned() {
            return self.show_missed_goal(&failure);
        }
        if let (Some((run, ..)), Some(exercise)) = (search.smallest_failing_run(), self.exercise_id()) {
            self.search.earlier_exercise_failures.record_failure(exercise, run);
        }
        let found = search
            .smallest_failing_run()
            .map(|(_, violation, _)| violation_headline(search.lab(), violation));
        let same_lab = search.base_run.has_same_lab(self.playback.run());
        let layout = &self.saved.layout;
        let watched = self.overlay.is_none()
            && self.page.is_none()
            && layout.tab == SidePanelTab::ViolationSearch
            && self.is_inspector_shown();
        let is_open = match self.is_debugging() {
            true => self.debugger.answer == Answer::Panel(SidePanelTab::ViolationSearch),
            false => watched || layout.sheet == SidePanelTab::ViolationSearch,
        };
        let is_in_view = same_lab && is_open && !self.is_prediction_pending();
        match found {
            Some(_) if is_in_view && ended && !search.was_opened_early => self.open_found_run(false),
            Some(headline) if is_first && !is_in_view => {
                let panel = MenuCommand::SearchForViolation.entry().label;
                self.toasts.show_message(format!(
                    "The search found a failure ({headline}). Open “{panel}” to see it"
                ));
            }
            _ => {}
        }
    }

    /// Records in the playback how many tests the search has passed. A programming exercise uses
    /// this count to decide whether the learner's program passes. During such an exercise, a search counts only if it used the
    /// exercise's own settings and looked for any violation.
    fn record_passing_run_count(&mut self) {
        let Some(search) = self.search.latest_search.as_ref().filter(|search| !search.is_judge_busy) else {
            return;
        };
        if search.smallest_failing_run().is_some()
            || !matches!(search.status.progress, SearchProgress::Hunting { found: 0, .. })
        {
            return;
        }
        let parameters = match self.base_run_for_violation_search() {
            None => search.base_run.parameters.clone(),
            Some(base) if base == search.base_run && search.goal == SearchGoal::AnyViolation => {
                self.playback.parameters().clone()
            }
            Some(_) => return,
        };
        let (has_passed, passed) = (search.has_passed(), search.coverage.passed_test_count);
        let count = match search.budget {
            _ if search.is_idle() => 0,
            // The budget grows to include all of a lab's fault scripts, and the last trial counts only after those.
            SearchBudget::Tests(tests) if !has_passed => passed.min(tests.saturating_sub(1)),
            _ => passed,
        };
        self.playback.record_violation_free_runs(&parameters, count);
    }

    /// Switches to the tested run if the open one has a violation that the tests ignore, which would otherwise hide the pass.
    fn show_passed_program(&mut self, tested: Run) {
        if self.playback.has_violation() {
            self.playback.open_on_new_branch(tested, RunPosition::end_of(Time::ZERO), "passed");
            self.playback.jump_to(RunPosition::end_of(Time::ZERO));
            self.record_passing_run_count();
        }
        self.check_lesson_goal();
    }

    /// Opens the starting run at the moment that shows why the program misses the goal, and explains that as for a named test.
    fn show_missed_goal(&mut self, failure: &TestFailure) {
        let Some(missed) = failure.open().filter(|_| self.overlay.is_none() && self.page.is_none()) else {
            return;
        };

        if missed.run != *self.playback.run() {
            self.playback.open_on_new_branch(missed.run, missed.shown, "missed goal");
            self.rearm_alerts_after_run_edit();
        }
        self.pause_playback();
        self.seek(missed.shown);
        self.require_missed(failure);
    }

    /// Replaces a failure that was opened early with the shrunk run, so that one undo still leads back to the learner's own run.
    pub(crate) fn open_shrunk_run(&mut self) {
        let Some(search) = &mut self.search.latest_search else { return };
        if search.is_open_early(self.playback.run()) && search.base_run != *self.playback.run() {
            self.playback.discard_last_edit();
        }
        search.was_opened_early = false;
        self.open_found_run(false);
    }

    /// Opens the failure that the panel describes, positioned at the violation. If `should_play` is true, it instead plays the
    /// run from shortly before its first fault or other command.
    fn open_found_run(&mut self, should_play: bool) {
        let Some(search) = &mut self.search.latest_search else { return };
        let Some((run, violation, _)) = search.shown_failure(self.playback.run()) else { return };
        let (run, at) = (with_program_of(self.playback.run(), run), violation.at);
        let name = violation_headline(run.lab(), violation);
        search.was_opened_early |= search.is_running();
        let began = run.commands.first().map_or(Time::ZERO, |first| first.at.at);
        let moment = if should_play {
            RunPosition::at(Time(began.0.saturating_sub(PLAYBACK_MARGIN_BEFORE_FIRST_COMMAND.0)))
        } else {
            RunPosition::end_of(at)
        };
        if run.has_same_lab(self.playback.run()) {
            // The summary describes the previous run.
            self.narration.summary_of_linked_run = None;
            self.open_keeping_task(run, moment, &name);
        } else {
            let own = search.task_setup.clone();
            self.open_run(Playback::new(run));
            self.set_own_setup(&own);
            self.playback.seek(moment);
        }
        // A programming lesson stays open, because the learner goes on to fix the failure.
        if self.program_text().is_none() {
            self.lesson = None;
        }
        (self.page, self.overlay) = (None, None);
        self.selection = Selection::None;
        self.why = None;
        self.rearm_alerts_after_run_edit();
        self.saved.layout.reveal_all_panels();
        self.pause_playback();
        if should_play {
            self.run_ui_command(MenuCommand::Play);
        }
    }
}

#[cfg(test)]
mod tests;
