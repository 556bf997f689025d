//! Compares the checker on queues with drains against a brute-force search over single dequeues.

use check::check::{HistoryCheck, HistoryCheckOptions};
use check::read::{HistoryReadOptions, read_history_from_bytes};

use crate::common::Random;

/// One queue operation. The tests pair it with its interval as `(from, until, operation)`.
#[derive(Clone, Debug)]
enum QueueOp {
    Enqueue(i64),
    Dequeue(i64),
    Drain(Vec<i64>),
}

/// An operation's atomic steps, as (is enqueue, value). A dequeue of `None` finds the queue empty.
fn steps(does: &QueueOp) -> Vec<(bool, Option<i64>)> {
    match does {
        QueueOp::Enqueue(value) => vec![(true, Some(*value))],
        QueueOp::Dequeue(value) => vec![(false, Some(*value))],
        QueueOp::Drain(values) => {
            values.iter().map(|value| (false, Some(*value))).chain([(false, None)]).collect()
        }
    }
}

/// Whether the remaining steps have a legal order. `done` counts each operation's completed steps.
fn explains(all: &[(u64, u64, QueueOp)], done: &mut Vec<usize>, queue: &[i64], unordered: bool) -> bool {
    let left = |at: usize, done: &[usize]| done[at] < steps(&all[at].2).len();
    let first_end = (0..all.len()).filter(|at| left(*at, done)).map(|at| all[at].1).min();
    let Some(first_end) = first_end else { return true };
    for at in 0..all.len() {
        if !left(at, done) || all[at].0 > first_end {
            continue;
        }
        let mut after = queue.to_vec();
        match steps(&all[at].2)[done[at]] {
            (true, Some(value)) => after.push(value),
            (_, Some(value)) => match queue.iter().position(|other| *other == value) {
                Some(place) if place == 0 || unordered => drop(after.remove(place)),
                _ => continue,
            },
            (_, None) if queue.is_empty() => {}
            (_, None) => continue,
        }
        done[at] += 1;
        if explains(all, done, &after, unordered) {
            return true;
        }
        done[at] -= 1;
    }
    false
}

#[test]
fn a_drain_is_a_series_of_dequeues() {
    let mut random = Random(41);
    let mut broken = 0;
    let rounds: u32 = testkit::pick_by_test_depth(100, 400);
    for round in 0..rounds {
        let mut all: Vec<(u64, u64, QueueOp)> = Vec::new();
        let mut waiting: Vec<i64> = (0..1 + random.below(4) as i64).collect();
        let mut begins = 0;
        for value in &waiting {
            all.push((begins, begins + 1 + random.below(6), QueueOp::Enqueue(*value)));
            begins += 1 + random.below(3);
        }
        if random.percent(50) {
            waiting.reverse();
        }
        for _ in 0..2 {
            let some = waiting.split_off(waiting.len() - random.below(waiting.len() as u64 + 1) as usize);
            let does = match some[..] {
                [one] if random.percent(40) => QueueOp::Dequeue(one),
                _ => QueueOp::Drain(some),
            };
            all.push((begins, begins + 1 + random.below(8), does));
            begins += random.below(5);
        }
        let mut events: Vec<(u64, u32, usize)> = Vec::new();
        for (at, (from, until, _)) in all.iter().enumerate() {
            events.extend([(*from, 1, at), (*until, 0, at)]);
        }
        // At equal times, completions come before invocations.
        events.sort_unstable();
        let mut text = String::new();
        for (position, (_, begins, at)) in (0..).zip(events) {
            let place = &mut all[at];
            *(if begins == 1 { &mut place.0 } else { &mut place.1 }) = position;
            let (kind, f, value) = match (&place.2, begins) {
                (QueueOp::Enqueue(value), 1) => ("invoke", "enqueue", value.to_string()),
                (QueueOp::Enqueue(value), _) => ("ok", "enqueue", value.to_string()),
                (QueueOp::Dequeue(value), 0) => ("ok", "dequeue", value.to_string()),
                (QueueOp::Drain(values), 0) => ("ok", "drain", format!("{values:?}")),
                (QueueOp::Dequeue(_), _) => ("invoke", "dequeue", "nil".to_owned()),
                (QueueOp::Drain(_), _) => ("invoke", "drain", "nil".to_owned()),
            };
            text += &format!("{{:process {at}, :type :{kind}, :f :{f}, :value {value}}}\n");
        }
        let unordered = round % 2 == 1;
        let model = if unordered { "unordered-queue" } else { "queue" };
        let options =
            HistoryReadOptions { model: Some(model.parse().unwrap()), ..HistoryReadOptions::default() };
        let mut checking = HistoryCheck::new(
            read_history_from_bytes("", text.as_bytes(), &options).unwrap(),
            &HistoryCheckOptions::default(),
        )
        .unwrap();
        while !checking.advance(10_000) {}
        let claim = checking.guarantee_results().remove(0);
        let expected = explains(&all, &mut vec![0; all.len()], &[], unordered);
        assert_eq!(claim.holds, Some(expected), "{model}\n{text}");
        if let Some(evidence) = claim.evidence {
            broken += 1;
            assert!(evidence.operations.iter().all(|shown| shown.line.is_some()), "{evidence:?}");
        }
    }
    assert!((rounds / 10..rounds * 9 / 10).contains(&broken), "{broken}");
}

#[test]
fn an_indeterminate_drain_may_have_taken_the_elements() {
    let text = "{:process 0, :type :invoke, :f :enqueue, :value 1}\n{:process 0, :type :ok, :f :enqueue, :value 1}\n\
                {:process 1, :type :invoke, :f :drain}\n{:process 1, :type :info, :f :drain}\n\
                {:process 2, :type :invoke, :f :drain}\n{:process 2, :type :ok, :f :drain, :value []}\n";
    let holds = |text: &str| {
        let mut checking = HistoryCheck::new(
            read_history_from_bytes("", text.as_bytes(), &HistoryReadOptions::default()).unwrap(),
            &HistoryCheckOptions::default(),
        )
        .unwrap();
        while !checking.advance(10_000) {}
        checking.guarantee_results()[0].holds
    };
    assert_eq!(holds(text), Some(true));
    assert_eq!(holds(&text.replace(":info", ":fail")), Some(false));
}
