//! Aligned columns for terminal output.

use std::ops::Range;

use crate::one_line;

/// A longer cell overflows its column instead of widening every row.
const MAX_COLUMN_WIDTH: usize = 200;

/// Rows of cells, each optionally followed by indented lines of detail.
#[derive(Default)]
pub struct Table {
    indent: &'static str,
    right_aligned_columns: Range<usize>,
    rows: Vec<TableRow>,
}

struct TableRow {
    cells: Vec<String>,
    detail_lines: Vec<String>,
}

impl Table {
    /// Creates an empty table whose rows are indented by two spaces, to go below a heading.
    pub fn new() -> Self {
        Self { indent: "  ", ..Self::default() }
    }

    pub fn unindented() -> Self {
        Self::default()
    }

    pub fn with_right_aligned_columns(self, columns: Range<usize>) -> Self {
        Self { right_aligned_columns: columns, ..self }
    }

    pub fn add_row(&mut self, cells: impl IntoIterator<Item = impl Into<String>>) {
        // The console would escape the cells anyway, but only after they had been measured.
        let cells = cells.into_iter().map(|cell| one_line(&cell.into())).collect();
        self.rows.push(TableRow { cells, detail_lines: Vec::new() });
    }

    /// Adds a line below the latest row. It does not affect the column widths.
    pub fn add_detail_line(&mut self, text: impl Into<String>) {
        if let Some(row) = self.rows.last_mut() {
            row.detail_lines.push(one_line(&text.into()));
        }
    }

    pub fn is_empty(&self) -> bool {
        self.rows.is_empty()
    }

    /// The formatted lines. Columns that are empty in every row are left out.
    pub fn format_lines(&self) -> Vec<String> {
        let columns = self.rows.iter().map(|row| row.cells.len()).max().unwrap_or(0);
        let width = |column| {
            let cells = self.rows.iter().filter_map(|row| row.cells.get(column));
            cells.map(|cell: &String| cell.chars().count().min(MAX_COLUMN_WIDTH)).max().unwrap_or(0)
        };
        let widths: Vec<usize> = (0..columns).map(width).collect();
        let mut lines = Vec::new();
        for row in &self.rows {
            let cells = row.cells.iter().zip(widths.iter().copied()).enumerate();
            let padded = cells.filter(|(_, (_, width))| *width > 0).map(|(column, (cell, width))| {
                if self.right_aligned_columns.contains(&column) {
                    format!("{cell:>width$}")
                } else {
                    format!("{cell:<width$}")
                }
            });
            lines.push(format!("{}{}", self.indent, padded.collect::<Vec<_>>().join("  ").trim_end()));
            lines.extend(row.detail_lines.iter().map(|detail| format!("{}    {detail}", self.indent)));
        }
        lines
    }

    /// Appends a blank line, the heading and the table. An empty table appends nothing.
    pub fn append_to(&self, lines: &mut Vec<String>, heading: &str) {
        if !self.is_empty() {
            lines.push(format!("\n{heading}"));
            lines.extend(self.format_lines());
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn columns_are_aligned_by_characters() {
        let mut table = Table::new().with_right_aligned_columns(2..3);
        table.add_row(["Zoë", "", "7", "ms"]);
        table.add_detail_line("A detail does not widen any column.");
        table.add_row(["Maria", "", "120"]);
        assert_eq!(
            table.format_lines(),
            ["  Zoë      7  ms", "      A detail does not widen any column.", "  Maria  120"]
        );
    }
}
