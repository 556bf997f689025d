//! Declares a lab's notes on settings that contradict each other or are overruled.

/// Returns the sentences whose conditions hold, in order, for [`Protocol::setting_warnings`](crate::Protocol::setting_warnings).
/// Each sentence is a format string that can mention local variables.
///
/// ```
/// let (timeout, deadline) = (5, 3);
/// let notes = sim::notes! {
///     timeout > deadline => "timeout={timeout} exceeds deadline={deadline}.",
///     deadline == 0 => "deadline=0 fails every call.",
/// };
/// assert_eq!(notes, ["timeout=5 exceeds deadline=3."]);
/// ```
#[macro_export]
macro_rules! notes {
    ($($applies:expr => $sentence:literal,)+) => {
        [$(($applies).then(|| format!($sentence))),+].into_iter().flatten().collect::<Vec<String>>()
    };
}
