//! The core course: the lessons that the home page recommends, week by week. All other lessons are electives.

use actions::page::WEEK_COUNT;
use lessons::Lesson;

use super::routes::{Route, Stop};

/// Each week's topic and lessons. `lessons/assignments` has an assignment for each week.
const WEEKS: [(&str, &[&str]); WEEK_COUNT] = [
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
const CLOSING_PROBLEMS: [&str; WEEK_COUNT] = [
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

/// The ID of the lesson whose figure stands for each week.
const COVER_LESSONS: [&str; WEEK_COUNT] = [
    "lost-write",
    "vector-clocks",
    "moving-picture",
    "lock-expired",
    "ask-the-tail",
    "quorum-overlap",
    "vote-remembered",
    "log-repair",
    "crdt-convergence",
    "two-phase-locking",
    "the-ring",
    "one-liar",
];

pub struct Week {
    /// The first week is 1.
    pub number: usize,
    pub topic: &'static str,
    pub cover_lesson: &'static str,
    /// The week's lessons in order, and then its problem.
    pub stops: Vec<Stop>,
}

impl Week {
    pub fn all() -> impl Iterator<Item = Self> {
        WEEKS.into_iter().enumerate().map(|(index, (topic, ids))| Self {
            number: index + 1,
            topic,
            cover_lesson: COVER_LESSONS[index],
            stops: ids.iter().copied().chain([CLOSING_PROBLEMS[index]]).filter_map(Stop::find).collect(),
        })
    }

    pub fn name(&self) -> String {
        format!("Week {}: {}", self.number, self.topic)
    }
}

/// The weeks, as routes.
pub fn weeks() -> Vec<Route> {
    Week::all().map(|week| Route { name: week.name(), stops: week.stops }).collect()
}

/// The lessons of all weeks, in order.
pub fn lessons() -> Vec<&'static Lesson> {
    ids().filter_map(lessons::find).collect()
}

/// The lesson's week and its place in that week, as in `Week 2 · Lesson 1 of 3`. An elective has none.
pub fn position(lesson: &Lesson) -> Option<String> {
    (1..).zip(WEEKS).find_map(|(week, (_, ids))| {
        let index = ids.iter().position(|id| *id == lesson.id)?;
        Some(format!("Week {week} · Lesson {} of {}", index + 1, ids.len()))
    })
}

pub fn includes(lesson: &Lesson) -> bool {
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
    fn each_cover_is_a_lesson_of_its_week() {
        for ((topic, ids), cover) in WEEKS.into_iter().zip(COVER_LESSONS) {
            assert!(ids.contains(&cover), "{topic}");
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
