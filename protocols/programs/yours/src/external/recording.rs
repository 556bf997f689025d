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
//! | `R` | a line of standard error that is a report. A `state` line has only what changed |
//! | `F` | why the process ended |
//!
//! A second recording, of the same run with a fixed build of the program, may follow after a full stop.

use super::history::ProcessHistory;
use super::process::{ProcessInput, ProcessOutput};
use super::report::Report;
use super::state::ReportedState;
use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use std::collections::BTreeMap;
use std::sync::Arc;

/// The maximum size of an encoded recording, in bytes. It leaves room for the run's commands within the limit on a run
/// file.
pub const MAX_RECORDING_BYTES: usize = 224 * 1024;
/// The maximum size of a recording's uncompressed text, in bytes. It bounds the memory that opening a file can use.
const MAX_UNCOMPRESSED_BYTES: usize = 16 << 20;
/// The maximum number of lines in a recording's uncompressed text. It bounds the memory that decoding them can use.
const MAX_RECORDING_LINES: usize = 400_000;
/// Selects the low 20 bits of a step's input hash, the only bits that a recording stores. Hashes do not compress, so full ones
/// would take up most of the recording.
const RECORDED_INPUT_HASH_MASK: u64 = 0xf_ffff;

pub(super) const BUILD_SEPARATOR: char = '.';

pub(super) struct Recording {
    /// The steps of each process, keyed by its seed. A step is the low bits of its input hash ([`RECORDED_INPUT_HASH_MASK`]) and its
    /// output.
    steps_by_seed: BTreeMap<u64, Vec<(u64, Arc<ProcessOutput>)>>,
    pub has_reports: bool,
    pub fixed: Option<Arc<Recording>>,
}

/// Encodes the outputs in `histories` as a compressed base64 recording. Returns `None` if the recording would be too large or
/// have too many lines.
pub(super) fn encode_histories<'a>(
    histories: impl Iterator<Item = &'a ProcessHistory>,
    makes_reports: bool,
) -> Option<String> {
    let mut lines = Vec::new();
    for history in histories {
        lines.push(format!("P{}", history.seed()));
        let mut state = ReportedState::default();
        for step in history.steps() {
            lines.push(format!("S{}", step.input_history_hash & RECORDED_INPUT_HASH_MASK));
            lines.extend(step.output.alarm_after_ns.map(|ns| format!("A{ns}")));
            lines.extend(step.output.stdout_lines.iter().map(|line| format!("O{line}")));
            lines.extend(step.output.stderr.iter().filter_map(|line| {
                match Report::parse(line).filter(|_| makes_reports) {
                    Some(Report::State(json)) => shorten_state_line(json, &mut state),
                    Some(_) => Some(format!("R{line}")),
                    None => Some(format!("E{line}")),
                }
            }));
            lines.extend(step.output.failure.iter().map(|reason| format!("F{reason}")));
        }
    }
    let text = lines.join("\n");
    if text.len() > MAX_UNCOMPRESSED_BYTES || lines.len() > MAX_RECORDING_LINES {
        return None;
    }
    let encoded = URL_SAFE_NO_PAD.encode(miniz_oxide::deflate::compress_to_vec(text.as_bytes(), 9));
    (encoded.len() <= MAX_RECORDING_BYTES).then_some(encoded)
}

/// Applies the JSON of a `state` line to `state`. Returns the shortest line with the same effect, or `None` if it has no effect.
fn shorten_state_line(json: &str, state: &mut ReportedState) -> Option<String> {
    let older = state.clone();
    let patch = state.apply(json).ok().map(|()| state.patch_since(&older).to_string());
    let shortest = patch.as_deref().filter(|patch| patch.len() < json.len()).unwrap_or(json);
    (shortest != "{}").then(|| format!("Rstate {shortest}"))
}

impl Recording {
    /// Decodes a recording made by [`encode_histories`]. Returns `None` if it is malformed, too large or has too many lines.
    pub fn decode(encoded: &str) -> Option<Self> {
        let Some((original, fixed)) = encoded.split_once(BUILD_SEPARATOR) else {
            return Self::decode_build(encoded);
        };
        Some(Self { fixed: Some(Arc::new(Self::decode_build(fixed)?)), ..Self::decode_build(original)? })
    }

    fn decode_build(encoded: &str) -> Option<Self> {
        let deflated = URL_SAFE_NO_PAD.decode(encoded).ok()?;
        let bytes =
            miniz_oxide::inflate::decompress_to_vec_with_limit(&deflated, MAX_UNCOMPRESSED_BYTES).ok()?;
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
                "E" | "R" => output.stderr.push(rest.to_owned()),
                "F" => output.failure = Some(rest.to_owned()),
                _ => return None,
            }
        }
        Some(Self { steps_by_seed, has_reports: text.contains("\nR"), fixed: None })
    }

    /// Returns the recorded output of the process with `history` for its next `input`. Returns `None` if the recording has no
    /// such step, or was made with different inputs.
    pub fn output_for(&self, history: &ProcessHistory, input: &ProcessInput) -> Option<Arc<ProcessOutput>> {
        let steps = self.steps_by_seed.get(&history.seed())?;
        let (hash, output) = steps.get(usize::try_from(history.step_count()).ok()?)?;
        (*hash == history.input_history_hash_after(input) & RECORDED_INPUT_HASH_MASK)
            .then(|| Arc::clone(output))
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
            format!("P1\nS1\nO{}", "x".repeat(MAX_UNCOMPRESSED_BYTES)),
        );
        for text in ["", "S1", "P1\nOx", "Px", "P1\nS1\nX", "P1\nS1\né", "P1\nS1\nA-1", &many, &long] {
            assert!(decode_text(text).is_none(), "{:.20}", text);
        }
    }
}
