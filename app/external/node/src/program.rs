//! A node's child process: spawning it and exchanging lines with it.

use std::ffi::OsString;
use std::io::{self, BufReader, BufWriter, Read, Write};
use std::path::Path;
use std::process::{ChildStdin, Command, ExitStatus, Stdio};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::mpsc::{self, Receiver, Sender, SyncSender};
use std::thread;

use crate::daemons;
use crate::line_reader::{self, BoundedLineReader, InvalidOutputLineError, StdoutMessage};
use crate::network::ParticipantIndex;
use crate::process_tree::ProcessTree;

/// Output from a node's process.
pub(crate) struct ProgramEvent {
    pub node: ParticipantIndex,
    /// The node's incarnation, which changes when it is killed and restarted.
    pub incarnation: u32,
    pub output: ProgramOutput,
}

pub(crate) enum ProgramOutput {
    /// A line on standard output, parsed as a message, or the reason why it is not a valid message.
    StdoutLine(Result<StdoutMessage, InvalidOutputLineError>),
    /// The program has written its first message but has not ended the line, which may explain why setup is stuck. Holds the
    /// message's text, truncated for display.
    MessageWithoutNewline(String),
    /// A line on standard error.
    StderrLine(String),
    /// The program's standard output was closed.
    StdoutClosed,
}

/// The parameters for spawning a node's process.
pub(crate) struct SpawnOptions<'a> {
    pub node: ParticipantIndex,
    pub incarnation: u32,
    pub program: &'a Path,
    pub arguments: &'a [OsString],
    /// The maximum length of a line of the program's output, in bytes.
    pub max_line_bytes: usize,
    /// The value of the environment variable that tags this process and its descendants, so that they can all be found and
    /// killed. See [`daemons`].
    pub cleanup_tag: &'a str,
}

/// A running program, which is killed when dropped.
pub(crate) struct RunningProgram {
    process: ProcessTree,
    stdin_queue: Sender<Vec<u8>>,
    /// The number of lines waiting to be written to the program's standard input.
    queued_stdin_line_count: Arc<AtomicU64>,
    /// The lines of input that are held back so that the program handles `init` before anything else. They are released when it
    /// writes its first message, and the field then becomes `None`.
    messages_held_until_first_output: Option<Vec<Vec<u8>>>,
}

impl RunningProgram {
    /// Spawns the program and sends its output to `events`. Its working directory is the system's temporary directory, as in
    /// Maelstrom.
    pub(crate) fn spawn(options: &SpawnOptions<'_>, events: &SyncSender<ProgramEvent>) -> io::Result<Self> {
        let mut command = Command::new(options.program);
        command
            .args(options.arguments)
            .current_dir(std::env::temp_dir())
            .env(daemons::CLEANUP_TAG_ENV_VAR, options.cleanup_tag);
        command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
        // Python on Windows would otherwise read and write its pipes in a legacy code page.
        if cfg!(windows) && std::env::var_os("PYTHONUTF8").is_none() {
            command.env("PYTHONUTF8", "1");
        }
        let mut process = ProcessTree::spawn(&mut command)?;
        let child = &mut process.root;
        let (node, incarnation, max_line_bytes) = (options.node, options.incarnation, options.max_line_bytes);
        if let Some(output) = child.stdout.take() {
            let events = events.clone();
            // Sending fails once the run is over.
            let send = move |output| events.send(ProgramEvent { node, incarnation, output }).is_ok();
            thread::spawn(move || forward_stdout(output, max_line_bytes, send));
        }
        if let Some(errors) = child.stderr.take() {
            let events = events.clone();
            let send = move |output| events.send(ProgramEvent { node, incarnation, output }).is_ok();
            thread::spawn(move || forward_stderr(errors, max_line_bytes.min(MAX_STDERR_LINE_BYTES), send));
        }
        let (stdin_queue, lines) = mpsc::channel();
        let queued_count = Arc::new(AtomicU64::new(0));
        if let Some(to) = child.stdin.take() {
            let queued_count = Arc::clone(&queued_count);
            thread::spawn(move || write_lines(to, &lines, &queued_count));
        }
        Ok(Self {
            process,
            stdin_queue,
            queued_stdin_line_count: queued_count,
            messages_held_until_first_output: Some(Vec::new()),
        })
    }

    /// Queues a line for the program's standard input, or holds it back if the program has not written a message yet. Returns the
    /// number of lines queued or held.
    ///
    /// Without this delay, a program that starts slowly would receive other messages together with `init`, and one that handles
    /// each line in its own thread could handle them before it knows its ID.
    pub(crate) fn enqueue_line_after_init(&mut self, line: Vec<u8>) -> u64 {
        match &mut self.messages_held_until_first_output {
            Some(early) => {
                early.push(line);
                early.len() as u64
            }
            None => self.enqueue_stdin_line(line),
        }
    }

    /// Queues the lines that were held back until the program had handled `init`, and stops holding back new ones. It is called
    /// when the program writes a message.
    pub(crate) fn release_messages_awaiting_init(&mut self) {
        for line in self.messages_held_until_first_output.take().into_iter().flatten() {
            self.enqueue_stdin_line(line);
        }
    }

    /// Queues a line for the program's standard input at once, without waiting for the program to handle `init`. Returns the
    /// length of the queue including this line, or 0 if the program no longer accepts input.
    pub(crate) fn enqueue_stdin_line(&self, line: Vec<u8>) -> u64 {
        let queued_count = self.queued_stdin_line_count.fetch_add(1, Ordering::Relaxed) + 1;
        // A failed write means that the program has exited, which polling detects.
        if self.stdin_queue.send(line).is_ok() { queued_count } else { 0 }
    }

    /// Closes the program's standard input once the queued lines have been written.
    pub(crate) fn close_stdin(&mut self) {
        self.stdin_queue = mpsc::channel().0;
    }

    /// Whether the program has not written a message yet and is blocked reading standard input, so that it can do nothing until
    /// it gets more. Returns false if that cannot be determined.
    pub(crate) fn is_blocked_before_first_message(&self) -> bool {
        self.messages_held_until_first_output.is_some() && is_blocked_on_stdin(self.process.root.id())
    }

    /// Returns the exit status if the program has exited.
    pub(crate) fn exit_status(&mut self) -> Option<ExitStatus> {
        self.process.root.try_wait().ok().flatten()
    }
}

/// The maximum length of a line of standard error, in bytes.
const MAX_STDERR_LINE_BYTES: usize = 10_000;

/// The size of each buffer for reading a program's standard output and standard error, in bytes.
const READ_BUFFER_BYTES: usize = 64 << 10;

/// Parses each line of standard output and passes it to `send`, until `send` returns false.
fn forward_stdout(stdout: impl Read, max_line_bytes: usize, send: impl Fn(ProgramOutput) -> bool) {
    let mut lines =
        BoundedLineReader::new(BufReader::with_capacity(READ_BUFFER_BYTES, stdout), max_line_bytes);
    let mut is_first_line = true;
    while let Ok(Some(is_whole)) = lines.read_bounded_line(|partial| {
        if is_first_line && line_reader::parse_message(partial).is_ok() {
            send(ProgramOutput::MessageWithoutNewline(line_reader::truncate_for_display(partial)));
        }
    }) {
        is_first_line = false;
        let message = if is_whole {
            line_reader::parse_message(&lines.line)
        } else {
            let reason = format!("wrote a line longer than {max_line_bytes} bytes");
            Err(InvalidOutputLineError { reason, line: line_reader::truncate_for_display(&lines.line) })
        };
        if !send(ProgramOutput::StdoutLine(message)) {
            return;
        }
    }
    send(ProgramOutput::StdoutClosed);
}

/// Passes each line of standard error to `send`, until `send` returns false.
fn forward_stderr(stderr: impl Read, max_line_bytes: usize, send: impl Fn(ProgramOutput) -> bool) {
    let mut lines =
        BoundedLineReader::new(BufReader::with_capacity(READ_BUFFER_BYTES, stderr), max_line_bytes);
    while let Ok(Some(_)) = lines.read_bounded_line(|_| {}) {
        if !send(ProgramOutput::StderrLine(String::from_utf8_lossy(&lines.line).into_owned())) {
            return;
        }
    }
}

/// Whether a process has no children and a single thread, which is blocked reading standard input.
#[cfg(target_os = "linux")]
fn is_blocked_on_stdin(pid: u32) -> bool {
    let read = |file: &str| std::fs::read_to_string(format!("/proc/{pid}/{file}"));
    read("syscall").is_ok_and(|call| call.starts_with(&format!("{} 0x0 ", nix::libc::SYS_read)))
        && read("status").is_ok_and(|status| status.contains("\nThreads:\t1\n"))
        && read(&format!("task/{pid}/children")).is_ok_and(|children| children.is_empty())
}

#[cfg(not(target_os = "linux"))]
fn is_blocked_on_stdin(_pid: u32) -> bool {
    false
}

/// Writes the lines from `lines` to a program's standard input, and flushes whenever the queue is empty. Decrements
/// `queued_count` for each line written.
fn write_lines(stdin: ChildStdin, lines: &Receiver<Vec<u8>>, queued_count: &AtomicU64) {
    let mut stdin = BufWriter::new(stdin);
    while let Ok(first) = lines.recv() {
        let mut next = Some(first);
        while let Some(line) = next {
            if stdin.write_all(&line).is_err() {
                return;
            }
            queued_count.fetch_sub(1, Ordering::Relaxed);
            next = lines.try_recv().ok();
        }
        if stdin.flush().is_err() {
            return;
        }
    }
}
