//! A replacement for the kernel's vDSO, which lets a program read the virtual clocks without stopping.
//!
//! Most of a runtime's system calls would otherwise be clock readings. The tracer leases a few readings at a time to the
//! running process, by writing a [`ClockLease`] into its memory. When they are used up, the vDSO makes the real system call, so a
//! thread that polls the clock still comes back to the tracer.

use nix::libc::{self, c_long};

/// A clock lease: a batch of clock readings that the vDSO may return without a system call. The four words are the number of
/// readings left, the nanoseconds between readings, the last monotonic reading and the last wall clock reading.
pub(super) type ClockLease = [u64; 4];

/// The x86-64 machine code for the fast path of the vDSO's `clock_gettime(edi, rsi)`. It takes the next reading from the
/// [`ClockLease`] that `r8` points to. If none is left or the clock is unsupported, it jumps to the code that follows, which
/// makes the real system call.
#[rustfmt::skip]
const CLOCK_GETTIME_FAST_PATH_CODE: &[u8] = &[
    0x83, 0xff, 0x07,               // cmp edi, 0x7
    0x77, 0x44,                     // ja end
    0xb8, 0xf3, 0x00, 0x00, 0x00,   // mov eax, 0b1111_0011 (the wall and monotonic clocks)
    0x0f, 0xa3, 0xf8,               // bt eax, edi
    0x73, 0x3a,                     // jnc end
    0x49, 0x83, 0x38, 0x00,         // cmp [r8], 0x0
    0x74, 0x34,                     // je end
    0x49, 0xff, 0x08,               // dec [r8]
    0x49, 0x8b, 0x40, 0x08,         // mov rax, [r8+0x8]
    0x49, 0x01, 0x40, 0x10,         // add [r8+0x10], rax
    0x49, 0x01, 0x40, 0x18,         // add [r8+0x18], rax
    0x49, 0x8b, 0x40, 0x10,         // mov rax, [r8+0x10]
    0xb9, 0x21, 0x00, 0x00, 0x00,   // mov ecx, 0b0010_0001 (the wall clocks)
    0x0f, 0xa3, 0xf9,               // bt ecx, edi
    0x49, 0x0f, 0x42, 0x40, 0x18,   // cmovc rax, [r8+0x18]
    0x31, 0xd2,                     // xor edx, edx
    0xb9, 0x00, 0xca, 0x9a, 0x3b,   // mov ecx, 1_000_000_000
    0x48, 0xf7, 0xf1,               // div rcx
    0x48, 0x89, 0x06,               // mov [rsi], rax
    0x48, 0x89, 0x56, 0x08,         // mov [rsi+0x8], rdx
    0x31, 0xc0,                     // xor eax, eax
    0xc3,                           // ret
];

/// The functions that the vDSO exports, each with the system call that it falls back to. Some runtimes expect all of them
/// whenever there is a vDSO.
const VDSO_SYMBOLS_AND_SYSCALLS: [(&str, c_long); 4] = [
    ("__vdso_clock_gettime", libc::SYS_clock_gettime),
    ("__vdso_gettimeofday", libc::SYS_gettimeofday),
    ("__vdso_time", libc::SYS_time),
    ("__vdso_getcpu", libc::SYS_getcpu),
];
/// The vDSO's library name (soname) and the ELF hash of that name.
const SONAME_AND_HASH: (&str, u64) = ("linux-vdso.so.1", 0x0dee_bfa1);
/// The symbol version of the exported functions, and the ELF hash of its name.
const SYMBOL_VERSION_NAME_AND_HASH: (&str, u64) = ("LINUX_2.6", 0x03ae_75f6);

// The layout of the image, which starts with the ELF header and two program headers.
const DYNAMIC_SECTION_OFFSET: u64 = 0xb0;
const SYMBOL_TABLE_OFFSET: u64 = 0x150;
const HASH_TABLE_OFFSET: u64 = 0x1c8;
const SYMBOL_VERSIONS_OFFSET: u64 = 0x1e8;
const VERDEF_OFFSET: u64 = 0x1f8;
const STRING_TABLE_OFFSET: u64 = 0x230;
const CODE_OFFSET: u64 = 0x290;
const VDSO_IMAGE_SIZE_BYTES: u64 = 0x310;
const SYMBOL_BYTES: u64 = 24;

// Tags in the dynamic section.
const DT_NULL: u64 = 0;
const DT_HASH: u64 = 4;
const DT_STRTAB: u64 = 5;
const DT_SYMTAB: u64 = 6;
const DT_STRSZ: u64 = 10;
const DT_SYMENT: u64 = 11;
const DT_SONAME: u64 = 14;
const DT_VERSYM: u64 = 0x6fff_fff0;
const DT_VERDEF: u64 = 0x6fff_fffc;
const DT_VERDEFNUM: u64 = 0x6fff_fffd;
/// The `st_info` value of an ELF symbol that is a global function (`STB_GLOBAL` and `STT_FUNC`).
const GLOBAL_FUNC_SYMBOL_INFO: u64 = 0x12;

/// Builds the replacement vDSO, a minimal ELF shared library. Its `clock_gettime` avoids a system call by using a [`ClockLease`],
/// a batch of virtual clock readings that the tracer writes at `lease_address`.
pub(super) fn build_elf_image(lease_address: u64) -> Vec<u8> {
    let mut strings = format!("\0{}\0{}\0", SONAME_AND_HASH.0, SYMBOL_VERSION_NAME_AND_HASH.0).into_bytes();
    let mut symbols = vec![0; SYMBOL_BYTES as usize];
    let mut code = Vec::new();
    for (name, number) in VDSO_SYMBOLS_AND_SYSCALLS {
        // The name, kind, visibility, section, address and size.
        let (name_offset, address) = (strings.len() as u64, CODE_OFFSET + code.len() as u64);
        symbols.extend(pack_little_endian(&[
            (name_offset, 4),
            (GLOBAL_FUNC_SYMBOL_INFO, 1),
            (0, 1),
            (1, 2),
            (address, 8),
            (0, 8),
        ]));
        strings.extend(name.bytes().chain([0]));
        if number == libc::SYS_clock_gettime {
            code.extend([0x49, 0xb8].into_iter().chain(lease_address.to_le_bytes())); // mov r8, lease_address
            code.extend(CLOCK_GETTIME_FAST_PATH_CODE);
        }
        code.extend([0xb8].into_iter().chain((number as u32).to_le_bytes())); // mov eax, number
        code.extend([0x0f, 0x05, 0xc3]); // syscall; ret
    }
    let dynamic = [
        [DT_HASH, HASH_TABLE_OFFSET],
        [DT_STRTAB, STRING_TABLE_OFFSET],
        [DT_SYMTAB, SYMBOL_TABLE_OFFSET],
        [DT_STRSZ, strings.len() as u64],
        [DT_SYMENT, SYMBOL_BYTES],
        [DT_SONAME, 1],
        [DT_VERSYM, SYMBOL_VERSIONS_OFFSET],
        [DT_VERDEF, VERDEF_OFFSET],
        [DT_VERDEFNUM, 2],
        [DT_NULL, 0],
    ];
    let dynamic: Vec<u8> = dynamic.as_flattened().iter().flat_map(|word| word.to_le_bytes()).collect();
    // One bucket and five symbols, including the null symbol. The bucket's chain visits symbols 1 to 4.
    let hash_table = [1, 5, 1, 0, 2, 3, 4, 0].map(u32::to_le_bytes).concat();

    let mut image = elf_header();
    image.extend(program_header(libc::PT_LOAD, libc::PF_R | libc::PF_X, 0, VDSO_IMAGE_SIZE_BYTES));
    image.extend(program_header(libc::PT_DYNAMIC, libc::PF_R, DYNAMIC_SECTION_OFFSET, dynamic.len() as u64));
    image.resize(VDSO_IMAGE_SIZE_BYTES as usize, 0);
    for (offset, part) in [
        (DYNAMIC_SECTION_OFFSET, dynamic),
        (SYMBOL_TABLE_OFFSET, symbols),
        (HASH_TABLE_OFFSET, hash_table),
        (SYMBOL_VERSIONS_OFFSET, [0, 2, 2, 2, 2].map(u16::to_le_bytes).concat()),
        (VERDEF_OFFSET, encode_verdef_section()),
        (STRING_TABLE_OFFSET, strings),
        (CODE_OFFSET, code),
    ] {
        image[offset as usize..][..part.len()].copy_from_slice(&part);
    }
    image
}

/// Encodes the vDSO's ELF version definitions: index 1 for the library itself and index 2 for `LINUX_2.6`. It assumes that their
/// names come first in the string table.
fn encode_verdef_section() -> Vec<u8> {
    // The format, flags, index, number of names, hash, offsets of the name and the next definition; then the only name.
    let definition = |flags, index, hash, next, name| {
        pack_little_endian(&[
            (1, 2),
            (flags, 2),
            (index, 2),
            (1, 2),
            (hash, 4),
            (20, 4),
            (next, 4),
            (name, 4),
            (0, 4),
        ])
    };
    [
        definition(1, 1, SONAME_AND_HASH.1, 28, 1),
        definition(0, 2, SYMBOL_VERSION_NAME_AND_HASH.1, 0, SONAME_AND_HASH.0.len() as u64 + 2),
    ]
    .concat()
}

fn elf_header() -> Vec<u8> {
    // 64-bit, little-endian, version 1.
    let mut header = b"\x7fELF\x02\x01\x01\0\0\0\0\0\0\0\0\0".to_vec();
    // The type, machine, version, entry point, offsets of the program and section headers, and flags.
    header.extend(pack_little_endian(&[
        (libc::ET_DYN.into(), 2),
        (libc::EM_X86_64.into(), 2),
        (1, 4),
        (0, 8),
        (64, 8),
        (0, 8),
        (0, 4),
    ]));
    // This header's size, the size and count of the program headers and of the section headers, and the section of names.
    header.extend(pack_little_endian(&[(64, 2), (56, 2), (2, 2), (64, 2), (0, 2), (0, 2)]));
    header
}

/// Encodes an ELF program header for a segment whose virtual address equals its offset in the image.
fn program_header(kind: u32, permissions: u32, offset: u64, size: u64) -> Vec<u8> {
    pack_little_endian(&[
        (kind.into(), 4),
        (permissions.into(), 4),
        (offset, 8),
        (offset, 8),
        (offset, 8),
        (size, 8),
        (size, 8),
        (8, 8),
    ])
}

/// Concatenates little-endian fields, each given as a value and a width in bytes.
fn pack_little_endian(fields: &[(u64, usize)]) -> Vec<u8> {
    fields.iter().flat_map(|&(value, width)| value.to_le_bytes().into_iter().take(width)).collect()
}
