//! The map of consistency models for the open run, up to the current moment.
//!
//! The run's history is checked incrementally while the page is open. If no checker supports the lab's data type, the map is
//! derived from the lab's own guarantees instead.

use check::check::model_map::{ConsistencyModelWithStatus, ModelStatusMap};
use check::isolation::lattice::{Model, OperationGranularity};
use run::Playback;
use sim::{EventId, OperationId};

use super::history_check::IncrementalHistoryCheck;

use crate::State;

/// Where the page gets each consistency model's status from.
enum ModelStatusSource {
    /// The statuses come from checking the run's history, a little in each frame.
    FromHistoryCheck(Box<IncrementalHistoryCheck>),
    /// The statuses are inferred from the lab's own guarantees, because its history cannot be checked.
    FromLabGuarantees(ModelStatusMap),
}

impl ModelStatusSource {
    fn for_playback(playback: &Playback, until_event: EventId) -> Self {
        let model = playback.lab().model(playback.parameters());
        if matches!(
            model,
            "register"
                | "cas-register"
                | "kv"
                | "mv-register"
                | "counter"
                | "set"
                | "queue"
                | "log"
                | "mutex"
        ) {
            let recorded = run::format::history::export_history_until(playback.trace(), model, until_event);
            let judged = recorded.map_err(|error| error.to_string()).and_then(IncrementalHistoryCheck::new);
            if let Ok(judged) = judged {
                return ModelStatusSource::FromHistoryCheck(Box::new(judged));
            }
        }
        let promises = playback.guarantee_statuses().iter().map(|promise| (promise.guarantee, promise.holds));
        ModelStatusSource::FromLabGuarantees(ModelStatusMap::from_guarantees(
            promises,
            OperationGranularity::Transactions,
        ))
    }
}

/// The state of the page of consistency models.
#[derive(Default)]
pub struct ConsistencyModelsPage {
    /// The run's `(trace hash, number of events)` when the current consistency check started. If either changes, the check starts
    /// again.
    checked_trace_fingerprint: Option<(u64, EventId)>,
    model_status_source: Option<ModelStatusSource>,
    selected_model: Option<Model>,
    selected_history_kind: Option<OperationGranularity>,
}

impl ConsistencyModelsPage {
    pub(crate) fn apply_action(&mut self, action: actions::ConsistencyMapAction) {
        match action {
            actions::ConsistencyMapAction::Choose(model) => self.selected_model = Some(model),
            actions::ConsistencyMapAction::Show(scope) => {
                (self.selected_history_kind, self.selected_model) = (Some(scope), None)
            }
        }
    }

    /// Does one frame's work on checking the run's history, up to the playback position, against the consistency models. Returns
    /// whether more work remains.
    pub(crate) fn poll_consistency_check(&mut self, playback: &Playback) -> bool {
        let current = (playback.trace_version() ^ playback.trace_digest(), playback.shown_event_count());
        if self.checked_trace_fingerprint != Some(current) {
            self.checked_trace_fingerprint = Some(current);
            self.model_status_source = Some(ModelStatusSource::for_playback(playback, current.1));
        }
        match &mut self.model_status_source {
            Some(ModelStatusSource::FromHistoryCheck(judged)) => judged.advance_one_frame(),
            _ => false,
        }
    }
}

impl State {
    /// The status of each consistency model for the imported history if one is open, and otherwise for the open run. `None` if no
    /// check has started.
    pub fn model_status_map(&self) -> Option<&ModelStatusMap> {
        match (&self.history, &self.models.model_status_source) {
            (Some(history), _) => history.consistency_check().map(IncrementalHistoryCheck::model_status_map),
            (None, Some(ModelStatusSource::FromHistoryCheck(judged))) => Some(judged.model_status_map()),
            (None, Some(ModelStatusSource::FromLabGuarantees(map))) => Some(map),
            (None, None) => None,
        }
    }

    /// The fraction of the history's consistency check that is done, from 0 to 1. It is 1 if no check is running.
    pub fn model_check_progress(&self) -> f32 {
        match (&self.history, &self.models.model_status_source) {
            (Some(history), _) => {
                history.consistency_check().map_or(1.0, IncrementalHistoryCheck::progress_fraction)
            }
            (None, Some(ModelStatusSource::FromHistoryCheck(judged))) => judged.progress_fraction(),
            _ => 1.0,
        }
    }

    /// Whether the consistency models page shows the models for single-object operations or those for transactions. The user's
    /// choice overrides the default for the open history.
    pub fn displayed_history_kind(&self) -> OperationGranularity {
        let usual = || match (&self.history, &self.models.model_status_source) {
            (Some(history), _) => history.history_kind(),
            (None, Some(ModelStatusSource::FromLabGuarantees(_))) => OperationGranularity::Transactions,
            _ => OperationGranularity::SingleObjectOperations,
        };
        self.models.selected_history_kind.unwrap_or_else(usual)
    }

    /// The consistency model that the user has selected on the models page, together with its status. `None` if none is selected.
    pub fn selected_model_entry(&self) -> Option<&ConsistencyModelWithStatus> {
        let chosen = self.models.selected_model?;
        self.model_status_map()?.nodes.iter().find(|node| node.model == chosen)
    }

    /// The operations that prove the selected model's violation, by their IDs on the timeline.
    pub fn selected_model_counterexample(&self) -> Vec<OperationId> {
        let Some(evidence) = self.selected_model_entry().and_then(|node| node.evidence.as_ref()) else {
            return Vec::new();
        };
        let indices = evidence.operations.iter().map(|shown| shown.operation);
        match &self.history {
            Some(history) => indices.filter_map(|index| history.timeline_operation_id(index)).collect(),
            // A run's history and its story number operations in the same way.
            None => indices.map(OperationId).collect(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::learning::lesson::ActiveLesson;
    use crate::storage::saved_state::SavedState;
    use actions::{Action, Overlay};
    use check::check::model_map::ModelStatus;

    fn finish(state: &mut State) {
        while state.tick(0.1) {}
    }

    #[test]
    fn a_lost_write_violates_the_stronger_models_and_shows_its_proof() {
        let (_, solved) = ActiveLesson::open_built_in_at_step("lost-write", 2, true).unwrap();
        let mut state = State::new(Playback::new(solved.run().clone()), SavedState::default());
        state.playback.jump_to(sim::RunPosition::end_of(state.playback.run().end));
        assert!(state.model_status_map().is_none(), "nobody asked yet");
        state.apply_action(Action::Open(Overlay::ConsistencyModels));
        finish(&mut state);
        assert_eq!(state.model_check_progress(), 1.0);
        assert_eq!(state.displayed_history_kind(), OperationGranularity::SingleObjectOperations);
        let map = state.model_status_map().unwrap();
        assert_eq!(map.entry(Model::Linearizable).standing, ModelStatus::Violated);
        assert_eq!(map.entry(Model::StrictSerializable).standing, ModelStatus::Violated);
        state.apply_action(Action::Models(actions::ConsistencyMapAction::Choose(Model::Linearizable)));
        let proof = state.selected_model_counterexample();
        assert!(proof.len() > 1);
        let operations = &state.playback.timeline().operations;
        for (shown, id) in
            state.selected_model_entry().unwrap().evidence.as_ref().unwrap().operations.iter().zip(&proof)
        {
            let operation = operations.iter().find(|operation| operation.id == *id).unwrap();
            assert_eq!(shown.invoked, Some(operation.invoked.0 as i64), "the same operation");
        }
        state.playback.jump_to(sim::RunPosition::START);
        finish(&mut state);
        assert_ne!(
            state.model_status_map().unwrap().entry(Model::Linearizable).standing,
            ModelStatus::Violated,
            "not yet"
        );
    }

    #[test]
    fn a_lab_without_a_checker_gets_a_map_from_its_guarantees() {
        let mut state =
            State::new(Playback::new(run::Run::new(catalog::lab("2pc").unwrap())), SavedState::default());
        state.apply_action(Action::Open(Overlay::ConsistencyModels));
        finish(&mut state);
        assert_eq!(state.displayed_history_kind(), OperationGranularity::Transactions);
        assert!(state.model_status_map().is_some());
        state.apply_action(Action::Models(actions::ConsistencyMapAction::Show(
            OperationGranularity::SingleObjectOperations,
        )));
        assert_eq!(state.displayed_history_kind(), OperationGranularity::SingleObjectOperations);
    }
}
