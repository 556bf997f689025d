//! Finds the periods in which an actor's field has a value, such as the time that a node spends in a critical section.

use sim::ids::{ActorId, EventId};
use sim::lab::Simulation;
use text::shorten;

use super::{FieldBarSpec, MessageDiagram, Period, PeriodKind, Tint};

/// How the inspector shows a field that holds nothing.
const EMPTY_VALUES: [&str; 4] = ["", "[]", "false", "nothing"];
const MAX_LABEL_CHARS: usize = 32;

struct Bar {
    /// The index of its spec.
    spec: usize,
    actor: ActorId,
    label: String,
    start: Option<EventId>,
    end: Option<EventId>,
}

/// Collects the bars during a replay.
pub(super) struct FieldBars {
    specs: Vec<FieldBarSpec>,
    bars: Vec<Bar>,
}

impl FieldBars {
    pub fn new(specs: &[FieldBarSpec]) -> Self {
        Self { specs: specs.to_vec(), bars: Vec::new() }
    }

    pub fn is_unused(&self) -> bool {
        self.specs.is_empty()
    }

    /// Starts and ends the bars of `actor` after `event`, which is `None` at the start of the replay.
    pub fn observe(&mut self, simulation: &dyn Simulation, actor: ActorId, event: Option<EventId>) {
        if self.is_unused() {
            return;
        }

        let fields = simulation.actor_view(actor).map(|view| view.fields).unwrap_or_default();
        for (index, spec) in self.specs.iter().enumerate() {
            let field = fields.iter().find(|field| field.id == spec.field);
            let label = field.and_then(|field| label(spec, &field.value));

            let latest = self.bars.iter_mut().rfind(|bar| bar.spec == index && bar.actor == actor);
            match latest.filter(|bar| bar.end.is_none()) {
                Some(open) if Some(&open.label) == label.as_ref() => continue,
                Some(open) => open.end = event,
                None => {}
            }
            self.bars.extend(label.map(|label| Bar { spec: index, actor, label, start: event, end: None }));
        }
    }

    /// The bars of the actors that have a lane, in the order of their specs.
    pub fn periods(&self, diagram: &MessageDiagram) -> Vec<Period> {
        let mut bars: Vec<&Bar> = self.bars.iter().collect();
        bars.sort_by_key(|bar| bar.spec);

        let period = |bar: &Bar| {
            Some(Period {
                kind: PeriodKind::Bar,
                lane: diagram.lane_of(bar.actor)?,
                start: bar.start,
                end: bar.end,
                label: bar.label.clone(),
                tint: if bar.spec == 0 { Tint::Actor(bar.actor) } else { Tint::Plain },
            })
        };
        bars.into_iter().filter_map(period).collect()
    }
}

/// The label of the bar while its field has `value`, or `None` if there is no bar then.
fn label(spec: &FieldBarSpec, value: &str) -> Option<String> {
    match &spec.value {
        Some(wanted) => (wanted == value).then(|| spec.noun.clone()),
        None if EMPTY_VALUES.contains(&value) => None,
        None => Some(shorten::to_fit(&format!("{} {value}", spec.noun), MAX_LABEL_CHARS)),
    }
}
