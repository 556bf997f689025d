//! Plans a drill, one round at a time. A round is an outage of one node, or an audit of the healed cluster.

mod situations;

use super::super::clocks::ClockFaults;
use super::super::{Draw, rng_for, roles, scenario};
use super::stash::Replay;
use super::traffic::{self, Burst};
use super::{DrillPlan, draw_span};
use crate::report::RunExecution;
use sim::command::{ActorSelector, Command, LinkQualityOverrides, LinkSelector};
use sim::environment::random::KeyedRng;
use sim::ids::ActorId;
use sim::lab::FaultClass;
use sim::time::Span;

/// The most requests in a burst if missed deadlines are excused, and if they count.
const MAX_HEAVY_BURST: u64 = 127;
const MAX_LIGHT_BURST: u64 = 15;
const MAX_OUTAGE_MS: u64 = 131_000;
/// An outage ends after this many idle events, so nodes that are always busy get shorter ones.
const MAX_IDLE_EVENTS: u64 = 2_000;
/// The same if messages pile up, because their receiver must handle them all at once.
const MAX_BUFFERED_EVENTS: u64 = 300;
/// Before an audit, the nodes get this much extra time to converge for each request since the previous one.
const GRACE_PER_REQUEST: Span = Span::millis(20);

pub(super) enum Step {
    Commands(Vec<Command>),
    Wait(Span),
    /// Like `Wait`, but ends early if it gets expensive.
    Idle {
        span: Span,
        max_events: u64,
    },
    Burst(Burst),
    Probe,
    /// Like `Probe`, but without the clients that would have to be prompted.
    Read,
    Replay(Replay),
    /// Reverses the messages that are held on the link from one node to another.
    Reverse(ActorId, ActorId),
    /// Starts or stops stashing messages.
    Collect(bool),
    /// Crashes a node that is in the middle of an exchange of messages.
    Interrupt,
    Audit,
    ConfirmStall,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Outage {
    Partition,
    Crash,
    /// The victim can send but not receive, or the reverse.
    OneWay,
    Pause,
    /// The victim's messages to one peer are held.
    HeldLink,
}

pub(super) struct Rounds {
    rng: KeyedRng,
    classes: Vec<FaultClass>,
    clocks: ClockFaults,
    /// Each kind appears as many times as its weight.
    outages: Vec<Outage>,
    node_count: u16,
    clients: Vec<ActorId>,
    max_burst: u64,
    max_latency: Span,
    /// A drill spends its events either on long outages and audits, or on many outages in quick succession.
    is_slow: bool,
    is_aimed: bool,
    audited_requests: usize,
    steps: Vec<Step>,
}

impl Rounds {
    pub fn new(DrillPlan { run, clocks, is_heavy, aim, .. }: &DrillPlan) -> Self {
        let (classes, mut rng) = (run.lab().faults(&run.parameters), rng_for(run.seed, "rounds", 0));
        let outages = [
            (Outage::Partition, FaultClass::Partition, 14),
            (Outage::Crash, FaultClass::Crash, 3),
            (Outage::OneWay, FaultClass::OneWayPartition, 1),
            (Outage::Pause, FaultClass::Pause, 1),
            (Outage::HeldLink, FaultClass::Delay, 2),
        ];
        let allowed = outages.into_iter().filter(|(_, class, _)| classes.contains(class));
        Self {
            outages: allowed.flat_map(|(kind, _, weight)| std::iter::repeat_n(kind, weight)).collect(),
            classes,
            clocks: *clocks,
            node_count: run.lab().population(&run.parameters).nodes,
            clients: traffic::clients(run),
            max_burst: if *is_heavy { MAX_HEAVY_BURST } else { MAX_LIGHT_BURST },
            max_latency: run.parameters.get_span("latency_max"),
            is_slow: aim.is_none() && rng.one_in(if *is_heavy { 4 } else { 2 }),
            is_aimed: aim.is_some(),
            audited_requests: 0,
            steps: Vec::new(),
            rng,
        }
    }

    pub fn warm_up(&mut self) -> Vec<Step> {
        if self.rng.one_in(4) {
            let node = self.rng.node(self.node_count);
            let drift = self.clocks.drift(node, &mut self.rng);
            self.issue(drift);
        }
        self.wait(256, 2_047);
        self.burst(self.clients.clone(), MAX_LIGHT_BURST, 3);
        std::mem::take(&mut self.steps)
    }

    pub fn is_audit_due(&mut self) -> bool {
        self.rng.one_in(if self.is_slow { 2 } else { 10 })
    }

    /// Takes one node out, sends requests to both sides, and brings the node back.
    pub fn outage(&mut self, execution: &RunExecution) -> Vec<Step> {
        let group = roles::draw_group(execution.run(), &mut self.rng);
        let leader = roles::leaders(execution, group.as_deref()).first().map(|(node, _)| *node);
        let victim = leader.filter(|_| self.rng.one_in(3)).unwrap_or_else(|| self.rng.node(self.node_count));
        let kind = (!self.outages.is_empty()).then(|| self.rng.pick(&self.outages));
        let ending = kind.map_or_else(Vec::new, |kind| self.begin_outage(kind, victim));
        if self.rng.one_in(2) {
            let step = self.clocks.step(victim, &mut self.rng);
            self.issue(step);
        }
        if self.rng.one_in(3) {
            self.steps.push(Step::Probe);
        }
        let is_buffering = matches!(kind, Some(Outage::Pause | Outage::HeldLink));
        let max_burst = if is_buffering { self.max_burst.min(2 * MAX_LIGHT_BURST) } else { self.max_burst };
        let (near, far): (Vec<_>, Vec<_>) =
            self.clients.iter().copied().partition(|client| self.is_near(*client, victim));
        if kind != Some(Outage::Crash) && !self.rng.one_in(6) {
            let retries = self.rng.pick(&[0, 1, 1, 3]);
            self.burst(near, max_burst, retries);
        }
        if !self.rng.one_in(if self.is_slow { 2 } else { 8 }) {
            self.burst(far, max_burst, 8);
        }
        self.steps.push(Step::Wait(self.response_time()));
        if kind != Some(Outage::Crash) && self.rng.one_in(if self.is_slow { 2 } else { 6 }) {
            self.bounce(victim);
        }
        if self.is_slow {
            let max_events = if is_buffering { MAX_BUFFERED_EVENTS } else { MAX_IDLE_EVENTS };
            self.steps.push(Step::Idle { span: draw_span(&mut self.rng, 256, MAX_OUTAGE_MS), max_events });
        }
        self.recover(victim, ending);
        std::mem::take(&mut self.steps)
    }

    /// Returns the steps that end the outage.
    fn begin_outage(&mut self, kind: Outage, victim: ActorId) -> Vec<Step> {
        let (who, peer, mut ending) = (ActorSelector::Actor(victim), self.peer_of(victim), Vec::new());
        let others = Vec::from_iter(self.nodes().filter(|node| *node != victim).map(ActorSelector::Actor));
        let (begin, end) = match kind {
            Outage::Crash => (crash(victim), Command::Restart(who)),
            Outage::Pause => (Command::Pause { who: who.clone(), span: None }, Command::Resume(who)),
            _ if others.is_empty() => return ending,
            Outage::Partition => {
                (Command::Partition { groups: vec![vec![who], others], span: None }, Command::Reconnect(None))
            }
            Outage::OneWay => {
                let (from, to) = if self.rng.one_in(2) { (vec![who], others) } else { (others, vec![who]) };
                (Command::PartitionOneWay { from, to, span: None }, Command::Reconnect(None))
            }
            Outage::HeldLink => {
                if self.classes.contains(&FaultClass::Reordering) && self.rng.one_in(2) {
                    ending.push(Step::Reverse(victim, peer));
                }
                (Command::Hold(link(victim, peer)), Command::Release(LinkSelector::All))
            }
        };
        self.issue([begin]);
        ending.push(Step::Commands(vec![end]));
        ending
    }

    fn recover(&mut self, victim: ActorId, ending: Vec<Step>) {
        let peer = self.peer_of(victim);
        match self.rng.random_below(3) {
            // Old messages reach a node that the cluster has relied on, and the next outage leaves no time for repairs.
            0 => {
                self.replay(peer);
                return self.steps.extend(ending);
            }
            // One link recovers late, so old messages overtake the news that would make the victim ignore them.
            1 if peer != victim && self.classes.contains(&FaultClass::Loss) => {
                let quality = Some(LinkQualityOverrides { loss: Some(10_000), ..Default::default() });
                self.issue([Command::Link { links: link(peer, victim), quality, span: None }]);
                self.steps.push(Step::Wait(self.max_latency));
                self.steps.extend(ending);
                self.wait(64, 255);
                self.replay(victim);
                self.wait(4, 31);
                self.issue([Command::Link { links: link(peer, victim), quality: None, span: None }]);
            }
            _ => self.steps.extend(ending),
        }
        self.wait(128, 511);
        self.steps.push(Step::Probe);
        self.steps.push(Step::Wait(self.response_time()));
        if self.rng.one_in(4) {
            self.burst(self.clients.clone(), MAX_LIGHT_BURST, 3);
        }
    }

    /// Heals the cluster, leaves it alone until it must have converged, and then reads before and after old messages arrive.
    pub fn audit(&mut self, execution: &RunExecution) -> Vec<Step> {
        let requests = execution.trace().timeline.operations.len();
        let backlog = requests - std::mem::replace(&mut self.audited_requests, requests);
        let quiet = scenario::recovery_time(execution.run()) + GRACE_PER_REQUEST * backlog as u64;
        let pause = self.response_time();
        self.steps.extend([Step::Collect(false), Step::Wait(pause)]);
        self.issue([Command::Heal(Vec::new())]);
        if self.may_lose_requests() {
            self.issue(traffic::give_up(execution.run()));
        }
        // Nodes cannot converge without a message that is neither a duplicate nor ever resent.
        let after = if self.classes.contains(&FaultClass::Duplication) { quiet + pause } else { Span::ZERO };
        self.steps.extend([Step::Replay(Replay { to: None, after, keeps_copies: false }), Step::Wait(quiet)]);
        self.steps.extend((0..3).flat_map(|_| [Step::Probe, Step::Wait(pause)]));
        // An aimed round decides for itself when to stash.
        self.steps.push(Step::Collect(!self.is_aimed));
        std::mem::take(&mut self.steps)
    }

    fn burst(&mut self, clients: Vec<ActorId>, max_requests: u64, retries: u64) {
        let requests = self.rng.log_uniform(1, max_requests);
        let interval = draw_span(&mut self.rng, 4, (500 / requests).max(8));
        let retries = if self.may_lose_requests() { retries } else { 0 };
        self.steps.push(Step::Burst(Burst {
            clients,
            requests,
            interval,
            patience: self.response_time() * 2,
            retries,
        }));
    }

    /// Restarts the victim, another node or all nodes.
    fn bounce(&mut self, victim: ActorId) {
        let nodes = match self.rng.random_below(6) {
            _ if !self.classes.contains(&FaultClass::Crash) => return,
            0 => self.nodes().collect(),
            1 => vec![self.peer_of(victim)],
            _ => vec![victim],
        };
        self.issue(nodes.iter().copied().map(crash));
        self.issue(nodes.into_iter().map(|node| Command::Restart(ActorSelector::Actor(node))));
    }

    fn replay(&mut self, node: ActorId) {
        let keeps_copies = !self.rng.one_in(3);
        self.steps.push(Step::Replay(Replay { to: Some(node), after: Span::ZERO, keeps_copies }));
    }

    fn issue(&mut self, commands: impl IntoIterator<Item = Command>) {
        self.steps.push(Step::Commands(commands.into_iter().collect()));
    }

    fn wait(&mut self, min_ms: u64, max_ms: u64) {
        self.steps.push(Step::Wait(draw_span(&mut self.rng, min_ms, max_ms)));
    }

    /// Time for three round trips, which is enough for most requests.
    fn response_time(&self) -> Span {
        self.max_latency * 6 + Span::millis(20)
    }

    /// Whether a client may have to give up. Otherwise it is waiting its turn, as for a lock.
    fn may_lose_requests(&self) -> bool {
        self.classes.contains(&FaultClass::Loss)
    }

    /// Whether `client` sends its requests to `node`.
    fn is_near(&self, client: ActorId, node: ActorId) -> bool {
        (client.number() - 1) % self.node_count.max(1) + 1 == node.number()
    }

    fn nodes(&self) -> impl Iterator<Item = ActorId> + use<> {
        (1..=self.node_count).map(ActorId::node)
    }

    /// A random node other than `node`, if there is one.
    fn peer_of(&mut self, node: ActorId) -> ActorId {
        let count = self.node_count.max(1);
        ActorId::node((node.number() + self.rng.random_below(u64::from(count - 1)) as u16) % count + 1)
    }
}

fn crash(node: ActorId) -> Command {
    Command::Crash { who: ActorSelector::Actor(node), keep: Some(0), torn: false }
}

fn link(from: ActorId, to: ActorId) -> LinkSelector {
    LinkSelector::Directed(ActorSelector::Actor(from), ActorSelector::Actor(to))
}
