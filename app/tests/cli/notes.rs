//! Contradictory or ineffective settings and commands are accepted, with a note.

use serde_json::Value;

use crate::support::{Folder, say_if};

fn document(lab: &str, options: &[&str]) -> Value {
    let said = say_if(&[&["run", lab, "--json", "--for", "2s"], options].concat(), false);
    serde_json::from_str(&said.out).unwrap_or_else(|_| panic!("{options:?}: {}", said.err))
}

#[test]
fn each_mistake_gets_one_note_that_names_it() {
    for (lab, options, words) in [
        ("log", &["--set", "latency_min=1s", "--set", "latency_max=1ms"][..], "latency_max=1ms"),
        ("raft", &["--set", "sync_min=9ms"], "sync_min=9ms is greater than sync_max"),
        ("raft", &["--set", "election_min=900ms", "--set", "election_max=400ms"], "election_max"),
        ("log", &["--set", "min_insync=7"], "min_insync"),
        ("chain", &["--set", "wait=none", "--set", "copies=chain"], "wait"),
        ("raft", &["--at", "1s drop next 3 n1->n2 nonsense"], "“nonsense”"),
        ("raft", &["--at", "1s partition n1 | n1"], "n1 is on more than one side"),
        ("raft", &["--at", "1s link n2->n2 loss 50%"], "n2 is both the sender and the receiver"),
    ] {
        let notes = document(lab, options)["notes"].clone();
        let [note] = notes.as_array().map_or(&[][..], Vec::as_slice) else { panic!("{options:?}: {notes}") };
        assert!(note.as_str().unwrap().contains(words), "{options:?}: {note}");
    }
}

#[test]
fn a_request_to_a_missing_node_is_refused_when_typed_and_noted_when_stored() {
    let folder = Folder::new();
    for (lab, request) in [("paxos", "1s put c1 list=milk to n99"), ("swim", "1s work c1 at n99")] {
        let typed = say_if(&["run", lab, "--at", request], false);
        assert!(typed.code == 2 && typed.err.contains("no node n99"), "{}", typed.err);

        let file = folder.file(&format!("{lab}.txt"));
        let run = run::Run::new(catalog::lab(lab).unwrap()).to_text(None, None);
        std::fs::write(&file, format!("{run}at {request}\n")).unwrap();
        assert!(document(&file, &[])["notes"].to_string().contains("no node n99"), "{lab}");
    }
}

#[test]
fn a_command_that_the_lab_declines_is_listed_with_the_reason() {
    let ignored = document("log", &["--at", "1s elect n4"])["nothing_to_do"].clone();
    assert!(
        ignored[0]["command"] == "elect n4" && ignored[0]["why"].as_str().unwrap().contains("not a broker"),
        "{ignored}"
    );
}

#[test]
fn a_command_that_fails_later_is_in_the_text() {
    let said = say_if(&["run", "log", "--for", "4s", "--at", "1s crash n2", "--at", "1s elect n2"], false);
    let mut section = said.out.lines().skip_while(|line| !line.starts_with("Commands that did not complete"));
    assert!(section.nth(1).is_some_and(|row| row.contains("elect n2")), "{}", said.out);
}

#[test]
fn sensible_runs_get_no_note() {
    let options = [
        "--at",
        "1s drop next 3 n1->n2 append",
        "--at",
        "1s partition n1 | n2",
        "--at",
        "1s put c1 a=b to n5",
    ];
    assert_eq!(document("raft", &options).get("notes"), None);
    for lab in catalog::LABS {
        assert_eq!(
            run::verdict::warnings::setting_warnings(&run::Run::new(*lab)),
            [""; 0],
            "{}",
            lab.about().id
        );
    }
}

#[test]
fn no_measure_is_negative_zero() {
    for lab in ["log", "raft", "chain"] {
        for (name, value) in document(lab, &[])["measures"].as_object().unwrap() {
            assert!(value.as_f64().is_none_or(|it| it != 0.0 || it.is_sign_positive()), "{lab}: {name}");
        }
    }
}
