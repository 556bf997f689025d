//! Scenario scripts. Each block of a script has commands, a `---` line and the expected output, which `UPDATE=1 cargo test` rewrites.
//!
//! A script's file name states the behaviour that it verifies. A script can use the simulator's commands, and also these:
//!
//! - `cluster WORD [PARAM=VALUE]...` starts a run, with the settings of the lab's [`ScriptConfig`] and those given.
//! - `run 300ms` advances time. `until FACT [ACTOR] [VALUE]...` advances until a matching fact is reported, for at most 20 s.
//! - `nodes` prints each node's state, `strip TITLE` prints a state panel, and `verdict` prints whether the lab's main guarantee holds.
//!   A lab can add more commands.
//!
//! A command in parentheses prints nothing. After each command, the script runs all events that are due at that moment, and
//! compares a full scan of the invariants with the monitor's reports.

use sim::lab::{InvariantMode, RunSetup};
use sim::protocol::DecisionNote;
use sim::trace::{EventKind, TraceRecorder};
use sim::view::{ClusterView, Emphasis, LogCellState, StatePanel, StatePanelBody};
use sim::{
    ActorId, EventId, Lab, MessageId, Parameters, RunPosition, Simulation, Span, Time, TimedCommand, Trace,
};
use std::collections::BTreeMap;
use std::fmt::Write;
use std::path::Path;

/// How long `run_until_fact` waits for a fact, in simulated time.
const WAIT_FOR_FACT_TIMEOUT: Span = Span::secs(20);

/// Adapts the runner of scenario scripts to one lab. A scenario script is a test file that lists commands and their expected
/// output.
#[derive(Clone, Copy)]
pub struct ScriptConfig {
    /// The lab that the scripts run.
    pub lab: &'static dyn Lab,
    /// The ID of the setting that receives the first argument of a script's `cluster` command, such as the `3` in `cluster 3`.
    pub cluster_size_parameter: &'static str,
    /// Settings that apply unless a script overrides them. They usually turn off automatic requests and random delays.
    pub default_setting_overrides: &'static [&'static str],
    /// The names of facts (protocol events) to leave out of the script's output because they are too frequent.
    pub hidden_fact_names: &'static [&'static str],
    /// Formats an actor's name, such as `n1` or `n1@3`.
    pub format_actor: fn(ActorId, &ClusterView) -> String,
    /// Runs a lab-specific command. Returns false if there is no such command.
    pub try_custom_command: fn(&mut ScriptRunner, &[&str]) -> bool,
}

impl ScriptConfig {
    /// Creates a configuration with plain actor names and no lab-specific commands. `cluster_parameter` is the setting that
    /// receives the first argument of the `cluster` command.
    pub const fn new(lab: &'static dyn Lab, cluster_parameter: &'static str) -> Self {
        fn plain_actor_name(id: ActorId, _: &ClusterView) -> String {
            id.to_string()
        }
        fn no_custom_commands(_: &mut ScriptRunner, _: &[&str]) -> bool {
            false
        }
        Self {
            lab,
            cluster_size_parameter: cluster_parameter,
            default_setting_overrides: &[],
            hidden_fact_names: &[],
            format_actor: plain_actor_name,
            try_custom_command: no_custom_commands,
        }
    }
}

/// Executes the commands of a scenario script on a simulated cluster and collects their output.
pub struct ScriptRunner {
    config: ScriptConfig,
    simulation: Box<dyn Simulation>,
    trace: Trace,
    issued_commands: Vec<TimedCommand>,
    detail_text_by_message_id: BTreeMap<MessageId, String>,
    printed_violation_count: usize,
    output: String,
    suppresses_output: bool,
    /// A number that a lab's custom commands can keep between calls, such as the message count when a command last ran. It starts
    /// at 0, and the runner itself does not use it.
    pub custom_command_scratch_counter: usize,
}

impl ScriptRunner {
    fn start_cluster(config: ScriptConfig, arguments: &[&str], suppresses_output: bool) -> Self {
        let mut parameters = Parameters::defaults(config.lab.parameters()).with_names(config.lab.names());
        parameters.set(config.cluster_size_parameter, arguments[0]).unwrap();
        for assignment in config.default_setting_overrides.iter().chain(&arguments[1..]) {
            parameters.assign(assignment).unwrap_or_else(|e| panic!("{assignment}: {e}"));
        }
        let setup = RunSetup {
            parameters,
            seed: 1,
            chaos: sim::command::chaos::ChaosLevel::None,
            end: Time::millis(600_000),
            commands: [].into(),
        };
        let mut script = Self {
            config,
            simulation: config.lab.start(setup),
            trace: Trace::default(),
            issued_commands: Vec::new(),
            detail_text_by_message_id: BTreeMap::new(),
            printed_violation_count: 0,
            output: String::new(),
            suppresses_output,
            custom_command_scratch_counter: 0,
        };
        script.print_events_until(RunPosition::end_of(Time::ZERO), |_| false);
        script
    }

    /// The trace so far.
    pub fn trace(&self) -> &Trace {
        &self.trace
    }

    /// The current state of the cluster.
    pub fn view(&self) -> ClusterView {
        self.simulation.view()
    }

    /// Runs and prints one event at a time, until `until` is reached or `is_done` returns true. Returns whether `is_done` was
    /// satisfied.
    fn print_events_until(&mut self, until: RunPosition, is_done: impl Fn(&Self) -> bool) -> bool {
        loop {
            if is_done(self) {
                return true;
            }
            let more = self.simulation.next().is_some_and(|next| RunPosition::at(next.at) <= until);
            if !more {
                self.simulation.advance(until, 1, &mut TraceRecorder::for_trace(&mut self.trace));
                return is_done(self);
            }
            self.run_next_event(until);
        }
    }

    fn run_next_event(&mut self, until: RunPosition) {
        let (event, facts) = (self.trace.events.len(), self.trace.facts.len());
        let mut notes = Vec::new();
        let mut recorder = TraceRecorder { trace: Some(&mut self.trace), notes: Some(&mut notes) };
        self.simulation.advance(until, 1, &mut recorder);
        let view = self.simulation.view();
        for happened in event..self.trace.events.len() {
            self.print_message_event(happened, &view);
        }
        self.print_notes_and_facts(facts, &notes, &view);
        for flight in &view.in_flight {
            self.detail_text_by_message_id.insert(flight.id, flight.detail.clone());
        }
    }

    /// Prints the message involved if the event at `event_index` is the delivery or the loss of a message. Prints nothing for
    /// other events, or for background traffic such as heartbeats.
    fn print_message_event(&mut self, event_index: usize, view: &ClusterView) {
        let Some(kind) = self.trace.events.get(event_index).map(|record| record.kind) else { return };
        let (EventKind::Deliver(id) | EventKind::Lost(id)) = kind else { return };
        let Some(arrow) = self.trace.timeline.arrow(id) else { return };
        let detail = self.detail_text_by_message_id.remove(&id).unwrap_or_default();
        if arrow.routine {
            return;
        }
        let lost = matches!(kind, EventKind::Lost(_));
        let way = if lost { '⇥' } else { '→' };
        let from = (self.config.format_actor)(arrow.from, view);
        let end = if lost { format!("   {}", arrow.end.description()) } else { String::new() };
        self.print_line(&format!("{from} {way} {}", arrow.to), &format!("{detail}{end}"));
    }

    fn print_notes_and_facts(&mut self, first_fact_index: usize, notes: &[DecisionNote], view: &ClusterView) {
        for note in notes {
            self.print_line(&(self.config.format_actor)(note.actor, view), &note.text);
        }
        let new: Vec<(String, String)> = self
            .trace
            .facts
            .range(first_fact_index..)
            .filter(|fact| !self.config.hidden_fact_names.contains(&fact.name))
            .map(|fact| ((self.config.format_actor)(fact.actor, view), fact.sentence.to_string()))
            .collect();
        for (label, sentence) in new {
            self.print_line(&label, &sentence);
        }
        let broken: Vec<String> = self.trace.violations[self.printed_violation_count..]
            .iter()
            .map(|violation| {
                format!("{}: {}", self.config.lab.invariants()[violation.invariant].name, violation.sentence)
            })
            .collect();
        self.printed_violation_count = self.trace.violations.len();
        broken.iter().for_each(|text| self.print_line("broken", text));
    }

    /// Appends `label`, padded to a column, and `text` as one line of the script's output, unless output is suppressed.
    pub fn print_line(&mut self, label: &str, text: &str) {
        if !self.suppresses_output {
            let _ = writeln!(self.output, "{label:<11} {text}");
        }
    }

    fn now(&self) -> Time {
        self.simulation.moment().at
    }

    /// Runs one command of a script.
    pub fn run_command(&mut self, line: &str) {
        let words: Vec<&str> = line.split_whitespace().collect();
        match &words[..] {
            ["run", span] => {
                let until = self.now() + span.parse::<Span>().unwrap();
                self.print_events_until(RunPosition::end_of(until), |_| false);
            }
            ["until", fact, rest @ ..] => self.run_until_fact(fact, rest),
            ["nodes"] => self.print_nodes(),
            ["strip", title @ ..] => self.print_state_panel(&title.join(" ")),
            ["verdict"] => {
                let verdict = crate::run_helpers::main_guarantee_verdict_text(
                    &*self.simulation,
                    self.config.lab,
                    &self.trace,
                );
                self.print_line("history", &verdict);
            }
            words if (self.config.try_custom_command)(self, words) => {}
            _ => self.run_simulator_command(line),
        }
        self.print_unreported_violations();
    }

    /// Runs a simulator command at the current moment.
    fn run_simulator_command(&mut self, line: &str) {
        let command = sim::command::parse_command(line).unwrap_or_else(|e| panic!("{line}: {e}"));
        let lab = self.config.lab;
        lab.check(&command, self.simulation.parameters()).unwrap_or_else(|e| panic!("{line}: {e}"));
        let at = self.simulation.hand_moment();
        self.issued_commands.push(TimedCommand::new(at, command));
        self.simulation.set_commands(self.issued_commands.clone().into());
        let marks = self.trace.timeline.marks.len();
        self.print_events_until(RunPosition::end_of(at.at), |_| false);
        if self.trace.timeline.marks.get(marks).is_some_and(|mark| mark.nothing_to_do) {
            self.print_line("", "nothing to do");
        }
    }

    /// Runs the simulation until an actor reports a matching fact (protocol event) named `fact_name`. `actor_and_values` is an
    /// optional filter: the reporting actor, followed by values that the fact must contain. Gives up and prints a message after
    /// `WAIT_FOR_FACT_TIMEOUT`.
    pub fn run_until_fact(&mut self, fact_name: &str, actor_and_values: &[&str]) {
        let from = EventId(self.trace.events.len() as u64);
        let found = |script: &Self| {
            let new = script.trace.facts.iter().rev().take_while(|fact| fact.event >= from);
            new.filter(|fact| fact.name == fact_name).any(|fact| {
                let mut words = actor_and_values.iter().copied();
                let actor = words.next().is_none_or(|actor| fact.actor.to_string() == actor);
                actor && words.all(|word| fact.values.iter().any(|value| value.to_string() == word))
            })
        };
        let limit = self.now() + WAIT_FOR_FACT_TIMEOUT;
        if !self.print_events_until(RunPosition::end_of(limit), found) {
            self.print_line(
                "",
                &format!("no {fact_name} {} within {WAIT_FOR_FACT_TIMEOUT}", actor_and_values.join(" ")),
            );
        }
    }

    fn print_nodes(&mut self) {
        let view = self.simulation.view();
        for actor in view.actors.iter().filter(|actor| actor.id.is_node()) {
            let stale = if actor.stale { ", stale" } else { "" };
            let line = format!("{}{stale}; {}", actor.headline, actor.subline);
            self.print_line(&actor.id.to_string(), line.trim_end_matches("; "));
        }
    }

    /// Prints the state panel titled `title` as text. Highlighted table entries are marked with `*`.
    fn print_state_panel(&mut self, title: &str) {
        let view = self.simulation.view();
        let Some(StatePanel { body, .. }) = view.state_panels.iter().find(|strip| strip.title == title)
        else {
            panic!("there is no strip “{title}”")
        };
        match body {
            StatePanelBody::Cells(rows) => {
                for row in rows {
                    let cells = row.cells.iter().map(|cell| {
                        let mark = if cell.state == LogCellState::Written { "~" } else { "" };
                        format!("{}{mark}", cell.text)
                    });
                    self.print_line(&row.actor.to_string(), &cells.collect::<Vec<_>>().join(" | "));
                }
            }
            StatePanelBody::Table(table) => {
                for row in &table.rows {
                    let entries = table.columns.iter().zip(&row.entries).filter(|(_, e)| !e.text.is_empty());
                    let entries = entries.map(|(column, entry)| {
                        let mark = if entry.tone == Emphasis::InTransition { "*" } else { "" };
                        format!("{column} {}{mark}", entry.text)
                    });
                    self.print_line(&row.name, &entries.collect::<Vec<_>>().join(" | "));
                }
            }
            StatePanelBody::Gauges(gauges) => {
                for gauge in gauges {
                    let expected = gauge.expected.map_or_else(String::new, |much| format!(" of {much}"));
                    self.print_line(
                        "",
                        &format!("{} {}{expected}: {}", gauge.name, gauge.value, gauge.detail),
                    );
                }
            }
            other => self.print_line("", &format!("{other:?}")),
        }
    }

    /// Scans the cluster's current state for invariant violations, and prints those that the lab's incremental monitor has not
    /// reported.
    fn print_unreported_violations(&mut self) {
        let reported: Vec<usize> = self.trace.violations.iter().map(|v| v.invariant).collect();
        for (name, sentence) in self.simulation.scan() {
            let known = reported.iter().any(|at| self.config.lab.invariants()[*at].name == name);
            if !known {
                let _ = writeln!(self.output, "differs     only the scan sees: {name}: {sentence}");
            }
        }
    }
}

/// Runs the scenario script `text`, and returns a copy of it in which each block's expected output is replaced by the actual
/// output.
pub fn run_script_and_fill_outputs(config: ScriptConfig, text: &str) -> String {
    let mut script: Option<ScriptRunner> = None;
    let mut result = String::new();
    for block in text.split("\n\n") {
        let (input, _) = block.split_once("\n---").unwrap_or((block, ""));
        let mut prints = false;
        for line in input.lines().map(str::trim_end).filter(|line| !line.is_empty() && !line.starts_with('#'))
        {
            let (silent, commands) = match line.strip_prefix('(').and_then(|l| l.strip_suffix(')')) {
                Some(inner) => (true, inner),
                None => (false, line),
            };
            prints |= !silent;
            for command in commands.split(';').map(str::trim) {
                let words: Vec<&str> = command.split_whitespace().collect();
                match (&words[..], &mut script) {
                    (["cluster", rest @ ..], _) => {
                        script = Some(ScriptRunner::start_cluster(config, rest, silent))
                    }
                    (_, Some(script)) => {
                        script.suppresses_output = silent;
                        script.run_command(command);
                    }
                    (_, None) => panic!("a script begins with a cluster, not with “{command}”"),
                }
            }
        }
        result.push_str(input.trim_end());
        result.push('\n');
        if let (true, Some(script)) = (prints, &mut script) {
            let _ = writeln!(result, "---\n{}", std::mem::take(&mut script.output));
        } else {
            result.push('\n');
        }
    }
    result.trim_end().to_owned() + "\n"
}

/// Asserts that a folder has at least `min_script_count` scripts, and that each gives its expected output. `UPDATE=1` rewrites the output.
pub fn assert_script_outputs_match(config: ScriptConfig, folder: &Path, min_script_count: usize) {
    let mut files: Vec<_> = std::fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path()).collect();
    files.sort();
    assert!(files.len() >= min_script_count, "scripts are missing in {}", folder.display());
    let mut mismatches = Vec::new();
    for file in files {
        let text = std::fs::read_to_string(&file).unwrap();
        let now = run_script_and_fill_outputs(config, &text);
        if now == text {
            continue;
        }
        if std::env::var_os("UPDATE").is_some() {
            std::fs::write(&file, now).unwrap();
        } else {
            let differs = text.lines().zip(now.lines()).position(|(old, new)| old != new);
            let at = differs.unwrap_or(text.lines().count().min(now.lines().count()));
            let line = |text: &str| text.lines().nth(at).unwrap_or("(the end)").to_owned();
            let name = file.file_name().unwrap().to_string_lossy().into_owned();
            mismatches.push(format!("{name}:{}\n  was {}\n  is  {}", at + 1, line(&text), line(&now)));
        }
    }
    assert!(mismatches.is_empty(), "look, and then UPDATE=1:\n{}", mismatches.join("\n"));
    assert!(config.lab.invariants().iter().any(|invariant| invariant.mode == InvariantMode::Always));
}
