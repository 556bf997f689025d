//! The reading matter that the page downloads after its first screen: while it loads, when it fails, and offline. The labs'
//! source code is downloaded in the same way, on demand.

use serde_json::{Value, json};

use super::faulty_host::{DownloadBehaviour, FaultyStaticHost};
use super::{BrowserTestScenario, TestEnvironment, ensure};
use crate::browser::EmulatedScreen;
use crate::browser::page::{CTRL_MODIFIER, LOAD_TIMEOUT, Page, UI_RESPONSE_TIMEOUT};
use crate::dist::{LAB_SOURCE_FILE_PREFIX, LAZY_LOADED_TEXTS_FILE};
use crate::error::{Error, Result};

pub const SCENARIOS: [BrowserTestScenario; 5] = [
    BrowserTestScenario {
        name: "text-late",
        description: "the first screen does not wait for lessons and other text, which appear when they arrive",
        chromium_flags: &[],
        run: starts_before_lesson_text_downloads,
    },
    BrowserTestScenario {
        name: "text-fails",
        description: "a failed download of the text is reported, and can be retried",
        chromium_flags: &[],
        run: retries_failed_text_download,
    },
    BrowserTestScenario {
        name: "text-progress",
        description: "a saved lesson is neither opened without its text nor forgotten",
        chromium_flags: &[],
        run: keeps_progress_when_download_fails,
    },
    BrowserTestScenario {
        name: "text-offline",
        description: "lessons, failures and definitions that were never opened are available offline",
        chromium_flags: &[],
        run: text_is_available_offline,
    },
    BrowserTestScenario {
        name: "source",
        description: "a lab's source code is downloaded on demand, can be retried, and is then available offline",
        chromium_flags: &[],
        run: downloads_source_on_demand,
    },
];

const SAMPLE_LESSON_URL_FRAGMENT: &str = "lesson=leader-nobody-hears.2";
const JS_IS_SAMPLE_STEP_OPEN: &str = "s.lesson?.name === 'leader-nobody-hears' && s.lesson.step === 1";
const SAMPLE_LESSON_TITLE: &str = "Raft: a partitioned leader";

pub(super) fn follow_link(page: &Page, link: &str) -> Result<()> {
    page.eval_js(&format!("location.hash = {}; true", json!(link))).map(drop)
}

/// Waits until the name or description of something on the screen contains `text`.
pub(super) fn wait_for_text_on_screen(page: &Page, text: &str) -> Result<()> {
    let found = format!("document.getElementById('mirror').innerHTML.includes({})", json!(text));
    page.wait_until(&found, UI_RESPONSE_TIMEOUT, &format!("the text {text:?}")).map(drop)
}

fn starts_before_lesson_text_downloads(env: &TestEnvironment<'_>) -> Result<()> {
    let host = FaultyStaticHost::start(env, DownloadBehaviour::Stall)?;
    let searcher = host.open_app(env, "")?;
    searcher.click_on("Lessons")?;
    searcher.find_element("Loading the lessons…")?;
    env.save_screenshot(&searcher, "home")?;
    searcher.press_key("k", CTRL_MODIFIER)?;
    searcher.type_text("partitioned leader")?;
    searcher.find_element("Loading the lessons, failures and definitions…")?;

    let learner = host.open_app(env, "")?;
    learner.click_on("Isolate the leader")?;
    learner.find_element("When is a write safe?")?;
    follow_link(&learner, SAMPLE_LESSON_URL_FRAGMENT)?;
    learner.find_element("Loading the lesson…")?;
    learner.wait_until_app_state_satisfies("s.lesson?.name === 'lost-write'")?;

    host.set_behaviour(DownloadBehaviour::ServeNormally);
    learner.wait_until_app_state_satisfies(JS_IS_SAMPLE_STEP_OPEN)?;
    wait_for_text_on_screen(&searcher, SAMPLE_LESSON_TITLE)
}

fn retries_failed_text_download(env: &TestEnvironment<'_>) -> Result<()> {
    let host = FaultyStaticHost::start(env, DownloadBehaviour::NotFound)?;
    let browser = host.open_app(env, "")?;
    browser.click_on("Lessons")?;
    browser.find_element("Could not download the lessons. Check your connection.")?;
    env.save_screenshot(&browser, "home")?;

    host.set_behaviour(DownloadBehaviour::CaptivePortal);
    let learner = host.open_app(env, "")?;
    follow_link(&learner, SAMPLE_LESSON_URL_FRAGMENT)?;
    learner.find_element("Could not download the lesson. Check your connection.")?;

    host.set_behaviour(DownloadBehaviour::ServeNormally);
    learner.click_on("Try again")?;
    learner.wait_until_app_state_satisfies(JS_IS_SAMPLE_STEP_OPEN)?;
    browser.click_on("Try again")?;
    browser.find_element(SAMPLE_LESSON_TITLE)?;
    browser.discard_errors()
}

fn keeps_progress_when_download_fails(env: &TestEnvironment<'_>) -> Result<()> {
    let saved = |page: &Page| -> Result<Value> { page.eval_js("localStorage.getItem('potholes')") };
    let host = FaultyStaticHost::start(env, DownloadBehaviour::ServeNormally)?;
    let page = host.open_app(env, SAMPLE_LESSON_URL_FRAGMENT)?;
    let lesson = page.app_state()?["lesson"].clone();
    ensure(lesson["step"] == json!(1), || format!("the app started with the lesson {lesson}"))?;
    let is_saved = "JSON.parse(localStorage.getItem('potholes')).lesson?.[1] === 1";
    page.wait_until(is_saved, UI_RESPONSE_TIMEOUT, "the lesson to be saved")?;

    host.set_behaviour(DownloadBehaviour::NotFound);
    page.navigate_to(&format!("{}index.html", host.server.url()))?;
    page.wait_until(
        "document.getElementById('not-loaded').hidden === false",
        LOAD_TIMEOUT,
        "the error page",
    )?;
    page.wait_until(is_saved, UI_RESPONSE_TIMEOUT, "the lesson to stay saved")?;
    let before = saved(&page)?;
    page.reload()?;
    page.wait_until(
        "document.getElementById('not-loaded').hidden === false",
        LOAD_TIMEOUT,
        "the error page",
    )?;
    ensure(saved(&page)? == before, || "a failed start changed the saved state".to_owned())?;

    host.set_behaviour(DownloadBehaviour::ServeNormally);
    let (x, y) = serde_json::from_value(page.eval_js(
        "((box) => [box.x + box.width / 2, box.y + box.height / 2])\
         (document.getElementById('not-loaded-again').getBoundingClientRect())",
    )?)
    .map_err(|error| Error::BrowserTestFailed(format!("cannot find “Try again”: {error}")))?;
    page.click_and_await_reload(x, y)?;
    page.wait_until_app_started()?;
    page.wait_until_app_state_satisfies(JS_IS_SAMPLE_STEP_OPEN)?;
    page.discard_errors()
}

fn text_is_available_offline(env: &TestEnvironment<'_>) -> Result<()> {
    let page = env.open_app(EmulatedScreen::DESKTOP, "")?;
    page.wait_until("navigator.serviceWorker.ready.then(() => true)", LOAD_TIMEOUT, "the page to be cached")?;
    // The browser's own cache would hide a file that the service worker lacks.
    let cached = format!("caches.match('{LAZY_LOADED_TEXTS_FILE}', {{ ignoreSearch: true }}).then(Boolean)");
    page.wait_until(&cached, UI_RESPONSE_TIMEOUT, "the service worker to cache the text")?;
    env.go_offline();
    page.navigate_to(&format!("{}index.html#{SAMPLE_LESSON_URL_FRAGMENT}", env.app_url()))?;
    page.wait_until_app_started()?;
    page.wait_until_app_state_satisfies(JS_IS_SAMPLE_STEP_OPEN)?;
    page.press_key("k", CTRL_MODIFIER)?;
    page.type_text("fencing token")?;
    wait_for_text_on_screen(&page, "Two clients hold the same lock")?;
    let term = glossary::find_term("fencing token")
        .ok_or_else(|| Error::BrowserTestFailed("no such term".to_owned()))?;
    wait_for_text_on_screen(&page, &term.definition().chars().take(30).collect::<String>())?;
    page.discard_errors()
}

fn downloads_source_on_demand(env: &TestEnvironment<'_>) -> Result<()> {
    const RAFT_SOURCE_FILE: &str = "source-raft.txt";
    const EXPECTED_SOURCE_TEXT: &str = "checks whether this bug is switched on";
    let host = FaultyStaticHost::start_for_file(env, RAFT_SOURCE_FILE, DownloadBehaviour::Stall)?;
    let run = host
        .open_app(env, "")?
        .eval_js("potholes.run({ lab: 'raft', for: '2s', set: { ack_before_fsync: 'on' } }).link")?;
    let link = format!("{}&panel=settings", run.as_str().unwrap_or_default());
    let page = host.open_app(env, &link)?;
    page.scroll_to("Show the code")?;
    page.click_on("Show the code")?;
    page.find_element("Loading the source code…")?;
    host.set_behaviour(DownloadBehaviour::CaptivePortal);
    page.find_element("Could not download the source code. Check your connection.")?;
    host.set_behaviour(DownloadBehaviour::ServeNormally);
    page.click_on("Try again")?;
    wait_for_text_on_screen(&page, EXPECTED_SOURCE_TEXT)?;
    env.save_screenshot(&page, "code")?;

    let page = env.open_app(EmulatedScreen::DESKTOP, &link)?;
    page.wait_until("navigator.serviceWorker.controller !== null", LOAD_TIMEOUT, "the page to be cached")?;
    let cached = format!("caches.match('{RAFT_SOURCE_FILE}', {{ ignoreSearch: true }}).then(Boolean)");
    let requested = format!(
        "performance.getEntriesByType('resource').some((entry) => entry.name.includes('/{LAB_SOURCE_FILE_PREFIX}'))"
    );
    let is_early = page.eval_js(&cached)? == json!(true) || page.eval_js(&requested)? == json!(true);
    ensure(!is_early, || "the source code was downloaded before anyone asked for it".to_owned())?;
    page.scroll_to("Show the code")?;
    page.click_on("Show the code")?;
    page.wait_until(&cached, UI_RESPONSE_TIMEOUT, "the service worker to cache the source code")?;
    env.go_offline();
    page.navigate_to(&format!("{}index.html#{link}", env.app_url()))?;
    page.wait_until_app_started()?;
    page.scroll_to("Show the code")?;
    page.click_on("Show the code")?;
    wait_for_text_on_screen(&page, EXPECTED_SOURCE_TEXT)?;
    page.discard_errors()
}
