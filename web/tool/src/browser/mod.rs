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
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::{Duration, Instant};
use std::{env, fs, process, thread};

use serde_json::{Value, json};

use crate::error::{Error, Result};
use crate::workspace::find_on_path;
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
    chromium_process: Child,
    profile_dir: PathBuf,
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
        static NEXT_PROFILE_NUMBER: AtomicU32 = AtomicU32::new(0);
        let number = NEXT_PROFILE_NUMBER.fetch_add(1, Ordering::SeqCst);
        let profile_dir = env::temp_dir().join(format!("potholes-browser-{}-{number}", process::id()));
        fs::create_dir_all(&profile_dir).map_err(Error::for_file_operation("making", &profile_dir))?;
        let chromium_process = Command::new(chromium)
            .args(CHROMIUM_FLAGS)
            .args(extra_flags)
            .arg("--remote-debugging-port=0")
            .arg(format!("--user-data-dir={}", profile_dir.display()))
            .arg("about:blank")
            .stdin(Stdio::null())
            .stdout(Stdio::null())
            .stderr(Stdio::null())
            .spawn()
            .map_err(|error| Error::SubprocessFailed {
                program: chromium.display().to_string(),
                how: error.to_string(),
            })?;
        // This guard kills the child if any of the following steps fails.
        let mut starting = BrowserStartupGuard { chromium_process: Some(chromium_process), profile_dir };
        let address = starting.wait_for_devtools_address()?;
        let wire = DevToolsConnection::connect(&address)?;
        let (chromium_process, profile_dir) = starting.into_process_and_profile_dir()?;
        Ok(Self { chromium_process, profile_dir, connection: Rc::new(RefCell::new(wire)) })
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
        while Instant::now() < deadline && !matches!(self.chromium_process.try_wait(), Ok(Some(_))) {
            thread::sleep(Duration::from_millis(20));
        }
        clean_up_chromium_process(&mut self.chromium_process, &self.profile_dir);
    }
}

fn clean_up_chromium_process(chromium_process: &mut Child, profile_dir: &Path) {
    let _ = chromium_process.kill();
    let _ = chromium_process.wait();
    let _ = fs::remove_dir_all(profile_dir);
}

/// A Chromium that has not yet reported its DevTools address. Dropping it kills the process.
struct BrowserStartupGuard {
    chromium_process: Option<Child>,
    profile_dir: PathBuf,
}

impl BrowserStartupGuard {
    /// Waits for Chromium to write its DevTools port and path into its profile folder, and returns them as `127.0.0.1:port/path`.
    fn wait_for_devtools_address(&mut self) -> Result<String> {
        let file = self.profile_dir.join("DevToolsActivePort");
        let deadline = Instant::now() + STARTUP_TIMEOUT;
        loop {
            if let Ok(text) = fs::read_to_string(&file)
                && let Some((port, path)) = text.split_once('\n')
                && path.starts_with("/devtools")
            {
                return Ok(format!("127.0.0.1:{port}{}", path.trim_end()));
            }
            if let Some(child) = &mut self.chromium_process
                && let Ok(Some(status)) = child.try_wait()
            {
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

    fn into_process_and_profile_dir(mut self) -> Result<(Child, PathBuf)> {
        let child = self
            .chromium_process
            .take()
            .ok_or_else(|| Error::BrowserTestFailed("the browser is no longer running".to_owned()))?;
        Ok((child, self.profile_dir.clone()))
    }
}

impl Drop for BrowserStartupGuard {
    fn drop(&mut self) {
        if let Some(child) = &mut self.chromium_process {
            clean_up_chromium_process(child, &self.profile_dir);
        }
    }
}
