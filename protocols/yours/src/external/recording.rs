//! The outputs that a saved run carries, so that it opens without its program.
//!
//! A recording is deflated text in base64. Inputs are not stored, because the simulation produces them again. The first character
//! of each line says what the rest is:
//!
//! | tag | contents |
//! |-|-|
//! | `P` | a new process: its seed |
//! | `S` | the process's next step: the low bits of its history's hash, which detect a branch |
//! | `A` | the nanoseconds until the step's alarm |
//! | `O`, `E` | a line of standard output or standard error |
//! | `F` | why the process ended |

use super::history::ProcessHistory;
use super::process::{ProcessInput, ProcessOutput};
use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use std::collections::BTreeMap;
use std::sync::Arc;

/// The limit on an encoded recording. It leaves room for commands in a run file of 256 kB.
pub const MAX_RECORDING_BYTES: usize = 224 * 1024;
/// The limits on a recording's text before compression, and on its lines. They bound the memory that a file can claim.
const MAX_INFLATED_BYTES: usize = 16 << 20;
const MAX_RECORDING_LINES: usize = 400_000;
/// The bits of each hash that are stored. Hashes do not compress, so they would otherwise fill most of a recording.
const STORED_HASH_MASK: u64 = 0xf_ffff;

pub(super) struct Recording {
    /// Each process's steps, as the stored bits of the hash and the output.
    steps_by_seed: BTreeMap<u64, Vec<(u64, Arc<ProcessOutput>)>>,
}

/// Encodes the outputs of these histories. Returns `None` if they exceed a limit.
pub(super) fn encode_histories<'a>(histories: impl Iterator<Item = &'a ProcessHistory>) -> Option<String> {
    let mut lines = Vec::new();
    for history in histories {
        lines.push(format!("P{}", history.seed()));
        for step in history.steps() {
            lines.push(format!("S{}", step.input_history_hash & STORED_HASH_MASK));
            lines.extend(step.output.alarm_after_ns.map(|ns| format!("A{ns}")));
            lines.extend(step.output.stdout_lines.iter().map(|line| format!("O{line}")));
            lines.extend(step.output.log.iter().map(|line| format!("E{line}")));
            lines.extend(step.output.failure.iter().map(|reason| format!("F{reason}")));
        }
    }
    let text = lines.join("\n");
    if text.len() > MAX_INFLATED_BYTES || lines.len() > MAX_RECORDING_LINES {
        return None;
    }
    let encoded = URL_SAFE_NO_PAD.encode(miniz_oxide::deflate::compress_to_vec(text.as_bytes(), 9));
    (encoded.len() <= MAX_RECORDING_BYTES).then_some(encoded)
}

impl Recording {
    /// Returns `None` if the recording is damaged or exceeds a limit.
    pub fn decode(encoded: &str) -> Option<Self> {
        let deflated = URL_SAFE_NO_PAD.decode(encoded).ok()?;
        let bytes = miniz_oxide::inflate::decompress_to_vec_with_limit(&deflated, MAX_INFLATED_BYTES).ok()?;
        let text = String::from_utf8(bytes).ok()?;
        let mut steps_by_seed: BTreeMap<u64, Vec<(u64, Arc<ProcessOutput>)>> = BTreeMap::new();
        let mut seed = None;
        for (index, line) in text.split('\n').enumerate() {
            let (tag, rest) = line.split_at_checked(1).filter(|_| index < MAX_RECORDING_LINES)?;
            if tag == "P" {
                seed = Some(rest.parse().ok()?);
                continue;
            }
            let steps = steps_by_seed.entry(seed?).or_default();
            if tag == "S" {
                steps.push((rest.parse().ok()?, Arc::default()));
                continue;
            }
            let output = Arc::get_mut(&mut steps.last_mut()?.1)?;
            match tag {
                "A" => output.alarm_after_ns = Some(rest.parse().ok()?),
                "O" => output.stdout_lines.push(rest.to_owned()),
                "E" => output.log.push(rest.to_owned()),
                "F" => output.failure = Some(rest.to_owned()),
                _ => return None,
            }
        }
        Some(Self { steps_by_seed })
    }

    /// The recorded output for this input, or `None` if the recorded process had other inputs.
    pub fn output_for(&self, history: &ProcessHistory, input: &ProcessInput) -> Option<Arc<ProcessOutput>> {
        let steps = self.steps_by_seed.get(&history.seed())?;
        let (hash, output) = steps.get(usize::try_from(history.step_count()).ok()?)?;
        (*hash == history.hash_after(input) & STORED_HASH_MASK).then(|| Arc::clone(output))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn decode_text(text: &str) -> Option<Recording> {
        Recording::decode(&URL_SAFE_NO_PAD.encode(miniz_oxide::deflate::compress_to_vec(text.as_bytes(), 1)))
    }

    #[test]
    fn a_malformed_or_oversized_recording_is_rejected() {
        assert!(decode_text("P1\nS2\nA3\nOout\nElog\nFfailed").is_some());
        let (many, long) = (
            format!("P1{}", "\nS1".repeat(MAX_RECORDING_LINES)),
            format!("P1\nS1\nO{}", "x".repeat(MAX_INFLATED_BYTES)),
        );
        for text in ["", "S1", "P1\nOx", "Px", "P1\nS1\nX", "P1\nS1\né", "P1\nS1\nA-1", &many, &long] {
            assert!(decode_text(text).is_none(), "{:.20}", text);
        }
    }
}
