//! The candidates of a question that is answered by pointing: the choices that are written as `- text (@ TARGET)`.
//!
//! The parser removes the target from the choice's text, so answers, grading and static pages see an ordinary question. Targets
//! are matched only against the events before the question, so candidates do not move as the run continues. A figure reports each
//! candidate's outline, and the lesson panel draws it and handles the input.

use run::Playback;
use run::pictures::diagram::{Anchor, MessageDiagram};
use run::pictures::scene::{Candidates, FigureContent, Mark, Target};
use sim::{ActorId, EventId, MessageId};

use super::figure::FigureLine;
use super::mark::{MarkSpec, TargetSpec};
use super::tracking::TrackedTarget;
use crate::LessonStep;

/// Splits a choice into its text and what follows the `@`, if it has a target.
pub(crate) fn split_choice_and_target(choice: &str) -> Result<(&str, Option<&str>), String> {
    let Some((text, rest)) = choice.split_once("(@") else { return Ok((choice, None)) };
    let text = text.trim_end();
    let source = rest.trim_end().strip_suffix(')').filter(|_| !text.is_empty() && !text.ends_with(']'));
    let source = source.ok_or("write a choice's target after its text, as in “- n2 (@ node(n2))”")?.trim();

    let spec = MarkSpec::parse(source).map_err(|reason| format!("in the choice “{text}”: {reason}"))?;
    if spec.label.is_some() {
        return Err(format!(
            "the target of the choice “{text}” cannot have a label. Remove the “|” and what follows it"
        ));
    }
    Ok((text, Some(source)))
}

/// Finds what each of a step's choices points at among the events from `since` up to `asked`, and the figure that shows most of
/// them. Returns `None` if no choice has a target.
pub(super) fn find(
    step: &LessonStep,
    figures: &[FigureLine],
    marks: &[Mark],
    playback: &Playback,
    since: EventId,
    asked: EventId,
) -> Option<Candidates> {
    let target_of = |source: &str| {
        let mut target = Target::default();
        for spec in MarkSpec::parse(source).map(|spec| spec.targets).unwrap_or_default() {
            // A panel's items come and go, so they are left for the figure to find.
            if let TargetSpec::Items(words) = spec {
                target.item_words = words;
                continue;
            }

            let mut tracked = TrackedTarget::new(spec, since);
            tracked.search(playback, asked);
            let Some(found) = tracked.to_match(figures, playback) else { continue };
            target.events.extend(found.target.events);
            target.messages.extend(found.target.messages);
            target.actors.extend(found.target.actors);
        }
        target
    };
    let targets = Vec::from_iter(step.choice_targets().map(|(choice, source)| (choice, target_of(source))));
    if targets.is_empty() {
        return None;
    }

    let missing = |figure: &usize| {
        let all = targets.iter().map(|(_, target)| target);
        let places = places_in(&figures[*figure].figure.content, all, marks, playback);
        places.iter().filter(|places| places.is_empty()).count()
    };
    let figure =
        if figures.len() > 1 { run::on_demand::call(|| (0..figures.len()).min_by_key(missing))? } else { 0 };
    Some(Candidates { figure, targets: targets.into() })
}

/// Something in a figure that can be clicked.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Place {
    Actor(ActorId),
    Message(MessageId),
    InDiagram(Anchor),
    /// The index of one of a panel's items.
    Item(usize),
}

/// The places of each target in a figure.
pub(super) fn places_in<'a>(
    figure: &FigureContent,
    targets: impl Iterator<Item = &'a Target>,
    marks: &[Mark],
    playback: &Playback,
) -> Vec<Vec<Place>> {
    // The cluster and the board show the present: actors, and the messages in flight between them.
    let in_present = |target: &Target, chosen: &[ActorId]| {
        let is_shown = |actor: ActorId| chosen.is_empty() || chosen.contains(&actor);
        let actors = target.actors.iter().copied().filter(|actor| is_shown(*actor));
        let flights = playback.view().in_flight.iter();
        let flights = flights.filter(|flight| {
            target.messages.contains(&flight.id) && is_shown(flight.from) && is_shown(flight.to)
        });
        Vec::from_iter(actors.map(Place::Actor).chain(flights.map(|flight| Place::Message(flight.id))))
    };

    match figure {
        FigureContent::Cluster(actors) => targets.map(|target| in_present(target, actors)).collect(),
        FigureContent::Moves(spec) => targets.map(|target| in_present(target, &spec.actors)).collect(),
        FigureContent::Messages(spec) => {
            let diagram = MessageDiagram::of(playback, spec, marks);
            let place = |anchor| match anchor {
                Anchor::ArrowEnd(arrow) => Place::InDiagram(Anchor::Arrow(arrow)),
                anchor => Place::InDiagram(anchor),
            };
            targets.map(|target| diagram.anchors(target).into_iter().map(place).collect()).collect()
        }
        FigureContent::Panel(spec) => {
            let panel = playback.panel(spec).ok();
            let items = panel.as_ref().map(|panel| panel.items()).unwrap_or_default();
            let selected = |target: &Target| {
                (0..items.len()).filter(|item| target.selects(items[*item])).map(Place::Item).collect()
            };
            targets.map(selected).collect()
        }
        _ => targets.map(|_| Vec::new()).collect(),
    }
}
