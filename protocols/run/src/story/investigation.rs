//! The order of an investigation: reproduce the failure, find a fix, minimise it, find the rule that misfired, and tell it.

use super::conclusion::Conclusion;
use super::conditions::{self, is_request};
use super::evidence::Evidence;
use super::failure::{Failure, MAX_FAULTS_OF_QUIET_RUN};
use super::harm::Harm;
use super::links::{self, Findings};
use super::mechanism::{self, Misfire};
use super::reruns::{Meter, Reruns};
use super::steps::Narrator;
use super::topic::{RELATED, subjects_of_facts};
use super::{Fix, SmallerRun, Story, faults, fix, program};
use crate::run::{Run, enabled_commands};
use crate::search::failure_search::expand_random_faults_to_commands;
use sim::command::chaos::ChaosLevel;
use sim::command::{Command, LinkSelector};
use sim::ids::EventId;
use sim::kit::pluralize;
use sim::rules::RuleCard;
use sim::time::{RunPosition, Span};
use std::sync::Arc;

/// If the budget runs out with more faults left than this, a list of them would explain nothing.
const MAX_UNSETTLED_FAULTS: usize = 48;
/// How long reruns go on after the harm. Reruns of a run with few events can afford to look further.
const MARGIN: Span = Span::secs(2);
const LONG_MARGIN: Span = Span::secs(45);
const MAX_EVENTS_FOR_LONG_MARGIN: u64 = 10_000;

/// Reruns the failure unchanged, in the form that suits the investigation best: with its random faults as commands, so that they
/// can be removed, and with the lab's speedups. Falls back on a plainer form if the failure depends on the difference.
pub(super) async fn reproduce(reruns: &mut Reruns, run: &Run, harm: &Harm) -> Option<Failure> {
    let mut plain = run.clone();
    plain.commands = enabled_commands(&run.commands);
    // `release c1` is a request in a lab whose clients have one of that name.
    for timed in &mut plain.commands {
        let Command::Release(LinkSelector::Of(who)) = &timed.command else { continue };
        let request =
            Command::LabCommand { verb: "release".into(), who: who.clone(), words: Default::default() };
        if is_request(&request) && run.lab().check_in(&request, &run.parameters, &[]).is_ok() {
            timed.command = request;
        }
    }
    let explicit = expand_random_faults_to_commands(&plain).unwrap_or_else(|| plain.clone());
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
            (original, keep) = (same, Some(mode));
        }
    }
    // The fix is the most useful finding, so it gets its share of the budget first.
    let mut remedy = fix::find(&reruns.share(25), &original.run, &original.trace, &original.harm).await;
    if let Some(remedy) = &remedy {
        let diverges_at =
            crate::explain::compare::first_divergence(&original.trace, &remedy.rerun.trace, EventId(0));
        let (set, diverges_at) = (remedy.change.assignment(&run), diverges_at.map_or(harm.at, |it| it.at));
        story.fix = Some(Fix {
            set,
            keep: keep.map(|mode| mode.assignment(&run)),
            sentence: String::new(),
            diverges_at,
        });
    }
    let mut minimal =
        conditions::minimize(reruns.share(60), &original, margin, remedy.as_ref().map(|it| it.change)).await;

    let total_faults = original.fault_count();
    let faults_left = sim::command::moves::without_ordering_moves(&minimal.run.commands)
        .filter(|timed| !is_request(&timed.command))
        .count();
    if !minimal.is_proved && faults_left - minimal.untested.len().min(faults_left) > MAX_UNSETTLED_FAULTS {
        let (misfire, remedy) = (&Misfire::default(), remedy.as_ref());
        Conclusion {
            failure: &original,
            minimal: &minimal,
            beats: &[],
            misfire,
            remedy,
            card: &card,
            has_letters: false,
        }
        .add_to(&mut story);
        story.unknown.push(format!(
            "The steps are unknown, because the budget ran out before the reruns could narrow down the run's {}. Try a \
             shorter run or fewer faults.",
            pluralize(total_faults as u64, "fault")
        ));
        return story;
    }
    let mut failure = original;
    // The steps leave out the faults that are not necessary, so they must describe a run in which those make no difference.
    let has_moved = if failure.is_busy() {
        // The user's own run is told unless a quiet one shows the same incident, or the same kind of stall.
        let is_quiet = faults_left <= MAX_FAULTS_OF_QUIET_RUN
            && (failure.is_deadline() || minimal.harm.is_about_same_thing(&harm));
        minimal.harm.at != harm.at && (is_quiet || failure.is_gradual())
    } else {
        // The same request is stuck, whenever its deadline passes.
        let is_same_wait =
            failure.is_gradual() && !harm.witnesses.is_empty() && minimal.harm.witnesses == harm.witnesses;
        // With fewer faults, the same read may miss another value.
        let has_other_victim = failure.runs_program() && !minimal.harm.is_about_same_thing(&harm);
        has_other_victim || !minimal.harm.is_simultaneous_with(&harm) && !is_same_wait
    };
    if faults_left < total_faults && has_moved {
        let smaller = Reruns { until: minimal.until, ..reruns.clone() };
        // Without the mode that the pothole implies, its fix would be compared with another system.
        let told = keep.map_or_else(|| minimal.run.clone(), |mode| mode.applied_to(&minimal.run));
        if let Some(found) = smaller.examine(&told).await.and_then(|it| Failure::new(told, it)) {
            let faults = match found.fault_count() {
                0 => "no faults".to_owned(),
                count => format!("{count} of its {total_faults} faults and repairs"),
            };
            let mut sentence = format!(
                "The steps describe a rerun with {faults}, so their times may differ from this run's. The rerun fails at {}.",
                found.harm.at
            );
            sentence.extend(
                (found.harm.sentence != failure.harm.sentence).then(|| format!(" {}", found.harm.sentence)),
            );
            let shown = Some(RunPosition::end_of(found.harm.at));
            story.smaller_run = Some(SmallerRun { sentence, run: found.run.to_text(shown, None) });
            remedy = fix::find(&smaller, &found.run, &found.trace, &found.harm).await;
            (failure, reruns) = (found, smaller);
        }
    }

    let (remedy, evidence) = (remedy.as_ref(), Evidence::gather(&reruns, &failure).await);
    let mut narrator = Narrator::new(&failure, &evidence, &minimal.run, remedy);
    // A program's rules are only its handlers, so no setting changes one of them.
    let misfire = &match remedy.filter(|it| it.change.pothole.is_some() || !failure.runs_program()) {
        Some(remedy) => mechanism::find(&reruns.share(70), &narrator, remedy, &card).await,
        None => mechanism::last_of_pothole(&narrator, &card),
    };
    narrator
        .topic
        .add(misfire.firings.iter().flat_map(|it| subjects_of_facts(&failure.trace, it.event)), RELATED);
    let mut beats = narrator.essential_beats(misfire, remedy);
    let (counterfactuals, omitted) =
        &faults::add_faults(&reruns, &narrator, (&harm, &mut minimal), &mut beats).await;
    faults::add_crashes(&reruns, &failure, remedy, &mut beats).await;
    if failure.runs_program() {
        crate::on_demand::complete(program::add_handlers(&reruns.meter, &narrator, misfire, &mut beats))
            .await;
    } else {
        links::add_links(&narrator, &reruns.meter, Findings { misfire, remedy, counterfactuals }, &mut beats)
            .await;
    }
    if *omitted > 0 {
        beats.push(faults::summary_beat(&reruns, &failure, &beats, *omitted).await);
    }
    (story.messages, story.steps) = (narrator.messages_of(&beats), narrator.steps(&mut beats));
    let conclusion = Conclusion {
        failure: &failure,
        minimal: &minimal,
        beats: &beats,
        misfire,
        remedy,
        card: &card,
        has_letters: false,
    };
    conclusion.add_to(&mut story);
    if !minimal.is_proved {
        let reason = if run.has_external_program() {
            "they need the program and take long"
        } else {
            "they reached their limit on events"
        };
        story.unknown.push(format!(
            "The reruns could not settle which of these steps are necessary, because {reason}."
        ));
    }
    if story.smaller_run.is_none() {
        crate::on_demand::call(|| add_scene(&mut story, &narrator, conclusion));
    }
    story
}

fn add_scene(story: &mut Story, narrator: &Narrator<'_>, conclusion: Conclusion<'_>) {
    story.scene = narrator.scene(conclusion.beats, &story.steps, conclusion.has_planted_bug());
    if story.scene.is_some() {
        let mut lettered = story.clone();
        Conclusion { has_letters: true, ..conclusion }.add_to(&mut lettered);
        story.lettered_conclusions = lettered.conclusions().map(str::to_owned).collect();
    }
}
