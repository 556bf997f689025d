//! Saves files for the user: to disk on the desktop, and as downloads in a browser.

pub use inner::{download_folder, platform_capabilities, save_user_file};

/// What differs between the desktop and the web pages that the app may run in: the clipboard, assignment submission and the form
/// of shareable links.
pub struct PlatformCapabilities {
    /// Whether the clipboard is available. A page that was not served over HTTPS has none.
    pub clipboard: bool,
    /// Whether the server that hosts the web app accepts assignment submissions (`potholes serve --collect`).
    pub collects: bool,
    /// The prefix of a shareable link: the web page's URL followed by `#`. On the desktop it is just `#`.
    pub page: String,
}

#[cfg(not(target_arch = "wasm32"))]
mod inner {
    use std::env;
    use std::fs::OpenOptions;
    use std::io::{ErrorKind, Write};
    use std::path::{Path, PathBuf};

    /// Returns the desktop's capabilities.
    pub fn platform_capabilities() -> super::PlatformCapabilities {
        super::PlatformCapabilities { clipboard: true, collects: false, page: "#".to_owned() }
    }

    /// The highest number that is appended to a file name to make it unique.
    const MAX_FILE_NAME_SUFFIX_NUMBER: u32 = 1_000;

    /// The directory for relative file names: the downloads directory if there is one, or else the current directory.
    pub fn download_folder() -> PathBuf {
        // The environment variable takes precedence over the desktop's settings.
        let named = env::var_os("XDG_DOWNLOAD_DIR").map(PathBuf::from).filter(|folder| folder.is_absolute());
        let usual = dirs::home_dir().map(|home| home.join("Downloads"));
        let folder = first_existing_folder([named, dirs::download_dir(), usual]);
        folder.or_else(|| env::current_dir().ok()).unwrap_or_default()
    }

    fn first_existing_folder(folders: [Option<PathBuf>; 3]) -> Option<PathBuf> {
        folders.into_iter().flatten().find(|folder| folder.is_dir())
    }

    /// Writes a new file and returns a confirmation message. If the name is taken, a number is added; nothing is overwritten.
    ///
    /// # Errors
    /// Returns a message that says why the file could not be written.
    pub fn save_user_file(name: &str, bytes: &[u8]) -> Result<String, String> {
        let name = name.trim();
        let requested_path =
            if Path::new(name).is_absolute() { PathBuf::from(name) } else { download_folder().join(name) };
        let cannot =
            |path: &Path, error: &std::io::Error| format!("Could not write {}: {error}", path.display());
        for number in 1..=MAX_FILE_NAME_SUFFIX_NUMBER {
            let path = with_numbered_file_name(&requested_path, number);
            match OpenOptions::new().write(true).create_new(true).open(&path) {
                Ok(mut file) => {
                    let written = file.write_all(bytes).and_then(|()| file.sync_all());
                    written.map_err(|error| cannot(&path, &error))?;
                    return Ok(format!("Saved as {}", path.display()));
                }
                Err(error) if error.kind() == ErrorKind::AlreadyExists => {}
                Err(error) => return Err(cannot(&path, &error)),
            }
        }
        Err(format!(
            "{} and {MAX_FILE_NAME_SUFFIX_NUMBER} numbered copies already exist. Choose another name",
            requested_path.display()
        ))
    }

    /// Adds a number to a file name: `raft.svg`, then `raft-2.svg`. The number goes before the first dot, which keeps extensions
    /// such as `.perfetto.json` intact.
    fn with_numbered_file_name(path: &Path, number: u32) -> PathBuf {
        let name = path.file_name().map(|name| name.to_string_lossy().into_owned()).unwrap_or_default();
        if number < 2 || name.is_empty() {
            return path.to_owned();
        }
        let (stem, ending) = name.split_at(name.find('.').unwrap_or(name.len()));
        path.with_file_name(format!("{stem}-{number}{ending}"))
    }

    #[cfg(test)]
    mod tests {
        use super::*;

        #[test]
        fn saves_to_first_existing_folder() {
            let scratch = tempfile::tempdir().expect("a folder for the test");
            let here = scratch.path().to_owned();
            let gone = here.join("missing");
            let first =
                |folders: [Option<&PathBuf>; 3]| first_existing_folder(folders.map(|folder| folder.cloned()));
            assert_eq!(first([Some(&gone), Some(&here), None]), Some(here.clone()));
            assert_eq!(first([None, Some(&gone), Some(&here)]), Some(here.clone()));
            assert_eq!(first([None, Some(&gone), None]), None);
        }

        #[test]
        fn existing_files_are_not_overwritten() {
            let scratch = tempfile::tempdir().expect("a folder for the test");
            let folder = scratch.path();
            let name = folder.join("a.perfetto.json");
            let name = name.to_string_lossy();
            assert!(save_user_file(&name, b"one").expect("it is new").ends_with("a.perfetto.json"));
            assert!(
                save_user_file(&name, b"two").expect("another name is free").ends_with("a-2.perfetto.json")
            );
            assert_eq!(std::fs::read(&*name).expect("it is there"), b"one");
            let wrong =
                save_user_file(&folder.join("no/such/folder.svg").to_string_lossy(), b"").unwrap_err();
            assert!(wrong.contains("Could not write"), "{wrong}");
        }
    }
}

#[cfg(target_arch = "wasm32")]
mod inner {
    use std::path::PathBuf;
    use wasm_bindgen::closure::Closure;
    use wasm_bindgen::{JsCast, JsValue};

    /// How long a download's object URL stays valid, in milliseconds. The browser reads it after the click, and may first ask the
    /// user where to save the file.
    const OBJECT_URL_LIFETIME_MS: i32 = 60_000;

    /// Detects which optional features the web app can use, from the page's URL, its `<meta>` tags and whether it was served
    /// securely.
    pub fn platform_capabilities() -> super::PlatformCapabilities {
        let window = web_sys::window();
        let document = window.as_ref().and_then(|window| window.document());
        let mark = document.and_then(|page| page.query_selector("meta[name=potholes-collects]").ok()?);
        let address = window.as_ref().and_then(|window| window.location().href().ok()).unwrap_or_default();
        super::PlatformCapabilities {
            clipboard: window.is_some_and(|window| window.is_secure_context()),
            collects: mark.is_some(),
            page: format!("{}#", address.split(['#', '?']).next().unwrap_or_default()),
        }
    }

    /// Returns an empty path, because a web page has no access to directories.
    pub fn download_folder() -> PathBuf {
        PathBuf::new()
    }

    /// Offers the bytes as a download called `name`, and returns a confirmation message.
    ///
    /// # Errors
    /// Returns a message if the browser does not allow the download.
    pub fn save_user_file(name: &str, bytes: &[u8]) -> Result<String, String> {
        start_browser_download(name.trim(), bytes)
            .map(|()| format!("Saved as {}", name.trim()))
            .map_err(|_| "This browser does not allow the page to save files".to_owned())
    }

    /// Starts a download by clicking a temporary link to an object URL, and revokes the URL later.
    fn start_browser_download(name: &str, bytes: &[u8]) -> Result<(), JsValue> {
        let parts = js_sys::Array::of1(&js_sys::Uint8Array::from(bytes));
        let blob = web_sys::Blob::new_with_u8_array_sequence(&parts)?;
        let address = web_sys::Url::create_object_url_with_blob(&blob)?;
        let window = web_sys::window().ok_or(JsValue::NULL)?;
        let document = window.document().ok_or(JsValue::NULL)?;
        let link = document.create_element("a")?.dyn_into::<web_sys::HtmlAnchorElement>()?;
        link.set_href(&address);
        link.set_download(name);
        link.click();
        let forget = Closure::once_into_js(move || web_sys::Url::revoke_object_url(&address));
        window.set_timeout_with_callback_and_timeout_and_arguments_0(
            forget.unchecked_ref(),
            OBJECT_URL_LIFETIME_MS,
        )?;
        Ok(())
    }
}
