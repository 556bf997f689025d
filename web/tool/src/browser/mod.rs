//! Drives a real Chromium over the DevTools protocol. It runs headless with a temporary profile, so it never touches the user's
//! browser data and test runs are isolated from each other.
//!
//! - [`devtools`] is the connection: commands, responses and events.
//! - [`webdriver`] drives any [`engine`], but offers only navigation, scripts, clicks, keys and screenshots.
//! - [`page`] is one tab: mouse, touch and keyboard input, and ways to inspect the result.

mod devtools;
pub mod engine;
pub mod page;
mod webdriver;

use std::cell::RefCell;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::rc::Rc;
use std::time::{Duration, Instant};
use std::{env, fs, thread};

use serde_json::{Value, json};
use tempfile::TempDir;

use crate::error::{Error, Result};
use crate::workspace::{find_on_path, temporary_folder};
use devtools::DevToolsConnection;
use page::Page;

/// How long Chromium or a driver may take to start.
const STARTUP_TIMEOUT: Duration = Duration::from_secs(30);

/// Flags for software rendering, because test machines have no GPU, and for disabling background network traffic.
const CHROMIUM_FLAGS: [&str; 21] = [
    "--headless=new",
    "--no-sandbox",
    "--use-angle=swiftshader",
    "--enable-unsafe-swiftshader",
    "--ignore-gpu-blocklist",
    // Only the canvas needs the emulated GPU. Compositing the page on it too makes a frame a third slower.
    "--disable-gpu-compositing",
    // Even without a screen, each window preloads the address bar's pop-ups, which doubles the CPU time of a short scenario.
    "--disable-features=WebUIOmniboxPopup,WebUIOmniboxAimPopup",
    "--disable-background-networking",
    "--disable-component-update",
    "--disable-default-apps",
    "--disable-domain-reliability",
    "--disable-sync",
    "--disable-quic",
    "--disable-dev-shm-usage",
    "--disable-extensions",
    "--disable-background-timer-throttling",
    "--disable-renderer-backgrounding",
    "--disable-backgrounding-occluded-windows",
    "--hide-scrollbars",
    "--no-default-browser-check",
    "--no-first-run",
];

/// Finds the browser: the path in `CHROMIUM`, or else the first of the usual executable names.
pub fn find_chromium() -> Option<PathBuf> {
    if let Some(named) = env::var_os("CHROMIUM").filter(|named| !named.is_empty()) {
        return Some(PathBuf::from(named)).filter(|file| file.is_file());
    }
    let mac = "/Applications/Google Chrome.app/Contents/MacOS/Google Chrome";
    find_on_path(&["chromium", "chromium-browser", "google-chrome-stable", "google-chrome", "chrome"])
        .or_else(|| Some(PathBuf::from(mac)).filter(|file| file.is_file()))
}

/// A running Chromium. Dropping it stops the process and deletes its profile.
pub struct Browser {
    chromium: ChromiumProcess,
    connection: Rc<RefCell<DevToolsConnection>>,
}

/// The device that a page emulates.
#[derive(Clone, Copy, Debug)]
pub struct EmulatedScreen {
    /// Width in CSS pixels.
    pub width: u32,
    /// Height in CSS pixels.
    pub height: u32,
    /// Device pixels per CSS pixel.
    pub device_pixel_ratio: f64,
    /// Whether the system prefers a dark colour scheme.
    pub prefers_dark: bool,
    /// Whether the device has a touch screen instead of a mouse.
    pub has_touch_screen: bool,
}

impl EmulatedScreen {
    /// A desktop monitor.
    pub const DESKTOP: Self = Self {
        width: 1280,
        height: 800,
        device_pixel_ratio: 1.0,
        prefers_dark: true,
        has_touch_screen: false,
    };
    /// A phone in portrait.
    pub const PHONE: Self = Self {
        width: 390,
        height: 844,
        device_pixel_ratio: 2.0,
        prefers_dark: false,
        has_touch_screen: true,
    };
}

impl Browser {
    /// Starts Chromium with the additional flags `extra_flags`.
    ///
    /// # Errors
    /// Fails if it does not start or the DevTools connection fails.
    pub fn start(chromium: &Path, extra_flags: &[&str]) -> Result<Self> {
        let profile_dir = temporary_folder("browser")?;
        let child = Command::new(chromium)
            .args(CHROMIUM_FLAGS)
            .args(extra_flags)
            .arg("--remote-debugging-port=0")
            .arg(format!("--user-data-dir={}", profile_dir.path().display()))
            .arg("about:blank")
            .stdin(Stdio::null())
            .stdout(Stdio::null())
            .stderr(Stdio::null())
            .spawn()
            .map_err(|error| Error::SubprocessFailed {
                program: chromium.display().to_string(),
                how: error.to_string(),
            })?;
        let mut chromium = ChromiumProcess { child, profile_dir };
        let address = chromium.wait_for_devtools_address()?;
        let wire = DevToolsConnection::connect(&address)?;
        Ok(Self { chromium, connection: Rc::new(RefCell::new(wire)) })
    }

    /// Opens a tab with fresh storage, as for a first-time visitor.
    ///
    /// # Errors
    /// Fails if the browser rejects the command.
    pub fn open_isolated_page(&self, screen: EmulatedScreen) -> Result<Page> {
        let response =
            self.call_devtools("Target.createBrowserContext", json!({ "disposeOnDetach": true }))?;
        let context = response["browserContextId"].as_str().unwrap_or_default().to_owned();
        self.open_page_in_context(&context, screen)
    }

    /// Opens another tab that shares its storage with `page`.
    ///
    /// # Errors
    /// Fails if the browser rejects the command.
    pub fn open_page_sharing_storage(&self, page: &Page, screen: EmulatedScreen) -> Result<Page> {
        self.open_page_in_context(page.context_id()?, screen)
    }

    fn open_page_in_context(&self, context: &str, screen: EmulatedScreen) -> Result<Page> {
        let response = self.call_devtools(
            "Target.createTarget",
            json!({ "url": "about:blank", "browserContextId": context }),
        )?;
        let target = response["targetId"].as_str().unwrap_or_default().to_owned();
        let response =
            self.call_devtools("Target.attachToTarget", json!({ "targetId": target, "flatten": true }))?;
        let session = response["sessionId"].as_str().unwrap_or_default().to_owned();
        Page::attach(Rc::clone(&self.connection), context.to_owned(), target, session, screen)
    }

    fn call_devtools(&self, method: &str, parameters: Value) -> Result<Value> {
        self.connection.borrow_mut().call(None, method, parameters)
    }
}

impl Drop for Browser {
    fn drop(&mut self) {
        // A graceful shutdown also stops Chromium's helper processes.
        let _ = self.call_devtools("Browser.close", json!({}));
        let deadline = Instant::now() + Duration::from_secs(5);
        while Instant::now() < deadline && !matches!(self.chromium.child.try_wait(), Ok(Some(_))) {
            thread::sleep(Duration::from_millis(20));
        }
    }
}

/// Chromium's process and its profile. Dropping it kills the process, and then deletes the profile.
struct ChromiumProcess {
    child: Child,
    profile_dir: TempDir,
}

impl ChromiumProcess {
    /// Waits for Chromium to write its DevTools port and path into its profile folder, and returns them as `127.0.0.1:port/path`.
    fn wait_for_devtools_address(&mut self) -> Result<String> {
        let file = self.profile_dir.path().join("DevToolsActivePort");
        let deadline = Instant::now() + STARTUP_TIMEOUT;
        loop {
            if let Ok(text) = fs::read_to_string(&file)
                && let Some((port, path)) = text.split_once('\n')
                && path.starts_with("/devtools")
            {
                return Ok(format!("127.0.0.1:{port}{}", path.trim_end()));
            }
            if let Ok(Some(status)) = self.child.try_wait() {
                return Err(Error::BrowserTestFailed(format!(
                    "the browser exited during startup ({status})"
                )));
            }
            if Instant::now() > deadline {
                return Err(Error::BrowserTestFailed(format!(
                    "the browser did not start within {} s",
                    STARTUP_TIMEOUT.as_secs()
                )));
            }
            thread::sleep(Duration::from_millis(20));
        }
    }
}

impl Drop for ChromiumProcess {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}
