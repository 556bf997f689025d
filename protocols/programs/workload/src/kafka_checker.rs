//! Checks each response of the `kafka` workload against the requests and responses before it.
//!
//! A Jepsen-style history records neither the offsets that a poll requested nor the committed offsets that a node listed, so
//! these rules are checked as the responses arrive.

use std::collections::BTreeMap;
use std::sync::Arc;

use serde_json::{Map, Value};

use crate::WorkloadRequest;
use text::shorten;

/// The kinds of anomaly that a response in the `kafka` workload can reveal.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum LogAnomaly {
    /// A poll returns a message that no client sent to that log.
    FabricatedMessage,
    /// A node lists a committed offset that no client committed.
    FabricatedCommittedOffset,
    /// A poll returns a message although the request that sent it definitely failed.
    AbortedRead,
    /// A poll returns an offset below the requested one.
    PolledBelowRequestedOffset,
    /// A poll returns offsets that do not increase.
    NonMonotonicPoll,
    /// A poll leaves out an acknowledged message and returns a later one.
    SkippedMessage,
    /// A poll returns nothing, although an acknowledged message should be visible by now.
    LostMessage,
    /// Two responses put different messages at one offset.
    InconsistentOffset,
    /// A message that was sent once is at two offsets.
    DuplicateMessage,
    /// A node does not list an offset that the same client committed, although it should be visible by now.
    LostCommit,
}

/// A successful response. Times are in nanoseconds.
#[derive(Clone, Copy, Debug)]
pub struct SuccessfulResponse<'a> {
    /// The client that sent the request.
    pub client: &'a str,
    /// The node that responded.
    pub node: &'a str,
    /// The request that this response answers.
    pub request: &'a WorkloadRequest,
    /// The values that the request returned, as held by [`RequestOutcome::Ok`](crate::RequestOutcome::Ok).
    pub output: &'a [Value],
    /// The response's body.
    pub body: &'a Map<String, Value>,
    /// When the client sent the request, in nanoseconds.
    pub invoked_at: u64,
    /// When the client received the response, in nanoseconds.
    pub completed_at: u64,
}

/// The attempts to send one message to one log.
#[derive(Clone, Debug, Default)]
struct MessageSendAttempts {
    attempt_count: u64,
    rejection_count: u64,
    /// The first offset at which a client saw the message.
    first_seen_offset: Option<i64>,
}

/// A message that clients have seen at an offset.
#[derive(Clone, Debug)]
struct ObservedLogEntry {
    message: Arc<str>,
    /// When the client that sent the message received its acknowledgement, in nanoseconds. `None` if it has not been
    /// acknowledged.
    acknowledged_at: Option<u64>,
}

/// The attempts to commit one offset of one log.
#[derive(Clone, Debug, Default)]
struct CommitAttempts {
    /// How many have not been acknowledged, and so may take effect at any time.
    open_count: u64,
    last_acknowledged_at: u64,
}

/// A commit that was acknowledged. Times are in nanoseconds.
#[derive(Clone, Copy, Debug)]
struct Commit {
    offset: i64,
    invoked_at: u64,
    acknowledged_at: u64,
}

type Violation = (LogAnomaly, String);

/// Checks the responses of the `kafka` workload against the sends, commits and log entries seen so far. Logs and messages are
/// identified by their JSON text.
#[derive(Clone, Debug, Default)]
pub struct KafkaLogChecker {
    /// The attempts to send each message, keyed by log and message.
    attempts_by_log_and_message: BTreeMap<(Arc<str>, Arc<str>), MessageSendAttempts>,
    /// The messages that clients have seen, keyed by log and offset.
    entries_by_log_and_offset: BTreeMap<(Arc<str>, i64), ObservedLogEntry>,
    /// The `(log, offset)` pairs that clients have tried to commit. The log is its plain name, unlike in the checker's other
    /// maps, which use its JSON text.
    attempted_offset_commits: BTreeMap<(Arc<str>, i64), CommitAttempts>,
    /// The acknowledged commits, oldest first, keyed by client and the log's plain name.
    commits_by_client_and_log: BTreeMap<(Arc<str>, Arc<str>), Vec<Commit>>,
}

impl KafkaLogChecker {
    /// Records that a client has sent a request.
    pub fn record_invocation(&mut self, request: &WorkloadRequest) {
        match request.function {
            "send" => self.send_attempts_mut(request).attempt_count += 1,
            "commit_offsets" => {
                for commit in offsets_to_commit(request) {
                    self.attempted_offset_commits.entry(commit).or_default().open_count += 1;
                }
            }
            _ => {}
        }
    }

    /// Records that a request definitely failed.
    pub fn record_rejection(&mut self, request: &WorkloadRequest) {
        if request.function == "send" {
            self.send_attempts_mut(request).rejection_count += 1;
        }
    }

    /// Checks a response, and returns each anomaly that it reveals with an explanation. `must_be_visible` takes the time at which
    /// a message was acknowledged, in nanoseconds, and says whether this request must see that message.
    pub fn check_response(
        &mut self,
        response: &SuccessfulResponse<'_>,
        must_be_visible: &dyn Fn(u64) -> bool,
    ) -> Vec<(LogAnomaly, String)> {
        let mut violations = Vec::new();
        match (response.request.function, response.output.first()) {
            // [["send", log, [offset, message]]]
            ("send", Some(steps)) => {
                self.record_observed_entry(
                    response,
                    &json_text(&steps[0][1]),
                    &steps[0][2],
                    Some(response.completed_at),
                    &mut violations,
                );
            }
            // [["poll", {log: [[offset, message], ..]}]]
            ("poll", Some(steps)) => {
                for (log, pairs) in steps[0][1].as_object().into_iter().flatten() {
                    let pairs = pairs.as_array().map(Vec::as_slice).unwrap_or_default();
                    self.check_poll(response, log, pairs, must_be_visible, &mut violations);
                }
                // A response that names none of the polled logs says that they are all empty.
                let polled = || response.request.body["offsets"].as_object().into_iter().flat_map(Map::keys);
                if polled().all(|log| steps[0][1].get(log).is_none()) {
                    for log in polled() {
                        self.check_poll(response, log, &[], must_be_visible, &mut violations);
                    }
                }
            }
            ("commit_offsets", _) => self.record_commit(response),
            ("assign", _) => {
                violations.extend(self.check_committed_offsets(response));
                violations.extend(self.find_lost_commit(response, must_be_visible).map(|(_, it)| it));
            }
            _ => {}
        }
        violations
    }

    fn send_attempts_mut(&mut self, request: &WorkloadRequest) -> &mut MessageSendAttempts {
        self.attempts_by_log_and_message
            .entry((json_text(&request.body["key"]), json_text(&request.body["msg"])))
            .or_default()
    }

    fn record_commit(&mut self, response: &SuccessfulResponse<'_>) {
        let (invoked_at, acknowledged_at) = (response.invoked_at, response.completed_at);
        for (log, offset) in offsets_to_commit(response.request) {
            let attempts = self.attempted_offset_commits.entry((Arc::clone(&log), offset)).or_default();
            attempts.open_count = attempts.open_count.saturating_sub(1);
            attempts.last_acknowledged_at = acknowledged_at;
            let commits = self.commits_by_client_and_log.entry((response.client.into(), log)).or_default();
            commits.push(Commit { offset, invoked_at, acknowledged_at });
        }
    }

    /// When the commit that `listing` leaves out was acknowledged, if [`LogAnomaly::LostCommit`] applies to it.
    pub fn time_of_lost_commit(
        &self,
        listing: &SuccessfulResponse<'_>,
        must_be_visible: &dyn Fn(u64) -> bool,
    ) -> Option<u64> {
        self.find_lost_commit(listing, must_be_visible).map(|(acknowledged_at, _)| acknowledged_at)
    }

    /// Checks that a listing includes the client's own commits. Other clients' commits need not be listed, because Maelstrom lets
    /// each node keep its own, but one of them may have replaced this client's with a lower offset.
    fn find_lost_commit(
        &self,
        &SuccessfulResponse { client, node, request, body, .. }: &SuccessfulResponse<'_>,
        must_be_visible: &dyn Fn(u64) -> bool,
    ) -> Option<(u64, Violation)> {
        request.input.first()?.as_array()?.iter().filter_map(Value::as_str).find_map(|log| {
            let commits = self.commits_by_client_and_log.get(&(client.into(), log.into()))?;
            let own = commits[..commits.partition_point(|commit| must_be_visible(commit.acknowledged_at))].last()?;
            let listed = body.get("offsets").and_then(|offsets| offsets[log].as_i64());
            // A program may list a commit of offset 0 like a log without commits.
            let offset = listed.unwrap_or(0).max(0);
            let rival = self.attempted_offset_commits.get(&(log.into(), offset));
            let may_be_replaced = rival.is_some_and(|it| it.open_count > 0 || it.last_acknowledged_at >= own.invoked_at);
            (offset < own.offset && !may_be_replaced).then(|| {
                let listed = listed.map_or("no offset".to_owned(), |offset| format!("offset {offset}"));
                let sentence = format!(
                    "{client}'s commit of offset {} in log {} was acknowledged, but {node} lists {listed} for that log",
                    own.offset,
                    truncate_for_quote(log)
                );
                (own.acknowledged_at, (LogAnomaly::LostCommit, sentence))
            })
        })
    }

    fn check_committed_offsets(
        &self,
        &SuccessfulResponse { client, node, body, .. }: &SuccessfulResponse<'_>,
    ) -> Option<Violation> {
        body.get("offsets")?.as_object()?.iter().find_map(|(log, offset)| {
            // Many programs list 0 or -1 for a log without commits.
            let offset = offset.as_i64().filter(|offset| *offset > 0)?;
            (!self.attempted_offset_commits.contains_key(&(log.as_str().into(), offset))).then(|| {
                let log = truncate_for_quote(log);
                let sentence = format!(
                    "{node} told {client} that log {log} is committed up to offset {offset}, but no client \
                     committed that offset"
                );
                (LogAnomaly::FabricatedCommittedOffset, sentence)
            })
        })
    }

    /// Records an `[offset, message]` pair that a client has seen in `log`, and appends any anomalies that it reveals to
    /// `violations`. `acknowledged_at` is the time of the response if the pair comes from a send, and `None` if it comes from a
    /// poll.
    fn record_observed_entry(
        &mut self,
        &SuccessfulResponse { client, .. }: &SuccessfulResponse<'_>,
        log: &Arc<str>,
        pair: &Value,
        acknowledged_at: Option<u64>,
        violations: &mut Vec<Violation>,
    ) {
        let (offset, message) = (pair[0].as_i64().unwrap_or_default(), json_text(&pair[1]));
        let claim = || {
            format!(
                "{client} was told that offset {offset} of log {log} holds message {}",
                truncate_for_quote(&message)
            )
        };
        let new = || ObservedLogEntry { message: Arc::clone(&message), acknowledged_at: None };
        let entry = self.entries_by_log_and_offset.entry((Arc::clone(log), offset)).or_insert_with(new);
        if entry.message == message {
            entry.acknowledged_at = entry.acknowledged_at.or(acknowledged_at);
        } else {
            let earlier = truncate_for_quote(&entry.message);
            let sentence =
                format!("{}, but an earlier response put message {earlier} at that offset", claim());
            violations.push((LogAnomaly::InconsistentOffset, sentence));
        }
        let Some(sends) = self.attempts_by_log_and_message.get_mut(&(Arc::clone(log), Arc::clone(&message)))
        else {
            return;
        };
        let first = *sends.first_seen_offset.get_or_insert(offset);
        if first != offset && sends.attempt_count == 1 {
            let sentence =
                format!("{}, but that message was sent once and is already at offset {first}", claim());
            violations.push((LogAnomaly::DuplicateMessage, sentence));
        }
    }

    /// Checks the `[offset, message]` pairs that a poll returned for one log.
    fn check_poll(
        &mut self,
        response: &SuccessfulResponse<'_>,
        log: &str,
        pairs: &[Value],
        must_be_visible: &dyn Fn(u64) -> bool,
        violations: &mut Vec<Violation>,
    ) {
        let SuccessfulResponse { client, node, .. } = *response;
        let from = response.request.body["offsets"][log].as_i64().unwrap_or_default();
        let log = json_text(&log.into());
        for pair in pairs {
            let message = json_text(&pair[1]);
            let returned = || {
                format!(
                    "{node} returned message {} from log {} to {client}",
                    truncate_for_quote(&message),
                    truncate_for_quote(&log)
                )
            };
            let Some(sends) = self.attempts_by_log_and_message.get(&(Arc::clone(&log), Arc::clone(&message)))
            else {
                let sentence = format!("{}, but no client sent it to that log", returned());
                return violations.push((LogAnomaly::FabricatedMessage, sentence));
            };
            if sends.rejection_count == sends.attempt_count {
                violations.push((
                    LogAnomaly::AbortedRead,
                    format!("{}, but the request that sent it failed", returned()),
                ));
            }
            self.record_observed_entry(response, &log, pair, None, violations);
        }
        let offsets: Vec<i64> = pairs.iter().filter_map(|pair| pair[0].as_i64()).collect();
        if let Some(first) = offsets.first().filter(|first| **first < from) {
            let sentence =
                format!("{client} polled log {log} from offset {from}, but {node} returned offset {first}");
            violations.push((LogAnomaly::PolledBelowRequestedOffset, sentence));
        }
        if let Some([earlier, later]) = offsets.windows(2).find(|pair| pair[0] >= pair[1]) {
            let sentence = format!(
                "{node} returned offset {later} of log {log} after offset {earlier} in response to {client}'s poll"
            );
            return violations.push((LogAnomaly::NonMonotonicPoll, sentence));
        }
        // A poll may stop early, so only gaps before its last message count, unless it is empty.
        let (last, rule) = offsets
            .last()
            .map_or((i64::MAX, LogAnomaly::LostMessage), |last| (*last, LogAnomaly::SkippedMessage));
        let is_expected = |acknowledged| match rule {
            LogAnomaly::LostMessage => must_be_visible(acknowledged),
            _ => acknowledged <= response.invoked_at,
        };
        let entries = self.entries_by_log_and_offset.range((Arc::clone(&log), from)..);
        let missing = entries.take_while(|((other, offset), _)| *other == log && *offset <= last).find(
            |((_, offset), entry)| {
                entry.acknowledged_at.is_some_and(is_expected) && offsets.binary_search(offset).is_err()
            },
        );
        if let Some(((_, offset), _)) = missing {
            let sentence = format!(
                "the message at offset {offset} of log {log} was acknowledged, but it is missing from {node}'s \
                 response to {client}'s poll"
            );
            violations.push((rule, sentence));
        }
    }
}

/// The `(log, offset)` pairs of a `commit_offsets` request.
fn offsets_to_commit(request: &WorkloadRequest) -> impl Iterator<Item = (Arc<str>, i64)> {
    let offsets = request.input.first().and_then(Value::as_object).into_iter().flatten();
    offsets.filter_map(|(log, offset)| Some((log.as_str().into(), offset.as_i64()?)))
}

fn json_text(value: &Value) -> Arc<str> {
    value.to_string().into()
}

/// Truncates `text` so that it can be quoted in the explanation of a violation.
fn truncate_for_quote(text: &str) -> String {
    shorten::after(text, 79)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::{RequestOutcome, Workload, response};

    /// Sends a request, given as words, and returns the rules that the response violates.
    fn exchange(checker: &mut KafkaLogChecker, words: &str, mut body: Value) -> Vec<LogAnomaly> {
        let words: Vec<&str> = words.split(' ').collect();
        let request = WorkloadRequest::parse(Workload::Kafka, words[0], &words[1..]).unwrap();
        checker.record_invocation(&request);
        body["type"] =
            if body["code"].is_null() { format!("{}_ok", words[0]).into() } else { "error".into() };
        let RequestOutcome::Ok(output) =
            response::interpret_response(Workload::Kafka, &request, &body).unwrap()
        else {
            checker.record_rejection(&request);
            return Vec::new();
        };
        let (request, output, body) = (&request, &output, body.as_object().unwrap());
        let response = SuccessfulResponse {
            client: "c1",
            node: "n1",
            request,
            output,
            body,
            invoked_at: 0,
            completed_at: 0,
        };
        checker.check_response(&response, &|_| true).into_iter().map(|(rule, _)| rule).collect()
    }

    #[test]
    fn each_rule_fires_on_its_own_violation() {
        let mut checker = KafkaLogChecker::default();
        for (words, body) in [
            ("send a 10", json!({"offset": 0})),
            ("send a 11", json!({"offset": 1})),
            ("send a 12", json!({"code": 11})),
            ("commit_offsets a 1", json!({})),
            ("list_committed_offsets a b", json!({"offsets": {"a": 1, "b": 0}})),
            ("poll a 0", json!({"msgs": {"a": [[0, 10]]}})),
            ("poll a 2", json!({"msgs": {"a": []}})),
        ] {
            assert_eq!(exchange(&mut checker, words, body), [], "{words}");
        }
        let polled = |pairs: Value| json!({"msgs": {"a": pairs}});
        for (words, body, rule) in [
            ("poll a 2", polled(json!([[2, 99]])), LogAnomaly::FabricatedMessage),
            ("list_committed_offsets a", json!({"offsets": {"a": 7}}), LogAnomaly::FabricatedCommittedOffset),
            ("list_committed_offsets a", json!({"offsets": {}}), LogAnomaly::LostCommit),
            ("poll a 2", polled(json!([[2, 12]])), LogAnomaly::AbortedRead),
            ("poll a 1", polled(json!([[0, 10], [1, 11]])), LogAnomaly::PolledBelowRequestedOffset),
            ("poll a 0", polled(json!([[1, 11], [0, 10]])), LogAnomaly::NonMonotonicPoll),
            ("poll a 0", polled(json!([[1, 11]])), LogAnomaly::SkippedMessage),
            ("poll a 1", polled(json!([])), LogAnomaly::LostMessage),
            ("send a 13", json!({"offset": 1}), LogAnomaly::InconsistentOffset),
            ("poll a 2", polled(json!([[2, 11]])), LogAnomaly::DuplicateMessage),
        ] {
            assert_eq!(exchange(&mut checker.clone(), words, body), [rule]);
        }
        assert_eq!(exchange(&mut checker, "send a 11", json!({"offset": 2})), [], "it was sent twice");
        assert_eq!(exchange(&mut checker, "commit_offsets a 0", json!({"code": 0})), []);
        let replaced = exchange(&mut checker, "list_committed_offsets a", json!({"offsets": {"a": 0}}));
        assert_eq!(replaced, [], "a commit with an unknown outcome may have replaced the acknowledged one");
    }
}
