//! The module with the other labs, which the page downloads after its first screen: while it loads, when it fails, and offline.
//! The scenario `lost-write` plays the whole first lesson without it.

use serde_json::{Value, json};

use super::faulty_host::{DownloadBehaviour, FaultyStaticHost};
use super::{BrowserTestScenario, TestEnvironment, ensure};
use crate::browser::EmulatedScreen;
use crate::browser::page::{CTRL_MODIFIER, LOAD_TIMEOUT, Page, UI_RESPONSE_TIMEOUT};
use crate::dist::DEFERRED_WASM_FILE;
use crate::error::Result;

pub const SCENARIOS: [BrowserTestScenario; 4] = [
    BrowserTestScenario {
        name: "labs-late",
        description: "the home screen and search work without the other labs, and a lab opens after a slow, failed and retried download",
        chromium_flags: &[],
        run: opens_lab_when_it_arrives,
    },
    BrowserTestScenario {
        name: "labs-at-once",
        description: "a call that cannot wait for the other labs loads them at once, or says why it could not",
        chromium_flags: &[],
        run: loads_synchronously,
    },
    BrowserTestScenario {
        name: "labs-saved",
        description: "a saved run survives a failed download, and the labs of another build are refused",
        chromium_flags: &[],
        run: keeps_saved_run,
    },
    BrowserTestScenario {
        name: "labs-offline",
        description: "labs that were never opened are available offline",
        chromium_flags: &[],
        run: labs_are_available_offline,
    },
];

const RUN_PAXOS: &str = "potholes.run({ lab: 'paxos', for: '1s' })";

fn wait_for_lab(page: &Page, id: &str) -> Result<()> {
    page.wait_until_app_state_satisfies(&format!("s.run.lab === '{id}'")).map(drop)
}

fn wait_for_error_screen(page: &Page, reason: &str) -> Result<()> {
    let shown =
        format!("document.querySelector('#not-loaded:not([hidden])')?.innerText.includes('{reason}')");
    page.wait_until(&shown, LOAD_TIMEOUT, "the error screen").map(drop)
}

fn saved_state(page: &Page) -> Result<Value> {
    page.eval_js("localStorage.getItem('potholes')")
}

/// Drops a run file on the canvas. The app opens it in the same frame, so it calls a placeholder if the lab has not arrived.
fn drop_paxos_run(page: &Page) -> Result<()> {
    page.eval_js(
        "(() => { const dataTransfer = new DataTransfer(); \
         dataTransfer.items.add(new File(['potholes 1\\nlab paxos 2\\nseed 1\\nfor 2s\\n'], 'run.txt')); \
         return document.getElementById('app').dispatchEvent(new DragEvent('drop', { dataTransfer, bubbles: true })) })()",
    )
    .map(drop)
}

fn opens_lab_when_it_arrives(env: &TestEnvironment<'_>) -> Result<()> {
    // While the download stalls, a call into the deferred module would freeze the page.
    let host = FaultyStaticHost::start_for_file(env, DEFERRED_WASM_FILE, DownloadBehaviour::Stall)?;
    let page = host.open_app(env, "")?;
    page.click_on("Lessons")?;
    page.press_key("k", CTRL_MODIFIER)?;
    page.type_text("paxos")?;
    page.find_element("Loading the lessons, failures and definitions…")?;
    page.press_key("Escape", 0)?;
    page.click_on("Labs")?;
    page.click_on("Kafka-style log")?;
    page.find_element("Loading the lab…")?;
    env.save_screenshot(&page, "home")?;
    host.set_behaviour(DownloadBehaviour::CaptivePortal);
    page.find_element("Could not download the lab. Check your connection.")?;
    wait_for_lab(&page, "raft")?;
    host.set_behaviour(DownloadBehaviour::ServeNormally);
    page.click_on("Kafka-style log")?;
    wait_for_lab(&page, "log")
}

fn loads_synchronously(env: &TestEnvironment<'_>) -> Result<()> {
    let host = FaultyStaticHost::start_for_file(env, DEFERRED_WASM_FILE, DownloadBehaviour::NotFound)?;
    let page = host.open_app(env, "")?;
    let response = page.eval_js(RUN_PAXOS)?;
    let is_explained =
        response["error"].as_str().is_some_and(|error| error.contains("could not be downloaded"));
    ensure(is_explained, || format!("without the labs, the response is {response}"))?;

    page.click_on("Isolate the leader")?;
    page.click_on("Continue")?;
    let is_saved = "JSON.parse(localStorage.getItem('potholes')).lesson?.[1] === 1";
    page.wait_until(is_saved, UI_RESPONSE_TIMEOUT, "the lesson to be saved")?;
    // The user tries once more, and then gives up.
    page.eval_js("window.prompts = 0; window.confirm = () => ++prompts < 2; true")?;
    drop_paxos_run(&page)?;
    wait_for_error_screen(&page, "could not be downloaded")?;
    ensure(page.eval_js("prompts")? == json!(2), || "the page did not offer to try again".to_owned())?;
    page.reload()?;
    page.wait_until_app_started()?;
    page.wait_until_app_state_satisfies("s.lesson?.name === 'lost-write' && s.lesson.step === 1")?;

    page.discard_errors()?;
    host.set_behaviour(DownloadBehaviour::ServeNormally);
    drop_paxos_run(&page)?;
    wait_for_lab(&page, "paxos")
}

fn keeps_saved_run(env: &TestEnvironment<'_>) -> Result<()> {
    let host = FaultyStaticHost::start_for_file(env, DEFERRED_WASM_FILE, DownloadBehaviour::ServeNormally)?;
    let page = host.open_app(env, "")?;
    page.eval_js(&format!("location.hash = {RUN_PAXOS}.link"))?;
    page.wait_until(
        "localStorage.getItem('potholes').includes('lab paxos')",
        LOAD_TIMEOUT,
        "the run to be saved",
    )?;

    host.set_behaviour(DownloadBehaviour::NotFound);
    page.navigate_to(&format!("{}index.html", host.server.url()))?;
    wait_for_error_screen(&page, "could not be downloaded")?;
    let before = saved_state(&page)?;
    host.set_behaviour(DownloadBehaviour::OtherBuild);
    page.reload()?;
    wait_for_error_screen(&page, "has been updated")?;
    ensure(saved_state(&page)? == before, || "a failed start changed the saved state".to_owned())?;

    page.discard_errors()?;
    host.set_behaviour(DownloadBehaviour::ServeNormally);
    page.reload()?;
    page.wait_until_app_started()?;
    wait_for_lab(&page, "paxos")
}

fn labs_are_available_offline(env: &TestEnvironment<'_>) -> Result<()> {
    let page = env.open_app(EmulatedScreen::DESKTOP, "")?;
    page.wait_until("navigator.serviceWorker.ready.then(() => true)", LOAD_TIMEOUT, "the page to be cached")?;
    // The browser's own cache would hide a file that the service worker lacks.
    let cached = format!("caches.match('{DEFERRED_WASM_FILE}', {{ ignoreSearch: true }}).then(Boolean)");
    page.wait_until(&cached, UI_RESPONSE_TIMEOUT, "the service worker to cache the labs")?;
    env.go_offline();
    page.reload()?;
    page.wait_until_app_started()?;
    page.click_on("Lessons")?;
    page.click_on("Write your own")?;
    wait_for_lab(&page, "yours")?;
    page.discard_errors()
}
