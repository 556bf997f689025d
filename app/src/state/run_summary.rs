//! The summary that a shared link opens with: one sentence on what happened, the two or three steps that led to it, and the
//! cause.
//!
//! The summary (a [`RunSummary`]) is computed by replaying the run in the background. The link's author can replace its
//! sentence with a caption.

use run::{LiveVerdict, Playback, PlaybackProgress, Run, ViolationCause};
use sim::command::{self, Command};
use sim::kit::capitalized;
use sim::roster::Roster;
use sim::timeline_data::{ExecutedCommand, OperationRecord, Value};
use sim::{EventId, Lab, OperationId, RunPosition, Time};

use super::State;
use super::headline::{self, HeadlineSubject, VerdictHeadline};
use super::playback_speed::PlaybackDirection;
use crate::action::TimelineAutoFitTarget;
use crate::action::{self, SidePanelTab};
use crate::text_format::truncate_numbers_to_three_decimals;
use crate::theme::Verdict;

/// The maximum length, in characters, of the caption that a user can attach to a shared link.
pub const MAX_CAPTION_CHARS: usize = 600;
/// The maximum number of steps listed in a run summary.
const MAX_STEPS_IN_SUMMARY: usize = 3;
/// The number of events that are replayed synchronously to summarise a run when a link opens it. For most runs this is enough to
/// finish the summary before the first frame.
const EVENTS_REPLAYED_ON_LINK_OPEN: u64 = 120_000;
/// The number of events that the background replay processes per frame while a summary is still incomplete.
const REPLAY_EVENTS_PER_FRAME: u64 = 6_000;
/// The maximum number of events replayed to compute a summary. Later events in the run are ignored.
const MAX_SUMMARIZED_EVENTS: u64 = 400_000;

/// An automatically generated explanation of a run: one sentence on what happened, the key steps, and the cause.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct RunSummary {
    /// One sentence on what happened.
    pub sentence: String,
    /// The steps that led to the failure, in order.
    pub chapters: Vec<SummaryStep>,
    /// Sentences that explain what caused the failure.
    pub because: Vec<String>,
    /// The setting that turns off the pothole (planted bug) that caused the failure, such as `ack_before_fsync=off`. `None` if
    /// there is no such setting.
    pub without: Option<String>,
    /// The ID of the violated guarantee or invariant. `Some("")` stands for an outage, and `None` for a run without a failure.
    violated_property_id: Option<&'static str>,
    /// The text of each user-issued command in the summary, such as `crash n1`, paired with the position of its step.
    command_text_per_manual_step: Vec<(RunPosition, String)>,
    /// The time range and the actors that the timeline shows with this summary.
    pub(super) timeline_auto_fit_target: TimelineAutoFitTarget,
}

impl RunSummary {
    /// Returns the command behind `step` as a user would type it, such as `crash n1`, or `None` if the step is not a manual
    /// command.
    pub fn command_for_step(&self, step: &SummaryStep) -> Option<&str> {
        self.command_text_per_manual_step
            .iter()
            .find(|(moment, _)| *moment == step.moment)
            .map(|(_, command)| command.as_str())
    }

    /// Rewrites the summary's text so that actor IDs are introduced by their role in `roster`: `n5` becomes `consumer n5`, for
    /// example.
    fn with_roles_before_actor_ids(mut self, roster: &Roster) -> Self {
        let steps = self.chapters.iter_mut().map(|step| &mut step.told);
        for text in steps.chain(&mut self.because).chain([&mut self.sentence]) {
            *text = capitalized(&roster.label_ids_with_actor_kinds(text));
        }
        self
    }

    /// Fills in `command_text_per_manual_step` with the text of the command behind each manual step, taken from `playback`.
    fn with_manual_step_commands(mut self, playback: &Playback) -> Self {
        let command = |step: &SummaryStep| {
            let mark = manual_fault_commands(playback)
                .find(|mark| playback.position_after_event(mark.event) == Some(step.moment))?;
            Some((step.moment, playback.lab().names().reformat_with_aliases(&mark.text)))
        };
        self.command_text_per_manual_step =
            self.chapters.iter().filter(|step| step.by_hand).filter_map(command).collect();
        self
    }
}

/// One of the few key events that a run summary lists, such as a write being acknowledged or a node crashing.
#[derive(Clone, Debug, PartialEq)]
pub struct SummaryStep {
    /// The position in the run just after this step's event.
    pub moment: RunPosition,
    /// A sentence that describes the step.
    pub told: String,
    /// Whether the step is a command that a user issued, such as `crash n1`. The summary offers to replay the run without a step
    /// only if this is true.
    pub by_hand: bool,
}

/// A modified version of the summarised run that the user can play to see whether it still fails, for example with the bug fixed
/// or one fault skipped.
#[derive(Clone, Debug, PartialEq)]
pub struct WhatIfAlternative {
    /// The label of the button that plays this alternative, such as `Fix the bug`.
    pub words: String,
    /// The run with the change applied.
    changed_run: Run,
    /// A moment just before `changed_run` is expected to differ from the original. Playback of the alternative starts here.
    playback_start: RunPosition,
}

/// Whether the original failure still happens after the user has edited the summarised run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum EditedRunOutcome {
    /// The run has not reached the moment of the original failure yet.
    Pending,
    /// The edited run has failed in the same way as the original.
    SameFailure,
    /// The run has passed the moment of the original failure without failing.
    FailureAvoided,
}

impl SummaryStep {
    /// The moment just before the step.
    fn position_before_step(&self) -> RunPosition {
        RunPosition::end_of(Time(self.moment.at.0.saturating_sub(1)))
    }
}

/// The summary that is shown with the open run, together with the replay that computes it.
pub struct RunSummaryState {
    /// The original run that the summary describes. It stays the same when the user edits the open run.
    summarized_run: Run,
    /// The caption that the link's author wrote: a headline on the first line, then an optional explanation.
    caption_from_shared_link: String,
    generated_summary: RunSummary,
    /// The summary covers the run up to this moment.
    summarized_until: RunPosition,
    /// A second playback of the run, which is advanced in the background to compute the summary. `None` once the summary is
    /// complete.
    background_replay: Option<Box<Playback>>,
    /// The position to which the user rewound in order to try to avert the failure, or `None` if they have not rewound.
    pub tries: Option<RunPosition>,
    /// Whether the user is editing the caption that will go into the shared link.
    pub writes: bool,
}

impl RunSummaryState {
    fn new(run: &Run, summarized_until: RunPosition, caption: &str) -> Self {
        let mut background_replay = Playback::new(run.clone());
        background_replay.set_max_events(MAX_SUMMARIZED_EVENTS);
        background_replay.seek(summarized_until);
        let caption = caption.trim().chars().take(MAX_CAPTION_CHARS).collect();
        let (summarized_run, generated_summary, background_replay) =
            (run.clone(), RunSummary::default(), Some(Box::new(background_replay)));
        Self {
            summarized_run,
            caption_from_shared_link: caption,
            generated_summary,
            summarized_until,
            background_replay,
            tries: None,
            writes: false,
        }
    }

    /// The summary's headline: the first line of the link's caption if there is one, and otherwise the generated sentence. Empty
    /// if neither exists yet.
    pub fn headline(&self) -> &str {
        let caption = self.caption_from_shared_link.lines().next().unwrap_or_default().trim();
        if caption.is_empty() { &self.generated_summary.sentence } else { caption }
    }

    /// The sentences that explain why the run failed: first the caption's lines after its headline, then the generated
    /// explanation.
    pub fn cause_sentences(&self) -> impl Iterator<Item = &str> {
        let caption =
            self.caption_from_shared_link.lines().skip(1).map(str::trim).filter(|line| !line.is_empty());
        caption.chain(self.generated_summary.because.iter().map(String::as_str))
    }

    /// The summary computed from the run itself, without the caption that the link's author wrote.
    pub fn generated_summary(&self) -> &RunSummary {
        &self.generated_summary
    }

    /// The full caption that the link's author wrote: a headline on the first line, then an optional explanation. Empty if there
    /// is none.
    pub fn link_caption(&self) -> &str {
        &self.caption_from_shared_link
    }

    /// Whether to show the summary. It is shown if it has a headline, or while the user is writing a caption for a shared link.
    pub fn should_be_shown(&self) -> bool {
        self.writes || !self.headline().is_empty()
    }

    /// Whether `run` is exactly the run that was summarised. This is false once the user has edited the run.
    pub fn is_summary_of(&self, run: &Run) -> bool {
        self.summarized_run == *run
    }

    /// Returns variations of the failing run that the user can play to see whether it still fails. One turns off the pothole
    /// (planted bug) that caused the failure, if there is one. Each of the others skips one of the user-issued commands in the
    /// summary, such as `crash n1`.
    pub fn what_if_alternatives(&self) -> Vec<WhatIfAlternative> {
        let mut alternatives = Vec::new();
        let mut changed_run = self.summarized_run.clone();
        if let Some(without) = &self.generated_summary.without
            && changed_run.parameters.assign(without).is_ok()
        {
            let playback_start = self
                .generated_summary
                .chapters
                .first()
                .map_or(RunPosition::START, SummaryStep::position_before_step);
            alternatives.push(WhatIfAlternative {
                words: "Fix the bug".to_owned(),
                changed_run,
                playback_start,
            });
        }
        for (number, step) in (1..).zip(&self.generated_summary.chapters).filter(|(_, step)| step.by_hand) {
            let mut changed_run = self.summarized_run.clone();
            let then = changed_run.commands.iter_mut().filter(|timed| timed.at.at == step.moment.at);
            then.for_each(|timed| timed.disabled = true);
            if changed_run != self.summarized_run {
                alternatives.push(WhatIfAlternative {
                    words: format!("Skip step {number}"),
                    changed_run,
                    playback_start: step.position_before_step(),
                });
            }
        }
        alternatives
    }

    /// Reports whether the failure that this summary describes has happened again after the user edited the run. `playback` plays
    /// the edited run, and only the part played so far counts.
    pub fn outcome_of_edited_run(&self, playback: &Playback) -> EditedRunOutcome {
        let failed = match self.generated_summary.violated_property_id {
            Some("") => playback.current_outage().is_some(),
            Some(name) => playback.violation_time_and_event(name).is_some(),
            None => VerdictHeadline::for_playback(playback).verdict == Verdict::Violated,
        };
        match (failed, playback.shown_moment() >= self.summarized_until) {
            _ if playback.seek_target().is_some() => EditedRunOutcome::Pending,
            (true, _) => EditedRunOutcome::SameFailure,
            (false, true) => EditedRunOutcome::FailureAvoided,
            (false, false) => EditedRunOutcome::Pending,
        }
    }

    /// Starts computing the summary by replaying the run synchronously. It stops after about `EVENTS_REPLAYED_ON_LINK_OPEN`
    /// events, which is usually enough to finish. Later frames do the rest.
    fn start_building_summary(&mut self) {
        let slices = EVENTS_REPLAYED_ON_LINK_OPEN / REPLAY_EVENTS_PER_FRAME;
        let _ = (0..slices).find(|_| !self.continue_building_summary(REPLAY_EVENTS_PER_FRAME));
    }

    /// Advances the background replay by about `event_budget` events, and generates the summary once the replay has finished.
    /// Returns true if more work remains.
    fn continue_building_summary(&mut self, event_budget: u64) -> bool {
        let Some(replay) = self.background_replay.as_deref_mut() else { return false };
        if replay.advance_seek_and_checks(event_budget) != PlaybackProgress::Done {
            return true;
        }
        let found = SummarizedFailure::from_playback(replay);
        let is_decided = found.as_ref().is_none_or(|found| found.counterfactual_causes(replay).is_some());
        let more = !is_decided && replay.advance_counterfactual_searches(event_budget);
        if !more || self.generated_summary.sentence.is_empty() {
            let tale = found.map_or_else(
                || summary_without_failure(replay, self.summarized_until),
                |found| found.summarize(replay),
            );
            self.generated_summary =
                tale.with_manual_step_commands(replay).with_roles_before_actor_ids(replay.actor_roles());
        }
        if !more {
            self.background_replay = None;
        }
        more
    }
}

/// The violation or outage that a summary is about.
struct SummarizedFailure {
    /// The ID of the violated guarantee or invariant, or empty for an outage.
    violated_property_id: &'static str,
    /// Whether an acknowledged write was lost.
    is_lost_write: bool,
    description: String,
    failed_at: Time,
    violating_event: Option<EventId>,
    /// The client operations that prove the violation.
    counterexample_operation_ids: Vec<OperationId>,
}

impl SummarizedFailure {
    /// Returns the violation or outage that `playback` currently reports as its overall result (see [`VerdictHeadline`]), or
    /// `None` if it reports neither.
    fn from_playback(playback: &Playback) -> Option<Self> {
        let headline = VerdictHeadline::for_playback(playback);
        let violated_property_id = match headline.about {
            HeadlineSubject::HistoryCheck
                if matches!(playback.first_checked_guarantee_verdict(), LiveVerdict::Broken { .. }) =>
            {
                playback.first_checked_guarantee_claim_status().0.name()
            }
            HeadlineSubject::Guarantee(violated_property_id)
            | HeadlineSubject::Invariant(violated_property_id) => violated_property_id,
            HeadlineSubject::Unavailability => {
                let (failed_at, description) = (playback.current_outage()?.since, headline.words);
                let counterexample_operation_ids = Vec::new();
                return Some(Self {
                    violated_property_id: "",
                    is_lost_write: false,
                    description,
                    failed_at,
                    violating_event: None,
                    counterexample_operation_ids,
                });
            }
            HeadlineSubject::HistoryCheck | HeadlineSubject::NoViolation => return None,
        };
        let is_lost_write = headline::is_lost_write_guarantee(playback.lab(), violated_property_id);
        let of_promise = |violated_property_id: &'static str| {
            let promise = playback
                .guarantee_statuses()
                .iter()
                .find(|promise| promise.guarantee == violated_property_id)?;
            let breach = promise.broken.clone()?;
            let (description, failed_at, violating_event, counterexample_operation_ids) =
                (breach.sentence, breach.at, Some(breach.event), breach.operations);
            Some(Self {
                violated_property_id,
                is_lost_write,
                description,
                failed_at,
                violating_event,
                counterexample_operation_ids,
            })
        };
        // Evidence that a client saw is more convincing than a node's internal state.
        let seen = is_lost_write.then(|| {
            let names = ["no-lost-write", playback.first_checked_guarantee_claim_status().0.name()];
            names
                .into_iter()
                .filter_map(of_promise)
                .find(|found| !found.counterexample_operation_ids.is_empty())
        });
        if let Some(found) = seen.flatten().or_else(|| of_promise(violated_property_id)) {
            return Some(found);
        }
        let (_, standing) = playback
            .invariant_statuses()
            .into_iter()
            .find(|(invariant, _)| invariant.name == violated_property_id)?;
        let (violating_event, failed_at, description) = standing.broken?;
        let (description, violating_event, counterexample_operation_ids) =
            (description.to_string(), Some(violating_event), Vec::new());
        Some(Self {
            violated_property_id,
            is_lost_write,
            description,
            failed_at,
            violating_event,
            counterexample_operation_ids,
        })
    }

    fn counterfactual_causes<'a>(
        &self,
        playback: &'a Playback,
    ) -> Option<&'a run::counterfactual::CounterfactualCauses> {
        playback.find_counterfactual_causes(|found| {
            found.goal.guarantee_id(playback.lab()) == self.violated_property_id
        })
    }

    /// Returns the two client operations that best show the violation, as `(last, predecessor)`. Of the operations that prove the
    /// violation, `last` is the latest, and `predecessor` is the latest that completed before `last` was invoked. For a lost
    /// write, these are typically the read and the acknowledged write that it missed.
    fn revealing_operation_pair<'a>(
        &'a self,
        playback: &'a Playback,
    ) -> (Option<&'a OperationRecord>, Option<&'a OperationRecord>) {
        let last =
            self.counterexample_operations(playback).max_by_key(|operation| latest_event_of(operation));
        let acknowledged = last.and_then(|last| {
            let before = self.counterexample_operations(playback).filter(|operation| operation.id != last.id);
            let answered = before.filter(|one| one.completed.is_some_and(|at| at <= last.invoked));
            answered.max_by_key(|one| latest_event_of(one))
        });
        (last, acknowledged)
    }

    fn summarize(&self, playback: &Playback) -> RunSummary {
        let (_, acknowledged) = self.revealing_operation_pair(playback);
        let sentence = match acknowledged.filter(|_| self.is_lost_write).and_then(describe_written_value) {
            Some(what) => format!("The write of “{what}” was acknowledged and then lost"),
            // The rest of the text is the proof.
            None => self.description.split(". ").next().unwrap_or_default().to_owned(),
        };
        // A lost write may be shown through a guarantee that the lab never offered. The cause is that of the headline.
        let blamed = match VerdictHeadline::for_playback(playback).about {
            HeadlineSubject::Guarantee(name) | HeadlineSubject::Invariant(name) => name,
            _ => self.violated_property_id,
        };
        let blame = playback.attribute_violation(blamed);
        let (mut because, mut without) = (Vec::new(), None);
        match &blame {
            ViolationCause::NoViolation => {}
            ViolationCause::Pothole { id, title } => {
                let (parameters, title) = (&playback.run().parameters, capitalized(title));
                if let Ok((at, spec)) = parameters.find(id) {
                    because.push(format!("The cause is the planted bug “{title}”. {}", spec.doc));
                    let differs = parameters.value_at(at) != Some(spec.default);
                    without = differs.then(|| format!("{id}={}", spec.format_value(spec.default)));
                }
            }
            blame => because.push(blame.describe_for_lab(playback.lab())),
        }
        if let Some(mistake) =
            self.counterfactual_causes(playback).and_then(|decisive| decisive.mistake.as_ref())
        {
            because.push(format!("{}.", tidy_summary_sentence(&mistake.sentence)));
        }
        let (sentence, violated_property_id) =
            (tidy_summary_sentence(&sentence), Some(self.violated_property_id));
        let steps = self.summary_steps(playback);
        let timeline_auto_fit_target = self.timeline_focus_for_summary(playback, &steps);
        RunSummary {
            sentence,
            chapters: steps,
            because,
            without,
            violated_property_id,
            command_text_per_manual_step: Vec::new(),
            timeline_auto_fit_target,
        }
    }

    /// Chooses the part of the run that the timeline zooms to while the summary is shown. Its time range covers the failure, the
    /// client operations that prove it, and all of `steps`.
    fn timeline_focus_for_summary(
        &self,
        playback: &Playback,
        steps: &[SummaryStep],
    ) -> TimelineAutoFitTarget {
        // An outage starts at an instant, and what shows it comes afterwards.
        let at = if self.violating_event.is_some() { self.failed_at } else { playback.shown_moment().at };
        let mut focus = super::focus::auto_fit_target_for_violation(
            playback,
            at,
            self.violating_event,
            &self.counterexample_operation_ids,
        );
        if let Some((from, to)) = &mut focus.range {
            for step in steps {
                (*from, *to) = (step.moment.at.min(*from), step.moment.at.max(*to));
            }
        }
        focus
    }

    fn counterexample_operations<'a>(
        &'a self,
        playback: &'a Playback,
    ) -> impl Iterator<Item = &'a OperationRecord> {
        let all = &playback.timeline().operations;
        self.counterexample_operation_ids
            .iter()
            .filter_map(|id| all.iter().find(|operation| operation.id == *id))
    }

    /// Picks the events that the summary lists to explain this failure, in time order. They are the faults that led to the
    /// failure, the operation or event that revealed it, and any earlier operation that this one contradicts. For a lost write,
    /// that could be the acknowledged write, a crash and the read that missed the write.
    fn summary_steps(&self, playback: &Playback) -> Vec<SummaryStep> {
        let decisive = self.counterfactual_causes(playback);
        let told = |operation: &OperationRecord| {
            let event = latest_event_of(operation);
            let how = playback.explain_operations(&[operation.id], None);
            let step = how.iter().find(|step| step.event == event)?;
            summary_step_at_event(playback, event, &step.sentence, false)
        };
        let (last, acknowledged) = self.revealing_operation_pair(playback);
        let end = last.map(latest_event_of).or(self.violating_event);
        let since = acknowledged.map(latest_event_of);
        let is_before =
            |mark: &&ExecutedCommand| end.map_or(mark.at <= self.failed_at, |end| mark.event < end);
        let faults: Vec<&ExecutedCommand> = manual_fault_commands(playback).filter(is_before).collect();
        let needed =
            |mark: &&&ExecutedCommand| decisive.is_some_and(|found| found.needed.contains(&mark.event));
        let mut causes: Vec<&ExecutedCommand> = faults.iter().filter(needed).copied().collect();
        let mistake = decisive.and_then(|found| found.mistake.as_ref()).map(|mistake| mistake.event);
        if causes.is_empty() && mistake.is_none() {
            causes = faults;
        }
        let after = causes.iter().position(|mark| since.is_some_and(|since| mark.event > since));
        let max_faults = MAX_STEPS_IN_SUMMARY - 1 - usize::from(since.is_some());
        let from = after.unwrap_or(causes.len().saturating_sub(max_faults));
        let is_manual = causes.iter().skip(from).take(max_faults);
        let mut steps: Vec<SummaryStep> =
            is_manual.filter_map(|mark| summary_step_for_command(playback, mark)).collect();
        if steps.is_empty()
            && let Some(event) = mistake
        {
            let fact = playback.trace().facts.iter_for_event(event).find(|fact| fact.matters);
            steps.extend(
                fact.and_then(|fact| {
                    summary_step_at_event(playback, event, &fact.sentence.to_string(), false)
                }),
            );
        }
        steps.extend(acknowledged.and_then(told));
        steps.extend(match (last, self.violating_event) {
            (Some(last), _) => told(last),
            (None, Some(event)) => summary_step_at_event(playback, event, &self.description, false),
            (None, None) => {
                let told = "From this point on, requests get no response".to_owned();
                Some(SummaryStep { moment: RunPosition::end_of(self.failed_at), told, by_hand: false })
            }
        });
        steps.sort_by_key(|chapter| chapter.moment);
        steps.dedup_by_key(|chapter| chapter.moment);
        steps
    }
}

/// Tidies a sentence for the summary: drops its final full stop, truncates numbers to three decimals and capitalises the first
/// letter. A leading actor ID keeps its case, as in `n1 crashes`.
fn tidy_summary_sentence(text: &str) -> String {
    capitalized(&truncate_numbers_to_three_decimals(text.trim_end_matches('.')))
}

/// Formats the value that `operation` wrote, as in `x = 5`. The key is omitted if it is empty or the value is text. Returns
/// `None` if the operation wrote nothing.
fn describe_written_value(operation: &OperationRecord) -> Option<String> {
    let value = headline::written_value(operation)?;
    let is_word = matches!(value, Value::Text(_)) || operation.key.is_empty();
    Some(if is_word {
        value.to_string().trim_start().to_owned()
    } else {
        format!("{} = {value}", operation.key)
    })
}

/// The event that completed an operation or, if it never completed, the event that invoked it.
fn latest_event_of(operation: &OperationRecord) -> EventId {
    operation.completed_by.unwrap_or(operation.invoked_by)
}

/// The faults and lab-specific commands (such as `leave n3`) that were given by hand and had an effect. Client requests and
/// faults injected by chaos mode are excluded.
fn manual_fault_commands(playback: &Playback) -> impl Iterator<Item = &ExecutedCommand> {
    let is_fault = |mark: &ExecutedCommand| {
        let command = command::parse_command(&mark.text);
        command.is_ok_and(|command| command.is_fault() || matches!(command, Command::Verb { .. }))
    };
    let marks = playback.timeline().marks.iter();
    marks.filter(move |mark| {
        !mark.by_chaos && !mark.nothing_to_do && !mark.is_client_request() && is_fault(mark)
    })
}

/// Describes a command that has run, as a sentence: `crash n2` becomes `n2 crashes`.
pub(super) fn describe_executed_command(lab: &dyn Lab, executed: &ExecutedCommand) -> String {
    command::parse_command(&executed.text)
        .map_or_else(|_| executed.text.to_string(), |command| lab.names().describe_command(&command))
}

fn summary_step_for_command(playback: &Playback, executed: &ExecutedCommand) -> Option<SummaryStep> {
    summary_step_at_event(
        playback,
        executed.event,
        &describe_executed_command(playback.lab(), executed),
        true,
    )
}

fn summary_step_at_event(
    playback: &Playback,
    event: EventId,
    description: &str,
    is_manual: bool,
) -> Option<SummaryStep> {
    let moment = playback.position_after_event(event)?;
    Some(SummaryStep { moment, told: tidy_summary_sentence(description), by_hand: is_manual })
}

/// Summarises a run that did not fail by listing its first few manual commands up to `until`. Such a summary has no headline, so
/// it is shown only if the link has a caption.
fn summary_without_failure(playback: &Playback, until: RunPosition) -> RunSummary {
    let first = manual_fault_commands(playback).filter(|mark| mark.at <= until.at).take(MAX_STEPS_IN_SUMMARY);
    RunSummary {
        chapters: first.filter_map(|mark| summary_step_for_command(playback, mark)).collect(),
        ..RunSummary::default()
    }
}

impl State {
    /// Starts summarising the run that a link has just opened, up to the moment `until`. `caption` is the text that the link's
    /// author wrote, and may be empty.
    pub(super) fn start_summarizing_opened_run(&mut self, until: RunPosition, caption: &str) {
        let mut summary = RunSummaryState::new(self.playback.run(), until, caption);
        summary.start_building_summary();
        if summary.should_be_shown() {
            // The story takes the inspector's room. A phone shows the picture first, under the story's headline.
            if self.lecture_view_id().is_none() {
                self.bring_overview_to_front();
            }
            let has_picture = self.lab().has_whiteboard();
            let layout = &mut self.saved.layout;
            (layout.logs, layout.inspector, layout.drawer) = (has_picture, false, false);
            (layout.time, layout.verdict) = (true, true);
            layout.sheet = if has_picture { SidePanelTab::LabSpecificViews } else { SidePanelTab::Lesson };
        }
        self.narration.summary_of_linked_run = Some(summary);
    }

    /// Does one frame's work on the run summary, by replaying about `REPLAY_EVENTS_PER_FRAME` more events in the background.
    /// Returns true if more work remains. While the open run is in the middle of a long seek, it does nothing and returns false.
    pub(super) fn continue_summarizing_run(&mut self) -> bool {
        let waits = self.working.is_some();
        let Some(summary) = self.narration.summary_of_linked_run.as_mut().filter(|_| !waits) else {
            return false;
        };
        let more = summary.continue_building_summary(REPLAY_EVENTS_PER_FRAME);
        if !more && !summary.should_be_shown() {
            self.narration.summary_of_linked_run = None;
        }
        more
    }

    /// The summary of the open run, if there is one to show.
    pub fn visible_summary(&self) -> Option<&RunSummaryState> {
        self.narration.summary_of_linked_run.as_ref().filter(|summary| summary.should_be_shown())
    }

    pub(super) fn apply_summary_action(&mut self, action: action::RunSummaryAction) {
        match action {
            action::RunSummaryAction::EditCaption => {
                let caption =
                    self.narration.summary_of_linked_run.as_ref().map_or("", RunSummaryState::link_caption);
                let mut summary =
                    RunSummaryState::new(self.playback.run(), self.playback.shown_moment(), caption);
                summary.writes = true;
                summary.start_building_summary();
                self.narration.summary_of_linked_run = Some(summary);
                self.saved.layout.sheet = SidePanelTab::Lesson;
            }
            action::RunSummaryAction::Say(text) => {
                if let Some(summary) = &mut self.narration.summary_of_linked_run {
                    summary.caption_from_shared_link = text.chars().take(MAX_CAPTION_CHARS).collect();
                }
            }
            action::RunSummaryAction::RewindBeforeFailureCause => self.rewind_for_user_retry(),
            action::RunSummaryAction::Otherwise(at) => self.play_alternative_as_branch(at),
            action::RunSummaryAction::Close => {
                self.narration.summary_of_linked_run = None;
                self.saved.layout.reveal_all_panels();
            }
        }
    }

    /// Rewinds so that the user can try to avert the failure, and shows all panels. It seeks to just before the first user-issued
    /// command in the summary or, if there is none, just before the summary's first step.
    fn rewind_for_user_retry(&mut self) {
        let Some(summary) = &mut self.narration.summary_of_linked_run else { return };
        let steps = &summary.generated_summary.chapters;
        let first = steps.iter().find(|step| step.by_hand).or(steps.first());
        let before = first.map_or(RunPosition::START, SummaryStep::position_before_step);
        summary.tries = Some(before);
        self.saved.layout.reveal_all_panels();
        self.seek(before);
    }

    /// Opens the entry at `index` in [`RunSummaryState::what_if_alternatives`] on a new branch and plays it. Undo returns to the
    /// original run.
    fn play_alternative_as_branch(&mut self, index: usize) {
        let alternatives = self
            .narration
            .summary_of_linked_run
            .as_ref()
            .map(RunSummaryState::what_if_alternatives)
            .unwrap_or_default();
        let Some(other) = alternatives.into_iter().nth(index) else { return };
        self.playback.open_on_new_branch(
            other.changed_run,
            other.playback_start,
            &other.words.to_lowercase(),
        );
        self.rearm_alerts_after_run_edit();
        self.pace.motion = PlaybackDirection::Forwards;
    }

    /// Whether the user is trying to avert the failure that the run summary describes. This is true once they have used the
    /// summary to rewind and have then changed the run.
    pub(super) fn is_playing_what_if(&self) -> bool {
        let run = self.playback.run();
        self.narration
            .summary_of_linked_run
            .as_ref()
            .is_some_and(|summary| summary.tries.is_some() && !summary.is_summary_of(run))
    }

    /// Returns a timeline marker for each step of the summary, as `(time, label)` with the labels "1", "2" and so on. Empty if
    /// the run has been edited, or while the learner has a prediction question to answer.
    pub fn summary_step_markers(&self) -> impl Iterator<Item = (Time, String)> {
        let tale = self
            .visible_summary()
            .filter(|summary| !self.is_prediction_pending() && summary.is_summary_of(self.playback.run()));
        let steps = tale.map_or(&[][..], |summary| &summary.generated_summary.chapters);
        (1_u32..).zip(steps).map(|(number, step)| (step.moment.at, number.to_string()))
    }
}

crate::deprecated::aliases!(state::run_summary);

#[cfg(test)]
mod tests {
    use super::*;
    use crate::action::UiAction;
    use crate::state::saved_state::SavedState;
    use sim::ActorId;

    fn opened(text: &str, words: &str) -> State {
        let opened = Run::parse(text, catalog::LABS).unwrap();
        let link = opened.run.to_link(opened.shown, None);
        State::from_link(&format!("#{link}{words}"), MAX_SUMMARIZED_EVENTS).unwrap()
    }

    const FORGOTTEN: &str = include_str!("../../gallery/forgotten-write.txt");

    fn told(state: &State) -> Vec<&str> {
        state
            .visible_summary()
            .unwrap()
            .generated_summary()
            .chapters
            .iter()
            .map(|chapter| chapter.told.as_str())
            .collect()
    }

    #[test]
    fn a_lost_write_is_summarised_in_a_sentence_and_its_steps() {
        let mut state = opened(FORGOTTEN, "");
        let tale = state.visible_summary().unwrap();
        assert_eq!(tale.headline(), "The write of “tea” was acknowledged and then lost");
        assert_eq!(told(&state).len(), 3, "{:?}", told(&state));
        assert!(
            told(&state)[0].contains("tea") && told(&state)[1].contains("n1 crashes"),
            "{:?}",
            told(&state)
        );
        assert!(told(&state)[2].contains("c2"), "{:?}", told(&state));
        assert_eq!(tale.generated_summary().without.as_deref(), Some("ack_before_fsync=off"));
        assert!(tale.cause_sentences().next().is_some());
        let commands: Vec<_> = tale
            .generated_summary()
            .chapters
            .iter()
            .map(|step| tale.generated_summary().command_for_step(step))
            .collect();
        assert!(
            matches!(commands[..], [None, Some(crash), None] if crash.starts_with("crash n1")),
            "{commands:?}"
        );
        // The steps are marked on the timeline, and trying an alternative rewinds to just before the second.
        let marks: Vec<(Time, String)> = state.analysis_timeline_markers();
        assert_eq!(marks.iter().map(|(_, word)| word.as_str()).collect::<Vec<_>>(), ["1", "2", "3"]);
        state.apply_action(UiAction::Tale(action::RunSummaryAction::RewindBeforeFailureCause));
        state.run_frames_until_idle();
        assert!(
            state.playback.shown_moment().at < marks[1].0 && marks[0].0 < state.playback.shown_moment().at
        );
        let up = |state: &State| {
            state
                .playback
                .view()
                .actor(ActorId::node(1))
                .is_some_and(|n1| n1.status == sim::view::ActorStatus::Up)
        };
        assert!(up(&state));
        state.apply_action(UiAction::Do(command::parse_command("crash n3").unwrap()));
        assert_eq!(state.summary_step_markers().count(), 0, "another way has other steps");
        state.apply_action(UiAction::Tale(action::RunSummaryAction::Close));
        assert!(state.visible_summary().is_none());
    }

    #[test]
    fn every_gallery_failure_has_a_summary_and_an_alternative_that_avoids_it() {
        for failure in testkit::every_nth_unless_deep(super::super::gallery::all_gallery_failures(), 24) {
            let mut state =
                State::from_link(&failure.autoplay_link().unwrap(), MAX_SUMMARIZED_EVENTS).unwrap();
            state.run_frames_until_idle();
            let tale = state.visible_summary().unwrap();
            assert_eq!(tale.headline(), failure.title);
            assert_eq!(tale.cause_sentences().next(), Some(failure.told));
            let steps = told(&state);
            assert!((1..=MAX_STEPS_IN_SUMMARY).contains(&steps.len()), "{}: {steps:?}", failure.title);
            println!("{}\n  {}\n  {}", failure.title, tale.generated_summary().sentence, steps.join("\n  "));
            let others = tale.what_if_alternatives();
            let helps = |other: &WhatIfAlternative| {
                let mut playback = Playback::new(other.changed_run.clone());
                playback.seek(tale.summarized_until);
                while playback.advance_seek_and_checks(1_000_000) != PlaybackProgress::Done {}
                let went = tale.outcome_of_edited_run(&playback);
                println!("    {}: {went:?}", other.words);
                went == EditedRunOutcome::FailureAvoided
            };
            assert!(others.iter().any(helps), "{}: nothing that is offered helps", failure.title);
        }
    }

    #[test]
    fn an_alternative_shows_its_outcome_and_can_be_undone() {
        let mut state = opened(FORGOTTEN, "");
        state.apply_action(UiAction::Tale(action::RunSummaryAction::RewindBeforeFailureCause));
        state.run_frames_until_idle();
        let run = state.playback.run().clone();
        let words: Vec<String> = state
            .visible_summary()
            .unwrap()
            .what_if_alternatives()
            .into_iter()
            .map(|other| other.words)
            .collect();
        assert_eq!(words, ["Fix the bug", "Skip step 2"]);
        for (at, words) in words.iter().enumerate() {
            state.apply_action(UiAction::Tale(action::RunSummaryAction::Otherwise(at)));
            assert!(state.pace.is_playing() && *state.playback.run() != run);
            assert_eq!(
                state.visible_summary().unwrap().outcome_of_edited_run(&state.playback),
                EditedRunOutcome::Pending
            );
            state.apply_action(UiAction::Window(crate::command::Command::GoToEnd));
            state.playback.seek(RunPosition::end_of(run.end));
            state.run_frames_until_idle();
            assert_eq!(
                state.visible_summary().unwrap().outcome_of_edited_run(&state.playback),
                EditedRunOutcome::FailureAvoided,
                "{words}"
            );
            state.apply_action(UiAction::Window(crate::command::Command::Undo));
            state.run_frames_until_idle();
            assert_eq!(*state.playback.run(), run);
        }
    }

    #[test]
    fn opening_a_search_result_closes_the_summary() {
        let mut state = opened(FORGOTTEN, "");
        state.apply_action(UiAction::Window(crate::command::Command::SearchForViolation));
        state.apply_action(UiAction::Search(action::ViolationSearchAction::StartSearch));
        while state.search.is_running() {
            state.tick(0.1);
            testkit::sleep_between_polls();
        }
        state.apply_action(UiAction::Search(action::ViolationSearchAction::OpenFoundRun));
        assert!(state.visible_summary().is_none(), "the run that was found is another one");
    }

    #[test]
    fn a_run_without_a_failure_has_a_summary_only_with_a_caption() {
        let text = "potholes 1\nlab raft\nset nodes=3\nfor 2s\nat 1s crash n2\nshown 1.2s\n";
        assert!(opened(text, "").visible_summary().is_none());
        let state = opened(text, "&say=Two%20go%20on%0AThat%20is%20a%20majority");
        let tale = state.visible_summary().unwrap();
        let crash = capitalized(&state.playback.actor_roles().label_ids_with_actor_kinds("n2 crashes"));
        assert_eq!((tale.headline(), told(&state)), ("Two go on", vec![crash.as_str()]));
        assert_eq!(tale.cause_sentences().collect::<Vec<_>>(), ["That is a majority"]);
    }

    #[test]
    fn the_sender_previews_the_summary_and_writes_a_caption() {
        let run = Run::parse(FORGOTTEN, catalog::LABS).unwrap();
        let mut saved = SavedState::default();
        saved.layout.reveal_all_panels();
        let mut state = State::new(Playback::open(run), saved);
        state.run_frames_until_idle();
        assert!(state.visible_summary().is_none(), "one's own run is not explained");
        state.apply_action(UiAction::Tale(action::RunSummaryAction::EditCaption));
        state.run_frames_until_idle();
        assert!(state.visible_summary().unwrap().writes && told(&state).len() == 3);
        state
            .apply_action(UiAction::Tale(action::RunSummaryAction::Say("We lost the tea & more".to_owned())));
        let friend = State::from_link(&state.share_link(), MAX_SUMMARIZED_EVENTS).unwrap();
        assert_eq!(friend.visible_summary().unwrap().headline(), "We lost the tea & more");
        assert!(!friend.visible_summary().unwrap().writes);
    }
}
