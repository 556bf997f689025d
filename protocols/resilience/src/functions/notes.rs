//! Notes on settings that contradict each other or are overruled.

use super::settings::{Scaling, Settings};
use sim::Parameters;

/// Returns one sentence per conflict, which says what the run does instead.
pub(super) fn setting_notes(parameters: &Parameters) -> Vec<String> {
    let settings = Settings::read(parameters);
    let defaults = Settings::read(&Parameters::defaults(Settings::PARAMETERS));
    let Settings { potholes, visibility, limit, again, compute, .. } = settings;
    let mut notes = Vec::new();
    if settings.is_scaled() && settings.scaling == Scaling::Requests {
        let pothole = if potholes.scale_on_cpu { "scale_on_cpu" } else { "count_starting" };
        notes.push(format!("{pothole}=on overrules scaling=requests: an autoscaler starts the instances."));
    }
    if potholes.whole_batch && potholes.swallowed_error {
        notes.push("whole_batch=on overrules swallowed_error=on: an error fails the whole batch.".to_owned());
    }
    if compute > limit {
        notes.push(format!("compute={compute} exceeds limit={limit}, so every call times out."));
    }
    if settings.uses_sqs() {
        if again != defaults.again {
            notes.push(format!(
                "again={again} is ignored: an SQS queue retries after visibility={visibility}."
            ));
        }
        if visibility < limit {
            notes.push(format!(
                "visibility={visibility} is below limit={limit}, which AWS refuses; here an order stays hidden until its \
                 function ends."
            ));
        }
    } else if visibility != defaults.visibility {
        notes.push(format!("visibility={visibility} is ignored: queue=backoff retries after again={again}."));
    }
    notes
}
