//! Describes a cluster's state as a set of abstract features, so that the search can tell when a run reaches a new state.
//!
//! Exact states never repeat, because terms and log indexes keep growing. What repeats is how nodes relate to each other: one
//! has the higher term but the shorter log, or two have applied as many entries but hold different data. A feature is such a
//! combination of up to three relations between two nodes. Field names serve only to tell fields apart.

use crate::report::RunExecution;
use sim::compare::FieldComparison;
use sim::ids::ActorId;
use sim::ordered::SortedSet;
use sim::random::mix_u64;
use sim::view::ActorView;

/// The maximum number of nodes whose states are compared pairwise to extract features.
const MAX_NODES_COMPARED_FOR_NOVELTY: u16 = 5;
/// The maximum number of state fields, such as the term, that are used when two nodes are compared. Any further fields are
/// ignored.
const MAX_COMPARED_FIELDS: usize = 16;

/// Derives coverage features from the cluster states of one run, so that the search can recognise new kinds of state. A feature
/// is a hash of how two nodes differ, such as "higher term but shorter log". Comparisons that the run has already produced are
/// skipped.
#[derive(Default)]
pub(super) struct FeatureExtractor {
    /// A hash of each distinct result of comparing two nodes field by field in this run. A result that is already here yields no
    /// new features.
    seen_node_comparison_hashes: SortedSet<u64>,
}

impl FeatureExtractor {
    /// Returns the coverage features of the cluster's current state. It compares each pair of nodes field by field, and skips a
    /// pair if the run has produced the same result before. Each feature is a hash of a few of the comparisons, such as "higher
    /// term but shorter log".
    pub fn sample_novel_features(&mut self, execution: &RunExecution) -> Vec<u32> {
        let (run, world) = (execution.run(), execution.simulation());
        let nodes = run.lab().population(&run.parameters).nodes.min(MAX_NODES_COMPARED_FOR_NOVELTY);
        let (mut features, mut view) = (Vec::new(), None);
        for first in (1..=nodes).map(ActorId::node) {
            for second in (first.number() + 1..=nodes).map(ActorId::node) {
                let mut relations = world.compare_nodes(first, second).unwrap_or_else(|| {
                    let view = view.get_or_insert_with(|| world.view());
                    let find = |id| view.actors.iter().find(|actor| actor.id == id);
                    find(first)
                        .zip(find(second))
                        .map_or_else(Vec::new, |(a, b)| compare_inspector_fields(a, b))
                });
                relations.truncate(MAX_COMPARED_FIELDS);
                let hash = relations
                    .iter()
                    .fold(0, |hash, (field, relation)| mix_u64(mix_u64(hash, *field), *relation as u64));
                if self.seen_node_comparison_hashes.insert(hash) {
                    add_features_from_field_comparisons(&relations, &mut features);
                }
            }
        }
        features
    }
}

/// Compares two nodes by the state fields that they expose to the UI's inspector. This is the fallback for labs that define no
/// function for comparing nodes. Returns `(hash of the field's ID, comparison)` for each field that both nodes have.
fn compare_inspector_fields(first: &ActorView, second: &ActorView) -> Vec<(u64, FieldComparison)> {
    let compare = |field: &sim::view::InspectorField| {
        let other = &second.fields.iter().find(|other| other.id == field.id)?.value;
        let relation = match (field.value.parse::<i64>(), other.parse::<i64>()) {
            (Ok(ours), Ok(theirs)) => ours.cmp(&theirs).into(),
            _ if field.value == *other => FieldComparison::Equal,
            _ => FieldComparison::Conflicting,
        };
        Some((sim::digest::hash_of(field.id), relation))
    };
    first.fields.iter().filter_map(compare).collect()
}

/// Appends a hash of every combination of two or three `relations` to `features`. Each relation is a field's hash and how that
/// field compares between two nodes. Swapping the two nodes gives the same features.
fn add_features_from_field_comparisons(relations: &[(u64, FieldComparison)], features: &mut Vec<u32>) {
    let hashed = |(field, relation): &(u64, FieldComparison)| {
        [*relation, relation.reverse()]
            .map(|relation| sim::random::finalize_hash(mix_u64(*field, relation as u64)))
    };
    let join = |a: [u64; 2], b: [u64; 2]| [a[0].wrapping_add(b[0]), a[1].wrapping_add(b[1])];
    let hashes: Vec<[u64; 2]> = relations.iter().map(hashed).collect();
    for (at, first) in hashes.iter().enumerate() {
        for (next, second) in hashes.iter().enumerate().skip(at) {
            let pair = join(*first, *second);
            let triples = hashes[next + 1..].iter().map(|third| join(pair, *third));
            features.extend(
                triples.map(|[forward, backward]| {
                    (forward.wrapping_add(backward) ^ forward.min(backward)) as u32
                }),
            );
        }
    }
}
