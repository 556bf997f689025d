//! What may come next in a configuration.

use std::collections::VecDeque;

use smallvec::SmallVec;

use super::tree::{Node, Tried};
use super::turn::{Last, Turn};
use super::{Answer, NONE, Search};
use crate::models::Model;

/// How many answers a configuration looks ahead.
const AHEAD: usize = 16;

/// So many candidates are tried going on from whatever came furthest; then in turns also from what came far and used up little.
/// And so many make a turn.
const PATIENCE: u64 = 4_096;
const TURN: u64 = 256;

/// One operation used up that was never answered is worth so many answers.
const WORTH: i64 = 8;

/// Stands for any operation that does not mind what was there: see [`Node::unseen`].
const BLIND: u32 = NONE - 1;

/// The operations that are open when an answer comes, and are answered then or later: by their answers, in that order.
#[derive(Clone, Debug, Default)]
pub(super) struct Open {
    /// So many answers were looked at: the one that comes is the last of them.
    entered: u32,
    /// Those that leave things as they are, and the others.
    seers: VecDeque<u32>,
    pub doers: VecDeque<u32>,
}

impl<M: Model> Search<M> {
    /// Looks at what is open when the last of the first so many answers comes. It costs what lies between.
    pub(super) fn look_at(&mut self, first: u32) {
        let Self { open: Open { entered, seers, doers }, answers, first_begun, calls, .. } = self;
        let is_pure = |answer: u32| calls.class(answers[answer as usize].class).pure;
        while *entered < first {
            for list in [&mut *seers, &mut *doers] {
                if list.front().is_some_and(|next| *next < *entered) {
                    list.pop_front();
                }
            }
            let mut next = first_begun[*entered as usize];
            while next != NONE {
                let list = if is_pure(next) { &mut *seers } else { &mut *doers };
                list.insert(list.partition_point(|other| *other < next), next);
                next = answers[next as usize].alongside;
            }
            *entered += 1;
        }
        let mut some_began = false;
        while *entered > first {
            *entered -= 1;
            some_began |= first_begun[*entered as usize] != NONE;
            if let Some(passed) = entered.checked_sub(1) {
                if is_pure(passed) { &mut *seers } else { &mut *doers }.push_front(passed);
            }
        }
        if some_began {
            for list in [seers, doers] {
                list.retain(|answer| answers[*answer as usize].begun < first);
            }
        }
    }

    /// Moves back to `first` answers if more than that have been looked at.
    pub(super) fn rewind_to(&mut self, first: u32) {
        self.look_at(first.min(self.open.entered));
    }

    /// The extra steps that one try costs when very many operations are open, because it compares them in pairs.
    pub(super) fn crowding(&self) -> u64 {
        ((self.open.seers.len() + self.open.doers.len()) as u64 / 64).pow(2)
    }
}

/// What may be put in next.
#[derive(Clone, Copy, Debug)]
struct Candidate {
    op: u32,
    class: u32,
    /// Its answer, [`NONE`] if it was never answered.
    answer: u32,
    overwritten: bool,
}

impl<M: Model> Search<M> {
    /// Begins where nothing happened.
    pub(super) fn begin(&mut self) {
        for start in self.starts.clone() {
            self.arrive(Node::root(start), NONE, NONE, None);
        }
    }

    /// Tries something. Returns how much, or none if there is nothing left.
    pub(super) fn try_on(&mut self) -> Option<u64> {
        let thrifty = self.steps >= PATIENCE && (self.steps / TURN).is_multiple_of(2);
        if thrifty && self.thriftiest.is_none() {
            let thriftiest = self.furthest.iter().map(|(_, number)| (self.thrift(*number), *number));
            self.thriftiest = Some(thriftiest.collect());
        }
        let next = self.next(thrifty)?;
        let tried = self.tree.node(next).tried;
        let first = tried == Tried::None;
        if tried == Tried::All || first && self.tree.is_beaten(next, next) {
            self.tree.nodes[next as usize].tried = Tried::All;
            self.steps += 1;
            return Some(0);
        }
        self.tree.nodes[next as usize].tried = if first { Tried::First } else { Tried::All };
        if first && self.puts_in_next(next) {
            self.steps += 1;
            return Some(1);
        }
        let mut candidates = self.candidates(next);
        if !first {
            candidates.reverse();
        }
        for one in &candidates {
            if self.put_in(next, *one).is_some() && first {
                break;
            }
        }
        let count = candidates.len() as u64;
        self.steps += 1 + count;
        Some(count)
    }

    /// Puts in the operation answered next, if that is possible: mostly it is the best way on.
    fn puts_in_next(&mut self, number: u32) -> bool {
        let node = self.tree.node(number);
        let (overwrites, goal) = (node.overwrites, node.blocked);
        let Answer { op, class, begun, .. } = self.answers[goal as usize];
        let next = Candidate { op, class, answer: goal, overwritten: false };
        let known = self.calls.class(class);
        if known.pure || self.calls.has_line || self.comes_too_late(&next, node) {
            return false;
        }
        let over = known.blind && begun < overwrites && !self.is_seen_next(number, class);
        self.put_in(number, Candidate { overwritten: over, ..next }).is_some()
    }

    /// How far a configuration is, less what it used up.
    fn thrift(&self, number: u32) -> i64 {
        let node = self.tree.node(number);
        i64::from(node.blocked) - WORTH * i64::from(self.tree.uses(node.used))
    }

    /// A configuration waits to be looked at.
    pub(super) fn wait(&mut self, number: u32) {
        self.furthest.push((self.tree.node(number).blocked, number));
        let thrift = self.thrift(number);
        self.thriftiest.iter_mut().for_each(|thriftiest| thriftiest.push((thrift, number)));
    }

    /// What may come next, the most promising first: the operation answered next, those that help it, all others.
    fn candidates(&mut self, number: u32) -> Vec<Candidate> {
        self.look_at(self.tree.node(number).blocked + 1);
        let node = self.tree.node(number);
        let ahead = self.tree.ahead(node);
        let Self { open, answers, calls, .. } = &*self;
        let goal = &answers[node.blocked as usize];
        let is_left = |answer: &&u32| ahead.binary_search(answer).is_err();
        let class_of = |answer: &u32| answers[*answer as usize].class;
        let doers: SmallVec<[u32; AHEAD]> = open.doers.iter().filter(is_left).copied().collect();
        let seers: SmallVec<[u32; AHEAD]> = open.seers.iter().filter(is_left).map(class_of).collect();
        let doing: SmallVec<[u32; AHEAD]> = doers.iter().map(class_of).collect();
        let (wanted, helping) = self.wanted(goal.class, &doing, &seers);

        // What is possible whenever it comes need not come before it matters.
        let matters = |one: u32| {
            let mut others = seers.iter().chain(&doing).chain(&helping);
            others.any(|other| calls.bears_on(one, *other))
        };
        let due = |class: u32| match calls.class(class) {
            known if known.commutes => matters(class),
            known => !known.blind || wanted.iter().any(|(token, now)| *now && calls.offers(class, *token)),
        };
        let answered = doers.iter().map(|answer| {
            let Answer { op, class, .. } = answers[*answer as usize];
            Candidate { op, class, answer: *answer, overwritten: false }
        });
        let can_come = |class: &&u32| calls.class(**class).blind || calls.is_legal(node.state, **class);
        let lost = helping.iter().filter(can_come).filter_map(|class| {
            let op = *calls.class(*class).unanswered.get(self.tree.uses_of(*class, node.used))?;
            let begun = self.ops[op as usize].begun <= node.blocked;
            begun.then_some(Candidate { op, class: *class, answer: NONE, overwritten: false })
        });
        let all: SmallVec<[Candidate; AHEAD]> = answered.chain(lost).collect();

        let mut found: Vec<Candidate> = Vec::new();
        let mut add = |one: Candidate| {
            let alike = |other: &Candidate| (other.class, other.overwritten) == (one.class, one.overwritten);
            if !found.iter().any(alike) {
                found.push(one);
            }
        };
        let is_goal = |one: &&Candidate| one.answer == node.blocked;
        let needed = calls.class(goal.class).needs;
        let helps = |one: &&Candidate| calls.offers(one.class, needed);
        // What was there only until the last one that does not mind, for those who saw it.
        let seen = calls.class(goal.class).pure && goal.begun < node.overwrites;
        for one in all.iter().filter(|one| is_goal(one) || seen && helps(one)) {
            if calls.class(one.class).blind && self.ops[one.op as usize].begun < node.overwrites {
                add(Candidate { overwritten: true, ..*one });
            }
        }
        let (next, others): (Vec<&Candidate>, Vec<&Candidate>) = all
            .iter()
            .filter(|one| is_goal(one) || due(one.class))
            .partition(|one| is_goal(one) || helps(one));
        next.into_iter().chain(others).for_each(|one| add(*one));
        found.retain(|one| one.overwritten || !self.comes_too_late(one, node));
        if calls.has_line {
            // What comes out first is put in first.
            found.sort_by_key(|one| match self.turn(one.class, node, ahead) {
                Some(turn) => turn.before,
                None if one.answer == node.blocked => 0,
                None => NONE,
            });
        }

        if let [over, live, ..] = found.as_slice()
            && over.overwritten
            && over.op == live.op
            && self.is_seen_next(number, live.class)
        {
            found.swap(0, 1);
        }
        found
    }

    /// What those need that are still to come (nothing in particular is [`NONE`]), and whether a write of it must come now:
    /// what only seers need may still be put in when they are answered. And the classes of operations that were never
    /// answered and would help: others need not happen.
    fn wanted(&self, goal: u32, doing: &[u32], seers: &[u32]) -> (Vec<(u32, bool)>, Vec<u32>) {
        let calls = &self.calls;
        let mut wanted: Vec<(u32, bool)> = Vec::new();
        let want = |wanted: &mut Vec<(u32, bool)>, class: u32, now: bool| {
            let class = calls.class(class);
            let known = wanted.iter().any(|(token, then)| *token == class.needs && (*then || !now));
            if !known && !class.blind && !class.commutes {
                wanted.push((class.needs, now));
            }
        };
        doing.iter().chain([&goal]).for_each(|class| want(&mut wanted, *class, true));
        seers.iter().for_each(|class| want(&mut wanted, *class, false));
        let mut helping: Vec<u32> = Vec::new();
        let mut at = 0;
        while let Some((token, now)) = wanted.get(at).copied() {
            at += 1;
            for class in calls.givers(token).filter(|class| now || !calls.class(*class).blind) {
                want(&mut wanted, class, true);
                helping.push(class);
            }
        }
        helping.sort_unstable();
        helping.dedup();
        let helps = |class: &u32| seers.iter().chain(doing).any(|other| calls.helps(*class, *other));
        helping.retain(|class| !calls.class(*class).commutes || helps(class));
        (wanted, helping)
    }

    /// Whether the operation need not come right after the last one, which nobody saw yet: it replaces what that one did; or
    /// the two may as well come the other way round, and this one is answered earlier.
    fn comes_too_late(&self, one: &Candidate, node: &Node) -> bool {
        let Some(last) = self.ops.get(node.unseen as usize) else {
            return node.unseen == BLIND && self.calls.class(one.class).blind;
        };
        let before = self.tree.node(node.before).state;
        (one.answer, one.class) < (last.answer, last.class)
            && self.calls.may_swap((before, node.state), last.class, one.class)
    }

    /// Whether what a class leaves is seen before what is there now: then it was not overwritten.
    fn is_seen_next(&mut self, number: u32, class: u32) -> bool {
        let Node { blocked, state, .. } = *self.tree.node(number);
        let after = self.calls.step(state, class);
        let ahead = self.tree.ahead(self.tree.node(number));
        let next = self.answers.iter().enumerate().skip(blocked as usize).take(AHEAD);
        for (place, answer) in next {
            if !self.calls.class(answer.class).pure || ahead.binary_search(&(place as u32)).is_ok() {
                continue;
            }
            if self.calls.is_legal(state, answer.class) {
                return false;
            }
            if after.is_some_and(|after| self.calls.is_legal(after, answer.class)) {
                return true;
            }
        }
        false
    }

    /// The configuration after one more operation, if it can happen and leads to something new.
    fn put_in(&mut self, number: u32, one: Candidate) -> Option<u32> {
        let Node { blocked, state: old, .. } = *self.tree.node(number);
        let Candidate { op, class, answer, overwritten } = one;
        let mut node =
            Node { before: number, op, overwritten, tried: Tried::None, ..self.tree.node(number).clone() };
        let after = self.calls.step(old, class)?;
        let before = self.tree.node(number);
        if overwritten {
            if answer != blocked && !self.calls.is_legal(after, self.answers[blocked as usize].class) {
                return None;
            }
        } else {
            let class = self.calls.class(class);
            if after == old && answer == NONE && !class.blind {
                return None;
            }
            let (is_next, begun) = (answer == blocked, self.ops[op as usize].begun);
            node.state = after;
            node.unseen = match is_next {
                _ if class.blind && (!is_next || begun < node.overwrites && after != old) => BLIND,
                false => op,
                _ => NONE,
            };
            if class.blind {
                node.overwrites = blocked + 1;
            }
            if self.calls.takes_anything(one.class) {
                // Perhaps it took the last one.
                node.last = None;
            }
            if let Some(turn) = self.turn(one.class, before, self.tree.ahead(before)) {
                if turn.before < node.behind {
                    self.foreseen = self.foreseen.max(turn.before);
                    return None;
                }
                if turn.could_come_earlier(op, begun, before, self.tree.ahead(before)) {
                    return None;
                }
                node.behind = node.behind.max(turn.after);
                let Turn { before: taken, is_only, is_known, .. } = turn;
                node.last = is_only.then_some(Last { taken, is_known, op, at: blocked });
            }
        }
        let lost = if answer == NONE { class } else { NONE };
        self.arrive(node, answer, lost, overwritten.then_some(after))
    }

    /// Puts in what is seen now, and passes all answers whose operations are in the set. None if that leads to nothing new.
    /// Where the operation was overwritten, `shown` is what was there until then.
    fn arrive(&mut self, mut node: Node, answer: u32, lost: u32, shown: Option<u32>) -> Option<u32> {
        let mut ahead = std::mem::take(&mut self.scratch);
        ahead.clear();
        let mut began = 0;
        if let Some(before) = self.tree.nodes.get(node.before as usize) {
            began = before.blocked;
            ahead.extend_from_slice(self.tree.ahead(before));
        }
        if answer != NONE {
            ahead.insert(ahead.partition_point(|other| *other < answer), answer);
        }
        if let Some(shown) = shown {
            self.look_at(node.blocked + 1);
            self.see(shown, node.overwrites, &mut ahead);
        }
        let mut seen = false;
        loop {
            let passed =
                ahead.iter().zip(node.blocked..).take_while(|(answer, next)| *answer == next).count();
            ahead.drain(..passed);
            node.blocked += passed as u32;
            if node.blocked == self.end() {
                break;
            }
            self.look_at(node.blocked + 1);
            if !self.see(node.state, NONE, &mut ahead) {
                break;
            }
            seen = true;
        }
        // A write for seers alone would not have had to come yet.
        if seen && (node.unseen != BLIND || node.blocked > began) {
            node.unseen = NONE;
        }
        let is_done = node.blocked == self.end();
        self.reach = self.reach.max(node.blocked);
        let hopeless = if is_done { None } else { self.blocks_ahead(&node, &ahead) };
        let number = match hopeless {
            Some(answer) => {
                self.foreseen = self.foreseen.max(answer);
                None
            }
            None => {
                if lost != NONE {
                    node.used = self.tree.use_up(lost, node.used);
                }
                self.tree.add(node, &ahead, &self.calls, &self.answers)
            }
        };
        self.scratch = ahead;
        number.into_iter().for_each(|number| self.wait(number));
        if is_done && number.is_some() {
            self.found = number;
        }
        number
    }

    /// Puts in the open operations that see a state, of those that began before so many answers. Whether there are any.
    fn see(&self, state: u32, before: u32, ahead: &mut Vec<u32>) -> bool {
        let known = ahead.len();
        for answer in &self.open.seers {
            let Answer { class, begun, .. } = self.answers[*answer as usize];
            if begun < before
                && ahead[..known].binary_search(answer).is_err()
                && self.calls.is_legal(state, class)
            {
                ahead.push(*answer);
            }
        }
        ahead[..].sort_unstable();
        ahead.len() > known
    }

    /// An answer ahead that can no longer be led to, if there is one.
    fn blocks_ahead(&self, node: &Node, ahead: &[u32]) -> Option<u32> {
        let too_much = || self.calls.grows.then(|| self.has_too_much(node, ahead)).flatten();
        self.misses_turn(node, ahead).or_else(|| self.lacks_something(node, ahead)).or_else(too_much)
    }

    /// An open operation that needs what is not there, and nobody will offer in time.
    fn lacks_something(&self, node: &Node, ahead: &[u32]) -> Option<u32> {
        let Self { calls, answers, open, .. } = self;
        let class = |answer: &u32| answers[*answer as usize].class;
        let left = |answer: &&u32| ahead.binary_search(answer).is_err();
        let doers = open.doers.iter().filter(left);
        let needy_doers = if calls.doers_need { Some(doers.clone()) } else { None };
        let mut needy = open.seers.iter().filter(left).chain(needy_doers.into_iter().flatten());
        let found = needy.find(|answer| {
            let needed = calls.class(class(answer)).needs;
            needed != NONE
                && !calls.begins_to_offer(needed, node.blocked, **answer)
                && !doers.clone().any(|other| other != *answer && calls.offers(class(other), needed))
                && calls.givers(needed).next().is_none()
                && !calls.is_legal(node.state, class(answer))
        });
        found.copied()
    }

    /// One of the next answers before which nothing can come but what only adds, where there is too much already.
    fn has_too_much(&self, node: &Node, ahead: &[u32]) -> Option<u32> {
        let Self { calls, answers, open, .. } = self;
        let class = |answer: u32| answers[answer as usize].class;
        let left = |answer: &u32| ahead.binary_search(answer).is_err();
        if open.doers.iter().any(|answer| !calls.class(class(*answer)).adds && left(answer)) {
            return None;
        }
        // The next ones, and all that are open; and where order matters who looks next, however far that is.
        let last =
            open.seers.back().map_or(0, |last| last + 1).max(node.blocked + AHEAD as u32).min(self.end());
        let looks = if calls.grows_in_order { calls.next_seer(last) } else { None };
        (node.blocked..last)
            .chain(looks.filter(|next| *next < self.end()))
            .take_while(|next| self.first_changer > *next && !calls.begins_to_change(node.blocked, *next))
            .find(|next| left(next) && !calls.leads_to(node.state, class(*next)))
    }
}
