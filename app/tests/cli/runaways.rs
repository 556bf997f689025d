//! Other people's programs cannot stop `grade` or `serve`. These tests start the real program, because only it has child
//! processes.

use std::io::{BufRead, BufReader, Read, Write};
use std::net::TcpStream;
use std::process::{Command, Stdio};

use run::Run;
use serde_json::Value;
use sim::{ProgramSource, RunPosition, Time};
use testkit::pick_by_test_depth;

use crate::support::Folder;

const ASSIGNMENT: &str = "---\ntitle: Echo\nlab: yours workload=echo nodes=3\nfor: 10s\nsurvives: 5\n---\n\
                          ```program\nfn request(r) { throw \"to do\"; }\n```\nReply with r.echo.\n";
const CORRECT: &str = "fn request(r) { reply(r, #{ echo: r.echo }); }";

/// Each runaway's name, part of its expected error message, and its program.
fn runaways() -> Vec<[&'static str; 3]> {
    let lines = include_str!("runaways.txt").lines();
    lines.map(|line| line.splitn(3, " | ").collect::<Vec<_>>().try_into().unwrap()).collect()
}

fn link(program: &str) -> String {
    let mut run = Run::new(catalog::lab("yours").unwrap());
    run.parameters.assign("workload=echo").unwrap();
    run.parameters.set_code(Some(ProgramSource::new(program)));
    run.end = Time::millis(10_000);
    run.to_link(RunPosition::end_of(run.end), None)
}

/// Grades named programs. Returns the exit code and the result for each submission.
fn grade(assignment: &str, class: &[(String, String)], options: &[&str]) -> (Option<i32>, Vec<Value>) {
    let folder = Folder::new();
    let (file, hand_ins) = (folder.file("echo.md"), folder.file("class"));
    std::fs::write(&file, assignment).unwrap();
    std::fs::create_dir(&hand_ins).unwrap();
    for (name, program) in class {
        std::fs::write(format!("{hand_ins}/{name}"), format!("#{}", link(program))).unwrap();
    }
    let mut command = Command::new(env!("CARGO_BIN_EXE_potholes"));
    let output =
        command.args(["grade", "--json", "--assignment", &file, &hand_ins]).args(options).output().unwrap();
    assert_eq!(String::from_utf8_lossy(&output.stderr), "", "what programs print is not shown");
    let lines = String::from_utf8(output.stdout).unwrap();
    (output.status.code(), lines.lines().map(|line| serde_json::from_str(line).unwrap()).collect())
}

/// The lab's own limits stop each runaway, well within the child's memory limit.
#[test]
fn a_class_with_runaways_gets_a_line_for_each_hand_in() {
    let runaways: Vec<_> = testkit::every_nth_unless_deep(runaways(), 3).collect();
    let mut class: Vec<_> =
        runaways.iter().map(|[name, _, program]| (name.to_string(), program.to_string())).collect();
    let correct = |number| (format!("student-{number}"), format!("const ID = {number};\n{CORRECT}"));
    class.extend((class.len()..pick_by_test_depth(class.len() + 2, 60)).map(correct));
    let (code, lines) = grade(ASSIGNMENT, &class, &["--memory-limit", "700MB"]);
    assert_eq!((code, lines.len()), (Some(1), class.len()));
    for line in lines {
        match runaways.iter().find(|[name, ..]| line["name"] == *name) {
            Some([_, reason, _]) => {
                assert!(line["done"] == false && line["why"][0].as_str().unwrap().contains(reason), "{line}");
            }
            None => assert_eq!(line["done"], true, "{line}"),
        }
    }
}

/// A correct program, tested in a thousand runs of ten minutes, needs hours on any machine.
#[test]
fn a_hand_in_over_the_time_limit_is_not_decided_and_stops_no_other() {
    let endless = ASSIGNMENT.replace("survives: 5", "survives: 1000").replace("for: 10s", "for: 600s");
    let busy = format!(
        "{CORRECT} fn start() {{ timer(0); }} fn timer(t) {{ set_timer(\"t\", 10); for i in 0..999 {{}} }}"
    );
    let class = [("a".to_owned(), busy), ("b".to_owned(), "fn request(r) {".to_owned())];
    let (_, lines) = grade(&endless, &class, &["--time-limit", "1"]);
    assert!(
        lines[0]["done"].is_null() && lines[0]["why"][0].as_str().unwrap().contains("--time-limit"),
        "{}",
        lines[0]
    );
    assert_eq!(lines[1]["done"], false);
}

#[cfg(target_os = "linux")]
#[test]
fn a_hand_in_over_the_memory_limit_is_not_decided() {
    let program = format!("{CORRECT} fn start() {{ this.a = []; this.a.pad(100000, me()); }}");
    let (code, lines) = grade(ASSIGNMENT, &[("a".to_owned(), program)], &["--memory-limit", "1MB"]);
    assert_eq!(code, Some(3));
    assert!(lines[0]["why"][0].as_str().unwrap().contains("--memory-limit"), "{}", lines[0]);
    assert_eq!(lines[0]["task"], "", "the reason must not be reported as the assignment's title");
}

/// A program prints to the standard error of the process that runs it, so the server's must stay free of it.
#[test]
fn the_server_never_runs_a_links_program_in_its_own_process() {
    let folder = Folder::new();
    std::fs::write(folder.file("index.html"), "<head><!-- card --><!-- /card --></head>").unwrap();
    let mut command = Command::new(env!("CARGO_BIN_EXE_potholes"));
    command.args(["serve", "--host", "127.0.0.1", "--port", "0", "--folder"]).arg(&folder.0);
    let mut server = command.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
    let mut lines = BufReader::new(server.stdout.take().unwrap()).lines();
    let url = lines.next().unwrap().unwrap();
    let address = url.trim_start_matches("http://").split('/').next().unwrap();
    let link =
        link("fn start() { print(\"from the link\"); throw \"the card names this\"; } fn request(r) {}");
    let mut stream = TcpStream::connect(address).unwrap();
    write!(stream, "GET /?r={link} HTTP/1.1\r\nHost: {address}\r\n\r\n").unwrap();
    let mut page = String::new();
    stream.read_to_string(&mut page).unwrap();
    server.kill().unwrap();
    let complaints = String::from_utf8(server.wait_with_output().unwrap().stderr).unwrap();
    assert!(page.contains("the card names this"), "{page}");
    assert!(!complaints.contains("from the link"), "{complaints}");
}
