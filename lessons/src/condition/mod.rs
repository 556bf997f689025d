//! The condition language, used by a lesson's `until:`, `if` and `(= …)` and by the app's "Run until" dialog.
//!
//! ```text
//! leads(n3) and not answered(c1, tea)
//! field(n1, committed) >= 3
//! gave_up(c1, tea) - asked(c1, tea)
//! ```
//!
//! The operators are `and`, `or`, `not`, `=`, `!=`, `<`, `<=`, `>`, `>=`, `+` and `-`. The operands are numbers, durations (`1.5s`),
//! words, `"quoted words"`, and nodes or clients (`n1`, `@leader`). A list such as `n3 n4 n5` matches any of its members.
//!
//! | subject | functions |
//! |-|-|
//! | current state | `now`, `up(n1)`, `down(n1)`, `paused(n1)`, `leads(n1)`, `role(n1)`, `version(n1)`, `reaches(n1)`, `cut(n1, n2)`, `field(n1, id)`, `entry(n1, 4)` (a cell in the lab's view, by column number or name), `in_log(n1, tea)`, `committed(n1, tea)`, `param(id)`, `holds(linearizable)`, `broken(linearizable)` |
//! | operations | `asked(c1, tea)`, `pending(c1, tea)`, `answered(c1, tea)`, `failed(c1, tea)`, `gave_up(c1, tea)`, `answered_by(n1, c1, tea)`: each further word must match the operation's function, key, input or output |
//! | counts of operations | `successes(c1, tea)`, `failures(*, get, 5s)`: a final time leaves out those that began earlier |
//! | the picture | `shown(quorums, stale)`, `shown(ring, n3 after) <= 7` |
//! | the check of every order | `orders(passes)`, `orders(states)`, `orders(outcomes, 7)` |
//! | sizes | `disk_bytes(n1 n2)`, `state_bytes(*)`, `reachable_bytes(*)` (the largest), `bytes_sent(*)` (the total) |
//! | messages | `sent(n1, n3, append)`, `received(n1, n3, append)`, `lost(n1, n3, append)` |
//! | commands | `did(partition)`, `did(crash, n1)`: a command that starts with these words |
//! | facts | `fact(leader, n3, 2)`: a fact that the lab recorded, by name, node and values; `*` matches anything |
//!
//! A function about past events (operations, messages, commands, facts and `broken`) is both a truth value and a time: that of the
//! latest match. A step's conditions see only the events since the step began. A step without `until:` asks about the past, so its
//! conditions see the whole run.

mod eval;
pub(crate) mod explanation;
pub(crate) mod occurrences;
mod parse;
pub(crate) mod requests;
mod sizes;
mod spelling;
pub(crate) mod validation;
mod value;
pub(crate) mod vocabulary;

pub use eval::ConditionEventWindow;
pub use parse::ConditionSyntaxError;
pub(crate) use spelling::with_json_boolean;
pub use validation::{ObservedProtocolNames, collect_names_from_sample_runs};
pub use value::ConditionValue;

use run::{Playback, Run};
use sim::Span;
use std::fmt;

/// A parsed expression in the condition language. It is usually true or false, like `leads(n1)`, but may also evaluate to a
/// number, a time, a duration or text.
#[derive(Clone, Debug, PartialEq)]
pub struct Condition {
    pub(crate) text: String,
    pub(crate) root: Expression,
}

/// A node of the syntax tree.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Expression {
    And(Box<Expression>, Box<Expression>),
    Or(Box<Expression>, Box<Expression>),
    Not(Box<Expression>),
    Compare(Comparison, Box<Expression>, Box<Expression>),
    Add(Box<Expression>, Box<Expression>),
    Subtract(Box<Expression>, Box<Expression>),
    Number(i64),
    Span(Span),
    /// One or more words that are not a function call, such as `n1 n2` or `linearizable`.
    BareWords(Vec<String>),
    Call(String, Vec<Expression>),
}

impl Expression {
    /// The arguments of each call of `function`, at any depth.
    fn calls(&self, function: &str) -> Vec<&[Expression]> {
        match self {
            Expression::Call(name, arguments) => {
                let nested = arguments.iter().flat_map(|argument| argument.calls(function));
                (name == function).then_some(&arguments[..]).into_iter().chain(nested).collect()
            }
            Expression::Not(inner) => inner.calls(function),
            Expression::And(a, b)
            | Expression::Or(a, b)
            | Expression::Compare(_, a, b)
            | Expression::Add(a, b)
            | Expression::Subtract(a, b) => [a.calls(function), b.calls(function)].concat(),
            Expression::Number(_) | Expression::Span(_) | Expression::BareWords(_) => Vec::new(),
        }
    }
}

/// Writes the expression much as its author did.
impl fmt::Display for Expression {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::And(a, b) => write!(f, "({a} and {b})"),
            Self::Or(a, b) => write!(f, "({a} or {b})"),
            Self::Not(inner) => write!(f, "not {inner}"),
            Self::Compare(how, a, b) => write!(f, "{a} {} {b}", how.symbol()),
            Self::Add(a, b) => write!(f, "{a} + {b}"),
            Self::Subtract(a, b) if matches!(**b, Self::Add(..) | Self::Subtract(..)) => {
                write!(f, "{a} - ({b})")
            }
            Self::Subtract(a, b) => write!(f, "{a} - {b}"),
            Self::Number(number) => write!(f, "{number}"),
            Self::Span(span) => f.write_str(&span.to_command_syntax()),
            Self::BareWords(words) => f.write_str(&words.join(" ")),
            Self::Call(name, arguments) => {
                write!(f, "{name}({})", Vec::from_iter(arguments.iter().map(Self::to_string)).join(", "))
            }
        }
    }
}

/// A comparison operator.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Comparison {
    Equal,
    NotEqual,
    Less,
    AtMost,
    Greater,
    AtLeast,
}

impl Comparison {
    fn symbol(self) -> &'static str {
        match self {
            Self::Equal => "=",
            Self::NotEqual => "!=",
            Self::Less => "<",
            Self::AtMost => "<=",
            Self::Greater => ">",
            Self::AtLeast => ">=",
        }
    }
}

impl Condition {
    /// Parses a condition.
    ///
    /// # Errors
    /// Returns the position of the syntax error and what was expected there.
    pub fn parse(text: &str) -> Result<Self, ConditionSyntaxError> {
        parse::parse_condition(text)
    }

    /// The condition's source text.
    pub fn text(&self) -> &str {
        &self.text
    }

    /// Whether the condition is true at the current time, considering only the events in `scope`.
    pub fn holds(&self, playback: &Playback, scope: ConditionEventWindow) -> bool {
        eval::evaluate_expression(&self.root, playback, scope).is_truthy()
    }

    /// If the condition begins with `NUMBER >= TARGET`, and that is false, returns both numbers.
    pub(crate) fn progress(&self, playback: &Playback) -> Option<(i64, i64)> {
        let Expression::Compare(Comparison::AtLeast, number, target) = self.conjuncts()[0] else {
            return None;
        };
        match (eval::evaluate_expression(number, playback, ConditionEventWindow::default()), &**target) {
            (ConditionValue::Number(number), Expression::Number(target)) if number < *target => {
                Some((number, *target))
            }
            _ => None,
        }
    }

    /// How many of the parts that `and` joins are true, and how many there are.
    pub(crate) fn count_true_parts(&self, playback: &Playback) -> (usize, usize) {
        let parts = self.conjuncts();
        let values =
            parts.iter().map(|it| eval::evaluate_expression(it, playback, ConditionEventWindow::default()));
        (values.filter(|it| it.is_truthy()).count(), parts.len())
    }

    /// Whether the condition requires `count(…) = N` or `count(…) <= N`, and the run already has more such events.
    pub(crate) fn has_exceeded_a_count(&self, playback: &Playback) -> bool {
        self.conjuncts().into_iter().any(|part| {
            let Expression::Compare(Comparison::Equal | Comparison::AtMost, count, limit) = part else {
                return false;
            };
            let (Expression::Call(function, _), Expression::Number(limit)) = (&**count, &**limit) else {
                return false;
            };
            let value = || eval::evaluate_expression(count, playback, ConditionEventWindow::default());
            function == "count" && matches!(value(), ConditionValue::Number(count) if count > *limit)
        })
    }

    /// Says why the condition is false at the current time.
    pub(crate) fn explain(&self, playback: &Playback) -> explanation::Explanation {
        explanation::explain(&self.root, true, playback)
    }

    /// The parts that `and` joins.
    fn conjuncts(&self) -> Vec<&Expression> {
        let (mut pending, mut parts) = (vec![&self.root], Vec::new());
        while let Some(part) = pending.pop() {
            match part {
                Expression::And(left, right) => pending.extend([&**right, &**left]),
                _ => parts.push(part),
            }
        }
        parts
    }

    /// If the condition has the form `COUNT <= LIMIT`, returns both numbers.
    pub(crate) fn count_and_limit(&self, playback: &Playback) -> Option<(i64, i64)> {
        let Expression::Compare(Comparison::AtMost, count, limit) = &self.root else { return None };
        match (eval::evaluate_expression(count, playback, ConditionEventWindow::default()), &**limit) {
            (ConditionValue::Number(count), Expression::Number(limit)) => Some((count, *limit)),
            _ => None,
        }
    }

    /// If the condition has the form `count(…) <= LIMIT`, returns the events of the first and the last fact that it counts.
    pub(crate) fn counted_events(&self, playback: &Playback) -> Option<[sim::EventId; 2]> {
        let Expression::Compare(Comparison::AtMost, count, _) = &self.root else { return None };
        match &**count {
            Expression::Call(name, arguments) if name == "count" => eval::counted_events(arguments, playback),
            _ => None,
        }
    }

    /// Evaluates the expression at the current time, considering only the events in `scope`.
    pub fn evaluate(&self, playback: &Playback, scope: ConditionEventWindow) -> ConditionValue {
        eval::evaluate_expression(&self.root, playback, scope)
    }

    /// Checks that this is a true-or-false condition whose names exist in the lab of `run`. Without a run, checks only its form.
    ///
    /// # Errors
    /// Returns a message with the unknown name and a suggestion.
    pub fn validate_as_boolean(&self, run: Option<&Run>) -> Result<(), String> {
        validation::ConditionValidator::new(run).validate_condition(self)
    }

    /// Like [`Condition::validate_as_boolean`], for an expression of any type, such as `answered(c1, tea) - asked(c1, tea)`.
    ///
    /// # Errors
    /// Fails like [`Condition::validate_as_boolean`].
    pub fn validate_as_value_expression(&self, run: Option<&Run>) -> Result<(), String> {
        validation::ConditionValidator::new(run).validate_value_expression(self)
    }

    /// Whether it calls this function anywhere.
    pub(crate) fn calls_function(&self, function: &str) -> bool {
        !self.root.calls(function).is_empty()
    }

    /// The first argument of each of its calls of `function`.
    pub(crate) fn first_arguments(&self, function: &str) -> Vec<String> {
        self.root.calls(function).into_iter().filter_map(<[_]>::first).map(Expression::to_string).collect()
    }

    /// The IDs of the guarantees that it passes to `broken` or `holds`.
    pub(crate) fn guarantees(&self, lab: &dyn sim::Lab) -> Vec<String> {
        let words = ["broken", "holds"].into_iter().flat_map(|function| self.first_arguments(function));
        words.map(|word| lab.names().current_id(sim::names::NameKind::Guarantee, &word).to_owned()).collect()
    }
}

impl fmt::Display for Condition {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text)
    }
}
