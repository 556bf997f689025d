//! Terminal output starts with the verdict and lists nothing twice.

use super::*;

/// The lines of a table that end with this word.
fn rows<'a>(text: &'a str, word: &str) -> Vec<&'a str> {
    text.lines().filter(|line| line.ends_with(&format!("  {word}"))).collect()
}

#[test]
fn a_run_starts_with_its_verdict_and_lists_each_guarantee_once() {
    let words = ["run", "lock", "--for", "3s"];
    let text = say(&words).out;
    assert!(text.starts_with("No guarantee is violated.\n"), "{text}");
    // The lab states this guarantee both as a claim and as an invariant.
    let word = "mutual-exclusion";
    assert_eq!(rows(&text, word).len(), 1, "{text}");
    assert!(!text.contains("not reached"), "{text}");
    assert!(say(&[&words[..], &["--coverage"]].concat()).out.contains("not reached"));
}

#[test]
fn counts_are_whole_numbers() {
    let text = say(&["run", "raft", "--for", "3s"]).out;
    let word = "elections";
    assert!(rows(&text, "1").iter().any(|row| row.contains(word)), "{text}");
}

#[test]
fn a_shrunken_failure_has_a_sentence_beside_each_command() {
    let folder = Folder::new();
    let file = folder.file("small.potholes");
    let (text, saved) = &*FOUND;
    std::fs::write(&file, saved).unwrap();
    let run = run::Run::parse(saved, catalog::LABS).unwrap().run;
    let names = run.lab().names();
    let gives_verdict = |text: &str| text.lines().nth(1).unwrap().starts_with("Violation at ");
    assert!(gives_verdict(text) && !run.commands.is_empty(), "{text}");
    for timed in &run.commands {
        let sentence = sim::kit::capitalized(&names.describe_command(&timed.command));
        assert!(rows(text, &timed.command.to_string()).iter().any(|row| row.contains(&sentence)), "{text}");
    }
    assert!(gives_verdict(&say(&["replay", &file]).out));
}

#[test]
fn a_check_starts_with_its_verdict_and_gives_titles_in_json() {
    let file = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/histories/fence.edn");
    let text = say(&["check", file]).out;
    assert!(text.starts_with("Violation: Not linearizable\n"), "{text}");
    let claim = &json(&["check", file, "--json"]).1["claims"][0];
    assert_eq!((&claim["guarantee"], &claim["title"]), (&"linearizable".into(), &"Linearizability".into()));
}

#[test]
fn a_read_of_another_tenants_value_is_not_called_stale() {
    let file = concat!(env!("CARGO_MANIFEST_DIR"), "/state/gallery/somebody-elses-answer.txt");
    let text = say(&["run", file]).out;
    assert!(text.lines().nth(1).unwrap().ends_with(": Data leaked to another tenant"), "{text}");
}
