//! Buttons and links.

use std::sync::Arc;

use actions::icon::Icon;
use eframe::egui::{
    Align2, Color32, CornerRadius, CursorIcon, Galley, Pos2, Rect, Response, Role, Sense, Stroke, Ui, Vec2,
    vec2,
};

use super::{
    hover_or_press_fill, label_font, layout_single_line, paint_focus_ring, paint_text_left_aligned,
    paint_text_right_aligned, set_accessible_name, set_accessible_selection, shortcut_font, with_tooltip,
};
use crate::icons::{self, StepIcon};
use crate::theme::{self, FontWeight, TextSize, spacing};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum ButtonKind {
    Primary,
    Secondary,
}

/// A builder for a text button. The functions in this module cover the common cases.
#[derive(Debug, Clone)]
#[must_use = "nothing is painted before `show`"]
pub struct Button<'a> {
    label: &'a str,
    kind: ButtonKind,
    shortcut: &'a str,
    tooltip: &'a str,
    icon: Option<Icon>,
    full_width: bool,
    large: bool,
    toggle_state: Option<bool>,
}

impl<'a> Button<'a> {
    fn new(label: &'a str, kind: ButtonKind) -> Self {
        Self {
            label,
            kind,
            shortcut: "",
            tooltip: "",
            icon: None,
            full_width: false,
            large: false,
            toggle_state: None,
        }
    }

    /// A button in the accent colour for the main action. Use at most one per screen.
    pub fn primary(label: &'a str) -> Self {
        Self::new(label, ButtonKind::Primary)
    }

    /// A button in a neutral colour, for any action other than the screen's main one.
    pub fn secondary(label: &'a str) -> Self {
        Self::new(label, ButtonKind::Secondary)
    }

    /// Sets the keyboard shortcut, which is shown on the right and in the tooltip.
    pub fn shortcut(self, shortcut: &'a str) -> Self {
        Self { shortcut, ..self }
    }

    /// Sets the tooltip.
    pub fn tooltip(self, tooltip: &'a str) -> Self {
        Self { tooltip, ..self }
    }

    /// Adds an icon before the label.
    pub fn icon(self, icon: Icon) -> Self {
        Self { icon: Some(icon), ..self }
    }

    /// Makes the button fill the available width.
    pub fn full_width(self) -> Self {
        Self { full_width: true, ..self }
    }

    /// Makes the button extra tall, as on the welcome screen.
    pub fn large(self) -> Self {
        Self { large: true, ..self }
    }

    /// Makes this a toggle button, which is highlighted while `selected` is true.
    pub fn selected(self, selected: bool) -> Self {
        Self { toggle_state: Some(selected), ..self }
    }

    /// Shows the button.
    pub fn show(self, ui: &mut Ui) -> Response {
        let palette = theme::palette(ui);
        let (rest, ink) = match (self.kind, self.toggle_state) {
            // A label is unreadable on the faded accent colour.
            (ButtonKind::Primary, _) if !ui.is_enabled() => (palette.raised, palette.text),
            (ButtonKind::Primary, _) | (ButtonKind::Secondary, Some(true)) => {
                (palette.accent, palette.on_accent)
            }
            (ButtonKind::Secondary, _) => (palette.raised, palette.text),
        };
        let room = ui.available_width();
        let padding = if self.shortcut.is_empty() { 16.0 } else { 10.0 };
        let shortcut = (!self.shortcut.is_empty()).then(|| {
            let colour = if rest == palette.accent { palette.on_accent } else { palette.faint };
            layout_single_line(ui, self.shortcut, shortcut_font(), colour, room)
        });
        let icon_width = if self.icon.is_some() { spacing::ICON_SIZE + spacing::STANDARD_GAP } else { 0.0 };
        let beside = icon_width
            + shortcut.as_ref().map_or(0.0, |shortcut| shortcut.size().x + spacing::STANDARD_GAP)
            + 2.0 * padding;
        // Buttons with shortcuts come in groups, so they use a lighter font than a standalone button.
        let font = if shortcut.is_some() {
            theme::text_font(TextSize::Body, FontWeight::Medium)
        } else {
            label_font()
        };
        let label = layout_single_line(ui, self.label, font, ink, (room - beside).max(24.0));

        let wants = label.size().x + beside;
        let width = if self.full_width { room } else { wants.max(64.0).min(room.max(64.0)) };
        let height =
            theme::control_height(ui).max(if self.large { spacing::LARGE_CONTROL_HEIGHT } else { 0.0 });
        let (rect, response) = ui.allocate_exact_size(vec2(width, height), Sense::click());
        match self.toggle_state {
            Some(selected) => set_accessible_selection(ui, &response, Role::Button, selected, self.label),
            None => set_accessible_name(ui, &response, Role::Button, self.label),
        }
        let cut_short = label.elided;
        if is_drawn(ui, rect) {
            let fill = hover_or_press_fill(ui, &response, rest);
            ui.painter().rect_filled(rect, CornerRadius::same(spacing::CONTROL_CORNER_RADIUS), fill);
            paint_focus_ring(ui, &response, rect, spacing::CONTROL_CORNER_RADIUS);
            let mut left = if shortcut.is_some() {
                rect.left() + padding
            } else {
                rect.center().x - (label.size().x + icon_width) / 2.0
            };
            if let Some(icon) = self.icon {
                let centre = rect.left_center() + vec2(left - rect.left() + spacing::ICON_SIZE / 2.0, 0.0);
                icons::paint_icon_on_background(ui.painter(), icon, centre, spacing::ICON_SIZE, ink, fill);
                left += icon_width;
            }
            paint_text_left_aligned(ui, rect, left, label);
            if let Some(shortcut) = shortcut {
                paint_text_right_aligned(ui, rect, rect.right() - padding, shortcut);
            }
        }
        let says = if self.tooltip.is_empty() && (cut_short || !self.shortcut.is_empty()) {
            self.label
        } else {
            self.tooltip
        };
        let response =
            if cut_short && !self.tooltip.is_empty() { response.on_hover_text(self.label) } else { response };
        with_tooltip(response, says, self.shortcut).on_hover_cursor(CursorIcon::PointingHand)
    }
}

/// Shows a button for the main action.
pub fn primary_button(ui: &mut Ui, label: &str) -> Response {
    Button::primary(label).show(ui)
}

/// Shows a neutral button.
pub fn secondary_button(ui: &mut Ui, label: &str) -> Response {
    Button::secondary(label).show(ui)
}

/// Shows a full-width neutral button with its shortcut on the right.
pub fn shortcut_button(ui: &mut Ui, label: &str, shortcut: &str, tooltip: &str) -> Response {
    Button::secondary(label).shortcut(shortcut).tooltip(tooltip).full_width().show(ui)
}

/// Shows a link in the accent colour, elided to one line.
pub fn text_link(ui: &mut Ui, label: &str) -> Response {
    show_laid_out_link(
        ui,
        label,
        layout_single_line(ui, label, label_font(), theme::palette(ui).accent, ui.available_width()),
    )
}

/// The width of a [`text_link`] that is not elided.
pub fn link_width(ui: &Ui, label: &str) -> f32 {
    layout_single_line(ui, label, label_font(), theme::palette(ui).accent, f32::INFINITY).size().x
}

/// Like [`text_link`], but wraps instead of eliding. Use it for links that differ only in their last words.
pub fn wrapped_link(ui: &mut Ui, label: &str) -> Response {
    let (colour, width) = (theme::palette(ui).accent, ui.available_width());
    show_laid_out_link(ui, label, ui.painter().layout(label.to_owned(), label_font(), colour, width))
}

/// Whether a control at `rect` is painted. A saved picture has none.
fn is_drawn(ui: &Ui, rect: Rect) -> bool {
    ui.is_rect_visible(rect) && !crate::raster::is_export(ui.ctx())
}

fn show_laid_out_link(ui: &mut Ui, label: &str, galley: Arc<Galley>) -> Response {
    let palette = theme::palette(ui);
    let min_height =
        if theme::is_touch_mode(ui) { spacing::TOUCH_CONTROL_HEIGHT } else { spacing::ROW_HEIGHT };
    let height = min_height.max(galley.size().y + spacing::TIGHT_GAP);
    let (rect, response) = ui.allocate_exact_size(vec2(galley.size().x, height), Sense::click());
    set_accessible_name(ui, &response, Role::Link, label);
    if is_drawn(ui, rect) {
        paint_focus_ring(ui, &response, rect.shrink2(vec2(-2.0, 3.0)), 2);
        if response.hovered() {
            let below = rect.center().y + galley.size().y / 2.0;
            ui.painter().hline(rect.x_range(), below, Stroke::new(spacing::HAIRLINE_WIDTH, palette.accent));
        }
        paint_text_left_aligned(ui, rect, rect.left(), galley);
    }
    response.on_hover_cursor(CursorIcon::PointingHand)
}

/// Shows an icon button. `name` is its tooltip and its label for screen readers.
pub fn icon_button(ui: &mut Ui, icon: Icon, name: &str, shortcut: &str) -> Response {
    square_button(ui, name, shortcut, &|ui, centre, size, ink| {
        icons::paint_icon_on_background(ui.painter(), icon, centre, size, ink, ui.visuals().panel_fill);
    })
}

/// Shows one of the debugger's step buttons.
pub fn step_button(ui: &mut Ui, icon: StepIcon, name: &str, shortcut: &str) -> Response {
    square_button(ui, name, shortcut, &|ui, centre, size, ink| icon.paint(ui.painter(), centre, size, ink))
}

/// Shows a button whose icon `paint` draws, given its centre, size and colour.
fn square_button(
    ui: &mut Ui,
    name: &str,
    shortcut: &str,
    paint: &dyn Fn(&Ui, Pos2, f32, Color32),
) -> Response {
    let palette = theme::palette(ui);
    let (rect, response) = ui.allocate_exact_size(theme::square_control_size(ui), Sense::click());
    set_accessible_name(ui, &response, Role::Button, name);
    if is_drawn(ui, rect) {
        let ground = ui.visuals().panel_fill;
        let busy = response.hovered() || response.is_pointer_button_down_on();
        let fill = if busy { hover_or_press_fill(ui, &response, ground) } else { Color32::TRANSPARENT };
        ui.painter().rect_filled(rect, CornerRadius::same(spacing::CONTROL_CORNER_RADIUS), fill);
        paint_focus_ring(ui, &response, rect, spacing::CONTROL_CORNER_RADIUS);
        let ink = if busy { palette.text } else { palette.soft };
        let size = if theme::is_touch_mode(ui) { spacing::LARGE_ICON_SIZE } else { spacing::ICON_SIZE };
        paint(ui, rect.center(), size, ink);
    }
    with_tooltip(response, name, shortcut).on_hover_cursor(CursorIcon::PointingHand)
}

/// Shows the large round play/pause button.
pub fn round_button(ui: &mut Ui, icon: Icon, name: &str, shortcut: &str) -> Response {
    let palette = theme::palette(ui);
    let diameter = theme::control_height(ui).max(32.0);
    let (rect, response) = ui.allocate_exact_size(Vec2::splat(diameter), Sense::click());
    set_accessible_name(ui, &response, Role::Button, name);
    if ui.is_rect_visible(rect) {
        let radius = diameter / 2.0;
        ui.painter().circle_filled(rect.center(), radius, hover_or_press_fill(ui, &response, palette.accent));
        if response.has_focus() {
            ui.painter().circle_stroke(rect.center(), radius + 3.0, theme::focus_ring_stroke(ui));
        }
        icons::paint_icon(ui.painter(), icon, rect.center(), diameter * 0.5, palette.on_accent);
    }
    with_tooltip(response, name, shortcut).on_hover_cursor(CursorIcon::PointingHand)
}

/// Shows a button that looks like a search field, for opening the command palette.
pub fn search_button(ui: &mut Ui, shortcut: &str) -> Response {
    let palette = theme::palette(ui);
    let room = ui.available_width();
    let words = layout_single_line(
        ui,
        "Search",
        theme::text_font(TextSize::Secondary, FontWeight::Regular),
        palette.soft,
        room,
    );
    let hint = layout_single_line(ui, shortcut, shortcut_font(), palette.faint, room);
    let size =
        vec2(words.size().x + hint.size().x + 34.0, theme::control_height(ui).max(spacing::ROW_HEIGHT));
    let (rect, response) = ui.allocate_exact_size(size, Sense::click());
    set_accessible_name(ui, &response, Role::Button, "Search");
    if ui.is_rect_visible(rect) {
        let fill = hover_or_press_fill(ui, &response, palette.raised);
        ui.painter().rect_filled(rect, CornerRadius::same(spacing::CONTROL_CORNER_RADIUS), fill);
        paint_focus_ring(ui, &response, rect, spacing::CONTROL_CORNER_RADIUS);
        paint_text_left_aligned(ui, rect, rect.left() + 10.0, words);
        paint_text_right_aligned(ui, rect, rect.right() - 10.0, hint);
    }
    with_tooltip(response, "Search labs, lessons and commands", shortcut)
        .on_hover_cursor(CursorIcon::PointingHand)
}

/// The gap between a dropdown button's label and its note, in points.
const DROPDOWN_LABEL_GAP: f32 = 7.0;
/// The total horizontal padding of a dropdown button, in points.
const DROPDOWN_PADDING: f32 = 30.0;

/// Shows a dropdown button with the current choice, a quieter note and a chevron: `Raft  key-value store ⌄`. Attach a menu to the
/// response.
pub fn dropdown_button(ui: &mut Ui, label: &str, note: &str) -> Response {
    let palette = theme::palette(ui);
    let room = (ui.available_width() - spacing::SMALL_ICON_SIZE - DROPDOWN_PADDING).max(24.0);
    let strong = layout_single_line(ui, label, label_font(), palette.text, room);
    let rest = (room - strong.size().x - DROPDOWN_LABEL_GAP).max(24.0);
    let soft = layout_single_line(
        ui,
        note,
        theme::text_font(TextSize::Body, FontWeight::Regular),
        palette.soft,
        rest,
    );
    let elided = strong.elided || soft.elided;
    let between = if note.is_empty() { 0.0 } else { DROPDOWN_LABEL_GAP };
    let width = strong.size().x + between + soft.size().x + spacing::SMALL_ICON_SIZE + DROPDOWN_PADDING;
    let (rect, response) = ui.allocate_exact_size(vec2(width, theme::control_height(ui)), Sense::click());
    let full_label = if note.is_empty() { label.to_owned() } else { format!("{label}, {note}") };
    set_accessible_name(ui, &response, Role::Button, &full_label);
    if ui.is_rect_visible(rect) {
        let fill = hover_or_press_fill(ui, &response, palette.raised);
        ui.painter().rect_filled(rect, CornerRadius::same(spacing::CONTROL_CORNER_RADIUS), fill);
        paint_focus_ring(ui, &response, rect, spacing::CONTROL_CORNER_RADIUS);
        let left = rect.left() + 10.0;
        let middle = left + strong.size().x + between;
        paint_text_left_aligned(ui, rect, left, strong);
        paint_text_left_aligned(ui, rect, middle, soft);
        let chevron = Align2::RIGHT_CENTER
            .align_size_within_rect(Vec2::splat(spacing::SMALL_ICON_SIZE), rect.shrink2(vec2(8.0, 0.0)))
            .center();
        icons::paint_icon(ui.painter(), Icon::ChevronDown, chevron, spacing::SMALL_ICON_SIZE, palette.soft);
    }
    with_tooltip(response, if elided { &full_label } else { "" }, "")
        .on_hover_cursor(CursorIcon::PointingHand)
}
