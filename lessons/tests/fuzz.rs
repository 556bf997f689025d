//! Fuzz tests for lesson files, conditions and prose. Every input must either parse or be rejected with the error's position.
//! Neither parsing nor evaluating a parsed condition may panic or take long.

#![allow(clippy::unwrap_used, reason = "a test")]

use crate::random as fuzz;

use lessons::condition::{Condition, ConditionEventWindow};
use lessons::format::prose::Paragraph;
use lessons::{Lesson, LessonSession};
use run::{Playback, Run};
use std::time::Instant;

const CONDITIONS: &[&str] = &[
    "not a(x) and b() or 1s + 2s > c(n1 n2, 3)",
    "leads(n3) and not answered(c1, tea)",
    "field(n1, committed) >= 3",
    "field(@leader, field(n1, committed))",
    "fact(leader, n3, 2) or fact(*, *, *)",
    "count(leader, *) - count(voted, n1 n2) != -1",
    "gave_up(c1, \"tea\") - asked(c1, tea) <= 1.5s",
    "entry(n1, 4) = milk and in_log(*, tea) and committed(n1, tea)",
    "param(nodes) = 3 and holds(linearizable) and not broken(progress)",
    "sent(n1, n3, append) < received(*, *) or lost(n1, n3)",
    "did(partition) and did(crash, n1) and now > 9223372036854775807",
    "up(n1 n2) and down(n1) or paused(n1) and reaches(n1) = 2 and cut(n1, n2)",
    "answered_by(n1, c1, tea) and role(n1) = leader and version(n1) > 0",
];

const PROSE: &[&str] =
    &["After [1.4 s](= asked(c1, tea) - asked(c1, milk)) the word is **majority**: `2@1`."];

/// A short run on which to evaluate conditions.
fn playback() -> Playback {
    let mut playback = Playback::new(Run::new(catalog::lab("raft").unwrap()));
    playback.advance_to(sim::Time::millis(800));
    playback
}

#[test]
fn fuzz_conditions() {
    let playback = playback();
    let mut accepted = 0;
    fuzz::texts(20_000, CONDITIONS, |text| match Condition::parse(text) {
        Ok(condition) => {
            accepted += 1;
            let value = condition.evaluate(&playback, ConditionEventWindow::default());
            assert_eq!(condition.holds(&playback, ConditionEventWindow::default()), value.is_truthy());
            let _ = value.to_string();
            let again = Condition::parse(&condition.to_string()).unwrap();
            assert_eq!(again, condition);
        }
        Err(wrong) => assert!((1..=text.chars().count() + 1).contains(&wrong.at), "{wrong}"),
    });
    assert!(accepted > fuzz::scaled(1_000), "{accepted} accepted: the texts are too wild to say anything");
}

#[test]
fn fuzz_prose() {
    let playback = playback();
    fuzz::texts(20_000, PROSE, |text| {
        if let Ok(paragraph) = Paragraph::parse(text) {
            let _ = (paragraph.word_count(), paragraph.render(&playback, ConditionEventWindow::default()));
        }
    });
}

#[test]
fn fuzz_lessons() {
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/text");
    let mut valid = Vec::new();
    for entry in std::fs::read_dir(folder).unwrap() {
        let path = entry.unwrap().path();
        if path.extension().is_some_and(|ending| ending == "md") {
            valid.push(std::fs::read_to_string(path).unwrap());
        }
    }
    valid.sort();
    assert!(!valid.is_empty());
    let valid: Vec<&str> = valid.iter().map(String::as_str).collect();
    let mut begun = 0;
    fuzz::texts(3_000, &valid, |text| match Lesson::parse("x", text) {
        Ok(lesson) if begun < 20 => {
            // Leak the lesson so that it is `'static`, like the built-in ones.
            let lesson: &'static Lesson = Box::leak(Box::new(lesson));
            if let Ok((mut session, mut playback)) = LessonSession::begin(lesson) {
                begun += 1;
                session.play_until_phase_change(&mut playback, sim::Time::millis(500));
            }
        }
        Ok(_) => {}
        Err(wrong) => assert!((1..=text.lines().count() + 1).contains(&wrong.line), "{wrong}"),
    });
    assert!(begun > 0, "no text was a lesson: they are too wild to say anything");
}

/// Fails if the work allocates more than in proportion to the length of the text.
fn assert_linear_allocations(text: &str, work: impl FnOnce()) {
    let allocated = allocation_counter::measure(work).bytes_total;
    let start: String = text.chars().take(20).collect();
    assert!(allocated <= 200 * text.len() as u64, "“{start}…” of {} bytes allocates {allocated}", text.len());
}

#[test]
fn nested_calls_are_evaluated_once() {
    let playback = playback();
    for call in ["fact(leader, ", "field(n1, ", "entry(n1, ", "did("] {
        for depth in [16, 38] {
            let text = format!("{}n1{}", call.repeat(depth), ")".repeat(depth));
            let condition = Condition::parse(&text).unwrap();
            assert_linear_allocations(&text, || {
                _ = condition.holds(&playback, ConditionEventWindow::default())
            });
        }
    }
}

/// Openings of markup that is never closed, repeated to make hostile prose.
const UNCLOSED: [&str; 9] = ["[", "**", "*", "`", "[a](", "](=", "[a](= 1)", "(", "[]"];

#[test]
fn long_conditions_and_long_prose_need_memory_in_proportion() {
    let playback = playback();
    for joint in ["+", " or ", " and ", "-", " "] {
        let text = vec!["1"; 1_990 / (1 + joint.len())].join(joint);
        if let Ok(condition) = Condition::parse(&text) {
            assert_linear_allocations(&text, || {
                _ = condition.holds(&playback, ConditionEventWindow::default())
            });
        }
    }
    assert!(Condition::parse(&"a".repeat(3_000)).is_err());
    for piece in UNCLOSED {
        let text = piece.repeat(190_000 / piece.len());
        assert_linear_allocations(&text, || drop(Paragraph::parse(&text)));
    }
}

/// Scanning allocates nothing, so this test compares two sizes side by side. It reads a clock and therefore runs only at full
/// depth. One long text should cost as much as 64 short ones; a parser that rescans would take 64 times as long.
#[testkit::needs(deep)]
#[test]
fn long_prose_is_read_in_one_pass() {
    let best_time = |text: &str, repeats: u32| {
        let once = |_| {
            let start = Instant::now();
            (0..repeats).for_each(|_| drop(Paragraph::parse(text)));
            start.elapsed()
        };
        (0..5).map(once).min().unwrap()
    };
    for piece in UNCLOSED {
        let short = piece.repeat(6_000 / piece.len());
        let ratio = best_time(&short.repeat(64), 1).div_duration_f64(best_time(&short, 64));
        assert!(ratio < 8.0, "{piece}: the long text takes {ratio:.1} times as long");
    }
}

#[test]
fn a_seed_no_link_could_carry_is_refused() {
    let text = |seed: &str| {
        format!("---\ntitle: T\npath: first 1\nlab: raft seed={seed}\nsource: S\nsay: X.\n---\n")
    };
    for seed in ["9007199254740992", "18446744073709551615", "-1", "x"] {
        let wrong = Lesson::parse("x", &text(seed)).unwrap_err();
        assert!(wrong.line == 4 && wrong.reason.contains("2^53"), "{wrong}");
    }
}
