//! Draws the nodes on a circle, with an arrow for each reference from one node to another, and the hops of the latest route.

use super::drawing::Spec;
use super::items::{DrawnNode, in_words, plain, values};
use super::one_line_label;
use crate::actors::fact::Fact;
use crate::languages::rhai::Value;
use crate::languages::value_conversion::describe_value;
use sim::prelude::drawing::*;

const MAX_LINES_PER_NODE: usize = 3;
const MAX_REFERENCES_PER_FIELD: usize = 64;
const MAX_HOPS: usize = 16;
/// How long a route stays in the picture, outside a scene.
const ROUTE_LIFETIME: Span = Span::secs(5);

/// The nodes in clockwise order.
struct Circle<'a> {
    spec: &'a Spec,
    nodes: Vec<&'a DrawnNode>,
}

impl<'a> Circle<'a> {
    fn new(spec: &'a Spec, nodes: &'a [DrawnNode]) -> Self {
        // A node without a position goes after a node that still points at it, or else after the previous node.
        let mut ordered = SortedMap::new();
        let mut previous = None;
        for node in nodes {
            let points_here = |other: &&DrawnNode| {
                let next = other.field(spec.text("ring")).and_then(|field| values(field).next());
                next.and_then(Value::as_str) == Some(&node.id.to_string())
            };
            let own = position(node, spec);
            let inherited = || nodes.iter().filter(points_here).find_map(|other| position(other, spec));
            previous = own.or_else(inherited).or(previous);
            ordered.insert((previous, own.is_none(), node.id), node);
        }
        Self { spec, nodes: ordered.into_iter().map(|(_, node)| node).collect() }
    }

    /// The index of the node that an ID or a position names.
    fn find(&self, reference: &Value) -> Option<usize> {
        let has_positions = !self.spec.text("position").is_empty() || !self.spec.list("positions").is_empty();
        self.nodes.iter().position(|node| match reference {
            Value::Int(number) if has_positions => position(node, self.spec) == Some(*number),
            Value::Int(number) => *number == i64::from(node.id.number()),
            // With IDs from n0, that is the program's name for the last node.
            _ if reference.as_str() == Some("n0") => usize::from(node.id.number()) == self.nodes.len(),
            _ => reference.as_str().and_then(|name| name.parse().ok()) == Some(node.id),
        })
    }

    /// The indexes of the nodes in the latest log line that starts with the option `route`.
    fn latest_route(&self, past: &TraceSoFar<'_>) -> Vec<usize> {
        let word = self.spec.text("route");
        if word.is_empty() {
            return Vec::new();
        }

        let start = past.scene_start().unwrap_or(sim::Time(past.now().0.saturating_sub(ROUTE_LIFETIME.0)));
        let line = past.facts::<Fact>((start, past.now())).rev().find_map(|(.., fact)| match fact {
            Fact::Logs { text, .. } => text.strip_prefix(word)?.strip_prefix(' '),
            _ => None,
        });
        let names = line.unwrap_or_default().split(|letter: char| !letter.is_alphanumeric());
        let references = names.map(|name| name.parse::<i64>().map_or_else(|_| Value::from(name), Value::Int));
        references.filter_map(|reference| self.find(&reference)).take(MAX_HOPS + 1).collect()
    }
}

fn position(node: &DrawnNode, spec: &Spec) -> Option<i64> {
    let fixed = || spec.list("positions").get(usize::from(node.id.number()).checked_sub(1)?)?.parse().ok();
    node.field(spec.text("position")).and_then(Value::as_int).or_else(fixed)
}

/// Returns the diagram and its key.
pub(super) fn draw(spec: &Spec, nodes: &[DrawnNode], past: &TraceSoFar<'_>) -> (Diagram, String) {
    let circle = Circle::new(spec, nodes);
    let route = circle.latest_route(past);
    let has_routes = !spec.text("route").is_empty();

    // Drawing every node's links would obscure a route, so only the route's first node shows its links.
    let shows_links = |index: usize| match past.subject("links") {
        Some(name) => name == circle.nodes[index].id.to_string(),
        None => !has_routes || route.first() == Some(&index),
    };
    let ring_style = if has_routes { ItemStyle::Faint } else { ItemStyle::SeriesColour(0) };

    let mut graph = Graph { layout: GraphLayout::Ring, ..Graph::default() };
    for (from, node) in circle.nodes.iter().enumerate() {
        graph.cards.push(card(node, spec));

        let mut reached = vec![from];
        let links = spec.list("links").into_iter().filter(|_| shows_links(from));
        let links = links.map(|name| (name, ItemStyle::Pending));
        for (name, style) in std::iter::once((spec.text("ring"), ring_style)).chain(links) {
            let references = node.field(name).into_iter().flat_map(values).take(MAX_REFERENCES_PER_FIELD);
            for to in references.filter_map(|reference| circle.find(reference)) {
                if !reached.contains(&to) {
                    reached.push(to);
                    let target = circle.nodes[to].id;
                    let detail = format!("{}'s {}: {target}", node.id, in_words(name));
                    let words = format!("arrow {name} {} {target}", node.id);
                    graph.add_edge(from, to, DiagramItem::new("", style).tooltip(&detail).with_words(&words));
                }
            }
        }
    }
    add_hops(&mut graph, &circle, &route);

    let has_links = (0..circle.nodes.len()).any(shows_links);
    let solid = in_words(spec.text("ring"));
    let key = match join_as_prose_list(spec.list("links").into_iter().filter(|_| has_links).map(in_words)) {
        dashed if dashed.is_empty() => format!("Arrows show each node's “{solid}”."),
        dashed => format!("Solid arrows: {solid}. Dashed: {dashed}."),
    };
    (Diagram::Graph(graph), key)
}

/// Numbers the arrows that a route follows, and adds those that the picture lacks.
fn add_hops(graph: &mut Graph, circle: &Circle<'_>, route: &[usize]) {
    for (number, ends) in (1..).zip(route.windows(2)) {
        let (from, to) = (ends[0], ends[1]);
        let (sender, receiver) = (circle.nodes[from].id, circle.nodes[to].id);
        let hop = DiagramItem::new(&format!("hop {number}"), ItemStyle::SeriesColour(0))
            .tooltip(&format!("Hop {number} goes from {sender} to {receiver}."))
            .with_words(&format!("arrow hop{number} {sender} {receiver}"));

        match graph.edges.iter_mut().find(|edge| (edge.from_card, edge.to_card) == (from, to)) {
            Some(edge) => edge.label = hop,
            None => graph.add_edge(from, to, hop),
        }
    }
}

fn card(node: &DrawnNode, spec: &Spec) -> GraphCard {
    let fixed = position(node, spec).filter(|_| spec.text("position").is_empty());
    let fixed = fixed.map(|position| DiagramItem::new(&format!("at {position}"), ItemStyle::Plain));

    let names =
        spec.list("position").into_iter().chain(spec.list("show").into_iter().take(MAX_LINES_PER_NODE));
    let lines = names.filter_map(|name| {
        let value = node.field(name)?;
        let text = one_line_label(&format!("{}: {}", in_words(name), plain(value)));
        Some(DiagramItem::new(&text, ItemStyle::Plain).tooltip(&describe_value(value)))
    });
    GraphCard { lines: fixed.into_iter().chain(lines).collect(), ..GraphCard::new(node.heading(spec)) }
}
