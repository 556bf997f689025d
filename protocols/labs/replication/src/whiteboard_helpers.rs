//! Helpers shared by the whiteboards of the replicated stores: lanes for clients and nodes, and detection of stale reads.

use sim::kit::capitalized;
use sim::prelude::*;
use sim::trace::subject::Subject;
use sim::trace::timeline_data::TimelineActorState;
use sim::whiteboard::{Diagram, DiagramItem, ItemStyle, Lane, Panel, Swimlanes, TraceSoFar};

/// How far back in simulated time a lab's diagram looks for a lost write or a stale read to highlight.
const ANOMALY_SEARCH_DURATION: Span = Span::secs(20);
/// The maximum number of recent client operations that a whiteboard draws and checks for anomalies. Older ones are dropped.
const MAX_WHITEBOARD_OPERATIONS: usize = 120;

/// Returns the start and end of the time range in which a lab's diagram looks for lost writes and stale reads. It ends at the
/// moment being displayed. It starts [`ANOMALY_SEARCH_DURATION`] before the violation that the diagram shows or, if it shows
/// none, that long before the end.
pub(crate) fn anomaly_search_period(past: &TraceSoFar<'_>) -> (Time, Time) {
    (Time(past.time_in_view().0.saturating_sub(ANOMALY_SEARCH_DURATION.0)), past.now())
}

/// Moves the `facts` about the write that the violation names to the front. If several writes are lost, the picture then shows
/// the same one as the verdict. `request_of` returns the text of the request that a fact acknowledges.
pub(crate) fn victim_first<'a, F: 'a>(
    past: &TraceSoFar<'_>,
    facts: impl Iterator<Item = (Time, ActorId, &'a F)>,
    request_of: fn(&F) -> Option<&str>,
) -> impl Iterator<Item = (Time, ActorId, &'a F)> {
    let (trace, at) = (past.trace(), past.violation().map(|it| it.at));
    let named = trace.violations.iter().filter(|it| Some(it.at) == at).flat_map(|it| trace.subjects_of(it));
    let is_named =
        |request: &str| named.clone().any(|it| matches!(it, Subject::Text(text) if **text == *request));
    let (victims, others): (Vec<_>, Vec<_>) =
        facts.partition(|(.., fact)| request_of(fact).is_some_and(is_named));
    victims.into_iter().chain(others)
}

/// Returns true if the run's first violation is of the guarantee `guarantee_id` and is recent enough for the lab's diagram to
/// show it.
pub(crate) fn is_showing_violation_of(past: &TraceSoFar<'_>, guarantee_id: &str) -> bool {
    past.shown_violation().is_some_and(|violation| violation.id == guarantee_id)
}

/// Returns a sentence that explains the run's first violation, or `None` unless it happened recently enough for the lab's diagram
/// to show it. The sentence lists the last three operations of the counterexample if there is one, and otherwise quotes the
/// monitor's description.
pub(crate) fn describe_shown_violation(past: &TraceSoFar<'_>) -> Option<String> {
    let violation = past.shown_violation()?;
    let proof = past.counterexample_operations();
    if !proof.is_empty() {
        let last = proof.iter().rev().take(3).rev();
        let results = join_as_prose_list(last.map(|it| format!("{}'s “{}”", it.client, operation_label(it))));
        return Some(format!("A single copy of the data could not have given these results: {results}."));
    }
    let mut reported = past.trace().violations.iter();
    let reported = reported.find(|it| it.at == violation.at && it.event < past.next_event_id())?;
    Some(capitalized(&format!("{}.", reported.sentence)))
}

/// Builds one row of a timeline diagram, showing when `node` was crashed, paused or a leader during `period`. `term_name` is the
/// lab's word for a leader's term, such as “epoch”.
pub(crate) fn draw_leadership_lane(
    past: &TraceSoFar<'_>,
    heading: &str,
    node: ActorId,
    period: (Time, Time),
    term_name: &str,
) -> Lane {
    let mut lane = past.lane_with_downtime(heading, node, period);
    for (from, to, state) in past.actor_states(node, period) {
        if let TimelineActorState::Role(role) = state
            && role.rank == RoleCategory::Leader
        {
            let label = role.label.replace("copy", "replica");
            let label =
                if role.version == 0 { label } else { format!("{label}, {term_name} {}", role.version) };
            lane.add_bar(from, to, DiagramItem::new(&label, ItemStyle::Leader));
        }
    }
    lane
}

/// A timeline diagram of recent client operations on a key-value store, before it is drawn. It also records which operations to
/// flag as lost writes or stale reads.
pub(crate) struct RequestTimeline {
    pub recent_ops: Vec<OperationRecord>,
    /// The start and end of the timeline's time axis.
    pub shown_period: (Time, Time),
    /// The operations to highlight as anomalies, each with the label to append: "lost" or "stale".
    anomalous_operation_labels: Vec<(OperationId, &'static str)>,
    /// An explanation of the anomaly, shown below the lanes.
    pub anomaly_caption: Option<String>,
}

impl RequestTimeline {
    /// Collects the clients' recent operations from `past` and chooses the time range to draw. If `has_background_load` is true,
    /// clients send requests constantly, so the range is only two seconds. Otherwise it extends back far enough to include the
    /// last six operations.
    pub fn new(past: &TraceSoFar<'_>, has_background_load: bool) -> Self {
        let seconds =
            if has_background_load { 2 } else { past.now().0.div_ceil(Span::secs(1).0).clamp(1, 3) };
        let shown_period = past.timeline_window(Span::secs(seconds));
        let mut operations = past.operations((anomaly_search_period(past).0, shown_period.1));
        operations.drain(..operations.len().saturating_sub(MAX_WHITEBOARD_OPERATIONS));
        let mut requests = Self {
            recent_ops: operations,
            shown_period,
            anomalous_operation_labels: Vec::new(),
            anomaly_caption: None,
        };
        if !has_background_load && let Some(first) = requests.recent_ops.iter().rev().take(6).next_back() {
            requests.extend_period_back_to(first.invoked);
        }
        requests
    }

    /// Moves the start of the displayed time range back, if necessary, to include `time` with a small margin.
    fn extend_period_back_to(&mut self, time: Time) {
        let margin = self.shown_period.1.since(time).0 / 20;
        self.shown_period.0 = self.shown_period.0.min(Time(time.0.saturating_sub(margin)));
    }

    /// Marks an acknowledged write as lost, given its client and the time of the acknowledgement.
    pub fn mark_lost_write(&mut self, client: ActorId, acknowledged_at: Time) {
        let write =
            self.recent_ops.iter().find(|it| it.client == client && it.completed == Some(acknowledged_at));
        self.anomalous_operation_labels.extend(write.map(|write| (write.id, "lost")));
        self.extend_period_back_to(acknowledged_at);
    }

    /// Marks and returns the latest read that missed a write acknowledged more than `allowed_staleness` before it began.
    pub fn mark_stale_read(&mut self, allowed_staleness: Span) -> Option<OperationRecord> {
        let mut reads = self.recent_ops.iter().rev().filter(|it| is_read(it) && it.is_ok()).take(12);
        let missed_by = |read| find_missed_write(&self.recent_ops, read, allowed_staleness);
        let (read, write) = reads.find_map(|read| Some((read, missed_by(read)?)))?;
        self.anomaly_caption.get_or_insert(format!(
            "Stale read: {} got {}, although {}'s “{}” had been acknowledged {} before the read began.",
            read.client,
            format_read_result(read),
            write.client,
            write.label,
            read.invoked.since(write.completed?).rounded()
        ));
        let (read, since) = (read.clone(), write.invoked);
        self.anomalous_operation_labels.push((read.id, "stale"));
        self.extend_period_back_to(since);
        Some(read)
    }

    /// Draws the timeline as a panel: the given `lanes`, followed by one lane of operations for each client that has any.
    /// `client_heading` returns the label of a client's lane.
    pub fn draw_panel(
        &self,
        past: &TraceSoFar<'_>,
        title: &str,
        mut lanes: Vec<Lane>,
        client_heading: &dyn Fn(ActorId) -> String,
    ) -> Panel {
        let last = self.recent_ops.iter().map(|it| it.client.number()).max().unwrap_or(1);
        for client in (1..=last).map(ActorId::client) {
            let mut lane =
                Lane::new(DiagramItem::new(&client_heading(client), ItemStyle::Plain).selecting(client));
            for operation in self.recent_ops.iter().filter(|it| it.client == client) {
                let mark = self.anomalous_operation_labels.iter().find(|(id, _)| *id == operation.id);
                let text = operation_label(operation);
                let (text, style) = match (mark, operation.outcome) {
                    (Some((_, reason)), _) => (format!("{text} ({reason})"), ItemStyle::Violation),
                    (None, OperationOutcome::Ok) => (text, ItemStyle::Plain),
                    (None, OperationOutcome::Pending) => (text, ItemStyle::Pending),
                    (None, _) => (format!("{text}: failed"), ItemStyle::Down),
                };
                let item = DiagramItem::new(&text, style);
                lane.add_bar(operation.invoked, operation.completed.unwrap_or(past.now()), item);
            }
            if !lane.bars.is_empty() || self.recent_ops.is_empty() {
                lanes.push(lane);
            }
        }
        let mut lanes = Swimlanes { lanes, ..Swimlanes::new(self.shown_period) };
        past.add_partition_bars(&mut lanes);
        let note = self.anomaly_caption.clone().or_else(|| describe_shown_violation(past));
        Panel::new(title, Diagram::Lanes(lanes)).with_id("requests").with_violation_note(note)
    }
}

fn is_read(operation: &OperationRecord) -> bool {
    matches!(operation.function, "read" | "get")
}

/// Returns the values that `read` found: none if the key was absent, and several if concurrent writes left conflicting versions
/// (siblings).
fn returned_values(read: &OperationRecord) -> &[Value] {
    match read.output.first() {
        Some(Value::List(siblings)) => siblings,
        Some(Value::Nil) => &[],
        _ => &read.output,
    }
}

fn format_read_result(read: &OperationRecord) -> String {
    if returned_values(read).is_empty() {
        "nothing".to_owned()
    } else {
        join_as_prose_list(returned_values(read))
    }
}

fn operation_label(operation: &OperationRecord) -> String {
    let label = &operation.label;
    match operation.outcome {
        OperationOutcome::Ok if is_read(operation) => format!("{label}: {}", format_read_result(operation)),
        OperationOutcome::Ok => format!("{label}: ok"),
        _ => label.to_string(),
    }
}

/// Returns the write that `read` should have seen but missed, or `None` if the read is not stale. It considers the last write to
/// the same key that was acknowledged more than `allowed_staleness` before the read began. The read is stale if everything that
/// it returned is older than that write.
fn find_missed_write<'a>(
    operations: &'a [OperationRecord],
    read: &OperationRecord,
    allowed_staleness: Span,
) -> Option<&'a OperationRecord> {
    let writes = || operations.iter().filter(|it| it.key == read.key && !is_read(it));
    let ends_before = |it: &OperationRecord, time| it.is_ok() && it.completed.is_some_and(|at| at < time);
    let missed =
        writes().rfind(|it| ends_before(it, Time(read.invoked.0.saturating_sub(allowed_staleness.0))))?;
    let is_older = |write: &OperationRecord| ends_before(write, missed.invoked);
    let is_old_value = |value: &Value| {
        let sources = || writes().filter(|it| it.input.first() == Some(value));
        sources().next().is_some() && sources().all(is_older)
    };
    let is_stale = match returned_values(read) {
        [] => writes().filter(|it| it.function == "delete").all(is_older),
        values => values.iter().all(is_old_value),
    };
    is_stale.then_some(missed)
}
