//! Finds the events of a run that account for the value of a measure: a count, a latency, an outage or a cost in messages.

use std::collections::{BTreeMap, BTreeSet};

use lessons::assignment::judge::design_test::Quantity;
use run::Playback;
use run::sorting::SharedSort;
use sim::kit::{join_as_prose_list, pluralize};
use sim::names::{Name, NameKind};
use sim::trace::timeline_data::{OperationOutcome, OperationRecord};
use sim::trace::{EventKind, EventRecord};
use sim::{EventId, Span, Time};

/// An event and its description.
pub(super) type Told = (EventId, String);

/// The example request's latency may differ from the measured value by this fraction.
const LATENCY_TOLERANCE: f64 = 0.02;
/// A wait explains a latency only if it is at least this fraction of it.
const MIN_SHARE_OF_WAIT: f64 = 0.25;
const MAX_ATTEMPTS_TOLD: usize = 3;
const MAX_MESSAGE_TYPES_TOLD: usize = 3;

/// Finds the first and last events after `start` that increase the measure at `index`. Returns `None` if the measure is not a count.
pub(super) fn rises(playback: &Playback, index: usize, start: EventId) -> Option<[EventId; 2]> {
    let compute_value_after = |event: u64| {
        let at = playback.trace().event(EventId(event))?.at;
        playback
            .measure_values_before(EventId(event + 1), at)?
            .get(index)
            .copied()
            .filter(|it| it.fract() == 0.0)
    };
    // Each value costs a copy of the trace, and the two bisections share their first steps.
    let mut known = BTreeMap::new();
    let mut value_after = |event: u64| *known.entry(event).or_insert_with(|| compute_value_after(event));
    playback.lab().measures().get(index).filter(|it| it.unit.is_empty())?;
    let end = playback.view().events.0.checked_sub(1)?;
    let (before, after) =
        value_after(start.0).zip(value_after(end)).filter(|(before, after)| before < after)?;
    let mut first_to_reach = |value: f64| {
        let (mut below, mut reached) = (start.0, end);
        while reached - below > 1 {
            let middle = below.midpoint(reached);
            if value_after(middle)? < value { below = middle } else { reached = middle }
        }
        Some(EventId(reached))
    };
    Some([first_to_reach(before + 1.0)?, first_to_reach(after)?])
}

/// Explains the value of `quantity`. Supports durations, success rates and messages per request.
pub(super) fn account_for(playback: &Playback, quantity: Quantity) -> Option<Told> {
    if quantity == Quantity::Messages {
        return traffic(playback);
    }
    let is_success_rate =
        |id| playback.lab().names().get(NameKind::Measure, id).is_some_and(Name::is_success_rate);
    match *playback.measure_values().get(quantity.measure()?)? {
        (measure, value) if measure.unit == "ms" => {
            outage_of(playback, value).or_else(|| request_that_took(playback, value))
        }
        (measure, _) if measure.id == "messages" => traffic(playback),
        (measure, _) if is_success_rate(measure.id) => first_failure(playback),
        _ => None,
    }
}

fn first_failure(playback: &Playback) -> Option<Told> {
    let failures = playback.timeline().operations.iter().filter(|it| it.completed.is_some() && !it.is_ok());
    let first @ OperationRecord { client, label, invoked, .. } = failures.min_by_key(|it| it.completed)?;
    let how =
        if first.outcome == OperationOutcome::Failed { "fails" } else { "ends without an acknowledgement" };
    let clause = format!("at {}, {client}'s “{label}”, sent at {invoked}, {how}", first.completed?);
    Some((first.completed_by?, clause))
}

/// Breaks down the messages between nodes.
fn traffic(playback: &Playback) -> Option<Told> {
    let sent = || playback.timeline().arrows.iter().filter(|it| it.from.is_node() && it.to.is_node());
    let mut counts = BTreeMap::new();
    for kind in sent().filter_map(|it| playback.timeline().kinds.get(usize::from(it.kind))) {
        *counts.entry(kind).or_insert(0_usize) += 1;
    }
    let mut counts = Vec::from_iter(counts);
    counts.order_by(|(_, count)| std::cmp::Reverse(*count));
    let names = playback.lab().names();
    let types = counts.iter().take(MAX_MESSAGE_TYPES_TOLD);
    let types = types.map(|(kind, count)| format!("{count} “{}”", names.title(NameKind::Message, kind)));
    let background = match sent().filter(|it| it.routine).count() {
        0 => String::new(),
        count => format!(". In all, {count} are background traffic, such as heartbeats"),
    };
    let all = pluralize(sent().count() as u64, "message");
    let clause =
        format!("the run has {all} between nodes, including {}{background}", join_as_prose_list(types));
    Some((sent().next()?.sent_by, clause))
}

/// Finds an outage of exactly `millis` for one type of operation, such as writes.
fn outage_of(playback: &Playback, millis: f64) -> Option<Told> {
    let (operations, end) = (&playback.timeline().operations, playback.shown_moment().at);
    let last_event = EventId(playback.view().events.0.checked_sub(1)?);
    BTreeSet::from_iter(operations.iter().map(|it| it.function)).into_iter().find_map(|function| {
        let successes = operations.iter().filter(|it| it.is_ok() && it.function == function);
        let mut times: Vec<(Time, EventId)> =
            successes.filter_map(|it| it.completed.zip(it.completed_by)).collect();
        times.order_by(|it| it.1);
        times.push((end, last_event));
        let gap = times.windows(2).find(|pair| pair[1].0.since(pair[0].0).milliseconds() == millis)?;
        let ((from, _), (to, event)) = (gap[0], gap[1]);
        let clause = if to == end {
            format!("no {function} has succeeded since {from}, and the run ends before the outage does")
        } else {
            let request = operations.iter().find(|it| it.completed_by == Some(event));
            let retries = request.and_then(|it| describe_retries(playback, it)).unwrap_or_default();
            format!("at {to}, a {function} succeeds for the first time since {from}{retries}")
        };
        Some((event, clause))
    })
}

/// A sentence to append, about the last attempts of a request that its client had to resend after a timeout.
fn describe_retries(playback: &Playback, request: &OperationRecord) -> Option<String> {
    let events = request.invoked_by..request.completed_by?;
    let sent = playback.timeline().arrows.iter();
    let attempts =
        Vec::from_iter(sent.filter(|it| it.from == request.client && events.contains(&it.sent_by)));
    let last = &attempts[attempts.len().saturating_sub(MAX_ATTEMPTS_TOLD)..];
    let was_resent =
        last.iter().skip(1).any(|it| it.sent_by != request.invoked_by && is_timeout(playback, it.sent_by));
    was_resent.then(|| {
        let targets = join_as_prose_list(last.iter().map(|it| format!("{} at {}", it.to, it.sent)));
        format!(
            ". Its sender, {}, tried {targets}, and lost time waiting for its own timeout",
            request.client
        )
    })
}

pub(super) fn is_timeout(playback: &Playback, event: EventId) -> bool {
    playback.trace().event(event).is_some_and(|it| matches!(it.kind, EventKind::Timer(_)))
}

/// A request that took about `millis`, and the longest wait among the events that led to its response.
fn request_that_took(playback: &Playback, millis: f64) -> Option<Told> {
    let latency = |it: &OperationRecord| it.completed.map_or(0.0, |at| at.since(it.invoked).milliseconds());
    let error = |it: &OperationRecord| (latency(it) - millis).abs();
    let successes = playback.timeline().operations.iter().filter(|it| it.outcome == OperationOutcome::Ok);
    let request = successes.min_by(|one, other| error(one).total_cmp(&error(other)));
    let request = request.filter(|it| error(it) < millis * LATENCY_TOLERANCE)?;
    let OperationRecord { client, label, .. } = request;
    let wait = describe_wait(playback, request, millis).unwrap_or_default();
    Some((request.completed_by?, format!("{client}'s “{label}” takes {:.0} ms{wait}", latency(request))))
}

/// A sentence to append, about a wait that accounts for much of the `millis` that `request` took.
fn describe_wait(playback: &Playback, request: &OperationRecord, millis: f64) -> Option<String> {
    let (wait, event) = longest_wait(playback, request)
        .filter(|(wait, _)| wait.milliseconds() >= millis * MIN_SHARE_OF_WAIT)?;
    // Another client's request can prompt the response without having delayed it.
    let actor = event.actor.filter(|it| it.is_node() || *it == request.client)?;
    let earlier = (event.trigger.max(request.invoked_by).0 + 1..=event.previous.0)
        .filter_map(|id| playback.trace().event(EventId(id)));
    let busy = match earlier
        .filter(|it| it.actor == event.actor && matches!(it.kind, EventKind::Deliver(_)))
        .count()
    {
        0 | 1 => String::new(),
        count => format!(", which handles {} meanwhile", pluralize(count as u64, "other message")),
    };
    // The trace does not say how much of the wait was spent in the actor's queue, so the sentence must not either.
    let reason = match event.kind {
        EventKind::Deliver(id) => format!(
            "a message from {} is in flight or queued at {actor}{busy}",
            playback.timeline().arrow(id)?.from
        ),
        EventKind::Timer(_) => format!("it waits for a timer at {actor}"),
        EventKind::DiskSynced => format!("it is queued or being executed at {actor}{busy}"),
        _ => return None,
    };
    Some(format!(". For {:.0} ms of that, {reason}", wait.milliseconds()))
}

/// The longest gap in the chain of events that triggered the response to `request`, and the event that ends it.
fn longest_wait(playback: &Playback, request: &OperationRecord) -> Option<(Span, EventRecord)> {
    let trace = playback.trace();
    let trigger = |id: &EventId| Some(trace.event(*id)?.trigger).filter(|it| it < id);
    let chain =
        std::iter::successors(request.completed_by, trigger).take_while(|id| *id > request.invoked_by);
    let waits = chain.filter_map(|id| {
        let event = trace.event(id)?;
        Some((event.at.since(trace.event(event.trigger)?.at.max(request.invoked)), event))
    });
    waits.max_by_key(|(wait, _)| *wait)
}
