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
const MAX_CHANGES_PER_HANDLER: usize = 3;
const MAX_QUOTED_LINES: usize = 10;
const MAX_VALUE_CHARS: usize = 140;
/// Late messages that reach a node within this many nanoseconds are one burst.
const BURST_NANOS: u64 = 100_000_000;
/// A change of a list or a map is told only if it can be said in this many characters, or removes something.
const MAX_BRIEF_CHARS: usize = 70;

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
    /// How each of its lists of records, such as a log, ends after the call.
    lists: Vec<String>,
}

/// Adds a beat for each handler that explains the harm.
pub(super) async fn add_handlers(reruns: &Reruns, narrator: &Narrator<'_>, beats: &mut Vec<Beat>) {
    let Failure { run, trace, harm, .. } = narrator.failure;
    let writes: Vec<&OperationRecord> =
        narrator.witnesses.iter().copied().filter(|it| !it.input.is_empty()).collect();
    let calls = record_calls(reruns, narrator.failure, &writes).await;
    let mut told: Vec<(EventId, Vec<String>)> = Vec::new();
    for operation in &narrator.witnesses {
        let Some(event) = narrator.response_event(operation).filter(|event| *event <= harm.event) else {
            continue;
        };
        let send = narrator
            .rules_in(event)
            .iter()
            .find(|it| it.explanation.contains(&format!(" to {}", operation.client)));
        let mut notes: Vec<String> = send
            .map(|send| format!("it {}", send.explanation.replace(" of the program", "")))
            .into_iter()
            .collect();
        for (index, write) in writes.iter().enumerate().filter(|(_, write)| write.invoked_by < event) {
            notes.extend(describe_holders(&calls, index, write, event));
        }
        told.push((event, notes));
    }
    let source = run.parameters.code().map_or("", |code| code.text());
    let mut ranked = rank(narrator, &calls, &writes, source);
    ranked.retain(|(event, _)| told.iter().all(|(other, _)| other != event));
    told.extend(ranked.into_iter().take(MAX_HANDLERS));
    told.sort_by_key(|(event, _)| *event);

    let mut replay = Replay::new(run, &reruns.meter);
    let mut quoted: Vec<u32> = Vec::new();
    for (event, notes) in told {
        let Some(record) = trace.event(event) else { continue };
        let call = calls.iter().find(|call| call.event == event);
        let lines: Vec<u32> =
            narrator.rules_in(event).iter().flat_map(|it| it.executed_program_line_numbers.clone()).collect();
        let code =
            || lines.iter().filter_map(|line| Some((*line, source.lines().nth(*line as usize - 1)?.trim())));
        let node = record.actor.map_or_else(String::new, |node| node.to_string());
        let mut opening = match (record.kind, narrator.rules_in(event).first()) {
            (EventKind::Deliver(id), Some(rule)) => {
                let message = replay.message(trace, id).await;
                let Some(message) = message else { continue };
                let body =
                    serde_json::from_str(&message.detail).map_or(message.detail, |body| compact(&body));
                format!("{node}'s {}() handles `{body}` from {}", rule.rule_id, message.from)
            }
            (EventKind::ActorStarted, _) => format!("{node}'s start() rebuilds its state"),
            (_, Some(rule)) => format!("{node} {}", rule.explanation),
            (_, None) => narrator.describe_event(event),
        };
        // A restart is meant to reset whatever the program does not store.
        let is_news =
            |it: &&FieldChange| record.kind != EventKind::ActorStarted || is_stored(source, &it.field);
        let changes = || call.iter().flat_map(|call| &call.changes).filter(is_news);
        if let Some(call) = call.filter(|_| record.kind != EventKind::ActorStarted) {
            let is_tested = |field: &str| code().any(|(_, text)| is_test(text) && uses_field(text, field));
            let known = call
                .scalars
                .iter()
                .filter(|(field, _)| is_tested(field) && changes().all(|it| it.field != **field));
            let known: Vec<String> =
                known.take(3).map(|(field, value)| format!("`{field}` is {}", compact(value))).collect();
            if !known.is_empty() {
                opening = format!("{opening} while {}", join_as_prose_list(known));
            }
        }
        let mut beat = Beat::new(event, Purpose::Link, opening);
        beat.sentences.splice(..0, narrator.describe_odd_arrival(event));
        let describe = |change: &FieldChange| {
            let line = code().rfind(|(_, text)| writes_field(text, &change.field));
            format!(
                "`{}` {}{}",
                change.field,
                change.how,
                line.map_or_else(String::new, |(line, _)| format!(" (line {line})"))
            )
        };
        let mut changed: Vec<&FieldChange> =
            changes().filter(|it| it.shrinks || it.how.len() <= MAX_BRIEF_CHARS).collect();
        changed
            .sort_by_key(|it| (!it.shrinks, !it.is_scalar || it.field.starts_with("last") || it.names_self));
        // A new leader resets many fields, none of which is surprising.
        changed.truncate(if call.is_some_and(takes_charge) && !changed.iter().any(|it| it.shrinks) {
            1
        } else {
            MAX_CHANGES_PER_HANDLER
        });
        if !changed.is_empty() {
            beat.sentences.push(format!(
                "its {}",
                changed.iter().map(|it| describe(it)).collect::<Vec<_>>().join("; ")
            ));
        }
        beat.sentences.extend(notes);
        let decides = |text: &str| {
            let marks = ["flush()", "write(", "let ", " >= ", " == "];
            changed.iter().any(|it| writes_field(text, &it.field))
                || is_test(text)
                || marks.iter().any(|it| text.contains(it))
        };
        let mut new: Vec<_> = code().filter(|(line, text)| decides(text) && !quoted.contains(line)).collect();
        // Lines that use the incoming message or a changed field come first.
        new.sort_by_key(|(_, text)| {
            !text.contains("m.") && !changed.iter().any(|it| uses_field(text, &it.field))
        });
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
        let Some(node) = trace.event(event).and_then(|record| record.actor).filter(|it| it.is_node()) else {
            continue;
        };
        replay.skip_to(EventId(event.0 + 1)).await;
        let Some(text) = replay.simulation.program_state(node) else { continue };
        reruns.meter.charge(text.len() as u64 / STATE_BYTES_PER_EVENT).await;
        if states.get(&node).is_some_and(|(known, _)| *known == text) {
            continue;
        }
        let after: Map<String, Json> = serde_json::from_str(&text).unwrap_or_default();
        if let Some((_, before)) = states.get(&node) {
            let holders = |write: &&OperationRecord| {
                [before, &after].map(|state| {
                    state.iter().filter(|(_, it)| holds(it, write)).map(|(field, _)| field.clone()).collect()
                })
            };
            let change = |(field, now): (&String, &Json)| {
                let was = before.get(field).unwrap_or(&Json::Null);
                (was != now).then(|| describe_change(field, was, now, node))
            };
            let scalars = before
                .iter()
                .filter(|(_, value)| is_scalar(value))
                .map(|(field, value)| (field.clone(), value.clone()));
            let (changes, holders) =
                (after.iter().filter_map(change).collect(), writes.iter().map(holders).collect());
            let lists = after.iter().filter_map(|(field, value)| describe_list(field, value)).collect();
            calls.push(Call { event, node, changes, holders, scalars: scalars.collect(), lists });
        }
        states.insert(node, (text, after));
    }
    calls
}

/// Returns the calls that are worth telling, most telling first, each with any remarks on why.
fn rank(
    narrator: &Narrator<'_>,
    calls: &[Call],
    writes: &[&OperationRecord],
    source: &str,
) -> Vec<(EventId, Vec<String>)> {
    let Failure { trace, harm, .. } = narrator.failure;
    let ends = narrator.witnesses.iter().filter_map(|it| it.completed_by).chain([harm.event]);
    let pasts: Vec<_> = ends.map(|event| compute_causal_past(trace, event)).collect();
    let restarted = restarts(trace, harm.event);
    let first_write = writes.iter().map(|write| write.invoked_by).min().unwrap_or(EventId(0));
    let responder = narrator.witnesses.last().and_then(|it| it.answered_by);
    let last_before =
        calls.iter().rfind(|call| call.event < first_write && takes_charge(call)).map(|call| call.event);
    let (mut ranked, mut last_burst) = (Vec::new(), None);
    for (index, call) in
        calls.iter().enumerate().filter(|(_, it)| pasts.iter().any(|past| past.contains(it.event)))
    {
        let (mut score, mut notes) = (0, Vec::new());
        let (is_recent, is_responder) = (call.event > first_write, Some(call.node) == responder);
        let is_restart = restarted.iter().any(|(.., restart)| *restart == call.event);
        let mut lacks_value = false;
        for (number, (write, [before, after])) in writes.iter().zip(&call.holders).enumerate() {
            let earlier = || calls[..index].iter().rev().map(|it| (it.node, &it.holders[number][1]));
            let gained = after.iter().find(|field| !before.contains(field) && !is_restart);
            if !before.is_empty() && after.is_empty() {
                score += 9;
                notes.push(format!("{} no longer has “{}” anywhere", call.node, write.label));
            } else if let Some(field) = gained {
                let since_restart =
                    earlier().filter(|(node, _)| *node == call.node).take_while(|(_, it)| !it.is_empty());
                let is_back = since_restart.clone().any(|(_, it)| it.contains(field))
                    && restarted.iter().all(|it| it.0 != call.node);
                score += if is_back { 7 } else { i32::from(is_responder && !before.is_empty()) * 5 };
                notes.push(format!(
                    "“{}” is now in its `{field}`{}",
                    write.label,
                    if is_back { " again" } else { "" }
                ));
            }
            lacks_value |= after.is_empty() && earlier().any(|(_, fields)| !fields.is_empty());
        }
        if takes_charge(call) && (is_recent || last_before == Some(call.event)) {
            score += if lacks_value { 7 } else { 5 };
            notes.extend(call.lists.iter().map(|list| format!("its {list}")));
            // The decision was the voter's.
            let vote = trace
                .event(call.event)
                .and_then(|record| calls[..index].iter().rfind(|it| it.event == record.trigger));
            let lists = |vote: &Call| vote.lists.iter().map(|list| format!("its {list}")).collect();
            ranked.extend(
                vote.filter(|vote| vote.node != call.node).map(|vote| (score - 2, vote.event, lists(vote))),
            );
        }
        let forgets = is_restart && call.changes.iter().any(|it| is_stored(source, &it.field));
        let mut is_odd = narrator.describe_odd_arrival(call.event).is_some();
        // Of a burst of late messages, the first and those that matter for another reason are enough.
        let burst = (call.node, narrator.time_of(call.event).0 / BURST_NANOS);
        if is_odd && score < 4 && !call.changes.iter().any(|it| it.shrinks) {
            is_odd = last_burst.replace(burst) != Some(burst);
        }
        let shrinks = call.changes.iter().any(|it| it.shrinks);
        let points = [
            (forgets, 10),
            (is_odd, 4),
            (shrinks, 3),
            (is_odd && is_recent, 1),
            (shrinks && is_responder, 2),
        ];
        score += points.iter().filter_map(|(applies, points)| applies.then_some(points)).sum::<i32>();
        if score >= 4 {
            ranked.push((score, call.event, notes));
        }
    }
    ranked.sort_by_key(|(score, event, _)| std::cmp::Reverse((*score, *event)));
    let mut told: Vec<(EventId, Vec<String>)> = Vec::new();
    for (_, event, notes) in ranked {
        if told.iter().all(|(other, _)| *other != event) {
            told.push((event, notes));
        }
    }
    told
}

/// Whether a node comes to see itself as the leader.
fn takes_charge(call: &Call) -> bool {
    call.changes.iter().any(|it| it.names_self && it.field.to_lowercase().contains("leader"))
}

/// Whether the program writes a field to disk anywhere.
fn is_stored(source: &str, field: &str) -> bool {
    source.lines().any(|line| line.contains("write(") && uses_field(line, field))
}

/// Says how a list of records ends, as in "`log` ends at index 3 with {term: 2}".
fn describe_list(field: &str, value: &Json) -> Option<String> {
    let items = value.as_array()?;
    let mut last = items.last()?.as_object()?.clone();
    last.retain(|_, value| is_scalar(value));
    Some(format!("`{field}` ends at index {} with `{}`", items.len() - 1, compact(&Json::Object(last))))
}

/// Says which nodes hold a write's value just after `event`.
fn describe_holders(calls: &[Call], index: usize, write: &OperationRecord, event: EventId) -> Option<String> {
    let mut fields = SortedMap::new();
    for call in calls.iter().take_while(|call| call.event <= event) {
        fields.insert(call.node, &call.holders[index][1]);
    }
    let held = fields.iter().filter(|(_, fields)| !fields.is_empty());
    let held = held.map(|(node, fields)| {
        format!("{node}'s {}", join_as_prose_list(fields.iter().map(|it| format!("`{it}`"))))
    });
    let held: Vec<String> = held.collect();
    let without: Vec<&ActorId> =
        fields.iter().filter(|(_, fields)| fields.is_empty()).map(|(node, _)| node).collect();
    let label = &write.label;
    match (&held[..], &without[..]) {
        _ if !calls.iter().any(|call| !call.holders[index][1].is_empty()) => None,
        ([], _) => Some(format!("no node has “{label}” now")),
        (_, []) => Some(format!("“{label}” is now in {}", held.join(", "))),
        _ => Some(format!(
            "“{label}” is now in {}, but not on {}",
            held.join(", "),
            join_as_prose_list(without)
        )),
    }
}

/// Adds a beat for the first message that carried each value and was lost.
async fn add_lost_copies(
    reruns: &Reruns,
    narrator: &Narrator<'_>,
    writes: &[&OperationRecord],
    beats: &mut Vec<Beat>,
) {
    const MAX_MESSAGES_READ: usize = 100;
    let Failure { run, trace, harm, .. } = narrator.failure;
    for write in writes {
        let range = trace.story.arrow_indices_between(write.invoked, harm.at);
        let arrows = range.clone().map(|index| MessageId(index as u64)).zip(trace.story.arrows.range(range));
        let mut lost: Vec<_> = arrows
            .filter(|(_, it)| it.end.is_lost() && it.from.is_node() && it.end_event < harm.event)
            .collect();
        lost.sort_by_key(|(_, arrow)| arrow.end_event);
        let mut replay = Replay::new(run, &reruns.meter);
        for (id, arrow) in lost.into_iter().take(MAX_MESSAGES_READ) {
            let Some(message) = replay.message(trace, id).await else { continue };
            if serde_json::from_str(&message.detail).is_ok_and(|body| holds(&body, write)) {
                let how = crate::explanation::TraceExplainer::new(trace).describe_lost_message(&arrow);
                let sentence = format!("{how}, and it carried “{}”", write.label);
                beats
                    .push(Beat { messages: vec![id], ..Beat::new(arrow.end_event, Purpose::Link, sentence) });
                break;
            }
        }
    }
}

/// Whether a field or a message contains the value that `write` wrote. A bare number does not count, because it may be a term or
/// an index. The value must be under the write's key, next to it in a copy of the request, or an element of a list.
fn holds(json: &Json, write: &OperationRecord) -> bool {
    let Some(value) = write.input.iter().rfind(|value| !matches!(value, Value::List(_))) else {
        return false;
    };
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
            let list = |items: &[Json]| format!("`{}`", compact(&Json::Array(items[same..].to_vec())));
            let how = match (same < was.len(), same < now.len()) {
                (true, true) => format!("has {} instead of {} from index {same}", list(now), list(was)),
                (true, false) => format!("loses {} from index {same}", list(was)),
                (false, _) => format!("gains {} at index {same}", list(now)),
            };
            (how, same < was.len())
        }
        _ => (format!("goes from `{}` to `{}`", compact(was), compact(now)), false),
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
            Json::Array(items) => {
                format!("[{}]", items.iter().take(MAX_VALUE_CHARS).map(write).collect::<Vec<_>>().join(", "))
            }
            Json::Object(map) => {
                let fields =
                    map.iter().filter(|(key, _)| !matches!(key.as_str(), "type" | "msg_id" | "in_reply_to"));
                // Lists come last, because the end may be cut off.
                let fields = fields
                    .clone()
                    .filter(|(_, it)| is_scalar(it))
                    .chain(fields.filter(|(_, it)| !is_scalar(it)));
                let fields: Vec<String> = fields
                    .take(MAX_VALUE_CHARS)
                    .map(|(key, item)| format!("{key}: {}", write(item)))
                    .collect();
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
    const CHANGES: [&str; 12] = [
        "= ",
        "+= ",
        "-= ",
        ".push(",
        ".pop(",
        ".append(",
        ".insert(",
        ".remove(",
        ".truncate(",
        ".clear(",
        ".shift(",
        ".pad(",
    ];
    after_field(line, field).into_iter().any(|rest| {
        let rest =
            rest.strip_prefix('[').and_then(|rest| rest.split_once(']')).map_or(rest, |(_, rest)| rest);
        CHANGES.iter().any(|change| rest.trim_start().starts_with(change))
    })
}
