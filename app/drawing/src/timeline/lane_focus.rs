//! Lane headings and automatic focus: labels each lane with its actor's kind, folds the lanes of numerous nodes of one
//! kind, and keeps the key events and important lanes in view.

use actions::TimelineAutoFitTarget;
use eframe::egui::{Align2, pos2};
use run::Playback;
use sim::lab::roster::ActorKind;
use sim::{ActorId, Time, TimelineData};

use super::paint::TimelinePainter;
use super::{Timeline, TimelineInputs};
use crate::canvas::labels::LabelStyle;
use crate::canvas::overlap::{PaintedElement, PaintedElementKind};
use crate::icons;
use crate::theme::{FontWeight, TextSize};

/// The width, in points, of a lane heading's margins, icon and actor ID. It excludes the name of the actor's kind, such as
/// "broker".
const HEADING_WIDTH_WITHOUT_ACTOR_KIND: f32 = 68.0;
/// A generous estimate of the width, in points, of one character in the name of an actor's kind, such as "broker".
const ACTOR_KIND_CHAR_WIDTH: f32 = 6.0;
/// The largest fraction of the timeline's width that lane headings may take when they name each actor's kind, such as "broker".
/// If they would be wider, they show only the icon and the ID.
const MAX_HEADING_WIDTH_FRACTION: f32 = 0.25;
const ICON_SIZE: f32 = 13.0;
/// The minimum number of nodes of one kind, such as brokers, for their lanes to be folded into thin lines under a shared heading.
const MIN_NODES_TO_COLLAPSE_LANES: usize = 6;

impl Timeline {
    /// Prepares the timeline to draw `playback`'s run. It loads the lab's display names, each actor's kind (such as broker) and
    /// the milestones (significant protocol events), but only the names if `is_beginner_view` is set. `focus` is the time range
    /// and the actors to keep in view.
    pub fn set_displayed_run(
        &mut self,
        playback: &Playback,
        focus: TimelineAutoFitTarget,
        is_beginner_view: bool,
    ) {
        self.set_display_names(playback.lab().names());
        self.auto_fit_target = focus;
        self.actor_kind_per_lane.clear();
        if !is_beginner_view {
            self.actor_kind_per_lane.extend(
                playback.timeline().lanes.iter().map(|lane| playback.actor_roles().kind_of(lane.actor)),
            );
            self.milestones.update_from_trace(playback);
        }
    }

    /// The time range that the user has chosen by panning, zooming or opening a URL. Returns `None` while the range is chosen
    /// automatically.
    pub fn user_chosen_visible_range(&self) -> Option<(Time, Time)> {
        self.pending_range_from_url.or(self.visible_time_range.filter(|_| self.has_user_zoomed_or_panned))
    }

    /// Requests that the timeline show the time range `range`, such as one from an opened URL. The request waits until the
    /// playhead has finished any jump in progress. It counts as a manual zoom, so the timeline stops choosing the range
    /// automatically.
    pub fn request_visible_range(&mut self, range: (Time, Time)) {
        self.pending_range_from_url = Some(range);
    }

    /// The width of the column of lane headings in a timeline that is `timeline_width` points wide. Returns `None` if the headings show
    /// only the actors' names, in which case the default width applies.
    pub(super) fn heading_column_width(&self, timeline_width: f32) -> Option<f32> {
        let longest = self.actor_kind_per_lane.iter().map(|part| part.name.len()).max()?;
        let named = HEADING_WIDTH_WITHOUT_ACTOR_KIND + ACTOR_KIND_CHAR_WIDTH * longest as f32;
        Some(if named <= timeline_width * MAX_HEADING_WIDTH_FRACTION {
            named
        } else {
            HEADING_WIDTH_WITHOUT_ACTOR_KIND - 8.0
        })
    }

    /// Returns the nodes whose lanes may be collapsed to thin lines under a shared heading. They all have one kind, such as
    /// broker: the first in lane order with at least `MIN_NODES_TO_COLLAPSE_LANES` nodes, unless every node has that kind. Nodes
    /// that are selected, or that the timeline keeps in view (`auto_fit_target`), are left out.
    pub(super) fn nodes_with_collapsible_lanes(&self, inputs: &TimelineInputs<'_>) -> Vec<ActorId> {
        let nodes = || {
            inputs
                .timeline
                .lanes
                .iter()
                .zip(&self.actor_kind_per_lane)
                .filter(|(lane, _)| lane.actor.is_node())
        };
        let count = |part: &ActorKind| nodes().filter(|(_, other)| other.icon == part.icon).count();
        let tier = nodes().map(|(_, part)| part).find(|part| count(part) >= MIN_NODES_TO_COLLAPSE_LANES);
        let Some(tier) = tier.filter(|part| count(part) < nodes().count()) else { return Vec::new() };
        let actors = nodes().filter(|(_, part)| *part == tier).map(|(lane, _)| lane.actor);
        actors
            .filter(|actor| {
                !inputs.selection.contains_actor(*actor) && !self.auto_fit_target.actors.contains(actor)
            })
            .collect()
    }

    /// Scrolls vertically to reveal the lanes of the selected actors and of the actors that the timeline shows by default
    /// (`auto_fit_target`). Does nothing unless those actors or `available_height` have changed since the last call.
    pub(super) fn scroll_lanes_into_view(&mut self, inputs: &TimelineInputs<'_>, available_height: f32) {
        let actors = [inputs.selection.actors(), &self.auto_fit_target.actors].concat();
        if self.last_auto_scroll_inputs.0 != actors || self.last_auto_scroll_inputs.1 != available_height {
            // The most important lane comes last, so it stays in view if they do not all fit.
            self.lane_scroll_offset = actors.iter().rev().fold(self.lane_scroll_offset, |scroll, actor| {
                self.lane_layout.scroll_offset_to_reveal(*actor, scroll, available_height)
            });
            self.last_auto_scroll_inputs = (actors, available_height);
        }
    }
}

impl TimelinePainter<'_> {
    /// Paints each lane's heading, right-aligned at `right_x`: the actor's icon, its kind (from `actor_kinds`, in lane order) and
    /// its ID. Adjacent lanes that are collapsed to thin lines share one heading, which shows their count, such as `×6`.
    pub(super) fn paint_lane_headings(
        &mut self,
        timeline: &TimelineData,
        actor_kinds: &[ActorKind],
        right_x: f32,
        selected: &[ActorId],
    ) {
        let palette = self.palette();
        let left = self.painter.clip_rect().left();
        let has_names = right_x - left > HEADING_WIDTH_WITHOUT_ACTOR_KIND;
        let (rows, mut next) = (self.sight.rows, 0);
        while let (Some(lane), Some(part), Some((_, first))) =
            (timeline.lanes.get(next), actor_kinds.get(next), rows.lanes.get(next))
        {
            let folded = rows.lanes[next..]
                .iter()
                .take_while(|(actor, _)| rows.nodes_with_collapsed_lanes.contains(actor))
                .count();
            next += folded.max(1);
            let last = rows.lanes[next - 1].1;
            let y = self.sight.top + (first + last) / 2.0;
            if !self.room.y_range().contains(y) || folded > 0 && last - first < ICON_SIZE - 2.0 {
                continue;
            }
            let name = if folded > 0 { format!("×{folded}") } else { lane.name.to_string() };
            let colour = if selected.contains(&lane.actor) { palette.accent } else { palette.soft };
            let style = LabelStyle::proportional(TextSize::Small, FontWeight::Semibold);
            let mut rect =
                self.paint_text(pos2(right_x + 5.0, y), Align2::RIGHT_CENTER, style, &name, colour);
            let icon = pos2(left + if has_names { 23.0 } else { 17.0 }, y);
            icons::paint_actor_symbol(self.painter, part.icon, icon, ICON_SIZE, colour);
            if has_names {
                let style = LabelStyle::proportional(TextSize::Small, FontWeight::Regular);
                rect |= self.paint_text(
                    pos2(icon.x + ICON_SIZE - 1.0, y),
                    Align2::LEFT_CENTER,
                    style,
                    part.name,
                    colour,
                );
            }
            self.things.push(PaintedElement::from_rect(
                PaintedElementKind::Name(lane.actor),
                rect.intersect(self.painter.clip_rect()),
            ));
        }
    }
}
