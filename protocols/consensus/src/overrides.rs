//! Wording for the setting notes of this crate's labs.

use sim::Span;
use std::fmt::Display;

/// The assignment that a run uses, such as `batch=1`, if it differs from the one requested.
pub(crate) fn format_if_changed<T: PartialEq + Display>(id: &str, requested: T, used: T) -> Option<String> {
    (requested != used).then(|| format!("{id}={used}"))
}

/// Like [`format_if_changed`], for a duration.
pub(crate) fn format_span_if_changed(id: &str, requested: Span, used: Span) -> Option<String> {
    format_if_changed(id, requested.to_command_syntax(), used.to_command_syntax())
}

/// Returns `on` or `off`, as a switch's value is written in an assignment.
pub(crate) fn format_on_off(on: bool) -> &'static str {
    if on { "on" } else { "off" }
}

/// Like [`format_if_changed`], for a switch.
pub(crate) fn format_switch_if_changed(id: &str, requested: bool, used: bool) -> Option<String> {
    format_if_changed(id, format_on_off(requested), format_on_off(used))
}

/// A note that `cause` overrides other settings, or `None` if it changes none of them.
pub(crate) fn overrides_note(
    cause: &str,
    changes: impl IntoIterator<Item = Option<String>>,
) -> Option<String> {
    let changes: Vec<String> = changes.into_iter().flatten().collect();
    (!changes.is_empty()).then(|| format!("Because of {cause}, the run uses {}.", changes.join(", ")))
}

/// The assignments of the potholes that are on, joined with “and”.
pub(crate) fn format_enabled_potholes(potholes: &[(&str, bool)]) -> String {
    let on = potholes.iter().filter(|(_, on)| *on).map(|(id, _)| format!("{id}=on"));
    on.collect::<Vec<_>>().join(" and ")
}
