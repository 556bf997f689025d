//! Lane headings and automatic focus: labels each lane with its actor's part, folds the lanes of large tiers, and keeps the
//! key events and important lanes in view.

use crate::action::TimelineAutoFitTarget;
use eframe::egui::{Align2, pos2};
use run::Playback;
use sim::roster::ActorKind;
use sim::{ActorId, Time, TimelineData};

use super::paint::TimelinePainter;
use super::{Timeline, TimelineInputs};
use crate::canvas::labels::LabelStyle;
use crate::canvas::overlap::{PaintedElement, PaintedElementKind};
use crate::icons;
use crate::theme::{FontWeight, TextSize};

/// The width of a lane's heading without its part's name: the margins, the icon and the ID.
const LANE_HEADING_BASE_WIDTH: f32 = 68.0;
/// A generous estimate of the width of a letter in a part's name.
const CHAR_WIDTH: f32 = 6.0;
/// The parts' names are left out if the headings would take more than this share of the width.
const MAX_HEADING_WIDTH_FRACTION: f32 = 0.25;
const ICON_SIZE: f32 = 13.0;
/// The minimum number of nodes with the same part for their lanes to be folded under one heading.
const MIN_TIER_NODES_TO_COLLAPSE: usize = 6;

impl Timeline {
    /// Sets the run that the timeline draws next: its lab's titles, its actors' parts, its milestones and the events to keep
    /// in view. With `is_simplified` set, as in a lesson for newcomers, parts are not shown and milestones are not updated.
    pub(crate) fn set_displayed_run(
        &mut self,
        playback: &Playback,
        focus: TimelineAutoFitTarget,
        is_simplified: bool,
    ) {
        self.set_lab_names(playback.lab().names());
        self.auto_fit_target = focus;
        self.actor_kind_per_lane.clear();
        if !is_simplified {
            self.actor_kind_per_lane.extend(
                playback.timeline().lanes.iter().map(|lane| playback.actor_roles().kind_of(lane.actor)),
            );
            self.milestones.scan_new_facts(playback);
        }
    }

    /// The range that the user has chosen by panning or zooming, or that a link has asked for.
    pub(crate) fn user_chosen_range(&self) -> Option<(Time, Time)> {
        self.requested_range.or(self.visible_time_range.filter(|_| self.has_user_zoomed_or_panned))
    }

    /// Shows this range once any seek in progress has finished, as if the user had chosen it.
    pub(crate) fn request_visible_range(&mut self, range: (Time, Time)) {
        self.requested_range = Some(range);
    }

    /// The width of the lanes' headings in a timeline of this width.
    pub(super) fn lane_heading_width(&self, width: f32) -> Option<f32> {
        let longest = self.actor_kind_per_lane.iter().map(|part| part.name.len()).max()?;
        let named = LANE_HEADING_BASE_WIDTH + CHAR_WIDTH * longest as f32;
        Some(if named <= width * MAX_HEADING_WIDTH_FRACTION { named } else { LANE_HEADING_BASE_WIDTH - 8.0 })
    }

    /// The nodes whose lanes may be folded into thin lines under one heading: those of the first large tier, in a lab with
    /// several tiers, that are neither selected nor in focus.
    pub(super) fn collapsible_nodes(&self, inputs: &TimelineInputs<'_>) -> Vec<ActorId> {
        let nodes = || {
            inputs.story.lanes.iter().zip(&self.actor_kind_per_lane).filter(|(lane, _)| lane.actor.is_node())
        };
        let count = |part: &ActorKind| nodes().filter(|(_, other)| other.icon == part.icon).count();
        let tier = nodes().map(|(_, part)| part).find(|part| count(part) >= MIN_TIER_NODES_TO_COLLAPSE);
        let Some(tier) = tier.filter(|part| count(part) < nodes().count()) else { return Vec::new() };
        let actors = nodes().filter(|(_, part)| *part == tier).map(|(lane, _)| lane.actor);
        actors
            .filter(|actor| {
                !inputs.selection.contains_actor(*actor) && !self.auto_fit_target.actors.contains(actor)
            })
            .collect()
    }

    /// Scrolls the selected and focused lanes into view, once each time that they or the available height change.
    pub(super) fn scroll_lanes_into_view(&mut self, inputs: &TimelineInputs<'_>, available_height: f32) {
        let actors = [inputs.selection.actors(), &self.auto_fit_target.actors].concat();
        if self.last_revealed_actors_and_height.0 != actors
            || self.last_revealed_actors_and_height.1 != available_height
        {
            // The most important lane comes last, so it stays in view if they do not all fit.
            self.lane_scroll_offset = actors.iter().rev().fold(self.lane_scroll_offset, |scroll, actor| {
                self.lane_layout.scroll_offset_to_reveal(*actor, scroll, available_height)
            });
            self.last_revealed_actors_and_height = (actors, available_height);
        }
    }
}

impl TimelinePainter<'_> {
    /// Paints each lane's icon, part and ID, ending at `right_x`. Neighbouring lanes that are folded share one heading.
    pub(super) fn paint_lane_headings(
        &mut self,
        story: &TimelineData,
        parts: &[ActorKind],
        right_x: f32,
        selected: &[ActorId],
    ) {
        let palette = self.palette();
        let left = self.painter.clip_rect().left();
        let has_names = right_x - left > LANE_HEADING_BASE_WIDTH;
        let (rows, mut next) = (self.sight.rows, 0);
        while let (Some(lane), Some(part), Some((_, first))) =
            (story.lanes.get(next), parts.get(next), rows.lanes.get(next))
        {
            let folded =
                rows.lanes[next..].iter().take_while(|(actor, _)| rows.folded_nodes.contains(actor)).count();
            next += folded.max(1);
            let last = rows.lanes[next - 1].1;
            let y = self.sight.top + (first + last) / 2.0;
            if !self.room.y_range().contains(y) || folded > 0 && last - first < ICON_SIZE - 2.0 {
                continue;
            }
            let name = if folded > 0 { format!("×{folded}") } else { lane.name.to_string() };
            let colour = if selected.contains(&lane.actor) { palette.act } else { palette.soft };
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
