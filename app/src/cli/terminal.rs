//! Writes results to standard output and diagnostics to standard error. A closed pipe is not an error: further output is dropped,
//! and the exit code is unaffected.

use std::io::{self, ErrorKind};
use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use serde::Serialize;

use super::{CliEnvironment, CliError};

/// A command's access to standard output, standard error, the window and Ctrl-C.
pub(crate) struct Console<'s, 'a> {
    environment: &'s mut CliEnvironment<'a>,
    is_stdout_closed: bool,
    is_progress_shown: bool,
}

impl<'s, 'a> Console<'s, 'a> {
    pub(super) fn new(environment: &'s mut CliEnvironment<'a>) -> Self {
        Self { environment, is_stdout_closed: false, is_progress_shown: false }
    }

    /// Prints a line to standard output.
    pub(super) fn print_line(&mut self, text: &str) -> Result<(), CliError> {
        self.clear_progress();
        if self.is_stdout_closed {
            return Ok(());
        }
        let out = &mut self.environment.out;
        let written = out.write_all(format!("{text}\n").as_bytes()).and_then(|()| out.flush());
        match written {
            Err(error) if error.kind() == ErrorKind::BrokenPipe => self.is_stdout_closed = true,
            other => other?,
        }
        Ok(())
    }

    /// Prints a JSON document.
    pub(super) fn print_json(&mut self, document: &impl Serialize) -> Result<(), CliError> {
        let text = serde_json::to_string(document)?;
        self.print_line(&text)
    }

    /// Prints one CSV row to standard output. Besides the usual cases, cells that contain a semicolon or tab are quoted, because
    /// spreadsheets in many locales treat those as separators.
    pub(super) fn print_csv_row(&mut self, cells: &[&str]) -> Result<(), CliError> {
        let quoted = |cell: &&str| match cell.contains([',', ';', '\t', '"', '\n', '\r']) {
            true => format!("\"{}\"", cell.replace('"', "\"\"")),
            false => (*cell).to_owned(),
        };
        self.print_line(&cells.iter().map(quoted).collect::<Vec<_>>().join(","))
    }

    /// Whether the reader has closed standard output.
    pub(super) fn is_stdout_closed(&self) -> bool {
        self.is_stdout_closed
    }

    /// Prints a line to standard error.
    pub(super) fn print_error(&mut self, text: &str) {
        self.clear_progress();
        // If standard error is closed, there is no other way to report this.
        let _ = writeln!(self.environment.err, "{}", escape_control_chars(text));
    }

    /// Shows a progress line, replacing the previous one, if standard error is a terminal.
    pub(super) fn show_progress(&mut self, text: &str) {
        if self.environment.watched {
            self.is_progress_shown = true;
            let _ = self.write_progress_line(text);
        }
    }

    /// Erases the progress line.
    fn clear_progress(&mut self) {
        if std::mem::take(&mut self.is_progress_shown) {
            let _ = self.write_progress_line("");
        }
    }

    fn write_progress_line(&mut self, text: &str) -> io::Result<()> {
        write!(self.environment.err, "\r\x1b[2K{text}")?;
        self.environment.err.flush()
    }

    /// Opens the desktop window, showing `target` if one is given.
    pub(super) fn open_window(&self, target: Option<super::LaunchTarget>) -> Result<(), String> {
        (self.environment.window)(target)
    }

    /// Whether standard error is a terminal.
    pub(super) fn is_stderr_terminal(&self) -> bool {
        self.environment.watched
    }

    /// The flag that Ctrl-C sets.
    pub(super) fn interrupt_flag(&self) -> Arc<AtomicBool> {
        (self.environment.interrupted)()
    }
}

/// Replaces control characters and Unicode text-direction controls with escapes such as `\u{1b}`, keeping newlines and tabs. This
/// protects the terminal when a message quotes an untrusted file.
pub(super) fn escape_control_chars(text: &str) -> String {
    let is_bidi_control = |c: char| matches!(c, '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}');
    let mut safe = String::with_capacity(text.len());
    for c in text.chars() {
        if (c.is_control() && !matches!(c, '\n' | '\t')) || is_bidi_control(c) {
            safe.extend(c.escape_unicode());
        } else {
            safe.push(c);
        }
    }
    safe
}
