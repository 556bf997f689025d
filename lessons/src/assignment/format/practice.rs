//! The header lines that make an assignment a practice problem, which ends with a score and a debrief instead of a submission.
//! The built-in problems are the files in `lessons/practice`.

macro_rules! problems {
    ($($id:literal)*) => {
        &[$(($id, if cfg!(target_arch = "wasm32") { "" } else { include_str!(concat!("../../../practice/", $id, ".md")) })),*]
    };
}

/// Each built-in problem's ID and text. The web app downloads the text, so there it is empty.
const PROBLEMS: &[(&str, &str)] = problems! {
    "acks-all"
    "agree-to-differ"
    "answer-before-question"
    "back-from-the-dead"
    "bug-critical-section"
    "bug-double-append"
    "bug-duplicate-id"
    "bug-high-count"
    "bug-incomplete-replica"
    "bug-low-count"
    "bug-missing-message"
    "bug-paxos-write"
    "bug-raft-read"
    "bug-register-read"
    "bug-reused-offset"
    "bug-stock-count"
    "bug-two-holders"
    "bug-two-leaders"
    "bug-undelivered"
    "bug-unexpected-value"
    "chosen-twice"
    "committed-and-gone"
    "creative-accounting"
    "design-config-store"
    "design-failure-detector"
    "design-flash-sale"
    "design-lose-a-region"
    "design-one-editor"
    "design-order-pipeline"
    "design-read-replicas"
    "design-retry-policy"
    "design-seat-bookings"
    "design-shopping-cart"
    "design-slow-server"
    "design-training-run"
    "done-twice"
    "free-money"
    "frozen-accounts"
    "incident-deleted-card"
    "incident-healthy-members-dropped"
    "incident-missing-credit"
    "incident-missing-list-entry"
    "incident-old-menu"
    "incident-old-plan"
    "incident-old-value-returns"
    "incident-order-never-stored"
    "incident-requests-stall"
    "incident-shop-errors"
    "incident-slow-checkout"
    "incident-storage-drains"
    "last-writer-loses"
    "lost-in-the-move"
    "miscount"
    "moves-duel"
    "moves-early-inquiry"
    "moves-erase-an-entry"
    "moves-figure-8"
    "moves-new-then-old"
    "moves-split-vote"
    "moves-stale-leader"
    "moves-two-values"
    "musical-chairs"
    "overdrawn"
    "paid-for-nothing"
    "redlock"
    "rewriting-history"
    "room-for-one"
    "sql-gift-card"
    "sql-invoice-numbers"
    "sql-meeting-room"
    "sql-monthly-report"
    "tea-for-two"
    "two-bullies"
    "two-plus-two"
    "vanishing-write"
    "yesterdays-menu"
};

/// The ID and text of each built-in problem. There are none until the web app has downloaded them.
pub fn built_in_problems() -> impl Iterator<Item = (&'static str, &'static str)> {
    PROBLEMS.iter().filter_map(|&(id, text)| {
        Some((id, crate::embedded_or_downloaded(&format!("practice/{id}.md"), text)?))
    })
}

/// The text of the built-in problem with this ID, including its solution.
pub fn built_in_text(id: &str) -> Option<&'static str> {
    built_in_problems().find(|(known, _)| *known == id).map(|(_, text)| text)
}

/// What a practice problem's header says about it.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Practice {
    /// What the learner reads after winning, with a line for each paragraph. An assignment without one is not a practice problem.
    pub debrief: String,
    pub topic: String,
    /// An estimate of how long it takes.
    pub minutes: Option<u32>,
    /// The number of commands in the shortest known solution.
    pub par: Option<usize>,
    /// The time at which the learner takes over the run, for example after the first election.
    pub opens_at: sim::Time,
    /// The ID of the built-in lesson that explains it.
    pub lesson: Option<String>,
    /// Hints that the learner can ask for, one at a time.
    pub clues: Vec<String>,
    /// The account of the real failure or system that the problem is based on, which the debrief cites.
    pub source: String,
}

impl Practice {
    pub fn is_problem(&self) -> bool {
        !self.debrief.is_empty()
    }

    /// Whether the author's clues take the place of the hints that are computed for any other program.
    pub fn has_own_hints(&self) -> bool {
        self.is_problem() && !self.clues.is_empty()
    }

    /// Reads one header line, and ignores it unless it is about practice.
    pub(crate) fn read(&mut self, key: &str, value: &str) -> Result<(), String> {
        let not_a_number = |what| format!("“{key}: {value}” must be a number of {what}, as in “{key}: 5”");
        match key {
            "debrief" if self.is_problem() => {
                self.debrief += &format!("\n{}", crate::format::header::unquote(value))
            }
            "debrief" => self.debrief = crate::format::header::unquote(value),
            "opens" => {
                let span: sim::Span = value
                    .parse()
                    .map_err(|_| format!("“opens: {value}” must be a time, as in “opens: 2s”"))?;
                self.opens_at = sim::Time::ZERO + span;
            }
            "clue" => self.clues.push(crate::format::header::unquote(value)),
            "source" => self.source = crate::format::header::unquote(value),
            "topic" => self.topic = crate::format::header::unquote(value),
            "minutes" => self.minutes = Some(value.parse().map_err(|_| not_a_number("minutes"))?),
            "par" => self.par = Some(value.parse().map_err(|_| not_a_number("commands"))?),
            "lesson" if !crate::lesson_exists(value) => {
                return Err(format!(
                    "there is no built-in lesson “{value}”. Use a lesson's ID, such as lost-write"
                ));
            }
            "lesson" => self.lesson = Some(value.to_owned()),
            _ => {}
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use crate::Assignment;
    use crate::assignment::audit::check_solvable;

    fn problem(lines: &str) -> Result<Assignment, String> {
        let text = format!(
            "---\ntitle: T\nlab: raft\nfor: 3s\ngoal: down(n1) and down(n2)\nsolution: 1s crash n1\nsolution: 2s crash n2\n{lines}\n---\nCrash two.\n"
        );
        Assignment::parse("p.md", &text).map_err(|error| error.to_string())
    }

    #[test]
    fn only_a_debrief_makes_a_problem() {
        assert!(!problem("par: 2").unwrap().scheme().practice.is_problem());
        assert!(problem("debrief: Two are down.").unwrap().scheme().practice.is_problem());
    }

    #[test]
    fn a_wrong_line_is_named() {
        assert!(problem("par: few").unwrap_err().contains("a number of commands"));
        assert!(problem("opens: soon").unwrap_err().contains("must be a time"));
        assert!(problem("lesson: none").unwrap_err().contains("no built-in lesson"));
    }

    #[test]
    fn the_figure_must_exist() {
        let check = |line| check_solvable(&problem(line).unwrap());
        assert_eq!([check("figure: elections"), check("figure: messages")], [Ok(()), Ok(())]);
        assert!(check("figure: ring").unwrap_err().1.contains("no such panel"));
    }

    #[test]
    fn the_solution_must_reach_par() {
        assert_eq!(check_solvable(&problem("par: 2").unwrap()), Ok(()));
        assert!(check_solvable(&problem("par: 1").unwrap()).unwrap_err().1.contains("par is 1"));
    }
}
