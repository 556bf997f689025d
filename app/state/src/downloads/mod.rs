//! Text that the web app downloads after its first screen: lessons, rule cards, the gallery, pothole demonstrations,
//! search keywords and the glossary's definitions. The desktop program has all of it built in.
//!
//! `cargo web build` puts these texts into one file (`web/tool/src/deferred_text.rs` describes it), and `page.js` downloads that file
//! and passes it to [`receive_text_bundle`]. Until then the texts are empty, so anything that is computed from them may be cached only once
//! [`are_downloaded_texts_ready`] is true. The labs' source code is downloaded separately, and only on demand ([`sources`]).
//!
//! The code that runs every lab except the first is a later download too (`web/tool/src/split`). `page.js` installs it before it
//! passes on the texts, so one status covers both. Starting such a lab earlier works, but freezes the page during the download.

pub mod sources;

use std::cell::{Cell, RefCell};
use std::sync::OnceLock;

use sim::Lab;
use sim::rules::RuleCard;

/// The state of a value that the web app has to download: ready, still loading or failed. The window is repainted when the
/// download ends.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LoadState<T> {
    Ready(T),
    Loading,
    /// The download failed. [`retry_text_bundle_download`] starts it again.
    Failed,
}

impl<T> LoadState<T> {
    /// Returns the value if it is ready, or `None` if it is still loading or the download failed.
    pub fn into_ready(self) -> Option<T> {
        match self {
            LoadState::Ready(text) => Some(text),
            LoadState::Loading | LoadState::Failed => None,
        }
    }
}

const IS_WEB: bool = cfg!(target_arch = "wasm32");

/// The lessons and other texts that the web app has downloaded, as `(path, text)` pairs. Unset until the download succeeds.
static DOWNLOADED_TEXTS_BY_PATH: OnceLock<Vec<(&str, &str)>> = OnceLock::new();

thread_local! {
    static DOWNLOAD_STATUS: Cell<LoadState<()>> = const { Cell::new(if IS_WEB { LoadState::Loading } else { LoadState::Ready(()) }) };
    static PARSED_RULE_CARDS_BY_LAB: RefCell<Vec<(&'static str, &'static RuleCard)>> = const { RefCell::new(Vec::new()) };
}

/// Returns the status of the web app's download of the lessons and other texts. It is always `Ready` on the desktop.
pub fn text_bundle_download_status() -> LoadState<()> {
    DOWNLOAD_STATUS.get()
}

/// Whether the lessons and other texts that the web app downloads are available. Always true on the desktop, where they are built
/// in.
pub fn are_downloaded_texts_ready() -> bool {
    text_bundle_download_status() == LoadState::Ready(())
}

/// Whether the web app has yet to download the code that runs `lab`.
pub(crate) fn is_lab_code_missing(lab: &dyn Lab) -> bool {
    !are_downloaded_texts_ready() && lab.about().id != catalog::LABS[0].about().id
}

/// Retries the download of the lessons and other texts if it failed.
pub fn retry_text_bundle_download() {
    if text_bundle_download_status() == LoadState::Failed {
        DOWNLOAD_STATUS.set(LoadState::Loading);
    }
}

/// Parses and stores `contents`, the web app's downloaded bundle of lessons and other texts. Invalid contents, such as an empty
/// string or a proxy's error page, count as a failed download.
pub fn receive_text_bundle(contents: String) {
    if are_downloaded_texts_ready() {
        return;
    }
    let Some(texts) = parse_text_bundle(contents) else {
        return DOWNLOAD_STATUS.set(LoadState::Failed);
    };
    DOWNLOADED_TEXTS_BY_PATH.get_or_init(|| texts);
    lessons::set_lesson_text_lookup(|id| find_downloaded_text("lesson/", id));
    DOWNLOAD_STATUS.set(LoadState::Ready(()));
}

/// Splits a downloaded bundle of texts into `(name, text)` pairs. Returns `None` if the bundle is truncated or not in the
/// expected format.
fn parse_text_bundle(contents: String) -> Option<Vec<(&'static str, &'static str)>> {
    let length = contents.strip_suffix("\u{c}end\n").filter(|texts| texts.starts_with('\u{c}'))?.len();
    let contents: &'static str = contents.leak();
    Some(contents[..length].split('\u{c}').filter_map(|text| text.split_once('\n')).collect())
}

/// For tests: makes this thread behave like a web app whose download has not finished.
pub fn mock_pending_download() {
    DOWNLOAD_STATUS.set(LoadState::Loading);
}

fn find_downloaded_text(folder: &str, name: &str) -> Option<&'static str> {
    let (_, text) =
        DOWNLOADED_TEXTS_BY_PATH.get()?.iter().find(|(path, _)| path.strip_prefix(folder) == Some(name))?;
    Some(text)
}

/// Returns `built_in`, unless it is empty because the web build leaves it out. In that case, returns the downloaded text whose
/// path is `folder` followed by `name`, or an empty string if there is none yet.
fn built_in_or_downloaded_text(built_in: &'static str, folder: &str, name: &str) -> &'static str {
    if built_in.is_empty() { find_downloaded_text(folder, name).unwrap_or_default() } else { built_in }
}

/// Returns a lab's rule card, the summary of its protocol's roles, state and rules. The card is parsed once and cached. A lab
/// without a valid card gets an empty one.
pub fn rule_card(lab: &dyn Lab) -> LoadState<&'static RuleCard> {
    match text_bundle_download_status() {
        LoadState::Ready(()) => LoadState::Ready(
            PARSED_RULE_CARDS_BY_LAB.with_borrow_mut(|cache| parse_rule_card_cached(lab, cache)),
        ),
        LoadState::Loading => LoadState::Loading,
        LoadState::Failed => LoadState::Failed,
    }
}

fn parse_rule_card_cached(
    lab: &dyn Lab,
    cache: &mut Vec<(&'static str, &'static RuleCard)>,
) -> &'static RuleCard {
    // An assignment's lab has the card of `yours`.
    let id = if lab.definition().is_some() { "yours" } else { lab.about().id };
    if let Some((_, card)) = cache.iter().find(|(known, _)| *known == id) {
        return card;
    }
    let card = RuleCard::parse(built_in_or_downloaded_text(lab.card(), "card/", id)).unwrap_or_default();
    let card = Box::leak(Box::new(card));
    cache.push((id, card));
    card
}

/// Returns the definition of a glossary term. `built_in_definition` is empty in the web app, which uses
/// the downloaded definition instead.
pub fn glossary_definition(term: &str, built_in_definition: &'static str) -> &'static str {
    built_in_or_downloaded_text(built_in_definition, "term/", term)
}

/// A text file that is compiled into the desktop app but downloaded by the web app. Create one with
/// [`text_file!`].
pub struct DownloadableText {
    pub path: &'static str,
    pub built_in_text: &'static str,
}

impl DownloadableText {
    /// The file's text, which is empty until the download has finished.
    pub fn text(&self) -> &'static str {
        built_in_or_downloaded_text(self.built_in_text, "app/", self.path)
    }
}

/// A [`DownloadableText`], given its path in the calling crate. `web/tool/src/deferred_text.rs` collects the `gallery` and `reference` folders.
#[macro_export]
macro_rules! text_file {
    ($path:literal) => {
        $crate::downloads::DownloadableText {
            path: $path,
            built_in_text: if cfg!(target_arch = "wasm32") {
                ""
            } else {
                include_str!(concat!(env!("CARGO_MANIFEST_DIR"), "/", $path))
            },
        }
    };
}
pub use text_file;

#[cfg(test)]
pub mod tests {
    use super::*;

    /// What every test delivers, because the downloaded texts are shared by all threads.
    pub const FILE: &str = "\u{c}term/quorum\nEnough nodes.\u{c}app/a.txt\none\ntwo\n\u{c}end\n";

    #[test]
    fn a_failed_download_can_be_retried() {
        let lab = catalog::LABS[0];
        mock_pending_download();
        assert_eq!(rule_card(lab), LoadState::Loading);
        for wrong in ["", "<!doctype html>", &FILE[..FILE.len() - 9]] {
            receive_text_bundle(wrong.to_owned());
            assert_eq!(rule_card(lab), LoadState::Failed);
            retry_text_bundle_download();
            assert_eq!(text_bundle_download_status(), LoadState::Loading);
        }
        receive_text_bundle(FILE.to_owned());
        assert!(rule_card(lab).into_ready().is_some());
        assert_eq!(glossary_definition("quorum", ""), "Enough nodes.");
        assert_eq!(glossary_definition("quorum", "A lab's own definition."), "A lab's own definition.");
        assert_eq!(DownloadableText { path: "a.txt", built_in_text: "" }.text(), "one\ntwo\n");
        receive_text_bundle(String::new());
        retry_text_bundle_download();
        assert!(are_downloaded_texts_ready(), "texts that have arrived stay available");
    }
}
