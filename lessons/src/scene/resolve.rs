//! Fits a step's figures to the learner's run, and finds what its marks point at.

use std::sync::{Mutex, PoisonError};

use run::Playback;
use run::scene::{Figure, FigureContent, Mark, Scene, Target};
use sim::EventId;
use sim::names::NameKind;

use super::figure::Start;
use super::mark::{Pick, TargetSpec};
use super::{FigureLine, MarkSpec, MarkedPhrase, Passage, WrittenMark};
use crate::condition::occurrences::{Occurrence, Search};
use crate::prose::Paragraph;
use crate::{LessonSession, LessonStep, StepPhase};

/// The most events that one `all` target points at.
const MAX_OCCURRENCES: usize = 100;
/// The most events that a mark's description names. It counts the others.
const MAX_SPOKEN_OCCURRENCES: usize = 3;

/// Where a step begins in the run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct StepPeriods {
    /// The first event of its `first:` actions.
    pub setup: EventId,
    /// The first event after them.
    pub start: EventId,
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
    is_done: bool,
    reply: Option<usize>,
}

#[derive(Clone, Debug)]
pub(super) struct Resolution {
    inputs: Inputs,
    /// The end of the period in which marks are looked for. It never goes back, and stays put once the step is done.
    end: EventId,
    /// The end of the events that have been searched. After an edit, the trace may not reach `end` yet.
    searched_to: Option<EventId>,
    /// Each figure, with the number of its line in the file.
    pub figures: Vec<(usize, FigureLine)>,
    /// The marks of the text that is on screen, in the order of their letters.
    pub marks: Vec<TrackedMark>,
}

#[derive(Clone, Debug)]
pub(super) struct TrackedMark {
    /// Phrases that have the same targets share a mark. There is at least one.
    pub phrases: Vec<WrittenMark>,
    pub spec: MarkSpec,
    /// For each target, the search and the matches that it may still need.
    searches: Vec<(Search, Vec<Occurrence>)>,
    pub resolved: Option<Mark>,
}

#[doc(hidden)]
impl LessonSession {
    /// The current step's figures and marks, or `None` if it shows the workbench.
    pub fn scene(&self, playback: &Playback) -> Option<Scene> {
        self.with_resolution(playback, |resolution| resolution.scene()).flatten()
    }

    /// The phrases on screen whose marks match something in this run.
    pub fn marked_phrases(&self, playback: &Playback) -> Vec<MarkedPhrase> {
        self.with_resolution(playback, |resolution| resolution.phrases()).unwrap_or_default()
    }
}

impl LessonSession {
    /// Returns `None` if the step has neither figures nor marks.
    fn with_resolution<R>(&self, playback: &Playback, read: impl FnOnce(&Resolution) -> R) -> Option<R> {
        self.lesson().steps[..=self.step_index()].iter().any(LessonStep::has_scene_or_marks).then_some(())?;
        run::on_demand::call(|| {
            let mut cache = self.scene_cache.0.lock().unwrap_or_else(PoisonError::into_inner);
            let inputs = self.inputs(playback, self.explained_choice(playback));
            let mut resolution = match cache.take() {
                Some(cached) if cached.inputs == inputs => cached,
                Some(cached) if cached.inputs.is_done && inputs.is_done => {
                    Resolution { end: cached.end, ..Resolution::new(self, playback, inputs) }
                }
                _ => Resolution::new(self, playback, inputs),
            };
            resolution.update(self.step(), playback);
            Some(read(cache.insert(resolution)))
        })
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
            is_done: self.phase() == StepPhase::Done,
            reply,
        }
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
        let steps = &session.lesson().steps[..=session.step_index()];
        let owner = steps.iter().rposition(|step| step.scene_lines().next().is_some());
        let mut figures = Vec::new();
        for (number, text) in owner.iter().flat_map(|owner| steps[*owner].scene_lines()) {
            let Ok(Some(mut line)) = FigureLine::parse(text) else { continue };
            // A letter belongs to one step's text.
            line.shade = line.shade.filter(|_| owner == Some(session.step_index()));
            fit_to_run(&mut line.figure, session.first_event(&line.start), playback);
            figures.push((number, line));
        }

        let since =
            figures.iter().map(|(_, line)| session.first_event(&line.start)).min().unwrap_or_default();
        let is_on_screen = |mark: &WrittenMark| match mark.passage {
            Passage::Intro(_) => true,
            Passage::Reply(choice) => inputs.reply == Some(choice),
            Passage::Closing => inputs.is_done,
        };
        let mut marks: Vec<TrackedMark> = Vec::new();
        for written in session.step().marks().filter(is_on_screen) {
            let Ok(spec) = MarkSpec::parse(&written.source) else { continue };
            if let Some(same) = marks.iter_mut().find(|known| known.spec.targets == spec.targets) {
                same.phrases.push(written);
                same.spec.label = same.spec.label.take().or(spec.label);
            } else {
                let searches = vec![(Search::starting_at(since), Vec::new()); spec.targets.len()];
                marks.push(TrackedMark { phrases: vec![written], spec, searches, resolved: None });
            }
        }

        let end = playback.shown_event_count().max(inputs.periods.start);
        Self { inputs, end, searched_to: None, figures, marks }
    }

    fn update(&mut self, step: &LessonStep, playback: &Playback) {
        // Only events that the learner has seen count, so that a mark cannot give away what comes next.
        if !self.inputs.is_done {
            self.end = self.end.max(playback.shown_event_count());
        }
        let end = self.end.min(EventId(playback.trace().events.len() as u64));
        if self.searched_to.replace(end) == Some(end) {
            return;
        }
        for (index, mark) in self.marks.iter_mut().enumerate() {
            mark.search(playback, end);
            mark.resolved = mark.resolve(index, step, &self.figures, playback);
        }
    }

    pub(super) fn scene(&self) -> Option<Scene> {
        let marks: Vec<Mark> = self.marks.iter().filter_map(|mark| mark.resolved.clone()).collect();
        let shaded = |(_, line): &(usize, FigureLine)| {
            let mut figure = line.figure.clone();
            if let FigureContent::Messages(spec) = &mut figure.content {
                let mark = marks.iter().find(|mark| Some(mark.letter()) == line.shade);
                spec.shaded_event = mark.and_then(|mark| mark.target.events.last().copied());
            }
            figure
        };
        let figures: Vec<Figure> = self.figures.iter().map(shaded).collect();
        (!figures.is_empty()).then_some(Scene { figures, marks, since: self.inputs.periods.setup })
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

/// Sets a figure's first event, and replaces the aliases in it by IDs.
fn fit_to_run(figure: &mut Figure, since: EventId, playback: &Playback) {
    let names = playback.lab().names();
    let to_id = |kind, word: &mut String| *word = names.id_for_alias(kind, word).to_owned();
    match &mut figure.content {
        FigureContent::Messages(spec) => {
            spec.since = since;
            spec.only.iter_mut().chain(&mut spec.except).for_each(|kind| to_id(NameKind::Message, kind));
            let in_bars = spec.bars.iter_mut().flat_map(|bar| bar.ends.iter_mut().chain([&mut bar.start]));
            spec.facts.iter_mut().chain(in_bars).for_each(|fact| to_id(NameKind::Fact, fact));
        }
        FigureContent::Panel(spec) => spec.since = since,
        FigureContent::Cluster(_) | FigureContent::Code(_) => {}
    }
}

impl TrackedMark {
    fn search(&mut self, playback: &Playback, end: EventId) {
        for (target, (search, found)) in self.spec.targets.iter().zip(&mut self.searches) {
            let TargetSpec::Events(pick, call) = target else { continue };
            let limit = match pick {
                Pick::Latest => usize::MAX,
                Pick::Nth(index) => index + 1,
                Pick::All => MAX_OCCURRENCES,
            };
            if found.len() < limit {
                found.extend(search.advance(call, playback, end));
                found.truncate(limit);
            }
            if *pick == Pick::Latest {
                found.drain(..found.len().saturating_sub(1));
            }
        }
    }

    /// What each target points at, with its descriptions. A target that matches nothing has none.
    pub(super) fn parts(
        &self,
        figures: &[(usize, FigureLine)],
        playback: &Playback,
    ) -> Vec<(Target, Vec<String>)> {
        let part = |(spec, (_, found)): (&TargetSpec, &(Search, Vec<Occurrence>))| match spec {
            TargetSpec::Events(pick, _) => {
                let picked =
                    if let Pick::Nth(index) = pick { found.get(*index..).unwrap_or_default() } else { found };
                let target = Target {
                    events: picked.iter().map(|occurrence| occurrence.event).collect(),
                    messages: picked.iter().filter_map(|occurrence| occurrence.message).collect(),
                    ..Target::default()
                };
                (target, picked.iter().map(|occurrence| occurrence.description.clone()).collect())
            }
            TargetSpec::Actors(actors) => {
                let present =
                    actors.iter().copied().filter(|actor| playback.timeline().lane(*actor).is_some());
                let target = Target { actors: present.collect(), ..Target::default() };
                let names = Vec::from_iter(target.actors.iter().map(ToString::to_string)).join(", ");
                (target, Vec::from_iter((!names.is_empty()).then_some(names)))
            }
            TargetSpec::Items(words) => {
                let target = Target { item_words: words.clone(), ..Target::default() };
                if figures.iter().any(|(_, line)| panel_shows(&line.figure, &target, playback)) {
                    (target, vec![format!("“{}” in the figure", words.join(", "))])
                } else {
                    (Target::default(), Vec::new())
                }
            }
        };
        self.spec.targets.iter().zip(&self.searches).map(part).collect()
    }

    fn resolve(
        &self,
        index: usize,
        step: &LessonStep,
        figures: &[(usize, FigureLine)],
        playback: &Playback,
    ) -> Option<Mark> {
        let mut target = Target::default();
        let mut clauses: Vec<String> = Vec::new();
        for (part, descriptions) in self.parts(figures, playback) {
            target.events.extend(part.events);
            target.messages.extend(part.messages);
            target.actors.extend(part.actors);
            target.item_words.extend(part.item_words);
            clauses.extend(descriptions);
        }
        if clauses.is_empty() {
            return None;
        }
        clauses.dedup();
        target.events.dedup();

        if let unspoken @ 1.. = clauses.len().saturating_sub(MAX_SPOKEN_OCCURRENCES) {
            clauses.truncate(MAX_SPOKEN_OCCURRENCES);
            clauses.push(format!("and {unspoken} more"));
        }
        Some(Mark {
            index,
            phrase: self.phrase(step).plain_text(),
            label: self.spec.label.clone(),
            moment: target.events.iter().max().and_then(|event| playback.position_after_event(*event)),
            target,
            description: clauses.join("; "),
        })
    }

    /// The mark's first phrase, with the line of its paragraph.
    pub(super) fn phrase(&self, step: &LessonStep) -> Paragraph {
        let WrittenMark { passage, spans, .. } = &self.phrases[0];
        let paragraph = match *passage {
            Passage::Intro(index) => step.prose.get(index),
            Passage::Reply(index) => {
                step.predict.as_ref().and_then(|question| Some(&question.choices.get(index)?.reply))
            }
            Passage::Closing => step.then.first(),
        };
        paragraph.map_or_else(Paragraph::default, |paragraph| Paragraph {
            line: paragraph.line,
            pieces: paragraph.pieces.get(spans.clone()).unwrap_or_default().to_vec(),
        })
    }
}

/// Whether `figure` is one of the lab's panels, and has an item that `target` selects.
pub(super) fn panel_shows(figure: &Figure, target: &Target, playback: &Playback) -> bool {
    let FigureContent::Panel(spec) = &figure.content else { return false };
    playback.panel(spec).is_ok_and(|panel| run::scene::panel_shows(&panel, target))
}
