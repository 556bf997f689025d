//! Builds the manual in `web/manual` with mdBook, into a subfolder of the web app.

use mdbook_driver::MDBook;

use crate::error::{Error, Result};
use crate::workspace::Workspace;

/// The manual's folder in the web app. Its files are not compressed, so the desktop app can open them in a browser.
pub const FOLDER: &str = "manual";

/// Writes the manual into the built web app.
///
/// # Errors
/// Fails if a page of the table of contents is missing, or if a file cannot be written.
pub fn build_manual(workspace: &Workspace) -> Result<()> {
    let failed = |error| Error::ManualFailed(format!("{error:#}"));
    let mut book = MDBook::load(workspace.root.join("web/manual")).map_err(failed)?;
    book.config.build.build_dir = workspace.dist_dir.join(FOLDER);
    book.build().map_err(failed)
}
