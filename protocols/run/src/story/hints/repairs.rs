//! Looks for edits that repair a program: they fix every failing run, break no passing one, and survive a new search.

use super::super::reruns::Meter;
use super::edits::{Edit, Editor};
use super::suite::{Case, Suite};
use super::syntax::Statement;
use crate::sorting::SharedSort;
use sim::ProgramSource;
use sim::lab::code::Language;
use std::cmp::Reverse;

const MAX_LINES: usize = 3;
/// Compiling a program takes about as long as this many events.
const COMPILATION_COST: u64 = 800;

/// Returns a repair for each line that has one, most convincing first. It returns none if they do not single out a few lines.
pub(super) async fn find(
    meter: &Meter,
    suite: &Suite,
    statements: &[Statement<'_>],
    language: Language,
) -> Vec<Edit> {
    let mut judge = Judge { meter, suite, counterexamples: Vec::new() };
    let mut candidates = Vec::new();
    for edit in propose(meter, suite, statements, language).await {
        if meter.used() > meter.budget() / 3 * 2 {
            break;
        }
        candidates.extend(judge.screen(&edit).await.map(|unchanged| (unchanged, edit)));
    }
    // An edit that only shifts the timing can mask a bug, but it also changes the runs that passed.
    candidates.order_by(|(unchanged, edit)| (Reverse(*unchanged), edit.rarity));
    let mut repairs = Vec::<Edit>::new();
    for equals in candidates.chunk_by(|a, b| (a.0, a.1.rarity) == (b.0, b.1.rarity)) {
        let stronger = repairs.len();
        for (_, edit) in equals {
            if meter.used() < meter.budget()
                && repairs.iter().all(|it| it.line != edit.line)
                && judge.survives_search(edit).await
            {
                repairs.push(edit.clone());
            }
            if repairs.len() > MAX_LINES {
                repairs.truncate(stronger);
                return repairs;
            }
        }
    }
    repairs
}

/// The edits that can affect every failing run. Common ones come first, and then those of lines that few passing runs reach.
async fn propose(
    meter: &Meter,
    suite: &Suite,
    statements: &[Statement<'_>],
    language: Language,
) -> Vec<Edit> {
    let editor = Editor::new(statements, language);
    let count = |cases: &[Case], index| cases.iter().filter(|case| runs_in(case, statements, index)).count();
    let always_runs = |index| count(&suite.failing, index) == suite.failing.len();
    let mut edits = Vec::new();
    for (index, statement) in statements.iter().enumerate() {
        let is_constant = super::function_around(statements, index).is_none();
        let is_candidate = match is_constant {
            true => statement.target().is_some() && statement.word(0) != "DRAW",
            // A statement that never runs may belong outside its block.
            false => {
                let header =
                    statements[..index].iter().rposition(|it| it.indent.len() < statement.indent.len());
                always_runs(index) || header.is_some_and(always_runs)
            }
        };
        // Each statement borrows from all the others, so a huge program cannot have them all edited.
        if is_candidate && meter.used() < meter.budget() / 2 {
            meter.charge_for_reading(statements.len() as u64).await;
            let (own, passing) =
                (editor.edits(index, is_constant || always_runs(index)), count(&suite.passing, index));
            edits.extend(own.into_iter().map(|edit| (passing, edit)));
        }
    }
    edits.order_by(|(passing, edit)| (edit.rarity, *passing));
    edits.into_iter().map(|(_, edit)| edit).collect()
}

fn runs_in(case: &Case, statements: &[Statement<'_>], index: usize) -> bool {
    let statement = &statements[index];
    // These statements have no instruction of their own.
    let is_silent = || statement.has("^ pass|else") || statement.has("^ if True|False :");
    let previous = || statements[..index].iter().rposition(|it| it.indent.len() <= statement.indent.len());
    statement.tokens.iter().any(|it| case.lines.contains(&it.line))
        || is_silent() && previous().is_some_and(|it| runs_in(case, statements, it))
}

struct Judge<'a> {
    meter: &'a Meter,
    suite: &'a Suite,
    /// The runs that have refuted earlier edits. Trying them is much cheaper than a search.
    counterexamples: Vec<Case>,
}

impl Judge<'_> {
    async fn compile(&self, edit: &Edit) -> ProgramSource {
        self.meter.charge_for_reading(COMPILATION_COST).await;
        edit.apply(self.suite.program())
    }

    /// If the edited program passes the whole suite, returns how many of the passing runs it leaves exactly as they were.
    async fn screen(&self, edit: &Edit) -> Option<usize> {
        let (program, mut unchanged) = (self.compile(edit).await, 0);
        // Two short runs reject nearly all edits: the learner's own, and one that passes.
        let (own, other_failing) = self.suite.failing.split_at(1);
        let (shortest, other_passing) = self.suite.passing.split_at(self.suite.passing.len().min(1));
        for cases in [own, shortest, other_failing, other_passing] {
            for case in cases {
                let outcome = Some(case.try_program(self.meter, &program).await).filter(|it| !it.fails)?;
                unchanged += usize::from(outcome.digest == case.outcome.digest);
            }
        }
        Some(unchanged)
    }

    async fn survives_search(&mut self, edit: &Edit) -> bool {
        let program = &self.compile(edit).await;
        for case in &self.counterexamples {
            if case.try_program(self.meter, program).await.fails {
                return false;
            }
        }
        let Some(case) = self.suite.find_failure(self.meter, program).await else {
            // A search that the budget has cut short proves nothing.
            return self.meter.used() < self.meter.budget();
        };
        self.counterexamples.push(case);
        false
    }
}
