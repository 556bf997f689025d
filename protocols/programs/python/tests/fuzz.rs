//! Seeded fuzzing: whatever the input, the parser and the machine return a result, and the same one each time.

use python::{ErrorKind, Limits, Machine, Program, Value};
use testkit::pick_by_test_depth;

use crate::support::{AMPLE_LIMITS, Recorder, Rng, on_small_stack, programs, run};

const LIMITS: Limits = Limits { max_steps: 300_000, max_allocated_bytes: 16 << 20, max_live_bytes: 64 << 20 };
#[rustfmt::skip]
const FRAGMENTS: &[&str] = &[
    "(", "]", "{", "*", "**", ":", ",", "=", ".", "'", "f'{", "\"\"\"", "\\", "\n", "\t", "é", "\0", "0x", "1e", "-", "yield ",
    "await ", "async ", "lambda: ", "not ", "del ", "return ", "global ", "nonlocal ", "__class__", "9223372036854775807",
];
const STATEMENTS: &[&str] = &["break", "continue", "return", "raise", "yield", "1 / 0", "del self"];

fn mutate(source: &str, rng: &mut Rng) -> String {
    let mut lines: Vec<_> = source.lines().map(str::to_owned).collect();
    let (target, donor) = (rng.below(lines.len()), lines[rng.below(lines.len())].clone());
    let line = &mut lines[target];
    let indent = line[..line.len() - line.trim_start().len()].to_owned();
    let cut = line.floor_char_boundary(rng.below(line.len() + 1));
    let mut word_of = |text: &str| {
        rng.pick(&Vec::from_iter(text.split(|c: char| !c.is_alphanumeric() && c != '_'))).to_owned()
    };
    let (old, new) = (word_of(line), word_of(&donor));
    match rng.below(6) {
        0 => line.insert_str(cut, rng.pick(FRAGMENTS)),
        1 => line.truncate(cut),
        2 => *line = indent + donor.trim_start(),
        3 => line.insert_str(0, &format!("{indent}{}\n", rng.pick(STATEMENTS))),
        _ => *line = line.replacen(&old, &new, 1),
    }
    lines.join("\n") + "\n"
}

#[test]
fn mutated_programs_never_panic() {
    on_small_stack(|| {
        let sources = [programs("tests/language"), programs("tests/corpus")].concat();
        let (count, mut compiled) = (pick_by_test_depth(100, 5000), 0);
        for seed in 0..count {
            let rng = &mut Rng(seed);
            let source = mutate(&sources[rng.below(sources.len())].1, rng);
            match std::panic::catch_unwind(|| run(&source, LIMITS))
                .unwrap_or_else(|_| panic!("seed {seed}:\n{source}"))
            {
                Err(error) if error.kind == ErrorKind::Syntax => {
                    assert!(error.line > 0 && error.column > 0, "{error}")
                }
                _ => compiled += 1,
            }
        }
        assert!((count / 5..count).contains(&compiled), "{compiled} of {count} programs compiled");
    });
}

#[test]
fn random_calls_of_built_ins_never_panic_and_replay_exactly() {
    on_small_stack(|| {
        let mut start =
            Machine::new(&Program::compile(include_str!("data/fuzz.py"), &[]).unwrap(), AMPLE_LIMITS);
        start.run_top_level(&mut Recorder::default(), "fuzz").unwrap();
        let step = start.global("fuzz", "step").unwrap();
        let play = |seed| {
            let (mut machine, mut host) = (start.clone(), Recorder { rng: Rng(seed), ..Recorder::default() });
            Vec::from_iter((0..200).map(|_| {
                machine.begin_event(LIMITS);
                (machine.call(&mut host, step, &[]), machine.usage(), machine.end_event(&[]))
            }))
        };
        let (count, mut successes) = (pick_by_test_depth(30, 3000), 0);
        for seed in 0..count {
            let events = std::panic::catch_unwind(|| play(seed)).unwrap_or_else(|_| panic!("seed {seed}"));
            assert!(seed % 10 != 0 || events == play(seed), "seed {seed}");
            successes += events.iter().filter(|event| event.0 == Ok(Value::None)).count() as u64;
        }
        assert!(successes > 20 * count, "only {successes} calls succeeded");
    });
}
