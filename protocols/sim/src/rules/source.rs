//! A lab's Rust source code as data, so that the app can show the code behind a rule.

use std::panic::Location;

/// The source code of one lab. [`lab_sources!`](super::lab_sources) makes these.
#[derive(Clone, Copy, Debug)]
pub struct LabSource {
    /// The lab's ID.
    pub lab_id: &'static str,
    /// The lab's source files. Those in its own folder come first, followed by those that it shares with the other labs in its
    /// crate.
    pub files: &'static [SourceFile],
}

impl LabSource {
    /// The source code of the lab with this ID.
    pub const fn new(lab_id: &'static str, files: &'static [SourceFile]) -> Self {
        Self { lab_id, files }
    }
}

/// A Rust source file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SourceFile {
    /// The crate's short name and the path within the crate, such as `clocks/src/lock/service.rs`.
    pub path: &'static str,
    /// The file's contents.
    pub text: &'static str,
}

impl SourceFile {
    /// A file with this path and these contents.
    pub const fn new(path: &'static str, text: &'static str) -> Self {
        Self { path, text }
    }

    /// Whether the location is in this file.
    pub fn contains(&self, location: &Location<'_>) -> bool {
        is_same_file(self.path, location.file())
    }
}

/// Whether `compiler_path`, as reported by [`Location::file`], names the same file as `path`, a [`SourceFile::path`]. The two
/// cannot be compared directly, because `compiler_path` depends on the platform and on where the crate was built.
fn is_same_file(path: &str, compiler_path: &str) -> bool {
    let Some((family, within_crate)) = path.split_once('/') else { return false };
    compiler_path.replace('\\', "/").strip_suffix(within_crate).is_some_and(|crate_folder| {
        crate_folder
            .trim_end_matches('/')
            .rsplit('/')
            .next()
            .is_some_and(|name| name.is_empty() || name.contains(family))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_file_is_recognised_wherever_its_crate_was_built() {
        let path = "yours/src/client.rs";
        for built in [
            "protocols/programs/yours/src/client.rs",
            "protocols\\yours\\src\\client.rs",
            "registry/potholes-yours-0.2.0/src/client.rs",
            "src/client.rs",
        ] {
            assert!(is_same_file(path, built), "{built}");
        }
        assert!(!is_same_file(path, "yours/protocols/sim/src/client.rs"));
        assert!(!is_same_file(path, "protocols/programs/yours/src/node.rs"));
    }
}
