//! Guarantees that cannot be kept up with: an examination of everything told so far, made when there is nothing else to do,
//! and where that finds a break, of ever fewer events until the one is found that broke it.

use std::sync::Arc;

use crate::consistency::{self, Finding, Setting};
use crate::history::{History, Operation};
use crate::isolation::{self, Answer, Conventions, Goal, Model as Level};
use crate::judge::Verdict;
use crate::names::{Guarantee, ModelName};
use crate::story::Story;
use crate::txn;

/// So few events are looked at anew with each that comes.
const FEW: usize = 100;
/// How many steps an examination of levels of isolation may take in all.
const STEPS: u64 = 200_000_000;

/// An examination of the first events of a history.
enum Look {
    /// Whether there is one order of all operations.
    Order(Box<consistency::Examination>, History),
    Level(Box<isolation::Examination>, Level, History),
}

/// What came of it.
enum Found {
    Holds,
    Broken(Option<Story>),
    Open(String),
}

/// A guarantee, and what is known of it.
pub(super) struct Later {
    pub(super) guarantee: Guarantee,
    model: ModelName,
    /// So many events are known to keep it.
    held: usize,
    /// So many events, more than those, are known to break it; and the proof.
    broken: Option<(usize, Option<Story>)>,
    /// Of so many events nobody can tell, and why.
    open: Option<(usize, String)>,
    look: Option<(usize, Look)>,
}

impl Later {
    /// The guarantee, if a history of that model can be examined for it.
    pub(super) fn new(model: ModelName, guarantee: Guarantee) -> Option<Self> {
        let is_known = match model {
            _ if model.is_transactional() => level(guarantee).is_some(),
            // Transfers and audits are transactions on one object: one order of all of them is what serializability asks for.
            ModelName::Bank => matches!(
                guarantee,
                Guarantee::Sequential | Guarantee::StrongSessionSerializable | Guarantee::Serializable
            ),
            _ => guarantee == Guarantee::Sequential,
        };
        let (held, broken, open, look) = (0, None, None, None);
        is_known.then_some(Self { guarantee, model, held, broken, open, look })
    }

    /// Works for about so many steps on a history whose events were at these positions. `rests` says that nothing was told
    /// since the last time. Returns the steps left over, none if there is more to do.
    pub(super) fn work(&mut self, history: &History, positions: &[u64], rests: bool, steps: u64) -> u64 {
        let mut left = steps;
        while left > 0 {
            let Some((events, mut look)) = self.look.take() else {
                let tried = self.open.as_ref().map_or(self.held, |(events, _)| self.held.max(*events));
                let next = match &self.broken {
                    Some((broken, _)) if broken - self.held <= 1 || tried > self.held => return left,
                    Some((broken, _)) => (self.held + broken) / 2,
                    None if tried == positions.len() => return left,
                    // To begin anew takes a look at everything: it is due once nothing more comes, or much has come.
                    None if !rests && positions.len() > FEW && tried * 2 >= positions.len() => return 0,
                    None => positions.len(),
                };
                match self.look_at(history, positions[next - 1]) {
                    Ok(look) => self.look = Some((next, look)),
                    Err(why) => self.open = Some((next, why)),
                }
                left -= 1;
                continue;
            };
            match look.advance(left) {
                None => {
                    self.look = Some((events, look));
                    return 0;
                }
                Some(Found::Holds) => self.held = events,
                Some(Found::Broken(story)) => self.broken = Some((events, story)),
                Some(Found::Open(why)) => self.open = Some((events, why)),
            }
            left -= 1;
        }
        0
    }

    fn look_at(&self, history: &History, position: u64) -> Result<Look, String> {
        let mut then = history.as_of(position).with_refusals_as_reads();
        if !self.guarantee.is_of_sessions() {
            // Where processes have no say each operation is one of a process of its own.
            let apart = |one: &Operation| Operation { process: one.id, ..one.clone() };
            let operations = then.operations().iter().map(apart).collect();
            then = History::from_operations(operations).map_err(|wrong| wrong.to_string())?;
        }
        if let Some(level) = level(self.guarantee).filter(|_| self.model.is_transactional()) {
            // What repeatable read asks for besides is found by looking at all levels.
            let goal = if level == Level::RepeatableRead { Goal::All } else { Goal::One(level) };
            let transactions =
                Arc::new(txn::transactions(&then, self.model).map_err(|wrong| wrong.to_string())?);
            let examination = isolation::Examination::new(transactions, goal, STEPS);
            return Ok(Look::Level(Box::new(examination), level, then));
        }
        let asked = [Guarantee::Sequential];
        let examination = consistency::Examination::new(&then, self.model, &asked, &Setting::default());
        Ok(Look::Order(Box::new(examination), then))
    }

    /// How it stood right after the event at `position`.
    pub(super) fn verdict_at(&self, positions: &[u64], position: u64) -> Verdict {
        let events = positions.partition_point(|other| *other <= position);
        match &self.broken {
            Some((broken, _)) if broken - self.held <= 1 && events >= *broken => {
                Verdict::Broken { at: positions[broken - 1], key: None }
            }
            _ if events <= self.held => Verdict::Holds,
            _ => Verdict::NotDecided,
        }
    }

    /// Why nobody can tell.
    pub(super) fn doubt(&self) -> Option<&str> {
        self.open.as_ref().filter(|(events, _)| *events > self.held).map(|(_, why)| &**why)
    }

    /// Why it is broken.
    pub(super) fn story(&self) -> Option<&Story> {
        self.broken.as_ref()?.1.as_ref()
    }
}

impl Look {
    /// What was found, once it is.
    fn advance(&mut self, steps: u64) -> Option<Found> {
        match self {
            Look::Order(examination, history) => {
                let done = examination.advance(history, steps);
                done.then(|| match examination.finding(Guarantee::Sequential) {
                    Finding::Holds(_) => Found::Holds,
                    Finding::Broken(proof) => Found::Broken(proof.map(|proof| proof.story())),
                    Finding::Undecided(why) => Found::Open(why),
                })
            }
            Look::Level(examination, level, history) => {
                examination.advance(steps);
                Some(match examination.report()?.answer(*level) {
                    Answer::Holds(_) => Found::Holds,
                    Answer::Broken(finding) => {
                        let mut story = isolation::story(examination.history(), &finding);
                        for part in &mut story.proof {
                            let operation = &history.operations()[part.id as usize];
                            (part.id, part.lane) = (operation.id, operation.lane);
                            // The sentences call them by these names.
                            part.label =
                                format!("{} {}", part.name.as_deref().unwrap_or_default(), part.label);
                        }
                        Found::Broken(Some(story))
                    }
                    Answer::Undecided(reason) => Found::Open(reason.to_string()),
                })
            }
        }
    }
}

fn level(guarantee: Guarantee) -> Option<Level> {
    Level::promised_by(guarantee.name(), &Conventions::jepsen())
}
