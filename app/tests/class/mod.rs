//! Running a class without the internet: lessons and assignments from files, collecting submissions, and grading.

mod copying;
mod gradebook;
pub(crate) mod gradescope;
mod hand_ins;
mod keys;
mod projects;
mod results;

use std::io::{self, Read, Write};
use std::net::TcpStream;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{Sender, channel};
use std::sync::{Arc, Mutex};
use std::thread;

use potholes::cli::{CliEnvironment, EXIT_INVALID_REQUEST, EXIT_OK, EXIT_VIOLATION, run_with_environment};
use serde_json::{Value, json};

use crate::support::{Folder, say_if};

const HOMEWORK: &str = "---\ntitle: Stop the second node\nlab: raft seed=7 nodes=3\nfor: 10s\nfaults: 1\ngoal: down(n2)\n\
    solution: 2s crash n2\n---\nCrash **n2**, and nobody else.\n";
const SOLUTION: &str = "solution: 2s crash n2\n";

/// The link to a Raft run with these commands.
fn link(at: &[&str]) -> String {
    let mut words = vec!["run", "raft", "--seed", "7", "--set", "nodes=3", "--for", "10s", "--json"];
    words.extend(at.iter().flat_map(|at| ["--at", at]));
    let said: Value = serde_json::from_str(&say_if(&words, false).out).unwrap();
    said["link"].as_str().unwrap().to_owned()
}

/// A writer that sends a command's output to a channel, one line at a time.
struct Lines(Sender<String>, Vec<u8>);

impl Write for Lines {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.1.extend(bytes);
        while let Some(end) = self.1.iter().position(|byte| *byte == b'\n') {
            let line: Vec<u8> = self.1.drain(..=end).collect();
            // The test may have stopped listening.
            let _ = self.0.send(String::from_utf8_lossy(&line).trim_end().to_owned());
        }
        Ok(bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

/// Sends a raw HTTP request to the local test server and returns the response.
fn ask(address: &str, request: &str) -> String {
    let mut stream = TcpStream::connect(address).unwrap();
    stream.write_all(request.as_bytes()).unwrap();
    let mut answer = String::new();
    stream.read_to_string(&mut answer).unwrap();
    answer
}

#[test]
fn two_learners_hand_in_and_both_are_graded() {
    let folder = Folder::new();
    let (page, handed_in, homework) =
        (folder.file("page"), folder.file("handed-in"), folder.file("homework.md"));
    std::fs::create_dir(&page).unwrap();
    std::fs::write(format!("{page}/index.html"), "<head><title>Page</title></head>").unwrap();
    std::fs::write(&homework, HOMEWORK).unwrap();
    let stop = Arc::new(AtomicBool::new(false));
    let (told, heard) = channel();
    let words = ["potholes", "serve", "--folder", &page, "--collect", &handed_in, "--open", &homework]
        .map(str::to_owned)
        .into_iter()
        .chain(["--host", "127.0.0.1", "--port", "0"].map(str::to_owned));
    let words: Vec<String> = words.collect();
    let (flag, err) = (Arc::clone(&stop), Arc::new(Mutex::new(Vec::new())));
    let complaints = Arc::clone(&err);
    let serving = thread::spawn(move || {
        let mut complained = Vec::new();
        let mut surroundings = CliEnvironment {
            out: &mut Lines(told, Vec::new()),
            err: &mut complained,
            watched: false,
            window: &|_| Err("none".to_owned()),
            interrupted: &|| Arc::clone(&flag),
        };
        let code = run_with_environment(words.into_iter().map(Into::into), &mut surroundings);
        complaints.lock().unwrap().extend(complained);
        code
    });
    let url = heard.recv().unwrap_or_else(|_| panic!("{}", String::from_utf8_lossy(&err.lock().unwrap())));
    let address = url.trim_start_matches("http://").split('/').next().unwrap().to_owned();
    assert!(url.ends_with("/#assignment=homework.md"), "{url}");
    let get = |path: &str| ask(&address, &format!("GET {path} HTTP/1.1\r\nHost: {address}\r\n\r\n"));
    assert!(
        get("/").contains("<meta name=\"potholes-collects\""),
        "the page says that it can be handed in here"
    );
    assert!(get("/homework.md").ends_with(&HOMEWORK.replace(SOLUTION, "")), "learners get no solution");
    let hand_in = |name: &str, link: &str| {
        let body = json!({ "name": name, "link": link }).to_string();
        let length = body.len();
        let head = "Content-Type: application/json\r\nOrigin: http://";
        let request = format!(
            "POST /hand-in HTTP/1.1\r\nHost: {address}\r\n{head}{address}\r\nContent-Length: {length}\r\n\r\n"
        );
        ask(&address, &format!("{request}{body}"))
    };
    let done = hand_in("Zoë Müller", &link(&["2s crash n2"]));
    assert!(
        done.starts_with("HTTP/1.1 200")
            && done.ends_with("Submitted as Zoë Müller. Your teacher has received it"),
        "{done}"
    );
    // This submission carries its own, easier goal.
    let forged = format!("{}&task=x&goal=up(n1)", link(&["2s crash n3"]));
    assert!(hand_in("../Eve", &forged).starts_with("HTTP/1.1 200"));
    stop.store(true, Ordering::Relaxed);
    assert_eq!(serving.join().unwrap(), EXIT_OK);

    let said = say_if(&["grade", "--assignment", &homework, &handed_in, "--json"], false);
    assert_eq!((said.code, said.err.as_str()), (EXIT_VIOLATION, ""));
    let marks: Vec<Value> = said.out.lines().map(|line| serde_json::from_str(line).unwrap()).collect();
    let told: Vec<(bool, bool)> = marks
        .iter()
        .map(|mark| {
            (mark["name"].as_str().unwrap().ends_with("Zoë Müller.txt"), mark["done"].as_bool().unwrap())
        })
        .collect();
    assert_eq!(told, [(false, false), (true, true)]);
}

#[test]
fn a_bad_submission_does_not_affect_the_others() {
    let folder = Folder::new();
    let homework = folder.file("homework.md");
    std::fs::write(&homework, HOMEWORK).unwrap();
    let hand_in = |name: &str, bytes: &[u8]| {
        std::fs::write(folder.file(name), bytes).unwrap();
    };
    let done = link(&["2s crash n2"]);
    hand_in("a.txt", format!("Hi, here it is:\r\n<http://10.0.0.7:8080/#{done}>\r\nBest, A.").as_bytes());
    let wide: Vec<u8> = format!("\u{feff}{done}").encode_utf16().flat_map(u16::to_le_bytes).collect();
    hand_in("b.txt", &wide);
    hand_in("c.png", b"\x89PNG\r\n\x1a\n...");
    hand_in("d.txt", b"");
    hand_in("e.txt", b"#2damaged-link-that-opens-nothing");
    hand_in("f.txt", link(&["1s set ack_before_fsync=on", "2s crash n2"]).as_bytes());
    hand_in("=1+1.txt", link(&["1s crash n1", "2s crash n2"]).as_bytes());
    let all = folder.0.to_str().unwrap();
    let said = say_if(&["grade", "--assignment", &homework, all, &folder.file("gone.txt")], false);
    assert_eq!((said.code, said.err.as_str()), (EXIT_INVALID_REQUEST, ""));
    let expected = [
        ("not passed", "=1+1.txt", "2 faults, 2 commands. ", "at most 1"),
        ("passed", "a.txt", "1 fault, 1 command.", ""),
        ("passed", "b.txt", "1 fault, 1 command. Same run as a.txt (", "coincidence"),
        ("unreadable", "c.png", "", "PNG"),
        ("unreadable", "d.txt", "The input is empty.", ""),
        ("unreadable", "e.txt", "", "link is damaged"),
        ("not passed", "f.txt", "", "ack_before_fsync"),
        ("unreadable", "gone.txt", "The file does not exist.", ""),
    ];
    assert_eq!(said.out.lines().count(), expected.len(), "{}", said.out);
    for ((verdict, name, details, reason), line) in expected.iter().zip(said.out.lines()) {
        let start = format!("{verdict:<11}  {name:<8}  {details}");
        assert!(line.starts_with(&start) && line.contains(reason), "{line}\nshould be {start} … {reason}");
    }
}

#[test]
fn disguised_copies_are_flagged_without_changing_grades() {
    let folder = Folder::new();
    let homework = folder.file("homework.md");
    std::fs::write(&homework, HOMEWORK).unwrap();
    for (learner, at, words) in [
        ("ada", &["1.31s put c1 list=tea", "2.06s crash n2"][..], ""),
        ("bob", &["1.31s put c1 list=rice", "2.060000001s crash n2", "9s get c2 list"], ""),
        ("eve", &["1.31s put c1 list=tea", "2.06s crash n2"], "&say=All%20my%20own"),
        ("zoe", &["1.5s put c1 list=tea", "2.4s crash n2"], ""),
    ] {
        std::fs::create_dir(folder.file(learner)).unwrap();
        std::fs::write(folder.file(&format!("{learner}/run.txt")), format!("{}{words}", link(at))).unwrap();
    }
    std::fs::write(folder.file("late.txt"), link(&["3s crash n2", "10s resume n1"])).unwrap();
    let all = ["ada", "bob", "eve", "late.txt", "zoe"].map(|name| folder.file(name));
    let all: Vec<&str> = all.iter().map(String::as_str).collect();
    let said = say_if(&[&["grade", "--assignment", &homework, "--csv"], &all[..]].concat(), false);
    assert_eq!((said.code, said.err.as_str()), (EXIT_OK, ""));
    let rows: Vec<&str> = said.out.lines().skip(1).collect();
    assert_eq!(
        rows,
        [
            "ada/run.txt,yes,1,2,,eve/run.txt,,,",
            "bob/run.txt,yes,1,3,,,ada/run.txt,\"2 commands in common, with times that differ by at most 1 ns\",",
            "eve/run.txt,yes,1,2,,ada/run.txt,,,",
            "late.txt,yes,1,2,,,,,",
            "zoe/run.txt,yes,1,2,,,,,",
        ]
    );
    let said = say_if(&["grade", "--assignment", &homework, "--json", all[0], all[1]], false);
    let bob: Value = serde_json::from_str(said.out.lines().nth(1).unwrap()).unwrap();
    assert_eq!((&bob["like"], &bob["done"]), (&json!("ada/run.txt"), &json!(true)));
}

#[test]
fn the_grade_table_contains_no_spreadsheet_formulas() {
    let folder = Folder::new();
    let homework = folder.file("homework.md");
    std::fs::write(&homework, HOMEWORK).unwrap();
    let said = say_if(&["grade", "--assignment", &homework, "--csv", "=cmd.txt"], false);
    let rows: Vec<&str> = said.out.lines().collect();
    assert_eq!(
        rows,
        [
            "name,done,faults,commands,why,same as,like,how alike,remarks",
            "./=cmd.txt,no,,,cannot be read: the file does not exist,,,,"
        ]
    );
}

#[test]
fn an_assignment_that_everybody_would_pass_is_refused() {
    let folder = Folder::new();
    let homework = folder.file("homework.md");
    for (goal, hint) in [
        ("brokn", "homework.md:6: “brokn” is not a condition; did you mean “broken(…)”?"),
        ("broken(linearisable)", "did you mean “linearizable”?"),
        ("up(n2)", "every student would pass"),
        ("not broken(linearizable)", "every student would pass"),
    ] {
        std::fs::write(&homework, HOMEWORK.replace("down(n2)", goal)).unwrap();
        let said = say_if(&["grade", "--assignment", &homework, "x.txt"], false);
        assert!(
            said.code == EXIT_INVALID_REQUEST && said.out.is_empty() && said.err.contains(hint),
            "{goal}: {}",
            said.err
        );
        assert_eq!(say_if(&["lesson", "check", &homework], false).code, EXIT_VIOLATION, "{goal}");
    }
}

#[test]
fn a_first_lesson_is_written_from_a_run_and_checked_by_line() {
    let folder = Folder::new();
    let lesson = folder.file("first.md");
    let said = say_if(&["lesson", "new", &link(&["2s crash n2", "4s restart n2"]), "-o", &lesson], false);
    assert_eq!((said.code, said.err.as_str()), (EXIT_OK, ""));
    let said = say_if(&["lesson", "check", &lesson], false);
    assert_eq!(said.code, EXIT_VIOLATION);
    assert!(said.out.lines().all(|line| line.ends_with("with your own text")), "{}", said.out);
    let own = |text: String| {
        text.replace("Write the", "Mind the").replace("Describe ", "Mind ").replace("Explain ", "Mind ")
    };
    std::fs::write(&lesson, own(std::fs::read_to_string(&lesson).unwrap())).unwrap();
    let said = say_if(&["lesson", "check", &lesson], false);
    assert_eq!(said.out, format!("{lesson}: ok, 3 steps\n"));
    let said = say_if(&["lesson", "link", &lesson, "--present"], false);
    assert!(said.out.contains("&present&stop=2s%20n2%20crashes"), "{}", said.out);
    let text = std::fs::read_to_string(&lesson).unwrap();
    let line = 1 + text.lines().position(|line| line.starts_with("until: did(crash")).unwrap();
    std::fs::write(&lesson, text.replace("until: did(crash, n2)", "until: did(crash, n3)")).unwrap();
    let said = say_if(&["lesson", "check", folder.0.to_str().unwrap()], false);
    assert!(
        said.code == EXIT_VIOLATION && said.out.starts_with(&format!("{lesson}:{line}: ")),
        "{}",
        said.out
    );
    let said = say_if(&["lesson", "link", &lesson, "--page", "https://example.org/p/"], false);
    assert!(said.out.starts_with("https://example.org/p/#lesson=first.md&text=2"), "{}", said.out);
}

#[test]
fn a_lessons_link_leaves_out_comments() {
    let folder = Folder::new();
    let lesson = folder.file("first.md");
    let draft = say_if(&["lesson", "new", &link(&["2s crash n2"])], false).out;
    std::fs::write(&lesson, format!("{draft}<!-- secret -->\n")).unwrap();
    let said = say_if(&["lesson", "link", &lesson], false);
    let text =
        lessons::format::link_encoding::decode_text_from_url(said.out.trim().split_once("&text=").unwrap().1);
    assert_eq!(text.unwrap().trim(), draft.trim());
}

#[test]
fn a_search_without_requests_says_so() {
    for (load, is_warned) in [("load=off", true), ("load=on", false)] {
        let said = say_if(&["break", "snapshot", "--set", load, "--for", "1s"], true);
        assert_eq!(said.err.contains("clients send no requests"), is_warned, "{}", said.err);
    }
}

#[test]
fn an_assignment_says_whether_it_can_be_done_and_gives_its_run() {
    let folder = Folder::new();
    let (homework, mine) = (folder.file("homework.md"), folder.file("mine.txt"));
    let checked = |text: &str| {
        std::fs::write(&homework, text).unwrap();
        say_if(&["lesson", "check", &homework], false)
    };
    assert_eq!(checked(HOMEWORK).out, format!("{homework}: ok; the solution passes\n"));
    let open = checked(&HOMEWORK.replace(SOLUTION, ""));
    assert!(open.code == EXIT_OK && open.out.contains("may not be solvable"), "{}", open.out);
    let wrong = checked(&HOMEWORK.replace("2s crash n2", "2s crash n3"));
    assert!(
        wrong.code == EXIT_VIOLATION && wrong.out.contains(":7: the solution does not pass"),
        "{}",
        wrong.out
    );
    for (from, to, hint) in [
        ("lab: raft ", "lab: raft 99 ", "has no revision 99"),
        ("2s crash n2", "2s crash n2; crash n3", "one command"),
    ] {
        let told = checked(&HOMEWORK.replace(from, to));
        assert!(told.code == EXIT_VIOLATION && told.out.contains(hint), "{}", told.out);
    }
    checked(HOMEWORK);
    let packed = say_if(&["lesson", "link", &homework], false).out;
    let packed = packed.trim().trim_start_matches("#assignment=");
    assert_eq!(
        lessons::format::link_encoding::decode_text_from_url(packed).unwrap(),
        HOMEWORK.replace(SOLUTION, "")
    );
    let brought = format!("#assignment={packed}");
    assert!(say_if(&["replay", &brought], false).out.contains("\nraft, seed 7: "), "its link brings the run");
    let png = folder.file("x.png");
    assert_eq!(say_if(&["picture", "--open", &brought, "--size", "640x400", "-o", &png], false).err, "");
    // Any command that takes a run also accepts an assignment, and uses its starting run.
    let said = say_if(&["run", &homework, "--at", "2s crash n2", "--save", &mine], false);
    assert_eq!((said.code, said.err.as_str()), (EXIT_OK, ""));
    assert!(said.out.contains("\nraft, seed 7: ") && said.out.contains("At the end, n"), "{}", said.out);
    assert_eq!(say_if(&["grade", "--assignment", &homework, &mine], false).code, EXIT_OK);
    for words in [&["replay", &homework][..], &["run", "raft", "--script", &homework]] {
        assert!(say_if(words, false).out.contains("\nraft, seed 7: "), "{words:?}");
    }
}
