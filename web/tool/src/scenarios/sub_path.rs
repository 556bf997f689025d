//! Tests the app on a static host under a sub-path, as GitHub Pages serves each project.

use std::net::Ipv4Addr;

use serde_json::json;
use server::{GeneratedResponse, PageRequest, Server, StaticFiles, Website};

use super::{BrowserTestScenario, TestEnvironment, ensure};
use crate::browser::EmulatedScreen;
use crate::browser::page::LOAD_TIMEOUT;
use crate::error::{Error, Result};

pub const SCENARIOS: [BrowserTestScenario; 1] = [BrowserTestScenario {
    name: "sub-path",
    description: "below a site's root the page finds its files and a lesson beside it, and is kept for later",
    chromium_flags: &[],
    run: works_under_sub_path,
}];

const HOST_SUB_PATH: &str = "/somebody/potholes/";
const SAMPLE_LESSON_MARKDOWN: &str = "---\ntitle: Beside the page\nlab: raft 2 seed=7 nodes=3 load=off\n---\n## Stop the first one {#stop}\nStop n1.\n\
                      first: wait 1s\ndo: crash n1\nuntil: down(n1)\nwaiting: n1 stops\n";

fn works_under_sub_path(env: &TestEnvironment<'_>) -> Result<()> {
    let server = start_sub_path_host(env)?;
    let url = format!("{}{HOST_SUB_PATH}", server.url().trim_end_matches('/'));
    let page = env.open_blank_page(EmulatedScreen::DESKTOP)?;
    page.navigate_to(&format!("{url}#lesson=first.md"))?;
    page.wait_until_app_started()?;
    page.find_element("Stop the first one")?;
    page.eval_js("location.hash = 'lesson=leader-nobody-hears.1'; true")?;
    page.wait_until_app_state_satisfies("s.lesson?.name === 'leader-nobody-hears'")?;
    let elsewhere = page.eval_js(&format!(
        "performance.getEntriesByType('resource').map((e) => e.name).filter((n) => !n.startsWith({}))",
        json!(url)
    ))?;
    ensure(elsewhere == json!([]), || format!("the page asked outside of its folder: {elsewhere}"))?;
    let address = page.eval_js("location.pathname")?;
    ensure(address == json!(HOST_SUB_PATH), || format!("the page's address is now {address}"))?;
    let kept = page.wait_until(
        "navigator.serviceWorker.ready.then((it) => it.scope)",
        LOAD_TIMEOUT,
        "the page to be kept",
    )?;
    ensure(kept == json!(url), || format!("what is kept is {kept}"))?;
    drop(server);
    page.navigate_to(&url)?;
    page.wait_until_app_started()?;
    page.discard_errors()
}

/// Starts a localhost server that serves the app and one sample lesson under [`HOST_SUB_PATH`], and nothing outside that path.
fn start_sub_path_host(env: &TestEnvironment<'_>) -> Result<Server> {
    let files = StaticFiles::in_folder(env.dist_dir());
    let maker = move |asked: PageRequest<'_>| {
        let name = match asked.path.strip_prefix(HOST_SUB_PATH)? {
            "" => "index.html",
            "first.md" => {
                return Some(GeneratedResponse {
                    name: "first.md".to_owned(),
                    bytes: SAMPLE_LESSON_MARKDOWN.into(),
                });
            }
            name => name,
        };
        Some(GeneratedResponse { name: name.to_owned(), bytes: files.read(name)? })
    };
    let site = Website {
        maker: Box::new(maker),
        ..Website::static_only(StaticFiles::in_folder(env.dist_dir().join("none")))
    };
    Server::start_on_address(site, Ipv4Addr::LOCALHOST, 0)
        .map_err(|error| Error::BrowserTestFailed(format!("cannot serve: {error}")))
}
