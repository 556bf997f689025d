//! Shortcuts for displaying a node's role and durable state, panels of gauges or bars, and a diagram's note on a violation.

use crate::ids::ActorId;
use crate::protocol::{Cluster, Protocol};
use crate::trace::timeline_data::{Role, RoleCategory};
use crate::view::{
    ActorView, Bar, BarChart, Emphasis, Gauge, StatePanel, StatePanelBody, TableEntry, TableRow,
};
use crate::whiteboard::{ItemStyle, Panel};

impl Role {
    /// The role of a client.
    pub const CLIENT: Self = Self::new(RoleCategory::Client, "client", 0);
}

impl ActorView {
    /// Sets the actor's role and its headline, a one-line summary of its state such as "Leader of term 1".
    pub fn set_heading(&mut self, role: Role, headline: &str) {
        self.role = Some(role);
        headline.clone_into(&mut self.headline);
    }
}

impl StatePanel {
    /// Creates a panel that shows these gauges side by side.
    pub fn gauges(title: &'static str, legend: &'static str, gauges: impl Into<Vec<Gauge>>) -> Self {
        Self { title, legend, body: StatePanelBody::Gauges(gauges.into()) }
    }

    /// Creates a panel that shows a bar chart whose values are in `unit`.
    pub fn bars(
        title: &'static str,
        legend: &'static str,
        unit: &'static str,
        bars: impl IntoIterator<Item = Bar>,
    ) -> Self {
        Self {
            title,
            legend,
            body: StatePanelBody::Bars(BarChart { unit, bars: bars.into_iter().collect(), line: None }),
        }
    }
}

impl Gauge {
    /// Creates a gauge that has no expected value. `name` is its label, and `detail` is a breakdown of the value.
    pub fn new(name: &str, value: f64, unit: &'static str, detail: &str) -> Self {
        Self { name: name.into(), value, expected: None, unit, detail: detail.into() }
    }

    /// Returns the gauge with the value that it should show in a correct run.
    #[must_use]
    pub fn with_expected(self, expected: f64) -> Self {
        Self { expected: Some(expected), ..self }
    }
}

impl Bar {
    /// Creates a bar with no capacity limit from `parts`, its segments from the bottom up. `name` is its label and `detail` its
    /// tooltip. A click on it selects `actor`.
    pub fn stacked(
        actor: Option<ActorId>,
        name: &str,
        parts: impl IntoIterator<Item = (f64, Emphasis)>,
        detail: &str,
    ) -> Self {
        Self {
            actor,
            name: name.into(),
            parts: parts.into_iter().collect(),
            limit: None,
            detail: detail.into(),
        }
    }
}

impl TableRow {
    /// Creates a row with the heading `name`, such as a key. A click on the row selects `actor`, if there is one.
    pub fn with_label(
        actor: Option<ActorId>,
        name: impl ToString,
        entries: impl IntoIterator<Item = TableEntry>,
    ) -> Self {
        Self { actor, name: name.to_string().into(), entries: entries.into_iter().collect() }
    }
}

impl Panel {
    /// Returns the panel with `problem` added as a note in the style of a violation, or unchanged if `problem` is `None`.
    #[must_use]
    pub fn with_violation_note(self, problem: Option<String>) -> Self {
        match problem {
            Some(problem) => self.with_note(&problem, ItemStyle::Violation),
            None => self,
        }
    }
}

impl<'a, P: Protocol> Cluster<'a, P> {
    /// Returns a node's durable state, including changes that may not have reached the disk. That is the working copy that
    /// `in_memory` finds in the node's volatile state, or the disk's contents if the node is down or has no such copy. Returns
    /// `None` if there is no such node.
    pub fn latest_durable_state(
        &self,
        node: ActorId,
        in_memory: fn(&P::Actor) -> Option<&P::Durable>,
    ) -> Option<&'a P::Durable> {
        let (_, state, disk) = self.actors.iter().find(|(id, ..)| *id == node)?;
        Some(state.and_then(in_memory).unwrap_or(disk))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::whiteboard::{Diagram, DiagramItem};

    #[test]
    fn only_a_problem_adds_a_note() {
        let panel = Panel::new("Queues", Diagram::MeterBars(Vec::new()));
        let panel = panel.with_violation_note(None).with_violation_note(Some("n1 is full".to_owned()));
        assert_eq!(panel.notes, [DiagramItem::new("n1 is full", ItemStyle::Violation)]);
    }

    #[test]
    fn a_named_row_is_found_by_its_actor() {
        let node = ActorId::node(2);
        let row = TableRow::with_label(Some(node), "milk", [TableEntry::new("3")]);
        let strip = StatePanel::table("Keys", "", ["value"], [row]);
        assert_eq!(strip.table_entry(node, "value"), Some(&TableEntry::new("3")));
    }
}
