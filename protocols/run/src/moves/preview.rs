//! Previews a move by making it on a copy of the simulation.

use super::{ActorChange, ActorState, Message, Preview, ReportedFact, Response, Violation};
use crate::explain::responses::last_response;
use crate::format::history::find_operation;
use sim::command::{Command, TimedCommand};
use sim::ids::MessageId;
use sim::lab::{Lab, Simulation};
use sim::names::DisplayNames;
use sim::time::RunPosition;
use sim::trace::timeline_data::OperationRecord;
use sim::trace::{HistoryStep, Trace, TraceRecorder};
use sim::view::ClusterView;

/// Makes `command` the next move of `fork`, whose last move is over and which has no later commands. `operations` are the run's,
/// and may extend past the fork. Returns `None` outside the mode.
pub(crate) fn preview(
    lab: &dyn Lab,
    mut fork: Box<dyn Simulation>,
    operations: &[OperationRecord],
    command: Command,
) -> Option<Preview> {
    let at = fork.position_for_move(&command)?;
    let before = fork.view();
    let first_message = fork.messages();

    // The trace holds only the move, and the operations that it may complete.
    let mut trace = Trace::default();
    trace.timeline.operations = operations.to_vec();
    trace.truncate(fork.events(), MessageId(0), fork.moment().at);

    let timed = TimedCommand::new(at, command);
    let position =
        if sim::command::moves::is_on_after(true, &timed) { RunPosition::end_of(at.at) } else { at };
    fork.add_commands(std::slice::from_ref(&timed));
    fork.advance(position, u64::MAX, &mut TraceRecorder::for_trace(&mut trace));
    let after = fork.view();

    let mark = trace.timeline.marks.first()?;
    let handler = trace.events.iter().find_map(|event| event.actor);
    let facts = trace.facts.iter().map(|fact| ReportedFact {
        actor: fact.actor,
        name: fact.name,
        sentence: fact.sentence.to_string(),
        matters: fact.is_key_event,
    });
    let violations = trace.violations.iter().filter_map(|violation| {
        let invariant = lab.invariants().get(violation.invariant)?.name;
        Some(Violation { invariant, sentence: violation.sentence.to_string() })
    });
    Some(Preview {
        command: timed.command,
        position,
        actor: handler.or_else(|| Some(trace.facts.get(0)?.actor)),
        message: sim::command::moves::record(&trace, mark.event)?.message,
        no_effect: mark.nothing_to_do.then(|| mark.why.to_string()),
        changes: changes(&before, &after, lab.names()),
        facts: facts.collect(),
        sent: after.in_flight.iter().filter(|flight| flight.id >= first_message).map(Message::of).collect(),
        responses: responses(&trace),
        violations: violations.collect(),
        digest: fork.digest(),
    })
}

fn changes(before: &ClusterView, after: &ClusterView, names: DisplayNames) -> Vec<ActorChange> {
    let all = before.actors.iter().zip(&after.actors).map(|(before, after)| ActorChange {
        actor: before.id,
        before: ActorState::of(before, names),
        after: ActorState::of(after, names),
    });
    all.filter(|change| change.before != change.after).collect()
}

fn responses(trace: &Trace) -> Vec<Response> {
    let completed = trace.history.iter().filter_map(|(_, step)| match step {
        HistoryStep::Completed(id) => find_operation(trace, *id),
        HistoryStep::Invoked(_) => None,
    });
    let describe = |operation: &OperationRecord| {
        let text = match last_response(trace, operation) {
            Some((_, response)) => response.with_request(operation),
            None => format!("{}: no response", operation.label),
        };
        Response { client: operation.client, operation: operation.id, outcome: operation.outcome, text }
    };
    completed.map(describe).collect()
}
