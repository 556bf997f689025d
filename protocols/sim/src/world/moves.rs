//! The part of [move mode](crate::command::moves) that depends on the protocol: its roles and the kinds of its timers.

use super::World;
use crate::command::Command;
use crate::ids::EventId;
use crate::kernel::ActorIndex;
use crate::kernel::waiting::TimerKind;
use crate::lab::StopReason;
use crate::protocol::context::Context;
use crate::protocol::{Protocol, Timer, display_names_under};
use crate::time::{RunPosition, Time};
use crate::trace::TraceRecorder;

/// Returns the function that looks up the timers of `actors`.
pub(super) fn timer_kinds<P: Protocol>(actors: &[Option<P::Actor>]) -> impl Fn(ActorIndex, u64) -> TimerKind {
    move |slot, packed| {
        let timer = P::Timer::unpack(packed);
        let actor = actors[usize::from(slot)].as_ref();
        let program_name = actor.and_then(|actor| P::program_timer_name(actor, timer));
        TimerKind { id: timer.name(), program_name, is_load: timer.is_load() }
    }
}

impl<P: Protocol> World<P> {
    /// Tells each running actor that the command at `event` has entered the mode.
    pub(super) fn begin_moves(&mut self, event: EventId) {
        let Self { kernel, messages_and_disks, settings, actors, .. } = self;
        for (slot, actor) in (0..).zip(actors).filter_map(|(slot, actor)| Some((slot, actor.as_mut()?))) {
            let facts = &mut smallvec::SmallVec::new();
            let recorder = TraceRecorder::discarding();
            let mut context =
                Context::new(kernel, messages_and_disks, settings, recorder, slot, event, facts);
            P::begin_moves(actor, &mut context);
        }
    }

    /// The earliest position at which `command` can be the next move.
    pub(super) fn earliest_position_of_move(&self, command: &Command) -> RunPosition {
        let mut command = command.clone();
        display_names_under::<P>(&self.parameters).update_names(&mut command);
        self.kernel
            .position_for_move(&self.resolve_sites_and_roles(&command), &timer_kinds::<P>(&self.actors))
    }

    /// When the next scripted command happens as a move. That may be later than its own time.
    fn position_of_scripted_move(&self) -> Option<RunPosition> {
        let timed = self.kernel.next_scripted_command()?;
        Some(timed.at.max(self.earliest_position_of_move(&timed.command)))
    }

    /// The time and actor of the next event in the mode.
    pub(super) fn peek_next_in_move_mode(&mut self) -> Option<(Time, Option<ActorIndex>)> {
        match self.kernel.peek_rest_of_move() {
            Some((_, slot)) => Some((self.kernel.now(), Some(slot))),
            None => Some((self.position_of_scripted_move()?.at, None)),
        }
    }

    /// Begins the next move, or says why there is none up to `until`.
    #[cold]
    pub(super) fn make_scripted_move(
        &mut self,
        until: RunPosition,
        recorder: &mut TraceRecorder<'_>,
    ) -> Option<StopReason> {
        let Some(at) = self.position_of_scripted_move() else { return Some(StopReason::NoMoreEvents) };
        if at > until {
            return Some(StopReason::ReachedTargetTime);
        }
        let command_index = self.kernel.begin_move(at.at);
        self.execute_command(false, command_index, recorder);
        if self.kernel.links.has_spent_drop {
            self.end_spent_drop(recorder);
        }
        None
    }
}
