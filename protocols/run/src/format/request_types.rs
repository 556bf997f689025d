//! A trace records a client's request under the name of its operation, while commands also know it by the type that the program receives.

use sim::Parameters;

/// A request of Maelstrom's whose type differs from the name of its operation.
struct Renamed {
    workload: &'static str,
    request_type: &'static str,
    operation: &'static str,
}

const RENAMED: [Renamed; 2] = [
    Renamed { workload: "broadcast", request_type: "broadcast", operation: "add" },
    Renamed { workload: "kafka", request_type: "list_committed_offsets", operation: "assign" },
];

/// The kinds under which a trace may record a message that a command selects by `name`.
pub fn recorded_kinds(name: &str) -> impl Iterator<Item = &str> {
    let renamed = RENAMED.iter().find(|renamed| renamed.request_type == name);
    [name].into_iter().chain(renamed.map(|renamed| renamed.operation))
}

/// The type that the program receives for the messages that a trace records as `kind`.
pub(crate) fn received_type(kind: &'static str, settings: &Parameters) -> &'static str {
    let workload = settings.get_choice("workload");
    let renamed = RENAMED.iter().find(|renamed| renamed.workload == workload && renamed.operation == kind);
    renamed.map_or(kind, |renamed| renamed.request_type)
}
