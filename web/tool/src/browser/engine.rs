//! The browsers that WebDriver can drive: where their programs are, and how to start them.

use std::env;
use std::path::PathBuf;

use clap::ValueEnum;
use serde_json::{Value, json};

use super::{CHROMIUM_FLAGS, find_chromium};
use crate::error::{Error, Result};
use crate::workspace::find_on_path;

/// A browser engine.
#[derive(Clone, Copy, Debug, ValueEnum)]
pub enum Engine {
    /// Chromium or Chrome, through chromedriver
    Chromium,
    /// Firefox, through geckodriver
    Firefox,
    /// WebKitGTK's MiniBrowser, through WebKitWebDriver
    Webkit,
}

/// An engine whose browser and driver are installed.
pub struct Installation {
    pub engine: Engine,
    pub(super) driver: PathBuf,
    /// The WebDriver capabilities that start the browser.
    pub(super) capabilities: Value,
}

impl Engine {
    /// The engine's name on the command line.
    pub fn name(self) -> &'static str {
        match self {
            Self::Chromium => "chromium",
            Self::Firefox => "firefox",
            Self::Webkit => "webkit",
        }
    }

    /// Finds the browser and its driver.
    ///
    /// # Errors
    /// Says what to install if either is missing, or if the browser needs a display and there is none.
    pub fn find(self) -> Result<Installation> {
        let require = |program: &str, advice: &str| {
            find_on_path(&[program]).ok_or_else(|| {
                Error::InvalidInvocation(format!("cannot find {program} on the search path. {advice}"))
            })
        };
        let (driver, capabilities) = match self {
            Self::Chromium => {
                let binary = find_chromium().ok_or(Error::NoBrowser)?;
                (
                    require("chromedriver", "Install it (on Debian: apt-get install chromium-driver)")?,
                    json!({ "goog:chromeOptions": { "binary": binary.to_string_lossy(), "args": CHROMIUM_FLAGS } }),
                )
            }
            Self::Firefox => {
                require("firefox", "Install it (on Debian: apt-get install firefox-esr)")?;
                // Allow software rendering, because test machines have no GPU, and disable background network traffic.
                let preferences = json!({
                    "webgl.force-enabled": true,
                    "network.dns.disabled": true,
                    "network.captive-portal-service.enabled": false,
                    "network.connectivity-service.enabled": false,
                    "app.normandy.enabled": false,
                    "toolkit.telemetry.enabled": false,
                });
                (
                    require("geckodriver", "Install it with: cargo install --locked geckodriver")?,
                    json!({ "moz:firefoxOptions": { "prefs": preferences } }),
                )
            }
            // The driver starts the MiniBrowser that it was built with.
            Self::Webkit => (
                require("WebKitWebDriver", "Install it (on Debian: apt-get install webkit2gtk-driver)")?,
                json!({}),
            ),
        };
        let has_display = ["DISPLAY", "WAYLAND_DISPLAY"].iter().any(|name| env::var_os(name).is_some());
        if cfg!(target_os = "linux") && !has_display && !matches!(self, Self::Chromium) {
            return Err(Error::InvalidInvocation(format!(
                "{} needs a display. Install Xvfb (on Debian: apt-get install xvfb), and run: xvfb-run -a cargo web journey",
                self.name()
            )));
        }
        Ok(Installation { engine: self, driver, capabilities })
    }
}
