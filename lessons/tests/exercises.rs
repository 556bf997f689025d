//! Compares each exercise's marker with a brute-force oracle that works from the definition and shares no code with it.

use lessons::exercise::events::{Clock, Event};
use lessons::exercise::history::Operation;
use lessons::exercise::quorums::Quorums;
use lessons::exercise::{Exercise, Kind};
use proptest::prelude::*;

fn subsets(items: &[usize]) -> Vec<Vec<usize>> {
    (0..1 << items.len())
        .map(|mask| (0..items.len()).filter(|bit| mask >> bit & 1 == 1).map(|bit| items[bit]).collect())
        .collect()
}

fn permutations(items: &[usize]) -> Vec<Vec<usize>> {
    let Some((first, rest)) = items.split_first() else { return vec![Vec::new()] };
    let insert =
        |order: Vec<usize>| (0..items.len()).map(move |at| [&order[..at], &[*first], &order[at..]].concat());
    permutations(rest).into_iter().flat_map(insert).collect()
}

fn indexes(count: usize) -> Vec<usize> {
    (0..count).collect()
}

fn assert_marks(exercise: &Exercise, answer: &str, is_right: bool) {
    let mark = exercise.mark(answer);
    assert_eq!(mark.is_ok(), is_right, "{}\n{answer}: {mark:?}", exercise.question());
}

fn named(exercise: &Exercise, items: &[usize]) -> String {
    let names = exercise.names();
    items.iter().map(|item| format!("{} ", names[*item])).collect()
}

fn happens_before(events: &[Event], a: usize, b: usize) -> bool {
    let is_direct = |next: usize| events[next].node == events[a].node || events[next].sent_at == Some(a);
    (a + 1..=b).any(|next| is_direct(next) && (next == b || happens_before(events, next, b)))
}

/// A Lamport timestamp is the length of the longest causal chain to the event, and a vector timestamp counts its causal past.
fn timestamp(events: &[Event], clock: Clock, event: usize) -> Vec<usize> {
    let past: Vec<usize> =
        (0..=event).filter(|it| *it == event || happens_before(events, *it, event)).collect();
    let is_chain = |set: &&Vec<usize>| set.windows(2).all(|pair| happens_before(events, pair[0], pair[1]));
    match clock {
        Clock::Lamport => vec![subsets(&past).iter().filter(is_chain).map(Vec::len).max().unwrap()],
        Clock::Vector => {
            (0..3).map(|node| past.iter().filter(|it| events[**it].node == node).count()).collect()
        }
    }
}

fn is_linearization(all: &[Operation], order: &[usize]) -> bool {
    let (mut point, mut register) = (0, 0);
    order.iter().map(|index| all[*index]).all(|operation| {
        point = point.max(operation.start);
        register = if operation.is_write { operation.value } else { register };
        point <= operation.end && register == operation.value
    })
}

/// Whether every set of `a` nodes shares more than `count` nodes with every set of `b`. By symmetry, one set can be fixed.
fn always_share(nodes: usize, a: usize, b: usize, count: usize) -> bool {
    (0u32..1 << nodes)
        .filter(|set| set.count_ones() as usize == b)
        .all(|set| (set % (1 << a)).count_ones() as usize > count)
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(testkit::pick_by_test_depth(12, 1_000)))]

    #[test]
    fn timestamps(seed: u64) {
        check_timestamps(&Exercise::generate(Kind::Lamport, seed));
        check_timestamps(&Exercise::generate(Kind::Vector, seed));
    }

    #[test]
    fn cuts(seed: u64) {
        check_cuts(&Exercise::generate(Kind::Cut, seed));
    }

    #[test]
    fn histories(seed: u64) {
        check_history(&Exercise::generate(Kind::Linearizable, seed));
    }

    #[test]
    fn elections(seed: u64) {
        check_election(&Exercise::generate(Kind::Election, seed));
    }

    #[test]
    fn schedules(seed: u64) {
        check_schedule(&Exercise::generate(Kind::Schedule, seed));
    }

    #[test]
    fn quorums(seed: u64) {
        for kind in [Kind::Majority, Kind::Quorum, Kind::Byzantine] {
            check_quorums(&Exercise::generate(kind, seed));
        }
    }

    #[test]
    fn the_solution_passes_and_junk_is_refused(seed: u64, junk in ".{0,12}") {
        for exercise in Kind::ALL.map(|kind| Exercise::generate(kind, seed)) {
            let solution = exercise.solution();
            assert_marks(&exercise, &solution, true);
            assert_marks(&exercise, &(solution.to_uppercase().replace(' ', ",\u{a0}") + ".\r\n"), true);
            assert!(exercise.mark(&format!("{junk}{solution} -1")).unwrap_err().is_unreadable);
        }
    }
}

fn check_timestamps(exercise: &Exercise) {
    let Exercise::Timestamps(execution, clock) = exercise else { panic!("{exercise:?}") };
    let truth: Vec<_> =
        (0..execution.events.len()).map(|event| timestamp(&execution.events, *clock, event)).collect();
    for (event, stamp) in truth.iter().enumerate() {
        for (entry, value) in (0..stamp.len()).flat_map(|entry| (0..10).map(move |value| (entry, value))) {
            let mut given = truth.clone();
            given[event][entry] = value;
            let answer: String =
                exercise.names().iter().zip(&given).map(|(name, it)| format!("{name}: {it:?} ")).collect();
            assert_marks(exercise, &answer, given == truth);
            assert!(exercise.mark(&answer).err().is_none_or(|mistake| mistake.items.contains(&event)));
        }
    }
}

fn check_cuts(exercise: &Exercise) {
    let Exercise::Cut(cut) = exercise else { panic!("{exercise:?}") };
    let events = &cut.execution.events;
    for set in subsets(&indexes(events.len())) {
        let is_closed = |related: &dyn Fn(usize, usize) -> bool| {
            set.iter().all(|b| (0..*b).all(|a| !related(a, *b) || set.contains(&a)))
        };
        if is_closed(&|a, b| events[a].node == events[b].node) {
            let is_right = is_closed(&|a, b| happens_before(events, a, b))
                && set.contains(&cut.inside)
                && !set.contains(&cut.outside);
            let last: Vec<_> =
                (0..3).filter_map(|node| set.iter().copied().rfind(|it| events[*it].node == node)).collect();
            assert_marks(exercise, &named(exercise, &set), is_right);
            assert_marks(exercise, &named(exercise, &last), is_right);
        }
    }
}

fn check_history(exercise: &Exercise) {
    let Exercise::History(history) = exercise else { panic!("{exercise:?}") };
    let (operations, all) = (&history.operations, indexes(history.operations.len()));
    let has_order = |set: &[usize]| permutations(set).iter().any(|order| is_linearization(operations, order));
    let refutes = |set: &Vec<usize>| {
        let is_written = |value| {
            value == 0 || set.iter().any(|it| operations[*it].is_write && operations[*it].value == value)
        };
        set.iter().all(|it| is_written(operations[*it].value)) && !has_order(set)
    };
    let refutations: Vec<_> = subsets(&all).into_iter().filter(refutes).collect();
    assert_eq!(refutations.is_empty(), has_order(&all));
    for order in permutations(&all) {
        assert_marks(
            exercise,
            &format!("order {}", named(exercise, &order)),
            is_linearization(operations, &order),
        );
        assert_marks(exercise, &format!("order {}", named(exercise, &order[1..])), false);
    }
    for set in subsets(&all) {
        let is_minimal = subsets(&set).iter().all(|part| refutations.contains(part) == (*part == set));
        assert_marks(exercise, &format!("refute {}", named(exercise, &set)), is_minimal);
    }
}

fn check_election(exercise: &Exercise) {
    let Exercise::Election(election) = exercise else { panic!("{exercise:?}") };
    let logs = &election.logs;
    for (a, b) in logs.iter().flat_map(|a| logs.iter().map(move |b| (a, b))) {
        let matches = (0..a.len().min(b.len())).all(|at| a[at] != b[at] || a[..at] == b[..at]);
        assert!(a.is_sorted() && matches, "Raft cannot produce {logs:?}");
    }
    let grants = |voter: &[usize], candidate: &[usize]| {
        if voter.last() == candidate.last() {
            candidate.len() >= voter.len()
        } else {
            candidate.last() > voter.last()
        }
    };
    let sets = subsets(&indexes(5));
    let wins = |node: usize| {
        sets.iter().any(|set| set.len() >= 3 && set.iter().all(|voter| grants(&logs[*voter], &logs[node])))
    };
    for set in &sets {
        assert_marks(exercise, &named(exercise, set), (0..5).all(|node| wins(node) == set.contains(&node)));
    }
}

fn check_schedule(exercise: &Exercise) {
    let Exercise::Schedule(schedule) = exercise else { panic!("{exercise:?}") };
    // `a` must precede `b` if running all of `b` first would swap two accesses that do not commute.
    let must_precede = |a: usize, b: usize| {
        let mut both: Vec<_> =
            schedule.accesses.iter().filter(|it| [a, b].contains(&it.transaction)).collect();
        while let Some(at) =
            both.windows(2).position(|pair| (pair[0].transaction, pair[1].transaction) == (a, b))
        {
            if both[at].key == both[at + 1].key && (both[at].is_write || both[at + 1].is_write) {
                return true;
            }
            both.swap(at, at + 1);
        }
        false
    };
    for cycle in subsets(&indexes(4)).iter().flat_map(|set| permutations(set)) {
        let is_cycle = cycle.len() > 1
            && (0..cycle.len()).all(|at| must_precede(cycle[at], cycle[(at + 1) % cycle.len()]));
        assert_marks(exercise, &named(exercise, &cycle), is_cycle);
    }
}

fn check_quorums(exercise: &Exercise) {
    let Exercise::Quorums(quorums) = *exercise else { panic!("{exercise:?}") };
    let nodes = quorums.nodes();
    let works = |&(size, faults): &(usize, usize)| {
        size + faults <= nodes
            && match quorums {
                Quorums::Majority { .. } => always_share(nodes, size, size, 0),
                Quorums::ReadWrite { write, .. } => {
                    write + faults <= nodes && always_share(nodes, write, size, 0)
                }
                Quorums::Byzantine { .. } => always_share(nodes, size, size, faults),
            }
    };
    let answers = (0..nodes + 2).rev().flat_map(|faults| (0..nodes + 2).map(move |size| (size, faults)));
    let best = answers.clone().find(works).unwrap();
    for (size, faults) in answers {
        assert_marks(exercise, &format!("f={faults} {}={size}", exercise.names()[0]), (size, faults) == best);
    }
}

/// A changed generator would mark students on exercises that they never saw.
#[test]
fn a_seed_always_gives_the_same_exercise() {
    let all: String =
        (0..20).flat_map(|seed| Kind::ALL.map(|kind| Exercise::generate(kind, seed).solution())).collect();
    assert!(all.contains("order") && all.contains("refute"));
    assert_eq!(sim::trace::digest::hash_of(&all), 2_274_603_871_197_725_404);
}
