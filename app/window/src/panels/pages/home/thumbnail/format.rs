//! Reads the drawings of thumbnails. `reference/thumbnails.txt` describes their format.

use actions::icon::Icon;
use drawing::theme::Palette;
use eframe::egui::{Color32, Pos2, Rect, Vec2, pos2, vec2};
use sim::lab::roster::ActorIcon;

/// The size of the area in which a drawing's coordinates lie.
pub(super) const SIZE: Vec2 = vec2(200.0, 112.0);
/// The number of straight pieces in a curve or an arc.
const CURVE_SEGMENTS: u16 = 16;
/// The gap between two cells of a row.
const CELL_GAP: f32 = 2.0;

pub(super) struct Drawing {
    /// The IDs of the labs and lessons that it stands for, and settings such as `workload=lock`.
    pub names: Vec<String>,
    pub items: Vec<Item>,
}

pub(super) struct Item {
    pub form: Form,
    pub style: Style,
    pub label: String,
}

pub(super) enum Form {
    Line(Vec<Pos2>),
    /// A convex polygon without an outline.
    Area(Vec<Pos2>),
    Box(Rect),
    Disc(Pos2, f32),
    Text(Pos2),
    Icon(Pos2, f32, Icon),
    Symbol(Pos2, f32, ActorIcon),
}

#[derive(Clone, Copy)]
pub(super) struct Style {
    pub colour: fn(&Palette) -> Color32,
    pub width: f32,
    pub fill: Fill,
    pub is_dashed: bool,
    pub has_arrowhead: bool,
    pub is_left_aligned: bool,
    pub is_monospaced: bool,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Fill {
    Tinted,
    Solid,
    Hollow,
}

/// Reads every drawing in `text`. The error names the first line that is not valid.
pub(super) fn parse_all(text: &str) -> Result<Vec<Drawing>, String> {
    let mut drawings: Vec<Drawing> = Vec::new();
    for (number, line) in (1..).zip(text.lines()) {
        if line.is_empty() || line.starts_with("//") {
            continue;
        }

        let names = |list: &str| Vec::from_iter(list.split_whitespace().map(str::to_owned));
        match (line.strip_prefix("# "), drawings.last_mut()) {
            (Some(list), Some(last)) if last.items.is_empty() => last.names.extend(names(list)),
            (Some(list), _) => drawings.push(Drawing { names: names(list), items: Vec::new() }),
            (None, last) => last
                .and_then(|last| parse_line(line, &mut last.items))
                .ok_or_else(|| format!("line {number} is not a valid shape: {line}"))?,
        }
    }
    Ok(drawings)
}

fn parse_line(line: &str, items: &mut Vec<Item>) -> Option<()> {
    let (kind, rest) = line.split_once(' ')?;
    let (style, shapes) = rest.split_once(' ')?;
    let style = Style { has_arrowhead: kind == "arrow", ..Style::PLAIN }.with(style)?;

    for shape in shapes.split(" | ") {
        let (numbers, label) = shape.split_once(" : ").unwrap_or((shape, ""));
        let numbers: Vec<f32> = numbers.split(' ').map(|word| word.parse().ok()).collect::<Option<_>>()?;
        match (kind, &numbers[..]) {
            ("cells", &[x, y, width, height]) => {
                parse_cells(Rect::from_min_size(pos2(x, y), vec2(width, height)), style, label, items)?;
            }
            ("icon", &[x, y, size]) => {
                items.push(Item { form: parse_icon(pos2(x, y), size, label)?, style, label: String::new() });
            }
            _ => items.push(Item { form: parse_form(kind, &numbers)?, style, label: label.to_owned() }),
        }
    }
    Some(())
}

fn parse_form(kind: &str, numbers: &[f32]) -> Option<Form> {
    let points = || {
        let (pairs, rest) = numbers.as_chunks::<2>();
        rest.is_empty().then(|| Vec::from_iter(pairs.iter().map(|[x, y]| pos2(*x, *y))))
    };

    Some(match (kind, numbers) {
        ("line" | "arrow", [_, _, _, _, ..]) => Form::Line(points()?),
        ("area", [_, _, _, _, _, _, ..]) => Form::Area(points()?),
        ("box", &[x, y, width, height]) => Form::Box(Rect::from_min_size(pos2(x, y), vec2(width, height))),
        ("disc", &[x, y, radius]) => Form::Disc(pos2(x, y), radius),
        ("text", &[x, y]) => Form::Text(pos2(x, y)),
        ("curve", &[x0, y0, x1, y1, x2, y2]) => {
            let [start, control, end] = [pos2(x0, y0), pos2(x1, y1), pos2(x2, y2)];
            flatten(&|part| start.lerp(control, part).lerp(control.lerp(end, part), part))
        }
        ("arc", &[x, y, radius, from, to]) => flatten(&|part| {
            let degrees = from + part * (to - from) - 90.0;
            pos2(x, y) + radius * Vec2::angled(degrees.to_radians())
        }),
        _ => return None,
    })
}

/// Approximates a curve by a line. `point_at` takes the fraction of the way along the curve.
fn flatten(point_at: &dyn Fn(f32) -> Pos2) -> Form {
    let fractions = (0..=CURVE_SEGMENTS).map(|step| f32::from(step) / f32::from(CURVE_SEGMENTS));
    Form::Line(fractions.map(point_at).collect())
}

fn parse_cells(first: Rect, style: Style, cells: &str, items: &mut Vec<Item>) -> Option<()> {
    let mut rect = first;
    for cell in cells.split(' ') {
        let (style, label) = match cell.split_once('/') {
            Some((own, label)) => (style.with(own)?, label),
            None => (style, cell),
        };
        items.push(Item { form: Form::Box(rect), style, label: label.replace('_', " ").trim().to_owned() });
        rect = rect.translate(vec2(rect.width() + CELL_GAP, 0.0));
    }
    Some(())
}

fn parse_icon(centre: Pos2, size: f32, name: &str) -> Option<Form> {
    let icon = |icon| Form::Icon(centre, size, icon);
    let symbol = |symbol| Form::Symbol(centre, size, symbol);
    Some(match name {
        "crown" => icon(Icon::LeaderCrown),
        "stale-crown" => icon(Icon::StaleLeaderCrown),
        "tick" => icon(Icon::Check),
        "cross" => icon(Icon::Close),
        "clock" => icon(Icon::Clock),
        "lightning" => icon(Icon::Lightning),
        "restart" => icon(Icon::Restart),
        "search" => icon(Icon::Search),
        "server" => symbol(ActorIcon::Server),
        "database" => symbol(ActorIcon::Database),
        "lock" => symbol(ActorIcon::Lock),
        "function" => symbol(ActorIcon::ServerlessFunction),
        "miner" => symbol(ActorIcon::Miner),
        "accelerator" => symbol(ActorIcon::Accelerator),
        "client" => symbol(ActorIcon::Client),
        _ => return None,
    })
}

impl Style {
    const PLAIN: Self = Self {
        colour: |palette| palette.link,
        width: 1.3,
        fill: Fill::Tinted,
        is_dashed: false,
        has_arrowhead: false,
        is_left_aligned: false,
        is_monospaced: false,
    };

    /// Applies words such as `red+dashed`. Returns `None` if one of them is unknown.
    fn with(mut self, words: &str) -> Option<Self> {
        for word in words.split('+') {
            match word {
                "ink" => self.colour = |palette| palette.text,
                "soft" => self.colour = |palette| palette.soft,
                "grey" => self.colour = |palette| palette.link,
                "pale" => self.colour = |palette| palette.faded_colour(palette.link),
                "gold" => self.colour = |palette| palette.leader,
                "violet" => self.colour = |palette| palette.candidate,
                "red" => self.colour = |palette| palette.broken,
                "blue" => self.colour = |palette| palette.series_colour(0),
                "orange" => self.colour = |palette| palette.series_colour(1),
                "pink" => self.colour = |palette| palette.series_colour(2),
                "olive" => self.colour = |palette| palette.series_colour(3),
                "teal" => self.colour = |palette| palette.series_colour(4),
                "thick" => self.width = 2.2,
                "band" => self.width = 6.0,
                "solid" => self.fill = Fill::Solid,
                "hollow" => self.fill = Fill::Hollow,
                "dashed" => self.is_dashed = true,
                "head" => self.has_arrowhead = true,
                "left" => self.is_left_aligned = true,
                "mono" => self.is_monospaced = true,
                _ => return None,
            }
        }
        Some(self)
    }
}
