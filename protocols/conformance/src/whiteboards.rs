//! Checks a lab's picture and its cast.

use run::search::randomize::randomized_run;
use run::{Playback, Run};
use sim::lab::Lab;
use sim::lab::roster::ActorKind;
use sim::whiteboard::{ClickAction, Diagram, ItemStyle, Whiteboard};
use sim::{RunPosition, Span, Time};

use crate::golden_files::GoldenFilesFolder;
use crate::run_helpers::high_chaos_run;
use crate::test_depth::select_by_test_depth;

/// The maximum number of items in a lab's whiteboard diagram. More would be unreadable, and slow to draw.
const MAX_WHITEBOARD_ITEMS: usize = 700;
/// The maximum length of the name that a lab gives to a node's role. It is checked in UTF-8 bytes, which equal characters for
/// ASCII names.
const MAX_ROLE_NAME_CHARS: usize = 18;

/// Checks the lab's whiteboard, the diagram that explains its state. The diagram must be well formed under random settings and
/// faults, and must not depend on events after the time that it shows. It must mark no violation in a healthy run, and must mark
/// one for at least one planted bug, whose triggering seed comes from `golden_folder`.
pub fn check_whiteboard(lab: &'static dyn Lab, golden_folder: GoldenFilesFolder) {
    let mut healthy = Playback::new(Run::new(lab));
    for second in 0..4 {
        let picture = draw_and_check_whiteboard(&mut healthy, Time::ZERO + Span::secs(second));
        assert!(!shows_violation(&picture), "a healthy run shows a violation at {second} s: {picture:#?}");
    }
    for actor in healthy.view().actors.iter().filter(|actor| actor.id.is_node()) {
        let part = healthy.actor_roles().kind_of(actor.id);
        assert!(
            part != ActorKind::NODE || lab.code(healthy.parameters()).is_some(),
            "{} has no part",
            actor.id
        );
        assert!(part.name.len() <= MAX_ROLE_NAME_CHARS, "“{}” is too long", part.name);
    }
    for seed in 0..select_by_test_depth(3, 40) {
        let mut run = high_chaos_run(lab);
        run.end = Time::millis(select_by_test_depth(6_000, 30_000));
        let times = [0, 1, 2, 3].map(|third| Time(run.end.0 / 3 * third));
        let mut playback = Playback::new(randomized_run(&run, seed));
        let forwards = times.map(|time| draw_and_check_whiteboard(&mut playback, time));
        for (time, before) in times.into_iter().zip(forwards) {
            assert!(
                draw_and_check_whiteboard(&mut playback, time) == before,
                "seed {seed}: the picture of {time} shows the future"
            );
        }
    }
    let shows = |pothole| {
        let mut run =
            high_chaos_run(lab).with_seed(golden_folder.read_bug_triggering_seed(lab, pothole).unwrap_or(0));
        run.parameters.assign(pothole.set).unwrap();
        let mut playback = Playback::new(run);
        (1..=60).any(|half| {
            let picture = draw_and_check_whiteboard(&mut playback, Time::millis(500 * half));
            playback.has_violation() && shows_violation(&picture)
        })
    };
    assert!(lab.potholes().is_empty() || lab.potholes().iter().any(shows), "no pothole's violation is shown");
}

fn shows_violation(picture: &Whiteboard) -> bool {
    picture.items().iter().any(|item| item.style == ItemStyle::Violation)
}

fn draw_and_check_whiteboard(playback: &mut Playback, time: Time) -> Whiteboard {
    playback.jump_to(RunPosition::end_of(time));
    while playback.advance_seek_and_checks(100_000) != run::PlaybackProgress::Done {}
    let picture = playback.overview_diagrams().expect("the lab has no whiteboard").clone();
    let context = || playback.run().to_text(Some(playback.shown_moment()), None);
    assert!((1..=4).contains(&picture.panels.len()), "{} panels\n{}", picture.panels.len(), context());
    // A ring with many tokens draws them as mere arcs.
    let tokens = picture.panels.iter().map(|panel| match &panel.diagram {
        Diagram::TokenRing(ring) => ring.tokens.len(),
        _ => 0,
    });
    let items = picture.items().len() - tokens.sum::<usize>();
    assert!(items <= MAX_WHITEBOARD_ITEMS, "{items} items\n{}", context());
    for panel in &picture.panels {
        assert!(!panel.title.is_empty() && is_well_formed(&panel.diagram), "{panel:#?}\n{}", context());
    }
    for item in picture.items() {
        if let ClickAction::RunCommand(text) | ClickAction::PromptForCommand(text) = &item.click_action {
            // This word is a valid value, and a valid SQL statement too.
            let timed = sim::command::parse_timed_command(&format!("1s {}", text.replace("{}", "begin")));
            let mut command = timed.unwrap_or_else(|error| panic!("{text}: {error}")).command;
            playback.lab().names().update_names(&mut command);
            playback.lab().check(&command, playback.parameters()).unwrap_or_else(|e| panic!("{text}: {e}"));
        }
    }
    picture
}

/// Whether `diagram` can be drawn. Every index must refer to an existing grid column, timeline row or graph node, and every
/// number must be valid (for example, not NaN).
fn is_well_formed(diagram: &Diagram) -> bool {
    match diagram {
        Diagram::Grid(grid) => {
            let mut markers =
                grid.rows.iter().flat_map(|row| &row.column_pointers).chain(&grid.column_markers);
            grid.rows.iter().all(|row| row.cells.len() <= grid.column_headings.len())
                && markers.all(|(column, _)| *column <= grid.column_headings.len())
        }
        Diagram::Lanes(lanes) => {
            lanes.start_time < lanes.end_time
                && lanes.arrows.iter().all(|it| it.from.0.max(it.to.0) < lanes.lanes.len())
        }
        Diagram::Graph(graph) => {
            graph.edges.iter().all(|edge| edge.from_card.max(edge.to_card) < graph.cards.len())
        }
        Diagram::Chart(chart) => {
            chart.series.iter().flat_map(|series| &series.points).all(|(x, y)| x.is_finite() && y.is_finite())
        }
        Diagram::MeterBars(meters) => meters
            .iter()
            .flat_map(|meter| &meter.segments)
            .all(|(amount, _)| amount.is_finite() && *amount >= 0.0),
        Diagram::Frames(frames) => frames.iter().all(|frame| is_well_formed(&frame.diagram)),
        _ => true,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use sim::whiteboard::{Chart, DiagramItem, Graph, Grid, MeterBar, SeriesStyle, Swimlanes};

    #[test]
    fn a_malformed_diagram_of_each_kind_is_noticed() {
        let mut graph = Graph::default();
        graph.add_edge(0, 1, DiagramItem::default());
        let mut chart = Chart::new("x", "y");
        chart.add_curve(DiagramItem::default(), SeriesStyle::Line, vec![(0.0, f64::NAN)]);
        let malformed = [
            Diagram::Grid(Grid { column_markers: vec![(1, DiagramItem::default())], ..Grid::default() }),
            Diagram::Lanes(Swimlanes::default()),
            Diagram::Graph(graph),
            Diagram::Chart(chart),
            Diagram::MeterBars(vec![MeterBar {
                segments: vec![(-1.0, DiagramItem::default())],
                ..MeterBar::default()
            }]),
        ];
        assert!(!malformed.iter().any(is_well_formed));
    }
}
