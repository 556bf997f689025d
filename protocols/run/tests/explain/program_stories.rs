//! Checks that the story of a program shows the decisive events and lines, and only what the run shows.

use crate::explain::stories::{parse, read, says, tell};
use run::Run;
use run::debug::{SourceLine, Stepper};
use run::story::Story;
use sim::collections::ordered::SortedSet;
use sim::{ProgramSource, Time};

const MAX_STEPS: usize = 12;
/// A story that quotes more of a program's lines than this, or more than half of them, does not point at anything.
const MAX_QUOTED_LINES: usize = 22;

/// Each run in `learner_bugs`, the lines of which its story must quote one, and a fact that it must state. These are the faulty lines
/// or, if the bug is an omission, the lines beside the gap. There are none if the story does not reach the faulty line.
const LEARNER_BUGS: [(&str, &[u32], &str); 40] = [
    ("cursor-overshoots", &[25], "`pull{start: 4}` from n3"),
    ("decrement-merged-away", &[18], "`N[n2]` goes from `-5` to `0`"),
    ("epoch-not-compared", &[83], "rec[1] = 1 → False"),
    ("epoch-not-flushed", &[17], ""),
    ("error-without-return", &[32], "`cas_ok` arrives before `error"),
    ("failed-cas-ignored", &[41], ""),
    ("first-ack-ends-retries", &[36], ""),
    ("flag-left-set", &[31], ""),
    ("gap-acknowledged", &[40], ""),
    ("id-without-separator", &[13], "7 requests"),
    ("late-write-to-service", &[38], "`set-n1` loses `10`"),
    ("leader-not-cleared", &[41, 42, 43], "`term` goes from `1` to `2`"),
    ("list-not-copied", &[17], ""),
    ("log-replayed-over-snapshot", &[24], "n1 restarts: `total` goes from `5` to `10`"),
    ("outbox-cleared", &[24], "`outbox[n3]` loses"),
    ("poll-numbered-from-zero", &[20], "send 0 2"),
    ("queue-cleared-after-await", &[22], ""),
    ("queue-never-drained", &[25], "if not self.busy:  # self.busy = True → False"),
    ("race-across-await", &[23], ""),
    ("read-from-own-state", &[31], ""),
    ("reordered-value-ignored", &[34], ""),
    ("reply-before-flush", &[13, 14], "n1 restarts: `elements` loses `7`"),
    ("request-handled-twice", &[], "a second time"),
    ("retry-after-timeout", &[34], "times out waiting for lin-kv c4 to answer `cas"),
    ("second-ack-raises", &[38], "`pending[1]` ("),
    ("session-shared-behind-gateway", &[30], "a test skips the code that would use `102`"),
    ("sets-compared-by-size", &[22], "self.summary() = 1 → False"),
    ("timeout-is-permanent", &[18], "n5 times out waiting for n4"),
    ("timeout-taken-for-success", &[35], "`next` becomes `4`"),
    ("timer-not-set-again", &[34], "none of n3's timers fires again"),
    ("timer-set-inside-loop", &[24, 26], ""),
    ("tuple-comes-back-as-list", &[10], ""),
    ("two-values-lost", &[33], "`broadcast{message: 1}`"),
    ("version-reset", &[7], ""),
    ("vote-counted-twice", &[], "self.supporters = [n3, n4, n4]"),
    ("vote-not-recorded", &[34, 35], "n3 has now sent `vote` to both n1 and n2"),
    ("write-buffer-ignored", &[7], ""),
    ("write-instead-of-cas", &[23], "`lock[holder]` goes from `c1` to `c3`"),
    ("wrong-parent", &[6], ""),
    ("wrong-value-stored", &[14], ""),
];

pub(crate) fn learner_bug(name: &str) -> String {
    read(&format!("protocols/run/tests/learner_bugs/{name}.txt"))
}

/// The sentences and the quoted lines of a story's steps.
fn text_of(story: &Story) -> String {
    let lines =
        story.steps.iter().flat_map(|step| [&step.text].into_iter().chain(step.code.iter().map(|it| &it.1)));
    Vec::from_iter(lines.cloned()).join("\n")
}

/// The lines of the program of `run` that have code, each with its number.
fn code_of(run: &Run) -> Vec<(u32, String)> {
    let lines = (1..).zip(run.parameters.code().unwrap().text().lines().map(str::to_owned));
    lines.filter(|(_, line)| !line.trim().is_empty() && !line.trim_start().starts_with('#')).collect()
}

/// Checks that the story of `run` is short, quotes one of the `faulty` lines among few others, and states `fact`.
fn check_story(run: &Run, story: &Story, faulty: &[u32], fact: &str) -> Result<(), String> {
    let quoted = SortedSet::from_iter(story.steps.iter().flat_map(|step| &step.code).map(|(line, _)| *line));
    let text = text_of(story);
    let fault = if story.steps.len() > MAX_STEPS {
        format!("has {} steps", story.steps.len())
    } else if quoted.len() > MAX_QUOTED_LINES.min(code_of(run).len() / 2) {
        format!("quotes {} lines", quoted.len())
    } else if !faulty.is_empty() && !faulty.iter().any(|line| quoted.contains(line)) {
        format!("misses the lines {faulty:?}")
    } else if !text.contains(fact) {
        format!("lacks “{fact}”")
    } else {
        return Ok(());
    };
    Err(format!("the story {fault}:\n{text}"))
}

#[test]
fn a_learners_bug_gets_a_short_story_with_its_faulty_line_and_its_decisive_event() {
    let mut wrong = Vec::new();
    for (name, lines, fact) in testkit::every_nth_unless_deep(LEARNER_BUGS, 4) {
        let run = parse(&learner_bug(name));
        wrong.extend(
            check_story(&run, &tell(&run), lines, fact).err().map(|error| format!("{name}: {error}")),
        );
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n\n"));
}

#[test]
fn a_story_that_quotes_every_line_or_misses_the_faulty_one_is_caught() {
    let run = parse(&learner_bug("wrong-value-stored"));
    let mut story = tell(&run);
    assert_eq!(check_story(&run, &story, &[14], ""), Ok(()));

    story.steps.iter_mut().for_each(|step| step.code.retain(|(line, _)| *line != 14));
    assert!(check_story(&run, &story, &[14], "").unwrap_err().starts_with("the story misses"));

    story.steps[0].code = code_of(&run);
    assert!(check_story(&run, &story, &[14], "").unwrap_err().starts_with("the story quotes"));
}

/// A key-value store that n1 replicates through a log. Its duplicate check knows a client as `CLIENT`.
pub(crate) const REPLICATED_STORE: &str = r#"class Store:
    def __init__(self):
        self.values, self.sessions = {}, {}

    def apply(self, command):
        key, client = str(command["key"]), CLIENT
        if command["type"] == "read":
            return {"value": self.values.get(key, 0)}
        if command["msg_id"] > self.sessions.get(client, -1):
            self.sessions[client] = command["msg_id"]
            self.values[key] = command["value"]
        return {}

class Node:
    def start(self, disk):
        self.store, self.log, self.applied = Store(), [], 0

    def request(self, r):
        if me() != "n1":
            return send("n1", {"type": "forward", "request": r})
        self.log.append(r)
        send("n2", {"type": "entry", "index": len(self.log), "command": r})

    def message(self, m):
        if m["type"] == "forward":
            self.request(m["request"])
        elif m["type"] == "entry":
            self.log.append(m["command"])
            send("n1", {"type": "stored", "index": m["index"]})
        else:
            self.commit(m["index"])

    def commit(self, index):
        while self.applied < index:
            command = self.log[self.applied]
            self.applied += 1
            result = self.store.apply(command)
            reply(command, result)
"#;

/// A run of `program` in which the write of 777 has an ID that another client has used.
pub(crate) fn writes(program: &str) -> Run {
    let header = "potholes 1\nlab yours\nset workload=lin-kv\nset load=off\nfor 3s\n";
    let script = "at 1s write c1 0 41\nat 1.2s write c1 0 42\nat 1.5s write c2 0 777\nat 2s read c3 0\n";
    let mut run = parse(&format!("{header}{script}"));
    run.parameters.set_code(Some(ProgramSource::new(program)));
    run
}

#[test]
fn a_value_that_stays_in_a_log_is_followed_to_the_check_that_drops_it() {
    let as_block = r#"if command["msg_id"] > self.sessions.get(client, -1):"#;
    let as_guard =
        "if command['msg_id'] <= self.sessions.get(client, -1):\n            return {}\n        else:";
    for check in [as_block, as_guard] {
        let run = writes(&REPLICATED_STORE.replace("CLIENT", "command['src'][0]").replace(as_block, check));
        let story = tell(&run);
        let step = story.steps.iter().find(|step| step.text.contains("would use `777`"));
        assert!(step.is_some_and(|step| step.code.iter().any(|(line, _)| *line == 9)), "{}", text_of(&story));
        assert_eq!(check_story(&run, &story, &[9], ""), Ok(()));
    }
}

#[test]
fn a_check_that_lets_the_value_through_is_not_said_to_drop_it() {
    let program =
        REPLICATED_STORE.replace("CLIENT", "command['src']").replace("self.values.get(key, 0)", "42");
    let story = tell(&writes(&program));
    assert!(says(&story, "`777` is in its") && !says(&story, "would use"), "{}", text_of(&story));
}

#[test]
fn both_leaders_of_a_term_are_shown_with_the_node_that_voted_for_both() {
    let run = parse(&learner_bug("vote-not-recorded"));
    let story = tell(&run);
    let nodes_at = |line: u32| {
        let steps = story.steps.iter().filter(|step| step.code.iter().any(|it| it.0 == line));
        Vec::from_iter(steps.map(|step| step.actors[0].to_string()))
    };
    assert_eq!(nodes_at(35), ["n3", "n3"], "{}", text_of(&story));
    assert_eq!(nodes_at(39), ["n2", "n1"], "{}", text_of(&story));
}

#[test]
fn renaming_a_programs_fields_changes_only_those_names_in_its_story() {
    let original = learner_bug("leader-not-cleared");
    // The new names sort differently, and have other lengths.
    let names = [
        ("term", "epoch"),
        ("role", "a_standing"),
        ("voted", "zz"),
        ("votes", "backers"),
        ("leader", "x_chief"),
    ];
    let renamed = names.iter().fold(original.clone(), |text, (old, new)| {
        text.replace(&format!("self.{old}"), &format!("self.{new}"))
    });
    let [original, renamed] = [original, renamed].map(|text| text_of(&tell(&parse(&text))));
    assert!(renamed.contains("`epoch` goes from `1` to `2`"), "{renamed}");
    assert_eq!(names.iter().fold(renamed, |text, (old, new)| text.replace(new, old)), original);
}

#[test]
fn a_step_has_the_position_of_a_line_that_it_quotes() {
    let run = parse(&learner_bug("wrong-value-stored"));
    let (story, mut playback) = (tell(&run), run::Playback::new(run.clone()));
    playback.advance_to(run.end);
    let quoting = Vec::from_iter(story.steps.iter().filter(|step| !step.code.is_empty()));
    assert!(story.smaller_run.is_none() && quoting.len() >= 3, "{story:#?}");
    for step in quoting {
        let stepper = Stepper::new(&playback, step.position().event).unwrap();
        let at = stepper.execution().steps[step.position().step.unwrap() as usize].at;
        assert!(step.code.iter().any(|(line, _)| SourceLine::new(*line) == at), "{step:#?}");
    }
}

/// A log whose listing of committed offsets stops after the first key.
const SHORT_LISTING: &str = r#"class Node:
    def start(self, disk):
        self.logs = {}
        self.marks = {}

    def request(self, r):
        if r["type"] == "send":
            entries = self.logs.setdefault(r["key"], [])
            entries.append([len(entries), r["msg"]])
            reply(r, {"offset": len(entries) - 1})
        elif r["type"] == "poll":
            reply(r, {"msgs": {k: self.logs.get(k, [])[first:] for k, first in r["offsets"].items()}})
        elif r["type"] == "commit_offsets":
            for k, offset in r["offsets"].items():
                self.marks[k] = max(offset, self.marks.get(k, 0))
            reply(r)
        else:
            reply(r, {"offsets": {k: self.marks[k] for k in r["keys"][:1] if k in self.marks}})
"#;

#[test]
fn a_story_shows_the_very_commit_that_its_headline_names() {
    let mut run = parse("potholes 1\nlab yours\nset workload=kafka\nset nodes=1\nfor 6s\n");
    run.parameters.set_code(Some(ProgramSource::new(SHORT_LISTING)));
    let story = tell(&run);
    assert!(story.headline.starts_with("Client c3's commit of offset 2 in log 1"), "{story:#?}");
    assert!(says(&story, "1: 2}}` from client c3"), "{story:#?}");
}

#[test]
fn a_lost_message_is_not_said_to_bring_a_value_that_its_receiver_has() {
    let story = tell(&parse(&learner_bug("read-from-own-state")));
    assert!(!says(&story, "contains the value") && says(&story, "`0` is in its `log`"), "{story:#?}");
}

#[test]
fn the_faults_that_lose_one_value_are_not_blamed_for_another() {
    let story = tell(&parse(&learner_bug("two-values-lost")));
    assert!(story.smaller_run.is_some() && !says(&story, "broadcast{message: 0}"), "{story:#?}");
    assert!(story.introduction().any(|paragraph| paragraph.contains("times may differ")), "{story:#?}");
}

/// The story of the run with which a find-the-bug problem opens.
fn story_of_problem(id: &str) -> Story {
    let file = read(&format!("lessons/practice/{id}.md"));
    let values = |key| file.lines().filter_map(move |line| line.strip_prefix(key));
    let script = String::from_iter(values("at: ").map(|command| format!("at {command}\n")));
    let (lab, end) =
        (values("lab: ").next().unwrap().split(' ').next().unwrap(), values("for: ").next().unwrap());
    let mut run = parse(&format!("potholes 1\nlab {lab}\nfor {end}\n{script}"));
    for (setting, value) in
        values("lab: ").flat_map(|line| line.split(' ')).filter_map(|it| it.split_once('='))
    {
        match setting {
            "seed" => run.seed = value.parse().unwrap(),
            _ => run.parameters.set(setting, value).unwrap(),
        }
    }
    let program = file.split("```").find_map(|block| block.strip_prefix("program\n")).unwrap();
    run.parameters.set_code(Some(ProgramSource::new(program)));
    tell(&run)
}

fn quotes(story: &Story, code: &str) -> bool {
    story.steps.iter().flat_map(|step| &step.code).any(|(_, line)| line.contains(code))
}

#[test]
fn a_program_is_explained_by_its_own_lines() {
    let buggy = "if r.type == \"read\" { respond(r, this.execute(r)); } else { this.submit(r); }";
    let source = read("protocols/programs/yours/tests/bugs/raft.rhai").replace("this.submit(r);", buggy);
    let line = source.lines().position(|line| line.contains(buggy)).unwrap() as u32 + 1;
    let script =
        "at 10ms fire n1 timer\nat 300ms partition n1 | n2 n3\nat 1.5s write c2 0 7\nat 2s read c1 0";
    let mut run =
        parse(&format!("potholes 1\nlab yours\nset workload=lin-kv\nset load=off\nfor 3s\n{script}\n"));
    run.parameters.set_code(Some(ProgramSource::new(&source)));
    let story = tell(&run);
    assert_eq!((&story.anomaly[..], story.at > Time::millis(2_000)), ("Stale read", true));
    let answer = story.steps.iter().find(|step| step.text.contains("n1's request() handles `read")).unwrap();
    assert!(
        answer.code.iter().any(|(number, text)| (*number, text.trim_start()) == (line, buggy))
            && answer.text.contains("no message to n1 has arrived with `7`"),
        "{answer:#?}"
    );
    assert!(story.steps.iter().any(|step| step.text.contains("contains the value `7`")), "{story:#?}");
}

#[test]
fn a_response_comes_before_the_crash_of_its_sender() {
    let story = story_of_problem("bug-reused-offset");
    let position = |text| story.steps.iter().position(|step| step.text.contains(text)).expect(text);
    assert!(
        position("poll_ok") < position("crashes")
            && position("crashes") < position("`logs[0]` (`[77]`) is gone"),
        "{story:#?}"
    );
}

#[test]
fn a_duplicate_is_shown_with_the_check_that_it_passed() {
    let story = story_of_problem("bug-two-holders");
    assert!(quotes(&story, "== self.latest.get(client, -1)"), "{story:#?}");
}

#[test]
fn a_timer_that_fires_early_is_named() {
    let story = story_of_problem("bug-two-leaders");
    assert!(
        story
            .steps
            .iter()
            .any(|step| step.text.contains("fires early") && step.text.contains("timer(“election”)")),
        "{story:#?}"
    );
}

#[test]
fn a_restart_is_shown_with_the_line_that_resets_a_version() {
    let story = story_of_problem("bug-stock-count");
    assert!(
        says(&story, "n3 restarts") && quotes(&story, "self.versions: dict[str, int] = {node: 0"),
        "{story:#?}"
    );
}

#[test]
fn a_sum_that_is_too_high_is_shown_with_the_duplicate_that_was_added() {
    let story = story_of_problem("bug-high-count");
    assert!(says(&story, "`total` goes from `500` to `1000`"), "{story:#?}");
}

#[test]
fn a_step_quotes_the_line_that_combines_its_message_with_the_state() {
    let story = story_of_problem("bug-raft-read");
    assert!(quotes(&story, "committed = min("), "{story:#?}");
}

#[test]
fn a_conflict_is_shown_with_the_messages_by_which_the_rivals_allowed_it() {
    let story = story_of_problem("bug-critical-section");
    assert!(says(&story, "it sends `reply` to n1") && says(&story, "it sends `reply` to n2"), "{story:#?}");
}

#[test]
fn a_value_that_is_never_sent_is_shown_with_the_first_acknowledgement_after_it() {
    let story = story_of_problem("bug-incomplete-replica");
    assert!(says(&story, "`acked[n1]` goes from `0` to `2`"), "{story:#?}");
}
