//! `lab_sources!()`, which embeds the source code of the calling crate's labs.
//!
//! `web/tool/src/sources.rs` groups the same files in the same way for the web app.

use std::path::Path;
use std::{env, fs, io};

use proc_macro2::TokenStream;
use quote::quote;

/// Generates a `LabSource`, which embeds a lab's source files, for each lab in the calling crate. A lab is a folder below `src`
/// that contains a `card.md` (its list of protocol rules). Every file goes through `include_str!`, so Cargo rebuilds the crate
/// when one changes.
pub fn expand_lab_source_files() -> io::Result<TokenStream> {
    let variable = |name| env::var(name).map_err(|error| io::Error::other(format!("{name}: {error}")));
    let (root, package) = (variable("CARGO_MANIFEST_DIR")?, variable("CARGO_PKG_NAME")?);
    let (root, family) = (Path::new(&root), package.trim_start_matches("potholes-"));
    let paths = list_files_recursively(root, "src/")?;
    let folders: Vec<&str> = paths.iter().filter_map(|path| path.strip_suffix("card.md")).collect();
    let rust = || paths.iter().filter(|path| path.ends_with(".rs"));
    let shared = || rust().filter(|path| !folders.iter().any(|folder| path.starts_with(folder)));

    let mut labs = Vec::new();
    for folder in &folders {
        let card = fs::read_to_string(root.join(folder).join("card.md"))?;
        let lab = card.lines().next().unwrap_or_default().trim_matches(['\u{feff}', '#', ' ']);
        let files = rust().filter(|path| path.starts_with(folder)).chain(shared()).map(|path| {
            let name = format!("{family}/{path}");
            quote!(::sim::rules::SourceFile::new(#name, include_str!(concat!(env!("CARGO_MANIFEST_DIR"), "/", #path))))
        });
        labs.push(quote!(::sim::rules::LabSource::new(#lab, const { &[#(#files),*] })));
    }
    Ok(quote!(if cfg!(target_arch = "wasm32") { &[] } else { &[#(#labs),*] }))
}

/// The paths of the files below `folder`, relative to `root` and sorted. Hidden files, such as an editor's, are skipped.
fn list_files_recursively(root: &Path, folder: &str) -> io::Result<Vec<String>> {
    let mut paths = Vec::new();
    for entry in fs::read_dir(root.join(folder))? {
        let entry = entry?;
        let name = entry.file_name().to_string_lossy().into_owned();
        if name.starts_with('.') {
            continue;
        }
        if entry.path().is_dir() {
            paths.extend(list_files_recursively(root, &format!("{folder}{name}/"))?);
        } else {
            paths.push(format!("{folder}{name}"));
        }
    }
    paths.sort();
    Ok(paths)
}
