//! Tests the crash screen, which reports a panic and offers to restart with or without the run.

use serde_json::json;

use super::window::open_paused_lab;
use super::{BrowserTestScenario, TestEnvironment, ensure};
use crate::browser::EmulatedScreen;
use crate::browser::page::{Page, UI_RESPONSE_TIMEOUT};
use crate::error::Result;

pub const SCENARIOS: [BrowserTestScenario; 2] = [
    BrowserTestScenario {
        name: "panic",
        description: "a panic is told in words, and its link reopens the run",
        chromium_flags: &[],
        run: panic_shows_crash_screen,
    },
    BrowserTestScenario {
        name: "without-it",
        description: "after a panic the window begins without the run, keeps the progress, and gives the run back when asked",
        chromium_flags: &[],
        run: restarts_fresh_after_app_panic,
    },
];

// Importing the same URL again returns the module that the page has already loaded.
const JS_TO_TRIGGER_PANIC: &str = "(() => { const script = performance.getEntriesByType('resource').map((e) => e.name)\
                     .find((n) => n.includes('/potholes.js?v=')); \
                     return import(script).then((m) => { try { m.break_on_purpose('on purpose') } catch {} return true }) })()";

/// Clicks the link with the DOM ID `id` on the crash screen, and waits for the app to restart.
fn click_crash_screen_link(page: &Page, id: &str) -> Result<()> {
    let at = page.eval_js(&format!(
        "(({{ x, y, width, height }}) => [x + width / 2, y + height / 2])\
         (document.getElementById('{id}').getBoundingClientRect())"
    ))?;
    let (x, y) = (at[0].as_f64().unwrap_or_default(), at[1].as_f64().unwrap_or_default());
    page.click_and_await_reload(x, y)?;
    page.wait_until_app_started()
}

fn restarts_fresh_after_app_panic(env: &TestEnvironment<'_>) -> Result<()> {
    const JS_IS_N2_DOWN: &str = "s.actors.find((a) => a.id === 'n2')?.status === 'down'";
    let page = open_paused_lab(env, EmulatedScreen::DESKTOP)?;
    page.click_on("Node n2")?;
    page.click_on("Crash")?;
    page.wait_until_app_state_satisfies(JS_IS_N2_DOWN)?;
    page.eval_js(JS_TO_TRIGGER_PANIC)?;
    page.wait_until(
        "!document.getElementById('crashed').hidden",
        UI_RESPONSE_TIMEOUT,
        "the page to tell of the crash",
    )?;
    page.discard_errors()?;
    click_crash_screen_link(&page, "crashed-fresh")?;
    page.wait_until_app_state_satisfies("s.first")?;
    page.click_on("Reopen the run")?;
    page.wait_until_app_state_satisfies(JS_IS_N2_DOWN)?;
    // Once the run has been painted, the crash counter is cleared.
    page.wait_until(
        "localStorage.getItem('potholes-stops') === null",
        UI_RESPONSE_TIMEOUT,
        "the count of stops to go",
    )?;
    page.discard_errors()
}

fn panic_shows_crash_screen(env: &TestEnvironment<'_>) -> Result<()> {
    let page = env.open_app(EmulatedScreen::DESKTOP, "")?;
    page.eval_js(JS_TO_TRIGGER_PANIC)?;
    let words = page.wait_until(
        "!document.getElementById('crashed').hidden && document.getElementById('crashed').innerText",
        UI_RESPONSE_TIMEOUT,
        "the page to tell of the crash",
    )?;
    ensure(words.as_str().is_some_and(|words| words.contains("on purpose")), || format!("it says {words}"))?;
    page.discard_errors()?;
    let link = page.eval_js("document.getElementById('crashed-again').hash")?;
    ensure(link.as_str().is_some_and(|link| link.len() > 1), || format!("the link is {link}"))?;
    click_crash_screen_link(&page, "crashed-again")?;
    // The address bar adds the options that describe the view.
    let again = page.eval_js("location.hash.split('&')[0]")?;
    ensure(again == link || again == json!(""), || format!("reopened at {again}, not at {link}"))?;
    page.discard_errors()
}
