//! Finds the web app and the manual that come with the program.

#[cfg(not(target_arch = "wasm32"))]
mod embedded;

#[cfg(not(target_arch = "wasm32"))]
use std::{
    io::Write,
    path::{Path, PathBuf},
};

/// The folders that may contain the web app, best first. A packaged executable uses only its embedded copy, because any other
/// may be left from an older version. Other executables try the installed copy, then the workspace's build and a copy named
/// `page`, each in the working directory and beside the executable.
#[cfg(not(target_arch = "wasm32"))]
pub(crate) fn candidate_folders() -> Result<Vec<PathBuf>, embedded::UnpackError> {
    if let Some(unpacked) = embedded::unpack()? {
        return Ok(vec![unpacked]);
    }
    let program = std::env::current_exe().and_then(std::fs::canonicalize).ok();
    let beside = program.as_deref().and_then(Path::parent);
    let installed = beside.and_then(Path::parent).map(|prefix| prefix.join("share/potholes/page"));
    let places = [Some(Path::new("")), beside].into_iter().flatten();
    let copies = places.flat_map(|place| ["web/dist", "page"].map(|folder| place.join(folder)));
    Ok(installed.into_iter().chain(copies).collect())
}

/// The manual's address, which is relative to the page.
#[cfg(target_arch = "wasm32")]
pub(crate) fn manual_url() -> Option<&'static str> {
    Some("manual/")
}

/// The address of the manual on disk. `cargo install` does not install it.
#[cfg(not(target_arch = "wasm32"))]
pub(crate) fn manual_url() -> Option<&'static str> {
    static URL: std::sync::OnceLock<Option<String>> = std::sync::OnceLock::new();
    let find = || match candidate_folders() {
        Ok(folders) => manual_url_in(&folders),
        Err(error) => {
            // The window works without a manual, even if standard error is closed.
            let _ = writeln!(std::io::stderr(), "potholes: {error}");
            None
        }
    };
    URL.get_or_init(find).as_deref()
}

#[cfg(not(target_arch = "wasm32"))]
fn manual_url_in(folders: &[PathBuf]) -> Option<String> {
    let page = folders.iter().map(|folder| folder.join("manual/index.html")).find(|page| page.is_file())?;
    url::Url::from_file_path(std::path::absolute(page).ok()?).ok().map(String::from)
}

#[cfg(all(test, not(target_arch = "wasm32")))]
mod tests {
    use super::*;

    #[test]
    fn the_first_folder_with_a_manual_is_opened() {
        let base = std::env::temp_dir().join(format!("potholes-manual-{}", std::process::id()));
        let folders = ["empty", "my #1 app"].map(|name| base.join(name));
        assert_eq!(manual_url_in(&folders), None);
        std::fs::create_dir_all(folders[1].join("manual")).unwrap();
        std::fs::write(folders[1].join("manual/index.html"), "").unwrap();
        let url = manual_url_in(&folders).unwrap();
        std::fs::remove_dir_all(&base).unwrap();
        assert!(url.starts_with("file:///") && url.ends_with("/my%20%231%20app/manual/index.html"), "{url}");
    }
}
