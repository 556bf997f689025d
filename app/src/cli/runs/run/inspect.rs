//! `potholes replay --watch` and `--state-at`: the debugger's questions, asked from the command line.

use ::run::debug::{self, ActorValues, Cause, Change, History, Key, Tree};
use ::run::{Playback, Run};
use args::inspect::InspectOptions;
use console::{CliError, Console, Table, escape_control_chars, truncate_for_error_message};
use serde::ser::{Serialize, SerializeMap, Serializer};
use sim::kit::pluralize;
use sim::{ActorId, RunPosition, Time};

const EVENTS_PER_PROGRESS_UPDATE: u64 = 50_000;
/// A value that would make its line longer than this is printed with one part per line.
const MAX_LINE_CHARS: usize = 100;

/// The answers, which are also the keys that they add to the JSON report.
#[derive(serde::Serialize)]
pub(super) struct Inspection {
    #[serde(skip_serializing_if = "Vec::is_empty")]
    watches: Vec<WatchReport>,
    #[serde(skip_serializing_if = "Option::is_none")]
    state: Option<StateReport>,
}

#[derive(serde::Serialize)]
struct WatchReport {
    expression: String,
    changes: Vec<ChangeReport>,
    omitted: u64,
}

#[derive(serde::Serialize)]
struct ChangeReport {
    at_ns: u64,
    event: u64,
    node: String,
    /// The part that changed, such as `[3].term`, or an empty string for the whole value.
    path: String,
    /// The key is left out if the value no longer exists, because `null` is a value.
    #[serde(skip_serializing_if = "Option::is_none")]
    value: Option<Json>,
    cause: String,
}

#[derive(serde::Serialize)]
struct StateReport {
    at_ns: u64,
    nodes: Vec<NodeReport>,
}

#[derive(serde::Serialize)]
struct NodeReport {
    node: String,
    /// It is `None` while the node is down.
    state: Option<Json>,
    disk: Json,
    durable: Json,
}

impl Inspection {
    /// Replays `run` to answer the questions in `options`.
    pub fn of(run: &Run, options: &InspectOptions, out: &mut Console<'_>) -> Result<Self, CliError> {
        let moment = options.state_at.as_deref().map(|text| parse_moment(text, run.end)).transpose()?;
        let mut playback = Playback::new(run.clone());
        playback.jump_to(moment.unwrap_or(RunPosition::end_of(Time::ZERO)));
        let actor = options.node.as_deref().map(|name| find_actor(name, &playback)).transpose()?;
        let state = moment.map(|moment| StateReport::new(&playback, moment.at, actor));
        let mut watches = Vec::new();
        for expression in &options.watch {
            playback.advance_to(run.end);
            watches.push(WatchReport::new(&playback, expression, actor, out)?);
        }
        if let Some(reason) = playback.stop_reason() {
            out.print_error(&format!("potholes: warning: the replay stopped early: {reason}"));
        }
        Ok(Self { watches, state })
    }

    pub fn format(&self) -> String {
        let mut lines = Vec::new();
        self.watches.iter().for_each(|watch| watch.append_to(&mut lines));
        self.state.iter().for_each(|state| state.append_to(&mut lines));
        lines.join("\n").trim_start().to_owned()
    }
}

/// A plain time means the moment after all of its events.
fn parse_moment(text: &str, end: Time) -> Result<RunPosition, CliError> {
    let moment: RunPosition =
        text.parse().map_err(|error| CliError::Other(format!("--state-at: {error}")))?;
    if moment.at > end {
        return Err(CliError::Other(format!("--state-at: this run ends at {end}. Use an earlier time")));
    }
    Ok(if text.contains('+') { moment } else { RunPosition::end_of(moment.at) })
}

fn find_actor(name: &str, playback: &Playback) -> Result<ActorId, CliError> {
    name.parse().ok().filter(|actor| playback.trace().timeline.lane(*actor).is_some()).ok_or_else(|| {
        let name = truncate_for_error_message(name);
        CliError::Other(format!("--node: this run has no node or client “{name}”. Use an ID such as n1"))
    })
}

impl WatchReport {
    fn new(
        playback: &Playback,
        expression: &str,
        actor: Option<ActorId>,
        out: &mut Console<'_>,
    ) -> Result<Self, CliError> {
        let (mut query, shown) = (debug::watch(expression, actor), truncate_for_error_message(expression));
        while !query.advance(playback, EVENTS_PER_PROGRESS_UPDATE) {
            out.show_progress(&format!("Watching {shown}: {:.0} %", 100.0 * query.progress()));
        }
        let History { changes, omitted } = query.answer().as_ref().map_err(|error| {
            CliError::Other(format!("--watch “{shown}”: {}", escape_control_chars(&error.to_string())))
        })?;
        let report = |change: &Change| ChangeReport {
            at_ns: change.at.0,
            event: change.position.event.0,
            node: change.actor.to_string(),
            path: change.path.iter().map(Key::to_string).collect(),
            value: change.value.clone().map(Json),
            cause: match &change.cause {
                Cause::Rule { explanation, .. } => format!("{} {explanation}", change.actor),
                Cause::Crash => format!("{} goes down", change.actor),
                _ => debug::describe_event(playback, change.position.event),
            },
        };
        let changes = changes.iter().map(report).collect();
        Ok(Self { expression: expression.to_owned(), changes, omitted: *omitted })
    }

    fn append_to(&self, lines: &mut Vec<String>) {
        let mut table = Table::new().with_right_aligned_columns(0..1);
        for ChangeReport { at_ns, node, path, value, cause, .. } in &self.changes {
            let value = value.as_ref().map_or_else(|| "(gone)".to_owned(), |value| value.0.to_string());
            let value = if path.is_empty() { value } else { format!("{path} = {value}") };
            let cells = [Time(*at_ns).to_string(), node.clone(), value, cause.clone()];
            table.add_row(cells.map(|cell| escape_control_chars(&cell)));
        }
        let count = pluralize(self.changes.len() as u64 + self.omitted, "change");
        lines.push(format!("\n{}: {count}", escape_control_chars(&self.expression)));
        lines.extend(table.format_lines());
        if self.omitted > 0 {
            lines.push(format!(
                "  Not shown: the last {}. Add --node, or watch a smaller value.",
                self.omitted
            ));
        }
    }
}

impl StateReport {
    fn new(playback: &Playback, at: Time, only: Option<ActorId>) -> Self {
        let values = debug::values_after(playback, playback.shown_event_count()).into_iter();
        let nodes = values.filter(|it| only.map_or(it.actor.is_node(), |only| only == it.actor)).map(
            |ActorValues { actor, state, disk, durable }| NodeReport {
                node: actor.to_string(),
                state: state.map(Json),
                disk: Json(disk),
                durable: Json(durable),
            },
        );
        Self { at_ns: at.0, nodes: nodes.collect() }
    }

    fn append_to(&self, lines: &mut Vec<String>) {
        for NodeReport { node, state, disk: Json(disk), durable: Json(durable) } in &self.nodes {
            let status = if state.is_some() { "" } else { " (down)" };
            lines.push(format!("\n{node} at {}{status}", Time(self.at_ns)));
            state.iter().for_each(|Json(state)| append_parts(lines, 1, "self", state));
            if *disk != Tree::Null {
                append_value(lines, 1, "disk", disk);
            }
            if durable != disk {
                append_value(lines, 1, "durable", durable);
            }
        }
    }
}

/// Appends `name = value`, or the value's parts if that line would be too long.
fn append_value(lines: &mut Vec<String>, depth: usize, name: &str, value: &Tree) {
    let line = format!("{}{name} = {value}", "  ".repeat(depth));
    if line.chars().count() <= MAX_LINE_CHARS || value.parts().next().is_none() {
        lines.push(escape_control_chars(&line));
    } else {
        append_parts(lines, depth, name, value);
    }
}

fn append_parts(lines: &mut Vec<String>, depth: usize, name: &str, value: &Tree) {
    if value.parts().next().is_none() {
        return append_value(lines, depth, name, value);
    }
    let class = if let Tree::Record { name, .. } = value { name } else { "" };
    lines.push(escape_control_chars(format!("{}{name}: {class}", "  ".repeat(depth)).trim_end()));
    for (key, part) in value.parts() {
        append_value(lines, depth + 1, key.to_string().trim_start_matches('.'), part);
    }
}

/// A value as JSON. A set becomes an array, a symbol a string, and a record an object with its name under `@type`.
struct Json(Tree);

impl Serialize for Json {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let (name, entries) = match &self.0 {
            Tree::Null => return serializer.serialize_none(),
            Tree::Bool(flag) => return serializer.serialize_bool(*flag),
            Tree::Int(number) => return serializer.serialize_i64(*number),
            Tree::Float(number) if number.is_finite() => return serializer.serialize_f64(*number),
            Tree::Float(number) => return serializer.collect_str(number),
            Tree::Text(text) | Tree::Symbol(text) => return serializer.serialize_str(text),
            Tree::List(items) | Tree::Set(items) => {
                return serializer.collect_seq(items.iter().cloned().map(Json));
            }
            Tree::Map(entries) => ("", entries),
            Tree::Record { name, fields } => (&**name, fields),
        };
        let keys = Vec::from_iter(entries.iter().map(|(key, _)| match key {
            Key::Field(text) | Key::Entry(text) => text.to_string(),
            Key::Index(index) => index.to_string(),
        }));
        // Quotes stay unless every key is a string, so that 1 and "1" remain two keys.
        let unquoted: Result<Vec<String>, _> = keys.iter().map(|key| serde_json::from_str(key)).collect();
        let mut object = serializer.serialize_map(None)?;
        if !name.is_empty() {
            object.serialize_entry("@type", name)?;
        }
        for (key, (_, part)) in unquoted.unwrap_or(keys).iter().zip(entries.iter()) {
            object.serialize_entry(key, &Json(part.clone()))?;
        }
        object.end()
    }
}
