//! The two panels that a scene or the menu of pictures can ask for in any lab whose clients read and write: `history`, which has a lane for each client, and
//! `models`, which places the history among the consistency models.

mod lanes;
mod models;
mod verdict;

use check::names::Guarantee;
use sim::whiteboard::Panel;

use crate::Playback;
use crate::pictures::scene::PanelSpec;
use crate::verdict::guarantee_status::GuaranteeOfferStatus;

/// The ID and the title of each panel.
const HISTORY: (&str, &str) = ("history", "The clients' history");
const MODELS: (&str, &str) = ("models", "Consistency models");
/// The subject's value for a history that is not judged.
const NO_MODEL: &str = "none";
/// How many of the first operations are searched for a write.
const MAX_SAMPLED_OPERATIONS: usize = 64;

/// The panels that make sense for this run outside a scene. The models do only while the history is short enough to be judged.
pub(crate) fn offered(playback: &Playback) -> &'static [(&'static str, &'static str)] {
    let is_store = matches!(playback.lab().about().model, "kv" | "mv-register");
    // A program's workload may be anything, whatever the model of its lab.
    let mut operations = playback.trace().timeline.operations.iter().take(MAX_SAMPLED_OPERATIONS);
    let has_writes =
        operations.any(|operation| matches!(operation.function, "write" | "put" | "cas" | "append"));

    match is_store && has_writes {
        true if verdict::is_short_enough(playback) => &[HISTORY, MODELS],
        true => &[HISTORY],
        false => &[],
    }
}

/// Draws one of the [`offered`] panels. The history is judged by the strongest model that the lab promises.
pub(crate) fn offered_panel(playback: &Playback, id: &str) -> Option<Panel> {
    offered(playback).iter().find(|(offered, _)| *offered == id)?;

    let is_promised = |model: &&str| {
        let status = playback.guarantee_statuses().iter().find(|status| status.guarantee == *model);
        status.is_some_and(|status| !matches!(status.promised, GuaranteeOfferStatus::No(_)))
    };
    let models =
        [Guarantee::Linearizable, Guarantee::Sequential, Guarantee::Causal].map(|model| model.name());
    let model = models.into_iter().find(is_promised).unwrap_or(NO_MODEL);

    let subjects = vec![("model".to_owned(), model.to_owned())];
    panel(playback, &PanelSpec { id: id.to_owned(), subjects, ..PanelSpec::default() })
}

/// Draws the panel that `spec` asks for, if it is one of these two.
pub(crate) fn panel(playback: &Playback, spec: &PanelSpec) -> Option<Panel> {
    match spec.id.as_str() {
        "history" => Some(crate::on_demand::call(|| lanes::panel(playback, spec))),
        "models" => Some(crate::on_demand::call(|| models::panel(playback, spec))),
        _ => None,
    }
}

fn subject<'a>(spec: &'a PanelSpec, name: &str) -> Option<&'a str> {
    spec.subjects.iter().find(|(other, _)| other == name).map(|(_, value)| value.as_str())
}

/// Gives each operation of a linearization a time within its interval, as far from the others as is easily done. The ends of the
/// intervals must be whole numbers.
pub fn linearization_points(intervals: &[(f32, f32)]) -> Option<Vec<f32>> {
    // A dozen operations fit into one unit of time with the smallest gap.
    [1.0, 0.5, 0.25, 0.125, 0.0625].into_iter().find_map(|gap: f32| {
        let mut earliest = Vec::new();
        let mut time = 0.0_f32;
        for (start, _) in intervals {
            time = time.max(*start) + gap;
            earliest.push(time);
        }

        let mut points = Vec::new();
        let mut latest = f32::MAX;
        for ((_, end), earliest) in intervals.iter().zip(earliest).rev() {
            latest = latest.min(*end) - gap;
            if latest < earliest {
                return None;
            }
            points.push(earliest.midpoint(latest));
        }
        points.reverse();
        Some(points)
    })
}
