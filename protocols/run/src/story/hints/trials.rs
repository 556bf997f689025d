//! Tries edits of a program on a suite of runs, and keeps the most convincing one for each line.

use super::super::reruns::Meter;
use super::edits::Edit;
use super::suite::{Case, Suite};
use crate::sorting::SharedSort;
use sim::ProgramSource;
use sim::ordered::SortedMap;

/// Compiling a program takes about as long as this many events.
const COMPILATION_COST: u64 = 800;
/// An edit is confirmed by a search of this many times the events in which the original fails, if that is affordable.
const SEARCH_FACTOR: u64 = 4;
const SEARCH_EVENTS: std::ops::RangeInclusive<u64> = 20_000..=250_000;
/// The percentage of the budget after which no further edit is screened.
const SCREENING_PERCENTAGE: u64 = 70;
/// The priority that an edit gains if it leaves a passing run exactly as it was.
const TIDY_BONUS: i32 = 16;
/// The trials end once this many lines have a confirmed edit.
const MAX_CONFIRMED: usize = 5;

/// How far an edit got after it had prevented the learner's own failure, from worst to best.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Verdict {
    BreaksPassingRun,
    /// It prevents this many of the failures. The others may have another cause.
    Partial(usize),
    /// The edited program passes the suite, but fails a run that a search found.
    Refuted,
    /// It passes the suite, and failures are too rare for a search to mean anything.
    Plausible,
    Confirmed,
}

/// What one edit achieved.
pub(super) struct Trial {
    pub edit: Edit,
    pub verdict: Verdict,
    /// How many of the passing runs it leaves exactly as they were.
    pub unchanged: usize,
}

impl Trial {
    pub fn describe(&self, suite: &Suite) -> String {
        let what = "A small change or addition here";
        let count = suite.failing.len();
        let all = if count == 1 {
            "the failure".to_owned()
        } else {
            format!("all {count} failures that were found")
        };
        match self.verdict {
            Verdict::BreaksPassingRun => {
                format!("{what} prevents your failure, but breaks a run that passed.")
            }
            Verdict::Partial(some) => format!("{what} prevents {some} of {count} failures, including yours."),
            Verdict::Refuted => format!("{what} prevents {all}, but fails in another run."),
            Verdict::Plausible => format!("{what} prevents {all}, though it may only mask the bug."),
            Verdict::Confirmed => format!("{what} prevents {all}, and a new search then finds none."),
        }
    }
}

struct Judge<'a> {
    meter: &'a Meter,
    suite: &'a Suite,
    /// The runs that have refuted earlier edits. Trying them is much cheaper than a search.
    counterexamples: Vec<Case>,
}

/// Returns each line's best trial. Each edit comes with a priority, because the budget may not cover them all.
pub(super) async fn try_edits(
    meter: &Meter,
    suite: &Suite,
    mut edits: Vec<(i32, Edit)>,
) -> SortedMap<u32, Trial> {
    let mut judge = Judge { meter, suite, counterexamples: Vec::new() };
    let (mut best, mut promising) = (SortedMap::<u32, Trial>::new(), Vec::new());
    edits.order_by(|(priority, _)| -priority);
    // Two short runs reject nearly all edits: the learner's own, and one that passes.
    for (priority, edit) in
        edits.into_iter().take_while(|_| meter.used() < meter.budget() / 100 * SCREENING_PERCENTAGE)
    {
        let program = judge.compile(&edit).await;
        if suite.failing[0].try_program(meter, &program).await.fails {
            continue;
        }
        match judge.count_unchanged(&program, 1).await {
            Some(unchanged) => promising.push((priority + TIDY_BONUS * unchanged as i32, edit)),
            None => {
                _ = best.insert(edit.line, Trial { edit, verdict: Verdict::BreaksPassingRun, unchanged: 0 })
            }
        }
    }
    promising.order_by(|(priority, _)| -priority);
    for (_, edit) in promising.into_iter().take_while(|_| meter.used() < meter.budget()) {
        let to_beat = best.get(&edit.line).map(|it| (it.verdict, it.unchanged));
        let confirmed = best.values().filter(|it| it.verdict == Verdict::Confirmed).count();
        if confirmed < MAX_CONFIRMED
            && to_beat <= Some((Verdict::Plausible, 0))
            && let Some((verdict, unchanged)) = judge.judge(&edit, to_beat.map(|it| it.0)).await
            && Some((verdict, unchanged)) > to_beat
        {
            best.insert(edit.line, Trial { edit, verdict, unchanged });
        }
    }
    best
}

impl Judge<'_> {
    async fn compile(&self, edit: &Edit) -> ProgramSource {
        self.meter.charge_for_reading(COMPILATION_COST).await;
        edit.apply(self.suite.program())
    }

    /// How many of the first `count` passing runs `program` leaves unchanged, or `None` if it fails one.
    async fn count_unchanged(&self, program: &ProgramSource, count: usize) -> Option<usize> {
        let mut unchanged = 0;
        for case in self.suite.passing.iter().take(count) {
            let outcome = Some(case.try_program(self.meter, program).await).filter(|it| !it.fails)?;
            unchanged += usize::from(outcome.digest == case.outcome.digest);
        }
        Some(unchanged)
    }

    /// Returns the verdict on `edit` and the number of passing runs that it leaves unchanged. Returns `None` if the learner's
    /// run still fails with another seed, or as soon as the verdict cannot be better than `to_beat`.
    async fn judge(&mut self, edit: &Edit, to_beat: Option<Verdict>) -> Option<(Verdict, usize)> {
        let (suite, program) = (self.suite, &self.compile(edit).await);
        let mut repaired = suite.failing.len();
        for (index, case) in suite.failing.iter().enumerate().skip(1) {
            if case.try_program(self.meter, program).await.fails {
                repaired -= 1;
                if index < suite.own_count || Some(Verdict::Partial(repaired)) <= to_beat {
                    return None;
                }
            }
        }
        let Some(unchanged) = self.count_unchanged(program, usize::MAX).await else {
            return Some((Verdict::BreaksPassingRun, 0));
        };
        let verdict = if repaired < suite.failing.len() {
            Verdict::Partial(repaired)
        } else {
            self.search(program).await
        };
        Some((verdict, unchanged))
    }

    async fn search(&mut self, program: &ProgramSource) -> Verdict {
        let events = self.suite.events_per_failure.map(|it| (SEARCH_FACTOR * it).max(*SEARCH_EVENTS.start()));
        let Some(events) = events.filter(|it| SEARCH_EVENTS.contains(it)) else { return Verdict::Plausible };
        for case in &self.counterexamples {
            if case.try_program(self.meter, program).await.fails {
                return Verdict::Refuted;
            }
        }
        let Some(case) = self.suite.find_failure(self.meter, program, events).await else {
            return Verdict::Confirmed;
        };
        self.counterexamples.push(case);
        Verdict::Refuted
    }
}
