//! Finds the blocks of an assignment's body that hold programs and its own lab, so that the solution never reaches students.

use super::header::header_range;
use super::variants;
use crate::assignment::{Assignment, LineError};
use crate::format::markdown::{self, FencedBlock};
use sim::ProgramSource;
use sim::lab::code::files::{self, DEFAULT_MAIN_FILE, ProgramFile};
use std::ops::Range;

/// What a block holds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Role {
    /// A file of the starter program.
    Program,
    /// A module that students use but cannot change.
    Supplied,
    /// A module that students may replace. It is added to a program that lacks it.
    Default,
    /// A file of the teacher's program.
    Solution,
    /// The definition of the assignment's own lab.
    Lab,
    /// That lab's clients and checker.
    Workload,
}

impl Role {
    const ALL: [Self; 6] =
        [Self::Program, Self::Supplied, Self::Default, Self::Solution, Self::Lab, Self::Workload];

    fn word(self) -> &'static str {
        match self {
            Self::Program => "program",
            Self::Supplied => "supplied",
            Self::Default => "default",
            Self::Solution => "solution",
            Self::Lab => "lab",
            Self::Workload => "workload",
        }
    }
}

/// What follows the opening fence of a block that is not a part of the task's description: `supplied log.py from lib/log.py`.
pub(crate) struct Label<'a> {
    pub role: Role,
    /// The label up to `from`.
    pub text: &'a str,
    name: Option<&'a str>,
    /// Where the block's text is, until [`super::includes`] has filled it in.
    pub from: Option<&'a str>,
}

impl<'a> Label<'a> {
    pub fn parse(fence_line: &'a str) -> Option<Self> {
        let whole = fence_line.trim().trim_start_matches(['`', '~']).trim();
        let (text, from) = match whole.split_once(" from ") {
            Some((text, path)) if path.contains(['.', '/', '~']) => (text.trim(), Some(path.trim())),
            _ => (whole, None),
        };
        let (first, rest) = text.split_once(char::is_whitespace).unwrap_or((text, ""));
        let (role, lower) =
            (Role::ALL.into_iter().find(|it| first.eq_ignore_ascii_case(it.word())), text.to_lowercase());
        let name = Some(rest.trim()).filter(|name| role.is_some() && name.ends_with(".py"));
        // A label that mentions a solution in any way counts as one: `Solution`, `rust solution`, `program solution.py`.
        let is_solution =
            name.map_or(lower.contains("solution"), |name| name.to_lowercase().starts_with("solution"));
        let role = match role {
            _ if is_solution => Role::Solution,
            // A handout may label an example with this common word.
            Some(Role::Default) if name.is_none() => return None,
            Some(role) => role,
            None if lower.starts_with("program") || lower.ends_with(" program") => Role::Program,
            None => return None,
        };
        Some(Self { role, text, name, from })
    }
}

/// A labelled block.
pub(crate) struct Block {
    role: Role,
    name: Option<String>,
    pub text: String,
    /// The indexes of its lines, including both fences.
    lines: Range<usize>,
}

impl Block {
    /// The line number of its opening fence.
    pub fn line(&self) -> usize {
        self.lines.start + 1
    }
}

/// The labelled blocks of an assignment's body, in order. They may appear anywhere in it.
pub(crate) struct Blocks(Vec<Block>);

impl Blocks {
    /// Finds the blocks in the body that starts at `lines[first_line_index]`. Fails if one is unclosed or repeated, or if students
    /// would be able to see a solution.
    pub fn parse(lines: &[&str], first_line_index: usize) -> Result<Self, LineError> {
        let fenced = markdown::fenced_blocks(lines, first_line_index);
        let mut blocks = Self(Vec::new());
        for block in &fenced {
            let range = block.line_range.clone();
            let Some(Label { role, name, from, .. }) = Label::parse(lines[range.start]) else { continue };
            let word = role.word();
            let name = name.filter(|_| !matches!(role, Role::Lab | Role::Workload)).map(str::to_owned);
            let reason = if !block.is_closed {
                format!("the {word} block is not closed. End it with the same fence")
            } else if let Some(path) = from {
                format!(
                    "this block refers to “{path}”, which cannot be read from here. Use the link that `potholes lesson link` \
                     prints for this file, or paste the text into the block"
                )
            } else if role == Role::Supplied && name.is_none() {
                "a supplied block needs the name of its module, as in ```supplied log.py".to_owned()
            } else if blocks.of(role).any(|other| other.name == name) {
                match (&name, role) {
                    (Some(name), _) => format!("this is a second {word} block called “{name}”. Remove one"),
                    (None, Role::Lab | Role::Workload) => {
                        format!("this is a second {word} block. Remove one")
                    }
                    (None, _) => format!(
                        "this is a second {word} block. Give each file a name, as in ```{word} log.py"
                    ),
                }
            } else if blocks.of(role).count() == files::MAX_FILES {
                files::FilesError::TooMany.to_string()
            } else {
                let text = lines[range.start + 1..range.end - 1].join("\n") + "\n";
                blocks.0.push(Block { role, name, text, lines: range });
                continue;
            };
            return Err((range.start + 1, reason));
        }
        blocks.check_solution_is_hidden(lines, first_line_index, &fenced)?;
        Ok(blocks)
    }

    pub fn of(&self, role: Role) -> impl Iterator<Item = &Block> {
        self.0.iter().filter(move |block| block.role == role)
    }

    /// Whether the line at `index` belongs to one of the blocks.
    pub fn contain(&self, index: usize) -> bool {
        self.0.iter().any(|block| block.lines.contains(&index))
    }

    pub fn is_in_solution(&self, index: usize) -> bool {
        self.of(Role::Solution).any(|block| block.lines.contains(&index))
    }

    /// The students' own files, then the default modules, and then the supplied ones.
    fn starter_files(&self) -> Vec<ProgramFile> {
        let file = |block: &Block| ProgramFile {
            name: block.name.as_deref().unwrap_or(DEFAULT_MAIN_FILE).to_owned(),
            text: block.text.clone(),
            is_supplied: block.role == Role::Supplied,
        };
        self.of(Role::Program)
            .chain(self.of(Role::Default))
            .chain(self.of(Role::Supplied))
            .map(file)
            .collect()
    }

    /// The program that students start from, if the assignment has one.
    pub fn starter(&self) -> Result<Option<ProgramSource>, LineError> {
        match (self.of(Role::Program).next(), self.of(Role::Supplied).chain(self.of(Role::Default)).next()) {
            (Some(main), _) => join(&self.starter_files(), main.line()).map(Some),
            (None, Some(module)) => Err((
                module.line(),
                format!("a {} module needs a starter program. Add a ```program block", module.role.word()),
            )),
            (None, None) => Ok(None),
        }
    }

    /// The starter program with the solution's files in place of its own, and the line of the first of those.
    pub fn solution(&self) -> Result<Option<(usize, ProgramSource)>, LineError> {
        let Some(first) = self.of(Role::Solution).next() else { return Ok(None) };
        let mut all = self.starter_files();
        let is_single_file = all.len() <= 1 && self.of(Role::Solution).count() == 1;
        for block in self.of(Role::Solution) {
            let main = all.first().map_or(DEFAULT_MAIN_FILE, |main| main.name.as_str());
            let file = ProgramFile::new(
                block.name.as_deref().filter(|_| !is_single_file).unwrap_or(main),
                &block.text,
            );
            match all.iter_mut().find(|other| other.name == file.name) {
                Some(other) if other.is_supplied => {
                    return Err((
                        block.line(),
                        format!("“{}” is supplied, so a solution cannot replace it", file.name),
                    ));
                }
                Some(other) => *other = file,
                None => all.push(file),
            }
        }
        Ok(Some((first.line(), join(&all, first.line())?)))
    }

    /// Checks that no solution is left in the text that students receive. Fails on text under a "Solution" heading, or on a
    /// solution block whose fence was not recognised.
    fn check_solution_is_hidden(
        &self,
        lines: &[&str],
        first_line_index: usize,
        blocks: &[FencedBlock],
    ) -> Result<(), LineError> {
        let in_other_block = |index: usize| {
            let block = blocks.get(blocks.partition_point(|block| block.line_range.end <= index));
            block.is_some_and(|block| block.line_range.contains(&index))
        };
        let in_solution = |index| self.is_in_solution(index);
        // A heading is harmless if only the solution block follows it.
        let last_visible =
            (first_line_index..lines.len()).rfind(|index| !in_solution(*index) && !lines[*index].is_empty());
        for index in (first_line_index..lines.len()).filter(|index| !in_solution(*index)) {
            let line = lines[index].to_lowercase();
            let is_stray_fence = line.contains("solution")
                && (line.contains("```") || line.contains("~~~"))
                && !self.0.iter().any(|block| block.lines.start == index);
            let reveals = |rest: &str| !rest.is_empty() || Some(index) != last_visible;
            if is_stray_fence
                || !in_other_block(index) && text_after_solution_heading(&line).is_some_and(reveals)
            {
                let reason = "this looks like a solution, and students would see it. Put commands in “solution:” lines of \
                              the header, a program in a ```solution block of its own, and notes in <!-- comments -->";
                return Err((index + 1, reason.to_owned()));
            }
        }
        Ok(())
    }
}

fn join(all: &[ProgramFile], line: usize) -> Result<ProgramSource, LineError> {
    files::join(all).map(|text| ProgramSource::new(&text)).map_err(|error| (line, error.to_string()))
}

/// The name that an assignment's `text` gives its main file, if any.
pub(crate) fn main_file_name(text: &str) -> Option<String> {
    let lines: Vec<&str> = text.lines().collect();
    let blocks = markdown::fenced_blocks(&lines, 0);
    let mut labels = blocks.iter().filter_map(|block| Label::parse(lines[block.line_range.start]));
    let name = labels.find(|label| label.role == Role::Program)?.name?;
    files::check_names([name]).is_ok().then(|| name.to_owned())
}

/// The names of the default modules in an assignment's `text`.
pub(crate) fn default_module_names(text: &str) -> Vec<&str> {
    let lines: Vec<&str> = text.lines().collect();
    let blocks = markdown::fenced_blocks(&lines, 0);
    let labels = blocks.iter().filter_map(|block| Label::parse(lines[block.line_range.start]));
    labels.filter(|label| label.role == Role::Default).filter_map(|label| label.name).collect()
}

impl Assignment {
    /// The task's description as Markdown: the file's body, without its programs and its lab.
    pub fn handout(&self) -> String {
        let text = variants::expand(&self.text).unwrap_or_default();
        let lines: Vec<&str> = text.lines().map(str::trim_end).collect();
        let start = header_range(&lines).end + 1;
        let mut blocks = markdown::fenced_blocks(&lines, start);
        blocks.retain(|block| Label::parse(lines[block.line_range.start]).is_some());
        let kept =
            (start..lines.len()).filter(|index| !blocks.iter().any(|it| it.line_range.contains(index)));
        let body: String = kept.flat_map(|index| [lines[index], "\n"]).collect();
        format!("{}\n", body.trim_matches('\n'))
    }
}

/// If `line` is a heading or label that introduces a solution, such as `## solution` or `**model solution:** …`, returns the rest
/// of the line. `line` must be in lower case.
fn text_after_solution_heading(line: &str) -> Option<&str> {
    let (label, rest) = line.split_once(':').unwrap_or((line, ""));
    let decoration = [' ', '\t', '#', '*', '_'];
    let label = label.trim_matches(decoration);
    let qualifier = label.strip_suffix("solution").or(label.strip_suffix("solutions"))?;
    let is_heading = ["", "the", "my", "model", "sample", "reference"].contains(&qualifier.trim());
    is_heading.then(|| rest.trim_matches(decoration))
}

#[cfg(test)]
mod tests {
    use crate::Assignment;

    const HEADER: &str = "---\ntitle: Echo\nlab: yours workload=echo nodes=1\nsurvives: 5\n---\n";
    const STARTER: &str = "```program\nfn request(r) { reply(r); }\n```\n";
    const SECRET: &str = "fn request(r) { reply(r, #{ echo: r.echo }); } // SECRET";

    fn parse(body: &str) -> Result<Assignment, crate::format::file::LessonFileError> {
        Assignment::parse("x.md", &format!("{HEADER}{}", body.replace("SECRET", SECRET)))
    }

    /// Everything that a student receives.
    fn served(assignment: &Assignment) -> String {
        assignment
            .task
            .iter()
            .map(|paragraph| paragraph.plain_text())
            .chain([assignment.text.clone()])
            .collect()
    }

    #[test]
    fn a_solution_block_is_withheld_wherever_it_is_and_however_it_is_labelled() {
        for (open, close) in [
            ("```solution", "```"),
            ("```Solution", "```"),
            ("```rust solution", "```"),
            ("``` SOLUTION.rhai", "```"),
            ("~~~solution", "~~~"),
            ("  ````{.solution}", "  ````"),
        ] {
            let solution = format!("{open}\nSECRET\n{close}\n");
            for body in [
                format!("{STARTER}{solution}Echo it.\n"),
                format!("{solution}{STARTER}Echo it.\n"),
                format!("{STARTER}Echo it.\n{solution}"),
                format!("Echo it.\n\n{STARTER}\n## Solution\n\n{solution}"),
            ] {
                let assignment = parse(&body).unwrap();
                let served = served(&assignment);
                assert!(!served.contains("SECRET") && served.contains("Echo it."), "{served}");
                let solution = assignment.solution.as_ref().unwrap().run.parameters.code().unwrap();
                assert!(solution.text().contains("SECRET"), "{body}");
                let students = Assignment::parse("x.md", &assignment.text).unwrap();
                assert!(students.solution.is_none() && students.given == assignment.given, "{body}");
                assert!(students.given.unwrap().run.parameters.code().is_some(), "{body}");
            }
        }
    }

    #[test]
    fn comments_are_withheld() {
        for body in ["Echo it. <!-- SECRET -->\n", "<!--\nSECRET\n-->\nEcho it.\n", "Echo it.\n<!-- SECRET\n"]
        {
            let served = served(&parse(body).unwrap());
            assert!(!served.contains("SECRET") && served.contains("Echo it."), "{served}");
        }
    }

    #[test]
    fn what_else_looks_like_a_solution_is_refused_with_its_line() {
        for (body, line) in [
            ("Echo it.\n\n## Solution\n```rust\nSECRET\n```\n", 8),
            ("Echo it.\nsolution: SECRET\n", 7),
            ("**Model solution:** SECRET\n", 6),
            ("> ```solution\n> SECRET\n> ```\n", 6),
            ("```text\nnever closed\n```solution\nSECRET\n```\n", 8),
            ("```solution\nSECRET\n", 6),
            ("```solution\nSECRET\n```\n```solution\nSECRET\n```\n", 9),
        ] {
            let wrong = parse(body).unwrap_err();
            assert!(wrong.line == line && wrong.reason.contains("solution"), "{body}: {wrong}");
        }
        assert!(parse("Hand in your solution: one function is enough.\n").is_ok());
    }
}
