//! Chaos testing: a seeded mix of the faults that a lab claims to tolerate, expressed as ordinary commands.
//!
//! This is swarm testing (Groce et al., "Swarm Testing", 2012). Each seed picks a subset of the fault classes and a rate for
//! each, so some runs have only crashes, some have partitions on a lossy network, and some have everything. Faults that would
//! mask each other if always enabled thus get runs of their own. Faults of one class arrive at exponentially distributed
//! intervals, on whole milliseconds. Each has a target and a duration, and they may overlap.
//!
//! At 80 % of the run, `heal` ends all faults, and the rest of the run shows whether the cluster recovers. A Byzantine
//! fault-tolerant lab must recover even with faulty nodes, so in half of the runs that have them, they keep misbehaving after
//! the heal.
//!
//! Each class has its own random stream, so its faults do not depend on which other classes the lab tolerates.

use crate::command::{
    ActorSelector, ClockChange, Command, DiskFaultOrRepair, LinkQualityOverrides, LinkSelector,
    MessageSelector, TimedCommand, parse_command,
};
use crate::environment::random::{KeyedRng, RandomPurpose};
use crate::ids::ActorId;
use crate::lab::info::{ActorCounts, FaultClass};
use crate::time::{RunPosition, Span, Time};
use serde::{Deserialize, Serialize};
use std::fmt;
use std::str::FromStr;

/// How often random faults are injected into a run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum ChaosLevel {
    /// No faults.
    #[default]
    None,
    /// Occasional faults.
    Low,
    /// Faults are frequent enough to overlap.
    Medium,
    /// Several faults are active at any time.
    High,
}

/// Every level with its name, in increasing order.
pub const LEVEL_NAMES: [(ChaosLevel, &str); 4] = [
    (ChaosLevel::None, "none"),
    (ChaosLevel::Low, "low"),
    (ChaosLevel::Medium, "medium"),
    (ChaosLevel::High, "high"),
];

/// The error for a string that is not a chaos level.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("“{0}” is not a chaos level. Use none, low, medium or high")]
pub struct ParseChaosLevelError(pub String);

impl FromStr for ChaosLevel {
    type Err = ParseChaosLevelError;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let found = LEVEL_NAMES.iter().find(|(_, name)| *name == text);
        found.map(|(level, _)| *level).ok_or_else(|| ParseChaosLevelError(text.chars().take(20).collect()))
    }
}

impl fmt::Display for ChaosLevel {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let name = LEVEL_NAMES.iter().find(|(level, _)| level == self).map_or("none", |(_, name)| name);
        f.write_str(name)
    }
}

impl ChaosLevel {
    /// Returns how often this level injects faults, as (probability, interval scale). The probability, in basis points, is the
    /// chance that each fault class is enabled in a run. The scale is a percentage applied to the class's mean interval between
    /// faults (see [`fault_class_sampling_parameters`]).
    const fn fault_frequency_parameters(self) -> (u32, u64) {
        match self {
            ChaosLevel::None => (0, 100),
            ChaosLevel::Low => (3_500, 300),
            ChaosLevel::Medium => (5_000, 130),
            ChaosLevel::High => (6_500, 60),
        }
    }
}

/// The actors, roles and Byzantine behaviours that random fault injection can choose from.
#[derive(Clone, Copy, Debug)]
pub struct ChaosTargets {
    /// The numbers of nodes, spares and clients.
    pub population: ActorCounts,
    /// The roles by which a fault can target a node, such as `leader` in `crash @leader`.
    pub roles: &'static [&'static str],
    /// The IDs of the Byzantine behaviours that the lab implements, such as `equivocate`.
    pub lies: &'static [&'static str],
}

/// The point in a run at which all faults are healed, as a percentage of the run's length.
const HEAL_TIME_PERCENT_OF_RUN: u64 = 80;
/// The maximum number of faults generated per class. It keeps the list of fault commands small even for a very long run.
const MAX_FAULTS_PER_CLASS: u64 = 400;

/// Returns (random stream ID, mean interval) for a fault class. The ID gives the class a random number stream of its own. The
/// interval between faults is in milliseconds, before the [`ChaosLevel`] scales it.
fn fault_class_sampling_parameters(class: &FaultClass) -> (u64, u64) {
    match class {
        FaultClass::Crash => (1, 2_500),
        FaultClass::Partition => (2, 3_000),
        FaultClass::OneWayPartition => (3, 3_000),
        FaultClass::Loss => (4, 2_500),
        FaultClass::Duplication => (5, 2_500),
        FaultClass::Reordering => (6, 2_500),
        FaultClass::Delay => (7, 3_000),
        FaultClass::Pause => (8, 3_000),
        FaultClass::SlowNode => (9, 3_500),
        FaultClass::ClockDrift { .. } => (10, 3_000),
        FaultClass::ClockStep => (11, 3_500),
        FaultClass::SlowDisk => (12, 3_500),
        FaultClass::FailingDisk => (13, 6_000),
        FaultClass::FullDisk => (14, 6_000),
        FaultClass::WipedDisk => (15, 12_000),
        FaultClass::Lies { .. } => (16, 3_000),
        FaultClass::Verb { stream, .. } => (*stream, 2_000),
    }
}

/// Generates the random fault commands for a run that ends at `end`, drawn from the classes in `faults`. The commands are sorted
/// by time and fall on whole milliseconds. A `heal` command ends the faults before the run ends; only Byzantine faults may start
/// after it.
pub fn plan_faults(
    seed: u64,
    level: ChaosLevel,
    faults: &[FaultClass],
    targets: &ChaosTargets,
    end: Time,
) -> Vec<TimedCommand> {
    let heal_time = Time::millis(end.0 / 1_000_000 * HEAL_TIME_PERCENT_OF_RUN / 100);
    if level == ChaosLevel::None || faults.is_empty() || heal_time == Time::ZERO {
        return Vec::new();
    }
    let (share, pace) = level.fault_frequency_parameters();
    let (mut commands, mut lasting, mut disabled_classes) = (Vec::new(), Vec::new(), Vec::new());
    for class in faults {
        let (stream, gap) = fault_class_sampling_parameters(class);
        let mut draw = KeyedRng::new(seed, RandomPurpose::RandomFaultInjection, stream, 0, 0);
        if draw.chance_in_basis_points(share) {
            FaultGenerator::new(class, targets, heal_time, draw).generate_fault_commands(
                gap * pace / 100,
                &mut commands,
                &mut lasting,
            );
        } else {
            disabled_classes.push((class, gap, draw));
        }
    }
    // A run without faults would test nothing, so enable one class if the seed picked none.
    if disabled_classes.len() == faults.len() {
        let pick = KeyedRng::new(seed, RandomPurpose::RandomFaultInjection, 0, 0, 0)
            .random_below(disabled_classes.len() as u64);
        let (class, gap, draw) = disabled_classes.swap_remove(pick as usize);
        FaultGenerator::new(class, targets, heal_time, draw).generate_fault_commands(
            gap * pace / 100,
            &mut commands,
            &mut lasting,
        );
    }
    commands.retain(|timed| timed.at.at < heal_time);
    TimedCommand::sort(&mut commands);
    commands.push(TimedCommand::new(RunPosition::at(heal_time), Command::Heal(Vec::new())));
    commands.append(&mut lasting);
    commands
}

/// Generates the commands of one random fault of `class` that starts at `at`. There are none for a class that is limited to nodes
/// chosen for the whole run, such as Byzantine faults.
pub fn plan_one_fault(
    class: &FaultClass,
    targets: &ChaosTargets,
    at: Time,
    rng: KeyedRng,
) -> Vec<TimedCommand> {
    let mut generator = FaultGenerator::new(class, targets, Time::MAX, rng);
    generator.inject_fault(at);
    generator.commands
}

/// Generates the faults of one class for one run.
struct FaultGenerator<'a> {
    fault_class: &'a FaultClass,
    targets: &'a ChaosTargets,
    heal_time: Time,
    rng: KeyedRng,
    /// The nodes that turn Byzantine or lose their disk. They are chosen once per run.
    faulty_nodes: Vec<ActorId>,
    commands: Vec<TimedCommand>,
}

impl<'a> FaultGenerator<'a> {
    fn new(fault_class: &'a FaultClass, targets: &'a ChaosTargets, heal_time: Time, rng: KeyedRng) -> Self {
        Self { fault_class, targets, heal_time, rng, faulty_nodes: Vec::new(), commands: Vec::new() }
    }

    /// Generates all faults of this class for the run, on average about `mean_interval_ms` milliseconds apart (the rate varies
    /// per run). Appends their commands to `commands`, except that Byzantine faults that start after the final `heal` go to
    /// `post_heal_commands`.
    fn generate_fault_commands(
        mut self,
        mean_interval_ms: u64,
        commands: &mut Vec<TimedCommand>,
        post_heal_commands: &mut Vec<TimedCommand>,
    ) {
        let heal_time = self.heal_time.0 / 1_000_000;
        // Vary the rate per run, from twice the usual rate to a third of it.
        let mean_interval_ms =
            mean_interval_ms * [50, 70, 100, 150, 300][self.rng.random_below(5) as usize] / 100;
        let mean_interval_ms =
            mean_interval_ms.clamp(heal_time / MAX_FAULTS_PER_CLASS, (heal_time / 3).max(1)).max(1);
        self.make_once_per_run_choices();
        // The first fault comes within one mean interval, so an enabled class injects at least one.
        let mut at = self.rng.random_below(mean_interval_ms.min(heal_time));
        let mut left = MAX_FAULTS_PER_CLASS;
        while at < heal_time && left > 0 {
            self.inject_fault(Time::millis(at));
            at += self.sample_exponential(mean_interval_ms).max(1);
            left -= 1;
        }
        commands.append(&mut self.commands);
        if matches!(self.fault_class, FaultClass::Lies { .. }) && self.rng.chance_in_basis_points(5_000) {
            for liar in std::mem::take(&mut self.faulty_nodes) {
                self.inject_byzantine_fault(self.heal_time + Span::millis(1), liar, false);
            }
            post_heal_commands.append(&mut self.commands);
        }
    }

    /// Samples an exponentially distributed interval with this mean.
    fn sample_exponential(&mut self, mean: u64) -> u64 {
        (-libm::log(self.rng.random_fraction()) * mean as f64) as u64
    }

    /// Makes the random choices that last for the whole run, before individual faults are generated. A loss, duplication or
    /// reordering class may degrade all links from time zero. A Byzantine or disk-wipe class picks the nodes that it will affect.
    fn make_once_per_run_choices(&mut self) {
        let share = [50, 200, 500, 1_000][self.rng.random_below(4) as usize];
        let mut quality = LinkQualityOverrides::default();
        match self.fault_class {
            FaultClass::Loss => quality.loss = Some(share),
            FaultClass::Duplication => quality.duplicate = Some(share * 2),
            FaultClass::Reordering => quality.reorder = Some(share * 2),
            FaultClass::Lies { limit } => return self.choose_faulty_nodes(*limit),
            FaultClass::WipedDisk => return self.choose_faulty_nodes(1),
            _ => return,
        }
        if self.rng.chance_in_basis_points(3_000) {
            self.schedule(
                Time::ZERO,
                Command::Link { links: LinkSelector::All, quality: Some(quality), span: None },
            );
        }
    }

    fn choose_faulty_nodes(&mut self, count: u16) {
        let mut nodes = self.initial_nodes();
        self.shuffle(&mut nodes);
        nodes.truncate(usize::from(count));
        self.faulty_nodes = nodes;
    }

    fn schedule(&mut self, at: Time, command: Command) {
        self.commands.push(TimedCommand::new(RunPosition::at(at), command));
    }

    fn inject_fault(&mut self, at: Time) {
        match self.fault_class {
            FaultClass::Crash => self.inject_crash(at),
            FaultClass::Partition => self.inject_partition(at),
            FaultClass::OneWayPartition => self.inject_one_way_partition(at),
            FaultClass::Loss => self.inject_loss(at),
            FaultClass::Duplication => {
                let share = self.pick_random(&[500, 2_000, 5_000, 10_000]);
                self.degrade_random_links(
                    at,
                    LinkQualityOverrides { duplicate: Some(share), ..LinkQualityOverrides::default() },
                );
            }
            FaultClass::Reordering => {
                let share = self.pick_random(&[1_000, 3_000, 6_000, 10_000]);
                self.degrade_random_links(
                    at,
                    LinkQualityOverrides { reorder: Some(share), ..LinkQualityOverrides::default() },
                );
            }
            FaultClass::Delay => self.inject_delay(at),
            FaultClass::Pause => {
                let (who, span) = (self.random_actor_selector(), Some(self.random_duration()));
                self.schedule(at, Command::Pause { who, span });
            }
            FaultClass::SlowNode => {
                let (who, factor, span) = (
                    self.random_actor_selector(),
                    self.pick_random(&[2, 5, 10, 50]),
                    Some(self.random_duration()),
                );
                self.schedule(at, Command::Slow { who, factor, span });
            }
            FaultClass::ClockDrift { limit_ppb } => self.inject_clock_drift(at, *limit_ppb),
            FaultClass::ClockStep => {
                let far = self.pick_random(&[1i64, 10, 100, 1_000, 10_000]) * 1_000_000;
                let nanos = if self.rng.chance_in_basis_points(5_000) { far } else { -far };
                let who = self.random_actor_selector();
                self.schedule(at, Command::Clock { who, change: ClockChange::Step(nanos), span: None });
            }
            FaultClass::SlowDisk => {
                let change = DiskFaultOrRepair::Slow(self.pick_random(&[2, 5, 20, 100]));
                let (who, span) = (self.random_node_selector(), Some(self.random_duration()));
                self.schedule(at, Command::Disk { who, change, span });
            }
            FaultClass::FailingDisk => self.inject_disk_failure(at, DiskFaultOrRepair::FailWritesAndSyncs),
            FaultClass::FullDisk => self.inject_disk_failure(at, DiskFaultOrRepair::Full),
            FaultClass::WipedDisk => self.inject_disk_wipe(at),
            FaultClass::Lies { .. } => self.inject_random_byzantine_fault(at),
            FaultClass::Verb { text: words, .. } => self.inject_lab_command(at, words),
        }
    }

    // --- targets and durations ---

    /// The nodes that run from the start.
    fn initial_nodes(&self) -> Vec<ActorId> {
        (1..=self.targets.population.nodes).map(ActorId::node).collect()
    }

    fn random_node_id(&mut self) -> ActorId {
        ActorId::node(1 + self.rng.random_below(u64::from(self.targets.population.nodes.max(1))) as u16)
    }

    /// Picks a node by ID or sometimes by role, because leaders make interesting targets.
    fn random_node_selector(&mut self) -> ActorSelector {
        let roles = self.targets.roles;
        if !roles.is_empty() && self.rng.chance_in_basis_points(3_500) {
            return ActorSelector::Role(self.pick_random(roles).into());
        }
        ActorSelector::Actor(self.random_node_id())
    }

    /// Like [`Self::random_node_selector`], but sometimes picks a client.
    fn random_actor_selector(&mut self) -> ActorSelector {
        let clients = u64::from(self.targets.population.clients);
        if clients > 0 && self.rng.chance_in_basis_points(1_000) {
            return ActorSelector::Actor(ActorId::client(1 + self.rng.random_below(clients) as u16));
        }
        self.random_node_selector()
    }

    /// Picks a random duration for a fault, between 10 ms and 6 s. The most likely range is 100 to 500 ms, about an election
    /// timeout.
    fn random_duration(&mut self) -> Span {
        let (low, high) =
            self.pick_random(&[(10, 100), (100, 500), (100, 500), (500, 2_000), (2_000, 6_000)]);
        Span::millis(self.rng.random_between(low, high))
    }

    fn pick_random<T: Copy>(&mut self, items: &[T]) -> T {
        items[self.rng.random_below(items.len() as u64) as usize]
    }

    fn shuffle(&mut self, actors: &mut [ActorId]) {
        for last in (1..actors.len()).rev() {
            actors.swap(last, self.rng.random_below(last as u64 + 1) as usize);
        }
    }

    // --- fault classes ---

    /// Crashes one random node or, occasionally, all nodes as in a power failure. Each restarts after its own random delay.
    fn inject_crash(&mut self, at: Time) {
        let mut down = if self.rng.chance_in_basis_points(1_500) {
            self.initial_nodes()
        } else {
            vec![self.random_node_id()]
        };
        self.shuffle(&mut down);
        for node in down {
            let keep = self.rng.chance_in_basis_points(2_500).then_some(0);
            let torn = self.rng.chance_in_basis_points(1_500);
            self.schedule(at, Command::Crash { who: ActorSelector::Actor(node), keep, torn });
            let later = at + self.random_duration();
            self.schedule(later, Command::Restart(ActorSelector::Actor(node)));
        }
    }

    /// Partitions the network for a random duration. Sometimes it isolates whichever node has a randomly chosen role, such as the
    /// leader. Otherwise it splits the nodes into two or three groups and adds some of the clients to them.
    fn inject_partition(&mut self, at: Time) {
        let span = Some(self.random_duration());
        if !self.targets.roles.is_empty() && self.rng.chance_in_basis_points(2_500) {
            let leader = ActorSelector::Role(self.pick_random(self.targets.roles).into());
            return self.schedule(at, Command::Partition { groups: vec![vec![leader]], span });
        }
        let mut nodes = self.initial_nodes();
        self.shuffle(&mut nodes);
        if nodes.len() < 2 {
            let clients =
                (1..=self.targets.population.clients).map(|n| ActorSelector::Actor(ActorId::client(n)));
            let groups = vec![nodes.into_iter().map(ActorSelector::Actor).collect(), clients.collect()];
            return self.schedule(at, Command::Partition { groups, span });
        }
        // A partial partition: one node stays connected to both sides.
        if nodes.len() > 2 && self.rng.chance_in_basis_points(2_000) {
            nodes.pop();
        }
        let sides = if nodes.len() > 3 && self.rng.chance_in_basis_points(1_500) { 3 } else { 2 };
        let mut groups: Vec<Vec<ActorId>> = vec![Vec::new(); sides];
        for (place, node) in nodes.into_iter().enumerate() {
            // Give each side one node first, so that no side is empty.
            let side = if place < sides { place } else { self.rng.random_below(sides as u64) as usize };
            groups[side].push(node);
        }
        for number in 1..=self.targets.population.clients {
            if self.rng.chance_in_basis_points(3_000) {
                let side = self.rng.random_below(sides as u64) as usize;
                groups[side].push(ActorId::client(number));
            }
        }
        groups.iter_mut().for_each(|group| group.sort_unstable());
        let groups = groups.into_iter().map(|group| group.into_iter().map(ActorSelector::Actor).collect());
        self.schedule(at, Command::Partition { groups: groups.collect(), span });
    }

    /// Creates an asymmetric partition: of one link, of a node's outgoing links, or of its incoming links.
    fn inject_one_way_partition(&mut self, at: Time) {
        let one = self.random_node_id();
        let others: Vec<ActorSelector> =
            self.initial_nodes().into_iter().filter(|node| *node != one).map(ActorSelector::Actor).collect();
        if others.is_empty() {
            return;
        }
        let span = Some(self.random_duration());
        let (from, to) = match self.rng.random_below(3) {
            0 => (vec![ActorSelector::Actor(one)], others),
            1 => (others, vec![ActorSelector::Actor(one)]),
            _ => {
                let other = others[self.rng.random_below(others.len() as u64) as usize].clone();
                (vec![ActorSelector::Actor(one)], vec![other])
            }
        };
        self.schedule(at, Command::PartitionOneWay { from, to, span });
    }

    /// Makes links lossy, or drops the next few messages to or from one node.
    fn inject_loss(&mut self, at: Time) {
        if self.rng.chance_in_basis_points(4_000) {
            let end = Some(self.random_node_selector());
            let (from, to) = if self.rng.chance_in_basis_points(5_000) { (end, None) } else { (None, end) };
            let count = self.rng.random_between(1, 6) as u32;
            return self.schedule(
                at,
                Command::DropNext { count, which: MessageSelector { from, to, kind: None, number: 1 } },
            );
        }
        let share = self.pick_random(&[500, 1_500, 3_000, 6_000, 9_000]);
        self.degrade_random_links(
            at,
            LinkQualityOverrides { loss: Some(share), ..LinkQualityOverrides::default() },
        );
    }

    /// Slows links down, or delays a single message for a long time.
    fn inject_delay(&mut self, at: Time) {
        if self.rng.chance_in_basis_points(4_000) {
            let which =
                MessageSelector { from: None, to: Some(self.random_node_selector()), kind: None, number: 1 };
            let by = self.random_duration();
            return self.schedule(at, Command::Delay { which, by });
        }
        let delay = Span::millis(self.pick_random(&[5, 20, 80, 300]));
        self.degrade_random_links(
            at,
            LinkQualityOverrides { delay: Some(delay), ..LinkQualityOverrides::default() },
        );
    }

    fn degrade_random_links(&mut self, at: Time, quality: LinkQualityOverrides) {
        let links = match self.rng.random_below(4) {
            0 => LinkSelector::All,
            1 => LinkSelector::Of(self.random_actor_selector()),
            2 => LinkSelector::Both(self.random_node_selector(), self.random_node_selector()),
            _ => LinkSelector::Directed(self.random_node_selector(), self.random_node_selector()),
        };
        let span = Some(self.random_duration());
        self.schedule(at, Command::Link { links, quality: Some(quality), span });
    }

    /// Makes a random node's clock run fast or slow for a while, by at most `limit_ppb` parts per billion, the bound that the lab
    /// assumes. Half of the time, the drift is exactly at the bound.
    fn inject_clock_drift(&mut self, at: Time, limit_ppb: i64) {
        let most = limit_ppb.max(0);
        let far = if self.rng.chance_in_basis_points(5_000) {
            most
        } else {
            self.rng.random_below(most as u64 + 1) as i64
        };
        let change = ClockChange::Drift(if self.rng.chance_in_basis_points(5_000) { far } else { -far });
        let (who, span) = (self.random_node_selector(), Some(self.random_duration()));
        self.schedule(at, Command::Clock { who, change, span });
    }

    /// Applies the disk fault `change` to a random node for a random duration. Shortly after the fault ends, restarts the node,
    /// because a node aborts when its disk fails.
    fn inject_disk_failure(&mut self, at: Time, change: DiskFaultOrRepair) {
        let (who, span) = (ActorSelector::Actor(self.random_node_id()), self.random_duration());
        self.schedule(at, Command::Disk { who: who.clone(), change, span: Some(span) });
        let later = at + span + Span::millis(self.rng.random_between(1, 500));
        self.schedule(later, Command::Restart(who));
    }

    fn inject_disk_wipe(&mut self, at: Time) {
        let Some(node) = self.faulty_nodes.first().copied() else { return };
        // Wipe only once per run: losing two disks could lose data that a majority had stored.
        self.faulty_nodes.clear();
        self.schedule(
            at,
            Command::Disk { who: ActorSelector::Actor(node), change: DiskFaultOrRepair::Wipe, span: None },
        );
        let later = at + self.random_duration();
        self.schedule(later, Command::Restart(ActorSelector::Actor(node)));
    }

    fn inject_random_byzantine_fault(&mut self, at: Time) {
        if !self.faulty_nodes.is_empty() {
            let liar = self.faulty_nodes[self.rng.random_below(self.faulty_nodes.len() as u64) as usize];
            self.inject_byzantine_fault(at, liar, true);
        }
    }

    /// Schedules a random Byzantine behaviour for `faulty_node` at time `at`, aimed at all actors or at a random subset of the
    /// nodes. It ends after a random duration if `is_temporary`, and otherwise has no time limit.
    fn inject_byzantine_fault(&mut self, at: Time, faulty_node: ActorId, is_temporary: bool) {
        if self.targets.lies.is_empty() {
            return;
        }
        let how = self.pick_random(self.targets.lies).into();
        let mut to = Vec::new();
        if self.rng.chance_in_basis_points(5_000) {
            to = self
                .initial_nodes()
                .into_iter()
                .filter(|node| *node != faulty_node)
                .map(ActorSelector::Actor)
                .collect();
            to.retain(|_| self.rng.chance_in_basis_points(5_000));
        }
        let span = is_temporary.then(|| self.random_duration());
        self.schedule(at, Command::Byzantine { who: ActorSelector::Actor(faulty_node), how, to, span });
    }

    /// Schedules a lab-specific command, built by replacing `{node}` in `template` with a random node. If that node is a spare,
    /// it is started first.
    fn inject_lab_command(&mut self, at: Time, template: &str) {
        let ActorCounts { nodes, spares, .. } = self.targets.population;
        let node = ActorId::node(1 + self.rng.random_below(u64::from(nodes) + u64::from(spares)) as u16);
        let Ok(command) = parse_command(&template.replace("{node}", &node.to_string())) else { return };
        if node.number() > nodes {
            self.schedule(at, Command::Restart(ActorSelector::Actor(node)));
        }
        self.schedule(at, command);
    }
}
