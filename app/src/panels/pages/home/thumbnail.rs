//! Cluster thumbnails, each drawn from a real run: a running lab, a lesson after its first step, or the user's open run. A
//! thumbnail is simulated and laid out when it first becomes visible, a few per frame. Later frames reuse its shapes.

use eframe::egui::{Color32, Pos2, Rect, Shape, Stroke, StrokeKind, Ui, Vec2, pos2, vec2};
use run::{Playback, Run};
use sim::ordered::{SortedMap, SortedSet};
use sim::timeline_data::RoleCategory;
use sim::view::{ActorStatus, ClusterView};
use sim::{ActorId, Lab, RunPosition, Time};

use crate::canvas::actor_layout::{ActorLayout, ActorPosition};
use crate::canvas::{network_geometry, primitives};
use crate::icons::{self, Icon};
use crate::state::State;
use crate::state::learning::lesson::{self, ActiveLesson};
use crate::theme::{self, Palette, spacing};

#[derive(Clone, Copy)]
pub enum ThumbnailSubject<'a> {
    Lab(&'static dyn Lab),
    /// The run of the lesson with this ID, after its first step.
    Lesson(&'a str),
    /// The cluster of the problem with this title and starting run, without any faults.
    Problem(&'a str, &'a Run),
    /// The run that is currently open, at its playback position.
    CurrentRun(&'a State),
}

/// The simulated time that a lab's thumbnail depicts. By then a leader has been elected and messages are in flight.
const THUMBNAIL_SNAPSHOT_TIME: Time = Time::millis(1_520);
/// The maximum number of thumbnails built per frame, so that the page appears immediately.
const MAX_THUMBNAILS_PER_FRAME: usize = 3;
/// The width at which a thumbnail is laid out, in points. It is then scaled down to its real size, so that nodes and gaps have
/// the same proportions as on the main canvas.
const THUMBNAIL_WIDTH_BEFORE_SCALING: f32 = 380.0;
/// The height reserved above the topmost node for the leader's crown icon, in points, before the thumbnail is scaled down.
const LEADER_ICON_HEIGHT: f32 = 22.0;
/// The maximum number of lines between actors that a thumbnail draws.
const MAX_DRAWN_LINKS: usize = 60;

/// The parts of a cluster's state that a thumbnail shows.
struct ThumbnailScene {
    view: ClusterView,
    actor_columns: Vec<Vec<ActorId>>,
    /// The pairs of actors that have exchanged a message.
    communicating_actor_pairs: Vec<(ActorId, ActorId)>,
}

/// A thumbnail's shapes and icons, relative to its top-left corner.
#[derive(Default)]
struct ThumbnailDrawing {
    size: Vec2,
    is_dark_theme: bool,
    shapes: Vec<Shape>,
    /// The icons to paint over the shapes, each as (icon, centre, size, colour).
    placed_icons: Vec<(Icon, Pos2, f32, Color32)>,
}

/// Caches the home page's cluster thumbnails, so that each run is simulated once and not on every frame.
#[derive(Default)]
pub struct ThumbnailCache {
    thumbnails_by_key: SortedMap<String, (ThumbnailScene, ThumbnailDrawing)>,
    /// The cache key of the open run's thumbnail: the run's index in the navigation history, and the playback position. The
    /// thumbnail is rebuilt when either changes.
    current_run_cache_key: Option<(u32, RunPosition)>,
    thumbnails_built_this_frame: usize,
}

impl ThumbnailCache {
    /// Resets the count that limits how many thumbnails are built per frame. Call it at the start of each frame.
    pub fn begin_frame(&mut self) {
        self.thumbnails_built_this_frame = 0;
    }

    /// Paints the thumbnail of `subject` into `rect`. If it is not cached and this frame has already built its maximum number of
    /// thumbnails, it is left for a later frame.
    pub fn paint(&mut self, ui: &Ui, rect: Rect, subject: ThumbnailSubject<'_>) {
        let name = match subject {
            ThumbnailSubject::Lab(lab) if crate::downloads::is_lab_code_missing(lab) => return,
            ThumbnailSubject::Lab(lab) => format!("lab {}", lab.about().id),
            ThumbnailSubject::Problem(_, run) if crate::downloads::is_lab_code_missing(run.lab()) => return,
            ThumbnailSubject::Problem(title, _) => format!("problem {title}"),
            ThumbnailSubject::Lesson(name) => format!("lesson {name}"),
            ThumbnailSubject::CurrentRun(state) => {
                let now = Some((state.run_navigation_index(), state.playback.shown_moment()));
                if self.current_run_cache_key != now {
                    self.current_run_cache_key = now;
                    self.thumbnails_by_key.remove("");
                }
                String::new()
            }
        };
        if !self.thumbnails_by_key.contains_key(&name) {
            if self.thumbnails_built_this_frame >= MAX_THUMBNAILS_PER_FRAME {
                ui.ctx().request_repaint();
                return;
            }
            self.thumbnails_built_this_frame += 1;
            self.thumbnails_by_key
                .insert(name.clone(), (ThumbnailScene::from_subject(subject), ThumbnailDrawing::default()));
        }
        let Some((scene, drawing)) = self.thumbnails_by_key.get_mut(&name) else { return };
        let palette = theme::palette(ui);
        if drawing.size != rect.size() || drawing.is_dark_theme != palette.dark {
            *drawing = scene.draw(rect.size(), palette);
        }
        let corner = rect.min.to_vec2();
        ui.painter().extend(drawing.shapes.iter().map(|shape| {
            let mut shape = shape.clone();
            shape.translate(corner);
            shape
        }));
        for (icon, at, size, colour) in &drawing.placed_icons {
            icons::paint_icon(ui.painter(), *icon, *at + corner, *size, *colour);
        }
    }
}

impl ThumbnailScene {
    fn from_subject(subject: ThumbnailSubject<'_>) -> Self {
        match subject {
            ThumbnailSubject::Lab(lab) => {
                Self::from_playback_at_time(Playback::new(Run::new(lab)), THUMBNAIL_SNAPSHOT_TIME)
            }
            ThumbnailSubject::Problem(_, run) => {
                let mut run = run.clone();
                run.commands.clear();
                // Requests show which actors are connected. Not every lab has this setting.
                _ = run.parameters.set("load", "on");
                Self::from_playback_at_time(Playback::new(run), THUMBNAIL_SNAPSHOT_TIME)
            }
            ThumbnailSubject::Lesson(name) => match ActiveLesson::open_built_in_at_step(name, 0, true) {
                Ok((_, playback)) => Self::from_playback(&playback),
                // If a lesson cannot start, the error is reported when the user opens it.
                Err(_) => Self::from_playback_at_time(
                    Playback::new(lesson::fallback_run()),
                    THUMBNAIL_SNAPSHOT_TIME,
                ),
            },
            ThumbnailSubject::CurrentRun(state) => Self::from_playback(&state.playback),
        }
    }

    fn from_playback_at_time(mut playback: Playback, moment: Time) -> Self {
        playback.jump_to(RunPosition::end_of(moment));
        Self::from_playback(&playback)
    }

    fn from_playback(playback: &Playback) -> Self {
        let actor_columns = match playback.lab().arrangement(playback.parameters()) {
            sim::lab::ClusterLayout::Columns(columns) => columns,
            sim::lab::ClusterLayout::Circle => Vec::new(),
        };
        let arrows = &playback.timeline().arrows;
        let mut pairs = SortedSet::new();
        for arrow in arrows.range(0..arrows.len()) {
            if arrow.sent > playback.shown_moment().at || pairs.len() >= MAX_DRAWN_LINKS {
                break;
            }
            pairs.insert((arrow.from.min(arrow.to), arrow.from.max(arrow.to)));
        }
        let mut view = playback.view().clone();
        view.strips.clear();
        Self { view, actor_columns, communicating_actor_pairs: pairs.iter().copied().collect() }
    }

    fn draw(&self, size: Vec2, palette: &Palette) -> ThumbnailDrawing {
        let mut drawing =
            ThumbnailDrawing { size, is_dark_theme: palette.dark, ..ThumbnailDrawing::default() };
        let scale = size.x / THUMBNAIL_WIDTH_BEFORE_SCALING;
        let room = size / scale;
        let mut actors: Vec<ActorId> = self.view.actors.iter().map(|actor| actor.id).collect();
        actors.sort_unstable();
        let arrangement = if self.actor_columns.is_empty() {
            ActorLayout::new(&actors, room, 0.0)
        } else {
            ActorLayout::in_columns(&actors, &self.actor_columns, room, LEADER_ICON_HEIGHT)
        };
        let place =
            |actor: ActorId| arrangement.position_of(actor).map(|position| scale_point(position.at, scale));
        let shapes = &mut drawing.shapes;
        for (from, to) in &self.communicating_actor_pairs {
            if let (Some(from), Some(to)) = (place(*from), place(*to)) {
                let line = Stroke::new(spacing::HAIRLINE_WIDTH, palette.faded_colour(palette.link));
                shapes.push(Shape::line_segment([from, to], line));
            }
        }
        for cut in self.view.broken.iter().filter(|broken| network_geometry::is_partition(broken)) {
            let frontier =
                network_geometry::PartitionBoundary::new(&arrangement, &self.view, &cut.sides, cut.one_way);
            for line in frontier.lines {
                let line: Vec<Pos2> = line.into_iter().map(|at| scale_point(at, scale)).collect();
                shapes.extend(Shape::dashed_line(
                    &line,
                    Stroke::new(spacing::LINE_WIDTH, palette.text),
                    4.0,
                    3.0,
                ));
            }
        }
        for flight in self.view.flights.iter().filter(|flight| !flight.waiting) {
            let (Some(from), Some(to)) = (place(flight.from), place(flight.to)) else { continue };
            let whole = flight.arrives.since(flight.sent).0.max(1) as f64;
            let part = (self.view.moment.at.since(flight.sent).0 as f64 / whole).min(1.0) as f32;
            let role = self.view.actor(flight.from).and_then(|actor| actor.role);
            let colour =
                primitives::role_colour(palette, role.map_or(RoleCategory::Client, |role| role.rank));
            shapes.push(Shape::circle_filled(from.lerp(to, 0.15 + 0.7 * part), 2.0, colour));
        }
        for position in &arrangement.spots {
            self.draw_actor(position, scale, palette, &mut drawing);
        }
        drawing
    }

    fn draw_actor(
        &self,
        position: &ActorPosition,
        scale: f32,
        palette: &Palette,
        drawing: &mut ThumbnailDrawing,
    ) {
        let Some(actor) = self.view.actor(position.actor) else { return };
        let (at, radius) = (scale_point(position.at, scale), (position.radius * scale).max(2.5));
        let shapes = &mut drawing.shapes;
        if position.actor.is_client() {
            let rect = Rect::from_center_size(at, Vec2::splat(2.0 * radius));
            shapes.push(Shape::rect_filled(rect, 2, palette.panel));
            let line = Stroke::new(spacing::HAIRLINE_WIDTH, palette.soft);
            shapes.push(Shape::rect_stroke(rect, 2, line, StrokeKind::Middle));
            return;
        }
        if matches!(actor.status, ActorStatus::Down | ActorStatus::NotStarted) {
            shapes.push(Shape::circle_filled(at, radius, palette.canvas));
            let line = Stroke::new(spacing::HAIRLINE_WIDTH, palette.down);
            shapes.push(Shape::circle_stroke(at, radius, line));
            if actor.status == ActorStatus::Down {
                primitives::push_cross(shapes, at, radius * 0.5, line);
            }
            return;
        }
        let role =
            primitives::theme_role_for_category(actor.role.map_or(RoleCategory::Follower, |role| role.rank));
        let leads = actor.role.is_some_and(|role| role.rank == RoleCategory::Leader);
        shapes.push(Shape::circle_filled(at, radius, palette.role_fill_colour(role)));
        let thick = if leads { 2.0 } else { spacing::HAIRLINE_WIDTH };
        shapes.push(Shape::circle_stroke(
            at,
            radius - thick / 2.0,
            Stroke::new(thick, palette.role_colour(role)),
        ));
        if leads {
            let crown = if actor.stale { Icon::StaleLeaderCrown } else { Icon::LeaderCrown };
            let size = (radius * 1.1).max(7.0);
            drawing.placed_icons.push((crown, at - vec2(0.0, radius + size * 0.42), size, palette.leader));
        }
    }
}

fn scale_point(point: Pos2, factor: f32) -> Pos2 {
    pos2(point.x * factor, point.y * factor)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_lab_and_lesson_is_drawn_from_its_run_within_its_frame() {
        let palette = Palette::for_theme(true);
        let size = vec2(160.0, 92.0);
        let scenes = catalog::LABS
            .iter()
            .map(|lab| (lab.about().id, ThumbnailScene::from_subject(ThumbnailSubject::Lab(*lab))));
        let lessons = testkit::every_nth_unless_deep(lessons::all(), 8).map(|lesson| {
            (lesson.id.as_str(), ThumbnailScene::from_subject(ThumbnailSubject::Lesson(&lesson.id)))
        });
        let frame = Rect::from_min_size(Pos2::ZERO, size).expand(2.0);
        for (name, scene) in scenes.chain(lessons) {
            assert!(
                scene.view.actors.len() > 2 && !scene.communicating_actor_pairs.is_empty(),
                "{name} is empty"
            );
            let drawing = scene.draw(size, palette);
            assert!(drawing.shapes.len() > scene.view.actors.len(), "{name}");
            for shape in &drawing.shapes {
                let rect = shape.visual_bounding_rect();
                assert!(!rect.is_positive() || frame.contains_rect(rect), "{name}: {rect:?}");
            }
        }
    }
}
