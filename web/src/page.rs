//! The functions that `page.js` calls. Compiled only for the browser.
//!
//! A panic aborts without unwinding and can leave anything borrowed or locked, yet the page still queries the app afterwards. The
//! data it needs after a crash therefore lives outside eframe's runner and is accessed only with `try_` methods.

// The glue that `wasm_bindgen` generates calls into JavaScript, which is `unsafe` by definition.
#![allow(unsafe_code)]

use std::cell::RefCell;
use std::rc::Rc;

use eframe::{WebRunner, egui};
use serde_json::json;
use state::downloads::{self, LoadState};
use wasm_bindgen::prelude::*;
use web_sys::HtmlCanvasElement;

use crate::accessibility::{AccessibilityPlugin, SharedAccessibilityState};
use crate::full_url::{FullUrlPlugin, SharedClipboardFallbackText};
use crate::shell::{self, WebShell};
use crate::workbench::PotholesApp;
use crate::{json_responses, workbench};

/// The handles through which the functions exported to JavaScript reach the running app.
struct RunningApp {
    runner: WebRunner,
    context: egui::Context,
    accessibility: AccessibilityPlugin,
    page_state: shell::SharedPageStateHandle,
}

thread_local! {
    /// Text that the user must copy manually, because there is no clipboard.
    static BY_HAND: SharedClipboardFallbackText = SharedClipboardFallbackText::default();
    static SEARCH_WORKER: RefCell<run::search::failure_search::SearchWorker> = RefCell::default();
    static WINDOW: RefCell<Option<Rc<RunningApp>>> = const { RefCell::new(None) };
}

fn running_app() -> Option<Rc<RunningApp>> {
    WINDOW.with(|window| window.try_borrow().ok().and_then(|window| window.clone()))
}

fn with_accessibility_state<T>(f: impl FnOnce(&mut SharedAccessibilityState) -> T) -> Option<T> {
    let window = running_app()?;
    let mut shared = window.accessibility.0.try_lock().ok()?;
    Some(f(&mut shared))
}

/// Returns `None` if the app has not started or has crashed.
fn with_app<T>(f: impl FnOnce(&mut PotholesApp) -> T) -> Option<T> {
    let window = running_app()?;
    let mut shell = window.runner.app_mut::<WebShell<PotholesApp>>()?;
    Some(f(shell.workbench_mut()))
}

/// Starts the app on this canvas. Resolves when it is ready to draw.
///
/// # Errors
/// Fails if the browser cannot create a WebGL context.
#[wasm_bindgen]
pub async fn start(canvas: HtmlCanvasElement) -> Result<(), JsValue> {
    let runner = WebRunner::new();
    let accessibility = AccessibilityPlugin::default();
    let page_state = shell::SharedPageStateHandle::default();
    let started: Rc<RefCell<Option<egui::Context>>> = Rc::default();
    let create: eframe::AppCreator<'static> = {
        let (accessibility, page_state, started) =
            (accessibility.clone(), page_state.clone(), started.clone());
        Box::new(move |cc| {
            cc.egui_ctx.add_plugin(accessibility);
            let location = &cc.integration_info.web_info.location;
            let page = location.url.split(['#', '?']).next().unwrap_or_default();
            // A server that generates chat previews announces it. It needs links in the query string, because servers never see
            // the fragment.
            let document = web_sys::window().and_then(|window| window.document());
            let cards = document.and_then(|page| page.query_selector("meta[name=potholes-cards]").ok()?);
            let window = web_sys::window();
            let is_secure = window.as_ref().is_some_and(|window| window.is_secure_context());
            cc.egui_ctx.add_plugin(FullUrlPlugin {
                link_prefix: format!("{page}{}", if cards.is_some() { "?r=" } else { "#" }),
                clipboard_fallback_text: (!is_secure)
                    .then(|| BY_HAND.with(SharedClipboardFallbackText::clone)),
            });
            started.replace(Some(cc.egui_ctx.clone()));
            // Read the raw fragment. eframe's copy is already decoded, so a `#` or `&` inside a text would cut it short.
            let hash = window.and_then(|window| window.location().hash().ok()).unwrap_or_default();
            let link = hash.strip_prefix('#').filter(|link| !link.is_empty());
            Ok(Box::new(WebShell::new(workbench::create_app(cc, link), page_state)))
        })
    };
    runner.start(canvas, eframe::WebOptions::default(), create).await?;
    let context = started.take().ok_or("the app failed to start")?;
    WINDOW.set(Some(Rc::new(RunningApp { runner, context, accessibility, page_state })));
    Ok(())
}

/// Simulates the run that the JSON `request` describes, without showing it in the app. Returns the result, or an error, as JSON.
#[wasm_bindgen]
pub fn run_json(request: &str) -> String {
    workbench::simulate_json_request(request)
}

/// See [`state::background::offer_search_workers`].
#[wasm_bindgen]
pub fn offer_search_workers(count: usize, start: js_sys::Function) {
    state::background::offer_search_workers(count, start);
}

/// In a web worker, handles one message from the page's search, and returns the response if it needs one.
///
/// # Errors
/// Fails if this worker cannot take part in the search.
#[wasm_bindgen]
pub fn search_in_worker(message: &str) -> Result<Option<String>, JsError> {
    Ok(SEARCH_WORKER.with_borrow_mut(|worker| worker.handle(message, catalog::labs()))?)
}

/// The rectangle of the element with this accessible name, as JSON in CSS pixels, or `null`.
#[wasm_bindgen]
pub fn locate_json(name: &str) -> String {
    json_responses::optional_rect_json(
        with_accessibility_state(|shared| shared.nodes.rect_by_name(name)).flatten(),
    )
}

/// Returns a JSON snapshot of the app's state, including the open run, the playback position, the selection and the checkers'
/// verdicts. Returns a JSON error if the app has not started or has panicked.
#[wasm_bindgen]
pub fn state_json() -> String {
    let Some(window) = running_app() else {
        return json_responses::error_json("the app has not started yet");
    };
    match window.runner.app_mut::<WebShell<PotholesApp>>() {
        Some(shell) => shell.state_json(),
        None => json_responses::error_json("the app has crashed; see the error message on the page"),
    }
}

/// After a panic, returns `{"message","stack","link"}` as JSON.
#[wasm_bindgen]
pub fn crash_json() -> Option<String> {
    let window = running_app()?;
    let summary = window.runner.panic_summary()?;
    let crash = json!({ "message": summary.message(), "stack": summary.callstack(), "link": saved_link() });
    Some(crash.to_string())
}

/// Returns the crash recovery link: the URL fragment that reopens the run as it was before the latest user input. It is still
/// available after a panic, and is empty if the app never started.
#[wasm_bindgen]
pub fn saved_link() -> String {
    let link =
        |window: Rc<RunningApp>| Some(window.page_state.try_borrow().ok()?.crash_recovery_link.clone());
    running_app().and_then(link).unwrap_or_default()
}

/// Returns the URL fragment that reopens the current run. Unlike [`saved_link`], it always includes the user's latest command.
/// Falls back to [`saved_link`] if the app has panicked.
#[wasm_bindgen]
pub fn live_link() -> String {
    let live = running_app()
        .and_then(|window| Some(window.runner.app_mut::<WebShell<PotholesApp>>()?.current_run_link()));
    live.unwrap_or_else(saved_link)
}

/// Returns the open run's index in the app's navigation history, in which each opened run is one entry.
#[wasm_bindgen]
pub fn place() -> u32 {
    running_app()
        .and_then(|window| Some(window.page_state.try_borrow().ok()?.browser_history_index))
        .unwrap_or_default()
}

/// Returns the link of the previous run in the app's navigation history, if there is one.
#[wasm_bindgen]
pub fn left_link() -> Option<String> {
    running_app()?.runner.app_mut::<WebShell<PotholesApp>>()?.previous_run_link()
}

/// Handles the browser's Back or Forward button: switches to the run at index `place` in the navigation history, or opens `link`
/// if the app no longer has that run.
#[wasm_bindgen]
pub fn go_to(place: u32, link: Option<String>) {
    if let Some(window) = running_app()
        && let Ok(mut page_state) = window.page_state.try_borrow_mut()
    {
        page_state.pending_back_forward_navigation = Some((place, link));
    }
    repaint();
}

/// Asks the app to open `link` in its next frame. `link` is a URL fragment without the `#`, such as one that the user has put in
/// the address bar.
#[wasm_bindgen]
pub fn open_link(link: String) {
    if let Some(window) = running_app()
        && let Ok(mut page_state) = window.page_state.try_borrow_mut()
    {
        page_state.link_to_open = Some(link);
    }
    repaint();
}

/// Returns the new URL fragment for the address bar, or `None` to leave it unchanged. The page must put it in the address bar at
/// once, or a reload may not restore the user's work; see [`WebShell::take_fragment_for_address_bar`].
#[wasm_bindgen]
pub fn address() -> Option<String> {
    running_app()?.runner.app_mut::<WebShell<PotholesApp>>()?.take_fragment_for_address_bar()
}

/// Saves the learner's work at once.
#[wasm_bindgen]
pub fn save_now() {
    with_app(PotholesApp::save_now);
}

/// Whether the page should now ask the browser for persistent storage.
#[wasm_bindgen]
pub fn wants_persistent_storage() -> bool {
    with_app(|app| app.wants_persistent_storage()).unwrap_or(false)
}

/// Tells the app that the browser has refused persistent storage, or does not offer it.
#[wasm_bindgen]
pub fn persistent_storage_refused() {
    with_app(PotholesApp::on_persistent_storage_refused);
    repaint();
}

/// Whether the app must wait for the lesson texts to download before it starts, because `link` or the saved state opens a lesson
/// that is not available yet.
#[wasm_bindgen]
pub fn start_needs_reading(link: &str) -> bool {
    window::files::hosted::must_await_lesson_download(link)
}

/// Whether the page should now download the file of lessons and other texts. True until the first attempt has finished, and again
/// when the user asks to retry.
#[wasm_bindgen]
pub fn wants_reading() -> bool {
    downloads::text_bundle_download_status() == LoadState::Loading
}

/// Passes the downloaded file of lessons and other texts to the app. `file` is its contents, or empty if the download failed.
/// Returns whether the texts are now available.
#[wasm_bindgen]
pub fn deliver_reading(file: String) -> bool {
    downloads::receive_text_bundle(file);
    repaint();
    downloads::are_downloaded_texts_ready()
}

/// Returns the ID of a lab whose source code the app is waiting for, so that the page can download it. Returns `None` if no
/// download is needed.
#[wasm_bindgen]
pub fn wanted_source() -> Option<String> {
    downloads::sources::lab_awaiting_source_download().map(str::to_owned)
}

/// Passes the downloaded source code of the lab with ID `lab` to the app. `file` is the download's contents, or empty if it
/// failed.
#[wasm_bindgen]
pub fn deliver_source(lab: &str, file: String) {
    downloads::sources::receive_source_download(lab, file);
    repaint();
}

/// Takes the text that the app could not copy because the clipboard is unavailable, if there is any. The page shows it, so that
/// the user can copy it manually.
#[wasm_bindgen]
pub fn to_copy() -> Option<String> {
    BY_HAND.with(|by_hand| by_hand.try_lock().ok()?.take())
}

/// The current theme, `dark` or `light`. `None` before the app has started.
#[wasm_bindgen]
pub fn theme() -> Option<String> {
    let theme = running_app()?.context.theme();
    Some(if theme == egui::Theme::Dark { "dark" } else { "light" }.to_owned())
}

/// Returns the accessibility nodes as JSON, or `None` if they have not changed since `known_revision`, the revision that the
/// caller last received.
#[wasm_bindgen]
pub fn nodes_json(known_revision: f64) -> Option<String> {
    with_accessibility_state(|shared| {
        // The revision grows by at most one per frame, so it stays far below 2^53.
        let revision = shared.revision as f64;
        (revision != known_revision)
            .then(|| json_responses::accessible_nodes_json(&shared.nodes, shared.revision))
    })
    .flatten()
}

/// Clicks the element whose accessibility node has this ID, as listed by [`nodes_json`].
#[wasm_bindgen]
pub fn activate(id: &str) {
    queue_accessibility_action(id, SharedAccessibilityState::queue_click);
}

/// Gives the keyboard focus to the element whose accessibility node has this ID, as listed by [`nodes_json`].
#[wasm_bindgen]
pub fn focus(id: &str) {
    queue_accessibility_action(id, SharedAccessibilityState::queue_focus);
}

/// Replaces the text of the editor whose accessibility node has this ID.
#[wasm_bindgen]
pub fn set_text(id: &str, text: &str) {
    queue_accessibility_action(id, |shared, id| shared.queue_text(id, text));
}

fn queue_accessibility_action(id: &str, enqueue: impl FnOnce(&mut SharedAccessibilityState, u64)) {
    if let Ok(id) = id.parse() {
        with_accessibility_state(|shared| enqueue(shared, id));
        repaint();
    }
}

/// Sends the app the shortcut that opens the command palette (Ctrl+K). The page calls this when it catches the shortcut while the
/// canvas is not focused.
#[wasm_bindgen]
pub fn press_palette_key() {
    with_accessibility_state(|shared| {
        for pressed in [true, false] {
            shared.pending_events.push(egui::Event::Key {
                key: egui::Key::K,
                physical_key: None,
                pressed,
                repeat: false,
                modifiers: egui::Modifiers::COMMAND | egui::Modifiers::CTRL,
            });
        }
    });
    repaint();
}

/// Panics, so that the browser tests can check how a crash is reported.
#[wasm_bindgen]
pub fn break_on_purpose(message: &str) {
    panic!("{message}");
}

fn repaint() {
    if let Some(window) = running_app() {
        window.context.request_repaint();
    }
}
