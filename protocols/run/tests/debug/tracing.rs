//! Stepping, the runs of a line, and origins.

mod files;
mod line_runs;
mod origins;
mod stepping;

use run::debug::{Position, Query, SourceLine};
use run::{Playback, Run};
use sim::command::parse_timed_command;
use sim::{ActorId, ProgramSource, RunPosition, Time};

const N1: ActorId = ActorId::node(1);
const N2: ActorId = ActorId::node(2);
const RELAY: &str = include_str!("tracing/relay.py");

/// Plays `program` for a second, with only these requests and faults. Every message takes 10 ms.
fn play_program(program: &str, settings: &[&str], commands: &[&str]) -> Playback {
    let mut run = Run::new(catalog::lab("yours").unwrap());
    for setting in
        ["workload=lin-kv", "load=off", "latency_min=10ms", "latency_max=10ms"].iter().chain(settings)
    {
        run.parameters.assign(setting).unwrap();
    }
    run.parameters.set_code(Some(ProgramSource::new(program)));
    run.commands = commands.iter().map(|command| parse_timed_command(command).unwrap()).collect();
    sim::TimedCommand::sort(&mut run.commands);
    run.end = Time::millis(1_000);
    play_run(run)
}

fn play(commands: &[&str]) -> Playback {
    play_program(RELAY, &[], commands)
}

/// The checkpoints are close together, so that searches cross several.
fn play_run(run: Run) -> Playback {
    let end = RunPosition::end_of(run.end);
    let mut playback = Playback::new(run);
    playback.set_events_per_keyframe(5);
    playback.jump_to(end);
    playback
}

/// The line of [`RELAY`] that ends with this comment.
fn line(comment: &str) -> SourceLine {
    let index = RELAY.lines().position(|line| line.ends_with(&format!("# {comment}"))).expect(comment);
    SourceLine::new(index as u32 + 1)
}

/// Runs a query in the smallest slices, each of which must make progress.
fn answer<T: Clone>(playback: &Playback, mut query: Box<dyn Query<Answer = T>>) -> T {
    assert!((0..100_000).any(|_| query.advance(playback, 1)), "the query never ends");
    query.answer().clone()
}

/// Where n1 ran the line with this comment.
fn positions_of(playback: &Playback, comment: &str) -> Vec<Position> {
    let found = answer(playback, run::debug::line_runs(line(comment), Some(N1), None)).unwrap();
    found.runs.iter().map(|run| run.position).collect()
}
