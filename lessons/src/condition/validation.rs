//! Static checks on conditions. An unknown name would make a condition always false or always true, and mislead its author.
//!
//! An expression that is used as a condition must be able to be both true and false, which a bare word cannot. Nodes, clients,
//! guarantees, settings and commands are looked up in the lab. Facts, messages and fields are known only from sample runs, so
//! such a name is rejected only if it looks like a typo of a known one. [`crate::check::warnings`] reports the other unknown names.

use super::{Condition, Expression, eval, spelling};
use crate::format::suggestions::{unknown_word_message, validate_id};
use run::report::RunExecution;
use run::{Playback, Run};
use sim::collections::ordered::SortedSet;
use sim::command::chaos::ChaosLevel;
use sim::environment::groups::GroupPart;
use sim::lab::InvariantMode;
use sim::names::NameKind as IdKind;
use sim::{ActorId, Time};
use std::cell::OnceCell;
use text::spelling::closest_match;

/// The type of a function's parameter.
#[derive(Clone, Copy, PartialEq, Eq)]
enum FunctionArgumentType {
    /// Nodes or clients.
    Actors,
    Guarantee,
    Setting,
    ActorField,
    MessageType,
    FactName,
    Command,
    AnyType,
}

/// The type of a function's result.
#[derive(Clone, Copy, PartialEq, Eq)]
enum FunctionReturnType {
    Boolean,
    Number,
    EventTime,
    /// Text, such as the result of `role(n1)`. It would always count as true, so it cannot be a condition by itself.
    Text,
    AnyType,
}

/// A function's parameter types, its number of required arguments and its result type.
fn function_signature(name: &str) -> (&'static [FunctionArgumentType], usize, FunctionReturnType) {
    use FunctionArgumentType::{
        ActorField, Actors, AnyType, Command, FactName, Guarantee, MessageType, Setting,
    };
    match name {
        "up" | "down" | "paused" | "leads" => (&[Actors], 1, FunctionReturnType::Boolean),
        "role" => (&[Actors], 1, FunctionReturnType::Text),
        "version" | "reaches" | "disk_bytes" | "state_bytes" | "reachable_bytes" | "bytes_sent" => {
            (&[Actors], 1, FunctionReturnType::Number)
        }
        "successes" | "failures" => (&[Actors, AnyType], 1, FunctionReturnType::Number),
        "cut" => (&[Actors, Actors], 2, FunctionReturnType::Boolean),
        "field" => (&[Actors, ActorField], 2, FunctionReturnType::AnyType),
        "entry" => (&[Actors, AnyType], 2, FunctionReturnType::AnyType),
        "in_log" | "committed" => (&[Actors, AnyType], 2, FunctionReturnType::Boolean),
        "shown" => (&[AnyType, AnyType], 2, FunctionReturnType::AnyType),
        "orders" => (&[AnyType], 1, FunctionReturnType::AnyType),
        "param" => (&[Setting], 1, FunctionReturnType::AnyType),
        "holds" => (&[Guarantee], 1, FunctionReturnType::Boolean),
        "broken" => (&[Guarantee], 1, FunctionReturnType::EventTime),
        "answered_by" => (&[Actors, Actors, AnyType], 2, FunctionReturnType::EventTime),
        "sent" | "received" | "lost" => (&[Actors, Actors, MessageType], 1, FunctionReturnType::EventTime),
        "did" => (&[Command, AnyType], 1, FunctionReturnType::EventTime),
        "fact" => (&[FactName, Actors, AnyType], 1, FunctionReturnType::EventTime),
        "count" => (&[FactName, Actors, AnyType], 1, FunctionReturnType::Number),
        "survived" | "messages_per_request" => (&[], 0, FunctionReturnType::Number),
        "now" => (&[], 0, FunctionReturnType::EventTime),
        // The functions on operations take a client, followed by words that the operation must contain.
        _ => (&[Actors, AnyType], 1, FunctionReturnType::EventTime),
    }
}

/// The error for using `now` as a condition.
const BARE_NOW_KEYWORD_ERROR: &str = "“now” is not a condition by itself. Compare it, as in now > 5s";

/// The names that sample runs of a lab contain, and that conditions can therefore use.
#[derive(Clone, Debug, Default)]
pub struct ObservedProtocolNames {
    /// The fact names for `fact(…)` and `count(…)`.
    pub facts: SortedSet<&'static str>,
    /// The message types for `sent(n1, n2, …)`, `received` and `lost`.
    pub messages: SortedSet<&'static str>,
    /// The field IDs for `field(n1, …)`.
    pub fields: SortedSet<&'static str>,
}

/// Checks the names in conditions against a run's lab, or only the conditions' form if there is no run.
///
/// Finding the lab's facts, messages and fields takes two sample runs, so use one `ConditionValidator` for all conditions of a lesson.
pub(crate) struct ConditionValidator<'a> {
    run: Option<&'a Run>,
    guarantee_ids: OnceCell<Vec<&'static str>>,
    sampled_names: OnceCell<ObservedProtocolNames>,
}

impl<'a> ConditionValidator<'a> {
    pub(crate) fn new(run: Option<&'a Run>) -> Self {
        Self { run, guarantee_ids: OnceCell::new(), sampled_names: OnceCell::new() }
    }

    /// Checks that `condition` is a Boolean expression and that the names in it exist. See [`Condition::validate_as_boolean`].
    pub(crate) fn validate_condition(&self, condition: &Condition) -> Result<(), String> {
        self.validate_boolean(&condition.root)
    }

    /// Checks the names in an expression of any type. See [`Condition::validate_as_value_expression`].
    pub(crate) fn validate_value_expression(&self, expression: &Condition) -> Result<(), String> {
        self.validate_expression(&expression.root)
    }

    /// Checks an expression that must be true or false.
    fn validate_boolean(&self, node: &Expression) -> Result<(), String> {
        match node {
            Expression::And(a, b) | Expression::Or(a, b) => {
                self.validate_boolean(a).and_then(|()| self.validate_boolean(b))
            }
            Expression::Not(a) => self.validate_boolean(a),
            Expression::Compare(_, a, b) => self.validate_comparison(a, b),
            Expression::Call(name, _) => {
                self.validate_expression(node)?;
                match function_signature(name).2 {
                    FunctionReturnType::Text => Err(format!(
                        "“{name}(…)” returns a word, not true or false. Compare it, as in {name}(n1) = leader"
                    )),
                    _ if name == "now" => Err(BARE_NOW_KEYWORD_ERROR.to_owned()),
                    _ => Ok(()),
                }
            }
            Expression::BareWords(words) if words.len() == 2 && words[0] == "param" => {
                self.validate_expression(node)
            }
            Expression::BareWords(words) if *words == ["now"] => Err(BARE_NOW_KEYWORD_ERROR.to_owned()),
            Expression::BareWords(words) => {
                let word = words.join(" ");
                Err(match closest_match(&word, eval::FUNCTION_NAMES.iter().copied()) {
                    Some(meant) => format!("“{word}” is not a condition; did you mean “{meant}(…)”?"),
                    None => {
                        format!("“{word}” is not a condition. Use a function, as in broken(linearizable)")
                    }
                })
            }
            Expression::Number(_) | Expression::Span(_) | Expression::Add(..) | Expression::Subtract(..) => {
                Err("a number is not a condition by itself. Compare it, as in version(n1) > 2".to_owned())
            }
        }
    }

    fn validate_comparison(&self, a: &Expression, b: &Expression) -> Result<(), String> {
        self.validate_expression(a)?;
        self.validate_expression(b)?;
        for (asked, with) in [(a, b), (b, a)] {
            let Expression::BareWords(words) = with else { continue };
            let word = words.join(" ");
            let is_value = word == "now" || words.first().is_some_and(|first| first == "param");
            match (asked, self.setting_read_by_expression(asked)) {
                (_, Some((run, setting))) if !is_value => {
                    run.parameters.parse_value(setting, &word).map_err(|error| error.to_string())?;
                }
                (Expression::Call(name, _), _)
                    if !is_value
                        && matches!(
                            function_signature(name).2,
                            FunctionReturnType::Number
                                | FunctionReturnType::EventTime
                                | FunctionReturnType::Boolean
                        )
                        && word.parse::<i64>().is_err() =>
                {
                    return Err(format!("{name}(…) cannot be compared with “{word}”, which is not a number"));
                }
                _ => {}
            }
        }
        let is_plain = |node: &Expression| {
            matches!(node, Expression::BareWords(words) if words.len() == 1 && words[0] != "now")
                || matches!(node, Expression::Number(_) | Expression::Span(_))
        };
        if is_plain(a) && is_plain(b) {
            return Err(
                "this compares two constants, so its result never changes. Use a function on one side"
                    .to_owned(),
            );
        }
        Ok(())
    }

    /// If `node` has the form `param(ID)` or `param ID`, returns the validator's run and the definition of that setting. Returns
    /// `None` if there is no run or no such setting.
    fn setting_read_by_expression(&self, node: &Expression) -> Option<(&'a Run, &'static sim::Parameter)> {
        let run = self.run?;
        Some((run, run.parameters.find(spelling::setting_name_in_param_call(node)?).ok()?.1))
    }

    /// Checks the functions and names in an expression of any type.
    fn validate_expression(&self, node: &Expression) -> Result<(), String> {
        match node {
            Expression::And(..) | Expression::Or(..) | Expression::Not(_) | Expression::Compare(..) => {
                self.validate_boolean(node)
            }
            Expression::Add(a, b) | Expression::Subtract(a, b) => {
                self.validate_expression(a).and_then(|()| self.validate_expression(b))
            }
            Expression::BareWords(words) if words.len() == 2 && words[0] == "param" => {
                self.validate_setting_id(&words[1])
            }
            Expression::Number(_) | Expression::Span(_) | Expression::BareWords(_) => Ok(()),
            Expression::Call(name, arguments) => {
                if !eval::FUNCTION_NAMES.contains(&name.as_str()) {
                    return Err(unknown_word_message("function", name, eval::FUNCTION_NAMES));
                }
                let (argument_types, min_arguments, _) = function_signature(name);
                if arguments.len() < min_arguments {
                    return Err(format!(
                        "“{name}(…)” has too few arguments; {}",
                        usage_hint(name, argument_types)
                    ));
                }
                let last = argument_types.last().copied();
                if arguments.len() > argument_types.len() && last != Some(FunctionArgumentType::AnyType) {
                    return Err(format!(
                        "“{name}(…)” has too many arguments; {}",
                        usage_hint(name, argument_types)
                    ));
                }
                if name == "orders" {
                    run::on_demand::call(|| {
                        crate::task::orders::validate(&arguments[0].to_string(), arguments.len())
                    })?;
                }
                if name == "shown" {
                    run::on_demand::call(|| self.validate_panel_id(&arguments[0].to_string()))?;
                }
                for (at, argument) in arguments.iter().enumerate() {
                    let argument_type =
                        argument_types.get(at).copied().or(last).unwrap_or(FunctionArgumentType::AnyType);
                    self.validate_argument(name, argument_type, argument)?;
                }
                Ok(())
            }
        }
    }

    fn validate_panel_id(&self, id: &str) -> Result<(), String> {
        let Some(run) = self.run else { return Ok(()) };
        let find_in = |run: Run| {
            let mut playback = run::Playback::new(run);
            playback.advance_to(sim::Time::ZERO);
            playback
                .panel(&run::pictures::scene::PanelSpec { id: id.to_owned(), ..Default::default() })
                .map(drop)
        };

        // A pothole that hides a panel may be turned off by a later step.
        let mut repaired = run.clone();
        for (index, _) in run.parameters.specs().iter().enumerate().filter(|(_, setting)| setting.pothole) {
            repaired.parameters.set_value(index, sim::ParameterValue::Switch(false));
        }
        find_in(run.clone()).or_else(|_| find_in(repaired))
    }

    fn validate_argument(
        &self,
        function: &str,
        argument_type: FunctionArgumentType,
        argument: &Expression,
    ) -> Result<(), String> {
        let words = match argument {
            Expression::BareWords(words) => words.clone(),
            Expression::Number(n) => vec![n.to_string()],
            Expression::Span(span) => vec![span.to_command_syntax()],
            expression => return self.validate_expression(expression),
        };
        let Some(run) = self.run else { return Ok(()) };
        let word = words.join(" ");
        match argument_type {
            FunctionArgumentType::AnyType => Ok(()),
            FunctionArgumentType::Actors
            | FunctionArgumentType::MessageType
            | FunctionArgumentType::Command
                if word == "*" =>
            {
                Ok(())
            }
            // A program invents its own messages and fields, however much they resemble known ones.
            FunctionArgumentType::MessageType | FunctionArgumentType::ActorField
                if run.lab().code(&run.parameters).is_some() =>
            {
                Ok(())
            }
            FunctionArgumentType::Actors => {
                words.iter().try_for_each(|actor| validate_actor_name(run, function, actor))
            }
            FunctionArgumentType::Guarantee => {
                let promises = self.guarantee_ids.get_or_init(|| guarantee_ids_usable_in_conditions(run));
                validate_id(run, IdKind::Guarantee, "guarantee", &word, promises)
            }
            FunctionArgumentType::Setting => self.validate_setting_id(&word),
            FunctionArgumentType::Command => {
                let names = run.lab().names();
                let verbs = run.lab().verbs().iter().map(|verb| verb.name);
                let ids: Vec<&str> = sim::command::KERNEL_COMMAND_IDS.iter().copied().chain(verbs).collect();
                let first = words.first().map_or("", String::as_str).split(' ').next().unwrap_or_default();
                let is_known = ids.contains(&names.current_id(IdKind::LabCommand, first));
                if is_known { Ok(()) } else { Err(unknown_word_message("command", first, &ids)) }
            }
            FunctionArgumentType::FactName => {
                self.reject_misspelt_name(IdKind::Fact, "fact", &word, |seen| &seen.facts)
            }
            FunctionArgumentType::MessageType => {
                self.reject_misspelt_name(IdKind::Message, "message", &word, |seen| &seen.messages)
            }
            FunctionArgumentType::ActorField => {
                self.reject_misspelt_name(IdKind::Field, "field", &word, |seen| &seen.fields)
            }
        }
    }

    fn validate_setting_id(&self, id: &str) -> Result<(), String> {
        let Some(run) = self.run else { return Ok(()) };
        let known: Vec<&str> = run.lab().parameters().iter().map(|parameter| parameter.id).collect();
        validate_id(run, IdKind::Setting, "setting", id, &known)
    }

    fn reject_misspelt_name(
        &self,
        kind: IdKind,
        noun: &str,
        word: &str,
        select_names: fn(&ObservedProtocolNames) -> &SortedSet<&'static str>,
    ) -> Result<(), String> {
        let Some(run) = self.run else { return Ok(()) };
        let names = run.lab().names();
        if names.get(kind, names.current_id(kind, word)).is_some() {
            return Ok(());
        }
        let known = select_names(self.sampled_names.get_or_init(|| collect_names_from_sample_runs(run)));
        if known.contains(word) {
            return Ok(());
        }
        // The samples can miss rare names, so reject only a name that is one edit away from a known one.
        match known.iter().find(|known| strsim::osa_distance(word, known) == 1) {
            Some(meant) => Err(format!("unknown {noun} “{word}”; did you mean “{meant}”?")),
            None => Ok(()),
        }
    }
}

/// The usage hint for a function, such as `use sent(NODE, NODE, MESSAGE)`.
fn usage_hint(name: &str, argument_types: &[FunctionArgumentType]) -> String {
    let words: Vec<&str> = argument_types
        .iter()
        .map(|argument_type| match argument_type {
            FunctionArgumentType::Actors => "NODE",
            FunctionArgumentType::Guarantee => "GUARANTEE",
            FunctionArgumentType::Setting => "SETTING",
            FunctionArgumentType::ActorField => "FIELD",
            FunctionArgumentType::MessageType => "MESSAGE",
            FunctionArgumentType::FactName => "FACT",
            FunctionArgumentType::Command => "COMMAND",
            FunctionArgumentType::AnyType => "WORD",
        })
        .collect();
    format!("use {name}({})", words.join(", "))
}

fn validate_actor_name(run: &Run, function: &str, actor: &str) -> Result<(), String> {
    if matches!(actor, "*" | "@leader") {
        return Ok(());
    }
    if let Some((group, _)) = actor.strip_prefix('@').and_then(GroupPart::parse) {
        let sites = run.lab().sites(&run.parameters);
        let known: Vec<&str> = sites.groups().iter().map(|group| &*group.name).collect();
        return match known.contains(&group) {
            true => Ok(()),
            false if known.is_empty() => {
                Err(format!("“{actor}” names a group, but this run has none. Use a node ID, such as n1"))
            }
            false => Err(unknown_word_message("group", group, &known)),
        };
    }
    let population = run.lab().population(&run.parameters);
    let (nodes, clients) = (population.nodes + population.spares, population.clients);
    match actor.parse::<ActorId>() {
        Ok(id) if id.number() <= if id.is_client() { clients } else { nodes } => Ok(()),
        _ if actor.starts_with('@') => Err(format!(
            "“{actor}” cannot be used in “{function}(…)”: the only role that conditions accept is @leader. Use a \
             node ID, such as n1, or a part of a group, such as @g1.all"
        )),
        _ if clients > 0 => Err(format!(
            "“{actor}” in “{function}(…)” is not a node or client of this run, which has n1 to n{nodes} and c1 to c{clients}"
        )),
        _ => Err(format!(
            "“{actor}” in “{function}(…)” is not a node or client of this run, which has n1 to n{nodes}"
        )),
    }
}

/// Returns the IDs that a condition can pass to `holds(…)` and `broken(…)`. These are the lab's safety invariants and all of its
/// guarantees, including those that it does not promise with the settings of `run`.
pub(crate) fn guarantee_ids_usable_in_conditions(run: &Run) -> Vec<&'static str> {
    let playback = Playback::new(run.clone());
    let guarantees = playback.guarantee_statuses().iter().map(|promise| promise.guarantee);
    let always = run.lab().invariants().iter().filter(|invariant| invariant.mode == InvariantMode::Always);
    let mut names: Vec<&'static str> = Vec::new();
    for name in guarantees.chain(always.map(|invariant| invariant.name)) {
        if !names.contains(&name) {
            names.push(name);
        }
    }
    names
}

/// The simulated length of each run that is played to discover a lab's fact and message names.
const SAMPLE_RUN_DURATION: Time = Time(15_000_000_000);

/// Collects the fact, message and field names that the lab of `run` uses. It simulates `run` once without random faults and once
/// with many, so names that occur rarely may be missing.
pub fn collect_names_from_sample_runs(run: &Run) -> ObservedProtocolNames {
    let mut seen = ObservedProtocolNames::default();
    for chaos in [ChaosLevel::None, ChaosLevel::High] {
        let mut sample = run.clone();
        (sample.chaos, sample.end) = (chaos, SAMPLE_RUN_DURATION);
        let mut execution = RunExecution::new(&sample);
        while !execution.poll_run_ended(u64::MAX) {}
        let trace = execution.trace();
        seen.facts.extend(trace.facts.iter().map(|fact| fact.name));
        seen.messages.extend(trace.timeline.kinds.iter().copied());
    }
    let mut playback = Playback::new(run.clone());
    for at in [0, 1_000, 3_000] {
        playback.advance_to(Time::millis(at));
        let fields = playback.view().actors.iter().flat_map(|actor| &actor.fields);
        seen.fields.extend(fields.map(|field| field.id));
    }
    seen
}

#[cfg(test)]
mod tests {
    use super::super::Condition;
    use super::*;

    fn error_for(text: &str) -> String {
        let run = Run::new(catalog::lab("raft").unwrap());
        let checked = Condition::parse(text).unwrap().validate_as_boolean(Some(&run));
        checked.err().unwrap_or_default()
    }

    #[test]
    fn valid_conditions_are_accepted() {
        for text in [
            "leads(n3) and not answered(c1, tea)",
            "field(@leader, committed) >= 3",
            "broken(linearizable) - asked(c1, milk) > 1.5s",
            "param(nodes) = 5 or param nodes = 3",
            "fact(leader, n3, 2) and count(leader, *) > 1",
            "sent(n1, n3, append-entries) and did(partition) and did(crash, n1) and cut(n1, n2 n3)",
            "role(n1) = leader and now > 5s and survived() >= 10",
        ] {
            assert_eq!(error_for(text), "", "{text}");
        }
    }

    #[test]
    fn invalid_conditions_are_rejected_with_a_hint() {
        for (text, hint) in [
            ("brokn", "broken(…)"),
            ("banana", "is not a condition. Use a function"),
            ("not banana", "is not a condition. Use a function"),
            ("broken(linearisable)", "“linearizable”"),
            ("holds(progres)", "“progress”"),
            ("down(n9)", "n1 to n5"),
            ("up(m1)", "n1 to n5"),
            ("answered(c99, tea)", "c1 to c"),
            ("param(node) = 3", "“nodes”"),
            ("param(nodes) = three", "“three” is not a valid value for nodes"),
            ("version(n1) != two", "not a number"),
            ("did(crush, n1)", "“crash”"),
            ("fact(leadr)", "“leader”"),
            ("sent(n1, n2, apend-entries)", "“append-entries”"),
            ("field(n1, comitted) > 3", "“committed”"),
            ("role(n1)", "role(n1) = leader"),
            ("now", "“now” is not a condition by itself"),
            ("3", "a number is not a condition"),
            ("tea = tea", "compares two constants"),
            ("leads()", "leads(NODE)"),
            ("down(n1, n2)", "too many arguments"),
        ] {
            let said = error_for(text);
            assert!(said.contains(hint), "{text}: {said}");
        }
    }
}
