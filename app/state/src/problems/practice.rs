//! The built-in practice problems, and the learner's results.
//!
//! A problem is an assignment with a `debrief:` line. Results are kept with the lessons' progress, so that tabs merge them and a backup
//! includes them. A problem's completed "steps" are the scores with which it has been won.

use std::sync::OnceLock;

use actions::Action;
use lessons::Assignment;
use lessons::assignment::format::practice::{Practice, built_in_problems};
use run::Run;
use sim::Command;

use crate::downloads;
use crate::links::assignment_params::assignment_link_params;
use crate::storage::saved_state::SavedState;
use actions::ProblemKind;

pub struct Problem {
    /// The file's name, without its extension.
    pub id: &'static str,
    pub kind: ProblemKind,
    pub assignment: Assignment,
    pub practice: Practice,
}

impl Problem {
    pub fn difficulty(&self) -> &'static str {
        match self.practice.minutes.unwrap_or_default() {
            ..=5 => "Easy",
            6..=15 => "Medium",
            _ => "Hard",
        }
    }

    fn takes_moves(&self) -> bool {
        self.assignment
            .given
            .as_ref()
            .is_some_and(|given| sim::command::moves::ends_in_mode(&given.run.commands))
    }

    pub fn open_action(&self) -> Action {
        Action::OpenProblem(self.id)
    }
}

/// Opens `assignment` where the learner left it.
pub(crate) fn start_action(assignment: &Assignment) -> Action {
    Action::OpenText(format!("#{}", assignment_link_params(assignment).trim_start_matches('&')))
}

/// The built-in problems by kind, with the easiest first. There are none until the web app has downloaded them.
pub fn problems() -> &'static [Problem] {
    static PARSED: OnceLock<Vec<Problem>> = OnceLock::new();
    let parse = |(id, text): (&'static str, &'static str)| {
        let assignment = Assignment::parse(&format!("practice/{id}.md"), text).ok()?;
        let scheme = assignment.scheme();
        Some(Problem {
            id,
            kind: ProblemKind::of(&assignment, &scheme),
            practice: scheme.practice,
            assignment,
        })
    };
    if !downloads::are_downloaded_texts_ready() {
        return &[];
    }
    PARSED.get_or_init(|| {
        let mut all: Vec<Problem> = built_in_problems().filter_map(parse).collect();
        all.sort_by_key(|problem| (problem.kind, problem.practice.minutes));
        all
    })
}

pub fn find(id: &str) -> Option<&'static Problem> {
    problems().iter().find(|problem| problem.id == id)
}

/// The number of the learner's faults in `run` that end by themselves. Each counts as two commands: a fault and its repair.
pub(super) fn timed_fault_count(problem: &Assignment, run: &Run) -> usize {
    let given = problem.given.as_ref().map_or(&[][..], |given| &given.run.commands);
    let is_timed = |command: &Command| {
        matches!(
            command,
            Command::Partition { span: Some(_), .. }
                | Command::PartitionOneWay { span: Some(_), .. }
                | Command::Pause { span: Some(_), .. }
                | Command::Slow { span: Some(_), .. }
                | Command::Clock { span: Some(_), .. }
                | Command::Disk { span: Some(_), .. }
                | Command::Byzantine { span: Some(_), .. }
                | Command::Link { span: Some(_), .. }
        )
    };
    run.commands
        .iter()
        .filter(|timed| !timed.disabled && is_timed(&timed.command) && !given.contains(timed))
        .count()
}

fn progress_key(problem: &Assignment) -> String {
    format!("problem {}", problem.title)
}

impl SavedState {
    /// The fewest commands or attempts with which the learner has won `problem`, if they have.
    pub fn best_score(&self, problem: &Assignment) -> Option<usize> {
        self.progress.get(&progress_key(problem))?.done.iter().filter_map(|score| score.parse().ok()).min()
    }

    pub(crate) fn record_win(&mut self, problem: &Assignment, score: usize) {
        let progress = self.progress.entry(progress_key(problem)).or_default();
        progress.finished = true;
        progress.done.insert(score.to_string());
    }

    /// The easiest puzzle on the board that the learner has not won. These puzzles form a series.
    pub fn next_move_puzzle(&self) -> Option<&'static Problem> {
        let unsolved = |problem: &&Problem| self.best_score(&problem.assignment).is_none();
        problems().iter().filter(|problem| problem.takes_moves()).find(unsolved)
    }

    /// The easiest built-in problem that the learner has not won, preferably one of `kind`.
    pub fn next_problem(&self, kind: Option<ProblemKind>) -> Option<&'static Problem> {
        let unsolved = problems().iter().filter(|problem| self.best_score(&problem.assignment).is_none());
        unsolved.min_by_key(|problem| (Some(problem.kind) != kind, problem.practice.minutes))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::State;
    use actions::{Overlay, ProblemAction};
    use lessons::assignment::Grader;
    use lessons::assignment::audit::{DesignRole, check_designs, check_solvable};
    use lessons::assignment::format::practice::built_in_text;
    use sim::{RunPosition, Span};
    use testkit::{every_nth_unless_deep, pick_by_test_depth};

    /// The problems that `sample` names at quick depth, and all problems of a kind at full depth.
    fn sample_unless_deep(sample: &[&str], is_of_kind: fn(&Assignment) -> bool) -> Vec<&'static Problem> {
        let of_kind = problems().iter().filter(|problem| is_of_kind(&problem.assignment));
        testkit::sample_unless_deep(of_kind, sample, |problem, id| problem.id == id)
    }

    fn puzzles() -> impl Iterator<Item = &'static Problem> {
        problems().iter().filter(|problem| problem.practice.par.is_some())
    }

    /// Issues the solution's commands in the window, the nth of them `lateness(n)` late.
    fn play(state: &mut State, problem: &Problem, seed_offset: u64, lateness: impl Fn(u64) -> Span) {
        let (given, solution) = (
            &problem.assignment.given.as_ref().unwrap().run,
            &problem.assignment.solution.as_ref().unwrap().run,
        );
        let text = problem.assignment.text.replacen(
            &format!("seed={}", given.seed),
            &format!("seed={}", given.seed + seed_offset),
            1,
        );
        state.apply_action(start_action(&Assignment::parse("problem.md", &text).unwrap()));
        assert_eq!(state.playback.run().seed, given.seed + seed_offset);
        state.apply_action(Action::Close);
        for (index, timed) in
            (0..).zip(solution.commands.iter().filter(|timed| !given.commands.contains(timed)))
        {
            state.apply_action(Action::Seek(RunPosition::end_of(timed.at.at + lateness(index))));
            state.run_frames_until_idle();
            state.apply_action(Action::Do(timed.command.clone()));
        }
        while state.overlay.is_none() && state.playback.shown_moment().at < given.end {
            let next = (state.playback.shown_moment().at + Span::millis(500)).min(given.end);
            state.apply_action(Action::Seek(RunPosition::end_of(next)));
            state.run_frames_until_idle();
        }
    }

    #[test]
    fn every_file_is_a_complete_problem() {
        let folder =
            std::fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/../../lessons/practice")).unwrap();
        let listed = built_in_problems().count();
        assert_eq!((problems().len(), folder.count()), (listed, listed));
        for Problem { assignment, practice, .. } in problems() {
            let is_complete = practice.is_problem()
                && practice.lesson.is_some()
                && practice.minutes.is_some()
                && !practice.topic.is_empty();
            assert!(is_complete && assignment.solution.is_some(), "{}", assignment.title);
            assert_eq!(
                problems().iter().filter(|other| other.assignment.title == assignment.title).count(),
                1
            );
        }
    }

    #[test]
    fn every_puzzle_is_won_at_par_on_five_seeds_with_late_actions() {
        // Moves have no timing. The window's tests win those puzzles on the board.
        for problem in puzzles().filter(|problem| !problem.takes_moves()) {
            for seed in every_nth_unless_deep(0..5, 4) {
                let mut state = State::at_welcome_screen(SavedState::default());
                let delay = |index| Span::millis((37 * seed + 59 * index) % 101);
                sim::names::refusing_former_names(|| play(&mut state, problem, seed, delay));
                let result = (state.saved.best_score(&problem.assignment), state.overlay);
                assert_eq!(
                    result,
                    (problem.practice.par, Some(Overlay::AssignmentInstructions)),
                    "{}, seed +{seed}: {:?}\n{}",
                    problem.assignment.title,
                    state.assignment.as_ref().map(|open| open.unmet_requirements()),
                    state.playback.run().to_text(None, None)
                );
            }
        }
    }

    #[test]
    fn the_clues_of_a_bug_lead_from_the_debugger_to_a_line_at_the_repair() {
        for Problem { id, assignment, practice, .. } in
            problems().iter().filter(|problem| problem.kind == ProblemKind::FindTheBug)
        {
            let [first, .., last] = &practice.clues[..] else { panic!("{id} needs graded clues") };
            let runs_sql = assignment.given.as_ref().unwrap().run.lab().runs_sql();
            assert!(runs_sql || first.starts_with("In the debugger"), "{id}");
            let number = last.split_once("line ").and_then(|(_, rest)| rest.split_once(',')?.0.parse().ok());
            let line: usize = number.unwrap_or_else(|| panic!("the last clue of {id} names no line"));
            let runs = [&assignment.given.as_ref().unwrap().run, &assignment.solution.as_ref().unwrap().run];
            let [given, repaired] = runs.map(|run| run.parameters.code().unwrap().text());
            // A repair either changes the line, or adds one next to it.
            let around = Vec::from_iter(given.lines().skip(line - 2).take(3)).join("\n");
            assert!(!repaired.contains(&around), "the repair of {id} is not at line {line}");
        }
    }

    #[test]
    fn no_puzzle_is_won_by_waiting() {
        every_nth_unless_deep(puzzles(), 4).for_each(|problem| {
            assert_eq!(check_solvable(&problem.assignment), Ok(()), "{}", problem.assignment.title)
        });
    }

    #[test]
    fn every_puzzle_explains_its_traps_and_never_discourages_its_solution() {
        for Problem { id, assignment, .. } in every_nth_unless_deep(puzzles(), 6) {
            let name = format!("practice/{id}.md");
            let text = built_in_text(id).unwrap();
            let traps = Vec::from_iter(text.split("\nfeedback:").skip(1).map(|it| it.contains("\ntrap:")));
            assert!(!traps.is_empty() && !traps.contains(&false), "{name} needs feedback, each with a trap");
            assert_eq!(lessons::assignment::format::feedback::check(assignment, text), [], "{name}");
        }
    }

    #[test]
    fn a_buggy_program_fails_and_so_does_one_that_does_nothing_but_the_repaired_one_passes() {
        for problem in sample_unless_deep(&["bug-duplicate-id"], |it| it.survives > 0) {
            let mut assignment = problem.assignment.clone();
            assignment.survives = pick_by_test_depth(2, assignment.survives);
            assert_eq!(check_solvable(&assignment), Ok(()), "{}", assignment.title);
            let mut run = assignment.given.as_ref().unwrap().run.clone();
            for trivial in run.lab().trivial_programs(&run.parameters) {
                run.parameters.set_code(Some(trivial.source));
                let grade = Grader::new(&assignment, &run, RunPosition::START).grade_to_completion();
                assert_eq!(grade.done, Some(false), "{}", assignment.title);
            }
        }
    }

    #[test]
    fn a_repair_wins_in_the_frame_in_which_its_trials_pass() {
        let text = find("bug-duplicate-id").unwrap().assignment.text.replace("survives: 10", "survives: 2");
        let mut state = State::at_welcome_screen(SavedState::default());
        state.open_assignment(
            Assignment::parse("p.md", &text.replace("> self.limit", ">= self.limit")).unwrap(),
        );
        state.apply_action(Action::Close);
        actions::BREAK_IT.into_iter().for_each(|action| state.apply_action(action));
        while state.search.is_running() {
            state.tick(0.1);
        }
        assert!(state.has_passed_conclusively());
        assert!(state.assignment.unwrap().is_passed());
    }

    #[test]
    fn the_story_of_a_buggy_program_has_the_decisive_step() {
        let stories = [
            ("bug-critical-section", ["from n1: `clock`", "it sends `reply` to n1"]),
            ("bug-critical-section", ["c3's request “enter”", "c3 sends “leave”"]),
            ("bug-double-append", ["times out waiting for lin-kv c4 to answer `cas", "[77, 77]"]),
            ("bug-high-count", ["n3 restarts: `applied` loses `c3:1`", "`total` goes from `500` to `1000`"]),
            ("bug-incomplete-replica", ["`elements` gains `2`", "`acked[n1]` goes from `0` to `2`"]),
            ("bug-missing-message", ["`broadcast{message: 59}`", "`unacked[n1]` loses `59`"]),
            ("bug-reused-offset", ["`logs[0]` becomes `[88]`", "n1 restarts: `logs[0]`"]),
            ("bug-stock-count", ["add{delta: -300}", "n3: 2}}` from n3, and its state does not change"]),
            ("bug-undelivered", ["deliver n1.1 milk", "`held` gains `data{id: n2.1"]),
        ];
        for (id, parts) in every_nth_unless_deep(stories, 3) {
            let run = &find(id).unwrap().assignment.given.as_ref().unwrap().run;
            let mut execution = run::report::RunExecution::new(run);
            execution.poll_run_ended(u64::MAX);
            while !execution.poll_checkers_done(1_000_000) {}
            let story = run::story::Story::tell(run, execution.harm().unwrap());
            let steps = Vec::from_iter(story.steps.iter().map(|it| &*it.text)).join("\n");
            assert!(parts.iter().all(|it| steps.contains(it)), "{id}:\n{steps}");
        }
    }

    #[test]
    fn every_brief_has_two_passing_designs_and_a_trap_and_every_incident_has_one_remedy_that_works() {
        let sample = ["design-one-editor", "incident-missing-list-entry"];
        for Problem { id: name, assignment, .. } in sample_unless_deep(&sample, Assignment::has_scenarios) {
            assert_eq!(check_solvable(assignment), Ok(()), "{name}");
            let designs = check_designs(built_in_text(name).unwrap());
            assert_eq!(designs.iter().find_map(|design| design.error()), None, "{name}");
            let with_role =
                |role| designs.iter().filter(move |design| design.role == role).map(|design| &design.test);
            if assignment.scheme().incident.is_defined() {
                assert_eq!(
                    with_role(DesignRole::Remedy).filter(|test| test.is_passed()).count(),
                    1,
                    "{name}"
                );
            } else {
                let solutions = Vec::from_iter(with_role(DesignRole::Solution).map(|test| test.design()));
                assert!(
                    solutions.len() >= 2
                        && solutions[0] != solutions[1]
                        && with_role(DesignRole::Trap).count() >= 1,
                    "{name}"
                );
            }
        }
    }

    #[test]
    fn a_fault_that_ends_by_itself_counts_as_a_fault_and_a_repair() {
        let problem = find("two-bullies").unwrap();
        let mut state = State::at_welcome_screen(SavedState::default());
        state.apply_action(problem.open_action());
        for action in [
            Action::Seek(RunPosition::end_of(sim::Time::millis(3_000))),
            Action::Do(sim::command::parse_command("partition n3 for 20s").unwrap()),
            Action::Seek(RunPosition::end_of(sim::Time::millis(9_000))),
        ] {
            state.apply_action(action);
            state.run_frames_until_idle();
        }
        assert_eq!(state.saved.best_score(&problem.assignment), Some(2));
    }

    #[test]
    fn a_design_copied_from_the_debrief_does_not_improve_the_score() {
        let (problem, mut state) =
            (find("design-shopping-cart").unwrap(), State::at_welcome_screen(SavedState::default()));
        state.saved.record_win(&problem.assignment, 3);
        state.apply_action(problem.open_action());
        state.apply_problem_action(ProblemAction::Set("quorum", "sloppy".to_owned()));
        state.apply_problem_action(ProblemAction::Test);
        while state.tick(0.1) {}
        assert!(state.assignment.unwrap().is_repeat);
        assert_eq!(state.saved.best_score(&problem.assignment), Some(3));
    }

    #[test]
    fn the_best_score_is_kept_and_the_next_problem_is_an_unsolved_one() {
        let (mut saved, first) = (SavedState::default(), &problems()[0].assignment);
        [10, 9, 11].into_iter().for_each(|score| saved.record_win(first, score));
        let saved = SavedState::from_json(&saved.to_json()).unwrap();
        assert_eq!(saved.best_score(first), Some(9));
        assert_eq!(
            saved.next_problem(Some(ProblemKind::Puzzle)).unwrap().assignment.title,
            problems()[1].assignment.title
        );
    }
}
