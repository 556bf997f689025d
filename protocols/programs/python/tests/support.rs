//! A host that records what a program does, and ways to run programs.

use std::io::Write;
use std::path::PathBuf;
use std::process::{Command, Stdio};

use python::{Error, Host, Limits, Location, Machine, Program, Value};

/// Ten times the steps that a node has for an event at the start of a run, and the most memory that it ever has.
pub const NODE_LIMITS: Limits =
    Limits { max_steps: 5_000_000, max_allocated_bytes: 256 << 20, max_live_bytes: 4 << 20 };
pub const AMPLE_LIMITS: Limits =
    Limits { max_steps: 1 << 30, max_allocated_bytes: 1 << 30, max_live_bytes: 1 << 30 };

/// SplitMix64.
#[derive(Clone, Default)]
pub struct Rng(pub u64);

impl Rng {
    fn word(&mut self) -> u64 {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mixed = (self.0 ^ (self.0 >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        let mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        mixed ^ (mixed >> 31)
    }

    pub fn below(&mut self, bound: usize) -> usize {
        (self.word() % bound as u64) as usize
    }

    pub fn pick<T: Copy>(&mut self, choices: &[T]) -> T {
        choices[self.below(choices.len())]
    }
}

#[derive(Clone, Default)]
pub struct Recorder {
    pub output: String,
    pub rng: Rng,
}

impl Host for Recorder {
    fn print(&mut self, text: &str, _: Location) -> Result<(), Error> {
        self.output.push_str(text);
        Ok(())
    }

    fn random(&mut self) -> u64 {
        self.rng.word()
    }

    fn call(&mut self, machine: &mut Machine, name: &str, _: &[Value], at: Location) -> Result<Value, Error> {
        match name {
            "locate" => machine.new_str(&format!("{}:{}", at.function, at.line)),
            "reject" => Err(Error::exception("ValueError", "no such node")),
            _ => Err(Error::limit("too many messages")),
        }
    }
}

/// Returns what a program prints.
pub fn run(source: &str, limits: Limits) -> Result<String, Error> {
    let mut host = Recorder::default();
    Machine::new(&Program::compile(source, &[])?, limits).run_top_level(&mut host, "__main__")?;
    Ok(host.output)
}

/// Returns what a program prints under the real Python.
pub fn run_cpython(source: &str) -> String {
    let mut command = Command::new("python3");
    let mut child = command
        .args(["-Xutf8", "-Wignore", "-"])
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()
        .unwrap();
    child.stdin.take().unwrap().write_all(source.as_bytes()).unwrap();
    let done = child.wait_with_output().unwrap();
    assert!(done.status.success(), "python3 failed");
    String::from_utf8(done.stdout).unwrap()
}

/// Runs a test on a stack as small as a browser's.
pub fn on_small_stack(test: fn()) {
    std::thread::Builder::new().stack_size(1 << 20).spawn(test).unwrap().join().unwrap();
}

/// The Python files in a folder of the crate, with their text.
pub fn programs(folder: &str) -> Vec<(PathBuf, String)> {
    let paths = std::fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path());
    let paths = paths.filter(|path| path.extension().is_some_and(|extension| extension == "py"));
    let mut programs: Vec<_> =
        paths.map(|path| (path.clone(), std::fs::read_to_string(path).unwrap())).collect();
    assert!(!programs.is_empty(), "{folder} has no programs");
    programs.sort();
    programs
}

/// Splits a file of cases, each of which is a line `#: EXPECTED` and a program.
pub fn cases(text: &str) -> impl Iterator<Item = (&str, &str)> {
    text.split("#: ").skip(1).map(|case| case.split_once('\n').unwrap())
}

#[track_caller]
pub fn assert_same_lines(actual: &str, expected: &str, context: &str) {
    for (index, (actual, expected)) in actual.lines().zip(expected.lines()).enumerate() {
        assert_eq!(actual, expected, "{context}, line {} of the output", index + 1);
    }
    assert_eq!(actual.len(), expected.len(), "{context}: the length of the output");
}
