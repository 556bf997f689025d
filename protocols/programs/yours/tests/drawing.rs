//! The pictures that a program asks for with `DRAW`.

use crate::python::{first_violation, play};
use sim::Time;
use sim::whiteboard::{Diagram, DiagramItem, ItemStyle, Lane, Panel, TraceSoFar, Whiteboard};
use tests::run_helpers::FinishedRun;

const NODE: &str = "class Node:
    def start(self, disk):
        n = int(me()[1:])
        self.id, self.next, self.fingers = [50, 10, 30][n - 1], f'n{n % 3 + 1}', [10, 30]
        self.has_token, self.done = n == 2, 1
        self.queue = [(i, me()) for i in range(n)]
        if n == 1:
            self.role, self.tasks = 'master', {10: {'state': 'idle'}, 9: {'state': 'done', 'by': 'n2'}}
        else:
            self.cache = {'a': n}
    def request(self, r): pass
";

pub fn picture(played: &FinishedRun) -> Whiteboard {
    let past = TraceSoFar::new(&played.trace, played.simulation.events(), Time::millis(2_000), None);
    played.simulation.whiteboard(&past).unwrap()
}

/// Each row of a grid as one line, with dashed cells in parentheses.
pub fn rows(panel: &Panel) -> Vec<String> {
    let Diagram::Grid(grid) = &panel.diagram else { panic!("{panel:?} is not a grid") };
    let text = |it: &DiagramItem| {
        if it.style == ItemStyle::Pending { format!("({})", it.text) } else { it.text.clone() }
    };
    let rows = grid.rows.iter().map(|row| std::iter::once(&row.heading).chain(row.cells.iter().flatten()));
    rows.map(|items| items.map(text).collect::<Vec<_>>().join(" | ").replace('\n', " ")).collect()
}

fn draw(spec: &str) -> Panel {
    let played = play(&format!("{NODE}DRAW = [{spec}]"), &[]);
    assert_eq!(first_violation(&played), "");
    picture(&played).panels.remove(0)
}

#[test]
fn logs_and_tables_show_the_nodes_that_have_the_field() {
    for (spec, expected) in [
        (
            "{'log': 'queue', 'text': '{1}:{0}', 'commit': 'done'}",
            &["master n1 | n1:0", "n2 | n2:0 | (n2:1)", "n3 | n3:0 | (n3:1) | (n3:2)"][..],
        ),
        (
            "{'table': ['id', 'next'], 'mark': 'has_token'}",
            &["master n1 | 50 | n2", "n2 has token | 10 | n3", "n3 | 30 | n1"],
        ),
        ("{'table': 'files|cache', 'mark': 'id=30'}", &["n2 | 2", "n3 30 | 3"]),
        ("{'table': 'tasks', 'columns': ['state', 'by']}", &["9 | done | n2", "10 | idle"]),
    ] {
        assert_eq!(rows(&draw(spec)), expected, "{spec}");
    }
}

#[test]
fn a_ring_is_ordered_by_position_and_follows_names_and_positions() {
    let Diagram::Graph(graph) = draw("{'ring': 'next', 'position': 'id', 'links': 'fingers'}").diagram else {
        panic!("a ring is a graph")
    };
    assert_eq!(Vec::from_iter(graph.cards.iter().map(|card| &*card.heading.text)), ["n2", "n3", "master n1"]);
    let edges = graph.edges.iter().map(|it| (it.from_card, it.to_card, it.label.style == ItemStyle::Pending));
    assert_eq!(
        Vec::from_iter(edges),
        [(0, 1, false), (1, 2, false), (1, 0, true), (2, 0, false), (2, 1, true)]
    );
}

#[test]
fn a_mistake_is_explained_under_the_picture() {
    for (spec, note) in [
        ("'queue'", "each panel needs the key"),
        ("{'log': 'queue', 'comit': 'done'}", "a log has no option “comit”"),
        ("{'log': 3}", "“log” must be a string"),
        ("{'log': 'qeue'}", "No running node has a value for “qeue”"),
        ("{'log': 'cache'}", "Only a list"),
        ("{'timeline': 'queue', 'span': 'long'}", "“span” must be a duration"),
        ("{'timeline': {'queue': 3}}", "“timeline” must be a string"),
        ("{'timeline': 'queue'}, {'timeline': 'id'}", "more than one timeline"),
        ("{'flow': 'stages'}", "has no function “stages”"),
        ("{'flow': 'Node'}", "“Node” failed"),
    ] {
        assert!(draw(spec).notes[0].text.contains(note), "{spec}");
    }
}

/// Each lane of a timeline as one line: its bars, and then its points.
pub fn lanes(panel: &Panel) -> Vec<String> {
    let Diagram::Lanes(lanes) = &panel.diagram else { panic!("{panel:?} is not a timeline") };
    let line = |lane: &Lane| {
        let items = lane.bars.iter().map(|bar| &bar.item).chain(lane.points.iter().map(|(_, item)| item));
        Vec::from_iter(items.map(|item| item.text.as_str())).join(" | ")
    };
    lanes.lanes.iter().map(line).collect()
}

#[test]
fn a_timeline_has_a_bar_for_each_item_and_for_each_condition_that_holds() {
    let panel = draw("{'timeline': {'has_token': 'token', 'id=50': 'first', 'queue': 'job {0}'}}");
    assert_eq!(lanes(&panel), ["first | job 0", "token | job 0 | job 1", "job 0 | job 1 | job 2"]);
}

#[test]
fn a_flow_that_never_returns_is_stopped() {
    let code = format!("{NODE}def spin(cluster):\n    while True: pass\nDRAW = [{{'flow': 'spin'}}]");
    assert!(picture(&play(&code, &[])).panels[0].notes[0].text.contains("“spin” failed"));
}

#[test]
fn a_rhai_program_draws_a_timeline() {
    let code = "fn start(disk) { this.seen = [1, 2]; }\nfn request(r) {}\n";
    let played = play(&format!("{code}const DRAW = [#{{ timeline: \"seen\" }}];"), &[]);
    assert_eq!(lanes(&picture(&played).panels[0])[0], "1 | 2");
    assert_eq!(played.simulation.digest(), play(code, &[]).simulation.digest());
}

#[test]
fn a_rhai_program_draws_too_and_drawing_changes_no_run() {
    let code = "fn start(disk) { this.seen = [1, 2]; }\nfn request(r) {}\n";
    let played = play(&format!("{code}const DRAW = [#{{ log: \"seen\" }}];"), &[]);
    assert_eq!(rows(&picture(&played).panels[0])[0], "n1 | 1 | 2");
    assert_eq!(played.simulation.digest(), play(code, &[]).simulation.digest());
}

#[test]
fn a_run_reports_a_flow_that_fails() {
    let notes = |field: &str| {
        let flow = format!("def stages(cluster): return [[{{'name': cluster['n1'].{field}}}]]");
        let mut run = run::Run::new(&yours::LAB);
        run.end = Time::millis(100);
        run.parameters
            .set_code(Some(sim::ProgramSource::new(&format!("{NODE}{flow}\nDRAW = [{{'flow': 'stages'}}]"))));
        let mut execution = run::report::RunExecution::new(&run);
        while !execution.poll_run_ended(u64::MAX) {}
        execution.report_document().notes.concat()
    };
    assert_eq!(notes("next"), "");
    assert!(notes("nxet").contains("“stages” failed: AttributeError"));
}
