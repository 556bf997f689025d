//! Puts similar functions next to each other, which makes a module about 2 % smaller after Brotli compression.
//!
//! The order is a greedy chain: each function is followed by the remaining one that has the most byte sequences in common with
//! it. Moving a function means renumbering every call to it, so this module only puts each function's rank in front of its name
//! and leaves the rest to `wasm-opt --reorder-functions-by-name`.

use wasmparser::{BinaryReaderError, KnownCustom, Name, Parser, Payload, TypeRef};

/// Identifies the function ordering algorithm in the cache key for optimised modules. Change it whenever the algorithm changes.
pub const FUNCTION_ORDERING_VERSION: &str = "order by similarity 1";
/// The maximum number of functions in which a byte sequence may occur and still count towards their similarity. More common
/// sequences say little about similarity and are slow to count.
const MAX_FUNCTIONS_SHARING_SEQUENCE: usize = 2_000;

struct WasmFunction<'a> {
    /// The function's index in the module. Imported functions come first, so this is offset by their number.
    index_in_module: usize,
    name: &'a str,
    body: &'a [u8],
}

/// Returns a copy of the WebAssembly module in which each function's name starts with a zero-padded rank, chosen so that sorting
/// by name puts similar functions next to each other.
///
/// # Errors
/// Fails if `module` cannot be parsed as WebAssembly.
pub fn name_functions_in_similarity_order(module: &[u8]) -> Result<Vec<u8>, String> {
    let mut functions = defined_functions(module).map_err(|error| error.to_string())?;
    // Where no function is similar, the chain goes on in this order. It keeps the instances of a generic function together.
    functions.sort_by_key(|it| (it.name.rsplit_once("::h").map_or(it.name, |(path, _)| path), it.body.len()));
    let bodies: Vec<&[u8]> = functions.iter().map(|function| function.body).collect();
    let ranked = order_by_similarity(&bodies).into_iter().map(|at| &functions[at]).enumerate();
    let mut names: Vec<_> =
        ranked.map(|(rank, it)| (it.index_in_module, format!("{rank:07}_{}", it.name))).collect();
    names.sort();
    Ok([crate::optimise::strip_name_section(module)?, encode_name_section(&names)].concat())
}

/// The functions that a module defines.
fn defined_functions(module: &[u8]) -> Result<Vec<WasmFunction<'_>>, BinaryReaderError> {
    let (mut imported, mut functions) = (0, Vec::new());
    for part in Parser::new(0).parse_all(module) {
        match part? {
            Payload::ImportSection(imports) => {
                for import in imports.into_imports() {
                    imported += usize::from(matches!(import?.ty, TypeRef::Func(_)));
                }
            }
            Payload::CodeSectionEntry(body) => {
                functions.push(WasmFunction {
                    index_in_module: imported + functions.len(),
                    name: "",
                    body: body.as_bytes(),
                });
            }
            Payload::CustomSection(section) => {
                let KnownCustom::Name(subsections) = section.as_known() else { continue };
                for subsection in subsections {
                    let Name::Function(names) = subsection? else { continue };
                    for naming in names {
                        let wasmparser::Naming { index, name } = naming?;
                        let at = (index as usize).checked_sub(imported);
                        if let Some(function) = at.and_then(|at| functions.get_mut(at)) {
                            function.name = name;
                        }
                    }
                }
            }
            _ => {}
        }
    }
    Ok(functions)
}

/// An inverted index of the eight-byte sequences in function bodies.
struct ByteSequenceIndex {
    /// For each byte sequence that occurs in several function bodies, the indices of those bodies.
    function_indices_by_byte_sequence: Vec<Vec<usize>>,
    /// For each function, the byte sequences that it shares with other functions, as indices into `function_indices_by_byte_sequence`.
    shared_sequences_by_function: Vec<Vec<usize>>,
    /// For each function, the number of distinct eight-byte sequences in its body.
    distinct_sequence_counts: Vec<usize>,
}

impl ByteSequenceIndex {
    fn from_function_bodies(bodies: &[&[u8]]) -> ByteSequenceIndex {
        let hash = |bytes: &[u8]| {
            let word = bytes.iter().fold(0, |word, byte| word << 8 | u64::from(*byte));
            (word.wrapping_mul(0x9e37_79b9_7f4a_7c15) >> 32) as u32
        };
        let mut pairs: Vec<(u32, u32)> = Vec::new();
        for (at, body) in (0..).zip(bodies) {
            pairs.extend(body.windows(8).map(|bytes| (hash(bytes), at)));
        }
        pairs.sort_unstable();
        pairs.dedup();
        let (mut shared_sequences_by_function, mut distinct_sequence_counts) =
            (vec![Vec::new(); bodies.len()], vec![0; bodies.len()]);
        let mut function_indices_by_byte_sequence = Vec::new();
        for group in pairs.chunk_by(|a, b| a.0 == b.0) {
            let group: Vec<usize> = group.iter().map(|(_, at)| *at as usize).collect();
            group.iter().for_each(|at| distinct_sequence_counts[*at] += 1);
            if (2..=MAX_FUNCTIONS_SHARING_SEQUENCE).contains(&group.len()) {
                group.iter().for_each(|at| {
                    shared_sequences_by_function[*at].push(function_indices_by_byte_sequence.len())
                });
                function_indices_by_byte_sequence.push(group);
            }
        }
        ByteSequenceIndex {
            function_indices_by_byte_sequence,
            shared_sequences_by_function,
            distinct_sequence_counts,
        }
    }
}

/// Orders function bodies greedily so that each is followed by the most similar remaining one, and returns their indices in that
/// order. Similarity is the Dice coefficient of their sets of eight-byte sequences.
fn order_by_similarity(bodies: &[&[u8]]) -> Vec<usize> {
    let ByteSequenceIndex {
        mut function_indices_by_byte_sequence,
        shared_sequences_by_function,
        distinct_sequence_counts,
    } = ByteSequenceIndex::from_function_bodies(bodies);
    let (mut placed, mut in_common) = (vec![false; bodies.len()], vec![0_usize; bodies.len()]);
    let mut order = Vec::new();
    let mut next = (!bodies.is_empty()).then_some(0);
    while let Some(current) = next {
        placed[current] = true;
        order.push(current);
        let mut candidates = Vec::new();
        for &sequence in &shared_sequences_by_function[current] {
            function_indices_by_byte_sequence[sequence].retain(|other| *other != current);
            for &other in &function_indices_by_byte_sequence[sequence] {
                if in_common[other] == 0 {
                    candidates.push(other);
                }
                in_common[other] += 1;
            }
        }
        let similarity = |other: usize| {
            (in_common[other] << 20) / (distinct_sequence_counts[other] + distinct_sequence_counts[current])
        };
        let most_similar = candidates.iter().copied().max_by_key(|other| similarity(*other));
        candidates.iter().for_each(|other| in_common[*other] = 0);
        next = most_similar.or_else(|| (current..bodies.len()).chain(0..current).find(|at| !placed[*at]));
    }
    order
}

/// Encodes a WebAssembly name section from `(function index, name)` pairs, which must be in ascending order of index.
fn encode_name_section(names: &[(usize, String)]) -> Vec<u8> {
    let with_length = |bytes: &[u8]| [&encode_leb128(bytes.len()), bytes].concat();
    let mut map = encode_leb128(names.len());
    for (index, name) in names {
        map.extend(encode_leb128(*index));
        map.extend(with_length(name.as_bytes()));
    }
    // Section 0 is a custom section, and its subsection 1 holds the function names.
    let contents = [with_length(b"name"), vec![1], with_length(&map)].concat();
    [vec![0], with_length(&contents)].concat()
}

fn encode_leb128(mut number: usize) -> Vec<u8> {
    let mut bytes = Vec::new();
    while number >= 0x80 {
        bytes.push(number as u8 | 0x80);
        number >>= 7;
    }
    bytes.push(number as u8);
    bytes
}

#[cfg(test)]
mod tests {
    use super::*;

    /// One imported function, and three of three, two and two bytes with these names.
    fn module(names: [&str; 3]) -> Vec<u8> {
        let names: Vec<(usize, String)> = (1..).zip(names.map(str::to_owned)).collect();
        [
            b"\0asm\x01\0\0\0".as_slice(),
            &[1, 4, 1, 0x60, 0, 0],
            &[2, 7, 1, 1, b'm', 1, b'f', 0, 0],
            &[3, 4, 3, 0, 0, 0],
            &[10, 11, 3, 3, 0, 1, 11, 2, 0, 11, 2, 0, 11],
            &encode_name_section(&names),
        ]
        .concat()
    }

    #[test]
    fn only_the_names_change() {
        let before = module(["a::h01", "a::h02", "b"]);
        let after = module(["0000001_a::h01", "0000000_a::h02", "0000002_b"]);
        assert_eq!(crate::optimise::validate_wasm(&before), Ok(()));
        assert_eq!(name_functions_in_similarity_order(&before).unwrap(), after);
        assert!(name_functions_in_similarity_order(b"no module").is_err());
    }

    #[test]
    fn similar_bodies_become_neighbours() {
        let bodies =
            ["the leader appends", "a client times out", "", "the leader commits", "a client times in"];
        assert_eq!(order_by_similarity(&bodies.map(str::as_bytes)), [0, 3, 4, 1, 2]);
        assert!(order_by_similarity(&[]).is_empty());
    }
}
