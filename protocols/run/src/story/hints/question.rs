//! Words the first hint, which says which value to follow in the debugger.

use super::super::harm::Harm;
use super::super::program::contains;
use super::super::reruns::Meter;
use crate::debug::{self, Input, Origin, Source};
use crate::format::history::find_operation;
use crate::playback::{Playback, PlaybackProgress};
use crate::run::Run;
use sim::trace::timeline_data::OperationRecord;
use sim::{ActorId, RunPosition};
use std::sync::Arc;
use text::shorten;

/// A response is followed through at most this many assignments and messages to reach a node's state.
const MAX_HOPS: usize = 16;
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
    let returned = shorten::to_fit(&result.value.to_string(), MAX_VALUE_CHARS);
    match source_in_state(playback, result, &meter).await {
        Some((node, Input { expression, value, .. })) => format!(
            "The response to {request} at {at} comes from {expression} on {node}, which was {}. Follow that value in the \
             debugger. Which change should not have happened, or is missing?",
            shorten::to_fit(&value.to_string(), MAX_VALUE_CHARS)
        ),
        None => format!(
            "The response to {request} at {at} was {returned}. Follow that value in the debugger. \
             What did the node know when it responded, and was that enough?"
        ),
    }
}

/// Whether `input` is an attribute of an object or an entry in one, rather than the result of a method.
fn is_state(Input { expression, .. }: &Input) -> bool {
    let is_lookup = expression.split_once('(').is_some_and(|(function, _)| function.ends_with(".get"));
    expression.starts_with("self.") && (is_lookup || !expression.ends_with(')'))
}

/// The nearest part of a node's state from which `input` was computed, with that node.
async fn source_in_state(playback: Playback, mut input: Input, meter: &Meter) -> Option<(ActorId, Input)> {
    // The event in which `input` was read, unless it is the response itself.
    let mut read_in = None;
    for _ in 0..MAX_HOPS {
        let mut query = debug::origin(input.subject.clone());
        while !query.advance(&playback, meter.chunk()) {
            meter.charge(meter.chunk()).await;
        }
        let Origin { hops, source, .. } = query.answer().as_ref()?;
        let Source::Line { node, position, inputs, .. } = source else { return None };

        // A value from an earlier event on the same node is state too, even if the line reaches it through a local variable.
        if hops.is_empty() && read_in.is_some_and(|event| event != position.event) {
            return Some((*node, input));
        }

        // A line that only passes the value on may also read state that has nothing to do with it.
        let carrier = inputs.iter().find(|it| contains(&it.value, &input.value, false));
        let next = carrier.or_else(|| inputs.iter().find(|it| is_state(it))).or(inputs.first())?;
        if is_state(next) {
            return Some((*node, next.clone()));
        }
        input = next.clone();
        read_in = Some(position.event);
    }
    None
}
