//! Plays a run for judging.

use run::Playback;
use run::guarantee_status::GuaranteeOfferStatus;
use sim::lab::InvariantMode;

/// Returns whether the guarantee or invariant with the ID `name` holds, or `Ok(None)` if that is undecided. Some guarantees
/// can be checked only after all faults are healed. For those, it returns `Err` with an explanation if a fault is still
/// active.
pub(super) fn guarantee_holds(playback: &Playback, name: &str) -> Result<Option<bool>, String> {
    let promise = playback.guarantee_statuses().iter().find(|promise| promise.guarantee == name);
    if let Some(promise) = promise {
        return match (&promise.promised, promise.holds) {
            (GuaranteeOfferStatus::OfferedOnceFaultsHeal, None) => {
                Err("a fault is still active at the end of the run".to_owned())
            }
            (_, holds) => Ok(holds),
        };
    }
    let standings = playback.invariant_statuses();
    let standing = standings.iter().find(|(invariant, _)| invariant.name == name);
    let Some((invariant, standing)) = standing else { return Ok(None) };
    Ok(match invariant.mode {
        InvariantMode::Always => Some(standing.broken.is_none()),
        InvariantMode::Sometimes => Some(standing.reached.is_some()),
    })
}
