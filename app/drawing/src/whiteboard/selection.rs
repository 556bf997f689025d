//! Chooses which of a whiteboard's panels to show.

use std::borrow::Cow;

use sim::Time;
use sim::whiteboard::{Diagram, ItemStyle, Panel};

use super::Presentation;

/// The period on a panel's time axis, in seconds, or `None` if it has no time axis that is to scale.
pub(super) fn period_of(panel: &Panel) -> Option<(f64, f64)> {
    match &panel.diagram {
        Diagram::Lanes(lanes) if lanes.axis_caption.is_some() => None,
        Diagram::Lanes(lanes) => Some((lanes.start_time.seconds(), lanes.end_time.seconds())),
        Diagram::Chart(chart) if chart.x_axis.is_time => chart.x_axis.range.or_else(|| {
            let times = chart.series.iter().flat_map(|series| &series.points).map(|point| point.0);
            times.clone().reduce(f64::min).zip(times.reduce(f64::max))
        }),
        _ => None,
    }
}

/// Moves a panel's time axis to the period `(from, to)`. A panel has data only for its own period, so it is left alone if that
/// covers less than half of the new one.
fn with_period(panel: &Panel, (from, to): (f64, f64)) -> Cow<'_, Panel> {
    let mut panel = Cow::Borrowed(panel);
    if period_of(&panel).is_some_and(|own| own.1.min(to) - own.0.max(from) >= (to - from) / 2.0) {
        match &mut panel.to_mut().diagram {
            Diagram::Lanes(lanes) => {
                [lanes.start_time, lanes.end_time] =
                    [from, to].map(|seconds| Time((seconds * 1e9).round() as u64));
            }
            Diagram::Chart(chart) => chart.x_axis.range = Some((from, to)),
            _ => {}
        }
    }
    panel
}

/// Orders panels by how well they show a violation: first those that describe it, then those that only mark it.
fn violation_rank(panel: &Panel) -> (bool, bool) {
    let is_marked = panel.items().iter().any(|item| item.style == ItemStyle::Violation);
    (!panel.notes.iter().any(|note| note.style == ItemStyle::Violation), !is_marked)
}

/// Returns the index of the first panel to show, and the panels to show. The default panel is first,
/// unless only another panel marks a violation. If one panel is asked for, a second may follow it, for the
/// caller to show if there is room.
pub(super) fn panels_to_show(all: &[Panel], presentation: Presentation) -> (usize, Vec<Cow<'_, Panel>>) {
    let Presentation { has_one_panel, chosen_panel, default_panel, avoids_time_axis, period, .. } =
        presentation;
    let has_axis = |index: usize| period_of(&all[index]).is_some();
    let mut shown: Vec<usize> = (0..all.len()).collect();
    let rank = |index: &usize| {
        let is_avoided = avoids_time_axis && has_axis(*index);
        (Some(*index) != chosen_panel, is_avoided, violation_rank(&all[*index]), *index != default_panel)
    };
    if has_one_panel && let Some(first) = (0..all.len()).min_by_key(rank) {
        let is_axis_taken = avoids_time_axis || has_axis(first);
        let others = (0..all.len()).filter(|index| *index != first && !(is_axis_taken && has_axis(*index)));
        // A ring needs all the height that it can get.
        let others = others.filter(|_| !matches!(all[first].diagram, Diagram::TokenRing(_)));
        shown = vec![first];
        shown.extend(others.min_by_key(|index| (violation_rank(&all[*index]), has_axis(*index))));
    }
    let panels = shown.iter().map(|index| &all[*index]);
    let panels = panels.map(|panel| period.map_or(Cow::Borrowed(panel), |period| with_period(panel, period)));
    (shown.first().copied().unwrap_or(0), panels.collect())
}

#[cfg(test)]
mod tests {
    use super::*;
    use sim::whiteboard::{Grid, Swimlanes};

    fn lanes(title: &str) -> Panel {
        Panel::new(title, Diagram::Lanes(Swimlanes::new((Time::ZERO, Time::millis(4_000)))))
    }

    #[test]
    fn the_default_is_the_first_panel_or_the_violation_and_adds_no_second_time_axis() {
        let mut all = [lanes("a"), lanes("b"), Panel::new("c", Diagram::Grid(Grid::default()))];
        let one = Presentation { has_one_panel: true, ..Presentation::default() };
        let titles = |all: &[Panel], presentation| -> String {
            panels_to_show(all, presentation).1.iter().map(|it| &*it.title).collect()
        };
        assert_eq!(titles(&all, one), "ac");
        let third_by_default = Presentation { default_panel: 2, ..one };
        assert_eq!(titles(&all, third_by_default), "ca");
        all[1].add_note("lost", ItemStyle::Violation);
        assert_eq!(titles(&all, third_by_default), "bc");
        assert_eq!(titles(&all, one), "bc");
        assert_eq!(titles(&all, Presentation { avoids_time_axis: true, ..one }), "c");
        assert_eq!(titles(&all, Presentation { chosen_panel: Some(0), ..one }), "ac");
    }

    #[test]
    fn a_compared_picture_takes_the_other_s_period_if_it_has_the_data() {
        assert_eq!(period_of(&with_period(&lanes("a"), (1.0, 2.0))), Some((1.0, 2.0)));
        assert_eq!(period_of(&with_period(&lanes("a"), (7.0, 9.0))), Some((0.0, 4.0)));
    }
}
