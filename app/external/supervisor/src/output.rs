//! Collects what a program writes during a step, and enforces the limits on it. The WASI host uses this too.

use crate::{Error, ProcessLimits};

/// How long a line of standard output may stay without its newline, in virtual time. After that, the program fails with
/// [`Error::OutputMissingNewline`].
const UNFINISHED_LINE_TIMEOUT_NS: u64 = 1_000_000_000;
const MAX_UNFINISHED_LINE_EXCERPT_CHARS: usize = 80;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum OutputStream {
    Stdout,
    Stderr,
}

pub struct OutputBuffer {
    stdout_bytes: Vec<u8>,
    stderr_bytes: Vec<u8>,
    output_lines_this_step: usize,
    /// The virtual time, in nanoseconds, from which the timeout for an unfinished line of standard output runs. It is set the
    /// first time that a `Process::step` ends with the line still missing its newline.
    partial_line_since: Option<u64>,
    limits: ProcessLimits,
}

impl OutputBuffer {
    pub fn new(limits: ProcessLimits) -> Self {
        Self {
            stdout_bytes: Vec::new(),
            stderr_bytes: Vec::new(),
            output_lines_this_step: 0,
            partial_line_since: None,
            limits,
        }
    }

    pub fn buffer_output(&mut self, output: OutputStream, bytes: &[u8]) -> Result<(), Error> {
        match output {
            OutputStream::Stdout => self.stdout_bytes.extend_from_slice(bytes),
            OutputStream::Stderr => self.stderr_bytes.extend_from_slice(bytes),
        }
        self.output_lines_this_step += bytes.iter().filter(|&&byte| byte == b'\n').count();
        let (stdout, stderr) = (self.stdout_bytes.len(), self.stderr_bytes.len());
        let stream = if stdout >= stderr { "standard output" } else { "standard error" };
        if stdout + stderr > self.limits.max_output_bytes_per_step {
            Err(Error::OutputFlood { stream, limit: self.limits.max_output_bytes_per_step, unit: "bytes" })
        } else if self.output_lines_this_step > self.limits.max_output_lines_per_step {
            Err(Error::OutputFlood { stream, limit: self.limits.max_output_lines_per_step, unit: "lines" })
        } else {
            Ok(())
        }
    }

    /// Removes and returns this step's output: the complete lines of standard output, and the text of standard error. If the
    /// program `has_exited`, an unfinished last line is included.
    pub fn take_output(&mut self, has_exited: bool) -> (Vec<String>, String) {
        let complete = match self.stdout_bytes.iter().rposition(|&byte| byte == b'\n') {
            _ if has_exited => self.stdout_bytes.len(),
            Some(last_newline) => last_newline + 1,
            None => 0,
        };
        let lines =
            String::from_utf8_lossy(&self.stdout_bytes[..complete]).lines().map(str::to_owned).collect();
        self.stdout_bytes.drain(..complete);
        if complete > 0 {
            self.partial_line_since = None;
        }
        self.output_lines_this_step = 0;
        (lines, String::from_utf8_lossy(&std::mem::take(&mut self.stderr_bytes)).into_owned())
    }

    /// Returns the virtual time at which the program must next run. This is `alarm`, its earliest timeout or timer, unless an
    /// unfinished line of standard output reaches `UNFINISHED_LINE_TIMEOUT_NS` first. Fails if such a line has already reached
    /// the timeout, or if there is no `alarm` at which the program could finish it.
    pub fn next_wakeup_or_line_timeout(
        &mut self,
        now: u64,
        alarm: Option<u64>,
    ) -> Result<Option<u64>, Error> {
        if self.stdout_bytes.trim_ascii().is_empty() {
            return Ok(alarm);
        }
        let due = self.partial_line_since.get_or_insert(now).saturating_add(UNFINISHED_LINE_TIMEOUT_NS);
        match alarm {
            Some(alarm) if now < due => Ok(Some(alarm.min(due))),
            _ => {
                let excerpt = String::from_utf8_lossy(&self.stdout_bytes)
                    .chars()
                    .take(MAX_UNFINISHED_LINE_EXCERPT_CHARS)
                    .collect();
                Err(Error::OutputMissingNewline { excerpt })
            }
        }
    }
}
