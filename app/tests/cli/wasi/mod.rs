//! `--bin node.wasm`: WASI modules that fail, shrink and replay. Only the deep tests need a compiler.

mod sandbox;

use std::path::Path;
use std::process::Command;

use serde_json::Value as Json;

use crate::support::{Folder, Said};

const POTHOLES: &str = env!("CARGO_BIN_EXE_potholes");
const PROGRAMS: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../tests/programs");
const IDS_NODE: &str = include_str!("ids.wat");

/// Runs the real executable in a folder of its own.
struct Workbench {
    folder: Folder,
    command: Vec<String>,
}

impl Workbench {
    /// Saves the bytes as `node.wasm`.
    fn with_file(bytes: &[u8]) -> Self {
        let folder = Folder::new();
        std::fs::write(folder.file("node.wasm"), bytes).unwrap();
        Self { folder, command: vec![POTHOLES.to_owned()] }
    }

    fn with_module(text: &str) -> Self {
        Self::with_file(&wat::parse_str(text).unwrap())
    }

    /// Denies ptrace to every command, and checks that a native program is then refused.
    fn without_ptrace() -> Self {
        let mut bench = Self { folder: Folder::new(), command: vec![POTHOLES.to_owned()] };
        if cfg!(target_os = "linux") {
            let wrapper = bench.folder.file("without-ptrace");
            build(
                Command::new("go")
                    .args(["build", "-o", &wrapper, "without-ptrace/main.go"])
                    .current_dir(PROGRAMS),
            );
            bench.command.insert(0, wrapper);
        }
        bench.expect("run -w echo --bin cat", 2, "go build -o node.wasm");
        bench
    }

    fn run(&self, line: &str) -> Said {
        let mut command = Command::new(&self.command[0]);
        let output = command
            .args(&self.command[1..])
            .args(line.split_whitespace())
            .current_dir(&self.folder.0)
            .output()
            .unwrap();
        let [out, err] = [output.stdout, output.stderr].map(|bytes| String::from_utf8(bytes).unwrap());
        Said { code: output.status.code().expect(&err).try_into().unwrap(), out, err }
    }

    /// Checks a command's exit code, and that it prints `text`, however the lines are wrapped.
    #[track_caller]
    fn expect(&self, line: &str, code: u8, text: &str) {
        let said = self.run(line);
        let printed =
            Vec::from_iter(said.out.split_whitespace().chain(said.err.split_whitespace())).join(" ");
        assert!(
            said.code == code && printed.contains(text),
            "{line}: wanted “{text}”, got {}\n{}{}",
            said.code,
            said.out,
            said.err
        );
    }

    fn trace_hash(&self, line: &str) -> String {
        let said = self.run(&format!("{line} --json"));
        serde_json::from_str::<Json>(&said.out).expect(&said.err)["trace_hash"].as_str().unwrap().to_owned()
    }

    /// Searches `node.wasm` for a violation, and checks that the shrunk run repeats with and without the module.
    fn assert_fails_shrinks_and_replays(&self, options: &str, violation: &str, max_steps: usize) {
        self.expect(
            &format!("break --bin node.wasm --save found.potholes --budget 600s {options}"),
            1,
            violation,
        );
        let saved = std::fs::read_to_string(self.folder.file("found.potholes")).unwrap();
        let steps = saved.lines().filter(|line| line.starts_with("at ")).count();
        assert!((1..=max_steps).contains(&steps), "{steps} steps");
        self.expect("run found.potholes --bin node.wasm", 1, violation);
        assert_eq!(
            self.trace_hash("replay found.potholes"),
            self.trace_hash("run found.potholes --bin node.wasm")
        );
    }
}

fn build(command: &mut Command) {
    let output = command.output().unwrap();
    assert!(output.status.success(), "{command:?}: {}", String::from_utf8_lossy(&output.stderr));
}

const GO_TARGET: [(&str, &str); 2] = [("GOOS", "wasip1"), ("GOARCH", "wasm")];

#[test]
fn a_small_module_fails_shrinks_and_replays() {
    let bench = Workbench::with_module(IDS_NODE);
    bench.assert_fails_shrinks_and_replays(
        "-w unique-ids --set fault_model=no-duplicates",
        "Duplicate ID",
        5,
    );
    bench.expect("run found.potholes --bin node.wasm --arg fixed", 0, "");
    // The file names the module, which is right beside it, but only --bin may start it.
    bench.expect("break found.potholes", 2, "needs the program");
    bench.expect("run found.potholes --seed 99", 3, "program is needed");
}

#[test]
fn a_module_also_runs_in_real_time() {
    let bench = Workbench::with_module(IDS_NODE);
    bench.expect("node -w unique-ids --bin node.wasm --time-limit 1 --rate 50 --no-store", 0, "");
    bench.expect("debug -w unique-ids --bin node.wasm --for 100ms --node n1 --exec node.wasm", 0, "init_ok");
}

#[testkit::needs(deep, "go")]
#[test]
fn the_go_broadcast_fails_shrinks_and_replays_without_ptrace() {
    let bench = Workbench::without_ptrace();
    // The second module is recognised by its content alone.
    for (package, file) in [("./cmd/lossy", "node.wasm"), ("./cmd/reliable", "fixed")] {
        let args = ["build", "-buildvcs=false", "-o", &bench.folder.file(file), package];
        build(
            Command::new("go")
                .args(args)
                .envs(GO_TARGET)
                .current_dir(Path::new(PROGRAMS).join("go-broadcast")),
        );
    }
    bench.assert_fails_shrinks_and_replays("-w broadcast", "Lost value", 10);
    bench.expect("run found.potholes --bin fixed", 0, "");
    for command in [
        "sweep -w broadcast --seeds 0..6 --chaos high --for 15s",
        "node -w broadcast --node-count 5 --time-limit 20 --rate 10 --nemesis partition --virtual-time --no-store",
    ] {
        bench.expect(&format!("{command} --bin node.wasm"), 1, "");
        bench.expect(&format!("{command} --bin fixed"), 0, "");
    }
}

#[testkit::needs(deep, "go", "sh")]
#[test]
fn the_go_raft_fails_shrinks_and_replays_without_ptrace() {
    let bench = Workbench::without_ptrace();
    for (bug, file) in [("volatile-vote", "node.wasm"), ("", "fixed.wasm")] {
        build(
            Command::new("sh")
                .args(["go-raft/build.sh", &bench.folder.file(file), bug])
                .envs(GO_TARGET)
                .current_dir(PROGRAMS),
        );
    }
    bench.assert_fails_shrinks_and_replays("-w lin-kv", "Persistent State", 15);
    bench.expect("run found.potholes --bin fixed.wasm", 0, "");
}

#[testkit::needs(deep, "go")]
#[test]
fn a_runaway_go_program_is_stopped_but_a_busy_one_is_not() {
    let bench = Workbench::with_file(&[]);
    let args = ["build", "-o", &bench.folder.file("node.wasm"), "go-runaway/main.go"];
    build(Command::new("go").args(args).envs(GO_TARGET).current_dir(PROGRAMS));
    for (mode, cause) in [
        ("loop", "is spinning"),
        ("allocate", "more than 256 MiB of memory"),
        ("recurse", "endless recursion"),
        ("work", "after writing “finished”"),
    ] {
        bench.expect(&format!("{} --arg {mode}", sandbox::RUN), 1, cause);
    }
}
