//! No command overwrites a file that it reads.

use potholes::cli::{EXIT_INVALID_REQUEST, EXIT_OK};

use crate::support::{Folder, say_if};

const ASSIGNMENT: &str = "---\ntitle: Stop n2\nlab: raft nodes=3\nfor: 1s\ngoal: down(n2)\n---\nCrash n2.\n";
const RUN: &str = "potholes 1\nlab raft\nfor 1s\n";
const PROGRAM: &str = "fn request(r) { reply(r); }\n";

#[test]
fn an_input_is_never_used_as_an_output() {
    for (name, text, line) in [
        ("hw.md", ASSIGNMENT, "run IN --save OUT"),
        ("hw.md", ASSIGNMENT, "break IN --save OUT"),
        ("hw.md", ASSIGNMENT, "sweep IN --seeds 0..1 --history OUT"),
        ("x.rhai", PROGRAM, "run yours --for 1s --code IN --save OUT"),
        ("script.txt", "100ms crash n1\n", "run raft --for 1s --script IN --history OUT"),
        ("run.svg", RUN, "replay IN --export OUT"),
        ("run.png", RUN, "picture --open IN -o OUT"),
        ("run.md", RUN, "lesson new IN -o OUT"),
        ("node.py", "print()\n", "node -w echo --bin IN --save OUT"),
        ("node.py", "print()\n", "node -w echo --bin python3 --history OUT -- IN"),
    ] {
        let folder = Folder::new();
        let input = folder.file(name);
        std::fs::write(&input, text).unwrap();
        let mut outputs = vec![input.clone(), folder.file(&format!("./{name}"))];
        #[cfg(unix)]
        {
            let link = folder.file(&format!("link-{name}"));
            std::os::unix::fs::symlink(&input, &link).unwrap();
            outputs.push(link);
        }
        for output in &outputs {
            let fill = |word| match word {
                "IN" => input.as_str(),
                "OUT" => output.as_str(),
                word => word,
            };
            let said = say_if(&line.split(' ').map(fill).collect::<Vec<_>>(), false);
            assert!(
                said.code == EXIT_INVALID_REQUEST && said.err.contains("will not overwrite"),
                "{line}: {}",
                said.err
            );
            assert_eq!(std::fs::read_to_string(&input).unwrap(), text, "{line}");
        }
    }
}

#[test]
fn any_other_file_may_be_replaced() {
    let folder = Folder::new();
    let (input, output) = (folder.file("hw.md"), folder.file("mine.txt"));
    std::fs::write(&input, ASSIGNMENT).unwrap();
    std::fs::write(&output, "an earlier attempt").unwrap();
    assert_eq!(say_if(&["run", &input, "--save", &output], false).code, EXIT_OK);
    assert!(std::fs::read_to_string(&output).unwrap().starts_with("potholes 2"));
}
