//! `cargo web journey`: one learner's path through the app, with the same steps in every browser engine.

use std::fs;
use std::net::Ipv4Addr;
use std::path::Path;
use std::time::{Duration, Instant};

use server::{GeneratedResponse, PageRequest, Server, StaticFiles, Website};

use super::accessibility::solve_two_bullies;
use super::analysis_tools::run_palette_command;
use super::debugger::click_each;
use super::named_tests::{self, TESTS_TIMEOUT};
use super::{TestBrowser, TestEnvironment, ensure, headless_runs, lessons, offline, workers};
use crate::browser::EmulatedScreen;
use crate::browser::engine::Installation;
use crate::browser::page::Page;
use crate::error::{Error, Result};
use crate::workspace::Workspace;

/// The assignment's test that searches for a failure.
const TEST: &str = "random-faults";

/// How long [`TEST`] took, from the click to the result.
struct TestTimes {
    failing: Duration,
    passing: Duration,
}

/// Makes the journey in each browser, and prints the result and the times of its test.
///
/// # Errors
/// Fails if the journey fails in any browser.
pub fn run_journeys(
    workspace: &Workspace,
    browsers: &[Installation],
    screenshot_dir: Option<&Path>,
) -> Result<()> {
    let mut failed = 0;
    for browser in browsers {
        let name = browser.engine.name();
        let server = serve_with_assignment(workspace)?;
        let env =
            TestEnvironment::new(workspace, server, TestBrowser::WebDriver(browser), name, screenshot_dir)?;
        match env.run(journey) {
            Ok(TestTimes { failing, passing }) => println!(
                "ok      {name:9} the test fails in {:.1} s, and passes in {:.1} s after the repair",
                failing.as_secs_f64(),
                passing.as_secs_f64()
            ),
            Err(error) => {
                failed += 1;
                println!("FAILED  {name:9} {error}");
            }
        }
    }
    if failed == 0 { Ok(()) } else { Err(Error::ScenariosFailed { failed, all: browsers.len() }) }
}

fn serve_with_assignment(workspace: &Workspace) -> Result<Server> {
    crate::require_built_app(&workspace.dist_dir)?;
    let file = workspace.root.join(named_tests::ASSIGNMENT_FILE);
    let text = fs::read_to_string(&file).map_err(Error::for_file_operation("reading", &file))?;
    // The page would finish the file's short search before any worker had started.
    let (short, long) = ("search: 500\n", "search: 50k\n");
    ensure(text.contains(short), || format!("{} has no {short:?}", file.display()))?;
    let bytes = text.replace(short, long).into_bytes();
    let maker = move |request: PageRequest<'_>| {
        (request.path == "/echo.md")
            .then(|| GeneratedResponse { name: "echo.md".to_owned(), bytes: bytes.clone() })
    };
    let site = Website {
        maker: Box::new(maker),
        ..Website::static_only(StaticFiles::in_folder(&workspace.dist_dir))
    };
    Server::start_on_address(site, Ipv4Addr::LOCALHOST, 0)
        .map_err(|error| Error::BrowserTestFailed(format!("cannot serve: {error}")))
}

fn journey(env: &TestEnvironment<'_>) -> Result<TestTimes> {
    let page = env.open_app(EmulatedScreen::DESKTOP, "")?;
    lessons::complete_first_lesson(env, &page)?;

    run_palette_command(&page, "Two bullies")?;
    solve_two_bullies(&page)?;
    env.save_screenshot(&page, "puzzle")?;

    page.navigate_to(&format!("{}#assignment=echo.md", env.app_url()))?;
    page.find_element("What to do")?;
    page.click_on("Start")?;
    named_tests::type_wrong_program(&page)?;
    page.click_on("Expand this panel")?;
    let failing = time_test(&page, "failed, 0 of 1")?;

    click_each(
        &page,
        &[
            &format!("Debug this failure of {TEST}"),
            "Trace the response to c1",
            r#"words.response(r)["echo"] = 0"#,
        ],
    )?;
    page.find_element("From line 1 of words.py")?;
    env.save_screenshot(&page, "debugger")?;

    named_tests::type_repair(&page)?;
    workers::record_messages(&page)?;
    let passing = time_test(&page, "passed, 1 of 1")?;
    workers::expect_results(&page)?;
    named_tests::run_all_tests(&page)?;
    named_tests::reload(&page)?;

    headless_runs::compare_trace_hashes(env, &page)?;

    offline::wait_for_offline_cache(&page)?;
    env.go_offline();
    named_tests::reload(&page)?;
    offline::expect_no_network(&page)?;
    workers::record_messages(&page)?;
    page.click_on(&format!("Run {TEST}"))?;
    workers::expect_results(&page)?;
    Ok(TestTimes { failing, passing })
}

/// Runs [`TEST`], and waits until it shows `result`.
fn time_test(page: &Page, result: &str) -> Result<Duration> {
    let start = Instant::now();
    page.click_on(&format!("Run {TEST}"))?;
    page.find_element_with_timeout(&format!("{TEST}: {result}"), TESTS_TIMEOUT)?;
    Ok(start.elapsed())
}
