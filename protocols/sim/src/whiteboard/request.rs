//! What a lesson's scene asks of a lab's picture: one panel, its subject, and the period that matters.

use super::TraceSoFar;
use crate::time::{Span, Time};

/// The shortest time axis of a scene.
const MIN_AXIS_LENGTH: Span = Span::millis(10);
/// A scene's time axis is at most this many times as long as the panel's own, which bounds the cost of drawing it.
const MAX_AXIS_STRETCH: u64 = 8;

/// A request for one of a lab's panels.
#[derive(Clone, Copy, Debug, Default)]
pub struct PanelRequest<'a> {
    /// The panel's ID, or `None` for every panel that the lab can draw.
    pub panel: Option<&'a str>,
    /// Names and values, such as `slot` and `1`.
    pub subjects: &'a [(String, String)],
    /// When the scene's period starts.
    pub start: Time,
}

impl<'a> TraceSoFar<'a> {
    /// Returns the same view of the trace, for a picture that a scene has asked for.
    #[must_use]
    pub fn with_request(mut self, request: PanelRequest<'a>) -> Self {
        self.request = Some(request);
        self
    }

    /// Whether a scene asks for this panel, which the lab must then draw even if it usually would not.
    pub fn is_requested(&self, id: &str) -> bool {
        self.request.is_some_and(|request| request.panel.is_none_or(|panel| panel == id))
    }

    /// The value that a scene has chosen for a subject. Without one, the lab chooses.
    pub fn subject(&self, name: &str) -> Option<&'a str> {
        let mut subjects = self.request?.subjects.iter();
        subjects.find(|(other, _)| other == name).map(|(_, value)| value.as_str())
    }

    /// When the scene's period starts, or `None` if the picture is not for a scene.
    pub fn scene_start(&self) -> Option<Time> {
        self.request.map(|request| request.start)
    }

    /// The time axis that covers the scene's period so far, unless that is far longer than `usual_length`.
    pub(super) fn scene_window(&self, usual_length: Span) -> Option<(Time, Time)> {
        let start = self.scene_start()?;
        let elapsed = self.now().since(start);
        (elapsed.0 <= usual_length.0.saturating_mul(MAX_AXIS_STRETCH)).then(|| {
            let length = axis_length(elapsed);
            (Time(start.0.saturating_sub(length.0 / 40)), start + length)
        })
    }
}

/// A round length a little greater than `elapsed`. It grows in steps, so that the picture mostly stays still while the run plays.
fn axis_length(elapsed: Span) -> Span {
    let needed = elapsed.0.saturating_add(elapsed.0 / 12).max(MIN_AXIS_LENGTH.0);
    let tenth = 10_u64.pow(needed.ilog10() - 1);
    let lengths = [10, 15, 20, 30, 40, 50, 70, 100].map(|tenths: u64| tenth.saturating_mul(tenths));
    Span(lengths.into_iter().find(|length| *length >= needed).unwrap_or(needed))
}
