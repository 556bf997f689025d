//! Which operations the chosen model's proof numbers, and which of them it joins by arrows.

use lessons::history_editor::{Model, Proof};
use state::history_editor::editor::HistoryEditor;

/// Why one operation has to come before another.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Reason {
    /// A write precedes the reads of its value.
    ReadsFrom,
    /// The model keeps real time, or a client's own order.
    ModelOrder,
    /// A read precedes the write that replaces its result.
    MissedWrite,
}

#[derive(Clone, Copy)]
pub(super) struct Arrow {
    pub from: usize,
    pub to: usize,
    pub reason: Reason,
}

/// The operations that the proof numbers, in order.
pub(super) fn numbered_operations(editor: &HistoryEditor) -> Vec<usize> {
    match editor.proof() {
        Proof::Points(points) => points.iter().map(|(index, _)| *index).collect(),
        Proof::Order(order) => order.clone(),
        _ => editor.client_order().map(|(_, order)| order.clone()).unwrap_or_default(),
    }
}

pub(super) fn is_in_proof(editor: &HistoryEditor, index: usize) -> bool {
    match editor.proof() {
        Proof::Refutation { operations, .. } => operations.contains(&index),
        _ => editor.client_order().is_none_or(|(_, order)| order.contains(&index)),
    }
}

/// Every proof shows where its reads got their values. A refutation also shows the constraints that contradict each other.
pub(super) fn arrows(editor: &HistoryEditor) -> Vec<Arrow> {
    let history = editor.history();
    let operations = history.operations();
    let members = Vec::from_iter((0..operations.len()).filter(|index| is_in_proof(editor, *index)));
    let is_refutation = editor.proof().holds() == Some(false);

    let is_ordered = |from: usize, to: usize| {
        operations[from].precedes(&operations[to])
            && (editor.model == Model::Linearizable || operations[from].client == operations[to].client)
    };
    let is_implied =
        |from, to| members.iter().any(|middle| is_ordered(from, *middle) && is_ordered(*middle, to));
    let misses = |read: usize, write: usize| {
        !operations[read].is_write()
            && operations[write].is_write()
            && operations[read].key == operations[write].key
            && history.source(read).is_none_or(|source| is_ordered(source, write))
    };

    let pairs = members.iter().flat_map(|from| members.iter().map(move |to| (*from, *to)));
    let arrow = |(from, to)| {
        let reason = if from != to && history.source(to) == Some(from) {
            Reason::ReadsFrom
        } else if is_refutation && is_ordered(from, to) && !is_implied(from, to) {
            Reason::ModelOrder
        } else if is_refutation && misses(from, to) {
            Reason::MissedWrite
        } else {
            return None;
        };
        Some(Arrow { from, to, reason })
    };
    pairs.filter_map(arrow).collect()
}
