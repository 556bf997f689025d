//! Move mode, in which the learner is the network: entering and leaving it, the board, the preview, and making or playing moves.
//!
//! A preview is computed once. If the move completes a request, it also checks the history on a copy of the run, unless that has
//! over 20,000 events. Time does not pass, so Play makes one move at a time: from a lesson's solution, from the rest of the run,
//! or as a network without faults would.

mod effects;
mod requests;
mod table;

use actions::moves::{Effects, Table};
use actions::{Action, Selection, SidePanelTab};
use run::moves::{Board, Granularity, ModeCommand, Move, MoveKind, PlayedMove, Preview};
use run::pictures::diagram::DiagramSpec;
use run::pictures::scene::{BoardSpec, Figure, FigureContent, Scene};
use sim::collections::ordered::{SortedMap, SortedSet};
use sim::kit::capitalized;
use sim::view::ActorStatus;
use sim::{ActorId, Command, EventId, RunPosition};

use super::workbench::playback_speed::PlaybackDirection;
use super::{MAKE_PREDICTION_FIRST_MESSAGE, State};
use table::Dealer;

/// The time between two moves that Play makes at normal speed.
const SECONDS_PER_MOVE: f64 = 0.9;

#[derive(Default)]
pub(super) struct MovesState {
    /// The moment at which the mode was last looked for.
    moment: Option<Moment>,
    can_enter: bool,
    /// The board above the message diagram, while the run takes moves. A lesson has its own scene.
    scene: Option<Scene>,
    table: Table,
    table_inputs: Option<TableInputs>,
    preview: Option<(Preview, Effects)>,
    /// What the last move did, and the moment after it.
    last_move: Option<(Moment, Effects)>,
    /// The label of the message in each of the learner's moves in this run. The trace has only its kind.
    message_labels: SortedMap<(EventId, String), String>,
    /// The time since Play made a move.
    idle_seconds: f64,
    /// How often the learner has entered the mode.
    entries: u32,
    /// How many boards and previews have been computed.
    computations: u64,
}

#[derive(Clone, Copy, PartialEq)]
struct Moment {
    run: u32,
    trace_version: u64,
    events: EventId,
}

#[derive(PartialEq)]
struct TableInputs {
    moment: Moment,
    spec: BoardSpec,
    is_locked: bool,
    has_rules: bool,
}

/// The entry of a menu or the palette that enters or leaves the mode.
pub struct ModeSwitch {
    pub label: &'static str,
    pub tooltip: &'static str,
    pub command: ModeCommand,
}

impl ModeSwitch {
    pub const ENTER: Self = Self {
        label: "Be the network",
        tooltip: "Stop time, and decide yourself which message arrives and which timer fires next",
        command: ModeCommand::On(Granularity::Plain),
    };
    pub const LEAVE: Self = Self {
        label: "Let it run",
        tooltip: "Stop being the network, and let the run play on",
        command: ModeCommand::Off,
    };
}

impl State {
    /// How the learner can enter or leave the mode now. A lesson or an assignment decides that for itself.
    pub fn mode_switch(&self) -> Option<&'static ModeSwitch> {
        match self.playback.is_taking_moves() {
            _ if self.lesson.is_some() || self.assignment.is_some() || self.beside.is_some() => None,
            true => Some(&ModeSwitch::LEAVE),
            false => self.moves.can_enter.then_some(&ModeSwitch::ENTER),
        }
    }

    /// The cards of the board, if the run takes moves at the moment shown.
    pub fn move_table(&self) -> Option<&Table> {
        self.moves.table_inputs.as_ref().map(|_| &self.moves.table)
    }

    /// What the move that the learner points at would do.
    pub fn move_preview(&self) -> Option<&(Preview, Effects)> {
        self.moves.preview.as_ref().filter(|_| self.preview.is_some())
    }

    pub fn last_move(&self) -> Option<&Effects> {
        self.moves.last_move.as_ref().filter(|(after, _)| *after == self.moment()).map(|(_, effects)| effects)
    }

    pub fn move_mode_entries(&self) -> u32 {
        self.moves.entries
    }

    /// How many boards and previews have been computed, for tests.
    pub fn move_computations(&self) -> u64 {
        self.moves.computations
    }

    /// The learner's own moves, without those that set up the step or the puzzle.
    pub fn own_moves(&self) -> &[PlayedMove] {
        let Some(inputs) = &self.moves.table_inputs else { return &[] };
        let played = self.playback.played_moves();
        let given = self.assignment.as_ref().and_then(|open| open.definition().given.as_ref());
        let given = given.map_or(0, |given| {
            sim::command::moves::with_mode(&given.run.commands).filter(|(_, is_move)| *is_move).count()
        });
        let before_step = played.partition_point(|played| played.event < inputs.spec.since);
        played.get(given.max(before_step)..).unwrap_or_default()
    }

    /// A move's sentence, with its message's label if that says more.
    pub fn describe_played_move(&self, played: &PlayedMove) -> String {
        match self.moves.message_labels.get(&(played.event, played.sentence.clone())) {
            Some(label) if !played.sentence.contains(label.as_str()) => {
                format!("{}: “{label}”", played.sentence)
            }
            _ => played.sentence.clone(),
        }
    }

    /// How to take back the last move shown. One that came with a link, or that others follow, is no edit to undo, so this rewinds.
    pub fn undo_move_action(&self) -> Option<Action> {
        let last = self.own_moves().last()?;
        if self.playback.next_undo_label().is_some() && !self.playback.is_showing_past() {
            return Some(Action::Menu(actions::command::MenuCommand::Undo));
        }
        let previous = self.playback.trace().event(EventId(last.event.0.checked_sub(1)?))?;
        Some(Action::Seek(RunPosition::end_of(previous.at)))
    }

    /// Whether the stage shows the board outside a lesson.
    pub fn is_board_shown(&self) -> bool {
        self.lesson.is_none() && self.shown_scene().is_some_and(|scene| board_spec(scene).is_some())
    }

    /// The scene of the mode outside a lesson. It gives way to a failure's diagram while the verdict tells its story.
    pub(super) fn board_scene(&self) -> Option<&Scene> {
        let is_told = self.is_inspector_shown() && self.saved.layout.tab == SidePanelTab::Verdict;
        self.moves.scene.as_ref().filter(|_| !is_told || self.story_scene().is_none())
    }

    fn moment(&self) -> Moment {
        let events = self.playback.shown_event_count();
        Moment { run: self.run_navigation_index(), trace_version: self.playback.trace_version(), events }
    }

    /// Notices that the run has entered or left the mode, however it got there. Call it before updating the scene.
    pub(super) fn update_move_mode(&mut self) {
        let moment = self.moment();
        if self.lesson.is_some() {
            self.moves.moment = None;
            self.moves.scene = None;
            return;
        }
        if self.seek_progress.is_some() || self.moves.moment == Some(moment) {
            return;
        }

        let previous = self.moves.moment.replace(moment);
        let is_new_run = previous.is_none_or(|previous| previous.run != moment.run);
        if is_new_run {
            self.moves.message_labels = SortedMap::new();
        }
        if is_new_run || previous.is_some_and(|previous| previous.trace_version != moment.trace_version) {
            self.moves.can_enter = self.playback.validate_command(&ModeSwitch::ENTER.command.into()).is_ok();
        }

        let scene = self.playback.is_taking_moves().then(|| run::on_demand::call(|| self.free_scene()));
        let was_taking_moves = std::mem::replace(&mut self.moves.scene, scene).is_some();
        let has_entered = self.moves.scene.is_some() && (is_new_run || !was_taking_moves);
        if has_entered && !self.is_debugging() && !self.is_screen_chosen_by_link() {
            self.open_board();
        }
    }

    pub(super) fn open_board(&mut self) {
        // An open verdict would take the place of the moves.
        let has_editor = self.has_editor();
        let layout = &mut self.saved.layout;
        if super::scene::tells_story(layout.tab) {
            layout.tab = if has_editor { SidePanelTab::CodeEditor } else { SidePanelTab::Inspector };
            layout.drawer = false;
        }
        self.open_scene();
    }

    fn free_scene(&self) -> Scene {
        let playback = &self.playback;
        let spec = self.assignment.as_ref().map(|open| open.scheme.board.clone()).unwrap_or_default();
        let since = playback.played_moves().first().map_or(playback.shown_event_count(), |first| first.event);

        // A client gets a lane once it takes part, and every running node has one from the start.
        let operations = playback.timeline().operations.iter();
        let operations = operations.filter(|operation| operation.invoked_by < playback.shown_event_count());
        let recent = operations.filter(|operation| operation.completed_by.is_none_or(|event| event >= since));
        let receivers = playback.view().in_flight.iter().map(|flight| flight.to);
        let active: SortedSet<ActorId> = recent.map(|operation| operation.client).chain(receivers).collect();
        let lanes = playback.view().actors.iter().filter(|actor| {
            let is_running_node = actor.id.is_node() && actor.status != ActorStatus::NotStarted;
            spec.shows_actor(actor.id) && (is_running_node || active.contains(&actor.id))
        });

        let actors = lanes.map(|actor| actor.id).collect();
        let diagram = DiagramSpec {
            actors,
            since,
            only: spec.only.clone(),
            except: spec.except.clone(),
            ..DiagramSpec::default()
        };
        let figure =
            |title: Option<&str>, content| Figure { title: title.map(str::to_owned), caption: None, content };
        let figures = vec![
            figure(None, FigureContent::Moves(spec)),
            figure(Some("Your run so far"), FigureContent::Messages(Box::new(diagram))),
        ];
        Scene { figures, ..Scene::default() }
    }

    /// Computes the cards again if the moment or the rules have changed. Call it after updating the scene.
    pub(super) fn update_move_table(&mut self) {
        if self.seek_progress.is_some() {
            return;
        }
        let spec = self.scene().and_then(board_spec).filter(|_| self.playback.is_taking_moves());
        let Some(spec) = spec else {
            self.moves.table_inputs = None;
            return;
        };

        let moment = self.moment();
        let is_locked = self.is_prediction_pending();
        let has_rules = self.unsolved_puzzle().is_some();
        let is_current = |inputs: &TableInputs| {
            (inputs.moment, &inputs.spec, inputs.is_locked, inputs.has_rules)
                == (moment, spec, is_locked, has_rules)
        };
        if !self.moves.table_inputs.as_ref().is_some_and(is_current) {
            let inputs = TableInputs { moment, spec: spec.clone(), is_locked, has_rules };
            run::on_demand::call(|| self.deal(inputs));
        }
    }

    fn deal(&mut self, inputs: TableInputs) {
        let Some(board) = self.playback.board() else { return };
        let spec = &inputs.spec;
        let has_faults_left = self.has_faults_left();
        let permits = |candidate: &Move| {
            let is_ruled_out = || !has_faults_left || self.is_forbidden_by_puzzle(&candidate.command);
            !(inputs.is_locked || table::is_fault(candidate.kind) && is_ruled_out())
        };

        // A lesson's step has its own buttons for requests.
        let is_request_offered = spec.offers("request") && (self.lesson.is_none() || !spec.offers.is_empty());
        let has_requests = !inputs.is_locked && (is_request_offered || !spec.requests.is_empty());
        let cards = Dealer { playback: &self.playback, board, spec, has_requests, permits: &permits }.cards();

        self.moves.computations += 1;
        let expects_timers = spec.offers("fire") && !spec.timers.is_empty();
        self.moves.table = Table { cards, expects_timers, revision: self.moves.computations };
        self.moves.table_inputs = Some(inputs);
        self.preview = None;
    }

    /// Works out what `command` would do, and returns that in words.
    pub(super) fn preview_move(&mut self, command: &Command) -> String {
        self.moves.preview = self.effects_of(command, "This would be a violation");
        let outlook = self.playback.order_report().and_then(|report| report.outlook(command));
        if let Some(((_, effects), outlook)) = self.moves.preview.as_mut().zip(outlook) {
            effects.summary = format!("{}. {}", capitalized(&outlook.to_string()), effects.summary);
        }
        self.moves.preview.as_ref().map(|(_, effects)| effects.summary.clone()).unwrap_or_default()
    }

    fn effects_of(&mut self, command: &Command, violation_lead: &str) -> Option<(Preview, Effects)> {
        self.moves.computations += 1;
        let preview = self.playback.preview_move(command)?;
        let made = self.playback.move_for(command.clone());
        let spec = self.moves.table_inputs.as_ref().map(|inputs| &inputs.spec);
        let mut effects = effects::of(&made, &preview, &self.moves.table, spec);

        // In a puzzle, another guarantee's violation is neither a win nor a failure, so it is only a note.
        let targets = self.assignment.as_ref().map_or(&[][..], |open| &open.definition().breaks);
        if let Some(first) = preview.violations.first().filter(|_| !targets.is_empty()) {
            let wanted = preview.violations.iter().find(|violation| targets.contains(&violation.invariant));
            effects.violation = wanted.map(|violation| violation.sentence.clone());
            if wanted.is_none() {
                let sentence = first.sentence.trim_end_matches('.');
                effects.caveat = Some(format!("A violation, but not yet your goal: {sentence}."));
            }
        }

        let violation =
            effects.violation.take().or_else(|| effects::new_history_violation(&self.playback, &preview));
        effects.violation =
            violation.map(|sentence| format!("{violation_lead}: {}.", sentence.trim_end_matches('.')));
        Some((preview, effects))
    }

    /// Carries out a command that enters the mode, or that the learner gives in it.
    pub(super) fn run_move_command(&mut self, command: Command) {
        self.pause_playback();
        let mode = ModeCommand::of(&command);
        let is_switch = matches!(mode, Some(ModeCommand::On { .. } | ModeCommand::Off));
        let is_step_about_moves = self.lesson.is_some() && self.scene().and_then(board_spec).is_some();
        if is_switch && (self.assignment.is_some() || self.lesson.is_some() && !is_step_about_moves) {
            return self.toasts.show_message(
                "Close this lesson or problem first, because it decides when you are the network",
            );
        }

        match mode {
            Some(ModeCommand::On { .. }) if self.playback.is_taking_moves() => self.open_board(),
            Some(ModeCommand::On { .. }) => {
                if self.make_move(command) {
                    self.moves.entries += 1;
                    self.moves.last_move = None;
                    self.select(Selection::None);
                    self.open_board();
                }
            }
            Some(ModeCommand::Off) => {
                if self.make_move(command) {
                    self.close_order_panel();
                    self.open_workbench();
                    self.start_playing(PlaybackDirection::Forwards);
                }
            }
            _ => drop(self.make_move(command)),
        }
    }

    /// Returns whether the move was made.
    fn make_move(&mut self, command: Command) -> bool {
        if self.is_prediction_pending() {
            self.toasts.show_message(MAKE_PREDICTION_FIRST_MESSAGE);
            return false;
        }
        if !matches!(command, Command::Deliver(_) | Command::Fire { .. })
            && self.is_forbidden_by_puzzle(&command)
        {
            self.toasts.show_message("This puzzle does not allow that move");
            return false;
        }

        let effects = self.effects_of(&command, "Violation");
        let message = effects.as_ref().and_then(|(preview, _)| preview.message);
        let flight = self.playback.view().in_flight.iter().find(|flight| Some(flight.id) == message);
        let label = flight.map(|flight| flight.label.clone());
        let before = self.playback.shown_event_count();
        if let Err(error) = self.playback.issue_command(command) {
            self.toasts.show_message(error.to_string());
            return false;
        }

        if let Some((played, label)) = self.playback.played_moves().last().zip(label) {
            self.moves.message_labels.insert((played.event, played.sentence.clone()), label);
        }
        self.moves.last_move = effects.map(|(_, effects)| (self.moment(), effects));
        self.saved.layout.first = false;
        self.rearm_alerts_after_run_edit();
        self.warn_of_broken_puzzle_rule();
        self.finish_move(before);
        true
    }

    fn finish_move(&mut self, first_event: EventId) {
        self.pause_at_violation(first_event);
        self.check_lesson_goal();
    }

    /// Plays one frame in the mode, where time does not pass. It takes the next move from a lesson's solution, or from the rest of the
    /// run, or in free play from a network without faults.
    pub(super) fn play_moves(&mut self, frame_seconds: f64) {
        self.moves.idle_seconds += frame_seconds * f64::from(self.pace.factor);
        if self.moves.idle_seconds < SECONDS_PER_MOVE && self.has_move_to_play() {
            return;
        }
        self.moves.idle_seconds = 0.0;

        let before = self.playback.shown_event_count();
        if self.lesson.as_mut().is_some_and(|open| open.perform_next_move(&mut self.playback)) {
            self.finish_move(before);
        } else if let Some(next) = self.next_recorded_move() {
            self.playback.jump_to(next);
            self.finish_move(before);
            if self.playback.is_taking_moves() && self.next_recorded_move().is_none() {
                self.pause_playback();
            }
        } else if !self.natural_move().is_some_and(|command| self.make_move(command)) {
            self.pause_playback();
        }
    }

    /// Whether Play has anything to do.
    pub fn has_move_to_play(&self) -> bool {
        let is_solving =
            self.lesson.as_ref().is_some_and(|open| open.session().is_solution_playback_in_progress());
        is_solving || self.next_recorded_move().is_some() || self.mode_switch().is_some()
    }

    fn next_recorded_move(&self) -> Option<RunPosition> {
        let now = self.playback.shown_moment();
        let next = self.playback.run().commands.iter().find(|timed| !timed.disabled && timed.at > now)?;
        Some(RunPosition::end_of(next.at.at))
    }

    fn natural_move(&self) -> Option<Command> {
        self.mode_switch()?;
        natural_move(self.playback.board()?).map(|chosen| chosen.command.clone())
    }
}

fn board_spec(scene: &Scene) -> Option<&BoardSpec> {
    scene.figures.iter().find_map(|figure| match &figure.content {
        FigureContent::Moves(spec) => Some(spec),
        _ => None,
    })
}

/// What would happen next if nothing went wrong: a sync finishes, or the oldest message arrives, or the earliest timer fires.
fn natural_move(board: &Board) -> Option<&Move> {
    let deliverable = board.messages().filter(|waiting| waiting.deliver.is_some());
    let timers = board.actors.iter().flat_map(|card| &card.timers);

    let sync = board.moves().find(|candidate| candidate.kind == MoveKind::Sync);
    sync.or_else(|| deliverable.min_by_key(|waiting| waiting.message.id)?.deliver.as_ref())
        .or_else(|| timers.min_by_key(|timer| timer.remaining).map(|timer| &timer.fire))
}
