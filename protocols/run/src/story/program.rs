//! Explains a learner's program in its own terms: which handler held, dropped or returned a value, and at which line.
//!
//! The program's state is replayed event by event. A written value is followed through the nodes' fields and messages, and the
//! handlers that lose it, answer a client, take charge or act on a late message are told with the lines that they ran.

use super::effects::restarts;
use super::investigation::Failure;
use super::replay::Replay;
use super::reruns::Reruns;
use super::steps::{Beat, Narrator, Purpose};
use crate::causal_cone::compute_causal_past;
use serde_json::{Map, Value as Json};
use sim::ids::{ActorId, EventId, MessageId};
use sim::kit::join_as_prose_list;
use sim::ordered::SortedMap;
use sim::timeline_data::{OperationRecord, Value};
use sim::trace::EventKind;

/// The state is followed through at most this many events before the harm.
const MAX_FOLLOWED_EVENTS: u64 = 6_000;
/// Reading this many bytes of state counts as one event.
const STATE_BYTES_PER_EVENT: u64 = 100;
/// The maximum number of handlers that are told, apart from those that answer the witnesses.
const MAX_HANDLERS: usize = 6;
const MAX_CHANGES_PER_HANDLER: usize = 4;
const MAX_QUOTED_LINES: usize = 10;
const MAX_VALUE_CHARS: usize = 140;
/// A message is late if it takes this many times as long as the median.
const LATE_FACTOR: u64 = 4;

/// A field that a handler changed.
struct FieldChange {
    field: String,
    /// How it changed, as a predicate.
    how: String,
    is_scalar: bool,
    /// Whether it now holds the node's own name, as when the node starts to lead.
    names_self: bool,
    /// Whether elements were removed or replaced.
    shrinks: bool,
}

/// A call of a handler that changed the node's state.
struct Call {
    event: EventId,
    node: ActorId,
    changes: Vec<FieldChange>,
    /// For each followed write, the fields that hold its value before and after the call.
    holders: Vec<[Vec<String>; 2]>,
    /// The node's scalar fields before the call.
    scalars: Map<String, Json>,
}

/// Adds a beat for each handler that explains the harm.
pub(super) async fn add_handlers(reruns: &Reruns, narrator: &Narrator<'_>, beats: &mut Vec<Beat>) {
    let Failure { run, trace, harm, .. } = narrator.failure;
    let writes: Vec<&OperationRecord> = narrator.witnesses.iter().copied().filter(|it| !it.input.is_empty()).collect();
    let calls = record_calls(reruns, narrator.failure, &writes).await;
    let mut told: Vec<(EventId, Vec<String>)> = Vec::new();
    for operation in &narrator.witnesses {
        let Some(event) = narrator.response_event(operation).filter(|event| *event <= harm.event) else { continue };
        let send = narrator.rules_in(event).iter().find(|it| it.explanation.contains(&format!(" to {}", operation.client)));
        let mut notes: Vec<String> = send.map(|send| format!("It {}", send.explanation)).into_iter().collect();
        for (index, write) in writes.iter().enumerate().filter(|(_, write)| write.invoked_by < event) {
            notes.extend(describe_holders(&calls, index, write, event));
        }
        told.push((event, notes));
    }
    told.extend(rank(narrator, &calls, &writes).into_iter().filter(|it| !told.iter().any(|other| other.0 == it.0)).take(MAX_HANDLERS).collect::<Vec<_>>());
    told.sort_by_key(|(event, _)| *event);

    let source = run.parameters.code().map_or("", |code| code.text());
    let mut replay = Replay::new(run, &reruns.meter);
    let mut quoted: Vec<u32> = Vec::new();
    for (event, notes) in told {
        let Some(record) = trace.event(event) else { continue };
        let call = calls.iter().find(|call| call.event == event);
        let lines: Vec<u32> = narrator.rules_in(event).iter().flat_map(|it| it.executed_program_line_numbers.clone()).collect();
        let code = || lines.iter().filter_map(|line| Some((*line, source.lines().nth(*line as usize - 1)?.trim())));
        let node = record.actor.map_or_else(String::new, |node| node.to_string());
        let mut opening = match (record.kind, narrator.rules_in(event).first()) {
            (EventKind::Deliver(id), Some(rule)) => {
                let message = replay.message(trace, id).await;
                let Some(message) = message else { continue };
                let body = serde_json::from_str(&message.detail).map_or(message.detail, |body| compact(&body));
                format!("{node}'s {}() handles {body} from {}", rule.rule_id, message.from)
            }
            (EventKind::ActorStarted, _) => format!("{node} restarts, and start() rebuilds its state from its disk"),
            (_, Some(rule)) => format!("{node} {}", rule.explanation),
            (_, None) => narrator.describe_event(event),
        };
        let changes = || call.iter().flat_map(|call| &call.changes);
        if let Some(call) = call.filter(|_| record.kind != EventKind::ActorStarted) {
            let is_tested = |field: &str| code().any(|(_, text)| is_test(text) && uses_field(text, field));
            let known = call.scalars.iter().filter(|(field, _)| is_tested(field) && changes().all(|it| it.field != **field));
            let known: Vec<String> = known.take(3).map(|(field, value)| format!("`{field}` is {}", compact(value))).collect();
            if !known.is_empty() {
                opening = format!("{opening} while {}", join_as_prose_list(known));
            }
        }
        let mut beat = Beat::new(event, Purpose::Link, opening);
        let describe = |change: &FieldChange| {
            let line = code().rfind(|(_, text)| writes_field(text, &change.field));
            format!("`{}` {}{}", change.field, change.how, line.map_or_else(String::new, |(line, _)| format!(" (line {line})")))
        };
        let mut changed: Vec<&FieldChange> = changes().collect();
        changed.sort_by_key(|change| (!change.shrinks, !change.names_self, !change.is_scalar));
        changed.truncate(MAX_CHANGES_PER_HANDLER);
        if !changed.is_empty() {
            beat.sentences.push(format!("Its {}", changed.iter().map(|it| describe(it)).collect::<Vec<_>>().join("; ")));
        }
        beat.sentences.extend(notes);
        let decides = |text: &str| {
            text.contains("flush()") || changes().any(|it| writes_field(text, &it.field)) || is_test(text) || text.starts_with("let ")
        };
        let mut new: Vec<_> = code().filter(|(line, text)| decides(text) && !quoted.contains(line)).collect();
        new.sort_by_key(|(_, text)| !changes().any(|it| uses_field(text, &it.field)));
        new.truncate(MAX_QUOTED_LINES);
        new.sort_unstable();
        quoted.extend(new.iter().map(|(line, _)| line));
        beat.code = new.into_iter().map(|(line, text)| (line, shorten(text))).collect();
        beats.push(beat);
    }
    add_lost_copies(reruns, narrator, &writes, beats).await;
}

/// Replays the run, and returns the calls that changed a node's state.
async fn record_calls(reruns: &Reruns, failure: &Failure, writes: &[&OperationRecord]) -> Vec<Call> {
    let Failure { run, trace, harm, .. } = failure;
    let mut replay = Replay::new(run, &reruns.meter);
    let (mut states, mut calls) = (SortedMap::<ActorId, (String, Map<String, Json>)>::new(), Vec::new());
    for event in (harm.event.0.saturating_sub(MAX_FOLLOWED_EVENTS)..=harm.event.0).map(EventId) {
        let Some(node) = trace.event(event).and_then(|record| record.actor).filter(|it| it.is_node()) else { continue };
        replay.skip_to(EventId(event.0 + 1)).await;
        let Some(text) = replay.simulation.program_state(node) else { continue };
        reruns.meter.charge(text.len() as u64 / STATE_BYTES_PER_EVENT).await;
        if states.get(&node).is_some_and(|(known, _)| *known == text) {
            continue;
        }
        let after: Map<String, Json> = serde_json::from_str(&text).unwrap_or_default();
        if let Some((_, before)) = states.get(&node) {
            let holders = |write: &&OperationRecord| {
                [before, &after].map(|state| state.iter().filter(|(_, it)| holds(it, write)).map(|(field, _)| field.clone()).collect())
            };
            let change = |(field, now): (&String, &Json)| {
                let was = before.get(field).unwrap_or(&Json::Null);
                (was != now).then(|| describe_change(field, was, now, node))
            };
            let scalars = before.iter().filter(|(_, value)| is_scalar(value)).map(|(field, value)| (field.clone(), value.clone()));
            let (changes, holders) = (after.iter().filter_map(change).collect(), writes.iter().map(holders).collect());
            calls.push(Call { event, node, changes, holders, scalars: scalars.collect() });
        }
        states.insert(node, (text, after));
    }
    calls
}

/// Returns the calls that are worth telling, most telling first, each with any remarks on why.
fn rank(narrator: &Narrator<'_>, calls: &[Call], writes: &[&OperationRecord]) -> Vec<(EventId, Vec<String>)> {
    let Failure { trace, harm, .. } = narrator.failure;
    let ends = narrator.witnesses.iter().filter_map(|it| it.completed_by).chain([harm.event]);
    let pasts: Vec<_> = ends.map(|event| compute_causal_past(trace, event)).collect();
    let delivered = trace.story.arrows.iter().filter(|arrow| !arrow.end.is_lost() && arrow.ended <= harm.at);
    let mut latencies: Vec<u64> = delivered.map(|arrow| arrow.ended.since(arrow.sent).0).collect();
    latencies.sort_unstable();
    let usual = latencies.get(latencies.len() / 2).copied().unwrap_or(0);
    let restarted = restarts(trace, harm.event);
    let mut ranked = Vec::new();
    for call in calls.iter().filter(|call| pasts.iter().any(|past| past.contains(call.event))) {
        let (mut score, mut notes) = (0, Vec::new());
        let has = |test: fn(&FieldChange) -> bool| call.changes.iter().any(test);
        for (write, [before, after]) in writes.iter().zip(&call.holders) {
            if !before.is_empty() && after.is_empty() {
                score += 8;
                notes.push(format!("{} no longer has “{}” anywhere", call.node, write.label));
            } else if before.len() < after.len() {
                score += 1;
            }
        }
        if let Some(EventKind::Deliver(id)) = trace.event(call.event).map(|record| record.kind)
            && let Some(arrow) = trace.story.arrow(id)
        {
            let range = trace.story.arrow_indices_between(arrow.sent, arrow.ended);
            let mut others = trace.story.arrows.range(range).filter(|other| {
                (other.from, other.to) == (arrow.from, arrow.to) && !other.end.is_lost() && other.end_event < arrow.end_event
            });
            if others.clone().any(|other| (other.sent_by, other.kind) == (arrow.sent_by, arrow.kind)) {
                score += 6;
                notes.push("This message is a duplicate".to_owned());
            } else if arrow.ended.since(arrow.sent).0 > usual * LATE_FACTOR {
                let is_overtaken = others.any(|other| other.sent_by > arrow.sent_by);
                score += if is_overtaken { 6 } else { 3 };
                let overtaken = if is_overtaken { ", and later ones have overtaken it" } else { "" };
                notes.push(format!("This message is late: it was sent at {}{overtaken}", arrow.sent));
            }
        }
        let is_restart = restarted.iter().any(|(.., restart)| *restart == call.event);
        let takes_charge = has(|it| it.names_self && it.field.to_lowercase().contains("leader"));
        score += [(is_restart, 5), (takes_charge, 5), (has(|it| it.shrinks) && !is_restart, 1)]
            .iter()
            .filter_map(|(applies, points)| applies.then_some(points))
            .sum::<i32>();
        if score >= 4 {
            ranked.push((score, call.event, notes));
        }
    }
    ranked.sort_by_key(|(score, event, _)| std::cmp::Reverse((*score, *event)));
    ranked.into_iter().map(|(_, event, notes)| (event, notes)).collect()
}

/// Says which nodes hold a write's value just after `event`.
fn describe_holders(calls: &[Call], index: usize, write: &OperationRecord, event: EventId) -> Option<String> {
    let mut fields = SortedMap::new();
    for call in calls.iter().take_while(|call| call.event <= event) {
        fields.insert(call.node, &call.holders[index][1]);
    }
    let held = fields.iter().filter(|(_, fields)| !fields.is_empty());
    let held = held.map(|(node, fields)| format!("{node}'s {}", join_as_prose_list(fields.iter().map(|it| format!("`{it}`")))));
    let held: Vec<String> = held.collect();
    let without: Vec<&ActorId> = fields.iter().filter(|(_, fields)| fields.is_empty()).map(|(node, _)| node).collect();
    let label = &write.label;
    match (&held[..], &without[..]) {
        _ if !calls.iter().any(|call| !call.holders[index][1].is_empty()) => None,
        ([], _) => Some(format!("No node has “{label}” now")),
        (_, []) => Some(format!("“{label}” is now in {}", held.join(", "))),
        _ => Some(format!("“{label}” is now in {}, but not on {}", held.join(", "), join_as_prose_list(without))),
    }
}

/// Adds a beat for the first message that carried each value and was lost.
async fn add_lost_copies(reruns: &Reruns, narrator: &Narrator<'_>, writes: &[&OperationRecord], beats: &mut Vec<Beat>) {
    const MAX_MESSAGES_READ: usize = 100;
    let Failure { run, trace, harm, .. } = narrator.failure;
    for write in writes {
        let range = trace.story.arrow_indices_between(write.invoked, harm.at);
        let arrows = range.clone().map(|index| MessageId(index as u64)).zip(trace.story.arrows.range(range));
        let mut lost: Vec<_> = arrows.filter(|(_, it)| it.end.is_lost() && it.from.is_node() && it.end_event < harm.event).collect();
        lost.sort_by_key(|(_, arrow)| arrow.end_event);
        let mut replay = Replay::new(run, &reruns.meter);
        for (id, arrow) in lost.into_iter().take(MAX_MESSAGES_READ) {
            let Some(message) = replay.message(trace, id).await else { continue };
            if serde_json::from_str(&message.detail).is_ok_and(|body| holds(&body, write)) {
                let how = crate::explanation::TraceExplainer::new(trace).describe_lost_message(&arrow);
                let sentence = format!("{how}, and it carried “{}”", write.label);
                beats.push(Beat { messages: vec![id], ..Beat::new(arrow.end_event, Purpose::Link, sentence) });
                break;
            }
        }
    }
}

/// Whether a field or a message contains the value that `write` wrote. A bare number does not count, because it may be a term or
/// an index. The value must be under the write's key, next to it in a copy of the request, or an element of a list.
fn holds(json: &Json, write: &OperationRecord) -> bool {
    let Some(value) = write.input.iter().rfind(|value| !matches!(value, Value::List(_))) else { return false };
    let is = |json: &Json, text: &str| is_scalar(json) && json.to_string().trim_matches('"') == text;
    let is_value = |json: &Json| is(json, &value.to_string());
    let is_register = matches!(write.function, "write" | "cas");
    match json {
        Json::Array(items) => items.iter().any(|item| !is_register && is_value(item) || holds(item, write)),
        Json::Object(map) => {
            let has_key = write.key.is_empty() || map.get("key").is_some_and(|key| is(key, &write.key));
            let arguments = ["value", "to", "element", "message", "msg", "delta"];
            has_key && arguments.iter().any(|name| map.get(*name).is_some_and(is_value))
                || map.get(&*write.key).is_some_and(is_value)
                || map.values().any(|item| holds(item, write))
        }
        _ => false,
    }
}

fn describe_change(field: &str, was: &Json, now: &Json, node: ActorId) -> FieldChange {
    let (how, shrinks) = match (was, now) {
        (Json::Array(was), Json::Array(now)) if was.iter().chain(now).any(|item| !is_scalar(item)) => {
            let same = was.iter().zip(now).take_while(|(was, now)| was == now).count();
            let list = |items: &[Json]| compact(&Json::Array(items[same..].to_vec()));
            let how = match (same < was.len(), same < now.len()) {
                (true, true) => format!("has {} instead of {} from index {same}", list(now), list(was)),
                (true, false) => format!("loses {} from index {same}", list(was)),
                (false, _) => format!("gains {} at index {same}", list(now)),
            };
            (how, same < was.len())
        }
        _ => (format!("goes from {} to {}", compact(was), compact(now)), false),
    };
    let names_self = now.as_str() == Some(&node.to_string());
    FieldChange { field: field.to_owned(), how, is_scalar: is_scalar(now), names_self, shrinks }
}

fn is_scalar(json: &Json) -> bool {
    !json.is_array() && !json.is_object()
}

/// Formats JSON briefly, without quotation marks or message IDs.
fn compact(json: &Json) -> String {
    fn write(json: &Json) -> String {
        match json {
            Json::Null => "()".to_owned(),
            Json::String(text) => text.clone(),
            Json::Array(items) => format!("[{}]", items.iter().take(MAX_VALUE_CHARS).map(write).collect::<Vec<_>>().join(", ")),
            Json::Object(map) => {
                let fields = map.iter().filter(|(key, _)| !matches!(key.as_str(), "type" | "msg_id" | "in_reply_to"));
                let fields: Vec<String> = fields.take(MAX_VALUE_CHARS).map(|(key, item)| format!("{key}: {}", write(item))).collect();
                format!("{}{{{}}}", map.get("type").map_or_else(String::new, write), fields.join(", "))
            }
            _ => json.to_string(),
        }
    }
    shorten(&write(json))
}

fn shorten(text: &str) -> String {
    match text.char_indices().nth(MAX_VALUE_CHARS) {
        Some((end, _)) => format!("{}…", &text[..end]),
        None => text.to_owned(),
    }
}

fn is_test(line: &str) -> bool {
    ["if ", "} else if ", "while "].iter().any(|keyword| line.starts_with(keyword))
}

/// The rest of `line` after each use of a field of the node's state.
fn after_field<'a>(line: &'a str, field: &str) -> Vec<&'a str> {
    let rests = line.split("this.").skip(1).filter_map(|rest| rest.strip_prefix(field));
    rests.filter(|rest| !rest.starts_with(|letter: char| letter.is_alphanumeric() || letter == '_')).collect()
}

fn uses_field(line: &str, field: &str) -> bool {
    !after_field(line, field).is_empty()
}

/// Whether a line of source looks as if it assigns to a field or changes it in place.
fn writes_field(line: &str, field: &str) -> bool {
    const CHANGES: [&str; 12] =
        ["= ", "+= ", "-= ", ".push(", ".pop(", ".append(", ".insert(", ".remove(", ".truncate(", ".clear(", ".shift(", ".pad("];
    after_field(line, field).into_iter().any(|rest| {
        let rest = rest.strip_prefix('[').and_then(|rest| rest.split_once(']')).map_or(rest, |(_, rest)| rest);
        CHANGES.iter().any(|change| rest.trim_start().starts_with(change))
    })
}
