//! Outlines a run that violates no guarantee, such as one that is too slow for a design brief.

use std::collections::BTreeMap;

use run::Playback;
use run::sorting::SharedSort;
use sim::command::Command;
use sim::kit::{capitalized, pluralize};
use sim::names::NameKind;
use sim::timeline_data::{OperationOutcome, OperationRecord, RoleCategory, TimelineActorState};
use sim::trace::{EventKind, EventRecord};
use sim::{EventId, RunPosition, Span, Time};

use super::{RunSummary, SummaryStep};

/// The most faults, failovers or effects that are listed.
const MAX_STEPS_OF_A_KIND: usize = 3;
/// The example request's latency may differ from the measured value by this fraction.
const LATENCY_TOLERANCE: f64 = 0.02;

/// An event and its description.
type Told = (EventId, String);

/// Lists the first few faults and failovers up to `until`. If the run misses a limit on the lab's measure at the index `measure`,
/// it adds what may explain that. The summary has no headline, so it is shown only with a caption.
pub(super) fn outline(playback: &Playback, until: RunPosition, measure: Option<usize>) -> RunSummary {
    let (lab, mut summary) = (playback.lab(), RunSummary::default());
    let step = |(event, clause): Told, by_hand| {
        let told = capitalized(&playback.actor_roles().label_ids_with_actor_kinds(&clause));
        Some(SummaryStep { moment: playback.position_after_event(event)?, told, by_hand })
    };
    let commands = playback.run().commands.iter().filter(|timed| !timed.disabled);
    let executed = commands.zip(playback.timeline().marks.iter().filter(|mark| !mark.by_chaos));
    let faults = executed.filter(|(timed, mark)| {
        let is_fault = timed.command.is_fault() || matches!(timed.command, Command::Verb { .. });
        // A scenario's requests, such as a surge, are part of the trouble.
        is_fault
            && mark.at <= until.at
            && !mark.nothing_to_do
            && (measure.is_some() || !mark.is_client_request())
    });
    for (timed, mark) in faults.take(MAX_STEPS_OF_A_KIND) {
        let Some(step) = step((mark.event, mark.describe(lab.names())), true) else { continue };
        summary.faults.push((step.moment, timed.clone(), lab.names().format_with_aliases(&timed.command)));
        summary.chapters.push(step);
    }
    let since = summary.chapters.first().map_or(until.at, |first| first.moment.at);
    let mut others = failovers(playback, since, until.at);
    if let Some((measure, value)) = measure.and_then(|index| playback.measure_values().get(index).copied()) {
        others.extend((measure.unit == "ms").then(|| request_that_took(playback, value)).flatten());
        others.extend(new_kinds_of_fact(playback, since));
    }
    for step in others.into_iter().filter_map(|told| step(told, false)) {
        summary.chapters.extend(summary.chapters.iter().all(|it| it.moment != step.moment).then_some(step));
    }
    summary.chapters.order_by(|step| step.moment);
    summary
}

/// The first changes of leader, which explain most outages.
fn failovers(playback: &Playback, since: Time, until: Time) -> Vec<Told> {
    let mut all = Vec::new();
    for lane in &playback.timeline().lanes {
        for band in lane.bands.iter().filter(|band| since < band.from && band.from <= until) {
            if let TimelineActorState::Role(role) = band.state
                && role.rank == RoleCategory::Leader
            {
                let role = playback.lab().names().title(NameKind::Role, role.label).to_lowercase();
                all.push((band.event, format!("{} becomes the {role} at {}", lane.actor, band.from)));
            }
        }
    }
    all.order_by(|(event, _)| *event);
    all.truncate(MAX_STEPS_OF_A_KIND);
    all
}

/// The first fact of each of the kinds that are never reported before `since`, for those that matter most.
fn new_kinds_of_fact(playback: &Playback, since: Time) -> Vec<Told> {
    let mut kinds = BTreeMap::new();
    for fact in playback.trace().facts.iter().filter(|it| !it.is_from_kernel()) {
        kinds.entry(fact.name).or_insert((fact, 0_usize)).1 += 1;
    }
    let mut new = Vec::from_iter(kinds.into_values().filter(|(first, _)| first.at > since));
    new.order_by(|(first, count)| (!first.matters, std::cmp::Reverse(*count)));
    let told = new.into_iter().take(MAX_STEPS_OF_A_KIND).map(|(first, count)| {
        let others = if count > 1 { format!(" (the first of {count} such events)") } else { String::new() };
        (first.event, format!("at {}, {}{others}", first.at, first.sentence))
    });
    told.collect()
}

/// A request that took about `millis`, and the longest wait among the events that led to its response.
fn request_that_took(playback: &Playback, millis: f64) -> Option<Told> {
    let latency = |it: &OperationRecord| it.completed.map_or(0.0, |at| at.since(it.invoked).milliseconds());
    let error = |it: &OperationRecord| (latency(it) - millis).abs();
    let successes = playback.timeline().operations.iter().filter(|it| it.outcome == OperationOutcome::Ok);
    let request = successes.min_by(|one, other| error(one).total_cmp(&error(other)));
    let request = request.filter(|it| error(it) < millis * LATENCY_TOLERANCE)?;
    let (wait, event) = longest_wait(playback, request)?;
    let actor = event.actor?;
    // The trace does not say how much of the wait was spent in the actor's queue, so the sentence must not either.
    let awaited = match event.kind {
        EventKind::Deliver(id) => format!("a message from {}", playback.timeline().arrow(id)?.from),
        EventKind::Timer(_) => "a timer".to_owned(),
        EventKind::DiskSynced => "a disk sync".to_owned(),
        _ => return None,
    };
    let earlier = (event.trigger.max(request.invoked_by).0 + 1..=event.previous.0)
        .filter_map(|id| playback.trace().event(EventId(id)));
    let busy = match earlier
        .filter(|it| it.actor == event.actor && matches!(it.kind, EventKind::Deliver(_)))
        .count()
    {
        0 => String::new(),
        count => format!(", which handles {} first", pluralize(count as u64, "other message")),
    };
    let reason = format!("{awaited} is pending or queued at {actor}{busy}");
    let OperationRecord { client, label, .. } = request;
    let (all, part) = (latency(request), wait.milliseconds());
    Some((
        request.completed_by?,
        format!("{client}'s “{label}” takes {all:.0} ms. For {part:.0} ms of that, {reason}"),
    ))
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

#[cfg(test)]
mod tests {
    use super::*;

    fn told(run: &str, measure: &str) -> String {
        let run =
            run::Run::parse(&format!("potholes 1\n{}", run.replace("; ", "\n")), catalog::LABS).unwrap().run;
        let (end, mut playback) = (RunPosition::end_of(run.end), Playback::new(run));
        playback.jump_to(end);
        let measure = playback.lab().measures().iter().position(|it| it.id == measure);
        String::from_iter(outline(&playback, end, measure).chapters.iter().map(|it| format!("{}\n", it.told)))
    }

    #[test]
    fn a_slow_request_is_told_with_its_longest_wait() {
        let text = told(
            "lab raft; set nodes=1; set load=off; for 5s; at 2s disk n1 slow 30x; at 3s put c1 a=b",
            "latency_p50",
        );
        assert!(text.contains("a disk sync is pending"), "{text}");
    }

    #[test]
    fn errors_that_begin_with_a_surge_are_counted() {
        let text = told("lab functions; set instances=10; for 8s; at 4s surge c1 20x 3s", "turned_away");
        assert!(text.contains("429") && text.contains("such events"), "{text}");
    }
}
