//! Completes lessons by performing their steps through the UI.

use std::time::Duration;

use serde_json::json;

use super::faulty_host::{DownloadBehaviour, FaultyStaticHost};
use super::{BrowserTestScenario, TestEnvironment, ensure};
use crate::browser::EmulatedScreen;
use crate::browser::page::{Page, SHIFT_MODIFIER, UI_RESPONSE_TIMEOUT};
use crate::dist::DEFERRED_WASM_FILE;
use crate::error::Result;

pub const SCENARIOS: [BrowserTestScenario; 5] = [
    BrowserTestScenario {
        name: "lost-write",
        description: "the first lesson is finished by doing its steps, from the first screen, without the other labs",
        chromium_flags: &[],
        run: completes_lost_write_lesson,
    },
    BrowserTestScenario {
        name: "nobody-hears",
        description: "a lesson from the Lessons page is finished by doing its steps, with the keyboard where there is a key",
        chromium_flags: &[],
        run: completes_partitioned_leader_lesson,
    },
    BrowserTestScenario {
        name: "scene",
        description: "a step is finished in a scene, a mark goes to its moment, and the workbench is one click away",
        chromium_flags: &[],
        run: uses_scene,
    },
    BrowserTestScenario {
        name: "real-bug",
        description: "a lesson plays a real library's failure, its story and its fix from recordings",
        chromium_flags: &[],
        run: plays_recorded_library,
    },
    BrowserTestScenario {
        name: "progress-file",
        description: "progress is saved to a file, and a new visitor who loads that file keeps it",
        chromium_flags: &[],
        run: carries_progress_in_a_file,
    },
];

/// The timeout for a lesson to play the simulation up to the next point at which it waits for the learner.
const LESSON_STEP_TIMEOUT: Duration = Duration::from_secs(90);

/// An action that the test performs, as a learner would, to complete one step of a lesson.
enum LearnerAction {
    /// Clicks the answer with this accessible name, and confirms it if the lesson step asks for confirmation.
    ChooseAnswer(&'static str),
    /// Waits for the button with this accessible name and clicks it.
    PressButton(&'static str),
    /// Presses a key while the app has the focus.
    PressKey(&'static str),
    /// Clicks the element on the canvas that has this accessible name.
    ClickCanvasElement(&'static str),
}

impl LearnerAction {
    fn perform(&self, page: &Page) -> Result<()> {
        match self {
            Self::ChooseAnswer(answer) => {
                page.find_element_with_timeout(answer, LESSON_STEP_TIMEOUT)?;
                page.click_on(answer)?;
                if page.is_element_shown("Confirm my prediction")? {
                    page.click_on("Confirm my prediction")?;
                }
                Ok(())
            }
            Self::PressButton(button) => {
                page.find_element_with_timeout(button, LESSON_STEP_TIMEOUT)?;
                page.click_on(button)
            }
            Self::PressKey(key) => page.press_key(key, 0),
            Self::ClickCanvasElement(thing) => page.click_on(thing),
        }
    }
}

/// Waits for the lesson step at `step_index` (counted from 0), performs `actions` and waits until the step is done. Then clicks
/// Continue, unless `is_last`.
fn complete_lesson_step(
    env: &TestEnvironment<'_>,
    page: &Page,
    step_index: u64,
    actions: &[LearnerAction],
    is_last: bool,
) -> Result<()> {
    page.wait_until(
        &format!("JSON.parse(window.potholes.state()).lesson?.step === {step_index}"),
        LESSON_STEP_TIMEOUT,
        &format!("step {} of the lesson", step_index + 1),
    )?;
    actions.iter().try_for_each(|action| action.perform(page))?;
    page.find_element_with_timeout(if is_last { "Takeaway" } else { "Continue" }, LESSON_STEP_TIMEOUT)?;
    env.save_screenshot(page, &format!("step-{}", step_index + 1))?;
    if is_last { Ok(()) } else { page.click_on("Continue") }
}

fn complete_lesson_steps(env: &TestEnvironment<'_>, page: &Page, steps: &[&[LearnerAction]]) -> Result<()> {
    for (step_index, actions) in steps.iter().enumerate() {
        complete_lesson_step(env, page, step_index as u64, actions, step_index + 1 == steps.len())?;
    }
    Ok(())
}

/// Raises the playback speed to keep the test short.
pub(super) fn raise_playback_speed(page: &Page) -> Result<()> {
    (0..4).try_for_each(|_| page.press_key(".", 0))
}

fn completes_lost_write_lesson(env: &TestEnvironment<'_>) -> Result<()> {
    // A call into the deferred module would freeze the page.
    let host = FaultyStaticHost::start_for_file(env, DEFERRED_WASM_FILE, DownloadBehaviour::Stall)?;
    let page = host.open_app(env, "")?;
    complete_first_lesson(env, &page)?;
    host.set_behaviour(DownloadBehaviour::ServeNormally);
    page.find_element("Next: Replication and fault tolerance").map(drop)
}

/// Completes the lesson on a new visitor's first screen.
pub(super) fn complete_first_lesson(env: &TestEnvironment<'_>, page: &Page) -> Result<()> {
    // Like a real learner, wait until the write of milk is acknowledged before partitioning.
    page.wait_until(
        "(({ playing, moment }) => !playing || moment.time_ns > 6e8)(JSON.parse(window.potholes.state()))",
        LESSON_STEP_TIMEOUT,
        "the first writes",
    )?;
    page.click_on("Isolate the leader")?;
    raise_playback_speed(page)?;
    complete_lesson_steps(
        env,
        page,
        &[
            &[],
            &[LearnerAction::ChooseAnswer("OK"), LearnerAction::PressButton("Add tea")],
            &[LearnerAction::ChooseAnswer("No server"), LearnerAction::PressButton("Repair the network")],
            &[LearnerAction::PressButton("Rewind to the reply")],
            &[LearnerAction::ChooseAnswer("No reply"), LearnerAction::PressButton("Add tea")],
            &[LearnerAction::PressButton("Repair, then read the list")],
            &[LearnerAction::ChooseAnswer("n2"), LearnerAction::PressButton("Crash n1, repair the network")],
            &[
                LearnerAction::ChooseAnswer("Three"),
                LearnerAction::PressButton("Isolate two servers, then add tea"),
            ],
        ],
    )
}

fn completes_partitioned_leader_lesson(env: &TestEnvironment<'_>) -> Result<()> {
    let page = env.open_app(EmulatedScreen::DESKTOP, "")?;
    page.click_on("Lessons")?;
    page.scroll_to("Raft: a partitioned leader")?;
    page.click_on("Raft: a partitioned leader")?;
    page.wait_until_app_state_satisfies("s.lesson?.name === 'leader-nobody-hears'")?;
    raise_playback_speed(&page)?;
    complete_lesson_steps(
        env,
        &page,
        &[
            &[LearnerAction::ClickCanvasElement("Node n1"), LearnerAction::PressKey("x")],
            &[LearnerAction::ChooseAnswer("n1 and another node both act as the leader")],
            &[LearnerAction::ChooseAnswer("No response"), LearnerAction::PressButton("Read from n1")],
            &[
                LearnerAction::ChooseAnswer("The overwritten value (milk)"),
                LearnerAction::PressButton("Read from n1"),
            ],
            &[LearnerAction::PressButton("Wait for replies to heartbeats")],
            &[LearnerAction::PressButton("Two followers")],
            &[LearnerAction::ChooseAnswer("Its side has elected a new leader")],
            &[LearnerAction::ChooseAnswer("Hold the read, because it lacks a majority")],
        ],
    )?;
    let verdict = page.app_state()?["verdict"]["guarantee"].clone();
    ensure(verdict == json!("linearizable"), || format!("the verdict is about {verdict}"))
}

fn uses_scene(env: &TestEnvironment<'_>) -> Result<()> {
    const FIGURE: &str = "Your request to the leader, n1";
    let page = env.open_app(EmulatedScreen::DESKTOP, "lesson=lost-answer.1")?;
    raise_playback_speed(&page)?;
    let actions = [
        LearnerAction::ChooseAnswer("It does nothing more"),
        LearnerAction::PressButton("Add jazz, lose the response"),
    ];
    actions.iter().try_for_each(|action| action.perform(&page))?;
    page.find_element_with_timeout("Continue", LESSON_STEP_TIMEOUT)?;
    page.find_element(FIGURE)?;

    let end = page.app_state()?["moment"]["time_ns"].clone();
    page.click_on("A: Jazz is on the playlist")?;
    page.wait_until_app_state_satisfies(&format!("s.moment.time_ns < {end}"))?;
    env.save_screenshot(&page, "mark")?;

    page.click_on("Workbench")?;
    page.find_element("Node n2")?;
    ensure(!page.is_element_shown(FIGURE)?, || "the scene covers the workbench".to_owned())?;
    page.click_on("Back to the scene")?;
    page.find_element(FIGURE).map(drop)
}

fn plays_recorded_library(env: &TestEnvironment<'_>) -> Result<()> {
    let page = env.open_app(EmulatedScreen::DESKTOP, "lesson=real-yrs.1")?;
    raise_playback_speed(&page)?;
    LearnerAction::ChooseAnswer("Only 1 and 2").perform(&page)?;
    page.find_element_with_timeout("Continue", LESSON_STEP_TIMEOUT)?;
    page.wait_until_app_state_satisfies("s.verdict.holds === false")?;
    page.click_on("Continue")?;

    for (step, answer) in (1..).zip(["When update 2 arrived and was applied", "When update 2 arrives"]) {
        complete_lesson_step(env, &page, step, &[LearnerAction::ChooseAnswer(answer)], false)?;
    }
    page.find_element("Your program").map(drop)
}

fn carries_progress_in_a_file(env: &TestEnvironment<'_>) -> Result<()> {
    const HAS_PROGRESS: &str =
        "Boolean(JSON.parse(localStorage.getItem('potholes'))?.progress['leader-nobody-hears']?.done.length)";
    let page = env.open_app(EmulatedScreen::DESKTOP, "lesson=leader-nobody-hears.1")?;
    raise_playback_speed(&page)?;
    let partition = [LearnerAction::ClickCanvasElement("Node n1"), LearnerAction::PressKey("x")];
    complete_lesson_step(env, &page, 0, &partition, false)?;
    page.eval_js(super::analysis_tools::JS_TO_CAPTURE_DOWNLOADS)?;
    page.press_key("?", SHIFT_MODIFIER)?;
    page.click_on("Save progress to a file")?;
    let file = page.wait_until("window.saved[0]", UI_RESPONSE_TIMEOUT, "the download")?;

    let other = super::window::open_paused_lab(env, EmulatedScreen::DESKTOP)?;
    ensure(other.eval_js(HAS_PROGRESS)? == false, || "a new visitor has progress".to_owned())?;
    other.press_key("?", SHIFT_MODIFIER)?;
    other.click_on("Load progress")?;
    other.wait_until(
        "Boolean(document.getElementById('file-picker'))",
        UI_RESPONSE_TIMEOUT,
        "the file picker",
    )?;
    other.eval_js(&format!(
        "(() => {{ const chosen = new DataTransfer(), input = document.getElementById('file-picker'); \
         chosen.items.add(new File([{file}], 'mine.json')); input.files = chosen.files; \
         return input.dispatchEvent(new Event('change')) }})()"
    ))?;
    other.find_element("Loaded your lessons, scores and programs")?;
    other.wait_until(HAS_PROGRESS, UI_RESPONSE_TIMEOUT, "the loaded progress to be saved").map(drop)
}
