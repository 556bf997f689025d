//! Runs a whole check without a window, for the command line and for `window.potholes.run`.

use serde::Deserialize;
use serde_json::Value;
use sim::RunPosition;
use sim::command::Command;
use sim::command::moves::ModeCommand;
use sim::lab::LabList;
use sim::trace::timeline_data::ExecutedCommand;

use super::document::Document;
use super::{Check, Counts, Goal, Options, Refusal, Scope, default_scope};
use crate::format::api::{error_json, parse_request};
use crate::format::text_format::MAX_RUN_TEXT_BYTES;
use crate::{Playback, Run};
use text::shorten;

/// The work between two calls of a check's observer, which takes some tens of milliseconds.
const WORK_PER_SLICE: u64 = 20_000;

/// Plays `run` up to the end of its last command, which is where a check of it starts.
pub fn starting_playback(mut run: Run) -> Playback {
    let last_command = run.commands.iter().rfind(|timed| !timed.disabled);
    let mut start = last_command.map_or(RunPosition::START, |timed| RunPosition::end_of(timed.at.at));
    let ends_with_moves = sim::command::moves::ends_in_mode(&run.commands);

    // Otherwise a command after the run's end would be left out of the answer without a word.
    run.end = run.end.max(start.at);
    let end = RunPosition::end_of(run.end);

    let mut playback = Playback::new(run);
    if ends_with_moves {
        // A move may happen later than its time in the list.
        playback.jump_to(end);
        start = playback.played_moves().last().map_or(start, |played| played.position);
    }
    playback.jump_to(start);
    playback
}

/// Checks every order from the end of `run`'s commands. The check stops early if `should_continue` returns false.
///
/// # Errors
/// Fails if a run that the check found cannot be replayed.
pub fn check_run(
    run: Run,
    scope: &Scope,
    options: Options,
    mut should_continue: impl FnMut(Counts) -> bool,
) -> Result<Document, String> {
    let start = starting_playback(run);
    let mut check =
        match ensure_commands_took_effect(&start).and_then(|()| Check::new(&start, scope, options)) {
            Ok(check) => check,
            Err(refusal) => return Ok(Document::refused(&start, scope, &refusal)),
        };

    while check.answer().is_none() {
        if !should_continue(check.counts()) {
            check.stop();
        }
        check.advance(WORK_PER_SLICE);
    }
    Document::new(&check)
}

/// Fails if the starting position is not the one that the run's commands describe, as after a mistyped move.
fn ensure_commands_took_effect(start: &Playback) -> Result<(), Refusal> {
    // Asking for a setting or a mode that the run already has does no harm.
    let is_harmless =
        |command: &Command| matches!(command, Command::Set { .. } | Command::Moves(ModeCommand::On(_)));
    let was_skipped = |mark: &&ExecutedCommand| {
        mark.nothing_to_do && !mark.by_chaos && !mark.command.as_ref().is_some_and(is_harmless)
    };
    let Some(mark) = start.timeline().marks.iter().find(was_skipped) else { return Ok(()) };

    Err(Refusal::new(format!(
        "The command “{}” had no effect: {}. Correct it or remove it, so that the check starts from the position that you mean.",
        mark.text, mark.why
    )))
}

/// The value of a JSON request's key `every_order`.
#[derive(Deserialize)]
#[serde(deny_unknown_fields, expecting = "an object, with the optional keys `scope` and `outcomes`")]
struct CheckRequest {
    scope: Option<String>,
    #[serde(default)]
    outcomes: bool,
}

/// Responds to a JSON request for a run that also has the key `every_order`. Returns `None` for any other request.
pub(crate) fn respond(request_json: &str, labs: &LabList) -> Option<String> {
    if request_json.len() > MAX_RUN_TEXT_BYTES {
        return None;
    }
    let mut run_request: Value = serde_json::from_str(request_json).ok()?;
    let check_request = run_request.as_object_mut()?.remove("every_order")?;

    Some(check_as_json(&run_request, check_request, labs).unwrap_or_else(|error| error_json(&error)))
}

fn check_as_json(run_request: &Value, check_request: Value, labs: &LabList) -> Result<String, String> {
    let run = parse_request(&run_request.to_string()).and_then(|request| request.build_run(labs));
    let run = run.map_err(|error| error.to_string())?;

    let request: CheckRequest = serde_json::from_value(check_request)
        .map_err(|error| format!("every_order: {}", shorten::middle(&error.to_string(), 240, "…")))?;
    let scope = match request.scope {
        Some(text) => text.parse().map_err(|error| format!("every_order.scope: {error}"))?,
        None => default_scope(&run),
    };
    let goal = if request.outcomes { Goal::Guide } else { Goal::FirstFailure };

    let document = check_run(run, &scope, Options { goal, ..Options::default() }, |_| true)?;
    serde_json::to_string(&document).map_err(|error| error.to_string())
}
