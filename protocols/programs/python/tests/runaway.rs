//! Runaway programs stop with a limit error that they cannot catch, and never overflow the native stack.

use python::{ErrorKind, Limits, Machine, Program};

use crate::support::{NODE_LIMITS, Recorder, cases, on_small_stack, run};

#[test]
fn each_runaway_program_stops_at_a_limit() {
    on_small_stack(|| {
        let limits = Limits {
            max_steps: testkit::pick_by_test_depth(1_000_000, NODE_LIMITS.max_steps),
            ..NODE_LIMITS
        };
        for (expected, source) in cases(include_str!("data/runaway.txt")) {
            let guarded = format!(
                "try:\n {}\nexcept:\n print('caught')\nfinally:\n print('finally')",
                source.replace('\n', "\n ")
            );
            let (mut machine, mut host) =
                (Machine::new(&Program::compile(&guarded, &[]).unwrap(), limits), Recorder::default());
            let error = machine.run_top_level(&mut host, "__main__").expect_err(source);
            assert!(
                error.kind == ErrorKind::Limit && error.message.contains(expected) && error.line > 0,
                "{source}gave {error}"
            );
            assert_eq!(host.output, "", "{source}");
            assert!(machine.usage().allocated_bytes <= 2 * limits.max_allocated_bytes, "{source}");
            assert!(expected != "steps" || machine.usage().steps == limits.max_steps, "{source}");
        }
    });
}

#[test]
fn small_allocations_add_up_to_the_memory_limit() {
    let error = run("x = []\nwhile True: x = [x]", Limits { max_allocated_bytes: 2 << 20, ..NODE_LIMITS })
        .unwrap_err();
    assert_eq!(error.summary(), "too much memory: one event may allocate at most 2 MB");
}

#[test]
fn huge_or_deeply_nested_source_is_refused() {
    on_small_stack(|| {
        let nestings = [
            ("(", ")"),
            ("[", "]"),
            ("{1:", "}"),
            ("f(", ")"),
            ("x[", "]"),
            ("-", ""),
            ("not ", ""),
            ("lambda:", ""),
            ("lambda a=", ":1"),
            ("", "+1"),
            ("", "**x"),
            ("", ".a"),
            ("", "()"),
            ("1 if 1 else ", ""),
            ("[x for x in ", "]"),
        ];
        let nest = |(open, close): (&str, &str)| format!("{}x{}", open.repeat(5000), close.repeat(5000));
        let indented = |depth, line: &str| {
            (0..depth).map(|level| line.replace('~', &" ".repeat(level))).collect::<String>()
                + &" ".repeat(depth)
                + "pass"
        };
        let others = [
            format!("f'{}'", nest(("{x:", "} "))),
            format!("match x:\n case {}: pass", nest(("[", "]"))),
            format!("with {}: pass", nest(("x, ", ""))),
            indented(300, "~def f():\n"),
            indented(40, "~try: pass\n~finally:\n"),
            "x = 1\n".repeat(50_000),
        ];
        for source in nestings.map(nest).into_iter().chain(others) {
            assert_eq!(
                Program::compile(&source, &[]).err().map(|error| error.kind),
                Some(ErrorKind::Limit),
                "{}",
                &source[..30]
            );
        }
    });
}
