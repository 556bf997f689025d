//! Tests the analysis tools through the UI: causes, a node's point of view, branches, comparison, search, export, figures, the
//! command list and presentations.

use std::time::Duration;

use serde_json::{Value, json};

use super::window::{current_leader, open_paused_lab, pause_playback};
use super::{BrowserTestScenario, TestEnvironment, ensure};
use crate::browser::EmulatedScreen;
use crate::browser::page::{CTRL_MODIFIER, LOAD_TIMEOUT, Page, Rect, SHIFT_MODIFIER, UI_RESPONSE_TIMEOUT};
use crate::error::Result;

pub const SCENARIOS: [BrowserTestScenario; 12] = [
    BrowserTestScenario {
        name: "sql",
        description: "a script's interleavings are counted, an unsafe one plays, and a typed statement gets its result",
        chromium_flags: &[],
        run: checks_sql_script,
    },
    BrowserTestScenario {
        name: "outcome",
        description: "a crashed leader has an outcome, and the same fault is tried on other systems",
        chromium_flags: &[],
        run: tells_outcome_of_fault,
    },
    BrowserTestScenario {
        name: "why",
        description: "a lamp, a node and a message answer why, each step of the answer is a jump",
        chromium_flags: &[],
        run: explains_why_node_is_leader,
    },
    BrowserTestScenario {
        name: "knowledge",
        description: "one node's knowledge is shown instead of everything, and everything again",
        chromium_flags: &[],
        run: limits_view_to_one_node,
    },
    BrowserTestScenario {
        name: "what-if",
        description: "what is done in the past makes a branch; branches are compared, and one jumps to where they part",
        chromium_flags: &[],
        run: branches_and_compares_runs,
    },
    BrowserTestScenario {
        name: "side-by-side",
        description: "another lab stands beside, gets the same faults and plays along",
        chromium_flags: &[],
        run: compares_labs_side_by_side,
    },
    BrowserTestScenario {
        name: "break-it",
        description: "a pothole is switched on, its broken promise found, and the moment at which it was decided looked for",
        chromium_flags: &[],
        run: search_finds_violation,
    },
    BrowserTestScenario {
        name: "diagram",
        description: "the wheel makes the space-time diagram larger, and it is saved as a drawing and as a log for others",
        chromium_flags: &[],
        run: zooms_and_exports_diagram,
    },
    BrowserTestScenario {
        name: "figures",
        description: "figures of this run lead back to its moments, and a published figure is made again in the page",
        chromium_flags: &[],
        run: shows_and_reproduces_charts,
    },
    BrowserTestScenario {
        name: "script",
        description: "what was done stands in a list, to which one adds and from which one takes, and the run goes otherwise",
        chromium_flags: &[],
        run: command_list_can_be_edited,
    },
    BrowserTestScenario {
        name: "models",
        description: "the map of models says what this run keeps, and explains a model on a click",
        chromium_flags: &[],
        run: explains_consistency_models,
    },
    BrowserTestScenario {
        name: "lecture",
        description: "a run is presented by keys, embedded without panels, given as an assignment and solved; the gallery plays",
        chromium_flags: &[],
        run: teaching_modes_work,
    },
];

/// The timeout for slow analyses in the app, such as searching for a failure or simulating a few hundred runs.
pub const SLOW_ANALYSIS_TIMEOUT: Duration = Duration::from_secs(180);

/// A JavaScript expression for the accessible names of everything on screen.
const JS_TO_LIST_ACCESSIBLE_NAMES: &str =
    "[...document.querySelectorAll('#mirror > *')].map((e) => e.ariaLabel || e.textContent)";

/// Waits for an element whose accessible name contains `substring`, and returns its full name. The DOM elements that mirror the
/// canvas for screen readers can lag behind, so this also checks that the element is still on the canvas.
pub(super) fn wait_for_accessible_name_containing(
    page: &Page,
    substring: &str,
    timeout: Duration,
) -> Result<Value> {
    let one = format!(
        "{JS_TO_LIST_ACCESSIBLE_NAMES}.find((name) => name.includes({}) && window.potholes.locate(name))",
        json!(substring)
    );
    page.wait_until(&one, timeout, &format!("something that says {substring:?}"))
}

/// Waits until no element's name contains `substring`.
fn wait_until_accessible_name_gone(page: &Page, substring: &str) -> Result<()> {
    let none = format!("!{JS_TO_LIST_ACCESSIBLE_NAMES}.some((name) => name.includes({}))", json!(substring));
    page.wait_until(&none, UI_RESPONSE_TIMEOUT, &format!("nothing to say {substring:?}")).map(drop)
}

/// The current simulated time, in nanoseconds.
fn simulated_time_ns(page: &Page) -> Result<f64> {
    Ok(page.app_state()?["moment"]["time_ns"].as_f64().unwrap_or_default())
}

/// Opens the command palette, types `text` and activates the first result.
pub(super) fn run_palette_command(page: &Page, text: &str) -> Result<()> {
    page.press_key("k", CTRL_MODIFIER)?;
    page.wait_two_frames()?;
    page.type_text(text)?;
    page.wait_two_frames()?;
    page.press_key("Enter", 0)?;
    page.wait_two_frames()
}

fn explains_why_node_is_leader(env: &TestEnvironment<'_>) -> Result<()> {
    let page = open_paused_lab(env, EmulatedScreen::DESKTOP)?;
    let leader = current_leader(&page)?;
    page.click_on(&format!("Node {leader}"))?;
    page.click_on("Details")?;
    page.find_element(&format!("Why is {leader} the leader?"))?;
    wait_for_accessible_name_containing(&page, "becomes the leader", UI_RESPONSE_TIMEOUT)?;
    env.save_screenshot(&page, "node")?;
    let before = simulated_time_ns(&page)?;
    let step = wait_for_accessible_name_containing(&page, " s after ", UI_RESPONSE_TIMEOUT)?;
    page.scroll_to(step.as_str().unwrap_or_default())?;
    page.click_on(step.as_str().unwrap_or_default())?;
    page.wait_until_app_state_satisfies(&format!("s.moment.time_ns < {before}"))?;
    page.find_element("Why did this happen?")?;
    wait_for_accessible_name_containing(&page, "happened before this event", UI_RESPONSE_TIMEOUT)?;
    env.save_screenshot(&page, "causes")?;
    page.press_key("Escape", 0)?;
    wait_until_accessible_name_gone(&page, "happened before this event")?;
    page.press_key("End", 0)?;
    page.wait_until_app_state_satisfies("!s.past")?;
    let message = wait_for_accessible_name_containing(&page, "Message ", UI_RESPONSE_TIMEOUT)?;
    page.click_on(message.as_str().unwrap_or_default())?;
    page.click_on("Details")?;
    page.find_element("Why was this message sent?").map(drop)
}

fn checks_sql_script(env: &TestEnvironment<'_>) -> Result<()> {
    let page = env.open_app(EmulatedScreen::DESKTOP, "#lab=isolation")?;
    page.find_element_with_timeout("Is my code safe?", LOAD_TIMEOUT)?;
    for script in ["lost-update", "read-skew", "double-booking"] {
        page.click_on("Next script")?;
        page.wait_until_app_state_satisfies(&format!("JSON.stringify(s.run).includes('{script}')"))?;
        pause_playback(&page)?;
    }

    page.click_on("Is my code safe?")?;
    page.click_on("18 unsafe at repeatable read. Open the first")?;
    wait_for_accessible_name_containing(&page, "Write skew", LOAD_TIMEOUT)?;
    pause_playback(&page)?;

    page.click_on("Type a statement for T2")?;
    page.type_text("delete from bookings where guest = 'bob'")?;
    page.press_key("Enter", 0)?;
    wait_for_accessible_name_containing(&page, "receives “1 row”", UI_RESPONSE_TIMEOUT)?;
    env.save_screenshot(&page, "sql")
}

fn tells_outcome_of_fault(env: &TestEnvironment<'_>) -> Result<()> {
    let page = open_paused_lab(env, EmulatedScreen::DESKTOP)?;
    page.click_on(&format!("Node {}", current_leader(&page)?))?;
    page.press_key("c", 0)?;
    page.press_key("Escape", 0)?;
    super::lessons::raise_playback_speed(&page)?;
    page.click_on("Play")?;
    page.wait_until_app_state_satisfies("s.moment.time_ns > 4e9")?;
    pause_playback(&page)?;

    let badge = wait_for_accessible_name_containing(&page, "Back to normal after", UI_RESPONSE_TIMEOUT)?;
    page.click_on(badge.as_str().unwrap_or_default())?;
    for words in ["No guarantee was violated", "becomes the leader of term"] {
        wait_for_accessible_name_containing(&page, words, UI_RESPONSE_TIMEOUT)?;
    }
    env.save_screenshot(&page, "outcome")?;

    page.click_on("Try it on other systems")?;
    wait_for_accessible_name_containing(&page, "CRDTs (", LOAD_TIMEOUT)?;
    page.wait_until(
        "location.hash.startsWith('#one-fault&fault=crash')",
        UI_RESPONSE_TIMEOUT,
        "the page's address",
    )
    .map(drop)
}

fn limits_view_to_one_node(env: &TestEnvironment<'_>) -> Result<()> {
    let page = open_paused_lab(env, EmulatedScreen::DESKTOP)?;
    page.click_on("Node n3")?;
    page.press_key("x", 0)?;
    page.wait_until_app_state_satisfies("s.broken.find((b) => b.includes(' | '))")?;
    page.click_on("Node n1")?;
    page.press_key("c", 0)?;
    page.wait_until_app_state_satisfies("s.actors.find((a) => a.id === 'n1').status === 'down'")?;
    page.click_on("Node n3")?;
    page.click_on("Details")?;
    page.click_on("What can n3 know?")?;
    page.find_element("showing only what n3 can know")?;
    // The partitioned node cannot have learned of the crash.
    wait_until_accessible_name_gone(&page, "Node n1, down")?;
    env.save_screenshot(&page, "of-one-node")?;
    page.press_key("q", 0)?;
    wait_until_accessible_name_gone(&page, "showing only what n3 can know")?;
    page.find_element("Node n1, down").map(drop)
}

fn branches_and_compares_runs(env: &TestEnvironment<'_>) -> Result<()> {
    let page = open_paused_lab(env, EmulatedScreen::DESKTOP)?;
    let end = simulated_time_ns(&page)?;
    for _ in 0..4 {
        page.press_key("ArrowLeft", SHIFT_MODIFIER)?;
    }
    page.wait_until_app_state_satisfies("s.past")?;
    let parted = simulated_time_ns(&page)?;
    ensure(parted < end, || format!("four events back from {end} ns is {parted} ns"))?;
    page.click_on("Node n2")?;
    page.press_key("c", 0)?;
    page.wait_until_app_state_satisfies("s.actors.find((a) => a.id === 'n2').status === 'down'")?;
    page.click_on("2 branches")?;
    page.find_element("Branches of this run")?;
    page.click_on("Compare")?;
    wait_for_accessible_name_containing(&page, "n2 crashes", UI_RESPONSE_TIMEOUT)?;
    env.save_screenshot(&page, "compared")?;
    page.click_on("Go to the first difference")?;
    page.wait_until_app_state_satisfies(&format!("s.moment.time_ns >= {parted}")).map(drop)
}

fn compares_labs_side_by_side(env: &TestEnvironment<'_>) -> Result<()> {
    let page = open_paused_lab(env, EmulatedScreen::DESKTOP)?;
    page.press_key("v", 0)?;
    page.click_on("Find a lab")?;
    page.type_text("pbft")?;
    page.click_on("PBFT")?;
    page.find_element_with_timeout("PBFT (right)", SLOW_ANALYSIS_TIMEOUT)?;
    page.find_element("Raft (left)")?;
    page.click_on("Node n2")?;
    page.press_key("c", 0)?;
    page.wait_until_app_state_satisfies("s.actors.find((a) => a.id === 'n2').status === 'down'")?;
    env.save_screenshot(&page, "both")?;
    let at = simulated_time_ns(&page)?;
    page.click_on("Play")?;
    page.wait_until_app_state_satisfies(&format!("s.playing && s.moment.time_ns > {at}"))?;
    pause_playback(&page)?;
    // Clicking the node replaced the panel with the inspector, so reopen it.
    page.press_key("v", 0)?;
    page.click_on("Stop comparing")?;
    wait_until_accessible_name_gone(&page, "PBFT (right)")
}

fn search_finds_violation(env: &TestEnvironment<'_>) -> Result<()> {
    let page = open_paused_lab(env, EmulatedScreen::DESKTOP)?;
    page.press_key("o", 0)?;
    page.scroll_to("Reads without a leadership check")?;
    page.click_on("Reads without a leadership check")?;
    page.wait_until_app_state_satisfies(
        "s.broken.some((b) => b.includes('Reads without a leadership check'))",
    )?;
    page.click_on("Break it for me")?;
    // The button appears once the failure has been found and shrunk.
    page.find_element_with_timeout("Replay the failure", SLOW_ANALYSIS_TIMEOUT)?;
    page.wait_until_app_state_satisfies("s.verdict.holds === false && s.verdict.sentence")?;
    env.save_screenshot(&page, "found")?;
    // The lamp is named after the anomaly that the search found, and may leave out the value after the colon.
    let headline = page.app_state()?["headline"].as_str().unwrap_or_default().to_owned();
    page.click_on(headline.split(':').next().unwrap_or_default())?;
    // The button lies between the proof and the list of guarantees, so scroll only until it is in view.
    let button = "Find the point of no return";
    let proof = page.find_element("How did this happen?")?;
    for _ in 0..40 {
        if page.find_element(button)?.y < 600.0 {
            break;
        }
        page.scroll_wheel((proof.x + 20.0, 600.0), 100.0, 0)?;
    }
    page.click_on(button)?;
    // The replays run between frames, and the Stop button disappears when they are done.
    let all = format!(
        "{JS_TO_LIST_ACCESSIBLE_NAMES}.includes('Close') && !{JS_TO_LIST_ACCESSIBLE_NAMES}.includes('Stop')"
    );
    page.wait_until(&all, SLOW_ANALYSIS_TIMEOUT, "all futures tried").map(drop)
}

/// A script that records the text of every download in `window.saved`.
pub const JS_TO_CAPTURE_DOWNLOADS: &str = "window.saved = []; { const make = URL.createObjectURL; \
    URL.createObjectURL = (blob) => { blob.text().then((text) => window.saved.push(text)); return make.call(URL, blob); }; } true";

fn zooms_and_exports_diagram(env: &TestEnvironment<'_>) -> Result<()> {
    let page = open_paused_lab(env, EmulatedScreen::DESKTOP)?;
    page.click_on("Timeline")?;
    page.wait_two_frames()?;
    let line = page.find_element("Timeline, current time")?;
    let Rect { x, y, width, height } = line;
    let before = page.screenshot()?;
    page.scroll_wheel((x + width / 2.0, y + height / 2.0), -360.0, CTRL_MODIFIER)?;
    page.wait_two_frames()?;
    ensure(page.screenshot()? != before, || "the wheel changed nothing on the diagram".to_owned())?;
    page.eval_js(JS_TO_CAPTURE_DOWNLOADS)?;
    for (format, sign) in [("SVG", "<svg"), ("Mermaid", "sequenceDiagram"), ("Perfetto", "traceEvents")] {
        page.press_key("s", CTRL_MODIFIER)?;
        let row = wait_for_accessible_name_containing(&page, format, UI_RESPONSE_TIMEOUT)?;
        page.click_on(row.as_str().unwrap_or_default())?;
        page.click_on("Save")?;
        page.wait_until(
            &format!("window.saved.some((text) => text.includes({}))", json!(sign)),
            UI_RESPONSE_TIMEOUT,
            &format!("a file with {sign}"),
        )?;
    }
    Ok(())
}

fn shows_and_reproduces_charts(env: &TestEnvironment<'_>) -> Result<()> {
    let page = open_paused_lab(env, EmulatedScreen::DESKTOP)?;
    let before = simulated_time_ns(&page)?;
    page.click_on("View")?;
    page.click_on("Charts")?;
    let plot = page.find_element("Operations per second")?;
    page.click(
        plot.x + plot.width * 0.3,
        plot.y + plot.height / 2.0,
        crate::browser::page::MouseButton::Left,
    )?;
    page.wait_until_app_state_satisfies(&format!("s.moment.time_ns < {before}"))?;
    env.save_screenshot(&page, "of-this-run")?;
    page.press_key("g", 0)?;
    page.find_element("Randomised election timeouts")?;
    page.click_on("Reproduce with 30 runs per curve")?;
    wait_for_accessible_name_containing(&page, "based on 30 runs each", SLOW_ANALYSIS_TIMEOUT).map(drop)
}

fn command_list_can_be_edited(env: &TestEnvironment<'_>) -> Result<()> {
    let page = open_paused_lab(env, EmulatedScreen::DESKTOP)?;
    page.click_on("Node n1")?;
    page.press_key("c", 0)?;
    page.wait_until_app_state_satisfies("s.actors.find((a) => a.id === 'n1').status === 'down'")?;
    run_palette_command(&page, "Commands")?;
    page.find_element("The faults and requests in this run, in chronological order.")?;
    page.click_on("Add a command")?;
    page.click_on("Command")?;
    page.press_key("End", 0)?;
    page.type_text("partition n2")?;
    page.wait_two_frames()?;
    page.click_on("Apply")?;
    page.wait_until_app_state_satisfies("s.broken.some((b) => b.includes('n2') && b.includes(' | '))")?;
    env.save_screenshot(&page, "written")?;
    let out = format!(
        "{JS_TO_LIST_ACCESSIBLE_NAMES}.find((name) => name.startsWith('Delete') && name.includes('crash n1'))"
    );
    let out = page.wait_until(&out, UI_RESPONSE_TIMEOUT, "the crash in the list")?;
    page.click_on(out.as_str().unwrap_or_default())?;
    page.wait_until_app_state_satisfies("s.actors.find((a) => a.id === 'n1').status === 'up'").map(drop)
}

fn explains_consistency_models(env: &TestEnvironment<'_>) -> Result<()> {
    let page = open_paused_lab(env, EmulatedScreen::DESKTOP)?;
    page.press_key("m", 0)?;
    // Pick a model that appears only on the map. The run's own guarantee is also in the top bar.
    let cell = wait_for_accessible_name_containing(&page, "Read your writes, ", UI_RESPONSE_TIMEOUT)?;
    page.click_on(cell.as_str().unwrap_or_default())?;
    page.find_element("Why?")?;
    env.save_screenshot(&page, "explained")?;
    page.press_key("Escape", 0)?;
    page.find_element("Cluster").map(drop)
}

fn teaching_modes_work(env: &TestEnvironment<'_>) -> Result<()> {
    let page = open_paused_lab(env, EmulatedScreen::DESKTOP)?;
    let link = page.app_state()?["link"].as_str().unwrap_or_default().to_owned();
    page.press_key("P", SHIFT_MODIFIER)?;
    wait_until_accessible_name_gone(&page, "Step back")?;
    let at = simulated_time_ns(&page)?;
    page.press_key("ArrowRight", 0)?;
    page.wait_until_app_state_satisfies(&format!("s.moment.time_ns >= {at}"))?;
    env.save_screenshot(&page, "presented")?;
    page.press_key("Escape", 0)?;
    page.find_element("Play")?;

    let embedded = env.open_app(EmulatedScreen::DESKTOP, &format!("{link}&embed"))?;
    embedded.find_element("Cluster")?;
    ensure(!embedded.is_element_shown("Search")?, || "an embedded run has the line on top".to_owned())?;
    env.save_screenshot(&embedded, "embedded")?;
    embedded.click_on("Open full view")?;
    embedded.find_element("Search")?;

    run_palette_command(&page, "Create an assignment")?;
    page.click_on("Task description")?;
    page.type_text("Stop the second node")?;
    page.click_on("Condition that completes the task")?;
    page.type_text("down(n2)")?;
    page.wait_two_frames()?;
    env.save_screenshot(&page, "assigned")?;
    page.click_on("Copy assignment link")?;
    let given =
        page.wait_until("navigator.clipboard.readText()", UI_RESPONSE_TIMEOUT, "a link on the clipboard")?;
    let given = given.as_str().unwrap_or_default();
    let hash = given.strip_prefix(&format!("{}#", env.app_url()));
    ensure(hash.is_some_and(|hash| hash.contains("&")), || format!("the clipboard has {given:?}"))?;
    let pupil = env.open_app(EmulatedScreen::DESKTOP, hash.unwrap_or_default())?;
    pupil.find_element("Stop the second node")?;
    pupil.find_element("To do")?;
    pupil.click_on("Node n2")?;
    pupil.press_key("c", 0)?;
    pupil.find_element("Done")?;
    pupil.find_element("Submit")?;
    env.save_screenshot(&pupil, "solved")?;

    run_palette_command(&pupil, "Gallery of failures")?;
    let failure = wait_for_accessible_name_containing(&pupil, "Play ", UI_RESPONSE_TIMEOUT)?;
    env.save_screenshot(&pupil, "gallery")?;
    pupil.click_on(failure.as_str().unwrap_or_default())?;
    pupil.wait_until_app_state_satisfies("s.playing").map(drop)
}
