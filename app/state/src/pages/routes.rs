//! Routes: sequences of lessons and practice problems, such as a week of the core course.

use actions::{Action, LessonAction};
use lessons::Lesson;

use crate::problems::practice::{self, Problem};

/// The short routes, each with the IDs of its lessons and problems.
const SHORT_ROUTES: [(&str, &[&str]); 2] = [
    (
        "The essentials in two hours",
        &[
            "lost-write",
            "vanishing-write",
            "lost-answer",
            "tea-for-two",
            "quorum-overlap",
            "design-shopping-cart",
            "leader-nobody-hears",
            "incident-requests-stall",
            "coordinator-gone",
        ],
    ),
    (
        "System-design interviews",
        &[
            "ten-more-servers",
            "the-ring",
            "which-shard",
            "lost-in-the-move",
            "quorum-overlap",
            "primary-dies",
            "design-seat-bookings",
            "kafka-partitions",
            "in-sync-until-not",
            "design-order-pipeline",
            "retries-that-kill",
            "design-slow-server",
            "cold-cache",
            "incident-old-menu",
            "lock-expired",
            "design-one-editor",
        ],
    ),
];

/// One lesson or problem on a route.
#[derive(Clone, Copy)]
pub enum Stop {
    Lesson(&'static Lesson),
    Problem(&'static Problem),
}

pub struct Route {
    pub name: String,
    pub stops: Vec<Stop>,
}

impl Stop {
    pub(super) fn find(id: &str) -> Option<Self> {
        lessons::find(id).map(Self::Lesson).or_else(|| practice::find(id).map(Self::Problem))
    }

    pub fn title(self) -> &'static str {
        match self {
            Self::Lesson(lesson) => &lesson.title,
            Self::Problem(problem) => &problem.assignment.title,
        }
    }

    pub fn open_action(self) -> Action {
        match self {
            Self::Lesson(lesson) => Action::Lesson(LessonAction::Begin(lesson.id.clone())),
            Self::Problem(problem) => problem.open_action(),
        }
    }
}

impl Route {
    pub fn of_lessons(name: String, lessons: &[&'static Lesson]) -> Self {
        Self { name, stops: lessons.iter().copied().map(Stop::Lesson).collect() }
    }
}

pub fn short_routes() -> Vec<Route> {
    let route = |(name, ids): (&str, &[&str])| Route {
        name: name.to_owned(),
        stops: ids.iter().filter_map(|id| Stop::find(id)).collect(),
    };
    SHORT_ROUTES.map(route).into()
}

/// What follows the lesson or problem with this title on each of `routes` that has it, with that route's name.
pub fn next_stops(routes: Vec<Route>, title: &str) -> Vec<(String, Stop)> {
    let next = |route: Route| {
        Some((route.name, *route.stops.iter().skip_while(|stop| stop.title() != title).nth(1)?))
    };
    routes.into_iter().filter_map(next).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_route_mixes_lessons_and_problems_that_exist() {
        for ((name, ids), route) in SHORT_ROUTES.into_iter().zip(short_routes()) {
            assert_eq!(route.stops.len(), ids.len(), "{name}");
            let problems = route.stops.iter().filter(|stop| matches!(stop, Stop::Problem(_))).count();
            assert!(problems >= 4 && ids.len() - problems >= 4, "{name}");
        }
    }

    #[test]
    fn a_stop_leads_to_the_next_and_the_last_leads_nowhere() {
        let Route { name, stops } = short_routes().remove(0);
        let after = |stop: &Stop| {
            let next = next_stops(short_routes(), stop.title()).into_iter().find(|(route, _)| *route == name);
            next.map(|(_, stop)| stop.title())
        };
        assert_eq!([after(&stops[0]), after(&stops[stops.len() - 1])], [Some(stops[1].title()), None]);
    }
}
