//! Finds the potholes (planted bugs) that can violate a guarantee. A correct lab tolerates all the faults it claims to, so a
//! search finds almost nothing unless a pothole is enabled.

use super::SearchGoal;
use crate::run::Run;
use sim::lab::Pothole;

/// Whether the run's parameters turn on `pothole` (a planted bug).
pub fn is_pothole_enabled(run: &Run, pothole: &Pothole) -> bool {
    let mut same = run.parameters.clone();
    same.assign(pothole.set).is_ok() && same == run.parameters
}

/// Returns the lab's potholes (planted bugs) that can cause a violation of `goal` in this run, whether or not they are turned on.
pub fn potholes_able_to_violate(
    run: &Run,
    goal: SearchGoal,
) -> impl Iterator<Item = &'static Pothole> + use<> {
    let name = goal.guarantee_id(run.lab());
    let breaks = move |pothole: &&Pothole| goal == SearchGoal::AnyViolation || pothole.breaks.contains(&name);
    let applicable: Vec<_> =
        run.lab().potholes().iter().filter(|pothole| is_pothole_applicable(run, pothole)).collect();
    applicable.into_iter().filter(breaks)
}

/// Whether a pothole (a planted bug) can affect this run. It always can in a lab with a built-in protocol. In a lab whose nodes
/// execute a program, the run must use a built-in program or one that tests the pothole, and must promise a guarantee that the pothole
/// violates.
fn is_pothole_applicable(run: &Run, pothole: &Pothole) -> bool {
    let (lab, parameters) = (run.lab(), &run.parameters);
    let is_claimed = || lab.claims(parameters).iter().any(|claim| pothole.breaks.contains(&claim.guarantee));
    lab.code(parameters).is_none() || crate::verdict::blame::is_planted(run, pothole) && is_claimed()
}

#[cfg(test)]
mod tests {
    use super::*;
    use sim::collections::ordered::SortedSet;

    #[test]
    fn what_breaks_a_promise_is_named_and_known_to_be_on() {
        for lab in catalog::LABS {
            let run = Run::new(*lab);
            assert_eq!(
                potholes_able_to_violate(&run, SearchGoal::AnyViolation).count(),
                lab.potholes().len()
            );
            let mut named = SortedSet::new();
            for pothole in lab.potholes() {
                assert!(!is_pothole_enabled(&run, pothole), "{}", pothole.id);
                let mut set = run.clone();
                set.parameters.assign(pothole.set).unwrap();
                assert!(is_pothole_enabled(&set, pothole), "{}", pothole.id);
                // Some guarantees are claimed only under the pothole's settings.
                let goals = pothole.breaks.iter().filter_map(|name| SearchGoal::parse(&set, name).ok());
                for goal in goals {
                    named.extend(potholes_able_to_violate(&set, goal).map(|pothole| pothole.id));
                }
            }
            assert_eq!(named.len(), lab.potholes().len(), "{}", lab.about().id);
        }
    }
}
