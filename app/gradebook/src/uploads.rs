//! One file or link that a student handed in.

use std::fs::File;
use std::io::Read;
use std::path::Path;
use std::sync::Arc;

use lessons::assignment::format::deadline::Lateness;
use run::format::pasted_link::extract_link;

use crate::file_names::{has_extension, parse_canvas_name, parse_moodle_name};
use crate::gradescope_export::Exported;
use crate::programs::without_comments;
use crate::receipt::SubmissionReceipt;

#[derive(Clone)]
pub struct Upload {
    /// The link, or the file's path. For a file in an archive, the path continues after the archive's name.
    pub source: String,
    pub is_link: bool,
    pub content: Result<Content, String>,
    /// Whether it cannot be read although it may hold the student's work, as an archive or a symbolic link may.
    pub(crate) is_unopened: bool,
    /// The length of the part of `source` that the teacher chose: the path of the folder or archive that holds the download.
    pub(crate) download_path_len: usize,
    /// The submission in Gradescope's export to which the file belongs.
    pub(crate) exported: Option<Exported>,
}

#[derive(Clone, PartialEq)]
pub enum Content {
    Text(String),
    /// A WebAssembly module.
    Module(Arc<[u8]>),
}

impl Upload {
    pub(crate) fn new(source: String, content: Result<Content, String>) -> Self {
        Self { source, is_link: false, content, is_unopened: false, download_path_len: 0, exported: None }
    }

    pub(crate) fn unopened(source: String, reason: &str) -> Self {
        Self { is_unopened: true, ..Self::new(source, Err(reason.to_owned())) }
    }

    pub(crate) fn text(&self) -> &str {
        if let Ok(Content::Text(text)) = &self.content { text } else { "" }
    }

    pub fn file_name(&self) -> &str {
        self.source.rsplit(['/', '\\']).next().unwrap_or_default()
    }

    /// What precedes the file's name in `source`.
    pub(crate) fn folder(&self) -> &str {
        &self.source[..self.source.len() - self.file_name().len()]
    }

    /// Whether the teacher named this very file.
    pub(crate) fn is_argument(&self) -> bool {
        self.download_path_len == self.source.len()
    }

    /// How many parts of the path lie inside the folder or archive that the teacher named.
    pub(crate) fn depth_in_download(&self) -> usize {
        self.source[self.download_path_len..].split(['/', '\\']).filter(|part| !part.is_empty()).count()
    }

    /// The path of the outermost folder or archive inside the download that holds the file, with its separator.
    pub(crate) fn top_folder(&self) -> Option<&str> {
        let inside = self.source[self.download_path_len..].trim_start_matches(['/', '\\']);
        let end = self.source.len() - inside.len() + inside.find(['/', '\\'])?;
        (!self.is_link).then(|| &self.source[..=end])
    }

    /// The receipt from `potholes serve`. One in a file from Canvas, Moodle or Gradescope is ignored, because the student wrote that file.
    pub fn receipt(&self) -> Option<SubmissionReceipt> {
        let is_from_moodle = self.source.split(['/', '\\']).any(|part| parse_moodle_name(part).is_some());
        let is_downloaded = is_from_moodle || self.canvas_lateness().is_some() || self.exported.is_some();
        SubmissionReceipt::parse(self.text()).filter(|_| !is_downloaded)
    }

    /// How late the file is, if it has a name that Canvas gave it.
    pub fn canvas_lateness(&self) -> Option<Lateness> {
        let parts = self.source[self.download_path_len..].split(['/', '\\']);
        let mut names = parts.filter(|part| has_extension(part, "zip")).chain([self.file_name()]);
        names.find_map(parse_canvas_name).map(|name| name.lateness)
    }

    /// Whether both files hold the same work, whatever surrounds it.
    pub fn has_same_work(&self, other: &Self) -> bool {
        let link = |upload: &Self| extract_link(&without_comments(upload.text()));
        self.content == other.content || link(self).is_ok_and(|own| Ok(own) == link(other))
    }
}

/// Returns each of `paths` without the leading folders that all of them share.
pub(crate) fn strip_common_folders<'a>(paths: &[&'a str]) -> Vec<&'a str> {
    let first = paths.first().copied().unwrap_or_default();
    let mut ends = first.rmatch_indices(['/', '\\']).map(|(at, _)| at + 1);
    let common = ends.find(|end| paths.iter().all(|path| path.starts_with(&first[..*end]))).unwrap_or(0);
    paths.iter().map(|path| &path[common..]).collect()
}

/// Opens a file, unless it has more than `limit` bytes.
pub(crate) fn open_file(path: &Path, limit: u64) -> Result<File, String> {
    let file = File::open(path).map_err(|error| error.to_string())?;
    let size = file.metadata().map_err(|error| error.to_string())?.len();
    if size > limit { Err(too_long(limit)) } else { Ok(file) }
}

/// Reads a file of at most `limit` bytes.
pub(crate) fn read_file(path: &Path, limit: u64) -> Result<Vec<u8>, String> {
    // The size of a pipe is unknown until it has been read.
    let mut bytes = Vec::new();
    open_file(path, limit)?.take(limit + 1).read_to_end(&mut bytes).map_err(|error| error.to_string())?;
    if bytes.len() as u64 > limit { Err(too_long(limit)) } else { Ok(bytes) }
}

pub(crate) fn too_long(limit: u64) -> String {
    let size = if limit < 1 << 20 { format!("{} kB", limit >> 10) } else { format!("{} MB", limit >> 20) };
    format!("the file is longer than {size}, the limit for this kind of file")
}
