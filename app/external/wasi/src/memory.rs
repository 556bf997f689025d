//! Bounds-checked access to a module's memory.

use crate::StopReason;

/// A module's memory during one WASI call. Addresses and lengths come from 32-bit values, so sums of them cannot overflow.
pub(crate) struct GuestMemory<'a> {
    bytes: &'a mut [u8],
    /// The number of bytes read or written so far, which the module pays for in fuel.
    pub bytes_accessed: u64,
}

impl<'a> GuestMemory<'a> {
    pub fn new(bytes: &'a mut [u8]) -> Self {
        Self { bytes, bytes_accessed: 0 }
    }

    pub fn slice(&mut self, address: u64, length: u64) -> Result<&mut [u8], StopReason> {
        self.bytes_accessed += length;
        let index = |address| usize::try_from(address).map_err(|_| StopReason::BadPointer);
        self.bytes.get_mut(index(address)?..index(address + length)?).ok_or(StopReason::BadPointer)
    }

    /// Reads an unsigned integer of `WIDTH` bytes.
    pub fn read<const WIDTH: usize>(&mut self, address: u64) -> Result<u64, StopReason> {
        let mut bytes = [0; 8];
        bytes[..WIDTH].copy_from_slice(self.slice(address, WIDTH as u64)?);
        Ok(u64::from_le_bytes(bytes))
    }

    /// Writes an unsigned integer of `WIDTH` bytes.
    pub fn write<const WIDTH: usize>(&mut self, address: u64, value: u64) -> Result<(), StopReason> {
        self.slice(address, WIDTH as u64)?.copy_from_slice(&value.to_le_bytes()[..WIDTH]);
        Ok(())
    }

    /// Returns the buffer that an entry in an array of `iovec`s points to.
    pub fn io_buffer(&mut self, array: u64, index: u64) -> Result<&mut [u8], StopReason> {
        let entry = array + 8 * index;
        let (address, length) = (self.read::<4>(entry)?, self.read::<4>(entry + 4)?);
        self.slice(address, length)
    }

    /// Writes the number of strings, and the space that [`Self::write_strings`] needs for their text.
    pub fn write_string_sizes(
        &mut self,
        strings: &[String],
        count: u64,
        size: u64,
    ) -> Result<(), StopReason> {
        self.write::<4>(count, strings.len() as u64)?;
        self.write::<4>(size, strings.iter().map(|string| string.len() as u64 + 1).sum())
    }

    /// Writes null-terminated strings to `text`, and their addresses to `pointers`.
    pub fn write_strings(
        &mut self,
        strings: &[String],
        pointers: u64,
        mut text: u64,
    ) -> Result<(), StopReason> {
        for (index, string) in (0..).zip(strings) {
            let length = string.len() as u64;
            self.write::<4>(pointers + 4 * index, text)?;
            self.slice(text, length)?.copy_from_slice(string.as_bytes());
            self.write::<1>(text + length, 0)?;
            text += length + 1;
        }
        Ok(())
    }
}
