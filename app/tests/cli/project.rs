//! `potholes init` and `potholes test`.

use super::*;
use std::fs;
use std::path::Path;

const HOMEWORK: &str = "\
---
title: Echo & <more>
lab: yours workload=echo nodes=1 clients=1
for: 1s
test: starts | 1 | The node starts.
  set: load=off
  require: up(n1) | the node is up
test: echoes | 2 | The node echoes a request.
  require: answered(c1) | a request succeeds
test: echoes-after-restart | 0.5 | It still does after a restart.
  at: 10ms crash n1
  at: 20ms restart n1
  require: answered(c1) | a request succeeds
---
Repeat what you hear.

```program main.py from code/main.py
```
```program logic.py
def answer(r):
    print('thinking')
    raise NotImplementedError('<todo>')
```
```supplied fields.py
ECHO = 'echo'
```
```solution logic.py from code/logic.py
```
";
const MAIN: &str =
    "from logic import answer\n\nclass Node:\n    def request(self, r):\n        reply(r, answer(r))\n";
const SOLUTION: &str = "from fields import ECHO\n\ndef answer(r):\n    return {ECHO: r[ECHO]}  # SECRET\n";

/// A teacher's files, and the folder `work` that a student wrote from them.
struct Class {
    folder: Folder,
    homework: String,
    work: String,
}

impl Class {
    fn new() -> Self {
        let folder = Folder::new();
        fs::create_dir(folder.file("code")).unwrap();
        for (name, text) in [("homework.md", HOMEWORK), ("code/main.py", MAIN), ("code/logic.py", SOLUTION)] {
            fs::write(folder.file(name), text).unwrap();
        }
        let class = Self { homework: folder.file("homework.md"), work: folder.file("work"), folder };
        succeed(&["init", &class.homework, &class.work]);
        class
    }

    fn read(&self, name: &str) -> String {
        fs::read_to_string(self.folder.file(name)).unwrap()
    }

    fn write(&self, name: &str, text: &str) {
        fs::write(self.folder.file(name), text).unwrap();
    }

    fn test(&self, options: &[&str]) -> Said {
        say(&[&["test", self.work.as_str()], options].concat())
    }

    /// The exit code, and the name and outcome of each test that ran.
    fn outcomes(&self, options: &[&str]) -> (u8, String) {
        let said = self.test(&[options, &["--json"]].concat());
        let tests = lines(&said)[0]["tests"].as_array().unwrap().clone();
        let outcome = |test: &Value| format!("{} {}", test["name"], test["outcome"]).replace('"', "");
        (said.code, Vec::from_iter(tests.iter().map(outcome)).join(", "))
    }
}

fn succeed(words: &[&str]) -> String {
    let said = say(words);
    assert_eq!(said.code, EXIT_OK, "{words:?}: {}{}", said.out, said.err);
    said.out
}

fn refuse(words: &[&str], reason: &str) {
    let said = say(words);
    assert!(said.code == EXIT_INVALID_REQUEST && said.err.contains(reason), "{words:?}: {}", said.err);
}

#[test]
fn a_student_fails_debugs_and_passes() {
    let class = Class::new();
    let report = class.folder.file("reports/junit.xml");
    let failed = class.test(&["--junit-xml", &report]);
    assert_eq!(failed.code, EXIT_VIOLATION);
    for expected in ["logic.py", "thinking", "2 failed, 1 passed; 1 of 3.5 points"] {
        assert!(failed.out.contains(expected), "{expected}: {}", failed.out);
    }
    assert_eq!(class.test(&["-n", "1"]).out, failed.out);
    let xml = class.read("reports/junit.xml");
    assert!(
        xml.contains("name=\"Echo &amp; &lt;more&gt;\" tests=\"3\" failures=\"2\" errors=\"0\""),
        "{xml}"
    );
    assert!(xml.matches("<failure ").count() == 2 && !xml.contains("<todo>"), "{xml}");

    let saved =
        lines(&class.test(&["echoes", "--json"]))[0]["tests"][0]["saved"].as_str().unwrap().to_owned();
    assert!(failed.out.contains(&saved));
    assert_eq!(say(&["replay", &saved, "--json"]).code, EXIT_VIOLATION);
    let window = |target| match target {
        Some(LaunchTarget::Run(link)) if link.ends_with("&debug=on") => Ok(()),
        _ => Err("not the debugger".to_owned()),
    };
    let mut environment = CliEnvironment {
        out: &mut io::sink(),
        err: &mut io::sink(),
        watched: false,
        window: &window,
        interrupted: &Arc::default,
    };
    assert_eq!(run_with_environment(["potholes", saved.as_str()].map(Into::into), &mut environment), EXIT_OK);

    class.write("work/logic.py", SOLUTION);
    class.write("work/fields.py", "ECHO = 'changed'\n");
    assert!(class.test(&["starts"]).err.contains("ignore your changes"));
    assert_eq!(class.outcomes(&["--lf"]), (EXIT_OK, "echoes passed, echoes-after-restart passed".to_owned()));
    assert!(!Path::new(&saved).exists());
    let passed = &lines(&class.test(&["--lf", "--json"]))[0];
    assert!(passed["points"] == 3.5 && passed["tests"][1]["events"].as_u64() > Some(0), "{passed}");
}

#[test]
fn tests_are_selected_as_in_pytest() {
    let class = Class::new();
    let selections: [(&[&str], u8, &str); 7] = [
        (&["starts"], EXIT_OK, "starts passed"),
        (&["-x"], EXIT_VIOLATION, "starts passed, echoes failed"),
        (&["--maxfail", "1", "-k", "ECHO"], EXIT_VIOLATION, "echoes failed"),
        (&["-k", "not (echo or nothing)"], EXIT_OK, "starts passed"),
        (&["-k", "starts or echo and restart"], EXIT_VIOLATION, "starts passed, echoes-after-restart failed"),
        (&["-k", "", "starts"], EXIT_OK, "starts passed"),
        (&["-k", "nothing"], 5, ""),
    ];
    for (options, code, outcomes) in selections {
        assert_eq!(class.outcomes(options), (code, outcomes.to_owned()), "{options:?}");
    }
    assert_eq!(class.test(&["--collect-only", "-q"]).out, "starts\nechoes\nechoes-after-restart\n");
    succeed(&["test", &format!("{}::starts", class.folder.file("work/main.py"))]);
    assert_eq!(say_if(&["test", &class.work], true).code, EXIT_INVALID_REQUEST);
}

#[test]
fn a_selected_test_runs_after_its_prerequisites_and_earns_nothing_without_them() {
    let class = Class::new();
    let last = "test: stays-up | 4 | The node stays up.\n  needs: echoes\n  set: load=off\n---\nRepeat";
    class.write("work/assignment.md", &class.read("work/assignment.md").replace("---\nRepeat", last));

    let report = class.folder.file("report.xml");
    let said = class.test(&["stays-up", "--junit-xml", &report]);
    for words in [
        "including 1 prerequisite",
        "PASSED, but needs echoes",
        "1 failed, 1 passed, 2 deselected; 0 of 6 points",
    ] {
        assert!(said.out.contains(words), "{words}: {}", said.out);
    }
    let xml = class.read("report.xml");
    assert!(xml.contains("failures=\"2\"") && xml.contains("until the test “echoes” passes"), "{xml}");

    let json: serde_json::Value = serde_json::from_str(&class.test(&["stays-up", "--json"]).out).unwrap();
    assert_eq!(json["tests"][1]["blocked_by"], "echoes");
    assert!(class.test(&["stays-up", "-x"]).out.contains("1 failed, 1 not run"));

    class.write("work/logic.py", SOLUTION);
    assert!(class.test(&["stays-up"]).out.contains("6 of 6 points"));
}

#[test]
fn pytests_usual_options_are_accepted() {
    let class = Class::new();
    for options in [&["-xvs"][..], &["-x", "-x", "-qq", "-s"], &["-xvv", "--tb=short", "-ra", "-n", "auto"]] {
        assert_eq!(class.outcomes(options), (EXIT_VIOLATION, "starts passed, echoes failed".to_owned()));
    }
    assert_eq!(class.outcomes(&["--ff"]).1, "echoes failed, starts passed, echoes-after-restart failed");
}

#[test]
fn after_a_syntax_error_every_test_counts_as_failed() {
    let class = Class::new();
    assert_eq!(class.test(&["echoes"]).code, EXIT_VIOLATION);
    class.write("work/logic.py", "def answer(r:\n");
    assert_eq!(class.test(&["-x"]).code, EXIT_VIOLATION);

    class.write("work/logic.py", SOLUTION);
    assert_eq!(class.outcomes(&["--lf"]).1, "starts passed, echoes passed, echoes-after-restart passed");
    assert_eq!(
        fs::read_dir(class.folder.file("work/.potholes")).unwrap().count(),
        1,
        "only .gitignore is left"
    );
}

#[test]
fn a_junit_report_always_describes_the_latest_command() {
    let class = Class::new();
    let report = class.folder.file("junit.xml");
    let counts = |options: &[&str], is_interrupted| {
        say_if(&[&["test", &class.work, "--junit-xml", &report], options].concat(), is_interrupted);
        let xml = class.read("junit.xml");
        assert!(!xml.contains("time=\"-"), "{xml}");
        assert!(xml.contains(&format!("errors=\"{}\"", xml.matches("<error ").count())), "{xml}");
        [xml.matches("<testcase ").count(), xml.matches("<error ").count()]
    };
    assert_eq!(counts(&["starts"], false), [1, 0]);
    assert_eq!(counts(&["no-such-test"], false), [1, 1]);
    assert_eq!(counts(&["-k", "nothing"], false), [0, 0]);
    assert_eq!(counts(&[], true), [1, 1]);
    fs::write(class.folder.file("work/logic.py"), b"\x89PNG").unwrap();
    assert_eq!(counts(&["starts"], false), [1, 1]);
}

#[test]
fn a_file_in_windows_1252_is_tested_and_copied() {
    let class = Class::new();
    let bytes =
        [&b"# coding: cp1252\nassert '\xeb\x92' == '\\xeb\\u2019'\n"[..], SOLUTION.as_bytes()].concat();
    fs::write(class.folder.file("work/logic.py"), &bytes).unwrap();
    assert_eq!(class.test(&["echoes"]).code, EXIT_OK);
    succeed(&["init", &class.homework, &class.folder.file("next"), "--from", &class.work]);
    assert_eq!(fs::read(class.folder.file("next/logic.py")).unwrap(), bytes);
}

#[test]
fn init_says_which_of_the_students_files_it_could_not_copy() {
    let class = Class::new();
    let next = class.folder.file("next");
    class.write("work/logic.py", SOLUTION);
    succeed(&["init", &class.homework, &next]);
    let copy = ["init", &class.homework, &next, "--from", &class.work];
    refuse(&copy, "logic.py was not copied");
    assert!(class.read("next/logic.py").contains("<todo>"));

    fs::remove_file(class.folder.file("next/logic.py")).unwrap();
    succeed(&copy);
    succeed(&copy);
    assert_eq!(class.read("next/logic.py"), SOLUTION);
}

#[test]
fn a_failed_import_is_explained_by_what_is_in_the_folder() {
    let class = Class::new();
    fs::create_dir(class.folder.file("work/wire")).unwrap();
    for name in ["wire/shapes.py", "Texts.py", "Time.py"] {
        class.write(&format!("work/{name}"), "");
    }
    for (import, advice) in
        [("from wire import shapes", "“wire” is a subfolder"), ("import time, texts", "called Texts.py")]
    {
        class.write("work/logic.py", &format!("{import}\n{SOLUTION}"));
        let said = class.test(&[]);
        assert!(said.code == EXIT_VIOLATION && said.err.contains(advice), "{}", said.err);
        refuse(&["run", "yours", "--code", &class.work], advice);
    }

    let harmless = "import time  # C:\\\ntry: import termcolor\nexcept ImportError: pass  # D:\\\n";
    class.write("work/logic.py", &format!("{harmless}{SOLUTION}"));
    let said = class.test(&["echoes"]);
    assert_eq!((said.code, said.err.as_str()), (EXIT_OK, ""));
}

#[test]
fn a_programs_control_characters_reach_neither_the_terminal_nor_a_report() {
    const CONTROLS: [char; 5] = ['\x1b', '\r', '\x7f', '\u{9b}', '\u{202e}'];
    let class = Class::new();
    let code = r"def answer(r):
    text = 'red\x1b\r\x7f\x9b\u202e'
    print(text)
    raise ValueError(text + '\nsecond')
";
    class.write("work/logic.py", &format!("{code}# {}\n", '\u{202e}'));
    let saved = class.folder.file("work/.potholes/echoes.potholes");
    let mut texts = vec![class.test(&["echoes", "--junit-xml", &class.folder.file("junit.xml")]).out];
    texts.push(class.read("junit.xml"));
    for name in ["out.log", "out.md", "out.mmd", "out.shiviz", "out.svg", "out.perfetto.json"] {
        texts.push(say(&["replay", &saved, "--export", &class.folder.file(name)]).out);
        texts.push(class.read(name));
    }
    let json = class.test(&["echoes", "--json"]);
    assert!(
        lines(&json)[0]["tests"][0]["message"].as_str().unwrap().contains('\u{9b}'),
        "JSON keeps the value"
    );
    texts.push(json.out);

    let report = say(&["replay", &saved]).out;
    assert!(report.contains(" second") && !report.contains("\nsecond"), "{report}");
    assert!(class.read("out.log").contains(r"red\u{1b}"));
    for text in texts {
        assert!(!text.contains(CONTROLS), "{text:?}");
    }
}

#[test]
fn mistakes_are_explained() {
    let class = Class::new();
    let (work, main) = (class.work.as_str(), class.folder.file("work/main.py"));
    refuse(&["test", work, "echos"], "“echoes”");
    refuse(&["test", work, "-k", "(a or"], "incomplete");
    refuse(&["test", work, "-k", "a b"], "“b”");
    refuse(&["test", work, "-k", &"(".repeat(100_000)], "more than");
    refuse(&["test", work, "--junit-xml", &main], "will not overwrite");
    refuse(&["test", &class.folder.file("code")], "potholes init");
    refuse(&["test", &class.homework], "--assignment");
    refuse(&["test", "--assignment", "shards", "--solution"], "no ```solution");
    refuse(&["init", "shard"], "“shards”");
    refuse(&["init", "election", work], "another assignment");
    class.write("work/logic.py", "def answer(r:\n");
    let said = class.test(&[]);
    assert!(said.code == EXIT_VIOLATION && said.out.matches("of logic.py").count() == 1, "{}", said.out);
}

#[test]
fn init_hides_the_solution_and_keeps_the_students_work() {
    let class = Class::new();
    for entry in fs::read_dir(&class.work).unwrap() {
        assert!(!fs::read_to_string(entry.unwrap().path()).unwrap().contains("SECRET"));
    }
    assert!(class.read("work/README.md").contains("Repeat what you hear."));
    class.write("work/logic.py", SOLUTION);
    class.write("work/test_logic.py", "import logic\n");
    fs::remove_file(class.folder.file("work/main.py")).unwrap();
    succeed(&["init", &class.homework, &class.work]);
    assert_eq!([class.read("work/main.py"), class.read("work/logic.py")], [MAIN, SOLUTION]);

    let improved = format!("{MAIN}# improved\n");
    class.write("code/main.py", &improved);
    succeed(&["init", &class.homework, &class.folder.file("next"), "--from", &class.work]);
    let carried = ["main.py", "logic.py", "test_logic.py"].map(|name| class.read(&format!("next/{name}")));
    assert_eq!(carried, [improved.as_str(), SOLUTION, "import logic\n"]);
    assert!(class.read("next/starter/logic.py").contains("<todo>"));
}

#[test]
fn a_link_brings_the_assignment_and_the_students_program() {
    let class = Class::new();
    let link = succeed(&["lesson", "link", &class.homework]).trim().to_owned();
    succeed(&["init", &link, &class.folder.file("linked")]);
    assert_eq!(class.read("linked/logic.py"), class.read("work/logic.py"));

    class.write("work/logic.py", SOLUTION);
    let run = json(&["run", &class.homework, "--code", &class.folder.file("work/main.py"), "--json"]).1;
    let submission = format!("{}&{}", run["link"].as_str().unwrap(), &link[1..]);
    succeed(&["init", &submission, &class.folder.file("submitted")]);
    succeed(&["test", &class.folder.file("submitted")]);
}

#[test]
fn a_teachers_file_includes_only_files_of_its_own_folder() {
    let class = Class::new();
    succeed(&["test", "--assignment", &class.homework, "--solution"]);
    succeed(&["lesson", "check", &class.homework]);
    assert!(succeed(&["variant", &class.homework, "ada"]).contains("SECRET"));
    fs::remove_file(class.folder.file("code/main.py")).unwrap();
    refuse(&["run", &class.homework], "code/main.py");
    #[cfg(unix)]
    {
        let elsewhere = Folder::new();
        fs::write(elsewhere.file("main.py"), MAIN).unwrap();
        std::os::unix::fs::symlink(elsewhere.file("main.py"), class.folder.file("code/main.py")).unwrap();
        refuse(&["lesson", "link", &class.homework], "outside");
    }
}

#[test]
fn the_main_file_has_the_starters_name_as_in_grading() {
    let class = Class::new();
    class.write(
        "work/assignment.md",
        &class.read("work/assignment.md").replace("program main.py", "program echo.py"),
    );
    class.write("work/echo.py", MAIN);
    class.write("work/main.py", "print('scratch')\n");
    class.write("work/logic.py", SOLUTION);
    assert_eq!(class.outcomes(&["echoes"]), (EXIT_OK, "echoes passed".to_owned()));
}

#[test]
fn every_stage_has_a_folder() {
    let (folder, list) = (Folder::new(), succeed(&["init"]));
    for stage in lessons::library::project::STAGES {
        assert!(list.contains(stage.id));
        let work = folder.file(stage.id);
        succeed(&["init", &format!("https://example.org/#stage={}", stage.id), &work]);
        assert_eq!(json(&["test", &work, "--list", "--json"]).1["assignment"], stage.title);
        assert!(Path::new(&work).join("main.py").is_file());
    }
}

#[test]
fn one_raft_is_carried_through_the_stages_with_each_stages_main_file() {
    let folder = Folder::new();
    let read = |path: &str| fs::read_to_string(folder.file(path)).unwrap();
    succeed(&["init", "2", &folder.file("2")]);
    for path in ["2/main.py", "2/raft.py"] {
        fs::write(folder.file(path), read(path) + "# mine\n").unwrap();
    }
    fs::write(folder.file("2/store.py"), "# mine\n").unwrap();

    for stage in 3..=8 {
        let number = stage.to_string();
        succeed(&["init", &number, &folder.file(&number), "--from", &folder.file(&(stage - 1).to_string())]);
        assert_eq!(read(&format!("{stage}/raft.py")), read("2/raft.py"), "stage {stage}");
        for name in ["main.py", "store.py"] {
            assert_eq!(read(&format!("{stage}/{name}")).contains("# mine"), stage <= 5, "{stage}/{name}");
        }
        assert!(read(&format!("{stage}/mypy.ini")).contains("exclude = ^starter/"));
    }
}
