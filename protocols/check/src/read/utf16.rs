//! Transcodes UTF-16 input, which Windows shells write with `>`, to UTF-8.

use std::io::{self, Read};

/// How many bytes of UTF-16 input the decoder reads at a time.
const DECODE_CHUNK_BYTES: usize = 1 << 15;

/// Detects UTF-16 from a byte order mark, or from the alternating zero bytes of ASCII text. Returns whether it is
/// big-endian, or `None` if it is not UTF-16.
fn detect_utf16_endianness(head: &[u8]) -> Option<bool> {
    match head {
        [0xff, 0xfe, ..] | [(9..), 0, (9..), 0, ..] => Some(false),
        [0xfe, 0xff, ..] | [0, (9..), 0, (9..), ..] => Some(true),
        _ => None,
    }
}

/// Wraps `input` so that UTF-16 is converted to UTF-8. Other input passes through unchanged.
///
/// An I/O error during detection is deferred to a later read.
pub(crate) fn transcode_to_utf8(input: &mut dyn Read) -> Box<dyn Read + '_> {
    let mut head = Vec::new();
    // Save any error, to be returned after the head has been read.
    let failure = Read::take(&mut *input, 4).read_to_end(&mut head).err();
    let is_big_endian = detect_utf16_endianness(&head);
    let rest = io::Cursor::new(head).chain(DeferredErrorReader(failure)).chain(input);
    match is_big_endian {
        Some(is_big_endian) => Box::new(Utf16Decoder {
            input: Box::new(rest),
            is_big_endian,
            undecoded_bytes: Vec::new(),
            decoded_text: String::new(),
            returned_byte_count: 0,
        }),
        None => Box::new(rest),
    }
}

/// A reader that returns its error once, if it has one, and is otherwise empty.
struct DeferredErrorReader(Option<io::Error>);

impl Read for DeferredErrorReader {
    fn read(&mut self, _: &mut [u8]) -> io::Result<usize> {
        self.0.take().map_or(Ok(0), Err)
    }
}

struct Utf16Decoder<'a> {
    input: Box<dyn Read + 'a>,
    is_big_endian: bool,
    /// Bytes that do not form a whole character yet.
    undecoded_bytes: Vec<u8>,
    decoded_text: String,
    /// How many bytes of `decoded_text` have been returned.
    returned_byte_count: usize,
}

impl Utf16Decoder<'_> {
    /// Replaces `decoded_text` with the next chunk of input, converted to UTF-8. The result has at least one character, unless
    /// the file has ended.
    fn decode_next_chunk(&mut self) -> io::Result<()> {
        self.decoded_text.clear();
        self.returned_byte_count = 0;
        while self.decoded_text.is_empty() {
            let mut chunk = [0; DECODE_CHUNK_BYTES];
            let read = self.input.read(&mut chunk)?;
            if read == 0 {
                let cut = "this UTF-16 file ends in the middle of a character";
                return if self.undecoded_bytes.is_empty() { Ok(()) } else { Err(io::Error::other(cut)) };
            }
            self.undecoded_bytes.extend_from_slice(&chunk[..read]);
            let unit = if self.is_big_endian { u16::from_be_bytes } else { u16::from_le_bytes };
            let (pairs, _) = self.undecoded_bytes.as_chunks();
            let units: Vec<u16> = pairs.iter().copied().map(unit).collect();
            // Keep a trailing high surrogate until its low surrogate arrives.
            let waits = units.last().is_some_and(|last| (0xd800..0xdc00).contains(last));
            let whole = units.len() - usize::from(waits);
            for char in char::decode_utf16(units[..whole].iter().copied()) {
                let half = "this UTF-16 file contains an unpaired surrogate";
                self.decoded_text.push(char.map_err(|_| io::Error::other(half))?);
            }
            self.undecoded_bytes.drain(..2 * whole);
        }
        Ok(())
    }
}

impl Read for Utf16Decoder<'_> {
    fn read(&mut self, into: &mut [u8]) -> io::Result<usize> {
        if self.returned_byte_count == self.decoded_text.len() {
            self.decode_next_chunk()?;
        }
        let rest = &self.decoded_text.as_bytes()[self.returned_byte_count..];
        let count = rest.len().min(into.len());
        into[..count].copy_from_slice(&rest[..count]);
        self.returned_byte_count += count;
        Ok(count)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(bytes: &[u8]) -> Result<String, String> {
        let mut bytes = bytes;
        let mut text = String::new();
        match transcode_to_utf8(&mut bytes).read_to_string(&mut text) {
            Ok(_) => Ok(text),
            Err(error) => Err(error.to_string()),
        }
    }

    fn wide(text: &str, bytes: impl Fn(u16) -> [u8; 2]) -> Vec<u8> {
        text.encode_utf16().flat_map(bytes).collect()
    }

    #[test]
    fn utf_16_reads_as_utf_8_in_either_order_with_and_without_its_mark() {
        let text = format!("{{:value \"größe 😀\"}}\n{}", "é😀x".repeat(DECODE_CHUNK_BYTES));
        for mark in ["", "\u{feff}"] {
            let marked = format!("{mark}{text}");
            assert_eq!(read(&wide(&marked, u16::to_le_bytes)).unwrap(), marked);
            assert_eq!(read(&wide(&marked, u16::to_be_bytes)).unwrap(), marked);
        }
    }

    #[test]
    fn anything_else_stays_as_it_is() {
        for text in ["", "r", "{}", "größe", "a\0b"] {
            assert_eq!(read(text.as_bytes()).unwrap(), text);
        }
        assert!(read(&[5, 0, 0, 0, 0, 0, 0, 0]).unwrap().starts_with('\u{5}'), "a binary history");
    }

    #[test]
    fn a_truncated_file_is_reported() {
        let whole = wide("[1 2] 😀", u16::to_le_bytes);
        assert!(read(&whole[..whole.len() - 1]).unwrap_err().ends_with("ends in the middle of a character"));
        assert!(read(&whole[..whole.len() - 2]).unwrap_err().ends_with("ends in the middle of a character"));
        let mut half = whole;
        half.extend_from_slice(b" \0");
        half.drain(12..14);
        assert!(read(&half).unwrap_err().ends_with("an unpaired surrogate"));
    }
}
