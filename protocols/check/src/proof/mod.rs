//! Proofs: the smallest set of operations that shows that a guarantee is broken.
//!
//! # What "smallest" means
//! To *forget* an operation is to know no longer when it ran, after and before what of its session, and what it was told: it
//! may have happened at any time, or never. The needed operations of a [`Proof`] break the guarantee though every other one is
//! forgotten, and if any one of them is forgotten too it is kept again. Forgetting, unlike striking out, keeps the values that
//! others saw explainable: without the time of `write milk` a later read of milk is innocent, whereas with the write struck
//! out the read would be guilty alone. It only ever loosens, so a single pass over the operations finds a smallest set; of two
//! passes in different orders the smaller one counts.
//!
//! What failed did not happen, and that is not forgotten: whoever reads a proof takes it for granted. Only where nobody else
//! could have left what was seen, the failure is a part of the proof.
//!
//! To the needed operations are added, as *sources*, the writers of values that they saw, where these are not needed
//! themselves: when they ran does not matter, but a reader asks who wrote that.
//!
//! [`order`] finds the proof that there is no order of all operations, [`crate::consistency::Explain`] those of weaker
//! guarantees. Both work in slices; a trial that takes too long keeps its operation, and [`Proof::minimal`] says so.

mod order;

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::sync::Arc;

pub(crate) use order::Explain;

use crate::history::{Operation, Outcome};
use crate::judge::{known_call, open_call};
use crate::models::{Model, Offer};
use crate::names::{Guarantee, ModelName};
use crate::table;

/// Why one thing of the proof must come before another, or cannot be at all.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Because {
    /// The earlier one was answered before the later one began.
    Answered,
    /// The later one saw what the earlier one wrote.
    Saw,
    /// The later one replaced exactly what the earlier one wrote (a compare-and-set).
    Replaced,
    /// The later one saw the initial nothing.
    FoundNothing,
    /// The later one saw a value that nobody had written.
    NeverWritten,
    /// The later one did not happen, as its client was told.
    DidNotHappen,
}

/// One link of the proof.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Why {
    /// The operation that must come first, if it is one.
    pub earlier: Option<u64>,
    /// The operation this says something of.
    pub later: u64,
    /// What ties them.
    pub because: Because,
}

/// The proof that a guarantee is broken. [`Proof::story`] tells it.
#[derive(Clone, Debug, PartialEq)]
pub struct Proof {
    /// The guarantee.
    pub guarantee: Guarantee,
    /// Position of the event that broke it, of the last one where only the whole can be judged.
    pub at: u64,
    /// The key, where the history has keys and each is judged apart.
    pub key: Option<Arc<str>>,
    /// Whether there are several keys, so that sentences must name them.
    pub several_keys: bool,
    /// The operations of the proof as they stood at the break, by invocation: needed ones and sources.
    pub operations: Vec<Operation>,
    /// Ids of those that are only there because they wrote what a needed one saw.
    pub sources: Vec<u64>,
    /// How many operations had begun by then, where each key is judged apart of this key.
    pub of: u64,
    /// Whether forgetting any needed one was shown to mend it. Else some may be superfluous.
    pub minimal: bool,
    /// What ties the operations to each other, where an order of them all is asked for.
    pub whys: Vec<Why>,
    /// What the proof is counted by.
    pub(crate) figures: Figures,
    /// The model, if it is one of ours.
    pub model: Option<ModelName>,
}

/// What can be counted: what a counter may have shown, what a bank holds.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Figures {
    pub interval: Option<(i128, i128)>,
    pub total: Option<i128>,
}

impl Proof {
    /// The operations without which the guarantee would be kept.
    pub fn needed(&self) -> impl Iterator<Item = &Operation> {
        self.operations.iter().filter(|operation| !self.sources.contains(&operation.id))
    }
}

/// The search for a proof, in slices.
pub trait Explains: Send {
    /// Works for about so many steps; whether the proof is found.
    fn advance(&mut self, steps: u64) -> bool;

    /// The proof, once [`Self::advance`] is done.
    fn evidence(&self) -> Option<&Proof>;
}

/// How many pairs of operations [`Pool::helpers`] compares at most, so that one step stays short on a long history.
const MAX_COMPARISONS: usize = 10_000_000;

/// Of how many suspects a second pass is made.
const TWICE_MOST: usize = 200;

/// Which operations can be forgotten, one after another; as many at once as that goes well with.
#[derive(Clone, Debug)]
pub(crate) struct Reduction {
    pub(crate) keep: Vec<bool>,
    /// The order in which forgetting is tried, where the stretch tried now begins, and its length.
    order: Vec<u32>,
    start: usize,
    stretch: usize,
    /// Whether every question was answered.
    pub(crate) minimal: bool,
    /// All suspects, for a second pass; then what the first one left.
    again: Option<Vec<bool>>,
    first: Option<(Vec<bool>, bool)>,
}

impl Reduction {
    /// Of these suspects. Reads go first, and of each kind the oldest: what is left is writes, and near the break.
    pub(crate) fn new(keep: Vec<bool>, reads: impl Fn(usize) -> bool) -> Self {
        let mut order: Vec<u32> = (0..keep.len() as u32).filter(|at| keep[*at as usize]).collect();
        order.sort_by_cached_key(|at| (!reads(*at as usize), *at));
        let again = (3..=TWICE_MOST).contains(&order.len()).then(|| keep.clone());
        let stretch = order.len().div_ceil(2);
        Self { keep, order, start: 0, stretch, minimal: true, again, first: None }
    }

    fn in_stretch(&self) -> Range<usize> {
        self.start..(self.start + self.stretch).min(self.order.len())
    }

    /// Which operations to remember in the next trial; `None` once it is found which are needed. `size` says how many a reader
    /// is shown if these are kept.
    pub(crate) fn next(&mut self, size: impl Fn(&[bool]) -> usize) -> Option<Vec<bool>> {
        if self.start >= self.order.len() {
            let again = self.again.take().filter(|_| self.minimal && size(&self.keep) > 2);
            let Some(all) = again else {
                let first = self.first.take();
                let better = first.filter(|(keep, _)| !(self.minimal && size(&self.keep) < size(keep)));
                if let Some((keep, minimal)) = better {
                    (self.keep, self.minimal) = (keep, minimal);
                }
                return None;
            };
            // The other way round: the newest first, whatever they are.
            self.order = (0..all.len() as u32).rev().filter(|at| all[*at as usize]).collect();
            self.first = Some((std::mem::replace(&mut self.keep, all), self.minimal));
            (self.start, self.stretch) = (0, self.order.len().div_ceil(2));
        }
        let mut keep = self.keep.clone();
        for at in &self.order[self.in_stretch()] {
            keep[*at as usize] = false;
        }
        Some(keep)
    }

    /// What came of that trial: still broken, not, or nobody knows.
    pub(crate) fn tried(&mut self, broken: Option<bool>) {
        if broken == Some(true) {
            for at in self.order.drain(self.in_stretch()) {
                self.keep[at as usize] = false;
            }
            self.stretch *= 2;
        } else if self.in_stretch().len() > 1 {
            self.stretch = self.in_stretch().len() / 2;
        } else {
            self.minimal &= broken.is_some();
            self.start += 1;
            self.stretch = 1;
        }
    }
}

/// Operations as they stood at the break, with what each asked for and what it did or saw.
#[derive(Clone, Debug)]
pub(crate) struct Pool<M: Model> {
    pub(crate) model: M,
    pub(crate) operations: Vec<Operation>,
    pub(crate) known: Vec<Option<M::Call>>,
    pub(crate) open: Vec<Option<M::Call>>,
    /// What failed though somebody else could have left the same: nobody asks whether it happened after all.
    undone: Vec<bool>,
    /// So many had begun when the proof begins; and of them these were over.
    begun: usize,
    over: Vec<bool>,
}

impl<M: Model> Pool<M> {
    pub(crate) fn new(model: M, operations: Vec<Operation>) -> Self {
        let open: Vec<_> = operations.iter().map(|operation| open_call(&model, operation)).collect();
        let known = operations.iter().map(|operation| known_call(&model, operation)).collect();
        let leaves = |at: usize| match model.offers(open[at].as_ref()?) {
            Offer::Token(token) => Some((operations[at].key.as_ref(), token)),
            _ => None,
        };
        let failed = |at: &usize| operations[*at].outcome == Outcome::Failed;
        let left: BTreeSet<_> = (0..operations.len()).filter(|at| !failed(at)).filter_map(leaves).collect();
        let is_undone = |at: usize| failed(&at) && leaves(at).is_some_and(|by| left.contains(&by));
        let undone = (0..operations.len()).map(is_undone).collect();
        let over = vec![false; operations.len()];
        Self { model, operations, known, open, undone, begun: 0, over }
    }

    /// The proof begins at this position: of what was over by then nothing else is known.
    fn forget_over(&mut self, begins: u64) {
        self.begun = self.operations.partition_point(|operation| operation.invoked < begins);
        let answered = |one: &Operation| matches!(one.outcome, Outcome::Ok | Outcome::Failed);
        let over =
            |one: &Operation| answered(one) && one.completed.is_some_and(|completed| completed < begins);
        self.over = self.operations.iter().map(over).collect();
    }

    /// How many operations had begun when the proof begins, if there were any.
    fn over(&self) -> Option<usize> {
        (self.begun > 0).then_some(self.begun)
    }

    /// Only those for which `stays` says so.
    pub(crate) fn retain(&mut self, stays: &[bool]) {
        fn retain<T>(all: &mut Vec<T>, stays: &[bool]) {
            let mut stays = stays.iter();
            all.retain(|_| stays.next().copied().unwrap_or(false));
        }
        retain(&mut self.operations, stays);
        retain(&mut self.known, stays);
        retain(&mut self.open, stays);
        retain(&mut self.undone, stays);
        retain(&mut self.over, stays);
    }

    /// Whether an operation does nothing but look.
    pub(crate) fn reads(&self, at: usize) -> bool {
        self.open[at].as_ref().is_none_or(|call| self.model.is_pure(call))
    }

    /// Of the operations not in `keep`, those that could help one in it to happen, directly or through others.
    /// With `loose`, also those that could once some in `keep` are forgotten.
    pub(crate) fn helpers(&self, keep: &[bool], loose: bool) -> Vec<bool> {
        let mut helps = vec![false; self.operations.len()];
        // One of several that wait for the same stands for all.
        let mut seen = BTreeSet::new();
        let mut seers: Vec<(Option<&Arc<str>>, &M::Call)> = Vec::new();
        let mut add = |seers: &mut Vec<_>, at: usize, call| {
            let key = self.operations[at].key.as_ref();
            let need =
                self.model.needs(call).map_or_else(|| (false, table::hash_of(call)), |need| (true, need));
            if seen.insert((key, need)) {
                seers.push((key, call));
            }
        };
        for at in (0..keep.len()).filter(|at| keep[*at]) {
            for call in self.known[at].iter().chain(self.open[at].iter().filter(|_| loose)) {
                add(&mut seers, at, call);
            }
        }
        let asked = |at: &usize| !keep[*at] && !self.undone[*at] && !self.over[*at];
        // Only operations on the same key can help each other.
        let mut rest: BTreeMap<Option<&Arc<str>>, Vec<usize>> = BTreeMap::new();
        for at in (0..keep.len()).filter(asked) {
            rest.entry(self.operations[at].key.as_ref()).or_default().push(at);
        }
        let (mut next, mut compared) = (0, 0);
        while let Some((key, seer)) = seers.get(next).copied() {
            next += 1;
            let Some(rest) = rest.get_mut(&key) else { continue };
            compared += rest.len();
            rest.retain(|at| {
                let Some(call) = &self.open[*at] else { return false };
                // Counting too many as helpers keeps the proof valid, and only makes it harder to shrink.
                helps[*at] = match compared > MAX_COMPARISONS {
                    true => self.model.offers(call) != Offer::Nothing,
                    false => self.model.feeds(call, seer),
                };
                if helps[*at] {
                    add(&mut seers, *at, call);
                }
                !helps[*at] && compared <= MAX_COMPARISONS
            });
        }
        helps
    }

    /// Whether what one operation saw is what another one left there.
    pub(crate) fn wrote(&self, writer: usize, seer: usize) -> bool {
        let calls = self.open[writer].as_ref().zip(self.known[seer].as_ref());
        writer != seer
            && self.operations[writer].outcome != Outcome::Failed
            && self.operations[writer].key == self.operations[seer].key
            && calls.is_some_and(|(writer, seer)| self.model.wrote(writer, seer))
    }

    /// How many operations a reader is shown if these are needed.
    pub(crate) fn size(&self, keep: &[bool]) -> usize {
        let needed: Vec<usize> = (0..keep.len()).filter(|at| keep[*at]).collect();
        needed.len() + self.sources(&needed).len()
    }

    /// Writers of what the needed operations saw, where none of these wrote it.
    pub(crate) fn sources(&self, needed: &[usize]) -> BTreeSet<usize> {
        let mut sources: BTreeSet<usize> = BTreeSet::new();
        for seer in needed {
            if needed.iter().chain(&sources).any(|writer| self.wrote(*writer, *seer)) {
                continue;
            }
            let end = self.operations[*seer].completed.unwrap_or(u64::MAX);
            let wrote = |writer: &usize| self.wrote(*writer, *seer);
            let before = |writer: &usize| self.operations[*writer].invoked < end && wrote(writer);
            let all = || (0..self.operations.len()).rev();
            sources.extend(all().find(before).or_else(|| all().find(wrote)));
        }
        sources
    }
}
