//! Options accept an alias wherever they accept an ID, and JSON gives the titles.

use sim::names::NameKind;

use super::*;

#[test]
fn aliases_give_the_same_trace_hash_and_link_as_ids() {
    let folder = Folder::new();
    let script = folder.file("script");
    let id = "read_without_asking=on";
    let alias = catalog::lab("raft").unwrap().names().format_setting_with_aliases(id);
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
            &format!("1.5s set {alias}\n2s reconnect\n2s reseed 4")
        ),
        run("work=1ms", "1s cut n1 | n2 n3", &format!("1.5s set {id}\n2s mend\n2s redraw 4")),
    );
}

#[test]
fn a_picture_is_the_same_with_aliases_and_titles() {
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
fn break_accepts_the_alias_of_every_guarantee() {
    let lab = catalog::lab("raft").unwrap();
    for invariant in
        lab.invariants().iter().filter(|invariant| invariant.mode == sim::lab::InvariantMode::Always)
    {
        let word = lab.names().alias_or_id(NameKind::Guarantee, invariant.name);
        let (_, search) = json(&["break", "raft", "--guarantee", word, "--budget", "0s", "--json"]);
        assert_eq!(search["guarantee"], invariant.name);
        assert_eq!(search["title"], *run::verdict::guarantees::describe_guarantee(lab, invariant.name).title);
        assert_eq!(search["alias"].as_str(), Some(word).filter(|word| *word != invariant.name));
    }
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
