//! A snapshot test of trace hashes, which detects any change in a lab's behaviour. Such a change would make saved runs and shared
//! links replay differently, so it needs a new revision of the lab.
//!
//! Each line of `hashes.txt` has a hash and the JSON request for its run, in the form that `run::run_json_request` accepts.

use std::sync::{Mutex, PoisonError};

use serde_json::{Value, json};
use sim::{Lab, LabList};

use crate::golden_files::{GoldenFilesFolder, is_golden_update_requested};

const TRACE_HASHES_FILE: &str = "hashes.txt";

/// Guards `hashes.txt`, because the tests of different labs run in parallel.
static HASHES_FILE_LOCK: Mutex<()> = Mutex::new(());

/// A run and its expected trace hash, as stored on one line of `hashes.txt`.
#[derive(Clone, Debug)]
pub struct RecordedRun {
    /// The trace hash, in hexadecimal.
    pub trace_hash: String,
    /// The run's lab, seed and settings, in the JSON form that `run::run_json_request` accepts.
    pub run_request_json: String,
}

impl RecordedRun {
    /// Whether this recorded run belongs to `lab`.
    pub fn is_run_of(&self, lab: &dyn Lab) -> bool {
        self.run_request_json.contains(&format!("\"lab\":\"{}\"", lab.about().id))
    }
}

/// The recorded runs of all labs.
pub fn read_golden_runs(golden_folder: GoldenFilesFolder) -> Vec<RecordedRun> {
    let _guard = HASHES_FILE_LOCK.lock().unwrap_or_else(PoisonError::into_inner);
    parse_recorded_runs(&golden_folder.read(TRACE_HASHES_FILE).unwrap_or_default())
}

/// Asserts that the lab has recorded runs, and that each still has its recorded hash.
pub fn assert_golden_trace_hashes_match(lab: &'static dyn Lab, golden_folder: GoldenFilesFolder) {
    let runs: Vec<RecordedRun> =
        read_golden_runs(golden_folder).into_iter().filter(|run| run.is_run_of(lab)).collect();
    assert!(
        !runs.is_empty(),
        "{} has no runs of this lab. Record them with UPDATE=1",
        golden_folder.path(TRACE_HASHES_FILE).display()
    );
    let describe_change = |RecordedRun { trace_hash, run_request_json }: &RecordedRun| {
        let now = compute_trace_hash(run_request_json, lab);
        (now != *trace_hash).then(|| format!("{trace_hash} is now {now}: {run_request_json}"))
    };
    let changed: Vec<String> = runs.iter().filter_map(describe_change).collect();
    assert!(
        changed.is_empty(),
        "{} runs differ:\n{}\nIf the change is deliberate, raise the lab's revision and run `UPDATE=1 cargo test --workspace hashes`",
        changed.len(),
        changed.join("\n")
    );
}

/// If the `UPDATE` environment variable is set, recomputes these labs' trace hashes in `hashes.txt`, and adds a standard set of
/// runs for any lab that has none.
pub fn update_trace_hashes_if_requested(labs: &LabList, golden_folder: GoldenFilesFolder) {
    if is_golden_update_requested() {
        update_trace_hashes(labs, golden_folder);
    }
}

pub(crate) fn update_trace_hashes(labs: &LabList, golden_folder: GoldenFilesFolder) {
    let _guard = HASHES_FILE_LOCK.lock().unwrap_or_else(PoisonError::into_inner);
    let text = golden_folder.read(TRACE_HASHES_FILE).unwrap_or_default();
    let mut runs = parse_recorded_runs(&text);
    for lab in labs {
        if !runs.iter().any(|run| run.is_run_of(*lab)) {
            runs.extend(
                default_golden_run_requests(*lab)
                    .into_iter()
                    .map(|run_request_json| RecordedRun { trace_hash: String::new(), run_request_json }),
            );
        }
        for run in runs.iter_mut().filter(|run| run.is_run_of(*lab)) {
            run.trace_hash = compute_trace_hash(&run.run_request_json, *lab);
        }
    }
    let header = text.lines().take_while(|line| line.starts_with('#')).map(|line| format!("{line}\n"));
    let body = runs
        .iter()
        .map(|RecordedRun { trace_hash, run_request_json }| format!("{trace_hash} {run_request_json}\n"));
    golden_folder.write(TRACE_HASHES_FILE, &header.chain(body).collect::<String>());
}

fn parse_recorded_runs(text: &str) -> Vec<RecordedRun> {
    let parse_line = |line: &str| {
        let (hash, request) = line.split_once(' ').unwrap_or_else(|| panic!("no request in “{line}”"));
        RecordedRun { trace_hash: hash.to_owned(), run_request_json: request.to_owned() }
    };
    text.lines().filter(|line| !line.is_empty() && !line.starts_with('#')).map(parse_line).collect()
}

fn compute_trace_hash(request: &str, lab: &'static dyn Lab) -> String {
    let response: Value = serde_json::from_str(&run::run_json_request(request, &[lab])).unwrap();
    response["trace_hash"].as_str().unwrap_or_else(|| panic!("{request}: {response}")).to_owned()
}

/// Returns the runs, as JSON requests, whose trace hashes are recorded for a new lab. They cover each fault injection level and
/// each planted bug. If the lab signs messages, all but one use the faster simulated signatures, because the browser tests have
/// to repeat these runs.
fn default_golden_run_requests(lab: &dyn Lab) -> Vec<String> {
    let id = lab.about().id;
    let signs = lab.parameters().iter().any(|parameter| parameter.id == "signatures");
    let request = |seed: u64, duration: &str, chaos: &str, pothole: Option<&str>| {
        let mut set = serde_json::Map::new();
        if signs && seed > 0 {
            set.insert("signatures".to_owned(), json!("tags"));
        }
        if let Some(pothole) = pothole {
            set.insert(pothole.to_owned(), json!(true));
        }
        json!({ "lab": id, "seed": seed, "for": duration, "set": set, "chaos": chaos }).to_string()
    };
    let quiet = std::iter::once(request(0, "3s", "none", None));
    let chaos = (1..6).map(|seed| request(seed, "10s", "high", None));
    let milder = [request(100, "15s", "medium", None), request(200, "20s", "low", None)];
    let potholes = (300..).zip(lab.potholes()).map(|(seed, it)| request(seed, "10s", "high", Some(it.id)));
    quiet.chain(chaos).chain(milder).chain(potholes).collect()
}
