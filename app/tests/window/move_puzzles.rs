//! The built-in puzzles that are won by moves: each can be won on its board, and none is won without its idea.

use egui_kittest::kittest::NodeT;
use lessons::Assignment;
use lessons::assignment::format::practice::built_in_problems;
use run::moves::Move;

use super::*;

/// Several times the length of the longest solution.
const MAX_MOVES: usize = 60;

struct Puzzle {
    id: &'static str,
    /// The file, including its solution.
    text: &'static str,
    assignment: Assignment,
}

fn puzzles() -> Vec<Puzzle> {
    let files = built_in_problems().filter(|(id, _)| id.starts_with("moves-"));
    let parse = |(id, text)| Puzzle { id, text, assignment: Assignment::parse(id, text).unwrap() };
    files.map(parse).collect()
}

impl Puzzle {
    fn start(&self) -> &Run {
        &self.assignment.given.as_ref().unwrap().run
    }

    fn solution(&self) -> impl Iterator<Item = &sim::Command> {
        let commands = &self.assignment.solution.as_ref().unwrap().run.commands;
        commands[self.start().commands.len()..].iter().map(|timed| &timed.command)
    }

    /// Whether the moves that `choose` picks, one after another, win at any point.
    fn is_won_by(&self, mut choose: impl FnMut(&Playback) -> Option<sim::Command>) -> bool {
        let mut playback = Playback::new(self.start().clone());
        playback.jump_to(RunPosition::end_of(self.start().end));

        for _ in 0..MAX_MOVES {
            let Some(command) = choose(&playback) else { break };
            playback.issue_command(command).unwrap();
            while playback.advance_seek_and_checks(100_000) != run::PlaybackProgress::Done {}
            if self.assignment.appears_to_meet_requirements(&playback) {
                return true;
            }
        }
        false
    }
}

/// The board's own form of `command`, which may name its message differently.
fn move_on_board(playback: &Playback, command: &sim::Command) -> Move {
    let delivered = playback.preview_move(command).unwrap().message;
    let waiting = playback.board().unwrap().messages().find(|waiting| Some(waiting.message.id) == delivered);
    waiting.and_then(|waiting| waiting.deliver.clone()).unwrap_or_else(|| playback.move_for(command.clone()))
}

/// Clicks the control for a move, after unfolding any inbox that hides it. On a phone, the first tap only previews the move.
fn click_move(window: &mut Harness<'_, App>, name: &str, taps: usize) {
    while window.query_by_role_and_label(Role::Button, name).is_none() {
        let mut labels =
            window.query_all_by_role(Role::Button).filter_map(|node| node.accesskit_node().label());
        let fold = labels.find(|label| label.starts_with("Show more messages"));
        drop(labels);
        press(window, &fold.unwrap_or_else(|| panic!("the board does not offer “{name}”")));
    }

    for _ in 0..taps {
        window.get_by_role_and_label(Role::Button, name).scroll_to_me();
        pass(window, 3);
        window.get_by_role_and_label(Role::Button, name).click();
        pass(window, 3);
    }
}

#[test]
fn every_puzzle_is_won_at_par_by_clicking_its_board() {
    let sample = testkit::sample_unless_deep(puzzles(), &["moves-split-vote"], |puzzle, id| puzzle.id == id);
    for puzzle in sample {
        for (size, taps) in [(LAPTOP, 1), (PHONE, 2)] {
            let mut state = lab();
            state.open_assignment(puzzle.assignment.clone());
            let mut window = harness(size, state);
            pass(&mut window, 4);

            for command in puzzle.solution() {
                let name = move_on_board(&window.state().state().playback, command).sentence;
                click_move(&mut window, &name, taps);
            }

            window.state_mut().state_mut().run_frames_until_idle();
            pass(&mut window, 3);
            let state = window.state().state();
            assert!(state.assignment.as_ref().unwrap().is_passed(), "{} at {size}", puzzle.id);
            assert_eq!(
                Some(puzzle.solution().count()),
                puzzle.assignment.scheme().practice.par,
                "{}",
                puzzle.id
            );

            press(&mut window, "Next problem");
            let next = window.state().state().assignment.as_ref().unwrap().definition();
            assert_ne!(next.title, puzzle.assignment.title);
            assert_eq!(next.scheme().practice.topic, "Be the network");
        }
    }
}

#[test]
fn only_the_violation_that_wins_is_announced_as_one() {
    let puzzle = puzzles().into_iter().find(|puzzle| puzzle.id == "moves-early-inquiry").unwrap();
    let mut state = lab();
    state.open_assignment(puzzle.assignment.clone());
    let mut window = harness(LAPTOP, state);
    pass(&mut window, 4);

    let play = |window: &mut Harness<'_, App>, command: &sim::Command| {
        let name = move_on_board(&window.state().state().playback, command).sentence;
        click_move(window, &name, 1);
        window.state_mut().state_mut().run_frames_until_idle();
        pass(window, 3);
        window.state().state().verdict_headline().words
    };
    let mentions =
        |window: &Harness<'_, App>, text| window.query_all_by_label_contains(text).next().is_some();

    // An abort before the other participant has committed violates only another guarantee.
    let solution = Vec::from_iter(puzzle.solution());
    let [opening @ .., commit, abort] = &solution[..] else { panic!("the solution is too short") };
    for command in opening.iter().chain([abort]) {
        assert_eq!(play(&mut window, command), "Goal not met yet");
    }
    assert!(mentions(&window, "not yet your goal") && !mentions(&window, "Violation: "));

    assert_eq!(play(&mut window, commit), "Goal met");
    assert!(mentions(&window, "Violation: "));
}

#[test]
fn no_puzzle_is_won_by_a_network_that_keeps_messages_in_order() {
    let all = puzzles();
    assert_eq!(all.len(), 8);

    for puzzle in all {
        let mut solution = puzzle.solution().cloned();
        assert!(puzzle.is_won_by(|_| solution.next()), "{}", puzzle.id);

        // Messages arrive oldest first. Only when none is left does a client send a request, or the earliest timer fire.
        let spec = puzzle.assignment.scheme().board;
        let mut requests = spec.requests.iter().cloned();
        let in_order = |playback: &Playback| {
            let board = playback.board()?;
            let oldest = board.messages().min_by_key(|waiting| waiting.message.id);
            let timers = board.actors.iter().flat_map(|card| &card.timers);
            let earliest =
                timers.filter(|timer| spec.allows(&timer.fire.command)).min_by_key(|timer| timer.remaining);

            let delivery = oldest.and_then(|waiting| Some(waiting.deliver.as_ref()?.command.clone()));
            delivery.or_else(|| requests.next()).or_else(|| Some(earliest?.fire.command.clone()))
        };
        assert!(!puzzle.is_won_by(in_order), "{}", puzzle.id);
    }
}

#[test]
fn a_solution_that_exploits_a_pothole_fails_without_it() {
    let potholes = [
        ("moves-early-inquiry", "presume_while_deciding=on"),
        ("moves-stale-leader", "unconfirmed_reads=on"),
        ("moves-two-values", "first_report=on"),
    ];
    let all = puzzles();

    for (id, pothole) in potholes {
        let puzzle = all.iter().find(|puzzle| puzzle.id == id).unwrap();
        let repaired = Assignment::parse(id, &puzzle.text.replace(pothole, "")).unwrap();
        let results = [&puzzle.assignment, &repaired].map(|version| version.grade_solution().unwrap().done);
        assert_eq!(results, [Some(true), Some(false)], "{id}");
    }
}

#[test]
fn a_solved_puzzle_does_not_call_other_moves_its_solution() {
    let puzzle = puzzles().into_iter().find(|puzzle| puzzle.id == "moves-split-vote").unwrap();
    let mut state = lab();
    state.open_assignment(puzzle.assignment.clone());
    state.run_frames_until_idle();
    for command in puzzle.solution() {
        state.apply_action(Action::Do(command.clone()));
        state.run_frames_until_idle();
    }
    state.apply_action(Action::Close);

    let mut window = harness(LAPTOP, state);
    pass(&mut window, 4);
    press(&mut window, "Undo");
    window.get_by_label("4 commands (par 5)");
    assert!(window.query_by_label_contains("Solved at par").is_none());

    window.get_by_label("Show my solution").click_accesskit();
    pass(&mut window, 4);
    window.get_by_label("Solved at par, with 5 commands");

    press(&mut window, "Undo");
    window.get_by_label("Start again").click_accesskit();
    pass(&mut window, 4);
    assert!(window.query_all_by_label_contains("solved, 5 commands").next().is_some());
}
