//! Outlines a run that violates no guarantee, such as one that is too slow for a design brief.

use std::collections::BTreeMap;

use run::Playback;
use run::plot::{Plot, PlotDataCache};
use run::sorting::SharedSort;
use sim::command::Command;
use sim::kit::{capitalized, pluralize};
use sim::names::NameKind;
use sim::timeline_data::{
    MessageOutcome, OperationOutcome, OperationRecord, RoleCategory, TimelineActorState,
};
use sim::trace::{EventKind, EventRecord};
use sim::{ActorId, EventId, Lab, RunPosition, Span, Time};

use super::{RunSummary, SummaryStep};

/// The most faults, failovers or effects that are listed.
const MAX_STEPS_OF_A_KIND: usize = 3;
/// The example request's latency may differ from the measured value by this fraction.
const LATENCY_TOLERANCE: f64 = 0.02;
/// A wait explains a latency only if it is at least this fraction of it.
const MIN_SHARE_OF_WAIT: f64 = 0.25;

/// An event and its description.
type Told = (EventId, String);

/// A measure whose limit a run misses, and its course through that run.
pub(super) struct MissedMeasure {
    /// Its index among the lab's measures.
    pub index: usize,
    plot: Plot,
    samples: PlotDataCache,
}

impl MissedMeasure {
    pub fn new(lab: &dyn Lab, index: usize) -> Option<Self> {
        Some(Self { index, plot: Plot::for_measure(lab, index)?, samples: PlotDataCache::default() })
    }

    /// Samples about `events` more events of the run. Returns true if more work remains.
    pub fn sample(&mut self, playback: &Playback, events: u64) -> bool {
        self.samples.update_incrementally(playback, std::slice::from_ref(&self.plot), events)
    }

    /// The times of the samples at which it has changed.
    fn changes(&self) -> Vec<Time> {
        let lines = self.samples.lines(&self.plot);
        let pairs = lines.iter().flat_map(|it| it.series.points().windows(2));
        pairs
            .filter(|pair| pair[0].1 != pair[1].1)
            .map(|pair| Time::millis((pair[1].0 * 1_000.0).ceil() as u64))
            .collect()
    }

    /// If it is a count, the moment of the step in which it first rises after the first of `steps`.
    pub fn first_rise(&self, steps: &[SummaryStep]) -> Option<RunPosition> {
        let (first, rest) = steps.split_first().filter(|_| self.plot.unit.is_empty())?;
        let rise = self.changes().into_iter().find(|at| *at > first.moment.at)?;
        Some(rest.iter().rfind(|it| it.moment.at <= rise && !it.by_hand)?.moment)
    }
}

/// Lists the first few faults, failovers and other effects up to `until`. If the run misses a limit on `measure`,
/// it adds what may explain that. The summary has no headline, so it is shown only with a caption.
pub(super) fn outline(
    playback: &Playback,
    until: RunPosition,
    measure: Option<&MissedMeasure>,
) -> RunSummary {
    // Nothing that follows the last change of the measure can explain it.
    let until = measure.and_then(|it| it.changes().pop()).unwrap_or(until.at);
    let (lab, mut summary) = (playback.lab(), RunSummary::default());
    let step = |(event, clause): Told, by_hand| {
        let told = capitalized(&playback.actor_roles().label_ids_with_actor_kinds(&clause));
        Some(SummaryStep { moment: playback.position_after_event(event)?, told, by_hand })
    };
    let commands = playback.run().commands.iter().filter(|timed| !timed.disabled);
    let executed = commands.zip(playback.timeline().marks.iter().filter(|mark| !mark.by_chaos));
    let mut faults = Vec::from_iter(executed.filter(|(timed, mark)| {
        let is_fault = timed.command.is_fault() || matches!(timed.command, Command::Verb { .. });
        is_fault && mark.at <= until && !mark.nothing_to_do
    }));
    // Without a fault, the trouble comes from the scenario's requests, such as a surge.
    if measure.is_none() || faults.iter().any(|(_, mark)| !mark.is_client_request()) {
        faults.retain(|(_, mark)| !mark.is_client_request());
    }
    for (timed, mark) in faults.into_iter().take(MAX_STEPS_OF_A_KIND) {
        let clause = format!("at {}, {}", mark.at, mark.describe(lab.names()));
        let Some(step) = step((mark.event, clause), true) else { continue };
        summary.faults.push((step.moment, timed.clone(), lab.names().format_with_aliases(&timed.command)));
        summary.chapters.push(step);
    }
    let since = summary.chapters.first().map_or(until, |first| first.moment.at);
    let mut others = failovers(playback, since, until);
    let last_failover = others.iter().filter_map(|(event, _)| Some(playback.trace().event(*event)?.at)).max();
    if let Some((measure, value)) = measure.and_then(|it| playback.measure_values().get(it.index).copied()) {
        others.extend((measure.unit == "ms").then(|| request_that_took(playback, value)).flatten());
    }
    others.extend(new_kinds_of_fact(playback, since, last_failover.unwrap_or(until)));
    for step in others.into_iter().filter_map(|told| step(told, false)) {
        summary.chapters.extend(summary.chapters.iter().all(|it| it.moment != step.moment).then_some(step));
    }
    summary.chapters.order_by(|step| step.moment);
    summary
}

/// The first changes of leader, which explain most outages, and the last candidacies before the first of them.
fn failovers(playback: &Playback, since: Time, until: Time) -> Vec<Told> {
    let mut changes = Vec::new();
    // Clients take turns at a lock all the time.
    for lane in playback.timeline().lanes.iter().filter(|it| it.actor.is_node()) {
        let mut previous = None;
        for band in lane.bands.iter().filter(|it| it.from <= until && it.state != TimelineActorState::Paused)
        {
            // A node that resumes after a pause still has its old role.
            if previous.replace(band.state) != Some(band.state)
                && let TimelineActorState::Role(role) = band.state
            {
                changes.push((band, lane.actor, role));
            }
        }
    }
    changes.order_by(|(band, ..)| band.event);
    let (mut leader, mut candidacies, mut victories) = (None, Vec::new(), Vec::new());
    for (band, actor, role) in changes {
        let (title, at) =
            (playback.lab().names().title(NameKind::Role, role.label).to_lowercase(), band.from);
        let is_timeout =
            || playback.trace().event(band.event).is_some_and(|it| matches!(it.kind, EventKind::Timer(_)));
        match (role.rank, leader) {
            (RoleCategory::Leader, _) => {
                leader = Some(actor);
                victories.extend(
                    (since < at).then(|| (band.event, format!("at {at}, {actor} becomes the {title}"))),
                );
            }
            (RoleCategory::Candidate, Some(leader)) if since < at && victories.is_empty() && is_timeout() => {
                candidacies.push((band, actor, leader, title));
            }
            _ => {}
        }
    }
    victories.truncate(MAX_STEPS_OF_A_KIND);
    let candidacies =
        candidacies.into_iter().rev().take(MAX_STEPS_OF_A_KIND).map(|(band, actor, leader, title)| {
            let silence = last_heard(playback, actor, leader, band.from).map(|heard| {
                format!(", {:.0} ms after it last heard from {leader}", band.from.since(heard).milliseconds())
            });
            (
                band.event,
                format!(
                    "at {}, {actor} times out and becomes a {title}{}",
                    band.from,
                    silence.unwrap_or_default()
                ),
            )
        });
    candidacies.chain(victories).collect()
}

/// When `node` last received a message from `peer`, up to `now`.
fn last_heard(playback: &Playback, node: ActorId, peer: ActorId, now: Time) -> Option<Time> {
    let sent = playback.timeline().arrows.iter().take_while(|it| it.sent <= now);
    let received = sent.filter(|it| (it.from, it.to, it.end) == (peer, node, MessageOutcome::Delivered));
    received.map(|it| it.ended).filter(|at| *at <= now).max()
}

/// The first fact of each of the kinds that begin between `since` and `until`, for those that matter most.
fn new_kinds_of_fact(playback: &Playback, since: Time, until: Time) -> Vec<Told> {
    // If no request had succeeded by then, the lab's ordinary work would look new too.
    let first_success = playback.timeline().operations.iter().find(|it| it.outcome == OperationOutcome::Ok);
    let since = since.max(first_success.and_then(|it| it.completed).unwrap_or(since));
    let mut kinds = BTreeMap::new();
    for fact in playback.trace().facts.iter().filter(|it| !it.is_from_kernel()) {
        kinds.entry(fact.name).or_insert((fact, 0_usize)).1 += 1;
    }
    let mut new =
        Vec::from_iter(kinds.into_values().filter(|(first, _)| since < first.at && first.at <= until));
    new.order_by(|(first, count)| (!first.matters, std::cmp::Reverse(*count)));
    let told = new.into_iter().take(MAX_STEPS_OF_A_KIND).map(|(first, count)| {
        let others = if count > 1 { " (similar events follow)" } else { "" };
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
    let (wait, event) = longest_wait(playback, request)
        .filter(|(wait, _)| wait.milliseconds() >= millis * MIN_SHARE_OF_WAIT)?;
    let actor = event.actor?;
    let earlier = (event.trigger.max(request.invoked_by).0 + 1..=event.previous.0)
        .filter_map(|id| playback.trace().event(EventId(id)));
    let busy = match earlier
        .filter(|it| it.actor == event.actor && matches!(it.kind, EventKind::Deliver(_)))
        .count()
    {
        0 | 1 => String::new(),
        count => format!(", which handles {} first", pluralize(count as u64, "other message")),
    };
    // The trace does not say how much of the wait was spent in the actor's queue, so the sentence must not either.
    let reason = match event.kind {
        EventKind::Deliver(id) => format!(
            "a message from {} is in flight or queued at {actor}{busy}",
            playback.timeline().arrow(id)?.from
        ),
        EventKind::Timer(_) => format!("it waits for a timer at {actor}"),
        EventKind::DiskSynced if busy.is_empty() => format!("a disk sync is pending or queued at {actor}"),
        EventKind::DiskSynced => format!("it waits at {actor}{busy}"),
        _ => return None,
    };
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
        let index = playback.lab().measures().iter().position(|it| it.id == measure).unwrap();
        let mut measure = MissedMeasure::new(playback.lab(), index).unwrap();
        while measure.sample(&playback, 100_000) {}
        String::from_iter(
            outline(&playback, end, Some(&measure)).chapters.iter().map(|it| format!("{}\n", it.told)),
        )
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
    fn a_failover_is_told_with_its_timeout_and_without_what_follows() {
        let text = told(
            "lab raft; set nodes=3; for 10s; at 2s crash @leader; at 8s link all delay 5ms",
            "elections",
        );
        assert!(
            text.contains("after it last heard from") && text.ends_with("becomes the leader\n"),
            "{text}"
        );
    }

    #[test]
    fn a_leader_that_resumes_is_not_elected_again() {
        let text = told(
            "lab raft; set nodes=3; for 8s; at 2s pause @leader for 20ms; at 4s crash @leader",
            "elections",
        );
        assert_eq!(text.matches("becomes the leader").count(), 1, "{text}");
    }

    #[test]
    fn errors_that_begin_with_a_surge_are_told() {
        let text = told("lab functions; set instances=10; for 8s; at 4s surge c1 20x 3s", "turned_away");
        assert!(text.contains("429") && text.contains("similar events"), "{text}");
    }
}
