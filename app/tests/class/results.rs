//! Stored results: resuming, sharding and merging.

use std::fs;
use std::path::PathBuf;
use std::process::{Command, Stdio};

use super::gradebook::column;
use super::projects::{MAIN, PARTLY_RIGHT, RIGHT, TASK, WRONG, write_files};
use crate::support::Folder;

const PROGRAM: &str = env!("CARGO_BIN_EXE_potholes");
const GRADE: &str = "grade --assignment homework.md --roster roster.csv submissions -o grades.csv";

/// A teacher's folder, with a student for each version of `my_text.py`. No two programs are identical.
struct Class(Folder);

impl Class {
    fn new(task: &str, texts: &[&str]) -> Self {
        let (folder, mut roster) = (Folder::new(), "Username\n".to_owned());
        for (index, text) in texts.iter().enumerate() {
            roster += &format!("s{index}\n");
            let files = [("main.py", format!("{MAIN}# {index}\n")), ("my_text.py", (*text).to_owned())];
            write_files(&folder, &files.map(|(name, text)| (format!("submissions/s{index}/{name}"), text)));
        }
        write_files(&folder, &[("homework.md", task), ("roster.csv", roster.as_str())]);
        Self(folder)
    }

    /// The real program, because only that has child processes and limits.
    fn command(&self, options: &str) -> Command {
        let mut command = Command::new(PROGRAM);
        command.current_dir(&self.0.0).args(GRADE.split(' ')).args(options.split_whitespace());
        command
    }

    /// Grades, and checks the line that counts the results. Returns the exit code.
    fn grade(&self, options: &str, counts: &str) -> Option<i32> {
        let output = self.command(options).output().unwrap();
        let err = String::from_utf8_lossy(&output.stderr);
        assert!(err.contains(&format!(": {counts}")), "{options}: {err}");
        output.status.code()
    }

    fn gradebook(&self) -> String {
        fs::read_to_string(self.0.file("grades.csv")).unwrap()
    }

    fn entries(&self, folder: &str) -> Vec<PathBuf> {
        let paths = fs::read_dir(self.0.file(folder)).into_iter().flatten().map(|it| it.unwrap().path());
        paths.filter(|path| path.extension().is_some_and(|it| it == "json")).collect()
    }
}

#[test]
fn grading_that_is_killed_halfway_resumes_to_the_same_gradebook() {
    // Only the correct program reaches this search, which takes minutes. The kill therefore always comes after two results.
    let task = TASK.replace("  set: nodes=2\n", "  set: nodes=2\n  survives: 1000\n");
    let slow = "def of(r):\n    sum(i for i in range(2000))\n    return r['echo']\n";
    let class = Class::new(&task, &[PARTLY_RIGHT, WRONG, slow, WRONG, PARTLY_RIGHT]);
    let mut grading = class.command("--jobs 1 --time-limit 60").stderr(Stdio::null()).spawn().unwrap();
    while class.entries("grades.results").len() < 2 && grading.try_wait().unwrap().is_none() {
        testkit::sleep_between_polls();
    }
    grading.kill().unwrap();
    grading.wait().unwrap();
    assert!(!class.0.0.join("grades.csv").exists());

    let code = class.grade("--time-limit 2", "2 reused, 3 graded now. Grading did not finish for 1,");
    let resumed = class.gradebook();
    assert_eq!((code, class.entries("grades.results").len()), (Some(3), 4), "a timeout is not stored");
    assert_eq!(column(&resumed, 1), ["3", "0", "", "0", "3"]);
    class.grade("--time-limit 2 --results fresh", "0 reused, 5 graded now");
    assert_eq!(class.gradebook(), resumed);
}

#[test]
fn only_what_has_changed_or_is_damaged_is_graded_again() {
    let class = Class::new(TASK, &[RIGHT, PARTLY_RIGHT, WRONG]);
    class.grade("", "0 reused, 3 graded now.\n");
    let first = class.gradebook();
    fs::write(&class.entries("grades.results")[0], "{").unwrap();
    class.grade("", "2 reused, 1 graded now. Ignored 1 damaged file.");
    assert_eq!(class.gradebook(), first);

    write_files(&class.0, &[("submissions/s0/notes.txt", "Done."), ("submissions/s2/my_text.py", RIGHT)]);
    class.grade("", "2 reused, 1 graded now.\n");
    assert_eq!(column(&class.gradebook(), 1), ["4", "3", "4"]);
    write_files(&class.0, &[("homework.md", TASK.replace("| 3 |", "| 5 |"))]);
    class.grade("", "0 reused, 3 graded now.\n");
    assert_eq!(column(&class.gradebook(), 1), ["6", "5", "6"]);
}

#[test]
fn shards_from_several_machines_merge_into_one_gradebook() {
    let class = Class::new(TASK, &[RIGHT, PARTLY_RIGHT, WRONG]);
    assert_eq!(class.grade("--shard 0/2 --results a", "0 reused, 2 graded now"), Some(0));
    assert_eq!(class.grade("--shard 1/2 --results b", "0 reused, 1 graded now"), Some(0));
    assert!(!class.0.0.join("grades.csv").exists());
    assert_eq!(class.grade("--results a --results b", "3 reused, 0 graded now"), Some(0));
    assert_eq!(column(&class.gradebook(), 1), ["4", "3", "0"]);
    assert_eq!(class.grade("--results a --results c", "c is not a folder"), Some(2));
    assert_eq!(class.grade("--shard 2/2", "shards are numbered from 0"), Some(2));
}

/// Runs a script from the manual once for each of `environments`, and checks that it leaves nothing to grade.
#[cfg(unix)]
fn follow_recipe(script: &str, environments: &[&str]) -> Class {
    let page = fs::read_to_string(concat!(env!("CARGO_MANIFEST_DIR"), "/../web/manual/grading.md")).unwrap();
    let text = page.split_once(&format!("```bash {script}\n")).unwrap().1.split_once("```").unwrap().0;
    let class = Class::new(TASK, &[RIGHT, PARTLY_RIGHT, WRONG]);
    write_files(&class.0, &[(script, text)]);
    let programs = std::path::Path::new(PROGRAM).parent().unwrap();
    let path = format!("{}:{}", programs.display(), std::env::var("PATH").unwrap());
    for environment in environments {
        let mut shell = Command::new("sh");
        shell.args(["-c", &format!("{environment} sh {script}")]).current_dir(&class.0.0).env("PATH", &path);
        let output = shell.output().unwrap();
        assert!(output.status.success(), "{output:?}");
    }
    assert_eq!(class.entries("grades.results").len(), 3);
    class
}

#[testkit::needs(deep, "parallel")]
#[cfg(unix)]
#[test]
fn the_recipe_for_gnu_parallel_writes_the_gradebook() {
    let class = follow_recipe("grade-class.sh", &["HOME=$PWD"]);
    assert_eq!(column(&class.gradebook(), 1), ["4", "3", "0"]);
}

#[cfg(unix)]
#[test]
fn the_tasks_of_a_slurm_array_cover_the_class() {
    let tasks =
        ["SLURM_ARRAY_TASK_COUNT=2 SLURM_ARRAY_TASK_ID=0", "SLURM_ARRAY_TASK_COUNT=2 SLURM_ARRAY_TASK_ID=1"];
    follow_recipe("grade.sbatch", &tasks).grade("", "3 reused, 0 graded now");
}
