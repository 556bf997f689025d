//! Each limit ends the program with an error that names the cause, and no process is left behind.

use std::io::{BufRead, BufReader};
use std::os::unix::fs::PermissionsExt;
use std::process::{Command, Stdio};
use std::time::Duration;

use supervisor::{Error, LaunchConfig, Process, ProcessLimits};

use crate::cluster::clocks;
use crate::syscalls::{probe, run};
use crate::toolchains;

#[testkit::needs(deep, "cc")]
#[test]
fn each_limit_names_its_cause() {
    let limits = ProcessLimits {
        max_spin_time: Duration::from_millis(200),
        max_syscalls_per_step: 5_000,
        max_output_bytes_per_step: 100_000,
        max_output_lines_per_step: 100,
        max_threads: 10,
        ..ProcessLimits::default()
    };
    for (name, cause) in [
        ("spin", "is spinning: it used 200ms of CPU time"),
        ("poll_forever", "keeps polling or reading the clock"),
        ("call_forever", "made 5000 system calls"),
        ("flood_lines", "flooded its standard output: it wrote more than 100 lines"),
        ("flood_bytes", "flooded its standard error: it wrote more than 100000 bytes"),
        ("start_threads_forever", "more than 10 threads"),
        ("no_newline", "wrote “{}” to standard output without a newline"),
        ("bind_socket", "a network socket (the system call `bind`)"),
        ("use_io_uring", "uses io_uring"),
        ("use_priority_inheritance", "the system call `futex`"),
    ] {
        let error = run(&LaunchConfig { limits, ..probe(name, 1) }, Some("milk")).unwrap_err().to_string();
        assert!(error.contains(cause), "{name}: {error}");
    }
}

#[testkit::needs(deep, "cc")]
#[test]
fn runaway_memory_is_stopped() {
    let limits = ProcessLimits { max_memory_bytes: 16 << 20, ..ProcessLimits::default() };
    let error = run(&LaunchConfig { limits, ..probe("hoard_memory", 1) }, None).unwrap_err().to_string();
    assert!(error.contains("more than 16 MiB of memory"), "{error}");
}

#[testkit::needs(deep, "cc")]
#[test]
fn unread_input_is_bounded_and_the_error_persists() {
    let mut process = Process::spawn(&probe("daemonize", 1)).unwrap();
    let line = "x".repeat(8 << 20);
    let error = (0..10).find_map(|_| process.step(clocks(0), Some(&line)).err()).unwrap();
    assert!(matches!(error, Error::StdinBacklogFull { .. }), "{error}");
    assert_eq!(process.step(clocks(0), None), Err(error));
}

#[testkit::needs(deep)]
#[test]
fn a_program_that_cannot_start_says_why() {
    assert_eq!(supervisor::check_platform_support(), Ok(()));
    let file = |name, text, mode| {
        let path = toolchains::scratch(name);
        std::fs::write(&path, text).unwrap();
        std::fs::set_permissions(&path, std::fs::Permissions::from_mode(mode)).unwrap();
        path
    };
    for (program, cause) in [
        (toolchains::scratch("absent"), "no such file"),
        ("absent-from-path".into(), "not in PATH"),
        (toolchains::scratch(""), "it is a folder"),
        (file("unexecutable", "#!/bin/sh\n", 0o644), "chmod +x"),
        (file("no-shebang", "echo milk\n", 0o755), "#! line"),
        (file("windows-script", "#!/bin/sh\r\n", 0o755), "interpreter does not exist"),
        ("./nul\0".into(), "NUL byte"),
    ] {
        let error = Process::spawn(&LaunchConfig::new(program, 1)).unwrap_err().to_string();
        assert!(error.contains(cause), "{error}");
    }
}

/// A process cannot have two tracers, so under `strace -f` the supervisor is refused, as it is where ptrace is forbidden.
#[testkit::needs(deep, "strace")]
#[test]
fn a_refusal_of_ptrace_offers_real_time() {
    if std::env::var_os("REPORT_AVAILABILITY").is_some() {
        eprintln!("{}", supervisor::check_platform_support().unwrap_err());
    } else {
        let mut strace = Command::new("strace");
        strace.args(["-f", "-o", "/dev/null"]).arg(std::env::current_exe().unwrap());
        strace.args(["--nocapture", "a_refusal_of_ptrace"]).env("REPORT_AVAILABILITY", "1");
        let report = String::from_utf8(strace.output().unwrap().stderr).unwrap();
        assert!(report.contains("needs ptrace") && report.contains("in real time"), "{report}");
    }
}

/// Starts a program that leaves a detached grandchild. Both have `marker` in their command line.
fn start_daemon(marker: &str) -> Process {
    let mut launch = probe("daemonize", 1);
    launch.args.push(marker.into());
    let mut process = Process::spawn(&launch).unwrap();
    process.step(clocks(0), None).unwrap();
    process
}

fn count_processes(marker: &str) -> usize {
    let commands = std::fs::read_dir("/proc")
        .unwrap()
        .flatten()
        .flat_map(|entry| std::fs::read(entry.path().join("cmdline")));
    commands.filter(|command| command.ends_with(format!("{marker}\0").as_bytes())).count()
}

#[testkit::needs(deep, "cc")]
#[test]
fn dropping_a_process_kills_its_descendants() {
    let marker = format!("dropped-{}", std::process::id());
    let process = start_daemon(&marker);
    assert_eq!(count_processes(&marker), 2);
    drop(process);
    assert_eq!(count_processes(&marker), 0);
}

/// The test runs itself again as the supervisor that gets killed.
#[testkit::needs(deep, "cc")]
#[test]
fn killing_the_supervisor_kills_the_program() {
    if let Ok(marker) = std::env::var("DAEMON_MARKER") {
        let _process = start_daemon(&marker);
        eprintln!("started");
        std::io::stdin().read_line(&mut String::new()).unwrap();
    } else {
        let marker = format!("orphaned-{}", std::process::id());
        let mut command = Command::new(std::env::current_exe().unwrap());
        command.args(["--nocapture", "killing_the_supervisor"]).env("DAEMON_MARKER", &marker);
        let mut supervisor =
            command.stdin(Stdio::piped()).stdout(Stdio::null()).stderr(Stdio::piped()).spawn().unwrap();
        let first_line = BufReader::new(supervisor.stderr.take().unwrap()).lines().next();
        assert_eq!(first_line.unwrap().unwrap(), "started");
        assert_eq!(count_processes(&marker), 2);
        supervisor.kill().unwrap();
        supervisor.wait().unwrap();
        let are_gone = (0..3_000).any(|_| {
            testkit::sleep_between_polls();
            count_processes(&marker) == 0
        });
        assert!(are_gone);
    }
}
