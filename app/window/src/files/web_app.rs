//! Finds the web app and the manual that come with the program.

#[cfg(not(target_arch = "wasm32"))]
mod embedded;
#[cfg(not(target_arch = "wasm32"))]
mod manual;

#[cfg(not(target_arch = "wasm32"))]
use std::path::{Path, PathBuf};

#[cfg(not(target_arch = "wasm32"))]
pub(crate) use manual::{has_manual, manual_url};

/// The folders that may contain the web app, best first. A packaged executable uses only its embedded copy, because any other
/// may be left from an older version. Other executables try the installed copy, then the workspace's build and a copy named
/// `page`, each in the working directory and beside the executable.
#[cfg(not(target_arch = "wasm32"))]
pub fn candidate_folders() -> Result<Vec<PathBuf>, embedded::UnpackError> {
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

/// The page is always published with its manual.
#[cfg(target_arch = "wasm32")]
pub(crate) fn has_manual() -> bool {
    true
}

/// The manual's address, which is relative to the page.
#[cfg(target_arch = "wasm32")]
pub(crate) fn manual_url() -> Option<&'static str> {
    Some("manual/")
}
