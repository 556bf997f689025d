//! The interactive elements of a strip: their accessible names, tooltips and click actions.

use actions::number_format::{format_number, format_with_unit};
use actions::text_format::format_count_with_noun;
use actions::{Action, Selection};
use eframe::egui::{
    CornerRadius, CursorIcon, Id, Rect, Response, Role, Sense, StrokeKind, Tooltip, Ui, WidgetInfo,
};
use sim::ActorId;
use sim::kit::join_as_prose_list;
use sim::names::DisplayNames;
use sim::view::{Bar, ClockOffsetRow, Emphasis, Gauge, HashRingKey, HashRingToken, TableEntry, TableRow};

use super::{LabViewPanelInputs, formatting};
use crate::theme;

/// A part of a lab view, such as a table row or a bar, that the user can hover over or click.
#[derive(Clone, Copy, Debug)]
pub(crate) struct HoverableElement<'a> {
    pub rect: Rect,
    /// The actor that a click selects, if any.
    pub actor: Option<ActorId>,
    pub element: LabViewElement<'a>,
}

/// The data behind one hoverable part of a lab's state view, such as a table row or a bar. The part's tooltip and screen reader
/// name are built from it.
#[derive(Clone, Copy, Debug)]
pub(crate) enum LabViewElement<'a> {
    /// A table row, with the table's column names.
    TableRow(&'a TableRow, &'a [std::sync::Arc<str>]),
    /// A table entry, with its row and its column's name.
    TableEntry(&'a TableRow, &'a str, &'a TableEntry),
    /// A node on a hash ring, with its share of the ring and its number of keys.
    RingNode {
        actor: ActorId,
        owned_fraction: f64,
        key_count: usize,
        is_up: bool,
    },
    /// A token (one of a node's positions on a hash ring), and the fraction of the ring that the node owns in total, from 0 to 1.
    RingToken(&'a HashRingToken, f64),
    /// A key on a hash ring.
    RingKey(&'a HashRingKey),
    /// A bar of a bar chart, and the unit of the chart's values.
    Bar(&'a Bar, &'a str),
    Gauge(&'a Gauge),
    /// A node's clock readings.
    ClockRow(&'a ClockOffsetRow),
}

impl LabViewElement<'_> {
    /// Whether the element takes keyboard focus. Table entries and ring tokens do not, because screen readers announce them as
    /// part of their row or node.
    fn is_focusable(&self) -> bool {
        !matches!(self, LabViewElement::TableEntry(..) | LabViewElement::RingToken(..))
    }

    /// The name that screen readers announce for the element, such as `Keys, row n1` or `Key milk`. `view_title` is the title of
    /// the view that contains it.
    pub fn accessible_name(&self, view_title: &str) -> String {
        match self {
            LabViewElement::TableRow(row, _) => format!("{view_title}, row {}", row.name),
            LabViewElement::TableEntry(row, column, entry) => {
                format!("{}, {column}: {}", row.name, describe_table_entry(entry))
            }
            LabViewElement::RingNode { actor, .. } => format!("{actor} on the ring"),
            LabViewElement::RingToken(point, _) => format!("Ring position of {}", point.actor),
            LabViewElement::RingKey(key) => format!("Key {}", key.name),
            LabViewElement::Bar(bar, unit) => {
                format!("{}: {}", bar.name, format_with_unit(bar_total(bar), unit))
            }
            LabViewElement::Gauge(gauge) => {
                format!("{}: {}", gauge.name, format_with_unit(gauge.value, gauge.unit))
            }
            LabViewElement::ClockRow(row) => format!("{view_title}, row {}", row.actor),
        }
    }

    /// The element's description, for the tooltip and for screen readers.
    pub fn description(&self) -> String {
        match self {
            LabViewElement::TableRow(row, columns) => {
                let entries = columns.iter().zip(&row.entries);
                let told =
                    entries.map(|(column, entry)| format!("{column}: {}", describe_table_entry(entry)));
                told.collect::<Vec<_>>().join("; ")
            }
            LabViewElement::TableEntry(row, column, entry) => match &*entry.detail {
                "" => format!("{}, {column}: {}", row.name, describe_table_entry(entry)),
                detail => detail.to_owned(),
            },
            LabViewElement::RingNode { actor, owned_fraction: ring_fraction, key_count, is_up } => {
                let down = if *is_up { "" } else { ", but is down" };
                let key_count = format_count_with_noun(*key_count as u64, "key");
                format!(
                    "{actor} owns {:.0} % of the ring and stores {key_count}{down}",
                    ring_fraction * 100.0
                )
            }
            LabViewElement::RingToken(point, ring_fraction) => {
                let down = if point.up { "" } else { " (down)" };
                format!(
                    "{}{down} owns the range that ends here, and {:.0} % of the ring in total",
                    point.actor,
                    ring_fraction * 100.0
                )
            }
            LabViewElement::RingKey(key) => {
                let kept = match key.owners.as_slice() {
                    [] => "is not stored on any node".to_owned(),
                    owners => format!("is stored on {}", join_as_prose_list(owners)),
                };
                let strays = match key.strays.as_slice() {
                    [] => String::new(),
                    strays => format!("; missing or misplaced on {}", join_as_prose_list(strays)),
                };
                format!("Key {} {kept}{strays}", key.name)
            }
            LabViewElement::Bar(bar, unit) => {
                let limit_text =
                    bar.limit.map(|limit| format!(" (limit {})", format_number(limit))).unwrap_or_default();
                let sum = format!("{}: {}{limit_text}", bar.name, format_with_unit(bar_total(bar), unit));
                if bar.detail.is_empty() { sum } else { format!("{sum}\n{}", bar.detail) }
            }
            LabViewElement::Gauge(gauge) => {
                let against = formatting::describe_difference_from_expected(gauge);
                let parts = [against.as_str(), &gauge.detail];
                parts.into_iter().filter(|part| !part.is_empty()).collect::<Vec<_>>().join("\n")
            }
            LabViewElement::ClockRow(row) => describe_clock(row),
        }
    }
}

/// Describes a table entry for tooltips and screen readers: its text, its version and what its emphasis means, as in `milk
/// (version 2), differs from the others`.
fn describe_table_entry(entry: &TableEntry) -> String {
    let text = if entry.text.is_empty() { "empty" } else { &*entry.text };
    let version = entry.version.map(|version| format!(" (version {version})")).unwrap_or_default();
    let tone = match entry.tone {
        Emphasis::Plain => "",
        Emphasis::Faint => ", stale or inactive",
        Emphasis::Leader => ", leader or owner",
        Emphasis::InTransition => ", changing",
        Emphasis::Divergent => ", differs from the others",
    };
    format!("{text}{version}{tone}")
}

/// Describes a clock: each reading, and its uncertainty interval.
fn describe_clock(row: &ClockOffsetRow) -> String {
    let mut parts: Vec<String> = row
        .marks
        .iter()
        .map(|mark| format!("{} {}", mark.name, formatting::describe_clock_offset(mark.at)))
        .collect();
    if let Some((from, to)) = row.uncertainty {
        let inside =
            if from > 0 || to < 0 { "which does not contain true time" } else { "which contains true time" };
        let (from, to) = (formatting::describe_clock_offset(from), formatting::describe_clock_offset(to));
        parts.push(format!("the uncertainty interval runs from {from} to {to}, {inside}"));
    }
    format!("{}: {}", row.actor, parts.join("; "))
}

pub(super) fn bar_total(bar: &Bar) -> f64 {
    bar.parts.iter().map(|part| part.0).sum()
}

/// Handles hovering and clicking on the elements of a lab view, and remembers which tooltip a tap has opened. That tooltip stays
/// open until the next tap.
#[derive(Default)]
pub(super) struct ElementInteractionState {
    pinned_tooltip_element_index: Option<usize>,
    pub lab_display_names: DisplayNames,
}

impl ElementInteractionState {
    /// Registers each element of `hits` that overlaps `clip_area` as an egui widget with a tooltip. Clicking an element that
    /// belongs to an actor appends an action that selects the actor to `actions`.
    pub fn register_hover_targets(
        &mut self,
        ui: &mut Ui,
        clip_area: Rect,
        hits: &[HoverableElement<'_>],
        inputs: &LabViewPanelInputs<'_>,
        actions: &mut Vec<Action>,
    ) {
        let mut tapped = None;
        for (index, hit) in hits.iter().enumerate() {
            let rect = hit.rect.intersect(clip_area);
            if !rect.is_positive() {
                continue;
            }
            let response = self.register_hover_target(ui, index, rect, hit, inputs, actions);
            if response.clicked() {
                tapped = Some(index);
            }
        }
        let elsewhere = ui.input(|input| input.pointer.any_click());
        match tapped {
            Some(index)
                if hits[index].actor.is_none() && self.pinned_tooltip_element_index != Some(index) =>
            {
                self.pinned_tooltip_element_index = Some(index)
            }
            Some(_) => self.pinned_tooltip_element_index = None,
            None if elsewhere => self.pinned_tooltip_element_index = None,
            None => {}
        }
    }

    fn register_hover_target(
        &self,
        ui: &mut Ui,
        index: usize,
        rect: Rect,
        hit: &HoverableElement<'_>,
        inputs: &LabViewPanelInputs<'_>,
        actions: &mut Vec<Action>,
    ) -> Response {
        let id: Id = ui.scope_id().with(("hit", index));
        let sense = if hit.element.is_focusable() { Sense::click() } else { Sense::CLICK };
        let response = ui.interact(rect, id, sense);
        let strip_title = &*super::tab_title(self.lab_display_names, inputs.strip.title);
        match hit.actor {
            Some(actor) => {
                let selected = inputs.selection.contains_actor(actor);
                response.widget_info(|| {
                    WidgetInfo::selected(
                        Role::Button,
                        true,
                        selected,
                        hit.element.accessible_name(strip_title),
                    )
                });
            }
            None => response.widget_info(|| {
                WidgetInfo::labeled(Role::Label, true, hit.element.accessible_name(strip_title))
            }),
        }
        ui.ctx().accesskit_node_builder(id, |node| node.set_description(hit.element.description()));
        if response.has_focus() {
            let ring = theme::focus_ring_stroke(ui);
            ui.painter().rect_stroke(rect.expand(1.0), CornerRadius::same(3), ring, StrokeKind::Outside);
        }
        if response.clicked()
            && let Some(actor) = hit.actor
        {
            actions.push(Action::Select(Selection::Actor(actor)));
        }
        if self.pinned_tooltip_element_index == Some(index) {
            let layer = ui.layer_id();
            Tooltip::always_open(ui.ctx().clone(), layer, id.with("open"), rect)
                .show(|ui| show_tooltip(ui, hit));
            return response;
        }
        let response =
            if hit.actor.is_some() { response.on_hover_cursor(CursorIcon::PointingHand) } else { response };
        response.on_hover_ui(|ui| show_tooltip(ui, hit))
    }
}

fn show_tooltip(ui: &mut Ui, hit: &HoverableElement<'_>) {
    ui.set_max_width(320.0);
    ui.label(theme::body_text(hit.element.description()));
}
