//! Describes each kind of [`StatePanel`] as a whiteboard's panel.
//!
//! These panels show state without judging it, so they never use the colour of a violation.

use std::ops::RangeInclusive;

use actions::number_format::{format_number, format_with_unit};
use sim::Time;
use sim::view::{
    BarChart, ClockOffsetChart, ClockOffsetRow, Emphasis, Gauge, LogCell, LogCellState, LogRow, StatePanel,
    StatePanelBody, Table, TableEntry,
};
use sim::whiteboard::{
    ClickAction, Diagram, DiagramItem, Graph, GraphCard, Grid, GridRow, ItemIcon, ItemStyle, Lane, MeterBar,
    Panel, Swimlanes,
};
use text::shorten;

/// How many columns of a log are laid out on each side of the one in focus. No window shows more.
const LOG_COLUMNS_AROUND_FOCUS: u64 = 48;
/// All of a log's columns are as wide as its longest label.
const MAX_LOG_LABEL_CHARS: usize = 6;
/// How many entries a log's heading describes, counting back from its end.
const DESCRIBED_LOG_ENTRIES: usize = 3;

/// `version_word` is the lab's name for a log entry's version, such as `term`. A log keeps `focused_column` in view, or else its
/// end.
pub(super) fn to_panel(state: &StatePanel, version_word: &str, focused_column: Option<u64>) -> Panel {
    let diagram = match &state.body {
        StatePanelBody::Cells(rows) => Diagram::Grid(log_grid(rows, version_word, focused_column)),
        StatePanelBody::Table(table) => Diagram::Grid(table_grid(table)),
        StatePanelBody::Gauges(gauges) => {
            Diagram::Graph(Graph { cards: gauges.iter().map(gauge_card).collect(), ..Graph::default() })
        }
        StatePanelBody::Scale(clocks) => Diagram::Lanes(clock_lanes(clocks)),
        StatePanelBody::Bars(chart) => return meter_panel(state.title, chart),
        StatePanelBody::Ring(ring) => return ring.to_panel(state.title),
    };
    Panel::new(state.title, diagram)
}

fn style_of(emphasis: Emphasis) -> ItemStyle {
    match emphasis {
        Emphasis::Plain => ItemStyle::Plain,
        Emphasis::Faint => ItemStyle::Faint,
        Emphasis::Leader => ItemStyle::Leader,
        Emphasis::InTransition => ItemStyle::InTransition,
        Emphasis::Divergent => ItemStyle::Outlined,
    }
}

fn heading(name: &str, actor: Option<sim::ActorId>, tooltip: &str) -> DiagramItem {
    let click = actor.map_or(ClickAction::Nothing, ClickAction::SelectActor);
    DiagramItem::new(name, ItemStyle::Plain).with_click_action(click).tooltip(tooltip)
}

/// The first and the last column that any of the logs has.
pub(super) fn log_columns(rows: &[LogRow]) -> Option<RangeInclusive<u64>> {
    let first = rows.iter().filter_map(|row| row.cells.first()).map(|cell| cell.column).min()?;
    let last = rows.iter().filter_map(|row| row.cells.last()).map(|cell| cell.column).max()?;
    Some(first..=last)
}

fn log_grid(rows: &[LogRow], version_word: &str, focused_column: Option<u64>) -> Grid {
    let (first, last) = log_columns(rows).map_or((1, 1), RangeInclusive::into_inner);
    let focus = focused_column.unwrap_or(last).min(last).max(first);
    let columns = focus.saturating_sub(LOG_COLUMNS_AROUND_FOCUS).max(first)
        ..=focus.saturating_add(LOG_COLUMNS_AROUND_FOCUS).min(last);

    let grid_row = |row: &LogRow| {
        let describe = |cell: &LogCell| describe_log_cell(row, cell, version_word);
        let last_applied = row.cells.iter().rposition(|cell| cell.state == LogCellState::Applied);
        let item_at = |column: u64| match row.cells.binary_search_by_key(&column, |cell| cell.column) {
            Ok(index) => Some(
                log_item(&row.cells[index], Some(index) == last_applied)
                    .tooltip(&describe(&row.cells[index])),
            ),
            Err(_) if column < row.first => {
                let sentence = format!("Entry {column} has been compacted into {}'s snapshot", row.actor);
                Some(DiagramItem::new("", ItemStyle::Down).tooltip(&sentence))
            }
            Err(_) => None,
        };
        let latest = &row.cells[row.cells.len().saturating_sub(DESCRIBED_LOG_ENTRIES)..];
        let summary = Vec::from_iter(latest.iter().map(describe)).join(". ");
        GridRow {
            cells: columns.clone().map(item_at).collect(),
            ..GridRow::new(heading(&row.actor.to_string(), Some(row.actor), &summary))
        }
    };
    Grid {
        column_headings: columns.clone().map(|column| column.to_string()).collect(),
        rows: rows.iter().map(grid_row).collect(),
        focused_column: Some((focus - columns.start()) as usize),
        ..Grid::default()
    }
}

fn log_item(cell: &LogCell, has_tick: bool) -> DiagramItem {
    let colour = (cell.version % 6) as u8;
    let style = match cell.state {
        LogCellState::Volatile | LogCellState::Written => ItemStyle::PendingSeriesColour(colour),
        LogCellState::Durable => ItemStyle::HollowSeriesColour(colour),
        LogCellState::Committed | LogCellState::Applied => ItemStyle::SeriesColour(colour),
        LogCellState::Snapshot => ItemStyle::Faint,
    };
    let label = format!("{} {}", cell.version, shorten::to_fit(&cell.text, MAX_LOG_LABEL_CHARS));
    DiagramItem { icon: has_tick.then_some(ItemIcon::Yes), ..DiagramItem::new(label.trim_end(), style) }
}

/// For example, `Entry 4 on n2 (term 2, milk) is known to be committed`.
fn describe_log_cell(row: &LogRow, cell: &LogCell, version_word: &str) -> String {
    let version_word = if version_word.is_empty() { "version" } else { version_word };
    let text = if cell.text.is_empty() { String::new() } else { format!(", {}", cell.text) };
    let state = match cell.state {
        LogCellState::Volatile => "in memory only, so a crash would lose it",
        LogCellState::Written => "written but not yet synced to disk",
        LogCellState::Durable => "durable, but not known to be committed",
        LogCellState::Committed => "known to be committed",
        LogCellState::Applied => "committed and applied",
        LogCellState::Snapshot => "part of a snapshot",
    };
    format!("Entry {} on {} ({version_word} {}{text}) is {state}", cell.column, row.actor, cell.version)
}

fn table_grid(table: &Table) -> Grid {
    let mut grid =
        Grid { column_headings: table.columns.iter().map(ToString::to_string).collect(), ..Grid::default() };
    for row in &table.rows {
        let mut cells = Vec::new();
        let mut descriptions = Vec::new();
        for (column, entry) in table.columns.iter().zip(&row.entries) {
            let description = format!("{column}: {}", describe_table_entry(entry));
            let tooltip = if entry.detail.is_empty() {
                format!("{}, {description}", row.name)
            } else {
                entry.detail.to_string()
            };
            cells.push(table_item(entry).map(|item| item.tooltip(&tooltip)));
            descriptions.push(description);
        }
        grid.rows
            .push(GridRow { cells, ..GridRow::new(heading(&row.name, row.actor, &descriptions.join("; "))) });
    }
    grid
}

fn table_item(entry: &TableEntry) -> Option<DiagramItem> {
    let Some(version) = entry.version else {
        let is_blank = entry.text.is_empty() && matches!(entry.tone, Emphasis::Plain | Emphasis::Faint);
        return (!is_blank).then(|| DiagramItem::new(&entry.text, style_of(entry.tone)));
    };

    let style = match entry.tone {
        Emphasis::Plain | Emphasis::Leader => ItemStyle::series_colour_for(version),
        Emphasis::InTransition => ItemStyle::PendingSeriesColour((version % 6) as u8),
        other => style_of(other),
    };
    let icon = (entry.tone == Emphasis::Leader).then_some(ItemIcon::Leader);
    Some(DiagramItem { icon, ..DiagramItem::new(&format!("{version} {}", entry.text), style) })
}

/// For example, `milk (version 2), differs from the others`.
fn describe_table_entry(entry: &TableEntry) -> String {
    let text = if entry.text.is_empty() { "empty" } else { &*entry.text };
    let version = entry.version.map(|version| format!(" (version {version})")).unwrap_or_default();
    let emphasis = match entry.tone {
        Emphasis::Plain => "",
        Emphasis::Faint => ", stale or inactive",
        Emphasis::Leader => ", leader or owner",
        Emphasis::InTransition => ", changing",
        Emphasis::Divergent => ", differs from the others",
    };
    format!("{text}{version}{emphasis}")
}

fn meter_panel(title: &str, chart: &BarChart) -> Panel {
    let meters = chart.bars.iter().map(|bar| {
        let total = format_with_unit(bar.parts.iter().map(|(amount, _)| amount).sum(), chart.unit);
        let limit = bar.limit.map(|limit| format!(" (limit {})", format_number(limit))).unwrap_or_default();
        let tooltip = format!("{}: {total}{limit}\n{}", bar.name, bar.detail);
        let item = |text: &str, style| DiagramItem::new(text, style).tooltip(tooltip.trim_end());
        MeterBar {
            heading: heading(&bar.name, bar.actor, tooltip.trim_end()),
            segments: bar
                .parts
                .iter()
                .map(|&(amount, emphasis)| (amount, item("", style_of(emphasis))))
                .collect(),
            capacity: chart.line.map(|(value, _)| value).or(bar.limit),
            value_label: item(&total, ItemStyle::Plain),
        }
    });

    let mut panel = Panel::new(title, Diagram::MeterBars(meters.collect()));
    if let Some((value, label)) = chart.line {
        panel.add_note(
            &format!("Outline: {label} ({})", format_with_unit(value, chart.unit)),
            ItemStyle::Faint,
        );
    }
    panel
}

fn gauge_card(gauge: &Gauge) -> GraphCard {
    let mut lines = vec![DiagramItem::new(&format_with_unit(gauge.value, gauge.unit), ItemStyle::Plain)];
    lines.extend(
        gauge.expected.map(|expected| DiagramItem::new(&compare(gauge.value, expected), ItemStyle::Faint)),
    );
    for line in &mut lines {
        line.tooltip = gauge.detail.to_string();
    }

    let is_off = gauge.expected.is_some_and(|expected| expected != gauge.value);
    let style = if is_off { ItemStyle::Outlined } else { ItemStyle::Plain };
    GraphCard { lines, ..GraphCard::new(DiagramItem::new(&gauge.name, style).tooltip(&gauge.detail)) }
}

/// For example, `20 above the expected 1000`.
fn compare(value: f64, expected: f64) -> String {
    let difference = format_number((value - expected).abs());
    let side = if value > expected { "above" } else { "below" };
    match format_number(expected) {
        _ if value == expected => "as expected".to_owned(),
        // "100 below the expected 100" would be confusing.
        expected if expected == difference => format!("expected {expected}"),
        expected => format!("{difference} {side} the expected {expected}"),
    }
}

fn clock_lanes(clocks: &ClockOffsetChart) -> Swimlanes {
    // The axis ends at a round number, so that it stays still while the clocks drift.
    let ends = clocks.rows.iter().filter_map(|row| row.uncertainty).flat_map(<[i64; 2]>::from);
    let readings = clocks.rows.iter().flat_map(|row| &row.marks).map(|mark| mark.at);
    let greatest = ends.chain(readings).map(i64::unsigned_abs).max().unwrap_or(0);
    let mut round_numbers = (6..18).flat_map(|power| [1, 2, 5].map(|digit| digit * 10i64.pow(power)));
    let reach = round_numbers.find(|reach| reach.unsigned_abs() >= greatest).unwrap_or(i64::MAX / 4);

    let margin = reach / 8;
    let position = |offset: i64| Time((offset.max(-reach).min(reach) + reach + margin).unsigned_abs());
    let mut lanes = Swimlanes::new((Time::ZERO, Time(2 * (reach + margin).unsigned_abs())));
    lanes.axis_caption = Some("offset from true time".to_owned());
    lanes.time_markers.push((position(0), DiagramItem::new("true time", ItemStyle::Plain)));
    for offset in [-reach, reach] {
        lanes
            .time_markers
            .push((position(offset), DiagramItem::new(&describe_offset(offset), ItemStyle::Faint)));
    }

    for row in &clocks.rows {
        let tooltip = describe_clock(row);
        let item = |text: &str, style| DiagramItem::new(text, style).tooltip(&tooltip);
        let mut lane = Lane::new(heading(&row.actor.to_string(), Some(row.actor), &tooltip));
        if let Some((from, to)) = row.uncertainty {
            let style = if (from..=to).contains(&0) { ItemStyle::Plain } else { ItemStyle::Outlined };
            lane.add_bar(position(from), position(to), item("", style));
        }
        lane.points
            .extend(row.marks.iter().map(|mark| (position(mark.at), item(&mark.name, style_of(mark.tone)))));
        lanes.lanes.push(lane);
    }
    lanes
}

fn describe_clock(row: &ClockOffsetRow) -> String {
    let mut parts =
        Vec::from_iter(row.marks.iter().map(|mark| format!("{} {}", mark.name, describe_offset(mark.at))));
    if let Some((from, to)) = row.uncertainty {
        let verb = if (from..=to).contains(&0) { "contains" } else { "does not contain" };
        parts.push(format!(
            "the uncertainty interval runs from {} to {}, which {verb} true time",
            describe_offset(from),
            describe_offset(to)
        ));
    }
    format!("{}: {}", row.actor, parts.join("; "))
}

/// For example, `1.8 ms ahead`.
fn describe_offset(nanos: i64) -> String {
    let distance = nanos.unsigned_abs() as f64;
    let units = [("s", 1e9), ("ms", 1e6), ("µs", 1e3), ("ns", 1.0)];
    let Some((unit, length)) = units.into_iter().find(|(_, length)| distance >= *length) else {
        return "exactly on time".to_owned();
    };
    format!("{} {unit} {}", format_number(distance / length), if nanos > 0 { "ahead" } else { "behind" })
}
