//! `potholes labs`, `lab`, `lesson` and `grade`.

use super::*;

#[test]
fn lab_listings_have_the_expected_format() {
    let (code, labs) = json(&["labs", "--json"]);
    assert_eq!(code, EXIT_OK);
    for lab in labs.as_array().unwrap() {
        for name in ["id", "title", "family", "lesson"] {
            assert!(lab[name].is_string(), "{lab}");
        }
        assert_eq!(lab["schema"], 2);
    }
    // `pages::the_reference_is_up_to_date` compares every lab's text at both depths.
    for lab in labs.as_array().unwrap().iter().take(testkit::pick_by_test_depth(1, usize::MAX)) {
        let text = say(&["lab", lab["id"].as_str().unwrap()]);
        assert_eq!((text.code, text.err.as_str()), (EXIT_OK, ""));
        assert!(text.out.contains(lab["title"].as_str().unwrap()));
    }
    let (code, lab) = json(&["lab", "raft", "--json"]);
    assert_eq!((code, &lab["schema"]), (EXIT_OK, &Value::from(2)));
    for (list, names) in [
        ("parameters", &["id", "type", "default", "range", "unit", "doc"][..]),
        ("potholes", &["id", "set", "title", "breaks"]),
        ("measures", &["id", "unit", "doc"]),
        ("invariants", &["name"]),
    ] {
        let items = lab[list].as_array().unwrap();
        assert!(!items.is_empty(), "{list}");
        for item in items {
            for name in names {
                assert!(!item[name].is_null(), "{list}: {item} has no {name}");
            }
        }
    }
    assert!(lab["faults"][0].is_string() && lab["guarantees"][0].is_string() && lab["source"].is_string());
    assert!(say(&["labs"]).out.starts_with("raft "));
}

#[test]
fn lessons_are_checked() {
    // The lessons crate checks every lesson. This only tests the report for one.
    let said = say(&[
        "lesson",
        "check",
        testkit::pick_by_test_depth("moving-picture", "leader-nobody-hears"),
        "--json",
    ]);
    assert_eq!((said.code, said.err.as_str()), (EXIT_OK, ""), "{}", said.out);
    let documents = lines(&said);
    assert_eq!(documents.len(), 1);
    for lesson in &documents {
        assert_eq!(
            (&lesson["schema"], &lesson["holds"], &lesson["wrong"]),
            (&2.into(), &true.into(), &Value::Array(vec![]))
        );
    }
    let one = say(&["lesson", "check", "lost-write"]);
    assert_eq!((one.code, one.out.lines().count()), (EXIT_OK, 1));
}

#[test]
fn submissions_are_graded() {
    let words = ["run", "raft", "--for", "2s", "--seed", "9", "--at", "1s crash n2", "--json"];
    let link = json(&words).1["link"].as_str().unwrap().to_owned();
    let asks = |goal: &str, faults: u32| {
        words_of(
            &lessons::Assignment::from_legacy_link_fields("Stop the second node", goal, Some(faults), None)
                .unwrap(),
        )
    };
    let grade = |words: String| say(&["grade", &format!("#{link}{words}")]);
    let done = grade(asks("down(n2)", 1));
    assert_eq!(
        (
            done.code,
            done.out.starts_with("passed ") && done.out.contains("1 fault. Task: Stop the second node")
        ),
        (EXIT_OK, true),
        "{}",
        done.out
    );
    assert_eq!(grade(asks("down(n2)", 0)).code, EXIT_VIOLATION, "with too many faults");
    assert_eq!(grade(asks("down(n1)", 1)).code, EXIT_VIOLATION);
    assert_eq!(grade(String::new()).code, EXIT_INVALID_REQUEST, "nothing is asked for");
}
