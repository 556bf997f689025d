//! `cargo web shot`: takes a screenshot of the web app in a real browser.

use std::path::PathBuf;
use std::time::Duration;
use std::{fs, thread};

use clap::ValueEnum;

use crate::browser::page::Page;
use crate::browser::{self, Browser, EmulatedScreen};
use crate::error::{Error, Result};
use crate::workspace::Workspace;

/// What to take a picture of.
#[derive(clap::Args)]
pub struct ScreenshotArguments {
    /// Width and height in CSS pixels
    #[arg(long, default_value = "1280x800", value_parser = parse_screen_size)]
    size: (u32, u32),
    /// The colour scheme that the system prefers
    #[arg(long, value_enum, default_value_t = Theme::Dark)]
    theme: Theme,
    /// Device pixels per CSS pixel
    #[arg(long, default_value_t = 1.0)]
    scale: f64,
    /// Emulate a touch screen instead of a mouse
    #[arg(long)]
    touch: bool,
    /// The part of the URL after #
    #[arg(long, default_value = "")]
    hash: String,
    /// First click the element with this accessible name. Can be repeated
    #[arg(long)]
    click: Vec<String>,
    /// How long to wait before taking the screenshot, in milliseconds
    #[arg(long, default_value_t = 500)]
    wait: u64,
    /// The file to write
    #[arg(short, long)]
    output: PathBuf,
}

#[derive(Clone, Copy, PartialEq, Eq, ValueEnum)]
enum Theme {
    Dark,
    Light,
}

/// Parses a size such as `1280x800` into `(width, height)`.
fn parse_screen_size(text: &str) -> std::result::Result<(u32, u32), String> {
    let parts = text.split_once('x').and_then(|(w, h)| Some((w.parse().ok()?, h.parse().ok()?)));
    match parts {
        Some((w @ 100..=8192, h @ 100..=8192)) => Ok((w, h)),
        _ => {
            Err(format!("expected a width and a height from 100 to 8192, such as 1280x800, but got {text:?}"))
        }
    }
}

/// Takes the screenshot and writes it to the output file.
///
/// # Errors
/// Fails if the web app is not built, there is no browser, or the app does not start.
pub fn take_screenshot(workspace: &Workspace, arguments: &ScreenshotArguments) -> Result<()> {
    let chromium = browser::find_chromium().ok_or(Error::NoBrowser)?;
    let server = crate::serve_dist(&workspace.dist_dir, 0)?;
    let browser = Browser::start(&chromium, &[])?;
    let (width, height) = arguments.size;
    let prefers_dark = arguments.theme == Theme::Dark;
    let screen = EmulatedScreen {
        width,
        height,
        device_pixel_ratio: arguments.scale,
        prefers_dark,
        has_touch_screen: arguments.touch,
    };
    let page = browser.open_isolated_page(screen)?;
    page.navigate_to(&format!("{}#{}", server.url(), arguments.hash.trim_start_matches('#')))?;

    // The page's errors matter most when there is no screenshot.
    let outcome = capture(&page, arguments);
    for error in page.errors()? {
        eprintln!("the page reported an error: {error}");
    }
    outcome
}

fn capture(page: &Page, arguments: &ScreenshotArguments) -> Result<()> {
    page.wait_until_app_started()?;
    for name in &arguments.click {
        page.click_on(name)?;
    }
    thread::sleep(Duration::from_millis(arguments.wait));
    page.wait_two_frames()?;

    let output = &arguments.output;
    fs::write(output, page.screenshot()?).map_err(Error::for_file_operation("writing", output))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn sizes_are_read_and_bounded() {
        assert_eq!(parse_screen_size("1280x800"), Ok((1280, 800)));
        for wrong in ["1280", "x", "99x800", "1280x99999", "-1x800", "1280x800x2"] {
            assert!(parse_screen_size(wrong).is_err(), "{wrong}");
        }
    }
}
