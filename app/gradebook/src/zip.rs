//! Lists and unpacks the files in a zip archive, without loading the archive. An entry's name is only a label, never a path to write to.

use std::fs::File;
use std::io::{self, Read, Write};

use rawzip::extra_fields::ExtraFieldId;
use rawzip::{CompressionMethod, FileReader, ZipArchive, ZipArchiveEntryWayfinder, ZipFileHeaderRecord};

const DAMAGED: &str = "the zip file is damaged or incomplete. Download it again";

pub(crate) struct Archive(ZipArchive<FileReader>);

/// A file in an archive.
pub(crate) struct Entry {
    /// The path in the archive, with `/` between its parts.
    pub name: String,
    pub is_symlink: bool,
    is_encrypted: bool,
    method: CompressionMethod,
    location: ZipArchiveEntryWayfinder,
}

impl Archive {
    pub fn open(file: File) -> Result<Self, String> {
        let mut buffer = vec![0; rawzip::RECOMMENDED_BUFFER_SIZE];
        Ok(Self(ZipArchive::from_file(file, &mut buffer).map_err(|_| DAMAGED)?))
    }

    /// Calls `visit` with each file, without unpacking it. Stops at the first error.
    pub fn list(&self, mut visit: impl FnMut(Entry) -> Result<(), String>) -> Result<(), String> {
        let mut buffer = vec![0; rawzip::MAX_CENTRAL_DIRECTORY_RECORD_SIZE];
        let mut headers = self.0.entries(&mut buffer);
        let mut count = 0;
        while let Some(header) = headers.next_entry().map_err(|_| DAMAGED)? {
            count += 1;
            let name = decode_name(&header).replace('\\', "/");
            if name.ends_with('/') {
                continue;
            }
            let parts: Vec<&str> = name.split('/').filter(|part| !matches!(*part, "" | ".")).collect();
            visit(Entry {
                name: parts.join("/"),
                is_symlink: header.mode().is_symlink(),
                is_encrypted: header.flags().is_encrypted(),
                method: header.compression_method(),
                location: header.wayfinder(),
            })?;
        }
        if count < self.0.entries_hint() { Err(DAMAGED.to_owned()) } else { Ok(()) }
    }

    /// Writes the entry's contents to `output`, but never more than [`Entry::size`].
    pub fn unpack(&self, entry: &Entry, output: &mut impl Write) -> Result<(), String> {
        if entry.is_encrypted {
            return Err("the zip file has a password. Unpack it first".to_owned());
        }
        let contents = self.0.get_entry(entry.location).map_err(|_| DAMAGED)?;
        let reader: Box<dyn Read + '_> = match entry.method {
            CompressionMethod::STORE => Box::new(contents.reader()),
            CompressionMethod::DEFLATE => Box::new(flate2::read::DeflateDecoder::new(contents.reader())),
            _ => {
                return Err("the zip file uses an unsupported compression method. Unpack it first".to_owned());
            }
        };

        match io::copy(&mut contents.verifying_reader(reader.take(entry.size())), output) {
            Ok(_) => Ok(()),
            Err(error) if error.kind() == io::ErrorKind::StorageFull => {
                Err("the disk for temporary files is full. Free some space and try again".to_owned())
            }
            Err(_) => Err(DAMAGED.to_owned()),
        }
    }
}

impl Entry {
    /// The unpacked size that the archive declares, in bytes.
    pub fn size(&self) -> u64 {
        self.location.uncompressed_size_hint()
    }

    /// The number of bytes that unpacking reads or writes, whichever is more. Entries can overlap, so both need a limit.
    pub fn cost(&self) -> u64 {
        self.size().max(self.location.compressed_size_hint())
    }
}

/// Many programs write UTF-8 names without saying so. Windows Explorer and 7-Zip write the format's default, code page 437.
fn decode_name(header: &ZipFileHeaderRecord<'_>) -> String {
    const FROM_0X80: &str = "ÇüéâäàåçêëèïîìÄÅÉæÆôöòûùÿÖÜ¢£¥₧ƒáíóúñÑªº¿⌐¬½¼¡«»░▒▓│┤╡╢╖╕╣║╗╝╜╛┐\
                             └┴┬├─┼╞╟╚╔╩╦╠═╬╧╨╤╥╙╘╒╓╫╪┘┌█▄▌▐▀αßΓπΣσµτΦΘΩδ∞φε∩≡±≥≤⌠⌡÷≈°∙·√ⁿ²■\u{a0}";
    /// A version and a checksum precede the name in the extra field.
    const UNICODE_NAME_OFFSET: usize = 5;

    let path = header.file_path();
    let in_field = header.extra_fields().find(|(id, _)| *id == ExtraFieldId::INFO_ZIP_UNICODE_PATH);
    let in_field =
        in_field.and_then(|(_, field)| field.get(UNICODE_NAME_OFFSET..)).filter(|name| !name.is_empty());
    if let Some(name) =
        in_field.into_iter().chain([path.as_bytes()]).find_map(|name| str::from_utf8(name).ok())
    {
        return name.to_owned();
    }

    let special = |byte: u8| FROM_0X80.chars().nth(byte.checked_sub(0x80)?.into());
    path.as_bytes().iter().map(|byte| special(*byte).unwrap_or(char::from(*byte))).collect()
}
