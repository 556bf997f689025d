//! Keeps the outcome of the open run's latest fault up to date as it plays, and searches for what saved the run.

use actions::verdict::Verdict;
use actions::{ComparisonVariation, OUTCOME_TAB_ID, SidePanelTab, WindowLayoutMode};
use lessons::Lesson;
use run::story::outcome::{
    Baseline, Consistency, NearMiss, NearMissResult, NearMissSearch, Observed, Outcome, Outcomes,
    RequestStatus, Service, ServiceState, Twin, first_fault, format_wait, narrate_request,
};
use run::{ParsedRun, Playback, Run};
use sim::trace::timeline_data::OperationRecord;
use sim::{EventId, RunPosition, Time, TimedCommand, Trace};

use super::headline::VerdictHeadline;
use super::story::STORY_EVENTS_PER_FRAME;
use crate::State;
use crate::downloads::{self, LoadState};

/// The number of events that the twin simulates per frame.
const TWIN_EVENTS_PER_FRAME: u64 = 8_000;
/// While the run plays, its outcome is told afresh after this many frames, and one more for every [`REQUESTS_PER_FRAME`] requests.
const MIN_FRAMES_BETWEEN_UPDATES: usize = 8;
const REQUESTS_PER_FRAME: usize = 500;
/// Multiplies the interval between updates once the faults and their effects are over.
const SETTLED_SLOWDOWN: usize = 8;

#[derive(Default)]
pub(crate) struct OutcomeState {
    twin: Option<Twin>,
    /// The run that `twin` and `told` belong to.
    run: Option<Run>,
    /// The outcome as of the furthest moment seen. It stays when the learner rewinds to one of its steps.
    told: Option<(Time, Outcomes)>,
    /// The service at the moment shown.
    service: Option<Service>,
    inputs: Option<Inputs>,
    frames_since_update: usize,
    near_miss: Option<NearMissProgress>,
    /// Whether the learner has injected a fault and not chosen a view since, so that its outcome is shown.
    is_in_front: bool,
    has_chosen_view: bool,
}

/// What an outcome was computed from.
#[derive(PartialEq)]
struct Inputs {
    shown: RunPosition,
    verdicts: Vec<Option<bool>>,
    witness_count: usize,
}

struct NearMissProgress {
    /// The start of the episode that it is about.
    from: Time,
    search: NearMissSearch,
    lesson: Option<&'static Lesson>,
}

impl OutcomeState {
    /// Whether the period that the outcome is about has ended, with no command or violation since.
    fn is_settled(&self, playback: &Playback) -> bool {
        let Some((told_at, told)) = &self.told else { return false };
        let has_ended = told.episodes.last().is_some_and(|outcome| outcome.impact.until < *told_at);
        let has_new_command = playback.timeline().marks.last().is_some_and(|mark| mark.at > *told_at);
        has_ended && !has_new_command && playback.harm().is_none_or(|harm| harm.at <= *told_at)
    }
}

/// The second half of the verdict.
#[derive(Clone, Debug, PartialEq)]
pub struct ServiceHeadline {
    pub verdict: Verdict,
    pub words: String,
    /// One word, for a narrow top bar.
    pub short: &'static str,
}

impl State {
    /// The outcome of the latest fault.
    pub fn outcome(&self) -> Option<&Outcome> {
        self.outcome.told.as_ref()?.1.episodes.last()
    }

    /// What the open run's requests are measured against, once it has a fault.
    pub fn request_baseline(&self) -> Option<&Baseline> {
        self.outcome.told.as_ref().map(|(_, told)| &told.baseline)
    }

    /// The trace of the open run without its faults, with the time that it has reached.
    pub fn twin_trace(&self) -> Option<(&Trace, Time)> {
        self.outcome
            .twin
            .as_ref()
            .filter(|_| self.outcome.told.is_some())
            .map(|twin| (twin.trace(), twin.reached()))
    }

    /// Whether the run has an outcome, or will have one once it reaches its first fault.
    pub(crate) fn has_outcome_view(&self) -> bool {
        let is_planned = |timed: &TimedCommand| !timed.disabled && timed.command.is_fault();
        let has_fault = || {
            self.playback.run().commands.iter().any(is_planned)
                || first_fault(self.playback.trace(), EventId(u64::MAX)).is_some()
        };
        self.follows_outcomes() && has_fault() && Twin::is_possible(self.playback.run())
    }

    /// Whether the outcome takes the default picture's place.
    pub(crate) fn is_outcome_in_front(&self) -> bool {
        self.outcome.is_in_front && self.has_outcome_view()
    }

    pub fn is_outcome_shown(&self) -> bool {
        self.outcome().is_some() && self.saved.layout.logs && self.active_view_id() == OUTCOME_TAB_ID
    }

    /// A lesson or a problem has its own account of a fault, which an outcome could give away.
    fn follows_outcomes(&self) -> bool {
        self.lesson.is_none()
            && self.assignment.as_ref().is_none_or(|open| !open.scheme.practice.is_problem())
            && self.stage == WindowLayoutMode::AllPanels
            && !self.is_beginner_mode()
            && !self.is_welcome_screen()
    }

    /// Brings the outcome of a fault that the learner has just injected to the front, unless they have chosen a picture.
    pub(crate) fn offer_outcome(&mut self) {
        let is_default =
            self.saved.layout.chosen_tab_for_lab(self.lab()).is_none_or(|chosen| chosen.strip.is_empty());
        self.outcome.is_in_front |= is_default && !self.outcome.has_chosen_view;
    }

    /// Brings back the picture that a failure's story refers to, unless the learner has asked for the outcome.
    pub(super) fn withdraw_outcome(&mut self) {
        self.outcome.is_in_front &= self.outcome.has_chosen_view;
    }

    /// Records that the learner has picked the view that is shown, so that no later fault replaces it.
    pub(crate) fn keep_shown_view(&mut self) {
        self.outcome.has_chosen_view = true;
    }

    /// Records that a view is being shown. Returns whether that is the outcome, which is never saved as a lab's view.
    pub(crate) fn choose_outcome_or_picture(&mut self, view_id: &str) -> bool {
        self.outcome.is_in_front = view_id == OUTCOME_TAB_ID;
        self.outcome.has_chosen_view |= self.outcome.is_in_front;
        self.outcome.is_in_front
    }

    /// Shows the outcome, closing whatever covers it.
    pub(crate) fn show_outcome(&mut self) {
        self.leave_scene();
        let has_editor = self.has_editor();
        let layout = &mut self.saved.layout;
        layout.sheet = SidePanelTab::LabSpecificViews;
        if has_editor {
            layout.tab = SidePanelTab::CodeEditor;
        } else {
            (layout.inspector, layout.drawer) = (false, false);
        }
        self.show_view(OUTCOME_TAB_ID);
    }

    pub(crate) fn open_run_with_outcome(&mut self, run: Run, shown: RunPosition) {
        self.show_opened_run(ParsedRun { run, shown, digest: None, warning: None });
        self.show_outcome();
    }

    /// Does one frame's work on the outcome. Returns whether more remains.
    pub(crate) fn poll_outcome(&mut self) -> bool {
        if !self.has_outcome_view() {
            let OutcomeState { is_in_front, has_chosen_view, .. } = self.outcome;
            self.outcome = OutcomeState { is_in_front, has_chosen_view, ..OutcomeState::default() };
            return false;
        }
        // The web app downloads this code after its first screen.
        downloads::are_downloaded_texts_ready()
            && self.page.is_none()
            && run::on_demand::call(|| self.update_outcome() || self.continue_near_miss())
    }

    fn update_outcome(&mut self) -> bool {
        let Self { playback, outcome: state, .. } = self;
        if state.run.as_ref() != Some(playback.run()) {
            state.run = Some(playback.run().clone());
            if state.twin.as_ref().is_none_or(|twin| !twin.is_twin_of(playback.run())) {
                state.twin = Twin::of(playback.run());
            }
            (state.told, state.service, state.inputs, state.near_miss) = (None, None, None, None);
        }

        let shown = playback.shown_moment();
        let is_settled = state.is_settled(playback);
        let Some(twin) = state.twin.as_mut().filter(|_| playback.seek_target().is_none()) else {
            return false;
        };
        if !twin.advance(shown.at, TWIN_EVENTS_PER_FRAME) {
            return true;
        }

        state.frames_since_update += 1;
        let mut interval =
            MIN_FRAMES_BETWEEN_UPDATES + playback.timeline().operations.len() / REQUESTS_PER_FRAME;
        if is_settled {
            interval *= SETTLED_SLOWDOWN;
        }
        if self.pace.is_playing() && state.inputs.is_some() && state.frames_since_update < interval {
            return false;
        }
        let inputs = Inputs {
            shown,
            verdicts: playback.guarantee_statuses().iter().map(|status| status.holds).collect(),
            witness_count: playback.harm().map_or(0, |harm| harm.witnesses.len()),
        };
        if state.inputs.as_ref() == Some(&inputs) {
            return false;
        }
        state.inputs = Some(inputs);
        state.frames_since_update = 0;

        let latest = Outcomes::new(&Observed::shown_by(playback), twin, 1);
        state.service = latest.as_ref().map(|latest| latest.service.clone());
        let Some(latest) = latest else { return false };
        let start = |outcomes: &Outcomes| outcomes.episodes.last().map(|outcome| outcome.impact.from);
        if state.told.as_ref().is_none_or(|(at, told)| *at <= shown.at || start(told) != start(&latest)) {
            state.told = Some((shown.at, latest));
        }
        false
    }

    /// Searches for a near miss while the outcome is on screen and nothing has gone wrong.
    fn continue_near_miss(&mut self) -> bool {
        let Some(outcome) = self.outcome().filter(|outcome| outcome.consistency == Consistency::Kept) else {
            return false;
        };
        if !self.is_outcome_shown() {
            return false;
        }

        let from = outcome.impact.from;
        if self.outcome.near_miss.as_ref().is_none_or(|progress| progress.from != from) {
            let card = match downloads::rule_card(self.lab()) {
                LoadState::Ready(card) => card.clone(),
                LoadState::Loading => return false,
                LoadState::Failed => Default::default(),
            };
            let search = NearMissSearch::new(self.playback.run(), outcome, card);
            self.outcome.near_miss = Some(NearMissProgress { from, search, lesson: None });
        }

        let lab = self.lab().about().id;
        let Some(progress) =
            self.outcome.near_miss.as_mut().filter(|progress| progress.search.result().is_none())
        else {
            return false;
        };
        let found = progress.search.advance(STORY_EVENTS_PER_FRAME).and_then(|result| result.found.as_ref());
        progress.lesson = found.and_then(|near_miss| lessons::find_by_setting(lab, &near_miss.set));
        true
    }

    /// What the search for a near miss has shown, with the lesson on the rule that it found.
    pub fn near_miss(&self) -> Option<(&NearMissResult, Option<&'static Lesson>)> {
        let outcome = self.outcome().filter(|outcome| outcome.consistency == Consistency::Kept)?;
        let progress =
            self.outcome.near_miss.as_ref().filter(|progress| progress.from == outcome.impact.from)?;
        Some((progress.search.result()?, progress.lesson))
    }

    /// Says what happened to a request that was late or failed, and how long such requests take without faults.
    pub fn describe_fate_of(&self, request: &OperationRecord) -> Option<String> {
        let now = self.playback.latest_simulated_moment().at;
        let baseline = self
            .request_baseline()
            .filter(|baseline| baseline.status(request, now) >= RequestStatus::Slow)?;
        let usual = format_wait(baseline.longest_wait(request)?);
        let fate = narrate_request(self.playback.trace(), request, now);
        Some(format!("{fate}. Without faults, such a request takes at most {usual}."))
    }

    /// Whether the top bar has a badge for each half of the verdict.
    pub fn has_split_verdict(&self) -> bool {
        self.lesson.is_none()
            && self.assignment.is_none()
            && !self.is_beginner_mode()
            && self.failed_test_headline().is_none()
    }

    /// Whether the system is answering. Returns `None` if no request has shown that yet.
    pub fn service_headline(&self) -> Option<ServiceHeadline> {
        let headline =
            |verdict, words: &str, short| Some(ServiceHeadline { verdict, words: words.to_owned(), short });
        let service = self.outcome.service.as_ref();

        // A lost quorum blocks writes even before a client tries one.
        let is_degraded = service.is_some_and(|service| service.state >= ServiceState::Slow);
        if !is_degraded
            && let Some(outage) = VerdictHeadline::for_unavailability(&self.playback, service.is_none())
        {
            return headline(Verdict::Degraded, &outage.short, "Unavailable");
        }

        let Some(service) = service else {
            let now = self.playback.shown_moment().at;
            let mut requests =
                self.playback.timeline().operations.iter().take_while(|request| request.invoked <= now);
            let has_answer =
                requests.any(|request| request.answered_by.is_some() && request.completed <= Some(now));
            return headline(Verdict::Holds, "Answering", "Answering").filter(|_| has_answer);
        };
        match service.state {
            ServiceState::Untested => headline(Verdict::Undecided, &service.summary, "No answers yet"),
            ServiceState::Answering => headline(Verdict::Holds, &service.summary, "Answering"),
            ServiceState::Recovered => headline(Verdict::Holds, &service.summary, "Recovered"),
            ServiceState::Slow => headline(Verdict::Degraded, &service.summary, "Slow"),
            ServiceState::Partial => headline(Verdict::Degraded, &service.summary, "Partly unavailable"),
            ServiceState::Unavailable => headline(Verdict::Degraded, &service.summary, "Unavailable"),
        }
    }
}

/// The run of `near_miss`, as the second run of a comparison.
pub fn near_miss_variation(near_miss: &NearMiss) -> ComparisonVariation {
    match near_miss.from {
        Some(time) => ComparisonVariation::LateSetting(near_miss.set.clone(), time),
        None => ComparisonVariation::Setting(near_miss.set.clone()),
    }
}
