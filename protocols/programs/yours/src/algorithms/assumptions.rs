//! An algorithm's fault model. Its fault classes decide what chaos and searches inject. Its finer assumptions, such as crash-stop,
//! are enforced by refusing the commands that would break them.

use sim::command::{ActorSelector, Command};
use sim::prelude::*;

/// The switch that enforces the finer assumptions.
pub(super) const SWITCH: &str = "assumptions";

#[derive(Debug, Default)]
pub(crate) struct Assumptions {
    pub faults: Vec<FaultClass>,
    /// Whether the guarantees hold whatever the clocks do, although chaos leaves the clocks alone.
    pub has_arbitrary_clocks: bool,
    pub has_fifo_links: bool,
    /// Whether each client runs on its node's machine, so that the network cannot disturb their messages.
    pub has_local_clients: bool,
    pub is_crash_stop: bool,
    pub max_down: Option<u16>,
    /// How long the cluster must be undisturbed before a crash.
    pub crash_gap: Option<Span>,
    pub reliable_nodes: Vec<ActorId>,
}

impl Assumptions {
    /// The faults under which the guarantees must hold.
    pub(super) fn tolerated_faults(&self) -> Vec<FaultClass> {
        let is_added = |fault: &&FaultClass| {
            let is_of_clock = matches!(fault, FaultClass::ClockDrift { .. } | FaultClass::ClockStep);
            self.has_arbitrary_clocks && is_of_clock && !self.faults.contains(fault)
        };
        self.faults.iter().chain(ToleratedFaults::standard().iter().filter(is_added)).cloned().collect()
    }

    /// Each finer assumption as a clause, with whether `command` would break it.
    fn clauses(&self, command: Option<&Command>, down: usize, calm_for: Span) -> Vec<(String, bool)> {
        let is_crash = matches!(command, Some(Command::Crash { .. }));
        let mut clauses = Vec::new();
        for node in &self.reliable_nodes {
            let is_hit = matches!(
                command,
                Some(Command::Crash { who, .. } | Command::Pause { who, .. } | Command::Slow { who, .. })
                    if *who == ActorSelector::Actor(*node)
            );
            clauses.push((format!("{node} never fails"), is_hit));
        }
        if self.has_fifo_links {
            let reorders = matches!(command, Some(Command::Delay { .. } | Command::Deliver(_)));
            clauses.push(("each link delivers its messages in order".to_owned(), reorders));
        }
        if self.has_local_clients {
            let clause = "a client's messages are never lost, delayed or duplicated";
            clauses.push((clause.to_owned(), command.is_some_and(disturbs_client)));
        }
        if self.is_crash_stop {
            clauses.push((
                "a crashed node never restarts".to_owned(),
                matches!(command, Some(Command::Restart(_))),
            ));
        }
        if let Some(max) = self.max_down {
            let clause = format!("at most {} can be down at once", pluralize(u64::from(max), "node"));
            clauses.push((clause, is_crash && down >= usize::from(max)));
        }
        if let Some(gap) = self.crash_gap {
            let clause = format!("a node crashes only after {gap} without any other fault or restart");
            clauses.push((clause, is_crash && calm_for < gap));
        }
        clauses
    }

    /// The description of [`SWITCH`], or `None` if there is nothing to enforce.
    pub(super) fn describe(&self) -> Option<String> {
        let clauses: Vec<String> =
            self.clauses(None, 0, Span::ZERO).into_iter().map(|(clause, _)| clause).collect();
        (!clauses.is_empty()).then(|| {
            format!(
                "The algorithm assumes that {}. While this is on, a fault that would break an assumption has no effect.",
                clauses.join(", and that ")
            )
        })
    }

    /// Why `command` must have no effect, given how many nodes are down and how long the cluster has been undisturbed.
    pub(super) fn refusal(&self, command: &Command, down: usize, calm_for: Span) -> Option<String> {
        let (clause, _) =
            self.clauses(Some(command), down, calm_for).into_iter().find(|(_, breaks)| *breaks)?;
        Some(format!("the algorithm assumes that {clause}. Set {SWITCH}=off to try it anyway"))
    }
}

/// Whether `command` singles out a client's message, or could repeat a request.
fn disturbs_client(command: &Command) -> bool {
    let (Command::Drop(which)
    | Command::DropNext { which, .. }
    | Command::Delay { which, .. }
    | Command::Duplicate(which)) = command
    else {
        return false;
    };
    let is_client =
        |who: &Option<ActorSelector>| matches!(who, Some(ActorSelector::Actor(id)) if id.is_client());
    is_client(&which.from)
        || is_client(&which.to)
        || which.from.is_none() && matches!(command, Command::Duplicate(_))
}
