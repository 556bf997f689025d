//! Gives the desktop app's manual an address that the user's browser can open.
//!
//! A sandboxed browser, such as Ubuntu's Firefox and Chromium snaps, cannot read hidden folders like `~/.cache`, or most of `/usr`.
//! On Linux, the window therefore serves the manual on the loopback interface.

use std::io::Write;
use std::path::{Path, PathBuf};
use std::sync::LazyLock;

use server::Server;

/// The manual's first page, relative to the web app's folder.
const FRONT_PAGE: &str = "manual/index.html";

/// The web app's folder, if it has a manual.
static FOLDER: LazyLock<Option<PathBuf>> = LazyLock::new(|| match super::candidate_folders() {
    Ok(folders) => first_with_manual(folders),
    Err(error) => {
        // The window works without a manual, even if standard error is closed.
        let _ = writeln!(std::io::stderr(), "potholes: {error}");
        None
    }
});

/// Whether this build has a manual. `cargo install` does not install one.
pub(crate) fn has_manual() -> bool {
    FOLDER.is_some()
}

/// The manual's address. The first call may start a server, so call it only when the user opens the manual.
pub(crate) fn manual_url() -> Option<&'static str> {
    static MANUAL: LazyLock<Option<Manual>> = LazyLock::new(|| Manual::open(FOLDER.as_deref()?));
    MANUAL.as_ref().map(|manual| manual.url.as_str())
}

fn first_with_manual(folders: Vec<PathBuf>) -> Option<PathBuf> {
    let folder = folders.into_iter().find(|folder| folder.join(FRONT_PAGE).is_file())?;
    std::path::absolute(folder).ok()
}

/// An address of the manual, which works until this is dropped.
struct Manual {
    url: String,
    _server: Option<Server>,
}

impl Manual {
    fn open(folder: &Path) -> Option<Self> {
        // Where browsers are not sandboxed a file is better, because it can still be read after the window has closed.
        let served = if cfg!(target_os = "linux") { Self::served(folder) } else { None };
        served.or_else(|| Self::on_disk(folder))
    }

    fn served(folder: &Path) -> Option<Self> {
        let server = Server::start_on_localhost(folder, 0).ok()?;
        Some(Self { url: format!("{}{FRONT_PAGE}", server.url()), _server: Some(server) })
    }

    fn on_disk(folder: &Path) -> Option<Self> {
        let url = url::Url::from_file_path(folder.join(FRONT_PAGE)).ok()?;
        Some(Self { url: url.into(), _server: None })
    }
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;

    fn write_manual(folder: &Path) {
        fs::create_dir_all(folder.join("manual")).unwrap();
        fs::write(folder.join(FRONT_PAGE), "The manual").unwrap();
    }

    #[test]
    fn the_first_folder_with_a_manual_is_opened() {
        let base = tempfile::tempdir().unwrap();
        let folders = ["empty", "my #1 app"].map(|name| base.path().join(name));
        assert_eq!(first_with_manual(folders.to_vec()), None);

        write_manual(&folders[1]);
        let url = Manual::on_disk(&first_with_manual(folders.to_vec()).unwrap()).unwrap().url;
        assert!(url.starts_with("file:///") && url.ends_with("/my%20%231%20app/manual/index.html"), "{url}");
    }

    #[cfg(target_os = "linux")]
    #[test]
    fn a_browser_that_cannot_read_the_cache_gets_the_manual_over_http() {
        let home = tempfile::tempdir().unwrap();
        let folder = home.path().join(".cache/potholes/page");
        write_manual(&folder);

        let manual = Manual::open(&folder).unwrap();
        let url = url::Url::parse(&manual.url).unwrap();
        assert_eq!((url.scheme(), url.host_str()), ("http", Some("localhost")));

        let mut stream = std::net::TcpStream::connect(("127.0.0.1", url.port().unwrap())).unwrap();
        write!(stream, "GET {} HTTP/1.1\r\nHost: localhost\r\n\r\n", url.path()).unwrap();
        let response = std::io::read_to_string(stream).unwrap();
        assert!(response.starts_with("HTTP/1.1 200") && response.ends_with("The manual"), "{response}");
    }
}
