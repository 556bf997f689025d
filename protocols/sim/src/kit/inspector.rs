//! What a lab's `view.rs` needs to fill the inspector and the state panels below the cluster diagram: `use sim::kit::inspector::*;`.

pub use crate::prelude::*;
pub use crate::view::{
    Emphasis, LogCell, LogCellState, LogRow, StatePanel, StatePanelBody, Table, TableEntry, TableRow,
};

impl Role {
    /// Creates a role. `rank` determines how it is drawn, and `label` is its name, such as `leader`. `version` is its term, view
    /// or ballot, or 0 if the protocol has none.
    pub const fn new(rank: RoleCategory, label: &'static str, version: u64) -> Self {
        Self { rank, label, version }
    }
}

impl ActorView {
    /// Adds a row to the inspector, as [`ActorView::add_field`] does, unless `value` is `None`.
    pub fn add_field_if_some(
        &mut self,
        id: &'static str,
        name: &'static str,
        value: Option<impl ToString>,
        changed_by_fact: &'static str,
    ) {
        if let Some(value) = value {
            self.add_field(id, name, value, changed_by_fact);
        }
    }
}

impl StatePanel {
    /// Creates a panel that shows a table with these column headings and rows.
    pub fn table(
        title: &'static str,
        legend: &'static str,
        columns: impl IntoIterator<Item = impl ToString>,
        rows: impl IntoIterator<Item = TableRow>,
    ) -> Self {
        let columns = columns.into_iter().map(|column| column.to_string().into()).collect();
        Self {
            title,
            legend,
            body: StatePanelBody::Table(Table { columns, rows: rows.into_iter().collect() }),
        }
    }

    /// Creates a panel that shows one row of boxes per actor, such as a box for each entry of its log.
    pub fn cell_rows(
        title: &'static str,
        legend: &'static str,
        rows: impl IntoIterator<Item = LogRow>,
    ) -> Self {
        Self { title, legend, body: StatePanelBody::Cells(rows.into_iter().collect()) }
    }
}

impl TableRow {
    /// Creates a row whose heading is the actor's ID, such as `n1`.
    pub fn for_actor(actor: ActorId, entries: impl IntoIterator<Item = TableEntry>) -> Self {
        Self { actor: Some(actor), name: actor.to_string().into(), entries: entries.into_iter().collect() }
    }
}

impl<'a, P: Protocol> Cluster<'a, P> {
    /// Iterates over all nodes as `(ID, volatile state, durable state)`. `select_variant` extracts one kind of actor from the
    /// lab's actor enum, as in `cluster.nodes_with_disks(Actor::server)`. The volatile state is `None` for a node that is down or
    /// of another kind.
    pub fn nodes_with_disks<T: 'a>(
        &self,
        select_variant: fn(&P::Actor) -> Option<&T>,
    ) -> impl Iterator<Item = (ActorId, Option<&'a T>, &'a P::Durable)> + Clone {
        let nodes = self.actors.iter().filter(|(id, ..)| id.is_node());
        nodes.map(move |(id, state, durable)| (*id, state.and_then(select_variant), *durable))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_tables_entries_are_found_by_actor_and_column() {
        let node = ActorId::node(2);
        let row = TableRow::for_actor(node, ["7", "n1"].map(TableEntry::new));
        assert_eq!(&*row.name, "n2");
        let strip = StatePanel::table("Votes", "", ["term", "vote"], [row]);
        assert_eq!(strip.table_entry(node, "vote"), Some(&TableEntry::new("n1")));
    }

    #[test]
    fn a_field_without_a_value_is_left_out() {
        let mut view = ActorView::new(ActorId::node(1));
        view.add_field_if_some("vote", "voted for", None::<ActorId>, "");
        view.add_field_if_some("term", "term", Some(3), "");
        assert_eq!(view.fields.iter().map(|field| field.id).collect::<Vec<_>>(), ["term"]);
    }
}
