//! What a module can observe, and how a runaway module or the wrong kind of file is reported.

use supervisor::ClockReadings;

use super::{IDS_NODE, Workbench};

pub(super) const RUN: &str = "run -w echo --set nodes=1 --set fault_model=all --for 100ms --bin node.wasm";

/// A module that runs `body`. `$print` writes a range of memory to a descriptor, and address 100 holds a line of text.
fn module(body: &str) -> Workbench {
    let imports = [
        ("fd_write", "i32 i32 i32 i32"),
        ("poll_oneoff", "i32 i32 i32 i32"),
        ("random_get", "i32 i32"),
        ("fd_prestat_get", "i32 i32"),
        ("path_create_directory", "i32 i32 i32"),
        ("environ_sizes_get", "i32 i32"),
    ]
    .map(|(name, params)| {
        format!(r#"(import "wasi_snapshot_preview1" "{name}" (func ${name} (param {params}) (result i32)))"#)
    })
    .concat();
    Workbench::with_module(&format!(
        r#"(module {imports}
          (import "wasi_snapshot_preview1" "proc_exit" (func $exit (param i32)))
          (memory (export "memory") 1)
          (data (i32.const 100) "oops\n")
          (func $print (param i32 i32 i32)
            (i32.store (i32.const 0) (local.get 1))
            (i32.store (i32.const 4) (local.get 2))
            (drop (call $fd_write (local.get 0) (i32.const 0) (i32.const 1) (i32.const 8))))
          (func $start (export "_start") {body}))"#
    ))
}

#[test]
fn a_runaway_module_is_stopped_with_the_cause() {
    // Unused constants cost fuel but no time. Millions of iterations remain, so this also shows that the native stack does not grow.
    let endless_loop = format!("(loop {} (br 0))", "(drop (i32.const 0))".repeat(1_000));
    for (body, cause) in [
        (endless_loop.as_str(), "is spinning"),
        ("(loop (drop (call $fd_prestat_get (i32.const 3) (i32.const 0))) (br 0))", "is spinning"),
        ("(loop (drop (memory.grow (i32.const 2048))) (br 0))", "more than 256 MiB of memory"),
        (
            "(loop (call $print (i32.const 1) (i32.const 100) (i32.const 5)) (br 0))",
            "flooded its standard output",
        ),
        (
            "(loop (call $print (i32.const 2) (i32.const 100) (i32.const 5)) (br 0))",
            "flooded its standard error",
        ),
        ("(call $start)", "endless recursion"),
        ("(drop (i32.load (i32.const -1)))", "accessed an address outside its memory"),
        ("(call $print (i32.const 1) (i32.const -1) (i32.const -1))", "bad pointer or length"),
        (
            "(drop (call $poll_oneoff (i32.const 0) (i32.const 0) (i32.const -1) (i32.const 0)))",
            "bad pointer or length",
        ),
        ("(drop (i32.div_u (i32.const 1) (i32.const 0)))", "divide by zero"),
        (
            "(call $print (i32.const 2) (i32.const 100) (i32.const 5)) unreachable",
            "aborted after writing “oops”",
        ),
        ("(drop (v128.const i64x2 0 0))", "such as SIMD"),
        ("i32.add", "code that is damaged"),
        ("", "must keep reading its standard input"),
    ] {
        module(body).expect(RUN, 1, cause);
    }
}

#[test]
fn a_module_has_no_files_and_inherits_no_variables() {
    for (result, status) in [
        ("(call $fd_prestat_get (i32.const 3) (i32.const 0))", 8),
        ("(call $fd_write (i32.const 3) (i32.const 0) (i32.const 0) (i32.const 8))", 8),
        ("(call $path_create_directory (i32.const 3) (i32.const 100) (i32.const 4))", 52),
        (
            "(drop (call $environ_sizes_get (i32.const 0) (i32.const 4))) (i32.load (i32.const 4))",
            "POTHOLES_DISK=1\0".len(),
        ),
    ] {
        module(&format!("{result} (call $exit)")).expect(RUN, 1, &format!("exited with status {status}."));
    }
}

#[test]
fn the_wrong_kind_of_file_is_named() {
    let assemble = |text: &str| wat::parse_str(text).unwrap();
    for (bytes, cause) in [
        (b"#!/bin/sh\n".to_vec(), "not a WebAssembly module. Build a module with"),
        (b"\0asm\x0d\0\x01\0".to_vec(), "wasip2"),
        (assemble(IDS_NODE)[..200].to_vec(), "it is damaged"),
        (assemble(r#"(import "gojs" "runtime.wasmExit" (func (param i32)))"#), "GOOS=js"),
        (assemble(r#"(import "env" "send" (func))"#), "env.send"),
        (assemble(r#"(memory (export "memory") 1)"#), "it is a library"),
        (assemble("(memory 5000)"), "limit of 256 MiB"),
    ] {
        Workbench::with_file(&bytes).expect(RUN, 2, cause);
    }
}

fn spawn(bench: &Workbench, seed: u64) -> wasi::Process {
    let program = wasi::Program::load(&bench.folder.0.join("node.wasm"), &[], Vec::new()).unwrap();
    wasi::Process::spawn(&program, seed).unwrap()
}

#[test]
fn a_sleep_ends_at_its_deadline_despite_input() {
    // The subscription at address 200 is for 5,000 ns on the wall clock, which is 300 ns ahead.
    for (is_absolute, due_ns) in [(0, 6_000), (1, 4_700)] {
        let bench = module(&format!(
            "(i64.store (i32.const 224) (i64.const 5000)) (i32.store (i32.const 240) (i32.const {is_absolute}))
             (drop (call $poll_oneoff (i32.const 200) (i32.const 300) (i32.const 1) (i32.const 8)))"
        ));
        let mut process = spawn(&bench, 0);
        let mut step =
            |ns, input| process.step(ClockReadings { monotonic_ns: ns, wall_ns: ns + 300 }, input).0;
        assert_eq!(step(1_000, None).next_wakeup_ns, Some(due_ns));
        assert_eq!(step(due_ns - 1, Some("hello")).next_wakeup_ns, Some(due_ns));
        assert!(step(due_ns, None).exit.is_some());
    }
}

#[test]
fn random_bytes_depend_only_on_the_seed() {
    let bench =
        module("(drop (call $random_get (i32.const 0) (i32.const 4))) (call $exit (i32.load (i32.const 0)))");
    let [first, again, other] =
        [1, 1, 2].map(|seed| spawn(&bench, seed).step(ClockReadings::default(), None).0.exit);
    assert!(first == again && first != other, "{first:?} {again:?} {other:?}");
}
