//! The consistency models as nested sets, with the run in the smallest set that it belongs to.

use check::names::Guarantee;
use sim::whiteboard::{Diagram, DiagramItem, ItemIcon, ItemStyle, NestedSet, Panel};

use super::verdict::Verdict;
use crate::Playback;
use crate::pictures::scene::PanelSpec;

/// From the weakest to the strongest. Reads before the replicas have converged cannot refute eventual consistency.
const MODELS: [(Option<Guarantee>, &str); 4] = [
    (None, "Eventual\nthe replicas converge"),
    (Some(Guarantee::Causal), "Causal\ncauses come before effects"),
    (Some(Guarantee::Sequential), "Sequential\none order for all clients"),
    (Some(Guarantee::Linearizable), "Linearizable\none order, in real time"),
];

pub(super) fn panel(playback: &Playback, spec: &PanelSpec) -> Panel {
    // A question about the run must not be answered by its own figure.
    let hides_run = super::subject(spec, "run") == Some("hidden");

    let mut sets = Vec::new();
    let mut strongest = (!hides_run).then_some(0);
    for (index, (model, text)) in MODELS.into_iter().enumerate() {
        let mut heading = DiagramItem::new(text, ItemStyle::Plain).with_words("model");
        match model.filter(|_| !hides_run).map(|model| Verdict::of(playback, model)) {
            Some(Verdict::Holds(_)) => {
                heading = heading.with_icon(ItemIcon::Yes).tooltip("The run satisfies this model so far.");
                strongest = strongest.and(Some(index));
            }
            Some(Verdict::Violated(_)) => {
                heading = heading.with_icon(ItemIcon::No).tooltip("The run violates this model.");
            }
            Some(Verdict::Undecided) => strongest = None,
            None => {}
        }
        sets.push(NestedSet { heading, members: Vec::new() });
    }

    if let Some(index) = strongest {
        let run = DiagramItem::new("this run", ItemStyle::Plain).with_words("history");
        sets[index].members.push(run.tooltip("This is the strongest model that the run satisfies so far."));
    }
    let (id, title) = super::MODELS;
    Panel::new(title, Diagram::NestedSets(sets))
        .with_id(id)
        .with_subject("run", &if hides_run { "hidden" } else { "shown" })
}
