//! Notes on settings that contradict each other or are overruled.

use super::Settings;
use crate::placement::PlacementScheme;
use sim::Parameters;

/// Returns one sentence per conflict, which says what the run does instead.
pub(super) fn setting_notes(parameters: &Parameters) -> Vec<String> {
    let (asked, settings) = (Settings::read(parameters), Settings::of(parameters));
    let Settings { potholes, shards, keys, .. } = settings;
    let mut notes = Vec::new();
    if potholes.modulo_placement {
        if asked.placement != PlacementScheme::Modulo {
            notes.push(
                "modulo_placement=on overrides the placement setting, so shards are placed by their \
                 hash modulo the number of servers."
                    .to_owned(),
            );
        }
        if potholes.no_split {
            notes.push(
                "no_split=on has no effect, because modulo_placement=on leaves no ranges to split."
                    .to_owned(),
            );
        }
    } else if asked.placement != settings.placement {
        notes
            .push("no_split=on overrides the placement setting, so the run uses placement=range.".to_owned());
    }
    if asked.load != settings.load {
        notes.push("no_split=on overrides load=uniform with load=zipf, so that a range gets hot.".to_owned());
    }
    if settings.is_range_partitioned() && shards > keys {
        notes.push(format!(
            "shards={shards} exceeds keys={keys}, so the run starts with {}.",
            sim::kit::pluralize(keys.into(), "shard")
        ));
    }
    let defaults = Settings::read(&Parameters::defaults(Settings::PARAMETERS));
    if settings.bound != defaults.bound && settings.effective_scheme() != PlacementScheme::BoundedLoads {
        notes.push(format!("load_bound={} has no effect without placement=bounded.", settings.bound));
    }
    if settings.points != defaults.points
        && !matches!(settings.effective_scheme(), PlacementScheme::Ring | PlacementScheme::BoundedLoads)
    {
        notes.push(format!(
            "virtual_nodes={} has no effect without placement=ring or placement=bounded.",
            settings.points
        ));
    }
    notes
}
