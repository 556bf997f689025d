//! Outlines a run that violates no guarantee, such as one that is too slow for a design brief.

use std::collections::BTreeMap;

use lessons::assignment::judge::design_test::Quantity;
use run::Playback;
use run::sorting::SharedSort;
use sim::command::Command;
use sim::kit::{capitalized, join_with, pluralize};
use sim::names::NameKind;
use sim::trace::facts::FactRecord;
use sim::trace::subject::Subject;
use sim::trace::timeline_data::{MessageOutcome, OperationOutcome, RoleCategory, TimelineActorState};
use sim::{ActorId, EventId, RunPosition, Time};

use super::measures::{self, Told, is_timeout};
use super::{RunSummary, SummaryStep};

const MAX_FAULTS: usize = 6;
/// The most failovers or effects that are listed.
const MAX_STEPS_OF_A_KIND: usize = 3;

pub(super) struct Outline {
    /// It has no headline, so it is shown only with a caption.
    pub summary: RunSummary,
    /// The step in which the missed count first rises.
    pub decisive_step: Option<RunPosition>,
}

/// Lists the first few faults, failovers and other effects up to `until`. If the run misses a limit on the quantity
/// `missed`, it adds what may explain that.
pub(super) fn outline(playback: &Playback, until: RunPosition, missed: Option<Quantity>) -> Outline {
    let (lab, mut summary) = (playback.lab(), RunSummary::default());
    let step = |(event, clause): Told, by_hand| {
        let told = capitalized(&playback.actor_roles().label_ids_with_actor_kinds(&clause)) + ".";
        Some(SummaryStep { moment: playback.position_after_event(event)?, description: told, by_hand })
    };
    let commands = playback.run().commands.iter().filter(|timed| !timed.disabled);
    let executed = commands.zip(playback.timeline().marks.iter().filter(|mark| !mark.by_chaos));
    let mut faults = Vec::from_iter(executed.filter(|(timed, mark)| {
        let is_fault = timed.command.is_fault()
            || matches!(
                timed.command,
                Command::LabCommand { .. } | Command::Restart(_) | Command::Apart { .. }
            );
        let is_move = sim::command::moves::record(playback.trace(), mark.event).is_some();
        let is_ordering = is_move && sim::command::moves::only_chooses_order(&timed.command);
        is_fault && !is_ordering && mark.at <= until.at && !mark.nothing_to_do
    }));
    // Without a fault, the trouble comes from the scenario's requests, such as a surge.
    if missed.is_none_or(|it| it == Quantity::Messages)
        || faults.iter().any(|(_, mark)| !mark.is_client_request())
    {
        faults.retain(|(_, mark)| !mark.is_client_request());
    }
    let start = faults.first().map_or(EventId(0), |(_, mark)| mark.event);
    let rises = missed.and_then(|quantity| match quantity {
        Quantity::Measure(index) => measures::rises(playback, index, start),
        Quantity::Facts(events) => Some(events),
        Quantity::Messages => None,
    });
    let time_of = |event| playback.trace().event(event).map_or(until.at, |it| it.at);
    // Nothing that follows the last rise of a count can explain it.
    let until = rises.map_or(until.at, |[_, last]| time_of(last));
    for (timed, mark) in faults.into_iter().filter(|(_, mark)| mark.at <= until).take(MAX_FAULTS) {
        let clause = format!("at {}, {}", mark.at, mark.describe(lab.names()));
        let Some(step) = step((mark.event, clause), true) else { continue };
        summary.faults.push((step.moment, timed.clone(), timed.command.to_string()));
        summary.chapters.push(step);
    }
    let since = if summary.chapters.is_empty() && rises.is_none() { until } else { time_of(start) };
    let (candidacies, victories) = failovers(playback, since, until);
    let first_rise = rises.map(|[first, _]| first);
    let outcome = first_rise.or(victories.first().map(|it| it.0)).map_or(until, time_of);
    // An election explains itself.
    let effects =
        if candidacies.is_empty() { new_kinds_of_fact(playback, since, outcome) } else { Vec::new() };
    let mut others = Vec::from_iter(missed.and_then(|quantity| measures::account_for(playback, quantity)));
    others.extend(candidacies.into_iter().chain(victories));
    others.extend(effects.into_iter().chain(first_rise).filter_map(|event| tell_facts(playback, event)));
    for step in others.into_iter().filter_map(|told| step(told, false)) {
        summary.chapters.extend(summary.chapters.iter().all(|it| it.moment != step.moment).then_some(step));
    }
    summary.chapters.order_by(|step| step.moment);
    Outline { summary, decisive_step: first_rise.and_then(|event| playback.position_after_event(event)) }
}

/// Returns the election timeouts that lead up to the first leader change, and the first few leader changes.
fn failovers(playback: &Playback, since: Time, until: Time) -> (Vec<Told>, Vec<Told>) {
    let mut changes = Vec::new();
    // Clients take turns at a lock all the time.
    for lane in playback.timeline().lanes.iter().filter(|it| it.actor.is_node()) {
        let mut previous = None;
        for band in lane.bands.iter().filter(|it| it.from <= until && it.state != TimelineActorState::Paused)
        {
            let role = if let TimelineActorState::Role(role) = band.state { Some(role) } else { None };
            // A node keeps its role through a pause, and a leader keeps it through a change of configuration.
            let tenure = role.map(|it| (it.rank, (it.rank != RoleCategory::Leader).then_some(it.version)));
            if std::mem::replace(&mut previous, tenure) != tenure
                && let Some(role) = role
            {
                changes.push((band, lane.actor, role));
            }
        }
    }
    changes.order_by(|(band, ..)| band.event);
    let sites = playback.lab().sites(playback.parameters());
    let (mut leader_by_group, mut candidacies, mut victories) =
        (BTreeMap::new(), Vec::<(_, ActorId, _, _, _)>::new(), Vec::new());
    for (band, actor, role) in changes {
        let (title, at) =
            (playback.lab().names().title(NameKind::Role, role.label).to_lowercase(), band.from);
        let group = sites.groups().of(actor).map(|group| &*group.name);
        match (role.rank, leader_by_group.get(&group).copied()) {
            (RoleCategory::Leader, _) => {
                let again = if leader_by_group.insert(group, actor) == Some(actor) { " again" } else { "" };
                let title = group.map_or_else(|| title.clone(), |group| format!("{title} of {group}"));
                victories.extend(
                    (since < at)
                        .then(|| (band.event, format!("at {at}, {actor} becomes the {title}{again}"))),
                );
            }
            (RoleCategory::Candidate, Some(leader))
                if since < at && victories.is_empty() && is_timeout(playback, band.event) =>
            {
                let is_repeat = candidacies.iter().any(|(_, earlier, ..)| *earlier == actor);
                candidacies.push((band, actor, leader, title, is_repeat));
            }
            _ => {}
        }
    }
    victories.truncate(MAX_STEPS_OF_A_KIND);
    let last = candidacies.into_iter().rev().take(MAX_STEPS_OF_A_KIND);
    let told = last.map(|(band, actor, leader, title, is_repeat)| {
        let how = if is_repeat {
            "again, because no election has produced a leader".to_owned()
        } else {
            format!(
                "and becomes a {title}{}",
                silence(playback, actor, leader, band.from).unwrap_or_default()
            )
        };
        (band.event, format!("at {}, {actor} times out {how}", band.from))
    });
    (told.collect(), victories)
}

/// A sentence to append, which says how long `node` has not heard from `peer` by `now`, and how many messages it has missed.
fn silence(playback: &Playback, node: ActorId, peer: ActorId, now: Time) -> Option<String> {
    let sent = playback.timeline().arrows.iter().take_while(|it| it.sent <= now);
    let ended = Vec::from_iter(sent.filter(|it| (it.from, it.to) == (peer, node) && it.ended <= now));
    let last = ended.iter().filter(|it| it.end == MessageOutcome::Delivered).max_by_key(|it| it.ended)?;
    let lost =
        match ended.iter().filter(|it| it.sent > last.sent && it.end != MessageOutcome::Delivered).count() {
            0 => String::new(),
            count => format!(", during which their link has lost {}", pluralize(count as u64, "message")),
        };
    Some(format!(". It has not heard from {peer} for {:.0} ms{lost}", now.since(last.ended).milliseconds()))
}

/// Whether the last few messages from `peer` to `node` before `now` were sent at a steady rate, as heartbeats are.
fn expects_heartbeats(playback: &Playback, node: ActorId, peer: ActorId, now: Time) -> bool {
    let sent = playback.timeline().arrows.iter().take_while(|it| it.sent <= now);
    let times =
        Vec::from_iter(sent.filter(|it| it.routine && (it.from, it.to) == (peer, node)).map(|it| it.sent.0));
    let gaps = Vec::from_iter(times.windows(2).rev().take(3).map(|pair| pair[1] - pair[0]));
    gaps.len() == 3 && gaps.iter().all(|gap| gap.abs_diff(gaps[0]) <= gaps[0] / 4)
}

/// Describes up to two of the facts in `event`, preferring kinds that have not occurred before, and then significant ones.
fn tell_facts(playback: &Playback, event: EventId) -> Option<Told> {
    let trace = playback.trace();
    let rank = |fact: &FactRecord<'_>| {
        let is_new = trace.facts_by_name_up_to(event, fact.name).all(|it| it.event == event);
        // The kernel's facts, such as a restart, are already listed as faults.
        (!fact.is_from_kernel(), is_new, fact.is_key_event)
    };
    let best = trace.facts.iter_for_event(event).map(|it| rank(&it)).max()?;
    let facts = Vec::from_iter(trace.facts.iter_for_event(event).filter(|it| rank(it) == best).take(2));
    let first = facts.first()?;
    let peer = first.subjects().into_iter().find_map(|it| match it {
        Subject::Actor(peer) if peer.is_node() && first.actor.is_node() && is_timeout(playback, event) => {
            Some(peer)
        }
        _ => None,
    });
    let peer = peer.filter(|peer| expects_heartbeats(playback, first.actor, *peer, first.at));
    let silence = peer.and_then(|peer| silence(playback, first.actor, peer, first.at)).unwrap_or_default();
    Some((
        event,
        format!("at {}, {}{silence}", first.at, join_with(facts.iter().map(|it| &it.sentence), ", and ")),
    ))
}

/// Finds the events between `since` and `until` that report a kind of fact for the first time, most significant first.
fn new_kinds_of_fact(playback: &Playback, since: Time, until: Time) -> Vec<EventId> {
    // If no request had succeeded by then, the lab's ordinary work would look new too.
    let first_success = playback.timeline().operations.iter().find(|it| it.outcome == OperationOutcome::Ok);
    let since = since.max(first_success.and_then(|it| it.completed).unwrap_or(since));
    let mut kinds = BTreeMap::new();
    for fact in playback.trace().facts.iter().filter(|it| !it.is_from_kernel()) {
        kinds.entry(fact.name).or_insert((fact, 0_usize)).1 += 1;
    }
    let mut new =
        Vec::from_iter(kinds.into_values().filter(|(first, _)| since < first.at && first.at <= until));
    new.order_by(|(first, count)| (!first.is_key_event, std::cmp::Reverse(*count)));
    new.into_iter().take(MAX_STEPS_OF_A_KIND).map(|(first, _)| first.event).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn told(run: &str, measure: &str) -> String {
        let run =
            run::Run::parse(&format!("potholes 1\n{}", run.replace("; ", "\n")), catalog::LABS).unwrap().run;
        let (end, mut playback) = (RunPosition::end_of(run.end), Playback::new(run));
        playback.jump_to(end);
        let measure = playback.lab().names().current_id(NameKind::Measure, measure);
        let index = playback.lab().measures().iter().position(|it| it.id == measure).unwrap();
        String::from_iter(
            outline(&playback, end, Some(Quantity::Measure(index)))
                .summary
                .chapters
                .iter()
                .map(|it| format!("{}\n", it.description)),
        )
    }

    #[test]
    fn a_slow_request_is_told_with_its_longest_wait() {
        let text = told(
            "lab raft; set nodes=1; set load=off; for 5s; at 2s disk n1 slow 30x; at 3s put c1 a=b",
            "latency_p50",
        );
        assert!(text.contains("queued or being executed at"), "{text}");
    }

    #[test]
    fn a_failover_is_told_with_its_timeout_and_without_what_follows() {
        let text = told(
            "lab raft; set nodes=3; for 10s; at 2s crash @leader; at 8s link all delay 5ms",
            "elections",
        );
        assert!(text.contains("It has not heard from") && text.ends_with("becomes the leader.\n"), "{text}");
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
        let text = told("lab functions; set instances=10; for 8s; at 4s surge c1 20x 3s", "errors");
        assert!(
            text.contains("no instance is free") && text.lines().last().unwrap().contains("429"),
            "{text}"
        );
    }

    #[test]
    fn a_false_alarm_is_told_with_the_lost_heartbeats() {
        let text = told(
            "lab swim; set detector=timeout; set period=1s; set heartbeat_timeout=2s; set load=off; for 20s; at 3s link all loss 30%",
            "declared_dead",
        );
        assert!(text.contains("dead after a timeout") && text.contains("their link has lost"), "{text}");
    }

    #[test]
    fn an_outage_is_told_with_its_end_or_as_unfinished() {
        let crash = |end| {
            told(&format!("lab chain; set failure_timeout=2s; for {end}s; at 1s crash n1"), "write_outage")
        };
        assert!(crash(2).contains("the run ends before the outage does"), "{}", crash(2));
        assert!(crash(6).contains("a write succeeds for the first time"), "{}", crash(6));
        assert!(crash(6).contains("waiting for its own timeout"), "{}", crash(6));
    }

    #[test]
    fn low_availability_is_told_with_a_request_that_fails() {
        let text = told("lab log; for 12s; at 1s crash n1; at 1s crash n2; at 1s crash n3", "availability");
        assert!(text.contains("without an acknowledgement"), "{text}");
    }

    #[test]
    fn a_restart_is_told_once_and_with_its_effect() {
        let text = told(
            "lab lock; set durable_leases=off; for 8s; at 5s crash n2; at 5.2s restart n2",
            "throughput",
        );
        assert!(text.matches("n2 restarts").count() == 1 && text.contains("grants no locks"), "{text}");
    }

    #[test]
    fn a_slower_link_between_regions_is_told_with_its_new_latency() {
        let text = told("lab regions; for 2s; at 1s apart west europe 400ms", "lost");
        assert!(text.contains("between sites west and europe is set to 400 ms"), "{text}");
    }

    #[test]
    fn a_cost_in_messages_is_told_with_its_background_traffic() {
        assert!(told("lab raft; for 2s", "messages").contains("background traffic"));
    }
}
