//! Positions the card of the selected actor, link or message so that it covers as few actors as possible.

use actions::{Action, Selection};
use drawing::theme::spacing;
use eframe::egui::{Area, CursorIcon, Frame, Id, Pos2, Rect, ScrollArea, Sense, Ui, Vec2, vec2};

use super::App;
use crate::panels::workbench::selection_card;

const CARD_WIDTH: f32 = 330.0;
/// The assumed height of a card, including its frame: `[an actor's card, a link's or a message's card]`.
const CARD_HEIGHTS: [f32; 2] = [284.0, 534.0];

/// Returns the top-left corner for a card of `size` within `stage`. It tries the positions around `subject` and then one over
/// the picture, which starts at x = `aside`, and picks the first that covers the fewest `obstacles`.
fn place_card(size: Vec2, subject: Rect, obstacles: &[Rect], (stage, aside): (Rect, f32)) -> Pos2 {
    let (near, far) = (subject.min - size, subject.max);
    let middle = subject.center() - size / 2.0;
    let corners = [far.x, near.x, middle.x].map(|x| [middle.y, far.y, near.y].map(|y| Pos2::new(x, y)));
    let around = corners.into_iter().flatten();
    let clear_of_picture = around.clone().map(|corner| Pos2::new(corner.x.min(aside - size.x), corner.y));
    // A picture rarely reaches the bottom of its pane.
    let corners = clear_of_picture.chain(around).chain([Pos2::new(aside, stage.bottom())]);
    let inside = corners.map(|corner| corner.min(stage.max - size).max(stage.min));
    let cost = |corner: &Pos2| {
        let card = Rect::from_min_size(*corner, size);
        (card.intersects(subject.shrink(1.0)), obstacles.iter().filter(|it| card.intersects(**it)).count())
    };
    inside.min_by_key(cost).unwrap_or(far)
}

impl App {
    /// Shows the selection's card, if it is open. The cluster was painted in `cluster`, if at all, and the card stays within `stage`.
    pub(super) fn selection_card_ui(
        &mut self,
        ui: &Ui,
        cluster: Option<Rect>,
        stage: Rect,
        actions: &mut Vec<Action>,
    ) {
        let Self { state, panel_states, .. } = self;
        if !state.is_selection_card_shown() || panel_states.hides_spoilers || panel_states.is_card_docked {
            return;
        }
        let outline = |actor| {
            let (centre, radius) = panel_states.canvas.actor_centre_and_radius(actor, cluster?)?;
            Some(Rect::from_center_size(centre, Vec2::splat(2.0 * radius)))
        };
        let view = state.playback.view();
        let ends = match &state.selection {
            Selection::Link(from, to) => vec![*from, *to],
            Selection::Message(id) => {
                view.in_flight.iter().filter(|it| it.id == *id).flat_map(|it| [it.from, it.to]).collect()
            }
            selection => selection.actors().to_vec(),
        };
        // A scene may not show the selection. Its figures grow from the left, so the card then goes to the right.
        let corner = state.shown_scene().map(|_| Rect::from_pos(stage.right_bottom()));
        let Some(subject) = ends.into_iter().filter_map(outline).reduce(Rect::union).or(corner) else {
            return;
        };
        let cluster = cluster.unwrap_or(stage);
        let chips = cluster.with_max_y(cluster.top() + super::fault_status_row_height(ui));
        // A picture has its main panel, such as Raft's logs, at the top.
        let picture = stage
            .with_min_x(cluster.right() + spacing::STANDARD_GAP)
            .with_max_y(stage.bottom() - CARD_HEIGHTS[0] - spacing::STANDARD_GAP);
        // A node's messages travel along its links. Following the messages themselves would make the card jump.
        let peers =
            view.actors.iter().filter(|actor| actor.id.is_node() && state.selection.actors().len() == 1);
        let links = peers.filter_map(|peer| outline(peer.id)).filter(|peer| *peer != subject).map(|peer| {
            Rect::from_center_size(
                subject.center().lerp(peer.center(), 0.5),
                Vec2::splat(spacing::SECTION_GAP),
            )
        });
        let obstacles: Vec<Rect> = view
            .actors
            .iter()
            .filter_map(|actor| outline(actor.id))
            .chain(links)
            .chain([chips])
            .chain(picture.is_positive().then_some(picture))
            .collect();
        // With its measured size, the card would jump whenever its text changes.
        let size = vec2(CARD_WIDTH + 24.0, CARD_HEIGHTS[usize::from(state.selection.actors().is_empty())]);
        let stage = stage.shrink(spacing::TIGHT_GAP);
        let corner = place_card(
            size,
            subject.expand(spacing::WIDE_GAP),
            &obstacles,
            (stage, cluster.right() + spacing::STANDARD_GAP),
        );
        let window = ui.ctx().content_rect();
        // The user can drag the card off whatever it covers. That position applies only to the same selection.
        let id = Id::unique("selection card");
        let dragged = ui
            .data(|data| data.get_temp::<(Selection, Pos2)>(id))
            .filter(|(selection, _)| *selection == state.selection);
        let corner = dragged.map_or(corner, |(_, corner)| corner);
        let last_rect = ui.memory(|memory| memory.area_rect(id));
        let card = Area::new(id).fixed_pos(corner).sense(Sense::CLICK | Sense::DRAG).show(ui.ctx(), |ui| {
            Frame::popup(ui.style()).inner_margin(12).show(ui, |ui| {
                ui.set_width(CARD_WIDTH);
                let room = window.height() - 2.0 * spacing::SECTION_GAP;
                ScrollArea::vertical().max_height(room).min_scrolled_height(room).show(ui, |ui| {
                    selection_card::show(ui, state, &mut panel_states.card_request_form, actions)
                });
            });
        });
        let card = card.response.on_hover_cursor(CursorIcon::Grab);
        // egui keeps the card inside the window by its size in the previous frame.
        if last_rect.is_some_and(|last| (last.height() - card.rect.height()).abs() > 1.0) {
            ui.ctx().request_repaint();
        }
        if card.dragged() {
            let corner = card.rect.min + card.drag_delta();
            ui.data_mut(|data| data.insert_temp(id, (state.selection.clone(), corner)));
            ui.ctx().request_repaint();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use eframe::egui::pos2;

    #[test]
    fn a_card_avoids_other_actors_and_stays_on_the_stage() {
        let actor = |x, y| Rect::from_center_size(pos2(x, y), Vec2::splat(40.0));
        let (stage, size) = (Rect::from_min_size(Pos2::ZERO, vec2(1_000.0, 400.0)), vec2(200.0, 300.0));
        assert_eq!(place_card(size, actor(500.0, 200.0), &[], (stage, 800.0)), pos2(520.0, 50.0));
        assert_eq!(
            place_card(size, actor(500.0, 200.0), &[actor(600.0, 200.0)], (stage, 700.0)),
            pos2(280.0, 50.0)
        );
        assert_eq!(place_card(size, actor(970.0, 30.0), &[], (stage, 1_000.0)), pos2(800.0, 50.0));
        assert_eq!(place_card(size, actor(500.0, 200.0), &[], (stage, 600.0)), pos2(280.0, 50.0));
        let crowd = [actor(250.0, 200.0), actor(450.0, 200.0)];
        assert_eq!(place_card(size, actor(350.0, 200.0), &crowd, (stage, 700.0)), pos2(700.0, 100.0));
    }
}
