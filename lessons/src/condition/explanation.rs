//! Says in words why a condition is false, and where in the run to look.

use super::eval::{self, ConditionEventWindow, FunctionCall};
use super::value::ConditionValue;
use super::{Comparison, Expression, requests, sizes};
use run::Playback;
use sim::kit::{join_as_prose_list, join_with, pluralize};
use sim::names::NameKind;
use sim::trace::timeline_data::RoleCategory;
use sim::view::{ActorStatus, ActorView};
use sim::{ActorId, EventId, OperationId, Time};

/// What a run does instead of what is expected of it.
#[derive(Default)]
pub(crate) struct Explanation {
    /// Clauses in the present tense, such as “3 requests fail (expected none)”.
    pub clauses: Vec<String>,
    /// The requests that account for it, in any order.
    pub requests: Vec<OperationId>,
    /// The event that shows it, if there is a better place to look than the first of the requests or the end of the run.
    pub event: Option<EventId>,
    /// The node to look at.
    pub node: Option<ActorId>,
}

impl Explanation {
    pub fn new(clause: String) -> Self {
        Self { clauses: vec![clause], ..Self::default() }
    }

    /// Describes the violation of the guarantee or invariant `id`, or says that there is none.
    pub fn of_guarantee(id: &str, playback: &Playback) -> Self {
        let title = run::verdict::guarantees::describe_guarantee(playback.lab(), id).title;
        let Some((at, event)) = playback.violation_time_and_event(id) else {
            return Self::new(format!("“{title}” is never violated"));
        };

        let status = playback.guarantee_statuses().iter().find(|status| status.guarantee == id);
        let of_history = status.and_then(|status| status.broken.as_ref());
        let sentence = of_history.map(|violation| violation.sentence.clone()).or_else(|| {
            let mut invariants = playback.invariant_statuses().into_iter();
            Some(invariants.find(|(invariant, _)| invariant.name == id)?.1.broken?.2.to_string())
        });
        let how =
            sentence.map(|sentence| format!(": {}", sentence.trim_end_matches('.'))).unwrap_or_default();
        Self {
            requests: of_history.map(|violation| violation.operations.clone()).unwrap_or_default(),
            event: Some(event),
            ..Self::new(format!("“{title}” is violated at {at}{how}"))
        }
    }

    /// All the clauses, joined into one.
    pub fn to_clause(&self) -> String {
        self.clauses.join(", and ")
    }

    fn about(node: Option<ActorId>, clause: String) -> Self {
        Self { node: node.filter(|actor| actor.is_node()), ..Self::new(clause) }
    }

    /// Adds `other`. The place to look stays that of the first explanation that has one.
    fn and(mut self, other: Self) -> Self {
        for clause in other.clauses {
            if !self.clauses.contains(&clause) {
                self.clauses.push(clause);
            }
        }
        self.requests.extend(other.requests);
        if self.event.is_none() && self.node.is_none() {
            (self.event, self.node) = (other.event, other.node);
        }
        self
    }
}

/// How a value differs from what the condition asks for.
#[derive(Default)]
pub(super) struct Mismatch {
    /// Whether a count is too high, a time is too late, or something happens that should not.
    pub is_excess: bool,
    /// The number, or the time in nanoseconds, that the value is compared with.
    pub bound: Option<i64>,
    pub is_upper_bound: bool,
    /// Text such as “ (expected at least 20)”, to follow the value. It is empty if the value is not compared.
    pub expected: String,
}

impl Mismatch {
    /// `value` fails the comparison `wanted` with `bound`.
    fn new(value: &ConditionValue, wanted: Comparison, bound: &ConditionValue) -> Self {
        let is_time = matches!(value, ConditionValue::Happened(_));
        let relation = match (wanted, is_time) {
            (Comparison::Equal, false) => "",
            (Comparison::Equal, true) => "at ",
            (Comparison::NotEqual, _) => "anything but ",
            (Comparison::Less, false) => "less than ",
            (Comparison::Less, true) => "before ",
            (Comparison::AtMost, false) => "at most ",
            (Comparison::AtMost, true) => "by ",
            (Comparison::Greater, false) => "more than ",
            (Comparison::Greater, true) => "after ",
            (Comparison::AtLeast, false) => "at least ",
            (Comparison::AtLeast, true) => "no earlier than ",
        };
        let expected = match (wanted, bound) {
            (Comparison::Equal | Comparison::AtMost, ConditionValue::Number(0)) => " (expected 0)".to_owned(),
            _ => format!(" (expected {relation}{})", format_value(bound)),
        };

        let numbers = value.as_number().zip(bound.as_number());
        let is_excess = numbers
            .is_some_and(|(value, bound)| value > bound || value == bound && wanted == Comparison::Less);
        let is_upper_bound = matches!(wanted, Comparison::Less | Comparison::AtMost);
        Self { is_excess, bound: bound.as_number(), is_upper_bound, expected }
    }

    /// The bound of a comparison of times, or else the start of the run.
    pub fn time(&self) -> Time {
        Time(self.bound.map_or(0, |nanos| nanos.max(0).unsigned_abs()))
    }
}

impl Comparison {
    fn negated(self) -> Self {
        match self {
            Self::Equal => Self::NotEqual,
            Self::NotEqual => Self::Equal,
            Self::Less => Self::AtLeast,
            Self::AtMost => Self::Greater,
            Self::Greater => Self::AtMost,
            Self::AtLeast => Self::Less,
        }
    }

    /// The comparison that means the same with its operands swapped.
    fn mirrored(self) -> Self {
        match self {
            Self::Equal | Self::NotEqual => self,
            Self::Less => Self::Greater,
            Self::AtMost => Self::AtLeast,
            Self::Greater => Self::Less,
            Self::AtLeast => Self::AtMost,
        }
    }
}

fn evaluate(expression: &Expression, playback: &Playback) -> ConditionValue {
    eval::evaluate_expression(expression, playback, ConditionEventWindow::default())
}

fn is_constant(expression: &Expression) -> bool {
    matches!(expression, Expression::Number(_) | Expression::Span(_) | Expression::BareWords(_))
}

/// Unlike a lesson's prose, an explanation does not round times, because a value may only just miss its bound.
fn format_value(value: &ConditionValue) -> String {
    match value {
        ConditionValue::Span(span) => span.rounded().to_string(),
        ConditionValue::Happened(Some(at)) => at.to_string(),
        ConditionValue::Happened(None) | ConditionValue::Missing => "undefined".to_owned(),
        ConditionValue::Text(text) => format!("“{text}”"),
        ConditionValue::Bool(_) | ConditionValue::Number(_) => value.to_string(),
    }
}

/// Explains the parts of `expression` that keep its truth from being `wanted`.
pub(super) fn explain(expression: &Expression, wanted: bool, playback: &Playback) -> Explanation {
    if evaluate(expression, playback).is_truthy() == wanted {
        return Explanation::default();
    }
    match expression {
        Expression::And(a, b) | Expression::Or(a, b) => {
            explain(a, wanted, playback).and(explain(b, wanted, playback))
        }
        Expression::Not(inner) => explain(inner, !wanted, playback),
        Expression::Compare(how, a, b) => {
            let how = if wanted { *how } else { how.negated() };
            let (subject, how, bound) =
                if is_constant(a) && !is_constant(b) { (b, how.mirrored(), a) } else { (a, how, b) };
            let mismatch = Mismatch::new(&evaluate(subject, playback), how, &evaluate(bound, playback));
            describe(subject, &mismatch, playback).and(describe_operand(bound, !mismatch.is_excess, playback))
        }
        _ => describe(expression, &Mismatch { is_excess: !wanted, ..Mismatch::default() }, playback),
    }
}

/// Describes a value from which the compared values are computed, unless it is a constant.
fn describe_operand(operand: &Expression, is_excess: bool, playback: &Playback) -> Explanation {
    if is_constant(operand) {
        return Explanation::default();
    }
    describe(operand, &Mismatch { is_excess, ..Mismatch::default() }, playback)
}

/// Says what the value of `expression` is.
fn describe(expression: &Expression, mismatch: &Mismatch, playback: &Playback) -> Explanation {
    let value = evaluate(expression, playback);
    let value_of = |subject: &str| {
        Explanation::new(format!("{subject} is {}{}", format_value(&value), mismatch.expected))
    };
    let operand = |operand, is_excess| describe_operand(operand, is_excess, playback);
    match expression {
        Expression::Add(a, b) => {
            operand(a, mismatch.is_excess).and(operand(b, mismatch.is_excess)).and(value_of("the sum"))
        }
        Expression::Subtract(a, b) => operand(a, mismatch.is_excess)
            .and(operand(b, !mismatch.is_excess))
            .and(value_of("the difference")),
        Expression::Call(function, arguments) => {
            requests::describe(function, arguments, &value, mismatch, playback)
                .or_else(|| {
                    let call =
                        eval::prepare_call(function, arguments, playback, ConditionEventWindow::default());
                    describe_call(function, &call, &value, mismatch)
                })
                .unwrap_or_else(|| value_of(&expression.to_string()))
        }
        _ => value_of(&expression.to_string()),
    }
}

/// Describes a function that is not about requests. Returns `None` if its arguments name nothing in this run.
fn describe_call(
    function: &str,
    call: &FunctionCall<'_>,
    value: &ConditionValue,
    mismatch: &Mismatch,
) -> Option<Explanation> {
    let playback = call.playback;
    let expected = &mismatch.expected;
    let names = playback.lab().names();
    let shown = format_value(value);

    let first_actor = || call.actors_named_by_argument(0).first().copied();
    let property = |name: &str| {
        let actor = first_actor()?;
        Some(Explanation::about(Some(actor), format!("{actor}'s {name} is {shown}{expected}")))
    };
    let with_time = |happens: String, never: String| match value {
        ConditionValue::Happened(Some(at)) => format!("{happens} at {at}{expected}"),
        _ => never,
    };

    let clause = match function {
        "holds" | "broken" => return Some(Explanation::of_guarantee(&call.argument_text(0), playback)),
        "fact" | "count" => return describe_facts(function, call, mismatch),
        "up" | "down" | "paused" => return describe_statuses(call),
        "leads" => return describe_leaders(call),
        "disk_bytes" => return describe_largest(call, sizes::disk_bytes, "disk", expected),
        "state_bytes" => return describe_largest(call, sizes::state_bytes, "state", expected),
        "reachable_bytes" => return describe_reachable(call, expected),
        "role" => return property("role"),
        "version" => {
            let word = playback.lab().about().version;
            return property(if word.is_empty() { "version" } else { word });
        }
        "field" => {
            return property(&format!("“{}”", call.argument_text(1)));
        }
        "entry" => return property(&format!("entry “{}”", call.argument_text(1))),
        "bytes_sent" => {
            let busiest = call.named_nodes().max_by_key(|node| playback.bytes_sent(*node))?;
            let clause = match &Vec::from_iter(call.named_nodes())[..] {
                [node] => format!("{node} sends {shown} bytes to other nodes{expected}"),
                nodes => format!("{} send {shown} bytes to other nodes{expected}", join_as_prose_list(nodes)),
            };
            return Some(Explanation::about(Some(busiest), clause));
        }
        "reaches" => format!("the number of nodes that {} can reach is {shown}{expected}", first_actor()?),
        "in_log" | "committed" => {
            let entry = if function == "committed" { "committed entry" } else { "entry" };
            let holder = name_actors(call, 0, "any node");
            let text = call.argument_text(1);
            let verb = if value.is_truthy() { "is" } else { "is not" };
            format!("the {entry} “{text}” {verb} in the log of {holder}")
        }
        "cut" => {
            let one = name_actors(call, 0, "any node");
            let other = name_actors(call, 1, "any node");
            format!("{} partition separates {one} from {other}", if value.is_truthy() { "a" } else { "no" })
        }
        "sent" | "received" | "lost" => {
            let kind = join_with(call.specific_arguments(2).iter().map(|kind| format!("“{kind}” ")), "");
            let from = name_actors(call, 0, "any node");
            let to = name_actors(call, 1, "any node");
            let message = format!("{kind}message from {from} to {to} is {function}");
            with_time(format!("the last {message}"), format!("no {message}"))
        }
        "did" => {
            let command = call.specific_arguments(0).join(" ");
            with_time(format!("the command “{command}” last runs"), format!("no “{command}” command runs"))
        }
        "param" => {
            format!(
                "the setting “{}” is {shown}{expected}",
                names.title(NameKind::Setting, &call.argument_text(0))
            )
        }
        "messages_per_request" if *value == ConditionValue::Missing => "no client sends a request".to_owned(),
        "messages_per_request" => format!("the nodes send each other {shown} messages per request{expected}"),
        "survived" => format!("the number of trials without a violation is {shown}{expected}"),
        "now" => format!("the time is {shown}{expected}"),
        _ => return None,
    };
    Some(Explanation::new(clause))
}

/// The actors in the argument at `index`, as in “c1 or c2”. It is `any` if the argument is `*` or is missing.
pub(super) fn name_actors(call: &FunctionCall<'_>, index: usize, any: &str) -> String {
    match call.argument_words(index) {
        words if words.is_empty() || words.iter().any(|word| word == "*") => any.to_owned(),
        words => words.join(" or "),
    }
}

fn named_views<'a>(call: &FunctionCall<'a>) -> Vec<&'a ActorView> {
    call.actors_named_by_argument(0).iter().filter_map(|id| call.playback.view().actor(*id)).collect()
}

fn describe_statuses(call: &FunctionCall<'_>) -> Option<Explanation> {
    let actors = named_views(call);
    let first = actors.first()?.id;
    let statuses = [
        (ActorStatus::Down, "down"),
        (ActorStatus::Paused, "paused"),
        (ActorStatus::NotStarted, "not started"),
        (ActorStatus::Up, "up"),
    ];

    let clauses = statuses.into_iter().filter_map(|(status, word)| {
        match &Vec::from_iter(actors.iter().filter(|actor| actor.status == status).map(|actor| actor.id))[..]
        {
            [] => None,
            [actor] => Some(format!("{actor} is {word}")),
            actors => Some(format!("{} are {word}", join_as_prose_list(actors))),
        }
    });
    Some(Explanation::about(Some(first), join_as_prose_list(clauses)))
}

fn describe_leaders(call: &FunctionCall<'_>) -> Option<Explanation> {
    let mut actors = named_views(call);
    actors.retain(|actor| actor.id.is_node());
    let leading =
        actors.iter().filter(|actor| actor.role.is_some_and(|role| role.rank == RoleCategory::Leader));
    let leaders = Vec::from_iter(leading.map(|actor| actor.id));

    let clause = match (&leaders[..], &actors[..]) {
        ([], []) => return None,
        ([], [actor]) => format!("{} is not the leader", actor.id),
        ([], actors) => {
            format!("none of {} is the leader", join_as_prose_list(actors.iter().map(|actor| actor.id)))
        }
        ([leader], _) => format!("{leader} considers itself the leader"),
        (leaders, _) => format!("{} each consider themselves the leader", join_as_prose_list(leaders)),
    };
    Some(Explanation::about(leaders.first().copied(), clause))
}

fn describe_largest(
    call: &FunctionCall<'_>,
    measure: sizes::Measure,
    noun: &str,
    expected: &str,
) -> Option<Explanation> {
    let sizes = call.named_nodes().map(|node| (node, measure(call.playback, node)));
    let (node, bytes) = sizes.min_by_key(|(_, bytes)| std::cmp::Reverse(*bytes))?;
    Some(Explanation::about(
        Some(node),
        format!("{node}'s {noun} holds {}{expected}", pluralize(bytes, "byte")),
    ))
}

/// Says where to look if most of the memory is not among the node's attributes, which are all that the debugger shows.
fn describe_reachable(call: &FunctionCall<'_>, expected: &str) -> Option<Explanation> {
    let sizes = call.named_nodes().map(|node| (node, sizes::reachable_bytes(call.playback, node)));
    let (node, bytes) = sizes.min_by_key(|(_, bytes)| std::cmp::Reverse(*bytes))?;
    let mut clause = format!("{node}'s memory holds {}{expected}", pluralize(bytes, "byte"));

    let in_attributes = sizes::state_bytes(call.playback, node);
    if in_attributes < bytes / 2 {
        clause += &format!(
            ". Its attributes account for {in_attributes}, and the rest is in global variables, class attributes, closures or \
             unfinished coroutines"
        );
    }
    Some(Explanation::about(Some(node), clause))
}

/// Quotes the fact that decides `fact(…)`, or the first one too many for `count(…)`.
fn describe_facts(function: &str, call: &FunctionCall<'_>, mismatch: &Mismatch) -> Option<Explanation> {
    let playback = call.playback;
    let expected = &mismatch.expected;
    let id = call.argument_text(0);
    let mut words = call.specific_arguments(2);
    words.insert(0, id.clone());
    let name = words.join(" ");
    let actors = name_actors(call, 1, "any node");

    let facts = Vec::from_iter(call.matching_facts());
    let Some(last) = facts.last() else {
        let expected = if function == "count" { expected.as_str() } else { "" };
        return Some(Explanation::new(format!("“{name}” never happens on {actors}{expected}")));
    };

    let allowed = mismatch.bound.and_then(|bound| usize::try_from(bound).ok()).unwrap_or(0);
    let (at, event) = *facts.get(allowed).filter(|_| function == "count").unwrap_or(last);
    let fact = playback.trace().facts.iter_for_event(event).find(|fact| fact.name == id)?;

    let count = format!("“{name}” happens {}{expected}", pluralize(facts.len() as u64, "time"));
    let clause = match function {
        "count" if !mismatch.is_excess => return Some(Explanation::new(count)),
        "count" => format!("{count}: at {at}, {}", fact.sentence),
        _ => format!("“{name}” last happens at {at}{expected}: {}", fact.sentence),
    };
    Some(Explanation { event: Some(event), ..Explanation::about(Some(fact.actor), clause) })
}
