//! Translates the search's moves into commands, by making them in the real cluster.

use super::actors::{Actors, Move};
use super::model::State;
use super::{Precision, World};
use sim::command::moves::{ModeCommand, Obstacle};
use sim::command::{ActorSelector, Command, TimedCommand};
use sim::trace::TraceRecorder;
use sim::{RunPosition, Simulation as _};

/// The moves that `world` offers, as far as the search knows them. `state` is the same cluster in the search's terms.
pub(super) fn offered_moves(world: &World, actors: &Actors, state: &State) -> Vec<(Command, Move)> {
    let Some(waiting) = world.waiting() else { return Vec::new() };
    let mut offered = Vec::new();

    for (message, payload) in waiting.messages.iter().zip(world.waiting_payloads()) {
        let number = actors.find_message(payload.from, payload.to, payload.message);
        if let Some(number) = number.filter(|_| message.obstacle != Some(Obstacle::BehindOlderMessage)) {
            offered.push((Command::Deliver(message.selector.clone()), Move::Deliver(number)));
            offered.push((Command::Drop(message.selector.clone()), Move::Drop(number)));
            offered.push((Command::Duplicate(message.selector.clone()), Move::Duplicate(number)));
        }
    }

    for (index, isolated) in (0..).zip(world.isolated_actors()) {
        let id = isolated.id();
        let timers = waiting.timers.iter().filter(|timer| timer.actor == id);
        for (timer, pending) in timers.zip(isolated.timers()) {
            let name = actors.find_timer(&isolated, pending);
            offered.extend(name.map(|name| (timer.command(), Move::Fire(index, name))));
        }

        let request = actors.next_request(index, state.local(index));
        offered.extend(request.map(|request| (request.clone(), Move::Request(index))));
        offered.push((ModeCommand::Sync(id).into(), Move::Sync(index)));
        offered.push((Command::Restart(ActorSelector::Actor(id)), Move::Restart(index)));
        for surviving in 0..=isolated.disk().unsynced_write_count() {
            let crash = Command::Crash { who: ActorSelector::Actor(id), keep: Some(surviving), torn: false };
            offered.push((crash, Move::Crash(index, surviving)));
        }
    }
    offered
}

/// The commands for `path`, which starts at `world`. They stop early if the real cluster does not offer a move.
pub(super) fn commands(
    world: &World,
    actors: &Actors,
    path: &[(State, Move)],
    precision: Precision,
) -> Vec<Command> {
    let mut world = world.clone();
    play(&mut world, ModeCommand::On(precision.granularity).into());

    let play_next = |(state, chosen): &(State, Move)| {
        let (command, _) =
            offered_moves(&world, actors, state).into_iter().find(|(_, offered)| offered == chosen)?;
        play(&mut world, command.clone());
        Some(command)
    };
    path.iter().map_while(play_next).collect()
}

fn play(world: &mut World, command: Command) {
    let Some(position) = world.position_for_move(&command) else { return };
    world.add_commands(&[TimedCommand::new(position, command)]);
    world.advance(RunPosition::end_of(position.at), u64::MAX, &mut TraceRecorder::discarding());
}
