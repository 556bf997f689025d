//! Keeps one mark up to date with what it points at as the run plays.

use run::Playback;
use run::pictures::scene::{Figure, FigureContent, Mark, Target};
use sim::EventId;
use sim::kit::join_with;

use super::figure::FigureLine;
use super::mark::{MarkSpec, Pick, TargetSpec};
use super::{Passage, WrittenMark};
use crate::LessonStep;
use crate::condition::occurrences::{Occurrence, Search};
use crate::format::prose::Paragraph;

/// The most events that one `all` target points at.
const MAX_OCCURRENCES: usize = 100;
/// The most events that a mark's description names. It counts the others.
const MAX_SPOKEN_OCCURRENCES: usize = 3;

#[derive(Clone, Debug)]
pub(super) struct TrackedMark {
    /// Phrases that have the same targets share a mark. There is at least one.
    pub phrases: Vec<WrittenMark>,
    pub targets: Vec<TrackedTarget>,
    label: Option<String>,
    /// `None` while no target matches anything.
    pub resolved: Option<Mark>,
}

#[derive(Clone, Debug)]
pub(super) struct TrackedTarget {
    pub spec: TargetSpec,
    search: Search,
    /// The events that it may still point at.
    found: Vec<Occurrence>,
}

/// What one of a mark's targets points at.
pub(super) struct Match {
    pub target: Target,
    /// A clause for each thing. There is at least one.
    pub descriptions: Vec<String>,
}

impl TrackedMark {
    /// Adds a phrase to the mark that has its targets, or else adds a mark that is looked for from the event `since` on.
    pub(super) fn add_phrase(marks: &mut Vec<Self>, phrase: WrittenMark, since: EventId) {
        let Ok(MarkSpec { targets, label }) = MarkSpec::parse(&phrase.source) else { return };
        let has_targets = |mark: &&mut Self| mark.targets.iter().map(|target| &target.spec).eq(&targets);
        if let Some(mark) = marks.iter_mut().find(has_targets) {
            mark.phrases.push(phrase);
            mark.label = mark.label.take().or(label);
            return;
        }

        let targets = targets.into_iter().map(|spec| TrackedTarget::new(spec, since)).collect();
        marks.push(Self { phrases: vec![phrase], targets, label, resolved: None });
    }

    /// Joins what the targets have found so far into the step's mark number `index`.
    pub(super) fn resolve(
        &self,
        index: usize,
        step: &LessonStep,
        figures: &[FigureLine],
        playback: &Playback,
    ) -> Option<Mark> {
        let mut target = Target::default();
        let mut clauses = Vec::new();
        for part in self.targets.iter().filter_map(|tracked| tracked.to_match(figures, playback)) {
            target.events.extend(part.target.events);
            target.messages.extend(part.target.messages);
            target.actors.extend(part.target.actors);
            target.item_words.extend(part.target.item_words);
            clauses.extend(part.descriptions);
        }
        if clauses.is_empty() {
            return None;
        }

        // One event may send several of the messages.
        target.events.dedup();
        Some(Mark {
            index,
            phrase: self.phrase(step).plain_text(),
            label: self.label.clone(),
            moment: target.events.iter().max().and_then(|event| playback.position_after_event(*event)),
            target,
            description: summarise(clauses),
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

impl TrackedTarget {
    pub(super) fn new(spec: TargetSpec, since: EventId) -> Self {
        Self { spec, search: Search::starting_at(since), found: Vec::new() }
    }

    /// Searches on, up to but not including the event `end`.
    pub(super) fn search(&mut self, playback: &Playback, end: EventId) {
        // The first lesson marks only actors and items.
        if matches!(self.spec, TargetSpec::Events(..)) {
            run::on_demand::call(|| self.search_events(playback, end));
        }
    }

    fn search_events(&mut self, playback: &Playback, end: EventId) {
        let TargetSpec::Events(pick, call) = &self.spec else { return };
        let limit = match pick {
            Pick::Nth(index) => index + 1,
            Pick::All => MAX_OCCURRENCES,
            Pick::Latest => {
                if let Some(latest) = self.search.advance(call, playback, end).pop() {
                    self.found = vec![latest];
                }
                return;
            }
        };

        if self.found.len() < limit {
            self.found.extend(self.search.advance(call, playback, end));
            self.found.truncate(limit);
        }
    }

    /// Returns `None` if it matches nothing so far.
    pub(super) fn to_match(&self, figures: &[FigureLine], playback: &Playback) -> Option<Match> {
        let mut target = Target::default();
        let mut descriptions = Vec::new();
        match &self.spec {
            TargetSpec::Events(pick, _) => {
                let skipped = if let Pick::Nth(index) = pick { *index } else { 0 };
                for occurrence in self.found.iter().skip(skipped) {
                    target.events.push(occurrence.event);
                    target.messages.extend(occurrence.message);
                    descriptions.push(occurrence.description.clone());
                }
            }
            TargetSpec::Actors(actors) => {
                target
                    .actors
                    .extend(actors.iter().filter(|actor| playback.timeline().lane(**actor).is_some()));
                if !target.actors.is_empty() {
                    descriptions.push(join_with(&target.actors, ", "));
                }
            }
            TargetSpec::Items(words) => {
                target.item_words.clone_from(words);
                if figures.iter().any(|line| panel_shows(&line.figure, &target, playback)) {
                    descriptions.push(format!("“{}” in the figure", words.join(", ")));
                }
            }
        }
        (!descriptions.is_empty()).then_some(Match { target, descriptions })
    }
}

/// Joins the first few clauses, and counts the others.
fn summarise(mut clauses: Vec<String>) -> String {
    clauses.dedup();
    let unspoken = clauses.len().saturating_sub(MAX_SPOKEN_OCCURRENCES);
    if unspoken > 0 {
        clauses.truncate(MAX_SPOKEN_OCCURRENCES);
        clauses.push(format!("and {unspoken} more"));
    }
    clauses.join("; ")
}

/// Whether `figure` is one of the lab's panels, and has an item that `target` selects.
pub(super) fn panel_shows(figure: &Figure, target: &Target, playback: &Playback) -> bool {
    let FigureContent::Panel(spec) = &figure.content else { return false };
    playback.panel(spec).is_ok_and(|panel| run::pictures::scene::panel_shows(&panel, target))
}
