//! Faulty programs, whose misbehaviour must be reported with the node and the line.

use std::sync::atomic::AtomicBool;
use std::time::Duration;

use node::{
    FinishedRun, MessageTracingOptions, OverallVerdict, RunConfig, RunProgressEvent, StartError, run_cluster,
};
use workload::Workload;

use super::{ran, told};

/// Returns the first violated guarantee and its explanation.
fn broken(ran: &FinishedRun) -> (&'static str, &str) {
    assert_eq!(ran.report.overall_verdict(), OverallVerdict::Violated, "{}", told(ran));
    let found = ran.report.claims.iter().find(|claim| claim.holds == Some(false));
    let claim = found.unwrap_or_else(|| panic!("{}", told(ran)));
    (claim.guarantee.name(), &claim.evidence.as_ref().unwrap().sentence)
}

#[testkit::needs("python3", "node", "perl")]
#[test]
fn mistakes_in_answers_are_proved() {
    std::thread::scope(|all| {
        for (workload, nodes, words, expected) in [
            ("broadcast", 1, "alone.py lost broadcast", "no-lost-write"),
            ("g-set", 1, "alone.py lost set", "no-lost-write"),
            ("pn-counter", 1, "alone.py lost", "interval-counter"),
            ("g-counter", 3, "counter forgetful", "interval-counter"),
            ("lin-kv", 1, "alone.py lost", "linearizable"),
            ("lin-kv", 3, "kv.js cache", "linearizable"),
            ("unique-ids", 3, "ids.pl same", "linearizable"),
            ("kafka", 1, "alone.py skip", "no-lost-write no-poll-skip"),
            ("txn-list-append", 1, "alone.py half", "strict-serializable"),
            ("txn-list-append", 1, "alone.py stale", "strict-serializable"),
            ("txn-rw-register", 1, "alone.py half", "strict-serializable"),
        ] {
            all.spawn(move || {
                // Final reads for lost messages repeat until the client timeout, so keep it short.
                let waits = |plan: &mut RunConfig| plan.limits.answer = Some(Duration::from_secs(2));
                let ran = ran(workload, nodes, words, waits);
                let (guarantee, sentence) = broken(&ran);
                assert!(expected.split(' ').any(|one| one == guarantee), "{words}: {guarantee}, {sentence}");
                assert!(!sentence.is_empty());
            });
        }
    });
}

#[testkit::needs("python3")]
#[test]
fn kafka_responses_are_checked_against_their_requests() {
    for (mistake, reason) in
        [("rewind", "but n0 returned offset 0"), ("overcommit", "no client committed that offset")]
    {
        let waits = |plan: &mut RunConfig| plan.limits.answer = Some(Duration::from_secs(2));
        let ran = ran("kafka", 1, &format!("alone.py {mistake}"), waits);
        assert_eq!(ran.report.overall_verdict(), OverallVerdict::Violated);
        let findings = ran.report.findings.iter().filter(|finding| finding.sentence.contains(reason));
        assert_eq!(findings.count(), 1, "{}", told(&ran));
    }
}

/// The nodes share nothing, so the only client's node has every element and the other has none.
#[testkit::needs("python3")]
#[test]
fn final_reads_reach_a_node_that_has_no_client() {
    let ran = ran("g-set", 2, "alone.py right set", |plan| plan.clients = 1);
    assert_eq!(broken(&ran).0, "no-lost-write");
}

#[testkit::needs("python3")]
#[test]
fn a_node_whose_final_read_fails_leaves_the_run_undecided() {
    let ran = ran("g-set", 2, "alone.py n1-no-reads set", |plan| plan.clients = 1);
    assert_eq!(ran.report.overall_verdict(), OverallVerdict::Undecided, "{}", told(&ran));
    assert!(ran.report.open[0].contains("final read of n1"), "{}", told(&ran));
}

#[testkit::needs("python3")]
#[test]
fn a_broadcast_without_retries_loses_values() {
    let ran = ran("broadcast", 5, "broadcast.py once", |plan| plan.loss = 0.2);
    assert_eq!(broken(&ran).0, "no-lost-write");
    assert!(ran.report.elements.unwrap().lost > 0);
}

/// Returns the first finding about a misbehaving program: its kind, node, sentence and line.
fn found(does: &str, change: impl Fn(&mut RunConfig)) -> (&'static str, String, String, String) {
    let ran = ran("echo", 2, &format!("bad.py {does}"), change);
    assert_eq!(ran.report.overall_verdict(), OverallVerdict::Violated, "{does}: {}", told(&ran));
    let first = ran.report.findings.first().unwrap_or_else(|| panic!("{does}: {}", told(&ran))).clone();
    (first.kind, first.node.unwrap_or_default(), first.sentence, first.line.unwrap_or_default())
}

#[testkit::needs("python3")]
#[test]
fn misbehaviour_is_reported_with_node_and_line() {
    std::thread::scope(|all| {
        for (does, kind, sentence, line) in [
            ("noise", "noise", "is not valid JSON", "got Please echo"),
            ("nobody", "noise", "is not a known node", " to n77: {\"type\":\"hello\"}"),
            ("long", "noise", "wrote a line longer than 100000 bytes", "xxxx"),
            ("malformed", "answer", "unexpected field “extra”", "\"extra\":true"),
            ("other", "answer", "but it contains \"something else\"", "something else"),
            ("die", "exit", "exited unexpectedly (exit status: 1)", "ValueError: three is too many"),
            ("die-at-once", "exit", "exited unexpectedly", "there is no configuration"),
            ("hang-at-once", "hang", "did not reply with init_ok within 2 s", ""),
            ("flood", "flood", "More than 5000 messages", "flood to n"),
        ] {
            all.spawn(move || {
                let change = |plan: &mut RunConfig| {
                    (plan.limits.waiting, plan.limits.answer) = (5_000, Some(Duration::from_secs(1)));
                    match does {
                        "hang-at-once" => plan.limits.start = Duration::from_secs(2),
                        "long" => plan.limits.line = 100_000,
                        "flood" => plan.time = Duration::from_secs(20),
                        _ => {}
                    }
                };
                let told = found(does, change);
                assert_eq!(told.0, kind, "{does}: {told:?}");
                assert!(
                    told.1.starts_with('n') && told.2.contains(sentence) && told.3.contains(line),
                    "{does}: {told:?}"
                );
            });
        }
    });
}

#[testkit::needs("python3")]
#[test]
fn oddities_are_noted_without_failing() {
    let ran = ran("echo", 2, "bad.py twice", |_| {});
    assert_eq!(ran.report.overall_verdict(), OverallVerdict::GuaranteesHeld, "{}", told(&ran));
    let note = &ran.report.notes[0];
    assert!(
        note.sentence == "responded to the same request more than once" && note.times > 20,
        "{}",
        told(&ran)
    );
    assert!(note.node.is_some() && note.line.as_ref().unwrap().contains("echo_ok"), "{}", told(&ran));
    let waits = |plan: &mut RunConfig| plan.limits.answer = Some(Duration::from_millis(300));
    let ran = super::ran("echo", 1, "bad.py late", waits);
    assert!(ran.report.notes[0].sentence.contains("after the client had timed out"), "{}", told(&ran));
}

#[cfg(target_os = "linux")]
#[testkit::needs("python3")]
#[test]
fn daemons_are_killed_with_their_programs() {
    let ran = ran("echo", 2, "bad.py fork", |_| {});
    let lines = ran.said.iter().flat_map(|(_, lines)| lines);
    let daemons: Vec<&str> = lines.filter_map(|(_, line)| line.strip_prefix("daemon ")).collect();
    assert_eq!(daemons.len(), 2, "{}", told(&ran));
    for daemon in daemons {
        // It may remain as a zombie until it is reaped.
        let status = std::fs::read_to_string(format!("/proc/{daemon}/status")).unwrap_or_default();
        assert!(status.is_empty() || status.contains("State:\tZ"), "{status}");
    }
    assert!(ran.report.notes[0].sentence.contains("left 2 processes running"), "{}", told(&ran));
}

#[testkit::needs("python3")]
#[test]
fn two_leaders_in_one_term_are_reported() {
    let ran = ran("election", 2, "alone.py split", |_| {});
    let finding = &ran.report.findings[0];
    assert!(finding.sentence.contains("as the leader of term 1, but n"), "{}", told(&ran));
}

#[testkit::needs("python3")]
#[test]
fn a_node_that_hangs_leaves_requests_unanswered() {
    let waits = |plan: &mut RunConfig| plan.limits.answer = Some(Duration::from_secs(1));
    let ran = ran("echo", 2, "bad.py hang", waits);
    let finding = &ran.report.findings[0];
    assert!(finding.kind == "unavailable" && finding.sentence.contains("did not succeed"), "{}", told(&ran));
    assert!(ran.report.functions["echo"].failed > 0);
    let note = &ran.report.notes[0];
    assert!(note.sentence.starts_with("appears to hang. It sent no message after"), "{}", told(&ran));
    assert!(note.node.is_some() && note.line.as_deref() == Some("let me think"), "{}", told(&ran));
}

#[test]
fn what_cannot_be_run_is_refused() {
    let refused = |program: &str, change: &dyn Fn(&mut RunConfig)| -> StartError {
        let mut plan = RunConfig::new(Workload::Echo, program);
        change(&mut plan);
        run_cluster(&plan, &AtomicBool::new(false), &mut |_| {}).err().unwrap()
    };
    let nothing = refused("/nowhere/program", &|_| {}).to_string();
    assert!(nothing.contains("cannot find the program /nowhere/program"), "{nothing}");
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("no-program");
    std::fs::write(&file, "hello").unwrap();
    let plain = refused(file.to_str().unwrap(), &|_| {}).to_string();
    assert!(plain.contains("cannot start") && (cfg!(not(unix)) || plain.contains("chmod +x")), "{plain}");
    let twice = refused("sh", &|plan| plan.nodes = vec!["n1".into(), "n1".into()]).to_string();
    assert!(twice.contains("must be unique"), "{twice}");
    assert!(refused("sh", &|plan| plan.nodes = Vec::new()).to_string().contains("1 to 200 nodes"));
}

#[testkit::needs("bash")]
#[test]
fn an_interrupted_run_stops_and_reports_what_it_has() {
    let (path, _) = super::program("echo.sh");
    let mut plan = RunConfig::new(Workload::Echo, path).with_node_count(1);
    (plan.rate, plan.time) = (100.0, Duration::from_secs(60));
    plan.overhears = MessageTracingOptions { sent: false, received: true };
    let interrupted = AtomicBool::new(false);
    let mut replies = 0;
    let mut interrupt_after_ten_replies = |sign: RunProgressEvent<'_>| {
        replies +=
            u32::from(matches!(sign, RunProgressEvent::Message { line, .. } if line.contains("echo_ok")));
        interrupted.store(replies >= 10, std::sync::atomic::Ordering::Relaxed);
    };
    let ran = run_cluster(&plan, &interrupted, &mut interrupt_after_ten_replies).unwrap();
    // The whole run would have made 6,000 requests.
    assert!(ran.report.operations.ok < 500, "{}", told(&ran));
    assert_eq!(ran.report.overall_verdict(), OverallVerdict::Undecided);
    assert!(ran.report.operations.ok > 5 && ran.report.open[0].contains("interrupted"), "{}", told(&ran));
}

/// Runs one node that logs each request's type, and adds the fields of the Python expression `answer` to its reply to request `b`.
fn answering(workload: &str, answer: &str, change: impl Fn(&mut RunConfig)) -> FinishedRun {
    let source = format!(
        "import json, sys, time
for line in sys.stdin:
    m = json.loads(line); b = m['body']; t = b['type']
    print('got', t, file=sys.stderr, flush=True)
    body = dict(type=t + '_ok', in_reply_to=b['msg_id'])
    body.update({answer} or ())
    print(json.dumps(dict(src=m['dest'], dest=m['src'], body=body)), flush=True)"
    );
    ran(workload, 1, "bad.py", |plan| {
        (plan.program, plan.arguments) = ("python3".into(), vec!["-Sc".into(), source.as_str().into()]);
        (plan.time, plan.rest) = (Duration::from_millis(600), Duration::from_millis(50));
        plan.levels = vec![check::names::Guarantee::ReadUncommitted];
        change(plan);
    })
}

#[testkit::needs("python3")]
#[test]
fn a_late_node_is_reported_with_the_limit() {
    let ran = answering("echo", "time.sleep(0.2)", |plan| plan.limits.start = Duration::from_millis(10));
    let sentence = &ran.report.findings[0].sentence;
    // On a busy machine, the reply may also miss the grace period.
    let is_late = sentence.starts_with("was late") && sentence.ends_with("the limit is 0.01 s");
    assert!(is_late || sentence.contains("within 0.01 s"), "{sentence}");
}

#[testkit::needs("python3")]
#[test]
fn a_node_that_stops_reading_is_blamed_instead_of_its_clients() {
    let ran = answering("echo", "t == 'echo' and time.sleep(60)", |plan| {
        (plan.rate, plan.clients, plan.time) = (10_000.0, 20, Duration::from_secs(60));
        (plan.limits.waiting, plan.limits.answer) = (500, Some(Duration::from_millis(5)));
    });
    let finding = &ran.report.findings[0];
    assert_eq!((finding.kind, finding.node.as_deref()), ("hang", Some("n0")), "{}", told(&ran));
}

#[testkit::needs("python3")]
#[test]
fn made_up_answers_do_not_pass_and_the_report_quotes_standard_error() {
    use OverallVerdict::{GuaranteesHeld, Undecided, Violated};
    let reads = |value: &str| {
        format!("t == 'txn' and dict(txn=[[f, k, {value} if f == 'r' else v] for f, k, v in b['txn']])")
    };
    let leads = |name: &str| format!("t == 'leader' and dict(leader={name}, term=1)");
    let is_absent = "t == 'read' and dict(type='error', code=20)";
    std::thread::scope(|all| {
        for (workload, answer, verdict) in [
            ("txn-rw-register", reads("-7"), Violated),
            ("txn-list-append", reads("[-7]"), Violated),
            ("txn-rw-register", reads("None"), GuaranteesHeld),
            ("election", leads("'n77'"), Violated),
            ("election", leads("None"), Undecided),
            ("election", leads("'n0'"), GuaranteesHeld),
            ("g-set", is_absent.to_owned(), Violated),
            ("g-counter", is_absent.to_owned(), Violated),
        ] {
            all.spawn(move || {
                let ran = answering(workload, &answer, |_| {});
                assert_eq!(ran.report.overall_verdict(), verdict, "{answer}: {}", told(&ran));
                assert_eq!(ran.to_json()["stderr"][0]["node"] == "n0", verdict != GuaranteesHeld, "{answer}");
                let is_warned = ran.report.notes.iter().any(|note| note.kind == "empty");
                assert_eq!(is_warned, workload != "election" && verdict == GuaranteesHeld, "{answer}");
            });
        }
    });
}
