//! The icons for what an actor is: a database, a lock service, a phone and so on.
//!
//! The canvas paints one for every actor in every frame, so each is a few plain strokes without round joints.

use sim::lab::roster::ActorIcon;

use super::pen::IconPen;

pub(super) fn draw_symbol(symbol: ActorIcon, pen: &IconPen<'_>) {
    for stroke in symbol_stroke_coordinates(symbol) {
        match **stroke {
            [x, y, radius @ 0..=2] => pen.fill_circle([x.into(), y.into()], f32::from(radius) + 0.4),
            [x, y, radius] => pen.stroke_circle([x.into(), y.into()], radius.into()),
            [left, top, right, bottom, radius] => {
                pen.stroke_rounded_rect(
                    [left.into(), top.into()],
                    [right.into(), bottom.into()],
                    radius.into(),
                );
            }
            _ => pen.draw_sharp_cornered_polyline(stroke),
        }
    }
}

/// Returns the shapes that make up an actor's icon, in icon grid units. A slice's length determines its shape: `[x, y, radius]`
/// is a circle (filled if the radius is at most 2), `[left, top, right, bottom, radius]` is a rounded rectangle, and anything
/// else is the `x, y` pairs of a polyline.
#[rustfmt::skip]
fn symbol_stroke_coordinates(symbol: ActorIcon) -> &'static [&'static [u8]] {
    match symbol {
        ActorIcon::Database => &[
            &[4, 5, 7, 3, 12, 2, 17, 3, 20, 5, 20, 19, 17, 21, 12, 22, 7, 21, 4, 19, 4, 5],
            &[4, 6, 7, 8, 12, 9, 17, 8, 20, 6],
            &[4, 12, 7, 14, 12, 15, 17, 14, 20, 12],
        ],
        ActorIcon::Log => &[&[1, 6, 23, 18, 2], &[7, 6, 7, 18], &[12, 6, 12, 18], &[17, 6, 17, 18]],
        ActorIcon::Controller => &[&[8, 2, 16, 9, 1], &[12, 9, 12, 20], &[4, 20, 4, 14, 20, 14, 20, 20], &[4, 20, 2], &[12, 20, 2], &[20, 20, 2]],
        ActorIcon::Lock => &[&[4, 11, 20, 22, 2], &[7, 11, 7, 6, 9, 3, 12, 2, 15, 3, 17, 6, 17, 11], &[12, 16, 1]],
        ActorIcon::Cache => &[&[12, 3, 22, 8, 12, 13, 2, 8, 12, 3], &[2, 13, 12, 18, 22, 13], &[2, 18, 12, 23, 22, 18]],
        ActorIcon::Index => &[&[2, 4, 21, 4], &[2, 11, 7, 11], &[2, 18, 7, 18], &[15, 14, 5], &[18, 17, 23, 22]],
        ActorIcon::Gateway => &[&[1, 12, 22, 12], &[7, 12, 14, 4, 22, 4], &[7, 12, 14, 20, 22, 20], &[21, 4, 2], &[21, 12, 2], &[21, 20, 2]],
        ActorIcon::Worker => &[
            &[12, 12, 7], &[12, 12, 2], &[12, 1, 12, 5], &[12, 19, 12, 23], &[1, 12, 5, 12], &[19, 12, 23, 12],
            &[4, 4, 7, 7], &[17, 17, 20, 20], &[20, 4, 17, 7], &[4, 20, 7, 17],
        ],
        ActorIcon::ServerlessFunction => &[&[5, 3, 9, 3, 17, 21, 21, 21], &[12, 10, 4, 22]],
        ActorIcon::Clock => &[&[12, 12, 10], &[12, 6, 12, 12, 16, 15]],
        ActorIcon::Bank => &[&[3, 9, 3, 7, 12, 2, 21, 7, 21, 9, 3, 9], &[6, 12, 6, 18], &[12, 12, 12, 18], &[18, 12, 18, 18], &[2, 21, 22, 21]],
        ActorIcon::Miner => &[&[3, 21, 18, 6], &[5, 3, 11, 3, 17, 7, 21, 13, 21, 19]],
        ActorIcon::Observer => &[&[2, 12, 6, 7, 12, 5, 18, 7, 22, 12, 18, 17, 12, 19, 6, 17, 2, 12], &[12, 12, 2]],
        ActorIcon::Accelerator => &[
            &[5, 5, 19, 19, 2], &[12, 12, 2], &[9, 1, 9, 5], &[15, 1, 15, 5], &[9, 19, 9, 23], &[15, 19, 15, 23],
            &[1, 9, 5, 9], &[1, 15, 5, 15], &[19, 9, 23, 9], &[19, 15, 23, 15],
        ],
        ActorIcon::MobileDevice => &[&[6, 2, 18, 22, 3], &[10, 18, 14, 18]],
        ActorIcon::Client => &[&[12, 7, 4], &[4, 22, 5, 18, 8, 15, 16, 15, 19, 18, 20, 22]],
        _ => &[&[3, 3, 21, 10, 2], &[3, 14, 21, 21, 2], &[6, 6, 9, 6], &[6, 17, 9, 17]],
    }
}
