//! A node's standard error. If there is too much, the log keeps its beginning and its end, and marks the gap.

use std::collections::VecDeque;

/// How many bytes are kept from the beginning of a node's standard error when there is too much to keep in full.
const MAX_STDERR_HEAD_BYTES: usize = 12 << 20;
/// How many bytes are kept from the end of a node's standard error when there is too much to keep in full.
const MAX_STDERR_TAIL_BYTES: usize = 4 << 20;

/// A line, with its time in nanoseconds since the start of the run.
type TimedLine = (u64, String);

#[derive(Default)]
pub(crate) struct StderrLog {
    head_lines: Vec<TimedLine>,
    head_bytes: usize,
    tail_lines: VecDeque<TimedLine>,
    tail_bytes: usize,
    /// The number of lines dropped from the middle of the log to stay within the size limits.
    pub omitted_line_count: u64,
}

/// Returns the bytes that a stored line takes in memory. It includes the fixed overhead per line, so that empty lines also count
/// towards the size limits.
fn line_memory_footprint_bytes(line: &str) -> usize {
    line.len() + size_of::<TimedLine>()
}

impl StderrLog {
    pub(crate) fn push(&mut self, at: u64, line: String) {
        if self.head_bytes < MAX_STDERR_HEAD_BYTES {
            self.head_bytes += line_memory_footprint_bytes(&line);
            return self.head_lines.push((at, line));
        }
        self.tail_bytes += line_memory_footprint_bytes(&line);
        self.tail_lines.push_back((at, line));
        while self.tail_bytes > MAX_STDERR_TAIL_BYTES {
            let Some((_, oldest)) = self.tail_lines.pop_front() else { break };
            self.tail_bytes -= line_memory_footprint_bytes(&oldest);
            self.omitted_line_count += 1;
        }
    }

    /// Returns up to `count` of the latest lines, oldest first.
    pub(crate) fn last_lines(&self, count: usize) -> Vec<&str> {
        let newest_first = self.head_lines.iter().chain(&self.tail_lines).rev().take(count);
        let mut lines: Vec<&str> = newest_first.map(|(_, line)| line.as_str()).collect();
        lines.reverse();
        lines
    }

    pub(crate) fn into_lines(self) -> Vec<TimedLine> {
        let Self { head_lines: mut lines, tail_lines, omitted_line_count, .. } = self;
        if omitted_line_count > 0 {
            let at = lines.last().map_or(0, |(at, _)| *at);
            lines.push((at, format!("[Potholes omitted {omitted_line_count} lines here]")));
        }
        lines.extend(tail_lines);
        lines
    }
}
