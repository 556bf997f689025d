//! Reads the web app's files and chooses the content encoding for each response.

use std::fs;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::io::{Read, Write};
use std::path::PathBuf;
use std::sync::{Arc, Mutex, PoisonError};

use flate2::Compression;
use flate2::write::GzEncoder;

/// The web app's files, in one folder, with the manual in a subfolder. A file `x` may have a Brotli-compressed copy `x.br`. That copy alone is enough, as in
/// an installed package.
#[derive(Clone, Debug)]
pub struct StaticFiles(PathBuf);

impl StaticFiles {
    /// Creates a source of static files that reads them from `folder`.
    pub fn in_folder(folder: impl Into<PathBuf>) -> StaticFiles {
        StaticFiles(folder.into())
    }

    /// Whether the folder contains `index.html`, compressed or not.
    pub fn has_index_html(&self) -> bool {
        ["index.html", "index.html.br"].iter().any(|name| self.0.join(name).is_file())
    }

    fn read_from_disk(&self, name: &str) -> Option<Vec<u8>> {
        let file = self.0.join(name);
        file.is_file().then(|| fs::read(file).ok()).flatten()
    }

    fn read_brotli_copy(&self, name: &str) -> Option<Vec<u8>> {
        self.read_from_disk(&format!("{name}.br"))
    }

    /// Returns the app's cache-busting version string, which follows `?v=` in the asset URLs in `index.html`. Returns `None` if
    /// there is none.
    pub(crate) fn asset_version(&self) -> Option<String> {
        let page = String::from_utf8(self.read("index.html")?).ok()?;
        let version: String =
            page.split_once("?v=")?.1.chars().take_while(char::is_ascii_alphanumeric).collect();
        (!version.is_empty()).then_some(version)
    }

    /// Returns a file's uncompressed contents.
    pub fn read(&self, name: &str) -> Option<Vec<u8>> {
        self.read_from_disk(name).or_else(|| decompress_brotli(&self.read_brotli_copy(name)?))
    }
}

fn decompress_brotli(compressed: &[u8]) -> Option<Vec<u8>> {
    let mut plain = Vec::new();
    brotli_decompressor::Decompressor::new(compressed, 4096).read_to_end(&mut plain).ok()?;
    Some(plain)
}

/// The content encodings that a client accepts.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct AcceptedEncodings {
    pub(crate) accepts_brotli: bool,
    pub(crate) accepts_gzip: bool,
}

impl AcceptedEncodings {
    /// Parses an `Accept-Encoding` header such as `gzip, deflate, br;q=1.0`.
    pub(crate) fn parse_header(value: &str) -> AcceptedEncodings {
        let accepts = |wanted: &str| {
            value.split(',').any(|coding| {
                let (name, weight) = coding.split_once(';').unwrap_or((coding, ""));
                let refused = weight.trim().strip_prefix("q=").is_some_and(|q| q.parse() == Ok(0.0_f32));
                name.trim() == wanted && !refused
            })
        };
        AcceptedEncodings { accepts_brotli: accepts("br"), accepts_gzip: accepts("gzip") }
    }
}

/// The minimum size in bytes at which a file is worth compressing.
const MIN_COMPRESSIBLE_BYTES: usize = 1_000;
/// The maximum number of cached gzip files. The web app and its manual have fewer files than this.
const MAX_CACHED_FILES: usize = 128;

/// A cache entry: the file's name and content hash, and its gzipped bytes.
type GzipCacheEntry = ((String, u64), Arc<[u8]>);

/// A cache of gzipped files for clients that do not accept Brotli. That includes every browser when the page is served without
/// HTTPS.
#[derive(Default)]
pub(crate) struct GzipCache(Mutex<Vec<GzipCacheEntry>>);

impl GzipCache {
    /// Returns a file in the smallest encoding that the client accepts, with the `Content-Encoding` value.
    pub(crate) fn read_in_smallest_encoding(
        &self,
        files: &StaticFiles,
        name: &str,
        accepted: AcceptedEncodings,
    ) -> Option<(Arc<[u8]>, Option<&'static str>)> {
        if accepted.accepts_brotli
            && let Some(compressed) = files.read_brotli_copy(name)
        {
            return Some((compressed.into(), Some("br")));
        }
        let compressible_extensions =
            [".js", ".css", ".wasm", ".html", ".svg", ".json", ".webmanifest", ".md", ".txt"];
        if !accepted.accepts_gzip || !compressible_extensions.iter().any(|ending| name.ends_with(ending)) {
            return Some((files.read(name)?.into(), None));
        }
        match files.read_from_disk(name) {
            Some(plain) if plain.len() < MIN_COMPRESSIBLE_BYTES => Some((plain.into(), None)),
            Some(plain) => Some((self.get_or_compress(name, &plain, || Some(plain.clone()))?, Some("gzip"))),
            // Cache by the Brotli file, because decompressing megabytes for each client would take longer than sending them.
            None => {
                let compressed = files.read_brotli_copy(name)?;
                Some((
                    self.get_or_compress(name, &compressed, || decompress_brotli(&compressed))?,
                    Some("gzip"),
                ))
            }
        }
    }

    /// Returns the gzipped contents of the file `name`, compressing them only on a cache miss. `source` is the file as stored on
    /// disk, plain or Brotli-compressed, and its hash forms the cache key together with `name`. `read_uncompressed` supplies the
    /// plain bytes on a miss.
    fn get_or_compress(
        &self,
        name: &str,
        source: &[u8],
        read_uncompressed: impl FnOnce() -> Option<Vec<u8>>,
    ) -> Option<Arc<[u8]>> {
        let mut hasher = DefaultHasher::new();
        source.hash(&mut hasher);
        let key = (name.to_owned(), hasher.finish());
        // Hold the lock while compressing, so that a whole class opening the page at once triggers only one compression.
        let mut entries = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some((_, compressed)) = entries.iter().find(|(known, _)| *known == key) {
            return Some(Arc::clone(compressed));
        }
        let mut encoder = GzEncoder::new(Vec::new(), Compression::default());
        encoder.write_all(&read_uncompressed()?).ok()?;
        let compressed: Arc<[u8]> = encoder.finish().ok()?.into();
        let too_many = (entries.len() + 1).saturating_sub(MAX_CACHED_FILES);
        entries.drain(..too_many);
        entries.push((key, Arc::clone(&compressed)));
        Some(compressed)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_browser_says_what_it_takes() {
        let takes = |value: &str| {
            (
                AcceptedEncodings::parse_header(value).accepts_brotli,
                AcceptedEncodings::parse_header(value).accepts_gzip,
            )
        };
        assert_eq!(takes("gzip, deflate, br"), (true, true));
        assert_eq!(takes("gzip;q=1.0, br;q=0"), (false, true));
        assert_eq!(takes(""), (false, false));
    }

    #[test]
    fn one_form_serves_all() {
        // “hello” as an uncompressed Brotli block.
        const SMALL: &[u8] = &[0x0b, 0x02, 0x80, b'h', b'e', b'l', b'l', b'o', 0x03];
        let scratch = tempfile::tempdir().unwrap();
        let folder = scratch.path();
        let files = StaticFiles::in_folder(folder);
        assert!(!files.has_index_html());
        fs::write(folder.join("index.html.br"), SMALL).unwrap();
        fs::write(folder.join("b.txt"), "plain").unwrap();
        assert!(files.has_index_html());
        assert_eq!(files.read("index.html").as_deref(), Some(&b"hello"[..]));
        assert_eq!(files.read("b.txt").as_deref(), Some(&b"plain"[..]));
        assert_eq!(files.read("c.js"), None);
        let packed = GzipCache::default();
        let form = |accepts_brotli, accepts_gzip| {
            packed
                .read_in_smallest_encoding(
                    &files,
                    "index.html",
                    AcceptedEncodings { accepts_brotli, accepts_gzip },
                )
                .unwrap()
        };
        assert_eq!(form(true, true), (SMALL.into(), Some("br")));
        assert_eq!(form(false, false), ((*b"hello").into(), None));
        let (small, coding) = form(false, true);
        let mut plain = String::new();
        flate2::read::GzDecoder::new(&*small).read_to_string(&mut plain).unwrap();
        assert_eq!((plain.as_str(), coding), ("hello", Some("gzip")));
        assert!(Arc::ptr_eq(&small, &form(false, true).0), "packed once");
    }
}
