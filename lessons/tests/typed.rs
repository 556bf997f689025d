//! Lessons, assignments and course lists as people really type them. Each must be parsed as intended, or rejected with a line
//! number.

use lessons::check::warnings;
use lessons::library::folder::{CourseManifest, LessonFolder};
use lessons::{Assignment, Condition, CourseFileKind, Lesson};
use run::{Playback, Run};

const LESSON: &str = "---\ntitle: T\npath: own 2\nlab: raft nodes=3\n---\n## One {#one}\nSome prose.\nfirst: wait 1s\n\
    predict: Which?\n- * This\n  Yes.\n- That\n  No.\ndo: crash n1\nuntil: down(n1)\nhint 20s: point n1\n";

fn listed(text: &str) -> Vec<String> {
    CourseManifest::parse(text).unwrap().files.into_iter().map(|(_, name)| name).collect()
}

#[test]
fn a_course_list_takes_any_bullet() {
    for bullet in ["-", "*", "+", "–", "—", "−", "•", "◦", "1.", "2)", "- [x]", "> -"] {
        for space in [" ", "\t", "\u{a0}", "   ", ""] {
            let text =
                format!("#{space}Quorums\n- a.md\n{bullet}{space}b.md\n{bullet}{space}[Third](c.md)\n");
            assert_eq!(listed(&text), ["a.md", "b.md", "c.md"], "{text:?}");
        }
    }
}

#[test]
fn a_course_list_drops_no_lesson_silently() {
    let text = "\u{feff}# T\n- `a.md`\n2-phase.md\n[Third](c.md)\n---\n<!--\n- old.md\n-->\n**Read** README.md first.\n– Ms Lee\n";
    assert_eq!(listed(text), ["a.md", "2-phase.md", "c.md"]);
    for line in ["- b.md, c.md", "- [B](b.md) and [C](c.md)", "– b.txt", "a) b.md", "→ b.md"] {
        let read = CourseManifest::parse(&format!("# T\n- a.md\n{line}\n"));
        assert!(
            read.as_ref().map_or_else(|wrong| wrong.line == 3, |list| list.files[1].1 == "b.md"),
            "{line}"
        );
        assert!(read.is_err() || !line.contains("c.md"), "{line}");
    }
}

#[test]
fn a_course_list_may_have_a_capital_letter() {
    let files = [("Course.md", "# Quorums\n- b.md\n"), ("a.md", LESSON), ("b.md", LESSON)];
    let folder =
        LessonFolder::from_course_files("x", &files.map(|(name, text)| (name.to_owned(), text.to_owned())))
            .unwrap();
    assert_eq!((folder.title.as_str(), folder.files.len()), ("Quorums", 1));
}

#[test]
fn a_limit_for_each_kind_of_fault_is_refused() {
    let text = "---\ntitle: T\nlab: raft\nfaults: 1 crash, 2 cut\ngoal: down(n1)\n---\n";
    assert_eq!(Assignment::parse("t.md", text).unwrap_err().line, 4);
    let spaced = Assignment::parse("t.md", &text.replace("1 crash, 2 cut", "2\u{a0}crash,\tcut")).unwrap();
    assert_eq!((spaced.faults, spaced.kinds.len()), (Some(2), 2));
}

#[test]
fn spacing_does_not_change_a_lesson() {
    let outline = |text: &str| {
        let mut lesson = Lesson::parse("t.md", text).unwrap_or_else(|wrong| panic!("{wrong}: {text}"));
        let step = lesson.steps.remove(0);
        let choices = step.predict.unwrap().choices.into_iter().map(|choice| (choice.text, choice.right));
        let prose: Vec<String> = step.prose.iter().map(|paragraph| paragraph.plain_text()).collect();
        (lesson, prose, step.setup, step.solution, step.until, step.hints, choices.collect::<Vec<_>>())
    };
    for (from, to) in [
        ("---\ntitle", "\n\n---\ntitle"),
        ("title: T\n", "\ntitle: T\n \n"),
        ("own 2", "own\t2"),
        ("## One", "##\u{a0}One"),
        ("first:", "first :"),
        ("first:", "first\u{a0}:"),
        ("first:", "first\t:"),
        ("first:", "First:"),
        ("first:", "  first:"),
        ("first: ", "first："),
        ("wait 1s", "wait\u{a0} 1s"),
        ("hint 20s:", "hint  20s :"),
        ("point n1", "point\tn1"),
        ("title: T", "title: \"T\""),
        ("raft nodes=3", "'raft nodes=3'"),
        ("---\ntitle: T\n", "# T\n\n---\n"),
        ("## One", "\n# The same title\n\n## One"),
        ("- * This\n  Yes.\n- That", "- [x] This\n  Yes.\n- [ ] That"),
        // Prettier makes these two changes.
        ("- * This\n  Yes.", "\n- - This\n    Yes."),
        ("do: crash n1\nuntil: down(n1)\nhint", "  do: crash n1\n  until: down(n1)\n  hint"),
        ("- That", "–\tThat"),
        ("- * This", "+  *\u{a0}This"),
    ] {
        if to == "First:" {
            // Prose may begin with “First:”, so the author is asked.
            assert_eq!(Lesson::parse("t.md", &LESSON.replace(from, to)).unwrap_err().line, 8);
        } else {
            assert_eq!(outline(&LESSON.replace(from, to)), outline(LESSON), "{to:?}");
        }
    }
}

#[test]
fn only_quotes_around_a_whole_title_are_removed() {
    for (typed, title) in
        [("'It''s: one'", "It's: one"), (r#""A \"b\"""#, r#"A "b""#), (r#""A" or "B""#, r#""A" or "B""#)]
    {
        assert_eq!(
            Lesson::parse("t.md", &LESSON.replace("title: T", &format!("title: {typed}"))).unwrap().title,
            title
        );
    }
    assert_eq!(CourseFileKind::detect("t.md", &format!("# T\n{LESSON}")), Some(CourseFileKind::Lesson));
}

fn assignment(lab: &str, goal: &str, body: &str) -> Assignment {
    let text = format!("---\ntitle: T\nlab: {lab}\nsolution: 1s crash n1\ngoal: {goal}\n---\n{body}");
    assert_eq!(CourseFileKind::detect("t.md", &text), Some(CourseFileKind::Assignment));
    Assignment::parse("t.md", &text).unwrap()
}

#[test]
fn unknown_names_in_a_goal_get_a_warning_each() {
    let goal = "not fact(banana) and not sent(n1, n2, cherry) and field(n1, plum) != 3 and role(n1) != emperor \
        and count(banana) = 0 and role(n2) = shard";
    let found = warnings::assignment_warnings(&assignment("2pc", goal, ""));
    let names = ["fact “banana”", "message “cherry”", "field “plum”", "role “emperor”"];
    assert_eq!(found.len(), names.len(), "{found:?}");
    for (warning, name) in found.iter().zip(names) {
        assert!(warning.contains(name), "{warning:?}");
    }
}

#[test]
fn known_names_get_no_warning() {
    let goal = "fact(leader) and sent(n1, *, append) and sent(n1, n2, *) and field(n1, committed) > 1 and role(n1) = candidate";
    assert_eq!(warnings::assignment_warnings(&assignment("raft", goal, "")), [""; 0]);
}

#[test]
fn a_program_may_invent_messages_and_fields() {
    let program = |label: &str, kind: &str| {
        format!(
            "```{label}\nfn request(r) {{ send(\"n2\", #{{ type: \"{kind}\" }}); reply(r); }}\nfn message(m) {{}}\n```\n"
        )
    };
    let body = [program("program", "ping"), program("solution", "pong")].concat();
    assert_eq!(warnings::assignment_warnings(&assignment("yours", "sent(n1, n2, pong)", &body)), [""; 0]);
}

#[test]
fn a_lesson_warning_has_its_line_number() {
    let text = LESSON.replace("raft nodes=3", "2pc").replace("down(n1)", "down(n1) and not fact(banana)");
    let found = warnings::lesson_warnings(Lesson::parse("t.md", &text).unwrap());
    assert!(
        matches!(&found[..], [warning] if warning.line == 15 && warning.reason.contains("banana")),
        "{found:?}"
    );
}

#[test]
fn no_built_in_lesson_has_a_warning() {
    let mut found = Vec::new();
    for lesson in testkit::every_nth_unless_deep(lessons::all(), 30) {
        found.extend(
            warnings::lesson_warnings(lesson).iter().map(|warning| format!("{}: {warning}", lesson.id)),
        );
    }
    assert!(found.is_empty(), "{}", found.join("\n"));
}

#[test]
fn a_star_matches_any_message_but_no_guarantee() {
    let run = Run::new(catalog::lab("raft").unwrap());
    assert!(Condition::parse("holds(*)").unwrap().validate_as_boolean(Some(&run)).is_err());
    let mut playback = Playback::new(run);
    playback.advance_to(sim::Time::millis(1_000));
    assert!(Condition::parse("sent(*, *, *)").unwrap().holds(&playback, Default::default()));
}
