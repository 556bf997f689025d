//! Tests that the page loads in both themes and on a phone, and that it reports missing WebGL.

use std::time::Duration;

use serde_json::json;

use super::faulty_host::{DownloadBehaviour, FaultyStaticHost};
use super::{BrowserTestScenario, TestEnvironment, ensure};
use crate::browser::EmulatedScreen;
use crate::browser::page::UI_RESPONSE_TIMEOUT;
use crate::error::{Error, Result};

pub const SCENARIOS: [BrowserTestScenario; 7] = [
    BrowserTestScenario {
        name: "loads",
        description: "the page loads, its progress goes away, the program draws",
        chromium_flags: &[],
        run: page_loads_and_draws,
    },
    BrowserTestScenario {
        name: "in-time",
        description: "the first screen needs few bytes, few requests and little memory",
        chromium_flags: &[],
        run: first_load_fits_resource_budget,
    },
    BrowserTestScenario {
        name: "while-loading",
        description: "a new visitor reads the first lesson's first step during the download, and one with a link does not",
        chromium_flags: &[],
        run: shows_first_step_while_loading,
    },
    BrowserTestScenario {
        name: "themes",
        description: "the ground is dark or light as the system asks, from the first moment",
        chromium_flags: &[],
        run: follows_system_theme,
    },
    BrowserTestScenario {
        name: "phone",
        description: "on a phone the window fills the screen and nothing scrolls",
        chromium_flags: &[],
        run: fills_phone_screen,
    },
    BrowserTestScenario {
        name: "mirror",
        description: "what is on the canvas is there for a screen reader, and can be activated by one",
        chromium_flags: &[],
        run: exposes_canvas_to_screen_readers,
    },
    BrowserTestScenario {
        name: "no-webgl",
        description: "without WebGL the page says so, says what helps, and still answers run",
        chromium_flags: &["--disable-gpu", "--disable-3d-apis"],
        run: reports_missing_webgl,
    },
];

/// The bandwidth of the emulated connection, which is 10 Mbit/s.
const EMULATED_BYTES_PER_SECOND: u32 = 1_250_000;
/// The latency of a typical home connection.
const EMULATED_LATENCY: Duration = Duration::from_millis(40);
/// The most that loading the first screen may cost. At 10 Mbit/s, downloading the permitted bytes takes 2.1 s, which leaves 0.9 s
/// of the 3 s target for the app to start.
const FIRST_LOAD_BUDGET: FirstLoadCost = FirstLoadCost {
    transferred_bytes: crate::dist::MAX_FIRST_LOAD_BYTES as u64,
    request_count: 8,
    memory_bytes: 12 << 20,
};

/// The resources that a first visit uses before the app's first screen appears. Times are left out, because they depend on the
/// machine and how busy it is.
#[derive(Clone, Copy, Debug)]
struct FirstLoadCost {
    /// The number of bytes downloaded over the network.
    transferred_bytes: u64,
    /// The number of HTTP requests made.
    request_count: u64,
    /// The size of the WebAssembly memory, in bytes.
    memory_bytes: u64,
}

impl FirstLoadCost {
    /// Fails if the bytes transferred, the request count or the memory size exceeds its limit in [`FIRST_LOAD_BUDGET`].
    fn check_within_budget(self) -> Result<()> {
        for (used, limit, what) in [
            (self.transferred_bytes, FIRST_LOAD_BUDGET.transferred_bytes, "bytes over the network"),
            (self.request_count, FIRST_LOAD_BUDGET.request_count, "requests"),
            (self.memory_bytes, FIRST_LOAD_BUDGET.memory_bytes, "bytes of memory"),
        ] {
            ensure(used <= limit, || format!("the first screen needs {used} {what}; the limit is {limit}"))?;
        }
        Ok(())
    }
}

fn page_loads_and_draws(env: &TestEnvironment<'_>) -> Result<()> {
    let page = env.open_app(EmulatedScreen::DESKTOP, "")?;
    page.wait_two_frames()?;
    let exported = page.eval_js("Object.keys(window.potholes).sort().join()")?;
    ensure(exported == json!("locate,run,state"), || format!("window.potholes has {exported}"))?;
    page.wait_until(
        "document.querySelectorAll('#mirror > *').length",
        UI_RESPONSE_TIMEOUT,
        "anything with a name on screen",
    )?;
    // A blank canvas compresses to a tiny PNG.
    let picture = page.screenshot()?;
    ensure(picture.len() > 4000, || {
        format!("the picture has only {} bytes: is anything drawn?", picture.len())
    })?;
    // The first `getContext` call decides this, and eframe would use the browser's default.
    let multisampled =
        page.eval_js("document.getElementById('app').getContext('webgl2').getContextAttributes().antialias")?;
    ensure(multisampled == json!(false), || "the canvas takes several samples a pixel".to_owned())?;
    let elsewhere = page.eval_js(&format!(
        "performance.getEntriesByType('resource').map((e) => e.name).filter((n) => !n.startsWith({}))",
        json!(env.app_url())
    ))?;
    ensure(elsewhere == json!([]), || format!("the page asked elsewhere: {elsewhere}"))
}

/// Checks that a first visit stays within [`FIRST_LOAD_BUDGET`]. It also prints how long the visitor waits, but those times never
/// fail the scenario. A separate test, `app/tests/window/startup.rs`, limits the allocations made before the first frame.
fn first_load_fits_resource_budget(env: &TestEnvironment<'_>) -> Result<()> {
    let page = env.open_blank_page(EmulatedScreen::DESKTOP)?;
    page.throttle_network(EMULATED_BYTES_PER_SECOND, EMULATED_LATENCY)?;
    page.start_cpu_measurement()?;
    page.navigate_to(env.app_url())?;
    // The progress bar disappears when the app starts, and the first screen appears one frame later. Use an observer, because
    // polling every frame would force a hundred extra frames and inflate the CPU time.
    let by_the_clock = page.eval_js(
        "new Promise((done) => { const look = () => document.querySelector('section.over:not([hidden])') \
         || requestAnimationFrame(() => requestAnimationFrame(() => done(performance.now() / 1000))); \
         new MutationObserver(look).observe(document.body, { subtree: true, attributeFilter: ['hidden'] }); look(); })",
    )?;
    let work = page.cpu_seconds()?;
    page.wait_until_app_started()?;
    // The scenarios `text-late` and `lost-write` show that the first screen needs neither the reading matter nor the other labs.
    let transfers = page.eval_js(
        "['navigation', 'resource'].flatMap((kind) => performance.getEntriesByType(kind)) \
         .filter((entry) => !/reading[.]txt|labs[.]wasm/.test(entry.name)).map((entry) => entry.transferSize)",
    )?;
    let transfers: Vec<u64> = serde_json::from_value(transfers).map_err(|error| {
        Error::BrowserTestFailed(format!("the browser did not report transfer sizes: {error}"))
    })?;
    let cost = FirstLoadCost {
        transferred_bytes: transfers.iter().sum(),
        request_count: transfers.len() as u64,
        memory_bytes: page.wasm_memory_bytes()?,
    };
    let loading = cost.transferred_bytes as f64 / f64::from(EMULATED_BYTES_PER_SECOND);
    println!(
        "        {} bytes in {} requests, {} bytes of memory",
        cost.transferred_bytes, cost.request_count, cost.memory_bytes
    );
    println!(
        "        benchmark: first screen after {:.1} s at 10 Mbit/s ({loading:.1} s loading, {work:.1} s CPU); {:.1} s elapsed here",
        loading + work,
        by_the_clock.as_f64().unwrap_or(f64::NAN)
    );
    cost.check_within_budget()
}

fn shows_first_step_while_loading(env: &TestEnvironment<'_>) -> Result<()> {
    const SHOWN_TEXTS: &str = "[...document.querySelectorAll('#first-step p')].filter((it) => it.checkVisibility()).map((it) => it.textContent)";
    let host = FaultyStaticHost::start_for_file(env, crate::dist::WASM_FILE, DownloadBehaviour::Stall)?;
    let open = |screen, link: &str, name: &str| {
        let page = env.open_blank_page(screen)?;
        page.navigate_to(&format!("{}{link}", host.server.url()))?;
        env.save_screenshot(&page, name)?;
        page.eval_js(SHOWN_TEXTS).map(|texts| (page, texts))
    };
    let (_, texts) = open(EmulatedScreen::DESKTOP, "#lesson=leader-nobody-hears.1", "link")?;
    ensure(texts == json!([]), || format!("a link shows {texts}"))?;
    open(EmulatedScreen { prefers_dark: true, ..EmulatedScreen::PHONE }, "", "phone")?;
    let (page, texts) = open(EmulatedScreen { prefers_dark: false, ..EmulatedScreen::DESKTOP }, "", "desk")?;
    ensure(texts.as_array().map(Vec::len) == Some(2), || format!("a first visit shows {texts}"))?;
    host.set_behaviour(DownloadBehaviour::ServeNormally);
    page.wait_until_app_started()?;
    let is_same =
        format!("{texts}.every((text) => document.getElementById('mirror').innerHTML.includes(text))");
    page.wait_until(&is_same, UI_RESPONSE_TIMEOUT, "the app to show the same words").map(drop)
}

fn follows_system_theme(env: &TestEnvironment<'_>) -> Result<()> {
    for (prefers_dark, ground) in [(true, "rgb(15, 20, 25)"), (false, "rgb(243, 245, 248)")] {
        let page = env.open_blank_page(EmulatedScreen { prefers_dark, ..EmulatedScreen::DESKTOP })?;
        page.navigate_to(env.app_url())?;
        let before = page.eval_js("getComputedStyle(document.body).backgroundColor")?;
        ensure(before == json!(ground), || {
            format!("before the program the ground is {before}, not {ground}")
        })?;
        page.wait_until_app_started()?;
        let after = page.eval_js("getComputedStyle(document.body).backgroundColor")?;
        ensure(after == json!(ground), || format!("with the program the ground is {after}, not {ground}"))?;
    }
    Ok(())
}

fn fills_phone_screen(env: &TestEnvironment<'_>) -> Result<()> {
    let page = env.open_app(EmulatedScreen::PHONE, "")?;
    let sizes = page.eval_js(
        "(() => { const c = document.getElementById('app').getBoundingClientRect(); \
         return [c.x, c.y, c.width, c.height, document.documentElement.scrollHeight, innerWidth, innerHeight] })()",
    )?;
    ensure(sizes == json!([0, 0, 390, 844, 844, 390, 844]), || format!("the canvas lies {sizes}"))?;
    let pixels = page.eval_js("(({ width, height }) => [width, height])(document.getElementById('app'))")?;
    ensure(pixels == json!([780, 1688]), || {
        format!("the canvas has {pixels} pixels: the picture is blurred")
    })?;
    let touch = page.eval_js("getComputedStyle(document.getElementById('app')).touchAction")?;
    ensure(touch == json!("none"), || format!("touch-action is {touch}: the browser takes gestures"))
}

fn exposes_canvas_to_screen_readers(env: &TestEnvironment<'_>) -> Result<()> {
    let page = env.open_app(EmulatedScreen::DESKTOP, "")?;
    let button = "[...document.querySelectorAll('#mirror [role=button]:not([aria-disabled])')]\
                  .find((e) => e.ariaLabel && window.potholes.locate(e.ariaLabel))";
    page.wait_until(&format!("Boolean({button})"), UI_RESPONSE_TIMEOUT, "a button in the mirror")?;
    // The mirror element must be positioned over its widget.
    let apart = page.eval_js(&format!(
        "(() => {{ const e = {button}, b = e.getBoundingClientRect(), at = window.potholes.locate(e.ariaLabel); \
         return Math.max(Math.abs(b.x - at.x), Math.abs(b.y - at.y), Math.abs(b.width - at.w)) }})()"
    ))?;
    ensure(apart.as_f64().is_some_and(|apart| apart <= 2.0), || format!("{apart} pixels apart"))?;
    // Pointer events must pass through to the canvas.
    let hit = page.eval_js(&format!(
        "(() => {{ const b = {button}.getBoundingClientRect(); \
         return document.elementFromPoint(b.x + b.width / 2, b.y + b.height / 2).id }})()"
    ))?;
    ensure(hit == json!("app"), || format!("a click would hit {hit}"))?;
    // Activate it as a screen reader would. The mirror forwards the click to the app.
    page.wait_until_app_state_satisfies("s.first")?;
    let pressed = "[...document.querySelectorAll('#mirror [role]')].find((e) => e.ariaLabel === 'Break something')?.click()";
    page.eval_js(&format!("{pressed}; true"))?;
    page.wait_until_app_state_satisfies("!s.first")?;
    let named = page.eval_js("[...document.querySelectorAll('#mirror [role]')].every((e) => e.ariaLabel)")?;
    ensure(named == json!(true), || "something in the mirror has no name".to_owned())
}

fn reports_missing_webgl(env: &TestEnvironment<'_>) -> Result<()> {
    let page = env.open_blank_page(EmulatedScreen::DESKTOP)?;
    page.navigate_to(env.app_url())?;
    let words = page.wait_until(
        "!document.getElementById('no-webgl').hidden && document.getElementById('no-webgl').innerText",
        UI_RESPONSE_TIMEOUT,
        "the page to say that WebGL is missing",
    )?;
    let words = words.as_str().unwrap_or_default();
    for needed in ["WebGL", "hardware acceleration", "cargo run"] {
        ensure(words.contains(needed), || format!("the message does not speak of {needed}: {words}"))?;
    }
    let answer = page.wait_until(
        "window.potholes?.run('nonsense')",
        UI_RESPONSE_TIMEOUT,
        "window.potholes without a window",
    )?;
    ensure(answer.as_str().is_some_and(|answer| answer.contains("\"error\"")), || {
        format!("it answered {answer}")
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_first_screen_over_any_budget_is_refused() {
        assert!(FIRST_LOAD_BUDGET.check_within_budget().is_ok());
        for (cost, words) in [
            (
                FirstLoadCost {
                    transferred_bytes: FIRST_LOAD_BUDGET.transferred_bytes + 1,
                    ..FIRST_LOAD_BUDGET
                },
                "over the network",
            ),
            (
                FirstLoadCost { request_count: FIRST_LOAD_BUDGET.request_count + 1, ..FIRST_LOAD_BUDGET },
                "requests",
            ),
            (
                FirstLoadCost { memory_bytes: FIRST_LOAD_BUDGET.memory_bytes + 1, ..FIRST_LOAD_BUDGET },
                "of memory",
            ),
        ] {
            let error = cost.check_within_budget().unwrap_err().to_string();
            assert!(error.contains(words), "{error}");
        }
    }
}
