//! Tests writing your own protocol in the page: editing, breaking, fixing and sharing it.

use std::time::Duration;

use serde_json::json;

use super::analysis_tools::run_palette_command;
use super::{BrowserTestScenario, TestEnvironment, ensure};
use crate::browser::EmulatedScreen;
use crate::browser::page::{CTRL_MODIFIER, Page, UI_RESPONSE_TIMEOUT};
use crate::error::Result;

pub const SCENARIOS: [BrowserTestScenario; 4] = [
    BrowserTestScenario {
        name: "editor",
        description: "the editor indents what is typed, shows the program's log, and opens the language reference",
        chromium_flags: &[],
        run: editor_indents_runnable_program,
    },
    BrowserTestScenario {
        name: "challenge",
        description: "a program is written in the page, its mistakes are named, it survives a search, and a link hands it on",
        chromium_flags: &[],
        run: completes_programming_challenge,
    },
    BrowserTestScenario {
        name: "second-try",
        description: "a broken program fails its second search too, and a draft survives a reload and “Restart this step”",
        chromium_flags: &[],
        run: challenge_retry_keeps_program_draft,
    },
    BrowserTestScenario {
        name: "hostile",
        description: "whatever a program does that came by a link ends in a sentence, and the page goes on",
        chromium_flags: &[],
        run: stops_runaway_programs,
    },
];

/// The timeout for the app to search a few dozen simulated runs for a failure.
const FAILURE_SEARCH_TIMEOUT: Duration = Duration::from_secs(120);

/// Programs that exceed a resource limit, one per line, as `name | part of the expected error message | source code`.
const RUNAWAY_PROGRAM_CASES_TEXT: &str = include_str!("../../../../app/tests/cli/runaways.txt");
/// The maximum size, in bytes, that the page's memory may reach while it runs all the programs in [`RUNAWAY_PROGRAM_CASES_TEXT`],
/// each of which exceeds a resource limit. The one that floods the network with messages needs the most memory.
const MAX_PAGE_MEMORY_BYTES: u64 = 96 << 20;

/// Replaces the editor's text with a Python program whose only handler has this `body`. The editor indents the lines.
pub(super) fn type_request_handler(page: &Page, body: &str) -> Result<()> {
    page.click_on("Your program")?;
    page.press_key("a", CTRL_MODIFIER)?;
    page.type_text("class Node:")?;
    for line in ["def request(self, r):", body] {
        page.press_key("Enter", 0)?;
        page.type_text(line)?;
    }
    page.wait_two_frames()
}

fn editor_indents_runnable_program(env: &TestEnvironment<'_>) -> Result<()> {
    const EXPECTED_INDENTED_PROGRAM: &str = "class Node:\n    def request(self, r):\n        log(40 + 2)";
    let page = env.open_app(EmulatedScreen::DESKTOP, "")?;
    let asked = json!({ "lab": "yours", "set": { "workload": "echo", "language": "python" }, "for": "1s" })
        .to_string();
    let ran = page.eval_js(&format!("JSON.parse(window.potholes.run({}))", json!(asked)))?;
    let page = env.open_app(EmulatedScreen::DESKTOP, ran["link"].as_str().unwrap_or_default())?;
    type_request_handler(&page, "log(40 + 2)")?;
    page.click_on("Run it")?;
    page.wait_until_app_state_satisfies(&format!("s.run.code === {}", json!(EXPECTED_INDENTED_PROGRAM)))?;
    page.click_on("Debug")?;
    page.click_on("Output")?;
    let logged =
        "[...document.querySelectorAll('#mirror > *')].some((e) => e.ariaLabel?.endsWith('42 (line 3)'))";
    page.wait_until(logged, FAILURE_SEARCH_TIMEOUT, "an entry in the log")?;
    env.save_screenshot(&page, "log")?;
    page.click_on("Debug")?;
    page.click_on("Python reference")?;
    page.find_element("Rhai nodes")?;
    env.save_screenshot(&page, "reference")
}

fn completes_programming_challenge(env: &TestEnvironment<'_>) -> Result<()> {
    let page = env.open_app(EmulatedScreen::DESKTOP, "")?;
    run_palette_command(&page, "Your first protocol: an echo server")?;
    page.wait_until_app_state_satisfies("s.lesson?.name === 'first-program'")?;
    page.click_on("A response with no text")?;
    page.click_on("Send “hello”")?;
    page.find_element_with_timeout("Continue", FAILURE_SEARCH_TIMEOUT)?;
    env.save_screenshot(&page, "broken")?;
    page.click_on("Continue")?;
    type_request_handler(&page, "reply(r, {'echo': r['echo'])")?;
    page.find_element("Line 3")?;
    page.click_on("Test")?;
    ensure(!page.is_element_shown("Test your program")?, || {
        "a program that does not compile is tested".to_owned()
    })?;
    type_request_handler(&page, "reply(r, {'echo': r['echo']})")?;
    page.click_on("Test")?;
    page.wait_until_app_state_satisfies("s.run.code?.includes(`r['echo']`)")?;
    page.find_element_with_timeout("Continue", FAILURE_SEARCH_TIMEOUT)?;
    env.save_screenshot(&page, "passed")?;
    let state = page.app_state()?;
    let link = state["link"].as_str().unwrap_or_default().to_owned();
    let friend = env.open_app(EmulatedScreen::DESKTOP, &link)?;
    let theirs = friend.app_state()?;
    ensure(theirs["run"] == state["run"], || format!("a friend sees {}, not {}", theirs["run"], state["run"]))
}

fn challenge_retry_keeps_program_draft(env: &TestEnvironment<'_>) -> Result<()> {
    let page = env.open_app(EmulatedScreen::DESKTOP, "")?;
    let prepend = |text: &str| {
        page.click_on("Your program")?;
        page.press_key("Home", CTRL_MODIFIER)?;
        page.type_text(text)
    };
    let run_it = |text: &str| {
        page.click_on("Run it")?;
        page.wait_until_app_state_satisfies(&format!("s.run.code?.includes({})", json!(text))).map(drop)
    };
    let search_fails = || {
        page.click_on("Test")?;
        page.find_element_with_timeout("Replay the failure", FAILURE_SEARCH_TIMEOUT)?;
        ensure(!page.is_element_shown("Continue")?, || "a broken program passed the challenge".to_owned())
    };
    run_palette_command(&page, "A linearizable key-value store")?;
    page.wait_until_app_state_satisfies("s.lesson?.name === 'one-copy'")?;
    super::attempts::skip_step(&page)?;
    page.click_on("Continue")?;
    search_fails()?;
    prepend("# again ")?;
    run_it("again")?;
    search_fails()?;

    prepend("# draft ")?;
    page.wait_until(
        "localStorage.getItem('potholes')?.includes('# draft')",
        UI_RESPONSE_TIMEOUT,
        "the draft to be saved",
    )?;
    page.reload()?;
    page.wait_until_app_started()?;
    if page.is_element_shown("Continue")? {
        page.click_on("Continue")?;
    }
    run_it("# draft # again")?;
    page.click_on("Restart this step")?;
    page.wait_until_app_state_satisfies("!s.run.code?.includes('draft')")?;
    env.save_screenshot(&page, "taken-back")?;
    run_it("# draft # again")
}

fn stops_runaway_programs(env: &TestEnvironment<'_>) -> Result<()> {
    let page = env.open_app(EmulatedScreen::DESKTOP, "")?;
    page.start_cpu_measurement()?;
    let mut longest = 0.0_f64;
    for (index, line) in RUNAWAY_PROGRAM_CASES_TEXT.lines().enumerate() {
        let [name, words, code] = line.splitn(3, " | ").collect::<Vec<_>>()[..] else { continue };
        let asked =
            json!({ "lab": "yours", "set": { "workload": "echo" }, "for": "5s", "code": code }).to_string();
        let before = page.cpu_seconds()?;
        let ran = page.eval_js(&format!("JSON.parse(window.potholes.run({}))", json!(asked)))?;
        let work = page.cpu_seconds()? - before;
        longest = longest.max(work);
        ensure(ran["claims"].to_string().contains(words), || format!("{name} ends in {ran}"))?;
        let memory = page.wasm_memory_bytes()?;
        ensure(memory <= MAX_PAGE_MEMORY_BYTES, || {
            format!("{name} grows the page's memory to {memory} bytes")
        })?;
        // Opening a tab takes far longer than running the program.
        if index % 3 != 0 && !testkit::is_deep_test_run() {
            continue;
        }
        let friend = env.open_app(EmulatedScreen::DESKTOP, ran["link"].as_str().unwrap_or_default())?;
        let told = format!("s.claims.some((claim) => claim.sentence?.includes({}))", json!(words));
        let is_told = format!("((s) => {told})(JSON.parse(window.potholes.state()))");
        friend.wait_until(&is_told, FAILURE_SEARCH_TIMEOUT, name)?;
        run_palette_command(&friend, "Your first protocol: an echo server")?;
        friend.wait_until_app_state_satisfies("s.lesson?.name === 'first-program'")?;
        // An open tab keeps running, and would slow down the cases that follow.
        friend.eval_js("setTimeout(() => location.replace('about:blank'), 100); true")?;
    }
    println!("        {} bytes of memory", page.wasm_memory_bytes()?);
    println!("        benchmark: the slowest program takes {longest:.2} s of CPU time");
    Ok(())
}
