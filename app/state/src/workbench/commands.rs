//! Changes the open run, or the position in it: commands, edits, seeking and "Run until".

use actions::{Action, RunEdit, Selection};
use run::Playback;
use run::moves::ModeCommand;
use sim::{Command, RunPosition, Time};

use super::condition;
use crate::State;
use crate::downloads;

/// The number of events that "Run until" simulates between checks of its work limit.
const EVENTS_PER_WORK_LIMIT_CHECK: u64 = 500;
/// The work limit for one "Run until", in trace records examined. It amounts to less than a second, so the window stays
/// responsive. The condition is evaluated after every event, and each evaluation inspects the cluster and, at worst, every record
/// so far.
const RUN_UNTIL_WORK_BUDGET: u64 = 400_000_000;
/// The amount of [`RUN_UNTIL_WORK_BUDGET`] that one inspection of the cluster's state uses up. It is an estimate, in units of the
/// time needed to examine one trace record.
const WORK_UNITS_PER_CLUSTER_INSPECTION: u64 = 10_000;

impl State {
    /// Runs a command at the current moment.
    pub(crate) fn run_sim_command(&mut self, command: Command) {
        self.preview = None;
        if ModeCommand::of(&command).is_some() && !downloads::are_downloaded_texts_ready() {
            // The board opens at the moment that the learner chose.
            self.pause_playback();
            return self.defer_until_downloaded(Action::Do(command));
        }
        self.fix_given_commands();
        // A move replaces every later one.
        let shown = self.position_after_pending_seek();
        if self.playback.is_taking_moves()
            && self.refuses_to_drop_given_command(|given| given.at <= shown, "Make your moves after it")
        {
            return;
        }
        if self.playback.is_taking_moves() || ModeCommand::of(&command).is_some() {
            return run::on_demand::call(|| self.run_move_command(command));
        }
        if self.is_puzzle_out_of_time() {
            return self.show_assignment_task();
        }
        if self.is_forbidden_by_puzzle(&command) {
            return self.toasts.show_message(
                "This puzzle does not allow that fault. Its task lists the faults that you can use",
            );
        }
        if let Some(course) = &mut self.lesson {
            course.on_learner_command(&mut self.saved);
        }
        let past = self.playback.is_showing_past();
        // A puzzle may depend on how much of a lease or a timeout is left.
        let max_rounding = self.assignment.as_ref().map(|_| sim::Span::millis(10));
        let delivers = matches!(command, Command::Deliver(_));
        if (delivers || matches!(command, Command::Drop(_)))
            && matches!(self.selection, Selection::Message(_))
        {
            // Otherwise the message's causal cone would keep the rest of the run dimmed.
            self.select(Selection::None);
        }
        let is_fault = command.is_fault() && !delivers;
        let is_statement = self.lab().runs_sql() && matches!(command, Command::LabCommand { .. });
        match self.playback.issue_command_rounded(command, max_rounding) {
            Ok(acted) => {
                if is_fault {
                    self.offer_outcome();
                }
                self.saved.layout.first = false;
                self.rearm_alerts_after_run_edit();
                // Trying again is the normal way to play a puzzle.
                if past && self.unsolved_puzzle().is_none() {
                    self.toasts.show_message(
                        "Started a new branch. The previous run is still available as another branch",
                    );
                }
                // A command at exactly the current moment has already run, so we know whether it had any effect.
                let idle = self.playback.ineffective_commands();
                if let Some(idle) = idle.iter().find(|idle| {
                    idle.command == acted.text && idle.at == RunPosition::at(acted.at.at).to_string()
                }) {
                    let command = idle.command.to_string();
                    self.toasts.show_message(format!("“{command}” had no effect: {}", idle.why));
                }
                if delivers && self.lesson.is_none() {
                    // Commands run before the other events of their instant, so the next one could overtake the delivery.
                    let before = self.playback.view().events;
                    self.playback.advance_to(acted.at.at);
                    self.pause_at_violation(before);
                }
                if is_statement && self.lesson.is_none() {
                    self.show_response_to_statement(acted.at.at);
                }
                self.warn_of_broken_puzzle_rule();
                self.check_lesson_goal();
                self.play_or_pause_for_lesson();
            }
            Err(error) => self.toasts.show_message(error.to_string()),
        }
    }

    pub(crate) fn preview_sim_command(&mut self, command: Option<Command>) {
        self.preview = match command {
            // A preview could give away the answer to an open question.
            Some(_) if self.is_prediction_pending() => None,
            Some(command) if self.preview.as_ref().is_some_and(|(shown, _)| *shown == command) => return,
            Some(command) if self.playback.is_taking_moves() => {
                let message = run::on_demand::call(|| self.preview_move(&command));
                Some((command, message))
            }
            Some(command) => {
                let mut message = self.playback.describe_command_effect(&command);
                // “Reconnect” appears under the pointer that has just clicked “Partition”.
                if matches!(command, Command::Reconnect(_)) {
                    message.insert_str(0, "If you reconnect: ");
                }
                Some((command, message))
            }
            None => None,
        };
    }

    pub(crate) fn seek(&mut self, moment: RunPosition) {
        self.pause_playback();
        self.stop_looking_for_failure();
        // At `RunPosition::START` no node has started yet, so no command would work there.
        let (first, last) = (RunPosition::end_of(Time::ZERO), RunPosition::end_of(self.playback.run().end));
        self.playback.seek(moment.max(first).min(last));
    }

    pub(crate) fn seek_to_event(&mut self, event: sim::EventId) {
        if let Some(moment) = self.playback.position_after_event(event) {
            self.seek(moment);
        }
    }

    pub(crate) fn run_until(&mut self, condition_text: &str) {
        let condition = match condition::parse_condition(condition_text, self.playback.run()) {
            Ok(condition) => condition.starting_at_event(self.playback.view().events),
            Err(error) => return self.toasts.show_message(error),
        };
        if self.is_prediction_pending() {
            return self.toasts.show_message(crate::MAKE_PREDICTION_FIRST_MESSAGE);
        }
        let (limit, mut budget) = (self.playback.run().end, RUN_UNTIL_WORK_BUDGET);
        let holds = |playback: &Playback| condition.holds(playback);
        let (mut reached, mut ended) = (false, false);
        while !reached && !ended && budget > 0 {
            let before = self.playback.shown_event_count();
            reached = self.playback.run_until(&holds, limit, EVENTS_PER_WORK_LIMIT_CHECK);
            ended = self.playback.shown_event_count().0 < before.0 + EVENTS_PER_WORK_LIMIT_CHECK;
            let trace = self.playback.trace();
            let records = trace.timeline.arrows.len() + trace.timeline.operations.len() + trace.facts.len();
            budget = budget.saturating_sub(
                EVENTS_PER_WORK_LIMIT_CHECK * (WORK_UNITS_PER_CLUSTER_INSPECTION + records as u64),
            );
        }
        self.pause_playback();
        let shown = self.playback.shown_moment().at;
        self.toasts.show_message(match (reached, ended) {
            (true, _) => format!("“{condition_text}” is true at {shown}"),
            (false, true) => format!("The run reached {shown}, and “{condition_text}” never became true"),
            (false, false) => {
                format!("The condition is still false at {shown}. Choose “Run until” again to continue")
            }
        });
    }

    /// As at a terminal, a statement gets its response at once, even if the run is paused.
    fn show_response_to_statement(&mut self, sent: sim::Time) {
        let round_trip = self.playback.parameters().get_span("latency_max") * 2;
        let answered = sent + round_trip + sim::Span::millis(30);
        if answered > self.playback.run().end {
            self.playback.set_end_time(answered);
        }

        let before = self.playback.view().events;
        self.playback.advance_to(answered);
        self.pause_at_violation(before);
    }

    fn restart_with(&mut self, assignments: &[String]) {
        let mut run = self.playback.run().clone();
        run.commands.clear();
        if let Err(error) =
            assignments.iter().try_for_each(|assignment| run.parameters.assign(assignment).map(drop))
        {
            return self.toasts.show_message(error.to_string());
        }

        self.playback.open_on_new_branch(run, RunPosition::end_of(sim::Time::ZERO), &assignments.join(" "));
        self.pace.motion = crate::workbench::playback_speed::PlaybackDirection::Forwards;
        if self.lesson.is_none() {
            self.show_default_figure();
        }
    }

    pub(crate) fn apply_run_edit(&mut self, edit: RunEdit) {
        let shown = self.playback.shown_moment();
        self.fix_given_commands();
        match edit {
            RunEdit::Commands(commands) => {
                let advice = "You can change only your own commands";
                if self.refuses_to_drop_given_command(|given| commands.contains(given), advice) {
                    return;
                }
                self.playback.set_commands(commands);
            }
            RunEdit::Parameter(assignment) => {
                if self.try_switch_language(&assignment) {
                    return;
                }
                if let Err(error) = self.playback.set_parameter(&assignment) {
                    return self.toasts.show_message(error.to_string());
                }
            }
            RunEdit::RestartWith(assignments) => self.restart_with(&assignments),
            RunEdit::Code(text) => self.run_program(&text),
            RunEdit::Seed(seed) => {
                self.playback.set_seed(seed.min(run::run::SEED_UPPER_BOUND - 1));
                self.playback.seek(shown);
            }
            RunEdit::Chaos(chaos) => {
                self.playback.set_chaos(chaos);
                self.playback.seek(shown);
            }
            RunEdit::Length(text) => match run::format::text_format::parse_run_length(&text) {
                Ok(end) => self.playback.set_end_time(end),
                Err(error) => return self.toasts.show_message(error.to_string()),
            },
            RunEdit::Branch(index) => self.playback.switch_to_branch(index),
            RunEdit::ForgetBranch(index) => drop(self.playback.remove_branch(index)),
            RunEdit::NameBranch(index, name) => self.playback.rename_branch(index, &name),
        }
        self.rearm_alerts_after_run_edit();
        self.check_lesson_goal();
    }
}
