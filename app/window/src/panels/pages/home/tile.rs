//! Cards and tiles, and their grids. A tile is a thumbnail with a title, and becomes a list row on phones.

use std::sync::Arc;

use actions::icon::Icon;
use drawing::icons;
use drawing::theme::{self, FontWeight, TextSize, spacing};
use drawing::widgets::{self, layout_limited_lines, paint_focus_ring};
use eframe::egui::{
    Color32, CornerRadius, CursorIcon, Galley, Id, Rect, Response, Role, Sense, Stroke, StrokeKind, Ui, Vec2,
    pos2, vec2,
};

use super::flow_layout;
use super::thumbnail::{ThumbnailCache, ThumbnailSubject};

/// How a tile marks its lesson: as finished (with a tick), as recommended next (with a coloured border), or not at all.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LessonProgressMark {
    Unmarked,
    /// The lesson is the one recommended next. Its tile gets a border in the accent colour.
    Recommended,
    Done,
}

/// The contents of a home page tile: a cluster thumbnail, a title and a subtitle.
pub struct ThumbnailTile<'a> {
    /// Which run the tile's thumbnail depicts: a lab's, a lesson's or the open one.
    pub thumbnail_subject: ThumbnailSubject<'a>,
    pub title: &'a str,
    /// The short text below the title.
    pub subtitle: &'a str,
    /// The description for screen readers.
    pub accessible_description: &'a str,
    pub progress_mark: LessonProgressMark,
}

/// The geometry of a grid of tiles.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct TileGrid {
    pub column_count: usize,
    /// The size of one tile, in points.
    pub tile_size: Vec2,
    /// The horizontal gap between tiles, in points.
    pub gap: f32,
    /// Whether tiles are list rows, with the thumbnail beside the text.
    pub is_list_layout: bool,
    /// The total number of text lines for a tile's title and subtitle. The title takes at most two.
    text_line_count: usize,
}

/// The minimum width of a tile that is not a list row, in points.
const MIN_TILE_WIDTH: f32 = 180.0;
/// A thumbnail's height, as a fraction of its width.
const THUMBNAIL_ASPECT: f32 = 0.6;
/// The gap between the thumbnail and the text of a tile in the list layout, in points.
const THUMBNAIL_TEXT_GAP: f32 = 12.0;

/// The size of a thumbnail in a list row that is `row_width` points wide.
fn list_thumbnail_size(row_width: f32) -> Vec2 {
    let width = (row_width - 184.0).min(200.0).max(row_width * 0.3).floor();
    vec2(width, (width * THUMBNAIL_ASPECT).round())
}

fn card_gap(width: f32) -> f32 {
    if width < 520.0 { 10.0 } else { spacing::WIDE_GAP }
}

/// Returns how many columns of at least `min_card_width` points fit into `width`, and the width of each.
pub(super) fn columns(width: f32, min_card_width: f32) -> (usize, f32) {
    let gap = card_gap(width);
    let count = ((width + gap) / (min_card_width + gap)).floor().max(1.0);
    (count as usize, ((width + gap) / count - gap).floor())
}

/// Allocates a grid of `count` cards, and returns their rectangles.
pub(super) fn allocate_cards(ui: &mut Ui, count: usize, min_width: f32, height: f32) -> Vec<Rect> {
    let width = ui.available_width();
    let (column_count, card_width) = columns(width, min_width);
    let size = vec2(card_width, height);
    let step = size + Vec2::splat(card_gap(width));
    let (_, grid) = ui.allocate_space(vec2(width, count.div_ceil(column_count) as f32 * step.y));

    let corner = |index: usize| vec2((index % column_count) as f32, (index / column_count) as f32) * step;
    (0..count).map(|index| Rect::from_min_size(grid.min + corner(index), size)).collect()
}

/// Shows the frame of a card that acts as a button. The caller paints the contents.
pub(super) fn show_card(ui: &Ui, rect: Rect, id: Id, name: &str, description: &str) -> Response {
    let response = ui.interact(rect, id, Sense::click());
    widgets::set_accessible_name(ui, &response, Role::Button, name);
    ui.ctx().accesskit_node_builder(response.id, |node| node.set_description(description));
    if response.gained_focus() {
        ui.scroll_to_rect(rect.expand(spacing::SECTION_GAP), None);
    }

    if ui.is_rect_visible(rect) {
        let fill = widgets::hover_or_press_fill(ui, &response, theme::palette(ui).panel);
        ui.painter().rect(
            rect,
            spacing::CARD_CORNER_RADIUS,
            fill,
            theme::divider_stroke(ui),
            StrokeKind::Inside,
        );
        paint_focus_ring(ui, &response, rect, spacing::CARD_CORNER_RADIUS);
    }
    response.on_hover_cursor(CursorIcon::PointingHand)
}

/// Returns the height of a tile's text, in points: two lines in the title's font and `line_count - 2` lines in the subtitle's.
fn tile_text_height(line_count: usize) -> f32 {
    2.0 * TextSize::Body.line_height() + (line_count - 2) as f32 * TextSize::Secondary.line_height()
}

impl TileGrid {
    /// Creates a grid with as many columns as fit into `width`, for tiles with a title and a short subtitle.
    pub fn for_width(width: f32) -> Self {
        Self::new(width, 3)
    }

    /// Like [`TileGrid::for_width`], but with room for a title of 30 characters and a subtitle of 40.
    pub fn for_width_with_long_subtitles(width: f32) -> Self {
        Self::new(width, 4)
    }

    fn new(width: f32, line_count: usize) -> Self {
        if width < 520.0 {
            let tile_size = vec2(
                width,
                list_thumbnail_size(width).y.max(tile_text_height(line_count)) + spacing::STANDARD_GAP,
            );
            return Self {
                column_count: 1,
                tile_size,
                gap: 0.0,
                is_list_layout: true,
                text_line_count: line_count,
            };
        }
        let gap = card_gap(width);
        let (column_count, across) = columns(width, MIN_TILE_WIDTH);
        let tile_size = vec2(
            across,
            (across * THUMBNAIL_ASPECT).round() + spacing::STANDARD_GAP + tile_text_height(line_count),
        );
        Self { column_count, tile_size, gap, is_list_layout: false, text_line_count: line_count }
    }

    /// The x offset of a column's left edge.
    pub fn column_left_x(&self, column: usize) -> f32 {
        column as f32 * (self.tile_size.x + self.gap)
    }

    /// The rectangle of the thumbnail within `tile`.
    pub fn thumbnail_rect(&self, tile: Rect) -> Rect {
        if self.is_list_layout {
            let size = list_thumbnail_size(tile.width());
            let top = tile.center().y - size.y / 2.0;
            return Rect::from_min_size(pos2(tile.left(), top.round()), size);
        }
        Rect::from_min_size(
            tile.min,
            vec2(
                tile.width(),
                tile.height() - spacing::STANDARD_GAP - tile_text_height(self.text_line_count),
            ),
        )
    }
}

/// Lays out a tile's text within the width and the number of lines that `grid` allows. Returns `[title, subtitle]`.
fn lay_out_title_and_subtitle(
    ui: &Ui,
    grid: TileGrid,
    tile: &ThumbnailTile<'_>,
    subtitle_colour: Color32,
) -> [Arc<Galley>; 2] {
    let width = if grid.is_list_layout {
        grid.tile_size.x - list_thumbnail_size(grid.tile_size.x).x - THUMBNAIL_TEXT_GAP
    } else {
        grid.tile_size.x
    };
    let title = layout_limited_lines(
        ui,
        tile.title,
        (TextSize::Body, FontWeight::Semibold),
        theme::palette(ui).text,
        (width, 2),
    );
    let left = grid.text_line_count - title.rows.len().min(2);
    let note = layout_limited_lines(
        ui,
        tile.subtitle,
        (TextSize::Secondary, FontWeight::Regular),
        subtitle_colour,
        (width, left),
    );
    [title, note]
}

/// Shows a clickable home page tile in `rect`: a cluster thumbnail with a title and a subtitle.
pub fn show_tile(
    ui: &Ui,
    thumbnails: &mut ThumbnailCache,
    grid: TileGrid,
    rect: Rect,
    id: Id,
    tile: &ThumbnailTile<'_>,
) -> Response {
    let palette = theme::palette(ui);
    let response = ui.interact(rect, id, Sense::click());
    widgets::set_accessible_name(ui, &response, Role::Button, tile.title);
    ui.ctx().accesskit_node_builder(response.id, |node| node.set_description(tile.accessible_description));
    if response.gained_focus() {
        ui.scroll_to_rect(rect.expand(spacing::SECTION_GAP), None);
    }
    if !ui.is_rect_visible(rect) {
        return response;
    }
    let frame = grid.thumbnail_rect(rect);
    let corner = CornerRadius::same(if grid.is_list_layout {
        spacing::CONTROL_CORNER_RADIUS
    } else {
        spacing::CARD_CORNER_RADIUS
    });
    let line = match tile.progress_mark {
        LessonProgressMark::Recommended => Stroke::new(spacing::LINE_WIDTH, palette.accent),
        LessonProgressMark::Unmarked | LessonProgressMark::Done => theme::divider_stroke(ui),
    };
    let fill = widgets::hover_or_press_fill(ui, &response, palette.panel);
    ui.painter().rect(frame, corner, fill, line, StrokeKind::Inside);
    thumbnails.paint(ui, frame, tile.thumbnail_subject);
    if tile.progress_mark == LessonProgressMark::Done {
        let at = frame.right_top() + vec2(-12.0, 12.0);
        ui.painter().circle_filled(at, 8.0, palette.holds);
        icons::paint_icon(ui.painter(), Icon::Check, at, 11.0, palette.panel);
    }
    paint_focus_ring(
        ui,
        &response,
        if grid.is_list_layout { rect.expand2(vec2(4.0, 0.0)) } else { frame },
        spacing::CARD_CORNER_RADIUS,
    );
    let words = if grid.is_list_layout {
        Rect::from_min_max(pos2(frame.right() + THUMBNAIL_TEXT_GAP, rect.top()), rect.max)
    } else {
        Rect::from_min_max(pos2(rect.left(), frame.bottom() + spacing::STANDARD_GAP), rect.max)
    };
    let ink =
        if tile.progress_mark == LessonProgressMark::Recommended { palette.accent } else { palette.soft };
    let [title, note] = lay_out_title_and_subtitle(ui, grid, tile, ink);
    let whole = title.size().y + note.size().y;
    let top = if grid.is_list_layout { words.center().y - whole / 2.0 } else { words.top() };
    let below = pos2(words.left(), top + title.size().y);
    ui.painter().galley(pos2(words.left(), top), title, palette.text);
    ui.painter().galley(below, note, ink);
    response.on_hover_cursor(CursorIcon::PointingHand)
}

/// Lays out groups of tiles in a grid. `groups` gives each group's heading and number of tiles, and `show_tile` draws one tile,
/// given its rectangle, its group's index and its index within the group. If `connects_tiles` is set, lines connect consecutive
/// tiles in a group.
pub(super) fn show_tile_groups(
    ui: &mut Ui,
    groups: &[(&str, usize)],
    grid: TileGrid,
    connects_tiles: bool,
    mut show_tile: impl FnMut(&Ui, TileGrid, Rect, usize, usize),
) {
    let head = TextSize::Secondary.line_height() + spacing::STANDARD_GAP;
    let sizes: Vec<usize> = groups.iter().map(|(_, size)| *size).collect();
    for row in flow_layout::pack_into_rows(&sizes, grid.column_count) {
        let headed =
            row.iter().any(|piece| piece.tile_indices.start == 0 && !groups[piece.group_index].0.is_empty());
        let above = if headed { head } else { 0.0 };
        let height = above
            + grid.tile_size.y
            + if grid.is_list_layout { spacing::TIGHT_GAP } else { spacing::WIDE_GAP };
        let (rect, _) = ui.allocate_exact_size(vec2(ui.available_width(), height), Sense::hover());
        let palette = theme::palette(ui);
        for piece in row {
            let place = |column: usize| {
                let corner = rect.min + vec2(grid.column_left_x(column), above);
                Rect::from_min_size(corner, grid.tile_size)
            };
            if headed && piece.tile_indices.start == 0 && ui.is_rect_visible(rect) {
                let name = groups[piece.group_index].0;
                let room = grid.column_left_x(piece.tile_indices.len()) - grid.gap;
                let font = (TextSize::Secondary, FontWeight::Medium);
                let name = layout_limited_lines(ui, name, font, palette.soft, (room, 1));
                let corner = place(piece.first_column).min - vec2(0.0, head - 2.0);

                // Groups share a row, so a rule shows how far each one extends.
                let rule = corner.x + name.size().x + spacing::STANDARD_GAP..=corner.x + room;
                if !rule.is_empty() {
                    ui.painter().hline(rule, corner.y + name.size().y / 2.0, theme::divider_stroke(ui));
                }
                ui.painter().galley(corner, name, palette.soft);
            }
            let road =
                Stroke::new(spacing::HIGHLIGHT_RING_STROKE_WIDTH, palette.hovered_colour(palette.hairline));
            for at in piece.tile_indices.clone() {
                let tile = place(piece.first_column + at - piece.tile_indices.start);
                let picture = grid.thumbnail_rect(tile);
                if connects_tiles && at > 0 && grid.is_list_layout {
                    let x = picture.center().x;
                    ui.painter().vline(
                        x,
                        picture.top() - (tile.height() - picture.height()) - spacing::TIGHT_GAP
                            ..=picture.top(),
                        road,
                    );
                } else if connects_tiles && at > piece.tile_indices.start {
                    let (y, left) = (picture.center().y, picture.left());
                    ui.painter().hline(left - grid.gap..=left, y, road);
                }
                show_tile(ui, grid, tile, piece.group_index, at);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn tiles_fill_the_width_and_are_large_enough_for_a_finger() {
        for width in [163.0, 358.0, 519.0, 520.0, 812.0, 992.0, 1_120.0] {
            let shape = TileGrid::for_width(width);
            let right = shape.column_left_x(shape.column_count - 1) + shape.tile_size.x;
            assert!(right <= width && right > width - shape.column_count as f32, "{width}: {shape:?}");
            assert!(
                shape.tile_size.y >= spacing::TOUCH_CONTROL_HEIGHT && shape.tile_size.x >= 140.0,
                "{width}: {shape:?}"
            );
            let tile = Rect::from_min_size(pos2(0.0, 0.0), shape.tile_size);
            assert!(tile.contains_rect(shape.thumbnail_rect(tile)), "{width}");
        }
        assert_eq!(
            [
                TileGrid::for_width(1_120.0).column_count,
                TileGrid::for_width_with_long_subtitles(1_120.0).column_count
            ],
            [5, 5]
        );
    }

    #[test]
    fn no_title_subtitle_or_heading_of_a_lab_is_truncated() {
        let context = eframe::egui::Context::default();
        theme::install_theme(&context);
        let check = |ui: &mut Ui| {
            // 524 gives the narrowest cards, and 288 is the page on the smallest phones.
            for shape in [288.0, 358.0, 524.0, 812.0, 1_120.0].map(TileGrid::for_width_with_long_subtitles) {
                for (heading, labs) in state::pages::home::labs_by_problem_topic() {
                    let room = (shape.tile_size.x * labs.len().min(shape.column_count) as f32, 1);
                    let galley = layout_limited_lines(
                        ui,
                        heading,
                        (TextSize::Secondary, FontWeight::Medium),
                        Color32::BLACK,
                        room,
                    );
                    assert!(!galley.elided, "{heading} in {shape:?}");
                    for lab in labs {
                        let (title, subtitle) = (lab.about().title, lab.about().subtitle);
                        let tile = ThumbnailTile {
                            thumbnail_subject: ThumbnailSubject::Lab(lab),
                            title,
                            subtitle,
                            accessible_description: "",
                            progress_mark: LessonProgressMark::Unmarked,
                        };
                        let galleys = lay_out_title_and_subtitle(ui, shape, &tile, Color32::BLACK);
                        assert!(
                            galleys.iter().all(|galley| !galley.elided),
                            "{title}, {subtitle} in {shape:?}"
                        );
                        let height: f32 = galleys.iter().map(|galley| galley.size().y).sum();
                        assert!(
                            height <= tile_text_height(shape.text_line_count) + 0.5,
                            "{title} in {shape:?}"
                        );
                    }
                }
            }
        };
        context.run_ui(eframe::egui::RawInput::default(), check).drop_without_applying_deltas();
    }
}
