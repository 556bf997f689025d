//! The lists of wrong and correct repairs of the find-the-bug problems.

use lessons::Assignment;
use lessons::assignment::format::practice::built_in_text;

pub const WRONG: &str = include_str!("../wrong_repairs.txt");

pub struct Repair {
    pub problem: &'static str,
    pub name: &'static str,
    diff: &'static str,
}

impl Repair {
    pub fn assignment(&self) -> Assignment {
        Assignment::parse("problem.md", built_in_text(self.problem).unwrap()).unwrap()
    }

    /// The problem's program with this repair.
    pub fn program(&self) -> String {
        apply(self.diff, self.assignment().given.unwrap().run.parameters.code().unwrap().text())
    }
}

pub fn repairs(list: &'static str) -> impl Iterator<Item = Repair> {
    list.split("\n== ").skip(1).map(|entry| {
        let (header, diff) = entry.split_once('\n').unwrap();
        let (problem, name) = header.split_once(':').unwrap().0.split_once(' ').unwrap();
        Repair { problem, name, diff }
    })
}

/// Applies the hunks of a unified diff, which are separated by `@@`.
pub fn apply(diff: &str, program: &str) -> String {
    diff.split("@@\n").fold(program.to_owned(), |program, hunk| {
        let [old, new] = ['+', '-'].map(|omitted| {
            let lines = hunk.lines().filter(|line| !line.starts_with(omitted));
            String::from_iter(lines.flat_map(|line| [line.get(1..).unwrap_or_default(), "\n"]))
        });
        assert_eq!(program.matches(&old).count(), 1, "{hunk}");
        program.replace(&old, &new)
    })
}
