//! The diagram of each kind of exercise. Those that can be pressed return the index of the pressed item.

use std::ops::Range;

use drawing::theme::{self, spacing};
use eframe::egui::{Color32, Pos2, Rect, Shape, Stroke, StrokeKind, Ui, Vec2, pos2, vec2};
use lessons::exercise::election::Election;
use lessons::exercise::events::{self, Cut, Execution};
use lessons::exercise::history::{self, Claim, History};
use lessons::exercise::node_name;
use lessons::exercise::quorums::Quorums;
use lessons::exercise::schedule::{self, Schedule};

use super::board::{Board, Item, Marks};
use super::{reasons, stage_height};

const EVENT_RADIUS: f32 = 13.0;
/// A corner radius that turns any square item into a circle.
const ROUND: u8 = 64;
/// The width of the gutter for rows with a name, and for rows with a button.
const NAME_GUTTER: f32 = 24.0;
const BUTTON_GUTTER: f32 = 50.0;

fn marked(marks: &Marks<'_>, index: usize, rect: Rect, label: String) -> Item {
    Item {
        is_selected: marks.picked.contains(&index),
        is_wrong: marks.wrong.contains(&index),
        ..Item::new(rect, label)
    }
}

fn space_time_board<'a>(ui: &'a mut Ui, marks: &Marks<'_>, execution: &Execution) -> Board<'a> {
    let board = Board::new(ui, marks, [execution.events.len(), events::NODES], NAME_GUTTER, 72.0);
    (0..events::NODES).for_each(|row| board.lane(row, &node_name(row)));
    board
}

/// Draws a space-time diagram, with a caption beside each event. The arrows in `evidence` are emphasised.
fn space_time(
    mut board: Board<'_>,
    marks: &Marks<'_>,
    execution: &Execution,
    evidence: &[[usize; 2]],
    caption: &dyn Fn(usize) -> String,
) -> Option<usize> {
    let palette = theme::palette(board.ui);
    let radius = EVENT_RADIUS * board.scale;
    let node = |event: usize| execution.events[event].node;
    let arrow = |ends: [usize; 2], colour| {
        board.arrow(ends.map(|end| board.at(end, node(end))), radius + 2.0, colour)
    };

    let usual = if evidence.is_empty() { palette.text } else { palette.soft };
    for ends in execution.messages().map(<[usize; 2]>::from).filter(|ends| !evidence.contains(ends)) {
        arrow(ends, if ends.iter().all(|end| marks.wrong.contains(end)) { palette.broken } else { usual });
    }
    evidence.iter().for_each(|ends| arrow(*ends, palette.holds));

    for (index, fact) in marks.facts.iter().enumerate() {
        let centre = board.at(index, node(index));
        let caption = caption(index);
        // The caption goes on the side that has no arrow.
        let has_arrow_above =
            execution.messages().any(|(a, b)| [a, b].contains(&index) && node(a).min(node(b)) < node(index));
        let side = if has_arrow_above || node(index) + 1 == events::NODES { 1.0 } else { -1.0 };
        let colour = if evidence.as_flattened().contains(&index) { palette.holds } else { palette.accent };
        if !caption.is_empty() {
            board.caption(centre + vec2(0.0, side * (radius + 12.0 * board.scale)), &caption, colour);
        }

        let circle = Rect::from_center_size(centre, Vec2::splat(2.0 * radius));
        let item = Item { radius: ROUND, ..marked(marks, index, circle, events::name(index)) };
        board.button(
            index,
            &item,
            Rect::from_center_size(centre, board.cell),
            format!("{fact}. {caption}").trim_end(),
        );
    }
    board.pressed
}

pub(super) fn timestamps(
    ui: &mut Ui,
    marks: &Marks<'_>,
    execution: &Execution,
    stamps: &[Vec<usize>],
) -> Option<usize> {
    let separator = if stage_height(ui).is_some() { ", " } else { "," };
    let merge = reasons::merge(execution).filter(|_| marks.is_solved);
    let evidence =
        merge.map_or(Vec::new(), |[previous, send, receipt]| vec![[previous, receipt], [send, receipt]]);
    space_time(space_time_board(ui, marks, execution), marks, execution, &evidence, &|event| {
        reasons::format_stamp(&stamps[event], separator)
    })
}

pub(super) fn cut(ui: &mut Ui, marks: &Marks<'_>, cut: &Cut) -> Option<usize> {
    let execution = &cut.execution;
    let board = space_time_board(ui, marks, execution);
    let painter = board.ui.painter();
    let colour = theme::palette(board.ui).accent;
    let mut edge = Vec::new();
    for node in 0..events::NODES {
        let last = marks.picked.iter().filter(|event| execution.events[**event].node == node).max();
        let right = board.at(last.map_or(0, |last| last + 1), node).x - board.cell.x / 2.0;
        let past =
            board.row(node).with_max_x(right).with_min_x(board.rect.left() + NAME_GUTTER * board.scale);
        painter.rect_filled(past, 0.0, colour.gamma_multiply(0.12));
        edge.extend([past.right_top(), past.right_bottom()]);
    }
    edge.dedup();
    painter.extend(Shape::dashed_line(&edge, board.stroke(colour), 5.0, 4.0));

    let is_evidence =
        |[_, receipt]: &[usize; 2]| marks.is_solved && execution.is_in_cut(&marks.picked, *receipt);
    let evidence = Vec::from_iter(execution.messages().map(<[usize; 2]>::from).filter(is_evidence));
    let captions = [(cut.inside, "in"), (cut.outside, "out")];
    space_time(board, marks, execution, &evidence, &|event| {
        captions.iter().find(|(captioned, _)| *captioned == event).map_or("", |(_, text)| text).to_owned()
    })
}

pub(super) fn history(ui: &mut Ui, marks: &Marks<'_>, history: &History, claim: Claim) -> Option<usize> {
    let times = 2 * history.operations.len();
    let mut board = Board::new(ui, marks, [times, history::CLIENTS], NAME_GUTTER, 76.0);
    let palette = theme::palette(board.ui);
    let scale = board.scale;
    for time in 0..times {
        board.ui.painter().vline(board.at(time, 0).x, board.rect.y_range(), theme::divider_stroke(board.ui));
    }
    (0..history::CLIENTS).for_each(|row| board.lane(row, &format!("c{}", row + 1)));

    let bars = Vec::from_iter(history.operations.iter().map(|operation| {
        let ends = [operation.start, operation.end].map(|time| board.at(time, operation.client));
        Rect::from_points(&ends).expand2(vec2(0.0, 19.0 * scale))
    }));
    let order = if claim == Claim::Order { &marks.picked[..] } else { &[] };
    let points = if marks.is_solved { linearization_points(&bars, order, board.cell.x) } else { Vec::new() };
    board.ui.painter().line(points.clone(), board.stroke(palette.holds));

    for (index, operation) in history.operations.iter().enumerate() {
        let verb = if operation.is_write { "write" } else { "read" };
        let label = format!("{}\n{verb} {}", history::name(index), operation.value);
        let mut item = marked(marks, index, bars[index], label);
        if marks.is_solved && item.is_selected {
            // A read has the colour of the write that it returns.
            item.colours = Some((palette.term_fill_colour(2 * operation.value as u64), palette.term_ink));
        } else if marks.is_solved {
            item.dim(board.ui);
        }
        board.button(index, &item, item.rect.expand(spacing::STANDARD_GAP), &marks.facts[index]);
    }

    for (position, index) in order.iter().enumerate() {
        let anchor = points.get(position).copied().unwrap_or(bars[*index].left_top() + vec2(12.0, 0.0));
        let colour = if marks.is_solved { palette.holds } else { palette.accent };
        board.caption(anchor - vec2(0.0, 13.0 * scale), &format!("#{}", position + 1), colour);
    }
    for point in points {
        board.ui.painter().circle(point, 4.5 * scale, palette.holds, board.stroke(palette.canvas));
    }

    if marks.is_solved && claim == Claim::Refute {
        for pair in reasons::precedences(history, &marks.picked) {
            let [first, second] = pair.map(|index| history.operations[index]);
            let ends = [bars[pair[0]].right_center(), bars[pair[1]].left_center()];
            board.arrow(ends, 2.0, palette.broken);
            let label = format!("{} before {}", first.value, second.value);
            board.caption(between_lanes(&board, ends), &label, palette.broken);
        }
    }
    board.pressed
}

/// A point on the top edge of each operation's bar, from left to right in a valid `order`.
fn linearization_points(bars: &[Rect], order: &[usize], time_unit: f32) -> Vec<Pos2> {
    // Each point is halfway between the earliest and the latest place that the order leaves it.
    let gap = time_unit / (order.len() + 1) as f32;
    let place = |(position, index): (usize, &usize)| {
        let earliest = order[..=position].iter().fold(f32::MIN, |x, other| x.max(bars[*other].left()) + gap);
        let latest = order[position..].iter().rfold(f32::MAX, |x, other| x.min(bars[*other].right()) - gap);
        pos2(earliest.midpoint(latest), bars[*index].top() - 3.0)
    };
    order.iter().enumerate().map(place).collect()
}

/// The place for an arrow's label: where it is halfway to the next lane, or above it if it stays on its lane.
fn between_lanes(board: &Board<'_>, [from, to]: [Pos2; 2]) -> Pos2 {
    let lanes = ((to.y - from.y).abs() / board.cell.y).round();
    if lanes == 0.0 { from.lerp(to, 0.5) - vec2(0.0, 29.0 * board.scale) } else { from.lerp(to, 0.5 / lanes) }
}

pub(super) fn logs(ui: &mut Ui, marks: &Marks<'_>, election: &Election) -> Option<usize> {
    let nodes = election.logs.len();
    let longest = election.logs.iter().map(Vec::len).max().unwrap_or(0);
    // The votes go beside the logs, with the voters' names if there is room.
    let names_voters = stage_height(ui).is_some();
    let vote_columns = if names_voters { 4 } else { 2 };
    let mut board = Board::new(
        ui,
        marks,
        [longest + vote_columns, nodes + 1],
        BUTTON_GUTTER,
        spacing::TOUCH_CONTROL_HEIGHT,
    );
    let palette = theme::palette(board.ui);
    let scale = board.scale;
    let votes_x = (board.at(longest, 0).x - board.cell.x / 2.0).midpoint(board.rect.right());

    let headings_y = board.at(0, 0).y + 12.0 * scale;
    board.text(pos2(board.header(0).center().x, headings_y), "index", palette.soft);
    for column in 0..longest {
        board.text(pos2(board.at(column, 0).x, headings_y), &(column + 1).to_string(), palette.soft);
    }
    if marks.is_solved {
        board.text(pos2(votes_x, headings_y), "votes it can get", palette.soft);
    }

    for (node, log) in election.logs.iter().enumerate() {
        let circle = board.header(node + 1).shrink2(vec2(5.0 * scale, 0.0));
        let item = Item { radius: ROUND, ..marked(marks, node, circle, node_name(node)) };
        board.button(node, &item, board.row(node + 1), &marks.facts[node]);
        for (column, term) in log.iter().map(|term| *term as u64).enumerate() {
            let entry =
                Rect::from_center_size(board.at(column, node + 1), vec2(board.cell.x - 3.0, 32.0 * scale));
            let outline = Stroke::new(spacing::HAIRLINE_WIDTH, palette.term_outline_colour(term));
            board.ui.painter().rect(entry, 3.0, palette.term_fill_colour(term), outline, StrokeKind::Inside);
            let noun = if entry.width() >= 48.0 * scale { "term " } else { "" };
            board.text(entry.center(), &format!("{noun}{term}"), palette.term_ink);
            if marks.is_solved && column + 1 == log.len() {
                board.ui.painter().rect_stroke(
                    entry.expand(1.5),
                    4.0,
                    board.stroke(palette.text),
                    StrokeKind::Outside,
                );
            }
        }

        if marks.is_solved {
            let (voters, _) = election.votes(node);
            let names = Vec::from_iter(voters.iter().copied().map(node_name)).join(", ");
            let count = format!("{} of {nodes}", voters.len());
            let text = if names_voters { format!("{count}: {names}") } else { count };
            let colour = if item.is_selected { palette.holds } else { palette.soft };
            board.text(pos2(votes_x, circle.center().y), &text, colour);
        }
    }
    board.pressed
}

pub(super) fn schedule(ui: &mut Ui, marks: &Marks<'_>, schedule: &Schedule) -> Option<usize> {
    let mut board =
        Board::new(ui, marks, [schedule.accesses.len(), schedule::TRANSACTIONS], BUTTON_GUTTER, 54.0);
    let palette = theme::palette(board.ui);
    for row in 0..schedule::TRANSACTIONS {
        board.lane(row, "");
        let item = Item { is_wrong: false, ..marked(marks, row, board.header(row), schedule::name(row)) };
        board.button(row, &item, board.row(row), &format!("Transaction {}", item.label));
    }

    // The conflicts would give the answer away, so they appear only afterwards.
    let conflicts = if marks.is_solved { reasons::conflicts(schedule, &marks.picked) } else { Vec::new() };
    let centre = |index: usize| board.at(index, schedule.accesses[index].transaction);
    let size = vec2((board.cell.x - 2.0).min(42.0 * board.scale), 26.0 * board.scale);
    for (index, access) in schedule.accesses.iter().enumerate() {
        let label = format!("{}({})", if access.is_write { 'W' } else { 'R' }, access.key);
        let mut item = marked(marks, index, Rect::from_center_size(centre(index), size), label);
        item.is_selected = conflicts.as_flattened().contains(&index);
        if marks.is_solved && !item.is_selected {
            item.dim(board.ui);
        }
        board.label(&item, &marks.facts[index]);
    }
    conflicts.iter().for_each(|pair| board.arrow(pair.map(centre), 23.0 * board.scale, palette.accent));
    for pair in conflicts {
        let [from, to] = pair.map(|index| schedule::name(schedule.accesses[index].transaction));
        // A steep arrow is too short to carry its label, which goes beside it.
        let along = centre(pair[1]) - centre(pair[0]);
        let aside = if along.x < 2.5 * board.cell.x { along.y.signum() * 38.0 * board.scale } else { 0.0 };
        board.caption(
            between_lanes(&board, pair.map(centre)) + vec2(aside, 0.0),
            &format!("{from} → {to}"),
            palette.accent,
        );
    }

    let pressed = board.pressed;
    if !marks.is_solved {
        let mut cycle =
            Vec::from_iter(marks.picked.iter().chain(marks.picked.first()).copied().map(schedule::name));
        cycle.dedup();
        let text = if cycle.is_empty() { "none yet".to_owned() } else { cycle.join(" → ") };
        ui.label(theme::subtitle_text(format!("Cycle: {text}")));
    }
    pressed
}

/// Draws the nodes, and the two quorums that overlap least if the learner's quorum has `size` nodes and `faults` nodes fail.
pub(super) fn quorums(ui: &mut Ui, marks: &Marks<'_>, quorums: Quorums, size: usize, faults: usize) {
    let nodes = quorums.nodes();
    let board = Board::new(ui, marks, [nodes, 1], 0.0, 190.0);
    let palette = theme::palette(board.ui);
    let side = (board.cell.x - 3.0).min(44.0 * board.scale);
    // Distances are from the edge of the row of nodes, and are negative above it.
    let point = |x: f32, distance: f32| {
        pos2(x, board.rect.center().y + distance.signum() * side / 2.0 + distance * board.scale)
    };
    let span = |set: &Range<usize>| {
        [board.at(set.start, 0).x - board.cell.x / 2.0, board.at(set.end, 0).x - board.cell.x / 2.0]
    };
    let label = |set: &Range<usize>, distance: f32, text: &str, colour: Color32| {
        let [left, right] = span(set);
        let half_width = 3.5 * board.scale * text.len() as f32;
        let middle =
            left.midpoint(right).max(board.rect.left() + half_width).min(board.rect.right() - half_width);
        if !set.is_empty() {
            board.text(point(middle, distance), text, colour);
        }
    };

    let sets = quorums.furthest_apart(size);
    let names = if matches!(quorums, Quorums::ReadWrite { .. }) {
        ["write quorum", "read quorum"]
    } else {
        ["one quorum", "another quorum"]
    };
    for ((set, name), outward) in
        sets.iter().zip(names).zip([-1.0, 1.0]).filter(|((set, _), _)| !set.is_empty())
    {
        let [left, right] = span(set);
        let band = Rect::from_two_pos(point(left, outward * 38.0), point(right, outward * -28.0));
        board.ui.painter().rect(
            band,
            10.0,
            palette.accent.gamma_multiply(0.1),
            board.stroke(palette.accent),
            StrokeKind::Inside,
        );
        label(set, outward * 52.0, &format!("{name}: {} of {nodes}", set.len()), palette.accent);
    }

    // In the worst case, the Byzantine replicas are among the shared ones.
    let shared = sets[1].start..sets[0].end;
    let liars = if matches!(quorums, Quorums::Byzantine { .. }) { faults.min(shared.len()) } else { 0 };
    let byzantine = shared.start..shared.start + liars;
    label(&byzantine, -14.0, "Byzantine", palette.broken);
    label(&(byzantine.end..shared.end), 14.0, if liars > 0 { "honest" } else { "in both" }, palette.text);

    for node in 0..nodes {
        let name = node_name(node);
        let text = if side < 28.0 { (node + 1).to_string() } else { name.clone() };
        let circle = Rect::from_center_size(board.at(node, 0), Vec2::splat(side));
        let is_selected = shared.contains(&node);
        let colours = byzantine.contains(&node).then_some((palette.broken, palette.canvas));
        let item = Item { radius: ROUND, is_selected, colours, ..marked(marks, node, circle, text) };
        let remark = if colours.is_some() { " and is Byzantine" } else { "" };
        board.label(&item, &if is_selected { format!("{name} is in both quorums{remark}") } else { name });
    }
}
