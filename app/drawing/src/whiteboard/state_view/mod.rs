//! Shows one of a lab's [`StatePanel`]s, such as Raft's logs, as a panel of a whiteboard.

mod panels;
#[cfg(test)]
mod tests;

use std::borrow::Cow;
use std::collections::BTreeSet;

use actions::{Action, Selection};
use eframe::egui::{
    EventFilter, Key, Rect, Response, Role, ScrollArea, Sense, StrokeKind, Ui, UiBuilder, Vec2, WidgetInfo,
    vec2,
};
use run::Playback;
use sim::view::{StatePanel, StatePanelBody};

use super::freshness::Freshness;
use super::panel_layout::{self, LaidOutPanel, LayoutOptions, OmittedCaptions};
use super::pointer::WhiteboardInteraction;
use super::{PANELS_MARGIN, paint_layer};
use crate::canvas::labels::LabelCache;
use crate::theme;
use crate::widgets::view_tabs::{HEADER_HEIGHT, ViewTabs, header_height, tab_title};

/// How far an arrow key scrolls, and how far a log must be dragged to move by one column, in points.
const SCROLL_STEP: f32 = 48.0;
const MAX_PREFERRED_HEIGHT: f32 = 300.0;

/// What [`StateView::show`] needs to draw one frame.
#[derive(Clone, Copy)]
pub struct StateViewInputs<'a> {
    pub state: &'a StatePanel,
    /// The run that the state belongs to.
    pub playback: &'a Playback,
    /// The IDs of the views that the header offers. With fewer than two, the header has the state's title instead.
    pub tabs: &'a [&'a str],
    /// Whether the header also offers each of the run's pictures.
    pub lists_pictures: bool,
    pub selection: &'a Selection,
}

/// Keeps the layout and the scroll position between frames.
#[derive(Default)]
pub struct StateView {
    /// The ID of the state that was drawn last.
    id: &'static str,
    /// The column of a log that the user has scrolled back to. Without it, the view follows the log's end.
    focused_column: Option<f64>,
    panel: Option<LaidOutPanel>,
    size: Vec2,
    freshness: Freshness,
    label_cache: LabelCache,
    interaction: WhiteboardInteraction,
}

impl StateView {
    /// The height that shows `state` without scrolling, within reason. It is in points, and includes the header.
    pub fn preferred_height(state: &StatePanel) -> f32 {
        let (rows, row_height) = match &state.body {
            StatePanelBody::Cells(rows) => (rows.len(), 22.0),
            StatePanelBody::Table(table) => (table.rows.len(), 22.0),
            StatePanelBody::Bars(chart) => (chart.bars.len(), 22.0),
            StatePanelBody::Scale(clocks) => (clocks.rows.len(), 42.0),
            StatePanelBody::Gauges(_) => (1, 60.0),
            StatePanelBody::Ring(_) => (1, MAX_PREFERRED_HEIGHT),
        };
        HEADER_HEIGHT + 28.0 + (rows as f32 * row_height).min(MAX_PREFERRED_HEIGHT)
    }

    /// Paints the state below a header, and returns the actions that the user requested.
    pub fn show(&mut self, ui: &mut Ui, inputs: StateViewInputs<'_>) -> Vec<Action> {
        let StateViewInputs { state, playback, tabs, .. } = inputs;
        let (rect, response) = ui.allocate_exact_size(ui.available_size(), Sense::focusable_noninteractive());
        let mut actions = Vec::new();
        if !ui.is_rect_visible(rect) {
            return actions;
        }

        let names = playback.lab().names();
        let title = tab_title(names, state.title);
        response.widget_info(|| WidgetInfo::labeled(Role::Table, true, &title));
        let header = rect.with_max_y(rect.top() + header_height(ui, tabs.len()));
        let menu = ViewTabs {
            pictures_of: inputs.lists_pictures.then_some(playback),
            ..ViewTabs::new(names, tabs, state.title)
        };
        menu.show(ui, header, state.legend, &mut actions);

        let body = rect.with_min_y(header.bottom()).shrink2(PANELS_MARGIN);
        if !body.is_positive() {
            return actions;
        }
        let keys = arrow_keys(ui, &response);
        self.lay_out(ui, inputs, body.size(), keys.x + sideways_motion(ui, body));

        let mut inside = ui.new_child(UiBuilder::new().max_rect(body).id_salt(state.title));
        ScrollArea::both().min_scrolled_height(0.0).auto_shrink(false).show(&mut inside, |ui| {
            ui.scroll_with_delta(keys);
            let Some(panel) = &mut self.panel else { return };
            let (area, pointer) = ui.allocate_exact_size(self.size.max(panel.diagram_size), Sense::CLICK);
            paint_layer(ui, &mut panel.caption_layer, area.min).for_each(drop);
            paint_layer(ui, &mut panel.diagram_layer, area.min).for_each(drop);

            ui.ctx().accesskit_node_builder(response.id, |node| {
                node.set_description(&*panel.accessible_description)
            });
            self.interaction.handle_panel_input(
                ui,
                &pointer,
                &panel.interactive_item_rects,
                playback,
                &mut actions,
            );
            add_row_buttons(ui, panel, area, (&title, inputs.selection), &mut actions);
        });
        if response.has_focus() {
            ui.painter_at(rect).rect_stroke(
                rect.shrink(2.0),
                4,
                theme::focus_ring_stroke(ui),
                StrokeKind::Inside,
            );
        }
        actions
    }

    /// Moves a log `motion` points to the right, and lays the state out again if anything has changed.
    fn lay_out(
        &mut self,
        ui: &Ui,
        StateViewInputs { state, playback, .. }: StateViewInputs<'_>,
        size: Vec2,
        motion: f32,
    ) {
        let focus = |view: &Self| view.focused_column.map(|column| column.round() as u64);
        let before = (self.id, focus(self));
        if std::mem::replace(&mut self.id, state.title) != state.title {
            self.focused_column = None;
        }
        if let Some(columns) = panels::log_columns(state.rows()) {
            let last = *columns.end() as f64;
            let column = self.focused_column.unwrap_or(last) - f64::from(motion / SCROLL_STEP);
            self.focused_column = (column < last).then_some(column.max(*columns.start() as f64));
        }

        self.label_cache.begin_frame(ui.ctx());
        if self.freshness.renew(ui, playback, size, before != (self.id, focus(self))) {
            let panel = panels::to_panel(state, playback.lab().about().version, focus(self));
            let omitted = OmittedCaptions { title: true, violation: false };
            let options = LayoutOptions { omitted, is_stacked: true, max_zooms: &[1.0] };
            let (mut panels, size) =
                panel_layout::lay_out_panels(ui, &mut self.label_cache, &[Cow::Owned(panel)], options, size);
            self.panel = panels.pop();
            self.size = size;
        }
    }
}

/// How far the arrow keys move the contents, if `view` has the focus.
fn arrow_keys(ui: &Ui, view: &Response) -> Vec2 {
    if !view.has_focus() {
        return Vec2::ZERO;
    }
    let arrows = EventFilter { horizontal_arrows: true, vertical_arrows: true, ..EventFilter::default() };
    ui.memory_mut(|memory| memory.set_focus_lock_filter(view.id, arrows));

    let presses = |key| ui.input(|input| input.num_presses(key)) as f32;
    SCROLL_STEP
        * vec2(
            presses(Key::ArrowLeft) - presses(Key::ArrowRight),
            presses(Key::ArrowUp) - presses(Key::ArrowDown),
        )
}

/// How far the wheel, or a drag that began in `body`, moves the contents to the right.
fn sideways_motion(ui: &Ui, body: Rect) -> f32 {
    if !ui.rect_contains_pointer(body) {
        return 0.0;
    }
    ui.input(|input| {
        let is_dragged = input.pointer.press_origin().is_some_and(|origin| body.contains(origin));
        input.smooth_scroll_delta().x + if is_dragged { input.pointer.delta().x } else { 0.0 }
    })
}

/// Makes each actor's heading a button for the keyboard and for screen readers, and highlights those that are selected.
fn add_row_buttons(
    ui: &Ui,
    panel: &LaidOutPanel,
    area: Rect,
    (title, selection): (&str, &Selection),
    actions: &mut Vec<Action>,
) {
    let mut seen = BTreeSet::new();
    // A ring's table comes after its tokens, and says more.
    let headings = panel
        .interactive_item_rects
        .iter()
        .rev()
        .filter_map(|(rect, item)| Some((item.actor()?, rect, item)));
    let headings = Vec::from_iter(headings.filter(|(actor, ..)| seen.insert(*actor)));

    for (actor, rect, item) in headings.into_iter().rev() {
        let rect = rect.translate(area.min.to_vec2());
        let button =
            ui.interact(rect, ui.scope_id().with(actor), Sense::click()).on_hover_text(&item.tooltip);
        let is_selected = selection.contains_actor(actor);
        button.widget_info(|| {
            WidgetInfo::selected(Role::Button, true, is_selected, format!("{title}, row {}", item.text))
        });
        ui.ctx().accesskit_node_builder(button.id, |node| node.set_description(&*item.tooltip));

        if button.gained_focus() {
            button.scroll_to_me(None);
        }
        if is_selected {
            ui.painter().rect_filled(rect, 3, theme::palette(ui).accent.gamma_multiply(0.25));
        }
        if button.has_focus() {
            ui.painter().rect_stroke(rect, 3, theme::focus_ring_stroke(ui), StrokeKind::Outside);
        }
        if button.clicked() {
            actions.push(Action::Select(Selection::Actor(actor)));
        }
    }
}
