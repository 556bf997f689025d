//! The program's standard streams: the pipes behind them, input that does not fit yet, and the output of the current step.
//!
//! They are real pipes, so a program can duplicate, reopen and poll them.

use std::collections::VecDeque;
use std::fs::File;
use std::io::{self, Read, Write};
use std::os::fd::{AsRawFd, OwnedFd, RawFd};
use std::os::unix::fs::MetadataExt;

use nix::fcntl::{FcntlArg, OFlag, fcntl};

use super::clock::NANOS_PER_SECOND;
use crate::{Error, ProcessLimits};

const MAX_INPUT_BACKLOG_BYTES: usize = 64 << 20;
/// How long a line of standard output may stay without its newline, in virtual time. After that, the program fails with
/// [`Error::OutputMissingNewline`].
const UNFINISHED_LINE_TIMEOUT_NS: u64 = NANOS_PER_SECOND;
const MAX_UNFINISHED_LINE_EXCERPT_CHARS: usize = 80;

pub(super) struct Pipe {
    pub reader: File,
    pub writer: File,
    /// The pipe's inode number, used to recognise the descriptors that refer to it.
    pub inode: u64,
}

impl Pipe {
    pub fn new(nonblocking_reader: bool, nonblocking_writer: bool) -> io::Result<Self> {
        let (reader, writer) = io::pipe()?;
        let (reader, writer) = (File::from(OwnedFd::from(reader)), File::from(OwnedFd::from(writer)));
        for (end, nonblocking) in [(&reader, nonblocking_reader), (&writer, nonblocking_writer)] {
            if nonblocking {
                fcntl(end, FcntlArg::F_SETFL(OFlag::O_NONBLOCK))?;
            }
        }
        Ok(Self { inode: reader.metadata()?.ino(), reader, writer })
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum OutputStream {
    Stdout,
    Stderr,
}

pub(super) struct StdioStreams {
    pub stdin: Pipe,
    pub stdout: Pipe,
    pub stderr: Pipe,
    input_backlog: VecDeque<u8>,
    stdout_bytes: Vec<u8>,
    stderr_bytes: Vec<u8>,
    output_lines_this_step: usize,
    /// The virtual time, in nanoseconds, from which the timeout for an unfinished line of standard output runs. It is set the
    /// first time that a `Process::step` ends with the line still missing its newline.
    partial_line_since: Option<u64>,
    limits: ProcessLimits,
}

impl StdioStreams {
    pub fn new(limits: ProcessLimits) -> io::Result<Self> {
        Ok(Self {
            stdin: Pipe::new(false, true)?,
            stdout: Pipe::new(true, false)?,
            stderr: Pipe::new(true, false)?,
            input_backlog: VecDeque::new(),
            stdout_bytes: Vec::new(),
            stderr_bytes: Vec::new(),
            output_lines_this_step: 0,
            partial_line_since: None,
            limits,
        })
    }

    pub fn child_descriptors(&self) -> [RawFd; 3] {
        [&self.stdin.reader, &self.stdout.writer, &self.stderr.writer].map(AsRawFd::as_raw_fd)
    }

    /// Sends the byte that the new child waits for before it loads the program.
    pub fn release_child_to_exec(&mut self) -> nix::Result<()> {
        nix::unistd::write(&self.stdin.writer, &[0]).map(drop)
    }

    pub fn queue_input(&mut self, line: &str) -> Result<(), Error> {
        if self.input_backlog.len() > MAX_INPUT_BACKLOG_BYTES {
            return Err(Error::StdinBacklogFull { limit: MAX_INPUT_BACKLOG_BYTES });
        }
        self.input_backlog.extend(line.as_bytes());
        self.input_backlog.push_back(b'\n');
        Ok(())
    }

    /// Moves as much queued input into the pipe as fits. Returns true if it moved any.
    pub fn try_flush_input_backlog(&mut self) -> bool {
        if self.input_backlog.is_empty() {
            return false;
        }
        let written = self.stdin.writer.write(self.input_backlog.make_contiguous()).unwrap_or(0);
        self.input_backlog.drain(..written);
        written > 0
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

    /// Records output that reached the pipes through a call that the tracer does not emulate, such as `splice`.
    pub fn drain_pipes(&mut self) -> Result<(), Error> {
        for output in [OutputStream::Stdout, OutputStream::Stderr] {
            let pipe = if output == OutputStream::Stdout { &mut self.stdout } else { &mut self.stderr };
            let mut bytes = Vec::new();
            // This always ends with `WouldBlock`, after reading what there is.
            let _ = pipe.reader.read_to_end(&mut bytes);
            self.buffer_output(output, &bytes)?;
        }
        Ok(())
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
