//! Follows the manual's “Your first node” in the page. `app/tests/instruments/breaking/first_node.rs` takes the same steps.

use std::time::Duration;

use super::analysis_tools::{run_palette_command, wait_for_accessible_name_containing};
use super::attempts::paste;
use super::{BrowserTestScenario, TestEnvironment, ensure};
use crate::browser::EmulatedScreen;
use crate::browser::page::{Page, UI_RESPONSE_TIMEOUT};
use crate::error::{Error, Result};

pub const SCENARIOS: [BrowserTestScenario; 1] = [BrowserTestScenario {
    name: "first-node",
    description: "the tutorial's first program fails, so does one that always raises after a reload, and the repair passes",
    chromium_flags: &[],
    run: follows_tutorial,
}];

const TUTORIAL: &str = include_str!("../../../manual/first-node.md");
const RAISES: &str = "class Node:\n    def request(self, r):\n        raise ValueError(\"unfinished\")\n";
const PASS: &str = "No violation found";
/// A passing search uses its whole budget.
const SEARCH_TIMEOUT: Duration = Duration::from_secs(600);

/// The program that the tutorial saves as `file`.
fn program(file: &str) -> Result<&'static str> {
    let block =
        TUTORIAL.split_once(&format!("```python {file}\n")).and_then(|(_, rest)| rest.split_once("```"));
    block.map(|(text, _)| text).ok_or_else(|| Error::BrowserTestFailed(format!("the tutorial has no {file}")))
}

/// Replaces the program. The settings or a failure's diagram may cover the editor.
fn edit(page: &Page, program: &str) -> Result<()> {
    run_palette_command(page, "Your program")?;
    paste(page, program)
}

/// Presses “Test”, and waits for a shrunk failure whose description contains `words`.
fn expect_failure(page: &Page, words: &str) -> Result<()> {
    page.click_on("Test")?;
    wait_for_accessible_name_containing(page, words, SEARCH_TIMEOUT)?;
    page.find_element_with_timeout("Replay the failure", SEARCH_TIMEOUT)?;
    ensure(!page.is_element_shown(PASS)?, || {
        format!("a program passed although it should fail with {words:?}")
    })
}

fn choose_workload(page: &Page, title: &str) -> Result<()> {
    const SETTINGS: &str = "Settings and planted bugs";
    run_palette_command(page, SETTINGS)?;

    // Beside the editor, the settings are in a short pane below the cluster, so the wheel must turn there.
    let (x, heading_y) = page.find_element(SETTINGS)?.center();
    let (_, choice_y) = page.find_element(title)?.center();
    let target_y = heading_y + 100.0;
    page.scroll_wheel((x, target_y), choice_y - target_y, 0)?;
    page.click_on(title)
}

fn follows_tutorial(env: &TestEnvironment<'_>) -> Result<()> {
    let page = env.open_app(EmulatedScreen::DESKTOP, "")?;
    run_palette_command(&page, "Your own protocol")?;
    page.wait_until_app_state_satisfies("s.run.lab === 'yours'")?;
    choose_workload(&page, "Broadcast")?;
    page.wait_until_app_state_satisfies("s.run.set.includes('workload=broadcast')")?;

    edit(&page, program("first.py")?)?;
    expect_failure(&page, "was acknowledged, but it is missing")?;
    page.wait_until_app_state_satisfies("s.run.set.includes('load=off')")?;
    wait_for_accessible_name_containing(&page, "The search changed", UI_RESPONSE_TIMEOUT)?;
    env.save_screenshot(&page, "lost-value")?;

    // The shrunk run has no load. Neither it nor a reload may decide what the next test sends.
    page.wait_until(
        "localStorage.getItem('potholes')?.includes('own setup')",
        UI_RESPONSE_TIMEOUT,
        "the chosen settings to be saved",
    )?;
    page.reload()?;
    page.wait_until_app_started()?;
    edit(&page, RAISES)?;
    expect_failure(&page, "ValueError")?;
    env.save_screenshot(&page, "exception")?;

    edit(&page, program("gossip.py")?)?;
    page.click_on("Test")?;
    page.find_element_with_timeout(PASS, SEARCH_TIMEOUT)?;
    wait_for_accessible_name_containing(&page, "which is in the editor", UI_RESPONSE_TIMEOUT)?;
    env.save_screenshot(&page, "passed")
}
