//! Tests that a link opens on what its sender saw, and that the address follows the app.

use serde_json::{Value, json};

use super::sharing::JS_TO_GET_FAILURE_LINK;
use super::window::pause_playback;
use super::{BrowserTestScenario, TestEnvironment};
use crate::browser::EmulatedScreen;
use crate::browser::page::{Page, UI_RESPONSE_TIMEOUT};
use crate::error::Result;

pub const SCENARIOS: [BrowserTestScenario; 2] = [
    BrowserTestScenario {
        name: "same-view",
        description: "a link from a story's step or its workbench shows the sender's view on every visit",
        chromium_flags: &[],
        run: receiver_sees_senders_view,
    },
    BrowserTestScenario {
        name: "lab-address",
        description: "a lab opens at its address, which follows the app even with // in its path",
        chromium_flags: &[],
        run: lab_address_follows_app,
    },
];

/// The label of the story's step in which n1 crashes.
const JS_TO_GET_STEP: &str =
    "document.querySelector('#mirror [aria-label*=\"n1 crashes\"][role=button]')?.ariaLabel";
/// The run, the moment and the selection, and whether the story, its diagram and a node's card are shown.
const JS_TO_GET_VIEW: &str = "(({ link, selection }) => JSON.stringify([link, selection, \
    ...['Try it yourself', 'Message diagram', 'Crash'].map((name) => !!window.potholes.locate(name))]))\
    (JSON.parse(window.potholes.state()))";

fn wait_for_address(page: &Page, part: &str) -> Result<Value> {
    let address = format!("location.hash.includes({}) && location.href", json!(part));
    page.wait_until(&address, UI_RESPONSE_TIMEOUT, &format!("an address with {part}"))
}

fn wait_for_view(page: &Page, view: &Value, occasion: &str) -> Result<()> {
    let description = format!("the sender's view, {view}, {occasion}");
    page.wait_until(&format!("{JS_TO_GET_VIEW} === {view}"), UI_RESPONSE_TIMEOUT, &description).map(drop)
}

fn receiver_sees_senders_view(env: &TestEnvironment<'_>) -> Result<()> {
    let link = env.open_app(EmulatedScreen::DESKTOP, "")?.eval_js(JS_TO_GET_FAILURE_LINK)?;
    let sender = env.open_app(EmulatedScreen::DESKTOP, link.as_str().unwrap_or_default())?;
    sender.find_element("Message diagram")?;
    let step = sender.wait_until(JS_TO_GET_STEP, UI_RESPONSE_TIMEOUT, "a step of the story")?;
    sender.click_on(step.as_str().unwrap_or_default())?;
    compare_with_receiver(env, &sender, "&played=")?;

    sender.click_on("Workbench")?;
    compare_with_receiver(env, &sender, "&screen=workbench")
}

/// Opens the sender's address, once it contains `part`, in a new browser, after a reload, and on a second visit.
fn compare_with_receiver(env: &TestEnvironment<'_>, sender: &Page, part: &str) -> Result<()> {
    let url = wait_for_address(sender, part)?;
    let url = url.as_str().unwrap_or_default();
    sender.wait_two_frames()?;
    let view = sender.eval_js(JS_TO_GET_VIEW)?;

    let receiver = env.open_blank_page(EmulatedScreen::DESKTOP)?;
    receiver.navigate_to(url)?;
    receiver.wait_until_app_started()?;
    wait_for_view(&receiver, &view, "on the first visit")?;

    receiver.reload()?;
    receiver.wait_until_app_started()?;
    wait_for_view(&receiver, &view, "after a reload")?;

    // The receiver looks at something else in the same run, and follows the link again in another tab.
    receiver.click_on("Try it yourself")?;
    let is_saved = "JSON.parse(localStorage.getItem('potholes')).address?.includes('&retry=on')";
    receiver.wait_until(is_saved, UI_RESPONSE_TIMEOUT, "the other view to be saved")?;
    let again = env.open_app_sharing_storage(&receiver, EmulatedScreen::DESKTOP, url)?;
    wait_for_view(&again, &view, "on the second visit")
}

fn lab_address_follows_app(env: &TestEnvironment<'_>) -> Result<()> {
    let page = env.open_blank_page(EmulatedScreen::DESKTOP)?;
    page.navigate_to(&format!("{}#lab=spanner", env.app_url()))?;
    page.wait_until_app_started()?;
    page.wait_until_app_state_satisfies("s.run.lab === 'spanner' && s.playing && s.moment.time_ns > 0")?;
    wait_for_address(&page, "#lab=spanner")?;

    // Many hosts serve the page at such a path, but this one would not find the icon there.
    page.eval_js("for (const link of document.querySelectorAll('link')) link.href = link.href; true")?;
    page.eval_js("history.replaceState(history.state, '', location.origin + '//' + location.hash); true")?;
    pause_playback(&page)?;
    wait_for_address(&page, "&screen=workbench")?;

    page.eval_js("location.hash = 'lab=nope'; true")?;
    page.find_element("There is no lab called “nope”. Choose one under “Labs”").map(drop)
}
