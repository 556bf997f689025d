//! Prepares a freshly loaded executable by rewriting its initial stack.
//!
//! The stack holds the argument count, the argument pointers, a null, the environment pointers, a null, and the auxiliary
//! vector of key-value pairs, which ends with a zero key.

use nix::libc;

use super::tracee::{Result, Tracee};
use super::{runtimes, vdso};
use crate::Error;
use crate::random::Random;

/// The value of the code segment register (`cs`) in a 64-bit process.
const USER_CS_64_BIT: u64 = 0x33;

/// Makes a newly loaded executable deterministic. Replaces its vDSO and the kernel's `AT_RANDOM` bytes, and adds command-line
/// flags for its language runtime. Returns the address at which the new vDSO expects its [`vdso::ClockLease`], a batch of virtual
/// clock readings.
pub(super) fn patch_exec_image(tracee: Tracee, entropy: &mut Random) -> Result<u64> {
    let mut registers = tracee.registers()?;
    if registers.cs != USER_CS_64_BIT {
        return Err(Error::UnsupportedSyscall { syscall: "execve", feature: "a 32-bit executable" }.into());
    }
    let (mut table, auxiliary_start) = read_initial_stack(tracee, registers.rsp)?;
    // The lease and the flags take the place of the end of the table, which moves down to make room.
    let lease_address = registers.rsp + 8 * table.len() as u64 - size_of::<vdso::ClockLease>() as u64;
    for entry in table[auxiliary_start..].as_chunks_mut::<2>().0 {
        match entry[0] {
            libc::AT_RANDOM => tracee.write(entry[1], &entropy.bytes(16))?,
            // Without a vDSO, the program makes a system call for each clock reading, which is only slower.
            libc::AT_SYSINFO_EHDR
                if tracee.write_code(entry[1], &vdso::build_elf_image(lease_address)).is_err() =>
            {
                entry[0] = libc::AT_IGNORE;
            }
            _ => {}
        }
    }

    let mut table_end = lease_address;
    for (index, flag) in runtimes::runtime_flags_for_executable(&tracee.executable()).iter().enumerate() {
        table_end -= flag.len() as u64 + 1;
        tracee.write(table_end, format!("{flag}\0").as_bytes())?;
        table.insert(2 + index, table_end);
        table[0] += 1;
    }
    registers.rsp = (table_end - 8 * table.len() as u64) & !15;
    tracee.write_words(registers.rsp, &table)?;
    tracee.set_registers(registers)?;
    Ok(lease_address)
}

/// Reads a new program's initial stack at `address`: the argument count, the argument and environment pointers, and the auxiliary
/// vector. Returns these 8-byte words and the index at which the auxiliary vector starts.
fn read_initial_stack(tracee: Tracee, address: u64) -> Result<(Vec<u64>, usize)> {
    let mut table = Vec::new();
    let read_next = |table: &mut Vec<u64>| -> Result<u64> {
        let word = tracee.read_word(address + 8 * table.len() as u64)?;
        table.push(word);
        Ok(word)
    };
    read_next(&mut table)?;
    while read_next(&mut table)? != 0 {}
    while read_next(&mut table)? != 0 {}
    let auxiliary_start = table.len();
    loop {
        let (key, _value) = (read_next(&mut table)?, read_next(&mut table)?);
        if key == libc::AT_NULL {
            return Ok((table, auxiliary_start));
        }
    }
}
