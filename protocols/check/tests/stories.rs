//! One known violation of each kind, with its verdict, position, proof and exact explanation.

#![allow(clippy::unwrap_used)]

use check::{
    Invocation, LinearizabilityMonitor, LinearizabilityVerdict, Outcome, SingleValueModel, Value, Values,
    ViolationExplanation,
};

/// Checks a history written as lines of `position client event`, such as `1 c2 write milk`, `2 c2 ok`, `5 c2 read`,
/// `6 c2 saw milk`, `6 c2 nothing`, `6 c2 failed`, `6 c2 unknown` or `1 c1 swap milk salt`. A `k:` prefix names a
/// key. Each client has one pending operation, and `c2'` is another process on the same lane. `+` stands for a space.
fn judged(text: &str) -> LinearizabilityMonitor {
    let mut judge = LinearizabilityMonitor::new(SingleValueModel::KeyValue);
    let mut open: Vec<(String, u64)> = Vec::new();
    for (id, line) in text.trim().lines().enumerate() {
        let mut words: Vec<&str> = line.split_whitespace().collect();
        let at: u64 = words.remove(0).parse().unwrap();
        let (key, client) =
            words[0].split_once(':').map_or((None, words[0]), |(key, client)| (Some(key), client));
        let (lane, key) = (client[1..].trim_end_matches('\'').parse().unwrap(), key.map(Into::into));
        let (id, who) = (id as u64, words[0].to_string());
        let with_blanks = |value: &str| Value::from(value.replace('+', " ").as_str());
        let integer = |word: &str| Value::Int(word.parse().unwrap());
        let complete = |judge: &mut LinearizabilityMonitor, outcome, output: Values| {
            let place = open.iter().rposition(|(client, _)| *client == who).unwrap();
            judge.record_completion(at, open[place].1, outcome, output).unwrap();
            None
        };
        let invocation = match words[1..] {
            ["ok"] => complete(&mut judge, Outcome::Ok, Values::new()),
            ["failed"] => complete(&mut judge, Outcome::Failed, Values::new()),
            ["unknown"] => complete(&mut judge, Outcome::Unknown, Values::new()),
            ["nothing"] => complete(&mut judge, Outcome::Ok, Values::from_iter([Value::Nil])),
            ["saw", value] => complete(&mut judge, Outcome::Ok, Values::from_iter([with_blanks(value)])),
            ["refused", value] => complete(&mut judge, Outcome::Failed, Values::from_iter([value.into()])),
            ["read"] => Some(Invocation::read(id, lane, key)),
            ["write", value] => Some(Invocation::write(id, lane, key, value)),
            ["append", value] => Some(Invocation::append(id, lane, key, with_blanks(value))),
            ["push", item] => Some(Invocation::append(id, lane, key, integer(item))),
            ["listed", items] => {
                let list = Value::List(items.split(',').map(integer).collect());
                complete(&mut judge, Outcome::Ok, Values::from_iter([list]))
            }
            ["swap", from, to] => Some(Invocation::cas(id, lane, key, from, to)),
            _ => panic!("{line}"),
        };
        if let Some(invocation) = invocation {
            open.push((words[0].to_string(), id));
            judge.record_invocation(at, invocation).unwrap();
        }
    }
    while judge.advance_searches(1000) == 0 {}
    judge
}

fn story(judge: &LinearizabilityMonitor) -> ViolationExplanation {
    let mut explain = judge.start_counterexample_search().expect("broken");
    while !explain.advance(100) {}
    explain.evidence().expect("done").explain()
}

/// Asserts a violation at position `at` with this story, one line each for the headline, count, proof, caption and
/// reasons.
fn expect(text: &str, at: u64, told: &str) {
    let judge = judged(text);
    assert!(
        matches!(judge.verdict(), LinearizabilityVerdict::Broken { at: broke, .. } if broke == at),
        "{:?}",
        judge.verdict()
    );
    assert_eq!(judge.verdict_at(at - 1), LinearizabilityVerdict::Holds);
    let story = story(&judge);
    let proof: Vec<String> = story
        .proof
        .iter()
        .map(|proof| format!("{}c{} {}", if proof.source { "~" } else { "" }, proof.lane, proof.label))
        .collect();
    let mut lines = vec![story.headline, story.counted, proof.join(" | ")];
    lines.extend(story.between);
    lines.extend(story.because);
    let told: Vec<&str> = told.trim().lines().map(str::trim).collect();
    assert_eq!(lines, told, "\n{}", lines.join("\n"));
}

#[test]
fn a_stale_read() {
    expect(
        "1 c1 write rice\n 2 c1 ok\n 3 c2 write milk\n 4 c2 ok\n 5 c1 write tea\n 6 c2 write salt\n 7 c2 ok\n 8 c1 unknown\n 9 c2 read\n 10 c2 saw milk",
        10,
        "c2 read milk after its own write of salt had been acknowledged. No order that respects real time explains both.
         The minimal proof uses 3 of 5 operations
         c2 write milk | c2 write salt | c2 read: milk
         Each operation completed before the next began.
         The value milk had been overwritten by salt and was not written again.",
    );
}

#[test]
fn a_lost_append() {
    expect(
        "1 c1 append +rice\n 2 c1 ok\n 3 c1 append +tea\n 4 c1 ok\n 5 c2 read\n 6 c2 saw +rice",
        6,
        "c2 read rice after c1's addition of tea had been acknowledged.
         The minimal proof uses 2 of 3 operations
         c1 add tea | c2 read: rice
         The first operation completed before the second began.
         No client removed tea, so either the write was lost or the read was stale.",
    );
}

#[test]
fn a_lost_write() {
    expect("1 c1 write salt\n 2 c1 ok\n 3 c2 read\n 4 c2 nothing", 4, "c2 found no value after c1's write of salt had been acknowledged. No order that respects real time explains both.
         The minimal proof uses both operations
         c1 write salt | c2 read: nothing
         The first operation completed before the second began.
         No client deleted salt, so either the write was lost or the read was stale.");
}

#[test]
fn a_value_that_was_never_written() {
    expect(
        "1 c1 write salt\n 2 c2 read\n 3 c2 saw milk\n 4 c1 ok",
        3,
        "c2 read milk, but no client had written milk.
         The minimal proof uses 1 of 2 operations
         c2 read: milk
         No write of milk had begun when c2 received its response.",
    );
}

#[test]
fn a_value_before_its_write_began() {
    expect(
        "1 c2 read\n 2 c2 saw milk\n 3 c1 write milk\n 4 c1 ok",
        2,
        "c2 read milk, but no client had written milk.
         The minimal proof uses the only operation
         c2 read: milk
         No write of milk had begun when c2 received its response.",
    );
}

#[test]
fn a_failed_write_that_was_seen() {
    expect(
        "1 c1 write milk\n 2 c1 failed\n 3 c2 read\n 4 c2 saw milk",
        4,
        "c2 read milk, although c1's write of milk failed.
         The minimal proof uses both operations
         c1 write milk (failed) | c2 read: milk
         The first operation completed before the second began.
         A failed operation must have no effect, and no other operation wrote milk.",
    );
    expect(
        "1 c1 write milk\n 2 c2 read\n 3 c2 saw milk\n 4 c1 failed",
        4,
        "c2 read milk, although c1's write of milk failed.
         The minimal proof uses both operations
         c1 write milk (failed) | c2 read: milk
         A failed operation must have no effect, and no other operation wrote milk.",
    );
}

#[test]
fn two_compare_and_sets_from_one_value() {
    expect(
        "1 c1 write milk\n 2 c1 ok\n 3 c1 swap milk salt\n 4 c2 swap milk tea\n 5 c1 ok\n 6 c2 ok",
        6,
        "c1 and c2 each performed a successful compare-and-set from milk, but only one of them could have found that value.
         The minimal proof uses all 3 operations
         ~c1 write milk | c1 CAS milk to salt | c2 CAS milk to tea
         The first compare-and-set replaced milk, and no client wrote that value again.",
    );
}

#[test]
fn a_failed_cas_that_found_the_expected_value() {
    expect(
        "1 c1 write milk\n 2 c1 ok\n 3 c2 swap milk salt\n 4 c2 refused milk",
        4,
        "c2's compare-and-set failed, although it found the expected value, milk.
         The minimal proof uses both operations
         ~c1 write milk | c2 CAS expected milk, found milk
         The first operation completed before the second began.
         A compare-and-set that finds the expected value must succeed.",
    );
}

#[test]
fn two_reads_that_disagree_about_the_order() {
    expect(
        "1 c1 write milk\n 2 c2 write salt\n 3 c3 read\n 4 c3 saw salt\n 5 c3 read\n 6 c3 saw milk\n 7 c4 read\n 8 c4 saw salt",
        8,
        "c4 read salt after c3 had read milk. No order that respects real time explains both.
         The minimal proof uses all 5 operations
         ~c1 write milk | ~c2 write salt | c3 read: salt | c3 read: milk | c4 read: salt
         c3 had read salt before it read milk, and no client wrote salt again.",
    );
}

#[test]
fn an_unknown_write_takes_effect_late_but_not_twice() {
    let holds = "1 c1 write milk\n 2 c1 unknown\n 3 c2 write salt\n 4 c2 ok\n 5 c2 read\n 6 c2 saw milk";
    assert_eq!(judged(holds).verdict(), LinearizabilityVerdict::Holds);
    let again = format!("{holds}\n 7 c2 write tea\n 8 c2 ok\n 9 c2 read\n 10 c2 saw milk");
    expect(&again, 10, "c2 read milk after its own write of tea had been acknowledged. No order that respects real time explains both.
         The minimal proof uses 4 of 5 operations
         ~c1 write milk | c2 read: milk | c2 write tea | c2 read: milk
         c2 had read milk before its own write of tea was acknowledged, and no client wrote milk again.");
}

#[test]
fn an_append_that_was_applied_twice() {
    expect(
        "1 c1 append a\n 2 c1 ok\n 3 c2 read\n 4 c2 saw aa",
        4,
        "c2 read aa, but the other operations cannot have produced aa.
         The minimal proof uses 1 of 2 operations
         c2 read: aa
         No order of the operations that had begun by then results in aa.",
    );
}

#[test]
fn a_list_that_repeats_an_item() {
    let appends = "1 c1 push 7\n 2 c1 ok\n 3 c1 push 8\n 4 c1 ok\n 5 c2 read";
    let headline = |list| story(&judged(&format!("{appends}\n 6 c2 listed {list}"))).headline;
    assert_eq!(
        headline("7,8,8"),
        "c2 read [7 8 8], which repeats 8. The other operations cannot have produced that list."
    );
    assert!(!headline("7,7,8,8").contains("repeats"));
}

#[test]
fn the_read_of_a_replaced_value() {
    expect("1 c1 write milk\n 2 c1 ok\n 3 c1 swap milk salt\n 4 c1 ok\n 5 c2 read\n 6 c2 saw milk", 6, "c2 read milk after c1's compare-and-set from milk to salt had succeeded. No order that respects real time explains both.
         The minimal proof uses all 3 operations
         ~c1 write milk | c1 CAS milk to salt | c2 read: milk
         Each operation completed before the next began.
         The value milk had been overwritten by salt and was not written again.");
}

#[test]
fn one_key_of_several() {
    expect(
        "1 y:c1 write rice\n 2 y:c1 ok\n 3 x:c1 write salt\n 4 x:c1 ok\n 5 x:c2 read\n 6 x:c2 nothing\n 7 y:c1 read\n 8 y:c1 saw rice",
        6,
        "c2 found no value for key x after c1's write of x=salt had been acknowledged. No order that respects real time explains both.
         The minimal proof uses both operations
         c1 write x=salt | c2 read: no value for x
         The first operation completed before the second began.
         No client deleted x=salt, so either the write was lost or the read was stale.",
    );
}

#[test]
fn repeated_values() {
    expect(
        "1 c1 write milk\n 2 c1 ok\n 3 c1 write salt\n 4 c1 ok\n 5 c1 write milk\n 6 c1 ok\n 7 c1 write salt\n 8 c1 ok\n 9 c2 read\n 10 c2 saw milk",
        10,
        "c2 read milk after c1's write of salt had been acknowledged. No order that respects real time explains both.
         The minimal proof uses 4 of 5 operations
         c1 write milk | c1 write milk | c1 write salt | c2 read: milk
         Each operation completed before the next began.
         The value milk had been overwritten by salt and was not written again.",
    );
}
