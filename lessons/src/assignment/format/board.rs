//! The header lines that set up the board of a puzzle that is won by moves.
//!
//! ```text
//! at: 0s moves on
//! board: n1..n3 c1 fields=term,voted offer=deliver,drop,fire,request     as after “scene: moves” in a lesson
//! request: put c1 list=milk to n1                                        one of the requests on offer
//! ```

use run::pictures::scene::{BoardSpec, FigureContent};
use run::{Playback, Run};
use sim::RunPosition;

use super::header::header_entries;
use super::variants::expand;
use crate::assignment::{Assignment, LineError};
use crate::scene::{FigureLine, board};

/// Reads a `board:` or `request:` line into `spec`.
pub(crate) fn read(spec: &mut BoardSpec, key: &str, value: &str, start: &Run) -> Result<(), String> {
    if !sim::command::moves::ends_in_mode(&start.commands) {
        return Err(format!("“{key}:” needs a line such as “at: 0s moves on”"));
    }

    if key == "request" {
        let mut command = sim::command::parse_command(value).map_err(|error| error.to_string())?;
        start.lab().names().update_names(&mut command);
        start
            .lab()
            .check_in(&command, &start.parameters, &start.commands)
            .map_err(|error| error.to_string())?;
        if !matches!(&command, sim::Command::LabCommand { who, .. } if who.actor().is_some()) {
            return Err(format!("“{value}” is not one of the lab's requests, such as “put c1 list=milk”"));
        }
        spec.requests.push(command);
    } else if let Some(line) = FigureLine::parse(0, &format!("moves {value}"))?
        && let FigureContent::Moves(parsed) = line.figure.content
    {
        *spec = BoardSpec { requests: std::mem::take(&mut spec.requests), ..parsed };
        board::update_names(spec, start.lab());
    }
    Ok(())
}

/// Checks that the lab has whatever the `board:` line names. It plays sample runs, so opening a puzzle does not call it.
pub(crate) fn check_names(assignment: &Assignment) -> Result<(), LineError> {
    let text = expand(&assignment.text)?;
    let entries = header_entries(&text);
    let line = entries.iter().find(|(_, key, _)| key == "board").map(|(line, ..)| *line);
    let Some((line, given)) = line.zip(assignment.given.as_ref()) else { return Ok(()) };

    let scheme = assignment.scheme();
    let mut playback = Playback::new(given.run.clone());
    playback.jump_to(RunPosition::end_of(given.run.end));

    let absent = scheme.board.actors.iter().filter(|actor| playback.view().actor(**actor).is_none());
    let absent = absent.map(|actor| format!("{actor} is not a node or client of this run"));
    let mut reasons = absent.chain(board::unknown_names(&scheme.board, &playback));
    reasons.next().map_or(Ok(()), |reason| Err((line, reason)))
}
