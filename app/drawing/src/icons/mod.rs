//! Vector icons. They are painted rather than taken from a font, so they are available everywhere and stay sharp.
//!
//! Each icon is drawn on a 24-unit grid with a stroke two units wide, and [`paint_icon`] scales it to a pixel-aligned square of
//! any size. Icons are decorative: the surrounding control carries the accessible name.

mod pen;
mod stepping;
mod symbols;

use std::cell::RefCell;

use actions::icon::Icon;
use eframe::egui::{Color32, Painter, Pos2, Rect, Response, Sense, Shape, Ui, Vec2};
use sim::lab::roster::ActorIcon;
use sim::whiteboard::ItemIcon;

use pen::IconPen;
pub use stepping::StepIcon;

/// Paints an icon that is `size` points wide, centred on `centre` and aligned to the pixel grid.
pub fn paint_icon(painter: &Painter, icon: Icon, centre: Pos2, size: f32, colour: Color32) {
    paint_icon_on_background(painter, icon, centre, size, colour, Color32::TRANSPARENT);
}

/// Paints an icon like [`paint_icon`], on a known background colour. [`Icon::GuaranteeHolds`] and [`Icon::GuaranteeViolated`]
/// draw their mark in `background`, so that it looks cut out of their filled disc.
pub fn paint_icon_on_background(
    painter: &Painter,
    icon: Icon,
    centre: Pos2,
    size: f32,
    colour: Color32,
    background: Color32,
) {
    draw_icon(icon, &pixel_aligned_pen(painter, centre, size, colour), background);
}

/// Paints the icon for an actor's role, such as a database or a lock service, `size` points wide and centred on `centre`. It is
/// legible from about 12 points.
pub fn paint_actor_symbol(painter: &Painter, symbol: ActorIcon, centre: Pos2, size: f32, colour: Color32) {
    symbols::draw_symbol(symbol, &pixel_aligned_pen(painter, centre, size, colour));
}

/// The shapes of the icon of a diagram's item, for a picture that is drawn once and painted many times.
pub(crate) fn item_icon_shapes(icon: ItemIcon, square: Rect, colour: Color32) -> Vec<Shape> {
    let shapes = RefCell::new(Vec::new());
    let pen = IconPen::new(&shapes, square, colour);
    let draw = |icon| draw_icon(icon, &pen, Color32::TRANSPARENT);
    match icon {
        ItemIcon::Leader => draw(Icon::LeaderCrown),
        ItemIcon::StaleLeader => draw(Icon::StaleLeaderCrown),
        ItemIcon::Disk => symbols::draw_symbol(ActorIcon::Database, &pen),
        ItemIcon::Lock => symbols::draw_symbol(ActorIcon::Lock, &pen),
        ItemIcon::Clock => draw(Icon::Clock),
        ItemIcon::Yes => draw(Icon::Check),
        ItemIcon::No => draw(Icon::Close),
        ItemIcon::Actor(symbol) => symbols::draw_symbol(symbol, &pen),
    }
    shapes.into_inner()
}

/// Returns a pen that draws an icon in a square of `size` points around `centre`. The square's top-left corner is snapped to a
/// physical pixel, so that strokes stay sharp.
fn pixel_aligned_pen(painter: &Painter, centre: Pos2, size: f32, colour: Color32) -> IconPen<'_> {
    let pixel = 1.0 / painter.pixels_per_point();
    let whole = |points: f32| (points / pixel).round() * pixel;
    let corner = centre - Vec2::splat(size / 2.0);
    let square = Rect::from_min_size(Pos2::new(whole(corner.x), whole(corner.y)), Vec2::splat(size));
    IconPen::new(painter, square, colour)
}

/// Adds a decorative icon, `size` points wide, to the layout. It ignores input and has no accessible name.
pub fn show_icon(ui: &mut Ui, icon: Icon, size: f32, colour: Color32) -> Response {
    let (rect, response) = ui.allocate_exact_size(Vec2::splat(size), Sense::empty());
    paint_icon_on_background(
        ui.painter(),
        icon,
        rect.center(),
        size,
        colour,
        crate::theme::palette(ui).panel,
    );
    response
}

fn draw_icon(icon: Icon, pen: &IconPen<'_>, background: Color32) {
    match icon {
        Icon::Logo | Icon::LeaderCrown | Icon::StaleLeaderCrown | Icon::Theme | Icon::Link | Icon::Flag => {
            draw_emblem_icon(icon, pen)
        }
        Icon::Play
        | Icon::Pause
        | Icon::StepBack
        | Icon::StepForward
        | Icon::ToStart
        | Icon::ToEnd
        | Icon::PreviousEvent
        | Icon::NextEvent => draw_playback_icon(icon, pen),
        Icon::GuaranteeHolds | Icon::GuaranteeViolated | Icon::GuaranteeUndecided => {
            draw_verdict_icon(icon, pen, background)
        }
        Icon::Lightning
        | Icon::Restart
        | Icon::Hand
        | Icon::Scissors
        | Icon::Snail
        | Icon::Clock
        | Icon::Disk
        | Icon::Branch => draw_fault_icon(icon, pen),
        Icon::Undo | Icon::Redo | Icon::ArrowUp | Icon::ArrowDown | Icon::ArrowLeft | Icon::ArrowRight => {
            draw_arrow_icon(icon, pen);
        }
        _ => draw_common_ui_icon(icon, pen),
    }
}

/// Mirrors points horizontally about the grid's centre.
fn mirror_horizontally<const N: usize>(points: [[f32; 2]; N]) -> [[f32; 2]; N] {
    points.map(|[x, y]| [pen::ICON_GRID_SIZE - x, y])
}

fn draw_emblem_icon(icon: Icon, pen: &IconPen<'_>) {
    match icon {
        Icon::Logo => {
            pen.with_scaled_stroke_width(1.3).stroke_circle([12.0, 12.0], 10.2);
            pen.fill_circle([12.0, 12.0], 3.4);
        }
        Icon::LeaderCrown => {
            pen.fill_polygon(&[[2.0, 13.0], [22.0, 13.0], [22.0, 20.5], [2.0, 20.5]]);
            pen.fill_polygon(&[[2.0, 5.5], [10.5, 14.0], [10.5, 20.5], [2.0, 20.5]]);
            pen.fill_polygon(&[[12.0, 2.5], [19.5, 14.0], [19.5, 19.0], [4.5, 19.0], [4.5, 14.0]]);
            pen.fill_polygon(&[[22.0, 5.5], [22.0, 20.5], [13.5, 20.5], [13.5, 14.0]]);
        }
        Icon::StaleLeaderCrown => pen.draw_closed_polyline(&[
            [3.0, 6.5],
            [8.2, 11.5],
            [12.0, 4.0],
            [15.8, 11.5],
            [21.0, 6.5],
            [21.0, 19.5],
            [3.0, 19.5],
        ]),
        Icon::Theme => {
            pen.stroke_circle([12.0, 12.0], 9.0);
            pen.fill_circular_segment([12.0, 12.0], 9.0, -90, 90);
        }
        Icon::Link => {
            let mut half = vec![[11.7, 5.2], [13.5, 3.5]];
            half.extend(pen::arc_points([17.0, 7.0], 5.0, -135, 45));
            half.extend(pen::arc_points([14.0, 10.0], 5.0, 45, 145));
            pen.draw_polyline(&half);
            let other: Vec<[f32; 2]> = half.iter().map(|[x, y]| [24.0 - x, 24.0 - y]).collect();
            pen.draw_polyline(&other);
        }
        _ => {
            pen.draw_polyline(&[[5.0, 22.0], [5.0, 3.0]]);
            pen.fill_rounded_polygon(&[[5.0, 4.0], [19.0, 4.0], [16.0, 9.0], [19.0, 14.0], [5.0, 14.0]]);
        }
    }
}

fn draw_playback_icon(icon: Icon, pen: &IconPen<'_>) {
    const PLAY_TRIANGLE_POINTS: [[f32; 2]; 3] = [[7.0, 4.5], [18.5, 12.0], [7.0, 19.5]];
    const NARROW_PLAY_TRIANGLE_POINTS: [[f32; 2]; 3] = [[6.0, 5.0], [15.5, 12.0], [6.0, 19.0]];
    match icon {
        Icon::Play => pen.fill_rounded_polygon(&[[7.5, 4.0], [19.5, 12.0], [7.5, 20.0]]),
        Icon::Pause => {
            pen.fill_rounded_polygon(&[[6.5, 5.0], [8.5, 5.0], [8.5, 19.0], [6.5, 19.0]]);
            pen.fill_rounded_polygon(&[[15.5, 5.0], [17.5, 5.0], [17.5, 19.0], [15.5, 19.0]]);
        }
        Icon::StepForward => pen.draw_closed_polyline(&PLAY_TRIANGLE_POINTS),
        Icon::StepBack => pen.draw_closed_polyline(&mirror_horizontally(PLAY_TRIANGLE_POINTS)),
        Icon::ToStart => {
            pen.draw_polyline(&[[4.0, 4.5], [4.0, 19.5]]);
            pen.draw_closed_polyline(&[[19.5, 4.5], [8.5, 12.0], [19.5, 19.5]]);
        }
        Icon::ToEnd => {
            pen.draw_polyline(&[[20.0, 4.5], [20.0, 19.5]]);
            pen.draw_closed_polyline(&[[4.5, 4.5], [15.5, 12.0], [4.5, 19.5]]);
        }
        Icon::NextEvent => {
            pen.draw_closed_polyline(&NARROW_PLAY_TRIANGLE_POINTS);
            pen.fill_circle([20.5, 12.0], 2.2);
        }
        _ => {
            pen.draw_closed_polyline(&mirror_horizontally(NARROW_PLAY_TRIANGLE_POINTS));
            pen.fill_circle([3.5, 12.0], 2.2);
        }
    }
}

fn draw_verdict_icon(icon: Icon, pen: &IconPen<'_>, background: Color32) {
    const CHECK_MARK_POINTS: [[f32; 2]; 3] = [[7.0, 12.5], [10.6, 16.0], [17.0, 8.5]];
    if icon == Icon::GuaranteeUndecided {
        pen.stroke_circle([12.0, 12.0], 10.0);
        pen.with_scaled_stroke_width(1.1).draw_polyline(&[[7.5, 12.0], [16.5, 12.0]]);
        return;
    }
    pen.fill_circle([12.0, 12.0], 11.0);
    let mark = pen.with_colour(background).with_scaled_stroke_width(1.2);
    if icon == Icon::GuaranteeHolds {
        mark.draw_polyline(&CHECK_MARK_POINTS);
    } else {
        mark.draw_polyline(&[[8.0, 8.0], [16.0, 16.0]]);
        mark.draw_polyline(&[[16.0, 8.0], [8.0, 16.0]]);
    }
}

fn draw_arrow_icon(icon: Icon, pen: &IconPen<'_>) {
    const RIGHT_ARROWHEAD_POINTS: [[f32; 2]; 3] = [[13.0, 5.5], [19.5, 12.0], [13.0, 18.5]];
    const ARROW_SHAFT_POINTS: [[f32; 2]; 2] = [[4.5, 12.0], [19.5, 12.0]];
    let turned = |points: &[[f32; 2]]| -> Vec<[f32; 2]> {
        points
            .iter()
            .map(|[x, y]| match icon {
                Icon::ArrowLeft => [24.0 - x, *y],
                Icon::ArrowDown => [*y, *x],
                Icon::ArrowUp => [*y, 24.0 - x],
                _ => [*x, *y],
            })
            .collect()
    };
    match icon {
        Icon::Undo => {
            pen.draw_polyline(&[[8.5, 4.0], [3.5, 9.0], [8.5, 14.0]]);
            pen.draw_polyline(&[[3.5, 9.0], [14.5, 9.0]]);
            pen.draw_arc([14.5, 14.5], 5.5, -90, 90);
            pen.draw_polyline(&[[14.5, 20.0], [9.0, 20.0]]);
        }
        Icon::Redo => {
            pen.draw_polyline(&[[15.5, 4.0], [20.5, 9.0], [15.5, 14.0]]);
            pen.draw_polyline(&[[20.5, 9.0], [9.5, 9.0]]);
            pen.draw_arc([9.5, 14.5], 5.5, 90, 270);
            pen.draw_polyline(&[[9.5, 20.0], [15.0, 20.0]]);
        }
        _ => {
            pen.draw_polyline(&turned(&ARROW_SHAFT_POINTS));
            pen.draw_polyline(&turned(&RIGHT_ARROWHEAD_POINTS));
        }
    }
}

fn draw_fault_icon(icon: Icon, pen: &IconPen<'_>) {
    match icon {
        Icon::Lightning => {
            pen.fill_polygon(&[[14.5, 1.5], [14.0, 14.5], [4.0, 14.5]]);
            pen.fill_polygon(&[[9.5, 22.5], [10.0, 9.5], [20.0, 9.5]]);
            pen.fill_polygon(&[[9.0, 9.5], [14.3, 9.5], [15.0, 14.5], [9.8, 14.5]]);
        }
        Icon::Restart => {
            pen.draw_arc([11.5, 12.0], 8.5, 20, 315);
            pen.draw_polyline(&[[17.5, 6.0], [21.5, 9.8]]);
            pen.draw_polyline(&[[21.5, 3.8], [21.5, 9.8], [15.5, 9.8]]);
        }
        Icon::Hand => {
            let finger = pen.with_scaled_stroke_width(1.25);
            for (x, top) in [(8.2, 6.0), (11.6, 3.5), (15.0, 4.5), (18.4, 7.5)] {
                finger.draw_polyline(&[[x, top], [x, 14.0]]);
            }
            finger.draw_polyline(&[[3.8, 11.5], [7.5, 16.5]]);
            pen.fill_rounded_polygon(&[
                [8.0, 13.0],
                [18.6, 13.0],
                [18.6, 16.5],
                [16.0, 21.0],
                [10.5, 21.0],
                [7.0, 16.5],
            ]);
        }
        Icon::Scissors => {
            pen.stroke_circle([6.0, 6.0], 3.2);
            pen.stroke_circle([6.0, 18.0], 3.2);
            pen.draw_polyline(&[[8.6, 7.8], [20.5, 17.5]]);
            pen.draw_polyline(&[[8.6, 16.2], [20.5, 6.5]]);
        }
        Icon::Snail => {
            let mut shell = pen::arc_points([14.5, 12.0], 2.2, 0, 180);
            shell.extend(pen::arc_points([15.0, 12.0], 2.7, 180, 225));
            pen.draw_polyline(&shell);
            pen.stroke_circle([14.5, 11.5], 6.2);
            pen.draw_polyline(&[[1.8, 8.0], [3.6, 11.0], [3.8, 17.0], [5.6, 20.0], [21.5, 20.0]]);
            pen.draw_polyline(&[[6.2, 7.5], [3.8, 11.0]]);
        }
        Icon::Clock => {
            pen.stroke_circle([12.0, 12.0], 9.5);
            pen.draw_polyline(&[[12.0, 6.5], [12.0, 12.3], [16.0, 14.5]]);
        }
        Icon::Disk => {
            let ellipse = |top: f32, from: i32, to: i32| -> Vec<[f32; 2]> {
                pen::arc_points([0.0, 0.0], 1.0, from, to)
                    .into_iter()
                    .map(|[x, y]| [12.0 + x * 8.5, top + y * 3.2])
                    .collect()
            };
            pen.draw_polyline(&ellipse(5.2, 0, 360));
            pen.draw_polyline(&ellipse(12.0, 0, 180));
            pen.draw_polyline(&ellipse(18.8, 0, 180));
            pen.draw_polyline(&[[3.5, 5.2], [3.5, 18.8]]);
            pen.draw_polyline(&[[20.5, 5.2], [20.5, 18.8]]);
        }
        _ => {
            pen.stroke_circle([6.0, 19.0], 2.6);
            pen.stroke_circle([6.0, 5.0], 2.6);
            pen.stroke_circle([18.0, 7.0], 2.6);
            pen.draw_polyline(&[[6.0, 7.6], [6.0, 16.4]]);
            pen.draw_polyline(&[[18.0, 9.6], [17.0, 12.0], [14.0, 13.6], [6.0, 14.6]]);
        }
    }
}

fn draw_common_ui_icon(icon: Icon, pen: &IconPen<'_>) {
    match icon {
        Icon::Search => {
            pen.stroke_circle([10.5, 10.5], 6.8);
            pen.draw_polyline(&[[15.5, 15.5], [21.0, 21.0]]);
        }
        Icon::Menu => [6.0, 12.0, 18.0].into_iter().for_each(|y| pen.draw_polyline(&[[3.5, y], [20.5, y]])),
        Icon::More => [5.0, 12.0, 19.0].into_iter().for_each(|x| pen.fill_circle([x, 12.0], 2.0)),
        Icon::ChevronUp => pen.draw_polyline(&[[5.5, 15.5], [12.0, 9.0], [18.5, 15.5]]),
        Icon::ChevronDown => pen.draw_polyline(&[[5.5, 8.5], [12.0, 15.0], [18.5, 8.5]]),
        Icon::ChevronLeft => pen.draw_polyline(&[[15.5, 5.5], [9.0, 12.0], [15.5, 18.5]]),
        Icon::ChevronRight => pen.draw_polyline(&[[8.5, 5.5], [15.0, 12.0], [8.5, 18.5]]),
        Icon::Close => {
            pen.draw_polyline(&[[5.5, 5.5], [18.5, 18.5]]);
            pen.draw_polyline(&[[18.5, 5.5], [5.5, 18.5]]);
        }
        Icon::Check => pen.draw_polyline(&[[4.5, 12.5], [9.8, 18.0], [19.5, 6.5]]),
        Icon::Plus => {
            pen.draw_polyline(&[[12.0, 4.5], [12.0, 19.5]]);
            pen.draw_polyline(&[[4.5, 12.0], [19.5, 12.0]]);
        }
        Icon::Minus => pen.draw_polyline(&[[4.5, 12.0], [19.5, 12.0]]),
        Icon::Gear => {
            pen.stroke_circle([12.0, 12.0], 6.4);
            pen.fill_circle([12.0, 12.0], 2.2);
            for steps in (0..72).step_by(9) {
                let way = pen::unit_vector(steps);
                pen.with_scaled_stroke_width(1.3).draw_polyline(&[
                    [12.0 + way.x * 7.2, 12.0 + way.y * 7.2],
                    [12.0 + way.x * 9.6, 12.0 + way.y * 9.6],
                ]);
            }
        }
        Icon::Copy => {
            pen.stroke_rounded_rect([8.5, 8.5], [20.5, 20.5], 2.5);
            pen.draw_polyline(&[
                [5.5, 15.5],
                [4.5, 15.5],
                [3.5, 14.5],
                [3.5, 4.5],
                [4.5, 3.5],
                [14.5, 3.5],
                [15.5, 4.5],
            ]);
        }
        _ => {
            pen.stroke_circle([12.0, 12.0], 9.8);
            pen.draw_arc([12.0, 9.8], 2.9, -170, 80);
            pen.draw_polyline(&[[12.3, 12.6], [12.0, 13.8]]);
            pen.fill_circle([12.0, 17.2], 1.4);
        }
    }
}
