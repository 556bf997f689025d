//! Decodes text files in UTF-8 or UTF-16, with or without a byte order mark, and with any line endings.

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

/// Decodes a file's bytes and normalises line endings to `\n`.
///
/// # Errors
/// Fails if the file is not text. The message names its format if that is recognised.
pub fn decode_text_file(bytes: &[u8]) -> Result<String, String> {
    if let Some((_, what)) = BINARY_FILE_SIGNATURES.iter().find(|(begin, _)| bytes.starts_with(begin)) {
        return Err(format!("this is {what}, not a text file"));
    }
    let text = match bytes {
        [0xff, 0xfe, rest @ ..] => decode_utf16_bytes(rest, u16::from_le_bytes),
        [0xfe, 0xff, rest @ ..] => decode_utf16_bytes(rest, u16::from_be_bytes),
        [b' '..=b'~', 0, b' '..=b'~', 0, ..] => decode_utf16_bytes(bytes, u16::from_le_bytes),
        [0, b' '..=b'~', 0, b' '..=b'~', ..] => decode_utf16_bytes(bytes, u16::from_be_bytes),
        _ => std::str::from_utf8(bytes).ok().map(str::to_owned),
    };
    let text = text.ok_or("this file is not UTF-8 text. Save it again with UTF-8 encoding")?;
    let text = text.strip_prefix('\u{feff}').unwrap_or(&text);
    Ok(if text.contains('\r') { text.replace("\r\n", "\n").replace('\r', "\n") } else { text.to_owned() })
}

/// Like [`decode_text_file`], but reads text that is not Unicode as Windows-1252, which older editors write.
///
/// # Errors
/// Fails if the file is not text.
pub fn decode_program_file(bytes: &[u8]) -> Result<String, String> {
    const FROM_0X80: &str = "€\u{81}‚ƒ„…†‡ˆ‰Š‹Œ\u{8d}Ž\u{8f}\u{90}‘’“”•–—˜™š›œ\u{9d}žŸ";
    decode_text_file(bytes).or_else(|error| {
        let is_binary = BINARY_FILE_SIGNATURES.iter().any(|(begin, _)| bytes.starts_with(begin))
            || bytes.iter().any(|byte| byte.is_ascii_control() && !byte.is_ascii_whitespace());
        if is_binary {
            return Err(error);
        }

        let special = |byte: u8| FROM_0X80.chars().nth(byte.checked_sub(0x80)?.into());
        // Such an editor leaves the byte order mark of a file that was once UTF-8.
        let bytes = bytes.strip_prefix(b"\xef\xbb\xbf").unwrap_or(bytes);
        let text: String = bytes.iter().map(|byte| special(*byte).unwrap_or(char::from(*byte))).collect();
        decode_text_file(text.as_bytes())
    })
}

fn decode_utf16_bytes(bytes: &[u8], to_code_unit: fn([u8; 2]) -> u16) -> Option<String> {
    let (pairs, rest) = bytes.as_chunks::<2>();
    let units = pairs.iter().map(|pair| to_code_unit(*pair));
    let text: Option<String> = char::decode_utf16(units).collect::<Result<_, _>>().ok();
    text.filter(|_| rest.is_empty())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_encoding_decodes_to_the_same_text() {
        let text = "---\ntitle: Ü\n";
        let little: Vec<u8> = text.encode_utf16().flat_map(u16::to_le_bytes).collect();
        let big: Vec<u8> = text.encode_utf16().flat_map(u16::to_be_bytes).collect();
        let saved: [Vec<u8>; 7] = [
            text.into(),
            [b"\xef\xbb\xbf", text.as_bytes()].concat(),
            text.replace('\n', "\r\n").into(),
            text.replace('\n', "\r").into(),
            [b"\xff\xfe", &little[..]].concat(),
            [b"\xfe\xff", &big[..]].concat(),
            little.clone(),
        ];
        for bytes in saved {
            assert_eq!(decode_text_file(&bytes).as_deref(), Ok(text), "{bytes:?}");
        }
        assert!(decode_text_file(&little[..little.len() - 1]).is_err());
    }

    #[test]
    fn binary_formats_are_named_in_the_error() {
        for (bytes, what) in [
            (&b"\x89PNG\r\n"[..], "PNG"),
            (b"%PDF-1.7", "PDF"),
            (b"PK\x03\x04x", ".docx"),
            (b"\xe4\xf6", "UTF-8"),
        ] {
            assert!(decode_text_file(bytes).unwrap_err().contains(what), "{what}");
        }
        assert_eq!(decode_text_file(b"").as_deref(), Ok(""));
    }
}
