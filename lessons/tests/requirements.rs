//! How an unmet requirement of each kind is explained.

use lessons::Assignment;
use lessons::assignment::format::scenarios::Requirement;
use lessons::assignment::judge::unmet::{RequirementCheck, RequirementStatus, Unmet};
use run::{Playback, Run};
use sim::{ActorId, ProgramSource};

/// A store that does not replicate. It ignores key 2, refuses key 3 and saves each write.
const PROGRAM: &str = "\
class Node:
    def start(self, disk):
        self.data = {}

    def request(self, r):
        if r['key'] == 3:
            reply(r, {'type': 'error', 'code': 11, 'text': 'come back later'})
        elif r['key'] == 1 and r['type'] == 'write':
            self.data['1'] = r['value']
            write('data', self.data)
            reply(r, {})
        elif r['key'] == 1:
            reply(r, {'value': self.data['1']})
";

/// The requests are numbered from 0 in this order. c3's is sent to n3, which is down.
const SCRIPT: &str = "\
  at: 10ms crash n3
  at: 50ms read c3 1
  at: 100ms write c1 1 7
  at: 200ms write c2 2 8
  at: 300ms read c1 1
  at: 400ms write c1 3 9";

fn assignment(requirement: &str) -> Assignment {
    let script = SCRIPT.trim_start();
    let text = format!(
        "---\ntitle: T\nlab: yours workload=lin-kv language=python nodes=3 clients=3 load=off services=off\nfor: 4s\n\
         test: t | 1 | S.\n  {script}\n  require: {requirement} | it works\n---\nDo it.\n\n```program main.py\n{PROGRAM}```\n"
    );
    Assignment::parse("t.md", &text).unwrap()
}

fn scripted_run() -> Run {
    let result = assignment("up(n3)").tests()[0].run(&ProgramSource::new(PROGRAM));
    result.failure().unwrap().open().unwrap().run
}

fn status(requirement: &str, run: &Run) -> RequirementStatus {
    let mut check =
        RequirementCheck::new(Requirement::parse(&format!("{requirement} | x"), run).unwrap(), run);
    std::iter::repeat_with(|| check.advance(1_000).cloned()).flatten().next().unwrap()
}

fn unmet(requirement: &str, run: &Run) -> Unmet {
    match status(requirement, run) {
        RequirementStatus::Unmet(unmet) => unmet,
        other => panic!("{requirement}: {other:?}"),
    }
}

/// The position of each named request in the script.
fn positions(unmet: &Unmet, run: &Run) -> Vec<usize> {
    let mut playback = Playback::new(run.clone());
    playback.advance_to(run.end);
    let position = |id| playback.timeline().operations.iter().position(|request| request.id == id).unwrap();
    unmet.requests.iter().map(|request| position(request.operation)).collect()
}

#[test]
fn a_condition_on_requests_names_them_and_opens_on_the_node_that_received_the_first() {
    let run = scripted_run();
    for (requirement, words, requests, node) in [
        ("successes(*) = 5", "only 2 requests succeed (expected 5)", &[2, 4, 0][..], Some(2)),
        ("failures(*) = 0", "3 requests fail (expected 0)", &[2, 4, 0], Some(2)),
        ("0 >= failures(c1, write)", "1 “write” request from c1 fails", &[4], Some(1)),
        ("successes(*, write, 350ms) >= 1", "no “write” request sent after 350 ms succeeds", &[4], Some(1)),
        ("answered(c3)", "no request from c3 succeeds", &[0], None),
        ("answered(c1, read, 8)", "no “read 8” request from c1 succeeds", &[3], Some(1)),
        ("answered(c1) < 250ms", "(expected before 250 ms)", &[3], Some(1)),
        ("answered(c1) > 400ms", "(expected after 400 ms)", &[4], Some(1)),
        ("not gave_up(c2) and up(n1)", "unknown outcome", &[2], Some(2)),
        ("successes(c1, read) >= 2", "none fails", &[3], Some(1)),
        ("availability >= 100", "“Availability” is 60% (expected at least 100%)", &[2, 0], Some(2)),
    ] {
        let unmet = unmet(requirement, &run);
        assert!(unmet.headline.contains(words), "{requirement}: {unmet:?}");
        assert_eq!(
            (&*positions(&unmet, &run), unmet.node),
            (requests, node.map(ActorId::node)),
            "{requirement}"
        );
        assert_eq!(unmet.moment, unmet.requests[0].moment, "{requirement}");
    }
}

#[test]
fn each_request_says_what_became_of_it() {
    let requests = unmet("failures(*) = 0", &scripted_run()).requests;
    for (request, words) in requests.iter().zip(["no response", "come back later", "n3, which is down"]) {
        assert!(request.clause.contains(words), "{request:?}");
    }
}

#[test]
fn other_conditions_are_told_in_words_and_open_on_their_node() {
    let run = scripted_run();
    for (requirement, words, node, is_at_end) in [
        ("disk_bytes(*) <= 5", "n1's disk holds ", Some(1), true),
        ("state_bytes(n2) > 900", "(expected more than 900)", Some(2), true),
        ("up(n3)", "n3 is down", Some(3), true),
        ("leads(n1 n2) or down(n1)", "none of n1 and n2 is the leader, and n1 is up", Some(1), true),
        ("count(crashed) = 0", "happens 1 time (expected 0)", Some(3), false),
        ("fact(crashed, n1)", "never happens on n1", None, true),
        ("not did(crash)", "the command “crash” last runs at 0.010 s", None, true),
        ("sent(n1, n2)", "no message from n1 to n2 is sent", None, true),
        ("param(nodes) + 1 > 4", "the sum is 4 (expected more than 4)", None, true),
        ("broken(linearizable)", "is never violated", None, true),
    ] {
        let unmet = unmet(requirement, &run);
        assert!(unmet.headline.contains(words), "{requirement}: {unmet:?}");
        assert_eq!(
            (unmet.node, unmet.moment.at == run.end),
            (node.map(ActorId::node), is_at_end),
            "{requirement}"
        );
    }
}

#[test]
fn a_required_guarantee_opens_at_its_violation() {
    let mut run = scripted_run();
    let stale = PROGRAM.replace("self.data['1']}", "0}");
    run.parameters.set_code(Some(ProgramSource::new(&stale)));
    for requirement in ["linearizable", "holds(linearizable)"] {
        let unmet = unmet(requirement, &run);
        assert!(
            unmet.headline.contains("is violated at 0.3") && unmet.moment.at < sim::Time::millis(400),
            "{unmet:?}"
        );
        assert!(positions(&unmet, &run).contains(&3), "{unmet:?}");
    }
    assert_eq!(status("linearizable", &scripted_run()), RequirementStatus::Met);
}

#[test]
fn a_failures_link_has_its_requirement_and_its_moment() {
    for requirement in ["failures(*) = 0 and not asked(c1, \"a&b=#\")", "availability >= 99.5"] {
        let result = assignment(requirement).tests()[0].run(&ProgramSource::new(PROGRAM));
        let failure = result.failure().unwrap();
        let opened = failure.open().unwrap();
        let expected = unmet(requirement, &opened.run);
        assert_eq!(opened.shown, expected.moment);
        assert!(result.message().unwrap().contains(&expected.requests[0].clause), "{result:?}");

        let linked = Requirement::from_link(failure.link.as_ref().unwrap(), &opened.run).unwrap().unwrap();
        assert_eq!(linked.text, "it works");
        let mut check = RequirementCheck::new(linked, &opened.run);
        assert_eq!(check.advance(1_000_000), Some(&RequirementStatus::Unmet(expected)));
    }
}
