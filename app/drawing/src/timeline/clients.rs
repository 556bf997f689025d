//! The part of the time bar that shows what clients saw, with the twin's requests and the marks of an outcome.

use eframe::egui::{Align2, Pos2, Rect, Ui, pos2};
use run::pictures::scene::Mark;
use run::story::outcome::{Outcome, RequestStatus};
use sim::{OperationId, Time};

use crate::requests::{ROW_HEIGHT, RequestStrip, Requests, row_count};
use crate::theme::{self, FontWeight, TextSize};
use crate::widgets::marks::{self, BADGE_SIZE};

/// The width of the rows' headings in a wide bar, and in a narrow one, in points.
const HEADING_WIDTHS: [f32; 2] = [104.0, 38.0];
/// A bar at least this wide has the long headings.
const MIN_WIDTH_FOR_LONG_HEADINGS: f32 = 560.0;

#[derive(Clone, Copy)]
pub struct ClientRows<'a> {
    pub requests: Requests<'a>,
    /// The same run's requests without its faults.
    pub twin: Option<Requests<'a>>,
    /// The latest fault's outcome. Its period is shaded.
    pub outcome: Option<&'a Outcome>,
    /// The marks of its steps, while they are being told.
    pub marks: &'a [Mark],
}

/// The height of the rows for this many clients, including the twin's.
pub fn client_rows_height(clients: usize) -> f32 {
    if clients == 0 { 0.0 } else { (row_count(clients) + 1) as f32 * ROW_HEIGHT }
}

/// The room that the headings need at the left of a bar that is `width` points wide.
pub(super) fn heading_width(width: f32, clients: usize) -> f32 {
    let short = HEADING_WIDTHS[1] + if row_count(clients) < clients { 12.0 } else { 0.0 };
    if width >= MIN_WIDTH_FOR_LONG_HEADINGS { HEADING_WIDTHS[0] } else { short }
}

#[derive(Default)]
pub struct ClientStrips {
    pub requests: RequestStrip,
    twin: RequestStrip,
}

impl ClientStrips {
    /// Shows the rows in `rect`, whose width stands for the time up to `end`, and their headings from `left` to it. Returns the
    /// request under the pointer.
    pub(super) fn show(
        &mut self,
        ui: &Ui,
        (left, rect): (f32, Rect),
        end: Time,
        rows: &ClientRows<'_>,
    ) -> Option<OperationId> {
        let palette = theme::palette(ui);
        if let Some(outcome) = rows.outcome {
            let until = outcome.healed.unwrap_or(rows.requests.known).min(rows.requests.known);
            let across = x_of(rect, end, outcome.impact.from)..=x_of(rect, end, until);
            ui.painter().rect_filled(Rect::from_x_y_ranges(across, rect.y_range()), 0, palette.raised);
        }

        let is_wide = rect.left() - left >= HEADING_WIDTHS[0];
        let heading = |row: f32, text: &str, weight| {
            let at = pos2(left, rect.top() + (row + 0.5) * ROW_HEIGHT);
            ui.painter().text(
                at,
                Align2::LEFT_CENTER,
                text,
                theme::text_font(TextSize::Small, weight),
                palette.soft,
            );
        };
        let names = rows.requests.row_names();
        if is_wide {
            heading(-1.25, "Client requests", FontWeight::Semibold);
        }

        let (own, below) = rect.split_top_bottom_at_y(rect.bottom() - ROW_HEIGHT);
        if let Some(twin) = rows.twin {
            heading(
                names.len() as f32,
                if is_wide { "without faults" } else { "usual" },
                FontWeight::Regular,
            );
            self.twin.show_faintly(ui, below.with_min_y(below.top() + 3.0), Time::ZERO..end, twin);
        }
        let hovered = self.requests.show(ui, own, Time::ZERO..end, rows.requests);

        // Where clients share the rows, the second needs no heading while it is empty.
        let is_needless = names.len() < rows.requests.clients
            && self.requests.statuses().all(|(_, status)| status < RequestStatus::Refused);
        let headings = (0u8..).zip(&names).take(names.len() - usize::from(is_needless));
        headings.for_each(|(row, name)| heading(row.into(), name, FontWeight::Regular));
        hovered
    }
}

pub(super) fn x_of(rect: Rect, end: Time, time: Time) -> f32 {
    rect.left() + rect.width() * (time.seconds() / end.seconds().max(1e-3)).min(1.0) as f32
}

/// Where the badges of `marks` go on a row at height `y`: at their times, moved right as far as keeps them apart.
pub(super) fn place_marks(rect: Rect, end: Time, y: f32, marks: &[Mark]) -> Vec<Pos2> {
    let mut free = f32::NEG_INFINITY;
    let mut centres = Vec::from_iter(marks.iter().map(|mark| {
        let x = mark.moment.map_or(rect.left(), |moment| x_of(rect, end, moment.at)).max(free);
        free = x + BADGE_SIZE;
        pos2(x, y)
    }));

    let mut limit = rect.right();
    for centre in centres.iter_mut().rev() {
        centre.x = centre.x.min(limit);
        limit = centre.x - BADGE_SIZE;
    }
    centres
}

/// Shows the badges, and returns the mark that has been clicked.
pub(super) fn show_marks<'a>(ui: &Ui, centres: &[Pos2], marks: &'a [Mark]) -> Option<&'a Mark> {
    let mut clicked = None;
    for (centre, mark) in centres.iter().zip(marks) {
        if marks::badge(ui, *centre, mark, "time bar").clicked() {
            clicked = Some(mark);
        }
    }
    clicked
}
