//! Tests a learner's attempt at a programming step: typed code is never lost, a failure has a story, and a pass arrives and stays.

use std::time::Duration;

use serde_json::json;
use sha2::{Digest, Sha256};

use super::{BrowserTestScenario, TestEnvironment, ensure};
use crate::browser::EmulatedScreen;
use crate::browser::page::{CTRL_MODIFIER, Page, UI_RESPONSE_TIMEOUT};
use crate::error::Result;

pub const SCENARIOS: [BrowserTestScenario; 2] = [
    BrowserTestScenario {
        name: "drafts",
        description: "the newest text stays in the editor through Run, Test, Back, Forward, a reload and other steps",
        chromium_flags: &[],
        run: newest_text_survives_navigation,
    },
    BrowserTestScenario {
        name: "repair",
        description: "a wrong program fails with its story, and its repair passes and stays passed after a reload",
        chromium_flags: &[],
        run: repair_passes,
    },
];

/// The timeout for all of a step's tests, on a slowed CPU.
pub(super) const TESTS_TIMEOUT: Duration = Duration::from_mins(20);
const EDITOR: &str = "Your program";

#[derive(Clone, Copy, Debug)]
enum Action {
    Run,
    Test,
    BackAndForward,
    Reload,
    VisitPreviousStep,
    RestartStep,
}

fn editor_contains(text: &str) -> String {
    format!("[...document.querySelectorAll('textarea')].some((e) => e.value.includes({}))", json!(text))
}

fn wait_until_stored(page: &Page, text: &str) -> Result<()> {
    let is_stored = format!("localStorage.getItem('potholes')?.includes({})", json!(text));
    page.wait_until(&is_stored, UI_RESPONSE_TIMEOUT, &format!("{text:?} to be saved")).map(drop)
}

/// Presses Skip, which ignores a click that could be the rest of a double click on the button before.
pub(super) fn skip_step(page: &Page) -> Result<()> {
    std::thread::sleep(std::time::Duration::from_millis(700));
    page.click_on("Skip")
}

fn perform(page: &Page, action: Action) -> Result<()> {
    match action {
        Action::Run => page.click_on("Run it"),
        Action::Test => {
            page.click_on("Test")?;
            page.find_element_with_timeout("Replay the failure", TESTS_TIMEOUT).map(drop)
        }
        Action::BackAndForward => {
            // The first entry of the tab's history is not the app.
            if page.eval_js("navigation.canGoBack")? == true {
                for direction in ["back", "forward"] {
                    page.eval_js(&format!("navigation.{direction}().finished.then(() => true)"))?;
                    page.wait_two_frames()?;
                }
            }
            Ok(())
        }
        Action::Reload => page.reload().and_then(|()| page.wait_until_app_started()),
        Action::VisitPreviousStep => {
            page.click_on("Back")?;
            skip_step(page)?;
            page.click_on("Continue")
        }
        Action::RestartStep if page.is_element_shown("Restart this step")? => {
            page.click_on("Restart this step")
        }
        Action::RestartStep if page.is_element_shown("Start again")? => page.click_on("Start again"),
        Action::RestartStep => Ok(()),
    }
}

/// Types a new comment before each action. Each round performs every action once, in a seeded random order.
fn newest_text_survives_navigation(env: &TestEnvironment<'_>) -> Result<()> {
    use Action::{BackAndForward, Reload, RestartStep, Run, Test, VisitPreviousStep};
    let page = env.open_app(EmulatedScreen::DESKTOP, "lesson=causal-broadcast.2")?;
    let (mut typed, mut history) = (String::new(), Vec::new());
    for seed in 0..testkit::pick_by_test_depth(2, 8) {
        let mut actions = [Run, Test, BackAndForward, Reload, VisitPreviousStep, RestartStep];
        actions.sort_by_key(|action| Sha256::digest(format!("{seed} {action:?}")));
        for action in actions {
            let comment = format!("#{} ", history.len());
            page.click_on(EDITOR)?;
            page.press_key("Home", CTRL_MODIFIER)?;
            page.type_text(&comment)?;
            typed.insert_str(0, &comment);
            history.push(action);
            perform(&page, action)?;
            page.wait_until(
                &editor_contains(&typed),
                UI_RESPONSE_TIMEOUT,
                &format!("{typed:?} after {history:?}"),
            )?;
        }
    }
    env.save_screenshot(&page, "kept")
}

/// Replaces the editor's text by pasting.
pub(super) fn paste(page: &Page, program: &str) -> Result<()> {
    page.click_on(EDITOR)?;
    page.press_key("a", CTRL_MODIFIER)?;
    page.eval_js(&format!(
        "{{ const clipboardData = new DataTransfer(); clipboardData.setData('text/plain', {}); \
         document.activeElement.dispatchEvent(new ClipboardEvent('paste', {{ clipboardData, bubbles: true }})); true }}",
        json!(program)
    ))?;
    page.wait_two_frames()
}

fn fail_and_repair(
    env: &TestEnvironment<'_>,
    step: &str,
    solution: &str,
    (right, wrong): (&str, &str),
) -> Result<()> {
    ensure(solution.contains(right), || format!("the solution of {step} has no {right:?}"))?;
    let page = env.open_app(EmulatedScreen::DESKTOP, &format!("lesson={step}"))?;
    page.slow_down_cpu(testkit::pick_by_test_depth(1, 4))?;
    paste(&page, &solution.replace(right, wrong))?;
    perform(&page, Action::Test)?;
    // The button appears when the story is complete.
    page.find_element_with_timeout("Copy as Markdown", TESTS_TIMEOUT)?;
    // The page's accessible text lags behind the canvas.
    let text =
        "[...document.querySelectorAll('#mirror > *')].map((e) => e.ariaLabel || e.textContent).join('|')";
    let has_story = format!(
        "((t) => t.includes('Copy as Markdown') && /[|][1AB][.] /.test(t) && !t.includes('causes are unknown'))({text})"
    );
    page.wait_until(&has_story, UI_RESPONSE_TIMEOUT, &format!("the story of {step}"))?;
    let name = step.split('.').next().unwrap_or_default();
    env.save_screenshot(&page, &format!("{name}-story"))?;

    paste(&page, solution)?;
    page.click_on("Test")?;
    page.find_element_with_timeout("Your program passed 10 trials", TESTS_TIMEOUT)?;
    page.find_element("Continue")?;
    env.save_screenshot(&page, &format!("{name}-passed"))?;
    wait_until_stored(&page, &format!("passed draft of lesson {name}"))?;
    page.slow_down_cpu(1)?;
    perform(&page, Action::Reload)?;
    page.find_element("Continue").map(drop)
}

fn repair_passes(env: &TestEnvironment<'_>) -> Result<()> {
    let causal = include_str!("../../../../protocols/programs/yours/algorithms/causal-broadcast.py");
    fail_and_repair(env, "causal-broadcast.2", causal, ("stamp[node] > self.vector[node]", "False"))?;
    if !testkit::is_deep_test_run() {
        return Ok(());
    }
    let lesson = include_str!("../../../../lessons/text/build-raft-election.md");
    let model = lesson.split("```program model\n").nth(1).and_then(|rest| rest.split("```").next());
    fail_and_repair(
        env,
        "build-raft-election.2",
        model.unwrap_or_default(),
        ("self.voted_for = m[\"src\"]", "pass"),
    )
}
