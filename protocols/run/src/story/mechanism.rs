//! Finds the rule that did the damage.
//!
//! A pothole can be fixed at any moment of a run. Fixed at the start, it does no harm, and fixed after the violation, it is too
//! late. Bisection finds the last event before which the fix still helps. The buggy and the fixed run then go on from there
//! until they first apply a rule differently.

use super::conditions::assignment;
use super::cues::Cues;
use super::effects::is_abort;
use super::fix::{Change, Remedy};
use super::harm::Harm;
use super::investigation::Failure;
use super::replay::{MAX_EXPLAINED_EVENTS, Replay};
use super::reruns::Reruns;
use super::steps::{Beat, Narrator, Purpose, describe_rule};
use super::terms::{Terms, mentions};
use crate::guarantee_status::{ViolationCause, attribute_violation};
use crate::history::find_operation;
use crate::run::Run;
use crate::sorting::SharedSort;
use sim::command::{ActorSelector, Command, TimedCommand};
use sim::ids::EventId;
use sim::ordered::SortedSet;
use sim::rules::{Rule, RuleCard, RuleFiring};
use sim::time::{RunPosition, Span, Time};
use sim::trace::{FactRecord, Trace};

/// A violation this soon after the original one counts as the same, merely delayed.
pub(super) const TOLERANCE: Span = Span::millis(1_000);

/// What the comparison of the failing run with a fixed one revealed.
#[derive(Default)]
pub(super) struct Misfire {
    /// The heading of the card's entry on the cause: a pothole's ID, or a setting as `ID=VALUE`.
    pub entry: String,
    /// Whether the harm builds up over many strikes like `firing`, so that it is only an example.
    pub is_example: bool,
    /// Whether a `Blame` line describes `firing`.
    pub is_described: bool,
    /// The application of the rule that did the damage.
    pub firing: Option<RuleFiring>,
    /// Other applications of the buggy rule that are part of the same failure.
    pub again: Vec<RuleFiring>,
    /// Applications of that rule that belong to the failure, but that the fixed run makes too.
    pub related: Vec<RuleFiring>,
    /// The first event after the misfire in which a node reports something that it does not report in the fixed run.
    pub first_difference: Option<EventId>,
    /// What the fixed run does instead.
    pub instead: Option<RuleFiring>,
    /// For a harm that builds up, how often the rule fires from then on in the failing run and in the fixed one.
    pub repeats: Option<(usize, usize)>,
    /// The rules that the pothole changes, of those that fired.
    pub buggy_rules: Vec<&'static str>,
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

/// Decides which other beats share the blame with the strike that the bisection found, which is only the last that the harm needs.
///
/// A lapse counts if it is about the same entry or slot as the harm, or is by a node that the violation names. Any other strike
/// counts only if a rerun with the fix in force for just that event avoids or postpones the harm.
pub(super) async fn confirm_strikes(
    reruns: &Reruns,
    narrator: &Narrator<'_>,
    (misfire, remedy): (&Misfire, &Remedy),
    card: &RuleCard,
    beats: &mut [Beat],
) {
    let (failure @ Failure { run, harm, .. }, change) = (narrator.failure, remedy.change);
    let Some((first, value)) = misfire.firing.as_ref().zip(run.parameters.value_at(change.index)) else {
        return;
    };
    let reruns = Reruns { until: reruns.until.min(harm.at + TOLERANCE), ..reruns.clone() };
    let (topic, blame) =
        (Terms::of(&harm.evidence), Cues::for_blame(narrator, &misfire.entry, Some(first), card.cues()));
    let broken_at = failure.first_internal_violation(remedy).map(|it| it.violation.event);
    let is_other =
        |it: &&mut Beat| matches!(it.purpose, Purpose::Misfire | Purpose::Link) && it.event != first.event;
    for beat in beats.iter_mut().filter(is_other) {
        let mut strikes =
            narrator.rules_in(beat.event).iter().filter(|it| misfire.buggy_rules.contains(&it.rule_id));
        let is_told = |it: &RuleFiring| beat.sentences.iter().any(|said| said.contains(&it.explanation));
        let is_described = |it: &RuleFiring| blame.any_matches(it.event, &describe_rule(it));
        // Once an invariant is broken, a further strike is only a symptom.
        let is_late = broken_at.is_some_and(|event| (first.event..beat.event).contains(&event));
        if misfire.is_described && (is_late || !strikes.clone().any(is_described)) {
            beat.purpose = Purpose::Link;
            continue;
        }
        let lapse = strikes.find(|it| is_lapse(it) && it.event < first.event && is_told(it));
        if lapse.is_none() && beat.purpose == Purpose::Link {
            continue;
        }
        let is_evident = lapse.is_some_and(|it| {
            Terms::of(&it.explanation).shares_place(&topic) || mentions(&harm.evidence, &it.actor.to_string())
        });
        let is_blamed = if lapse.is_some_and(|it| Terms::of(&it.explanation).strays_from(&topic)) {
            false
        } else if is_evident || harm.is_gradual() || !run.parameters.specs()[change.index].live {
            // No single strike decides a harm that builds up.
            true
        } else {
            let mended = changed_from(run, change, failure.position_after_events(beat.event.0));
            let after = RunPosition::at(narrator.time_of(beat.event) + Span(1));
            let rerun = reruns.test(&changed_from(&mended, Change { value, ..change }, after)).await;
            rerun.is_some_and(|it| it.harm.is_none_or(|again| again.at != harm.at))
        };
        beat.purpose = if is_blamed { Purpose::Misfire } else { Purpose::Link };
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
    let decisive_event = if harm.is_gradual() { None } else { bisect(reruns, failure, change).await };
    let first_fault = trace.story.marks.iter().find(|mark| mark.at > Time::ZERO && !mark.is_client_request());
    let from = decisive_event.or(first_fault.map(|mark| mark.event)).unwrap_or(EventId(0));
    let from_time = trace.event(from).map_or(Time::ZERO, |record| record.at);
    // If the change can wait until then, the two runs have nothing else to differ in.
    let late = changed_from(run, change, failure.position_after_events(from.0));
    let late_rerun = match run.parameters.specs()[change.index].live {
        true => Reruns { until: reruns.until.min(harm.at + TOLERANCE), ..reruns.clone() }.test(&late).await,
        false => None,
    };
    let late_rerun = late_rerun.filter(|it| it.harm.is_none());
    let can_wait = late_rerun.is_some();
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
    let wordings: SortedSet<String> = fixed.iter().map(wording).collect();
    let is_new = |firing: &&RuleFiring| !wordings.contains(&wording(firing));
    let by_bisection = decisive_event.and_then(|_| {
        let then = || since().take_while(|firing| firing.at == from_time).filter(is_buggy);
        let actor = trace.event(from).and_then(|record| record.actor);
        let own = |firing: &&RuleFiring| actor.is_none_or(|actor| actor == firing.actor);
        // Some bugs take effect silently, a little before or after the rule that they belong to.
        (then().find(|firing| !occurs_in(firing, &fixed)))
            .or_else(|| {
                then().next().map(|silent| {
                    since().filter(is_buggy).find(|it| is_new(it) && is_lapse(it)).unwrap_or(silent)
                })
            })
            .or_else(|| since().filter(is_buggy).filter(own).find(|firing| !occurs_in(firing, &fixed)))
            .or_else(|| until_harm().filter(is_buggy).filter(own).rfind(|firing| firing.event < from))
            .or_else(|| since().find(is_buggy))
    });
    let firing = by_bisection.or_else(|| {
        // Every handler of a program counts as the same few rules.
        let is_program = run.lab().code(&run.parameters).is_some();
        let serves_victim = |firing: &&RuleFiring| !is_program && is_about_witness(failure, firing);
        let for_victim = until_harm().filter(is_buggy).filter(serves_victim).rfind(is_new);
        (for_victim.filter(|it| is_lapse(it)))
            .or_else(|| change.pothole.and(since().filter(is_buggy).filter(is_new).find(|it| is_lapse(it))))
            .or(for_victim)
            .or_else(|| since().filter(is_buggy).find(is_new))
            .or_else(|| {
                change.pothole.and(since().filter(is_buggy).find(|firing| !occurs_in(firing, &fixed)))
            })
            .or_else(|| change.pothole.and(until_harm().rfind(is_buggy)))
    });

    let differences = fixed.iter().filter(|other| other.at >= from_time && !occurs_in(other, firings));
    let mut then = differences
        .clone()
        .filter(|other| firing.is_some_and(|it| (other.at, other.actor) == (it.at, it.actor)));
    let same_rule = then.clone().filter(|other| firing.is_some_and(|it| it.rule_id == other.rule_id));
    let same_rule =
        same_rule.min_by_key(|it| Terms::of(&it.explanation).strays_from(&Terms::of(&harm.evidence)));
    // If the fixed run applies the buggy rule in the same words or not at all, another decision at that moment is a coincidence.
    let instead = same_rule
        .or(then.find(|other| change.pothole.is_none() || is_buggy(other) || is_refusal(other)))
        .filter(|_| can_wait)
        .or_else(|| {
            // A setting may enable a rule that never fires without it.
            let mut new = differences.filter(|_| firing.is_none());
            let wordings: SortedSet<String> = firings.iter().map(wording).collect();
            new.find(|other| other.actor.is_node() && !wordings.contains(&wording(other)))
        });

    let buggy: Vec<&RuleFiring> =
        until_harm().filter(|_| change.pothole.is_some()).filter(is_buggy).collect();
    let better = firing.and_then(|first| {
        let on_the_way: Vec<EventId> = failure.triggers(harm.event).take(4).collect();
        let mut novel = buggy.iter().copied().filter(is_new);
        let alike =
            buggy.iter().copied().filter(|it| it.event != first.event && wording(it) == wording(first));
        // Without a bisection, the first such decision may have been harmless.
        let is_guess = (by_bisection.is_none()
            || instead.is_none() && !is_lapse(first) && run.lab().code(&run.parameters).is_none())
            && !harm.is_gradual()
            && !on_the_way.contains(&first.event);
        let last =
            alike.clone().rfind(|it| is_guess && it.actor == first.actor && on_the_way.contains(&it.event));
        // So may one about another key than the violation's.
        let keys = Terms::of(&harm.evidence).keys();
        let names_key = |it: &RuleFiring| keys.iter().any(|key| mentions(&it.explanation, key));
        let for_key = alike.clone().find(|it| !names_key(first) && names_key(it));
        // If the fixed run makes such decisions too, one that it never makes is the likelier cause.
        let unusual = novel.rfind(|it| !is_new(&first) && !is_lapse(first) && on_the_way.contains(&it.event));
        // A request starves because of what the bug does while it waits.
        let starved = harm.witnesses.first().and_then(|id| find_operation(trace, *id));
        let starved = starved.filter(|it| harm.is_about_progress() && first.event < it.invoked_by);
        let starving = starved.and_then(|request| {
            alike.clone().find(|it| {
                it.event > request.invoked_by && mentions(&it.explanation, &request.client.to_string())
            })
        });
        // Fixing the same lapse at a node that the violation does not name may only have shifted the timing.
        let is_named = |it: &RuleFiring| mentions(&harm.evidence, &it.actor.to_string());
        let by_victim = alike.clone().rfind(|it| {
            is_lapse(it)
                && !is_named(first)
                && is_named(it)
                && it.explanation == first.explanation
                && !it.explanation.contains("fsync")
        });
        let first_refusal =
            alike.clone().find(|it| is_refusal(it) && is_new(it) && !is_named(first) && is_named(it));
        // A client that accepts a bad response does the harm there and then.
        let by_client =
            alike.clone().rfind(|it| is_lapse(it) && it.actor.is_client() && it.event == harm.event);
        strike_before_crash(failure, first, &buggy)
            .or(by_client)
            .or(by_victim)
            .or(first_refusal)
            .or(starving)
            .or(unusual)
            .or(for_key)
            .or(last)
            .or(strike_on_topic(failure, first, &buggy))
            .or(strike_with_loss(trace, first, &buggy))
    });
    let entry = change.pothole.map_or_else(|| assignment(run, change.index), |it| it.id.to_owned());
    let narrator = Narrator::new(failure, firings);
    let strikes: Vec<&RuleFiring> = until_harm().filter(is_buggy).collect();
    let described =
        Cues::for_blame(&narrator, &entry, None, card.cues()).choose_strike(better.or(firing), &strikes);
    let better = described.or(better).filter(|it| Some(*it) != firing);
    let (firing, instead) = if better.is_some() { (better, None) } else { (firing, instead) };
    let others = firing.map_or_else(Vec::new, |first| other_strikes(failure, remedy, first, &buggy, &fixed));
    let (again, related): (Vec<_>, Vec<_>) = others.into_iter().partition(|it| {
        let is_alike = firing.is_some_and(|first| wording(first) == wording(it));
        let violates =
            failure.first_internal_violation(remedy).is_some_and(|found| found.violation.event == it.event);
        violates || is_alike && (is_lapse(it) || is_new(&it)) || is_lapse(it) && is_new(&it)
    });
    let first_difference = late_rerun
        .zip(firing)
        .and_then(|(fixed, firing)| first_new_fact(failure, &fixed.trace, firing.event));
    let repeats = firing.filter(|_| harm.is_gradual() && start <= from.0).map(|first| {
        let is_same = |it: &&RuleFiring| it.rule_id == first.rule_id && (first.at..=harm.at).contains(&it.at);
        (firings.iter().filter(is_same).count(), fixed.iter().filter(is_same).count())
    });
    let mut buggy_rules: Vec<&'static str> = buggy.iter().map(|it| it.rule_id).collect();
    buggy_rules.order_with(Ord::cmp);
    buggy_rules.dedup();
    Misfire {
        entry,
        is_example: firing
            .filter(|_| harm.is_gradual())
            .map(wording)
            .is_some_and(|words| buggy.iter().filter(|it| wording(it) == words).nth(2).is_some()),
        is_described: described.is_some(),
        firing: firing.cloned(),
        again,
        related,
        first_difference,
        instead: instead.cloned(),
        repeats: repeats.filter(|(count, fixed)| *count > 2 * (fixed + 1)),
        buggy_rules,
    }
}

/// Whether a firing admits that a node skipped a check or went against one.
pub(super) fn is_lapse(firing: &RuleFiring) -> bool {
    ["although", "without", "ignoring", "instead of", "but "]
        .iter()
        .any(|word| firing.explanation.contains(word))
}

/// Whether a node declines or puts off what it would otherwise have done.
pub(super) fn is_refusal(firing: &RuleFiring) -> bool {
    const VERBS: [&str; 9] =
        ["cannot", "refuses", "rejects", "ignores", "discards", "delays", "waits", "holds", "does not"];
    VERBS.iter().any(|verb| firing.explanation.starts_with(verb))
}

/// A bug that leaves something unsynced does its damage the last time before a crash. If fixing it shifts the timing, the
/// search stops at another time, `first`.
fn strike_before_crash<'a>(
    failure: &Failure,
    first: &RuleFiring,
    buggy: &[&'a RuleFiring],
) -> Option<&'a RuleFiring> {
    let Failure { trace, harm, .. } = failure;
    let crashes = trace.facts.iter().filter(|it| (it.is_crash() || is_abort(it)) && it.event < harm.event);
    let crash = crashes.max_by_key(|it| (it.actor == first.actor && it.event < first.event, it.event))?;
    let is_about_disk =
        ["fsync", "page cache", "not persist"].iter().any(|word| first.explanation.contains(word));
    let mut before = buggy.iter().copied().filter(|it| it.actor == crash.actor && it.event < crash.event);
    let last = before.clone().next_back()?;
    let has_fact = |it: &&RuleFiring| {
        it.explanation == last.explanation && trace.facts.iter_for_event(it.event).next().is_some()
    };
    let last = before.rfind(has_fact).unwrap_or(last);
    let is_far = if crash.event < first.event {
        is_about_disk
    } else {
        last.at.since(first.at).0 > TOLERANCE.0 / 2
            || is_about_disk
                && !trace.facts.iter().any(|it| it.actor == first.actor && (it.is_crash() || is_abort(&it)))
    };
    let is_alike = is_lapse(last) == is_lapse(first) && last.rule_id == first.rule_id;
    ((is_alike || is_about_disk && is_lapse(last)) && is_far).then_some(last)
}

/// If the same node makes the same decision again at once, and only then loses a message, that is the time that counts.
fn strike_with_loss<'a>(
    trace: &Trace,
    first: &RuleFiring,
    buggy: &[&'a RuleFiring],
) -> Option<&'a RuleFiring> {
    const SOON: Span = Span::millis(100);
    let loses = |firing: &RuleFiring| {
        let mut sent = trace.story.arrows.range(trace.story.arrow_indices_between(firing.at, firing.at));
        sent.any(|it| it.sent_by == firing.event && it.end.is_lost() && !it.routine)
    };
    let next = buggy.iter().copied().find(|it| it.event > first.event && it.actor == first.actor)?;
    (next.explanation == first.explanation && next.at <= first.at + SOON && loses(next) && !loses(first))
        .then_some(next)
}

/// If `first` is about another entry or slot than the harm, fixing it only shifted the timing. Finds the same lapse in the right
/// place.
fn strike_on_topic<'a>(
    failure: &Failure,
    first: &RuleFiring,
    buggy: &[&'a RuleFiring],
) -> Option<&'a RuleFiring> {
    let violations = failure.violations.iter().filter(|it| it.violation.event <= failure.harm.event);
    let topic =
        Terms::of(&violations.map(|it| it.violation.sentence.as_str()).collect::<Vec<_>>().join(". "));
    let is_astray = Terms::of(&first.explanation).strays_from(&topic);
    let later =
        buggy.iter().copied().filter(|it| is_astray && it.event > first.event && it.rule_id == first.rule_id);
    let mut on_topic = later.filter(|it| Terms::of(&it.explanation).shares_place(&topic));
    match is_lapse(first) {
        true => on_topic.find(|it| is_lapse(it)),
        false => on_topic.rfind(|it| wording(it) == wording(first)),
    }
}

/// Without a fix to compare with, takes the last application of a pothole's rule before the harm.
pub(super) fn last_of_pothole(failure: &Failure, firings: &[RuleFiring], card: &RuleCard) -> Misfire {
    let Failure { run, trace, harm, .. } = failure;
    let blame = harm.guarantee().map(|id| attribute_violation(run, trace, id, harm.event));
    let Some(ViolationCause::Pothole { id, .. }) = blame else { return Misfire::default() };
    let is_buggy = |it: &&RuleFiring| {
        it.event <= harm.event && card.rule(it.rule_id).is_some_and(|rule| rule.is_changed_by_pothole(id))
    };
    let mut strikes = firings.iter().filter(is_buggy);
    let firing = strikes.clone().rfind(|it| is_lapse(it)).or(strikes.next_back());
    Misfire { entry: id.to_owned(), firing: firing.cloned(), ..Misfire::default() }
}

/// The same bug often strikes twice: once to create the bad state, and once to act on it. Given the `first` strike that was
/// found, picks the others from all applications of the buggy rule.
fn other_strikes(
    failure: &Failure,
    remedy: &Remedy,
    first: &RuleFiring,
    buggy: &[&RuleFiring],
    fixed: &[RuleFiring],
) -> Vec<RuleFiring> {
    let Failure { run, trace, harm, .. } = failure;
    // Every handler of a program counts as the same few rules.
    let is_program = run.lab().code(&run.parameters).is_some();
    let all = || buggy.iter().copied().filter(|_| !is_program);
    let at_violation = failure.first_internal_violation(remedy).and_then(|violated| {
        let event = violated.violation.event;
        all().rfind(|it| it.event == event || it.event < event && event < first.event)
    });
    let has_crashed = trace
        .facts
        .iter()
        .any(|it| it.is_crash() && it.actor == first.actor && (first.event..harm.event).contains(&it.event));
    // If the fixed run describes this decision in the same words, the damage was prepared earlier or shows only later.
    let is_silent = occurs_in(first, fixed);
    let prepared = all().rfind(|it| {
        is_silent && it.actor == first.actor && it.event < first.event && wording(it) != wording(first)
    });
    let chain: Vec<EventId> = failure.triggers(harm.event).take(4).collect();
    let is_exposed = |it: &RuleFiring| {
        is_silent || has_crashed && it.actor == first.actor && wording(it) == wording(first)
    };
    let exposed = all().rfind(|it| it.event > first.event && chain.contains(&it.event) && is_exposed(it));
    // Bad data may pass through several nodes, of which the first gets it from the faulty one.
    let liars = trace.story.marks.iter().filter_map(|mark| match sim::command::parse_command(&mark.text) {
        Ok(Command::Lie { who: ActorSelector::Actor(who), .. }) => Some(who.to_string()),
        _ => None,
    });
    let liars: Vec<String> = liars.filter(|who| !mentions(&first.explanation, who)).collect();
    let from_liar = all().find(|it| {
        is_lapse(it)
            && wording(it) == wording(first)
            && liars.iter().any(|who| mentions(&it.explanation, who))
    });
    // Several nodes may have the bug, of which the violation names one.
    let is_named = |it: &RuleFiring| mentions(&harm.evidence, &it.actor.to_string());
    let by_victim = all().find(|it| {
        let is_other = !is_named(first) || it.actor != first.actor && it.at == first.at;
        is_other && is_named(it) && it.explanation == first.explanation
    });
    // A harm that builds up needs the bug to strike again, in another way or while the starved request is waiting.
    let waiting_since =
        harm.witnesses.iter().find_map(|id| find_operation(trace, *id)).map(|it| it.invoked_by);
    let wordings: SortedSet<String> =
        fixed.iter().filter(|it| it.rule_id == first.rule_id).map(wording).collect();
    let later =
        || all().filter(|it| harm.is_gradual() && it.event > first.event && it.rule_id == first.rule_id);
    let other_way = later().find(|it| {
        it.actor == first.actor && wording(it) != wording(first) && !wordings.contains(&wording(it))
    });
    let starving = later()
        .filter(|it| wording(it) == wording(first))
        .find(|it| waiting_since.is_some_and(|event| first.event < event && event < it.event));
    let mut strikes: Vec<RuleFiring> = Vec::new();
    for strike in
        [at_violation, from_liar, by_victim, prepared, exposed, other_way.or(starving)].into_iter().flatten()
    {
        if strikes.len() < 2
            && strike.event != first.event
            && strikes.iter().all(|it| it.event != strike.event)
        {
            strikes.push(strike.clone());
        }
    }
    strikes
}

/// The first event after `misfire`, on the way to the harm, that reports something which `fixed` does not report at that time.
fn first_new_fact(Failure { trace, harm, .. }: &Failure, fixed: &Trace, misfire: EventId) -> Option<EventId> {
    const MAX_FACTS: usize = 500;
    let after = |trace: &Trace| trace.facts.first_fact_index_from_event(EventId(misfire.0 + 1));
    let key = |fact: FactRecord<'_>| (fact.at, fact.sentence.to_string());
    let theirs: SortedSet<_> = fixed.facts.range(after(fixed)..).take(2 * MAX_FACTS).map(key).collect();
    let past = crate::causal_cone::compute_causal_past(trace, harm.event);
    let mut ours = trace
        .facts
        .range(after(trace)..)
        .take(MAX_FACTS)
        .filter(|it| it.actor.is_node() && past.contains(it.event));
    ours.find(|fact| !theirs.contains(&(fact.at, fact.sentence.to_string()))).map(|fact| fact.event)
}

/// Whether one of `others`, which are in order of time, is the same decision by the same actor at the same time.
fn occurs_in(firing: &RuleFiring, others: &[RuleFiring]) -> bool {
    let then = others[others.partition_point(|other| other.at < firing.at)..].iter();
    then.take_while(|other| other.at == firing.at)
        .any(|other| other.actor == firing.actor && other.explanation == firing.explanation)
}

/// Identifies the branch of its rule that a firing took.
fn wording(firing: &RuleFiring) -> String {
    super::terms::wording(&firing.explanation)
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
