//! Reads what students handed in from links, files, folders and zip archives.
//!
//! Only what tools create is left out. Anything else that cannot be read becomes an [`Upload`] with the reason.

use std::collections::BTreeSet;
use std::fs::{self, File};
use std::path::{Path, PathBuf};

use run::format::pasted_link::looks_like_file_name;
use run::format::text_format::MAX_RUN_TEXT_BYTES;

use crate::file_names::{has_extension, is_result_file, parse_moodle_name};
use crate::gradescope_export::{self, METADATA_FILE};
use crate::uploads::{self, Content, Upload, too_long};
use crate::{classroom50, zip};

/// How many levels of folders are searched, counting the folder that the teacher names.
const MAX_FOLDER_DEPTH: u8 = 32;
/// How many zip files may lie inside one another, counting the outermost.
const MAX_ZIP_DEPTH: u8 = 3;
const MAX_ZIP_BYTES: u64 = 1 << 30;
const MAX_INNER_ZIP_BYTES: u64 = 256 << 20;
const MAX_ZIP_ENTRIES: usize = 20_000;
const MAX_MODULE_BYTES: u64 = 64 << 20;
/// Gradescope's list of submissions includes the autograder's output for every attempt.
const MAX_METADATA_BYTES: u64 = 256 << 20;
/// What each entry counts towards an [`Allowance`] besides its name and contents.
const BYTES_PER_ENTRY: u64 = 4_096;

const SYMLINK: &str = "this is a symbolic link. Replace it with the file or folder itself";
const ONLY_HIDDEN_FILES: &str = "the folder has only hidden files, which are not read";
/// The file that marks a Python virtual environment, and what such an environment has beside it.
const ENVIRONMENT_FILE: &str = "pyvenv.cfg";
const ENVIRONMENT_PARTS: [&str; 9] =
    [ENVIRONMENT_FILE, "bin", "include", "Include", "lib", "Lib", "lib64", "Scripts", "share"];
/// The name, the extensions and the first bytes of each kind of archive that is recognised but not read.
const OTHER_ARCHIVES: [(&str, &[&str], &[u8]); 7] = [
    ("a gzip (.tar.gz)", &["gz", "tgz"], b"\x1f\x8b"),
    ("a bzip2", &["bz2", "tbz2"], b"BZh91AY"),
    ("an xz", &["xz", "txz"], b"\xfd7zXZ"),
    ("a Zstandard", &["zst"], b"\x28\xb5\x2f\xfd"),
    ("a 7z", &["7z"], b"7z\xbc\xaf"),
    ("a RAR", &["rar"], b"Rar!\x1a"),
    ("a tar", &["tar"], b"././@PaxHeader"),
];

/// How many bytes may still be unpacked from an archive and the archives in it.
#[derive(Clone, Copy)]
struct Allowance {
    /// For files, which are held in memory.
    files: u64,
    /// For inner archives, each of which is held in a temporary file while it is read.
    archives: u64,
}

impl Allowance {
    const FOR_CLASS: Self = Self { files: 1 << 30, archives: 2 << 30 };
    /// One student cannot use up the allowance of the class.
    const FOR_STUDENT: Self = Self { files: 64 << 20, archives: MAX_INNER_ZIP_BYTES };

    fn min(self, other: Self) -> Self {
        Self { files: self.files.min(other.files), archives: self.archives.min(other.archives) }
    }

    fn saturating_sub(self, other: Self) -> Self {
        Self {
            files: self.files.saturating_sub(other.files),
            archives: self.archives.saturating_sub(other.archives),
        }
    }
}

pub(crate) struct Reader<'a> {
    /// Selects the teacher's own files, which are left out.
    pub is_teachers_file: &'a dyn Fn(&Path) -> bool,
    /// Whether the arguments are a student's files. A student's symbolic link could point at the solution, or at a classmate's work.
    pub are_arguments_uploaded: bool,
}

impl Reader<'_> {
    /// Reads each of `sources`, replacing folders and archives with the files in them.
    pub fn read_all(&self, sources: &[String]) -> Vec<Upload> {
        let mut uploads = Vec::new();
        for source in sources {
            let path = Path::new(source);
            let first = uploads.len();
            if path.is_dir() || path.is_file() {
                self.read_path(path, 0, &mut uploads);
            } else if looks_like_file_name(source) {
                uploads.push(Upload::unopened(source.clone(), "the file does not exist"));
            } else {
                let content = Ok(Content::Text(source.clone()));
                uploads.push(Upload { is_link: true, ..Upload::new(source.clone(), content) });
                continue;
            }

            for upload in uploads[first..].iter_mut().filter(|upload| upload.source.starts_with(source)) {
                upload.download_path_len = source.len();
            }
        }
        gradescope_export::assign_submitters(&mut uploads);
        classroom50::remove_reports(&mut uploads);
        uploads
    }

    /// `depth` is 0 for an argument of the command.
    fn read_path(&self, path: &Path, depth: u8, uploads: &mut Vec<Upload>) {
        let source = path.to_string_lossy().into_owned();
        let is_students = depth > 0 || self.are_arguments_uploaded && !path.is_dir();
        let result = if is_students && path.is_symlink() {
            Err(SYMLINK.to_owned())
        } else if path.is_dir() {
            self.read_folder(path, depth, uploads)
        } else if !path.is_file() {
            Err("this is neither a file nor a folder".to_owned())
        } else if (self.is_teachers_file)(path) {
            Ok(())
        } else if has_extension(&source, "zip") {
            let mut allowance = if depth == 0 { Allowance::FOR_CLASS } else { Allowance::FOR_STUDENT };
            uploads::open_file(path, MAX_ZIP_BYTES)
                .and_then(|file| read_zip(&source, file, 1, &mut allowance, uploads))
        } else {
            uploads.push(file_upload(source.clone(), uploads::read_file(path, size_limit(&source))));
            Ok(())
        };
        uploads.extend(result.err().map(|reason| Upload::unopened(source, &reason)));
    }

    fn read_folder(&self, path: &Path, depth: u8, uploads: &mut Vec<Upload>) -> Result<(), String> {
        if depth == MAX_FOLDER_DEPTH {
            return Err(format!("the folder lies more than {MAX_FOLDER_DEPTH} levels deep. Move it up"));
        }
        let mut entries: Vec<PathBuf> = fs::read_dir(path)
            .and_then(|entries| entries.map(|entry| Ok(entry?.path())).collect())
            .map_err(|error| format!("the folder cannot be read: {error}"))?;
        entries.sort();

        let is_environment = path.join(ENVIRONMENT_FILE).is_file();
        let first = uploads.len();
        let mut has_hidden_files = false;
        for entry in entries {
            let name = entry.file_name().unwrap_or_default().to_string_lossy();
            has_hidden_files |= is_hidden(&name);
            if !(is_left_out(&name) || is_environment && ENVIRONMENT_PARTS.contains(&&*name)) {
                self.read_path(&entry, depth + 1, uploads);
            }
        }

        // The folder may be a student's, who then must not count as missing.
        if has_hidden_files && uploads.len() == first && !is_environment && depth > 0 {
            uploads.push(Upload::new(path.to_string_lossy().into_owned(), Err(ONLY_HIDDEN_FILES.to_owned())));
        }
        Ok(())
    }
}

/// Adds the files in an archive, or none of them. `depth` is 1 for an archive that lies in no other.
fn read_zip(
    source: &str,
    file: File,
    depth: u8,
    allowance: &mut Allowance,
    uploads: &mut Vec<Upload>,
) -> Result<(), String> {
    let archive = zip::Archive::open(file)?;
    let (entries, hidden_folders) = list_zip(&archive)?;
    if entries.is_empty() && hidden_folders.is_empty() {
        return Err("the zip file is empty, or has only hidden files".to_owned());
    }

    let mut cost = Allowance { files: 0, archives: 0 };
    for entry in &entries {
        cost.files = cost.files.saturating_add(BYTES_PER_ENTRY + (source.len() + entry.name.len()) as u64);
        if entry.size() <= size_limit(&entry.name) {
            let total = if has_extension(&entry.name, "zip") { &mut cost.archives } else { &mut cost.files };
            *total = total.saturating_add(entry.cost());
        }
    }
    if cost.files > allowance.files || cost.archives > allowance.archives {
        let limit = if cost.files > allowance.files { allowance.files } else { allowance.archives };
        return Err(format!(
            "the contents of the zip file are too large, at more than {} MB. Unpack only the files that should be graded",
            limit >> 20
        ));
    }
    *allowance = allowance.saturating_sub(cost);

    for entry in &entries {
        let source = format!("{source}/{}", entry.name);
        let limit = size_limit(&entry.name);
        let fits = if entry.size() > limit { Err(too_long(limit)) } else { Ok(()) };
        if entry.is_symlink {
            uploads.push(Upload::unopened(source, SYMLINK));
        } else if has_extension(&source, "zip") {
            let result =
                fits.and_then(|()| read_inner_zip(&source, &archive, entry, depth, allowance, uploads));
            uploads.extend(result.err().map(|reason| Upload::unopened(source, &reason)));
        } else {
            let mut bytes = Vec::new();
            let result = fits.and_then(|()| archive.unpack(entry, &mut bytes));
            uploads.push(file_upload(source, result.map(|()| bytes)));
        }
    }
    for folder in hidden_folders {
        uploads.push(Upload::new(format!("{source}/{folder}"), Err(ONLY_HIDDEN_FILES.to_owned())));
    }
    Ok(())
}

fn read_inner_zip(
    source: &str,
    outer: &zip::Archive,
    entry: &zip::Entry,
    outer_depth: u8,
    allowance: &mut Allowance,
    uploads: &mut Vec<Upload>,
) -> Result<(), String> {
    if outer_depth == MAX_ZIP_DEPTH {
        return Err(format!("the zip file lies inside {MAX_ZIP_DEPTH} others. Unpack it first"));
    }
    let mut file =
        tempfile::tempfile().map_err(|error| format!("cannot create a temporary file: {error}"))?;
    outer.unpack(entry, &mut file)?;

    let granted = allowance.min(Allowance::FOR_STUDENT);
    let mut left = granted;
    let result = read_zip(source, file, outer_depth + 1, &mut left, uploads);
    *allowance = allowance.saturating_sub(granted.saturating_sub(left));
    result
}

/// Returns the entries to read, sorted by name, and the folders that have only hidden files.
fn list_zip(archive: &zip::Archive) -> Result<(Vec<zip::Entry>, BTreeSet<String>), String> {
    // An environment's files are recognised by a file beside them, which may come last.
    let mut environments = BTreeSet::new();
    archive.list(|entry| {
        let folder =
            entry.name.strip_suffix(ENVIRONMENT_FILE).filter(|_| environments.len() < MAX_ZIP_ENTRIES);
        environments.extend(folder.map(str::to_owned));
        Ok(())
    })?;

    let mut entries = Vec::new();
    let mut hidden_folders = BTreeSet::new();
    archive.list(|entry| {
        let mut start = 0;
        for name in entry.name.split('/') {
            let folder = &entry.name[..start];
            if environments.contains(folder) && (is_hidden(name) || ENVIRONMENT_PARTS.contains(&name)) {
                return Ok(());
            } else if is_left_out(name) {
                if is_hidden(name) && start > 0 && hidden_folders.len() < MAX_ZIP_ENTRIES {
                    hidden_folders.insert(folder.to_owned());
                }
                return Ok(());
            }
            start += name.len() + 1;
        }
        entries.push(entry);
        if entries.len() > MAX_ZIP_ENTRIES {
            return Err(format!("the zip file has more than {MAX_ZIP_ENTRIES} files. Unpack it first"));
        }
        Ok(())
    })?;
    entries.sort_by(|a, b| a.name.cmp(&b.name));

    let has_no_entries = |folder: &String| {
        let next = entries.get(entries.partition_point(|entry| entry.name < *folder));
        next.is_none_or(|entry| !entry.name.starts_with(folder))
    };
    let empty = hidden_folders.into_iter().filter(has_no_entries);
    let empty = empty.map(|folder| folder.trim_end_matches('/').to_owned()).collect();
    Ok((entries, empty))
}

/// The upload for any file but a zip archive.
fn file_upload(source: String, bytes: Result<Vec<u8>, String>) -> Upload {
    let archive = OTHER_ARCHIVES.iter().find(|(_, extensions, signature)| {
        extensions.iter().any(|extension| has_extension(&source, extension))
            || bytes.as_ref().is_ok_and(|bytes| bytes.starts_with(signature))
    });
    if let Some((name, ..)) = archive {
        let reason = format!("this is {name} archive, and Potholes reads only zip files. Unpack it first");
        return Upload::unopened(source, &reason);
    }

    let is_code = ["py", "rhai", "sql", "wasm"].iter().any(|extension| has_extension(&source, extension));
    let content = bytes.and_then(|bytes| match has_extension(&source, "wasm") {
        true => Ok(Content::Module(bytes.into())),
        false => lessons::format::text_decoding::decode_text_file(&bytes).map(Content::Text),
    });
    Upload { is_unopened: is_code && content.is_err(), ..Upload::new(source, content) }
}

/// The limit on a file's size in bytes, unless it is a zip file on disk.
fn size_limit(path: &str) -> u64 {
    if has_extension(path, "zip") {
        MAX_INNER_ZIP_BYTES
    } else if has_extension(path, "wasm") {
        MAX_MODULE_BYTES
    } else if path.ends_with(METADATA_FILE) {
        MAX_METADATA_BYTES
    } else {
        MAX_RUN_TEXT_BYTES as u64
    }
}

fn is_hidden(name: &str) -> bool {
    // A student with one name may have "." as the other.
    let is_students = parse_moodle_name(name).is_some() && !name.starts_with("._");
    name.starts_with('.') && name != ".." && !is_students
}

/// Whether an operating system or a tool, rather than a student, created the file or folder.
fn is_left_out(name: &str) -> bool {
    is_hidden(name)
        || matches!(name, "__MACOSX" | "Thumbs.db" | "desktop.ini")
        || matches!(name, "__pycache__" | "site-packages" | "node_modules")
        || is_result_file(name)
}
