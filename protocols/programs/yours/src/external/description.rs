//! The text that stands for an external program in a run. The editor shows it in place of source code.

use sim::ProgramSource;
use sim::lab::code::EXTERNAL_PROGRAM_HEADER;
use workload::Topology;

const NAME_COMMENT_PREFIX: &str = "// Program: ";
const TOPOLOGY_COMMENT_PREFIX: &str = "// Topology: ";
const ZERO_BASED_IDS_COMMENT: &str = "// The program knows the last node as n0.";

/// The name and options of an external program, which a run stores in place of source code.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ProgramDescription {
    /// The program's name. It is only displayed, and never executed.
    pub name: String,
    /// Whether the program sees node IDs that start at n0, as with Maelstrom's `--node-count`. The simulator's IDs start at n1,
    /// so its last node is presented as n0. In a cluster of three, n3 becomes n0, while n1 and n2 keep their IDs.
    pub has_zero_based_ids: bool,
    /// The neighbour graph that nodes are sent in the `topology` message of the broadcast workload.
    pub topology: Topology,
}

impl ProgramDescription {
    /// Parses the description from the text of `source`. Returns `None` if `source` is a Rhai program.
    pub fn from_source(source: &ProgramSource) -> Option<Self> {
        let field = |prefix| source.text().lines().find_map(|line| line.strip_prefix(prefix));
        source.is_external().then(|| Self {
            name: field(NAME_COMMENT_PREFIX).unwrap_or_default().to_owned(),
            has_zero_based_ids: field(ZERO_BASED_IDS_COMMENT).is_some(),
            topology: field(TOPOLOGY_COMMENT_PREFIX).and_then(|name| name.parse().ok()).unwrap_or_default(),
        })
    }

    /// The topology's name on the command line.
    pub fn topology_name(&self) -> String {
        match self.topology {
            Topology::Grid => "grid".to_owned(),
            Topology::Line => "line".to_owned(),
            Topology::Tree(children) => format!("tree{children}"),
            Topology::FullMesh => "total".to_owned(),
        }
    }

    fn printable_name(&self) -> String {
        self.name.chars().filter(|c| !c.is_control()).take(200).collect()
    }

    pub(super) fn to_text_with_fix(&self, fixed: &Self) -> String {
        format!("{}\n// Fixed build: {}", self.to_text(), fixed.printable_name())
    }

    pub(super) fn to_text(&self) -> String {
        let mut text = format!("{EXTERNAL_PROGRAM_HEADER}\n{NAME_COMMENT_PREFIX}{}\n", self.printable_name());
        if self.topology != Topology::default() {
            text.push_str(&format!("{TOPOLOGY_COMMENT_PREFIX}{}\n", self.topology_name()));
        }
        text.extend(self.has_zero_based_ids.then(|| format!("{ZERO_BASED_IDS_COMMENT}\n")));
        text.trim_end().to_owned()
    }
}
