//! The order of a module's functions, for brotli: it makes least of what resembles its neighbours.
//!
//! `wasm-opt` sorts functions by name. That brings together what was compiled from one source for many types, but among these it
//! goes by the hash at the end of each name. Here the function's length takes the hash's place: those of one length mostly differ in
//! a few numbers only.

use wasmparser::{BinaryReaderError, KnownCustom, Name, Parser, Payload, TypeRef};

/// A Rust function's name ends in this and so many hexadecimal digits.
const BEFORE_HASH: &str = "::h";
const DIGITS: usize = 16;

/// The same module, in which each hash is replaced by the function's length and its index, which keeps names apart.
///
/// # Errors
/// If it is no module.
pub fn named_by_length(module: &[u8]) -> Result<Vec<u8>, BinaryReaderError> {
    let mut renamed = module.to_vec();
    // By index: imported functions come first, and have no length.
    let mut lengths: Vec<usize> = Vec::new();
    for part in Parser::new(0).parse_all(module) {
        match part? {
            Payload::ImportSection(imports) => {
                for import in imports.into_imports() {
                    lengths.extend(matches!(import?.ty, TypeRef::Func(_)).then_some(0));
                }
            }
            Payload::CodeSectionEntry(body) => lengths.push(body.as_bytes().len()),
            Payload::CustomSection(section) => {
                let KnownCustom::Name(names) = section.as_known() else { continue };
                for names in names {
                    let Name::Function(functions) = names? else { continue };
                    for function in functions {
                        let wasmparser::Naming { index, name } = function?;
                        let (Some(hash), Some(length)) = (hash_of(name), lengths.get(index as usize)) else {
                            continue;
                        };
                        // Names are pieces of the module itself.
                        let at = hash.as_ptr().addr() - module.as_ptr().addr();
                        let key = format!("{:08x}{index:08x}", u32::try_from(*length).unwrap_or(u32::MAX));
                        renamed[at..at + DIGITS].copy_from_slice(key.as_bytes());
                    }
                }
            }
            _ => {}
        }
    }
    Ok(renamed)
}

fn hash_of(name: &str) -> Option<&str> {
    let (_, hash) = name.rsplit_once(BEFORE_HASH)?;
    (hash.len() == DIGITS && hash.bytes().all(|digit| digit.is_ascii_hexdigit())).then_some(hash)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// One imported function, and three of three, two and two bytes with these names.
    fn module(names: [&str; 3]) -> Vec<u8> {
        let counted = |bytes: &[u8]| [&[u8::try_from(bytes.len()).unwrap()], bytes].concat();
        let named =
            (1..).zip(names).flat_map(|(index, name)| [vec![index], counted(name.as_bytes())].concat());
        let functions: Vec<u8> = [3].into_iter().chain(named).collect();
        [
            b"\0asm\x01\0\0\0".as_slice(),
            &[1, 4, 1, 0x60, 0, 0],
            &[2, 7, 1, 1, b'm', 1, b'f', 0, 0],
            &[3, 4, 3, 0, 0, 0],
            &[10, 11, 3, 3, 0, 1, 11, 2, 0, 11, 2, 0, 11],
            &[0],
            &counted(&[b"\x04name\x01".as_slice(), &counted(&functions)].concat()),
        ]
        .concat()
    }

    #[test]
    fn a_hash_gives_way_to_the_length_and_nothing_else_changes() {
        let before = module(["a::h0123456789abcdef", "a::hfedcba9876543210", "a::hash"]);
        let after = module(["a::h0000000300000001", "a::h0000000200000002", "a::hash"]);
        assert_eq!(crate::optimise::validate(&before), Ok(()));
        assert_eq!(named_by_length(&before).unwrap(), after);
        assert!(named_by_length(b"no module").is_err());
    }
}
