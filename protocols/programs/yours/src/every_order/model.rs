//! The states of a whole cluster, the moves from each, and where they lead.

use super::actors::{Actors, Envelope, Move, Observers};
use super::bursts::{Bursts, Overtaking, RECENT};
use super::invariants::Invariants;
use super::judge::Judge;
use super::table::{push_number, read_numbers};
use super::{Interruption, Precision, World};
use sim::command::moves::Granularity;
use sim::lab::every_order::{Allowance, Task};

/// A state, as numbers: the judge's record, the invariants' memory, what each allowance has been used for, the length of the
/// current burst, each actor's state, and then the waiting messages in the order of their ranks.
#[derive(Clone, Default)]
pub(super) struct State(Vec<u32>);

const RECORD: usize = 0;
const MEMORY: usize = 1;
/// One byte for each [`Budget`].
const SPENT: usize = 2;
/// The timers and the messages to themselves that nodes have handled during the current burst.
const BURST: usize = 3;
const LOCALS: usize = 4;

#[derive(Clone, Copy)]
enum Budget {
    Timeouts,
    Losses,
    Duplicates,
    Crashes,
}

impl State {
    pub fn record(&self) -> u32 {
        self.0[RECORD]
    }

    pub fn local(&self, actor: u16) -> u32 {
        self.0[LOCALS + usize::from(actor)]
    }

    #[inline]
    pub fn read(&mut self, key: &[u8]) {
        read_numbers(key, &mut self.0);
    }

    #[inline]
    pub fn write(&self, key: &mut Vec<u8>) {
        key.clear();
        self.0.iter().for_each(|number| push_number(key, *number));
    }
}

pub(super) struct Model {
    pub actors: Actors,
    pub judge: Judge,
    invariants: Option<Invariants>,
    bursts: Bursts,
    granularity: Granularity,
    /// Whether a late timer has made a difference to the judge.
    has_excused_timer: bool,
    allowances: [Allowance; 4],
    node_count: u16,
}

impl Model {
    /// Returns the model with its first state.
    pub fn new(world: &World, task: &Task, precision: Precision) -> Result<(Self, State), Interruption> {
        let scope = &task.scope;
        let mut model = Self {
            actors: Actors::new(world, task, precision)?,
            judge: Judge::new(world, task),
            invariants: Invariants::new(world, task),
            bursts: Bursts::new(world, precision.overtaking),
            granularity: precision.granularity,
            has_excused_timer: false,
            allowances: [scope.timeouts, scope.losses, scope.duplicates, scope.crashes],
            node_count: world.settings().nodes,
        };

        let observers = &mut Observers { world, judge: &mut model.judge, invariants: &mut model.invariants };
        let mut state = State([vec![0; LOCALS], model.actors.first_locals(task, observers)?].concat());
        let mut payloads = world.waiting_payloads();
        payloads.sort_by_key(|payload| payload.position);
        for payload in payloads {
            let number = model.actors.add_message(payload.from, payload.to, payload.message, world);
            model.send(&mut state, number, payload.is_recent);
        }
        model.follow_burst(&mut state)?;

        // The real run has already passed the invariants as each node started, but only with the numbers that it drew.
        if let Some(invariants) = model.invariants.as_mut().filter(|_| task.boot.is_some()) {
            for started in 1..=model.node_count {
                let view_of =
                    |node| model.actors.locals[state.local(node) as usize].view.filter(|_| node < started);
                if let Ok(memory) =
                    invariants.check(world, state.0[MEMORY], (0..model.node_count).map(view_of))?
                {
                    state.0[MEMORY] = *memory;
                }
            }
        }
        Ok((model, state))
    }

    pub fn size_bytes(&self) -> u64 {
        self.actors.size_bytes()
            + self.judge.size_bytes()
            + self.invariants.as_ref().map_or(0, Invariants::size_bytes)
    }

    /// The work that handlers and checkers have taken since the last call, as a number of typical events.
    pub fn take_cost(&mut self) -> u64 {
        let invariants =
            self.invariants.as_mut().map_or(0, |invariants| std::mem::take(&mut invariants.cost));
        invariants + std::mem::take(&mut self.actors.cost) + std::mem::take(&mut self.judge.cost)
    }

    /// Whether a timed run can have an order or a verdict that only [`Granularity::All`] has.
    pub fn needs_finer_moves(&self) -> bool {
        self.has_excused_timer || self.actors.needs_finer_moves()
    }

    fn first_message(&self) -> usize {
        LOCALS + self.actors.ids.len()
    }

    #[inline]
    fn envelope(&self, message: u32) -> &Envelope {
        &self.actors.envelopes[(message & !RECENT) as usize]
    }

    #[inline]
    fn busy_nodes(&self, state: &State) -> impl Iterator<Item = u16> {
        self.bursts.busy_nodes(&state.0[self.first_message()..], &self.actors.envelopes)
    }

    fn can_spend(&self, state: &State, budget: Budget) -> bool {
        match self.allowances[budget as usize] {
            Allowance::UpTo(count) => state.0[SPENT].to_le_bytes()[budget as usize] < count,
            Allowance::Any => true,
        }
    }

    fn spend(&self, state: &mut State, budget: Budget) {
        if self.allowances[budget as usize] != Allowance::Any {
            state.0[SPENT] += 1 << (8 * budget as u32);
        }
    }

    /// Whether a node has a timer that could fire.
    pub fn has_waiting_timer(&self, state: &State) -> bool {
        (0..self.node_count).any(|node| !self.actors.locals[state.local(node) as usize].timers.is_empty())
    }

    /// Lists the moves from `state`. Faults come last, so that a counterexample does without them where it can.
    pub fn list_moves(&self, state: &State, moves: &mut Vec<Move>) {
        moves.clear();
        let record = &self.judge.records[state.record() as usize];
        if record.violation.is_some() {
            return;
        }
        let local = |actor: u16| &self.actors.locals[state.local(actor) as usize];
        let actors = match self.busy_nodes(state).next() {
            Some(node) if self.bursts.overtaking == Overtaking::AtOneNode => node..node + 1,
            _ => 0..self.actors.ids.len() as u16,
        };
        let nodes = actors.start..actors.end.min(self.node_count);

        // Equal messages are interchangeable, and only the oldest on a FIFO link can go.
        let envelope = |number: u32| self.envelope(number);
        let waiting = &state.0[self.first_message()..];
        let heads = || {
            let heads =
                waiting.chunk_by(|&a, &b| envelope(a).rank == envelope(b).rank).map(|equals| equals[0]);
            heads.filter(|&number| number & RECENT == 0 && actors.contains(&envelope(number).to))
        };

        moves.extend(actors.clone().filter(|&actor| local(actor).can_request).map(Move::Request));
        moves.extend(heads().filter(|&number| self.can_arrive(state, envelope(number))).map(Move::Deliver));
        for node in nodes.clone() {
            if local(node).is_syncing {
                moves.push(Move::Sync(node));
            } else if !local(node).is_up && record.can_restart[usize::from(node)] {
                moves.push(Move::Restart(node));
            }
        }

        if self.can_spend(state, Budget::Timeouts) {
            for actor in actors.clone() {
                moves.extend(local(actor).timers.iter().map(|(name, _)| Move::Fire(actor, *name)));
            }
        }
        if self.can_spend(state, Budget::Losses) {
            moves.extend(heads().filter(|&number| envelope(number).can_drop).map(Move::Drop));
        }
        if self.can_spend(state, Budget::Duplicates) {
            moves.extend(heads().filter(|&number| envelope(number).can_duplicate).map(Move::Duplicate));
        }
        if self.can_spend(state, Budget::Crashes) {
            for node in nodes.filter(|&node| local(node).is_up && record.can_crash[usize::from(node)]) {
                moves.extend((0..=local(node).unsynced_writes).map(|surviving| Move::Crash(node, surviving)));
            }
        }
    }

    #[inline]
    fn can_arrive(&self, state: &State, envelope: &Envelope) -> bool {
        let Envelope { from, to, link, .. } = *envelope;
        let is_in_turn = self.bursts.can_overtake(envelope) || self.busy_nodes(state).all(|node| node != to);

        // A crashed node loses the message. That matters only if it lets the next one through, or ends a burst.
        let is_loss_felt = || {
            let can_restart = self.judge.records[state.record() as usize].can_restart.get(usize::from(to));
            self.granularity == Granularity::All && link.is_fifo && (from == to || can_restart == Some(&true))
        };
        !link.is_cut && is_in_turn && (self.is_up(state, to) || is_loss_felt())
    }

    #[inline]
    fn is_up(&self, state: &State, actor: u16) -> bool {
        self.actors.locals[state.local(actor) as usize].is_up
    }

    /// Sets `next` to the state that `chosen` leads to.
    #[inline]
    pub fn apply(
        &mut self,
        (world, task): (&World, &Task),
        state: &State,
        chosen: Move,
        next: &mut State,
    ) -> Result<(), Interruption> {
        next.0.clone_from(&state.0);
        let (actor, budget) = match chosen {
            Move::Request(actor) | Move::Sync(actor) | Move::Restart(actor) => (Some(actor), None),
            Move::Fire(actor, _) => (Some(actor), Some(Budget::Timeouts)),
            Move::Crash(actor, _) => (Some(actor), Some(Budget::Crashes)),
            Move::Deliver(message) => {
                next.0.remove(self.position_of(state, message));
                (Some(self.envelope(message).to).filter(|&to| self.is_up(state, to)), None)
            }
            Move::Drop(message) => {
                next.0.remove(self.position_of(state, message));
                (None, Some(Budget::Losses))
            }
            Move::Duplicate(message) => {
                next.0.insert(self.position_of(state, message), message);
                (None, Some(Budget::Duplicates))
            }
        };

        if let Some(budget) = budget {
            self.spend(next, budget);
        }

        // A replay counts a timer that overtakes a message as a delay, after which a log may repeat a message. In a timed run
        // that needs no fault, so the finest moves do not excuse it.
        let is_late = matches!(chosen, Move::Fire(..))
            && self.granularity < Granularity::All
            && state.0.len() > self.first_message();
        if is_late || matches!(chosen, Move::Drop(_) | Move::Duplicate(_)) {
            next.0[RECORD] = self.judge.next(next.record(), Judge::DISTURBANCE, task)?;
            self.has_excused_timer |= is_late && next.record() != state.record();
        }

        let is_in_burst = self.busy_nodes(state).next().is_some();
        if let Some(actor) = actor {
            let is_visible = self.take_step((world, task), actor, chosen, next)?;
            if is_visible && is_in_burst && self.bursts.overtaking == Overtaking::AtOneNode {
                return Err(Interruption::NeedsOvertaking(Overtaking::ByOlderMessages));
            }
        }

        let is_own_event = match chosen {
            Move::Deliver(message) => self.envelope(message).from == self.envelope(message).to,
            _ => matches!(chosen, Move::Fire(..)),
        };
        next.0[BURST] += u32::from(is_in_burst && is_own_event);
        self.follow_burst(next)?;

        // Nothing follows a violation, so the rest of the state no longer matters.
        if self.judge.records[next.record() as usize].violation.is_some() {
            next.0.truncate(RECORD + 1);
        }
        Ok(())
    }

    /// Forgets a burst that is over. Fails if the current one needs weaker rules.
    #[inline]
    fn follow_burst(&self, state: &mut State) -> Result<(), Interruption> {
        let first = self.first_message();
        let Some(busy) = self.busy_nodes(state).next() else {
            state.0[BURST] = 0;
            state.0[first..].iter_mut().for_each(|message| *message &= !RECENT);
            return Ok(());
        };

        if self.bursts.is_long(state.0[BURST], state.0.len() - first) {
            Err(Interruption::NeedsOvertaking(Overtaking::Unlimited))
        } else if self.bursts.overtaking == Overtaking::AtOneNode
            && self.busy_nodes(state).any(|node| node != busy)
        {
            Err(Interruption::NeedsOvertaking(Overtaking::ByOlderMessages))
        } else {
            Ok(())
        }
    }

    /// Returns whether the judge or the invariants can see the step.
    #[inline]
    fn take_step(
        &mut self,
        (world, task): (&World, &Task),
        actor: u16,
        chosen: Move,
        state: &mut State,
    ) -> Result<bool, Interruption> {
        let observers = &mut Observers { world, judge: &mut self.judge, invariants: &mut self.invariants };
        let number = self.actors.step(state.local(actor), chosen, observers)?;
        let step = &self.actors.steps[number as usize];

        let view_at = |local: u32| self.actors.locals[local as usize].view;
        let is_visible = step.report.is_some() || view_at(step.local) != view_at(state.local(actor));

        // While only one node moves, nothing that it sends can arrive anyway.
        let is_recent = self.bursts.overtaking == Overtaking::ByOlderMessages;
        state.0[LOCALS + usize::from(actor)] = step.local;
        step.sent.iter().for_each(|message| self.send(state, *message, is_recent));
        if let Some(report) = step.report {
            state.0[RECORD] = self.judge.next(state.record(), report, task)?;
        }

        let Some(invariants) = &mut self.invariants else { return Ok(is_visible) };
        let crash = matches!(chosen, Move::Crash(..)).then_some(None);
        for view in step.views.iter().copied().map(Some).chain(crash) {
            if self.judge.records[state.record() as usize].violation.is_some() {
                break;
            }
            let view_of = |node| {
                if node == actor { view } else { self.actors.locals[state.local(node) as usize].view }
            };
            match invariants.check(world, state.0[MEMORY], (0..self.node_count).map(view_of))? {
                Ok(memory) => state.0[MEMORY] = *memory,
                Err(failure) => {
                    state.0[RECORD] =
                        self.judge.fail(state.record(), failure, self.actors.ids[usize::from(actor)], task);
                }
            }
        }
        Ok(is_visible)
    }

    fn send(&self, state: &mut State, message: u32, is_recent: bool) {
        let Envelope { from, to, rank, .. } = *self.envelope(message);
        let first = self.first_message();
        let position = state.0[first..].partition_point(|&other| self.envelope(other).rank <= rank);
        state.0.insert(first + position, if is_recent && from != to { message | RECENT } else { message });
    }

    fn position_of(&self, state: &State, message: u32) -> usize {
        let first = self.first_message();
        let position = state.0[first..].iter().position(|&other| other == message);
        first + position.expect("only a waiting message is chosen")
    }
}
