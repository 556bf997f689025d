//! Takes the answers to earlier stages out of a stage of the project, for a lecturer who grades those stages too.

use super::header::header_range;
use super::programs::{Label, Role};
use crate::format::markdown;
use crate::library::project::{self, Stage};
use std::ops::Range;

/// The stage whose `raft.py` is a skeleton. Every later stage starts from an answer to the stages before it.
const FIRST_RAFT_STAGE: &str = "election";
const RAFT_FILE: &str = "raft.py";
const NOTE: &str = "**Use your own `raft.py`.** In this edition of the stage, `raft.py` is only stage 2's skeleton, even where \
    the text below mentions ours. Copy in your file from the previous stage.";

impl Stage {
    /// Like [`Self::text`], but students get stage 2's skeleton in place of a working `raft.py`, and must bring their own.
    pub fn text_without_answers(&self) -> Option<String> {
        let text = self.text()?;
        let first = project::find(FIRST_RAFT_STAGE)?;
        if self.number <= first.number {
            return Some(text);
        }

        let skeleton = skeleton_block()?;
        let lines = Vec::from_iter(text.lines());
        let body_start = header_range(&lines).end + 1;
        let block = raft_block(&lines)?;
        let parts = [
            &lines[..body_start],
            &[NOTE, ""],
            &lines[body_start..block.start],
            &[skeleton.as_str()],
            &lines[block.end..],
        ];
        Some(parts.concat().join("\n") + "\n")
    }
}

/// Whether the assignment with this `text` gives students the skeleton of `raft.py`.
pub(crate) fn has_skeleton(text: &str) -> bool {
    skeleton_block().is_some_and(|block| text.contains(&block))
}

fn skeleton_block() -> Option<String> {
    let text = project::find(FIRST_RAFT_STAGE)?.text()?;
    let lines = Vec::from_iter(text.lines());
    Some(lines[raft_block(&lines)?].join("\n"))
}

/// The lines of the block that gives students `raft.py`, including its fences.
fn raft_block(lines: &[&str]) -> Option<Range<usize>> {
    let is_raft = |label: Label<'_>| {
        label.role != Role::Solution && label.text.split_whitespace().last() == Some(RAFT_FILE)
    };
    let mut blocks = markdown::fenced_blocks(lines, 0).into_iter().map(|block| block.line_range);
    blocks.find(|block| Label::parse(lines[block.start]).is_some_and(is_raft))
}
