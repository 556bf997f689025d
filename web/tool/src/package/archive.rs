//! Packs a file tree as a reproducible `.tar.gz`: sorted by path, owned by root, and with a single timestamp.

use tar::{Builder, EntryType, Header};

use super::tree::{FileTree, gzip};
use crate::error::{Error, Result};

/// Returns `tree` as the bytes of a `.tar.gz` archive. `path_prefix`, such as `./`, is prepended to every path, and `unix_time`
/// is the modification time of every entry.
pub fn pack_tar_gz(tree: &FileTree, path_prefix: &str, unix_time: u64) -> Result<Vec<u8>> {
    let mut archive = Builder::new(Vec::new());
    let mut add = |path: &str, kind: EntryType, mode: u32, bytes: &[u8]| {
        let mut header = Header::new_gnu();
        header.set_entry_type(kind);
        header.set_mode(mode);
        header.set_size(bytes.len() as u64);
        header.set_mtime(unix_time);
        header.set_uid(0);
        header.set_gid(0);
        header.set_username("root")?;
        header.set_groupname("root")?;
        archive.append_data(&mut header, format!("{path_prefix}{path}"), bytes)
    };
    let folders =
        std::iter::once(String::new()).chain(tree.folders().into_iter().map(|path| format!("{path}/")));
    let folders = folders.map(|path| (path, EntryType::Directory, 0o755, &[][..]));
    let files = tree.files();
    let files = files.map(|(path, file)| (path.to_owned(), EntryType::Regular, file.mode, &file.bytes[..]));
    let result = folders
        .chain(files)
        .try_for_each(|(path, kind, mode, bytes)| add(&path, kind, mode, bytes))
        .and_then(|()| archive.into_inner());
    gzip(
        &result
            .map_err(|error| Error::InvalidInvocation(format!("cannot create the tar archive: {error}")))?,
    )
}

#[cfg(test)]
mod tests {
    use std::io::Read;

    use super::*;

    #[test]
    fn what_was_packed_comes_out_again() {
        let mut tree = FileTree::default();
        tree.add("share/a", b"text".to_vec());
        let bytes = pack_tar_gz(&tree, "x-1.0/", 7).unwrap();
        assert_eq!(bytes, pack_tar_gz(&tree, "x-1.0/", 7).unwrap(), "the same each time");
        let mut archive = tar::Archive::new(flate2::read::GzDecoder::new(&bytes[..]));
        let mut found = Vec::new();
        for entry in archive.entries().unwrap() {
            let mut entry = entry.unwrap();
            let mut text = String::new();
            entry.read_to_string(&mut text).unwrap();
            let header = entry.header();
            assert_eq!((header.uid().unwrap(), header.mtime().unwrap()), (0, 7));
            found.push((entry.path().unwrap().display().to_string(), text));
        }
        let found: Vec<(&str, &str)> =
            found.iter().map(|(path, text)| (path.as_str(), text.as_str())).collect();
        assert_eq!(found, [("x-1.0/", ""), ("x-1.0/share/", ""), ("x-1.0/share/a", "text")]);
    }
}
