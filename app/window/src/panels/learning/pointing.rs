//! A question that is answered by pointing: its candidates in the figure, and the instruction that replaces their list.
//!
//! A candidate is the radio button of its choice. Whenever one is out of view, the lesson panel lists them all instead.

use actions::icon::Icon;
use actions::{Action, LessonAction};
use drawing::icons;
use drawing::theme::{self, FontWeight, spacing};
use drawing::widgets;
use drawing::widgets::pointing::{Outline, Spot};
use eframe::egui::{
    Color32, CursorIcon, Id, Painter, Pos2, Rect, Response, Role, Sense, Stroke, StrokeKind, Ui, Vec2,
    WidgetInfo, vec2,
};
use lessons::StepPhase;
use lessons::session::LearnerAnswer;
use run::pictures::scene::{Candidates, Target};
use sim::ActorId;
use state::State;
use state::learning::lesson::ActiveLesson;

use super::keyboard_focus::{focus_on_first_tab_press, request_focus_after_keyboard_press};
use super::prose::ProseStyle;

const HANDLE_RADIUS: f32 = 9.0;
const MIN_WIDTH_FOR_INNER_HANDLE: f32 = 100.0;
/// The least size of a target for the mouse, in points.
const MIN_MOUSE_TARGET: f32 = 22.0;

/// Why the lesson panel lists the candidates of a question.
#[derive(Clone, Copy, Default, PartialEq)]
struct Listing {
    is_any_hidden: bool,
    is_requested: bool,
}

impl Listing {
    fn id(lesson: &ActiveLesson) -> Id {
        Id::unique(("candidate list", lesson.lesson_id(), lesson.step_index()))
    }

    fn load(ui: &Ui, lesson: &ActiveLesson) -> Self {
        ui.data(|data| data.get_temp(Self::id(lesson))).unwrap_or_default()
    }

    fn store(self, ui: &Ui, lesson: &ActiveLesson) {
        if self != Self::load(ui, lesson) {
            ui.data_mut(|data| data.insert_temp(Self::id(lesson), self));
            ui.ctx().request_repaint();
        }
    }

    fn is_shown(self) -> bool {
        self.is_any_hidden || self.is_requested
    }
}

/// Tells the learner to point, and says what they have chosen. Returns the choices that the panel need not list.
pub(super) fn show_instruction(
    ui: &mut Ui,
    state: &State,
    lesson: &ActiveLesson,
    style: ProseStyle,
) -> Vec<usize> {
    let Some(candidates) = state.shown_scene().and_then(|scene| scene.candidates.as_ref()) else {
        return Vec::new();
    };
    let listing = Listing::load(ui, lesson);
    if listing.is_shown() {
        return Vec::new();
    }

    let choices = Vec::from_iter(candidates.targets.iter().map(|(choice, _)| *choice));
    let text = match lesson.selected_answer_index().filter(|selected| choices.contains(selected)) {
        Some(selected) => format!("Your choice: {}", choice_text(lesson, selected)),
        None => {
            let verb = if theme::is_touch_mode(ui) { "Tap" } else { "Click" };
            format!("{verb} one of the highlighted {}.", plural_noun(candidates))
        }
    };
    ui.label(style.text(ui, &text, FontWeight::Regular));
    if widgets::text_link(ui, "Choose from a list").clicked() {
        Listing { is_requested: true, ..listing }.store(ui, lesson);
    }
    choices
}

fn plural_noun(candidates: &Candidates) -> &'static str {
    let all = |test: fn(&Target) -> bool| candidates.targets.iter().all(|(_, target)| test(target));
    if all(|target| target.actors.iter().copied().any(ActorId::is_node)) {
        "nodes"
    } else if all(|target| target.actors.iter().copied().any(ActorId::is_client)) {
        "clients"
    } else if all(|target| !target.messages.is_empty()) {
        "messages"
    } else if all(|target| !target.events.is_empty()) {
        "events"
    } else {
        "items"
    }
}

fn choice_text(lesson: &ActiveLesson, choice: usize) -> &str {
    let question = lesson.current_step().predict.as_ref();
    question.and_then(|question| question.choices.get(choice)).map_or("", |choice| &choice.text)
}

/// Shows the candidates at the `spots` where a figure has just drawn them. Once the question is answered, shows only the learner's
/// choice, and once the step is done, also the right one.
pub(crate) fn show_candidates(ui: &Ui, state: &State, mut spots: Vec<Spot>, actions: &mut Vec<Action>) {
    let Some(lesson) = &state.lesson else { return };
    let Some(candidates) = state.scene().and_then(|scene| scene.candidates.as_ref()) else { return };
    spots.retain(|spot| spot.clip.contains(centre(&spot.outline)));

    if lesson.is_prediction_pending() {
        let is_hidden = |choice: usize| spots.iter().all(|spot| spot.choice != choice);
        let is_any_hidden = candidates.targets.iter().any(|(choice, _)| is_hidden(*choice));
        Listing { is_any_hidden, ..Listing::load(ui, lesson) }.store(ui, lesson);
        return ask(ui, lesson, &spots, actions);
    }

    let session = lesson.session();
    let is_done = lesson.phase() == StepPhase::Done;
    let right = is_done.then(|| session.correct_choice(&state.playback)).flatten();
    for (index, spot) in spots.iter().enumerate() {
        let is_chosen = session.current_answer() == Some(LearnerAnswer::Choice(spot.choice));
        let (look, name) = match (is_chosen, right == Some(spot.choice)) {
            (true, true) => (Look::Right, "Your prediction, which is correct"),
            (false, true) => (Look::Right, "The correct answer"),
            (true, false) if is_done => (Look::Wrong, "Your prediction, which is not correct"),
            (true, false) => (Look::Chosen, "Your prediction"),
            (false, false) => continue,
        };
        paint(ui, spot, look);

        let name = format!("{name}: {}", choice_text(lesson, spot.choice));
        let rect = Rect::from_center_size(handle(spot), Vec2::splat(2.0 * HANDLE_RADIUS));
        let response = ui.interact(rect, Id::unique(("answered candidate", index)), Sense::hover());
        response.widget_info(|| WidgetInfo::labeled(Role::Image, true, &name));
        response.on_hover_text(name);
    }
}

fn ask(ui: &Ui, lesson: &ActiveLesson, spots: &[Spot], actions: &mut Vec<Action>) {
    let least = if theme::is_touch_mode(ui) { spacing::TOUCH_CONTROL_HEIGHT } else { MIN_MOUSE_TARGET };
    let selected = lesson.selected_answer_index();

    // An arrow takes clicks along its whole length.
    let mut responses = Vec::new();
    for (index, spot) in spots.iter().enumerate() {
        for (part, area) in areas(spot, least).into_iter().enumerate() {
            responses.push(ui.interact(area, Id::unique(("candidate area", index, part)), Sense::CLICK));
        }
    }

    // The keyboard takes the candidates in the figure's order, because that of the file might give the answer away.
    let mut buttons: Vec<(usize, Response)> = Vec::new();
    if !Listing::load(ui, lesson).is_shown() {
        let mut in_order = Vec::from_iter(spots);
        in_order.sort_by_key(|spot| [centre(&spot.outline).x as i32, centre(&spot.outline).y as i32]);
        for spot in in_order {
            if buttons.iter().all(|(choice, _)| *choice != spot.choice) {
                buttons.push((spot.choice, radio_button(ui, lesson, spot, least)));
            }
        }
    }
    if let Some((_, first)) = buttons.first().filter(|_| selected.is_none()) {
        focus_on_first_tab_press(ui, first);
    }

    // Targets may overlap, so the pointer means the nearest candidate, whichever target it is in.
    let all = || responses.iter().chain(buttons.iter().map(|(_, button)| button));
    let nearest = |pointer: Pos2| {
        let distance = |spot: &Spot| distance(&spot.outline, pointer);
        spots.iter().min_by(|one, other| distance(one).total_cmp(&distance(other))).map(|spot| spot.choice)
    };
    let hovered = all().find_map(Response::hover_pos).and_then(nearest);
    if hovered.is_some() {
        ui.ctx().set_cursor_icon(CursorIcon::PointingHand);
    }

    let click = all().filter(|response| response.clicked()).find_map(Response::interact_pointer_pos);
    let mut chosen = click.and_then(nearest);
    if let Some((choice, button)) = buttons.iter().find(|(_, button)| chosen.is_none() && button.clicked()) {
        request_focus_after_keyboard_press(ui, button);
        chosen = Some(*choice);
    }
    actions.extend(chosen.map(|choice| Action::Lesson(LessonAction::Choose(choice))));

    let focused = buttons.iter().find(|(_, button)| button.has_focus()).map(|(choice, _)| *choice);
    for spot in spots {
        let look = match Some(spot.choice) {
            choice if choice == selected => Look::Chosen,
            choice if choice == hovered || choice == focused => Look::Lit,
            _ => Look::Offered,
        };
        paint(ui, spot, look);
        if Some(spot.choice) == focused {
            let ring = theme::focus_ring_stroke(ui);
            ui.painter().circle_stroke(handle(spot), HANDLE_RADIUS + 3.5, ring);
        }
    }
}

fn radio_button(ui: &Ui, lesson: &ActiveLesson, spot: &Spot, least: f32) -> Response {
    let rect = match spot.outline {
        Outline::Box(rect, _) | Outline::Frame { heading: rect, .. } => at_least(rect, least),
        Outline::Path { handle, .. } => at_least(Rect::from_pos(handle), least),
    };
    let button = ui.interact(rect, Id::unique(("candidate", spot.choice)), Sense::click());

    let is_selected = lesson.selected_answer_index() == Some(spot.choice);
    let text = choice_text(lesson, spot.choice);
    button.widget_info(|| WidgetInfo::selected(Role::RadioButton, true, is_selected, text));
    if let Some(question) = &lesson.current_step().predict {
        ui.ctx().accesskit_node_builder(button.id, |node| node.set_description(&*question.question));
    }
    button
}

fn at_least(rect: Rect, size: f32) -> Rect {
    Rect::from_center_size(rect.center(), rect.size().max(Vec2::splat(size)))
}

/// The areas in which a spot takes clicks.
fn areas(spot: &Spot, least: f32) -> Vec<Rect> {
    let mut rects = vec![Rect::from_pos(handle(spot))];
    match &spot.outline {
        Outline::Box(rect, _) => rects.push(*rect),
        Outline::Frame { frame, heading } => rects.push(frame.with_max_y(heading.bottom())),
        Outline::Path { points, .. } => rects.extend(points.iter().step_by(2).copied().map(Rect::from_pos)),
    }
    rects
        .into_iter()
        .map(|rect| at_least(rect, least).intersect(spot.clip))
        .filter(Rect::is_positive)
        .collect()
}

fn distance(outline: &Outline, pointer: Pos2) -> f32 {
    match outline {
        Outline::Box(rect, _) => rect.signed_distance_to_pos(pointer),
        Outline::Frame { frame, heading } => {
            frame.with_max_y(heading.bottom()).signed_distance_to_pos(pointer)
        }
        Outline::Path { points, handle } => {
            let to_path = points.iter().map(|point| point.distance(pointer));
            to_path.fold(handle.distance(pointer) - HANDLE_RADIUS, f32::min)
        }
    }
}

fn centre(outline: &Outline) -> Pos2 {
    match outline {
        Outline::Box(rect, _) | Outline::Frame { heading: rect, .. } => rect.center(),
        Outline::Path { handle, .. } => *handle,
    }
}

/// Where the disc goes that shows whether the candidate is chosen.
fn handle(spot: &Spot) -> Pos2 {
    match spot.outline {
        // Inside, it cannot be taken for a neighbour's. A mere label has no room for it.
        Outline::Box(rect, radius)
            if radius < HANDLE_RADIUS
                && rect.width() >= MIN_WIDTH_FOR_INNER_HANDLE
                && rect.height() >= 3.0 * HANDLE_RADIUS =>
        {
            rect.right_top() + vec2(-1.0, 1.0) * (HANDLE_RADIUS + 3.0).min(rect.height() / 2.0)
        }
        Outline::Box(rect, radius) => {
            // The disc sits on the rounded corner, and further out if it would hide much of the box.
            let overhang = if rect.size().min_elem() < 4.0 * HANDLE_RADIUS { 3.0 } else { 0.0 };
            rect.right_top() + vec2(-1.0, 1.0) * (0.3 * radius - overhang)
        }
        Outline::Frame { heading, .. } => heading.right_center() - vec2(HANDLE_RADIUS / 2.0, 0.0),
        Outline::Path { handle, .. } => handle,
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Look {
    Offered,
    /// Pointed at or focused.
    Lit,
    Chosen,
    Right,
    Wrong,
}

fn paint(ui: &Ui, spot: &Spot, look: Look) {
    let palette = theme::palette(ui);
    let painter = ui.painter().with_clip_rect(spot.clip.expand(HANDLE_RADIUS));
    let (colour, width, opacity) = match look {
        Look::Offered => (palette.accent, 1.5, 0.08),
        Look::Lit | Look::Chosen => (palette.accent, 2.5, 0.18),
        Look::Right => (palette.holds, 2.5, 0.1),
        Look::Wrong => (palette.broken, 2.5, 0.1),
    };

    match &spot.outline {
        Outline::Box(rect, radius) => {
            painter.rect(
                *rect,
                *radius,
                colour.gamma_multiply(opacity),
                (width, colour),
                StrokeKind::Outside,
            );
        }
        // A fill would tint the candidates inside it too.
        Outline::Frame { frame, .. } => {
            painter.rect_stroke(*frame, 12.0, (width + 1.0, colour), StrokeKind::Inside);
        }
        Outline::Path { points, .. } => {
            painter.line(points.clone(), Stroke::new(11.0, colour.gamma_multiply(opacity + 0.14)));
        }
    }
    paint_handle(&painter, handle(spot), look, colour, palette.canvas);
}

/// Paints an empty or a filled radio button, a tick or a cross, so that colour is never the only cue.
fn paint_handle(painter: &Painter, centre: Pos2, look: Look, colour: Color32, background: Color32) {
    let icon = match look {
        Look::Right => Icon::Check,
        Look::Wrong => Icon::Close,
        Look::Offered | Look::Lit | Look::Chosen => {
            let width = if look == Look::Offered { 1.5 } else { 2.2 };
            painter.circle(centre, HANDLE_RADIUS - 1.5, background, (width, colour));
            if look == Look::Chosen {
                painter.circle_filled(centre, 4.2, colour);
            }
            return;
        }
    };
    painter.circle(centre, HANDLE_RADIUS, colour, (1.5, background));
    icons::paint_icon(painter, icon, centre, 13.0, background);
}
