//! Programs of several Python files.
//!
//! Such a program is still one text, so links, drafts and saved runs carry it like any other. Each file follows a header line,
//! and the first is the main file:
//!
//! ```text
//! # ==> main.py <==
//! from log import Log
//! # ==> log.py (supplied) <==
//! class Log: ...
//! ```
//!
//! A line number always counts the lines of the whole text. [`locate`] translates it for display.

use super::{Language, MAX_PROGRAM_BYTES, TokenKind};
use std::fmt;
use text::shorten;

/// The maximum number of files in a program. Together they may have [`MAX_PROGRAM_BYTES`].
pub const MAX_FILES: usize = 32;
/// The name of a single-file program, once it needs one.
pub const DEFAULT_MAIN_FILE: &str = "main.py";

const MAX_NAME_CHARS: usize = 64;
/// The simulator's own modules. A file with such a name is for the learner's editor or for CPython.
const RESERVED_MODULES: [&str; 2] = ["potholes", "textbook"];
const HEADER_START: &str = "# ==> ";
const HEADER_END: &str = " <==";
const SUPPLIED_MARK: &str = " (supplied)";

/// One file of a program.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ProgramFile {
    /// The name, such as `raft.py`. It has no folder.
    pub name: String,
    pub text: String,
    /// Whether an assignment supplies the file, so that the learner cannot change it.
    pub is_supplied: bool,
}

/// A file where it lies in the program's text.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FileSpan<'a> {
    pub name: &'a str,
    pub text: &'a str,
    pub is_supplied: bool,
    /// The offset of `text` in the whole program, in bytes.
    pub start: usize,
    /// The number of lines of the whole program that precede `text`.
    pub lines_before: u32,
}

/// A line as the learner knows it. It is displayed as `line 12`, or as `line 12 of raft.py`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Location<'a> {
    /// `None` in a single-file program.
    pub file: Option<&'a str>,
    pub line: u32,
}

/// Why some files cannot form a program.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum FilesError {
    #[error("the program has more than {MAX_FILES} files. Merge some of them")]
    TooMany,
    #[error("the program's files have more than {} kB in total. Remove some code or data", MAX_PROGRAM_BYTES / 1024)]
    TooLarge,
    #[error("“{0}” cannot be the name of a module. Use letters, digits and underscores, followed by “.py”")]
    InvalidName(String),
    #[error("“{0}” is the name of a module that Potholes provides. Choose another name")]
    ReservedName(String),
    #[error("the program has two files called “{0}”. Rename one of them")]
    DuplicateName(String),
    #[error(
        "line {line} of {file} has the form “# ==> name.py <==”, which Potholes uses to separate files. Reword that comment"
    )]
    ContainsHeader { file: String, line: usize },
}

/// Why none of some files can be chosen as the main one.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NoMainFile {
    #[error("there is no main.py, and no Python file defines “class Node”. Add the program's main file")]
    Missing,
    #[error("“class Node” is defined in {}. Rename the program's main file to main.py", .0.join(" and in "))]
    Ambiguous(Vec<String>),
}

impl ProgramFile {
    /// One of the learner's own files. Line endings are normalised, and a byte order mark is dropped.
    pub fn new(name: &str, text: &str) -> Self {
        let text = text.trim_start_matches('\u{feff}').replace("\r\n", "\n").replace('\r', "\n");
        Self { name: name.to_owned(), text, is_supplied: false }
    }

    /// A file that an assignment supplies.
    pub fn supplied(name: &str, text: &str) -> Self {
        Self { is_supplied: true, ..Self::new(name, text) }
    }
}

impl<'a> FileSpan<'a> {
    /// The name by which other files import this one.
    pub fn module(&self) -> &'a str {
        self.name.strip_suffix(".py").unwrap_or(self.name)
    }
}

impl fmt::Display for Location<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "line {}", self.line)?;
        self.file.map_or(Ok(()), |file| write!(f, " of {file}"))
    }
}

/// Returns the name in a header line, and whether the file is supplied.
fn parse_header(line: &str) -> Option<(&str, bool)> {
    let label = line.trim_end().strip_prefix(HEADER_START)?.strip_suffix(HEADER_END)?;
    let name = label.strip_suffix(SUPPLIED_MARK).unwrap_or(label);
    name.ends_with(".py").then_some((name, name != label))
}

/// Whether `program` starts with a file's header.
pub fn has_headers(program: &str) -> bool {
    program.lines().next().and_then(parse_header).is_some()
}

/// Finds the files of a program. One without headers is a single file called [`DEFAULT_MAIN_FILE`].
pub fn spans(program: &str) -> Vec<FileSpan<'_>> {
    let rest_from = |start: usize, lines_before, (name, is_supplied)| FileSpan {
        name,
        text: &program[start..],
        is_supplied,
        start,
        lines_before,
    };
    if !has_headers(program) {
        return vec![rest_from(0, 0, (DEFAULT_MAIN_FILE, false))];
    }
    let (mut files, mut offset) = (Vec::<FileSpan<'_>>::new(), 0);
    for (line, number) in program.split_inclusive('\n').zip(1..) {
        if let Some(header) = parse_header(line) {
            if let Some(previous) = files.last_mut() {
                // The newline before a header belongs to no file, so a file need not end with one.
                let text = &program[previous.start..offset];
                previous.text = text.strip_suffix('\n').unwrap_or(text);
            }
            files.push(rest_from(offset + line.len(), number, header));
        }
        offset += line.len();
    }
    files
}

/// Copies the files out of a program. This reverses [`join`].
pub fn split(program: &str) -> Vec<ProgramFile> {
    let copy = |file: FileSpan<'_>| ProgramFile {
        name: file.name.to_owned(),
        text: file.text.to_owned(),
        is_supplied: file.is_supplied,
    };
    spans(program).into_iter().map(copy).collect()
}

/// Makes one text of `files`, whose first is the main file. A single file gets no header, and loses its name.
///
/// # Errors
/// The files exceed a limit, or one of them has an unusable name or contains a header.
pub fn join(files: &[ProgramFile]) -> Result<String, FilesError> {
    if let [only] = files {
        return Ok(only.text.clone());
    }
    check_names(files.iter().map(|file| file.name.as_str()))?;
    let mut parts = Vec::new();
    for ProgramFile { name, text, is_supplied } in files {
        if let Some(index) = text.lines().position(|line| parse_header(line).is_some()) {
            return Err(FilesError::ContainsHeader { file: name.clone(), line: index + 1 });
        }
        let mark = if *is_supplied { SUPPLIED_MARK } else { "" };
        parts.push(format!("{HEADER_START}{name}{mark}{HEADER_END}\n{text}"));
    }
    Some(parts.join("\n")).filter(|text| text.len() <= MAX_PROGRAM_BYTES).ok_or(FilesError::TooLarge)
}

/// Checks the names of a program's files. Nothing imports the first, so it can be any Python file, such as `my-node.py`.
///
/// # Errors
/// There are too many names, or one is unusable. Names that differ only in case count as the same, as on Windows and macOS.
pub fn check_names<'a>(names: impl IntoIterator<Item = &'a str>) -> Result<(), FilesError> {
    let mut seen = Vec::new();
    for name in names {
        let module = name.strip_suffix(".py").unwrap_or_default();
        let is_main = seen.is_empty();
        let is_allowed = |c: char| c.is_alphanumeric() || c == '_' || is_main && "-. ()".contains(c);
        let starts_well = |c: char| c != '.' && (is_main || !c.is_numeric());
        if !module.starts_with(starts_well)
            || !module.chars().all(is_allowed)
            || name.chars().count() > MAX_NAME_CHARS
        {
            return Err(FilesError::InvalidName(shorten::to_fit(name, MAX_NAME_CHARS)));
        } else if RESERVED_MODULES.contains(&module) {
            return Err(FilesError::ReservedName(name.to_owned()));
        } else if seen.contains(&name.to_lowercase()) {
            return Err(FilesError::DuplicateName(name.to_owned()));
        } else if seen.len() == MAX_FILES {
            return Err(FilesError::TooMany);
        }
        seen.push(name.to_lowercase());
    }
    Ok(())
}

/// Picks `main.py`, or else the only Python file that defines `Node`. Tests and hidden files do not count.
///
/// # Errors
/// No file qualifies, or several do.
pub fn choose_main_file(files: &[ProgramFile]) -> Result<&ProgramFile, NoMainFile> {
    if let Some(main) = files.iter().find(|file| file.name == DEFAULT_MAIN_FILE) {
        return Ok(main);
    }
    let found =
        Vec::from_iter(files.iter().filter(|it| may_be_main_file(&it.name) && defines_node(&it.text)));
    match found[..] {
        [] => Err(NoMainFile::Missing),
        [only] => Ok(only),
        _ => Err(NoMainFile::Ambiguous(found.iter().map(|file| file.name.clone()).collect())),
    }
}

/// Whether a file with this name is Python, and is neither a test, a hidden file nor the `potholes` module.
pub fn may_be_main_file(name: &str) -> bool {
    name.strip_suffix(".py").is_some_and(|module| {
        let is_test = module.starts_with("test_") || module.ends_with("_test") || module == "conftest";
        !is_test && !module.starts_with('.') && module != "potholes"
    })
}

fn defines_node(text: &str) -> bool {
    Language::Python.tokenize(text).any(|(range, kind)| {
        let is_class = kind == TokenKind::Keyword && &text[range.clone()] == "class";
        let is_at_top_level = range.start == 0 || text[..range.start].ends_with('\n');
        let rest = || text[range.end..].trim_start().strip_prefix("Node");
        is_class && is_at_top_level && rest().is_some_and(|rest| rest.trim_start().starts_with([':', '(']))
    })
}

/// Translates a line of the whole program. This scans the text, so use [`spans`] and [`locate_in`] for many lines.
pub fn locate(program: &str, line: u32) -> Location<'_> {
    locate_in(&spans(program), line)
}

/// Like [`locate`], given the program's [`spans`].
pub fn locate_in<'a>(files: &[FileSpan<'a>], line: u32) -> Location<'a> {
    match files.iter().rfind(|file| file.lines_before < line).filter(|file| file.lines_before > 0) {
        Some(file) => Location { file: Some(file.name), line: line - file.lines_before },
        None => Location { file: None, line },
    }
}

/// The modules that a Python file imports, anywhere in it, in order and with repeats. For `a.b`, this is `a`.
pub fn imported_modules(text: &str) -> Vec<&str> {
    #[derive(Clone, Copy)]
    enum Expect {
        Statement,
        /// The module after `from`.
        Source,
        /// A module in the list after `import`.
        Item,
        Comma,
        EndOfStatement,
    }
    let (mut modules, mut expect) = (Vec::new(), Expect::Statement);
    let mut previous = "";
    for (range, kind) in Language::Python.tokenize(text) {
        let token = &text[range];
        // A backslash at the end of a comment is part of that comment, and continues nothing.
        let is_continuation = std::mem::replace(&mut previous, token) == "\\";
        expect = match (kind, expect) {
            (TokenKind::Comment, _) => expect,
            (TokenKind::Punctuation, _) if token.contains(['\n', ';', ':']) && !is_continuation => {
                Expect::Statement
            }
            (TokenKind::Punctuation, Expect::Comma) if token.contains(',') => Expect::Item,
            // `from . import a` and `from .a import b` are errors, which the interpreter explains.
            (TokenKind::Punctuation, Expect::Source) if token.contains('.') => Expect::EndOfStatement,
            (TokenKind::Punctuation, _) | (_, Expect::Comma) => expect,
            (_, Expect::Statement) if token == "import" => Expect::Item,
            (_, Expect::Statement) if token == "from" => Expect::Source,
            (TokenKind::Identifier, Expect::Source | Expect::Item) => {
                modules.push(token);
                if matches!(expect, Expect::Item) { Expect::Comma } else { Expect::EndOfStatement }
            }
            _ => Expect::EndOfStatement,
        };
    }
    modules
}

/// Gathers `main` and the files that it imports, directly or not. `read` gets a name such as `raft.py`, and returns `None` if
/// there is no such file. It is called once for each name, and never with a path.
///
/// # Errors
/// `read` fails, or the files exceed a limit.
pub fn follow_imports<E: From<FilesError>>(
    main: ProgramFile,
    mut read: impl FnMut(&str) -> Result<Option<ProgramFile>, E>,
) -> Result<Vec<ProgramFile>, E> {
    let mut tried = std::collections::BTreeSet::from([main.name.clone()]);
    let (mut files, mut next) = (vec![main], 0);
    while let Some(file) = files.get(next) {
        let modules = imported_modules(&file.text).into_iter().filter(|it| !RESERVED_MODULES.contains(it));
        let names: Vec<String> = modules.map(|module| format!("{module}.py")).collect();
        for name in names {
            if name.chars().count() <= MAX_NAME_CHARS && tried.insert(name.clone()) {
                files.extend(read(&name)?);
            }
            if files.len() > MAX_FILES {
                return Err(FilesError::TooMany.into());
            } else if files.iter().map(|file| file.text.len()).sum::<usize>() > MAX_PROGRAM_BYTES {
                return Err(FilesError::TooLarge.into());
            }
        }
        next += 1;
    }
    Ok(files)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn three_files() -> Vec<ProgramFile> {
        vec![
            ProgramFile::new("my-node.py", "\u{feff}import a\r\nx = 1\r\n"),
            ProgramFile::new("empty.py", ""),
            ProgramFile::supplied("a.py", "y = 2\nz = 3"),
        ]
    }

    #[test]
    fn splitting_reverses_joining() {
        let program = join(&three_files()).unwrap();
        assert_eq!(split(&program), three_files());
        assert_eq!(Language::of(&program), Language::Python);
        assert_eq!(join(&split("x = 1\n# ==> a.py <==\n")).unwrap(), "x = 1\n# ==> a.py <==\n");
    }

    #[test]
    fn a_line_is_located_in_its_file() {
        let program = join(&three_files()).unwrap();
        let place = |code| {
            let index = program.lines().position(|line| line == code).unwrap();
            locate(&program, index as u32 + 1).to_string()
        };
        assert_eq!([place("x = 1"), place("z = 3")], ["line 2 of my-node.py", "line 2 of a.py"]);
        assert_eq!(locate("x = 1\ny = 2", 2).to_string(), "line 2");
    }

    #[test]
    fn unusable_files_are_refused() {
        let with =
            |name: &str, text: &str| join(&[ProgramFile::new("main.py", ""), ProgramFile::new(name, text)]);
        for name in ["../a.py", "a/b.py", "a-b.py", "1a.py", ".py", "a.txt"] {
            assert_eq!(with(name, ""), Err(FilesError::InvalidName(name.into())));
        }
        assert_eq!(with("Main.py", ""), Err(FilesError::DuplicateName("Main.py".into())));
        assert_eq!(with("potholes.py", ""), Err(FilesError::ReservedName("potholes.py".into())));
        assert_eq!(
            with("a.py", "\n# ==> b.py <=="),
            Err(FilesError::ContainsHeader { file: "a.py".into(), line: 2 })
        );
        assert_eq!(with("a.py", &" ".repeat(MAX_PROGRAM_BYTES)), Err(FilesError::TooLarge));
    }

    #[test]
    fn imports_are_found_in_statements_only() {
        let text = "import a, b.c as d, \\\n e\nfrom f import g, h # import i\n'import j'\nif x: import k\n\
                    def l():\n    yield from m\n    from n import (o,\n p); import q\nfrom . import r\nraise s from t";
        assert_eq!(imported_modules(text), ["a", "b", "e", "f", "k", "n", "q"]);
        assert_eq!(
            imported_modules("x = 1  # C:\\notes\\\nfrom a import b\nimport c # \\\nimport d"),
            ["a", "c", "d"]
        );
    }

    #[test]
    fn imports_are_followed_once_and_within_the_limit() {
        let main = ProgramFile::new("main.py", "import potholes, json, a");
        let mut asked = Vec::new();
        let cyclic = follow_imports::<FilesError>(main.clone(), |name| {
            asked.push(name.to_owned());
            Ok((name != "json.py").then(|| ProgramFile::new(name, "import a, b, main")))
        });
        assert_eq!((cyclic.unwrap().len(), asked), (3, vec!["json.py".into(), "a.py".into(), "b.py".into()]));
        let endless =
            follow_imports(main, |name| Ok(Some(ProgramFile::new(name, &format!("import x{name}")))));
        assert_eq!(endless, Err(FilesError::TooMany));
    }

    #[test]
    fn the_main_file_is_main_py_or_the_one_with_the_class() {
        const NODE: &str = "class Node:\n    pass\n";
        let choose = |files: &[(&str, &str)]| {
            let files = Vec::from_iter(files.iter().map(|(name, text)| ProgramFile::new(name, text)));
            choose_main_file(&files).map(|file| file.name.clone())
        };
        assert_eq!(choose(&[("a.py", NODE), ("main.py", "")]), Ok("main.py".into()));
        let lookalikes = "# class Node:\nclass NodeId: pass\nclass Tree:\n    class Node: pass";
        assert_eq!(choose(&[("a.py", lookalikes), ("b.py", "class Node(Base): pass")]), Ok("b.py".into()));
        assert_eq!(choose(&[("a.py", lookalikes)]), Err(NoMainFile::Missing));
        let both = NoMainFile::Ambiguous(vec!["a.py".into(), "b.py".into()]);
        assert_eq!(choose(&[("a.py", NODE), ("b.py", NODE)]), Err(both));
    }
}
