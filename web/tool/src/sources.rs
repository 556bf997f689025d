//! Collects each lab's Rust source code into a file of its own, which the page downloads when the user asks to see the code.
//!
//! The format is that of [`crate::deferred_text`], with paths such as `clocks/src/lock/service.rs` as names. A lab's file has the
//! sources in its folder, followed by those that the labs of its crate share, as `sim::rules::lab_sources!` has on the desktop.

use std::path::Path;

use crate::deferred_text::{encode_text_bundle, lab_id_from_card_heading, list_files_recursively, read_text};
use crate::dist::{DistFile, LAB_SOURCE_FILE_PREFIX};
use crate::error::Result;

/// Builds one downloadable file of source code for each lab of the workspace in `root`.
///
/// # Errors
/// When a source file cannot be read, or contains a form feed.
pub fn collect_lab_sources(root: &Path) -> Result<Vec<DistFile>> {
    let protocols = root.join("protocols");
    let paths = list_files_recursively(&protocols)?;
    let cards = paths.iter().filter(|path| path.ends_with("card.md"));
    let folders: Vec<&Path> = cards.filter_map(|card| card.parent()).collect();
    let rust = || paths.iter().filter(|path| path.extension().is_some_and(|extension| extension == "rs"));
    let is_shared = |path: &Path| !folders.iter().any(|folder| path.starts_with(folder));

    let mut files = Vec::new();
    for folder in &folders {
        let Some(src) =
            folder.ancestors().find(|ancestor| ancestor.ends_with("src") && ancestor.starts_with(&protocols))
        else {
            continue;
        };
        let above_crate = src.ancestors().nth(2).unwrap_or(&protocols);
        let own = rust().filter(|path| path.starts_with(folder));
        let shared = rust().filter(|path| path.starts_with(src) && is_shared(path));
        let mut texts = Vec::new();
        for path in own.chain(shared) {
            let name = path.strip_prefix(above_crate).unwrap_or(path).to_string_lossy().replace('\\', "/");
            texts.push((name, read_text(path)?));
        }
        let name = format!(
            "{LAB_SOURCE_FILE_PREFIX}{}.txt",
            lab_id_from_card_heading(&read_text(&folder.join("card.md"))?)
        );
        files.push(DistFile { name, bytes: encode_text_bundle(&texts) });
    }
    Ok(files)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::workspace::Workspace;

    #[test]
    fn a_labs_file_has_its_own_and_the_shared_sources() {
        let files = collect_lab_sources(&Workspace::current().root).unwrap();
        let file = files.iter().find(|file| file.name == "source-2pc.txt").unwrap();
        let text = std::str::from_utf8(&file.bytes).unwrap();
        assert!(text.starts_with("\u{c}transactions/src/two_phase/"));
        assert!(text.contains("\u{c}transactions/src/bank/client.rs\n"));
        assert!(!text.contains("\u{c}transactions/src/saga/"));
        assert!(text.ends_with("\u{c}end\n"));
    }
}
