//! Fits a step's figures to the learner's run, and finds what its marks point at.

use std::sync::{Mutex, PoisonError};

use run::Playback;
use run::pictures::scene::{Candidates, Figure, FigureContent, Mark, Scene, Target};
use sim::EventId;
use sim::names::NameKind;

use super::figure::{FigureLine, Start};
use super::tracking::TrackedMark;
use super::{MarkedPhrase, Passage, WrittenMark, candidates};
use crate::{LessonSession, LessonStep, StepPhase};

/// Where a step begins in the run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct StepPeriods {
    /// The first event of its `first:` actions.
    pub setup: EventId,
    /// The first event after them.
    pub start: EventId,
    /// The first event after its question was asked.
    pub asked: EventId,
}

impl StepPeriods {
    /// If the run has been rewound to before `setup`, the setup is empty.
    pub(crate) fn new(setup: EventId, start: EventId) -> Self {
        Self { setup: setup.min(start), start, asked: start }
    }
}

/// What has been found out about the current step's scene. It lets a frame search only the events that are new.
#[derive(Debug, Default)]
pub(crate) struct SceneCache(Mutex<Option<Resolution>>);

impl Clone for SceneCache {
    fn clone(&self) -> Self {
        Self(Mutex::new(self.0.lock().unwrap_or_else(PoisonError::into_inner).clone()))
    }
}

/// Everything that a [`Resolution`] depends on, except for how far the run has got.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Inputs {
    trace_version: u64,
    periods: StepPeriods,
    is_asked: bool,
    is_done: bool,
    reply: Option<usize>,
    /// Whether the step's text is about another run, in which case nothing is marked.
    is_other_run: bool,
}

#[derive(Clone, Debug)]
pub(super) struct Resolution {
    inputs: Inputs,
    /// Whether the figures' items were looked for at another moment than the one that the text describes.
    is_provisional: bool,
    /// The end of the period in which marks are looked for. It never goes back, and stays put once the step is done.
    end: EventId,
    /// The end of the events that have been searched. After an edit, the trace may not reach `end` yet.
    searched_to: Option<EventId>,
    pub figures: Vec<FigureLine>,
    /// The marks of the text that is on screen, in the order of their letters.
    pub marks: Vec<TrackedMark>,
    /// The first event of the figures.
    since: EventId,
    candidates: Option<Candidates>,
}

impl LessonSession {
    /// The current step's figures and marks, or `None` if it shows the workbench.
    pub fn scene(&self, playback: &Playback) -> Option<Scene> {
        let mut scene = self.with_resolution(playback, |resolution| resolution.scene()).flatten()?;

        // At another moment, an event is still the same event, but a node or an item may have changed.
        if self.moment_left(playback).is_some() {
            for Mark { target, .. } in &mut scene.marks {
                target.actors.clear();
                target.item_words.clear();
            }
            scene.marks.retain(|mark| mark.target != Target::default());
        }
        Some(scene)
    }

    /// The phrases on screen whose marks match something in this run.
    pub fn marked_phrases(&self, playback: &Playback) -> Vec<MarkedPhrase> {
        let mut phrases =
            self.with_resolution(playback, |resolution| resolution.phrases()).unwrap_or_default();

        // A mark that is no longer drawn leads back to where it is.
        let described = self.moment_left(playback);
        for MarkedPhrase { mark, .. } in &mut phrases {
            mark.moment = mark.moment.or(described);
        }
        phrases
    }
}

impl LessonSession {
    /// Returns `None` if the step has neither figures nor marks, or if they describe a demo that is yet to be played.
    fn with_resolution<R>(&self, playback: &Playback, read: impl FnOnce(&Resolution) -> R) -> Option<R> {
        if !self.lesson().steps[..=self.step_index()]
            .iter()
            .any(|step| !step.scene.is_empty() || !step.marks.is_empty())
        {
            return None;
        }

        if self.phase() != StepPhase::Done && !self.step().demo.is_empty() {
            return None;
        }

        let mut cache = self.scene_cache.0.lock().unwrap_or_else(PoisonError::into_inner);
        let inputs = self.inputs(playback, self.explained_choice(playback));
        let mut resolution = match cache.take() {
            Some(cached)
                if cached.inputs == inputs
                    && (!cached.is_provisional || self.moment_left(playback).is_some()) =>
            {
                cached
            }
            _ => Resolution::new(self, playback, inputs),
        };
        resolution.update(self.step(), playback);
        Some(read(cache.insert(resolution)))
    }

    /// Whether each mark of the explanation matches something in this run.
    pub(crate) fn has_every_mark(&self, playback: &Playback) -> bool {
        let is_explanation = |phrase: &WrittenMark| !matches!(phrase.passage, Passage::Intro(_));
        let marks = self.resolve_with_reply(playback, self.explained_choice(playback)).marks;
        marks.iter().all(|mark| mark.resolved.is_some() || !mark.phrases.iter().any(is_explanation))
    }

    /// Resolves the marks afresh, as if the reply to this choice were on screen.
    pub(super) fn resolve_with_reply(&self, playback: &Playback, reply: Option<usize>) -> Resolution {
        let mut resolution = Resolution::new(self, playback, self.inputs(playback, reply));
        resolution.update(self.step(), playback);
        resolution
    }

    fn inputs(&self, playback: &Playback, reply: Option<usize>) -> Inputs {
        Inputs {
            trace_version: playback.trace_version(),
            periods: self.periods_of_step(self.step_index()),
            is_asked: self.phase() != StepPhase::AutoPlaying,
            is_done: self.phase() == StepPhase::Done,
            reply,
            is_other_run: self.departure(playback).is_some(),
        }
    }

    /// The figures of the latest step so far that has a `scene:` line.
    fn fitted_figures(&self, playback: &Playback) -> Vec<FigureLine> {
        let steps = &self.lesson().steps[..=self.step_index()];
        let Some(owner) = steps.iter().rposition(|step| !step.scene.is_empty()) else {
            return Vec::new();
        };

        let mut figures = Vec::new();
        for mut line in steps[owner].figures().cloned() {
            // A letter belongs to one step's text.
            line.shade = line.shade.filter(|_| owner == self.step_index());
            // Only the step that offers handles is prepared for its past to change.
            if let FigureContent::Panel(spec) = &mut line.figure.content {
                spec.handles.retain(|_| owner == self.step_index());
            }
            fit_to_run(&mut line.figure, self.first_event(&line.start), playback);
            figures.push(line);
        }
        figures
    }

    fn first_event(&self, start: &Start) -> EventId {
        let own = self.periods_of_step(self.step_index());
        let earlier = |id| self.lesson().step_index(id).map_or(own, |index| self.periods_of_step(index));
        // The run may have been rewound to before an earlier step's start.
        match start {
            Start::Step => own.start,
            Start::Setup => own.setup,
            Start::Run => EventId(0),
            Start::Earlier(id) => earlier(id).start.min(own.start),
            Start::EarlierSetup(id) => earlier(id).setup.min(own.start),
        }
    }
}

impl Resolution {
    fn new(session: &LessonSession, playback: &Playback, inputs: Inputs) -> Self {
        let figures = session.fitted_figures(playback);
        let since = figures.iter().map(|line| session.first_event(&line.start)).min().unwrap_or_default();

        let is_on_screen = |mark: &&WrittenMark| match mark.passage {
            _ if inputs.is_other_run => false,
            Passage::Intro(_) => true,
            Passage::Reply(choice) => inputs.reply == Some(choice),
            Passage::Closing => inputs.is_done,
        };
        let mut marks = Vec::new();
        for phrase in session.step().marks.iter().filter(is_on_screen) {
            TrackedMark::add_phrase(&mut marks, phrase.clone(), since);
        }

        let end = session.explained_event_count().unwrap_or(playback.shown_event_count());
        let end = end.max(inputs.periods.start);
        let is_provisional = session.moment_left(playback).is_some() || playback.seek_target().is_some();
        Self { inputs, is_provisional, end, searched_to: None, figures, marks, since, candidates: None }
    }

    fn update(&mut self, step: &LessonStep, playback: &Playback) {
        // Only events that the learner has seen count, so that a mark cannot give away what comes next.
        if !self.inputs.is_done {
            self.end = self.end.max(playback.shown_event_count());
        }
        let end = self.end.min(EventId(playback.trace().events.len() as u64));
        let searched_to = self.searched_to.replace(end);
        if searched_to == Some(end) {
            return;
        }

        for (index, mark) in self.marks.iter_mut().enumerate() {
            mark.targets.iter_mut().for_each(|target| target.search(playback, end));
            mark.resolved = mark.resolve(index, step, &self.figures, playback);
        }

        // The candidates stay what they were when the question was asked.
        let asked = self.inputs.periods.asked;
        if self.inputs.is_asked && !self.inputs.is_other_run && searched_to < Some(asked) {
            let marks = self.resolved_marks();
            self.candidates =
                candidates::find(step, &self.figures, &marks, playback, self.since, asked.min(end));
        }
    }

    fn resolved_marks(&self) -> Vec<Mark> {
        self.marks.iter().filter_map(|mark| mark.resolved.clone()).collect()
    }

    pub(super) fn scene(&self) -> Option<Scene> {
        let marks = self.resolved_marks();
        let shaded = |line: &FigureLine| {
            let mut figure = line.figure.clone();
            if let FigureContent::Messages(spec) = &mut figure.content {
                let mark = marks.iter().find(|mark| Some(mark.letter()) == line.shade);
                spec.shaded_event = mark.and_then(|mark| mark.target.events.last().copied());
                spec.is_finished = self.inputs.is_done;
            }
            figure
        };

        let figures: Vec<Figure> = self.figures.iter().map(shaded).collect();
        let candidates = self.candidates.clone();
        (!figures.is_empty()).then_some(Scene {
            figures,
            marks,
            since: self.inputs.periods.setup,
            candidates,
        })
    }

    fn phrases(&self) -> Vec<MarkedPhrase> {
        let mut phrases = Vec::new();
        for tracked in &self.marks {
            let Some(mark) = &tracked.resolved else { continue };
            phrases.extend(tracked.phrases.iter().map(|written| MarkedPhrase {
                passage: written.passage,
                spans: written.spans.clone(),
                mark: mark.clone(),
            }));
        }
        phrases
    }
}

/// Sets a figure's first event, and updates any former names in it.
fn fit_to_run(figure: &mut Figure, since: EventId, playback: &Playback) {
    let names = playback.lab().names();
    let to_id = |kind, word: &mut String| *word = names.current_id(kind, word).to_owned();
    match &mut figure.content {
        FigureContent::Messages(spec) => {
            spec.since = since;
            let kinds = spec
                .only
                .iter_mut()
                .chain(&mut spec.except)
                .chain(&mut spec.folded_kinds)
                .chain(&mut spec.brief_kinds);
            kinds.for_each(|kind| to_id(NameKind::Message, kind));

            let in_bars = spec.bars.iter_mut().flat_map(|bar| bar.ends.iter_mut().chain([&mut bar.start]));
            spec.facts.iter_mut().chain(in_bars).for_each(|fact| to_id(NameKind::Fact, fact));
        }
        FigureContent::Panel(spec) => spec.since = since,
        FigureContent::Moves(spec) => {
            spec.since = since;
            run::on_demand::call(|| super::board::update_names(spec, playback.lab()));
        }
        FigureContent::Cluster(_)
        | FigureContent::Code(_)
        | FigureContent::Orders { .. }
        | FigureContent::Systems(_) => {}
    }
}
