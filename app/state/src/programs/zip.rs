//! Packs a program's files into a zip archive, and finds the program in an archive of a learner's folder.

use std::collections::BTreeSet;
use std::error::Error;
use std::io::Write;

use lessons::Assignment;
use lessons::format::text_decoding::decode_text_file;
use rawzip::{CompressionMethod, ZipArchive, ZipArchiveWriter, ZipSliceArchive, ZipSliceEntry, crc32};
use sim::lab::code::MAX_PROGRAM_BYTES;
use sim::lab::code::files::{self, FileSpan, FilesError, ProgramFile};

use super::outside_file::{decode, is_tool_file};

const ASSIGNMENT_FILE: &str = "assignment.md";
const DAMAGED: &str = "the zip file is damaged or incomplete. Make it or download it again";
/// With the limit on each file's size, this bounds how much is unpacked.
const MAX_FILES_IN_FOLDER: usize = 4 * files::MAX_FILES;

/// The files are small, so they are not compressed.
pub fn pack(files: &[FileSpan<'_>]) -> Vec<u8> {
    run::on_demand::call(|| write_archive(files))
        .expect("a program's files are within the limits of the format")
}

fn write_archive(files: &[FileSpan<'_>]) -> Result<Vec<u8>, rawzip::Error> {
    let mut archive = ZipArchiveWriter::new(Vec::new());
    for file in files {
        let (mut entry, config) = archive.new_file(file.name).start()?;
        let mut contents = config.wrap(&mut entry);
        contents.write_all(file.text.as_bytes())?;
        let (_, descriptor) = contents.finish()?;
        entry.finish(descriptor)?;
    }
    archive.finish()
}

pub fn is_zip_file(name: &str) -> bool {
    name.to_lowercase().ends_with(".zip")
}

/// A file in an archive. Nothing is written to disk, so its path is only a label.
struct Entry<'a> {
    /// Empty, or ends with a slash.
    folder: String,
    name: String,
    is_encrypted: bool,
    method: CompressionMethod,
    crc: u32,
    contents: ZipSliceEntry<'a>,
}

impl Entry<'_> {
    fn is_code(&self) -> bool {
        self.name != ASSIGNMENT_FILE
    }

    fn unpack(&self) -> Result<Vec<u8>, String> {
        use miniz_oxide::inflate::{TINFLStatus, decompress_to_vec_with_limit};

        let packed = self.contents.data();
        let too_large =
            || format!("{} is larger than the limit of {} kB", self.name, MAX_PROGRAM_BYTES / 1024);

        let bytes = match self.method {
            _ if self.is_encrypted => return Err("the zip file has a password. Unpack it first".to_owned()),
            _ if packed.len() > MAX_PROGRAM_BYTES => return Err(too_large()),
            CompressionMethod::STORE => packed.to_vec(),
            CompressionMethod::DEFLATE => {
                decompress_to_vec_with_limit(packed, MAX_PROGRAM_BYTES).map_err(|error| {
                    if error.status == TINFLStatus::HasMoreOutput { too_large() } else { DAMAGED.to_owned() }
                })?
            }
            _ => {
                return Err("the zip file uses an unsupported compression method. Unpack it first".to_owned());
            }
        };
        if crc32(&bytes) == self.crc { Ok(bytes) } else { Err(DAMAGED.to_owned()) }
    }

    fn read_code(&self) -> Result<ProgramFile, String> {
        decode(&self.name, &self.unpack()?)
    }

    fn read_assignment(&self) -> Result<Assignment, String> {
        let text = decode_text_file(&self.unpack()?).map_err(|error| format!("{}: {error}", self.name))?;
        Assignment::parse(&self.name, &text).map_err(|error| error.to_string())
    }
}

/// Lists the code and the assignments, without what tools have put beside them. Returns `None` if the archive is damaged.
fn list<'a>(archive: &'a ZipSliceArchive<&[u8]>) -> Option<Vec<Entry<'a>>> {
    let is_tool_folder = |name: &str| {
        name.starts_with('.') && name != "." || ["__MACOSX", "site-packages", "venv"].contains(&name)
    };

    let mut headers = archive.entries();
    let mut entries = Vec::new();
    while let Some(header) = headers.next_entry().ok()? {
        let path = String::from_utf8_lossy(header.file_path().as_bytes()).replace('\\', "/");
        let (folder, name) = path.split_at(path.rfind('/').map_or(0, |slash| slash + 1));
        let is_wanted = name == ASSIGNMENT_FILE || name.ends_with(".py") || name.ends_with(".rhai");
        if is_wanted && !is_tool_file(name) && !folder.split('/').any(is_tool_folder) {
            entries.push(Entry {
                folder: folder.to_owned(),
                name: name.to_owned(),
                is_encrypted: header.flags().is_encrypted(),
                method: header.compression_method(),
                crc: header.crc32(),
                contents: archive.get_entry(header.wayfinder()).ok()?,
            });
        }
    }
    Some(entries)
}

/// Chooses among the folders that have code. One with the `open` assignment is best, then one with any assignment, and then the
/// outermost.
fn choose_folder<'e>(entries: &'e [Entry<'_>], open: Option<&Assignment>) -> Result<&'e str, String> {
    let with_code = BTreeSet::from_iter(
        entries.iter().filter(|entry| entry.is_code()).map(|entry| entry.folder.as_str()),
    );
    let assignments =
        entries.iter().filter(|entry| !entry.is_code() && with_code.contains(entry.folder.as_str()));
    let assignments = Vec::from_iter(assignments.take(MAX_FILES_IN_FOLDER));
    let is_open = |entry: &&Entry<'_>| {
        open.is_some_and(|open| entry.read_assignment().is_ok_and(|found| found.title == open.title))
    };

    let mut folders =
        Vec::from_iter(assignments.iter().copied().filter(is_open).map(|entry| entry.folder.as_str()));
    if folders.is_empty() {
        folders.extend(assignments.iter().map(|entry| entry.folder.as_str()));
    }
    if folders.is_empty() {
        folders.extend(with_code);
    }
    let depth = |folder: &str| folder.matches('/').count();
    let outermost = folders.iter().map(|folder| depth(folder)).min();
    folders.retain(|folder| Some(depth(folder)) == outermost);

    match folders[..] {
        [] => Err("the zip file contains no .py or .rhai file".to_owned()),
        [only] => Ok(only),
        [first, second, ..] => Err(format!(
            "the zip file has programs in both {first} and {second}. Zip only the folder that you want to open"
        )),
    }
}

/// Finds the main file as `potholes test` does.
fn choose_main_file(code: &[&Entry<'_>], assignment: Option<&Assignment>) -> Result<ProgramFile, String> {
    let named = |name: &str| code.iter().find(|entry| entry.name == name);
    let starter = assignment.and_then(|assignment| assignment.starter_files().into_iter().next());
    let only = code.first().filter(|_| code.len() == 1);
    if let Some(main) =
        starter.and_then(|file| named(&file.name)).or(named(files::DEFAULT_MAIN_FILE)).or(only)
    {
        return main.read_code();
    }

    // An unreadable file may have nothing to do with the program, so it matters only if no other file will do.
    let read = Vec::from_iter(code.iter().map(|entry| entry.read_code()));
    let candidates = Vec::from_iter(read.iter().flatten().cloned());
    match (files::choose_main_file(&candidates), named("main.rhai")) {
        (Ok(main), _) => Ok(main.clone()),
        (Err(_), Some(in_rhai)) => in_rhai.read_code(),
        (Err(error), None) => {
            Err(read.into_iter().find_map(Result::err).unwrap_or_else(|| error.to_string()))
        }
    }
}

/// The program in a zip file.
pub struct ZippedProgram {
    pub text: String,
    /// The assignment that lies beside the main file.
    pub assignment: Option<Assignment>,
    /// The names of the other code files in that folder, which nothing imports.
    pub left_out: Vec<String>,
}

impl ZippedProgram {
    /// Reads the main file and the files that it imports. If the archive has several folders, the `open` assignment's is preferred.
    pub fn read(bytes: &[u8], open: Option<&Assignment>) -> Result<Self, String> {
        let archive = ZipArchive::from_slice(bytes).map_err(|_| DAMAGED)?;
        let entries = list(&archive).ok_or(DAMAGED)?;
        let folder = choose_folder(&entries, open)?;
        let (code, assignments): (Vec<_>, Vec<_>) =
            entries.iter().filter(|entry| entry.folder == folder).partition(|entry| entry.is_code());
        if code.len() > MAX_FILES_IN_FOLDER {
            return Err(FilesError::TooMany.to_string());
        }

        let assignment = assignments.first().map(|entry| entry.read_assignment()).transpose()?;
        let mut main = choose_main_file(&code, assignment.as_ref().or(open))?;
        let main_name = main.name.clone();
        if files::check_names([main.name.as_str()]).is_err() {
            main.name = files::DEFAULT_MAIN_FILE.to_owned();
        }

        // A file with headers is a whole program, as the editor saves it.
        let is_whole = files::has_headers(&main.text);
        let program = files::follow_imports::<Box<dyn Error>>(main, |name| {
            let entry = code.iter().find(|entry| entry.name == name && !is_whole);
            Ok(entry.map(|entry| entry.read_code()).transpose()?)
        });
        let program = program.map_err(|error| error.to_string())?;

        let is_used = |name: &String| *name == main_name || program.iter().any(|file| file.name == *name);
        let left_out = code.iter().map(|entry| entry.name.clone()).filter(|name| !is_used(name)).collect();
        Ok(Self { text: files::join(&program).map_err(|error| error.to_string())?, assignment, left_out })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::State;
    use crate::storage::saved_state::SavedState;

    const NODE: &str = "import log\nclass Node:\n    def request(self, r): pass\n";

    fn zip(entries: &[(&str, &str)]) -> Vec<u8> {
        let spans = entries.iter().map(|&(name, text)| FileSpan {
            name,
            text,
            is_supplied: false,
            start: 0,
            lines_before: 0,
        });
        pack(&Vec::from_iter(spans))
    }

    /// An archive whose only file is a compressed `main.py`.
    fn deflated(text: &str) -> Vec<u8> {
        let mut archive = Vec::new();
        let mut writer = rawzip::ZipArchiveWriter::new(&mut archive);
        let (mut entry, config) =
            writer.new_file("main.py").compression_method(CompressionMethod::DEFLATE).start().unwrap();
        let mut data =
            config.wrap(flate2::write::DeflateEncoder::new(&mut entry, flate2::Compression::fast()));
        std::io::Write::write_all(&mut data, text.as_bytes()).unwrap();
        let (encoder, descriptor) = data.finish().unwrap();
        encoder.finish().unwrap();
        entry.finish(descriptor).unwrap();
        writer.finish().unwrap();
        archive
    }

    fn task(title: &str) -> String {
        let starter = NODE.replace("import log\n", "");
        format!(
            "---\ntitle: {title}\nlab: yours language=python\nsurvives: 1\n---\n```program\n{starter}```\n"
        )
    }

    #[test]
    fn a_saved_program_opens_again() {
        let program =
            files::join(&[ProgramFile::new("kv.py", NODE), ProgramFile::new("log.py", "x = 1\n")]).unwrap();
        let mut state = State::at_welcome_screen(SavedState::default());
        state.open_file("program.zip", &pack(&files::spans(&program)));
        assert_eq!(state.program_text(), Some(program.as_str()));
        assert_eq!(ZippedProgram::read(&deflated(NODE), None).unwrap().text, NODE);
    }

    #[test]
    fn a_folder_opens_with_its_assignment_and_without_its_clutter() {
        let first = task("First");
        let second = task("Second");
        let archive = zip(&[
            ("setup.py", ""),
            ("__MACOSX/work/._main.py", "?"),
            ("work\\main.py", NODE),
            ("work/log.py", "x = 1"),
            ("work/my notes.py", "?"),
            ("work/test_log.py", "?"),
            ("work/assignment.md", &first),
            ("work/starter/main.py", "?"),
            ("work/next/main.py", NODE),
            ("work/next/log.py", "x = 2"),
            ("work/next/assignment.md", &second),
        ]);
        assert_eq!(ZippedProgram::read(&archive, None).unwrap().left_out, ["my notes.py"]);

        let mut state = State::at_welcome_screen(SavedState::default());
        for (title, code) in [("First", "x = 1"), ("Second", "x = 2")] {
            state.open_file("Work.ZIP", &archive);
            assert_eq!(state.assignment.as_ref().unwrap().definition().title, title);
            assert_eq!(files::split(state.program_text().unwrap())[1].text, code);
            state.open_file(ASSIGNMENT_FILE, second.as_bytes());
        }
    }

    #[test]
    fn an_unusable_archive_is_refused_with_the_reason() {
        let whole = zip(&[("main.py", NODE)]);
        let mut altered = whole.clone();
        altered[40] ^= 1;
        for (archive, reason) in [
            (whole[..whole.len() - 9].to_vec(), "damaged"),
            (altered, "damaged"),
            (deflated(&" ".repeat(4 * MAX_PROGRAM_BYTES)), "256 kB"),
            (zip(&[("notes.txt", ""), (".venv/main.py", NODE)]), "no .py"),
            (zip(&[("a/main.py", NODE), ("b/main.py", NODE)]), "both a/ and b/"),
            (zip(&[("a.py", NODE), ("b.py", NODE)]), "in a.py and in b.py"),
        ] {
            let error = ZippedProgram::read(&archive, None).err().unwrap();
            assert!(error.contains(reason), "{reason}: {error}");
        }
    }
}
