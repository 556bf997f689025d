//! The two programs of coursework size in `tests/programs/store`.

const SHARED_MODULES: [&str; 3] = ["raft", "store", "server"];

/// Returns the contents of `path`, which is relative to `tests/programs/store`.
pub fn read(path: &str) -> String {
    std::fs::read_to_string(format!("{}/programs/store/{path}", env!("CARGO_MANIFEST_DIR"))).unwrap()
}

/// Concatenates the shared modules and `main` into one program, like `bundle.sh`.
pub fn bundle(main: &str) -> String {
    let source = |module: &str| read(&format!("src/{module}.py"));
    let text = SHARED_MODULES.map(source).concat() + source(main).as_str();
    let imports = SHARED_MODULES.map(|module| format!("from {module} import"));
    text.split_inclusive('\n')
        .filter(|line| !imports.iter().any(|import| line.starts_with(import.as_str())))
        .collect()
}
