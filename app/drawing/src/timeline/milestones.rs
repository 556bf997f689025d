//! Marks important facts, such as a rebalance, with a diamond and a title on their node's lane.
//!
//! A fact is marked only while its kind is rare in the visible part of the run, so routine facts never crowd out the rest.
//! Facts that a lane already shows are left out: a change of role, a crash, or a client's response.

use actions::Action;
use actions::causal_filter::CausalVisibility;
use eframe::egui::{Align2, CornerRadius, Rect, Role, Sense, Shape, Stroke, Ui, WidgetInfo, pos2, vec2};
use run::Playback;
use sim::kit::capitalized;
use sim::names::NameKind;
use sim::{ActorId, EventId, Time};

use super::paint::TimelinePainter;
use crate::canvas::labels::LabelStyle;
use crate::canvas::overlap::PaintedElementKind;
use crate::canvas::primitives;
use crate::theme::{FontWeight, TextSize};

/// The most milestones of one kind that are marked at once. If more of that kind are in view, none of them is marked.
const MAX_VISIBLE_MILESTONES_PER_KIND: usize = 6;
/// The maximum number of milestones stored for one kind of protocol event. A kind that reaches this count in a run is considered
/// routine, and none of its events is marked.
const MAX_INDEXED_MILESTONES_PER_KIND: usize = 2_000;
/// The distance, in points, from the centre of a milestone's diamond-shaped marker to its corners.
const MILESTONE_DIAMOND_RADIUS: f32 = 4.5;

#[derive(Clone, Copy)]
struct Milestone {
    occurred_at: Time,
    event: EventId,
    actor: ActorId,
    /// The index in the trace's `facts` of the protocol event that this milestone marks, such as a rebalance.
    trace_fact_index: usize,
}

/// A run's milestones, grouped by kind. A milestone is a significant protocol event, such as a rebalance, that a node recorded in
/// the trace's `facts`. It is marked with a diamond on that node's lane.
#[derive(Default)]
pub(super) struct MilestoneIndex {
    milestones_by_kind: Vec<(&'static str, Vec<Milestone>)>,
    /// The number of entries in the trace's `facts` (recorded protocol events) that have been scanned for milestones. The next
    /// scan resumes there.
    scanned_trace_fact_count: usize,
    /// The trace's version, and the time of the last protocol event that was scanned for milestones. If either no longer matches
    /// the trace, the index is rebuilt.
    trace_fingerprint_at_last_scan: (u64, Option<Time>),
}

impl MilestoneIndex {
    /// Adds a milestone for each significant protocol event that a node has recorded since the last call, unless its lane already
    /// shows that event as a state change. Starts over if the trace has been replaced or edited.
    pub(super) fn update_from_trace(&mut self, playback: &Playback) {
        let facts = &playback.trace().facts;
        let source =
            |read: usize| (playback.trace_version(), facts.get(read.wrapping_sub(1)).map(|fact| fact.at));
        if self.trace_fingerprint_at_last_scan != source(self.scanned_trace_fact_count) {
            *self = Self::default();
        }
        while let Some((trace_fact_index, fact)) = facts
            .next_significant_fact_index(self.scanned_trace_fact_count)
            .and_then(|at| Some((at, facts.get(at)?)))
        {
            self.scanned_trace_fact_count = trace_fact_index + 1;
            let bands = playback.timeline().lane(fact.actor).map_or(&[][..], |lane| &lane.bands);
            let band = bands.get(bands.partition_point(|band| band.event < fact.event));
            if fact.actor.is_client() || band.is_some_and(|band| band.event == fact.event) {
                continue;
            }
            let milestone =
                Milestone { occurred_at: fact.at, event: fact.event, actor: fact.actor, trace_fact_index };
            match self.milestones_by_kind.iter_mut().find(|(name, _)| *name == fact.name) {
                Some((_, all)) if all.len() < MAX_INDEXED_MILESTONES_PER_KIND => all.push(milestone),
                Some(_) => {}
                None => self.milestones_by_kind.push((fact.name, vec![milestone])),
            }
        }
        (self.scanned_trace_fact_count, self.trace_fingerprint_at_last_scan) =
            (facts.len(), source(facts.len()));
    }

    /// Returns the milestones between the times `first` and `last` that should get a marker. They are grouped by the name of
    /// their protocol event, rarest first. Events that occur too often, in this range or in the whole run, are left out.
    fn milestones_to_mark_between(&self, first: Time, last: Time) -> Vec<(&'static str, &[Milestone])> {
        let mut rare: Vec<(&'static str, &[Milestone])> = Vec::new();
        for (name, all) in
            self.milestones_by_kind.iter().filter(|(_, all)| all.len() < MAX_INDEXED_MILESTONES_PER_KIND)
        {
            let all = &all[..all.partition_point(|milestone| milestone.occurred_at <= last)];
            let seen = &all[all.partition_point(|milestone| milestone.occurred_at < first)..];
            if seen.len() <= MAX_VISIBLE_MILESTONES_PER_KIND {
                rare.insert(rare.partition_point(|other| other.1.len() <= seen.len()), (name, seen));
            }
        }
        rare
    }

    /// Paints a diamond for each visible milestone (a significant protocol event), with a title where there is space. Returns
    /// each diamond's rectangle and its event's index in the trace's `facts`.
    pub(super) fn paint(&self, painter: &mut TimelinePainter<'_>) -> Vec<(Rect, usize)> {
        let (first, last) = painter.sight.axis.visible_time_range();
        let last = if painter.sight.future { last } else { last.min(painter.sight.shown) };
        let (palette, mut diamonds, mut titles) = (painter.palette(), Vec::new(), Vec::new());
        for (name, seen) in self.milestones_to_mark_between(first, last) {
            // The latest of a kind gets the first chance of a title.
            for milestone in seen.iter().rev() {
                let light = painter
                    .sight
                    .lens
                    .map_or(CausalVisibility::Normal, |lens| lens.event_visibility(milestone.event));
                let Some(y) =
                    painter.sight.rows.lane_y(milestone.actor).filter(|_| light != CausalVisibility::Hidden)
                else {
                    continue;
                };
                let at = pos2(painter.sight.axis.time_to_x(milestone.occurred_at), painter.sight.top + y);
                if painter.room.contains(at)
                    && !painter.sight.rows.nodes_with_collapsed_lanes.contains(&milestone.actor)
                {
                    let colour = painter.dim_for_causal_visibility(
                        painter.faded_if_future(palette.text, milestone.occurred_at),
                        light,
                    );
                    let corners = [vec2(-1.0, 0.0), vec2(0.0, -1.0), vec2(1.0, 0.0), vec2(0.0, 1.0)];
                    let corners = corners.map(|corner| at + corner * MILESTONE_DIAMOND_RADIUS).to_vec();
                    diamonds.push(Shape::convex_polygon(corners, colour, Stroke::new(1.0, palette.canvas)));
                    titles.push((
                        primitives::centred_rect(
                            at,
                            2.0 * MILESTONE_DIAMOND_RADIUS,
                            2.0 * MILESTONE_DIAMOND_RADIUS,
                        ),
                        milestone.trace_fact_index,
                        name,
                        colour,
                    ));
                }
            }
        }
        let style = LabelStyle::proportional(TextSize::Small, FontWeight::Medium);
        let playhead = painter.sight.axis.time_to_x(painter.sight.shown);
        let mut titled = "";
        for (diamond, _, name, colour) in &titles {
            let title = painter.lab_display_names.title(NameKind::Fact, name);
            let size = painter.labels.cached_galley(painter.painter, style, &title).size();
            let right = Align2::LEFT_CENTER.anchor_size(diamond.right_center() + vec2(3.0, 0.0), size);
            let left = Align2::RIGHT_CENTER.anchor_size(diamond.left_center() - vec2(3.0, 0.0), size);
            let above = Align2::CENTER_BOTTOM.anchor_size(diamond.center_top() - vec2(0.0, 2.5), size);
            let below = Align2::CENTER_TOP.anchor_size(diamond.center_bottom() + vec2(0.0, 2.5), size);
            let is_free = |rect: &Rect| {
                let covers =
                    rect.x_range().contains(playhead) || titles.iter().any(|other| other.0.intersects(*rect));
                !covers && painter.room.expand(1.0).contains_rect(*rect) && painter.is_clear_of_labels(*rect)
            };
            // A title covers a neighbouring lane only if its kind would otherwise have none.
            let places = if titled == *name { 2 } else { 4 };
            if let Some(rect) = [right, left, above, below].into_iter().take(places).find(is_free) {
                titled = name;
                let ground = rect.expand2(vec2(2.0, -1.0));
                painter.shapes.push(Shape::rect_filled(ground, CornerRadius::same(3), palette.canvas));
                painter.paint_text_unless_overlapping(
                    PaintedElementKind::EventLabel,
                    (rect.center(), Align2::CENTER_CENTER),
                    style,
                    &title,
                    *colour,
                );
            }
        }
        painter.shapes.extend(diamonds);
        titles.into_iter().map(|(diamond, index, ..)| (diamond, index)).collect()
    }
}

/// Turns each milestone marker into a button. Its tooltip describes the protocol event that it marks, and a click jumps to that
/// event. `diamonds` holds each marker's rectangle and the event's index in the trace's `facts`.
pub(super) fn add_milestone_buttons(
    ui: &Ui,
    playback: &Playback,
    diamonds: &[(Rect, usize)],
    actions: &mut Vec<Action>,
) {
    for (rect, index) in diamonds {
        let Some(fact) = playback.trace().facts.get(*index) else { continue };
        let text = || {
            format!(
                "{} at {}",
                capitalized(&playback.actor_roles().label_ids_with_actor_kinds(&fact.sentence.to_string())),
                fact.at
            )
        };
        let response = ui.interact(rect.expand(2.0), ui.scope_id().with(("fact", index)), Sense::CLICK);
        response.widget_info(|| WidgetInfo::labeled(Role::Button, true, text()));
        if response.clicked() {
            actions.extend([Action::ShowEvent(fact.event), Action::OpenWhy(fact.event)]);
        }
        if response.hovered() {
            response.on_hover_text(text());
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use run::Run;
    use sim::RunPosition;

    #[test]
    fn a_rebalance_is_marked_and_routine_facts_are_not() {
        let mut playback = Playback::new(Run::new(catalog::lab("log").unwrap()));
        let (mut milestones, end) = (MilestoneIndex::default(), Time::millis(8_000));
        for moment in [Time::millis(100), end] {
            playback.jump_to(RunPosition::end_of(moment));
            milestones.update_from_trace(&playback);
        }
        let marked = milestones.milestones_to_mark_between(Time::ZERO, end);
        let count = |id| marked.iter().find(|(name, _)| *name == id).map_or(0, |(_, seen)| seen.len());
        assert!(count("generation") > 0 && count("response-received") == 0);

        playback = Playback::new(Run::new(catalog::lab("raft").unwrap()));
        milestones.update_from_trace(&playback);
        assert!(
            milestones.milestones_to_mark_between(Time::ZERO, end).is_empty(),
            "another run starts from scratch"
        );
    }
}
