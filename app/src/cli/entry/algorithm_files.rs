//! Loads textbook algorithms from files, so that one can be written or changed without building Potholes.

use std::path::Path;

use sim::Lab;
use yours::algorithms::{Algorithm, Files, workload_name};

/// The environment variable that lists the definitions, separated as in `PATH`.
const VARIABLE: &str = "POTHOLES_ALGORITHMS";

/// Loads the algorithms that [`VARIABLE`] names.
pub(super) fn load_all() -> Result<Vec<&'static dyn Lab>, String> {
    let list = std::env::var_os(VARIABLE).unwrap_or_default();
    let paths = std::env::split_paths(&list).filter(|path| !path.as_os_str().is_empty());
    paths.map(|path| load(&path).map_err(|error| format!("{VARIABLE}: {error}"))).collect()
}

fn load(path: &Path) -> Result<&'static dyn Lab, String> {
    let with_path = |error: &str| format!("{}: {error}", path.display());
    let definition = read(path)?;
    let workload = workload_name(definition)
        .ok_or_else(|| with_path("the header needs a line such as “workload: mutex”"))?;
    let workload = read(&path.with_file_name("workloads").join(format!("{workload}.py")))?;
    let files = Files { definition, program: read(&path.with_extension("py"))?, workload };
    let algorithm = Algorithm::load(files).map_err(|error| with_path(&error))?;
    algorithm.compile().map_err(|error| with_path(&error))?;
    Ok(algorithm)
}

fn read(path: &Path) -> Result<&'static str, String> {
    let text = crate::cli::runs::run_spec::read_text_file(path).map_err(|error| error.to_string())?;
    Ok(text.replace("\r\n", "\n").leak())
}
