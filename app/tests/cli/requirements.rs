//! Replaying the saved failure of a test whose requirement is not met.

use super::*;
use std::fs;

const HOMEWORK: &str = "\
---
title: Echo
lab: yours workload=echo nodes=2 clients=2 load=off
for: 3s
test: echoes | 1 | Each node echoes.
  at: 100ms echo c1 tea
  at: 200ms echo c2 milk
  require: failures(*) = 0 | every request succeeds
---
Echo.

```program main.py
class Node:
    def request(self, r):
        if r['echo'] != 'milk':
            reply(r, {'echo': r['echo']})
```
";

/// Returns the student's folder and the file of the failure.
fn fail(folder: &Folder) -> (String, String) {
    let (homework, work) = (folder.file("homework.md"), folder.file("work"));
    fs::write(&homework, HOMEWORK).unwrap();
    assert_eq!(say(&["init", &homework, &work]).code, EXIT_OK);
    let test = lines(&say(&["test", &work, "--json"]))[0]["tests"][0].clone();
    assert!(test["message"].as_str().unwrap().contains("c2 sends “echo milk” to n2"), "{test}");
    (work, test["saved"].as_str().unwrap().to_owned())
}

#[test]
fn the_replay_fails_and_leads_with_the_requirement() {
    let folder = Folder::new();
    let (_, saved) = fail(&folder);
    let said = say(&["replay", &saved]);
    assert_eq!(said.code, EXIT_VIOLATION, "{}{}", said.out, said.err);
    assert!(said.out.starts_with("The requirement “every request succeeds” is not met"), "{}", said.out);
    assert!(said.out.contains("echo milk") && said.out.len() < 1_000, "{}", said.out);

    let (code, document) = json(&["replay", &saved, "--json"]);
    let requirement = &document["requirement"];
    assert_eq!(
        (code, &requirement["met"], &requirement["node"]),
        (EXIT_VIOLATION, &false.into(), &"n2".into())
    );
    assert_eq!(
        (&requirement["request_count"], &requirement["requests"][0]["client"]),
        (&1.into(), &"c2".into())
    );
    assert_eq!(say(&["replay", &saved, "--state-at", "1s"]).code, EXIT_VIOLATION);
}

#[test]
fn the_requirement_is_checked_again_with_another_program() {
    let folder = Folder::new();
    let (work, saved) = fail(&folder);
    let main = folder.file("work/main.py");
    let program = fs::read_to_string(&main).unwrap();
    for (from, to, code, is_met) in
        [("'milk'", "'tea'", EXIT_VIOLATION, false), ("'milk'", "None", EXIT_OK, true)]
    {
        fs::write(&main, program.replace(from, to)).unwrap();
        let (actual, document) = json(&["run", &saved, "--code", &work, "--json"]);
        assert_eq!((actual, document["requirement"]["met"].as_bool()), (code, Some(is_met)), "{to}");
    }
}

#[test]
fn a_link_may_lack_a_requirement_but_may_not_have_a_damaged_one() {
    let folder = Folder::new();
    let link = fs::read_to_string(fail(&folder).1).unwrap();
    let bare = link.split('&').next().unwrap();
    let (code, document) = json(&["replay", bare, "--json"]);
    assert_eq!((code, document.get("requirement")), (EXIT_OK, None));
    assert_eq!(
        say(&["replay", &link.replace("require=failures", "require=nonsense")]).code,
        EXIT_INVALID_REQUEST
    );
}
