//! Reads an algorithm's definition: a header of `key: value` lines, followed by a rule card unless an assignment brings it.

use super::assumptions::{self, Assumptions};
use super::history::History;
use super::{Algorithm, FAMILY, Files, OWN_LAB_ID};
use crate::actors::groups::{GroupPlan, icon_named};
use crate::checks::invariants::Invariant::ElectionSafety;
use crate::display::names::DISPLAY_NAMES;
use crate::settings::Settings;
use sim::client::parse_node;
use sim::kit::capitalized;
use sim::lab::parameter::ParameterKind;
use sim::lab::{Invariant, InvariantMode, Pothole};
use sim::names::{DisplayNames, Name, NameKind};
use sim::prelude::*;
use sim::rules::RuleCard;
use sim::{Lab, Parameter, ProgramSource};

/// The settings of the `yours` lab that every algorithm shows.
const SHARED_SETTINGS: [&str; 10] = [
    "nodes",
    "clients",
    "latency_min",
    "latency_max",
    "load",
    "think_time",
    "timeout",
    "convergence_time",
    "request_mix",
    "vary_nodes",
];
/// Those that an assignment's lab shows as well.
const TASK_SETTINGS: [&str; 3] = ["sync_min", "sync_max", ELECTION_SAFETY];
pub(super) const ELECTION_SAFETY: &str = "election_safety";
/// The faults of an assignment's lab that lists none.
const USUAL_FAULTS: &str = "crash, partition, one-way-partition, loss, duplication, reordering, delay, pause";
/// The limit of the `yours` lab.
const MAX_NODES: i64 = 25;
/// The guarantees of the `yours` lab that every algorithm has. The first two keep their indices, and the algorithm's own follow.
pub(super) const SHARED_GUARANTEES: [&str; 3] = ["no-program-errors", "valid-responses", OWN_INVARIANTS];
pub(super) const OWN_INVARIANTS: &str = "own-invariants";

const FAULTS: [(&str, FaultClass); 11] = [
    ("crash", FaultClass::Crash),
    ("partition", FaultClass::Partition),
    ("one-way-partition", FaultClass::OneWayPartition),
    ("loss", FaultClass::Loss),
    ("duplication", FaultClass::Duplication),
    ("reordering", FaultClass::Reordering),
    ("delay", FaultClass::Delay),
    ("pause", FaultClass::Pause),
    ("slow-node", FaultClass::SlowNode),
    ("clock-step", FaultClass::ClockStep),
    ("slow-disk", FaultClass::SlowDisk),
];

type Text = &'static str;
/// What is wrong with a definition, and on which line.
type Mistake = (Option<u32>, String);
/// A further check of a header, after a line with this key has been read.
type LineCheck = fn(&str, &Header) -> Result<(), String>;

#[derive(Default)]
pub(super) struct Header {
    pub assumptions: Assumptions,
    pub guarantees: Vec<Guarantee>,
    pub bugs: Vec<Bug>,
    pub requests: Vec<RequestForm>,
    /// The nodes that c1, c2 and so on talk to, if they are not n1, n2 and so on.
    pub contacts: Vec<ActorId>,
    /// The group whose members are the contacts.
    pub contact_group: Option<Text>,
    pub groups: GroupPlan,
    /// The faults that a search tries first.
    pub scripts: Vec<Vec<sim::TimedCommand>>,
    pub roster: Roster,
    /// Whether each node talks only to the next.
    pub is_ring: bool,
    pub layout: ClusterLayout,
    /// What the requests mean, if the consistency checkers can read their history.
    pub history: Option<History>,
    /// The most clients that a search may use, if that is more than the default.
    pub max_clients: Option<u16>,
    /// The text of the scope in which every order is checked by default.
    pub scope: Option<Text>,
    node_range: Option<(i64, i64)>,
    /// The IDs of the settings of the `yours` lab that this one shows.
    pub shared_settings: Vec<Text>,
    pub settings: Vec<Parameter>,
    invariants: Vec<Invariant>,
    names: Vec<Name>,
}

pub(super) struct Guarantee {
    pub id: Text,
    pub is_liveness: bool,
    /// Whether the consistency checkers decide it, instead of the workload.
    pub is_of_history: bool,
    /// The `SETTING=VALUE` that it needs.
    pub condition: Option<Text>,
}

pub(super) struct Bug {
    pub pothole: Pothole,
    /// What a node does when the bug strikes, without the subject.
    pub strike: Text,
}

pub(super) struct RequestForm {
    pub spec: CommandSpec,
    /// The names of the arguments. If the last ends in `...`, it takes all remaining words.
    pub fields: Vec<Text>,
    pub example: Vec<Text>,
    /// Whether the request stays out of the history.
    pub is_admin: bool,
}

pub(super) fn parse(files: Files) -> Result<Algorithm, String> {
    let (head, card_text) = (files.definition.trim_start_matches('\u{feff}').strip_prefix("---"))
        .and_then(|text| text.split_once("\n---"))
        .ok_or("the file must begin with a header between two lines of “---”")?;
    let card_text = card_text.trim_start();
    let card = RuleCard::parse(card_text).map_err(|error| error.to_string())?;
    let (id, source) = (card.lab_id.clone().leak(), card.cited_document.clone().leak());
    let mut about = LabDescription { id, source, family: FAMILY, revision: 1, ..LabDescription::EMPTY };
    let mut header = Header { shared_settings: SHARED_SETTINGS.into(), ..Header::default() };
    let base = header.read(head, &mut about, |_, _| Ok(())).map_err(|(line, error)| match line {
        Some(line) => format!("line {line}: {error}"),
        None => error,
    })?;
    if [about.title, about.subtitle, about.summary].contains(&"") || header.guarantees.is_empty() {
        return Err("the header needs a title, a subtitle, a summary and at least one guarantee".to_owned());
    }
    Ok(Algorithm { card_text, ..header.into_algorithm(files, about, base, Some(card))? })
}

/// Reads the definition of an assignment's lab, which is a bare header. `whole_text` also has the workload.
pub(super) fn parse_own(whole_text: Text, files: Files, check: LineCheck) -> Result<Algorithm, Mistake> {
    let mut about = LabDescription {
        id: OWN_LAB_ID,
        title: "An assignment's lab",
        subtitle: "your program, with the assignment's workload",
        summary: "The nodes run your program. The assignment decides what the clients send, and which guarantees must hold.",
        family: "yours",
        revision: 1,
        ..LabDescription::EMPTY
    };
    let shared_settings = [&SHARED_SETTINGS[..], &TASK_SETTINGS[..]].concat();
    let mut header = Header { shared_settings, ..Header::default() };
    let without_line = |error: String| (None, error);
    header.assumptions.faults = faults(USUAL_FAULTS).map_err(without_line)?;
    let base = header.read(files.definition, &mut about, check)?;
    let algorithm = header.into_algorithm(files, about, base, None).map_err(without_line)?;
    // That card's rules are the handlers of any program.
    Ok(Algorithm { card_text: crate::LAB.card(), own_text: Some(whole_text), ..algorithm })
}

impl Header {
    /// Reads all lines. Returns the values of the `yours` lab's parameters.
    fn read(
        &mut self,
        text: Text,
        about: &mut LabDescription,
        check: LineCheck,
    ) -> Result<Parameters, Mistake> {
        let mut base = Parameters::defaults(Settings::PARAMETERS)
            .with_names(DisplayNames::new(DISPLAY_NAMES).of_lab("yours"));
        assign(&mut base, "workload=echo services=off read_all_nodes=off language=python")
            .map_err(|error| (None, error))?;
        let lines = (1u32..).zip(text.lines().map(str::trim));
        // The history decides how guarantees and requests are read, and the groups give the default number of nodes.
        let (first, rest): (Vec<_>, Vec<_>) = lines
            .filter(|(_, line)| !line.is_empty() && !line.starts_with('#'))
            .partition(|(_, line)| line.starts_with("history:") || line.starts_with("group:"));
        for (number, line) in first.into_iter().chain(rest) {
            let on_line = |error: String| (Some(number), error);
            let (key, value) =
                line.split_once(':').ok_or_else(|| on_line("expected “key: value”".to_owned()))?;
            self.read_line(key, value.trim(), about, &mut base).map_err(on_line)?;
            check(key, self).map_err(on_line)?;
        }
        if let Some(history) = self.history.filter(|_| self.requests.iter().all(|form| form.is_admin)) {
            for &request in history.usual_requests() {
                self.read_request(request, false)
                    .and_then(|()| check("request", self))
                    .map_err(|error| (None, error))?;
            }
            self.requests.rotate_right(history.usual_requests().len());
        }
        about.model = self.history.map_or("", History::model);
        Ok(base)
    }

    fn into_algorithm(
        self,
        files: Files,
        about: LabDescription,
        base: Parameters,
        card: Option<RuleCard>,
    ) -> Result<Algorithm, String> {
        let parameters: &[Parameter] = self.parameters(&base, card.as_ref())?.leak();
        for condition in self.guarantees.iter().filter_map(|it| it.condition) {
            assign(&mut Parameters::defaults(parameters), condition)?;
        }
        let all = crate::UserProgramProtocol::invariants();
        let shared = all.iter().filter(|it| SHARED_GUARANTEES.contains(&it.name));
        let elections = all.iter().filter(|it| self.has_election_guarantee(it.name));
        let own = Vec::from_iter(self.invariants.iter().chain(elections).copied());
        Ok(Algorithm {
            about: Box::leak(Box::new(about)),
            files,
            own_text: None,
            card_text: "",
            card: card.unwrap_or_default(),
            program: ProgramSource::new(files.program),
            workload: ProgramSource::new(files.workload),
            base,
            parameters,
            potholes: Vec::from_iter(self.bugs.iter().map(|bug| bug.pothole)).leak(),
            invariants: Vec::from_iter(shared.chain(&own).copied()).leak(),
            only_claimed: Vec::from_iter(own.iter().map(|it| it.name).chain([OWN_INVARIANTS])).leak(),
            verbs: Vec::from_iter(self.requests.iter().map(|form| form.spec)).leak(),
            names: self.all_names().leak(),
            header: self,
        })
    }

    /// Whether `id` is that of election safety, and the lab has the setting that asks for it. A guarantee of the lab's
    /// own may have the same ID, and then takes its place.
    pub(super) fn has_election_guarantee(&self, id: &str) -> bool {
        id == ElectionSafety.name()
            && self.shared_settings.contains(&ELECTION_SAFETY)
            && self.guarantees.iter().all(|own| own.id != id)
    }

    fn read_line(
        &mut self,
        key: &str,
        value: Text,
        about: &mut LabDescription,
        base: &mut Parameters,
    ) -> Result<(), String> {
        match key {
            "title" => about.title = value,
            "subtitle" => about.subtitle = value,
            "summary" => about.summary = value,
            "lesson" => about.lesson = value,
            // Whoever supplies the files has already followed this line.
            "workload" => {}
            "history" if value == "lists" => self.history = Some(History::Lists),
            "history" => {
                base.set("workload", value).map_err(|_| {
                    format!(
                        "“{value}” should be lists, or a Maelstrom workload such as lin-kv or txn-list-append"
                    )
                })?;
                self.history = Some(History::Maelstrom(Settings::read(base).workload.workload()));
            }
            "set" => assign(base, value)?,
            "nodes" => {
                let (min, max) = range(value)?;
                if min < 1 || max > MAX_NODES {
                    return Err(format!("a cluster has 1 to {MAX_NODES} nodes"));
                }
                self.node_range = Some((min, max));
            }
            "scope" => self.scope = Some(value.parse::<sim::lab::every_order::Scope>().map(|_| value)?),
            "max_clients" => self.max_clients = Some(parsed(value)?),
            "group" => {
                self.groups.read_line(value)?;
                self.node_range = self.groups.node_range();
                assign(base, &format!("nodes={}", self.node_range.map_or(1, |(min, _)| min)))?;
            }
            "contacts" if self.groups.has(value) => self.contact_group = Some(value),
            "contacts" => self.contacts = nodes(value)?,
            "kind" => {
                let [members, name, icon] = columns(value, "NODES | name | icon")?;
                self.roster =
                    std::mem::take(&mut self.roster).with_kind(name, icon_named(icon)?, &nodes(members)?);
            }
            "links" => self.is_ring = look_up(&[("ring", true), ("mesh", false)], value)?,
            "columns" => {
                let column = |text: Text| {
                    text.split_whitespace().map(parsed::<ActorId>).collect::<Result<Vec<_>, _>>()
                };
                self.layout = ClusterLayout::Columns(value.split('|').map(column).collect::<Result<_, _>>()?);
            }
            "faults" => self.assumptions.faults = faults(value)?,
            "clocks" => self.assumptions.has_arbitrary_clocks = look_up(&[("unsynchronised", true)], value)?,
            "assume" => value.split(',').try_for_each(|text| self.read_assumption(text.trim()))?,
            "try" => {
                let commands = value.split(';').map(|text| sim::command::parse_timed_command(text.trim()));
                self.scripts
                    .push(commands.collect::<Result<Vec<_>, _>>().map_err(|error| error.to_string())?);
            }
            "request" | "admin" => self.read_request(value, key == "admin")?,
            "safety" | "liveness" => self.read_guarantee(value, key == "liveness")?,
            "setting" => self.read_setting(value)?,
            "pothole" => {
                let [id, title, breaks, strike] =
                    columns(value, "id | title | guarantees | what the node does")?;
                let (set, breaks) =
                    (format!("{id}=on").leak(), Vec::from_iter(breaks.split_whitespace()).leak());
                self.bugs.push(Bug { pothole: Pothole { id, set, title, breaks }, strike });
                self.names.push(Name::pothole(id, "Correct algorithm", title));
            }
            _ => return Err(format!("“{key}” is not a key of the header")),
        }
        Ok(())
    }

    fn read_assumption(&mut self, text: Text) -> Result<(), String> {
        let assumptions = &mut self.assumptions;
        match text.split_once(' ').unwrap_or((text, "")) {
            ("fifo", "") => assumptions.has_fifo_links = true,
            ("local-clients", "") => assumptions.has_local_clients = true,
            ("crash-stop", "") => assumptions.is_crash_stop = true,
            ("max-down", count) => assumptions.max_down = Some(parsed(count)?),
            ("crash-gap", span) => assumptions.crash_gap = Some(parsed(span)?),
            ("reliable", members) => assumptions.reliable_nodes = nodes(members)?,
            _ => {
                return Err(format!(
                    "“{text}” should be fifo, local-clients, crash-stop, max-down 1, crash-gap 2s or reliable n1"
                ));
            }
        }
        Ok(())
    }

    fn read_request(&mut self, value: Text, is_admin: bool) -> Result<(), String> {
        let [form, sentence, doc] = columns(value, "type field=example … | sentence | description")?;
        let (name, arguments) = form.split_once(' ').unwrap_or((form, ""));
        let (mut example, mut fields) = (Vec::new(), Vec::new());
        for word in arguments.split_whitespace() {
            let pair = word.split_once('=');
            fields.extend(pair.map(|(field, _)| field));
            example.push(pair.map_or(word, |(_, example)| example));
        }
        let usage = format!("{name} c1 {}", example.join(" ")).trim_end().to_owned();
        if !matches!(sim::command::parse_command(&usage), Ok(sim::command::Command::LabCommand { .. })) {
            return Err(format!(
                "“{name}” cannot be the name of a request, because it is not a free command word"
            ));
        }
        let spec = CommandSpec::request(name, format!("{usage} [to n2]").leak(), doc);
        self.requests.push(RequestForm { spec, fields, example, is_admin });
        self.names.push(Name::command(name, capitalized(&name.replace('_', " ")).leak(), sentence));
        Ok(())
    }

    fn read_guarantee(&mut self, value: Text, is_liveness: bool) -> Result<(), String> {
        let first = value.split('|').next().unwrap_or_default().trim();
        let (id, condition) = first.split_once(" if ").map_or((first, None), |(id, set)| (id, Some(set)));
        let is_of_history = first == value && self.history.is_some();
        self.guarantees.push(Guarantee { id, is_liveness, is_of_history, condition });
        if !is_of_history {
            let [_, title, violation, doc] = columns(value, "id | title | name of a violation | definition")?;
            self.invariants.push(Invariant { name: id, mode: InvariantMode::Always, doc });
            self.names.push(Name::guarantee(id, title, violation));
        }
        Ok(())
    }

    fn read_setting(&mut self, value: Text) -> Result<(), String> {
        let [id, title, values, doc] = columns(value, "id | title | values | description")?;
        let setting = match values.split_once(" in ") {
            Some((default, limits)) if default.parse::<i64>().is_ok() => {
                let (min, max) = range(limits)?;
                Parameter::integer(id, parsed(default)?, min, max, "", doc)
            }
            Some((default, limits)) => {
                let (min, max) = range(limits)?;
                Parameter::span(id, parsed(default)?, min, max, doc)
            }
            None if matches!(values, "on" | "off") => Parameter::switch(id, values == "on", doc),
            None => Parameter::choice(id, Vec::from_iter(values.split(',').map(str::trim)).leak(), doc),
        };
        self.settings.push(setting.changeable_during_run());
        self.names.push(Name::setting(id, title));
        Ok(())
    }

    /// The ID of the shared setting `id` in this lab; see [`Parameters::built_in_id`].
    fn shared_id(&self, id: Text) -> Text {
        if self.settings.iter().all(|own| own.id != id) {
            return id;
        }
        DisplayNames::new(DISPLAY_NAMES).of_lab("yours").original_id(NameKind::Setting, id)
    }

    /// The shared settings with this algorithm's defaults, then its own settings, then its potholes.
    fn parameters(&self, base: &Parameters, card: Option<&RuleCard>) -> Result<Vec<Parameter>, String> {
        let mut all = Vec::new();
        for spec in base.specs().iter().filter(|spec| self.shared_settings.contains(&spec.id)) {
            let mut spec =
                Parameter { default: base.get(spec.id).unwrap_or(spec.default), earlier: &[], ..*spec };
            let count = base.get_integer(spec.id);
            if spec.id == "nodes" {
                let (min, max) = self.node_range.unwrap_or((count, count));
                spec.kind = ParameterKind::Count { min, max };
            } else if spec.id == "clients" {
                (spec.kind, spec.doc) = (ParameterKind::Count { min: 0, max: 12 }, "The number of clients.");
            } else if spec.id == "timeout" {
                spec.doc = "How long a client waits for a response before giving up.";
            } else if spec.id == "convergence_time" {
                spec.doc = "How long the cluster has to recover from a fault before its liveness is judged.";
            }
            all.push(Parameter { id: self.shared_id(spec.id), ..spec });
        }
        let switch =
            |doc: String| Parameter::switch(assumptions::SWITCH, true, doc.leak()).changeable_during_run();
        all.extend(self.settings.iter().copied().chain(self.assumptions.describe().map(switch)));
        for Bug { pothole: Pothole { id, breaks, .. }, strike } in &self.bugs {
            let doc = match card {
                None => &*format!("A node {strike}.").leak(),
                Some(card) => (card.pothole_explanation(id))
                    .filter(|_| card.rules.iter().any(|rule| rule.is_changed_by_pothole(id)))
                    .ok_or_else(|| {
                        format!("the card needs a line “! {id}: …” in a rule, and “- {id}: …” under Potholes")
                    })?,
            };
            if let Some(unknown) = breaks.iter().find(|name| self.guarantees.iter().all(|it| it.id != **name))
            {
                return Err(format!("{id} breaks “{unknown}”, which is not one of the guarantees"));
            }
            let first_sentence = doc.split_inclusive(". ").next().unwrap_or(doc);
            all.push(Parameter::pothole(id, first_sentence.trim().to_owned().leak()));
        }
        if let Some((twice, _)) =
            sim::kit::monitor::unordered_pairs(&all).find(|(one, other)| one.id == other.id)
        {
            return Err(format!("there are two settings named “{}”", twice.id));
        }
        for spec in &all {
            spec.parse_value(&spec.format_value(spec.default)).map_err(|error| error.to_string())?;
        }
        Ok(all)
    }

    fn all_names(&self) -> Vec<Name> {
        let shared = DISPLAY_NAMES.iter().filter(|name| match name.kind() {
            NameKind::Setting => {
                self.shared_settings[2..].contains(&name.id()) && self.shared_id(name.id()) == name.id()
            }
            NameKind::Guarantee => {
                SHARED_GUARANTEES.contains(&name.id()) || self.has_election_guarantee(name.id())
            }
            NameKind::Choice | NameKind::LabCommand => false,
            _ => true,
        });
        let settings = [
            Name::setting("nodes", "Nodes"),
            Name::setting("clients", "Clients"),
            Name::switch(
                assumptions::SWITCH,
                "Enforce the assumptions",
                "Assumptions lifted",
                "Assumptions enforced",
            ),
        ];
        let displaced = self.shared_settings.iter().filter(|id| self.shared_id(id) != **id);
        let displaced = displaced.map(|id| {
            let title = DisplayNames::new(DISPLAY_NAMES).title(NameKind::Setting, id);
            Name::setting(self.shared_id(id), format!("{title} (built in)").leak())
        });
        self.names.iter().chain(shared).copied().chain(settings).chain(displaced).collect()
    }
}

fn assign(parameters: &mut Parameters, assignments: &str) -> Result<(), String> {
    assignments
        .split_whitespace()
        .try_for_each(|set| parameters.assign(set))
        .map_err(|error| error.to_string())
}

fn columns<const N: usize>(value: Text, form: &str) -> Result<[Text; N], String> {
    Vec::from_iter(value.split('|').map(str::trim)).try_into().map_err(|_| format!("expected “{form}”"))
}

fn parsed<T: std::str::FromStr>(text: &str) -> Result<T, String> {
    text.trim().parse().map_err(|_| format!("“{text}” is not a valid value here"))
}

fn range<T: std::str::FromStr>(text: &str) -> Result<(T, T), String> {
    let (min, max) = text.split_once("..").ok_or("expected a range, such as 3..9")?;
    Ok((parsed(min)?, parsed(max)?))
}

fn faults(text: &str) -> Result<Vec<FaultClass>, String> {
    text.split(',').filter(|_| text != "none").map(|name| look_up(&FAULTS, name.trim())).collect()
}

fn nodes(text: &str) -> Result<Vec<ActorId>, String> {
    text.split_whitespace().map(parse_node).collect()
}

fn look_up<T: Clone>(table: &[(&str, T)], name: &str) -> Result<T, String> {
    let found = table.iter().find(|(known, _)| *known == name).map(|(_, value)| value.clone());
    found.ok_or_else(|| format!("“{name}” should be one of {}", join_with(table.iter().map(|it| it.0), ", ")))
}
