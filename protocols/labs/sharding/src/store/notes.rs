//! Notes on settings that contradict each other or are overruled.

use super::Settings;
use crate::placement::PlacementScheme;
use sim::Parameters;

/// Returns a warning for each setting that conflicts with another or is overridden by it. Each is one sentence that says what the
/// run will actually do.
pub(super) fn setting_warnings(parameters: &Parameters) -> Vec<String> {
    let (asked, settings) = (Settings::read(parameters), Settings::of(parameters));
    let Settings { potholes, shards, keys, load_bound, virtual_nodes, .. } = settings;
    let mut notes = Vec::new();
    let mut note = |text: &str| notes.push(text.to_owned());
    if potholes.modulo_placement {
        if asked.placement != PlacementScheme::Modulo {
            note(
                "modulo_placement=on overrides the placement setting, so shards are placed by their \
                 hash modulo the number of servers.",
            );
        }
        if potholes.no_split {
            note("no_split=on has no effect, because modulo_placement=on leaves no ranges to split.");
        }
    } else if asked.placement != settings.placement {
        note("no_split=on overrides the placement setting, so the run uses placement=range.");
    }
    if asked.load != settings.load {
        note("no_split=on overrides load=uniform with load=zipf, so that a range gets hot.");
    }
    if settings.is_range_partitioned() && shards > keys {
        let actual = sim::kit::pluralize(keys.into(), "shard");
        note(&format!("shards={shards} exceeds keys={keys}, so the run starts with {actual}."));
    }
    let defaults = Settings::read(&Parameters::defaults(Settings::PARAMETERS));
    if load_bound != defaults.load_bound && settings.effective_placement_scheme() != PlacementScheme::Bounded
    {
        note(&format!("load_bound={load_bound} has no effect without placement=bounded."));
    }
    if virtual_nodes != defaults.virtual_nodes && !settings.uses_hash_ring() {
        note(&format!(
            "virtual_nodes={virtual_nodes} has no effect without placement=ring or placement=bounded."
        ));
    }
    notes
}
