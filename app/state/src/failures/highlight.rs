//! What the canvas and the timeline highlight: the causes of an event, or the cluster from one actor's point of view.
//!
//! Both need a causal cone, which is expensive to compute, so it is cached for as long as its subject stays the same.

use actions::Selection;
use actions::causal_filter::{CausalFilter, CausalVisibility};
use run::Playback;
use run::explain::causal_cone::CausalCone;
use sim::names::NameKind;
use sim::trace::timeline_data::{MessageOutcome, RoleCategory, TimelineActorState};
use sim::view::{ActorView, ClusterView, StatePanelBody};
use sim::{ActorId, EventId, RunPosition};

use crate::State;
use sim::kit::capitalized;

/// How far back the narration searches the trace when one actor's point of view is shown, in reported facts such as "became
/// leader". It looks for the latest significant fact in that actor's causal past.
const MAX_EVENTS_SEARCHED_FOR_NARRATION: usize = 4_000;

/// What the canvas and the timeline highlight: nothing, an event's causes and effects, or what one actor can know.
#[derive(Default)]
pub(crate) enum HighlightMode {
    /// Nothing is highlighted.
    #[default]
    NoHighlight,
    /// The causes and effects of the events that the user asked about.
    CausesAndEffects(Box<CachedCausalCone>),
    /// Shows the run as `actor` sees it, hiding what it cannot know. `cached_knowledge` is `None` before the actor's first event,
    /// and while a lesson is waiting for the learner's prediction.
    PointOfView { actor: ActorId, cached_knowledge: Option<Box<ActorCausalView>> },
}

/// The causes and effects (the causal cone) of a range of events, cached because they are expensive to compute.
pub(crate) struct CachedCausalCone {
    highlighted_event_range: (EventId, EventId),
    /// The value of `Playback::trace_version` for which the cone is valid.
    trace_version: u64,
    cone: CausalCone,
}

/// One actor's point of view: the events that it can know about (its causal past), and the cluster state that it would infer from
/// them.
pub(crate) struct ActorCausalView {
    actor_latest_event: EventId,
    /// The value of `Playback::trace_version` for which the cone is valid.
    trace_version: u64,
    causal_cone: CausalCone,
    /// The playback position for which `cluster_view_known_to_actor` was computed.
    view_computed_at: RunPosition,
    cluster_view_known_to_actor: ClusterView,
}

impl HighlightMode {
    /// Recomputes the highlighted causes and effects, or the actor's point of view, if out of date. `explained_events` holds the
    /// first and last of the events whose causes the user wants to see. While `is_prediction_pending`, the point of view is
    /// withheld, because it could reveal the answer to a lesson's question.
    fn refresh_cached_causal_cone(
        &mut self,
        playback: &Playback,
        explained_events: Option<(EventId, EventId)>,
        is_prediction_pending: bool,
    ) {
        let (trace, trace_version) = (playback.trace(), playback.trace_version());
        match (&mut *self, explained_events) {
            (HighlightMode::PointOfView { cached_knowledge, .. }, _) if is_prediction_pending => {
                *cached_knowledge = None
            }
            (HighlightMode::PointOfView { actor, cached_knowledge }, _) => {
                *cached_knowledge = ActorCausalView::compute(playback, *actor, cached_knowledge.take())
            }
            (HighlightMode::CausesAndEffects(causes), Some(highlighted_event_range))
                if (causes.highlighted_event_range, causes.trace_version)
                    == (highlighted_event_range, trace_version) =>
            {
                causes.cone.extend_causal_future(trace);
            }
            (_, Some(highlighted_event_range)) => {
                let cone =
                    CausalCone::of_message(trace, highlighted_event_range.0, highlighted_event_range.1);
                *self = HighlightMode::CausesAndEffects(Box::new(CachedCausalCone {
                    highlighted_event_range,
                    trace_version,
                    cone,
                }));
            }
            (_, None) => *self = HighlightMode::NoHighlight,
        }
    }

    /// The actor whose point of view is shown, and what it knows.
    fn point_of_view(&self) -> Option<(ActorId, &ActorCausalView)> {
        let HighlightMode::PointOfView { actor, cached_knowledge } = self else { return None };
        Some((*actor, cached_knowledge.as_deref()?))
    }

    /// If an actor's point of view is shown, describes the latest significant event that the actor can know about, as `TIME:
    /// SENTENCE`.
    pub fn narration_line(&self, playback: &Playback) -> Option<String> {
        let (actor, knowledge) = self.point_of_view()?;
        let trace = playback.trace();
        let facts =
            trace.facts.range(..trace.facts.first_fact_index_from_event(playback.shown_event_count()));
        let lens = CausalFilter::Knowledge { of: actor, cone: &knowledge.causal_cone };
        let mut recent = facts.rev().take(MAX_EVENTS_SEARCHED_FOR_NARRATION).filter(|fact| fact.is_key_event);
        let fact = recent.find(|fact| lens.event_visibility(fact.event) == CausalVisibility::Normal);
        Some(fact.map_or_else(String::new, |fact| format!("{}: {}", fact.at, fact.sentence)))
    }
}

impl ActorCausalView {
    /// Computes what `actor` can know at the current moment, reusing whatever is still valid in `cached`. Returns `None` if the
    /// actor does not exist or has had no event yet.
    fn compute(playback: &Playback, actor: ActorId, cached: Option<Box<Self>>) -> Option<Box<Self>> {
        playback.view().actor(actor)?;
        let actor_latest_event = latest_shown_event_of_actor(playback, actor)?;
        let (trace_version, view_computed_at) = (playback.trace_version(), playback.shown_moment());
        let causal_cone = match cached.filter(|cached| {
            (cached.actor_latest_event, cached.trace_version) == (actor_latest_event, trace_version)
        }) {
            Some(cached) if cached.view_computed_at == view_computed_at => return Some(cached),
            Some(cached) => cached.causal_cone,
            None => CausalCone::with_causal_past_only(playback.trace(), actor_latest_event),
        };
        let cluster_view_known_to_actor = cluster_view_known_to(playback, actor, &causal_cone);
        Some(Box::new(Self {
            actor_latest_event,
            trace_version,
            causal_cone,
            view_computed_at,
            cluster_view_known_to_actor,
        }))
    }
}

/// The actor's latest event up to the current moment.
fn latest_shown_event_of_actor(playback: &Playback, actor: ActorId) -> Option<EventId> {
    let events = usize::try_from(playback.shown_event_count().0).ok()?;
    let trace = playback.trace();
    let index = trace.events.range(..events).rposition(|record| record.actor == Some(actor))?;
    Some(EventId(index as u64))
}

/// The cluster reduced to what the actor `observer` can know from its causal past, `cone`.
fn cluster_view_known_to(playback: &Playback, observer: ActorId, cone: &CausalCone) -> ClusterView {
    let lens = CausalFilter::Knowledge { of: observer, cone };
    let mut view = playback.view().clone();
    let story = playback.timeline();
    for actor in view.actors.iter_mut().filter(|actor| actor.id != observer) {
        *actor = last_known_actor_view(playback, actor.id, observer, cone);
    }
    view.in_flight.retain(|flight| {
        story
            .arrow(flight.id)
            .is_some_and(|arrow| lens.message_visibility(&arrow) != CausalVisibility::Hidden)
    });
    // No actor can observe a partition. It only sees that messages stop arriving.
    view.broken.retain(|broken| broken.pothole);
    for strip in &mut view.state_panels {
        match &mut strip.body {
            StatePanelBody::Cells(rows) => rows.retain(|row| row.actor == observer),
            StatePanelBody::Table(table) => table.rows.retain(|row| row.actor == Some(observer)),
            _ => {}
        }
    }
    let is_global =
        |body: &StatePanelBody| !matches!(body, StatePanelBody::Cells(_) | StatePanelBody::Table(_));
    view.state_panels.retain(|strip| !is_global(&strip.body));
    view
}

/// What `observer` must assume about `actor`: that it still has the role that it had when `observer` last heard of it.
fn last_known_actor_view(
    playback: &Playback,
    actor: ActorId,
    observer: ActorId,
    cone: &CausalCone,
) -> ActorView {
    let mut guess = ActorView::new(actor);
    let Some(heard) = cone.concurrent_interval(actor).0 else {
        guess.headline = format!("{observer} knows nothing about {actor}");
        return guess;
    };
    let band = playback.timeline().state_period_at(actor, heard);
    if let Some(TimelineActorState::Role(role)) = band.map(|band| band.state) {
        guess.role = Some(role);
        let version = playback.lab().about().version;
        if role.rank != RoleCategory::Client {
            let title = capitalized(&playback.lab().names().title(NameKind::Role, role.label));
            guess.headline = match version {
                "" => format!("{title}?"),
                _ => format!("{title}, {version} {}?", role.version),
            };
        }
    }
    guess.subline = format!("{observer}'s knowledge of {actor} dates from {heard} and may be stale");
    guess
}

impl State {
    /// Returns the first and last of the events whose causes and effects are highlighted. They come from the event that the user
    /// asked "why?" about, or else from the selection; a delivered message gives its send and its delivery. `None` if there is no
    /// such event, on the welcome screen, and while a lesson waits for the learner's prediction.
    pub fn causal_highlight_event_range(&self) -> Option<(EventId, EventId)> {
        if self.is_prediction_pending() || self.is_welcome_screen() {
            return None;
        }
        let trace = self.playback.trace();
        let (first, last) = match (self.why, &self.selection) {
            (Some(event), _) => (event, event),
            (None, Selection::Event(event)) => (*event, *event),
            (None, Selection::Message(id)) => {
                let arrow = trace.timeline.arrow(*id)?;
                let arrived = arrow.end == MessageOutcome::Delivered;
                (arrow.sent_by, if arrived { arrow.end_event } else { arrow.sent_by })
            }
            (None, Selection::Operation(id)) => {
                let operation = trace.timeline.operations.iter().find(|operation| operation.id == *id)?;
                let event = operation.completed_by.unwrap_or(operation.invoked_by);
                (event, event)
            }
            (None, Selection::Violation(at)) => {
                let event = trace.violations.get(*at)?.event;
                (event, event)
            }
            _ => return None,
        };
        ((last.0 as usize) < trace.events.len()).then_some((first, last))
    }

    /// Updates the highlighted causes or point of view. Call it after anything that may have changed them.
    pub(crate) fn update_highlight(&mut self) {
        let (event_range, is_prediction_pending) =
            (self.causal_highlight_event_range(), self.is_prediction_pending());
        self.highlight_mode.refresh_cached_causal_cone(&self.playback, event_range, is_prediction_pending);
    }

    /// The filter that dims or hides events on the canvas and the timeline, to show an event's causes and effects or one actor's
    /// point of view. `None` if nothing is highlighted.
    pub fn causal_filter(&self) -> Option<CausalFilter<'_>> {
        match self.highlight_mode.point_of_view() {
            Some((observer, knowledge)) => {
                Some(CausalFilter::Knowledge { of: observer, cone: &knowledge.causal_cone })
            }
            None => self.highlighted_causal_cone().map(CausalFilter::Causes),
        }
    }

    /// The causes and effects of the highlighted events, which [`State::causal_highlight_event_range`] selects. `None` if nothing
    /// is highlighted or an actor's point of view is shown.
    pub fn highlighted_causal_cone(&self) -> Option<&CausalCone> {
        let HighlightMode::CausesAndEffects(causes) = &self.highlight_mode else { return None };
        Some(&causes.cone)
    }

    /// The actor whose point of view is shown, if any.
    pub fn point_of_view_actor(&self) -> Option<ActorId> {
        self.highlight_mode.point_of_view().map(|(actor, _)| actor)
    }

    /// Switches between the selected actor's point of view and the global view.
    pub(crate) fn toggle_actor_point_of_view(&mut self) {
        match (&self.highlight_mode, &self.selection) {
            (HighlightMode::PointOfView { .. }, _) => self.highlight_mode = HighlightMode::NoHighlight,
            (_, Selection::Actor(_)) if self.is_prediction_pending() => {
                self.toasts.show_message(crate::MAKE_PREDICTION_FIRST_MESSAGE)
            }
            (_, Selection::Actor(actor)) => {
                self.highlight_mode = HighlightMode::PointOfView { actor: *actor, cached_knowledge: None }
            }
            _ => self.toasts.show_message("Select a node or client first to see its point of view"),
        }
    }

    /// The cluster as it is drawn: the global view, or only what one actor can know.
    pub fn displayed_view(&self) -> &ClusterView {
        self.highlight_mode
            .point_of_view()
            .map_or_else(|| self.playback.view(), |(_, knowledge)| &knowledge.cluster_view_known_to_actor)
    }
}
