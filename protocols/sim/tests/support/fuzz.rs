//! Deterministic inputs for the fuzz tests of every crate's parsers: random bytes, and mutations of valid texts.

use sim::environment::random::{KeyedRng, RandomPurpose};

/// Tokens to insert: numbers at and beyond each limit, punctuation from the grammars, and unusual Unicode.
const ODD: &[&str] = &[
    "0",
    "-1",
    "1",
    "4294967295",
    "4294967296",
    "9007199254740992",
    "18446744073709551615",
    "18446744073709551616",
    "99999999999999999999999999999999",
    "1e308",
    "-0.0",
    "0.0000000000000000001",
    "NaN",
    "1000h",
    "1001h",
    "1ns",
    "\u{0}",
    "\u{feff}",
    "\u{202e}",
    "\u{2028}",
    "e\u{301}",
    "𝒏1",
    "n１",
    "🕳",
    "→",
    "->",
    "|",
    ";",
    ":",
    "=",
    "#",
    "+",
    "\"",
    "\\",
    "\\u0000",
    "[",
    "]",
    "{",
    "}",
    "(",
    ")",
    "**",
    "`",
    "\n",
    "\r\n",
    "\t",
    "    ",
    "@leader",
    "*",
    "n0",
    "n32768",
    "c99",
];

/// Scales a count that holds at full depth to the current depth.
pub fn scaled(deep: u64) -> u64 {
    testkit::pick_by_test_depth(deep / 10, deep)
}

/// Calls `check` with [`scaled`]`(count)` texts, each made by damaging these valid ones.
///
/// # Panics
/// When `check` does; the text is then printed.
pub fn texts(count: u64, valid: &[&str], mut check: impl FnMut(&str)) {
    for case in 0..scaled(count) {
        let mut draw = KeyedRng::new(0x0dd, RandomPurpose::Workload, case, 0, 0);
        let bytes =
            if draw.chance_in_basis_points(500) { noise(&mut draw) } else { damaged(&mut draw, valid) };
        let text = String::from_utf8_lossy(&bytes);
        let told = OnPanic(&text);
        check(&text);
        std::mem::forget(told);
    }
}

/// Prints the failing input during a panic.
struct OnPanic<'a>(&'a str);

impl Drop for OnPanic<'_> {
    fn drop(&mut self) {
        eprintln!("the text at fault: {:?}", self.0);
    }
}

fn noise(draw: &mut KeyedRng) -> Vec<u8> {
    (0..draw.random_below(80)).map(|_| draw.random_u64() as u8).collect()
}

/// Applies one to eight mutations to a valid text.
fn damaged(draw: &mut KeyedRng, valid: &[&str]) -> Vec<u8> {
    let pick = |draw: &mut KeyedRng| valid[draw.random_below(valid.len() as u64) as usize].as_bytes();
    let mut bytes = pick(draw).to_vec();
    let most = draw.random_below(8);
    for _ in 0..=draw.random_below(most + 1) {
        let from = draw.random_below(bytes.len() as u64 + 1) as usize;
        let most = (bytes.len() - from).min(24) as u64;
        let to = from + draw.random_below(most + 1) as usize;
        match draw.random_below(8) {
            0 => bytes.insert(from, draw.random_u64() as u8),
            1 if from < bytes.len() => bytes[from] ^= 1 << draw.random_below(8),
            2 => drop(bytes.drain(from..to)),
            3 => bytes.truncate(from),
            4 => {
                // Repeat a fragment, to exceed limits on depth and length.
                let piece = bytes[from..to].repeat(draw.random_below(60) as usize);
                bytes.splice(from..from, piece);
            }
            5 => {
                let other = pick(draw);
                let at = draw.random_below(other.len() as u64 + 1) as usize;
                let end = (at + draw.random_below(40) as usize).min(other.len());
                bytes.splice(from..to, other[at..end].iter().copied());
            }
            _ => {
                let odd = ODD[draw.random_below(ODD.len() as u64) as usize];
                bytes.splice(from..to, odd.bytes());
            }
        }
    }
    bytes
}
