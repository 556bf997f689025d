//! Evaluates conditions at a playback's current position.

use super::{Comparison, ConditionValue, Expression, sizes, spelling};
use run::Playback;
use run::pictures::scene::{PanelSpec, Target};
use sim::environment::groups::GroupPart;
use sim::names::{DisplayNames, NameKind};
use sim::trace::FactRecord;
use sim::trace::timeline_data::{
    ExecutedCommand, MessageArrow, MessageOutcome, OperationOutcome, OperationRecord, RoleCategory,
};
use sim::view::{ActorStatus, ActorView, LogCellState};
use sim::{ActorId, EventId, Span, Time};

/// Limits which past events a condition considers, such as only those since a lesson step began. The default includes the whole
/// run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ConditionEventWindow {
    /// Events before this one are ignored.
    pub since: EventId,
}

pub(super) fn evaluate_expression(
    node: &Expression,
    playback: &Playback,
    scope: ConditionEventWindow,
) -> ConditionValue {
    let of = |node: &Expression| evaluate_expression(node, playback, scope);
    match node {
        Expression::And(a, b) => ConditionValue::Bool(of(a).is_truthy() && of(b).is_truthy()),
        Expression::Or(a, b) => ConditionValue::Bool(of(a).is_truthy() || of(b).is_truthy()),
        Expression::Not(a) => ConditionValue::Bool(!of(a).is_truthy()),
        Expression::Compare(how, a, b) => {
            let (left, right) = (of(a), of(b));
            let is_respelled = |expression, value: &ConditionValue, other: &Expression| match (value, other) {
                (ConditionValue::Text(value), Expression::BareWords(words)) => {
                    spelling::is_other_spelling(playback.lab().names(), expression, value, &words.join(" "))
                }
                _ => false,
            };
            let is_same = is_respelled(a, &left, b) || is_respelled(b, &right, a);
            ConditionValue::Bool(compare(*how, &left, if is_same { &left } else { &right }))
        }
        Expression::Add(a, b) => apply_arithmetic(&of(a), &of(b), i64::checked_add),
        Expression::Subtract(a, b) => apply_arithmetic(&of(a), &of(b), i64::checked_sub),
        Expression::Number(n) => ConditionValue::Number(*n),
        Expression::Span(span) => ConditionValue::Span(*span),
        Expression::BareWords(words) if words.len() == 1 && words[0] == "now" => {
            ConditionValue::Happened(Some(playback.shown_moment().at))
        }
        Expression::BareWords(words) if words.first().is_some_and(|w| w == "param") && words.len() == 2 => {
            parameter_value(playback, &words[1])
        }
        Expression::BareWords(words) => ConditionValue::Text(words.join(" ")),
        Expression::Call(name, arguments) if matches!(name.as_str(), "successes" | "failures") => {
            let (arguments, since) = split_off_start_time(arguments);
            prepare_call(name, arguments, playback, scope).count_operations(name == "successes", since)
        }
        Expression::Call(name, arguments) => prepare_call(name, arguments, playback, scope).evaluate(name),
    }
}

/// Separates the final time in a call such as `successes(*, get, 5s)` from the other arguments. Without one, the time is zero.
pub(super) fn split_off_start_time(arguments: &[Expression]) -> (&[Expression], Time) {
    match arguments.split_last() {
        Some((Expression::Span(since), others)) => (others, Time(since.0)),
        _ => (arguments, Time::ZERO),
    }
}

pub(super) fn prepare_call<'a>(
    name: &str,
    arguments: &[Expression],
    playback: &'a Playback,
    scope: ConditionEventWindow,
) -> FunctionCall<'a> {
    let lab_display_names = playback.lab().names();
    let resolved = |(position, argument)| {
        let words = evaluate_argument_as_strings(argument, playback, scope);
        match spelling::expected_id_kind_for_argument(name, position) {
            Some(kind) => vec![lab_display_names.current_id(kind, &words.join(" ")).to_owned()],
            None => words,
        }
    };
    let evaluated_arguments = arguments.iter().enumerate().map(resolved).collect();
    FunctionCall { playback, lab_display_names, scope, evaluated_arguments }
}

/// The events of the first and the last fact that `count(arguments)` counts.
pub(super) fn counted_events(arguments: &[Expression], playback: &Playback) -> Option<[EventId; 2]> {
    let call = prepare_call("count", arguments, playback, ConditionEventWindow::default());
    let mut events = call.matching_facts().map(|(_, event)| event);
    let first = events.next()?;
    Some([first, events.last().unwrap_or(first)])
}

/// Parses a word as the value of an on/off setting.
fn parse_on_off(word: &str) -> Option<bool> {
    match word {
        "on" | "yes" | "true" => Some(true),
        "off" | "no" | "false" => Some(false),
        _ => None,
    }
}

fn compare(comparison: Comparison, a: &ConditionValue, b: &ConditionValue) -> bool {
    if let (ConditionValue::Bool(on), ConditionValue::Text(word))
    | (ConditionValue::Text(word), ConditionValue::Bool(on)) = (a, b)
        && let Some(wanted) = parse_on_off(word)
        && matches!(comparison, Comparison::Equal | Comparison::NotEqual)
    {
        return (*on == wanted) == (comparison == Comparison::Equal);
    }
    let order = match (a.as_number(), b.as_number()) {
        (Some(a), Some(b)) => Some(a.cmp(&b)),
        _ => match (a, b) {
            (ConditionValue::Text(a), ConditionValue::Text(b)) => Some(a.cmp(b)),
            _ => None,
        },
    };
    let Some(order) = order else { return comparison == Comparison::NotEqual };
    match comparison {
        Comparison::Equal => order.is_eq(),
        Comparison::NotEqual => order.is_ne(),
        Comparison::Less => order.is_lt(),
        Comparison::AtMost => order.is_le(),
        Comparison::Greater => order.is_gt(),
        Comparison::AtLeast => order.is_ge(),
    }
}

fn apply_arithmetic(
    a: &ConditionValue,
    b: &ConditionValue,
    operator: fn(i64, i64) -> Option<i64>,
) -> ConditionValue {
    let (Some(x), Some(y)) = (a.as_number(), b.as_number()) else { return ConditionValue::Missing };
    match operator(x, y) {
        None => ConditionValue::Missing,
        Some(result) if a.is_time() || b.is_time() => {
            ConditionValue::Span(Span(result.max(0).unsigned_abs()))
        }
        Some(result) => ConditionValue::Number(result),
    }
}

fn parameter_value(playback: &Playback, id: &str) -> ConditionValue {
    use sim::ParameterValue as P;
    let parameters = playback.parameters();
    let id = playback.lab().names().current_id(NameKind::Setting, id);
    match parameters.get(id) {
        None => ConditionValue::Missing,
        Some(P::Switch(on)) => ConditionValue::Bool(on),
        Some(P::Count(n)) => ConditionValue::Number(n),
        Some(P::Span(span)) => ConditionValue::Span(span),
        Some(P::Choice(_)) => ConditionValue::Text(parameters.get_choice(id).to_owned()),
    }
}

/// The names of all functions in the condition language.
pub(super) const FUNCTION_NAMES: &[&str] = &[
    "now",
    "up",
    "down",
    "paused",
    "leads",
    "role",
    "version",
    "reaches",
    "cut",
    "field",
    "entry",
    "in_log",
    "committed",
    "param",
    "holds",
    "broken",
    "asked",
    "pending",
    "answered",
    "failed",
    "gave_up",
    "answered_by",
    "sent",
    "received",
    "lost",
    "did",
    "fact",
    "count",
    "survived",
    "messages_per_request",
    "successes",
    "failures",
    "disk_bytes",
    "state_bytes",
    "reachable_bytes",
    "bytes_sent",
    "shown",
    "orders",
];

/// Converts a function argument to strings. A list of words such as `n1 n2` gives one string per word, and any other expression
/// gives its formatted value.
fn evaluate_argument_as_strings(
    argument: &Expression,
    playback: &Playback,
    scope: ConditionEventWindow,
) -> Vec<String> {
    match argument {
        Expression::BareWords(words) => words.clone(),
        Expression::Number(n) => vec![n.to_string()],
        Expression::Span(span) => vec![span.to_command_syntax()],
        other => vec![evaluate_expression(other, playback, scope).to_string()],
    }
}

/// A function call that is being evaluated.
pub(super) struct FunctionCall<'a> {
    pub playback: &'a Playback,
    lab_display_names: DisplayNames,
    scope: ConditionEventWindow,
    /// The value of each argument as a list of words: `n1 n2` gives two. They are computed once, because functions read them
    /// repeatedly and calls can be nested.
    evaluated_arguments: Vec<Vec<String>>,
}

impl FunctionCall<'_> {
    fn evaluate(&self, function_name: &str) -> ConditionValue {
        match function_name {
            "now" => ConditionValue::Happened(Some(self.playback.shown_moment().at)),
            "up" => {
                self.any_named_actor_satisfies(|a| matches!(a.status, ActorStatus::Up | ActorStatus::Paused))
            }
            "down" => self.any_named_actor_satisfies(|a| a.status == ActorStatus::Down),
            "paused" => self.any_named_actor_satisfies(|a| a.status == ActorStatus::Paused),
            "leads" => self
                .any_named_actor_satisfies(|a| a.role.is_some_and(|role| role.rank == RoleCategory::Leader)),
            "role" => self
                .read_from_actor_argument(|a| a.role.map(|role| ConditionValue::Text(role.label.to_owned()))),
            "version" => {
                self.read_from_actor_argument(|a| a.role.map(|role| saturating_number_value(role.version)))
            }
            "reaches" => {
                self.read_from_actor_argument(|a| Some(ConditionValue::Number(i64::from(a.reaches))))
            }
            "cut" => ConditionValue::Bool(self.is_partitioned()),
            "field" => self.read_from_actor_argument(|a| {
                let id = self.argument_text(1);
                // A program's own field may have a name that one of the lab's used to have.
                let find = |id: &str| a.fields.iter().find(|field| field.id == id);
                let field =
                    find(&id).or_else(|| find(self.lab_display_names.current_id(NameKind::Field, &id)))?;
                Some(
                    field
                        .value
                        .parse()
                        .map_or_else(|_| ConditionValue::Text(field.value.clone()), ConditionValue::Number),
                )
            }),
            "entry" => self.actor_state_cell_value(),
            "shown" => run::on_demand::call(|| self.shown_item_value()),
            "orders" => run::on_demand::call(|| {
                crate::task::orders::evaluate(&self.argument_text(0), &self.argument_text(1), self.playback)
            }),
            "in_log" => ConditionValue::Bool(self.has_actor_logged_text(|_| true)),
            "committed" => {
                let known = |state| {
                    matches!(state, LogCellState::Committed | LogCellState::Applied | LogCellState::Snapshot)
                };
                ConditionValue::Bool(self.has_actor_logged_text(known))
            }
            "param" => parameter_value(self.playback, &self.argument_text(0)),
            "holds" => ConditionValue::Bool(self.violation_time_and_event(&self.argument_text(0)).is_none()),
            "broken" => ConditionValue::Happened(
                self.violation_time_and_event(&self.argument_text(0)).map(|(at, _)| at),
            ),
            "count" => ConditionValue::Number(self.matching_facts().count() as i64),
            "fact" => ConditionValue::Happened(self.matching_facts().last().map(|(at, _)| at)),
            "did" => self.last_matching_command_time(),
            "survived" => saturating_number_value(self.playback.violation_free_search_run_count()),
            "messages_per_request" => self.messages_per_request(),
            "disk_bytes" => self.largest_size(sizes::disk_bytes),
            "state_bytes" => self.largest_size(sizes::state_bytes),
            "reachable_bytes" => self.largest_size(sizes::reachable_bytes),
            "bytes_sent" => {
                saturating_number_value(self.named_nodes().map(|node| self.playback.bytes_sent(node)).sum())
            }
            "sent" | "received" | "lost" => self.last_matching_message_time(function_name),
            _ => self.evaluate_client_operation_function(function_name),
        }
    }

    /// The label of the first item or note of a panel that has the words in the other arguments.
    fn shown_item_value(&self) -> ConditionValue {
        let spec = PanelSpec { id: self.argument_text(0), ..PanelSpec::default() };
        let Ok(panel) = self.playback.panel(&spec) else { return ConditionValue::Missing };
        let item_words = self.evaluated_arguments.iter().skip(1).flatten().cloned().collect();
        let target = Target { item_words, ..Target::default() };

        let item = panel.items().into_iter().chain(&panel.notes).find(|item| target.selects(item));
        item.map_or(ConditionValue::Missing, |item| {
            item.text.parse().map_or_else(|_| ConditionValue::Text(item.text.clone()), ConditionValue::Number)
        })
    }

    /// The words of the argument at index `index`. Empty if there is no such argument.
    pub fn argument_words(&self, index: usize) -> &[String] {
        self.evaluated_arguments.get(index).map_or(&[], Vec::as_slice)
    }

    pub fn argument_text(&self, index: usize) -> String {
        self.argument_words(index).join(" ")
    }

    /// Returns the text of the argument at `index`, followed by any older or newer wordings of it that the lab lists. Callers
    /// accept any of them, so that a condition still matches after the lab rewords a text.
    fn argument_wordings(&self, index: usize) -> Vec<String> {
        self.lab_display_names.all_known_wordings(&self.argument_text(index)).map(String::from).collect()
    }

    /// The nodes and clients that the argument at `index` refers to. `*` stands for all of them, and `@leader` for the current
    /// leader.
    pub fn actors_named_by_argument(&self, index: usize) -> Vec<ActorId> {
        // A condition is evaluated after every event, and the view is costly, so it is built only if an argument needs it.
        let all = || self.playback.view().actors.iter();
        let mut actors = Vec::new();
        for word in self.argument_words(index) {
            if word == "*" {
                actors.extend(all().map(|a| a.id));
            } else if word == "@leader" {
                let leads =
                    |a: &&ActorView| a.role.is_some_and(|r| r.rank == RoleCategory::Leader) && !a.stale;
                actors.extend(all().find(leads).map(|a| a.id));
            } else if let Some((group, part)) = word.strip_prefix('@').and_then(GroupPart::parse) {
                actors.extend(self.members_of_group(group, part));
            } else if let Ok(id) = word.parse() {
                actors.push(id);
            }
        }
        actors
    }

    /// The nodes that a selector such as `@g1.followers` picks, as it would in a command.
    fn members_of_group(&self, name: &str, part: GroupPart) -> Vec<ActorId> {
        let sites = self.playback.lab().sites(self.playback.parameters());
        let Some(group) = sites.groups().named(name) else { return Vec::new() };
        let members = || group.members.iter().filter_map(|id| self.playback.view().actor(*id));
        let leads = |it: &ActorView| it.role.is_some_and(|role| role.rank == RoleCategory::Leader);
        let leader = || members().find(|it| leads(it) && !it.stale).map(|it| it.id);
        match part {
            GroupPart::All => group.members.clone(),
            GroupPart::Leader => Vec::from_iter(leader()),
            GroupPart::Follower => Vec::from_iter(
                members().find(|it| it.status == ActorStatus::Up && !leads(it)).map(|it| it.id),
            ),
            GroupPart::Followers => {
                let others = |leader| group.members.iter().copied().filter(|id| *id != leader).collect();
                leader().map_or_else(Vec::new, others)
            }
        }
    }

    /// The nodes that the first argument names, each once.
    pub fn named_nodes(&self) -> impl Iterator<Item = ActorId> {
        let named = self.actors_named_by_argument(0);
        std::collections::BTreeSet::from_iter(named.into_iter().filter(|actor| actor.is_node())).into_iter()
    }

    fn largest_size(&self, measure: sizes::Measure) -> ConditionValue {
        let sizes = self.named_nodes().map(|node| measure(self.playback, node));
        sizes.max().map_or(ConditionValue::Missing, saturating_number_value)
    }

    fn any_named_actor_satisfies(&self, predicate: impl Fn(&ActorView) -> bool) -> ConditionValue {
        let view = self.playback.view();
        ConditionValue::Bool(
            self.actors_named_by_argument(0).iter().filter_map(|id| view.actor(*id)).any(predicate),
        )
    }

    fn read_from_actor_argument(
        &self,
        extract: impl Fn(&ActorView) -> Option<ConditionValue>,
    ) -> ConditionValue {
        let view = self.playback.view();
        let actor = self.actors_named_by_argument(0).first().and_then(|id| view.actor(*id));
        actor.and_then(extract).unwrap_or(ConditionValue::Missing)
    }

    /// Whether a partition separates an actor in the first argument from one in the second.
    fn is_partitioned(&self) -> bool {
        let (from, to) = (self.actors_named_by_argument(0), self.actors_named_by_argument(1));
        let lies_between = |sides: &[Vec<ActorId>]| {
            let side_of = |id: &ActorId| sides.iter().position(|side| side.contains(id));
            from.iter().any(|a| {
                to.iter().any(|b| match (side_of(a), side_of(b)) {
                    (Some(x), Some(y)) => x != y,
                    _ => false,
                })
            })
        };
        let cuts = self
            .playback
            .view()
            .broken
            .iter()
            .filter(|chip| chip.sides.len() > 1 && matches!(chip.mend, sim::Command::Reconnect(_)));
        cuts.into_iter().any(|chip| lies_between(&chip.sides))
    }

    fn actor_state_cell_value(&self) -> ConditionValue {
        let view = self.playback.view();
        let (actors, column) = (self.actors_named_by_argument(0), self.argument_text(1).parse::<u64>().ok());
        let mut rows = view.state_panels.iter().flat_map(|strip| strip.rows());
        let row = rows.find(|row| actors.contains(&row.actor));
        let cell = row.and_then(|row| row.cells.iter().find(|cell| Some(cell.column) == column));
        if let Some(cell) = cell {
            return ConditionValue::Text(cell.text.to_string());
        }
        let in_column = |name: &String| {
            view.state_panels.iter().find_map(|strip| strip.table_entry(*actors.first()?, name))
        };
        let entry = self.argument_wordings(1).iter().find_map(in_column);
        entry.map_or(ConditionValue::Missing, |entry| ConditionValue::Text(entry.text.to_string()))
    }

    fn has_actor_logged_text(&self, is_wanted_state: impl Fn(LogCellState) -> bool) -> bool {
        let (actors, texts) = (self.actors_named_by_argument(0), self.argument_wordings(1));
        let view = self.playback.view();
        let rows =
            view.state_panels.iter().flat_map(|strip| strip.rows()).filter(|row| actors.contains(&row.actor));
        let cells = rows.flat_map(|row| row.cells.iter());
        cells
            .into_iter()
            .any(|cell| texts.iter().any(|text| *cell.text == *text) && is_wanted_state(cell.state))
    }

    /// Returns the time and the event at which `guarantee_id` was violated. The ID may name a consistency guarantee or one of the
    /// lab's invariants. Returns `None` if there is no violation in the part of the run played so far.
    fn violation_time_and_event(&self, guarantee_id: &str) -> Option<(Time, EventId)> {
        self.playback.violation_time_and_event(guarantee_id)
    }

    fn is_event_visible_to_condition(&self, event: EventId) -> bool {
        event >= self.scope.since && event < self.playback.shown_event_count()
    }

    pub fn matching_facts(&self) -> impl Iterator<Item = (Time, EventId)> {
        let is_wanted = self.fact_filter();
        self.playback.trace().facts.iter().filter_map(move |fact| {
            (self.is_event_visible_to_condition(fact.event) && is_wanted(&fact))
                .then_some((fact.at, fact.event))
        })
    }

    /// Whether a fact has the name, the actor and the values that the arguments name.
    pub fn fact_filter(&self) -> impl Fn(&FactRecord<'_>) -> bool {
        let (name, anybody) =
            (self.argument_text(0), self.argument_words(1) == ["*"] || self.evaluated_arguments.len() < 2);
        let actors = if anybody { Vec::new() } else { self.actors_named_by_argument(1) };
        let accepted_values = |at: usize| {
            let mut values = self.argument_wordings(at);
            // A list such as `n1 n2` matches any of its members.
            let words = self.argument_words(at);
            if words.iter().all(|word| word.parse::<ActorId>().is_ok()) {
                values.extend_from_slice(words);
            }
            values
        };
        let wanted: Vec<Vec<String>> = (2..self.evaluated_arguments.len()).map(accepted_values).collect();
        move |fact: &FactRecord<'_>| {
            fact.name == name
                && (anybody || actors.contains(&fact.actor))
                && wanted.iter().enumerate().all(|(at, wordings)| {
                    wordings[0] == "*"
                        || fact.values.get(at).is_some_and(|value| wordings.contains(&value.to_string()))
                })
        }
    }

    /// Whether a command had an effect and begins with the arguments of `did(…)`.
    pub fn command_filter(&self) -> impl Fn(&ExecutedCommand) -> bool {
        let words = self.evaluated_arguments.iter().flatten().enumerate();
        let words: Vec<_> = words
            .map(|(at, word)| spelling::command_word_spellings(self.lab_display_names, at, word))
            .collect();
        move |command: &ExecutedCommand| {
            let said: Vec<&str> = command.text.split(' ').collect();
            !command.nothing_to_do
                && words.len() <= said.len()
                && words
                    .iter()
                    .zip(&said)
                    .all(|(wanted, said)| wanted.iter().any(|word| word == "*" || word == said))
        }
    }

    fn last_matching_command_time(&self) -> ConditionValue {
        let is_wanted = self.command_filter();
        let mut commands = self.playback.timeline().marks.iter();
        let last =
            commands.rfind(|command| self.is_event_visible_to_condition(command.event) && is_wanted(command));
        ConditionValue::Happened(last.map(|command| command.at))
    }

    /// Whether a message has the sender, the receiver and the kind that the arguments name.
    pub fn message_filter(&self) -> impl Fn(&MessageArrow) -> bool {
        let (from, to, kind) =
            (self.actors_named_by_argument(0), self.actors_named_by_argument(1), self.argument_text(2));
        let kinds = &self.playback.timeline().kinds;
        move |arrow: &MessageArrow| {
            let right_kind = matches!(kind.as_str(), "" | "*")
                || kinds.get(usize::from(arrow.kind)).is_some_and(|k| *k == kind);
            right_kind && from.contains(&arrow.from) && (to.is_empty() || to.contains(&arrow.to))
        }
    }

    fn last_matching_message_time(&self, function_name: &str) -> ConditionValue {
        let now = self.playback.shown_moment().at;
        let mut last: Option<Time> = None;
        for arrow in self.playback.timeline().arrows.iter().filter(self.message_filter()) {
            let at = match function_name {
                "sent" if self.is_event_visible_to_condition(arrow.sent_by) => Some(arrow.sent),
                "received"
                    if arrow.end == MessageOutcome::Delivered
                        && self.is_event_visible_to_condition(arrow.end_event) =>
                {
                    Some(arrow.ended)
                }
                "lost" if arrow.end.is_lost() && self.is_event_visible_to_condition(arrow.end_event) => {
                    Some(arrow.ended)
                }
                _ => None,
            };
            last = last.max(at.filter(|at| *at <= now));
        }
        ConditionValue::Happened(last)
    }

    /// Returns the average number of node-to-node messages per client request, rounded up. Only events in the condition's event
    /// window count, up to the current playback position. Returns `ConditionValue::Missing` if they include no request.
    fn messages_per_request(&self) -> ConditionValue {
        let story = self.playback.timeline();
        let requests = story
            .operations
            .iter()
            .filter(|operation| self.is_event_visible_to_condition(operation.invoked_by))
            .count();
        if requests == 0 {
            return ConditionValue::Missing;
        }
        let between_nodes = story.arrows.iter().filter(|arrow| arrow.from.is_node() && arrow.to.is_node());
        saturating_number_value(
            between_nodes
                .filter(|arrow| self.is_event_visible_to_condition(arrow.sent_by))
                .count()
                .div_ceil(requests) as u64,
        )
    }

    /// The operations of the clients in the argument at `index` that match all the later arguments.
    fn matching_operations(&self, index: usize) -> impl Iterator<Item = &OperationRecord> {
        let clients = self.actors_named_by_argument(index);
        let filters = self.operation_filters(index + 1);
        let operations = self.playback.timeline().operations.iter();
        operations.filter(move |operation| {
            clients.contains(&operation.client) && passes_filters(operation, &filters)
        })
    }

    /// The arguments from `first` on, each with its other wordings.
    pub fn operation_filters(&self, first: usize) -> Vec<Vec<String>> {
        (first..self.evaluated_arguments.len()).map(|at| self.argument_wordings(at)).collect()
    }

    /// The text of each argument from `first` on, unless it is `*`.
    pub fn specific_arguments(&self, first: usize) -> Vec<String> {
        let texts = (first..self.evaluated_arguments.len()).map(|at| self.argument_text(at));
        texts.filter(|text| text != "*").collect()
    }

    /// Counts the matching operations that began at `since` or later, and have ended with success or without it.
    fn count_operations(&self, is_success: bool, since: Time) -> ConditionValue {
        let counted = self.matching_operations(0).filter(|operation| {
            operation.invoked >= since
                && operation.completed_by.is_some_and(|event| self.is_event_visible_to_condition(event))
                && (operation.outcome == OperationOutcome::Ok) == is_success
        });
        saturating_number_value(counted.count() as u64)
    }

    /// Evaluates `asked`, `pending`, `answered`, `failed`, `gave_up` or `answered_by`, and returns the latest time at which that
    /// happened to a matching client operation. The first argument names the client, except that `answered_by` takes the node
    /// first and the client second.
    fn evaluate_client_operation_function(&self, function_name: &str) -> ConditionValue {
        let first = usize::from(function_name == "answered_by");
        let by = if first == 1 { self.actors_named_by_argument(0) } else { Vec::new() };
        let mut last: Option<Time> = None;
        for operation in self.matching_operations(first) {
            let done = operation
                .completed_by
                .filter(|event| self.is_event_visible_to_condition(*event))
                .and(operation.completed);
            let asked = self.is_event_visible_to_condition(operation.invoked_by).then_some(operation.invoked);
            let in_view = operation.invoked_by < self.playback.shown_event_count();
            let still_open =
                operation.completed_by.is_none_or(|event| event >= self.playback.shown_event_count());
            let at = match (function_name, operation.outcome) {
                ("asked", _) => asked,
                ("pending", _) if in_view && still_open => Some(operation.invoked),
                ("answered", OperationOutcome::Ok) => done,
                ("failed", OperationOutcome::Failed) => done,
                ("gave_up", OperationOutcome::Unknown) => done,
                ("answered_by", OperationOutcome::Ok)
                    if operation.answered_by.is_some_and(|who| by.contains(&who)) =>
                {
                    done
                }
                _ => None,
            };
            last = last.max(at);
        }
        ConditionValue::Happened(last)
    }
}

/// Whether `operation` matches one wording of each filter.
pub(super) fn passes_filters(operation: &OperationRecord, filters: &[Vec<String>]) -> bool {
    filters.iter().all(|wordings| wordings.iter().any(|word| operation_has_field_value(operation, word)))
}

/// Whether `word` equals a client operation's function name, key, label, or one of its input or output values. `*` matches any
/// operation.
fn operation_has_field_value(operation: &OperationRecord, word: &str) -> bool {
    word == "*"
        || operation.function == word
        || *operation.key == *word
        || *operation.label == *word
        // An item that is appended to a list starts with its separating space.
        || operation.input.iter().chain(&operation.output).any(|value| value.to_string().trim_start() == word)
}

fn saturating_number_value(n: u64) -> ConditionValue {
    ConditionValue::Number(i64::try_from(n).unwrap_or(i64::MAX))
}
