//! What a task demands of the learner's program beyond its workload: progress on a majority, data that outlives a node, and
//! doing without services.

use super::invariants::Invariant;
use crate::external::Build;
use crate::external::connections::Transport;
use crate::programs::BuiltInLanguage;
use crate::settings::{ConsistencyModel, Settings, WorkloadKind};
use sim::command::{ActorSelector, Command, TimedCommand};
use sim::prelude::*;
use sim::protocol::Doubt;
use sim::{ParameterValue, RunPosition};

/// The settings that are not fields of [`Settings`], which is exhaustive.
#[derive(Clone, Copy, Debug, Default, sim::Settings)]
pub(crate) struct MoreSettings {
    /// In the `kafka` workload, makes each client list the committed offsets after it has committed some, so that they are checked.
    #[switch(on)]
    #[once(&[(4, ParameterValue::Switch(false))])]
    pub list_commits: bool,
    /// Lets the program use Maelstrom's services, such as `lin-kv`. Turn this off if the task is to build such a service.
    #[switch(on)]
    pub services: bool,
    /// Requires your program to keep serving requests while a connected majority of the nodes is up. The `election` workload
    /// always requires this.
    #[switch(off)]
    pub majority_progress: bool,
    /// Requires that every write that your program acknowledges can still be read after any one node is lost for good.
    #[switch(off)]
    pub survive_node_loss: bool,
    /// The language of the built-in program. Your own program can be in either language.
    #[choice]
    pub language: BuiltInLanguage,
    /// Tests an external program as Maelstrom does. Clients send for this long, stay quiet for `convergence_time`, and then make
    /// final reads. With 0, they never stop.
    #[span(0s, 0s..=36000s)]
    pub time_limit: Span,
    /// With `time_limit`, the number of keys or logs in use at a time. 0 selects the workload's default.
    #[count(0, 0..=100_000, "keys")]
    pub key_count: u32,
    /// With `time_limit`, the maximum number of operations in a transaction. 0 selects the workload's default.
    #[count(0, 0..=1_000, "operations")]
    pub max_txn_length: u32,
    /// With `time_limit`, roughly how often a key is written before a new key replaces it. 0 selects the workload's default.
    #[count(0, 0..=1_000_000, "writes")]
    pub max_writes_per_key: u32,
    /// With `time_limit`, gives latencies an exponential distribution with the same minimum and mean, so that a few are very long.
    #[switch(off)]
    pub exponential_latency: bool,
    /// Selects one of many variations on the workload, with other keys, other proportions of reads and writes, or other shapes of
    /// request. Searches try them. 0 is the usual workload.
    #[count(0, 0..=999, "")]
    pub request_mix: u32,
    /// Makes a lesson or an assignment test the program on clusters of three to five nodes, as well as with the chosen number.
    #[switch(off)]
    pub vary_nodes: bool,
    /// How an external program's nodes exchange messages. With `tcp`, messages arrive once and in order, and are lost only when a
    /// partition or a restart breaks the connection. The receiver then gets `reconnected` before the sender's next message.
    #[choice]
    pub transport: Transport,
    /// Which build of an external program a recording plays. With --bin and --save, `fixed` adds that program to the recording.
    #[choice]
    pub build: Build,
    /// In the transaction workloads, requires a written key to have a value at every node within `convergence_time`. Weak
    /// isolation levels do not.
    #[switch(off)]
    pub replicate_writes: bool,
    /// Requires that no two nodes ever have the `role` "leader" with the same `term`. Tests then catch a faulty election before it
    /// has harmed a client.
    #[switch(off)]
    pub election_safety: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Invariants)]
#[continues(Invariant)]
pub(crate) enum Requirement {
    /// While a majority of the nodes is up and connected, and the others are down or cut off from it, its clients' requests
    /// succeed. In an election, its nodes agree on a leader among themselves.
    #[always("majority-progress", only_claimed)]
    MajorityProgress,
    /// While one node is down or cut off, every acknowledged write can be read from the others.
    #[always("survives-node-loss", only_claimed)]
    SurvivesNodeLoss,
    /// The invariants that your program defines hold after every event.
    #[always("own-invariants", only_claimed)]
    OwnInvariants,
}

/// The smallest cluster that still has a majority without one of its nodes.
const MIN_NODES: u16 = 3;

impl Requirement {
    /// The two requirements that a setting can ask for.
    pub const BOTH: [Self; 2] = [Self::MajorityProgress, Self::SurvivesNodeLoss];

    /// The setting that asks for one of [`Self::BOTH`], and whether it is on.
    fn switch(self, settings: &Settings) -> (&'static str, bool) {
        if self == Self::MajorityProgress {
            ("majority_progress", settings.more().majority_progress)
        } else {
            ("survive_node_loss", settings.more().survive_node_loss)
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
        Some(Doubt::premature(self, format!("{warning} Change that, or turn the requirement off.")))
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
    let cut = Time::ZERO + settings.settle;
    let crash = cut + settings.max_recovery_time();
    let heal = crash + settings.settle + (settings.timeout + settings.think) * REQUESTS;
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
