//! The viewer for a history recorded on any cluster, such as a Jepsen test.
//!
//! The timeline shows processes as lanes, operations as intervals and nemesis actions as markers. The history is checked and
//! scrubbed like a simulated run.

mod convert;
mod messages;

use actions::command::MenuCommand;
use actions::{Overlay, Selection};
use check::isolation::lattice::OperationGranularity;
use check::names::Guarantee;
use check::read::{HistoryContents, HistoryReadOptions, read_history_file};
use sim::{OperationId, RunPosition, Time, TimelineData};

use self::convert::{ConvertedHistory, convert_to_timeline_data};
use super::history_check::IncrementalHistoryCheck;
use crate::State;

/// The largest file that the window opens, in bytes. Larger files need `potholes check`.
const MAX_HISTORY_FILE_BYTES: usize = if cfg!(target_arch = "wasm32") { 32 << 20 } else { 256 << 20 };
/// The timeline cannot draw more operations than this.
const MAX_DRAWN_OPERATIONS: u64 = 400_000;
/// How long an imported history takes to play from start to end at normal speed, in real seconds.
const WHOLE_HISTORY_PLAYBACK_SECONDS: f64 = 20.0;

/// A history file that is open in the viewer, with its timeline, its consistency check and its playback position.
pub struct ImportedHistorySession {
    file_name: String,
    timeline_data: TimelineData,
    /// Whether the file has timestamps.
    has_timestamps: bool,
    /// Maps an operation's index in the imported history to its index in the timeline, which sorts operations by start time.
    timeline_index_by_history_index: Vec<u32>,
    consistency_check: Result<IncrementalHistoryCheck, String>,
    playhead_position: RunPosition,
    selection: Selection,
    selected_guarantee: Option<Guarantee>,
    is_playing: bool,
    format_name: &'static str,
    history_kind: OperationGranularity,
}

impl ImportedHistorySession {
    /// Imports a history file and starts checking it.
    ///
    /// # Errors
    /// A message for the user, if the file is too large or is not a valid history.
    pub fn open(file_name: &str, bytes: &[u8]) -> Result<Self, String> {
        if bytes.len() > MAX_HISTORY_FILE_BYTES {
            let limit = MAX_HISTORY_FILE_BYTES >> 20;
            return Err(format!(
                "{file_name} is larger than {limit} MB, which is too large to open here. Use “potholes check” on the \
                 command line"
            ));
        }
        let file = run::on_demand::call(|| {
            read_history_file(file_name, &mut &*bytes, &HistoryReadOptions::default())
        })
        .map_err(|error| format!("{file_name}: {error}"))?;
        let imported = &file.history;
        let count = imported.subject.len();
        if count > MAX_DRAWN_OPERATIONS {
            return Err(format!(
                "{file_name} has {count} operations, which is too many to draw. Use “potholes check” on the command line"
            ));
        }
        let history_kind = match imported.subject {
            HistoryContents::Objects(_) => OperationGranularity::SingleObjectOperations,
            HistoryContents::Transactions(_) => OperationGranularity::Transactions,
        };
        let ConvertedHistory { timeline_data, has_timestamps, timeline_index_by_history_index } =
            convert_to_timeline_data(imported);
        let format_name = imported.format.name();
        let playhead_position = RunPosition::end_of(timeline_data.end);
        let consistency_check = IncrementalHistoryCheck::of_file(file);
        let (selection, selected_guarantee, is_playing) = (Selection::None, None, false);
        let file_name = file_name.to_owned();
        Ok(Self {
            file_name,
            timeline_data,
            has_timestamps,
            timeline_index_by_history_index,
            consistency_check,
            playhead_position,
            selection,
            selected_guarantee,
            is_playing,
            format_name,
            history_kind,
        })
    }

    pub fn file_name(&self) -> &str {
        &self.file_name
    }

    /// The name of the file's format, such as `edn`.
    pub fn format_name(&self) -> &'static str {
        self.format_name
    }

    /// The history in the form that the timeline draws.
    pub fn timeline_data(&self) -> &TimelineData {
        &self.timeline_data
    }

    /// Whether the file has timestamps. If not, its events are evenly spaced.
    pub fn has_timestamps(&self) -> bool {
        self.has_timestamps
    }

    pub fn playhead_position(&self) -> RunPosition {
        self.playhead_position
    }

    pub fn selection(&self) -> &Selection {
        &self.selection
    }

    /// The consistency check, or `None` if the history cannot be checked.
    pub fn consistency_check(&self) -> Option<&IncrementalHistoryCheck> {
        self.consistency_check.as_ref().ok()
    }

    /// The reason why the history cannot be checked, if there is one.
    pub fn uncheckable_reason(&self) -> Option<&str> {
        self.consistency_check.as_ref().err().map(String::as_str)
    }

    /// Blocks until the check has finished.
    pub fn run_check_to_completion(&mut self) {
        if let Ok(judged) = &mut self.consistency_check {
            judged.run_to_completion();
        }
    }

    /// Whether the history consists of single operations or of transactions.
    pub fn history_kind(&self) -> OperationGranularity {
        self.history_kind
    }

    /// Whether the history is playing.
    pub fn is_playing(&self) -> bool {
        self.is_playing
    }

    /// The timeline's ID for the operation at `history_index` in the imported history, or `None` if the index is out of range.
    pub fn timeline_operation_id(&self, history_index: u64) -> Option<OperationId> {
        let at = self.timeline_index_by_history_index.get(usize::try_from(history_index).ok()?)?;
        Some(OperationId(u64::from(*at)))
    }

    /// Whether the history is expected to satisfy this guarantee. If the file lists no guarantees, all are expected.
    pub fn is_expected_to_satisfy(&self, guarantee: Guarantee) -> bool {
        self.consistency_check().is_none_or(|judged| judged.imported_history().is_expected_to_hold(guarantee))
    }

    /// The guarantee whose check result is shown in detail. It is the one that the user selected, or else the first violated one
    /// for which [`Self::is_expected_to_satisfy`] is true.
    pub fn selected_guarantee(&self) -> Option<Guarantee> {
        let broken = || {
            let mut claims = self
                .consistency_check()?
                .guarantee_results()
                .iter()
                .filter(|claim| self.is_expected_to_satisfy(claim.guarantee));
            claims.find(|claim| claim.holds == Some(false)).map(|claim| claim.guarantee)
        };
        self.selected_guarantee.or_else(broken)
    }

    /// The timeline IDs of the operations that prove that [`Self::selected_guarantee`] is violated. Empty if there is no
    /// violation.
    pub fn counterexample_operation_ids(&self) -> Vec<OperationId> {
        let Some(chosen) = self.selected_guarantee() else { return Vec::new() };
        let claims =
            self.consistency_check().map(IncrementalHistoryCheck::guarantee_results).unwrap_or_default();
        let claim = claims.iter().find(|claim| claim.guarantee == chosen);
        let evidence = claim.and_then(|claim| claim.evidence.as_ref());
        let shown = evidence.map(|evidence| evidence.operations.as_slice()).unwrap_or_default();
        shown.iter().filter_map(|shown| self.timeline_operation_id(shown.operation)).collect()
    }

    /// The time of the violation, which is when the last operation of its [`counterexample_operation_ids`](Self::counterexample_operation_ids) completed.
    pub fn violated_at(&self) -> Option<Time> {
        let proof = self.counterexample_operation_ids();
        let of = |id: &OperationId| self.timeline_data.operations.get(usize::try_from(id.0).ok()?);
        proof.iter().filter_map(of).filter_map(|operation| operation.completed).max()
    }

    fn seek(&mut self, moment: RunPosition) {
        self.is_playing = false;
        self.playhead_position = moment.min(RunPosition::end_of(self.timeline_data.end));
    }

    /// Advances playback by `seconds` of real time, scaled by `speed_factor`, and does one frame's share of the consistency
    /// check. Returns whether another frame is needed immediately.
    pub(crate) fn advance_frame(&mut self, seconds: f64, speed_factor: f32) -> bool {
        if self.is_playing {
            self.advance_playhead_by_seconds(seconds, speed_factor);
        }
        let checking = self.consistency_check.as_mut().is_ok_and(IncrementalHistoryCheck::advance_one_frame);
        self.is_playing || checking
    }

    fn advance_playhead_by_seconds(&mut self, seconds: f64, speed_factor: f32) {
        let span = self.timeline_data.end.0 as f64;
        let step = span / WHOLE_HISTORY_PLAYBACK_SECONDS * seconds * f64::from(speed_factor);
        let to = Time(self.playhead_position.at.0.saturating_add(step as u64)).min(self.timeline_data.end);
        self.playhead_position = RunPosition::end_of(to);
        self.is_playing = to < self.timeline_data.end;
    }

    /// The next time at which an operation starts or ends or a fault occurs. With `backwards`, the previous such time.
    fn adjacent_event_time(&self, backwards: bool) -> Option<Time> {
        let now = self.playhead_position.at;
        let operations = self.timeline_data.operations.iter();
        let times = operations
            .flat_map(|operation| [Some(operation.invoked), operation.completed])
            .flatten()
            .chain(self.timeline_data.marks.iter().map(|mark| mark.at));
        if backwards { times.filter(|at| *at < now).max() } else { times.filter(|at| *at > now).min() }
    }

    /// Applies a playback command, such as play, pause or step, to the imported history. Other commands are ignored. `Key` is an
    /// alias for the UI command type, not a keyboard key.
    pub(crate) fn handle_playback_command(&mut self, command: MenuCommand) {
        match command {
            MenuCommand::PlayOrPause if self.is_playing => self.is_playing = false,
            MenuCommand::PlayOrPause | MenuCommand::Play => {
                if self.playhead_position.at >= self.timeline_data.end {
                    self.playhead_position = RunPosition::START;
                }
                self.is_playing = true;
            }
            MenuCommand::Pause => self.is_playing = false,
            MenuCommand::GoToStart => self.seek(RunPosition::START),
            MenuCommand::GoToEnd => self.seek(RunPosition::end_of(self.timeline_data.end)),
            MenuCommand::StepForward
            | MenuCommand::NextKeyEvent
            | MenuCommand::StepBack
            | MenuCommand::PreviousKeyEvent => {
                let backwards = matches!(command, MenuCommand::StepBack | MenuCommand::PreviousKeyEvent);
                if let Some(at) = self.adjacent_event_time(backwards) {
                    self.seek(RunPosition::end_of(at));
                }
            }
            _ => {}
        }
    }
}

impl State {
    /// Shows a history in place of the run.
    pub fn show_history(&mut self, history: ImportedHistorySession) {
        self.pause_playback();
        self.overlay = None;
        self.history = Some(history);
        self.saved.layout.first = false;
    }

    pub(crate) fn apply_history_action(&mut self, action: actions::ImportedHistoryAction) {
        let Some(history) = &mut self.history else { return };
        match action {
            actions::ImportedHistoryAction::Seek(moment) => history.seek(moment),
            actions::ImportedHistoryAction::Select(selection) => history.selection = selection,
            actions::ImportedHistoryAction::Flag(event) => {
                let flag =
                    history.timeline_data.marks.iter().find(|mark| mark.event.0 == event).map(|mark| mark.at);
                if let Some(at) = flag {
                    history.seek(RunPosition::end_of(at));
                }
            }
            actions::ImportedHistoryAction::Choose(guarantee) => history.selected_guarantee = Some(guarantee),
            actions::ImportedHistoryAction::Close => {
                self.history = None;
                self.models = super::consistency_models::ConsistencyModelsPage::default();
                if self.overlay == Some(Overlay::ConsistencyModels) {
                    self.overlay = None;
                }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::storage::saved_state::SavedState;
    use actions::Action;
    use run::Playback;
    use sim::ActorId;
    use sim::trace::timeline_data::MessageOutcome;

    const STALE: &str = "{:process 0, :type :invoke, :f :write, :value 3, :time 1000000000}
        {:process 0, :type :ok, :f :write, :value 3, :time 1200000000}
        {:process :nemesis, :type :info, :f :start-partition, :value nil, :time 1300000000}
        {:process 0, :type :invoke, :f :write, :value 4, :time 1400000000}
        {:process 0, :type :ok, :f :write, :value 4, :time 1500000000}
        {:process 1, :type :invoke, :f :read, :value nil, :time 1600000000}
        {:process 1, :type :ok, :f :read, :value 3, :time 1700000000}";

    fn state() -> State {
        State::new(Playback::new(run::Run::new(catalog::LABS[0])), SavedState::default())
    }

    #[test]
    fn a_file_becomes_a_story_with_its_verdict() {
        let mut state = state();
        state.open_file("stale.edn", STALE.as_bytes());
        while state.tick(0.1) {}
        let history = state.history.as_ref().unwrap();
        assert!(history.has_timestamps());
        let story = history.timeline_data();
        assert_eq!(story.operations.len(), 3);
        assert_eq!(story.operations[0].invoked, Time::ZERO);
        assert_eq!(story.operations[2].result_label(), "read: 3");
        assert_eq!(story.end, Time::millis(700));
        assert_eq!((story.marks.len(), &*story.marks[0].word), (1, "start-partition"));
        assert_eq!(story.lanes.len(), 2);
        assert_eq!(history.selected_guarantee(), Some(Guarantee::Linearizable));
        assert!(history.counterexample_operation_ids().len() >= 2);
        assert_eq!(history.violated_at(), Some(Time::millis(700)));
    }

    #[test]
    fn a_porcupine_page_shows_its_versions_and_replies() {
        let mut state = state();
        let text = r#"<!doctype html><style>#canvas { color: #000 }</style><script>const data = {"Partitions":[{"History":[
            {"ClientId":0,"Start":1,"End":2,"Description":"put('k', 'tea', '0') -> ('ErrMaybe')"},
            {"ClientId":1,"Start":3,"End":4,"Description":"get('k') -> ('tea', '1', 'OK')"}]}]}</script>"#;
        state.open_file("porcupine.html", text.as_bytes());
        let operations = &state.history.as_ref().expect("it reads").timeline_data().operations;
        assert_eq!(operations[0].result_label(), "put k tea with version 0: ErrMaybe");
        assert_eq!(operations[1].result_label(), "get k: tea at version 1");
    }

    #[test]
    fn messages_of_a_file_are_arrows_between_lanes() {
        let mut state = state();
        let text = r#"{"potholes":"history","version":1,"model":"set"}
            {"index":0,"time":3000000,"type":"invoke","process":0,"client":"c0","f":"add","value":7}
            {"index":1,"time":6000000,"type":"ok","process":0,"client":"c0","f":"add","value":7}
            {"message":"broadcast","from":"c0","to":"n0","time":3000000,"ended":3000000}
            {"message":"gossip","from":"n0","to":"n10","time":4000000,"ended":5000000,"lost":"cut"}
            {"message":"gossip","from":"n0","to":"n2","time":4000000,"ended":9000000}
            {"message":"read","from":"n0","to":"seq-kv","time":5000000}"#;
        state.open_file("run.jsonl", text.as_bytes());
        let story = state.history.as_ref().expect("it reads").timeline_data();
        let lanes: Vec<&str> = story.lanes.iter().map(|lane| &*lane.name).collect();
        assert_eq!(lanes, ["n0", "n2", "n10", "seq-kv", "c0"]);
        let ends: Vec<MessageOutcome> = story.arrows.iter().map(|arrow| arrow.end).collect();
        assert_eq!(
            ends,
            [
                MessageOutcome::Delivered,
                MessageOutcome::LostToPartition,
                MessageOutcome::Delivered,
                MessageOutcome::InFlight
            ]
        );
        let gossip = story.arrows.get(2).unwrap();
        assert_eq!((gossip.from, gossip.to), (ActorId::node(0), ActorId::node(2)));
        assert_eq!((gossip.sent, gossip.ended), (Time::millis(1), Time::millis(6)));
        assert_eq!(
            gossip.sent_by,
            story.arrows.get(0).unwrap().end_event,
            "it was sent after the broadcast had come"
        );
        assert_eq!(
            (story.kinds.as_slice(), story.end),
            (&["broadcast", "gossip", "read"][..], Time::millis(6))
        );
    }

    #[test]
    fn only_expected_guarantees_are_selected_by_default() {
        // The read does not see the 7 that was acknowledged before it; a later one does.
        let events = r#"
            {"time":1000000,"type":"invoke","process":0,"f":"add","value":7}
            {"time":2000000,"type":"ok","process":0,"f":"add","value":7}
            {"time":3000000,"type":"invoke","process":1,"f":"read"}
            {"time":4000000,"type":"ok","process":1,"f":"read","value":[]}
            {"time":5000000,"type":"invoke","process":1,"f":"read"}
            {"time":6000000,"type":"ok","process":1,"f":"read","value":[7]}"#;
        for (asked, chosen) in [("", Some(Guarantee::Linearizable)), (r#","asked":["no-lost-write"]"#, None)]
        {
            let text = format!(r#"{{"potholes":"history","version":1,"model":"set"{asked}}}{events}"#);
            let mut state = state();
            state.open_file("run.jsonl", text.as_bytes());
            while state.tick(0.1) {}
            assert_eq!(state.history.as_ref().unwrap().selected_guarantee(), chosen, "{asked}");
        }
    }

    #[test]
    fn a_history_can_be_scrubbed_stepped_and_played() {
        let mut state = state();
        state.open_file("stale.edn", STALE.as_bytes());
        state.apply_action(Action::Menu(MenuCommand::GoToStart));
        state.apply_action(Action::Menu(MenuCommand::StepForward));
        assert_eq!(
            state.history.as_ref().unwrap().playhead_position(),
            RunPosition::end_of(Time::millis(200))
        );
        state.apply_action(Action::Menu(MenuCommand::Play));
        let mut frames = 0;
        while state.tick(0.1) {
            frames += 1;
            assert!(frames < 1_000);
        }
        assert_eq!(state.history.as_ref().unwrap().playhead_position().at, Time::millis(700));
        assert!(state.playback.shown_moment() == RunPosition::START, "the run below stands still");
        state.apply_action(Action::History(actions::ImportedHistoryAction::Close));
        assert!(state.history.is_none());
    }

    #[test]
    fn untimed_events_are_evenly_spaced_and_an_invalid_file_is_reported() {
        let mut state = state();
        let plain = STALE.lines().map(|line| format!("{}}}\n", line.split(", :time").next().unwrap()));
        state.open_file("plain.edn", plain.collect::<String>().as_bytes());
        let history = state.history.as_ref().unwrap();
        assert!(!history.has_timestamps() && history.timeline_data().end > Time::ZERO);
        state.apply_action(Action::History(actions::ImportedHistoryAction::Close));
        state.open_file("x.edn", b"{:process 0, :type :invoke");
        assert!(state.history.is_none());
        assert!(state.toasts.visible_toasts().iter().any(|toast| toast.text.starts_with("x.edn: ")));
        let text = state.playback.run().to_text(None, None);
        state.open_file("run.txt", text.as_bytes());
        assert!(
            state.history.is_none() && state.toasts.visible_toasts().len() == 1,
            "a run is opened as one"
        );
    }

    #[test]
    fn transactions_are_intervals_as_well() {
        let mut state = state();
        let text = "{:type :ok, :f :txn, :process 0, :value [[:append 1 1]], :index 1, :time 10}
            {:type :ok, :f :txn, :process 1, :value [[:r 1 [1]] [:append 1 2]], :index 3, :time 30}";
        state.open_file("append.edn", text.as_bytes());
        let history = state.history.as_ref().expect("it reads");
        assert_eq!(history.history_kind(), OperationGranularity::Transactions);
        assert_eq!(history.timeline_data().operations.len(), 2);
    }
}
