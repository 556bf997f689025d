//! Shortcuts for a lab's whiteboard: building grids and panels, and finding the facts and the violation to show.

use crate::ids::ActorId;
use crate::protocol::Fact;
use crate::time::{Span, Time};
use crate::whiteboard::{DiagramItem, Grid, GridRow, ItemStyle, Panel, TraceSoFar, Violation};

impl Grid {
    /// A grid without rows. `corner_label` is the heading above the row headings.
    pub fn with_columns(
        corner_label: &str,
        column_headings: impl IntoIterator<Item = impl ToString>,
    ) -> Self {
        let column_headings = column_headings.into_iter().map(|column| column.to_string()).collect();
        Self { corner_label: corner_label.to_owned(), column_headings, ..Self::default() }
    }

    /// Appends a row. A cell that is `None` stays empty.
    pub fn push_row(
        &mut self,
        heading: DiagramItem,
        cells: impl IntoIterator<Item = impl Into<Option<DiagramItem>>>,
    ) {
        self.rows
            .push(GridRow { cells: cells.into_iter().map(Into::into).collect(), ..GridRow::new(heading) });
    }
}

impl Panel {
    /// Returns the panel with a [note](Panel::add_note) added.
    #[must_use]
    pub fn with_note(mut self, text: &str, style: ItemStyle) -> Self {
        self.add_note(text, style);
        self
    }
}

impl<'a> TraceSoFar<'a> {
    /// The violation that the diagram should show: the run's first, if it happened within the last 10 seconds of virtual time.
    /// `None` if the diagram should show the present state instead.
    pub fn shown_violation(&self) -> Option<Violation<'a>> {
        self.violation().filter(|violation| violation.at == self.time_in_view())
    }

    /// Iterates over the facts (events) that actors reported recently, newest first, each with its time and actor. It covers the
    /// `lookback` period up to the [time that the diagram shows](TraceSoFar::time_in_view).
    pub fn recent_facts<F: Fact>(
        &self,
        lookback: Span,
    ) -> impl Iterator<Item = (Time, ActorId, &'a F)> + Clone + use<'a, F> {
        self.facts((Time(self.time_in_view().0.saturating_sub(lookback.0)), self.time_in_view())).rev()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_row_takes_items_with_or_without_gaps() {
        let item = || DiagramItem::new("x", ItemStyle::Plain);
        let mut grid = Grid::with_columns("slot", 1..=2);
        grid.push_row(item(), [item(), item()]);
        grid.push_row(item(), [None, Some(item())]);
        assert_eq!(grid.column_headings, ["1", "2"]);
        assert_eq!(grid.rows[0].cells, [Some(item()), Some(item())]);
        assert_eq!(grid.rows[1].cells, [None, Some(item())]);
    }
}
