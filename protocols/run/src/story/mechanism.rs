//! Finds the rule that did the damage.
//!
//! A pothole can be fixed at any moment of a run. Fixed at the start, it does no harm, and fixed after the violation, it is too
//! late. Bisection finds the last event before which the fix still helps. The buggy and the fixed run then go on from there
//! until they first apply a rule differently.

use super::fix::{Change, Remedy};
use super::harm::Harm;
use super::investigation::Failure;
use super::replay::{MAX_EXPLAINED_EVENTS, Replay};
use super::reruns::Reruns;
use crate::history::find_operation;
use crate::run::Run;
use sim::command::{Command, TimedCommand};
use sim::ids::EventId;
use sim::rules::{Rule, RuleCard, RuleFiring};
use sim::time::{RunPosition, Span, Time};

/// A violation this soon after the original one counts as the same, merely delayed.
pub(super) const TOLERANCE: Span = Span::millis(1_000);

/// What the comparison of the failing run with a fixed one revealed.
#[derive(Default)]
pub(super) struct Misfire {
    /// The application of the rule that did the damage.
    pub firing: Option<RuleFiring>,
    /// Another application of the buggy rule that is part of the same failure.
    pub again: Option<RuleFiring>,
    /// What the fixed run does instead.
    pub instead: Option<RuleFiring>,
}

/// Returns `run` with `change` made at the moment `at`.
fn changed_from(run: &Run, change: Change, at: RunPosition) -> Run {
    let (mut changed, spec) = (run.clone(), &run.parameters.specs()[change.index]);
    changed.commands.retain(|timed| timed.at <= at || !change.is_overridden_by(run, &timed.command));
    let command = Command::Set { parameter: spec.id.into(), value: spec.format_value(change.value).into() };
    let index = changed.commands.partition_point(|timed| timed.at <= at);
    changed.commands.insert(index, TimedCommand::new(at, command));
    changed
}

/// Finds the last event before which `change` prevents the harm. Returns `None` if there is none, as with a setting that cannot
/// change during a run, or if the budget runs out.
pub(super) async fn bisect(reruns: &Reruns, failure: &Failure, change: Change) -> Option<EventId> {
    let Failure { run, harm, .. } = failure;
    let reruns = Reruns { until: reruns.until.min(harm.at + TOLERANCE), ..reruns.clone() };
    let (mut in_time, mut too_late) = (0, harm.event.0 + 1);
    let mut probes = [too_late, in_time].into_iter();
    if harm.is_gradual() || !run.parameters.specs()[change.index].live {
        return None;
    }
    loop {
        let middle = (too_late - in_time > 1).then(|| in_time.midpoint(too_late));
        let Some(events) = probes.next().or(middle) else { return Some(EventId(in_time)) };
        match reruns.test(&changed_from(run, change, failure.position_after_events(events))).await?.harm {
            None if events < too_late => in_time = events,
            Some(_) if events > in_time => too_late = events,
            _ => return None,
        }
    }
}

/// Compares the failing run, whose rules are `firings`, with one in which `remedy` is applied.
pub(super) async fn find(
    reruns: &Reruns,
    failure: &Failure,
    firings: &[RuleFiring],
    remedy: &Remedy,
    card: &RuleCard,
) -> Misfire {
    let (Failure { run, trace, harm, .. }, change) = (failure, remedy.change);
    let decisive_event = bisect(reruns, failure, change).await;
    let first_fault = trace.story.marks.iter().find(|mark| mark.at > Time::ZERO && !mark.is_client_request());
    let from = decisive_event.or(first_fault.map(|mark| mark.event)).unwrap_or(EventId(0));
    let from_time = trace.event(from).map_or(Time::ZERO, |record| record.at);
    // If the change can wait until then, the two runs have nothing else to differ in.
    let late = changed_from(run, change, failure.position_after_events(from.0));
    let can_wait = decisive_event.is_some()
        || run.parameters.specs()[change.index].live
            && reruns.test(&late).await.is_some_and(|it| it.harm.is_none());
    let mut replay =
        Replay::new(&reruns.quickened(if can_wait { &late } else { &remedy.run }), &reruns.meter);
    let start = if can_wait { from.0 } else { harm.event.0.saturating_sub(MAX_EXPLAINED_EVENTS) };
    replay.skip_to(EventId(start)).await;
    let fixed = replay.rules_up_to(EventId(start + MAX_EXPLAINED_EVENTS), harm.at + TOLERANCE).await;

    let is_buggy = |firing: &&RuleFiring| {
        change
            .pothole
            .is_none_or(|it| card.rule(firing.rule_id).is_some_and(|rule| rule.is_changed_by_pothole(it.id)))
    };
    let until_harm = || firings.iter().filter(|firing| firing.event <= harm.event);
    let since = || until_harm().filter(|firing| firing.event >= from);
    let firing = if decisive_event.is_some() {
        let then = || since().take_while(|firing| firing.at == from_time).filter(is_buggy);
        let actor = trace.event(from).and_then(|record| record.actor);
        let own = |firing: &&RuleFiring| actor.is_none_or(|actor| actor == firing.actor);
        // Some bugs take effect silently, a little before or after the rule that they belong to.
        (then().find(|firing| !occurs_in(firing, &fixed)))
            .or_else(|| since().filter(is_buggy).find(|it| it.event == harm.event && !occurs_in(it, &fixed)))
            .or_else(|| then().next())
            .or_else(|| since().filter(is_buggy).filter(own).find(|firing| !occurs_in(firing, &fixed)))
            .or_else(|| until_harm().filter(is_buggy).filter(own).rfind(|firing| firing.event < from))
            .or_else(|| since().find(is_buggy))
    } else {
        let wordings: sim::ordered::SortedSet<String> = fixed.iter().map(wording).collect();
        let is_new = |firing: &&RuleFiring| !wordings.contains(&wording(firing));
        let serves_victim = |firing: &&RuleFiring| is_about_witness(failure, firing);
        (until_harm().filter(is_buggy).filter(serves_victim).rfind(is_new))
            .or_else(|| since().filter(is_buggy).find(is_new))
            .or_else(|| {
                change.pothole.and(since().filter(is_buggy).find(|firing| !occurs_in(firing, &fixed)))
            })
            .or_else(|| change.pothole.and(until_harm().rfind(is_buggy)))
    };

    let differences = fixed.iter().filter(|other| other.at >= from_time && !occurs_in(other, firings));
    let mut then = differences
        .clone()
        .filter(|other| firing.is_some_and(|it| (other.at, other.actor) == (it.at, it.actor)));
    let same_rule = then.clone().find(|other| firing.is_some_and(|it| it.rule_id == other.rule_id));
    let instead = same_rule.or(then.next()).filter(|_| can_wait).or_else(|| {
        // A setting may enable a rule that never fires without it.
        let mut new = differences.filter(|_| firing.is_none());
        let wordings: sim::ordered::SortedSet<String> = firings.iter().map(wording).collect();
        new.find(|other| other.actor.is_node() && !wordings.contains(&wording(other)))
    });

    // The same bug often strikes twice: once to create the bad state, and once to act on it.
    let buggy = || until_harm().filter(|_| change.pothole.is_some()).filter(is_buggy);
    let at_violation = failure.first_internal_violation(remedy).and_then(|violated| {
        let event = violated.violation.event;
        buggy().rfind(|it| it.event == event || it.event < event && event < from)
    });
    let before_crash = || {
        let crashes =
            trace.facts.iter().filter(|fact| fact.is_crash() && (from..harm.event).contains(&fact.event));
        let crash = crashes.last()?;
        buggy().rfind(|it| it.actor == crash.actor && (from..crash.event).contains(&it.event)).filter(|it| {
            firing.is_some_and(|first| {
                wording(first) == wording(it) && it.at.since(first.at).0 > TOLERANCE.0 / 2
            })
        })
    };
    let again =
        at_violation.or_else(before_crash).filter(|it| firing.is_some_and(|first| first.event != it.event));
    Misfire { firing: firing.cloned(), again: again.cloned(), instead: instead.cloned() }
}

/// Whether one of `others`, which are in order of time, is the same decision by the same actor at the same time.
fn occurs_in(firing: &RuleFiring, others: &[RuleFiring]) -> bool {
    let then = others[others.partition_point(|other| other.at < firing.at)..].iter();
    then.take_while(|other| other.at == firing.at)
        .any(|other| other.actor == firing.actor && other.explanation == firing.explanation)
}

/// The letters of a firing's explanation outside quotation marks, which identify the branch of the rule that was taken.
fn wording(firing: &RuleFiring) -> String {
    let mut is_quoted = false;
    let is_kept = |letter: &char| {
        is_quoted ^= matches!(letter, '“' | '”');
        !is_quoted && letter.is_alphabetic()
    };
    firing.explanation.chars().filter(is_kept).collect()
}

/// Whether a firing is by the node that answered one of the harm's witnesses, while it was working on that request.
fn is_about_witness(
    Failure { trace, harm: Harm { witnesses, .. }, .. }: &Failure,
    firing: &RuleFiring,
) -> bool {
    witnesses.iter().filter_map(|id| find_operation(trace, *id)).any(|operation| {
        operation.answered_by == Some(firing.actor)
            && operation.invoked_by < firing.event
            && operation.completed_by.is_some_and(|end| firing.event < end)
    })
}

/// Formats a rule's pseudocode as a diff between the correct version and the one with `pothole`.
pub(super) fn pseudocode_diff(rule: &Rule, pothole: Option<&str>) -> Vec<String> {
    let mut lines = Vec::new();
    for line in &rule.pseudocode_lines {
        let variant = line.buggy_variants.iter().find(|variant| Some(variant.pothole_id.as_str()) == pothole);
        if !line.text.is_empty() {
            lines.push(format!("{} {}", if variant.is_some() { '-' } else { ' ' }, line.text));
        }
        lines.extend(variant.filter(|it| !it.buggy_line.is_empty()).map(|it| format!("+ {}", it.buggy_line)));
    }
    lines
}
