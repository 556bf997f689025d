//! One browser tab, and the user actions that tests perform in it.
//!
//! Mouse, touch and key input goes through the browser's own input pipeline, so the page gets trusted events with real hit
//! testing. Nothing here simulates an action by calling the app's functions.

use std::cell::RefCell;
use std::panic::Location;
use std::path::Path;
use std::rc::Rc;
use std::thread;
use std::time::{Duration, Instant};

use base64::Engine as _;
use serde_json::{Value, json};

use super::EmulatedScreen;
use super::devtools::{DevToolsConnection, DevToolsEvent};
use super::engine::Installation;
use super::webdriver::Session;
use crate::error::{Error, Result};

/// The timeout for something that the page should do promptly.
pub const UI_RESPONSE_TIMEOUT: Duration = Duration::from_secs(20);
/// The timeout for loading and first drawing the app, allowing for a busy CPU.
pub const LOAD_TIMEOUT: Duration = Duration::from_secs(90);
/// The interval for polling the page.
const PAGE_POLL_INTERVAL: Duration = Duration::from_millis(40);

/// A rectangle in CSS pixels.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Rect {
    /// The x coordinate of the left edge, in CSS pixels.
    pub x: f64,
    /// The y coordinate of the top edge, in CSS pixels.
    pub y: f64,
    /// The width in CSS pixels.
    pub width: f64,
    /// The height in CSS pixels.
    pub height: f64,
}

impl Rect {
    /// The centre of the rectangle.
    pub fn center(self) -> (f64, f64) {
        (self.x + self.width / 2.0, self.y + self.height / 2.0)
    }
}

/// A mouse button.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MouseButton {
    /// The primary button.
    Left,
    /// The button that opens a context menu.
    Right,
}

impl MouseButton {
    fn name(self) -> &'static str {
        match self {
            Self::Left => "left",
            Self::Right => "right",
        }
    }
}

/// The DevTools modifier bit for Ctrl.
pub const CTRL_MODIFIER: u32 = 2;
/// The DevTools modifier bit for Shift.
pub const SHIFT_MODIFIER: u32 = 8;

/// A tab. Dropping it closes it.
pub struct Page {
    backend: Backend,
    has_touch_screen: bool,
    collected_page_errors: RefCell<Vec<String>>,
}

enum Backend {
    DevTools(DevToolsTab),
    WebDriver(Session),
}

struct DevToolsTab {
    connection: Rc<RefCell<DevToolsConnection>>,
    context_id: String,
    target_id: String,
    session_id: String,
}

impl Page {
    pub(super) fn attach(
        connection: Rc<RefCell<DevToolsConnection>>,
        context_id: String,
        target_id: String,
        session_id: String,
        screen: EmulatedScreen,
    ) -> Result<Self> {
        let page = Self {
            backend: Backend::DevTools(DevToolsTab { connection, context_id, target_id, session_id }),
            has_touch_screen: screen.has_touch_screen,
            collected_page_errors: RefCell::default(),
        };
        for domain in ["Page", "Runtime", "Log", "Network"] {
            page.call_devtools(&format!("{domain}.enable"), json!({}))?;
        }
        page.call_devtools(
            "Emulation.setDeviceMetricsOverride",
            json!({ "width": screen.width, "height": screen.height, "deviceScaleFactor": screen.device_pixel_ratio, "mobile": screen.has_touch_screen }),
        )?;
        page.call_devtools(
            "Emulation.setTouchEmulationEnabled",
            json!({ "enabled": screen.has_touch_screen }),
        )?;
        page.emulate_dark_mode_preference(screen.prefers_dark)?;
        page.call_devtools(
            "Browser.grantPermissions",
            json!({ "browserContextId": page.context_id()?, "permissions": ["clipboardReadWrite", "clipboardSanitizedWrite"] }),
        )?;
        // A headless browser has no focused tab, so emulate the focus.
        page.call_devtools("Emulation.setFocusEmulationEnabled", json!({ "enabled": true }))?;
        // A headless browser refuses, and the app's offer of a backup would then cover other controls.
        page.answer_persistent_storage_requests(true)?;
        Ok(page)
    }

    /// Starts a browser through WebDriver, and returns its tab. It uses only the size of `screen`.
    ///
    /// # Errors
    /// Fails if the driver or the browser does not start.
    pub fn open_with_webdriver(installation: &Installation, screen: EmulatedScreen) -> Result<Self> {
        Ok(Self {
            backend: Backend::WebDriver(Session::start(installation, screen)?),
            has_touch_screen: false,
            collected_page_errors: RefCell::default(),
        })
    }

    /// From the next navigation on, grants or refuses requests for persistent storage, and counts them in
    /// `navigator.storage.requests`.
    pub fn answer_persistent_storage_requests(&self, is_granted: bool) -> Result<()> {
        let source = format!(
            "Object.defineProperty(navigator, 'storage', {{ configurable: true, \
             value: {{ requests: 0, async persist() {{ this.requests += 1; return {is_granted}; }} }} }})"
        );
        self.call_devtools("Page.addScriptToEvaluateOnNewDocument", json!({ "source": source })).map(drop)
    }

    /// The ID of the tab's browser context.
    pub(super) fn context_id(&self) -> Result<&str> {
        Ok(&self.devtools_tab()?.context_id)
    }

    fn devtools_tab(&self) -> Result<&DevToolsTab> {
        match &self.backend {
            Backend::DevTools(tab) => Ok(tab),
            Backend::WebDriver(_) => Err(Error::NeedsDevTools),
        }
    }

    fn call_devtools(&self, method: &str, parameters: Value) -> Result<Value> {
        let tab = self.devtools_tab()?;
        tab.connection.borrow_mut().call(Some(&tab.session_id), method, parameters)
    }

    /// Sets the emulated `prefers-color-scheme`.
    ///
    /// # Errors
    /// Fails if the browser rejects the command.
    pub fn emulate_dark_mode_preference(&self, prefers_dark: bool) -> Result<()> {
        let value = if prefers_dark { "dark" } else { "light" };
        let features = json!([{ "name": "prefers-color-scheme", "value": value }]);
        self.call_devtools("Emulation.setEmulatedMedia", json!({ "features": features })).map(drop)
    }

    /// Sets the emulated `prefers-reduced-motion`.
    ///
    /// # Errors
    /// Fails if the browser rejects the command.
    pub fn set_reduced_motion(&self, is_reduced: bool) -> Result<()> {
        let value = if is_reduced { "reduce" } else { "no-preference" };
        let features = json!([{ "name": "prefers-reduced-motion", "value": value }]);
        self.call_devtools("Emulation.setEmulatedMedia", json!({ "features": features })).map(drop)
    }

    /// Saves downloads to `folder` without prompting.
    ///
    /// # Errors
    /// Fails if the browser rejects the command.
    pub fn set_download_folder(&self, folder: &Path) -> Result<()> {
        let parameters = json!({ "behavior": "allow", "browserContextId": self.context_id()?, "downloadPath": folder.display().to_string() });
        self.devtools_tab()?
            .connection
            .borrow_mut()
            .call(None, "Browser.setDownloadBehavior", parameters)
            .map(drop)
    }

    /// Throttles the network to this many bytes per second, and delays each response by `latency`.
    ///
    /// # Errors
    /// Fails if the browser rejects the command.
    pub fn throttle_network(&self, bytes_per_second: u32, latency: Duration) -> Result<()> {
        let conditions = json!({
            "offline": false,
            "latency": latency.as_millis() as u64,
            "downloadThroughput": bytes_per_second,
            "uploadThroughput": bytes_per_second,
        });
        self.call_devtools("Network.emulateNetworkConditions", conditions).map(drop)
    }

    /// Makes WebGL's draw calls do nothing in every document opened from now on. The program still handles input, lays out
    /// and tessellates each frame, but the canvas stays blank.
    ///
    /// # Errors
    /// Fails if the browser rejects the command.
    pub fn disable_webgl_drawing(&self) -> Result<()> {
        let source = "Object.assign(WebGL2RenderingContext.prototype, { drawElements() {}, clear() {} })";
        self.call_devtools("Page.addScriptToEvaluateOnNewDocument", json!({ "source": source })).map(drop)
    }

    /// Makes the page's CPU this many times slower.
    ///
    /// # Errors
    /// Fails if the browser rejects the command.
    pub fn slow_down_cpu(&self, factor: u32) -> Result<()> {
        self.call_devtools("Emulation.setCPUThrottlingRate", json!({ "rate": factor })).map(drop)
    }

    /// Starts measuring the page's CPU time. See [`cpu_seconds`](Self::cpu_seconds).
    ///
    /// # Errors
    /// Fails if the browser rejects the command.
    pub fn start_cpu_measurement(&self) -> Result<()> {
        self.call_devtools("Performance.enable", json!({ "timeDomain": "threadTicks" })).map(drop)
    }

    /// The CPU time that the page's main thread has used, in seconds.
    ///
    /// # Errors
    /// Fails unless [`start_cpu_measurement`](Self::start_cpu_measurement) was called first.
    pub fn cpu_seconds(&self) -> Result<f64> {
        let answer = self.call_devtools("Performance.getMetrics", json!({}))?;
        let metrics = answer["metrics"].as_array();
        let tasks = metrics.and_then(|all| all.iter().find(|metric| metric["name"] == "TaskDuration"));
        let seconds = tasks.and_then(|metric| metric["value"].as_f64()).filter(|seconds| *seconds > 0.0);
        seconds.ok_or_else(|| {
            Error::BrowserTestFailed(format!("the browser did not report the page's CPU time: {answer}"))
        })
    }

    /// The size of the program's WebAssembly memory in bytes. That memory never shrinks, so this is also its peak size.
    ///
    /// # Errors
    /// When the program has not started.
    pub fn wasm_memory_bytes(&self) -> Result<u64> {
        // Once the module is initialised, its `init` function just returns the exports.
        let bytes = self.eval_js(
            "import(performance.getEntriesByType('resource').find((entry) => entry.name.includes('/potholes.js')).name) \
             .then((program) => program.default()).then((exports) => exports.memory.buffer.byteLength)",
        )?;
        bytes.as_u64().ok_or_else(|| {
            Error::BrowserTestFailed(format!("expected the size of the WebAssembly memory, but got {bytes}"))
        })
    }

    /// Navigates to `url` and waits until the document has loaded.
    ///
    /// # Errors
    /// Fails if the navigation fails or times out.
    pub fn navigate_to(&self, url: &str) -> Result<()> {
        if let Backend::WebDriver(session) = &self.backend {
            return session.navigate_to(url);
        }
        let answer = self.call_devtools("Page.navigate", json!({ "url": url }))?;
        if let Some(reason) = answer["errorText"].as_str().filter(|reason| !reason.is_empty()) {
            return Err(Error::BrowserTestFailed(format!("cannot open {url}: {reason}")));
        }
        self.wait_until("document.readyState === 'complete'", LOAD_TIMEOUT, "the document to finish loading")
            .map(drop)
    }

    /// Reloads the page.
    ///
    /// # Errors
    /// Fails if it does not load in time.
    pub fn reload(&self) -> Result<()> {
        self.navigate_and_await_load(|| match &self.backend {
            Backend::DevTools(_) => self.call_devtools("Page.reload", json!({})).map(drop),
            Backend::WebDriver(session) => session.reload(),
        })
    }

    /// Clicks a link that reloads the page, and waits for the new document.
    ///
    /// # Errors
    /// Fails if it does not load in time.
    pub fn click_and_await_reload(&self, x: f64, y: f64) -> Result<()> {
        self.move_mouse_to(x, y)?;
        self.navigate_and_await_load(|| {
            self.dispatch_mouse_event("mousePressed", x, y, MouseButton::Left.name(), 1)?;
            // The page may unload before it acknowledges the release. Only the new document matters.
            let _ = self.dispatch_mouse_event("mouseReleased", x, y, MouseButton::Left.name(), 1);
            Ok(())
        })
    }

    /// Runs `navigate`, which replaces the document, and waits for the new one. `navigate` must not query the old document, because the
    /// browser aborts evaluations during navigation.
    fn navigate_and_await_load(&self, navigate: impl FnOnce() -> Result<()>) -> Result<()> {
        self.eval_js("window.wasHereBefore = true")?;
        navigate()?;
        let fresh = "!window.wasHereBefore && document.readyState === 'complete'";
        self.wait_until(fresh, LOAD_TIMEOUT, "the page to reload").map(drop)
    }

    /// Waits until the app is running and the loading screen is gone.
    ///
    /// # Errors
    /// Fails on a timeout, or with the error that the page shows instead.
    pub fn wait_until_app_started(&self) -> Result<()> {
        let over = "[...document.querySelectorAll('section.over')].find((s) => !s.hidden)";
        let deadline = Instant::now() + LOAD_TIMEOUT;
        loop {
            // Evaluation fails while the document is being replaced.
            if let Ok(shown) =
                self.eval_js(&format!("({over})?.id ?? (window.potholes ? 'nothing' : 'no program')"))
            {
                match shown.as_str() {
                    Some("nothing") => return Ok(()),
                    Some("loading" | "no program") | None => {}
                    Some(_) => {
                        let words = self.eval_js(&format!("({over})?.innerText"))?;
                        let words = words.as_str().unwrap_or_default().to_owned();
                        return Err(Error::BrowserTestFailed(format!(
                            "the page shows an error instead of the app: {words}"
                        )));
                    }
                }
            }
            if Instant::now() > deadline {
                return Err(Error::BrowserTestFailed(format!(
                    "the app did not start within {} s",
                    LOAD_TIMEOUT.as_secs()
                )));
            }
            thread::sleep(PAGE_POLL_INTERVAL);
        }
    }

    /// Evaluates a JavaScript expression in the page, awaiting any promise.
    ///
    /// # Errors
    /// Fails if the expression throws.
    pub fn eval_js(&self, expression: &str) -> Result<Value> {
        if let Backend::WebDriver(session) = &self.backend {
            return session.eval_js(expression);
        }
        let parameters = json!({ "expression": expression, "awaitPromise": true, "returnByValue": true, "userGesture": true });
        let mut answer = self.call_devtools("Runtime.evaluate", parameters)?;
        if let Some(exception) = answer.get("exceptionDetails") {
            return Err(Error::BrowserTestFailed(format!("{expression}: {}", exception_text(exception))));
        }
        Ok(answer["result"]["value"].take())
    }

    /// Waits until an expression is truthy and returns its value. `description` describes it in the error message.
    ///
    /// # Errors
    /// Fails if `timeout` runs out first.
    pub fn wait_until(&self, expression: &str, timeout: Duration, description: &str) -> Result<Value> {
        let deadline = Instant::now() + timeout;
        loop {
            let value = self.eval_js(expression);
            if let Ok(value) = &value
                && !matches!(value, Value::Null | Value::Bool(false))
                && value.as_str() != Some("")
                && value.as_f64() != Some(0.0)
            {
                return Ok(value.clone());
            }
            if Instant::now() > deadline {
                let seen = value.map_or_else(|error| error.to_string(), |value| value.to_string());
                let seconds = timeout.as_secs();
                return Err(Error::BrowserTestFailed(format!(
                    "waited {seconds} s for {description}; {expression} is {seen}"
                )));
            }
            thread::sleep(PAGE_POLL_INTERVAL);
        }
    }

    /// Returns a JSON snapshot of the app's state, including the open run, the playback position, the selection and the checkers'
    /// verdicts.
    ///
    /// # Errors
    /// Fails if the app does not return JSON.
    pub fn app_state(&self) -> Result<Value> {
        self.eval_js("JSON.parse(window.potholes.state())")
    }

    /// Waits until the JavaScript `expression` is truthy, and returns its value. The expression sees the app's state as `s`, as
    /// in `!s.playing`.
    ///
    /// # Errors
    /// When it does not become true in time. The message names the caller's line.
    #[track_caller]
    pub fn wait_until_app_state_satisfies(&self, expression: &str) -> Result<Value> {
        let whole = format!("((s) => ({expression}))(JSON.parse(window.potholes.state()))");
        self.wait_until(&whole, UI_RESPONSE_TIMEOUT, &format!("the window's state at {}", Location::caller()))
    }

    /// Waits for an element with this accessible name and returns its rectangle.
    ///
    /// # Errors
    /// Fails on a timeout. The message lists the names that are on screen.
    pub fn find_element(&self, name: &str) -> Result<Rect> {
        self.find_element_with_timeout(name, UI_RESPONSE_TIMEOUT)
    }

    /// Like [`Page::find_element`] with a custom timeout, for elements that appear only after the run has played for a while.
    ///
    /// # Errors
    /// Fails like [`Page::find_element`].
    pub fn find_element_with_timeout(&self, name: &str, timeout: Duration) -> Result<Rect> {
        let bounds =
            self.wait_until(&js_to_locate_element(name), timeout, &format!("an element named {name:?}"));
        match bounds {
            Ok(bounds) => parse_rect(&bounds)
                .ok_or_else(|| Error::BrowserTestFailed(format!("{name:?} is at {bounds}"))),
            Err(error) => {
                let names = self.eval_js(
                    "[...document.querySelectorAll('#mirror > *')].map((e) => e.ariaLabel || e.textContent).join(' | ')",
                )?;
                Err(Error::BrowserTestFailed(format!(
                    "{error}. On screen: {}",
                    names.as_str().unwrap_or_default()
                )))
            }
        }
    }

    /// Finds the element with this accessible name and returns its rectangle once it has stopped moving, or after 20 polls.
    /// Elements move while a panel opens, and messages are animated.
    fn wait_for_stationary_element(&self, name: &str) -> Result<Rect> {
        const MAX_ELEMENT_SETTLE_POLLS: u32 = 20;
        let mut bounds = self.find_element(name)?;
        for _ in 0..MAX_ELEMENT_SETTLE_POLLS {
            self.wait_two_frames()?;
            let now = self.find_element(name)?;
            if now == bounds {
                break;
            }
            bounds = now;
        }
        Ok(bounds)
    }

    /// Whether an element with this accessible name is on screen now.
    ///
    /// # Errors
    /// Fails if the page does not respond.
    pub fn is_element_shown(&self, name: &str) -> Result<bool> {
        Ok(!self.eval_js(&js_to_locate_element(name))?.is_null())
    }

    /// Clicks the centre of the element with this name, or taps it on a touch screen.
    ///
    /// # Errors
    /// Fails if there is no such element.
    pub fn click_on(&self, name: &str) -> Result<()> {
        let (x, y) = self.wait_for_stationary_element(name)?.center();
        if self.has_touch_screen { self.tap(x, y) } else { self.click(x, y, MouseButton::Left) }
    }

    /// Moves the mouse.
    ///
    /// # Errors
    /// Fails if the browser rejects the command.
    pub fn move_mouse_to(&self, x: f64, y: f64) -> Result<()> {
        self.dispatch_mouse_event("mouseMoved", x, y, "none", 0)
    }

    /// Moves the mouse to `(x, y)`, in CSS pixels, and clicks `button`.
    ///
    /// # Errors
    /// Fails if the browser rejects the command.
    pub fn click(&self, x: f64, y: f64, button: MouseButton) -> Result<()> {
        if let Backend::WebDriver(session) = &self.backend {
            return session.click(x, y, button).and_then(|()| self.wait_two_frames());
        }
        self.move_mouse_to(x, y)?;
        self.dispatch_mouse_event("mousePressed", x, y, button.name(), 1)?;
        thread::sleep(PAGE_POLL_INTERVAL);
        self.dispatch_mouse_event("mouseReleased", x, y, button.name(), 1)?;
        self.wait_two_frames()
    }

    /// Drags from the first point through the others to the last, with the mouse or a finger.
    ///
    /// # Errors
    /// Fails if the browser rejects the command.
    pub fn drag(&self, points: &[(f64, f64)]) -> Result<()> {
        let (Some(&first), Some(&last)) = (points.first(), points.last()) else { return Ok(()) };
        if self.has_touch_screen {
            self.dispatch_touch_event("touchStart", &[first])?;
            for point in interpolate_drag_path(points) {
                self.dispatch_touch_event("touchMove", &[point])?;
                thread::sleep(PAGE_POLL_INTERVAL / 2);
            }
            self.dispatch_touch_event("touchEnd", &[])?;
        } else {
            self.move_mouse_to(first.0, first.1)?;
            self.dispatch_mouse_event("mousePressed", first.0, first.1, "left", 1)?;
            for (x, y) in interpolate_drag_path(points) {
                self.dispatch_mouse_event("mouseMoved", x, y, "left", 0)?;
                thread::sleep(PAGE_POLL_INTERVAL / 2);
            }
            self.dispatch_mouse_event("mouseReleased", last.0, last.1, "left", 1)?;
        }
        self.wait_two_frames()
    }

    /// Drags the element with this name from its centre by `(dx, dy)` CSS pixels.
    ///
    /// # Errors
    /// Fails if there is no such element.
    pub fn drag_element(&self, name: &str, (dx, dy): (f64, f64)) -> Result<()> {
        let (x, y) = self.wait_for_stationary_element(name)?.center();
        self.drag(&[(x, y), (x + dx, y + dy)])
    }

    /// Taps a point with one finger.
    ///
    /// # Errors
    /// Fails if the browser rejects the command.
    pub fn tap(&self, x: f64, y: f64) -> Result<()> {
        self.dispatch_touch_event("touchStart", &[(x, y)])?;
        thread::sleep(PAGE_POLL_INTERVAL);
        self.dispatch_touch_event("touchEnd", &[])?;
        self.wait_two_frames()
    }

    /// Performs a two-finger pinch centred on `(x, y)`, changing the distance between the fingers from `start_distance` to
    /// `end_distance` CSS pixels.
    ///
    /// # Errors
    /// Fails if the browser rejects the command.
    pub fn pinch(&self, (x, y): (f64, f64), start_distance: f64, end_distance: f64) -> Result<()> {
        const PATH_INTERPOLATION_STEPS: u32 = 10;
        for step in 0..=PATH_INTERPOLATION_STEPS {
            let half = (start_distance
                + (end_distance - start_distance) * f64::from(step) / f64::from(PATH_INTERPOLATION_STEPS))
                / 2.0;
            let kind = if step == 0 { "touchStart" } else { "touchMove" };
            self.dispatch_touch_event(kind, &[(x - half, y), (x + half, y)])?;
            thread::sleep(PAGE_POLL_INTERVAL / 2);
        }
        self.dispatch_touch_event("touchEnd", &[])?;
        self.wait_two_frames()
    }

    /// Scrolls the mouse wheel by `dy` CSS pixels with the pointer at `(x, y)`. `modifiers` is a bit mask of the keys to hold
    /// down, such as [`CTRL_MODIFIER`], or 0.
    ///
    /// # Errors
    /// Fails if the browser rejects the command.
    pub fn scroll_wheel(&self, (x, y): (f64, f64), dy: f64, modifiers: u32) -> Result<()> {
        self.move_mouse_to(x, y)?;
        self.wait_two_frames()?;
        let parameters = json!({ "type": "mouseWheel", "x": x, "y": y, "deltaX": 0, "deltaY": dy, "modifiers": modifiers });
        self.call_devtools("Input.dispatchMouseEvent", parameters)?;
        self.wait_two_frames()
    }

    /// Turns the mouse wheel to bring the element with this name into view.
    ///
    /// # Errors
    /// Fails if there is no such element.
    pub fn scroll_to(&self, name: &str) -> Result<()> {
        const TARGET_Y: f64 = 300.0;
        let (x, y) = self.wait_for_stationary_element(name)?.center();
        self.scroll_wheel((x, TARGET_Y), y - TARGET_Y, 0)
    }

    /// Presses and releases a key, given its name in JavaScript (`Enter`, `ArrowLeft`, `k`). `modifiers` is a bit mask of the
    /// keys to hold down, such as [`CTRL_MODIFIER`], or 0.
    ///
    /// # Errors
    /// Fails if the browser rejects the command.
    pub fn press_key(&self, key: &str, modifiers: u32) -> Result<()> {
        if let Backend::WebDriver(session) = &self.backend {
            return session.press_key(key, modifiers).and_then(|()| self.wait_two_frames());
        }
        let (code, number) = key_codes_for_key_name(key);
        let text = (key.chars().count() == 1 && modifiers & CTRL_MODIFIER == 0).then_some(key);
        let mut down = json!({
            "type": if text.is_some() { "keyDown" } else { "rawKeyDown" },
            "key": key, "code": code, "windowsVirtualKeyCode": number, "modifiers": modifiers,
        });
        if let Some(text) = text {
            down["text"] = json!(text);
        }
        self.call_devtools("Input.dispatchKeyEvent", down)?;
        let up = json!({ "type": "keyUp", "key": key, "code": code, "windowsVirtualKeyCode": number, "modifiers": modifiers });
        self.call_devtools("Input.dispatchKeyEvent", up)?;
        self.wait_two_frames()
    }

    /// Types text, a key at a time.
    ///
    /// # Errors
    /// Fails if the browser rejects the command.
    pub fn type_text(&self, text: &str) -> Result<()> {
        text.chars().try_for_each(|letter| self.press_key(letter.encode_utf8(&mut [0; 4]), 0))
    }

    /// Takes a screenshot as a PNG.
    ///
    /// # Errors
    /// Fails if the browser rejects the command.
    pub fn screenshot(&self) -> Result<Vec<u8>> {
        let data = match &self.backend {
            Backend::DevTools(_) => {
                self.call_devtools("Page.captureScreenshot", json!({ "format": "png" }))?["data"].take()
            }
            Backend::WebDriver(session) => session.screenshot()?,
        };
        base64::engine::general_purpose::STANDARD
            .decode(data.as_str().unwrap_or_default())
            .map_err(|error| Error::BrowserTestFailed(format!("cannot decode the screenshot: {error}")))
    }

    /// The page's errors so far: exceptions, console errors and, except through WebDriver, failed requests.
    ///
    /// # Errors
    /// Fails if the connection is lost.
    pub fn errors(&self) -> Result<Vec<String>> {
        let new_errors = match &self.backend {
            Backend::DevTools(tab) => {
                let events = tab.connection.borrow_mut().take_events(&tab.session_id)?;
                events.iter().filter_map(error_reported_by_event).collect()
            }
            Backend::WebDriver(session) => session.take_errors()?,
        };
        self.collected_page_errors.borrow_mut().extend(new_errors);
        Ok(self.collected_page_errors.borrow().clone())
    }

    /// Discards the errors so far, for scenarios that cause errors on purpose.
    ///
    /// # Errors
    /// Fails if the connection is lost.
    pub fn discard_errors(&self) -> Result<()> {
        self.errors()?;
        self.collected_page_errors.borrow_mut().clear();
        Ok(())
    }

    /// Waits for two frames, so that what was just done has been handled and drawn.
    ///
    /// # Errors
    /// When the page does not answer.
    pub fn wait_two_frames(&self) -> Result<()> {
        self.eval_js(
            "new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(() => done(true))))",
        )
        .map(drop)
    }

    fn dispatch_mouse_event(
        &self,
        event_type: &str,
        x: f64,
        y: f64,
        button: &str,
        click_count: u32,
    ) -> Result<()> {
        let held = match (event_type, button) {
            ("mouseReleased", _) | (_, "none") => 0,
            (_, "right") => 2,
            _ => 1,
        };
        let parameters = json!({ "type": event_type, "x": x, "y": y, "button": button, "buttons": held, "clickCount": click_count });
        self.call_devtools("Input.dispatchMouseEvent", parameters).map(drop)
    }

    fn dispatch_touch_event(&self, event_type: &str, points: &[(f64, f64)]) -> Result<()> {
        let points: Vec<Value> =
            points.iter().enumerate().map(|(id, (x, y))| json!({ "x": x, "y": y, "id": id })).collect();
        self.call_devtools("Input.dispatchTouchEvent", json!({ "type": event_type, "touchPoints": points }))
            .map(drop)
    }
}

impl Drop for DevToolsTab {
    fn drop(&mut self) {
        if let Ok(mut connection) = self.connection.try_borrow_mut() {
            let _ = connection.call(None, "Target.closeTarget", json!({ "targetId": self.target_id }));
        }
    }
}

fn js_to_locate_element(accessible_name: &str) -> String {
    format!("window.potholes.locate({})", json!(accessible_name))
}

fn parse_rect(bounds: &Value) -> Option<Rect> {
    let number = |key: &str| bounds[key].as_f64();
    Some(Rect { x: number("x")?, y: number("y")?, width: number("w")?, height: number("h")? })
}

/// Interpolates between the points, so that a drag moves in small steps.
fn interpolate_drag_path(points: &[(f64, f64)]) -> Vec<(f64, f64)> {
    const PATH_INTERPOLATION_STEPS: u32 = 8;
    let mut way = Vec::new();
    for pair in points.windows(2) {
        let [(x0, y0), (x1, y1)] = [pair[0], pair[1]];
        for step in 1..=PATH_INTERPOLATION_STEPS {
            let share = f64::from(step) / f64::from(PATH_INTERPOLATION_STEPS);
            way.push((x0 + (x1 - x0) * share, y0 + (y1 - y0) * share));
        }
    }
    way
}

/// Returns the DOM `KeyboardEvent.code` and the Windows virtual key code for a key name, such as `("KeyK", 75)` for `k`. Returns
/// `("", 0)` for an unknown key.
fn key_codes_for_key_name(key: &str) -> (String, u32) {
    let fixed = |code: &str, number: u32| (code.to_owned(), number);
    let mut letters = key.chars();
    match (key, letters.next(), letters.next()) {
        ("Enter", ..) => fixed("Enter", 13),
        ("Escape", ..) => fixed("Escape", 27),
        ("Tab", ..) => fixed("Tab", 9),
        ("Backspace", ..) => fixed("Backspace", 8),
        ("Delete", ..) => fixed("Delete", 46),
        (" ", ..) => fixed("Space", 32),
        ("ArrowLeft", ..) => fixed("ArrowLeft", 37),
        ("ArrowUp", ..) => fixed("ArrowUp", 38),
        ("ArrowRight", ..) => fixed("ArrowRight", 39),
        ("ArrowDown", ..) => fixed("ArrowDown", 40),
        ("Home", ..) => fixed("Home", 36),
        ("End", ..) => fixed("End", 35),
        (_, Some(letter), None) if letter.is_ascii_alphabetic() => {
            let upper = letter.to_ascii_uppercase();
            (format!("Key{upper}"), u32::from(upper))
        }
        (_, Some(digit), None) if digit.is_ascii_digit() => (format!("Digit{digit}"), u32::from(digit)),
        _ => fixed("", 0),
    }
}

fn exception_text(exception: &Value) -> String {
    let text = exception["exception"]["description"].as_str().or(exception["text"].as_str());
    text.unwrap_or("unknown exception").to_owned()
}

/// The error message in a DevTools event, if it reports an error.
fn error_reported_by_event(event: &DevToolsEvent) -> Option<String> {
    let about = &event.parameters;
    match event.method.as_str() {
        "Runtime.exceptionThrown" => Some(exception_text(&about["exceptionDetails"])),
        "Runtime.consoleAPICalled" if about["type"] == "error" => {
            let words = about["args"].as_array()?.iter().map(|argument| {
                argument["value"].as_str().or(argument["description"].as_str()).unwrap_or_default()
            });
            Some(words.collect::<Vec<_>>().join(" "))
        }
        "Log.entryAdded" if about["entry"]["level"] == "error" => {
            let words = about["entry"]["text"].as_str().unwrap_or_default();
            let url = about["entry"]["url"].as_str().unwrap_or_default();
            Some(format!("{words} {url}").trim().to_owned())
        }
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_line_is_drawn_in_steps_and_ends_where_it_should() {
        let way = interpolate_drag_path(&[(0.0, 0.0), (80.0, 40.0)]);
        assert_eq!(way.len(), 8);
        assert_eq!((way[0], way[7]), ((10.0, 5.0), (80.0, 40.0)));
    }

    #[test]
    fn keys_have_their_places() {
        assert_eq!(key_codes_for_key_name("k"), ("KeyK".to_owned(), 75));
        assert_eq!(key_codes_for_key_name("7"), ("Digit7".to_owned(), 55));
        assert_eq!(key_codes_for_key_name("ArrowLeft"), ("ArrowLeft".to_owned(), 37));
        assert_eq!(key_codes_for_key_name(" "), ("Space".to_owned(), 32));
    }

    #[test]
    fn complaints_are_told_from_news() {
        let event = |method: &str, parameters: Value| DevToolsEvent {
            session_id: String::new(),
            method: method.to_owned(),
            parameters,
        };
        let thrown =
            json!({ "exceptionDetails": { "exception": { "description": "RuntimeError: unreachable" } } });
        assert_eq!(
            error_reported_by_event(&event("Runtime.exceptionThrown", thrown)).unwrap(),
            "RuntimeError: unreachable"
        );
        let log =
            |level: &str| json!({ "type": level, "args": [{ "value": "panicked" }, { "value": "at" }] });
        assert_eq!(
            error_reported_by_event(&event("Runtime.consoleAPICalled", log("error"))).unwrap(),
            "panicked at"
        );
        assert_eq!(error_reported_by_event(&event("Runtime.consoleAPICalled", log("info"))), None);
        let entry =
            json!({ "entry": { "level": "error", "text": "Failed to load", "url": "http://localhost/x" } });
        assert_eq!(
            error_reported_by_event(&event("Log.entryAdded", entry)).unwrap(),
            "Failed to load http://localhost/x"
        );
    }
}
