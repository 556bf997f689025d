//! `potholes run` and `potholes replay`.

use super::*;

#[test]
fn a_run_has_the_expected_format_and_replays_from_file_and_link() {
    let folder = Folder::new();
    let (file, link) = (folder.file("a.potholes"), folder.file("link"));
    let at = ["1s partition n1 | n2 n3", "2s+1 heal"];
    let words =
        ["run", "raft", "--seed", "7", "--for", "3s", "--set", "nodes=3", "--at", at[0], "--at", at[1]];
    let (code, run) = json(&[&words[..], &["--json", "--save", &file]].concat());
    assert_eq!(code, EXIT_OK);
    assert_eq!((&run["schema"], &run["lab"], &run["seed"]), (&2.into(), &"raft".into(), &7.into()));
    assert!(run["events"].as_u64().unwrap() > 50);
    assert_eq!(run["virtual_ns"], 3_000_000_000u64);
    let hash = run["trace_hash"].as_str().unwrap();
    assert!(hash.len() == 16 && hash.bytes().all(|b| b.is_ascii_hexdigit()), "{hash}");
    for name in ["ok", "failed", "unknown"] {
        assert!(run["operations"][name].is_u64());
    }
    assert!(run["measures"]["elections"].is_number());
    assert!(run["claims"][0]["guarantee"].is_string() && run["claims"][0]["holds"] == true);
    let invariants = run["invariants"].as_array().unwrap();
    let (always, sometimes): (Vec<_>, Vec<_>) = invariants.iter().partition(|one| one["mode"] == "always");
    assert!(always.iter().all(|one| one["holds"] == true));
    // A coverage goal that was not reached is not a violation, because another run may reach it.
    assert!(
        sometimes
            .iter()
            .all(|one| one["holds"] == (if one["event"].is_null() { Value::Null } else { true.into() }))
    );
    assert!(sometimes.iter().any(|one| one["holds"].is_null()));
    assert!(run["claims"][0].as_object().unwrap().contains_key("evidence"));
    let invariant = run["invariants"][0].as_object().unwrap();
    assert!(["name", "holds", "event"].iter().all(|name| invariant.contains_key(*name)));

    let by_link = run["link"].as_str().unwrap();
    std::fs::write(&link, format!("https://example.org/#{by_link}\n")).unwrap();
    for from in [by_link, &format!("#{by_link}"), file.as_str(), link.as_str()] {
        let (code, again) = json(&["replay", from, "--json"]);
        assert_eq!((code, &again), (EXIT_OK, &run), "{from}");
    }
    let text = say(&["replay", &file]);
    assert_eq!((text.code, text.err.as_str()), (EXIT_OK, ""));
    assert!(text.out.contains(hash) && text.out.contains("linearizable"), "{}", text.out);
    let again = text.out.lines().find_map(|line| line.strip_prefix("Replay:  potholes ")).unwrap();
    let again = shell(again);
    assert_eq!(
        json(&[&again.iter().map(String::as_str).collect::<Vec<_>>()[..], &["--json"]].concat()).1,
        run
    );
}

#[test]
fn a_run_says_why_a_guarantee_is_undecided() {
    let twice = ["--at", "1s put c2 offer=milk", "--at", "2s put c2 offer=milk", "--at", "3s get c2 offer"];
    let run = ["run", "derived", "--for", "4s", "--set", "freshness=session", "--set", "load=off"];
    let (code, ran) = json(&[&run[..], &twice, &["--json"]].concat());
    let open = ran["claims"].as_array().unwrap().iter().find(|claim| claim["holds"].is_null()).unwrap();
    assert_eq!(code, EXIT_INCONCLUSIVE);
    assert!(say(&[&run[..], &twice].concat()).out.contains(open["undecided"].as_str().unwrap()));
}

#[test]
fn a_long_run_also_says_how_to_see_it_again() {
    let mut words = vec!["run".to_owned(), "raft".to_owned(), "--for".to_owned(), "3s".to_owned()];
    for at in 0..60 {
        words.extend(["--at".to_owned(), format!("{}ms link n1->n2 delay {at}ms for 20ms", 1_000 + 30 * at)]);
    }
    let words: Vec<&str> = words.iter().map(String::as_str).collect();
    let told = say(&words).out;
    let again = told.lines().find_map(|line| line.strip_prefix("Replay:  potholes ")).unwrap();
    assert!(again.len() > 2_000, "{again}");
    let again = shell(again);
    let again: Vec<&str> = again.iter().map(String::as_str).chain(["--json"]).collect();
    assert_eq!(json(&again).1, json(&[&words[..], &["--json"]].concat()).1);
}

#[test]
fn a_file_from_another_version_runs_with_a_warning() {
    let folder = Folder::new();
    let file = folder.file("a.potholes");
    say(&["run", "raft", "--for", "1s", "--save", &file]);
    let text = std::fs::read_to_string(&file).unwrap();
    let digest = text.lines().find(|line| line.starts_with("digest")).unwrap();
    std::fs::write(&file, text.replace(digest, "digest 00000000")).unwrap();
    let said = say(&["replay", &file]);
    assert_eq!(said.code, EXIT_OK);
    assert!(said.err.contains("another version"), "{}", said.err);
}

#[test]
fn scripts_are_commands_or_whole_runs() {
    let folder = Folder::new();
    let (script, file) = (folder.file("script"), folder.file("run"));
    std::fs::write(
        &script,
        "# two ways to write it\n\n  1s partition n1 | n2 n3\nat 2s heal\noff at 1.5s crash n2\n",
    )
    .unwrap();
    let base = ["run", "raft", "--for", "3s", "--set", "nodes=3", "--json"];
    let (_, by_script) = json(&[&base[..], &["--script", &script, "--save", &file]].concat());
    let (_, by_hand) = json(&[&base[..], &["--at", "1s partition n1 | n2 n3", "--at", "2s heal"]].concat());
    assert_eq!(by_script["trace_hash"], by_hand["trace_hash"]);
    assert!(std::fs::read_to_string(&file).unwrap().contains("off at 1.5s crash n2"));

    let (_, whole) = json(&["run", "raft", "--script", &file, "--json"]);
    assert_eq!(whole["trace_hash"], by_hand["trace_hash"]);
    let (_, changed) = json(&["run", "raft", "--script", &file, "--seed", "5", "--json"]);
    assert_eq!((changed["seed"].as_u64(), changed["virtual_ns"].as_u64()), (Some(5), Some(3_000_000_000)));
    assert_ne!(changed["trace_hash"], by_hand["trace_hash"]);

    std::fs::write(&script, "off\tat\t1.5s\tcrash n2\n1s\tcut n1 | n2 n3\nat\t2s\theal\n").unwrap();
    let (_, by_tabs) = json(&[&base[..], &["--script", &script]].concat());
    assert_eq!(by_tabs["trace_hash"], by_hand["trace_hash"]);

    std::fs::write(&script, "1s heal\n\n2s explode n1\n").unwrap();
    let said = say(&["run", "raft", "--script", &script]);
    assert_eq!((said.code, said.out.as_str()), (EXIT_INVALID_REQUEST, ""));
    assert!(said.err.contains("line 3") && said.err.contains("explode"), "{}", said.err);
}

#[test]
fn files_that_cannot_be_written_are_refused_before_anything_runs() {
    let folder = Folder::new();
    let one = folder.file("one.json");
    for (words, told) in [
        (&["--save", &one, "--history", &one][..], "more than one option"),
        (&["--export", "run.foo"], "run.foo"),
        (&["--export", "run.svg", "--window", "much"], "--window"),
    ] {
        let said = say(&[&["run", "raft", "--for", "1s"], words].concat());
        assert_eq!((said.code, said.out.as_str()), (EXIT_INVALID_REQUEST, ""), "{words:?}");
        assert!(said.err.contains(told), "{}", said.err);
    }
    let said = say(&["run", "raft", "--at", "1s \u{1b}[31mput \u{202e}"]);
    assert!(said.code == EXIT_INVALID_REQUEST && !said.err.contains(['\u{1b}', '\u{202e}']), "{}", said.err);
}

#[test]
fn a_run_is_exported_for_other_viewers() {
    let folder = Folder::new();
    let names = ["a.svg", "a.png", "a.shiviz", "a.perfetto.json", "a.mmd"].map(|name| folder.file(name));
    let mut words = vec![
        "run",
        "raft",
        "--for",
        "3s",
        "--at",
        "1s crash @leader",
        "--window",
        "500ms..2s",
        "--theme",
        "dark",
    ];
    for name in &names {
        words.extend(["--export", name]);
    }
    let said = say(&words);
    assert_eq!(said.code, EXIT_OK, "{}", said.err);
    let starts: [&[u8]; 5] = [
        b"<svg ",
        b"\x89PNG",
        b"(?<event>.*)\\n(?<host>",
        b"{\"displayTimeUnit\"",
        b"%% Raft, seed 1, 0.500 s to 2.000 s",
    ];
    for (name, start) in names.iter().zip(starts) {
        let file = std::fs::read(name).unwrap();
        assert!(file.starts_with(start), "{name}: {}", String::from_utf8_lossy(&file[..60]));
    }
    for (words, told) in [
        (["--export", "a.docx", "--window", "1s.."], "cannot tell the export format"),
        (["--export", "a.svg", "--window", "2s..1s"], "is not a valid time range"),
    ] {
        let said = say(&[&["run", "raft", "--for", "1s"][..], &words[..]].concat());
        assert_eq!(said.code, EXIT_INVALID_REQUEST);
        assert!(said.err.contains(told), "{}", said.err);
    }
}

#[test]
fn a_report_leads_with_what_the_fault_did() {
    let words = ["run", "raft", "--for", "4s", "--at", "2s partition @leader for 1500ms"];
    let text = say(&words).out;
    let places = ["Both clients waited", "What saved it: ", "Availability"].map(|part| text.find(part));
    assert!(places[0].is_some() && places.is_sorted(), "{text}");

    let outcome = &json(&[&words[..], &["--json"]].concat()).1["outcome"];
    assert_eq!(outcome["episodes"][0]["disruption"]["clients"], serde_json::json!(["c1", "c2"]));
    assert_eq!(outcome["service"]["state"], "recovered");
    assert!(json(&["run", "raft", "--for", "1s", "--json"]).1.get("outcome").is_none());
}
