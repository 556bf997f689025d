//! The contents of a diagram of two sets that may overlap, such as a write quorum and a read quorum.

use super::DiagramItem;

/// A row of cells with one bracket above it, from the left, and one below it, from the right. The cells in both are lit.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Brackets {
    /// The cells, from left to right.
    pub cells: Vec<DiagramItem>,
    /// The bracket round the first cells.
    pub upper: Bracket,
    /// The bracket round the last cells.
    pub lower: Bracket,
}

/// One of the two sets of a [`Brackets`] diagram.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Bracket {
    /// The bracket's label and colour.
    pub item: DiagramItem,
    /// The number of cells that it spans.
    pub length: usize,
    /// A word for some of the cells, by index, which is shown on the bracket's side of the cell.
    pub tags: Vec<(usize, DiagramItem)>,
}
