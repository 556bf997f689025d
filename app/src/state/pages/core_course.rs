//! The core course: the lessons that the home page recommends, week by week. All other lessons are electives.

use lessons::Lesson;

use super::routes::{Route, Stop};

/// Each week's topic and lessons. `lessons/assignments` has an assignment for each week.
const WEEKS: [(&str, &[&str]); 12] = [
    ("Failures and remote calls", &["lost-write", "one-then-two", "lost-answer", "system-models"]),
    ("Time and order", &["no-now", "before-and-after", "vector-clocks"]),
    ("Broadcast and snapshots", &["reliable-broadcast", "causal-broadcast", "moving-picture"]),
    ("Elections and locks", &["bully-election", "ricart-agrawala", "lock-expired"]),
    ("Replication and failover", &["slow-or-dead", "primary-dies", "ask-the-tail"]),
    ("Consistency and quorums", &["consistency-hierarchy", "quorum-overlap", "cap-while-cut"]),
    ("Consensus: elections", &["safety-and-liveness", "leader-nobody-hears", "vote-remembered", "which-log"]),
    ("Consensus: logs and Paxos", &["log-repair", "copied-not-committed", "two-proposers"]),
    ("Eventual consistency", &["siblings", "crdt-convergence"]),
    ("Transactions", &["coordinator-gone", "two-phase-locking", "write-skew"]),
    ("Large systems", &["the-ring", "which-shard", "mapreduce"]),
    ("Byzantine faults", &["one-liar", "why-three-f-plus-one"]),
];

/// The ID of the practice problem that ends each week.
const CLOSING_PROBLEMS: [&str; 12] = [
    "tea-for-two",
    "last-writer-loses",
    "creative-accounting",
    "two-bullies",
    "vanishing-write",
    "design-shopping-cart",
    "committed-and-gone",
    "chosen-twice",
    "agree-to-differ",
    "frozen-accounts",
    "lost-in-the-move",
    "rewriting-history",
];

/// The weeks, each with its lessons in order and then its problem.
pub(crate) fn weeks() -> Vec<Route> {
    let week = |(number, ((topic, ids), problem)): (u32, ((&str, &[&str]), &str))| Route {
        name: format!("Week {number}: {topic}"),
        stops: ids.iter().copied().chain([problem]).filter_map(Stop::find).collect(),
    };
    (1..).zip(WEEKS.into_iter().zip(CLOSING_PROBLEMS)).map(week).collect()
}

/// The lessons of all weeks, in order.
pub(crate) fn lessons() -> Vec<&'static Lesson> {
    ids().filter_map(lessons::find).collect()
}

/// The lesson's week and its place in that week, as in `Week 2 · Lesson 1 of 3`. An elective has none.
pub(crate) fn position(lesson: &Lesson) -> Option<String> {
    (1..).zip(WEEKS).find_map(|(week, (_, ids))| {
        let index = ids.iter().position(|id| *id == lesson.id)?;
        Some(format!("Week {week} · Lesson {} of {}", index + 1, ids.len()))
    })
}

pub(crate) fn includes(lesson: &Lesson) -> bool {
    ids().any(|id| id == lesson.id)
}

fn ids() -> impl Iterator<Item = &'static str> {
    WEEKS.into_iter().flat_map(|(_, ids)| ids).copied()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_week_ends_with_a_problem() {
        for week in weeks() {
            assert!(matches!(week.stops.last(), Some(Stop::Problem(_))), "{}", week.name);
        }
    }

    #[test]
    fn each_lesson_follows_its_prerequisites() {
        let mut taken = Vec::new();
        for id in ids() {
            let lesson = lessons::find(id).unwrap_or_else(|| panic!("{id} does not exist"));
            assert!(!taken.contains(&id), "{id} is listed twice");
            for needed in &lesson.needs {
                assert!(taken.contains(&needed.as_str()), "{id} needs {needed}");
            }
            taken.push(id);
        }
    }
}
