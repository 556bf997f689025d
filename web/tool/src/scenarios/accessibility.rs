//! Uses the app as a screen reader's user does, through the accessibility tree and the keyboard, and audits it with axe-core.

use std::fs;
use std::time::Duration;

use serde_json::json;

use super::{BrowserTestScenario, TestEnvironment, ensure};
use crate::browser::EmulatedScreen;
use crate::browser::page::{CTRL_MODIFIER, Page, UI_RESPONSE_TIMEOUT};
use crate::build;
use crate::error::{Error, Result};
use crate::workspace::{find_on_path, install_npm_package};

pub const SCENARIOS: [BrowserTestScenario; 3] = [
    BrowserTestScenario {
        name: "practice",
        description: "a problem of each kind is won with only the keyboard and the accessibility tree",
        chromium_flags: &[],
        run: wins_problems_by_keyboard,
    },
    BrowserTestScenario {
        name: "keyboard",
        description: "three lessons are finished with only the keyboard and the accessibility tree, one at 200 % zoom",
        chromium_flags: &[],
        run: finishes_lessons_by_keyboard,
    },
    BrowserTestScenario {
        name: "axe",
        description: "axe-core finds no WCAG 2.1 A or AA violation at home, in a lesson, in a lab or on a static page",
        chromium_flags: &[],
        run: passes_audit,
    },
];

const AXE_PACKAGE: &str = "axe-core@4.14.2";
/// The timeout for a lesson to play up to the next point at which it waits for the learner.
pub(super) const LESSON_STEP_TIMEOUT: Duration = Duration::from_secs(120);
/// A control that this many presses of Tab do not reach is unreachable.
const MAX_TAB_PRESSES: usize = 120;
/// A laptop's window at 200 % zoom.
const ZOOMED: EmulatedScreen =
    EmulatedScreen { width: 683, height: 325, device_pixel_ratio: 2.0, ..EmulatedScreen::DESKTOP };

/// The element that a screen reader reports as focused, unless that is the program's text area.
const FOCUSED: &str =
    "document.getElementById(document.getElementById('app').getAttribute('aria-activedescendant'))";

/// Waits for the control whose name starts with `name`, and presses Tab until it has the focus.
pub(super) fn tab_to(page: &Page, name: &str) -> Result<()> {
    let is_it = format!(
        "((it) => it?.ariaLabel?.startsWith({}) && !it.ariaDisabled && it.role !== 'heading')",
        json!(name)
    );
    let exists = format!("[...document.querySelectorAll('#mirror > *, #editor')].some({is_it})");
    page.wait_until(&exists, LESSON_STEP_TIMEOUT, &format!("the control “{name}”"))?;
    for _ in 0..MAX_TAB_PRESSES {
        page.wait_two_frames()?;
        if page.eval_js(&format!("[{FOCUSED}, document.activeElement].some({is_it})"))? == json!(true) {
            return Ok(());
        }
        page.press_key("Tab", 0)?;
    }
    Err(Error::BrowserTestFailed(format!("Tab does not reach “{name}”")))
}

/// Presses each of these controls in turn.
pub(super) fn press(page: &Page, names: &[&str]) -> Result<()> {
    names.iter().try_for_each(|name| {
        tab_to(page, name)?;
        page.press_key("Enter", 0)?;
        // The next control may have the same name, and must not be mistaken for this one.
        page.wait_two_frames()
    })
}

fn wait_for_announcement(page: &Page, words: &str) -> Result<()> {
    wait_for_announcement_within(page, words, LESSON_STEP_TIMEOUT)
}

fn wait_for_announcement_within(page: &Page, words: &str, timeout: Duration) -> Result<()> {
    let said = format!("document.getElementById('live').textContent.includes({})", json!(words));
    page.wait_until(&said, timeout, &format!("the announcement “{words}”")).map(drop)
}

fn wait_for_takeaway(page: &Page) -> Result<()> {
    let shown = "[...document.querySelectorAll('#mirror > *')].some((it) => it.textContent === 'Takeaway')";
    page.wait_until(shown, LESSON_STEP_TIMEOUT, "the end of the lesson").map(drop)
}

fn open_lesson(
    env: &TestEnvironment<'_>,
    screen: EmulatedScreen,
    id: &str,
) -> Result<super::ErrorMonitoredPage> {
    let page = env.open_app(screen, &format!("lesson={id}.1"))?;
    // A higher playback speed keeps the test short.
    (0..4).try_for_each(|_| page.press_key(".", 0))?;
    Ok(page)
}

fn finishes_lessons_by_keyboard(env: &TestEnvironment<'_>) -> Result<()> {
    let page = open_lesson(env, ZOOMED, "lost-write")?;
    press(&page, &["Isolate the leader", "Continue", "OK", "Add tea"])?;
    wait_for_announcement(&page, "You predicted “OK”")?;
    press(
        &page,
        &["Continue", "No server", "Repair the network", "Continue", "Rewind to the reply", "Continue"],
    )?;
    press(&page, &["No reply", "Add tea", "Continue", "Repair, then read the list", "Continue"])?;
    press(&page, &["Choose from a list", "n2", "Crash n1, repair the network", "Continue"])?;
    press(&page, &["Three", "Isolate two servers, then add tea"])?;
    wait_for_takeaway(&page)?;

    // The first step is solved in the cluster, and the fifth and sixth with their controls.
    let page = open_lesson(env, EmulatedScreen::DESKTOP, "leader-nobody-hears")?;
    tab_to(&page, "Node n1")?;
    page.press_key("Enter", 0)?;
    page.press_key("x", 0)?;
    press(&page, &["Continue"])?;
    wait_for_announcement(&page, "Step 2 of 8")?;
    tab_to(&page, "n1 and another node both act as the leader")?;
    let group =
        format!("document.querySelector(`[role=radiogroup][aria-owns~=${{{FOCUSED}.id}}]`).ariaLabel");
    let (group, title) = (page.eval_js(&group)?, page.eval_js("document.title")?);
    // The question has just been announced, so the group does not repeat it.
    wait_for_announcement(&page, "?")?;
    ensure(group == json!("Choices"), || format!("the answers are named {group}"))?;
    ensure(title == json!("Raft: a partitioned leader · Potholes"), || format!("the title is {title}"))?;
    press(
        &page,
        &["n1 and another", "Confirm my prediction", "Continue", "No response", "Read from n1", "Continue"],
    )?;
    press(&page, &["The overwritten value", "Read from n1", "Continue"])?;
    press(&page, &["Wait for replies to heartbeats", "Continue", "Two followers"])?;
    press(&page, &["Continue", "Its side has elected", "Confirm my prediction"])?;
    press(&page, &["Continue", "Hold the read", "Confirm my prediction"])?;
    wait_for_takeaway(&page)?;

    let page = open_lesson(env, EmulatedScreen::DESKTOP, "first-program")?;
    press(&page, &["A response with no text", "Send “hello”", "Continue"])?;
    tab_to(&page, "Your program")?;
    let text = page.eval_js("document.activeElement.value")?;
    ensure(text.as_str().is_some_and(|text| text.contains("reply(r)")), || {
        format!("the editor reads {text}")
    })?;
    page.press_key("a", CTRL_MODIFIER)?;
    page.type_text("class Node: request = lambda self, r: reply(r, {'echo': r['echo']})")?;
    press(&page, &["Test", "Continue", "It may or may not", "Confirm my prediction"])?;
    wait_for_takeaway(&page)
}

/// Goes from the first screen to the problem with this title.
pub(super) fn open_problem(
    env: &TestEnvironment<'_>,
    kind: &str,
    title: &str,
) -> Result<super::ErrorMonitoredPage> {
    let page = env.open_app(EmulatedScreen::DESKTOP, "")?;
    press(&page, &["Practice", kind, title])?;
    Ok(page)
}

/// Solves the puzzle “Two bullies”, which must be open, with the keyboard.
pub(super) fn solve_two_bullies(page: &Page) -> Result<()> {
    press(page, &["Start", "Node n3, leader", "Partition", "Play"])?;
    wait_for_announcement(page, "Solved at par")
}

fn wins_problems_by_keyboard(env: &TestEnvironment<'_>) -> Result<()> {
    let page = open_problem(env, "Break it", "Two bullies")?;
    solve_two_bullies(&page)?;

    let page = open_problem(env, "Find the bug", "Counter: a total that is too low")?;
    press(&page, &["Start"])?;
    tab_to(&page, "Your program")?;
    page.eval_js("(({ value } = document.activeElement) => { const at = value.indexOf('count\\n\\n    def timer'); document.activeElement.setSelectionRange(at, at + 5); })()")?;
    page.type_text("max(count, self.counts.get(node, 0))")?;
    press(&page, &["Test"])?;
    wait_for_announcement_within(&page, "Solved", super::attempts::TESTS_TIMEOUT)?;

    let page = open_problem(env, "On call", "The west still sees the old plan")?;
    press(&page, &["A replica that had not received", "Logs"])?;
    tab_to(&page, "Filter the lines")?;
    page.type_text("n1 pro")?;
    press(&page, &["4.30", "Submit the diagnosis"])?;
    wait_for_announcement(&page, "Correct diagnosis")?;
    audit(&page, &load_axe(env)?, "an incident")?;
    press(&page, &["Commit each write on a majority across three eastern zones", "Test the remedy"])?;
    wait_for_announcement(&page, "Solved at the first attempt")?;

    let page = open_problem(env, "Design it", "A shopping cart that stays open")?;
    press(&page, &["Test the design"])?;
    wait_for_announcement(&page, "Not yet")?;
    press(&page, &["sloppy", "Test the design"])?;
    wait_for_announcement(&page, "Solved in 2 attempts")
}

/// Runs axe-core, whose code is `axe`, and fails with its findings.
pub fn audit(page: &Page, axe: &str, what: &str) -> Result<()> {
    const FINDINGS: &str = "axe.run({ runOnly: ['wcag2a', 'wcag2aa', 'wcag21a', 'wcag21aa'], preload: false })\
        .then((result) => result.violations.map((it) => `${it.id}: ${it.nodes[0].html}`))";
    page.eval_js(&format!("{axe}; true"))?;
    let findings = page.eval_js(FINDINGS)?;
    ensure(findings == json!([]), || format!("{what}: {findings}"))
}

/// Returns the code of axe-core, which is downloaded on first use.
pub fn load_axe(env: &TestEnvironment<'_>) -> Result<String> {
    let folder = env.workspace.target_dir.join("axe");
    let script = folder.join("node_modules/axe-core/axe.min.js");
    if !script.is_file() {
        let npm = find_on_path(&["npm"]).ok_or_else(|| format!("{AXE_PACKAGE} needs npm"));
        npm.and_then(|npm| install_npm_package(&npm, AXE_PACKAGE, &folder))
            .map_err(Error::BrowserTestFailed)?;
    }
    fs::read_to_string(&script).map_err(Error::for_file_operation("reading", &script))
}

fn passes_audit(env: &TestEnvironment<'_>) -> Result<()> {
    let axe = load_axe(env)?;
    let audit_when_shown = |page: &Page, selector: &str, what: &str| {
        page.wait_until(
            &format!("Boolean(document.querySelector({}))", json!(selector)),
            UI_RESPONSE_TIMEOUT,
            what,
        )?;
        audit(page, &axe, what)
    };

    let page = env.open_app(EmulatedScreen::DESKTOP, "")?;
    page.click_on("Lessons")?;
    audit_when_shown(&page, "#mirror [role=heading]", "the Lessons page")?;
    page.click_on("Potholes")?;
    audit_when_shown(&page, "#mirror [aria-label^='Week 12']", "the home page")?;
    let page = env.open_app(EmulatedScreen::DESKTOP, "lesson=first-program.1")?;
    audit_when_shown(&page, "#mirror [role=radiogroup]", "a lesson")?;
    for screen in [EmulatedScreen::DESKTOP, EmulatedScreen::PHONE] {
        let page = super::window::open_paused_lab(env, screen)?;
        page.click_on("Node n2")?;
        audit_when_shown(&page, "#mirror [aria-label=Crash]", "a lab")?;
    }

    let pages = env.workspace.target_dir.join("axe/pages");
    fs::create_dir_all(&pages).map_err(Error::for_file_operation("making", &pages))?;
    build::write_lesson_pages(env.workspace, "test", &pages, "", &["quorum-overlap"])?;
    fs::write(pages.join("icon.svg"), include_bytes!("../../../page/icon.svg"))
        .map_err(Error::for_file_operation("writing to", &pages))?;
    env.serve_folder(&pages)?;
    for (screen, name) in
        [(EmulatedScreen::DESKTOP, "lessons"), (EmulatedScreen::PHONE, "lesson-quorum-overlap")]
    {
        let page = env.open_blank_page(screen)?;
        page.navigate_to(&format!("{}{name}.html", env.app_url()))?;
        audit_when_shown(&page, "main h2", name)?;
    }
    Ok(())
}
