//! What a task demands of the learner's program beyond its workload: progress on a majority, data that outlives a node, and
//! doing without services.

use super::invariants::Invariant;
use crate::settings::{ConsistencyModel, Settings, WorkloadKind};
use sim::RunPosition;
use sim::command::{ActorSelector, Command, TimedCommand};
use sim::prelude::*;
use sim::protocol::Doubt;

/// A guarantee that a setting asks for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Requirement {
    MajorityProgress,
    SurvivesNodeLoss,
}

/// The smallest cluster that still has a majority without one of its nodes.
const MIN_NODES: u16 = 3;

impl Requirement {
    pub const BOTH: [Self; 2] = [Self::MajorityProgress, Self::SurvivesNodeLoss];

    pub fn invariant(self) -> Invariant {
        match self {
            Self::MajorityProgress => Invariant::MajorityProgress,
            Self::SurvivesNodeLoss => Invariant::SurvivesNodeLoss,
        }
    }

    /// The setting that asks for the guarantee, and whether it is on.
    fn switch(self, settings: &Settings) -> (&'static str, bool) {
        if self == Self::MajorityProgress {
            ("majority_progress", settings.majority_progress)
        } else {
            ("survive_node_loss", settings.survive_node_loss)
        }
    }

    /// Whether the guarantee is checked under these settings.
    pub fn applies(self, settings: &Settings) -> bool {
        let is_implied = self == Self::MajorityProgress && settings.workload == WorkloadKind::Election;
        let is_asked = self.switch(settings).1 && settings.has_own_program();
        (is_implied || is_asked) && self.obstacle(settings).is_none()
    }

    /// Why the guarantee cannot be checked under these settings, if it cannot.
    fn obstacle(self, settings: &Settings) -> Option<&'static str> {
        use WorkloadKind::*;
        match (self, settings.workload) {
            _ if settings.nodes < MIN_NODES => {
                Some("fewer than 3 nodes have no majority once one of them is lost")
            }
            _ if !settings.is_client_timeout_sufficient() => {
                Some("the clients' timeout is too short for these delays")
            }
            _ if !settings.is_convergence_time_sufficient() => {
                Some("convergence_time is too short for these delays")
            }
            (Self::SurvivesNodeLoss, Echo | UniqueIds | Lock | Election) => {
                Some("this workload stores no data")
            }
            (Self::SurvivesNodeLoss, TxnListAppend | TxnRwRegister)
                if settings.consistency != ConsistencyModel::StrictSerializable =>
            {
                Some("only strict serializability obliges a transaction to see earlier writes")
            }
            _ => None,
        }
    }

    /// A warning if the settings ask for this guarantee, but it is not checked.
    pub fn warning(self, settings: &Settings) -> Option<String> {
        let (name, is_on) = self.switch(settings);
        let reason = self.obstacle(settings).unwrap_or("it applies only to a program of your own");
        (is_on && !self.applies(settings)).then(|| format!("{name}=on is not checked, because {reason}."))
    }

    /// Leaves the guarantee undecided if the settings require it of the user's program, but other settings prevent its check.
    pub fn doubt(self, settings: &Settings) -> Option<Doubt> {
        let warning = self.warning(settings).filter(|_| settings.has_own_program())?;
        Some(Doubt::premature(
            self.invariant(),
            format!("{warning} Change that, or turn the requirement off."),
        ))
    }
}

/// Returns one script per node in which that node is lost for long enough to judge the others.
///
/// The node is cut off for a while before it crashes, so any write that it acknowledges without replicating it is lost too.
pub(crate) fn node_loss_scripts(settings: &Settings) -> Vec<Vec<TimedCommand>> {
    /// Enough requests for a client to try each type several times.
    const REQUESTS: u64 = 20;
    if !Requirement::BOTH.iter().any(|it| it.applies(settings)) {
        return Vec::new();
    }
    let may_crash = crate::lab::fault_model(settings).contains(&FaultClass::Crash);
    let cut = Time::ZERO + settings.convergence_time;
    let crash = cut + settings.max_recovery_time();
    let heal = crash + settings.convergence_time + (settings.timeout + settings.think_time) * REQUESTS;
    let script = |node| {
        let who = ActorSelector::Actor(node);
        let steps = [
            Some((cut, Command::Partition { groups: vec![vec![who.clone()]], span: None })),
            may_crash.then_some((crash, Command::Crash { who, keep: None, torn: false })),
            Some((heal, Command::Heal(Vec::new()))),
        ];
        steps
            .into_iter()
            .flatten()
            .map(|(at, command)| TimedCommand::new(RunPosition::at(at), command))
            .collect()
    };
    node_ids(1, settings.nodes).into_iter().map(script).collect()
}
