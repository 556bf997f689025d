//! Words the first hint, which says which value to follow in the debugger.

use super::super::harm::Harm;
use super::super::reruns::Meter;
use crate::debug::{self, Input, Source};
use crate::history::find_operation;
use crate::playback::{Playback, PlaybackProgress};
use crate::run::Run;
use sim::timeline_data::OperationRecord;
use sim::{ActorId, RunPosition};
use std::sync::Arc;

/// A response is followed through at most this many assignments and messages to reach a node's state.
const MAX_HOPS: usize = 8;
const MAX_VALUE_CHARS: usize = 60;

pub(super) async fn ask(run: Run, harm: Harm, meter: Arc<Meter>) -> String {
    let mut playback = Playback::new(run);
    playback.seek(RunPosition::end_of(harm.at));
    while playback.seek_target().is_some()
        && playback.advance_seek_and_checks(meter.chunk()) != PlaybackProgress::Done
    {
        meter.charge(meter.chunk()).await;
    }
    let witnesses = harm.witnesses.iter().filter_map(|id| find_operation(playback.trace(), *id));
    let Some(OperationRecord { id, client, label, completed, .. }) =
        witnesses.max_by_key(|it| it.completed_by).cloned()
    else {
        return format!(
            "Compare the nodes' state in the debugger at {}, and open the history of a value that looks wrong. \
             Which change should not have happened, or is missing?",
            harm.at
        );
    };
    let request = format!("{client}'s “{label}”");
    // A request that times out is complete, but has no response.
    let Some((at, result)) = completed.zip(debug::responses(&playback, id).into_iter().next()) else {
        return format!(
            "Step through the handler that receives {request}, and then the events that it causes. Where should a response have been sent?"
        );
    };
    match source_in_state(playback, Some(result), &meter).await {
        Some((node, Input { expression, value, .. })) => format!(
            "The response to {request} at {at} comes from {expression} on {node}, which was {}. Follow that value in the \
             debugger. Which change should not have happened, or is missing?",
            shorten::to_fit(&value.to_string(), MAX_VALUE_CHARS)
        ),
        None => format!(
            "Follow the response to {request} at {at} in the debugger. What did the node know when it responded, and was that enough?"
        ),
    }
}

/// The nearest part of a node's state from which `input` was computed, with that node.
async fn source_in_state(
    playback: Playback,
    mut input: Option<Input>,
    meter: &Meter,
) -> Option<(ActorId, Input)> {
    for _ in 0..MAX_HOPS {
        let mut query = debug::origin(input?.subject);
        while !query.advance(&playback, meter.chunk()) {
            meter.charge(meter.chunk()).await;
        }
        let Source::Line { node, inputs, .. } = &query.answer().as_ref()?.source else { return None };
        let is_state = |it: &&Input| it.expression.starts_with("self.") && !it.expression.ends_with(')');
        if let Some(state) = inputs.iter().find(is_state) {
            return Some((*node, state.clone()));
        }
        input = inputs.first().cloned();
    }
    None
}
