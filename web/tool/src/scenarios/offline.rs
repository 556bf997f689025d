//! Tests that the app works offline once loaded, and that updates arrive when it is online again.

use std::fs;
use std::io::{Read, Write};
use std::net::{Ipv4Addr, TcpListener, TcpStream};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread::{self, JoinHandle};

use serde_json::json;
use server::Server;

use super::{BrowserTestScenario, ErrorMonitoredPage, TestEnvironment, ensure};
use crate::browser::EmulatedScreen;
use crate::browser::page::LOAD_TIMEOUT;
use crate::error::{Error, Result};

pub const SCENARIOS: [BrowserTestScenario; 3] = [
    BrowserTestScenario {
        name: "offline",
        description: "once loaded the page works without a network, links included",
        chromium_flags: &[],
        run: works_offline,
    },
    BrowserTestScenario {
        name: "update",
        description: "a new version is there at the next visit, and the old one's files are gone",
        chromium_flags: &[],
        run: picks_up_new_version,
    },
    BrowserTestScenario {
        name: "moved",
        description: "who has been here before is led to where the site has moved",
        chromium_flags: &[],
        run: follows_redirect_to_moved_site,
    },
];

fn works_offline(env: &TestEnvironment<'_>) -> Result<()> {
    let page = env.open_app(EmulatedScreen::DESKTOP, "")?;
    wait_for_offline_cache(&page)?;
    env.go_offline();
    page.reload()?;
    page.wait_until_app_started()?;
    expect_no_network(&page)?;
    page.discard_errors()?;
    let url = format!("{}index.html#elsewhere", env.app_url());
    let other = env.open_app_sharing_storage(&page, EmulatedScreen::DESKTOP, &url)?;
    ensure(!other.is_element_shown("nothing of this name")?, || "it finds what is not there".to_owned())?;
    // The service worker's failed requests are expected.
    page.discard_errors()?;
    other.discard_errors()
}

fn picks_up_new_version(env: &TestEnvironment<'_>) -> Result<()> {
    let page = env.open_app(EmulatedScreen::DESKTOP, "")?;
    wait_for_offline_cache(&page)?;
    let old = loaded_app_version_hash(&page)?;
    let new = "00000000deadbeef";
    let folder = env.dist_dir().with_file_name(format!("dist-update-{}", std::process::id()));
    copy_app_as_new_version(env, &folder, &old, new)?;
    let outcome = env.serve_folder(&folder).and_then(|()| {
        page.reload()?;
        page.wait_until_app_started()?;
        let now = loaded_app_version_hash(&page)?;
        ensure(now == new, || format!("after the release the page is still {now}"))?;
        let ours = "caches.keys().then((all) => all.filter((n) => n.startsWith('potholes ')).map((n) => n.split(' ')[2]).join())";
        page.wait_until(&format!("{ours}.then((v) => v === '{new}')"), LOAD_TIMEOUT, "the old version to be forgotten")?;
        env.go_offline();
        page.reload()?;
        page.wait_until_app_started()?;
        let kept = loaded_app_version_hash(&page)?;
        ensure(kept == new, || format!("without a network the page is {kept}"))
    });
    fs::remove_dir_all(&folder).map_err(Error::for_file_operation("removing", &folder))?;
    outcome?;
    page.discard_errors()
}

fn follows_redirect_to_moved_site(env: &TestEnvironment<'_>) -> Result<()> {
    let page = env.open_app(EmulatedScreen::DESKTOP, "")?;
    wait_for_offline_cache(&page)?;
    let new = env.retain_server_until_teardown(
        Server::start_on_localhost(env.dist_dir(), 0)
            .map_err(Error::for_file_operation("serving", env.dist_dir()))?,
    );
    env.go_offline();
    let redirect = RedirectServer::start(env.port, new.url())?;
    page.reload()?;
    page.wait_until_app_started()?;
    let here = page.eval_js("location.href")?;
    let led = here.as_str().is_some_and(|here| here.starts_with(&new.url()));
    // The browser's update check for the old service worker fails, as expected.
    page.discard_errors()?;
    drop(redirect);
    ensure(led, || format!("the page is still {here}"))
}

/// A server that redirects every request to a site's new URL.
struct RedirectServer {
    port: u16,
    is_stopping: Arc<AtomicBool>,
    thread: Option<JoinHandle<()>>,
}

impl RedirectServer {
    fn start(port: u16, new_url: String) -> Result<Self> {
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, port))
            .map_err(|error| Error::BrowserTestFailed(format!("cannot listen on port {port}: {error}")))?;
        let is_stopping = Arc::new(AtomicBool::new(false));
        let is_down = Arc::clone(&is_stopping);
        let thread = thread::spawn(move || {
            for stream in listener.incoming().flatten() {
                if is_down.load(Ordering::SeqCst) {
                    return;
                }
                // Every request gets the same response, and a client that disconnects is not an error.
                let _ = (&stream).read(&mut [0; 8_192]);
                let _ = write!(
                    &stream,
                    "HTTP/1.1 301 Moved Permanently\r\nLocation: {new_url}\r\nContent-Length: 0\r\nConnection: close\r\n\r\n"
                );
            }
        });
        Ok(Self { port, is_stopping, thread: Some(thread) })
    }
}

impl Drop for RedirectServer {
    fn drop(&mut self) {
        self.is_stopping.store(true, Ordering::SeqCst);
        let woken = TcpStream::connect((Ipv4Addr::LOCALHOST, self.port));
        if let (Ok(_), Some(thread)) = (woken, self.thread.take()) {
            let _ = thread.join();
        }
    }
}

pub(super) fn expect_no_network(page: &ErrorMonitoredPage) -> Result<()> {
    let online = page.eval_js("fetch('nothing-of-the-kind').then(() => true, () => false)")?;
    ensure(online == json!(false), || "there still is a network".to_owned())
}

/// Waits until the service worker has cached the page.
pub(super) fn wait_for_offline_cache(page: &ErrorMonitoredPage) -> Result<()> {
    let ready = "navigator.serviceWorker.ready.then(() => true)";
    page.wait_until(ready, LOAD_TIMEOUT, "the page to be kept for later").map(drop)
}

fn loaded_app_version_hash(page: &ErrorMonitoredPage) -> Result<String> {
    let version = page.eval_js("new URL(document.querySelector('script').src).searchParams.get('v')")?;
    Ok(version.as_str().unwrap_or_default().to_owned())
}

/// Copies the web app to `folder` under a new version, to simulate a release.
fn copy_app_as_new_version(
    env: &TestEnvironment<'_>,
    folder: &std::path::Path,
    old_version: &str,
    new_version: &str,
) -> Result<()> {
    fs::create_dir_all(folder).map_err(Error::for_file_operation("making", folder))?;
    let entries =
        fs::read_dir(env.dist_dir()).map_err(Error::for_file_operation("reading", env.dist_dir()))?;
    for entry in entries.flatten() {
        let name = entry.file_name().to_string_lossy().into_owned();
        if name.ends_with(".br") || entry.path().is_dir() {
            continue;
        }
        let mut bytes =
            fs::read(entry.path()).map_err(Error::for_file_operation("reading", &entry.path()))?;
        if [".html", ".js"].iter().any(|text| name.ends_with(text)) {
            bytes = String::from_utf8_lossy(&bytes).replace(old_version, new_version).into_bytes();
        }
        let path = folder.join(&name);
        fs::write(&path, bytes).map_err(Error::for_file_operation("writing", &path))?;
    }
    Ok(())
}
