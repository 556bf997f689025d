//! Linearizability by search, for any model: Wing and Gong 1993 with Lowe's memoised configurations and
//! just-in-time linearization (Lowe 2017), grown along with the history and run in slices.
//!
//! # The search
//! A *configuration* is a set of operations that took effect and the state after them. Only an answer can block: the operation
//! answered must be in the set. Then operations that had begun are put in, the answered one first, until it is in; where
//! nothing helps the search steps back and tries another order. What was reached once is not looked at again. If nothing
//! is left to be tried, the events taken up have no order.
//!
//! A configuration is known by the answer that blocks it, the operations in the set among those that were open
//! at that answer (all that were answered before are in the set, all that began later are not), and the state.
//!
//! # What is known when
//! Events are taken up as many at a time as were fed, and judged with all that is known then: a write that is
//! open may take effect, and if it fails later, the configurations in which it did are forgotten. If several
//! events taken up together have no order, searches over fewer of them find the one that broke it ([`exact`]): the
//! verdict is that of each prefix in turn.
//!
//! # Keeping it small
//! Of several orders that do the same one is enough, and where an answer ahead cannot be led to any more there is nothing to
//! look for.
//! - A read that is legal now is put in at once: it changes nothing, and later may be too late.
//! - Of operations that are just alike the one answered first goes first: exchanging them exchanges nothing else. Nor does it
//!   matter which of two goes first that do the same either way, unless somebody saw one without the other.
//! - A write, with all that only saw what it wrote, may stand right before any other write that took effect while they ran. So
//!   it is put in when it or one who saw it is answered, there or then; and earlier only for a swap.
//! - An operation that was never answered need not happen: it must help another. A configuration that has used up more of
//!   them than one that is the same otherwise is not looked at.
//! - What an open operation needs must be there, or be offered in time ([`crate::Model::needs`]). Where everything that can come
//!   before an answer only adds, there must not be too much already ([`crate::Model::leads_to`]). And what comes out in the
//!   order in which it was put in shows that order ([`turn`]).

mod calls;
mod exact;
mod explore;
mod tree;
mod turn;

use std::collections::BinaryHeap;
use std::mem::size_of;

use crate::history::Outcome;
use crate::models::Model;

use calls::Calls;
use exact::Exact;
use explore::Open;
use tree::{Tree, Tried};

const NONE: u32 = u32::MAX;

/// How far a search is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Progress {
    /// Some events are not judged yet: call `advance` again.
    NotDecided,
    /// There is an order of everything fed so far.
    Holds,
    /// There is none from the event at this position on.
    Broken {
        /// Position of the event.
        at: u64,
    },
}

#[derive(Clone, Copy, Debug)]
enum Event {
    Invoke { class: u32 },
    Complete { op: u32, at: u64, outcome: Outcome, class: u32 },
}

#[derive(Clone, Debug)]
struct Op {
    /// What it asked for, and what it did as far as that is known: see [`Calls`]. [`NONE`] if it did nothing.
    asked: u32,
    class: u32,
    /// How many answers there were when it began.
    begun: u32,
    /// Its answer, [`NONE`] if there is none.
    answer: u32,
}

/// An answer that an order must respect.
#[derive(Clone, Debug)]
struct Answer {
    op: u32,
    /// What the operation did.
    class: u32,
    /// How many answers there were when it began, and another one whose operation began then.
    begun: u32,
    alongside: u32,
    /// The number of its event.
    event: u32,
}

/// The search over one object. Operations are numbered from 0 in the order of their invocations.
#[derive(Clone, Debug)]
pub struct Search<M: Model> {
    calls: Calls<M>,
    events: Vec<Event>,
    /// How many events are taken up, and how many were when all of them were last in order.
    taken: u32,
    ordered: u32,
    fed: u32,
    /// Position of the first completion that is not known to hold.
    undecided: u64,
    ops: Vec<Op>,
    answers: Vec<Answer>,
    /// For each answer one whose operation began right before it.
    first_begun: Vec<u32>,
    /// When the first operation began that does not only add and was never answered.
    first_changer: u32,
    /// What may have been there at first.
    starts: Vec<u32>,
    /// The first answer that nobody can have led to.
    impossible: u32,
    open: Open,
    tree: Tree,
    /// The configurations that led to the last order, and how many of them were not looked at since.
    path: Vec<u32>,
    untried: usize,
    /// Those that are still to be looked at, by how far they are; and once that takes long also by how far they are less what
    /// they used up.
    furthest: BinaryHeap<(u32, u32)>,
    thriftiest: Option<BinaryHeap<(i64, u32)>>,
    /// How many candidates were tried since the events were last in order.
    steps: u64,
    /// The one that passed all answers.
    found: Option<u32>,
    /// The furthest answer that blocked since the events were last in order.
    reach: u32,
    /// The furthest one that was seen to block before it came.
    foreseen: u32,
    scratch: Vec<u32>,
    /// Whether to find the very event that broke it, and the search for it.
    finds_event: bool,
    /// So many bytes may be kept.
    most: u64,
    exact: Option<Box<Exact<M>>>,
    broken: Option<u64>,
}

impl<M: Model> Search<M> {
    /// A search over an empty history.
    pub fn new(model: M) -> Self {
        let mut calls = Calls::new(model);
        Self {
            starts: vec![calls.initial()],
            calls,
            events: Vec::new(),
            taken: 0,
            ordered: 0,
            fed: 0,
            undecided: u64::MAX,
            ops: Vec::new(),
            answers: Vec::new(),
            first_begun: vec![NONE],
            first_changer: NONE,
            impossible: NONE,
            open: Open::default(),
            tree: Tree::default(),
            path: Vec::new(),
            untried: 0,
            furthest: BinaryHeap::new(),
            thriftiest: None,
            steps: 0,
            found: None,
            reach: 0,
            foreseen: 0,
            scratch: Vec::new(),
            finds_event: true,
            most: u64::MAX,
            exact: None,
            broken: None,
        }
    }

    /// The same, but judged in hindsight: where there is no order, the position is that of the first answer before which
    /// everything breaks, seen with all that is known in the end.
    pub fn whole(model: M) -> Self {
        Self { finds_event: false, ..Self::new(model) }
    }

    /// The same, but it stops where it would keep more than so many bytes: [`Self::is_full`].
    #[must_use]
    pub fn within(mut self, bytes: u64) -> Self {
        self.allow(bytes);
        self
    }

    /// It may keep so many bytes from now on.
    pub fn allow(&mut self, bytes: u64) {
        self.most = bytes;
    }

    /// Whether it keeps all that it may: then it finds nothing more.
    pub fn is_full(&self) -> bool {
        self.kept() > self.most
    }

    /// The same, but what was there at first is one of these.
    #[must_use]
    pub fn after(mut self, states: Vec<M::State>) -> Self {
        self.starts = states.into_iter().map(|state| self.calls.number_of(state)).collect();
        self
    }

    /// An operation begins. `None` stands for one that means nothing to this search. Returns its number.
    pub fn invoke(&mut self, call: Option<M::Call>) -> u32 {
        let class = self.calls.class_of(call);
        self.events.push(Event::Invoke { class });
        self.fed += 1;
        self.fed - 1
    }

    /// The outcome of operation `op` becomes known at position `at`; `call` is what it did or saw, `None` if it
    /// surely did not happen.
    pub fn complete(&mut self, op: u32, at: u64, outcome: Outcome, call: Option<M::Call>) {
        let class = self.calls.class_of(call);
        self.events.push(Event::Complete { op, at, outcome, class });
        self.undecided = self.undecided.min(at);
    }

    /// What is decided so far.
    pub fn progress(&self) -> Progress {
        match self.broken {
            Some(at) => Progress::Broken { at },
            None if self.ordered as usize == self.events.len() => Progress::Holds,
            None => Progress::NotDecided,
        }
    }

    /// Position up to which (exclusive) the history is known to hold.
    pub fn decided_before(&self) -> u64 {
        if let Some(at) = self.broken {
            return at;
        }
        match &self.exact {
            Some(exact) => self.next_completion(exact.ordered()),
            None => self.undecided,
        }
    }

    /// Position of the first completion after so many events.
    fn next_completion(&self, events: u32) -> u64 {
        let completed = |event: &Event| match event {
            Event::Complete { at, .. } => Some(*at),
            Event::Invoke { .. } => None,
        };
        self.events[events as usize..].iter().find_map(completed).unwrap_or(u64::MAX)
    }

    /// How many bytes are kept.
    pub fn kept(&self) -> u64 {
        let each = size_of::<Op>() + size_of::<Answer>() + size_of::<u32>();
        let events = self.events.len() * size_of::<Event>() + self.ops.len() * each;
        let exact = self.exact.as_ref().map_or(0, |exact| exact.kept());
        events as u64 + self.calls.kept() + self.tree.kept() + exact
    }

    /// Works for about `steps` candidates.
    pub fn advance(&mut self, steps: u64) -> Progress {
        self.work(&mut { steps });
        self.progress()
    }

    /// As [`Self::advance`], counting `budget` down.
    pub fn work(&mut self, budget: &mut u64) {
        while *budget > 0 && self.broken.is_none() && !self.is_full() {
            *budget -= 1;
            if let Some(exact) = self.exact.take() {
                self.find_event(exact, budget);
            } else if self.ordered == self.taken {
                if self.taken as usize == self.events.len() {
                    return;
                }
                self.take_up();
                *budget = budget.saturating_sub(u64::from(self.taken - self.ordered) / 8);
            } else if let Some(last) = self.found.take() {
                if self.impossible == NONE {
                    self.keep_order(last);
                } else {
                    self.has_no_order();
                }
            } else if let Some(tried) = self.try_on() {
                *budget = budget.saturating_sub(tried + self.crowding());
            } else {
                self.has_no_order();
            }
        }
    }

    /// The order found so far, as operation numbers: a witness if the history holds.
    pub fn order(&self) -> Vec<u32> {
        // What was overwritten stands right before the last one that does not mind, with those who saw it.
        let mut order: Vec<u32> = Vec::new();
        let mut overwriting = 0;
        for number in &self.path {
            let node = self.tree.node(*number);
            let mut overwritten = Vec::new();
            if node.overwritten {
                overwritten.push(node.op);
            } else if node.op != NONE {
                if self.calls.class(self.ops[node.op as usize].class).blind {
                    overwriting = order.len();
                }
                order.push(node.op);
            }
            for answer in self.tree.seen_at(*number, &self.calls, &self.answers) {
                let Answer { op, class, .. } = self.answers[answer as usize];
                let list = if self.calls.is_legal(node.state, class) { &mut order } else { &mut overwritten };
                list.push(op);
            }
            let end = overwriting + overwritten.len();
            order.splice(overwriting..overwriting, overwritten);
            overwriting = end;
        }
        order
    }

    /// Takes up all events that were fed.
    fn take_up(&mut self) {
        let known = self.ops.len() as u32;
        // Configurations are as they were up to the first answer at which something new could be put in.
        let mut changed = NONE;
        for number in self.taken..self.events.len() as u32 {
            match self.events[number as usize] {
                Event::Invoke { class } => {
                    if class != NONE {
                        self.calls.asked(class);
                    }
                    self.ops.push(Op { asked: class, class, begun: self.answers.len() as u32, answer: NONE });
                }
                Event::Complete { op, outcome: Outcome::Ok | Outcome::Failed, class, .. } => {
                    let Op { asked, begun, .. } = self.ops[op as usize];
                    if op < known && asked != NONE {
                        self.calls.waits_no_more(asked, op);
                    }
                    changed = changed.min(begun);
                    self.ops[op as usize].class = class;
                    if class != NONE {
                        self.answer(op, number);
                    }
                }
                Event::Complete { .. } => {}
            }
        }
        self.taken = self.events.len() as u32;
        for (op, Op { class, answer, .. }) in self.ops.iter().enumerate().skip(known as usize) {
            if *answer == NONE && *class != NONE {
                self.calls.waits(*class, op as u32);
            }
        }
        let changers =
            self.calls.givers(NONE).map(|class| self.calls.class(class)).filter(|class| !class.adds);
        let begun =
            changers.filter_map(|class| class.unanswered.first()).map(|op| self.ops[*op as usize].begun);
        self.first_changer = begun.min().unwrap_or(NONE);
        self.begin_after(changed);
    }

    fn answer(&mut self, op: u32, event: u32) {
        let Op { class, begun, .. } = self.ops[op as usize];
        let number = self.answers.len() as u32;
        self.rewind_to(begun);
        let alongside = std::mem::replace(&mut self.first_begun[begun as usize], number);
        self.ops[op as usize].answer = number;
        self.calls.answered(class, begun, number);
        self.answers.push(Answer { op, class, begun, alongside, event });
        if self.impossible == NONE && self.calls.comes_from_nowhere(class, &self.starts) {
            self.impossible = number;
        }
        self.first_begun.push(NONE);
    }

    /// How many answers there are to be passed.
    fn end(&self) -> u32 {
        self.impossible.min(self.answers.len() as u32)
    }

    /// Goes on from what was in order, as far as that is as it was.
    fn begin_after(&mut self, changed: u32) {
        while self.path.last().is_some_and(|last| self.tree.node(*last).blocked >= changed) {
            self.path.pop();
        }
        let last = self.path.last().copied();
        self.tree.forget(last);
        self.furthest.clear();
        (self.thriftiest, self.steps) = (None, 0);
        self.untried = self.path.len();
        (self.reach, self.foreseen) = (0, 0);
        match last {
            Some(last) if self.tree.node(last).blocked == self.end() => self.found = Some(last),
            Some(_) => {}
            None => self.begin(),
        }
    }

    /// The next configuration to go on from; where all those reached are done, one of the last order.
    fn next(&mut self, thrifty: bool) -> Option<u32> {
        while self.furthest.is_empty() && self.untried > 0 {
            self.untried -= 1;
            let number = self.path[self.untried];
            let node = &mut self.tree.nodes[number as usize];
            // What takes things out may have begun since.
            (node.tried, node.behind, node.last) = (Tried::None, 0, None);
            if self.tree.remember(number, &self.calls, &self.answers) {
                self.wait(number);
            }
        }
        let furthest = self.furthest.peek()?.1;
        let next = match &self.thriftiest {
            Some(thriftiest) if thrifty => thriftiest.peek().map_or(furthest, |(_, number)| *number),
            _ => furthest,
        };
        // It stays until all its ways on were tried.
        if self.tree.node(next).tried != Tried::None {
            if furthest == next {
                self.furthest.pop();
            }
            if let Some(thriftiest) = &mut self.thriftiest
                && thriftiest.peek().is_some_and(|(_, number)| *number == next)
            {
                thriftiest.pop();
            }
        }
        Some(next)
    }

    /// All that was taken up has an order, which ends with this configuration.
    fn keep_order(&mut self, last: u32) {
        self.ordered = self.taken;
        self.undecided = self.next_completion(self.taken);
        let mut order = Vec::new();
        let mut next = last;
        let shared = loop {
            match self.path.binary_search(&next) {
                Ok(shared) => break shared + 1,
                Err(_) if next == NONE => break 0,
                Err(_) => order.push(next),
            }
            next = self.tree.node(next).before;
        };
        self.path.truncate(shared);
        self.path.extend(order.into_iter().rev());
    }
}
