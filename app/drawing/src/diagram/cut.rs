//! Paints a cut through the lanes, with its past shaded.

use eframe::egui::{Pos2, Shape, Stroke};

use super::paint::Picture;
use crate::theme::{self, blend_colours};

const WIDTH: f32 = 3.0;

impl Picture<'_> {
    pub fn past_of_cut(&self) {
        let palette = theme::palette(self.ui);
        let painter = self.ui.painter();
        let geometry = &self.layout.geometry;
        let flow = geometry.flow;

        let fill = blend_colours(palette.canvas, palette.accent, 24);
        let at_start = |corner: Pos2| flow.pos(0.0, flow.across(corner.to_vec2()));
        for pair in geometry.cut.windows(2) {
            let quad =
                [at_start(pair[0]), pair[0], pair[1], at_start(pair[1])].map(|corner| corner + self.offset);
            painter.add(Shape::convex_polygon(quad.to_vec(), fill, Stroke::new(1.0, fill)));
        }
    }

    /// Paints the cut itself, once every lane has its point.
    pub fn cut(&self) {
        let palette = theme::palette(self.ui);
        let painter = self.ui.painter();
        let geometry = &self.layout.geometry;
        if !geometry.cut.is_empty() && self.diagram.cut.iter().all(Option::is_some) {
            let line = geometry.cut.iter().map(|corner| *corner + self.offset).collect();
            painter.line(line, Stroke::new(WIDTH, blend_colours(palette.canvas, palette.leader, 190)));
        }
    }
}
