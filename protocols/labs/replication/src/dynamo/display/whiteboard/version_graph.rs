//! A key's latest versions with their vectors, and an arrow from each to those that supersede it.

use super::alarm_style;
use super::key_log::KeyLog;
use crate::dynamo::{Dot, DynamoLab, Fact, Invariant, VectorClock};
use sim::EventId;
use sim::prelude::drawing::*;
use sim::whiteboard::ItemStyle::{Faint, Plain};

const MAX_VERSIONS: usize = 6;
/// A longer vector names the writers that it counts, instead of having an entry for each.
const MAX_VECTOR_ENTRIES: usize = 6;
/// What a scene may choose to show on each card.
const LINES: [&str; 3] = ["vector", "dot", "context"];

struct Version<'a> {
    value: &'a str,
    dot: Dot,
    /// The causal context that its client sent.
    context: &'a VectorClock,
    /// The versions that it supersedes. Under the pothole `no_dots`, these may be more than its context has.
    superseded: &'a VectorClock,
    event: EventId,
}

fn latest_versions<'a>(log: &KeyLog<'a>) -> Vec<Version<'a>> {
    let mut versions: Vec<Version<'a>> = Vec::new();
    for logged in log.facts.iter().rev() {
        let Fact::VersionCreated { key, text, dot, read, past, .. } = logged.fact else { continue };
        // A retry creates the same version again.
        if *key == log.key && versions.iter().all(|other| other.dot != *dot) {
            versions.insert(
                0,
                Version { value: text, dot: *dot, context: read, superseded: past, event: logged.event },
            );
        }
        if versions.len() == MAX_VERSIONS {
            break;
        }
    }
    versions
}

/// Whether any two of the key's latest versions are concurrent.
pub(super) fn has_branched(log: &KeyLog<'_>) -> bool {
    latest_versions(log).windows(2).any(|pair| !pair[1].context.contains(pair[0].dot))
}

pub(super) fn panel(cluster: &Cluster<'_, DynamoLab>, past: &TraceSoFar<'_>, log: &KeyLog<'_>) -> Panel {
    let versions = latest_versions(log);
    let writers = writers(cluster, &versions);
    let is_known = |lines: &&str| lines.split(',').all(|line| LINES.contains(&line));
    let lines = past.subject("lines").filter(is_known).unwrap_or(LINES[0]);

    let is_current =
        |version: &Version<'_>| versions.iter().all(|other| !other.superseded.contains(version.dot));
    let has_siblings = versions.iter().filter(|version| is_current(version)).count() > 1;
    let alarm = alarm_style(past, &[Invariant::Durability]);

    let mut graph = Graph { layout: GraphLayout::FixedGrid, ..Graph::default() };
    for version in &versions {
        let is_seen = versions.iter().any(|other| other.context.contains(version.dot));
        let (status, style) = match is_current(version) {
            true if has_siblings => ("sibling", log.style_of(version.value)),
            true => ("current", log.style_of(version.value)),
            false if is_seen => ("superseded", Faint),
            false => ("lost", alarm),
        };
        let heading =
            DiagramItem::new(&format!("{}\n{status}", version.value), style).for_event(version.event);
        let lines = lines.split(',').map(|line| card_line(version, line, &writers)).collect();

        // A version is to the right of all that its writer had seen.
        let earlier = versions.iter().zip(&graph.cards);
        let seen = earlier.filter(|(other, _)| version.context.contains(other.dot));
        let column = seen.map(|(_, card)| card.column + 1).max().unwrap_or(0);
        let row = graph.cards.iter().filter(|card| card.column == column).count() as u16;
        graph.cards.push(GraphCard { heading: heading.with_words("version"), lines, column, row });
    }
    add_edges(&mut graph, &versions, alarm);

    let entries = match writers.is_empty() {
        true => String::new(),
        false => format!(" The entries count the writes of {}.", join_as_prose_list(&writers)),
    };
    Panel::new(&format!("The versions of “{}”", log.key), Diagram::Graph(graph))
        .with_id("version-graph")
        .with_subject("key", &log.key)
        .with_subject("lines", &lines)
        .with_note(&format!("An arrow leads from a version to one that supersedes it.{entries}"), Faint)
}

/// The actors that have an entry in the vectors, or none if there would be too many.
fn writers(cluster: &Cluster<'_, DynamoLab>, versions: &[Version<'_>]) -> Vec<ActorId> {
    let has_kind =
        |actor: &ActorId| versions.iter().any(|version| version.dot.who.is_node() == actor.is_node());
    let writers = Vec::from_iter(cluster.actors.iter().map(|(actor, ..)| *actor).filter(has_kind));
    if writers.len() <= MAX_VECTOR_ENTRIES { writers } else { Vec::new() }
}

/// Such as `[1, 1, 0]`, or `c1:1 c2:1` if such a list cannot express the clock.
fn format_vector(clock: &VectorClock, writers: &[ActorId]) -> String {
    let counters: Option<Vec<u64>> = writers.iter().map(|writer| clock.counter_of(*writer)).collect();
    match counters
        .filter(|counters| !counters.is_empty() && counters.iter().sum::<u64>() == clock.write_count())
    {
        Some(counters) => format!("[{}]", join_with(counters, ", ")),
        None => clock.to_string(),
    }
}

fn card_line(version: &Version<'_>, line: &str, writers: &[ActorId]) -> DiagramItem {
    let value = match line {
        "dot" => version.dot.to_string(),
        "context" if version.context.write_count() == 0 => "empty".to_owned(),
        // A context is compared with dots, so it has their notation.
        "context" => version.context.to_string(),
        _ => {
            let mut vector = version.superseded.clone();
            vector.insert(version.dot);
            format_vector(&vector, writers)
        }
    };
    DiagramItem::new(&format!("{line} {value}"), Plain)
}

/// Adds an arrow wherever one version supersedes another, unless other arrows imply it.
fn add_edges(graph: &mut Graph, versions: &[Version<'_>], alarm: ItemStyle) {
    for (to, later) in versions.iter().enumerate() {
        for (from, earlier) in versions[..to].iter().enumerate() {
            let is_implied = versions
                .iter()
                .any(|between| between.context.contains(earlier.dot) && later.context.contains(between.dot));
            if later.context.contains(earlier.dot) && !is_implied {
                graph.add_edge(from, to, DiagramItem::new("", Plain));
            } else if later.superseded.contains(earlier.dot) && !later.context.contains(earlier.dot) {
                let tooltip = "The vectors order these two writes, although they are concurrent.";
                graph.add_edge(from, to, DiagramItem::new("", alarm).with_words("false").tooltip(tooltip));
            }
        }
    }
}
