//! The library's primitives for binary data: encodings, digests and the bits of floats.

use sha2::Digest;

use super::native::{Args, Native, native};
use crate::fault::{Outcome, unsupported, value_error};
use crate::heap::{Object, Value};
use crate::vm::Vm;

pub const FUNCTIONS: &[Native] = &[
    native("_to_latin1(text)", |vm, args| match vm.scan_str(args[0])? {
        text if text.chars().all(|character| character <= '\u{ff}') => vm.heap.new_bytes(&text),
        _ => value_error("bytes must be in range(0, 256)"),
    }),
    native("_from_latin1(bytes)", |vm, args| {
        read(vm, args[0]).and_then(|bytes| vm.heap.new_str(&latin1(&bytes)))
    }),
    native("_to_utf8(text)", |vm, args| {
        vm.scan_str(args[0]).and_then(|text| vm.heap.new_bytes(&latin1(text.as_bytes())))
    }),
    native("_utf8_chunks(bytes)", utf8_chunks),
    native("_to_hex(bytes)", |vm, args| {
        let nibbles = read(vm, args[0])?.into_iter().flat_map(|byte| [byte >> 4, byte & 15]);
        vm.heap.new_str(&nibbles.filter_map(|nibble| char::from_digit(nibble.into(), 16)).collect::<String>())
    }),
    native("_digest(algorithm, bytes)", |vm, args| {
        let data = read(vm, args[1])?;
        vm.charge(64 + data.len() as u64)?;
        let digest = match &*vm.expect_str(args[0])? {
            "md5" => latin1(&md5::Md5::digest(data)),
            "sha1" => latin1(&sha1::Sha1::digest(data)),
            "sha256" => latin1(&sha2::Sha256::digest(data)),
            "sha512" => latin1(&sha2::Sha512::digest(data)),
            other => return unsupported(&format!("the hash '{other}'")),
        };
        vm.heap.new_bytes(&digest)
    }),
    native("_float_to_bits(number, size)", |vm, args| {
        // The bits of a computed NaN differ between platforms.
        Ok(Value::Int(match (vm.float(args[0])?, args[1]) {
            (number, Value::Int(4)) if number.is_nan() => 0x7fc0 << 16,
            (number, Value::Int(4)) => (number as f32).to_bits().cast_signed().into(),
            (number, _) if number.is_nan() => 0x7ff8 << 48,
            (number, _) => number.to_bits().cast_signed(),
        }))
    }),
    native("_float_from_bits(bits, size)", |vm, args| {
        let bits = vm.index(args[0])?.cast_unsigned();
        Ok(Value::Float(if args[1] == Value::Int(4) {
            f32::from_bits(bits as u32).into()
        } else {
            f64::from_bits(bits)
        }))
    }),
];

fn latin1(bytes: &[u8]) -> String {
    bytes.iter().copied().map(char::from).collect()
}

fn read(vm: &mut Vm, value: Value) -> Outcome<Vec<u8>> {
    let Object::Bytes(text) = vm.heap.get(vm.heap.payload(value)) else {
        return vm.wrong_type("a bytes-like object is required, not '{}'", &[value]);
    };
    let bytes: Vec<_> = text.utf8.chars().map(|character| character as u8).collect();
    vm.charge(bytes.len() as u64 / 2).map(|()| bytes)
}

/// Decodes UTF-8 into pairs of valid text and the number of invalid bytes after it.
fn utf8_chunks(vm: &mut Vm, args: &Args) -> Outcome {
    let mut chunks = Vec::new();
    for chunk in read(vm, args[0])?.utf8_chunks() {
        vm.charge(2)?;
        let pair = vec![vm.heap.new_str(chunk.valid())?, chunk.invalid().len().into()];
        chunks.push(vm.heap.new_tuple(pair));
    }
    Ok(vm.heap.new_list(chunks))
}
