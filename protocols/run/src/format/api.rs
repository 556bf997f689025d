//! The API shared by the command line and the web page: turns command-line or JSON requests into runs, and describes
//! labs as JSON.

use crate::format::text_format::{self, MAX_RUN_TEXT_BYTES, ParseRunErrorKind};
use crate::report::{
    DEFAULT_CHECKER_STEP_BUDGET, JSON_SCHEMA_VERSION, RunExecution, run_checkers_to_completion,
};
use crate::run::{MAX_COMMANDS, MAX_RUN_LENGTH, Run};
use serde::Deserialize;
use serde_json::{Value, json};
use sim::collections::ordered::SortedMap;
use sim::lab::code::ProgramSource;
use sim::lab::parameter::{Parameter, ParameterKind};
use sim::lab::{FaultClass, Lab, LabList};
use sim::names::{DisplayNames, Name, NameKind};
use text::shorten;

/// The maximum number of events that one call to [`run_json_request`] simulates, because the call blocks the web page until it
/// returns.
const MAX_EVENTS_PER_WEB_CALL: u64 = 2_000_000;

/// A request for a run. Each field uses the same syntax as the command line.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct RunRequest {
    /// The lab's ID.
    pub lab: String,
    /// The random seed. Defaults to 1.
    pub seed: Option<u64>,
    /// The length of the run, such as `30s`.
    pub length: Option<String>,
    /// Parameter assignments, each of the form `PARAM=VALUE`.
    pub set: Vec<String>,
    /// Scheduled commands, each of the form `TIME COMMAND`.
    pub at: Vec<String>,
    /// The chaos level: `none`, `low`, `medium` or `high`.
    pub chaos: Option<String>,
    /// The program that the nodes run, for labs that accept one.
    pub code: Option<ProgramSource>,
}

/// The reason why a request is invalid.
#[derive(Clone, Debug, PartialEq, thiserror::Error)]
pub enum ApiRequestError {
    /// One part of the request is invalid.
    #[error("{place}: {cause}")]
    Part {
        /// The invalid part, such as `set nodes=99`.
        place: String,
        /// The reason why this part of the request is invalid.
        cause: ParseRunErrorKind,
    },
    /// The request is not JSON or has the wrong structure.
    #[error("the request is not valid: {0}")]
    Json(String),
    /// The request exceeds the size limit.
    #[error("the request is longer than {} kB", MAX_RUN_TEXT_BYTES / 1024)]
    RequestTooLarge,
}

/// Truncates user input so that it can be quoted in an error message.
fn truncate_for_error(text: &str) -> String {
    shorten::prefix(text, 60).to_owned()
}

fn with_error_context<T>(
    part_name: &str,
    input: &str,
    result: Result<T, ParseRunErrorKind>,
) -> Result<T, ApiRequestError> {
    result.map_err(|cause| ApiRequestError::Part {
        place: format!("{part_name} {}", truncate_for_error(input)).trim().to_owned(),
        cause,
    })
}

impl RunRequest {
    /// Builds the requested run of one of `labs`.
    ///
    /// # Errors
    /// The error names the invalid part and the reason.
    pub fn build_run(&self, labs: &LabList) -> Result<Run, ApiRequestError> {
        self.apply_to(Run::new(with_error_context("lab", &self.lab, text_format::find_lab(&self.lab, labs))?))
    }

    /// Applies the request's settings and commands to an existing run. The request's `lab` is ignored.
    ///
    /// # Errors
    /// As [`RunRequest::build_run`].
    pub fn apply_to(&self, mut run: Run) -> Result<Run, ApiRequestError> {
        let lab = run.lab();
        for set in &self.set {
            with_error_context("set", set, run.parameters.assign(set).map_err(ParseRunErrorKind::from))?;
        }
        if let Some(code) = &self.code {
            if lab.code(&run.parameters).is_none() {
                with_error_context("code", "", Err(ParseRunErrorKind::NoCode(lab.about().id)))?;
            }
            if code.text().len() > sim::lab::code::MAX_PROGRAM_BYTES {
                with_error_context("code", "", Err(ParseRunErrorKind::ProgramTooLong))?;
            }
            if let Err(error) = lab.read_code(code.text()) {
                let at = sim::lab::code::files::locate(code.text(), error.line);
                let cause = ParseRunErrorKind::from(sim::ProgramError { line: at.line, ..error });
                with_error_context::<()>(
                    "code",
                    at.file.or(code.file_name()).unwrap_or_default(),
                    Err(cause),
                )?;
            }
            run.parameters.set_code(Some(code.clone()));
        }
        if let Some(seed) = self.seed {
            let seed = seed.to_string();
            run.seed = with_error_context("seed", &seed, text_format::parse_seed(&seed))?;
        }
        if let Some(chaos) = &self.chaos {
            let error = || ParseRunErrorKind::Chaos(chaos.chars().take(40).collect());
            run.chaos =
                with_error_context("chaos", chaos, text_format::parse_chaos_level(chaos).ok_or_else(error))?;
        }
        if let Some(length) = &self.length {
            run.end = with_error_context("for", length, text_format::parse_run_length(length))?;
        }
        if self.at.len() > MAX_COMMANDS {
            with_error_context("at", "", Err(ParseRunErrorKind::TooManyCommands))?;
        }
        let before = run.commands.len();
        for at in &self.at {
            let timed = with_error_context(
                "at",
                at,
                crate::moves::parse_script_command(at, &run.commands[before..]),
            )?;
            if timed.at.at > MAX_RUN_LENGTH {
                with_error_context("at", at, Err(ParseRunErrorKind::AfterEnd(timed.at)))?;
            }
            run.commands.push(timed);
        }
        // Check the commands only after adding all of them, because a command may use a site that a later argument
        // defines.
        for (at, timed) in self.at.iter().zip(&run.commands[before..]) {
            let checked =
                crate::run::validate_new_command(lab, &timed.command, &run.parameters, &run.commands);
            with_error_context("at", at, checked.map_err(ParseRunErrorKind::from))?;
        }
        run.update_command_names();
        run.sort_commands();
        crate::moves::place_moves(&mut run);
        if !run.has_room_for_command(0) {
            with_error_context("at", "", Err(ParseRunErrorKind::TextTooLong))?;
        }
        Ok(run)
    }
}

/// The JSON form of a [`RunRequest`], as sent by the web page.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct JsonRequest {
    #[serde(rename = "lab")]
    lab_id: String,
    seed: Option<u64>,
    #[serde(rename = "for")]
    run_length: Option<String>,
    #[serde(default)]
    #[serde(rename = "set")]
    parameter_values: SortedMap<String, Value>,
    #[serde(default)]
    #[serde(rename = "at")]
    timed_commands: Vec<String>,
    #[serde(rename = "chaos")]
    chaos_level: Option<String>,
    #[serde(rename = "code")]
    program_source: Option<String>,
}

/// Parses a JSON request: `{"lab","seed","for","set":{},"at":[],"chaos","code"}`. Only `lab` is required.
///
/// # Errors
/// Fails if the text is too long, is not JSON or has the wrong structure.
pub fn parse_request(text: &str) -> Result<RunRequest, ApiRequestError> {
    if text.len() > MAX_RUN_TEXT_BYTES {
        return Err(ApiRequestError::RequestTooLarge);
    }
    let page: JsonRequest =
        serde_json::from_str(text).map_err(|error| ApiRequestError::Json(format_json_error(&error)))?;
    let mut set = Vec::new();
    for (id, value) in page.parameter_values {
        set.push(match value {
            Value::String(text) => format!("{id}={text}"),
            Value::Bool(on) => format!("{id}={}", if on { "on" } else { "off" }),
            Value::Number(number) => format!("{id}={number}"),
            _ => {
                return Err(ApiRequestError::Json(format!(
                    "set.{} must be a string, a number or a boolean",
                    truncate_for_error(&id)
                )));
            }
        });
    }
    let code = page.program_source.as_deref().map(ProgramSource::new);
    Ok(RunRequest {
        lab: page.lab_id,
        seed: page.seed,
        length: page.run_length,
        set,
        at: page.timed_commands,
        chaos: page.chaos_level,
        code,
    })
}

/// Formats a JSON error, cutting out the middle if the message is long. Both ends are kept because Serde quotes the whole
/// offending value first, and puts the expected type and the position last.
fn format_json_error(error: &serde_json::Error) -> String {
    shorten::middle(&error.to_string(), 240, "…")
}

/// Executes a JSON request. Always returns JSON: the report that `potholes run` prints, or `{"schema":1,"error":"…"}`.
///
/// A request with the key `every_order` gets the report of `potholes every-order` instead.
pub fn run_json_request(request_json: &str, labs: &LabList) -> String {
    if let Some(response) =
        crate::on_demand::call(|| crate::search::every_order::headless::respond(request_json, labs))
    {
        return response;
    }

    let run = match parse_request(request_json).and_then(|request| request.build_run(labs)) {
        Ok(run) => run,
        Err(error) => return error_json(&error.to_string()),
    };
    let mut execution = RunExecution::new(&run);
    execution.set_max_events(MAX_EVENTS_PER_WEB_CALL);
    while !execution.poll_run_ended(u64::MAX) {}
    run_checkers_to_completion(&mut execution, DEFAULT_CHECKER_STEP_BUDGET);
    serde_json::to_string(&execution.report_document()).unwrap_or_else(|error| error_json(&error.to_string()))
}

/// Formats an error message as a JSON document.
pub fn error_json(error: &str) -> String {
    json!({ "schema": JSON_SCHEMA_VERSION, "error": error }).to_string()
}

/// The list of labs that `potholes labs --json` prints.
pub fn labs_to_json(labs: &LabList) -> Value {
    labs.iter()
        .map(|lab| {
            let about = lab.about();
            let lesson = (!about.lesson.is_empty()).then_some(about.lesson);
            json!({ "schema": JSON_SCHEMA_VERSION, "id": about.id, "title": about.title, "family": about.family, "lesson": lesson })
        })
        .collect()
}

/// The description of a lab that `potholes lab ID --json` prints.
pub fn lab_to_json(lab: &dyn Lab) -> Value {
    let about = lab.about();
    let defaults = sim::Parameters::defaults(lab.parameters());
    let claims = lab.claims(&defaults);
    let names = lab.names();
    json!({
        "schema": JSON_SCHEMA_VERSION,
        "id": about.id,
        "title": about.title,
        "family": about.family,
        "source": about.source,
        "summary": about.summary,
        "revision": about.revision,
        "model": about.model,
        "parameters": lab.parameters().iter().map(|spec| parameter_to_json(names, spec)).collect::<Vec<_>>(),
        "potholes": lab.potholes().iter().map(|pothole| json!({
            "id": pothole.id, "set": pothole.set, "title": pothole.title, "breaks": pothole.breaks,
            "alias": null,
        })).collect::<Vec<_>>(),
        "faults": lab.faults(&defaults).iter().map(fault_class_name).collect::<Vec<_>>(),
        "guarantees": claims.iter().map(|claim| claim.guarantee).collect::<Vec<_>>(),
        "guarantee_names": claims.iter().map(|claim| guarantee_to_json(lab, claim.guarantee)).collect::<Vec<_>>(),
        "invariants": lab.invariants().iter().map(|invariant| json!({
            "name": invariant.name, "mode": format!("{:?}", invariant.mode).to_lowercase(), "doc": invariant.doc,
            "title": crate::verdict::guarantees::describe_guarantee(lab, invariant.name).title,
            "alias": null,
            "violation": names.get(NameKind::Guarantee, invariant.name).and_then(Name::violation_name),
        })).collect::<Vec<_>>(),
        "measures": lab.measures().iter().map(|measure| json!({
            "id": measure.id, "unit": measure.unit, "doc": measure.doc,
            "title": names.title(NameKind::Measure, measure.id), "alias": null,
        })).collect::<Vec<_>>(),
        "verbs": lab.verbs().iter().map(|verb| json!({
            "name": verb.name, "usage": verb.usage, "doc": verb.doc,
            "title": names.title(NameKind::LabCommand, verb.name), "alias": null,
        })).collect::<Vec<_>>(),
    })
}

/// Describes the lab's guarantee `id` as a JSON object with the keys `id`, `alias` (always null), `title`, `definition` and
/// `violation` (the name for a violation of it).
pub fn guarantee_to_json(lab: &dyn Lab, id: &str) -> Value {
    let name = crate::verdict::guarantees::describe_guarantee(lab, id);
    json!({
        "id": id,
        "alias": null,
        "title": name.title,
        "definition": name.definition,
        "violation": name.violation_name,
    })
}

fn parameter_to_json(names: DisplayNames, parameter: &Parameter) -> Value {
    let kind = match parameter.kind {
        ParameterKind::Switch => "switch",
        ParameterKind::Count { .. } => "count",
        ParameterKind::Span { .. } => "span",
        ParameterKind::Choice(_) => "choice",
    };
    json!({
        "id": parameter.id,
        "title": names.title(NameKind::Setting, parameter.id),
        "alias": null,
        "counterpart": names.get(NameKind::Setting, parameter.id).and_then(Name::real_world_equivalent),
        "type": kind,
        "default": parameter.format_value(parameter.default),
        "range": parameter.describe_range(),
        "unit": parameter.unit,
        "doc": parameter.doc,
        "live": parameter.live,
        "pothole": parameter.pothole,
    })
}

/// The display name of a fault class, such as `one-way partition`.
pub fn fault_class_name(fault: &FaultClass) -> String {
    match fault {
        FaultClass::Crash => "crash".to_owned(),
        FaultClass::Partition => "partition".to_owned(),
        FaultClass::OneWayPartition => "one-way partition".to_owned(),
        FaultClass::Loss => "loss".to_owned(),
        FaultClass::Duplication => "duplication".to_owned(),
        FaultClass::Reordering => "reordering".to_owned(),
        FaultClass::Delay => "delay".to_owned(),
        FaultClass::Pause => "pause".to_owned(),
        FaultClass::SlowNode => "slow node".to_owned(),
        FaultClass::ClockDrift { limit_ppb } => format!("clock drift up to {} ppm", limit_ppb / 1000),
        FaultClass::ClockStep => "clock step".to_owned(),
        FaultClass::SlowDisk => "slow disk".to_owned(),
        FaultClass::FailingDisk => "failing disk".to_owned(),
        FaultClass::FullDisk => "full disk".to_owned(),
        FaultClass::WipedDisk => "wiped disk".to_owned(),
        FaultClass::Lies { limit } => {
            format!("up to {}", sim::kit::pluralize((*limit).into(), "Byzantine node"))
        }
        FaultClass::Verb { text: words, .. } => (*words).to_owned(),
    }
}
