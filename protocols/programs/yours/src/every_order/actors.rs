//! Numbers the states of single actors and the messages between them, and runs each pair of a state and a move once.

use super::invariants::Invariants;
use super::judge::{Judge, Report};
use super::table::{Table, push_json, push_number};
use super::{Interruption, Precision, World, refusals};
use crate::actors::message::Message;
use crate::actors::node::Node;
use crate::languages::python::PythonNode;
use crate::{Actor, Event, Fact, Timer, UserProgramProtocol};
use sim::Simulation as _;
use sim::command::moves::Granularity;
use sim::command::{ActorSelector, Command, MessageSelector};
use sim::lab::every_order::{Refusal, Request, Task};
use sim::prelude::*;
use sim::protocol::Timer as _;
use sim::world::isolation::{Isolator, LinkRules, Stimulus};

pub(super) type Isolated = sim::world::isolation::Isolated<UserProgramProtocol>;

/// The nominal size of an actor's state, without its interpreter's objects.
const ACTOR_BYTES: u64 = 3_000;
const MESSAGE_BYTES: u64 = 300;
const STEP_BYTES: u64 = 100;

/// A move. An actor is given by its index, and a message or a timer's name by its number.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Move {
    Request(u16),
    Deliver(u32),
    Sync(u16),
    Restart(u16),
    Fire(u16, u32),
    Drop(u32),
    Duplicate(u32),
    /// With the number of unsynced writes that survive.
    Crash(u16, u32),
}

/// One state of one actor.
pub(super) struct Local {
    isolated: Isolated,
    /// The timers that can fire, each with the number of its name.
    pub timers: Vec<(u32, Timer)>,
    pub is_up: bool,
    pub is_syncing: bool,
    pub unsynced_writes: u32,
    /// Whether this is a client that can send the next of its requests.
    pub can_request: bool,
    /// What the program's invariants see of a node that is up.
    pub view: Option<u32>,
    requests_sent: u32,
    /// The moves that have been made from here, in order, each with the number of its [`Step`].
    steps: Vec<(Move, u32)>,
}

/// What a move does.
pub(super) struct Step {
    /// The actor's next state.
    pub local: u32,
    pub sent: Vec<u32>,
    /// What the judge learns, if anything.
    pub report: Option<u32>,
    /// What the invariants see after each event of the move.
    pub views: Vec<u32>,
}

/// A message with its sender and receiver.
pub(super) struct Envelope {
    pub from: u16,
    pub to: u16,
    pub link: LinkRules,
    pub can_drop: bool,
    pub can_duplicate: bool,
    /// Its place among the waiting messages. Those on a FIFO link share one, and stay in the order in which they were sent.
    pub rank: u64,
    message: Message,
}

pub(super) struct Actors {
    pub ids: Vec<ActorId>,
    pub locals: Vec<Local>,
    pub steps: Vec<Step>,
    pub envelopes: Vec<Envelope>,
    pub handler_calls: u64,
    /// The work that handlers have taken since the search last collected it, as a number of typical events.
    pub cost: u64,
    /// The scope's requests, by actor.
    pub requests: Vec<Vec<Command>>,
    has_messages_to_self: bool,
    local_keys: Table,
    envelope_keys: Table,
    timer_names: Table,
    isolator: Isolator<UserProgramProtocol>,
    precision: Precision,
    nominal_bytes: u64,
}

/// The other parts of the model, which a move reports to.
pub(super) struct Observers<'a> {
    pub world: &'a World,
    pub judge: &'a mut Judge,
    pub invariants: &'a mut Option<Invariants>,
}

impl Actors {
    pub fn new(world: &World, task: &Task, precision: Precision) -> Result<Self, Refusal> {
        let ids = Vec::from_iter(world.isolated_actors().iter().map(Isolated::id));
        let requests_of = |id: &ActorId| {
            let is_own =
                |command: &&Command| Request::of(command).is_some_and(|request| request.client == *id);
            task.scope.requests.iter().filter(is_own).cloned().collect()
        };
        Ok(Self {
            requests: ids.iter().map(requests_of).collect(),
            ids,
            locals: Vec::new(),
            steps: Vec::new(),
            envelopes: Vec::new(),
            handler_calls: 0,
            has_messages_to_self: false,
            cost: 0,
            local_keys: Table::default(),
            envelope_keys: Table::default(),
            timer_names: Table::default(),
            isolator: world.isolator().map_err(|fault| refusals::active_fault(&fault))?,
            precision,
            nominal_bytes: 0,
        })
    }

    pub fn size_bytes(&self) -> u64 {
        self.nominal_bytes + self.local_keys.size_bytes() + 3 * self.envelope_keys.size_bytes()
    }

    /// Whether a node has handled its own message as part of a move, or may have missed a message on a FIFO link while it was
    /// down. On any other link, a message that is lost is like one that is still waiting.
    pub fn needs_finer_moves(&self) -> bool {
        let has_fifo_link = self.envelopes.iter().any(|envelope| envelope.link.is_fifo);
        self.has_messages_to_self || has_fifo_link && self.locals.iter().any(|local| !local.is_up)
    }

    /// Numbers the state that each actor has at the start of the search.
    pub fn first_locals(
        &mut self,
        task: &Task,
        observers: &mut Observers<'_>,
    ) -> Result<Vec<u32>, Interruption> {
        let world = observers.world;
        let mut locals = Vec::new();
        for (index, mut isolated) in (0..).zip(world.isolated_actors()) {
            isolated.operation =
                task.pending.iter().find(|operation| operation.client == isolated.id()).cloned();

            // What `start` drew or read in the real run was only one possibility.
            if let Some(granularity) = task.boot.filter(|_| isolated.id().is_node()) {
                isolated = self.boot(index, granularity, world)?;
            } else if let Some(Actor::Node(node)) = &mut isolated.actor {
                node.forget_time(world.settings());
            }
            locals.push(self.add_local(isolated, 0, None, observers));
        }
        Ok(locals)
    }

    fn boot(&self, index: u16, granularity: Granularity, world: &World) -> Result<Isolated, Interruption> {
        let mut interruption = None;
        let mut observe = |actor: &Actor, _: &[Fact]| {
            interruption = interruption.take().or_else(|| self.check_dependence(actor, world).err());
        };
        let unstarted = self.isolator.unstarted(index);
        let effects = self.isolator.make_move(&unstarted, Stimulus::Start, granularity, &mut observe);
        interruption.map_or(Ok(effects.after), Err)
    }

    /// The number of the step that `chosen` makes from the state `local`.
    #[inline]
    pub fn step(
        &mut self,
        local: u32,
        chosen: Move,
        observers: &mut Observers<'_>,
    ) -> Result<u32, Interruption> {
        let known = &self.locals[local as usize].steps;
        match known.binary_search_by_key(&chosen, |(known, _)| *known) {
            Ok(position) => Ok(known[position].1),
            Err(position) => {
                let step = self.run(local, chosen, observers)?;
                let number = self.steps.len() as u32;
                self.steps.push(step);
                self.locals[local as usize].steps.insert(position, (chosen, number));
                Ok(number)
            }
        }
    }

    #[cold]
    fn run(&mut self, local: u32, chosen: Move, observers: &mut Observers<'_>) -> Result<Step, Interruption> {
        let before = &self.locals[local as usize];
        let id = before.isolated.id();
        let awaited_before =
            python_of(before.isolated.actor.as_ref()).map_or(0, PythonNode::last_awaited_sync);
        let requests_sent = before.requests_sent + u32::from(matches!(chosen, Move::Request(_)));

        let mut report = Report::new(id, matches!(chosen, Move::Crash(..)));
        let mut views = Vec::new();
        let mut interruption = None;
        let mut calls = 0;
        let mut observe = |actor: &Actor, facts: &[Fact]| {
            calls += 1;
            report.add_facts(actor, facts);
            views.extend(observers.view_of(actor));

            let has_awaited =
                python_of(Some(actor)).is_some_and(|node| node.last_awaited_sync() > awaited_before);
            let needs_syncs = (has_awaited && self.precision.granularity == Granularity::Plain)
                .then_some(Interruption::NeedsSyncs);
            let found = self.check_dependence(actor, observers.world).err().or(needs_syncs);
            interruption = interruption.take().or(found);
        };
        let stimulus = self.stimulus(before, chosen);
        let effects =
            self.isolator.make_move(&before.isolated, stimulus, self.precision.granularity, &mut observe);
        if let Some(interruption) = interruption {
            return Err(interruption);
        }

        self.handler_calls += calls;
        self.has_messages_to_self |= effects.has_messaged_itself;
        self.cost += effects.cost;
        self.nominal_bytes += STEP_BYTES;
        report.add_operations(&effects.trace);
        views.dedup();
        let sent =
            effects.sent.iter().map(|(to, message)| self.add_message(id, *to, message, observers.world));
        Ok(Step {
            sent: sent.collect(),
            local: self.add_local(effects.after, requests_sent, Some(local), observers),
            report: observers.judge.add_report(report),
            views,
        })
    }

    fn stimulus(&self, local: &Local, chosen: Move) -> Stimulus<UserProgramProtocol> {
        match chosen {
            Move::Request(actor) => {
                let command = &self.requests[usize::from(actor)][local.requests_sent as usize];
                let request = Request::of(command).expect("only requests are listed");
                Stimulus::Event(Event::LabCommand {
                    verb: request.verb.into(),
                    words: request.words.to_vec(),
                })
            }
            Move::Deliver(number) => {
                let Envelope { from, message, .. } = &self.envelopes[number as usize];
                Stimulus::Event(Event::Message {
                    from: self.ids[usize::from(*from)],
                    message: message.clone(),
                })
            }
            Move::Fire(_, name) => {
                let pending = local.timers.iter().find(|(known, _)| *known == name);
                Stimulus::Event(Event::Timer(pending.expect("only a pending timer fires").1))
            }
            Move::Sync(_) => Stimulus::Sync,
            Move::Restart(_) => Stimulus::Start,
            Move::Crash(_, surviving_writes) => Stimulus::Crash(surviving_writes),
            Move::Drop(_) | Move::Duplicate(_) => unreachable!("no actor takes part in {chosen:?}"),
        }
    }

    /// Fails if the node has observed something that its identity leaves out.
    fn check_dependence(&self, actor: &Actor, world: &World) -> Result<(), Interruption> {
        let Some(dependence) = python_of(Some(actor)).map(PythonNode::dependence) else { return Ok(()) };
        match dependence.first {
            Some((outside, line)) => Err(refusals::observation(outside, line, world.settings()).into()),
            None if dependence.has_used_serials && !self.precision.has_serials => {
                Err(Interruption::NeedsSerials)
            }
            None => Ok(()),
        }
    }

    fn add_local(
        &mut self,
        isolated: Isolated,
        requests_sent: u32,
        parent: Option<u32>,
        observers: &mut Observers<'_>,
    ) -> u32 {
        let pending = isolated.timers().into_iter().filter(|timer| !timer.is_load());
        let mut timers = Vec::from_iter(pending.map(|timer| {
            let name = timer_name(&isolated, timer);
            (self.timer_names.insert(name.as_bytes()).0, timer)
        }));
        timers.sort_by_key(|(name, _)| *name);

        let mut key = Vec::new();
        push_number(&mut key, requests_sent);
        push_json(&mut key, &Vec::from_iter(timers.iter().map(|(name, _)| name)));
        write_identity(&isolated, self.precision, &mut key);
        let (number, is_new) = self.local_keys.insert(&key);
        if !is_new {
            return number;
        }

        let program = observers.world.settings().program.python();
        let parent =
            parent.and_then(|parent| python_of(self.locals[parent as usize].isolated.actor.as_ref()));
        let objects = python_of(isolated.actor.as_ref()).zip(program);
        self.nominal_bytes +=
            ACTOR_BYTES + objects.map_or(0, |(node, program)| node.bytes_apart_from(parent, program));

        let is_idle =
            matches!(&isolated.actor, Some(Actor::Client(client)) if client.outstanding_request().is_none());
        let request_count = self.requests[usize::from(self.index_of(isolated.id()))].len();
        let is_syncing = isolated.syncs().len() > 0;
        self.locals.push(Local {
            timers,
            is_up: isolated.actor.is_some(),
            is_syncing,
            unsynced_writes: isolated.disk().unsynced_write_count(),
            can_request: is_idle && (requests_sent as usize) < request_count,
            view: isolated.actor.as_ref().and_then(|actor| observers.view_of(actor)),
            requests_sent,
            steps: Vec::new(),
            isolated,
        });
        number
    }

    pub fn add_message(&mut self, from: ActorId, to: ActorId, message: &Message, world: &World) -> u32 {
        let (number, is_new) = self.envelope_keys.insert(&message_key(from, to, message));
        if !is_new {
            return number;
        }

        let which = MessageSelector {
            from: Some(ActorSelector::Actor(from)),
            to: Some(ActorSelector::Actor(to)),
            kind: None,
            number: 1,
        };
        let is_allowed = |fault: Command| from != to && !world.refuses(&fault);
        let can_drop = is_allowed(Command::Drop(which.clone()));
        let can_duplicate = is_allowed(Command::Duplicate(which));

        let [from, to] = [from, to].map(|id| self.index_of(id));
        let link = world.link_rules(from, to);
        let rank = u64::from(to) << 48 | u64::from(from) << 32 | if link.is_fifo { 0 } else { number.into() };
        self.nominal_bytes += MESSAGE_BYTES;
        self.envelopes.push(Envelope {
            from,
            to,
            link,
            can_drop,
            can_duplicate,
            rank,
            message: message.clone(),
        });
        number
    }

    pub fn find_message(&self, from: ActorId, to: ActorId, message: &Message) -> Option<u32> {
        self.envelope_keys.find(&message_key(from, to, message))
    }

    pub fn find_timer(&self, isolated: &Isolated, timer: Timer) -> Option<u32> {
        self.timer_names.find(timer_name(isolated, timer).as_bytes())
    }

    /// The request that a client in the state `local` would send next.
    pub fn next_request(&self, actor: u16, local: u32) -> Option<&Command> {
        self.requests[usize::from(actor)].get(self.locals[local as usize].requests_sent as usize)
    }

    fn index_of(&self, id: ActorId) -> u16 {
        self.ids
            .iter()
            .position(|known| *known == id)
            .expect("messages pass only between the cluster's actors") as u16
    }
}

impl Observers<'_> {
    fn view_of(&mut self, actor: &Actor) -> Option<u32> {
        Some(self.invariants.as_mut()?.add_view(python_of(Some(actor))?))
    }
}

fn python_of(actor: Option<&Actor>) -> Option<&PythonNode> {
    actor?.node().and_then(Node::python)
}

/// A timer's index depends on the order in which the node first used each name, so the search goes by the name.
fn timer_name(isolated: &Isolated, timer: Timer) -> String {
    match (&isolated.actor, timer) {
        (Some(Actor::Node(node)), Timer::Timer(index)) if let Some(name) = node.timer_name(index) => {
            format!("“{name}”")
        }
        _ => format!("{timer:?}"),
    }
}

fn message_key(from: ActorId, to: ActorId, message: &Message) -> Vec<u8> {
    let mut key = Vec::new();
    push_json(&mut key, &(from, to, message.fields()));
    key
}

/// Describes everything about an actor that can affect its future, except for its timers.
fn write_identity(isolated: &Isolated, precision: Precision, key: &mut Vec<u8>) {
    let disk = isolated.disk();
    push_json(key, &(isolated.id(), isolated.start_count(), disk.durable()));
    for write in disk.unsynced_writes() {
        push_json(key, &(write, format!("{:?}", write.kind)));
    }
    push_json(key, &Vec::from_iter(isolated.syncs()));
    push_json(
        key,
        &Vec::from_iter(isolated.unsent().map(|(sync, to, message)| (sync, to, message.fields()))),
    );

    match &isolated.actor {
        Some(Actor::Node(node)) => {
            push_json(key, &node.role());
            if let Some(python) = node.python() {
                python.write_identity(precision.has_serials, key);
            }
        }
        other => push_json(key, other),
    }
}
