//! A web server on which the download of one file stalls or fails.

use std::net::Ipv4Addr;
use std::rc::Rc;
use std::sync::{Arc, Mutex, PoisonError};
use std::thread;
use std::time::Duration;

use server::{GeneratedResponse, PageRequest, Server, StaticFiles, Website};

use super::{ErrorMonitoredPage, TestEnvironment};
use crate::browser::EmulatedScreen;
use crate::dist::LAZY_LOADED_TEXTS_FILE;
use crate::error::{Error, Result};

/// How a [`FaultyStaticHost`] responds to a request for the file whose download is being tested.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum DownloadBehaviour {
    Stall,
    NotFound,
    /// Sends a web page instead, as a captive portal does.
    CaptivePortal,
    /// Sends the deferred module of another build, as a site does after an update.
    OtherBuild,
    ServeNormally,
}

/// A static web server for the app that can stall or fail the download of one file, by default the lesson texts. It serves an
/// empty service worker, because the real one would hide the failure.
pub struct FaultyStaticHost {
    pub server: Rc<Server>,
    download_behaviour: Arc<Mutex<DownloadBehaviour>>,
}

impl FaultyStaticHost {
    pub fn start(env: &TestEnvironment<'_>, behaviour: DownloadBehaviour) -> Result<FaultyStaticHost> {
        FaultyStaticHost::start_for_file(env, LAZY_LOADED_TEXTS_FILE, behaviour)
    }

    /// Starts a host that applies `behaviour` to requests for `file`. It serves the app's other files normally, except that the
    /// service worker is empty.
    pub fn start_for_file(
        env: &TestEnvironment<'_>,
        file: &'static str,
        behaviour: DownloadBehaviour,
    ) -> Result<FaultyStaticHost> {
        let (files, behaviour) = (StaticFiles::in_folder(env.dist_dir()), Arc::new(Mutex::new(behaviour)));
        let shared = Arc::clone(&behaviour);
        let maker = move |asked: PageRequest<'_>| {
            let behaviour = || *shared.lock().unwrap_or_else(PoisonError::into_inner);
            let name = Some(&asked.path[1..]).filter(|name| !name.is_empty()).unwrap_or("index.html");
            while name == file && behaviour() == DownloadBehaviour::Stall {
                thread::sleep(Duration::from_millis(20));
            }
            let bytes = match behaviour() {
                _ if name == "sw.js" => Vec::new(),
                DownloadBehaviour::NotFound if name == file => return None,
                DownloadBehaviour::CaptivePortal if name == file => {
                    b"<!doctype html><title>Sign in</title>".to_vec()
                }
                DownloadBehaviour::OtherBuild if name == file => {
                    let mut module = files.read(name)?;
                    let import = module.windows(7).position(|bytes| bytes == b"memory-")?;
                    module[import + 7] = b'x';
                    module
                }
                _ => files.read(name)?,
            };
            Some(GeneratedResponse { name: name.to_owned(), bytes })
        };
        let site = Website {
            maker: Box::new(maker),
            ..Website::static_only(StaticFiles::in_folder(env.dist_dir().join("none")))
        };
        let server = Server::start_on_address(site, Ipv4Addr::LOCALHOST, 0)
            .map_err(|error| Error::BrowserTestFailed(format!("cannot serve: {error}")))?;
        Ok(FaultyStaticHost {
            server: env.retain_server_until_teardown(server),
            download_behaviour: behaviour,
        })
    }

    pub fn set_behaviour(&self, behaviour: DownloadBehaviour) {
        *self.download_behaviour.lock().unwrap_or_else(PoisonError::into_inner) = behaviour;
    }

    pub fn open_app(&self, env: &TestEnvironment<'_>, url_fragment: &str) -> Result<ErrorMonitoredPage> {
        let page = env.open_blank_page(EmulatedScreen::DESKTOP)?;
        page.navigate_to(&format!("{}#{url_fragment}", self.server.url()))?;
        page.wait_until_app_started()?;
        Ok(page)
    }
}

impl Drop for FaultyStaticHost {
    fn drop(&mut self) {
        self.set_behaviour(DownloadBehaviour::ServeNormally);
    }
}
