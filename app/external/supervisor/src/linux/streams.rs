//! The program's standard streams: the pipes behind them, input that does not fit yet, and the output of the current step.
//!
//! They are real pipes, so a program can duplicate, reopen and poll them.

use std::collections::VecDeque;
use std::fs::File;
use std::io::{self, Read, Write};
use std::os::fd::{AsRawFd, OwnedFd, RawFd};
use std::os::unix::fs::MetadataExt;

use nix::fcntl::{FcntlArg, OFlag, fcntl};

use crate::output::{OutputBuffer, OutputStream};
use crate::{Error, ProcessLimits};

const MAX_INPUT_BACKLOG_BYTES: usize = 64 << 20;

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

pub(super) struct StdioStreams {
    pub stdin: Pipe,
    pub stdout: Pipe,
    pub stderr: Pipe,
    input_backlog: VecDeque<u8>,
    pub output: OutputBuffer,
}

impl StdioStreams {
    pub fn new(limits: ProcessLimits) -> io::Result<Self> {
        Ok(Self {
            stdin: Pipe::new(false, true)?,
            stdout: Pipe::new(true, false)?,
            stderr: Pipe::new(true, false)?,
            input_backlog: VecDeque::new(),
            output: OutputBuffer::new(limits),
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

    /// Records output that reached the pipes through a call that the tracer does not emulate, such as `splice`.
    pub fn drain_pipes(&mut self) -> Result<(), Error> {
        for output in [OutputStream::Stdout, OutputStream::Stderr] {
            let pipe = if output == OutputStream::Stdout { &mut self.stdout } else { &mut self.stderr };
            let mut bytes = Vec::new();
            // This always ends with `WouldBlock`, after reading what there is.
            let _ = pipe.reader.read_to_end(&mut bytes);
            self.output.buffer_output(output, &bytes)?;
        }
        Ok(())
    }
}
