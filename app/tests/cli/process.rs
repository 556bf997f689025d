//! Tests that need a real process: exit codes, pipes and signals.

use std::io::Read;
use std::process::{Command, Stdio};
use std::time::Duration;

fn potholes() -> Command {
    Command::new(env!("CARGO_BIN_EXE_potholes"))
}

#[test]
fn the_exit_code_reports_the_result() {
    let done = potholes().args(["run", "raft", "--for", "1s", "--json"]).output().unwrap();
    assert_eq!(done.status.code(), Some(0));
    let run: serde_json::Value = serde_json::from_slice(&done.stdout).unwrap();
    assert_eq!(run["lab"], "raft");
    let bad = potholes().args(["run", "nowhere"]).output().unwrap();
    assert_eq!((bad.status.code(), bad.stdout.as_slice()), (Some(2), &b""[..]));
}

#[test]
fn what_a_learners_program_prints_stays_out_of_the_json() {
    let folder = crate::support::Folder::new();
    let code = folder.file("talks.rhai");
    std::fs::write(&code, "fn start(disk) { print(\"hello\"); debug(42); }\nfn request(r) {}").unwrap();
    let done = potholes().args(["run", "yours", "--for", "1s", "--json", "--code", &code]).output().unwrap();
    let run: serde_json::Value = serde_json::from_slice(&done.stdout).unwrap();
    assert_eq!(run["lab"], "yours");
    let told = String::from_utf8(done.stderr).unwrap();
    assert!(told.contains("hello\n42\n"), "{told}");
}

#[test]
fn the_python_module_is_printed_or_written_into_a_folder() {
    let folder = crate::support::Folder::new();
    let printed = potholes().arg("--python-module").output().unwrap().stdout;
    assert_eq!(printed, yours::PYTHON_MODULE.as_bytes());
    assert!(potholes().args(["--python-module", "."]).current_dir(&folder.0).status().unwrap().success());
    assert_eq!(std::fs::read(folder.file("potholes.py")).unwrap(), printed);

    let own = folder.file("kv.py");
    std::fs::write(&own, "mine").unwrap();
    assert_eq!(potholes().args(["--python-module", &own]).output().unwrap().status.code(), Some(2));
    assert_eq!(std::fs::read_to_string(own).unwrap(), "mine");
}

#[test]
fn a_broken_pipe_does_not_panic() {
    let mut child =
        potholes().args(["lab", "raft"]).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
    drop(child.stdout.take());
    let mut told = String::new();
    child.stderr.take().unwrap().read_to_string(&mut told).unwrap();
    assert_eq!((child.wait().unwrap().code(), told.as_str()), (Some(0), ""));
}

/// A missing display can be detected in advance only on X11 and Wayland.
#[cfg(all(unix, not(target_os = "macos")))]
#[test]
fn without_a_display_it_says_so() {
    let mut command = potholes();
    for name in ["DISPLAY", "WAYLAND_DISPLAY", "WAYLAND_SOCKET"] {
        command.env_remove(name);
    }
    let done = command.output().unwrap();
    let told = String::from_utf8(done.stderr).unwrap();
    assert_eq!((done.status.code(), done.stdout.as_slice()), (Some(2), &b""[..]));
    assert!(told.contains("no display") && told.contains("potholes picture"), "{told}");
    // Now name a display that does not exist.
    let done = command.env("DISPLAY", ":4099").output().unwrap();
    let told = String::from_utf8(done.stderr).unwrap();
    assert_eq!(done.status.code(), Some(2), "{told}");
    assert!(told.contains("potholes picture"), "{told}");
}

#[cfg(unix)]
#[test]
fn ctrl_c_ends_a_sweep_with_partial_results() {
    let child = potholes()
        .args(["sweep", "raft", "--seeds", "0..1000000000", "--for", "2s", "--chaos", "high", "--json"])
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .unwrap();
    std::thread::sleep(Duration::from_secs(2));
    let sent = Command::new("kill").args(["-INT", &child.id().to_string()]).status().unwrap();
    assert!(sent.success());
    let done = child.wait_with_output().unwrap();
    let told = String::from_utf8_lossy(&done.stderr);
    assert_eq!(done.status.code(), Some(3), "the rest is not known: {told}");
    assert!(told.contains("stopped after"), "{told}");
    let summary: serde_json::Value = serde_json::from_slice(&done.stdout).unwrap();
    assert!(summary["summary"]["seeds"].as_u64().unwrap() > 0);
}
