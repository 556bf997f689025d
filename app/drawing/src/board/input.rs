//! Collects what the learner does with the moves' controls in one frame.

use eframe::egui::{CursorIcon, Id, Key, Order, Rect, Response, Role, Sense, Ui};
use run::moves::Move;
use run::search::every_order::Outlook;
use sim::{ActorId, Command};

use crate::theme;
use crate::widgets;

/// A control that has been tapped, and the moves that it offers, each after its verb.
pub(super) struct Choice {
    pub id: Id,
    pub offers: Vec<(&'static str, Move)>,
}

/// A control that the keyboard can reach.
#[derive(Clone, Copy)]
pub(super) struct Stop {
    pub id: Id,
    pub actor: ActorId,
    pub is_message: bool,
    /// The focus avoids a crash, which a second press of Enter should not cause.
    pub is_crash: bool,
}

#[derive(Default)]
pub(super) struct Input<'a> {
    pub hovered: Option<&'a Move>,
    pub focused: Option<(Stop, &'a Move)>,
    pub made: Option<&'a Move>,
    pub tapped: Option<Choice>,
    pub selected_actor: Option<ActorId>,
    pub clicked_mark: Option<usize>,
    pub stops: Vec<Stop>,
    /// The control that was tapped in an earlier frame.
    pub chosen: Option<Id>,
    pub outlooks: &'a [(Command, Outlook)],
    /// The controls whose moves have an outlook.
    pub labelled: Vec<(Response, Outlook)>,
}

/// Whether the learner points with a finger, and so cannot hover to see a preview.
fn uses_touch(ui: &Ui) -> bool {
    theme::is_touch_mode(ui) || ui.input(|input| input.has_touch_screen())
}

impl<'a> Input<'a> {
    /// Adds a control for `offers`. If `has_default` is set, a click makes the first. Otherwise, and always for a finger, it
    /// selects the control, and the learner then picks one of them.
    pub(super) fn control(
        &mut self,
        ui: &Ui,
        rect: Rect,
        stop: Stop,
        offers: &[(&'static str, &'a Move)],
        has_default: bool,
    ) -> Response {
        let Some((_, offer)) = offers.first() else { return ui.interact(rect, stop.id, Sense::hover()) };
        let response = ui.interact(rect, stop.id, Sense::click());
        self.name(ui, &response, offer);
        self.stops.push(stop);
        if has_default {
            self.focused = self.focused.or(response.has_focus().then_some((stop, *offer)));
            self.point(ui, &response, offer);
        }

        if response.clicked() {
            let is_by_key = ui.input(|input| input.key_pressed(Key::Enter) || input.key_pressed(Key::Space));
            if has_default && (is_by_key || !uses_touch(ui) || self.chosen == Some(stop.id)) {
                self.made = Some(offer);
            } else {
                let offers = offers.iter().map(|(verb, offer)| (*verb, (*offer).clone())).collect();
                self.tapped = Some(Choice { id: stop.id, offers });
            }
        }
        response.on_hover_cursor(CursorIcon::PointingHand)
    }

    /// Makes `response`, such as an entry of a menu, a control that makes `offer` at once.
    pub(super) fn shortcut(&mut self, ui: &Ui, response: &Response, offer: &'a Move) {
        self.name(ui, response, offer);
        self.point(ui, response, offer);
        if response.has_focus() {
            self.hovered.get_or_insert(offer);
        }
        if response.clicked() {
            self.made = Some(offer);
        }
    }

    /// Names a control after its move and the move's outlook.
    fn name(&mut self, ui: &Ui, control: &Response, offer: &Move) {
        let Some((_, outlook)) = self.outlooks.iter().find(|(command, _)| *command == offer.command) else {
            return widgets::set_accessible_name(ui, control, Role::Button, &offer.sentence);
        };
        widgets::set_accessible_name(ui, control, Role::Button, &format!("{} ({outlook})", offer.sentence));

        // An entry of a menu has its outlook in its preview.
        if control.layer_id.order != Order::Foreground {
            self.labelled.push((control.clone(), *outlook));
        }
    }

    fn point(&mut self, ui: &Ui, response: &Response, offer: &'a Move) {
        // A finger that rests on a control also counts as hovering.
        if response.hovered() && !uses_touch(ui) {
            self.hovered = Some(offer);
        }
    }

    pub(super) fn is_active(&self, response: &Response) -> bool {
        self.chosen == Some(response.id) || response.has_focus()
    }
}
