//! Describes a condition's functions on requests, and finds the requests that account for their values.

use super::Expression;
use super::eval::{self, ConditionEventWindow};
use super::explanation::{Explanation, Mismatch, name_actors};
use super::value::ConditionValue;
use run::Playback;
use sim::kit::pluralize;
use sim::trace::timeline_data::{OperationOutcome, OperationRecord};
use sim::{ActorId, ParameterValue, Span, Time};

/// The requests that a call such as `successes(c1, get, 5s)` is about.
struct Selection<'a> {
    playback: &'a Playback,
    clients: Vec<ActorId>,
    filters: Vec<Vec<String>>,
    /// Requests that were sent earlier are left out.
    since: Time,
}

impl<'a> Selection<'a> {
    /// The clients' requests that pass the first `filter_count` filters, whenever they were sent.
    fn loosely(&self, filter_count: usize) -> impl Iterator<Item = &'a OperationRecord> {
        self.playback.timeline().operations.iter().filter(move |request| {
            self.clients.contains(&request.client)
                && eval::passes_filters(request, &self.filters[..filter_count])
        })
    }

    fn requests(&self) -> impl Iterator<Item = &'a OperationRecord> {
        self.loosely(self.filters.len()).filter(|request| request.invoked >= self.since)
    }

    /// The requests that explain why too few of the selected requests succeed, or why none does after `deadline`.
    fn obstacles(&self, deadline: Time) -> Vec<&'a OperationRecord> {
        let has_failed = failure_test(self.playback);
        let is_late =
            |request: &OperationRecord| request.completed.is_none_or(|at| at >= deadline.max(self.since));
        let failed =
            Vec::from_iter(self.requests().filter(|request| has_failed(request) && is_late(request)));
        if !failed.is_empty() {
            return failed;
        }

        // The last filter is often a result, which a request that failed or got another result cannot match. Or else the client was
        // still waiting for an earlier request, of any kind.
        let has_no_match = !self.requests().any(OperationRecord::is_ok);
        let near_misses = (0..=self.filters.len()).rev().map(|filter_count| {
            let is_partial = has_no_match && (1..self.filters.len()).contains(&filter_count);
            let is_miss = |request: &OperationRecord| {
                if is_partial {
                    has_failed(request) || request.result_text().is_some()
                } else {
                    has_failed(request) && request.answered_by.is_none()
                }
            };
            Vec::from_iter(self.loosely(filter_count).filter(|request| is_late(request) && is_miss(request)))
        });
        near_misses.into_iter().find(|requests| !requests.is_empty()).unwrap_or_default()
    }
}

/// Returns a test of whether a request has failed, timed out or got stuck. Under load, some requests are always in flight, so one
/// counts as stuck only if it has waited longer than any that succeeded.
pub(crate) fn failure_test(playback: &Playback) -> impl Fn(&OperationRecord) -> bool + use<> {
    let now = playback.shown_moment().at;
    let has_load = playback.parameters().get("load") == Some(ParameterValue::Switch(true));
    let successes = playback.timeline().operations.iter().filter(|request| request.is_ok());
    let slowest =
        successes.filter_map(OperationRecord::latency).max().filter(|_| has_load).unwrap_or(Span::ZERO);
    move |request| match request.outcome {
        OperationOutcome::Ok => false,
        OperationOutcome::Failed | OperationOutcome::Unknown => true,
        OperationOutcome::Pending => now.since(request.invoked) > slowest,
    }
}

/// Whether `request` has an outcome that `function` counts.
fn is_counted(function: &str, request: &OperationRecord) -> bool {
    match request.outcome {
        _ if function == "asked" => true,
        OperationOutcome::Ok => matches!(function, "successes" | "answered" | "answered_by"),
        OperationOutcome::Failed => matches!(function, "failures" | "failed"),
        OperationOutcome::Unknown => matches!(function, "failures" | "gave_up"),
        OperationOutcome::Pending => function == "pending",
    }
}

/// Describes a call whose result is `value`. Returns `None` if `function` is not about requests.
pub(super) fn describe(
    function: &str,
    arguments: &[Expression],
    value: &ConditionValue,
    mismatch: &Mismatch,
    playback: &Playback,
) -> Option<Explanation> {
    let is_count = matches!(function, "successes" | "failures");
    let (arguments, since) =
        if is_count { eval::split_off_start_time(arguments) } else { (arguments, Time::ZERO) };
    let call = eval::prepare_call(function, arguments, playback, ConditionEventWindow::default());
    let (singular, plural) = match function {
        "successes" | "answered" | "answered_by" => ("succeeds", "succeed"),
        "failures" | "failed" => ("fails", "fail"),
        "gave_up" => ("ends with an unknown outcome", "end with an unknown outcome"),
        "pending" => ("is left waiting", "are left waiting"),
        "asked" => ("is sent", "are sent"),
        _ => return None,
    };
    let client_index = usize::from(function == "answered_by");
    let selection = Selection {
        playback,
        clients: call.actors_named_by_argument(client_index),
        filters: call.operation_filters(client_index + 1),
        since,
    };

    // The words around “request”, as in “3 “get” requests from c1 sent after 5 s”.
    let kind = Some(call.specific_arguments(client_index + 1).join(" ")).filter(|words| !words.is_empty());
    let noun = kind.map_or_else(|| "request".to_owned(), |words| format!("“{words}” request"));
    let clients = Some(name_actors(&call, client_index, "")).filter(|clients| !clients.is_empty());
    let mut scope = clients.map(|clients| format!(" from {clients}")).unwrap_or_default();
    if since > Time::ZERO {
        scope += &format!(" sent after {}", Span(since.0));
    }

    if function == "answered_by" {
        scope += &format!(" with a response from {}", name_actors(&call, 0, "any node"));
    }

    let expected = &mismatch.expected;
    let only = if mismatch.is_excess || expected.is_empty() { "" } else { "only " };
    let mut clause = match *value {
        ConditionValue::Number(0) => format!("no {noun}{scope} {singular}{expected}"),
        ConditionValue::Number(count) => {
            let verb = if count == 1 { singular } else { plural };
            format!("{only}{}{scope} {verb}{expected}", pluralize(count.unsigned_abs(), &noun))
        }
        ConditionValue::Happened(Some(at)) if matches!(function, "asked" | "pending") => {
            let which = if function == "pending" { " that is left waiting" } else { "" };
            format!("the last {noun}{scope}{which} is sent at {at}{expected}")
        }
        ConditionValue::Happened(Some(at)) => {
            format!("the last {noun}{scope} that {singular} does so at {at}{expected}")
        }
        _ => format!("no {noun}{scope} {singular}"),
    };

    // If it never happens, the bound may be an upper one, and earlier requests matter too.
    let deadline = if value.is_time() && (value.is_truthy() || !mismatch.is_upper_bound) {
        mismatch.time()
    } else {
        Time::ZERO
    };
    let mut requests = match function {
        _ if mismatch.is_excess => {
            let responders =
                if function == "answered_by" { call.actors_named_by_argument(0) } else { Vec::new() };
            let is_surplus = |request: &&OperationRecord| {
                let at = request.completed.filter(|_| function != "asked").unwrap_or(request.invoked);
                let is_by_responder = responders.is_empty()
                    || request.answered_by.is_some_and(|node| responders.contains(&node));
                is_counted(function, request) && at >= deadline && is_by_responder
            };
            selection.requests().filter(is_surplus).collect()
        }
        "successes" | "answered" | "answered_by" | "asked" => selection.obstacles(deadline),
        _ => Vec::new(),
    };

    // Neither `successes` nor `failures` counts these, so the numbers would not add up without them.
    let waiting = requests.iter().filter(|request| request.outcome == OperationOutcome::Pending).count();
    if function == "successes" && waiting > 0 {
        clause += &format!(", with {} left waiting", pluralize(waiting as u64, "request"));
    }
    if function == "successes"
        && requests.is_empty()
        && let Some(slowest) = selection.requests().max_by_key(|request| request.latency())
        && let Some(latency) = slowest.latency()
    {
        clause += &format!("; none fails, and the slowest takes {}", latency.rounded());
        requests.push(slowest);
    }
    Some(Explanation {
        requests: requests.iter().map(|request| request.id).collect(),
        ..Explanation::new(clause)
    })
}
