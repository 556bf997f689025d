//! Debugs “Raft: replicas that disagree” without `print`. `app/tests/window/debugger` makes the same clicks without a browser.

use std::time::Duration;

use serde_json::json;

use super::analysis_tools::{run_palette_command, wait_for_accessible_name_containing};
use super::{BrowserTestScenario, ErrorMonitoredPage, TestEnvironment, ensure};
use crate::browser::EmulatedScreen;
use crate::browser::page::Page;
use crate::error::Result;

pub const SCENARIOS: [BrowserTestScenario; 2] = [
    BrowserTestScenario {
        name: "questions",
        description: "a value's changes, a local variable, a line's runs and two logs' difference each take at most three clicks",
        chromium_flags: &[],
        run: answers_four_questions,
    },
    BrowserTestScenario {
        name: "origin",
        description: "clicks lead from a wrong response back to the line with the bug",
        chromium_flags: &[],
        run: traces_wrong_responses,
    },
];

const LAPTOP: EmulatedScreen = EmulatedScreen { width: 1366, height: 768, ..EmulatedScreen::DESKTOP };
/// The timeout for an answer that replays the run.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(60);

fn open_problem(env: &TestEnvironment<'_>) -> Result<ErrorMonitoredPage> {
    let page = env.open_app(LAPTOP, "")?;
    run_palette_command(&page, "Raft: replicas that disagree")?;
    click_each(&page, &["Start"])?;
    Ok(page)
}

/// Clicks each element as soon as it appears.
pub(super) fn click_each(page: &Page, names: &[&str]) -> Result<()> {
    names.iter().try_for_each(|name| {
        page.find_element_with_timeout(name, ANSWER_TIMEOUT)?;
        page.click_on(name)
    })
}

fn answers_four_questions(env: &TestEnvironment<'_>) -> Result<()> {
    let page = open_problem(env)?;
    // When did `commit_index` change?
    click_each(&page, &["Debug", "n1: commit_index = 0", "0.516 s, n1: 1, line 251"])?;
    env.save_screenshot(&page, "history")?;

    // What is in the local variable `committed`?
    click_each(&page, &["Locals"])?;
    page.find_element_with_timeout("committed = 1", ANSWER_TIMEOUT)?;

    // When did line 250 run?
    click_each(&page, &["Runs of line 250"])?;
    page.find_element_with_timeout("0.516 s, n1: committed = 1", ANSWER_TIMEOUT)?;
    env.save_screenshot(&page, "line")?;

    // Where do the logs of n1 and n2 differ? That takes no click.
    for entry in [r#"Entry n1: log[1] = {"term": 1"#, r#"Entry n2: log[1] = {"term": 2"#] {
        let name = wait_for_accessible_name_containing(&page, entry, ANSWER_TIMEOUT)?;
        ensure(name.as_str().is_some_and(|it| it.contains(", differs")), || format!("{name} is not marked"))?;
    }
    Ok(())
}

fn traces_wrong_responses(env: &TestEnvironment<'_>) -> Result<()> {
    // In the problem's own run, the read is stale because n1 acknowledged c1's write and then lost it.
    let page = open_problem(env)?;
    trace_response_to_line_250(&page)?;
    env.save_screenshot(&page, "write")?;

    // Here n1 answers c1's read itself, from an entry that was never committed.
    let request = json!({
        "lab": "yours",
        "for": "2s",
        "set": { "workload": "lin-kv", "latency_min": "20ms", "latency_max": "20ms", "load": "off", "services": "off" },
        "at": [
            "10ms fire n1 timer",
            "150ms partition n1 | n2 n3",
            "200ms fire n2 timer",
            "300ms write c2 0 7",
            "450ms read c1 0",
            "500ms reconnect",
        ],
        "code": page.app_state()?["run"]["code"],
    });
    let link = page.eval_js(&format!("potholes.run({request}).link"))?;
    let page = env.open_app(LAPTOP, link.as_str().unwrap_or_default())?;
    trace_response_to_line_250(&page)?;
    env.save_screenshot(&page, "read")
}

fn trace_response_to_line_250(page: &Page) -> Result<()> {
    click_each(page, &["Debug", "Trace the response to c1"])?;
    let (x, top) =
        page.find_element_with_timeout("From line 307, on n1 at 0.516 s", ANSWER_TIMEOUT)?.center();
    let (_, condition) = page.find_element("Line 298 was true")?.center();
    page.scroll_wheel((x, top), condition - top, 0)?;
    click_each(page, &["self.commit_index = 1", "committed = 1"])?;
    page.find_element_with_timeout("From line 250, on n1 at 0.516 s", ANSWER_TIMEOUT).map(drop)
}
