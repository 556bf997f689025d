//! A layered drawing of the hierarchy of consistency models.
//!
//! Stronger models are placed above weaker ones, in layers by longest path from the top. An edge that spans several
//! layers gets a bend point in each, so that it can pass around the models there. Several sweeps then move each
//! vertex towards its neighbours, and the arrangement with the fewest crossings is kept. Coordinates are in
//! thousandths of the drawing's width and height, so the UI can scale it freely.

use crate::sorting::SharedSort;
use std::collections::BTreeMap;

use super::{Model, ModelSet};

/// A model and its position in the drawing.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PositionedModel {
    /// The model.
    pub model: Model,
    /// The model's layer, counted from 0 at the top.
    pub layer: u32,
    /// The distance from the left edge, in thousandths of the drawing's width.
    pub x: u32,
    /// The distance from the top edge, in thousandths of the drawing's height.
    pub y: u32,
}

/// An edge from a model to one that it implies.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ImplicationEdge {
    /// The stronger model.
    pub from: Model,
    /// The weaker model.
    pub to: Model,
    /// The points of the polyline from `from` to `to`, in thousandths of the width and height.
    pub through: Vec<(u32, u32)>,
}

/// A layered drawing of a set of consistency models, with stronger models above the weaker ones that they imply.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ModelHierarchyDiagram {
    /// The models, by layer and then from left to right.
    pub models: Vec<PositionedModel>,
    /// The edges, without those implied by transitivity.
    pub lines: Vec<ImplicationEdge>,
    /// The number of layers.
    pub layers: u32,
}

/// The index of a vertex in the layout. The models come first, followed by the bend points of edges that span several layers.
type Vertex = usize;

struct LayeredLayout {
    /// The layer of each vertex.
    layer_by_vertex: Vec<u32>,
    /// Each vertex's neighbours in the layer above.
    neighbours_above: Vec<Vec<Vertex>>,
    /// Each vertex's neighbours in the layer below.
    neighbours_below: Vec<Vec<Vertex>>,
    /// The vertices of each layer, from left to right.
    vertices_by_layer: Vec<Vec<Vertex>>,
}

impl ModelHierarchyDiagram {
    /// Lays out the given models.
    pub fn from_models(models: ModelSet) -> ModelHierarchyDiagram {
        let members: Vec<Model> = models.iter().collect();
        let edges = direct_implication_pairs(&members);
        let layer = assign_layers(members.len(), &edges);
        let mut layout = LayeredLayout::new(layer, members.len());
        let chains: Vec<Vec<Vertex>> =
            edges.iter().map(|(from, to)| layout.connect_via_dummy_vertices(*from, *to)).collect();
        layout.minimize_crossings();
        let spot = layout.vertex_positions_per_mille();
        // Leave out the bend points, which share the rows with the models.
        let models = layout.vertices_by_layer.iter().flatten().filter(|vertex| **vertex < members.len());
        let placed = models.map(|vertex| PositionedModel {
            model: members[*vertex],
            layer: layout.layer_by_vertex[*vertex],
            x: spot[*vertex].0,
            y: spot[*vertex].1,
        });
        let line = |((from, to), chain): (&(Vertex, Vertex), &Vec<Vertex>)| ImplicationEdge {
            from: members[*from],
            to: members[*to],
            through: chain.iter().map(|vertex| spot[*vertex]).collect(),
        };
        ModelHierarchyDiagram {
            models: placed.collect(),
            lines: edges.iter().zip(&chains).map(line).collect(),
            layers: layout.vertices_by_layer.len() as u32,
        }
    }

    /// Lays out all models.
    pub fn of_all_models() -> ModelHierarchyDiagram {
        ModelHierarchyDiagram::from_models(Model::ALL.into_iter().collect())
    }

    /// The number of crossings between line segments.
    pub fn crossing_count(&self) -> u32 {
        let mut segments: BTreeMap<(u32, u32), Vec<(u32, u32)>> = BTreeMap::new();
        for line in &self.lines {
            for pair in line.through.windows(2) {
                segments.entry((pair[0].1, pair[1].1)).or_default().push((pair[0].0, pair[1].0));
            }
        }
        segments.values().map(|segments| count_crossings(segments)).sum()
    }
}

/// The edges of the Hasse diagram of `members`, as (stronger, weaker) indexes into it: the pairs in which one model implies the
/// other with no member in between.
fn direct_implication_pairs(members: &[Model]) -> Vec<(Vertex, Vertex)> {
    let implied: Vec<ModelSet> = members.iter().map(|member| member.all_implied_models()).collect();
    let is_above = |a: Vertex, b: Vertex| a != b && implied[a].contains(members[b]);
    let mut edges = Vec::new();
    for from in 0..members.len() {
        for to in (0..members.len()).filter(|to| is_above(from, *to)) {
            if !(0..members.len()).any(|between| is_above(from, between) && is_above(between, to)) {
                edges.push((from, to));
            }
        }
    }
    edges
}

/// Returns each vertex's layer, 0 being the top, given the (upper, lower) pairs in `edges`. A vertex's layer is the length of
/// the longest path down to it, except that a vertex with no parent goes directly above its highest child.
fn assign_layers(vertex_count: usize, edges: &[(Vertex, Vertex)]) -> Vec<u32> {
    let mut layer: Vec<u32> = vec![0; vertex_count];
    for _ in 0..vertex_count {
        for (from, to) in edges {
            layer[*to] = layer[*to].max(layer[*from] + 1);
        }
    }
    for vertex in 0..vertex_count {
        if edges.iter().all(|(_, to)| *to != vertex) {
            let below = edges.iter().filter(|(from, _)| *from == vertex).map(|(_, to)| layer[*to]).min();
            layer[vertex] = below.map_or(0, |below| below.saturating_sub(1));
        }
    }
    layer
}

/// Counts the crossings among the segments between two layers, each given as (position above, position below).
fn count_crossings(segments: &[(u32, u32)]) -> u32 {
    let mut crossings = 0;
    for (number, a) in segments.iter().enumerate() {
        for b in &segments[number + 1..] {
            if (a.0 < b.0 && a.1 > b.1) || (a.0 > b.0 && a.1 < b.1) {
                crossings += 1;
            }
        }
    }
    crossings
}

impl LayeredLayout {
    fn new(layer_by_vertex: Vec<u32>, vertex_count: usize) -> Self {
        let depth = layer_by_vertex.iter().max().map_or(0, |deepest| *deepest as usize + 1);
        let mut vertices_by_layer = vec![Vec::new(); depth];
        for vertex in 0..vertex_count {
            vertices_by_layer[layer_by_vertex[vertex] as usize].push(vertex);
        }
        Self {
            layer_by_vertex,
            neighbours_above: vec![Vec::new(); vertex_count],
            neighbours_below: vec![Vec::new(); vertex_count],
            vertices_by_layer,
        }
    }

    /// Connects two vertices through a bend point in each intermediate layer. Returns the path.
    fn connect_via_dummy_vertices(&mut self, from: Vertex, to: Vertex) -> Vec<Vertex> {
        let mut path = vec![from];
        let mut last = from;
        for between in self.layer_by_vertex[from] + 1..self.layer_by_vertex[to] {
            let bend = self.layer_by_vertex.len();
            self.layer_by_vertex.push(between);
            self.neighbours_above.push(Vec::new());
            self.neighbours_below.push(Vec::new());
            self.vertices_by_layer[between as usize].push(bend);
            self.add_segment(last, bend);
            path.push(bend);
            last = bend;
        }
        self.add_segment(last, to);
        path.push(to);
        path
    }

    fn add_segment(&mut self, above: Vertex, below: Vertex) {
        self.neighbours_below[above].push(below);
        self.neighbours_above[below].push(above);
    }

    /// Reorders each layer to reduce edge crossings (the barycentre heuristic). It sweeps down and up, sorting each layer by the
    /// mean position of each vertex's neighbours, and keeps the arrangement with the fewest crossings.
    fn minimize_crossings(&mut self) {
        let mut best = (self.crossing_count(), self.vertices_by_layer.clone());
        for round in 0..24 {
            let downwards = round % 2 == 0;
            let depth = self.vertices_by_layer.len();
            for step in 1..depth {
                let row = if downwards { step } else { depth - 1 - step };
                let positions = self.position_in_layer_by_vertex();
                let neighbours = if downwards { &self.neighbours_above } else { &self.neighbours_below };
                // The mean position, scaled by 1000 to stay an integer.
                let mean = |vertex: &Vertex| match neighbours[*vertex].len() as u32 {
                    0 => positions[*vertex] * 1000,
                    vertex_count => {
                        neighbours[*vertex].iter().map(|other| positions[*other] * 1000).sum::<u32>()
                            / vertex_count
                    }
                };
                let mut order = self.vertices_by_layer[row].clone();
                order.order_by(mean);
                self.vertices_by_layer[row] = order;
            }
            let crossings = self.crossing_count();
            if crossings < best.0 {
                best = (crossings, self.vertices_by_layer.clone());
            }
        }
        self.vertices_by_layer = best.1;
    }

    fn position_in_layer_by_vertex(&self) -> Vec<u32> {
        let mut positions = vec![0; self.layer_by_vertex.len()];
        for row in &self.vertices_by_layer {
            for (vertex, place) in row.iter().zip(0..) {
                positions[*vertex] = place;
            }
        }
        positions
    }

    fn crossing_count(&self) -> u32 {
        let positions = self.position_in_layer_by_vertex();
        let mut crossings = 0;
        for row in &self.vertices_by_layer {
            let segments: Vec<(u32, u32)> = row
                .iter()
                .flat_map(|vertex| {
                    self.neighbours_below[*vertex].iter().map(|below| (positions[*vertex], positions[*below]))
                })
                .collect();
            crossings += count_crossings(&segments);
        }
        crossings
    }

    /// The (x, y) position of each vertex, in thousandths of the drawing's width and height.
    fn vertex_positions_per_mille(&self) -> Vec<(u32, u32)> {
        let mut coordinates = vec![(0, 0); self.layer_by_vertex.len()];
        let depth = self.vertices_by_layer.len() as u32;
        for (row, layer) in self.vertices_by_layer.iter().zip(0..) {
            let vertex_count = row.len() as u32;
            for (vertex, place) in row.iter().zip(0..) {
                coordinates[*vertex] = ((2 * place + 1) * 500 / vertex_count, (2 * layer + 1) * 500 / depth);
            }
        }
        coordinates
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_whole_map_is_readable() {
        let map = ModelHierarchyDiagram::of_all_models();
        assert_eq!(map.models.len(), Model::ALL.len());
        assert!(map.crossing_count() <= 25, "{} crossings", map.crossing_count());
        let layer = |model| map.models.iter().find(|placed| placed.model == model).unwrap().layer;
        assert_eq!(layer(Model::StrictSerializable), 0);
        for line in &map.lines {
            assert!(layer(line.from) < layer(line.to));
            assert_eq!(line.through.len() as u32, layer(line.to) - layer(line.from) + 1);
        }
    }

    #[test]
    fn the_edges_generate_exactly_the_implications() {
        let map = ModelHierarchyDiagram::of_all_models();
        for from in Model::ALL {
            let mut reached = ModelSet::EMPTY.with(from);
            for _ in 0..map.layers {
                for line in &map.lines {
                    if reached.contains(line.from) {
                        reached = reached.with(line.to);
                    }
                }
            }
            assert_eq!(reached, from.all_implied_models(), "{}", from.name());
        }
    }

    #[test]
    fn a_subset_keeps_transitive_implications() {
        let models = [Model::Serializable, Model::ReadCommitted, Model::Linearizable].into_iter().collect();
        let map = ModelHierarchyDiagram::from_models(models);
        assert_eq!(map.lines.len(), 1);
        assert_eq!(map.layers, 2);
        assert_eq!(ModelHierarchyDiagram::from_models(ModelSet::EMPTY).models, []);
    }
}
