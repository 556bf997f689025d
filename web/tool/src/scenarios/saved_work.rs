//! Tests that a learner's work survives a second tab, a browser that may evict it, and a teacher's correction.

use std::net::Ipv4Addr;
use std::sync::{Arc, Mutex, PoisonError};

use serde_json::json;
use server::{GeneratedResponse, PageRequest, Server, StaticFiles, Website};

use super::analysis_tools::JS_TO_CAPTURE_DOWNLOADS;
use super::{BrowserTestScenario, TestEnvironment, ensure};
use crate::browser::EmulatedScreen;
use crate::browser::page::{CTRL_MODIFIER, LOAD_TIMEOUT, MouseButton, Page, UI_RESPONSE_TIMEOUT};
use crate::error::{Error, Result};

pub const SCENARIOS: [BrowserTestScenario; 3] = [
    BrowserTestScenario {
        name: "rival-drafts",
        description: "two tabs edit one step, one closes and the other reloads, and the newest text of each can be restored",
        chromium_flags: &[],
        run: two_tabs_keep_both_drafts,
    },
    BrowserTestScenario {
        name: "eviction",
        description: "if the browser refuses persistent storage, a backup is offered once, and it has the latest work",
        chromium_flags: &[],
        run: refusal_offers_backup_once,
    },
    BrowserTestScenario {
        name: "correction",
        description: "a corrected lesson reaches a returning student at the same step, and then works offline",
        chromium_flags: &[],
        run: corrected_lesson_arrives,
    },
];

const PROGRAMMING_STEP: &str = "lesson=causal-broadcast.2";

fn reload(page: &Page) -> Result<()> {
    page.reload()?;
    page.wait_until_app_started()
}

/// Waits until the editor's text starts with `prefix`, and returns that text.
fn wait_for_program(page: &Page, prefix: &str) -> Result<String> {
    let text =
        format!("((t) => t.startsWith({}) && t)(document.getElementById('editor').value)", json!(prefix));
    let text = page.wait_until(&text, UI_RESPONSE_TIMEOUT, "the editor's text")?;
    Ok(text.as_str().unwrap_or_default().to_owned())
}

/// Types `comment` and then `lines` line breaks at the top of the program, and returns the editor's text.
fn prepend(page: &Page, comment: &str, lines: usize) -> Result<String> {
    page.click_on("Your program")?;
    page.press_key("Home", CTRL_MODIFIER)?;
    page.type_text(comment)?;
    for _ in 0..lines {
        page.press_key("Enter", 0)?;
    }
    wait_for_program(page, &format!("{comment}{}", "\n".repeat(lines)))
}

fn two_tabs_keep_both_drafts(env: &TestEnvironment<'_>) -> Result<()> {
    let one = env.open_app(EmulatedScreen::DESKTOP, PROGRAMMING_STEP)?;
    let url = format!("{}#{PROGRAMMING_STEP}", env.app_url());
    let two = env.open_app_sharing_storage(&one, EmulatedScreen::DESKTOP, &url)?;
    // A draft's label gives its number of lines, so every version has a different number.
    prepend(&one, "#a1", 3)?;
    prepend(&two, "#b1", 1)?;
    prepend(&one, "#a2", 3)?;
    let newest_of_two = prepend(&two, "#b2", 1)?;
    env.close_page(two)?;
    let newest_of_one = prepend(&one, "#a3", 3)?;
    reload(&one)?;
    wait_for_program(&one, &newest_of_one)?;
    restore_from_menu(&one, &newest_of_two)?;
    restore_from_menu(&one, &newest_of_one)
}

fn restore_from_menu(page: &Page, draft: &str) -> Result<()> {
    let editor_left = page.find_element("Your program")?.x;
    page.click_on("More program actions")?;
    // The lesson's panel, on the left, has a link with the same label.
    let centre = format!(
        "[...document.querySelectorAll('#mirror > *')] \
         .filter((e) => (e.ariaLabel || e.textContent).startsWith('Load my earlier draft ({} lines')) \
         .map((e) => e.getBoundingClientRect()).map((r) => [r.x + r.width / 2, r.y + r.height / 2]) \
         .find(([x]) => x > {editor_left})",
        draft.lines().count()
    );
    let centre = page.wait_until(&centre, UI_RESPONSE_TIMEOUT, "the draft in the editor's menu")?;
    let coordinate = |axis: usize| centre[axis].as_f64().unwrap_or_default();
    page.click(coordinate(0), coordinate(1), MouseButton::Left)?;
    wait_for_program(page, draft).map(drop)
}

fn refusal_offers_backup_once(env: &TestEnvironment<'_>) -> Result<()> {
    const OFFER: &str = "Save a backup";
    let page = env.open_blank_page(EmulatedScreen::DESKTOP)?;
    page.answer_persistent_storage_requests(false)?;
    page.navigate_to(&format!("{}#{PROGRAMMING_STEP}", env.app_url()))?;
    page.wait_until_app_started()?;
    wait_for_program(&page, "")?;
    ensure(page.eval_js("navigator.storage.requests")? == 0, || "a new visitor is prompted".to_owned())?;
    prepend(&page, "#early", 1)?;
    page.find_element(OFFER)?;
    env.save_screenshot(&page, "offer")?;
    prepend(&page, "#late", 1)?;
    page.eval_js(JS_TO_CAPTURE_DOWNLOADS)?;
    page.click_on(OFFER)?;
    page.wait_until("window.saved[0]?.includes('#late')", UI_RESPONSE_TIMEOUT, "the backup")?;

    reload(&page)?;
    page.wait_until("navigator.storage.requests", UI_RESPONSE_TIMEOUT, "the next visit's request")?;
    prepend(&page, "#again", 1)?;
    ensure(!page.is_element_shown(OFFER)?, || "the backup is offered again".to_owned())
}

fn corrected_lesson_arrives(env: &TestEnvironment<'_>) -> Result<()> {
    const LESSON: &str = "---\ntitle: Hosted\nlab: raft seed=7 nodes=3 load=off\n---\n\
        ## Stop it {#stop}\nStop n1.\nfirst: wait 1s\ndo: crash n1\nuntil: down(n1)\n\
        ## Wrong title {#start}\nStart n1.\ndo: restart n1\nuntil: up(n1)\n";
    let lesson = Arc::new(Mutex::new(LESSON.to_owned()));
    let served = Arc::clone(&lesson);
    let maker = move |asked: PageRequest<'_>| {
        let bytes = served.lock().unwrap_or_else(PoisonError::into_inner).as_bytes().to_vec();
        (asked.path == "/first.md").then(|| GeneratedResponse { name: "first.md".to_owned(), bytes })
    };
    let site =
        Website { maker: Box::new(maker), ..Website::static_only(StaticFiles::in_folder(env.dist_dir())) };
    let server = Server::start_on_address(site, Ipv4Addr::LOCALHOST, 0)
        .map_err(|error| Error::BrowserTestFailed(format!("cannot serve: {error}")))?;
    let page = env.open_blank_page(EmulatedScreen::DESKTOP)?;
    page.navigate_to(&format!("{}#lesson=first.md.2", server.url()))?;
    page.wait_until_app_started()?;
    page.find_element("Wrong title")?;
    page.wait_until("Boolean(navigator.serviceWorker.controller)", LOAD_TIMEOUT, "the service worker")?;

    // The address bar is empty while the lesson downloads. On a busy computer, a reload can come before it has caught up.
    page.wait_until("location.hash.includes('&lesson=')", UI_RESPONSE_TIMEOUT, "the lesson's address")?;
    page.eval_js(
        "history.replaceState(history.state, '', location.pathname); history.replaceState = () => {}; true",
    )?;

    *lesson.lock().unwrap_or_else(PoisonError::into_inner) = LESSON.replace("Wrong", "Right");
    reload(&page)?;
    page.find_element("Right title")?;
    let errors = page.errors()?;
    ensure(errors.is_empty(), || errors.join("; "))?;

    drop(server);
    reload(&page)?;
    page.find_element("Right title")?;
    // The browser logs each request that fails while it is offline.
    page.navigate_to("about:blank")?;
    page.discard_errors()
}
