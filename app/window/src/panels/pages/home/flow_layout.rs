//! The flow layout of the home page's tiles. Groups are placed side by side, in order, and wrap when a row is full.

use std::ops::Range;

/// The part of a group of home page tiles that falls in one row of the grid. A group that wraps has one of these per row.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct GroupTilesInRow {
    pub group_index: usize,
    /// The range of the group's tiles that are in this row, as indices within the group.
    pub tile_indices: Range<usize>,
    /// The zero-based grid column of the first tile in `tile_indices`.
    pub first_column: usize,
}

/// Packs groups of the given sizes into rows of `column_count` tiles. A group that does not fit in the current row starts a new one,
/// and wraps if it is wider than a row. A group that wraps shares no row, because its last row has no heading.
pub fn pack_into_rows(group_sizes: &[usize], column_count: usize) -> Vec<Vec<GroupTilesInRow>> {
    let column_count = column_count.max(1);
    let mut rows: Vec<Vec<GroupTilesInRow>> = Vec::new();
    let mut free = 0;
    for (group_index, &size) in group_sizes.iter().enumerate().filter(|(_, size)| **size > 0) {
        if size > free {
            rows.push(Vec::new());
            free = column_count;
        }
        for first in (0..size).step_by(column_count) {
            let tile_indices = first..size.min(first + column_count);
            if first > 0 {
                rows.push(Vec::new());
                free = column_count;
            }
            let first_column = column_count - free;
            free -= tile_indices.len();
            if let Some(row) = rows.last_mut() {
                row.push(GroupTilesInRow { group_index, tile_indices, first_column });
            }
        }
        if size > column_count {
            free = 0;
        }
    }
    rows
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn small_groups_share_a_row_and_large_ones_wrap() {
        let told = |groups: &[usize], columns| {
            let piece = |piece: &GroupTilesInRow| {
                format!("{}:{:?}@{}", piece.group_index, piece.tile_indices, piece.first_column)
            };
            let row = |row: &Vec<GroupTilesInRow>| row.iter().map(piece).collect::<Vec<_>>().join(" ");
            pack_into_rows(groups, columns).iter().map(row).collect::<Vec<_>>().join(" / ")
        };
        assert_eq!(told(&[1, 1, 3, 1, 3], 6), "0:0..1@0 1:0..1@1 2:0..3@2 3:0..1@5 / 4:0..3@0");
        assert_eq!(told(&[1, 5, 0, 1], 2), "0:0..1@0 / 1:0..2@0 / 1:2..4@0 / 1:4..5@0 / 3:0..1@0");
        assert_eq!(told(&[2], 0), "0:0..1@0 / 0:1..2@0");
        assert_eq!(told(&[], 3), "");
    }

    #[test]
    fn every_tile_is_placed_once_without_overlap() {
        for columns in 1..9 {
            let groups = [6, 1, 7, 3, 3, 12, 2, 9, 1, 1, 5];
            let mut seen = 0;
            for row in pack_into_rows(&groups, columns) {
                let mut next = 0;
                for GroupTilesInRow { tile_indices, first_column, .. } in row {
                    assert!(first_column >= next && !tile_indices.is_empty());
                    next = first_column + tile_indices.len();
                    seen += tile_indices.len();
                }
                assert!(next <= columns);
            }
            assert_eq!(seen, groups.iter().sum::<usize>());
        }
    }
}
