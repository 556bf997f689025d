//! The handles that a scene offers with `drag=`, and the `drag` action that moves one.

use run::Playback;
use run::pictures::scene::{FigureContent, PanelSpec};
use sim::Span;
use sim::whiteboard::{Handle, HandleUnit};

use crate::format::suggestions::unknown_word_message;
use crate::{LessonSession, LessonStep};

impl LessonStep {
    /// Whether one of the step's own `scene:` lines has `drag=`.
    pub fn offers_handles(&self) -> bool {
        self.figures().any(
            |line| matches!(&line.figure.content, FigureContent::Panel(spec) if !spec.handles.is_empty()),
        )
    }
}

impl LessonSession {
    /// Gives the scene's handle `id` the value in `text`, as the learner's drag would. The run must then be replayed.
    pub(crate) fn drag(&self, id: &str, text: &str, playback: &mut Playback) -> Result<(), String> {
        let mut offered = Vec::new();
        for figure in self.scene(playback).map_or(Vec::new(), |scene| scene.figures) {
            let FigureContent::Panel(spec) = &figure.content else { continue };
            offered.extend(playback.panel(spec)?.handles().filter(|handle| spec.offers(handle)).cloned());
        }
        if offered.is_empty() {
            return Err("the step's scene offers no handle. Add “drag=” to its “scene:” line".to_owned());
        }

        let handle =
            offered.iter().find(|handle| handle.id == id).ok_or_else(|| unknown_handle(id, &offered))?;
        let value = parse_value(handle.unit, text).ok_or_else(|| {
            format!("“{text}” is not a value like {}", format_value(handle.unit, handle.value))
        })?;
        let nearest = handle.snap(value);
        if nearest != value {
            let nearest = format_value(handle.unit, nearest);
            return Err(format!("a drag cannot reach {text}. The nearest value is {nearest}"));
        }
        playback.move_handle(handle, value).map(drop).map_err(|error| error.to_string())
    }
}

/// Explains each name after `drag=` that matches none of the panel's handles.
pub(super) fn unknown_handles(spec: &PanelSpec, playback: &Playback) -> Vec<String> {
    let Ok(panel) = playback.panel(spec) else { return Vec::new() };
    let handles = Vec::from_iter(panel.handles().cloned());
    let unknown = spec.handles.iter().filter(|name| !handles.iter().any(|handle| handle.is_named_by(name)));
    let explain = |name: &String| match handles.is_empty() {
        true => format!("the panel “{}” has nothing to drag, so remove “drag={name}”", spec.id),
        false => unknown_handle(name, &handles),
    };
    unknown.map(explain).collect()
}

fn unknown_handle(name: &str, handles: &[Handle]) -> String {
    unknown_word_message("handle", name, &Vec::from_iter(handles.iter().map(|handle| handle.id.as_str())))
}

fn parse_value(unit: HandleUnit, text: &str) -> Option<i64> {
    if unit != HandleUnit::Nanoseconds {
        return text.parse().ok();
    }
    let (sign, size) = text.strip_prefix('-').map_or((1, text.trim_start_matches('+')), |size| (-1, size));
    Some(sign * i64::try_from(size.parse::<Span>().ok()?.0).ok()?)
}

fn format_value(unit: HandleUnit, value: i64) -> String {
    if unit != HandleUnit::Nanoseconds {
        return value.to_string();
    }
    format!("{}{}", if value < 0 { "-" } else { "" }, Span(value.unsigned_abs()).to_command_syntax())
}
