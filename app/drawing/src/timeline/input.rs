//! Pointer and keyboard input on the timeline: selecting, seeking, scrubbing and the context menu.

use actions::within::Within;
use actions::{Action, Selection};
use eframe::egui::{
    self, CursorIcon, EventFilter, Key, PointerButton, Response, Sense, Ui, WidgetInfo, vec2,
};
use sim::{RunPosition, Time};

use super::axis::{AxisSpacing, TimeAxis};
use super::hit_testing::HoverTarget;
use super::paint::RunScrubber;
use super::{
    DragMode, FOOTER_HEIGHT, Timeline, TimelineAreas, TimelineInputs, TimelineMenuAction, axis_end_time,
    latest_time_to_draw,
};
use crate::theme::{self, spacing};

/// An arrow key seeks by this fraction of the visible range.
const SEEK_FRACTION_OF_VISIBLE_RANGE: f64 = 0.01;

impl Timeline {
    pub(super) fn handle_pointer(
        &mut self,
        ui: &Ui,
        inputs: &TimelineInputs<'_>,
        response: &Response,
        axis: &TimeAxis<'_>,
        hovered: Option<HoverTarget>,
        actions: &mut Vec<Action>,
    ) {
        let at = response.interact_pointer_pos();
        if response.clicked() && at.is_some() {
            let action = match hovered {
                Some(HoverTarget::Operation(id)) => Some(Action::Select(Selection::Operation(id))),
                Some(HoverTarget::Message(id)) => Some(Action::Select(Selection::Message(id))),
                Some(HoverTarget::CommandMarker(index)) => {
                    inputs.timeline.marks.get(index).map(|mark| Action::ShowEvent(mark.event))
                }
                Some(HoverTarget::StateTransition(event)) => Some(Action::ShowEvent(event)),
                Some(HoverTarget::ActorStateAtTime(..)) | None => None,
            };
            // Clicking a single event also opens its explanation, which highlights its causes.
            let asked = match hovered {
                Some(HoverTarget::CommandMarker(index)) => {
                    inputs.timeline.marks.get(index).map(|mark| mark.event)
                }
                Some(HoverTarget::StateTransition(event)) => Some(event),
                _ => None,
            };
            actions.extend(asked.map(Action::OpenWhy));
            match (action, at) {
                (Some(action), _) => actions.push(action),
                (None, Some(at)) => self.move_playhead(axis.x_to_time(at.x), inputs, actions),
                (None, None) => {}
            }
        }
        if response.dragged_by(PointerButton::Primary)
            && self.drag_mode == DragMode::Seeking
            && let Some(at) = at
        {
            self.move_playhead(
                axis.x_to_time(at.x.within(axis.across.min, axis.across.max)),
                inputs,
                actions,
            );
        }
        if hovered.is_some() && !response.dragged() {
            ui.ctx().set_cursor_icon(CursorIcon::PointingHand);
        }
    }

    /// Moves the playhead to `time` by requesting a seek.
    fn move_playhead(&mut self, time: Time, inputs: &TimelineInputs<'_>, actions: &mut Vec<Action>) {
        let time = time.min(axis_end_time(inputs));
        // The scrubber can move the playhead out of view, in which case the window follows it.
        let in_sight = self.visible_time_range.is_some_and(|(first, last)| (first..=last).contains(&time));
        self.user_placed_playhead_time = in_sight.then_some(time);
        if time != inputs.going_to.unwrap_or(inputs.moment.at) {
            actions.push(Action::Seek(RunPosition::end_of(time)));
        }
    }

    pub(super) fn handle_keys(
        &mut self,
        ui: &Ui,
        inputs: &TimelineInputs<'_>,
        response: &Response,
        axis: &TimeAxis<'_>,
        actions: &mut Vec<Action>,
    ) {
        let seconds = inputs.moment.at.seconds();
        response.widget_info(|| WidgetInfo::slider(true, seconds, "Timeline, current time"));
        if !response.has_focus() {
            return;
        }
        let arrows = EventFilter { horizontal_arrows: true, ..EventFilter::default() };
        ui.memory_mut(|memory| memory.set_focus_lock_filter(response.id, arrows));
        let step = axis.window.span * SEEK_FRACTION_OF_VISIBLE_RANGE;
        let now = axis.time_to_axis_position(inputs.moment.at);
        let to = ui.input(|input| {
            let pressed = |key| input.key_pressed(key);
            let moves = [
                (Key::ArrowLeft, axis.axis_position_to_time(now - step)),
                (Key::ArrowRight, axis.axis_position_to_time(now + step)),
                (Key::Home, Time::ZERO),
                (Key::End, inputs.timeline.end),
            ];
            moves.into_iter().find(|(key, _)| pressed(*key)).map(|(_, time)| time)
        });
        if let Some(to) = to {
            actions.push(Action::Seek(RunPosition::end_of(to.min(axis_end_time(inputs)))));
        }
        let painter = ui.painter_at(response.rect);
        painter.rect_stroke(
            response.rect.shrink(2.0),
            4,
            theme::focus_ring_stroke(ui),
            egui::StrokeKind::Inside,
        );
    }

    pub(super) fn show_scrubber(
        &mut self,
        ui: &mut Ui,
        inputs: &TimelineInputs<'_>,
        areas: TimelineAreas,
        axis: &TimeAxis<'_>,
        actions: &mut Vec<Action>,
    ) {
        let scrubber = RunScrubber {
            rail: areas.scrubber_track,
            whole: axis_end_time(inputs),
            known: latest_time_to_draw(inputs),
            timeline: inputs.timeline,
            shown: inputs.moment.at,
            marker: inputs.going_to.unwrap_or(inputs.moment.at),
            window: axis.visible_time_range(),
            broken_at: inputs.broken_at.filter(|at| *at <= latest_time_to_draw(inputs)),
        };
        let id = ui.scope_id().with("scrubber");
        let reach =
            if theme::is_touch_mode(ui) { spacing::TOUCH_CONTROL_HEIGHT / 2.0 } else { FOOTER_HEIGHT / 2.0 };
        let target = areas.scrubber_track.expand2(vec2(6.0, reach - areas.scrubber_track.height() / 2.0));
        let response =
            ui.interact(target, id, Sense::click_and_drag()).on_hover_cursor(CursorIcon::PointingHand);
        response.widget_info(|| {
            WidgetInfo::slider(true, inputs.moment.at.seconds(), "Position in the whole run")
        });
        if let Some(at) = response.interact_pointer_pos().filter(|_| response.clicked() || response.dragged())
        {
            self.move_playhead(scrubber.x_to_time(at.x), inputs, actions);
        }
        if response.has_focus() {
            let step = Time(axis_end_time(inputs).0 / 100);
            let now = inputs.moment.at;
            let to = ui.input(|input| {
                let back = input.key_pressed(Key::ArrowLeft).then(|| Time(now.0.saturating_sub(step.0)));
                back.or_else(|| {
                    input
                        .key_pressed(Key::ArrowRight)
                        .then(|| Time(now.0 + step.0).min(axis_end_time(inputs)))
                })
            });
            let arrows = EventFilter { horizontal_arrows: true, ..EventFilter::default() };
            ui.memory_mut(|memory| memory.set_focus_lock_filter(response.id, arrows));
            actions.extend(to.map(|to| Action::Seek(RunPosition::end_of(to))));
        }
        let mut shapes = Vec::new();
        scrubber.paint(&mut shapes, theme::palette(ui), response.has_focus());
        ui.painter().extend(shapes);
    }

    pub(super) fn show_context_menu(
        &mut self,
        ui: &mut Ui,
        inputs: &TimelineInputs<'_>,
        response: &Response,
    ) {
        let asked = response.has_focus() && ui.input(|input| input.key_pressed(Key::Menu));
        if response.secondary_clicked() || asked {
            self.context_menu_position =
                Some(response.interact_pointer_pos().unwrap_or(response.rect.center()));
        }
        let Some(at) = self.context_menu_position else { return };
        let mut open = true;
        let mut chosen: Option<TimelineMenuAction> = None;
        egui::Popup::new(ui.scope_id().with("menu"), ui.ctx().clone(), at, ui.layer_id())
            .kind(egui::PopupKind::Menu)
            .open_bool(&mut open)
            .accessible_name("Timeline")
            .show(|ui| {
                let by_time = self.axis_spacing == AxisSpacing::ByTime;
                for (label, selected, choice) in [
                    ("Scale by time", by_time, TimelineMenuAction::SetSpacing(AxisSpacing::ByTime)),
                    (
                        "Space events evenly",
                        !by_time,
                        TimelineMenuAction::SetSpacing(AxisSpacing::ByMessageCount),
                    ),
                    ("Show the whole run", false, TimelineMenuAction::ShowWholeRun),
                    (
                        "Follow the playhead",
                        !self.has_user_zoomed_or_panned && !self.is_range_auto_fitted,
                        TimelineMenuAction::FollowPlayhead,
                    ),
                    (
                        "Fit to the key events",
                        !self.has_user_zoomed_or_panned && self.is_range_auto_fitted,
                        TimelineMenuAction::FitToImportantEvents,
                    ),
                ] {
                    if matches!(choice, TimelineMenuAction::FitToImportantEvents)
                        && self.auto_fit_target.range.is_none()
                    {
                        continue;
                    }
                    let button = egui::Button::selectable(selected, label)
                        .min_size(vec2(180.0, theme::control_height(ui)));
                    if ui.add(button).clicked() {
                        chosen = Some(choice);
                    }
                }
            });
        match chosen {
            Some(TimelineMenuAction::SetSpacing(spacing)) => self.set_axis_spacing(spacing),
            Some(TimelineMenuAction::ShowWholeRun) => self.zoom_to_whole_run(inputs),
            Some(TimelineMenuAction::FollowPlayhead) => self.follow_playhead(),
            Some(TimelineMenuAction::FitToImportantEvents) => {
                (self.axis_spacing, self.has_user_zoomed_or_panned, self.last_auto_fit_range) =
                    (AxisSpacing::ByTime, false, None)
            }
            None => {}
        }
        if chosen.is_some() || !open {
            self.context_menu_position = None;
        }
    }
}
