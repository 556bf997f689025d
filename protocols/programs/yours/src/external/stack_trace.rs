//! Finds the file and line of a Go, Rust or Python panic in a program's standard error.

/// The parts of Go's standard library that panic on behalf of their caller.
const GO_LIBRARY: &[&str] = &[
    "panic",
    "runtime",
    "internal",
    "sync",
    "log",
    "reflect",
    "bytes",
    "container",
    "context",
    "encoding",
    "fmt",
    "maps",
    "math",
    "regexp",
    "slices",
    "sort",
    "strings",
    "time",
];

/// Returns the file name and line of the innermost frame that is not in a library. It considers only the error that `failure`
/// quotes, because a program may also have logged errors from which it recovered.
pub(super) fn locate<'a>(stderr: &'a [String], failure: &str) -> Option<(&'a str, u32)> {
    let (_, quote) = failure.split_once('“')?;
    let quote = quote.strip_suffix('”')?;
    // The quote may be truncated, and that of a Rust panic continues with the next line.
    let is_quoted = |line: &String| {
        line.starts_with(quote) || rust_frame(line).is_some() && quote.starts_with(line.as_str())
    };
    let (before, rest) = stderr.split_at(stderr.iter().position(is_quoted)?);
    let (path, line) = rust_frame(&rest[0]).or_else(|| go_frame(rest)).or_else(|| python_frame(before))?;
    Some((path.rsplit(['/', '\\']).next()?, line))
}

/// Reads `thread 'main' panicked at src/main.rs:12:5:`.
fn rust_frame(line: &str) -> Option<(&str, u32)> {
    let (_, place) = line.split_once("panicked at ")?;
    let (place, _column) = place.strip_suffix(':')?.rsplit_once(':')?;
    let (path, line) = place.rsplit_once(':')?;
    let is_library = ["/rustc/", "library/"].iter().any(|start| path.starts_with(start))
        || path.contains("/registry/src/");
    (!is_library).then_some((path, line.parse().ok()?))
}

/// Reads the first goroutine's frames, which come innermost first. Each is a function, followed by `/src/raft.go:12 +0x1d`.
fn go_frame(lines: &[String]) -> Option<(&str, u32)> {
    let frames = lines.split(|line| line.starts_with("goroutine ")).nth(1)?;
    frames.windows(2).find_map(|frame| {
        let (path, rest) = frame[1].trim().rsplit_once(':').filter(|(path, _)| path.ends_with(".go"))?;
        let package = frame[0].trim_start_matches("created by ").split(['.', '/', '(']).next()?;
        let is_library = GO_LIBRARY.contains(&package) || path.contains("/pkg/mod/");
        (!is_library).then_some((path, rest.split(' ').next()?.parse().ok()?))
    })
}

/// Reads the traceback with which `lines` end. Its frames, such as `File "node.py", line 12, in handle`, come innermost last.
fn python_frame(lines: &[String]) -> Option<(&str, u32)> {
    lines.iter().rev().take_while(|line| line.starts_with(' ')).find_map(|line| {
        let (path, rest) = line.trim().strip_prefix("File \"")?.split_once("\", line ")?;
        let is_library =
            path.starts_with('<') || ["/lib/python", "/lib64/python"].iter().any(|part| path.contains(part));
        (!is_library).then_some((path, rest.split(',').next()?.parse().ok()?))
    })
}
