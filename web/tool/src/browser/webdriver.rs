//! A WebDriver session: JSON commands over HTTP to a driver on localhost, which controls the browser.

use std::cell::RefCell;
use std::io;
use std::net::{Ipv4Addr, TcpListener, TcpStream};
use std::process::{Child, Command, Stdio};
use std::thread;
use std::time::{Duration, Instant};

use serde_json::{Value, json};

use super::engine::Installation;
use super::page::{CTRL_MODIFIER, MouseButton, SHIFT_MODIFIER};
use super::{EmulatedScreen, STARTUP_TIMEOUT};
use crate::error::{Error, Result};

/// The timeout for a command's response. It is long because a busy page responds late.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(120);

/// Prepares each document at its first evaluation. WebDriver has no error log, so the page keeps one. Persistent storage is granted,
/// because the browser's prompt or the app's offer of a backup would cover other controls.
const PREPARE_DOCUMENT: &str = "if (!window.reportedErrors) {
    const errors = window.reportedErrors = [];
    window.addEventListener('error', (event) => errors.push(event.message));
    window.addEventListener('unhandledrejection', (event) => errors.push(String(event.reason)));
    window.console.error = (...parts) => errors.push(parts.join(' '));
    Object.defineProperty(window.navigator, 'storage', { value: { persist: async () => true } });
}";

/// A browser with one tab and fresh storage. Dropping it stops the browser and its driver.
pub(super) struct Session {
    driver: Child,
    port: u16,
    /// The path of the session's commands, once the browser has started.
    path: Option<String>,
    errors: RefCell<Vec<String>>,
}

impl Session {
    /// Starts the driver and the browser, and resizes the window so that the page has the size of `screen`.
    pub fn start(installation: &Installation, screen: EmulatedScreen) -> Result<Self> {
        let failed = |error: io::Error| Error::SubprocessFailed {
            program: installation.driver.display().to_string(),
            how: error.to_string(),
        };
        let port = TcpListener::bind((Ipv4Addr::LOCALHOST, 0))
            .and_then(|listener| listener.local_addr())
            .map_err(failed)?
            .port();
        let driver = Command::new(&installation.driver)
            .arg(format!("--port={port}"))
            .stdin(Stdio::null())
            .stdout(Stdio::null())
            .stderr(Stdio::null())
            .spawn()
            .map_err(failed)?;
        let mut session = Self { driver, port, path: None, errors: RefCell::default() };
        let deadline = Instant::now() + STARTUP_TIMEOUT;
        while let Err(error) = TcpStream::connect((Ipv4Addr::LOCALHOST, port)) {
            if Instant::now() > deadline {
                return Err(failed(error));
            }
            thread::sleep(Duration::from_millis(20));
        }

        let capabilities = json!({ "capabilities": { "alwaysMatch": installation.capabilities } });
        let created = session.request("POST", "/session", Some(&capabilities))?;
        session.path = created["sessionId"].as_str().map(|id| format!("/session/{id}"));
        session.post("timeouts", &json!({ "script": RESPONSE_TIMEOUT.as_millis() }))?;
        let size = session.eval_js(&format!(
            "{{ width: {} + outerWidth - innerWidth, height: {} + outerHeight - innerHeight }}",
            screen.width, screen.height
        ))?;
        session.post("window/rect", &size)?;
        Ok(session)
    }

    pub fn navigate_to(&self, url: &str) -> Result<()> {
        self.post("url", &json!({ "url": url })).map(drop)
    }

    /// Starts an ordinary reload. In Firefox, WebDriver's `refresh` is a forced reload, which bypasses the service worker.
    pub fn reload(&self) -> Result<()> {
        self.eval_js("setTimeout(() => window.location.reload())").map(drop)
    }

    /// Evaluates a single expression, awaiting any promise. The page's security policy forbids `eval`, which statements would need.
    pub fn eval_js(&self, expression: &str) -> Result<Value> {
        let script = format!(
            "{PREPARE_DOCUMENT} return Promise.resolve(({expression}))\
             .then((value) => JSON.stringify({{ value, errors: window.reportedErrors.splice(0) }}));"
        );
        let text = self.post("execute/sync", &json!({ "script": script, "args": [] }))?;
        let mut result: Value = serde_json::from_str(text.as_str().unwrap_or_default())
            .map_err(|_| Error::BrowserTestFailed(format!("{expression}: the driver returned {text}")))?;
        let errors = result["errors"].as_array().into_iter().flatten().filter_map(Value::as_str);
        self.errors.borrow_mut().extend(errors.map(str::to_owned));
        Ok(result["value"].take())
    }

    /// Takes the exceptions and console errors that the page has reported so far.
    pub fn take_errors(&self) -> Result<Vec<String>> {
        self.eval_js("true")?;
        Ok(self.errors.take())
    }

    pub fn click(&self, x: f64, y: f64, button: MouseButton) -> Result<()> {
        let button = match button {
            MouseButton::Left => 0,
            MouseButton::Right => 2,
        };
        let actions = json!([
            { "type": "pointerMove", "x": x as i64, "y": y as i64, "duration": 0 },
            { "type": "pointerDown", "button": button },
            { "type": "pointerUp", "button": button },
        ]);
        self.perform("pointer", &actions)
    }

    pub fn press_key(&self, key: &str, modifiers: u32) -> Result<()> {
        let held = [(CTRL_MODIFIER, "Control"), (SHIFT_MODIFIER, "Shift")];
        let held = held.into_iter().filter(|(bit, _)| modifiers & bit != 0).map(|(_, name)| name);
        let keys = held.chain([key]).map(key_value);
        let down = keys.clone().map(|value| json!({ "type": "keyDown", "value": value }));
        let up = keys.rev().map(|value| json!({ "type": "keyUp", "value": value }));
        self.perform("key", &down.chain(up).collect())
    }

    /// Returns a PNG in Base64.
    pub fn screenshot(&self) -> Result<Value> {
        self.request("GET", &self.command_path("screenshot"), None)
    }

    fn perform(&self, device: &str, actions: &Value) -> Result<()> {
        self.post("actions", &json!({ "actions": [{ "type": device, "id": device, "actions": actions }] }))
            .map(drop)
    }

    fn command_path(&self, command: &str) -> String {
        format!("{}/{command}", self.path.as_deref().unwrap_or_default())
    }

    fn post(&self, command: &str, parameters: &Value) -> Result<Value> {
        self.request("POST", &self.command_path(command), Some(parameters))
    }

    fn request(&self, method: &str, path: &str, parameters: Option<&Value>) -> Result<Value> {
        let failed =
            |why: &str| Error::BrowserTestFailed(format!("WebDriver's {method} {path} failed: {why}"));
        let body = parameters.map(Value::to_string).unwrap_or_default();
        let mut response =
            exchange(self.port, method, path, &body).map_err(|error| failed(&error.to_string()))?;
        let value = response["value"].take();
        match value["error"].as_str() {
            Some(error) => {
                Err(failed(&format!("{error}: {}", value["message"].as_str().unwrap_or_default())))
            }
            None => Ok(value),
        }
    }
}

impl Drop for Session {
    fn drop(&mut self) {
        // Ending the session stops the browser and deletes its profile.
        if let Some(path) = &self.path {
            let _ = self.request("DELETE", path, None);
        }
        let _ = self.driver.kill();
        let _ = self.driver.wait();
    }
}

/// Sends one HTTP request to localhost, and returns the JSON body of the response.
fn exchange(port: u16, method: &str, path: &str, body: &str) -> io::Result<Value> {
    // A driver explains an error in the body of its response.
    let config = ureq::Agent::config_builder()
        .http_status_as_error(false)
        .proxy(None)
        .timeout_global(Some(RESPONSE_TIMEOUT));
    let request = ureq::http::Request::builder()
        .method(method)
        .uri(format!("http://127.0.0.1:{port}{path}"))
        .header("Content-Type", "application/json")
        .body(body)
        .map_err(io::Error::other)?;

    let response = config.build().new_agent().run(request).map_err(ureq::Error::into_io)?;
    Ok(serde_json::from_reader(io::BufReader::new(response.into_body().into_reader()))?)
}

/// WebDriver's character for a key's name in JavaScript. A printable key stands for itself, and the driver rejects any other name.
fn key_value(name: &str) -> &str {
    match name {
        "Tab" => "\u{e004}",
        "Enter" => "\u{e006}",
        "Shift" => "\u{e008}",
        "Control" => "\u{e009}",
        _ => name,
    }
}
