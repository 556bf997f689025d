//! Notes on settings that contradict each other or are overruled.

use super::Settings;
use super::script::Example;
use sim::Parameters;

pub(super) fn setting_warnings(parameters: &Parameters) -> Vec<String> {
    let settings = Settings::of(parameters);
    let mut notes = Vec::new();

    if settings.has_own_script() && settings.script != Example::Locks {
        notes.push("script has no effect, because the connections run your own script.".to_owned());
    }
    if settings.interleaving > 0 && settings.chosen_interleaving().is_none() {
        let number = settings.interleaving;
        notes.push(format!(
            "interleaving={number} does not exist at this level, so the script runs as it was written."
        ));
    }
    if settings.statement_interval <= settings.latency_max * 2 {
        notes.push(
            "statement_interval is not above twice latency_max, so statements may arrive in another order."
                .to_owned(),
        );
    }
    notes
}
