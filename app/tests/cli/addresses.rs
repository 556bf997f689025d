//! Links that name a lab, a lesson or a page, on the command line.

use super::*;

const HISTORY: &str = "#history=c1:write_x=soup_2-6;c2:read_x=nothing_4-8";

#[test]
fn an_address_gives_the_run_that_it_starts_from() {
    for (address, lab) in [
        ("https://example.org/#lab=spanner", "spanner"),
        ("#lesson=lock-expired.2", "lock"),
        ("#problem=two-bullies", "bully"),
    ] {
        let report = json(&["run", address, "--for", "3s", "--json"]).1;
        let linked = run::Run::from_link(report["link"].as_str().unwrap(), catalog::labs()).unwrap();
        assert_eq!(linked.run.lab_id(), lab);
    }
}

#[test]
fn a_picture_is_taken_of_any_address() {
    let folder = Folder::new();
    let pictures = [HISTORY, "#lab=spanner", "#lesson=undoing.2"].map(|address| {
        let file = folder.file("picture.svg");
        assert_eq!(say(&["picture", "--open", address, "-o", &file]).err, "", "{address}");
        std::fs::read_to_string(file).unwrap()
    });
    assert!(pictures[0].contains("soup") && pictures[1].contains("Spanner"));
    assert!(pictures[2].contains(&lessons::find("undoing").unwrap().steps[1].title));
}

#[test]
fn an_address_without_a_run_says_what_to_do() {
    for (command, address, advice) in [
        ("check", HISTORY, "opens the history editor"),
        ("run", "#labs", "opens a page of the app"),
        ("replay", "#lesson=quorum.md.2", "download that file"),
        ("run", "#lab=nope", "no lab called “nope”"),
        ("--open", "#lesson=nope.1", "no lesson called “nope”"),
    ] {
        let said = say(&[command, address]);
        assert!(said.code == EXIT_INVALID_REQUEST && said.err.contains(advice), "{address}: {}", said.err);
    }
}
