//! The labs' Rust source code. The desktop program has it built in, and the web app downloads one lab at a time.
//!
//! [`source_files`] records that a lab's code is needed. `page.js` polls [`lab_awaiting_source_download`], downloads that lab's file, which
//! `web/tool/src/sources.rs` describes, and passes it to [`receive_source_download`].

use std::cell::RefCell;

use sim::rules::SourceFile;

use super::{LoadState, parse_text_bundle};

type SourceDownload = LoadState<&'static [SourceFile]>;

thread_local! {
    /// The downloads that have been requested, by lab ID.
    static DOWNLOADS_BY_LAB_ID: RefCell<Vec<(&'static str, SourceDownload)>> = const { RefCell::new(Vec::new()) };
}

/// Whether there is source code for this lab. A lab from an outside crate has none.
pub fn has_source_code(lab_id: &str) -> bool {
    catalog::source_files(lab_id).is_some()
}

/// The source files of a built-in lab. In the web app, the first call requests their download.
pub fn source_files(lab_id: &'static str) -> LoadState<&'static [SourceFile]> {
    DOWNLOADS_BY_LAB_ID.with_borrow_mut(|downloads| {
        if let Some((_, download)) = downloads.iter().find(|(id, _)| *id == lab_id) {
            return *download;
        }
        match catalog::source_files(lab_id) {
            Some([]) => {
                downloads.push((lab_id, LoadState::Loading));
                LoadState::Loading
            }
            built_in => LoadState::Ready(built_in.unwrap_or_default()),
        }
    })
}

/// The ID of a lab whose source code is waiting to be downloaded.
pub fn lab_awaiting_source_download() -> Option<&'static str> {
    DOWNLOADS_BY_LAB_ID.with_borrow(|downloads| {
        downloads
            .iter()
            .find(|(_, download)| matches!(download, LoadState::Loading))
            .map(|(lab_id, _)| *lab_id)
    })
}

/// Parses and stores `contents`, the downloaded bundle of a lab's source files. Invalid contents, such as an empty string or a
/// proxy's error page, count as a failed download.
pub fn receive_source_download(lab_id: &str, contents: String) {
    let Some(texts) = parse_text_bundle(contents) else {
        return set_source_download_status(lab_id, LoadState::Failed);
    };
    let files: Vec<SourceFile> = texts.iter().map(|(path, text)| SourceFile::new(path, text)).collect();
    set_source_download_status(lab_id, LoadState::Ready(files.leak()));
}

/// Retries the download of a lab's source code if it failed.
pub fn retry_source_download(lab_id: &str) {
    set_source_download_status(lab_id, LoadState::Loading);
}

fn set_source_download_status(lab_id: &str, status: SourceDownload) {
    DOWNLOADS_BY_LAB_ID.with_borrow_mut(|downloads| {
        if let Some((_, download)) = downloads.iter_mut().find(|(id, _)| *id == lab_id) {
            *download = status;
        }
    });
}

/// For tests: makes this thread behave like a web app that has requested this lab's source code.
pub fn mock_pending_download(lab_id: &'static str) {
    DOWNLOADS_BY_LAB_ID.with_borrow_mut(|downloads| downloads.push((lab_id, LoadState::Loading)));
}
