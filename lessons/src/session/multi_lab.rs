//! Lessons that use more than one lab. A step whose `first:` line begins with `lab ID …` starts a new run, described like the
//! header's `lab:` line.

use crate::format::file::{Lesson, StepAction};
use crate::format::header::LabRunSpec;

/// Splits a lesson before each step that starts a new run with a `lab` action. Returns one lesson per run, with that run's lab,
/// seed and settings.
pub(crate) fn split_by_lab(lesson: &Lesson) -> Vec<Lesson> {
    let empty = Lesson { steps: Vec::new(), ..lesson.clone() };
    let mut scenes = vec![empty.clone()];
    for step in &lesson.steps {
        let mut step = step.clone();
        if let Some(StepAction::Lab(LabRunSpec { lab_id, revision, seed, setting_assignments })) =
            step.setup.first().cloned()
        {
            step.setup.remove(0);
            // Unlike the header, an action that names no revision runs the current one.
            let revision = revision.or_else(|| Some(catalog::lab(&lab_id)?.about().revision));
            scenes.push(Lesson {
                lab: lab_id,
                revision: revision.unwrap_or(1),
                seed,
                set: setting_assignments,
                ..empty.clone()
            });
        }
        // Going back to a step of an earlier run continues that run.
        if let Some(StepAction::Back(id)) = step.setup.first()
            && let Some(index) = scenes.iter().position(|scene| scene.step_index(id).is_some())
        {
            scenes[index..].rotate_left(1);
        }
        if let Some(scene) = scenes.last_mut() {
            scene.steps.push(step);
        }
    }
    scenes.retain(|scene| !scene.steps.is_empty());
    scenes
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_lab_action_without_a_revision_means_the_current_one() {
        let revision = |action: &str| {
            let mut lesson = crate::find("lost-write").unwrap().clone();
            lesson.steps[0].setup = crate::format::file::parse_setup_actions(action).unwrap();
            split_by_lab(&lesson)[0].revision
        };
        assert_eq!(revision("lab yours"), catalog::lab("yours").unwrap().about().revision);
        assert_eq!(revision("lab yours 2"), 2);
    }
}
