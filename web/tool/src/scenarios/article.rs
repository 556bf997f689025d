//! Tests a run embedded in an article, using the example from the manual verbatim.

use std::net::Ipv4Addr;
use std::time::Duration;

use serde_json::json;
use server::{GeneratedResponse, PageRequest, Server, StaticFiles, Website};

use super::{BrowserTestScenario, TestEnvironment, ensure};
use crate::browser::EmulatedScreen;
use crate::error::{Error, Result};

pub const SCENARIOS: [BrowserTestScenario; 1] = [BrowserTestScenario {
    name: "article",
    description: "the manual's example shows a run in an article, which waits at each stop with its words",
    chromium_flags: &[],
    run: embedded_run_honours_pause_points,
}];

const LECTURES_PAGE: &str = include_str!("../../../../web/manual/lectures.md");
/// The placeholder base URL in the embedding example in `web/manual/lectures.md`. The test replaces it with its own server's.
const EXAMPLE_BASE_URL: &str = "https://example.org/potholes/";
/// The timeout for the app to load in an article's iframe and play to a scripted pause, which `&stop=` in the link sets.
const PLAY_TO_PAUSE_POINT_TIMEOUT: Duration = Duration::from_secs(60);

fn embedded_run_honours_pause_points(env: &TestEnvironment<'_>) -> Result<()> {
    let missing = |what: &str| Error::BrowserTestFailed(format!("the manual has no {what}"));
    let example = LECTURES_PAGE.split_once("```html\n").and_then(|(_, rest)| rest.split_once("```"));
    let html = example.ok_or_else(|| missing("page"))?.0.to_owned();
    ensure(html.lines().count() <= 12 && html.contains(EXAMPLE_BASE_URL), || {
        format!("the example is {html}")
    })?;
    let stops =
        html.split("&stop=").skip(1).filter_map(|stop| stop.split(['\n', '"']).next()?.split_once(' '));
    let words: Vec<String> = stops.map(|(_, words)| words.to_owned()).collect();
    ensure(words.len() > 2, || format!("its stops are {words:?}"))?;
    let bytes = html.replace(EXAMPLE_BASE_URL, "/").into_bytes();
    let maker = move |asked: PageRequest<'_>| {
        let bytes = match asked.path {
            "/article.html" => bytes.clone(),
            // Browsers always request this.
            "/favicon.ico" => Vec::new(),
            _ => return None,
        };
        Some(GeneratedResponse { name: asked.path.trim_start_matches('/').to_owned(), bytes })
    };
    let site = Website { files: StaticFiles::in_folder(env.dist_dir()), maker: Box::new(maker), taker: None };
    let server = Server::start_on_address(site, Ipv4Addr::LOCALHOST, 0)
        .map_err(|error| Error::BrowserTestFailed(format!("cannot serve: {error}")))?;
    let page = env.open_blank_page(EmulatedScreen::DESKTOP)?;
    page.navigate_to(&format!(
        "http://127.0.0.1:{}/article.html",
        env.retain_server_until_teardown(server).port()
    ))?;
    let at = |name: &str| format!("frames[0].potholes?.locate({})", json!(name));
    // The run plays in real time, so the quick test leaves after two stops.
    for (number, words) in words.iter().enumerate().take(testkit::pick_by_test_depth(2, words.len())) {
        let next = page.wait_until(&at("Next"), PLAY_TO_PAUSE_POINT_TIMEOUT, "the way to the next stop")?;
        let frame =
            page.eval_js("(({ x, y }) => [x, y])(document.querySelector('iframe').getBoundingClientRect())")?;
        let along = |side: &str, length: &str, from: usize| {
            let value = |value: &serde_json::Value| value.as_f64().unwrap_or_default();
            value(&next[side]) + value(&next[length]) / 2.0 + value(&frame[from])
        };
        page.click(along("x", "w", 0), along("y", "h", 1), crate::browser::page::MouseButton::Left)?;
        page.wait_until(&at(words), PLAY_TO_PAUSE_POINT_TIMEOUT, words)?;
        env.save_screenshot(&page, &format!("{}", number + 1))?;
    }
    Ok(())
}
