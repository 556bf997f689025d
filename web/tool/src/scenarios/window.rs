//! Tests the main window with mouse, touch and keyboard input.

use serde_json::{Value, json};

use super::{BrowserTestScenario, ErrorMonitoredPage, TestEnvironment, ensure};
use crate::browser::EmulatedScreen;
use crate::browser::page::{CTRL_MODIFIER, MouseButton, Page, Rect, SHIFT_MODIFIER, UI_RESPONSE_TIMEOUT};
use crate::error::{Error, Result};

pub const SCENARIOS: [BrowserTestScenario; 12] = [
    BrowserTestScenario {
        name: "first-screen",
        description: "a newcomer sees one sentence and one button, and the button begins the lesson",
        chromium_flags: &[],
        run: welcome_screen_starts_lesson,
    },
    BrowserTestScenario {
        name: "crash-node",
        description: "a node is crashed by clicking it, and restarted, and that is undone",
        chromium_flags: &[],
        run: crashes_and_restarts_node,
    },
    BrowserTestScenario {
        name: "draw-cut",
        description: "a line drawn with the mouse cuts the links it crosses, and the chip mends them",
        chromium_flags: &[],
        run: draws_and_heals_partition,
    },
    BrowserTestScenario {
        name: "touch",
        description: "on a phone a finger draws a cut, taps a node and crashes it",
        chromium_flags: &[],
        run: handles_touch_input,
    },
    BrowserTestScenario {
        name: "zoom",
        description: "two fingers, or the wheel with Ctrl, make the cluster larger; the page itself stays as it is",
        chromium_flags: &[],
        run: zooms_cluster,
    },
    BrowserTestScenario {
        name: "back-in-time",
        description: "time goes back by key, by button and by the scrubber, and forward again",
        chromium_flags: &[],
        run: rewinds_time,
    },
    BrowserTestScenario {
        name: "palette",
        description: "Ctrl+K and Ctrl+P open the palette instead of the browser's own, from wherever the focus is",
        chromium_flags: &[],
        run: shortcuts_open_command_palette,
    },
    BrowserTestScenario {
        name: "link",
        description: "a copied link opens the same run at the same moment in a new page",
        chromium_flags: &[],
        run: link_restores_playback_position,
    },
    BrowserTestScenario {
        name: "kept",
        description: "what was done is there again at the next visit, also when a link was opened first",
        chromium_flags: &[],
        run: state_survives_reload,
    },
    BrowserTestScenario {
        name: "quick-reload",
        description: "a reload right after a command keeps it, even if the address has not caught up",
        chromium_flags: &[],
        run: command_survives_immediate_reload,
    },
    BrowserTestScenario {
        name: "back",
        description: "the browser's Back shows the run that was open before, as it was left, and Forward the other again",
        chromium_flags: &[],
        run: browser_back_restores_run,
    },
    BrowserTestScenario {
        name: "page-addresses",
        description: "each page has an address that survives a reload, and Back returns to the previous page",
        chromium_flags: &[],
        run: pages_have_addresses,
    },
];

/// Opens the app and clicks through its welcome screen to the main view. Returns the page with the simulation paused late enough
/// that all nodes have started.
pub fn open_paused_lab(env: &TestEnvironment<'_>, screen: EmulatedScreen) -> Result<ErrorMonitoredPage> {
    let page = env.open_app(screen, "")?;
    page.click_on("Break something")?;
    page.wait_until_app_state_satisfies("!s.first")?;
    pause_playback(&page)?;
    step_until_nodes_started(&page)?;
    Ok(page)
}

/// Steps the paused run forward until more than 2 s of simulated time have passed, by which time all nodes have started.
pub fn step_until_nodes_started(page: &Page) -> Result<()> {
    for _ in 0..60 {
        if page.app_state()?["moment"]["time_ns"].as_f64().is_some_and(|now| now > 2e9) {
            break;
        }
        page.press_key("ArrowRight", SHIFT_MODIFIER)?;
        page.wait_until_app_state_satisfies("!s.playing")?;
    }
    page.wait_until_app_state_satisfies("s.moment.time_ns > 2e9").map(drop)
}

/// A JavaScript expression that finds an active network partition in the app state `s`. The list `s.broken` describes both active
/// faults and injected bugs, so the expression looks for the ` | ` that separates the sides of a partition.
const FIND_ACTIVE_PARTITION_JS: &str = "s.broken.find((b) => b.includes(' | '))";

/// Pauses the run.
pub fn pause_playback(page: &Page) -> Result<()> {
    if page.app_state()?["playing"] == json!(true) {
        page.click_on("Pause")?;
    }
    page.wait_until_app_state_satisfies("!s.playing").map(drop)
}

/// Waits until some node is the leader, and returns its ID, such as `n1`.
pub fn current_leader(page: &Page) -> Result<String> {
    let name = page.wait_until_app_state_satisfies("s.actors.find((a) => a.role === 'leader')?.id")?;
    Ok(name.as_str().unwrap_or_default().to_owned())
}

fn node_rect(page: &Page, node: &str) -> Result<Rect> {
    page.find_element(&format!("Node {node}"))
}

/// Returns the ends of a vertical line between n1 and n2 on the welcome screen, where the nodes form a row. It crosses the link
/// between them and the arch from n1 to n3, so dragging along it isolates n1.
fn partition_drag_endpoints(page: &Page) -> Result<[(f64, f64); 2]> {
    let (left, y) = node_rect(page, "n1")?.center();
    let (right, _) = node_rect(page, "n2")?.center();

    let x = (left + right) / 2.0;
    let distance = right - left;
    Ok([(x, y - 0.58 * distance), (x, y + 0.2 * distance)])
}

fn scheduled_command_texts(app_state: &Value) -> Vec<String> {
    let all = app_state["run"]["commands"].as_array();
    all.into_iter().flatten().filter_map(|timed| timed["command"].as_str().map(str::to_owned)).collect()
}

fn welcome_screen_starts_lesson(env: &TestEnvironment<'_>) -> Result<()> {
    let page = env.open_app(EmulatedScreen::DESKTOP, "")?;
    page.find_element("Three servers store one shopping list. The leader wears the crown.")?;
    page.wait_until_app_state_satisfies("s.first && s.playing")?;
    ensure(!page.is_element_shown("Pause")?, || "the first screen has controls".to_owned())?;
    let live = page.eval_js("document.getElementById('live').getAttribute('aria-live')")?;
    ensure(live == json!("polite"), || format!("the live line is {live}"))?;
    page.click_on("Isolate the leader")?;
    page.wait_until_app_state_satisfies(&format!(
        "!s.first && s.lesson?.name === 'lost-write' && {FIND_ACTIVE_PARTITION_JS}"
    ))?;
    page.find_element("When is a write safe?")?;
    page.wait_until(
        "document.getElementById('live').textContent",
        UI_RESPONSE_TIMEOUT,
        "the story to be told aloud",
    )
    .map(drop)
}

fn crashes_and_restarts_node(env: &TestEnvironment<'_>) -> Result<()> {
    let page = open_paused_lab(env, EmulatedScreen::DESKTOP)?;
    page.click_on("Node n2")?;
    page.wait_until_app_state_satisfies("s.selection?.actors?.join() === 'n2'")?;
    page.click_on("Crash")?;
    page.wait_until_app_state_satisfies("s.actors.find((a) => a.id === 'n2').status === 'down'")?;
    page.press_key("c", 0)?;
    page.wait_until_app_state_satisfies("s.actors.find((a) => a.id === 'n2').status === 'up'")?;
    page.press_key("z", CTRL_MODIFIER)?;
    page.wait_until_app_state_satisfies("s.actors.find((a) => a.id === 'n2').status === 'down'")?;
    let (x, y) = node_rect(&page, "n3")?.center();
    page.click(x, y, MouseButton::Right)?;
    // A card may have a “Crash” button too, and the menu may cover it. The menu's is next to the pointer.
    let nearest = format!(
        "[...document.querySelectorAll('#mirror [aria-label=Crash]')].map((it) => it.getBoundingClientRect()) \
         .map((box) => [box.x + box.width / 2, box.y + box.height / 2, Math.hypot(box.x - {x}, box.y - {y})]) \
         .find((item) => item[2] < 60)"
    );
    let item = page.wait_until(&nearest, UI_RESPONSE_TIMEOUT, "the menu's first item")?;
    page.click(item[0].as_f64().unwrap_or(x), item[1].as_f64().unwrap_or(y), MouseButton::Left)?;
    page.wait_until_app_state_satisfies("s.actors.find((a) => a.id === 'n3').status === 'down'").map(drop)
}

/// Partitions the leader from the other two nodes by dragging the pointer across its links. It is meant for the welcome screen,
/// while the simulation is playing.
fn isolate_leader_by_dragging(page: &Page) -> Result<()> {
    let leader = current_leader(page)?;
    ensure(leader == "n1", || format!("the leader is {leader}"))?;
    page.drag(&partition_drag_endpoints(page)?)?;
    page.wait_until_app_state_satisfies(FIND_ACTIVE_PARTITION_JS)?;
    let state = page.app_state()?;
    let cuts =
        scheduled_command_texts(&state).iter().filter(|command| command.starts_with("partition")).count();
    ensure(cuts >= 1, || format!("no cut among {:?}", scheduled_command_texts(&state)))
}

fn draws_and_heals_partition(env: &TestEnvironment<'_>) -> Result<()> {
    let page = env.open_app(EmulatedScreen::DESKTOP, "")?;
    isolate_leader_by_dragging(&page)?;
    page.click_on("Leave the lesson")?;
    let broken = page.wait_until_app_state_satisfies(FIND_ACTIVE_PARTITION_JS)?;
    page.click_on(&format!("reconnect {}", broken.as_str().unwrap_or_default()))?;
    page.wait_until_app_state_satisfies(&format!("!({FIND_ACTIVE_PARTITION_JS})")).map(drop)
}

fn handles_touch_input(env: &TestEnvironment<'_>) -> Result<()> {
    let first = env.open_app(EmulatedScreen::PHONE, "")?;
    isolate_leader_by_dragging(&first)?;
    let page = open_paused_lab(env, EmulatedScreen::PHONE)?;
    page.click_on("Node n2")?;
    page.wait_until_app_state_satisfies("s.selection?.actors?.join() === 'n2'")?;
    page.click_on("Crash")?;
    page.wait_until_app_state_satisfies("s.actors.find((a) => a.id === 'n2').status === 'down'").map(drop)
}

fn zooms_cluster(env: &TestEnvironment<'_>) -> Result<()> {
    let apart = |page: &Page| -> Result<f64> {
        let ((ax, ay), (bx, by)) = (node_rect(page, "n1")?.center(), node_rect(page, "n2")?.center());
        Ok((ax - bx).hypot(ay - by))
    };
    for screen in [EmulatedScreen::PHONE, EmulatedScreen::DESKTOP] {
        let page = open_paused_lab(env, screen)?;
        let before = apart(&page)?;
        let middle = page.find_element("Cluster")?.center();
        if screen.has_touch_screen {
            page.pinch(middle, 80.0, 200.0)?
        } else {
            page.scroll_wheel(middle, -240.0, CTRL_MODIFIER)?
        }
        page.wait_two_frames()?;
        let after = apart(&page)?;
        ensure(after > before * 1.3, || format!("n1 and n2 were {before:.0} apart and are {after:.0}"))?;
        let still = page.eval_js("[visualViewport.scale, scrollX, scrollY]")?;
        ensure(still == json!([1, 0, 0]), || format!("the page itself was scaled or scrolled: {still}"))?;
    }
    Ok(())
}

fn rewinds_time(env: &TestEnvironment<'_>) -> Result<()> {
    let page = open_paused_lab(env, EmulatedScreen::DESKTOP)?;
    let time = |page: &Page| -> Result<f64> {
        page.app_state()?["moment"]["time_ns"]
            .as_f64()
            .ok_or_else(|| Error::BrowserTestFailed("no moment".to_owned()))
    };
    let start = time(&page)?;
    page.click_on("Step back")?;
    page.wait_until_app_state_satisfies("s.past")?;
    for _ in 0..5 {
        page.press_key("ArrowLeft", 0)?;
    }
    let stepped = time(&page)?;
    ensure(stepped < start, || format!("from {start} ns six steps back to {stepped} ns"))?;
    page.press_key("ArrowLeft", SHIFT_MODIFIER)?;
    let event = time(&page)?;
    ensure(event <= stepped, || format!("from {stepped} ns one event back to {event} ns"))?;
    page.click_on("Step forward")?;
    let on = time(&page)?;
    ensure(on >= event, || format!("from {event} ns a step on to {on} ns"))?;
    let run = page.find_element("Timeline, current time")?;
    let at = |share: f64| (run.x + run.width * share, run.y + run.height / 2.0);
    page.drag(&[at(0.4), at(0.3), at(0.2)])?;
    let scrubbed = time(&page)?;
    ensure(scrubbed < start * 0.6, || format!("the scrubber went from {start} ns to {scrubbed} ns"))?;
    page.press_key("End", 0)?;
    page.wait_until_app_state_satisfies("!s.past")?;
    let end = time(&page)?;
    ensure((end - start).abs() < 1.0, || format!("the end is at {end} ns, and was at {start} ns"))?;
    page.press_key("Home", 0)?;
    page.wait_until_app_state_satisfies("s.past && s.moment.time_ns < 1e9").map(drop)
}

fn shortcuts_open_command_palette(env: &TestEnvironment<'_>) -> Result<()> {
    let page = open_paused_lab(env, EmulatedScreen::DESKTOP)?;
    let prevented = "window.prevented = []; \
        addEventListener('keydown', (e) => { if (e.ctrlKey) setTimeout(() => window.prevented.push(e.key + e.defaultPrevented)) }, true); true";
    page.eval_js(prevented)?;
    page.press_key("k", CTRL_MODIFIER)?;
    page.wait_two_frames()?;
    page.type_text("crash n2")?;
    page.press_key("Enter", 0)?;
    page.wait_until_app_state_satisfies("s.actors.find((a) => a.id === 'n2').status === 'down'")?;
    page.press_key("p", CTRL_MODIFIER)?;
    page.wait_two_frames()?;
    page.type_text("crash n3")?;
    page.press_key("Enter", 0)?;
    page.wait_until_app_state_satisfies("s.actors.find((a) => a.id === 'n3').status === 'down'")?;
    // Repeat with the focus outside the canvas, as after a click on one of the page's messages.
    page.eval_js("document.activeElement.blur(); true")?;
    page.press_key("k", CTRL_MODIFIER)?;
    page.wait_two_frames()?;
    page.type_text("restart n2")?;
    page.press_key("Enter", 0)?;
    page.wait_until_app_state_satisfies("s.actors.find((a) => a.id === 'n2').status === 'up'")?;
    let prevented = page.eval_js("window.prevented.filter((k) => k[0] === 'k' || k[0] === 'p').join()")?;
    ensure(prevented == json!("ktrue,ptrue,ktrue"), || {
        format!("the browser's own was kept from it: {prevented}")
    })
}

/// Returns the parts of the app's state that opening a shared link must restore: the run, the playback position, the actors, the
/// active faults and the verdict.
fn state_preserved_by_links(page: &Page) -> Result<Value> {
    page.eval_js("(({ run, moment, actors, broken, verdict }) => ({ run, moment, actors, broken, verdict }))(JSON.parse(window.potholes.state()))")
}

fn link_restores_playback_position(env: &TestEnvironment<'_>) -> Result<()> {
    let page = open_paused_lab(env, EmulatedScreen::DESKTOP)?;
    page.click_on("Node n1")?;
    page.press_key("x", 0)?;
    page.wait_until_app_state_satisfies(FIND_ACTIVE_PARTITION_JS)?;
    page.press_key(" ", 0)?;
    page.wait_until_app_state_satisfies("s.playing")?;
    pause_playback(&page)?;
    for _ in 0..4 {
        page.press_key("ArrowRight", SHIFT_MODIFIER)?;
        page.wait_until_app_state_satisfies("!s.playing")?;
    }
    for _ in 0..3 {
        page.press_key("ArrowLeft", 0)?;
    }
    page.click_on("Share")?;
    // The entry's name ends with its shortcut.
    let entry = "document.querySelector('#mirror [aria-label^=\"Copy link\"]')?.ariaLabel";
    let entry = page.wait_until(entry, UI_RESPONSE_TIMEOUT, "the menu's entry")?;
    page.click_on(entry.as_str().unwrap_or_default())?;
    let link =
        page.wait_until("navigator.clipboard.readText()", UI_RESPONSE_TIMEOUT, "a link on the clipboard")?;
    let link = link.as_str().unwrap_or_default().to_owned();
    ensure(link.starts_with(&format!("{}#", env.app_url())), || format!("the clipboard has {link:?}"))?;
    let here = state_preserved_by_links(&page)?;

    let other = env.open_blank_page(EmulatedScreen::DESKTOP)?;
    other.navigate_to(&link)?;
    other.wait_until_app_started()?;
    other.wait_until_app_state_satisfies("!s.playing")?;
    let there = state_preserved_by_links(&other)?;
    ensure(here == there, || format!("here {here}\nthere {there}"))?;

    // The link also works in a page that is already open, where only the fragment changes.
    let third = env.open_app(EmulatedScreen::PHONE, "")?;
    third.eval_js(&format!("location.hash = {}; true", json!(link.split('#').nth(1))))?;
    third.wait_until_app_state_satisfies(&format!("!s.first && {FIND_ACTIVE_PARTITION_JS}"))?;
    let third = state_preserved_by_links(&third)?;
    ensure(here == third, || format!("here {here}\nthird {third}"))?;

    // An invalid link leaves the current run unchanged.
    other.eval_js("location.hash = 'nonsense'; true")?;
    other.wait_two_frames()?;
    let still = state_preserved_by_links(&other)?;
    ensure(still == there, || format!("before {there}\nafter {still}"))
}

fn state_survives_reload(env: &TestEnvironment<'_>) -> Result<()> {
    let page = open_paused_lab(env, EmulatedScreen::DESKTOP)?;
    page.click_on("Node n2")?;
    page.click_on("Crash")?;
    page.wait_until_app_state_satisfies("s.actors.find((a) => a.id === 'n2').status === 'down'")?;
    let link = page.app_state()?["link"].as_str().unwrap_or_default().to_owned();
    wait_until_local_storage_contains(&page, "crash n2")?;
    page.reload()?;
    page.wait_until_app_started()?;
    page.wait_until_app_state_satisfies("s.actors.find((a) => a.id === 'n2').status === 'down'")?;
    // After opening a link and changing the run, a reload must restore the changes.
    let other = env.open_app(EmulatedScreen::DESKTOP, &link)?;
    other.wait_until_app_state_satisfies("s.actors.find((a) => a.id === 'n2').status === 'down'")?;
    other.click_on("Node n3")?;
    other.click_on("Crash")?;
    other.wait_until_app_state_satisfies("s.actors.find((a) => a.id === 'n3').status === 'down'")?;
    let old = json!(format!("#{link}"));
    other.wait_until(
        &format!("location.hash !== {old}"),
        UI_RESPONSE_TIMEOUT,
        "the address to let the old run go",
    )?;
    wait_until_local_storage_contains(&other, "crash n3")?;
    // The address may catch up with the command only after the reload has begun.
    other.reload()?;
    other.wait_until_app_started()?;
    other.wait_until_app_state_satisfies("s.actors.find((a) => a.id === 'n3').status === 'down'").map(drop)
}

fn command_survives_immediate_reload(env: &TestEnvironment<'_>) -> Result<()> {
    let page = open_paused_lab(env, EmulatedScreen::DESKTOP)?;
    page.click_on("Node n2")?;
    page.wait_until("location.hash.length > 1", UI_RESPONSE_TIMEOUT, "a link in the address")?;
    // The page limits how often it writes the address. Stopping this clock keeps it within that limit until the reload.
    page.eval_js("Date.now = () => 0; true")?;
    page.press_key("ArrowRight", SHIFT_MODIFIER)?;
    page.wait_until_app_state_satisfies("!s.playing")?;
    page.click_on("Crash")?;
    wait_until_local_storage_contains(&page, "crash n2")?;
    page.reload()?;
    page.wait_until_app_started()?;
    page.wait_until_app_state_satisfies("s.actors.find((a) => a.id === 'n2').status === 'down'").map(drop)
}

fn browser_back_restores_run(env: &TestEnvironment<'_>) -> Result<()> {
    const N2_IS_DOWN_EXPRESSION: &str = "!s.first && s.actors.find((a) => a.id === 'n2')?.status === 'down'";
    let page = open_paused_lab(env, EmulatedScreen::DESKTOP)?;
    page.click_on("Node n2")?;
    page.click_on("Crash")?;
    page.wait_until_app_state_satisfies(N2_IS_DOWN_EXPRESSION)?;
    let here = page.wait_until("history.state?.place", UI_RESPONSE_TIMEOUT, "a step of the history")?;
    page.eval_js("history.back(); true")?;
    page.wait_until_app_state_satisfies("s.first")?;
    page.eval_js("history.forward(); true")?;
    page.wait_until_app_state_satisfies(N2_IS_DOWN_EXPRESSION)?;
    page.wait_until(
        &format!("history.state?.place === {here}"),
        UI_RESPONSE_TIMEOUT,
        "the step of the history again",
    )?;
    // A link in the address is one more step, and Back brings back what it replaced. The address may already hold this
    // run's link, and setting the same hash adds no step, so an ignored option makes it differ.
    let other = "(() => { const link = JSON.parse(window.potholes.state()).link; location.hash = link + '&unknown'; return true })()";
    page.eval_js(other)?;
    page.wait_until(&format!("history.state?.place === {here} + 1"), UI_RESPONSE_TIMEOUT, "one more step")?;
    page.eval_js("history.back(); true")?;
    page.wait_until(&format!("history.state?.place === {here}"), UI_RESPONSE_TIMEOUT, "the step before")?;
    page.wait_until_app_state_satisfies(N2_IS_DOWN_EXPRESSION).map(drop)
}

fn pages_have_addresses(env: &TestEnvironment<'_>) -> Result<()> {
    let page = env.open_app(EmulatedScreen::DESKTOP, "")?;
    let wait_for_address = |address: &str| {
        page.wait_until(&format!("location.hash === '{address}'"), UI_RESPONSE_TIMEOUT, address).map(drop)
    };
    for (link, address) in [("Lessons", "#lessons"), ("Labs", "#labs"), ("Project", "#project")] {
        page.click_on(link)?;
        wait_for_address(address)?;
    }

    page.eval_js("history.back(); true")?;
    page.find_element("Kafka-style log")?;
    wait_for_address("#labs")?;

    // After a reload the app has forgotten the earlier entries, so Back relies on their addresses.
    page.reload()?;
    page.wait_until_app_started()?;
    page.find_element("Kafka-style log")?;
    page.eval_js("history.back(); true")?;
    page.find_element("Core course").map(drop)
}

/// Waits until some value in the browser's `localStorage` contains `text`. The app saves its state there every few seconds, so
/// this may return at once.
fn wait_until_local_storage_contains(page: &Page, text: &str) -> Result<()> {
    let kept = format!("Object.values(localStorage).some((v) => v.includes({}))", json!(text));
    page.wait_until(&kept, UI_RESPONSE_TIMEOUT, "the window to keep its state").map(drop)
}
