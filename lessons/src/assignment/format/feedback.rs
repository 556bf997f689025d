//! The header lines that tell a learner why an attempt at a puzzle has not worked.
//!
//! ```text
//! feedback: down(n3) | A crashed node does not lead     shown while the condition holds
//! trap: 3s crash n3                                     an attempt that must fail and get the feedback above it
//! ```

use super::header::header_entries;
use super::scenarios::run_with_script;
use super::variants::expand;
use crate::assignment::judge::replay::MAX_EVENTS_PER_RUN;
use crate::assignment::{Assignment, LineError};
use crate::condition::{Condition, ConditionEventWindow};
use run::{Playback, Run};
use sim::RunPosition;

/// The window evaluates every condition in each frame.
const MAX_RULES: usize = 10;

/// An assignment's `feedback:` lines, in order of priority.
#[derive(Clone, Debug, Default)]
pub struct Feedback {
    rules: Vec<Rule>,
}

#[derive(Clone, Debug)]
struct Rule {
    line: usize,
    condition: Condition,
    text: String,
}

impl Feedback {
    /// Reads one header line, and ignores it unless it is feedback.
    pub(crate) fn read(
        &mut self,
        (line, key, value): (usize, &str, &str),
        start: &Run,
    ) -> Result<(), String> {
        if key != "feedback" {
            return Ok(());
        }
        if self.rules.len() == MAX_RULES {
            return Err(format!("an assignment can have at most {MAX_RULES} “feedback:” lines"));
        }
        let parts = value.split_once('|').map(|(test, text)| (test.trim(), text.trim()));
        let (test, text) = parts.filter(|(_, text)| !text.is_empty()).ok_or(
            "“feedback:” needs a condition and a text, as in “feedback: down(n3) | A crashed node does not lead”",
        )?;
        let condition = Condition::parse(test).map_err(|error| format!("in “{test}”: {error}"))?;
        condition.validate_as_boolean(Some(start))?;
        self.rules.push(Rule { line, condition, text: text.to_owned() });
        Ok(())
    }

    /// The feedback for the run at the playback's current position.
    pub fn text(&self, playback: &Playback) -> Option<&str> {
        self.first_match(playback).map(|rule| &*rule.text)
    }

    pub(crate) fn first_line(&self) -> Option<usize> {
        self.rules.first().map(|rule| rule.line)
    }

    fn first_match(&self, playback: &Playback) -> Option<&Rule> {
        self.rules.iter().find(|rule| rule.condition.holds(playback, ConditionEventWindow::default()))
    }

    /// Checks that `trap` fails, and ends with the feedback that was read last, if there is any.
    fn check_trap(&self, assignment: &Assignment, trap: &Run) -> Result<(), String> {
        if assignment.grade_as_submitted(trap, None).done == Some(true) {
            return Err("the trap passes. Add a requirement that it misses".to_owned());
        }
        let Some(expected) = self.rules.last() else { return Ok(()) };
        let mut playback = Playback::new(trap.clone());
        playback.jump_to(RunPosition::end_of(trap.end));
        match self.first_match(&playback) {
            Some(rule) if rule.line == expected.line => Ok(()),
            Some(rule) => Err(format!(
                "the trap gets the feedback on line {} instead. Narrow that condition",
                rule.line
            )),
            None => {
                Err(format!("the condition on line {} does not hold at the end of the trap", expected.line))
            }
        }
    }

    /// Checks that a learner who follows the solution is never told that it has gone wrong.
    fn check_solution(&self, assignment: &Assignment) -> Result<(), LineError> {
        let Some(solution) = assignment.solution.as_ref().filter(|_| !self.rules.is_empty()) else {
            return Ok(());
        };
        let mut playback = Playback::new(solution.run.clone());
        let is_won = |now: &Playback| assignment.appears_to_meet_requirements(now);
        playback.run_until(
            &|now| is_won(now) || self.text(now).is_some(),
            solution.run.end,
            MAX_EVENTS_PER_RUN,
        );
        match self.first_match(&playback).filter(|_| !is_won(&playback)) {
            Some(rule) => {
                let at = playback.shown_moment().at;
                Err((rule.line, format!("the solution gets this feedback at {at}. Narrow the condition")))
            }
            None => Ok(()),
        }
    }
}

/// Returns what is wrong with the traps and the feedback in the teacher's `text`, from which `assignment` was parsed.
pub fn check(assignment: &Assignment, text: &str) -> Vec<LineError> {
    let Some(given) = assignment.given.as_ref().filter(|_| !assignment.has_scenarios()) else {
        return Vec::new();
    };
    // The assignment's own text lacks the traps and the solution, so its line numbers differ.
    let text = expand(&crate::format::markdown::without_comments(text)).unwrap_or_default();
    let (mut feedback, mut errors) = (Feedback::default(), Vec::new());
    for (line, key, value) in header_entries(&text) {
        let result = match &*key {
            "trap" => {
                run_with_script(&given.run, value).and_then(|trap| feedback.check_trap(assignment, &trap))
            }
            _ => feedback.read((line, &key, value), &given.run),
        };
        errors.extend(result.err().map(|reason| (line, reason)));
    }
    errors.extend(feedback.check_solution(assignment).err());
    errors
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A puzzle whose header has `lines` from line 9 on.
    fn puzzle(lines: &str) -> String {
        format!(
            "---\ntitle: T\nlab: raft load=off\nfor: 3s\npar: 2\ngoal: down(n1) and down(n2)\nsolution: 1s crash n1\n\
             solution: 2s crash n2\n{lines}\n---\nCrash two.\n"
        )
    }

    fn errors(lines: &str) -> Vec<LineError> {
        let text = puzzle(lines);
        Assignment::parse("p.md", &text)
            .map_or_else(|error| vec![(error.line, error.reason)], |it| check(&it, &text))
    }

    #[test]
    fn students_get_the_feedback_but_not_the_trap() {
        let lines = "feedback: paused(n2) | A pause is no crash.\ntrap: 1s crash n1; 2s pause n2";
        assert_eq!(errors(lines), []);
        let text = Assignment::parse("p.md", &puzzle(lines)).unwrap().text;
        assert!(text.contains("A pause is no crash.") && !text.contains("pause n2"), "{text}");
    }

    #[test]
    fn each_mistake_is_reported_on_its_line() {
        for (lines, line, reason) in [
            ("feedback: paused(n2)", 9, "needs a condition and a text"),
            ("feedback: pawsed(n2) | A", 9, "pawsed"),
            (&"feedback: paused(n2) | A\n".repeat(MAX_RULES + 1), 9 + MAX_RULES, "at most"),
            ("feedback: down(n1) | A", 9, "the solution gets this feedback at 1"),
            ("trap: 1s crash n9", 9, "n9"),
            ("trap: 1s crash n2; 2s crash n1", 9, "the trap passes"),
            ("feedback: paused(n2) | A\ntrap: 1s pause n3", 10, "line 9 does not hold"),
            (
                "feedback: paused(n2) | A\nfeedback: paused(n3) | B\ntrap: 1s pause n2; 2s pause n3",
                11,
                "line 9 instead",
            ),
        ] {
            let errors = errors(lines);
            assert!(
                matches!(&errors[..], [(at, why)] if *at == line && why.contains(reason)),
                "{lines}: {errors:?}"
            );
        }
    }

    #[test]
    fn only_a_puzzle_has_feedback() {
        let text = puzzle("feedback: paused(n2) | A").replace("par: 2\n", "");
        assert!(Assignment::parse("p.md", &text).unwrap_err().reason.contains("“par:”"));
    }
}
