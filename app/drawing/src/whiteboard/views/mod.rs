//! The strip: a lab-specific view of protocol state under the canvas, such as Raft's logs. A lab describes its strips in one
//! of a few generic forms, so the panel can draw them without knowing the lab.
//!
//! | module | draws |
//! |-|-|
//! | [`cells`] | rows of cells in numbered columns, such as logs |
//! | [`table`] | named columns, such as keys on nodes or accounts on shards |
//! | [`ring`] | a hash ring with its tokens, keys and legend |
//! | [`bars`] | a bar chart |
//! | [`gauges`] | a few values compared with their expected values |
//! | [`clock_offsets`] | clock offsets from true time |
//! | `hit_targets` | hit targets, tooltips and accessible names |
//! | `formatting` | amounts and times as text |
//!
//! The layout (`LabViewLayout`) is computed first by pure functions that are tested as text; painting and input handling only read
//! it. If a lab has several strips, their titles become tabs. Content that overflows scrolls by drag, wheel or arrow key.
//! Strips show state without judging it, so they never use the verdict colours.

pub(crate) mod bars;
pub(crate) mod cells;
pub(crate) mod clock_offsets;
mod formatting;
pub(crate) mod gauges;
pub(crate) mod hit_targets;
pub(crate) mod ring;
pub(crate) mod table;

#[cfg(test)]
mod tests;

use actions::{Action, Selection};
use eframe::egui::{
    CornerRadius, EventFilter, Key, Pos2, Rect, Response, Role, Sense, Shape, Stroke, StrokeKind, Ui, Vec2,
    WidgetInfo, pos2, vec2,
};
use sim::names::DisplayNames;
use sim::view::{StatePanel, StatePanelBody};

use crate::canvas::labels::LabelCache;
use crate::geometry::up_to;
use crate::plot::chart_painter::ChartPainter;
use crate::theme::{self, spacing};
pub use crate::widgets::view_tabs::ViewTabs;
use crate::widgets::view_tabs::tab_title;
pub use crate::widgets::view_tabs::{HEADER_HEIGHT, header_height};
use cells::LogGridView;
use hit_targets::{ElementInteractionState, HoverableElement};

/// What [`LabViewPanel::show`] needs to draw one frame.
#[derive(Clone, Copy)]
pub struct LabViewPanelInputs<'a> {
    /// The view of the lab's state to draw, such as Raft's logs.
    pub strip: &'a StatePanel,
    /// The IDs of the lab's state views that the header offers as tabs. With fewer than two, the header shows the current view's
    /// title instead.
    pub tabs: &'a [&'a str],
    /// What the user has selected in the app. The row names of selected actors are drawn in the accent colour.
    pub selection: &'a Selection,
    /// The lab's name for the version number of a log entry, such as `term` in Raft. Tooltips use it.
    pub version_word: &'a str,
}

impl<'a> LabViewPanelInputs<'a> {
    /// Creates the inputs for a panel that shows only the state view `strip`, with its title in place of tabs. `version_word` is
    /// what the lab calls a log entry's version number, such as `term` in Raft.
    pub fn without_tabs(strip: &'a StatePanel, selection: &'a Selection, version_word: &'a str) -> Self {
        Self { strip, tabs: &[], selection, version_word }
    }
}

/// The panel below the cluster diagram that draws one view of a lab's state (a "strip"), such as Raft's logs or a hash ring. It
/// keeps the scroll position, the open tooltip and the text cache between frames.
#[derive(Default)]
pub struct LabViewPanel {
    /// The ID of the view that was drawn last. When a different view is shown, the scroll position and the open tooltip are
    /// reset.
    lab_view_id: &'static str,
    log_grid_view: LogGridView,
    /// The scroll offset in points. The log grid does not use it, because `log_grid_view` keeps its own.
    scroll_offset: Vec2,
    element_interaction: ElementInteractionState,
    label_cache: LabelCache,
    lab_display_names: DisplayNames,
}

/// How far one arrow key press scrolls, in points.
const ARROW_KEY_SCROLL_DISTANCE: f32 = 48.0;

/// The preferred height of the panel when it shows the view `view`, in points, including the header.
pub fn preferred_panel_height(view: &StatePanel) -> f32 {
    HEADER_HEIGHT
        + match &view.body {
            StatePanelBody::Cells(rows) => cells::preferred_height(rows),
            StatePanelBody::Table(table) => table::preferred_height(table),
            StatePanelBody::Ring(ring) => ring::preferred_height(ring),
            StatePanelBody::Bars(_) => bars::PREFERRED_HEIGHT,
            StatePanelBody::Gauges(_) => gauges::PREFERRED_HEIGHT,
            StatePanelBody::Scale(scale) => clock_offsets::preferred_height(scale),
        }
}

/// Paints and hit-tests one kind of lab state view, such as a table or a bar chart. It is implemented by the view's computed
/// layout, which borrows the data that it shows.
pub(crate) trait LabViewLayout {
    /// The maximum scroll offset to the right and down, in points.
    fn max_scroll(&self) -> Vec2;
    /// The screen area in which elements respond to the pointer. Their hover rectangles are clipped to it.
    fn hover_area(&self) -> Rect;
    /// Paints the view's content, highlighting the actors in `selection`.
    fn paint(&self, paint: &mut ChartPainter<'_>, selection: &Selection);
    /// The elements that the user can hover over or click, each with its rectangle on screen.
    fn hoverable_elements(&self) -> Vec<HoverableElement<'_>>;
}

/// Paints a chevron with its point at `tip`, facing along the unit vector `direction`, to show that there is more to scroll to.
fn paint_scroll_hint(paint: &mut ChartPainter<'_>, tip: Pos2, direction: Vec2) {
    let (back, side) = (tip - direction * 4.0, direction.rot90() * 4.0);
    let stroke = Stroke::new(spacing::LINE_WIDTH, paint.palette.link);
    paint.shapes.push(Shape::line(vec![back - side, tip, back + side], stroke));
}

impl LabViewPanel {
    /// Sets the table that maps the lab's view IDs to the titles shown on the tabs. [`LabViewPanelInputs`] and
    /// [`Action::ShowStrip`] refer to views by ID, not by title.
    pub fn set_display_names(&mut self, names: DisplayNames) {
        self.lab_display_names = names;
    }

    /// Paints the view in `inputs` and returns the actions that the user requested. Clicking a row selects its node, and clicking
    /// a tab switches to that view.
    pub fn show(&mut self, ui: &mut Ui, inputs: LabViewPanelInputs<'_>) -> Vec<Action> {
        self.show_listing_pictures(ui, inputs, None)
    }

    /// Like [`LabViewPanel::show`], with an entry in the menu of views for each picture of the run `pictures_of`.
    pub fn show_listing_pictures(
        &mut self,
        ui: &mut Ui,
        inputs: LabViewPanelInputs<'_>,
        pictures_of: Option<&run::Playback>,
    ) -> Vec<Action> {
        let (rect, response) = ui.allocate_exact_size(ui.available_size(), Sense::click_and_drag());
        let mut actions = Vec::new();
        if !ui.is_rect_visible(rect) {
            return actions;
        }
        if self.lab_view_id != inputs.strip.title {
            let label_cache = std::mem::take(&mut self.label_cache);
            *self = Self {
                lab_view_id: inputs.strip.title,
                label_cache,
                lab_display_names: self.lab_display_names,
                ..Self::default()
            };
        }
        let title = tab_title(self.lab_display_names, inputs.strip.title);
        response.widget_info(|| WidgetInfo::labeled(Role::Table, true, &title));
        self.label_cache.begin_frame(ui.ctx());
        let height = header_height(ui, inputs.tabs.len());
        let header_rect = Rect::from_min_size(rect.min, vec2(rect.width(), height));
        let body = Rect::from_min_max(pos2(rect.left(), header_rect.bottom().min(rect.bottom())), rect.max);
        let tabs = ViewTabs {
            pictures_of,
            ..ViewTabs::new(self.lab_display_names, inputs.tabs, inputs.strip.title)
        };
        tabs.show(ui, header_rect, inputs.strip.legend, &mut actions);
        if let StatePanelBody::Cells(rows) = &inputs.strip.body {
            self.log_grid_view.lab_display_names = self.lab_display_names;
            self.log_grid_view.show(ui, &mut self.label_cache, body, &response, rows, &inputs, &mut actions);
        } else {
            self.show_body(ui, body, &response, &inputs, &mut actions);
        }
        if response.has_focus() {
            let ring = theme::focus_ring_stroke(ui);
            ui.painter_at(rect).rect_stroke(
                rect.shrink(2.0),
                CornerRadius::same(4),
                ring,
                StrokeKind::Inside,
            );
        }
        actions
    }

    fn show_body(
        &mut self,
        ui: &mut Ui,
        rect: Rect,
        response: &Response,
        inputs: &LabViewPanelInputs<'_>,
        actions: &mut Vec<Action>,
    ) {
        let is_touch = theme::is_touch_mode(ui);
        let layout: Box<dyn LabViewLayout + '_> = match &inputs.strip.body {
            StatePanelBody::Cells(_) => return,
            StatePanelBody::Table(table) => {
                Box::new(table::TableLayout::new(rect, table, self.scroll_offset, is_touch))
            }
            StatePanelBody::Ring(ring) => Box::new(ring::HashRingLayout::new(rect, ring, self.scroll_offset)),
            StatePanelBody::Bars(bars) => Box::new(bars::BarChartLayout::new(rect, bars, self.scroll_offset)),
            StatePanelBody::Gauges(gauges) => {
                Box::new(gauges::GaugesLayout::new(rect, gauges, self.scroll_offset))
            }
            StatePanelBody::Scale(scale) => {
                Box::new(clock_offsets::ClockOffsetChartLayout::new(rect, scale, self.scroll_offset))
            }
        };
        self.handle_scroll(ui, response, layout.max_scroll());
        let mut paint = ChartPainter::new(ui.painter_at(rect), theme::palette(ui), &mut self.label_cache);
        layout.paint(&mut paint, inputs.selection);
        paint.flush_shapes();
        self.element_interaction.lab_display_names = self.lab_display_names;
        let (area, elements) = (layout.hover_area(), layout.hoverable_elements());
        self.element_interaction.register_hover_targets(ui, area, &elements, inputs, actions);
    }

    /// Scrolls in response to drags, the wheel and arrow keys.
    fn handle_scroll(&mut self, ui: &Ui, response: &Response, max_scroll: Vec2) {
        if response.dragged() {
            self.scroll_offset -= response.drag_delta();
        }
        if response.contains_pointer() {
            let scroll = ui.input(|input| input.smooth_scroll_delta());
            self.scroll_offset.x -= scroll.x + if max_scroll.y > 0.0 { 0.0 } else { scroll.y };
            self.scroll_offset.y -= if max_scroll.y > 0.0 { scroll.y } else { 0.0 };
        }
        if response.has_focus() {
            let arrows = EventFilter {
                horizontal_arrows: true,
                vertical_arrows: max_scroll.y > 0.0,
                ..EventFilter::default()
            };
            ui.memory_mut(|memory| memory.set_focus_lock_filter(response.id, arrows));
            self.scroll_offset += ui.input(|input| {
                let pressed = |key| ARROW_KEY_SCROLL_DISTANCE * f32::from(u8::from(input.key_pressed(key)));
                let across = pressed(Key::ArrowRight) - pressed(Key::ArrowLeft);
                vec2(
                    across,
                    if max_scroll.y > 0.0 { pressed(Key::ArrowDown) - pressed(Key::ArrowUp) } else { 0.0 },
                )
            });
        }
        let before = self.scroll_offset;
        self.scroll_offset = up_to(self.scroll_offset, max_scroll);
        if before != self.scroll_offset || response.dragged() {
            ui.ctx().request_repaint();
        }
    }
}
