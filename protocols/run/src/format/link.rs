//! Encodes a run and a moment as a link. The link is one format character followed by the run's text in unpadded
//! base64url. The text is deflated if that makes it shorter.
//!
//! Links are untrusted input, so their length, their inflated size and the parsed run all have limits.

use crate::format::text_format::{MAX_RUN_TEXT_BYTES, ParseRunError};
use crate::run::{ParsedRun, Run};
use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use sim::lab::LabList;
use sim::time::RunPosition;

/// The first character of an uncompressed link.
const UNCOMPRESSED_PREFIX: char = '1';
/// The first character of a link whose run text is compressed with DEFLATE.
const DEFLATED_PREFIX: char = '2';
/// The maximum length of a link, in characters: the encoded size of the longest text without compression.
pub const MAX_LINK_CHARS: usize = MAX_RUN_TEXT_BYTES / 3 * 4 + 8;

/// A link that cannot be opened.
#[derive(Clone, Debug, PartialEq, thiserror::Error)]
pub enum DecodeLinkError {
    /// The URL has no fragment, or the fragment is empty.
    #[error("this link contains no run, because the part after the # is missing. Copy the whole address")]
    Empty,
    /// The link's first character, which identifies its encoding, is not one that this version knows.
    #[error(
        "this link uses an unknown format (it starts with “{0}”). A newer version of Potholes may be able to open it"
    )]
    Version(char),
    /// The text after the link's format character is not valid base64url.
    #[error("this link is damaged: it is truncated or contains invalid characters. Copy the whole address")]
    InvalidBase64,
    /// The link's compressed content cannot be decompressed.
    #[error("this link is damaged and cannot be decompressed. Copy the whole address")]
    DecompressionFailed,
    /// The decoded content of the link is not valid UTF-8.
    #[error("this link is damaged and does not contain valid text. Copy the whole address")]
    InvalidUtf8,
    /// The link or its decompressed text exceeds the size limit.
    #[error("this link is too long. A run is limited to {} kB of text", MAX_RUN_TEXT_BYTES / 1024)]
    TooLong,
    /// The text is not a valid run.
    #[error("the run in this link is not valid: {0}")]
    Run(#[from] ParseRunError),
}

impl Run {
    /// Encodes this run as a URL fragment, without the `#`. The link opens at the position `shown`. `digest` is an optional short
    /// hash of the trace at that position, which reveals whether a replay has diverged.
    pub fn to_link(&self, shown: RunPosition, digest: Option<u64>) -> String {
        let text = self.to_text(Some(shown), digest);
        let packed = miniz_oxide::deflate::compress_to_vec(text.as_bytes(), 9);
        let (version, bytes) = if packed.len() < text.len() {
            (DEFLATED_PREFIX, packed.as_slice())
        } else {
            (UNCOMPRESSED_PREFIX, text.as_bytes())
        };
        let mut link = String::from(version);
        URL_SAFE_NO_PAD.encode_string(bytes, &mut link);
        link
    }

    /// Opens a link to a run of one of `labs`, in any form that [`url_payload`] accepts. Options such as `&present` are left
    /// to the UI. Pass pasted text through [`crate::format::pasted_link::extract_link`] first.
    ///
    /// # Errors
    /// Fails if the link is damaged, too long or not a valid run.
    pub fn from_link(text: &str, labs: &LabList) -> Result<ParsedRun, DecodeLinkError> {
        // A truncated link fails to inflate, but an uncompressed one still decodes and needs the extra check.
        let parse = if encoded_run_without_options(text).starts_with(UNCOMPRESSED_PREFIX) {
            Run::parse_checking_truncation
        } else {
            Run::parse
        };
        Ok(parse(&decode_run_text(text)?, labs)?)
    }
}

/// Returns the part of a URL that describes a run: the fragment after `#`, or the query after `?r=` (which, unlike a
/// fragment, is sent to the server). A URL with neither gives an empty string. Any other text is returned as is.
pub fn url_payload(link: &str) -> &str {
    let link = link.trim();
    let (page, words) = link.rsplit_once('#').unwrap_or((link, ""));
    match page.split_once("?r=") {
        _ if !words.is_empty() => words,
        Some((_, words)) => words,
        None if page.len() < link.len() || page.contains("://") => "",
        None => page,
    }
}

/// Returns the encoded run in a link, without options such as `&present`.
pub fn encoded_run_without_options(link: &str) -> &str {
    let is_run = |word: &&str| !word.contains('=') && !matches!(*word, "" | "embed" | "present" | "play");
    url_payload(link).split('&').find(is_run).unwrap_or_default()
}

/// Decodes a link into the text of a run.
///
/// # Errors
/// Fails if the link is damaged or too long.
pub fn decode_run_text(link: &str) -> Result<String, DecodeLinkError> {
    let body = encoded_run_without_options(link);
    if body.len() > MAX_LINK_CHARS {
        return Err(DecodeLinkError::TooLong);
    }
    let mut chars = body.chars();
    let version = chars.next().ok_or(DecodeLinkError::Empty)?;
    if version != UNCOMPRESSED_PREFIX && version != DEFLATED_PREFIX {
        return Err(DecodeLinkError::Version(version));
    }
    let bytes = URL_SAFE_NO_PAD.decode(chars.as_str()).map_err(|_| DecodeLinkError::InvalidBase64)?;
    let bytes = if version == UNCOMPRESSED_PREFIX { bytes } else { inflate(&bytes)? };
    if bytes.len() > MAX_RUN_TEXT_BYTES {
        return Err(DecodeLinkError::TooLong);
    }
    String::from_utf8(bytes).map_err(|_| DecodeLinkError::InvalidUtf8)
}

fn inflate(bytes: &[u8]) -> Result<Vec<u8>, DecodeLinkError> {
    use miniz_oxide::inflate::{TINFLStatus, decompress_to_vec_with_limit};
    decompress_to_vec_with_limit(bytes, MAX_RUN_TEXT_BYTES).map_err(|error| match error.status {
        TINFLStatus::HasMoreOutput => DecodeLinkError::TooLong,
        _ => DecodeLinkError::DecompressionFailed,
    })
}
