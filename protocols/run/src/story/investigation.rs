//! The order of an investigation: reproduce the failure, minimise it, find a fix, find the rule that misfired, and tell it.

use super::conditions::{self, Minimal, assignment, changed_settings, is_definition, is_request};
use super::fix::{self, Remedy};
use super::harm::{Harm, Violated};
use super::mechanism::{self, Misfire};
use super::replay::{MAX_EXPLAINED_EVENTS, Replay};
use super::reruns::{Meter, Rerun, Reruns};
use super::steps::{Beat, Narrator, Purpose, polish};
use super::{Conditions, Fix, Mechanism, SmallerRun, Story, context, effects, program};
use crate::counterfactual::CounterfactualCauses;
use crate::explanation::ExplanationStep;
use crate::failure_search::SearchGoal;
use crate::guarantee_status::{ViolationCause, attribute_violation};
use crate::run::{Run, enabled_commands};
use sim::chaos::ChaosLevel;
use sim::command::TimedCommand;
use sim::ids::EventId;
use sim::kit::{join_as_prose_list, pluralize};
use sim::rules::{RuleCard, RuleFiring};
use sim::time::{RunPosition, Span, Time};
use sim::timeline_data::ExecutedCommand;
use sim::trace::Trace;
use std::sync::Arc;

/// A run with more faults than this is told through a smaller rerun.
const MAX_FAULTS_TOLD: usize = 12;
/// If the budget runs out with more faults left than this, a list of them would explain nothing.
const MAX_UNSETTLED_FAULTS: usize = 48;
/// The conditions name at most this many faults, and as many requests. Longer lists are only counted.
const MAX_COMMANDS_LISTED: usize = 6;
/// How long reruns go on after the harm. Reruns of a run with few events can afford to look further.
const MARGIN: Span = Span::secs(2);
const LONG_MARGIN: Span = Span::secs(45);
const MAX_EVENTS_FOR_LONG_MARGIN: u64 = 10_000;

/// A failing run with its trace.
pub(super) struct Failure {
    pub run: Run,
    pub trace: Trace,
    pub harm: Harm,
    /// All of its violations.
    pub violations: Vec<Violated>,
    chaos: Vec<TimedCommand>,
}

impl Failure {
    fn new(run: Run, Rerun { trace, harm, violations }: Rerun) -> Option<Self> {
        Some(Self { harm: harm?, chaos: random_faults(&run), run, trace, violations })
    }

    /// The earliest position at which the first `count` events have happened.
    pub fn position_after_events(&self, count: u64) -> RunPosition {
        crate::playback::position_after_events(&self.trace, &self.run.commands, &self.chaos, count)
    }

    /// The run's commands up to the harm, each with its index and its record in the trace.
    pub fn commands(&self) -> impl Iterator<Item = (usize, &TimedCommand, &ExecutedCommand)> {
        let marks = self.trace.story.marks.iter().filter(|mark| !mark.by_chaos);
        let all = self
            .run
            .commands
            .iter()
            .zip(marks)
            .enumerate()
            .map(|(index, (timed, mark))| (index, timed, mark));
        all.filter(|(_, timed, mark)| mark.event <= self.harm.event && !is_definition(&timed.command))
    }

    /// The other violations that belong to this story, because the same fix prevents them.
    pub fn related_violations<'a>(&'a self, remedy: &'a Remedy) -> impl Iterator<Item = &'a Violated> {
        let is_prevented = |id| remedy.rerun.violations.iter().all(|other| other.id != id);
        self.violations.iter().filter(move |it| Some(it.id) != self.harm.guarantee() && is_prevented(it.id))
    }

    /// The first related invariant that failed on the way to the harm.
    pub fn first_internal_violation<'a>(&'a self, remedy: &'a Remedy) -> Option<&'a Violated> {
        let earlier = self.related_violations(remedy).filter(|it| it.violation.event < self.harm.event);
        earlier.filter(|it| it.violation.operations.is_empty()).min_by_key(|it| it.violation.event)
    }

    /// Whether the clients' operations prove the harm. Otherwise only the lab's own description of it does.
    pub fn has_proof(&self) -> bool {
        self.violations
            .iter()
            .any(|it| Some(it.id) == self.harm.guarantee() && !it.violation.operations.is_empty())
    }

    /// `event`, the event that sent its message or set its timer, and so on backwards.
    pub fn triggers(&self, event: EventId) -> impl Iterator<Item = EventId> {
        std::iter::successors(Some(event), |event| {
            Some(self.trace.event(*event)?.trigger).filter(|it| it < event)
        })
    }

    fn fault_count(&self) -> usize {
        self.commands().filter(|(_, timed, _)| !is_request(&timed.command)).count()
    }
}

fn random_faults(run: &Run) -> Vec<TimedCommand> {
    match run.chaos {
        ChaosLevel::None => Vec::new(),
        _ => run.lab().start(run.simulator_setup()).chaos().to_vec(),
    }
}

/// Reruns the failure unchanged, in the form that suits the investigation best: with its random faults as commands, so that they
/// can be removed, and with the lab's speedups. Falls back on a plainer form if the failure depends on the difference.
async fn reproduce(reruns: &mut Reruns, run: &Run, harm: &Harm) -> Option<Failure> {
    let mut plain = run.clone();
    plain.commands = enabled_commands(&run.commands);
    let mut explicit = plain.clone();
    explicit.commands.extend(random_faults(run));
    explicit.chaos = ChaosLevel::None;
    explicit.sort_commands();
    let (until, quick) = (reruns.until, run.lab().quick());
    // A write that was missing for a while may be back by the end of the margin, and a proof may need later operations.
    let forms = [
        (&explicit, quick, until),
        (&explicit, &[], until),
        (&plain, &[], until),
        (&plain, &[], harm.at),
        (&explicit, quick, run.end),
    ];
    for (run, speedups, until) in forms {
        (reruns.speedups, reruns.until) = (speedups, until);
        let failure = Failure::new(run.clone(), reruns.examine(run).await?);
        if let Some(failure) = failure.filter(|it| (it.harm.at, it.harm.event) == (harm.at, harm.event)) {
            return Some(failure);
        }
    }
    None
}

fn margin(run: &Run, harm: &Harm) -> Span {
    let is_cheap = run.chaos == ChaosLevel::None && harm.event.0 <= MAX_EVENTS_FOR_LONG_MARGIN;
    match harm.guarantee() {
        None => Span::ZERO,
        Some(_) if is_cheap => LONG_MARGIN,
        Some(_) => MARGIN,
    }
}

pub(super) async fn investigate(run: Run, harm: Harm, card: RuleCard, meter: Arc<Meter>) -> Story {
    let mut story = Story::opening(&harm);
    let margin = margin(&run, &harm);
    let mut reruns = Reruns::new(meter, &harm, run.end.min(harm.at + margin));
    let Some(mut original) = reproduce(&mut reruns, &run, &harm).await else {
        let reason = match reruns.is_exhausted() {
            true => "this run is too long to rerun within the budget",
            false => "a rerun did not fail in the same way",
        };
        story.unknown.push(format!("The causes are unknown, because {reason}."));
        return story;
    };
    let mut keep = None;
    if let Some(mode) = fix::implied_setting(&original.run, &original.trace, &original.harm) {
        let explicit = mode.applied_to(&original.run);
        let same = reruns.examine(&explicit).await.and_then(|it| Failure::new(explicit, it));
        if let Some(same) = same.filter(|it| it.harm == original.harm) {
            (original, keep) = (same, Some(mode.assignment(&run)));
        }
    }
    // The fix is the most useful finding, so it gets its share of the budget first.
    let mut remedy = fix::find(&reruns.share(25), &original.run, &original.trace, &original.harm).await;
    if let Some(remedy) = &remedy {
        let diverges_at = crate::compare::first_divergence(&original.trace, &remedy.rerun.trace, EventId(0));
        let (set, diverges_at) = (remedy.change.assignment(&run), diverges_at.map_or(harm.at, |it| it.at));
        story.fix = Some(Fix { set, keep, sentence: String::new(), diverges_at });
    }
    let minimal = conditions::minimize(
        reruns.share(60),
        &original.run,
        &original.harm,
        margin,
        remedy.as_ref().map(|it| it.change),
    )
    .await;

    let total_faults = original.fault_count();
    let faults_left = minimal.run.commands.iter().filter(|it| !is_request(&it.command)).count();
    if !minimal.is_proved && faults_left > MAX_UNSETTLED_FAULTS {
        conclude(&mut story, &original, &[], (&Misfire::default(), remedy.as_ref()), &card);
        story.unknown.push(format!(
            "The steps are unknown, because the budget ran out before the reruns could narrow down the run's {}. Try a \
             shorter run or fewer faults.",
            pluralize(total_faults as u64, "fault")
        ));
        return story;
    }
    let mut failure = original;
    if (run.chaos != ChaosLevel::None || total_faults > MAX_FAULTS_TOLD) && minimal.harm.at != harm.at {
        let smaller = Reruns { until: minimal.until, ..reruns.clone() };
        if let Some(found) =
            smaller.examine(&minimal.run).await.and_then(|it| Failure::new(minimal.run.clone(), it))
        {
            let sentence = format!(
                "The steps describe a rerun with {} of its {}, in which the same guarantee fails at {}. {}",
                found.fault_count(),
                pluralize(total_faults as u64, "fault"),
                found.harm.at,
                found.harm.sentence,
            );
            let shown = Some(RunPosition::end_of(found.harm.at));
            story.smaller_run = Some(SmallerRun { sentence, run: found.run.to_text(shown, None) });
            remedy = fix::find(&smaller, &found.run, &found.trace, &found.harm).await;
            (failure, reruns) = (found, smaller);
        }
    }

    let firings = rules_of(&reruns, &failure).await;
    let misfire = match &remedy {
        Some(remedy) => mechanism::find(&reruns.share(70), &failure, &firings, remedy, &card).await,
        None => mechanism::last_of_pothole(&failure, &firings, &card),
    };
    let narrator = Narrator::new(&failure, &firings).about(&minimal.run, &misfire, remedy.as_ref());
    let mut beats = narrator.essential_beats(&minimal.run, &misfire, remedy.as_ref());
    let counterfactuals =
        effects::add_faults(&reruns, &narrator, &minimal.run, remedy.as_ref(), &mut beats).await;
    effects::add_crashes(&reruns, &failure, remedy.as_ref(), &mut beats).await;
    let has_states =
        run.has_external_program() && program::add_changes(&reruns.meter, &narrator, &mut beats).await;
    if failure.run.parameters.code().is_some_and(|code| !code.is_external()) {
        program::add_handlers(&reruns.meter, &narrator, &mut beats).await;
    } else if !has_states || failure.harm.guarantee() != Some(crate::guarantees::OWN_INVARIANTS) {
        let findings = (&misfire, remedy.as_ref());
        context::add_links(&narrator, &reruns.meter, findings, &counterfactuals, card.cues(), &mut beats)
            .await;
        effects::add_fates_of_messages(&failure, &mut beats);
        effects::add_program_states(&reruns, &narrator, &mut beats).await;
    }
    if let Some(remedy) = &remedy {
        mechanism::confirm_strikes(&reruns, &narrator, (&misfire, remedy), &card, &mut beats).await;
    }
    if !misfire.is_described {
        narrator.blame_final_lapse(&mut beats);
    }
    story.messages = narrator.messages_of(&beats);
    let groups = narrator.group(beats);
    story.steps = groups.iter().map(|group| narrator.step(group)).collect();
    conclude(&mut story, &failure, &groups, (&misfire, remedy.as_ref()), &card);
    match minimal.is_proved {
        true => story.conditions = Some(describe_conditions(&minimal, &failure, &groups)),
        false => story.unknown.push(format!(
            "The reruns could not settle which of these steps are necessary, because {}.",
            if run.has_external_program() {
                "they need the program and take long"
            } else {
                "the budget ran out"
            }
        )),
    }
    story
}

/// Collects the rules that fired on the way to the harm.
async fn rules_of(reruns: &Reruns, failure: &Failure) -> Vec<RuleFiring> {
    let mut replay = Replay::new(&reruns.quickened(&failure.run), &reruns.meter);
    let start = failure.harm.event.0.saturating_sub(MAX_EXPLAINED_EVENTS * 3 / 4);
    replay.skip_to(EventId(start)).await;
    replay.rules_up_to(EventId(start + MAX_EXPLAINED_EVENTS), reruns.until).await
}

/// The numbers of the steps that contain a beat of this kind.
fn step_numbers(groups: &[Vec<Beat>], is_wanted: impl Fn(&Beat) -> bool) -> Vec<usize> {
    (1..).zip(groups).filter(|(_, group)| group.iter().any(&is_wanted)).map(|(number, _)| number).collect()
}

/// Fills in the cause, the mechanism and the sentence on the fix.
fn conclude(
    story: &mut Story,
    Failure { run, trace, harm, .. }: &Failure,
    groups: &[Vec<Beat>],
    (misfire, remedy): (&Misfire, Option<&Remedy>),
    card: &RuleCard,
) {
    let (lab, roster) = (run.lab(), run.lab().cast(&run.parameters));
    let steps = step_numbers(groups, |beat| beat.purpose == Purpose::Misfire);
    let step =
        misfire.firing.as_ref().and_then(|it| step_numbers(groups, |beat| beat.event == it.event).pop());
    let pothole = remedy.and_then(|remedy| remedy.change.pothole);
    let doc = remedy.map_or("", |remedy| run.parameters.specs()[remedy.change.index].doc);
    let doc = pothole.and_then(|it| card.pothole_explanation(it.id)).unwrap_or(doc);
    let blame = harm.guarantee().map(|id| attribute_violation(run, trace, id, harm.event));
    let suspect = match blame {
        Some(ViolationCause::Pothole { id, .. }) => Some(id),
        _ => None,
    };
    story.cause = match (pothole, step, blame) {
        (Some(it), Some(_), _) if misfire.is_example => format!(
            "The bug strikes repeatedly, for example in {}. It is the pothole “{}”: {doc}",
            name_steps(&steps),
            it.title
        ),
        (Some(it), Some(_), _) => {
            format!("The bug is in {}. It is the pothole “{}”: {doc}", name_steps(&steps), it.title)
        }
        (Some(it), None, _) => format!("The bug is the pothole “{}”: {doc}", it.title),
        (_, _, None) => "The lab does not promise progress while a fault lasts.".to_owned(),
        (_, _, Some(ViolationCause::NotPromised { sentence })) => {
            format!("This is not a bug. {sentence}")
        }
        (_, _, Some(ViolationCause::Pothole { id, title })) => format!(
            "The pothole “{title}” {}: {} No rerun showed that turning it off is enough to prevent this.",
            step.map_or_else(|| "is on".to_owned(), |step| format!("changes the rule in step {step}")),
            card.pothole_explanation(id)
                .or(run.parameters.find(id).ok().map(|(_, spec)| spec.doc))
                .unwrap_or("")
        ),
        (_, _, Some(blame)) => blame.describe_for_lab(lab),
    };
    // The headline has only the first sentence of a program's own report.
    if crate::guarantees::reported_name(&harm.evidence).is_some()
        && let Some(rest) = harm.evidence[super::harm::opening_of(&harm.evidence).len()..].strip_prefix(". ")
    {
        story.cause = format!("{} {}.", story.cause, rest.trim_end_matches('.'));
    }
    if let Some(account) = card.pothole_explanation(&misfire.entry).filter(|_| misfire.entry.contains('=')) {
        story.cause = format!("{} {account}", story.cause);
    }
    let changed = |id| card.rules.iter().find(|rule| rule.is_changed_by_pothole(id));
    let has_pothole = pothole.is_some();
    let pothole = pothole.map(|pothole| pothole.id).or(suspect);
    let rule = misfire.firing.as_ref().and_then(|it| card.rule(it.rule_id)).or(pothole.and_then(changed));
    story.mechanism = rule.map(|rule| Mechanism {
        pothole,
        rule: rule.id.clone(),
        title: rule.title.clone(),
        step,
        pseudocode: mechanism::pseudocode_diff(rule, pothole),
    });
    let Some(fix) = &mut story.fix else { return };
    let set = lab.names().format_setting_with_aliases(&fix.set);
    if remedy.is_some_and(|it| it.change.withdraws(run, harm)) {
        fix.sentence = format!(
            "A rerun with `{set}` reports no violation, but with that setting the lab does not offer this guarantee."
        );
        return;
    }
    let keep = fix.keep.iter().map(|it| {
        format!(" and `{}` (which the pothole implies)", lab.names().format_setting_with_aliases(it))
    });
    let keep: String = keep.collect();
    fix.sentence = format!("In a rerun with `{set}`{keep}, this failure does not happen.");
    if !has_pothole && card.pothole_explanation(&misfire.entry).is_none() {
        // Of a setting's choices, only the two that are being compared matter.
        let was = remedy
            .map(|it| lab.names().format_setting_with_aliases(&assignment(run, it.change.index)))
            .unwrap_or_default();
        let is_compared = |text: &&str| {
            [&was, &set]
                .iter()
                .any(|it| it.split('=').nth(1).is_some_and(|it| text.contains(&format!("“{it}”"))))
        };
        let about = doc
            .split_inclusive(". ")
            .enumerate()
            .filter(|(index, text)| *index == 0 || !doc.contains('“') || is_compared(text));
        let about: String = about.map(|(_, text)| text).collect();
        fix.sentence = format!("{} About this setting: {}", fix.sentence, about.trim_end());
    }
    if let Some(instead) =
        misfire.instead.as_ref().filter(|_| remedy.is_some_and(|it| it.change.assignment(run) == fix.set))
    {
        let when = step
            .map_or_else(|| format!(", at {}", instead.at), |step| format!(" made just before step {step}"));
        let does = format!("With the change{when}, {} {}", instead.actor, instead.explanation);
        fix.sentence = format!("{} {}", fix.sentence, polish(&roster, &does));
    }
}

/// Refers to steps by number: "step 2" or "steps 1 and 3".
fn name_steps(numbers: &[usize]) -> String {
    format!("step{} {}", if numbers.len() == 1 { "" } else { "s" }, join_as_prose_list(numbers))
}

fn describe_conditions(minimal: &Minimal, failure: &Failure, groups: &[Vec<Beat>]) -> Conditions {
    let (run, names) = (&minimal.run, minimal.run.lab().names());
    let commands = || run.commands.iter().filter(|timed| !is_definition(&timed.command));
    let settings: Vec<String> = changed_settings(run)
        .into_iter()
        .filter(|index| !minimal.incidental.contains(index))
        .map(|index| assignment(run, index))
        .collect();
    let (requests, faults): (Vec<_>, Vec<_>) = commands().partition(|timed| is_request(&timed.command));
    let typed = |timed: &&TimedCommand| {
        let is_repeated =
            failure.run.commands.iter().filter(|other| other.command == timed.command).count() > 1;
        let when = if is_repeated { format!(" at {}", timed.at.at) } else { String::new() };
        format!("`{}`{when}", names.format_with_aliases(&timed.command))
    };
    let mut parts: Vec<String> = Vec::new();
    if faults.len() <= MAX_COMMANDS_LISTED {
        parts.extend(faults.iter().map(typed));
    } else {
        let steps = step_numbers(groups, |beat| {
            beat.fault.as_ref().is_some_and(|timed| run.commands.contains(timed))
        });
        parts.push(format!("{} faults and repairs, in {}", faults.len(), name_steps(&steps)));
    }
    if requests.len() <= MAX_COMMANDS_LISTED {
        parts.extend(requests.iter().map(typed));
    } else {
        parts.push(format!("{} requests", requests.len()));
    }
    // A scripted failure always depends on its timing.
    let notable = settings.iter().filter(|set| !fix::TIMING_SETTINGS.iter().any(|id| set.starts_with(id)));
    parts.extend(notable.map(|set| format!("`{}`", names.format_setting_with_aliases(set))));
    let mut sentences = Vec::new();
    if faults.is_empty() {
        sentences.push("It needs no fault.".to_owned());
    }
    if !parts.is_empty() {
        let any = if commands().count() + settings.len() == 1 { "it" } else { "any one of these" };
        // In the whole run, another command may stand in for one of these.
        let is_whole = failure.commands().all(|(_, timed, _)| run.commands.contains(timed));
        let proof = match is_whole {
            true => format!("Without {any}, the failure does not happen."),
            false => format!("A rerun with no other fault or request fails too, but not without {any}."),
        };
        sentences.push(format!("Necessary: {}. {proof}", parts.join("; ")));
    }
    // A fault that has a step matters to the run that is told, even if a shorter run does without it.
    let is_told =
        |timed: &&TimedCommand| groups.iter().flatten().any(|beat| beat.fault.as_ref() == Some(*timed));
    let spare = failure.commands().map(|(_, timed, _)| timed).filter(|timed| !is_told(timed));
    let spare: Vec<_> =
        spare.filter(|timed| !is_request(&timed.command) && !run.commands.contains(timed)).collect();
    match spare.len() {
        0 => {}
        1..=MAX_COMMANDS_LISTED => sentences
            .push(format!("Not necessary: {}.", spare.iter().map(typed).collect::<Vec<_>>().join("; "))),
        count => sentences.push(format!("The run's other {count} faults and repairs are not necessary.")),
    }
    Conditions {
        sentence: sentences.join(" "),
        commands: commands().map(ToString::to_string).collect(),
        settings,
        run: run.to_text(Some(RunPosition::end_of(minimal.harm.at)), None),
        until: minimal.until,
    }
}

/// Answers the narrower question of [`CounterfactualCauses`]: at which event did a pothole take effect, and which of the run's
/// own commands are necessary?
pub(crate) async fn counterfactual_causes(
    run: Run,
    harm: Harm,
    goal: SearchGoal,
    meter: Arc<Meter>,
) -> CounterfactualCauses {
    let mut causes =
        CounterfactualCauses { goal, broken: harm.event, mistake: None, between: None, needed: Vec::new() };
    let mut reruns = Reruns::new(meter, &harm, run.end.min(harm.at + mechanism::TOLERANCE));
    let Some(failure) = reproduce(&mut reruns, &run, &harm).await else { return causes };
    let remedy = fix::find(&reruns, &failure.run, &failure.trace, &failure.harm).await;
    if let Some((change, pothole)) = remedy.and_then(|it| Some((it.change, it.change.pothole?)))
        && let Some(event) = mechanism::bisect(&reruns, &failure, change).await
    {
        causes.between =
            Some((failure.position_after_events(event.0), failure.position_after_events(event.0 + 1)));
        let sentence = format!(
            "{}. If the bug “{}” had been fixed by this point, this violation would not have happened",
            Narrator::new(&failure, &[]).describe_event(event),
            pothole.title
        );
        let at = failure.trace.event(event).map_or(Time::ZERO, |record| record.at);
        causes.mistake = Some(ExplanationStep { at, event, sentence, note: None });
    }
    let minimal = conditions::minimize(reruns, &failure.run, &failure.harm, mechanism::TOLERANCE, None).await;
    let is_needed = |timed: &TimedCommand| {
        minimal.is_proved
            && !is_request(&timed.command)
            && [&minimal.run, &run].iter().all(|it| it.commands.contains(timed))
    };
    causes.needed =
        failure.commands().filter(|(_, timed, _)| is_needed(timed)).map(|(.., mark)| mark.event).collect();
    causes
}
