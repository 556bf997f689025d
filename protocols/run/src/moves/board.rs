//! Builds the [`Board`] from the kernel's list of what waits, and lists the moves that have been played.

use super::{
    ActorCard, ActorState, Board, Caveat, Field, InboxMessage, Message, Move, MoveKind, PlayedMove, Timer,
    wording,
};
use crate::verdict::blame::{equivalent_fault, is_command_tolerated};
use sim::command::moves::{
    Lateness, ModeCommand, Obstacle, Waiting, WaitingMessage, WaitingTimer, only_chooses_order,
};
use sim::command::{ActorSelector, Command};
use sim::ids::EventId;
use sim::lab::{FaultClass, Lab, Simulation};
use sim::names::{DisplayNames, NameKind};
use sim::time::RunPosition;
use sim::trace::Trace;
use sim::trace::timeline_data::MessageOutcome;
use sim::view::{ActorStatus, ActorView, ClusterView, InFlightMessageView};

/// Turns commands into [`Move`]s at one moment of a run.
pub(crate) struct MoveMaker<'a> {
    simulation: &'a dyn Simulation,
    names: DisplayNames,
    /// For each guarantee on offer, the faults that it or the lab as a whole tolerates.
    fault_models: Vec<Vec<FaultClass>>,
}

impl<'a> MoveMaker<'a> {
    pub fn new(lab: &dyn Lab, simulation: &'a dyn Simulation) -> Self {
        let of_lab = lab.faults(simulation.parameters());
        let claims = lab.claims(simulation.parameters()).into_iter();
        let fault_models = claims.map(|claim| [claim.tolerates, of_lab.clone()].concat()).collect();
        Self { simulation, names: lab.names(), fault_models }
    }

    pub fn make(&self, command: Command, lateness: Option<Lateness>) -> Move {
        let is_outside =
            |fault: &Command| self.fault_models.iter().any(|model| !is_command_tolerated(fault, model, 1));
        let caveat = match lateness.filter(|lateness| is_outside(&equivalent_fault(*lateness))) {
            Some(Lateness::Message { .. }) => Some(Caveat::LateMessage),
            Some(Lateness::Actor(_)) => Some(Caveat::LateTimer),
            None => {
                (!only_chooses_order(&command) && is_outside(&command)).then_some(Caveat::OutsideFaultModel)
            }
        };

        let (label, sentence) = wording::describe(self.names, &command);
        Move { kind: MoveKind::of(&command), command, label, sentence, caveat }
    }

    /// Makes a move of a fault or a repair, unless the lab's assumptions rule it out.
    fn offer(&self, command: Command) -> Option<Move> {
        (!self.simulation.refuses(&command)).then(|| self.make(command, None))
    }

    /// Returns `None` outside the mode.
    pub fn board(&self, view: &ClusterView) -> Option<Board> {
        let waiting = self.simulation.waiting()?;
        let mut actors = Vec::from_iter(view.actors.iter().map(|actor| self.card(actor, &waiting)));
        for flight in &view.in_flight {
            let index = waiting.messages.binary_search_by_key(&flight.id, |message| message.id);
            if let (Ok(index), Some(card)) = (index, actors.iter_mut().find(|card| card.id == flight.to)) {
                card.inbox.push(self.inbox_message(flight, &waiting.messages[index]));
            }
        }
        Some(Board { actors, granularity: waiting.granularity })
    }

    fn card(&self, actor: &ActorView, waiting: &Waiting) -> ActorCard {
        let who = ActorSelector::Actor(actor.id);
        let can_crash = actor.id.is_node() && matches!(actor.status, ActorStatus::Up | ActorStatus::Paused);
        let crash = can_crash.then(|| Command::Crash { who: who.clone(), keep: Some(0), torn: false });
        let restart = match actor.status {
            ActorStatus::Down if actor.id.is_node() => Some(Command::Restart(who)),
            ActorStatus::Paused => Some(Command::Resume(who)),
            _ => None,
        };

        let timers = waiting.timers.iter().filter(|timer| timer.actor == actor.id);
        ActorCard {
            id: actor.id,
            state: ActorState::of(actor, self.names),
            inbox: Vec::new(),
            timers: timers.map(|timer| self.timer(timer)).collect(),
            sync: waiting
                .syncs
                .contains(&actor.id)
                .then(|| self.make(ModeCommand::Sync(actor.id).into(), None)),
            crash: crash.and_then(|command| self.offer(command)),
            restart: restart.and_then(|command| self.offer(command)),
            request: actor.waiting.as_ref().map(|(request, _)| request.clone()),
        }
    }

    fn timer(&self, timer: &WaitingTimer) -> Timer {
        Timer {
            kind: timer.kind.to_string(),
            title: wording::timer_title(self.names, &timer.kind, timer.number),
            is_load: timer.is_load,
            remaining: timer.due.since(self.simulation.moment().at),
            fire: self.make(timer.command(), timer.lateness),
        }
    }

    fn inbox_message(&self, flight: &InFlightMessageView, waiting: &WaitingMessage) -> InboxMessage {
        let which = || waiting.selector.clone();
        let is_at_mercy_of_network =
            flight.from != flight.to && waiting.obstacle != Some(Obstacle::BehindOlderMessage);
        let offer_fault = |fault: Command| self.offer(fault).filter(|_| is_at_mercy_of_network);
        InboxMessage {
            message: Message::of(flight),
            obstacle: waiting.obstacle,
            deliver: waiting
                .obstacle
                .is_none()
                .then(|| self.make(Command::Deliver(which()), waiting.lateness)),
            drop: offer_fault(Command::Drop(which())),
            duplicate: offer_fault(Command::Duplicate(which())),
        }
    }
}

impl ActorState {
    pub(super) fn of(actor: &ActorView, names: DisplayNames) -> Self {
        let fields = actor.fields.iter().map(|field| {
            let title = names.get(NameKind::Field, field.id).map_or(field.name, |name| name.title());
            Field { id: field.id, title: title.to_owned(), value: field.value.clone() }
        });
        let role_title = actor.role.map(|role| names.title(NameKind::Role, role.label).into_owned());
        Self {
            status: actor.status,
            role: actor.role,
            role_title: role_title.unwrap_or_default(),
            summary: actor.subline.clone(),
            fields: fields.collect(),
        }
    }
}

impl Message {
    pub(super) fn of(flight: &InFlightMessageView) -> Self {
        Self {
            id: flight.id,
            from: flight.from,
            to: flight.to,
            kind: flight.kind,
            label: flight.label.clone(),
            detail: flight.detail.clone(),
            is_request: flight.is_request,
            is_routine: flight.routine,
        }
    }
}

/// The moves since the mode began, among the first `event_count` events, which must end in the mode.
pub(crate) fn played_moves(trace: &Trace, names: DisplayNames, event_count: EventId) -> Vec<PlayedMove> {
    let marks =
        &trace.timeline.marks[..trace.timeline.marks.partition_point(|mark| mark.event < event_count)];
    let entry = marks.iter().rposition(|mark| sim::command::moves::record(trace, mark.event).is_none());
    let played = marks[entry.map_or(0, |index| index + 1)..].iter().filter_map(|mark| {
        let command = mark.command.as_ref()?;
        let mut sentence = wording::describe(names, command).1;
        let arrow = sim::command::moves::record(trace, mark.event)
            .and_then(|record| trace.timeline.arrow(record.message?));
        let is_lost =
            arrow.is_some_and(|arrow| arrow.end == MessageOutcome::ReceiverDown && arrow.ended == mark.at);
        if is_lost && matches!(command, Command::Deliver(_)) {
            sentence += ", which is down and loses it";
        }

        Some(PlayedMove {
            kind: MoveKind::of(command),
            sentence,
            event: mark.event,
            position: RunPosition::end_of(mark.at),
            had_effect: !mark.nothing_to_do,
        })
    });
    played.collect()
}
