//! Samples the text that a lab generates, and checks it against two files in the `text` folder of its [`GoldenFilesFolder`].
//!
//! - `LAB.txt` has examples of every kind of sentence, with real values, so that a reviewer can read them. `UPDATE=1` rewrites it.
//! - `LAB.goals.txt` has examples of the texts that goals can match, in their released wording: field values, table entries, the
//!   values of facts and the labels of operations. Each must still occur, unchanged or through the table of former names. Write this
//!   file with `RECORD_GOALS=1` only for a new lab or a new revision. That keeps the examples that still occur.
//!
//! The sample has one run per pothole, switch and choice.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write;

use run::Run;
use sim::command::chaos::ChaosLevel;
use sim::command::{self, Command};
use sim::lab::parameter::ParameterKind as SettingKind;
use sim::names::{DisplayNames, NameKind};
use sim::trace::TraceRecorder;
use sim::trace::timeline_data::Value;
use sim::view::{ActorView, StatePanel, StatePanelBody};
use sim::{ClusterView, Lab, RunPosition, Span, Time, Trace};

use crate::golden_files::{GoldenFilesFolder, is_golden_update_requested};
use crate::run_helpers::high_chaos_run;

/// How many times during a run the test collects the text that the app would display for the cluster's state.
const CLUSTER_VIEWS_SAMPLED_PER_RUN: u64 = 30;
/// The number of events at the start of each run from which text is sampled. A run with a planted bug continues past this limit,
/// but only to collect the descriptions of violations.
const MAX_EVENTS_PER_RUN: u64 = 6_000;
/// The maximum number of differently worded example sentences kept for one source, such as a fact, message or field.
const MAX_EXAMPLES_PER_TEXT_SOURCE: usize = 6;
/// The maximum number of differently worded examples per source, such as a field or a table column, in `LAB.goals.txt`. That file
/// lists texts that a lesson may match to detect that its goal was reached.
const MAX_GOAL_TEXTS_PER_SOURCE: usize = 12;

/// Checks the user-visible text that the lab generates in sample runs. Asserts that its display names are valid and that its
/// sentences match the golden file. Also asserts that it still generates every recorded text that a lesson may match to detect
/// that its goal was reached.
pub fn check_generated_text(lab: &'static dyn Lab, golden_folder: GoldenFilesFolder) {
    let mut sample = LabTextSample::default();
    runs_for_text_sampling(lab, golden_folder).iter().for_each(|run| sample.add_run(run));
    let id = lab.about().id;
    let (sentences, goals) = (format!("text/{id}.txt"), format!("text/{id}.goals.txt"));
    let current = sample.sentence_examples.to_golden_file_text();
    if is_golden_update_requested() {
        golden_folder.write(&sentences, &current);
    }
    if std::env::var_os("RECORD_GOALS").is_some() {
        let recorded = golden_folder.read(&goals).unwrap_or_default();
        golden_folder.write(&goals, &sample.refreshed_goal_texts(lab.names(), &recorded));
    }
    let mut problems =
        crate::names::find_display_name_problems(lab, lab.names(), &sample.observed_display_name_ids);
    if golden_folder.read(&sentences).unwrap_or_default() != current {
        let path = golden_folder.path(&sentences);
        problems.push(format!("the sentences changed: run with UPDATE=1 and read {}", path.display()));
    }
    let goals = golden_folder.read(&goals).expect("a new lab needs one run with RECORD_GOALS=1");
    problems.extend(sample.find_lost_lesson_goal_texts(lab.names(), &goals));
    assert!(problems.is_empty(), "{}", problems.join("\n"));
}

fn runs_for_text_sampling(lab: &'static dyn Lab, golden_folder: GoldenFilesFolder) -> Vec<Run> {
    let short = |seed, assignment: Option<String>| {
        let mut run = high_chaos_run(lab).with_seed(seed);
        run.end = Time::millis(12_000);
        if let Some(assignment) = assignment {
            run.parameters.assign(&assignment).unwrap();
        }
        run
    };
    let mut healthy = short(1, None);
    (healthy.chaos, healthy.end) = (ChaosLevel::None, Time::millis(4_000));
    let mut runs = vec![healthy, short(1, None), short(2, None), short(3, None)];
    for (seed, setting) in (4..).zip(lab.parameters().iter().filter(|setting| !setting.pothole)) {
        let values = match setting.kind {
            SettingKind::Choice(words) => words,
            SettingKind::Switch if setting.id != "load" => &["on", "off"],
            _ => &[],
        };
        let others = values.iter().filter(|value| **value != setting.format_value(setting.default));
        runs.extend(others.map(|value| short(seed, Some(format!("{}={value}", setting.id)))));
    }
    for pothole in lab.potholes() {
        let mut run =
            high_chaos_run(lab).with_seed(golden_folder.read_bug_triggering_seed(lab, pothole).unwrap_or(0));
        run.parameters.assign(pothole.set).unwrap();
        runs.push(run);
    }
    runs
}

/// Examples of a lab's generated text, grouped by source. A source says where the text appeared: `field lock` is the state field
/// named `lock`. Of several texts that differ only in numbers, actor names or values generated by clients, only the first is
/// kept.
#[derive(Default)]
struct TextExamplesBySource(BTreeMap<String, TextExamples>);

#[derive(Default)]
struct TextExamples {
    by_template: BTreeMap<String, String>,
    /// Most texts recur word for word, and recognising one is much cheaper than finding its template again.
    seen: BTreeSet<String>,
    /// Most of the others differ only in their numbers.
    seen_without_numbers: BTreeSet<Vec<u8>>,
}

impl TextExamplesBySource {
    fn add(&mut self, source: &str, text: &str, limit: usize) {
        let examples = self.0.entry(source.to_owned()).or_default();
        if !text.is_empty()
            && examples.by_template.len() < limit
            && examples.seen.insert(text.to_owned())
            && examples.seen_without_numbers.insert(mask_numbers(text))
        {
            examples.by_template.entry(text_template_key(text)).or_insert_with(|| text.replace('\n', " "));
        }
    }

    fn to_golden_file_text(&self) -> String {
        let mut out = String::new();
        for (source, examples) in &self.0 {
            examples.by_template.values().for_each(|text| writeln!(out, "{source}\t{text}").unwrap());
        }
        out
    }
}

/// Replaces each run of digits with one zero, which does not change the text's template.
fn mask_numbers(text: &str) -> Vec<u8> {
    let mut masked = Vec::with_capacity(text.len());
    for &byte in text.as_bytes() {
        match byte {
            b'0'..=b'9' if masked.last() == Some(&b'0') => {}
            b'0'..=b'9' => masked.push(b'0'),
            _ => masked.push(byte),
        }
    }
    masked
}

/// Reduces a text to its distinct words in sorted order, without numbers, actor names or sample values, so that two texts from
/// the same template compare equal.
fn text_template_key(text: &str) -> String {
    thread_local! {
        static GENERATED_CLIENT_VALUES: BTreeSet<String> = (0..24).map(|at| sim::client::unique_value(at).to_string()).collect();
    }
    let is_value = |word: &str| {
        word.len() < 2
            || word == "ms"
            || word.contains(char::is_numeric)
            || GENERATED_CLIENT_VALUES.with(|values| values.contains(word))
    };
    let words = text.split(|c: char| !c.is_alphanumeric()).filter(|word| !is_value(word));
    words.collect::<BTreeSet<_>>().into_iter().collect::<Vec<_>>().join(" ")
}

#[derive(Default)]
struct LabTextSample {
    sentence_examples: TextExamplesBySource,
    /// The sources and texts of `all_goal_texts`, in the order in which they first occurred.
    goal_texts_in_order: Vec<(String, String)>,
    /// Every text from the sample runs that a lesson may match to detect that its goal was reached. The key says where the text
    /// appeared: `field lock` is the state field named `lock`.
    all_goal_texts: BTreeMap<String, BTreeSet<String>>,
    /// The kind and ID of each fact, message, role, field and state panel seen in the sample runs. They are checked against the
    /// lab's display names.
    observed_display_name_ids: BTreeSet<(NameKind, String)>,
}

impl LabTextSample {
    fn add_run(&mut self, run: &Run) {
        let lab = run.lab();
        let mut running = lab.start(run.simulator_setup());
        let (mut trace, mut notes) = (Trace::default(), Vec::new());
        for step in 1..=CLUSTER_VIEWS_SAMPLED_PER_RUN {
            // The offset keeps the views out of phase with periodic timers.
            let until =
                Time::ZERO + Span(run.end.0 / CLUSTER_VIEWS_SAMPLED_PER_RUN * step - step * 1_700_000);
            let budget = MAX_EVENTS_PER_RUN.saturating_sub(running.events().0);
            let mut recorder = TraceRecorder { trace: Some(&mut trace), notes: Some(&mut notes) };
            running.advance(RunPosition::end_of(until), budget, &mut recorder);
            self.add_view(&running.view());
            if budget == 0 {
                break;
            }
        }
        self.add_trace(lab, &trace);
        for note in &notes {
            self.sentence_examples.add("note", &note.text, usize::MAX);
        }
        let has_pothole = lab.potholes().iter().any(|pothole| run.parameters.get_switch(pothole.id));
        if has_pothole {
            running.advance(
                RunPosition::end_of(run.end),
                u64::MAX,
                &mut TraceRecorder::for_trace(&mut trace),
            );
        }
        for violation in &trace.violations {
            self.add_sentence(
                &format!("violation {}", lab.invariants()[violation.invariant].name),
                &violation.sentence,
            );
        }
    }

    fn add_sentence(&mut self, source: &str, text: &str) {
        self.sentence_examples.add(source, text, MAX_EXAMPLES_PER_TEXT_SOURCE);
    }

    fn add_lesson_goal_text(&mut self, source: &str, text: &str) {
        if self.all_goal_texts.entry(source.to_owned()).or_default().insert(text.replace('\n', " ")) {
            self.goal_texts_in_order.push((source.to_owned(), text.to_owned()));
        }
    }

    fn record_observed_display_id(&mut self, kind: NameKind, id: &str) {
        self.observed_display_name_ids.insert((kind, id.to_owned()));
    }

    fn add_trace(&mut self, lab: &dyn Lab, trace: &Trace) {
        for fact in &trace.facts {
            self.record_observed_display_id(NameKind::Fact, fact.name);
            self.add_sentence(&format!("fact {}", fact.name), &fact.sentence);
            for value in fact.values.iter().filter(|value| matches!(value, Value::Text(_) | Value::List(_))) {
                self.add_lesson_goal_text(&format!("fact {}", fact.name), &value.to_string());
            }
        }
        trace.timeline.kinds.iter().for_each(|kind| self.record_observed_display_id(NameKind::Message, kind));
        for operation in &trace.timeline.operations {
            let source = format!("operation {}", operation.function);
            self.add_sentence(&source, &operation.result_label());
            self.add_lesson_goal_text(&source, &operation.label);
            if let Some(Ok(command)) = lab.by_hand(operation).map(|text| command::parse_command(&text)) {
                self.add_command(lab, &command);
            }
        }
        let commands = trace.timeline.marks.iter().filter_map(|mark| mark.command.as_ref());
        commands.for_each(|command| self.add_command(lab, command));
    }

    fn add_command(&mut self, lab: &dyn Lab, command: &Command) {
        if let Command::LabCommand { verb, .. } = command {
            self.add_sentence(&format!("command {verb}"), &lab.names().describe_command(command));
        }
    }

    fn add_view(&mut self, view: &ClusterView) {
        view.actors.iter().for_each(|actor| self.add_actor(actor));
        view.state_panels.iter().for_each(|strip| self.add_state_panel(strip));
        for flight in &view.in_flight {
            self.add_sentence(
                &format!("message {}", flight.kind),
                &format!("{} | {}", flight.label, flight.detail),
            );
        }
    }

    fn add_actor(&mut self, actor: &ActorView) {
        let role = actor.role.map_or("down", |role| role.label);
        if actor.role.is_some() {
            self.record_observed_display_id(NameKind::Role, role);
            self.add_lesson_goal_text("role", role);
        }
        for (part, text) in
            [("headline", &actor.headline), ("subline", &actor.subline), ("badge", &actor.badge)]
        {
            self.add_sentence(&format!("{part} {role}"), text);
        }
        if let Some((request, state)) = &actor.waiting {
            self.add_sentence("waiting", &format!("{request} | {state}"));
        }
        for field in &actor.fields {
            self.record_observed_display_id(NameKind::Field, field.id);
            self.add_sentence(&format!("field {}", field.id), &format!("{}: {}", field.name, field.value));
            self.add_lesson_goal_text(&format!("field {}", field.id), &field.value);
        }
    }

    fn add_state_panel(&mut self, panel: &StatePanel) {
        let source = format!("strip {}", panel.title);
        self.record_observed_display_id(NameKind::StatePanel, panel.title);
        self.add_lesson_goal_text("strip", panel.title);
        self.add_sentence(&format!("{source}, legend"), panel.legend);
        match &panel.body {
            StatePanelBody::Cells(rows) => {
                rows.iter()
                    .flat_map(|row| &row.cells)
                    .for_each(|cell| self.add_lesson_goal_text(&source, &cell.text));
            }
            StatePanelBody::Table(table) => {
                self.add_sentence(&format!("{source}, columns"), &table.columns.join(" | "));
                for (at, column) in table.columns.iter().enumerate() {
                    let column_source = format!("{source}, column {}", (at + 1).min(4));
                    for (row, entry) in table.rows.iter().filter_map(|row| Some((row, row.entries.get(at)?)))
                    {
                        self.add_sentence(
                            &column_source,
                            &format!("{} | {} | {}", row.name, entry.text, entry.detail),
                        );
                        if row.actor.is_some() {
                            self.add_lesson_goal_text(&format!("{source}, columns"), column);
                            self.add_lesson_goal_text(&column_source, &entry.text);
                        }
                    }
                }
            }
            StatePanelBody::Bars(bars) => {
                bars.bars
                    .iter()
                    .for_each(|bar| self.add_sentence(&source, &format!("{} | {}", bar.name, bar.detail)));
            }
            StatePanelBody::Gauges(gauges) => {
                gauges.iter().for_each(|gauge| {
                    self.add_sentence(&source, &format!("{} | {}", gauge.name, gauge.detail))
                });
            }
            StatePanelBody::Ring(_) | StatePanelBody::Scale(_) => {}
        }
    }

    fn generates(&self, names: DisplayNames, source: &str, old: &str) -> bool {
        self.all_goal_texts.get(source).is_some_and(|texts| {
            texts.contains(old) || texts.iter().any(|text| names.are_equal_ignoring_rewording(old, text))
        })
    }

    /// Returns the new content of `LAB.goals.txt`. Recorded examples that still occur keep their released wording, so that the
    /// former wordings stay tested. Only the sources that are left with no example are sampled again.
    fn refreshed_goal_texts(&self, names: DisplayNames, recorded: &str) -> String {
        let mut examples = TextExamplesBySource::default();
        for (source, old) in recorded.lines().filter_map(|line| line.split_once('\t')) {
            if self.generates(names, source, old) {
                examples.add(source, old, usize::MAX);
            }
        }
        let mut sampled = TextExamplesBySource::default();
        for (source, text) in &self.goal_texts_in_order {
            if !text_template_key(text).is_empty() {
                sampled.add(source, text, MAX_GOAL_TEXTS_PER_SOURCE);
            }
        }
        for (source, texts) in sampled.0 {
            examples.0.entry(source).or_insert(texts);
        }
        examples.to_golden_file_text()
    }

    /// Returns an error message for each text in `recorded` that the lab no longer generates. `recorded` is the content of
    /// `LAB.goals.txt`, which lists texts that a lesson may match to detect that its goal was reached. A text still counts as
    /// generated if `names` lists it as reworded to one that is.
    fn find_lost_lesson_goal_texts(&self, names: DisplayNames, recorded: &str) -> Vec<String> {
        let is_lost = |(source, old): &(&str, &str)| !self.generates(names, source, old);
        let lost = recorded.lines().filter_map(|line| line.split_once('\t')).filter(is_lost);
        lost.map(|(source, old)| {
            format!("a goal can no longer match “{old}” in {source}: keep it, or add its former wording to former.tsv")
        })
        .collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_goal_text_is_lost_unless_it_occurs_in_some_wording_in_the_same_place() {
        const REWORDED: DisplayNames = DisplayNames::new(&[]).of_lab("lock");
        let mut sample = LabTextSample::default();
        sample.add_lesson_goal_text("field lock", "token 1");
        sample.add_lesson_goal_text("field holder", "free");
        let lost = |names, recorded| sample.find_lost_lesson_goal_texts(names, recorded);
        assert_eq!(lost(REWORDED, "field lock\tlock 1\nfield holder\tfree\n"), [""; 0]);
        assert_eq!(
            lost(DisplayNames::WITHOUT_LAB_SPECIFIC_NAMES, "field lock\tlock 1\nfield holder\tfree\n"),
            [
                "a goal can no longer match “lock 1” in field lock: keep it, or add its former wording to former.tsv"
            ]
        );
        for recorded in ["field lock\tlock 2", "field lock\tfree", "field gone\tfree"] {
            assert_eq!(lost(REWORDED, recorded).len(), 1, "{recorded}");
        }
    }
}
