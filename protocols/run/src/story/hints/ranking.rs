//! Ranks a program's lines by the evidence against them: what edits of them achieve, what they do in the story of the failure, and
//! whether they guard code that never runs.

use super::super::program::Involvement;
use super::super::program::source::Source;
use super::super::reruns::Meter;
use super::edits::{Editor, OCCASIONAL};
use super::suite::{Case, Suite};
use super::trials::{Trial, Verdict, try_edits};
use crate::sorting::SharedSort;
use sim::ProgramSource;
use sim::ordered::SortedMap;
use std::cmp::Reverse;

/// A line needs this many points to be named, unless a likely edit of it prevents the learner's failure and breaks nothing.
const MIN_POINTS: i32 = 20;
const CONFIRMED_POINTS: i32 = 50;

/// A line that may be wrong.
pub(super) struct Suspect {
    pub line: u32,
    pub evidence: String,
    /// The program with the most promising edit of that line, if any prevents the failure.
    pub edited_program: Option<ProgramSource>,
}

fn points_of(trial: &Trial, suite: &Suite) -> i32 {
    // Any edit that shifts the timing avoids a failure that needs exact timing, but a real fix leaves most other runs alone.
    let tidiness = (16 * trial.unchanged / suite.passing.len().max(1)) as i32 - 6 * trial.edit.rarity as i32;
    match trial.verdict {
        Verdict::BreaksPassingRun => 4,
        Verdict::Partial(_) | Verdict::Refuted => (8 + tidiness).max(4),
        Verdict::Plausible => 24 + tidiness,
        Verdict::Confirmed => CONFIRMED_POINTS + tidiness,
    }
}

/// Which statements run in which of a suite's runs. A statement is given by its index.
struct Coverage<'a> {
    suite: &'a Suite,
    source: &'a Source<'a>,
}

impl Coverage<'_> {
    fn runs_in(&self, case: &Case, index: usize) -> bool {
        let (all, statement) = (&self.source.statements, &self.source.statements[index]);
        // These statements have no instruction of their own.
        let is_silent = || statement.has("^ pass|else") || statement.has("^ if True|False :");
        let previous = || all[..index].iter().rposition(|it| it.indent.len() <= statement.indent.len());
        statement.tokens.iter().any(|it| case.lines.contains(&it.line))
            || is_silent() && previous().is_some_and(|it| self.runs_in(case, it))
    }

    /// In how many of the failing runs and of the passing runs a statement runs.
    fn counts(&self, index: usize) -> [usize; 2] {
        [&self.suite.failing, &self.suite.passing]
            .map(|cases| cases.iter().filter(|case| self.runs_in(case, index)).count())
    }

    /// Whether a statement runs in the learner's own run, is in a block whose header does, or defines a constant.
    fn is_candidate(&self, index: usize) -> bool {
        let (all, statement) = (&self.source.statements, &self.source.statements[index]);
        if self.source.function_of(statement.line()).is_none() {
            return statement.target().is_some() && statement.word(0) != "DRAW";
        }
        let header = all[..index].iter().rposition(|it| it.indent.len() < statement.indent.len());
        let runs = |index| self.suite.failing.first().is_some_and(|own| self.runs_in(own, index));
        runs(index) || header.is_some_and(runs)
    }

    /// Evidence against a condition that always has the same outcome, or a branch that does nothing, in every failing run.
    fn dead_code(&self, index: usize) -> Option<(i32, String)> {
        let all = &self.source.statements;
        let (previous, statement, next) = (&all[index.checked_sub(1)?], &all[index], all.get(index + 1));
        let depth = next.map_or(0, |it| it.indent.len()).cmp(&statement.indent.len());
        let (points, sentence) = if self.counts(index)[0] < self.suite.failing.len() {
            return None;
        } else if statement.has("if|elif True|False|true|false :|{") {
            (CONFIRMED_POINTS + 10, "This condition is a constant.")
        } else if statement.condition().is_some()
            && depth.is_gt()
            && self.counts(index + 1) == [0, 0]
            && !statement.has("pothole")
        {
            (12, "This condition never holds in any of the runs.")
        } else if next.is_some_and(|it| it.has("^ flush"))
            && !all.iter().any(|it| it.has("write|disk_append|disk_truncate ("))
        {
            (30, "flush() comes next, but the program never writes anything to its disk.")
        } else if statement.has("^ pass")
            && depth.is_lt()
            && !previous.is_simple()
            && !previous.has("^ except")
        {
            (30, "Every failing run gets here, and nothing happens.")
        } else {
            return None;
        };
        Some((points, sentence.to_owned()))
    }
}

/// Returns the lines that stand out, most suspect first. `told` has the lines that run in the steps of the story.
pub(super) async fn rank(
    meter: &Meter,
    suite: &Suite,
    source: &Source<'_>,
    told: &SortedMap<u32, Involvement>,
) -> Vec<Suspect> {
    let coverage = Coverage { suite, source };
    let editor = Editor::new(&source.statements, source.language);
    let (mut candidates, mut edits) = (Vec::new(), Vec::new());
    for (index, statement) in source.statements.iter().enumerate().filter(|it| coverage.is_candidate(it.0)) {
        let Involvement { points, evidence } = told.get(&statement.line()).cloned().unwrap_or_default();
        let signs = [coverage.dead_code(index), Some((points, evidence.unwrap_or_default()))];
        let signs = Vec::from_iter(signs.into_iter().flatten());
        let points: i32 = signs.iter().map(|it| it.0).sum();
        let runs =
            source.function_of(statement.line()).is_none() || coverage.runs_in(&suite.failing[0], index);
        // Each statement borrows from all the others, so a huge program cannot have them all edited.
        if meter.used() < meter.budget() / 2 {
            meter.charge_for_reading(source.statements.len() as u64).await;
            let own = editor.edits(index, runs);
            edits.extend(own.into_iter().map(|edit| (points - 8 * edit.rarity as i32, edit)));
        }
        candidates.push((index, signs));
    }
    let trials = try_edits(meter, suite, edits).await;
    let judge = |(index, mut signs): (usize, Vec<(i32, String)>)| {
        let trial =
            trials.values().filter(|it| it.edit.statement == index).max_by_key(|it| points_of(it, suite));
        signs.splice(..0, trial.map(|it| (points_of(it, suite), it.describe(suite))));
        let suspect = Suspect {
            line: trial.map_or(source.statements[index].line(), |it| it.edit.line),
            evidence: sim::kit::join_with(signs.iter().map(|it| &it.1).filter(|it| !it.is_empty()), " "),
            edited_program: trial
                .filter(|it| it.verdict > Verdict::BreaksPassingRun)
                .map(|it| it.edit.apply(suite.program())),
        };
        let points: i32 = signs.iter().map(|it| it.0).sum();
        // A program with several bugs has no edit that prevents all of its failures.
        let is_partial_fix =
            trial.is_some_and(|it| it.verdict > Verdict::BreaksPassingRun && it.edit.rarity <= OCCASIONAL);
        (points >= MIN_POINTS || is_partial_fix).then_some((points, suspect))
    };
    let mut suspects = Vec::from_iter(candidates.into_iter().filter_map(judge));
    suspects.order_by(|(points, _)| Reverse(*points));
    suspects.into_iter().map(|(_, suspect)| suspect).collect()
}
