//! Describes a cluster's state as a set of abstract features, so that the search can tell when a run reaches a new state.
//!
//! Exact states never repeat, because terms and log indexes keep growing. What repeats is how nodes relate to each other: one
//! has the higher term but the shorter log, or two have applied as many entries but hold different data. A node is also compared
//! with its own past, which shows when it has lost something. A feature is a combination of up to three such relations. Field
//! names serve only to tell fields apart.

use crate::report::RunExecution;
use crate::run::Run;
use serde::{Deserialize, Serialize};
use sim::collections::ordered::SortedSet;
use sim::environment::random::{finalize_hash, mix_u64};
use sim::ids::{ActorId, EventId};
use sim::lab::compare::FieldComparison;
use sim::lab::search_support::{FieldSketch, StateSketch};
use sim::time::RunPosition;
use sim::trace::EventKind;
use sim::trace::digest::hash_of;
use sim::trace::timeline_data::TimelineActorState;
use sim::view::ActorView;

/// Only this many nodes are compared, and this many of their fields.
const MAX_NODES: usize = 5;
const MAX_FIELDS: usize = 16;

/// How two states relate, as one hash per field for each of the two directions.
#[derive(Serialize, Deserialize)]
pub(super) struct Comparison {
    relations: Vec<[u32; 2]>,
    /// Set if a node is compared with its own past, to a hash of its roles then and now.
    roles: Option<u32>,
}

impl Comparison {
    fn new(relations: &[(u64, FieldComparison)], roles: Option<u32>) -> Self {
        let hashed = |(field, relation): &(u64, FieldComparison)| {
            [*relation, relation.reverse()]
                .map(|relation| finalize_hash(mix_u64(*field, relation as u64)) as u32)
        };
        Self { relations: relations.iter().take(MAX_FIELDS).map(hashed).collect(), roles }
    }

    pub fn hash(&self) -> u32 {
        let hash = self
            .relations
            .iter()
            .fold(self.roles.unwrap_or(0).into(), |hash, it| mix_u64(hash, it[0].into()));
        finalize_hash(hash) as u32
    }

    /// Appends a hash of every combination of two or three relations. Swapping two nodes gives the same features.
    pub fn add_features(&self, features: &mut Vec<u32>) {
        let join = |a: [u32; 2], b: [u32; 2]| [a[0].wrapping_add(b[0]), a[1].wrapping_add(b[1])];
        for (at, first) in self.relations.iter().enumerate() {
            for (next, second) in self.relations.iter().enumerate().skip(at) {
                let pair = join(*first, *second);
                match self.roles {
                    Some(roles) => features.push(pair[0].wrapping_add(roles)),
                    None => features.extend(self.relations[next + 1..].iter().map(|third| {
                        let [forward, backward] = join(pair, *third);
                        forward.wrapping_add(backward) ^ forward.min(backward).rotate_left(7)
                    })),
                }
            }
        }
    }
}

/// A node's last known state in a role that it has since left.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct Tenure {
    pub ended_at: RunPosition,
    pub node: usize,
    pub role: u64,
    sketch: StateSketch,
}

/// The latest of `tenures` for each node and role that had ended by `at`.
pub(super) fn latest_tenures(tenures: &[Tenure], at: RunPosition) -> Vec<Tenure> {
    let mut seen = SortedSet::new();
    let mut latest = Vec::from_iter(
        tenures.iter().rev().filter(|it| it.ended_at <= at && seen.insert((it.node, it.role))).cloned(),
    );
    latest.reverse();
    latest
}

#[derive(Default)]
struct NodeSample {
    /// `None` if the node is down, or if the lab compares nodes itself.
    sketch: Option<StateSketch>,
    role: u64,
    /// Whether the node has had no event since the sample.
    is_current: bool,
}

/// Compares the nodes of one run from time to time.
#[derive(Default)]
pub(super) struct StateSampler {
    seen_comparisons: SortedSet<u32>,
    /// The nodes that are compared, in the order of `samples`.
    nodes: Vec<ActorId>,
    samples: [NodeSample; MAX_NODES],
    /// Oldest first.
    pub tenures: Vec<Tenure>,
}

impl StateSampler {
    pub fn new(run: &Run, tenures: Vec<Tenure>) -> Self {
        let groups = super::roles::groups(run);
        let mut nodes = Vec::from_iter(groups.replicated().flat_map(|group| group.members.iter().copied()));
        // The groups that hold the data usually come last, after a controller.
        nodes.drain(..nodes.len().saturating_sub(MAX_NODES));
        nodes.sort_unstable();
        if nodes.is_empty() {
            nodes = sim::lab::roster::node_ids(1, MAX_NODES as u16);
        }
        Self { nodes, tenures, ..Self::default() }
    }

    /// Call this after each event.
    pub fn note_event(&mut self, execution: &RunExecution) {
        let event = EventId(execution.event_count().0.saturating_sub(1));
        match execution.trace().event(event).map(|record| (record.actor, record.kind)) {
            Some((Some(actor), _)) if actor.is_node() => {
                if let Some(index) = self.nodes.iter().position(|node| *node == actor) {
                    self.samples[index].is_current = false;
                }
            }
            Some((None, EventKind::Lost(_)) | (Some(_), _)) => {}
            _ => self.invalidate(),
        }
    }

    pub fn invalidate(&mut self) {
        self.samples.iter_mut().for_each(|it| it.is_current = false);
    }

    /// Returns the comparisons that the current state yields and that the run has not yielded before.
    pub fn sample(&mut self, execution: &RunExecution) -> Vec<Comparison> {
        let world = execution.simulation();
        let lanes = Vec::from_iter(
            execution.trace().timeline.lanes.iter().filter(|lane| self.nodes.contains(&lane.actor)),
        );
        let changed = self.samples.each_ref().map(|it| !it.is_current);
        let mut comparisons = Vec::new();
        for (node, lane) in lanes.iter().enumerate().filter(|(node, _)| changed[*node]) {
            let state = lane
                .bands
                .iter()
                .rev()
                .map(|band| band.state)
                .find(|state| *state != TimelineActorState::Paused);
            let role = if let Some(TimelineActorState::Role(role)) = state { hash_of(role.label) } else { 0 };
            let sketch = world.sketch(lane.actor).or_else(|| {
                let uses_inspector = state != Some(TimelineActorState::Down)
                    && world.compare_nodes(lane.actor, lane.actor).is_none();
                uses_inspector.then(|| world.actor_view(lane.actor))?.as_ref().map(sketch_of_inspector)
            });
            let earlier =
                std::mem::replace(&mut self.samples[node], NodeSample { sketch, role, is_current: true });
            let Self { samples, tenures, .. } = self;
            if let Some(sketch) =
                earlier.sketch.filter(|_| earlier.role != role || samples[node].sketch.is_none())
            {
                tenures.push(Tenure { ended_at: world.moment(), node, role: earlier.role, sketch });
            }
            let Some(now) = samples[node].sketch.as_ref() else { continue };
            let mut roles = SortedSet::new();
            for past in tenures.iter().rev().filter(|past| past.node == node && roles.insert(past.role)) {
                comparisons.push(Comparison::new(
                    &now.compare(&past.sketch),
                    Some(finalize_hash(mix_u64(role, past.role)) as u32),
                ));
            }
        }
        for (first, second) in
            (0..lanes.len()).flat_map(|first| (first + 1..lanes.len()).map(move |second| (first, second)))
        {
            let relations = match (&self.samples[first].sketch, &self.samples[second].sketch) {
                _ if !changed[first] && !changed[second] => None,
                (Some(ours), Some(theirs)) => Some(ours.compare(theirs)),
                (None, None) => world.compare_nodes(lanes[first].actor, lanes[second].actor),
                _ => None,
            };
            comparisons.extend(relations.map(|relations| Comparison::new(&relations, None)));
        }
        comparisons.retain(|comparison| self.seen_comparisons.insert(comparison.hash()));
        comparisons
    }
}

/// Sketches a node by the fields that it shows in the inspector.
fn sketch_of_inspector(actor: &ActorView) -> StateSketch {
    let field = |field: &sim::view::InspectorField| {
        let sketch = field
            .value
            .parse()
            .map_or_else(|_| FieldSketch::Opaque(hash_of(&field.value)), FieldSketch::Number);
        (hash_of(field.id), sketch)
    };
    let role = actor.role.map(|role| (0, FieldSketch::Word(hash_of(role.label))));
    StateSketch { fields: role.into_iter().chain(actor.fields.iter().map(field)).collect() }
}
