//! Options accept a former name wherever they accept the current one, and JSON gives the titles.

use sim::names::NameKind;

use super::*;

#[test]
fn former_names_give_the_same_trace_hash_and_link_as_current_ones() {
    let folder = Folder::new();
    let script = folder.file("script");
    let run = |set: &str, at: &str, scripted: &str| {
        std::fs::write(&script, scripted).unwrap();
        let (_, run) =
            json(&["run", "raft", "--for", "3s", "--set", set, "--at", at, "--script", &script, "--json"]);
        (run["trace_hash"].clone(), run["link"].clone())
    };
    assert_eq!(
        run(
            "processing_time=1ms",
            "1s partition n1 | n2 n3",
            "1.5s set unconfirmed_reads=on\n2s reconnect\n2s reseed 4"
        ),
        run("work=1ms", "1s cut n1 | n2 n3", "1.5s set read_without_asking=on\n2s mend\n2s redraw 4"),
    );
}

#[test]
fn a_picture_is_the_same_with_former_names_and_titles() {
    let folder = Folder::new();
    let file = folder.file("a.png");
    let lab = catalog::lab("raft").unwrap();
    let tab = run::Playback::new(run::Run::new(lab)).view().state_panels[0].title;
    let picture = |option: &str, value: &str| {
        let said = say(&["picture", "raft", "--for", "1s", "--size", "640x400", option, value, "-o", &file]);
        assert_eq!((said.code, said.err.as_str()), (EXIT_OK, ""));
        std::fs::read(&file).unwrap()
    };
    assert!(picture("--beside", "think_time=50ms") == picture("--beside", "think=50ms"));
    assert!(
        picture("--strip", &lab.names().title(NameKind::StatePanel, tab).to_uppercase())
            == picture("--strip", tab)
    );
}

#[test]
fn break_accepts_the_original_name_of_every_guarantee() {
    let lab = catalog::lab("raft").unwrap();
    for invariant in
        lab.invariants().iter().filter(|invariant| invariant.mode == sim::lab::InvariantMode::Always)
    {
        let word = lab.names().original_id(NameKind::Guarantee, invariant.name).replace(' ', "-");
        let (_, search) = json(&["break", "raft", "--guarantee", &word, "--budget", "0s", "--json"]);
        assert_eq!(search["guarantee"], invariant.name);
        assert_eq!(search["title"], *run::verdict::guarantees::describe_guarantee(lab, invariant.name).title);
    }
}

#[test]
fn each_former_name_is_listed_with_its_replacement() {
    let words = |line: &str| line.split_whitespace().collect::<Vec<_>>().join(" ");
    let lines = Vec::from_iter(say(&["former-names", "sharding"]).out.lines().map(words));
    assert!(lines.contains(&"sharding setting points → virtual_nodes".to_owned()), "{lines:#?}");
    assert!(lines.contains(&"* command cut → partition".to_owned()));
    assert!(lines.iter().all(|line| !line.starts_with("raft")));

    let (_, all) = json(&["former-names", "--json"]);
    let vote =
        serde_json::json!({ "lab": "raft", "kind": "message", "former": "vote", "current": "request-vote" });
    assert!(all["names"].as_array().unwrap().contains(&vote));
    assert_eq!(say(&["former-names", "rafft"]).code, EXIT_INVALID_REQUEST);
}

#[test]
fn former_names_are_refused_on_request() {
    let exit_code = |choice: &str| {
        let mut command = std::process::Command::new(env!("CARGO_BIN_EXE_potholes"));
        command
            .args(["run", "raft", "--for", "1ms", "--set", "sticky=off"])
            .env("POTHOLES_FORMER_NAMES", choice);
        command.output().unwrap().status.code()
    };
    assert_eq!(
        [exit_code(""), exit_code("refuse")],
        [Some(EXIT_OK.into()), Some(EXIT_INVALID_REQUEST.into())]
    );
}

#[test]
fn a_lab_lists_its_names_beside_its_ids() {
    let (_, lab) = json(&["lab", "raft", "--json"]);
    let names = lab["names"].as_array().unwrap();
    for (list, kind) in [("facts", "fact"), ("fields", "field"), ("messages", "message")] {
        for id in lab[list].as_array().unwrap() {
            let entry = names.iter().find(|entry| entry["kind"] == kind && entry["id"] == *id);
            assert!(id.is_string() && entry.is_some_and(|entry| entry["title"].is_string()), "{kind} {id}");
        }
    }
    for kind in ["role", "timer", "lie", "verb"] {
        assert!(names.iter().any(|entry| entry["kind"] == kind), "{kind}");
    }
}
