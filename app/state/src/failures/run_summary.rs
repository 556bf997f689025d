//! The summary that a shared link opens with: the `Story` of its failure, the caption that its author wrote, and the changes
//! that a reader can try.

mod measures;
mod outline;

use actions::SidePanelTab;
use actions::TimelineAutoFitTarget;
use actions::verdict::Verdict;
use lessons::assignment::judge::design_test::Quantity;
use run::pictures::scene::Mark;
use run::story::{Harm, HarmKind, Story, StoryBuilder};
use run::{Playback, PlaybackProgress, Run};
use sim::{RunPosition, Span, Time, TimedCommand};

use super::headline::VerdictHeadline;
use super::story::{STORY_EVENTS_PER_FRAME, start_story};
use crate::State;
use crate::workbench::playback_speed::PlaybackDirection;

/// The maximum length, in characters, of the caption that a user can attach to a shared link.
pub const MAX_CAPTION_CHARS: usize = 600;
/// The number of events that are replayed when a link opens. For most runs, this is enough to have the headline in the first
/// frame.
const EVENTS_REPLAYED_ON_LINK_OPEN: u64 = 120_000;
/// A run that ends this soon after the moment in its link is summarised to its end, as `potholes replay` does.
const NEARLY_OVER: Span = Span::millis(200);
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
    /// The faults of each step, with the step's position. Each is paired with the text that a user would type.
    faults: Vec<(RunPosition, TimedCommand, String)>,
    /// Whether the steps have the letters of a scene's marks instead of numbers.
    has_letters: bool,
    /// The time range and the actors that the timeline shows with this summary.
    pub(crate) timeline_auto_fit_target: TimelineAutoFitTarget,
}

impl RunSummary {
    /// Returns the command behind `step` as a user would type it, such as `crash n1`, or `None` if the step is not a manual
    /// command.
    pub fn command_for_step(&self, step: &SummaryStep) -> Option<&str> {
        self.faults.iter().find(|(moment, ..)| *moment == step.moment).map(|(.., text)| text.as_str())
    }

    /// The number or the letter of the step with this index.
    fn step_name(&self, index: usize) -> String {
        if self.has_letters { Mark::letter_of(index).to_string() } else { (index + 1).to_string() }
    }

    /// Copies a story's text into this older form. Steps that describe a smaller rerun are left out.
    fn fill_from(&mut self, story: &Story) {
        let steps = || story.steps.iter().filter(|_| story.smaller_run.is_none());
        self.chapters = steps()
            .map(|step| SummaryStep {
                moment: step.moment,
                description: step.text.clone(),
                by_hand: !step.faults.is_empty(),
            })
            .collect();
        let faults = steps().flat_map(|step| step.faults.iter().map(|timed| (step.moment, timed)));
        self.faults = faults.map(|(moment, it)| (moment, it.clone(), it.command.to_string())).collect();
        self.has_letters = story.scene().is_some();
        self.because = story.conclusions().map(str::to_owned).collect();
        self.without = story.fix.as_ref().map(|fix| fix.set.clone());
        if let Some((from, to)) = &mut self.timeline_auto_fit_target.range {
            steps().for_each(|step| (*from, *to) = (step.at.min(*from), step.moment.at.max(*to)));
        }
    }

    /// The moment just before a step or, if it has any, its first fault.
    fn position_before(&self, step: &SummaryStep) -> RunPosition {
        let fault = self.faults.iter().find(|(moment, ..)| *moment == step.moment);
        let at = fault.map_or(step.moment.at, |(_, timed, _)| timed.at.at);
        RunPosition::end_of(Time(at.0.saturating_sub(1)))
    }
}

/// One of the few key events that a run summary lists, such as a write being acknowledged or a node crashing.
#[derive(Clone, Debug, PartialEq)]
pub struct SummaryStep {
    /// The position in the run just after this step's event.
    pub moment: RunPosition,
    /// A sentence that describes the step.
    pub description: String,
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

/// Where a summarised run comes from, which decides what counts as its failure.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum RunOrigin {
    /// A design's test, in which the run misses the limit on this quantity.
    MissedLimit(Quantity),
    /// A design's passed test. An anomaly that the brief tolerates is not a failure.
    PassedTest,
    /// Anywhere else, such as a link.
    Other,
}

impl RunOrigin {
    fn missed_quantity(self) -> Option<Quantity> {
        match self {
            Self::MissedLimit(quantity) => Some(quantity),
            Self::PassedTest | Self::Other => None,
        }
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
    pub(crate) summarized_until: RunPosition,
    /// A second playback of the run, which is advanced in the background to find the harm. `None` once it has arrived.
    background_replay: Option<Box<Playback>>,
    harm: Option<Harm>,
    pub(crate) origin: RunOrigin,
    /// The outline's decisive step, until the playhead has been moved there.
    opening_step: Option<RunPosition>,
    story: Option<StoryBuilder>,
    /// The position to which the user rewound in order to try to avert the failure, or `None` if they have not rewound.
    pub tries: Option<RunPosition>,
    /// Whether the user is editing the caption that will go into the shared link.
    pub writes: bool,
}

impl RunSummaryState {
    fn new(run: &Run, summarized_until: RunPosition, caption: &str) -> Self {
        let mut background_replay = Playback::new(run.clone());
        background_replay.set_max_events(MAX_SUMMARIZED_EVENTS);
        let is_nearly_over = summarized_until.at + NEARLY_OVER >= run.end;
        background_replay.seek(if is_nearly_over { RunPosition::end_of(run.end) } else { summarized_until });
        let caption = caption.trim().chars().take(MAX_CAPTION_CHARS).collect();
        let (summarized_run, generated_summary, background_replay) =
            (run.clone(), RunSummary::default(), Some(Box::new(background_replay)));
        Self {
            summarized_run,
            caption_from_shared_link: caption,
            generated_summary,
            summarized_until,
            background_replay,
            harm: None,
            origin: RunOrigin::Other,
            opening_step: None,
            story: None,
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
        self.caption_lines().chain(self.generated_summary.because.iter().map(String::as_str))
    }

    /// The caption's lines after its headline.
    pub fn caption_lines(&self) -> impl Iterator<Item = &str> {
        self.caption_from_shared_link.lines().skip(1).map(str::trim).filter(|line| !line.is_empty())
    }

    /// The story of the run's failure, if it has one.
    pub fn story(&self) -> Option<&StoryBuilder> {
        self.story.as_ref()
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
        let (summary, mut alternatives) = (&self.generated_summary, Vec::new());
        let mut changed_run = self.summarized_run.clone();
        if let Some(without) = &summary.without
            && changed_run.parameters.assign(without).is_ok()
            && changed_run != self.summarized_run
        {
            let is_bug =
                changed_run.lab().potholes().iter().any(|it| without.split('=').next() == Some(it.id));
            let set = without.to_owned();
            alternatives.push(WhatIfAlternative {
                words: if is_bug { "Fix the bug".to_owned() } else { format!("Set {set}") },
                changed_run,
                playback_start: summary
                    .chapters
                    .first()
                    .map_or(RunPosition::START, |it| summary.position_before(it)),
            });
        }
        for (index, step) in summary.chapters.iter().enumerate() {
            let mut changed_run = self.summarized_run.clone();
            for timed in &mut changed_run.commands {
                timed.disabled |=
                    summary.faults.iter().any(|(moment, fault, _)| *moment == step.moment && fault == timed);
            }
            if changed_run != self.summarized_run {
                let words = format!("Skip step {}", summary.step_name(index));
                let playback_start = summary.position_before(step);
                alternatives.push(WhatIfAlternative { words, changed_run, playback_start });
            }
        }
        alternatives
    }

    /// Reports whether the failure that this summary describes has happened again after the user edited the run. `playback` plays
    /// the edited run, and only the part played so far counts.
    pub fn outcome_of_edited_run(&self, playback: &Playback) -> EditedRunOutcome {
        let failed = match self.harm.as_ref().map(|harm| harm.kind) {
            Some(HarmKind::Violation(id)) => playback.violation_time_and_event(id).is_some(),
            Some(HarmKind::Outage(_)) => playback.current_outage().is_some(),
            Some(HarmKind::Churn) => playback.harm().is_some_and(|harm| harm.kind == HarmKind::Churn),
            None => VerdictHeadline::for_playback(playback).verdict == Verdict::Violated,
        };
        match (failed, playback.shown_moment() >= self.summarized_until) {
            _ if playback.seek_target().is_some() => EditedRunOutcome::Pending,
            (true, _) => EditedRunOutcome::SameFailure,
            (false, true) => EditedRunOutcome::FailureAvoided,
            (false, false) => EditedRunOutcome::Pending,
        }
    }

    /// Replays about `EVENTS_REPLAYED_ON_LINK_OPEN` events to find the headline. Later frames do the rest.
    fn start_building_summary(&mut self) {
        let slices = EVENTS_REPLAYED_ON_LINK_OPEN / REPLAY_EVENTS_PER_FRAME;
        let _ = (0..slices).find(|_| !self.continue_replay());
    }

    /// Advances the background replay, and takes the headline from it once it has arrived. Returns true if more work remains.
    fn continue_replay(&mut self) -> bool {
        let Some(replay) = self.background_replay.as_deref_mut() else { return false };
        if replay.advance_seek_and_checks(REPLAY_EVENTS_PER_FRAME) != PlaybackProgress::Done {
            return true;
        }
        // A violation may be what a count counts, but it would not explain a latency or a rate.
        let is_count = |index| measures::rises(replay, index, sim::EventId(0)).is_some();
        let explains = |harm: &&Harm| match self.origin {
            RunOrigin::MissedLimit(quantity) => {
                harm.guarantee().is_some() && quantity.measure().is_some_and(is_count)
            }
            RunOrigin::PassedTest => false,
            RunOrigin::Other => true,
        };
        self.harm = replay.harm().filter(explains).cloned();
        self.generated_summary = match &self.harm {
            Some(harm) => {
                let event = harm.guarantee().map(|_| harm.event);
                let timeline_auto_fit_target = crate::workbench::focus::auto_fit_target_for_violation(
                    replay,
                    harm.at,
                    event,
                    &harm.witnesses,
                );
                RunSummary {
                    sentence: harm.sentence.clone(),
                    timeline_auto_fit_target,
                    ..RunSummary::default()
                }
            }
            None => {
                let outline = outline::outline(replay, self.summarized_until, self.origin.missed_quantity());
                self.opening_step = outline.decisive_step;
                outline.summary
            }
        };
        self.background_replay = None;
        false
    }

    /// Does one frame's work on the replay or the story. Returns true if more work remains.
    fn continue_building_summary(&mut self) -> bool {
        if self.continue_replay() {
            return true;
        }
        if self.story.is_none() {
            self.story = self.harm.as_ref().and_then(|harm| start_story(&self.summarized_run, harm));
        }
        let Some(builder) = self.story.as_mut().filter(|builder| !builder.is_done()) else { return false };
        if builder.advance(STORY_EVENTS_PER_FRAME) {
            self.generated_summary.fill_from(builder.story());
        }
        true
    }
}

impl State {
    /// Starts summarising the run that a link has just opened, up to the moment `until`. `caption` is the text that the link's
    /// author wrote, and may be empty.
    pub(crate) fn start_summarizing_opened_run(&mut self, until: RunPosition, caption: &str) {
        self.start_summarizing_test_run(until, caption, RunOrigin::Other);
    }

    /// Does the same for a run from a design's test.
    pub(crate) fn start_summarizing_test_run(
        &mut self,
        until: RunPosition,
        caption: &str,
        origin: RunOrigin,
    ) {
        let mut summary = RunSummaryState::new(self.playback.run(), until, caption);
        summary.origin = origin;
        summary.start_building_summary();
        if summary.should_be_shown() {
            // The story is the only open panel.
            if self.lecture_view_id().is_none() {
                self.show_default_figure();
            }
            let has_picture = self.lab().has_whiteboard();
            let layout = &mut self.saved.layout;
            (layout.logs, layout.inspector, layout.drawer) = (has_picture, false, false);
            (layout.time, layout.verdict) = (true, true);
            layout.sheet = SidePanelTab::Lesson;
        }
        self.narration.summary_of_linked_run = Some(summary);
    }

    /// Does one frame's work on the run summary.
    /// Returns true if more work remains. While the open run is in the middle of a long seek, it does nothing and returns false.
    pub(crate) fn continue_summarizing_run(&mut self) -> bool {
        let waits = self.seek_progress.is_some();
        let Some(summary) = self.narration.summary_of_linked_run.as_mut().filter(|_| !waits) else {
            return false;
        };
        let more = summary.continue_building_summary();
        // By the end of the run, there is usually nothing left to see of a miss.
        let rise = summary.opening_step.take();
        if let Some(moment) = rise.filter(|_| self.playback.shown_moment() == summary.summarized_until) {
            self.seek(moment);
            return true;
        }
        if !more && !summary.should_be_shown() {
            self.narration.summary_of_linked_run = None;
        }
        more
    }

    /// The summary of the open run, if there is one to show.
    pub fn visible_summary(&self) -> Option<&RunSummaryState> {
        self.narration.summary_of_linked_run.as_ref().filter(|summary| summary.should_be_shown())
    }

    pub(crate) fn apply_summary_action(&mut self, action: actions::RunSummaryAction) {
        match action {
            actions::RunSummaryAction::EditCaption => {
                let caption =
                    self.narration.summary_of_linked_run.as_ref().map_or("", RunSummaryState::link_caption);
                let mut summary =
                    RunSummaryState::new(self.playback.run(), self.playback.shown_moment(), caption);
                summary.writes = true;
                summary.start_building_summary();
                self.narration.summary_of_linked_run = Some(summary);
                self.saved.layout.sheet = SidePanelTab::Lesson;
            }
            actions::RunSummaryAction::Say(text) => {
                if let Some(summary) = &mut self.narration.summary_of_linked_run {
                    summary.caption_from_shared_link = text.chars().take(MAX_CAPTION_CHARS).collect();
                }
            }
            actions::RunSummaryAction::RewindBeforeFailureCause => self.rewind_for_user_retry(),
            actions::RunSummaryAction::Otherwise(at) => self.play_alternative_as_branch(at),
            actions::RunSummaryAction::Close => {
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
        let before = first.map_or(RunPosition::START, |step| summary.generated_summary.position_before(step));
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
    pub(crate) fn is_playing_what_if(&self) -> bool {
        let run = self.playback.run();
        self.narration
            .summary_of_linked_run
            .as_ref()
            .is_some_and(|summary| summary.tries.is_some() && !summary.is_summary_of(run))
    }

    /// Returns a timeline marker for each step of the summary, as `(time, label)` with the step's number or letter. Empty if
    /// the run has been edited, or while the learner has a prediction question to answer.
    pub fn summary_step_markers(&self) -> impl Iterator<Item = (Time, String)> {
        let tale = self
            .visible_summary()
            .filter(|summary| !self.is_prediction_pending() && summary.is_summary_of(self.playback.run()));
        tale.into_iter().map(|summary| &summary.generated_summary).flat_map(|summary| {
            summary
                .chapters
                .iter()
                .enumerate()
                .map(|(index, step)| (step.moment.at, summary.step_name(index)))
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::storage::saved_state::SavedState;
    use actions::Action;
    use sim::ActorId;
    use sim::kit::capitalized;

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
            .map(|chapter| chapter.description.as_str())
            .collect()
    }

    #[test]
    fn a_lost_write_is_summarised_in_a_sentence_and_its_steps() {
        let mut state = opened(FORGOTTEN, "");
        let tale = state.visible_summary().unwrap();
        assert_eq!(tale.headline(), "Client c1's “write tea” was acknowledged and then lost.");
        let step_of = |words: &str| told(&state).iter().position(|step| step.contains(words)).unwrap();
        assert!(
            step_of("without waiting for fsync") < step_of("n1 crashes")
                && step_of("n1 crashes") < step_of("c2")
        );
        let summary = tale.generated_summary();
        assert_eq!(summary.without.as_deref(), Some("ack_before_fsync=off"));
        assert!(tale.cause_sentences().next().is_some());
        assert_eq!(
            summary.command_for_step(&summary.chapters[step_of("n1 crashes")]),
            Some("crash n1 keep 0")
        );
        // The steps are marked on the timeline, and trying an alternative rewinds to just before the first fault.
        let marks: Vec<(Time, String)> = state.analysis_timeline_markers();
        assert!(marks.iter().map(|(at, _)| *at).eq(summary.chapters.iter().map(|step| step.moment.at)));
        state.apply_action(Action::RunSummary(actions::RunSummaryAction::RewindBeforeFailureCause));
        state.run_frames_until_idle();
        assert_eq!(state.playback.shown_moment().at, Time(Time::millis(1_000).0 - 1));
        let up = |state: &State| {
            state
                .playback
                .view()
                .actor(ActorId::node(1))
                .is_some_and(|n1| n1.status == sim::view::ActorStatus::Up)
        };
        assert!(up(&state));
        state.apply_action(Action::Do(sim::command::parse_command("crash n3").unwrap()));
        assert_eq!(state.summary_step_markers().count(), 0, "another way has other steps");
        state.apply_action(Action::RunSummary(actions::RunSummaryAction::Close));
        assert!(state.visible_summary().is_none());
    }

    #[test]
    fn every_gallery_failure_has_a_summary_and_an_alternative_that_avoids_it() {
        for failure in testkit::every_nth_unless_deep(crate::pages::gallery::all_gallery_failures(), 24) {
            let mut state =
                State::from_link(&failure.autoplay_link().unwrap(), MAX_SUMMARIZED_EVENTS).unwrap();
            state.run_frames_until_idle();
            let tale = state.visible_summary().unwrap();
            assert_eq!(tale.headline(), failure.title);
            assert_eq!(tale.cause_sentences().next(), Some(failure.description));
            let steps = told(&state);
            assert!(!steps.is_empty(), "{}: {steps:?}", failure.title);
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
        state.apply_action(Action::RunSummary(actions::RunSummaryAction::RewindBeforeFailureCause));
        state.run_frames_until_idle();
        let run = state.playback.run().clone();
        let words: Vec<String> = state
            .visible_summary()
            .unwrap()
            .what_if_alternatives()
            .into_iter()
            .map(|other| other.words)
            .collect();
        assert_eq!(words[..2], ["Fix the bug", "Skip step A"]);
        for (at, words) in words.iter().enumerate() {
            state.apply_action(Action::RunSummary(actions::RunSummaryAction::Otherwise(at)));
            assert!(state.pace.is_playing() && *state.playback.run() != run);
            assert_eq!(
                state.visible_summary().unwrap().outcome_of_edited_run(&state.playback),
                EditedRunOutcome::Pending
            );
            state.apply_action(Action::Menu(actions::command::MenuCommand::GoToEnd));
            state.playback.seek(RunPosition::end_of(run.end));
            state.run_frames_until_idle();
            assert_eq!(
                state.visible_summary().unwrap().outcome_of_edited_run(&state.playback),
                EditedRunOutcome::FailureAvoided,
                "{words}"
            );
            state.apply_action(Action::Menu(actions::command::MenuCommand::Undo));
            state.run_frames_until_idle();
            assert_eq!(*state.playback.run(), run);
        }
    }

    #[test]
    fn opening_a_search_result_closes_the_summary() {
        let mut state =
            opened("potholes 1\nlab lock\nset trust_the_network=on\nfor 2s\nshown 2s\n", "&say=Look");
        assert!(state.visible_summary().is_some());
        state.apply_action(Action::Menu(actions::command::MenuCommand::SearchForViolation));
        state.apply_action(Action::Search(actions::ViolationSearchAction::StartSearch));
        while state.search.is_running() {
            state.tick(0.1);
            testkit::sleep_between_polls();
        }
        state.apply_action(Action::Search(actions::ViolationSearchAction::OpenFoundRun));
        assert!(state.visible_summary().is_none(), "the run that was found is another one");
    }

    #[test]
    fn a_run_without_a_failure_has_a_summary_only_with_a_caption() {
        let text = "potholes 1\nlab raft\nset nodes=3\nfor 2s\nat 1s crash n2\nshown 1.2s\n";
        assert!(opened(text, "").visible_summary().is_none());
        let state = opened(text, "&say=Two%20go%20on%0AThat%20is%20a%20majority");
        let tale = state.visible_summary().unwrap();
        let crash =
            capitalized(&state.playback.actor_roles().label_ids_with_actor_kinds("at 1.000 s, n2 crashes."));
        assert_eq!((tale.headline(), told(&state)), ("Two go on", vec![crash.as_str()]));
        assert_eq!(tale.cause_sentences().collect::<Vec<_>>(), ["That is a majority"]);
    }

    #[test]
    fn a_count_that_misses_its_limit_is_shown_where_it_rises() {
        let mut state = opened("potholes 1\nlab raft\nfor 6s\nat 2s crash @leader\nshown 6s\n", "");
        let measure = state.lab().measures().iter().position(|it| it.id == "elections");
        state.start_summarizing_test_run(
            state.playback.shown_moment(),
            "Too many leaders",
            RunOrigin::MissedLimit(Quantity::Measure(measure.unwrap())),
        );
        state.run_frames_until_idle();
        assert!(state.narration_line().contains("leader"), "{}", state.narration_line());
        assert!(state.playback.shown_moment().at < Time::millis(4_000));
    }

    #[test]
    fn a_run_without_a_failure_lists_the_failover_after_its_fault() {
        let text = "potholes 1\nlab raft\nfor 4s\nat 1s crash @leader\nshown 3s\n";
        let state = opened(text, "&say=Slow");
        let steps = told(&state);
        assert!(
            steps[0].contains("crashes") && steps.last().unwrap().contains("becomes the leader"),
            "{steps:?}"
        );
    }

    #[test]
    fn the_sender_previews_the_summary_and_writes_a_caption() {
        let run = Run::parse(FORGOTTEN, catalog::LABS).unwrap();
        let mut saved = SavedState::default();
        saved.layout.reveal_all_panels();
        let mut state = State::new(Playback::open(run), saved);
        state.run_frames_until_idle();
        assert!(state.visible_summary().is_none(), "one's own run is not explained");
        state.apply_action(Action::RunSummary(actions::RunSummaryAction::EditCaption));
        state.run_frames_until_idle();
        assert!(
            state.visible_summary().unwrap().writes
                && told(&state).iter().any(|step| step.contains("n1 crashes"))
        );
        state.apply_action(Action::RunSummary(actions::RunSummaryAction::Say(
            "We lost the tea & more".to_owned(),
        )));
        let friend = State::from_link(&state.share_link(), MAX_SUMMARIZED_EVENTS).unwrap();
        assert_eq!(friend.visible_summary().unwrap().headline(), "We lost the tea & more");
        assert!(!friend.visible_summary().unwrap().writes);
    }
}
