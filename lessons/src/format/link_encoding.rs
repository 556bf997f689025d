//! Encodes text for use in a link: deflated if that is shorter, then as URL-safe Base64. The format and the size limits are the
//! same as for a run's link.

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;

/// Encodes `text` as a URL-safe string.
pub fn encode_text_for_url(text: &str) -> String {
    let packed = miniz_oxide::deflate::compress_to_vec(text.as_bytes(), 9);
    let (version, bytes) =
        if packed.len() < text.len() { ('2', packed.as_slice()) } else { ('1', text.as_bytes()) };
    let mut encoded = String::from(version);
    URL_SAFE_NO_PAD.encode_string(bytes, &mut encoded);
    encoded
}

/// Decodes a string that [`encode_text_for_url`] produced.
///
/// # Errors
/// Fails if the string is corrupt or its contents exceed a link's size limit.
pub fn decode_text_from_url(encoded: &str) -> Result<String, String> {
    run::format::link::decode_run_text(encoded).map_err(|error| error.to_string())
}

/// Decodes percent-encoded text. A `%` that is not followed by two hex digits is kept as it is.
pub fn percent_decode(text: &str) -> String {
    percent_encoding::percent_decode_str(text).decode_utf8_lossy().into_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn text_round_trips_and_a_zip_bomb_is_rejected() {
        for text in ["x", "---\ntitle: # & = Ü\n---\n", &"tea ".repeat(5_000)] {
            let word = encode_text_for_url(text);
            assert!(word.chars().all(|c| c.is_ascii_alphanumeric() || "-_".contains(c)));
            assert_eq!(decode_text_from_url(&word).as_deref(), Ok(text));
        }
        assert!(
            decode_text_from_url(&encode_text_for_url(&"0".repeat(3_000_000)))
                .unwrap_err()
                .contains("too long")
        );
        assert!(decode_text_from_url("2%%%").is_err() && decode_text_from_url("").is_err());
    }
}
