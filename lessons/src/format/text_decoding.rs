//! Decodes a text file, whatever its encoding and line endings.

use chardetng::{EncodingDetector, Iso2022JpDetection, Utf8Detection};
use encoding_rs::{UTF_8, UTF_16BE, UTF_16LE};

/// The signatures of common binary formats, each with a description for error messages.
const BINARY_FILE_SIGNATURES: &[(&[u8], &str)] = &[
    (b"\x89PNG", "a PNG image"),
    (b"\xff\xd8\xff", "a JPEG image"),
    (b"GIF8", "a GIF image"),
    (b"%PDF", "a PDF document"),
    (b"PK\x03\x04", "a compressed file, such as .docx, .odt or .zip"),
    (b"{\\rtf", "an RTF document"),
    (b"\x7fELF", "an executable"),
    (b"MZ", "an executable"),
];

/// The contents of a text file.
pub struct DecodedText {
    /// Its lines end in `\n`.
    pub text: String,
    /// The name of the encoding, such as `windows-1252`, if the file is not Unicode. Such a name is only a guess.
    pub guessed_encoding: Option<&'static str>,
}

impl DecodedText {
    /// # Errors
    /// Fails if the file is not text. The message names its format if that is recognised.
    pub fn new(bytes: &[u8]) -> Result<Self, String> {
        if let Some((_, what)) = BINARY_FILE_SIGNATURES.iter().find(|(begin, _)| bytes.starts_with(begin)) {
            return Err(format!("this is {what}, not a text file"));
        }

        // The tables of the encodings would add a tenth to the web app's first load.
        let (text, encoding, is_malformed) = run::on_demand::call(|| {
            let mut detector = EncodingDetector::new(Iso2022JpDetection::Deny);
            detector.feed(bytes, true);
            detector.guess(None, Utf8Detection::Allow).decode(bytes)
        });
        if is_malformed || text.trim_end_matches('\0').contains('\0') {
            return Err(
                "this file is not text in a known encoding. Save it again with UTF-8 encoding".to_owned()
            );
        }

        Ok(Self {
            text: text.replace("\r\n", "\n").replace('\r', "\n"),
            guessed_encoding: (![UTF_8, UTF_16LE, UTF_16BE].contains(&encoding)).then(|| encoding.name()),
        })
    }
}

/// Returns only the text of a [`DecodedText`].
///
/// # Errors
/// Fails if the file is not text.
pub fn decode_text_file(bytes: &[u8]) -> Result<String, String> {
    DecodedText::new(bytes).map(|decoded| decoded.text)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_encoding_decodes_to_the_same_text() {
        let text = "---\ntitle: Größe – “naïve”\n";
        let marked = format!("\u{feff}{text}");
        let saved: [Vec<u8>; 7] = [
            text.into(),
            marked.as_str().into(),
            text.replace('\n', "\r\n").into(),
            text.replace('\n', "\r").into(),
            marked.encode_utf16().flat_map(u16::to_le_bytes).collect(),
            marked.encode_utf16().flat_map(u16::to_be_bytes).collect(),
            encoding_rs::WINDOWS_1252.encode(text).0.into(),
        ];
        for bytes in saved {
            assert_eq!(decode_text_file(&bytes).as_deref(), Ok(text), "{bytes:?}");
        }
        assert_eq!(decode_text_file(b"").as_deref(), Ok(""));
    }

    #[test]
    fn a_file_that_is_not_text_is_refused_with_the_cause() {
        for (bytes, cause) in [
            (&b"\x89PNG\r\n"[..], "PNG"),
            (b"%PDF-1.7", "PDF"),
            (b"PK\x03\x04x", ".docx"),
            (b"t\0e\0a\0", "encoding"),
            (b"\xff\xfet\0e", "encoding"),
        ] {
            assert!(decode_text_file(bytes).unwrap_err().contains(cause), "{cause}");
        }
    }
}
