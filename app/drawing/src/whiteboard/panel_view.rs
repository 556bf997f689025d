//! Shows one of a lab's panels as the figure of a scene: large, centred, and with the scene's marks on its items.

use actions::{Action, HandleDrag};
use eframe::egui::{
    Align2, Rect, Role, ScrollArea, Sense, StrokeKind, Ui, UiBuilder, Vec2, WidgetInfo, vec2,
};
use run::Playback;
use run::pictures::scene::{Mark, PanelSpec};
use sim::whiteboard::{Diagram, Grid, ItemStyle, Panel};

use super::diagram_painter::DiagramPainter;
use super::figure::{Figure, lay_out};
use super::freshness::Freshness;
use super::grips::Grips;
use super::mark_layout::{self, PlacedMark};
use super::mark_outlines::{Line, MarkOutline};
use super::nested_sets;
use super::placement::Placement;
use super::pointer::WhiteboardInteraction;
use crate::canvas::labels::LabelCache;
use crate::plot::chart_painter::ChartPainter;
use crate::theme;
use crate::widgets::marks;

/// How far a mark's outline may extend beyond the sides of the figure.
const OUTLINE_OVERHANG: f32 = 10.0;

#[derive(Default)]
pub struct PanelView {
    spec: PanelSpec,
    freshness: Freshness,
    label_cache: LabelCache,
    figure: Figure,
    /// The marks that `placed_marks` was computed for.
    marks: Vec<Mark>,
    placed_marks: Vec<PlacedMark>,
    interaction: WhiteboardInteraction,
    grips: Grips,
    /// The panel that a lesson's step is expected to end with, and its placement in the present view.
    ending: Option<(Panel, Option<Placement>)>,
    is_ending_new: bool,
    /// By how much the panel exceeded its room when it was last shown.
    pub overflow: Vec2,
}

impl PanelView {
    /// The title of the panel that was last shown.
    pub fn title(&self) -> &str {
        &self.figure.title
    }

    /// The height at which the panel that was last shown looks best.
    pub fn preferred_height(&self, width: f32) -> f32 {
        self.figure.natural_height.unwrap_or(width.min(600.0))
    }

    /// Places the panel as it will be placed once it has grown into `ending`.
    pub fn set_ending(&mut self, ending: Option<Panel>) {
        self.ending = ending.map(|panel| (panel, None));
        self.is_ending_new = true;
    }

    /// The drag that the user asks for in this frame. Call it once after [`Self::show`].
    pub fn take_drag(&mut self) -> Option<HandleDrag> {
        self.grips.take_request()
    }

    pub fn show(
        &mut self,
        ui: &mut Ui,
        rect: Rect,
        playback: &Playback,
        spec: &PanelSpec,
        marks: &[Mark],
    ) -> Vec<Action> {
        let mut actions = Vec::new();
        if !rect.is_positive() {
            return actions;
        }
        self.label_cache.begin_frame(ui.ctx());
        self.refresh(ui, rect.size(), playback, spec, marks);

        let mut inside = ui.new_child(UiBuilder::new().max_rect(rect).id_salt(("panel", &spec.id)));
        self.overflow = (self.figure.size - rect.size()).max(Vec2::ZERO);
        let scrolls = [self.figure.size.x > rect.width(), self.figure.size.y > rect.height()];
        let area = ScrollArea::new(scrolls).min_scrolled_width(0.0).min_scrolled_height(0.0);
        area.auto_shrink(false).show(&mut inside, |ui| {
            let figure = &mut self.figure;
            let (place, response) = ui.allocate_exact_size(figure.size, Sense::CLICK);
            response.widget_info(|| WidgetInfo::labeled(Role::Image, true, &figure.title));
            ui.ctx().accesskit_node_builder(response.id, |node| node.set_description(&*figure.description));

            _ = super::paint_layer(ui, &mut figure.layer, place.min);

            crate::widgets::pointing::offer_items(
                ui,
                &figure.items,
                &figure.texts,
                &figure.set_frames,
                place.min.to_vec2(),
                &figure.dots,
            );
            self.interaction.handle_panel_input(ui, &response, &figure.items, playback, &mut actions);
            self.show_marks(ui, place.min.to_vec2(), &mut actions);
            self.grips.show(ui, &self.figure.grips, place.min, self.figure.zoom);
        });
        self.interaction.show_command_prompt(ui, playback, &mut actions);
        actions
    }

    /// Lays out the figure and its marks again, if they are out of date.
    fn refresh(&mut self, ui: &Ui, size: Vec2, playback: &Playback, spec: &PanelSpec, marks: &[Mark]) {
        let has_changed = std::mem::take(&mut self.is_ending_new)
            || self.spec != *spec
            || self.marks.is_empty() != marks.is_empty();
        let is_stale = self.freshness.renew(ui, playback, size, has_changed);
        if is_stale {
            self.spec.clone_from(spec);
            let mut panel = playback.panel(spec).unwrap_or_else(|error| {
                let note = format!("This picture cannot be shown now: {error}.");
                Panel::new("", Diagram::Grid(Grid::default())).with_note(&note, ItemStyle::Plain)
            });
            // A text with marks explains the violation in its own words, but it cannot follow a drag.
            let keeps_verdict = marks.is_empty() || !spec.handles.is_empty();
            panel.notes.retain(|note| keeps_verdict || note.style != ItemStyle::Violation);
            let invites_drag = panel.handles().any(|handle| spec.offers(handle));

            self.place_ending(ui, &panel, size);
            let ending = self.ending.as_ref().and_then(|(ending, placement)| Some((ending, (*placement)?)));
            let ending = ending.filter(|(ending, _)| ending.id == panel.id);

            let figure = lay_out(ui, &mut self.label_cache, &panel, size, invites_drag, ending);
            let old = std::mem::replace(&mut self.figure, figure);
            self.figure.grips.retain(|grip| spec.offers(&grip.handle));
            // The window has already used the old title and height in this frame.
            if (&old.title, old.natural_height) != (&self.figure.title, self.figure.natural_height) {
                ui.ctx().request_repaint();
            }
        }

        if is_stale || self.marks != marks {
            self.marks = marks.to_vec();
            let mut painter =
                ChartPainter::new(ui.painter().clone(), theme::palette(ui), &mut self.label_cache);
            let mut width = |label: &str| painter.text_width(self.figure.mark_label_font(), label);
            self.placed_marks = mark_layout::place_marks(marks, self.figure.drawing(), &mut width);
        }
    }

    /// Fits the ending into a view of this size, with room in its cards for what `panel` has now.
    fn place_ending(&mut self, ui: &Ui, panel: &Panel, view: Vec2) {
        let Some((ending, placement)) = &mut self.ending else { return };
        let mut has_grown = false;
        if let (Diagram::Graph(later), Diagram::Graph(graph)) = (&mut ending.diagram, &panel.diagram) {
            let painter = ChartPainter::new(ui.painter().clone(), theme::palette(ui), &mut self.label_cache);
            has_grown = super::graph::make_room(&mut DiagramPainter::new(painter), later, graph);
        }

        if has_grown || placement.is_none_or(|placement| placement.view != view) {
            // Its marks will explain a violation instead.
            ending.notes.retain(|note| note.style != ItemStyle::Violation);
            *placement = lay_out(ui, &mut self.label_cache, ending, view, false, None).placement;
        }
    }

    fn show_marks(&mut self, ui: &Ui, offset: Vec2, actions: &mut Vec<Action>) {
        // The outline of a row's heading reaches into the figure's margin.
        let mut outline_painter = ui.painter().clone();
        outline_painter.set_clip_rect(ui.clip_rect().expand2(vec2(OUTLINE_OVERHANG, 0.0)));

        for placed in &self.placed_marks {
            let mark = &self.marks[placed.position];
            let colour = marks::colour(ui, mark.index);
            for (_, glow) in self.figure.curve_glows.iter().filter(|(name, _)| mark.target.selects(name)) {
                let mut glow = glow.clone();
                glow.translate(offset);
                ui.painter().add(glow);
            }

            for MarkOutline { rect, line } in &placed.outlines {
                let set = self.figure.set_frames.iter().find(|(heading, _)| rect.contains_rect(*heading));
                let is_round = self.figure.dots.contains(rect);
                let rect = rect.translate(offset);
                if ui.rect_contains_pointer(rect.expand(1.0)) {
                    marks::light(ui.ctx(), mark.index);
                }

                if let Some((_, frame)) = set {
                    let radius = nested_sets::CORNER_RADIUS * self.figure.zoom;
                    outline_painter.rect_stroke(
                        frame.translate(offset),
                        radius,
                        (3.0, colour),
                        StrokeKind::Inside,
                    );
                    continue;
                }

                let (rect, radius) = match line {
                    Line::Frame if marks::lit(ui.ctx()) != Some(mark.index) => continue,
                    Line::Frame => (rect.shrink(1.0), 9.0),
                    _ if is_round => (rect.expand(1.0), rect.height() / 2.0 + 1.0),
                    Line::OnBorder => (rect.shrink(1.8), 2.0),
                    Line::Around => (rect.expand(1.0), 5.0),
                };
                outline_painter.rect_stroke(rect, radius, (1.8, colour), StrokeKind::Outside);
            }
            for leader in &placed.leaders {
                ui.painter().line_segment(leader.map(|end| end + offset), (1.5, colour));
                ui.painter().circle_filled(leader[0] + offset, 2.8, colour);
            }

            if let Some((place, label)) = placed.label.zip(mark.label.as_deref()) {
                // The label hides the rules between lanes.
                if self.figure.has_time_axis {
                    let backing = place.translate(offset).expand2(vec2(3.0, -1.0));
                    ui.painter().rect_filled(backing, 3, theme::palette(ui).canvas);
                }
                let mut painter =
                    ChartPainter::new(ui.painter().clone(), theme::palette(ui), &mut self.label_cache);
                let at = place.left_center() + offset;
                let font = self.figure.mark_label_font();
                painter.draw_truncated_text(at, Align2::LEFT_CENTER, font, label, colour, f32::INFINITY);
                painter.flush_shapes();
            }

            placed.repeated_badges.iter().for_each(|centre| marks::paint_badge(ui, *centre + offset, mark));
            if marks::badge(ui, placed.badge + offset, mark, &self.spec.id).clicked() {
                actions.extend(mark.moment.map(Action::Seek));
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use eframe::egui::Pos2;
    use egui_kittest::Harness;
    use run::pictures::scene::Target;
    use sim::{ActorId, RunPosition, Time};

    use super::*;

    fn harness(size: Vec2, mark: Mark) -> Harness<'static, (PanelView, Vec<Action>)> {
        let lab = *catalog::LABS.iter().find(|lab| lab.about().id == "paxos").unwrap();
        let mut playback = Playback::new(run::Run::new(lab));
        playback.jump_to(RunPosition::end_of(Time::millis(1_000)));
        while playback.advance_seek_and_checks(100_000) != run::PlaybackProgress::Done {}
        let subjects = vec![("slot".to_owned(), "1".to_owned())];
        let spec = PanelSpec { id: "votes".to_owned(), subjects, ..PanelSpec::default() };

        let mut has_theme = false;
        let show = move |ui: &mut Ui, (view, actions): &mut (PanelView, Vec<Action>)| {
            if !std::mem::replace(&mut has_theme, true) {
                theme::install_theme(ui.ctx());
                return ui.ctx().request_repaint();
            }
            let rect = Rect::from_min_size(Pos2::ZERO, size);
            actions.extend(view.show(ui, rect, &playback, &spec, std::slice::from_ref(&mark)));
        };
        let mut harness =
            Harness::builder().with_size(size).build_ui_state(show, (PanelView::default(), Vec::new()));
        harness.run();
        harness
    }

    fn chosen_mark() -> Mark {
        Mark {
            index: 0,
            phrase: "chosen".to_owned(),
            label: None,
            target: Target { item_words: vec!["chosen".to_owned()], ..Target::default() },
            moment: Some(RunPosition::end_of(Time::millis(500))),
            description: String::new(),
        }
    }

    #[test]
    fn a_badge_seeks_and_a_heading_selects() {
        let mut harness = harness(vec2(900.0, 400.0), chosen_mark());
        let view = &harness.state().0;
        let heading = view.figure.items.iter().find_map(|(rect, item)| Some((rect.center(), item.actor()?)));
        let (heading, proposer): (Pos2, ActorId) = heading.unwrap();
        for at in [view.placed_marks[0].badge, heading] {
            harness.hover_at(at);
            harness.drag_at(at);
            harness.drop_at(at);
            harness.run();
        }
        let expected = [
            Action::Seek(chosen_mark().moment.unwrap()),
            Action::Select(actions::Selection::Actor(proposer)),
        ];
        assert_eq!(harness.state().1, expected);
    }

    #[test]
    fn a_wide_table_is_turned_to_fit_a_phone() {
        let size = vec2(360.0, 330.0);
        let harness = harness(size, chosen_mark());
        let figure = &harness.state().0.figure;
        assert_eq!(figure.size, size);
        assert!(figure.items.iter().any(|(_, item)| item.text == "result"), "the columns have become rows");
    }
}
