//! Watch expressions, in Python and as paths.

use run::debug::{self, Tree, WatchError, Watched};
use run::{Playback, Run};
use sim::{ActorId, ProgramSource};

/// Every 100 ms, n1 sends the next number to the others. Each node keeps the numbers in `log`.
const PYTHON: &str = "from potholes import *
import random

LIMIT = 2

class Node:
    def start(self, disk):
        self.log = []
        if me() == 'n1':
            set_timer('tick', 100)
    @property
    def last(self):
        return self.log[-1]['number']
    def timer(self, name):
        self.log.append({'number': len(self.log) + 1})
        for peer in others():
            send(peer, {'type': 'entry', 'number': self.last})
        set_timer('tick', 100)
    def message(self, m):
        self.log.append({'number': m['number']})
    def request(self, r):
        pass
";
const RHAI: &str = r#"
fn start(disk) { this.log = []; set_timer("tick", 100); }
fn timer(name) { this.log.push(#{ number: this.log.len() + 1 }); write("length", this.log.len()); set_timer("tick", 100); }
fn request(r) {}
"#;
const N2: Option<ActorId> = Some(ActorId::node(2));

fn started(program: &str, commands: &str) -> Playback {
    let text = format!("potholes 1\nlab yours\nset load=off\nfor 390ms\n{commands}");
    let mut run = Run::parse(&text, catalog::LABS).unwrap().run;
    run.parameters.set_code(Some(ProgramSource::new(program)));
    Playback::new(run)
}

fn played(program: &str, commands: &str) -> Playback {
    let mut playback = started(program, commands);
    playback.advance_to(playback.run().end);
    playback
}

fn texts(watched: &Watched) -> Result<Vec<String>, WatchError> {
    let changes = watched.clone()?.changes.into_iter();
    Ok(changes.map(|change| change.value.map_or("down".to_owned(), |it| it.to_string())).collect())
}

fn values(playback: &Playback, expression: &str, node: Option<ActorId>) -> Result<Vec<String>, WatchError> {
    texts(debug::watch(expression, node).finish(playback))
}

#[test]
fn a_python_watch_lists_each_change_and_shows_an_exception_as_a_value() {
    let playback = played(PYTHON, "at 250ms crash n2\nat 260ms restart n2\n");
    let missing = "IndexError: list index out of range";
    assert_eq!(values(&playback, "self.last", N2).unwrap(), [missing, "1", "2", "down", missing, "3"]);
    let expression = "f\"{me()}/{len(nodes())}/{others()[0]}:{sum(e['number'] >= LIMIT for e in self.log)}\"";
    let n3 = values(&playback, expression, Some(ActorId::node(3))).unwrap();
    assert_eq!(n3, ["\"n3/3/n1:0\"", "\"n3/3/n1:1\"", "\"n3/3/n1:2\""]);
}

#[test]
fn a_watch_agrees_with_evaluating_the_expression_after_every_event() {
    let playback = played(PYTHON, "");
    let expression = "[entry['number'] for entry in self.log][-2:]";
    let mut expected: Vec<(u64, ActorId, Tree)> = Vec::new();
    for event in 0..playback.shown_event_count().0 {
        for (node, value) in debug::evaluate(&playback, expression, sim::EventId(event + 1)).unwrap() {
            let value = value.unwrap();
            if expected.iter().rfind(|it| it.1 == node).is_none_or(|last| last.2 != value) {
                expected.push((event, node, value));
            }
        }
    }
    let mut query = debug::watch(expression, None);
    while !query.advance(&playback, 1) {}
    let changes = query.answer().clone().unwrap().changes.into_iter();
    let found = Vec::from_iter(changes.map(|it| (it.position.event.0, it.actor, it.value.unwrap())));
    assert_eq!((found.len(), found), (12, expected));
}

#[test]
fn an_expression_that_has_an_effect_or_never_ends_is_refused() {
    let playback = played(PYTHON, "");
    for (expression, error) in [
        ("self.log and self.log.pop()", WatchError::Mutates),
        ("send('n1', {'type': 'x'})", WatchError::Mutates),
        ("write('key', 1)", WatchError::Mutates),
        ("print(self.log)", WatchError::Mutates),
        ("random.random()", WatchError::Mutates),
        ("sum(iter(int, 1))", WatchError::Endless),
    ] {
        assert_eq!(values(&playback, expression, None), Err(error), "{expression}");
    }
    assert!(matches!(values(&playback, "self.log = []", None), Err(WatchError::Syntax(_))));
}

#[test]
fn an_expression_that_always_fails_gets_a_suggestion() {
    let (python, rhai) = (played(PYTHON, ""), played(RHAI, ""));
    for (playback, expression, advice) in [
        (&python, "self.lgo", "Did you mean self.log?"),
        (&python, "len(lgo)", "Did you mean self.log?"),
        (&python, "LIMTI", "Did you mean LIMIT?"),
        (&python, "now()", "cannot read the clock"),
        (&rhai, "self.log[0].nmber", "self.log[0] has no part “nmber”"),
        (&rhai, "self.log[7]", "It had 3 items"),
        (&rhai, "len(self.log)", "Use a path"),
        (&rhai, "self.log[", "Use a path"),
    ] {
        let error = values(playback, expression, None).unwrap_err().to_string();
        assert!(error.contains(advice), "{expression}: {error}");
    }
}

#[test]
fn a_watch_that_has_only_failed_recovers_when_more_of_the_run_is_simulated() {
    let mut playback = started(PYTHON, "");
    playback.advance_to(sim::Time::millis(50));
    let mut query = debug::watch("self.last", N2);
    assert!(matches!(query.finish(&playback), Err(WatchError::AlwaysFails(_))));
    playback.advance_to(playback.run().end);
    assert_eq!(texts(query.finish(&playback)), values(&playback, "self.last", N2));
    assert_eq!(texts(query.answer()).unwrap().len(), 4);
}

#[test]
fn a_path_reads_the_state_or_the_disk_of_any_other_program() {
    let playback = played(RHAI, "");
    let missing = "(no such value)";
    assert_eq!(values(&playback, "this.log[-1].number", N2).unwrap(), [missing, "1", "2", "3"]);
    assert_eq!(values(&playback, "self['log'][1][\"number\"]", N2).unwrap(), [missing, "2"]);
    assert_eq!(values(&playback, "disk.length", N2).unwrap(), ["1", "2", "3"]);
}
