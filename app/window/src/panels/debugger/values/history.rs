//! The changes of one value, as a list that follows the playhead.

use std::sync::Arc;

use actions::Action;
use actions::icon::Icon;
use actions::text_format::format_count_with_noun;
use actions::{CodeAction, DebugAction, ValuesAction};
use drawing::theme::{self, FontWeight, TextSize, spacing};
use drawing::widgets::{self, Button, tree};
use eframe::egui::{
    Align, CursorIcon, Galley, Label, Layout, ProgressBar, Rect, Role, ScrollArea, Sense, Ui, pos2, vec2,
};
use run::debug::{self, Cause, Change, History, Key, Location, Root, Subject};
use state::State;
use state::debugger::values::history::{Topic, ValueHistory};

use crate::panels::debugger::wording::line_label;

/// The height of a row, in points. The current row is as tall as its text.
const ROW_HEIGHT: f32 = 40.0;
/// The width of the column of times, in points.
const TIME_WIDTH: f32 = 76.0;
/// The most characters of a value in a row. Going to the change shows all of it.
const MAX_VALUE_CHARS: usize = 240;

#[derive(Default)]
pub(super) struct HistoryList {
    /// The topic and the number of its changes up to the playhead, when the list was last scrolled to the playhead.
    followed: Option<(Topic, usize)>,
}

impl HistoryList {
    pub fn show(&mut self, ui: &mut Ui, state: &State, history: &ValueHistory, actions: &mut Vec<Action>) {
        ui.spacing_mut().item_spacing.y = spacing::TIGHT_GAP;
        show_header(ui, state, &history.topic, actions);
        if let Some(share) = history.progress {
            ui.add(ProgressBar::new(share).desired_height(spacing::TIGHT_GAP));
        }
        match history.answer() {
            Some(Err(error)) => super::show_notice(ui, &error.to_string()),
            Some(Ok(found)) if !found.changes.is_empty() => {
                if found.omitted > 0 {
                    let omitted = format_count_with_noun(found.omitted, "later change");
                    super::show_notice(ui, &format!("To save memory, the list leaves out {omitted}."));
                }
                self.show_changes(ui, state, history, found, actions);
            }
            _ if history.progress.is_some() => {
                super::show_notice(ui, "Replaying the run to find the changes…")
            }
            _ => super::show_notice(ui, "This value has not been set so far."),
        }
    }

    fn show_changes(
        &mut self,
        ui: &mut Ui,
        state: &State,
        history: &ValueHistory,
        found: &History,
        actions: &mut Vec<Action>,
    ) {
        let (topic, events) = (&history.topic, state.playback.shown_event_count());
        let past = found.changes.partition_point(|change| change.position.event < events);
        // Later changes could give away the answer to an open prediction.
        let changes = if state.is_prediction_pending() { &found.changes[..past] } else { &found.changes };
        // One event can have several changes.
        let position = state.debug_position();
        let last_event = changes[..past].last().map(|change| change.position.event);
        let mut latest =
            (0..past).rev().take_while(|index| Some(changes[*index].position.event) == last_event);
        let current = latest.find(|index| Some(changes[*index].position) == position).or(past.checked_sub(1));
        let followed = Some((topic.clone(), past));
        let has_moved = std::mem::replace(&mut self.followed, followed) != self.followed;
        let names_node = matches!(topic, Topic::Watch { node: None, .. });
        theme::keep_scroll_bars_visible(ui);
        let area = ScrollArea::vertical().auto_shrink(false).animated(false).min_scrolled_height(0.0);
        area.show_viewport(ui, |ui, viewport| {
            let width = ui.available_width() - spacing::STANDARD_GAP;
            let lay_out = |ui: &Ui, index: usize| {
                ChangeRow::new(ui, state, &changes[index], width, names_node, current == Some(index))
            };
            let extra = current.map_or(0.0, |index| lay_out(ui, index).height() - ROW_HEIGHT);
            let (_, all) = ui.allocate_space(vec2(width, changes.len() as f32 * ROW_HEIGHT + extra));
            let top_of = |index: usize| {
                all.top() + index as f32 * ROW_HEIGHT + if Some(index) > current { extra } else { 0.0 }
            };
            let rect_of = |index| Rect::from_x_y_ranges(all.x_range(), top_of(index)..=top_of(index + 1));
            if has_moved {
                ui.scroll_to_rect(rect_of(current.unwrap_or(0)), None);
            }
            // A row beyond each edge lets the Tab key go on.
            let first = ((viewport.top() - extra) / ROW_HEIGHT - 1.0).max(0.0) as usize;
            let end = (viewport.bottom() / ROW_HEIGHT) as usize + 2;
            if history.set_shown_rows(first..end) {
                ui.ctx().request_repaint();
            }
            for (index, change) in changes.iter().enumerate().take(end).skip(first) {
                if lay_out(ui, index).show(ui, rect_of(index), index, index >= past) {
                    actions.push(DebugAction::GoTo(change.position).into());
                }
            }
        });
    }
}

fn show_header(ui: &mut Ui, state: &State, topic: &Topic, actions: &mut Vec<Action>) {
    let (owner, name) = describe(state, topic);
    ui.horizontal(|ui| {
        ui.with_layout(Layout::right_to_left(Align::Center), |ui| {
            if widgets::icon_button(ui, Icon::Copy, "Copy the value", "").clicked() {
                actions.push(ValuesAction::CopyValue.into());
            }
            ui.with_layout(Layout::left_to_right(Align::Center), |ui| {
                ui.add(Label::new(theme::heading_text(format!("{name} {owner}"))).wrap());
            });
        });
    });
    match topic {
        Topic::Value(location) if state.can_trace_lines() && is_set_by_program(location.root) => {
            let button = Button::secondary("Where did this come from?").show(ui);
            if button.clicked() {
                let subject = Subject::at(location.clone(), state.playback.shown_event_count());
                actions.push(CodeAction::AskOrigin { name, subject }.into());
            }
        }
        Topic::Watch { expression, node: Some(_) } => {
            let link = widgets::text_link(ui, "Show the changes on all nodes");
            if link.clicked() {
                actions.push(ValuesAction::AskWatchHistory(expression.clone(), None).into());
            }
        }
        _ => {}
    }
}

fn is_set_by_program(root: Root) -> bool {
    !matches!(root, Root::Inspector(_)) && root.actor().is_none_or(|actor| actor.is_node())
}

/// Returns where the value is, such as `on n1`, and its name.
fn describe(state: &State, topic: &Topic) -> (String, String) {
    let on = |actor| format!("on {}", state.actor_display_name(actor));
    let (root, path) = match topic {
        Topic::Watch { expression, node } => {
            return (node.map_or_else(|| "on all nodes".to_owned(), on), expression.to_string());
        }
        Topic::Value(Location { root, path }) => (*root, path),
    };
    let below = |name: &str| tree::path_name(&[&[Key::Field(name.into())], path.as_slice()].concat());
    match root {
        Root::State(actor) if state.can_trace_lines() || path.is_empty() => (on(actor), below("self")),
        Root::State(actor) => (on(actor), tree::path_name(path)),
        Root::Disk(actor) | Root::Durable(actor) => (on(actor), below("disk")),
        Root::Inspector(actor) => {
            let id = tree::path_name(path);
            let fields = state.playback.view().actor(actor).map_or(&[][..], |actor| &actor.fields);
            (on(actor), fields.iter().find(|field| field.id == id).map_or(id, |field| field.name.to_owned()))
        }
        Root::Message(id) => {
            let arrow = state.playback.timeline().arrow(id);
            (arrow.map(|it| format!("from {} to {}", it.from, it.to)).unwrap_or_default(), below("message"))
        }
    }
}

/// A change, laid out with its time and its line beside the new value, and its event below.
struct ChangeRow {
    time: Arc<Galley>,
    value: Arc<Galley>,
    line: Arc<Galley>,
    event: Arc<Galley>,
    name: String,
    is_current: bool,
}

impl ChangeRow {
    fn new(ui: &Ui, state: &State, change: &Change, width: f32, names_node: bool, is_current: bool) -> Self {
        let mut value = match (&change.value, &change.cause) {
            (Some(value), _) => tree::preview(value, MAX_VALUE_CHARS),
            (None, Cause::Crash) => "(lost in a crash)".to_owned(),
            (None, _) => "(removed)".to_owned(),
        };
        if !change.path.is_empty() {
            value = format!("{} = {value}", change.path.iter().map(Key::to_string).collect::<String>());
        }
        let mut event = debug::describe_event(&state.playback, change.position.event);
        let mut line = String::new();
        match &change.cause {
            Cause::Line(at) => line = line_label(state.locate_line(at.line)),
            Cause::Rule { explanation, .. } => event = format!("{event}, and {explanation}"),
            Cause::Crash => event = format!("{} goes down", change.actor),
            Cause::Start | Cause::Event => {}
        }
        let name = format!(
            "{}, {}: {value}, {}",
            change.at,
            change.actor,
            if line.is_empty() { &event } else { &line }
        );
        if names_node {
            value = format!("{}: {value}", change.actor);
        }
        let lay_out = |text: &str, font, width| {
            let colour = eframe::egui::Color32::PLACEHOLDER;
            match is_current {
                true => ui.painter().layout(text.to_owned(), font, colour, width),
                false => widgets::layout_single_line(ui, text, font, colour, width),
            }
        };
        let words = || theme::text_font(TextSize::Secondary, FontWeight::Regular);
        let line = lay_out(&line, words(), width);
        let width = (width - TIME_WIDTH - spacing::TIGHT_GAP).max(0.0);
        Self {
            time: lay_out(&change.at.to_string(), tree::font(), f32::INFINITY),
            value: lay_out(&value, tree::font(), width - line.size().x - spacing::STANDARD_GAP),
            event: lay_out(&event, words(), width),
            line,
            name,
            is_current,
        }
    }

    fn height(&self) -> f32 {
        ROW_HEIGHT.max(self.value.size().y + self.event.size().y + spacing::STANDARD_GAP)
    }

    /// Returns whether the row was clicked.
    fn show(self, ui: &Ui, rect: Rect, index: usize, is_future: bool) -> bool {
        let (palette, painter) = (theme::palette(ui), ui.painter());
        let response = ui.interact(rect, ui.scope_id().with(index), Sense::click());
        widgets::set_accessible_selection(ui, &response, Role::Button, self.is_current, &self.name);
        if self.is_current || response.hovered() {
            painter.rect_filled(rect, 4, palette.raised);
        }
        if self.is_current {
            painter.rect_filled(rect.with_max_x(rect.left() + 3.0), 1, palette.accent);
        }
        widgets::paint_focus_ring(ui, &response, rect.shrink(4.0), 2);
        let (ink, detail) =
            if is_future { (palette.faint, palette.faint) } else { (palette.text, palette.soft) };
        let (left, top) = (rect.left() + TIME_WIDTH, rect.top() + spacing::TIGHT_GAP);
        painter.galley(pos2(rect.left() + spacing::STANDARD_GAP, top), self.time, palette.accent);
        painter.galley(pos2(left, top + self.value.size().y), self.event, detail);
        painter.galley(pos2(left, top), self.value, ink);
        painter.galley(pos2(rect.right() - self.line.size().x - spacing::TIGHT_GAP, top), self.line, detail);
        response.on_hover_cursor(CursorIcon::PointingHand).clicked()
    }
}
