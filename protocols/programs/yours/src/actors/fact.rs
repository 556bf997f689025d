//! The facts that nodes and clients report. They feed the monitor, the timeline, measures and lesson conditions.

use crate::actors::client::displayed_label;
use crate::languages::errors;
use crate::languages::value_conversion::{fits_in_label, summarize_json_for_display};
use serde_json::Value as Json;
use sim::kit::ordinal;
use sim::prelude::*;
use workload::WorkloadRequest;

pub(crate) const DEFAULT_NODE_ROLE: Role = Role { rank: RoleCategory::Follower, label: "node", version: 0 };

/// The role names that the app recognises in the `role` field of a program's state (`this.role`). Each is paired with the
/// category that decides how the node is drawn.
const KNOWN_ROLES: &[(&str, RoleCategory)] = &[
    ("leader", RoleCategory::Leader),
    ("primary", RoleCategory::Leader),
    ("coordinator", RoleCategory::Leader),
    ("candidate", RoleCategory::Candidate),
    ("follower", RoleCategory::Follower),
    ("backup", RoleCategory::Follower),
    ("replica", RoleCategory::Follower),
];

/// Returns the role with this name and term, or the plain node role if the name is not recognised.
pub(crate) fn role_from_name(name: &str, term: u64) -> Role {
    let known = KNOWN_ROLES.iter().find(|(known, _)| *known == name);
    known.map_or(DEFAULT_NODE_ROLE, |(label, rank)| Role { rank: *rank, label, version: term })
}

/// A client's request, shared with the monitor so that it can check the response.
pub type SharedRequest = Arc<WorkloadRequest>;

#[derive(Clone, Debug, Serialize, sim::Fact)]
pub enum Fact {
    /// A node started. `time` is its incarnation: 1 for the first start, and one more for each restart.
    #[says("{me} starts for the {} time", ordinal(u64::from(*time)))]
    #[values(time)]
    #[role(DEFAULT_NODE_ROLE)]
    #[minor]
    Starts { time: u32 },
    /// The node has a new role or term, because the program changed the field `role` or `term` of its state (`this`).
    #[says("{me} takes the {} role{}", role.label, if role.version > 0 { format!(" in term {}", role.version) } else { String::new() })]
    #[values(role.label.to_owned(), role.version)]
    #[role(*role)]
    #[matters]
    Becomes { role: Role },
    /// The program logged `text`. For a script, `line` is the source line of the `log()` call. For an external program, the
    /// text came from standard error and `line` is 0.
    #[says("{me} logs “{text}”")]
    Logs { text: Arc<str>, line: u32 },
    /// An error in the program stopped the node. `line` is 0 for an external program, and for a program of several
    /// files, whose `text` starts with the line and the file.
    #[says("{me} stops{}: {}", errors::at_program_line_phrase(*line), errors::reword_error_with_hint(text))]
    #[matters]
    Fails { line: u32, text: Arc<str> },
    /// A client sent the request `question` to `node`. `text` is the request's short label.
    #[says("{me} sends the request “{}” to {node}", displayed_label(text, question))]
    #[values(text, node)]
    RequestSent { text: Arc<str>, node: ActorId, question: SharedRequest },
    /// A request succeeded. `text` and `answer` are short labels for the request and its result, and `output` is the result.
    #[says(
        "{node} responds to {me}'s request “{}” with {}",
        displayed_label(text, question),
        describe_result(answer, question, output)
    )]
    #[values(text, answer, node)]
    #[matters]
    ResponseReceived {
        text: Arc<str>,
        answer: Arc<str>,
        node: ActorId,
        question: SharedRequest,
        output: Arc<[Json]>,
    },
    /// A node responded to the request labelled `text` with the error `why`. The request may still have taken effect.
    #[says("{node} responds to {me}'s request “{}” with the error “{why}”", displayed_label(text, question))]
    #[matters]
    #[values(text, why, node)]
    Refused {
        text: Arc<str>,
        why: Arc<str>,
        node: ActorId,
        #[serde(skip)]
        question: SharedRequest,
    },
    /// The response to the request labelled `text` is malformed or does not match the request. `why` explains how.
    #[says(
        "{node} sends an invalid response to {me}'s request “{}”: {}",
        displayed_label(text, question),
        why
    )]
    #[matters]
    #[values(text, why, node)]
    InvalidResponse {
        text: Arc<str>,
        why: Arc<str>,
        node: ActorId,
        #[serde(skip)]
        question: SharedRequest,
    },
    /// The request labelled `text` timed out.
    #[says("{me}'s request “{}” times out, so its outcome is unknown", displayed_label(text, question))]
    #[matters]
    #[values(text)]
    GaveUp {
        text: Arc<str>,
        #[serde(skip)]
        question: SharedRequest,
    },
}

/// Describes the result of a successful request for display, such as "offset 3" or "10 items". `summary` is the result's short
/// label from [`Fact::ResponseReceived`].
fn describe_result(summary: &str, request: &WorkloadRequest, output: &[Json]) -> String {
    const MAX_LISTED_ENTRIES: usize = 4;
    match (request.function, output.first()) {
        ("assign", _) => "the committed offsets".to_owned(),
        ("send", Some(step)) => format!("offset {}", step[0][2][0]),
        ("poll", Some(_)) => summary.to_owned(),
        ("txn", _) | (_, None | Some(Json::String(_))) => format!("“{summary}”"),
        (_, Some(Json::Array(items))) if !fits_in_label(items) => pluralize(items.len() as u64, "item"),
        (_, Some(Json::Object(map)))
            if (1..=MAX_LISTED_ENTRIES).contains(&map.len()) && map.values().all(Json::is_number) =>
        {
            let entries = map.iter().map(|(key, value)| format!("{}: {value}", sim::client::excerpt(key)));
            format!("{{{}}}", join_with(entries, ", "))
        }
        (_, Some(Json::Object(map))) => pluralize(map.len() as u64, "entry"),
        (_, Some(value)) => summarize_json_for_display(value),
    }
}
