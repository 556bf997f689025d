//! The assignment file format: a header between `---` lines, followed by the task description.
//!
//! ````text
//! ---
//! title: A stale read               the title
//! lab: raft 3 seed=7 nodes=3        the lab, the revision whose defaults apply, the seed and settings
//! for: 20s                          the length of the run; 30s by default
//! at: 1s put c1 list=milk           a command in the starting run (repeatable)
//! chaos: low                        the chaos level; none by default
//! change: timeout, reads_ask_nobody what students may change: setting or pothole IDs, or seed, settings, mistakes, program
//! faults: 2 cut, crash              the maximum number of faults and their permitted types; or none
//! commands: 4                       the maximum number of commands
//! smallest: yes                     every command must be necessary
//! breaks: linearizable              guarantees that the run must violate
//! keeps: progress                   guarantees that must hold until the end
//! goal: answered(c2, milk)          a condition that must hold at submission or at the end
//! waiting: c2 reads milk            the goal in plain words, for students
//! survives: 100                     the student's program must violate no guarantee in this many more runs
//! hints: function                   the last hint about a failing program that the window gives: question, function or lines
//! solution: 2s crash n1             the teacher's solution: one command per line, or a link. Students never receive it
//! ---
//! ```program main.py                a file of the starter program, in labs that run user programs. One file needs no name
//! ```
//! ```supplied log.py                a module that students cannot change
//! ```
//! ```solution main.py               a file of the teacher's program
//! ```
//! ```lab                            with `lab: own`, the definition of the lab; a `workload` block has its clients and checker
//! ```
//! The task description.
//! ````
//!
//! Other modules read the remaining lines: `scheme` those about marks, and `named_tests`, `practice`, `feedback`, `scenarios` and
//! `incident` those of their own names. `variants` fills in each student's values, and `includes` the blocks that name a file.
//! `key` replaces the teacher's key with its ID.

use super::header::header_entries;
use super::programs::{Blocks, Role};
use super::scenarios::with_settings;
use super::scheme::Scheme;
use crate::assignment::{Assignment, AssignmentStartingRun, LineError, ReferenceSolution, find_id};
use crate::condition::{Condition, validation};
use crate::format::file::{LessonFileError, MAX_LESSON_FILE_BYTES};
use crate::format::header::{ASSIGNMENT_HEADER_KEYS, LabRunSpec, display_file_name};
use crate::format::prose::Paragraph;
use crate::unknown_word_message;
use run::Run;
use sim::collections::ordered::SortedSet;
use sim::command::KERNEL_COMMAND_IDS;
use sim::names::{DisplayNames, NameKind};
use sim::{ProgramSource, RunPosition};
use std::ops::Range;

/// The header keys that may appear more than once.
const REPEATABLE_HEADER_KEYS: &[&str] = &[
    "at", "solution", "vary", "partial", "exercise", "answer", "clue", "scenario", "require", "only", "trap",
    "rival", "remedy", "debrief", "feedback", "test", "request",
];
/// The header keys whose lines students never receive.
const TEACHER_ONLY_KEYS: [&str; 2] = ["solution", "trap"];
/// The parts of a run that an assignment's `change:` header can allow students to change. `mistakes` means all settings that
/// plant a bug, and `settings` all others. The header also accepts the name of a single setting of either kind.
const STUDENT_EDITABLE_RUN_PARTS: &[&str] = &["seed", "settings", "potholes", "program"];
/// The simulator's built-in commands that an assignment's `faults:` header does not accept as types of fault. A `set` command
/// that enables a planted bug can still count towards the fault limit.
const NON_FAULT_COMMANDS: [&str; 7] = ["reconnect", "restart", "resume", "release", "set", "heal", "site"];

impl Assignment {
    /// Parses an assignment. `source_name` is the file name used in error messages.
    ///
    /// # Errors
    /// Returns the line number and what was expected there.
    pub fn parse(source_name: &str, text: &str) -> Result<Self, LessonFileError> {
        let at = |line: usize, reason: String| LessonFileError {
            file: display_file_name(source_name),
            line,
            reason,
        };
        if text.len() > MAX_LESSON_FILE_BYTES {
            return Err(at(1, format!("the file is larger than the limit of {MAX_LESSON_FILE_BYTES} bytes")));
        }
        let (text, key) =
            crate::assignment::marking::key::conceal(&crate::format::markdown::without_comments(text))
                .map_err(|(line, reason)| at(line, reason))?;
        let expanded = super::variants::expand(&text).map_err(|(line, reason)| at(line, reason))?;
        let lines: Vec<&str> = expanded.lines().map(str::trim_end).collect();
        let begin = lines.iter().position(|line| !line.is_empty()).unwrap_or(0);
        if lines.get(begin) != Some(&"---") {
            return Err(at(
                begin + 1,
                "an assignment must start with a header between two “---” lines".to_owned(),
            ));
        }
        let length = lines[begin + 1..].iter().position(|line| *line == "---");
        let Some(length) = length else {
            return Err(at(lines.len(), "the header is not closed. End it with a “---” line".to_owned()));
        };
        let end = begin + 1 + length;
        let to_error = |(line, reason)| at(line, reason);
        if let Some(index) =
            (begin + 1..end).find(|index| !lines[*index].is_empty() && !lines[*index].contains(':'))
        {
            return Err(at(index + 1, "expected “key: value” or “---”".to_owned()));
        }
        let header = header_entries(&expanded);
        check_keys(&header).map_err(to_error)?;
        let blocks = Blocks::parse(&lines, end + 1).map_err(to_error)?;
        let solving = blocks.solution().map_err(to_error)?;
        let is_solved = solving.is_some() || header.iter().any(|(_, key, _)| key == "solution");
        let has_trap = header.iter().any(|(_, key, _)| key == "trap");
        let visible =
            if is_solved || has_trap { without_solution(&text, begin..end, &blocks) } else { text.clone() };
        let (visible, hidden_tests) = super::hidden_tests::split(visible);
        let mut assignment = Assignment { text: visible, hidden_tests, key, ..Assignment::default() };
        let mut given = assignment.parse_starting_run(&header, &blocks).map_err(to_error)?;
        for (line, key, value) in &header {
            assignment.parse_requirement(key, value, &mut given).map_err(|reason| at(*line, reason))?;
        }
        if assignment.title.is_empty() {
            return Err(at(end + 1, "the header has no “title:” line".to_owned()));
        }
        if !assignment.has_run_task() && !header.iter().any(|(_, key, _)| key == "exercise") {
            return Err(at(
                end + 1,
                "the assignment has no requirement. Add “goal:”, “breaks:”, “keeps:”, “survives:”, “test:”, “scenario:” or “exercise:”"
                    .to_owned(),
            ));
        }
        if let Some((line, ..)) = header.iter().find(|(_, key, _)| key == "test") {
            assignment.check_can_have_tests(&given.run).map_err(|reason| at(*line, reason))?;
        }
        if assignment.tests_program() && !given.change.iter().any(|word| word == "program") {
            given.change.push("program".to_owned());
        }
        if assignment.tests_program() && given.run.parameters.code().is_none() {
            given.run.parameters.set_code(blank_program(&given.run));
        }
        if assignment.has_scenarios() {
            if assignment.has_goal() {
                return Err(at(end + 1, "scenarios replace “goal:”, “breaks:”, “keeps:” and “survives:”. Use “require:” lines instead".to_owned()));
            }
            assignment.solution = first_solution_design(&header, &given.run).map_err(to_error)?;
        } else if is_solved {
            assignment.solution = Some(parse_solution(&header, &given, solving).map_err(to_error)?);
        }
        let task_line = |(index, line): (usize, _)| if blocks.contain(index) { "" } else { line };
        let task: Vec<&str> = lines.iter().copied().enumerate().map(task_line).collect();
        assignment.task = parse_task_description(&task, end + 1).map_err(to_error)?;
        assignment.given = Some(given);
        let scheme = Scheme::parse(&text, &assignment).map_err(to_error)?;
        if let Some(given) = &mut assignment.given {
            for remedy in &scheme.incident.remedies {
                let changed = crate::assignment::judge::rules::differing_settings(
                    &remedy.parameters,
                    &given.run.parameters,
                );
                given.change.extend(changed.into_iter().map(|(id, ..)| id.to_owned()));
            }
        }
        Ok(assignment)
    }

    fn check_can_have_tests(&self, start: &Run) -> Result<(), String> {
        if start.lab().code(&start.parameters).is_none() {
            Err(format!("“test:” needs a lab that runs user programs, and “{}” does not", start.lab_id()))
        } else if self.has_goal() || self.has_scenarios() {
            Err("tests replace “goal:”, “breaks:”, “keeps:”, “survives:” and “scenario:”. Remove those lines, or indent \
                 “survives:” under a test"
                .to_owned())
        } else {
            Ok(())
        }
    }

    /// Builds the run that the student starts from, given the header's (line number, key, value) entries and the body's blocks.
    /// An error is a line number and a message.
    fn parse_starting_run(
        &self,
        header: &[(usize, String, &str)],
        blocks: &Blocks,
    ) -> Result<AssignmentStartingRun, (usize, String)> {
        let find = |key: &str| header.iter().find(|(_, known, _)| known == key);
        let Some((line, _, value)) = find("lab") else {
            return Err((
                header.len() + 2,
                "the header has no “lab:” line. Add one, such as “lab: raft seed=7”".to_owned(),
            ));
        };
        let spec = LabRunSpec::parse(value).map_err(|reason| (*line, reason))?;
        let run = own_lab(&spec, *line, blocks)?.map_or_else(|| spec.to_run(), |lab| spec.to_run_of(lab));
        let (mut run, code) = (run.map_err(|reason| (*line, reason))?, blocks.starter()?);
        if code.is_some() && run.lab().code(&run.parameters).is_none() {
            return Err((
                *line,
                format!(
                    "the lab “{}” does not run user programs, so it cannot have a starter program",
                    run.lab_id()
                ),
            ));
        }
        if let Some(code) = code {
            let to_error = |wrong: sim::ProgramError| {
                (*line, format!("the starter program has an error: {}", wrong.describe_in(code.text())))
            };
            run.lab().read_code(code.text()).map_err(to_error)?;
            run.parameters.set_code(Some(code));
        }
        if let Some((line, _, value)) = find("for") {
            run.end =
                run::format::text_format::parse_run_length(value).map_err(|e| (*line, e.to_string()))?;
        }
        if let Some((line, _, value)) = find("chaos") {
            let wrong = || (*line, format!("“{value}” is not a chaos level. Use none, low, medium or high"));
            run.chaos = run::format::text_format::parse_chaos_level(value).ok_or_else(wrong)?;
        }
        for (line, _, value) in header.iter().filter(|(_, key, _)| key == "at") {
            let timed =
                run::moves::parse_script_command(value, &run.commands).map_err(|e| (*line, e.to_string()))?;
            if timed.at.at > run.end {
                return Err((
                    *line,
                    format!("the command's time, {}, is after the end of the run", timed.at),
                ));
            }
            run.lab()
                .check_in(&timed.command, &run.parameters, &run.commands)
                .map_err(|e| (*line, e.to_string()))?;
            run.commands.push(timed);
        }
        run.update_command_names();
        run.sort_commands();
        run::moves::place_moves(&mut run);
        Ok(AssignmentStartingRun { run, change: Vec::new() })
    }

    fn parse_requirement(
        &mut self,
        key: &str,
        value: &str,
        starting_run: &mut AssignmentStartingRun,
    ) -> Result<(), String> {
        let run = &starting_run.run;
        let lab_names = run.lab().names();
        let listed = || value.split(',').map(str::trim).filter(|name| !name.is_empty());
        match key {
            "title" => self.title = crate::format::header::unquote(value),
            "waiting" => self.waiting = crate::format::header::unquote(value),
            "change" => {
                let settings = run.lab().parameters().iter().map(|parameter| parameter.id);
                let known: Vec<&'static str> =
                    STUDENT_EDITABLE_RUN_PARTS.iter().copied().chain(settings).collect();
                for word in value.split(is_list_separator).filter(|word| !word.is_empty()) {
                    starting_run.change.push(
                        find_id("setting or planted bug", word, &known, (lab_names, NameKind::Setting))?
                            .to_owned(),
                    );
                }
            }
            "faults" => {
                let faults =
                    KERNEL_COMMAND_IDS.iter().copied().filter(|word| !NON_FAULT_COMMANDS.contains(word));
                let faults: Vec<&'static str> = faults.collect();
                for word in value.split(is_list_separator).filter(|word| !matches!(*word, "" | "of" | "and"))
                {
                    match word.parse::<u32>() {
                        Ok(limit) if self.faults.is_some_and(|other| other != limit) => {
                            return Err(format!(
                                "“faults: {value}” has several limits. Give one for all types together, as in \
                                 “faults: 3 partition, crash”"
                            ));
                        }
                        Ok(limit) => self.faults = Some(limit),
                        Err(_) if word == "none" => self.faults = Some(0),
                        Err(_) if word == "any" => {}
                        Err(_) => self.kinds.push(
                            find_id(
                                "fault type",
                                word,
                                &faults,
                                (DisplayNames::WITHOUT_LAB_SPECIFIC_NAMES, NameKind::LabCommand),
                            )?
                            .to_owned(),
                        ),
                    }
                }
            }
            "commands" => {
                let wrong = |_| {
                    format!("“commands: {value}” must be the maximum number of commands, as in “commands: 4”")
                };
                self.commands = Some(value.parse().map_err(wrong)?);
            }
            "smallest" => {
                self.smallest = match value {
                    "yes" => true,
                    "no" => false,
                    _ => return Err(format!("“smallest: {value}” must be yes or no")),
                }
            }
            "breaks" | "keeps" => {
                let promises = validation::guarantee_ids_usable_in_conditions(run);
                let found = listed()
                    .map(|name| find_id("guarantee", name, &promises, (lab_names, NameKind::Guarantee)));
                let found: Vec<&'static str> = found.collect::<Result<_, _>>()?;
                if key == "breaks" { self.breaks = found } else { self.keeps = found }
            }
            "goal" => {
                let goal = Condition::parse(value).map_err(|e| format!("in “{value}”: {e}"))?;
                goal.validate_as_boolean(Some(run))?;
                self.goal = Some(goal);
            }
            "survives" => {
                self.survives = super::named_tests::parse_survives(value)?;
                if run.lab().code(&run.parameters).is_none() {
                    return Err(format!(
                        "“survives:” needs a lab that runs user programs, and “{}” does not",
                        run.lab_id()
                    ));
                }
            }
            _ => {}
        }
        Ok(())
    }
}

/// Checks that the header's keys exist, and that only the repeatable ones are repeated.
fn check_keys(header: &[(usize, String, &str)]) -> Result<(), LineError> {
    let has = |wanted: &str| header.iter().any(|(_, key, _)| key == wanted);
    let (has_tests, mut seen) = (has("test") && !has("scenario"), SortedSet::new());
    for (line, key, _) in header {
        let reason = if has_tests && matches!(key.as_str(), "set" | "search" | "require" | "seeds" | "hidden")
        {
            format!("“{key}:” belongs to a test. Indent it, below that test's “test:” line")
        } else if !ASSIGNMENT_HEADER_KEYS.contains(&key.as_str()) {
            unknown_word_message("header key", key, ASSIGNMENT_HEADER_KEYS)
        } else if !REPEATABLE_HEADER_KEYS.contains(&key.as_str()) && !seen.insert(key.clone()) {
            format!("“{key}” appears twice. Remove one of the lines")
        } else {
            continue;
        };
        return Err((*line, reason));
    }
    Ok(())
}

/// The lab that the assignment's own blocks define, if its `lab:` line, which is at `line`, asks for that.
fn own_lab(
    spec: &LabRunSpec,
    line: usize,
    blocks: &Blocks,
) -> Result<Option<&'static dyn sim::Lab>, LineError> {
    let is_own = spec.lab_id == catalog::OWN_LAB_ID;
    match (blocks.of(Role::Lab).next(), blocks.of(Role::Workload).next()) {
        (Some(definition), Some(workload)) if is_own => {
            let lab = run::on_demand::call(|| catalog::own_lab(&definition.text, &workload.text));
            lab.map(Some).map_err(|error| {
                let (block, word) =
                    if error.is_in_workload { (workload, "workload") } else { (definition, "lab") };
                // The block may have come from another file, so its own line number is the more useful one.
                let place = error.line.map(|line| format!("line {line} of ")).unwrap_or_default();
                (
                    block.line() + error.line.unwrap_or(0) as usize,
                    format!("in {place}the {word} block: {}", error.message),
                )
            })
        }
        _ if is_own => Err((line, "“lab: own” needs a ```lab block and a ```workload block".to_owned())),
        (Some(block), _) | (_, Some(block)) => {
            Err((block.line(), "this block defines a lab, so the header must say “lab: own”".to_owned()))
        }
        (None, None) => Ok(None),
    }
}

/// What students start from if the assignment has no starter program. It must not be the lab's built-in solution.
fn blank_program(start: &Run) -> Option<ProgramSource> {
    let (lab, parameters) = (start.lab(), &start.parameters);
    if start.lab_id() == catalog::OWN_LAB_ID {
        return lab.code(parameters).map(ProgramSource::new);
    }
    lab.trivial_programs(parameters).into_iter().next().map(|program| program.source)
}

fn is_list_separator(c: char) -> bool {
    c == ',' || c.is_whitespace()
}

/// Validates the `solution:` and `trap:` lines of an assignment with scenarios, each of which is a design, and returns the first
/// solution.
fn first_solution_design(
    header: &[(usize, String, &str)],
    start: &Run,
) -> Result<Option<ReferenceSolution>, (usize, String)> {
    let mut first = None;
    for (line, key, value) in header.iter().filter(|(_, key, _)| TEACHER_ONLY_KEYS.contains(&key.as_str())) {
        let mut run = start.clone();
        run.parameters = with_settings(&start.parameters, value).map_err(|reason| (*line, reason))?;
        if key == "solution" && first.is_none() {
            first = Some(ReferenceSolution { run, shown: None, line: *line });
        }
    }
    Ok(first)
}

/// Builds the teacher's solution from the header's `solution:` lines and the solution program, which comes with its line number.
fn parse_solution(
    header: &[(usize, String, &str)],
    starting_run: &AssignmentStartingRun,
    program: Option<(usize, ProgramSource)>,
) -> Result<ReferenceSolution, (usize, String)> {
    let mut solution = ReferenceSolution { run: starting_run.run.clone(), shown: None, line: 0 };
    for (line, _, value) in header.iter().filter(|(_, key, _)| key == "solution") {
        solution.line = if solution.line == 0 { *line } else { solution.line };
        let ReferenceSolution { run, shown, .. } = &mut solution;
        // A command contains spaces, and a link does not.
        if !value.contains(char::is_whitespace) {
            let link = run::format::pasted_link::extract_link(value).unwrap_or_else(|_| (*value).to_owned());
            let opened = Run::from_link(&link, catalog::labs()).map_err(|e| (*line, e.to_string()))?;
            (*run, *shown) = (opened.run, Some(opened.shown));
            continue;
        }
        let timed =
            run::moves::parse_script_command(value, &run.commands).map_err(|e| (*line, e.to_string()))?;
        run.lab()
            .check_in(&timed.command, &run.parameters, &run.commands)
            .map_err(|e| (*line, e.to_string()))?;
        run.commands.push(timed);
        run.update_command_names();
    }
    if let Some((line, code)) = program {
        let run = &mut solution.run;
        if run.lab().code(&run.parameters).is_none() {
            return Err((
                line,
                format!(
                    "the lab “{}” does not run user programs. Put the solution's commands in “solution:” lines of \
                     the header",
                    run.lab_id()
                ),
            ));
        }
        run.lab().read_code(code.text()).map_err(|wrong| {
            (line, format!("the solution has an error: {}", wrong.describe_in(code.text())))
        })?;
        run.parameters.set_code(Some(code));
        solution.line = if solution.line == 0 { line } else { solution.line };
    }
    solution.run.sort_commands();
    run::moves::place_moves(&mut solution.run);
    Ok(solution)
}

/// Returns the assignment text without the teacher's solution: its blocks, and the `solution:` and `trap:` lines at the indexes
/// `header_lines`.
fn without_solution(text: &str, header_lines: Range<usize>, blocks: &Blocks) -> String {
    let solves = |line: &str| {
        line.split_once(':')
            .is_some_and(|(key, _)| TEACHER_ONLY_KEYS.contains(&key.trim().to_lowercase().as_str()))
    };
    let kept = (0..).zip(text.lines()).filter(|(at, line)| {
        let is_solution = blocks.is_in_solution(*at) || header_lines.contains(at) && solves(line);
        !is_solution
    });
    kept.flat_map(|(_, line)| [line, "\n"]).collect()
}

/// Parses the task description, starting at line index `first_line_index`, into paragraphs.
fn parse_task_description(
    lines: &[&str],
    first_line_index: usize,
) -> Result<Vec<Paragraph>, (usize, String)> {
    let mut paragraphs = Vec::new();
    let mut index = first_line_index;
    while index < lines.len() {
        let length = lines[index..].iter().take_while(|line| !line.is_empty()).count();
        if length > 0 {
            let text = lines[index..index + length].join(" ");
            let paragraph = Paragraph::parse(&text).map_err(|reason| (index + 1, reason))?;
            paragraphs.push(Paragraph { line: index + 1, ..paragraph });
        }
        index += length + 1;
    }
    Ok(paragraphs)
}

/// Generates the text of an assignment that starts from `run`, for the app's "Create an assignment" form.
pub(crate) fn generate_assignment_text(run: &Run, task: &str, goal: &str, max_faults: Option<u32>) -> String {
    let line = |text: &str| text.split_whitespace().collect::<Vec<_>>().join(" ");
    let about = run.lab().about();
    let mut lab_spec = format!("{} {} seed={}", about.id, about.revision, run.seed);
    for set in run.parameters.non_default_assignments() {
        lab_spec.push_str(&format!(" {set}"));
    }
    let mut text =
        format!("---\ntitle: {}\nlab: {lab_spec}\nfor: {}\n", line(task), RunPosition::at(run.end));
    for timed in run.commands.iter().filter(|timed| !timed.disabled) {
        text.push_str(&format!("at: {} {}\n", timed.at, timed.command));
    }
    if run.chaos != sim::command::chaos::ChaosLevel::None {
        text.push_str(&format!("chaos: {}\n", run.chaos));
    }
    text.extend(max_faults.map(|limit| format!("faults: {limit}\n")));
    text.push_str(&format!("goal: {}\n---\n", line(goal)));
    if let Some(code) = run.parameters.code() {
        text.push_str(&format!("```program\n{}\n```\n", code.text().trim_end()));
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    const GOOD: &str = "---\ntitle: A stale read\nlab: raft seed=7 nodes=3\nfor: 20s\nat: 1s put c1 list=milk\n\
        change: timeout, mistakes\nfaults: 2 cut, crash\ncommands: 4\nsmallest: yes\nbreaks: linearizable\n\
        keeps: progress\ngoal: answered(c2, milk)\n---\nLet c2 read something **old**.\n\nHand in the run.\n";

    #[test]
    fn a_valid_assignment_parses() {
        let read = Assignment::parse("x.md", GOOD).unwrap();
        assert_eq!((read.faults, read.commands, read.smallest), (Some(2), Some(4), true));
        assert_eq!(
            (read.kinds, read.breaks, read.keeps),
            (vec!["partition".into(), "crash".into()], vec!["linearizable"], vec!["progress"])
        );
        let given = read.given.unwrap();
        assert_eq!(
            (given.run.seed, given.run.commands.len(), given.change),
            (7, 1, vec!["timeout".into(), "potholes".into()])
        );
        assert_eq!(read.task.len(), 2);
    }

    #[test]
    fn errors_give_the_line_and_a_suggestion() {
        for (from, to, line, hint) in [
            ("goal: answered(c2, milk)", "gaol: answered(c2, milk)", 12, "“goal”"),
            ("goal: answered(c2, milk)", "goal: brokn", 12, "broken(…)"),
            ("goal: answered(c2, milk)", "goal: broken(linearisable)", 12, "“linearizable”"),
            ("breaks: linearizable", "breaks: linearisable", 10, "“linearizable”"),
            ("faults: 2 cut, crash", "faults: 2 cut, crsh", 7, "“crash”"),
            ("change: timeout, mistakes", "change: timeot", 6, "“timeout”"),
            ("lab: raft", "lab: rafft", 3, "“raft”"),
            ("nodes=3", "node=3", 3, "“nodes”"),
            ("for: 20s", "for: soon", 4, "soon"),
            ("commands: 4", "commands: few", 8, "number of commands"),
            ("at: 1s put", "at: 1s putt", 5, "putt"),
            ("at: 1s put", "at: 21s put", 5, "after the end"),
        ] {
            let wrong = Assignment::parse("x.md", &GOOD.replace(from, to)).unwrap_err();
            assert!(wrong.line == line && wrong.reason.contains(hint), "{to}: {wrong}");
        }
        let nothing = "---\ntitle: T\nlab: raft\nfaults: 2\n---\n";
        assert!(Assignment::parse("x.md", nothing).unwrap_err().reason.contains("has no requirement"));
        assert!(Assignment::parse("x.md", "# No header").is_err());
    }

    #[test]
    fn a_generated_assignment_starts_from_its_run() {
        let given = Assignment::parse("x.md", GOOD).unwrap().given.unwrap().run;
        let text = generate_assignment_text(&given, "Crash\nit", "down(n2)", Some(1));
        let read = Assignment::parse("y.md", &text).unwrap();
        assert_eq!((read.title.as_str(), read.faults), ("Crash it", Some(1)));
        assert_eq!(read.given.unwrap().run, given);
    }
}
