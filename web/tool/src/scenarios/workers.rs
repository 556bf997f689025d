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

/// Records the workers' responses in `responses`, and the modules that they receive in `modules`.
pub(super) fn record_messages(page: &Page) -> Result<()> {
    page.eval_js(
        "window.responses = [], window.modules = new Set(), window.Worker = class extends Worker { \
         constructor(...args) { super(...args); this.addEventListener('message', ({ data }) => responses.push(data)); } \
         postMessage(data) { if (Array.isArray(data)) data.forEach((it) => modules.add(it)); super.postMessage(data); } }, true",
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
    let count = page.eval_js("[...modules].filter((it) => it instanceof WebAssembly.Module).length")?;
    ensure(count == 2, || format!("the workers received {count} distinct modules instead of 2"))
}
