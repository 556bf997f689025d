//! `cargo web bench`: compares the CPU time of a Python Raft in Chromium with that of the same runs in a native build.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use clap::Args;
use serde_json::{Map, Value, json};

use crate::browser::page::{LOAD_TIMEOUT, Page};
use crate::browser::{self, Browser, EmulatedScreen};
use crate::error::{Error, Result};
use crate::scenarios::ensure;
use crate::workspace::Workspace;

/// The lesson whose solution the nodes run.
const LESSON: &str = "lessons/text/build-raft-store.md";
const SETTINGS: [(&str, &str); 6] = [
    ("workload", "lin-kv"),
    ("language", "python"),
    ("nodes", "3"),
    ("clients", "3"),
    ("fault_model", "frequent-duplicates"),
    ("services", "off"),
];
const RUN_LENGTH: &str = "2m";
const CHAOS: &str = "medium";
/// The number of runs that are reported separately, because the browser is still optimising the hot code during them.
const WARM_UP_RUNS: u32 = 3;

#[derive(Args)]
pub struct BenchArguments {
    /// A release build of the potholes program
    native: PathBuf,
    /// The folders of the built pages to measure [default: web/dist]
    pages: Vec<PathBuf>,
    /// The number of runs after the warm-up, each with its own seed
    #[arg(long, default_value_t = 20, value_parser = clap::value_parser!(u16).range(1..))]
    runs: u16,
}

struct TimedRun {
    report: Value,
    cpu_seconds: f64,
}

/// Runs each seed natively and then in every page, so that a change in the machine's load affects all of them.
///
/// # Errors
/// Fails if a run cannot be made, or if a page's trace hash differs from the native one.
pub fn run_benchmark(workspace: &Workspace, arguments: &BenchArguments) -> Result<()> {
    let code = read_solution(&workspace.root.join(LESSON))?;
    let file = workspace.target_dir.join("raft.py");
    fs::create_dir_all(&workspace.target_dir)
        .and_then(|()| fs::write(&file, &code))
        .map_err(Error::for_file_operation("writing", &file))?;
    let folders = match arguments.pages.as_slice() {
        [] => std::slice::from_ref(&workspace.dist_dir),
        folders => folders,
    };
    let servers = folders.iter().map(|folder| crate::serve_dist(folder, 0)).collect::<Result<Vec<_>>>()?;
    // Without WebGL the window does not start, so the runs are the page's only work.
    let chromium = browser::find_chromium().ok_or(Error::NoBrowser)?;
    let browser = Browser::start(&chromium, &["--disable-gpu", "--disable-3d-apis"])?;
    let pages =
        servers.iter().map(|server| open_page(&browser, &server.url())).collect::<Result<Vec<_>>>()?;

    let last_seed = WARM_UP_RUNS + u32::from(arguments.runs);
    for (phase, seeds) in [("first", 1..=WARM_UP_RUNS), ("next", WARM_UP_RUNS + 1..=last_seed)] {
        println!("CPU time of the {phase} {} runs", seeds.clone().count());
        let (mut native_seconds, mut page_seconds) = (0.0, vec![0.0; pages.len()]);
        for seed in seeds {
            let native = run_natively(&arguments.native, &file, seed)?;
            native_seconds += native.cpu_seconds;
            for ((page, folder), seconds) in pages.iter().zip(folders).zip(&mut page_seconds) {
                let run = run_in_page(page, &code, seed)?;
                check_same_trace(&native.report, &run.report, folder)?;
                *seconds += run.cpu_seconds;
            }
        }
        println!("{native_seconds:8.2} s         {}", arguments.native.display());
        for (folder, seconds) in folders.iter().zip(page_seconds) {
            println!("{seconds:8.2} s {:5.2}x  {}", seconds / native_seconds, folder.display());
        }
    }
    println!("Every run has the same trace hash in the browser as in the native build.");
    Ok(())
}

fn read_solution(lesson: &Path) -> Result<String> {
    let text = fs::read_to_string(lesson).map_err(Error::for_file_operation("reading", lesson))?;
    match text.split("```").find_map(|block| block.strip_prefix("program model")) {
        Some(code) => Ok(code.trim_start().to_owned()),
        None => Err(Error::InvalidInvocation(format!(
            "{} has no `program model` block. Update LESSON in {}",
            lesson.display(),
            file!()
        ))),
    }
}

fn check_same_trace(native: &Value, page: &Value, folder: &Path) -> Result<()> {
    let (expected, found) = (&native["trace_hash"], page.get("error").unwrap_or(&page["trace_hash"]));
    ensure(expected.is_string() && found == expected, || {
        format!(
            "the native trace hash is {expected}, but the page in {} returned {found}. Build both from the same commit",
            folder.display()
        )
    })
}

fn open_page(browser: &Browser, url: &str) -> Result<Page> {
    let page = browser.open_isolated_page(EmulatedScreen::DESKTOP)?;
    page.start_cpu_measurement()?;
    page.navigate_to(url)?;
    // Any request installs the labs.
    page.wait_until("window.potholes?.run('')", LOAD_TIMEOUT, "the page to load")?;
    Ok(page)
}

fn run_in_page(page: &Page, code: &str, seed: u32) -> Result<TimedRun> {
    let settings: Map<String, Value> =
        SETTINGS.into_iter().map(|(name, value)| (name.to_owned(), json!(value))).collect();
    let request = json!({ "lab": "yours", "seed": seed, "for": RUN_LENGTH, "chaos": CHAOS, "set": settings, "code": code });
    let before = page.cpu_seconds()?;
    // The browser counts the CPU time of tasks, so the run gets a task of its own.
    let report = page.eval_js(&format!(
        "new Promise((done) => setTimeout(done)).then(() => potholes.run({request})) \
         .then(({{ trace_hash, error }}) => new Promise((done) => setTimeout(done, 0, error ? {{ error }} : {{ trace_hash }})))"
    ))?;
    Ok(TimedRun { report, cpu_seconds: page.cpu_seconds()? - before })
}

/// The time excludes starting the process, as the page's time excludes loading it.
fn run_natively(program: &Path, code: &Path, seed: u32) -> Result<TimedRun> {
    let failed = |how: String| Error::SubprocessFailed { program: program.display().to_string(), how };
    let time = |command: &mut Command| -> Result<_> {
        let before = children_cpu_seconds()?;
        let output = command.output().map_err(|error| failed(error.to_string()))?;
        Ok((output, children_cpu_seconds()? - before))
    };
    let mut command = Command::new(program);
    command.args(["run", "yours", "--json", "--for", RUN_LENGTH, "--chaos", CHAOS, "--code"]).arg(code);
    command.arg(format!("--seed={seed}")).args(SETTINGS.map(|(name, value)| format!("--set={name}={value}")));
    let (_, start_seconds) = time(Command::new(program).arg("--version"))?;
    let (output, seconds) = time(&mut command)?;
    let report = serde_json::from_slice(&output.stdout).map_err(|_| {
        failed(format!("it printed no report. {}", String::from_utf8_lossy(&output.stderr).trim()))
    })?;
    Ok(TimedRun { report, cpu_seconds: seconds - start_seconds })
}

/// The CPU time of all child processes that have ended.
#[cfg(unix)]
fn children_cpu_seconds() -> Result<f64> {
    use nix::sys::resource::{UsageWho, getrusage};
    use nix::sys::time::TimeValLike;

    let usage = getrusage(UsageWho::RUSAGE_CHILDREN)
        .map_err(|error| Error::InvalidInvocation(format!("cannot measure CPU time: {error}")))?;
    Ok((usage.user_time() + usage.system_time()).num_microseconds() as f64 / 1e6)
}

#[cfg(not(unix))]
fn children_cpu_seconds() -> Result<f64> {
    Err(Error::InvalidInvocation("cannot measure CPU time on this system. Use Linux or macOS".to_owned()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_solution_is_read_from_its_lesson() {
        let root = Workspace::current().root;
        assert!(read_solution(&root.join(LESSON)).unwrap().contains("class Node:"));
        assert!(matches!(read_solution(&root.join("Cargo.toml")), Err(Error::InvalidInvocation(_))));
    }

    #[test]
    fn only_equal_trace_hashes_are_accepted() {
        let is_accepted =
            |native: &Value, page: &Value| check_same_trace(native, page, Path::new("dist")).is_ok();
        let (report, error) = (json!({ "trace_hash": "01" }), json!({ "error": "no such lab" }));
        assert!(is_accepted(&report, &report));
        assert!(!is_accepted(&report, &json!({ "trace_hash": "02" })));
        assert!(!is_accepted(&report, &error));
        assert!(!is_accepted(&Value::Null, &Value::Null));
    }
}
