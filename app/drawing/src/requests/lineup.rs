//! Draws one fault in many systems: a row for each, with what its clients saw and whether anything was wrong.

use actions::Action;
use actions::verdict::Verdict;
use actions::within::Within;
use eframe::egui::{Align2, CursorIcon, Rangef, Rect, Role, Sense, Ui, pos2, vec2};
use run::pictures::lineup::{FAULT_PERIOD, LineupRow, SHOWN_PERIOD, SharedFault, System};
use run::story::outcome::{Consistency, format_wait};
use sim::{RunPosition, Time};

use super::{ROW_HEIGHT, RequestStrip, Requests, row_count};
use crate::icons;
use crate::theme::{self, FontWeight, TextSize, spacing};
use crate::widgets::{self, layout_limited_lines, layout_single_line};

/// In a narrower figure, a row's name and result go above and below its requests.
const MIN_WIDTH_FOR_COLUMNS: f32 = 720.0;
const NAME_WIDTH: f32 = 190.0;
const WAIT_WIDTH: f32 = 90.0;
const VERDICT_WIDTH: f32 = 170.0;
const HEADER_HEIGHT: f32 = 24.0;
const LINE_HEIGHT: f32 = 20.0;
/// A client's row takes the room that the figure has, within these limits.
const MIN_CLIENT_HEIGHT: f32 = 7.0;
const MAX_CLIENT_HEIGHT: f32 = 30.0;
const SQUEEZED_MARGIN: f32 = 2.0;

/// A row that is ready, one that cannot be run and why, or `None` while it is being computed.
pub type RowResult<'a> = Option<&'a Result<LineupRow, String>>;

#[derive(Default)]
pub struct LineupView {
    /// Each row's strip, with the system and fault that it has drawn.
    strips: Vec<((System, SharedFault), RequestStrip)>,
}

/// Where a row's parts go, from left to right.
struct Columns {
    name: Rangef,
    requests: Rangef,
    wait: Rangef,
    verdict: Rangef,
    is_stacked: bool,
    client_height: f32,
}

impl Columns {
    fn new(room: Rect, systems: usize) -> Self {
        let across = room.x_range();
        let is_stacked = across.span() < MIN_WIDTH_FOR_COLUMNS;
        let row_height = (room.height() - HEADER_HEIGHT) / systems.max(1) as f32;
        if is_stacked {
            // The rows are squeezed only if all of them then fit.
            let fitting = ((row_height - 2.0 * (LINE_HEIGHT + SQUEEZED_MARGIN)) / 3.0).floor();
            let client_height =
                if fitting >= MIN_CLIENT_HEIGHT { fitting.min(ROW_HEIGHT) } else { ROW_HEIGHT };
            let verdict = Rangef::new(across.min + across.span() * 0.38, across.max);
            return Self { name: across, requests: across, wait: across, verdict, is_stacked, client_height };
        }

        let verdict = Rangef::new(across.max - VERDICT_WIDTH, across.max);
        // Most systems have three clients, and the margins are worth a fourth.
        let client_height = (row_height / 4.0).within(ROW_HEIGHT, MAX_CLIENT_HEIGHT).floor();

        let name = Rangef::new(across.min, across.min + NAME_WIDTH);
        let wait = Rangef::new(verdict.min - WAIT_WIDTH - spacing::WIDE_GAP, verdict.min - spacing::WIDE_GAP);
        Self {
            name,
            requests: Rangef::new(name.max + spacing::STANDARD_GAP, wait.min),
            wait,
            verdict,
            is_stacked,
            client_height,
        }
    }

    fn fault(&self) -> Rangef {
        let share = |time: Time| {
            (time.since(SHOWN_PERIOD.start).seconds() / SHOWN_PERIOD.end.since(SHOWN_PERIOD.start).seconds())
                as f32
        };
        let x = |time| self.requests.min + self.requests.span() * share(time);
        Rangef::new(x(FAULT_PERIOD.start), x(FAULT_PERIOD.end))
    }
}

impl LineupView {
    /// Shows a row for each system. If `opens_runs` is set, clicking a row opens its run.
    pub fn show<'a>(
        &mut self,
        ui: &mut Ui,
        fault: SharedFault,
        rows: impl ExactSizeIterator<Item = (&'a System, RowResult<'a>)>,
        opens_runs: bool,
        actions: &mut Vec<Action>,
    ) {
        ui.spacing_mut().item_spacing.y = 0.0;
        let columns = Columns::new(ui.available_rect_before_wrap(), rows.len());
        show_header(ui, &columns, fault);

        for (index, (system, result)) in rows.enumerate() {
            let key = (system.clone(), fault);
            if self.strips.get(index).is_none_or(|(drawn, _)| *drawn != key) {
                self.strips.truncate(index);
                self.strips.push((key, RequestStrip::default()));
            }

            let strip = &mut self.strips[index].1;
            ui.push_id(index, |ui| match result {
                Some(Ok(row)) => show_row(ui, &columns, strip, (system, row), opens_runs, actions),
                Some(Err(error)) => drop(ui.label(theme::secondary_text(ui, format!("{system}: {error}.")))),
                None => drop(ui.label(theme::secondary_text(ui, format!("Running {system}…")))),
            });
        }
    }
}

fn show_header(ui: &mut Ui, columns: &Columns, fault: SharedFault) {
    let (rect, _) = ui.allocate_exact_size(vec2(ui.available_width(), HEADER_HEIGHT), Sense::hover());
    let palette = theme::palette(ui);
    ui.painter().rect_filled(Rect::from_x_y_ranges(columns.fault(), rect.y_range()), 0, palette.raised);

    let font = theme::text_font(TextSize::Small, FontWeight::Regular);
    let heading = |x: f32, align, text: &str| {
        ui.painter().text(pos2(x, rect.center().y), align, text, font.clone(), palette.soft)
    };
    let kind = if fault == SharedFault::Split { SharedFault::Partition } else { fault };
    heading(columns.fault().center(), Align2::CENTER_CENTER, &format!("{}, 2 s", kind.id()));
    if !columns.is_stacked {
        heading(columns.wait.max, Align2::RIGHT_CENTER, "longest wait");
        heading(columns.verdict.min, Align2::LEFT_CENTER, "consistency");
    }
}

/// A system's settings in words, or what its lab is about if it has the defaults.
fn describe_settings(system: &System, row: &LineupRow) -> String {
    match system.settings.is_empty() {
        true => row.run.lab().about().subtitle.to_owned(),
        false => system.settings.join(", "),
    }
}

fn show_row(
    ui: &mut Ui,
    columns: &Columns,
    strip: &mut RequestStrip,
    (system, row): (&System, &LineupRow),
    opens_run: bool,
    actions: &mut Vec<Action>,
) {
    let palette = theme::palette(ui);
    let clients = usize::from(row.run.lab().population(&row.run.parameters).clients);
    let strip_height = row_count(clients) as f32 * columns.client_height;
    let above = if columns.is_stacked { 2.0 * LINE_HEIGHT } else { 0.0 };
    let margin = if columns.client_height < ROW_HEIGHT { SQUEEZED_MARGIN } else { spacing::STANDARD_GAP };
    let height = (above + strip_height).max(2.5 * LINE_HEIGHT) + 2.0 * margin;

    let sense = if opens_run { Sense::click() } else { Sense::hover() };
    let (rect, response) = ui.allocate_exact_size(vec2(ui.available_width(), height), sense);
    let title = row.run.lab().about().title;
    let settings = describe_settings(system, row);
    let role = if opens_run { Role::Button } else { Role::Label };
    widgets::set_accessible_name(
        ui,
        &response,
        role,
        &format!("{title} ({settings}). {}", row.outcome.headline),
    );

    let painter = ui.painter();
    let inside = rect.shrink2(vec2(0.0, margin));
    if opens_run {
        painter.rect_filled(rect, 0, widgets::hover_or_press_fill(ui, &response, palette.canvas));
        widgets::paint_focus_ring(ui, &response, rect, 0);
    }
    let band = Rect::from_x_y_ranges(columns.fault(), rect.y_range());
    painter.rect_filled(
        if columns.is_stacked { band.with_min_y(inside.top() + above) } else { band },
        0,
        palette.raised,
    );
    painter.hline(rect.x_range(), rect.top(), theme::divider_stroke(ui));

    let verdict_left = paint_result(ui, columns, inside, row);
    let name = layout_single_line(
        ui,
        title,
        theme::text_font(TextSize::Body, FontWeight::Semibold),
        palette.text,
        columns.name.span().min(verdict_left - spacing::TIGHT_GAP - inside.left()),
    );
    let style = (TextSize::Small, FontWeight::Regular);
    let lines = if columns.is_stacked { 1 } else { 2 };
    let note_width = if columns.is_stacked { rect.width() - WAIT_WIDTH } else { columns.name.span() };
    let note = layout_limited_lines(ui, &settings, style, palette.soft, (note_width, lines));
    painter.galley(inside.min, name, palette.text);
    painter.galley(inside.min + vec2(0.0, LINE_HEIGHT), note, palette.soft);

    let top = if columns.is_stacked { inside.top() + above } else { inside.center().y - strip_height / 2.0 };
    let area = Rect::from_x_y_ranges(columns.requests, top..=top + strip_height);
    let requests = Requests {
        all: &row.requests,
        clients,
        known: row.run.end,
        baseline: &row.baseline,
        wrong: row.wrong,
        version: 0,
    };
    strip.show(ui, area, SHOWN_PERIOD, requests);

    if opens_run && response.on_hover_cursor(CursorIcon::PointingHand).clicked() {
        actions.push(Action::OpenOutcome(Box::new(row.run.clone()), RunPosition::end_of(SHOWN_PERIOD.end)));
    }
}

/// Paints the longest wait and the verdict. Returns where the verdict begins.
fn paint_result(ui: &Ui, columns: &Columns, inside: Rect, row: &LineupRow) -> f32 {
    let palette = theme::palette(ui);
    let impact = &row.outcome.impact;
    let colour = if impact.disruption.is_some() { palette.degraded } else { palette.text };
    let font = theme::text_font(TextSize::Body, FontWeight::Semibold);
    let (wait_at, y) = match columns.is_stacked {
        true => (pos2(inside.right(), inside.top() + 1.5 * LINE_HEIGHT), inside.top() + LINE_HEIGHT / 2.0),
        false => (pos2(columns.wait.max, inside.center().y), inside.center().y),
    };
    ui.painter().text(wait_at, Align2::RIGHT_CENTER, format_wait(impact.requests.longest_wait), font, colour);

    let verdict = match row.outcome.consistency {
        Consistency::Kept => Verdict::Holds,
        Consistency::Undecided => Verdict::Undecided,
        Consistency::Violated { .. } | Consistency::ViolatedEarlier => Verdict::Violated,
    };
    let colour = palette.verdict_colour(verdict);
    let room = columns.verdict.span() - spacing::ICON_SIZE - spacing::TIGHT_GAP;
    let lines = if columns.is_stacked { 1 } else { 2 };
    let text = layout_limited_lines(
        ui,
        &row.verdict,
        (TextSize::Secondary, FontWeight::Semibold),
        colour,
        (room, lines),
    );

    let left = columns.verdict.min + if columns.is_stacked { room - text.size().x } else { 0.0 };
    let centre = pos2(left + spacing::ICON_SIZE / 2.0, y);
    icons::paint_icon_on_background(
        ui.painter(),
        widgets::verdict_icon(verdict),
        centre,
        spacing::ICON_SIZE,
        colour,
        palette.canvas,
    );
    ui.painter().galley(
        pos2(left + spacing::ICON_SIZE + spacing::TIGHT_GAP, y - text.size().y / 2.0),
        text,
        colour,
    );
    left
}
