//! Stores each submission's result in a file of its own, so that an interrupted or repeated grading redoes nothing.
//!
//! A file's name is a hash of everything that decides the result. Folders from several machines therefore merge by copying, and
//! need no locks. A checksum in each file reveals a partial copy or a damaged disk.

use std::fs::{self, File};
use std::io::{self, Read};
use std::path::{Path, PathBuf};
use std::sync::OnceLock;

use args::class::ClassOptions;
use console::{CliError, Console, atomic_write};
use sha2::{Digest, Sha256};

use crate::marking::GradingResult;
use crate::uploads;

/// This is more than a child process can write.
const MAX_RESULT_BYTES: u64 = 32 << 20;
/// The environment variable that adds algorithms from files, which can change without changing a key.
const ALGORITHMS_VARIABLE: &str = "POTHOLES_ALGORITHMS";

/// A SHA-256 hash, so that a student cannot craft a submission with a classmate's key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Key([u8; 32]);

impl Key {
    pub fn of(parts: &[&[u8]]) -> Self {
        let mut hasher = Sha256::new();
        for part in parts {
            hasher.update((part.len() as u64).to_le_bytes());
            hasher.update(part);
        }
        Self(hasher.finalize().into())
    }

    fn to_hex(self) -> String {
        hex::encode(self.0)
    }
}

pub enum Lookup {
    Found(Box<GradingResult>),
    Damaged,
    Missing,
}

pub struct ResultStore {
    /// Where new results are written.
    pub folder: PathBuf,
    /// Folders from other machines, which are only read.
    other_folders: Vec<PathBuf>,
    version: Key,
}

impl ResultStore {
    /// Opens the folders that `--results` names, or else the one beside the gradebook. Returns `None` if there is neither.
    pub fn open(options: &ClassOptions, out: &mut Console<'_>) -> Result<Option<Self>, CliError> {
        let is_csv = |path: &&PathBuf| path.extension().is_some_and(|it| it.eq_ignore_ascii_case("csv"));
        let gradebook = options.roster.as_ref().and(options.output.as_ref()).filter(is_csv);
        let (folder, other_folders) = match (&options.results[..], gradebook) {
            ([first, others @ ..], _) => {
                if let Some(missing) = others.iter().find(|folder| !folder.is_dir()) {
                    return Err(CliError::Other(format!("--results: {} is not a folder", missing.display())));
                }
                fs::create_dir_all(first).map_err(|error| CliError::from_file_io(first, error))?;
                (first.clone(), others.to_vec())
            }
            ([], Some(output)) => (output.with_extension("results"), Vec::new()),
            ([], None) => return Ok(None),
        };
        match version() {
            Ok(version) => Ok(Some(Self { folder, other_folders, version })),
            Err(reason) => {
                out.print_error(&format!("potholes: warning: results are not stored, because {reason}"));
                Ok(None)
            }
        }
    }

    fn file_name(&self, key: Key) -> String {
        format!("{}.json", Key::of(&[&self.version.0, &key.0]).to_hex())
    }

    pub fn load(&self, key: Key) -> Lookup {
        let (name, mut lookup) = (self.file_name(key), Lookup::Missing);
        let paths = std::iter::once(&self.folder).chain(&self.other_folders).map(|folder| folder.join(&name));
        for path in paths.filter(|path| path.is_file()) {
            match uploads::read_file(&path, MAX_RESULT_BYTES).ok().and_then(|bytes| decode(&name, &bytes)) {
                Some(result) => return Lookup::Found(Box::new(result)),
                None => lookup = Lookup::Damaged,
            }
        }
        lookup
    }

    /// Stores the child process's own JSON. Parsing and printing it again could change the last bit of a number.
    pub fn save(&self, key: Key, json: &[u8]) -> Result<(), CliError> {
        let name = self.file_name(key);
        fs::create_dir_all(&self.folder).map_err(|error| CliError::from_file_io(&self.folder, error))?;
        let contents = [opening(&name, json).as_bytes(), json, b"}"].concat();
        atomic_write::write_atomically(&self.folder.join(name), contents)
    }
}

/// What precedes `json` in its file. The checksum covers the file's name, so a result cannot stand in for another.
fn opening(name: &str, json: &[u8]) -> String {
    format!(r#"{{"checksum":"{}","result":"#, Key::of(&[name.as_bytes(), json]).to_hex())
}

fn decode(name: &str, contents: &[u8]) -> Option<GradingResult> {
    let (found, rest) = contents.split_at_checked(opening(name, b"").len())?;
    let json = rest.trim_ascii_end().strip_suffix(b"}")?;
    serde_json::from_slice(json).ok().filter(|_| found == opening(name, json).as_bytes())
}

/// Identifies this build, for others who store the results of tests. The error says why it cannot be identified.
pub fn build_id() -> Result<String, String> {
    version().map(Key::to_hex)
}

/// Identifies the code that grades. A package records its commit, so packages for different systems share results. Any other
/// build may have been edited, and is identified by its executable.
fn version() -> Result<Key, String> {
    static OF_EXECUTABLE: OnceLock<Result<Key, String>> = OnceLock::new();
    if std::env::var_os(ALGORITHMS_VARIABLE).is_some_and(|list| !list.is_empty()) {
        return Err(format!("the files in {ALGORITHMS_VARIABLE} could change them"));
    }
    if let Some(commit) = option_env!("POTHOLES_BUILT_FROM").filter(|it| !it.ends_with("with changes")) {
        return Ok(Key::of(&[env!("CARGO_PKG_VERSION").as_bytes(), commit.as_bytes()]));
    }
    let hash = || {
        // On Linux this is still the running program after an upgrade has replaced it.
        let hash = hash_file(Path::new("/proc/self/exe")).or_else(|_| hash_file(&std::env::current_exe()?));
        hash.map_err(|error| format!("Potholes cannot read its own executable: {error}"))
    };
    OF_EXECUTABLE.get_or_init(hash).clone()
}

fn hash_file(path: &Path) -> io::Result<Key> {
    hash_executable(File::open(path)?)
}

/// If the linker has put a hash of the whole executable in its headers, only those are read, which saves seconds.
fn hash_executable(mut file: impl Read) -> io::Result<Key> {
    const CHUNK_BYTES: u64 = 1 << 16;
    /// The type and the owner of an ELF note that holds a build ID.
    const BUILD_ID_NOTE: &[u8] = b"\x03\0\0\0GNU\0";
    let mut next_chunk = || {
        let mut chunk = Vec::new();
        file.by_ref().take(CHUNK_BYTES).read_to_end(&mut chunk).map(|_| chunk)
    };
    let (mut hasher, mut chunk) = (Sha256::new(), next_chunk()?);
    let has_build_id = chunk.windows(BUILD_ID_NOTE.len()).any(|bytes| bytes == BUILD_ID_NOTE);
    while !chunk.is_empty() {
        hasher.update(&chunk);
        chunk = if has_build_id { Vec::new() } else { next_chunk()? };
    }
    Ok(Key(hasher.finalize().into()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_executable_is_identified_by_its_build_id_or_else_by_every_byte() {
        let hash = |head: &[u8], last: u8| {
            hash_executable(&[head, &vec![0; 200_000][..], &[last][..]].concat()[..]).unwrap()
        };
        assert_ne!(hash(b"MZ", 1), hash(b"MZ", 2));
        assert_ne!(hash(b"\x03\0\0\0GNU\0a", 1), hash(b"\x03\0\0\0GNU\0b", 1));
        assert_eq!(hash(b"\x03\0\0\0GNU\0a", 1), hash(b"\x03\0\0\0GNU\0a", 2));
    }

    #[test]
    fn a_result_is_found_only_intact_and_by_the_same_version() {
        let temporary = tempfile::tempdir().unwrap();
        let folder = temporary.path();
        let store = |version: &[u8]| ResultStore {
            folder: folder.to_owned(),
            other_folders: Vec::new(),
            version: Key::of(&[version]),
        };
        let (old, key, other) = (store(b"1"), Key::of(&[b"a", b"b"]), Key::of(&[b"ab", b""]));
        old.save(key, br#"{"Err":"empty"}"#).unwrap();
        assert!(matches!(old.load(key), Lookup::Found(result) if result.is_err()));
        assert!(matches!(store(b"2").load(key), Lookup::Missing));
        assert!(matches!(old.load(other), Lookup::Missing));

        let name = old.file_name(key);
        assert!(crate::file_names::is_result_file(&name));
        let intact = fs::read(folder.join(&name)).unwrap();
        assert!(serde_json::from_slice::<serde_json::Value>(&intact).is_ok());
        for at in 0..intact.len() {
            let mut changed = intact.clone();
            changed[at] ^= 1;
            assert!(decode(&name, &changed).is_none() && decode(&name, &intact[..at]).is_none(), "{at}");
        }
        fs::write(folder.join(old.file_name(other)), intact).unwrap();
        assert!(matches!(old.load(other), Lookup::Damaged));
    }
}
