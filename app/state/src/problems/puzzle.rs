//! Playing a "break it" puzzle: the commands that it offers, and the ways in which an attempt fails.

use actions::{Action, Overlay};
use lessons::assignment::fault_count;
use sim::{Command, RunPosition, Span, TimedCommand};

use super::assignment::ActiveAssignment;
use crate::State;

impl State {
    /// The open puzzle, until it is won.
    pub fn unsolved_puzzle(&self) -> Option<&ActiveAssignment> {
        self.assignment.as_ref().filter(|open| open.scheme.practice.par.is_some() && !open.is_passed())
    }

    /// Whether a puzzle is in progress and its requirements are unmet at the current playback position.
    pub fn is_puzzle_goal_unmet(&self) -> bool {
        self.unsolved_puzzle()
            .is_some_and(|open| !open.definition().appears_to_meet_requirements(&self.playback))
    }

    /// Why the attempt at the open puzzle has not worked, if the puzzle recognises it.
    pub fn puzzle_feedback(&self) -> Option<&str> {
        self.unsolved_puzzle()?.scheme.feedback.text(&self.playback).filter(|_| self.is_puzzle_goal_unmet())
    }

    /// Whether the open puzzle's rules, or its algorithm's assumptions, forbid this fault.
    pub fn is_forbidden_by_puzzle(&self, command: &Command) -> bool {
        self.unsolved_puzzle().is_some_and(|open| {
            open.definition().forbids(self.playback.run(), command) || self.playback.refuses(command)
        })
    }

    /// Whether the open puzzle, if there is one, allows another fault.
    pub(crate) fn has_faults_left(&self) -> bool {
        let Some(puzzle) = self.unsolved_puzzle().map(ActiveAssignment::definition) else { return true };
        let given = puzzle.given.as_ref().map_or(0, |given| fault_count(&given.run));

        // A move from the past discards the later ones.
        let mut run = self.playback.run().clone();
        run.commands.retain(|timed| timed.at <= self.playback.shown_moment());
        puzzle.faults.is_none_or(|limit| fault_count(&run) < given + limit)
    }

    /// Whether the run has ended without solving the open puzzle.
    pub fn is_puzzle_out_of_time(&self) -> bool {
        self.is_playback_at_end()
            && self.seek_progress.is_none()
            && self.unsolved_puzzle().is_some_and(|open| !open.is_being_graded())
    }

    /// The actions that advance the run by one second. At the end of the run, they also show the result.
    pub fn wait_a_second_actions(&self) -> impl Iterator<Item = Action> + use<> {
        let then = self.playback.shown_moment().at + Span::secs(1);
        let result =
            (then >= self.playback.run().end).then_some(Action::Open(Overlay::AssignmentInstructions));
        std::iter::once(Action::Seek(RunPosition::end_of(then))).chain(result)
    }

    /// Rewinds to the undone move, so that the learner can try another. `previous_commands` are the commands before the undo.
    pub(crate) fn rewind_puzzle_after_undo(&mut self, previous_commands: &[TimedCommand]) {
        if self.unsolved_puzzle().is_some()
            && let Some(undone) =
                previous_commands.iter().find(|it| !self.playback.run().commands.contains(it))
        {
            self.apply_action(Action::Seek(RunPosition::end_of(undone.at.at)));
        }
    }

    /// Tells the learner if their run has broken one of the puzzle's rules, such as its limit on faults.
    pub(crate) fn warn_of_broken_puzzle_rule(&mut self) {
        let rule =
            self.unsolved_puzzle().and_then(|open| open.definition().broken_rules(self.playback.run()).pop());
        if let Some(rule) = rule {
            self.toasts.show_message(format!("This attempt cannot win: {rule}. Press “Undo” to go back"));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::problems::practice::find;
    use crate::storage::saved_state::SavedState;
    use actions::Selection;
    use actions::command::MenuCommand;

    fn started(id: &str) -> State {
        let mut state = State::at_welcome_screen(SavedState::default());
        for action in [Action::Pace(16.0), find(id).unwrap().open_action(), Action::Close] {
            state.apply_action(action);
            state.run_frames_until_idle();
        }
        state
    }

    fn issue(state: &mut State, command: &str) {
        state.apply_action(Action::Do(sim::command::parse_command(command).unwrap()));
        state.run_frames_until_idle();
    }

    fn wait(state: &mut State, seconds: u32) {
        for _ in 0..seconds {
            state.wait_a_second_actions().for_each(|action| state.apply_action(action));
            state.run_frames_until_idle();
        }
    }

    #[test]
    fn a_puzzle_opens_at_normal_speed_and_ready_for_the_first_move() {
        let mut state = started("tea-for-two");
        assert_eq!(state.pace.factor, 1.0);
        issue(&mut state, "pause n1");
        issue(&mut state, "push c1 list=tea");
        wait(&mut state, 5);
        issue(&mut state, "resume n1");
        wait(&mut state, 1);
        assert_eq!(state.assignment.unwrap().winning_score(), Some(3));
    }

    #[test]
    fn undo_returns_to_the_moment_of_the_move() {
        let mut state = started("frozen-accounts");
        issue(&mut state, "crash n1");
        let moved_at = state.playback.run().commands[0].at.at;
        wait(&mut state, 5);
        state.apply_action(Action::Menu(MenuCommand::Undo));
        state.run_frames_until_idle();
        assert_eq!(state.playback.shown_moment().at, moved_at);
    }

    #[test]
    fn a_failed_attempt_is_explained_until_it_is_undone() {
        let mut state = started("two-bullies");
        issue(&mut state, "crash n3");
        wait(&mut state, 5);
        assert!(state.puzzle_feedback().unwrap().contains("crashed"));
        state.apply_action(Action::Menu(MenuCommand::Undo));
        state.run_frames_until_idle();
        assert_eq!(state.puzzle_feedback(), None);
    }

    #[test]
    fn one_request_too_many_is_pointed_out() {
        let mut state = started("two-plus-two");
        for count in 1..=3 {
            issue(&mut state, "get c1 list");
            wait(&mut state, 1);
            let shortfalls =
                state.assignment.as_ref().unwrap().definition().describe_shortfalls(&state.playback);
            assert_eq!(shortfalls[0].contains("more requests"), count == 3, "{shortfalls:?}");
        }
    }

    #[test]
    fn a_transfer_to_a_chosen_node_is_described_with_its_amount() {
        let command = sim::command::parse_command("transfer c1 rent→food 20 to n1").unwrap();
        let sentence = started("frozen-accounts").lab().names().describe_command(&command);
        assert!(sentence.starts_with("c1 transfers 20 ") && sentence.ends_with(" via n1"), "{sentence}");
    }

    #[test]
    fn the_end_of_the_run_shows_the_result_and_takes_no_more_commands() {
        let mut state = started("tea-for-two");
        wait(&mut state, 57);
        assert_eq!((state.is_puzzle_out_of_time(), state.overlay), (false, None));
        state.apply_action(Action::Menu(MenuCommand::PlayOrPause));
        while state.tick(0.1) {}
        assert_eq!(
            (state.is_puzzle_out_of_time(), state.overlay),
            (true, Some(Overlay::AssignmentInstructions))
        );
        issue(&mut state, "pause n1");
        assert!(state.playback.run().commands.is_empty());
    }

    #[test]
    fn a_message_that_is_delivered_now_arrives_before_the_next_command() {
        let mut state = started("paid-for-nothing");
        issue(&mut state, "hold n1-n2");
        issue(&mut state, "buy c1 jazz from rent");
        wait(&mut state, 1);
        state.apply_action(Action::Select(Selection::Message(state.playback.view().in_flight[1].id)));
        issue(&mut state, "deliver n1->n2 refund");
        assert_eq!(state.selection, Selection::None);
        issue(&mut state, "release n1-n2");
        wait(&mut state, 1);
        assert_eq!(state.assignment.unwrap().winning_score(), Some(4));
    }

    #[test]
    fn the_badge_reports_the_guarantee_that_the_puzzle_is_about() {
        let mut state = started("redlock");
        for command in ["partition n1 n2 n3 n4 c1", "put c1 tue=tea", "clock n2 step +5s", "put c2 wed=jam"] {
            assert_eq!(state.verdict_headline().words, "No violation yet");
            issue(&mut state, command);
            wait(&mut state, 3);
        }
        let headline = state.verdict_headline();
        assert_eq!(
            (headline.verdict, &*headline.words),
            (actions::verdict::Verdict::Violated, "Two lock holders")
        );
    }

    #[test]
    fn a_violation_on_the_way_to_the_goal_does_not_look_like_a_win() {
        let mut state = started("lost-in-the-move");
        issue(&mut state, "leave n2");
        wait(&mut state, 1);
        issue(&mut state, "put c1 k0=milk");
        wait(&mut state, 3);
        assert_eq!(state.verdict_headline().short, "Goal not met");
        issue(&mut state, "get c1 k0");
        wait(&mut state, 10);
        assert_eq!(state.verdict_headline().verdict, actions::verdict::Verdict::Violated);
    }

    #[test]
    fn either_side_of_a_partition_can_reconnect_it() {
        let mut state = started("chosen-twice");
        issue(&mut state, "partition n1 | n3");
        let reconnects = [1, 2, 3].map(|node| {
            let side = [sim::ActorId::node(node)];
            matches!(
                crate::workbench::faults::toggle_partition_command(&side, state.playback.view()),
                Command::Reconnect(_)
            )
        });
        assert_eq!(reconnects, [true, false, true]);
    }

    #[test]
    fn a_redlock_key_is_drawn_until_the_clock_step_that_expires_it() {
        let mut state = started("redlock");
        for command in ["put c1 tue=tea", "clock n2 step +30s", "put c2 wed=jam"] {
            issue(&mut state, command);
            wait(&mut state, 2);
        }
        let picture = state.playback.overview_diagrams().unwrap();
        let sim::whiteboard::Diagram::Lanes(leases) = &picture.panels[0].diagram else {
            panic!("{picture:?}")
        };
        let first = leases.lanes[0].bars.iter().min_by_key(|it| it.from).unwrap();
        assert_eq!(first.to, state.playback.run().commands[1].at.at);
    }

    #[test]
    fn the_picture_blames_the_clock_that_was_stepped() {
        for (step, note) in [("+2s", "n2's clock is ahead"), ("-1s", "n2's clock is behind")] {
            let mut state = started("last-writer-loses");
            issue(&mut state, &format!("clock n2 step {step}"));
            issue(&mut state, "put c1 list=milk");
            wait(&mut state, 1);
            let picture = format!("{:?}", state.playback.overview_diagrams());
            assert!(picture.contains(note), "{picture}");
        }
    }

    #[test]
    fn a_slow_network_is_not_reported_as_an_outage() {
        let mut state = started("frozen-accounts");
        issue(&mut state, "transfer c1 rent→food 20");
        for _ in 0..8 {
            wait(&mut state, 1);
            assert_eq!(state.verdict_headline().words, "No violation yet");
        }
    }

    #[test]
    fn a_goal_reports_its_progress_and_an_active_fault_is_not_offered_again() {
        let mut state = started("musical-chairs");
        let shortfalls = state.unsolved_puzzle().unwrap().definition().describe_shortfalls(&state.playback);
        assert!(shortfalls[0].ends_with("(you have reached 1 of 10)"), "{shortfalls:?}");
        assert_eq!(state.verdict_headline().words, "Goal: 1 of 10");
        issue(&mut state, "partition n1->n3");
        issue(&mut state, "partition n2 | n3");
        let is_offered = |text| state.offers_command(&sim::command::parse_command(text).unwrap());
        assert_eq!(
            ["partition n1->n3", "partition n3->n1", "partition n2->n3"].map(is_offered),
            [false, true, false]
        );
    }

    #[test]
    fn a_fault_that_the_algorithm_rules_out_costs_nothing() {
        let mut state = started("miscount");
        let counts = ["pause n1", "pause n2"].map(|command| {
            issue(&mut state, command);
            state.playback.run().commands.len()
        });
        assert_eq!(counts, [0, 1]);
    }

    #[test]
    fn one_fault_too_many_is_reported_at_once() {
        let mut state = started("two-bullies");
        let warnings = ["crash n1", "crash n2"].map(|command| {
            issue(&mut state, command);
            state.toasts.visible_toasts().iter().filter(|toast| toast.text.contains("cannot win")).count()
        });
        assert_eq!(warnings, [0, 1]);
    }

    #[test]
    fn a_message_on_a_slow_network_can_be_held_or_delayed_for_long_enough() {
        let mut state = started("creative-accounting");
        issue(&mut state, "snapshot c1 at n1");
        let later = state.playback.shown_moment().at + sim::Span::millis(500);
        state.playback.jump_to(sim::RunPosition::end_of(later));
        let flight = &state.playback.view().in_flight[0];
        let menu = crate::workbench::faults::message_fault_menu(flight, state.lab());
        let offered = Vec::from_iter(menu.iter().map(|it| &it.command).filter(|it| state.offers_command(it)));
        assert!(offered.iter().any(|it| matches!(it, Command::Hold(_))));
        assert!(offered.iter().any(|it| matches!(it, Command::Delay { by, .. } if by.seconds() > 2.0)));
    }

    #[test]
    fn a_card_offers_the_labs_own_commands_but_no_forbidden_fault_or_needless_repair() {
        let state = started("lost-in-the-move");
        let menu = crate::workbench::faults::advanced_actor_fault_menu(sim::ActorId::node(2), state.lab());
        let offered = Vec::from_iter(menu.iter().map(|it| &it.command).filter(|it| state.offers_command(it)));
        assert!(offered.contains(&&sim::command::parse_command("leave n2").unwrap()));
        assert!(offered.iter().all(|it| matches!(it, Command::LabCommand { .. })), "{offered:?}");
    }
}
