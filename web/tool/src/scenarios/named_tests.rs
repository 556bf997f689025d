//! Tests an assignment of two files with named tests, from its handout to its marks. `app/tests/instruments/named_tests.rs` makes the
//! same journey without a browser.

use std::fs;
use std::time::Duration;

use serde_json::{Value, json};

use super::classroom::{CHROMIUM_FLAGS, Class};
use super::own_protocol::type_request_handler;
use super::{BrowserTestScenario, TestEnvironment, ensure};
use crate::browser::EmulatedScreen;
use crate::browser::page::{CTRL_MODIFIER, Page, UI_RESPONSE_TIMEOUT};
use crate::error::{Error, Result};

pub const SCENARIOS: [BrowserTestScenario; 1] = [BrowserTestScenario {
    name: "named-tests",
    description: "a learner edits two files, fails a named test, repairs it, reloads and submits, and `grade` gives the same marks",
    chromium_flags: CHROMIUM_FLAGS,
    run: marks_match_grading,
}];

pub(super) const ASSIGNMENT_FILE: &str = "app/state/src/problems/testing/two-files.md";
/// The timeout for the tests, one of which starts the search's workers.
pub(super) const TESTS_TIMEOUT: Duration = Duration::from_secs(120);
/// What the repaired program earns. It still fails the last test.
const TOTAL: &str = "3 of 4.5 points";

fn marks_match_grading(env: &TestEnvironment<'_>) -> Result<()> {
    let file = env.workspace_root().join(ASSIGNMENT_FILE);
    let assignment = fs::read_to_string(&file).map_err(Error::for_file_operation("reading", &file))?;
    let class = Class::start(env, &assignment)?;
    let page = env.open_blank_page(EmulatedScreen::DESKTOP)?;
    page.navigate_to(&class.url)?;
    page.wait_until_app_started()?;
    page.find_element("What to do")?;
    page.click_on("Start")?;
    fail_a_test(&page)?;
    env.save_screenshot(&page, "failure")?;
    type_repair(&page)?;
    page.find_element("echoes: out of date, 2 points")?;
    run_all_tests(&page)?;
    reload(&page)?;

    page.click_on("Submit")?;
    page.click_on("Your name")?;
    page.type_text("Ada")?;
    env.save_screenshot(&page, "marks")?;
    for row in ["echoes: passed, 2 of 2", "random-faults: passed, 1 of 1", "saves-text: failed, 0 of 1.5"] {
        page.find_element(row)?;
    }
    page.click_on("Send to your teacher")?;
    page.find_element("Submitted as Ada. Your teacher has received it")?;

    let graded = class.grade()?.pop().unwrap_or_default();
    let marks =
        Value::from_iter(graded["tests"].as_array().into_iter().flatten().map(|it| it["points"].clone()));
    ensure(graded["points"] == json!(3) && marks == json!([2, 1, 0]), || format!("grade says {graded}"))
}

/// Rewrites `words.py` so that it responds with `echo`.
fn type_response(page: &Page, echo: &str) -> Result<()> {
    page.click_on("words.py")?;
    page.click_on("Your program")?;
    page.press_key("a", CTRL_MODIFIER)?;
    page.type_text(&format!("def response(r): return {{'echo': {echo}}}"))?;
    page.wait_two_frames()
}

pub(super) fn type_wrong_program(page: &Page) -> Result<()> {
    page.click_on("main.py")?;
    type_request_handler(page, "import words; reply(r, words.response(r))")?;
    type_response(page, "0")
}

fn fail_a_test(page: &Page) -> Result<()> {
    page.find_element("echoes: not run, 2 points")?;
    type_wrong_program(page)?;
    page.click_on("Run echoes")?;
    page.find_element_with_timeout("echoes: failed, 0 of 2", TESTS_TIMEOUT)?;
    page.click_on("Debug this failure of echoes")?;
    page.find_element("The test “echoes” fails in this run").map(drop)
}

/// Repairs the program, and returns to the list of tests.
pub(super) fn type_repair(page: &Page) -> Result<()> {
    type_response(page, "r['echo']")?;
    page.click_on("Tests")
}

pub(super) fn run_all_tests(page: &Page) -> Result<()> {
    page.click_on("Run all tests")?;
    page.find_element_with_timeout(TOTAL, TESTS_TIMEOUT).map(drop)
}

/// Checks that both files and the results outlive a reload.
pub(super) fn reload(page: &Page) -> Result<()> {
    let is_saved = "((saved) => saved.address === location.hash.slice(1) \
        && JSON.parse(saved.programs['test results of Echo in two files'].run).length === 3)\
        (JSON.parse(localStorage.getItem('potholes')))";
    page.wait_until(is_saved, UI_RESPONSE_TIMEOUT, "the results to be saved")?;
    page.reload()?;
    page.wait_until_app_started()?;
    page.wait_until_app_state_satisfies(
        "s.run.code?.includes('import words;') && s.run.code.includes(`r['echo']`)",
    )?;
    page.click_on("Tests")?;
    page.find_element(TOTAL).map(drop)
}
