//! Reads nodes' fields, and labels and colours their items, for every shape of panel.

use super::drawing::Spec;
use super::one_line_label;
use crate::external::state::find_field;
use crate::languages::python::{Path, PropertyHost};
use crate::languages::rhai::{Map, Value};
use crate::languages::value_conversion::describe_value;
use crate::{Actor, UserProgramProtocol};
use sim::prelude::drawing::*;

/// The number of an item's values that its label can include.
const MAX_LABELLED_VALUES: usize = 8;
/// The number of a drawing's field names that are tried as properties.
const MAX_PROPERTIES: usize = 24;

#[derive(Clone)]
pub(super) struct DrawnNode {
    pub id: ActorId,
    /// `None` while the node is down.
    pub role: Option<Role>,
    is_stale: bool,
    /// What to show in place of a role.
    absence: &'static str,
    state: Value,
    /// The values of the properties that the drawing names.
    properties: Value,
    nested_objects: Vec<Path>,
}

/// Describes a node that is not running. Before the first event, no node is.
pub(super) fn absence(cluster: &Cluster<'_, UserProgramProtocol>) -> &'static str {
    let has_begun = cluster.now > sim::Time::ZERO || cluster.running(Actor::node).next().is_some();
    if has_begun { "down" } else { "not started" }
}

impl DrawnNode {
    /// Reads what `specs` need from every node.
    pub fn all(cluster: &Cluster<'_, UserProgramProtocol>, specs: &[Spec]) -> Vec<Self> {
        let roles = cluster.running(Actor::node).map(|(id, node)| (id, node.role()));
        let leaders = Vec::from_iter(roles.filter(|(_, role)| role.rank == RoleCategory::Leader));
        let names = SortedSet::from_iter(specs.iter().flat_map(Spec::possible_fields).take(MAX_PROPERTIES));
        let nodes = cluster.nodes_with_disks(Actor::node).map(|(id, node, _)| {
            let (role, python) = (node.map(|node| node.role()), node.and_then(|node| node.python()));
            let is_replaced = |term: u64| {
                let is_peer = |other: ActorId| cluster.settings.groups().are_peers(id, other);
                leaders.iter().any(|(other, role)| role.version > term && is_peer(*other))
            };
            let (monotonic, _) = cluster.clock_readings(id).unwrap_or((cluster.now, cluster.now));
            let monotonic_ns = i64::try_from(monotonic.0).unwrap_or(i64::MAX);
            let host = PropertyHost { me: id, node_count: cluster.settings.nodes, monotonic_ns };
            let properties = names.iter().filter_map(|name| Some((*name, python?.property(name, host)?)));
            Self {
                id,
                role,
                is_stale: role.is_some_and(|it| it.rank == RoleCategory::Leader && is_replaced(it.version)),
                absence: absence(cluster),
                state: node.map(|node| node.fields()).unwrap_or_default(),
                properties: Map::from_fields(properties).into(),
                nested_objects: python.map(|python| python.nested_objects()).unwrap_or_default(),
            }
        });
        nodes.collect()
    }

    /// The nearest attribute or property with one of these names.
    pub fn field(&self, names: &str) -> Option<&Value> {
        let nested = self
            .nested_objects
            .iter()
            .filter_map(|path| path.iter().try_fold(&self.state, |object, name| object.as_map()?.get(name)));
        [&self.state, &self.properties].into_iter().chain(nested).find_map(|object| part(object, names))
    }

    pub fn count(&self, names: &str) -> Option<u64> {
        Some(self.field(names)?.as_int()?.max(0).unsigned_abs())
    }

    /// Whether a log or a table has a row for this node. Nothing is known about a node that is down, so it keeps its row.
    pub fn is_in(&self, spec: &Spec) -> bool {
        self.role.is_none() || spec.subjects().iter().any(|name| self.field(name).is_some())
    }

    /// The node's role and name, above its term or its mark.
    pub fn heading(&self, spec: &Spec) -> DiagramItem {
        let id = self.id;
        let Some(role) = self.role else {
            return DiagramItem::new(&format!("{id}\n{}", self.absence), ItemStyle::Down).selecting(id);
        };
        let mut text = match (role.label, self.field("role").and_then(Value::as_str)) {
            ("node", Some(own)) => format!("{} {id}", one_line_label(own)),
            ("node", None) => id.to_string(),
            (label, _) => format!("{}{label} {id}", if self.is_stale { "stale " } else { "" }),
        };
        let mark = match spec.text("mark").split_once('=') {
            Some((name, wanted)) => self.field(name).filter(|value| plain(value) == wanted).map(|_| wanted),
            None => spec.text("mark").split('|').find(|name| self.field(name).is_some_and(is_truthy)),
        };
        let term = (role.version > 0).then(|| format!("term {}", role.version));
        text.extend(mark.map(in_words).or(term).map(|line| format!("\n{line}")));
        let style = match role.rank {
            _ if mark.is_some() => ItemStyle::Leader,
            RoleCategory::Leader if !self.is_stale => ItemStyle::Leader,
            RoleCategory::Leader | RoleCategory::Candidate => ItemStyle::InTransition,
            _ => ItemStyle::Plain,
        };
        DiagramItem::new(&text, style).selecting(id)
    }
}

pub(super) fn is_truthy(value: &Value) -> bool {
    match value {
        Value::Unit | Value::Bool(false) | Value::Int(0) => false,
        Value::Str(text) => !text.is_empty(),
        _ => values(value).next().is_some(),
    }
}

/// A field's name as a label: `has_token` becomes "has token".
pub(super) fn in_words(names: &str) -> String {
    one_line_label(&names.replace('_', " ").replace('|', " or "))
}

/// A name without its final number, so that `map0` and `map1` can share a colour or a mark.
pub(super) fn stem(name: &str) -> &str {
    name.trim_end_matches(|letter: char| letter.is_ascii_digit())
}

/// The part of a record that has this key, or the part of a tuple at this position.
pub(super) fn part<'a>(item: &'a Value, key: &str) -> Option<&'a Value> {
    match item {
        Value::Array(items) => items.get(key.parse().ok()?),
        _ => find_field(item.as_map()?, key),
    }
}

/// The values in a list or a map, or else the value itself.
pub(super) fn values(value: &Value) -> Box<dyn Iterator<Item = &Value> + '_> {
    match value {
        Value::Array(items) => Box::new(items.iter()),
        Value::Map(map) => Box::new(map.values().iter()),
        _ => Box::new(std::iter::once(value)),
    }
}

/// Describes a value for a cell, without the brackets of a list.
pub(super) fn plain(value: &Value) -> String {
    let text = describe_value(value);
    match value {
        Value::Unit => "–".to_owned(),
        _ if text.is_empty() || text == "[]" => "–".to_owned(),
        Value::Array(_) => text[1..].strip_suffix(']').unwrap_or(&text[1..]).to_owned(),
        _ => text,
    }
}

pub(super) fn term_of(item: &Value) -> Option<u64> {
    Some(part(item, "term")?.as_int()?.unsigned_abs())
}

/// Labels an item as the option `text` says: with one of its parts, or with a template such as `{key}={value}`.
pub(super) fn item_text(item: &Value, spec: &Spec) -> String {
    let text = match (spec.text("text"), item) {
        (template, _) if template.contains('{') && item.is_container() => {
            let fill = |piece: &str| match piece.split_once('}') {
                Some((key, rest)) => plain(part(item, key).unwrap_or(&Value::Unit)) + rest,
                None => piece.to_owned(),
            };
            template.split('{').map(fill).collect()
        }
        ("", Value::Map(map)) => part(item, "command").map(plain).unwrap_or_else(|| {
            let shown = map.iter().filter(|(key, _)| !key.eq_ignore_ascii_case("term"));
            join_or_fallback(shown.take(MAX_LABELLED_VALUES).map(|(_, value)| plain(value)), " ", "–")
        }),
        (key, _) => plain(part(item, key).unwrap_or(item)),
    };
    one_line_label(&text)
}

/// Gives equal values equal colours. The colour depends only on the value, so it stays the same as the run goes on.
pub(super) fn colour(value: &Value) -> ItemStyle {
    // Unlike a hash, this sum keeps names such as n1, n2 and n3 apart.
    let sum = || describe_value(value).bytes().map(u64::from).sum();
    ItemStyle::series_colour_for(value.as_int().map_or_else(sum, i64::unsigned_abs))
}

/// Draws an item as the options `text` and `colour` say.
pub(super) fn item_cell(item: &Value, spec: &Spec) -> DiagramItem {
    let text = item_text(item, spec);
    let key = part(item, spec.text("colour")).or_else(|| part(item, "term"));
    DiagramItem::new(&text, colour(key.unwrap_or(&text.as_str().into()))).tooltip(&describe_value(item))
}
