//! The icons of the debugger's step buttons. Each is an arrow that moves relative to a dot, which stands for a call.

use eframe::egui::{Color32, Painter, Pos2};

#[derive(Clone, Copy)]
pub enum StepIcon {
    Back,
    Over,
    Into,
    Out,
}

impl StepIcon {
    pub fn paint(self, painter: &Painter, centre: Pos2, size: f32, colour: Color32) {
        let pen = super::pixel_aligned_pen(painter, centre, size, colour);
        pen.fill_circle([12.0, 20.0], 2.6);
        match self {
            Self::Back => {
                pen.draw_arc([12.0, 15.0], 10.0, 200, 345);
                pen.draw_polyline(&[[2.0, 4.5], [2.0, 12.0], [9.5, 12.0]]);
            }
            Self::Over => {
                pen.draw_arc([12.0, 15.0], 10.0, 195, 340);
                pen.draw_polyline(&[[22.0, 4.5], [22.0, 12.0], [14.5, 12.0]]);
            }
            Self::Into => {
                pen.draw_polyline(&[[12.0, 1.5], [12.0, 13.5]]);
                pen.draw_polyline(&[[6.5, 8.0], [12.0, 13.5], [17.5, 8.0]]);
            }
            Self::Out => {
                pen.draw_polyline(&[[12.0, 1.5], [12.0, 13.5]]);
                pen.draw_polyline(&[[6.5, 7.0], [12.0, 1.5], [17.5, 7.0]]);
            }
        }
    }
}
