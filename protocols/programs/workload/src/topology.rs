//! The network topologies that the broadcast workload suggests to the nodes.

use std::collections::BTreeSet;
use std::str::FromStr;
use text::shorten;

use serde_json::{Map, Value, json};

/// The shape of the graph of neighbours.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Topology {
    /// The nodes form a line, and each is a neighbour of the one before it and the one after it.
    Line,
    /// A roughly square grid.
    #[default]
    Grid,
    /// A tree with this many children per node.
    Tree(u16),
    /// A complete graph.
    FullMesh,
}

impl Topology {
    /// Returns the neighbours of each node as zero-based indices in ascending order. If `a` is a neighbour of `b`, then `b` is a
    /// neighbour of `a`.
    pub fn neighbours(self, node_count: u16) -> Vec<Vec<u16>> {
        let mut pairs: BTreeSet<(u16, u16)> = BTreeSet::new();
        let mut connect = |one: u16, other: u16| {
            if other < node_count {
                pairs.extend([(one, other), (other, one)]);
            }
        };
        let side = (1..=node_count)
            .find(|side| u32::from(*side) * u32::from(*side) >= u32::from(node_count))
            .unwrap_or(1);
        for node in 0..node_count {
            match self {
                Topology::Line => connect(node, node + 1),
                Topology::Grid => {
                    connect(node, node.saturating_add(side));
                    if (node + 1) % side != 0 {
                        connect(node, node + 1);
                    }
                }
                Topology::Tree(fanout) => {
                    let first = u32::from(node) * u32::from(fanout) + 1;
                    let children =
                        (first..first + u32::from(fanout)).filter_map(|child| u16::try_from(child).ok());
                    children.for_each(|child| connect(node, child));
                }
                Topology::FullMesh => (node + 1..node_count).for_each(|other| connect(node, other)),
            }
        }
        let of = |node: u16| pairs.range((node, 0)..=(node, u16::MAX)).map(|(_, other)| *other).collect();
        (0..node_count).map(of).collect()
    }

    /// Returns the body of the `topology` message, without `msg_id`.
    pub fn topology_message_body(self, node_names: &[String]) -> Value {
        let node_count = u16::try_from(node_names.len()).unwrap_or(u16::MAX);
        let named =
            |others: Vec<u16>| others.iter().map(|other| json!(node_names[usize::from(*other)])).collect();
        let pairs = node_names.iter().cloned().zip(self.neighbours(node_count).into_iter().map(named));
        json!({"type": "topology", "topology": pairs.collect::<Map<String, Value>>()})
    }
}

impl FromStr for Topology {
    type Err = String;

    fn from_str(name: &str) -> Result<Self, String> {
        Ok(match name {
            "line" => Topology::Line,
            "grid" => Topology::Grid,
            "tree" | "tree2" => Topology::Tree(2),
            "tree3" => Topology::Tree(3),
            "tree4" => Topology::Tree(4),
            "total" => Topology::FullMesh,
            other => {
                let known = "line, grid, tree, tree2, tree3, tree4, total";
                return Err(format!(
                    "unknown topology “{}”. The topologies are {known}",
                    shorten::after(other, 40)
                ));
            }
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn told(name: &str, nodes: u16) -> String {
        let topology: Topology = name.parse().unwrap();
        let rows = topology
            .neighbours(nodes)
            .into_iter()
            .map(|row| row.iter().map(ToString::to_string).collect::<Vec<_>>().join(" "));
        rows.collect::<Vec<_>>().join(" | ")
    }

    #[test]
    fn shapes() {
        assert_eq!(told("line", 3), "1 | 0 2 | 1");
        assert_eq!(told("grid", 5), "1 3 | 0 2 4 | 1 | 0 4 | 1 3");
        assert_eq!(told("tree", 5), "1 2 | 0 3 4 | 0 | 1 | 1");
        assert_eq!(told("tree4", 6), "1 2 3 4 | 0 5 | 0 | 0 | 0 | 1");
        assert_eq!(told("total", 3), "1 2 | 0 2 | 0 1");
        assert_eq!(told("total", 1), "");
        assert!("ring".parse::<Topology>().unwrap_err().contains("The topologies are line, grid,"));
    }

    #[test]
    fn the_topology_message_uses_node_names() {
        let names = ["n0".to_owned(), "n1".to_owned()];
        let body = json!({"type": "topology", "topology": {"n0": ["n1"], "n1": ["n0"]}});
        assert_eq!(Topology::Grid.topology_message_body(&names), body);
    }
}
