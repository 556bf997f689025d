//! Finds the applications of a rule that did the damage.
//!
//! A bug *strikes* in an event if the same event, from the same state, has another effect with the fix. Most strikes are harmless. A
//! strike is blamed only if a rerun with the fix in force for just that event avoids the harm, or if it is the last event before
//! which the fix still helps, which bisection finds. Among those, the story prefers the ones that share subjects with the harm,
//! because fixing any other may only have shifted the timing.

use super::anomaly::find_missed_operation;
use super::conditions::assignment;
use super::failure::Failure;
use super::fix::{Change, Remedy};
use super::replay::{MAX_EXPLAINED_EVENTS, Replay};
use super::reruns::Reruns;
use super::steps::Narrator;
use super::topic::subjects_of_facts;
use crate::explain::causal_cone::compute_causal_past;
use crate::run::Run;
use crate::sorting::SharedSort;
use crate::verdict::guarantee_status::{ViolationCause, attribute_violation};
use sim::command::{Command, TimedCommand};
use sim::ids::EventId;
use sim::rules::{Rule, RuleCard, RuleFiring};
use sim::time::{RunPosition, Span, Time};
use sim::trace::subject::Subject;
use std::cmp::Reverse;

/// A violation this soon after the original one counts as the same, merely delayed.
pub(super) const TOLERANCE: Span = Span::millis(1_000);
/// How many events are tested for a strike, how many strikes get a rerun, and how many are blamed.
const MAX_EVENTS_PROBED: usize = 400;
const MAX_STRIKES_RERUN: usize = 8;
const MAX_STRIKES_BLAMED: usize = 3;
/// A test for a strike takes about as long as this many events.
const PROBE_COST: u64 = 30;
/// How far back the triggers of the harm are followed.
const MAX_HOPS: usize = 6;

/// What the comparison of the failing run with a fixed one revealed.
#[derive(Default)]
pub(super) struct Misfire {
    /// The heading of the card's entry on the cause: a pothole's ID, or a setting as `ID=VALUE`.
    pub entry: String,
    /// The applications of a rule that did the damage, most telling first.
    pub firings: Vec<RuleFiring>,
    /// Whether the harm builds up over many strikes, so that the first of `firings` is only an example.
    pub is_example: bool,
    /// What the node does instead of the first of `firings`, with the fix.
    pub instead: Option<RuleFiring>,
    /// For a harm that builds up, how often the rule fires from then on in the failing run and in the fixed one.
    pub repeats: Option<(usize, usize)>,
    /// The known strikes of the bug that read differently from a correct decision.
    pub strikes: Vec<RuleFiring>,
}

impl Misfire {
    pub fn strike_in(&self, event: EventId) -> Option<&RuleFiring> {
        self.strikes.iter().find(|it| it.event == event)
    }
}

#[derive(Clone)]
struct Strike {
    firing: RuleFiring,
    instead: Option<RuleFiring>,
    /// How much it has to do with the harm.
    score: i32,
    /// Whether it changes only the node's bookkeeping, and so reads like a correct decision.
    is_hidden: bool,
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
    let reruns = reruns.until_soon_after(harm);
    let (mut in_time, mut too_late) = (0, harm.event.0 + 1);
    let mut probes = [too_late, in_time].into_iter();
    // If the change withdraws the guarantee, it "helps" at any moment.
    if harm.is_about_progress() || change.withdraws(run, harm) || !run.parameters.specs()[change.index].live {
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

struct Inquiry<'a> {
    reruns: &'a Reruns,
    narrator: &'a Narrator<'a>,
    remedy: &'a Remedy,
    card: &'a RuleCard,
}

/// Finds the strikes of the bug or setting that `remedy` changes, and decides which to blame.
pub(super) async fn find(
    reruns: &Reruns,
    narrator: &Narrator<'_>,
    remedy: &Remedy,
    card: &RuleCard,
) -> Misfire {
    let (failure @ Failure { run, harm, .. }, change) = (narrator.failure, remedy.change);
    let inquiry = Inquiry { reruns, narrator, remedy, card };
    let last_chance = if failure.is_gradual() { None } else { bisect(reruns, failure, change).await };
    let mut candidates = inquiry.candidates(last_chance);
    let mut strikes = inquiry.probe(&candidates).await;
    let is_probed = !strikes.is_empty();
    let mut visible = Vec::from_iter(strikes.iter().filter(|it| !it.is_hidden).map(|it| it.firing.clone()));
    let fixed =
        if is_probed && !failure.is_gradual() { Vec::new() } else { inquiry.firings_with_fix().await };
    if !is_probed {
        // The setting cannot change during a run, or it acts between the rules that show its effect.
        let is_new =
            |it: &Strike| fixed.iter().all(|other| other.source_location != it.firing.source_location);
        candidates.iter_mut().for_each(|it| it.score += 4 * i32::from(is_new(it)));
        strikes = Vec::from_iter(candidates.iter().filter(|it| !occurs_in(&it.firing, &fixed)).cloned());
        // Unless random faults may have caused it, a decision that the fixed run never takes is the bug's.
        let is_marked = change.pothole.is_none() || !failure.is_busy() && strikes.iter().any(is_new);
        strikes.retain(|it| !is_marked || is_new(it));
        strikes = if strikes.is_empty() && change.pothole.is_some() { candidates } else { strikes };
    }
    keep_own_strikes(narrator, &mut strikes);
    strikes.order_by(|it| (Reverse(it.score), Reverse(it.firing.event)));
    let mut blamed = if is_probed && last_chance.is_some() {
        inquiry.confirm(&strikes, last_chance).await
    } else {
        Vec::new()
    };
    let is_example = blamed.is_empty() && failure.is_gradual() && strikes.len() > 2;
    if blamed.is_empty() {
        // Of equally telling strikes that build up to a harm, the first after the trouble begins explains the most.
        let start = failure
            .first_fault()
            .or(narrator.witnesses.first().map(|it| it.invoked_by))
            .unwrap_or(EventId(0));
        let earliness = |it: &Strike| {
            failure.is_gradual().then_some((it.firing.event >= start, Reverse(it.firing.event)))
        };
        blamed.extend(
            strikes
                .iter()
                .rev()
                .max_by_key(|it| (!it.is_hidden, earliness(it).map(|it| it.0), it.score, earliness(it)))
                .cloned(),
        );
    }
    // The fix may come too late for the event that violates an invariant, if it needs bookkeeping that an earlier event has skipped.
    let last = visible
        .iter()
        .filter(|it| it.event == harm.event)
        .chain(narrator.evidence.rules_in(harm.event))
        .find(|it| change.pothole.is_some() && inquiry.is_buggy(it));
    if let Some(firing) = last.filter(|_| {
        !failure.is_deadline()
            && (blamed.is_empty() || !failure.runs_program())
            && blamed.iter().all(|it| it.instead.is_none() && it.firing.event != harm.event)
    }) {
        blamed.push(Strike { firing: firing.clone(), instead: None, score: 0, is_hidden: false });
    }
    let repeats = blamed.first().filter(|_| is_example).map(|first| {
        let is_same = |it: &&RuleFiring| {
            it.rule_id == first.firing.rule_id && (first.firing.at..=harm.at).contains(&it.at)
        };
        (narrator.evidence.firings.iter().filter(is_same).count(), fixed.iter().filter(is_same).count())
    });
    // A repeat of a blamed decision is of interest only if it is about the same thing.
    visible.retain(|it| {
        strikes.iter().any(|own| own.firing.event == it.event)
            || blamed.iter().all(|own| own.firing.source_location != it.source_location)
    });
    Misfire {
        entry: change.pothole.map_or_else(|| assignment(run, change.index), |it| it.id.to_owned()),
        is_example,
        instead: blamed.first().and_then(|it| it.instead.clone()),
        repeats: repeats.filter(|(count, fixed)| *count > 2 * (fixed + 1)),
        firings: blamed.into_iter().map(|it| it.firing).collect(),
        strikes: visible,
    }
}

/// How well the subjects of `firing` agree with those of the violation.
fn agreement(Narrator { failure, topic, .. }: &Narrator<'_>, firing: &RuleFiring) -> i32 {
    // Messages are left out, because each may carry a watermark, such as the oldest open order.
    let facts = subjects_of_facts(&failure.trace, firing.event).filter(|_| firing.subjects.is_empty());
    let subjects = firing.subjects.iter().cloned().chain(facts).chain([Subject::Actor(firing.actor)]);
    topic.agreement(&Vec::from_iter(subjects))
}

/// Drops the strikes on another write, order or slot than the violation's. Fixing one may avoid the harm too, but only by shifting the timing.
fn keep_own_strikes(narrator: &Narrator<'_>, strikes: &mut Vec<Strike>) {
    let is_own = |it: &Strike| narrator.topic.has_all_named_ids(&it.firing.subjects) == Some(true);
    if narrator.failure.is_busy() && strikes.iter().any(is_own) {
        strikes.retain(|it| narrator.topic.has_all_named_ids(&it.firing.subjects) != Some(false));
    }
    let visible = strikes.iter().filter(|it| !it.is_hidden);
    let best = visible.map(|it| agreement(narrator, &it.firing)).max().unwrap_or(0);
    // In a quiet run, the reruns are a better guide than the facts that happen to be reported with a rule.
    if best <= 0 || !narrator.failure.is_busy() && strikes.iter().all(|it| it.firing.subjects.is_empty()) {
        return;
    }
    let (top, is_busy) = (strikes.iter().map(|it| it.score).max(), narrator.failure.is_busy());
    let least = if is_busy { (best - 1).max(1) } else { best - 2 };
    strikes.retain(|it| {
        agreement(narrator, &it.firing) >= least
            || Some(it.score) == top
            || !(is_busy && narrator.failure.is_deadline()) && it.firing.event == narrator.failure.harm.event
    });
    if narrator.failure.is_deadline() && !narrator.failure.is_gradual() && narrator.failure.is_busy() {
        // Work that never finishes has stopped at its last strike.
        strikes.drain(..strikes.len() - 1);
    }
}

impl Inquiry<'_> {
    fn is_buggy(&self, firing: &RuleFiring) -> bool {
        let rule = self.card.rule(firing.rule_id);
        self.remedy.change.pothole.is_none_or(|it| rule.is_some_and(|rule| rule.is_changed_by_pothole(it.id)))
    }

    /// The most telling events in which a rule fires that the fix may change, in order.
    fn candidates(&self, last_chance: Option<EventId>) -> Vec<Strike> {
        let Narrator { failure, evidence, topic, witnesses, .. } = self.narrator;
        let Failure { trace, harm, .. } = failure;
        let past = compute_causal_past(trace, harm.event);
        let internal = failure.first_internal_violation(self.remedy).map(|it| it.violation.event);
        let last = (!failure.is_gradual()).then_some(harm.event);
        let ends = witnesses.iter().filter_map(|it| it.completed_by).chain(internal).chain(last);
        let on_the_way = Vec::from_iter(ends.flat_map(|end| failure.trace.triggers(end).take(MAX_HOPS)));
        // A stale read is about the write that it misses, more than about the one that it returns.
        let missed = find_missed_operation(witnesses).and_then(|it| it.completed_by);
        let missed =
            Vec::from_iter(missed.into_iter().flat_map(|end| failure.trace.triggers(end).take(MAX_HOPS)));
        let mut firings =
            Vec::from_iter(evidence.firings.iter().filter(|it| it.event <= harm.event && self.is_buggy(it)));
        firings.order_by(|it| (it.event, Reverse(agreement(self.narrator, it))));
        firings.dedup_by_key(|it| it.event);
        // What a node leaves unsynced matters just before it crashes, and how it recovers matters just after.
        let outages = trace.facts.iter().filter(|it| it.is_from_kernel() && it.event <= harm.event);
        let beside_crash = Vec::from_iter(outages.filter_map(|fact| {
            let mut own = firings.iter().filter(|it| it.actor == fact.actor).map(|it| it.event);
            if fact.name == "started" {
                own.find(|it| *it == fact.event)
            } else {
                own.rfind(|it| *it < fact.event)
            }
        }));
        let strike = |firing: &RuleFiring| {
            let (event, subjects) = (firing.event, self.narrator.subjects_of(firing.event));
            let signs = [
                (past.contains(event), 2),
                (on_the_way.contains(&event), 3),
                (beside_crash.contains(&event), 3),
                (topic.actors.contains(&firing.actor), 1),
                (trace.facts.iter_for_event(event).any(|it| !it.is_from_kernel()), 1),
                (last_chance.is_some_and(|it| evidence.step_start(it) == evidence.step_start(event)), 3),
                (missed.contains(&event), 3),
                // Among random faults, fixing any earlier strike shifts the timing enough to avoid the harm.
                (
                    failure.is_busy()
                        && witnesses.first().is_some_and(|it| firing.at + TOLERANCE >= it.invoked),
                    3,
                ),
                (internal.is_some_and(|it| it < event), -2),
                (topic.strays(&subjects) && firing.subjects.is_empty(), -2),
            ];
            Strike {
                firing: firing.clone(),
                instead: None,
                is_hidden: false,
                score: topic.relevance(&subjects)
                    + 2 * agreement(self.narrator, firing)
                    + super::links::total(signs),
            }
        };
        let mut candidates = Vec::from_iter(firings.iter().map(|it| strike(it)));
        // A harm that builds up is explained by how it begins.
        let onset = failure
            .first_fault()
            .or(witnesses.first().map(|it| it.invoked_by))
            .filter(|_| failure.is_gradual());
        let is_early = |it: &Strike| {
            onset.is_some_and(|onset| {
                it.firing.event >= onset
                    && it.firing.at <= failure.trace.time_of(onset) + super::faults::REACH
            })
        };
        candidates.iter_mut().for_each(|it| it.score += 3 * i32::from(is_early(it)));
        candidates.order_by(|it| (Reverse(it.score), Reverse(it.firing.event)));
        candidates.truncate(MAX_EVENTS_PROBED);
        candidates.order_by(|it| it.firing.event);
        candidates
    }

    /// Keeps the candidates whose event has another effect with the fix.
    async fn probe(&self, candidates: &[Strike]) -> Vec<Strike> {
        let (Narrator { failure, evidence, .. }, change) = (self.narrator, self.remedy.change);
        let spec = &failure.run.parameters.specs()[change.index];
        let (mut strikes, mut replay) =
            (Vec::new(), Replay::new(&self.reruns.quickened(&failure.run), &self.reruns.meter));
        for candidate in candidates.iter().filter(|_| spec.live) {
            let RuleFiring { event, actor, .. } = candidate.firing;
            replay.skip_to(evidence.step_start(event)).await;
            let Some(mut fixed) = replay.fork_with_setting(spec.id, &spec.format_value(change.value)) else {
                continue;
            };
            let after = EventId(event.0 + 1);
            let theirs = fixed.rules_up_to(after, Time::MAX).await;
            replay.skip_to(after).await;
            self.reruns.meter.charge_for_reading(PROBE_COST).await;
            if fixed.simulation.effect_digest(actor) == replay.simulation.effect_digest(actor) {
                continue;
            }
            // A rule may fire once for each partition or receiver, and differ for only one of them.
            let ours = evidence.rules_in(event);
            let changed = ours.iter().filter(|it| self.is_buggy(it) && !occurs_in(it, &theirs));
            let firing = changed
                .rev()
                .max_by_key(|it| (!it.subjects.is_empty(), agreement(self.narrator, it)))
                .unwrap_or(&candidate.firing);
            let others = || theirs.iter().filter(|it| it.actor == actor && !occurs_in(it, ours));
            let likeness = |it: &&RuleFiring| (it.subjects == firing.subjects, it.rule_id == firing.rule_id);
            let instead = others().rev().max_by_key(likeness).cloned();
            let is_hidden = occurs_in(firing, &theirs);
            let score = candidate.score - 3 * i32::from(is_hidden);
            strikes.push(Strike { firing: firing.clone(), instead, score, is_hidden });
        }
        strikes
    }

    /// Returns the strikes that a rerun shows the harm to depend on. `strikes` are in order of their scores.
    async fn confirm(&self, strikes: &[Strike], last_chance: Option<EventId>) -> Vec<Strike> {
        let (Narrator { failure, evidence, .. }, change) = (self.narrator, self.remedy.change);
        let Failure { run, harm, .. } = failure;
        let Some(value) = run.parameters.value_at(change.index) else { return Vec::new() };
        let (reruns, mut blamed) = (self.reruns.until_soon_after(harm), Vec::<Strike>::new());
        let is_violation =
            |it: &Strike| it.firing.event == harm.event && !it.is_hidden && !failure.is_deadline();
        for (rank, strike) in strikes.iter().enumerate() {
            let RuleFiring { event, actor, at, source_location, .. } = strike.firing;
            let start = evidence.step_start(event);
            // A repeat of a blamed decision adds nothing unless it is more telling, and neither does a busy run's earlier incident.
            let is_news = blamed.iter().all(|it| {
                let is_repeat = (it.firing.actor, it.firing.source_location) == (actor, source_location);
                let is_long_before = failure.is_busy() && at + TOLERANCE < it.firing.at;
                strike.score + if is_repeat || is_long_before { -1 } else { 3 } >= it.score
            });
            // In a busy run, the last chance may only have been one to shift the timing.
            let is_last_chance = last_chance.is_some_and(|it| evidence.step_start(it) == start)
                && (rank == 0 || !failure.is_busy());
            let has_room = (rank < MAX_STRIKES_RERUN || is_last_chance) && blamed.len() < MAX_STRIKES_BLAMED;
            if !(is_news && has_room || is_violation(strike)) {
                continue;
            }
            let fixed = changed_from(run, change, failure.position_after_events(start.0));
            let fixed_once = changed_from(&fixed, Change { value, ..change }, RunPosition::at(at + Span(1)));
            let avoids_harm = async || {
                let rerun = reruns.test(&fixed_once).await;
                rerun.is_some_and(|it| it.harm.is_none_or(|other| !harm.is_same_incident(&other)))
            };
            if is_last_chance || avoids_harm().await {
                blamed.push(strike.clone());
            }
        }
        if blamed.iter().any(|it| !it.is_hidden) {
            blamed.retain(|it| !it.is_hidden);
        }
        // If a decision is itself the loss of a write, fixing the same decision for that write only moves it out of the way.
        if let Some(last) = blamed.iter().find(|it| is_violation(it) && harm.lost_value.is_some()) {
            let decision = last.firing.source_location;
            blamed.retain(|it| is_violation(it) || it.firing.source_location != decision);
        }
        blamed
    }

    async fn firings_with_fix(&self) -> Vec<RuleFiring> {
        let (start, harm) = (self.narrator.evidence.first_event(), &self.narrator.failure.harm);
        let mut replay = Replay::new(&self.reruns.quickened(&self.remedy.run), &self.reruns.meter);
        replay.skip_to(start).await;
        replay.rules_up_to(EventId(start.0 + MAX_EXPLAINED_EVENTS), harm.at + TOLERANCE).await
    }
}

/// Without a fix to compare with, takes the last application of a pothole's rule before the harm.
pub(super) fn last_of_pothole(narrator: &Narrator<'_>, card: &RuleCard) -> Misfire {
    let Failure { run, trace, harm, .. } = narrator.failure;
    let blame = harm.guarantee().map(|id| attribute_violation(run, trace, id, harm.event));
    let Some(ViolationCause::Pothole { id, .. }) = blame else { return Misfire::default() };
    let is_buggy =
        |it: &&RuleFiring| card.rule(it.rule_id).is_some_and(|rule| rule.is_changed_by_pothole(id));
    let strikes = narrator.evidence.firings.iter().filter(|it| it.event <= harm.event).filter(is_buggy);
    let best = strikes.max_by_key(|it| narrator.topic.relevance(&narrator.subjects_of(it.event)));
    Misfire { entry: id.to_owned(), firings: Vec::from_iter(best.cloned()), ..Misfire::default() }
}

/// Whether one of `others`, which are in order of time, is the same decision by the same actor at the same time.
fn occurs_in(firing: &RuleFiring, others: &[RuleFiring]) -> bool {
    let then = others[others.partition_point(|other| other.at < firing.at)..].iter();
    then.take_while(|other| other.at == firing.at)
        .any(|other| other.actor == firing.actor && other.explanation == firing.explanation)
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
