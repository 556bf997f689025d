//! Variants, points, deadlines and hidden solutions, and the ready-made assignments.

use lessons::Assignment;
use lessons::assignment::audit::{self, leaks};
use lessons::assignment::format::deadline::{Lateness, parse_timestamp};
use lessons::assignment::format::scheme::format_points;
use lessons::assignment::format::variants::personalize;
use lessons::assignment::marking::key::Key;
use lessons::assignment::marking::score::finish;
use lessons::assignment::ready;
use sim::RunPosition;

const TASK: &str = "---
title: \"Crash: two nodes\"
vary: a, b = n1 n2 n3
vary: t = 10ms..90ms
lab: raft nodes=3 load=off
for: 200ms
faults: 2
points: 10
partial: 2.5 down({a}) | {a} is down
exercise: 4 lamport
due: 2027-01-15 17:00 +01:00
late: 10% per day
goal: down({a}) and down({b})
solution: {t} crash {a}
solution: {t+5ms} crash {b}
---
Crash {a} and {b} after {t-10ms}. Ignore `{\"k\": 1}`.
";

fn variant(text: &str, student: &str, answers: &[String]) -> Assignment {
    Assignment::parse("x.md", &personalize(text, student, answers)).unwrap()
}

/// Students may use another release or platform than their teacher, so these values must never change.
#[test]
fn an_id_always_selects_the_same_variant() {
    for id in ["ada", " Ada@Example.edu "] {
        let own = variant(TASK, id, &[]);
        assert_eq!(own.title, "Crash: two nodes");
        assert_eq!(own.task[0].plain_text(), r#"Crash n1 and n2 after 22ms. Ignore {"k": 1}."#);
        let received = Assignment::parse("x.md", &own.text).unwrap();
        assert!(received.solution.is_none() && received.goal == own.goal && !own.text.contains("5ms"));
    }
    assert_eq!(variant(TASK, "00123", &[]).task, variant(TASK, "123", &[]).task);
    assert_ne!(variant(TASK, "ada", &[]).task, variant(TASK, "bob", &[]).task);
}

/// The ID is the first half of HMAC-SHA-256 of “potholes key ID”. Like the variants, it must never change.
#[test]
fn a_key_always_gives_the_same_id_and_exercises_however_it_is_written() {
    let keyed = Key([0xab; 16]).add_to(TASK);
    let line = keyed.lines().nth(1).unwrap();
    let quoted = format!("  Key :\t\"{}\"  <!-- Mine -->", line[5..].to_uppercase());
    let students = Assignment::parse("x.md", &keyed).unwrap().text;
    assert!(students.starts_with("---\nkey-id: 9cdd457ccc7d8deecef615b230daa018\ntitle"), "{students}");

    for text in [&keyed, &keyed.replace('\n', " \r\n"), &keyed.replace(line, &quoted), &students] {
        let own = variant(text, "ada", &[]);
        assert!(!own.text.to_lowercase().contains("abab"), "{}", own.text);
        assert_eq!(
            (&*own.task[0].plain_text(), &*own.scheme().exercises()[0].1.solution()),
            (r#"Crash n3 and n2 after 49ms. Ignore {"k": 1}."#, "a=1 b=2 c=1 d=1 e=3 f=2 g=3 h=4 i=5")
        );
    }
}

#[test]
fn a_key_that_is_guessable_or_misplaced_is_an_error() {
    let key = format!("key: secret-{}", "ab".repeat(16));
    for (from, to, line, hint) in [
        ("faults: 2", "key: hunter2".to_owned(), 7, "add-key"),
        ("faults: 2", key[..key.len() - 1].to_owned(), 7, "add-key"),
        ("faults: 2", format!("waiting: two crashes {key}"), 7, "students would see"),
        ("Ignore", format!("\n{key}\n"), 18, "students would see"),
    ] {
        let error = Assignment::parse("x.md", &TASK.replace(from, &to)).unwrap_err();
        assert!(error.line == line && error.reason.contains(hint), "{to}: {error}");
    }
}

#[test]
fn a_key_changes_who_gets_a_variant_but_not_the_variants() {
    let tasks = |text: &str| {
        let text = text.replace("faults: 2", "variants: 5");
        let students = Assignment::parse("x.md", &text).unwrap().scheme().variants.sample_students();
        let tasks = students.iter().map(|student| variant(&text, student, &[]).task[0].plain_text());
        std::collections::BTreeSet::from_iter(tasks)
    };
    let keyed = Key([1; 16]).add_to(TASK);
    assert_eq!(tasks(&keyed), tasks(TASK));
    assert_ne!(
        variant(&keyed, "ada", &[]).task[0].plain_text(),
        variant(TASK, "ada", &[]).task[0].plain_text()
    );
}

#[test]
fn the_run_the_milestones_and_the_exercises_add_up() {
    let right = variant(TASK, "ada", &[]).scheme().exercises()[0].1.solution();
    for (commands, answer, points) in
        [(2, &*right, "10"), (2, "", "6"), (1, &right, "6.5"), (0, "a=1\nb: 4", "0"), (3, &right, "4")]
    {
        let own = variant(TASK, "ada", &[answer.to_owned()]);
        let mut run = own.solution.clone().unwrap().run;
        // A third fault breaks the rules, which forfeits partial credit too.
        run.commands.push(run::format::text_format::parse_timed_command("150ms pause n1").unwrap());
        run.commands.truncate(commands);
        let score = own.score(&run, RunPosition::START, &finish);
        let (grade, credit) = (score.grade(), score.credit());
        assert_eq!((&*format_points(credit * 10.0), grade.done), (points, Some(points == "10")), "{grade:?}");
        assert_eq!(own.score(&run, RunPosition::START, &|_| {}).grade().done, None);
    }
    let unreadable = variant(TASK, "ada", &["1\npoints: 4 <!-- {x}".to_owned()]);
    let score = unreadable.score(&unreadable.solution.clone().unwrap().run, RunPosition::START, &finish);
    assert_eq!((score.grade().done, &*format_points(score.credit() * 10.0)), (None, "6"));
}

#[test]
fn a_program_earns_credit_for_the_runs_it_survives_and_gets_the_one_it_fails() {
    let text = "---\ntitle: IDs\nlab: yours workload=unique-ids nodes=1\nfor: 3s\nsurvives: 200\npoints: 4\n\
        partial: 1 survives 1 | no faults\npartial: 2 survives 199 | most faults\n---\n";
    let assignment = Assignment::parse("x.md", text).unwrap();
    let mut run = assignment.given.clone().unwrap().run;
    let forgetful = "fn request(r) { this.n = (this.n ?? 0) + 1; reply(r, #{ id: this.n }); }";
    run.parameters.set_code(Some(sim::ProgramSource::new(forgetful)));
    let score = assignment.score(&run, RunPosition::START, &finish);
    let (grade, credit) = (score.grade(), score.credit());
    assert_eq!(credit, 0.25, "{grade:?}");
    let link = run::format::pasted_link::extract_link(&grade.remarks[0]).unwrap();
    let failed = run::Run::from_link(&link, catalog::labs()).unwrap().run;
    assert!(grade.why[0].contains(&format!("(seed {})", failed.seed)));
    let mut replay = run::search::failure_search::ExecutionUntilViolation::new(
        failed,
        run::search::failure_search::SearchGoal::AnyViolation,
    );
    while !replay.advance_and_check_done(100_000) {}
    assert!(grade.why[0].ends_with(&replay.violation().unwrap().sentence));
}

#[test]
fn mistakes_in_the_header_name_their_line() {
    for (from, to, line, hint) in [
        ("n1 n2 n3", "n1", 3, "more names than values"),
        ("10ms..90ms", "10ms..90", 4, "should look like"),
        ("vary: t", "vary: a", 4, "twice"),
        ("faults: 2", "variants: 0", 7, "from 1"),
        ("faults: 2", "answer: 2s crash n1", 7, "solution:"),
        ("points: 10", "points: NaN", 8, "number of points"),
        ("points: 10", "points: 6", 10, "less than"),
        ("points: 10", "", 10, "need a “points:”"),
        ("goal: down({a}) and down({b})", "", 10, "only exercises"),
        ("2.5 down({a})", "2.5 survives 3", 9, "larger number"),
        (" +01:00", "", 11, "zone"),
        ("01-15", "02-29", 11, "date"),
        ("per day", "per week", 12, "per day"),
        ("down({b})", "down({c})", 13, "variable"),
        ("{t+5ms}", "{t+5}", 15, "cannot compute"),
    ] {
        let error = Assignment::parse("x.md", &TASK.replace(from, to)).unwrap_err();
        assert!(error.line == line && error.reason.contains(hint), "{to}: {error}");
    }
    crate::random::texts(3_000, &[TASK], |text| {
        if let Ok(assignment) = Assignment::parse("x.md", text) {
            assert!(Assignment::parse("x.md", &assignment.text).unwrap().solution.is_none(), "{text}");
        }
    });
}

#[test]
fn a_penalty_counts_the_days_begun_since_the_deadline() {
    assert_eq!(parse_timestamp("2024-03-01 00:00:00 UTC"), Some(1_709_251_200));
    let scheme = variant(TASK, "ada", &[]).scheme();
    for (time, percent) in [
        ("01-15 16:00:59 UTC", 0),
        ("01-15 11:01 -05:00", 10),
        ("01-16 16:01 UTC", 20),
        ("03-01 00:00 UTC", 100),
    ] {
        let seconds = parse_timestamp(&format!("2027-{time}")).unwrap() - scheme.due.as_ref().unwrap().1;
        assert_eq!(scheme.penalty.unwrap().percent_for(Lateness::after(seconds)), Some(percent), "{time}");
    }
    assert_eq!(scheme.penalty.unwrap().percent_for(Lateness::Late), None);
}

#[test]
fn text_that_looks_like_a_solution_is_found() {
    for (text, certainty) in [
        ("## Solution (for TAs only)\nCrash it.", Some(true)),
        ("### 3. Suggested solution\nCrash it.", Some(true)),
        ("**Model answer** Crash it.", Some(true)),
        ("Answer key: crash it.", Some(true)),
        ("<details><summary>Solution</summary>\nCrash it.", Some(true)),
        ("```answer\ncrash n1\n```", Some(true)),
        ("## Notes for TAs\nCrash it.", Some(false)),
        ("## A shorter solution\nCrash it.", Some(false)),
        ("## Submitting your solution\nYour answer must:\nwait for\nthe answer.\nAnswer each request.", None),
        ("## Solution\n<!-- Crash it. -->", None),
    ] {
        let assignment = variant(&format!("{TASK}\n{text}\n"), "ada", &[]);
        assert_eq!(leaks::find(&assignment).first().map(|leak| leak.is_certain), certainty, "{text}");
    }
}

#[test]
fn partial_credit_that_is_free_or_out_of_reach_is_reported() {
    for (condition, hint) in [("up(n1)", "already earns"), ("paused(n1)", "never reaches")] {
        let assignment = variant(&TASK.replacen("down({a})", condition, 1), "ada", &[]);
        assert!(audit::milestone_warnings(&assignment)[0].contains(hint));
    }
}

#[test]
fn every_ready_assignment_can_be_solved_and_resists_copying() {
    let (variants, copies) = if testkit::is_deep_test_run() { (10, 40) } else { (1, 1) };
    for (id, text) in ready::ALL {
        let assignment = Assignment::parse(id, text).unwrap();
        let scheme = assignment.scheme();
        assert!(
            scheme.has_parts() && assignment.solution.is_some() && leaks::find(&assignment).is_empty(),
            "{id}"
        );
        assert!(!assignment.text.contains("solution:") && !assignment.text.contains("<!--"), "{id}");
        for student in scheme.variants.sample_students().iter().take(variants) {
            assert_eq!(audit::check_variant(text, student), Ok(()), "{id}");
        }
        let passed =
            (0..copies).filter(|number| audit::try_copy(text, "ada", &format!("s{number}")).unwrap().passes);
        assert!(passed.count() * 20 <= copies, "{id}");
    }
}

#[test]
fn ordering_moves_are_free_only_if_the_assignment_starts_in_move_mode() {
    let broken_rules = |start: &str, moves: &str| {
        let header = "title: Elect\nlab: raft nodes=3 load=off\nfor: 10ms\nfaults: 1 drop\ngoal: down(n1)";
        let assignment = Assignment::parse("x.md", &format!("---\n{header}\n{start}---\n")).unwrap();
        let mut playback = run::Playback::new(assignment.given.clone().unwrap().run);
        for text in moves.split("; ") {
            playback.issue_command(sim::command::parse_command(text).unwrap()).unwrap();
        }
        assignment.broken_rules(playback.run())
    };

    let moves = "fire n1 election; deliver n1→n2; drop n1→n3";
    assert_eq!(broken_rules("at: 0s moves on\n", moves), [""; 0]);
    assert!(broken_rules("at: 0s moves on\n", &format!("{moves}; drop n2→n1"))[0].contains("2 faults"));
    assert!(
        broken_rules("", &format!("moves on; {moves}"))
            .iter()
            .any(|rule| rule.contains("“moves on” is not allowed"))
    );
}

#[test]
fn untimed_solution_lines_are_the_moves_that_a_student_would_make() {
    let header = "title: Elect\nlab: raft nodes=3 load=off prevote=off\nfor: 100ms\nfaults: 1 drop\n\
                  goal: down(n1)\nat: 50ms moves on\nat: fire n1 election";
    let text = format!("---\n{header}\nsolution: deliver n1→n2\nsolution: deliver n2→n1\n---\n");
    let assignment = Assignment::parse("x.md", &text).unwrap();
    let starting_run = assignment.given.clone().unwrap().run;

    let mut playback = run::Playback::new(starting_run.clone());
    playback.advance_to(starting_run.end);
    for text in ["deliver n1→n2", "deliver n2→n1"] {
        playback.issue_command(sim::command::parse_command(text).unwrap()).unwrap();
    }
    assert_eq!(playback.run(), &assignment.solution.as_ref().unwrap().run);
    assert_eq!(assignment.broken_rules(playback.run()), [""; 0]);

    // Entering the mode early would change the position that the assignment sets up.
    let mut early = playback.run().clone();
    early.commands.insert(0, sim::command::parse_timed_command("0s moves on").unwrap());
    assert!(assignment.broken_rules(&early)[0].contains("“moves on” is not allowed"));
}
