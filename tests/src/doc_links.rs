//! Every relative link in the documentation leads to a file, and every anchor to a heading.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use pulldown_cmark::{Event, Options, Parser, Tag, TagEnd};

use crate::layers::workspace_root;

/// Folders of generated or frozen files, and of lessons, whose links have their own syntax and their own checks.
const SKIPPED_FOLDERS: [&str; 7] =
    [".git", "target", "node_modules", "web/dist", "tests/released", "lessons/text", "lessons/assignments"];

pub(crate) fn markdown_files(folder: &Path) -> BTreeSet<PathBuf> {
    let mut files = BTreeSet::new();
    for entry in fs::read_dir(folder).unwrap().map(Result::unwrap) {
        let path = entry.path();
        if entry.file_type().unwrap().is_dir() && !SKIPPED_FOLDERS.iter().any(|it| path.ends_with(it)) {
            files.extend(markdown_files(&path));
        } else if path.extension().is_some_and(|extension| extension == "md") {
            files.insert(path);
        }
    }
    files
}

/// The anchors that GitHub gives to a page's headings.
fn anchors(text: &str) -> BTreeSet<String> {
    let (mut anchors, mut heading) = (BTreeSet::new(), String::new());
    for event in Parser::new_ext(text, Options::ENABLE_TABLES) {
        match event {
            Event::Start(Tag::Heading { .. }) => heading.clear(),
            Event::Text(text) | Event::Code(text) => heading.push_str(&text),
            Event::End(TagEnd::Heading(_)) => {
                let mut slug = heading.to_lowercase().replace(' ', "-");
                slug.retain(|c| c.is_alphanumeric() || c == '-' || c == '_');
                let (mut anchor, mut repeats) = (slug.clone(), 0);
                while !anchors.insert(anchor) {
                    repeats += 1;
                    anchor = format!("{slug}-{repeats}");
                }
            }
            _ => {}
        }
    }
    anchors
}

/// Describes each broken link of a page in `folder`, starting with its line number.
fn broken_links(folder: &Path, text: &str) -> Vec<String> {
    let mut broken = Vec::new();
    for (event, range) in Parser::new_ext(text, Options::ENABLE_TABLES).into_offset_iter() {
        if let Event::Start(Tag::Link { dest_url, .. } | Tag::Image { dest_url, .. }) = event
            && !dest_url.contains([':', '@'])
            && let Some(missing) = missing_target(folder, text, &dest_url)
        {
            let line = text[..range.start].matches('\n').count() + 1;
            broken.push(format!("{line}: {dest_url}: no such {missing}"));
        }
    }
    broken
}

/// What is missing, if a link on the page `text` leads nowhere.
fn missing_target(folder: &Path, text: &str, link: &str) -> Option<&'static str> {
    let (file, anchor) = link.split_once('#').unwrap_or((link, ""));
    let path = folder.join(file);
    if !path.exists() {
        return Some("file");
    }
    if anchor.is_empty() {
        return None;
    }
    let page = if path.is_dir() { path.join("README.md") } else { path };
    let target = if file.is_empty() { text.to_owned() } else { fs::read_to_string(page).unwrap_or_default() };
    (!anchors(&target).contains(anchor)).then_some("heading")
}

#[test]
fn no_relative_link_is_broken() {
    let files = markdown_files(&workspace_root());
    assert!(files.contains(&workspace_root().join(".github/CONTRIBUTING.md")));
    let mut broken = Vec::new();
    for file in files {
        let links = broken_links(file.parent().unwrap(), &fs::read_to_string(&file).unwrap());
        broken.extend(links.iter().map(|link| format!("{}:{link}", file.display())));
    }
    assert!(broken.is_empty(), "correct these links:\n{}", broken.join("\n"));
}

#[test]
fn missing_files_and_headings_are_reported() {
    let page = "# A `lab`'s ID\n# Limits\n# Limits\n\
        [a](#a-labs-id) [b](#limits-1) [c](tests#building-and-testing) [d](https://example.com) `[e](code.md)`\n\
        [f](#limits-2) [g](README.md#gone)\n\
        ![h](gone.png)\n";
    assert_eq!(
        broken_links(&workspace_root(), page),
        ["5: #limits-2: no such heading", "5: README.md#gone: no such heading", "6: gone.png: no such file"]
    );
}
