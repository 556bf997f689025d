//! The case studies of real libraries: their recordings in `lessons/recordings`, and their adapters in `app/adapters/libraries`.

use std::process::Command;

use serde_json::Value as Json;

use crate::support::{Folder, say_if};

const ROOT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/..");
const SEEDS: u64 = 50;
const MAX_TOTAL_BYTES: u64 = 500_000;

/// A library's version, and the arguments of its adapter.
type Build = (&'static str, &'static [&'static str]);

struct Case {
    recording: &'static str,
    package: &'static str,
    original: Build,
    fixed: Build,
    guarantee: &'static str,
}

const PYSYNCOBJ: Case = Case {
    recording: "pysyncobj-restart",
    package: "pysyncobj",
    original: ("0.3.15", &[]),
    fixed: ("0.3.16", &[]),
    guarantee: "linearizable",
};
const SPLIT_VOTE: Case = Case {
    recording: "raft-rs-split-vote",
    package: "raft-rs",
    original: ("0.3.0", &["pre-vote"]),
    fixed: ("0.3.1", &["pre-vote"]),
    guarantee: "majority-progress",
};
const FLAPPING_LINK: Case = Case {
    recording: "raft-rs-flapping-link",
    package: "raft-rs",
    original: ("0.3.1", &["check-quorum", "stable-leader"]),
    fixed: ("0.3.1", &["check-quorum", "stable-leader", "pre-vote"]),
    guarantee: "own-invariants",
};
const FOCA: Case = Case {
    recording: "foca-partition",
    package: "foca",
    original: ("0.11.0", &[]),
    fixed: ("0.12.0", &[]),
    guarantee: "no-lost-values",
};
const YRS: Case = Case {
    recording: "yrs-out-of-order",
    package: "yrs",
    original: ("0.18.2", &[]),
    fixed: ("0.18.3", &[]),
    guarantee: "no-lost-values",
};
const CASES: [Case; 5] = [PYSYNCOBJ, SPLIT_VOTE, FLAPPING_LINK, FOCA, YRS];

impl Case {
    fn file(&self) -> String {
        format!("{ROOT}/lessons/recordings/{}.potholes", self.recording)
    }

    fn replay(&self, build: &str) -> (u8, Json) {
        let said = say_if(&["run", &self.file(), "--json", "--set", &format!("build={build}")], false);
        (said.code, serde_json::from_str(&said.out).unwrap_or_else(|_| panic!("{}", said.err)))
    }

    /// Runs a command on the real library. Returns its exit code and the JSON documents that it prints.
    fn run(&self, (version, arguments): Build, builds: &Folder, command: &[&str]) -> (i32, Vec<Json>) {
        let output = Command::new(format!("{ROOT}/app/adapters/libraries/run"))
            .args([self.package, version])
            .args(command)
            .args(arguments.iter().flat_map(|argument| ["--arg", argument]))
            .arg("--json")
            .env("POTHOLES", env!("CARGO_BIN_EXE_potholes"))
            .env("BUILD", builds.file("builds"))
            .output()
            .unwrap();
        let documents: Vec<Json> =
            serde_json::Deserializer::from_slice(&output.stdout).into_iter().flatten().collect();
        assert!(!documents.is_empty(), "{}", String::from_utf8_lossy(&output.stderr));
        (output.status.code().unwrap(), documents)
    }

    /// Tries the recording's faults on other seeds. With `UPDATE=1`, it first records both builds again.
    fn assert_only_the_original_fails(&self, folder: &Folder) {
        let (file, seeds) = (self.file(), format!("0..{SEEDS}"));
        if std::env::var_os("UPDATE").is_some() {
            let original = folder.file("original.potholes");
            self.run(self.original, folder, &["run", &file, "--set", "build=original", "--save", &original]);
            self.run(self.fixed, folder, &["run", &original, "--set", "build=fixed", "--save", &file]);
        }
        let (code, failures) = self.run(self.original, folder, &["sweep", &file, "--seeds", &seeds]);
        assert!(code == 1 && failures[0]["guarantee"] == self.guarantee, "{}", failures[0]);
        let (code, documents) = self.run(self.fixed, folder, &["sweep", &file, "--seeds", &seeds]);
        let summary = &documents.last().unwrap()["summary"];
        assert!(code == 0 && summary["seeds"] == SEEDS, "{}", documents[0]);
        assert!(summary["operations"]["ok"].as_u64() >= Some(SEEDS), "{summary}");
    }

    /// Checks that the search finds a failure with no script, and that the fix passes the shrunk run.
    fn assert_the_search_finds_it(&self, folder: &Folder) {
        let shrunk = folder.file("shrunk.potholes");
        let (code, documents) = self.run(self.original, folder, &["break", "--save", &shrunk]);
        assert!(code == 1 && documents[0]["found"]["broken"] == self.guarantee, "{}", documents[0]);
        let run = run::Run::parse(&std::fs::read_to_string(&shrunk).unwrap(), catalog::labs()).unwrap().run;
        assert!(run.commands.len() <= 20, "{} commands", run.commands.len());
        assert_eq!(self.run(self.fixed, folder, &["run", &shrunk]).0, 0);
    }
}

#[test]
fn every_recording_fails_in_its_original_build_and_holds_in_the_fixed_one() {
    for case in CASES {
        let (code, original) = case.replay("original");
        assert!(
            code == 1 && original["story"]["guarantee"] == case.guarantee,
            "{}: {original}",
            case.recording
        );
        let (code, fixed) = case.replay("fixed");
        assert!(code == 0 && fixed["operations"]["ok"].as_u64() >= Some(2), "{}: {fixed}", case.recording);
        assert_eq!(say_if(&["replay", &case.file()], false).code, 0, "{}", case.recording);
    }
}

#[test]
fn the_recordings_are_small() {
    let files = std::fs::read_dir(format!("{ROOT}/lessons/recordings")).unwrap();
    let sizes = Vec::from_iter(files.map(|file| file.unwrap().metadata().unwrap().len()));
    assert!(sizes.len() == CASES.len() && sizes.iter().sum::<u64>() <= MAX_TOTAL_BYTES, "{sizes:?}");
}

#[test]
fn stories_say_only_what_the_recordings_show() {
    let steps = |case: Case| case.replay("original").1["story"]["steps"].to_string();
    assert!(!steps(YRS).contains("contains the value `3`"), "a byte of an update is not a client's value");
    assert!(!steps(FOCA).contains("no message to"), "an encoded message may contain any value");
}

#[test]
fn stories_tell_the_step_at_which_each_library_goes_wrong() {
    for (case, phrase) in [
        (YRS, "n2 receives `update 3"),
        (FOCA, "n1 receives `TurnUndead` from n2: it sends `TurnUndead`"),
        (PYSYNCOBJ, "`term` goes from `2` to `0`"),
        (SPLIT_VOTE, "`pre-candidate`; n3's state does not change again"),
        (FLAPPING_LINK, "`term` goes from `3` to `4`"),
    ] {
        let steps = case.replay("original").1["story"]["steps"].to_string();
        assert!(steps.contains(phrase) && !steps.contains("flush()"), "{phrase}: {steps}");
    }
}

#[testkit::needs(deep, "python3")]
#[test]
fn pysyncobj_loses_a_write_until_it_stores_its_term() {
    let folder = Folder::new();
    PYSYNCOBJ.assert_only_the_original_fails(&folder);
    PYSYNCOBJ.assert_the_search_finds_it(&folder);
}

#[testkit::needs(deep)]
#[test]
fn raft_rs_needs_pre_vote_and_a_fresh_tally() {
    let folder = Folder::new();
    SPLIT_VOTE.assert_only_the_original_fails(&folder);
    FLAPPING_LINK.assert_only_the_original_fails(&folder);
}

#[testkit::needs(deep)]
#[test]
fn foca_stays_split_until_it_hears_dead_members() {
    let folder = Folder::new();
    FOCA.assert_only_the_original_fails(&folder);
    FOCA.assert_the_search_finds_it(&folder);
}

#[testkit::needs(deep)]
#[test]
fn yrs_loses_an_early_update_until_it_keeps_it_pending() {
    let folder = Folder::new();
    YRS.assert_only_the_original_fails(&folder);
    YRS.assert_the_search_finds_it(&folder);
}
