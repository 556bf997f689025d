//! Gives a diagram's actors and values colours that are easy to tell apart.

use eframe::egui::Color32;
use run::pictures::diagram::{MessageDiagram, Tint};

use crate::theme::Palette;

/// The palette's series colours, in an order that keeps the first few far apart.
const DISTINCT_SERIES: [usize; 6] = [1, 4, 2, 3, 0, 5];
/// The series colours that thin lines make look alike: blue, cyan and slate.
const BLUES: [usize; 3] = [0, 4, 5];

/// The series colour of each tint that a diagram uses.
#[derive(Clone, Debug, Default)]
pub(super) struct Colours(Vec<(Tint, usize)>);

impl Colours {
    /// Nodes choose first. Otherwise tints choose in order of appearance, so colours seldom change as the diagram grows.
    pub fn of(diagram: &MessageDiagram) -> Self {
        let arrows = diagram.arrows.iter().map(|arrow| (Some(arrow.sent_by), arrow.tint));
        let periods = diagram.periods.iter().map(|period| (period.start, period.tint));
        let mut uses: Vec<_> = arrows.chain(periods).collect();
        uses.sort_by_key(|(event, tint)| (!is_node(*tint), *event));

        let mut colours = Self::default();
        for (_, tint) in uses {
            colours.add(tint);
        }
        colours
    }

    /// A tint has its usual colour, unless that resembles one that is taken. A node gives way only to the very same colour,
    /// because the panels beside the diagram use its colour too.
    fn add(&mut self, tint: Tint) {
        let Some(usual) = usual_series(tint).filter(|_| self.series(tint).is_none()) else { return };
        let taken = || self.0.iter().map(|(_, series)| *series);
        let is_free = |series: &usize| taken().all(|other| other != *series);
        let avoids_blues =
            taken().any(|series| BLUES.contains(&series)) && !(is_node(tint) && is_free(&usual));

        let mut free = std::iter::once(usual).chain(DISTINCT_SERIES).filter(is_free);
        let distinct = free.clone().find(|series| !(avoids_blues && BLUES.contains(series)));
        let series = distinct.or_else(|| free.next()).unwrap_or(usual);
        self.0.push((tint, series));
    }

    fn series(&self, tint: Tint) -> Option<usize> {
        self.0.iter().find(|(other, _)| *other == tint).map(|(_, series)| *series)
    }

    /// Returns `None` if the tint is plain, or nothing in the diagram has it.
    pub fn get(&self, palette: &Palette, tint: Tint) -> Option<Color32> {
        self.series(tint).map(|series| palette.series_colour(series))
    }
}

fn is_node(tint: Tint) -> bool {
    matches!(tint, Tint::Actor(actor) if actor.is_node())
}

fn usual_series(tint: Tint) -> Option<usize> {
    let distinct = |index: usize| DISTINCT_SERIES[index % DISTINCT_SERIES.len()];
    match tint {
        Tint::Plain => None,
        Tint::Value(index) => Some(distinct(index)),
        Tint::Actor(actor) => {
            let index = usize::from(actor.number().saturating_sub(1));
            Some(if actor.is_node() { index % DISTINCT_SERIES.len() } else { distinct(index) })
        }
    }
}

#[cfg(test)]
mod tests {
    use sim::ActorId;

    use super::{Colours, Tint};

    fn series_of(actors: &[ActorId]) -> Vec<usize> {
        let mut colours = Colours::default();
        actors.iter().for_each(|actor| colours.add(Tint::Actor(*actor)));
        colours.0.iter().map(|(_, series)| *series).collect()
    }

    #[test]
    fn an_actor_keeps_its_usual_colour_unless_a_similar_one_is_taken() {
        assert_eq!(series_of(&[ActorId::node(5), ActorId::node(3), ActorId::node(5)]), [4, 2]);
        assert_eq!(series_of(&[ActorId::node(1), ActorId::client(2)]), [0, 1]);
        assert_eq!(series_of(&[ActorId::node(1), ActorId::node(5)]), [0, 4]);
        assert_eq!(series_of(&[ActorId::client(1), ActorId::node(2)]), [1, 4]);
    }
}
