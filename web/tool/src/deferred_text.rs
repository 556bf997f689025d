//! Collects the reading matter that is left out of the WebAssembly module. The page downloads it as one file after the first
//! screen, and `app/state/src/downloads/mod.rs` reads it.
//!
//! Each text is preceded by a form feed and a line with its name: `lesson/ID`, `lesson/practice/FILE`,
//! `lesson/project/PATH`, `card/LAB`, `term/NAME` or `app/PATH`. The last name is `end`, so that the app can recognise an
//! incomplete download.

use std::fs;
use std::path::{Path, PathBuf};

use crate::error::{Error, Result};

const BUNDLE_ENTRY_SEPARATOR: char = '\u{c}';

/// The subfolders of `lessons/project` that students may see, besides the stages' own files.
const PUBLIC_PROJECT_FOLDERS: [&str; 3] = ["starters/", "supplied/", "workloads/"];

/// Builds the file of downloadable texts from the sources of the workspace in `root`.
///
/// # Errors
/// When a text cannot be read, or contains a form feed.
pub fn bundle_downloadable_texts(root: &Path) -> Result<Vec<u8>> {
    let name = |path: &Path| path.file_name().unwrap_or_default().to_string_lossy().into_owned();
    let mut texts = Vec::new();
    for path in list_files_recursively(&root.join("lessons/text"))? {
        if let Some(id) = name(&path).strip_suffix(".md") {
            texts.push((format!("lesson/{id}"), read_text(&path)?));
        }
    }
    for path in list_files_recursively(&root.join("lessons/recordings"))? {
        texts.push((format!("lesson/{}", name(&path)), read_text(&path)?));
    }
    for path in list_files_recursively(&root.join("protocols"))?.iter().filter(|path| name(path) == "card.md")
    {
        let card = read_text(path)?;
        texts.push((format!("card/{}", lab_id_from_card_heading(&card)), card));
    }
    for (folder, prefix, extension) in [
        ("app/state/gallery", "app/gallery", ".txt"),
        ("app/state/reference", "app/reference", ".txt"),
        ("app/window/reference", "app/reference", ".txt"),
        ("lessons/practice", "lesson/practice", ".md"),
    ] {
        for path in
            list_files_recursively(&root.join(folder))?.iter().filter(|path| name(path).ends_with(extension))
        {
            texts.push((format!("{prefix}/{}", name(path)), read_text(path)?));
        }
    }
    texts.extend(project_texts(&root.join("lessons/project"))?);
    texts.extend(
        glossary::all_terms().map(|term| (format!("term/{}", term.name()), term.definition().to_owned())),
    );
    Ok(encode_text_bundle(&texts))
}

/// The name and text of each file of the project, without its solutions.
fn project_texts(folder: &Path) -> Result<Vec<(String, String)>> {
    let mut texts = Vec::new();
    for path in list_files_recursively(folder)? {
        let name = path.strip_prefix(folder).unwrap_or(&path).to_string_lossy().replace('\\', "/");
        let is_stage = name.ends_with(".md") && !name.contains('/');
        if is_stage || name.ends_with(".py") && PUBLIC_PROJECT_FOLDERS.iter().any(|it| name.starts_with(it)) {
            texts.push((format!("lesson/project/{name}"), read_text(&path)?));
        }
    }
    Ok(texts)
}

/// Packs `(name, text)` pairs into the contents of one file. Each text is preceded by a form feed and a line with its name, and
/// an empty entry named `end` comes last.
pub fn encode_text_bundle(texts: &[(String, String)]) -> Vec<u8> {
    let texts = texts.iter().map(|(name, text)| (name.as_str(), text.as_str())).chain([("end", "")]);
    texts.flat_map(|(name, text)| format!("{BUNDLE_ENTRY_SEPARATOR}{name}\n{text}").into_bytes()).collect()
}

/// Returns the lab ID from the heading on the first line of `card`, the Markdown text of a lab's `card.md`.
pub fn lab_id_from_card_heading(card: &str) -> &str {
    card.lines().next().unwrap_or_default().trim_start_matches(['\u{feff}', '#', ' ']).trim_end()
}

/// Reads a text file that will be packed with others into one download. Fails if it contains a form feed, because that character
/// separates the packed texts.
pub fn read_text(path: &Path) -> Result<String> {
    let text = fs::read_to_string(path).map_err(Error::for_file_operation("reading", path))?;
    if text.contains(BUNDLE_ENTRY_SEPARATOR) {
        return Err(Error::InvalidInvocation(format!("{} contains a form feed; remove it", path.display())));
    }
    Ok(text)
}

/// The files in a folder and its subfolders, sorted so that builds are reproducible.
pub fn list_files_recursively(folder: &Path) -> Result<Vec<PathBuf>> {
    let mut files = Vec::new();
    for entry in fs::read_dir(folder).map_err(Error::for_file_operation("reading", folder))? {
        let path = entry.map_err(Error::for_file_operation("reading", folder))?.path();
        if path.is_dir() { files.extend(list_files_recursively(&path)?) } else { files.push(path) }
    }
    files.sort();
    Ok(files)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::workspace::Workspace;

    #[test]
    fn every_text_that_the_app_asks_for_is_collected() {
        let root = Workspace::current().root;
        let file = String::from_utf8(bundle_downloadable_texts(&root).unwrap()).unwrap();
        let mut names = ["lesson/undoing", "lesson/practice/redlock.md", "card/raft", "term/fencing token"]
            .map(str::to_owned)
            .to_vec();
        for path in ["app/state/src", "app/window/src"]
            .iter()
            .flat_map(|src| list_files_recursively(&root.join(src)).unwrap())
        {
            let source = fs::read_to_string(path).unwrap_or_default();
            let calls = source.split("text_file!(\"").skip(1);
            names.extend(calls.map(|call| format!("app/{}", call.split('"').next().unwrap())));
        }
        assert!(names.len() > 50);
        for name in names {
            assert_eq!(file.matches(&format!("{BUNDLE_ENTRY_SEPARATOR}{name}\n")).count(), 1, "{name}");
        }
        assert!(file.ends_with("\u{c}end\n"));
    }

    #[test]
    fn the_project_is_collected_without_its_solutions() {
        let root = Workspace::current().root;
        let bundle = String::from_utf8(bundle_downloadable_texts(&root).unwrap()).unwrap();
        let folder = root.join("lessons/project");
        let mut secrets = 0;
        for path in list_files_recursively(&folder).unwrap() {
            if path.extension().is_some_and(|it| it == "md" || it == "py" || it == "txt") {
                let is_secret = path.starts_with(folder.join("solutions")) || path.ends_with("bugs.txt");
                assert_eq!(bundle.contains(&read_text(&path).unwrap()), !is_secret, "{}", path.display());
                secrets += usize::from(is_secret);
            }
        }
        assert!(secrets > 4 && bundle.contains("\u{c}lesson/project/supplied/raft.py\n"));
    }
}
