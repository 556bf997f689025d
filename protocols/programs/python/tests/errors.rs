//! Syntax errors, refusals and uncaught exceptions say what went wrong and where.

use crate::support::{NODE_LIMITS, cases, run};

#[test]
fn each_error_has_its_kind_position_and_message() {
    for (expected, source) in cases(include_str!("data/errors.txt")) {
        let error = run(source, NODE_LIMITS).expect_err(source);
        let actual = format!("{:?} {}:{} {}", error.kind, error.line, error.column, error.summary());
        assert!(actual.starts_with(expected), "{source}gave {actual}");
    }
}

#[test]
fn a_traceback_lists_the_learners_calls_but_not_the_librarys() {
    let source = "from functools import reduce\ndef get(a, b):\n  try:\n    return {}[b]\n  finally:\n    pass\nreduce(get, 'xy')";
    let expected =
        "Traceback (most recent call last):\n  line 7, in <module>\n  line 4, in get\nKeyError: 'y'";
    assert_eq!(run(source, NODE_LIMITS).unwrap_err().to_string(), expected);
}

#[test]
fn a_file_means_the_same_however_it_was_saved() {
    let source = "if 1:\n    # note\n\n    print('''a\nb''', \\\n 2)\n";
    let variants = [
        format!("\u{feff}{source}"),
        source.replace('\n', "\r\n"),
        source.replace('\n', "\r"),
        source.replace("    ", "\t"),
        source.trim_end().to_owned(),
    ];
    for variant in variants {
        assert_eq!(run(&variant, NODE_LIMITS).unwrap(), "a\nb 2\n");
    }
    assert!(
        run(&source.replace("    ", "\u{a0}"), NODE_LIMITS).unwrap_err().message.contains("no-break space")
    );
    assert_eq!(run("if 1:\n\tx = 1\n        y = 2", NODE_LIMITS).unwrap_err().type_name, "TabError");
}

#[test]
fn a_missing_name_from_a_star_import_is_refused() {
    let error = run("from math import *\nprint(gamma(4))", NODE_LIMITS).unwrap_err();
    assert!(error.kind == python::ErrorKind::Unsupported && error.message.contains("math.gamma"), "{error}");
    assert_eq!(run("from math import *\nprint(gama(4))", NODE_LIMITS).unwrap_err().type_name, "NameError");
}

#[test]
fn a_long_log_survives_a_json_round_trip_within_one_event() {
    let limits = python::Limits { max_steps: 200_000, ..NODE_LIMITS };
    assert_eq!(run(include_str!("probes/json_of_a_log.py"), limits).unwrap(), "1000\n");
}
