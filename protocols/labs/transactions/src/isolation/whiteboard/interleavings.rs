//! “Is my code safe?”: how many of the script's interleavings go wrong at each level.

use crate::isolation::Settings;
use crate::isolation::settings::Level;
use sim::prelude::drawing::*;
use sql::interleavings::{Interleaving, Tally};

pub(super) const ID: &str = "interleavings";

/// A column's heading, and the test for the interleavings that it counts.
type Column = (&'static str, fn(&Interleaving) -> bool);

const COLUMNS: [Column; 4] = [
    ("tried", |_| true),
    ("unsafe", |one| one.is_broken),
    ("abort", |one| one.has_abort),
    ("deadlock", |one| one.has_deadlock),
];

pub(super) fn draw(settings: &Settings) -> Panel {
    let mut grid = Grid::with_columns("interleavings", COLUMNS.map(|(heading, _)| heading));
    let mut notes = Vec::new();

    for level in Level::all() {
        match settings.tally(level) {
            Ok(tally) => {
                grid.push_row(heading(level, tally), COLUMNS.map(|column| cell(level, tally, column)));
                notes.extend(remark(level, tally));
            }
            Err(error) => {
                let stopped = match grid.rows.is_empty() {
                    true => "Nothing was checked".to_owned(),
                    false => format!("The check stopped at {}", level.in_sql()),
                };
                notes.push(format!("{stopped}. Line {}: {}.", error.line, error.error.message));
                break;
            }
        }
    }

    let is_broken_in_turn =
        |tally: &Tally| tally.numbers(|one| one.is_broken && !one.has_overlap).next().is_some();
    if settings.tally(Level::ReadCommitted).is_ok_and(is_broken_in_turn) {
        notes.push(
            "It is unsafe even if one connection finishes before the next starts, so no level can help."
                .to_owned(),
        );
    }
    if settings.workload().chosen_levels().next().is_some() {
        notes.push("A transaction that chooses its own level keeps it in every row.".to_owned());
    }
    if !grid.rows.is_empty() {
        let meaning = match settings.workload().invariants.is_empty() {
            true => "“Unsafe” means that running them one at a time cannot give these results.",
            false => "“Unsafe” means that the invariant is false in the end.",
        };
        notes.push(format!(
            "{meaning} An abort is an error that the application gets. Click a number to see an example."
        ));
    }

    let panel = Panel::new("Is my code safe?", Diagram::Grid(grid)).with_id(ID);
    notes.iter().fold(panel, |panel, note| panel.with_note(note, ItemStyle::Plain))
}

fn heading(level: Level, tally: &Tally) -> DiagramItem {
    let answer = match (tally.numbers(|one| one.is_broken).next(), tally.is_complete) {
        (Some(_), _) => "not safe",
        (None, true) => "safe",
        (None, false) => "undecided",
    };
    DiagramItem::new(&format!("{}\n{answer}", level.in_sql()), ItemStyle::Plain)
}

fn cell(level: Level, tally: &Tally, (heading, property): Column) -> DiagramItem {
    let count = tally.numbers(property).count();
    let Some(first) = tally.numbers(property).next() else { return DiagramItem::new("0", ItemStyle::Faint) };

    let style = match heading {
        "unsafe" => ItemStyle::Violation,
        "tried" => ItemStyle::Plain,
        _ => ItemStyle::InTransition,
    };
    let assignments = vec![level.assignment(), format!("interleaving={first}"), "load=on".to_owned()];
    DiagramItem::new(&count.to_string(), style)
        .tooltip(&format!("{count} {heading} at {}. Open the first", level.in_sql()))
        .with_click_action(ClickAction::RestartWith(assignments))
}

fn remark(level: Level, tally: &Tally) -> Option<String> {
    let level = level.in_sql();
    if !tally.is_complete {
        let tried = tally.interleavings.len();
        return Some(format!(
            "At {level}, the check stopped after {tried} interleavings. Use fewer statements or rows."
        ));
    }

    let mut broken = tally.interleavings.iter().filter(|one| one.is_broken).peekable();
    let always_aborts = broken.peek().is_some() && broken.all(|one| one.has_abort || one.has_deadlock);
    always_aborts.then(|| format!("At {level}, every unsafe interleaving has an aborted transaction."))
}
