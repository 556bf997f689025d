//! The environment variables and command-line flags that make language runtimes repeatable and cheap to supervise.

use std::collections::BTreeMap;
use std::ffi::OsString;
use std::fs::File;
use std::io::{BufRead, BufReader, Read};
use std::path::{Path, PathBuf};
use std::sync::{Mutex, PoisonError};

const DEFAULT_ENV_VARS: &[(&str, &str)] = &[
    // Only one thread runs at a time, so more processors would only make Go's idle threads look for work.
    ("GOMAXPROCS", "1"),
    // A run that writes the bytecode cache makes other system calls than the next run, which reads it.
    ("PYTHONDONTWRITEBYTECODE", "1"),
    ("UV_USE_IO_URING", "0"),
    // .NET would listen on a socket for debuggers.
    ("DOTNET_EnableDiagnostics", "0"),
    // Hides the `rdrand` and `rdseed` instructions, which cannot be intercepted, from OpenSSL.
    ("OPENSSL_ia32cap", "~0x4000000000000000:~0x40000"),
];

/// Environment variables that the program does not inherit, because they differ between terminals or commands and would shift the
/// addresses of its stack and heap.
const TERMINAL_DEPENDENT_ENV_VARS: &[&str] =
    &["_", "OLDPWD", "SHLVL", "WINDOWID", "COLUMNS", "LINES", "STY", "GPG_TTY"];
const LOGIN_SESSION_ENV_PREFIXES: &[&str] =
    &["SSH_", "TMUX", "TERM", "XDG_SESSION_", "DBUS_", "VSCODE_", "GNOME_"];

/// The program's environment: any inherited variables, then the supervisor's defaults, then `extra`.
pub(super) fn build_environment(
    inherit_parent_env: bool,
    extra: &[(OsString, OsString)],
) -> BTreeMap<OsString, OsString> {
    let inherited = std::env::vars_os()
        .filter(|(name, _)| inherit_parent_env && !name.to_str().is_some_and(is_login_or_terminal_variable));
    let defaults = DEFAULT_ENV_VARS.iter().map(|&(name, value)| (name.into(), value.into()));
    inherited.chain(defaults).chain(extra.iter().cloned()).collect()
}

fn is_login_or_terminal_variable(name: &str) -> bool {
    TERMINAL_DEPENDENT_ENV_VARS.contains(&name)
        || LOGIN_SESSION_ENV_PREFIXES.iter().any(|prefix| name.starts_with(prefix))
}

/// Whether this is Node.js. The name is not enough, because students often call their own program `node`.
pub(super) fn is_nodejs(executable: &Path) -> bool {
    static KNOWN: Mutex<BTreeMap<PathBuf, bool>> = Mutex::new(BTreeMap::new());
    if !executable.ends_with("node") && !executable.ends_with("nodejs") {
        return false;
    }
    let mut known = KNOWN.lock().unwrap_or_else(PoisonError::into_inner);
    *known.entry(executable.to_owned()).or_insert_with(|| File::open(executable).is_ok_and(links_v8))
}

/// Whether an executable exports V8's symbols or loads `libnode`. The dynamic linker's strings are near its start.
fn links_v8(executable: impl Read) -> bool {
    let mut strings = BufReader::new(executable.take(8 << 20)).split(0).map_while(Result::ok);
    strings.any(|name| name.starts_with(b"_ZN2v8") || name.starts_with(b"libnode.so"))
}

/// Returns the language runtime flags to insert before the arguments of an executable, such as
/// `--single-threaded` for `node`. The user's own flags come later and override them.
pub(super) fn runtime_flags_for_executable(executable: &Path) -> &'static [&'static str] {
    match executable.file_name().and_then(|name| name.to_str()) {
        _ if is_nodejs(executable) => &["--single-threaded"],
        // Performance counters need a sampling thread and a file in /tmp. The optimising compiler does not pay off in a short
        // run. A JVM that is not "server class" defaults to the serial garbage collector.
        Some("java") => &[
            "-XX:+IgnoreUnrecognizedVMOptions",
            "-XX:-UsePerfData",
            "-XX:TieredStopAtLevel=1",
            "-XX:+NeverActAsServerClassMachine",
        ],
        _ => &[],
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_nodejs_gets_its_flags() {
        assert!(links_v8(&b"\x7fELF\0libnode.so.108\0"[..]));
        assert!(links_v8(&b"\x7fELF\0_ZN2v87Isolate3NewEv\0"[..]));
        assert!(!links_v8(&b"\x7fELF\0main.node\0"[..]));
        assert!(runtime_flags_for_executable(Path::new("homework/node")).is_empty());
    }
}
