//! Runs every command in the user documentation, line by line, with a separate folder for each page.
//!
//! A code block labelled with a language and a name is saved as a file with that name. Each test lists the exit codes
//! that its pages' commands must have, in order.

#![cfg(all(unix, not(target_os = "macos")))]

use std::io::{BufRead, BufReader};
use std::os::unix::process::CommandExt;
use std::path::Path;
use std::process::{Command, Stdio};

use crate::support::{Folder, say_if};

const ROOT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/..");
const PROGRAM: &str = env!("CARGO_BIN_EXE_potholes");

const OK: i32 = 0;
/// A guarantee is violated, or a submission does not pass.
const FAILS: i32 = 1;
/// The command would open a window, and reports that there is no display.
const WINDOW: i32 = 2;
/// The result is undecided, or a submission needs review.
const UNDECIDED: i32 = 3;

/// Reads a documentation page by its path in the workspace.
fn page(path: &str) -> String {
    std::fs::read_to_string(Path::new(ROOT).join(path)).unwrap()
}

/// A page's fenced code blocks, each with the label after its opening fence.
fn blocks(page: &str) -> Vec<(&str, String)> {
    let mut lines = page.lines();
    let mut blocks = Vec::new();
    while let Some(line) = lines.next() {
        let Some(mark) = ["```", "~~~"].into_iter().find(|mark| line.starts_with(mark)) else { continue };
        let text = lines.by_ref().take_while(|line| *line != mark).map(|line| format!("{line}\n"));
        blocks.push((&line[mark.len()..], text.collect()));
    }
    blocks
}

/// The commands on a page: the lines of `sh` blocks, and `potholes` lines indented by four spaces.
fn commands(page: &str) -> Vec<String> {
    let shell = blocks(page).into_iter().filter(|(info, _)| *info == "sh");
    let typed = shell.flat_map(|(_, text)| text.lines().map(str::to_owned).collect::<Vec<_>>());
    let set_in = page.lines().filter_map(|line| line.strip_prefix("    potholes "));
    typed.chain(set_in.map(|rest| format!("potholes {rest}"))).collect()
}

/// A shell in which `potholes` is the program under test. It refuses former names, which the manual must not teach.
fn shell(line: &str, folder: &Path) -> Command {
    let programs = Path::new(PROGRAM).parent().unwrap();
    let path = std::env::var("PATH").unwrap_or_default();
    let mut shell = Command::new("sh");
    shell.args(["-c", line]).current_dir(folder).env("PATH", format!("{}:{path}", programs.display()));
    shell.env("POTHOLES_FORMER_NAMES", "refuse");
    for name in ["DISPLAY", "WAYLAND_DISPLAY", "WAYLAND_SOCKET"] {
        shell.env_remove(name);
    }
    shell
}

/// Runs a command and checks its exit code.
fn type_in(line: &str, folder: &Path, mut expected: i32) {
    if line.starts_with("potholes serve") {
        return serve(line, folder);
    }
    // These limits are in wall-clock seconds, so shorten them. The seed ensures that so short a test has requests to judge.
    let mut line = line.replace("--time-limit 20", "--time-limit 1 --rest 1 --seed 1");
    if !testkit::is_deep_test_run() {
        line = line.replace("--seeds 0..50", "--seeds 0..2").replace("--size 1366x650", "--size 320x200");
        // A search with no budget only checks its arguments and loads its program.
        if let Some(arguments) = line.strip_prefix("potholes break ") {
            line = format!("potholes break --budget 0k {arguments}");
            expected = UNDECIDED;
        }
    }
    let done = shell(&line, folder).output().unwrap();
    let (out, err) = (String::from_utf8_lossy(&done.stdout), String::from_utf8_lossy(&done.stderr));
    assert_eq!(done.status.code(), Some(expected), "{line}\n{out}{err}");
    // Invalid arguments have the same exit code.
    assert!(expected != WINDOW || err.contains("there is no display"), "{line}\n{err}");
}

/// Runs a `serve` command on localhost until it reports that it is ready.
fn serve(line: &str, folder: &Path) {
    std::fs::create_dir_all(folder.join("page")).unwrap();
    std::fs::write(folder.join("page/index.html"), "<head></head>").unwrap();
    let mut shell = shell(&format!("exec {line} --host 127.0.0.1 --port 0"), folder);
    let mut serving = shell.process_group(0).stdout(Stdio::piped()).spawn().unwrap();
    let mut told = BufReader::new(serving.stdout.take().unwrap()).lines().map_while(Result::ok);
    // The server never closes its output, so a missing line must not make the test wait forever.
    let (sender, receiver) = std::sync::mpsc::channel();
    std::thread::spawn(move || sender.send(told.any(|line| line.contains("Ctrl-C to stop"))));
    let serves = receiver.recv_timeout(std::time::Duration::from_secs(60)).unwrap_or(false);
    serving.kill().unwrap();
    serving.wait().unwrap();
    assert!(serves, "{line}");
}

/// Writes the files that a page of the manual gives.
fn write_files(name: &str, folder: &Folder) {
    for (info, text) in blocks(&page(&format!("web/manual/{name}.md"))) {
        let file = match (info, info.split_once(' ')) {
            (_, Some((_, file))) => file.to_owned(),
            ("lesson", _) => "first.md".to_owned(),
            ("assignment", _) => "homework.md".to_owned(),
            ("varied" | "exercise" | "brief" | "incident", _) => format!("{info}.md"),
            _ => continue,
        };
        std::fs::write(folder.file(&file), text).unwrap();
    }
}

/// Writes the files of a page of the manual, then runs its commands.
fn follow(name: &str, folder: &Folder, exit_codes: &[i32]) {
    write_files(name, folder);
    let commands = commands(&page(&format!("web/manual/{name}.md")));
    assert_eq!(commands.len(), exit_codes.len(), "list an exit code for each command of {name}.md");
    let mut current = folder.0.clone();
    for (line, code) in commands.iter().zip(exit_codes) {
        type_in(line, &current, *code);
        current.extend(line.strip_prefix("cd "));
    }
}

#[test]
fn for_learners() {
    follow("index", &Folder::new(), &[FAILS]);
    follow("workbench", &Folder::new(), &[WINDOW; 3]);
    follow("command-line", &Folder::new(), &[OK, OK, OK, OK, WINDOW, OK, FAILS, OK, OK, OK, OK, OK, OK]);
    follow("every-order", &Folder::new(), &[OK, FAILS, FAILS]);
    follow("isolation", &Folder::new(), &[FAILS, FAILS]);
    follow("practice", &Folder::new(), &[FAILS, FAILS, WINDOW]);
    follow("project", &Folder::new(), &[OK, OK, FAILS, OK, OK, OK, WINDOW]);
    for name in ["drawing", "limits"] {
        follow(name, &Folder::new(), &[]);
    }
}

#[test]
fn for_those_who_judge_histories() {
    let page = page("web/manual/histories.md");
    let folder = Folder::new();
    follow("histories", &folder, &[FAILS, FAILS, WINDOW, OK]);
    let told = shell("potholes check stale.edn", &folder.0).output().unwrap();
    let (_, told_there) = blocks(&page).into_iter().find(|(info, _)| *info == "text").unwrap();
    assert!(String::from_utf8_lossy(&told.stdout).contains(&told_there), "{told_there}");
}

#[testkit::needs("python3")]
#[test]
fn for_those_who_write_protocols() {
    follow("maelstrom", &Folder::new(), &[OK, OK, WINDOW]);
    follow("algorithms", &Folder::new(), &[FAILS]);
    let folder = Folder::new();
    follow("first-node", &folder, &[FAILS, OK]);
    // The steps that the tutorial quotes from the search.
    let replay = "potholes run yours -w broadcast --set load=off --for 3s --at '200ms drop next 1 n2->n1 gossip' \
                  --at '300ms broadcast c2 40' --at '2.4s read c1'";
    type_in(&format!("{replay} --code first.py"), &folder.0, FAILS);
    type_in(&format!("{replay} --code gossip.py"), &folder.0, OK);
}

#[testkit::needs("python3")]
#[test]
fn for_those_who_write_python_nodes() {
    let folder = Folder::new();
    write_files("first-node", &folder);
    follow("python", &folder, &[OK; 4]);
    std::fs::write(folder.file("store.py"), page("protocols/programs/yours/tests/data/async_store.py"))
        .unwrap();
    for line in [
        "potholes run yours --code gossip.py --set workload=broadcast --for 5s",
        "potholes run yours --code ids.py --set workload=unique-ids --for 5s",
        "potholes node -w unique-ids --bin python3 --node-count 2 --time-limit 1 --rest 0 -- $PWD/potholes.py $PWD/main.py",
        "potholes node -w lin-kv --bin python3 --node-count 2 --rate 50 \
         --time-limit 1 --rest 0 -- $PWD/potholes.py $PWD/store.py $PWD/disks && grep -q sessions disks/n1.json",
    ] {
        type_in(line, &folder.0, OK);
    }
}

#[test]
fn for_teachers() {
    let folder = Folder::new();
    follow("course", &folder, &[OK]);
    follow("lessons", &folder, &[WINDOW, OK, OK]);
    follow("lectures", &folder, &[OK, OK]);
    follow("assignments", &folder, &[OK, OK, OK, OK, OK, OK, OK, FAILS]);
    follow("problems", &folder, &[OK; 3]);
    type_in("potholes lesson check exercise.md incident.md", &folder.0, OK);
    // A student has submitted a run that misses the goal.
    std::fs::create_dir(folder.file("submissions")).unwrap();
    type_in("potholes run raft --seed 7 --for 20s --save submissions/ada.txt", &folder.0, OK);
    follow("grading", &folder, &[OK, FAILS]);
}

/// The commands of a page's `console` block, which need files that the page does not give.
fn console_commands(page: &str) -> Vec<String> {
    let (_, text) = blocks(page).into_iter().find(|(info, _)| *info == "console").unwrap();
    text.lines().map(str::to_owned).collect()
}

#[testkit::needs("python3")]
#[test]
fn for_those_who_grade_a_class() {
    let (page, folder) = (page("web/manual/grading.md"), Folder::new());
    let roster = "Student,ID,SIS Login ID,Section,Week 1: Timeouts and retries (8)\nPoints Possible,,,,10\nAda,1,s1,A,\n";
    std::fs::write(folder.file("roster.csv"), roster).unwrap();
    let [write, link, grade] = &console_commands(&page)[..] else { panic!("the example has changed") };
    let submit = "mkdir submission && potholes run homework/01-retries.md --save submission/ada_1_5_run.txt && \
                  python3 -m zipfile -c submissions.zip submission/*";
    type_in(write, &folder.0, OK);
    if !testkit::is_deep_test_run() {
        // `lesson link` checks the solution in each of 500 variants by default.
        let file = folder.file("homework/01-retries.md");
        let text = std::fs::read_to_string(&file).unwrap();
        std::fs::write(&file, text.replacen("---\n", "---\nvariants: 2\n", 1)).unwrap();
    }
    type_in(link, &folder.0, OK);
    type_in(submit, &folder.0, OK);
    // A saved run does not say whose variant it solves.
    type_in(grade, &folder.0, UNDECIDED);
    assert!(std::fs::read_to_string(folder.file("grades.csv")).unwrap().contains("Timeouts and retries"));

    let (_, autograder) = blocks(&page).into_iter().find(|(info, _)| *info == "bash").unwrap();
    let upload = "mkdir source results && ln -s \"$(command -v potholes)\" source && cp homework/01-retries.md source/homework.md";
    let script = format!("{upload}\n{}", autograder.replace("cd /autograder", ""));
    let done = shell(&script, &folder.0).output().unwrap();
    assert!(done.status.success(), "{done:?}");
}

#[testkit::needs(deep, ptrace, "go")]
#[test]
fn for_students_of_mit_6_5840() {
    let folder = Folder::new();
    let course = format!(
        "mkdir 6.5840 && cd {ROOT}/tests/programs/go-raft && CGO_ENABLED=0 go run ./course {} always-truncate",
        folder.file("6.5840")
    );
    assert!(shell(&course, &folder.0).status().unwrap().success());
    let run = |line: &String| shell(line, &folder.0).output().unwrap();
    let results = Vec::from_iter(commands(&page("web/manual/mit-6.5840.md")).iter().map(run));
    assert_eq!(Vec::from_iter(results.iter().map(|it| it.status.code())), [0, 1, 2].map(Some), "{results:?}");
    assert!(String::from_utf8_lossy(&results[2].stderr).contains("there is no display"), "{results:?}");
}

#[testkit::needs(deep, ptrace)]
#[test]
fn for_those_who_test_a_library() {
    let folder = Folder::new();
    let [line] = &commands(&page("web/manual/libraries.md"))[..] else { panic!("the example has changed") };
    let done = shell(line, Path::new(ROOT)).env("BUILD", &folder.0).output().unwrap();
    assert!(
        done.status.code() == Some(1) && String::from_utf8_lossy(&done.stdout).contains("Lost"),
        "{done:?}"
    );
}

/// A page that gains its first command must be added to a test.
#[test]
fn every_page_with_commands_is_followed() {
    let here = "index workbench command-line practice first-node python algorithms course lectures lessons assignments problems grading \
                maelstrom mit-6.5840 libraries histories project every-order isolation";
    // By `cli::external` and `own_lab`.
    let elsewhere = "programs rust-lab";
    let followed = Vec::from_iter(here.split(' ').chain(elsewhere.split(' ')));
    for file in std::fs::read_dir(format!("{ROOT}/web/manual")).unwrap() {
        let file = file.unwrap().file_name().into_string().unwrap();
        let Some(name) = file.strip_suffix(".md") else { continue };
        let text = page(&format!("web/manual/{file}"));
        let has_commands = blocks(&text).iter().any(|(info, _)| ["sh", "bash", "console"].contains(info));
        assert_eq!(has_commands, followed.contains(&name), "{file}");
    }
}

/// The reference pages are the program's own help. `UPDATE=1` rewrites them.
#[test]
fn the_reference_is_up_to_date() {
    let section = |title: &str, words: &[&str]| {
        let said = say_if(words, false);
        assert_eq!(said.code, 0, "{words:?}: {}", said.err);
        format!("\n## {title}\n\n````text\n{}\n````\n", said.out.trim_end())
    };
    let help = say_if(&["--help"], false).out;
    let listed =
        help.lines().skip_while(|line| *line != "Commands:").skip(1).take_while(|line| !line.is_empty());
    let names = listed.filter_map(|line| line.strip_prefix("  ")?.split(' ').next());
    let commands = names
        .filter(|name| !["", "help"].contains(name))
        .map(|name| section(&format!("potholes {name}"), &[name, "--help"]));
    let labs = catalog::labs().iter().map(|lab| section(lab.about().title, &["lab", lab.about().id]));
    for (name, text) in [
        (
            "commands",
            format!(
                "# Commands\n\nThis page is generated from `potholes COMMAND --help`.\n{}",
                String::from_iter(commands)
            ),
        ),
        (
            "labs",
            format!(
                "# Labs and settings\n\nThis page is generated from `potholes lab ID`. The manual's search leaves it out, so use your browser's Find.\n{}",
                String::from_iter(labs)
            ),
        ),
    ] {
        let path = format!("web/manual/{name}.md");
        if std::env::var_os("UPDATE").is_some() {
            std::fs::write(Path::new(ROOT).join(&path), &text).unwrap();
        }
        assert!(
            text.matches("\n## ").count() > 10 && page(&path) == text,
            "{path} is out of date; rerun with UPDATE=1"
        );
    }
}

/// The window shows three of the manual's pages, and a crate can embed only its own files. `UPDATE=1` copies them.
#[test]
fn the_reference_in_the_window_is_the_manuals() {
    for name in ["python", "rhai", "isolation"] {
        let (text, copy) =
            (page(&format!("web/manual/{name}.md")), format!("app/window/reference/{name}.txt"));
        if std::env::var_os("UPDATE").is_some() {
            std::fs::write(Path::new(ROOT).join(&copy), &text).unwrap();
        }
        assert!(page(&copy) == text, "{copy} is out of date; rerun with UPDATE=1");
    }
}
