//! Conditions, lessons and assignments accept both a name and its former names, and both the released and the current wording of a text.

use lessons::assignment::{Grade, Grader};
use lessons::check::{self, warnings};
use lessons::condition::ConditionEventWindow;
use lessons::{Assignment, Condition, Lesson};
use run::{Playback, PlaybackProgress, Run};
use sim::names::{NameKind, refusing_former_names};
use sim::{RunPosition, Time};

fn parse(lines: &str) -> Run {
    Run::parse(&format!("potholes 1\n{lines}shown 0s\n"), catalog::LABS).unwrap().run
}

fn at(run: Run, millis: u64) -> Playback {
    let mut playback = Playback::new(run);
    playback.seek(RunPosition::end_of(Time::millis(millis)));
    while playback.advance_seek_and_checks(1_000_000) != PlaybackProgress::Done {}
    playback
}

/// The lock lab at one moment. c1 pauses while it edits the list, its lease expires, c2 writes, and c1 resumes and writes.
fn paused_holder(settings: &str, millis: u64) -> Playback {
    let lines = format!(
        "lab lock 1\nset load=off\nset edit=300ms\n{settings}for 8s\nat 10ms put c1 mon=milk\nat 200ms pause c1 for 3s\n\
         at 200ms put c2 tue=tea\nat 6s cut n1 | c2\nat 6s set no_numbers=on\nat 6s drop next 1 c1->n2 done\n"
    );
    at(parse(&lines), millis)
}

/// Asserts that each condition is accepted and has the expected value.
#[track_caller]
fn assert_all(playback: &Playback, expected: bool, conditions: &[&str]) {
    for text in conditions {
        let condition = Condition::parse(text).unwrap_or_else(|wrong| panic!("{text}: {wrong}"));
        assert_eq!(condition.validate_as_boolean(Some(playback.run())), Ok(()), "{text}");
        assert_eq!(condition.holds(playback, ConditionEventWindow::default()), expected, "{text}");
    }
}

/// Asserts that an expression equals each of `spellings` and differs from each of `others`, from either side.
#[track_caller]
fn assert_value(playback: &Playback, expression: &str, spellings: &[&str], others: &[&str]) {
    for (values, is_equal) in [(spellings, true), (others, false)] {
        for value in values {
            for (operator, expected) in [("=", is_equal), ("!=", !is_equal)] {
                let sides =
                    [format!("{expression} {operator} {value}"), format!("{value} {operator} {expression}")];
                assert_all(playback, expected, &[&sides[0], &sides[1]]);
            }
        }
    }
}

#[test]
fn settings_and_choices_have_former_names() {
    let playback = paused_holder("set ttl=1s\n", 0);
    for setting in ["param(ttl)", "param(lock_ttl)"] {
        assert_value(&playback, setting, &["1s"], &["2s"]);
    }
    assert_value(&playback, "param(no_fencing)", &["off"], &["on"]);
    assert_value(&playback, "param(store)", &["numbers", "fencing"], &["blind", "unchecked", "signed-token"]);
    assert_all(&playback, true, &["param lock_ttl = 1s", "param store = fencing"]);
    let error = |text| Condition::parse(text).unwrap().validate_as_boolean(Some(playback.run())).unwrap_err();
    assert!(error("param(lock_tll) = 1s").contains("“lock_ttl”"));
    assert!(error("param(store) = fenced").contains("unchecked"));
}

#[test]
fn guarantees_have_former_names() {
    let fenced = paused_holder("", 5_000);
    assert_all(&fenced, true, &["holds(fencing)", "holds(newest-holder-wins)"]);
    assert_all(&fenced, false, &["broken(fencing)", "broken(newest-holder-wins)"]);
    let unfenced = paused_holder("set no_numbers=on\n", 5_000);
    assert_all(
        &unfenced,
        true,
        &["broken(fencing)", "broken(newest-holder-wins)", "holds(mutual-exclusion)"],
    );
    assert_all(&unfenced, false, &["holds(fencing)", "broken(mutual-exclusion)"]);
}

#[test]
fn facts_messages_and_commands_have_former_names() {
    let playback = paused_holder("", 7_000);
    let happened = [
        "fact(gives, n2) and fact(granted, n2)",
        "count(granted) = count(gives) and count(granted) > 1",
        "sent(c2, n2, done) and sent(c2, n2, unlock) and received(c2, n2, unlock)",
        "did(cut) and did(partition) and did(partition, n1)",
        r#"did(set, "no_numbers=on") and did(set, "no_fencing=on")"#,
        "did(drop, next, 1, *, unlock)",
    ];
    assert_all(&playback, true, &happened);
    let never = [
        "fact(granted, n1)",
        "fact(lost-update)",
        "sent(n2, c2, unlock)",
        "lost(c2, n2, unlock)",
        "did(reconnect)",
        "did(partition, n2)",
        r#"did(set, "no_fencing=off")"#,
    ];
    assert_all(&playback, false, &never);
}

#[test]
fn the_values_of_facts_match_in_both_wordings() {
    let playback = paused_holder("", 5_000);
    let refused = |reason: &str| format!(r#"fact(refused, n1, *, "{reason}")"#);
    assert_all(
        &playback,
        true,
        &[&refused("lock 2 is newer"), &refused("its fencing token is older than token 2")],
    );
    assert_all(
        &playback,
        false,
        &[&refused("lock 3 is newer"), &refused("its fencing token is older than token 3")],
    );
}

#[test]
fn fields_have_former_names_and_their_values_match_in_both_wordings() {
    let playback = paused_holder("", 1_000);
    for field in ["field(n1, newest)", "field(n1, highest-token)"] {
        assert_value(&playback, field, &["1"], &["2"]);
    }
    assert_value(
        &playback,
        "field(c1, lock)",
        &[r#""lock 1""#, r#""token 1""#],
        &[r#""lock 2""#, r#""token 2""#],
    );
    let others = [r#""reads the list""#, r#""reading the list""#];
    assert_value(&playback, "field(c1, step)", &[r#""changes the list""#, r#""editing the list""#], &others);
}

#[test]
fn table_columns_and_entries_match_in_both_wordings() {
    let playback = paused_holder("", 1_000);
    for column in ["does", "status"] {
        let spellings = [r#""asks for it""#, r#""acquiring the lock""#];
        let others = [r#""changes the list""#, r#""editing the list""#];
        assert_value(&playback, &format!("entry(c2, {column})"), &spellings, &others);
        let waiting = [r#""c2 waits""#, r#""waiting: c2""#];
        assert_value(
            &playback,
            &format!("entry(n2, {column})"),
            &waiting,
            &[r#""c1 waits""#, r#""waiting: c1""#],
        );
    }
}

#[test]
fn roles_have_former_names() {
    let playback = at(Run::new(catalog::lab("sharding").unwrap()), 500);
    let has_role = |actor: &&sim::view::ActorView| actor.role.is_some_and(|role| role.label == "metadata");
    let view = playback.view();
    let service = view.actors.iter().find(has_role).expect("a metadata service").id;
    let other = view.actors.iter().find(|actor| actor.role.is_some() && !has_role(actor)).unwrap().id;
    assert_value(&playback, &format!("role({service})"), &["map", "metadata"], &["client"]);
    assert_value(&playback, &format!("role({other})"), &[], &["map", "metadata"]);
}

#[test]
fn a_lesson_may_be_written_with_either_name() {
    let text = "---\ntitle: T\nlab: lock load=off lock_ttl=1s store=fencing\n---\n\
        ## Partition {#partition}\nPartition n1.\nfirst: wait 10ms\ndo: partition n1 | c1\nuntil: did(partition) and cut(n1, c1)\n\
        ## Reconnect {#reconnect}\nReconnect n1.\ndo: reconnect\nuntil: not cut(n1, c1)\n\
        ## Pothole {#pothole}\nTurn fencing off.\ndo: set no_fencing=on\nuntil: param(no_numbers) = on\n\
        ## Lose a message {#lose}\nDrop the release.\ndo: drop next 1 c1->n2 unlock; put c1 mon=milk\n\
        until: lost(c1, n2, unlock) and fact(granted)\n";
    let lesson = || Lesson::parse("t.md", text).unwrap();
    let checked = check::check_lesson(lesson());
    assert!(checked.has_passed() && checked.steps == 4, "{:?}", checked.problems);
    assert!(warnings::lesson_warnings(lesson()).is_empty());
}

fn assignment(header: &str) -> Assignment {
    let text = format!("---\ntitle: T\nlab: lock load=off edit_time=300ms\nfor: 6s\n{header}---\n");
    Assignment::parse("t.md", &text).unwrap_or_else(|wrong| panic!("{wrong}"))
}

/// Grades the given run with these settings and commands, whose names are left as they are.
fn grade(assignment: &Assignment, settings: &[&str], commands: &[&str]) -> Grade {
    let mut run = assignment.given.as_ref().unwrap().run.clone();
    settings.iter().for_each(|setting| run.parameters.assign(setting).unwrap());
    run.commands.extend(
        commands.iter().map(|command| run::format::text_format::parse_timed_command(command).unwrap()),
    );
    run.sort_commands();
    let mark = Grader::new(assignment, &run, RunPosition::START).grade_to_completion();
    let submitted = Run::from_link(&run.to_link(RunPosition::START, None), catalog::LABS).unwrap().run;
    assert_eq!(
        Grader::new(assignment, &submitted, RunPosition::START).grade_to_completion(),
        mark,
        "as a link"
    );
    mark
}

#[test]
fn an_assignment_means_the_same_with_former_names() {
    let meaning = |header| {
        let Assignment { breaks, keeps, kinds, given, solution, .. } = assignment(header);
        (breaks, keeps, kinds, given, solution)
    };
    let current = "at: 1s partition n1 | c1\nat: 2s set no_fencing=on\nfaults: partition, byzantine\n\
        change: potholes, lock_ttl\nbreaks: fencing\nkeeps: mutual-exclusion\nsolution: 3s byzantine c1 forge-token\n";
    let former = "at: 1s cut n1 | c1\nat: 2s set no_numbers=on\nfaults: cut, lie\n\
        change: mistakes, ttl\nbreaks: newest-holder-wins\nkeeps: a-lease-lasts\nsolution: 3s lie c1 intruder\n";
    assert_eq!(meaning(current), meaning(former));
}

#[test]
fn an_assignment_written_from_a_run_uses_current_names_and_reads_back() {
    let run = parse("lab lock 1\nset ttl=1s\nset store=blind\nat 1s cut n1 | c1\n");
    let text = Assignment::generate_assignment_file_text(&run, "T", "down(n1)", None);
    assert!(
        ["lock_ttl=1s", "store=unchecked", "partition n1 | c1"].iter().all(|word| text.contains(word)),
        "{text}"
    );
    assert_eq!(Assignment::parse("t.md", &text).unwrap().given.unwrap().run, run);
    for slip in ["lock_tll", "lok_ttl"] {
        let wrong = Assignment::parse("t.md", &text.replace("lock_ttl", slip)).unwrap_err();
        assert!(wrong.reason.ends_with("did you mean “lock_ttl”?"), "{wrong}");
    }
}

#[test]
fn an_assignment_is_graded_in_either_spelling() {
    let stale_write = ["10ms put c1 mon=milk", "200ms pause c1 for 3s", "200ms put c2 tue=tea"];
    for change in ["potholes", "no_fencing"] {
        let asked = assignment(&format!("change: {change}\nfaults: 1 pause\nbreaks: fencing\n"));
        assert_eq!(grade(&asked, &[], &stale_write).why, ["“Fencing” is not violated"]);
        for pothole in ["no_fencing=on", "no_numbers=on"] {
            assert_eq!(grade(&asked, &[pothole], &stale_write).done, Some(true), "{change}, {pothole}");
        }
    }
    let asked = assignment("faults: 1 partition\ngoal: did(partition)\n");
    for command in ["1s partition n1", "1s cut n1"] {
        assert_eq!(grade(&asked, &[], &[command]).done, Some(true), "{command}");
    }
}

#[test]
fn a_former_name_does_not_get_around_the_rules() {
    for (rules, current, former, reason) in [
        ("faults: crash", "partition n1", "cut n1", "“partition n1” is not allowed"),
        (
            "faults: crash",
            "byzantine c1 forge-token",
            "lie c1 intruder",
            "“byzantine c1 forge-token” is not allowed",
        ),
        ("faults: none", "reseed 3", "redraw 3", "the run has 1 fault"),
        ("change: settings", "set no_fencing=on", "set no_numbers=on", "the run sets no_fencing=on"),
        ("change: lock_ttl", "set no_fencing=on", "set no_numbers=on", "the run sets no_fencing=on"),
        ("faults: none", "set no_fencing=on", "set no_numbers=on", "the run has 1 fault"),
        ("faults: none", "set no_fencing=yes", "set no_numbers=yes", "the run has 1 fault"),
    ] {
        let asked = assignment(&format!("{rules}\ngoal: now > 2s\n"));
        let mark = grade(&asked, &[], &[&format!("1s {current}")]);
        assert!(
            mark.done == Some(false) && mark.why.iter().any(|why| why.contains(reason)),
            "{current}: {mark:?}"
        );
        assert_eq!(mark, grade(&asked, &[], &[&format!("1s {former}")]), "{current}");
    }
    let asked = assignment("change: potholes\ngoal: now > 2s\n");
    assert_eq!(grade(&asked, &["store=unchecked"], &[]).why, ["store is unchecked instead of fencing"]);
    assert_eq!(grade(&asked, &["lock_ttl=1s"], &[]).why, ["lock_ttl is 1s instead of 2s"]);
}

#[test]
fn a_warning_suggests_the_current_name() {
    let found =
        warnings::assignment_warnings(&assignment("goal: fact(write-acepted) and sent(c1, n2, unlock)\n"));
    assert!(
        matches!(&found[..], [warning] if warning.contains("Did you mean “write-accepted”?")),
        "{found:?}"
    );
}

/// The names that the conditions in `text` pass to their functions.
fn names_in_conditions(text: &str) -> Vec<(NameKind, &str)> {
    let positions = [
        ("param(", 0, NameKind::Setting),
        ("holds(", 0, NameKind::Guarantee),
        ("broken(", 0, NameKind::Guarantee),
        ("fact(", 0, NameKind::Fact),
        ("count(", 0, NameKind::Fact),
        ("did(", 0, NameKind::LabCommand),
        ("field(", 1, NameKind::Field),
        ("sent(", 2, NameKind::Message),
        ("received(", 2, NameKind::Message),
        ("lost(", 2, NameKind::Message),
    ];
    let mut names = Vec::new();
    for (call, position, kind) in positions {
        let arguments = text.split(call).skip(1).filter_map(|rest| rest.split(')').next());
        names.extend(arguments.filter_map(|list| Some((kind, list.split(',').nth(position)?.trim()))));
    }
    names
}

/// Says where the lesson or assignment in `text` depends on the table of former names.
fn uses_of_former_names(text: &str, is_lesson: bool) -> Vec<String> {
    // Parsing covers the header and the commands.
    let parse = || match is_lesson {
        true => Lesson::parse("t.md", text).err().map(|error| error.to_string()),
        false => Assignment::parse("t.md", text).err().map(|error| error.to_string()),
    };
    let mut uses = Vec::from_iter(refusing_former_names(parse));

    // A lesson may move from lab to lab, so a name counts only if none of them has it now.
    let words = Vec::from_iter(text.split([' ', '\n', ';']));
    let lab_lines = words.windows(2).filter(|pair| matches!(pair[0], "lab" | "lab:"));
    let labs = Vec::from_iter(lab_lines.filter_map(|pair| catalog::lab(pair[1])));
    let has_program = labs.iter().any(|lab| !lab.code_words().is_empty());
    let labs = Vec::from_iter(labs.iter().map(|lab| lab.names()));
    for (kind, name) in names_in_conditions(text) {
        let is_former = labs.iter().any(|names| names.current_id(kind, name) != name);
        let may_be_the_program_s = has_program && kind == NameKind::Message;
        if is_former && !may_be_the_program_s && labs.iter().all(|names| names.get(kind, name).is_none()) {
            uses.push(format!("{kind:?} “{name}” is a former name"));
        }
    }
    uses
}

/// The tests that replay lessons and play puzzles refuse former names too, which covers scenes and wordings.
#[test]
fn our_lessons_and_problems_have_no_former_names() {
    let mut uses = Vec::new();
    for folder in ["text", "practice", "assignments"] {
        let files = std::fs::read_dir(format!("{}/{folder}", env!("CARGO_MANIFEST_DIR"))).unwrap();
        for path in files.map(|file| file.unwrap().path()).filter(|path| path.is_file()) {
            let text = std::fs::read_to_string(&path).unwrap();
            let found = uses_of_former_names(&text, folder.starts_with("text"));
            uses.extend(found.iter().map(|found| format!("{}: {found}", path.display())));
        }
    }
    assert!(uses.is_empty(), "\n{}", uses.join("\n"));
}

#[test]
fn a_former_name_in_a_problem_is_found() {
    let uses = |lines: &str| uses_of_former_names(&format!("---\ntitle: T\n{lines}\n---\nDo it.\n"), false);
    assert_eq!(uses("lab: lock lock_ttl=1s\ngoal: fact(granted, n2)"), [""; 0]);
    assert!(uses("lab: lock ttl=1s\ngoal: fact(granted, n2)")[0].contains("ttl"));
    assert!(uses("lab: lock\ngoal: fact(gives, n2)").contains(&"Fact “gives” is a former name".to_owned()));
}
