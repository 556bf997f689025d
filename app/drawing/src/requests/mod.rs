//! What clients saw: each request as a bar on a time axis. The time bar, the phone's strip and the lineup of systems all draw it.
//!
//! A status has a shape as well as a colour. A prompt request is a low bar and a late one a tall bar, a refusal is hollow, a request
//! without a result is striped, an overdue one ends in an arrow, and a wrong one has a cross.

mod cells;
pub mod lineup;

use eframe::egui::{
    Align2, Color32, Mesh, Pos2, Rangef, Rect, Role, Sense, Shape, Ui, WidgetInfo, pos2, vec2,
};
use run::story::outcome::{Baseline, RequestStatus, describe_request};
use sim::kit::join_with;
use sim::trace::timeline_data::OperationRecord;
use sim::{OperationId, Time};
use std::ops::Range;

use crate::theme::{self, FontWeight, Palette, TextSize};
use cells::{Bar, Cells};

/// Explains the bars.
pub const KEY: &str = "Each bar is a request. Low and green: prompt. Tall and orange: slow. Striped: no result. Hollow: refused. Red cross: wrong.";

/// With more clients than this, all share two bands: one for the requests that went well, and one for the others.
const MAX_CLIENT_ROWS: usize = 4;
/// The usual height of a row, which has room for a label, in points.
pub const ROW_HEIGHT: f32 = 16.0;
/// A bar that is narrower than this has no label.
const MIN_LABELLED_WIDTH: f32 = 48.0;
/// How far beside a bar the pointer still hits it.
const HIT_MARGIN: f32 = 3.0;
/// The number of troubled requests that a screen reader can reach one by one.
const MAX_ACCESSIBLE_BARS: usize = 8;

/// The number of rows for this many clients.
pub fn row_count(clients: usize) -> usize {
    if clients > MAX_CLIENT_ROWS { 2 } else { clients }
}

/// A run's requests, and what they are measured against.
#[derive(Clone, Copy)]
pub struct Requests<'a> {
    /// In the order in which they were sent.
    pub all: &'a [OperationRecord],
    pub clients: usize,
    /// Nothing after this time is drawn.
    pub known: Time,
    pub baseline: &'a Baseline,
    pub wrong: Option<OperationId>,
    /// Changes whenever an earlier request may have changed.
    pub version: u64,
}

impl Requests<'_> {
    fn status(&self, request: &OperationRecord) -> RequestStatus {
        if self.wrong == Some(request.id) {
            RequestStatus::Wrong
        } else {
            self.baseline.status(request, self.known)
        }
    }

    fn row_of(&self, request: &OperationRecord, status: RequestStatus) -> usize {
        match self.clients {
            ..=MAX_CLIENT_ROWS => usize::from(request.client.number()).saturating_sub(1),
            _ => usize::from(status >= RequestStatus::Refused),
        }
    }

    /// The heading of each row.
    pub fn row_names(&self) -> Vec<String> {
        match self.clients {
            ..=MAX_CLIENT_ROWS => (1..=self.clients).map(|number| format!("c{number}")).collect(),
            _ => vec!["prompt".to_owned(), "others".to_owned()],
        }
    }

    fn describe(&self, bar: &Bar) -> String {
        let request = &self.all[bar.request];
        format!("{}: {}", request.label, describe_request(request, bar.status, self.known))
    }
}

/// Draws requests, and keeps between frames what it has worked out about those that have ended.
#[derive(Default)]
pub struct RequestStrip {
    cells: Cells,
    /// The bars of the latest frame, with their areas.
    bars: Vec<(Rect, Bar)>,
}

impl RequestStrip {
    /// Shows `requests` during `period` across `rect`. Returns the request under the pointer.
    pub fn show(
        &mut self,
        ui: &Ui,
        rect: Rect,
        period: Range<Time>,
        requests: Requests<'_>,
    ) -> Option<OperationId> {
        let palette = theme::palette(ui);
        self.lay_out(rect, period, requests);

        let mut mesh = Mesh::default();
        self.bars.iter().for_each(|(area, bar)| add_bar(&mut mesh, *area, bar.status, palette));
        ui.painter().add(mesh);
        for (area, bar) in self.bars.iter().filter(|(_, bar)| bar.status >= RequestStatus::Slow) {
            decorate(ui, *area, bar, &requests);
        }
        self.add_accessible_names(ui, rect, &requests);

        let pointer = ui.ctx().pointer_latest_pos().filter(|_| ui.rect_contains_pointer(rect))?;
        let bar = self.bar_at(pointer)?;
        let request = &requests.all[bar.request];
        let area = ui.interact(rect, ui.scope_id().with("request tooltip"), Sense::hover());
        area.on_hover_ui_at_pointer(|ui| {
            drop(ui.label(format!("{} · {}", request.client, requests.describe(bar))))
        });
        Some(request.id)
    }

    /// Shows `requests` as thin, grey bars, for comparison.
    pub fn show_faintly(&mut self, ui: &Ui, rect: Rect, period: Range<Time>, requests: Requests<'_>) {
        self.lay_out(rect, period, requests);
        let mut mesh = Mesh::default();
        for (area, _) in &self.bars {
            mesh.add_colored_rect(
                area.with_max_y((area.bottom() - 1.0).min(area.top() + 4.0)),
                theme::palette(ui).link,
            );
        }
        ui.painter().add(mesh);
    }

    /// The status of each bar in the latest frame.
    pub fn statuses(&self) -> impl Iterator<Item = (Rect, RequestStatus)> {
        self.bars.iter().map(|(area, bar)| (*area, bar.status))
    }

    fn lay_out(&mut self, rect: Rect, period: Range<Time>, requests: Requests<'_>) {
        let height = (rect.height() / row_count(requests.clients).max(1) as f32).floor();
        let origin = rect.min.round();
        let area = |bar: &Bar| {
            let top = origin.y + bar.row as f32 * height;
            let across = Rangef::new(origin.x + bar.columns.start as f32, origin.x + bar.columns.end as f32);
            Rect::from_x_y_ranges(across, top..=top + height)
        };

        self.bars.clear();
        self.cells
            .for_each_bar(rect.width() as usize, period, &requests, |bar| self.bars.push((area(&bar), bar)));
    }

    fn bar_at(&self, pointer: Pos2) -> Option<&Bar> {
        let near = self.bars.iter().filter(|(area, _)| area.expand2(vec2(HIT_MARGIN, 0.0)).contains(pointer));
        near.max_by_key(|(area, bar)| (area.contains(pointer), bar.status)).map(|(_, bar)| bar)
    }

    /// Gives a screen reader a summary, and the latest requests that were late or failed.
    fn add_accessible_names(&self, ui: &Ui, rect: Rect, requests: &Requests<'_>) {
        let summary = ui.interact(rect, ui.scope_id().with("what clients saw"), Sense::hover());
        summary.widget_info(|| {
            let counts = self.cells.counts().filter(|(_, count)| *count > 0);
            let counts =
                join_with(counts.map(|(status, count)| format!("{count} {}", status_name(status))), ", ");
            let counts = if counts.is_empty() { "no requests yet" } else { &counts };
            WidgetInfo::labeled(Role::Label, true, format!("What clients saw: {counts}"))
        });

        let troubled = self.bars.iter().filter(|(_, bar)| bar.status >= RequestStatus::Slow);
        for (index, (area, bar)) in troubled.rev().take(MAX_ACCESSIBLE_BARS).enumerate() {
            let name =
                || format!("Request by {}, {}", requests.all[bar.request].client, requests.describe(bar));
            let response =
                ui.interact(*area, ui.scope_id().with(("troubled request", index)), Sense::hover());
            response.widget_info(|| WidgetInfo::labeled(Role::Label, true, name()));
        }
    }
}

fn status_name(status: RequestStatus) -> &'static str {
    match status {
        RequestStatus::InProgress => "in progress",
        RequestStatus::Prompt => "prompt",
        RequestStatus::Refused => "refused",
        RequestStatus::Slow => "slow",
        RequestStatus::Waiting => "still waiting",
        RequestStatus::Unknown => "without a result",
        RequestStatus::Wrong => "wrong",
    }
}

fn status_colour(status: RequestStatus, palette: &Palette) -> Color32 {
    match status {
        RequestStatus::InProgress => palette.link,
        RequestStatus::Prompt => palette.holds,
        RequestStatus::Refused => palette.soft,
        RequestStatus::Slow | RequestStatus::Waiting | RequestStatus::Unknown => palette.degraded,
        RequestStatus::Wrong => palette.broken,
    }
}

/// Adds a bar as plain rectangles, which cost far less than rounded shapes.
fn add_bar(mesh: &mut Mesh, area: Rect, status: RequestStatus, palette: &Palette) {
    const STRIPE_PITCH: usize = 4;
    let colour = status_colour(status, palette);
    let mut tall = area.shrink2(vec2(0.0, if area.height() < ROW_HEIGHT { 0.5 } else { 1.0 }));
    // A gap keeps a client's successive requests apart.
    if tall.width() > 4.0 && status != RequestStatus::Waiting {
        tall.max.x -= 1.0;
    }

    match status {
        RequestStatus::InProgress | RequestStatus::Prompt => {
            mesh.add_colored_rect(area.shrink2(vec2(0.0, (area.height() / 4.0).floor())), colour);
        }
        RequestStatus::Slow | RequestStatus::Waiting | RequestStatus::Wrong => {
            mesh.add_colored_rect(tall, colour)
        }
        RequestStatus::Refused => {
            let outline = tall.with_max_x(tall.right().max(tall.left() + 3.0));
            mesh.add_colored_rect(outline, colour);
            mesh.add_colored_rect(outline.shrink(1.0), palette.canvas);
        }
        RequestStatus::Unknown => {
            mesh.add_colored_rect(tall, palette.degraded_background);
            for offset in (0..tall.width() as usize).step_by(STRIPE_PITCH) {
                let left = tall.left() + offset as f32;
                mesh.add_colored_rect(
                    Rect::from_x_y_ranges(left..=tall.right().min(left + 2.0), tall.y_range()),
                    colour,
                );
            }
        }
    }
}

/// Adds a troubled request's arrow or cross, and its label if there is room.
fn decorate(ui: &Ui, area: Rect, bar: &Bar, requests: &Requests<'_>) {
    let palette = theme::palette(ui);
    let painter = ui.painter();
    let colour = status_colour(bar.status, palette);
    let half = (area.height() / 2.0 - 1.0).max(3.0);

    if bar.status == RequestStatus::Waiting {
        let end = area.right_center();
        let tip = vec![end - vec2(0.0, half), end + vec2(half, 0.0), end + vec2(0.0, half)];
        painter.add(Shape::convex_polygon(tip, colour, (0.0, colour)));
    }
    if bar.status == RequestStatus::Wrong {
        let centre = area.center();
        painter.circle_filled(centre, half + 1.0, colour);
        for slope in [1.0, -1.0] {
            let arm = vec2(half / 2.0, slope * half / 2.0);
            painter.line_segment([centre - arm, centre + arm], (1.5, palette.canvas));
        }
        return;
    }
    if area.width() < MIN_LABELLED_WIDTH || area.height() < ROW_HEIGHT || !bar.is_one_request {
        return;
    }

    let request = &requests.all[bar.request];
    let wait = run::story::outcome::format_wait(run::story::outcome::waited(request, requests.known));
    let is_striped = bar.status == RequestStatus::Unknown;
    let ink = if is_striped { colour } else { palette.canvas };
    let font = theme::text_font(TextSize::Small, FontWeight::Medium);
    let texts = [requests.describe(bar), describe_request(request, bar.status, requests.known), wait];
    let mut galleys = texts.into_iter().map(|text| painter.layout_no_wrap(text, font.clone(), ink));
    let Some(galley) = galleys.find(|galley| galley.size().x + 12.0 < area.width()) else { return };

    let place = Align2::LEFT_CENTER.anchor_size(pos2(area.left() + 6.0, area.center().y), galley.size());
    if is_striped {
        let ground = Rect::from_x_y_ranges(place.x_range().expand(2.0), area.y_range().shrink(1.0));
        painter.rect_filled(ground, 0, palette.degraded_background);
    }
    painter.galley(place.min, galley, ink);
}
