//! The end-to-end browser tests. Each named scenario runs in a fresh browser.
//!
//! A scenario acts like a user and inspects the app through `window.potholes`. It also fails if the page has reported any error
//! (an exception, a console error or a failed request), unless that was [forgiven](Page::discard_errors).

mod accessibility;
mod analysis_tools;
mod article;
mod attempts;
mod classroom;
mod crash;
mod debugger;
mod deferred_labs;
mod deferred_text;
mod every_order;
mod faulty_host;
mod first_node;
mod hands_on;
mod headless_runs;
pub mod journey;
mod lessons;
mod links;
mod loading;
mod manual;
mod named_tests;
mod offline;
mod own_protocol;
mod reload;
mod saved_work;
mod sharing;
mod sub_path;
mod window;
mod workers;

use std::any::Any;
use std::path::Path;
use std::rc::Rc;
use std::time::Instant;
use std::{cell::RefCell, fs};

use server::Server;

use crate::browser::engine::Installation;
use crate::browser::page::Page;
use crate::browser::{Browser, EmulatedScreen};
use crate::error::{Error, Result};
use crate::workspace::Workspace;

/// One browser test.
pub struct BrowserTestScenario {
    /// The name that selects this scenario on the command line of `cargo web test`.
    pub name: &'static str,
    /// A sentence that states what the scenario verifies.
    pub description: &'static str,
    /// Extra command-line flags that Chromium is started with for this scenario.
    pub chromium_flags: &'static [&'static str],
    /// The function that runs the test.
    pub run: fn(&TestEnvironment<'_>) -> Result<()>,
}

/// Every scenario, in the order in which they run.
const ALL_SCENARIOS: [&[BrowserTestScenario]; 26] = [
    &loading::SCENARIOS,
    &sub_path::SCENARIOS,
    &headless_runs::SCENARIOS,
    &every_order::SCENARIOS,
    &window::SCENARIOS,
    &sharing::SCENARIOS,
    &links::SCENARIOS,
    &analysis_tools::SCENARIOS,
    &workers::SCENARIOS,
    &lessons::SCENARIOS,
    &hands_on::SCENARIOS,
    &accessibility::SCENARIOS,
    &manual::SCENARIOS,
    &classroom::SCENARIOS,
    &named_tests::SCENARIOS,
    &article::SCENARIOS,
    &own_protocol::SCENARIOS,
    &first_node::SCENARIOS,
    &debugger::SCENARIOS,
    &attempts::SCENARIOS,
    &reload::SCENARIOS,
    &saved_work::SCENARIOS,
    &crash::SCENARIOS,
    &offline::SCENARIOS,
    &deferred_text::SCENARIOS,
    &deferred_labs::SCENARIOS,
];

/// The names of the scenarios that need WebGL drawing, because they inspect pixels or measure drawing. Other scenarios skip it,
/// since it takes most of the time on a machine without a GPU. All scenarios draw if screenshots were requested or the tests run
/// at full depth (`testkit::is_deep_test_run`).
const SCENARIOS_NEEDING_RASTERISATION: [&str; 4] = ["loads", "in-time", "phone", "diagram"];

/// The browser in which a scenario opens its tabs.
enum TestBrowser<'a> {
    DevTools(Browser),
    /// Each tab is a browser of its own.
    WebDriver(&'a Installation),
}

/// A scenario's environment: a browser, a server and the built web app.
pub struct TestEnvironment<'a> {
    browser: TestBrowser<'a>,
    server: RefCell<Option<Server>>,
    /// The servers that the scenario started itself.
    extra_servers: RefCell<Vec<Rc<dyn Any>>>,
    workspace: &'a Workspace,
    app_url: String,
    port: u16,
    open_pages: RefCell<Vec<Rc<Page>>>,
    /// The folder and file name prefix for screenshots, if they were requested.
    screenshot_dir_with_name_prefix: Option<(&'a Path, &'static str)>,
    is_webgl_drawing_enabled: bool,
}

/// A browser tab whose errors (exceptions, console errors and failed requests) fail the scenario when it ends.
pub type ErrorMonitoredPage = Rc<Page>;

impl<'a> TestEnvironment<'a> {
    fn new(
        workspace: &'a Workspace,
        server: Server,
        browser: TestBrowser<'a>,
        name: &'static str,
        screenshot_dir: Option<&'a Path>,
    ) -> Result<Self> {
        if let Some(folder) = screenshot_dir {
            fs::create_dir_all(folder).map_err(Error::for_file_operation("making", folder))?;
        }
        Ok(Self {
            is_webgl_drawing_enabled: testkit::is_deep_test_run()
                || screenshot_dir.is_some()
                || matches!(browser, TestBrowser::WebDriver(_))
                || SCENARIOS_NEEDING_RASTERISATION.contains(&name),
            app_url: server.url(),
            port: server.port(),
            browser,
            server: RefCell::new(Some(server)),
            workspace,
            extra_servers: RefCell::default(),
            open_pages: RefCell::default(),
            screenshot_dir_with_name_prefix: screenshot_dir.map(|folder| (folder, name)),
        })
    }

    /// Runs `scenario`, and fails if it does or if one of its pages has reported an error.
    fn run<T>(self, scenario: fn(&TestEnvironment<'_>) -> Result<T>) -> Result<T> {
        let outcome = scenario(&self);
        for (number, page) in self.open_pages.borrow().iter().enumerate() {
            // A failed screenshot must not hide the scenario's own error.
            let _ = self.save_screenshot(page, &(number + 1).to_string());
        }

        // A crash usually ends the scenario with a timeout, and only the page knows why.
        let result = outcome.map_err(|error| match self.page_errors().unwrap_or_default().as_slice() {
            [] => error,
            errors => Error::BrowserTestFailed(format!("{error}. The page reported: {}", errors.join("; "))),
        })?;
        let complaints = self.page_errors()?;
        ensure(complaints.is_empty(), || format!("the page complains: {}", complaints.join("; ")))?;
        Ok(result)
    }

    /// The URL of the web app.
    pub fn app_url(&self) -> &str {
        &self.app_url
    }

    /// Opens the app in a tab with fresh storage and waits until it has started. `url_fragment` is the part of the URL after `#`,
    /// such as a run link, and may be empty.
    pub fn open_app(&self, screen: EmulatedScreen, url_fragment: &str) -> Result<ErrorMonitoredPage> {
        let page = self.open_blank_page(screen)?;
        page.navigate_to(&format!("{}#{url_fragment}", self.app_url))?;
        page.wait_until_app_started()?;
        Ok(page)
    }

    /// Opens a blank tab with fresh storage.
    pub fn open_blank_page(&self, screen: EmulatedScreen) -> Result<ErrorMonitoredPage> {
        self.watch_for_errors(match &self.browser {
            TestBrowser::DevTools(browser) => browser.open_isolated_page(screen)?,
            TestBrowser::WebDriver(installation) => Page::open_with_webdriver(installation, screen)?,
        })
    }

    /// Opens `url` in another tab that shares its storage with `page`.
    pub fn open_app_sharing_storage(
        &self,
        page: &Page,
        screen: EmulatedScreen,
        url: &str,
    ) -> Result<ErrorMonitoredPage> {
        let TestBrowser::DevTools(browser) = &self.browser else { return Err(Error::NeedsDevTools) };
        let other = self.watch_for_errors(browser.open_page_sharing_storage(page, screen)?)?;
        other.navigate_to(url)?;
        other.wait_until_app_started()?;
        Ok(other)
    }

    /// Closes a tab. Fails if it has reported an error.
    pub fn close_page(&self, page: ErrorMonitoredPage) -> Result<()> {
        self.open_pages.borrow_mut().retain(|open| !Rc::ptr_eq(open, &page));
        let errors = page.errors()?;
        ensure(errors.is_empty(), || format!("the page complains: {}", errors.join("; ")))
    }

    fn watch_for_errors(&self, page: Page) -> Result<ErrorMonitoredPage> {
        if !self.is_webgl_drawing_enabled {
            page.disable_webgl_drawing()?;
        }
        let page = ErrorMonitoredPage::new(page);
        self.open_pages.borrow_mut().push(ErrorMonitoredPage::clone(&page));
        Ok(page)
    }

    /// Saves a screenshot of `page` as `<scenario>-<name>.png`. Does nothing unless screenshots were requested.
    pub fn save_screenshot(&self, page: &Page, name: &str) -> Result<()> {
        let Some((folder, scenario)) = self.screenshot_dir_with_name_prefix else { return Ok(()) };
        let file = folder.join(format!("{scenario}-{name}.png"));
        fs::write(&file, page.screenshot()?).map_err(Error::for_file_operation("writing", &file))
    }

    /// Keeps a scenario's own server running until the pages' errors have been collected. A page may fetch its icon at any
    /// time, and logs an error if the server has gone.
    pub fn retain_server_until_teardown<S: Any>(&self, server: S) -> Rc<S> {
        let server = Rc::new(server);
        self.extra_servers.borrow_mut().push(Rc::<S>::clone(&server));
        server
    }

    /// Simulates going offline by stopping the server.
    pub fn go_offline(&self) {
        self.server.borrow_mut().take();
    }

    /// Restarts the server on the same port to serve `folder`, which simulates deploying a new version.
    pub fn serve_folder(&self, folder: &Path) -> Result<()> {
        let port = self.port;
        self.server.borrow_mut().take();
        let server = Server::start_on_localhost(folder, port).map_err(|error| {
            Error::BrowserTestFailed(format!("cannot serve again on port {port}: {error}"))
        })?;
        self.server.replace(Some(server));
        Ok(())
    }

    /// The root of the workspace.
    pub fn workspace_root(&self) -> &Path {
        &self.workspace.root
    }

    /// The folder that contains the built web app under test.
    pub fn dist_dir(&self) -> &Path {
        &self.workspace.dist_dir
    }

    /// The errors that this scenario's pages have reported.
    fn page_errors(&self) -> Result<Vec<String>> {
        let mut all = Vec::new();
        for page in self.open_pages.borrow().iter() {
            all.extend(page.errors()?);
        }
        Ok(all)
    }
}

/// Returns an error with the message from `message` unless `condition` is true.
pub fn ensure(condition: bool, message: impl FnOnce() -> String) -> Result<()> {
    if condition { Ok(()) } else { Err(Error::BrowserTestFailed(message())) }
}

/// Lists the scenarios, one per line.
pub fn format_scenario_list() -> String {
    ALL_SCENARIOS
        .iter()
        .copied()
        .flatten()
        .map(|scenario| format!("{:18} {}\n", scenario.name, scenario.description))
        .collect()
}

/// Runs the scenarios whose names contain one of `name_filters`, or all of them if it is empty, and prints each result.
///
/// # Errors
/// Fails if a scenario fails, if none matches, or if the browser does not start.
pub fn run_scenarios(
    workspace: &Workspace,
    chromium: &Path,
    name_filters: &[String],
    screenshot_dir: Option<&Path>,
) -> Result<()> {
    let chosen: Vec<&BrowserTestScenario> = ALL_SCENARIOS
        .iter()
        .copied()
        .flatten()
        .filter(|scenario| {
            name_filters.is_empty() || name_filters.iter().any(|part| scenario.name.contains(part.as_str()))
        })
        .collect();
    if chosen.is_empty() {
        return Err(Error::InvalidInvocation(format!(
            "no scenario is called {}; there are:\n{}",
            name_filters.join(" or "),
            format_scenario_list()
        )));
    }
    let mut failed = 0;
    for scenario in &chosen {
        let began = Instant::now();
        let outcome = run_scenario(workspace, chromium, scenario, screenshot_dir);
        let seconds = began.elapsed().as_secs_f64();
        match outcome {
            Ok(()) => println!("ok      {:18} {} ({seconds:.1} s)", scenario.name, scenario.description),
            Err(error) => {
                failed += 1;
                println!(
                    "FAILED  {:18} {} ({seconds:.1} s)\n        {error}",
                    scenario.name, scenario.description
                );
            }
        }
    }
    if failed == 0 { Ok(()) } else { Err(Error::ScenariosFailed { failed, all: chosen.len() }) }
}

fn run_scenario(
    workspace: &Workspace,
    chromium: &Path,
    scenario: &BrowserTestScenario,
    screenshot_dir: Option<&Path>,
) -> Result<()> {
    let server = crate::serve_dist(&workspace.dist_dir, 0)?;
    let browser = TestBrowser::DevTools(Browser::start(chromium, scenario.chromium_flags)?);
    TestEnvironment::new(workspace, server, browser, scenario.name, screenshot_dir)?.run(scenario.run)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_are_unique_and_listed() {
        let names: Vec<&str> =
            ALL_SCENARIOS.iter().copied().flatten().map(|scenario| scenario.name).collect();
        let unique: std::collections::BTreeSet<&str> = names.iter().copied().collect();
        assert_eq!(unique.len(), names.len(), "{names:?}");
        assert_eq!(format_scenario_list().lines().count(), names.len());
        assert!(
            SCENARIOS_NEEDING_RASTERISATION.iter().all(|name| unique.contains(name)),
            "{SCENARIOS_NEEDING_RASTERISATION:?}"
        );
    }
}
