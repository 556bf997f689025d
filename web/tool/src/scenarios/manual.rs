//! Tests the built manual: its links, its search, its accessibility, and the way to it from the app.

use std::fs;

use serde_json::json;

use super::accessibility::{audit, load_axe};
use super::{BrowserTestScenario, TestEnvironment, ensure};
use crate::browser::EmulatedScreen;
use crate::browser::page::{LOAD_TIMEOUT, SHIFT_MODIFIER, UI_RESPONSE_TIMEOUT};
use crate::error::{Error, Result};
use crate::manual::FOLDER;

pub const SCENARIOS: [BrowserTestScenario; 2] = [
    BrowserTestScenario {
        name: "manual-search",
        description: "the app's help opens the manual, whose search finds a section",
        chromium_flags: &[],
        run: opens_and_searches,
    },
    BrowserTestScenario {
        name: "manual-pages",
        description: "no page of the manual has a broken link or a WCAG 2.1 A or AA violation, light on a desk or dark on a phone",
        chromium_flags: &[],
        run: pages_pass_audit,
    },
];

/// The pages that the quick test audits, which have pictures, tables and code. It checks the links of all pages.
const QUICK_SAMPLE: [&str; 3] = ["index", "workbench", "python"];

/// Evaluates to the page's links within the site that lead to no page, or to no element of it, and its missing pictures.
const BROKEN_LINKS: &str = "(async () => {
    const pages = new Map(), broken = [];
    const load = async (path) => {
        const response = await fetch(path);
        return response.ok ? new DOMParser().parseFromString(await response.text(), 'text/html') : null;
    };
    for (const link of document.querySelectorAll('main a[href]')) {
        if (link.origin !== location.origin) continue;
        if (!pages.has(link.pathname)) pages.set(link.pathname, await load(link.pathname));
        const page = pages.get(link.pathname);
        if (!page || link.hash && !page.getElementById(decodeURIComponent(link.hash.slice(1)))) broken.push(link.href);
    }
    for (const image of document.querySelectorAll('main img')) await image.decode().catch(() => broken.push(image.src));
    return broken;
})()";

fn opens_and_searches(env: &TestEnvironment<'_>) -> Result<()> {
    let page = super::window::open_paused_lab(env, EmulatedScreen::DESKTOP)?;
    page.eval_js(
        "window.open = (url) => { window.opened = new URL(url, location).href; return null; }; true",
    )?;
    page.press_key("?", SHIFT_MODIFIER)?;
    page.click_on("Read the manual")?;
    let url = page.wait_until("window.opened", UI_RESPONSE_TIMEOUT, "the manual to open")?;
    page.navigate_to(url.as_str().unwrap_or_default())?;
    page.press_key("s", 0)?;
    page.wait_until(
        "document.activeElement.type === 'search' && window.search.doc_urls",
        LOAD_TIMEOUT,
        "the search",
    )?;
    page.type_text("gradescope")?;
    page.press_key("ArrowRight", 0)?;
    let result = "Boolean(document.querySelector('a[href^=\"grading.html\"][href$=\"#gradescope\"]'))";
    page.wait_until(result, UI_RESPONSE_TIMEOUT, "the section on Gradescope").map(drop)
}

fn pages_pass_audit(env: &TestEnvironment<'_>) -> Result<()> {
    let folder = env.workspace_root().join("web/manual");
    let sources = fs::read_dir(&folder).map_err(Error::for_file_operation("reading", &folder))?.flatten();
    let names = sources.filter_map(|file| Some(file.file_name().to_str()?.strip_suffix(".md")?.to_owned()));
    let names = Vec::from_iter(names.filter(|name| name != "SUMMARY"));
    let has_sample = QUICK_SAMPLE.iter().all(|page| names.iter().any(|name| name == page));
    ensure(has_sample, || format!("the manual lacks one of {QUICK_SAMPLE:?}"))?;
    let is_audited = |name: &str| testkit::is_deep_test_run() || QUICK_SAMPLE.contains(&name);
    let (axe, mut failures) = (load_axe(env)?, Vec::new());
    for screen in [
        EmulatedScreen { prefers_dark: false, ..EmulatedScreen::DESKTOP },
        EmulatedScreen { prefers_dark: true, ..EmulatedScreen::PHONE },
    ] {
        let page = env.open_blank_page(screen)?;
        for name in names.iter().filter(|name| is_audited(name) || !screen.has_touch_screen) {
            page.navigate_to(&format!("{}{FOLDER}/{name}.html", env.app_url()))?;
            let broken = page.eval_js(BROKEN_LINKS)?;
            failures.extend((broken != json!([])).then(|| format!("{name} links to {broken}")));
            if is_audited(name) {
                failures.extend(audit(&page, &axe, name).err().map(|error| error.to_string()));
            }
        }
    }
    ensure(failures.is_empty(), || failures.join("\n        "))
}
