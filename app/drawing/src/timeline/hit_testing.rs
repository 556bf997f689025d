//! Hit testing, tooltips and accessible names for the timeline.

use actions::{Action, Selection};
use eframe::egui::{self, Pos2, Rect, Role, Sense, Ui, WidgetInfo};
use sim::Command;
use sim::command::moves::ModeCommand;
use sim::kit::capitalized;
use sim::names::DisplayNames;
use sim::trace::timeline_data::{ExecutedCommand, OperationOutcome, OperationRecord, TimelineActorState};
use sim::{EventId, MessageId, OperationId, Time, TimelineData};

use super::TimelineInputs;
use super::arrows::ArrowFilter;
use super::paint::TimelinePainter;
use crate::canvas::menu::message_title;
use crate::canvas::nodes::role_with_article;
use crate::theme;

/// The maximum number of client operations that are exposed to screen readers individually. The markers of executed commands have
/// a separate limit of the same size.
const MAX_ACCESSIBLE_ITEMS: usize = 60;

/// The distance, in points, from a state change on a node's lane within which the pointer targets the change itself instead of
/// the state band around it.
const STATE_TRANSITION_HIT_DISTANCE: f32 = 6.0;

/// The element under the pointer.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(super) enum HoverTarget {
    Message(MessageId),
    Operation(OperationId),
    CommandMarker(usize),
    ActorStateAtTime(sim::ActorId, Time),
    /// The point on a lane at which its actor changed role or state. Holds the event that made the change.
    StateTransition(EventId),
}

/// The interactive elements painted in this frame, for hit testing.
pub(super) struct TimelineHitAreas {
    pub(super) arrow_filter: ArrowFilter,
    pub(super) operation_rects: Vec<(Rect, OperationId)>,
    pub(super) executed_command_flag_rects: Vec<(Rect, usize)>,
    /// The rectangle of each diamond that marks a significant protocol event, with the event's index in the trace's `facts`.
    pub(super) milestone_rects: Vec<(Rect, usize)>,
}

impl TimelineHitAreas {
    /// The areas of a frame that has only `flags`, each of which is one of `marks`.
    pub(super) fn of_flags(
        arrow_filter: ArrowFilter,
        marks: &[sim::trace::timeline_data::ExecutedCommand],
        flags: Vec<(Rect, &sim::trace::timeline_data::ExecutedCommand)>,
    ) -> Self {
        let place = |mark| marks.iter().position(|other| std::ptr::eq(other, mark));
        let executed_command_flag_rects =
            flags.into_iter().filter_map(|(rect, mark)| Some((rect, place(mark)?))).collect();
        Self {
            arrow_filter,
            operation_rects: Vec::new(),
            executed_command_flag_rects,
            milestone_rects: Vec::new(),
        }
    }

    pub(super) fn target_at(&self, pointer: Pos2) -> Option<HoverTarget> {
        let mark = self
            .executed_command_flag_rects
            .iter()
            .find(|(rect, _)| rect.contains(pointer))
            .map(|(_, index)| HoverTarget::CommandMarker(*index));
        let operation =
            || self.operation_rects.iter().rev().find(|(rect, _)| rect.expand(2.0).contains(pointer));
        mark.or_else(|| operation().map(|(_, id)| HoverTarget::Operation(*id)))
    }
}

/// Returns the state band (a period that a node spent in one role or state) or the state change under `pointer`, if any.
pub(super) fn state_band_at(
    painter: &TimelinePainter<'_>,
    timeline: &TimelineData,
    pointer: Pos2,
) -> Option<HoverTarget> {
    let (actor, _) = painter
        .sight
        .rows
        .lanes
        .iter()
        .find(|(actor, y)| actor.is_node() && (painter.sight.top + y - pointer.y).abs() <= 5.0)?;
    let time = painter.sight.axis.x_to_time(pointer.x);
    let known = painter.sight.future || time <= painter.sight.shown;
    if !known {
        return None;
    }
    let near = |band: &sim::trace::timeline_data::ActorStatePeriod| {
        (painter.sight.axis.time_to_x(band.from) - pointer.x).abs()
    };
    let bands = timeline.lane(*actor).map_or(&[][..], |lane| &lane.bands[..]);
    let next = bands.partition_point(|band| band.from <= time);
    let beside = bands[next.saturating_sub(1)..(next + 1).min(bands.len())].iter();
    let beside = beside.filter(|band| {
        near(band) <= STATE_TRANSITION_HIT_DISTANCE
            && (painter.sight.future || band.from <= painter.sight.shown)
    });
    let turn = beside
        .min_by(|a, b| near(a).total_cmp(&near(b)))
        .map(|band| HoverTarget::StateTransition(band.event));
    turn.or((time <= timeline.end).then_some(HoverTarget::ActorStateAtTime(*actor, time)))
}

/// Registers client operations and command flags as named widgets, so that screen readers can reach them and they can be looked
/// up by name. Clicks on those widgets are added to `actions`.
pub(super) fn add_accessible_names(
    ui: &mut Ui,
    inputs: &TimelineInputs<'_>,
    names: DisplayNames,
    hits: &TimelineHitAreas,
    actions: &mut Vec<Action>,
) {
    for (rect, id) in hits.operation_rects.iter().rev().take(MAX_ACCESSIBLE_ITEMS) {
        let Some(operation) = find_operation(inputs.timeline, *id) else { continue };
        let response = ui.interact(*rect, ui.scope_id().with(("operation", id)), Sense::hover());
        let selected = *inputs.selection == Selection::Operation(*id);
        response.widget_info(|| {
            let hidden = !inputs.future && operation.completed.is_some_and(|at| at > inputs.moment.at);
            let words = if hidden { operation.label.to_string() } else { operation.result_label() };
            let name = format!("Operation by {}: {words}", operation.client);
            WidgetInfo::selected(Role::Button, true, selected, name)
        });
        ui.ctx().accesskit_node_builder(response.id, |node| node.add_action(egui::accesskit::Action::Click));
        if ui.input(|input| input.has_accesskit_action_request(response.id, egui::accesskit::Action::Click)) {
            actions.push(Action::Select(Selection::Operation(*id)));
        }
    }
    for (rect, index) in hits.executed_command_flag_rects.iter().rev().take(MAX_ACCESSIBLE_ITEMS) {
        let Some(mark) = inputs.timeline.marks.get(*index) else { continue };
        let response = ui.interact(*rect, ui.scope_id().with(("mark", index)), Sense::CLICK);
        response
            .widget_info(|| WidgetInfo::labeled(Role::Button, true, format!("{} at {}", mark.text, mark.at)));
        if response.clicked() {
            actions.push(Action::ShowEvent(mark.event));
            actions.push(Action::OpenWhy(mark.event));
        }
        response.on_hover_ui(|ui| show_command_tooltip(ui, names, inputs.timeline, mark));
    }
}

fn find_operation(timeline: &TimelineData, id: OperationId) -> Option<&OperationRecord> {
    timeline.operations.get(usize::try_from(id.0).ok()?).filter(|operation| operation.id == id)
}

fn command_heading(names: DisplayNames, timeline: &TimelineData, executed: &ExecutedCommand) -> String {
    let earlier = timeline.marks.iter().take_while(|mark| mark.event < executed.event);
    let switch =
        earlier.filter(|mark| matches!(mark.command, Some(Command::Moves(_))) && !mark.nothing_to_do).last();
    let is_move = switch
        .and_then(|mark| ModeCommand::of(mark.command.as_ref()?))
        .is_some_and(|last| last != ModeCommand::Off);

    let clause =
        executed.command.as_ref().map(|command| run::moves::describe_command(names, command, is_move));
    capitalized(&clause.unwrap_or_else(|| executed.describe(names)))
}

fn show_command_tooltip(
    ui: &mut Ui,
    names: DisplayNames,
    timeline: &TimelineData,
    executed: &ExecutedCommand,
) {
    ui.label(theme::heading_text(command_heading(names, timeline, executed)));
    ui.label(theme::secondary_text(ui, command_tooltip_details(executed)));
}

/// The body of a command flag's tooltip: the command as it would be typed, when it ran, and whether the user or chaos mode issued
/// it.
fn command_tooltip_details(executed: &ExecutedCommand) -> String {
    let by = if executed.by_chaos { "Injected by chaos mode" } else { "Issued" };
    let nothing = if executed.nothing_to_do { ", but had no effect" } else { "" };
    format!("{}\n{by} at {}{nothing}", executed.text, executed.at)
}

/// Describes an actor's state with a phrase that can follow "n1 is" in a tooltip, such as "down" or "paused".
fn describe_lane_state(
    inputs: &TimelineInputs<'_>,
    names: DisplayNames,
    state: TimelineActorState,
) -> String {
    match state {
        TimelineActorState::Role(role) => {
            let noun = role_with_article(names, role);
            match inputs.version_word {
                "" => noun,
                word => format!("{noun} ({word} {})", role.version),
            }
        }
        TimelineActorState::Up => "up".to_owned(),
        TimelineActorState::Down => "down".to_owned(),
        TimelineActorState::Paused => "paused".to_owned(),
    }
}

/// The tooltip for the element under the pointer, as (heading, body).
pub(super) fn tooltip_heading_and_body(
    inputs: &TimelineInputs<'_>,
    names: DisplayNames,
    target: HoverTarget,
) -> Option<(String, String)> {
    let story = inputs.timeline;
    match target {
        HoverTarget::Message(id) => {
            let arrow = story.arrow(id)?;
            let kind = story.kinds.get(usize::from(arrow.kind)).copied().unwrap_or("message");
            let hidden = !inputs.future && arrow.ended > inputs.moment.at;
            let until = match arrow.end {
                _ if hidden => format!("Sent at {}, still in flight", arrow.sent),
                sim::trace::timeline_data::MessageOutcome::InFlight => {
                    format!("Sent at {}, still in flight", arrow.sent)
                }
                sim::trace::timeline_data::MessageOutcome::Delivered => {
                    format!("Sent at {}, delivered at {}", arrow.sent, arrow.ended)
                }
                lost => format!(
                    "Sent at {}, but not delivered\n{} ({})",
                    arrow.sent,
                    capitalized(lost.description()),
                    arrow.ended
                ),
            };
            Some((message_title(names, kind, arrow.from, arrow.to), until))
        }
        HoverTarget::Operation(id) => {
            let operation = find_operation(story, id)?;
            if !inputs.future && operation.completed.is_some_and(|at| at > inputs.moment.at) {
                return Some((
                    operation.label.to_string(),
                    format!("Sent at {}, no response yet", operation.invoked),
                ));
            }
            let asked = format!("{} sent the request at {}", operation.client, operation.invoked);
            let by = operation.answered_by.map(|actor| format!(" from {actor}")).unwrap_or_default();
            let then = match (operation.outcome, operation.completed) {
                (OperationOutcome::Pending, _) => "is still waiting".to_owned(),
                (OperationOutcome::Ok, Some(at)) => format!("got a response{by} at {at}"),
                (OperationOutcome::Failed, Some(at)) => format!("got an error{by} at {at}"),
                (OperationOutcome::Unknown, Some(at))
                    if operation.function == "versioned-put" && !operation.output.is_empty() =>
                {
                    format!("got a response at {at}. The put had either taken effect or been refused by then")
                }
                (OperationOutcome::Unknown, Some(at)) => {
                    format!("gave up at {at}. The operation may still take effect")
                }
                (_, None) => "is no longer waiting".to_owned(),
            };
            Some((operation.result_label(), format!("{asked} and {then}.")))
        }
        HoverTarget::CommandMarker(index) => {
            let mark = story.marks.get(index)?;
            Some((command_heading(names, story, mark), command_tooltip_details(mark)))
        }
        HoverTarget::ActorStateAtTime(actor, at) => {
            let band = story.state_period_at(actor, at)?;
            Some((
                format!("{actor} is {}", describe_lane_state(inputs, names, band.state)),
                format!("Since {}", band.from),
            ))
        }
        HoverTarget::StateTransition(event) => {
            let bands =
                story.lanes.iter().flat_map(|lane| lane.bands.iter().map(move |band| (lane.actor, band)));
            let (actor, band) = bands.into_iter().find(|(_, band)| band.event == event)?;
            let head = format!("From here on, {actor} is {}", describe_lane_state(inputs, names, band.state));
            Some((head, format!("At {}. Click to see why.", band.from)))
        }
    }
}
