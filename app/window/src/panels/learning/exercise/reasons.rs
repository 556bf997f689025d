//! Why a correct answer is correct: the evidence that its diagram emphasises, and the same in words.

use lessons::exercise::events::{self, Cut, Execution};
use lessons::exercise::history::{self, Claim, History};
use lessons::exercise::quorums::Quorums;
use lessons::exercise::schedule::{self, Schedule};
use lessons::exercise::{Exercise, answer, node_name};
use sim::kit::join_as_prose_list;

/// Explains `text`, which must be a correct answer.
pub(super) fn explain(exercise: &Exercise, text: &str) -> Option<String> {
    let names = exercise.names();
    let list = |text| answer::list(text, &names).ok();
    let values = || answer::values(text, &names).ok();
    let join = |items: &[usize], separator| {
        Vec::from_iter(items.iter().map(|item| names[*item].as_str())).join(separator)
    };

    Some(match exercise {
        Exercise::Timestamps(execution, _) => explain_timestamps(execution, &values()?)?,
        Exercise::Cut(cut) => explain_cut(cut, &list(text)?),
        Exercise::History(history) => match Claim::split(text)? {
            (Claim::Refute, rest) => explain_refutation(history, &list(rest)?),
            (Claim::Order, rest) => format!(
                "Each operation can take effect at its dot, between its start and its end. In the order {}, every read returns the latest write.",
                join(&list(rest)?, ", ")
            ),
        },
        Exercise::Election(_) => format!(
            "A node votes for a candidate whose last entry has a later term than its own, or the same term and at least the same index. Only {} can get a majority.",
            join_as_prose_list(list(text)?.into_iter().map(node_name))
        ),
        Exercise::Schedule(schedule) => {
            let describe = |[first, second]: [usize; 2]| {
                let [from, to] =
                    [first, second].map(|index| schedule::name(schedule.accesses[index].transaction));
                format!("{from} before {to} (on {})", schedule.accesses[first].key)
            };
            let edges = join_as_prose_list(conflicts(schedule, &list(text)?).into_iter().map(describe));
            format!("The conflicts put {edges}. No serial order satisfies this cycle.")
        }
        Exercise::Quorums(quorums) => {
            let values = values()?;
            explain_quorums(*quorums, *values[0].first()?, *values[1].first()?)
        }
    })
}

pub(super) fn format_stamp(stamp: &[usize], separator: &str) -> String {
    let numbers = answer::format_numbers(stamp);
    if stamp.len() > 1 { format!("[{}]", numbers.replace(',', separator)) } else { numbers }
}

/// The last receipt that is not its node's first event: the event before it, the sending, and the receipt.
pub(super) fn merge(execution: &Execution) -> Option<[usize; 3]> {
    let events = &execution.events;
    let with_previous = |(send, receipt): (usize, usize)| {
        Some([events[..receipt].iter().rposition(|event| event.node == events[receipt].node)?, send, receipt])
    };
    execution.messages().filter_map(with_previous).last()
}

fn explain_timestamps(execution: &Execution, stamps: &[Vec<usize>]) -> Option<String> {
    let merge = merge(execution)?;
    let [previous, send, receipt] = merge.map(events::name);
    let [own, received, result] = merge.map(|event| format_stamp(&stamps[event], ",\u{a0}"));
    let node = node_name(execution.events[merge[2]].node);
    let entry = if stamps[0].len() > 1 { format!(" to {node}'s entry") } else { String::new() };
    Some(format!(
        "For example, {receipt} takes the maximum of {own} from {previous} and {received} from {send}, and adds one{entry}, which gives {result}."
    ))
}

fn explain_cut(cut: &Cut, frontier: &[usize]) -> String {
    let inside = cut.execution.messages().filter(|(_, receipt)| cut.execution.is_in_cut(frontier, *receipt));
    let arrows = Vec::from_iter(
        inside.map(|(send, receipt)| format!("{} → {}", events::name(send), events::name(receipt))),
    );
    format!("Every message that is received in the cut is also sent in it: {}.", arrows.join(", "))
}

/// Pairs of picked operations with different values, in which the first ends before the second starts. Each pair is the closest
/// one that orders its two values, and a refutation orders them both ways.
pub(super) fn precedences(history: &History, picked: &[usize]) -> Vec<[usize; 2]> {
    let operations = |pair: &[usize; 2]| pair.map(|index| history.operations[index]);
    let values = |pair: &[usize; 2]| operations(pair).map(|operation| operation.value);
    let mut pairs =
        Vec::from_iter(picked.iter().flat_map(|first| picked.iter().map(|second| [*first, *second])));
    pairs.retain(|pair| {
        let [first, second] = operations(pair);
        first.end < second.start && first.value != second.value && first.value != 0
    });
    pairs.sort_by_key(|pair| (values(pair), operations(pair)[1].start - operations(pair)[0].end));
    pairs.dedup_by_key(|pair| values(pair));
    pairs
}

fn explain_refutation(history: &History, picked: &[usize]) -> String {
    let describe = |pair: [usize; 2]| {
        let [first, second] = pair.map(history::name);
        let [old, new] = pair.map(|index| history.operations[index].value);
        format!("{first} ends before {second} starts, so the register holds {old} before {new}. ")
    };
    let reasons = String::from_iter(precedences(history, picked).into_iter().map(describe));
    let has_initial = picked.iter().any(|index| history.operations[*index].value == 0);
    let contradiction = if has_initial { "nothing writes 0" } else { "each value is written only once" };
    format!("{reasons}But {contradiction}, so the history is not linearizable.")
}

/// The two conflicting accesses behind each edge of a cycle of transactions.
pub(super) fn conflicts(schedule: &Schedule, cycle: &[usize]) -> Vec<[usize; 2]> {
    let edges = cycle.iter().zip(cycle.iter().cycle().skip(1));
    edges.filter_map(|(from, to)| schedule.conflict(*from, *to)).collect()
}

fn explain_quorums(quorums: Quorums, size: usize, faults: usize) -> String {
    let nodes = quorums.nodes();
    let up = nodes - faults;
    match quorums {
        Quorums::Majority { .. } => format!(
            "With q = {size}, any two quorums overlap, because {size} + {size} > {nodes}. After f = {faults} crashes, the other {up} nodes still form a quorum."
        ),
        Quorums::ReadWrite { write, .. } => format!(
            "With r = {size}, every read overlaps every write, because {size} + {write} > {nodes}. The larger quorum needs {up} replicas, so f = {faults} can be down."
        ),
        Quorums::Byzantine { .. } => format!(
            "{nodes} replicas tolerate f = {faults}, because 3 × {faults} + 1 ≤ {nodes}. Two quorums of q = {size} share at least {} replicas, so one of those must be honest.",
            2 * size - nodes
        ),
    }
}

#[cfg(test)]
mod tests {
    use lessons::exercise::{Exercise, Kind};

    use super::explain;

    #[test]
    fn every_solution_has_an_explanation() {
        for kind in Kind::ALL {
            for seed in 1..=20 {
                let exercise = Exercise::generate(kind, seed);
                assert!(explain(&exercise, &exercise.solution()).is_some(), "{kind:?} seed={seed}");
            }
        }
    }

    #[test]
    fn a_refutation_orders_two_values_both_ways() {
        let text = explain(&Exercise::generate(Kind::Linearizable, 4), "refute A B D F").unwrap();
        assert!(text.contains("1 before 2") && text.contains("2 before 1"), "{text}");
    }
}
