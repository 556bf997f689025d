//! Writes results to standard output and diagnostics to standard error. A closed pipe is not an error: further output is dropped,
//! and the exit code is unaffected. Control characters are escaped, because almost any line can quote a program or a file.

use std::io::{self, ErrorKind, Write};
use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use serde::Serialize;

use super::CliError;
use super::text::{escape_control_chars, escape_control_chars_in_json};

/// A command's access to standard output, standard error and Ctrl-C.
pub struct Console<'a> {
    out: &'a mut dyn Write,
    err: &'a mut dyn Write,
    is_stderr_terminal: bool,
    /// Starts handling Ctrl-C and returns the flag that Ctrl-C sets.
    interrupted: &'a dyn Fn() -> Arc<AtomicBool>,
    is_stdout_closed: bool,
    is_progress_shown: bool,
}

impl<'a> Console<'a> {
    pub fn new(
        out: &'a mut dyn Write,
        err: &'a mut dyn Write,
        is_stderr_terminal: bool,
        interrupted: &'a dyn Fn() -> Arc<AtomicBool>,
    ) -> Self {
        Self { out, err, is_stderr_terminal, interrupted, is_stdout_closed: false, is_progress_shown: false }
    }

    /// Prints a line to standard output.
    pub fn print_line(&mut self, text: &str) -> Result<(), CliError> {
        self.print_verbatim(&escape_control_chars(text))
    }

    /// Prints a line with its control characters. Use it only for our own escape codes, or to copy the user's own document.
    pub fn print_verbatim(&mut self, text: &str) -> Result<(), CliError> {
        self.clear_progress();
        if self.is_stdout_closed {
            return Ok(());
        }
        let out = &mut self.out;
        let written = out.write_all(format!("{text}\n").as_bytes()).and_then(|()| out.flush());
        match written {
            Err(error) if error.kind() == ErrorKind::BrokenPipe => self.is_stdout_closed = true,
            other => other?,
        }
        Ok(())
    }

    /// Prints a JSON document.
    pub fn print_json(&mut self, document: &impl Serialize) -> Result<(), CliError> {
        let text = serde_json::to_string(document)?;
        self.print_verbatim(&escape_control_chars_in_json(&text))
    }

    /// Prints one CSV row to standard output. Besides the usual cases, cells that contain a semicolon or tab are quoted, because
    /// spreadsheets in many locales treat those as separators.
    pub fn print_csv_row(&mut self, cells: &[&str]) -> Result<(), CliError> {
        let quoted = |cell: &&str| match cell.contains([',', ';', '\t', '"', '\n', '\r']) {
            true => format!("\"{}\"", cell.replace('"', "\"\"")),
            false => (*cell).to_owned(),
        };
        self.print_line(&cells.iter().map(quoted).collect::<Vec<_>>().join(","))
    }

    /// Whether the reader has closed standard output.
    pub fn is_stdout_closed(&self) -> bool {
        self.is_stdout_closed
    }

    /// Prints a line to standard error.
    pub fn print_error(&mut self, text: &str) {
        self.clear_progress();
        // If standard error is closed, there is no other way to report this.
        let _ = writeln!(self.err, "{}", escape_control_chars(text));
    }

    /// Shows a progress line, replacing the previous one, if standard error is a terminal.
    pub fn show_progress(&mut self, text: &str) {
        if self.is_stderr_terminal {
            self.is_progress_shown = true;
            let _ = self.write_progress_line(&escape_control_chars(text));
        }
    }

    /// Erases the progress line.
    fn clear_progress(&mut self) {
        if std::mem::take(&mut self.is_progress_shown) {
            let _ = self.write_progress_line("");
        }
    }

    fn write_progress_line(&mut self, text: &str) -> io::Result<()> {
        write!(self.err, "\r\x1b[2K{text}")?;
        self.err.flush()
    }

    /// Whether standard error is a terminal.
    pub fn is_stderr_terminal(&self) -> bool {
        self.is_stderr_terminal
    }

    /// The flag that Ctrl-C sets.
    pub fn interrupt_flag(&self) -> Arc<AtomicBool> {
        (self.interrupted)()
    }
}
