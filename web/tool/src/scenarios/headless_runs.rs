//! Tests headless runs, which must produce the same trace hashes in the browser as in native builds.

use std::fs;

use serde_json::{Value, json};

use super::{BrowserTestScenario, TestEnvironment, ensure};
use crate::browser::EmulatedScreen;
use crate::browser::page::Page;
use crate::error::{Error, Result};

pub const SCENARIOS: [BrowserTestScenario; 3] = [
    BrowserTestScenario {
        name: "same-hashes",
        description: "fifty runs have the trace hashes here that they have in every native build",
        chromium_flags: &[],
        run: wasm_run_hashes_match_native,
    },
    BrowserTestScenario {
        name: "requests",
        description: "run takes text or an object, and answers a bad request in words",
        chromium_flags: &[],
        run: validates_run_requests,
    },
    BrowserTestScenario {
        name: "recursion",
        description: "Python's recursion limit is reached before the browser's stack overflows",
        chromium_flags: &[],
        run: recursion_fits_the_stack,
    },
];

/// Recurses through built-ins. They use the native stack, and the size of their frames depends on the optimisation level.
const RECURSIVE_PROGRAM: &str = "
class Deep:
    def __repr__(self): return repr([self])
    def __eq__(self, other): return [self] == [Deep()]
    def __hash__(self): return hash((self,))
    def __getattr__(self, name): return getattr(self, name)
    def __format__(self, spec): return '{}'.format(self)
    def __iter__(self): yield sum(self)
    def sort(self): return sorted([self], key=Deep.sort)

class Node:
    def request(self, r): pass
    def start(self, disk):";

fn recursion_fits_the_stack(env: &TestEnvironment<'_>) -> Result<()> {
    let page = env.open_app(EmulatedScreen::DESKTOP, "")?;
    for call in [
        "repr(Deep())",
        "Deep() == 0",
        "hash(Deep())",
        "Deep().x",
        "format(Deep())",
        "list(Deep())",
        "Deep().sort()",
    ] {
        let code = format!("{RECURSIVE_PROGRAM} {call}");
        let request = json!({ "lab": "yours", "for": "1ms", "set": { "language": "python" }, "code": code });
        // A stack overflow would throw an exception.
        let report = page.eval_js(&format!("potholes.run({request})"))?.to_string();
        ensure(report.contains("too deeply nested"), || format!("{call} did not reach the limit: {report}"))?;
    }
    Ok(())
}

fn wasm_run_hashes_match_native(env: &TestEnvironment<'_>) -> Result<()> {
    let page = env.open_app(EmulatedScreen::DESKTOP, "")?;
    compare_trace_hashes(env, &page)
}

/// Checks that the recorded runs, which cover every lab, have their recorded trace hashes in `page`.
pub(super) fn compare_trace_hashes(env: &TestEnvironment<'_>, page: &Page) -> Result<()> {
    // The native builds are checked against the same file by `tests/src/hashes.rs`.
    let path = env.workspace_root().join("tests").join("hashes.txt");
    let text = fs::read_to_string(&path).map_err(Error::for_file_operation("reading", &path))?;
    let mut runs = 0;
    let mut differ = Vec::new();
    for line in text.lines().filter(|line| !line.is_empty() && !line.starts_with('#')) {
        let (hash, request) = line
            .split_once(' ')
            .ok_or_else(|| Error::BrowserTestFailed(format!("{}: no request in {line:?}", path.display())))?;
        let answer =
            page.eval_js(&format!("JSON.parse(window.potholes.run({})).trace_hash", json!(request)))?;
        runs += 1;
        if answer != json!(hash) {
            differ.push(format!("{request}: {hash} native, {answer} here"));
        }
    }
    ensure(runs >= 50, || format!("only {runs} runs in {}", path.display()))?;
    ensure(differ.is_empty(), || format!("{} of {runs} runs differ: {}", differ.len(), differ.join("; ")))
}

fn validates_run_requests(env: &TestEnvironment<'_>) -> Result<()> {
    let page = env.open_app(EmulatedScreen::DESKTOP, "")?;
    let as_text = page.eval_js(r#"JSON.parse(window.potholes.run('{"lab":"raft","seed":7,"for":"2s"}'))"#)?;
    let as_object = page.eval_js(r#"window.potholes.run({ lab: 'raft', seed: 7, for: '2s' })"#)?;
    ensure(as_text == as_object && as_text["schema"] == json!(2), || format!("{as_text} or {as_object}"))?;
    for wrong in [
        "''",
        "'{'",
        "'[]'",
        "undefined",
        "null",
        "7",
        "'{\"lab\":\"nobody\"}'",
        "{ lab: 'raft', seed: -1 }",
        "{ lab: 'raft', seed: 1e300 }",
        "{ lab: 'raft', for: '99999999h' }",
        "{ lab: 'raft', set: { nodes: 1e9 } }",
        "{ lab: 'raft', set: { nodes: [] } }",
        "{ lab: 'raft', at: ['1s fly n2'] }",
        "{ lab: 'raft', chaos: 'total' }",
        "{ lab: 'raft', more: true }",
        "'x'.repeat(10_000_000)",
    ] {
        let answer = page.eval_js(&format!(
            "(() => {{ const a = window.potholes.run({wrong}); return typeof a === 'string' ? JSON.parse(a) : a }})()"
        ))?;
        let told = answer["error"].as_str().is_some_and(|told| told.len() > 10);
        ensure(told && answer["schema"] == json!(2), || format!("run({wrong}) answers {answer}"))?;
    }
    let nowhere = page.eval_js(
        "[window.potholes.locate(''), window.potholes.locate('Nobody'), window.potholes.locate()]",
    )?;
    ensure(nowhere == json!([Value::Null, Value::Null, Value::Null]), || format!("nothing is at {nowhere}"))?;
    // The invalid requests must not have affected the app.
    page.wait_until_app_started()?;
    page.app_state().map(drop)
}
