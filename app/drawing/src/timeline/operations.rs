//! Draws client operations: a box on the client's lane from invocation to completion, labelled inside or above.
//!
//! Successful operations that are too narrow for a box are merged into a band, so the unanswered ones stand out.

use actions::causal_filter::CausalVisibility;
use actions::within::Within;
use eframe::egui::{Align2, CornerRadius, Rect, Shape, Stroke, StrokeKind, epaint::RectShape, pos2, vec2};
use run::sorting::SharedSort;
use sim::trace::timeline_data::{OperationOutcome, OperationRecord};
use sim::{ActorId, OperationId, Time, TimelineData};

use super::paint::TimelinePainter;
use crate::canvas::labels::LabelStyle;
use crate::canvas::overlap::PaintedElementKind;
use crate::canvas::primitives;
use crate::theme::{TextSize, blend_colours, spacing};

/// The minimum width, in points, at which a successful operation gets its own box. Narrower ones are drawn as thin bars, which
/// merge with their neighbours.
const MIN_OPERATION_BOX_WIDTH: f32 = 7.0;
/// The gap, in points, below which the bars of a client's consecutive short operations are merged into one.
const OPERATION_BAR_MERGE_GAP: f32 = 2.5;
/// The average width per visible operation, in points, needed to label every operation box. With less, only boxes that are wide,
/// selected, in the counterexample or of unknown outcome are labelled.
const MIN_WIDTH_TO_LABEL_ALL: f32 = 9.0;
/// The most operations that may be in view for labels to be placed beside their boxes when there is no space above. With so few,
/// a label is unlikely to cover another box.
const MAX_OPERATIONS_FOR_SIDE_LABELS: usize = 8;
/// The maximum number of client operations that get a label in one frame.
const MAX_OPERATION_LABELS: usize = 160;

impl TimelinePainter<'_> {
    /// The rectangle of an operation's box, or `None` if it is not visible. An operation that has not completed extends to the
    /// time `end`.
    pub fn operation_rect(&self, operation: &OperationRecord, end: Time) -> Option<Rect> {
        let now = self.sight.shown;
        if !self.sight.future && operation.invoked > now
            || self.operation_visibility(operation) == CausalVisibility::Hidden
        {
            return None;
        }
        let y = self.sight.top + self.sight.rows.lane_y(operation.client)?;
        let until = operation.completed.unwrap_or(end).max(operation.invoked);
        let until = if self.sight.future { until } else { until.min(now) };
        let (left, right) = (self.sight.axis.time_to_x(operation.invoked), self.sight.axis.time_to_x(until));
        let half = (self.sight.rows.step * 0.34).within(6.5, 9.0);
        let rect = Rect::from_min_max(pos2(left, y - half), pos2(right.max(left + 3.0), y + half));
        (rect.right() >= self.room.left() && rect.left() <= self.room.right()).then_some(rect)
    }

    fn operation_visibility(&self, operation: &OperationRecord) -> CausalVisibility {
        self.sight.lens.map_or(CausalVisibility::Normal, |lens| lens.operation_visibility(operation))
    }

    /// Paints the operations on the clients' lanes, highlighting those in the counterexample `proof` and the `selected` one.
    /// Returns the rectangles of the visible operations, for hit testing.
    pub fn paint_operations(
        &mut self,
        story: &TimelineData,
        proof: &[OperationId],
        selected: Option<OperationId>,
    ) -> Vec<(Rect, OperationId)> {
        let (first, last) = self.sight.axis.visible_time_range();
        let until = story.operations.partition_point(|operation| operation.invoked <= last);
        let begun = story.operations.get(..until).unwrap_or_default();
        let in_sight = begun.iter().filter(|operation| operation.completed.is_none_or(|at| at >= first));
        let seen: Vec<(Rect, &OperationRecord)> = in_sight
            .filter_map(|operation| self.operation_rect(operation, story.end).map(|rect| (rect, operation)))
            .collect();
        let in_proof = |operation: &OperationRecord| proof.contains(&operation.id);
        let is_selected = |operation: &OperationRecord| selected == Some(operation.id);
        let mut bands: Vec<(ActorId, Rect)> = Vec::new();
        let mut boxes = Vec::new();
        for (rect, operation) in &seen {
            let plain =
                operation.outcome == OperationOutcome::Ok && !in_proof(operation) && !is_selected(operation);
            if !plain || rect.width() >= MIN_OPERATION_BOX_WIDTH || self.is_result_not_yet_known(operation) {
                boxes.push((*rect, *operation));
                continue;
            }
            let bar = rect.shrink2(vec2(0.0, rect.height() * 0.22));
            let mine = bands.iter_mut().rev().take(32).find(|(client, _)| *client == operation.client);
            match mine {
                Some((_, band)) if bar.left() - band.right() < OPERATION_BAR_MERGE_GAP => {
                    *band = band.union(bar)
                }
                _ => bands.push((operation.client, bar)),
            }
        }
        self.paint_merged_operation_bars(&bands);
        for (rect, operation) in &boxes {
            self.paint_operation_box(*rect, operation, in_proof(operation), is_selected(operation));
        }
        // Label the counterexample and the selection first, then unanswered operations, then the rest if space remains.
        let few = seen.len() as f32 * MIN_WIDTH_TO_LABEL_ALL < self.room.width();
        let rank = |operation: &OperationRecord| match operation.outcome {
            _ if in_proof(operation) || is_selected(operation) => 0,
            OperationOutcome::Unknown => 1,
            OperationOutcome::Pending => 2,
            OperationOutcome::Ok | OperationOutcome::Failed => 3,
        };
        // A client may have concurrent operations, so each label ends where the next box begins.
        let mut next: Vec<(ActorId, f32)> = Vec::new();
        for (rect, operation) in boxes.iter_mut().rev() {
            let left = rect.left();
            match next.iter_mut().find(|(client, _)| *client == operation.client) {
                Some((_, until)) => {
                    rect.max.x = rect.right().min(*until);
                    *until = left;
                }
                None => next.push((operation.client, left)),
            }
        }
        let mut named: Vec<_> =
            boxes.into_iter().rev().map(|(rect, operation)| (rank(operation), rect, operation)).collect();
        // Within the counterexample, label the earliest operation first, because the others follow from it.
        named.order_by(|(rank, _, operation)| (*rank, if *rank == 0 { operation.id.0 } else { 0 }));
        for (rank, rect, operation) in named.into_iter().take(MAX_OPERATION_LABELS) {
            if few || rank < 2 || rect.width() > 60.0 {
                self.paint_operation_label(
                    rect,
                    operation,
                    in_proof(operation),
                    seen.len() <= MAX_OPERATIONS_FOR_SIDE_LABELS,
                );
            }
        }
        seen.into_iter().map(|(rect, operation)| (rect, operation.id)).collect()
    }

    /// Paints the grey bars that stand in for successful operations too narrow for their own boxes. Each entry of `bands` is a
    /// client and the rectangle of one merged bar.
    fn paint_merged_operation_bars(&mut self, bands: &[(ActorId, Rect)]) {
        let palette = self.palette();
        let now = self.sight.axis.time_to_x(self.sight.shown);
        for (_, band) in bands {
            for (part, grey) in
                [(band.with_max_x(band.right().min(now)), 110), (band.with_min_x(band.left().max(now)), 200)]
            {
                if part.width() > 0.0 {
                    let colour = blend_colours(palette.soft, palette.canvas, grey);
                    self.shapes.push(Shape::rect_filled(part, CornerRadius::same(1), colour));
                }
            }
        }
    }

    fn paint_operation_box(
        &mut self,
        rect: Rect,
        operation: &OperationRecord,
        in_counterexample: bool,
        selected: bool,
    ) {
        let palette = self.palette();
        let colour = if in_counterexample {
            palette.broken
        } else {
            self.faded_if_future(palette.soft, operation.invoked)
        };
        let colour = self.dim_for_causal_visibility(colour, self.operation_visibility(operation));
        let stroke = Stroke::new(
            if in_counterexample { spacing::LINE_WIDTH + 0.3 } else { spacing::LINE_WIDTH },
            colour,
        );
        let round = CornerRadius::same(4);
        let open = matches!(operation.outcome, OperationOutcome::Pending | OperationOutcome::Unknown)
            || self.is_result_not_yet_known(operation);
        let ground = if in_counterexample { palette.broken_background } else { palette.canvas };
        if !open {
            self.shapes.push(RectShape::new(rect, round, ground, stroke, StrokeKind::Inside).into());
        } else {
            // The box is open on the right, because the operation's end is unknown.
            let left = CornerRadius { nw: 4, sw: 4, ne: 0, se: 0 };
            self.shapes.push(Shape::rect_filled(rect, left, ground));
            let inner = rect.shrink(stroke.width / 2.0);
            let (l, r, t, b) = (inner.left(), rect.right(), inner.top(), inner.bottom());
            let line = vec![
                pos2(r, t),
                pos2(l + 3.0, t),
                pos2(l, t + 3.0),
                pos2(l, b - 3.0),
                pos2(l + 3.0, b),
                pos2(r, b),
            ];
            self.shapes.push(Shape::line(line, stroke));
        }
        if !open && operation.outcome == OperationOutcome::Failed && rect.width() > 12.0 {
            let at = rect.right_center() - vec2(7.0, 0.0);
            primitives::push_cross(&mut self.shapes, at, 2.5, Stroke::new(spacing::LINE_WIDTH, colour));
        }
        if selected {
            let ring = Stroke::new(spacing::HIGHLIGHT_RING_STROKE_WIDTH, palette.accent);
            self.shapes.push(Shape::rect_stroke(
                rect.expand(3.0),
                CornerRadius::same(6),
                ring,
                StrokeKind::Middle,
            ));
        }
    }

    /// Whether an operation's result must be hidden. That is so if future events are hidden and it completes after the playhead.
    /// It is also so if the timeline shows only what one actor knows, and that actor has not learned the result.
    fn is_result_not_yet_known(&self, operation: &OperationRecord) -> bool {
        let begun = self.operation_visibility(operation) == CausalVisibility::OnlyStartKnownToObserver;
        begun || !self.sight.future && operation.completed.is_some_and(|at| at > self.sight.shown)
    }

    /// Paints the label of the operation whose box is `rect`. The label goes inside the box if it fits and otherwise above it,
    /// and is omitted if it would overlap another. If the lanes have no space above the boxes, it goes beside the box instead,
    /// but only when `in_counterexample` or `has_few_operations` (few are in view) is set.
    fn paint_operation_label(
        &mut self,
        rect: Rect,
        operation: &OperationRecord,
        in_counterexample: bool,
        has_few_operations: bool,
    ) {
        let palette = self.palette();
        let text = if self.is_result_not_yet_known(operation) {
            operation.label.to_string()
        } else {
            operation.result_label()
        };
        let style = LabelStyle::monospace(TextSize::Small);
        let size = self.labels.cached_galley(self.painter, style, &text).size();
        let colour = if in_counterexample {
            palette.broken
        } else {
            self.faded_if_future(palette.text, operation.invoked)
        };
        let colour = self.dim_for_causal_visibility(colour, self.operation_visibility(operation));
        let visible = rect.intersect(self.room);
        if visible.width() >= size.x + 12.0 {
            let at = visible.left_center() + vec2(6.0, 0.0);
            // A crown may cover the box's left end.
            let indent = (visible.width() - size.x - 12.0).min(28.0);
            let _ = [at, at + vec2(indent, 0.0)].into_iter().any(|at| {
                self.paint_text_unless_overlapping(
                    PaintedElementKind::OperationLabel,
                    (at, Align2::LEFT_CENTER),
                    style,
                    &text,
                    colour,
                )
            });
            return;
        }
        if self.sight.rows.is_client_label_space_insufficient {
            // Above the box is another lane, so the label goes beside it, if the operation is worth one.
            let beside = [
                (rect.right_center() + vec2(4.0, 0.0), Align2::LEFT_CENTER),
                (rect.left_center() - vec2(4.0, 0.0), Align2::RIGHT_CENTER),
            ];
            for place in beside.into_iter().filter(|_| in_counterexample || has_few_operations) {
                let ground = place.1.anchor_size(place.0, size);
                if self.room.contains_rect(ground) && self.is_clear_of_labels(ground) {
                    self.shapes.push(Shape::rect_filled(ground, CornerRadius::same(3), palette.canvas));
                    self.paint_text_unless_overlapping(
                        PaintedElementKind::OperationLabel,
                        place,
                        style,
                        &text,
                        colour,
                    );
                    break;
                }
            }
            return;
        }
        let half = size.x / 2.0;
        // Centre the label above its box, clear of the playhead. A counterexample's label may shift sideways to avoid
        // another.
        let now = self.sight.axis.time_to_x(self.sight.shown);
        let crosses = |middle: f32| (middle - now).abs() < half + 3.0;
        let is_free = |middle: f32| {
            let ground = Align2::CENTER_BOTTOM.anchor_size(pos2(middle, rect.top()), size);
            !crosses(middle) && self.room.x_range().contains(middle + half) && self.is_clear_of_labels(ground)
        };
        let over = in_counterexample.then_some([rect.center().x, rect.left() + half, rect.right() - half]);
        let usual = rect.center().x.min(self.room.right() - half);
        let usual = if crosses(usual) { now - half - 4.0 } else { usual };
        let middle = over.into_iter().flatten().find(|middle| is_free(*middle)).unwrap_or(usual);
        // If the label is wider than the timeline, keep its start visible.
        let above = pos2(middle.max(self.room.left() + half), rect.top());
        let place = (above, Align2::CENTER_BOTTOM);
        // Paint a background, because arrows run under the label.
        let ground = place.1.anchor_size(place.0, size).shrink2(vec2(-2.0, 1.0));
        if self.is_clear_of_labels(ground) {
            self.shapes.push(Shape::rect_filled(ground, CornerRadius::same(3), palette.canvas));
        }
        self.paint_text_unless_overlapping(PaintedElementKind::OperationLabel, place, style, &text, colour);
    }
}
