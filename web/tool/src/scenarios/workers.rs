//! Tests the Web Workers of the search for failures.

use super::analysis_tools::SLOW_ANALYSIS_TIMEOUT;
use super::faulty_host::{DownloadBehaviour, FaultyStaticHost};
use super::window::open_paused_lab;
use super::{BrowserTestScenario, TestEnvironment, ensure};
use crate::browser::EmulatedScreen;
use crate::browser::page::{LOAD_TIMEOUT, Page};
use crate::dist::DEFERRED_WASM_FILE;
use crate::error::Result;

pub const SCENARIOS: [BrowserTestScenario; 2] = [
    BrowserTestScenario {
        name: "workers",
        description: "a Web Worker runs jobs of the search",
        chromium_flags: &[],
        run: search_uses_workers,
    },
    BrowserTestScenario {
        name: "workers-share",
        description: "workers run a deferred lab from the page's compiled modules, without downloading it again",
        chromium_flags: &[],
        run: workers_share_modules,
    },
];

/// Records the workers' responses in `responses`, and the list of modules that each receives in `moduleLists`.
pub(super) fn record_messages(page: &Page) -> Result<()> {
    page.eval_js(
        "window.responses = [], window.moduleLists = [], window.Worker = class extends Worker { \
         constructor(...args) { super(...args); this.addEventListener('message', ({ data }) => responses.push(data)); } \
         postMessage(data) { if (Array.isArray(data)) moduleLists.push(data); super.postMessage(data); } }, true",
    )
    .map(drop)
}

fn search_with_workers(page: &Page) -> Result<()> {
    record_messages(page)?;
    page.click_on("Break it for me")?;
    expect_results(page)
}

/// Checks that workers have returned results since [`record_messages`], and that none has failed.
pub(super) fn expect_results(page: &Page) -> Result<()> {
    // A worker that has failed responds with null, and then stops.
    page.wait_until(
        "responses.length >= 5 || responses.includes(null)",
        SLOW_ANALYSIS_TIMEOUT,
        "results from a worker",
    )?;
    ensure(page.eval_js("responses.includes(null)")? == false, || "a worker has failed".to_owned())
}

fn search_uses_workers(env: &TestEnvironment<'_>) -> Result<()> {
    let page = open_paused_lab(env, EmulatedScreen::DESKTOP)?;
    search_with_workers(&page)
}

fn workers_share_modules(env: &TestEnvironment<'_>) -> Result<()> {
    let host = FaultyStaticHost::start_for_file(env, DEFERRED_WASM_FILE, DownloadBehaviour::ServeNormally)?;
    let page = host.open_app(env, "")?;
    page.click_on("Lessons")?;
    page.find_element_with_timeout("Core course", LOAD_TIMEOUT)?;
    page.click_on("Labs")?;
    page.click_on("Kafka-style log")?;
    page.wait_until_app_state_satisfies("s.run.lab === 'log'")?;
    host.set_behaviour(DownloadBehaviour::NotFound);
    search_with_workers(&page)?;

    let each =
        page.eval_js("moduleLists[0].filter((module) => module instanceof WebAssembly.Module).length")?;
    let distinct = page.eval_js("new Set(moduleLists.flat()).size")?;
    ensure(each.as_u64() > Some(1) && distinct == each, || {
        format!("the first worker received {each} modules, and all workers received {distinct} distinct ones")
    })
}
