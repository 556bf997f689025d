//! The interface of a monitor, which observes a run and reports violations of the protocol's invariants.

use super::Protocol;
use crate::ids::ActorId;
use crate::lab::LabError;
use crate::lab::parameter::Parameters;
use crate::time::Time;
use crate::trace::subject::{Subject, subjects_of};
use smallvec::SmallVec;

/// An event that a [`Monitor`] observes.
#[derive(Clone, Debug)]
pub enum MonitorEvent<'a, P: Protocol> {
    /// An actor reported a [`Fact`](super::Fact): a protocol-level event, such as becoming the leader.
    Fact(&'a P::Fact),
    /// An actor crashed (its volatile state is gone).
    Crashed,
    /// An actor started or restarted, with the state that it recovered from its disk.
    Started,
    /// All faults were healed. Guarantees that need a healthy cluster apply from now until the next fault.
    Healed,
    /// A command injected a fault ([`crate::Command::is_fault`]). It is reported once, however many actors it affects.
    Disturbed,
}

/// Checks a run's invariants incrementally, from the events that it observes. It is copied into every keyframe (a snapshot of the
/// simulation, used for seeking), so it should be cheap to clone.
pub trait Monitor<P: Protocol>: Clone + Send + 'static {
    /// Creates a monitor for a new run.
    fn new(settings: &P::Settings, parameters: &Parameters) -> Self;

    /// Called for everything that happens at `actor`. `state` is its state after the handler, or `None` while it is down.
    ///
    /// By default, this updates [`Monitor::health`] and calls the `on_` method for that kind of event. Most monitors
    /// implement only those methods.
    fn observe(
        &mut self,
        at: Time,
        actor: ActorId,
        happening: &MonitorEvent<'_, P>,
        state: Option<&P::Actor>,
        report: &mut MonitorReport,
    ) {
        if let Some(health) = self.health() {
            health.observe(at, happening, report);
        }
        match happening {
            MonitorEvent::Fact(fact) => self.on_fact(at, actor, fact, state, report),
            MonitorEvent::Started => self.on_start(at, actor, state, report),
            MonitorEvent::Crashed => self.on_crash(actor),
            MonitorEvent::Healed => self.on_heal(at),
            MonitorEvent::Disturbed => self.on_fault(),
        }
    }

    /// Called when `actor` reports a protocol-level event, such as becoming the leader, so that the monitor can check it. `state`
    /// is the actor's state after its handler, or `None` if it is down.
    fn on_fact(
        &mut self,
        _at: Time,
        _actor: ActorId,
        _fact: &P::Fact,
        _state: Option<&P::Actor>,
        _report: &mut MonitorReport,
    ) {
    }

    /// Called when `actor` starts or restarts. `state` is the state that it has just built from its disk; the simulator always
    /// passes `Some` here.
    fn on_start(
        &mut self,
        _at: Time,
        _actor: ActorId,
        _state: Option<&P::Actor>,
        _report: &mut MonitorReport,
    ) {
    }

    /// Called when `actor` crashes and loses its volatile state.
    fn on_crash(&mut self, _actor: ActorId) {}

    /// Called when a fault is injected.
    fn on_fault(&mut self) {}

    /// Called when the last fault has healed. The simulator notifies the monitor separately for each actor, so one healing causes
    /// several calls with the same `at`.
    fn on_heal(&mut self, _at: Time) {}

    /// The monitor's [`ClusterHealth`], if it keeps one. The default [`Monitor::observe`] updates it on every event.
    fn health(&mut self) -> Option<&mut ClusterHealth> {
        None
    }

    /// The actor whose monotonic clock the monitor needs to read while it observes other actors, if any.
    /// [`MonitorReport::reference_actor_time`] gives that clock's reading.
    fn reference(&self) -> Option<ActorId> {
        None
    }

    /// Whether the monitor needs [`MonitorReport::is_cluster_healthy`], which is otherwise not computed.
    fn looks_around(&self) -> bool {
        false
    }

    /// Whether the monitor needs [`Monitor::on_majority`], which is otherwise not called.
    fn watches_majority(&self) -> bool {
        false
    }

    /// Called whenever the connected majority may have changed, with its nodes and the clients that can reach all of them.
    ///
    /// A connected majority is more than half of the nodes, with no fault on them or on the links between them, while every other
    /// node is down, paused or partitioned from all of them in both directions. `members` is empty if there is none.
    fn on_majority(&mut self, _at: Time, _members: &[ActorId]) {}

    /// Whether the monitor is waiting for a call of [`Self::on_calm`].
    fn awaits_calm(&self) -> bool {
        false
    }

    /// No fault is active, although nodes may be down. Any delayed message will have arrived by `from`.
    fn on_calm(&mut self, _from: Time) {}

    /// Why `command` must have no effect, if it would break an assumption that the lab enforces.
    fn refusal(&self, _at: Time, _command: &crate::command::Command) -> Option<String> {
        None
    }

    /// Whether the monitor needs [`Monitor::on_state`], which is otherwise not called.
    fn watches_states(&self) -> bool {
        false
    }

    /// Called with an actor's state after every event that the actor survives. Returns the real CPU time that the call took, as
    /// a number of typical events.
    fn on_state(
        &mut self,
        _at: Time,
        _actor: ActorId,
        _state: &P::Actor,
        _coverage: &mut crate::trace::coverage::Coverage,
        _report: &mut MonitorReport,
    ) -> u64 {
        0
    }

    /// Called with the new settings when a parameter changes during the run.
    fn set(&mut self, _settings: &P::Settings) {}

    /// The time at which [`Monitor::on_due`] should next be called, if any. This lets the monitor notice that an expected event
    /// has not happened by its deadline. It is queried after every event.
    fn due(&self) -> Option<Time> {
        None
    }

    /// Lets the monitor check the deadline that [`Monitor::due`] returned. It is called after the first event at or after the
    /// deadline, but before any later command, or when the deadline passes and the run has no events left.
    fn on_due(&mut self, _at: Time, _report: &mut MonitorReport) {}

    /// The invariants for which the absence of a violation proves nothing at present.
    fn doubts(&self) -> Vec<Doubt> {
        Vec::new()
    }
}

/// Why a monitor cannot say that an invariant holds, although it has seen no violation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Doubt {
    /// An index into [`Protocol::invariants`].
    pub invariant: usize,
    /// Sentences that give the reason, and say what to do.
    pub reason: String,
    /// Whether the invariant's deadline has yet to pass. It then holds so far, but a run that ends here is undecided. Otherwise
    /// the monitor may already have missed a violation.
    pub is_premature: bool,
}

impl Doubt {
    /// The monitor could not check `invariant`, and may have missed a violation.
    pub fn unchecked(invariant: impl Place, reason: String) -> Self {
        Self { invariant: invariant.place(), reason, is_premature: false }
    }

    /// It is too early to tell whether `invariant` holds.
    pub fn premature(invariant: impl Place, reason: String) -> Self {
        Self { invariant: invariant.place(), reason, is_premature: true }
    }
}

/// An index into [`Protocol::invariants`]: a variant of the lab's invariant enum, or a plain number.
pub trait Place {
    /// Returns the invariant's zero-based index in [`Protocol::invariants`].
    fn place(self) -> usize;
}

impl Place for usize {
    fn place(self) -> usize {
        self
    }
}

/// Collects the violations and the reached coverage goals that a [`Monitor`] reports for one event. Both are identified by their
/// index in [`Protocol::invariants`]. It also gives the monitor clock readings and the cluster's health.
#[derive(Debug, Default)]
pub struct MonitorReport {
    pub(crate) violations: SmallVec<(u16, String, Vec<Subject>), 1>,
    has_last_check_failed: bool,
    pub(crate) lab_error: Option<Box<LabError>>,
    pub(crate) reached_goals: SmallVec<u16, 2>,
    actor_monotonic_time: Time,
    reference_actor_time: Option<Time>,
    is_cluster_healthy: bool,
}

impl MonitorReport {
    /// Creates an empty report that holds two readings of monotonic clocks. The first is from the actor being observed. The
    /// second is from the actor that [`Monitor::reference`] returns, if any.
    pub fn with_clocks(actor_monotonic_time: Time, reference_clock_time: Option<Time>) -> Self {
        Self { actor_monotonic_time, reference_actor_time: reference_clock_time, ..Self::default() }
    }

    /// The current reading of the observed actor's monotonic clock.
    pub fn actor_monotonic_time(&self) -> Time {
        self.actor_monotonic_time
    }

    /// The current monotonic clock reading of the actor that [`Monitor::reference`] returns. It is `None` if there is no such
    /// actor, and always in [`Monitor::on_due`].
    pub fn reference_actor_time(&self) -> Option<Time> {
        self.reference_actor_time
    }

    /// Returns this report with the value that [`Self::is_cluster_healthy`] will return.
    pub fn with_cluster_healthy(self, is_cluster_fault_free: bool) -> Self {
        Self { is_cluster_healthy: is_cluster_fault_free, ..self }
    }

    /// Whether the cluster is free of faults, because they were healed or have expired. It is computed only if the monitor asks
    /// for it by returning true from [`Monitor::looks_around`], and is false otherwise.
    pub fn is_cluster_healthy(&self) -> bool {
        self.is_cluster_healthy
    }

    /// Reports a violation of a guarantee, with a sentence that describes it.
    pub fn violation(&mut self, invariant: impl Place, description: String) {
        self.violations.push((invariant.place() as u16, description, Vec::new()));
        self.has_last_check_failed = true;
    }

    /// Says what the violation that was just reported is about, such as a request's label, a value or a slot. Its story then
    /// follows those. What the observed fact contains need not be repeated. Does nothing after a
    /// [`violation_if`](Self::violation_if) whose condition was false.
    pub fn concerns(&mut self, subjects: &(impl serde::Serialize + ?Sized)) {
        if let Some((.., known)) = self.violations.last_mut().filter(|_| self.has_last_check_failed) {
            known.extend(subjects_of(subjects));
        }
    }

    /// Stops the run, because the monitor can no longer judge it. The violations in this report still count.
    pub fn halt_for(&mut self, error: LabError) {
        self.lab_error.get_or_insert_with(|| Box::new(error));
    }

    /// The error that was passed to [`Self::halt_for`].
    pub fn lab_error(&self) -> Option<&LabError> {
        self.lab_error.as_deref()
    }

    /// The reported violations, each as the invariant's index and a description.
    pub fn all_violations(&self) -> impl Iterator<Item = (usize, &str)> {
        self.violations.iter().map(|(place, sentence, _)| (usize::from(*place), &**sentence))
    }

    /// Reports that the run reached a coverage goal: a situation that at least one run should reach, such as a leader change.
    /// `invariant` is the goal's entry in [`Protocol::invariants`].
    pub fn goal_reached(&mut self, invariant: impl Place) {
        self.reached_goals.push(invariant.place() as u16);
    }

    /// Reports a violation of the guarantee if `is_violated` is true. `description` runs only in that case.
    pub fn violation_if(
        &mut self,
        is_violated: bool,
        invariant: impl Place,
        description: impl FnOnce() -> String,
    ) {
        self.has_last_check_failed = false;
        if is_violated {
            self.violation(invariant, description());
        }
    }

    /// Calls [`Self::goal_reached`] for `invariant` if `is_reached` is true.
    pub fn goal_reached_if(&mut self, is_reached: bool, invariant: impl Place) {
        if is_reached {
            self.goal_reached(invariant);
        }
    }
}

/// Tracks how long the cluster has been free of faults.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ClusterHealth {
    healthy_since: Option<Time>,
}

impl Default for ClusterHealth {
    /// Every run starts healthy.
    fn default() -> Self {
        Self::healed_at(Time::ZERO)
    }
}

impl ClusterHealth {
    /// A cluster in which a fault is active.
    pub const FAULTY: Self = Self { healthy_since: None };

    /// A cluster whose last fault ended at `at`.
    pub const fn healed_at(at: Time) -> Self {
        Self { healthy_since: Some(at) }
    }

    /// The start of the current healthy period, or `None` while a fault is active.
    pub fn healthy_since(self) -> Option<Time> {
        self.healthy_since
    }

    /// Whether a fault is active.
    pub fn is_faulty(self) -> bool {
        self.healthy_since.is_none()
    }

    /// Updates the cluster's health from an event. Returns true if the event is an injected fault, a crash or the healing of all
    /// faults.
    ///
    /// A node that crashes itself (aborts), for example on a failed assertion, counts as a fault, but no heal is reported when it
    /// restarts. To notice that recovery, the monitor must return [`ClusterHealth::is_faulty`] from [`Monitor::looks_around`],
    /// which makes the simulator put the cluster's health in `report`.
    pub fn observe<P: Protocol>(
        &mut self,
        at: Time,
        happening: &MonitorEvent<'_, P>,
        report: &MonitorReport,
    ) -> bool {
        if report.is_cluster_healthy() {
            self.healthy_since.get_or_insert(at);
        }
        match happening {
            MonitorEvent::Healed => *self = Self::healed_at(at),
            MonitorEvent::Disturbed | MonitorEvent::Crashed => *self = Self::FAULTY,
            MonitorEvent::Fact(_) | MonitorEvent::Started => return false,
        }
        true
    }
}
