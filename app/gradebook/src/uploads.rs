//! Reads what students handed in from links, files, folders and zip archives, and picks the file to grade among a student's files.

use std::fs::{self, File};
use std::io::Read;
use std::path::{Path, PathBuf};

use lessons::assignment::deadline::Lateness;
use run::pasted_link::{extract_link, looks_like_file_name};
use run::text_format::{MAX_RUN_TEXT_BYTES, has_run_header};

use crate::file_names::{has_owner, is_result_file, parse_canvas_name, parse_moodle_name};
use crate::programs::{is_program, without_comments};
use crate::receipt::SubmissionReceipt;
use crate::zip;

/// How many levels of folders are searched, counting the folder that the teacher names.
const MAX_FOLDER_DEPTH: u8 = 5;
const MAX_MODULE_BYTES: usize = 64 << 20;
/// The limit on an archive's size, and on the total that is unpacked from it.
const MAX_ARCHIVE_BYTES: usize = 1 << 30;
/// The same limit for a student's archive inside the class's archive or folder, so that one student cannot use up the whole allowance.
const MAX_INNER_ARCHIVE_BYTES: usize = 64 << 20;
/// What each entry counts towards those limits besides its contents, which bounds the number of entries.
const BYTES_PER_ENTRY: usize = 4_096;

/// One file or link that was handed in.
pub struct Upload {
    /// The link, or the file's path. For a file in an archive, the path continues after the archive's name.
    pub source: String,
    pub is_link: bool,
    /// Whether this is the main file of a student's folder. Its content is then the whole program.
    pub is_project: bool,
    /// The length of the part of `source` that the teacher chose: the path of the folder or archive that holds the download.
    download_path_len: usize,
    pub content: Result<Content, String>,
}

#[derive(PartialEq)]
pub enum Content {
    Text(String),
    /// A WebAssembly module.
    Module(Vec<u8>),
}

/// What a file contains. Among a student's files, a later kind is preferred.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Kind {
    Program,
    Project,
    Run,
    Module,
}

impl Upload {
    fn new(source: String, is_link: bool, content: Result<Content, String>) -> Self {
        Self { source, is_link, is_project: false, download_path_len: 0, content }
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

    /// Whether this is a project in a subfolder of another, such as a backup.
    fn is_project_inside(&self, outer: &Self) -> bool {
        self.is_project
            && outer.is_project
            && !has_owner(outer.file_name())
            && self.folder().strip_prefix(outer.folder()).is_some_and(|rest| !rest.is_empty())
    }

    /// The receipt from `potholes serve`. One in a file from Canvas or Moodle is ignored, because the student wrote that file.
    pub fn receipt(&self) -> Option<SubmissionReceipt> {
        let is_from_moodle = self.source.split(['/', '\\']).any(|part| parse_moodle_name(part).is_some());
        SubmissionReceipt::parse(self.text()).filter(|_| !is_from_moodle && self.canvas_lateness().is_none())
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

    pub(crate) fn kind(&self) -> Option<Kind> {
        let text = self.text();
        if self.is_project {
            Some(Kind::Project)
        } else if has_extension(&self.source, "wasm") {
            Some(Kind::Module)
        } else if has_run_header(text)
            || extract_link(&without_comments(text)).is_ok_and(|link| !link.starts_with("#assignment="))
        {
            Some(Kind::Run)
        } else {
            is_program(text).then_some(Kind::Program)
        }
    }
}

/// Picks the one file to grade among a student's: a module, or else a run, or else a program. Identical copies count once.
pub fn choose<'a>(files: &[&'a Upload]) -> Result<&'a Upload, String> {
    let mut ranked: Vec<_> = files.iter().filter_map(|file| Some((file.kind()?, *file))).collect();
    let best = ranked.iter().map(|(kind, _)| *kind).max();
    ranked.retain(|(kind, file)| Some(*kind) == best && !files.iter().any(|it| file.is_project_inside(it)));
    ranked.dedup_by(|(_, a), (_, b)| a.has_same_work(b));
    match (files, &ranked[..]) {
        ([file], _) | (_, [(_, file)]) => Ok(*file),
        (_, []) => Err("no link or saved run was found, and no program".to_owned()),
        (_, [(kind, a), (_, b), ..]) => {
            let kind = match kind {
                Kind::Program | Kind::Project => "a program",
                Kind::Run => "a run",
                Kind::Module => "a WebAssembly module",
            };
            // The paths are shown from the first part that differs.
            let parts = [a, b].map(|file| file.source.split_inclusive(['/', '\\']).collect::<Vec<_>>());
            let common = parts[0].iter().zip(&parts[1]).take_while(|(a, b)| a == b).count();
            let (a, b) = if a.file_name() == b.file_name() {
                (parts[0][common..].concat(), parts[1][common..].concat())
            } else {
                (a.file_name().to_owned(), b.file_name().to_owned())
            };
            Err(format!("more than one file contains {kind} ({a}, {b})"))
        }
    }
}

/// Reads each of `sources`, replacing folders and archives with the files in them. Leaves out the paths that `skip` selects.
pub fn read_all(sources: &[String], skip: &dyn Fn(&Path) -> bool) -> Result<Vec<Upload>, String> {
    let mut uploads = Vec::new();
    for source in sources {
        let path = Path::new(source);
        if path.is_dir() || path.is_file() {
            let first = uploads.len();
            read_path(path, MAX_FOLDER_DEPTH, skip, &mut uploads)?;
            for upload in uploads[first..].iter_mut().filter(|upload| upload.source.starts_with(source)) {
                upload.download_path_len = source.len();
            }
        } else {
            let is_link = !looks_like_file_name(source);
            let content = if is_link {
                Ok(Content::Text(source.clone()))
            } else {
                Err("the file does not exist".to_owned())
            };
            uploads.push(Upload::new(source.clone(), is_link, content));
        }
    }
    Ok(uploads)
}

fn read_path(
    path: &Path,
    depth: u8,
    skip: &dyn Fn(&Path) -> bool,
    uploads: &mut Vec<Upload>,
) -> Result<(), String> {
    let is_argument = depth == MAX_FOLDER_DEPTH;
    if path.is_file() && !skip(path) {
        let source = path.to_string_lossy().into_owned();
        let bytes = read_file(path, size_limit(&source, MAX_ARCHIVE_BYTES));
        let mut allowance = if is_argument { MAX_ARCHIVE_BYTES } else { MAX_INNER_ARCHIVE_BYTES };
        add(source, bytes, 0, &mut allowance, uploads);
    } else if path.is_dir() && depth > 0 && (is_argument || !path.is_symlink()) {
        let found = fs::read_dir(path).map_err(|error| format!("{}: {error}", path.display()))?;
        let visible = found.flatten().filter(|entry| !is_hidden(&entry.file_name().to_string_lossy()));
        let mut entries: Vec<PathBuf> = visible.map(|entry| entry.path()).collect();
        entries.sort();
        for entry in entries {
            read_path(&entry, depth - 1, skip, uploads)?;
        }
    }
    Ok(())
}

/// Reads a file of at most `limit` bytes.
pub fn read_file(path: &Path, limit: usize) -> Result<Vec<u8>, String> {
    let mut bytes = Vec::new();
    File::open(path)
        .and_then(|file| file.take(limit as u64 + 1).read_to_end(&mut bytes))
        .map_err(|error| error.to_string())?;
    if bytes.len() > limit { Err(too_long(limit)) } else { Ok(bytes) }
}

/// Adds a file, or the files in it if it is an archive. `nesting` is the number of archives around it.
fn add(
    source: String,
    bytes: Result<Vec<u8>, String>,
    nesting: u8,
    allowance: &mut usize,
    uploads: &mut Vec<Upload>,
) {
    let content = match bytes {
        Ok(bytes) if has_extension(&source, "zip") && nesting < 2 => {
            match unpack(&source, &bytes, nesting, allowance) {
                Ok(files) => return uploads.extend(files),
                Err(reason) => Err(reason),
            }
        }
        Ok(bytes) if has_extension(&source, "wasm") => Ok(Content::Module(bytes)),
        bytes => bytes.and_then(|bytes| decode(&bytes)).map(Content::Text),
    };
    uploads.push(Upload::new(source, false, content));
}

fn unpack(source: &str, archive: &[u8], nesting: u8, allowance: &mut usize) -> Result<Vec<Upload>, String> {
    let archive = zip::Archive::open(archive)?;
    let mut entries = archive.entries()?;
    entries.retain(|entry| !entry.name.ends_with('/') && !entry.name.split('/').any(is_hidden));
    entries.sort_by(|a, b| a.name.cmp(&b.name));
    if entries.is_empty() {
        return Err("the zip file is empty".to_owned());
    }
    let limit = |entry: &zip::Entry<'_>| size_limit(&entry.name, MAX_INNER_ARCHIVE_BYTES);
    let costs = entries.iter().map(|entry| {
        BYTES_PER_ENTRY + source.len() + if entry.size > limit(entry) { 0 } else { entry.cost() }
    });
    let cost = costs.fold(0, usize::saturating_add);
    if cost > *allowance || nesting > 0 && cost > MAX_INNER_ARCHIVE_BYTES {
        return Err(
            "the contents of the zip file are too large. Unpack only the files that should be graded"
                .to_owned(),
        );
    }
    *allowance -= cost;
    let mut uploads = Vec::new();
    for entry in &entries {
        let bytes = if entry.size > limit(entry) { Err(too_long(limit(entry))) } else { entry.unpack() };
        add(format!("{source}/{}", entry.name), bytes, nesting + 1, allowance, &mut uploads);
    }
    Ok(uploads)
}

fn size_limit(name: &str, for_archive: usize) -> usize {
    if has_extension(name, "zip") {
        for_archive
    } else if has_extension(name, "wasm") {
        MAX_MODULE_BYTES
    } else {
        MAX_RUN_TEXT_BYTES
    }
}

fn too_long(limit: usize) -> String {
    format!("the file is longer than {} kB, the limit for this kind of file", limit / 1024)
}

fn has_extension(name: &str, extension: &str) -> bool {
    name.rsplit_once('.').is_some_and(|(_, found)| found.eq_ignore_ascii_case(extension))
}

/// Whether an operating system or a tool, rather than a student, created the file or folder.
fn is_hidden(name: &str) -> bool {
    // A student with one name may have "." as the other.
    let is_students = parse_moodle_name(name).is_some() && !name.starts_with("._");
    name.starts_with('.') && !matches!(name, "." | "..") && !is_students
        || matches!(name, "__MACOSX" | "Thumbs.db" | "desktop.ini")
        || matches!(name, "__pycache__" | "site-packages" | "submission_metadata.yml")
        || is_result_file(name)
}

/// Decodes Unicode text, or else Windows-1252, which Excel and older editors write.
pub fn decode(bytes: &[u8]) -> Result<String, String> {
    const FROM_0X80: &str = "€\u{81}‚ƒ„…†‡ˆ‰Š‹Œ\u{8d}Ž\u{8f}\u{90}‘’“”•–—˜™š›œ\u{9d}žŸ";
    let decode_unicode = lessons::text_decoding::decode_text_file;
    decode_unicode(bytes).or_else(|error| {
        if bytes.iter().any(|byte| byte.is_ascii_control() && !byte.is_ascii_whitespace()) {
            return Err(error);
        }
        let special = |byte: u8| FROM_0X80.chars().nth(byte.checked_sub(0x80)?.into());
        let text: String = bytes.iter().map(|byte| special(*byte).unwrap_or(char::from(*byte))).collect();
        decode_unicode(text.as_bytes())
    })
}
