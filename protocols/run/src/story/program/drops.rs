//! Finds the test at which a Python program drops a value, such as a duplicate check that takes a new request for a retry.
//!
//! A handler that drops a value may still change much else, as when it applies an entry of a log. So this looks at single tests: a local
//! variable holds the value, the function has a later line that uses it, and no such line runs.

use super::changes::{contains, contents, name_of};
use super::inquiry::Lead;
use super::source::Source;
use super::trail::Trail;
use crate::debug::{LineStep, Stepper, Tree};
use crate::sorting::SharedSort;
use std::cmp::Reverse;

/// The number of tests whose local variables are read. Each reading runs the handler again.
const MAX_TESTS: usize = 150;
/// The functions that do not store a value on the node that calls them.
const OUTPUTS: [&str; 4] = ["send", "rpc", "log", "print"];

/// A value that reached the reader's node, but not its response.
pub(super) struct Stranded {
    pub value: Tree,
    /// The indices of the calls that may have dropped it, most likely first.
    pub calls: Vec<usize>,
    /// The index of the call that acknowledged it.
    pub acknowledgement: Option<usize>,
}

/// A local variable that contains the value.
struct Holder<'a> {
    name: &'a str,
    /// The key of the part with the value, unless the variable is the value itself.
    key: Option<String>,
}

impl<'a> Holder<'a> {
    fn new(name: &'a str, local: &Tree, value: &Tree) -> Option<Self> {
        let key =
            contents(local).find(|(_, part)| contains(part, value, false)).map(|(key, _)| name_of(&key));
        (name != "self" && (key.is_some() || local == value)).then_some(Self { name, key })
    }

    /// Whether `code` uses the value, rather than only other parts of the variable.
    fn is_used_in(&self, code: &str) -> bool {
        let is_in_name = |letter: char| letter.is_alphanumeric() || letter == '_';
        code.match_indices(self.name).any(|(at, _)| {
            let (before, after) = (&code[..at], &code[at + self.name.len()..]);
            if before.ends_with(is_in_name)
                || before.ends_with(['.', '"', '\''])
                || after.starts_with(is_in_name)
            {
                return false;
            }
            // These take a request only for its sender and its ID.
            if before.ends_with("reply(") || before.ends_with("fail(") {
                return false;
            }
            let selector = [".get(", "[", "."].iter().find_map(|opening| after.strip_prefix(opening));
            match selector.zip(self.key.as_deref()) {
                Some((selector, key)) => {
                    selector.trim_start_matches(['"', '\'']).split(|it| !is_in_name(it)).next() == Some(key)
                }
                None => true,
            }
        })
    }
}

/// The tests of an event other than those of loops, each with its index. The innermost come first, because a caller passes the value on.
fn tests_of<'a>(stepper: &'a Stepper, source: &Source<'_>) -> Vec<(usize, &'a LineStep)> {
    let is_test = |step: &LineStep| {
        step.outcome.is_some() && !matches!(source.first_word(step.at.line), "for" | "while")
    };
    let mut tests =
        Vec::from_iter(stepper.execution().steps.iter().enumerate().filter(|(_, step)| is_test(step)));
    tests.order_by(|(at, step)| Reverse((step.depth, *at)));
    tests
}

impl Trail<'_, '_> {
    /// Notes the test that drops the inquiry's stranded value, if there is one.
    pub async fn find_drop(&mut self) -> Option<()> {
        let Stranded { value, calls, acknowledgement } = self.inquiry.stranded.take()?;
        let mut tests_left = MAX_TESTS;
        for index in calls {
            let Some(stepper) = self.stepper(index).await else { continue };
            for (at, test) in tests_of(&stepper, self.inquiry.source) {
                tests_left = tests_left.checked_sub(1)?;
                if !self.drops(&stepper, index, at, &value) {
                    continue;
                }

                // The test explains more than the conditions under which the write was acknowledged.
                for note in &mut self.inquiry.notes {
                    if Some(note.call) == acknowledgement || note.call == index {
                        note.leads.clear();
                    }
                }
                let lead = Lead::Test { step: at as u32, outcome: test.outcome };
                self.inquiry.follow(Some(index), lead);
                let shown = self.inquiry.printer().show(&value);
                self.inquiry.note(index).remark =
                    Some(format!("a test skips the code that would use {shown}"));
                return Some(());
            }
        }
        None
    }

    /// Whether the test in step `at` of the call at `index` keeps its function from using `value`.
    fn drops(&self, stepper: &Stepper, index: usize, at: usize, value: &Tree) -> bool {
        let (source, steps) = (self.inquiry.source, &stepper.execution().steps);
        let test = &steps[at];
        let Some(frame) = stepper.frames(at as u32).pop() else { return false };
        let holders = frame.locals.iter().filter_map(|(name, local)| Holder::new(name, local, value));
        let holders = Vec::from_iter(holders);
        let is_use = |line: u32| holders.iter().any(|holder| holder.is_used_in(source.code(line)));

        // If the call stores the value, this function may already have done so, even in a test such as `if not self.submit(r)`.
        let call = self.inquiry.call(index);
        let is_kept = call.changes.iter().any(|change| change.gains(value, false));
        if is_kept && steps[..=at].iter().any(|step| step.call == test.call && is_use(step.at.line)) {
            return false;
        }

        // The next iteration of a loop has another value.
        let later = steps[at + 1..].iter().filter(|step| step.call == test.call);
        let mut later = later.take_while(|step| step.at.line >= test.at.line);
        let runs_use = |step: &LineStep| step.at.line > test.at.line && is_use(step.at.line);
        let may_store = |line: u32| is_use(line) && !OUTPUTS.contains(&source.first_word(line));
        source.rest_of_function(test.at.line).any(may_store) && !later.any(runs_use)
    }
}

#[cfg(test)]
mod tests {
    use super::super::changes::parse_json;
    use super::*;

    #[test]
    fn a_line_uses_a_value_only_through_the_part_that_holds_it() {
        let request = parse_json(r#"{"key": 0, "value": 777}"#).unwrap();
        let holder = Holder::new("r", &request, &Tree::Int(777)).unwrap();
        for code in ["items.append(r['value'])", "self.apply(r)", "x = r.get(\"value\")", "x = r.value"] {
            assert!(holder.is_used_in(code), "{code}");
        }
        for code in ["self.last = r[\"key\"]", "reply(r, {})", "return self.r", "x = r[\"values\"]", "f('r')"]
        {
            assert!(!holder.is_used_in(code), "{code}");
        }
    }
}
