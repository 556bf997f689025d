//! Shows a lab's [`Whiteboard`](sim::whiteboard::Whiteboard) in the Overview tab, and its state panels in tabs of their own,
//! without knowing the lab.
//!
//! `panel_layout` arranges the panels, and each kind of diagram has a module that measures and draws it. The result is kept until
//! the moment or the window changes. Whatever is too tall or too wide for the tab scrolls.

mod brackets;
mod chart;
mod diagram_painter;
mod figure;
mod freshness;
mod graph;
mod grid;
mod grips;
mod lanes;
mod mark_layout;
mod mark_outlines;
mod meters;
mod nested_sets;
mod outlines;
mod panel_layout;
mod panel_view;
mod placement;
mod pointer;
mod selection;
mod state_view;
mod still_panel;
mod token_ring;
mod transcript;

use std::borrow::Cow;

use actions::{Action, HandleDrag, OVERVIEW_TAB_ID, PictureId};
use eframe::egui::{Pos2, Rect, Role, ScrollArea, Sense, Ui, UiBuilder, Vec2, WidgetInfo, vec2};
use run::Playback;
use sim::whiteboard::{Diagram, Panel};

use crate::canvas::labels::LabelCache;
use crate::theme;
use crate::widgets::view_tabs::{ViewTabs, header_height};
use freshness::Freshness;
use grips::Grips;
use panel_layout::{CachedShapeLayer, LaidOutPanel, LayoutOptions, OmittedCaptions};
pub use panel_view::PanelView;
use pointer::WhiteboardInteraction;
pub use state_view::{StateView, StateViewInputs};
pub use still_panel::show_still_panel;

/// The preferred height, in points, of the Overview tab, including its header.
pub const PREFERRED_WHITEBOARD_HEIGHT: f32 = 330.0;
/// The horizontal and vertical margin, in points, between the Overview tab's edges and its panels of diagrams.
const PANELS_MARGIN: Vec2 = vec2(16.0, 4.0);

/// A second panel is shown only if the view has this much area, in square points, for each word in the two panels.
const MIN_AREA_PER_WORD: f32 = 4_700.0;

/// The space that a diagram needs.
#[derive(Clone, Copy)]
struct DiagramSizeHint {
    /// The minimum size. With less space, the diagram scrolls.
    min_size: Vec2,
    /// The width at which the diagram looks best. The more it exceeds the minimum width, the larger the diagram's share of the
    /// spare width in its row.
    preferred_width: f32,
}

/// Which parts of the whiteboard are shown.
#[derive(Clone, Copy, Default, PartialEq)]
pub struct Presentation {
    /// Whether only one panel is shown: the chosen one, or else the most telling. A small one gets a second below it.
    pub has_one_panel: bool,
    pub chosen_panel: Option<usize>,
    /// The panel that is shown if none is chosen and no other shows a violation better.
    pub default_panel: usize,
    /// Whether the sentence about a violation is left out, because a story beside the picture tells it.
    pub hides_violation_notes: bool,
    /// Whether the default panel should show the present state, because the timeline's lanes already show the past.
    pub avoids_time_axis: bool,
    /// The period, in seconds, that the picture of a compared run shows.
    pub period: Option<(f64, f64)>,
}

/// Whether each of the whiteboard's panels has a time axis.
pub fn shows_only_time(whiteboard: &sim::whiteboard::Whiteboard) -> bool {
    whiteboard.panels.iter().all(|panel| selection::period_of(panel).is_some())
}

/// The index of the panel that is shown in place of a lab's view, because it is a larger picture of the same ring.
pub fn larger_picture_of(view: &sim::view::StatePanel, playback: &Playback) -> Option<usize> {
    let sim::view::StatePanelBody::Ring(_) = view.body else { return None };
    let mut panels = playback.overview_diagrams()?.panels.iter();
    panels.position(|panel| matches!(panel.diagram, Diagram::TokenRing(_)))
}

/// The Overview tab, which shows a lab's whiteboard (its panels of diagrams) and caches the layout between frames.
#[derive(Default)]
pub struct OverviewTab {
    /// The items that show one of these values are outlined.
    pub highlighted_values: Vec<String>,
    pub presentation: Presentation,
    /// Whether the items that have handles get grips.
    pub has_grips: bool,
    /// The width that the widest diagram so far has needed to be shown whole. It never shrinks, so the panes stay in place.
    pub needed_width: f32,
    /// The index of the first panel that is shown.
    pub shown_panel: usize,
    /// The period, in seconds, of the first time axis that is shown.
    pub period: Option<(f64, f64)>,
    label_cache: LabelCache,
    interaction: WhiteboardInteraction,
    grips: Grips,
    text_rects: Vec<Rect>,
    panels: Vec<LaidOutPanel>,
    /// The size of the whole laid-out whiteboard, in points. It may be taller than the tab.
    whiteboard_size: Vec2,
    /// Whether the view scrolls down as the whiteboard grows.
    follows_end: bool,
    freshness: Freshness,
    /// The presentation that the cached panels were laid out for.
    laid_out_presentation: Presentation,
    /// The ID of the panel to show, even if the lab's whiteboard leaves it out.
    requested_panel: Option<String>,
    /// The ID of the panel to show by default, in place of the lab's.
    preferred_panel: Option<String>,
}

impl OverviewTab {
    /// The rectangles of the text painted in the last frame, for tests.
    pub fn text_rects(&self) -> &[Rect] {
        &self.text_rects
    }

    /// Chooses a panel by its ID, in place of [`Presentation::chosen_panel`]. `preferred` replaces the lab's default panel.
    pub fn request_panel(&mut self, id: Option<&str>, preferred: Option<&str>) {
        if self.requested_panel.as_deref() != id || self.preferred_panel.as_deref() != preferred {
            self.requested_panel = id.map(str::to_owned);
            self.preferred_panel = preferred.map(str::to_owned);
            self.freshness = Freshness::default();
        }
    }

    /// The drag that the user asks for in this frame. Call it once after [`Self::show`].
    pub fn take_drag(&mut self) -> Option<HandleDrag> {
        self.grips.take_request()
    }

    /// Paints the lab's overview diagrams at the current playback position, below a header with the tabs whose IDs are in `tabs`.
    /// Returns the actions that the user requested.
    pub fn show(&mut self, ui: &mut Ui, playback: &Playback, tabs: &[&str]) -> Vec<Action> {
        let (rect, _) = ui.allocate_exact_size(ui.available_size(), Sense::hover());
        let mut actions = Vec::new();
        self.text_rects.clear();
        if !ui.is_rect_visible(rect) {
            return actions;
        }
        self.label_cache.begin_frame(ui.ctx());
        let height = if tabs.is_empty() { PANELS_MARGIN.y } else { header_height(ui, tabs.len()) };
        let head = rect.with_max_y(rect.top() + height);
        let body = rect
            .with_min_y(head.bottom())
            .shrink2(vec2(PANELS_MARGIN.x.min(rect.width() * 0.025), PANELS_MARGIN.y));
        if body.is_positive() {
            self.relayout_if_stale(ui, playback, body.size(), !tabs.is_empty());
            if !tabs.is_empty() {
                let has_one_panel = self.presentation.has_one_panel;
                let shown = self.panels.first().filter(|_| has_one_panel);
                let menu = ViewTabs {
                    active_picture: shown.map(|panel| (PictureId(self.shown_panel), &*panel.title)),
                    pictures_of: has_one_panel.then_some(playback),
                    ..ViewTabs::new(playback.lab().names(), tabs, OVERVIEW_TAB_ID)
                };
                menu.show(ui, head, "", &mut actions);
            }
            let mut inside = ui.new_child(UiBuilder::new().max_rect(body).id_salt("whiteboard"));
            ScrollArea::vertical()
                .min_scrolled_height(0.0)
                .auto_shrink(false)
                .stick_to_bottom(self.follows_end)
                .show(&mut inside, |ui| {
                    let (area, _) = ui.allocate_exact_size(self.whiteboard_size, Sense::hover());
                    self.show_panels(ui, area.min, playback, &mut actions);
                });
        }
        self.interaction.show_command_prompt(ui, playback, &mut actions);
        actions
    }

    fn relayout_if_stale(&mut self, ui: &Ui, playback: &Playback, view_size: Vec2, has_header: bool) {
        let is_same_size = self.freshness.view_size() == Some(view_size);
        let is_changed =
            std::mem::replace(&mut self.laid_out_presentation, self.presentation) != self.presentation;
        if !self.freshness.renew(ui, playback, view_size, is_changed) {
            return;
        }

        let (all, presentation) = self.available_panels(playback);
        let Presentation { has_one_panel, hides_violation_notes, .. } = presentation;
        let (mut first, mut panels) = selection::panels_to_show(&all, presentation);
        if self.grips.is_held() {
            // A new verdict must not take the picture out of the user's hand.
            let same = self.panels.iter().filter_map(|old| all.iter().find(|panel| panel.id == old.id));
            (first, panels) = (self.shown_panel, same.map(Cow::Borrowed).collect());
        }
        // While a run plays, a picture may shrink or lose its second panel, but never the reverse, so that it does not flicker.
        let is_continued = std::mem::replace(&mut self.shown_panel, first) == first && is_same_size;
        let max_zooms: Vec<f32> = self.panels.iter().filter(|_| is_continued).map(|it| it.zoom).collect();
        // A transcript is read together with its effects, however long it grows.
        let is_transcript =
            panels.first().is_some_and(|panel| matches!(panel.diagram, Diagram::Transcript(_)));
        self.follows_end = is_transcript;
        if has_one_panel && (max_zooms.len() == 1 && !is_transcript || !has_header) {
            panels.truncate(1);
        }
        // The header's menu has the title of the first panel.
        let omitted =
            OmittedCaptions { title: has_one_panel && has_header, violation: hides_violation_notes };
        let mut options = LayoutOptions { omitted, is_stacked: has_one_panel, max_zooms: &max_zooms };
        // A second panel that is already shown stays for as long as there is height for it.
        let keeps_second = is_continued
            && self.panels.get(1).zip(panels.get(1)).is_some_and(|(old, new)| *old.title == *new.title);
        loop {
            (self.panels, self.whiteboard_size) =
                panel_layout::lay_out_panels(ui, &mut self.label_cache, &panels, options, view_size);
            let fits = self.whiteboard_size.y <= view_size.y + 0.5
                && (keeps_second || self.is_calm_within(view_size));
            if !has_one_panel || panels.len() < 2 || fits || is_transcript {
                break;
            }
            panels.pop();
            options.max_zooms = &[];
        }
        self.period = panels.iter().find_map(|panel| selection::period_of(panel));
        let widths = self.panels.iter().map(|it| it.needed_width + 2.0 * PANELS_MARGIN.x + 2.0);
        self.needed_width = widths.fold(self.needed_width, f32::max);
    }

    /// The whiteboard's panels, with the requested or the default one added if it is not among them, and how to present them.
    fn available_panels<'a>(&self, playback: &'a Playback) -> (Cow<'a, [Panel]>, Presentation) {
        let usual = playback.overview_diagrams().map_or(&[][..], |whiteboard| &whiteboard.panels);
        let mut all = Cow::Borrowed(usual);
        let mut presentation = self.presentation;
        if !presentation.has_one_panel {
            return (all, presentation);
        }

        let mut find_or_add = |id: &str| {
            if usual.iter().all(|panel| panel.id != id) {
                all.to_mut().extend(playback.extra_picture(id));
            }
            all.iter().position(|panel| panel.id == id)
        };
        // In a comparison, the chosen panel may be the one that the other run has added.
        let is_usual_chosen = presentation.chosen_panel.is_some_and(|index| index < usual.len());
        let of_lab = catalog::opening(playback.lab()).map(|opening| opening.figure);
        if let Some(id) = &self.requested_panel {
            presentation.chosen_panel = find_or_add(id);
        } else if let Some(id) = self.preferred_panel.as_deref().or(of_lab).filter(|_| !is_usual_chosen) {
            presentation.default_panel = find_or_add(id).unwrap_or(0);
        }
        (all, presentation)
    }

    /// Whether the panels fit the view's width and stay under the limit on text density.
    fn is_calm_within(&self, view_size: Vec2) -> bool {
        let words: usize = self.panels.iter().map(LaidOutPanel::word_count).sum();
        self.panels.iter().all(|panel| panel.needed_width <= view_size.x)
            && words as f32 * MIN_AREA_PER_WORD <= view_size.x * view_size.y
    }

    fn show_panels(&mut self, ui: &mut Ui, top_left: Pos2, playback: &Playback, actions: &mut Vec<Action>) {
        for (index, panel) in self.panels.iter_mut().enumerate() {
            self.text_rects.extend(paint_layer(ui, &mut panel.caption_layer, top_left));
            let view = panel.diagram_viewport.translate(top_left.to_vec2());
            if !ui.is_rect_visible(view) {
                continue;
            }
            let mut inside = ui.new_child(UiBuilder::new().max_rect(view).id_salt(index));
            ScrollArea::horizontal().min_scrolled_width(0.0).show(&mut inside, |ui| {
                let (place, response) = ui.allocate_exact_size(panel.diagram_size, Sense::CLICK);
                response.widget_info(|| WidgetInfo::labeled(Role::Image, true, &panel.title));
                ui.ctx().accesskit_node_builder(response.id, |node| {
                    node.set_description(&*panel.accessible_description)
                });
                let texts = paint_layer(ui, &mut panel.diagram_layer, place.min);
                self.text_rects.extend(texts.filter(|text| view.expand(2.0).contains_rect(*text)));
                let shows_value = |text: &str| {
                    let mut words = text.split(|letter: char| !letter.is_alphanumeric());
                    words.any(|word| self.highlighted_values.iter().any(|value| value == word))
                };
                let items =
                    panel.interactive_item_rects.iter().filter(|_| !self.highlighted_values.is_empty());
                for (rect, _) in items.filter(|(_, item)| shows_value(&item.text)) {
                    let (rect, outside) =
                        (rect.translate(place.min.to_vec2()), eframe::egui::StrokeKind::Outside);
                    ui.painter().rect_stroke(rect, 3, theme::focus_ring_stroke(ui), outside);
                }
                self.interaction.handle_panel_input(
                    ui,
                    &response,
                    &panel.interactive_item_rects,
                    playback,
                    actions,
                );
                if self.has_grips {
                    self.grips.show(ui, &panel.grips, place.min, panel.zoom);
                }
            });
        }
    }
}

/// Paints the layer's shapes with their origin at `top_left`, rounded to a whole pixel. Returns the screen rectangles of the
/// layer's text.
fn paint_layer<'a>(
    ui: &Ui,
    layer: &'a mut CachedShapeLayer,
    top_left: Pos2,
) -> impl Iterator<Item = Rect> + use<'a> {
    let offset = (top_left.to_vec2() * ui.pixels_per_point()).round() / ui.pixels_per_point();
    // Moving a shared mesh or galley copies it, so the shapes stay where they were last painted.
    let by = offset - std::mem::replace(&mut layer.translation_since_layout, offset);
    if by != Vec2::ZERO {
        layer.shapes.iter_mut().for_each(|shape| shape.translate(by));
    }
    ui.painter().extend(layer.shapes.iter().cloned());
    layer.text_rects.iter().map(move |text| text.translate(offset))
}
