//! Matches the lines of the running program with those of the draft in the editor.

/// The lines before the first edit and after the last correspond. Those in between have no counterpart.
#[derive(Clone, Copy)]
pub(super) struct LineMap {
    common_head: u32,
    common_tail: u32,
    program_lines: u32,
    draft_lines: u32,
}

impl LineMap {
    pub fn new(program: &str, draft: &str) -> Self {
        let (program_lines, draft_lines) = (program.lines().count() as u32, draft.lines().count() as u32);
        let is_same = |(old, new): &(&str, &str)| old == new;
        let common_head = program.lines().zip(draft.lines()).take_while(is_same).count() as u32;
        let tail = program.lines().rev().zip(draft.lines().rev()).take_while(is_same).count() as u32;
        let common_tail = tail.min(program_lines.min(draft_lines) - common_head);
        Self { common_head, common_tail, program_lines, draft_lines }
    }

    pub fn to_draft(self, line: u32) -> Option<u32> {
        self.convert(line, self.program_lines, self.draft_lines)
    }

    pub fn to_program(self, line: u32) -> Option<u32> {
        self.convert(line, self.draft_lines, self.program_lines)
    }

    fn convert(self, line: u32, from_lines: u32, to_lines: u32) -> Option<u32> {
        let below = from_lines.checked_sub(line)?;
        (line <= self.common_head)
            .then_some(line)
            .or_else(|| (below < self.common_tail).then(|| to_lines - below))
    }
}

#[cfg(test)]
mod tests {
    use super::LineMap;

    #[test]
    fn only_lines_outside_the_edits_correspond() {
        for (draft, expected) in [
            ("a\nb\nb\nc\n", [Some(1), Some(2), Some(3), Some(4)]),
            ("a\nnew\nb\nb\nc\n", [Some(1), Some(3), Some(4), Some(5)]),
            ("a\nb\nc\n", [Some(1), Some(2), None, Some(3)]),
            ("a\nB\nb\nc\n", [Some(1), None, Some(3), Some(4)]),
            ("", [None; 4]),
        ] {
            let map = LineMap::new("a\nb\nb\nc\n", draft);
            assert_eq!([1, 2, 3, 4].map(|line| map.to_draft(line)), expected, "{draft:?}");
            assert!(
                (1..).zip(expected).all(|(old, new)| new.is_none_or(|it| map.to_program(it) == Some(old)))
            );
            assert_eq!(map.to_program(9), None);
        }
    }
}
