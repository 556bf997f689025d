//! The options of a run, which mirror those of `maelstrom test`, and their parsers.

use std::ffi::OsString;
use std::path::PathBuf;
use std::str::FromStr;
use std::time::Duration;

use check::names::Guarantee;
use workload::{Topology, Workload, WorkloadOptions};

/// The maximum number of nodes. Each is a process.
pub const MAX_NODES: u16 = 200;
/// The maximum number of clients.
pub const MAX_CLIENTS: u32 = 2_000;

/// The configuration for running a cluster of real programs: the executable, workload, network, faults and limits.
#[derive(Clone, Debug)]
pub struct RunConfig {
    /// The workload that clients run.
    pub workload: Workload,
    /// The executable that each node runs.
    pub program: PathBuf,
    /// The executable's arguments.
    pub arguments: Vec<OsString>,
    /// The names of the nodes.
    pub nodes: Vec<String>,
    /// The number of clients. Client `p` talks to node `p` modulo the number of nodes.
    pub clients: u32,
    /// The total request rate of all clients, per second.
    pub rate: f64,
    /// How long clients send requests.
    pub time: Duration,
    /// How long the nodes get to converge after all faults have healed, before the clients perform their final reads.
    pub rest: Duration,
    /// The latency of messages between nodes, and between a node and a built-in service such as `lin-kv`. Client messages are not
    /// delayed.
    pub latency: LatencyDistribution,
    /// The probability, from 0 to 1, of losing a message between two nodes or between a node and a service. Client messages are
    /// never lost.
    pub loss: f64,
    /// The kinds of fault to inject, in rotation.
    pub faults: Vec<FaultKind>,
    /// The mean time between injecting a fault and healing it, and between healing and the next fault.
    pub interval: Duration,
    /// The topology sent to the nodes in the broadcast workload.
    pub topology: Topology,
    /// The guarantees to check in a transactional workload, such as serializability. Other workloads have fixed guarantees.
    pub levels: Vec<Guarantee>,
    /// The fraction of requests that must succeed, or `None` if there is no such requirement.
    pub availability: Option<RequiredAvailability>,
    /// The workload's key count, writes per key and transaction length.
    pub asked: WorkloadOptions,
    /// Whether to report each sent or received message to the progress callback, as a
    /// [`RunProgressEvent::Message`](crate::RunProgressEvent::Message).
    pub overhears: MessageTracingOptions,
    /// The random seed. It determines the schedule of faults, but not the timing of the programs.
    pub seed: u64,
    /// The resource limits for programs.
    pub limits: ResourceLimits,
}

impl RunConfig {
    /// Creates a configuration with Maelstrom's defaults, in which every node runs `program`.
    pub fn new(workload: Workload, program: impl Into<PathBuf>) -> Self {
        Self {
            workload,
            program: program.into(),
            arguments: Vec::new(),
            nodes: (1..=5).map(|node| format!("n{node}")).collect(),
            clients: 5,
            rate: 5.0,
            time: Duration::from_secs(60),
            rest: Duration::from_secs(10),
            latency: LatencyDistribution::default(),
            loss: 0.0,
            faults: Vec::new(),
            interval: Duration::from_secs(10),
            topology: Topology::default(),
            levels: vec![Guarantee::StrictSerializable],
            availability: None,
            asked: WorkloadOptions::maelstrom_default_for(workload),
            overhears: MessageTracingOptions::default(),
            seed: 1,
            limits: ResourceLimits::default(),
        }
    }

    /// Sets the number of nodes, which are named `n0`, `n1` and so on. It also resets the number of clients to one per node.
    pub fn with_node_count(mut self, node_count: u16) -> Self {
        self.nodes = (0..node_count).map(|node| format!("n{node}")).collect();
        self.clients = node_count.into();
        self
    }

    /// Returns how long a client waits for a response: `limits.answer` if it is set, and otherwise the workload's default.
    pub fn client_timeout(&self) -> Duration {
        let usual = match self.workload {
            Workload::LinKv => (self.latency.mean * 10).max(Duration::from_secs(1)),
            _ => Duration::from_secs(5),
        };
        self.limits.answer.unwrap_or(usual)
    }
}

/// The timeouts and size limits of a run of real programs. When a program exceeds one, the report names its node and quotes its
/// output where that applies.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ResourceLimits {
    /// How long a node may take to reply to a setup message (`init` or `topology`).
    pub start: Duration,
    /// How long a client waits for a response. With `None`, it waits 5 s, or for `lin-kv` ten times the mean latency but at least
    /// 1 s.
    pub answer: Option<Duration>,
    /// The maximum length of a line of a program's output, in bytes.
    pub line: usize,
    /// The message count above which the run ends because a node is flooding the network. It applies separately to three counts:
    /// all messages in flight, one node's unread input, and one node's unsolicited messages to clients.
    pub waiting: u64,
    /// The maximum size of the history's EDN text, in bytes. The run ends early if the history grows beyond it.
    pub history: usize,
    /// The maximum number of messages that are recorded individually for export. Later messages still count towards the
    /// statistics.
    pub messages: usize,
}

impl Default for ResourceLimits {
    fn default() -> Self {
        Self {
            start: Duration::from_secs(10),
            answer: None,
            line: 4 << 20,
            waiting: 100_000,
            history: 256 << 20,
            messages: 1_000_000,
        }
    }
}

/// Selects whether each message is reported to the run's progress callback when it is sent, when it is received, or both.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct MessageTracingOptions {
    /// Report each message when it is sent.
    pub sent: bool,
    /// Whether to report each message to the run's progress callback when it is received.
    pub received: bool,
}

/// A distribution of message latencies.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct LatencyDistribution {
    /// The mean latency.
    pub mean: Duration,
    /// The shape of the distribution.
    pub spread: LatencyDistributionKind,
}

/// The shape of a latency distribution.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum LatencyDistributionKind {
    /// Always the mean.
    #[default]
    Constant,
    /// Uniform from zero to twice the mean.
    Uniform,
    /// Exponential: mostly short, occasionally long.
    Exponential,
}

impl FromStr for LatencyDistributionKind {
    type Err = String;

    fn from_str(name: &str) -> Result<Self, String> {
        match name {
            "constant" => Ok(LatencyDistributionKind::Constant),
            "uniform" => Ok(LatencyDistributionKind::Uniform),
            "exponential" => Ok(LatencyDistributionKind::Exponential),
            _ => Err("expected constant, uniform or exponential".to_owned()),
        }
    }
}

/// A kind of fault that can be injected into the cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FaultKind {
    /// A network partition between nodes.
    Partition,
    /// Some nodes are killed and later restarted.
    Kill,
}

impl FromStr for FaultKind {
    type Err = String;

    fn from_str(name: &str) -> Result<Self, String> {
        match name.trim() {
            "partition" => Ok(FaultKind::Partition),
            "kill" => Ok(FaultKind::Kill),
            _ => Err("expected partition, kill, or both separated by a comma".to_owned()),
        }
    }
}

/// The number of clients, given either directly (`10`) or per node (`2n` means twice as many clients as nodes).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ClientConcurrency {
    /// A fixed number of clients.
    Clients(u32),
    /// A number of clients per node.
    ForEachNode(u32),
}

impl ClientConcurrency {
    /// Returns the number of clients for a cluster of this size.
    ///
    /// # Errors
    /// If the result is zero or exceeds [`MAX_CLIENTS`].
    pub fn client_count(self, node_count: usize) -> Result<u32, String> {
        let node_count = u32::try_from(node_count).unwrap_or(u32::MAX);
        let clients = match self {
            ClientConcurrency::Clients(clients) => clients,
            ClientConcurrency::ForEachNode(clients) => clients.saturating_mul(node_count),
        };
        if (1..=MAX_CLIENTS).contains(&clients) {
            return Ok(clients);
        }
        Err(format!("there must be 1 to {MAX_CLIENTS} clients, not {clients}"))
    }
}

impl FromStr for ClientConcurrency {
    type Err = String;

    fn from_str(words: &str) -> Result<Self, String> {
        let number = |text: &str| text.parse::<u32>().ok();
        let read = match words.strip_suffix('n') {
            Some("") => Some(ClientConcurrency::ForEachNode(1)),
            Some(each) => number(each).map(ClientConcurrency::ForEachNode),
            None => number(words).map(ClientConcurrency::Clients),
        };
        read.ok_or_else(|| {
            "expected a number of clients, or a multiple of the node count such as 2n".to_owned()
        })
    }
}

/// The fraction of requests that must succeed.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct RequiredAvailability(pub f64);

impl FromStr for RequiredAvailability {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let fraction = if text == "total" { Some(1.0) } else { text.parse::<f64>().ok() };
        let fraction = fraction.filter(|fraction| (0.0..=1.0).contains(fraction));
        fraction.map(RequiredAvailability).ok_or_else(|| {
            "expected “total”, or the fraction of requests that must succeed (0 to 1)".to_owned()
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn options_parse_as_in_maelstrom() {
        assert_eq!("4n".parse::<ClientConcurrency>().unwrap().client_count(5), Ok(20));
        assert_eq!("n".parse::<ClientConcurrency>().unwrap().client_count(5), Ok(5));
        assert_eq!("7".parse::<ClientConcurrency>().unwrap().client_count(5), Ok(7));
        assert!("0".parse::<ClientConcurrency>().unwrap().client_count(5).is_err());
        assert!(
            "9999n"
                .parse::<ClientConcurrency>()
                .unwrap()
                .client_count(5)
                .unwrap_err()
                .contains("2000 clients")
        );
        assert!("many".parse::<ClientConcurrency>().is_err());
        assert_eq!("total".parse(), Ok(RequiredAvailability(1.0)));
        assert_eq!("0.9".parse(), Ok(RequiredAvailability(0.9)));
        assert!(
            "2".parse::<RequiredAvailability>().is_err() && "NaN".parse::<RequiredAvailability>().is_err()
        );
        assert!("majority".parse::<FaultKind>().unwrap_err().contains("partition, kill, or both"));
    }
}
