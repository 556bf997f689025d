//! The proof that no order of the operations explains every answer.
//!
//! Where zones found the break, at most a handful of operations are suspects and this is immediate. Where the general search
//! found it, each step of the reduction is a search of its own.
//!
//! In a long history of cells whose values are written again and again, whoever asks why 22 was not there in the end would have to
//! be told what became of every 22. So first it is found from which operation on the history breaks, whatever was there when
//! that one began. Of the operations that were over by then nobody need know more than that.

use std::collections::BTreeSet;
use std::sync::Arc;

use super::{Because, Explains, Figures, Pool, Proof, Reduction, Why};
use crate::history::{Operation, Outcome};
use crate::judge::events_of;
use crate::linearizable::search::{Progress, Search};
use crate::models::{Model, Offer};
use crate::names::Guarantee;

/// A proof of so many operations needs no plainer one.
const PLAIN: usize = 3;

/// So many operations are remembered whole.
const SHORT: usize = 32;

/// Candidates that all searches together may try, each the dearer the more operations there are to choose from. A search that
/// takes an eighth of what is left leaves its question open: so hard questions do not keep a reader waiting, and easy ones are
/// asked all the same.
const STEPS: u64 = 2_400_000;

/// Bytes that it may keep.
const TRIAL_BYTES: u64 = 500_000_000;

/// The search for the proof, in slices.
#[derive(Clone, Debug)]
pub(crate) struct Explain<M: Model> {
    at: u64,
    key: Option<Arc<str>>,
    several_keys: bool,
    of: u64,
    /// The operations that matter.
    pool: Pool<M>,
    reduction: Reduction,
    /// Where it is still asked from which operation on the history breaks: it does from the first of these, and not from the
    /// second; and how far before that the next one is tried.
    since: Option<(usize, usize, usize)>,
    trial: Option<(Box<Search<M>>, u64)>,
    /// How many candidates may still be tried.
    left: u64,
    /// How many bytes one trial may keep.
    memory: u64,
    /// What was found first, and whether it was also asked what came before that.
    first: Option<Proof>,
    looked_before: bool,
    proof: Option<Proof>,
}

impl<M: Model> Explains for Explain<M> {
    fn evidence(&self) -> Option<&Proof> {
        self.proof.as_ref()
    }

    fn advance(&mut self, steps: u64) -> bool {
        let mut left = steps;
        while self.proof.is_none() && left > 0 {
            left -= 1;
            let Some((mut search, spent)) = self.trial.take() else {
                if let Some(since) = self.since {
                    self.look_back(since);
                    continue;
                }
                match self.reduction.next(|keep| self.pool.size(keep)) {
                    None => self.conclude(),
                    Some(keep) => {
                        left = left.saturating_sub(self.pool.operations.len() as u64);
                        self.trial = Some((Box::new(self.search(&keep)), 0));
                    }
                }
                continue;
            };
            let before = left;
            search.work(&mut left);
            let spent = spent + (before - left) * (1 + self.pool.operations.len().min(SHORT * 4) as u64 / 8);
            let broken = match search.progress() {
                Progress::NotDecided if spent < self.left / 8 && !search.is_full() => {
                    self.trial = Some((search, spent));
                    continue;
                }
                Progress::NotDecided => None,
                Progress::Holds => Some(false),
                Progress::Broken { .. } => Some(true),
            };
            self.left = self.left.saturating_sub(spent);
            match self.since {
                Some(since) => self.looked_back(since, broken == Some(true)),
                None => self.reduction.tried(broken),
            }
        }
        self.proof.is_some()
    }
}

impl<M: Model> Explain<M> {
    pub(crate) fn new(
        model: M,
        at: u64,
        key: Option<Arc<str>>,
        several_keys: bool,
        operations: Vec<Operation>,
        suspects: Option<Vec<u32>>,
    ) -> Self {
        let of = operations.len() as u64;
        let mut keep = vec![suspects.is_none(); operations.len()];
        suspects.into_iter().flatten().for_each(|suspect| keep[suspect as usize] = true);
        let mut pool = Pool::new(model, operations);
        // Besides the suspects stays what could have written the values they saw. What failed to write such a value is a
        // suspect too: forgotten, it might have happened.
        let helps = loop {
            let helps = pool.helpers(&keep, true);
            let failed = |at: &usize| helps[*at] && pool.operations[*at].outcome == Outcome::Failed;
            let failed: Vec<usize> = (0..keep.len()).filter(failed).collect();
            if failed.is_empty() {
                break helps;
            }
            failed.into_iter().for_each(|at| keep[at] = true);
        };
        let stays: Vec<bool> = keep.iter().zip(helps).map(|(keep, helps)| *keep || helps).collect();
        pool.retain(&stays);
        let keep = keep.into_iter().zip(stays).filter(|(_, stays)| *stays).map(|(keep, _)| keep).collect();
        let reduction = Reduction::new(keep, |at| pool.reads(at));
        let length = pool.operations.len();
        let mut explain = Self {
            at,
            key,
            several_keys,
            of,
            pool,
            reduction,
            since: None,
            trial: None,
            left: STEPS,
            memory: TRIAL_BYTES,
            first: None,
            looked_before: false,
            proof: None,
        };
        if length > SHORT
            && explain.reduction.keep.iter().all(|keep| *keep)
            && explain.states_before(length).is_some()
        {
            explain.since = Some((0, length, 1));
        }
        explain
    }

    /// Limits each trial to `bytes` of memory.
    pub(crate) fn within(self, bytes: u64) -> Self {
        Self { memory: bytes.min(TRIAL_BYTES), ..self }
    }

    /// What the cell may have held when an operation began, whatever had been done: of values that nobody asks for any one stands
    /// for all. `None` where that cannot be said.
    fn states_before(&self, since: usize) -> Option<Vec<M::State>> {
        let Pool { model, operations, known, open, .. } = &self.pool;
        let wanted: BTreeSet<u64> =
            known.iter().skip(since).flatten().filter_map(|call| model.needs(call)).collect();
        let (mut states, mut seen) = (vec![model.initial()], BTreeSet::new());
        let began =
            (0..since).filter(|at| !self.pool.reads(*at) && operations[*at].outcome != Outcome::Failed);
        for call in began.filter_map(|at| open[at].as_ref()) {
            let state = model.left_by(call)?;
            let token = match model.offers(call) {
                Offer::Token(token) if wanted.contains(&token) => Some(token),
                _ => None,
            };
            if seen.insert(token) {
                states.push(state);
            }
        }
        Some(states)
    }

    /// Remembers only what began from an operation on.
    fn remember_since(&mut self, since: usize) {
        let begun = self.pool.operations.get(since).map_or(u64::MAX, |first| first.invoked);
        self.pool.forget_over(begun);
        let keep = (0..self.pool.operations.len()).map(|at| at >= since).collect();
        self.reduction = Reduction::new(keep, |at| self.pool.reads(at));
    }

    /// Asks whether the history breaks from some operation on, or if it is known from which, goes on to the others.
    fn look_back(&mut self, (breaks, holds, step): (usize, usize, usize)) {
        if holds - breaks <= 1 {
            self.since = None;
            self.remember_since(breaks);
            return;
        }
        let since = holds.saturating_sub(step).max((breaks + holds) / 2);
        self.remember_since(since);
        let keep = self.reduction.keep.clone();
        self.trial = Some((Box::new(self.search(&keep)), 0));
    }

    /// What came of it.
    fn looked_back(&mut self, (breaks, holds, step): (usize, usize, usize), broken: bool) {
        let since = holds.saturating_sub(step).max((breaks + holds) / 2);
        self.since = Some(if broken { (since, holds, step) } else { (breaks, since, step * 2) });
    }

    /// The search for an order of the kept operations, all others forgotten.
    fn search(&self, keep: &[bool]) -> Search<M> {
        let Pool { operations, known, open, .. } = &self.pool;
        let mut search = Search::whole(self.pool.model.clone()).within(self.memory);
        if let Some(since) = self.pool.over() {
            search = search.after(self.states_before(since).unwrap_or_default());
        }
        let helps = self.pool.helpers(keep, false);
        for at in (0..keep.len()).filter(|at| helps[*at]) {
            let forgotten = search.invoke(open[at].clone());
            search.complete(forgotten, 0, Outcome::Unknown, None);
        }
        let kept: Vec<usize> = (0..keep.len()).filter(|at| keep[*at]).collect();
        let mut numbers = vec![0; kept.len()];
        for (at, number, completes) in events_of(kept.iter().map(|at| &operations[*at])) {
            let place = kept[number as usize];
            if completes {
                let outcome = operations[place].outcome;
                search.complete(numbers[number as usize], at, outcome, known[place].clone());
            } else {
                numbers[number as usize] = search.invoke(open[place].clone());
            }
        }
        search
    }

    /// It is known which operations are needed. If they are many, what came shortly before may make the plainer reason.
    fn conclude(&mut self) {
        let proof = self.proof_of_kept();
        let shorter = self.first.take().filter(|first| first.operations.len() <= proof.operations.len());
        match self.pool.over() {
            Some(begun) if shorter.is_none() && proof.operations.len() > PLAIN && !self.looked_before => {
                self.looked_before = true;
                self.first = Some(proof);
                self.remember_since(begun.saturating_sub(SHORT / 2));
            }
            _ => self.proof = Some(shorter.unwrap_or(proof)),
        }
    }

    fn proof_of_kept(&self) -> Proof {
        let Self { pool, reduction, .. } = self;
        let needed: Vec<usize> = (0..reduction.keep.len()).filter(|at| reduction.keep[*at]).collect();
        let sources = pool.sources(&needed);
        let members: BTreeSet<usize> = needed.into_iter().chain(sources.iter().copied()).collect();
        let members: Vec<usize> = members.into_iter().collect();
        Proof {
            guarantee: Guarantee::Linearizable,
            at: self.at,
            key: self.key.clone(),
            several_keys: self.several_keys,
            operations: members.iter().map(|at| pool.operations[*at].clone()).collect(),
            sources: sources.iter().map(|at| pool.operations[*at].id).collect(),
            of: self.of,
            minimal: reduction.minimal,
            whys: self.whys(&members),
            figures: Figures::default(),
            model: pool.model.known_as(),
        }
    }

    fn whys(&self, members: &[usize]) -> Vec<Why> {
        let mut whys = Vec::new();
        let of = |at: &usize| &self.pool.operations[*at];
        for later in members {
            let op = of(later);
            let before: Vec<&Operation> =
                members.iter().map(of).filter(|earlier| earlier.precedes(op)).collect();
            for earlier in &before {
                if !before.iter().any(|between| earlier.precedes(between)) {
                    whys.push(Why { earlier: Some(earlier.id), later: op.id, because: Because::Answered });
                }
            }
            whys.extend(self.origin(members, *later));
        }
        whys
    }

    /// Where the value that an operation saw came from.
    fn origin(&self, members: &[usize], later: usize) -> Option<Why> {
        let Pool { model, operations, known, open, .. } = &self.pool;
        let because = |because, earlier| Some(Why { earlier, later: operations[later].id, because });
        let Some(call) = &known[later] else { return because(Because::DidNotHappen, None) };
        model.needs(call)?;
        if let Some(writer) = members.iter().find(|writer| self.pool.wrote(**writer, later)) {
            let replaced = if model.uses_up(call) { Because::Replaced } else { Because::Saw };
            return because(replaced, Some(operations[*writer].id));
        }
        if model.step(&model.initial(), call).is_some() {
            return because(Because::FoundNothing, None);
        }
        let feeds = |writer: usize| {
            let happened = writer != later && operations[writer].outcome != Outcome::Failed;
            happened && open[writer].as_ref().is_some_and(|writer| model.feeds(writer, call))
        };
        if (0..operations.len()).any(feeds) { None } else { because(Because::NeverWritten, None) }
    }
}
