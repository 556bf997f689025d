//! What the program printed, and the errors that stopped it, in the order of the run.
//!
//! The pane indexes each fact of the trace once and lays out only the visible rows, so a frame costs the same in a long run as
//! in a short one.

use actions::Action;
use actions::DebugAction;
use actions::icon::Icon;
use actions::within::Within;
use drawing::theme::{self, TextSize, spacing};
use drawing::widgets::{self, tree};
use eframe::egui::{
    Align, CursorIcon, Label, Rect, Response, RichText, Role, ScrollArea, Sense, Ui, UiBuilder, pos2, vec2,
};
use run::Playback;
use run::debug::{self, Position};
use sim::trace::facts::FactRecord;
use sim::trace::timeline_data::Value;
use sim::{ActorId, EventId, Time};
use state::State;

use crate::panels::debugger::wording::line_label;

/// The maximum number of facts (events that actors reported) to search for log entries in one UI frame, so that a long run does
/// not stall the UI.
const MAX_TRACE_FACTS_PER_FRAME: usize = 20_000;
/// The height of a log row, in points. Touch mode uses the height of a touch control instead.
const ROW_HEIGHT: f32 = 20.0;
/// The number of characters in a row besides the entry's text.
const ROW_OVERHEAD_CHARS: usize = 26;
/// The most lines of an event's whole output that are visible at once.
const MAX_WHOLE_LINES: usize = 6;

#[derive(Default)]
pub(super) struct OutputList {
    /// The value of [`Playback::trace_version`] when the log entries were indexed. If the version changes, indexing starts again.
    indexed_trace_version: u64,
    /// How many of the trace's facts (the events that actors reported) have been searched for log entries. The search resumes at
    /// this index.
    scanned_trace_fact_count: usize,
    /// For each log entry, its index in the trace's `facts`, the list of all events that actors reported.
    entry_indices_in_trace: Vec<usize>,
    /// The number of log entries up to the playback position and the pane's height, as of the previous frame. The log scrolls to
    /// the playback position only when one of them changes.
    last_autoscroll_cache_key: Option<(usize, f32)>,
    /// Whether automatic scrolling is suspended because the user clicked an entry. It keeps the log still while playback moves to
    /// that entry.
    is_autoscroll_suspended_by_click: bool,
    whole: Option<WholeOutput>,
}

/// All that one event printed. The trace has only the start of each long line, so this takes a replay.
struct WholeOutput {
    event: EventId,
    /// The number of characters in a row.
    width: usize,
    text: String,
    /// The wrapped text. It is empty if the list shows all of the text anyway.
    lines: Vec<String>,
}

impl WholeOutput {
    fn read(playback: &Playback, event: EventId, width: usize) -> Self {
        let facts = playback.trace().facts.iter_for_event(event);
        let mut texts: Vec<_> = debug::output_of(playback, event).into_iter().map(|it| it.text).collect();
        texts.extend(facts.clone().filter(|fact| fact.name == "fails").map(|fact| fact.sentence.to_string()));
        let listed: Vec<_> = facts.filter(|fact| matches!(fact.name, "logs" | "fails")).collect();
        let is_listed_whole = |(text, fact): (&String, &FactRecord<'_>)| {
            text.chars().count() + ROW_OVERHEAD_CHARS <= width
                && !text.contains('\n')
                && !matches!(fact.values.first(), Some(Value::Text(kept)) if kept.len() < text.len())
        };
        let is_needed = texts.len() > listed.len() || !texts.iter().zip(&listed).all(is_listed_whole);
        let text = texts.join("\n");
        let lines = if is_needed { tree::wrap(&text, width.saturating_sub(8)) } else { Vec::new() };
        Self { event, width, lines: lines.into_iter().map(str::to_owned).collect(), text }
    }

    fn show(&self, ui: &mut Ui, rect: Rect) {
        ui.painter().hline(rect.x_range(), rect.top(), theme::divider_stroke(ui));
        let rect = rect.with_min_y(rect.top() + spacing::TIGHT_GAP);
        let (text, button) = rect.split_left_right_at_x(rect.right() - theme::control_height(ui));
        let side = &mut ui.new_child(UiBuilder::new().id_salt("copy").max_rect(button));
        if widgets::icon_button(side, Icon::Copy, "Copy this event's output", "").clicked() {
            ui.ctx().copy_text(self.text.clone());
        }
        let ui = &mut ui.new_child(UiBuilder::new().id_salt("whole").max_rect(text));
        theme::keep_scroll_bars_visible(ui);
        let height = ui.ctx().fonts_mut(|fonts| fonts.row_height(&tree::font()));
        let area = ScrollArea::vertical().auto_shrink(false).min_scrolled_height(0.0);
        area.show_rows(ui, height, self.lines.len(), |ui, rows| {
            for line in &self.lines[rows] {
                ui.add(Label::new(RichText::new(line).font(tree::font())).extend());
            }
        });
    }
}

struct LogEntry {
    logged_at: Time,
    event: EventId,
    node: ActorId,
    text: String,
    source_line: u32,
    is_error: bool,
}

impl LogEntry {
    fn from_trace_fact(playback: &Playback, fact_index: usize) -> Option<LogEntry> {
        let fact = playback.trace().facts.get(fact_index)?;
        let (text, source_line) = match &*fact.values {
            [Value::Text(text), Value::Int(source_line), ..] => (text.to_string(), *source_line),
            [Value::Int(source_line), ..] => (fact.sentence.to_string(), *source_line),
            _ => return None,
        };
        let source_line = u32::try_from(source_line).ok()?;
        Some(LogEntry {
            logged_at: fact.at,
            event: fact.event,
            node: fact.actor,
            text,
            source_line,
            is_error: fact.name == "fails",
        })
    }
}

impl OutputList {
    /// Indexes the log entries among the next [`MAX_TRACE_FACTS_PER_FRAME`] facts (events that actors reported) in the trace.
    /// Returns true once the whole trace has been searched.
    fn index_next_batch(&mut self, playback: &Playback) -> bool {
        let facts = &playback.trace().facts;
        if self.indexed_trace_version != playback.trace_version()
            || self.scanned_trace_fact_count > facts.len()
        {
            *self = OutputList { indexed_trace_version: playback.trace_version(), ..OutputList::default() };
        }
        let end = facts.len().min(self.scanned_trace_fact_count + MAX_TRACE_FACTS_PER_FRAME);
        let is_entry = |fact_index: &usize| {
            facts.get(*fact_index).is_some_and(|fact| matches!(fact.name, "logs" | "fails"))
        };
        self.entry_indices_in_trace.extend((self.scanned_trace_fact_count..end).filter(is_entry));
        self.scanned_trace_fact_count = end;
        end == facts.len()
    }

    /// Shows the program's log, scrolled to the playback position, with later entries dimmed. Below it is all that the
    /// latest entry's event printed, if the list cuts that short.
    pub fn show(&mut self, ui: &mut Ui, state: &State, actions: &mut Vec<Action>) {
        let playback = &state.playback;
        if !self.index_next_batch(playback) {
            ui.ctx().request_repaint();
        }
        let facts_so_far = playback.trace().facts.first_fact_index_from_event(playback.shown_event_count());
        let past = self.entry_indices_in_trace.partition_point(|fact_index| *fact_index < facts_so_far);
        // Later entries could give away the answer to an open prediction.
        let count = if state.is_prediction_pending() { past } else { self.entry_indices_in_trace.len() };
        if count == 0 {
            ui.add_space(spacing::TIGHT_GAP);
            ui.label(theme::secondary_text(
                ui,
                match state.playback.run().has_external_program() {
                    true => "The program has logged nothing.",
                    false if state.can_trace_lines() => "What your program prints will appear here.",
                    false => "Call log(value) in your program, and its output will appear here.",
                },
            ));
            return;
        }
        ui.spacing_mut().item_spacing.y = 0.0;
        let mut list = ui.available_rect_before_wrap();
        let latest = past.checked_sub(1).filter(|_| !state.pace.is_playing());
        if let Some(fact) =
            latest.and_then(|index| playback.trace().facts.get(self.entry_indices_in_trace[index]))
        {
            let width = (list.width() / tree::char_width(ui)) as usize;
            self.whole.take_if(|whole| (whole.event, whole.width) != (fact.event, width));
            let whole = self.whole.get_or_insert_with(|| WholeOutput::read(playback, fact.event, width));
            if !whole.lines.is_empty() {
                let lines = whole.lines.len().within(2, MAX_WHOLE_LINES) as f32;
                let height = lines * TextSize::Label.line_height() + spacing::STANDARD_GAP;
                let below;
                (list, below) = list.split_top_bottom_at_y(list.center().y.max(list.bottom() - height));
                whole.show(ui, below);
            }
        }
        let ui = &mut ui.new_child(UiBuilder::new().id_salt("list").max_rect(list));
        let row = if theme::is_touch_mode(ui) { spacing::TOUCH_CONTROL_HEIGHT } else { ROW_HEIGHT };
        let height = ui.available_height();
        let has_moved = self.last_autoscroll_cache_key.replace((past, height)) != Some((past, height))
            && !self.is_autoscroll_suspended_by_click;
        self.is_autoscroll_suspended_by_click &= state.seek_progress.is_some();
        let mut clicked = None;
        let area = ScrollArea::vertical().auto_shrink(false).animated(false).min_scrolled_height(0.0);
        area.show_rows(ui, row, count, |ui, rows| {
            if has_moved {
                // The first entry after the playback position goes to the bottom.
                let below = (count.min(past + 1) as f32 - rows.start as f32) * row;
                let bottom = ui.max_rect().left_top() + vec2(0.0, below);
                ui.scroll_to_rect(Rect::from_pos(bottom), Some(Align::Max));
                ui.ctx().request_repaint();
            }
            for index in rows {
                let Some(entry) = LogEntry::from_trace_fact(playback, self.entry_indices_in_trace[index])
                else {
                    continue;
                };
                if show_entry_row(ui, state, &entry, row, (index + 1).cmp(&past)).clicked() {
                    clicked = Some(entry);
                }
            }
        });
        if let Some(entry) = clicked {
            self.is_autoscroll_suspended_by_click = true;
            actions.push(DebugAction::GoTo(Position { event: entry.event, step: None }).into());
        }
    }
}

/// Shows one log entry with its time, node, text and source line. `relative_to_playhead` is `Equal` for the most recent entry at
/// the playback position, `Less` for earlier entries and `Greater` for later ones.
fn show_entry_row(
    ui: &mut Ui,
    state: &State,
    entry: &LogEntry,
    height: f32,
    relative_to_playhead: std::cmp::Ordering,
) -> Response {
    let palette = theme::palette(ui);
    let (rect, response) = ui.allocate_exact_size(vec2(ui.available_width(), height), Sense::click());
    let LogEntry { logged_at, node, text, source_line, .. } = entry;
    // An external program's output has no source line.
    let (location, suffix) = match source_line {
        0 => (String::new(), String::new()),
        line => {
            let label = line_label(state.locate_line(*line));
            (format!(" ({label})"), format!(" {label} "))
        }
    };
    widgets::set_accessible_name(
        ui,
        &response,
        Role::Button,
        &format!("{logged_at}, {node}: {text}{location}"),
    );
    let ground = if relative_to_playhead.is_eq() { palette.raised } else { palette.panel };
    ui.painter().rect_filled(rect, 2, widgets::hover_or_press_fill(ui, &response, ground));
    widgets::paint_focus_ring(ui, &response, rect.shrink(2.0), 2);
    let ink = if entry.is_error { palette.broken } else { palette.text };
    let (detail, ink) =
        if relative_to_playhead.is_gt() { (palette.faint, palette.faint) } else { (palette.soft, ink) };
    let cell = |text: &str, colour, width| widgets::layout_single_line(ui, text, tree::font(), colour, width);
    let prefix = format!("{:>9} {node} ", logged_at.to_string());
    let (prefix, suffix) = (cell(&prefix, detail, rect.width()), cell(&suffix, detail, rect.width()));
    let (left, right) = (rect.left() + prefix.size().x, rect.right() - suffix.size().x - spacing::TIGHT_GAP);
    let message = cell(text, ink, (right - left).max(0.0));
    let is_elided = message.elided;
    for (x, galley) in [(rect.left(), prefix), (left, message), (right, suffix)] {
        ui.painter().galley(pos2(x, rect.center().y - galley.size().y / 2.0), galley, ink);
    }
    let response = response.on_hover_cursor(CursorIcon::PointingHand);
    if is_elided { response.on_hover_text(theme::mono_text(text)) } else { response }
}

#[cfg(test)]
mod tests {
    use super::*;
    use run::Run;
    use sim::{ProgramSource, RunPosition};

    #[test]
    fn each_fact_is_indexed_once_and_a_frame_indexes_a_bounded_number() {
        let program = "fn start(disk) { set_timer(\"t\", 10); }\nfn request(r) {}\n\
                       fn timer(name) { for i in 0..10 { log(i); } set_timer(\"t\", 10); }";
        let mut run = Run::new(catalog::lab("yours").unwrap());
        run.parameters.set_code(Some(ProgramSource::new(program)));
        let mut playback = Playback::new(run);
        playback.jump_to(RunPosition::end_of(Time::millis(8_000)));
        let logged = playback.trace().facts.iter().filter(|fact| fact.name == "logs").count();
        let mut log = OutputList::default();
        assert!(!log.index_next_batch(&playback));
        assert_eq!(log.scanned_trace_fact_count, MAX_TRACE_FACTS_PER_FRAME);
        assert!(log.index_next_batch(&playback) && log.index_next_batch(&playback));
        assert_eq!(log.entry_indices_in_trace.len(), logged);

        playback.set_program(None);
        playback.jump_to(RunPosition::end_of(Time::millis(100)));
        assert!(
            log.index_next_batch(&playback) && log.entry_indices_in_trace.is_empty(),
            "another program starts a new log"
        );
    }
}
