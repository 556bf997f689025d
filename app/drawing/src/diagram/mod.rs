//! Draws the message diagram of a run, which `run::pictures::diagram` describes.
//!
//! `layout` decides where everything goes, with `geometry` for the lines, and `labels`, `badges` and `placer` for the texts. Its result
//! is kept until the diagram or its size changes. `paint` and `input` run in every frame. `forecast` adds the preview of a move,
//! and `candidates` finds what a question lets the learner point at.

mod badges;
mod candidates;
mod colours;
mod cut;
mod forecast;
mod geometry;
mod input;
mod labels;
mod layout;
mod paint;
mod placer;
#[cfg(test)]
mod tests;

use actions::{Action, Selection};
use eframe::egui::{
    Align2, Color32, CursorIcon, Rect, Role, ScrollArea, Sense, Stroke, StrokeKind, Ui, UiBuilder, Vec2,
    WidgetInfo, pos2, vec2,
};
use run::Playback;
use run::moves::Preview;
use run::pictures::diagram::{Anchor, Cone, DiagramSpec, LiveDiagram, MessageDiagram, Tally, Tint};
use run::pictures::scene::Mark;
use sim::EventId;
use sim::kit::{join_as_prose_list, pluralize};

use crate::raster::is_export;
use crate::theme::{self, FontWeight};
use crate::widgets::{marks, pointing};
use forecast::Ghosts;
use geometry::Flow;
use input::Hit;
use labels::Style;
use layout::Layout;
use paint::Picture;

/// The room for the lanes' headings, along the lanes.
const HEADING_WIDTH: f32 = 92.0;
const HEADING_HEIGHT: f32 = 36.0;
const FOOTER_HEIGHT: f32 = 22.0;
const LINK_WIDTH: f32 = 78.0;
const KEYS: &str =
    "The arrow keys go through the events and the actors, and Enter selects a message in flight.";

/// What a layout depends on, apart from the diagram.
struct Setting {
    room: Vec2,
    /// Each mark's label.
    labels: Vec<Option<String>>,
    shows_all: bool,
}

/// What the footer says.
struct Footer {
    tally: Tally,
    /// How to read the diagram.
    key: String,
    /// What is not drawn, and why.
    omissions: String,
    /// The key and the number of messages shown, and then each alone, for less room.
    texts: [String; 3],
}

impl Footer {
    fn new(tally: &Tally, key: &str) -> Self {
        let omissions = tally.describe(true);
        let count = match tally.hidden_count() {
            0 => String::new(),
            hidden => format!("Showing {} of {}.", tally.total - hidden, pluralize(tally.total, "message")),
        };
        let texts = [format!("{key} {count}"), count, key.to_owned()];
        Self { tally: tally.clone(), key: key.to_owned(), omissions, texts }
    }
}

#[derive(Default)]
pub struct DiagramView {
    live: LiveDiagram,
    layout: Layout,
    /// The revision of the diagram that `layout` was made for.
    revision: u64,
    setting: Option<Setting>,
    spec: DiagramSpec,
    trace_version: u64,
    shows_all: bool,
    /// The event whose past and future are shaded.
    shaded: Option<EventId>,
    /// The past and future of the event that was last shaded, for the present layout.
    cone: Option<(EventId, Option<Cone>)>,
    footer: Option<Footer>,
    /// The part of the layout that was last scrolled into view.
    followed: Option<Rect>,
    preview: Option<Preview>,
    /// The preview, for the present layout.
    ghosts: Option<Ghosts>,
    /// The diagram and the marks that a lesson's step is expected to end with.
    ending: Option<(MessageDiagram, Vec<Mark>)>,
}

impl DiagramView {
    pub fn default_title(_: &Playback, spec: &DiagramSpec) -> String {
        match &spec.subjects[..] {
            [] => "Messages".to_owned(),
            subjects => {
                format!(
                    "Messages for {}",
                    join_as_prose_list(subjects.iter().map(|(name, value)| format!("{name} {value}")))
                )
            }
        }
    }

    /// A new view with the same messages and shading, for a saved picture.
    pub fn for_picture(&self) -> Self {
        Self {
            spec: self.spec.clone(),
            trace_version: self.trace_version,
            shows_all: self.shows_all,
            shaded: self.shaded,
            ..Self::default()
        }
    }

    /// Whether “Show all” is on in the diagram of `spec`.
    pub fn shows_all(&self, spec: &DiagramSpec) -> bool {
        self.shows_all && self.spec == *spec
    }

    pub fn set_shows_all(&mut self, spec: &DiagramSpec, shows_all: bool) {
        self.set_spec(spec);
        self.shows_all = shows_all;
    }

    /// By how much the diagram exceeded its room when it was last shown.
    pub fn overflow(&self) -> Vec2 {
        let excess = self.setting.as_ref().map(|setting| self.layout.geometry.size - setting.room);
        excess.unwrap_or_default().max(Vec2::ZERO)
    }

    pub fn preferred_height(&self, width: f32) -> f32 {
        let lanes = if self.spec.actors.is_empty() { 5 } else { self.spec.actors.len() };
        Flow::for_width(width).pick(170.0 + 70.0 * lanes as f32, 460.0)
    }

    /// Spaces the diagram as it will be spaced once it has grown into `ending`.
    pub fn set_ending(&mut self, ending: Option<(MessageDiagram, Vec<Mark>)>) {
        self.ending = ending;
        self.setting = None;
    }

    /// Sets the move whose effect is drawn after the last event, in move mode.
    pub fn set_preview(&mut self, preview: Option<&Preview>) {
        if self.preview.as_ref() != preview {
            self.preview = preview.cloned();
            self.ghosts = None;
        }
    }

    pub fn show(
        &mut self,
        ui: &mut Ui,
        rect: Rect,
        playback: &Playback,
        spec: &DiagramSpec,
        marks: &[Mark],
        selection: &Selection,
    ) -> Vec<Action> {
        self.update(playback, spec, marks);

        let flow = Flow::for_width(rect.width());
        let (figure, footer) = rect.split_top_bottom_at_y(rect.bottom() - FOOTER_HEIGHT);
        let (headings, body) = flow.pick(
            figure.split_left_right_at_x(figure.left() + HEADING_WIDTH),
            figure.split_top_bottom_at_y(figure.top() + HEADING_HEIGHT),
        );
        if body.size().min_elem() < HEADING_HEIGHT {
            return Vec::new();
        }
        self.lay_out(ui, flow, body.size(), marks);
        self.lay_out_preview(ui);

        let mut actions = Vec::new();
        let mut ui = ui.new_child(UiBuilder::new().id_salt("message diagram").max_rect(rect));
        self.headings(&ui, headings, marks, selection, &mut actions);
        let mut inside = ui.new_child(UiBuilder::new().max_rect(body));
        inside.shrink_clip_rect(body);
        let scroll = flow.pick(ScrollArea::horizontal(), ScrollArea::vertical());
        scroll.auto_shrink(false).animated(false).show(&mut inside, |ui| {
            self.body(ui, playback, marks, selection, &mut actions);
        });
        self.footer(&ui, footer, flow, marks);
        actions
    }

    fn set_spec(&mut self, spec: &DiagramSpec) {
        if *spec != self.spec {
            self.spec.clone_from(spec);
            self.shows_all = false;
            self.shaded = spec.shaded_event;
            self.setting = None;
        }
    }

    fn update(&mut self, playback: &Playback, spec: &DiagramSpec, marks: &[Mark]) {
        self.set_spec(spec);
        if std::mem::replace(&mut self.trace_version, playback.trace_version()) != playback.trace_version() {
            self.shaded = spec.shaded_event;
            self.setting = None;
        }
        self.live.update(playback, spec, marks, self.shows_all);
    }

    fn lay_out(&mut self, ui: &Ui, flow: Flow, room: Vec2, marks: &[Mark]) {
        let labels = || marks.iter().map(|mark| &mark.label);
        let is_same_setting = self.setting.as_ref().is_some_and(|setting| {
            setting.room == room && setting.shows_all == self.shows_all && setting.labels.iter().eq(labels())
        });
        if is_same_setting && self.revision == self.live.revision() {
            return;
        }

        // While the diagram grows, it keeps its spacing, which is its ending's if that is known. New marks usually mean that it is
        // complete, so it then fills its room.
        let lay_out = |diagram: &MessageDiagram, marks: &[Mark], kept: Option<(f32, f32)>| {
            let (spacing, text_scale) = kept.unzip();
            Layout::with_largest_text(room, diagram.lanes.len(), text_scale, |scale| {
                Layout::new(diagram, marks, flow, room.floor(), spacing, scale, &measurer(ui, scale))
            })
        };
        let sizes_of = |layout: &Layout| (layout.geometry.spacing, layout.geometry.text_scale);
        let kept = match &self.ending {
            _ if is_same_setting => Some(sizes_of(&self.layout)),
            Some((ending, final_marks)) if !self.shows_all && marks.len() < final_marks.len() => {
                Some(sizes_of(&lay_out(ending, final_marks, None)))
            }
            _ => None,
        };
        self.layout = lay_out(self.live.diagram(), marks, kept);
        self.followed = self.followed.filter(|_| is_same_setting);
        self.cone = None;
        self.ghosts = None;
        self.setting = Some(Setting { room, labels: labels().cloned().collect(), shows_all: self.shows_all });
        self.revision = self.live.revision();
    }

    fn lay_out_preview(&mut self, ui: &Ui) {
        let geometry = &self.layout.geometry;
        if let (None, Some(preview), Some(strip)) = (&self.ghosts, &self.preview, geometry.strip) {
            let diagram = self.live.diagram();
            let forecast = diagram.forecast(preview, &self.spec);
            self.ghosts = Some(Ghosts::new(&forecast, diagram, geometry, strip, &measurer(ui, 1.0)));
        }
    }

    fn body(
        &mut self,
        ui: &mut Ui,
        playback: &Playback,
        marks: &[Mark],
        selection: &Selection,
        actions: &mut Vec<Action>,
    ) {
        let diagram = self.live.diagram();
        let (rect, response) = ui.allocate_exact_size(self.layout.geometry.size, Sense::click());
        let picture = Picture {
            ui,
            playback,
            diagram,
            layout: &self.layout,
            marks,
            offset: rect.min.round().to_vec2(),
        };

        let hit = picture.hit(&response);
        picture.point_and_click(&response, hit, &mut self.shaded, actions);
        picture.handle_keys(&response, selection, &mut self.shaded, actions);
        let shaded = self.shaded.and_then(|event| diagram.point_index(event));

        // The name and the summary stay the same while the run plays, so that a screen reader stays quiet.
        response.widget_info(|| WidgetInfo::labeled(Role::Canvas, true, "Message diagram"));
        let chosen = shaded
            .filter(|_| response.has_focus())
            .map(|point| picture.describe_point(&diagram.points[point]));
        ui.ctx().accesskit_node_builder(response.id, |node| {
            node.set_description(summary(&self.spec));
            if let Some(chosen) = chosen {
                node.set_value(chosen);
            }
        });

        if self.cone.as_ref().map(|(event, _)| *event) != self.shaded {
            self.cone = self.shaded.map(|event| (event, diagram.cone(event)));
        }
        if let Some((_, Some(cone))) = &self.cone {
            picture.cone(cone);
        }
        picture.past_of_cut();
        picture.strip(self.ghosts.is_some());
        picture.lanes_and_periods();
        picture.breaks();
        picture.cut();
        picture.outlines();
        let (hovered_arrow, hovered_event) = match hit {
            Some(Hit::Arrow(arrow)) => (Some(arrow), None),
            Some(Hit::Point(point)) => (None, Some(diagram.points[point].event)),
            Some(Hit::Period(_)) | None => (None, None),
        };
        picture.arrows(selection, hovered_arrow);
        picture.points([self.shaded, hovered_event]);
        if let Some(ghosts) = &self.ghosts {
            picture.ghosts(ghosts);
        }
        picture.labels(actions);
        picture.offer_candidates();
        let playhead = picture.playhead();
        if let Some(playhead) = playhead {
            picture.veil(playhead);
        }
        if response.has_focus() {
            ui.painter().rect_stroke(
                rect.intersect(ui.clip_rect()),
                4.0,
                theme::focus_ring_stroke(ui),
                StrokeKind::Inside,
            );
        }

        let is_pointed_at = |anchors: &[Anchor]| match hit {
            Some(Hit::Arrow(arrow)) => layout::is_arrow_among(anchors, arrow),
            Some(Hit::Point(point)) => anchors.contains(&Anchor::Point(point)),
            Some(Hit::Period(period)) => anchors.contains(&Anchor::Period(period)),
            None => false,
        };
        if let Some((mark, _)) =
            marks.iter().zip(&self.layout.anchors).find(|(_, anchors)| is_pointed_at(anchors))
        {
            marks::light(ui.ctx(), mark.index);
        }

        // A long diagram scrolls to whatever has last drawn attention, but otherwise stays where the reader put it.
        let geometry = &self.layout.geometry;
        let spot = |along: f32| geometry.flow.rect([along - 50.0, along + 50.0], [0.0, 1.0]);
        let lit = marks::lit(ui.ctx()).filter(|_| !ui.rect_contains_pointer(rect));
        let badge = self
            .layout
            .labels
            .iter()
            .find(|label| label.badge.is_some_and(|mark| Some(marks[mark].index) == lit));
        let chosen = shaded
            .filter(|_| response.has_focus())
            .map(|point| geometry.columns[diagram.points[point].column]);
        let followed = badge.map_or_else(
            || spot(chosen.or(playhead).unwrap_or(geometry.flow.along(geometry.size))),
            |badge| badge.rect.expand(30.0),
        );
        if self.followed.replace(followed) != Some(followed) {
            ui.scroll_to_rect(followed.translate(picture.offset).intersect(rect), None);
        }
    }

    fn headings(
        &self,
        ui: &Ui,
        area: Rect,
        marks: &[Mark],
        selection: &Selection,
        actions: &mut Vec<Action>,
    ) {
        let diagram = self.live.diagram();
        let geometry = &self.layout.geometry;
        let palette = theme::palette(ui);
        let flow = geometry.flow;

        let mut previous = Rect::NOTHING;
        for (index, (lane, across)) in diagram.lanes.iter().zip(&geometry.lanes).enumerate() {
            let font = theme::text_font_sized((15.0 * geometry.text_scale).round(), FontWeight::Semibold);
            let name = ui.painter().layout_no_wrap(lane.actor.to_string(), font, Color32::PLACEHOLDER);
            let edge_room = 2.0 * across.min(area.width() - across);
            let room = flow.pick(
                vec2(HEADING_WIDTH - 8.0, geometry.lane_gap),
                vec2(geometry.lane_gap.min(edge_room) - 4.0, 54.0),
            );
            let kind = Some(paint::galley(ui, &lane.kind, Style::Aside, flow.pick(room.x, f32::INFINITY)))
                .filter(|kind| kind.size().x <= room.x && kind.size().y + name.size().y <= room.y);

            let size = kind.as_ref().map_or(name.size(), |kind| {
                vec2(name.size().x.max(kind.size().x), name.size().y + kind.size().y)
            });
            let corner = flow.pick(vec2(4.0, across - size.y / 2.0), vec2(across - size.x / 2.0, 1.0));
            let rect = Rect::from_min_size(area.min + corner, size);
            // With very many lanes, only some have room for a name.
            if rect.intersects(previous) || !area.expand(0.5).contains_rect(rect) {
                continue;
            }
            previous = rect.shrink(0.5);
            pointing::offer_actor(ui, rect.expand2(vec2(6.0, 2.0)), lane.actor);

            // A lane that the spec does not name may appear while the run plays, so the keyboard reaches it through the diagram.
            let is_fixed = self.spec.actors.contains(&lane.actor);
            let id = ui.scope_id().with(("lane", lane.actor));
            let response =
                ui.interact(rect.expand(4.0), id, if is_fixed { Sense::click() } else { Sense::CLICK });
            let is_selected = selection.contains_actor(lane.actor);
            if is_fixed {
                response.widget_info(|| {
                    WidgetInfo::selected(Role::Button, true, is_selected, format!("Lane of {}", lane.actor))
                });
            }
            if response.clicked() {
                let adds = ui.input(|input| input.modifiers.shift);
                actions.push(if adds {
                    Action::Toggle(lane.actor)
                } else {
                    Action::Select(Selection::Actor(lane.actor))
                });
            }

            let mark = marks
                .iter()
                .zip(&self.layout.anchors)
                .find(|(_, anchors)| anchors.contains(&Anchor::Lane(index)));
            let outline = match mark {
                _ if is_selected || response.has_focus() => palette.accent,
                Some((mark, _)) => marks::colour(ui, mark.index),
                None => Color32::TRANSPARENT,
            };
            let fill = if response.hovered() { palette.raised } else { Color32::TRANSPARENT };
            ui.painter().rect(
                rect.expand2(vec2(4.0, 1.0)),
                6.0,
                fill,
                Stroke::new(1.4, outline),
                StrokeKind::Middle,
            );
            response.on_hover_cursor(CursorIcon::PointingHand);

            let left = |width: f32| flow.pick(rect.left(), rect.center().x - width / 2.0);
            let below_name = rect.top() + name.size().y;
            // A lane's name is coloured only if its colour is in use.
            let colour = self.layout.colours.get(palette, Tint::Actor(lane.actor)).unwrap_or(palette.text);
            ui.painter().galley(pos2(left(name.size().x), rect.top()), name, colour);
            if let Some(kind) = kind {
                ui.painter().galley(pos2(left(kind.size().x), below_name), kind, palette.faint);
            }
        }
    }

    fn footer(&mut self, ui: &Ui, area: Rect, flow: Flow, marks: &[Mark]) {
        let diagram = self.live.diagram();
        let shaded = self.shaded.filter(|event| diagram.point_index(*event).is_some()).map(|event| {
            let mark = marks.iter().find(|mark| mark.target.events.contains(&event));
            let name = mark.map_or_else(|| "the event".to_owned(), |mark| mark.letter().to_string());
            format!("Blue is the past of {name} and purple its future, by the arrows drawn.")
        });
        let length = self.layout.geometry.size;
        let scrolls = self.setting.as_ref().is_some_and(|setting| flow.along(length - setting.room) > 1.0);
        let key = match &shaded {
            Some(key) => key.as_str(),
            None if diagram.cut.iter().any(Option::is_some) => {
                "The gold line is the cut, and its past is shaded."
            }
            None if scrolls && is_export(ui.ctx()) => "This is a part of the diagram.",
            None if scrolls => "Scroll for the rest.",
            None => flow.pick("Time runs to the right, not to scale.", "Time runs down."),
        };
        self.footer.take_if(|footer| footer.tally != diagram.tally || footer.key != key);
        let footer = self.footer.get_or_insert_with(|| Footer::new(&diagram.tally, key));

        let has_link = !is_export(ui.ctx());
        let room = area.width() - if has_link { LINK_WIDTH } else { 0.0 } - 4.0;
        let mut galleys =
            footer.texts.iter().map(|text| paint::galley(ui, text, Style::Aside, f32::INFINITY));
        if let Some(text) = galleys.find(|text| text.size().x <= room) {
            let rect = Rect::from_min_size(area.left_center() + vec2(4.0, -text.size().y / 2.0), text.size());
            ui.painter().galley(rect.min, text, theme::palette(ui).faint);
        }

        if has_link {
            self.shows_all ^=
                link(ui, area, if self.shows_all { "Show less" } else { "Show all" }, &footer.omissions);
        }
    }
}

fn measurer(ui: &Ui, scale: f32) -> impl Fn(&str, Style, f32) -> Vec2 {
    move |text, style, wrap_width| paint::scaled_galley(ui, text, style, wrap_width, scale).size().ceil()
}

/// Shows a link at the right of the footer, and returns whether it was clicked. An ordinary link is too tall on a touch screen.
fn link(ui: &Ui, footer: Rect, label: &str, tooltip: &str) -> bool {
    let text = paint::galley(ui, label, Style::Label, f32::INFINITY);
    let rect = Align2::RIGHT_CENTER.align_size_within_rect(text.size(), footer.shrink2(vec2(4.0, 0.0)));
    let reach = if theme::is_touch_mode(ui) { 14.0 } else { 3.0 };
    let response =
        ui.interact(rect.expand2(vec2(4.0, reach)), ui.scope_id().with("show all"), Sense::click());
    response.widget_info(|| WidgetInfo::labeled(Role::Button, true, label));

    ui.painter().galley(rect.min, text, theme::palette(ui).accent);
    if response.has_focus() {
        ui.painter().rect_stroke(rect.expand(2.0), 4.0, theme::focus_ring_stroke(ui), StrokeKind::Middle);
    }
    let response = if tooltip.is_empty() { response } else { response.on_hover_text(tooltip) };
    response.on_hover_cursor(CursorIcon::PointingHand).clicked()
}

fn summary(spec: &DiagramSpec) -> String {
    let actors =
        if spec.actors.is_empty() { "the actors".to_owned() } else { join_as_prose_list(&spec.actors) };
    format!("The messages between {actors}, in the order in which they were sent and received. {KEYS}")
}
