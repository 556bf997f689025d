//! `potholes check`: reports which guarantees a recorded history satisfies, with a proof of each violation.

pub(crate) mod verdicts;

use std::fs::File;
use std::io::{self, Read};
use std::path::Path;
use std::time::{Duration, Instant};

use ::check::check::model_map::{ModelStatus, ModelStatusMap};
use ::check::check::{GuaranteeResult, HistoryCheck, HistoryCheckOptions};
use ::check::isolation::lattice::Model;
use ::check::names::{DataModelName, Guarantee};
use ::check::read::{
    Format, HistoryContents, HistoryFile, HistoryReadOptions, ImportedHistory, IndependentKeysMode,
    NilReadMeaning,
};
use ::check::{Outcome, Value};
use console::{CliError, Console};
use serde::{Serialize, Serializer};
use sim::kit::pluralize;

use super::run_spec;
use crate::cli::{EXIT_INCONCLUSIVE, EXIT_INVALID_REQUEST, EXIT_OK, EXIT_VIOLATION, wording};
use args::CheckArgs;

/// The maximum number of steps that the checker runs in one batch, before the time budget is checked again.
const MAX_CHECKER_STEPS_PER_BATCH: u64 = 4_000;
/// If a batch of checker steps takes longer than this, the next batch is made smaller.
const MAX_CHECKER_BATCH_DURATION: Duration = Duration::from_millis(50);
/// An estimate of the checker's speed, used to convert the time budget into a step budget for checkers that must divide it up in
/// advance.
const CHECKER_STEPS_PER_MILLISECOND: u64 = 20_000;
/// The time allowed for checking one file, by default.
const DEFAULT_TIME_BUDGET: Duration = Duration::from_secs(10);

/// Runs `potholes check`: checks each history file and prints its report. Returns the most severe of the files' exit codes; see
/// [`worse_exit_code`].
pub(crate) fn run_check_command(args: &CheckArgs, out: &mut Console<'_>) -> Result<u8, CliError> {
    let check_options = CheckOptions::new(args)?;
    let mut worst = EXIT_OK;
    for (index, path) in args.files.iter().enumerate() {
        let code = match check_history_file(path, &check_options, out) {
            Ok(report) => {
                if args.json {
                    out.print_json(&report)?;
                } else {
                    let gap = if index > 0 { "\n" } else { "" };
                    out.print_line(&format!("{gap}{}", report.format_text()))?;
                }
                report.exit_code()
            }
            // One unreadable file does not stop the others from being checked.
            Err(bad) if args.files.len() > 1 => {
                out.print_error(&format!("potholes: {bad}"));
                EXIT_INVALID_REQUEST
            }
            Err(bad) => return Err(bad),
        };
        worst = worse_exit_code(worst, code);
        if out.is_stdout_closed() {
            break;
        }
    }
    Ok(worst)
}

/// Returns the more severe of two exit codes. From most to least severe, they are [`EXIT_INVALID_REQUEST`], [`EXIT_VIOLATION`],
/// [`EXIT_INCONCLUSIVE`] and [`EXIT_OK`].
fn worse_exit_code(first: u8, second: u8) -> u8 {
    let rank = |code: &u8| {
        [EXIT_OK, EXIT_INCONCLUSIVE, EXIT_VIOLATION, EXIT_INVALID_REQUEST]
            .iter()
            .position(|known| known == code)
    };
    std::cmp::max_by_key(first, second, rank)
}

/// The options of `potholes check`: how to read a history, what to check, and how long to spend on it.
#[derive(Clone)]
struct CheckOptions {
    import_options: HistoryReadOptions,
    checker_options: HistoryCheckOptions,
    time_budget: Duration,
}

impl CheckOptions {
    fn new(args: &CheckArgs) -> Result<Self, CliError> {
        let parsed = |name: &Option<String>| name.as_deref().map(str::parse::<Format>).transpose();
        let format = parsed(&args.format).map_err(CliError::from_display)?;
        let model = args
            .model
            .as_deref()
            .map(str::parse::<DataModelName>)
            .transpose()
            .map_err(CliError::from_display)?;
        let guarantees: Result<Vec<Guarantee>, _> = args.guarantee.iter().map(|name| name.parse()).collect();
        let guarantees = guarantees.map_err(CliError::from_display)?;
        let time_budget = match &args.budget {
            None => DEFAULT_TIME_BUDGET,
            Some(text) => {
                let span: sim::Span = text.parse().map_err(|error| {
                    CliError::Other(format!(
                        "--budget {}: {error}",
                        console::truncate_for_error_message(text)
                    ))
                })?;
                Duration::from_nanos(span.0)
            }
        };
        let independent = match args.independent.as_deref() {
            None => IndependentKeysMode::AutoDetect,
            Some("no") => IndependentKeysMode::NeverSplitKeys,
            Some(_) => IndependentKeysMode::AlwaysSplitKeys,
        };
        let nil_reads = match args.nil.as_deref() {
            None => None,
            Some("absent") => Some(NilReadMeaning::Absent),
            Some(_) => Some(NilReadMeaning::UnknownResult),
        };
        // A guarantee that applies to only one model implies that model.
        let model = model.or_else(|| guarantees.iter().find_map(|guarantee| required_data_model(*guarantee)));
        let initial = args.initial.as_deref().map(parse_cli_history_value);
        let import_options = HistoryReadOptions { format, model, independent, nil_reads, initial };
        let steps = u64::try_from(time_budget.as_millis())
            .unwrap_or(u64::MAX)
            .saturating_mul(CHECKER_STEPS_PER_MILLISECOND);
        Ok(Self {
            import_options,
            checker_options: HistoryCheckOptions {
                guarantees,
                steps: Some(steps),
                memory: args.memory,
                ..HistoryCheckOptions::default()
            },
            time_budget,
        })
    }
}

/// Returns the data model, such as bank or set, that a history must have for `guarantee` to apply. Returns `None` if the
/// guarantee applies to several.
fn required_data_model(guarantee: Guarantee) -> Option<DataModelName> {
    match guarantee {
        Guarantee::BalanceConservation | Guarantee::NoNegativeBalance => Some(DataModelName::Bank),
        Guarantee::NoLostOrStaleElement => Some(DataModelName::Set),
        Guarantee::CounterWithinBounds => Some(DataModelName::Counter),
        Guarantee::NoLostWrite => None,
        other if other.name().starts_with("no-") => Some(DataModelName::Kafka),
        _ => None,
    }
}

/// Parses a value on the command line: a number, `nil` or a string.
fn parse_cli_history_value(text: &str) -> Value {
    match text.parse::<i64>() {
        Ok(number) => Value::Int(number),
        Err(_) if text == "nil" => Value::Nil,
        Err(_) => Value::from(text),
    }
}

/// Reads and checks one file.
fn check_history_file(
    path: &Path,
    check_options: &CheckOptions,
    out: &mut Console<'_>,
) -> Result<HistoryReport, CliError> {
    let link = path.to_str().filter(|text| {
        !path.exists() && (text.contains('#') || ::run::format::pasted_link::extract_link(text).is_ok())
    });
    if let Some(link) = link {
        run_spec::print_run_load_warning(link, out);
        let run = run_spec::load_run(link)?.run;
        let execution = super::run::simulate_with_guarantee_checks(&run, out);
        let file = ::run::format::history::export_run_history(&run, execution.trace())
            .map_err(CliError::from_display)?;
        return check_history("the linked run", path, file, check_options, out);
    }
    let (name, imported) = if path == Path::new("-") {
        out.show_progress("Reading standard input");
        let imported =
            ::check::read::read_history_file("-", &mut io::stdin().lock(), &check_options.import_options);
        ("standard input".to_owned(), imported)
    } else {
        out.show_progress(&format!("Reading {}", path.display()));
        let mut file = open_history_file(path)?;
        let name = path.display().to_string();
        let imported = ::check::read::read_history_file(&name, &mut file, &check_options.import_options);
        (name, imported)
    };
    let imported = imported.map_err(|error| {
        let at = error.location_text();
        let gap = if at.is_empty() { "" } else { ":" };
        CliError::Other(format!("{name}{gap}{at}: {}", error.cause))
    })?;
    check_history(&name, path, imported, check_options, out)
}

/// Checks an imported operation history against its guarantees. Stops early if the time limit in `check_options` passes or the
/// user presses Ctrl-C, and then reports the results so far.
fn check_history(
    name: &str,
    path: &Path,
    file: HistoryFile,
    check_options: &CheckOptions,
    out: &mut Console<'_>,
) -> Result<HistoryReport, CliError> {
    let started = Instant::now();
    let mut checking =
        HistoryCheck::new(file.history, &file.limits.applied_to(check_options.checker_options.clone()))
            .map_err(|error| CliError::Other(format!("{name}: {error}")))?;
    let interrupted = out.interrupt_flag();
    let (mut last, mut steps) = (started.elapsed(), MAX_CHECKER_STEPS_PER_BATCH / 16);
    while !checking.advance(steps) {
        // Steps vary in cost, because some inspect a value with thousands of elements.
        let now = started.elapsed();
        steps = if now - last > MAX_CHECKER_BATCH_DURATION {
            (steps / 8).max(1)
        } else {
            (steps * 2).min(MAX_CHECKER_STEPS_PER_BATCH)
        };
        last = now;
        if now > check_options.time_budget || interrupted.load(std::sync::atomic::Ordering::Relaxed) {
            break;
        }
        out.show_progress(&format!("Checking {name}: {:.0} %", checking.progress_fraction() * 100.0));
    }
    let mut report = HistoryReport::new(path.display().to_string(), &checking);
    if !check_options.checker_options.guarantees.is_empty() {
        // Guarantees named on the command line override those that the file lists.
        report.required_guarantees.clear();
    }
    Ok(report)
}

fn open_history_file(path: &Path) -> Result<Box<dyn Read>, CliError> {
    let bad = |error| CliError::from_file_io(path, error);
    let file = File::open(path).map_err(bad)?;
    if file.metadata().map_err(bad)?.is_dir() {
        return Err(CliError::Other(format!(
            "{} is a folder. Specify a history file, such as history.edn for a Jepsen test",
            path.display()
        )));
    }
    Ok(Box::new(file))
}

/// The result of checking one file.
#[derive(Debug, Serialize)]
struct HistoryReport {
    #[serde(rename = "schema")]
    schema_version: u32,
    file: String,
    #[serde(rename = "format")]
    history_format: Format,
    #[serde(rename = "model")]
    data_model: DataModelName,
    /// Whether the history's data model was inferred from its operations rather than specified.
    #[serde(rename = "guessed")]
    is_model_inferred: bool,
    #[serde(rename = "operations")]
    operation_count: u64,
    #[serde(rename = "outcomes")]
    operation_outcome_counts: OperationOutcomeCounts,
    /// The number of events that are not operations, such as faults.
    #[serde(rename = "marks")]
    non_operation_event_count: u64,
    /// Notes on how ambiguous parts of the history file were interpreted, such as treating a read of `nil` as having an unknown
    /// result.
    #[serde(rename = "notes")]
    import_assumptions: Vec<String>,
    /// The guarantees that the file says should hold. Other violations do not affect the exit code.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[serde(rename = "asked")]
    required_guarantees: Vec<Guarantee>,
    #[serde(serialize_with = "serialize_with_guarantee_titles")]
    #[serde(rename = "claims")]
    guarantee_results: Vec<GuaranteeResult>,
    #[serde(rename = "models")]
    consistency_models: ConsistencyModelSummary,
}

/// Serialises the guarantee results as a list, adding a `title` field to each.
fn serialize_with_guarantee_titles<S: Serializer>(
    claims: &[GuaranteeResult],
    serializer: S,
) -> Result<S::Ok, S::Error> {
    #[derive(Serialize)]
    struct TitledClaim<'a> {
        #[serde(flatten)]
        claim: &'a GuaranteeResult,
        title: String,
    }
    serializer.collect_seq(
        claims.iter().map(|claim| TitledClaim { claim, title: verdicts::guarantee_title(claim) }),
    )
}

/// Which consistency models a history satisfies and which it violates.
#[derive(Debug, Serialize)]
struct ConsistencyModelSummary {
    #[serde(rename = "holds")]
    satisfied_models: Vec<&'static str>,
    #[serde(rename = "broken")]
    violated_models: Vec<&'static str>,
    /// The models that hold and are not implied by another model that holds.
    #[serde(rename = "strongest_held")]
    strongest_satisfied_models: Vec<&'static str>,
    /// The violated models that imply no other violated model. They rule out all the stronger ones.
    #[serde(rename = "weakest_broken")]
    weakest_violated_models: Vec<&'static str>,
}

impl ConsistencyModelSummary {
    fn from_model_map(map: &ModelStatusMap) -> Self {
        let names = |models: Vec<Model>| models.into_iter().map(Model::name).collect();
        let all = |standing: ModelStatus| {
            let of = map.nodes.iter().filter(|node| node.standing == standing);
            of.map(|node| node.model.name()).collect()
        };
        Self {
            satisfied_models: all(ModelStatus::Holds),
            violated_models: all(ModelStatus::Violated),
            strongest_satisfied_models: names(map.strongest_satisfied()),
            weakest_violated_models: names(map.weakest_violated()),
        }
    }

    /// Summarises which consistency models hold and which are ruled out, including those that were not checked directly.
    fn format_lines(&self) -> Vec<String> {
        let line = |label: &str, chief: &[&str], all: usize, implied: &str| {
            let more = match all - chief.len() {
                0 => String::new(),
                more => format!(" (and therefore {})", pluralize(more as u64, implied)),
            };
            (!chief.is_empty()).then(|| format!("{label}: {}{more}", chief.join(", ")))
        };
        let held = line(
            "Consistency models satisfied",
            &self.strongest_satisfied_models,
            self.satisfied_models.len(),
            "weaker model",
        );
        let ruled_out = line(
            "Consistency models ruled out",
            &self.weakest_violated_models,
            self.violated_models.len(),
            "stronger model",
        );
        held.into_iter().chain(ruled_out).collect()
    }
}

#[derive(Debug, Default, Serialize)]
struct OperationOutcomeCounts {
    #[serde(rename = "ok")]
    ok_count: u64,
    #[serde(rename = "failed")]
    failed_count: u64,
    #[serde(rename = "unknown")]
    unknown_count: u64,
    #[serde(rename = "open")]
    in_progress_count: u64,
}

impl OperationOutcomeCounts {
    fn from_history(imported: &ImportedHistory) -> Self {
        let mut outcomes = Self::default();
        let mut count = |outcome: Outcome| match outcome {
            Outcome::Ok => outcomes.ok_count += 1,
            Outcome::Failed => outcomes.failed_count += 1,
            Outcome::Unknown => outcomes.unknown_count += 1,
            Outcome::Pending => outcomes.in_progress_count += 1,
        };
        match &imported.subject {
            HistoryContents::Objects(history) => {
                let made_up = imported.synthetic_operations as usize;
                history.operations().iter().skip(made_up).for_each(|operation| count(operation.outcome));
            }
            HistoryContents::Transactions(history) => {
                (0..history.len()).for_each(|index| count(history.outcome_of(index)));
            }
        }
        outcomes
    }
}

impl HistoryReport {
    fn new(file: String, checking: &HistoryCheck) -> Self {
        let imported = checking.imported_history();
        let mut claims = checking.guarantee_results();
        claims.sort_by_key(|claim| !imported.is_expected_to_hold(claim.guarantee));
        Self {
            schema_version: ::run::report::JSON_SCHEMA_VERSION,
            file,
            history_format: imported.format,
            data_model: imported.model,
            is_model_inferred: imported.guessed,
            operation_count: imported.subject.len() - u64::from(imported.synthetic_operations),
            operation_outcome_counts: OperationOutcomeCounts::from_history(imported),
            non_operation_event_count: imported.marks.len() as u64,
            import_assumptions: imported.notes.clone(),
            required_guarantees: imported.asked.clone(),
            guarantee_results: claims
                .into_iter()
                .map(|claim| claim.renumbered_to_match_file(imported.synthetic_operations))
                .collect(),
            consistency_models: ConsistencyModelSummary::from_model_map(
                &checking.consistency_model_statuses(),
            ),
        }
    }

    fn is_guarantee_required(&self, claim: &GuaranteeResult) -> bool {
        self.required_guarantees.is_empty() || self.required_guarantees.contains(&claim.guarantee)
    }

    /// Whether the history can say nothing about the guarantees that its file requires: none of them can be checked, and the
    /// history does not satisfy all the others either.
    fn is_beside_the_point(&self) -> bool {
        let claims = &self.guarantee_results;
        !claims.iter().any(|claim| self.is_guarantee_required(claim))
            && claims.iter().any(|claim| claim.holds != Some(true))
    }

    fn exit_code(&self) -> u8 {
        let required = self.guarantee_results.iter().filter(|claim| self.is_guarantee_required(claim));
        let any = |holds: Option<bool>| required.clone().any(|claim| claim.holds == holds);
        match (any(Some(false)), any(None) || self.is_beside_the_point()) {
            (true, _) => EXIT_VIOLATION,
            (false, true) => EXIT_INCONCLUSIVE,
            (false, false) => EXIT_OK,
        }
    }

    /// Formats the report for the terminal.
    fn format_text(&self) -> String {
        let OperationOutcomeCounts { ok_count, failed_count, unknown_count, in_progress_count } =
            self.operation_outcome_counts;
        let (required, others) = self
            .guarantee_results
            .split_at(self.guarantee_results.partition_point(|claim| self.is_guarantee_required(claim)));
        let noun = if self.data_model.is_transactional() { "transaction" } else { "operation" };
        let inferred = if self.is_model_inferred { ", inferred from the operations" } else { "" };
        let mut lines = vec![
            match self.is_beside_the_point() {
                true => {
                    "Undecided: none of the guarantees that are expected here can be judged from a history."
                        .to_owned()
                }
                false => verdicts::format_verdict(required),
            },
            format!("{} (format {}, model {}{inferred})", self.file, self.history_format, self.data_model),
            wording::format_outcome_counts(noun, [ok_count, failed_count, unknown_count, in_progress_count]),
        ];
        if self.non_operation_event_count > 0 {
            lines.push(format!("Faults and other events: {}", self.non_operation_event_count));
        }
        lines.extend(self.import_assumptions.iter().map(|note| format!("Note: {note}")));
        verdicts::guarantee_results_table(required).append_to(&mut lines, "Guarantees");
        verdicts::guarantee_results_table(others)
            .append_to(&mut lines, "Other guarantees (not required for this history)");
        let models = self.consistency_models.format_lines();
        if !models.is_empty() {
            lines.push(String::new());
            lines.extend(models);
        }
        verdicts::append_counterexample_lines(&self.guarantee_results, &mut lines);
        lines.join("\n")
    }
}
