//! The two programs of coursework size in `tests/programs/store`.

const SOURCE_FOLDER: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/programs/store/src");
const SHARED_MODULES: [&str; 3] = ["raft", "store", "server"];

/// Joins a store's modules as `bundle.sh` does.
pub fn bundle(main: &str) -> String {
    let read = |module: &str| {
        std::fs::read_to_string(format!("{SOURCE_FOLDER}/{module}.py")).expect("the module exists")
    };
    let text = SHARED_MODULES.map(read).concat() + read(main).as_str();
    let imports = SHARED_MODULES.map(|module| format!("from {module} import"));
    text.split_inclusive('\n')
        .filter(|line| !imports.iter().any(|import| line.starts_with(import.as_str())))
        .collect()
}
