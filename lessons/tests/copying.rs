//! Checks that copies of the project's published solutions are recognised, and that other programs are not.

use lessons::Assignment;
use lessons::assignment::format::includes;
use lessons::assignment::marking::similarity::SubmissionFingerprint;
use lessons::assignment::marking::similarity::solutions::{PublishedSolution, fingerprint_table};
use lessons::library::project::STAGES;
use sim::ProgramSource;
use sim::lab::code::files::{self, ProgramFile};
use sim::lab::code::{Language, TokenKind};

const ROOT: &str = env!("CARGO_MANIFEST_DIR");

fn read(path: &str) -> Result<String, String> {
    std::fs::read_to_string(format!("{ROOT}/project/{path}")).map_err(|error| error.to_string())
}

/// A stage as its teacher has it.
fn stage(number: usize) -> Assignment {
    let name = format!("{}.md", STAGES[number - 1].name());
    Assignment::parse(&name, &includes::expand(&name, &read(&name).unwrap(), &mut read).unwrap()).unwrap()
}

fn solution(stage: &Assignment) -> Vec<ProgramFile> {
    files::split(stage.solution.as_ref().unwrap().run.parameters.code().unwrap().text())
}

/// The published solutions that `program` matches by this `measure`.
fn matches(
    assignment: &Assignment,
    program: &[ProgramFile],
    measure: fn(&SubmissionFingerprint, &PublishedSolution) -> Option<usize>,
) -> Vec<String> {
    let mut run = assignment.given.as_ref().unwrap().run.clone();
    run.parameters.set_code(Some(ProgramSource::new(&files::join(program).unwrap())));
    let fingerprint = SubmissionFingerprint::new(assignment, &run);

    let solutions = PublishedSolution::all_for(assignment).into_iter();
    solutions
        .filter(|solution| measure(&fingerprint, solution).is_some())
        .map(|solution| solution.origin)
        .collect()
}

fn flags(assignment: &Assignment, program: &[ProgramFile]) -> Vec<String> {
    matches(assignment, program, SubmissionFingerprint::percent_shared_with_solution)
}

fn is_copy(assignment: &Assignment, program: &[ProgramFile]) -> bool {
    !matches(assignment, program, SubmissionFingerprint::percent_copied_from).is_empty()
}

/// Changes every variable, attribute, function and string, and drops the comments.
fn disguised(text: &str) -> String {
    let rewrite = |(range, kind): (std::ops::Range<usize>, TokenKind)| match (&text[range], kind) {
        (_, TokenKind::Comment) => String::new(),
        (name, TokenKind::Identifier) if name != "Node" => format!("my_{name}"),
        (string, TokenKind::StringLiteral) => string.replace('e', "E"),
        (other, _) => other.to_owned(),
    };
    Language::Python.tokenize(text).map(rewrite).collect()
}

#[test]
fn fingerprints_are_fresh() {
    let stages = Vec::from_iter((1..=STAGES.len()).map(stage));
    let table = fingerprint_table(&read("supplied/raft.py").unwrap(), &stages);
    let path = format!("{ROOT}/src/assignment/marking/similarity/solutions.txt");
    if std::env::var_os("UPDATE").is_some() {
        std::fs::write(&path, &table).unwrap();
    }
    assert!(
        std::fs::read_to_string(&path).unwrap() == table,
        "the project's programs have changed. Run this test with UPDATE=1 to rewrite {path}"
    );
}

#[test]
fn each_solution_is_flagged_however_it_is_renamed() {
    for number in 1..=STAGES.len() {
        let (stage, origin) = (stage(number), format!("the published solution to stage {number}"));
        let mut program = solution(&stage);
        assert!(flags(&stage, &program).contains(&origin), "stage {number}");

        program.iter_mut().for_each(|file| file.text = disguised(&file.text));
        assert!(flags(&stage, &program).contains(&origin), "stage {number}, renamed");
        assert!(is_copy(&stage, &program), "stage {number}, renamed");
    }
}

#[test]
fn a_later_starter_is_a_copy_even_if_it_is_lightly_changed() {
    let edit = |text: &str| {
        let text = text.replace("-> None:\n", "-> None:\n        print(\"here\", me())\n");
        text.replace(": int =", " =").replace(": list[Json] =", " =").replace("400", "350")
    };
    for (number, later) in [(2, 3), (2, 4), (2, 5), (3, 4), (3, 5), (4, 5)] {
        let mut program = stage(later).starter_files();
        program.iter_mut().for_each(|file| file.text = edit(&file.text));
        assert!(is_copy(&stage(number), &program), "the starter of {later} in stage {number}");
    }
}

#[test]
fn a_lessons_solution_is_a_copy_in_its_stage() {
    for (number, id) in [(2, "election"), (3, "log"), (4, "persistence"), (5, "store")] {
        let model = lessons::find(&format!("build-raft-{id}")).unwrap().node_program_source("model").unwrap();
        assert!(is_copy(&stage(number), &[ProgramFile::new("main.py", &disguised(model))]), "{id}");
    }
}

#[test]
fn following_the_hints_or_building_on_an_earlier_answer_is_no_copy() {
    // This puts every call where our solution has it, and only stores the term and the vote under keys of their own.
    let mut program = solution(&stage(4));
    let raft = &mut program.iter_mut().find(|file| file.name == "raft.py").unwrap().text;
    *raft = raft
        .replace(r#"vote = disk.get("raft_vote", {"term": 0, "voted_for": None})"#, "")
        .replace(r#"vote["term"]"#, r#"disk.get("term", 0)"#)
        .replace(r#"vote["voted_for"]"#, r#"disk.get("vote")"#)
        .replace(
            r#""raft_vote", {"term": self.term, "voted_for": candidate}"#,
            r#""term", self.term); write("vote", candidate"#,
        );
    assert!(!is_copy(&stage(4), &program));

    let without_answers = Assignment::parse("5.md", &STAGES[4].text_without_answers().unwrap()).unwrap();
    assert!(!is_copy(&without_answers, &stage(5).starter_files()));
    assert!(!is_copy(&stage(8), &solution(&stage(7))));
}

#[test]
fn the_supplied_raft_is_flagged_only_where_it_is_an_answer() {
    let raft = read("supplied/raft.py").unwrap();
    for (number, is_flagged) in [(2, true), (3, true), (6, false), (7, false)] {
        let stage = stage(number);
        let mut program = stage.starter_files();
        program.push(ProgramFile::new("consensus.py", &raft));
        let flags = flags(&stage, &program);
        let has_raft = flags.iter().any(|origin| origin == "the project's supplied Raft");
        assert_eq!(has_raft, is_flagged, "stage {number}: {flags:?}");
    }
}

#[test]
fn starter_code_is_not_flagged_in_its_own_stage_or_a_later_one() {
    let stages = Vec::from_iter((1..=STAGES.len()).map(stage));
    for (index, stage) in stages.iter().enumerate() {
        for earlier in [&stages[index / 2], stage] {
            let flags = flags(stage, &earlier.starter_files());
            assert!(flags.is_empty(), "{} in {}: {flags:?}", earlier.title, stage.title);
        }
    }
}

#[test]
fn a_stage_without_answers_starts_from_the_skeleton_and_flags_our_raft() {
    let raft_of = |stage: &Assignment| stage.starter_files().into_iter().find(|file| file.name == "raft.py");
    let skeleton = raft_of(&stage(2));
    for shipped in &STAGES[2..] {
        let edition = Assignment::parse(shipped.id, &shipped.text_without_answers().unwrap()).unwrap();
        assert_eq!(raft_of(&edition), skeleton, "{}", shipped.id);
        assert!(flags(&edition, &edition.starter_files()).is_empty(), "{}", shipped.id);

        let ordinary = Assignment::parse(shipped.id, &shipped.text().unwrap()).unwrap();
        assert_eq!(edition.tests().len(), ordinary.tests().len());
        assert!(!flags(&edition, &ordinary.starter_files()).is_empty(), "{}", shipped.id);
    }
    assert_eq!(STAGES[0].text_without_answers(), STAGES[0].text());
}

#[test]
fn independent_solutions_are_not_flagged() {
    for number in [1, 6, 7, 8] {
        let folder = format!("{ROOT}/../tests/programs/project/second/{number}");
        let mut program = Vec::new();
        for path in std::fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path()) {
            if path.extension().is_some_and(|extension| extension == "py") {
                let name = path.file_name().unwrap().to_str().unwrap();
                program.push(ProgramFile::new(name, &std::fs::read_to_string(&path).unwrap()));
            }
        }
        program.sort_by_key(|file| file.name != "main.py");

        let flags = flags(&stage(number), &program);
        assert!(flags.is_empty() && !is_copy(&stage(number), &program), "stage {number}: {flags:?}");
    }
}
