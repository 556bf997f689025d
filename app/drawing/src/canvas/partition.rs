//! Network partitions on the canvas: the dashed line that shows a partition, and the commands for a line that the user draws.
//!
//! An active partition is drawn along the curve that is equidistant from its two sides. [`curves_around_links`] traces that curve on a
//! grid, keeps the parts that lie between linked nodes, and smooths them. [`partition_commands`] does the reverse: it expresses the
//! links that a drawn line crosses in as few `cut` commands as possible. It uses groups if the line separates the nodes, and
//! the individual links otherwise.

use sim::collections::ordered::{SortedMap, SortedSet};

use eframe::egui::{Pos2, Rect, Vec2, pos2};
use sim::ActorId;
use sim::command::{ActorSelector, Command};

pub use actions::fault_controls::{isolate_command, partition_command};
use actions::within::Within;

/// The two actors at the ends of a link. The canvas normally puts the lower ID first.
pub type ActorPair = (ActorId, ActorId);

/// Returns where two segments intersect, as a fraction of the length of each.
pub fn segment_intersection_fractions(a: [Pos2; 2], b: [Pos2; 2]) -> Option<(f32, f32)> {
    let (u, v, w) = (a[1] - a[0], b[1] - b[0], b[0] - a[0]);
    let cross = |p: Vec2, q: Vec2| p.x * q.y - p.y * q.x;
    let area = cross(u, v);
    if area.abs() < 1e-6 {
        return None;
    }
    let (along_a, along_b) = (cross(w, v) / area, cross(w, u) / area);
    ((0.0..=1.0).contains(&along_a) && (0.0..=1.0).contains(&along_b)).then_some((along_a, along_b))
}

/// Returns the first intersection of `segment` with the polyline `polyline`, as a fraction of the segment's length.
pub fn first_crossing_fraction(segment: [Pos2; 2], polyline: &[Pos2]) -> Option<f32> {
    polyline
        .windows(2)
        .filter_map(|part| segment_intersection_fractions(segment, [part[0], part[1]]))
        .map(|(along, _)| along)
        .min_by(f32::total_cmp)
}

/// Distance of a point from a segment.
pub fn distance_to_segment(point: Pos2, [from, to]: [Pos2; 2]) -> f32 {
    let along = to - from;
    let length = along.length_sq();
    let part = if length > 0.0 { ((point - from).dot(along) / length).within(0.0, 1.0) } else { 0.0 };
    point.distance(from + along * part)
}

/// Returns the commands that cut `crossed_links`, the links crossed by a line that the user drew on the canvas. `links` lists
/// every link in the cluster.
pub fn partition_commands(links: &[ActorPair], crossed_links: &[ActorPair]) -> Vec<Command> {
    let crossed_links: SortedSet<ActorPair> = crossed_links.iter().map(|&pair| ordered_pair(pair)).collect();
    if crossed_links.is_empty() {
        return Vec::new();
    }
    let groups = connected_components(links, &crossed_links);
    let is_full_partition = groups.len() > 1 && {
        let side = |actor| groups.iter().position(|group| group.contains(&actor));
        crossed_links.iter().any(|&(a, b)| a.is_node() && b.is_node() && side(a) != side(b))
    };
    let mut commands = Vec::new();
    let mut rest = crossed_links.clone();
    if is_full_partition {
        let groups = add_clients_to_groups(groups, links, &crossed_links);
        let side = |actor| groups.iter().position(|group| group.contains(&actor));
        // A link within one group was crossed by accident (twice, or by a bend), so the groups alone describe the partition.
        rest.retain(|&(a, b)| (a.is_client() || b.is_client()) && !are_in_different_groups(side(a), side(b)));
        commands.push(partition_command(groups));
    }
    // Cover the remaining links with stars: repeatedly separate the actor with the most of them from its peers.
    while !rest.is_empty() {
        let mut degrees: SortedMap<ActorId, usize> = SortedMap::new();
        for &(a, b) in &rest {
            *degrees.entry(a).or_default() += 1;
            *degrees.entry(b).or_default() += 1;
        }
        let max_degree = degrees.values().copied().max().unwrap_or(0);
        let Some(hub) = degrees.into_iter().find(|(_, degree)| *degree == max_degree).map(|(actor, _)| actor)
        else {
            break;
        };
        let others =
            rest.iter().filter_map(|&(a, b)| if a == hub { Some(b) } else { (b == hub).then_some(a) });
        let others: Vec<ActorId> = others.collect();
        rest.retain(|&(a, b)| a != hub && b != hub);
        let (hub, others) =
            if others.len() == 1 && others[0] < hub { (others[0], vec![hub]) } else { (hub, others) };
        commands.push(partition_command(vec![vec![hub], others]));
    }
    commands
}

/// Whether the crossed links split the nodes into groups that cannot reach each other.
pub(super) fn splits_cluster(links: &[ActorPair], crossed_links: &[ActorPair]) -> bool {
    connected_components(links, &crossed_links.iter().map(|&pair| ordered_pair(pair)).collect()).len() > 1
}

fn are_in_different_groups(a: Option<usize>, b: Option<usize>) -> bool {
    matches!((a, b), (Some(a), Some(b)) if a != b)
}

/// Formats a partition command for display, such as `n1 | n2 n3`. Any other command gives an empty string.
pub fn format_partition(command: &Command) -> String {
    let names = |selectors: &[ActorSelector]| {
        selectors.iter().map(ActorSelector::to_string).collect::<Vec<_>>().join(" ")
    };
    match command {
        Command::Partition { groups, .. } => {
            groups.iter().map(|group| names(group)).collect::<Vec<_>>().join(" | ")
        }
        Command::PartitionOneWay { from, to, .. } => format!("{}→{}", names(from), names(to)),
        _ => String::new(),
    }
}

fn ordered_pair((a, b): ActorPair) -> ActorPair {
    if a <= b { (a, b) } else { (b, a) }
}

/// Returns the groups of nodes that are still connected by `links` once `crossed_links` are removed. Clients are ignored.
fn connected_components(links: &[ActorPair], crossed_links: &SortedSet<ActorPair>) -> Vec<Vec<ActorId>> {
    let mut group: SortedMap<ActorId, ActorId> = SortedMap::new();
    let between = || links.iter().filter(|(a, b)| a.is_node() && b.is_node());
    for &(a, b) in between() {
        group.insert(a, a);
        group.insert(b, b);
    }
    fn union_find_root(parents: &SortedMap<ActorId, ActorId>, mut actor: ActorId) -> ActorId {
        while let Some(&above) = parents.get(&actor) {
            if above == actor {
                break;
            }
            actor = above;
        }
        actor
    }
    for &pair in between().filter(|&&pair| !crossed_links.contains(&ordered_pair(pair))) {
        let (a, b) = (union_find_root(&group, pair.0), union_find_root(&group, pair.1));
        group.insert(a.max(b), a.min(b));
    }
    let mut groups: SortedMap<ActorId, Vec<ActorId>> = SortedMap::new();
    for &actor in group.keys() {
        groups.entry(union_find_root(&group, actor)).or_default().push(actor);
    }
    groups.into_values().collect()
}

/// Adds each client with a crossed link to the side that its intact links lead to, provided that no crossed link leads there. If all
/// its links are crossed and lead to one of two sides, it joins the other. Any other client is left out.
fn add_clients_to_groups(
    mut groups: Vec<Vec<ActorId>>,
    links: &[ActorPair],
    crossed_links: &SortedSet<ActorPair>,
) -> Vec<Vec<ActorId>> {
    let clients: SortedSet<ActorId> =
        links.iter().flat_map(|&(a, b)| [a, b]).filter(|actor| actor.is_client()).collect();
    for client in clients {
        let others = |cut: bool| {
            let mine = links.iter().filter(move |&&(a, b)| {
                (a == client || b == client) && crossed_links.contains(&ordered_pair((a, b))) == cut
            });
            mine.map(move |&(a, b)| if a == client { b } else { a }).collect::<Vec<_>>()
        };
        let (cut, kept) = (others(true), others(false));
        let home = match kept.first() {
            _ if cut.is_empty() => None,
            Some(peer) => groups.iter().position(|group| group.contains(peer)),
            None => groups.iter().position(|group| groups.len() == 2 && !group.contains(&cut[0])),
        };
        let Some(home) = home else { continue };
        let all_kept_here = kept.iter().all(|actor| groups[home].contains(actor));
        if all_kept_here && cut.iter().all(|actor| !groups[home].contains(actor)) {
            groups[home].push(client);
        }
    }
    groups
}

/// The number of columns and rows in the grid on which a partition boundary is traced.
const BOUNDARY_GRID_CELL_COUNTS: [usize; 2] = [56, 32];
/// How far a partition's boundary line extends beyond the last link that it crosses, in points.
const BOUNDARY_LINE_OVERHANG: f32 = 24.0;
/// Two pieces of a partition's boundary line are joined if the path between them is shorter than this, in points. On a large
/// canvas, `JOIN_DISTANCE_TO_DIAGONAL_RATIO` raises the limit.
const BOUNDARY_JOIN_DISTANCE: f32 = 170.0;
/// Scales the gap that is bridged in a partition's boundary line with the size of the cluster's bounding box. Two pieces of the
/// line are joined if the gap is shorter than this fraction of the box's diagonal, or than `BOUNDARY_JOIN_DISTANCE`.
const JOIN_DISTANCE_TO_DIAGONAL_RATIO: f32 = 0.45;
/// The number of smoothing passes applied to a partition's boundary line, which is jagged because it was traced on a grid.
const BOUNDARY_SMOOTHING_PASSES: usize = 40;
/// The narrowest gap between an actor and a link through which a boundary is led, in points.
const MIN_BOUNDARY_PASSAGE: f32 = 6.0;
/// In a larger cluster, it would take too long to lead a boundary round every link.
const MAX_NODES_WITH_AVOIDED_LINKS: usize = 16;

/// The actors on one side of a boundary, each as `(centre, radius)`, and the links among them that the boundary must not cross.
type Side<'a> = (&'a [(Pos2, f32)], &'a [[Pos2; 2]]);

/// Returns the links within each side that a boundary can go round, each with its side. The others cross a link of another side or
/// graze one of its actors. Each actor is given as `(side, centre, radius)`, and `nodes` are the actors that have such links.
pub(super) fn avoidable_links(nodes: &[(u8, Pos2, f32)], actors: &[(u8, Pos2, f32)]) -> Vec<(u8, [Pos2; 2])> {
    if nodes.len() > MAX_NODES_WITH_AVOIDED_LINKS {
        return Vec::new();
    }

    let mut links = Vec::new();
    for (index, &(side, from, _)) in nodes.iter().enumerate() {
        links.extend(nodes[..index].iter().filter(|peer| peer.0 == side).map(|peer| (side, [from, peer.1])));
    }

    let is_avoidable = |&(side, link): &(u8, [Pos2; 2])| {
        let grazes = |&(other, centre, radius): &(u8, Pos2, f32)| {
            other != side && distance_to_segment(centre, link) < radius + MIN_BOUNDARY_PASSAGE
        };
        let crosses = |&(other, ends): &(u8, [Pos2; 2])| {
            other != side && segment_intersection_fractions(link, ends).is_some()
        };
        !actors.iter().any(grazes) && !links.iter().any(crosses)
    };
    links.iter().copied().filter(is_avoidable).collect()
}

/// Returns the polylines that mark the boundary between two sides of a partition. The lines are equidistant from both sides, and
/// are trimmed to the parts near or between `crossing_links`.
pub(super) fn curves_around_links(
    (first_side, first_links): Side<'_>,
    (second_side, second_links): Side<'_>,
    crossing_links: &[[Pos2; 2]],
) -> Vec<Vec<Pos2>> {
    if first_side.is_empty() || second_side.is_empty() || crossing_links.is_empty() {
        return Vec::new();
    }
    let mut area = Rect::NOTHING;
    for &(at, radius) in first_side.iter().chain(second_side) {
        area =
            area.union(Rect::from_center_size(at, Vec2::splat(2.0 * radius + 2.0 * BOUNDARY_LINE_OVERHANG)));
    }
    // The field is the difference between the distances to the two sides, so it is zero on the boundary.
    let near = |side: &[(Pos2, f32)], links: &[[Pos2; 2]], at: Pos2| {
        let to_actors = side.iter().map(|(middle, radius)| middle.distance(at) - radius);
        to_actors.chain(links.iter().map(|link| distance_to_segment(at, *link))).fold(f32::MAX, f32::min)
    };
    let step =
        area.size() / Vec2::new(BOUNDARY_GRID_CELL_COUNTS[0] as f32, BOUNDARY_GRID_CELL_COUNTS[1] as f32);
    let place = |column: usize, row: usize| area.min + step * Vec2::new(column as f32, row as f32);
    let mut field = vec![0.0f32; (BOUNDARY_GRID_CELL_COUNTS[0] + 1) * (BOUNDARY_GRID_CELL_COUNTS[1] + 1)];
    for row in 0..=BOUNDARY_GRID_CELL_COUNTS[1] {
        for column in 0..=BOUNDARY_GRID_CELL_COUNTS[0] {
            let at = place(column, row);
            field[row * (BOUNDARY_GRID_CELL_COUNTS[0] + 1) + column] =
                near(first_side, first_links, at) - near(second_side, second_links, at);
        }
    }
    let value = |column: usize, row: usize| field[row * (BOUNDARY_GRID_CELL_COUNTS[0] + 1) + column];
    let mut segments: Vec<[Pos2; 2]> = Vec::new();
    for row in 0..BOUNDARY_GRID_CELL_COUNTS[1] {
        for column in 0..BOUNDARY_GRID_CELL_COUNTS[0] {
            let corners = [(column, row), (column + 1, row), (column + 1, row + 1), (column, row + 1)];
            let mut ends = Vec::with_capacity(4);
            for side in 0..4 {
                let (a, b) = (corners[side], corners[(side + 1) % 4]);
                let (va, vb) = (value(a.0, a.1), value(b.0, b.1));
                if (va < 0.0) != (vb < 0.0) {
                    ends.push(place(a.0, a.1).lerp(place(b.0, b.1), va / (va - vb)));
                }
            }
            segments.extend(ends.as_chunks::<2>().0);
        }
    }
    let near = |at: &Pos2| {
        crossing_links.iter().any(|&link| distance_to_segment(*at, link) < BOUNDARY_LINE_OVERHANG)
    };
    let join = BOUNDARY_JOIN_DISTANCE.max(JOIN_DISTANCE_TO_DIAGONAL_RATIO * area.size().length());
    let near_runs =
        join_segments(segments).into_iter().flat_map(|chain| filter_polyline_sections(&chain, near, join));
    near_runs.filter(|line| line.len() > 2).map(|line| smooth_polyline(&line)).collect()
}

/// Splits `line` into the runs of points that satisfy `should_keep`, merging runs that are less than `max_gap` apart along the line.
fn filter_polyline_sections(
    line: &[Pos2],
    should_keep: impl Fn(&Pos2) -> bool,
    max_gap: f32,
) -> Vec<Vec<Pos2>> {
    let mut parts: Vec<Vec<Pos2>> = Vec::new();
    let mut aside: Vec<Pos2> = Vec::new();
    let mut gap_length = 0.0;
    for at in line {
        if let Some(last) = aside.last().or(parts.last().and_then(|part| part.last())) {
            gap_length += last.distance(*at);
        }
        if !should_keep(at) {
            aside.push(*at);
            continue;
        }
        match parts.last_mut() {
            Some(part) if gap_length < max_gap => part.append(&mut aside),
            _ => parts.push(Vec::new()),
        }
        aside.clear();
        gap_length = 0.0;
        if let Some(part) = parts.last_mut() {
            part.push(*at);
        }
    }
    parts
}

/// Joins segments that share an endpoint into polylines.
fn join_segments(segments: Vec<[Pos2; 2]>) -> Vec<Vec<Pos2>> {
    let key = |at: Pos2| ((at.x * 16.0).round() as i64, (at.y * 16.0).round() as i64);
    let mut at_end: SortedMap<(i64, i64), Vec<usize>> = SortedMap::new();
    for (index, piece) in segments.iter().enumerate() {
        for end in piece {
            at_end.entry(key(*end)).or_default().push(index);
        }
    }
    let mut used = vec![false; segments.len()];
    let mut walk = |start: usize, from: usize| {
        let mut line = vec![segments[start][from], segments[start][1 - from]];
        used[start] = true;
        while let Some(&end) = line.last() {
            let next =
                at_end.get(&key(end)).and_then(|list| list.iter().copied().find(|&index| !used[index]));
            let Some(next) = next else { break };
            used[next] = true;
            let far = if key(segments[next][0]) == key(end) { segments[next][1] } else { segments[next][0] };
            line.push(far);
        }
        line
    };
    let mut lines = Vec::new();
    // Start from open ends so that each line is traced from end to end. The remaining segments form loops.
    let open: Vec<(usize, usize)> = (0..segments.len())
        .flat_map(|index| [(index, 0), (index, 1)])
        .filter(|&(index, end)| at_end.get(&key(segments[index][end])).is_some_and(|list| list.len() == 1))
        .collect();
    let mut walked = SortedSet::new();
    for (index, end) in open.into_iter().chain((0..segments.len()).map(|index| (index, 0))) {
        if walked.contains(&key(segments[index][end])) && at_end[&key(segments[index][end])].len() == 1 {
            continue;
        }
        let line = walk(index, end);
        if line.len() > 2 || segments.len() == 1 {
            if let (Some(first), Some(last)) = (line.first(), line.last()) {
                walked.insert(key(*first));
                walked.insert(key(*last));
            }
            lines.push(line);
        }
    }
    lines
}

/// Smooths a partition's boundary line, which is jagged because it was traced on a grid. Both ends are also extended, unless the
/// line is very short or almost a closed loop.
fn smooth_polyline(line: &[Pos2]) -> Vec<Pos2> {
    let mut line: Vec<Pos2> = line.to_vec();
    for _ in 0..BOUNDARY_SMOOTHING_PASSES {
        let before = line.clone();
        for index in 1..before.len().saturating_sub(1) {
            let sum =
                before[index - 1].to_vec2() + before[index].to_vec2() * 2.0 + before[index + 1].to_vec2();
            line[index] = pos2(sum.x / 4.0, sum.y / 4.0);
        }
    }
    // Extend both ends in a straight line, so that the boundary sticks out past the links that it crosses.
    let open = line
        .first()
        .zip(line.last())
        .is_some_and(|(first, last)| first.distance(*last) > BOUNDARY_LINE_OVERHANG);
    if open && line.len() > 8 {
        let on = |from: Pos2, to: Pos2| to + (to - from).normalized() * BOUNDARY_LINE_OVERHANG;
        let (first, last) = (on(line[6], line[0]), on(line[line.len() - 7], line[line.len() - 1]));
        line.insert(0, first);
        line.push(last);
    }
    line
}

#[cfg(test)]
mod tests {
    use super::*;

    fn n(number: u16) -> ActorId {
        ActorId::node(number)
    }

    fn mesh(nodes: u16) -> Vec<ActorPair> {
        (1..=nodes).flat_map(|a| (a + 1..=nodes).map(move |b| (n(a), n(b)))).collect()
    }

    fn formatted_commands(links: &[ActorPair], crossed: &[ActorPair]) -> Vec<String> {
        partition_commands(links, crossed).iter().map(format_partition).collect()
    }

    #[test]
    fn a_separating_line_partitions_by_groups() {
        let crossed: Vec<ActorPair> = (2..=5).map(|other| (n(1), n(other))).collect();
        assert_eq!(formatted_commands(&mesh(5), &crossed), ["n1 | n2 n3 n4 n5"]);
        let crossed: Vec<ActorPair> =
            [1, 2].into_iter().flat_map(|a| (3..=5).map(move |b| (n(b), n(a)))).collect();
        assert_eq!(formatted_commands(&mesh(5), &crossed), ["n1 n2 | n3 n4 n5"]);
    }

    #[test]
    fn a_non_separating_line_blocks_single_links() {
        assert_eq!(formatted_commands(&mesh(3), &[(n(3), n(1))]), ["n1 | n3"]);
        assert_eq!(formatted_commands(&mesh(5), &[(n(1), n(2)), (n(1), n(3))]), ["n1 | n2 n3"]);
        assert_eq!(formatted_commands(&mesh(5), &[(n(1), n(2)), (n(4), n(5))]), ["n1 | n2", "n4 | n5"]);
        assert_eq!(formatted_commands(&mesh(3), &[]), Vec::<String>::new());
    }

    #[test]
    fn a_line_that_touches_a_link_within_a_group_too_cuts_no_more() {
        let mut crossed: Vec<ActorPair> = (2..=4).map(|other| (n(1), n(other))).collect();
        crossed.push((n(2), n(3)));
        assert_eq!(formatted_commands(&mesh(4), &crossed), ["n1 | n2 n3 n4"]);
    }

    #[test]
    fn clients_join_the_side_they_can_still_reach() {
        let c1 = ActorId::client(1);
        let mut links = mesh(3);
        links.extend([(n(1), c1), (n(2), c1), (n(3), c1)]);
        let across = [(n(1), n(2)), (n(1), n(3))];
        assert_eq!(formatted_commands(&links, &across), ["n1 | n2 n3"], "an untouched client is on no side");
        let with = [&across[..], &[(n(2), c1), (n(3), c1)]].concat();
        assert_eq!(formatted_commands(&links, &with), ["n1 c1 | n2 n3"]);
        let lonely = [&across[..], &[(n(1), c1)]].concat();
        assert_eq!(formatted_commands(&links, &lonely), ["n1 | n2 n3 c1"]);
        assert_eq!(formatted_commands(&links, &[(n(2), c1)]), ["n2 | c1"]);
    }

    #[test]
    fn selected_nodes_are_isolated_from_the_others() {
        let everybody = [n(1), n(2), n(3), ActorId::client(1)];
        assert_eq!(
            isolate_command(&[n(2), n(1)], &everybody).as_ref().map(format_partition).as_deref(),
            Some("n1 n2 | n3")
        );
        assert_eq!(isolate_command(&everybody, &everybody), None);
        assert_eq!(isolate_command(&[], &everybody), None);
    }

    #[test]
    fn segments_cross_or_do_not() {
        let flat = [pos2(0.0, 0.0), pos2(10.0, 0.0)];
        assert_eq!(segment_intersection_fractions(flat, [pos2(4.0, -1.0), pos2(4.0, 1.0)]), Some((0.4, 0.5)));
        assert_eq!(segment_intersection_fractions(flat, [pos2(4.0, 1.0), pos2(4.0, 2.0)]), None);
        assert_eq!(segment_intersection_fractions(flat, flat), None);
        assert_eq!(distance_to_segment(pos2(-3.0, 4.0), flat), 5.0);
    }

    #[test]
    fn the_frontier_crosses_every_link_between_the_sides() {
        let one = [(pos2(100.0, 200.0), 28.0)];
        let other = [(pos2(300.0, 100.0), 28.0), (pos2(400.0, 200.0), 28.0), (pos2(300.0, 320.0), 28.0)];
        let links: Vec<[Pos2; 2]> = other.iter().map(|(at, _)| [one[0].0, *at]).collect();
        let lines = curves_around_links((&one, &[]), (&other, &[]), &links);
        assert_eq!(lines.len(), 1, "{lines:?}");
        for link in &links {
            assert!(
                first_crossing_fraction(*link, &lines[0]).is_some_and(|part| part > 0.3 && part < 0.6),
                "{link:?}"
            );
        }
        assert!(curves_around_links((&one, &[]), (&[], &[]), &links).is_empty());
    }

    #[test]
    fn a_boundary_crosses_only_the_links_between_the_sides() {
        for (count, minority) in [(4_u8, 1), (5, 1), (5, 2), (7, 2), (7, 3)] {
            let nodes = Vec::from_iter((0..count).map(|index| {
                let angle = std::f32::consts::TAU * f32::from(index) / f32::from(count);
                (u8::from(index >= minority), Pos2::ZERO + 130.0 * Vec2::angled(angle), 28.0)
            }));
            let (one, other) = nodes.split_at(usize::from(minority));
            let across = Vec::from_iter(one.iter().flat_map(|a| other.iter().map(|b| [a.1, b.1])));
            let within = avoidable_links(&nodes, &nodes);
            let [first, second] = [one, other].map(|side| {
                let links = within.iter().filter(|link| link.0 == side[0].0).map(|link| link.1);
                (Vec::from_iter(side.iter().map(|node| (node.1, node.2))), Vec::from_iter(links))
            });

            let lines = curves_around_links((&first.0, &first.1), (&second.0, &second.1), &across);
            for (a, b) in nodes.iter().flat_map(|a| nodes.iter().map(move |b| (a, b))) {
                let is_crossed = lines.iter().any(|line| first_crossing_fraction([a.1, b.1], line).is_some());
                assert_eq!(is_crossed, a.0 != b.0, "{minority} of {count}: {a:?} to {b:?}");
            }
        }
    }

    #[test]
    fn interleaved_sides_have_frontiers_too() {
        let at = |x: f32, y: f32| (pos2(x, y), 20.0);
        let (one, other) = ([at(0.0, 0.0), at(200.0, 200.0)], [at(200.0, 0.0), at(0.0, 200.0)]);
        let links: Vec<[Pos2; 2]> = one.iter().flat_map(|a| other.iter().map(|b| [a.0, b.0])).collect();
        let lines = curves_around_links((&one, &[]), (&other, &[]), &links);
        for link in links {
            assert!(lines.iter().any(|line| first_crossing_fraction(link, line).is_some()), "{link:?}");
        }
    }

    #[test]
    fn a_client_whose_only_link_is_crossed_joins_the_other_side() {
        let ([n1, n2, n3], c1) = ([1, 2, 3].map(ActorId::node), ActorId::client(1));
        let crossed = [(n1, n3), (n2, n3), (n1, c1)];
        let commands = partition_commands(&[&crossed[..], &[(n1, n2)]].concat(), &crossed);
        assert_eq!(commands, [partition_command(vec![vec![n1, n2], vec![n3, c1]])]);
    }
}
