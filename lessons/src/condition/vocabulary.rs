//! Finds the facts, messages, fields and roles in a condition that its lab does not seem to have. Such a name is never true, so
//! under `not` it is always true.
//!
//! Labs list only the names that have a title, so the others are collected from sample runs. A rare name can be missed, which is why the result is
//! a warning and not an error.

use super::{Condition, Expression};
use crate::format::suggestions::unknown_word_message;
use run::report::RunExecution;
use run::search::randomize;
use run::{Playback, Run};
use sim::Time;
use sim::collections::ordered::SortedSet;
use sim::command::chaos::ChaosLevel;
use sim::names::NameKind;
use sim::trace::Trace;
use sim::trace::timeline_data::TimelineActorState;
use text::spelling::closest_match;

/// How many sample runs are searched for a name before it is reported as unknown, not counting one extra run for each of the
/// lab's potholes (planted bugs).
const MAX_NAME_DISCOVERY_RUNS: u64 = 24;
/// The simulated length of each run that is played to discover which names a lab uses.
const SAMPLE_RUN_DURATION: Time = Time(15_000_000_000);
/// A sample run stops after this many events.
const MAX_EVENTS_PER_SAMPLE_RUN: u64 = 10_000;

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum LabNameCategory {
    TraceFact,
    MessageType,
    ActorField,
    Role,
}

impl LabNameCategory {
    fn noun(self) -> &'static str {
        match self {
            LabNameCategory::TraceFact => "fact",
            LabNameCategory::MessageType => "message",
            LabNameCategory::ActorField => "field",
            LabNameCategory::Role => "role",
        }
    }

    fn to_name_kind(self) -> NameKind {
        match self {
            LabNameCategory::TraceFact => NameKind::Fact,
            LabNameCategory::MessageType => NameKind::Message,
            LabNameCategory::ActorField => NameKind::Field,
            LabNameCategory::Role => NameKind::Role,
        }
    }
}

/// The fact, message, field and role names seen so far in sample runs of one lab. Used to warn about a condition that mentions a
/// name that the lab does not seem to have.
pub(crate) struct KnownLabNames {
    run: Run,
    known_names: SortedSet<(LabNameCategory, &'static str)>,
    /// The source code of the user programs that the nodes may run. A program can define its own messages, fields and roles, so
    /// any word in this text is accepted as the name of one.
    node_program_source_text: String,
    sample_run_count: u64,
}

impl KnownLabNames {
    /// A vocabulary for the lab and the settings of `run`, starting with the names that the lab gives a title.
    pub(crate) fn new(run: &Run) -> KnownLabNames {
        let own = run.parameters.code().map(|code| code.text()).or(run.lab().code(&run.parameters));
        let node_program_source_text = own.unwrap_or_default().to_owned();
        let categories =
            [LabNameCategory::TraceFact, LabNameCategory::MessageType, LabNameCategory::ActorField];
        let titled = run.lab().names().lab_specific_names().iter().filter_map(|name| {
            Some((categories.into_iter().find(|it| it.to_name_kind() == name.kind())?, name.id()))
        });
        KnownLabNames {
            run: run.clone(),
            known_names: titled.collect(),
            node_program_source_text,
            sample_run_count: 0,
        }
    }

    pub(crate) fn append_node_program_text(&mut self, text: &str) {
        self.node_program_source_text.push('\n');
        self.node_program_source_text.push_str(text);
    }

    /// Simulates `run` for about [`MAX_EVENTS_PER_SAMPLE_RUN`] events and adds the fact, message and role names that occur.
    pub(crate) fn add_names_from_run(&mut self, run: &Run) {
        let mut execution = RunExecution::new(run);
        execution.poll_run_ended(MAX_EVENTS_PER_SAMPLE_RUN);
        self.add_names_from_trace(execution.trace());
    }

    /// Adds the fact, message and role names from the playback's trace, and the fields and roles that its actors have at the
    /// current position.
    pub(crate) fn add_names_from_playback(&mut self, playback: &Playback) {
        self.add_names_from_trace(playback.trace());
        for actor in &playback.view().actors {
            self.known_names.extend(actor.fields.iter().map(|field| (LabNameCategory::ActorField, field.id)));
            self.known_names.extend(actor.role.map(|role| (LabNameCategory::Role, role.label)));
        }
    }

    fn add_names_from_trace(&mut self, trace: &Trace) {
        self.known_names.extend(trace.facts.iter().map(|fact| (LabNameCategory::TraceFact, fact.name)));
        self.known_names
            .extend(trace.timeline.kinds.iter().map(|kind| (LabNameCategory::MessageType, *kind)));
        for band in trace.timeline.lanes.iter().flat_map(|lane| &lane.bands) {
            if let TimelineActorState::Role(role) = band.state {
                self.known_names.insert((LabNameCategory::Role, role.label));
            }
        }
    }

    /// Plays the next sample run and adds the names that occur in it. Successive calls play the original run, then that run with
    /// random faults, then runs with random settings and faults, and finally one run for each of the lab's potholes (planted
    /// bugs).
    fn add_names_from_sample_run(&mut self) {
        let mut sample = self.run.clone();
        sample.end = SAMPLE_RUN_DURATION;
        if self.sample_run_count > 0 {
            sample.chaos = ChaosLevel::High;
        }
        if self.sample_run_count > 1 {
            sample.commands.clear();
            sample.parameters = Run::new(sample.lab()).parameters;
            match self.sample_run_count.checked_sub(MAX_NAME_DISCOVERY_RUNS) {
                None => sample = randomize::randomized_run(&sample, self.sample_run_count),
                // The conformance tests check that every pothole's assignment is valid.
                Some(index) => {
                    let pothole = &self.run.lab().potholes()[index as usize];
                    let _ = sample.parameters.assign(pothole.set);
                }
            }
        }
        self.sample_run_count += 1;
        let mut playback = Playback::new(sample);
        playback.set_max_events(MAX_EVENTS_PER_SAMPLE_RUN);
        for millis in [0, 1_000, 3_000, 7_000, 15_000] {
            playback.advance_to(Time::millis(millis));
            self.add_names_from_playback(&playback);
        }
    }

    fn is_known(&self, category: LabNameCategory, name: &str) -> bool {
        let mut words = self.node_program_source_text.split(|c: char| !c.is_alphanumeric() && c != '_');
        let in_program =
            words.any(|word| word == name) || self.node_program_source_text.contains(&format!("\"{name}\""));
        let id = self.run.lab().names().current_id(category.to_name_kind(), name);
        self.known_names.iter().any(|known| known.0 == category && known.1 == id)
            || category != LabNameCategory::TraceFact && in_program
    }

    /// Returns a warning for each fact, message, field or role name in `condition` that the lab does not seem to have. Before it
    /// warns, it plays more sample runs, up to a limit, to look for the name.
    pub(crate) fn unknown_name_warnings(&mut self, condition: &Condition) -> Vec<String> {
        let mut names = Vec::new();
        collect_referenced_names(&condition.root, &mut names);
        let mut warnings = Vec::new();
        for (category, name) in names {
            if !self.find_in_samples(category, &name)
                && !warnings.contains(&self.unknown_name_warning(category, &name))
            {
                warnings.push(self.unknown_name_warning(category, &name));
            }
        }
        warnings
    }

    /// Plays sample runs, up to a limit, until one has this name. Returns whether the name is known.
    fn find_in_samples(&mut self, category: LabNameCategory, name: &str) -> bool {
        let max_samples = MAX_NAME_DISCOVERY_RUNS + self.run.lab().potholes().len() as u64;
        while !self.is_known(category, name) && self.sample_run_count < max_samples {
            self.add_names_from_sample_run();
        }
        self.is_known(category, name)
    }

    /// Fails with a suggestion if no sample run has this name.
    pub(crate) fn check_name(&mut self, category: LabNameCategory, name: &str) -> Result<(), String> {
        if self.find_in_samples(category, name) {
            return Ok(());
        }
        let known = self.known_names.iter().filter(|known| known.0 == category).map(|known| known.1);
        Err(unknown_word_message(category.noun(), name, &Vec::from_iter(known)))
    }

    fn unknown_name_warning(&self, category: LabNameCategory, name: &str) -> String {
        let noun = category.noun();
        let ids = self.known_names.iter().filter(|known| known.0 == category).map(|known| known.1);
        let known: Vec<&str> = ids.collect();
        let advice = match closest_match(name, known.iter().copied()) {
            Some(meant) => format!("Did you mean “{meant}”?"),
            None => format!("The sample runs have these {noun}s: {}", known.join(", ")),
        };
        let lab = self.run.lab_id();
        let invented = category != LabNameCategory::TraceFact && !self.node_program_source_text.is_empty();
        let exception = if invented {
            "a student's program defines this name"
        } else {
            "this name occurs in runs that were not sampled"
        };
        format!(
            "no sample run of “{lab}” has a {noun} “{name}”. Unless {exception}, this condition will never be true, and its \
             negation will always be true. {advice}"
        )
    }
}

/// Appends to `names` every fact, message, field and role name that the expression `node` mentions, with its category.
fn collect_referenced_names(node: &Expression, names: &mut Vec<(LabNameCategory, String)>) {
    let literal = |node: Option<&Expression>| match node? {
        Expression::BareWords(words) => Some(words.join(" ")),
        Expression::Number(number) => Some(number.to_string()),
        _ => None,
    };
    match node {
        Expression::And(a, b) | Expression::Or(a, b) | Expression::Add(a, b) | Expression::Subtract(a, b) => {
            collect_referenced_names(a, names);
            collect_referenced_names(b, names);
        }
        Expression::Compare(_, a, b) => {
            for (call, other) in [(a, b), (b, a)] {
                collect_referenced_names(call, names);
                if matches!(&**call, Expression::Call(function, _) if function == "role") {
                    names.extend(literal(Some(other)).map(|role| (LabNameCategory::Role, role)));
                }
            }
        }
        Expression::Not(inner) => collect_referenced_names(inner, names),
        Expression::Call(function, arguments) => {
            let (category, name) = match function.as_str() {
                "fact" | "count" => (LabNameCategory::TraceFact, literal(arguments.first())),
                "field" => (LabNameCategory::ActorField, literal(arguments.get(1))),
                "sent" | "received" | "lost" => (LabNameCategory::MessageType, literal(arguments.get(2))),
                _ => (LabNameCategory::TraceFact, None),
            };
            let is_any_message = |name: &String| category == LabNameCategory::MessageType && name == "*";
            names.extend(name.filter(|name| !is_any_message(name)).map(|name| (category, name)));
            arguments.iter().for_each(|argument| collect_referenced_names(argument, names));
        }
        Expression::Number(_) | Expression::Span(_) | Expression::BareWords(_) => {}
    }
}
