//! Programs of several files.

use crate::support::{NODE_LIMITS, Recorder};
use python::{Environment, Error, ErrorKind, Expression, Machine, Module, Program, Value};

/// The files start at lines 1, 101, 201 and so on.
fn load(files: &[(&str, &str)]) -> Result<(Machine, Recorder), Error> {
    let files = files.iter().zip(0..);
    let files = files.map(|(&(name, source), index)| (Module { name, source }, 100 * index));
    let program = Program::compile_files(&Vec::from_iter(files), &Environment::new(&[])?)?;
    let (mut machine, mut host) = (Machine::new(&program, NODE_LIMITS), Recorder::default());
    machine.run_top_level(&mut host, "main")?;
    Ok((machine, host))
}

/// What the top level prints, followed by two calls of the main file's `event()`.
fn output(files: &[(&str, &str)]) -> String {
    let (mut machine, mut host) = load(files).unwrap();
    for _ in 0..2 {
        machine.begin_event(NODE_LIMITS);
        machine.call(&mut host, machine.global("main", "event").unwrap(), &[]).unwrap();
        machine.end_event(&[]).unwrap();
    }
    host.output
}

#[test]
fn each_file_runs_once_and_has_its_own_globals() {
    let main = "import a\nfrom b import *\nN = 1\ndef event():\n    print(N, a.get(), get(), len('abc'))\n    a.N += 10";
    let a = "import b\nN = 2\nclass C: pass\nprint(__name__, C.__module__)\ndef get(): return N";
    let b = "print('b')\nN = 3\n__all__ = ['get']\ndef len(_): return 0\ndef get(): return N + len('x')";
    assert_eq!(
        output(&[("main", main), ("a", a), ("b", b), ("c", "import numpy")]),
        "b\na a\n1 2 3 3\n1 12 3 3\n"
    );
}

#[test]
fn a_function_can_be_the_first_to_import_a_file() {
    let main = "N = 1\ndef event():\n    import a\n    print(N, a.get())";
    let a = "import main\nN = 2\nprint('a')\ndef get(): return N + main.N";
    assert_eq!(output(&[("main", main), ("a", a)]), "a\n1 3\n1 3\n");
}

#[test]
fn a_failed_import_is_tried_again() {
    let main =
        "kept = []\ntry: import a\nexcept KeyError: import a\ndef event(): print([get() for get in kept])";
    let a = "from main import kept\nN = len(kept)\nkept.append(lambda: N)\nif N == 0: raise KeyError";
    assert_eq!(output(&[("main", main), ("a", a)]), "[0, 1]\n[0, 1]\n");
}

#[test]
fn a_file_hides_a_library_module_from_the_learner_only() {
    let main = "import datetime, logging, sys\n\
                logging.basicConfig(stream=sys.stdout, format='%(filename)s:%(lineno)d')\n\
                def event(): datetime.warn()";
    let own = "import logging\ndef warn(): logging.warning('')";
    assert_eq!(output(&[("main", main), ("datetime", own), ("sys", "1 / 0")]), "datetime.py:2\n".repeat(2));
}

#[test]
fn errors_have_lines_of_the_whole_program() {
    let cases = [
        ("import a", "\nif x:\npass", 103, "IndentationError: expected an indented block after line 2"),
        ("import a\na.f()", "def f():\n    return 1 / 0", 102, "ZeroDivisionError"),
        ("import a\na.f", "", 2, "AttributeError: module 'a' has no attribute 'f'"),
        ("from a import f", "", 1, "ImportError: cannot import name 'f' from 'a'"),
        ("import a\nN = 1", "from main import N", 101, "ImportError: cannot import name 'N' from partially"),
        ("import a", "\nimport b", 102, "ModuleNotFoundError: No module named 'b'"),
        ("\nimport b", "", 2, "ModuleNotFoundError: No module named 'b'"),
        ("import a.b", "", 1, "ModuleNotFoundError: No module named 'a.b'; 'a' is not a package"),
        ("from .a import f", "", 1, "ImportError: attempted relative import"),
        (
            "import a",
            "try: import os.path\nexcept ImportError: pass",
            101,
            "the module 'os.path' is not supported",
        ),
    ];
    for (main, a, line, summary) in cases {
        let error = load(&[("main", main), ("a", a)]).err().unwrap();
        assert!(error.line == line && error.summary().starts_with(summary), "{main}: {error}");
    }
}

#[test]
fn the_files_share_their_limits() {
    let endless = load(&[("main", "import a"), ("a", "while True: pass")]).err().unwrap();
    assert_eq!((endless.kind, endless.line), (ErrorKind::Limit, 101));
    // The body of a `finally` is compiled more than once, so a short file can have a lot of code.
    let nested = |depth: usize| {
        let levels = (0..depth).map(|level| format!("{0}try: pass\n{0}finally:\n", " ".repeat(level)));
        format!("{}{}x = 1", String::from_iter(levels), " ".repeat(depth))
    };
    let largest =
        (10..).map(nested).take_while(|text| load(&[("main", ""), ("a", text)]).is_ok()).last().unwrap();
    let error = load(&[("main", ""), ("a", &largest), ("b", &largest), ("c", &largest)]).err().unwrap();
    assert_eq!(error.kind, ErrorKind::Limit);
}

#[test]
fn an_expression_sees_its_own_file_first_and_then_the_others() {
    let (machine, mut host) = load(&[("main", "import a\nN = 1"), ("a", "N = 2\nM = 10")]).unwrap();
    for (module, sum) in [("main", 11), ("a", 12)] {
        let result =
            Expression::parse("N + M").unwrap().evaluate(&machine, module, &[], &mut host, NODE_LIMITS);
        assert_eq!(result.unwrap().1, Value::Int(sum));
    }
}
