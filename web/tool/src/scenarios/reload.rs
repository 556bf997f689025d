//! Tests that a reload in the middle of each kind of problem loses nothing.

use serde_json::json;

use super::accessibility::{LESSON_STEP_TIMEOUT, open_problem, press, tab_to};
use super::{BrowserTestScenario, TestEnvironment};
use crate::browser::EmulatedScreen;
use crate::browser::page::{Page, UI_RESPONSE_TIMEOUT};
use crate::error::Result;

pub const SCENARIOS: [BrowserTestScenario; 1] = [BrowserTestScenario {
    name: "reload-problems",
    description: "a puzzle, a repair, an incident and a brief each continue after a reload, and a win reaches a second tab",
    chromium_flags: &[],
    run: problems_survive_reloads,
}];

fn problems_survive_reloads(env: &TestEnvironment<'_>) -> Result<()> {
    let page = open_problem(env, "Break it", "Two bullies")?;
    puzzle(&page)?;
    repair(&page)?;
    incident(&page)?;
    brief(&page)?;
    let url = format!("{}#problem=two-bullies", env.app_url());
    let second = env.open_app_sharing_storage(&page, EmulatedScreen::DESKTOP, &url)?;
    wait_for_text(&second, "Solved at par")
}

fn wait_for_text(page: &Page, text: &str) -> Result<()> {
    let is_shown = format!(
        "[...document.querySelectorAll('#mirror > *, textarea')]\
         .some((e) => [e.ariaLabel, e.textContent, e.value].join().includes({}))",
        json!(text)
    );
    page.wait_until(&is_shown, LESSON_STEP_TIMEOUT, &format!("the text “{text}”")).map(drop)
}

fn go_to_problem(page: &Page, id: &str) -> Result<()> {
    page.eval_js(&format!("location.hash = 'problem={id}'")).map(drop)
}

/// Checks that `text` is shown both before and after a reload.
fn reload_showing(page: &Page, text: &str) -> Result<()> {
    wait_for_text(page, text)?;
    page.wait_until(
        "/(assignment|problem)=/.test(location.hash)",
        UI_RESPONSE_TIMEOUT,
        "the problem's address",
    )?;
    page.reload()?;
    page.wait_until_app_started()?;
    wait_for_text(page, text)
}

fn puzzle(page: &Page) -> Result<()> {
    press(page, &["Start"])?;
    tab_to(page, "Node n3, leader")?;
    page.press_key("Enter", 0)?;
    press(page, &["Partition"])?;
    reload_showing(page, "1 command (par 1)")?;
    press(page, &["Play"])?;
    wait_for_text(page, "Solved at par")
}

fn repair(page: &Page) -> Result<()> {
    const REPAIR: &str = "max(count, self.counts.get(node, 0))";
    go_to_problem(page, "bug-low-count")?;
    wait_for_text(page, "to find a failing run")?;
    press(page, &["Start"])?;
    tab_to(page, "Your program")?;
    page.eval_js("(({ value } = document.activeElement) => { const at = value.indexOf('count\\n\\n    def timer'); document.activeElement.setSelectionRange(at, at + 5); })()")?;
    page.type_text(REPAIR)?;
    page.wait_two_frames()?;
    reload_showing(page, REPAIR)?;
    if testkit::is_deep_test_run() {
        press(page, &["Test"])?;
        page.find_element_with_timeout("Next problem", super::attempts::TESTS_TIMEOUT)?;
        reload_showing(page, "Next problem")?;
    }
    Ok(())
}

fn incident(page: &Page) -> Result<()> {
    go_to_problem(page, "incident-old-plan")?;
    press(page, &["A replica that had not received", "Logs"])?;
    tab_to(page, "Filter the lines")?;
    page.type_text("n1 pro")?;
    press(page, &["4.30", "Submit the diagnosis"])?;
    reload_showing(page, "Correct diagnosis")
}

fn brief(page: &Page) -> Result<()> {
    go_to_problem(page, "design-shopping-cart")?;
    press(page, &["Test the design"])?;
    reload_showing(page, "Not yet")?;
    press(page, &["sloppy", "Test the design"])?;
    wait_for_text(page, "Solved in 2 attempts")
}
