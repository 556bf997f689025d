//! Wording for the setting notes of this crate's labs.

use sim::Span;
use std::fmt::Display;

/// Returns `id=used`, such as `batch=1`, if a run uses a different value for setting `id` than was requested. Otherwise returns
/// `None`.
pub(crate) fn format_setting_if_overridden<T: PartialEq + Display>(
    id: &str,
    requested: T,
    used: T,
) -> Option<String> {
    (requested != used).then(|| format!("{id}={used}"))
}

/// Returns `id=used`, such as `heartbeat=1s`, if a run uses a different duration for setting `id` than was requested. Otherwise
/// returns `None`.
pub(crate) fn format_span_if_overridden(id: &str, requested: Span, used: Span) -> Option<String> {
    format_setting_if_overridden(id, requested.to_command_syntax(), used.to_command_syntax())
}

/// Returns `"on"` for true and `"off"` for false, as in the setting `thrifty=on`.
pub(crate) fn format_on_off(on: bool) -> &'static str {
    if on { "on" } else { "off" }
}

/// Returns `id=on` or `id=off`, according to `used`, if a run uses a different value for the boolean setting `id` than was
/// requested. Otherwise returns `None`.
pub(crate) fn format_bool_if_overridden(id: &str, requested: bool, used: bool) -> Option<String> {
    format_setting_if_overridden(id, format_on_off(requested), format_on_off(used))
}

/// Returns a note such as “Because of `cause`, the run uses batch=1.” Each `Some` in `changes` is one overridden setting. Returns
/// `None` if there are none.
pub(crate) fn format_overridden_settings_note(
    cause: &str,
    changes: impl IntoIterator<Item = Option<String>>,
) -> Option<String> {
    let changes: Vec<String> = changes.into_iter().flatten().collect();
    (!changes.is_empty()).then(|| format!("Because of {cause}, the run uses {}.", changes.join(", ")))
}

/// Lists the enabled potholes (injected bugs) in the form `a=on and b=on`. Each pair in `potholes` is a name and whether it is
/// enabled.
pub(crate) fn format_enabled_bugs(potholes: &[(&str, bool)]) -> String {
    let on = potholes.iter().filter(|(_, on)| *on).map(|(id, _)| format!("{id}=on"));
    on.collect::<Vec<_>>().join(" and ")
}
