//! The errors of `cargo web`, with messages that tell the user what to do next.

use std::io;
use std::path::{Path, PathBuf};

/// An error that ends a `cargo web` command.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// The compiler has no standard library for WebAssembly, and rustup could not add it.
    #[error(
        "cannot compile for the browser, because the compiler lacks the wasm32-unknown-unknown target\n\
         install Rust with rustup, and then run:  rustup target add wasm32-unknown-unknown"
    )]
    NoWasmTarget,
    /// Chromium was not found.
    #[error(
        "cannot find Chromium, which the tests need. Install Chrome or Chromium (on Debian: apt-get install \
         chromium), or give its path: CHROMIUM=/path/to/chrome cargo web test"
    )]
    NoBrowser,
    /// A file operation failed.
    #[error("{doing} {}: {source}", path.display())]
    FileOperationFailed {
        /// The operation, such as "reading".
        doing: &'static str,
        /// The file or folder.
        path: PathBuf,
        /// The underlying I/O error.
        source: io::Error,
    },
    /// An external program failed. It has printed the reason to standard error.
    #[error("{program} failed ({how})")]
    SubprocessFailed {
        /// The program's name.
        program: String,
        /// The program's exit status, or why it could not start.
        how: String,
    },
    /// `wasm-bindgen` rejected the compiled module.
    #[error("cannot generate the JavaScript bindings: {0}")]
    WasmBindgenFailed(String),
    /// The module could not be split into the first load and the rest.
    #[error("cannot split the WebAssembly module: {0}")]
    SplitFailed(String),
    /// mdBook could not build the manual.
    #[error("cannot build the manual: {0}")]
    ManualFailed(String),
    /// The files needed for the first screen exceed the download size limit.
    #[error("the bundle is {brotli} bytes after brotli compression, which exceeds the limit of {limit}")]
    BundleTooLarge {
        /// The size after Brotli compression, in bytes.
        brotli: usize,
        /// The limit, in bytes.
        limit: usize,
    },
    /// The command needs the built web app, but it is not in this folder.
    #[error("the web app has not been built in {}. Run `cargo web build` first", .0.display())]
    WebAppNotBuilt(PathBuf),
    /// A browser command or an assertion about the page failed.
    #[error("{0}")]
    BrowserTestFailed(String),
    /// A test has used a command that is implemented only for Chromium's DevTools protocol.
    #[error(
        "this step needs Chromium's DevTools protocol. Through WebDriver, use only navigation, scripts, clicks and keys"
    )]
    NeedsDevTools,
    /// Some scenarios of `cargo web test` or `cargo web journey` failed; each has been reported.
    #[error("{failed} of {all} scenarios failed")]
    ScenariosFailed {
        /// The number of scenarios that failed.
        failed: usize,
        /// The number of scenarios that ran.
        all: usize,
    },
    /// The command cannot be carried out with the given arguments, files or environment. Holds the message for the user.
    #[error("{0}")]
    InvalidInvocation(String),
}

impl Error {
    /// Returns a function for `map_err` that wraps an I/O error with the operation and its path.
    pub fn for_file_operation(operation: &'static str, path: &Path) -> impl FnOnce(io::Error) -> Self {
        let path = path.to_owned();
        move |source| Self::FileOperationFailed { doing: operation, path, source }
    }

    /// The exit code: 1 if the task failed, and 2 if it could not be attempted.
    pub fn exit_code(&self) -> u8 {
        match self {
            Self::NoWasmTarget | Self::NoBrowser | Self::WebAppNotBuilt(_) | Self::InvalidInvocation(_) => 2,
            _ => 1,
        }
    }
}

/// The result type of this tool.
pub type Result<T> = std::result::Result<T, Error>;
