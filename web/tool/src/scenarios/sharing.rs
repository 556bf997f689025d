//! Tests sharing: the address bar, links with a story, downloads, and storage that several tabs use.

use std::time::Duration;
use std::{fs, thread};

use serde_json::json;

use super::window::{open_paused_lab, step_until_nodes_started};
use super::{BrowserTestScenario, TestEnvironment, ensure};
use crate::browser::EmulatedScreen;
use crate::browser::page::{CTRL_MODIFIER, SHIFT_MODIFIER, UI_RESPONSE_TIMEOUT};
use crate::error::{Error, Result};

pub const SCENARIOS: [BrowserTestScenario; 6] = [
    BrowserTestScenario {
        name: "address",
        description: "the address follows the run: copied it shares what is seen, loaded anew it brings that back",
        chromium_flags: &[],
        run: url_tracks_current_run,
    },
    BrowserTestScenario {
        name: "story",
        description: "a link to a failure opens on what happened, with steps to jump to, and a turn for the reader",
        chromium_flags: &[],
        run: failure_link_shows_explanation,
    },
    BrowserTestScenario {
        name: "two-tabs",
        description: "two tabs keep the progress of both",
        chromium_flags: &[],
        run: two_tabs_merge_progress,
    },
    BrowserTestScenario {
        name: "full",
        description: "that nothing more can be kept is told",
        chromium_flags: &[],
        run: reports_storage_quota_exceeded,
    },
    BrowserTestScenario {
        name: "download",
        description: "an export arrives as a file",
        chromium_flags: &[],
        run: export_downloads_file,
    },
    BrowserTestScenario {
        name: "still",
        description: "nothing but the clock moves where the system asks for that",
        chromium_flags: &[],
        run: respects_reduced_motion,
    },
];

/// A JavaScript expression that simulates a failing Raft run and returns the URL fragment that reopens it. In that run, an
/// injected bug (`ack_before_fsync`) and a crash lose an acknowledged write.
pub(super) const JS_TO_GET_FAILURE_LINK: &str = "window.potholes.run({ lab: 'raft', seed: 3, for: '5400ms', \
    set: { nodes: 3, load: 'off', ack_before_fsync: 'on' }, \
    at: ['1s partition n2 for 1.5s', '1s disk n1 slow 100x', '2s put c1 list=tea', '2.3s crash n1 keep 0', \
         '2.5s restart n1', '2.6s partition n3', '5s get c2 list'] }).link";

/// A script that records the time of every later update to the page's URL in the array `window.writes`, in milliseconds.
const JS_TO_RECORD_URL_UPDATES: &str = "(() => { const write = history.replaceState.bind(history); window.writes = []; \
    history.replaceState = (...all) => { window.writes.push(performance.now()); write(...all) }; return true })()";

fn url_tracks_current_run(env: &TestEnvironment<'_>) -> Result<()> {
    const JS_IS_N2_DOWN: &str = "s.actors.find((a) => a.id === 'n2')?.status === 'down'";
    let page = open_paused_lab(env, EmulatedScreen::DESKTOP)?;
    let steps = page.eval_js("history.length")?;
    page.eval_js(JS_TO_RECORD_URL_UPDATES)?;
    page.click_on("Node n2")?;
    page.click_on("Crash")?;
    page.wait_until_app_state_satisfies(JS_IS_N2_DOWN)?;
    let link = page.app_state()?["link"].as_str().unwrap_or_default().to_owned();
    let names = format!("location.hash.split('&')[0] === {}", json!(format!("#{link}")));
    page.wait_until(&names, UI_RESPONSE_TIMEOUT, "the address to name what is seen")?;
    // The URL follows playback, but its updates are throttled.
    page.press_key(" ", 0)?;
    page.wait_until_app_state_satisfies("s.playing")?;
    thread::sleep(Duration::from_secs(3));
    page.press_key(" ", 0)?;
    page.wait_until_app_state_satisfies("!s.playing")?;
    let often = page.eval_js("Math.min(...window.writes.slice(1).map((at, i) => at - window.writes[i]))")?;
    ensure(often.as_f64().is_some_and(|often| often > 250.0), || format!("written again after {often} ms"))?;
    let now = page.eval_js("history.length")?;
    ensure(now == steps, || format!("{steps} steps of the history became {now}"))?;
    // The URL must open the same view in another browser and after a reload.
    let link = page.app_state()?["link"].as_str().unwrap_or_default().to_owned();
    let names = format!("location.hash.split('&')[0] === {}", json!(format!("#{link}")));
    page.wait_until(&names, UI_RESPONSE_TIMEOUT, "the address to name the new moment")?;
    let copied = page.eval_js("location.href")?;
    let other = env.open_blank_page(EmulatedScreen::DESKTOP)?;
    other.navigate_to(copied.as_str().unwrap_or_default())?;
    other.wait_until_app_started()?;
    other.wait_until_app_state_satisfies(&format!("{JS_IS_N2_DOWN} && s.link === {}", json!(link)))?;
    page.reload()?;
    page.wait_until_app_started()?;
    page.wait_until_app_state_satisfies(&format!("{JS_IS_N2_DOWN} && s.link === {}", json!(link)))?;
    // The `?r=` form, which a server can read, opens the same view.
    let third = env.open_blank_page(EmulatedScreen::PHONE)?;
    third.navigate_to(&format!("{}?r={link}", env.app_url()))?;
    third.wait_until_app_started()?;
    third.wait_until_app_state_satisfies(&format!("{JS_IS_N2_DOWN} && s.link === {}", json!(link))).map(drop)
}

fn failure_link_shows_explanation(env: &TestEnvironment<'_>) -> Result<()> {
    let page = env.open_app(EmulatedScreen::DESKTOP, "")?;
    let link = page.eval_js(JS_TO_GET_FAILURE_LINK)?;
    let link = link.as_str().unwrap_or_default();
    for screen in [EmulatedScreen::DESKTOP, EmulatedScreen::PHONE] {
        let friend = env.open_app(screen, link)?;
        friend.find_element("Client c1's “write tea” was acknowledged and then lost.")?;
        // A phone shows only the first steps. The crash's step may also cover the restart and the partition that follow it.
        let (words, from, to) =
            if screen.has_touch_screen { ("n2 is partitioned", 1.0, 1.1) } else { ("n1 crashes", 2.3, 2.6) };
        let step =
            format!("document.querySelector('#mirror [aria-label*=\"{words}\"][role=button]')?.ariaLabel");
        let chapter = friend.wait_until(&step, UI_RESPONSE_TIMEOUT, "a step of the story")?;
        env.save_screenshot(&friend, if screen.has_touch_screen { "phone" } else { "desk" })?;
        friend.click_on(chapter.as_str().unwrap_or_default())?;
        friend.wait_until_app_state_satisfies(&format!(
            "s.moment.time_ns >= {from}e9 && s.moment.time_ns <= {to}e9"
        ))?;
        friend.click_on("Try it yourself")?;
        friend.wait_until_app_state_satisfies(
            "s.moment.time_ns < 2.3e9 && s.actors.find((a) => a.id === 'n1').status === 'up'",
        )?;
    }
    // The sender's own caption replaces the generated one.
    let said = env.open_app(EmulatedScreen::DESKTOP, &format!("{link}&say=We%20lost%20the%20tea"))?;
    said.find_element("We lost the tea").map(drop)
}

fn two_tabs_merge_progress(env: &TestEnvironment<'_>) -> Result<()> {
    let one = open_paused_lab(env, EmulatedScreen::DESKTOP)?;
    let two = env.open_app_sharing_storage(&one, EmulatedScreen::DESKTOP, env.app_url())?;
    two.click_on("Continue")?;
    step_until_nodes_started(&two)?;
    // Simulate progress saved by a third tab, which neither of these tabs has read.
    let learn = "(() => { const kept = JSON.parse(localStorage.getItem('potholes')); \
        kept.progress['one-liar'] = { done: ['learned elsewhere'], finished: true, predicted: {} }; \
        localStorage.setItem('potholes', JSON.stringify(kept)); return true })()";
    one.wait_until("localStorage.getItem('potholes')", UI_RESPONSE_TIMEOUT, "the window to keep its state")?;
    one.eval_js(learn)?;
    for (page, node) in [(&one, "n2"), (&two, "n3")] {
        if page.app_state()?["first"] == json!(true) {
            page.click_on("Break something")?;
            page.wait_until_app_state_satisfies("!s.first")?;
        }
        page.click_on(&format!("Node {node}"))?;
        page.click_on("Crash")?;
        let both = format!(
            "(({{ run, progress }}) => run.includes('crash {node}') && progress['one-liar']?.finished)\
             (JSON.parse(localStorage.getItem('potholes')))"
        );
        page.wait_until(&both, UI_RESPONSE_TIMEOUT, "the run of this tab and the progress of another")?;
    }
    Ok(())
}

fn reports_storage_quota_exceeded(env: &TestEnvironment<'_>) -> Result<()> {
    let page = open_paused_lab(env, EmulatedScreen::DESKTOP)?;
    // Fill the storage to the last byte.
    page.eval_js(
        "(() => { let text = 'x'.repeat(1 << 22); let n = 0; \
         while (text) { try { localStorage.setItem('full' + n++, text) } catch { text = text.slice(text.length / 2 + 1) } } return n })()",
    )?;
    page.click_on("Node n2")?;
    page.click_on("Crash")?;
    page.find_element("Could not save your progress: the browser's storage for this page is full. To keep it, press ? and choose \
         “Save progress to a file”").map(drop)
}

fn export_downloads_file(env: &TestEnvironment<'_>) -> Result<()> {
    let page = open_paused_lab(env, EmulatedScreen::DESKTOP)?;
    let folder = crate::workspace::temporary_folder("download")?;
    let folder = folder.path();
    page.set_download_folder(folder)?;
    page.press_key("s", CTRL_MODIFIER)?;
    page.click_on("Save")?;

    let deadline = std::time::Instant::now() + UI_RESPONSE_TIMEOUT;
    while std::time::Instant::now() < deadline {
        let files = fs::read_dir(folder).map_err(Error::for_file_operation("reading", folder))?.flatten();
        let whole = |path: std::path::PathBuf| fs::read(path).is_ok_and(|bytes| bytes.ends_with(b"</svg>\n"));
        if files
            .map(|file| file.path())
            .filter(|path| path.extension().is_some_and(|end| end == "svg"))
            .any(whole)
        {
            return Ok(());
        }
        thread::sleep(Duration::from_millis(50));
    }
    Err(Error::BrowserTestFailed("no file arrived".to_owned()))
}

fn respects_reduced_motion(env: &TestEnvironment<'_>) -> Result<()> {
    let switch = "document.querySelector('#mirror [aria-label=\"Reduce motion\"]')";
    for asked in [true, false] {
        let page = env.open_blank_page(EmulatedScreen::DESKTOP)?;
        page.set_reduced_motion(asked)?;
        page.navigate_to(env.app_url())?;
        page.wait_until_app_started()?;
        page.press_key("?", SHIFT_MODIFIER)?;
        page.find_element("Reduce motion")?;
        page.wait_until(switch, UI_RESPONSE_TIMEOUT, "the switch to stand in the page")?;
        let on = page.eval_js(&format!("{switch}.ariaChecked ?? {switch}.ariaPressed"))?;
        ensure(on == json!(asked.to_string()), || format!("the system asks: {asked}; the switch is {on}"))?;
    }
    Ok(())
}
