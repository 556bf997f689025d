//! The debugger's values and their histories.

mod history;
mod reading;
mod trees;

use run::debug::{Key, Path};
use run::{Playback, Run};
use sim::command::parse_timed_command;
use sim::{ActorId, ProgramSource, RunPosition, Time};

const N1: ActorId = ActorId::node(1);
const ALIASES: &str = include_str!("values/aliases.py");

fn run_of(lab: &str, millis: u64, settings: &[&str], commands: &[&str]) -> Run {
    let mut run = Run::new(catalog::lab(lab).unwrap());
    run.end = Time::millis(millis);
    settings.iter().for_each(|setting| run.parameters.assign(setting).unwrap());
    run.commands = commands.iter().map(|command| parse_timed_command(command).unwrap()).collect();
    run
}

fn run_of_program(program: &str, millis: u64, commands: &[&str]) -> Run {
    let mut run = run_of("yours", millis, &["workload=echo"], commands);
    run.parameters.set_code(Some(ProgramSource::new(program)));
    run
}

fn play(run: Run) -> Playback {
    let end = RunPosition::end_of(run.end);
    let mut playback = Playback::new(run);
    playback.set_events_per_keyframe(50);
    playback.jump_to(end);
    playback
}

/// Parses a path such as `log 3 term`, in which a dictionary's key is in brackets.
fn path(text: &str) -> Path {
    let key = |word: &str| match (word.parse(), word.strip_prefix('[')) {
        (Ok(index), _) => Key::Index(index),
        (_, Some(key)) => Key::Entry(key.trim_end_matches(']').into()),
        _ => Key::Field(word.into()),
    };
    text.split_whitespace().map(key).collect()
}
