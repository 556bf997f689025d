//! Packs a program's files into a zip archive. They are small, so they are not compressed.

use sim::code::files::FileSpan;

/// The version that is needed to unpack (2.0), the flag for UTF-8 names, no compression, and midnight on 1 January 1980.
const ENTRY_FORMAT: [u8; 10] = [20, 0, 0, 8, 0, 0, 0, 0, 0x21, 0];

fn crc32(bytes: &[u8]) -> u32 {
    let shift = |crc: u32, _| if crc & 1 == 1 { (crc >> 1) ^ 0xedb8_8320 } else { crc >> 1 };
    !bytes.iter().fold(u32::MAX, |crc, byte| (0..8).fold(crc ^ u32::from(*byte), shift))
}

/// The limits on a program keep every size and count within its field.
pub(super) fn pack(files: &[FileSpan<'_>]) -> Vec<u8> {
    let (mut archive, mut directory) = (Vec::new(), Vec::new());
    let length = |bytes: &[u8]| (bytes.len() as u32).to_le_bytes();
    for file in files {
        let (name, text) = (file.name.as_bytes(), file.text.as_bytes());
        let (crc, size) = (crc32(text).to_le_bytes(), length(text));
        let entry = [&ENTRY_FORMAT[..], &crc, &size, &size, &length(name)[..2], &[0; 2]].concat();
        directory.extend([&b"PK\x01\x02\x14\0"[..], &entry, &[0; 10], &length(&archive), name].concat());
        archive.extend([&b"PK\x03\x04"[..], &entry, name, text].concat());
    }
    let count = (files.len() as u16).to_le_bytes();
    let end = [&b"PK\x05\x06\0\0\0\0"[..], &count, &count, &length(&directory), &length(&archive), &[0; 2]]
        .concat();
    [archive, directory, end].concat()
}

#[cfg(test)]
mod tests {
    #[test]
    fn an_archive_has_the_bytes_that_python_writes() {
        let archive = super::pack(&sim::code::files::spans("# ==> é.py <==\nx = 1\n\n# ==> ü.py <==\n"));
        let hex: Vec<String> = archive.iter().map(|byte| format!("{byte:02x}")).collect();
        assert_eq!(
            hex.concat(),
            "504b0304140000080000000021003b89f68b060000000600000005000000c3a92e707978203d20310a504b0304\
             1400000800000000210000000000000000000000000005000000c3bc2e7079504b010214001400000800000000\
             21003b89f68b0600000006000000050000000000000000000000000000000000c3a92e7079504b010214001400\
             0008000000002100000000000000000000000000050000000000000000000000000029000000c3bc2e7079504b\
             05060000000002000200660000004c0000000000"
        );
    }
}
