//! Where times and lanes are on screen. Time runs to the right or, on a phone, downwards.

use drawing::theme::spacing;
use eframe::egui::{Pos2, Rect, Ui, Vec2, pos2, vec2};
use lessons::history_editor::{END_OF_TIME, Operation};

/// In a narrower figure, time runs downwards.
const MIN_HORIZONTAL_WIDTH: f32 = 600.0;
/// The room for the clients' names before time 0.
const HEADER: f32 = spacing::TOUCH_CONTROL_HEIGHT;
/// The room after the end of time, for the axis's arrowhead.
const TAIL: f32 = 12.0;

#[derive(Clone, Copy)]
pub(super) struct Geometry {
    pub rect: Rect,
    pub is_vertical: bool,
    /// The length of one unit of time, in points.
    pub unit: f32,
    /// The distance between lanes.
    pub pitch: f32,
    /// An operation's size across its lane.
    pub thickness: f32,
    lanes: usize,
}

impl Geometry {
    pub fn allocate(ui: &mut Ui, lanes: usize) -> Self {
        let width = ui.available_width();
        let is_vertical = width < MIN_HORIZONTAL_WIDTH;
        let duration = END_OF_TIME as f32;

        let (unit, pitch, thickness, height) = if is_vertical {
            // The shortest operation is as long as a fingertip.
            let unit = spacing::TOUCH_CONTROL_HEIGHT / 2.0;
            let pitch = ((width - 12.0) / lanes as f32).max(24.0);
            (unit, pitch, (pitch * 0.78).min(112.0), HEADER + unit * duration + TAIL)
        } else {
            let pitch = if lanes > 3 { 90.0 } else { 104.0 };
            ((width - HEADER - TAIL) / duration, pitch, 56.0, pitch * lanes as f32 + 24.0)
        };
        let (_, rect) = ui.allocate_space(vec2(width, height));
        Self { rect, is_vertical, unit, pitch, thickness, lanes }
    }

    /// The direction of time.
    pub fn along(&self) -> Vec2 {
        if self.is_vertical { Vec2::DOWN } else { Vec2::RIGHT }
    }

    /// The direction in which the lanes follow each other.
    pub fn across(&self) -> Vec2 {
        if self.is_vertical { Vec2::RIGHT } else { Vec2::DOWN }
    }

    /// The point at this time on the middle of a lane.
    pub fn at(&self, time: f32, lane: usize) -> Pos2 {
        self.rect.min
            + self.along() * (HEADER + time * self.unit)
            + self.across() * (lane as f32 + 0.5) * self.pitch
    }

    /// The point at this time on the time axis, which follows the last lane.
    pub fn on_axis(&self, time: f32) -> Pos2 {
        self.at(time, self.lanes - 1) + self.across() * (self.pitch / 2.0 + 4.0)
    }

    /// The lane that is nearest to a point.
    pub fn lane_at(&self, point: Pos2) -> usize {
        (((point - self.rect.min).dot(self.across()) / self.pitch) as usize).min(self.lanes - 1)
    }

    /// The part of a lane between two times.
    pub fn span(&self, start: f32, end: f32, lane: usize) -> Rect {
        let half = self.across() * self.thickness / 2.0;
        Rect::from_two_pos(self.at(start, lane) - half, self.at(end, lane) + half)
    }

    /// An operation's box, which leaves a gap to one that it touches.
    pub fn bar(&self, operation: &Operation) -> Rect {
        self.span(operation.start as f32, operation.end as f32, operation.client).shrink2(self.along() * 1.5)
    }

    /// The box of a client's name.
    pub fn header(&self, lane: usize) -> Rect {
        Rect::from_center_size(self.at(0.0, lane) - self.along() * HEADER / 2.0, Vec2::splat(HEADER))
    }

    /// Where the word “time” ends.
    pub fn axis_label(&self) -> Pos2 {
        if self.is_vertical {
            pos2(self.rect.right(), self.at(0.0, 0).y - 16.0)
        } else {
            self.on_axis(END_OF_TIME as f32) + vec2(TAIL, 5.0)
        }
    }
}
